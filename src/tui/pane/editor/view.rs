//! The editor for a graphical front end, which edits the text itself and sends all of it.

use super::{Editor, MAX_LINES, Request};
use crate::i18n::{Locale, t};
use crate::session::{FileCheck, MAX_EDIT_BYTES};
use crate::tui::lab::Lab;
use serde::Serialize;

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::tui) struct EditorView<'a> {
    id: usize,
    path: &'a str,
    text: String,
    line: usize,
    yaml: bool,
    modified: bool,
    message: Option<String>,
    check: Check<'a>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum Check<'a> {
    Skipped,
    Passed,
    Failed { line: Option<usize>, message: &'a str },
}

impl Editor {
    pub(in crate::tui) fn view(&self, locale: Locale, is_lab_saved: bool) -> EditorView<'_> {
        let text = self.area().lines().join("\n");
        EditorView {
            id: self.opened_at,
            path: &self.file.path,
            text,
            line: self.file.line,
            yaml: self.file.is_yaml(),
            modified: self.is_modified(),
            // The notice for a new file names nano's keys.
            message: self.message(is_lab_saved).filter(|it| *it != t!(editor_new_file)).map(|it| it.render(locale)),
            check: match &self.check {
                FileCheck::Skipped => Check::Skipped,
                FileCheck::Passed => Check::Passed,
                FileCheck::Failed { line, message } => Check::Failed { line: *line, message },
            },
        }
    }
}

impl Lab {
    /// Returns false, and keeps the old text, if the new one exceeds a limit.
    pub(in crate::tui) fn replace_edited_text(&mut self, text: &str) -> bool {
        let Some(editor) = &mut self.editor else { return false };
        let lines: Vec<String> = text.split('\n').map(String::from).collect();
        let too_large = editor.encoding.encode(&lines).len() > MAX_EDIT_BYTES;
        let limit = too_large.then(|| t!(editor_too_large, limit = MAX_EDIT_BYTES));
        let limit = limit.or_else(|| (lines.len() > MAX_LINES).then(|| t!(editor_too_many_lines, limit = MAX_LINES)));
        (editor.message, editor.question) = (limit.map(|reason| t!(editor_not_saved, reason)), None);
        if editor.message.is_none() {
            *editor.area() = super::text_area(&editor.file, lines);
            editor.update(self.timeline.present());
        }
        editor.message.is_none()
    }

    pub(in crate::tui) fn save_edited_text(&mut self, text: &str, then_exit: bool) {
        if self.replace_edited_text(text) {
            self.serve_editor(Some(Request::Save { then_exit }));
        }
    }

    pub(in crate::tui) fn close_editor(&mut self) {
        self.serve_editor(Some(Request::Exit));
    }
}
