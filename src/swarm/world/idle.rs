//! Skips steady periodic work, so that the cost of a run follows what happens in it (docs/internals/architecture.md
//! §3).
//!
//! When the timer of a steady activity fires, the activity goes to sleep instead of starting its next round. It is
//! woken when something could notice: its state is brought to the present, and its pending events return to the queue.
//! The outcome is exactly that of running every round, because periodic events share nothing with other events:
//!
//! - on a steady link, a heartbeat uses no random draw and no place in the stream ([`crate::net::Net::steady_delay`]);
//! - periodic events come first in their instant, in an order that does not depend on when they were scheduled.
//!
//! [`raft`] and [`session`] each define when their activity is steady and how it catches up.

mod raft;
mod session;

use super::event::{Body, Event};
use super::{DaemonState, Env, Fault, Host, World};
use crate::engine::{Duration, Origin, Time};
use crate::net::{EPHEMERAL, HostId};
use crate::raft::MessageKind;
use crate::swarm::agent::AgentTimer;
use crate::swarm::component::LeaderTimer;
use crate::swarm::dispatcher::{ToAgent, ToDispatcher};
use std::borrow::Cow;

/// The activities that are asleep.
#[derive(Clone, Debug, Default)]
pub(super) struct Idle {
    enabled: bool,
    groups: Vec<raft::Group>,
    sessions: session::Sessions,
    /// An injected bug: faults wake nothing.
    #[cfg(any(test, feature = "mutants"))]
    sleeps_through_faults: bool,
}

/// The rank of a periodic event among those of its instant, or `None` for any other event.
///
/// Sessions precede Raft, so a session's round is over when a tick of the same instant ends the leader's term.
fn rank(event: &Event) -> Option<u32> {
    let (session, raft) = (|host: HostId| u32::from(host.0), |host: HostId| 1 << 16 | u32::from(host.0));
    match event {
        Event::Tick(host, _) => Some(raft(*host)),
        Event::Agent(host, _, AgentTimer::Heartbeat(_) | AgentTimer::CallTimeout(_)) => Some(session(*host)),
        Event::Packet(packet) if packet.body.is_heartbeat() => Some(match &packet.body {
            Body::ToDispatcher { route, .. } | Body::ToAgent { route, .. } => session(route.host),
            _ => raft(packet.from),
        }),
        _ => None,
    }
}

impl Body {
    /// Whether this is a heartbeat of Raft or of an agent, or the response to one.
    pub(super) fn is_heartbeat(&self) -> bool {
        match self {
            Body::Raft(message) => matches!(message.kind, MessageKind::Heartbeat | MessageKind::HeartbeatResponse),
            Body::ToDispatcher { message, .. } => matches!(message, ToDispatcher::Heartbeat { .. }),
            Body::ToAgent { message, .. } => matches!(message, ToAgent::HeartbeatDone { .. }),
            _ => false,
        }
    }
}

impl Env {
    /// Schedules an event that may be periodic.
    #[inline]
    pub(super) fn schedule_ranked(&mut self, at: Time, event: Event) {
        match rank(&event) {
            Some(rank) => self.kernel.schedule_periodic(at, rank, event),
            None => self.kernel.schedule(at, event),
        };
    }

    /// Schedules an event of a woken activity, as if the skipped event `origin` had done so.
    fn schedule_after(&mut self, origin: Origin, at: Time, event: Event) {
        let waker = self.kernel.swap_cause((origin.event, origin.landmark, false));
        self.schedule_ranked(at, event);
        self.kernel.swap_cause(waker);
    }
}

impl Host {
    /// Whether the swarm node handles timers and packets on time.
    fn runs_steadily(&self) -> bool {
        let is_up = self.daemon == DaemonState::Running && self.not_started.is_none() && !self.has_ended();
        is_up && !self.is_paused() && self.clock.drift() == 0
    }
}

impl World {
    /// Turns the skipping of steady Raft and agent heartbeats on or off. It changes the number of events and so the
    /// fingerprint, but nothing that happens. It is off in a new world, and a [session](crate::session::Session) turns
    /// it on. While it is on, change the network only with [`Self::fault`].
    pub fn skip_idle_rounds(&mut self, on: bool) {
        if !on {
            self.wake_all();
        }
        self.env.idle.enabled = on;
    }

    /// This world with Raft's tick counters and heartbeats in flight brought up to date. They are stale while rounds
    /// are [skipped](Self::skip_idle_rounds).
    pub fn awake(&self) -> Cow<'_, World> {
        if self.env.idle.groups.is_empty() {
            return Cow::Borrowed(self);
        }
        let mut world = self.clone();
        world.wake_groups(|_| true);
        Cow::Owned(world)
    }

    /// Injects a bug for mutation testing: faults no longer wake anything.
    #[cfg(any(test, feature = "mutants"))]
    pub fn sleep_through_faults(&mut self) {
        self.env.idle.sleeps_through_faults = true;
    }

    /// Consumes a timer that is stale, or whose activity is asleep or can go to sleep. Returns whether it did.
    #[inline]
    pub(super) fn skips(&mut self, event: &Event) -> bool {
        match *event {
            Event::Tick(host, boot) => self.env.idle.enabled && self.skips_tick(host, boot),
            Event::Agent(host, boot, timer) => {
                let owner = self.host(host);
                let Some(agent) = owner.agent.as_ref().filter(|_| owner.boot == boot) else { return false };
                let is_heartbeat = matches!(timer, AgentTimer::Heartbeat(_));
                agent.is_stale(timer) || (is_heartbeat && self.env.idle.enabled && self.skips_heartbeat(host))
            }
            Event::Leader(host, term, LeaderTimer::Heartbeat(node), at) => {
                let leader = self.host(host).leader_in(term);
                let route = leader.and_then(|leader| leader.dispatcher.expires_at(node, at));
                route.is_none_or(|route| self.env.idle.sessions.is_asleep(route.host, (host, node)))
            }
            Event::KeyCheck => self.wakes_for_key_rotation(),
            _ => false,
        }
    }

    /// Wakes the activities that run on `host`, before it is changed.
    #[inline]
    pub(super) fn wake_host(&mut self, host: HostId) {
        if self.env.idle.groups.iter().any(|group| group.includes(host)) {
            self.wake_groups(|group| group.includes(host));
        }
        self.env.idle.sessions.touch(host);
        self.wake_session(host);
    }

    /// Wakes the activities that `fault` could disturb, before it is injected. A fault that is not listed wakes all.
    pub(super) fn wake_for(&mut self, fault: &Fault) {
        #[cfg(any(test, feature = "mutants"))]
        if self.env.idle.sleeps_through_faults {
            return;
        }
        match *fault {
            Fault::Crash { .. }
            | Fault::Unhealthy { .. }
            | Fault::Image { .. }
            | Fault::Registry { .. }
            | Fault::Policy(_)
            | Fault::Rebalancer(_)
            | Fault::Queue(_) => {}
            Fault::PowerCut(host)
            | Fault::KillDaemon(host)
            | Fault::StopHost(host)
            | Fault::StopDaemon(host)
            | Fault::Boot(host)
            | Fault::Pause(host)
            | Fault::Resume(host)
            | Fault::Block { host, .. }
            | Fault::BlockOut { host, .. }
            | Fault::UnblockPort { host, .. }
                if self.host(host).manager.is_none() =>
            {
                self.wake_host(host);
            }
            _ => self.wake_all(),
        }
    }

    pub(super) fn wake_all(&mut self) {
        self.wake_groups(|_| true);
        self.wake_sessions();
    }

    /// The delay of a heartbeat from `from` to `to`, if it is sure to arrive then and to change no connection.
    fn steady_hop(&self, from: HostId, to: HostId, is_request: bool) -> Option<Duration> {
        let (env, sender) = (&self.env, self.host(from));
        let is_connected = || {
            let ends = env.net.connection(from, to);
            ends.is_some_and(|ends| ends.client == Some(sender.boot) && ends.server.is_some() && ends.secured)
        };
        let is_steady = sender.runs_steadily()
            && self.host(to).runs_steadily()
            && (!is_request || from == to || is_connected())
            && !env.stalled.contains_key(&(from, to, is_request));
        env.net.steady_delay(from, to, if is_request { env.swarm_port(to) } else { EPHEMERAL }).filter(|_| is_steady)
    }
}
