//! Whether each service would answer a client now. The data path decides that, so it needs no leader and no traffic.

use super::context::Context;
use super::{names, overload, ports, service};
use crate::engine::Duration;
use crate::net::HostId;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::networking::bound_ports;
use crate::swarm::daemon::health::HealthStatus;
use crate::swarm::network::path::{IpvsEntry, RequestSource};
use crate::swarm::object::{Id, Mode, PortConfig, Protocol, Service, TaskState};
use crate::swarm::requests::RequestDetails;
use crate::swarm::requests::activity::Ending;
use crate::swarm::store::State;
use crate::swarm::world::dataplane::follow;
use crate::swarm::world::{DaemonState, Host, Probe, ProbeResult, Prober};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Up to this many pairs of a node and a backend are all probed. Beyond it, each node and each backend is probed once.
const MAX_PAIRS: usize = 256;
/// Maximum number of a service's ports, and of a proxy's routes on one port, that are probed.
const MAX_TARGETS: usize = 16;
/// Maximum number of times that a path is probed in order to reach each task behind it.
const MAX_ROUNDS: usize = 16;
/// How far back finished requests show the effect of an overload.
const OVERLOAD_WINDOW: Duration = Duration::from_secs(2);

/// What a service's clients get, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Serving {
    /// It has a running task, but no port to probe.
    Running,
    All,
    /// Its first tasks are on their way.
    Starting,
    Slowly,
    Partly,
    Nothing,
}

#[derive(Clone, Debug)]
pub(super) struct ServiceStatus {
    pub(super) name: Arc<str>,
    pub(super) serving: Serving,
    pub(super) has_clients: bool,
    /// The state in which its tasks keep ending, if a slot is in a restart loop.
    pub(super) restarts: Option<TaskState>,
    /// The nodes at which every request fails, if none fails at any other.
    pub(super) failing_nodes: Vec<HostId>,
    pub(super) failed_probe: Option<Probe>,
}

type Containers<'a> = [(&'a Host, &'a Container)];

/// The status of each selected service that is meant to run, or that publishes a port.
pub(super) fn statuses(cx: &Context<'_>, selects: impl Fn(&Service) -> bool) -> Vec<ServiceStatus> {
    let Some(state) = known_state(cx) else { return Vec::new() };
    let running = running_containers(cx);
    let listed: BTreeSet<HostId> = state.nodes.values().map(|node| node.host).collect();
    let entry_nodes = cx.members().filter(|host| listed.contains(&host.id) && takes_clients(cx, host)).collect();
    let mut survey = Survey { cx, state, entry_nodes, prober: Prober::new(cx.world) };
    let services = state.services.values().filter(|service| !service.spec.mode.is_job() && selects(service));
    let statuses = services
        .filter_map(|service| survey.status(service, running.get(&service.id).map_or(&[], Vec::as_slice)))
        .collect();
    cx.probing.set(cx.probing.get() + survey.prober.work());
    statuses
}

/// The names of the jobs that have a running container.
pub(super) fn running_jobs<'a>(cx: &Context<'a>) -> Vec<&'a Arc<str>> {
    let running = running_containers(cx);
    let services = known_state(cx).into_iter().flat_map(|state| state.services.values());
    services.filter(|job| job.spec.mode.is_job() && running.contains_key(&job.id)).map(|job| job.name()).collect()
}

/// The names of the jobs whose current iteration has completed.
pub(super) fn completed_jobs<'a>(cx: &Context<'a>) -> Vec<&'a Arc<str>> {
    let Some(state) = known_state(cx) else { return Vec::new() };
    state.services.values().filter(|job| has_completed(state, job)).map(|job| job.name()).collect()
}

fn has_completed(state: &State, job: &Service) -> bool {
    let Some(status) = job.job_status else { return false };
    let mut completed = 0;
    for task in state.tasks_of_service(job.key).filter(|task| task.job_iteration == Some(status.iteration)) {
        if task.status.state == TaskState::Complete {
            completed += 1;
        } else if task.desired <= TaskState::Complete {
            return false;
        }
    }
    match job.spec.mode {
        Mode::ReplicatedJob { total, .. } => completed >= total,
        _ => completed > 0,
    }
}

/// The running containers of each service, by the service's ID.
fn running_containers<'a>(cx: &Context<'a>) -> BTreeMap<Id, Vec<(&'a Host, &'a Container)>> {
    let mut running: BTreeMap<Id, Vec<_>> = BTreeMap::new();
    for host in cx.members() {
        for container in host.engine.containers.values().filter(|container| container.runs()) {
            let Some(task) = container.task() else { continue };
            running.entry(task.service_id).or_default().push((host, container));
        }
    }
    running
}

/// The leader's store, or else the store as the last leader left it.
fn known_state<'a>(cx: &Context<'a>) -> Option<&'a State> {
    if cx.state.is_some() {
        return cx.state;
    }
    let joined = cx.members().filter_map(|host| Some(host.disk.node.as_ref()?.lineage));
    let logged = cx.members().filter_map(|host| Some(host.disk.raft.as_ref()?.lineage));
    cx.world.env.lineages.get(joined.chain(logged).max()?.0 as usize)?.latest()
}

/// Clients are assumed to avoid a node that is plainly out of service. The routing mesh outlives a killed daemon.
fn takes_clients(cx: &Context<'_>, host: &Host) -> bool {
    let is_up = match host.daemon {
        DaemonState::Off => false,
        DaemonState::Running => true,
        _ => host.network.ingress().is_some(),
    };
    is_up && !cx.world.env.net.interface(host.id).is_offline()
}

struct Survey<'a> {
    cx: &'a Context<'a>,
    state: &'a State,
    entry_nodes: Vec<&'a Host>,
    prober: Prober<'a>,
}

impl Survey<'_> {
    fn status(&mut self, service: &Service, containers: &Containers<'_>) -> Option<ServiceStatus> {
        let ports = probed_ports(service, containers);
        let mut probes = self.traffic(service, containers);
        for port in &ports {
            for details in requests_for(port, containers) {
                probes
                    .extend(self.through_each_backend(&self.clients(service, port, containers, &details), containers));
            }
        }
        let has_clients = !ports.is_empty() || !probes.is_empty();
        let mut failed = Vec::new();
        let mut answering = BTreeSet::new();
        let mut is_slow = false;
        for probe in probes {
            let result = self.prober.send(&probe);
            is_slow |= result == ProbeResult::Slow;
            if result == ProbeResult::Failed {
                failed.push(probe);
            } else {
                answering.insert(probe.to.0);
            }
        }
        let serving = if !answering.is_empty() {
            let whole = if is_slow { Serving::Slowly } else { Serving::All };
            if failed.is_empty() { whole } else { Serving::Partly }
        } else if !has_clients && containers.iter().any(|(_, container)| self.is_ready(container)) {
            Serving::Running
        } else if !has_clients && self.is_idle(service) {
            return None;
        } else if self.is_starting(service) {
            Serving::Starting
        } else {
            Serving::Nothing
        };
        let failing: BTreeSet<_> = failed.iter().map(|probe| probe.to.0).collect();
        let mut failing_nodes = Vec::new();
        if failing.is_disjoint(&answering) {
            failing_nodes.extend(failing.into_iter().filter_map(|address| self.cx.world.env.net.host_at(address)));
        }
        Some(ServiceStatus {
            name: service.name().clone(),
            serving: self.under_overload(containers).map_or(serving, |loaded| loaded.max(serving)),
            has_clients,
            restarts: service::restart_loop(self.cx, service),
            failing_nodes,
            failed_probe: failed.into_iter().next(),
        })
    }

    /// A request from outside to each node that should answer on a port.
    fn clients(
        &self,
        service: &Service,
        port: &PortConfig,
        containers: &Containers<'_>,
        details: &Arc<RequestDetails>,
    ) -> Vec<Probe> {
        let probe = |host: &Host, published: u16| Probe {
            from: RequestSource::Outside,
            to: (host.interface, published),
            entry: None,
            details: details.clone(),
        };
        if port.ingress {
            return self.entry_nodes.iter().map(|host| probe(host, port.published)).collect();
        }
        let bound = |(host, container): &(&Host, &Container)| {
            let binding = bound_ports(container).find(|each| each.target == port.target && each.protocol == "tcp")?;
            Some(probe(host, binding.published))
        };
        let mut probes: Vec<Probe> = containers.iter().filter_map(bound).collect();
        if service.spec.mode == Mode::Global && port.published > 0 {
            let occupied: BTreeSet<HostId> = containers.iter().map(|(host, _)| host.id).collect();
            let expected = self.global_hosts(service);
            let vacant =
                self.entry_nodes.iter().filter(|host| expected.contains(&host.id) && !occupied.contains(&host.id));
            probes.extend(vacant.map(|host| probe(host, port.published)));
        }
        probes
    }

    /// The hosts on which clients expect a global service: it has had a task there, and its constraints still allow one.
    fn global_hosts(&self, service: &Service) -> BTreeSet<HostId> {
        let nodes = self.state.tasks_of_service(service.key).filter_map(|task| self.state.nodes.get(task.node?));
        let constraints = &service.spec.task.constraints;
        nodes
            .filter(|node| constraints.iter().all(|constraint| constraint.matches(node)))
            .map(|node| node.host)
            .collect()
    }

    /// The requests of running loads that have a single address, even that of a node that is off.
    fn traffic(&self, service: &Service, containers: &Containers<'_>) -> Vec<Probe> {
        let env = &self.cx.world.env;
        let mut probes = Vec::new();
        for load in env.requests().loads.values().filter(|load| load.balancer.is_none()) {
            let (address, port) = load.parameters.to;
            let from = load.parameters.from;
            let is_node = env.net.host_at(address).is_some_and(|host| self.cx.swarm.contains(host));
            let is_published = is_node && ports::published(service).iter().any(|each| each.published == port);
            let is_inside = matches!(from, RequestSource::Container(client) if self.cx.swarm.contains(client.host));
            let is_vip = is_inside && service.endpoint.vips.iter().any(|vip| vip.address == Some(address));
            if is_published || is_vip {
                probes.push(Probe { from, to: (address, port), entry: None, details: load.details.clone() });
            }
        }
        self.through_each_backend(&probes, containers)
    }

    /// Repeats each client's request for the backends that its load balancer could choose.
    fn through_each_backend(&self, clients: &[Probe], containers: &Containers<'_>) -> Vec<Probe> {
        let world = self.cx.world;
        let mut probes = Vec::new();
        for (index, client) in clients.iter().enumerate() {
            let (_, walk) = follow(world.hosts(), &world.env, client.from, client.to, None, false);
            let balancer = |entry: IpvsEntry| {
                world.host(entry.host).network.network(entry.network)?.balancers().get(entry.indices.0)
            };
            let Some((entry, balancer)) = walk.entry.zip(walk.entry.and_then(balancer)) else {
                probes.push(client.clone());
                continue;
            };
            let backends = balancer.backends();
            let stride = if clients.len() * backends.len() > MAX_PAIRS { clients.len() } else { 1 };
            let share = backends.iter().skip(index % stride).step_by(stride).filter(|backend| backend.weight > 0);
            let chosen: BTreeSet<_> = share.map(|backend| backend.endpoint).chain([entry.backend]).collect();
            let through = |backend| Probe { entry: Some(IpvsEntry { backend, ..entry }), ..client.clone() };
            probes.extend(chosen.into_iter().map(through));
        }
        // Consecutive probes of one task rotate through the tasks that it calls.
        probes.sort_by_key(|probe| probe.entry.map(|entry| entry.backend));
        let rounds = fan_out(containers).div_ceil(probes.len().max(1)).clamp(1, MAX_ROUNDS);
        probes.into_iter().flat_map(|probe| std::iter::repeat_n(probe, rounds)).collect()
    }

    fn is_ready(&self, container: &Container) -> bool {
        container.paused.is_none()
            && self.cx.health(container).is_none_or(|health| health.status() == HealthStatus::Healthy)
    }

    /// Whether a service has completed and is not restarted, or is scaled to zero while no other is set up to use it.
    fn is_idle(&self, service: &Service) -> bool {
        if service.spec.mode == (Mode::Replicated { replicas: 0 }) {
            return !names::has_configured_client(self.state, service);
        }
        let tasks = || self.state.tasks_of_service(service.key);
        let has_completed =
            tasks().max_by_key(|task| task.key).is_some_and(|it| it.status.state == TaskState::Complete);
        has_completed && tasks().all(|task| task.desired > TaskState::Running)
    }

    /// Whether no task of a service has run or failed yet, and one is on its way.
    fn is_starting(&self, service: &Service) -> bool {
        let tasks = || self.state.tasks_of_service(service.key);
        let is_new = tasks().next().is_none() && matches!(service.spec.mode, Mode::Replicated { replicas: 1.. });
        self.cx.leader.is_some()
            && tasks().all(|task| task.status.state < TaskState::Running)
            && (is_new || tasks().any(|task| task.status.err.is_none() && task.desired == TaskState::Running))
    }

    /// Probes find every server idle, so the latest real requests show what an overload does.
    fn under_overload(&self, containers: &Containers<'_>) -> Option<Serving> {
        if !containers.iter().any(|(_, container)| overload::exhausted_resource(self.cx, container).is_some()) {
            return None;
        }
        let world = self.cx.world;
        let own: BTreeSet<_> = containers.iter().map(|(_, container)| container.id).collect();
        let finished = world.env.requests().traffic.activity.latest.iter();
        let recent = finished.filter(|each| world.now() - each.at <= OVERLOAD_WINDOW).map(|each| each.route);
        let routes: Vec<_> =
            recent.filter(|route| route.backend.is_some_and(|at| own.contains(&at.container))).collect();
        Some(match routes.iter().filter(|route| route.ending != Ending::Served).count() {
            0 => Serving::Slowly,
            failed if failed < routes.len() => Serving::Partly,
            _ => Serving::Nothing,
        })
    }
}

/// The number of requests with which each of these containers reaches every task of any service that it may call.
fn fan_out(containers: &Containers<'_>) -> usize {
    let calls = |container: &Container| container.proxy().is_some() || container.behaviour.asks().next().is_some();
    let widest = |host: &Host| {
        let balancers = host.network.networks().flat_map(|view| view.balancers());
        balancers.map(|balancer| balancer.backends().len()).max().unwrap_or(1)
    };
    let callers = containers.iter().filter(|(_, container)| calls(container));
    callers.map(|(host, _)| widest(host)).sum::<usize>().min(MAX_PAIRS)
}

/// The published TCP ports. Images often leave one, such as 443, unused, so that counts only if all of them are.
fn probed_ports<'s>(service: &'s Service, containers: &Containers<'_>) -> Vec<&'s PortConfig> {
    let mut ports: Vec<_> = ports::published(service).iter().filter(|port| port.protocol == Protocol::Tcp).collect();
    let is_open = |container: &Container, port: u16| container.listens(port.into());
    let is_routed = |container: &Container, port: u16| container.proxy_routes().iter().any(|route| route.port == port);
    for uses in [is_open, is_routed] {
        let is_used = |port: &&PortConfig| containers.iter().any(|(_, container)| uses(container, port.target));
        if ports.iter().any(is_used) {
            ports.retain(is_used);
        }
    }
    ports.truncate(MAX_TARGETS);
    ports
}

/// One request for each route of a proxy, or else one for `/`.
fn requests_for(port: &PortConfig, containers: &Containers<'_>) -> Vec<Arc<RequestDetails>> {
    let routes = containers.iter().flat_map(|(_, container)| container.proxy_routes());
    let mut targets: BTreeSet<_> =
        routes.filter(|route| route.port == port.target).map(|route| (route.host, route.path)).collect();
    if targets.is_empty() {
        targets.insert((None, "/".to_owned()));
    }
    let request = |(host, path)| RequestDetails { host, proxy_path: Some(path), native: true, ..Default::default() };
    targets.into_iter().take(MAX_TARGETS).map(request).map(Arc::new).collect()
}
