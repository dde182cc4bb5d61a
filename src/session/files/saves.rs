//! What `save` asks a front end to write: the recording, or a file of a host.

use super::file_error::file_error;
use super::folder::kinds::is_stand_in;
use super::folder::{printable, split};
use crate::i18n::{Text, t};
use crate::session::{Session, TerminalId};
use std::sync::Arc;

#[derive(Clone, Debug)]
pub(in crate::session) enum Save {
    /// The real file for the recording.
    Recording(String),
    File(Export),
}

/// A host's file on its way to the user's computer.
#[derive(Clone, Debug)]
pub(crate) struct Export {
    /// The real file.
    pub local: String,
    pub content: Arc<[u8]>,
}

impl Session {
    /// Takes the paths to which the recording should be saved ([`Recording::to_text`](crate::session::Recording::to_text)).
    /// Requests to save a host's file are dropped.
    pub fn take_saves(&mut self) -> Vec<String> {
        let paths = self.saves.drain(..).filter_map(|save| match save {
            Save::Recording(path) => Some(path),
            Save::File(_) => None,
        });
        paths.collect()
    }

    /// Declares that no front end takes the requests of `save`, as in a scenario. The command then says so.
    pub(crate) fn set_headless(&mut self) {
        self.is_headless = true;
    }

    /// Whether a `save` is waiting for the front end.
    pub(crate) fn has_saves(&self) -> bool {
        !self.saves.is_empty()
    }

    /// Takes the files of `save PATH as LOCALFILE`. Call it before [`Self::take_saves`].
    pub(crate) fn take_exports(&mut self) -> Vec<Export> {
        let mut exports = Vec::new();
        for save in std::mem::take(&mut self.saves) {
            match save {
                Save::File(export) => exports.push(export),
                Save::Recording(_) => self.saves.push(save),
            }
        }
        exports
    }

    /// Passes a request to the front end, provided that the user has typed its command.
    pub(in crate::session) fn request_save(&mut self, id: TerminalId, save: Save) {
        let terminal = &mut self.terminals[id];
        if self.is_headless {
            terminal.announce(t!(folder_save_in_test));
        } else if terminal.may_access_real_files() {
            self.saves.push(save);
        } else if !terminal.runs_stored_line() {
            // A replay cannot tell this case, so neither the status nor a pipe may show it.
            terminal.announce(t!(folder_save_not_typed));
        }
    }

    /// Runs `save PATH as LOCALFILE`. As with `cp`, a destination of `.` or `DIR/` keeps the file's name.
    pub(in crate::session) fn export_file(&mut self, id: TerminalId, path: &str, local: &str) -> Result<(), Text> {
        let host = self.terminals[id].host;
        let absolute = self.path_at(id, path);
        let path = printable(path);
        if self.world.host(host).engine.paths.has_folder(&absolute) {
            return Err(t!(export_is_folder, path));
        }
        let content = self
            .read_for_client(host, &absolute)
            .map_err(|reason| t!(export_unreadable, path, reason = file_error(&reason)))?;
        if is_stand_in(&content) {
            return Err(t!(export_is_stand_in, path));
        }
        let name = split(&absolute).1;
        let local = match local {
            "." => name.to_owned(),
            folder if folder.ends_with('/') => format!("{folder}{name}"),
            file => file.to_owned(),
        };
        self.request_save(id, Save::File(Export { local, content }));
        Ok(())
    }
}
