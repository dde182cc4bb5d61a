//! Runs the lines typed at the prompt and prints their output.

use crate::docker::TERMINAL;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::lesson::LessonPresenter;
use crate::session::{EnterOutcome, Session, Stop, TerminalId, TravelError, is_immediate, lets_time_pass};
use crate::tui::lab::{Lab, TerminalAction};
use crate::tui::pane::popup::Popup;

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
        self.console.print_notice(&self.labels.render(text), self.is_command_running());
        self.changed = true;
    }

    /// Runs a line at the prompt.
    pub fn enter(&mut self, text: &str) -> TerminalAction {
        let presenter = if self.has_script() { self.lesson() } else { None };
        let offer = presenter.and_then(|presenter| presenter.offer(&self.timeline));
        let is_scripted = offer.is_some_and(|line| line.split_whitespace().eq(text.split_whitespace()));
        self.enter_line(text, is_scripted)
    }

    /// Runs a line at the prompt. `is_scripted` says that it is the next one of a presented lesson.
    pub(super) fn enter_line(&mut self, text: &str, is_scripted: bool) -> TerminalAction {
        self.forget_word();
        self.print_journal();
        // The help covers the lesson, which must not go on unseen.
        if self.shows_help() {
            self.console.close_pager();
            if text.trim().is_empty() {
                return TerminalAction::Nothing;
            }
        }
        if self.wants_line() {
            self.console.close_pager();
            // The running command is reading from the terminal.
            self.timeline.supply_input(self.terminal, Ok(format!("{text}\n").into_bytes().into()));
            self.print_journal();
            return TerminalAction::Nothing;
        }
        if let Some(action) = self.enter_for_lesson(text) {
            return action;
        }
        if is_scripted { self.enter_for_lab(text) } else { self.off_script(|lab| lab.enter_for_lab(text)) }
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
        if !self.is_command_running() {
            return self.start_line(self.terminal, text);
        }
        if text.trim().is_empty() {
            return TerminalAction::Nothing;
        }
        // A fault runs at once, unless earlier lines are queued: input order is preserved.
        if self.lesson.is_none() && self.console.type_ahead.is_empty() && is_immediate(text) {
            // Use a second terminal, so that a host can lose power while a command is waiting.
            let host = self.timeline.present().terminal(self.terminal).host;
            let second_terminal = self.timeline.open(host, None);
            return self.start_line(second_terminal, text);
        }
        self.console.type_ahead.push(text.to_owned());
        self.say(self.labels.waits_for_command.to_owned());
        TerminalAction::Nothing
    }

    /// Offers a line to the lesson. Returns `None` if the line is for the lab.
    pub(in crate::tui) fn enter_for_lesson(&mut self, text: &str) -> Option<TerminalAction> {
        if !self.handle_lesson_input(text) {
            return None;
        }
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
        let wants = self.timeline.present().file_requests();
        wants.iter().any(|want| want.terminal == self.terminal && want.local == TERMINAL)
    }

    /// Runs the type-ahead lines once the running command has ended.
    pub(in crate::tui) fn run_type_ahead(&mut self) {
        while !self.console.type_ahead.is_empty() && !self.timeline.is_past() && !self.is_command_running() {
            let line = self.console.type_ahead.remove(0);
            self.footer.message.take_if(|message| message == self.labels.waits_for_command);
            self.print_journal();
            self.start_line(self.terminal, &line);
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
        let outcome = match &mut self.lesson {
            Some(lesson) => lesson.presenter.guide.enter(&mut self.timeline, terminal, text),
            None => self.timeline.enter(terminal, text),
        };
        match outcome {
            Ok(EnterOutcome::Begun) => {
                self.clock.run_for_command = true;
                self.print_journal();
                if let Some(suggestion) = self.timeline.present().suggestion_after(terminal, text) {
                    self.print_notice(&suggestion);
                }
                if self.is_over() {
                    return TerminalAction::Quit;
                }
            }
            Ok(EnterOutcome::Told(output)) => {
                // The command may have moved to another time or branch.
                self.after_rewrite();
                self.console.print(&(echo + &output));
            }
            Ok(EnterOutcome::Aside { session, terminal }) => {
                self.console.print(&echo);
                self.run_in_past(*session, terminal, text);
            }
            // A mistyped command is not worth a branch.
            Ok(EnterOutcome::Asks) => match self.timeline.session().suggestion(text) {
                Some(suggestion) => {
                    self.console.print(&echo);
                    self.print_notice(&suggestion);
                }
                // To a presenter, a stop is not the past, and one key takes the command back.
                None if self.narration.is_presentation() => {
                    self.fork();
                    return self.start_line(self.terminal, text);
                }
                None => {
                    self.popup = Some(Popup::Fork(text.to_owned()));
                    self.console.close_pager();
                }
            },
            Err(TravelError::Shell(error)) => {
                self.console.print(&format!("{echo}swarmlab: {}", error.render(text)));
            }
            Err(error) => {
                let message = self.timeline.error_message(&error, self.labels.locale());
                self.console.print(&format!("{echo}swarmlab: {message}\n"));
            }
        }
        self.sync_editor();
        self.refresh();
        TerminalAction::Nothing
    }

    /// Runs a read-only line in a copy of the past.
    fn run_in_past(&mut self, mut session: Session, terminal: TerminalId, text: &str) {
        let until = session.world().now() + PAST_COMMAND_TIMEOUT;
        while session.run_terminal(terminal, until) == Stop::Wants {
            self.timeline_mut().keep_saves(&mut session);
            session.refuse_file_requests(&self.labels.render(&t!(ui_no_input_in_past)));
        }
        self.timeline.finish_aside(self.terminal, &session, terminal);
        let output = session.take_output(terminal);
        output.iter().for_each(|chunk| self.console.print(&chunk.text));
        if let Some(suggestion) = session.suggestion_after(terminal, text) {
            self.print_notice(&suggestion);
        }
    }
}
