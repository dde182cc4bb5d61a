//! A dialog with a scrollable text.

use super::{Context, Request, centred_pane, draw_keys, scroll};
use crate::i18n::{Text, t};
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::input::KeyEvent;
use crate::tui::keymap::{self, Action};
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

const MAX_WIDTH: u16 = 110;

pub(in crate::tui) struct TextDialog {
    title: String,
    text: String,
    /// The first line that is shown.
    first: usize,
    /// The item that `why` explains in the text, and whether its chain of events is shown.
    subject: Option<(Subject, bool)>,
}

impl TextDialog {
    pub fn new(title: String, text: String, subject: Option<(Subject, bool)>) -> Self {
        Self { title, text, first: 0, subject }
    }

    /// The width of the text on this screen.
    pub fn width_in(screen: Rect) -> u16 {
        screen.width.saturating_sub(4).min(MAX_WIDTH)
    }

    pub(super) fn key(&mut self, cx: &Context<'_>, key: &KeyEvent) -> Option<Request> {
        if let Some((subject, events)) = &self.subject
            && keymap::name(key).as_deref() == Some("e")
        {
            return Some(Request::Explain { subject: subject.clone(), events: !events });
        }
        match cx.keymap.action(key) {
            Some(Action::Copy) => Some(Request::Copy(self.text.clone())),
            Some(Action::Cause) => Some(Request::SeekCause),
            action => scroll(&mut self.first, self.text.lines().count().saturating_sub(1), action),
        }
    }

    pub(super) fn draw(&self, cx: &Context<'_>, canvas: &mut Canvas<'_>, area: Rect) {
        let width = usize::from(Self::width_in(area));
        let lines: Vec<String> = self.text.lines().skip(self.first).flat_map(|line| wrap_line(line, width)).collect();
        let inside = centred_pane(canvas, area, &self.title, width + 1, lines.len().max(3) + 1);
        let height = inside.height.saturating_sub(1);
        for (row, line) in (0..height).zip(&lines) {
            canvas.row(inside, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
        }
        let toggle = match self.subject {
            Some((_, true)) => t!(detail_key_summary),
            Some((_, false)) => t!(detail_key_events),
            None => Text::default(),
        };
        let keys = format!("{}  {}", cx.labels.text_keys, cx.labels.render(&toggle));
        draw_keys(canvas, inside, lines.len().saturating_sub(height.into()), keys.trim_end());
    }
}
