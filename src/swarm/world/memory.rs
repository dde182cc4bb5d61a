//! Estimates the memory that a copy of a world keeps alive, for the budget of time travel. It never affects a run.
//!
//! A copy shares almost everything with its original at first. It comes to own what the original then changes or drops.
//! The sizes below are rounded up from heap profiles of restart loops and of large updates.

use super::record::TraceEvent;
use super::{Host, World};
use crate::engine::Trace;
use crate::raft::{EntryKind, Index};
use crate::swarm::store::ProposalKind;
use std::sync::Arc;

/// A host without its tasks.
const HOST_BYTES: usize = 4 << 10;
/// The engine's events on a host that keeps changing.
const BUSY_HOST_BYTES: usize = 24 << 10;
/// A task's container, its agent's state and its entries in the leader's loops.
const TASK_BYTES: usize = 1536;
/// An entry in one manager's Raft log, in memory and on disk.
const LOG_ENTRY_BYTES: usize = 192;
/// One change in such an entry, with the version of the object that it stores. The managers share it.
const CHANGE_BYTES: usize = 768;

impl World {
    /// What a copy owns once the run has changed all hosts and requests.
    pub(crate) fn clone_bytes(&self) -> usize {
        let containers: usize = self.hosts.iter().map(|host| host.engine.containers.len()).sum();
        let tasks = self.manager_hosts().filter_map(|host| Some(host.manager.as_ref()?.state.tasks.len()));
        let hosts = HOST_BYTES * self.hosts.len() + TASK_BYTES * tasks.fold(containers, usize::max);
        let queues = self.env.kernel.weight() + self.env.net.weight() + self.env.requests.weight();
        hosts + queues + Trace::<TraceEvent>::CHUNK_BYTES
    }

    /// The history that this world still has, and that a `later` state of the same run has dropped.
    pub(crate) fn bytes_dropped_by(&self, later: &Self) -> usize {
        let busy_hosts = self.hosts.iter().zip(later.hosts.iter()).filter(|(own, later)| !Arc::ptr_eq(own, later));
        let first_kept = |host: &Host| later.host(host.id).disk.raft.as_ref().map(|disk| disk.stored.log.first_index());
        self.env.trace.bytes_dropped_by(&later.env.trace)
            + self.log_bytes(|host| first_kept(host).unwrap_or(Index::MAX))
            + BUSY_HOST_BYTES * busy_hosts.count()
    }

    /// The most that it keeps alive, which it does if no other world shares its history.
    pub(crate) fn total_bytes(&self) -> usize {
        self.clone_bytes() + self.env.trace.window_bytes() + self.env.trace.old_bytes() + self.log_bytes(|_| Index::MAX)
    }

    /// The size of the entries in each manager's Raft log before the index that `end` gives for it.
    fn log_bytes(&self, end: impl Fn(&Host) -> Index) -> usize {
        let mut entries = 0;
        let mut most_changes = 0;
        for host in self.manager_hosts() {
            let Some(disk) = &host.disk.raft else { continue };
            let end = end(host);
            let mut changes = 0;
            for entry in disk.stored.log.iter_from(0).take_while(|entry| entry.index < end) {
                entries += 1;
                if let EntryKind::Normal(proposal) = &entry.kind {
                    let ProposalKind::Changes(own) = &proposal.kind;
                    changes += own.len();
                }
            }
            most_changes = most_changes.max(changes);
        }
        entries * LOG_ENTRY_BYTES + most_changes * CHANGE_BYTES
    }
}
