//! Parsed service specs, with SwarmKit's defaults applied (control-plane.md §1.3).

use super::constraint::Constraint;
use super::{FileKey, GenericRequest, NetworkKey, Platform, Plugin};
use crate::engine::Duration;
use crate::swarm::api;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Labels, sorted by key.
pub type Labels = BTreeMap<String, String>;

/// A service spec in both its original and parsed forms.
#[derive(Clone, Debug)]
pub struct ServiceSpec {
    /// The original request, used for `inspect` and to compare specs.
    pub api: Arc<api::ServiceSpec>,
    /// The name. Unique among services, ignoring case.
    pub name: Arc<str>,
    /// The task template.
    pub task: Arc<TaskSpec>,
    /// The service mode and replica count.
    pub mode: Mode,
    /// The update configuration.
    pub update: UpdateConfig,
    /// The rollback configuration.
    pub rollback: UpdateConfig,
}

/// A service's mode and task count. An update can change the count but not the mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum Mode {
    /// A fixed number of replicas.
    Replicated {
        /// The desired number of replicas.
        replicas: u32,
    } = 0,
    /// One task on each eligible node.
    Global = 1,
    /// Tasks that run to completion.
    ReplicatedJob {
        /// Maximum number of tasks running at once.
        max_concurrent: u32,
        /// Number of tasks that must complete.
        total: u32,
    } = 2,
    /// One task that runs to completion on each eligible node.
    GlobalJob = 3,
}

impl Mode {
    /// The name used in filters and messages.
    pub fn as_str(self) -> &'static str {
        match self {
            Mode::Replicated { .. } => "replicated",
            Mode::Global => "global",
            Mode::ReplicatedJob { .. } => "replicated-job",
            Mode::GlobalJob => "global-job",
        }
    }

    /// Whether tasks are identified by node rather than by slot number.
    pub fn is_by_node(self) -> bool {
        matches!(self, Mode::Global | Mode::GlobalJob)
    }

    /// Whether tasks run to completion.
    pub fn is_job(self) -> bool {
        matches!(self, Mode::ReplicatedJob { .. } | Mode::GlobalJob)
    }

    /// Whether both are the same mode, ignoring their counts.
    pub fn is_same_kind(self, other: Mode) -> bool {
        std::mem::discriminant(&self) == std::mem::discriminant(&other)
    }
}

/// A task spec in both its original and parsed forms.
#[derive(Clone, Debug)]
pub struct TaskSpec {
    /// The original request, which updates compare to decide whether a task is dirty.
    pub api: Arc<api::TaskSpec>,
    /// Image reference as in the spec, with its digest once pinned.
    pub image: Arc<str>,
    /// Placement constraints, all of which must match.
    pub constraints: Vec<Constraint>,
    /// Labels over whose values tasks are spread, outermost first (`node.labels.X`, `engine.labels.X`).
    pub preferences: Vec<Arc<str>>,
    /// Maximum number of replicas per node. 0 means unlimited.
    pub max_replicas: u32,
    /// CPU and memory reservations.
    pub reserved: Resources,
    /// Generic resource reservations.
    pub generic: Vec<GenericRequest>,
    /// The platforms that the image supports. Empty means all.
    pub platforms: Vec<Platform>,
    /// The engine plugins that the task requires.
    pub plugins: Vec<Plugin>,
    /// The restart policy.
    pub restart: RestartPolicy,
    /// Time between the stop signal and SIGKILL.
    pub stop_grace_period: Duration,
    /// The requested published ports.
    pub ports: Arc<[PortConfig]>,
    /// Whether the endpoint mode is DNS round-robin rather than VIP.
    pub dnsrr: bool,
    /// The networks, secrets and configs that the spec references.
    pub uses: Arc<TaskReferences>,
}

/// Keys of the objects that a task spec references, resolved when the spec is accepted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaskReferences {
    /// Networks, in the order of the spec.
    pub networks: Vec<NetworkKey>,
    /// Secrets, then configs.
    pub files: Vec<FileKey>,
}

/// Amounts of CPU and memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct Resources {
    /// 1 CPU = 1,000,000,000.
    pub nano_cpus: i64,
    /// Memory in bytes.
    pub memory_bytes: i64,
}

/// A published port.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PortConfig {
    /// The transport protocol.
    pub protocol: Protocol,
    /// The port inside the container.
    pub target: u16,
    /// The port on the nodes. 0 means that it is assigned automatically.
    pub published: u16,
    /// True for ingress mode (the routing mesh), false for host mode.
    pub ingress: bool,
}

impl PortConfig {
    /// The host-mode ports, with automatically assigned numbers filled in from `chosen`.
    pub fn on_node<'a>(ports: &'a [PortConfig], chosen: Option<&'a [u16]>) -> impl Iterator<Item = PortConfig> + 'a {
        let mut chosen = chosen.unwrap_or_default().iter();
        ports.iter().filter(|port| !port.ingress).map(move |port| {
            let published = if port.published == 0 { chosen.next().copied().unwrap_or(0) } else { port.published };
            PortConfig { published, ..port.clone() }
        })
    }
}

/// Transport protocol of a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[allow(missing_docs, reason = "the protocols' own names")]
pub enum Protocol {
    Tcp = 0,
    Udp = 1,
    Sctp = 2,
}

impl Protocol {
    /// The name used in the Engine API.
    pub fn as_str(self) -> &'static str {
        match self {
            Protocol::Tcp => "tcp",
            Protocol::Udp => "udp",
            Protocol::Sctp => "sctp",
        }
    }
}

/// Whether and when a terminated task is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestartPolicy {
    /// Which terminations cause a restart.
    pub condition: RestartCondition,
    /// Time between a termination and the start of the replacement.
    pub delay: Duration,
    /// Maximum number of restarts. 0 means unlimited.
    pub max_attempts: u64,
    /// The period over which attempts are counted. Zero means unbounded.
    pub window: Duration,
}

impl Default for RestartPolicy {
    fn default() -> Self {
        Self {
            condition: RestartCondition::Any,
            delay: Duration::from_secs(5),
            max_attempts: 0,
            window: Duration::ZERO,
        }
    }
}

/// Which terminations cause a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestartCondition {
    /// Never.
    None,
    /// After a failure.
    OnFailure,
    /// Always.
    Any,
}

/// The configuration of a rolling update or rollback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UpdateConfig {
    /// Number of slots updated at once. 0 means all.
    pub parallelism: u64,
    /// The delay after each slot.
    pub delay: Duration,
    /// The action when failures exceed the tolerated ratio.
    pub failure_action: FailureAction,
    /// The period after a new task starts during which its termination counts as an update failure.
    pub monitor: Duration,
    /// The maximum failure ratio, stored as the bits of the request's `float32`. See [`Self::tolerates`].
    pub max_failure_ratio_bits: u32,
    /// Whether the old task stops before or after the new one starts.
    pub order: UpdateOrder,
}

impl Default for UpdateConfig {
    fn default() -> Self {
        Self {
            parallelism: 1,
            delay: Duration::ZERO,
            failure_action: FailureAction::Pause,
            monitor: Duration::from_secs(5),
            max_failure_ratio_bits: 0,
            order: UpdateOrder::StopFirst,
        }
    }
}

impl UpdateConfig {
    /// Whether `failures` out of `slots` is within the failure ratio. Compares `f32` values, as SwarmKit does.
    pub fn tolerates(&self, failures: u32, slots: u32) -> bool {
        // IEEE division and comparison are the same on every machine; counts stay far below 2^24.
        failures as f32 / slots.max(1) as f32 <= f32::from_bits(self.max_failure_ratio_bits)
    }
}

/// The action when an update fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureAction {
    /// Pause the update.
    Pause,
    /// Continue the update.
    Continue,
    /// Roll back to the previous spec.
    Rollback,
}

/// The order in which an update stops the old task and starts the new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpdateOrder {
    /// The old task stops before the new one starts.
    StopFirst,
    /// The old task stops once the new one is running.
    StartFirst,
}
