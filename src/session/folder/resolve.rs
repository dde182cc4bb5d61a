//! Looks up the files that a reference stands for, even in folders that are otherwise left out.

use super::ignore::matches_wildcard;
use super::manifest::{MANIFEST_FILE, Outcome};
use super::references::{FolderUse, Need, Reference};
use super::{Item, Listing, Manifest, Source, descent, kinds, split};
use crate::session::share::VAGRANT_FOLDER;
use std::collections::BTreeMap;
use std::rc::Rc;

/// Limits on what is looked at, so that sharing a home folder by mistake takes only moments.
const MAX_FOLDERS: usize = 5_000;
const MAX_ITEMS: usize = 200_000;

/// Where images commonly hold the project.
const IMAGE_FOLDERS: [&str; 2] = ["/app", "/usr/src/app"];
/// The files that the lab's servers look for in a mounted folder.
const SERVER_FILES: &str = "cfg conf crt html key pem sh template";

/// A source whose folders are each listed once.
pub(super) struct Resolver<'a> {
    pub source: &'a mut dyn Source,
    /// The source's path on the hosts.
    mount: &'a str,
    listings: BTreeMap<String, Result<Rc<Listing>, Outcome>>,
    items: usize,
}

/// A file's path and size.
pub(super) type Found = (String, u64);

fn is_folder(path: &str) -> bool {
    path.is_empty() || path.ends_with('/')
}

impl<'a> Resolver<'a> {
    pub fn new(source: &'a mut dyn Source, mount: Option<&'a str>) -> Self {
        Self { source, mount: mount.unwrap_or(VAGRANT_FOLDER), listings: BTreeMap::new(), items: 0 }
    }

    pub fn list(&mut self, folder: &str) -> Result<Rc<Listing>, Outcome> {
        if let Some(known) = self.listings.get(folder) {
            return known.clone();
        }
        if self.listings.len() >= MAX_FOLDERS || self.items >= MAX_ITEMS {
            return Err(Outcome::OverLimit);
        }
        let listing = self.source.list(folder).ok_or(Outcome::Unreadable).map(|mut listing| {
            listing.retain(|name, _| name != ".git" && name != MANIFEST_FILE);
            self.items += listing.len();
            Rc::new(listing)
        });
        self.listings.insert(folder.to_owned(), listing.clone());
        listing
    }

    /// Renews the limits, so that a huge folder does not keep references from being followed.
    pub fn reset_limits(&mut self) {
        self.listings.clear();
        self.items = 0;
    }

    /// The files that `referrer` needs through a reference.
    pub fn resolve(&mut self, referrer: &str, reference: &Reference, left_out: &Manifest) -> Vec<Found> {
        let path = &reference.path;
        if reference.need <= Need::Presence && path.contains('*') {
            return Vec::new();
        }
        let directory = reference.directory.as_ref().filter(|_| !path.starts_with('/'));
        let in_directory = directory.and_then(|directory| self.locate(referrer, &format!("{directory}/{path}")));
        let mut files = Vec::new();
        for (found, size) in in_directory.or_else(|| self.locate(referrer, path)).unwrap_or_default() {
            // `cp * DIR` and `COPY . .` take the project as a whole, which says nothing about a file in it.
            if split(path).1 == "*" && referrer.starts_with(split(&found).0) {
                continue;
            }
            if !is_folder(&found) {
                files.push((found, size));
            } else if !referrer.starts_with(&found) {
                files.extend(self.needed_in(&found, reference.folder_use, left_out));
            }
        }
        files
    }

    /// The working directory of a script and the context of a build are not known, so a path is tried in the referrer's
    /// folder and in each one above, until it matches something.
    fn locate(&mut self, referrer: &str, path: &str) -> Option<Vec<Found>> {
        let mut bases: Vec<&str> = descent(split(referrer).0).rev().chain([""]).collect();
        if path.starts_with(self.mount) {
            bases.reverse();
        }
        bases.into_iter().map(|base| self.expand(base, path)).find(|matches| !matches.is_empty())
    }

    /// The files and folders that match a path, which is absolute or relative to `base`.
    fn expand(&mut self, base: &str, path: &str) -> Vec<Found> {
        let mut roots = [self.mount].into_iter().chain(IMAGE_FOLDERS);
        let path = match roots.find_map(|root| path.strip_prefix(root)?.strip_prefix('/')) {
            Some(relative) => relative,
            None if path.starts_with('/') => return Vec::new(),
            None => path,
        };
        let mut matches = vec![(base.to_owned(), 0)];
        for part in path.split('/').filter(|part| !["", "."].contains(part)) {
            matches.retain(|(path, _)| is_folder(path));
            matches = matches.iter().flat_map(|(folder, _)| self.children(folder, part)).collect();
            matches.dedup();
        }
        matches
    }

    /// What one part of a path leads to from a folder.
    fn children(&mut self, folder: &str, pattern: &str) -> Vec<Found> {
        if pattern == ".." {
            return Vec::from_iter((!folder.is_empty()).then(|| (split(folder).0.to_owned(), 0)));
        }
        let listing = self.list(folder).unwrap_or_default();
        let mut items = Vec::from_iter(listing.get_key_value(pattern));
        if items.is_empty() && pattern.contains(['*', '?', '[']) {
            let matching = listing.iter().filter(|(name, _)| matches_wildcard(pattern, name));
            items.extend(matching.filter(|(name, _)| !kinds::is_dependency_folder(name)));
        }
        let found = items.into_iter().filter_map(|(name, item)| match item {
            Item::File { size, .. } => Some((format!("{folder}{name}"), *size)),
            Item::Folder => Some((format!("{folder}{name}/"), 0)),
            Item::Unsupported(_) => None,
        });
        found.collect()
    }

    /// Of an ignored input, such as `dist`, all visible files are needed. Of other folders, only what a server looks for is.
    fn needed_in(&mut self, folder: &str, folder_use: FolderUse, left_out: &Manifest) -> Vec<Found> {
        let outcome = left_out.outcome(folder);
        if folder_use == FolderUse::Nothing || outcome.is_some_and(|outcome| outcome != Outcome::Ignored) {
            return Vec::new();
        }
        let mut pending = self.children(folder, "*");
        let is_all_left_out = pending.iter().all(|(path, _)| left_out.outcome(path).is_some());
        if folder_use == FolderUse::Writable || !is_all_left_out {
            pending.retain(|(path, _)| !path.ends_with('/') && kinds::has_extension(path, SERVER_FILES));
            return pending;
        }
        let mut files = Vec::new();
        pending = vec![(folder.to_owned(), 0)];
        while let Some((path, size)) = pending.pop() {
            if !path.ends_with('/') {
                files.push((path, size));
            } else if !kinds::holds_dependencies(&path, &self.list(&path).unwrap_or_default()) {
                pending.extend(self.children(&path, "*"));
            }
        }
        files
    }
}
