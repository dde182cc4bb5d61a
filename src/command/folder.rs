//! Real folders as sources of imports. Errors are worded to follow the folder's name.

mod git;

use super::input::{escapes, read};
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::{Text, t};
use crate::scenario::MAX_FILES;
use crate::session::folder::{
    Budget, FOLDER_BYTES, IGNORE_FILE, IgnoreRules, Item, Listing, Repository, Root, Source, select,
};
use std::fs::DirEntry;
use std::io::Read as _;
use std::path::{Path, PathBuf};

/// A folder, by its canonical path.
struct RealFolder(PathBuf);

impl RealFolder {
    fn open(path: &Path) -> Result<Self, String> {
        let canonical = path.read_dir().and_then(|_| path.canonicalize());
        canonical.map(Self).map_err(|error| format!("cannot be read: {error}"))
    }

    fn item(&self, entry: &DirEntry) -> Item {
        let path = entry.path();
        let is_link = path.is_symlink();
        if entry.file_name().to_str().is_none_or(|name| name.contains('\n')) {
            return Item::Unsupported("has a line break or invalid UTF-8 in its name; rename it");
        }
        if is_link && (path.is_dir() || escapes(&self.0, &path)) {
            return Item::Unsupported("links to a folder or to a file outside; replace the link with a copy");
        }
        match path.metadata() {
            Ok(found) if found.is_dir() => Item::Folder,
            Ok(found) if found.is_file() => {
                let target = is_link.then(|| relative(&self.0, &path.canonicalize().unwrap_or_default()));
                Item::File { size: found.len(), target: target.map(|path| path.trim_end_matches('/').to_owned()) }
            }
            _ => Item::Unsupported("is not a regular file; remove it"),
        }
    }

    fn inherited_rules(&self) -> IgnoreRules {
        let (mut rules, top) = rules_above(&self.0);
        rules.enter(&relative(top, &self.0));
        rules
    }
}

/// The user's own ignore rules and those of the folders above a canonical path. Also returns the folder to which they
/// are relative, which is the top of the repository if there is one.
fn rules_above(path: &Path) -> (IgnoreRules, &Path) {
    let mut folders: Vec<&Path> = path.ancestors().collect();
    if let Some(repository) = folders.iter().position(|folder| folder.join(".git").exists()) {
        folders.truncate(repository + 1);
    }
    let top = folders[folders.len() - 1];
    let mut rules = IgnoreRules::default();
    rules.add_repository("", &git::repository(top));
    for folder in folders[1..].iter().rev() {
        let content = read_start(&folder.join(IGNORE_FILE), SCENARIO_FILE_BYTES);
        rules.add(&relative(top, folder), &content.unwrap_or_default());
    }
    (rules, top)
}

/// Whether only its owner may read the file `name` in a folder that the user has named, or Git ignores it.
pub fn is_private(folder: &Path, name: &str) -> bool {
    let Ok(folder) = Path::new(".").join(folder).canonicalize() else { return false };
    let Ok(file) = folder.join(name).canonicalize() else { return false };
    #[cfg(unix)]
    if file.metadata().is_ok_and(|it| std::os::unix::fs::MetadataExt::mode(&it) & 0o044 == 0) {
        return true;
    }
    let (mut rules, mut root) = rules_above(&file);
    if folder.starts_with(root) {
        rules.enter(&relative(root, &folder));
        root = &folder;
    }
    rules.ignored_part(relative(root, &file).trim_end_matches('/')).is_some()
}

impl Source for RealFolder {
    fn list(&mut self, folder: &str) -> Option<Listing> {
        let mut listing = Listing::new();
        for entry in self.0.join(folder).read_dir().ok()? {
            let entry = entry.ok()?;
            listing.insert(entry.file_name().display().to_string(), self.item(&entry));
        }
        Some(listing)
    }

    fn read(&mut self, path: &str, limit: u64) -> Option<Vec<u8>> {
        read_start(&self.0.join(path), limit)
    }

    fn repository(&mut self, folder: &str) -> Option<Repository> {
        let top = self.0.join(folder);
        top.join(".git").exists().then(|| git::repository(&top))
    }

    #[cfg(unix)]
    fn is_not_executable(&self, path: &str) -> bool {
        use std::os::unix::fs::PermissionsExt as _;
        self.0.join(path).metadata().is_ok_and(|file| file.permissions().mode() & 0o111 == 0)
    }
}

fn read_start(path: &Path, limit: u64) -> Option<Vec<u8>> {
    // Opening a pipe would block.
    if !path.is_file() {
        return None;
    }
    let mut content = Vec::new();
    std::fs::File::open(path).ok()?.take(limit).read_to_end(&mut content).ok()?;
    Some(content)
}

/// The names that lead from `base` to `path`, each followed by `/`.
fn relative(base: &Path, path: &Path) -> String {
    path.strip_prefix(base).unwrap_or(path).iter().map(|name| name.to_string_lossy() + "/").collect()
}

/// Packs what a lab gets of a folder, with notes for the user. `mount` is its path on the hosts, if that is known.
pub fn import(path: &Path, mount: Option<&str>, budget: &mut Budget) -> Result<(Vec<u8>, Vec<Text>), String> {
    let mut folder = RealFolder::open(path)?;
    let root = Root::Folder(folder.inherited_rules());
    let selection = select(&mut folder, root, budget);
    let notes = selection.notes(mount.unwrap_or(&path.to_string_lossy()));
    Ok((selection.pack(), notes.into_iter().map(|message| t!(assume_notice, message)).collect()))
}

/// Reads every file except those in `.git`, sorted by path. A scenario's verdict must not depend on ignore rules.
pub fn read_all(path: &Path) -> Result<Vec<(String, Vec<u8>)>, String> {
    let mut folder = RealFolder::open(path)?;
    let mut files = Vec::new();
    let mut pending = vec![String::new()];
    let (mut count, mut bytes) = (0, 0);
    while let Some(prefix) = pending.pop() {
        let listing = folder.list(&prefix).ok_or_else(|| refusal(&prefix, "cannot be read; check its permissions"))?;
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
