//! Replaces the confidential values of a shrunk scenario, as far as its failure stays the same.

use super::Search;
use crate::confidential::ConfidentialValues;
use crate::scenario::files::ScenarioFile;
use crate::session::Session;
use std::collections::BTreeMap;

/// A shrunk scenario that can be handed on.
pub(super) struct Shareable {
    pub text: String,
    /// By their paths on the hosts. One in which the failure depends on a confidential value has no text.
    pub files: BTreeMap<String, ScenarioFile>,
}

impl Search<'_> {
    /// `session` is the end of the original run. Fails if the steps need a confidential value that the original file does not
    /// spell out.
    pub(super) fn without_confidential_values(
        &mut self,
        confidential: &ConfidentialValues,
        session: &Session,
    ) -> Result<Shareable, String> {
        let plan = self.original.plan;
        let real_text = self.original.render(&self.best);
        let mut text = confidential.with_placeholders(&real_text).into_owned();
        let mut files = plan.files.clone();
        let usage = session.usage();
        let mut configs = ConfidentialValues::default();
        for content in files.values_mut().filter_map(|file| file.text.as_mut()) {
            let data = content.as_bytes();
            *content = if usage.is_config(data) && !session.has_read(data) {
                configs.unread_config(content)
            } else {
                confidential.with_placeholders(content).into_owned()
            };
        }
        let mut fails_alike = |text: &str, files: &BTreeMap<String, ScenarioFile>| {
            self.oracle.fails_alike(&self.best, &self.symptom, text, files, confidential)
        };
        if (text == real_text && files == plan.files) || fails_alike(&text, &files) {
            return Ok(Shareable { text, files });
        }
        let replaced_files = std::mem::replace(&mut files, plan.files.clone());
        if text != real_text && !fails_alike(&text, &files) {
            if confidential.has_more_than(&real_text, &plan.source.text) {
                return Err("the failure depends on a confidential value of --set; put that value in a file".into());
            }
            text = real_text;
        }
        let mut left_out = Vec::new();
        for (path, file) in replaced_files.into_iter().filter(|(path, file)| *file != plan.files[path]) {
            files.insert(path.clone(), file);
            if !fails_alike(&text, &files) {
                files.insert(path.clone(), plan.files[&path].clone());
                left_out.push(path);
            }
        }
        for (_, file) in files.iter_mut().filter(|(path, _)| left_out.contains(path)) {
            file.text = None;
        }
        Ok(Shareable { text, files })
    }
}
