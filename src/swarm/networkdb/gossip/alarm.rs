//! A machine's timers, one for each background activity.

use super::timing;
use crate::engine::{Duration, Stream, Time};

/// A background activity.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Task {
    /// The next step of the current probe, or the next probe.
    Probe,
    /// A round of gossip about members.
    Rumours,
    /// A round of gossip about records.
    Records,
    /// A suspicion times out.
    Suspicion,
    /// An indirect probe for another node times out.
    Relay,
    /// A connection attempt is retried or times out.
    Dial,
    /// A push/pull exchange of the membership state.
    Exchange,
    /// Bulk syncs.
    Sync,
    /// An attempt to reconnect to a failed node.
    Reconnect,
    /// A check for whether to rejoin the bootstrap peers.
    Rejoin,
}

impl Task {
    /// All activities, in the order in which simultaneous ones run.
    pub(super) const ALL: [Task; 10] = [
        Task::Probe,
        Task::Rumours,
        Task::Records,
        Task::Suspicion,
        Task::Relay,
        Task::Dial,
        Task::Exchange,
        Task::Sync,
        Task::Reconnect,
        Task::Rejoin,
    ];

    /// The interval of a periodic activity; zero for the others.
    const fn period(self) -> Duration {
        match self {
            Task::Rumours | Task::Records => timing::GOSSIP_TICK,
            Task::Probe => timing::PROBE_INTERVAL,
            Task::Exchange => timing::EXCHANGE_INTERVAL,
            Task::Sync => timing::SYNC_INTERVAL,
            Task::Reconnect => timing::RECONNECT_INTERVAL,
            Task::Rejoin => timing::REJOIN_INTERVAL,
            Task::Suspicion | Task::Relay | Task::Dial => Duration::ZERO,
        }
    }
}

/// The deadline and the tick phase of each activity.
#[derive(Clone, Debug)]
pub(super) struct Alarms {
    due: [Time; 10],
    /// The time of one tick of each periodic activity, in nanoseconds.
    phase: [i64; 10],
}

impl Alarms {
    /// Creates unarmed timers, each with a random phase.
    pub(super) fn new(now: Time, chance: &mut Stream) -> Alarms {
        let phase = Task::ALL.map(|task| (now + chance.between(Duration::ZERO, task.period())).nanos());
        Alarms { due: [Time::MAX; 10], phase }
    }

    /// The earliest deadline.
    #[inline]
    pub(super) fn next(&self) -> Time {
        self.due.iter().copied().fold(Time::MAX, Time::min)
    }

    /// Returns whether a timer is due, and disarms it if so.
    #[inline]
    pub(super) fn take(&mut self, task: Task, now: Time) -> bool {
        let due = &mut self.due[task as usize];
        let is_due = *due <= now;
        if is_due {
            *due = Time::MAX;
        }
        is_due
    }

    /// Sets a timer's deadline, replacing any earlier setting.
    pub(super) fn set(&mut self, task: Task, at: Time) {
        self.due[task as usize] = at;
    }

    /// Arms a timer for its next tick, unless it is already armed.
    pub(super) fn tick(&mut self, task: Task, now: Time) {
        let due = &mut self.due[task as usize];
        if *due == Time::MAX {
            *due = next_tick(self.phase[task as usize], task.period(), now);
        }
    }

    /// The first tick of a periodic activity after `now`.
    pub(super) fn after(&self, task: Task, now: Time) -> Time {
        next_tick(self.phase[task as usize], task.period(), now)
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
