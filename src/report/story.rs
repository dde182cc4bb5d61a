//! The event log of a run: notable trace records, interleaved with the output of the scenario's steps.

use super::LogEntry;
use crate::engine::{Record, Time};
use crate::observe::events::{TaskEvent, describe_all, is_raft_event};
use crate::scenario::run::Run;
use crate::swarm::object::{NodeState, UpdateState};
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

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
            | TraceEvent::Service {
                update: Some((UpdateState::Paused | UpdateState::RollbackStarted | UpdateState::RollbackPaused, _)),
                ..
            } => Self::Warning,
            event if is_raft_event(event) => Self::Raft,
            _ => Self::Plain,
        }
    }
}

/// The event log of a run, from its first step on.
pub fn story(run: &Run) -> Vec<LogEntry> {
    event_log(run).into_iter().map(|(line, _)| line).collect()
}

/// The category of each line of [`story`].
pub(super) fn tones(run: &Run) -> Vec<Tone> {
    event_log(run).into_iter().map(|(_, tone)| tone).collect()
}

fn event_log(run: &Run) -> Vec<(LogEntry, Tone)> {
    let world = run.session.world();
    let mut lines = Vec::new();
    let quiet: BTreeSet<(Time, &str)> =
        run.quiet.iter().flat_map(|(at, run)| command_lines(run).map(|l| (*at, l))).collect();
    // A repeated step is omitted while its output stays the same.
    let is_repeat = |record: &Record<TraceEvent>| matches!(&record.what, TraceEvent::Typed { line, .. } if quiet.contains(&(record.at, &**line)));
    let records: Vec<_> =
        world.env.trace.iter().filter(|record| record.at >= Time::ZERO && !is_repeat(record)).collect();
    for event in records.chunk_by(|a, b| a.event == b.event && a.at == b.at) {
        let mut seen = Vec::new();
        for tone in event.iter().map(|record| Tone::of(&record.what)) {
            if seen.contains(&tone) {
                continue;
            }
            seen.push(tone);
            for line in describe_all(world, event.iter().copied().filter(|record| Tone::of(&record.what) == tone)) {
                let cause = line.reason.map(|reason| reason.to_string());
                lines.push((LogEntry { at: event[0].at, text: line.text.to_string(), cause }, tone));
            }
        }
    }
    let mut last_printed: BTreeMap<usize, &str> = BTreeMap::new();
    for printed in run.printed.iter().filter(|printed| !printed.again) {
        let text = printed.chunk.text.trim_end_matches('\n');
        if text.is_empty() || last_printed.get(&printed.step).is_some_and(|last| *last == text) {
            // Skip a progress line that repeats the previous one.
            continue;
        }
        last_printed.insert(printed.step, text);
        let text = text.lines().map(|line| format!("    {}", expand_tabs(line))).collect::<Vec<_>>().join("\n");
        let line = LogEntry { at: printed.at, text, cause: None };
        lines.push((line, Tone::Plain));
    }
    // The sort is stable, so output follows the events of the same instant.
    lines.sort_by_key(|(line, _)| line.at);
    merge_output(lines)
}

/// The non-empty command lines of a step, as the trace records them.
fn command_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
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
