//! Connects the editor pane to the session, which saves and checks the file.

use super::{Focus, Lab};
use crate::i18n::t;
use crate::session::HostFiles;
use crate::tui::input::{KeyCode, KeyEvent, without_layout};
use crate::tui::pane::editor::{Editor, Request};
use crate::tui::pane::popup::{Popup, TextDialog};

/// The columns that the frame and the margins of a dialog take.
const DIALOG_MARGINS: u16 = 10;
const MAX_TASK_COLUMNS: usize = 70;

impl Lab {
    /// Closes the editor, or warns of its unsaved text and returns false.
    pub(super) fn close_saved_editor(&mut self) -> bool {
        if self.has_unsaved_text() {
            self.editor.iter_mut().for_each(|editor| editor.warn_of_unsaved_text());
            return false;
        }
        if self.editor.is_some() {
            self.serve_editor(Some(Request::Exit));
        }
        true
    }

    /// Whether the editor holds text that has not been saved.
    pub(crate) fn has_unsaved_text(&self) -> bool {
        self.editor.as_ref().is_some_and(|editor| editor.is_modified())
    }

    /// Opens or closes the pane to match the session. Whatever has ended its command, an editor with unsaved text stays
    /// open until the user closes it.
    pub(in crate::tui) fn sync_editor(&mut self) {
        let request = self.timeline.edit_request(self.terminal);
        if let Some(editor) = &mut self.editor {
            if editor.detached_file().is_some() || request.as_ref().is_some_and(|file| editor.edits(file)) {
                return;
            }
            if editor.is_modified() {
                self.changed = true;
                return editor.detach();
            }
        }
        self.editor = None;
        let Some(file) = request else { return };
        self.focus = Focus::Prompt;
        self.changed = true;
        match Editor::open(file, self.timeline.present()) {
            Ok(mut editor) => {
                editor.has_task = self.lesson.is_some();
                self.editor = Some(Box::new(editor));
            }
            Err(reason) => self.timeline.supply_input(self.terminal, Err(self.labels.render(&reason))),
        }
    }

    /// Whether the editor would take a key as text, which is all that a paste without a paste event consists of.
    pub(in crate::tui) fn is_editor_text(&self, key: &KeyEvent) -> bool {
        self.popup.is_none() && self.editor.as_ref().is_some_and(|editor| editor.is_text(&without_layout(key)))
    }

    /// Gives keys to the editor, and checks the file once. All but the last must [be text](Self::is_editor_text).
    pub(in crate::tui) fn route_to_editor(&mut self, keys: &[KeyEvent]) {
        let Some(editor) = &mut self.editor else { return };
        let mut request = None;
        for key in keys {
            // Keys that arrive together are a paste, which brings its own indentation.
            if keys.len() > 1 && key.code == KeyCode::Enter && editor.is_text(key) {
                editor.insert("\n");
                continue;
            }
            request = editor.key(&without_layout(key), self.size.height);
        }
        editor.update(self.timeline.present());
        self.changed = true;
        self.serve_editor(request);
    }

    pub(super) fn serve_editor(&mut self, request: Option<Request>) {
        let Some(editor) = &mut self.editor else { return };
        let detached = editor.detached_file();
        let exit = match request {
            None => false,
            Some(Request::Exit) => true,
            Some(Request::Help) => {
                let width = usize::from(self.size.width.saturating_sub(DIALOG_MARGINS)).min(MAX_TASK_COLUMNS);
                let task = self.lesson().map(|presenter| presenter.task_text(&self.timeline, width) + "\n");
                let title =
                    self.labels.render(&if task.is_some() { t!(editor_task_title) } else { t!(editor_help_title) });
                let keys = self.labels.render(&t!(editor_help));
                self.popup = Some(Popup::Text(TextDialog::new(title, task.unwrap_or_default() + &keys, None)));
                false
            }
            Some(Request::Save { then_exit }) => {
                let is_saved = editor.save(|content| {
                    let Some(file) = &detached else { return self.timeline.save_edit(self.terminal, content) };
                    let files = HostFiles::edited(file, content);
                    match &mut self.lesson {
                        Some(lesson) => lesson.presenter.guide.write_files(&mut self.timeline, &files),
                        None => self.timeline.write_files(&files),
                    }
                    Ok(())
                });
                is_saved && then_exit
            }
        };
        if exit {
            self.editor = None;
            if detached.is_none() {
                self.timeline.close_editor(self.terminal);
            }
            self.catch_up();
            self.run_queue();
        }
        self.update_lesson();
    }
}
