//! What is known about an image, and from which source. The engine, `why` and drills all ask here.
//!
//! Source: docs/reference/images.md.

pub(crate) mod command;
pub(crate) mod data;
pub(crate) mod ports;
pub(crate) mod startup;
pub(crate) mod tags;
pub(crate) mod version;

/// Where a fact comes from, the weakest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Source {
    Guess,
    Catalogue,
    /// A stack file, or the same option of `docker run`.
    StackFile,
    /// A Dockerfile, or the names that its image was given.
    Build,
    /// The server's own flags, variables and configuration files.
    Settings,
    /// An `[images]` table or the `image` command.
    Declaration,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fact<T> {
    pub value: T,
    pub source: Source,
}

impl Source {
    fn states<T>(self, value: T) -> Fact<T> {
        Fact { value, source: self }
    }
}

pub(crate) fn is_listed(word: &str, list: &str) -> bool {
    list.split_whitespace().any(|listed| listed.eq_ignore_ascii_case(word))
}

pub(crate) fn has_word(text: &str, list: &str) -> bool {
    text.split(|c: char| !c.is_ascii_alphanumeric()).any(|word| is_listed(word, list))
}
