//! Whether a manager that starts as the only member elects itself at once.
//!
//! SwarmKit replays its log in batches, and campaigns once, after the batch that adds this member. Raft ignores that while
//! a membership change is still to be applied. The manager then waits for its election timeout.
//!
//! Source: raft-and-security.md §1.3.

use super::context::Context;
use super::{Input, Manager};
use crate::raft::{Entry, EntryKind};
use crate::swarm::store::{Change, ChangeReason, Proposal, ProposalKind};
use std::sync::Arc;

/// The size of a batch of committed entries: SwarmKit's `MaxSizePerMsg`.
const BATCH_BYTES: u64 = 65_535;
/// The uncertainty of the estimated sizes, in percent.
const SIZE_ERROR: u64 = 10;

/// Roughly the bytes that an entry takes in SwarmKit's log.
fn estimated_size(entry: &Entry<Arc<Proposal>>) -> u64 {
    let EntryKind::Normal(proposal) = &entry.kind else { return 50 };
    let ProposalKind::Changes(changes) = &proposal.kind;
    let size = |change: &(Change, ChangeReason)| match change {
        (Change::Cluster(_), _) => 1_600,
        (Change::Node(_), ChangeReason::Setup) => 1_400,
        // Renewing the certificate for the new role takes SwarmKit several more writes.
        (Change::Node(_), ChangeReason::Role) => 8_600,
        (Change::Node(_), _) => 2_470,
        (Change::Service(_) | Change::Task(_) | Change::Network(_), _) => 260,
        (Change::File(file), _) => 150 + file.spec.data.len() as u64,
        _ => 50,
    };
    changes.iter().map(size).sum()
}

impl Manager {
    /// Starts an election if this manager is the only member, and no membership change follows the batch that adds it.
    pub(crate) fn campaign_if_alone(&mut self, cx: &mut Context<'_>) {
        if self.peers.iter().next().is_some() || self.raft.voters().len() != 1 {
            return;
        }
        let error = cx.seed.key("raft.log size", &(cx.host, cx.boot)).below(0, 2 * SIZE_ERROR + 1);
        let batch = BATCH_BYTES * (100 - SIZE_ERROR + error) / 100;
        let log = self.raft.log();
        let first = self.raft.snapshot().map_or(0, |snapshot| snapshot.index + 1).max(log.first_index());
        let (mut replayed, mut is_member, mut has_campaigned) = (0, self.raft.snapshot().is_some(), false);
        let waits = log.iter_from(first).any(|entry| {
            let size = estimated_size(entry);
            if replayed > 0 && replayed + size > batch {
                (replayed, has_campaigned) = (0, is_member);
            }
            replayed += size;
            let EntryKind::ConfChange(change) = &entry.kind else { return false };
            is_member |= change.member == self.member;
            has_campaigned
        });
        if !waits || !cx.rules.restart_delays_campaign {
            self.input(Input::Campaign, cx);
        }
    }
}
