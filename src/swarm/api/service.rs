//! The Engine API's service types (moby `api/types/swarm/service.go`, `task.go`, `container.go`).
//!
//! As in the real API, unset fields are `None`; SwarmKit's defaults are applied where they are used.

use super::{
    ContainerSpec, Driver, GenericResource, Labels, NetworkAttachmentConfig, ObjectVersion, Platform, is_zero,
};
use serde::Serialize;
use std::sync::Arc;

/// A service.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Service {
    /// Service ID (25 characters).
    #[serde(rename = "ID")]
    pub id: String,
    /// Object version, which an update must match.
    #[serde(rename = "Version")]
    pub version: ObjectVersion,
    /// Creation time (RFC 3339 with nanoseconds).
    #[serde(rename = "CreatedAt")]
    pub created_at: String,
    /// Time of the last update (RFC 3339 with nanoseconds).
    #[serde(rename = "UpdatedAt")]
    pub updated_at: String,
    /// The desired state.
    #[serde(rename = "Spec")]
    pub spec: ServiceSpec,
    /// The spec that a rollback restores.
    #[serde(rename = "PreviousSpec", skip_serializing_if = "Option::is_none")]
    pub previous_spec: Option<ServiceSpec>,
    /// The allocated ports and virtual IPs.
    #[serde(rename = "Endpoint")]
    pub endpoint: Endpoint,
    /// Status of the current or most recent update.
    #[serde(rename = "UpdateStatus", skip_serializing_if = "Option::is_none")]
    pub update_status: Option<UpdateStatus>,
    /// Task counts; present only if the list request asked for them.
    #[serde(rename = "ServiceStatus", skip_serializing_if = "Option::is_none")]
    pub service_status: Option<ServiceStatus>,
    /// Present only for jobs.
    #[serde(rename = "JobStatus", skip_serializing_if = "Option::is_none")]
    pub job_status: Option<JobStatus>,
}

/// The execution status of a job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct JobStatus {
    /// The current iteration. Starts at 0 and increases with each update.
    pub job_iteration: ObjectVersion,
    /// Start of the last execution (RFC 3339 with nanoseconds).
    pub last_execution: String,
}

/// The task counts that `service ls` shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ServiceStatus {
    /// Tasks in the running state, regardless of their desired state.
    pub running_tasks: u64,
    /// Tasks that should run.
    pub desired_tasks: u64,
    /// Completed tasks of a job.
    pub completed_tasks: u64,
}

/// The desired state of a service.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ServiceSpec {
    /// Service name. If empty on creation, the engine generates one.
    pub name: String,
    /// Service labels.
    pub labels: Labels,
    /// The template for the service's tasks, which the stored service and its tasks share.
    pub task_template: Arc<TaskSpec>,
    /// The scheduling mode.
    pub mode: ServiceMode,
    /// Rolling update settings; `None` means the defaults.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub update_config: Option<UpdateConfig>,
    /// Rollback settings; `None` means the defaults.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rollback_config: Option<UpdateConfig>,
    /// Endpoint settings; `None` means VIP mode with no published ports.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub endpoint_spec: Option<EndpointSpec>,
}

impl ServiceSpec {
    /// The template for a change, which copies it if it is shared.
    pub fn task_template_mut(&mut self) -> &mut TaskSpec {
        Arc::make_mut(&mut self.task_template)
    }
}

/// A service's scheduling mode.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ServiceMode {
    /// A fixed number of replicas.
    Replicated {
        /// Number of replicas (default: 1).
        #[serde(rename = "Replicas", skip_serializing_if = "Option::is_none")]
        replicas: Option<u64>,
    },
    /// One task on each node.
    Global {},
    /// A number of tasks that run to completion.
    ReplicatedJob {
        /// Maximum number of concurrent tasks.
        #[serde(rename = "MaxConcurrent", skip_serializing_if = "Option::is_none")]
        max_concurrent: Option<u64>,
        /// Number of tasks that must complete.
        #[serde(rename = "TotalCompletions", skip_serializing_if = "Option::is_none")]
        total_completions: Option<u64>,
    },
    /// One task on each node that runs to completion.
    GlobalJob {},
}

impl Default for ServiceMode {
    fn default() -> Self {
        ServiceMode::Replicated { replicas: None }
    }
}

/// The specification of a task.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct TaskSpec {
    /// The container.
    pub container_spec: ContainerSpec,
    /// Limits and reservations.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resources: Option<ResourceRequirements>,
    /// Restart policy; `None` means the defaults.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restart_policy: Option<RestartPolicy>,
    /// Placement constraints and preferences.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub placement: Option<Placement>,
    /// Networks to attach to.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub networks: Vec<NetworkAttachmentConfig>,
    /// Logging driver; `None` means the engine's default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log_driver: Option<Driver>,
    /// Counter incremented by `--force` to trigger an update.
    pub force_update: u64,
    /// Task runtime: `container`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub runtime: String,
}

/// Limits and reservations.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ResourceRequirements {
    /// Upper limits on the task's usage.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limits: Option<Resources>,
    /// Resources that the scheduler reserves on the node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reservations: Option<Resources>,
    /// Limit on memory plus swap in bytes; -1 means unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub swap_bytes: Option<i64>,
    /// Memory swappiness from 0 to 100; -1 means the host's setting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub memory_swappiness: Option<i64>,
}

/// An amount of resources.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Resources {
    /// CPUs, in units of 10⁻⁹.
    #[serde(rename = "NanoCPUs", skip_serializing_if = "is_zero")]
    pub nano_cpus: i64,
    /// Memory in bytes.
    #[serde(rename = "MemoryBytes", skip_serializing_if = "is_zero")]
    pub memory_bytes: i64,
    /// Number of processes (limits only).
    #[serde(rename = "Pids", skip_serializing_if = "is_zero")]
    pub pids: i64,
    /// Generic resources (reservations only).
    #[serde(rename = "GenericResources", skip_serializing_if = "Vec::is_empty")]
    pub generic_resources: Vec<GenericResource>,
}

/// Controls whether and when a terminated task is replaced.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct RestartPolicy {
    /// `none`, `on-failure` or `any`; empty means any.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub condition: String,
    /// Delay before a restart, in nanoseconds (default: 5 s).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delay: Option<i64>,
    /// Maximum restart attempts; 0 or `None` means unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_attempts: Option<u64>,
    /// Window in which attempts are counted, in nanoseconds; `None` means unbounded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub window: Option<i64>,
}

/// Where tasks may run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Placement {
    /// Constraints that a node must all satisfy.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub constraints: Vec<String>,
    /// Spread preferences, in order of precedence.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub preferences: Vec<PlacementPreference>,
    /// Maximum replicas per node; 0 means unlimited.
    #[serde(skip_serializing_if = "is_zero")]
    pub max_replicas: u64,
    /// Platforms that the image supports; empty if unknown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub platforms: Vec<Platform>,
}

/// `spread=LABEL`
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct PlacementPreference {
    /// Spread evenly over the values of a label.
    pub spread: SpreadOver,
}

/// The label of a spread preference.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct SpreadOver {
    /// `node.labels.X` or `engine.labels.X`
    pub spread_descriptor: String,
}

/// Settings for a rolling update or rollback.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct UpdateConfig {
    /// Number of slots updated at a time; 0 means all.
    pub parallelism: u64,
    /// Nanoseconds between one batch and the next.
    #[serde(skip_serializing_if = "is_zero")]
    pub delay: i64,
    /// `pause`, `continue` or `rollback`; empty means pause.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub failure_action: String,
    /// Time during which a new task's failure counts against the update, in nanoseconds.
    #[serde(skip_serializing_if = "is_zero")]
    pub monitor: i64,
    /// Fraction of tasks that may fail before the failure action is taken.
    pub max_failure_ratio: f32,
    /// `stop-first` or `start-first`.
    pub order: String,
}

impl std::hash::Hash for UpdateConfig {
    fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
        self.parallelism.hash(state);
        self.delay.hash(state);
        self.failure_action.hash(state);
        self.monitor.hash(state);
        self.max_failure_ratio.to_bits().hash(state);
        self.order.hash(state);
    }
}

/// The requested endpoint mode and published ports of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct EndpointSpec {
    /// `vip` or `dnsrr`; empty means vip.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub mode: String,
    /// Published ports.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<PortConfig>,
}

/// A published port.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct PortConfig {
    /// A name, unused by the command line.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// `tcp`, `udp` or `sctp`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub protocol: String,
    /// The container port.
    #[serde(skip_serializing_if = "is_zero")]
    pub target_port: u32,
    /// The port on the nodes; 0 lets the allocator choose.
    #[serde(skip_serializing_if = "is_zero")]
    pub published_port: u32,
    /// `ingress` or `host`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub publish_mode: String,
}

/// The allocated endpoint of a service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Endpoint {
    /// The spec that it was allocated for.
    #[serde(rename = "Spec")]
    pub spec: EndpointSpec,
    /// Published ports, with dynamic ones assigned.
    #[serde(rename = "Ports", skip_serializing_if = "Vec::is_empty")]
    pub ports: Vec<PortConfig>,
    /// One virtual IP per network.
    #[serde(rename = "VirtualIPs", skip_serializing_if = "Vec::is_empty")]
    pub virtual_ips: Vec<VirtualIp>,
}

/// A service's virtual IP (VIP) on one network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct VirtualIp {
    /// Network ID.
    #[serde(rename = "NetworkID")]
    pub network_id: String,
    /// The address with prefix length. Empty on a node-local network.
    #[serde(rename = "Addr", skip_serializing_if = "String::is_empty")]
    pub addr: String,
}

/// The status of a rolling update.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct UpdateStatus {
    /// `updating`, `paused`, `completed`, `rollback_started`, `rollback_paused`, `rollback_completed`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub state: String,
    /// Start time (RFC 3339 with nanoseconds).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub started_at: Option<String>,
    /// Completion time (RFC 3339 with nanoseconds).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub completed_at: Option<String>,
    /// Human-readable status.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub message: String,
}
