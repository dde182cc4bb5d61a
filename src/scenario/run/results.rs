//! What a finished run has found.

use super::{control, exposure, margins, notes, releases, retry, verdicts};
use crate::engine::Time;
use crate::scenario::{ExpectationOutcome, Measured, Warning, chaos};
use crate::session::{Chunk, Session, StepCommands};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A finished run.
#[derive(Clone, Debug)]
pub struct Run {
    /// The seed that was used.
    pub seed: u64,
    /// The final session.
    pub session: Session,
    /// The output of the steps, in the order in which it was printed.
    pub printed: Vec<Printed>,
    /// The time and text of each repeated step whose output was the same as on its previous run.
    pub quiet: Vec<(Time, Arc<str>)>,
    /// The outcome of each expectation, in file order.
    pub judgements: Vec<ExpectationOutcome>,
    /// The result of each of [`crate::scenario::Scenario::measures`].
    pub measured: Vec<Measured>,
    /// The mismatches of each output check, in file order.
    pub outputs: Vec<Vec<String>>,
    /// The invariant violation or limit that stopped the run early.
    pub broken: Option<String>,
    /// The faults that `[chaos]` generated.
    #[cfg_attr(not(feature = "internals"), expect(dead_code, reason = "only tests read it"))]
    pub faults: Vec<chaos::Injection>,
    /// The remaining results.
    pub observations: Observations,
    /// The time of the first fault, or else of the first update.
    pub(super) first_fault: Option<Time>,
    /// There was a fault, and nothing could have changed a service's desired replicas.
    pub(super) services_stayed_defined: bool,
    /// When each expectation with `eventually` first held.
    pub(super) held_at: Vec<Option<Time>>,
    /// The steps that ran again because a random fault had interrupted them.
    pub(crate) retries: Vec<retry::Retry>,
    pub(crate) missed_releases: Vec<releases::MissedRelease>,
    /// `None` unless the run [recorded them](super::Execution::with_verdicts).
    pub(crate) verdicts: Option<verdicts::VerdictLog>,
    /// The commands that the steps ran.
    pub(crate) commands: StepCommands,
}

/// Results of one run that a sweep aggregates.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Observations {
    /// The result of each of [`crate::scenario::Scenario::values`] to 12 significant digits, unless it is unknown.
    pub values: Vec<Option<f64>>,
    /// Whether each of [`crate::scenario::Scenario::sometimes`] was reached.
    pub reached: Vec<bool>,
    /// How close the checks came to failing. `None` in stored results that predate margins.
    pub(crate) margins: Option<margins::Margins>,
    /// `None` unless this is the run that strict mode repeats as the negative control.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) control: Option<control::Control>,
    /// How often each configured kind of fault fired. A fault whose command failed, such as a crash on a host without
    /// tasks, is not counted.
    pub faults: BTreeMap<String, u64>,
    /// With aimed chaos, how many of those faults followed each kind of moment.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) moments: BTreeMap<String, u64>,
    /// The assumptions and unmodelled behaviour that the run relied on.
    #[serde(default)]
    pub assumptions: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) notes: Vec<notes::Note>,
    /// What the checks have met. Stored results of earlier releases have none, and so no untested check.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) exposures: Vec<exposure::Exposure>,
    /// Warnings about parts of the scenario that had no effect. `None` in stored results that predate warnings.
    #[serde(default)]
    pub(crate) warnings: Option<Vec<Warning>>,
}

/// A chunk of a step's output.
#[derive(Clone, Debug)]
pub struct Printed {
    /// When it was printed.
    pub at: Time,
    /// The step's zero-based index. Chaos steps follow the file's.
    pub step: usize,
    /// The output.
    pub chunk: Chunk,
    /// Whether this run of a repeating step printed the same as its previous run.
    pub again: bool,
}
