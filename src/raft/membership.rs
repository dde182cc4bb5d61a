//! Single-server configuration changes.
//!
//! Follows chapter 4 of the dissertation, except that, as in etcd/raft, a change takes effect when it is applied rather
//! than when it is appended.

use super::{ConfChange, ConfChangeKind, MemberId, NONE, Payload, Progress, Raft, Role, Timeouts};

impl<D: Payload, T: Timeouts> Raft<D, T> {
    /// Puts a committed configuration change into force. The owner calls this for each one that it applies.
    pub fn apply_conf_change(&mut self, change: &ConfChange) {
        if change.member == NONE {
            return;
        }
        match change.kind {
            ConfChangeKind::AddMember => self.add_member(change.member),
            ConfChangeKind::RemoveMember => self.remove_member(change.member),
            ConfChangeKind::UpdateMember => {}
        }
        self.switch_to_config();
    }

    /// Replaces the whole set of members.
    pub(super) fn set_voters(&mut self, voters: &[MemberId]) {
        for &id in voters {
            self.add_member(id);
        }
    }

    fn add_member(&mut self, id: MemberId) {
        if let Err(at) = self.members.binary_search_by_key(&id, |progress| progress.id) {
            let mut progress = Progress::new(id, self.log.last_index().max(1));
            // A new member starts as active, so that CheckQuorum gives it time to respond.
            progress.recent_active = true;
            self.members.insert(at, progress);
        }
    }

    fn remove_member(&mut self, id: MemberId) {
        if let Some(at) = self.position(id) {
            self.members.remove(at);
            assert!(!self.members.is_empty(), "a group keeps at least one voter: {id:x} was the last");
        }
    }

    /// Updates a leader's commit index, replication and transfer after a membership change.
    fn switch_to_config(&mut self) {
        if self.role != Role::Leader || self.position(self.config.id).is_none() {
            // A removed leader no longer counts towards the quorum, but leads until it is stopped or replaced.
            return;
        }
        if self.maybe_commit() {
            // The smaller quorum committed more entries.
            self.bcast_append();
        } else {
            // A new member need not wait for the next heartbeat.
            for at in 0..self.members.len() {
                if self.members[at].id != self.config.id {
                    self.maybe_send_append(at, false);
                }
            }
        }
        if self.position(self.lead_transferee).is_none() {
            self.abort_leader_transfer();
        }
    }
}
