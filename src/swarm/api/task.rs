//! The Engine API's task types (moby `api/types/swarm/task.go`).

use super::{GenericResource, Labels, NetworkAttachment, ObjectVersion, PortConfig, TaskSpec, is_zero};
use serde::Serialize;

/// A task.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Task {
    /// Task ID (25 characters).
    #[serde(rename = "ID")]
    pub id: String,
    /// Object version.
    #[serde(rename = "Version")]
    pub version: ObjectVersion,
    /// Creation time (RFC 3339 with nanoseconds).
    #[serde(rename = "CreatedAt")]
    pub created_at: String,
    /// Time of the last update (RFC 3339 with nanoseconds).
    #[serde(rename = "UpdatedAt")]
    pub updated_at: String,
    /// Task labels; empty in practice.
    #[serde(rename = "Labels")]
    pub labels: Labels,
    /// A copy of the service's template at the task's creation.
    #[serde(rename = "Spec")]
    pub spec: TaskSpec,
    /// The service's id.
    #[serde(rename = "ServiceID", skip_serializing_if = "String::is_empty")]
    pub service_id: String,
    /// Slot number, starting at 1. Always 0 for a global service.
    #[serde(rename = "Slot", skip_serializing_if = "is_zero")]
    pub slot: u64,
    /// ID of the assigned node; empty until scheduled.
    #[serde(rename = "NodeID", skip_serializing_if = "String::is_empty")]
    pub node_id: String,
    /// The observed status.
    #[serde(rename = "Status")]
    pub status: TaskStatus,
    /// `ready`, `running`, `shutdown`, `remove`, `complete`.
    #[serde(rename = "DesiredState")]
    pub desired_state: String,
    /// Attached networks and the task's addresses on them.
    #[serde(rename = "NetworksAttachments", skip_serializing_if = "Vec::is_empty")]
    pub networks_attachments: Vec<NetworkAttachment>,
    /// The generic resources assigned from the node.
    #[serde(rename = "GenericResources", skip_serializing_if = "Vec::is_empty")]
    pub generic_resources: Vec<GenericResource>,
    /// The job iteration that the task belongs to.
    #[serde(rename = "JobIteration", skip_serializing_if = "Option::is_none")]
    pub job_iteration: Option<ObjectVersion>,
}

/// The observed status of a task.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct TaskStatus {
    /// Time of the status change (RFC 3339 with nanoseconds).
    #[serde(rename = "Timestamp")]
    pub timestamp: String,
    /// The timestamp in nanoseconds of virtual time, from which the client computes ages.
    #[serde(skip)]
    pub timestamp_nanos: i64,
    /// `new`, `pending`, `assigned`, ... `running`, `complete`, `shutdown`, `failed`, `rejected`, `orphaned`.
    #[serde(rename = "State")]
    pub state: String,
    /// Human-readable status.
    #[serde(rename = "Message", skip_serializing_if = "String::is_empty")]
    pub message: String,
    /// The error, if the task failed or cannot progress.
    #[serde(rename = "Err", skip_serializing_if = "String::is_empty")]
    pub err: String,
    /// Present once the container has been created.
    #[serde(rename = "ContainerStatus", skip_serializing_if = "Option::is_none")]
    pub container_status: Option<ContainerStatus>,
    /// Host-mode ports.
    #[serde(rename = "PortStatus")]
    pub port_status: PortStatus,
}

/// The container of a task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ContainerStatus {
    /// Container ID (64 hex digits).
    #[serde(rename = "ContainerID")]
    pub container_id: String,
    /// Process ID on the host, or 0 if not running.
    #[serde(rename = "PID")]
    pub pid: i64,
    /// Exit code, once the container has exited.
    #[serde(rename = "ExitCode")]
    pub exit_code: i64,
}

/// Host-mode ports of a running task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct PortStatus {
    /// The ports.
    #[serde(rename = "Ports", skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<PortConfig>,
}
