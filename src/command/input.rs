//! Reads real files within a size limit. Errors are worded to follow the file name.

use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::{Text, t};
use crate::session::folder::Budget;
use crate::session::{FileRequest, MAX_RECORDING_BYTES, Recording, Session};
use std::io::Read as _;
use std::path::{Path, PathBuf};

/// Expands a leading `~` in a path that has not passed through the user's shell.
pub fn real_path(path: impl AsRef<Path>) -> PathBuf {
    let path = path.as_ref();
    match (path.strip_prefix("~"), std::env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => path.to_owned(),
    }
}

/// Reads at most `limit` bytes, so that an endless device is an error too.
pub fn read(path: &Path, limit: u64) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let read = std::fs::File::open(path).and_then(|file| file.take(limit + 1).read_to_end(&mut bytes));
    match read {
        Ok(length) if length as u64 > limit => {
            let size = path.metadata().map_or(0, |file| file.len());
            let size = if size > limit { format!(" ({size} bytes)") } else { String::new() };
            Err(format!("is too large{size}: the limit is {limit} bytes"))
        }
        Ok(_) => Ok(bytes),
        Err(error) => Err(format!("read failed: {error}")),
    }
}

pub fn read_text(path: &Path, limit: u64) -> Result<String, String> {
    String::from_utf8(read(path, limit)?).map_err(|error| {
        format!("is not valid UTF-8 (at byte {}); save it with UTF-8 encoding", error.utf8_error().valid_up_to())
    })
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

/// Whether symbolic links lead an existing `path` out of `folder`.
pub fn escapes(folder: &Path, path: &Path) -> bool {
    let folder = Path::new(".").join(folder).canonicalize();
    path.canonicalize().is_ok_and(|path| !folder.is_ok_and(|folder| path.starts_with(folder)))
}
