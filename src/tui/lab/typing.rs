//! Runs the lines typed at the prompt and prints their output.

use crate::docker::TERMINAL;
use crate::engine::Duration;
use crate::i18n::t;
use crate::lesson::{LessonPresenter, is_hidden_output};
use crate::session::Directive;
use crate::session::{EnterOutcome, JournalItem, Session, Stop, TerminalId, TravelError, is_immediate};
use crate::tui::lab::{Focus, Lab, TerminalAction};
use crate::tui::pane::console::Menu;
use crate::tui::pane::console::pager::Pager;
use crate::tui::pane::popup::Popup;

/// Virtual-time limit for a read-only command that runs in the past.
const PAST_COMMAND_TIMEOUT: Duration = Duration::from_minutes(30);

/// Maximum number of journal entries that are reprinted after a seek.
const MAX_REPRINTED: usize = 400;

impl Lab {
    /// Prints new journal entries. Output of other terminals is held until the running command ends, because that
    /// command may redraw its last lines to show progress.
    pub(in crate::tui) fn print_journal(&mut self) {
        self.timeline.take_output(self.terminal);
        let mut text = String::new();
        let lesson_terminal = self.lesson().map(|presenter| presenter.guide.teacher);
        // The lesson's terminal prints the summary of a load that the lesson started.
        if let Some(lesson_terminal) = lesson_terminal {
            self.timeline.take_output(lesson_terminal);
        }
        self.timeline.take_other_output(self.terminal);
        for (terminal, entry) in self.timeline.journal().skip(self.console.journal_printed) {
            self.console.journal_printed += 1;
            let line = match entry {
                // Hide lesson markers, which only serve replay, and the lesson's commands, which could reveal the
                // answer.
                JournalItem::Typed(_, line)
                    if Directive::parse(line).is_some() || Some(terminal) == lesson_terminal =>
                {
                    continue;
                }
                JournalItem::Printed(chunk) if Some(terminal) == lesson_terminal && is_hidden_output(&chunk.text) => {
                    continue;
                }
                JournalItem::Typed(prompt, line) => self.console.echo(prompt.to_string(), line.trim_end()),
                JournalItem::Printed(chunk) => chunk.text.clone(),
            };
            match entry {
                _ if terminal != self.terminal => self.console.deferred_output += &line,
                JournalItem::Typed(..) => text += &(std::mem::take(&mut self.console.deferred_output) + &line),
                JournalItem::Printed(_) => text += &line,
            }
        }
        if !self.is_command_running() {
            text += &std::mem::take(&mut self.console.deferred_output);
        }
        if !text.is_empty() {
            self.console.print(&text);
        }
    }

    /// Reprints the output up to the viewed time.
    pub(in crate::tui) fn reprint_journal(&mut self) {
        self.console.clear();
        self.console.deferred_output.clear();
        self.timeline.take_output(self.terminal);
        self.console.journal_printed = self.timeline.journal().count().saturating_sub(MAX_REPRINTED);
        self.print_journal();
    }

    /// Inserts pasted text.
    pub fn paste(&mut self, text: &str) {
        self.changed = true;
        if self.paste_into_editor(text) {
            return;
        }
        if let Some(Popup::Policy(picker)) = &mut self.popup {
            return picker.line.insert_str(&text.replace(char::is_control, " "));
        }
        self.focus = Focus::Prompt;
        self.console.line.insert_str(&text.replace("\r\n", "\n").replace('\r', "\n"));
    }

    /// Runs a line at the prompt.
    pub fn enter(&mut self, text: &str) -> TerminalAction {
        self.print_journal();
        if self.wants_line() {
            self.console.pager = None;
            // The running command is reading from the terminal.
            self.timeline.supply_input(self.terminal, Ok(format!("{text}\n").into_bytes().into()));
            self.print_journal();
            return TerminalAction::Nothing;
        }
        if let Some(action) = self.enter_for_lesson(text) {
            return action;
        }
        self.console.pager = None;
        if text.trim() == "fork" && !self.is_restricted() && self.timeline.fork_refusal().is_none() {
            self.fork();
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
            self.status_message = self.status_message.take().filter(|message| message != self.labels.waits_for_command);
            self.print_journal();
            self.start_line(self.terminal, &line);
        }
    }

    /// Whether the shell has exited.
    pub fn is_over(&self) -> bool {
        self.timeline.present().terminal(self.terminal).exited
    }

    /// Runs a line at an idle terminal.
    fn start_line(&mut self, terminal: TerminalId, text: &str) -> TerminalAction {
        let echo = self.console.echo(self.timeline.prompt(terminal).to_string(), text);
        self.console.pager = (terminal == self.terminal && !text.trim().is_empty()).then(|| Pager::new(text));
        match self.type_line(terminal, text) {
            Ok(EnterOutcome::Begun) => {
                self.clock.run_for_command = true;
                self.print_journal();
                if self.is_over() {
                    return TerminalAction::Quit;
                }
            }
            Ok(EnterOutcome::Told(output)) => {
                // The command may have moved to another time or branch.
                self.rebuild_history();
                self.after_seek(Ok(()));
                self.console.print(&(echo + &output));
            }
            Ok(EnterOutcome::Aside { session, terminal }) => {
                self.console.print(&echo);
                self.run_in_past(*session, terminal);
            }
            Ok(EnterOutcome::Asks) => (self.popup, self.console.pager) = (Some(Popup::Fork(text.to_owned())), None),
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
    fn run_in_past(&mut self, mut session: Session, terminal: TerminalId) {
        let until = session.world().now() + PAST_COMMAND_TIMEOUT;
        while session.run_terminal(terminal, until) == Stop::Wants {
            session.refuse_file_requests(&self.labels.render(&t!(ui_no_input_in_past)));
        }
        self.timeline.finish_aside(self.terminal, &session, terminal);
        let output = session.take_output(terminal);
        output.iter().for_each(|chunk| self.console.print(&chunk.text));
    }

    /// Completes the word at the cursor to the longest common prefix, and opens a menu if there are several candidates.
    pub(in crate::tui) fn complete(&mut self) {
        if self.insert_suggestion() || self.offer_suggestions() {
            return;
        }
        let cursor = self.console.line.cursor();
        let text = self.console.line.text()[..cursor].to_owned();
        let completions = self.timeline.complete(self.terminal, &text);
        let words: Vec<&str> = completions.found.iter().map(|found| found.word.as_str()).collect();
        let Some(first) = words.first() else { return };
        let prefix_len = words.iter().fold(first.len(), |prefix_len, word| {
            let common = first.char_indices().zip(word.chars()).take_while(|((_, a), b)| a == b);
            prefix_len.min(common.map(|((at, letter), _)| at + letter.len_utf8()).last().unwrap_or(0))
        });
        let mut replacement = first[..prefix_len].to_owned();
        if words.len() == 1 {
            replacement.push(' ');
        }
        if replacement.len() > text.len() - completions.start {
            self.console.line.replace_range(completions.start..cursor, &replacement);
        }
        if words.len() > 1 {
            let found = completions.found.into_iter().map(|found| (found.word, found.description)).collect();
            self.console.menu = Some(Menu::new(completions.start, found));
        }
    }
}
