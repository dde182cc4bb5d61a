//! Evaluates a step in progress: its check, its rules and its predictions.
//!
//! Evaluation runs after every event. A verdict holds until the next one, and only the last verdict of an instant
//! counts. A read-only command counts only if the rest of the check held when it finished, so inspecting too early does
//! not complete a step.

use super::Step;
use crate::engine::Time;
use crate::observe::{Container, Host, Network, Node, Raft, Root, Service, Task, Text, View, WorldView};
use crate::predicate::{UnmetCondition, Verdict, Watcher};
use crate::session::{Session, is_read_only_line};
use crate::swarm::world::load::RequestStats;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A view of a session during a step: the current state, the state at the start of the step, and the commands run
/// since.
pub struct StepView<'a> {
    now: WorldView<'a>,
    before: WorldView<'a>,
    session: &'a Session,
    commands_before: usize,
    /// If set, the indices of the read-only commands that count.
    counted: Option<&'a BTreeSet<usize>>,
}

/// Whether a command is read-only. `load` is excluded, because it takes too long to make the student repeat it.
fn is_read_only(words: &str) -> bool {
    !words.starts_with("load") && is_read_only_line(words)
}

impl<'a> StepView<'a> {
    /// Creates a view of `session` for a step whose initial state is `start`.
    pub fn new(session: &'a Session, start: &'a Session) -> Self {
        Self {
            now: WorldView(session.world()),
            before: WorldView(start.world()),
            session,
            commands_before: start.done(),
            counted: None,
        }
    }
}

impl View for StepView<'_> {
    fn now(&self) -> Time {
        self.now.now()
    }
    fn services(&self) -> Option<Arc<Vec<Service>>> {
        self.now.services()
    }
    fn nodes(&self) -> Option<Arc<Vec<Node>>> {
        self.now.nodes()
    }
    fn tasks(&self) -> Option<Arc<Vec<Task>>> {
        self.now.tasks()
    }
    fn networks(&self) -> Option<Arc<Vec<Network>>> {
        self.now.networks()
    }
    fn raft(&self) -> Arc<Raft> {
        self.now.raft()
    }
    fn hosts(&self) -> Arc<Vec<Host>> {
        self.now.hosts()
    }
    fn containers(&self) -> Arc<Vec<Container>> {
        self.now.containers()
    }
    fn answer(&self, host: &str, port: u16) -> Result<Text, String> {
        self.now.answer(host, port)
    }
    fn resolve(&self, client: &str, name: &str) -> Result<Text, String> {
        self.now.resolve(client, name)
    }
    fn requests(&self, step: Option<&str>) -> Option<&RequestStats> {
        self.now.requests(step)
    }
    fn before(&self) -> Option<&dyn View> {
        Some(&self.before)
    }
    fn typed(&self, words: &str, printed: Option<&str>, success: Option<bool>) -> Result<bool, String> {
        let records = self.session.done_since(self.commands_before);
        let (first, counted) = (self.session.done() - records.len(), self.counted.filter(|_| is_read_only(words)));
        Ok(records.iter().enumerate().any(|(number, record)| {
            counted.is_none_or(|counted| counted.contains(&(first + number)))
                && record.is(words)
                && success.is_none_or(|success| record.is_well() == success)
                && printed.is_none_or(|text| record.printed(text))
        }))
    }
    fn stamp(&self, root: Root) -> u64 {
        match root {
            Root::Typed => self.session.done() as u64,
            _ => self.now.stamp(root),
        }
    }
}

/// The actual outcome of a prediction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PredictionOutcome {
    /// When it was evaluated.
    pub at: Time,
    /// The indices of the options that held. A well-formed question has exactly one.
    pub right: Vec<usize>,
    /// The observed values for each option.
    pub seen: Vec<String>,
}

/// The evaluator of a step in progress.
#[derive(Clone, Debug)]
pub struct StepEvaluator {
    step: Arc<Step>,
    start_session: Arc<Session>,
    check: Watcher,
    /// Number of finished commands processed.
    commands_seen: usize,
    /// The indices of the commands that finished while the rest of the check held.
    counted: BTreeSet<usize>,
    /// Since when the check has held.
    holds_since: Option<Time>,
    rules: Vec<Watcher>,
    /// A rule violated at the current instant.
    violation: Option<(Time, usize, String)>,
    /// A confirmed violation: its time, the rule's index and the observed values.
    pub broken: Option<(Time, usize, String)>,
    /// The outcome of each prediction.
    pub resolved: Vec<Option<PredictionOutcome>>,
    when: Vec<Option<Watcher>>,
    /// When the step was completed.
    pub done: Option<Time>,
}

impl StepEvaluator {
    /// Begins evaluating a step from the session's current state.
    pub fn begin(step: Arc<Step>, session: &Session) -> Self {
        let watcher = |condition: &crate::predicate::Condition| Watcher::new(condition.clone());
        Self {
            start_session: Arc::new(session.clone()),
            check: watcher(&step.check),
            commands_seen: session.done(),
            counted: BTreeSet::new(),
            holds_since: None,
            rules: step.rules.iter().map(|rule| watcher(&rule.condition)).collect(),
            violation: None,
            broken: None,
            resolved: vec![None; step.predictions.len()],
            when: step.predictions.iter().map(|prediction| prediction.when.as_ref().map(watcher)).collect(),
            done: None,
            step,
        }
    }

    /// When the step began.
    pub fn began(&self) -> Time {
        self.start_session.world().now()
    }

    /// The session at the start of the step.
    pub fn start(&self) -> &Session {
        &self.start_session
    }

    /// Whether the step is completed or has failed.
    pub fn is_over(&self) -> bool {
        self.done.is_some() || self.broken.is_some()
    }

    /// Re-evaluates the step against the session's current state.
    pub fn look(&mut self, session: &Session) {
        let now = session.world().now();
        let start = self.start_session.clone();
        let view = StepView::new(session, &start);
        if self.is_over() {
            return;
        }
        for index in 0..self.when.len() {
            let due = self.when[index].as_mut().is_some_and(|when| *when.judge(&view).0 == Verdict::True);
            if self.resolved[index].is_none() && due {
                self.resolve(index, &view);
            }
        }
        // A violation from an earlier instant counts, even if it has just ended.
        if self.violation.as_ref().is_some_and(|(since, ..)| *since < now) {
            self.broken = self.violation.take();
            return;
        }
        let held = |since: Option<Time>, stable| since.is_some_and(|since| now >= since && now - since >= stable);
        let was_stable = held(self.holds_since, self.step.stable) && self.holds_since.is_some_and(|since| since < now);
        if session.done() > self.commands_seen {
            if self.step.check.holds_without(&view, &is_read_only) {
                self.counted.extend(self.commands_seen..session.done());
            }
            self.commands_seen = session.done();
        }
        let check_view = StepView { counted: Some(&self.counted), ..StepView::new(session, &start) };
        let holds = *self.check.judge(&check_view).0 == Verdict::True;
        self.holds_since = if holds { self.holds_since.or(Some(now)) } else { None };
        self.violation =
            self.rules.iter_mut().zip(&self.step.rules).enumerate().find_map(|(index, (watcher, rule))| {
                let wrong = if rule.holds { Verdict::False } else { Verdict::True };
                let violated = *watcher.judge(&view).0 == wrong;
                violated.then(|| (now, index, rule.condition.explain(&view)))
            });
        if (was_stable || held(self.holds_since, self.step.stable)) && self.violation.is_none() {
            self.done = Some(now);
            for index in 0..self.resolved.len() {
                if self.resolved[index].is_none() {
                    self.resolve(index, &view);
                }
            }
        }
    }

    /// Whether a rule is violated at this instant. That fails the attempt only once time has advanced.
    pub(super) fn is_violating(&self) -> bool {
        self.violation.is_some() && !self.is_over()
    }

    /// If the check holds, the end of its stability period.
    pub fn lasts_until(&self) -> Option<Time> {
        self.holds_since.filter(|_| !self.is_over()).map(|since| since + self.step.stable)
    }

    fn resolve(&mut self, index: usize, view: &StepView) {
        let options = &self.step.predictions[index].options;
        let right = options.iter().enumerate().filter(|(_, option)| option.holds.judge(view) == Verdict::True);
        self.resolved[index] = Some(PredictionOutcome {
            at: view.now(),
            right: right.map(|(index, _)| index).collect(),
            seen: options.iter().map(|option| option.holds.explain(view)).collect(),
        });
    }

    fn view<'a>(&'a self, session: &'a Session) -> StepView<'a> {
        StepView { counted: Some(&self.counted), ..StepView::new(session, &self.start_session) }
    }

    /// Explains why the check does not hold, with the observed values.
    pub fn missing(&self, session: &Session) -> String {
        self.step.check.explain(&self.view(session))
    }

    /// The unmet parts of the check, for display to the student.
    pub fn lacks(&self, session: &Session) -> Vec<UnmetCondition> {
        self.step.check.lacks(&self.view(session), self.step.challenge)
    }

    /// Whether a matching command was run during the step, even if too early to count.
    pub fn was_typed(&self, session: &Session, command: &str, printed: Option<&str>, success: Option<bool>) -> bool {
        StepView::new(session, &self.start_session).typed(command, printed, success) == Ok(true)
    }
}
