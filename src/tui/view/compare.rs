//! Compares two branches at the same time: their views side by side, and a table of differences.

use super::{Scene, VIEWS};
use crate::i18n::t;
use crate::tui::canvas::Canvas;
use crate::tui::other::Other;
use crate::tui::picture::Picture;
use crate::tui::quorum::QuorumIndicator;
use crate::tui::table::{Columns, below, indented, row};
use crate::tui::theme::Ink;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Minimum width for showing both views.
const WIDE: u16 = 60;

/// Minimum height for showing both views.
const HIGH: u16 = 15;

/// Draws the comparison.
pub fn draw(scene: &Scene<'_>, other: &Other, view: usize, canvas: &mut Canvas<'_>, area: Rect) {
    let (facts, same) = differing(scene, other);
    // Rows for the border, the header, the differences and the count of equal items.
    let needed = u16::try_from(facts.len() + 4).unwrap_or(u16::MAX).min(area.height / 2).max(5);
    let height = if area.width >= WIDE && area.height >= HIGH { needed } else { area.height };
    let views = Rect { height: area.height - height, ..area };
    if views.height > 0 {
        let width = views.width / 2;
        let (left, right) = (Rect { width, ..views }, Rect { x: views.x + width, width: views.width - width, ..views });
        let there = Scene {
            picture: other.picture(),
            world: other.timeline().session().world(),
            timeline: other.timeline(),
            chronicle: other.chronicle(),
            selected: None,
            focused: false,
            ..*scene
        };
        let words = scene.words;
        canvas.row(left, 0, &[(" A ", Ink::Focus), (words.this_world, Ink::Strong)]);
        let x = canvas.row(right, 0, &[(" B ", Ink::Past), (" ", Ink::Plain), (&other.name, Ink::Strong)]) + 1;
        let (quorum, end) = (QuorumIndicator(there.world.quorum()), right.right() - 1);
        canvas.text_right(end, right.y, x, &quorum.label(words, end.saturating_sub(x)), quorum.ink());
        (VIEWS[view].draw)(scene, canvas, below(left, 1));
        canvas.only_shows(|canvas| (VIEWS[view].draw)(&there, canvas, below(right, 1)));
    }
    differences(scene, other, canvas, below(area, area.height - height), &facts, same);
}

/// The comparable properties of a snapshot, as (name, value) in display order.
fn facts(scene: &Scene<'_>, picture: &Picture) -> Vec<(String, String)> {
    let words = scene.words;
    let raft = &picture.raft;
    let leader = if raft.leader.is_empty() { words.no_leader.to_owned() } else { raft.leader.to_string() };
    let up = picture.hosts.iter().filter(|host| host.daemon && !host.paused).count();
    let mut facts = vec![
        (words.leader.to_owned(), format!("{leader}, {}", words.render(&t!(ui_term, term = raft.term)))),
        (words.hosts_up.to_owned(), format!("{up}/{}", picture.hosts.len())),
    ];
    let believed = picture.services.as_deref().map_or(&[][..], Vec::as_slice).iter();
    let mut services: BTreeMap<Arc<str>, String> = BTreeMap::new();
    for service in believed {
        let truly = picture.truly.get(&service.name).copied().unwrap_or(0);
        let numbers =
            words.render(&t!(ui_replica_counts, running = service.running, desired = service.desired, actual = truly));
        services.insert(service.name.clone(), numbers);
    }
    for (name, truly) in picture.truly.iter().filter(|(name, _)| !name.is_empty()) {
        services.entry(name.clone()).or_insert_with(|| words.render(&t!(ui_actual_count, count = truly)));
    }
    facts.extend(services.into_iter().map(|(name, text)| (name.to_string(), text)));
    for host in picture.hosts.iter() {
        let mut tasks: Vec<&str> = picture
            .containers
            .iter()
            .filter(|container| container.node == host.name && container.running)
            .map(|container| &*container.task)
            .collect();
        tasks.sort_unstable();
        let how = match (host.up, host.daemon, host.paused) {
            (false, ..) => words.no_power,
            (_, false, _) => words.no_daemon,
            (.., true) => words.frozen,
            _ => "",
        };
        let gap = if how.is_empty() || tasks.is_empty() { "" } else { ", " };
        facts.push((host.name.to_string(), format!("{how}{gap}{}", tasks.join(" "))));
    }
    facts
}

/// The differing properties as (name, value in A, value in B), and the number of equal ones.
fn differing(scene: &Scene<'_>, other: &Other) -> (Vec<[String; 3]>, usize) {
    let (here, there) = (facts(scene, scene.picture), facts(scene, other.picture()));
    let of: BTreeMap<&str, &str> = there.iter().map(|(name, value)| (&**name, &**value)).collect();
    let known: BTreeSet<&str> = here.iter().map(|(name, _)| &**name).collect();
    let all = here.iter().map(|(name, value)| (&**name, &**value, of.get(&**name).copied().unwrap_or("-")));
    let only = there.iter().filter(|(name, _)| !known.contains(&**name)).map(|(name, value)| (&**name, "-", &**value));
    let (differ, same): (Vec<_>, Vec<_>) = all.chain(only).partition(|(_, a, b)| a != b);
    (differ.into_iter().map(|(name, a, b)| [name, a, b].map(str::to_owned)).collect(), same.len())
}

/// Draws the table of differences.
fn differences(
    scene: &Scene<'_>,
    other: &Other,
    canvas: &mut Canvas<'_>,
    area: Rect,
    differ: &[[String; 3]],
    same: usize,
) {
    let words = scene.words;
    let title = words.render(&t!(ui_differences, time = scene.picture.at.to_string(), branch = other.name));
    let inside = indented(canvas.pane(area, &[(&title, Ink::Plain)], false));
    let heads = ["", words.side_a, words.side_b];
    let most = usize::from(inside.width.saturating_sub(12) / 2).max(8);
    let more = canvas.theme.glyphs.more;
    let cut = |text: &str| match text.chars().count() > most {
        true => text.chars().take(most - 1).collect::<String>() + more,
        false => text.to_owned(),
    };
    if differ.is_empty() {
        canvas.row(inside, 0, &[(&words.render(&t!(ui_no_differences, count = same)), Ink::Quiet)]);
        return;
    }
    let rows: Vec<Vec<String>> = differ.iter().map(|[name, a, b]| vec![name.clone(), cut(a), cut(b)]).collect();
    let columns = Columns::of(&heads, rows.iter().map(Vec::as_slice));
    columns.heads(canvas, row(inside, 0), &heads);
    for (number, cells) in (1..inside.height.saturating_sub(1)).zip(&rows) {
        let ink = |column| if column == 0 { Ink::Strong } else { Ink::Plain };
        columns.draw(
            canvas,
            row(inside, number),
            cells.iter().enumerate().map(|(column, cell)| (&**cell, ink(column))),
        );
    }
    let number = u16::try_from(rows.len() + 1).unwrap_or(u16::MAX).min(inside.height.saturating_sub(1));
    canvas.row(inside, number, &[(&words.render(&t!(ui_identical_items, count = same)), Ink::Quiet)]);
}
