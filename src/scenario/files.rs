//! The `[files]` of a scenario, and which of them are confidential.

use super::{Problem, Scenario};
use crate::confidential::ConfidentialValues;
use crate::session::folder::confidential::{ConfidentialFiles, looks_confidential};
use crate::session::folder::kinds::Role;
use crate::session::folder::pack::{Withheld, unpack};
use crate::session::{Entry, Input, Session};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The texts of an entry of `[files]`, each with the suffix to add to its path: `/NAME` in a folder, else nothing.
type Texts = Vec<(String, String)>;

impl Scenario {
    /// Replaces the names in [`Self::files`] with the files' contents, and collects their confidential values. Both
    /// functions get the name of a real file. Whether Git ignores it affects only what reports show.
    pub(crate) fn read_files(
        &mut self,
        read: impl Fn(&str) -> Result<Texts, String>,
        is_ignored: impl Fn(&str) -> bool,
    ) -> Result<(), Problem> {
        let real_names = &mut self.real_names;
        for (on_host, local) in std::mem::take(&mut self.files) {
            let texts = read(&local).map_err(|problem| {
                let span = self.lines.files.get(&on_host).copied().unwrap_or_default();
                Problem::new(span, format!("[files] {on_host:?}: {local} {problem}"))
            })?;
            for (suffix, text) in texts {
                real_names.insert(format!("{on_host}{suffix}"), format!("{local}{suffix}"));
                self.files.insert(format!("{on_host}{suffix}"), text);
            }
        }
        let files = Vec::from_iter(self.files.iter().map(|(path, text)| (path.as_str(), text.as_bytes())));
        let mut confidential = ConfidentialFiles::among(&files);
        for (path, content) in &files {
            if real_names[*path] != *path && looks_confidential(&real_names[*path], &[]) {
                confidential.insert(path);
            }
            if confidential.contains(path) && !content.is_empty() && Role::of(path, content).is_none() {
                self.withheld.insert((*path).to_owned(), Withheld::confidential(content));
            }
        }
        let values: &mut ConfidentialValues = Arc::make_mut(&mut self.confidential);
        confidential.add_values(&files, &|path| is_ignored(&real_names[path]), values);
        values.allow_values_in([self.source.text.as_str()]);
        Ok(())
    }

    /// Takes the files from the `inputs` that a run of this scenario has recorded.
    pub(super) fn take_files_from(&mut self, inputs: &[Entry]) {
        self.files.clear();
        for entry in inputs {
            let Input::Put { path, content } = &entry.input else { continue };
            let text = |content| String::from_utf8_lossy(content).into_owned();
            let Some(members) = unpack(content) else {
                self.files.insert(path.clone(), text(content));
                continue;
            };
            for member in members {
                let path = member.path_in(path);
                self.withheld.extend(member.withheld.map(|withheld| (path.clone(), withheld)));
                self.files.extend(member.content.map(|content| (path, text(content))));
            }
        }
    }

    /// Copies the files to every host of a new session.
    pub(super) fn put_files(&self, session: &mut Session) {
        for path in self.files.keys().chain(self.withheld.keys()).collect::<BTreeSet<_>>() {
            let content = self.files.get(path).map(String::as_bytes);
            match (self.withheld.get(path), content) {
                (Some(_), Some(text)) => session.put_withheld(path, content, Withheld::confidential(text)),
                (Some(withheld), None) => session.put_withheld(path, None, *withheld),
                (None, _) => session.put_file(path, content.unwrap_or_default()),
            }
        }
    }
}
