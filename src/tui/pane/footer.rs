//! The footer: the state of the clock, and the few keys that matter now.

use crate::tui::canvas::{Canvas, columns};
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// The columns between two items.
const GAP: u16 = 2;

/// Maximum height of a status message, in rows.
const MAX_MESSAGE_ROWS: u16 = 4;

/// A key and what it does.
pub(in crate::tui) struct Hint {
    pub key: String,
    pub action: String,
}

impl Hint {
    fn width(&self) -> u16 {
        GAP + columns(&self.key) + 1 + columns(&self.action)
    }
}

pub(in crate::tui) struct Footer<'a> {
    /// Whether time runs, and how fast.
    pub clock: (String, StyleRole),
    pub time: String,
    /// Shown after the time, as far as the hints leave room.
    pub details: Vec<(String, StyleRole)>,
    /// Replaces the details and the hints.
    pub message: Option<&'a str>,
    /// The first is the most important, and the last is the help. The others are dropped from the end.
    pub hints: Vec<Hint>,
}

impl Footer<'_> {
    pub fn draw(mut self, canvas: &mut Canvas<'_>, area: Rect) {
        let x = canvas.text(area.x + 1, area.y, area.right(), &self.clock.0, self.clock.1);
        let mut x = canvas.text(x + GAP, area.y, area.right(), &self.time, StyleRole::Plain);
        let room = area.right().saturating_sub(x + 1);
        if let Some(text) = self.message {
            if columns(text) < room {
                canvas.text(x + GAP, area.y, area.right(), text, StyleRole::Strong);
            } else {
                message(canvas, area, text, StyleRole::Strong);
            }
            return;
        }
        let width = |hints: &[Hint]| hints.iter().map(Hint::width).sum::<u16>();
        while self.hints.len() > 1 && width(&self.hints) > room {
            self.hints.remove((self.hints.len() - 2).max(1));
        }
        let hints_start = x + room.saturating_sub(width(&self.hints));
        for (text, style) in &self.details {
            if x + GAP + columns(text) <= hints_start {
                x = canvas.text(x + GAP, area.y, hints_start, text, *style);
            }
        }
        x = hints_start;
        for Hint { key, action } in &self.hints {
            x = canvas.text(x + GAP, area.y, area.right(), key, StyleRole::Key);
            x = canvas.text(x + 1, area.y, area.right(), action, StyleRole::Quiet);
        }
    }
}

/// Draws a message on the last row, growing upwards if it wraps.
pub(super) fn message(canvas: &mut Canvas<'_>, area: Rect, text: &str, style: StyleRole) {
    let lines = wrap_line(text, usize::from(area.width.saturating_sub(2)));
    let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(MAX_MESSAGE_ROWS).min(area.bottom());
    let rect = Rect { y: area.bottom() - rows, height: rows, ..area };
    canvas.clear(rect);
    for (row, line) in (0..rows).zip(&lines) {
        canvas.row(rect, row, &[(" ", StyleRole::Plain), (line, style)]);
    }
}
