//! Prints command output and the lab's own notices, which are dimmed to set them apart from Docker's.

use super::ShellFrontend;
use crate::command::{printable, stdout};
use crate::i18n::Text;
use crate::session::Chunk;
use regex::Regex;
use std::io::Write;
use std::sync::LazyLock;

/// Removes and returns an unterminated last line, which is the prompt of a command that reads input.
pub(super) fn last_line(output: &mut [Chunk]) -> String {
    let Some(last) = output.last_mut() else { return String::new() };
    let from = last.text.rfind('\n').map_or(0, |at| at + 1);
    last.text.split_off(from)
}

impl ShellFrontend<'_> {
    /// Prints a notice to stderr.
    pub(super) fn notice_stderr(&self, text: &str) {
        emit(true, &self.dimmed(&printable(text)));
    }

    /// Prints a message of the lab to stderr.
    pub(super) fn notify(&self, text: &Text) {
        self.notice_stderr(&format!("swarmlab: {}\n", text.render(self.timeline.locale())));
    }

    /// Prints a message of the lab to stdout.
    pub(super) fn tell(&self, text: Text) {
        self.notice_stdout(&text.line().render(self.timeline.locale()));
    }

    /// Prints a notice to stdout.
    pub(super) fn notice_stdout(&self, text: &str) {
        emit(false, &self.dimmed(&printable(text)));
    }

    /// Prints the terminal's pending output.
    pub(super) fn show_output(&mut self) {
        let output = self.timeline.take_output(self.terminal);
        self.show(&output);
    }

    pub(super) fn show(&self, chunks: &[Chunk]) {
        let mut chunks = chunks.to_vec();
        Chunk::mask_notes(&mut chunks, self.timeline.present());
        for chunk in chunks {
            let lines = chunk.lines().map(|(line, is_notice)| {
                let line = if self.filters_output { filter_controls(line) } else { line.to_owned() };
                if is_notice { self.dimmed(&line) } else { line }
            });
            emit(chunk.stderr, &lines.collect::<String>());
        }
    }

    fn dimmed(&self, text: &str) -> String {
        self.tty.as_ref().map_or_else(|| text.to_owned(), |terminal| terminal.dim(text))
    }
}

fn emit(stderr: bool, text: &str) {
    if stderr {
        // There is nowhere to report a failure.
        let _ = write!(std::io::stderr(), "{text}");
    } else {
        stdout::write(text.as_bytes());
    }
    // Both streams go to one screen and must stay in order.
    stdout::flush();
}

/// Keeps colours and the cursor movements of progress bars, `watch` and `clear`; escapes all other control characters.
fn filter_controls(text: &str) -> String {
    static ALLOWED: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\r|\x1b\[[0-9;]*[ABHJKm]").expect("a valid pattern"));
    let kept = ALLOWED.find_iter(text).map(|found| found.as_str()).chain([""]);
    ALLOWED.split(text).zip(kept).map(|(plain, sequence)| printable(plain) + sequence).collect()
}
