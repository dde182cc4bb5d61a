//! The list of what was not simply copied from a folder.
//!
//! It is an ordinary file in the copy, so a replay knows it without a new recording format. Each line has an outcome, a
//! tab and a path.

use super::split;
use crate::i18n::{Text, t};
use std::collections::BTreeMap;

pub(crate) const MANIFEST_FILE: &str = ".swarmlab-import";

/// Maximum number of paths in the file.
const MAX_LINES: usize = 500;

/// What became of a path, and why. The most noteworthy come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    /// A condition has read it. In a manifest of release 0.5.0, it was copied only because the project refers to it.
    Needed,
    /// It was copied, and starts with `#!` but lacks the execute permission.
    NotExecutable,
    /// Written by release 0.5.0: it may be confidential, and became a stand-in.
    Withheld,
    /// It looks like a key, an env file or a secret.
    Confidential,
    Ignored,
    Dependencies,
    Recording,
    Unreadable,
    OverLimit,
    Large,
    Binary,
}

/// Recordings store these words, so they must not change.
const WORDS: [(Outcome, &str); 11] = [
    (Outcome::NotExecutable, "not-executable"),
    (Outcome::Needed, "needed"),
    (Outcome::Withheld, "withheld"),
    (Outcome::Confidential, "key"),
    (Outcome::Ignored, "ignored"),
    (Outcome::Dependencies, "dependencies"),
    (Outcome::Recording, "recording"),
    (Outcome::Unreadable, "unreadable"),
    (Outcome::OverLimit, "over-limit"),
    (Outcome::Large, "large"),
    (Outcome::Binary, "binary"),
];

impl Outcome {
    pub(super) fn from_word(word: &str) -> Option<Self> {
        WORDS.iter().find(|(_, known)| *known == word).map(|(outcome, _)| *outcome)
    }

    pub(super) fn word(self) -> &'static str {
        WORDS.iter().find(|(outcome, _)| *outcome == self).map_or("", |(_, word)| word)
    }

    pub(crate) fn is_private(self) -> bool {
        matches!(self, Self::Confidential | Self::Ignored)
    }

    pub(crate) fn is_stand_in(self) -> bool {
        matches!(self, Self::Withheld | Self::Large | Self::Binary)
    }

    pub(crate) fn is_left_out(self) -> bool {
        !matches!(self, Self::Needed | Self::NotExecutable) && !self.is_stand_in()
    }

    /// Why the lab lacks the content. `None` if it has it, or could do nothing with it.
    pub(crate) fn reason(self) -> Option<Text> {
        Some(match self {
            Self::Needed | Self::NotExecutable | Self::Binary => return None,
            Self::Withheld => t!(folder_reason_withheld),
            Self::Confidential => t!(folder_reason_confidential),
            Self::Ignored => t!(folder_reason_ignored),
            Self::Dependencies => t!(folder_reason_dependencies),
            Self::Recording => t!(folder_reason_recording),
            Self::Unreadable => t!(folder_reason_unreadable),
            Self::OverLimit | Self::Large => t!(folder_reason_limit),
        })
    }
}

/// The outcomes by path. That of a folder applies to everything in it that has none of its own.
#[derive(Clone, Debug, Default)]
pub(crate) struct Manifest(pub BTreeMap<String, Outcome>);

impl Manifest {
    /// Reads a file if it is a manifest. Unknown lines are skipped.
    pub(crate) fn parse(path: &str, content: &[u8]) -> Option<Self> {
        if split(path).1 != MANIFEST_FILE {
            return None;
        }
        let outcomes = str::from_utf8(content).ok()?.lines().take(MAX_LINES).filter_map(|line| {
            let (word, path) = line.split_once('\t')?;
            Some((path.to_owned(), Outcome::from_word(word)?))
        });
        Some(Self(outcomes.collect()))
    }

    /// The path and the content of the manifest of a subfolder. `None` if it would be empty.
    pub(crate) fn to_file(&self, folder: &str) -> Option<(String, Vec<u8>)> {
        let lines = self.paths(|_| true).into_iter().filter_map(|path| {
            let relative = path.strip_prefix(folder).filter(|rest| !rest.is_empty() && !rest.contains('\n'))?;
            let word = self.0[&path].word();
            Some(format!("{word}\t{relative}\n"))
        });
        let text: String = lines.take(MAX_LINES).collect();
        (!text.is_empty()).then(|| (format!("{folder}{MANIFEST_FILE}"), text.into_bytes()))
    }

    /// The paths with a wanted outcome, those nearest to the root first.
    pub(crate) fn paths(&self, is_wanted: fn(Outcome) -> bool) -> Vec<String> {
        let mut found: Vec<_> = self.0.iter().filter(|(_, outcome)| is_wanted(**outcome)).collect();
        found.sort_by_key(|(path, outcome)| (split(path).0.matches('/').count(), **outcome));
        found.into_iter().map(|(path, _)| path.clone()).collect()
    }

    /// The outcome of a path, or of the nearest folder above it that has one.
    pub(crate) fn outcome(&self, path: &str) -> Option<Outcome> {
        super::descent(path).rev().find_map(|step| self.0.get(step)).copied()
    }
}
