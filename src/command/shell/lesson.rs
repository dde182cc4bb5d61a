//! Lessons in the line-based shell. The lesson sees each input line before the lab does, and responds after each
//! command.

use super::{Saver, ShellFrontend, Terminal};
use crate::engine::Time;
use crate::i18n::t;
use crate::lesson::{InputResult, LessonPresenter, OpenTrial, TrialInput};
use crate::session::{EnterOutcome, Stop, TerminalId, Timeline, TravelError};
use std::io::IsTerminal;

/// Runs a lesson on a terminal or on piped input. Returns the exit status and the lesson's final state.
pub fn learn(mut timeline: Timeline, mut presenter: LessonPresenter, saver: &mut Saver) -> (u8, LessonPresenter) {
    timeline.set_locale(presenter.locale());
    timeline.set_in_lesson(true);
    let interactive = std::io::stdin().is_terminal();
    if interactive {
        presenter.interactive();
    }
    let mut front = ShellFrontend::with_terminal(
        timeline,
        presenter.guide.learner,
        if interactive { Terminal::open(&saver.autosave.history_name("")) } else { None },
        saver,
    );
    front.interactive = interactive;
    front.hints = interactive;
    front.lesson = Some(presenter);
    let status = front.run_input();
    let status = front.finish(status);
    let presenter = front.lesson.take().expect("it was just put there");
    (status, presenter)
}

/// The timeline and the terminal that the prompt belongs to.
pub(super) fn viewed<'a>(
    trial: Option<&'a OpenTrial>,
    own: &'a Timeline,
    terminal: TerminalId,
) -> (&'a Timeline, TerminalId) {
    trial.map_or((own, terminal), |trial| (&trial.timeline, trial.terminal))
}

impl ShellFrontend<'_> {
    /// Whether the student has finished the lesson and asked for the next one.
    pub(super) fn next_lesson_requested(&self) -> bool {
        self.lesson.as_ref().is_some_and(LessonPresenter::next_requested)
    }

    /// Prints the lesson's current step at startup.
    pub(super) fn show_current_step(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            let message = lesson.render_step(&self.timeline);
            out!("\n{message}\n");
        }
    }

    /// Offers a line to the lesson. Returns true if the lesson handled it and printed a response.
    pub(super) fn handle_lesson_input(&mut self, text: &str) -> bool {
        let Some(lesson) = &mut self.lesson else { return false };
        if let Some(opened) = lesson.open_trial(text) {
            match opened {
                Ok(trial) => {
                    out!("\n{}\n", lesson.trial_text(trial.number, &trial.timeline, None));
                    self.trial = Some(trial);
                }
                Err(reason) => out!("\n{}\n\n", reason.render(lesson.locale())),
            }
            return true;
        }
        if self.trial.is_some() {
            let input = TrialInput::of(text);
            if input == TrialInput::Lab {
                return false;
            }
            self.trial = None;
            outln!("{}", t!(lesson_trial_left).render(lesson.locale()));
            if input == TrialInput::Leave {
                return true;
            }
        }
        self.saver.autosave.inherit_marks(&mut self.timeline, lesson);
        match lesson.handle_line(&mut self.timeline, text) {
            InputResult::Output(message) => {
                // The line may have opened a challenge.
                self.saver.autosave.inherit_marks(&mut self.timeline, lesson);
                // The last screen names the file to hand in, which is known only after the save.
                if self.autosave() {
                    self.show_current_step();
                } else {
                    out!("\n{message}\n");
                }
                true
            }
            InputResult::Lab => false,
        }
    }

    /// Prints the lesson's feedback on the last command.
    pub(super) fn show_feedback(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            let message = lesson.after(&mut self.timeline);
            self.autosave();
            if !message.is_empty() {
                out!("{message}\n");
            }
        }
    }

    /// Enters a line into the lab.
    pub(super) fn type_line(&mut self, text: &str) -> Result<EnterOutcome, TravelError> {
        if let Some(trial) = &mut self.trial {
            return trial.timeline.enter(trial.terminal, text);
        }
        match &mut self.lesson {
            Some(lesson) => lesson.guide.enter(&mut self.timeline, self.terminal, text),
            None => self.timeline.enter(self.terminal, text),
        }
    }

    /// Advances the simulation until the prompt returns or `until` is reached.
    pub(super) fn run(&mut self, until: Time) -> Stop {
        match &mut self.lesson {
            Some(lesson) => lesson.guide.run_terminal(&mut self.timeline, self.terminal, until),
            None => self.timeline.run_terminal(self.terminal, until),
        }
    }
}
