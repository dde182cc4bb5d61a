//! Runs the lines typed at the prompt and prints their output.

use super::console::Menu;
use super::lab::{Focus, Lab, Wish};
use super::over::Over;
use crate::docker::TERMINAL;
use crate::engine::Duration;
use crate::i18n::t;
use crate::lesson::{MARK, Teller, is_complaint};
use crate::session::{Entered, Session, Shown, Stop, TerminalId, TravelError, is_sudden};

/// Virtual-time limit for a read-only command that runs in the past.
const PATIENCE: Duration = Duration::from_minutes(30);

/// Maximum number of journal entries that are reprinted after a seek.
const MOST_TOLD: usize = 400;

impl Lab {
    /// Prints new journal entries. Output of other terminals is held until the running command ends, because that
    /// command may redraw its last lines to show progress.
    pub(super) fn tell(&mut self) {
        self.timeline.take_output(self.terminal);
        let mut text = String::new();
        let teacher = self.lesson().map(|teller| teller.guide.teacher);
        // The lesson's terminal prints the summary of a load that the lesson started.
        if let Some(teacher) = teacher {
            self.timeline.take_output(teacher);
        }
        for (terminal, shown) in self.timeline.journal().skip(self.told) {
            self.told += 1;
            let line = match shown {
                // Hide lesson markers, which only serve replay, and the lesson's commands, which could reveal the
                // answer.
                Shown::Typed(_, line) if line.starts_with(MARK) || Some(terminal) == teacher => continue,
                Shown::Printed(chunk) if Some(terminal) == teacher && is_complaint(&chunk.text) => continue,
                Shown::Typed(prompt, line) => format!("{prompt}{}\n", line.trim_end()),
                Shown::Printed(chunk) => chunk.text.clone(),
            };
            match shown {
                _ if terminal != self.terminal => self.held += &line,
                Shown::Typed(..) => text += &(std::mem::take(&mut self.held) + &line),
                Shown::Printed(_) => text += &line,
            }
        }
        if !self.command_runs() {
            text += &std::mem::take(&mut self.held);
        }
        if !text.is_empty() {
            self.console.print(&text);
        }
    }

    /// Reprints the output up to the viewed moment.
    pub(super) fn rewind(&mut self) {
        self.console.clear();
        self.held.clear();
        self.timeline.take_output(self.terminal);
        self.told = self.timeline.journal().count().saturating_sub(MOST_TOLD);
        self.tell();
    }

    /// Inserts pasted text.
    pub fn paste(&mut self, text: &str) {
        self.changed = true;
        if let Some(Over::Policy(picker)) = &mut self.over {
            return picker.line.insert_str(&text.replace(char::is_control, " "));
        }
        self.focus = Focus::Prompt;
        self.console.line.insert_str(&text.replace("\r\n", "\n").replace('\r', "\n"));
    }

    /// Runs a line at the prompt.
    pub fn enter(&mut self, text: &str) -> Wish {
        self.tell();
        if self.wants_line() {
            // The running command is reading from the terminal.
            self.timeline.hand_in(self.terminal, Ok(format!("{text}\n").into_bytes().into()));
            self.tell();
            return Wish::Nothing;
        }
        if self.is_heard(text) {
            self.look();
            // The caller opens the next lesson.
            return if self.lesson().is_some_and(Teller::next_requested) { Wish::Quit } else { Wish::Nothing };
        }
        if text.trim() == "fork" {
            self.fork();
            return Wish::Nothing;
        }
        if !self.command_runs() {
            return self.begin(self.terminal, text);
        }
        if text.trim().is_empty() {
            return Wish::Nothing;
        }
        // A fault runs at once, unless earlier lines are queued: input order is preserved.
        if self.lesson.is_none() && self.console.ahead.is_empty() && is_sudden(text) {
            // Use a second terminal, so that a host can lose power while a command is waiting.
            let host = self.timeline.present().terminal(self.terminal).host;
            let beside = self.timeline.open(host, None);
            return self.begin(beside, text);
        }
        self.console.ahead.push(text.to_owned());
        self.say(self.words.waits_for_command.to_owned());
        Wish::Nothing
    }

    /// Whether the running command is waiting for a line of input, as a shell in a container does.
    pub(super) fn wants_line(&self) -> bool {
        let wants = self.timeline.present().wants();
        wants.iter().any(|want| want.terminal == self.terminal && want.local == TERMINAL)
    }

    /// Runs the type-ahead lines once the running command has ended.
    pub(super) fn go_on_typing(&mut self) {
        while !self.console.ahead.is_empty() && !self.timeline.is_past() && !self.command_runs() {
            let line = self.console.ahead.remove(0);
            self.flash = self.flash.take().filter(|said| said != self.words.waits_for_command);
            self.tell();
            self.begin(self.terminal, &line);
        }
    }

    /// Whether the shell has exited.
    pub fn is_over(&self) -> bool {
        self.timeline.present().terminal(self.terminal).exited
    }

    /// Runs a line at an idle terminal.
    fn begin(&mut self, terminal: TerminalId, text: &str) -> Wish {
        let echo = format!("{}{text}\n", self.timeline.prompt(terminal));
        match self.type_line(terminal, text) {
            Ok(Entered::Begun) => {
                self.lent = true;
                self.tell();
                if self.is_over() {
                    return Wish::Quit;
                }
            }
            Ok(Entered::Told(told)) => {
                // The command may have moved to another moment or branch.
                self.look_back();
                self.arrive(Ok(()));
                self.console.print(&(echo + &told));
            }
            Ok(Entered::Aside { session, terminal }) => {
                self.console.print(&echo);
                self.aside(*session, terminal);
            }
            Ok(Entered::Asks) => self.over = Some(Over::Fork(text.to_owned())),
            Err(TravelError::Shell(error)) => {
                self.console.print(&format!("{echo}swarmlab: {}", error.render(text)));
            }
            Err(error) => self.console.print(&format!("{echo}swarmlab: {}\n", error.render(self.words.locale()))),
        }
        self.look();
        Wish::Nothing
    }

    /// Runs a read-only line in a copy of the past.
    fn aside(&mut self, mut session: Session, terminal: TerminalId) {
        let until = session.world().now() + PATIENCE;
        while session.run_terminal(terminal, until) == Stop::Wants {
            session.refuse_wants(&self.words.render(&t!(ui_no_input_in_past)));
        }
        self.timeline.finish_aside(self.terminal, &session, terminal);
        let output = session.take_output(terminal);
        output.iter().for_each(|chunk| self.console.print(&chunk.text));
    }

    /// Completes the word at the cursor to the longest common prefix, and opens a menu if there are several candidates.
    pub(super) fn complete(&mut self) {
        if self.take_offer() {
            return;
        }
        let cursor = self.console.line.cursor();
        let text = self.console.line.text()[..cursor].to_owned();
        let completions = self.timeline.complete(self.terminal, &text);
        let words: Vec<&str> = completions.found.iter().map(|found| found.word.as_str()).collect();
        let Some(first) = words.first() else { return };
        let same = words.iter().fold(first.len(), |same, word| {
            let both = first.char_indices().zip(word.chars()).take_while(|((_, a), b)| a == b);
            same.min(both.map(|((at, letter), _)| at + letter.len_utf8()).last().unwrap_or(0))
        });
        let mut put = first[..same].to_owned();
        if words.len() == 1 {
            put.push(' ');
        }
        if put.len() > text.len() - completions.start {
            self.console.line.replace_range(completions.start..cursor, &put);
        }
        if words.len() > 1 {
            let found = completions.found.into_iter().map(|found| (found.word, found.description)).collect();
            self.console.menu = Some(Menu::new(completions.start, found));
        }
    }
}
