//! Lessons in the line-based shell. The lesson sees each input line before the lab does, and responds after each
//! command.

use super::{Autosave, Front, Terminal};
use std::io::IsTerminal;
use swarmlab::engine::Time;
use swarmlab::lesson::{Heard, Teller};
use swarmlab::session::{Entered, Stop, Timeline, TravelError};

/// Runs a lesson on a terminal or on piped input. Returns the exit status and the lesson's final state.
pub fn learn(mut timeline: Timeline, teller: Teller, autosave: Autosave) -> (u8, Teller) {
    timeline.set_locale(teller.locale());
    timeline.set_in_lesson(true);
    let interactive = std::io::stdin().is_terminal();
    let mut front = Front::at(timeline, teller.guide.learner, if interactive { Terminal::open() } else { None });
    front.interactive = interactive;
    front.hints = interactive;
    front.lesson = Some(teller);
    front.autosave = autosave;
    let status = front.converse();
    let status = front.finish(status);
    let teller = front.lesson.take().expect("it was just put there");
    (status, teller)
}

impl Front {
    /// Whether the student has finished the lesson and asked for the next one.
    pub(super) fn next_lesson_requested(&self) -> bool {
        self.lesson.as_ref().is_some_and(Teller::next_requested)
    }

    /// Prints the lesson's current step at startup.
    pub(super) fn greet(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            let told = lesson.standing(&self.timeline);
            say!("\n{told}\n");
        }
    }

    /// Offers a line to the lesson. Returns true if the lesson handled it and printed a response.
    pub(super) fn is_heard(&mut self, text: &str) -> bool {
        let Some(lesson) = &mut self.lesson else { return false };
        match lesson.hear(&mut self.timeline, text) {
            Heard::Told(told) => {
                self.autosave();
                say!("\n{told}\n");
                true
            }
            Heard::Lab => false,
        }
    }

    /// Prints the lesson's feedback on the last command.
    pub(super) fn comment(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            let told = lesson.after(&mut self.timeline);
            self.autosave();
            if !told.is_empty() {
                say!("{told}\n");
            }
        }
    }

    /// Enters a line into the lab.
    pub(super) fn type_line(&mut self, text: &str) -> Result<Entered, TravelError> {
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
