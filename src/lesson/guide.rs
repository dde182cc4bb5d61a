//! Runs a lesson on a timeline: types the lesson's commands and keeps the [`Flow`] in sync, including across rewinds.
//!
//! The lesson has its own terminal. The guide does no I/O: both plain mode and the terminal UI are built on it.

use super::flow::MARK;
use super::judging::StepView;
use super::{Flow, Follower, Lesson, Line, Phase};
use crate::engine::limits::MAX_DURATION;
use crate::engine::{Duration, Time};
use crate::observe::{Observed, View};
use crate::scenario::run::{Options, data_centre};
use crate::session::{Entered, Session, Stop, TerminalId, Timeline, TravelError};
use std::sync::Arc;

/// Timeout for each prelude command.
const PATIENCE: Duration = Duration::from_minutes(30);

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
    kept: Vec<(u64, Flow)>,
    /// The position from which the current step restarts.
    from: u64,
    /// The last position observed.
    seen: u64,
}

/// Timeout for the commands of a fault.
const FAULT: Duration = Duration::from_minutes(2);

impl Guide {
    /// Sets up a lesson: builds its cluster, runs its prelude and opens the student's terminal.
    ///
    /// # Errors
    ///
    /// Fails if the lesson's host is missing or its prelude fails.
    pub fn open(lesson: &Arc<Lesson>, seed: Option<u64>, width: Option<u16>) -> Result<(Timeline, Self), String> {
        let mut centre = data_centre(&lesson.start, &Options { seed, ..Options::default() });
        // Close the image catalogue, so that a mistyped image name fails.
        centre.catalogue.close();
        let mut session = Session::new(&centre);
        for (path, content) in &lesson.start.files {
            session.put_file(path, content.as_bytes());
        }
        let host = session.world().host_named(&lesson.on).ok_or("the lesson has no host")?;
        let teacher = session.open(host, None);
        for line in &lesson.prelude {
            let text = line.filled(&Observed(session.world()));
            session.distrust_next_line(teacher);
            session.type_lines(teacher, &text).map_err(|error| error.render(&text))?;
            let until = session.world().now() + PATIENCE;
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
        let text = format!("{MARK} {} revision {}", lesson.id, lesson.revision);
        session.type_lines(teacher, &text).map_err(|error| error.render(&text))?;
        let flow = Flow::new(lesson.clone(), teacher, &session);
        let from = session.position();
        let kept = vec![(from, flow.clone())];
        Ok((Timeline::new(session), Self { flow, teacher, learner, kept, from, seen: from }))
    }

    /// Resumes at the end of a replayed recording.
    pub fn resume(follower: Follower, timeline: &Timeline) -> Option<Self> {
        let Follower { flow, kept, from, learner, .. } = follower;
        let mut flow = flow?;
        flow.follow(timeline.present());
        Some(Self { teacher: flow.teacher(), flow, learner, kept, from, seen: timeline.present().position() })
    }

    /// Types a line at the student's or the lesson's terminal.
    ///
    /// # Errors
    /// As [`Timeline::enter`].
    pub fn enter(&mut self, timeline: &mut Timeline, at: TerminalId, text: &str) -> Result<Entered, TravelError> {
        if !timeline.is_past() {
            self.keep(timeline.present().position());
        }
        if at == self.teacher {
            timeline.distrust_next_line(at);
        }
        let entered = timeline.enter(at, text);
        self.look(timeline);
        entered
    }

    fn keep(&mut self, position: u64) {
        self.kept.retain(|(kept, _)| *kept < position);
        self.kept.push((position, self.flow.clone()));
    }

    /// Syncs the flow after the timeline has advanced or been rewound.
    pub fn look(&mut self, timeline: &mut Timeline) {
        if timeline.present().position() < self.seen {
            self.recall(timeline.present().position());
            // Undoing a fault also undoes its request, so the student must inject it again.
            let released = self.flow.is_due();
            let before = self.kept.iter().rev().find(|(_, flow)| !flow.is_due()).map(|(position, _)| *position);
            if let (true, Some(position)) = (released && !timeline.is_past(), before)
                && timeline.seek_position(position).is_ok()
            {
                if timeline.is_past() {
                    timeline.fork();
                }
                self.recall(position);
            }
        }
        self.flow.follow(timeline.present());
        self.seen = timeline.present().position();
    }

    /// Restores the flow's latest snapshot at or before `position`.
    fn recall(&mut self, position: u64) {
        self.kept.retain(|(kept, _)| *kept <= position);
        if let Some((_, flow)) = self.kept.last() {
            self.flow = flow.clone();
        }
        self.from = self.from.min(position);
    }

    /// Restores the progress that the student had in this earlier state of the session.
    pub fn recall_to(&mut self, session: &Session) {
        match self.kept.first().cloned() {
            // Before the lesson began, use the initial flow.
            Some((first, flow)) if first > session.position() => self.flow = flow,
            _ => {
                self.recall(session.position());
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
    pub fn run_terminal(&mut self, timeline: &mut Timeline, at: TerminalId, until: Time) -> Stop {
        let flow = &mut self.flow;
        let stop = timeline.run_terminal_and(at, until, |session| flow.follow(session));
        self.look(timeline);
        stop
    }

    /// If the step's check holds, advances time through its stability period.
    pub fn settle(&mut self, timeline: &mut Timeline) -> Stop {
        // Time is paused at the prompt, so the student would otherwise learn of the failure one command late.
        if self.flow.judging().is_some_and(super::Judging::is_violating) {
            return self.work(timeline, timeline.now() + Duration::from_millis(1));
        }
        let Some(until) = self.flow.judging().and_then(super::Judging::lasts_until) else { return Stop::Idle };
        self.run_while(timeline, until, |flow| flow.judging().is_some_and(|judging| judging.lasts_until().is_some()))
    }

    /// Advances time while the step is in progress.
    pub fn work(&mut self, timeline: &mut Timeline, until: Time) -> Stop {
        self.run_while(timeline, until, |flow| flow.phase() == Phase::Works)
    }

    fn run_while(&mut self, timeline: &mut Timeline, until: Time, goes_on: impl Fn(&Flow) -> bool) -> Stop {
        let until = until.min(Time::ZERO + MAX_DURATION);
        let flow = &mut self.flow;
        let stop = timeline.run_and(until, |session| {
            flow.follow(session);
            goes_on(flow)
        });
        self.look(timeline);
        stop
    }

    /// Records a lesson action as a note for the flow.
    fn remark(&mut self, timeline: &mut Timeline, words: &str) {
        // Lesson actions are ignored while the student is viewing the past.
        if !timeline.is_past() {
            let _ = self.enter(timeline, self.teacher, &format!("{MARK} {words}"));
        }
    }

    fn remark_begin(&mut self, timeline: &mut Timeline, words: &str) {
        self.remark(timeline, words);
        self.from = timeline.present().position();
        self.keep(self.from);
    }

    /// Advances to the next step.
    pub fn next(&mut self, timeline: &mut Timeline) {
        if matches!(self.flow.phase(), Phase::Intro | Phase::Done) {
            let place = if self.flow.phase() == Phase::Intro { 0 } else { self.flow.place().map_or(0, |at| at + 1) };
            let name = self.flow.lesson.steps.get(place).map_or("end", |step| step.id.as_str()).to_owned();
            self.remark_begin(timeline, &format!("next {name}"));
        }
    }

    /// Answers the current prediction with an option index and a confidence from 1 to 3.
    pub fn answer(&mut self, timeline: &mut Timeline, option: usize, sure: u8) {
        let Phase::Asks(place) = self.flow.phase() else { return };
        let prediction = self.flow.step().and_then(|step| step.predictions.get(place));
        let words = prediction.and_then(|prediction| {
            let option = prediction.options.get(option)?;
            Some(format!("answer {} {} {sure}", prediction.id, option.id))
        });
        if let Some(words) = words {
            self.remark_begin(timeline, &words);
        }
    }

    /// Injects the step's fault.
    pub fn release(&mut self, timeline: &mut Timeline) {
        let Some(step) = self.flow.step().cloned().filter(|_| self.flow.phase() == Phase::Ready) else { return };
        let Some(fault) = &step.fault else { return };
        let text = fault.filled(&Observed(timeline.present().world()));
        self.remark(timeline, &format!("release {}", step.id));
        let _ = self.enter(timeline, self.teacher, &text);
        // Wait for the fault to finish, except for a load test, which continues while the student works.
        let (until, teacher, flow) = (timeline.now() + FAULT, self.teacher, &mut self.flow);
        timeline.run_and(until, |session| {
            flow.follow(session);
            !session.is_idle(teacher) && !session.is_loading(teacher)
        });
        self.look(timeline);
        self.from = timeline.present().position();
        self.keep(self.from);
    }

    /// Stores the student's id in the recording.
    pub fn identify(&mut self, timeline: &mut Timeline, student: &str) {
        self.remark_begin(timeline, &super::student::remark(student));
    }

    /// Records that a hint was opened.
    pub fn hint(&mut self, timeline: &mut Timeline) {
        self.remark(timeline, "hint");
    }

    /// Records that the solution was shown.
    pub fn solution(&mut self, timeline: &mut Timeline) {
        self.remark(timeline, "solution");
    }

    /// Restarts the step. Its commands are undone, but hints and a shown solution still count.
    ///
    /// # Errors
    ///
    /// Fails if the earlier state cannot be rebuilt, which is a simulator bug.
    pub fn reset(&mut self, timeline: &mut Timeline) -> Result<(), TravelError> {
        let (hints, assisted) = self.flow.record().map_or((0, false), |record| (record.hints, record.assisted));
        timeline.seek_position(self.from)?;
        if timeline.is_past() {
            timeline.fork();
        }
        self.look(timeline);
        let known = self.flow.record().map_or(0, |record| record.hints);
        for _ in known..hints {
            self.remark(timeline, "hint");
        }
        if assisted && !self.flow.record().is_some_and(|record| record.assisted) {
            self.remark(timeline, "solution");
        }
        // The class report counts restarts.
        self.remark_begin(timeline, "again");
        Ok(())
    }

    /// Renders a lesson text with the current values of its expressions.
    pub fn text(&self, timeline: &Timeline, line: &Line) -> String {
        let session = timeline.present();
        match self.flow.judging() {
            Some(judging) => line.filled(&StepView::new(session, judging.start()) as &dyn View),
            None => line.filled(&StepView::new(session, session)),
        }
    }
}
