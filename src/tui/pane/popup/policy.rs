//! The dialog that picks or edits the policy of a rerun. Each entry is shown as a lab command, so that students learn
//! the syntax.

use super::{Context, Request, centred_pane, draw_keys};
use crate::i18n::{Text, t};
use crate::session::shell::ShellError;
use crate::tui::canvas::{Canvas, columns};
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::line::LineBuffer;
use crate::tui::table::{below, indented, row};
use crate::tui::text::wrap_line;
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;

/// Rows below the list: a gap, the command line, the description or error, and the keys.
const FOOTER: u16 = 6;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Picker {
    entries: Vec<(String, Text)>,
    chosen: usize,
    /// 0 for A and 1 for B.
    side: usize,
    pub(super) line: LineBuffer,
    error: Option<String>,
}

fn editing_hint(line: &str) -> Text {
    if line.starts_with("queue") { t!(queue_picker_own) } else { t!(scheduler_picker_score) }
}

impl Picker {
    /// Opens the dialog for a side, with `line` chosen.
    pub fn new(mut entries: Vec<(String, Text)>, side: usize, line: &str) -> Self {
        let chosen = entries.iter().position(|(entry, _)| entry == line).unwrap_or_else(|| {
            entries.push((line.to_owned(), editing_hint(line)));
            entries.len() - 1
        });
        Self { entries, chosen, side, line: line.into(), error: None }
    }

    fn step(&mut self, by: usize) {
        self.chosen = (self.chosen + by) % self.entries.len();
        self.line = self.entries[self.chosen].0.as_str().into();
    }

    /// Shows why the line was refused, with the cursor at the mistake.
    pub fn refuse(&mut self, error: ShellError) {
        if self.line.text().is_char_boundary(error.span.start) {
            self.line.move_to(error.span.start);
        }
        self.error = Some([error.message].into_iter().chain(error.help).collect::<Vec<_>>().join("; "));
    }

    pub(super) fn key(&mut self, key: &KeyEvent) -> Option<Request> {
        self.error = None;
        match (key.code, key.modifiers == KeyModifiers::CONTROL) {
            (KeyCode::Esc, _) | (KeyCode::Char('c'), true) => return Some(Request::Close),
            (KeyCode::Tab | KeyCode::BackTab, _) => return Some(Request::PickFor(1 - self.side)),
            (KeyCode::Enter, _) => return Some(Request::Rerun { side: self.side, line: self.line.text().to_owned() }),
            (KeyCode::Up, _) => self.step(self.entries.len() - 1),
            (KeyCode::Down, _) => self.step(1),
            (KeyCode::Left, _) => self.line.move_to(self.line.left()),
            (KeyCode::Right, _) => self.line.move_to(self.line.right()),
            (KeyCode::Home, _) | (KeyCode::Char('a'), true) => self.line.move_to(0),
            (KeyCode::End, _) | (KeyCode::Char('e'), true) => self.line.move_to(self.line.text().len()),
            (KeyCode::Backspace, _) => self.line.delete_to(self.line.left()),
            (KeyCode::Delete, _) => self.line.delete_to(self.line.right()),
            (KeyCode::Char('w'), true) => self.line.delete_to(self.line.word_start()),
            (KeyCode::Char('u'), true) => self.line.clear(),
            (KeyCode::Char(letter), false) => self.line.insert_char(letter),
            _ => {}
        }
        None
    }

    pub(super) fn draw(&self, cx: &Context<'_>, canvas: &mut Canvas<'_>, area: Rect) {
        let title =
            cx.labels.render(&t!(scheduler_picker_title, side = ["A", "B"][self.side], other = ["B", "A"][self.side]));
        let pane = centred_pane(canvas, area, &title, 76, self.entries.len() + usize::from(FOOTER));
        let inside = indented(pane);
        let height = inside.height.saturating_sub(FOOTER);
        let first = (self.chosen + 1).saturating_sub(height.into());
        for (y, (index, (line, _))) in (0..height).zip(self.entries.iter().enumerate().skip(first)) {
            let as_typed = line.is_empty().then(|| cx.labels.render(&t!(comparison_as_typed)));
            canvas.row(inside, y, &[(as_typed.as_ref().unwrap_or(line), StyleRole::Plain)]);
            if index == self.chosen {
                canvas.restyle(row(inside, y), Theme::selected());
            }
        }
        let footer = below(inside, height + 1);
        let (mut before, after) = self.line.text().split_at(self.line.cursor());
        while let Some(first) = before.chars().next().filter(|_| columns(before) > footer.width.saturating_sub(4)) {
            before = &before[first.len_utf8()..];
        }
        canvas.row(footer, 0, &[("> ", StyleRole::Key), (before, StyleRole::Strong), (after, StyleRole::Strong)]);
        canvas.set_cursor(footer.x + 2 + columns(before), footer.y);
        let (text, role) = match (&self.error, &self.entries[self.chosen]) {
            (Some(error), _) => (error.clone(), StyleRole::Bad),
            (None, (line, description)) if line == self.line.text() => {
                (cx.labels.render(description), StyleRole::Plain)
            }
            (None, _) => (cx.labels.render(&editing_hint(self.line.text())), StyleRole::Plain),
        };
        for (y, line) in (1..FOOTER - 2).zip(wrap_line(&text, footer.width.into())) {
            canvas.row(footer, y, &[(&line, role)]);
        }
        let hidden = self.entries.len().saturating_sub(height.into());
        draw_keys(canvas, pane, hidden, &cx.labels.render(&t!(scheduler_picker_keys)));
    }
}
