//! Prints the session's journal: the typed lines and the output of every terminal.

use super::{Console, Context, words};
use crate::lesson::is_hidden_output;
use crate::session::{Directive, JournalItem, TerminalId, Timeline};

/// Maximum number of journal entries that are reprinted after a seek.
const MAX_REPRINTED: usize = 400;

const ERASE_ROW: &str = "\r\x1b[K";

impl Console {
    /// Prints new journal entries. Output of terminals other than `own` is held while a command is running, because
    /// that command may redraw its last lines to show progress.
    pub fn print_journal(&mut self, timeline: &Timeline, own: TerminalId, lesson: Option<TerminalId>, is_busy: bool) {
        let mut text = String::new();
        for (terminal, entry, message) in timeline.journal_with_messages().skip(self.journal_printed) {
            self.journal_printed += 1;
            let line = match entry {
                // Hide lesson markers, which only serve replay, and the lesson's commands, which could reveal the
                // answer.
                JournalItem::Typed(_, line) if Directive::parse(line).is_some() || Some(terminal) == lesson => continue,
                JournalItem::Printed(chunk) if Some(terminal) == lesson && is_hidden_output(chunk, message) => continue,
                JournalItem::Typed(prompt, line) => self.echo(prompt.to_string(), line.trim_end()),
                JournalItem::Printed(chunk) => chunk.text.clone(),
            };
            match entry {
                _ if terminal != own => self.deferred_output += &line,
                JournalItem::Typed(..) => text += &(self.take_deferred() + &line),
                JournalItem::Printed(_) => text += &line,
            }
        }
        if !is_busy {
            text += &self.take_deferred();
        }
        if !text.is_empty() {
            self.print(&text);
        }
    }

    fn take_deferred(&mut self) -> String {
        self.unprompted.extend(self.deferred_output.lines().map(words).find(|line| !line.is_empty()));
        std::mem::take(&mut self.deferred_output)
    }

    /// Clears the output, so that [`Self::print_journal`] prints the end of the journal again.
    pub fn rewind_journal(&mut self, timeline: &Timeline) {
        self.clear();
        self.deferred_output.clear();
        self.journal_printed = timeline.journal().count().saturating_sub(MAX_REPRINTED);
    }

    /// Prints output that the journal does not hold.
    pub fn print_unrecorded(&mut self, text: &str) {
        self.unrecorded += text;
        self.print(text);
    }

    /// Restores that output after `seek` or `undo` has cleared it. Within a block, there was no time to read it.
    pub fn reprint_unrecorded(&mut self) {
        self.print(&self.unrecorded.clone());
    }

    /// Starts a new block.
    pub fn forget_unrecorded(&mut self) {
        self.unrecorded.clear();
    }

    /// Prints a notice of swarmlab's own, after the running command or above its prompt.
    pub fn print_notice(&mut self, text: &str, cx: Context) {
        let notice = format!("swarmlab: {}\n", crate::report::escaped(text));
        self.unrecorded += &notice;
        if cx.reads_input {
            let prompt = self.open_row().unwrap_or_default();
            self.print(&format!("{ERASE_ROW}{notice}{prompt}"));
        } else if cx.is_busy {
            self.deferred_output += &notice;
        } else {
            self.print(&notice);
        }
    }
}
