//! Runs a lesson on a timeline: types the lesson's commands and keeps the [`Flow`] in sync, including across rewinds.
//!
//! The lesson has its own terminal. The guide does no I/O: both plain mode and the terminal UI are built on it.

mod rewind;

use super::Owner;
use super::{Flow, Follower, Lesson, Line, Phase};
use crate::engine::limits::MAX_DURATION;
use crate::engine::{Duration, Time};
use crate::observe::WorldView;
use crate::scenario::run::RunOptions;
use crate::session::Directive;
use crate::session::{EnterOutcome, Entry, Session, Stop, TerminalId, Timeline, TravelError};
use std::sync::Arc;

/// Timeout for each prelude command.
const PRELUDE_TIMEOUT: Duration = Duration::from_minutes(30);

/// Drives a lesson on a timeline.
#[derive(Clone, Debug)]
pub struct Guide {
    /// The student's progress.
    pub flow: Flow,
    /// The lesson's terminal.
    pub teacher: TerminalId,
    /// The student's terminal.
    pub learner: TerminalId,
    /// Snapshots of the flow at earlier timeline positions.
    snapshots: Vec<(u64, Flow)>,
    /// The position from which the current step restarts.
    restart_position: u64,
    /// The last position observed.
    last_position: u64,
    /// The inputs at that position.
    inputs: Arc<[Entry]>,
    seed: u64,
    /// Nobody reads a rehearsal's recording, so it does not keep the commands that it discards.
    is_rehearsal: bool,
}

/// Timeout for the commands of a fault.
const FAULT_TIMEOUT: Duration = Duration::from_minutes(2);

/// Whether a step was completed after the session's time. Its stability period can pass without an event, so the
/// position alone does not tell.
fn is_ahead(flow: &Flow, session: &Session) -> bool {
    flow.records.iter().any(|record| record.done > Some(session.world().now()))
}

impl Guide {
    /// Sets up a lesson: builds its cluster, runs its prelude and opens the student's terminal.
    ///
    /// # Errors
    ///
    /// Fails if the lesson's host is missing or its prelude fails.
    pub fn open(lesson: &Arc<Lesson>, seed: Option<u64>, width: Option<u16>) -> Result<(Timeline, Self), String> {
        Self::open_in_model(lesson, seed, width, None)
    }

    /// Like [`Self::open`], with the rules of an earlier `model` from the prelude on.
    pub(super) fn open_in_model(
        lesson: &Arc<Lesson>,
        seed: Option<u64>,
        width: Option<u16>,
        model: Option<&str>,
    ) -> Result<(Timeline, Self), String> {
        let mut config = lesson.start.config_with(&RunOptions { seed, ..RunOptions::default() });
        // Close the image catalogue, so that a mistyped image name fails.
        config.catalogue.close();
        let mut session = Session::new(&config);
        for (path, file) in &lesson.start.files {
            session.put_file(path, file.content().as_bytes());
        }
        let host = session.world().host_named(&lesson.on).ok_or("the lesson has no host")?;
        let teacher = session.open(host, None);
        if let Some(model) = model {
            let text = Directive::Rules(model.to_owned()).to_string();
            session.type_stored_lines(teacher, &text).map_err(|error| error.render(&text))?;
        }
        for line in &lesson.prelude {
            let text = line.filled(&WorldView(session.world()));
            session.type_stored_lines(teacher, &text).map_err(|error| error.render(&text))?;
            let until = session.world().now() + PRELUDE_TIMEOUT;
            let stop = session.run_terminal(teacher, until);
            let printed: String = session.take_output(teacher).into_iter().map(|chunk| chunk.text).collect();
            if stop != Stop::Idle || session.terminal(teacher).status != 0 {
                return Err(format!("prelude command `{text}` failed:\n{}", printed.trim_end()));
            }
        }
        let until = session.world().now() + lesson.settle;
        if let Stop::Broken(text) = session.run(until, |_| true) {
            return Err(text);
        }
        let learner = session.open(host, width);
        let text = Directive::Begin { lesson: lesson.id.clone(), revision: lesson.revision }.to_string();
        session.type_lines(teacher, &text).map_err(|error| error.render(&text))?;
        let flow = Flow::new(lesson.clone(), teacher, &session);
        let from = session.position();
        let snapshots = vec![(from, flow.clone())];
        let inputs = session.inputs().into();
        Ok((
            Timeline::new(session),
            Self {
                flow,
                teacher,
                learner,
                snapshots,
                restart_position: from,
                last_position: from,
                inputs,
                seed: config.seed.0,
                is_rehearsal: false,
            },
        ))
    }

    /// Resumes at the end of a replayed recording.
    pub fn resume(follower: Follower, timeline: &Timeline) -> Option<Self> {
        let Follower { flow, snapshots: saved, restart_position: from, learner, .. } = follower;
        let mut flow = flow?;
        flow.follow(timeline.present());
        Some(Self {
            teacher: flow.teacher(),
            flow,
            learner,
            snapshots: saved,
            restart_position: from,
            last_position: timeline.present().position(),
            inputs: timeline.present().inputs().into(),
            seed: timeline.recording().start.seed.0,
            is_rehearsal: false,
        })
    }

    /// A guide that only describes the end of a replay.
    pub(super) fn at_end(flow: Flow, session: &Session) -> Self {
        let teacher = flow.teacher();
        let position = session.position();
        let inputs = session.inputs().into();
        Self {
            flow,
            teacher,
            learner: teacher,
            snapshots: Vec::new(),
            restart_position: position,
            last_position: position,
            inputs,
            seed: session.recording().start.seed.0,
            is_rehearsal: false,
        }
    }

    /// Types a line at the student's or the lesson's terminal.
    ///
    /// # Errors
    /// As [`Timeline::enter`].
    pub fn enter(
        &mut self,
        timeline: &mut Timeline,
        terminal: TerminalId,
        text: &str,
    ) -> Result<EnterOutcome, TravelError> {
        if terminal != self.teacher {
            self.declare_challenge(timeline);
        }
        if !timeline.is_past() {
            self.save_snapshot(timeline.present().position());
        }
        if terminal == self.teacher {
            timeline.distrust_next_line(terminal);
        }
        let entered = timeline.enter(terminal, text);
        self.look(timeline);
        entered
    }

    /// Tells the session whether the student is in a challenge or just before one, if that has changed.
    fn declare_challenge(&mut self, timeline: &mut Timeline) {
        // An incident has its own restriction.
        let is_challenge = self.flow.withholds_repair() && !timeline.is_restricted();
        if is_challenge != timeline.present().is_in_challenge() && !self.flow.has_pending_fault() {
            let note = if is_challenge { Directive::ChallengeBegins } else { Directive::ChallengeEnds };
            self.record_note(timeline, &note);
        }
    }

    fn save_snapshot(&mut self, position: u64) {
        self.snapshots.retain(|(saved_at, _)| *saved_at < position);
        self.snapshots.push((position, self.flow.clone()));
    }

    /// Syncs the flow after the timeline has advanced or been rewound.
    pub fn look(&mut self, timeline: &mut Timeline) {
        let present = timeline.present();
        let is_rewound = present.position() < self.last_position || is_ahead(&self.flow, present);
        let abandoned = is_rewound.then(|| self.flow.clone());
        if abandoned.is_some() {
            self.restore_snapshot(timeline.present());
            // Undoing a fault also undoes its request, so the student must inject it again.
            let fault_pending = self.flow.has_pending_fault();
            let before =
                self.snapshots.iter().rev().find(|(_, flow)| !flow.has_pending_fault()).map(|(position, _)| *position);
            if let (true, Some(position)) = (fault_pending && !timeline.is_past(), before)
                && timeline.seek_position(position).is_ok()
            {
                if timeline.is_past() {
                    timeline.fork();
                }
                self.restore_snapshot(timeline.present());
            }
        }
        self.flow.follow(timeline.present());
        self.last_position = timeline.present().position();
        let inputs = timeline.present().inputs();
        if abandoned.is_some() || inputs.len() != self.inputs.len() {
            let earlier = std::mem::replace(&mut self.inputs, inputs.into());
            if let Some(abandoned) = abandoned {
                self.record_discarded(timeline, &earlier, &abandoned);
            }
        }
    }

    pub(super) fn owner(&self) -> Owner {
        Owner::new(&self.inputs, &self.flow.lesson.id, self.seed)
    }

    /// Restores the flow's latest snapshot at or before this state of the session.
    fn restore_snapshot(&mut self, session: &Session) {
        let position = session.position();
        self.snapshots.retain(|(saved_at, flow)| *saved_at <= position && !is_ahead(flow, session));
        if let Some((_, flow)) = self.snapshots.last() {
            self.flow = flow.clone();
        }
        self.restart_position = self.restart_position.min(position);
    }

    /// Restores the progress that the student had in this earlier state of the session.
    pub fn recall_to(&mut self, session: &Session) {
        match self.snapshots.first().cloned() {
            // Before the lesson began, use the initial flow.
            Some((first, flow)) if first > session.position() => self.flow = flow,
            _ => {
                self.restore_snapshot(session);
                self.flow.follow(session);
            }
        }
    }

    /// Advances time, like [`Timeline::run`].
    pub fn run(&mut self, timeline: &mut Timeline, until: Time) -> Stop {
        let flow = &mut self.flow;
        let stop = timeline.run_and(until, |session| {
            flow.follow(session);
            true
        });
        self.look(timeline);
        stop
    }

    /// Advances time until a terminal is at its prompt, like [`Timeline::run_terminal`].
    pub fn run_terminal(&mut self, timeline: &mut Timeline, terminal: TerminalId, until: Time) -> Stop {
        let flow = &mut self.flow;
        let stop = timeline.run_terminal_and(terminal, until, |session| flow.follow(session));
        self.look(timeline);
        stop
    }

    /// If the step's check holds, advances time through its stability period.
    pub fn settle(&mut self, timeline: &mut Timeline) -> Stop {
        // Time is paused at the prompt, so the student would otherwise learn of the failure one command late.
        if self.flow.evaluator().is_some_and(super::StepEvaluator::is_violating) {
            return self.work(timeline, timeline.now() + Duration::from_millis(1));
        }
        let Some(until) = self.flow.evaluator().and_then(super::StepEvaluator::lasts_until) else { return Stop::Idle };
        self.run_while(timeline, until, |flow| {
            flow.evaluator().is_some_and(|evaluator| evaluator.lasts_until().is_some())
        })
    }

    /// Advances time while the step is in progress.
    pub fn work(&mut self, timeline: &mut Timeline, until: Time) -> Stop {
        self.run_while(timeline, until, |flow| flow.phase() == Phase::Task)
    }

    fn run_while(&mut self, timeline: &mut Timeline, until: Time, condition: impl Fn(&Flow) -> bool) -> Stop {
        let until = until.min(Time::ZERO + MAX_DURATION);
        let flow = &mut self.flow;
        let stop = timeline.run_and(until, |session| {
            flow.follow(session);
            condition(flow)
        });
        self.look(timeline);
        stop
    }

    /// Records a lesson action as a note for the flow.
    pub(super) fn record_note(&mut self, timeline: &mut Timeline, note: &Directive) {
        // Lesson actions are ignored while the student is viewing the past.
        if !timeline.is_past() {
            let _ = self.enter(timeline, self.teacher, &note.to_string());
        }
    }

    fn record_restart_point(&mut self, timeline: &mut Timeline, note: &Directive) {
        self.record_note(timeline, note);
        self.declare_challenge(timeline);
        self.restart_position = timeline.present().position();
        self.save_snapshot(self.restart_position);
    }

    /// Advances to the next step.
    pub fn next(&mut self, timeline: &mut Timeline) {
        if matches!(self.flow.phase(), Phase::Intro | Phase::Done) {
            let index =
                if self.flow.phase() == Phase::Intro { 0 } else { self.flow.step_index().map_or(0, |at| at + 1) };
            let name = self.flow.lesson.steps.get(index).map_or("end", |step| step.id.as_str()).to_owned();
            self.record_restart_point(timeline, &Directive::Next(name));
        }
    }

    /// Answers the current prediction with an option index and a confidence from 1 to 3.
    pub fn answer(&mut self, timeline: &mut Timeline, option: usize, confidence: u8) {
        let Phase::Prediction(index) = self.flow.phase() else { return };
        let prediction = self.flow.step().and_then(|step| step.predictions.get(index));
        let note = prediction.and_then(|prediction| {
            let option = prediction.options.get(option)?;
            Some(Directive::Answer { prediction: prediction.id.clone(), option: option.id.clone(), confidence })
        });
        if let Some(note) = note {
            self.record_restart_point(timeline, &note);
        }
    }

    /// Injects the step's fault.
    pub fn release(&mut self, timeline: &mut Timeline) {
        let Some(step) = self.flow.step().cloned().filter(|_| self.flow.phase() == Phase::Ready) else { return };
        let Some(text) = self.flow.fault(timeline.present()) else { return };
        self.record_note(timeline, &Directive::Release(step.id.clone()));
        let _ = self.enter(timeline, self.teacher, &text);
        // Wait for the fault to finish, except for a load test, which continues while the student works.
        let (until, teacher, flow) = (timeline.now() + FAULT_TIMEOUT, self.teacher, &mut self.flow);
        timeline.run_and(until, |session| {
            flow.follow(session);
            !session.is_idle(teacher) && !session.is_loading(teacher)
        });
        self.look(timeline);
        self.restart_position = timeline.present().position();
        self.save_snapshot(self.restart_position);
    }

    /// Stores the student's id in the recording.
    pub fn identify(&mut self, timeline: &mut Timeline, student: &str) {
        self.record_note(timeline, &Directive::Student(student.into()));
        self.restart_position = timeline.present().position();
        self.save_snapshot(self.restart_position);
    }

    /// Records that a hint was opened.
    pub fn hint(&mut self, timeline: &mut Timeline) {
        self.declare_challenge(timeline);
        self.record_note(timeline, &Directive::Hint(None));
    }

    /// Records that a hint has shown the answer to the challenge with this id.
    pub(super) fn show_answer(&mut self, timeline: &mut Timeline, step: &str) {
        self.record_note(timeline, &Directive::AnswerShown(step.to_owned()));
    }

    /// Records that the solution was shown.
    pub fn solution(&mut self, timeline: &mut Timeline) {
        self.record_note(timeline, &Directive::Solution);
        self.declare_challenge(timeline);
    }

    /// A guide for a copy of the timeline, which is then thrown away.
    pub(super) fn for_rehearsal(&self) -> Self {
        Self { is_rehearsal: true, ..self.clone() }
    }

    /// A guide for a new timeline that starts at the present of this one.
    pub(super) fn without_history(&self) -> Self {
        let (flow, position) = (self.flow.clone(), self.last_position);
        let inputs = self.inputs.clone();
        Self { snapshots: vec![(position, flow.clone())], flow, restart_position: position, inputs, ..*self }
    }

    /// Renders a text about the end of the step, with the values that its expressions had then.
    pub(super) fn result_text(&self, timeline: &Timeline, line: &Line) -> String {
        match self.flow.evaluator().and_then(super::StepEvaluator::final_view) {
            Some(view) => line.filled(&view),
            None => self.text(timeline, line),
        }
    }

    /// Renders a lesson text with the current values of its expressions.
    pub fn text(&self, timeline: &Timeline, line: &Line) -> String {
        line.filled(&self.flow.view(timeline.present()))
    }
}
