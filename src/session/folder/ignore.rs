//! Git's ignore rules for one folder.

use super::{descent, kinds};
use gix_ignore::glob::Pattern;
use gix_ignore::glob::pattern::Case;
use gix_ignore::glob::wildmatch::Mode;

pub(crate) const IGNORE_FILE: &str = ".gitignore";
pub(crate) const REPOSITORY_IGNORE_FILE: &str = ".git/info/exclude";

/// Git sets `core.ignoreCase` on the usual file systems of these platforms.
const CASE: Case = if cfg!(any(windows, target_os = "macos")) { Case::Fold } else { Case::Sensitive };

/// A name that only a wildcard matches.
const ANY_NAME: &str = "\0\0\0";

#[derive(Default)]
pub(crate) struct IgnoreRules {
    /// The folder to which the paths of arguments are relative.
    root: String,
    /// The folder and the patterns of each ignore file. Later ones take precedence.
    files: Vec<(String, Vec<Pattern>)>,
}

impl IgnoreRules {
    /// Adds an ignore file of `folder`. Those of the folders above it must have been added before.
    pub(crate) fn add(&mut self, folder: &str, content: &[u8]) {
        let text = kinds::decode(content);
        let patterns = gix_ignore::parse(text.as_bytes(), false).map(|(pattern, ..)| pattern);
        self.files.push((format!("{}{folder}", self.root), patterns.collect()));
    }

    /// Makes a folder that the user has named the root. If it is ignored, the patterns that ignore all of it are dropped.
    pub(crate) fn enter(&mut self, folder: &str) {
        let is_ignored = self.ignored_part(folder).is_some();
        self.root += folder;
        if is_ignored {
            let any_file = format!("{}{ANY_NAME}", self.root);
            for (base, patterns) in &mut self.files {
                patterns.retain(|pattern| !any_file.strip_prefix(&*base).is_some_and(|path| matches(pattern, path)));
            }
        }
    }

    /// Whether a path is ignored, given that the folders above it are not.
    pub(super) fn ignores(&self, path: &str) -> bool {
        let path = format!("{}{path}", self.root);
        let decisive = self.files.iter().rev().find_map(|(base, patterns)| {
            let relative = path.strip_prefix(base)?;
            patterns.iter().rfind(|pattern| matches(pattern, relative))
        });
        decisive.is_some_and(|pattern| !pattern.is_negative())
    }

    /// The outermost ignored folder that holds a path, or the path itself if only it is ignored.
    pub(crate) fn ignored_part<'a>(&self, path: &'a str) -> Option<&'a str> {
        descent(path).find(|step| self.ignores(step))
    }
}

fn matches(pattern: &Pattern, path: &str) -> bool {
    let is_folder = Some(path.ends_with('/'));
    let path = path.trim_matches('/');
    let name = path.rfind('/').map(|slash| slash + 1);
    !path.is_empty()
        && pattern.matches_repo_relative_path(path.into(), name, is_folder, CASE, Mode::NO_MATCH_SLASH_LITERAL)
}
