//! Reports of runs and sweeps: text, JSON, JUnit and HTML.
//!
//! Output of simulated programs is always escaped before it reaches the terminal.

mod cause;
mod checks;
pub mod ci;
mod columns;
pub mod compare;
mod hints;
mod html;
mod json;
mod notes;
mod progress;
mod restarts;
mod run;
mod story;
mod summary;
pub mod sweep;
mod synopsis;
pub(crate) mod tables;
mod text;
mod trace;
mod warnings;

use crate::engine::Time;
use crate::scenario::run::Run;
use crate::scenario::{ExpectationOutcome, Measured, Scenario};

pub use html::html;
pub use run::RunReport;
pub use story::story;
pub use summary::{Summary, shell_word};
pub use text::escaped;
pub use trace::trace_lines;

/// The results of one run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// The scenario's name.
    pub scenario: String,
    /// The scenario's description.
    pub about: String,
    /// The seed of this run.
    pub seed: u64,
    /// The event log.
    pub story: Vec<LogEntry>,
    /// The results of the expectations.
    pub expectations: Vec<ExpectationResult>,
    /// The results of the output checks.
    pub outputs: Vec<OutputResult>,
    /// The results of the measures.
    pub measures: Vec<MeasureResult>,
    /// The invariant violation or exceeded limit that ended the run early.
    pub violations: Vec<LogEntry>,
    /// The cause of the early end.
    pub blame: AbortCause,
    /// The fingerprint, in hex.
    pub fingerprint: String,
    /// How many events were handled.
    pub events: u64,
    /// When the run ended.
    pub ended_at: Time,
}

/// Why a run ended early.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AbortCause {
    /// A simulator bug: no fault or command may violate an invariant.
    #[default]
    Model,
    /// A disk was restored from a backup, which voids the guarantees for that host.
    Restore,
    /// A limit was exceeded.
    Limit,
}

impl AbortCause {
    fn of(run: &Run) -> Self {
        match run.session.world().violation() {
            Some(violation) if violation.restored.is_some() => Self::Restore,
            None if run.broken.is_some() => Self::Limit,
            _ => Self::Model,
        }
    }

    /// The heading of the violations in the text report.
    pub fn heading(self) -> &'static str {
        match self {
            Self::Model => "Invariant violated (this is a bug in swarmlab; please report it):",
            Self::Restore => {
                "Invariant violated after a restore (not a simulator bug: a manager restored from a backup can lose \
                 votes and log entries that it had acknowledged):"
            }
            Self::Limit => "Limit reached:",
        }
    }
}

/// An entry of the event log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogEntry {
    /// The time of the event.
    pub at: Time,
    /// The description: one sentence, or several lines of output.
    pub text: String,
    /// The cause, if it is notable.
    pub cause: Option<String>,
}

/// The result of an expectation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpectationResult {
    /// The expectation's name.
    pub name: String,
    /// The verdict.
    pub judgement: ExpectationOutcome,
}

/// A step whose output was checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutputResult {
    /// The step's name or number.
    pub step: String,
    /// The mismatches. Empty if the output is as expected.
    pub faults: Vec<String>,
}

/// The result of a duration measure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MeasureResult {
    /// The measure's name.
    pub name: String,
    /// The measured duration, if the end was reached.
    pub measured: Measured,
}

/// The overall result of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// All checks passed.
    Held,
    /// No check failed, but at least one was inconclusive.
    Unknown,
    /// At least one check failed.
    Failed,
}

impl Report {
    /// The report of a run.
    pub fn of(scenario: &Scenario, run: &Run) -> Self {
        Self::with_log(scenario, run, story(run))
    }

    fn with_log(scenario: &Scenario, run: &Run, story: Vec<LogEntry>) -> Self {
        let world = run.session.world();
        let violation = |text: &String| LogEntry { at: world.now(), text: text.clone(), cause: None };
        Self {
            scenario: scenario.name.clone(),
            about: scenario.about.clone(),
            seed: run.seed,
            story,
            expectations: scenario
                .expectations
                .iter()
                .zip(&run.judgements)
                .map(|(expectation, judgement)| ExpectationResult {
                    name: expectation.name.clone(),
                    judgement: judgement.clone(),
                })
                .collect(),
            outputs: scenario
                .outputs
                .iter()
                .zip(&run.outputs)
                .map(|(check, faults)| OutputResult { step: check.step.shown.clone(), faults: faults.clone() })
                .collect(),
            measures: scenario
                .measures
                .iter()
                .zip(&run.measured)
                .map(|(measure, measured)| MeasureResult { name: measure.name.clone(), measured: *measured })
                .collect(),
            violations: run.broken.iter().map(violation).collect(),
            blame: AbortCause::of(run),
            fingerprint: world.env.kernel.fingerprint().to_string(),
            events: world.env.kernel.handled(),
            ended_at: world.now(),
        }
    }

    /// The overall result, which is the worst result of any check.
    pub fn outcome(&self) -> Outcome {
        let expectations = self.expectations.iter().map(|expectation| match expectation.judgement {
            ExpectationOutcome::Held => Outcome::Held,
            ExpectationOutcome::Failed { .. } => Outcome::Failed,
            ExpectationOutcome::Unknown { .. } => Outcome::Unknown,
        });
        let failed = |failed: bool| if failed { Outcome::Failed } else { Outcome::Held };
        let outputs = self.outputs.iter().map(|output| failed(!output.faults.is_empty()));
        expectations.chain(outputs).chain([failed(!self.violations.is_empty())]).max().unwrap_or(Outcome::Held)
    }

    /// The text report. Its last line is the fingerprint.
    #[cfg(feature = "internals")]
    pub fn to_text(&self) -> String {
        text::text(self, None, None, "")
    }

    /// Like [`Self::to_text`], with ANSI colours. `run` is the run that this report was made from.
    #[cfg(feature = "internals")]
    pub fn to_coloured_text(&self, run: &Run) -> String {
        text::text(self, Some(&story::tones(run)), None, "")
    }

    /// The JSON report: one object with keys in a fixed order.
    #[cfg(test)]
    pub fn to_json(&self) -> String {
        format!("{:#}\n", json::json(self))
    }
}

#[cfg(test)]
mod tests;
