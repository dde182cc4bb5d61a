//! Replaces the confidential values of a shrunk scenario, as far as its failure stays the same.

use super::Search;
use std::collections::BTreeMap;

/// A shrunk scenario that can be handed on.
pub(super) struct Shareable {
    pub text: String,
    /// By their paths on the hosts. It lacks those in which the failure depends on a confidential value.
    pub files: BTreeMap<String, String>,
}

impl Search<'_> {
    /// Fails if the steps need a confidential value that the original file does not spell out.
    pub(super) fn without_confidential_values(&mut self) -> Result<Shareable, String> {
        let plan = self.original.plan;
        let replaced = |text: &str| plan.confidential.with_placeholders(text).into_owned();
        let real_text = self.original.render(&self.best);
        let mut text = replaced(&real_text);
        let mut files: BTreeMap<_, _> = plan.files.iter().map(|(path, it)| (path.clone(), replaced(it))).collect();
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
        for (path, content) in replaced_files.into_iter().filter(|(path, content)| *content != plan.files[path]) {
            files.insert(path.clone(), content);
            if !self.fails_alike(&text, &files) {
                files.insert(path.clone(), plan.files[&path].clone());
                left_out.push(path);
            }
        }
        files.retain(|path, _| !left_out.contains(path));
        Ok(Shareable { text, files })
    }

    fn fails_alike(&mut self, text: &str, files: &BTreeMap<String, String>) -> bool {
        self.oracle.fails_alike(&self.best, &self.symptom, text, files)
    }
}
