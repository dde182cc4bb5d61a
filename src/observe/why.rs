//! `why`. `diagnosis` gives its answer, from rules about the present state. The other modules give that of `why --events`:
//! the state of a task, service, node or the leader as a chain of causes that ends at a command or a fault.
//!
//! `subject` resolves the name and finds the newest trace record about it. `cause` maps each kind of record to the kind that
//! can produce it, so a chain never includes an event that merely happened at the same time. `blame` and `settings` add
//! contributing causes: an image, a registry, or an earlier change of the service. The result is an [`Explanation`], which
//! `verify` checks by replay and `layout` renders in the reader's language as the last step.

mod addresses;
mod blame;
mod cause;
mod chain;
mod containers;
mod describe;
pub(crate) mod diagnosis;
mod election;
pub mod event;
pub(crate) mod explanation;
mod faults;
mod history;
mod host;
mod layout;
mod managers;
mod members;
mod missing;
mod nodes;
mod path;
mod pending;
mod port;
mod queue;
mod removed;
mod render;
mod replaced;
mod replicas;
pub mod request;
mod rollout;
mod scale_down;
mod scheduling;
mod settings;
mod slow;
mod subject;
mod unknown;
mod update;
pub(crate) mod verify;

pub use chain::{service_named, task_named};
pub use explanation::{Error, Explanation, Fact};
pub(crate) use layout::rendered;
pub(crate) use path::explain_request;
pub use scheduling::{RejectedNode, SchedulingDetails, TaskSelector, UnblockingEvent};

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
