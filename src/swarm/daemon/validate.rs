//! The checks that the engine makes when it creates and starts a container, in moby's order. Tasks, `docker run` and the
//! Engine API all pass through them.
//!
//! An error at creation rejects a task, and an error at the start fails it (control-plane.md §2.4).
//!
//! Source: moby `daemon/create.go`, `daemon/container.go`, `daemon/daemon_unix.go` and `daemon/start.go`.

mod capabilities;
pub(super) mod executable;
pub(super) mod logging;
mod mount_points;
pub(super) mod resources;
mod runtime;
mod start;
pub(super) mod volumes;

use super::engine::{Container, Engine, Owner};
use super::image::Contents;
use super::mounts::{self, HostFileSystem};
use super::program::signal;
use super::tree::{normalize_path, parent_dir};
use crate::swarm::api::go::quote;
use crate::swarm::api::{
    ApiError, ContainerCreate, ContainerSpec, ErrorCause, HealthConfig, HostOptions, LogConfig, MountFailure,
    MountRequest, Resources, go,
};
use crate::swarm::object::{NodeDescription, Task};
pub(super) use runtime::start_exit_code;
use std::borrow::Cow;
use std::net::IpAddr;

const MAX_HOSTNAME_BYTES: usize = 64;

/// Succeeds, or holds Docker's error message.
type Check = Result<(), String>;

/// Fails with `message` if `invalid` holds.
fn reject_if(invalid: bool, message: impl FnOnce() -> String) -> Check {
    if invalid { Err(message()) } else { Ok(()) }
}

/// The settings of a container, whether they come from a task or from a create request.
pub(super) struct Settings<'a> {
    spec: &'a ContainerSpec,
    host: Cow<'a, HostOptions>,
    limits: Option<&'a Resources>,
    /// The create request of a standalone container.
    request: Option<&'a ContainerCreate>,
}

impl<'a> Settings<'a> {
    pub fn of_request(request: &'a ContainerCreate) -> Self {
        let (host, limits) = (Cow::Borrowed(&request.host), Some(&request.limits));
        Self { spec: &request.spec, host, limits, request: Some(request) }
    }

    /// `spec` is the task's container spec with its templates expanded.
    fn of_task(task: &'a Task, spec: &'a ContainerSpec) -> Self {
        let resources = task.spec.api.resources.as_ref();
        let log =
            task.log_driver.as_ref().map(|log| LogConfig { driver: log.name.clone(), config: log.options.clone() });
        let host = HostOptions {
            log: log.unwrap_or_default(),
            isolation: spec.isolation.clone(),
            memory_swappiness: resources.and_then(|resources| resources.memory_swappiness),
            ..HostOptions::default()
        };
        let limits = resources.and_then(|resources| resources.limits.as_ref());
        Self { spec, host: Cow::Owned(host), limits, request: None }
    }

    fn of_container(container: &'a Container) -> Self {
        match &container.owner {
            Owner::Task(task) => Self::of_task(task, container.spec()),
            Owner::User(standalone) => Self::of_request(&standalone.order),
        }
    }

    /// The mounts that `-v` and `--tmpfs` request. Those of `--mount` are in the spec.
    fn short_mounts(&self) -> &'a [MountRequest] {
        self.request.map_or(&[], |request| &request.mounts)
    }

    /// The checks that precede the search for the image (moby's `verifyContainerSettings`).
    pub fn verify(&self, node: &NodeDescription, disk: &HostFileSystem) -> Result<(), ApiError> {
        if self.host.uts == "host" && !self.spec.hostname.is_empty() {
            return Err(invalid("conflicting options: hostname and the UTS mode".into()));
        }
        self.verify_process().map_err(invalid)?;
        if self.request.is_some_and(|request| request.auto_remove && !matches!(&*request.restart, "" | "no")) {
            return Err(invalid("can't create 'AutoRemove' container with restart policy".into()));
        }
        self.spec.mounts.iter().try_for_each(|mount| mounts::verify(mount, disk))?;
        self.verify_host_config().map_err(invalid)?;
        self.verify_hostname().map_err(invalid)?;
        resources::verify(self.limits, &self.host, node)
            .map_err(|message| invalid(message).because(ErrorCause::InvalidLimits))?;
        self.verify_platform().map_err(invalid)
    }

    fn verify_process(&self) -> Check {
        let ContainerSpec { dir, stop_signal, env, healthcheck, .. } = self.spec;
        reject_if(!dir.is_empty() && !dir.starts_with('/'), || {
            format!("the working directory '{dir}' is invalid, it needs to be an absolute path")
        })?;
        reject_if(!stop_signal.is_empty() && signal(stop_signal).is_none(), || {
            format!("invalid signal: {stop_signal}")
        })?;
        if let Some(variable) = env.iter().find(|variable| variable.is_empty() || variable.starts_with('=')) {
            return Err(format!("invalid environment variable: {variable}"));
        }
        healthcheck.as_ref().map_or(Ok(()), verify_healthcheck)
    }

    fn verify_host_config(&self) -> Check {
        if let Some(request) = self.request {
            request.hosts.iter().try_for_each(|(name, address)| verify_extra_host(name, address))?;
            if let Some(port) = request.ports.iter().find(|port| port.target == 0) {
                return Err(format!("invalid port specification: \"0/{}\"", port.protocol));
            }
            verify_restart_policy(request)?;
        }
        for line in &self.spec.hosts {
            if let [address, name, ..] = line.split_whitespace().collect::<Vec<_>>()[..] {
                verify_extra_host(name, address)?;
            }
        }
        capabilities::verify(self.spec)?;
        let isolation = &self.host.isolation;
        reject_if(!isolation.is_empty() && !isolation.eq_ignore_ascii_case("default"), || {
            format!("invalid isolation '{isolation}' on linux")
        })?;
        reject_if(self.host.annotations.contains_key(""), || {
            "invalid Annotations: the empty string is not permitted as an annotation key".into()
        })
    }

    fn verify_hostname(&self) -> Check {
        let hostname = &self.spec.hostname;
        reject_if(hostname.len() > MAX_HOSTNAME_BYTES, || {
            format!("hostname {} is too long (maximum {MAX_HOSTNAME_BYTES} bytes)", quote(hostname))
        })
    }

    fn verify_platform(&self) -> Check {
        let host = &*self.host;
        let joins = |mode: &str| mode.strip_prefix("container:").is_some_and(|name| !name.is_empty());
        reject_if(!matches!(&*host.ipc, "" | "none" | "private" | "shareable" | "host") && !joins(&host.ipc), || {
            format!("invalid IPC mode: {}", host.ipc)
        })?;
        reject_if(!matches!(&*host.pid, "" | "host") && !joins(&host.pid), || {
            format!("invalid PID mode: {}", host.pid)
        })?;
        reject_if(host.shm_size < 0, || "SHM size can not be less than 0".into())?;
        reject_if(!matches!(&*host.uts, "" | "host"), || format!("invalid UTS mode: {}", host.uts))?;
        let score = self.spec.oom_score_adj;
        reject_if(!(-1000..=1000).contains(&score), || {
            format!("Invalid value {score}, range for oom score adj is [-1000, 1000]")
        })?;
        reject_if(!matches!(&*host.runtime, "" | "runc" | "io.containerd.runc.v2"), || {
            format!("unknown or invalid runtime name: {}", host.runtime)
        })?;
        let mut tmpfs = self.short_mounts().iter().filter(|mount| mount.kind == "tmpfs");
        tmpfs.try_for_each(|mount| mounts::verify_target(&mount.target))?;
        reject_if(!matches!(&*host.cgroupns, "" | "host" | "private"), || {
            format!("invalid cgroup namespace mode: {}", host.cgroupns)
        })
    }

    /// The checks that follow once the image is found (moby's `create`).
    pub fn verify_with_image(&self, image: &Contents, engine: &Engine, node: &NodeDescription) -> Result<(), ApiError> {
        let commands = [&self.spec.command, &self.spec.args, &image.entrypoint, &image.cmd];
        let is_known = image.built || (image.base == "scratch" && image.name.is_empty() && !image.id.is_empty());
        if is_known && commands.iter().all(|words| words.is_empty()) {
            return Err(invalid("no command specified".into()));
        }
        logging::verify(&self.host.log, node).map_err(invalid)?;
        self.verify_security_options().map_err(|message| ApiError::new(500, message))?;
        volumes::verify_mount_points(self, engine, node).map_err(|error| error.because(MountFailure::Other))?;
        let dir = normalize_path(&self.spec.dir);
        let is_file = |path: &str| path != "/" && image.has_file(path);
        if is_file(&dir) {
            return Err(ApiError::new(500, format!("Cannot mkdir: {dir} is not a directory")));
        }
        match parent_dir(&dir) {
            parent if is_file(parent) => Err(ApiError::new(500, format!("mkdir {parent}: not a directory"))),
            _ => Ok(()),
        }
    }

    fn verify_security_options(&self) -> Check {
        if let Some(spec) = self.spec.privileges.as_ref().and_then(|privileges| privileges.credential_spec.as_ref()) {
            let (scheme, source) =
                if spec.file.is_empty() { ("registry", &spec.registry) } else { ("file", &spec.file) };
            return Err(format!("invalid --security-opt 2: \"credentialspec={scheme}://{source}\""));
        }
        for option in &self.host.security {
            let form = match option.split_once('=').or_else(|| option.split_once(':')) {
                None if matches!(&**option, "no-new-privileges" | "writable-cgroups" | "disable") => continue,
                Some(("label" | "apparmor" | "seccomp", _) | ("systempaths", "unconfined")) => continue,
                Some(("no-new-privileges" | "writable-cgroups", value)) if go::boolean(value).is_ok() => continue,
                None => 1,
                Some(_) => 2,
            };
            return Err(format!("invalid --security-opt {form}: {}", quote(option)));
        }
        Ok(())
    }
}

impl Engine {
    /// Checks that a task's container can be created. The agent makes some checks before it calls the engine.
    pub(super) fn check_task(
        &self,
        task: &Task,
        spec: &ContainerSpec,
        image: &Contents,
        node: &NodeDescription,
    ) -> Result<(), ApiError> {
        spec.mounts.iter().try_for_each(mounts::verify_for_task)?;
        let configured = |mount: &&crate::swarm::api::Mount| volumes::driver_of(mount).is_some();
        for mount in spec.mounts.iter().filter(configured) {
            volumes::verify_volume_of(mount, self, node).map_err(|error| error.because(MountFailure::Other))?;
        }
        let settings = Settings::of_task(task, spec);
        settings.verify(node, &self.paths)?;
        settings.verify_with_image(image, self, node)
    }
}

fn invalid(message: String) -> ApiError {
    ApiError::new(400, message)
}

fn verify_healthcheck(config: &HealthConfig) -> Check {
    let minimum = |name: &str, nanos: i64| {
        reject_if(nanos != 0 && nanos < 1_000_000, || format!("{name} in Healthcheck cannot be less than 1ms"))
    };
    minimum("Interval", config.interval)?;
    minimum("Timeout", config.timeout)?;
    reject_if(config.retries < 0, || "Retries in Healthcheck cannot be negative".into())?;
    minimum("StartPeriod", config.start_period)?;
    minimum("StartInterval", config.start_interval)
}

fn verify_extra_host(name: &str, address: &str) -> Check {
    reject_if(name.is_empty(), || format!("bad format for add-host: {}", quote(&format!(":{address}"))))?;
    let is_address = address.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
    reject_if(address != "host-gateway" && !is_address, || {
        format!("invalid IP address in add-host: {}", quote(address))
    })
}

fn verify_restart_policy(request: &ContainerCreate) -> Check {
    let problem = match (request.restart.as_str(), request.restart_limit) {
        ("" | "on-failure", _) | ("no" | "always" | "unless-stopped", 0) => return Ok(()),
        ("no" | "always" | "unless-stopped", _) => "maximum retry count can only be used with 'on-failure'".to_owned(),
        (policy, _) => {
            format!("unknown policy '{policy}'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'")
        }
    };
    Err(format!("invalid restart policy: {problem}"))
}

/// Go's `strconv.Atoi`.
pub(super) fn parse_int(text: &str) -> Result<i64, String> {
    use std::num::IntErrorKind::{NegOverflow, PosOverflow};
    text.parse().map_err(|error: std::num::ParseIntError| {
        let reason =
            if matches!(error.kind(), PosOverflow | NegOverflow) { "value out of range" } else { "invalid syntax" };
        format!("strconv.Atoi: parsing {}: {reason}", quote(text))
    })
}
