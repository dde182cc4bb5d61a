//! Whether a manager that starts as the only member elects itself at once.
//!
//! SwarmKit campaigns after the first batch of entries that it replays, and Raft ignores that while a membership change is
//! still to be applied. The manager then waits for its election timeout.
//!
//! Source: raft-and-security.md §1.3.

use super::context::Context;
use super::{Input, Manager};
use crate::raft::{Entry, EntryKind};
use crate::swarm::store::{Change, Proposal, ProposalKind};
use std::sync::Arc;

/// The size of a batch of committed entries: SwarmKit's `MaxSizePerMsg`.
const BATCH_BYTES: u64 = 65_535;
/// The uncertainty of the estimated sizes, in percent.
const SIZE_ERROR: u64 = 15;

/// Roughly the bytes that an entry takes in SwarmKit's log.
fn estimated_size(entry: &Entry<Arc<Proposal>>) -> u64 {
    let EntryKind::Normal(proposal) = &entry.kind else { return 50 };
    let ProposalKind::Changes(changes) = &proposal.kind;
    let size = |change: &Change| match change {
        Change::Cluster(_) => 2_500,
        Change::Node(_) => 1_500,
        Change::Service(_) | Change::Task(_) | Change::Network(_) => 420,
        Change::File(file) => 150 + file.spec.data.len() as u64,
        _ => 50,
    };
    changes.iter().map(|(change, _)| size(change)).sum()
}

impl Manager {
    /// Starts an election if this manager is the only member, and the first batch of its log has all membership changes.
    pub(crate) fn campaign_if_alone(&mut self, cx: &mut Context<'_>) {
        if self.peers.iter().next().is_some() || self.raft.voters().len() != 1 {
            return;
        }
        let error = cx.seed.key("raft.log size", &(cx.host, cx.boot)).below(0, 2 * SIZE_ERROR + 1);
        let batch = BATCH_BYTES * (100 - SIZE_ERROR + error) / 100;
        let log = self.raft.log();
        let first = self.raft.snapshot().map_or(0, |snapshot| snapshot.index + 1).max(log.first_index());
        let mut replayed = 0;
        let is_late_change = |entry: &Entry<Arc<Proposal>>| {
            replayed += estimated_size(entry);
            replayed > batch && matches!(entry.kind, EntryKind::ConfChange(_))
        };
        let waits = log.iter_from(first).any(is_late_change);
        if !waits || cx.legacy_recovery {
            self.input(Input::Campaign, cx);
        }
    }
}
