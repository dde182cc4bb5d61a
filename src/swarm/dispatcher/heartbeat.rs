//! Heartbeat periods, and the dispatcher's part in skipping the heartbeats of a steady session.

use super::{Dispatcher, GRACE_PERIODS, Route};
use crate::engine::{Duration, Key, Time};
use crate::swarm::object::NodeKey;

/// A period differs from the cluster's by up to this much, in either direction.
const JITTER: Duration = Duration::from_millis(500);
const SPREAD: i64 = 2 * JITTER.as_nanos();
/// Rounds in half a cycle of [`Periods`].
const HALF_CYCLE: u64 = 64;

/// The sequence of one node's heartbeat periods.
///
/// Each jitter is uniform. The second half of a cycle mirrors the first, so every cycle has the same length and any
/// number of them can be skipped in constant time.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Periods {
    pub(super) key: Key,
    drawn: u64,
}

impl Periods {
    pub(super) fn new(key: Key) -> Self {
        Self { key, drawn: 0 }
    }

    /// Draws the next period around `nominal`.
    pub(crate) fn draw(&mut self, nominal: Duration) -> Duration {
        let mirrored = self.drawn / HALF_CYCLE % 2 == 1;
        self.drawn += 1;
        let jitter = |round| self.key.below(round, SPREAD as u64) as i64;
        let jitter = if mirrored { SPREAD - 1 - jitter(self.drawn - HALF_CYCLE) } else { jitter(self.drawn) };
        nominal - JITTER + Duration::from_nanos(jitter)
    }

    /// At the start of a cycle, skips as many whole cycles as fit into `span` and returns their length. `round` is the
    /// length of a round without jitter.
    pub(crate) fn skip_cycles(&mut self, round: Duration, span: Duration) -> Duration {
        if !self.drawn.is_multiple_of(2 * HALF_CYCLE) {
            return Duration::ZERO;
        }
        let cycle = (round * 2 - Duration::from_nanos(1)) * HALF_CYCLE as i64;
        let cycles = (span.as_nanos() / cycle.as_nanos()).max(0);
        self.drawn += cycles as u64 * 2 * HALF_CYCLE;
        cycle * cycles
    }
}

impl Dispatcher {
    /// The node's next periods, if a heartbeat of `session` that arrives by `route` at `arrival` only extends its
    /// deadline.
    pub(crate) fn steady_periods(&self, node: NodeKey, session: u64, route: Route, arrival: Time) -> Option<Periods> {
        let entry = self.sessions.get(&node)?;
        let is_registered = !self.registering.contains(&node) && !self.registered.contains(&node);
        (entry.id == session && entry.route == route && entry.deadline > arrival && is_registered)
            .then_some(entry.periods)
    }

    /// Accounts for skipped heartbeats, of which the last arrived at `arrival` and was answered with `period`. Returns
    /// the new deadline, unless the session has ended.
    pub(crate) fn catch_up(
        &mut self,
        (node, session): (NodeKey, u64),
        periods: Periods,
        arrival: Time,
        period: Duration,
    ) -> Option<Time> {
        let entry = self.sessions.get_mut(&node).filter(|entry| entry.id == session)?;
        (entry.periods, entry.deadline) = (periods, arrival + period * GRACE_PERIODS);
        Some(entry.deadline)
    }

    /// The route to the node, if `at` is still its deadline. Every heartbeat leaves a stale timer.
    pub(crate) fn expires_at(&self, node: NodeKey, at: Time) -> Option<Route> {
        self.sessions.get(&node).filter(|entry| entry.deadline == at).map(|entry| entry.route)
    }

    /// What all steady sessions depend on: the heartbeat period and the number of nodes removed so far.
    pub(crate) fn terms(&self) -> (Duration, u64) {
        (self.period, self.removed_nodes)
    }
}
