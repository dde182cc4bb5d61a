//! The gossip state machine: its state, inputs and timer dispatch.

use super::members::Member;
use super::message::{Body, MemberUpdate, MembershipState, Packet, Transport, UpdateKey};
use super::network_membership::{Joined, Network};
use super::probe::Prober;
use super::queue::Queue;
use super::stream::Dial;
use super::suspicion::Suspicion;
use super::timers::{GossipTimers, TimerKind};
use super::timing::LEAVE_TIMEOUT;
use super::{GossipOutput, NetworkId, Peer};
use crate::engine::{Stream, Time};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The gossip state of one daemon start. It is plain data, so a clone is independent.
///
/// The owner calls [`Gossip::wake`] at [`Gossip::next_wake`], delivers incoming packets, and sends the packets in
/// [`GossipOutput`]. `V` is the type of record values, which the machine never inspects.
#[derive(Clone, Debug)]
pub struct Gossip<V> {
    pub(super) me: Peer,
    /// Hosts that were managers when the daemon started.
    pub(super) bootstrap: Arc<[u16]>,
    pub(super) rng: Stream,
    pub(super) timers: GossipTimers,
    pub(super) asleep: bool,
    /// After a graceful leave, the deadline for broadcasting it.
    pub(super) leaving: Option<Time>,
    /// The host's own firewall rejects outbound packets.
    pub(super) outbound_blocked: bool,
    /// The packet being handled was sent to all peers, so it need not be rebroadcast.
    pub(super) suppress_rebroadcast: bool,

    /// All members including this node, sorted by peer.
    pub(super) members: Arc<Vec<Member>>,
    /// The cluster size used for retransmit limits and timeouts.
    pub(super) size: u32,
    pub(super) suspicions: Vec<Suspicion>,
    pub(super) broadcasts: Queue<UpdateKey, MemberUpdate>,
    pub(super) prober: Prober,

    pub(super) networks: BTreeMap<NetworkId, Network<V>>,
    /// The Lamport clocks of network events and of table events.
    pub(super) network_clock: u64,
    pub(super) record_clock: u64,

    pub(super) dials: Vec<Dial<V>>,
    pub(super) sequence: u32,
}

impl<V: Clone> Gossip<V> {
    /// Starts a daemon and joins its bootstrap hosts. `rng` should be keyed by the host and start.
    pub fn start(now: Time, me: Peer, bootstrap: Arc<[u16]>, rng: Stream, out: &mut GossipOutput<V>) -> Self {
        let initial = MembershipState { members: Arc::new(vec![Member::alive(me, 1, now)]), networks: Vec::new() };
        let mut gossip = Self::converged(now, me, bootstrap, rng, &initial);
        gossip.rouse(now);
        gossip.join_hosts(now, out);
        gossip
    }

    /// Creates a sleeping member of a converged cluster.
    pub(crate) fn converged(
        now: Time,
        me: Peer,
        bootstrap: Arc<[u16]>,
        mut rng: Stream,
        state: &MembershipState,
    ) -> Self {
        let network = |(id, memberships): &(NetworkId, Arc<Vec<super::network_membership::NetworkMembership>>)| {
            let mut network = Network { memberships: memberships.clone(), ..Network::default() };
            network.joined = network.has(me).then(|| Joined { synced: true, ..Joined::default() });
            (*id, network)
        };
        Gossip {
            me,
            bootstrap,
            timers: GossipTimers::new(now, &mut rng),
            rng,
            asleep: true,
            leaving: None,
            outbound_blocked: false,
            suppress_rebroadcast: false,
            members: state.members.clone(),
            size: state.members.len() as u32,
            suspicions: Vec::new(),
            broadcasts: Queue::default(),
            prober: Prober::default(),
            networks: state.networks.iter().map(network).collect(),
            network_clock: 1,
            record_clock: 0,
            dials: Vec::new(),
            sequence: 0,
        }
    }

    /// This node's identity.
    pub fn me(&self) -> Peer {
        self.me
    }

    /// The next wake-up time, or [`Time::MAX`] if there is none.
    #[inline]
    pub fn next_wake(&self) -> Time {
        self.timers.next()
    }

    /// Runs the timers that are due, if any.
    pub fn wake(&mut self, now: Time, out: &mut GossipOutput<V>) {
        for kind in TimerKind::ALL {
            if self.timers.take(kind, now) {
                match kind {
                    TimerKind::Probe => self.advance_probe(now, out),
                    TimerKind::MemberGossip => self.gossip_members(now, out),
                    TimerKind::RecordGossip => self.gossip_records(now, out),
                    TimerKind::Suspicion => self.expire_suspicions(now, out),
                    TimerKind::Relay => self.expire_relays(now, out),
                    TimerKind::Dial => self.redial(now, out),
                    TimerKind::PushPull => self.push_pull(now, out),
                    TimerKind::Sync => self.sync(now, out),
                    TimerKind::Reconnect => self.reconnect(now, out),
                    TimerKind::Rejoin => self.rejoin(now, out),
                }
            }
        }
    }

    /// Handles an incoming packet.
    pub fn receive(&mut self, now: Time, transport: Transport, packet: &Packet<V>, out: &mut GossipOutput<V>) {
        if self.leaving.is_some() {
            return;
        }
        self.suppress_rebroadcast = packet.direct && self.asleep;
        for update in &packet.rumours {
            self.handle_update(now, *update, out);
        }
        let from = packet.from;
        match &packet.body {
            Body::Rumours => {}
            Body::Ping { number, target } => {
                if *target == self.me {
                    self.send(from.host, transport, Body::Ack { number: *number }, out);
                }
            }
            Body::PingFor { number, target } => self.handle_indirect_ping(now, from.host, *number, *target, out),
            Body::Ack { number } => self.handle_ack(now, transport, *number, out),
            Body::Nack { number } => self.handle_nack(*number),
            Body::Records(network, records) => {
                for record in records {
                    self.handle_record(now, *network, record, false, out);
                }
            }
            Body::Exchange { number, answer: is_response, known: state } => {
                self.handle_push_pull(now, from, *number, *is_response, state, out)
            }
            Body::Sync { number, answer: is_response, tables } => {
                self.handle_bulk_sync(now, from, *number, *is_response, tables, out)
            }
        }
        self.suppress_rebroadcast = false;
    }

    /// Starts a graceful leave, which is broadcast for up to a second, until [`Gossip::is_gone`].
    pub fn leave(&mut self, now: Time) {
        let incarnation = self.member(self.me).map_or(1, |member| member.incarnation);
        self.timers.clear();
        self.broadcasts.clear();
        self.leaving = Some(now + LEAVE_TIMEOUT);
        self.broadcast(now, MemberUpdate::Dead(self.me, incarnation, self.me));
    }

    /// Whether a graceful leave has finished.
    pub fn is_gone(&self, now: Time) -> bool {
        self.leaving.is_some_and(|until| now >= until || self.broadcasts.is_empty())
    }

    /// Stops the periodic activities. Valid only while [`super::settled`] holds: the caller must [wake](Gossip::rouse)
    /// all machines when a fault starts or ends.
    pub fn sleep(&mut self, now: Time) {
        self.asleep = true;
        self.timers.clear();
        let me = self.me;
        for joined in self.networks.values_mut().filter_map(|network| network.joined.as_mut()) {
            joined.requeue_recent(now, me);
            if joined.has_broadcasts() {
                self.timers.tick(TimerKind::RecordGossip, now);
            }
        }
        self.dials.clear();
        self.prober = Prober::default();
    }

    /// Sets whether the local firewall rejects outbound packets. A rejected probe does not count against its target
    /// (networking.md §2.4).
    pub fn mute(&mut self, muted: bool) {
        self.outbound_blocked = muted;
    }

    /// Whether a graceful leave has started.
    pub fn is_leaving(&self) -> bool {
        self.leaving.is_some()
    }

    /// Ends sleep mode. The periodic activities resume at random phases, as if they had never stopped.
    pub fn rouse(&mut self, now: Time) {
        if !self.asleep || self.leaving.is_some() {
            return;
        }
        self.asleep = false;
        self.timers = GossipTimers::new(now, &mut self.rng);
        self.reap_entries(now);
        self.begin_round(now);
        self.skip_part_of_round();
        for kind in [TimerKind::Probe, TimerKind::PushPull, TimerKind::Sync, TimerKind::Rejoin] {
            self.timers.tick(kind, now);
        }
        if self.members.iter().any(|member| member.standing == super::MemberState::Failed) {
            self.timers.tick(TimerKind::Reconnect, now);
        }
        if !self.broadcasts.is_empty() {
            self.timers.tick(TimerKind::MemberGossip, now);
        }
        if self.networks.values().filter_map(|network| network.joined.as_ref()).any(Joined::has_broadcasts) {
            self.timers.tick(TimerKind::RecordGossip, now);
        }
    }

    /// Whether nothing but record updates is in progress: no suspicions, overdue probes or health penalty.
    pub(super) fn is_quiet(&self, now: Time) -> bool {
        self.broadcasts.is_empty()
            && self.suspicions.is_empty()
            && self.dials.iter().all(Dial::is_discovery)
            && self.prober.is_quiet(now)
            && self.leaving.is_none()
    }

    pub(super) fn next_sequence(&mut self) -> u32 {
        self.sequence += 1;
        self.sequence
    }
}
