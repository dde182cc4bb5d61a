//! Git's ignore rules for one folder.

use super::{descent, kinds};
use crate::encoding;
use gix_ignore::glob::Pattern;
use gix_ignore::glob::pattern::Case;
use gix_ignore::glob::wildmatch::Mode;

pub(crate) const IGNORE_FILE: &str = ".gitignore";
pub(crate) const REPOSITORY_IGNORE_FILE: &str = ".git/info/exclude";

/// What applies where `core.ignoreCase` is not set. `git init` would set it on the usual file systems of these platforms.
const IGNORES_CASE: bool = cfg!(any(windows, target_os = "macos"));

/// A name that only a wildcard matches.
const ANY_NAME: &str = "\0\0\0";

/// What a repository adds to its `.gitignore` files.
pub(crate) struct Repository {
    /// The contents of further ignore files. Later ones take precedence.
    pub excludes: Vec<Vec<u8>>,
    /// `core.ignoreCase`, if it is set.
    pub ignores_case: Option<bool>,
}

struct IgnoreFile {
    folder: String,
    patterns: Vec<Pattern>,
    case: Case,
}

#[derive(Default)]
pub(crate) struct IgnoreRules {
    /// The folder to which the paths of arguments are relative.
    root: String,
    /// Later ones take precedence.
    files: Vec<IgnoreFile>,
    /// The top folder and the `core.ignoreCase` of each repository, outer ones first.
    repositories: Vec<(String, Option<bool>)>,
}

impl IgnoreRules {
    /// Adds the repository whose top is `folder`. Its `.gitignore` files must be added afterwards.
    pub(crate) fn add_repository(&mut self, folder: &str, repository: &Repository) {
        self.repositories.push((format!("{}{folder}", self.root), repository.ignores_case));
        for content in &repository.excludes {
            self.add(folder, content);
        }
    }

    /// Adds an ignore file of `folder`. Those of the folders above it must have been added before.
    pub(crate) fn add(&mut self, folder: &str, content: &[u8]) {
        let text = encoding::decode_lossy(content);
        let patterns = gix_ignore::parse(text.as_bytes(), false).map(|(pattern, ..)| pattern);
        let folder = format!("{}{folder}", self.root);
        let repository = self.repositories.iter().rfind(|(top, _)| folder.starts_with(top));
        let ignores_case = repository.and_then(|(_, setting)| *setting).unwrap_or(IGNORES_CASE);
        let case = if ignores_case { Case::Fold } else { Case::Sensitive };
        self.files.push(IgnoreFile { folder, patterns: patterns.collect(), case });
    }

    /// Makes a folder that the user has named the root. If it is ignored, the patterns that ignore all of it are dropped.
    pub(crate) fn enter(&mut self, folder: &str) {
        let is_ignored = self.ignored_part(folder).is_some();
        self.root += folder;
        if is_ignored {
            let any_file = format!("{}{ANY_NAME}", self.root);
            for file in &mut self.files {
                if let Some(path) = any_file.strip_prefix(&file.folder) {
                    file.patterns.retain(|pattern| !matches(pattern, path, file.case));
                }
            }
        }
    }

    /// Whether a path is ignored, given that the folders above it are not. Unlike in Git, so is the backup of such a file.
    pub(super) fn ignores(&self, path: &str) -> bool {
        let original = kinds::original_of(path);
        self.excludes(path) || (original != path && self.excludes(original))
    }

    fn excludes(&self, path: &str) -> bool {
        let path = format!("{}{path}", self.root);
        let decisive = self.files.iter().rev().find_map(|file| {
            let relative = path.strip_prefix(&file.folder)?;
            file.patterns.iter().rfind(|pattern| matches(pattern, relative, file.case))
        });
        decisive.is_some_and(|pattern| !pattern.is_negative())
    }

    /// The outermost ignored folder that holds a path, or the path itself if only it is ignored.
    pub(crate) fn ignored_part<'a>(&self, path: &'a str) -> Option<&'a str> {
        descent(path).find(|step| self.ignores(step))
    }
}

fn matches(pattern: &Pattern, path: &str, case: Case) -> bool {
    let is_folder = Some(path.ends_with('/'));
    let path = path.trim_matches('/');
    let name = path.rfind('/').map(|slash| slash + 1);
    !path.is_empty()
        && pattern.matches_repo_relative_path(path.into(), name, is_folder, case, Mode::NO_MATCH_SLASH_LITERAL)
}
