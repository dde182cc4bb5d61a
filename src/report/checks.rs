//! The evidence for each check of a sweep: its worst values, their seeds, and its result in the negative control.
//!
//! Rows are derived from the stored result of each seed, so merged and resumed sweeps give the same ones. Among equally
//! bad seeds, the lowest is shown.

mod table;

use super::summary::{CheckResult, Summary};
use crate::markup::junit::Status;
use crate::predicate::{Comparator, Comparison, Operands};
use crate::scenario::run::control::{Control, Detections};
use crate::scenario::run::margins::{Margin, RequestCount};
use crate::scenario::sweep::{Ending, Trial};
use crate::scenario::{Expectation, SweepRule, Threshold, When};
use serde::{Deserialize, Serialize};

/// What an expectation puts a bound on.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Bounded {
    /// The time that an `eventually` takes, in nanoseconds.
    Wait { within: i64 },
    /// The value in a condition that is one comparison.
    Value(Term),
    /// The values in parts of a condition.
    Parts(Vec<Term>),
}

/// An expression that has a bound.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Term {
    expression: String,
    comparator: Comparator,
    is_alternative: bool,
}

impl Term {
    fn required(expression: &str, comparator: Comparator) -> Self {
        Self { expression: expression.to_owned(), comparator, is_alternative: false }
    }
}

impl Bounded {
    pub(super) fn of(expectation: &Expectation) -> Self {
        if let When::Eventually(from, until) = expectation.when {
            return Self::Wait { within: (until - from).as_nanos() };
        }
        let term =
            |Comparison { expression, comparator, is_alternative, .. }| Term { expression, comparator, is_alternative };
        let terms: Vec<Term> = expectation.comparisons().into_iter().map(term).collect();
        match terms.first() {
            Some(term) if expectation.condition.is_comparison() => Self::Value(term.clone()),
            _ => Self::Parts(terms),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum Unit {
    Number,
    /// An infinite value is a duration that had not ended when the run did.
    Seconds,
    /// The seconds until a condition held. An infinite value has missed the bound, after which it is not followed.
    #[serde(rename = "seconds")]
    Wait,
    Seeds,
}

/// The worst value of a term over all seeds.
struct Worst {
    term: Term,
    operands: Operands,
    unit: Unit,
    /// `None` for a mean or a count, which no single seed gives.
    seed: Option<u64>,
    requests: Option<RequestCount>,
}

/// One check with its evidence.
struct CheckRow {
    result: CheckResult,
    values: Vec<Worst>,
    /// Its values belong to parts of it, and each needs a label.
    has_parts: bool,
    /// It is an `eventually` that held at the start of its window in every seed.
    held_at_once: bool,
    /// Whether it stopped passing in the negative control; `None` if that did not test it.
    detects_outage: Option<bool>,
    /// The runs that a threshold's measure has no finite value for.
    gaps: Vec<String>,
}

impl CheckRow {
    fn new(result: CheckResult) -> Self {
        Self {
            result,
            values: Vec::new(),
            has_parts: false,
            held_at_once: false,
            detects_outage: None,
            gaps: Vec::new(),
        }
    }
}

fn seconds(nanos: i64) -> f64 {
    nanos as f64 / 1e9
}

fn closest(candidates: impl Iterator<Item = Worst>) -> Option<Worst> {
    let margin = |candidate: &Worst| candidate.term.comparator.margin(candidate.operands);
    candidates.min_by(|a, b| margin(a).total_cmp(&margin(b)))
}

fn margin_of(trial: &Trial, expectation: usize) -> Option<&Margin> {
    trial.observations.margins.as_ref()?.expectations.get(expectation)
}

impl Summary {
    /// False if some results come from a release that stored no margins. The worst of the others would mislead.
    fn has_margins(&self) -> bool {
        self.trials.iter().all(|trial| trial.observations.margins.is_some() || trial.ending == Ending::Panicked)
    }

    fn detections(&self) -> Option<&Detections> {
        match self.trials.first()?.observations.control.as_ref()? {
            Control::Ran(detections) => Some(detections),
            Control::Skipped(_) => None,
        }
    }

    /// The scenario's own checks: expectations, output checks, `sometimes` expectations and thresholds.
    fn check_rows(&self) -> Vec<CheckRow> {
        // The last check of a run is that of the model's invariants.
        let own_checks = self.subject.checks.len().saturating_sub(1);
        let mut rows: Vec<CheckRow> = (0..own_checks).map(|index| self.run_check_row(index)).collect();
        let mut detections = self.detections().into_iter().flat_map(|detections| &detections.thresholds);
        for (rule, result) in self.subject.rules.iter().zip(self.sweep_checks()) {
            rows.push(match rule {
                SweepRule::Sometimes { index, .. } => {
                    CheckRow { values: vec![self.reached(*index)], ..CheckRow::new(result) }
                }
                SweepRule::Threshold(threshold) => {
                    CheckRow { detects_outage: detections.next().copied(), ..self.threshold_row(threshold, result) }
                }
            });
        }
        rows
    }

    /// The seed with the worst value of the first check that has failed.
    pub(super) fn worst_failing_seed(&self) -> Option<u64> {
        let failed = self.check_rows().into_iter().find(|row| row.result.status == Status::Failure)?;
        failed.values.first()?.seed
    }

    fn run_check_row(&self, index: usize) -> CheckRow {
        let mut row = CheckRow::new(self.check(index));
        row.detects_outage = self.detections().and_then(|detections| detections.checks.get(index).copied());
        if !self.has_margins() {
            return row;
        }
        match self.subject.bounded.get(index) {
            Some(Bounded::Wait { within }) => {
                row.values.extend(self.longest_wait(index, *within));
                let is_at_once = |trial: &Trial| margin_of(trial, index).is_some_and(|it| it.waited == Some(0));
                row.held_at_once = !self.trials.is_empty() && self.trials.iter().all(is_at_once);
            }
            Some(Bounded::Value(term)) => row.values.extend(self.worst_reading(index, 0, term)),
            Some(Bounded::Parts(terms)) => {
                row.values
                    .extend(terms.iter().enumerate().filter_map(|(part, term)| self.worst_reading(index, part, term)));
                row.has_parts = true;
            }
            None => {}
        }
        row
    }

    /// Seeds in which the expectation was inconclusive are left out.
    fn longest_wait(&self, index: usize, within: i64) -> Option<Worst> {
        closest(self.trials.iter().filter_map(|trial| {
            let margin = margin_of(trial, index)?;
            let failed = trial.findings.iter().any(|finding| finding.check == index && finding.failed);
            let value = if failed { f64::INFINITY } else { seconds(margin.waited?) };
            Some(Worst {
                term: Term::required("time to hold", Comparator::AtMost),
                operands: Operands { value, bound: seconds(within) },
                unit: Unit::Wait,
                seed: Some(trial.seed),
                requests: margin.requests,
            })
        }))
    }

    fn worst_reading(&self, index: usize, part: usize, term: &Term) -> Option<Worst> {
        closest(self.trials.iter().filter_map(|trial| {
            let reading = margin_of(trial, index)?.readings.get(part)?.as_ref()?;
            Some(Worst {
                term: term.clone(),
                operands: reading.worst,
                unit: Unit::Number,
                seed: Some(trial.seed),
                requests: reading.requests,
            })
        }))
    }

    fn reached(&self, index: usize) -> Worst {
        let reached = self.trials.iter().filter(|trial| trial.observations.reached.get(index) == Some(&true));
        Worst {
            term: Term::required("reached in", Comparator::AtLeast),
            operands: Operands { value: reached.count() as f64, bound: 1.0 },
            unit: Unit::Seeds,
            seed: None,
            requests: None,
        }
    }

    /// A threshold's value is its statistic, which is shown beside each of its limits.
    fn threshold_row(&self, threshold: &Threshold, result: CheckResult) -> CheckRow {
        let runs = self.runs();
        let mut row = CheckRow { has_parts: true, gaps: threshold.gaps(&runs), ..CheckRow::new(result) };
        let Some(value) = threshold.observed(&runs) else { return row };
        let source = threshold.source(&runs, value).map(|run| &self.trials[run]);
        let requests_of = |trial: &Trial| threshold.requests(&trial.observations);
        let requests = match source {
            Some(trial) => requests_of(trial),
            None if self.has_margins() => self.trials.iter().filter_map(requests_of).min_by_key(|count| count.total),
            None => None,
        };
        row.values.extend(threshold.bounds().into_iter().map(|(comparator, bound)| Worst {
            term: Term::required(&threshold.statistic, comparator),
            operands: Operands { value, bound },
            unit: if threshold.numeric { Unit::Number } else { Unit::Seconds },
            seed: source.map(|trial| trial.seed),
            requests,
        }));
        row
    }
}
