//! The keys with which nodes encrypt what they say to each other: gossip always, and containers' packets where a network asks for
//! it.
//!
//! Managers replace them every twelve hours. A node has three: the last one, the one that it uses, and the next. So it
//! understands whoever has missed one replacement, and nobody who has missed two; without a leader nothing is replaced, and all
//! go on. Here the replacements come at fixed times of the lab's clock, and a node has the keys of the time when a manager last
//! answered it: nothing is sent for that.
//!
//! Source: networking.md §1.7; swarmkit `manager/keymanager`.

use crate::engine::{Duration, Time};
use std::collections::BTreeSet;

/// Keys are replaced so often.
pub const ROTATION: Duration = Duration::from_hours(12);

/// How many times keys had been replaced at a moment.
pub(crate) fn generation(at: Time) -> i64 {
    at.nanos() / ROTATION.as_nanos()
}

/// The times at which connectivity is re-examined because a node's keys may have expired or been renewed.
#[derive(Clone, Debug, Default)]
pub(crate) struct KeyChecks(BTreeSet<Time>);

impl KeyChecks {
    /// Returns the new checks for the two rotations that a Down node is about to miss.
    pub(crate) fn node_down(&mut self, now: Time, heartbeat_period: Duration) -> Vec<Time> {
        // The other nodes get new keys with their next heartbeat.
        let times = (1..=2).map(|missed| Time::ZERO + ROTATION * (generation(now) + missed) + heartbeat_period * 2);
        times.filter(|at| self.0.insert(*at)).collect()
    }

    /// Returns whether to check now, because the node may have missed a rotation.
    pub(crate) fn node_registered(&mut self, now: Time) -> bool {
        self.0.first().is_some_and(|at| *at < now) && self.0.insert(now)
    }
}
