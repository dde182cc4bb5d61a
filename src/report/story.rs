//! The event log of a run: notable trace records, interleaved with the output of the scenario's steps.

mod commands;

use super::LogEntry;
use super::progress::without_frames;
use super::restarts::RestartLoops;
use crate::engine::{EventId, Record, Time};
use crate::i18n::{Text, id};
use crate::observe::events::{TaskEvent, describe_all, is_raft_event};
use crate::scenario::run::Run;
use crate::session::StepCommands;
use crate::swarm::object::{NodeState, UpdateState};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeMap;

/// The category of a line, which selects its colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Command,
    Raft,
    Good,
    Warning,
    Bad,
    Detail,
}

impl Tone {
    fn of(event: &TraceEvent) -> Self {
        match event {
            TraceEvent::Task { .. } => match TaskEvent::of(event) {
                Some(TaskEvent::Running | TaskEvent::Complete) => Self::Good,
                Some(TaskEvent::Failed | TaskEvent::Rejected | TaskEvent::Orphaned) => Self::Bad,
                Some(TaskEvent::Pending | TaskEvent::ShutdownRequested) => Self::Warning,
                _ => Self::Plain,
            },
            TraceEvent::Typed { .. } | TraceEvent::Note { .. } => Self::Command,
            TraceEvent::Node { state: NodeState::Down, .. }
            | TraceEvent::SteppedDown { no_quorum: true, .. }
            | TraceEvent::ContainerHealth { healthy: false, .. }
            | TraceEvent::Refused { .. }
            | TraceEvent::NotStarted { .. }
            | TraceEvent::SwarmStopped { .. } => Self::Bad,
            TraceEvent::Node { state: NodeState::Ready, availability: None, .. }
            | TraceEvent::ContainerHealth { .. }
            | TraceEvent::DaemonUp { .. } => Self::Good,
            TraceEvent::Node { .. }
            | TraceEvent::Reachable { active: false, .. }
            | TraceEvent::ContainerEnded { .. }
            | TraceEvent::Overwritten(_)
            | TraceEvent::Service {
                update: Some((UpdateState::Paused | UpdateState::RollbackStarted | UpdateState::RollbackPaused, _)),
                ..
            } => Self::Warning,
            TraceEvent::VoteRefused(_) => Self::Raft,
            event if is_raft_event(event) => Self::Raft,
            _ => Self::Plain,
        }
    }
}

/// How much of a run its log shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verbosity {
    /// Counts the rounds of restart loops and repeated output. Omits progress frames, and steps that repeat themselves.
    Folded,
    /// Everything except Raft's details, and steps and output that only repeat themselves. The JSON report has this form.
    Standard,
    Full,
}

type Line = (LogEntry, Tone);

/// The longest series of the same output that a folded log prints in full.
const MAX_REPEATS: usize = 3;

/// The event log of a run, from its first step on.
pub fn story(run: &Run) -> Vec<LogEntry> {
    event_log(run, Verbosity::Standard).0
}

/// The category of each line of [`story`].
#[cfg(feature = "internals")]
pub(super) fn tones(run: &Run) -> Vec<Tone> {
    event_log(run, Verbosity::Standard).1
}

/// The entries of the log, and the category of each.
pub(super) fn event_log(run: &Run, verbosity: Verbosity) -> (Vec<LogEntry>, Vec<Tone>) {
    let world = run.session.world();
    let commands = &run.commands;
    let loops = if verbosity == Verbosity::Folded { RestartLoops::of(world) } else { RestartLoops::default() };
    let mut records = world.env.trace.to_vec();
    records.retain(|record| record.at >= Time::ZERO && !loops.covers(&record.what));
    if verbosity != Verbosity::Full {
        records.retain(|it| !(matches!(it.what, TraceEvent::Typed { .. }) && commands.repeated.contains(&it.event)));
        records.retain(|record| !is_raft_detail(&record.what));
    }
    let mut executed = commands::Executed::of(run, &records, verbosity);
    let mut output = output(run, commands, verbosity);
    let mut lines = Vec::new();
    for event in records.chunk_by(|a, b| a.event == b.event && a.at == b.at) {
        lines.extend(output.remove(&Some(event[0].event)).unwrap_or_default());
        lines.extend(executed.lines.remove(&event[0].event));
        let shown = Vec::from_iter(event.iter().copied().filter(|record| !executed.replaces(record)));
        lines.extend(describe_event(world, &shown));
    }
    for each in &loops.loops {
        let reasons = Vec::from_iter(each.error.as_deref().into_iter().chain(["--verbose shows each"]));
        let entry = LogEntry { at: each.from, text: each.text(), cause: Some(reasons.join("; ")) };
        lines.push((entry, Tone::Bad));
    }
    lines.extend(output.into_values().flatten());
    // The sort is stable, so the remaining output follows the events of its instant.
    lines.sort_by_key(|(line, _)| line.at);
    merge_output(lines).into_iter().unzip()
}

/// Whether a record concerns only Raft, and nothing that a user has asked for.
fn is_raft_detail(event: &TraceEvent) -> bool {
    match event {
        TraceEvent::VoteRefused(_) => true,
        TraceEvent::Overwritten(overwrite) => overwrite.command.is_none(),
        _ => false,
    }
}

fn describe_event(world: &World, records: &[&Record<TraceEvent>]) -> Vec<Line> {
    let mut lines = Vec::new();
    let mut seen = Vec::new();
    for tone in records.iter().map(|record| Tone::of(&record.what)) {
        if seen.contains(&tone) {
            continue;
        }
        seen.push(tone);
        for line in describe_all(world, records.iter().copied().filter(|record| Tone::of(&record.what) == tone)) {
            let is_loss = matches!(line.text, Text::Message(id::event_data_left | id::event_data_lost, _));
            let tone = if is_loss { Tone::Bad } else { tone };
            let cause = line.reason.map(|reason| reason.to_string());
            lines.push((LogEntry { at: records[0].at, text: line.text.to_string(), cause }, tone));
        }
    }
    lines
}

/// The output of the steps, by the command that it has to precede.
fn output(run: &Run, commands: &StepCommands, verbosity: Verbosity) -> BTreeMap<Option<EventId>, Vec<Line>> {
    let mut pieces = Vec::new();
    let mut last_printed: BTreeMap<usize, &str> = BTreeMap::new();
    for (index, printed) in run.printed.iter().enumerate() {
        let text = printed.chunk.text.trim_end_matches('\n');
        let is_omitted = match verbosity {
            Verbosity::Folded => printed.again,
            Verbosity::Standard => printed.again || last_printed.get(&printed.step) == Some(&text),
            Verbosity::Full => false,
        };
        if !text.is_empty() && !is_omitted {
            last_printed.insert(printed.step, text);
            pieces.push((index, text));
        }
        if commands.after_output.contains_key(&index) {
            last_printed.remove(&printed.step);
        }
    }
    let texts = match verbosity {
        Verbosity::Folded => without_frames(pieces.iter().map(|(index, text)| (run.printed[*index].step, *text))),
        _ => pieces.iter().map(|(_, text)| text.lines().collect()).collect(),
    };
    let mut indented = BTreeMap::new();
    for ((index, _), lines) in pieces.into_iter().zip(texts).filter(|(_, lines)| !lines.is_empty()) {
        let lines = Vec::from_iter(lines.into_iter().map(|line| format!("    {}", expand_tabs(line))));
        indented.insert(index, lines.join("\n"));
    }
    if verbosity == Verbosity::Folded {
        count_repeats(run, commands, &mut indented);
    }
    let mut output: BTreeMap<_, Vec<Line>> = BTreeMap::new();
    for (index, text) in indented {
        let entry = LogEntry { at: run.printed[index].at, text, cause: None };
        let next_command = commands.after_output.get(&index).or(commands.next_step.get(&index));
        output.entry(next_command.copied()).or_default().push((entry, Tone::Plain));
    }
    output
}

/// Replaces a long series of the same output of one command with its first piece and a count. The keys of `texts` are
/// indices into the run's output.
fn count_repeats(run: &Run, commands: &StepCommands, texts: &mut BTreeMap<usize, String>) {
    let mut indices = Vec::from_iter(texts.keys().copied());
    indices.sort_by_key(|index| run.printed[*index].step);
    let all = Vec::from_iter(indices.chunk_by(|a, b| {
        run.printed[*a].step == run.printed[*b].step && texts[a] == texts[b] && !commands.after_output.contains_key(a)
    }));
    for series in all.into_iter().filter(|series| series.len() > MAX_REPEATS) {
        let repeats = &series[1..];
        for index in repeats {
            texts.remove(index);
        }
        let until = run.printed[series[repeats.len()]].at;
        *texts.entry(series[0]).or_default() += &format!("\n    ({} more times by {until})", repeats.len());
    }
}

/// Expands tabs to 8-column tab stops.
fn expand_tabs(line: &str) -> String {
    let mut out = String::new();
    let mut column = 0;
    for c in line.chars() {
        let width = if c == '\t' { 8 - column % 8 } else { 1 };
        if c == '\t' {
            out.extend(std::iter::repeat_n(' ', width))
        } else {
            out.push(c)
        }
        column += width;
    }
    out
}

/// Merges consecutive output chunks with the same timestamp into one entry.
fn merge_output(lines: Vec<(LogEntry, Tone)>) -> Vec<(LogEntry, Tone)> {
    let mut merged: Vec<(LogEntry, Tone)> = Vec::new();
    for (line, tone) in lines {
        match merged.last_mut() {
            Some((last, _)) if last.at == line.at && last.text.starts_with("    ") && line.text.starts_with("    ") => {
                last.text.push('\n');
                last.text.push_str(&line.text);
            }
            _ => merged.push((line, tone)),
        }
    }
    merged
}
