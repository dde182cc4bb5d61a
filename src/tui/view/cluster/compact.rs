//! The compact layouts for large clusters: one line per host or, if that does not fit, one cell per host.

use super::{Cell, Role, Scene, capitalised, cells, node_of, role, trouble};
use crate::i18n::t;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::table::row;
use crate::tui::theme::Ink;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use unicode_width::UnicodeWidthStr;

/// Minimum width of a host's line.
const LINE: u16 = 20;

/// Draws the hosts.
pub fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let count = scene.picture.hosts.len();
    let columns = count.div_ceil(usize::from(area.height.max(1))).min(usize::from(area.width / LINE)).max(1);
    let height = count.div_ceil(columns);
    if height > usize::from(area.height) {
        return cells_only(scene, canvas, area);
    }
    let width = area.width / u16::try_from(columns).unwrap_or(1);
    let place = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
    let longest = scene.picture.hosts.iter().map(|host| host.name.width()).max().unwrap_or(0);
    let indent = place(longest + 4).min(width / 2);
    for number in 0..count {
        let column = Rect { x: area.x + place(number / height) * width, width, ..area };
        host_line(scene, canvas, row(column, place(number % height)), number, indent);
    }
}

/// Draws a host on one line: its name, role, fault and tasks.
fn host_line(scene: &Scene<'_>, canvas: &mut Canvas<'_>, line: Rect, number: usize, indent: u16) {
    let (host, words, y, end) = (&scene.picture.hosts[number], scene.words, line.y, line.right());
    let (mark, ink) = mark(scene, canvas, number).unwrap_or((" ", Ink::Strong));
    let mut x = line.x + indent;
    canvas.text(line.x + 1, y, x, &format!("{mark} {}", host.name), ink);
    canvas.region(
        line,
        Rect { x: line.x + 1, width: indent.saturating_sub(2), ..line },
        Subject::Node(host.name.clone()),
    );
    let reported = if line.width < 2 * LINE { canvas.theme.glyphs.differs } else { words.believed };
    let mut field = |text: &str, ink: Ink| x = canvas.text(x, y, end, text, ink) + 1;
    match role(scene, host) {
        Some(Role::Manager) => field(&words.render(&t!(ui_manager_short)).to_uppercase(), ink),
        Some(_) => field(&words.render(&t!(ui_worker_short)), Ink::Quiet),
        None => {}
    }
    let trouble = trouble(scene, host);
    match (trouble, node_of(scene, host)) {
        (Some(trouble), _) => field(trouble, Ink::Bad),
        (_, Some(node)) if &*node.status != "ready" => {
            field(&format!("{reported} {}", capitalised(&node.status)), Ink::Differs)
        }
        (_, Some(node)) if &*node.availability != "active" => field(&capitalised(&node.availability), Ink::Waiting),
        _ => {}
    }
    task_line(
        scene,
        canvas,
        Rect { x, width: end.saturating_sub(x), ..line },
        &cells(scene, number, trouble.is_some()),
    );
}

/// Draws tasks on one line in as much detail as fits: names, then only image tags, then letters, then a count.
pub(super) fn task_line(scene: &Scene<'_>, canvas: &mut Canvas<'_>, line: Rect, cells: &[Cell]) {
    let room = usize::from(line.width);
    if cells.len() > room {
        let running = cells.iter().filter(|cell| cell.letter == "R" && cell.truth.is_none()).count();
        canvas.row(line, 0, &[(&format!("R {running}/{}", cells.len()), Ink::Good)]);
        return;
    }
    let note = |cell: &Cell| match cell.service.is_empty() {
        true => (format!(" ({})", scene.words.render(&t!(ui_unmanaged))), Ink::Quiet),
        false => cell.update_tag(scene).unwrap_or((String::new(), Ink::Quiet)),
    };
    let notes: Vec<(String, Ink)> = cells.iter().map(note).collect();
    let with_notes: usize = notes.iter().map(|(note, _)| note.width() + 2).sum();
    let noted = with_notes <= room + 1;
    let named = with_notes + cells.iter().map(|cell| cell.name.width() + 1).sum::<usize>() <= room + 1;
    let mut x = line.x;
    for (cell, (note, ink)) in cells.iter().zip(&notes) {
        let start = x;
        let gap = if cell.truth.is_some() { canvas.theme.glyphs.differs } else { " " };
        x = if named { cell.draw_name(scene, canvas, x, line, gap) } else { cell.draw_letter(scene, canvas, x, line) };
        if noted {
            x = canvas.text(x, line.y, line.right(), note, *ink);
        }
        canvas.subject(Rect { x: start, width: x - start, ..line }, cell.subject.clone());
        x += u16::from(noted);
    }
}

/// The marker of a failed host or of the leader.
fn mark(scene: &Scene<'_>, canvas: &Canvas<'_>, number: usize) -> Option<(&'static str, Ink)> {
    let (host, glyphs) = (&scene.picture.hosts[number], canvas.theme.glyphs);
    match trouble(scene, host) {
        Some(_) => Some((glyphs.down, Ink::Bad)),
        None => (scene.picture.raft.leader == host.name).then_some((glyphs.leader, Ink::Leader)),
    }
}

/// Groups hosts by the most common node label that has 2 to `most` distinct values. Returns one unnamed group if there
/// is no such label.
fn groups(scene: &Scene<'_>, most: usize) -> Vec<(String, Vec<usize>)> {
    let (hosts, nodes) = (&scene.picture.hosts, scene.picture.nodes.as_deref().map_or(&[][..], Vec::as_slice));
    let mut keys: BTreeMap<&str, (usize, BTreeSet<&str>)> = BTreeMap::new();
    for (key, value) in nodes.iter().flat_map(|node| node.labels.iter()) {
        let (count, values) = keys.entry(key).or_default();
        *count += 1;
        values.insert(value);
    }
    let tells_apart = |(_, (_, values)): &(&str, (usize, BTreeSet<&str>))| (2..=most).contains(&values.len());
    // On a tie, take the first label by name.
    let best = keys.into_iter().filter(tells_apart).rev().max_by_key(|(_, (count, _))| *count);
    let Some((key, _)) = best else { return vec![(String::new(), (0..hosts.len()).collect())] };
    let mut groups: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (number, host) in hosts.iter().enumerate() {
        let label = node_of(scene, host).and_then(|node| node.labels.get(key));
        let name = label.map_or_else(|| scene.words.no_label.to_owned(), |value| format!("{key}={value}"));
        groups.entry(name).or_default().push(number);
    }
    groups.into_iter().collect()
}

/// The index of the tallest bar glyph that leaves a gap to the row above.
const HIGHEST: usize = 5;

/// Width of a group's name.
const GROUP: usize = 16;

/// Draws one cell per host, as a bar of its running tasks.
fn cells_only(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (picture, glyphs) = (scene.picture, canvas.theme.glyphs);
    let tasks = picture.tasks.as_deref().map_or(&[][..], Vec::as_slice);
    let runs = |number: usize| picture.placed[number].iter().filter(|task| &*tasks[**task].state == "running").count();
    let counts: Vec<usize> = (0..picture.hosts.len()).map(runs).collect();
    let most = counts.iter().copied().max().unwrap_or(0);
    let (width, rows) = (usize::from(area.width), usize::from(area.height.saturating_sub(1)));
    let indent = |groups: &[(String, Vec<usize>)]| if groups.len() > 1 { GROUP.min(width / 3) } else { 0 };
    let lines = |groups: &[(String, Vec<usize>)]| {
        let each = (width - indent(groups)).max(1);
        groups.iter().map(|(_, hosts)| hosts.len().div_ceil(each)).sum::<usize>()
    };
    let mut groups = groups(scene, rows);
    if lines(&groups) > rows {
        groups = vec![(String::new(), (0..picture.hosts.len()).collect())];
    }
    let indent = indent(&groups);
    let each = (width - indent).max(1);
    let place = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
    let mut row = 1;
    for (name, hosts) in &groups {
        if row > rows {
            break;
        }
        let begin = area.x + place(indent);
        canvas.text(area.x + 1, area.y + place(row), begin.max(area.x + 2) - 1, name, Ink::Strong);
        for (column, &number) in hosts.iter().enumerate().take((rows + 1 - row) * each) {
            let (x, y) = (begin + place(column % each), area.y + place(row + column / each));
            let height = (counts[number] * HIGHEST).checked_div(most);
            let tasks = match height {
                Some(height) if counts[number] > 0 => (glyphs.heights[height], Ink::Good),
                _ => (glyphs.none, Ink::Quiet),
            };
            let (letter, ink) = mark(scene, canvas, number).unwrap_or(tasks);
            canvas.text(x, y, x + 1, letter, ink);
            canvas.subject(Rect { x, y, width: 1, height: 1 }, Subject::Node(picture.hosts[number].name.clone()));
        }
        row += hosts.len().div_ceil(each);
    }
    let chosen = picture.hosts.iter().position(|host| scene.selected == Some(&Subject::Node(host.name.clone())));
    let about = match chosen {
        Some(number) => {
            scene.words.render(&t!(ui_node_task_count, node = picture.hosts[number].name, count = counts[number]))
        }
        None => scene.words.render(&t!(ui_node_map_legend, nodes = picture.hosts.len(), max = most)),
    };
    canvas.row(area, 0, &[(" ", Ink::Plain), (&about, Ink::Strong)]);
}
