//! The steps of Raft that an observer can follow: votes, appends, commits and changes of role. Heartbeats are not steps.
//!
//! They never influence a run, and are not part of its fingerprint. There are too many for the trace, so only the latest
//! is kept.

use super::Manager;
use super::context::{Context, Trace};
use crate::engine::Time;
use crate::net::HostId;
use crate::raft::{
    Entry, Index, MemberId, Message, MessageKind, NONE, Raft, Role, Term, Timeouts, VoteDecision, VoteRefusal,
};
use crate::swarm::store::Proposal;
use std::sync::Arc;

/// A request for a vote that was denied or ignored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefusedVote {
    pub voter: HostId,
    pub candidate: HostId,
    /// The term of the request.
    pub term: Term,
    pub reason: VoteRefusal<HostId>,
}

/// An uncommitted entry that a member has given up for its leader's log.
#[derive(Clone, Debug, PartialEq)]
pub struct Overwrite {
    pub member: HostId,
    pub leader: HostId,
    pub entry: Entry<Arc<Proposal>>,
    /// The command that wrote it, if a user's did.
    pub command: Option<Arc<str>>,
}

/// What one member has done.
#[derive(Clone, Debug)]
pub enum RaftStep {
    Campaigned {
        term: Term,
        has_timed_out: bool,
    },
    Voted {
        candidate: HostId,
        term: Term,
    },
    Refused(Arc<RefusedVote>),
    /// A candidate has received a reply that decides nothing yet.
    Counted {
        voter: HostId,
        is_granted: bool,
        votes: usize,
        needed: usize,
    },
    Won {
        term: Term,
        needed: usize,
        members: usize,
    },
    Lost {
        term: Term,
    },
    LostQuorum,
    /// It has become a follower or entered a higher term, because of a message.
    Followed {
        term: Term,
        leader: Option<HostId>,
        was: Role,
    },
    /// `leader` is the member itself if it has created the entries.
    Appended {
        first: Index,
        last: Index,
        leader: HostId,
    },
    /// Its log lacks the entry before those of an append.
    Rejected {
        leader: HostId,
        index: Index,
        term: Term,
    },
    Overwrote(Arc<Overwrite>),
    Restored {
        index: Index,
    },
    /// A leader has found an entry on a majority.
    Committed {
        index: Index,
        holders: usize,
        members: usize,
    },
    LearnedCommit {
        index: Index,
    },
}

impl RaftStep {
    /// Of the steps of one instant, the one with the highest rank is kept.
    fn rank(&self) -> u8 {
        match self {
            Self::LearnedCommit { .. } | Self::Followed { was: Role::Follower, .. } => 0,
            Self::Appended { .. } | Self::Rejected { .. } | Self::Restored { .. } | Self::Counted { .. } => 1,
            Self::Committed { .. } | Self::Followed { was: Role::Candidate, .. } => 2,
            Self::Voted { .. } | Self::Refused(_) => 3,
            Self::Campaigned { .. } | Self::Lost { .. } | Self::LostQuorum | Self::Followed { .. } => 4,
            Self::Won { .. } => 5,
            Self::Overwrote(overwrite) => 6 + u8::from(overwrite.command.is_some()),
        }
    }
}

/// The latest step of any member.
#[derive(Clone, Debug, Default)]
pub struct LatestStep {
    latest: Option<(Time, HostId, RaftStep)>,
    previous: Option<Time>,
}

impl LatestStep {
    pub(crate) fn note(&mut self, now: Time, host: HostId, step: RaftStep) {
        match &self.latest {
            Some((at, _, kept)) if *at == now && kept.rank() >= step.rank() => return,
            Some((at, ..)) if *at != now => self.previous = Some(*at),
            _ => {}
        }
        self.latest = Some((now, host, step));
    }

    pub fn time(&self) -> Option<Time> {
        self.latest.as_ref().map(|(at, ..)| *at)
    }

    /// The step that was taken at this instant, and the member that took it.
    pub fn at(&self, now: Time) -> Option<(HostId, &RaftStep)> {
        self.latest.as_ref().filter(|(at, ..)| *at == now).map(|(_, host, step)| (*host, step))
    }

    /// The time of the last step before this instant.
    pub(crate) fn before(&self, now: Time) -> Option<Time> {
        self.time().filter(|at| *at < now).or(self.previous)
    }
}

/// The state of a member whose changes are steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Observed {
    role: Role,
    term: Term,
    commit: Index,
    last_index: Index,
}

impl Observed {
    #[inline]
    pub(super) fn of(raft: &Raft<Arc<Proposal>, impl Timeouts>) -> Self {
        Self { role: raft.role(), term: raft.term(), commit: raft.commit(), last_index: raft.last_index() }
    }
}

impl Manager {
    /// Why this member has refused its vote to a candidate, if that was the last request that it refused.
    pub(crate) fn refusal(&self, candidate: HostId, term: Term) -> Option<&RefusedVote> {
        self.last_refusal.as_deref().filter(|refused| (refused.candidate, refused.term) == (candidate, term))
    }

    fn host_of(&self, member: MemberId, cx: &Context<'_>) -> Option<HostId> {
        if member == self.member { Some(cx.host) } else { self.peers.get(member).map(|peer| peer.host) }
    }

    /// Passes a message to Raft, and notes the steps that a change of state would not show.
    #[inline]
    pub(super) fn receive_observed(&mut self, message: &Message<Arc<Proposal>>, cx: &mut Context<'_>) {
        let raft = &self.raft;
        // Only a leader of a later term can replace entries.
        let mut at_risk = Vec::new();
        if raft.commit() < raft.last_index() && raft.last_term() < message.term {
            at_risk.extend(raft.log().iter_from(raft.commit() + 1).cloned());
        }
        let replies = raft.votes().len();
        if let Some(decision) = self.raft.receive(message) {
            return self.note_decision(message, decision, cx);
        }
        if !at_risk.is_empty() {
            self.note_overwrites(message.from, at_risk, cx);
        }
        let raft = &self.raft;
        let is_current_append = message.kind == MessageKind::Append && message.term == raft.term();
        if is_current_append && message.index >= raft.commit() && !raft.log().matches(message.index, message.log_term) {
            let Some(leader) = self.host_of(message.from, cx) else { return };
            cx.step(RaftStep::Rejected { leader, index: message.index, term: message.log_term });
        } else if raft.votes().len() > replies {
            let Some(voter) = self.host_of(message.from, cx) else { return };
            let votes = raft.votes().iter().filter(|(_, is_granted)| *is_granted).count();
            cx.step(RaftStep::Counted { voter, is_granted: !message.reject, votes, needed: raft.quorum() });
        }
    }

    #[cold]
    fn note_decision(&mut self, request: &Message<Arc<Proposal>>, decision: VoteDecision, cx: &mut Context<'_>) {
        let Some(candidate) = self.host_of(request.from, cx) else { return };
        let Err(reason) = decision else { return cx.step(RaftStep::Voted { candidate, term: request.term }) };
        let Some(reason) = reason.try_map(|member| self.host_of(member, cx)) else { return };
        let refused = Arc::new(RefusedVote { voter: cx.host, candidate, term: request.term, reason });
        self.last_refusal = Some(refused.clone());
        cx.step(RaftStep::Refused(refused.clone()));
        cx.trace(Trace::VoteRefused(refused));
    }

    #[cold]
    fn note_overwrites(&self, leader: MemberId, earlier: Vec<Entry<Arc<Proposal>>>, cx: &mut Context<'_>) {
        let Some(leader) = self.host_of(leader, cx) else { return };
        for entry in earlier {
            // A snapshot removes an entry from the log whether or not it includes it.
            let is_committed = cx.lineages[self.lineage.0 as usize].term_at(entry.index) == Some(entry.term);
            if !is_committed && !self.raft.log().matches(entry.index, entry.term) {
                cx.trace(Trace::Overwritten(Box::new(Overwrite { member: cx.host, leader, entry, command: None })));
            }
        }
    }

    /// Notes the steps that have changed Raft's state since the last call.
    #[inline]
    pub(super) fn note_changes(&mut self, cx: &mut Context<'_>) {
        let now = Observed::of(&self.raft);
        if now != self.observed {
            let before = std::mem::replace(&mut self.observed, now);
            self.note_change(before, now, cx);
        }
    }

    #[inline(never)]
    fn note_change(&self, before: Observed, now: Observed, cx: &mut Context<'_>) {
        let raft = &self.raft;
        let members = raft.voters().len();
        if (before.role, before.term) != (now.role, now.term) {
            cx.step(self.change_of_role(before, now, cx));
        }
        if now.last_index > before.last_index {
            let (first, last) = (before.last_index + 1, now.last_index);
            if first < raft.log().first_index() {
                return cx.step(RaftStep::Restored { index: raft.log().first_index() - 1 });
            }
            if let Some(leader) = self.host_of(raft.leader(), cx) {
                cx.step(RaftStep::Appended { first, last, leader });
            }
        }
        if now.commit > before.commit && now.role == Role::Leader {
            let holders = raft.progress().filter(|member| member.matched >= now.commit).count();
            cx.step(RaftStep::Committed { index: now.commit, holders, members });
        } else if now.commit > before.commit {
            cx.step(RaftStep::LearnedCommit { index: now.commit });
        }
    }

    fn change_of_role(&self, before: Observed, Observed { role, term, .. }: Observed, cx: &Context<'_>) -> RaftStep {
        let raft = &self.raft;
        let is_unprompted = term == before.term && raft.leader() == NONE;
        match role {
            Role::Candidate => RaftStep::Campaigned { term, has_timed_out: self.timeout_term == Some(term) },
            Role::Leader => RaftStep::Won { term, needed: raft.quorum(), members: raft.voters().len() },
            Role::Follower if is_unprompted && before.role == Role::Leader => RaftStep::LostQuorum,
            Role::Follower if is_unprompted => RaftStep::Lost { term },
            Role::Follower => RaftStep::Followed { term, leader: self.host_of(raft.leader(), cx), was: before.role },
        }
    }
}
