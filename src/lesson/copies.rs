//! Evaluates the trials of a check: the parts that call `after`, which run commands on copies of the cluster.

mod account;
mod history;
mod playback;

pub(super) use account::{task_problems, undeployed};
pub(super) use history::{FailedTrials, TrialHistory};

use super::Step;
use super::evaluation::StepView;
use super::own_swarm::OwnSwarms;
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::why::{Abort, Sandbox};
use crate::predicate::{Condition, Verdict};
use crate::session::shell::{check_syntax, lab_command, parse_script};
use crate::session::{CompletedCommand, Session};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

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

impl Step {
    /// Whether its author has left out the solution, so that the course can be handed to a class.
    pub(crate) fn withholds_solution(&self) -> bool {
        self.challenge && self.solution.is_empty() && !self.check.trials(true).is_empty()
    }
}

struct Trial {
    number: usize,
    place: usize,
    condition: Condition,
}

impl Trial {
    fn all(step: &Step) -> Vec<Self> {
        let numbered = (1..).zip(step.check.trials(step.challenge));
        numbered.map(|(number, (place, condition))| Self { number, place, condition }).collect()
    }
}

#[derive(Clone, Debug)]
pub(super) struct TrialResult {
    /// Its position among the trials of the check, from 1.
    pub number: usize,
    /// The commands of each copy that it has read.
    pub commands: Vec<String>,
    pub failure: Option<Failure>,
}

/// A trial that did not hold.
#[derive(Clone, Debug)]
pub(super) struct Failure {
    pub number: usize,
    /// The index of its entry in `missing`.
    pub place: usize,
    /// For the author.
    pub explanation: String,
    condition: Condition,
    /// Those of the copy that decided it.
    commands: String,
    origin: Arc<Session>,
    /// That copy, unless its commands did not finish.
    copy: Option<Arc<Session>>,
}

/// The copies of one state. Trials with the same commands share one.
pub(super) struct Copies {
    pub origin: Arc<Session>,
    by_commands: RefCell<BTreeMap<String, Result<Arc<Session>, String>>>,
    /// The commands of the copies that the current trial has read.
    read: RefCell<Vec<String>>,
}

impl Copies {
    fn of(origin: Arc<Session>) -> Self {
        Self { origin, by_commands: RefCell::default(), read: RefCell::default() }
    }

    fn judge(&self, trial: &Trial, start: &Session, own: &OwnSwarms) -> TrialResult {
        let Trial { number, place, .. } = *trial;
        let verdict = trial.condition.judge(&StepView::new(&self.origin, start, own).with_copies(self));
        let commands = self.read.take();
        if verdict == Verdict::True {
            return TrialResult { number, commands, failure: None };
        }
        let copy = match commands.last() {
            Some(last) => self.by_commands.borrow()[last].clone().ok(),
            None => Some(self.origin.clone()),
        };
        let failure = Failure {
            number,
            place,
            explanation: format!("the trial for entry {} of `missing` is {verdict}", place + 1),
            condition: trial.condition.clone(),
            commands: commands.last().cloned().unwrap_or_default(),
            origin: self.origin.clone(),
            copy,
        };
        TrialResult { number, commands, failure: Some(failure) }
    }

    /// The copy that has run these commands on the leader.
    pub(super) fn after(&self, commands: &str) -> Result<Arc<Session>, String> {
        self.read.borrow_mut().push(commands.to_owned());
        let mut known = self.by_commands.borrow_mut();
        known.entry(commands.to_owned()).or_insert_with(|| run(&self.origin, commands)).clone()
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
    pub(super) fn pass(
        &mut self,
        step: &Arc<Step>,
        start: &Arc<Session>,
        own: &Arc<OwnSwarms>,
        history: &mut TrialHistory,
    ) -> bool {
        let Self::Due(state) = self else { return matches!(self, Self::Passed) };
        let mut origin = state.unattended_copy(false);
        origin.run(state.world().now() + step.stable, |_| true);
        let copies = Copies::of(Arc::new(origin));
        let mut known = Vec::new();
        for trial in history.likely_failures_first(step) {
            let result = copies.judge(&trial, start, own);
            let has_failed = result.failure.is_some();
            known.push(result);
            if has_failed {
                let run = Arc::new(FailedTrials::new(step, start, own, state, copies.origin, known));
                history.add(run.clone(), trial.place);
                *self = Self::Failed(run);
                return false;
            }
        }
        *self = Self::Passed;
        true
    }

    /// If a trial has failed, all of them in the order of the check.
    pub(super) fn results(&self) -> &[TrialResult] {
        match self {
            Self::Failed(trials) => trials.results(),
            _ => &[],
        }
    }

    pub(super) fn failures(&self) -> impl Iterator<Item = &Failure> {
        self.results().iter().filter_map(|result| result.failure.as_ref())
    }
}

/// Whether the trials must be repeated after a command.
pub(super) fn changes_cluster(command: &CompletedCommand) -> bool {
    let Ok(script) = parse_script(&command.words.join(" ")) else { return command.changed };
    let is_note = command.words.first().is_some_and(|program| program == "note");
    command.changed || (!is_note && script.top_level().filter_map(lab_command).any(|it| !it.is_read_only()))
}
