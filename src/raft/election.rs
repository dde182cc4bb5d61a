//! Ticks, campaigns, votes, the lease, and CheckQuorum.
//!
//! Follows the Raft paper, sections 5.2 and 5.4.1, the dissertation's sections 4.2.3 and 6.2 (a follower that hears
//! its leader refuses to vote; a leader that hears no majority steps down), and etcd's raft for the details.

use super::mutant::Mutant;
use super::{EntryKind, Index, MemberId, Message, MessageKind, NONE, Payload, Raft, Role, Term, Timeouts};

/// What a member has decided about a request for its vote.
pub type VoteDecision = Result<(), VoteRefusal>;

/// Why a member gave no vote. `M` identifies another member, or the voter itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VoteRefusal<M = MemberId> {
    /// The voter is already in this later term.
    StaleTerm(Term),
    /// The voter has heard from this leader within the minimum election timeout.
    Lease(M),
    AlreadyVoted(M),
    /// The voter has not voted, but this member already leads the term.
    KnowsLeader(M),
    /// The term and the index of each log's last entry.
    OlderLog {
        candidate: (Term, Index),
        voter: (Term, Index),
    },
}

impl<M> VoteRefusal<M> {
    /// Whether the request was dropped without a reply, instead of denied.
    pub fn is_silent(&self) -> bool {
        matches!(self, Self::StaleTerm(_) | Self::Lease(_))
    }

    pub(crate) fn try_map<N>(self, convert: impl FnOnce(M) -> Option<N>) -> Option<VoteRefusal<N>> {
        Some(match self {
            Self::StaleTerm(term) => VoteRefusal::StaleTerm(term),
            Self::Lease(leader) => VoteRefusal::Lease(convert(leader)?),
            Self::AlreadyVoted(candidate) => VoteRefusal::AlreadyVoted(convert(candidate)?),
            Self::KnowsLeader(leader) => VoteRefusal::KnowsLeader(convert(leader)?),
            Self::OlderLog { candidate, voter } => VoteRefusal::OlderLog { candidate, voter },
        })
    }
}

impl<D: Payload, T: Timeouts> Raft<D, T> {
    /// Advances the logical clock by one tick.
    pub fn tick(&mut self) {
        if self.role == Role::Leader {
            self.tick_heartbeat();
        } else {
            self.tick_election();
        }
    }

    fn tick_election(&mut self) {
        self.election_elapsed += 1;
        if self.election_elapsed >= self.randomized_timeout && self.promotable() {
            self.election_elapsed = 0;
            self.hup(false);
        }
    }

    fn tick_heartbeat(&mut self) {
        self.heartbeat_elapsed += 1;
        self.election_elapsed += 1;
        if self.election_elapsed >= self.config.election_tick {
            self.election_elapsed = 0;
            if self.config.check_quorum {
                self.check_quorum();
            }
            if self.role == Role::Leader {
                self.abort_leader_transfer();
            }
        }
        if self.role == Role::Leader && self.heartbeat_elapsed >= self.config.heartbeat_tick {
            self.heartbeat_elapsed = 0;
            self.bcast_heartbeat();
        }
    }

    /// Campaigns now, without waiting for the timeout (etcd's "Hup").
    ///
    /// May be called while a Ready is outstanding, for example when applying the leader's removal. If a configuration
    /// change is still unapplied, the campaign is deferred to [`Raft::advance`].
    pub fn campaign(&mut self) {
        self.campaign_wanted = self.outstanding.is_some() && self.has_unapplied_conf_change();
        if !self.campaign_wanted {
            self.hup(false);
        }
    }

    /// Campaigns, if the member may. Not while a committed configuration change waits to be applied: it could make
    /// this member one that must not lead.
    #[inline(never)]
    pub(super) fn hup(&mut self, transfer: bool) {
        if self.role == Role::Leader || !self.promotable() || self.has_unapplied_conf_change() {
            return;
        }
        self.become_candidate();
        let (index, log_term) = (self.log.last_index(), self.log.last_term());
        for at in 0..self.members.len() {
            let to = self.members[at].id;
            if to == self.config.id {
                self.send(Message::new(MessageKind::VoteResponse, to));
            } else {
                let vote = Message::new(MessageKind::Vote, to);
                self.send(Message { index, log_term, campaign_transfer: transfer, ..vote });
            }
        }
    }

    fn has_unapplied_conf_change(&self) -> bool {
        let waiting = self.commit.saturating_sub(self.applied) as usize;
        let mut entries = self.log.iter_from(self.applied + 1).take(waiting);
        entries.any(|entry| matches!(entry.kind, EntryKind::ConfChange(_)))
    }

    /// Whether to ignore a higher-term vote request because the leader was heard from within the minimum election
    /// timeout. Leadership transfers are exempt.
    pub(super) fn is_leased_against(&self, message: &Message<D>) -> bool {
        message.kind == MessageKind::Vote
            && !message.campaign_transfer
            && self.config.check_quorum
            && self.leader != NONE
            && self.election_elapsed < self.config.election_tick
            && !self.has(Mutant::IgnoreLease)
    }

    /// Handles a vote request of the current term.
    #[inline(never)]
    pub(super) fn handle_vote(&mut self, message: &Message<D>) -> VoteDecision {
        let decision = self.decide_vote(message);
        let response = Message::new(MessageKind::VoteResponse, message.from);
        if decision.is_ok() {
            self.send(Message { term: message.term, ..response });
            self.election_elapsed = 0;
            self.vote = message.from;
        } else {
            self.send(Message { reject: true, ..response });
        }
        decision
    }

    fn decide_vote(&self, request: &Message<D>) -> VoteDecision {
        if self.vote != request.from && !self.has(Mutant::VoteTwice) {
            if self.vote != NONE {
                return Err(VoteRefusal::AlreadyVoted(self.vote));
            }
            if self.leader != NONE {
                return Err(VoteRefusal::KnowsLeader(self.leader));
            }
        }
        if !self.log.is_up_to_date(request.index, request.log_term) {
            let voter = (self.log.last_term(), self.log.last_index());
            return Err(VoteRefusal::OlderLog { candidate: (request.log_term, request.index), voter });
        }
        Ok(())
    }

    /// Tallies a vote. Only each member's first response counts.
    #[inline(never)]
    pub(super) fn handle_vote_response(&mut self, from: MemberId, granted: bool) {
        if self.votes.iter().all(|&(voter, _)| voter != from) {
            self.votes.push((from, granted));
        }
        let voted = |yes: bool| {
            let counts = |&&(voter, vote): &&(MemberId, bool)| vote == yes && self.position(voter).is_some();
            self.votes.iter().filter(counts).count()
        };
        if voted(true) >= self.quorum() {
            self.become_leader();
            self.bcast_append();
        } else if self.members.len() - voted(false) < self.quorum() {
            self.become_follower(self.term, NONE);
        }
    }

    /// Steps down unless a majority was heard from since the last time, then begins a new window.
    fn check_quorum(&mut self) {
        let active = self.members.iter().filter(|progress| progress.recent_active).count();
        if active < self.quorum() && !self.has(Mutant::IgnoreQuorumLoss) {
            self.become_follower(self.term, NONE);
        }
        for progress in &mut self.members {
            if progress.id != self.config.id {
                progress.recent_active = false;
            }
        }
    }
}
