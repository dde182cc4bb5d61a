//! Runs a lesson in the UI. The lesson handles typed lines before the lab does and tracks every event. An empty line
//! advances the lesson, as in plain mode.

mod poll;

use super::{Focus, Lab};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::lesson::{LessonPresenter, LessonText, PANEL_WIDTH, Phase};
use crate::session::Timeline;
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::layout::{self, Layout};
use crate::tui::pane::footer::Hint;
use crate::tui::pane::lesson::LessonPane;
use std::sync::Arc;

pub(in crate::tui) use poll::Poll;

/// Enough to pull an image and run a program that exits.
const SHORT_COMMAND: Duration = Duration::from_secs(30);

impl Lab {
    /// Starts a lesson. Time is paused except while a command runs or after an empty line.
    pub fn teach(&mut self, presenter: LessonPresenter) {
        self.terminal = presenter.guide.learner;
        self.timeline.set_locale(presenter.locale());
        self.timeline.set_in_lesson(true);
        // The lesson replaces the greeting.
        self.console.clear();
        self.lesson = Some(LessonPane::new(presenter, &self.timeline));
        self.clock.running = false;
        self.clock.speed = super::controls::COMMAND_SPEED;
    }

    /// Replays a lesson recording, showing the lesson text for the viewed time.
    pub fn watch(&mut self, presenter: LessonPresenter) {
        self.teach(presenter);
        self.reprint_journal();
        self.update_lesson();
    }

    /// The current lesson, if any.
    pub fn lesson(&self) -> Option<&LessonPresenter> {
        let suspended = self.suspended.as_ref().map(|own| &own.lesson);
        self.lesson.as_ref().or(suspended).map(|lesson| &lesson.presenter)
    }

    /// The lesson with its timeline, for notes that the store adds.
    pub(crate) fn attempt_mut(&mut self) -> Option<(&mut Timeline, &mut LessonPresenter)> {
        if let Some(own) = &mut self.suspended {
            return Some((&mut own.timeline, &mut own.lesson.presenter));
        }
        Some((&mut self.timeline, &mut self.lesson.as_mut()?.presenter))
    }

    /// The whole text of the lesson pane, for screen readers.
    pub fn lesson_text(&self) -> Option<&str> {
        self.lesson.as_ref().map(LessonPane::text)
    }

    /// Replaces the text of the lesson. Call it after [`Lab::set_locale`].
    pub fn translate_lesson(&mut self, lesson_text: Arc<LessonText>) {
        let Some(lesson) = &mut self.lesson else { return };
        lesson.translate(lesson_text, self.labels.locale(), &self.timeline);
        self.refresh();
    }

    /// Sets what the lesson's last screen says about handing in.
    pub(crate) fn set_submission(&mut self, text: Option<Text>) {
        if let Some(lesson) = &mut self.lesson {
            self.changed |= lesson.set_submission(text, &self.timeline);
        }
    }

    /// Starts a lesson in presenter mode, which counts votes and asks for confirmation before quitting.
    pub fn present(&mut self, presenter: LessonPresenter) {
        self.teach(presenter);
        self.set_presenting(true);
    }

    /// The presenter's notes with the current votes; `None` unless a lesson is being presented.
    pub fn lesson_note(&self) -> Option<String> {
        self.lesson.as_ref()?.note()
    }

    /// Removes and returns the lesson.
    pub fn take_lesson(&mut self) -> Option<LessonPresenter> {
        self.leave_trial();
        let mut presenter = self.lesson.take()?.presenter;
        presenter.use_pane(false);
        Some(presenter)
    }

    /// Does what comes next in a presented lesson: turns the page, ends a command that follows output, passes a
    /// question, shows a challenge's solution, runs the next command, or continues as Enter does.
    pub(in crate::tui) fn continue_lesson(&mut self) -> bool {
        if self.turn_page() {
            return true;
        }
        let Some(lesson) = &self.lesson else { return false };
        if self.timeline.is_past() || lesson.presenter.is_incident() {
            return self.handle_lesson_input("");
        }
        if self.wants_line() {
            let line = lesson.presenter.offer(&self.timeline);
            self.submit(line.as_deref().unwrap_or("exit"), super::queue::Origin::Typed);
        } else if self.is_command_running() {
            if self.timeline.present().terminal(self.terminal).follows() && !self.ends_by_itself() {
                self.interrupt();
            }
            self.clock.run_for_command = true;
        } else if matches!(lesson.presenter.guide.flow.phase(), Phase::Prediction(_)) && !lesson.presenter.is_blocked()
        {
            self.lesson.iter_mut().for_each(|lesson| lesson.pass_question(&mut self.timeline));
            self.refresh();
        } else {
            let line = lesson.presenter.forward_line(&self.timeline);
            if line.is_empty() {
                return self.handle_lesson_input("");
            }
            self.enter_line(&line, true);
        }
        true
    }

    /// Whether the running command is about to end, as `docker run --rm` with a short program is. An early key press must
    /// not interrupt it.
    fn ends_by_itself(&self) -> bool {
        let mut copy = self.timeline.present().clone();
        copy.run_terminal(self.terminal, self.timeline.now() + SHORT_COMMAND);
        copy.is_idle(self.terminal)
    }

    /// Shows the next page of the output that covers the lesson, then the lesson, and then the next page of its text.
    /// Returns false on the last of those.
    pub(super) fn turn_page(&mut self) -> bool {
        if self.lesson().is_none_or(LessonPresenter::has_panel) {
            return false;
        }
        let layout = self.layout(self.size).unwrap_or_default();
        if !self.covers_lesson() {
            return self.lesson.as_mut().is_some_and(|lesson| lesson.turn_page(layout.instruction));
        }
        if self.has_more_output(&layout) {
            let key = KeyEvent::new(KeyCode::PageDown, KeyModifiers::NONE);
            self.console.key(self.console_context(), &key, layout.console.height);
        } else {
            self.zoomed = false;
            self.console.close_pager();
        }
        true
    }

    fn covers_lesson(&self) -> bool {
        self.zoomed || self.shows_help()
    }

    fn has_more_output(&self, layout: &Layout) -> bool {
        self.focus == Focus::Prompt && self.console.has_rows_below(self.console_context(), layout.console.height)
    }

    /// Whether long help covers the lesson, and Enter would only turn its page.
    pub(super) fn needs_key_to_uncover(&self, layout: &Layout) -> bool {
        self.shows_help() && self.has_more_output(layout) && !self.wants_line()
    }

    /// What Enter does at an empty prompt, if it has more to show.
    pub(super) fn page_hint(&self, layout: &Layout) -> Option<Hint> {
        let lesson = self.lesson.as_ref()?;
        let action = match self.covers_lesson() {
            // A command that reads the terminal gets the key.
            _ if self.wants_line() => return None,
            true if self.has_more_output(layout) => t!(footer_more),
            true => t!(lesson_key_uncover),
            false if lesson.has_more(layout.instruction) => t!(footer_more),
            false => return None,
        };
        Some(Hint::new("Enter", action))
    }

    /// Passes a line to the lesson. Returns whether it was consumed.
    pub(super) fn handle_lesson_input(&mut self, text: &str) -> bool {
        if self.handle_trial_input(text) || (text.trim().is_empty() && self.turn_page()) {
            return true;
        }
        let Some(lesson) = &mut self.lesson else { return false };
        let forks = self.timeline.fork_count();
        let before = lesson.presenter.guide.flow.phase();
        let position = lesson.presenter.position();
        let consumed = lesson.handle_line(&mut self.timeline, text);
        let has_moved = lesson.presenter.position() != position;
        let phase = lesson.presenter.guide.flow.phase();
        if phase != before {
            self.console.close_pager();
        }
        if phase != before && phase == Phase::Over && !lesson.presenter.has_panel() {
            // The pane breaks a long link across lines, so the wider console repeats it.
            lesson.links().iter().for_each(|link| self.console.print(&format!("{link}\n")));
        }
        if has_moved || self.timeline.fork_count() != forks {
            self.set_departure(None);
        }
        if self.timeline.fork_count() != forks {
            // The step was restarted, so discard the later history and output.
            self.after_rewrite();
        }
        consumed
    }

    /// Updates the lesson pane for the current state.
    pub(super) fn update_lesson(&mut self) {
        let Some(presenter) = self.lesson() else { return };
        let screen = self.footer.above_warning(self.labels.locale(), self.size);
        let columns =
            if self.is_restricted() { layout::column_width(screen) } else { layout::instruction_width(screen) };
        let width = if presenter.has_panel() { PANEL_WIDTH } else { columns.saturating_sub(2).into() };
        let is_idle = self.speed() == 0 && !self.is_command_running();
        if let Some(lesson) = &mut self.lesson {
            self.console.set_evidence(lesson.update(&mut self.timeline, width, is_idle));
        }
        self.accept_solved_challenge();
    }
}
