//! Predicts what a client would get now, without changing the world.
//!
//! The walk of its first packet decides most requests. One that passes a proxy or calls another service is sent in a
//! frozen copy of the world, in which only requests advance, servers are idle and links lose no packets.

mod footprint;

pub(crate) use footprint::Footprint;

use super::{OpenRequest, RequestOrigin, responds_alone};
use crate::engine::{Duration, Kernel, QueueKind, work};
use crate::i18n::{Text, id};
use crate::net::{HostId, LinkSpec, Quality};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::engine::access_log::has_page;
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::path::{IpvsEntry, PacketOutcome, RequestSource};
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::HttpRequest;
use crate::swarm::requests::activity::Route;
use crate::swarm::requests::criterion::Criterion;
use crate::swarm::requests::table::RequestTable;
use crate::swarm::requests::trace::Target;
use crate::swarm::world::dataplane::follow;
use crate::swarm::world::event::Event;
use crate::swarm::world::{ClientEvent, World};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A response that takes longer counts as a failure.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Outlasts the default timeouts of nginx and Traefik.
const PATIENT_TIMEOUT: Duration = Duration::from_secs(65);
/// A response that takes longer is slow.
const SLOW: Duration = Duration::from_secs(2);
/// Maximum number of times that a probe is sent in order to trace its failure.
const MAX_TRACED: usize = 16;

/// A request that a client could send.
#[derive(Clone, Debug)]
pub(crate) struct Probe {
    pub(crate) from: RequestSource,
    pub(crate) to: (Ipv4Addr, u16),
    /// Fixes the choice of the first load balancer on the path.
    pub(crate) entry: Option<IpvsEntry>,
    pub(crate) request: Arc<HttpRequest>,
}

/// Whether the [service works](Criterion::ServiceWorks), whatever the probe's own criterion.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProbeResult {
    Served,
    /// The response is late, or its path loses packets. The client's timeout decides whether it succeeds.
    Slow,
    Failed,
}

/// What a probe got.
#[derive(Clone, Debug)]
pub(crate) struct ProbeReply {
    pub(crate) result: ProbeResult,
    /// The [name of its outcome](Criterion::word), by the probe's own criterion.
    pub(crate) outcome: &'static str,
    /// The status of the response, unless the result is a failure.
    pub(crate) status: Option<u16>,
    /// The containers that worked on it.
    pub(crate) servers: Vec<Endpoint>,
    pub(crate) obstacle: Option<Obstacle>,
    /// If it was answered, the worst link that it crossed, unless all were sound.
    pub(crate) poor_link: Option<RatedLink>,
}

impl ProbeReply {
    /// Whether the probe's sender would count it as a failure.
    pub(crate) fn has_failed(&self) -> bool {
        self.result == ProbeResult::Failed || self.outcome != "ok"
    }
}

/// A link's quality and its ends.
pub(crate) type RatedLink = (Quality, (HostId, HostId));

fn worst_link(world: &World, links: impl Iterator<Item = (HostId, HostId)>) -> Option<RatedLink> {
    links.map(|(a, b)| (world.env.net.quality(a, b), (a, b))).max().filter(|(quality, _)| *quality > Quality::Sound)
}

/// What kept or may keep a request, or a call that it caused, from the server that was meant to answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// A connection to this port was refused.
    Refused(u16),
    Unresolved(String),
    /// None of a proxy's routers matches it.
    NoRouter,
    /// The lab does not have a proxy's backend, so a placeholder page answered.
    AssumedBackend,
    /// It went on to a backend over TLS, whose handshake is assumed to succeed.
    AssumedTls,
    /// It is redirected to HTTPS at this host and port.
    Redirected(String, u16),
}

/// The [name](Criterion::word) of the outcome that a connection's first packet leads to, if the server answers.
pub(crate) fn packet_word(outcome: PacketOutcome) -> &'static str {
    match outcome {
        PacketOutcome::Taken { .. } => "ok",
        PacketOutcome::Held => "hangs",
        PacketOutcome::Refused | PacketOutcome::Echo => "refused",
        PacketOutcome::Silence => "timeout",
        PacketOutcome::NoRoute => "no route",
        PacketOutcome::Reset => "reset",
        PacketOutcome::Unreachable => "unreachable",
    }
}

/// Sends probes. The load balancers behind the first one rotate from each probe to the next.
pub(crate) struct Prober<'a> {
    world: &'a World,
    /// The frozen copy, once a probe has needed it.
    copy: Option<World>,
    timeout: Duration,
    work: u64,
    /// If set, each probe extends it. One that has no footprint clears it.
    pub(crate) footprint: Option<Footprint>,
}

impl<'a> Prober<'a> {
    pub(crate) fn new(world: &'a World) -> Self {
        Self { world, copy: None, timeout: TIMEOUT, work: 0, footprint: None }
    }

    /// Waits until a proxy has given up on its backend, and has said why.
    pub(crate) fn patient(world: &'a World) -> Self {
        Self { timeout: PATIENT_TIMEOUT, ..Self::new(world) }
    }

    /// The probes so far, and the events that they took.
    pub(crate) fn work(&self) -> u64 {
        self.work
    }

    pub(crate) fn send(&mut self, probe: &Probe) -> ProbeReply {
        let world = self.world;
        self.work += 1;
        let (outcome, walk) = follow(&world.hosts, &world.env, probe.from, probe.to, probe.entry, false);
        let mut reply = ProbeReply {
            result: ProbeResult::Failed,
            outcome: packet_word(outcome),
            status: None,
            servers: Vec::new(),
            obstacle: None,
            poor_link: None,
        };
        if outcome == PacketOutcome::Refused {
            reply.obstacle = Some(Obstacle::Refused(probe.to.1));
        }
        let PacketOutcome::Taken { by, port, .. } = outcome else {
            self.footprint = None;
            return reply;
        };
        if let Some(footprint) = &mut self.footprint {
            footprint.add_balancer(world, walk.entry);
        }
        let Some(container) = world.running_container(by) else { return reply };
        let net = &world.env.net;
        let legs = walk.legs.into_iter().flatten().filter(|(a, b)| a != b);
        let poor_link = worst_link(world, legs.clone());
        // The links of earlier models are passable under total loss.
        let crosses_dead_link = matches!(poor_link, Some((Quality::Dead, _)));
        let mut links = legs.map(|(a, b)| net.link(a, b)).chain([net.default_link()]);
        // The handshake and the request each take a round trip.
        let transit = links.clone().fold(Duration::ZERO, |sum, link| sum + (link.latency + link.jitter) * 4);
        let is_lossy = links.any(|link| link.is_lossy());
        let is_simple = responds_alone(container, walk.narrow) && transit + container.behaviour.answers_after < SLOW;
        let is_accepted = probe.request.criterion.accepts_status(200)
            && has_page(container, &world.host(by.host).engine.paths, probe.request.server_path());
        if is_simple && is_accepted && !crosses_dead_link && !container.rejects_browsers(probe.to.1, port) {
            reply.result = ProbeResult::Served;
            reply.status = Some(200);
            reply.servers.push(by);
        } else {
            reply = self.simulate(probe);
        }
        reply.poor_link = if reply.result == ProbeResult::Failed { None } else { reply.poor_link.max(poor_link) };
        if is_lossy && reply.result == ProbeResult::Served {
            reply.result = ProbeResult::Slow;
        }
        reply
    }

    /// A frozen copy of the world whose request table holds only this probe and its subrequests. It may fail only for
    /// some of the tasks behind a proxy, so it is repeated until it does.
    pub(crate) fn trace(mut self, probe: &Probe) -> Option<World> {
        for _ in 0..MAX_TRACED {
            if self.simulate(probe).has_failed() {
                break;
            }
        }
        self.copy
    }

    fn simulate(&mut self, probe: &Probe) -> ProbeReply {
        let world = self.world;
        let copy = self.copy.get_or_insert_with(|| world.without_random_loss());
        copy.env.kernel = Kernel::new(world.now(), QueueKind::Heap, world.env.kernel.limits());
        let (outcome, latency) = copy.run_alone(probe, self.timeout).unwrap_or((Outcome::NoAnswer, self.timeout));
        self.work += copy.env.kernel.handled();
        work::charge(work::PROBE + work::COMPLEX_EVENT * copy.env.kernel.handled());
        let routes = copy.env.requests.traffic.activity.latest.iter().map(|each| each.route);
        let mut links = routes.clone().filter_map(overlay_link);
        let poor_link = worst_link(world, links.clone());
        let status = match &outcome {
            Outcome::Answered(page) if Criterion::ServiceWorks.accepts(page) => Some(page.status),
            _ => None,
        };
        let result = if status.is_none() {
            ProbeResult::Failed
        } else if latency > SLOW || links.any(|(a, b)| world.env.net.link(a, b).is_lossy()) {
            ProbeResult::Slow
        } else {
            ProbeResult::Served
        };
        let servers: Vec<_> = routes.filter_map(|route| route.backend).collect();
        self.footprint = self.footprint.take().and_then(|footprint| footprint.with_probe(world, copy, &servers));
        let word = probe.request.criterion.word(&outcome);
        ProbeReply { result, outcome: word, status, servers, obstacle: obstacle(copy, &outcome), poor_link }
    }
}

/// Reads the obstacle from a copy in which a probe has just had this outcome.
fn obstacle(copy: &World, outcome: &Outcome) -> Option<Obstacle> {
    if let Outcome::Answered(page) = outcome
        && let Some(rest) = page.location().and_then(|url| url.strip_prefix("https://"))
    {
        let authority = rest.split('/').next()?;
        let (host, port) = authority.split_once(':').unwrap_or((authority, "443"));
        return Some(Obstacle::Redirected(host.into(), port.parse().ok()?));
    }
    if Criterion::ServiceWorks.is_met_by(outcome) {
        let is_assumed = copy.env.assumptions.iter().any(|text| {
            matches!(
                text,
                Text::Message(
                    id::proxy_external_backend
                        | id::proxy_no_port_label
                        | id::proxy_provider_assumed
                        | id::proxy_value_assumed,
                    _
                )
            )
        });
        if is_assumed {
            return Some(Obstacle::AssumedBackend);
        }
        let mut calls = copy.env.requests.recent_traces().flat_map(|trace| &trace.parts);
        return calls.any(|(url, _)| url.starts_with("https://")).then_some(Obstacle::AssumedTls);
    }
    // The innermost call ends first, and those around it only pass its failure on.
    let table = &copy.env.requests;
    let trace = table.recent_traces().find(|trace| trace.has_failed())?;
    match (&trace.to, trace.outcome.as_ref()?) {
        (Target::Name(name), _) => Some(Obstacle::Unresolved(name.to_string())),
        (Target::Address(_, port), Outcome::Refused) => Some(Obstacle::Refused(*port)),
        _ => match &table.paths(trace.number).last()?.last()?.description {
            Text::Message(id::proxy_not_resolved, name) => Some(Obstacle::Unresolved(name.first()?.1.to_string())),
            Text::Message(id::proxy_no_router, _) => Some(Obstacle::NoRouter),
            _ => None,
        },
    }
}

/// The link that a container's request crossed.
fn overlay_link(route: Route) -> Option<(HostId, HostId)> {
    let RequestSource::Container(from) = route.from else { return None };
    let to = route.backend?;
    (from.host != to.host).then_some((from.host, to.host))
}

impl World {
    /// A copy in which only the links that lose every packet lose any.
    fn without_random_loss(&self) -> Self {
        let mut copy = self.clone();
        // A sleeping heartbeat would otherwise catch up when a request reaches its host.
        copy.env.idle = Default::default();
        copy.env.net.set_default_link(self.link_without_random_loss(self.env.net.default_link()));
        for (a, b, link) in self.env.net.own_links() {
            copy.env.net.set_link(a, b, self.link_without_random_loss(link));
        }
        copy
    }

    fn link_without_random_loss(&self, link: LinkSpec) -> LinkSpec {
        if self.env.net.quality_of(link) == Quality::Dead {
            return link;
        }
        LinkSpec { loss_per_million: 0, ..link }
    }

    /// Replaces all requests with the probe, and handles only its events. Returns its outcome and its latency.
    fn run_alone(&mut self, probe: &Probe, timeout: Duration) -> Option<(Outcome, Duration)> {
        self.env.requests = RequestTable::default();
        self.env.forwards.clear();
        self.env.client_events.clear();
        self.env.assumptions = Arc::default();
        for host in &self.hosts {
            self.env.sync_cpu(host);
        }
        let mut connection = Connection::new(probe.from, probe.to, self.now(), Some(timeout));
        connection.entry = probe.entry;
        let open = OpenRequest::new(connection, RequestOrigin::Client(ClientId(0)));
        let request = Arc::new(probe.request.as_probe());
        self.start_request(OpenRequest { request, ..open });
        loop {
            if let Some(ClientEvent::RequestEnded { outcome, took, .. }) = self.env.client_events.pop() {
                return Some((outcome, took));
            }
            if let Event::RequestTimer(number) = self.env.kernel.pop()?.event {
                self.on_request_timer(number);
            }
        }
    }
}
