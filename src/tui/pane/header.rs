//! The tab bar, and messages that replace the footer.

use super::canvas::{Canvas, columns};
use super::lab::Lab;
use super::table::below;
use super::theme::StyleRole;
use super::view::VIEWS;
use super::{banner, popup};
use crate::i18n::t;
use ratatui::layout::Rect;

/// Below this width, the seed is omitted.
const NARROW_WIDTH: u16 = 60;

/// Columns reserved for the number of swarms and the seed.
const SUMMARY_WIDTH: u16 = 13;

/// Maximum height of a status message, in rows.
const MAX_MESSAGE_ROWS: u16 = 4;

/// The label and position of each view's tab.
pub fn tab_labels(lab: &Lab, area: Rect) -> Vec<(String, Rect)> {
    let mut x = area.x + 1;
    let full_width: u16 = VIEWS.iter().map(|view| columns((view.title)(lab.labels)) + 4).sum();
    let mut tabs = Vec::new();
    for (number, view) in (1..).zip(VIEWS).filter(|_| !lab.is_restricted()) {
        let label = match (view.title)(lab.labels) {
            title if number == lab.views.current + 1 => format!("[{number} {title}]"),
            _ if area.width < full_width + SUMMARY_WIDTH + 3 => format!(" {number} "),
            title => format!(" {number} {title} "),
        };
        let rect = Rect { x, width: columns(&label), height: 1, ..area };
        x = rect.right();
        tabs.push((label, rect));
    }
    tabs
}

/// Draws the tabs, the filter, the seed and the banner.
pub fn tabs(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) {
    let (mut x, end) = (area.x, area.right() - 1);
    for (number, (label, rect)) in tab_labels(lab, area).iter().enumerate() {
        x = canvas.text(
            rect.x,
            area.y,
            end,
            label,
            if number == lab.views.current { StyleRole::Focus } else { StyleRole::Plain },
        );
    }
    let seed = format!("  {} {}", lab.labels.seed, lab.timeline.recording().start.seed);
    // An incident is repeated by its seed.
    let in_lesson = lab.lesson().is_some_and(|presenter| !presenter.is_incident());
    let seed = if area.width >= NARROW_WIDTH && !in_lesson { &*seed } else { "" };
    if lab.is_restricted() {
        canvas.text_right(end, area.y, x, seed, StyleRole::Quiet);
        return;
    }
    let filter = lab.filter.as_ref().map_or_else(String::new, |filter| format!(" & {}", filter.text));
    let start = (x + 1).saturating_add(columns(&filter)).min(end.saturating_sub(SUMMARY_WIDTH)).max(x + 1).min(end);
    let line = Rect { x: start, width: end - start, height: 1, ..area };
    let used = banner::draw_summary(lab, canvas, line, seed);
    canvas.text(x, area.y, used - 1, &filter, StyleRole::Differs);
    banner::draw(lab, &lab.view_context().assessments(), canvas, below(area, 1));
}

/// Draws a message on the last row, growing upwards if it wraps.
pub fn message(canvas: &mut Canvas<'_>, area: Rect, text: &str, style: StyleRole) {
    let lines = popup::wrap_line(text, usize::from(area.width.saturating_sub(2)));
    let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(MAX_MESSAGE_ROWS).min(area.bottom());
    let rect = Rect { y: area.bottom() - rows, height: rows, ..area };
    canvas.clear(rect);
    for (row, line) in (0..rows).zip(&lines) {
        canvas.row(rect, row, &[(" ", StyleRole::Plain), (line, style)]);
    }
}

/// Reports that the terminal is too small.
pub fn too_small(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) {
    let text = lab.labels.render(&t!(ui_too_small, width = area.width, height = area.height));
    for (row, line) in (0..area.height).zip(popup::wrap_line(&text, usize::from(area.width))) {
        canvas.row(area, row, &[(&line, StyleRole::Plain)]);
    }
}
