//! `why`: the cause of a problem, its evidence and the next command to try.
//! See docs/internals/architecture.md §9.
//!
//! Each folder has one job, and uses only those above it in this list:
//!
//! - `base`: the question, findings and their context, and the explanation as data.
//! - `chain`: the chain of events in the trace, for `why --events`.
//! - `rules`: the causes in the present state, each with a command to propose.
//! - `assessment`: the two verdicts, and the findings of all rules in the order of their harm.
//! - `trials`: the search for a command that works on a copy of the lab.
//! - `answer`: the choice of what the user reads, and its rendering.

mod answer;
pub(crate) mod assessment;
mod base;
mod chain;
mod rules;
mod trials;

pub(crate) use answer::diagnosis;
pub(crate) use base::context::Command;
pub use base::explanation::{Error, Explanation, Fact};
pub(crate) use base::question::{Abort, Question, Sandbox};
pub use base::scheduling::{RejectedNode, SchedulingDetails, TaskSelector, UnblockingEvent};
pub(crate) use base::{explanation, focus};
pub(crate) use chain::path::explain_request;
pub(crate) use chain::verify;
pub use chain::{event, service_named, task_named};
