//! The types through which a Rust program runs a scenario.
//!
//! They are plain data here. `lab::scenarios` parses and runs a plan, because that takes real files and a report.

use super::{ExpectationOutcome, Scenario};

/// A parsed and validated scenario, with the files that it names.
#[derive(Clone, Debug)]
pub struct Plan(pub(crate) Scenario);

/// The result of [`Plan::run`].
#[derive(Clone, Debug)]
pub struct Outcome {
    /// The outcome of each `[[expect]]` without `sometimes`, in file order.
    pub judgements: Vec<ExpectationOutcome>,
    /// The mismatches of each `[[output]]`, in file order.
    pub outputs: Vec<Vec<String>>,
    /// The invariant violation or limit that stopped the run early.
    pub broken: Option<String>,
    pub(crate) exit_status: u8,
    pub(crate) report: String,
}

impl Outcome {
    /// Whether `swarmlab run` would exit with status 0. Besides the fields, that depends on the run's warnings.
    pub fn passed(&self) -> bool {
        self.exit_status == 0
    }

    /// What `swarmlab run` prints: the event log, the verdicts and the cause of a failure.
    pub fn report(&self) -> &str {
        &self.report
    }
}
