//! The footer: the state of the clock, the few keys that matter now, and a warning that stays while saving fails.

use crate::i18n::{Locale, Text};
use crate::tui::canvas::{Canvas, columns};
use crate::tui::layout::SMALLEST;
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use crate::tui::view::ViewContext;
use ratatui::layout::Rect;

/// The columns between two items.
const GAP: u16 = 2;

/// Maximum height of a status message, in rows.
const MAX_MESSAGE_ROWS: u16 = 4;

/// Maximum height of the warning.
const WARNING_ROWS: usize = 2;

/// A key and what it does.
pub(in crate::tui) struct Hint {
    key: String,
    action: Text,
}

impl Hint {
    pub fn new(key: &str, action: Text) -> Self {
        Self { key: key.to_owned(), action }
    }

    fn width(&self, locale: Locale) -> u16 {
        GAP + columns(&self.key) + 1 + columns(&self.action.render(locale))
    }
}

/// What the footer says about the rest of the UI.
pub(in crate::tui) struct Status {
    /// Whether time runs, and how fast.
    pub clock: (String, StyleRole),
    pub time: String,
    /// Shown after the time, as far as the hints leave room.
    pub details: Vec<(String, StyleRole)>,
    /// The first is the most important, and the last is the help. The others are dropped from the end.
    pub hints: Vec<Hint>,
}

/// The leader and the event counter.
pub(in crate::tui) fn cluster_details(cx: &ViewContext<'_>, leader: &str) -> Vec<(String, StyleRole)> {
    let labels = cx.words;
    let events = (format!("{} {}", labels.event, cx.picture.event), StyleRole::Plain);
    match leader {
        // With several swarms, the view marks each leader.
        _ if cx.assessments().len() != 1 => vec![events],
        "" => vec![(labels.no_leader.to_owned(), StyleRole::Bad), events],
        leader => vec![(format!("{} {leader}", labels.leader), StyleRole::Leader), events],
    }
}

#[derive(Default)]
pub(in crate::tui) struct Footer {
    /// Replaces the details and the hints until the next key press.
    pub message: Option<String>,
    /// Why work is not being saved.
    pub save_warning: Option<Text>,
}

impl Footer {
    pub fn draw(&self, status: Status, canvas: &mut Canvas<'_>, area: Rect) {
        let Status { clock, time, details, mut hints } = status;
        let x = canvas.text(area.x + 1, area.y, area.right(), &clock.0, clock.1);
        let mut x = canvas.text(x + GAP, area.y, area.right(), &time, StyleRole::Plain);
        let room = area.right().saturating_sub(x + 1);
        if let Some(text) = &self.message {
            if columns(text) < room {
                canvas.text(x + GAP, area.y, area.right(), text, StyleRole::Strong);
            } else {
                message(canvas, area, text, StyleRole::Strong);
            }
            return;
        }
        let locale = canvas.locale;
        let width = |hints: &[Hint]| hints.iter().map(|hint| hint.width(locale)).sum::<u16>();
        while hints.len() > 1 && width(&hints) > room {
            hints.remove((hints.len() - 2).max(1));
        }
        let hints_start = x + room.saturating_sub(width(&hints));
        for (text, style) in &details {
            if x + GAP + columns(text) <= hints_start {
                x = canvas.text(x + GAP, area.y, hints_start, text, *style);
            }
        }
        x = hints_start;
        for Hint { key, action } in &hints {
            x = canvas.text(x + GAP, area.y, area.right(), key, StyleRole::Key);
            x = canvas.text(x + 1, area.y, area.right(), &action.render(locale), StyleRole::Quiet);
        }
    }

    fn warning_lines(&self, locale: Locale, width: u16) -> Vec<String> {
        let text = self.save_warning.iter().map(|warning| warning.render(locale));
        text.flat_map(|text| wrap_line(&text, usize::from(width.saturating_sub(2)))).take(WARNING_ROWS).collect()
    }

    /// The screen without the rows of the warning. On the smallest screens, the warning covers the status line instead.
    pub fn above_warning(&self, locale: Locale, screen: Rect) -> Rect {
        let height = screen.height.saturating_sub(self.warning_lines(locale, screen.width).len() as u16);
        Rect { height: height.max(SMALLEST.1).min(screen.height), ..screen }
    }

    pub fn draw_warning(&self, canvas: &mut Canvas<'_>, screen: Rect) {
        let lines = self.warning_lines(canvas.locale, screen.width);
        let height = screen.height - self.above_warning(canvas.locale, screen).height;
        let height = height.max(u16::from(!lines.is_empty()));
        let area = Rect { y: screen.bottom() - height, height, ..screen };
        canvas.clear(area);
        for (row, line) in (0..height).zip(&lines) {
            canvas.row(area, row, &[(" ", StyleRole::Plain), (line, StyleRole::Bad)]);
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
