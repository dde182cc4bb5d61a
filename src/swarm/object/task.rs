//! Tasks (control-plane.md §2).

use super::{Attachment, Generic, Id, Meta, NodeKey, PortConfig, ServiceKey, TaskError, TaskKey, TaskSpec};
use crate::engine::Time;
use crate::swarm::api::{Driver, ErrorCause};
use std::sync::Arc;

/// A task: one run of a container in one slot on one node. Tasks are replaced, never moved or restarted.
#[derive(Clone, Debug)]
pub struct Task {
    /// Key in the store's table.
    pub key: TaskKey,
    /// The task ID.
    pub id: Id,
    /// Version and timestamps.
    pub meta: Meta,
    /// The service's key.
    pub service: ServiceKey,
    /// The service's ID. The service may have been removed.
    pub service_id: Id,
    /// The service's name.
    pub service_name: Arc<str>,
    /// The slot number. Starts at 1 for replicated services and at 0 for replicated jobs; always 0 in global modes.
    pub slot: u32,
    /// The assigned node. Set once: by the scheduler, or at creation in global modes.
    pub node: Option<NodeKey>,
    /// The assigned node's ID.
    pub node_id: Option<Id>,
    /// The job iteration that created the task. Set only for jobs.
    pub job_iteration: Option<u64>,
    /// A copy of the service's template at creation.
    pub spec: Arc<TaskSpec>,
    /// The service's spec version when the task was created.
    pub spec_version: u64,
    /// The service's ports when the task was allocated.
    pub ports: Arc<[PortConfig]>,
    /// The service's VIPs when the task was allocated.
    pub vips: Arc<[Attachment]>,
    /// The task's network attachments, ingress first. Empty until allocated.
    pub networks: Arc<[Attachment]>,
    /// The generic resources assigned to the task.
    pub assigned_generic: Arc<[Generic]>,
    /// The log driver from the spec, or else the cluster default at creation. `None` uses the engine's default.
    pub log_driver: Option<Arc<Driver>>,
    /// The observed status.
    pub status: TaskStatus,
    /// The desired state.
    pub desired: TaskState,
}

/// The observed status of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskStatus {
    /// The observed state.
    pub state: TaskState,
    /// When the status was produced, on the agent's or manager's clock.
    pub timestamp: Time,
    /// When the leader stored it.
    pub applied_at: Time,
    /// A human-readable description of the current step.
    pub message: &'static str,
    /// The error, if any.
    pub err: Option<TaskError>,
    /// The container, once there is one.
    pub container: Option<ContainerId>,
    /// The container's exit code, once it has exited.
    pub exit_code: i32,
    /// The host ports that the node assigned to ports without a published number.
    pub chosen_ports: Option<Arc<[u16]>>,
}

/// A container ID. Its 64 hex digits are derived from this value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ContainerId(pub u128);

impl ContainerId {
    /// The ID as 64 hex digits.
    pub fn text(self) -> String {
        const HEX: &[u8; 16] = b"0123456789abcdef";
        // The second half is a hash of the first, so that only 128 bits need storing.
        let halves = [self.0, self.0.wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835) ^ (self.0 >> 64)];
        let mut digits = vec![0; 64];
        for (part, half) in digits.as_chunks_mut::<32>().0.iter_mut().zip(halves) {
            for (pair, byte) in part.as_chunks_mut::<2>().0.iter_mut().zip(half.to_be_bytes()) {
                *pair = [HEX[usize::from(byte >> 4)], HEX[usize::from(byte & 15)]];
            }
        }
        String::from_utf8(digits).expect("ASCII digits")
    }
}

/// Task states in lifecycle order. Used for both observed and desired state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u16)]
pub enum TaskState {
    /// The task was created.
    New = 0,
    /// The task is allocated and waiting to be scheduled.
    Pending = 64,
    /// The task is assigned to a node.
    Assigned = 192,
    /// The node's agent has accepted the task.
    Accepted = 256,
    /// The agent is pulling the image and creating the container.
    Preparing = 320,
    /// The container is created and ready to start.
    Ready = 384,
    /// The container is starting.
    Starting = 448,
    /// The container is running.
    Running = 512,
    /// The container exited with code 0.
    Complete = 576,
    /// The task stopped on request.
    Shutdown = 640,
    /// The container failed or exited with a non-zero code.
    Failed = 704,
    /// The task could not be prepared, or the constraint enforcer rejected it.
    Rejected = 768,
    /// Desired state only: stop the task, then delete it.
    Remove = 800,
    /// The task's node was down for too long, or was removed.
    Orphaned = 832,
}

impl TaskState {
    /// The name used in the Engine API.
    pub fn as_str(self) -> &'static str {
        match self {
            TaskState::New => "new",
            TaskState::Pending => "pending",
            TaskState::Assigned => "assigned",
            TaskState::Accepted => "accepted",
            TaskState::Preparing => "preparing",
            TaskState::Ready => "ready",
            TaskState::Starting => "starting",
            TaskState::Running => "running",
            TaskState::Complete => "complete",
            TaskState::Shutdown => "shutdown",
            TaskState::Failed => "failed",
            TaskState::Rejected => "rejected",
            TaskState::Remove => "remove",
            TaskState::Orphaned => "orphaned",
        }
    }

    /// Looks up a state by name, ignoring case.
    pub fn named(name: &str) -> Option<Self> {
        use TaskState::*;
        let all = [
            New, Pending, Assigned, Accepted, Preparing, Ready, Starting, Running, Complete, Shutdown, Failed,
            Rejected, Remove, Orphaned,
        ];
        all.into_iter().find(|state| state.as_str().eq_ignore_ascii_case(name))
    }

    /// Whether the state is past RUNNING.
    pub fn is_terminal(self) -> bool {
        self > TaskState::Running
    }
}

impl Task {
    /// The cause of the error in its status, if it has one.
    pub(crate) fn error_cause(&self) -> Option<&ErrorCause> {
        self.status.err.as_ref().map(TaskError::cause)
    }

    /// The task's display name, such as `web.3`. For slot 0 the node ID replaces the number. That includes the
    /// first slot of a replicated job.
    pub fn name(&self) -> String {
        match self.node_id {
            Some(node) if self.slot == 0 => format!("{}.{node}", self.service_name),
            _ => format!("{}.{}", self.service_name, self.slot),
        }
    }

    /// The timestamp that orders a slot's tasks by age: `applied_at` if set, else the status time
    /// (control-plane.md §2.5).
    pub fn age_stamp(&self) -> Time {
        if self.status.applied_at > Time::from_nanos(i64::MIN) { self.status.applied_at } else { self.status.timestamp }
    }

    /// Returns a copy with a new observed state and message, and no error.
    pub fn with_state(&self, state: TaskState, message: &'static str, now: Time) -> Task {
        let mut task = self.clone();
        task.status.state = state;
        task.status.message = message;
        task.status.err = None;
        task.status.timestamp = now;
        task
    }

    /// Returns a copy with a new desired state.
    pub fn with_desired(&self, desired: TaskState) -> Task {
        Task { desired, ..self.clone() }
    }
}
