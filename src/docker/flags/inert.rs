//! Flags that are accepted, and mostly shown by `inspect`, but whose effect is not modelled.

use super::ParsedFlags;
use crate::i18n::{Text, t};
use std::collections::BTreeSet;

/// Flags that have no effect in any command, whatever their value.
pub const FLAGS: &str = "annotation blkio-weight cap-add cap-drop cgroup-parent cgroupns \
    cpuset-cpus cpuset-mems device dns-option dns-option-add dns-option-rm dns-search dns-search-add external-ca ipc isolation \
    limit-pids max-snapshots memory-reservation memory-swap memory-swappiness no-stdin oom-kill-disable oom-score-adj \
    pid pids-limit privileged security-opt shm-size sig-proxy storage-opt sysctl sysctl-add sysctl-rm ulimit ulimit-add \
    ulimit-rm userns uts";

/// Flags that have an effect only on images with CPU keys.
const CPU_FLAGS: [&str; 5] = ["cpu-period", "cpu-quota", "cpu-shares", "cpus", "limit-cpu"];

/// Fields of `--mount` and `--network` that have no effect.
const FIELDS: &str = "bind-nonrecursive bind-propagation bind-recursive driver-opt gw-priority image-subpath ip6 link-local-ip \
    mac-address tmpfs-size";

/// The options of `--tmpfs` that are modelled.
const TMPFS_OPTIONS: [&str; 8] = ["defaults", "exec", "gid", "mode", "noexec", "ro", "rw", "uid"];

/// The network driver options that are modelled.
pub const NETWORK_OPTIONS: &[&str] =
    &["encrypted", "com.docker.network.driver.mtu", "com.docker.network.driver.overlay.vxlanid_list"];

/// Whether a logging driver would send the logs somewhere else.
pub fn is_inert_log_driver(driver: &str) -> bool {
    !matches!(driver, "" | "json-file" | "local" | "none")
}

fn key(pair: &str) -> &str {
    pair.split_once('=').map_or(pair, |(key, _)| key)
}

/// The parts of a flag's value that have no effect.
fn inert_parts<'a>(command: &str, flag: &str, value: &'a str) -> Vec<&'a str> {
    let options =
        |index: usize| value.split(':').nth(index).into_iter().flat_map(|options| options.split(',')).map(key);
    match flag {
        "mount" | "mount-add" | "network" | "network-add" => {
            value.split(',').map(key).filter(|field| FIELDS.split(' ').any(|inert| inert == *field)).collect()
        }
        "volume" => options(2).filter(|option| !matches!(*option, "ro" | "rw")).collect(),
        "tmpfs" => options(1).filter(|option| !TMPFS_OPTIONS.contains(option)).collect(),
        "log-driver" if is_inert_log_driver(value) => vec![value],
        "opt" if command == "network create" && !NETWORK_OPTIONS.contains(&key(value)) => vec![key(value)],
        // Only the port has an effect: a manager always listens on all addresses.
        "listen-addr" => options(0).filter(|address| !matches!(*address, "0.0.0.0" | "eth0")).collect(),
        _ => Vec::new(),
    }
}

/// Whether a flag has no modelled effect in this command, although its name is modelled in others.
fn is_inert_in(command: &str, flag: &str) -> bool {
    match command.trim_start_matches("container ").trim_start_matches("image ") {
        "run" | "create" => flag == "attach",
        "build" | "compose build" => matches!(flag, "network" | "progress"),
        "network disconnect" => flag == "force",
        _ => false,
    }
}

/// Whether Docker's client accepts a flag and then drops it (docker/cli `cli/command/service/update.go` and `opts.go`).
fn is_ignored_by_docker(command: &str, flag: &str, flags: &ParsedFlags) -> bool {
    match (command, flag) {
        ("service create" | "service update", "log-opt") => !flags.changed("log-driver"),
        ("service update", "health-start-interval" | "max-concurrent" | "memory-swap" | "memory-swappiness") => true,
        _ => false,
    }
}

/// One message for each given flag, or part of its value, that has no effect.
pub fn assumptions(command: &str, flags: &ParsedFlags) -> Vec<Text> {
    let (mut settings, mut messages) = (Vec::new(), Vec::new());
    for flag in flags.given().collect::<BTreeSet<_>>() {
        if is_ignored_by_docker(command, flag, flags) {
            messages.push(t!(assume_docker_ignores, setting = format!("--{flag}")));
            continue;
        }
        if CPU_FLAGS.contains(&flag) {
            messages.push(t!(load_limit_without_keys, setting = format!("--{flag}")));
        }
        if is_inert_in(command, flag) || (FLAGS.contains(flag) && FLAGS.split(' ').any(|inert| inert == flag)) {
            settings.push(format!("--{flag}"));
        }
        let parts = flags.all(flag).flat_map(|value| inert_parts(command, flag, value));
        settings.extend(parts.map(|part| format!("--{flag} {part}")));
    }
    messages.extend(settings.iter().map(|setting| t!(assume_no_effect, setting)));
    messages
}
