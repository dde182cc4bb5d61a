//! Reconstructs the members of the Raft cluster at a position in the trace, which names only their hosts.

use crate::net::HostId;
use crate::observe::why::base::history::History;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeSet;

/// A Raft member in the past.
#[derive(Clone, Copy, Debug)]
pub(in crate::observe::why::chain) struct PastMember {
    pub(in crate::observe::why::chain) host: HostId,
    /// The record of its host leaving the swarm without being demoted. The member stays, and never responds again.
    pub(in crate::observe::why::chain) left: Option<usize>,
}

impl History<'_> {
    /// The members before record `at`, oldest first.
    pub(in crate::observe::why::chain) fn members_at(&self, at: usize) -> Vec<PastMember> {
        let mut members: Vec<PastMember> = Vec::new();
        let newest = |members: &[PastMember], host: HostId| members.iter().rposition(|member| member.host == host);
        let activate = |members: &mut Vec<PastMember>, host: HostId| match newest(members, host) {
            Some(index) => members[index].left = None,
            None => members.push(PastMember { host, left: None }),
        };
        for &position in self.memberships().iter().take_while(|position| **position < at) {
            match *self.event_at(position) {
                TraceEvent::Reachable { host, peer, .. } => {
                    [host, peer].into_iter().for_each(|host| activate(&mut members, host))
                }
                // A host that has left may later lead a new swarm.
                TraceEvent::Leads { host, .. } if members.len() == 1 || newest(&members, host).is_none() => {
                    activate(&mut members, host);
                }
                TraceEvent::MemberAdded { peer, members: total, .. } => match newest(&members, peer) {
                    Some(old) if members[old].left.is_some() && total > members.len() => {
                        members.push(PastMember { host: peer, left: None });
                    }
                    _ => activate(&mut members, peer),
                },
                TraceEvent::NewCluster { host } => members = vec![PastMember { host, left: None }],
                TraceEvent::Left { host } => {
                    if let Some(index) = newest(&members, host) {
                        members[index].left.get_or_insert(position);
                    }
                }
                TraceEvent::MemberRemoved { peer, .. } => {
                    if let Some(index) = self.removed_member(&members, peer) {
                        members.remove(index);
                    }
                }
                _ => {}
            }
        }
        members
    }

    /// Which member of a host was removed: the oldest, unless the cluster still has all of the host's stale members.
    fn removed_member(&self, members: &[PastMember], host: HostId) -> Option<usize> {
        let stale_then = members.iter().filter(|member| member.host == host && member.left.is_some()).count();
        let stale_now =
            || self.world.raft_members().iter().filter(|member| member.host.id == host && member.is_stale()).count();
        let mut of_host = (0..members.len()).filter(|index| members[*index].host == host);
        if stale_then > 0 && stale_now() < stale_then { of_host.next() } else { of_host.next_back() }
    }

    /// The hosts of [`Self::members_at`]. Do not count them: a host may have several members.
    pub(in crate::observe::why::chain) fn managers_at(&self, at: usize) -> BTreeSet<HostId> {
        self.members_at(at).iter().map(|member| member.host).collect()
    }

    /// The members before record `at`, except for the newest one on `host`.
    pub(in crate::observe::why::chain) fn peers_at(&self, at: usize, host: HostId) -> Vec<PastMember> {
        let mut members = self.members_at(at);
        if let Some(index) = members.iter().rposition(|member| member.host == host) {
            members.remove(index);
        }
        members
    }
}
