//! The values that no report of a scenario may show. Its files say what may be confidential, and only a run shows what is
//! used as a credential, and what as a tag or a host.

use super::Scenario;
use crate::confidential::ConfidentialValues;
use crate::session::{Session, Usage};
use std::collections::BTreeMap;
use std::sync::Arc;

impl Scenario {
    /// Adds the credentials that its variables and steps spell out.
    pub(super) fn add_credentials(&mut self, variables: &BTreeMap<String, String>) {
        let values = Arc::make_mut(&mut self.confidential);
        variables.iter().for_each(|(name, value)| values.add_assignment(name, value));
        self.steps.iter().for_each(|step| values.add_credentials(&step.run));
    }

    /// The values that the reports of a run must not show. `session` is its end.
    pub(crate) fn confidential_in(&self, session: &Session) -> ConfidentialValues {
        self.confidential_with(&session.usage())
    }

    pub(crate) fn confidential_with(&self, usage: &Usage) -> ConfidentialValues {
        let mut values = ConfidentialValues::clone(&self.confidential);
        usage.add_to(&mut values);
        values
    }

    /// What the commands use with one seed. A command that runs many seeds asks this first, so that what it masks depends
    /// neither on their order nor on its shard. Nothing is run if no value comes from outside the steps.
    #[cfg(feature = "native")]
    pub(crate) fn usage(&self, seed: u64) -> Usage {
        let has_input =
            !self.files.is_empty() || self.variables.iter().any(|value| !crate::confidential::is_common(value));
        if has_input { self.run(&super::run::RunOptions::of_sweep(seed)).session.usage() } else { Usage::default() }
    }

    /// Whether a distinctive text is part of its variables or its files, as opposed to something that a run has generated.
    #[cfg(feature = "native")]
    pub(crate) fn spells_out(&self, text: &str) -> bool {
        let files = self.files.values().map(|file| file.content());
        let mut texts = self.variables.iter().map(String::as_str).chain(files);
        !crate::confidential::is_common(text.trim()) && texts.any(|own| own.contains(text.trim()))
    }
}
