//! What a front end calls to provide the editor behind `nano`, `vi` and `edit`.

use super::Timeline;
use crate::i18n::{Locale, t};
use crate::session::{EditRequest, Session, TerminalId};
use std::sync::Arc;

impl Timeline {
    /// Lets typed lines open an editor. The front end must then poll [`Self::edit_request`].
    pub fn enable_editor(&mut self) {
        self.has_editor = true;
    }

    /// The file that the user has asked to edit at a terminal, until [`Self::close_editor`].
    ///
    /// Any other editor command in the present was left open by a recording or a fork, and is interrupted.
    pub fn edit_request(&mut self, id: TerminalId) -> Option<Arc<EditRequest>> {
        let is_wanted =
            |head: &Session, other| self.has_editor && other == id && head.terminal(id).may_access_real_files();
        for other in self.head.editing_terminals() {
            if !is_wanted(&self.head, other) {
                self.head.interrupt(other);
            }
        }
        self.head.edited_file(id).filter(|_| is_wanted(&self.head, id)).cloned()
    }

    /// Saves the file that is being edited, as one recorded input. The editor stays open.
    ///
    /// # Errors
    ///
    /// Returns the reason if the file cannot be written. Nothing is recorded then.
    pub fn save_edit(&mut self, id: TerminalId, content: &[u8]) -> Result<(), String> {
        self.head.save_edit(id, content).map_err(|reason| reason.render(self.locale))
    }

    /// Ends the editor command, so that the rest of its line runs.
    pub fn close_editor(&mut self, id: TerminalId) {
        self.head.close_editor(id);
    }
}

/// A failure of an external editor, for a front end to report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EditorNotice {
    /// The temporary copy could not be created, for this reason.
    NoCopy(String),
    /// The editor did not start, or exited with an error.
    Failed {
        /// The editor's command.
        editor: String,
        /// The error or exit status.
        reason: String,
    },
    /// The edited copy could not be stored on the host.
    NotSaved {
        /// The real path of the copy, which is kept.
        copy: String,
        /// The error.
        reason: String,
    },
}

impl EditorNotice {
    /// The message in the given language.
    pub fn render(&self, locale: Locale) -> String {
        let message = match self {
            Self::NoCopy(reason) => t!(editor_no_copy, reason),
            Self::Failed { editor, reason } => t!(editor_failed, editor, reason),
            Self::NotSaved { copy, reason } => t!(editor_copy_kept, copy, reason),
        };
        message.render(locale)
    }
}
