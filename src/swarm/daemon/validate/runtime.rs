//! The checks that runc makes on sysctls and resource limits, and the form of its errors.

use super::Settings;
use crate::swarm::api::{ApiError, ErrorCause};
use crate::swarm::daemon::engine::Container;

const TASK_ERROR: &str = "failed to create task for container: ";
const MOUNT_HINT: &str = ": Are you trying to mount a directory onto a file (or vice-versa)? Check if the specified host path exists and is the expected type";

/// The sysctls of an IPC namespace, besides `fs.mqueue.*`.
const IPC_SYSCTLS: [&str; 8] = ["msgmax", "msgmnb", "msgmni", "sem", "shm_rmid_forced", "shmall", "shmmax", "shmmni"];

/// Resource limits, in the order of the kernel's numbers.
const RLIMITS: &str =
    "cpu fsize data stack core rss nproc nofile memlock as locks sigpending msgqueue nice rtprio rttime";

/// The exit code that a container shows after a failed start (moby's `setExitCodeFromError`).
pub(in crate::swarm::daemon) fn start_exit_code(error: &str) -> i32 {
    let missing = ["not a directory", "executable file not found", "no such file or directory"];
    match error.strip_prefix(TASK_ERROR) {
        Some(reason) if reason.contains("permission denied") => 126,
        Some(reason) if missing.iter().any(|phrase| reason.contains(phrase)) => 127,
        _ => 128,
    }
}

pub(super) fn task_error(reason: &str) -> ApiError {
    let hint = if reason.ends_with("not a directory") { MOUNT_HINT } else { "" };
    let message = format!("{TASK_ERROR}{reason}{hint}");
    ApiError::new(if start_exit_code(&message) == 128 { 500 } else { 400 }, message)
}

fn runc_error(reason: &str) -> ApiError {
    task_error(&format!("failed to create shim task: OCI runtime create failed: runc create failed: {reason}"))
}

/// An error of the process that runc starts inside the container's namespaces.
pub(super) fn init_error(reason: &str) -> ApiError {
    runc_error(&format!("unable to start container process: error during container init: {reason}"))
}

pub(super) fn verify(container: &Container, settings: &Settings<'_>) -> Result<(), ApiError> {
    let spec = settings.spec;
    spec.sysctls.keys().try_for_each(|key| verify_sysctl(key, container, settings))?;
    for limit in &spec.ulimits {
        let number = RLIMITS.split(' ').position(|name| name.eq_ignore_ascii_case(&limit.name));
        let number =
            number.ok_or_else(|| runc_error(&format!("wrong rlimit value: RLIMIT_{}", limit.name.to_uppercase())))?;
        // -1 means unlimited.
        if limit.soft.cast_unsigned() > limit.hard.cast_unsigned() {
            return Err(runc_error(&format!(
                "unable to start container process: error setting rlimits for ready process: error setting rlimit type {number}: invalid argument"
            )));
        }
    }
    Ok(())
}

/// A container may set only the sysctls of its own namespaces.
fn verify_sysctl(key: &str, container: &Container, settings: &Settings<'_>) -> Result<(), ApiError> {
    let key =
        if key.split('.').next().is_some_and(|first| first.contains('/')) { key.replace('/', ".") } else { key.into() };
    let refuse = |reason: &str| runc_error(&format!("sysctl \"{key}\" {reason}"));
    let reason = match key.split_once('.').unwrap_or_default() {
        (group, name) if (group == "kernel" && IPC_SYSCTLS.contains(&name)) || key.starts_with("fs.mqueue.") => {
            (settings.host.ipc == "host").then_some("is not allowed in the hosts ipc namespace")
        }
        ("net", _) => container.uses_host_network().then_some("not allowed in host network namespace"),
        ("kernel", "domainname") if settings.host.uts != "host" => None,
        ("kernel", "hostname") if settings.host.uts != "host" => {
            Some("is not allowed as it conflicts with the OCI \"hostname\" field")
        }
        _ => {
            return Err(
                refuse("is not in a separate kernel namespace").because(ErrorCause::HostSysctl(key.as_str().into()))
            );
        }
    };
    reason.map_or(Ok(()), |reason| Err(refuse(reason)))
}
