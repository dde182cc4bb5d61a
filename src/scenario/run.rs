//! Runs a scenario: executes its steps at their times and evaluates its expectations at every instant.

mod arrivals;
mod audit;
mod checks;
pub(crate) mod control;
pub(crate) mod doubts;
pub(crate) mod evidence;
mod execution;
pub(crate) mod exposure;
pub(crate) mod faults;
mod harm;
pub(crate) mod ledger;
pub(crate) mod margins;
pub(crate) mod notes;
mod rehearsal;
pub(crate) mod releases;
pub(crate) mod results;
mod retry;
mod runner;
pub(crate) mod start;
mod transcript;
pub(crate) mod verdicts;

pub(crate) use execution::Execution;
pub(super) use rehearsal::{PlannedFaults, rehearse_faults};
pub(crate) use results::{Observations, Printed, Run};
pub(crate) use start::RunOptions;

/// Options for [`Plan::run`](super::Plan::run).
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Overrides the scenario's seed.
    pub seed: Option<u64>,
}

#[cfg(test)]
mod tests;
