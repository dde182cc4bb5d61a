//! How close each check of a run came to failing, and how many requests it saw. Nothing here affects a verdict.

use crate::engine::Time;
use crate::observe::{View, WorldView};
use crate::predicate::{Comparison, Condition, Loads, Operands, Verdict, Watcher};
use crate::scenario::value::rounded;
use crate::scenario::{Expectation, When};
use serde::{Deserialize, Serialize};

/// What one run contributes to the table of checks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Margins {
    /// One for each expectation without `sometimes`.
    pub(crate) expectations: Vec<Margin>,
    /// The requests behind each duration measure.
    pub(crate) measures: Vec<Option<RequestCount>>,
    /// The requests behind each numeric measure.
    pub(crate) values: Vec<Option<RequestCount>>,
}

/// What one expectation saw.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Margin {
    /// How long an `eventually` took to hold, in nanoseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) waited: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) requests: Option<RequestCount>,
    /// One for each of [`Expectation::comparisons`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) readings: Vec<Option<Reading>>,
}

/// The worst operands of one comparison, to 12 significant digits.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Reading {
    pub(crate) worst: Operands,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) requests: Option<RequestCount>,
}

/// The requests that had completed when an expression was last evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RequestCount {
    pub(crate) total: u64,
    /// Those that completed after the run's first fault, or else its first update.
    pub(crate) after_fault: Option<u64>,
}

/// Counts the requests that an expression reads, if it reads any.
#[derive(Default)]
pub(in crate::scenario) struct RequestCounter {
    loads: Option<Loads>,
    total: u64,
    /// The count at each instant at which a command may have started. The first fault is known only after the run.
    marks: Vec<(Time, u64)>,
}

impl RequestCounter {
    pub(in crate::scenario) fn of(expression: &Condition) -> Self {
        Self::new(expression.loads())
    }

    fn new(loads: Option<Loads>) -> Self {
        Self { loads, ..Self::default() }
    }

    /// Must be called whenever the expression is evaluated.
    pub(in crate::scenario) fn count(&mut self, view: &dyn View) {
        if let Some(loads) = &self.loads {
            self.total = loads.completed(view);
        }
    }

    pub(super) fn mark(&mut self, view: &dyn View) {
        if let Some(loads) = &self.loads
            && self.marks.last().is_none_or(|(at, _)| *at < view.now())
        {
            self.marks.push((view.now(), loads.completed(view)));
        }
    }

    pub(super) fn finish(&self, first_fault: Option<Time>) -> Option<RequestCount> {
        let at_fault = self.marks.iter().find(|(at, _)| Some(*at) == first_fault);
        let after_fault = at_fault.map(|(_, before)| self.total.saturating_sub(*before));
        self.loads.is_some().then_some(RequestCount { total: self.total, after_fault })
    }
}

impl Expectation {
    /// The comparisons whose worst values are reported. For an `eventually`, the time that it took is reported instead.
    pub(crate) fn comparisons(&self) -> Vec<Comparison> {
        match self.when {
            When::Eventually(..) => Vec::new(),
            When::Always(..) | When::At(_) => self.condition.comparisons(),
        }
    }
}

/// Follows one expectation through its window. As for verdicts, only the last evaluation of an instant counts.
pub(super) struct MarginTracker {
    opens_at: Time,
    evaluated_at: Time,
    requests: RequestCounter,
    comparisons: Vec<Comparison>,
    /// Indexed by comparison.
    histories: Vec<History>,
}

struct History {
    /// The worst operands of the instants that have ended.
    worst: Option<Operands>,
    requests: RequestCounter,
}

impl MarginTracker {
    pub(super) fn new(expectation: &Expectation) -> Self {
        let comparisons = expectation.comparisons();
        let history = |it: &Comparison| History { worst: None, requests: RequestCounter::new(it.loads.clone()) };
        Self {
            opens_at: Time::ZERO + expectation.when.span().0,
            evaluated_at: Time::MAX,
            requests: RequestCounter::of(&expectation.condition),
            histories: comparisons.iter().map(history).collect(),
            comparisons,
        }
    }

    /// Evaluates the condition and returns its verdict, unless its inputs are unchanged.
    pub(super) fn evaluate(&mut self, watcher: &mut Watcher, view: &WorldView<'_>) -> Option<Verdict> {
        if !watcher.changed(view) {
            return None;
        }
        if self.evaluated_at < view.now() {
            self.end_instant();
        }
        self.evaluated_at = view.now();
        self.requests.count(view);
        self.histories.iter_mut().for_each(|history| history.requests.count(view));
        Some(watcher.evaluate(view, &mut self.comparisons))
    }

    /// Goes on evaluating an `always` that has failed, because its values can still get worse.
    pub(super) fn follow_failure(&mut self, watcher: &mut Watcher, view: &WorldView<'_>) {
        if !self.comparisons.is_empty() {
            self.evaluate(watcher, view);
        }
    }

    fn end_instant(&mut self) {
        for (comparison, history) in self.comparisons.iter().zip(&mut self.histories) {
            if let Some(seen) = comparison.operands {
                comparison.comparator.keep_worst(&mut history.worst, seen);
            }
        }
    }

    pub(super) fn mark(&mut self, view: &dyn View) {
        self.requests.mark(view);
        self.histories.iter_mut().for_each(|history| history.requests.mark(view));
    }

    pub(super) fn finish(&mut self, held_at: Option<Time>, first_fault: Option<Time>) -> Margin {
        self.end_instant();
        let reading = |history: &History| {
            let Operands { value, bound } = history.worst?;
            let worst = Operands { value: rounded(value), bound: rounded(bound) };
            Some(Reading { worst, requests: history.requests.finish(first_fault) })
        };
        Margin {
            waited: held_at.map(|at| (at - self.opens_at).as_nanos()),
            requests: self.requests.finish(first_fault),
            readings: self.histories.iter().map(reading).collect(),
        }
    }
}
