//! The managers of a diagram: the quorum, election timers, and the heartbeats and votes between them.
//!
//! A message is in flight for about a millisecond, so a link shows what its ends last exchanged instead.

use super::swarms::SwarmView;
use super::{Inventory, Name};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::assessment::Assessment;
use crate::observe::raft_steps;
use crate::raft::{NONE, Role};
use crate::swarm::manager::steps::RefusedVote;
use crate::swarm::world::Host;
use crate::swarm::world::quorum::RaftMember;
use serde::Serialize;

/// How long the links keep showing the votes after an election, which itself takes only milliseconds.
pub(crate) const VOTES_SHOWN: Duration = Duration::from_secs(3);

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct QuorumStatus {
    reachable: usize,
    total: usize,
    needed: usize,
    text: String,
}

/// A running Raft member.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct RaftState {
    role: RaftRole,
    term: u64,
    /// The ticks that have passed on the election timer, and its timeout. `None` for a leader.
    timer: Option<(u32, u32)>,
    /// The votes that a candidate has.
    votes: usize,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum RaftRole {
    Leader,
    Candidate,
    Follower,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct RaftLink {
    /// The leader or candidate, unless the link is idle.
    from: Name,
    to: Name,
    message: Message,
    /// Why the vote was not given, in a few words.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, ts(optional))]
    refusal: Option<String>,
}

#[derive(Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum Message {
    Idle,
    Heartbeat,
    VoteRequested,
    VoteGranted,
    /// The request was denied or ignored.
    VoteDenied,
    /// The message does not arrive, or its answer does not.
    Lost,
}

fn role(member: RaftMember<'_>) -> Option<Role> {
    member.manager().filter(|_| member.is_up()).map(|manager| manager.raft.role())
}

fn refusal<'a>(candidate: RaftMember<'_>, voter: RaftMember<'a>) -> Option<&'a RefusedVote> {
    voter.manager()?.refusal(candidate.host.id, candidate.manager()?.raft.term())
}

impl Inventory<'_> {
    pub(super) fn quorum(&self, assessment: &Assessment) -> Option<QuorumStatus> {
        let quorum = assessment.quorum;
        let (reachable, total, needed) = (quorum.reachable, quorum.total, quorum.needed());
        let text = match quorum.is_lost() {
            true => t!(ui_quorum_lost, reachable, total, needed),
            false => t!(ui_quorum, reachable, total, needed),
        };
        (total > 0).then(|| QuorumStatus { reachable, total, needed, text: self.render(&text) })
    }

    pub(super) fn raft_state(&self, host: &Host) -> Option<RaftState> {
        let raft = &host.manager.as_ref()?.raft;
        let role = match raft.role() {
            Role::Leader => RaftRole::Leader,
            Role::Candidate => RaftRole::Candidate,
            _ => RaftRole::Follower,
        };
        let timer = (raft.role() != Role::Leader).then(|| (raft.election_elapsed(), raft.randomized_timeout()));
        let votes = raft.votes().iter().filter(|(_, granted)| *granted).count();
        Some(RaftState { role, term: raft.term(), timer, votes })
    }

    /// The links from each leader and candidate to its peers, and idle links between the other neighbours.
    pub(super) fn raft_links(&self, swarm: &SwarmView<'_>) -> Vec<RaftLink> {
        let members: Vec<_> = swarm.members.iter().copied().filter(|member| member.has_log()).collect();
        let rank = |member: RaftMember<'_>| match role(member)? {
            Role::Leader => Some((true, member.manager()?.raft.term())),
            Role::Candidate => Some((false, member.manager()?.raft.term())),
            _ => None,
        };
        // Each side of a partition shows one sender, so that rival candidates do not hide its leader.
        let side = |member: RaftMember<'_>| self.topology.side_of(member.host.id);
        let is_sender = |member: RaftMember<'_>| {
            let rivals = members.iter().copied().filter(|other| side(*other) == side(member));
            rank(member).is_some() && rivals.max_by_key(|other| rank(*other)).is_some_and(|best| best.id == member.id)
        };
        let mut links = Vec::new();
        for (first, &a) in members.iter().enumerate() {
            for (distance, &b) in members[first + 1..].iter().enumerate() {
                let (from, to) = if is_sender(b) && (!is_sender(a) || rank(b) > rank(a)) { (b, a) } else { (a, b) };
                let message = if is_sender(from) { self.message(from, to) } else { Message::Idle };
                let is_near = distance == 0 || members.len() <= 3;
                if message != Message::Idle || (is_near && side(a) == side(b)) {
                    let refused = refusal(from, to).filter(|_| message == Message::VoteDenied);
                    let refusal = refused.map(|refused| self.render(&raft_steps::refusal_label(refused)));
                    links.push(RaftLink { from: from.host.name.clone(), to: to.host.name.clone(), message, refusal });
                }
            }
        }
        links
    }

    fn message(&self, from: RaftMember<'_>, to: RaftMember<'_>) -> Message {
        let is_reachable = to.is_up() && self.world.raft_connected(from.host.id, to.host.id);
        let Some((sender, peer)) = from.manager().zip(to.manager()).filter(|_| is_reachable) else {
            return Message::Lost;
        };
        let (sender, peer) = (&sender.raft, &peer.raft);
        if (peer.term(), peer.vote(), peer.leader()) == (sender.term(), from.id, NONE) {
            return Message::VoteGranted;
        }
        if sender.role() == Role::Candidate {
            return match sender.votes().iter().find(|(voter, _)| *voter == to.id) {
                Some((_, true)) => Message::VoteGranted,
                Some((_, false)) => Message::VoteDenied,
                None if refusal(from, to).is_some() => Message::VoteDenied,
                None => Message::VoteRequested,
            };
        }
        let just_won = |(host, at)| host == from.host.id && self.world.now() - at < VOTES_SHOWN;
        if self.options.election.is_some_and(just_won) && (peer.term(), peer.vote()) == (sender.term(), from.id) {
            Message::VoteGranted
        } else if peer.leader() == from.id {
            Message::Heartbeat
        } else {
            Message::Idle
        }
    }
}
