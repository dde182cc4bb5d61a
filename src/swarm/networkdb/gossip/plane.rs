//! The driver for all gossip machines of a swarm: wake-ups, packet delivery and sleep mode.
//!
//! It has no clock or network of its own. The owner provides them through [`GossipContext`], passes each [`Event`] back when
//! it is due, reports [changes](Plane::disturbed) of hosts or links, and collects the machines' [events](Plane::heard).

use super::timing::PROBE_INTERVAL;
use super::{Gossip, GossipEvent, GossipOutput, Packet, Peer, Transport, settled};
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
#[repr(u8)]
pub enum Event<V> {
    /// A packet arrives.
    Packet {
        /// The destination host.
        to: u16,
        by: Transport,
        packet: Arc<Packet<V>>,
    } = 0,
    /// A host's kernel refuses a connection.
    Refused {
        /// The host that tried to connect.
        to: u16,
        /// The host that refused.
        host: u16,
    } = 1,
    /// A machine's timer fires.
    Wake {
        /// The machine's host.
        host: u16,
        /// The scheduled time. The event is stale if the machine has been rescheduled since.
        at: Time,
    } = 2,
    /// A check for whether the machines can sleep or must wake.
    Look = 3,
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
pub trait GossipContext<V> {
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
    check_scheduled: bool,
    last_update: Time,
    heard: Vec<(u16, GossipEvent<V>)>,
}

/// The delay after an update before checking that all sleeping machines have converged.
const CONVERGENCE_DELAY: Duration = Duration::from_secs(10);

impl<V: Clone> Plane<V> {
    /// Creates a plane without machines.
    pub fn new(fidelity: Fidelity) -> Self {
        Plane {
            fidelity,
            machines: Vec::new(),
            asleep: fidelity == Fidelity::Quick,
            check_scheduled: false,
            last_update: Time::MIN,
            heard: Vec::new(),
        }
    }

    /// Adds sleeping machines for the members of a converged cluster. `rng` should be keyed by the host and start
    /// count.
    #[cfg(feature = "internals")]
    pub fn stand(
        &mut self,
        cx: &mut impl GossipContext<V>,
        bootstrap: &Arc<[u16]>,
        state: &super::message::MembershipState,
        rng: impl Fn(Peer) -> Stream,
    ) {
        for member in state.members.iter() {
            let me = member.peer;
            self.put(Gossip::converged(cx.now(), me, bootstrap.clone(), rng(me), state));
        }
        if self.fidelity == Fidelity::Packets {
            self.disturbed(cx);
        }
    }

    /// Starts a daemon, which joins its bootstrap hosts. Replaces any machine on that host.
    pub fn start(&mut self, cx: &mut impl GossipContext<V>, me: Peer, bootstrap: Arc<[u16]>, rng: Stream) {
        let mut out = GossipOutput::default();
        self.put(Gossip::start(cx.now(), me, bootstrap, rng, &mut out));
        self.apply_output(cx, me.host, out);
        self.disturbed(cx);
    }

    /// Removes a daemon without a graceful leave.
    pub fn stop(&mut self, cx: &mut impl GossipContext<V>, host: u16) {
        if self.machines.get_mut(usize::from(host)).and_then(Option::take).is_some() {
            self.disturbed(cx);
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
    pub fn act(
        &mut self,
        cx: &mut impl GossipContext<V>,
        host: u16,
        act: impl FnOnce(&mut Gossip<V>, Time, &mut GossipOutput<V>),
    ) {
        let now = cx.now();
        let Some(machine) = self.machine(host) else { return };
        let mut out = GossipOutput::default();
        act(&mut machine.gossip, now, &mut out);
        self.apply_output(cx, host, out);
        self.last_update = now;
        self.schedule_check(cx, CONVERGENCE_DELAY);
    }

    /// Takes the events that the machines have reported since the last call, in order.
    pub fn heard(&mut self) -> Vec<(u16, GossipEvent<V>)> {
        std::mem::take(&mut self.heard)
    }

    /// Whether the machines are asleep.
    #[cfg(feature = "internals")]
    pub fn is_asleep(&self) -> bool {
        self.asleep
    }

    /// Wakes all machines after a host or link has changed.
    pub fn disturbed(&mut self, cx: &mut impl GossipContext<V>) {
        self.asleep = false;
        let now = cx.now();
        for host in 0..self.machines.len() as u16 {
            if let Some(machine) = self.machine(host) {
                machine.gossip.rouse(now);
                self.schedule_wake(cx, host);
            }
        }
        self.schedule_check(cx, PROBE_INTERVAL);
    }

    fn schedule_check(&mut self, cx: &mut impl GossipContext<V>, after: Duration) {
        if self.fidelity == Fidelity::Quick && !self.check_scheduled {
            self.check_scheduled = true;
            cx.schedule(cx.now() + after, Event::Look);
        }
    }

    fn check_quiescence(&mut self, cx: &mut impl GossipContext<V>) {
        self.check_scheduled = false;
        let now = cx.now();
        let remaining = CONVERGENCE_DELAY - (now - self.last_update);
        if self.asleep && remaining > Duration::ZERO {
            return self.schedule_check(cx, remaining);
        }
        let machines = self.machines.iter().flatten().map(|machine| &machine.gossip);
        let running: Vec<&Gossip<V>> = machines.filter(|gossip| cx.runs(gossip.me().host)).collect();
        let settled = settled(now, &running, |a, b| cx.reach(a, b));
        match (settled, self.asleep) {
            (true, false) => self.sleep(cx, remaining),
            (false, true) => self.disturbed(cx),
            (false, false) => self.schedule_check(cx, PROBE_INTERVAL),
            (true, true) => {}
        }
    }

    fn sleep(&mut self, cx: &mut impl GossipContext<V>, remaining: Duration) {
        self.asleep = true;
        for host in 0..self.machines.len() as u16 {
            if let Some(machine) = self.machine(host) {
                machine.gossip.sleep(cx.now());
                self.schedule_wake(cx, host);
            }
        }
        if remaining > Duration::ZERO {
            self.schedule_check(cx, remaining);
        }
    }

    /// Schedules a machine's next wake-up.
    fn schedule_wake(&mut self, cx: &mut impl GossipContext<V>, host: u16) {
        let now = cx.now();
        let Some(machine) = self.machine(host) else { return };
        let next = machine.gossip.next_wake().max(now);
        if next < machine.wake {
            machine.wake = next;
            cx.schedule(next, Event::Wake { host, at: next });
        }
    }

    fn apply_output(&mut self, cx: &mut impl GossipContext<V>, host: u16, out: GossipOutput<V>) {
        for send in out.sends {
            // A reply passes the firewalls that its request passed.
            let (client, server) = if send.is_stream_reply() { (send.to, host) } else { (host, send.to) };
            if let Some(at) = cx.carry(client, server, send.by, send.after) {
                cx.schedule(at, Event::Packet { to: send.to, by: send.by, packet: send.packet });
            }
        }
        self.heard.extend(out.events.into_iter().map(|event| (host, event)));
        self.schedule_wake(cx, host);
    }

    /// Handles a scheduled event.
    pub fn handle(&mut self, cx: &mut impl GossipContext<V>, event: Event<V>) {
        let now = cx.now();
        let mut out = GossipOutput::default();
        let host = match event {
            Event::Packet { to, by, packet } => {
                // A paused daemon reads nothing. A running host without a daemon refuses connections.
                let runs = cx.runs(to);
                match self.machine(to).filter(|_| runs) {
                    Some(machine) => machine.gossip.receive(now, by, &packet, &mut out),
                    None if runs && by == Transport::Stream => {
                        if let Some(at) = cx.carry(packet.from.host, to, by, Duration::ZERO) {
                            cx.schedule(at, Event::Refused { to: packet.from.host, host: to });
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
                let (runs, refuses) = (cx.runs(host), cx.refuses(host));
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
            Event::Look => return self.check_quiescence(cx),
        };
        self.apply_output(cx, host, out);
    }
}
