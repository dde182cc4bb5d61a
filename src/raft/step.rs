//! Message dispatch: by term first, then by role.
//!
//! Follows the Raft paper's "rules for servers" (figure 2), and etcd/raft for the leader lease and the response that
//! makes a stale leader step down.

use super::mutant::Mutant;
use super::{MemberId, Message, MessageKind, NONE, Payload, Raft, Role, Timeouts, VoteDecision, VoteRefusal};

impl<D: Payload, T: Timeouts> Raft<D, T> {
    /// Takes a message that was sent to this member.
    #[cfg(feature = "internals")]
    pub fn step(&mut self, message: Message<D>) {
        self.receive(&message);
    }

    /// [`Raft::step`] for a message that the owner keeps. Returns the decision if it is a vote request.
    pub(crate) fn receive(&mut self, message: &Message<D>) -> Option<VoteDecision> {
        if message.is_response() && self.position(message.from).is_none() {
            return None;
        }
        if message.term > self.term {
            if self.is_leased_against(message) {
                return Some(Err(VoteRefusal::Lease(self.leader)));
            }
            let leader = if is_leader_message(message.kind) { message.from } else { NONE };
            self.become_follower(message.term, leader);
        } else if message.term < self.term && !self.accepts_stale_vote(message) {
            let stale_leader = matches!(message.kind, MessageKind::Append | MessageKind::Heartbeat);
            if stale_leader && self.config.check_quorum {
                // Respond with the newer term so that the stale leader steps down. Otherwise a member that raised its
                // term while partitioned could never rejoin, because the lease blocks its vote requests.
                self.send(Message::new(MessageKind::AppendResponse, message.from));
            }
            return (message.kind == MessageKind::Vote).then_some(Err(VoteRefusal::StaleTerm(self.term)));
        }
        if message.kind == MessageKind::Vote {
            return Some(self.handle_vote(message));
        }
        match self.role {
            Role::Leader => self.step_leader(message),
            Role::Candidate => self.step_candidate(message),
            Role::Follower => self.step_follower(message),
        }
        None
    }

    fn accepts_stale_vote(&self, message: &Message<D>) -> bool {
        message.kind == MessageKind::VoteResponse && self.has(Mutant::CountOldVotes)
    }

    fn step_leader(&mut self, message: &Message<D>) {
        match message.kind {
            MessageKind::AppendResponse => self.handle_append_response(message),
            MessageKind::HeartbeatResponse => self.handle_heartbeat_response(message.from),
            MessageKind::TransferLeader => self.transfer_leader(message.from),
            _ => {}
        }
    }

    fn step_candidate(&mut self, message: &Message<D>) {
        match message.kind {
            kind if is_leader_message(kind) => {
                self.become_follower(message.term, message.from);
                self.handle_leader_message(message);
            }
            MessageKind::VoteResponse => self.handle_vote_response(message.from, !message.reject),
            _ => {}
        }
    }

    fn step_follower(&mut self, message: &Message<D>) {
        match message.kind {
            kind if is_leader_message(kind) => {
                self.election_elapsed = 0;
                self.leader = message.from;
                self.handle_leader_message(message);
            }
            MessageKind::TransferLeader => self.forward_transfer(message.from),
            MessageKind::TimeoutNow => self.hup(true),
            _ => {}
        }
    }

    fn handle_leader_message(&mut self, message: &Message<D>) {
        match message.kind {
            MessageKind::Append => self.handle_append_entries(message),
            MessageKind::Heartbeat => self.handle_heartbeat(message.from, message.commit),
            _ => self.handle_snapshot(message),
        }
    }

    /// Hands a transfer request on to the leader, if one is known.
    pub(super) fn forward_transfer(&mut self, to: MemberId) {
        if self.leader != NONE {
            self.send(Message { from: to, ..Message::new(MessageKind::TransferLeader, self.leader) });
        }
    }
}

/// Whether only the leader of the message's term can have sent this.
fn is_leader_message(kind: MessageKind) -> bool {
    matches!(kind, MessageKind::Append | MessageKind::Heartbeat | MessageKind::Snapshot)
}
