//! What the outcomes of some probes depended on, besides the [routes](World::routes_revision).
//!
//! While the routes stay the same, a probe that finds its load balancers and proxies in the same positions takes the
//! same path. A probe has no footprint if the time or a random draw could change its outcome.

use super::super::host_and_port;
use crate::engine::{Duration, Time};
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::IpvsEntry;
use crate::swarm::network::record::Endpoint;
use crate::swarm::proxy::Proxy;
use crate::swarm::requests::trace::RequestTrace;
use crate::swarm::world::dataplane::dns;
use crate::swarm::world::{Host, World};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A connection makes two round trips over at most three links.
const CROSSINGS_PER_CONNECTION: i64 = 12;

#[derive(Clone, Debug)]
pub(crate) struct Footprint {
    sent: Time,
    /// No probe can take longer.
    longest: Duration,
    /// A connection through each load balancer, and the index of the backend that was next before the first probe.
    balancers: Vec<(IpvsEntry, Option<usize>)>,
    /// The proxies, as they were before the first probe.
    proxies: BTreeMap<Endpoint, Arc<Proxy>>,
}

impl Footprint {
    pub(crate) fn new(world: &World) -> Self {
        Self { sent: world.now(), longest: Duration::ZERO, balancers: Vec::new(), proxies: BTreeMap::new() }
    }

    /// Whether the probes would have the same outcomes in a world with the same routes.
    pub(crate) fn matches(&self, world: &World) -> bool {
        self.balancers.iter().all(|(entry, next)| next_backend(world, entry) == *next)
            && self.proxies.iter().all(|(at, proxy)| self.matches_proxy(world, *at, proxy))
    }

    fn matches_proxy(&self, world: &World, at: Endpoint, old: &Proxy) -> bool {
        let Some(proxy) = world.running_container(at).and_then(Container::proxy) else { return false };
        let period = [world.now(), world.now() + self.longest];
        proxy.rotates_like(old) && period.iter().all(|at| proxy.expired_names(*at).eq(old.expired_names(self.sent)))
    }

    pub(super) fn add_balancer(&mut self, world: &World, entry: Option<IpvsEntry>) {
        let Some(entry) = entry else { return };
        let balancer = (entry.host, entry.network, entry.indices.0);
        if self.balancers.iter().all(|(known, _)| (known.host, known.network, known.indices.0) != balancer) {
            self.balancers.push((entry, next_backend(world, &entry)));
        }
    }

    /// Adds the probe that has just ended in `copy`, and on which these servers have worked.
    pub(super) fn with_probe(mut self, world: &World, copy: &World, servers: &[Endpoint]) -> Option<Self> {
        let table = copy.env.requests();
        let is_fully_traced = table.traces.len() as u64 == table.last_id;
        if !is_fully_traced {
            return None;
        }
        let mut variation = largest_jitter(world) * (CROSSINGS_PER_CONNECTION * table.traces.len() as i64);
        for &at in servers {
            let Some(container) = world.running_container(at) else { continue };
            if !is_predictable(world, world.host(at.host), container) {
                return None;
            }
            variation += container.behaviour.answers_after / 2;
            if let Some(proxy) = &container.runtime.proxy {
                if !copy.running_container(at)?.proxy()?.has_only_rotated(proxy) {
                    return None;
                }
                self.proxies.insert(at, proxy.clone());
            }
        }
        for trace in &table.traces {
            let longest = trace.summary.took + variation;
            if !is_lasting(world, &trace.summary) || trace.timeout.is_some_and(|timeout| timeout <= longest) {
                return None;
            }
            self.longest = self.longest.max(longest);
            self.add_balancer(world, trace.summary.entry);
        }
        Some(self)
    }
}

fn next_backend(world: &World, entry: &IpvsEntry) -> Option<usize> {
    world.host(entry.host).network.network(entry.network)?.balancers().get(entry.indices.0)?.next()
}

fn largest_jitter(world: &World) -> Duration {
    let net = &world.env.net;
    net.own_links().map(|(.., link)| link.jitter).fold(net.default_link().jitter, Duration::max)
}

/// Whether a server treats each request alike. `nc -l` answers only once, and DNS shuffles the addresses of a name.
fn is_predictable(world: &World, host: &Host, server: &Container) -> bool {
    let cpu_time = server.contents.server.cpu.per_request.as_ref();
    let rng = world.env.seed.key("look", &());
    let mut answers =
        server.behaviour.asks().map(|url| dns::resolve(host, server, host_and_port(url).0, rng, &world.env));
    server.program.own
        && !server.has_own_sockets()
        && cpu_time.is_none_or(|time| time.is_constant())
        && !answers.any(|answer| matches!(answer, Answer::Addresses(found) if found.len() > 1))
}

/// Whether only an event can change a connection's outcome. Without one, a server opens its port, a closing port goes
/// from dropping to resetting and refusing, and the neighbour entry of a dead address expires.
fn is_lasting(world: &World, trace: &RequestTrace) -> bool {
    match trace.outcome {
        _ if trace.tries.len() > 1 => false,
        Some(Outcome::Answered(_) | Outcome::NoName | Outcome::NoRoute | Outcome::Unreachable) => true,
        Some(Outcome::Refused) => !world.is_warming_up(),
        _ => false,
    }
}
