//! Chooses the probes that stand for a service's clients.

use super::{Containers, Survey, Target, published};
use crate::net::HostId;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::networking::bound_ports;
use crate::swarm::network::path::{IpvsEntry, RequestSource};
use crate::swarm::object::{Mode, PortConfig, Protocol, Service};
use crate::swarm::proxy::Proxy;
use crate::swarm::requests::HttpRequest;
use crate::swarm::world::dataplane::follow;
use crate::swarm::world::{Host, Probe, World};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Up to this many pairs of a node and a backend are all probed. Beyond it, each node and each backend is probed once.
const MAX_PAIRS: usize = 256;
/// Maximum number of a service's ports that are probed.
const MAX_PORTS: usize = 16;
/// Maximum number of times that a path is probed in order to reach each task behind it.
const MAX_ROUNDS: usize = 16;

impl Survey<'_> {
    /// A request from outside to each node that should answer on a port.
    pub(super) fn clients(
        &self,
        service: &Service,
        port: &PortConfig,
        containers: &Containers<'_>,
        request: &Arc<HttpRequest>,
    ) -> Vec<Probe> {
        let probe = |host: &Host, published: u16| Probe {
            from: RequestSource::Outside,
            to: (host.interface, published),
            entry: None,
            request: request.clone(),
        };
        if port.ingress {
            return self.entry_nodes.iter().map(|host| probe(host, port.published)).collect();
        }
        let bound = |(host, container): &(&Host, &Container)| {
            let binding = bound_ports(container).find(|each| each.target == port.target && each.protocol == "tcp")?;
            Some(probe(host, binding.published))
        };
        let mut probes: Vec<Probe> = containers.iter().filter_map(bound).collect();
        // Until an update to host mode has replaced them, the old tasks still answer through the routing mesh.
        let mut old_ports =
            containers.iter().filter_map(|(_, container)| container.task()).flat_map(|task| task.ports.iter());
        if let Some(old) =
            old_ports.find(|old| old.ingress && old.published == port.published && old.protocol == port.protocol)
        {
            return self.entry_nodes.iter().map(|host| probe(host, old.published)).collect();
        }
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
    pub(super) fn loads(&self, service: &Service, containers: &Containers<'_>) -> Vec<Probe> {
        let env = &self.world.env;
        let mut probes = Vec::new();
        for load in env.requests().loads.values().filter(|load| load.balancer.is_none()) {
            let (address, port) = load.parameters.to;
            let from = load.parameters.from;
            let is_node = env.net.host_at(address).is_some_and(|host| self.swarm.contains(host));
            let is_published = is_node && published(service).iter().any(|each| each.published == port);
            let is_inside = matches!(from, RequestSource::Container(client) if self.swarm.contains(client.host));
            let is_vip = is_inside && service.endpoint.vips.iter().any(|vip| vip.address == Some(address));
            if is_published || is_vip {
                probes.push(Probe { from, to: (address, port), entry: None, request: load.request.clone() });
            }
        }
        through_each_backend(self.world, &probes, containers)
    }
}

/// Repeats each client's request for the backends that its load balancer could choose.
pub(super) fn through_each_backend(world: &World, clients: &[Probe], containers: &Containers<'_>) -> Vec<Probe> {
    let mut probes = Vec::new();
    for (index, client) in clients.iter().enumerate() {
        let (_, walk) = follow(world.hosts(), &world.env, client.from, client.to, None, false);
        let balancer =
            |entry: IpvsEntry| world.host(entry.host).network.network(entry.network)?.balancers().get(entry.indices.0);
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

fn calls_others(container: &Container) -> bool {
    container.proxy().is_some() || container.behaviour.asks().next().is_some()
}

/// The number of requests with which each of these containers reaches every task of any service that it may call.
fn fan_out(containers: &Containers<'_>) -> usize {
    let widest = |host: &Host| {
        let balancers = host.network.networks().flat_map(|view| view.balancers());
        balancers.map(|balancer| balancer.backends().len()).max().unwrap_or(1)
    };
    let callers = containers.iter().filter(|(_, container)| calls_others(container));
    callers
        .map(|(host, container)| widest(host).max(container.proxy().map_or(0, Proxy::largest_pool)))
        .sum::<usize>()
        .min(MAX_PAIRS)
}

/// The published TCP ports. Images often leave one, such as 443, unused, so that counts only if all of them are.
pub(super) fn probed_ports<'s>(service: &'s Service, containers: &Containers<'_>) -> Vec<&'s PortConfig> {
    let mut ports: Vec<_> = published(service).iter().filter(|port| port.protocol == Protocol::Tcp).collect();
    let is_open = |container: &Container, port: u16| container.listens(port.into());
    let is_routed = |container: &Container, port: u16| container.proxy_routes().iter().any(|route| route.port == port);
    for uses in [is_open, is_routed] {
        let is_used = |port: &&PortConfig| containers.iter().any(|(_, container)| uses(container, port.target));
        if ports.iter().any(is_used) {
            ports.retain(is_used);
        }
    }
    ports.truncate(MAX_PORTS);
    ports
}

/// The requests for a path that the user has named. It goes to the host names of the routes that match most of it.
pub(super) fn targets_at(port: u16, containers: &Containers<'_>, path: &str) -> Vec<Target> {
    let mut targets = targets(port, containers);
    targets.retain(|target| path.starts_with(&target.path));
    let longest = targets.iter().map(|target| target.path.len()).max();
    targets.retain(|target| Some(target.path.len()) == longest);
    if targets.is_empty() {
        targets.push(Target::root(port));
    }
    // The path is no guess, so a missing router is a failure.
    targets.into_iter().map(|target| Target { path: path.to_owned(), is_exact: true, ..target }).collect()
}

/// Each route that these containers forward from one of their ports, or else `/`.
pub(super) fn targets(port: u16, containers: &Containers<'_>) -> Vec<Target> {
    let routes = containers.iter().flat_map(|(_, container)| container.proxy_routes());
    let routes: BTreeSet<_> = routes.filter(|route| route.port == port).collect();
    let mut targets = Vec::new();
    for alike in Vec::from_iter(routes).chunk_by(|a, b| a.host == b.host && a.path == b.path) {
        let mut by_backend = alike.chunk_by(|a, b| a.backend == b.backend);
        targets.push(Target {
            port,
            host: alike[0].host.clone(),
            path: alike[0].path.clone(),
            backends: by_backend.clone().map(|own| own[0].backend.clone()).collect(),
            is_exact: alike.iter().any(|route| route.is_exact),
            gets_tls: alike.iter().any(|route| route.gets_tls),
            problem: by_backend.find_map(|own| own.iter().map(|route| &route.problem).min()?.clone()),
        });
    }
    if targets.is_empty() {
        targets.push(Target::root(port));
    }
    targets
}
