//! The result that a sweep retains for one seed, and its encoding in shard files and resume journals.

use super::{Ending, Fault};
use crate::engine::{Duration, Time};
use crate::scenario::run::{Run, RunOptions};
use crate::scenario::{ExpectationOutcome, Measured, Observations, Scenario};
use crate::session::Usage;
use serde::Deserialize;
use serde_json::{Value, json};

/// The names of the checks of every run: expectations, then output checks, then one for the model's invariants.
pub(crate) fn check_names(scenario: &Scenario) -> Vec<String> {
    let expectations = scenario.expectations.iter().map(|expectation| expectation.name.clone());
    let outputs = scenario.outputs.iter().map(|check| format!("output of step {}", check.step.shown));
    expectations.chain(outputs).chain(["model invariants and limits".to_owned()]).collect()
}

/// The end of an expectation's window, or the time of a checked step's last output.
fn check_time(scenario: &Scenario, run: &Run, check: usize) -> Option<Time> {
    if let Some(expectation) = scenario.expectations.get(check) {
        return Some(Time::ZERO + expectation.when.span().1);
    }
    let step = scenario.outputs.get(check - scenario.expectations.len())?.step.index;
    let printed = run.printed.iter().rfind(|printed| printed.step == step);
    Some(printed.map_or(Time::ZERO + scenario.steps.get(step)?.at, |printed| printed.at))
}

/// A check that did not pass.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Finding {
    /// Index into [`check_names`].
    pub(crate) check: usize,
    /// False if the check was inconclusive.
    pub(crate) failed: bool,
    /// The time at which to open the UI. Unlike `detail.at`, it is also set for output checks and inconclusive checks.
    pub(crate) inspect_at: Option<Time>,
    pub(crate) detail: Fault,
    /// The output of `why` for the objects in the condition. Empty unless a report shows this finding.
    pub(crate) why: String,
    /// The cause that `why` states, if it has found one for an expectation.
    pub(crate) cause: String,
    /// The moment that `why` describes.
    pub(crate) why_at: Option<Time>,
    /// The faults before it, with their times. Empty unless a report shows this finding.
    pub(crate) faults: String,
    /// For a warning that strict mode has made a failure: its line. `check` is then out of range.
    pub(crate) line: Option<usize>,
}

/// The [`Finding::check`] of a warning.
const WARNING: usize = u32::MAX as usize;

impl Finding {
    pub(crate) fn new(check: usize, failed: bool, inspect_at: Option<Time>, detail: Fault) -> Self {
        Self {
            check,
            failed,
            inspect_at,
            detail,
            why: String::new(),
            cause: String::new(),
            why_at: None,
            faults: String::new(),
            line: None,
        }
    }

    pub(crate) fn is_warning(&self) -> bool {
        self.check == WARNING
    }
}

/// The result of one seed.
#[derive(Clone, Debug, PartialEq)]
pub struct Trial {
    /// The seed.
    pub seed: u64,
    /// The verdict.
    pub ending: Ending,
    pub fingerprint: Option<String>,
    pub(crate) findings: Vec<Finding>,
    pub measured: Vec<Measured>,
    pub(crate) observations: Observations,
}

impl Trial {
    /// Runs one seed without keeping its trace.
    #[cfg(any(test, feature = "internals"))]
    pub fn run(plan: &Scenario, seed: u64) -> Self {
        Self::of(plan, &plan.run(&RunOptions::of_sweep(seed)))
    }

    /// Runs one seed, and also returns what its commands have used. In strict mode, `with_control` also checks that the run
    /// would have failed during an outage.
    pub(crate) fn with_usage(plan: &Scenario, seed: u64, with_control: bool) -> (Self, Usage) {
        let mut outcome = plan.run(&RunOptions::of_sweep(seed));
        if with_control {
            plan.add_negative_control(&mut outcome);
        }
        (Self::of(plan, &outcome), outcome.session.usage())
    }

    /// Whether a stored result has what a new run would give: margins, and the negative control exactly if it is due.
    #[cfg(feature = "native")]
    pub(crate) fn is_reusable(&self, needs_control: bool) -> bool {
        let Observations { margins, control, .. } = &self.observations;
        self.ending == Ending::Panicked || margins.is_some() && control.is_some() == needs_control
    }

    /// Summarises a finished run.
    pub fn of(plan: &Scenario, outcome: &Run) -> Self {
        let mut trial = Self { observations: outcome.observations.clone(), ..Self::of_run(plan, outcome) };
        if plan.strict {
            trial.fail_on_warnings();
        }
        trial
    }

    /// Applies strict mode: every warning becomes a failure.
    pub(crate) fn fail_on_warnings(&mut self) {
        self.findings.retain(|finding| !finding.is_warning());
        for warning in self.observations.warnings.iter().flatten() {
            let at = Some(Time::from_nanos(warning.at));
            let detail = Fault { name: warning.kind.title().into(), at, explanation: warning.error.clone() };
            self.findings.push(Finding { line: warning.line, ..Finding::new(WARNING, true, at, detail) });
            if !self.ending.is_failure() {
                self.ending = Ending::Failed;
            }
        }
    }

    /// A run in which the model panicked.
    pub fn panicked(plan: &Scenario, seed: u64, message: String) -> Self {
        let detail = Fault { name: "the model panicked; please report this".into(), at: None, explanation: message };
        let findings = vec![Finding::new(check_names(plan).len() - 1, true, None, detail)];
        let observations = Observations::default();
        Self { seed, ending: Ending::Panicked, fingerprint: None, findings, measured: Vec::new(), observations }
    }

    fn of_run(scenario: &Scenario, run: &Run) -> Self {
        let (world, names) = (run.session.world(), check_names(scenario));
        let expectations = run.judgements.iter().map(|outcome| match outcome {
            ExpectationOutcome::Held => None,
            ExpectationOutcome::Failed { at, explanation } => Some((true, Some(*at), explanation.clone())),
            ExpectationOutcome::Unknown { reason } => Some((false, None, reason.clone())),
        });
        let outputs =
            run.outputs.iter().map(|mismatches| (!mismatches.is_empty()).then(|| (true, None, mismatches.join("\n"))));
        let mut findings = Vec::new();
        for (check, (found, name)) in expectations.chain(outputs).zip(&names).enumerate() {
            if let Some((failed, at, explanation)) = found {
                let inspect_at = at.or_else(|| check_time(scenario, run, check)).map(|at| at.min(world.now()));
                findings.push(Finding::new(check, failed, inspect_at, Fault { name: name.clone(), at, explanation }));
            }
        }
        let ending = match &run.broken {
            Some(_) if world.violation().is_some() => Ending::Broken,
            Some(_) => Ending::LimitReached,
            None if findings.iter().any(|finding| finding.failed) => Ending::Failed,
            None if findings.is_empty() => Ending::Held,
            None => Ending::Unknown,
        };
        if let Some(explanation) = run.broken.clone() {
            let detail = Fault { name: ending.words().into(), at: Some(world.now()), explanation };
            findings.insert(0, Finding::new(names.len() - 1, true, detail.at, detail));
        }
        let (fingerprint, measured) = (Some(run.session.fingerprint().to_string()), run.measured.clone());
        Self { seed: run.seed, ending, fingerprint, findings, measured, observations: Observations::default() }
    }

    /// The findings behind the verdict: the failures, or the inconclusive checks if nothing failed.
    pub(crate) fn decisive(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.failed == self.ending.is_failure())
    }

    /// The failure to investigate: whatever stopped the run, or else the earliest check, or else a warning.
    pub(crate) fn main_failure(&self) -> Option<&Finding> {
        let mut failures = self.findings.iter().filter(|finding| finding.failed);
        match self.ending {
            Ending::Failed => {
                failures.min_by_key(|finding| (finding.is_warning(), finding.detail.at.is_none(), finding.detail.at))
            }
            _ => failures.next(),
        }
    }

    pub(crate) fn fails_only_by_warnings(&self) -> bool {
        self.main_failure().is_some_and(Finding::is_warning)
    }

    /// A compact, lossless encoding.
    pub fn encode(&self) -> Value {
        let findings = self.findings.iter().map(|finding| {
            let Finding { check, failed, inspect_at, detail, why, cause, why_at, faults, line } = finding;
            let (at, inspect_at) = (detail.at.map(Time::nanos), inspect_at.map(Time::nanos));
            json!([
                check,
                failed,
                detail.name,
                at,
                detail.explanation,
                inspect_at,
                why,
                line,
                faults,
                why_at.map(Time::nanos),
                cause
            ])
        });
        let measured = self.measured.iter().map(|measured| match measured {
            Measured::Took { from, took } => json!([from.nanos(), took.as_nanos()]),
            Measured::NotReached { from } => json!([from.nanos()]),
            Measured::NotBegun => json!([]),
        });
        let (findings, measured): (Value, Value) = (findings.collect(), measured.collect());
        json!([self.seed, self.ending.words(), self.fingerprint, findings, measured, self.observations])
    }

    /// The inverse of [`Self::encode`]; `None` if the value is damaged.
    pub fn decode(value: &Value) -> Option<Self> {
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let time = |value: &Value| value.as_i64().map(Time::from_nanos);
        let finding = |value: &Value| {
            let detail = Fault { name: text(&value[2])?, at: time(&value[3]), explanation: text(&value[4])? };
            Some(Finding {
                check: value[0].as_u64()?.try_into().ok()?,
                failed: value[1].as_bool()?,
                inspect_at: time(&value[5]),
                detail,
                why: text(&value[6]).unwrap_or_default(),
                cause: text(&value[10]).unwrap_or_default(),
                why_at: time(&value[9]),
                faults: text(&value[8]).unwrap_or_default(),
                line: value[7].as_u64().and_then(|line| line.try_into().ok()),
            })
        };
        let measured = |value: &Value| match value.as_array()?.as_slice() {
            [] => Some(Measured::NotBegun),
            [from] => Some(Measured::NotReached { from: time(from)? }),
            [from, took] => {
                let took = Duration::from_nanos(took.as_i64()?);
                let possible = Duration::ZERO..=crate::engine::limits::MAX_DURATION;
                possible.contains(&took).then_some(Measured::Took { from: time(from)?, took })
            }
            _ => None,
        };
        Some(Self {
            seed: value[0].as_u64()?,
            ending: Ending::ALL.into_iter().find(|ending| value[1] == ending.words())?,
            fingerprint: text(&value[2]),
            findings: value[3].as_array()?.iter().map(finding).collect::<Option<_>>()?,
            measured: value[4].as_array()?.iter().map(measured).collect::<Option<_>>()?,
            observations: Observations::deserialize(&value[5]).ok()?,
        })
    }
}
