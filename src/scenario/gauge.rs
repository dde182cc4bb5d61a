//! A state machine that times one measure from timestamped verdicts and step runs.
//!
//! Like [`Judge`](super::Judge), it has no access to the world. The measure starts when its start condition first
//! holds, and ends when its end condition first holds, which may be the same instant. An unknown verdict counts as
//! false.

use super::{EndCondition, Measure, MeasuredInterval};
use crate::engine::{Duration, Time};
use crate::predicate::Verdict;

/// The result of a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measured {
    /// The measure completed.
    Took {
        /// The start time.
        from: Time,
        /// The measured duration.
        took: Duration,
    },
    /// The measure started, but did not end in time.
    NotReached {
        /// The start time.
        from: Time,
    },
    /// The measure never started.
    NotBegun,
}

impl Measured {
    /// The measured duration, if the measure completed.
    pub fn took(self) -> Option<Duration> {
        match self {
            Self::Took { took, .. } => Some(took),
            _ => None,
        }
    }
}

/// One of a measure's two conditions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The start condition.
    Begin,
    /// The end condition.
    End,
}

/// A completed run of a step.
#[derive(Clone, Copy, Debug)]
pub struct StepRun<'a> {
    /// The step's zero-based index.
    pub step: usize,
    /// When the step started.
    pub begun: Time,
    /// When the step finished.
    pub ended: Time,
    /// The step's output.
    pub output: &'a str,
    /// The status of its last command.
    pub status: i32,
}

/// The progress of one measure.
#[derive(Clone, Debug)]
pub struct Gauge {
    measure: Measure,
    began: Option<Time>,
    took: Option<Duration>,
    /// The measure has completed or timed out.
    finished: bool,
}

impl Gauge {
    /// Creates a gauge with no observations.
    pub fn new(measure: Measure) -> Self {
        let began = measure.from_when.is_none().then_some(Time::ZERO + measure.from);
        Self { measure, began, took: None, finished: false }
    }

    /// The earliest start time. The caller must also evaluate the awaited condition at this time.
    pub fn first(&self) -> Time {
        Time::ZERO + self.measure.from
    }

    /// The condition that the gauge is waiting for at `now`, if any.
    pub fn wants(&self, now: Time) -> Option<Side> {
        let early = now < self.first();
        match self.began {
            _ if self.finished || early => None,
            None => Some(Side::Begin),
            Some(_) => matches!(self.measure.until, EndCondition::Holds(_)).then_some(Side::End),
        }
    }

    /// Records a verdict for the [awaited](Self::wants) condition. Returns true if the measure has just started, so
    /// that the end condition must be evaluated next.
    pub fn observe(&mut self, now: Time, verdict: &Verdict) -> bool {
        if self.check_timeout(now) || *verdict != Verdict::True {
            return false;
        }
        match self.wants(now) {
            Some(Side::Begin) => {
                self.began = Some(now);
                true
            }
            Some(Side::End) => {
                self.end(now);
                false
            }
            None => false,
        }
    }

    /// Records a completed run of a step.
    pub fn ran(&mut self, run: &StepRun) {
        let (EndCondition::Ran(rule), Some(began)) = (&self.measure.until, self.began) else { return };
        let took = run.ended.since(run.begun);
        let is_relevant = run.step == rule.step.index && run.begun >= began;
        if self.finished || !is_relevant || self.measure.within.is_some_and(|within| run.ended.since(began) > within) {
            return;
        }
        if rule.fits(run.output, run.status, took) {
            self.took = Some(match rule.of {
                MeasuredInterval::End => run.ended.since(began),
                MeasuredInterval::Begin => run.begun.since(began),
                MeasuredInterval::Duration => took,
            });
            self.finished = true;
        }
    }

    /// Records that the tracked expectation first held at `at`.
    pub fn held(&mut self, at: Time) {
        if !self.finished {
            self.end(at);
        }
    }

    /// The result at the end of the run.
    pub fn finish(&self) -> Measured {
        match (self.began, self.took) {
            (Some(from), Some(took)) => Measured::Took { from, took },
            (Some(from), None) => Measured::NotReached { from },
            (None, _) => Measured::NotBegun,
        }
    }

    fn end(&mut self, at: Time) {
        self.took = self.began.map(|began| at.since(began));
        self.finished = true;
    }

    /// Finishes the measure if `within` has elapsed, and returns whether it is finished.
    fn check_timeout(&mut self, now: Time) -> bool {
        if let (Some(began), Some(within)) = (self.began, self.measure.within) {
            self.finished |= now.since(began) > within;
        }
        self.finished
    }
}

#[cfg(test)]
mod tests;
