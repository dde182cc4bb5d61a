//! The driver for all gossip machines of a swarm: wake-ups, packet delivery and sleep mode.
//!
//! It has no clock or network of its own. The owner provides them through [`Around`], passes each [`Event`] back when
//! it is due, reports [changes](Plane::disturbed) of hosts or links, and collects the machines' [events](Plane::heard).

use super::timing::PROBE_INTERVAL;
use super::{Gossip, Known, News, Out, Packet, Peer, Transport, settled};
use crate::engine::{Duration, Stream, Time};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// How much gossip traffic is simulated.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fidelity {
    /// Every packet, always.
    Packets,
    /// Every packet while a fault is active; otherwise only updates, sent once to each peer.
    Quick,
}

impl Fidelity {
    /// Its name in the settings.
    pub fn name(self) -> &'static str {
        match self {
            Fidelity::Packets => "packets",
            Fidelity::Quick => "news",
        }
    }

    /// Parses a name from the settings.
    pub fn named(name: &str) -> Option<Self> {
        [Fidelity::Packets, Fidelity::Quick].into_iter().find(|fidelity| fidelity.name() == name)
    }
}

/// A scheduled gossip event.
#[derive(Clone, Debug)]
pub enum Event<V> {
    /// A packet arrives.
    Packet {
        /// The destination host.
        to: u16,
        /// The transport.
        by: Transport,
        /// The packet.
        packet: Arc<Packet<V>>,
    },
    /// A host's kernel refuses a connection.
    Refused {
        /// The host that tried to connect.
        to: u16,
        /// The host that refused.
        host: u16,
    },
    /// A machine's timer fires.
    Wake {
        /// The machine's host.
        host: u16,
        /// The scheduled time. The event is stale if the machine has been rescheduled since.
        at: Time,
    },
    /// A check for whether the machines can sleep or must wake.
    Look,
}

impl<V> Hash for Event<V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
        match self {
            Event::Packet { to, by, packet } => (to, by, packet).hash(state),
            Event::Refused { to, host } => (to, host).hash(state),
            Event::Wake { host, .. } => host.hash(state),
            Event::Look => {}
        }
    }
}

/// The machines' environment: the clock, the network and the hosts.
pub trait Around<V> {
    /// The current time.
    fn now(&self) -> Time;
    /// Schedules an event.
    fn schedule(&mut self, at: Time, event: Event<V>);
    /// The arrival time of a packet sent after a delay, or `None` if it is dropped.
    fn carry(&mut self, from: u16, to: u16, by: Transport, after: Duration) -> Option<Time>;
    /// Whether two hosts can exchange UDP and TCP in both directions without loss.
    fn reach(&self, a: u16, b: u16) -> bool;
    /// Whether a host's own firewall rejects its outbound gossip. Unlike a remote drop, this gives the sender an error.
    fn refuses(&self, host: u16) -> bool;
    /// Whether a host is powered on and not paused.
    fn runs(&self, host: u16) -> bool;
}

#[derive(Clone, Debug)]
struct Machine<V> {
    gossip: Gossip<V>,
    /// The time of the current wake-up event.
    wake: Time,
}

/// The machines, by host. Clones share them until they change.
#[derive(Clone, Debug)]
pub struct Plane<V> {
    fidelity: Fidelity,
    machines: Vec<Option<Arc<Machine<V>>>>,
    asleep: bool,
    /// A quiescence check is scheduled.
    looks: bool,
    last_news: Time,
    heard: Vec<(u16, News<V>)>,
}

/// The delay after an update before checking that all sleeping machines have converged.
const CERTAINTY: Duration = Duration::from_secs(10);

impl<V: Clone> Plane<V> {
    /// Creates a plane without machines.
    pub fn new(fidelity: Fidelity) -> Self {
        Plane {
            fidelity,
            machines: Vec::new(),
            asleep: fidelity == Fidelity::Quick,
            looks: false,
            last_news: Time::MIN,
            heard: Vec::new(),
        }
    }

    /// Adds the members of a converged cluster with the state `known`. `chance` should be keyed by the host and start.
    pub fn stand(
        &mut self,
        around: &mut impl Around<V>,
        bootstrap: &Arc<[u16]>,
        known: &Known,
        chance: impl Fn(Peer) -> Stream,
    ) {
        for member in known.members.iter() {
            let me = member.peer;
            self.put(Gossip::standing(around.now(), me, bootstrap.clone(), chance(me), known));
        }
        if self.fidelity == Fidelity::Packets {
            self.disturbed(around);
        }
    }

    /// Starts a daemon, which joins its bootstrap hosts. Replaces any machine on that host.
    pub fn start(&mut self, around: &mut impl Around<V>, me: Peer, bootstrap: Arc<[u16]>, chance: Stream) {
        let mut out = Out::default();
        self.put(Gossip::start(around.now(), me, bootstrap, chance, &mut out));
        self.done(around, me.host, out);
        self.disturbed(around);
    }

    /// Removes a daemon without a graceful leave.
    pub fn stop(&mut self, around: &mut impl Around<V>, host: u16) {
        if self.machines.get_mut(usize::from(host)).and_then(Option::take).is_some() {
            self.disturbed(around);
        }
    }

    fn put(&mut self, gossip: Gossip<V>) {
        let at = usize::from(gossip.me().host);
        if self.machines.len() <= at {
            self.machines.resize_with(at + 1, || None);
        }
        self.machines[at] = Some(Arc::new(Machine { gossip, wake: Time::MAX }));
    }

    /// A host's machine, while its daemon runs.
    pub fn gossip(&self, host: u16) -> Option<&Gossip<V>> {
        self.machines.get(usize::from(host))?.as_ref().map(|machine| &machine.gossip)
    }

    fn machine(&mut self, host: u16) -> Option<&mut Machine<V>> {
        self.machines.get_mut(usize::from(host))?.as_mut().map(Arc::make_mut)
    }

    /// Applies an operation to a host's machine, such as joining a network or writing a record.
    pub fn act(&mut self, around: &mut impl Around<V>, host: u16, act: impl FnOnce(&mut Gossip<V>, Time, &mut Out<V>)) {
        let now = around.now();
        let Some(machine) = self.machine(host) else { return };
        let mut out = Out::default();
        act(&mut machine.gossip, now, &mut out);
        self.done(around, host, out);
        self.last_news = now;
        self.look_after(around, CERTAINTY);
    }

    /// Takes the events that the machines have reported since the last call, in order.
    pub fn heard(&mut self) -> Vec<(u16, News<V>)> {
        std::mem::take(&mut self.heard)
    }

    /// Whether the machines are asleep.
    pub fn is_asleep(&self) -> bool {
        self.asleep
    }

    /// Wakes all machines after a host or link has changed.
    pub fn disturbed(&mut self, around: &mut impl Around<V>) {
        self.asleep = false;
        let now = around.now();
        for host in 0..self.machines.len() as u16 {
            if let Some(machine) = self.machine(host) {
                machine.gossip.rouse(now);
                self.watch(around, host);
            }
        }
        self.look_after(around, PROBE_INTERVAL);
    }

    fn look_after(&mut self, around: &mut impl Around<V>, after: Duration) {
        if self.fidelity == Fidelity::Quick && !self.looks {
            self.looks = true;
            around.schedule(around.now() + after, Event::Look);
        }
    }

    fn look(&mut self, around: &mut impl Around<V>) {
        self.looks = false;
        let now = around.now();
        let certain = CERTAINTY - (now - self.last_news);
        if self.asleep && certain > Duration::ZERO {
            return self.look_after(around, certain);
        }
        let machines = self.machines.iter().flatten().map(|machine| &machine.gossip);
        let running: Vec<&Gossip<V>> = machines.filter(|gossip| around.runs(gossip.me().host)).collect();
        let settled = settled(now, &running, |a, b| around.reach(a, b));
        match (settled, self.asleep) {
            (true, false) => self.sleep(around, certain),
            (false, true) => self.disturbed(around),
            (false, false) => self.look_after(around, PROBE_INTERVAL),
            (true, true) => {}
        }
    }

    fn sleep(&mut self, around: &mut impl Around<V>, certain: Duration) {
        self.asleep = true;
        for host in 0..self.machines.len() as u16 {
            if let Some(machine) = self.machine(host) {
                machine.gossip.sleep(around.now());
                self.watch(around, host);
            }
        }
        if certain > Duration::ZERO {
            self.look_after(around, certain);
        }
    }

    /// Schedules a machine's next wake-up.
    fn watch(&mut self, around: &mut impl Around<V>, host: u16) {
        let now = around.now();
        let Some(machine) = self.machine(host) else { return };
        let next = machine.gossip.next_wake().max(now);
        if next < machine.wake {
            machine.wake = next;
            around.schedule(next, Event::Wake { host, at: next });
        }
    }

    fn done(&mut self, around: &mut impl Around<V>, host: u16, out: Out<V>) {
        for send in out.sends {
            if let Some(at) = around.carry(host, send.to, send.by, send.after) {
                around.schedule(at, Event::Packet { to: send.to, by: send.by, packet: send.packet });
            }
        }
        self.heard.extend(out.news.into_iter().map(|news| (host, news)));
        self.watch(around, host);
    }

    /// Handles a scheduled event.
    pub fn handle(&mut self, around: &mut impl Around<V>, event: Event<V>) {
        let now = around.now();
        let mut out = Out::default();
        let host = match event {
            Event::Packet { to, by, packet } => {
                // A paused daemon reads nothing. A running host without a daemon refuses connections.
                let runs = around.runs(to);
                match self.machine(to).filter(|_| runs) {
                    Some(machine) => machine.gossip.receive(now, by, &packet, &mut out),
                    None if runs && by == Transport::Stream => {
                        if let Some(at) = around.carry(to, packet.from.host, by, Duration::ZERO) {
                            around.schedule(at, Event::Refused { to: packet.from.host, host: to });
                        }
                    }
                    None => {}
                }
                to
            }
            Event::Refused { to, host } => {
                if let Some(machine) = self.machine(to) {
                    machine.gossip.refused(now, host);
                }
                to
            }
            Event::Wake { host, at } => {
                let (runs, refuses) = (around.runs(host), around.refuses(host));
                let Some(machine) = self.machine(host).filter(|machine| machine.wake == at) else { return };
                machine.gossip.mute(refuses);
                machine.wake = Time::MAX;
                if !runs {
                    // Resuming the host calls `disturbed`, which reschedules the machine.
                    return;
                }
                machine.gossip.wake(now, &mut out);
                if machine.gossip.is_gone(now) {
                    self.machines[usize::from(host)] = None;
                }
                host
            }
            Event::Look => return self.look(around),
        };
        self.done(around, host, out);
    }
}
