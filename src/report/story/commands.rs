//! The commands of an event log that its typed lines do not show: those in loops and scripts, and those with variables.

use super::{Line, LogEntry, Tone, Verbosity};
use crate::engine::{Duration, EventId, Record, Time};
use crate::scenario::run::{Run, faults};
use crate::session::CompletedCommand;
use crate::session::shell::verb::{isolated_hosts, table, variables};
use crate::shell::quote;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

/// How long after its line a command may start and still count as that line, as it does after `$(docker ps -q)`.
const EXPANSION_TIME: Duration = Duration::from_millis(50);
/// A longer value, such as a join token, says less than the name of its variable.
const MAX_VALUE_BYTES: usize = 60;

/// The commands that matter, with their actual arguments. Faults and changes matter, and in a full log every Docker
/// command does.
#[derive(Default)]
pub(super) struct Executed {
    pub lines: BTreeMap<EventId, Line>,
    /// The typed lines that one of `lines` spells out.
    replaced: BTreeSet<EventId>,
}

impl Executed {
    pub(super) fn of(run: &Run, records: &[&Record<TraceEvent>], verbosity: Verbosity) -> Self {
        let is_full = verbosity == Verbosity::Full;
        let faults = faults::of(&run.session);
        let faults: BTreeSet<_> = faults.iter().map(|(at, command)| (*at, first_words(command))).collect();
        let started = by_start(run);
        let repeated: BTreeSet<&str> = run.quiet.iter().map(|(_, script)| &**script).collect();
        let mut executed = Self::default();
        let mut typed: Vec<(Time, EventId, &str)> = Vec::new();
        // One command can inject several faults.
        let mut seen = BTreeSet::new();
        for record in records {
            if let TraceEvent::Typed { line, .. } = &record.what {
                typed.push((record.at, record.event, line));
            }
            let TraceEvent::Command { host, line } = &record.what else { continue };
            let key = (record.at, first_words(line));
            let candidates = started.get(&key).map_or(&[][..], Vec::as_slice);
            let is_repeated = !is_full && repeated.iter().any(|script| script.contains(&**line));
            let is_change = !is_repeated && candidates.iter().any(|command| is_full || command.changed);
            if !is_change && !faults.contains(&key) {
                continue;
            }
            let host = run.session.world().env.name(*host);
            let actual = with_values(line, host, candidates).unwrap_or_else(|| line.to_string());
            let mut recent = typed.iter().rev().take_while(|(at, ..)| record.at - *at < EXPANSION_TIME);
            if recent.clone().any(|(.., typed)| is_command_of(typed, &actual)) {
                continue;
            }
            let source = recent.find(|(.., typed)| *typed == &**line || is_shorthand_for(typed, line));
            executed.replaced.extend(source.map(|(_, event, _)| *event));
            let text = format!("{host}$ {actual}");
            if seen.insert((record.at, text.clone())) {
                executed.lines.insert(record.event, (LogEntry { at: record.at, text, cause: None }, Tone::Command));
            }
        }
        executed
    }

    pub(super) fn replaces(&self, record: &Record<TraceEvent>) -> bool {
        matches!(record.what, TraceEvent::Typed { .. }) && self.replaced.contains(&record.event)
    }
}

/// The commands of a run, by their start and their [`first_words`].
fn by_start(run: &Run) -> BTreeMap<(Time, Vec<&str>), Vec<&CompletedCommand>> {
    let mut started: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let done = run.session.done_since(0).iter().map(|command| &**command);
    for command in done.chain(run.session.running_commands()) {
        let words: Vec<&str> = command.words.iter().map(String::as_str).take(2).collect();
        started.entry((command.started(), words)).or_default().push(command);
    }
    started
}

/// The part of a command that is the same before and after the expansion of its arguments.
fn first_words(command: &str) -> Vec<&str> {
    command.split_whitespace().skip_while(|word| *word == "sudo" || word.contains('=')).take(2).collect()
}

/// A Docker command with the values of its variables, if only one of the `candidates` can be it. A substitution stays,
/// because it says more than the ID or token that it yields.
fn with_values(line: &str, host: &str, candidates: &[&CompletedCommand]) -> Option<String> {
    let mut unquoted = line.split('\'').step_by(2);
    if line.contains("$(") || !unquoted.any(|part| part.contains('$')) {
        return None;
    }
    let own = Vec::from_iter(candidates.iter().filter(|command| &*command.host == host));
    let [command] = own[..] else { return None };
    if command.words.iter().any(|word| word.len() > MAX_VALUE_BYTES && !line.contains(word)) {
        return None;
    }
    Some(Vec::from_iter(command.words.iter().map(|word| quote(word))).join(" "))
}

/// Whether a typed line is this command, perhaps after `sudo` or `ssh HOST`, before a pipe or a comment, or with further
/// hosts.
fn is_command_of(typed: &str, command: &str) -> bool {
    let is_literal = variables(typed).next().is_none();
    let typed = Vec::from_iter(typed.split_whitespace());
    let command = Vec::from_iter(command.split_whitespace());
    if matches!(typed[..], ["kill" | "boot", ..]) {
        return is_literal && command.iter().all(|word| typed.contains(word));
    }
    typed.starts_with(&command) || typed.ends_with(&command)
}

/// Whether a typed line is this lab command before its hosts and values were filled in.
fn is_shorthand_for(typed: &str, command: &str) -> bool {
    let name = command.split_whitespace().next();
    let is_lab_command = table().iter().any(|doc| Some(doc.name) == name);
    let is_incomplete = variables(typed).next().is_some() || isolated_hosts(typed).is_some();
    is_lab_command && is_incomplete && typed.split_whitespace().next() == name
}
