//! Evaluates a step in progress: its check, its rules and its predictions.
//!
//! Evaluation runs after every event. A verdict holds until the next one, and only the last verdict of an instant
//! counts. A read-only command counts only if the rest of the check held when it finished, so inspecting too early does
//! not complete a step.

use super::Step;
use super::copies::{Copies, Failure, TrialHistory, Trials, changes_cluster};
use super::keep::{Inventory, Keep, Loss};
use super::own_swarm::{OwnSwarms, OwnView};
use crate::engine::Time;
use crate::i18n::{self, Locale};
use crate::observe::{Container, Host, Network, Node, Raft, Root, Service, Task, Text, View};
use crate::predicate::{ClauseWatcher, Subject, UnmetCondition, Verdict, Watcher};
use crate::session::CompletedCommand;
use crate::session::{CommandPattern, Session, TerminalId, is_read_only_line};
use crate::swarm::world::World;
use crate::swarm::world::load::RequestStats;
use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::sync::Arc;

type Assumption<'a> = &'a dyn Fn(&CompletedCommand, &str) -> bool;

/// A view of a session during a step: the current state, the state at the start of the step, and the commands run
/// since.
pub struct StepView<'a> {
    now: OwnView<'a>,
    before: OwnView<'a>,
    session: &'a Session,
    commands_before: usize,
    /// If set, the indices of the read-only commands that count.
    counted: Option<&'a BTreeSet<usize>>,
    /// What `kept` compares with, instead of the start of the step.
    baseline: Option<&'a Inventory>,
    /// Whether commands that are still running count as having succeeded.
    counts_running: bool,
    /// Says which phrases count as printed by a command that has not printed them.
    assumes_printed: Option<Assumption<'a>>,
    own: &'a OwnSwarms,
    /// Set while the trials of a check are evaluated.
    copies: Option<&'a Copies>,
}

/// Whether a command is read-only. `load` is excluded, because it takes too long to make the student repeat it.
fn is_read_only(words: &str) -> bool {
    !words.starts_with("load") && is_read_only_line(words)
}

impl<'a> StepView<'a> {
    /// Creates a view of `session` for a step whose initial state is `start`.
    pub(super) fn new(session: &'a Session, start: &'a Session, own: &'a OwnSwarms) -> Self {
        Self {
            now: OwnView::new(session.world(), own),
            before: OwnView::new(start.world(), own),
            session,
            commands_before: start.done(),
            counted: None,
            baseline: None,
            counts_running: false,
            assumes_printed: None,
            own,
            copies: None,
        }
    }

    pub(super) fn with_copies(self, copies: &'a Copies) -> Self {
        Self { copies: Some(copies), ..self }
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
    fn answer(&self, host: &str, port: u16, path: Option<&str>) -> Result<Text, String> {
        self.now.answer(host, port, path)
    }
    fn resolve(&self, client: &str, name: &str) -> Result<Text, String> {
        self.now.resolve(client, name)
    }
    fn requests(&self, step: Option<&str>) -> Option<&RequestStats> {
        self.now.requests(step)
    }
    fn usage(&self, name: &str) -> Result<crate::observe::Usage, String> {
        self.now.usage(name)
    }
    fn file_content(&self, stored: Text) -> Result<Text, String> {
        let reads_files = self.session.world().env.rules.checks_read_withheld_files;
        if reads_files { self.now.file_content(stored) } else { Ok(stored) }
    }
    fn reported_world(&self) -> Option<Cow<'_, World>> {
        self.now.reported_world()
    }
    fn before(&self) -> Option<&dyn View> {
        Some(&self.before)
    }
    fn typed(&self, words: &str, printed: Option<&str>, success: Option<bool>) -> Result<bool, String> {
        let pattern = CommandPattern::parse(self.session, words)?;
        let records = self.session.done_since(self.commands_before);
        let (first, counted) = (self.session.done() - records.len(), self.counted.filter(|_| is_read_only(words)));
        let running = self.counts_running.then(|| self.session.running_commands()).into_iter().flatten();
        Ok(records.iter().map(|record| &**record).chain(running).enumerate().any(|(number, record)| {
            let is_assumed = |(assumes, phrase): (Assumption<'_>, &str)| {
                pattern.matches(record, None, success) && assumes(record, phrase)
            };
            counted.is_none_or(|counted| counted.contains(&(first + number)))
                && (pattern.matches(record, printed, success)
                    || self.assumes_printed.zip(printed).is_some_and(is_assumed))
        }))
    }
    fn latest(&self, words: &str) -> Result<usize, String> {
        let (words, printed) = match words.split_once(" | grep ") {
            Some((words, text)) => (words, Some(text)),
            None => (words, None),
        };
        let pattern = CommandPattern::parse(self.session, words)?;
        let mut records = self.session.done_since(self.commands_before).iter();
        Ok(records.rposition(|record| pattern.matches(record, printed, Some(true))).map_or(0, |index| index + 1))
    }
    fn started(&self, words: &str) -> Result<usize, String> {
        let pattern = CommandPattern::parse(self.session, words)?;
        let records = self.session.done_since(self.commands_before);
        if self.session.running_commands().any(|record| pattern.matches(record, None, None)) {
            return Ok(records.len() + 1);
        }
        Ok(records.iter().rposition(|record| pattern.matches(record, None, None)).map_or(0, |index| index + 1))
    }
    fn after(&self, commands: &str, read: &mut dyn FnMut(&dyn View)) -> Result<(), String> {
        let Some(copies) = self.copies else { return self.now.after(commands, read) };
        let copy = copies.after(commands)?;
        read(&StepView::new(&copy, &copies.origin, self.own));
        Ok(())
    }
    fn kept(&self, items: &str, except: &str) -> Result<bool, String> {
        let (keep, now) = (Keep::parse(items, except)?, self.now.inventory());
        Ok(match self.baseline {
            Some(baseline) => keep.losses(baseline, &now).is_empty(),
            None => keep.losses(&self.before.inventory(), &now).is_empty(),
        })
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
    /// The session when the step was completed or failed.
    end_session: Option<Arc<Session>>,
    /// The lesson's terminal, if the step is part of a lesson.
    teacher: Option<TerminalId>,
    own: Arc<OwnSwarms>,
    /// The cluster that the step must preserve.
    baseline: Arc<Inventory>,
    /// The step's fault has not finished. Its changes are not losses, and become part of the baseline.
    awaits_fault: bool,
    /// What was lost at the time of the violation.
    losses: Vec<Loss>,
    has_failed_at_start: bool,
    /// The check has passed while the student's command was attached to a container,
    /// or may have passed by the rules of an earlier model.
    was_held: bool,
    /// The check has failed only on the text of `why`.
    pub(super) missed_why: bool,
    /// The check without its trials.
    check: ClauseWatcher,
    trials: Trials,
    pub(super) history: TrialHistory,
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
            end_session: None,
            teacher: None,
            own: Arc::new(OwnSwarms::ALL),
            baseline: Arc::new(Inventory::of(session.world())),
            awaits_fault: false,
            losses: Vec::new(),
            has_failed_at_start: false,
            was_held: false,
            missed_why: false,
            check: ClauseWatcher::new(step.check.without_trials()),
            trials: Trials::of(&step),
            history: TrialHistory::default(),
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

    /// Like [`Self::begin`], for a step that must preserve `baseline`. It fails at once if there are `losses`.
    pub(super) fn begin_in_lesson(
        step: Arc<Step>,
        session: &Session,
        teacher: TerminalId,
        own: Arc<OwnSwarms>,
        baseline: Arc<Inventory>,
        losses: Vec<Loss>,
    ) -> Self {
        let awaits_fault = step.fault.is_some();
        let mut evaluator =
            Self { teacher: Some(teacher), own, baseline, awaits_fault, losses, ..Self::begin(step, session) };
        if evaluator.losses.is_empty() {
            // The student may have created objects since the previous step.
            evaluator.renew_baseline(session);
        } else {
            evaluator.broken = Some((session.world().now(), evaluator.rules.len() - 1, evaluator.losses_in_english()));
            (evaluator.has_failed_at_start, evaluator.awaits_fault) = (true, false);
        }
        evaluator
    }

    fn renew_baseline(&mut self, session: &Session) {
        self.baseline = Arc::new(Inventory::of_own(session.world(), &self.own).or(&self.baseline));
    }

    pub(super) fn baseline(&self) -> &Inventory {
        &self.baseline
    }

    pub(super) fn awaits_fault(&self) -> bool {
        self.awaits_fault
    }

    /// Takes the state after the step's fault as the one to preserve.
    pub(super) fn accept_fault(&mut self, session: &Session) {
        self.awaits_fault = false;
        self.renew_baseline(session);
    }

    /// What the step must preserve and `session` lacks.
    fn losses_in(&self, session: &Session) -> Vec<Loss> {
        let keep = self.step.rules.last().and_then(Keep::of_rule);
        keep.map(|keep| keep.losses(&self.baseline, &Inventory::of_own(session.world(), &self.own))).unwrap_or_default()
    }

    /// What a failed attempt lost, one sentence each.
    pub(super) fn losses(&self) -> Vec<i18n::Text> {
        self.baseline.describe(&self.losses)
    }

    /// The entries of `changes` that would allow those losses.
    pub(super) fn lost_items(&self) -> Vec<String> {
        let items: BTreeSet<String> = self.losses.iter().filter_map(Loss::item).collect();
        items.into_iter().collect()
    }

    fn losses_in_english(&self) -> String {
        i18n::Text::join(self.losses(), " ").render(Locale::ENGLISH)
    }

    /// Whether something was lost before the step began.
    pub(super) fn has_failed_at_start(&self) -> bool {
        self.has_failed_at_start
    }

    pub(super) fn was_held(&self) -> bool {
        self.was_held
    }

    /// Whether a command of the student is attached to a container. Ctrl-C would stop the container, so the step waits.
    pub(super) fn is_attached(&self, session: &Session) -> bool {
        let mut terminals = session.terminals().iter().map(|terminal| terminal.id);
        self.teacher.is_some_and(|teacher| terminals.any(|id| id != teacher && session.is_attached(id)))
    }

    /// The session when the step was completed or failed.
    pub(super) fn end(&self) -> Option<&Session> {
        self.end_session.as_deref()
    }

    /// The view for a text about the end of the step. The command that ended it may not have returned yet.
    pub(super) fn final_view(&self) -> Option<StepView<'_>> {
        Some(StepView { counts_running: true, ..self.plain_view(self.end()?) })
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
        if self.is_over() {
            return;
        }
        let (baseline, own) = (self.baseline.clone(), self.own.clone());
        let view = StepView { baseline: Some(&baseline), ..StepView::new(session, &start, &own) };
        for index in 0..self.when.len() {
            let due = self.when[index].as_mut().is_some_and(|when| *when.judge(&view).0 == Verdict::True);
            if self.resolved[index].is_none() && due {
                self.resolve(index, &view);
            }
        }
        // A violation from an earlier instant counts, even if it has just ended.
        if self.violation.as_ref().is_some_and(|(since, ..)| *since < now) {
            (self.broken, self.end_session) = (self.violation.take(), Some(Arc::new(session.clone())));
            return;
        }
        let held = |since: Option<Time>, stable| since.is_some_and(|since| now >= since && now - since >= stable);
        let was_stable = held(self.holds_since, self.step.stable) && self.holds_since.is_some_and(|since| since < now);
        let was_stable = was_stable && self.trials.pass(&self.step, &start, &own, &mut self.history);
        let finished = session.done_since(self.commands_seen);
        if session.done() > self.commands_seen {
            if self.holds_without_queries(&view) {
                self.counted.extend(self.commands_seen..session.done());
            }
            self.missed_why |= self.fails_only_on_why(&view);
            // An earlier model matched text that today's answer lacks. Its recording shows that by entering the next step.
            self.was_held |= self.missed_why && !session.world().env.rules.why_has_one_answer;
            self.commands_seen = session.done();
        }
        let check_view = StepView { counted: Some(&self.counted), ..view };
        let holds = self.check.holds(&check_view);
        match self.trials {
            Trials::Passed => {}
            _ if !holds => self.trials = Trials::NotDue,
            Trials::Due(_) | Trials::Failed(_) if !finished.iter().any(|command| changes_cluster(command)) => {}
            _ => {
                self.trials = Trials::Due(Arc::new(session.clone()));
                self.holds_since = None;
            }
        }
        self.holds_since = if holds { self.holds_since.or(Some(now)) } else { None };
        self.find_violation(session, &view);
        let is_stable =
            held(self.holds_since, self.step.stable) && self.trials.pass(&self.step, &start, &own, &mut self.history);
        if (was_stable || is_stable) && self.violation.is_none() {
            if self.is_attached(session) {
                (self.was_held, self.holds_since) = (true, None);
                self.trials = Trials::of(&self.step);
            } else {
                self.complete(session);
            }
        }
    }

    fn holds_without_queries(&self, view: &StepView) -> bool {
        // If a stored step ended sooner, the rest of its commands could fail the next one.
        if !view.session.world().env.rules.lists_name_queries {
            return self.check.condition().holds_without_literal(view, &is_read_only);
        }
        self.check.condition().holds_without(view, &is_read_only)
    }

    /// The phrases of swarmlab's own output that are all that the check lacks. Empty if it lacks anything else.
    pub(super) fn missing_phrases(&self, session: &Session) -> Vec<String> {
        let view = self.plain_view(session);
        let exact = StepView { counted: Some(&self.counted), ..view };
        // Under earlier rules, `missed_why` decides about an answer of `why`.
        let covers_why = session.world().env.rules.why_has_one_answer;
        let is_covered =
            |command: &CompletedCommand| command.has_own_prose && (covers_why || command.program() != "why");
        let holds_with = |assumes: &dyn Fn(&str) -> bool| {
            let assumes = |command: &CompletedCommand, phrase: &str| is_covered(command) && assumes(phrase);
            self.check.condition().judge(&StepView { assumes_printed: Some(&assumes), ..exact }) == Verdict::True
        };
        let asked = RefCell::new(BTreeSet::new());
        let holds_with_all = holds_with(&|phrase| {
            asked.borrow_mut().insert(phrase.to_owned());
            true
        });
        if holds_with(&|_| false) {
            return Vec::new();
        }
        let asked = Vec::from_iter(asked.into_inner());
        // The check may require another phrase to be absent.
        match asked.iter().find(|one| holds_with(&|phrase| phrase == *one)) {
            Some(one) => vec![one.clone()],
            None if holds_with_all => asked,
            None => Vec::new(),
        }
    }

    fn fails_only_on_why(&self, view: &StepView) -> bool {
        if !view.session.done_since(view.commands_before).iter().any(|command| command.words[0] == "why") {
            return false;
        }
        let exact = StepView { counted: Some(&self.counted), ..*view };
        let assumed = StepView { assumes_printed: Some(&|command, _| command.is("why")), ..exact };
        self.step.check.judge(&assumed) == Verdict::True && self.step.check.judge(&exact) != Verdict::True
    }

    fn find_violation(&mut self, session: &Session, view: &StepView) {
        let mut rules = self.rules.iter_mut().zip(&self.step.rules);
        let violated = rules.position(|(watcher, rule)| {
            let wrong = if rule.holds { Verdict::False } else { Verdict::True };
            !(self.awaits_fault && Keep::of_rule(rule).is_some()) && *watcher.judge(view).0 == wrong
        });
        self.losses = if violated.is_some() && !self.awaits_fault { self.losses_in(session) } else { Vec::new() };
        self.violation = violated.map(|index| match self.losses.is_empty() {
            true => (view.now(), index, self.step.rules[index].condition.explain(view)),
            false => (view.now(), index, self.losses_in_english()),
        });
    }

    /// Completes the step, and resolves the remaining predictions.
    pub(super) fn complete(&mut self, session: &Session) {
        let (start, own) = (self.start_session.clone(), self.own.clone());
        (self.done, self.end_session) = (Some(session.world().now()), Some(Arc::new(session.clone())));
        for index in 0..self.resolved.len() {
            if self.resolved[index].is_none() {
                self.resolve(index, &StepView::new(session, &start, &own));
            }
        }
    }

    /// Whether a rule is violated at this instant. That fails the attempt only once time has advanced.
    pub(super) fn is_violating(&self) -> bool {
        self.violation.is_some() && !self.is_over()
    }

    /// If the check holds, the end of its stability period.
    pub fn lasts_until(&self) -> Option<Time> {
        if self.is_over() || self.failed_trials_at().is_some() {
            return None;
        }
        self.holds_since.map(|since| since + self.step.stable)
    }

    /// If trials have failed on the cluster as it is, the time of the state that they copied.
    pub(super) fn failed_trials_at(&self) -> Option<Time> {
        if matches!(self.trials, Trials::Failed(_)) { self.holds_since } else { None }
    }

    /// The failure of the trial that has this entry of `missing`.
    pub(super) fn failed_trial(&self, place: usize) -> Option<&Failure> {
        self.trials.failures().find(|failure| failure.place == place)
    }

    pub(super) fn trials(&self) -> &Trials {
        &self.trials
    }

    pub(super) fn awaits_trials(&self) -> bool {
        matches!(self.trials, Trials::Due(_))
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

    /// A view in which every command counts, however early it was run.
    pub(super) fn plain_view<'a>(&'a self, session: &'a Session) -> StepView<'a> {
        StepView::new(session, &self.start_session, &self.own)
    }

    fn view<'a>(&'a self, session: &'a Session) -> StepView<'a> {
        StepView { counted: Some(&self.counted), ..self.plain_view(session) }
    }

    /// Whether the check fails only for want of read-only commands.
    pub(super) fn lacks_only_queries(&self, session: &Session) -> bool {
        self.holds_since.is_none() && self.holds_without_queries(&self.view(session))
    }

    /// Explains why the check does not hold, with the observed values.
    pub fn missing(&self, session: &Session) -> String {
        match self.trials.failures().next() {
            Some(failure) => failure.explanation.clone(),
            None => self.step.check.explain(&self.view(session)),
        }
    }

    /// The unmet parts of the check, for display to the student.
    pub fn lacks(&self, session: &Session) -> Vec<UnmetCondition> {
        self.unmet(&self.view(session))
    }

    /// The parts of the check that were unmet when the step began.
    pub(super) fn lacked_at_start(&self) -> Vec<UnmetCondition> {
        self.unmet(&self.plain_view(self.start()))
    }

    /// A trial is listed only once it has failed.
    fn unmet(&self, view: &StepView) -> Vec<UnmetCondition> {
        let mut unmet = self.step.check.lacks(view, self.step.challenge);
        for (trial, _) in self.step.check.trials(self.step.challenge) {
            if self.failed_trial(trial).is_none() {
                unmet.retain(|part| !matches!(part, UnmetCondition::Other { place, .. } if *place == trial));
            }
        }
        unmet
    }

    /// The objects that the unmet parts of the check are about.
    pub(super) fn subjects(&self, session: &Session) -> Vec<Subject> {
        self.check.condition().focus(&self.view(session)).subjects
    }

    /// Whether a matching command was run during the step, even if too early to count.
    pub fn was_typed(&self, session: &Session, command: &str, printed: Option<&str>, success: Option<bool>) -> bool {
        self.plain_view(session).typed(command, printed, success) == Ok(true)
    }
}
