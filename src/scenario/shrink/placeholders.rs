//! Replaces the confidential values of a shrunk scenario, as far as its failure stays the same.

use super::Search;
use crate::scenario::files::ScenarioFile;
use std::collections::BTreeMap;

/// A shrunk scenario that can be handed on.
pub(super) struct Shareable {
    pub text: String,
    /// By their paths on the hosts. One in which the failure depends on a confidential value has no text.
    pub files: BTreeMap<String, ScenarioFile>,
}

impl Search<'_> {
    /// Fails if the steps need a confidential value that the original file does not spell out.
    pub(super) fn without_confidential_values(&mut self) -> Result<Shareable, String> {
        let plan = self.original.plan;
        let replaced = |text: &str| plan.confidential.with_placeholders(text).into_owned();
        let real_text = self.original.render(&self.best);
        let mut text = replaced(&real_text);
        let mut files = plan.files.clone();
        for file in files.values_mut() {
            file.text = file.text.as_deref().map(replaced);
        }
        if (text == real_text && files == plan.files) || self.fails_alike(&text, &files) {
            return Ok(Shareable { text, files });
        }
        let replaced_files = std::mem::replace(&mut files, plan.files.clone());
        if text != real_text && !self.fails_alike(&text, &files) {
            if plan.confidential.has_more_than(&real_text, &plan.source.text) {
                return Err("the failure depends on a confidential value of --set; put that value in a file".into());
            }
            text = real_text;
        }
        let mut left_out = Vec::new();
        for (path, file) in replaced_files.into_iter().filter(|(path, file)| *file != plan.files[path]) {
            files.insert(path.clone(), file);
            if !self.fails_alike(&text, &files) {
                files.insert(path.clone(), plan.files[&path].clone());
                left_out.push(path);
            }
        }
        for (_, file) in files.iter_mut().filter(|(path, _)| left_out.contains(path)) {
            file.text = None;
        }
        Ok(Shareable { text, files })
    }

    fn fails_alike(&mut self, text: &str, files: &BTreeMap<String, ScenarioFile>) -> bool {
        self.oracle.fails_alike(&self.best, &self.symptom, text, files)
    }
}
