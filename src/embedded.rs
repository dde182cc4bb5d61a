//! The manual, lessons and scenarios that a program carries.
//!
//! The binary and the WebAssembly module embed them and hand them over, so that editing one does not recompile the library.

use std::collections::BTreeMap;

/// Text files by their path in the repository, such as `lessons/course.toml`.
#[derive(Debug, Default)]
pub(crate) struct Embedded(BTreeMap<String, &'static str>);

impl Embedded {
    pub(crate) fn new(files: impl IntoIterator<Item = (String, &'static str)>) -> Self {
        Self(files.into_iter().map(|(path, text)| (path.replace('\\', "/"), text)).collect())
    }

    /// The files in a top-level folder and its subfolders, sorted by their paths within it.
    pub(crate) fn folder(&self, name: &'static str) -> impl Iterator<Item = (&str, &'static str)> {
        self.0.iter().filter_map(move |(path, text)| Some((path.strip_prefix(name)?.strip_prefix('/')?, *text)))
    }

    /// An owned copy of [`Self::folder`].
    pub(crate) fn sources(&self, name: &'static str) -> BTreeMap<String, String> {
        self.folder(name).map(|(path, text)| (path.to_owned(), text.to_owned())).collect()
    }

    /// The name and text of each built-in scenario.
    pub(crate) fn scenarios(&self) -> impl Iterator<Item = (&str, &'static str)> {
        let files = self.folder("scenarios").filter(|(path, _)| !path.contains('/'));
        files.filter_map(|(path, text)| Some((path.strip_suffix(".toml")?, text)))
    }
}
