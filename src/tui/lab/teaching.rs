//! Runs a lesson in the UI. The lesson handles typed lines before the lab does and tracks every event. An empty line
//! advances the lesson, as in plain mode.

mod panel;
mod poll;

use super::{Focus, Lab};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::lesson::{IDLE_ADVANCE, InputResult, LessonPresenter, LessonText, PANEL_WIDTH, Phase};
use crate::session::{EnterOutcome, Stop, TerminalId, TravelError};
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::keymap::{self, Action};
use crate::tui::layout;
use crate::tui::pane::lesson::LessonPane;
use poll::{Vote, histogram, tally};
use std::sync::Arc;

pub(in crate::tui) use poll::Poll;

/// The text width until the screen size is known.
const INITIAL_WIDTH: usize = 34;

/// A lesson in progress.
#[derive(Debug)]
pub struct Teaching {
    pub presenter: LessonPresenter,
    pub pane: LessonPane,
    /// Time runs until this deadline, or until the step is done.
    pub wait_until: Option<Time>,
    /// The number of finished commands when it was last tried whether waiting completes the step.
    wait_tried: usize,
    /// When presenting, the votes on the open question.
    votes: Option<Vec<Vote>>,
    /// The vote counts of the questions answered in this step.
    polls: Vec<Vec<usize>>,
    /// Quit was pressed once, and a second press confirms it.
    quit_requested: bool,
}

/// The standard terminal width.
const STANDARD_WIDTH: u16 = 80;

impl Lab {
    /// Starts a lesson. Time is paused except while a command runs or after an empty line.
    pub fn teach(&mut self, mut presenter: LessonPresenter) {
        self.terminal = presenter.guide.learner;
        self.timeline.set_locale(presenter.locale());
        self.timeline.set_in_lesson(true);
        // The lesson replaces the greeting.
        self.console.clear();
        presenter.resize(INITIAL_WIDTH);
        presenter.live();
        let text = presenter.render_step(&self.timeline);
        let lesson = Teaching {
            presenter,
            pane: LessonPane::new(text),
            wait_until: None,
            wait_tried: self.timeline.present().done(),
            votes: None,
            polls: Vec::new(),
            quit_requested: false,
        };
        self.lesson = Some(lesson);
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
        self.lesson.as_ref().map(|lesson| &lesson.presenter)
    }

    /// The whole text of the lesson pane, for screen readers.
    pub fn lesson_text(&self) -> Option<&str> {
        self.lesson.as_ref().map(|lesson| lesson.pane.text.as_str())
    }

    /// Replaces the text of the lesson. Call it after [`Lab::set_locale`].
    pub fn translate_lesson(&mut self, lesson_text: Arc<LessonText>) {
        let Some(lesson) = &mut self.lesson else { return };
        lesson.presenter.translate(lesson_text, self.labels.locale());
        let text = lesson.presenter.render_step(&self.timeline);
        lesson.pane.set_text(text);
        self.refresh();
    }

    /// Sets what the lesson's last screen says about handing in.
    pub(crate) fn set_submission(&mut self, text: Option<Text>) {
        let Some(lesson) = &mut self.lesson else { return };
        if lesson.presenter.set_submission(text) && !self.timeline.is_past() {
            let text = lesson.presenter.render_step(&self.timeline);
            lesson.pane.set_text(text);
            self.changed = true;
        }
    }

    /// Starts a lesson in presenter mode, which counts votes and asks for confirmation before quitting.
    pub fn present(&mut self, presenter: LessonPresenter) {
        self.teach(presenter);
        self.set_presenting(true);
    }

    /// The presenter's notes with the current votes; `None` unless a lesson is being presented.
    pub fn lesson_note(&self) -> Option<String> {
        let Teaching { presenter, votes, polls, .. } = self.lesson.as_ref()?;
        let (votes, flow) = (votes.as_ref()?, &presenter.guide.flow);
        let mut lines: Vec<Text> = polls.iter().map(|counts| t!(lesson_votes, tally = histogram(counts))).collect();
        if let (Phase::Asks(index), Some(step)) = (flow.phase(), flow.step()) {
            let counts = tally(votes, step.predictions[index].options.len());
            lines.extend([t!(lesson_votes, tally = histogram(&counts)), t!(lesson_vote_help)]);
        }
        // The notes are shown in another terminal, whose width is not that of the pane.
        let mut presenter = presenter.clone();
        presenter.resize(usize::from(STANDARD_WIDTH) - 2);
        Some(format!("{}\n{}\n", presenter.note(), Text::join(lines, "\n").render(presenter.locale())))
    }

    /// Handles a presenter key that counts a vote or advances the lesson. Returns whether it was consumed.
    pub(in crate::tui) fn handle_presenter_key(&mut self, key: &KeyEvent) -> bool {
        // At the prompt, option letters count as votes only while the line is empty.
        let line_empty = self.console.line.is_empty() && self.console.menu.is_none();
        let typing = self.focus == Focus::Prompt;
        let is_quit_key = match typing {
            true => keymap::name(key).as_deref() == Some("ctrl-d"),
            false => self.keymap.action(key) == Some(Action::Quit),
        };
        let Some(Teaching { presenter, votes: Some(votes), quit_requested, .. }) = &mut self.lesson else {
            return false;
        };
        if !is_quit_key {
            *quit_requested = false;
        }
        if typing && !line_empty {
            return false;
        }
        let Phase::Asks(index) = presenter.guide.flow.phase() else {
            // Presentation remotes send PageDown.
            let enter = key.code == KeyCode::Enter && !typing && self.views.selected().is_none();
            return if key.code == KeyCode::PageDown {
                self.continue_lesson()
            } else {
                enter && self.handle_lesson_input("")
            };
        };
        let options = presenter.guide.flow.step().map_or(0, |step| step.predictions[index].options.len());
        match key.code {
            KeyCode::Char(_) if key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => return false,
            KeyCode::Char(digit @ '0'..='9') if !votes.is_empty() => {
                votes.push(Vote::Digit(digit as usize - '0' as usize))
            }
            KeyCode::Char(letter) => {
                match (0..options).find(|index| keymap::latin(letter) == crate::lesson::letter(*index)) {
                    Some(option) => votes.push(Vote::Option(option)),
                    None => return false,
                }
            }
            KeyCode::Backspace => votes.truncate(votes.len().saturating_sub(1)),
            KeyCode::Enter | KeyCode::PageDown if tally(votes, options).iter().any(|count| *count > 0) => {
                self.close_poll();
                return true;
            }
            _ => return false,
        }
        let counts = t!(lesson_votes, tally = histogram(&tally(votes, options)));
        let text = Text::join([counts, t!(lesson_vote_keys)], "   ").render(presenter.locale());
        self.say(text);
        true
    }

    /// Does what comes next in a presented lesson: turns the page, ends a command that follows output, runs the next
    /// suggested command, or continues as Enter does.
    pub(in crate::tui) fn continue_lesson(&mut self) -> bool {
        if self.turn_page() {
            return true;
        }
        let Some(lesson) = &self.lesson else { return false };
        if self.timeline.is_past() || lesson.presenter.is_incident() {
            return self.handle_lesson_input("");
        }
        match lesson.presenter.offer(&self.timeline) {
            _ if self.is_command_running() => {
                if self.timeline.present().terminal(self.terminal).follows() {
                    self.interrupt();
                }
                self.clock.run_for_command = true;
            }
            Some(line) => _ = self.enter(&line),
            None => return self.handle_lesson_input(""),
        }
        true
    }

    /// Whether quitting may proceed. Presenter mode requires a second request.
    pub(in crate::tui) fn confirm_quit(&mut self) -> bool {
        let Some(lesson) = self.lesson.as_mut().filter(|lesson| lesson.votes.is_some() && !lesson.quit_requested)
        else {
            return true;
        };
        lesson.quit_requested = true;
        let text = t!(lesson_confirm_quit).render(lesson.presenter.locale());
        self.say(text);
        false
    }

    /// Removes and returns the lesson.
    pub fn take_lesson(&mut self) -> Option<LessonPresenter> {
        self.lesson.take().map(|lesson| lesson.presenter)
    }

    /// The width of the lesson's text.
    fn lesson_width(&self) -> usize {
        if self.lesson().is_some_and(LessonPresenter::has_panel) {
            return PANEL_WIDTH;
        }
        let screen = self.above_warning(self.size);
        let width = if self.is_restricted() { layout::column_width(screen) } else { layout::instruction_width(screen) };
        width.saturating_sub(2).into()
    }

    /// Shows the next page of the lesson's text. Returns false on the last page.
    fn turn_page(&mut self) -> bool {
        if self.lesson().is_none_or(LessonPresenter::has_panel) {
            return false;
        }
        if std::mem::take(&mut self.zoomed) {
            // The text was hidden, so it has not been read yet.
            return true;
        }
        let area = self.layout(self.size).unwrap_or_default().instruction;
        self.lesson.as_mut().is_some_and(|lesson| lesson.pane.turn_page(area))
    }

    /// Types a line into the lab.
    pub(in crate::tui) fn type_line(&mut self, terminal: TerminalId, text: &str) -> Result<EnterOutcome, TravelError> {
        match &mut self.lesson {
            Some(lesson) => lesson.presenter.guide.enter(&mut self.timeline, terminal, text),
            None => self.timeline.enter(terminal, text),
        }
    }

    /// Whether the lesson is advancing time, even while paused.
    pub(in crate::tui) fn lesson_waits(&self) -> bool {
        self.lesson.as_ref().is_some_and(|lesson| lesson.wait_until.is_some()) && !self.timeline.is_past()
    }

    /// Advances time, keeping the lesson in sync.
    pub(in crate::tui) fn run_until(&mut self, until: Time) -> Stop {
        let Some(lesson) = self.lesson.as_mut().filter(|_| !self.timeline.is_past()) else {
            return self.timeline.run(until);
        };
        let until = lesson.wait_until.map_or(until, |deadline| deadline.min(until));
        let stop = lesson.presenter.guide.run(&mut self.timeline, until);
        let expired = lesson.wait_until.is_some_and(|deadline| self.timeline.now() >= deadline);
        if expired || lesson.presenter.guide.flow.phase() != Phase::Works {
            lesson.wait_until = None;
        }
        stop
    }

    /// Passes a line to the lesson. Returns whether it was consumed.
    pub(in crate::tui) fn handle_lesson_input(&mut self, text: &str) -> bool {
        if text.trim().is_empty() && self.turn_page() {
            return true;
        }
        let Some(lesson) = &mut self.lesson else { return false };
        let position = self.timeline.present().position();
        let before = lesson.presenter.guide.flow.phase();
        let consumed = match lesson.presenter.handle_line(&mut self.timeline, text) {
            InputResult::Told(response) => {
                lesson.pane.set_text(response);
                if lesson.presenter.guide.flow.phase() == Phase::Works && !self.timeline.is_past() {
                    let goal = lesson.presenter.goal(&self.timeline);
                    match before {
                        // Give the injected fault time to take effect.
                        Phase::Ready => lesson.wait_until = Some(self.timeline.now() + Duration::from_secs(1)),
                        // Show the unmet conditions while waiting.
                        Phase::Works if text.trim().is_empty() => {
                            lesson.wait_until = Some(self.timeline.now() + IDLE_ADVANCE);
                            if lesson.presenter.is_faded() || lesson.presenter.is_past_instructions(&self.timeline) {
                                lesson.pane.set_text(goal.clone());
                            }
                        }
                        _ => {}
                    }
                    lesson.pane.shows_goal = lesson.pane.text == goal;
                }
                true
            }
            InputResult::Lab => {
                // The lesson commands come first in `help`, so they scroll out of a short prompt.
                if text.trim() == "help"
                    && before == Phase::Works
                    && let InputResult::Told(help) = lesson.presenter.handle_line(&mut self.timeline, "?")
                {
                    lesson.pane.set_text(help);
                }
                false
            }
        };
        if lesson.presenter.guide.flow.phase() != before {
            self.console.pager = None;
        }
        if before != Phase::Over && lesson.presenter.guide.flow.phase() == Phase::Over && !lesson.presenter.has_panel()
        {
            // The pane breaks a long link across lines, so the wider console repeats it.
            let words = lesson.presenter.words().recap.iter().flat_map(|fact| fact.split_whitespace());
            words.filter(|word| word.starts_with("https://")).for_each(|link| self.console.print(&format!("{link}\n")));
        }
        if self.timeline.present().position() < position {
            // The step was restarted, so discard the later history and output.
            self.rebuild_history();
            self.after_seek(Ok(()));
        }
        consumed
    }

    /// Updates the lesson pane for the current state.
    pub(in crate::tui) fn update_lesson(&mut self) {
        if self.lesson.is_none() {
            return;
        }
        let width = self.lesson_width();
        let idle = self.speed() == 0 && !self.is_command_running();
        let Some(lesson) = &mut self.lesson else { return };
        if self.timeline.is_past() {
            self.console.evidence.clear();
            lesson.presenter.resize(width);
            if lesson.presenter.has_panel() {
                // The panel is built for the viewed time when it is shown.
                lesson.pane.past_frame.get_or_insert_default();
                return;
            }
            let (text, frame) = lesson.presenter.render_past_step(&self.timeline);
            if lesson.pane.text != text {
                lesson.pane.set_text(text);
            }
            lesson.pane.past_frame = Some(frame);
            return;
        }
        lesson.presenter.guide.look(&mut self.timeline);
        if lesson.pane.past_frame.take().is_some() {
            let text = lesson.presenter.render_step(&self.timeline);
            lesson.pane.set_text(text);
        }
        if idle {
            // Run through the check's stability period.
            lesson.presenter.guide.settle(&mut self.timeline);
        }
        let finished = self.timeline.present().done();
        if idle && std::mem::replace(&mut lesson.wait_tried, finished) != finished {
            lesson.wait_until = lesson.presenter.completion_by_waiting(&self.timeline);
        }
        self.console.evidence = lesson.presenter.printed_evidence(&self.timeline);
        let resized = lesson.presenter.resize(width);
        if let Some(update) = lesson.presenter.take_feedback(&self.timeline) {
            let polls = if lesson.presenter.guide.flow.phase() == Phase::Done {
                std::mem::take(&mut lesson.polls)
            } else {
                Vec::new()
            };
            let polls: String = polls
                .iter()
                .map(|counts| t!(lesson_votes, tally = histogram(counts)).render(lesson.presenter.locale()) + "\n")
                .collect();
            lesson.pane.set_text(polls + &update);
        } else if lesson.pane.shows_goal {
            lesson.pane.text = lesson.presenter.goal(&self.timeline);
        } else if resized {
            let text = lesson.presenter.render_step(&self.timeline);
            lesson.pane.set_text(text);
        }
    }

    /// Inserts the next suggested command into an empty line. Returns false if there is no lesson or the line is not
    /// empty.
    pub(in crate::tui) fn insert_suggestion(&mut self) -> bool {
        if self.lesson().is_some_and(LessonPresenter::is_incident) {
            return false;
        }
        let suggestion = self.lesson.as_ref().and_then(|lesson| lesson.presenter.offer(&self.timeline));
        if self.lesson.is_none() || !self.console.line.text().is_empty() {
            return false;
        }
        // Suppress normal completion, whose menu would cover the lesson.
        let Some(suggestion) = suggestion else { return true };
        self.console.line = suggestion.as_str().into();
        true
    }
}
