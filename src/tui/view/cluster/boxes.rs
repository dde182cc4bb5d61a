//! The roomy layout: a box for each host, with a line for each task and volume.

use super::cell::{Cell, cells};
use super::overlay::{self, Spans, draw_spans};
use super::{Panel, Shown, compact};
use crate::i18n::t;
use crate::observe::diagram::{Role, capitalised, tag};
use crate::swarm::object::{Availability, NodeState};
use crate::tui::canvas::{Canvas, Subject, columns, fitting};
use crate::tui::table::{below, indented, row};
use crate::tui::theme::StyleRole;
use crate::tui::view::without_digest;
use ratatui::layout::Rect;

/// The width of a box with room for a task's name, state and requests, including its border.
pub(super) const USUAL_WIDTH: u16 = 25;
/// The width to which boxes shrink so that three stand side by side.
pub(super) const MIN_WIDTH: u16 = 18;
/// The height of a box with the status line and one task.
pub(super) const MIN_HEIGHT: u16 = 4;
/// A box stops growing at this many tasks and volumes.
const MAX_LINES: usize = 12;

/// The number of rows of boxes that hosts need at a width.
pub(super) fn lines(hosts: usize, width: u16) -> usize {
    let columns = if width >= 3 * MIN_WIDTH { (width / USUAL_WIDTH).max(3) } else { (width / USUAL_WIDTH).max(1) };
    hosts.div_ceil(columns.into()).max(1)
}

/// The hosts as rows of boxes.
pub(super) struct Grid {
    columns: usize,
    /// The height of each row.
    heights: Vec<u16>,
    /// The tasks of each host.
    cells: Vec<Vec<Cell>>,
}

impl Grid {
    /// Gives each of `lines` rows the height of its fullest box, as far as the area allows. `None` if boxes do not fit.
    pub fn fit(cx: &Panel<'_>, area: Rect, lines: usize) -> Option<Self> {
        if lines * usize::from(MIN_HEIGHT - 1) > area.height.into() {
            return None;
        }
        let columns = cx.hosts.len().div_ceil(lines).max(1);
        let cells: Vec<Vec<Cell>> = cx.hosts.iter().map(|host| cells(cx, host)).collect();
        let content = |(host, cells): (&Shown<'_>, &Vec<Cell>)| {
            let status = status(cx, host, (area.width / columns as u16).saturating_sub(3));
            status.len().saturating_sub(1) + cells.len() + cx.inventory.volumes(host.actual).len()
        };
        let contents: Vec<usize> = cx.hosts.iter().zip(&cells).map(content).collect();
        let height = |row: &[usize]| row.iter().copied().max().unwrap_or(0).min(MAX_LINES) as u16 + MIN_HEIGHT - 1;
        let mut grid = Self { columns, heights: contents.chunks(columns).map(height).collect(), cells };
        while grid.height() > area.height {
            *grid.heights.iter_mut().filter(|height| **height > MIN_HEIGHT).max()? -= 1;
        }
        Some(grid)
    }

    /// Gives each of `lines` rows the same height.
    pub fn fixed(cx: &Panel<'_>, lines: usize, height: u16) -> Self {
        let columns = cx.hosts.len().div_ceil(lines).max(1);
        let cells = cx.hosts.iter().map(|host| cells(cx, host)).collect();
        Self { columns, heights: vec![height; cx.hosts.len().div_ceil(columns)], cells }
    }

    pub fn height(&self) -> u16 {
        self.heights.iter().sum()
    }

    pub fn draw(&self, cx: &Panel<'_>, canvas: &mut Canvas<'_>, area: Rect) {
        let edge = |column: usize| area.x + (usize::from(area.width) * column / self.columns) as u16;
        for (number, (host, cells)) in cx.hosts.iter().zip(&self.cells).enumerate() {
            let column = number % self.columns;
            let line = number / self.columns;
            let y = area.y + self.heights[..line].iter().sum::<u16>();
            let rect = Rect { x: edge(column), y, width: edge(column + 1) - edge(column), height: self.heights[line] };
            draw_box(cx, canvas, rect, host, cells);
        }
    }
}

/// Draws the border, which is double for a manager, and returns the area inside it.
fn draw_frame(cx: &Panel<'_>, canvas: &mut Canvas<'_>, area: Rect, host: &Shown<'_>) -> Rect {
    let (labels, name, role) = (cx.words, &host.actual.name, cx.inventory.role(host.actual));
    let label = match role {
        Role::Removed => Some(t!(cluster_removed)),
        Role::Manager => Some(t!(ui_manager)),
        Role::Worker => Some(t!(ui_worker)),
        Role::Standalone => None,
    };
    let label = label.map_or_else(String::new, |label| format!(" {}", labels.render(&label)));
    let is_leader = cx.is_leader(host);
    let star = if is_leader { format!(" {} {}", canvas.theme.glyphs.leader, labels.leads) } else { String::new() };
    let suffix = fitting([label + &star, star], area.width.saturating_sub(columns(name) + 4));
    let style = match cx.fault(host) {
        Some(_) => StyleRole::Bad,
        None if is_leader => StyleRole::Leader,
        None => StyleRole::Line,
    };
    let title = [(&**name, StyleRole::Strong), (&*suffix, StyleRole::Plain)];
    let inside = canvas.frame(area, &title, style, role == Role::Manager);
    canvas.region(area, Rect { y: area.y, height: 1, ..inside }, Subject::Node(name.clone()));
    inside
}

fn draw_box(cx: &Panel<'_>, canvas: &mut Canvas<'_>, area: Rect, host: &Shown<'_>, cells: &[Cell]) {
    let inside = indented(draw_frame(cx, canvas, area, host));
    let border = Rect { y: inside.bottom(), height: 1, ..inside };
    let badge = overlay::badge(cx, canvas.theme, host.actual.id);
    let badge = if badge.is_empty() { badge } else { format!(" {badge} ") };
    let mut x = canvas.text(border.x, border.y, border.right(), &badge, StyleRole::Bad);
    if let Some(swarm) = host.swarm
        && cx.is_mixed()
    {
        let name = cx.words.render(&cx.inventory.swarms[swarm].assessment.name);
        x = canvas.text(x, border.y, border.right(), &format!(" {name} "), StyleRole::Strong);
    }

    let volumes = cx.inventory.volumes(host.actual);
    let mut status = status(cx, host, inside.width);
    let is_unremarkable = status.iter().all(|(_, style)| *style == StyleRole::Quiet);
    let spare_rows = usize::from(inside.height).saturating_sub(cells.len());
    match overlay::meter(cx, canvas.theme, host.actual, inside.width) {
        Some(meter) if is_unremarkable => status = vec![meter],
        _ if is_unremarkable && host.swarm.is_some() => status.truncate(spare_rows),
        _ => {
            // What has no row stands on the border.
            let rows = usize::from(inside.height).saturating_sub(usize::from(!cells.is_empty()));
            for (text, style) in status.split_off(rows.min(status.len())) {
                let text = fitting([format!(" {text} "), String::new()], border.right().saturating_sub(x));
                x = canvas.text(x, border.y, border.right(), &text, style);
            }
        }
    }
    for (number, (text, style)) in (0..).zip(&status) {
        canvas.row(inside, number, &[(text, *style)]);
    }
    let body = below(inside, status.len() as u16);
    let lost = overlay::failures_elsewhere(cx, canvas.theme, host.actual.id, cells, border.right() - x);
    let end = border.right().saturating_sub(overlay::width(&lost));
    draw_spans(canvas, end, border, &lost);
    // Tasks share rows evenly if there are too few.
    let task_rows = usize::from(body.height).min(cells.len());
    let mut rest = cells;
    for (number, rows_left) in (0..).zip((1..=task_rows).rev()) {
        let shared;
        (shared, rest) = rest.split_at(rest.len() / rows_left);
        match shared {
            [cell] => task_line(cx, canvas, row(body, number), cell),
            _ => compact::task_line(cx, canvas, row(body, number), shared),
        }
    }
    // Volumes take the remaining rows, and then the bottom border.
    let free = below(body, task_rows as u16);
    let border = Rect { x, width: end.saturating_sub(x), ..border };
    let (own_rows, others) = volumes.split_at(usize::from(free.height).min(volumes.len()));
    for (number, volume) in (0..).zip(own_rows) {
        canvas.row(free, number, &[(&overlay::volume_label(cx, volume, free.width), overlay::volume_style(volume))]);
    }
    if let Some(first) = others.first() {
        canvas.row(border, 0, &[(&overlay::volumes_label(cx, others, border.width), overlay::volume_style(first))]);
    }
}

/// Draws a task that has a line of its own.
fn task_line(cx: &Panel<'_>, canvas: &mut Canvas<'_>, line: Rect, cell: &Cell) {
    let x = cell.draw_name(cx, canvas, line);
    // The counts are aligned on the right, and the image gives way to them.
    let mut counts = cell.counts(cx, canvas.theme);
    while overlay::width(&counts) > line.right().saturating_sub(x) && counts.len() > 1 {
        counts.pop();
    }
    let end = line.right().saturating_sub(overlay::width(&counts)).max(x);
    draw_spans(canvas, end, line, &counts);
    let image = without_digest(&cell.chip.image);
    let state = (format!(" {}", cell.state.of(1)), cell.style);
    let details = match cell.version(cx) {
        _ if !cell.chip.reasons.is_empty() => {
            cell.chip.reasons.iter().map(|reason| (format!(" ({reason})"), cell.style)).collect()
        }
        _ if cell.chip.service.is_empty() => {
            vec![(format!(" ({})", cx.words.render(&t!(ui_unmanaged))), StyleRole::Quiet)]
        }
        Some((version, style)) if version.starts_with(':') => {
            vec![(format!(" {image}"), style), (format!(" {}", tag(image)), style)]
        }
        Some(version) => vec![version],
        None => Vec::new(),
    };
    let mut variants: Vec<Spans> = Vec::new();
    if details.is_empty() && cell.is_healthy() {
        variants.push(vec![state.clone(), (format!(" {image}"), StyleRole::Quiet)]);
    }
    for detail in &details {
        variants.push(vec![state.clone(), detail.clone()]);
        // A version says more than "running".
        if cell.is_healthy() {
            variants.push(vec![detail.clone()]);
        }
    }
    // A reason says more than "failed".
    if !cell.chip.reasons.is_empty() {
        variants.extend(details.into_iter().map(|detail| vec![detail]));
    }
    variants.push(vec![state.clone()]);
    let fallback = if cell.is_healthy() { Spans::new() } else { vec![state] };
    let remarks = variants.into_iter().find(|spans| overlay::width(spans) <= end - x).unwrap_or(fallback);
    draw_spans(canvas, x, Rect { width: end - line.x, ..line }, &remarks);
    canvas.subject(line, cell.subject.clone());
}

/// The lines with a host's fault and the status that the leader reports for it.
fn status(cx: &Panel<'_>, host: &Shown<'_>, width: u16) -> Spans {
    let labels = cx.words;
    let fault = cx.fault(host);
    let Some(node) = cx.inventory.node_of(host.actual.id) else {
        return vec![match (fault, cx.inventory.role(host.actual)) {
            (Some(fault), _) => (fault.to_owned(), StyleRole::Bad),
            (_, Role::Manager | Role::Worker) => (labels.truly_on.to_owned(), StyleRole::Quiet),
            (_, Role::Removed) => (labels.render(&t!(cluster_removed_status)), StyleRole::Quiet),
            (_, Role::Standalone) => (labels.no_node.to_owned(), StyleRole::Quiet),
        }];
    };
    let state = capitalised(node.status.state.as_str());
    let reported = (format!("{} {state}", labels.believed), StyleRole::Differs);
    let availability = node.spec.availability;
    match (fault, node.status.state == NodeState::Ready) {
        (Some(fault), true) => vec![(fault.to_owned(), StyleRole::Bad), reported],
        (Some(fault), false) => vec![(fitting([format!("{fault}, {state}"), fault.to_owned()], width), StyleRole::Bad)],
        (None, false) => vec![reported],
        (None, true) => {
            let style = if availability == Availability::Active { StyleRole::Quiet } else { StyleRole::Waiting };
            vec![(format!("{state}, {}", capitalised(availability.as_str())), style)]
        }
    }
}
