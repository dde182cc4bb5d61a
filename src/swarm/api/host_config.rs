//! A container's `HostConfig` (moby `api/types/container`), with fields in moby's order. Non-Linux fields and the
//! masked path lists are omitted.

use super::{HostPort, Labels, Ulimit};
use serde::Serialize;
use std::collections::BTreeMap;

/// Host options that are stored and shown by `docker inspect`, but mostly not simulated.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HostOptions {
    /// Logging configuration. An empty driver name means the daemon's default.
    pub log: LogConfig,
    /// Volume driver.
    pub volume_driver: String,
    /// OCI annotations.
    pub annotations: Labels,
    /// Cgroup namespace mode.
    pub cgroupns: String,
    /// IPC namespace mode.
    pub ipc: String,
    /// PID namespace mode.
    pub pid: String,
    /// UTS namespace mode.
    pub uts: String,
    /// User namespace mode.
    pub userns: String,
    /// Security options.
    pub security: Vec<String>,
    /// Storage driver options.
    pub storage: Labels,
    /// Size of `/dev/shm` in bytes.
    pub shm_size: i64,
    /// OCI runtime.
    pub runtime: String,
    /// Isolation technology; unused on Linux.
    pub isolation: String,
    /// Relative CPU weight.
    pub cpu_shares: i64,
    /// Parent cgroup.
    pub cgroup_parent: String,
    /// Relative block I/O weight.
    pub blkio_weight: u64,
    /// CFS period in microseconds.
    pub cpu_period: i64,
    /// CPU time per CFS period, in microseconds.
    pub cpu_quota: i64,
    /// CPUs that it may use.
    pub cpuset_cpus: String,
    /// Memory nodes that it may use.
    pub cpuset_mems: String,
    /// Host devices to expose.
    pub devices: Vec<Device>,
    /// Memory soft limit in bytes.
    pub memory_reservation: i64,
    /// Limit on memory plus swap in bytes; -1 means unlimited.
    pub memory_swap: i64,
    /// Memory swappiness, from 0 to 100.
    pub memory_swappiness: Option<i64>,
    /// Whether the OOM killer is disabled.
    pub oom_kill_disable: Option<bool>,
    /// Maximum number of processes.
    pub pids_limit: Option<i64>,
}

impl Default for HostOptions {
    fn default() -> Self {
        Self {
            log: LogConfig::default(),
            volume_driver: String::new(),
            annotations: Labels::new(),
            cgroupns: "private".into(),
            ipc: "private".into(),
            pid: String::new(),
            uts: String::new(),
            userns: String::new(),
            security: Vec::new(),
            storage: Labels::new(),
            shm_size: 64 << 20,
            runtime: "runc".into(),
            isolation: String::new(),
            cpu_shares: 0,
            cgroup_parent: String::new(),
            blkio_weight: 0,
            cpu_period: 0,
            cpu_quota: 0,
            cpuset_cpus: String::new(),
            cpuset_mems: String::new(),
            devices: Vec::new(),
            memory_reservation: 0,
            memory_swap: 0,
            memory_swappiness: None,
            oom_kill_disable: None,
            pids_limit: None,
        }
    }
}

/// The `HostConfig` section of `docker inspect`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ContainerHostConfig {
    /// Logging configuration.
    pub log_config: LogConfig,
    /// The primary network.
    pub network_mode: String,
    /// Requested host port bindings.
    pub port_bindings: BTreeMap<String, Vec<HostPort>>,
    /// Restart policy.
    pub restart_policy: HostRestartPolicy,
    /// Whether the container is removed when it exits.
    pub auto_remove: bool,
    /// Volume driver.
    pub volume_driver: String,
    /// OCI annotations.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub annotations: Labels,
    /// Added capabilities, if any.
    pub cap_add: Option<Vec<String>>,
    /// Dropped capabilities, if any.
    pub cap_drop: Option<Vec<String>>,
    /// Cgroup namespace mode.
    pub cgroupns_mode: String,
    /// Custom name servers, if any.
    pub dns: Option<Vec<String>>,
    /// Resolver options, if any.
    pub dns_options: Option<Vec<String>>,
    /// DNS search domains, if any.
    pub dns_search: Option<Vec<String>>,
    /// Extra `/etc/hosts` entries as `NAME:ADDRESS`, if any.
    pub extra_hosts: Option<Vec<String>>,
    /// Supplementary groups, if any.
    pub group_add: Option<Vec<String>>,
    /// IPC namespace mode.
    pub ipc_mode: String,
    /// OOM killer score adjustment.
    pub oom_score_adj: i64,
    /// PID namespace mode.
    pub pid_mode: String,
    /// Whether the container is privileged.
    pub privileged: bool,
    /// Whether all exposed ports are published.
    pub publish_all_ports: bool,
    /// Whether the root file system is read-only.
    pub readonly_rootfs: bool,
    /// Security options, if any.
    pub security_opt: Option<Vec<String>>,
    /// Storage driver options.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub storage_opt: Labels,
    /// UTS namespace mode.
    #[serde(rename = "UTSMode")]
    pub uts_mode: String,
    /// User namespace mode.
    pub userns_mode: String,
    /// Size of `/dev/shm` in bytes.
    pub shm_size: i64,
    /// Kernel parameters.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub sysctls: Labels,
    /// OCI runtime.
    pub runtime: String,
    /// Isolation technology; unused on Linux.
    pub isolation: String,
    /// Relative CPU weight.
    pub cpu_shares: i64,
    /// Memory limit in bytes; 0 means unlimited.
    pub memory: i64,
    /// CPU limit in NanoCPUs; 0 means unlimited.
    pub nano_cpus: i64,
    /// Parent cgroup.
    pub cgroup_parent: String,
    /// Relative block I/O weight.
    pub blkio_weight: u64,
    /// CFS period in microseconds.
    pub cpu_period: i64,
    /// CPU time per CFS period, in microseconds.
    pub cpu_quota: i64,
    /// CPUs that it may use.
    pub cpuset_cpus: String,
    /// Memory nodes that it may use.
    pub cpuset_mems: String,
    /// Exposed host devices.
    pub devices: Vec<Device>,
    /// Memory soft limit in bytes.
    pub memory_reservation: i64,
    /// Limit on memory plus swap in bytes; -1 means unlimited.
    pub memory_swap: i64,
    /// Memory swappiness, from 0 to 100.
    pub memory_swappiness: Option<i64>,
    /// Whether the OOM killer is disabled.
    pub oom_kill_disable: Option<bool>,
    /// Maximum number of processes.
    pub pids_limit: Option<i64>,
    /// Process resource limits, or `None` for the daemon's defaults.
    pub ulimits: Option<Vec<Ulimit>>,
    /// Whether to run an init process.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub init: Option<bool>,
}

/// A container's logging configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct LogConfig {
    /// The logging driver.
    #[serde(rename = "Type")]
    pub driver: String,
    /// Driver options.
    pub config: Labels,
}

/// A host device exposed to a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Device {
    /// Device path on the host.
    pub path_on_host: String,
    /// Device path in the container.
    pub path_in_container: String,
    /// Access permissions, such as `rwm`.
    pub cgroup_permissions: String,
}

/// A container's restart policy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct HostRestartPolicy {
    /// `no`, `always`, `unless-stopped`, `on-failure`.
    pub name: String,
    /// Maximum number of restarts; 0 means unlimited.
    pub maximum_retry_count: u32,
}
