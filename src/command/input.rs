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
pub const FOLDER_BYTES: usize = 8 << 20;

/// Reads everything in a folder except `.git`, sorted by relative path. The path of a subfolder ends in `/`.
pub fn read_folder(folder: &Path) -> Result<Vec<(String, Vec<u8>)>, String> {
    let mut entries = Vec::new();
    let mut bytes = 0;
    for (name, entry) in list_folder(folder, MAX_FILES, &[])? {
        let refuse = |problem: &str| format!("contains {name:?}, which {problem}");
        let content = match entry {
            FolderEntry::File { .. } => {
                read(&folder.join(&name), SCENARIO_FILE_BYTES).map_err(|problem| refuse(&problem))?
            }
            FolderEntry::Folder | FolderEntry::UnreadFolder => Vec::new(),
            FolderEntry::Unsupported(problem) => return Err(refuse(problem)),
        };
        bytes += content.len();
        if bytes > FOLDER_BYTES {
            return Err(format!("is too large: the limit is {MAX_FILES} files and {FOLDER_BYTES} bytes"));
        }
        entries.push((name, content));
    }
    Ok(entries)
}

/// What [`list_folder`] finds at a path.
pub enum FolderEntry {
    File {
        size: u64,
    },
    Folder,
    /// A folder whose content is not listed.
    UnreadFolder,
    /// Something that cannot be imported, with the reason.
    Unsupported(&'static str),
}

/// Lists at most `limit` paths in the form and order of [`read_folder`], without entering the folders named in `unread`.
pub fn list_folder(folder: &Path, limit: usize, unread: &[&str]) -> Result<Vec<(String, FolderEntry)>, String> {
    let mut entries = Vec::new();
    let mut pending = vec![String::new()];
    while let Some(prefix) = pending.pop() {
        let unreadable = |error: std::io::Error| {
            format!("cannot be read: {prefix}{}{error}", if prefix.is_empty() { "" } else { ": " })
        };
        for entry in std::fs::read_dir(folder.join(&prefix)).map_err(unreadable)? {
            let entry = entry.map_err(unreadable)?;
            let path = entry.path();
            let mut name = format!("{prefix}{}", entry.file_name().display());
            let found = if entry.file_name() == ".git" {
                continue;
            } else if entry.file_name().to_str().is_none_or(|name| name.contains('\n')) {
                FolderEntry::Unsupported("has a line break or invalid UTF-8 in its name; rename it")
            } else if escapes(folder, &path) || (path.is_symlink() && path.is_dir()) {
                FolderEntry::Unsupported("links to a folder or to a file outside; replace the link with a copy")
            } else if path.is_file() {
                FolderEntry::File { size: path.metadata().map_err(unreadable)?.len() }
            } else if !path.is_dir() {
                FolderEntry::Unsupported("is not a regular file; remove it")
            } else if unread.iter().any(|unread| entry.file_name() == *unread) {
                name.push('/');
                FolderEntry::UnreadFolder
            } else if path.read_dir().is_err() {
                FolderEntry::Unsupported("cannot be read; check its permissions")
            } else {
                name.push('/');
                pending.push(name.clone());
                FolderEntry::Folder
            };
            entries.push((name, found));
            if entries.len() > limit {
                return Err(format!("is too large: the limit is {limit} files; choose a subfolder"));
            }
        }
    }
    entries.sort_by(|(one, _), (other, _)| one.cmp(other));
    Ok(entries)
}

/// Whether symbolic links lead an existing `path` out of `folder`.
pub fn escapes(folder: &Path, path: &Path) -> bool {
    let folder = Path::new(".").join(folder).canonicalize();
    path.canonicalize().is_ok_and(|path| !folder.is_ok_and(|folder| path.starts_with(folder)))
}
