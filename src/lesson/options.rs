//! The keys of `lesson.toml` that a replay does not need. The released [`Step`](super::Step) has no fields for them.

use super::Line;
use crate::scenario::presentation::Tab;
use std::collections::BTreeMap;

/// How a step outside a challenge offers its commands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Guidance {
    /// It shows them, and its solution counts as assistance.
    #[default]
    Full,
    /// It shows them, because one of them is new. Its solution is free.
    New,
    /// It shows them only on request, which is free.
    Faded,
}

/// The options of one step, including those that it inherits from the lesson.
#[derive(Clone, Debug, Default)]
pub(super) struct StepOptions {
    pub view: Option<Tab>,
    pub guidance: Guidance,
    /// The texts that must be on the screen when the step is done.
    pub evidence: Vec<Line>,
    /// The services whose tasks are meant to fail.
    pub failures: Vec<String>,
    /// Other attempts that must complete the step.
    pub valid: Vec<Line>,
}

/// By step id.
pub(super) type Options = BTreeMap<String, StepOptions>;
