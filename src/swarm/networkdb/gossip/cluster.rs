//! A gossip-only cluster on a simple network model, for experiments, tests and benchmarks.
//!
//! It has no managers or containers.

use super::message::MembershipState;
use super::plane::{Event, Fidelity, GossipContext, Plane};
use super::{Gossip, GossipEvent, GossipOutput, Key, NetworkId, Peer, Transport};
use crate::engine::{Duration, Kernel, Limits, QueueKind, Seed, Stream, Time};
use std::sync::Arc;

/// The cluster's network. All links are alike, apart from faults.
#[derive(Clone, Debug)]
pub struct ClusterNetwork {
    /// The minimum delay of a packet.
    pub latency: Duration,
    /// The upper bound of the random extra delay.
    pub jitter: Duration,
    /// Datagrams lost per million.
    pub loss_per_million: u32,
    /// Each host's partition. Hosts in different partitions cannot reach each other.
    pub island: Vec<u16>,
    /// For each host, whether its UDP traffic is dropped.
    pub no_datagrams: Vec<bool>,
    /// For each host, whether its TCP traffic is dropped.
    pub no_streams: Vec<bool>,
    /// For each host, the time from which its own firewall rejects outbound packets.
    pub refused: Vec<Option<Time>>,
    rng: Stream,
    kernel: Kernel<Event<u64>>,
}

impl ClusterNetwork {
    fn is_passable(&self, a: u16, b: u16, transport: Transport) -> bool {
        let closed = match transport {
            Transport::Datagram => &self.no_datagrams,
            Transport::Stream => &self.no_streams,
        };
        let (a, b) = (usize::from(a), usize::from(b));
        self.island[a] == self.island[b] && !closed[a] && !closed[b]
    }
}

impl GossipContext<u64> for ClusterNetwork {
    fn now(&self) -> Time {
        self.kernel.now()
    }

    fn schedule(&mut self, at: Time, event: Event<u64>) {
        self.kernel.schedule(at, event);
    }

    fn carry(&mut self, from: u16, to: u16, transport: Transport, after: Duration) -> Option<Time> {
        let lost = transport == Transport::Datagram && self.rng.chance(self.loss_per_million.into(), 1_000_000);
        let delay = self.latency + self.rng.between(Duration::ZERO, self.jitter);
        (!lost && self.is_passable(from, to, transport)).then(|| self.kernel.now() + after + delay)
    }

    fn reach(&self, a: u16, b: u16) -> bool {
        let both = [Transport::Datagram, Transport::Stream];
        self.loss_per_million == 0 && both.into_iter().all(|transport| self.is_passable(a, b, transport))
    }

    fn refuses(&self, host: u16) -> bool {
        self.refused[usize::from(host)].is_some_and(|since| self.now() >= since)
    }

    fn runs(&self, _: u16) -> bool {
        true
    }
}

/// A gossip cluster whose record values are integers.
#[derive(Clone, Debug)]
pub struct Cluster {
    plane: Plane<u64>,
    network: ClusterNetwork,
    /// The start count of each host's daemon.
    starts: Vec<u32>,
    seed: Seed,
    bootstrap: Arc<[u16]>,
    reported: Vec<(Time, u16, GossipEvent<u64>)>,
}

fn peer_rng(seed: Seed, me: Peer) -> Stream {
    seed.stream("gossip", &(me.host, me.start))
}

impl Cluster {
    /// Creates `hosts` hosts with no daemon running. The first three are the bootstrap hosts.
    pub fn new(seed: u64, hosts: u16, fidelity: Fidelity) -> Cluster {
        let (n, seed) = (usize::from(hosts), Seed(seed));
        let network = ClusterNetwork {
            latency: Duration::from_micros(500),
            jitter: Duration::from_micros(200),
            loss_per_million: 0,
            island: vec![0; n],
            no_datagrams: vec![false; n],
            no_streams: vec![false; n],
            refused: vec![None; n],
            rng: seed.stream("gossip wires", &()),
            kernel: Kernel::new(Time::ZERO, QueueKind::default(), Limits::default()),
        };
        let bootstrap = (0..hosts.min(3)).collect();
        Cluster { plane: Plane::new(fidelity), network, starts: vec![0; n], seed, bootstrap, reported: Vec::new() }
    }

    /// Creates a converged cluster with all nodes on one network.
    pub fn converged(seed: u64, hosts: u16, network: NetworkId, fidelity: Fidelity) -> Cluster {
        let mut cluster = Cluster::new(seed, hosts, fidelity);
        cluster.starts.fill(1);
        let peers: Vec<Peer> = (0..hosts).map(|host| Peer { host, start: 1 }).collect();
        let membership = MembershipState::converged(Time::ZERO, &peers, &[network]);
        let seed = cluster.seed;
        cluster.plane.stand(&mut cluster.network, &cluster.bootstrap, &membership, |me| peer_rng(seed, me));
        cluster
    }

    /// The current time.
    pub fn now(&self) -> Time {
        self.network.now()
    }

    /// How many events were handled so far.
    pub fn events(&self) -> u64 {
        self.network.kernel.handled()
    }

    /// Whether all machines are asleep.
    pub fn is_asleep(&self) -> bool {
        self.plane.is_asleep()
    }

    /// A host's machine, while its daemon runs.
    pub fn gossip(&self, host: u16) -> Option<&Gossip<u64>> {
        self.plane.gossip(host)
    }

    /// Takes the events reported since the last call, with their times and hosts.
    pub fn take_events(&mut self) -> Vec<(Time, u16, GossipEvent<u64>)> {
        std::mem::take(&mut self.reported)
    }

    /// Changes the network, to inject or heal a fault.
    pub fn wires(&mut self, change: impl FnOnce(&mut ClusterNetwork)) {
        change(&mut self.network);
        self.plane.disturbed(&mut self.network);
    }

    /// Starts a host's daemon.
    pub fn start(&mut self, host: u16) {
        let starts = &mut self.starts[usize::from(host)];
        *starts += 1;
        let me = Peer { host, start: *starts };
        self.plane.start(&mut self.network, me, self.bootstrap.clone(), peer_rng(self.seed, me));
    }

    /// Kills a host's daemon. The host stays up and refuses connections.
    pub fn kill(&mut self, host: u16) {
        self.plane.stop(&mut self.network, host);
    }

    /// Makes a host's daemon leave gracefully.
    pub fn leave(&mut self, host: u16) {
        self.act(host, |gossip, now, _| gossip.leave(now));
    }

    /// Makes a host join a network.
    pub fn join(&mut self, host: u16, network: NetworkId) {
        self.act(host, |gossip, now, out| gossip.join_network(now, network, out));
    }

    /// Makes a host leave a network.
    pub fn part(&mut self, host: u16, network: NetworkId) {
        self.act(host, |gossip, now, _| gossip.leave_network(now, network));
    }

    /// Writes a record on a host.
    pub fn put(&mut self, host: u16, network: NetworkId, key: Key, value: u64) {
        self.act(host, |gossip, now, _| gossip.put(now, network, key, Arc::new(value)));
    }

    /// Deletes a record on a host.
    pub fn delete(&mut self, host: u16, network: NetworkId, key: Key) {
        self.act(host, |gossip, now, _| gossip.delete(now, network, key));
    }

    fn act(&mut self, host: u16, act: impl FnOnce(&mut Gossip<u64>, Time, &mut GossipOutput<u64>)) {
        self.plane.act(&mut self.network, host, act);
    }

    /// Advances time.
    pub fn run(&mut self, duration: Duration) {
        let end = self.now() + duration;
        while self.network.kernel.next_time().is_some_and(|next| next <= end) {
            self.step();
        }
        self.network.kernel.advance_to(end);
    }

    /// Handles the next event, if there is one.
    pub fn step(&mut self) -> bool {
        let Some(fired) = self.network.kernel.pop() else { return false };
        self.plane.handle(&mut self.network, fired.event);
        self.reported.extend(self.plane.heard().into_iter().map(|(host, event)| (fired.at, host, event)));
        true
    }
}
