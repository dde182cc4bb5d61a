//! What happened in a run, in a few lines: its faults and updates, the two verdicts, and what clients saw.

use super::text::escaped;
use crate::engine::{Duration, Time};
use crate::observe::assessment::Tone;
use crate::scenario::Outcome;
use crate::scenario::run::faults;
use crate::scenario::run::verdicts::{VerdictChange, VerdictLog};
use crate::swarm::object::UpdateState;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use serde_json::{Value, json};

/// The lines below the heading of the text report.
const MAX_LINES: usize = 8;
/// The lines' worth of each row in the HTML report.
const HTML_LINES: usize = 6;
/// The characters of a line after its label.
const WIDTH: usize = 102;
/// The most characters of a command or a state.
const MAX_ITEM_CHARS: usize = 60;

/// The summary of one run.
pub(super) struct Synopsis {
    rows: Vec<Row>,
    /// What limits the rows of the verdicts, in parentheses.
    caveat: String,
    /// A row that is too long keeps the items around this time.
    focus: Time,
}

struct Row {
    label: &'static str,
    /// A total that is always shown.
    total: Option<String>,
    items: Vec<(Time, String)>,
}

impl Synopsis {
    /// `None` unless the run has recorded its verdicts.
    pub(super) fn of(outcome: &Outcome, failure: Option<Time>) -> Option<Self> {
        let verdicts = outcome.verdicts.as_ref()?;
        let world = outcome.session.world();
        let retries = outcome.retries.iter().filter_map(|retry| Some((retry.at, format!("line {}", retry.line?))));
        let mut rows = vec![
            Row::new("Faults", faults::of(&outcome.session)),
            Row::new("Retried steps", retries),
            Row::new("Updates", updates(world, verdicts)),
            Row::of_verdicts("Services", after_start_up(&verdicts.services)),
            Row::of_verdicts("Control plane", &verdicts.control_plane),
            clients(world),
        ];
        rows.retain(|row| row.total.is_some() || !row.items.is_empty());
        let mut caveats = Vec::new();
        caveats.extend(verdicts.has_several_swarms.then(|| "the verdicts are those of the largest swarm".to_owned()));
        caveats.extend(verdicts.sampled_from.map(|at| format!("after {}, the verdicts are only sampled", brief(at))));
        let caveat = if caveats.is_empty() { String::new() } else { format!(" ({})", caveats.join("; ")) };
        let worst = verdicts.services.iter().chain(&verdicts.control_plane).rev().max_by_key(|change| change.tone);
        let focus = failure.or(worst.map(|change| change.at)).unwrap_or(Time::ZERO);
        Some(Self { rows, caveat, focus })
    }

    /// A blank line, a heading and at most [`MAX_LINES`] lines.
    pub(super) fn to_text(&self) -> String {
        let mut heights: Vec<usize> = self.rows.iter().map(|row| row.lines(MAX_LINES, self.focus).len()).collect();
        while heights.iter().sum::<usize>() > MAX_LINES
            && let Some(tallest) = heights.iter_mut().max()
        {
            *tallest -= 1;
        }
        let mut out = format!("\nWhat happened{}:\n", self.caveat);
        for (row, height) in self.rows.iter().zip(heights) {
            for (index, line) in row.lines(height, self.focus).iter().enumerate() {
                out += &format!("  {:<15}{line}\n", if index == 0 { row.label } else { "" });
            }
        }
        out
    }

    pub(super) fn to_html(&self) -> Value {
        let rows = self.rows.iter().map(|row| json!([row.label, row.lines(HTML_LINES, self.focus).join(" ")]));
        json!({"caveat": self.caveat, "rows": rows.collect::<Value>()})
    }
}

impl Row {
    fn new(label: &'static str, events: impl IntoIterator<Item = (Time, String)>) -> Self {
        let items = events.into_iter().map(|(at, text)| (at, format!("{} at {}", clipped(&text), brief(at))));
        Self { label, total: None, items: items.collect() }
    }

    fn of_verdicts(label: &'static str, changes: &[VerdictChange]) -> Self {
        let mut row = Self::new(label, changes.iter().map(|change| (change.at, change.state.clone())));
        if let Some(initial) = changes.first().filter(|change| change.at <= Time::ZERO) {
            row.items[0].1 = clipped(&initial.state);
        }
        row
    }

    /// As many items as fit into `height` lines, growing from the last one at or before `focus`.
    fn lines(&self, height: usize, focus: Time) -> Vec<String> {
        let count = self.items.len();
        let whole = self.wrap(0, count);
        if whole.len() <= height {
            return whole;
        }
        let mut start = self.items.partition_point(|(at, _)| *at <= focus).saturating_sub(1);
        let mut end = count.min(start + 1);
        loop {
            let before = (start, end);
            if end < count && self.wrap(start, end + 1).len() <= height {
                end += 1;
            }
            if start > 0 && self.wrap(start - 1, end).len() <= height {
                start -= 1;
            }
            if (start, end) == before {
                let lines = self.wrap(start, end);
                return if lines.len() > height { vec![lines.join(" ")] } else { lines };
            }
        }
    }

    /// The items from `start` to `end`, and the numbers of the others. No item is split between lines.
    fn wrap(&self, start: usize, end: usize) -> Vec<String> {
        let mut parts: Vec<String> = self.total.iter().cloned().collect();
        parts.extend((start > 0).then(|| format!("({start} earlier)")));
        parts.extend(self.items[start..end].iter().map(|(_, text)| text.clone()));
        parts.extend((end < self.items.len()).then(|| format!("({} later)", self.items.len() - end)));
        let mut lines: Vec<String> = Vec::new();
        for (index, part) in parts.into_iter().enumerate() {
            if let Some(line) = lines.last_mut() {
                line.push(if index == 1 && self.total.is_some() { ':' } else { ';' });
                if line.chars().count() + 1 + part.chars().count() <= WIDTH {
                    *line += &format!(" {part}");
                    continue;
                }
            }
            lines.push(part);
        }
        lines
    }
}

/// Leaves out how the first services start, and the moment in which the routing mesh has yet to learn of them.
fn after_start_up(mut changes: &[VerdictChange]) -> &[VerdictChange] {
    while let [first, next, ..] = changes {
        let is_spreading = first.tone == Tone::Warning && next.at - first.at < Duration::from_secs(1);
        if !is_spreading && !matches!(first.tone, Tone::Neutral | Tone::Busy) {
            break;
        }
        changes = &changes[1..];
    }
    changes
}

/// A time to the nearest tenth of a second.
fn brief(at: Time) -> Duration {
    Duration::from_millis(((at - Time::ZERO).as_millis().max(0) + 50) / 100 * 100)
}

/// Escapes a text, and shortens it to part of one line.
fn clipped(text: &str) -> String {
    let text = escaped(text).replace('\n', " ");
    match text.char_indices().nth(MAX_ITEM_CHARS) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text,
    }
}

/// The stages of each rolling update, and each change of a replica count or of a node's availability.
fn updates(world: &World, log: &VerdictLog) -> Vec<(Time, String)> {
    let mut events: Vec<_> =
        log.scales.iter().map(|(at, name, count)| (*at, format!("{name} scaled to {count}"))).collect();
    for record in world.env.trace.iter().filter(|record| record.at >= Time::ZERO) {
        match &record.what {
            TraceEvent::Service { name, image, update: Some((state, _)), .. } => {
                events.push((record.at, format!("{name} {}", stage(*state, image))));
            }
            TraceEvent::Node { name, availability: Some(availability), joined: false, .. } => {
                events.push((record.at, format!("{name} set to {availability}")));
            }
            _ => {}
        }
    }
    events.sort_by_key(|(at, _)| *at);
    events
}

fn stage(state: UpdateState, image: &str) -> String {
    match state {
        UpdateState::Updating => format!("updating ({})", image.split('@').next().unwrap_or(image)),
        UpdateState::Paused => "update paused".to_owned(),
        UpdateState::Completed => "updated".to_owned(),
        UpdateState::RollbackStarted => "rolling back".to_owned(),
        UpdateState::RollbackPaused => "rollback paused".to_owned(),
        UpdateState::RollbackCompleted => "rolled back".to_owned(),
    }
}

/// The results of `load`, with the periods in which requests failed.
fn clients(world: &World) -> Row {
    let requests = world.requests();
    let total = match requests.total {
        0 => "not measured (no load completed a request)".to_owned(),
        1 => format!("{} of 1 request failed", requests.failed),
        total => format!("{} of {total} requests failed", requests.failed),
    };
    let periods = requests.outages.iter().map(|(from, to)| (*from, format!("from {} to {}", brief(*from), brief(*to))));
    Row { label: "Clients", total: Some(total), items: periods.collect() }
}
