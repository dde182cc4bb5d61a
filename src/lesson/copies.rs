//! Evaluates the trials of a check: the parts that call `after`, which run commands on copies of the cluster.

use super::evaluation::StepView;
use super::own_swarm::OwnSwarms;
use super::{Line, Step};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::why::diagnosis::{Abort, Sandbox};
use crate::predicate::Verdict;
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
    Failed(Arc<[Failure]>),
}

/// A trial that did not hold.
#[derive(Debug)]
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
    pub(super) fn pass(&mut self, step: &Step, start: &Session, own: &OwnSwarms) -> bool {
        if let Self::Due(state) = self {
            let failures = failures(step, state, start, own);
            *self = if failures.is_empty() { Self::Passed } else { Self::Failed(failures.into()) };
        }
        matches!(self, Self::Passed)
    }

    pub(super) fn failures(&self) -> &[Failure] {
        match self {
            Self::Failed(failures) => failures,
            _ => &[],
        }
    }
}

fn failures(step: &Step, state: &Session, start: &Session, own: &OwnSwarms) -> Vec<Failure> {
    let mut origin = state.unattended_copy(false);
    origin.run(state.world().now() + step.stable, |_| true);
    let copies = Copies { origin: Arc::new(origin), by_commands: RefCell::default(), last_read: RefCell::default() };
    let view = StepView::new(&copies.origin, start, own).with_copies(&copies);
    let mut failures = Vec::new();
    for (place, trial) in step.check.trials(step.challenge) {
        copies.last_read.replace(Some(copies.origin.clone()));
        let verdict = trial.judge(&view);
        if verdict != Verdict::True {
            let copy = copies.last_read.take();
            let explanation = format!("the trial for entry {} of `missing` is {verdict}", place + 1);
            failures.push(Failure { place, explanation, origin: copies.origin.clone(), copy });
        }
    }
    failures
}

/// Whether the trials must be repeated after a command.
pub(super) fn changes_cluster(command: &CompletedCommand) -> bool {
    let Ok(script) = parse_script(&command.words.join(" ")) else { return command.changed };
    let is_note = command.words.first().is_some_and(|program| program == "note");
    command.changed || (!is_note && script.top_level().filter_map(lab_command).any(|it| !it.is_read_only()))
}
