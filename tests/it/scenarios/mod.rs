//! Scenario runs: event logs, determinism, sweeps, shrinking and availability checks.

mod availability;
pub(crate) mod determinism;
mod incremental;
mod mutants;
mod run_output;
mod shrinking;
mod skipping;
mod sweep;
mod warnings;
