//! Draws the editor pane: the text, the result of the check, and the keys.

use super::{Editor, Question};
use crate::i18n::t;
use crate::session::FileCheck;
use crate::tui::canvas::{Canvas, columns};
use crate::tui::messages::Messages;
use crate::tui::table::{below, indented};
use crate::tui::text::wrap_line;
use crate::tui::theme::{StyleRole, Theme};
use ratatui::layout::Rect;
use ratatui::widgets::Widget;

/// The screen rows that show no text, at least.
pub(super) const CHROME_ROWS: u16 = 5;

const MAX_ERROR_ROWS: usize = 3;

impl Editor {
    /// Draws the editor over everything below the tab bar.
    pub fn draw(&self, is_lab_saved: bool, canvas: &mut Canvas<'_>, area: Rect) {
        let labels = Messages::for_locale(canvas.locale);
        let glyphs = canvas.theme.glyphs;
        let (verdict, role) = match &self.check {
            FileCheck::Skipped => (String::new(), StyleRole::Plain),
            FileCheck::Passed => (format!("{} {}", glyphs.done, labels.render(&t!(editor_no_errors))), StyleRole::Good),
            FileCheck::Failed { line: Some(line), message } if !message.starts_with("yaml: ") => {
                (format!("{} {}", glyphs.down, labels.render(&t!(editor_error_at, line, message))), StyleRole::Bad)
            }
            FileCheck::Failed { message, .. } => (format!("{} {message}", glyphs.down), StyleRole::Bad),
        };
        let mut verdict = wrap_line(&verdict, usize::from(area.width.saturating_sub(2)));
        verdict.truncate(if self.check == FileCheck::Skipped { 0 } else { MAX_ERROR_ROWS });
        let pane = Rect { height: area.height.saturating_sub(verdict.len() as u16 + 1), ..area };
        let modified =
            if self.is_modified() { format!(" {}", labels.render(&t!(editor_modified))) } else { String::new() };
        let title =
            if columns(&self.title) + columns(&modified) + 6 > area.width { self.file.name() } else { &self.title };
        let inside = canvas.pane(pane, &[(title, StyleRole::Strong), (&modified, StyleRole::Waiting)], true);
        draw_text(self, canvas, inside);
        let cursor = self.area().cursor();
        let position = format!(" {}:{} ", cursor.0 + 1, cursor.1 + 1);
        canvas.text_right(inside.right().saturating_sub(1), inside.bottom(), inside.x, &position, StyleRole::Quiet);

        let footer = indented(below(area, pane.height));
        for (row, line) in (0..).zip(&verdict) {
            canvas.row(footer, row, &[(line, role)]);
        }
        let last = below(footer, footer.height.saturating_sub(1));
        let (question, typed) = match &self.question {
            None => return draw_keys(self, is_lab_saved, canvas, last),
            Some(Question::SaveChanges) => (t!(editor_ask_save), ""),
            Some(Question::Write { .. }) => (t!(editor_ask_write, file = self.file.name()), ""),
            Some(Question::Rename) => (t!(editor_ask_rename), ""),
            Some(Question::Search(typed)) if self.query.is_empty() => (t!(editor_ask_search), typed.as_str()),
            Some(Question::Search(typed)) => (t!(editor_ask_search_again, query = self.query), typed.as_str()),
            Some(Question::GoTo(typed)) => (t!(editor_ask_line), typed.as_str()),
        };
        let spans = [(&*labels.render(&question), StyleRole::Key), (" ", StyleRole::Plain), (typed, StyleRole::Plain)];
        let x = canvas.row(last, 0, &spans);
        canvas.set_cursor(x.min(last.right().saturating_sub(1)), last.y);
    }
}

/// Draws the text, marks the line of the error, and puts the terminal's cursor on the widget's.
fn draw_text(editor: &Editor, canvas: &mut Canvas<'_>, area: Rect) {
    if area.is_empty() {
        return;
    }
    let text = editor.area();
    (&*text).render(area, canvas.buffer());
    let cursor = area.positions().find(|at| canvas.buffer()[*at].modifier == Theme::selected().add_modifier);
    if let Some(at) = cursor {
        canvas.set_cursor(at.x, at.y);
    }
    let FileCheck::Failed { line: Some(line), .. } = editor.check else { return };
    let gutter = (text.lines().len().to_string().len() as u16 + 1).min(area.width);
    for y in area.top()..area.bottom() {
        let number: String = (area.x..area.x + gutter).map(|x| canvas.buffer()[(x, y)].symbol().to_owned()).collect();
        if number.trim().parse() == Ok(line) {
            canvas.text(area.x, y, area.right(), canvas.theme.glyphs.down, StyleRole::Bad);
            canvas.restyle(Rect { y, height: 1, ..area }, canvas.theme.style(StyleRole::Bad));
        }
    }
}

/// Draws the message if there is one, or else as many keys as fit.
fn draw_keys(editor: &Editor, is_lab_saved: bool, canvas: &mut Canvas<'_>, line: Rect) {
    if let Some(message) = editor.message(is_lab_saved) {
        canvas.row(line, 0, &[(&message.render(canvas.locale), StyleRole::Strong)]);
        return;
    }
    let help = if editor.has_task { t!(editor_key_task) } else { t!(editor_key_help) };
    let mut keys = vec![("^X", t!(editor_key_exit)), ("^O", t!(editor_key_save)), ("^G", help)];
    if matches!(editor.check, FileCheck::Failed { line: Some(_), .. }) {
        keys.push(("^T", t!(editor_key_error)));
    }
    keys.extend([
        ("^F", t!(editor_key_search)),
        ("^K", t!(editor_key_cut)),
        ("^U", t!(editor_key_paste)),
        ("^Z", t!(editor_key_undo)),
    ]);
    let mut x = line.x;
    for (key, action) in keys {
        let action = format!(" {}  ", action.render(canvas.locale));
        if x + columns(key) + columns(action.trim_end()) <= line.right() {
            canvas.text(x, line.y, line.right(), key, StyleRole::Key);
            canvas.text(x + columns(key), line.y, line.right(), action.trim_end(), StyleRole::Plain);
        }
        x += columns(key) + columns(&action);
    }
}
