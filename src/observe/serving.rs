//! Whether clients are served now, for each port and route. The verdict of `why`, the condition `answer` and drills
//! all ask here. The data path decides, so it needs no leader and no traffic.
//!
//! A request that passes a proxy or calls another service runs through the ordinary request code, in a frozen copy of
//! the world. Servers are idle there, so `overload` judges by the real requests instead.

mod answer;
mod backends;
mod external;
mod misdirection;
pub(crate) mod overload;
mod probes;

pub(crate) use answer::{AnswerCache, Request, answer, failing_probe};
pub(crate) use external::External;
pub(crate) use misdirection::Misdirection;

use crate::i18n::Text;
use crate::net::HostId;
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::path::RequestSource;
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::{Availability, Id, PortConfig, Service};
use crate::swarm::requests::HttpRequest;
use crate::swarm::requests::criterion::{Criterion, FIRST_ERROR_STATUS};
use crate::swarm::store::State;
use crate::swarm::world::swarms::Swarm;
use crate::swarm::world::{DaemonState, Host, Obstacle, Probe, ProbeReply, ProbeResult, Prober, RatedLink, World};
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// This many routes of a port are probed on every path. The paths are then known, so each further route gets one probe.
const MAX_FULL_ROUTES: usize = 16;

pub(crate) type Containers<'a> = [(&'a Host, &'a Container)];

/// What clients request from a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Target {
    /// The container's port.
    pub(crate) port: u16,
    /// The `Host` header, if the route needs one.
    pub(crate) host: Option<String>,
    pub(crate) path: String,
    /// The names to which a proxy forwards it.
    pub(crate) backends: Vec<String>,
    /// These three are those of its [`Route`](crate::swarm::proxy::Route)s.
    is_exact: bool,
    gets_tls: bool,
    problem: Option<Text>,
}

impl Target {
    fn root(port: u16) -> Self {
        Self {
            port,
            host: None,
            path: "/".into(),
            backends: Vec::new(),
            is_exact: true,
            gets_tls: false,
            problem: None,
        }
    }

    fn request(&self, criterion: Criterion) -> Arc<HttpRequest> {
        let proxy_path = Some(self.path.clone());
        Arc::new(HttpRequest {
            host: self.host.clone(),
            tls: self.gets_tls.then_some(true),
            proxy_path,
            native: true,
            criterion,
            ..Default::default()
        })
    }

    /// Whether a probe has missed the route's own rule, which needs more than a host and a path. Its clients know the
    /// rule, so that is no failure.
    fn is_missed_by(&self, reply: &ProbeReply) -> bool {
        !self.is_exact && reply.obstacle == Some(Obstacle::NoRouter)
    }
}

/// A request that would fail. [`Assessment::cause_of`](super::assessment::Assessment::cause_of) explains it.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    pub(crate) probe: Probe,
    pub(crate) obstacle: Option<Obstacle>,
}

/// A response that shows neither that clients are served nor that they are not, such as a 404. The path of a route is
/// only a guess at what clients request, and that of a load may be its own mistake.
#[derive(Clone, Debug)]
pub(crate) struct DoubtfulReply {
    pub(crate) status: u16,
    pub(crate) path: String,
    /// It answered a route's probe, and not a load.
    pub(crate) is_guess: bool,
}

/// What some probes got in the lab.
#[derive(Clone, Debug, Default)]
pub(crate) struct Replies {
    /// The addresses at which one was answered.
    pub(crate) answering: BTreeSet<Ipv4Addr>,
    pub(crate) failed: Vec<Failure>,
    /// The first of the answers that is in doubt.
    pub(crate) doubtful: Option<DoubtfulReply>,
    pub(crate) is_slow: bool,
    /// The worst link that an answered one crossed, unless all were sound.
    pub(crate) poor_link: Option<RatedLink>,
    /// Why an answer did not come from the route's backend.
    bypassed: Option<Obstacle>,
}

impl DoubtfulReply {
    fn of(probe: &Probe, reply: &ProbeReply, is_guess: bool) -> Option<Self> {
        let status = reply.status?;
        let is_in_doubt = if is_guess { status >= FIRST_ERROR_STATUS } else { reply.has_failed() };
        is_in_doubt.then(|| Self { status, path: probe.request.proxy_path.clone().unwrap_or("/".into()), is_guess })
    }
}

impl Replies {
    pub(crate) fn merge(&mut self, other: Self) {
        self.answering.extend(other.answering);
        self.failed.extend(other.failed);
        self.doubtful = self.doubtful.take().or(other.doubtful);
        self.is_slow |= other.is_slow;
        self.poor_link = self.poor_link.max(other.poor_link);
    }
}

/// One route of one port.
#[derive(Clone, Debug)]
pub(crate) struct RouteStatus {
    /// The port of the nodes, or `None` on an overlay network.
    pub(crate) published: Option<u16>,
    pub(crate) target: Target,
    pub(crate) replies: Replies,
    external: Option<External>,
    misdirection: Option<Misdirection>,
    probes: Vec<Probe>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum RouteResult<'a> {
    Served,
    /// Some or all requests fail. There is no example if no node has the port.
    Failed(Option<&'a Failure>),
    /// No probe fails, but clients do not reach the backend.
    Misdirected(&'a Misdirection),
    /// The replies in the lab do not show what clients get on a real swarm.
    External(&'a External),
}

impl RouteStatus {
    /// Whether every request succeeds in the lab.
    pub(crate) fn answers(&self) -> bool {
        let Replies { answering, failed, bypassed, .. } = &self.replies;
        failed.is_empty() && !answering.is_empty() && *bypassed != Some(Obstacle::NoRouter)
    }

    /// Whether the proxy answers in place of the route's backend, as with a redirect.
    pub(crate) fn is_bypassed(&self) -> bool {
        self.replies.bypassed.as_ref().is_some_and(|obstacle| *obstacle != Obstacle::AssumedTls)
    }

    pub(crate) fn result(&self) -> RouteResult<'_> {
        if let Some(misdirection) = &self.misdirection {
            return RouteResult::Misdirected(misdirection);
        }
        match &self.external {
            Some(external) => RouteResult::External(external),
            None if self.answers() => RouteResult::Served,
            None => RouteResult::Failed(self.replies.failed.first()),
        }
    }
}

/// Probes the services of one swarm at one moment.
pub(crate) struct Survey<'a> {
    world: &'a World,
    swarm: &'a Swarm,
    /// See [`known_state`].
    pub(crate) state: &'a State,
    running: BTreeMap<Id, Vec<(&'a Host, &'a Container)>>,
    entry_nodes: Vec<&'a Host>,
    prober: Prober<'a>,
}

impl<'a> Survey<'a> {
    /// `world` must be [restricted](World::only) to the swarm. `None` if the swarm never had a store.
    pub(crate) fn new(world: &'a World, swarm: &'a Swarm) -> Option<Self> {
        let state = known_state(world, swarm)?;
        let listed: BTreeSet<HostId> = state.nodes.values().map(|node| node.host).collect();
        let entry_nodes =
            members(world, swarm).filter(|host| listed.contains(&host.id) && takes_clients(world, host)).collect();
        Some(Self {
            world,
            swarm,
            state,
            running: running_containers(world, swarm),
            entry_nodes,
            prober: Prober::new(world),
        })
    }

    /// Assumes that clients avoid drained nodes too, as they do behind a load balancer with health checks.
    pub(crate) fn avoid_drained_nodes(&mut self) {
        let drained = self.state.nodes.values().filter(|node| node.spec.availability == Availability::Drain);
        let drained: BTreeSet<HostId> = drained.map(|node| node.host).collect();
        self.entry_nodes.retain(|host| !drained.contains(&host.id));
    }

    /// See [`Prober::work`].
    pub(crate) fn work(&self) -> u64 {
        self.prober.work()
    }

    /// The running containers of a service.
    pub(crate) fn containers(&self, service: &Service) -> &Containers<'a> {
        self.running.get(&service.id).map_or(&[], Vec::as_slice)
    }

    /// Each route of each published TCP port, through every node that should answer on it. The routes that lack a
    /// published port come first.
    pub(crate) fn routes(&mut self, service: &Service) -> Vec<RouteStatus> {
        let containers = &self.containers(service).to_vec();
        let mut routes = self.unpublished_routes(service);
        for port in probes::probed_ports(service, containers) {
            for (index, target) in probes::targets(port.target, containers).into_iter().enumerate() {
                let mut probes = self.clients(service, port, containers, &target.request(Criterion::ServiceWorks));
                let published = probes.first().map_or(port.published, |probe| probe.to.1);
                if index < MAX_FULL_ROUTES {
                    probes = probes::through_each_backend(self.world, &probes, containers);
                } else {
                    probes.truncate(1);
                }
                routes.push(self.route(service, Some(published), target, probes));
            }
        }
        routes
    }

    /// Each route of a container port, for a client on one of the service's overlay networks. One task stands for all.
    pub(crate) fn overlay_routes(&mut self, service: &Service, port: u16) -> Vec<RouteStatus> {
        let Some(&(host, container)) = self.containers(service).first() else { return Vec::new() };
        let attachments = container.task().into_iter().flat_map(|task| task.networks.iter());
        let Some(address) = attachments.filter(|each| !each.network.spec.ingress).find_map(|each| each.address) else {
            return Vec::new();
        };
        let from = RequestSource::Container(Endpoint::new(host.id, container.id));
        let mut routes = Vec::new();
        for target in probes::targets(port, &[(host, container)]) {
            let probe =
                Probe { from, to: (address, port), entry: None, request: target.request(Criterion::ServiceWorks) };
            routes.push(self.route(service, None, target, vec![probe]));
        }
        routes
    }

    /// What the requests of the running loads would get from a service.
    pub(crate) fn traffic(&mut self, service: &Service) -> Replies {
        self.send(self.loads(service, self.containers(service)), None)
    }

    /// The statuses that a load would get on a route, at `/` if it is not published. They can differ from those of the
    /// route's own probes, because the path of a load also reaches the files of a backend.
    pub(crate) fn statuses_of_load(&mut self, route: &RouteStatus) -> BTreeSet<u16> {
        let target = if route.published.is_some() { route.target.clone() } else { Target::root(route.target.port) };
        let request = target.request(Criterion::NoError);
        let probes = route.probes.iter().map(|probe| Probe { request: request.clone(), ..probe.clone() });
        probes.filter_map(|probe| self.prober.send(&probe).status).collect()
    }

    fn route(&mut self, service: &Service, published: Option<u16>, target: Target, probes: Vec<Probe>) -> RouteStatus {
        let example = probes.first().cloned();
        let replies = self.send(probes.clone(), Some(&target));
        let misdirection = example.and_then(|probe| self.misdirection(service, &target, &replies, probe));
        RouteStatus { published, external: self.external(service, &replies), misdirection, target, replies, probes }
    }

    fn send(&mut self, probes: Vec<Probe>, target: Option<&Target>) -> Replies {
        let mut replies = Replies::default();
        for probe in probes {
            let reply = self.prober.send(&probe);
            replies.is_slow |= reply.result == ProbeResult::Slow;
            replies.poor_link = replies.poor_link.max(reply.poor_link);
            // A load does not follow redirects, so one says nothing about the site.
            let is_redirected = matches!(reply.obstacle, Some(Obstacle::Redirected(..)));
            if is_redirected && target.is_none() && self.world.env.rules.why_answers_in_full {
                continue;
            }
            if reply.result != ProbeResult::Failed || target.is_some_and(|target| target.is_missed_by(&reply)) {
                replies.answering.insert(probe.to.0);
                replies.doubtful = replies.doubtful.or_else(|| DoubtfulReply::of(&probe, &reply, target.is_some()));
                replies.bypassed = replies.bypassed.or(reply.obstacle);
            } else {
                replies.failed.push(Failure { probe, obstacle: reply.obstacle });
            }
        }
        replies
    }
}

pub(crate) fn published(service: &Service) -> &[PortConfig] {
    service.endpoint.ports.as_deref().unwrap_or_default()
}

fn members<'a>(world: &'a World, swarm: &'a Swarm) -> impl Iterator<Item = &'a Host> {
    swarm.hosts.iter().map(|host| world.host(*host))
}

/// The running containers of each service, by the service's ID.
pub(crate) fn running_containers<'a>(
    world: &'a World,
    swarm: &'a Swarm,
) -> BTreeMap<Id, Vec<(&'a Host, &'a Container)>> {
    let mut running: BTreeMap<Id, Vec<_>> = BTreeMap::new();
    for host in members(world, swarm) {
        for container in host.engine.containers.values().filter(|container| container.runs()) {
            let Some(task) = container.task() else { continue };
            running.entry(task.service_id).or_default().push((host, container));
        }
    }
    running
}

/// The leader's store, or else the store as the last leader left it.
pub(crate) fn known_state<'a>(world: &'a World, swarm: &Swarm) -> Option<&'a State> {
    if let Some((_, leader)) = world.swarm_leader() {
        return Some(&leader.state);
    }
    let joined = members(world, swarm).filter_map(|host| Some(host.disk.node.as_ref()?.lineage));
    let logged = members(world, swarm).filter_map(|host| Some(host.disk.raft.as_ref()?.lineage));
    world.env.lineages.get(joined.chain(logged).max()?.0 as usize)?.latest()
}

/// Clients are assumed to avoid a node that is plainly out of service. The routing mesh outlives a killed daemon.
fn takes_clients(world: &World, host: &Host) -> bool {
    let is_up = match host.daemon {
        DaemonState::Off => false,
        DaemonState::Running => true,
        _ => host.network.ingress().is_some(),
    };
    is_up && !world.env.net.interface(host.id).is_offline()
}
