//! The encryption keys for gossip and for encrypted overlay networks.
//!
//! Managers rotate the keys every twelve hours, but not while there is no leader. A node holds the previous, current
//! and next key, so it can talk to a peer that has missed one rotation but not two. In this model, rotations happen at
//! fixed virtual times and no keys are sent: a node has the generation of its last contact with a manager.
//!
//! Source: networking.md §1.7; swarmkit `manager/keymanager`.

use crate::engine::{Duration, Time};
use std::collections::BTreeSet;

/// The key rotation interval.
pub const ROTATION: Duration = Duration::from_hours(12);

/// Number of rotations up to a time.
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
