//! A tree of files and directories, keyed by absolute path. Used for a host's disk, including volumes, and for a
//! container's writable layer.
//!
//! Clones are copy-on-write. Source: moby `volume/local` (a volume is a host directory) and overlayfs (whiteouts).

mod diff;

pub(crate) use diff::Diff;

use crate::engine::Time;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// File content.
    pub content: Arc<[u8]>,
    /// Permissions.
    pub mode: u32,
    /// Owner UID and GID.
    pub owner: (u32, u32),
    /// Modification time on the host's clock.
    pub at: Time,
}

impl File {
    pub(crate) fn permissions(&self) -> Permissions {
        Permissions { mode: self.mode, owner: self.owner }
    }
}

/// The mode and owner of a file or directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Permissions {
    pub mode: u32,
    /// User and group ID.
    pub owner: (u32, u32),
}

impl Permissions {
    /// A directory that root has created.
    pub const ROOT: Self = Self { mode: 0o755, owner: (0, 0) };
    /// A directory like `/tmp`.
    pub const SHARED: Self = Self { mode: 0o1777, owner: (0, 0) };
}

/// The entry at a path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    /// A file.
    File(File),
    /// A directory, with its creation time.
    Folder(Time),
    /// A whiteout, which hides the image's file at this path.
    Gone,
}

impl Entry {
    fn bytes(&self) -> usize {
        match self {
            Self::File(file) => file.content.len(),
            Self::Folder(_) | Self::Gone => 0,
        }
    }
}

/// A file system operation. Paths are absolute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Writes or appends to a file.
    Write {
        /// The file's path.
        path: String,
        /// The data to write.
        content: Arc<[u8]>,
        /// Whether to append rather than overwrite.
        append: bool,
    },
    /// Creates a directory.
    Folder(String),
    /// Removes a file, or a directory recursively.
    Remove(String),
}

impl Change {
    /// The affected path.
    pub fn path(&self) -> &str {
        match self {
            Self::Write { path, .. } | Self::Folder(path) | Self::Remove(path) => path,
        }
    }

    /// The same operation on another path.
    pub fn moved(&self, to: String) -> Self {
        match self {
            Self::Write { content, append, .. } => Self::Write { path: to, content: content.clone(), append: *append },
            Self::Folder(_) => Self::Folder(to),
            Self::Remove(_) => Self::Remove(to),
        }
    }
}

/// Files and folders, and the permissions of those folders whose owner is known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tree(Arc<BTreeMap<String, Entry>>, Option<Arc<BTreeMap<String, Permissions>>>);

/// Normalises a path to an absolute one without `.` and `..`.
pub fn normalize_path(path: &str) -> String {
    crate::shell::absolute("/", path)
}

/// The prefix of the paths in a directory: its path with a trailing slash.
pub fn dir_prefix(folder: &str) -> String {
    format!("{}/", folder.trim_end_matches('/'))
}

/// The parent directory of a path.
pub fn parent_dir(path: &str) -> &str {
    match path.rsplit_once('/') {
        Some(("", _)) | None => "/",
        Some((parent, _)) => parent,
    }
}

impl Tree {
    /// The entry at a path.
    pub fn get(&self, path: &str) -> Option<&Entry> {
        self.0.get(path)
    }

    /// The file at a path.
    pub fn file(&self, path: &str) -> Option<&File> {
        match self.0.get(path)? {
            Entry::File(file) => Some(file),
            _ => None,
        }
    }

    /// All entries below a directory, in path order.
    pub fn within(&self, folder: &str) -> impl Iterator<Item = (&str, &Entry)> {
        let prefix = dir_prefix(folder);
        let all = self.0.range(prefix.clone()..).map(|(path, entry)| (path.as_str(), entry));
        all.take_while(move |(path, _)| path.starts_with(&prefix))
    }

    /// Whether a directory exists, explicitly or because it contains something.
    pub fn has_folder(&self, path: &str) -> bool {
        matches!(self.0.get(path), Some(Entry::Folder(_)))
            || self.within(path).any(|(_, entry)| !matches!(entry, Entry::Gone))
    }

    /// The names in a directory, each with whether it is a directory.
    pub fn names(&self, folder: &str) -> BTreeMap<String, bool> {
        let length = dir_prefix(folder).len();
        let mut names = BTreeMap::new();
        for (path, entry) in self.within(folder).filter(|(_, entry)| !matches!(entry, Entry::Gone)) {
            let (name, is_dir) = match path[length..].split_once('/') {
                Some((name, _)) => (name, true),
                None => (&path[length..], matches!(entry, Entry::Folder(_))),
            };
            *names.entry(name.to_owned()).or_default() |= is_dir;
        }
        names
    }

    /// The total size of the files, in bytes.
    pub fn bytes(&self) -> usize {
        self.0.values().map(Entry::bytes).sum()
    }

    /// The total size of the files below a directory, in bytes.
    pub(crate) fn bytes_within(&self, folder: &str) -> usize {
        self.within(folder).map(|(_, entry)| entry.bytes()).sum()
    }

    /// Inserts an entry.
    pub fn put(&mut self, path: String, entry: Entry) {
        Arc::make_mut(&mut self.0).insert(path, entry);
    }

    /// The mode and owner of a directory, if they are known.
    pub(crate) fn permissions(&self, folder: &str) -> Option<Permissions> {
        self.1.as_ref()?.get(folder).copied()
    }

    pub(crate) fn set_permissions(&mut self, folder: &str, permissions: Option<Permissions>) {
        if self.permissions(folder) != permissions {
            let known = Arc::make_mut(self.1.get_or_insert_default());
            match permissions {
                Some(permissions) => known.insert(folder.to_owned(), permissions),
                None => known.remove(folder),
            };
        }
    }

    /// The directories whose permissions are known.
    pub(crate) fn known_permissions(&self) -> impl Iterator<Item = (&str, Permissions)> {
        self.1.iter().flat_map(|known| known.iter()).map(|(folder, permissions)| (folder.as_str(), *permissions))
    }

    /// Makes the permissions of a directory and of all those below it unknown.
    pub(crate) fn forget_permissions(&mut self, folder: &str) {
        let Some(known) = &mut self.1 else { return };
        let prefix = dir_prefix(folder);
        let is_affected = |path: &String| path == folder || path.starts_with(&prefix);
        if known.keys().any(is_affected) {
            Arc::make_mut(known).retain(|path, _| !is_affected(path));
        }
    }

    /// Removes the entry at a path and everything below it.
    pub fn take(&mut self, path: &str) {
        self.forget_permissions(path);
        let exists = self.0.contains_key(path) || self.within(path).next().is_some();
        if exists {
            let prefix = dir_prefix(path);
            Arc::make_mut(&mut self.0).retain(|entry_path, _| entry_path != path && !entry_path.starts_with(&prefix));
        }
    }

    /// Applies a change. `at` is the time on the host's clock.
    pub fn apply(&mut self, change: &Change, at: Time) {
        match change {
            Change::Write { path, content, append } => {
                let old = self.file(path);
                let (mode, owner) = old.map_or((0o644, (0, 0)), |file| (file.mode, file.owner));
                let content = match old.filter(|old| *append && !old.content.is_empty()) {
                    Some(old) if content.is_empty() => old.content.clone(),
                    Some(old) => [&*old.content, content].concat().into(),
                    None => content.clone(),
                };
                self.put(path.clone(), Entry::File(File { content, mode, owner, at }));
            }
            Change::Folder(path) => self.put(path.clone(), Entry::Folder(at)),
            Change::Remove(path) => self.take(path),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(path: &str, text: &str, append: bool) -> Change {
        Change::Write { path: path.into(), content: text.as_bytes().into(), append }
    }

    #[test]
    fn writes_persist_until_removed() {
        let mut tree = Tree::default();
        for change in [write("/a/b", "1", true), write("/a/b", "2", true), write("/ab", "3", false)] {
            tree.apply(&change, Time::ZERO);
        }
        assert_eq!(tree.file("/a/b").map(|file| &*file.content), Some(&b"12"[..]));
        assert!(tree.has_folder("/a") && !tree.has_folder("/a/b") && tree.bytes() == 3);
        let copy = tree.clone();
        tree.apply(&Change::Remove("/a".into()), Time::ZERO);
        assert_eq!((tree.within("/").count(), copy.within("/").count()), (1, 2));
    }

    #[test]
    fn paths_are_normalized() {
        assert_eq!(normalize_path("/a/./b/../c//"), "/a/c");
        assert_eq!((normalize_path("/.."), dir_prefix("/"), dir_prefix("/a")), ("/".into(), "/".into(), "/a/".into()));
    }
}
