//! Which files of a built image are certain, although the lab does not execute most `RUN` instructions.
//!
//! Source: docs/reference/images.md.

use super::Contents;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::tree::{dir_prefix, parent_dir};
use std::collections::{BTreeMap, BTreeSet};

/// The folders in which any base image may have files that the catalogue does not list.
const BASE_FOLDERS: &str = "/bin /dev /etc /go /home /lib /lib64 /opt /proc /root /run /sbin /sys /usr /var";
/// The conventional place of an application inside those folders.
const APPLICATION_FOLDER: &str = "/usr/src/app";

/// What the steps of a build have done, apart from the files that they have stored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Certainty {
    /// Whether a skipped step may have changed a path and all below it. The nearest entry decides.
    doubts: BTreeMap<String, bool>,
    /// The paths at and below which nothing of the base image is left.
    removed: BTreeSet<String>,
}

/// A path, and then the folders above it.
fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    std::iter::successors(Some(path), |path| (*path != "/").then(|| parent_dir(path)))
}

impl Certainty {
    /// Records that a skipped step may have created, changed or removed anything at or below `path`.
    pub fn doubt(&mut self, path: &str) {
        self.set(path, true);
    }

    /// Records that the lab has the real content of `path`.
    pub fn confirm(&mut self, path: &str) {
        self.set(path, false);
    }

    pub fn remove(&mut self, path: &str) {
        self.confirm(path);
        self.removed.insert(path.to_owned());
    }

    pub fn is_doubtful(&self, path: &str) -> bool {
        ancestors(path).find_map(|step| self.doubts.get(step)) == Some(&true)
    }

    /// Whether a folder, or anything in it, is doubtful.
    pub fn has_doubt_within(&self, folder: &str) -> bool {
        self.is_doubtful(folder) || self.below(folder).any(|(_, is_doubtful)| *is_doubtful)
    }

    fn below(&self, folder: &str) -> impl Iterator<Item = (&String, &bool)> {
        let prefix = dir_prefix(folder);
        self.doubts.range(prefix.clone()..).take_while(move |(path, _)| path.starts_with(&prefix))
    }

    fn set(&mut self, path: &str, is_doubtful: bool) {
        let overruled: Vec<String> = self.below(path).map(|(path, _)| path.clone()).collect();
        for path in overruled {
            self.doubts.remove(&path);
        }
        if self.is_doubtful(path) != is_doubtful {
            self.doubts.insert(path.to_owned(), is_doubtful);
        }
    }
}

impl Contents {
    /// Whether a skipped build step may have created, changed or removed the file at `path`.
    pub(crate) fn may_differ(&self, path: &str) -> bool {
        self.certainty.as_ref().map_or(self.skipped_run, |certainty| certainty.is_doubtful(path))
    }

    /// Whether a build has removed what the base image has at `path`.
    pub(crate) fn has_removed(&self, path: &str) -> bool {
        self.certainty.as_ref().is_some_and(|certainty| ancestors(path).any(|step| certainty.removed.contains(step)))
    }

    /// Whether the lab has all that a built image has at `path`, which may be nothing.
    pub(crate) fn knows_path(&self, path: &str) -> bool {
        if self.certainty.is_none() || self.may_differ(path) {
            return false;
        }
        self.files.file(path).is_some() || self.has_removed(path) || !self.base_may_have(path)
    }

    /// Whether a built image certainly has nothing at `path`.
    pub(crate) fn lacks_path(&self, path: &str) -> bool {
        self.knows_path(path) && self.files.file(path).is_none() && !self.has_directory(path)
    }

    fn base_may_have(&self, path: &str) -> bool {
        if !self.has_standard_layout() || path == "/" {
            return true;
        }
        let is_standard = BASE_FOLDERS.split(' ').any(|folder| is_within(path, folder));
        (is_standard && !is_within(path, APPLICATION_FOLDER))
            || self.programs.iter().chain(&self.servers).any(|program| program == path)
            || (!self.built && self.entrypoint.iter().chain(&self.cmd).any(|word| word == path))
            || (!self.servers.is_empty() && path.starts_with("/docker-entrypoint"))
            || path.starts_with("/__cacert")
    }
}
