//! The compact layouts for large clusters: one line per host or, if that does not fit, one cell per host.

use super::cell::{Cell, StateWord, cells, service_style};
use super::overlay::{self, Spans, draw_spans};
use super::{Panel, Shown};
use crate::i18n::t;
use crate::observe::diagram::{Role, TaskStatus, VolumeState, capitalised};
use crate::swarm::object::{Availability, NodeState, TaskState};
use crate::tui::canvas::{Canvas, Subject, fitting};
use crate::tui::table::row;
use crate::tui::theme::{StyleRole, Theme};
use crate::tui::view::without_digest;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use unicode_width::UnicodeWidthStr;

/// Minimum width of a host's line.
const MIN_LINE_WIDTH: u16 = 18;

/// From this width, a host's line has room for its role in a word.
pub(super) const USUAL_LINE_WIDTH: u16 = 36;

/// From this width, a host's line has room for its volumes and its CPU use even if they are unremarkable.
const ROOMY_LINE: u16 = 70;

/// Draws the hosts.
pub(super) fn draw(cx: &Panel<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let count = cx.hosts.len();
    let per_row = count.div_ceil(usize::from(area.height.max(1))).min(usize::from(area.width / MIN_LINE_WIDTH)).max(1);
    let height = count.div_ceil(per_row);
    if height > usize::from(area.height) {
        return draw_node_map(cx, canvas, area);
    }
    let width = area.width / u16::try_from(per_row).unwrap_or(1);
    let to_u16 = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
    let longest = cx.hosts.iter().map(|host| host.actual.name.width()).max().unwrap_or(0);
    let indent = to_u16(longest + 4).min(width / 2);
    let has_brackets = cx.hosts.iter().any(|host| host.swarm != cx.hosts[0].swarm);
    for (number, host) in cx.hosts.iter().enumerate() {
        let column = Rect { x: area.x + to_u16(number / height) * width, width, ..area };
        let line = row(column, to_u16(number % height));
        if has_brackets && host.swarm.is_some() {
            canvas.row(line, 0, &[(bracket(cx, canvas.theme, number), StyleRole::Strong)]);
        }
        host_line(cx, canvas, line, host, indent);
    }
}

/// One row of the bracket that stands for a swarm's outline.
fn bracket(cx: &Panel<'_>, theme: Theme, number: usize) -> &'static str {
    let is_same = |other: Option<&Shown<'_>>| other.is_some_and(|other| other.swarm == cx.hosts[number].swarm);
    let [_, vertical, top, _, _, bottom] = theme.glyphs.border;
    match (is_same(cx.hosts[..number].last()), is_same(cx.hosts.get(number + 1))) {
        (false, false) => "[",
        (false, true) => top,
        (true, true) => vertical,
        (true, false) => bottom,
    }
}

/// A host's role, faults and reported status, and its CPU use and first volume.
fn host_fields(cx: &Panel<'_>, theme: Theme, host: &Shown<'_>, width: u16, name_style: StyleRole) -> Spans {
    let (labels, actual) = (cx.words, host.actual);
    let mut fields = Spans::from_iter(match cx.inventory.role(actual) {
        Role::Removed => Some((labels.render(&t!(cluster_removed)), StyleRole::Quiet)),
        _ if width < ROOMY_LINE && cx.fault(host).is_some() => None,
        Role::Manager if width < USUAL_LINE_WIDTH => Some((labels.render(&t!(ui_manager_short)), name_style)),
        Role::Manager if cx.is_leader(host) => Some((labels.leads.to_owned(), name_style)),
        Role::Manager => Some((labels.render(&t!(ui_manager)), name_style)),
        Role::Worker if width >= ROOMY_LINE => Some((labels.render(&t!(ui_worker)), StyleRole::Quiet)),
        Role::Worker | Role::Standalone => None,
    });
    fields.push((overlay::badge(cx, theme, actual.id), StyleRole::Bad));
    fields.extend(match (cx.fault(host), cx.inventory.node_of(actual.id)) {
        (Some(fault), _) => Some((fault.to_owned(), StyleRole::Bad)),
        (_, Some(node)) if node.status.state != NodeState::Ready => {
            let state = capitalised(node.status.state.as_str());
            Some((fitting([format!("{} {state}", labels.believed), state], width / 3), StyleRole::Differs))
        }
        (_, Some(node)) if node.spec.availability != Availability::Active => {
            Some((capitalised(node.spec.availability.as_str()), StyleRole::Waiting))
        }
        _ => None,
    });
    let is_roomy = width >= ROOMY_LINE;
    fields
        .extend(overlay::meter(cx, theme, actual, width / 3).filter(|(_, style)| is_roomy || *style == StyleRole::Bad));
    let volumes = cx.inventory.volumes(actual);
    let volume = volumes.first().filter(|volume| is_roomy || volume.state == VolumeState::LeftBehind);
    fields.extend(
        volume.map(|it| {
            (format!("[{}]", overlay::volumes_label(cx, &volumes, width * 2 / 5)), overlay::volume_style(it))
        }),
    );
    fields.retain(|(text, _)| !text.is_empty());
    fields
}

/// Draws a host on one line: its name, its fields and its tasks.
fn host_line(cx: &Panel<'_>, canvas: &mut Canvas<'_>, line: Rect, host: &Shown<'_>, indent: u16) {
    let (name, y, end) = (&host.actual.name, line.y, line.right());
    let (mark, style) = mark(cx, canvas, host).unwrap_or((" ", StyleRole::Strong));
    let mut x = line.x + indent;
    canvas.text(line.x + 1, y, x, &format!("{mark} {name}"), style);
    canvas.region(line, Rect { x: line.x + 1, width: indent.saturating_sub(2), ..line }, Subject::Node(name.clone()));
    for (text, style) in host_fields(cx, canvas.theme, host, line.width, style) {
        x = canvas.text(x, y, end, &text, style) + 1;
    }
    let cells = cells(cx, host);
    let lost = overlay::failures_elsewhere(cx, canvas.theme, host.actual.id, &cells, end.saturating_sub(x) / 2);
    let end = end - overlay::width(&lost);
    draw_spans(canvas, end, line, &lost);
    task_line(cx, canvas, Rect { x, width: end.saturating_sub(x), ..line }, &cells);
}

/// How a line of tasks labels each of them.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Label {
    /// The full name.
    Full,
    /// The name without its stack.
    Short,
    /// Like `Short`, with the tasks of a service in the same state counted together.
    Service,
}

/// Tasks that are drawn as one item.
struct Word<'a> {
    cells: &'a [Cell],
    name: String,
    notes: Spans,
}

/// A name without the prefix of its stack.
fn without_stack(name: &str) -> &str {
    name.split_once('_').map_or(name, |(_, rest)| rest)
}

fn words<'a>(cx: &Panel<'_>, theme: Theme, cells: &'a [Cell], label: Label, with_notes: bool) -> Vec<Word<'a>> {
    let together = |a: &Cell, b: &Cell| {
        label == Label::Service && a.chip.service == b.chip.service && !a.chip.service.is_empty() && a.state == b.state
    };
    let word = |cells: &'a [Cell]| {
        let cell = &cells[0];
        let name = match label {
            _ if label == Label::Full || cell.chip.service.is_empty() => cell.name.clone(),
            Label::Service if cells.len() > 1 => format!("{} {}", cells.len(), without_stack(&cell.chip.service)),
            Label::Service => without_stack(&cell.chip.service).to_owned(),
            _ => without_stack(&cell.name).to_owned(),
        };
        let mut notes = Vec::new();
        if with_notes {
            notes.extend(match cell.chip.service.is_empty() {
                true => Some((format!(" ({})", cx.words.render(&t!(ui_unmanaged))), StyleRole::Quiet)),
                false => cell.version(cx).map(|(version, style)| match version.strip_prefix(':') {
                    Some(_) if label == Label::Full => (format!(" {}", without_digest(&cell.chip.image)), style),
                    _ => (version, style),
                }),
            });
        }
        if !cell.is_healthy() {
            notes.push((format!(" {}", cell.state.of(cells.len())), cell.style));
        }
        if with_notes {
            notes.extend(cell.chip.reasons.last().map(|reason| (format!(" ({reason})"), cell.style)));
            notes.extend(cell.counts(cx, theme));
        }
        Word { cells, name, notes }
    };
    cells.chunk_by(together).map(word).collect()
}

/// Draws tasks on one line in as much detail as fits, or else counts them. A task without a state is running.
pub(super) fn task_line(cx: &Panel<'_>, canvas: &mut Canvas<'_>, line: Rect, cells: &[Cell]) {
    const SEPARATOR: &str = ", ";
    let theme = canvas.theme;
    let width = |word: &Word<'_>| word.name.width() + usize::from(overlay::width(&word.notes)) + SEPARATOR.len();
    let fits =
        |words: &Vec<Word<'_>>| words.iter().map(width).sum::<usize>() <= usize::from(line.width) + SEPARATOR.len();
    let styles = [(Label::Full, true), (Label::Short, true), (Label::Short, false), (Label::Service, false)];
    let may_name_each = cells.len() * "a.1, ".len() <= usize::from(line.width) + SEPARATOR.len();
    let styles = styles.into_iter().filter(|(label, _)| may_name_each || *label == Label::Service);
    let Some(words) = styles.map(|(label, with_notes)| words(cx, theme, cells, label, with_notes)).find(fits) else {
        return task_count(cx, canvas, line, cells);
    };
    let mut x = line.x;
    for word in words {
        let start = if x == line.x { x } else { canvas.text(x, line.y, line.right(), SEPARATOR, StyleRole::Quiet) };
        x = canvas.styled(
            start,
            line.y,
            line.right(),
            &word.name,
            service_style(cx, theme, &word.cells[0].chip.service),
        );
        x = draw_spans(canvas, x, line, &word.notes);
        for cell in word.cells {
            canvas.subject(Rect { x: start, width: x - start, ..line }, cell.subject.clone());
        }
    }
}

/// Says how many tasks are in each state.
fn task_count(cx: &Panel<'_>, canvas: &mut Canvas<'_>, line: Rect, cells: &[Cell]) {
    let mut states: BTreeMap<StateWord, usize> = BTreeMap::new();
    cells.iter().for_each(|cell| *states.entry(cell.state).or_default() += 1);
    let states: Vec<String> = states.iter().map(|(state, count)| format!("{count} {}", state.of(*count))).collect();
    let running =
        cells.iter().filter(|cell| matches!(cell.chip.status, TaskStatus::Running | TaskStatus::ActualOnly)).count();
    let total = cells.len();
    let variants =
        [states.join(", "), cx.words.render(&t!(screen_tasks_running, running, total)), format!("{running}/{total}")];
    let style = cells.iter().find(|cell| !cell.is_healthy()).map_or(StyleRole::Good, |cell| cell.style);
    canvas.row(line, 0, &[(&fitting(variants, line.width), style)]);
    cells.iter().for_each(|cell| canvas.subject(line, cell.subject.clone()));
}

/// The marker of a failed host or of the leader.
fn mark(cx: &Panel<'_>, canvas: &Canvas<'_>, host: &Shown<'_>) -> Option<(&'static str, StyleRole)> {
    let glyphs = canvas.theme.glyphs;
    match cx.fault(host) {
        Some(_) => Some((glyphs.down, StyleRole::Bad)),
        None => cx.is_leader(host).then_some((glyphs.leader, StyleRole::Leader)),
    }
}

/// Groups hosts by the most common node label that has 2 to `max` distinct values. Returns one unnamed group if there
/// is no such label.
fn groups(cx: &Panel<'_>, max: usize) -> Vec<(String, Vec<usize>)> {
    let (hosts, node_of) = (cx.hosts, |host: &Shown<'_>| cx.inventory.node_of(host.actual.id));
    let mut keys: BTreeMap<&str, (usize, BTreeSet<&str>)> = BTreeMap::new();
    for (key, value) in hosts.iter().filter_map(node_of).flat_map(|node| node.spec.labels.iter()) {
        let (count, values) = keys.entry(key).or_default();
        *count += 1;
        values.insert(value);
    }
    let discriminates = |(_, (_, values)): &(&str, (usize, BTreeSet<&str>))| (2..=max).contains(&values.len());
    // On a tie, take the first label by name.
    let best = keys.into_iter().filter(discriminates).rev().max_by_key(|(_, (count, _))| *count);
    let Some((key, _)) = best else { return vec![(String::new(), (0..hosts.len()).collect())] };
    let mut groups: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (number, host) in hosts.iter().enumerate() {
        let label = node_of(host).and_then(|node| node.spec.labels.get(key));
        let name = label.map_or_else(|| cx.words.no_label.to_owned(), |value| format!("{key}={value}"));
        groups.entry(name).or_default().push(number);
    }
    groups.into_iter().collect()
}

/// The index of the tallest bar glyph that leaves a gap to the row above.
const MAX_BAR: usize = 5;

/// Width of a group's name.
const GROUP_WIDTH: usize = 16;

/// Draws one cell per host, as a bar of its running tasks.
fn draw_node_map(cx: &Panel<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (snapshot, glyphs) = (cx.picture, canvas.theme.glyphs);
    let tasks = snapshot.tasks.as_deref().map_or(&[][..], Vec::as_slice);
    let running_count = |host: &Shown<'_>| match cx.inventory.swarms.len() {
        // The snapshot has counted the tasks of the largest swarm only.
        2.. => cells(cx, host).iter().filter(|cell| cell.chip.state == TaskState::Running).count(),
        _ => snapshot.placed[host.number].iter().filter(|task| &*tasks[**task].state == "running").count(),
    };
    let counts: Vec<usize> = cx.hosts.iter().map(running_count).collect();
    let max = counts.iter().copied().max().unwrap_or(0);
    let (width, rows) = (usize::from(area.width), usize::from(area.height.saturating_sub(1)));
    let indent = |groups: &[(String, Vec<usize>)]| if groups.len() > 1 { GROUP_WIDTH.min(width / 3) } else { 0 };
    let lines = |groups: &[(String, Vec<usize>)]| {
        let per_row = (width - indent(groups)).max(1);
        groups.iter().map(|(_, hosts)| hosts.len().div_ceil(per_row)).sum::<usize>()
    };
    let mut groups = groups(cx, rows);
    if lines(&groups) > rows {
        groups = vec![(String::new(), (0..cx.hosts.len()).collect())];
    }
    let indent = indent(&groups);
    let per_row = (width - indent).max(1);
    let to_u16 = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
    let mut row = 1;
    for (name, hosts) in &groups {
        if row > rows {
            break;
        }
        let begin = area.x + to_u16(indent);
        canvas.text(area.x + 1, area.y + to_u16(row), begin.max(area.x + 2) - 1, name, StyleRole::Strong);
        for (column, &number) in hosts.iter().enumerate().take((rows + 1 - row) * per_row) {
            let (x, y) = (begin + to_u16(column % per_row), area.y + to_u16(row + column / per_row));
            let height = (counts[number] * MAX_BAR).checked_div(max);
            let tasks = match height {
                Some(height) if counts[number] > 0 => (glyphs.heights[height], StyleRole::Good),
                _ => (glyphs.none, StyleRole::Quiet),
            };
            let (letter, style) = mark(cx, canvas, &cx.hosts[number]).unwrap_or(tasks);
            canvas.text(x, y, x + 1, letter, style);
            canvas.subject(Rect { x, y, width: 1, height: 1 }, Subject::Node(cx.hosts[number].actual.name.clone()));
        }
        row += hosts.len().div_ceil(per_row);
    }
    if let count @ 1.. = cx.hosts.len().saturating_sub(rows * per_row) {
        let note = canvas.hidden_note(&count.to_string(), area.width);
        canvas.row(area, 0, &[(&note, StyleRole::Quiet)]);
        return;
    }
    let selected = cx.hosts.iter().position(|host| cx.selected == Some(&Subject::Node(host.actual.name.clone())));
    let caption = match selected {
        Some(number) => {
            cx.words.render(&t!(ui_node_task_count, node = cx.hosts[number].actual.name, count = counts[number]))
        }
        None => cx.words.render(&t!(ui_node_map_legend, nodes = cx.hosts.len(), max)),
    };
    canvas.row(area, 0, &[(" ", StyleRole::Plain), (&caption, StyleRole::Strong)]);
}
