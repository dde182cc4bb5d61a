//! Follows a packet across the hosts, from its source to the program that accepts it or the hop that drops it.
//!
//! Each node forwards by its own [`View`](crate::swarm::network::view::View), however stale. A walk changes nothing: it
//! returns the load balancer's choice, which the caller commits with [`Entry::take`] or discards. The same walk therefore
//! serves requests, conditions and `why`.
//!
//! Source: networking.md §4, §5.3, §7.

mod access;
mod diagnosis;
pub mod dns;
mod local;
pub(super) mod transit;

use super::{Env, Host};
use crate::i18n::{Text, ToText, t};
use crate::net::{EPHEMERAL, HostId, HostState, USUAL_MTU};
use crate::swarm::daemon::engine::{Container, Owner};
use crate::swarm::network::path::{Entry, Fate, Hop, LOOPBACK_V6, Narrow, Place, Step, Trouble};
use crate::swarm::network::record::Endpoint;
use crate::swarm::network::view::Known;
use crate::swarm::network::{DATA_PORT, ESP_PROTOCOL};
use crate::swarm::object::{PortConfig, Protocol};
pub(crate) use access::NetworkAccess;
use std::net::Ipv4Addr;
use std::sync::Arc;

impl Entry {
    /// Commits the load balancer's choice, advancing its round-robin position.
    pub fn take(&self, host: &mut Host) {
        Arc::make_mut(&mut host.network).take(self.network, self.turn.0, self.turn.1);
    }
}

/// The path of one packet.
#[derive(Clone, Debug)]
pub struct Walk<'a> {
    hosts: &'a [Arc<Host>],
    env: &'a Env,
    /// The connection's IPVS entry: from an earlier packet, or created by this one.
    pub entry: Option<Entry>,
    /// Whether this packet created the entry, so that the choice must be committed.
    pub fresh: bool,
    /// Whether the source is a container with its own network namespace.
    inside: bool,
    protocol: Protocol,
    /// Set if a link's MTU is too small for full-size packets.
    pub narrow: Option<Narrow>,
    /// The largest packet that the destination may send, in bytes.
    largest: u16,
    /// The host-to-host legs of the path, in order.
    pub legs: [Option<(HostId, HostId)>; 2],
    /// The hops, if an explanation was requested.
    pub hops: Option<Vec<Hop>>,
    /// The hops with untranslated messages.
    pub(crate) steps: Option<Vec<Step>>,
}

/// Follows the first packet of a TCP connection, or an echo request if the port is 0. `explain` records the hops.
pub(crate) fn follow<'a>(
    hosts: &'a [Arc<Host>],
    env: &'a Env,
    from: Place,
    to: (Ipv4Addr, u16),
    entry: Option<Entry>,
    explain: bool,
) -> (Fate, Walk<'a>) {
    route(hosts, env, from, (to.0, to.1, Protocol::Tcp), entry, explain)
}

/// Like [`follow`], for any protocol.
pub(crate) fn route<'a>(
    hosts: &'a [Arc<Host>],
    env: &'a Env,
    from: Place,
    to: (Ipv4Addr, u16, Protocol),
    entry: Option<Entry>,
    explain: bool,
) -> (Fate, Walk<'a>) {
    let mut walk = Walk {
        protocol: to.2,
        hosts,
        env,
        entry,
        fresh: false,
        inside: false,
        narrow: None,
        largest: USUAL_MTU,
        legs: [None; 2],
        hops: None,
        steps: explain.then(Vec::new),
    };
    let fate = match from {
        Place::Outside => walk.arrive_at_host(None, to.0, to.1),
        Place::Host(host) => walk.arrive_at_host(Some(host), to.0, to.1),
        Place::Container(endpoint) => walk.leave_container(endpoint, to.0, to.1),
    };
    if let Some((a, b)) = walk.legs[0].filter(|(a, b)| a != b) {
        walk.passes_wire(a, b, walk.largest, 0);
    }
    (fate, walk)
}

impl<'a> Walk<'a> {
    /// Records a hop, if an explanation was requested.
    fn note(&mut self, hop: impl FnOnce(&Self) -> (Text, Text)) {
        if self.steps.is_some() {
            let (place, what) = hop(self);
            self.steps.get_or_insert_default().push(Step::new(place, what));
        }
    }

    /// Attaches a drop cause to the last hop.
    fn ends_for(&mut self, trouble: Option<Trouble>) {
        if let Some(hop) = self.steps.as_mut().and_then(|hops| hops.last_mut()) {
            hop.trouble = trouble;
        }
    }

    /// Records a hop that crosses a link between two nodes.
    fn note_wire(&mut self, hop: impl FnOnce(&Self) -> (Text, Text)) {
        self.note(hop);
        if let Some(hop) = self.steps.as_mut().and_then(|hops| hops.last_mut()) {
            hop.crosses = true;
        }
    }

    /// Checks whether packets of `largest` bytes plus `added` bytes of encapsulation fit the link's MTU, and keeps the
    /// tightest bottleneck.
    fn passes_wire(&mut self, a: HostId, b: HostId, largest: u16, added: u16) {
        let net = &self.env.net;
        let carries = net.link(b, a).mtu().min(net.link(a, b).mtu());
        let fits = carries.saturating_sub(added);
        if largest > fits && self.narrow.is_none_or(|narrow| fits < narrow.fits) {
            self.narrow = Some(Narrow { fits, largest, added, carries, ends: (a, b) });
        }
    }

    fn host(&self, host: HostId) -> &'a Host {
        &self.hosts[host.index()]
    }

    fn container(&self, endpoint: Endpoint) -> Option<&'a Container> {
        self.hosts[endpoint.host.index()].engine.containers.get(&endpoint.container)
    }

    /// A container's display name, such as `web.2`.
    fn called(&self, endpoint: Endpoint) -> Text {
        let Some(container) = self.container(endpoint) else { return t!(why_hop_removed_container) };
        container.task().map_or_else(|| container.name.to_text(), |task| task.name().into())
    }

    fn leave_container(&mut self, from: Endpoint, to: Ipv4Addr, port: u16) -> Fate {
        let host = self.host(from.host);
        let Some(container) = self.container(from) else { return Fate::Unreachable };
        if !container.runs() {
            self.note(|_| (self_called(container), t!(why_hop_not_running)));
            return Fate::Unreachable;
        }
        if on_host_network(container) {
            return self.arrive_at_host(Some(from.host), to, port);
        }
        self.inside = true;
        let all = host.engine.interfaces(container);
        if to.is_loopback() || all.iter().any(|interface| interface.address == to) {
            self.note(|_| (self_called(container), t!(why_hop_own_address, address = to)));
            return self.program(from, port, to);
        }
        let machine = self.env.net.host_at(to);
        if let Some(interface) = all.iter().find(|interface| interface.subnet.contains(to)) {
            if machine.is_some() {
                // Swarm does not check its subnets against the hosts' network.
                let network = &interface.network;
                self.note(|_| {
                    let what = t!(why_hop_subnet_overlap, network, address = to);
                    (self_called(container), what)
                });
            }
            if let Some(known) = interface.key.and_then(|key| host.network.network(key)) {
                return self.overlay(from.host, known, interface.address, to, port);
            }
            if interface.key.is_none() {
                return self.bridge(host, &interface.network, interface.gateway, interface.address, to, port);
            }
        }
        if all.iter().all(|interface| interface.gateway.is_none()) {
            self.note(|_| (self_called(container), t!(why_hop_no_gateway, address = to)));
            return Fate::Unreachable;
        }
        match machine {
            Some(_) => {
                self.note(|_| (self_called(container), t!(why_hop_default_route, address = to, node = host.name)));
                self.arrive_at_host(Some(from.host), to, port)
            }
            None => self.other_bridge(host, all[0].address, to, port).unwrap_or_else(|| {
                self.note(|_| (host.name.to_text(), t!(why_hop_no_external_host, address = to)));
                Fate::Silence
            }),
        }
    }

    /// Routes a packet on an overlay network.
    fn overlay(&mut self, node: HostId, known: &'a Known, from: Ipv4Addr, to: Ipv4Addr, port: u16) -> Fate {
        let network = known.network.name();
        if let Some(balancer) = known.balancer_at(to) {
            let name = &known.balancers()[balancer].name;
            if !self.env.settings.ipvs {
                self.note(|walk| {
                    let what = t!(why_hop_no_ipvs, address = to, service = name);
                    (t!(why_located, name = network, node = walk.host(node).name), what)
                });
                return Fate::Silence;
            }
            if port == 0 {
                self.note(|walk| {
                    let place = t!(why_hop_balancer, network, node = walk.host(node).name);
                    (place, t!(why_hop_vip_ping, address = to, service = name))
                });
                return Fate::Echo;
            }
            let Some(backend) = self.balanced(node, known, balancer) else { return Fate::Refused };
            return self.deliver(node, known, backend, port, known.balancer.unwrap_or(from));
        }
        let gateway = known.network.allocated.as_ref().is_some_and(|a| a.pools.iter().any(|pool| pool.gateway == to));
        if known.balancer == Some(to) || gateway {
            self.note(|walk| {
                (t!(why_located, name = network, node = walk.host(node).name), t!(why_hop_infrastructure, address = to))
            });
            return if port == 0 { Fate::Echo } else { Fate::Refused };
        }
        match known.peer(to) {
            Some(endpoint) => self.deliver(node, known, endpoint, port, from),
            None => {
                let name = &self.host(node).name;
                self.note(|_| {
                    (t!(why_located, name = network, node = name), t!(why_hop_unknown_peer, node = name, address = to))
                });
                Fate::NoRoute
            }
        }
    }

    /// Returns the connection's existing backend, or lets the load balancer choose one.
    fn balanced(&mut self, node: HostId, known: &'a Known, number: usize) -> Option<Endpoint> {
        let balancer = &known.balancers()[number];
        let place = || t!(why_hop_balancer, network = known.network.name(), node = self.hosts[node.index()].name);
        let kept = self.entry.filter(|entry| entry.host == node && balancer.has(entry.backend));
        if let Some(entry) = kept {
            let what = t!(why_hop_existing_connection, task = self.called(entry.backend));
            let place = place();
            self.note(|_| (place, what));
            return Some(entry.backend);
        }
        let all = balancer.backends();
        let Some(at) = balancer.next() else {
            let place = place();
            let what = match all.len() {
                1 => t!(why_hop_backend_stopping, service = balancer.name),
                count => t!(why_hop_backends_stopping, count, service = balancer.name),
            };
            self.note(|_| (place, what));
            let task = all.iter().find_map(|backend| self.container(backend.endpoint)?.task());
            self.ends_for(task.map(|task| Trouble::Stops(task.id)));
            return None;
        };
        let backend = all[at].endpoint;
        self.entry = Some(Entry { host: node, network: known.network.key, backend, turn: (number, at) });
        self.fresh = true;
        if self.steps.is_some() {
            let (place, whose) = (place(), self.called(backend));
            let ready = all.iter().filter(|backend| backend.weight > 0).count();
            self.note(|_| (place, t!(why_hop_round_robin, service = balancer.name, task = whose, count = ready)));
        }
        Some(backend)
    }

    /// Forwards a packet to a container whose address this node knows.
    fn deliver(&mut self, node: HostId, known: &'a Known, to: Endpoint, port: u16, seen: Ipv4Addr) -> Fate {
        self.largest = known.network.mtu();
        if to.host == node {
            return self.program(to, port, seen);
        }
        let (here, there) = (self.host(node), self.host(to.host));
        self.legs[1] = Some((node, to.host));
        let encrypted = known.network.is_encrypted();
        let carrier =
            if encrypted { ESP_PROTOCOL } else { self.env.net.interface(node).tunnel_port.unwrap_or(DATA_PORT) };
        let place = || t!(why_hop_overlay, network = known.network.name(), from = here.name, to = there.name);
        let net = &self.env.net;
        let needs_reply = self.protocol == Protocol::Tcp;
        for end in [there].into_iter().chain(needs_reply.then_some(here)) {
            if let Some(address) = net.interface(end.id).unreachable_tunnel() {
                let reason = t!(why_address_unreachable, node = end.name, address);
                self.note_wire(|_| (place(), t!(why_hop_dropped, reason)));
                return Fate::Silence;
            }
        }
        if !net.passable(node, to.host, carrier) || (needs_reply && !net.passable(to.host, node, carrier)) {
            self.note_wire(|walk| {
                let lost = match walk.barrier(node, to.host, carrier) {
                    Some(_) if net.host(to.host) == HostState::Off => {
                        t!(why_hop_stale_node, to = there.name, from = here.name)
                    }
                    Some(why) => t!(why_hop_dropped, reason = why),
                    None => {
                        let why = walk.barrier(to.host, node, carrier).unwrap_or_default();
                        t!(why_hop_reply_blocked, node = there.name, reason = why)
                    }
                };
                (place(), lost)
            });
            let there = !net.passable(node, to.host, carrier);
            let (from, to) = if there { (node, to.host) } else { (to.host, node) };
            self.ends_for(Some(Trouble::Lost(from, to, carrier)));
            return Fate::Silence;
        }
        if encrypted && !here.understands(there) {
            let old = if here.keys() < there.keys() { here } else { there };
            let lost = t!(why_hop_stale_keys, node = old.name);
            self.note_wire(|_| (place(), lost));
            return Fate::Silence;
        }
        // Containers use the overlay's MTU regardless of the underlying link's.
        self.passes_wire(node, to.host, known.network.mtu(), known.network.on_the_wire(0));
        self.note_wire(|_| (place(), t!(why_hop_forwarded)));
        match self.program(to, port, seen) {
            // A remote node sends no ICMP error for a missing endpoint.
            Fate::NoRoute => Fate::Silence,
            fate => fate,
        }
    }

    /// Delivers a packet to the destination container.
    fn program(&mut self, at: Endpoint, port: u16, seen: Ipv4Addr) -> Fate {
        let place = |walk: &Self| t!(why_located, name = walk.called(at), node = walk.host(at.host).name);
        let Some(container) = self.container(at) else {
            self.note(|walk| (place(walk), t!(why_hop_stale_removed)));
            return Fate::NoRoute;
        };
        if !container.runs() {
            // The sandbox exists as long as its node still has the endpoint's records.
            let stands = !self.host(at.host).network.records_of(at).is_empty();
            self.note(|walk| (place(walk), t!(why_hop_stale_exited)));
            self.ends_for(container.task().map(|task| Trouble::Ended(task.id)));
            return if stands { Fate::Refused } else { Fate::NoRoute };
        }
        if port == 0 {
            return Fate::Taken { by: at, port, seen };
        }
        if !self.listens(container, port) {
            self.note(|walk| (place(walk), t!(why_hop_not_listening, port)));
            return Fate::Refused;
        }
        if container.paused.is_some() {
            self.note(|walk| (place(walk), t!(why_hop_paused)));
            self.ends_for(Some(Trouble::Still(container.paused_by)));
            return Fate::Held;
        }
        self.note(|walk| (place(walk), t!(why_hop_accepted, port, source = seen, snat = walk.entry.is_some())));
        Fate::Taken { by: at, port, seen }
    }

    /// Routes a packet to a host's port, from a host or from outside the cluster.
    fn arrive_at_host(&mut self, from: Option<HostId>, to: Ipv4Addr, port: u16) -> Fate {
        let net = &self.env.net;
        let host = match (from, net.host_at(to)) {
            (Some(from), _) if to.is_loopback() => from,
            (_, Some(host)) => host,
            (Some(from), None) if self.host(from).engine.bridges.bridge_at(to).is_some() => {
                return self.own_bridge(from, to, port);
            }
            _ => {
                let near = to.octets()[..3] == self.hosts[0].interface.octets()[..3];
                self.note(|_| (t!(why_hop_host_network), t!(why_hop_no_host, address = to)));
                return if near { Fate::NoRoute } else { Fate::Silence };
            }
        };
        let there = self.host(host);
        if net.host(host) == HostState::Off {
            self.note(|_| (there.name.to_text(), t!(why_hop_host_off)));
            self.ends_for(Some(Trouble::Off(host)));
            return Fate::NoRoute;
        }
        if let Some(offline) = from.into_iter().chain([host]).find(|end| net.interface(*end).is_offline())
            && from != Some(host)
        {
            let node = &self.host(offline).name;
            self.note(|_| (node.to_text(), t!(why_interface_offline, node)));
            return if offline == host { Fate::NoRoute } else { Fate::Unreachable };
        }
        self.legs[0] = Some((from.unwrap_or(host), host));
        let way = match from {
            Some(from) => {
                net.passable(from, host, port)
                    && (self.protocol == Protocol::Udp || net.passable(host, from, EPHEMERAL))
            }
            None => !net.blocked().any(|rule| rule == (host, port)),
        };
        if !way {
            self.note(|walk| {
                let there_or_back =
                    |from| walk.barrier(from, host, port).or_else(|| walk.barrier(host, from, EPHEMERAL));
                let why = from.and_then(there_or_back).unwrap_or_else(|| t!(why_firewall_blocks, port));
                (there.name.to_text(), t!(why_hop_port_dropped, port, reason = why))
            });
            self.ends_for(Some(match from {
                Some(from) if net.passable(from, host, port) => Trouble::Lost(host, from, EPHEMERAL),
                from => Trouble::Lost(from.unwrap_or(host), host, port),
            }));
            return Fate::Silence;
        }
        if port == 0 {
            return Fate::Echo;
        }
        let client = from.map_or_else(|| self.outside(), |from| self.host(from).interface);
        self.arrives(host, client, to, port)
    }

    /// The address of external clients: the highest unused one in the hosts' subnet.
    fn outside(&self) -> Ipv4Addr {
        let wire = u32::from(self.hosts[0].interface) & 0xffff_ff00;
        let mut free = (1..=250).rev().map(|last| Ipv4Addr::from(wire | last));
        free.find(|address| self.env.net.host_at(*address).is_none()).unwrap_or(Ipv4Addr::UNSPECIFIED)
    }

    /// Dispatches a packet at a host's port to the routing mesh or a local container.
    fn arrives(&mut self, host: HostId, client: Ipv4Addr, to: Ipv4Addr, port: u16) -> Fate {
        let there = self.host(host);
        let known = there.network.ingress().filter(|_| self.env.settings.ipvs);
        // The ingress rule takes precedence over local port mappings.
        let Some((known, (balancer, bound))) = known.and_then(|k| Some((k, k.published(port, self.protocol)?))) else {
            return self.closing(host, port).unwrap_or_else(|| self.own_port(host, client, to, port));
        };
        let service = &known.balancers()[balancer].name;
        if to == LOOPBACK_V6 {
            self.note(|_| {
                let what = t!(why_hop_ipv6, port, service);
                (there.name.to_text(), what)
            });
            return Fate::Held;
        }
        self.note(|_| (there.name.to_text(), t!(why_hop_published, port, service)));
        self.through_mesh(host, known, (balancer, bound), client)
    }

    /// Forwards a packet through the routing mesh from the node where it entered.
    fn through_mesh(
        &mut self,
        host: HostId,
        known: &'a Known,
        (balancer, bound): (usize, &PortConfig),
        client: Ipv4Addr,
    ) -> Fate {
        let Some(backend) = self.balanced(host, known, balancer) else { return Fate::Refused };
        self.deliver(host, known, backend, bound.target, known.balancer.unwrap_or(client))
    }

    /// Handles a published port whose last task has just gone. Its rules are removed in steps: packets are first
    /// dropped, then reach the daemon's placeholder socket and are reset.
    fn closing(&mut self, host: HostId, port: u16) -> Option<Fate> {
        let there = self.host(host);
        let known = there.network.ingress().filter(|_| self.env.settings.ipvs)?;
        let since = self.env.kernel.now() - known.closed_at(port, self.protocol)?;
        let step = self.env.settings.port_teardown;
        let (fate, what) = match () {
            () if since < step => (Fate::Silence, t!(why_closing_drops)),
            () if since < step * 2 => (Fate::Reset, t!(why_closing_resets)),
            () => return None,
        };
        self.note(|_| (there.name.to_text(), t!(why_hop_port_closing, port, effect = what)));
        Some(fate)
    }
}

/// Whether the container uses the host's network namespace.
fn on_host_network(container: &Container) -> bool {
    match &container.owner {
        Owner::Task(task) => {
            task.networks.iter().any(|place| place.network.is_node_local() && &**place.network.name() == "host")
        }
        Owner::User(own) => own.endpoints.iter().any(|endpoint| endpoint.network == "host"),
    }
}

fn self_called(container: &Container) -> Text {
    container.task().map_or_else(|| container.name.to_text(), |task| task.name().into())
}
