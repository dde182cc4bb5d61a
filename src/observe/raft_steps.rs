//! Says what a Raft member has just done, and by which rule of the protocol.

use super::entries;
use super::events::Description;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::raft::{Index, Role, VoteRefusal};
use crate::swarm::manager::steps::{Overwrite, RaftStep, RefusedVote};
use crate::swarm::world::World;

/// The sentence for the step that was taken at this very instant, if any.
pub(crate) fn current(world: &World) -> Option<Text> {
    let (member, step) = world.env.latest_raft_step.at(world.now())?;
    let name = |host: HostId| world.env.name(host);
    let host = name(member);
    Some(match *step {
        RaftStep::Campaigned { term, has_timed_out: true } => t!(raft_step_timed_out, host, term),
        RaftStep::Campaigned { term, .. } => t!(raft_step_campaigned, host, term),
        RaftStep::Voted { candidate, term } => t!(raft_step_voted, host, candidate = name(candidate), term),
        RaftStep::Refused(ref refused) => with_reason(refusal(world, refused)),
        RaftStep::Counted { voter, is_granted: true, votes, needed } => {
            t!(raft_step_counted, host, voter = name(voter), votes, needed)
        }
        RaftStep::Counted { voter, votes, needed, .. } => {
            t!(raft_step_counted_denial, host, voter = name(voter), votes, needed)
        }
        RaftStep::Won { term, needed, members } => t!(raft_step_won, host, term, needed, members),
        RaftStep::Lost { term } => t!(raft_step_lost, host, term),
        RaftStep::LostQuorum => t!(raft_step_lost_quorum, host),
        RaftStep::Followed { term, was: Role::Leader, .. } => t!(raft_step_deposed, host, term),
        RaftStep::Followed { term, leader: Some(leader), .. } => {
            t!(raft_step_follows, host, leader = name(leader), term)
        }
        RaftStep::Followed { term, .. } => t!(raft_step_higher_term, host, term),
        RaftStep::Appended { first, last, leader } if leader == member => {
            t!(raft_step_proposed, host, entries = span(world, member, first, last))
        }
        RaftStep::Appended { first, last, leader } => {
            t!(raft_step_appended, host, leader = name(leader), entries = span(world, member, first, last))
        }
        RaftStep::Rejected { leader, index, term } => t!(raft_step_rejected, host, leader = name(leader), index, term),
        RaftStep::Overwrote(ref entry) => with_reason(overwrite(world, entry)),
        RaftStep::Restored { index } => t!(raft_step_restored, host, index),
        RaftStep::Committed { index, holders, members } => t!(raft_step_committed, host, index, holders, members),
        RaftStep::LearnedCommit { index } => t!(raft_step_learned_commit, host, index),
    })
}

/// The entry that a member has overwritten at this very instant, if any.
pub(crate) fn current_overwrite(world: &World) -> Option<&Overwrite> {
    match world.env.latest_raft_step.at(world.now())? {
        (_, RaftStep::Overwrote(overwrite)) => Some(overwrite),
        _ => None,
    }
}

pub(crate) fn with_reason(Description { text, reason }: Description) -> Text {
    t!(raft_step_because, text, reason = reason.unwrap_or_default())
}

/// Names one entry of a host's log with its content, or several by their indexes.
fn span(world: &World, host: HostId, first: Index, last: Index) -> Text {
    match entries::log(world.host(host)).and_then(|log| log.entry(last)) {
        _ if first < last => t!(raft_step_entries, first, last),
        Some(entry) => t!(raft_step_entry_with, index = last, content = entries::headline(world, entry)),
        None => t!(raft_step_entry, index = last),
    }
}

pub(crate) fn refusal(world: &World, refused: &RefusedVote) -> Description {
    let name = |host: HostId| world.env.name(host);
    let (host, candidate, term) = (name(refused.voter), name(refused.candidate), refused.term);
    let text = match refused.reason.is_silent() {
        true => t!(event_vote_ignored, host, candidate, term),
        false => t!(event_vote_denied, host, candidate, term),
    };
    let reason = match refused.reason {
        VoteRefusal::StaleTerm(term) => t!(event_vote_stale_term, term),
        VoteRefusal::Lease(leader) if leader == refused.voter => t!(event_vote_leads),
        VoteRefusal::Lease(leader) => t!(event_vote_lease, leader = name(leader)),
        VoteRefusal::AlreadyVoted(chosen) if chosen == refused.voter => t!(event_vote_for_itself),
        VoteRefusal::AlreadyVoted(chosen) => t!(event_vote_spent, chosen = name(chosen)),
        VoteRefusal::KnowsLeader(leader) => t!(event_vote_knows_leader, leader = name(leader)),
        VoteRefusal::OlderLog { candidate: (term, index), voter: (own_term, own_index) } => {
            t!(event_vote_older_log, host, candidate, index, term, own_index, own_term)
        }
    };
    Description { text, reason: Some(reason) }
}

/// The reason for a refusal in two or three words, for the label of a link.
pub(crate) fn refusal_label(refused: &RefusedVote) -> Text {
    match refused.reason {
        VoteRefusal::StaleTerm(_) => t!(raft_label_stale_term),
        VoteRefusal::Lease(_) => t!(raft_label_lease),
        VoteRefusal::AlreadyVoted(_) => t!(raft_label_voted),
        VoteRefusal::KnowsLeader(_) => t!(raft_label_knows_leader),
        VoteRefusal::OlderLog { .. } => t!(raft_label_older_log),
    }
}

pub(crate) fn overwrite(world: &World, overwrite: &Overwrite) -> Description {
    let (host, leader) = (world.env.name(overwrite.member), world.env.name(overwrite.leader));
    let (index, term) = (overwrite.entry.index, overwrite.entry.term);
    let text = match &overwrite.command {
        Some(command) => t!(event_write_overwritten, host, index, term, command),
        None => t!(event_overwritten, host, index, term, content = entries::headline(world, &overwrite.entry)),
    };
    Description { text, reason: Some(t!(event_overwrite_reason, leader)) }
}
