//! Flag sets for `run`, `create`, `exec`, `attach`, `events`, network connections and volumes.
//!
//! cli.md §5.8, §5.9.

use crate::docker::flags::{Flag, Kind};

/// Common flags of `run` and `create`.
pub const CONTAINER: &[Flag] = &[
    Flag::new("add-host", Kind::HostList, "Add an entry to /etc/hosts (host:ip)"),
    Flag::new("attach", Kind::List, "Attach to a stream (STDIN, STDOUT, STDERR)").short('a'),
    Flag::new("cap-add", Kind::List, "Grant a Linux capability"),
    Flag::new("cap-drop", Kind::List, "Revoke a Linux capability"),
    Flag::new("cpus", Kind::Cpus, "CPU limit, in cores"),
    Flag::new("dns", Kind::DnsList, "DNS server to use"),
    Flag::new("dns-search", Kind::DomainList, "DNS search domain to use"),
    Flag::new("entrypoint", Kind::Text, "Override the image's entrypoint"),
    Flag::new("env", Kind::EnvList, "Set an environment variable").short('e'),
    Flag::new("env-file", Kind::List, "Load environment variables from a file"),
    Flag::new("expose", Kind::List, "Expose a port without publishing it"),
    Flag::new("health-cmd", Kind::Text, "Health check command"),
    Flag::new("health-interval", Kind::Duration, "Interval between health checks"),
    Flag::new("health-retries", Kind::Int, "Mark as unhealthy after this many consecutive failed checks"),
    Flag::new("health-start-interval", Kind::Duration, "Interval between health checks during the start period"),
    Flag::new("health-start-period", Kind::Duration, "Start-up period in which failed health checks are ignored"),
    Flag::new("health-timeout", Kind::Duration, "Timeout for each health check"),
    Flag::new("hostname", Kind::Text, "Hostname inside the container").short('h'),
    Flag::new("init", Kind::Bool, "Run an init process as PID 1"),
    Flag::new("interactive", Kind::Bool, "Keep standard input open").short('i'),
    Flag::new("ip", Kind::Text, "Static IPv4 address on the container's first network"),
    Flag::new("label", Kind::LabelList, "Add a label to the container").short('l'),
    Flag::new("link", Kind::List, "Add a legacy link to another container").unmodelled(),
    Flag::new("log-driver", Kind::Text, "Logging driver to use"),
    Flag::new("memory", Kind::Bytes, "Maximum memory the container may use").short('m'),
    Flag::new("mount", Kind::Mount, "Add a volume, bind or tmpfs mount"),
    Flag::new("name", Kind::Text, "Name to assign"),
    Flag::new("network", Kind::Network, "Attach the container to a network"),
    Flag::new("network-alias", Kind::List, "Additional DNS name on the container's network"),
    Flag::new("no-healthcheck", Kind::Bool, "Disable the image's health check"),
    Flag::new("oom-score-adj", Kind::Int, "Adjust the out-of-memory (OOM) killer's score (-1000 to 1000)"),
    Flag::new("platform", Kind::Text, "The platform of the image").unmodelled(),
    Flag::new("privileged", Kind::Bool, "Grant all capabilities and access to host devices"),
    Flag::new("publish", Kind::List, "Publish a port on the host").short('p'),
    Flag::new("publish-all", Kind::Bool, "Publish every exposed port on an ephemeral host port").short('P'),
    Flag::new("pull", Kind::Text, "When to pull the image: always, missing or never").default(r#""missing""#),
    Flag::new("quiet", Kind::Bool, "Hide pull progress").short('q'),
    Flag::new("read-only", Kind::Bool, "Make the root file system read-only"),
    Flag::new("restart", Kind::Text, "Restart policy: no, on-failure, always or unless-stopped").default(r#""no""#),
    Flag::new("rm", Kind::Bool, "Remove the container when it exits"),
    Flag::new("stop-signal", Kind::Text, "Signal used to stop the container"),
    Flag::new("stop-timeout", Kind::Int, "Seconds to wait before sending SIGKILL"),
    Flag::new("tmpfs", Kind::List, "Mount an in-memory file system (tmpfs)"),
    Flag::new("tty", Kind::Bool, "Allocate a pseudo-terminal").short('t'),
    Flag::new("user", Kind::Text, "User to run the container as").short('u'),
    Flag::new("volume", Kind::List, "Mount a volume or a host directory").short('v'),
    Flag::new("workdir", Kind::Text, "Working directory in the container").short('w'),
];
/// Rarely used flags of `run` and `create`.
pub const ADVANCED: &[Flag] = &[
    Flag::new("annotation", Kind::Map, "Add an OCI annotation"),
    Flag::new("blkio-weight", Kind::Uint16, "Relative block I/O weight"),
    Flag::new("blkio-weight-device", Kind::List, "Relative block I/O weight for one device").unmodelled(),
    Flag::new("cgroup-parent", Kind::Text, "Parent control group (cgroup)"),
    Flag::new("cgroupns", Kind::Text, "Cgroup namespace: host or private"),
    Flag::new("cidfile", Kind::Text, "Save the container ID in a file").unmodelled(),
    Flag::new("cpu-period", Kind::Int, "Length of the CFS scheduling period, in microseconds"),
    Flag::new("cpu-quota", Kind::Int, "CPU time allowed per CFS period, in microseconds"),
    Flag::new("cpu-rt-period", Kind::Int, "Length of the real-time scheduling period, in microseconds").unmodelled(),
    Flag::new("cpu-rt-runtime", Kind::Int, "CPU time allowed per real-time period, in microseconds").unmodelled(),
    Flag::new("cpu-shares", Kind::Int, "Relative CPU weight").short('c'),
    Flag::new("cpuset-cpus", Kind::Text, "CPUs the container may run on"),
    Flag::new("cpuset-mems", Kind::Text, "NUMA memory nodes the container may use"),
    Flag::new("device", Kind::List, "Give the container access to a host device"),
    Flag::new("device-cgroup-rule", Kind::List, "Add a cgroup rule that allows device access").unmodelled(),
    Flag::new("device-read-bps", Kind::List, "Read limit for a device, in bytes per second").unmodelled(),
    Flag::new("device-read-iops", Kind::List, "Read limit for a device, in operations per second").unmodelled(),
    Flag::new("device-write-bps", Kind::List, "Write limit for a device, in bytes per second").unmodelled(),
    Flag::new("device-write-iops", Kind::List, "Write limit for a device, in operations per second").unmodelled(),
    Flag::new("dns-option", Kind::List, "DNS resolver option"),
    Flag::new("domainname", Kind::Text, "NIS domain name of the container").unmodelled(),
    Flag::new("gpus", Kind::Gpus, "Give the container access to GPUs").unmodelled(),
    Flag::new("group-add", Kind::List, "Add a supplementary group for the container's user"),
    Flag::new("ipc", Kind::Text, "IPC namespace mode"),
    Flag::new("ip6", Kind::Text, "Static IPv6 address").unmodelled(),
    Flag::new("isolation", Kind::Text, "Isolation mode (Windows)"),
    Flag::new("kernel-memory", Kind::Bytes, "Maximum kernel memory the container may use").unmodelled(),
    Flag::new("link-local-ip", Kind::List, "Add a link-local address").unmodelled(),
    Flag::new("label-file", Kind::List, "Load labels from a file").unmodelled(),
    Flag::new("log-opt", Kind::List, "Pass an option to the logging driver"),
    Flag::new("mac-address", Kind::Text, "MAC address of the container").unmodelled(),
    Flag::new("memory-reservation", Kind::Bytes, "Soft limit that applies when the host is low on memory"),
    Flag::new("memory-swap", Kind::Swap, "Limit on memory plus swap"),
    Flag::new("memory-swappiness", Kind::Int, "Memory swappiness (0-100)"),
    Flag::new("oom-kill-disable", Kind::Bool, "Exempt the container from the OOM killer"),
    Flag::new("pid", Kind::Text, "PID namespace mode"),
    Flag::new("pids-limit", Kind::Int, "Maximum number of processes"),
    Flag::new("runtime", Kind::Text, "OCI runtime that runs the container"),
    Flag::new("security-opt", Kind::List, "Set a security option, such as a seccomp profile"),
    Flag::new("shm-size", Kind::Bytes, "The size of /dev/shm"),
    Flag::new("storage-opt", Kind::List, "Pass an option to the storage driver"),
    Flag::new("sysctl", Kind::Map, "Set a kernel parameter").default("map[]"),
    Flag::new("ulimit", Kind::Ulimit, "Set a process resource limit (ulimit)").default("[]"),
    Flag::new("use-api-socket", Kind::Bool, "Give the container access to the Docker API socket").unmodelled(),
    Flag::new("userns", Kind::Text, "User namespace mode"),
    Flag::new("uts", Kind::Text, "UTS (hostname) namespace mode"),
    Flag::new("volume-driver", Kind::Text, "Driver for the container's volumes"),
    Flag::new("volumes-from", Kind::List, "Mount the volumes of another container").unmodelled(),
];
/// Flags that only `run` takes.
pub const RUN: &[Flag] = &[
    Flag::new("detach", Kind::Bool, "Run in the background and print the container ID").short('d'),
    Flag::new("detach-keys", Kind::Text, "Key sequence that detaches from the container").unmodelled(),
    Flag::new("sig-proxy", Kind::Bool, "Forward signals to the container").default("true"),
];
/// Flags of `exec`.
pub const EXEC: &[Flag] = &[
    Flag::new("detach", Kind::Bool, "Run the command in the background").short('d'),
    Flag::new("detach-keys", Kind::Text, "Key sequence that detaches from the container").unmodelled(),
    Flag::new("env", Kind::EnvList, "Set an environment variable").short('e'),
    Flag::new("env-file", Kind::List, "Load environment variables from a file"),
    Flag::new("interactive", Kind::Bool, "Keep standard input open").short('i'),
    Flag::new("privileged", Kind::Bool, "Grant all capabilities and access to host devices"),
    Flag::new("tty", Kind::Bool, "Allocate a pseudo-terminal").short('t'),
    Flag::new("user", Kind::Text, "User to run the command as").short('u'),
    Flag::new("workdir", Kind::Text, "Working directory for the command").short('w'),
];
/// Flags of `attach`.
pub const ATTACH: &[Flag] = &[
    Flag::new("detach-keys", Kind::Text, "Key sequence that detaches from the container").unmodelled(),
    Flag::new("no-stdin", Kind::Bool, "Do not attach standard input"),
    Flag::new("sig-proxy", Kind::Bool, "Forward signals to the container").default("true"),
];
/// Flags of `container prune`.
pub const PRUNE: &[Flag] = &[
    Flag::new("filter", Kind::Filter, "Remove only objects that match a filter (key=value)"),
    Flag::new("force", Kind::Bool, "Skip the confirmation prompt").short('f'),
];
/// Flags of `events`.
pub const EVENTS: &[Flag] = &[
    Flag::new("filter", Kind::Filter, "Show only entries that match a filter (key=value)").short('f'),
    Flag::new("format", Kind::Text, "Output format: 'json' or a Go template"),
    Flag::new("since", Kind::Text, "Include past events since a timestamp or relative time"),
    Flag::new("until", Kind::Text, "Stop at a timestamp or relative time"),
];
/// Flags of `network connect`.
pub const NETWORK_CONNECT: &[Flag] = &[
    Flag::new("alias", Kind::Strings, "Additional DNS name on this network"),
    Flag::new("driver-opt", Kind::Strings, "Pass an option to the driver").unmodelled(),
    Flag::new("gw-priority", Kind::Int, "Priority of this network when choosing the default gateway").unmodelled(),
    Flag::new("ip", Kind::Text, "Static IPv4 address on this network"),
    Flag::new("ip6", Kind::Text, "Static IPv6 address on this network").unmodelled(),
    Flag::new("link", Kind::List, "Add a legacy link to another container").unmodelled(),
    Flag::new("link-local-ip", Kind::Strings, "Add a link-local address").unmodelled(),
];
/// Flags of `network disconnect`.
pub const NETWORK_DISCONNECT: &[Flag] =
    &[Flag::new("force", Kind::Bool, "Disconnect even if the container no longer exists").short('f')];
/// Flags of `volume create`.
pub const VOLUME_CREATE: &[Flag] = &[
    Flag::new("availability", Kind::Text, "Availability of a cluster volume").default(r#""active""#).unmodelled(),
    Flag::new("driver", Kind::Text, "Volume driver").short('d').default(r#""local""#),
    Flag::new("group", Kind::Text, "Group that a cluster volume belongs to").unmodelled(),
    Flag::new("label", Kind::LabelList, "Add a label to the volume"),
    Flag::new("limit-bytes", Kind::Bytes, "Maximum size of a cluster volume").unmodelled(),
    Flag::new("name", Kind::Text, "Name to assign"),
    Flag::new("opt", Kind::Map, "Pass an option to the driver").short('o').default("map[]"),
    Flag::new("required-bytes", Kind::Bytes, "Minimum size of a cluster volume").unmodelled(),
    Flag::new("scope", Kind::Text, "Whether one node or several can use a cluster volume")
        .default(r#""single""#)
        .unmodelled(),
    Flag::new("secret", Kind::Map, "Secret to pass to a cluster volume's driver").default("map[]").unmodelled(),
    Flag::new("sharing", Kind::Text, "How tasks may share a cluster volume").default(r#""none""#).unmodelled(),
    Flag::new("topology-preferred", Kind::List, "Preferred topology for a cluster volume").unmodelled(),
    Flag::new("topology-required", Kind::List, "Required topology for a cluster volume").unmodelled(),
    Flag::new("type", Kind::Text, "Access type of a cluster volume: mount or block").default(r#""block""#).unmodelled(),
];
/// Flags of `volume rm`.
pub const VOLUME_RM: &[Flag] = &[Flag::new("force", Kind::Bool, "Ignore objects that do not exist").short('f')];
/// Flags of `volume prune`.
pub const VOLUME_PRUNE: &[Flag] = &[
    Flag::new("all", Kind::Bool, "Include named volumes").short('a'),
    Flag::new("filter", Kind::Filter, "Remove only objects that match a filter (key=value)"),
    Flag::new("force", Kind::Bool, "Skip the confirmation prompt").short('f'),
];
