//! Assumptions: the places where a run relies on a guess or on something that is not modelled.
//!
//! They are not events, so they change neither the fingerprint nor the output of any command.

use super::{Env, World};
use crate::i18n::{Text, t};
use std::sync::Arc;

/// Maximum number of distinct assumptions that are kept.
const LIMIT: usize = 200;

impl Env {
    /// Records an assumption, unless an equal message is already recorded.
    pub(crate) fn assume(&mut self, message: Text) {
        // The client cannot know whether any image has CPU keys.
        if matches!(message, Text::Message("load_limit_without_keys", _)) && self.catalogue.has_cpu_profiles() {
            return;
        }
        let count = self.assumptions.len();
        if count <= LIMIT && !self.assumptions.contains(&message) {
            let message = if count == LIMIT { t!(assume_limit, limit = LIMIT) } else { message };
            Arc::make_mut(&mut self.assumptions).push(message);
        }
    }

    /// Records that requests have exceeded a limit of the simulator, so that their results no longer describe the application.
    pub(super) fn exceed_limit(&mut self, message: Text) {
        self.asking.traffic.exceeded_limit.get_or_insert_with(|| message.clone());
        self.assume(message);
    }
}

impl World {
    /// What the run has assumed so far, in English and in order of first occurrence.
    pub fn assumptions(&self) -> Vec<String> {
        self.env.assumptions.iter().map(Text::to_string).collect()
    }
}
