//! The orchestrators reconcile the tasks of each service with its spec.
//!
//! [`Orchestrators`] runs three loops. After each commit, the replicated orchestrator (`replicated`) restarts tasks
//! that terminated or lost their node (`restart`) and reconciles changed services: it fills empty slots, removes
//! surplus ones, and passes the rest to the rolling update (`updaters`, `update`, `update_worker`). The global
//! orchestrator (`global`) does the same with one task per node, and `jobs` runs services to completion. A new leader
//! starts with `taskinit`. The constraint enforcer (`constraintenforcer`) rejects tasks that no longer fit their node,
//! and [`Reaper`] (`taskreaper`) deletes old tasks.
//!
//! Two components replace tasks: the restart supervisor when a task terminates, and the updater when its spec is
//! outdated. Both use the same delayed start to move the replacement from READY to RUNNING.
//!
//! Placement belongs to the scheduler, and task execution to the agent.
//!
//! Source: control-plane.md §2.5, §4-§6.

mod constraintenforcer;
mod dirty;
mod global;
mod job_progress;
mod jobs;
mod loops;
mod plan;
mod replacement;
mod replicated;
mod restart;
mod slot;
mod task;
mod taskinit;
mod taskreaper;
mod update;
mod update_worker;
mod updaters;

#[cfg(test)]
mod tests;

pub(crate) use dirty::DirtyTest;
pub use loops::Orchestrators;
pub use restart::DelayedStartStatus;
pub use taskreaper::Reaper;
pub use update::UpdatePause;
pub(crate) use updaters::{RaceSeeds, WORST_CASE_LABEL};

/// Maximum number of changes per transaction. SwarmKit splits larger batches, and other writers can run in between.
pub(crate) const MAX_CHANGES: usize = 200;

/// Injected bugs for mutation testing.
#[cfg(any(test, feature = "mutants"))]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutant {
    /// The reaper never deletes a task.
    ReaperForgets,
    /// Task failures never pause or roll back an update.
    UpdaterIgnoresFailures,
    /// When a node becomes ready, a task on the most loaded node is restarted so that it can move.
    Rebalances,
}
