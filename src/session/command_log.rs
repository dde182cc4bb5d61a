//! What the typed commands did, for the checks of lessons and scenarios: which ran, which failed and what they changed.
//!
//! This file holds the log of completed commands, which lessons query to check what the student has run. It belongs to
//! the session rather than the world, and is rolled back when an input is undone.

pub(crate) mod changes;
pub(super) mod command_pattern;
pub(super) mod command_trace;
pub(crate) mod effect;
pub(super) mod failures;

use super::{Entry, Input, Session, TerminalId};
use crate::docker;
use crate::engine::Time;
use crate::net::HostId;
use crate::shell::lossy;
use crate::swarm::world::event::RequestId;
use command_pattern::Context;
use effect::Effect;
use std::sync::Arc;

/// Maximum number of commands in the log. Beyond it, the older half is dropped.
const MAX_COMMANDS: usize = 2_000;

/// Maximum number of output bytes kept per command. The end of the output is kept.
const MAX_OUTPUT_BYTES: usize = 16 << 10;

/// A command with its exit status and output.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CompletedCommand {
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
    pub(crate) effect: Effect,
    /// The index of the input line that contains the command.
    pub(crate) input: usize,
    /// The terminal's working directory.
    pub(super) dir: String,
    pub(super) started: Time,
    /// What a docker client still waited for when it was interrupted.
    pub(super) awaited: Vec<docker::Awaited>,
    /// The last request for a change, unless the client has learnt that it succeeded.
    pub(super) unconfirmed_write: Option<RequestId>,
    pub(super) contact: failures::Contact,
    /// The lab has refused to run it.
    pub(super) was_rejected: bool,
    /// Some of `text` is swarmlab's own prose, which a release may reword.
    pub(crate) has_own_prose: bool,
    /// Set in a lesson that matches parsed commands.
    pub(super) context: Option<Box<Context>>,
    /// The stack files that `docker stack deploy` has read, by the names in its arguments.
    pub(crate) stack_files: Vec<(String, Arc<[u8]>)>,
}

impl CompletedCommand {
    pub(crate) fn started(&self) -> Time {
        self.started
    }

    /// Keeps a file that the command has read, if it is a stack file. Those of secrets and configs are not among the arguments.
    pub(super) fn note_file(&mut self, path: &str, content: &Arc<[u8]>) {
        let mut names = self.words.iter().flat_map(|word| word.strip_prefix("-c").unwrap_or(word).split(['=', ',']));
        if names.any(|name| name == path) && self.is("docker stack deploy") {
            self.stack_files.push((path.to_owned(), content.clone()));
        }
    }

    /// Appends output.
    pub(super) fn print(&mut self, text: &str, is_own_prose: bool) {
        self.has_own_prose |= is_own_prose;
        self.text.push_str(text);
        if self.text.len() > MAX_OUTPUT_BYTES {
            let mut from = self.text.len() - MAX_OUTPUT_BYTES / 2;
            while !self.text.is_char_boundary(from) {
                from += 1;
            }
            self.text.drain(..from);
        }
    }

    /// Whether the command succeeded. Ctrl-C counts as success, because it is how commands that follow output end.
    pub(crate) fn succeeded(&self) -> bool {
        matches!(self.status, 0 | 130)
    }

    /// Whether the command matches `words`: the same program and subcommand, with the remaining words in the same order
    /// but not necessarily adjacent.
    pub fn is(&self, words: &str) -> bool {
        let expected = normalise_words(words.split_whitespace());
        let actual = normalise_words(self.words.iter().map(String::as_str));
        let ((program, expected), (actual_program, actual)) = match (expected.split_first(), actual.split_first()) {
            (Some(expected), Some(actual)) => (expected, actual),
            _ => return false,
        };
        if program != actual_program {
            return false;
        }
        // Starting, listing or stopping a background load does not show that its requests were sent.
        if program == "load" && (actual.is_empty() || LoadForm::of(expected) != LoadForm::of(actual)) {
            return false;
        }
        let (mut expected, mut actual) = (expected, actual);
        if program == "docker" {
            match (docker::command_named(expected), docker::command_named(actual)) {
                (Some((name, a)), Some((actual_name, b))) if name == actual_name => {
                    (expected, actual) = (&expected[a..], &actual[b..])
                }
                (None, None) => {}
                _ => return false,
            }
        }
        let mut actual = actual.iter();
        expected.iter().all(|word| actual.any(|other| other == word))
    }
}

/// What a `load` command with arguments does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LoadForm {
    /// Sends requests and reports on them. A background load is logged like this when it ends.
    Send,
    Start,
    Stop,
}

impl LoadForm {
    pub(super) fn of(args: &[String]) -> Self {
        match args {
            [.., last] if last.ends_with('&') => Self::Start,
            [first, rest @ ..] if first == "stop" && rest.iter().all(|word| !word.contains('=')) => Self::Stop,
            _ => Self::Send,
        }
    }
}

/// Normalises words for matching: splits `--flag=value`, and strips `http://` and trailing slashes.
pub(super) fn normalise_words<'a>(words: impl Iterator<Item = &'a str>) -> Vec<String> {
    let parts = words.flat_map(|word| match word.split_once('=') {
        Some((flag, value)) if flag.starts_with("--") => vec![flag, value],
        Some(("rate" | "for", _)) if word.ends_with('&') => vec![&word[..word.len() - 1], "&"],
        _ => vec![word],
    });
    parts.map(|word| word.trim_start_matches("http://").trim_end_matches('/').to_owned()).collect()
}

/// Completed commands, oldest first.
#[derive(Clone, Debug, Default)]
pub(super) struct CommandLog {
    commands: Arc<Vec<Arc<CompletedCommand>>>,
    /// Number of commands dropped from the front.
    dropped: usize,
}

impl Session {
    /// The number of commands completed so far.
    pub fn done(&self) -> usize {
        self.command_log.dropped + self.command_log.commands.len()
    }

    /// The commands completed after the first `count`.
    pub fn done_since(&self, count: usize) -> &[Arc<CompletedCommand>] {
        &self.command_log.commands
            [count.saturating_sub(self.command_log.dropped).min(self.command_log.commands.len())..]
    }

    /// Whether a terminal is running `load`.
    pub fn is_loading(&self, id: TerminalId) -> bool {
        self.terminal(id)
            .running
            .as_ref()
            .is_some_and(|command| command.words.first().is_some_and(|word| word == "load"))
    }

    /// Whether a terminal is running a `docker run` or `docker attach`, which passes Ctrl-C on to its container.
    pub(crate) fn is_attached(&self, id: TerminalId) -> bool {
        let terminal = self.terminal(id);
        let attaches = |command: &CompletedCommand| command.is("docker run") || command.is("docker attach");
        terminal.follows() && terminal.running.as_deref().is_some_and(attaches)
    }

    /// The commands that have started but not finished.
    pub(crate) fn running_commands(&self) -> impl Iterator<Item = &CompletedCommand> {
        self.terminals.iter().filter_map(|terminal| terminal.running.as_deref())
    }

    /// Records the start of a command.
    pub(super) fn log_start(&mut self, id: TerminalId, words: Vec<String>) {
        let running = self.new_entry(id, self.terminals[id].host, words);
        if !self.terminals[id].runs_arrival() {
            self.note_command(&running.words);
        }
        self.terminals[id].running = Some(Box::new(running));
    }

    /// Logs a command that the shell has run itself.
    pub(super) fn log_command(&mut self, id: TerminalId, host: HostId, words: &[String], status: i32, output: &str) {
        // The log keeps thousands of commands, so it must not hold on to huge ones.
        let mut bytes = 0;
        let kept = words.iter().take_while(|word| {
            bytes += word.len() + 1;
            bytes <= MAX_OUTPUT_BYTES
        });
        let mut entry = CompletedCommand { status, ..self.new_entry(id, host, kept.cloned().collect()) };
        entry.print(&lossy(output), false);
        entry.text.shrink_to_fit();
        self.append(entry);
    }

    fn new_entry(&self, id: TerminalId, host: HostId, words: Vec<String>) -> CompletedCommand {
        let context = self.lesson_limits.matches_parsed.then(|| Box::new(Context::new(&self.world, host, &words)));
        let host = self.world.env.name(host).clone();
        let is_from_terminal = |entry: &Entry| matches!(&entry.input, Input::Typed { terminal, .. } if *terminal == id);
        let input = self.inputs.iter().rposition(is_from_terminal).unwrap_or(0);
        let (dir, started) = (self.terminals[id].dir.clone(), self.world.now());
        // Parsing the words of a workload's arrival again would cost as much as the rest of its command.
        let is_prepared = self.terminals[id].inputs.front().is_some_and(|input| input.prepared.is_some());
        let effect = if is_prepared { Effect::CreateService } else { Effect::of(&words) };
        CompletedCommand {
            terminal: id,
            host,
            words,
            effect,
            input,
            dir,
            started,
            context,
            ..CompletedCommand::default()
        }
    }

    /// Whether an input line had no effect: all its commands have finished and failed, and no daemon made a change for
    /// them.
    pub(crate) fn had_no_effect(&self, input: usize) -> bool {
        let is_running = self.running_commands().any(|command| command.input == input);
        let mut commands = self.command_log.commands.iter().filter(|entry| entry.input == input).peekable();
        !is_running && commands.peek().is_some() && commands.all(|entry| !entry.succeeded() && !entry.changed)
    }

    /// Logs the completion of the terminal's running command, if there is one.
    pub(super) fn log_completion(&mut self, id: TerminalId) {
        let terminal = &mut self.terminals[id];
        let Some(mut entry) = terminal.running.take() else { return };
        entry.status = terminal.status;
        self.append(*entry);
    }

    pub(super) fn append(&mut self, entry: CompletedCommand) {
        let commands = Arc::make_mut(&mut self.command_log.commands);
        commands.push(entry.into());
        if commands.len() > MAX_COMMANDS {
            commands.drain(..MAX_COMMANDS / 2);
            self.command_log.dropped += MAX_COMMANDS / 2;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_equivalent_command_forms() {
        let command = |line: &str| CompletedCommand {
            words: line.split(' ').map(str::to_owned).collect(),
            ..CompletedCommand::default()
        };
        for (typed, pattern) in [
            ("docker service ps --no-trunc web", "docker service ps web"),
            ("docker container ls -q", "docker ps"),
            ("docker service list", "docker service ls"),
            ("docker service create --replicas=3 --name web nginx", "docker service create --replicas 3 nginx"),
            ("open http://w1:8080/", "open http://w1:8080"),
            ("open w1:8080", "open http://w1:8080"),
            ("look raft", "look raft"),
            ("load w1 rate=1/s&", "load w1 &"),
            ("load stop 1", "load stop"),
        ] {
            assert!(command(typed).is(pattern), "{typed}: {pattern}");
        }
        for (typed, other) in [
            ("docker service ps web", "docker ps"),
            ("docker service ps web", "docker service ps api"),
            ("docker ps", "docker service ps"),
            ("docker nonsense", "docker ps"),
            ("hosts", "look raft"),
            ("load", "load"),
            ("load stop", "load"),
            ("load w1 rate=1/s &", "load w1"),
        ] {
            assert!(!command(typed).is(other), "{typed}: {other}");
        }
    }
}
