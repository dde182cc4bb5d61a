//! The physical network between hosts: latency, packet loss, faults and connection state.
//!
//! It carries no payloads and has no knowledge of Docker. The world asks for the outcome of a segment or a
//! [datagram](Net::datagram), and schedules the arrival itself. Three kinds of failure are modelled:
//!
//! - a **dropped packet** (cut or lossy link, blocked port, host down): the sender waits for its timeout;
//! - a **process crash** on a running host: its kernel resets the connections, so peers notice within one latency;
//! - a **host failure**: no reset is sent, and peers keep half-open connections.
//!
//! Packets in flight when a link is cut still arrive, unless the world checks [`Net::passable`] on arrival.
//!
//! Randomness is stateless and keyed by (seed, "link", both ends, packet number or time). Traffic on one link does
//! not affect another, and raising a link's loss rate does not change its latencies.

mod address;
mod connection;
mod earlier_model;
mod fault;
mod path;
mod quality;
mod tcp;
mod wire;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

use crate::engine::{Duration, Seed, Time};
use address::Addresses;
pub(crate) use address::{DEFAULT_PREFIX, Interface};
use connection::Connections;
pub use connection::{Boot, Ends};
use fault::Faults;
pub(crate) use path::{ARP_TIMEOUT, Path};
pub(crate) use quality::{Quality, SEND_TIMEOUT};
pub(crate) use tcp::{Loss, MAX_RTO, MIN_RTO, RETRANSMISSION_LIMIT, Transmission, first_timeout};
pub use wire::{DEFAULT_MTU, LinkSpec};
use wire::{LinkState, LinkStates, Links};

/// A host, by its index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct HostId(pub u16);

impl HostId {
    /// As an index into a vector.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// The state of a host, as it affects the network.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum HostState {
    /// Running. The kernel accepts packets and resets the connections of dead processes.
    #[default]
    Up,
    /// Powered off. Packets sent to it are dropped.
    Off,
    /// Its processes are suspended, but its kernel accepts packets. The world decides when they are read.
    Paused,
}

/// The outcome of sending a segment on an ordered byte stream.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Transit {
    /// Delivered at this time.
    Arrives(Time),
    /// Dropped silently.
    Vanishes,
}

/// The outcome of sending a datagram.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Datagram {
    /// Dropped silently.
    Lost,
    /// Delivered at this time.
    Arrives(Time),
    /// Delivered twice. The two times are in no particular order.
    Twice(Time, Time),
}

/// The client's end of a connection, to which replies are addressed. No firewall rule matches it.
pub const EPHEMERAL: u16 = 0;

/// Latency of the loopback interface.
pub const LOOPBACK: Duration = Duration::from_micros(20);

/// The most jitter that a steady link has. See [`Net::steady_delay`].
const MAX_STEADY_JITTER: Duration = Duration::from_millis(10);
/// The longest delay of a steady link.
pub(crate) const MAX_STEADY_DELAY: Duration = Duration::from_millis(200);

/// The links, faults and connections of all hosts. Cloning is cheap, because large parts are behind `Arc`.
#[derive(Clone, Debug)]
pub struct Net {
    seed: Seed,
    states: Vec<HostState>,
    addresses: Addresses,
    links: Links,
    faults: Faults,
    /// Indexed by the higher-numbered host of each pair.
    link_states: Vec<Arc<LinkStates>>,
    connections: Arc<Connections>,
    /// When each host that is off or offline was last on the network.
    vanished: BTreeMap<HostId, Time>,
    /// Set while stored work of an earlier model is replayed.
    earlier_model: Option<earlier_model::EarlierModel>,
    ignores_round_trips: bool,
}

impl Net {
    /// Creates a network of `hosts` running hosts, fully connected by `default` links.
    pub fn new(seed: Seed, hosts: usize, default: LinkSpec) -> Net {
        let mut net = Net {
            seed,
            states: Vec::new(),
            addresses: Addresses::default(),
            links: Links::new(default),
            faults: Faults::default(),
            link_states: Vec::new(),
            connections: Arc::default(),
            vanished: BTreeMap::new(),
            earlier_model: None,
            ignores_round_trips: false,
        };
        for _ in 0..hosts {
            net.add_host();
        }
        net
    }

    /// Adds a running host, connected to all others by default links.
    ///
    /// # Panics
    /// Above 65,536 hosts; [`crate::engine::limits::HOSTS`] is far below.
    pub fn add_host(&mut self) -> HostId {
        let id = HostId(u16::try_from(self.states.len()).expect("a host's index fits 16 bits"));
        self.states.push(HostState::Up);
        self.link_states.push(Arc::default());
        self.addresses.add();
        id
    }

    /// A partition ID for each host. Hosts with the same ID are severed from the same hosts, in both directions.
    pub(crate) fn sides(&self) -> Vec<usize> {
        self.sides_without(Quality::Dead)
    }

    /// Like [`Self::sides`], if links of this quality or worse count as cut.
    pub(crate) fn sides_without(&self, limit: Quality) -> Vec<usize> {
        let mut faults = self.faults.clone();
        if self.earlier_model.is_none() {
            if self.default_link().quality() >= limit {
                return Vec::from_iter(0..self.len());
            }
            for (a, b, _) in self.own_links().filter(|(.., link)| link.quality() >= limit) {
                faults.cut(self.len(), a, b);
            }
        }
        faults.sides(self.len())
    }

    /// Number of hosts.
    pub fn len(&self) -> usize {
        self.states.len()
    }

    /// Sets a host's state. Connections are updated separately, by [`Net::process_died`] and [`Net::host_vanished`].
    pub fn set_host(&mut self, host: HostId, state: HostState) {
        self.states[host.index()] = state;
    }

    /// A host's state.
    pub fn host(&self, host: HostId) -> HostState {
        self.states[host.index()]
    }

    /// The links that override the default, in order, with each direction listed separately.
    pub fn own_links(&self) -> impl Iterator<Item = (HostId, HostId, LinkSpec)> {
        self.links.overridden()
    }

    /// The link between hosts that have no override.
    pub fn default_link(&self) -> LinkSpec {
        self.links.default_link()
    }

    /// Replaces a host's address.
    pub fn set_address(&mut self, host: HostId, address: Ipv4Addr) {
        let advertised = Some(address).filter(|address| !address.is_unspecified());
        let addresses = advertised.iter().map(|address| (*address, DEFAULT_PREFIX)).collect();
        self.set_interface(host, Interface { addresses, advertised, ..self.interface(host).clone() });
    }

    /// A host's advertised address, or 0.0.0.0 if it has none.
    pub fn address(&self, host: HostId) -> Ipv4Addr {
        self.interface(host).advertised.unwrap_or(Ipv4Addr::UNSPECIFIED)
    }

    /// The host with this address. If several have it, the one that acquired it last.
    pub fn host_at(&self, address: Ipv4Addr) -> Option<HostId> {
        self.addresses.find(address)
    }

    /// Sets the link between hosts that have no override.
    pub fn set_default_link(&mut self, spec: LinkSpec) {
        self.links.set_default(spec);
    }

    /// Changes the link between two hosts, both ways.
    pub fn set_link(&mut self, a: HostId, b: HostId, spec: LinkSpec) {
        self.links.set(a, b, spec);
    }

    /// Restores the default link between two hosts, in both directions.
    pub fn reset_link(&mut self, a: HostId, b: HostId) {
        self.links.reset(a, b);
    }

    /// The link that packets from `a` to `b` take.
    pub fn link(&self, a: HostId, b: HostId) -> LinkSpec {
        self.links.get(a, b)
    }

    /// Cuts both directions between every pair of listed hosts that share no group. Unlisted hosts keep their links, a
    /// host in two groups reaches both, and existing cuts remain.
    pub fn partition(&mut self, groups: &[Vec<HostId>]) {
        self.faults.partition(self.states.len(), groups);
    }

    /// Cuts one direction: packets from `a` to `b` are dropped.
    pub fn cut(&mut self, a: HostId, b: HostId) {
        self.faults.cut(self.states.len(), a, b);
    }

    /// Heals all cuts and partitions. Blocked ports and link quality are unchanged.
    pub fn heal(&mut self) {
        self.faults.heal();
        (0..self.len() as u16).for_each(|host| self.plug_in(HostId(host)));
    }

    /// Heals the link between two hosts, in both directions.
    pub fn heal_between(&mut self, a: HostId, b: HostId) {
        self.faults.heal_link(a, b);
        self.faults.heal_link(b, a);
    }

    /// Heals every cut that involves a host.
    pub fn heal_host(&mut self, host: HostId) {
        self.faults.heal_host(host);
        self.plug_in(host);
    }

    /// Drops inbound packets to a host's port, like a firewall DROP rule. Outbound packets and their replies still
    /// pass.
    pub fn block_port(&mut self, host: HostId, port: u16) {
        self.faults.block(host, port);
    }

    /// Drops a host's outbound packets to this destination port. Inbound packets still pass.
    pub fn block_port_out(&mut self, host: HostId, port: u16) {
        self.faults.block_out(host, port);
    }

    /// Opens a port again, in and out.
    pub fn unblock(&mut self, host: HostId, port: u16) {
        self.faults.unblock(host, port);
    }

    /// Opens all ports of a host again.
    pub fn unblock_all(&mut self, host: HostId) {
        self.faults.unblock_all(host);
    }

    /// Whether the link from `a` to `b` is cut.
    pub fn is_cut(&self, a: HostId, b: HostId) -> bool {
        let unplugged = || self.interface(a).unplugged || self.interface(b).unplugged;
        self.faults.is_cut(a, b) || (self.has_faulty_interface() && a != b && unplugged())
    }

    /// The cuts in force, as (from, to), in order.
    pub fn cuts(&self) -> Vec<(HostId, HostId)> {
        if !self.has_faulty_interface() {
            return self.faults.cuts();
        }
        let all = (0..self.len() as u16).map(HostId);
        all.clone().flat_map(|a| all.clone().map(move |b| (a, b))).filter(|(a, b)| self.is_cut(*a, *b)).collect()
    }

    /// A copy with the same cuts, in which every link is ideal and every interface is plugged in.
    pub(crate) fn with_cuts_only(&self) -> Net {
        let mut net = Net { links: Links::new(LinkSpec::default()), ..self.clone() };
        (0..self.len() as u16).for_each(|host| net.plug_in(HostId(host)));
        net
    }

    /// The closed ports, in order.
    pub fn blocked(&self) -> impl Iterator<Item = (HostId, u16)> {
        self.faults.blocked()
    }

    /// The closed inbound ports that [`Self::unblock`] applies to, in order.
    pub(crate) fn blocked_by_faults(&self) -> impl Iterator<Item = (HostId, u16)> {
        self.faults.blocked_by_faults()
    }

    /// Closes or opens an inbound port in a host's own firewall, independently of [`Self::block_port`].
    pub(crate) fn set_firewall(&mut self, host: HostId, port: u16, is_closed: bool) {
        self.faults.set_firewall(host, port, is_closed);
    }

    pub(crate) fn firewall_closes(&self, host: HostId, port: u16) -> bool {
        self.faults.firewall_closes(host, port)
    }

    /// The blocked outbound ports, in order.
    pub fn blocked_out(&self) -> impl Iterator<Item = (HostId, u16)> {
        self.faults.blocked_out()
    }

    /// Whether a packet from `a` can reach `port` on `b`: both hosts are on, the link is not cut and the port is open.
    /// Total loss counts as a cut, and any other loss is ignored.
    ///
    /// `port` is the destination: the server's port for a request, [`EPHEMERAL`] for a reply.
    #[inline]
    pub fn passable(&self, a: HostId, b: HostId, port: u16) -> bool {
        self.states[a.index()] != HostState::Off
            && self.states[b.index()] != HostState::Off
            && (a == b || (self.faults.pass(a, b, port) && self.addresses.pass(a, b, port) && !self.is_dead(a, b)))
    }

    /// Sends a segment that its connection's [`Loss`] has spared. Segments between the same two hosts stay in order.
    /// For `port`, see [`Net::passable`].
    #[inline]
    pub fn segment(&mut self, now: Time, a: HostId, b: HostId, port: u16) -> Transit {
        if !self.passable(a, b, port) {
            return Transit::Vanishes;
        }
        if a == b {
            return Transit::Arrives(now + LOOPBACK);
        }
        let spec = self.links.get(a, b);
        let has_earlier_model = self.earlier_model.is_some();
        let link = self.link_state(a, b);
        let counter = link.next_counter();
        let sent = if has_earlier_model { earlier_model::retransmit(link, now, counter, &spec) } else { Some(now) };
        sent.map_or(Transit::Vanishes, |sent| Transit::Arrives(link.arrival(sent, counter, &spec)))
    }

    /// The time by which the packets in flight from `a` to `b` arrive at the link's present speed. The caller must bring
    /// later ones forward to it, because new segments no longer wait for them.
    pub(crate) fn limit_arrivals(&mut self, now: Time, a: HostId, b: HostId) -> Time {
        if self.earlier_model.is_some() {
            return Time::MAX;
        }
        let latest = now + self.link(a, b).longest_delay();
        self.link_state(a, b).limit_arrivals(latest);
        latest
    }

    /// The mean delay from `a` to `port` on `b`, if the link is steady: open, lossless, fast and nearly free of jitter.
    ///
    /// Heartbeats on such a link take this long and bypass [`Net::segment`], so that skipping them affects no other
    /// packet.
    #[inline]
    pub(crate) fn steady_delay(&self, a: HostId, b: HostId, port: u16) -> Option<Duration> {
        let spec = if a == b { LinkSpec { latency: LOOPBACK, ..LinkSpec::default() } } else { self.links.get(a, b) };
        let delay = spec.latency + spec.jitter.max(Duration::ZERO) / 2;
        let is_steady = spec.loss_per_million == 0 && spec.jitter <= MAX_STEADY_JITTER && delay <= MAX_STEADY_DELAY;
        (is_steady && self.passable(a, b, port)).then_some(delay)
    }

    /// Sends a datagram and returns its outcome. Datagrams may be reordered.
    #[inline]
    pub fn datagram(&mut self, now: Time, a: HostId, b: HostId, port: u16) -> Datagram {
        if !self.passable(a, b, port) {
            return Datagram::Lost;
        }
        if a == b {
            return Datagram::Arrives(now + LOOPBACK);
        }
        let spec = self.links.get(a, b);
        let seed = self.seed;
        self.link_state(a, b).datagram(now, &spec, || seed.key("link datagram", &(a, b)))
    }

    #[inline]
    fn link_state(&mut self, a: HostId, b: HostId) -> &mut LinkState {
        let seed = self.seed;
        // Managers have the lowest ids, so this keeps their lists short. Both directions are stored together, for
        // locality.
        let (owner, peer) = (a.max(b), a.min(b));
        Arc::make_mut(&mut self.link_states[owner.index()]).get(peer, a == owner, || seed.key("link", &(a, b)))
    }

    /// Records a connection from a process on `client` to one on `server`, each identified by its boot number. Replaces
    /// any connection between the same hosts in the same direction.
    pub fn open(&mut self, client: HostId, client_boot: Boot, server: HostId, server_boot: Boot) {
        Arc::make_mut(&mut self.connections).open((client, client_boot), (server, server_boot));
    }

    /// Whether the connection between these two processes exists, with both ends alive.
    #[cfg(test)]
    pub fn connected(&self, client: HostId, client_boot: Boot, server: HostId, server_boot: Boot) -> bool {
        self.connections
            .get(client, server)
            .is_some_and(|ends| ends.client == Some(client_boot) && ends.server == Some(server_boot))
    }

    /// Both ends of the connection from `client` to `server`; an end that is gone is `None` (the other is half-open).
    #[inline]
    pub fn connection(&self, client: HostId, server: HostId) -> Option<Ends> {
        self.connections.get(client, server)
    }

    /// Whether this process on `client`, rather than an earlier one, holds a connection to `server`.
    #[inline]
    pub fn holds(&self, client: HostId, client_boot: Boot, server: HostId) -> bool {
        self.connections.get(client, server).is_some_and(|ends| ends.client == Some(client_boot))
    }

    /// Records that the connection has completed its handshake. Reopening it clears the flag.
    pub fn secure(&mut self, client: HostId, server: HostId) {
        if self.connection(client, server).is_some_and(|ends| !ends.secured) {
            Arc::make_mut(&mut self.connections).secure(client, server, true);
        }
    }

    /// Requires a new handshake on all connections of a host, after its credentials have changed.
    pub fn forget_handshakes(&mut self, host: HostId) {
        for (client, server) in self.connections.held_by(host) {
            Arc::make_mut(&mut self.connections).secure(client, server, false);
        }
    }

    /// Removes the connection from `client` to `server` at both ends, after an orderly close or when the last end gives
    /// up.
    pub fn close(&mut self, client: HostId, server: HostId) {
        Arc::make_mut(&mut self.connections).close(client, server);
    }

    /// Handles the death of the process that holds `host`'s connections. Returns the reachable peers, sorted and
    /// without duplicates, whose connections the kernel resets. A reset takes as long as any segment. Connections to
    /// unreachable peers stay half-open.
    pub fn process_died(&mut self, host: HostId) -> Vec<HostId> {
        let mut reset = Vec::new();
        for (client, server) in self.connections.held_by(host) {
            let peer = if client == host { server } else { client };
            let ends = self.connections.get(client, server);
            let both_alive = ends.is_some_and(|ends| ends.client.is_some() && ends.server.is_some());
            if !both_alive {
                self.close(client, server);
            } else if self.passable(host, peer, EPHEMERAL) {
                self.close(client, server);
                reset.push(peer);
            } else {
                Arc::make_mut(&mut self.connections).leave(client, server, host);
            }
        }
        reset.sort_unstable();
        reset.dedup();
        reset
    }

    /// Handles a host failure. No reset is sent, so its peers' connections stay half-open until they detect it.
    pub fn host_vanished(&mut self, host: HostId) {
        for (client, server) in self.connections.held_by(host) {
            Arc::make_mut(&mut self.connections).leave(client, server, host);
        }
    }

    /// Approximate upper bound on the size of a clone, in bytes.
    pub fn weight(&self) -> usize {
        let link_states: usize =
            self.link_states.iter().map(|link_states| link_states.weight() + size_of::<Arc<LinkStates>>()).sum();
        size_of::<Net>() + link_states + self.states.len() + self.faults.weight() + self.connections.weight()
    }
}

#[cfg(test)]
mod tests;
