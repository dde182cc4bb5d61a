//! The compact layouts for large clusters: one line per host or, if that does not fit, one cell per host.

use super::{Cell, Role, ViewContext, capitalised, cells, host_fault, node_of, role};
use crate::i18n::t;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::table::row;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use unicode_width::UnicodeWidthStr;

/// Minimum width of a host's line.
const MIN_LINE_WIDTH: u16 = 20;

/// Draws the hosts.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let count = cx.picture.hosts.len();
    let columns = count.div_ceil(usize::from(area.height.max(1))).min(usize::from(area.width / MIN_LINE_WIDTH)).max(1);
    let height = count.div_ceil(columns);
    if height > usize::from(area.height) {
        return draw_node_map(cx, canvas, area);
    }
    let width = area.width / u16::try_from(columns).unwrap_or(1);
    let to_u16 = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
    let longest = cx.picture.hosts.iter().map(|host| host.name.width()).max().unwrap_or(0);
    let indent = to_u16(longest + 4).min(width / 2);
    for number in 0..count {
        let column = Rect { x: area.x + to_u16(number / height) * width, width, ..area };
        host_line(cx, canvas, row(column, to_u16(number % height)), number, indent);
    }
}

/// Draws a host on one line: its name, role, fault and tasks.
fn host_line(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, line: Rect, number: usize, indent: u16) {
    let (host, labels, y, end) = (&cx.picture.hosts[number], cx.words, line.y, line.right());
    let (mark, style) = mark(cx, canvas, number).unwrap_or((" ", StyleRole::Strong));
    let mut x = line.x + indent;
    canvas.text(line.x + 1, y, x, &format!("{mark} {}", host.name), style);
    canvas.region(
        line,
        Rect { x: line.x + 1, width: indent.saturating_sub(2), ..line },
        Subject::Node(host.name.clone()),
    );
    let reported = if line.width < 2 * MIN_LINE_WIDTH { canvas.theme.glyphs.differs } else { labels.believed };
    let mut field = |text: &str, style: StyleRole| x = canvas.text(x, y, end, text, style) + 1;
    match role(cx, host) {
        Some(Role::Manager) => field(&labels.render(&t!(ui_manager_short)).to_uppercase(), style),
        Some(_) => field(&labels.render(&t!(ui_worker_short)), StyleRole::Quiet),
        None => {}
    }
    let fault = host_fault(cx, host);
    match (fault, node_of(cx, host)) {
        (Some(fault), _) => field(fault, StyleRole::Bad),
        (_, Some(node)) if &*node.status != "ready" => {
            field(&format!("{reported} {}", capitalised(&node.status)), StyleRole::Differs)
        }
        (_, Some(node)) if &*node.availability != "active" => {
            field(&capitalised(&node.availability), StyleRole::Waiting)
        }
        _ => {}
    }
    task_line(cx, canvas, Rect { x, width: end.saturating_sub(x), ..line }, &cells(cx, number, fault.is_some()));
}

/// Draws tasks on one line in as much detail as fits: names, then only image tags, then letters, then a count.
pub(super) fn task_line(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, line: Rect, cells: &[Cell]) {
    let width = usize::from(line.width);
    if cells.len() > width {
        let running = cells.iter().filter(|cell| cell.letter == "R" && cell.actual.is_none()).count();
        canvas.row(line, 0, &[(&format!("R {running}/{}", cells.len()), StyleRole::Good)]);
        return;
    }
    let note = |cell: &Cell| match cell.service.is_empty() {
        true => (format!(" ({})", cx.words.render(&t!(ui_unmanaged))), StyleRole::Quiet),
        false => cell.update_tag(cx).unwrap_or((String::new(), StyleRole::Quiet)),
    };
    let notes: Vec<(String, StyleRole)> = cells.iter().map(note).collect();
    let with_notes: usize = notes.iter().map(|(note, _)| note.width() + 2).sum();
    let notes_fit = with_notes <= width + 1;
    let names_fit = with_notes + cells.iter().map(|cell| cell.name.width() + 1).sum::<usize>() <= width + 1;
    let mut x = line.x;
    for (cell, (note, style)) in cells.iter().zip(&notes) {
        let start = x;
        let gap = if cell.actual.is_some() { canvas.theme.glyphs.differs } else { " " };
        x = if names_fit { cell.draw_name(cx, canvas, x, line, gap) } else { cell.draw_letter(cx, canvas, x, line) };
        if notes_fit {
            x = canvas.text(x, line.y, line.right(), note, *style);
        }
        canvas.subject(Rect { x: start, width: x - start, ..line }, cell.subject.clone());
        x += u16::from(notes_fit);
    }
}

/// The marker of a failed host or of the leader.
fn mark(cx: &ViewContext<'_>, canvas: &Canvas<'_>, number: usize) -> Option<(&'static str, StyleRole)> {
    let (host, glyphs) = (&cx.picture.hosts[number], canvas.theme.glyphs);
    match host_fault(cx, host) {
        Some(_) => Some((glyphs.down, StyleRole::Bad)),
        None => (cx.picture.raft.leader == host.name).then_some((glyphs.leader, StyleRole::Leader)),
    }
}

/// Groups hosts by the most common node label that has 2 to `max` distinct values. Returns one unnamed group if there
/// is no such label.
fn groups(cx: &ViewContext<'_>, max: usize) -> Vec<(String, Vec<usize>)> {
    let (hosts, nodes) = (&cx.picture.hosts, cx.picture.nodes.as_deref().map_or(&[][..], Vec::as_slice));
    let mut keys: BTreeMap<&str, (usize, BTreeSet<&str>)> = BTreeMap::new();
    for (key, value) in nodes.iter().flat_map(|node| node.labels.iter()) {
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
        let label = node_of(cx, host).and_then(|node| node.labels.get(key));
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
fn draw_node_map(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (snapshot, glyphs) = (cx.picture, canvas.theme.glyphs);
    let tasks = snapshot.tasks.as_deref().map_or(&[][..], Vec::as_slice);
    let running_count =
        |number: usize| snapshot.placed[number].iter().filter(|task| &*tasks[**task].state == "running").count();
    let counts: Vec<usize> = (0..snapshot.hosts.len()).map(running_count).collect();
    let max = counts.iter().copied().max().unwrap_or(0);
    let (width, rows) = (usize::from(area.width), usize::from(area.height.saturating_sub(1)));
    let indent = |groups: &[(String, Vec<usize>)]| if groups.len() > 1 { GROUP_WIDTH.min(width / 3) } else { 0 };
    let lines = |groups: &[(String, Vec<usize>)]| {
        let per_row = (width - indent(groups)).max(1);
        groups.iter().map(|(_, hosts)| hosts.len().div_ceil(per_row)).sum::<usize>()
    };
    let mut groups = groups(cx, rows);
    if lines(&groups) > rows {
        groups = vec![(String::new(), (0..snapshot.hosts.len()).collect())];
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
            let (letter, style) = mark(cx, canvas, number).unwrap_or(tasks);
            canvas.text(x, y, x + 1, letter, style);
            canvas.subject(Rect { x, y, width: 1, height: 1 }, Subject::Node(snapshot.hosts[number].name.clone()));
        }
        row += hosts.len().div_ceil(per_row);
    }
    let selected = snapshot.hosts.iter().position(|host| cx.selected == Some(&Subject::Node(host.name.clone())));
    let caption = match selected {
        Some(number) => {
            cx.words.render(&t!(ui_node_task_count, node = snapshot.hosts[number].name, count = counts[number]))
        }
        None => cx.words.render(&t!(ui_node_map_legend, nodes = snapshot.hosts.len(), max)),
    };
    canvas.row(area, 0, &[(" ", StyleRole::Plain), (&caption, StyleRole::Strong)]);
}
