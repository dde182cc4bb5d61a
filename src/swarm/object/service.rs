//! Services (control-plane.md §1.2-§1.4).

use super::{Attachment, Id, Meta, PortConfig, ServiceKey, ServiceSpec, TaskKey};
use crate::engine::Time;
use std::sync::Arc;

/// A service.
#[derive(Clone, Debug)]
pub struct Service {
    /// Key in the store's table.
    pub key: ServiceKey,
    /// The service ID.
    pub id: Id,
    /// Version and timestamps.
    pub meta: Meta,
    /// The current spec.
    pub spec: Arc<ServiceSpec>,
    /// 0 at creation, then the object version that the last update request specified.
    pub spec_version: u64,
    /// The spec that a rollback restores.
    pub previous_spec: Option<Arc<ServiceSpec>>,
    /// The version of `previous_spec`.
    pub previous_spec_version: u64,
    /// The allocated ports and VIPs.
    pub endpoint: Endpoint,
    /// The status of the current or last update.
    pub update_status: Option<UpdateStatus>,
    /// The current iteration. Set only for jobs.
    pub job_status: Option<JobStatus>,
}

/// A job's current iteration. Each update runs the job again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JobStatus {
    /// Starts at 0 and increases with each update.
    pub iteration: u64,
    /// When the job was created or last updated.
    pub last_execution: Time,
}

/// The ports and VIPs allocated to a service.
#[derive(Clone, Debug, Default)]
pub struct Endpoint {
    /// The spec's ports with their published numbers, or `None` before allocation.
    pub ports: Option<Arc<[PortConfig]>>,
    /// The virtual IPs (VIPs), one per network.
    pub vips: Arc<[Attachment]>,
    /// The service released its VIPs when it switched to DNS round-robin.
    pub freed: bool,
}

/// The status of a rolling update.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UpdateStatus {
    /// The update's state.
    pub state: UpdateState,
    /// When the update started.
    pub started_at: Time,
    /// When the update completed.
    pub completed_at: Option<Time>,
    /// A human-readable description.
    pub message: Arc<str>,
    /// The failure counts of a paused or rolled-back update, for `why`. SwarmKit does not expose them.
    pub failures: Option<UpdateFailures>,
}

/// The failure counts that stopped an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UpdateFailures {
    /// The task whose failure exceeded the ratio.
    pub task: Id,
    /// The task whose failure let the updater stop the last old tasks, because a worker saw it before the main loop did.
    pub race: Option<TaskKey>,
    /// Number of failed tasks.
    pub failed: u32,
    /// Number of slots to update.
    pub slots: u32,
    /// Number of failures that the failure ratio allows.
    pub tolerated: u32,
}

/// State of an update (control-plane.md §6.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[allow(missing_docs, reason = "SwarmKit's own names")]
pub enum UpdateState {
    Updating = 0,
    Paused = 1,
    Completed = 2,
    RollbackStarted = 3,
    RollbackPaused = 4,
    RollbackCompleted = 5,
}

impl UpdateState {
    /// The name used in the Engine API.
    pub fn as_str(self) -> &'static str {
        match self {
            UpdateState::Updating => "updating",
            UpdateState::Paused => "paused",
            UpdateState::Completed => "completed",
            UpdateState::RollbackStarted => "rollback_started",
            UpdateState::RollbackPaused => "rollback_paused",
            UpdateState::RollbackCompleted => "rollback_completed",
        }
    }
}

impl Service {
    /// The service's name.
    pub fn name(&self) -> &Arc<str> {
        &self.spec.name
    }

    /// Whether the service publishes an ingress port, which attaches it and its tasks to the ingress network.
    pub fn needs_ingress(&self) -> bool {
        self.spec.task.ports.iter().any(|port| port.ingress)
    }

    /// Whether the endpoint mode is DNS round-robin: the name resolves to task addresses instead of a VIP.
    pub fn is_dnsrr(&self) -> bool {
        self.spec.task.dnsrr
    }
}
