//! What a manager does with the heartbeats of Raft and of agents, for deciding whether they can be skipped.

use super::Manager;
use crate::engine::Duration;
use crate::net::HostId;
use crate::raft::Term;
use crate::swarm::ca::Credentials;

/// How a manager serves agents' heartbeats. Steady sessions stay steady while this value is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SessionService {
    Dispatches { term: Term, period: Duration, removed_nodes: u64 },
    Relays { leader: HostId, closed_relays: u64 },
}

impl Manager {
    /// `None` if a heartbeat would be refused or would trigger other work.
    pub(crate) fn session_service(&self, local_host: HostId) -> Option<SessionService> {
        let Some(leader) = &self.leader else {
            let leader = self.remote_leader(local_host)?;
            return Some(SessionService::Relays { leader, closed_relays: self.closed_relays });
        };
        let (period, removed_nodes) = leader.dispatcher.terms();
        (!leader.has_backlog()).then_some(SessionService::Dispatches { term: leader.term, period, removed_nodes })
    }

    /// Whether a pass of the Raft loop has no work apart from what Raft itself asks for.
    pub(crate) fn is_at_rest(&self, credentials: Option<&Credentials>) -> bool {
        let snapshot = self.raft.snapshot().map_or(0, |snapshot| snapshot.index);
        let rotates_key = credentials.is_some_and(|credentials| {
            let mut keys = credentials.keys;
            keys.wants_snapshot(self.raft.applied(), snapshot) || keys != credentials.keys
        });
        let writes = self.leader.as_ref().is_some_and(|leader| {
            leader.turn_since().is_some() || leader.has_backlog() || leader.members.oldest().is_some()
        });
        let is_drained = self.pending_ready.is_none() && self.inbox.is_empty() && self.waiting_joins.is_empty();
        is_drained && !self.removed && !rotates_key && !writes
    }

    /// The host of `member`, if messages are exchanged with it as with any active peer.
    pub(crate) fn active_peer(&self, member: u64) -> Option<HostId> {
        let peer = self.peers.get(member).filter(|peer| peer.active && !self.is_unreachable(peer.host))?;
        let is_connected = peer.connection.is_none_or(|connection| connection.is_established());
        (is_connected && !self.state.removed_members.contains(&member)).then_some(peer.host)
    }
}
