//! The commands of a step, each with its prompt and its own output.

use crate::i18n::{Locale, Text};
use crate::session::{Prompt, Session, TerminalId, shell};
use std::collections::VecDeque;
use std::sync::Arc;

/// The keys of the lines with which Docker begins a progress display.
const PROGRESS_HEADINGS: [&str; 2] = ["overall progress", "job progress"];

/// A line of a step, or the lines of one compound command.
#[derive(Clone, Debug)]
pub(crate) struct Command {
    pub(crate) prompt: Prompt,
    pub(crate) text: String,
    /// The [position](Session::position) at which it started.
    pub(crate) started: u64,
    /// The number of pieces of output that the step had printed by then.
    printed: usize,
    output: Vec<Piece>,
}

#[derive(Clone, Debug)]
struct Piece {
    position: u64,
    text: Text,
    is_error: bool,
}

impl Command {
    /// The lines that a terminal shows of the output at a position, each with whether it went to stderr.
    pub(crate) fn output(&self, position: u64, locale: Locale) -> Vec<(String, bool)> {
        let printed = &self.output[..self.output.partition_point(|piece| piece.position <= position)];
        let mut lines = Vec::new();
        for pieces in printed.chunk_by(|a, b| a.is_error == b.is_error) {
            let text: String = pieces.iter().map(|piece| piece.text.render(locale)).collect();
            lines.extend(redraw_progress(&text).into_iter().map(|line| (line.to_owned(), pieces[0].is_error)));
        }
        lines
    }
}

/// Keeps the latest state of each line of a progress display. A step has no TTY, so Docker prints every state.
fn redraw_progress(text: &str) -> Vec<&str> {
    fn key(line: &str) -> Option<&str> {
        line.split_once(": ").map(|(key, _)| key)
    }
    let mut lines: Vec<&str> = Vec::new();
    let mut display_start = None;
    for line in text.lines() {
        match key(line) {
            Some(key) if PROGRESS_HEADINGS.contains(&key) => display_start = display_start.or(Some(lines.len())),
            Some(_) => {}
            None => display_start = None,
        }
        let Some(start) = display_start else {
            lines.push(line);
            continue;
        };
        match lines[start..].iter_mut().find(|earlier| key(earlier) == key(line)) {
            Some(earlier) => *earlier = line,
            // Without a TTY, the line of a task stays empty unless the task fails.
            None if line.trim_end().ends_with(':') => {}
            None => lines.push(line),
        }
        if line.ends_with(" converged") {
            display_start = None;
        }
    }
    lines
}

/// Collects the commands of a step while it runs.
pub(super) struct Transcript {
    pub(super) commands: Vec<Command>,
    /// The commands that have not started, with their offsets in the script.
    waiting: VecDeque<(usize, String)>,
    /// The number of pieces of output so far.
    printed: usize,
}

impl Transcript {
    pub(super) fn new(script: &str) -> Self {
        let mut waiting = VecDeque::new();
        let mut offset = 0;
        for command in shell::steps(script) {
            offset += script[offset..].find(command).unwrap_or(0);
            waiting.push_back((offset, command.trim().to_owned()));
            offset += command.len();
        }
        Self { commands: Vec::new(), waiting, printed: 0 }
    }

    /// Takes what the step's terminal has started and printed since the last call.
    pub(super) fn follow(&mut self, session: &mut Session, terminal: TerminalId) {
        let position = session.position();
        while let Some((offset, text)) = self.waiting.front()
            && let Some(start) = session.terminal(terminal).pipelines.iter().find(|start| start.offset >= *offset)
        {
            self.commands.push(Command {
                prompt: Prompt::at(session.world(), start.host, start.at),
                text: text.clone(),
                started: position,
                printed: start.printed,
                output: Vec::new(),
            });
            self.waiting.pop_front();
        }
        for output in session.take_messages(terminal) {
            let text = output.message.map_or(Text::Verbatim(output.chunk.text), Arc::unwrap_or_clone);
            if let Some(command) = self.commands.iter_mut().rfind(|command| command.printed <= self.printed) {
                command.output.push(Piece { position, text, is_error: output.chunk.stderr });
            }
            self.printed += 1;
        }
    }
}
