//! Predicts what a client would get now, without changing the world.
//!
//! The walk of its first packet decides most requests. One that passes a proxy or calls another service is sent in a
//! frozen copy of the world, in which only requests advance, servers are idle and links lose no packets.

use super::{OpenRequest, RequestOrigin, responds_alone};
use crate::engine::{Duration, Kernel, QueueKind};
use crate::net::{HostId, LinkSpec};
use crate::swarm::client::ClientId;
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::path::{IpvsEntry, PacketOutcome, RequestSource};
use crate::swarm::requests::RequestDetails;
use crate::swarm::requests::activity::Route;
use crate::swarm::requests::table::RequestTable;
use crate::swarm::world::dataplane::follow;
use crate::swarm::world::event::Event;
use crate::swarm::world::{ClientEvent, World};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A response that takes longer counts as a failure.
const TIMEOUT: Duration = Duration::from_secs(10);
/// A response that takes longer is slow.
const SLOW: Duration = Duration::from_secs(2);

/// A request that a client could send.
#[derive(Clone, Debug)]
pub(crate) struct Probe {
    pub(crate) from: RequestSource,
    pub(crate) to: (Ipv4Addr, u16),
    /// Fixes the choice of the first load balancer on the path.
    pub(crate) entry: Option<IpvsEntry>,
    pub(crate) details: Arc<RequestDetails>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProbeResult {
    Served,
    /// The response is late, or its path loses packets. The client's timeout decides whether it succeeds.
    Slow,
    Failed,
}

/// Sends probes. The load balancers behind the first one rotate from each probe to the next.
pub(crate) struct Prober<'a> {
    world: &'a World,
    /// The frozen copy, once a probe has needed it.
    copy: Option<World>,
    work: u64,
}

impl<'a> Prober<'a> {
    pub(crate) fn new(world: &'a World) -> Self {
        Self { world, copy: None, work: 0 }
    }

    /// The probes so far, and the events that they took.
    pub(crate) fn work(&self) -> u64 {
        self.work
    }

    pub(crate) fn send(&mut self, probe: &Probe) -> ProbeResult {
        let world = self.world;
        self.work += 1;
        let (outcome, walk) = follow(&world.hosts, &world.env, probe.from, probe.to, probe.entry, false);
        let PacketOutcome::Taken { by, .. } = outcome else { return ProbeResult::Failed };
        let Some(container) = world.running_container(by) else { return ProbeResult::Failed };
        let net = &world.env.net;
        let legs = walk.legs.into_iter().flatten().filter(|(a, b)| a != b);
        let mut links = legs.map(|(a, b)| net.link(a, b)).chain([net.default_link()]);
        // The handshake and the request each take a round trip.
        let transit = links.clone().fold(Duration::ZERO, |sum, link| sum + (link.latency + link.jitter) * 4);
        let is_lossy = links.any(|link| link.loss_per_million > 0);
        let is_simple = responds_alone(container, walk.narrow) && transit + container.behaviour.answers_after < SLOW;
        match if is_simple { ProbeResult::Served } else { self.simulate(probe) } {
            ProbeResult::Served if is_lossy => ProbeResult::Slow,
            result => result,
        }
    }

    /// A frozen copy of the world whose request table holds only this probe and its subrequests.
    pub(crate) fn trace(mut self, probe: &Probe) -> Option<World> {
        self.simulate(probe);
        self.copy
    }

    fn simulate(&mut self, probe: &Probe) -> ProbeResult {
        let world = self.world;
        let copy = self.copy.get_or_insert_with(|| world.without_packet_loss());
        copy.env.kernel = Kernel::new(world.now(), QueueKind::Heap, world.env.kernel.limits());
        let latency = copy.run_alone(probe);
        self.work += copy.env.kernel.handled();
        let Some(latency) = latency else { return ProbeResult::Failed };
        let mut links = copy.env.asking.traffic.activity.latest.iter().filter_map(|each| overlay_link(each.route));
        let is_lossy = links.any(|(a, b)| world.env.net.link(a, b).loss_per_million > 0);
        if is_lossy || latency > SLOW { ProbeResult::Slow } else { ProbeResult::Served }
    }
}

/// The link that a container's request crossed.
fn overlay_link(route: Route) -> Option<(HostId, HostId)> {
    let RequestSource::Container(from) = route.from else { return None };
    let to = route.backend?;
    (from.host != to.host).then_some((from.host, to.host))
}

impl World {
    fn without_packet_loss(&self) -> Self {
        let lossless = |link| LinkSpec { loss_per_million: 0, ..link };
        let mut copy = self.clone();
        // A sleeping heartbeat would otherwise catch up when a request reaches its host.
        copy.env.idle = Default::default();
        copy.env.net.set_default_link(lossless(self.env.net.default_link()));
        for (a, b, link) in self.env.net.own_links() {
            copy.env.net.set_link(a, b, lossless(link));
        }
        copy
    }

    /// Replaces all requests with the probe, and handles only its events. Returns its latency if it succeeds.
    fn run_alone(&mut self, probe: &Probe) -> Option<Duration> {
        self.env.asking = RequestTable::default();
        self.env.forwards.clear();
        self.env.told.clear();
        for host in &self.hosts {
            self.env.sync_cpu(host);
        }
        let mut connection = Connection::new(probe.from, probe.to, self.now(), Some(TIMEOUT));
        connection.entry = probe.entry;
        let open = OpenRequest::new(connection, RequestOrigin::Client(ClientId(0)));
        self.start_request(OpenRequest { details: probe.details.clone(), ..open });
        loop {
            if let Some(ClientEvent::Heard { outcome, took, .. }) = self.env.told.pop() {
                return matches!(outcome, Outcome::Answered(page) if !page.is_error()).then_some(took);
            }
            if let Event::Asking(number) = self.env.kernel.pop()?.event {
                self.on_request_timer(number);
            }
        }
    }
}
