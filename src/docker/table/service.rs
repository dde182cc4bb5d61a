//! All flags of `service create` and `service update`.
//!
//! cli.md §7.1, §8.

use crate::docker::flags::{Flag, Kind};

const DETACHED: Flag =
    Flag::new("detach", Kind::Bool, "Return immediately, without waiting for the service to converge").short('d');
const QUIET: Flag = Flag::new("quiet", Kind::Bool, "Hide progress output").short('q');

/// Flags of `service scale`.
pub const DETACH: &[Flag] = &[DETACHED];
/// Flags of `service rollback`.
pub const WAIT: &[Flag] = &[DETACHED, QUIET];

/// Flags shared by `create` and `update`.
pub const COMMON: &[Flag] = &[
    DETACHED,
    QUIET,
    Flag::new("cap-add", Kind::List, "Grant a Linux capability"),
    Flag::new("cap-drop", Kind::List, "Revoke a Linux capability"),
    Flag::new("credential-spec", Kind::CredentialSpec, "Credential spec of a managed service account (Windows)"),
    Flag::new("entrypoint", Kind::Words, "Override the image's entrypoint"),
    Flag::new("health-cmd", Kind::Text, "Health check command"),
    Flag::new("health-interval", Kind::Health, "Interval between health checks"),
    Flag::new("health-retries", Kind::Int, "Mark as unhealthy after this many consecutive failed checks"),
    Flag::new("health-start-interval", Kind::Health, "Interval between health checks during the start period"),
    Flag::new("health-start-period", Kind::Health, "Start-up period in which failed health checks are ignored"),
    Flag::new("health-timeout", Kind::Health, "Timeout for each health check"),
    Flag::new("no-healthcheck", Kind::Bool, "Disable the image's health check"),
    Flag::new("hostname", Kind::Text, "The container's hostname"),
    Flag::new("init", Kind::Bool, "Run an init process that forwards signals and reaps zombies"),
    Flag::new("isolation", Kind::Text, "The container's isolation mode"),
    Flag::new("limit-cpu", Kind::Cpus, "CPU limit per task"),
    Flag::new("limit-memory", Kind::Bytes, "Memory limit per task"),
    Flag::new("limit-pids", Kind::Int, "Process limit per task (0 for no limit)"),
    Flag::new("log-driver", Kind::Text, "The logging driver"),
    Flag::new("log-opt", Kind::EnvList, "Pass an option to the logging driver"),
    Flag::new("max-concurrent", Kind::Uint, "Maximum number of concurrent job tasks (defaults to --replicas)"),
    Flag::new("memory-swap", Kind::Swap, "Limit on memory plus swap (-1 for no limit)"),
    Flag::new("memory-swappiness", Kind::Int, "Memory swappiness (0-100; -1 uses the host's setting)").default("-1"),
    Flag::new("no-resolve-image", Kind::Bool, "Do not resolve the image tag to a digest"),
    Flag::new("oom-score-adj", Kind::Int, "Adjust the out-of-memory (OOM) killer's score (-1000 to 1000)"),
    Flag::new("read-only", Kind::Bool, "Mount the container's root file system read-only"),
    Flag::new("replicas", Kind::Uint, "Desired number of replicas"),
    Flag::new("replicas-max-per-node", Kind::Uint, "Replica limit per node (0 for no limit)"),
    Flag::new("reserve-cpu", Kind::Cpus, "CPUs that the scheduler reserves for each task"),
    Flag::new("reserve-memory", Kind::Bytes, "Memory that the scheduler reserves for each task"),
    Flag::new("stop-signal", Kind::Text, "Signal used to stop the container"),
    Flag::new("tty", Kind::Bool, "Allocate a pseudo-terminal").short('t'),
    Flag::new("user", Kind::Text, "User to run as: <name|uid>[:<group|gid>]").short('u'),
    Flag::new("with-registry-auth", Kind::Bool, "Forward registry credentials to the nodes"),
    Flag::new("workdir", Kind::Text, "Working directory in the container").short('w'),
];

/// Flags that only `create` takes.
pub const CREATE: &[Flag] = &[
    Flag::new("config", Kind::Config, "Give the service access to a config"),
    Flag::new("constraint", Kind::List, "Run tasks only on nodes that match a placement constraint"),
    Flag::new("container-label", Kind::LabelList, "Add a label to each container"),
    Flag::new("dns", Kind::DnsList, "DNS server to use"),
    Flag::new("dns-option", Kind::List, "DNS resolver option"),
    Flag::new("dns-search", Kind::DomainList, "DNS search domain to use"),
    Flag::new("env", Kind::EnvList, "Set an environment variable").short('e'),
    Flag::new("env-file", Kind::List, "Load environment variables from a file"),
    Flag::new("generic-resource", Kind::GenericResource, "Reserve a user-defined resource, such as gpu=1"),
    Flag::new("group", Kind::List, "Add a supplementary group for the container's user"),
    Flag::new("host", Kind::HostList, "Add an entry to /etc/hosts (host:ip)"),
    Flag::new("label", Kind::LabelList, "Add a label to the service").short('l'),
    Flag::new("mode", Kind::Text, r#"Service mode: "replicated", "global", "replicated-job" or "global-job""#)
        .default(r#""replicated""#),
    Flag::new("mount", Kind::Mount, "Add a volume, bind or tmpfs mount"),
    Flag::new("name", Kind::Text, "The service's name"),
    Flag::new("network", Kind::Network, "Attach the service to a network"),
    Flag::new("placement-pref", Kind::Preference, "Spread tasks evenly over the values of a label (spread=LABEL)"),
    Flag::new("publish", Kind::Port, "Publish a port through the routing mesh, or directly on the node with mode=host")
        .short('p'),
    Flag::new("secret", Kind::Secret, "Give the service access to a secret"),
    Flag::new("sysctl", Kind::List, "Set a kernel parameter"),
    Flag::new("ulimit", Kind::Ulimit, "Set a process resource limit (ulimit)").default("[]"),
];

/// Shared flags, with the defaults that the help of `create` shows.
pub const CREATE_DEFAULTS: &[Flag] = &[
    ENDPOINT_MODE.default(r#""vip""#),
    STOP_GRACE.default("10s"),
    RESTART_CONDITION.default(r#""any""#),
    RESTART_DELAY.default("5s"),
    RESTART_ATTEMPTS,
    RESTART_WINDOW,
    ROLLBACK_DELAY.default("0s"),
    ROLLBACK_ACTION.default(r#""pause""#),
    ROLLBACK_RATIO.default("0"),
    ROLLBACK_MONITOR.default("5s"),
    ROLLBACK_ORDER.default(r#""stop-first""#),
    ROLLBACK_PARALLELISM.default("1"),
    UPDATE_DELAY.default("0s"),
    UPDATE_ACTION.default(r#""pause""#),
    UPDATE_RATIO.default("0"),
    UPDATE_MONITOR.default("5s"),
    UPDATE_ORDER.default(r#""stop-first""#),
    UPDATE_PARALLELISM.default("1"),
];

/// The flags of [`CREATE_DEFAULTS`] without their defaults, for `update`.
pub const UPDATE_DEFAULTS: &[Flag] = &[
    ENDPOINT_MODE,
    STOP_GRACE,
    RESTART_CONDITION,
    RESTART_DELAY,
    RESTART_ATTEMPTS,
    RESTART_WINDOW,
    ROLLBACK_DELAY,
    ROLLBACK_ACTION,
    ROLLBACK_RATIO,
    ROLLBACK_MONITOR,
    ROLLBACK_ORDER,
    ROLLBACK_PARALLELISM,
    UPDATE_DELAY,
    UPDATE_ACTION,
    UPDATE_RATIO,
    UPDATE_MONITOR,
    UPDATE_ORDER,
    UPDATE_PARALLELISM,
];

const ENDPOINT_MODE: Flag =
    Flag::new("endpoint-mode", Kind::Text, "Service discovery mode: vip (virtual IP) or dnsrr (DNS round robin)");
const STOP_GRACE: Flag = Flag::new("stop-grace-period", Kind::Duration, "Time from the stop signal to SIGKILL");
const RESTART_CONDITION: Flag =
    Flag::new("restart-condition", Kind::Text, r#"When to restart a task: "none", "on-failure" or "any""#);
const RESTART_DELAY: Flag = Flag::new("restart-delay", Kind::Duration, "Delay before a replacement task starts");
const RESTART_ATTEMPTS: Flag = Flag::new("restart-max-attempts", Kind::Uint, "Maximum restart attempts per replica");
const RESTART_WINDOW: Flag =
    Flag::new("restart-window", Kind::Duration, "Time window in which restart attempts are counted");
const ROLLBACK_DELAY: Flag = Flag::new("rollback-delay", Kind::Duration, "Time between batches of a rollback");
const ROLLBACK_ACTION: Flag =
    Flag::new("rollback-failure-action", Kind::Text, r#"What to do if the rollback fails: "pause" or "continue""#);
const ROLLBACK_RATIO: Flag =
    Flag::new("rollback-max-failure-ratio", Kind::Float, "Fraction of tasks that may fail during a rollback");
const ROLLBACK_MONITOR: Flag =
    Flag::new("rollback-monitor", Kind::Duration, "How long to monitor each rolled-back task for failure");
const ROLLBACK_ORDER: Flag =
    Flag::new("rollback-order", Kind::Text, r#"Task replacement order: "start-first" or "stop-first""#);
const ROLLBACK_PARALLELISM: Flag =
    Flag::new("rollback-parallelism", Kind::Uint, "Number of tasks to roll back at a time (0 for all)");
const UPDATE_DELAY: Flag = Flag::new("update-delay", Kind::Duration, "Time between batches of an update");
const UPDATE_ACTION: Flag = Flag::new(
    "update-failure-action",
    Kind::Text,
    r#"What to do if the update fails: "pause", "continue" or "rollback""#,
);
const UPDATE_RATIO: Flag =
    Flag::new("update-max-failure-ratio", Kind::Float, "Fraction of tasks that may fail during an update");
const UPDATE_MONITOR: Flag =
    Flag::new("update-monitor", Kind::Duration, "How long to monitor each updated task for failure");
const UPDATE_ORDER: Flag =
    Flag::new("update-order", Kind::Text, r#"Task replacement order: "start-first" or "stop-first""#);
const UPDATE_PARALLELISM: Flag =
    Flag::new("update-parallelism", Kind::Uint, "Number of tasks to update at a time (0 for all)");

/// Flags that only `update` takes.
pub const UPDATE: &[Flag] = &[
    Flag::new("args", Kind::Words, "Arguments for the container's command"),
    Flag::new("config-add", Kind::Config, "Give the service access to a config"),
    Flag::new("config-rm", Kind::List, "Revoke access to a config"),
    Flag::new("constraint-add", Kind::List, "Add a placement constraint"),
    Flag::new("constraint-rm", Kind::List, "Remove a placement constraint"),
    Flag::new("container-label-add", Kind::LabelList, "Set a container label"),
    Flag::new("container-label-rm", Kind::List, "Remove a container label"),
    Flag::new("dns-add", Kind::DnsList, "Add a DNS server"),
    Flag::new("dns-option-add", Kind::List, "Add a DNS option"),
    Flag::new("dns-option-rm", Kind::List, "Remove a DNS option"),
    Flag::new("dns-rm", Kind::List, "Remove a DNS server"),
    Flag::new("dns-search-add", Kind::DomainList, "Add a DNS search domain"),
    Flag::new("dns-search-rm", Kind::List, "Remove a DNS search domain"),
    Flag::new("env-add", Kind::EnvList, "Set an environment variable"),
    Flag::new("env-rm", Kind::List, "Unset an environment variable"),
    Flag::new("force", Kind::Bool, "Replace all tasks even if nothing changes"),
    Flag::new("generic-resource-add", Kind::GenericResource, "Reserve a user-defined resource, such as gpu=1"),
    Flag::new("generic-resource-rm", Kind::List, "Stop reserving a user-defined resource"),
    Flag::new("group-add", Kind::List, "Add a supplementary group for the container's user"),
    Flag::new("group-rm", Kind::List, "Remove a supplementary group"),
    Flag::new("host-add", Kind::HostList, "Add an entry to /etc/hosts (host:ip)"),
    Flag::new("host-rm", Kind::List, "Remove an entry from /etc/hosts"),
    Flag::new("image", Kind::Text, "The image to run"),
    Flag::new("label-add", Kind::LabelList, "Set a service label"),
    Flag::new("label-rm", Kind::List, "Remove a service label"),
    Flag::new("mount-add", Kind::Mount, "Add or replace a mount"),
    Flag::new("mount-rm", Kind::List, "Remove the mount with this target path"),
    Flag::new("network-add", Kind::Network, "Attach a network"),
    Flag::new("network-rm", Kind::List, "Detach a network"),
    Flag::new("placement-pref-add", Kind::Preference, "Add a placement preference (spread=LABEL)"),
    Flag::new("placement-pref-rm", Kind::Preference, "Remove a placement preference"),
    Flag::new("publish-add", Kind::Port, "Publish a port, or change a published port"),
    Flag::new("publish-rm", Kind::Port, "Stop publishing this target port"),
    Flag::new("rollback", Kind::Bool, "Roll back to the previous specification"),
    Flag::new("secret-add", Kind::Secret, "Give the service access to a secret"),
    Flag::new("secret-rm", Kind::List, "Revoke access to a secret"),
    Flag::new("sysctl-add", Kind::List, "Set a kernel parameter"),
    Flag::new("sysctl-rm", Kind::List, "Unset a kernel parameter"),
    Flag::new("ulimit-add", Kind::Ulimit, "Set a process resource limit (ulimit)").default("[]"),
    Flag::new("ulimit-rm", Kind::List, "Unset a process resource limit (ulimit)"),
];
