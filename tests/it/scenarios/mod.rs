//! Scenario runs: event logs, determinism, sweeps, shrinking and availability checks.

mod aimed_chaos;
mod availability;
mod check_table;
pub(crate) mod determinism;
mod effects;
mod equivalence;
mod false_passes;
mod fast_paths;
mod fault_roles;
mod gates;
mod incremental;
mod last_screen;
mod missed_releases;
#[cfg(feature = "mutants")]
mod mutants;
mod plan;
mod properties;
mod run_output;
mod settled_chaos;
mod shrinking;
mod skipping;
mod spoilt;
mod sweep;
mod unproven;
mod warnings;
mod what_happened;
mod wording;
