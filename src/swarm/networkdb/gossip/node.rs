//! The machine: its whole state, its inputs, and the order in which it does what is due.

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

/// The gossip of one start of one daemon. Plain data: a copy goes on by itself.
///
/// Whoever owns it calls [`Gossip::wake`] when [`Gossip::next_wake`] says so, hands over packets that arrive, and sends
/// what stands in [`Out`]. `V` is what records say; the machine never looks at it.
#[derive(Clone, Debug)]
pub struct Gossip<V> {
    pub(super) me: Peer,
    /// Hosts that were managers when the daemon started.
    pub(super) bootstrap: Arc<[u16]>,
    pub(super) chance: Stream,
    pub(super) alarms: Alarms,
    pub(super) asleep: bool,
    /// Since the farewell: until when it is told.
    pub(super) leaving: Option<Time>,
    /// Its own host refuses what it sends.
    pub(super) muted: bool,
    /// What is being taken in was sent to everybody and needs no passing on.
    pub(super) is_told_by_all: bool,

    /// By peer, itself included.
    pub(super) members: Arc<Vec<Member>>,
    /// How many members count for limits and time-outs.
    pub(super) size: u32,
    pub(super) suspicions: Vec<Suspicion>,
    pub(super) rumours: Queue<Subject, Rumour>,
    pub(super) prober: Prober,

    pub(super) networks: BTreeMap<NetworkId, Network<V>>,
    /// Lamport clocks: of comings and goings, and of records.
    pub(super) network_clock: u64,
    pub(super) record_clock: u64,

    pub(super) dials: Vec<Dial<V>>,
    pub(super) numbers: u32,
}

impl<V: Clone> Gossip<V> {
    /// A daemon starts and dials its bootstrap hosts. `chance` should belong to the host and this start.
    pub fn start(now: Time, me: Peer, bootstrap: Arc<[u16]>, chance: Stream, out: &mut Out<V>) -> Self {
        let alone = Known { members: Arc::new(vec![Member::alive(me, 1, now)]), networks: Vec::new() };
        let mut gossip = Self::standing(now, me, bootstrap, chance, &alone);
        gossip.rouse(now);
        gossip.join_hosts(now, out);
        gossip
    }

    /// A daemon that has long been a member of a swarm where all know the same. It sleeps.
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

    /// Who this is.
    pub fn me(&self) -> Peer {
        self.me
    }

    /// When it wants to be woken; [`Time::MAX`] for never.
    #[inline]
    pub fn next_wake(&self) -> Time {
        self.alarms.next()
    }

    /// Does what is due. Harmless when nothing is.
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

    /// Takes in a packet that has arrived.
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

    /// The daemon says farewell. It goes on for a second at most, until [`Gossip::is_gone`].
    pub fn leave(&mut self, now: Time) {
        let incarnation = self.member(self.me).map_or(1, |member| member.incarnation);
        self.alarms.clear();
        self.rumours.clear();
        self.leaving = Some(now + FAREWELL);
        self.tell(now, Rumour::Dead(self.me, incarnation, self.me));
    }

    /// Whether a daemon that said farewell has told enough.
    pub fn is_gone(&self, now: Time) -> bool {
        self.leaving.is_some_and(|until| now >= until || self.rumours.is_empty())
    }

    /// Stops all that would find nothing new. Only right while [`super::settled`] holds; whoever puts machines to sleep
    /// [rouses](Gossip::rouse) all of them at any fault, and when a fault ends.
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

    /// Its own host refuses what it sends, by a rule of its firewall, or does so no more. A refused probe says nothing about
    /// its target (networking.md §2.4).
    pub fn mute(&mut self, muted: bool) {
        self.muted = muted;
    }

    /// Whether it has said farewell and still tells so.
    pub fn is_leaving(&self) -> bool {
        self.leaving.is_some()
    }

    /// Whether it sleeps.
    pub fn is_asleep(&self) -> bool {
        self.asleep
    }

    /// Wakes a sleeping machine for good: its loops begin again, each at a random point of its period, as if they had run
    /// on all the time.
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

    /// Whether it has nothing under way but records: nobody in doubt, itself in good health.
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
