//! The editor for a graphical front end, which edits the text itself and sends all of it.

use super::{Editor, MAX_LINES};
use crate::i18n::{Locale, t};
use crate::session::{FileCheck, MAX_EDIT_BYTES, Session};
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
    /// Returns false, and keeps the old text, if the new one exceeds a limit.
    pub fn replace_text(&mut self, text: &str, session: &Session) -> bool {
        let lines: Vec<String> = text.split('\n').map(String::from).collect();
        let too_large = self.encoding.encode(&lines).len() > MAX_EDIT_BYTES;
        let limit = too_large.then(|| t!(editor_too_large, limit = MAX_EDIT_BYTES));
        let limit = limit.or_else(|| (lines.len() > MAX_LINES).then(|| t!(editor_too_many_lines, limit = MAX_LINES)));
        self.message = limit.map(|reason| t!(editor_not_saved, reason));
        self.question = None;
        if self.message.is_none() {
            *self.area() = super::text_area(&self.file, lines);
            self.update(session);
        }
        self.message.is_none()
    }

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
