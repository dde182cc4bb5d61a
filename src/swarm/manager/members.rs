//! Raft membership changes on the leader. Members are added and removed one at a time, with health and quorum checks.
//!
//! `roles` decides which nodes should be managers.
//!
//! Source: raft-and-security.md §3.2, §3.3.

use super::context::{Context, Output};
use super::{Input, Manager, member_context};
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::raft::{ConfChange, ConfChangeKind, Index, MemberId};
use crate::swarm::api::{ApiError, Code};
use crate::swarm::component::LeaderTimer;
pub use crate::swarm::controlapi::MembersView;
use crate::swarm::object::{Id, NodeKey};
use crate::swarm::rpc::{Body, MemberGrant};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// Timeout of a prospective member's health check.
const HEALTH_CHECK_TIMEOUT: Duration = Duration::from_secs(5);
/// Timeout of a request to join Raft.
pub(crate) const RAFT_JOIN_TIMEOUT: Duration = Duration::from_secs(25);
/// Timeout of a removal. The role manager then tries again.
const REMOVAL_TIMEOUT: Duration = Duration::from_secs(5);

/// The manager that requested to join Raft.
#[derive(Clone, Copy, Debug)]
struct JoinRequester {
    host: HostId,
    number: u64,
    via: Option<HostId>,
    /// When the request arrived.
    since: Time,
}

impl JoinRequester {
    fn respond(self, result: Result<MemberGrant, ApiError>, cx: &mut Context<'_>) {
        let Self { host, number, via, .. } = self;
        cx.send(via.unwrap_or(host), Body::MemberJoined { number, host, result: Arc::new(result), via });
    }
}

/// A pending membership change.
#[derive(Clone, Copy, Debug)]
enum Change {
    Add { requester: JoinRequester, node: NodeKey },
    Remove { member: MemberId, since: Time },
}

impl Change {
    fn since(self) -> Time {
        match self {
            Self::Add { requester: JoinRequester { since, .. }, .. } | Self::Remove { since, .. } => since,
        }
    }

    /// Whether its caller has stopped waiting. A change that was already proposed may still be committed.
    fn has_expired(self, now: Time) -> bool {
        now - self.since() >= if matches!(self, Self::Add { .. }) { RAFT_JOIN_TIMEOUT } else { REMOVAL_TIMEOUT }
    }
}

/// A request to join Raft at a manager that has no leader to forward it to.
#[derive(Clone, Copy, Debug)]
pub(super) struct WaitingJoin(JoinRequester, (NodeKey, Id));

/// The leader's pending membership changes.
#[derive(Clone, Debug, Default)]
pub(super) struct MembershipChanges {
    /// Join requests waiting for a health check, by check ID.
    checking: BTreeMap<u64, (JoinRequester, NodeKey)>,
    waiting: VecDeque<Change>,
    /// The change that is being committed.
    in_flight: Option<(Change, MemberId)>,
    /// The index of the last change applied. Raft ignores another one until it has advanced past it.
    applied_at: Index,
    checks: u64,
    /// The number of the latest request for which this leader has added each member.
    granted: BTreeMap<MemberId, u64>,
}

impl Manager {
    /// The members and their reachability from this leader.
    pub(super) fn members_view(&self) -> MembersView {
        let active = |member: MemberId| member == self.member || self.peers.get(member).is_some_and(|peer| peer.active);
        let members = self.state.members.iter().map(|m| (m.node, m.raft, active(m.raft))).collect();
        MembersView { members }
    }

    /// Handles a manager's request to join Raft. A follower forwards it to the leader.
    pub(crate) fn on_member_join_request(
        &mut self,
        number: u64,
        host: HostId,
        node: (NodeKey, Id),
        via: Option<HostId>,
        cx: &mut Context<'_>,
    ) {
        self.serve_join(JoinRequester { host, number, via, since: cx.now }, node, cx);
    }

    /// Looks for a leader again, for the requests that have not timed out.
    pub(super) fn retry_waiting_joins(&mut self, cx: &mut Context<'_>) {
        for WaitingJoin(requester, node) in std::mem::take(&mut self.waiting_joins) {
            if cx.now - requester.since < RAFT_JOIN_TIMEOUT {
                self.serve_join(requester, node, cx);
            }
        }
    }

    fn serve_join(&mut self, requester: JoinRequester, node: (NodeKey, Id), cx: &mut Context<'_>) {
        let JoinRequester { host, number, via, since } = requester;
        if !self.leads() {
            return match self.remote_leader(cx.host) {
                _ if via.is_some() => requester.respond(Err(ApiError::lost_leadership(Code::FailedPrecondition)), cx),
                Some(leader) => {
                    let (node, id) = node;
                    cx.send(leader, Body::MemberJoin { number, host, node, id, via: Some(cx.host) });
                }
                None if since == cx.now && self.has_lost_quorum() => requester.respond(Err(ApiError::no_leader()), cx),
                None => self.waiting_joins.push(WaitingJoin(requester, node)),
            };
        }
        let (node, id) = node;
        // Only a node of this cluster can hold the manager certificate that the call requires.
        if self.state.nodes.get(node).is_none_or(|existing| existing.id != id) {
            let text = "Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = Permission denied: remote certificate not part of OUs: [swarm-manager]";
            return requester.respond(Err(ApiError::grpc(Code::PermissionDenied, text)), cx);
        }
        if let Some(existing) = self.state.member_of_node(node).copied()
            && existing.host == host
        {
            let grant = self.member_grant(existing.raft);
            return requester.respond(Ok(grant), cx);
        }
        let Some(leader) = &mut self.leader else { return };
        leader.members.checks += 1;
        // The top bit separates these IDs from those of vote checks.
        let check = leader.members.checks | 1 << 63;
        leader.members.checking.insert(check, (requester, node));
        let term = leader.term;
        cx.send(host, Body::HealthCheck { number: check });
        cx.emit(Output::SetTimer(term, LeaderTimer::MemberCheck(check), cx.monotonic() + HEALTH_CHECK_TIMEOUT));
    }

    /// Handles a prospective member's successful health check.
    pub(super) fn member_healthy(&mut self, number: u64, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        if let Some((requester, node)) = leader.members.checking.remove(&number) {
            leader.members.waiting.push_back(Change::Add { requester, node });
            self.propose_next_member_change(cx);
        }
    }

    /// Handles the timeout of a prospective member's health check.
    pub(super) fn on_member_check_timeout(&mut self, number: u64, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        if let Some((requester, _)) = leader.members.checking.remove(&number) {
            let prefix = "rpc error: code = Unknown desc = could not connect to prospective new cluster member using its advertised address";
            requester.respond(Err(ApiError::deadline_exceeded().wrapped(500, prefix)), cx);
        }
    }

    /// Queues the removal of a member. It is skipped if it would cost the quorum.
    pub(super) fn member_remove(&mut self, member: MemberId, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        let same = |change: &Change| matches!(change, Change::Remove { member: other, .. } if *other == member);
        let running = leader.members.in_flight.as_ref().is_some_and(|(change, _)| same(change));
        if !running && !leader.members.waiting.iter().any(same) {
            leader.members.waiting.push_back(Change::Remove { member, since: cx.now });
            self.propose_next_member_change(cx);
        }
    }

    /// Drops the changes whose callers have timed out, so that a lost change does not block later ones.
    pub(super) fn expire_member_changes(&mut self, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        leader.members.waiting.retain(|change| !change.has_expired(cx.now));
        leader.members.in_flight.take_if(|(change, _)| change.has_expired(cx.now));
    }

    /// Proposes the next queued change, unless one is in flight.
    pub(super) fn propose_next_member_change(&mut self, cx: &mut Context<'_>) {
        while let Some(MembershipChanges { waiting, in_flight: None, applied_at, .. }) =
            self.leader.as_ref().map(|leader| &leader.members)
            && !waiting.is_empty()
            && *applied_at <= self.raft.applied()
        {
            let view = self.members_view();
            let Some(leader) = &mut self.leader else { return };
            let Some(change) = leader.members.waiting.pop_front() else { return };
            let conf = match change {
                Change::Add { requester, node } => {
                    // A node that moved keeps its Raft ID and updates its address.
                    let existing = self.state.member_of_node(node).map(|member| member.raft);
                    let kind =
                        if existing.is_some() { ConfChangeKind::UpdateMember } else { ConfChangeKind::AddMember };
                    let member = existing.unwrap_or_else(|| cx.ids.member(&cx.names[requester.host.index()]));
                    ConfChange { kind, member, context: member_context(node, requester.host) }
                }
                Change::Remove { member, .. } => {
                    let Some(existing) = self.state.members.iter().find(|existing| existing.raft == member) else {
                        continue;
                    };
                    if !view.can_remove(member) {
                        continue;
                    }
                    let context = member_context(existing.node, existing.host);
                    ConfChange { kind: ConfChangeKind::RemoveMember, member, context }
                }
            };
            leader.members.in_flight = Some((change, conf.member));
            return self.input(Input::ProposeMember(conf), cx);
        }
    }

    /// Called on the leader when a membership change has been applied.
    pub(super) fn member_changed(&mut self, conf: &ConfChange, index: Index, cx: &mut Context<'_>) {
        let state = self.state.clone();
        let Some(leader) = &mut self.leader else { return };
        let done = leader.members.in_flight.take_if(|(_, member)| *member == conf.member);
        leader.members.applied_at = index;
        leader.dispatcher.members_changed(&state);
        if let Some((Change::Add { requester, .. }, member)) = done {
            leader.members.granted.insert(member, requester.number);
            let grant = self.member_grant(member);
            requester.respond(Ok(grant), cx);
        }
        self.leader_drain(cx);
    }

    /// Called when Raft rejects the proposed change.
    pub(super) fn member_change_lost(&mut self, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        if let Some((Change::Add { requester, .. }, _)) = leader.members.in_flight.take() {
            requester.respond(Err(ApiError::lost_leadership(Code::FailedPrecondition)), cx);
        }
    }

    /// Whether this leader is adding a member for the request with this number, or has done so. A later leader does not
    /// know the request, and never responds to it.
    pub(crate) fn grants_join(&self, member: MemberId, number: u64) -> bool {
        let Some(leader) = &self.leader else { return false };
        match leader.members.in_flight {
            Some((Change::Add { requester, .. }, _)) if requester.number == number => true,
            _ => leader.members.granted.get(&member) == Some(&number),
        }
    }

    /// When the oldest membership change that this leader has yet to apply was requested.
    pub(crate) fn oldest_member_change(&self) -> Option<Time> {
        self.leader.as_ref()?.members.oldest()
    }

    /// Whether this leader would remove the node's member now, or the node has none.
    pub(crate) fn can_demote(&self, node: NodeKey) -> bool {
        let view = self.members_view();
        view.of_node(node).is_none_or(|member| view.can_remove(member))
    }

    fn member_grant(&self, member: MemberId) -> MemberGrant {
        MemberGrant { member, members: self.state.members.to_vec(), lineage: self.lineage }
    }
}

impl MembershipChanges {
    /// When the oldest change that is queued or in flight was requested.
    pub(super) fn oldest(&self) -> Option<Time> {
        self.in_flight.iter().map(|(change, _)| change).chain(&self.waiting).map(|change| change.since()).min()
    }

    /// Fails all pending join requests when leadership is lost.
    pub(super) fn stop(self, cx: &mut Context<'_>) {
        let checking = self.checking.into_values().map(|(requester, _)| requester);
        let changes = self.in_flight.map(|(change, _)| change).into_iter().chain(self.waiting);
        let waiting = changes.filter_map(|change| match change {
            Change::Add { requester, .. } => Some(requester),
            Change::Remove { .. } => None,
        });
        for requester in checking.chain(waiting) {
            requester.respond(Err(ApiError::lost_leadership(Code::FailedPrecondition)), cx);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The table in raft-and-security.md §3.3: (members, down, member to remove, allowed).
    #[test]
    fn a_member_can_be_removed_only_if_quorum_remains() {
        let table = [
            (1u32, vec![], 0u32, false),
            (2, vec![], 1, true),
            (3, vec![], 0, true),
            (3, vec![2], 2, true),
            (3, vec![2], 1, false),
            (4, vec![3], 1, true),
            (5, vec![3, 4], 4, true),
            (5, vec![3, 4], 1, false),
            (3, vec![1, 2], 1, false),
            (2, vec![1], 1, true),
        ];
        for (count, down, out, allowed) in table {
            let members = (0..count).map(|n| (NodeKey(n), u64::from(n) + 1, !down.contains(&n))).collect();
            let view = MembersView { members };
            assert_eq!(view.can_remove(u64::from(out) + 1), allowed, "{count} members, down {down:?}, out {out}");
        }
    }
}
