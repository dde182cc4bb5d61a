//! The condition `answer`: what the next client would get at a host's port.

use super::backends::Backends;
use super::{Misdirection, Survey, Target, overload, probes};
use crate::net::HostId;
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::path::{PacketOutcome, RequestSource};
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::activity::Ending;
use crate::swarm::requests::criterion::Criterion;
use crate::swarm::world::dataplane::follow;
use crate::swarm::world::{Footprint, Host, Probe, Prober, World, packet_word};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Maximum number of predictions for one port. Searching more would cost as much as a probe.
const MAX_PREDICTIONS: usize = 512;

/// The arguments of `answer`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Request {
    pub(crate) host: HostId,
    pub(crate) port: u16,
    /// Without a path, a proxy gets a request on each of its routes, and another server one for `/`.
    pub(crate) path: Option<Arc<str>>,
}

impl Request {
    /// What to request from the server that accepted the connection on a port of its container.
    pub(super) fn targets(&self, port: u16, server: (&Host, &Container)) -> Vec<Target> {
        match &self.path {
            Some(path) => probes::targets_at(port, &[server], path),
            None => probes::targets(port, &[server]),
        }
    }

    pub(super) fn probe(&self, world: &World, target: &Target) -> Probe {
        let request = target.request(Criterion::of_user(None, &world.env.rules));
        Probe { from: RequestSource::Outside, to: self.address(world), entry: None, request }
    }

    fn address(&self, world: &World) -> (Ipv4Addr, u16) {
        (world.host(self.host).interface, self.port)
    }

    pub(super) fn first_packet(&self, world: &World) -> PacketOutcome {
        follow(world.hosts(), &world.env, RequestSource::Outside, self.address(world), None, false).0
    }
}

/// The [name](Criterion::word) of what the next client would get. Of several requests, the first failure counts.
pub(crate) fn answer(world: &World, request: &Request) -> &'static str {
    predict(world, request, &mut Prober::new(world)).under_load(world)
}

/// The request that makes [`answer`] fail, if a server has accepted its connection.
pub(crate) fn failing_probe(world: &World, request: &Request) -> Option<Probe> {
    predict(world, request, &mut Prober::new(world)).failed
}

/// What a client would get from idle servers.
#[derive(Debug)]
struct Prediction {
    /// The servers of each route that responded.
    servers: Vec<Vec<Endpoint>>,
    outcome: &'static str,
    failed: Option<Probe>,
}

impl Prediction {
    fn under_load(&self, world: &World) -> &'static str {
        for servers in &self.servers {
            let endings = overload::latest_endings(world, servers).unwrap_or_default();
            if let Some(Ending::Lost(outcome) | Ending::Failed(outcome)) = endings.last() {
                return outcome;
            }
        }
        self.outcome
    }
}

fn predict(world: &World, request: &Request, prober: &mut Prober<'_>) -> Prediction {
    let packet = request.first_packet(world);
    let mut prediction = Prediction { servers: Vec::new(), outcome: packet_word(packet), failed: None };
    let Some((server, port)) = server_to_probe(world, packet) else {
        prober.footprint = None;
        return prediction;
    };
    for target in request.targets(port, server) {
        let probe = request.probe(world, &target);
        let reply = prober.send(&probe);
        if reply.has_failed() && !target.is_missed_by(&reply) {
            prediction.outcome = reply.outcome;
            prediction.failed = Some(probe);
            break;
        }
        prediction.servers.push(reply.servers);
        // A survey reads the whole swarm, which is too slow for every evaluation of a condition.
        if (reply.obstacle.is_some() || target.problem.is_some())
            && let Some(misdirection) = misdirection_in(world, server, target, probe, &mut prober.footprint)
        {
            prediction.outcome = misdirection.outcome();
            break;
        }
    }
    prediction
}

/// The container and the port that accepted a first packet, unless that packet decides the answer.
pub(super) fn server_to_probe(world: &World, packet: PacketOutcome) -> Option<((&Host, &Container), u16)> {
    let PacketOutcome::Taken { by, port, .. } = packet else { return None };
    if !world.env.rules.requests_decide_serving {
        return None;
    }
    let host = world.host(by.host);
    Some(((host, host.engine.containers.get(&by.container)?), port))
}

/// How the service of a container misdirects a probe. The probes that this takes extend `footprint`.
fn misdirection_in(
    world: &World,
    (host, container): (&Host, &Container),
    target: Target,
    probe: Probe,
    footprint: &mut Option<Footprint>,
) -> Option<Misdirection> {
    let swarm = world.swarms().into_iter().find(|swarm| swarm.contains(host.id))?;
    let world = world.only(&swarm);
    let mut survey = Survey::new(&world, &swarm)?;
    let service = survey.state.services.get(container.task()?.service)?;
    survey.prober.footprint = footprint.take();
    let status = survey.route(service, Some(probe.to.1), target, vec![probe]);
    *footprint = survey.prober.footprint;
    status.misdirection
}

/// The answers that one condition reads. Every connection rotates a load balancer, and so may change them. Rotations
/// repeat, so each position is probed once until the routes change. It must follow a single run forwards in time.
#[derive(Clone, Debug, Default)]
pub(crate) struct AnswerCache {
    routes_revision: Option<u64>,
    ports: BTreeMap<Request, Port>,
    backends: Backends,
}

#[derive(Clone, Debug, Default)]
struct Port {
    predictions: Vec<Arc<(Footprint, Prediction)>>,
    /// The index of the prediction that was last used. The search starts there, because they recur in order.
    last_used: usize,
    /// The answer that the last evaluation got, if it asked.
    read: Option<&'static str>,
    worst: Option<&'static str>,
}

impl Port {
    fn answer(&mut self, world: &World, request: &Request) -> &'static str {
        let mut order = (self.last_used..self.predictions.len()).chain(0..self.last_used);
        if let Some(index) = order.find(|index| self.predictions[*index].0.matches(world)) {
            self.last_used = index;
            return self.predictions[index].1.under_load(world);
        }
        let mut prober = Prober::new(world);
        prober.footprint = Some(Footprint::new(world));
        let prediction = predict(world, request, &mut prober);
        let answer = prediction.under_load(world);
        if let Some(footprint) = prober.footprint.filter(|footprint| footprint.matches(world)) {
            if self.predictions.len() == MAX_PREDICTIONS {
                self.predictions.clear();
            }
            self.last_used = self.predictions.len();
            self.predictions.push(Arc::new((footprint, prediction)));
        }
        answer
    }
}

impl AnswerCache {
    /// Must be called before each evaluation.
    pub(crate) fn begin(&mut self, world: &World) {
        let revision = Some(world.routes_revision());
        if self.routes_revision != revision {
            self.routes_revision = revision;
            self.ports.clear();
        }
        self.ports.values_mut().for_each(|port| port.read = None);
    }

    /// The same as [`answer`].
    pub(crate) fn answer(&mut self, world: &World, request: &Request) -> &'static str {
        let known = self.ports.entry(request.clone()).or_default();
        let answer = known.answer(world, request);
        known.read = Some(answer);
        answer
    }

    /// What the least lucky client would get at a port whose next client is served.
    pub(crate) fn worst_answer(&mut self, world: &World, request: &Request) -> &'static str {
        let known = self.ports.entry(request.clone()).or_default();
        known.worst.get_or_insert_with(|| self.backends.first_failure(world, request).unwrap_or("ok"))
    }

    /// Whether the routes, or an answer that the last evaluation read, differ from what they were then.
    pub(crate) fn has_changed(&mut self, world: &World) -> bool {
        if self.routes_revision != Some(world.routes_revision()) {
            return true;
        }
        let mut ports = self.ports.iter_mut();
        ports.any(|(request, known)| known.read.is_some_and(|read| read != known.answer(world, request)))
    }
}
