//! Reads real files within a size limit. Errors are worded to follow the file name.

use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::scenario::MAX_FILES;
use crate::session::{FileRequest, MAX_RECORDING_BYTES, Recording, Session};
use std::io::Read as _;
use std::path::Path;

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

/// Reads the file of a `put`, provided that the user typed the command.
pub fn read_wanted(session: &Session, want: &FileRequest) -> Result<Vec<u8>, String> {
    if !session.terminal(want.terminal).may_access_real_files() {
        return Err("replayed commands cannot read real files; type the `put` command yourself".into());
    }
    let path = Path::new(&want.local);
    if path.is_dir() { Ok(FileRequest::pack_folder(&read_folder(path)?)) } else { read(path, SCENARIO_FILE_BYTES) }
}

/// Maximum size of all files in an imported folder.
const FOLDER_BYTES: usize = 8 << 20;

/// Reads everything in a folder except `.git`, sorted by relative path. The path of a subfolder ends in `/`.
pub fn read_folder(folder: &Path) -> Result<Vec<(String, Vec<u8>)>, String> {
    let (mut entries, mut pending, mut bytes) = (Vec::new(), vec![String::new()], 0);
    while let Some(prefix) = pending.pop() {
        let unreadable = |error: std::io::Error| {
            format!("cannot be read: {prefix}{}{error}", if prefix.is_empty() { "" } else { ": " })
        };
        for entry in std::fs::read_dir(folder.join(&prefix)).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            let (path, name) = (entry.path(), format!("{prefix}{}", entry.file_name().display()));
            let refuse = |problem: &str| format!("contains {name:?}, which {problem}");
            if entry.file_name() == ".git" {
                continue;
            } else if entry.file_name().to_str().is_none_or(|name| name.contains('\n')) {
                return Err(refuse("has a line break or invalid UTF-8 in its name; rename it"));
            } else if escapes(folder, &path) || (path.is_symlink() && path.is_dir()) {
                return Err(refuse("links to a folder or to a file outside; replace the link with a copy"));
            } else if path.is_dir() {
                pending.push(format!("{name}/"));
                entries.push((format!("{name}/"), Vec::new()));
            } else if path.is_file() {
                let content = read(&path, SCENARIO_FILE_BYTES).map_err(|problem| refuse(&problem))?;
                bytes += content.len();
                entries.push((name, content));
            } else {
                return Err(refuse("is not a regular file; remove it"));
            }
            if entries.len() > MAX_FILES || bytes > FOLDER_BYTES {
                return Err(format!("is too large: the limit is {MAX_FILES} files and {FOLDER_BYTES} bytes"));
            }
        }
    }
    entries.sort();
    Ok(entries)
}

/// Whether symbolic links lead an existing `path` out of `folder`.
pub fn escapes(folder: &Path, path: &Path) -> bool {
    let folder = Path::new(".").join(folder).canonicalize();
    path.canonicalize().is_ok_and(|path| !folder.is_ok_and(|folder| path.starts_with(folder)))
}
