//! Scenario runs: event logs, determinism, sweeps, shrinking and availability checks.

mod aimed_chaos;
mod availability;
pub(crate) mod determinism;
mod false_passes;
mod incremental;
#[cfg(feature = "mutants")]
mod mutants;
mod run_output;
mod shrinking;
mod skipping;
mod sweep;
mod warnings;
