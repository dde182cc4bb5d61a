//! The runs of a step's trials that have failed. The best of them is the student's partial credit, whatever came after it.

use super::account::undeployed;
use super::{Copies, Trial, TrialResult};
use crate::engine::work;
use crate::i18n::Text;
use crate::lesson::Step;
use crate::lesson::own_swarm::OwnSwarms;
use crate::session::{CompletedCommand, Session};
use std::cmp::Reverse;
use std::collections::VecDeque;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};

/// Only this many of the latest runs are compared. That bounds the grader's work, which is not counted for a reader.
const MAX_RUNS: usize = 200;

/// The trials of one state, of which one has failed. That decides the check, so the others run only for a reader.
#[derive(Debug)]
pub(in crate::lesson) struct FailedTrials {
    step: Arc<Step>,
    start: Arc<Session>,
    own: Arc<OwnSwarms>,
    origin: Arc<Session>,
    /// The last successful `docker stack deploy` before that state.
    pub deployment: Option<Arc<CompletedCommand>>,
    /// The results that the verdict needed.
    known: Vec<TrialResult>,
    /// The number of failures that have been found so far.
    least_failures: AtomicUsize,
    all: OnceLock<Vec<TrialResult>>,
}

impl FailedTrials {
    /// `origin` is the copy of the student's `lab` from which the trials start.
    pub(super) fn new(
        step: &Arc<Step>,
        start: &Arc<Session>,
        own: &Arc<OwnSwarms>,
        lab: &Session,
        origin: Arc<Session>,
        known: Vec<TrialResult>,
    ) -> Self {
        let deployment = lab.done_since(0).iter().rfind(|it| !it.stack_files.is_empty() && it.succeeded());
        Self {
            step: step.clone(),
            start: start.clone(),
            own: own.clone(),
            origin,
            deployment: deployment.cloned(),
            known,
            least_failures: AtomicUsize::new(1),
            all: OnceLock::new(),
        }
    }

    /// All results, in the order of the check. The first call runs the trials that the verdict did not need.
    pub fn results(&self) -> &[TrialResult] {
        self.all.get_or_init(|| self.run(Trial::all(&self.step), usize::MAX).unwrap_or_default())
    }

    /// Says which services did not run as that deployment specified.
    pub fn undeployed(&self) -> Vec<Text> {
        self.deployment.as_deref().map(|deployment| undeployed(&self.origin, deployment)).unwrap_or_default()
    }

    pub fn passed(&self) -> usize {
        self.results().len() - failures(self.results())
    }

    /// Runs the missing trials in the given order. Gives up once `limit` have failed.
    fn run(&self, mut trials: Vec<Trial>, limit: usize) -> Option<Vec<TrialResult>> {
        trials.retain(|trial| self.known.iter().all(|known| known.number != trial.number));
        let copies = Copies::of(self.origin.clone());
        let mut results = self.known.clone();
        for trial in trials {
            results.push(work::uncounted(|| copies.judge(&trial, &self.start, &self.own)));
            self.least_failures.fetch_max(failures(&results), Ordering::Relaxed);
            if failures(&results) >= limit {
                return None;
            }
        }
        results.sort_by_key(|result| result.number);
        Some(results)
    }

    fn beats(&self, other: &Self) -> bool {
        let limit = failures(other.results());
        if self.least_failures.load(Ordering::Relaxed) >= limit {
            return false;
        }
        if self.all.get().is_none() {
            // An earlier file mostly has the faults of a later one, so their trials settle it soonest.
            let mut trials = Trial::all(&self.step);
            trials.sort_by_key(|trial| other.results()[trial.number - 1].failure.is_none());
            let Some(results) = self.run(trials, limit) else { return false };
            self.all.get_or_init(|| results);
        }
        true
    }
}

fn failures(results: &[TrialResult]) -> usize {
    results.iter().filter(|result| result.failure.is_some()).count()
}

#[derive(Clone, Debug, Default)]
pub(in crate::lesson) struct TrialHistory {
    /// The latest last.
    runs: VecDeque<Arc<FailedTrials>>,
    /// The places of the trials that have decided a run, the latest last.
    suspects: Vec<usize>,
}

impl TrialHistory {
    pub(super) fn likely_failures_first(&self, step: &Step) -> Vec<Trial> {
        let mut trials = Trial::all(step);
        trials.sort_by_key(|trial| Reverse(self.suspects.iter().position(|suspect| *suspect == trial.place)));
        trials
    }

    /// Adds a run that the trial at `place` has decided.
    pub(super) fn add(&mut self, run: Arc<FailedTrials>, place: usize) {
        self.suspects.retain(|suspect| *suspect != place);
        self.suspects.push(place);
        if self.runs.len() == MAX_RUNS {
            self.runs.pop_front();
        }
        self.runs.push_back(run);
    }

    /// Whether a run has tested the files of this deployment.
    pub fn has_tried(&self, deployment: &CompletedCommand) -> bool {
        self.runs.iter().filter_map(|run| run.deployment.as_ref()).any(|it| it.stack_files == deployment.stack_files)
    }

    /// The latest of the runs that passed the most trials.
    pub fn best(&self) -> Option<&FailedTrials> {
        let newest_first = self.runs.iter().rev().map(|run| &**run);
        newest_first.reduce(|best, earlier| if earlier.beats(best) { earlier } else { best })
    }
}
