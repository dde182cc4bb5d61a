//! The keys of `lesson.toml` that do not affect a grade. The released [`Step`](super::Step) has no fields for them.

use super::Line;
use crate::scenario::presentation::Tab;
use std::collections::BTreeMap;

/// The options of one step, including those that it inherits from the lesson.
#[derive(Clone, Debug, Default)]
pub(super) struct StepOptions {
    pub view: Option<Tab>,
    /// The texts that must be on the screen when the step is done.
    pub evidence: Vec<Line>,
    /// The services whose tasks are meant to fail.
    pub failures: Vec<String>,
}

/// By step id.
pub(super) type Options = BTreeMap<String, StepOptions>;
