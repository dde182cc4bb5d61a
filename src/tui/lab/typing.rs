//! Runs the lines typed at the prompt and prints their output.

use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::lesson::LessonPresenter;
use crate::session::mistakes::{Refusal, copying_hint};
use crate::session::shell::syntax_report;
use crate::session::{EnterOutcome, Session, Stop, TerminalId, TravelError, lets_time_pass};
use crate::tui::lab::{Lab, TerminalAction};

/// Virtual-time limit for a read-only command that runs in the past.
const PAST_COMMAND_TIMEOUT: Duration = Duration::from_minutes(30);

impl Lab {
    /// Collects the output of every terminal, and prints what is new.
    pub(super) fn print_journal(&mut self) {
        self.timeline.take_output(self.terminal);
        let lesson_terminal = self.lesson().map(|presenter| presenter.guide.teacher);
        // The lesson's terminal prints the summary of a load that the lesson started.
        if let Some(lesson_terminal) = lesson_terminal {
            self.timeline.take_output(lesson_terminal);
        }
        self.timeline.take_other_output(self.terminal);
        self.console.print_journal(&self.timeline, self.terminal, lesson_terminal, self.is_command_running());
    }

    /// Reprints the output up to the viewed time.
    pub(super) fn reprint_journal(&mut self) {
        self.timeline.take_output(self.terminal);
        self.console.rewind_journal(&self.timeline);
        self.print_journal();
        self.print_trial_result();
    }

    /// Prints a file while the editor holds the terminal. Any other line waits at the prompt.
    pub(super) fn run_beside_editor(&mut self, text: &str) {
        let Some((session, terminal)) = self.timeline.read_aside(self.terminal, text) else {
            self.console.line = text.into();
            return self.print_notice(&t!(ui_waits_for_editor, command = text));
        };
        let echo = self.console.echo(self.timeline.prompt(self.terminal).to_string(), text);
        self.console.print(&echo);
        self.run_in_past(*session, terminal, text);
    }

    /// Prints a notice above the prompt.
    pub(crate) fn print_notice(&mut self, text: &Text) {
        self.print_journal();
        self.console.print_notice(&self.labels.render(text), self.console_context());
        self.changed = true;
    }

    /// Runs one command whose turn has come. `is_scripted` says that it is the next one of a presented lesson.
    pub(super) fn enter_line(&mut self, text: &str, is_scripted: bool) -> TerminalAction {
        self.keep_effects_of_word();
        self.print_journal();
        // The help covers the lesson, which must not go on unseen.
        if self.shows_help() {
            if text.trim().is_empty() {
                self.turn_page();
                return TerminalAction::Nothing;
            }
            self.console.close_pager();
        }
        if let Some(refusal) = self.timeline.refusal_of(self.terminal, text) {
            self.refuse(text, &refusal);
            return TerminalAction::Nothing;
        }
        if self.wants_line() {
            self.answer_command(Ok(format!("{text}\n")));
            return TerminalAction::Nothing;
        }
        if let Some(action) = self.enter_for_lesson(text) {
            return action;
        }
        if is_scripted { self.enter_for_lab(text) } else { self.off_script(|lab| lab.enter_for_lab(text)) }
    }

    /// Gives a line, or the end of input, to the command that is reading the terminal.
    pub(super) fn answer_command(&mut self, input: Result<String, String>) {
        self.console.close_pager();
        self.timeline.supply_input(self.terminal, input.map(|line| line.into_bytes().into()));
        self.clock.run_for_command = true;
        self.print_journal();
    }

    /// Echoes a line, and says why it does not run.
    fn refuse(&mut self, text: &str, refusal: &Refusal) {
        self.console.close_pager();
        let echo = if self.wants_line() {
            format!("{text}\n{}", self.console.open_row().unwrap_or_default())
        } else {
            self.console.echo(self.timeline.prompt(self.terminal).to_string(), text)
        };
        self.console.print(&echo);
        self.print_notice(&refusal.text());
        if refusal.covers_next_lines() {
            self.discard_queue();
        }
    }

    fn enter_for_lab(&mut self, text: &str) -> TerminalAction {
        self.console.close_pager();
        if text.trim() == "fork" && !self.is_restricted() && self.timeline.fork_refusal().is_none() {
            self.fork();
            return TerminalAction::Nothing;
        }
        if text.trim() == "undo" && self.narration.is_presentation() {
            self.undo();
            return TerminalAction::Nothing;
        }
        self.start_line(self.terminal, text)
    }

    /// Runs a line in a second terminal, so that a host can lose power while a command is waiting.
    pub(super) fn start_beside_command(&mut self, text: &str) {
        self.print_journal();
        let host = self.timeline.present().terminal(self.terminal).host;
        let second_terminal = self.timeline.open(host, None);
        self.start_line(second_terminal, text);
    }

    /// Offers a line to the lesson. Returns `None` if the line is for the lab.
    pub(in crate::tui) fn enter_for_lesson(&mut self, text: &str) -> Option<TerminalAction> {
        if !self.handle_lesson_input(text) {
            return None;
        }
        self.report_early_command(text);
        self.refresh();
        // The caller opens the next lesson.
        let is_over = self.lesson().is_some_and(LessonPresenter::next_requested);
        if is_over && self.has_unsaved_text() {
            self.lesson.as_mut()?.presenter.offer_next();
            self.editor.as_mut()?.warn_of_unsaved_text();
            return Some(TerminalAction::Nothing);
        }
        Some(if is_over { TerminalAction::Quit } else { TerminalAction::Nothing })
    }

    /// Whether the running command is waiting for a line of input, as a shell in a container does.
    pub(in crate::tui) fn wants_line(&self) -> bool {
        !self.timeline.is_past() && self.timeline.present().terminal(self.terminal).asks().is_some()
    }

    /// Prints the suggestion for the last line, once it has ended.
    pub(super) fn report_finished_line(&mut self) {
        if !self.timeline.is_past()
            && !self.is_command_running()
            && let Some(line) = self.running_line.take()
            && let Some(suggestion) = self.timeline.present().suggestion_after(self.terminal, &line)
        {
            self.print_notice(&suggestion);
        }
    }

    /// Whether the shell has exited, or the user has quit.
    pub fn is_over(&self) -> bool {
        self.has_quit || (self.timeline.present().terminal(self.terminal).exited && !self.has_unsaved_text())
    }

    /// Runs a line at an idle terminal.
    fn start_line(&mut self, terminal: TerminalId, text: &str) -> TerminalAction {
        // A stop is a moment of a replay, in which time could otherwise pass only with the script's next steps.
        if self.narration.is_presentation()
            && self.timeline.is_past()
            && self.timeline.fork_refusal().is_none()
            && lets_time_pass(text)
        {
            self.fork();
            return self.start_line(self.terminal, text);
        }
        let echo = self.console.echo(self.timeline.prompt(terminal).to_string(), text);
        self.console.close_pager();
        if terminal == self.terminal && !text.trim().is_empty() {
            self.console.open_pager(text);
        }
        let present = (self.timeline.fork_count(), self.timeline.present().fingerprint());
        let outcome = match &mut self.lesson {
            Some(lesson) => lesson.presenter.guide.enter(&mut self.timeline, terminal, text),
            None => self.timeline.enter(terminal, text),
        };
        match outcome {
            Ok(EnterOutcome::Begun) => {
                self.clock.run_for_command = true;
                self.print_journal();
                if terminal == self.terminal {
                    self.running_line = Some(text.to_owned());
                    self.report_finished_line();
                }
                if self.is_over() {
                    return TerminalAction::Quit;
                }
            }
            Ok(EnterOutcome::Output(output)) => {
                // The command may have moved to another time or branch.
                self.reload_timeline();
                self.console.reprint_unrecorded();
                self.console.print_unrecorded(&(echo + &output));
                if present != (self.timeline.fork_count(), self.timeline.present().fingerprint()) {
                    self.discard_held();
                }
            }
            Ok(EnterOutcome::Aside { session, terminal }) => {
                self.console.print_unrecorded(&echo);
                self.run_in_past(*session, terminal, text);
            }
            // A mistyped command is not worth a branch.
            Ok(EnterOutcome::NeedsFork) => match self.timeline.session().suggestion(text) {
                Some(suggestion) => {
                    self.console.print_unrecorded(&echo);
                    self.print_notice(&suggestion);
                }
                // To a presenter, a stop is not the past, and one key takes the command back.
                None if self.narration.is_presentation() => {
                    self.fork();
                    return self.start_line(self.terminal, text);
                }
                None => {
                    self.ask_to_fork(text);
                    self.console.close_pager();
                }
            },
            Err(TravelError::Shell(_)) => {
                let report = self.labels.render(&syntax_report(text).unwrap_or_default());
                self.console.print_unrecorded(&format!("{echo}swarmlab: {report}\n"));
                if let Some(hint) = copying_hint(text) {
                    self.print_notice(&hint);
                }
            }
            Err(error) => {
                let message = self.timeline.error_message(&error, self.labels.locale());
                self.console.print_unrecorded(&format!("{echo}swarmlab: {message}\n"));
            }
        }
        self.sync_editor();
        self.refresh();
        TerminalAction::Nothing
    }

    /// Runs a read-only line in a copy of the past.
    fn run_in_past(&mut self, mut session: Session, terminal: TerminalId, text: &str) {
        let until = session.world().now() + PAST_COMMAND_TIMEOUT;
        while session.run_terminal(terminal, until) == Stop::NeedsFile {
            self.timeline_mut().keep_saves(&mut session);
            session.refuse_file_requests(&self.labels.render(&t!(ui_no_input_in_past)));
        }
        self.timeline.finish_aside(self.terminal, &session, terminal);
        let output = session.take_output(terminal);
        output.iter().for_each(|chunk| self.console.print_unrecorded(&chunk.text));
        if let Some(suggestion) = session.suggestion_after(terminal, text) {
            self.print_notice(&suggestion);
        }
    }
}
