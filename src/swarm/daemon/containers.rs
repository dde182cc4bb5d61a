//! Container lookup, logs, labels and the rows of `docker ps` (cli.md §5.8).

mod create;
mod inspect;
mod lifecycle;
mod list;
mod stats;

use super::Daemon;
use super::engine::networking::bound_ports;
use super::engine::{Container, ContainerState, Owner};
use super::health::HealthStatus;
use super::images::usage::writable_size;
use crate::engine::{Duration, Time};
use crate::swarm::api::{
    Answer, ApiError, ContainerSummary, Labels, LogLine, LogOptions, Response, human_duration, time::rfc3339,
};
use crate::swarm::object::Id;
use std::sync::Arc;

impl Daemon<'_> {
    pub(super) fn find_container(&self, name: &str) -> Result<&Container, ApiError> {
        let all = || self.engine.containers.values();
        if let Some(container) = all().find(|c| c.id.text() == name || &*c.name == name) {
            return Ok(container);
        }
        let mut by_prefix = all().filter(|c| !name.is_empty() && c.id.text().starts_with(name));
        match (by_prefix.next(), by_prefix.next()) {
            (Some(container), None) => Ok(container),
            (Some(_), Some(_)) => Err(ApiError::new(400, format!("multiple IDs found with provided prefix: {name}"))),
            (None, _) => Err(ApiError::new(404, format!("No such container: {name}"))),
        }
    }

    pub(super) fn container_logs(&self, name: &str, options: &LogOptions) -> Answer {
        let container = self.find_container(name)?;
        if !container.has_log() {
            return Err(ApiError::new(501, "configured logging driver does not support reading").into());
        }
        Ok(Response::Logs(Arc::new(filter_log(log_of(container, self.cx.now), options))))
    }
}

/// Applies `--since` and `--tail`.
pub(super) fn filter_log(lines: Vec<LogLine>, options: &LogOptions) -> Vec<LogLine> {
    let since = options.since.unwrap_or(i64::MIN);
    let mut lines: Vec<_> = lines.into_iter().filter(|line| line.at >= since).collect();
    if let Some(tail) = options.tail {
        let skip = lines.len().saturating_sub(usize::try_from(tail).unwrap_or(usize::MAX));
        lines.drain(..skip);
    }
    lines
}

/// Maximum number of periodic lines in a container's log.
const MAX_PERIODIC_LOG_LINES: i64 = 1000;

/// A container's log: its command's output, and the lines that its image's server would have written by `now`.
pub(super) fn log_of(container: &Container, now: Time) -> Vec<LogLine> {
    log_since(container, Time::MIN, now)
}

/// Like [`log_of`], but may leave out lines before `since`.
pub(super) fn log_since(container: &Container, since: Time, now: Time) -> Vec<LogLine> {
    let mut lines = log_of_run(container, since, now);
    lines.splice(..0, container.earlier_log.iter().filter(|line| line.at >= since.nanos()).cloned());
    lines
}

/// The log of the current or last run.
fn log_of_run(container: &Container, since: Time, now: Time) -> Vec<LogLine> {
    let (from, until) = match container.state {
        // The last start failed, and the run before it is in the earlier log.
        ContainerState::Exited { .. } if container.error.is_some() => return Vec::new(),
        ContainerState::Running { since } => (since, now),
        ContainerState::Exited { at, .. } => (container.started_at.unwrap_or(container.created_at), at),
        ContainerState::Created | ContainerState::Starting => return Vec::new(),
    };
    let details = log_attributes(container);
    let line = |at: Time, text: &str| LogLine {
        at: at.nanos(),
        stderr: false,
        task: container.task().map(|task| task.id.text()),
        service: container.task().map(|task| task.service_id.text()),
        details: details.clone(),
        node: Some(container.node_id.text()),
        text: text.replace("{time}", &rfc3339(at.nanos())[11..19]).replace("{hostname}", &container.id.text()[..12]),
    };
    let (output, blank) =
        (container.runtime.output.iter().flat_map(|output| output.between(since, until)), line(from, ""));
    let output_line = |(at, stderr, text): (Time, bool, Arc<str>)| LogLine {
        at: at.nanos(),
        stderr,
        text: text.to_string(),
        ..blank.clone()
    };
    let mut lines: Vec<LogLine> = output.map(output_line).collect();
    let Some(from) = container.runtime.serving_since.or(container.program.own.then_some(from)) else { return lines };
    lines.extend(container.behaviour.log.iter().map(|text| line(from, text)));
    lines.extend(container.behaviour.log_errors.iter().map(|text| LogLine { stderr: true, ..line(from, text) }));
    if let Some((every, text)) = &container.behaviour.log_every {
        let step = every.as_nanos().max(1_000_000);
        let count = (until - from).as_nanos() / step;
        // The line at time zero is among the startup lines above.
        for number in (count - MAX_PERIODIC_LOG_LINES).max(1)..=count {
            lines.push(line(from + Duration::from_nanos(number * step), text));
        }
    }
    let accesses = container.visits.iter().filter(|access| access.at <= until);
    lines.extend(accesses.map(|access| LogLine { text: access.line(container), ..line(access.at, "") }));
    if container.script || container.runtime.output.is_some() {
        lines.sort_by_key(|line| line.at);
    }
    lines
}

/// The attributes that the log driver adds to each line: the configured labels, variables and tag.
fn log_attributes(container: &Container) -> Labels {
    let Some((_, options)) = container.log_config() else { return Labels::new() };
    let mut details = Labels::new();
    let option_values = |option: &str| options.get(option).map(|all| all.split(',')).into_iter().flatten();
    let labels = labels(container);
    for key in option_values("labels") {
        details.extend(labels.get(key).map(|value| (key.to_owned(), value.clone())));
    }
    let variables = &container.spec().env;
    for key in option_values("env") {
        let variable = variables.iter().filter_map(|variable| variable.split_once('=')).find(|(name, _)| *name == key);
        details.extend(variable.map(|(_, value)| (key.to_owned(), value.to_owned())));
    }
    details.extend(options.get("tag").map(|tag| ("tag".to_owned(), tag.clone())));
    details
}

/// A container's labels, including those of its image and those that Swarm adds.
pub(super) fn labels(container: &Container) -> Labels {
    let mut labels = container.contents.labels.clone();
    labels.extend(labels_of(&container.owner, &container.name, container.node_id));
    labels
}

/// Like [`labels`], without the image's, for a container that may have been removed.
pub(super) fn labels_of(owner: &Owner, name: &str, node_id: Id) -> Labels {
    let task = match owner {
        Owner::User(standalone) => return standalone.order.spec.labels.clone(),
        Owner::Task(task) => task,
    };
    let mut labels = task.spec.api.container_spec.labels.clone();
    for (key, value) in [
        ("com.docker.swarm.task", String::new()),
        ("com.docker.swarm.task.id", task.id.text()),
        ("com.docker.swarm.task.name", name.to_owned()),
        ("com.docker.swarm.node.id", node_id.text()),
        ("com.docker.swarm.service.id", task.service_id.text()),
        ("com.docker.swarm.service.name", task.service_name.to_string()),
    ] {
        labels.insert(key.to_owned(), value);
    }
    labels
}

/// Builds a row of `docker ps`. Ages are relative to `wall_time`, the current time on the host's clock.
fn summary(container: &Container, now: Time, wall_time: Time) -> ContainerSummary {
    let age = || human_duration((wall_time - container.state_stamp).as_nanos());
    let health = container.health_now(now).map(|health| health.status());
    let (state, status) = match container.state {
        ContainerState::Created | ContainerState::Starting => ("created", "Created".to_owned()),
        ContainerState::Running { .. } if container.paused.is_some() => ("paused", format!("Up {} (Paused)", age())),
        ContainerState::Running { .. } => ("running", format!("Up {}{}", age(), health_suffix(health))),
        ContainerState::Exited { code, .. } if container.is_restarting() => {
            ("restarting", format!("Restarting ({code}) {} ago", age()))
        }
        ContainerState::Exited { code, .. } => ("exited", format!("Exited ({code}) {} ago", age())),
    };
    let mut ports: Vec<String> = Vec::new();
    if container.runs() {
        ports = port_column(container);
    }
    let mut networks: Vec<String> = match (container.own(), container.task()) {
        (Some(standalone), _) => standalone.endpoints.iter().map(|endpoint| endpoint.network.clone()).collect(),
        (None, Some(task)) => task.networks.iter().map(|attachment| attachment.network.name().to_string()).collect(),
        (None, None) => Vec::new(),
    };
    networks.sort();
    if networks.is_empty() {
        networks.push("bridge".into());
    }
    ContainerSummary {
        id: container.id.text(),
        names: vec![container.name.to_string()],
        image: container.image.to_string(),
        command: container.program.command.to_string(),
        created: container.created_stamp.nanos(),
        state: state.into(),
        status,
        health: health.map_or("none", HealthStatus::as_str).into(),
        ports: ports.join(", "),
        labels: labels(container),
        size_rw: writable_size(container),
        size_root_fs: writable_size(container) + crate::swarm::daemon::images::unpacked_size(&container.behaviour),
        mounts: container
            .mounts
            .iter()
            .map(|mount| &mount.source)
            .filter(|source| !source.is_empty())
            .cloned()
            .collect(),
        networks,
    }
}

/// The `PORTS` column: exposed ports, and the bindings of those that are published.
fn port_column(container: &Container) -> Vec<String> {
    let on_host = container
        .own()
        .is_some_and(|standalone| standalone.endpoints.iter().any(|endpoint| endpoint.network == "host"));
    if on_host {
        return Vec::new();
    }
    let mut ports: Vec<String> = container.exposed().iter().map(|port| format!("{port}/tcp")).collect();
    for binding in bound_ports(container) {
        let (published, target, protocol) = (binding.published, binding.target, binding.protocol);
        ports.retain(|exposed| *exposed != format!("{target}/{protocol}"));
        if binding.address.is_empty() {
            ports.push(format!("0.0.0.0:{published}->{target}/{protocol}"));
            ports.push(format!("[::]:{published}->{target}/{protocol}"));
        } else {
            ports.push(format!("{}:{published}->{target}/{protocol}", binding.address));
        }
    }
    ports
}

/// The health suffix of the `STATUS` column.
fn health_suffix(health: Option<HealthStatus>) -> &'static str {
    match health {
        None => "",
        Some(HealthStatus::Starting) => " (health: starting)",
        Some(HealthStatus::Healthy) => " (healthy)",
        Some(HealthStatus::Unhealthy) => " (unhealthy)",
    }
}
