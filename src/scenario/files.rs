//! The `[files]` of a scenario, and which of them are confidential.

use super::{Problem, Scenario};
use crate::confidential::ConfidentialValues;
use crate::session::folder::confidential::{ConfidentialFiles, looks_confidential};
use crate::session::folder::kinds::Role;
use crate::session::folder::pack::{Withheld, unpack};
use crate::session::{Entry, Input, Session};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The texts of an entry of `[files]`, each with the suffix to add to its path: `/NAME` in a folder, else nothing.
type Texts = Vec<(String, String)>;

/// An entry of `[files]`, or a file in a folder that an entry names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScenarioFile {
    /// The path of the real file, relative to the scenario.
    pub name: String,
    /// `None` until it has been read, and if it comes from a recording that lacks it.
    pub text: Option<String>,
    /// Set if it is confidential. A recording of a run then holds it only if the run reads it.
    withheld: Option<Withheld>,
}

impl ScenarioFile {
    pub(super) fn unread(name: String) -> Self {
        Self { name, ..Self::default() }
    }

    /// A file that is not confidential.
    pub fn new(name: &str, text: String) -> Self {
        Self { name: name.to_owned(), text: Some(text), withheld: None }
    }

    pub fn content(&self) -> &str {
        self.text.as_deref().unwrap_or_default()
    }
}

impl Scenario {
    /// Reads [`Self::files`], and collects their confidential values. Both functions get the name of a real file. Whether
    /// Git ignores it affects only what reports show.
    pub(crate) fn read_files(
        &mut self,
        read: impl Fn(&str) -> Result<Texts, String>,
        is_ignored: impl Fn(&str) -> bool,
    ) -> Result<(), Problem> {
        let mut found = BTreeMap::new();
        for (on_host, ScenarioFile { name, .. }) in std::mem::take(&mut self.files) {
            let texts = read(&name).map_err(|problem| {
                let span = self.lines.files.get(&on_host).copied().unwrap_or_default();
                Problem::new(span, format!("[files] {on_host:?}: {name} {problem}"))
            })?;
            for (suffix, text) in texts {
                found.insert(format!("{on_host}{suffix}"), ScenarioFile::new(&format!("{name}{suffix}"), text));
            }
        }
        let contents = Vec::from_iter(found.iter().map(|(path, file)| (path.as_str(), file.content().as_bytes())));
        let mut confidential = ConfidentialFiles::among(&contents);
        for (path, file) in &found {
            let content = file.content().as_bytes();
            if file.name != *path && looks_confidential(&file.name, &[]) {
                confidential.insert(path);
            }
            let is_withheld = confidential.contains(path) && !content.is_empty() && Role::of(path, content).is_none();
            let withheld = is_withheld.then(|| Withheld::confidential(content));
            self.files.insert(path.clone(), ScenarioFile { withheld, ..file.clone() });
        }
        let values: &mut ConfidentialValues = Arc::make_mut(&mut self.confidential);
        confidential.add_values(&contents, &|path| is_ignored(&found[path].name), values);
        values.add_public(&self.source.text);
        Ok(())
    }

    /// Takes the files from the `inputs` that a run of this scenario has recorded.
    pub(crate) fn take_files_from(&mut self, inputs: &[Entry]) {
        self.files.clear();
        let text_of = |content: &[u8]| String::from_utf8_lossy(content).into_owned();
        for entry in inputs {
            let Input::Put { path, content } = &entry.input else { continue };
            let Some(members) = unpack(content) else {
                self.files.insert(path.clone(), ScenarioFile::new(path, text_of(content)));
                continue;
            };
            for member in members {
                let name = member.path_in(path);
                let file = self.files.entry(name.clone()).or_insert_with(|| ScenarioFile::unread(name));
                file.withheld = member.withheld.or(file.withheld);
                file.text = member.content.map(text_of).or(file.text.take());
            }
        }
    }

    /// Copies the files to every host of a new session.
    pub(super) fn put_files(&self, session: &mut Session) {
        for (path, file) in &self.files {
            match (file.withheld, file.text.as_deref().map(str::as_bytes)) {
                (Some(_), Some(text)) => session.put_withheld(path, Some(text), Withheld::confidential(text)),
                (Some(withheld), None) => session.put_withheld(path, None, withheld),
                (None, _) => session.put_file(path, file.content().as_bytes()),
            }
        }
    }
}
