//! The log of completed commands, which lessons query to check what the student has run.
//!
//! It belongs to the session rather than the world, and is rolled back when an input is undone.

use super::{Entry, Input, Session, TerminalId};
use crate::docker;
use crate::i18n::{Locale, Text};
use crate::net::HostId;
use crate::shell::{Transcript, lossy};
use std::sync::Arc;

/// Maximum number of commands in the log. Beyond it, the older half is dropped.
const MOST: usize = 2_000;

/// Maximum number of output bytes kept per command. The end of the output is kept.
const MOST_TEXT: usize = 16 << 10;

/// A command with its exit status and output.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Done {
    /// The terminal in which the command was typed.
    pub terminal: TerminalId,
    /// The host on which the command ran.
    pub host: Arc<str>,
    /// The arguments after shell expansion, without `sudo`.
    pub words: Vec<String>,
    /// The exit status, which is 130 after Ctrl-C.
    pub status: i32,
    /// Combined stdout and stderr. Long output is truncated at the start.
    pub text: String,
    /// Whether a daemon made a change for the command, even if the command failed.
    pub changed: bool,
    /// The index of the input line that contains the command.
    pub(super) input: usize,
    /// The messages that `text` was rendered from.
    messages: Vec<Arc<Text>>,
}

impl Done {
    /// Whether the output contains `phrase`, in the current English wording or that of release 0.1.0.
    pub(crate) fn printed(&self, phrase: &str) -> bool {
        let legacy = || self.messages.iter().map(|message| message.render(Locale::LEGACY)).collect::<String>();
        self.text.contains(phrase) || legacy().contains(phrase)
    }

    /// Appends output.
    pub(super) fn print(&mut self, text: &str, message: Option<Arc<Text>>) {
        // The log keeps thousands of commands, so it must not hold on to huge messages.
        self.messages.extend(message.filter(|_| text.len() <= 4 * MOST_TEXT));
        self.text.push_str(text);
        if self.text.len() > MOST_TEXT {
            let mut from = self.text.len() - MOST_TEXT / 2;
            while !self.text.is_char_boundary(from) {
                from += 1;
            }
            self.text.drain(..from);
        }
    }

    /// Whether the command succeeded. Ctrl-C counts as success, because it is how commands that follow output end.
    pub fn is_well(&self) -> bool {
        matches!(self.status, 0 | 130)
    }

    /// Whether the command matches `words`: the same program and subcommand, with the remaining words in the same order
    /// but not necessarily adjacent.
    pub fn is(&self, words: &str) -> bool {
        let wanted = split(words.split_whitespace());
        let own = split(self.words.iter().map(String::as_str));
        let ((program, wanted), (own_program, own)) = match (wanted.split_first(), own.split_first()) {
            (Some(wanted), Some(own)) => (wanted, own),
            _ => return false,
        };
        if program != own_program {
            return false;
        }
        let (mut wanted, mut own) = (wanted, own);
        if program == "docker" {
            match (docker::command_named(wanted), docker::command_named(own)) {
                (Some((name, a)), Some((own_name, b))) if name == own_name => (wanted, own) = (&wanted[a..], &own[b..]),
                (None, None) => {}
                _ => return false,
            }
        }
        let mut own = own.iter();
        wanted.iter().all(|word| own.any(|other| other == word))
    }
}

/// Normalises words for matching: splits `--flag=value`, and strips `http://` and trailing slashes.
fn split<'a>(words: impl Iterator<Item = &'a str>) -> Vec<String> {
    let parts = words.flat_map(|word| match word.split_once('=') {
        Some((flag, value)) if flag.starts_with("--") => vec![flag, value],
        _ => vec![word],
    });
    parts.map(|word| word.trim_start_matches("http://").trim_end_matches('/').to_owned()).collect()
}

/// Completed commands, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    commands: Arc<Vec<Arc<Done>>>,
    /// Number of commands dropped from the front.
    forgotten: usize,
}

impl Session {
    /// The number of commands completed so far.
    pub fn done(&self) -> usize {
        self.done.forgotten + self.done.commands.len()
    }

    /// The commands completed after the first `count`.
    pub fn done_since(&self, count: usize) -> &[Arc<Done>] {
        &self.done.commands[count.saturating_sub(self.done.forgotten).min(self.done.commands.len())..]
    }

    /// Whether a terminal is running `load`.
    pub fn is_loading(&self, id: TerminalId) -> bool {
        self.terminal(id).running.as_ref().is_some_and(|own| own.words.first().is_some_and(|word| word == "load"))
    }

    /// Records the start of a command.
    pub(super) fn note_begun(&mut self, id: TerminalId, words: Vec<String>) {
        let running = self.new_entry(id, self.terminals[id.0].host, words);
        self.terminals[id.0].running = Some(Box::new(running));
    }

    /// Logs a command that the shell has run itself.
    pub(super) fn log_command(
        &mut self,
        id: TerminalId,
        host: HostId,
        words: &[String],
        status: i32,
        output: &Transcript,
    ) {
        // The log keeps thousands of commands, so it must not hold on to huge ones.
        let mut bytes = 0;
        let kept = words.iter().take_while(|word| {
            bytes += word.len() + 1;
            bytes <= MOST_TEXT
        });
        let mut done = Done { status, ..self.new_entry(id, host, kept.cloned().collect()) };
        done.print(&lossy(&output.text), output.messages().next().cloned());
        done.text.shrink_to_fit();
        self.append(done);
    }

    fn new_entry(&self, id: TerminalId, host: HostId, words: Vec<String>) -> Done {
        let host = self.world.env.name(host).clone();
        let here = |entry: &Entry| matches!(&entry.input, Input::Typed { terminal, .. } if *terminal == id);
        let input = self.inputs.iter().rposition(here).unwrap_or(0);
        Done { terminal: id, host, words, input, ..Done::default() }
    }

    /// Whether an input line had no effect: all its commands have finished and failed, and no daemon made a change for
    /// them.
    pub(crate) fn was_in_vain(&self, input: usize) -> bool {
        let runs = self.terminals.iter().filter_map(|terminal| terminal.running.as_ref()).any(|own| own.input == input);
        let mut own = self.done.commands.iter().filter(|done| done.input == input).peekable();
        !runs && own.peek().is_some() && own.all(|done| !done.is_well() && !done.changed)
    }

    /// Logs the completion of the terminal's running command, if there is one.
    pub(super) fn note_done(&mut self, id: TerminalId) {
        let terminal = &mut self.terminals[id.0];
        let Some(mut done) = terminal.running.take() else { return };
        done.status = terminal.status;
        self.append(*done);
    }

    fn append(&mut self, done: Done) {
        let commands = Arc::make_mut(&mut self.done.commands);
        commands.push(done.into());
        if commands.len() > MOST {
            commands.drain(..MOST / 2);
            self.done.forgotten += MOST / 2;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_same_command_in_other_words() {
        let done = |line: &str| Done { words: line.split(' ').map(str::to_owned).collect(), ..Done::default() };
        for (typed, meant) in [
            ("docker service ps --no-trunc web", "docker service ps web"),
            ("docker container ls -q", "docker ps"),
            ("docker service list", "docker service ls"),
            ("docker service create --replicas=3 --name web nginx", "docker service create --replicas 3 nginx"),
            ("open http://w1:8080/", "open http://w1:8080"),
            ("open w1:8080", "open http://w1:8080"),
            ("look raft", "look raft"),
        ] {
            assert!(done(typed).is(meant), "{typed}: {meant}");
        }
        for (typed, other) in [
            ("docker service ps web", "docker ps"),
            ("docker service ps web", "docker service ps api"),
            ("docker ps", "docker service ps"),
            ("docker nonsense", "docker ps"),
            ("hosts", "look raft"),
        ] {
            assert!(!done(typed).is(other), "{typed}: {other}");
        }
    }
}
