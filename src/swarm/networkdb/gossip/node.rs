//! The gossip state machine: its state, inputs and timer dispatch.

use super::alarm::{Alarms, Task};
use super::attendance::{Joined, Network};
use super::members::Member;
use super::message::{Body, Known, Packet, Rumour, Subject, Transport};
use super::probe::Prober;
use super::queue::Queue;
use super::stream::Dial;
use super::suspicion::Suspicion;
use super::timing::FAREWELL;
use super::{NetworkId, Out, Peer};
use crate::engine::{Stream, Time};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The gossip state of one daemon start. It is plain data, so a clone is independent.
///
/// The owner calls [`Gossip::wake`] at [`Gossip::next_wake`], delivers incoming packets, and sends the packets in
/// [`Out`]. `V` is the type of record values, which the machine never inspects.
#[derive(Clone, Debug)]
pub struct Gossip<V> {
    pub(super) me: Peer,
    /// Hosts that were managers when the daemon started.
    pub(super) bootstrap: Arc<[u16]>,
    pub(super) chance: Stream,
    pub(super) alarms: Alarms,
    pub(super) asleep: bool,
    /// After a graceful leave, the deadline for broadcasting it.
    pub(super) leaving: Option<Time>,
    /// The host's own firewall rejects outbound packets.
    pub(super) muted: bool,
    /// The packet being handled was sent to all peers, so it need not be rebroadcast.
    pub(super) is_told_by_all: bool,

    /// All members including this node, sorted by peer.
    pub(super) members: Arc<Vec<Member>>,
    /// The cluster size used for retransmit limits and timeouts.
    pub(super) size: u32,
    pub(super) suspicions: Vec<Suspicion>,
    pub(super) rumours: Queue<Subject, Rumour>,
    pub(super) prober: Prober,

    pub(super) networks: BTreeMap<NetworkId, Network<V>>,
    /// The Lamport clocks of network events and of table events.
    pub(super) network_clock: u64,
    pub(super) record_clock: u64,

    pub(super) dials: Vec<Dial<V>>,
    pub(super) numbers: u32,
}

impl<V: Clone> Gossip<V> {
    /// Starts a daemon and joins its bootstrap hosts. `chance` should be keyed by the host and start.
    pub fn start(now: Time, me: Peer, bootstrap: Arc<[u16]>, chance: Stream, out: &mut Out<V>) -> Self {
        let alone = Known { members: Arc::new(vec![Member::alive(me, 1, now)]), networks: Vec::new() };
        let mut gossip = Self::standing(now, me, bootstrap, chance, &alone);
        gossip.rouse(now);
        gossip.join_hosts(now, out);
        gossip
    }

    /// Creates a sleeping member of a converged cluster.
    pub fn standing(now: Time, me: Peer, bootstrap: Arc<[u16]>, mut chance: Stream, known: &Known) -> Self {
        let network = |(id, attendance): &(NetworkId, Arc<Vec<super::attendance::Attendance>>)| {
            let mut network = Network { attendance: attendance.clone(), ..Network::default() };
            network.joined = network.has(me).then(|| Joined { synced: true, ..Joined::default() });
            (*id, network)
        };
        Gossip {
            me,
            bootstrap,
            alarms: Alarms::new(now, &mut chance),
            chance,
            asleep: true,
            leaving: None,
            muted: false,
            is_told_by_all: false,
            members: known.members.clone(),
            size: known.members.len() as u32,
            suspicions: Vec::new(),
            rumours: Queue::default(),
            prober: Prober::default(),
            networks: known.networks.iter().map(network).collect(),
            network_clock: 1,
            record_clock: 0,
            dials: Vec::new(),
            numbers: 0,
        }
    }

    /// This node's identity.
    pub fn me(&self) -> Peer {
        self.me
    }

    /// The next wake-up time, or [`Time::MAX`] if there is none.
    #[inline]
    pub fn next_wake(&self) -> Time {
        self.alarms.next()
    }

    /// Runs the timers that are due, if any.
    pub fn wake(&mut self, now: Time, out: &mut Out<V>) {
        for task in Task::ALL {
            if self.alarms.take(task, now) {
                match task {
                    Task::Probe => self.go_on_probing(now, out),
                    Task::Rumours => self.tell_rumours(now, out),
                    Task::Records => self.tell_records(now, out),
                    Task::Suspicion => self.judge_suspects(now, out),
                    Task::Relay => self.give_up_relays(now, out),
                    Task::Dial => self.redial(now, out),
                    Task::Exchange => self.exchange(now, out),
                    Task::Sync => self.sync(now, out),
                    Task::Reconnect => self.reconnect(now, out),
                    Task::Rejoin => self.rejoin(now, out),
                }
            }
        }
    }

    /// Handles an incoming packet.
    pub fn receive(&mut self, now: Time, by: Transport, packet: &Packet<V>, out: &mut Out<V>) {
        if self.leaving.is_some() {
            return;
        }
        self.is_told_by_all = packet.direct && self.asleep;
        for rumour in &packet.rumours {
            self.hear(now, *rumour, out);
        }
        let from = packet.from;
        match &packet.body {
            Body::Rumours => {}
            Body::Ping { number, target } => {
                if *target == self.me {
                    self.send(from.host, by, Body::Ack { number: *number }, out);
                }
            }
            Body::PingFor { number, target } => self.ping_for(now, from.host, *number, *target, out),
            Body::Ack { number } => self.hear_ack(now, by, *number, out),
            Body::Nack { number } => self.hear_nack(*number),
            Body::Records(network, records) => {
                for record in records {
                    self.hear_record(now, *network, record, false, out);
                }
            }
            Body::Exchange { number, answer, known } => self.hear_exchange(now, from, *number, *answer, known, out),
            Body::Sync { number, answer, tables } => self.hear_sync(now, from, *number, *answer, tables, out),
        }
        self.is_told_by_all = false;
    }

    /// Starts a graceful leave, which is broadcast for up to a second, until [`Gossip::is_gone`].
    pub fn leave(&mut self, now: Time) {
        let incarnation = self.member(self.me).map_or(1, |member| member.incarnation);
        self.alarms.clear();
        self.rumours.clear();
        self.leaving = Some(now + FAREWELL);
        self.tell(now, Rumour::Dead(self.me, incarnation, self.me));
    }

    /// Whether a graceful leave has finished.
    pub fn is_gone(&self, now: Time) -> bool {
        self.leaving.is_some_and(|until| now >= until || self.rumours.is_empty())
    }

    /// Stops the periodic activities. Valid only while [`super::settled`] holds: the caller must [wake](Gossip::rouse)
    /// all machines when a fault starts or ends.
    pub fn sleep(&mut self, now: Time) {
        self.asleep = true;
        self.alarms.clear();
        let me = self.me;
        for joined in self.networks.values_mut().filter_map(|network| network.joined.as_mut()) {
            joined.tell_again(now, me);
            if joined.has_news() {
                self.alarms.tick(Task::Records, now);
            }
        }
        self.dials.clear();
        self.prober = Prober::default();
    }

    /// Sets whether the host's own firewall rejects outbound packets. A rejected probe says nothing about its target
    /// (networking.md §2.4).
    pub fn mute(&mut self, muted: bool) {
        self.muted = muted;
    }

    /// Whether a graceful leave has started.
    pub fn is_leaving(&self) -> bool {
        self.leaving.is_some()
    }

    /// Whether the machine is asleep.
    pub fn is_asleep(&self) -> bool {
        self.asleep
    }

    /// Ends sleep mode. The periodic activities resume at random phases, as if they had never stopped.
    pub fn rouse(&mut self, now: Time) {
        if !self.asleep || self.leaving.is_some() {
            return;
        }
        self.asleep = false;
        self.alarms = Alarms::new(now, &mut self.chance);
        self.forget_entries(now);
        self.begin_round(now);
        self.skip_part_of_round();
        for task in [Task::Probe, Task::Exchange, Task::Sync, Task::Rejoin] {
            self.alarms.tick(task, now);
        }
        if self.members.iter().any(|member| member.standing == super::Standing::Failed) {
            self.alarms.tick(Task::Reconnect, now);
        }
        if !self.rumours.is_empty() {
            self.alarms.tick(Task::Rumours, now);
        }
        if self.networks.values().filter_map(|network| network.joined.as_ref()).any(Joined::has_news) {
            self.alarms.tick(Task::Records, now);
        }
    }

    /// Whether nothing but record updates is in progress: no suspicions, overdue probes or health penalty.
    pub(super) fn is_quiet(&self, now: Time) -> bool {
        self.rumours.is_empty()
            && self.suspicions.is_empty()
            && self.dials.iter().all(Dial::is_search)
            && self.prober.is_quiet(now)
            && self.leaving.is_none()
    }

    pub(super) fn number(&mut self) -> u32 {
        self.numbers += 1;
        self.numbers
    }
}
