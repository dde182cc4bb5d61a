//! Recognises a steady group: one in which ticks and heartbeats change nothing but the members' tick counters.

use super::{NONE, Payload, ProgressState, Raft, Role, Timeouts};

/// Ticks that a heartbeat and its response may take, including the offset between two members' ticks.
const SLACK: u32 = 2;

impl<D: Payload, T: Timeouts> Raft<D, T> {
    /// On a leader whose followers all have its whole log: a number of ticks after which its counters repeat, as long
    /// as every heartbeat is answered within a tick.
    pub(crate) fn steady_cycle(&self) -> Option<u64> {
        let caught_up = self.members.iter().filter(|progress| progress.id != self.config.id).all(|progress| {
            progress.state == ProgressState::Replicate && progress.matched == self.commit && progress.recent_active
        });
        let leads = self.role == Role::Leader && self.lead_transferee == NONE && self.promotable();
        (leads && caught_up && self.is_at_rest() && self.config.heartbeat_tick + SLACK < self.config.election_tick)
            .then(|| u64::from(self.config.election_tick) * u64::from(self.config.heartbeat_tick))
    }

    /// Whether this member has nothing to learn from `leader`, and hears its next heartbeat before the election timeout.
    pub(crate) fn follows_steadily(&self, leader: &Self) -> bool {
        (self.role, self.leader, self.term, self.commit) == (Role::Follower, leader.id(), leader.term, leader.commit)
            && self.is_at_rest()
            && self.election_elapsed + leader.config.heartbeat_tick + SLACK < self.randomized_timeout
    }

    fn is_at_rest(&self) -> bool {
        self.outstanding.is_none() && !self.has_ready() && self.applied == self.log.last_index()
    }
}
