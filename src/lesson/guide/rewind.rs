//! Takes a student back: `again` restarts the step, and `back` restarts the previous one.

use super::Guide;
use crate::engine::{Duration, Time};
use crate::lesson::{Flow, Phase, StepEvaluator, abandoned};
use crate::session::Directive;
use crate::session::{Entry, HostFiles, Input, Session, Timeline, TravelError};

/// Time that a command gets to end after each Ctrl-C.
const INTERRUPT_TIMEOUT: Duration = Duration::from_secs(15);

/// Number of times that Ctrl-C is pressed. `docker run` gives up after the third.
const INTERRUPTS: usize = 3;

/// A position of the timeline and, if it lies just before an input, the time of that input.
type Target = (u64, Option<Time>);

impl Guide {
    /// Restarts the step. Its commands are undone, but answers, hints and a shown solution still count. If something that
    /// the step needs was lost before it began, that is undone too.
    ///
    /// # Errors
    ///
    /// Fails if the earlier state cannot be rebuilt, which is a simulator bug.
    pub fn reset(&mut self, timeline: &mut Timeline) -> Result<(), TravelError> {
        let has_failed_at_start = self.flow.evaluator().is_some_and(StepEvaluator::has_failed_at_start);
        if !has_failed_at_start && self.flow.early_losses(timeline.present()).is_empty() {
            return self.return_to(timeline, (self.restart_position, None), self.flow.step_index());
        }
        let is_intact = |(position, _): &Target| {
            let earlier = self.snapshots.iter().rfind(|(saved_at, _)| saved_at <= position);
            earlier.is_some_and(|(_, flow)| !flow.has_early_losses())
        };
        let is_done = self.flow.phase() == Phase::Done;
        let step = self.flow.step_index();
        match self.before_input_since_last_step(timeline.present()).filter(is_intact) {
            Some(target) => self.return_to(timeline, target, step.map(|index| index + usize::from(is_done))),
            // The line that completed the previous step went on to cause the loss.
            None if is_done => self.return_to(timeline, (self.restart_position, None), step),
            None => self.back(timeline),
        }
    }

    /// Restarts the previous step, or from the first step the lesson. Answers, hints and shown solutions still count.
    ///
    /// # Errors
    ///
    /// As [`Self::reset`].
    pub fn back(&mut self, timeline: &mut Timeline) -> Result<(), TravelError> {
        let previous = self.flow.step_index().unwrap_or(self.flow.lesson.steps.len()).checked_sub(1);
        let target = match previous {
            Some(index) => {
                let inputs = timeline.present().inputs();
                let entered = self.input_that_entered(timeline.present(), index);
                entered.map(|index| (inputs[index].at.event + index as u64 + 1, None))
            }
            // Once the first step is done, that line would be one after its end.
            None => self.before_input_since_last_step(timeline.present()).filter(|it| it.0 < self.restart_position),
        };
        match target {
            Some(target) => self.return_to(timeline, target, Some(previous.unwrap_or(0))),
            None => self.return_to(timeline, (self.restart_position, None), self.flow.step_index()),
        }
    }

    /// The index of the input with which the step with this index was entered.
    pub(in crate::lesson) fn input_that_entered(&self, session: &Session, step: usize) -> Option<usize> {
        let note = Directive::Next(self.flow.lesson.steps.get(step)?.id.clone()).to_string();
        session.inputs().iter().rposition(|entry| {
            matches!(&entry.input, Input::Typed { terminal, text } if *terminal == self.teacher && *text == note)
        })
    }

    /// Discards the input with this index, and everything after it.
    pub(in crate::lesson) fn rewind_to_input(
        &mut self,
        timeline: &mut Timeline,
        index: usize,
    ) -> Result<(), TravelError> {
        let at = timeline.present().inputs()[index].at;
        self.rewind(timeline, (at.event + index as u64, Some(at.at)))
    }

    /// Discards the history after `target`.
    fn rewind(&mut self, timeline: &mut Timeline, target: Target) -> Result<(), TravelError> {
        timeline.seek_position(target.0)?;
        if timeline.is_past() {
            timeline.fork();
        }
        // Time may have passed between the last event and the input, and the previous step may have ended in it.
        if let Some(time) = target.1 {
            timeline.run(time);
        }
        self.look(timeline);
        Ok(())
    }

    /// Writes files on the student's behalf, so that `undo` can take them back.
    pub(crate) fn write_files(&mut self, timeline: &mut Timeline, files: &HostFiles) {
        self.save_snapshot(timeline.present().position());
        timeline.write_files(files);
        self.look(timeline);
    }

    /// The moment before the student's first line since the previous step was completed, or since the lesson began.
    fn before_input_since_last_step(&self, session: &Session) -> Option<Target> {
        let mut inputs = session.inputs().iter().enumerate().skip(self.flow.inputs_before_step());
        let (index, entry) = inputs
            .find(|(_, entry)| matches!(&entry.input, Input::Typed { terminal, .. } if *terminal != self.teacher))?;
        Some((entry.at.event + index as u64, Some(entry.at.at)))
    }

    /// Discards the history after `target`, and continues from there into the step with this index.
    fn return_to(&mut self, timeline: &mut Timeline, target: Target, step: Option<usize>) -> Result<(), TravelError> {
        let abandoned = self.flow.clone();
        self.rewind(timeline, target)?;
        self.return_to_prompt(timeline);
        if abandoned.phase() != Phase::Intro && (self.flow.phase() == Phase::Intro || self.flow.step_index() != step) {
            self.next(timeline);
        }
        self.repeat_answers(timeline, &abandoned);
        // The class report counts restarts.
        self.record_restart_point(timeline, &Directive::Again);
        Ok(())
    }

    fn repeat_answers(&mut self, timeline: &mut Timeline, abandoned: &Flow) {
        let Some(record) = self.flow.step_index().and_then(|index| abandoned.records.get(index)) else { return };
        for (index, answer) in record.answers.iter().enumerate() {
            if let Some(answer) = answer.filter(|_| self.flow.phase() == Phase::Prediction(index)) {
                self.answer(timeline, answer.option, answer.sure);
            }
        }
    }

    /// Records the commands of a discarded history, its graded answers, and the help that the student saw in it.
    pub(super) fn record_discarded(&mut self, timeline: &mut Timeline, inputs: &[Entry], abandoned: &Flow) {
        if !self.is_rehearsal {
            let kept = inputs.iter().zip(timeline.present().inputs()).take_while(|(old, new)| old == new).count();
            for note in abandoned::notes(&abandoned.lesson, inputs, kept, self.teacher) {
                self.record_note(timeline, &note);
            }
        }
        for (prediction, first) in &abandoned.first_answers {
            if !self.flow.first_answers.contains_key(prediction) {
                self.record_note(timeline, &first.clone().into_note(prediction));
            }
        }
        if abandoned.is_retake && !self.flow.is_retake {
            self.record_note(timeline, &Directive::Retake);
        }
        for (index, (step, seen)) in abandoned.lesson.steps.iter().zip(&abandoned.records).enumerate() {
            let kept = &self.flow.records[index];
            if seen.hints > kept.hints || (seen.assisted && !kept.assisted) {
                let help = Directive::Help { step: step.id.clone(), hints: seen.hints, assisted: seen.assisted };
                self.record_note(timeline, &help);
            }
            if abandoned.answers_shown.contains(&index) && !self.flow.answers_shown.contains(&index) {
                self.show_answer(timeline, &step.id);
            }
        }
    }

    /// Presses Ctrl-C if the student's terminal is running a command.
    pub(in crate::lesson) fn return_to_prompt(&mut self, timeline: &mut Timeline) {
        for _ in 0..INTERRUPTS {
            if !timeline.present().is_idle(self.learner) {
                timeline.interrupt(self.learner);
                let until = timeline.now() + INTERRUPT_TIMEOUT;
                self.run_terminal(timeline, self.learner, until);
            }
        }
    }
}
