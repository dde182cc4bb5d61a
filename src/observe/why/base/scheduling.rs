//! What a replay of the scheduler adds to the trace: the nodes that it rejected, and the event that unblocked a task.

use crate::engine::{EventId, Time};
use crate::swarm::object::TaskKey;
use crate::swarm::scheduler::Filter;
use std::sync::Arc;

/// The event that unblocked a pending task, found by replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnblockingEvent {
    /// The task.
    pub task: TaskKey,
    /// The event after which its node passed all filters.
    pub event: EventId,
}

/// A node that the scheduler rejected for a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RejectedNode {
    /// Its name.
    pub node: Arc<str>,
    /// The filter that rejected it.
    pub filter: Filter,
    /// It is drained or paused.
    pub unavailable: bool,
    /// It is not ready.
    pub unheard: bool,
    /// The key of the failing constraint, such as `node.labels.zone` or `node.role`.
    pub constraint: Option<String>,
    /// The services whose tasks hold the resources or ports that the task needs.
    pub held_by: Vec<Arc<str>>,
    /// The task's reservation exceeds the node's total capacity.
    pub too_small: bool,
}

/// Scheduling details that are not in the trace.
#[derive(Clone, Debug, Default)]
pub struct SchedulingDetails {
    /// The event that unblocked a pending task.
    pub unlocked: Option<UnblockingEvent>,
    /// The rejected nodes.
    pub stopped: Vec<RejectedNode>,
    /// The time of the decision, or `None` if the task is still pending.
    pub decided: Option<Time>,
}

/// The series of tasks that a name refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TaskSelector {
    /// A service and slot.
    Slot(String, u32),
    /// A global service and node.
    OnNode(String, String),
}
