//! The difference between two versions of a directory.

use super::{Entry, Permissions, Tree, dir_prefix};
use std::sync::Arc;

/// The new value at each path that has changed. `None` removes it.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Diff {
    entries: Vec<(String, Option<Entry>)>,
    permissions: Vec<(String, Option<Permissions>)>,
}

impl Diff {
    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.permissions.is_empty()
    }
}

impl Tree {
    /// Whether one tree is a clone of the other, and neither has been written since. Takes constant time.
    pub(crate) fn is_same_version(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) && self.1.as_ref().map(Arc::as_ptr) == other.1.as_ref().map(Arc::as_ptr)
    }

    /// What turns `folder` of this tree into that of `new`.
    pub(crate) fn diff(&self, new: &Self, folder: &str) -> Diff {
        let mut diff = Diff::default();
        for (path, _) in self.subtree(folder).filter(|(path, _)| new.get(path).is_none()) {
            diff.entries.push((path.to_owned(), None));
        }
        for (path, entry) in new.subtree(folder).filter(|(path, entry)| self.get(path) != Some(*entry)) {
            diff.entries.push((path.to_owned(), Some(entry.clone())));
        }
        let prefix = dir_prefix(folder);
        for (path, _) in self.known_permissions().chain(new.known_permissions()) {
            if dir_prefix(path).starts_with(&prefix) && self.permissions(path) != new.permissions(path) {
                diff.permissions.push((path.to_owned(), new.permissions(path)));
            }
        }
        diff
    }

    pub(crate) fn apply_diff(&mut self, diff: &Diff) {
        for (path, entry) in &diff.entries {
            let entries = Arc::make_mut(&mut self.0);
            match entry {
                Some(entry) => entries.insert(path.clone(), entry.clone()),
                None => entries.remove(path),
            };
        }
        for (path, permissions) in &diff.permissions {
            self.set_permissions(path, *permissions);
        }
    }

    /// The entry at a path, and all those below it.
    fn subtree<'a>(&'a self, path: &'a str) -> impl Iterator<Item = (&'a str, &'a Entry)> {
        self.get(path).map(|entry| (path, entry)).into_iter().chain(self.within(path))
    }
}
