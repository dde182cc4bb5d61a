//! `HostConfig` flags of `run` and `create` that the model stores and `docker inspect` shows.
//!
//! Only client-side validation is done here (docker/cli `cli/command/container/opts.go`); the engine does the rest.

use crate::docker::flags::ParsedFlags;
use crate::docker::value;
use crate::swarm::api::{Device, HostOptions, Labels, LogConfig};

/// Parses a namespace mode flag: `host`, `private` or `container:NAME`.
fn namespace_mode(
    flags: &ParsedFlags,
    flag: &str,
    kind: &str,
    allowed: &[&str],
    default: &str,
) -> Result<String, String> {
    let Some(mode) = flags.text(flag).filter(|mode| !mode.is_empty()) else { return Ok(default.to_owned()) };
    let is_container_mode =
        allowed.contains(&"container:") && mode.strip_prefix("container:").is_some_and(|name| !name.is_empty());
    if allowed.contains(&mode) || is_container_mode {
        Ok(mode.to_owned())
    } else {
        Err(format!("--{flag}: invalid {kind} mode"))
    }
}

fn pairs<'a>(texts: impl Iterator<Item = &'a str>) -> Labels {
    texts
        .map(|text| text.split_once('=').unwrap_or((text, "")))
        .map(|(key, value)| (key.into(), value.into()))
        .collect()
}

/// Parses `--device`: `/dev/fuse`, `/dev/sda:/dev/xvdc:rwm`.
fn device(text: &str) -> Result<Device, String> {
    let is_permissions = |text: &str| !text.is_empty() && text.chars().all(|right| "rwm".contains(right));
    let parts: Vec<&str> = text.split(':').collect();
    let (host, container, permissions) = match parts.as_slice() {
        [host] => (*host, *host, "rwm"),
        [host, permissions] if is_permissions(permissions) => (*host, *host, *permissions),
        [host, container] => (*host, *container, "rwm"),
        [host, container, permissions] => (*host, *container, *permissions),
        _ => return Err(format!("bad format for path: {text}")),
    };
    if let Some(path) = [host, container].into_iter().find(|path| !path.starts_with('/')) {
        return Err(format!("{path} is not an absolute path"));
    }
    if !is_permissions(permissions) {
        return Err(format!("bad mode specified: {permissions}"));
    }
    Ok(Device {
        path_on_host: host.to_owned(),
        path_in_container: container.to_owned(),
        cgroup_permissions: permissions.to_owned(),
    })
}

/// Validates `--expose`: `80`, `80/udp`, `80-90`.
fn validate_expose(text: &str) -> Result<(), String> {
    let range = text.split('/').next().unwrap_or_default();
    let (first, last) = range.split_once('-').unwrap_or((range, range));
    let number = |text: &str| value::unsigned(text, 16);
    let invalid = |reason: String| format!("invalid range format for --expose: {text}, error: {reason}");
    if number(first).map_err(invalid)? > number(last).map_err(invalid)? {
        return Err(invalid(format!("invalid range specified for port: {range}")));
    }
    Ok(())
}

/// Validates the health check and `--expose` flags, which are parsed elsewhere.
fn validate_other_flags(flags: &ParsedFlags) -> Result<(), String> {
    for flag in ["health-interval", "health-timeout", "health-start-period", "health-start-interval"] {
        if flags.duration(flag).is_some_and(|span| span < 0) {
            return Err(format!("--{flag} cannot be negative"));
        }
    }
    if flags.signed("health-retries").is_some_and(|count| count < 0) {
        return Err("--health-retries cannot be negative".into());
    }
    if let Some(text) = flags.all("expose").find(|text| text.contains(':')) {
        return Err(format!("invalid port format for --expose: {text}"));
    }
    flags.all("expose").try_for_each(validate_expose)
}

/// Parses the host option flags.
///
/// # Errors
///
/// Returns Docker's message for an invalid value.
pub fn read(flags: &ParsedFlags) -> Result<HostOptions, String> {
    validate_other_flags(flags)?;
    let defaults = HostOptions::default();
    let text = |flag: &str| flags.text(flag).unwrap_or_default().to_owned();
    let number = |flag: &str| flags.signed(flag).unwrap_or(0);
    let swappiness = flags.signed("memory-swappiness").filter(|value| *value != -1);
    if let Some(value) = swappiness.filter(|value| !(0..=100).contains(value)) {
        return Err(format!("invalid value: {value}. Valid memory swappiness range is 0-100"));
    }
    if let Some(option) = flags
        .all("security-opt")
        .find(|option| !option.contains('=') && !option.contains(':') && *option != "no-new-privileges")
    {
        return Err(format!("invalid --security-opt: \"{option}\""));
    }
    if flags.all("storage-opt").any(|option| !option.contains('=')) {
        return Err("invalid storage option".into());
    }
    if flags.text("log-driver") == Some("none") && flags.changed("log-opt") {
        return Err("invalid logging opts for driver none".into());
    }
    Ok(HostOptions {
        log: LogConfig { driver: text("log-driver"), config: pairs(flags.all("log-opt")) },
        volume_driver: text("volume-driver"),
        annotations: pairs(flags.all("annotation")),
        cgroupns: namespace_mode(flags, "cgroupns", "CGROUP", &["host", "private"], &defaults.cgroupns)?,
        // The engine validates the IPC mode.
        ipc: flags.text("ipc").filter(|mode| !mode.is_empty()).map_or(defaults.ipc, str::to_owned),
        pid: namespace_mode(flags, "pid", "PID", &["host", "container:"], "")?,
        uts: namespace_mode(flags, "uts", "UTS", &["host"], "")?,
        userns: namespace_mode(flags, "userns", "USER", &["host"], "")?,
        security: flags.all("security-opt").map(str::to_owned).collect(),
        storage: pairs(flags.all("storage-opt")),
        shm_size: flags.bytes("shm-size").filter(|size| *size != 0).unwrap_or(defaults.shm_size),
        runtime: flags.text("runtime").filter(|name| !name.is_empty()).map_or(defaults.runtime, str::to_owned),
        isolation: text("isolation"),
        cpu_shares: number("cpu-shares"),
        cgroup_parent: text("cgroup-parent"),
        blkio_weight: flags.unsigned("blkio-weight").unwrap_or(0),
        cpu_period: number("cpu-period"),
        cpu_quota: number("cpu-quota"),
        cpuset_cpus: text("cpuset-cpus"),
        cpuset_mems: text("cpuset-mems"),
        devices: flags.all("device").map(device).collect::<Result<_, _>>()?,
        memory_reservation: flags.bytes("memory-reservation").unwrap_or(0),
        memory_swap: flags.swap("memory-swap").unwrap_or(0),
        memory_swappiness: swappiness,
        oom_kill_disable: flags.boolean("oom-kill-disable"),
        pids_limit: flags.signed("pids-limit").filter(|limit| *limit != 0),
    })
}
