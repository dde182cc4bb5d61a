//! The summary that `load` prints. It takes a few rows of 80 columns, however long the load has run.

use super::reach::{container_name, short_id};
use crate::engine::Duration;
use crate::i18n::{Text, ToText, t};
use crate::swarm::world::World;
use crate::swarm::world::load::Load;
use std::collections::{BTreeMap, BTreeSet};

/// The columns after a row's label, in a report that indents the summary.
const ROOM: usize = 65;
/// Starts a row that continues the one above.
const NEXT_ROW: &str = "\n           ";
const MAX_BACKEND_ROWS: usize = 3;
/// The most rows for periods of failure, and for the changes of a load balancer.
const MAX_ROWS: usize = 2;

/// Request counts, latency percentiles, backends and periods of failure.
pub(crate) fn load_text(world: &World, load: &Load, offers_why: bool) -> Text {
    let served = load.served();
    let failed = load.failed();
    // Scripts extract these counts by position, so they must stay the first, third and fifth word.
    let mut lines = vec![t!(load_summary, total = served + failed, served, failed)];
    if served > 0 {
        let micros = [500, 900, 990, 1_000].map(|permille| i64::try_from(load.within(permille)).unwrap_or(i64::MAX));
        let [p50, p90, p99, max] = micros.map(Duration::from_micros).map(rounded);
        lines.push(t!(load_latency, p50, p90, p99, max));
    }
    if let Some(times) = load.mean_service_times() {
        let [queued, stalled, cpu] = [times.queued, times.stalled, times.cpu].map(super::reach::readable).map(rounded);
        lines.push(t!(load_server_times, queued, stalled, cpu));
    }
    if load.stats.retries > 0 {
        lines.push(t!(load_retries, retries = load.stats.retries, attempts = load.stats.total + load.stats.retries));
    }
    lines.extend(backends(world, load));
    lines.extend(failures(load));
    lines.extend(health_changes(world, load));
    if offers_why && failed > 0 {
        lines.extend(load.last_failed().map(|request| t!(load_explain, request)));
    }
    Text::lines(lines)
}

/// Rounds to three significant digits.
fn rounded(span: Duration) -> Text {
    let nanos = span.as_nanos();
    let unit = 10_i64.pow(nanos.checked_ilog10().unwrap_or(0).saturating_sub(2));
    Duration::from_nanos(nanos.saturating_add(unit / 2) / unit * unit).to_text()
}

/// The columns of a text in English. Translations of these rows are about as long.
fn width(text: &Text) -> usize {
    text.to_string().chars().count()
}

/// Fills rows with items, unless that takes more than `most` rows.
fn in_rows(items: &[Text], separator: &'static str, most: usize) -> Option<Text> {
    let mut rows: Vec<Vec<&Text>> = Vec::new();
    let mut used = ROOM;
    for item in items {
        used += separator.len() + width(item);
        if used > ROOM {
            if rows.len() == most {
                return None;
            }
            used = width(item);
            rows.push(Vec::new());
        }
        rows.last_mut()?.push(item);
    }
    Some(Text::join(rows.into_iter().map(|row| Text::join(row, separator)), NEXT_ROW))
}

fn backends(world: &World, load: &Load) -> Option<Text> {
    let fewest = load.by().map(|(_, count)| count).min()?;
    let most = load.by().map(|(_, count)| count).max()?;
    let mut names = Vec::new();
    for (endpoint, _) in load.by() {
        let name = container_name(world, endpoint).unwrap_or_else(|| t!(load_removed_task));
        names.push(t!(request_backend, name, host = world.env.name(endpoint.host)));
    }
    let mut items = Vec::new();
    for ((endpoint, count), name) in load.by().zip(&names) {
        let is_ambiguous = names.iter().filter(|other| *other == name).count() > 1;
        let id = if is_ambiguous { format!(" ({})", short_id(endpoint)) } else { String::new() };
        items.push(Text::Joined(vec![name.clone(), format!("{id}: {count}").into()], ""));
    }
    let backends = in_rows(&items, "   ", MAX_BACKEND_ROWS).unwrap_or_else(|| {
        let hosts = BTreeSet::from_iter(load.by().map(|(endpoint, _)| endpoint.host)).len();
        let requests = if fewest == most { most.to_string() } else { format!("{fewest}–{most}") };
        t!(load_many_backends, count = items.len(), hosts, requests)
    });
    Some(t!(load_backends, backends))
}

fn counts(kinds: &BTreeMap<&'static str, u64>) -> Vec<Text> {
    kinds.iter().map(|(kind, count)| format!("{count} {kind}").into()).collect()
}

fn failures(load: &Load) -> Option<Text> {
    let first = load.gaps().first()?.first;
    let last = load.gaps().iter().map(|gap| gap.last).max()?;
    let mut rows = Vec::new();
    let mut totals = BTreeMap::new();
    for gap in load.gaps() {
        rows.push(t!(load_failures, first = gap.first, last = gap.last, kinds = Text::join(counts(&gap.kinds), ", ")));
        gap.kinds.iter().for_each(|(kind, count)| *totals.entry(*kind).or_default() += count);
    }
    if rows.len() <= MAX_ROWS && rows.iter().all(|row| width(row) < ROOM + NEXT_ROW.len()) {
        return Some(Text::join(rows, "\n"));
    }
    let periods = t!(load_periods, count = rows.len(), first, last);
    let kinds = in_rows(&counts(&totals), ", ", usize::MAX)?;
    let separator = if width(&periods) + 1 + width(&kinds) < ROOM + NEXT_ROW.len() { " " } else { NEXT_ROW };
    Some(Text::join([periods, kinds], separator))
}

fn health_changes(world: &World, load: &Load) -> Option<Text> {
    let changes = load.health_changes();
    let mut rows = Vec::new();
    for change in changes {
        let host = world.hosts().iter().find(|host| host.interface == change.address);
        let at = change.at;
        let target = host.map_or_else(|| change.address.to_text(), |host| host.name.to_text());
        rows.push(if change.healthy { t!(traffic_restored, at, target) } else { t!(traffic_removed, at, target) });
    }
    let last = rows.last()?;
    if rows.len() <= MAX_ROWS {
        return Some(Text::join(rows, "\n"));
    }
    Some(Text::join([&t!(load_many_changes, count = rows.len()), last], "\n"))
}
