//! Compares two branches at the same time: their views side by side, and a table of differences.

use super::{VIEWS, ViewContext};
use crate::i18n::t;
use crate::tui::branch::ComparedBranch;
use crate::tui::canvas::Canvas;
use crate::tui::pane::header::banner::{draw_verdicts, swarm_count};
use crate::tui::snapshot::ClusterSnapshot;
use crate::tui::table::{Columns, below, indented, row};
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Minimum width for showing both views.
const MIN_WIDTH: u16 = 60;

/// Minimum height for showing both views.
const MIN_HEIGHT: u16 = 15;

/// Draws the comparison.
pub fn draw(cx: &ViewContext<'_>, other: &ComparedBranch, view: usize, canvas: &mut Canvas<'_>, area: Rect) {
    let (differences, same) = diff(cx, other);
    // Rows for the border, the header, the differences and the count of equal items.
    let needed = u16::try_from(differences.len() + 4).unwrap_or(u16::MAX).min(area.height / 2).max(5);
    let height = if area.width >= MIN_WIDTH && area.height >= MIN_HEIGHT { needed } else { area.height };
    let views = Rect { height: area.height - height, ..area };
    if views.height > 0 {
        let width = views.width / 2;
        let (left, right) = (Rect { width, ..views }, Rect { x: views.x + width, width: views.width - width, ..views });
        let other_cx = ViewContext {
            picture: other.picture(),
            world: other.timeline().session().world(),
            timeline: other.timeline(),
            chronicle: other.chronicle(),
            selected: None,
            focused: false,
            ..*cx
        };
        let labels = cx.words;
        canvas.row(left, 0, &[(" A ", StyleRole::Focus), (labels.this_world, StyleRole::Strong)]);
        let x = canvas.row(
            right,
            0,
            &[(" B ", StyleRole::Past), (" ", StyleRole::Plain), (&other.name, StyleRole::Strong)],
        ) + 1;
        let line = Rect { x: x + 1, width: right.right().saturating_sub(x + 1), height: 1, ..right };
        match &other_cx.assessments()[..] {
            [only] => draw_verdicts(labels, only, canvas, line),
            others => {
                let (count, style) = swarm_count(labels, others);
                canvas.row(line, 0, &[(&count, style)]);
            }
        }
        (VIEWS[view].draw)(cx, canvas, below(left, 1));
        canvas.only_shows(|canvas| (VIEWS[view].draw)(&other_cx, canvas, below(right, 1)));
    }
    draw_differences(cx, other, canvas, below(area, area.height - height), &differences, same);
}

/// The comparable properties of a snapshot, as (name, value) in display order.
fn properties(cx: &ViewContext<'_>, snapshot: &ClusterSnapshot) -> Vec<(String, String)> {
    let labels = cx.words;
    let raft = &snapshot.raft;
    let leader = if raft.leader.is_empty() { labels.no_leader.to_owned() } else { raft.leader.to_string() };
    let up = snapshot.hosts.iter().filter(|host| host.daemon && !host.paused).count();
    let mut properties = vec![
        (labels.leader.to_owned(), format!("{leader}, {}", labels.render(&t!(ui_term, term = raft.leaders_term())))),
        (labels.hosts_up.to_owned(), format!("{up}/{}", snapshot.hosts.len())),
    ];
    let reported = snapshot.services.as_deref().map_or(&[][..], Vec::as_slice).iter();
    let mut services: BTreeMap<Arc<str>, String> = BTreeMap::new();
    for service in reported {
        let actual = snapshot.truly.get(&service.name).copied().unwrap_or(0);
        let numbers =
            labels.render(&t!(ui_replica_counts, running = service.running, desired = service.desired, actual));
        services.insert(service.name.clone(), numbers);
    }
    for (name, actual) in snapshot.truly.iter().filter(|(name, _)| !name.is_empty()) {
        services.entry(name.clone()).or_insert_with(|| labels.render(&t!(ui_actual_count, count = actual)));
    }
    properties.extend(services.into_iter().map(|(name, text)| (name.to_string(), text)));
    for host in snapshot.hosts.iter() {
        let mut tasks: Vec<&str> = snapshot
            .containers
            .iter()
            .filter(|container| container.node == host.name && container.running)
            .map(|container| &*container.task)
            .collect();
        tasks.sort_unstable();
        let fault = match (host.up, host.daemon, host.paused) {
            (false, ..) => labels.no_power,
            (_, false, _) => labels.no_daemon,
            (.., true) => labels.frozen,
            _ => "",
        };
        let gap = if fault.is_empty() || tasks.is_empty() { "" } else { ", " };
        properties.push((host.name.to_string(), format!("{fault}{gap}{}", tasks.join(" "))));
    }
    properties
}

/// The differing properties as (name, value in A, value in B), and the number of equal ones.
fn diff(cx: &ViewContext<'_>, other: &ComparedBranch) -> (Vec<[String; 3]>, usize) {
    let (ours, theirs) = (properties(cx, cx.picture), properties(cx, other.picture()));
    let their_values: BTreeMap<&str, &str> = theirs.iter().map(|(name, value)| (&**name, &**value)).collect();
    let our_names: BTreeSet<&str> = ours.iter().map(|(name, _)| &**name).collect();
    let all = ours.iter().map(|(name, value)| (&**name, &**value, their_values.get(&**name).copied().unwrap_or("-")));
    let only_theirs =
        theirs.iter().filter(|(name, _)| !our_names.contains(&**name)).map(|(name, value)| (&**name, "-", &**value));
    let (differ, same): (Vec<_>, Vec<_>) = all.chain(only_theirs).partition(|(_, a, b)| a != b);
    (differ.into_iter().map(|(name, a, b)| [name, a, b].map(str::to_owned)).collect(), same.len())
}

/// Draws the table of differences.
fn draw_differences(
    cx: &ViewContext<'_>,
    other: &ComparedBranch,
    canvas: &mut Canvas<'_>,
    area: Rect,
    differences: &[[String; 3]],
    same: usize,
) {
    let labels = cx.words;
    let title = labels.render(&t!(ui_differences, time = cx.picture.at.to_string(), branch = other.name));
    let inside = indented(canvas.pane(area, &[(&title, StyleRole::Plain)], false));
    let headers = ["", labels.side_a, labels.side_b];
    let max_width = usize::from(inside.width.saturating_sub(12) / 2).max(8);
    let more = canvas.theme.glyphs.more;
    let truncate = |text: &str| match text.chars().count() > max_width {
        true => text.chars().take(max_width - 1).collect::<String>() + more,
        false => text.to_owned(),
    };
    if differences.is_empty() {
        canvas.row(inside, 0, &[(&labels.render(&t!(ui_no_differences, count = same)), StyleRole::Quiet)]);
        return;
    }
    let rows: Vec<Vec<String>> =
        differences.iter().map(|[name, a, b]| vec![name.clone(), truncate(a), truncate(b)]).collect();
    let columns = Columns::of(&headers, rows.iter().map(Vec::as_slice));
    columns.draw_headers(canvas, row(inside, 0), &headers);
    for (number, cells) in (1..inside.height.saturating_sub(1)).zip(&rows) {
        let style = |column| if column == 0 { StyleRole::Strong } else { StyleRole::Plain };
        columns.draw(
            canvas,
            row(inside, number),
            cells.iter().enumerate().map(|(column, cell)| (&**cell, style(column))),
        );
    }
    let number = u16::try_from(rows.len() + 1).unwrap_or(u16::MAX).min(inside.height.saturating_sub(1));
    canvas.row(inside, number, &[(&labels.render(&t!(ui_identical_items, count = same)), StyleRole::Quiet)]);
}
