//! A machine's timers, one for each background activity.

use super::timing;
use crate::engine::{Duration, Stream, Time};

/// A background activity.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum TimerKind {
    /// The next step of the current probe, or the next probe.
    Probe,
    /// A round of gossip about members.
    MemberGossip,
    /// A round of gossip about records.
    RecordGossip,
    /// A suspicion times out.
    Suspicion,
    /// An indirect probe for another node times out.
    Relay,
    /// A connection attempt is retried or times out.
    Dial,
    /// A push/pull exchange of the membership state.
    PushPull,
    /// Bulk syncs.
    Sync,
    /// An attempt to reconnect to a failed node.
    Reconnect,
    /// A check for whether to rejoin the bootstrap peers.
    Rejoin,
}

impl TimerKind {
    /// All activities, in the order in which simultaneous ones run.
    pub(super) const ALL: [TimerKind; 10] = [
        TimerKind::Probe,
        TimerKind::MemberGossip,
        TimerKind::RecordGossip,
        TimerKind::Suspicion,
        TimerKind::Relay,
        TimerKind::Dial,
        TimerKind::PushPull,
        TimerKind::Sync,
        TimerKind::Reconnect,
        TimerKind::Rejoin,
    ];

    /// The interval of a periodic activity; zero for the others.
    const fn period(self) -> Duration {
        match self {
            TimerKind::MemberGossip | TimerKind::RecordGossip => timing::GOSSIP_TICK,
            TimerKind::Probe => timing::PROBE_INTERVAL,
            TimerKind::PushPull => timing::PUSH_PULL_INTERVAL,
            TimerKind::Sync => timing::SYNC_INTERVAL,
            TimerKind::Reconnect => timing::RECONNECT_INTERVAL,
            TimerKind::Rejoin => timing::REJOIN_INTERVAL,
            TimerKind::Suspicion | TimerKind::Relay | TimerKind::Dial => Duration::ZERO,
        }
    }
}

/// The deadline and the tick phase of each activity.
#[derive(Clone, Debug)]
pub(super) struct GossipTimers {
    due: [Time; 10],
    /// The time of one tick of each periodic activity, in nanoseconds.
    phase: [i64; 10],
}

impl GossipTimers {
    /// Creates unarmed timers, each with a random phase.
    pub(super) fn new(now: Time, rng: &mut Stream) -> GossipTimers {
        let phase = TimerKind::ALL.map(|kind| (now + rng.between(Duration::ZERO, kind.period())).nanos());
        GossipTimers { due: [Time::MAX; 10], phase }
    }

    /// The earliest deadline.
    #[inline]
    pub(super) fn next(&self) -> Time {
        self.due.iter().copied().fold(Time::MAX, Time::min)
    }

    /// Returns whether a timer is due, and disarms it if so.
    #[inline]
    pub(super) fn take(&mut self, kind: TimerKind, now: Time) -> bool {
        let due = &mut self.due[kind as usize];
        let is_due = *due <= now;
        if is_due {
            *due = Time::MAX;
        }
        is_due
    }

    /// Sets a timer's deadline, replacing any earlier setting.
    pub(super) fn set(&mut self, kind: TimerKind, at: Time) {
        self.due[kind as usize] = at;
    }

    /// Arms a timer for its next tick, unless it is already armed.
    pub(super) fn tick(&mut self, kind: TimerKind, now: Time) {
        let due = &mut self.due[kind as usize];
        if *due == Time::MAX {
            *due = next_tick(self.phase[kind as usize], kind.period(), now);
        }
    }

    /// The first tick of a periodic activity after `now`.
    pub(super) fn after(&self, kind: TimerKind, now: Time) -> Time {
        next_tick(self.phase[kind as usize], kind.period(), now)
    }

    /// Disarms all timers.
    pub(super) fn clear(&mut self) {
        self.due = [Time::MAX; 10];
    }
}

/// The first time after `now` that is a whole number of periods from `phase`.
fn next_tick(phase: i64, period: Duration, now: Time) -> Time {
    let since = (now.nanos() - phase).rem_euclid(period.as_nanos());
    now + Duration::from_nanos(period.as_nanos() - since)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ticks_lie_on_a_grid() {
        let at = |now| next_tick(30, Duration::from_nanos(100), Time::from_nanos(now)).nanos();
        assert_eq!([at(0), at(29), at(30), at(31), at(130), at(-171)], [30, 30, 130, 130, 230, -170]);
    }
}
