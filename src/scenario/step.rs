//! The timed commands of a scenario.

use super::presentation::Tab;
use crate::engine::Duration;
use crate::i18n::Text;
use std::sync::Arc;

/// Commands that run in their own terminal at a given time.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// An optional name, by which checks refer to the step.
    pub name: Option<String>,
    /// The earliest start time.
    pub at: Duration,
    /// Exclusive upper bound of a random start delay, drawn from the seed.
    pub jitter: Duration,
    /// The host on which the step starts.
    pub on: String,
    /// The source text of the commands.
    pub run: Arc<str>,
    /// The repetition schedule, if any.
    pub repeat: Option<Repeat>,
    /// It has no `at`, and starts when the previous step ends. [`Self::at`] is then a lower bound.
    pub follows: bool,
    /// What a presentation says when it stops after this step.
    pub(super) caption: Option<Text>,
    pub(super) view: Option<Tab>,
}

impl Step {
    /// An unnamed step that runs a generated line once.
    pub(crate) fn generated(at: Duration, host: &str, line: &str) -> Self {
        Self {
            name: None,
            at,
            jitter: Duration::ZERO,
            on: host.to_owned(),
            run: line.into(),
            repeat: None,
            follows: false,
            caption: None,
            view: None,
        }
    }
}

/// The schedule of a repeating step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Repeat {
    /// The interval between starts. If a run takes longer, the next one starts as soon as it ends.
    pub every: Duration,
    /// The latest time at which a run can start.
    pub until: Duration,
}
