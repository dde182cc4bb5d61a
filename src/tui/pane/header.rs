//! The header: the tabs of the views, the filter, the seed and the banner.

pub(crate) mod banner;

use crate::tui::canvas::{Canvas, columns};
use crate::tui::messages::Messages;
use crate::tui::table::below;
use crate::tui::theme::StyleRole;
use crate::tui::view::VIEWS;
use banner::Banner;
use ratatui::layout::{Position, Rect};

/// Below this width, the seed is omitted.
const NARROW_WIDTH: u16 = 60;

/// Columns reserved for the number of swarms and the seed.
const SUMMARY_WIDTH: u16 = 13;

pub(in crate::tui) struct Header<'a> {
    pub labels: &'static Messages,
    /// The index of the open view.
    pub view: usize,
    pub seed: Option<String>,
    pub filter: Option<&'a str>,
    /// `None` in an incident, where even its presence would be a clue. There are no tabs then either.
    pub banner: Option<Banner>,
}

impl Header<'_> {
    pub fn rows(&self, screen: Rect) -> u16 {
        1 + self.banner.as_ref().map_or(0, |banner| banner.rows(screen))
    }

    /// The label and position of each view's tab.
    fn tabs(&self, area: Rect) -> Vec<(String, Rect)> {
        if self.banner.is_none() {
            return Vec::new();
        }
        let mut x = area.x + 1;
        let full_width: u16 = VIEWS.iter().map(|view| columns((view.title)(self.labels)) + 4).sum();
        let mut tabs = Vec::new();
        for (number, view) in (1..).zip(VIEWS) {
            let label = match (view.title)(self.labels) {
                title if number == self.view + 1 => format!("[{number} {title}]"),
                _ if area.width < full_width + SUMMARY_WIDTH + 3 => format!(" {number} "),
                title => format!(" {number} {title} "),
            };
            let rect = Rect { x, width: columns(&label), height: 1, ..area };
            x = rect.right();
            tabs.push((label, rect));
        }
        tabs
    }

    /// The index of the view whose tab is at a position.
    pub fn click(&self, area: Rect, at: Position) -> Option<usize> {
        self.tabs(area).iter().position(|(_, tab)| tab.contains(at))
    }

    pub fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        let end = area.right() - 1;
        let mut x = area.x;
        for (index, (label, rect)) in self.tabs(area).iter().enumerate() {
            let style = if index == self.view { StyleRole::Focus } else { StyleRole::Plain };
            x = canvas.text(rect.x, area.y, end, label, style);
        }
        let seed = match &self.seed {
            Some(seed) if area.width >= NARROW_WIDTH => format!("  {} {seed}", self.labels.seed),
            _ => String::new(),
        };
        let Some(banner) = &self.banner else {
            canvas.text_right(end, area.y, x, &seed, StyleRole::Quiet);
            return;
        };
        let filter = self.filter.map_or_else(String::new, |filter| format!(" & {filter}"));
        let start = (x + 1).saturating_add(columns(&filter)).min(end.saturating_sub(SUMMARY_WIDTH)).max(x + 1).min(end);
        let (swarms, style) = banner::swarm_count(self.labels, &banner.assessments);
        let seed = if columns(&swarms) + columns(&seed) <= end - start { seed.as_str() } else { "" };
        let seed_start = canvas.text_right(end, area.y, start, seed, StyleRole::Quiet);
        let swarms_start = canvas.text_right(seed_start, area.y, start, &swarms, style);
        canvas.text(x, area.y, swarms_start - 1, &filter, StyleRole::Differs);
        banner.draw(canvas, below(area, 1));
    }
}
