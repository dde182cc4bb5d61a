//! Evaluates the trials of a check: the parts that call `after`, which run commands on copies of the cluster.

use super::evaluation::StepView;
use super::own_swarm::OwnSwarms;
use super::{Line, Step};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::why::diagnosis::{Abort, Sandbox};
use crate::predicate::{Condition, Verdict};
use crate::session::shell::{check_syntax, lab_command, parse_script};
use crate::session::{CompletedCommand, Session};
use std::cell::RefCell;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

/// Maximum number of events on one copy.
const MAX_EVENTS: u64 = 500_000;

/// How far the trials of a step have got.
#[derive(Clone, Debug)]
pub(super) enum Trials {
    /// The check has none, or they have passed.
    Passed,
    /// The rest of the check does not hold.
    NotDue,
    /// The rest has held since this state. The trials start from it, because a replay passes through the same state,
    /// whereas the end of the stability period may fall between two events.
    Due(Arc<Session>),
    Failed(Arc<FailedTrials>),
}

/// The trials of one state, of which one has failed. That decides the check, so the others run only for a reader.
#[derive(Debug)]
pub(super) struct FailedTrials {
    step: Arc<Step>,
    start: Arc<Session>,
    own: Arc<OwnSwarms>,
    origin: Arc<Session>,
    /// The places of the trials that passed before it.
    passed: Vec<usize>,
    first: Failure,
    all: OnceLock<Vec<Failure>>,
}

impl FailedTrials {
    fn find_all(&self) -> Vec<Failure> {
        let copies = Copies::of(self.origin.clone());
        let mut failures = Vec::new();
        for (place, trial) in self.step.check.trials(self.step.challenge) {
            if place == self.first.place {
                failures.push(self.first.clone());
            } else if !self.passed.contains(&place) {
                failures.extend(copies.judge(place, &trial, &self.start, &self.own));
            }
        }
        failures
    }
}

/// A trial that did not hold.
#[derive(Clone, Debug)]
pub(super) struct Failure {
    /// The index of its entry in `missing`.
    pub place: usize,
    /// For the author.
    pub explanation: String,
    origin: Arc<Session>,
    /// The copy that decided it, unless that one's commands did not finish.
    copy: Option<Arc<Session>>,
}

impl Failure {
    /// Fills in a text with what happened on the copy.
    pub(super) fn describe(&self, text: &Line, own: &OwnSwarms) -> Option<String> {
        Some(text.filled(&StepView::new(self.copy.as_ref()?, &self.origin, own)))
    }
}

/// The copies of one state. Trials with the same commands share one.
pub(super) struct Copies {
    pub origin: Arc<Session>,
    by_commands: RefCell<BTreeMap<String, Result<Arc<Session>, String>>>,
    last_read: RefCell<Option<Arc<Session>>>,
}

impl Copies {
    fn of(origin: Arc<Session>) -> Self {
        Self { origin, by_commands: RefCell::default(), last_read: RefCell::default() }
    }

    /// Runs a trial, and returns its failure unless it holds.
    fn judge(&self, place: usize, trial: &Condition, start: &Session, own: &OwnSwarms) -> Option<Failure> {
        self.last_read.replace(Some(self.origin.clone()));
        let verdict = trial.judge(&StepView::new(&self.origin, start, own).with_copies(self));
        if verdict == Verdict::True {
            return None;
        }
        let explanation = format!("the trial for entry {} of `missing` is {verdict}", place + 1);
        Some(Failure { place, explanation, origin: self.origin.clone(), copy: self.last_read.take() })
    }

    /// The copy that has run these commands on the leader.
    pub(super) fn after(&self, commands: &str) -> Result<Arc<Session>, String> {
        let mut known = self.by_commands.borrow_mut();
        let copy = known.entry(commands.to_owned()).or_insert_with(|| run(&self.origin, commands)).clone();
        self.last_read.replace(copy.clone().ok());
        copy
    }
}

fn run(origin: &Session, commands: &str) -> Result<Arc<Session>, String> {
    check_syntax(commands).map_err(|error| format!("invalid commands in `after`: {error}"))?;
    let host = WorldView(origin.world()).leader().map_or(HostId(0), |(host, _)| host);
    let mut copy = origin.clone();
    match Sandbox::execute(&mut copy, host, commands, MAX_EVENTS) {
        // A command that fails is a result like any other.
        Ok(()) | Err(Abort::Failed(_)) => Ok(Arc::new(copy)),
        Err(_) => Err("the commands of `after` do not finish".into()),
    }
}

impl Trials {
    pub(super) fn of(step: &Step) -> Self {
        if step.check.trials(step.challenge).is_empty() { Self::Passed } else { Self::NotDue }
    }

    /// Runs the trials if they are due, and returns whether they have passed. `start` is the start of the step.
    ///
    /// `suspects` are the places of the trials that have failed in this step, the latest last. They are the most likely
    /// to fail again, so they run first.
    pub(super) fn pass(
        &mut self,
        step: &Arc<Step>,
        start: &Arc<Session>,
        own: &Arc<OwnSwarms>,
        suspects: &mut Vec<usize>,
    ) -> bool {
        let Self::Due(state) = self else { return matches!(self, Self::Passed) };
        let mut origin = state.unattended_copy(false);
        origin.run(state.world().now() + step.stable, |_| true);
        let copies = Copies::of(Arc::new(origin));
        let mut trials = step.check.trials(step.challenge);
        trials.sort_by_key(|(place, _)| Reverse(suspects.iter().position(|suspect| suspect == place)));
        let mut passed = Vec::new();
        for (place, trial) in trials {
            if let Some(first) = copies.judge(place, &trial, start, own) {
                suspects.retain(|suspect| *suspect != place);
                suspects.push(place);
                *self = Self::Failed(Arc::new(FailedTrials {
                    step: step.clone(),
                    start: start.clone(),
                    own: own.clone(),
                    origin: copies.origin,
                    passed,
                    first,
                    all: OnceLock::new(),
                }));
                return false;
            }
            passed.push(place);
        }
        *self = Self::Passed;
        true
    }

    /// Every trial that fails, in the order of the check. The first call runs those that the verdict did not need.
    pub(super) fn failures(&self) -> &[Failure] {
        match self {
            Self::Failed(trials) => trials.all.get_or_init(|| trials.find_all()),
            _ => &[],
        }
    }
}

/// Whether the trials must be repeated after a command.
pub(super) fn changes_cluster(command: &CompletedCommand) -> bool {
    let Ok(script) = parse_script(&command.words.join(" ")) else { return command.changed };
    let is_note = command.words.first().is_some_and(|program| program == "note");
    command.changed || (!is_note && script.top_level().filter_map(lab_command).any(|it| !it.is_read_only()))
}
