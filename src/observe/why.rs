//! `why`. `diagnosis` gives its answer, from rules about the present state. The other modules give that of `why --events`:
//! the state of a task, service, node or the leader as a chain of causes that ends at a command or a fault.
//!
//! `subject` resolves the name and finds the newest trace record about it. `cause` maps each kind of record to the kind that
//! can produce it, so a chain never includes an event that merely happened at the same time. `blame` and `settings` add
//! contributing causes: an image, a registry, or an earlier change of the service. The result is an [`Explanation`], which
//! `verify` checks by replay and `layout` renders in the reader's language as the last step.

mod answer;
pub(crate) mod assessment;
mod base;
mod chain;
mod rules;
mod trials;

pub(crate) use answer::diagnosis;
pub(crate) use answer::layout::rendered;
pub(crate) use base::context::Command;
pub use base::explanation::{Error, Explanation, Fact};
pub(crate) use base::question::{Abort, Question, Sandbox};
pub use base::scheduling::{RejectedNode, SchedulingDetails, TaskSelector, UnblockingEvent};
pub(crate) use base::{explanation, focus};
pub(crate) use chain::path::explain_request;
pub(crate) use chain::verify;
pub use chain::{event, request, service_named, task_named};

#[doc(hidden)]
pub use self::{
    RejectedNode as Stopped, SchedulingDetails as Found, TaskSelector as Named, UnblockingEvent as Unlocked,
};
use crate::i18n::Locale;
use crate::swarm::world::World;

/// Explains the state of a task (`web.3`, or its id), a service, a node or `leader` in English.
///
/// # Errors
///
/// The name is unknown, or the trace has no record of it.
pub fn explain(world: &World, subject: &str, details: &SchedulingDetails) -> Result<String, String> {
    rendered(Explanation::of(world, subject, details), Locale::ENGLISH)
}
