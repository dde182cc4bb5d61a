//! The rule for copying a user's folder into a lab, which `--share`, `put` and the web lab all follow.
//!
//! Whatever is copied ends up in recordings and links, but a withheld file only once the lab reads it. A front end only
//! supplies a [`Source`], so nothing here does I/O. See docs/reference/shell.md.

pub(crate) mod confidential;
pub(crate) mod git_config;
mod ignore;
pub(crate) mod kinds;
pub(super) mod manifest;
pub(crate) mod pack;
pub(crate) mod recorded;
mod select;

pub(crate) use ignore::{IGNORE_FILE, IgnoreRules, REPOSITORY_IGNORE_FILE, Repository};
pub(crate) use manifest::Manifest;
pub(crate) use select::select;

use crate::encoding;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::{Text, t};
use manifest::Outcome;
use pack::{Member, Withheld};
use std::collections::BTreeMap;

/// Maximum size of the ordinary files of an import. Stack files, scripts and Dockerfiles may have as much again.
pub(crate) const FOLDER_BYTES: u64 = 8 << 20;

/// The number of paths that a note names.
pub(super) const NAMED_PATHS: usize = 5;
/// The number of files that a warning names.
pub(crate) const NAMED_FILES: usize = 30;

/// A folder outside the lab. Paths are relative to it. That of a subfolder ends in `/`, and its own is empty.
pub(crate) trait Source {
    /// `None` if the folder cannot be read.
    fn list(&mut self, folder: &str) -> Option<Listing>;
    /// The first `limit` bytes of a regular file. `None` if there is no such file, or it cannot be read.
    fn read(&mut self, path: &str, limit: u64) -> Option<Vec<u8>>;

    /// The settings of the repository whose top is `folder`, if there is one.
    fn repository(&mut self, folder: &str) -> Option<Repository> {
        let exclude = self.read(&format!("{folder}{REPOSITORY_IGNORE_FILE}"), SCENARIO_FILE_BYTES);
        let config = self.read(&format!("{folder}{}", git_config::CONFIG_FILE), SCENARIO_FILE_BYTES);
        if exclude.is_none() && config.is_none() {
            return None;
        }
        let variables = git_config::parse(&encoding::decode_lossy(&config.unwrap_or_default()));
        let ignores_case = variables.iter().rev().find_map(git_config::Variable::as_ignore_case);
        Some(Repository { excludes: Vec::from_iter(exclude), ignores_case })
    }

    /// Whether a file is known to lack the execute permission. Neither Windows nor a browser can tell.
    fn is_not_executable(&self, _path: &str) -> bool {
        false
    }
}

/// The content of a folder, by name.
pub(crate) type Listing = BTreeMap<String, Item>;

#[derive(Clone)]
pub(crate) enum Item {
    File {
        size: u64,
        /// For a symbolic link, the path of its target in the same [`Source`].
        target: Option<String>,
    },
    Folder,
    /// Something that cannot be imported, with the reason.
    Unsupported(&'static str),
}

/// What the user has named.
pub(crate) enum Root {
    /// The source itself, with the rules of the folders above it.
    Folder(IgnoreRules),
    /// Each item at the top of the source, as in a drop on the page.
    Items,
}

/// The bytes that may still be copied. Keys and ignored files have their own, so that they displace nothing.
#[derive(Default)]
pub(crate) struct Budget {
    public: Allowance,
    private: Allowance,
}

struct Allowance {
    essential: u64,
    ordinary: u64,
    /// For files that have a stand-in, but may turn out to be a secret or a config.
    behind_stand_ins: u64,
}

impl Default for Allowance {
    fn default() -> Self {
        Self { essential: FOLDER_BYTES, ordinary: FOLDER_BYTES, behind_stand_ins: FOLDER_BYTES }
    }
}

/// What the lab gets of a folder.
#[derive(Default)]
pub(crate) struct Selection {
    /// The files, stand-ins and subfolders, by path.
    pub entries: BTreeMap<String, Vec<u8>>,
    /// The entries whose content must stay out of recordings until it is read.
    pub withheld: BTreeMap<String, Withheld>,
    /// The files that look confidential, and the outermost paths that Git ignores.
    private: Manifest,
    pub manifest: Manifest,
}

impl Selection {
    /// The content of a recorded input.
    pub(crate) fn pack(mut self) -> Vec<u8> {
        self.entries.extend(self.manifest.to_file(""));
        pack::pack(&self.members())
    }

    pub(crate) fn members(&self) -> Vec<Member<'_>> {
        self.entries.iter().map(|(path, content)| Member::new(path, content, self.withheld.get(path))).collect()
    }

    /// Tells the user how the copy of `folder` differs from what they may expect.
    pub(crate) fn notes(&self, folder: &str) -> Vec<Text> {
        let folder = printable(folder);
        let mut notes = Vec::new();
        if let Some(files) = name_list(&self.manifest.paths(Outcome::is_left_out), NAMED_PATHS) {
            notes.push(t!(folder_left_out, folder, files));
        }
        if let Some(files) = name_list(&self.manifest.paths(Outcome::is_stand_in), NAMED_PATHS) {
            notes.push(t!(folder_stand_ins, folder, files));
        }
        if let Some(files) = name_list(&self.private.paths(Outcome::is_private), NAMED_PATHS) {
            notes.push(t!(folder_withheld, folder, files));
        }
        notes
    }
}

/// Names up to `limit` paths in one line, and counts the others. `None` if there are none.
pub(crate) fn name_list(paths: &[String], limit: usize) -> Option<Text> {
    let (named, others) = paths.split_at(limit.min(paths.len()));
    let files = printable(&named.join(", "));
    match (named, others) {
        ([], _) => None,
        (_, []) => Some(files.into()),
        _ => Some(t!(folder_more, files, count = others.len())),
    }
}

/// A file name without the characters that control a terminal or the direction of text.
pub(super) fn printable(name: &str) -> String {
    name.replace(|c: char| c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}'), "\u{fffd}")
}

/// Splits a path into its folder and its last name. The name of a folder loses its `/`.
pub(crate) fn split(path: &str) -> (&str, &str) {
    let path = path.trim_end_matches('/');
    path.split_at(path.rfind('/').map_or(0, |slash| slash + 1))
}

/// The folders on the way to a path, outermost first and without the root, and then the path itself.
fn descent(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    let folders = path.trim_end_matches('/').match_indices('/').map(|(slash, _)| &path[..=slash]);
    folders.chain([path]).filter(|step| !step.is_empty())
}
