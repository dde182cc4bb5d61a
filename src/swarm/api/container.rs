//! The Engine API's container and image types (moby `api/types/container`).

use super::{ContainerHealth, ContainerHostConfig, Labels, is_zero};
use serde::Serialize;

/// A row of `docker ps`.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ContainerSummary {
    /// Container ID (64 hex digits).
    #[serde(rename = "ID")]
    pub id: String,
    /// Names, without the leading slash that the real API adds.
    pub names: Vec<String>,
    /// The image reference.
    pub image: String,
    /// The command line.
    pub command: String,
    /// Creation time, in nanoseconds of virtual time.
    pub created: i64,
    /// `created`, `running`, `paused`, `exited`, `dead`.
    pub state: String,
    /// Human-readable status: `Up 5 seconds`, `Exited (137) 3 seconds ago`, `Created`.
    pub status: String,
    /// `none`, `starting`, `healthy`, `unhealthy`.
    pub health: String,
    /// Ports, formatted for display and joined with `, `: `80/tcp`, `0.0.0.0:8080->80/tcp`.
    pub ports: String,
    /// Labels, including those set by Swarm.
    pub labels: Labels,
    /// Volume names and bind mount sources.
    pub mounts: Vec<String>,
    /// Names of the attached networks.
    pub networks: Vec<String>,
    /// Size of the writable layer, in bytes.
    pub size_rw: i64,
    /// Total size including the image, in bytes.
    pub size_root_fs: i64,
}

/// The response to `docker inspect` for a container.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ContainerInspect {
    /// Container ID (64 hex digits).
    pub id: String,
    /// Creation time (RFC 3339 with nanoseconds).
    pub created: String,
    /// The executable.
    pub path: String,
    /// The program's arguments.
    pub args: Vec<String>,
    /// Runtime state.
    pub state: ContainerState,
    /// The image's digest.
    pub image: String,
    /// Host path of the container's `resolv.conf`.
    pub resolv_conf_path: String,
    /// Host path of the container's `hostname` file.
    pub hostname_path: String,
    /// Host path of the container's `hosts` file.
    pub hosts_path: String,
    /// Host path of the container's log file.
    pub log_path: String,
    /// The name, with a leading slash.
    pub name: String,
    /// Number of restarts by the restart policy.
    pub restart_count: u32,
    /// Storage driver: `overlayfs`.
    pub driver: String,
    /// Operating system: `linux`.
    pub platform: String,
    /// SELinux mount label.
    pub mount_label: String,
    /// SELinux process label.
    pub process_label: String,
    /// AppArmor profile.
    pub app_armor_profile: String,
    /// IDs of exec instances.
    #[serde(rename = "ExecIDs")]
    pub exec_ids: Option<Vec<String>>,
    /// Host-specific configuration.
    pub host_config: ContainerHostConfig,
    /// Mount points.
    pub mounts: Vec<MountPoint>,
    /// Host-independent configuration.
    pub config: ContainerConfig,
    /// Ports and network endpoints.
    pub network_settings: NetworkSettings,
}

/// A mount point in a container.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct MountPoint {
    /// `bind`, `volume` or `tmpfs`.
    #[serde(rename = "Type")]
    pub kind: String,
    /// The volume's name.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// Path on the host.
    pub source: String,
    /// Path in the container.
    pub destination: String,
    /// The volume's driver.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub driver: String,
    /// Mount mode; `z` for volumes.
    pub mode: String,
    /// Whether the mount is writable.
    #[serde(rename = "RW")]
    pub rw: bool,
    /// Propagation mode; `rprivate` for bind mounts.
    pub propagation: String,
}

/// A container's ports and networks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct NetworkSettings {
    /// ID of the network sandbox (64 hex digits). Empty unless running.
    #[serde(rename = "SandboxID")]
    pub sandbox_id: String,
    /// Host path of the network namespace.
    #[serde(rename = "SandboxKey")]
    pub sandbox_key: String,
    /// Host bindings by container port, such as `80/tcp`.
    #[serde(rename = "Ports")]
    pub ports: std::collections::BTreeMap<String, Option<Vec<HostPort>>>,
    /// Endpoints by network name.
    #[serde(rename = "Networks")]
    pub networks: std::collections::BTreeMap<String, EndpointSettings>,
}

/// The host side of a port binding.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct HostPort {
    /// Host address, such as `0.0.0.0`.
    pub host_ip: String,
    /// Host port number.
    pub host_port: String,
}

/// A container's endpoint on a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct EndpointSettings {
    /// IPAM configuration.
    #[serde(rename = "IPAMConfig")]
    pub ipam_config: Option<Labels>,
    /// Legacy container links.
    #[serde(rename = "Links")]
    pub links: Option<Vec<String>>,
    /// Network-scoped aliases.
    #[serde(rename = "Aliases")]
    pub aliases: Option<Vec<String>>,
    /// Driver options.
    #[serde(rename = "DriverOpts")]
    pub driver_opts: Option<Labels>,
    /// Priority when choosing the default gateway.
    #[serde(rename = "GwPriority")]
    pub gw_priority: i64,
    /// Network ID.
    #[serde(rename = "NetworkID")]
    pub network_id: String,
    /// Endpoint ID (64 hex digits). Empty unless running.
    #[serde(rename = "EndpointID")]
    pub endpoint_id: String,
    /// The network's gateway address.
    #[serde(rename = "Gateway")]
    pub gateway: String,
    /// The container's IPv4 address.
    #[serde(rename = "IPAddress")]
    pub ip_address: String,
    /// MAC address, such as `02:42:0a:00:01:03`.
    #[serde(rename = "MacAddress")]
    pub mac_address: String,
    /// Prefix length of the IPv4 address.
    #[serde(rename = "IPPrefixLen")]
    pub ip_prefix_len: u8,
    /// Always empty: IPv6 is not modelled.
    #[serde(rename = "IPv6Gateway")]
    pub ipv6_gateway: String,
    /// Always empty.
    #[serde(rename = "GlobalIPv6Address")]
    pub global_ipv6_address: String,
    /// Always 0.
    #[serde(rename = "GlobalIPv6PrefixLen")]
    pub global_ipv6_prefix_len: u8,
    /// DNS names of the container on this network.
    #[serde(rename = "DNSNames")]
    pub dns_names: Option<Vec<String>>,
}

/// The runtime state of a container.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ContainerState {
    /// `created`, `running`, `paused`, `exited`, `dead`.
    pub status: String,
    /// Whether the container is running.
    pub running: bool,
    /// Whether it is paused.
    pub paused: bool,
    /// Whether it is restarting.
    pub restarting: bool,
    /// Whether the OOM killer terminated it.
    #[serde(rename = "OOMKilled")]
    pub oom_killed: bool,
    /// Whether its removal failed.
    pub dead: bool,
    /// Process ID on the host, or 0 if not running.
    pub pid: i64,
    /// Exit code of the last run.
    pub exit_code: i64,
    /// The error from a failed start.
    pub error: String,
    /// Time of the last start (RFC 3339 with nanoseconds).
    pub started_at: String,
    /// Time of the last exit (RFC 3339 with nanoseconds).
    pub finished_at: String,
    /// Health status, if there is a health check.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub health: Option<ContainerHealth>,
}

/// A container's host-independent configuration.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ContainerConfig {
    /// The container's hostname.
    pub hostname: String,
    /// Always empty.
    pub domainname: String,
    /// The user that the process runs as.
    pub user: String,
    /// Whether stdin is attached.
    pub attach_stdin: bool,
    /// Whether stdout is attached.
    pub attach_stdout: bool,
    /// Whether stderr is attached.
    pub attach_stderr: bool,
    /// Exposed ports.
    #[serde(skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub exposed_ports: std::collections::BTreeMap<String, Labels>,
    /// Whether a pseudo-terminal is allocated.
    pub tty: bool,
    /// Whether stdin is kept open.
    pub open_stdin: bool,
    /// Whether stdin is closed when the first attached client disconnects.
    pub stdin_once: bool,
    /// Environment variables, as `KEY=VALUE`.
    pub env: Vec<String>,
    /// The command, or the arguments of the entrypoint.
    pub cmd: Option<Vec<String>>,
    /// The image reference.
    pub image: String,
    /// Working directory.
    pub working_dir: String,
    /// The entrypoint.
    pub entrypoint: Option<Vec<String>>,
    /// The health check from the image or the service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub healthcheck: Option<super::HealthConfig>,
    /// Labels, including those set by Swarm.
    pub labels: Labels,
    /// The stop signal; empty means SIGTERM.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub stop_signal: String,
}

/// The modelled fields of `docker image inspect`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ImageInspect {
    /// Image ID: `sha256:` and 64 hex digits.
    pub id: String,
    /// Tags, such as `nginx:1.25`.
    pub repo_tags: Vec<String>,
    /// Digest references, such as `nginx@sha256:...`.
    pub repo_digests: Vec<String>,
    /// Creation time (RFC 3339).
    pub created: String,
    /// Defaults for containers of this image.
    pub config: ImageConfig,
    /// `amd64`
    pub architecture: String,
    /// `linux`
    pub os: String,
    /// Compressed size in bytes.
    pub size: i64,
}

/// An image's defaults for its containers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ImageConfig {
    /// Exposed ports.
    #[serde(skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub exposed_ports: std::collections::BTreeMap<String, Labels>,
    /// Environment variables.
    pub env: Vec<String>,
    /// The entrypoint.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub entrypoint: Option<Vec<String>>,
    /// The default command.
    pub cmd: Vec<String>,
    /// Working directory.
    pub working_dir: String,
    /// The stop signal; empty means SIGTERM.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub stop_signal: String,
}

/// A row of `docker images`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ImageSummary {
    /// The familiar reference, such as `nginx:1.25`.
    pub reference: String,
    /// Image ID: `sha256:` and 64 hex digits.
    pub id: String,
    /// Unpacked size in bytes.
    pub size: i64,
    /// Compressed size in bytes.
    pub content_size: i64,
    /// Creation time, in nanoseconds of virtual time.
    pub created: i64,
    /// Number of local containers that use the image.
    #[serde(skip_serializing_if = "is_zero")]
    pub containers: i64,
}
