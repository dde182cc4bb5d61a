//! A student's progress through a lesson, derived from the session's inputs and events.
//!
//! Lesson actions (answering, injecting a fault, opening a hint, continuing) are recorded as notes typed at the
//! lesson's own terminal. Replaying a recording therefore reproduces the student's progress. A flow only reads the
//! session; [`Guide`](super::Guide) types the notes.

use super::copies::FailedTrials;
use super::evaluation::StepView;
use super::keep::{Inventory, Keep, Loss};
use super::own_swarm::{OwnSwarms, OwnView};
use super::{Lesson, Prediction, PredictionOutcome, Step, StepEvaluator};
use crate::engine::{Time, work};
use crate::i18n::Text;
use crate::session::{Directive, Input, Session, TerminalId, is_read_only_line};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The student's current phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// Before the first step.
    Intro,
    /// Waiting for an answer to the prediction with this index.
    Prediction(usize),
    /// Waiting for the student to inject the fault.
    Ready,
    /// The step is in progress.
    Task,
    /// A rule was violated, so the step must be restarted.
    Broken,
    /// The step is done.
    Done,
    /// The lesson is complete.
    Over,
}

/// An answer to a prediction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The index of the chosen option.
    pub option: usize,
    /// Confidence, from 1 (a guess) to 3 (certain).
    pub sure: u8,
}

/// The answer that counts for a graded prediction. It may come from another revision, so it holds the option's id.
#[derive(Clone, Debug)]
pub(super) struct FirstAnswer {
    pub option: String,
    pub confidence: u8,
}

impl FirstAnswer {
    pub(super) fn into_note(self, prediction: &str) -> Directive {
        Directive::FirstAnswer { prediction: prediction.to_owned(), option: self.option, confidence: self.confidence }
    }
}

/// The student's results for one step.
#[derive(Clone, Debug, Default)]
pub struct StepRecord {
    /// The answer to each prediction.
    pub answers: Vec<Option<Answer>>,
    /// The outcome of each prediction, or `None` if its experiment has not taken place.
    pub resolved: Vec<Option<PredictionOutcome>>,
    /// Hints that were opened before the step was done.
    pub hints: usize,
    /// Hints opened after the step was done, which do not count as help.
    pub late: usize,
    /// The solution was shown.
    pub assisted: bool,
    /// When the student reached the step.
    pub reached: Option<Time>,
    /// When it was done.
    pub done: Option<Time>,
    /// Number of Docker commands that the student typed.
    pub commands: usize,
    /// Number of rule violations.
    pub broken: usize,
}

/// The state machine of a student's progress through a lesson.
#[derive(Clone, Debug)]
pub struct Flow {
    /// The lesson.
    pub lesson: Arc<Lesson>,
    /// The terminal that runs the lesson's commands.
    lesson_terminal: TerminalId,
    /// Number of session inputs processed.
    inputs_read: usize,
    /// The current step's index, or the number of steps when all are done.
    step_index: usize,
    phase: Phase,
    evaluator: Option<StepEvaluator>,
    own: Arc<OwnSwarms>,
    /// The cluster when the previous step was completed, or when the lesson began.
    baseline: Arc<Inventory>,
    /// Number of session inputs at that moment.
    inputs_before_step: usize,
    /// The first losses since then, if the next step has not begun. They count even if the student has reversed them,
    /// because scaling up and back, for example, moves tasks.
    early_losses: Vec<Loss>,
    /// Number of finished commands when `early_losses` was last updated.
    commands_checked: usize,
    /// The inputs went on to the next step, although the current one was not complete.
    pub(super) missed_step: bool,
    /// The fault that the lesson must type next.
    pending_fault: Option<String>,
    /// The first unexpected input at the lesson's terminal, which indicates tampering.
    pub foul: Option<String>,
    /// The indices of the challenges whose answer a hint or `why` has shown, or may have.
    pub(super) answers_shown: BTreeSet<usize>,
    /// By the id of the graded prediction.
    pub(super) first_answers: BTreeMap<String, FirstAnswer>,
    /// A challenge has the mark that it got in another attempt.
    pub(super) is_retake: bool,
    /// The [work] that checks and their trials have taken.
    pub(super) work: u64,
    /// The results of each step.
    pub records: Vec<StepRecord>,
}

impl Flow {
    /// Starts in the introduction. Inputs already in the session are treated as the lesson's setup.
    pub fn new(lesson: Arc<Lesson>, lesson_terminal: TerminalId, session: &Session) -> Self {
        let record = |step: &Arc<Step>| StepRecord {
            answers: vec![None; step.predictions.len()],
            resolved: vec![None; step.predictions.len()],
            ..StepRecord::default()
        };
        let records = lesson.steps.iter().map(record).collect();
        let read = session.inputs().len();
        Self {
            lesson,
            lesson_terminal,
            inputs_read: read,
            step_index: 0,
            phase: Phase::Intro,
            evaluator: None,
            own: Arc::new(OwnSwarms::ALL.settled(session.world())),
            baseline: Arc::new(Inventory::of(session.world())),
            inputs_before_step: read,
            early_losses: Vec::new(),
            commands_checked: session.done(),
            pending_fault: None,
            foul: None,
            missed_step: false,
            answers_shown: BTreeSet::new(),
            first_answers: BTreeMap::new(),
            is_retake: false,
            work: 0,
            records,
        }
    }

    /// The current phase.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// Whether the student has yet to solve a challenge, and has not been shown its answer.
    pub(crate) fn is_in_challenge(&self) -> bool {
        matches!(self.phase, Phase::Prediction(_) | Phase::Ready | Phase::Task | Phase::Broken)
            && self.step().is_some_and(|step| step.challenge)
            && !self.was_answer_shown(self.step_index)
    }

    /// Whether `why` must leave out its repair. The problem that a challenge poses often arises in the step before it.
    pub(super) fn withholds_repair(&self) -> bool {
        let Some(step) = self.step() else { return false };
        let needs_answer = step.check.source().contains("printed(\"why");
        let teaches_why = step.solution.iter().any(|line| line.source().starts_with("why"));
        match self.phase {
            Phase::Intro => self.is_open_challenge(0),
            Phase::Done => self.is_open_challenge(self.step_index + 1),
            _ if needs_answer => false,
            _ => self.is_in_challenge() || (self.is_open_challenge(self.step_index + 1) && !teaches_why),
        }
    }

    fn is_open_challenge(&self, index: usize) -> bool {
        self.lesson.steps.get(index).is_some_and(|step| step.challenge) && !self.was_answer_shown(index)
    }

    pub(super) fn was_answer_shown(&self, step: usize) -> bool {
        self.records[step].assisted || self.answers_shown.contains(&step)
    }

    /// Earlier releases did not record whether help had shown an answer, so any help in their challenges counts.
    fn note_unrecorded_answer(&mut self, session: &Session) {
        if !self.is_in_challenge() || session.is_in_challenge() {
            return;
        }
        let since = self.evaluator.as_ref().map_or(session.done(), |evaluator| evaluator.start().done());
        let asked_why = session.done_since(since).iter().any(|command| command.is("why"));
        if asked_why || self.records[self.step_index].hints > 0 {
            self.answers_shown.insert(self.step_index);
        }
    }

    /// Whether a fault was requested but not yet typed.
    pub(super) fn has_pending_fault(&self) -> bool {
        self.pending_fault.is_some()
    }

    /// The requested fault, which must be typed next.
    pub(super) fn due_fault(&self) -> Option<&str> {
        self.pending_fault.as_deref()
    }

    /// The terminal that runs the lesson's commands.
    pub fn teacher(&self) -> TerminalId {
        self.lesson_terminal
    }

    pub(super) fn inputs_read(&self) -> usize {
        self.inputs_read
    }

    pub(super) fn inputs_before_step(&self) -> usize {
        self.inputs_before_step
    }

    /// The cluster when a step was last completed, or when the lesson began.
    pub(super) fn baseline(&self) -> &Inventory {
        &self.baseline
    }

    /// Whether something that the next step must preserve was lost before it began.
    pub(super) fn has_early_losses(&self) -> bool {
        !self.early_losses.is_empty()
    }

    /// What the next step must preserve and has been lost by now, one sentence each.
    pub(super) fn early_losses(&self, session: &Session) -> Vec<Text> {
        if matches!(self.phase, Phase::Task | Phase::Broken | Phase::Over) {
            return Vec::new();
        }
        // The loss may have followed the end of its command, which is when the flow last looked.
        let mut flow = self.clone();
        work::uncounted(|| flow.find_early_losses(session));
        self.baseline.describe(&flow.early_losses)
    }

    /// Whether a recorded `next` would be accepted.
    pub(super) fn accepts_next(&self) -> bool {
        matches!(self.phase, Phase::Intro | Phase::Done) || self.was_held()
    }

    /// Whether an earlier release may have completed the step by now, so that its recording continues with `next`.
    fn was_held(&self) -> bool {
        self.phase == Phase::Task && self.evaluator.as_ref().is_some_and(StepEvaluator::was_held)
    }

    /// The current step's index, or `None` when all are done.
    pub fn step_index(&self) -> Option<usize> {
        (self.step_index < self.lesson.steps.len()).then_some(self.step_index)
    }

    /// The current step.
    pub fn step(&self) -> Option<&Arc<Step>> {
        self.lesson.steps.get(self.step_index)
    }

    /// The prediction that waits for an answer.
    pub(super) fn open_prediction(&self) -> Option<&Prediction> {
        let Phase::Prediction(index) = self.phase else { return None };
        self.step()?.predictions.get(index)
    }

    /// Whether an answered prediction earns its points.
    pub(super) fn earns_points(&self, prediction: &Prediction) -> bool {
        !prediction.is_graded
            || self.first_answers.get(&prediction.id).is_some_and(|first| prediction.is_key(&first.option))
    }

    /// The results of the current step.
    pub fn record(&self) -> Option<&StepRecord> {
        self.records.get(self.step_index)
    }

    /// The evaluator of the current step, once it has begun.
    pub(crate) fn evaluator(&self) -> Option<&StepEvaluator> {
        self.evaluator.as_ref()
    }

    /// The best run of the current step's trials, unless the step is done.
    pub(super) fn best_trials(&self) -> Option<&FailedTrials> {
        self.evaluator.as_ref().filter(|evaluator| evaluator.done.is_none())?.history.best()
    }

    pub(super) fn own_swarms(&self) -> &OwnSwarms {
        &self.own
    }

    /// The view in which the lesson's texts and commands are filled in.
    pub(super) fn view<'a>(&'a self, session: &'a Session) -> StepView<'a> {
        match &self.evaluator {
            Some(evaluator) => evaluator.plain_view(session),
            None => StepView::new(session, session, &self.own),
        }
    }

    /// The commands of the current step's fault, if it is injected now.
    pub(super) fn fault(&self, session: &Session) -> Option<String> {
        Some(self.step()?.fault.as_ref()?.filled(&OwnView::new(session.world(), &self.own)))
    }

    /// Updates the progress. Call this after every event and input.
    pub fn follow(&mut self, session: &Session) {
        let work_before = work::spent();
        while let Some(entry) = session.inputs().get(self.inputs_read) {
            self.inputs_read += 1;
            if let Input::Typed { terminal, text } = &entry.input
                && *terminal == self.lesson_terminal
            {
                // Evaluate the state so far before applying this input.
                self.evaluate(session);
                let due = self.pending_fault.take();
                match Directive::parse(text) {
                    Some(directive) if due.is_none() => self.apply(directive, session),
                    None if due.as_deref() == Some(text) => {}
                    _ => {
                        self.foul.get_or_insert_with(|| text.clone());
                    }
                }
            }
        }
        self.evaluate(session);
        self.work += work::spent() - work_before;
    }

    fn evaluate(&mut self, session: &Session) {
        if self.phase != Phase::Task {
            if session.done() != self.commands_checked {
                self.find_early_losses(session);
            }
            return;
        }
        let (Some(evaluator), Some(record)) = (&mut self.evaluator, self.records.get_mut(self.step_index)) else {
            return;
        };
        let teacher = self.lesson_terminal;
        if evaluator.awaits_fault()
            && self.pending_fault.is_none()
            && (session.is_idle(teacher) || session.is_loading(teacher))
        {
            evaluator.accept_fault(session);
        }
        evaluator.look(session);
        let predictions = self.lesson.steps[self.step_index].predictions.iter().zip(&evaluator.resolved);
        for (scored, (prediction, outcome)) in record.resolved.iter_mut().zip(predictions) {
            if scored.is_none() {
                *scored = outcome.as_ref().filter(|outcome| prediction.took_place(outcome)).cloned();
            }
        }
        if evaluator.broken.is_some() {
            record.broken += 1;
            self.phase = Phase::Broken;
        } else if evaluator.done.is_some() {
            record.done = evaluator.done;
            let completed = session.done_since(evaluator.start().done()).iter().map(Arc::as_ref);
            let started = evaluator.start().world().now();
            let mut commands = Vec::from_iter(completed);
            if session.world().env.rules.running_commands_count {
                commands.extend(session.running_commands().filter(|command| command.started() >= started));
            }
            let docker_commands = commands
                .iter()
                .filter(|command| command.terminal != self.lesson_terminal && command.words[0] == "docker");
            record.commands = docker_commands.count();
            self.own = Arc::new(self.own.settled(session.world()));
            self.baseline = Arc::new(Inventory::of_own(session.world(), &self.own).or(evaluator.baseline()));
            self.inputs_before_step = session.inputs().len();
            self.note_unrecorded_answer(session);
            self.phase = Phase::Done;
        }
    }

    fn find_early_losses(&mut self, session: &Session) {
        self.commands_checked = session.done();
        let next = match self.phase {
            Phase::Intro | Phase::Prediction(_) | Phase::Ready => self.step_index,
            Phase::Done => self.step_index + 1,
            Phase::Task | Phase::Broken | Phase::Over => return,
        };
        let keep = self.lesson.steps.get(next).and_then(|step| step.rules.last()).and_then(Keep::of_rule);
        if let Some(keep) = keep.filter(|_| self.early_losses.is_empty()) {
            let now = Inventory::of_own(session.world(), &self.own);
            let outcome = keep.lost_outcome();
            self.early_losses = keep.without_exceptions().losses(&self.baseline, &now);
            if outcome.is_some() && self.early_losses.is_empty() && self.has_changes_since_last_step(session) {
                self.early_losses.extend(outcome);
            }
        }
    }

    fn has_changes_since_last_step(&self, session: &Session) -> bool {
        let mut inputs = session.inputs().iter().enumerate().skip(self.inputs_before_step);
        inputs.any(|(index, entry)| {
            let Input::Typed { terminal, text } = &entry.input else { return false };
            *terminal != self.lesson_terminal && !is_read_only_line(text) && !session.had_no_effect(index)
        })
    }

    fn apply(&mut self, directive: Directive, session: &Session) {
        match (directive, self.phase) {
            (Directive::Next(_), Phase::Intro) => self.enter(0, session),
            (Directive::Next(_), Phase::Done) => self.enter(self.step_index + 1, session),
            (Directive::Next(_), Phase::Task) if self.was_held() => {
                self.evaluator.iter_mut().for_each(|evaluator| evaluator.complete(session));
                self.evaluate(session);
                self.enter(self.step_index + 1, session);
            }
            (Directive::Next(_), Phase::Task | Phase::Broken) => self.missed_step = true,
            (Directive::Help { step, hints, assisted }, _) => {
                if let Some(record) = self.lesson.step(&step).and_then(|(index, _)| self.records.get_mut(index)) {
                    record.hints = record.hints.max(hints);
                    record.assisted |= assisted;
                }
            }
            (Directive::Answer { prediction, option, confidence }, Phase::Prediction(index)) => {
                self.answer(index, &prediction, &option, confidence, session);
            }
            (Directive::FirstAnswer { prediction, option, confidence }, _) => {
                self.first_answers.entry(prediction).or_insert(FirstAnswer { option, confidence });
            }
            (Directive::Release(_), Phase::Ready) => {
                self.find_early_losses(session);
                self.pending_fault = self.fault(session);
                self.begin(session);
            }
            (Directive::Hint(_), Phase::Done) => self.records[self.step_index].late += 1,
            (Directive::Hint(_), _) => {
                self.records.get_mut(self.step_index).into_iter().for_each(|record| record.hints += 1);
                self.note_unrecorded_answer(session);
            }
            (Directive::Retake, _) => self.is_retake = true,
            (Directive::AnswerShown(step), _) => {
                self.answers_shown.extend(self.lesson.step(&step).map(|(index, _)| index))
            }
            (Directive::Solution, Phase::Prediction(_) | Phase::Ready | Phase::Task | Phase::Broken) => {
                self.records.get_mut(self.step_index).into_iter().for_each(|record| record.assisted = true);
            }
            _ => {}
        }
    }

    fn answer(&mut self, index: usize, id: &str, option: &str, confidence: u8, session: &Session) {
        let Some(prediction) = self.step().and_then(|step| step.predictions.get(index)) else { return };
        let chosen = prediction.options.iter().position(|choice| choice.id == option);
        let confidence = Some(confidence).filter(|confidence| (1..=3).contains(confidence));
        if let (true, Some(chosen), Some(confidence)) = (prediction.id == id, chosen, confidence) {
            if prediction.is_graded {
                self.first_answers
                    .entry(id.to_owned())
                    .or_insert(FirstAnswer { option: option.to_owned(), confidence });
            }
            self.records[self.step_index].answers[index] = Some(Answer { option: chosen, sure: confidence });
            self.prepare(session);
        }
    }

    fn enter(&mut self, step: usize, session: &Session) {
        self.find_early_losses(session);
        (self.step_index, self.evaluator) = (step, None);
        if step >= self.lesson.steps.len() {
            self.phase = Phase::Over;
            return;
        }
        self.records[step].reached.get_or_insert(session.world().now());
        self.prepare(session);
    }

    /// Moves to the next unanswered prediction, else waits for the fault, else begins the step.
    fn prepare(&mut self, session: &Session) {
        let record = &self.records[self.step_index];
        match record.answers.iter().position(Option::is_none) {
            Some(unanswered) => self.phase = Phase::Prediction(unanswered),
            None if self.lesson.steps[self.step_index].fault.is_some() => self.phase = Phase::Ready,
            None => self.begin(session),
        }
    }

    fn begin(&mut self, session: &Session) {
        let (step, baseline) = (self.lesson.steps[self.step_index].clone(), self.baseline.clone());
        let losses = std::mem::take(&mut self.early_losses);
        self.own = Arc::new(self.own.during(&self.lesson, self.step_index));
        let (teacher, own) = (self.lesson_terminal, self.own.clone());
        self.evaluator = Some(StepEvaluator::begin_in_lesson(step, session, teacher, own, baseline, losses));
        self.phase = Phase::Task;
    }
}
