//! Follows a packet across the hosts, from its source to the program that accepts it or the hop that drops it.
//!
//! Each node forwards according to its local [`View`](crate::swarm::network::view::View), which may be stale. A walk
//! has no side effects: it returns the load balancer's choice, which the caller commits with [`IpvsEntry::take`] or
//! discards. The same walk therefore serves requests, conditions and `why`.
//!
//! Source: networking.md §4, §5.3, §7.

mod access;
mod diagnosis;
pub mod dns;
mod local;
pub(super) mod transit;

use super::{Env, Host};
use crate::i18n::{Text, ToText, t};
use crate::net::{DEFAULT_MTU, EPHEMERAL, HostId, HostState};
use crate::swarm::daemon::engine::{Container, Owner};
use crate::swarm::daemon::image::facts::data::is_database_port;
use crate::swarm::network::path::{
    DropCause, IpvsEntry, LOOPBACK_V6, MtuBottleneck, PacketOutcome, RequestSource, Step,
};
use crate::swarm::network::record::Endpoint;
use crate::swarm::network::view::NetworkView;
use crate::swarm::network::{DATA_PORT, ESP_PROTOCOL};
use crate::swarm::object::{PortConfig, Protocol};
pub(crate) use access::NetworkAccess;
use std::net::Ipv4Addr;
use std::sync::Arc;

impl IpvsEntry {
    /// Commits the load balancer's choice, advancing its round-robin position.
    pub fn take(&self, host: &mut Host) {
        Arc::make_mut(&mut host.network).take(self.network, self.indices.0, self.indices.1);
    }
}

/// The path of one packet.
#[derive(Clone, Debug)]
pub struct PacketWalk<'a> {
    hosts: &'a [Arc<Host>],
    env: &'a Env,
    /// The connection's IPVS entry: from an earlier packet, or created by this one.
    pub entry: Option<IpvsEntry>,
    /// Whether this packet created the entry, so that the choice must be committed.
    pub fresh: bool,
    source: RequestSource,
    /// Whether the destination is a loopback address.
    to_loopback: bool,
    /// Whether the source is a container with its own network namespace.
    from_container: bool,
    protocol: Protocol,
    /// Set if a link's MTU is too small for full-size packets.
    pub narrow: Option<MtuBottleneck>,
    /// The largest packet that the destination may send, in bytes.
    max_packet_size: u16,
    /// The host-to-host legs of the path, in order.
    pub legs: [Option<(HostId, HostId)>; 2],
    /// The hops, if an explanation was requested.
    pub(crate) steps: Option<Vec<Step>>,
}

/// Follows the first packet of a TCP connection, or an echo request if the port is 0. `explain` records the hops.
pub(crate) fn follow<'a>(
    hosts: &'a [Arc<Host>],
    env: &'a Env,
    from: RequestSource,
    to: (Ipv4Addr, u16),
    entry: Option<IpvsEntry>,
    explain: bool,
) -> (PacketOutcome, PacketWalk<'a>) {
    route(hosts, env, from, (to.0, to.1, Protocol::Tcp), entry, explain)
}

/// Like [`follow`], for any protocol.
pub(crate) fn route<'a>(
    hosts: &'a [Arc<Host>],
    env: &'a Env,
    from: RequestSource,
    to: (Ipv4Addr, u16, Protocol),
    entry: Option<IpvsEntry>,
    explain: bool,
) -> (PacketOutcome, PacketWalk<'a>) {
    // Linux delivers a packet for 0.0.0.0 to the sender itself.
    let to = if to.0.is_unspecified() { (Ipv4Addr::LOCALHOST, to.1, to.2) } else { to };
    let mut walk = PacketWalk {
        protocol: to.2,
        hosts,
        env,
        entry,
        fresh: false,
        source: from,
        to_loopback: to.0.is_loopback(),
        from_container: false,
        narrow: None,
        max_packet_size: DEFAULT_MTU,
        legs: [None; 2],
        steps: explain.then(Vec::new),
    };
    let outcome = match from {
        RequestSource::Outside => walk.arrive_at_host(None, to.0, to.1),
        RequestSource::Host(host) => walk.arrive_at_host(Some(host), to.0, to.1),
        RequestSource::Container(endpoint) => walk.leave_container(endpoint, to.0, to.1),
    };
    if let Some((a, b)) = walk.legs[0].filter(|(a, b)| a != b) {
        walk.check_link_mtu(a, b, walk.max_packet_size, 0);
    }
    (outcome, walk)
}

impl<'a> PacketWalk<'a> {
    /// Records a hop, if an explanation was requested.
    fn record_hop(&mut self, hop: impl FnOnce(&Self) -> (Text, Text)) {
        if self.steps.is_some() {
            let (location, description) = hop(self);
            self.steps.get_or_insert_default().push(Step::new(location, description));
        }
    }

    /// Attaches a drop cause to the last hop.
    fn set_drop_cause(&mut self, cause: Option<DropCause>) {
        if let Some(hop) = self.steps.as_mut().and_then(|hops| hops.last_mut()) {
            hop.cause = cause;
        }
    }

    /// Records a hop that crosses a link between two nodes.
    fn record_link_hop(&mut self, hop: impl FnOnce(&Self) -> (Text, Text)) {
        self.record_hop(hop);
        if let Some(hop) = self.steps.as_mut().and_then(|hops| hops.last_mut()) {
            hop.crosses_link = true;
        }
    }

    /// Checks whether packets of `largest` bytes plus `overhead` bytes of encapsulation fit the link's MTU, and keeps the
    /// tightest bottleneck.
    fn check_link_mtu(&mut self, a: HostId, b: HostId, largest: u16, overhead: u16) {
        let net = &self.env.net;
        let link_mtu = net.link(b, a).mtu().min(net.link(a, b).mtu());
        let max_payload = link_mtu.saturating_sub(overhead);
        if largest > max_payload && self.narrow.is_none_or(|bottleneck| max_payload < bottleneck.fits) {
            self.narrow =
                Some(MtuBottleneck { fits: max_payload, largest, added: overhead, carries: link_mtu, ends: (a, b) });
        }
    }

    fn host(&self, host: HostId) -> &'a Host {
        &self.hosts[host.index()]
    }

    fn container(&self, endpoint: Endpoint) -> Option<&'a Container> {
        self.hosts[endpoint.host.index()].engine.containers.get(&endpoint.container)
    }

    /// A container's display name, such as `web.2`.
    fn endpoint_name(&self, endpoint: Endpoint) -> Text {
        let Some(container) = self.container(endpoint) else { return t!(why_hop_removed_container) };
        container.task().map_or_else(|| container.name.to_text(), |task| task.name().into())
    }

    fn leave_container(&mut self, from: Endpoint, to: Ipv4Addr, port: u16) -> PacketOutcome {
        let host = self.host(from.host);
        let Some(container) = self.container(from) else { return PacketOutcome::Unreachable };
        if !container.runs() {
            self.record_hop(|_| (container_name(container), t!(why_hop_not_running)));
            return PacketOutcome::Unreachable;
        }
        if on_host_network(container) {
            return self.arrive_at_host(Some(from.host), to, port);
        }
        self.from_container = true;
        let interfaces = host.engine.interfaces(container);
        if to.is_loopback() || interfaces.iter().any(|interface| interface.address == to) {
            self.record_hop(|_| (container_name(container), t!(why_hop_own_address, address = to)));
            return self.deliver_to_container(from, port, to);
        }
        let target_host = self.env.net.host_at(to);
        if let Some(interface) = interfaces.iter().find(|interface| interface.subnet.contains(to)) {
            if target_host.is_some() {
                // Swarm does not check its subnets against the hosts' network.
                let network = &interface.network;
                self.record_hop(|_| {
                    let description = t!(why_hop_subnet_overlap, network, address = to);
                    (container_name(container), description)
                });
            }
            if let Some(view) = interface.key.and_then(|key| host.network.network(key)) {
                return self.overlay(from.host, view, interface.address, to, port);
            }
            if interface.key.is_none() {
                return self.bridge(host, &interface.network, interface.gateway, interface.address, to, port);
            }
        }
        if interfaces.iter().all(|interface| interface.gateway.is_none()) {
            self.record_hop(|_| (container_name(container), t!(why_hop_no_gateway, address = to)));
            return PacketOutcome::Unreachable;
        }
        match target_host {
            Some(_) => {
                self.record_hop(|_| {
                    (container_name(container), t!(why_hop_default_route, address = to, node = host.name))
                });
                self.arrive_at_host(Some(from.host), to, port)
            }
            None => self.other_bridge(host, interfaces[0].address, to, port).unwrap_or_else(|| {
                self.record_hop(|_| (host.name.to_text(), t!(why_hop_no_external_host, address = to)));
                PacketOutcome::Silence
            }),
        }
    }

    /// Routes a packet on an overlay network.
    fn overlay(
        &mut self,
        node: HostId,
        view: &'a NetworkView,
        from: Ipv4Addr,
        to: Ipv4Addr,
        port: u16,
    ) -> PacketOutcome {
        let network = view.network.name();
        if let Some(balancer) = view.balancer_at(to) {
            let name = &view.balancers()[balancer].name;
            if !self.env.settings.ipvs {
                self.record_hop(|walk| {
                    let description = t!(why_hop_no_ipvs, address = to, service = name);
                    (t!(why_located, name = network, node = walk.host(node).name), description)
                });
                return PacketOutcome::Silence;
            }
            if port == 0 {
                self.record_hop(|walk| {
                    let location = t!(why_hop_balancer, network, node = walk.host(node).name);
                    (location, t!(why_hop_vip_ping, address = to, service = name))
                });
                return PacketOutcome::Echo;
            }
            let Some(backend) = self.select_backend(node, view, balancer) else { return PacketOutcome::Refused };
            return self.deliver(node, view, backend, port, view.balancer.unwrap_or(from));
        }
        let gateway = view.network.allocated.as_ref().is_some_and(|a| a.pools.iter().any(|pool| pool.gateway == to));
        if view.balancer == Some(to) || gateway {
            self.record_hop(|walk| {
                (t!(why_located, name = network, node = walk.host(node).name), t!(why_hop_infrastructure, address = to))
            });
            return if port == 0 { PacketOutcome::Echo } else { PacketOutcome::Refused };
        }
        match view.peer(to) {
            Some(endpoint) => self.deliver(node, view, endpoint, port, from),
            None => {
                let name = &self.host(node).name;
                self.record_hop(|_| {
                    (t!(why_located, name = network, node = name), t!(why_hop_unknown_peer, node = name, address = to))
                });
                self.to_unknown_peer(view, from, to)
            }
        }
    }

    /// Returns the connection's existing backend, or lets the load balancer choose one.
    fn select_backend(&mut self, node: HostId, view: &'a NetworkView, index: usize) -> Option<Endpoint> {
        let balancer = &view.balancers()[index];
        let location = || t!(why_hop_balancer, network = view.network.name(), node = self.hosts[node.index()].name);
        let existing = self.entry.filter(|entry| entry.host == node && balancer.has(entry.backend));
        if let Some(entry) = existing {
            let description = t!(why_hop_existing_connection, task = self.endpoint_name(entry.backend));
            let location = location();
            self.record_hop(|_| (location, description));
            return Some(entry.backend);
        }
        let backends = balancer.backends();
        let Some(at) = balancer.next() else {
            let location = location();
            let description = match backends.len() {
                1 => t!(why_hop_backend_stopping, service = balancer.name),
                count => t!(why_hop_backends_stopping, count, service = balancer.name),
            };
            self.record_hop(|_| (location, description));
            let task = backends.iter().find_map(|backend| self.container(backend.endpoint)?.task());
            self.set_drop_cause(task.map(|task| DropCause::Stops(task.id)));
            return None;
        };
        let backend = backends[at].endpoint;
        self.entry = Some(IpvsEntry { host: node, network: view.network.key, backend, indices: (index, at) });
        self.fresh = true;
        if self.steps.is_some() {
            let (location, task_name) = (location(), self.endpoint_name(backend));
            let ready = backends.iter().filter(|backend| backend.weight > 0).count();
            self.record_hop(|_| {
                (location, t!(why_hop_round_robin, service = balancer.name, task = task_name, count = ready))
            });
        }
        Some(backend)
    }

    /// Forwards a packet to a container whose address this node knows.
    fn deliver(
        &mut self,
        node: HostId,
        view: &'a NetworkView,
        to: Endpoint,
        port: u16,
        source: Ipv4Addr,
    ) -> PacketOutcome {
        self.max_packet_size = view.network.mtu();
        if to.host == node {
            return self.deliver_to_container(to, port, source);
        }
        let (local, remote) = (self.host(node), self.host(to.host));
        self.legs[1] = Some((node, to.host));
        let encrypted = view.network.is_encrypted();
        let tunnel_port =
            if encrypted { ESP_PROTOCOL } else { self.env.net.interface(node).tunnel_port.unwrap_or(DATA_PORT) };
        let location = || t!(why_hop_overlay, network = view.network.name(), from = local.name, to = remote.name);
        let net = &self.env.net;
        let needs_reply = self.protocol == Protocol::Tcp;
        for end in [remote].into_iter().chain(needs_reply.then_some(local)) {
            if let Some(address) = net.interface(end.id).unreachable_tunnel() {
                let reason = t!(why_address_unreachable, node = end.name, address);
                self.record_link_hop(|_| (location(), t!(why_hop_dropped, reason)));
                return PacketOutcome::Silence;
            }
        }
        if !net.passable(node, to.host, tunnel_port) || (needs_reply && !net.passable(to.host, node, tunnel_port)) {
            self.record_link_hop(|walk| {
                let lost = match walk.blocked_reason(node, to.host, tunnel_port) {
                    Some(_) if net.host(to.host) == HostState::Off => {
                        t!(why_hop_stale_node, to = remote.name, from = local.name)
                    }
                    Some(reason) => t!(why_hop_dropped, reason),
                    None => {
                        let reason = walk.blocked_reason(to.host, node, tunnel_port).unwrap_or_default();
                        t!(why_hop_reply_blocked, node = remote.name, reason)
                    }
                };
                (location(), lost)
            });
            let outbound_blocked = !net.passable(node, to.host, tunnel_port);
            let (from, to) = if outbound_blocked { (node, to.host) } else { (to.host, node) };
            self.set_drop_cause(Some(DropCause::Lost(from, to, tunnel_port)));
            return PacketOutcome::Silence;
        }
        if encrypted && !local.understands(remote) {
            let old = if local.keys() < remote.keys() { local } else { remote };
            let lost = t!(why_hop_stale_keys, node = old.name);
            self.record_link_hop(|_| (location(), lost));
            return PacketOutcome::Silence;
        }
        // Containers use the overlay's MTU regardless of the underlying link's.
        self.check_link_mtu(node, to.host, view.network.mtu(), view.network.on_the_wire(0));
        self.record_link_hop(|_| (location(), t!(why_hop_forwarded)));
        match self.deliver_to_container(to, port, source) {
            // A remote node sends no ICMP error for a missing endpoint.
            PacketOutcome::NoRoute => PacketOutcome::Silence,
            outcome => outcome,
        }
    }

    /// Delivers a packet to the destination container.
    fn deliver_to_container(&mut self, at: Endpoint, port: u16, source: Ipv4Addr) -> PacketOutcome {
        let location = |walk: &Self| t!(why_located, name = walk.endpoint_name(at), node = walk.host(at.host).name);
        let Some(container) = self.container(at) else {
            self.record_hop(|walk| (location(walk), t!(why_hop_stale_removed)));
            return PacketOutcome::NoRoute;
        };
        if !container.runs() {
            // The sandbox exists as long as its node still has the endpoint's records.
            let sandbox_exists = !self.host(at.host).network.records_of(at).is_empty();
            self.record_hop(|walk| (location(walk), t!(why_hop_stale_exited)));
            self.set_drop_cause(container.task().map(|task| DropCause::Ended(task.id)));
            return if sandbox_exists { PacketOutcome::Refused } else { PacketOutcome::NoRoute };
        }
        if port == 0 {
            return PacketOutcome::Taken { by: at, port, seen: source };
        }
        let is_starting = || self.env.rules.requests_decide_serving && container.is_warming_up(self.env.kernel.now());
        let accepts = self.listens(container, port)
            || (container.has_unknown_ports() && self.implies_port(container, port) && !is_starting());
        if !accepts {
            self.record_hop(|walk| (location(walk), t!(why_hop_not_listening, port)));
            return PacketOutcome::Refused;
        }
        let shares_loopback = || self.source == RequestSource::Container(at) || on_host_network(container);
        if self.protocol == Protocol::Tcp
            && container.is_loopback_only(port)
            && !(self.to_loopback && shares_loopback())
        {
            self.record_hop(|walk| (location(walk), t!(why_hop_loopback_only, port = port.to_string())));
            return PacketOutcome::Refused;
        }
        if container.paused.is_some() {
            self.record_hop(|walk| (location(walk), t!(why_hop_paused)));
            self.set_drop_cause(Some(DropCause::Still(container.paused_by)));
            return PacketOutcome::Held;
        }
        self.record_hop(|walk| (location(walk), t!(why_hop_accepted, port, source, snat = walk.entry.is_some())));
        PacketOutcome::Taken { by: at, port, seen: source }
    }

    /// Whether the sender's configuration tells more about the port of an unknown server than the lab's guess does.
    fn implies_port(&self, server: &Container, port: u16) -> bool {
        let RequestSource::Container(from) = self.source else { return false };
        let Some(client) = self.container(from) else { return false };
        client.proxy().is_some()
            || client.runtime.database.is_some()
            || (self.env.rules.clients_need_database && is_database_port(port) && server.keeps_data())
    }

    /// A packet to the address of a dead task is lost silently until the sender's neighbour entry fails.
    fn to_unknown_peer(&self, view: &NetworkView, from: Ipv4Addr, to: Ipv4Addr) -> PacketOutcome {
        let Some(since) = view.peer_removed_at(to) else { return PacketOutcome::NoRoute };
        let RequestSource::Container(sender) = self.source else { return PacketOutcome::NoRoute };
        let has_entry = self.container(sender).is_some_and(|sender| sender.started_at < Some(since));
        let fails_at = self.env.net.neighbour_fails_at(from, to, since);
        if self.env.rules.overlay_neighbours_expire && has_entry && self.env.kernel.now() < fails_at {
            return PacketOutcome::Silence;
        }
        PacketOutcome::NoRoute
    }

    /// A packet to a host that has disappeared is lost silently until the sender's neighbour entry fails.
    fn to_vanished_host(&self, from: Option<HostId>, host: HostId, port: u16) -> PacketOutcome {
        let path = self.env.net.path(from.unwrap_or(host), host, port);
        if self.env.rules.neighbours_expire && !path.is_unroutable(self.env.kernel.now()) {
            return PacketOutcome::Silence;
        }
        PacketOutcome::NoRoute
    }

    /// Routes a packet to a host's port, from a host or from outside the cluster.
    fn arrive_at_host(&mut self, from: Option<HostId>, to: Ipv4Addr, port: u16) -> PacketOutcome {
        let net = &self.env.net;
        let host = match (from, net.host_at(to)) {
            (Some(from), _) if to.is_loopback() => from,
            (_, Some(host)) => host,
            (Some(from), None) if self.host(from).engine.bridges.bridge_at(to).is_some() => {
                return self.host_to_bridge(from, to, port);
            }
            _ => {
                let same_subnet = to.octets()[..3] == self.hosts[0].interface.octets()[..3];
                self.record_hop(|_| (t!(why_hop_host_network), t!(why_hop_no_host, address = to)));
                return if same_subnet { PacketOutcome::NoRoute } else { PacketOutcome::Silence };
            }
        };
        let target = self.host(host);
        if net.host(host) == HostState::Off {
            self.record_hop(|_| (target.name.to_text(), t!(why_hop_host_off)));
            self.set_drop_cause(Some(DropCause::Off(host)));
            return self.to_vanished_host(from, host, port);
        }
        if let Some(offline) = from.into_iter().chain([host]).find(|end| net.interface(*end).is_offline())
            && from != Some(host)
        {
            let node = &self.host(offline).name;
            self.record_hop(|_| (node.to_text(), t!(why_interface_offline, node)));
            return if offline == host { self.to_vanished_host(from, host, port) } else { PacketOutcome::Unreachable };
        }
        self.legs[0] = Some((from.unwrap_or(host), host));
        let is_open = match from {
            Some(from) => {
                net.passable(from, host, port)
                    && (self.protocol == Protocol::Udp || net.passable(host, from, EPHEMERAL))
            }
            None => !net.blocked().any(|rule| rule == (host, port)),
        };
        if !is_open {
            self.record_hop(|walk| {
                let either_direction =
                    |from| walk.blocked_reason(from, host, port).or_else(|| walk.blocked_reason(host, from, EPHEMERAL));
                let reason = from.and_then(either_direction).unwrap_or_else(|| t!(why_firewall_blocks, port));
                (target.name.to_text(), t!(why_hop_port_dropped, port, reason))
            });
            self.set_drop_cause(Some(match from {
                Some(from) if net.passable(from, host, port) => DropCause::Lost(host, from, EPHEMERAL),
                from => DropCause::Lost(from.unwrap_or(host), host, port),
            }));
            return PacketOutcome::Silence;
        }
        if port == 0 {
            return PacketOutcome::Echo;
        }
        let client = from.map_or_else(|| self.external_client_address(), |from| self.host(from).interface);
        self.dispatch_port(host, client, to, port)
    }

    /// The address of external clients: the highest unused one in the hosts' subnet.
    fn external_client_address(&self) -> Ipv4Addr {
        let subnet = u32::from(self.hosts[0].interface) & 0xffff_ff00;
        let mut free = (1..=250).rev().map(|last| Ipv4Addr::from(subnet | last));
        free.find(|address| self.env.net.host_at(*address).is_none()).unwrap_or(Ipv4Addr::UNSPECIFIED)
    }

    /// Dispatches a packet at a host's port to the routing mesh or a local container.
    fn dispatch_port(&mut self, host: HostId, client: Ipv4Addr, to: Ipv4Addr, port: u16) -> PacketOutcome {
        let target = self.host(host);
        let view = target.network.ingress().filter(|_| self.env.settings.ipvs);
        // The ingress rule takes precedence over local port mappings.
        let Some((view, (balancer, port_config))) = view.and_then(|k| Some((k, k.published(port, self.protocol)?)))
        else {
            return self.port_teardown(host, port).unwrap_or_else(|| self.host_port(host, client, to, port));
        };
        let service = &view.balancers()[balancer].name;
        if to == LOOPBACK_V6 {
            self.record_hop(|_| {
                let description = t!(why_hop_ipv6, port, service);
                (target.name.to_text(), description)
            });
            return PacketOutcome::Held;
        }
        self.record_hop(|_| (target.name.to_text(), t!(why_hop_published, port, service)));
        self.through_mesh(host, view, (balancer, port_config), client)
    }

    /// Forwards a packet through the routing mesh from the node where it entered.
    fn through_mesh(
        &mut self,
        host: HostId,
        view: &'a NetworkView,
        (balancer, port_config): (usize, &PortConfig),
        client: Ipv4Addr,
    ) -> PacketOutcome {
        let Some(backend) = self.select_backend(host, view, balancer) else { return PacketOutcome::Refused };
        self.deliver(host, view, backend, port_config.target, view.balancer.unwrap_or(client))
    }

    /// Handles a published port whose last task has just gone. Its rules are removed in steps: packets are first
    /// dropped, then reach the daemon's placeholder socket and are reset.
    fn port_teardown(&mut self, host: HostId, port: u16) -> Option<PacketOutcome> {
        let target = self.host(host);
        let view = target.network.ingress().filter(|_| self.env.settings.ipvs)?;
        let since = self.env.kernel.now() - view.closed_at(port, self.protocol)?;
        let step = self.env.settings.port_teardown;
        let (outcome, description) = match () {
            () if since < step => (PacketOutcome::Silence, t!(why_closing_drops)),
            () if since < step * 2 => (PacketOutcome::Reset, t!(why_closing_resets)),
            () => return None,
        };
        self.record_hop(|_| (target.name.to_text(), t!(why_hop_port_closing, port, effect = description)));
        Some(outcome)
    }
}

/// Whether the container uses the host's network namespace.
fn on_host_network(container: &Container) -> bool {
    match &container.owner {
        Owner::Task(task) => task
            .networks
            .iter()
            .any(|attachment| attachment.network.is_node_local() && &**attachment.network.name() == "host"),
        Owner::User(standalone) => standalone.endpoints.iter().any(|endpoint| endpoint.network == "host"),
    }
}

fn container_name(container: &Container) -> Text {
    container.task().map_or_else(|| container.name.to_text(), |task| task.name().into())
}
