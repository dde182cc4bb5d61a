//! Reads real files and folders within a size limit. Errors are worded to follow the file's name.

use crate::encoding;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::scenario::{MAX_FILES, MAX_TRACE_BYTES};
use crate::session::folder::{FOLDER_BYTES, Item, Listing};
use std::borrow::Cow;
use std::fs::DirEntry;
use std::io::Read as _;
use std::path::{Path, PathBuf};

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
    encoding::decode(&read(path, limit)?).map(Cow::into_owned)
}

/// Reads a file whose bytes must stay as they are, because a host receives them or a stored digest covers them.
pub fn read_verbatim(path: &Path, limit: u64) -> Result<String, String> {
    String::from_utf8(read(path, limit)?).map_err(|error| {
        format!("is not valid UTF-8 (at byte {}); save it with UTF-8 encoding", error.utf8_error().valid_up_to())
    })
}

/// Whether symbolic links lead an existing `path` out of `folder`.
pub fn escapes(folder: &Path, path: &Path) -> bool {
    let folder = Path::new(".").join(folder).canonicalize();
    path.canonicalize().is_ok_and(|path| !folder.is_ok_and(|folder| path.starts_with(folder)))
}

/// The canonical path of a folder that can be listed.
pub fn open(folder: &Path) -> Result<PathBuf, String> {
    folder.read_dir().and_then(|_| folder.canonicalize()).map_err(|error| format!("cannot be read: {error}"))
}

/// The entries of `folder` below the canonical path `root`.
pub fn list(root: &Path, folder: &str) -> Option<Listing> {
    let mut listing = Listing::new();
    for entry in root.join(folder).read_dir().ok()? {
        let entry = entry.ok()?;
        listing.insert(entry.file_name().display().to_string(), item(root, &entry));
    }
    Some(listing)
}

fn item(root: &Path, entry: &DirEntry) -> Item {
    let path = entry.path();
    let is_link = path.is_symlink();
    if entry.file_name().to_str().is_none_or(|name| name.contains('\n')) {
        return Item::Unsupported("has a line break or invalid UTF-8 in its name; rename it");
    }
    if is_link && (path.is_dir() || escapes(root, &path)) {
        return Item::Unsupported("links to a folder or to a file outside; replace the link with a copy");
    }
    match path.metadata() {
        Ok(found) if found.is_dir() => Item::Folder,
        Ok(found) if found.is_file() => {
            let target = is_link.then(|| relative(root, &path.canonicalize().unwrap_or_default()));
            Item::File { size: found.len(), target: target.map(|path| path.trim_end_matches('/').to_owned()) }
        }
        _ => Item::Unsupported("is not a regular file; remove it"),
    }
}

/// The names that lead from `base` to `path`, each followed by `/`.
pub fn relative(base: &Path, path: &Path) -> String {
    path.strip_prefix(base).unwrap_or(path).iter().map(|name| name.to_string_lossy() + "/").collect()
}

/// The folder of a scenario, outside which it can read nothing.
pub struct ScenarioFolder(PathBuf);

impl ScenarioFolder {
    pub fn of(scenario: &Path) -> Self {
        Self(scenario.parent().unwrap_or(Path::new(".")).to_owned())
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Reads an entry of `[files]`, for [`Scenario::read_files`](crate::scenario::Scenario::read_files).
    pub fn files(&self, name: &str) -> Result<Vec<(String, String)>, String> {
        let path = self.resolve(name)?;
        if !path.is_dir() {
            return Ok(vec![(String::new(), read_verbatim(&path, SCENARIO_FILE_BYTES)?)]);
        }
        read_all(&path)?
            .into_iter()
            .map(|(path, content)| match String::from_utf8(content) {
                Ok(text) => Ok((format!("/{path}"), text)),
                Err(_) => Err(format!("contains {path:?}, which is not UTF-8 text; convert or remove it")),
            })
            .collect()
    }

    /// Reads a CSV file.
    pub fn trace(&self, name: &str) -> Result<String, String> {
        read_text(&self.resolve(name)?, MAX_TRACE_BYTES)
    }

    fn resolve(&self, name: &str) -> Result<PathBuf, String> {
        let path = self.0.join(name);
        if escapes(&self.0, &path) {
            return Err("links to a file outside the scenario's folder; move the scenario beside that file, or copy the file into the folder".into());
        }
        Ok(path)
    }
}

/// Reads every file except those in `.git`, sorted by path. A scenario's verdict must not depend on ignore rules.
fn read_all(path: &Path) -> Result<Vec<(String, Vec<u8>)>, String> {
    let root = open(path)?;
    let mut files = Vec::new();
    let mut pending = vec![String::new()];
    let (mut count, mut bytes) = (0, 0);
    while let Some(prefix) = pending.pop() {
        let listing = list(&root, &prefix).ok_or_else(|| refusal(&prefix, "cannot be read; check its permissions"))?;
        for (name, item) in listing.into_iter().filter(|(name, _)| name != ".git") {
            let name = format!("{prefix}{name}");
            match item {
                Item::Folder => pending.push(name + "/"),
                Item::Unsupported(problem) => return Err(refusal(&name, problem)),
                Item::File { size, .. } => {
                    let content = read(&path.join(&name), SCENARIO_FILE_BYTES).map_err(|it| refusal(&name, &it))?;
                    files.push((name, content));
                    bytes += size;
                }
            }
            count += 1;
            if count > MAX_FILES || bytes > FOLDER_BYTES {
                return Err(format!("is too large: the limit is {MAX_FILES} files and {FOLDER_BYTES} bytes"));
            }
        }
    }
    files.sort();
    Ok(files)
}

fn refusal(name: &str, problem: &str) -> String {
    format!("contains {name:?}, which {problem}")
}
