//! The help: a lesson's commands, then the keys.

use super::{Context, Request, centred_pane, draw_keys, scroll};
use crate::i18n::t;
use crate::tui::canvas::Canvas;
use crate::tui::input::KeyEvent;
use crate::tui::keymap::{self, Binding, Group, KEYS};
use crate::tui::layout::SMALLEST;
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// Minimum width for a two-column help.
const TWO_COLUMNS: u16 = 76;

/// The rows of a scrolling help that show no text: the border and the keys.
const CHROME_ROWS: u16 = 3;

pub(in crate::tui) struct Help {
    /// The first line that is shown.
    pub first: usize,
    pub in_lesson: bool,
    /// An incident has hidden the views.
    pub is_restricted: bool,
}

impl Help {
    /// The keys and the description in each line. A heading has no keys.
    fn lines(&self, cx: &Context<'_>, area: Rect) -> Vec<(String, String)> {
        let labels = cx.labels;
        let mut lines: Vec<(String, String)> = Vec::new();
        let arrows = labels.render(&t!(ui_arrow_keys));
        let text_width = if area.width < TWO_COLUMNS {
            usize::from(area.width.max(SMALLEST.0)) - 16
        } else {
            usize::from(area.width) / 2 - 15
        };
        let mut group = |title: &'static str, entries: &mut dyn Iterator<Item = (String, &'static str)>| {
            lines.push((String::new(), title.to_owned()));
            for (keys, description) in entries {
                let mut keys = keys.replace(keymap::ARROWS, &arrows);
                for line in wrap_line(description, text_width.min(35)) {
                    lines.push((format!(" {:<13}", std::mem::take(&mut keys)), line));
                }
            }
        };
        if self.in_lesson {
            let commands = [
                ("Tab", t!(screen_help_tab)),
                ("Enter", t!(screen_help_enter)),
                ("hint", t!(screen_help_hint)),
                ("goal", t!(screen_help_goal)),
                ("task", t!(screen_help_task)),
                ("solution", t!(screen_help_solution)),
                ("undo", t!(ui_key_undo)),
                ("again", t!(screen_help_again)),
                ("back", t!(screen_help_back)),
                ("Ctrl-D", t!(screen_help_quit)),
            ];
            let mut rows = commands.into_iter().map(|(name, about)| (name.to_owned(), about.interned(labels.locale())));
            group(t!(screen_help_lesson).interned(labels.locale()), &mut rows);
        }
        for (entries, title) in [Group::Everywhere, Group::Move, Group::Time].into_iter().zip(labels.groups) {
            let is_usable = |binding: &&Binding| {
                !self.is_restricted || binding.actions.iter().any(|(_, action, _)| action.is_allowed_in_incident())
            };
            let mut bindings = KEYS.iter().filter(|binding| binding.group == entries).filter(is_usable).peekable();
            if bindings.peek().is_none() {
                continue;
            }
            let row = |binding: &Binding| (cx.keymap.shown(binding), (binding.about)(labels));
            group(title, &mut bindings.map(row));
        }
        // An incident has no views, and cannot be saved as a scenario.
        let typed = labels.to_type.iter().filter(|(line, _)| !(self.is_restricted && line.starts_with("save")));
        group(labels.groups[3], &mut typed.map(|(line, description)| ((*line).to_owned(), *description)));
        lines
    }

    pub(super) fn key(&mut self, cx: &Context<'_>, key: &KeyEvent) -> Option<Request> {
        let page = cx.screen.height.saturating_sub(CHROME_ROWS);
        let last = self.lines(cx, cx.screen).len().saturating_sub(page.into());
        scroll(&mut self.first, last, cx.keymap.action(key))
    }

    /// Uses two columns if one is too tall, and scrolls if that is still too tall.
    pub(super) fn draw(&self, cx: &Context<'_>, canvas: &mut Canvas<'_>, area: Rect) {
        let lines = self.lines(cx, area);
        let available_rows = usize::from(area.height.saturating_sub(2));
        let columns: u16 = if lines.len() > available_rows && area.width >= TWO_COLUMNS { 2 } else { 1 };
        let rows = lines.len().div_ceil(columns.into());
        let inside = centred_pane(canvas, area, cx.labels.help, if columns == 2 { 98 } else { 56 }, rows);
        if rows > available_rows {
            let page = usize::from(area.height - CHROME_ROWS);
            let last = lines.len() - page;
            let first = self.first.min(last);
            draw_lines(canvas, inside, &lines[first..first + page]);
            return draw_keys(canvas, inside, last - first, cx.labels.text_keys);
        }
        let width = inside.width / columns;
        for (column, lines) in (0..).zip(lines.chunks(rows)) {
            draw_lines(canvas, Rect { x: inside.x + column * width, width, ..inside }, lines);
        }
    }
}

fn draw_lines(canvas: &mut Canvas<'_>, area: Rect, lines: &[(String, String)]) {
    for (row, (keys, description)) in (0..).zip(lines) {
        let role = if keys.is_empty() { StyleRole::Strong } else { StyleRole::Plain };
        canvas.row(area, row, &[(keys, StyleRole::Key), (description, role)]);
    }
}
