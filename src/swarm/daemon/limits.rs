//! The engine's validation of a container before creation. These values pass SwarmKit's checks, so the task is rejected
//! on the node with the engine's message.
//!
//! Source: recording docker-29/14 (swappiness, oom score); the engine's own checks for the others.

use super::mounts::HostFileSystem;
use super::program::signal;
use crate::swarm::api::{ContainerSpec, HostOptions, Resources, TaskSpec};
use crate::swarm::object::NodeDescription;

/// Minimum memory limit.
const MIN_MEMORY_LIMIT: i64 = 6 << 20;

/// Validates a task's container, returning the engine's error message if it is invalid.
pub fn refused(
    spec: &TaskSpec,
    container: &ContainerSpec,
    host: &NodeDescription,
    paths: &HostFileSystem,
) -> Option<String> {
    if let Some(text) = container_error(container, paths) {
        return Some(text);
    }
    let resources = spec.resources.as_ref()?;
    let limits = resources.limits.as_ref();
    // -1 selects the host's setting.
    if let Some(swappiness) = resources.memory_swappiness.filter(|value| !(-1..=100).contains(value)) {
        return Some(format!("Invalid value: {swappiness}, valid memory swappiness range is 0-100"));
    }
    limits.and_then(|limits| limits_error(limits, host))
}

/// Validates the settings shared by task and standalone containers.
pub fn container_error(container: &ContainerSpec, paths: &HostFileSystem) -> Option<String> {
    if !container.stop_signal.is_empty() && signal(&container.stop_signal).is_none() {
        return Some(format!("invalid signal: {}", container.stop_signal));
    }
    if !(-1000..=1000).contains(&container.oom_score_adj) {
        let score = container.oom_score_adj;
        return Some(format!("Invalid value {score}, range for oom score adj is [-1000, 1000]"));
    }
    unknown_capability(container)
        .or_else(|| windows_only(container))
        .or_else(|| super::mounts::mounts_error(&container.mounts, paths))
}

/// Validates the logging driver, runtime, memory and swap options (moby `daemon/daemon_unix.go`, `daemon/logger`).
pub fn host_options_error(options: &HostOptions, memory: i64) -> Option<String> {
    const DRIVERS: [&str; 11] =
        ["", "none", "awslogs", "fluentd", "gcplogs", "gelf", "journald", "json-file", "local", "splunk", "syslog"];
    const JSON_FILE_OPTIONS: [&str; 10] = [
        "max-file",
        "max-size",
        "compress",
        "labels",
        "labels-regex",
        "env",
        "env-regex",
        "tag",
        "mode",
        "max-buffer-size",
    ];
    let log = &options.log;
    if !DRIVERS.contains(&log.driver.as_str()) {
        return Some(format!("logger: no log driver named '{}' is registered", log.driver));
    }
    let unknown = log.config.keys().find(|key| !JSON_FILE_OPTIONS.contains(&key.as_str()));
    if let (Some(key), "" | "json-file") = (unknown, log.driver.as_str()) {
        return Some(format!("unknown log opt '{key}' for json-file log driver"));
    }
    if !matches!(options.runtime.as_str(), "runc" | "io.containerd.runc.v2") {
        return Some(format!("unknown or invalid runtime name: {}", options.runtime));
    }
    match (memory, options.memory_swap) {
        (0, 1..) => Some("You should always set the Memory limit when using Memoryswap limit, see usage".into()),
        (1.., swap @ 1..) if swap < memory => {
            Some("Minimum memoryswap limit should be larger than memory limit, see usage".into())
        }
        (1.., _) if options.memory_reservation > memory => {
            Some("Minimum memory limit can not be less than memory reservation limit, see usage".into())
        }
        _ => None,
    }
}

/// Validates resource limits against the minimum memory and the host's CPU count.
pub fn limits_error(limits: &Resources, host: &NodeDescription) -> Option<String> {
    if limits.memory_bytes != 0 && limits.memory_bytes < MIN_MEMORY_LIMIT {
        return Some("Minimum memory limit allowed is 6MB".into());
    }
    let cpus = host.nano_cpus / 1_000_000_000;
    (limits.nano_cpus > cpus * 1_000_000_000)
        .then(|| format!("range of CPUs is from 0.01 to {cpus}.00, as there are only {cpus} CPUs available"))
}

/// Linux's capabilities, without `CAP_`.
const CAPABILITIES: [&str; 41] = [
    "AUDIT_CONTROL",
    "AUDIT_READ",
    "AUDIT_WRITE",
    "BLOCK_SUSPEND",
    "BPF",
    "CHECKPOINT_RESTORE",
    "CHOWN",
    "DAC_OVERRIDE",
    "DAC_READ_SEARCH",
    "FOWNER",
    "FSETID",
    "IPC_LOCK",
    "IPC_OWNER",
    "KILL",
    "LEASE",
    "LINUX_IMMUTABLE",
    "MAC_ADMIN",
    "MAC_OVERRIDE",
    "MKNOD",
    "NET_ADMIN",
    "NET_BIND_SERVICE",
    "NET_BROADCAST",
    "NET_RAW",
    "PERFMON",
    "SETFCAP",
    "SETGID",
    "SETPCAP",
    "SETUID",
    "SYSLOG",
    "SYS_ADMIN",
    "SYS_BOOT",
    "SYS_CHROOT",
    "SYS_MODULE",
    "SYS_NICE",
    "SYS_PACCT",
    "SYS_PTRACE",
    "SYS_RAWIO",
    "SYS_RESOURCE",
    "SYS_TIME",
    "SYS_TTY_CONFIG",
    "WAKE_ALARM",
];

fn unknown_capability(container: &ContainerSpec) -> Option<String> {
    let is_valid =
        |name: &str| name == "ALL" || name.strip_prefix("CAP_").is_some_and(|name| CAPABILITIES.contains(&name));
    [("CapAdd", &container.capability_add), ("CapDrop", &container.capability_drop)].into_iter().find_map(
        |(list, names)| {
            let name = names.iter().find(|name| !is_valid(name))?;
            Some(format!("invalid {list}: unknown capability: \"{name}\""))
        },
    )
}

/// Rejects credential specs, which need Windows.
fn windows_only(container: &ContainerSpec) -> Option<String> {
    let spec = container.privileges.as_ref()?.credential_spec.as_ref()?;
    let source =
        if spec.file.is_empty() { format!("registry://{}", spec.registry) } else { format!("file://{}", spec.file) };
    Some(format!("invalid --security-opt 2: \"credentialspec={source}\""))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::api::{CredentialSpec, ResourceRequirements, Resources};

    fn host() -> NodeDescription {
        NodeDescription { nano_cpus: 4_000_000_000, memory_bytes: 8 << 30, ..NodeDescription::default() }
    }

    fn refused(spec: &TaskSpec, host: &NodeDescription) -> Option<String> {
        super::refused(spec, &spec.container_spec, host, &HostFileSystem::default())
    }

    fn resources_error(resources: ResourceRequirements) -> Option<String> {
        refused(&TaskSpec { resources: Some(resources), ..TaskSpec::default() }, &host())
    }

    fn limits(limits: Resources) -> Option<String> {
        resources_error(ResourceRequirements { limits: Some(limits), ..ResourceRequirements::default() })
    }

    #[test]
    fn out_of_range_values_are_rejected() {
        let swappiness = |value| ResourceRequirements { memory_swappiness: Some(value), ..Default::default() };
        assert_eq!(
            resources_error(swappiness(200)).as_deref(),
            Some("Invalid value: 200, valid memory swappiness range is 0-100")
        );
        assert_eq!((resources_error(swappiness(100)), resources_error(swappiness(-1))), (None, None));
        let oom = |oom_score_adj| TaskSpec {
            container_spec: ContainerSpec { oom_score_adj, ..ContainerSpec::default() },
            ..TaskSpec::default()
        };
        assert_eq!(
            refused(&oom(2000), &host()).as_deref(),
            Some("Invalid value 2000, range for oom score adj is [-1000, 1000]")
        );
        assert_eq!(refused(&oom(-1000), &host()), None);
        assert!(limits(Resources { memory_bytes: 5 << 20, ..Resources::default() }).is_some());
        assert_eq!(limits(Resources { memory_bytes: 6 << 20, nano_cpus: 4_000_000_000, ..Resources::default() }), None);
        assert_eq!(
            limits(Resources { nano_cpus: 4_500_000_000, ..Resources::default() }).as_deref(),
            Some("range of CPUs is from 0.01 to 4.00, as there are only 4 CPUs available")
        );
    }

    #[test]
    fn unknown_capabilities_and_credential_specs_are_rejected() {
        let error_for = |container_spec| refused(&TaskSpec { container_spec, ..TaskSpec::default() }, &host());
        let names = |name: &str| vec![name.to_owned()];
        let add = |name: &str| error_for(ContainerSpec { capability_add: names(name), ..ContainerSpec::default() });
        assert_eq!((add("CAP_NET_ADMIN"), add("ALL")), (None, None));
        assert_eq!(add("CAP_FOO").as_deref(), Some(r#"invalid CapAdd: unknown capability: "CAP_FOO""#));
        let drop = error_for(ContainerSpec { capability_drop: names("CAP_FOO"), ..ContainerSpec::default() });
        assert_eq!(drop.as_deref(), Some(r#"invalid CapDrop: unknown capability: "CAP_FOO""#));
        let mut spec = ContainerSpec::default();
        spec.privileges.get_or_insert_default().credential_spec =
            Some(CredentialSpec { file: "a.json".into(), ..CredentialSpec::default() });
        assert_eq!(error_for(spec).as_deref(), Some(r#"invalid --security-opt 2: "credentialspec=file://a.json""#));
    }

    #[test]
    fn invalid_stop_signal_is_rejected() {
        let spec = |stop_signal: &str| TaskSpec {
            container_spec: ContainerSpec { stop_signal: stop_signal.into(), ..ContainerSpec::default() },
            ..TaskSpec::default()
        };
        assert_eq!(refused(&spec("SIGSOON"), &host()).as_deref(), Some("invalid signal: SIGSOON"));
        assert_eq!((refused(&spec("SIGINT"), &host()), refused(&spec(""), &host())), (None, None));
    }
}
