//! Applies committed entries to the store and the member list, and takes and restores snapshots.
//!
//! Managers that have applied the same log share one state (`store::Lineage`), computed by the first to reach each
//! index.
//!
//! Source: raft-and-security.md §1.3, §1.8, §3.

use super::context::{Audit, Context, Output, Trace};
use super::{Manager, Role, member_of};
use crate::raft::{ConfChange, ConfChangeKind, Entry, EntryKind, Snapshot};
use crate::swarm::invariants;
use crate::swarm::store::{Event as StoreEvent, Proposal, ProposalKind, Staged, State};
use std::sync::Arc;

impl Manager {
    pub(super) fn apply(&mut self, entry: &Entry<Arc<Proposal>>, cx: &mut Context<'_>) {
        let proposal = match &entry.kind {
            EntryKind::Normal(proposal) => proposal.id,
            _ => 0,
        };
        cx.audit(Audit::Entry { lineage: self.lineage, index: entry.index, term: entry.term, proposal });
        if let EntryKind::ConfChange(change) = &entry.kind {
            self.raft.apply_conf_change(change);
            // Restart the CheckQuorum window: the new majority may include members that have long been silent.
            self.leads_since = self.ticks;
            if change.kind != ConfChangeKind::RemoveMember {
                self.meet(&[member_of(change)]);
                self.dial_new_peers(cx);
            } else {
                self.peers.remove(change.member);
                self.removed |= change.member == self.member;
                if change.member == self.raft.leader() && change.member != self.member {
                    // The leader was removed, so campaign without waiting for the election timeout.
                    self.raft.campaign();
                }
            }
        }
        if let EntryKind::Normal(proposal) = &entry.kind {
            cx.emit(Output::Applied(self.state.clone(), proposal.clone()));
        }
        let shared = cx.lineages[self.lineage.0 as usize].state_at(entry.index).cloned();
        let is_leader = self.leader.is_some();
        if let (Some(state), false) = (&shared, is_leader) {
            self.state = state.clone();
            return;
        }
        let (state, events) = self.next_state(entry, cx);
        self.state = match shared {
            Some(state) => state,
            None => {
                let state = Arc::new(state);
                cx.lineages[self.lineage.0 as usize].keep(state.clone());
                state
            }
        };
        if let EntryKind::ConfChange(change) = &entry.kind {
            self.trace_membership_change(change, cx);
            // Skip the bootstrap entries: the initial members are voters before those are applied.
            if entry.term > 1 {
                cx.audit(Audit::MembersChanged);
            }
            if is_leader {
                self.member_changed(change, entry.index, cx);
            }
        }
        if let EntryKind::Normal(proposal) = &entry.kind {
            let (events, state) = (Arc::new(events), self.state.clone());
            let cause = self.leader.as_ref().and_then(|leader| leader.proposal_cause(proposal.id));
            cx.audit(Audit::Changes {
                proposal: proposal.clone(),
                events: events.clone(),
                state,
                leads: is_leader,
                cause,
            });
            if is_leader && !events.is_empty() {
                self.leader_committed(proposal.id, &events, cx);
            }
        }
    }

    /// The store after `entry`, and the events of its changes.
    fn next_state(&mut self, entry: &Entry<Arc<Proposal>>, cx: &mut Context<'_>) -> (State, Vec<StoreEvent>) {
        let changes = match &entry.kind {
            EntryKind::Normal(proposal) => match &proposal.kind {
                ProposalKind::Changes(changes) => changes.as_slice(),
            },
            EntryKind::Empty | EntryKind::ConfChange(_) => &[],
        };
        let is_leader = self.leader.is_some();
        if let Some(staged) = self.staged.take()
            && is_leader
            && staged.is_result_of(&self.state, changes)
        {
            let Staged { mut state, event } = *staged;
            state.index = entry.index;
            cx.report(invariants::check_change(&event, &changes[0].1, &state));
            return (state, vec![event]);
        }
        let mut state = (*self.state).clone();
        state.index = entry.index;
        if let EntryKind::ConfChange(change) = &entry.kind {
            state.apply_member(change.kind, member_of(change));
        }
        let mut events = Vec::with_capacity(changes.len());
        for (change, reason) in changes {
            let event = state.apply(change);
            if is_leader {
                // This check needs the store as it is between two changes.
                cx.report(invariants::check_change(&event, reason, &state));
            }
            events.push(event);
        }
        (state, events)
    }

    /// Traces a membership change. Only the leader does, so that it appears once.
    fn trace_membership_change(&mut self, change: &ConfChange, cx: &mut Context<'_>) {
        if self.raft.role() != Role::Leader {
            return;
        }
        let member = member_of(change);
        let (peer, members) = (member.host, self.state.members.len());
        match change.kind {
            ConfChangeKind::RemoveMember => cx.trace(Trace::MemberRemoved { peer, members }),
            ConfChangeKind::AddMember | ConfChangeKind::UpdateMember => {
                cx.trace(Trace::MemberAdded { peer, members });
            }
        }
    }

    /// Replaces the store with the leader's snapshot, and drops peers that it does not list.
    pub(super) fn restore(&mut self, snapshot: &Snapshot<Arc<Proposal>>, cx: &mut Context<'_>) {
        self.state = snapshot.data.clone();
        let members = self.state.members.clone();
        self.peers.retain(|id| members.iter().any(|member| member.raft == id));
        self.meet(&members);
        self.dial_new_peers(cx);
        cx.trace(Trace::SnapshotRestored { index: snapshot.index });
    }

    /// Takes a snapshot if one is due, and compacts the log except for the entries kept for slow followers.
    pub(super) fn maybe_snapshot(&mut self, cx: &mut Context<'_>) {
        let Some(disk) = &mut cx.storage.raft else { return };
        let interval = self.state.cluster.as_ref().map_or(0, |cluster| cluster.snapshot_interval);
        let last = disk.stored.snapshot.as_ref().map_or(0, |snapshot| snapshot.index);
        let applied = self.raft.applied();
        let due = interval != 0 && applied >= last + interval;
        // Enabling autolock rotates the log's encryption key, which needs a snapshot.
        let keys = cx.storage.credentials.as_mut().map(|credentials| &mut credentials.keys);
        let forced = keys.is_some_and(|keys| keys.wants_snapshot(applied, last));
        // During a pass, the store may be ahead of Raft's applied index.
        if !(due || forced) || self.state.index != applied {
            return;
        }
        self.take_snapshot(applied, cx);
    }

    #[cold]
    fn take_snapshot(&mut self, applied: u64, cx: &mut Context<'_>) {
        let Some(disk) = &mut cx.storage.raft else { return };
        let voters = self.state.members.iter().map(|member| member.raft).collect();
        let Some(snapshot) = self.raft.create_snapshot(applied, voters, self.state.clone()) else { return };
        disk.stored.put_snapshot(snapshot);
        if let Some(credentials) = &mut cx.storage.credentials {
            credentials.keys.snapshot_taken(applied);
        }
        let keep = cx.settings.log_entries_for_slow_followers;
        if applied > keep {
            let through = applied - keep;
            self.raft.compact(through);
            disk.stored.compact(through);
        }
        cx.trace(Trace::SnapshotTaken { index: applied });
    }
}
