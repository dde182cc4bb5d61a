//! The conditions on which the verdict of a finished run rests, each with the last time that it was read.

use crate::engine::Time;
use crate::predicate::{Claim, Topics};
use crate::scenario::{EndCondition, ExpectationOutcome, Measured, Scenario, Threshold, When};
use serde::{Deserialize, Serialize};

/// An expectation, or a threshold with the condition or the value of its measure.
pub(super) struct Check<'a> {
    pub(super) id: CheckId,
    pub(super) name: &'a str,
    pub(super) line: Option<usize>,
    pub(super) topics: Topics,
    pub(super) claims: Vec<Claim>,
    /// `None` if it did not hold.
    pub(super) read_at: Option<Time>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum CheckId {
    /// Those with `sometimes` are counted last.
    Expectation(usize),
    Threshold(usize),
}

impl Check<'_> {
    pub(super) fn holds_since(&self, time: Time) -> bool {
        self.read_at.is_some_and(|at| at >= time)
    }
}

/// `outcomes` and `held_at` have one element for each expectation.
pub(super) fn of_run<'a>(
    plan: &'a Scenario,
    outcomes: &[ExpectationOutcome],
    held_at: &[Option<Time>],
    measured: &[Measured],
) -> Vec<Check<'a>> {
    let mut lines = plan.lines.expectations.iter().chain(&plan.lines.sometimes).copied();
    let mut checks = Vec::new();
    for (index, expectation) in plan.expectations.iter().chain(&plan.sometimes).enumerate() {
        let read_at = match expectation.when {
            _ if outcomes[index] != ExpectationOutcome::Held => None,
            When::Eventually(..) => held_at[index],
            When::Always(_, at) | When::At(at) => Some(Time::ZERO + at),
        };
        checks.push(Check {
            id: CheckId::Expectation(index),
            name: &expectation.name,
            line: lines.next(),
            topics: expectation.condition.topics(),
            claims: expectation.condition.claims(),
            read_at,
        });
    }
    let thresholds = plan.thresholds.iter().enumerate();
    checks.extend(thresholds.filter_map(|(index, threshold)| of_threshold(plan, index, threshold, measured)));
    checks
}

/// `None` if its measure follows a step or an expectation.
fn of_threshold<'a>(
    plan: &Scenario,
    index: usize,
    threshold: &'a Threshold,
    measured: &[Measured],
) -> Option<Check<'a>> {
    let (condition, claims, read_at) = if threshold.numeric {
        let measure = plan.values.get(threshold.measure)?;
        let end = Time::ZERO + measure.end().map_or(plan.duration, |end| end.min(plan.duration));
        (measure.quantity.expression(), Vec::from_iter(threshold.claim(measure)), Some(end))
    } else {
        let EndCondition::Holds(condition) = &plan.measures.get(threshold.measure)?.until else { return None };
        let end = match measured[threshold.measure] {
            Measured::Took { from, took } => Some(from + took),
            Measured::NotReached { .. } | Measured::NotBegun => None,
        };
        (condition, condition.claims(), end)
    };
    let (id, line) = (CheckId::Threshold(index), Some(threshold.line));
    Some(Check { id, name: &threshold.name, line, topics: condition.topics(), claims, read_at })
}
