//! Reads the files that the user names in a lab or as a recording. Errors are worded to follow the file name.

use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::{Text, t};
use crate::real_files::{read, read_text};
use crate::session::folder::Budget;
use crate::session::{FileRequest, MAX_RECORDING_BYTES, Recording, Session};
use std::path::{Path, PathBuf};

/// Expands a leading `~` in a path that has not passed through the user's shell.
pub fn real_path(path: impl AsRef<Path>) -> PathBuf {
    let path = path.as_ref();
    match (path.strip_prefix("~"), std::env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => path.to_owned(),
    }
}

pub fn read_recording(path: &Path) -> Result<Recording, String> {
    Recording::parse(&read_text(path, MAX_RECORDING_BYTES as u64)?).map_err(|error| error.to_string())
}

/// Reads the file with a score that the user has named in the policy dialog. `None` if it does not exist.
pub fn read_score(name: &str) -> Option<Result<String, String>> {
    let path = real_path(name);
    path.exists().then(|| read_text(&path, crate::engine::limits::LINE_BYTES as u64))
}

/// Reads the file or folder of a `put`, provided that the user typed the command.
pub fn read_wanted(session: &Session, want: &FileRequest, show_note: impl FnMut(&Text)) -> Result<Vec<u8>, String> {
    if !session.terminal(want.terminal).may_access_real_files() {
        return Err(t!(folder_put_not_typed).to_string());
    }
    let path = &real_path(&want.local);
    if !path.is_dir() {
        return read(path, SCENARIO_FILE_BYTES);
    }
    let (packed, notes) = super::folder::import(path, None, &mut Budget::default())?;
    notes.iter().for_each(show_note);
    Ok(packed)
}
