//! `docker service update`: reads the spec, applies the flags, and sends it back with the version that was read.
//!
//! cli.md §8. As in Docker 29, the update does not resolve the image at the registry.

use super::service_create::{
    ROLLBACK_FLAGS, UPDATE_FLAGS, finish, name_of, restart_policy, set_resources, update_config, warn, with_value,
};
use super::{health, service_carried, service_generic, service_references};
use crate::docker::flags::ParsedFlags;
use crate::docker::format;
use crate::docker::script::{Context, Finish, Stop};
use crate::swarm::api::{EndpointSpec, Labels, Mount, PortConfig, Request, Response, ServiceMode, ServiceSpec};
use std::collections::BTreeMap;

/// Updates a service, or reverts it with `--rollback`.
pub fn update(context: &mut Context) -> Result<Finish, Stop> {
    let flags = context.flags;
    let name = context.arguments()[0].as_str();
    let service = context.service(name, false)??;
    let mut spec = service.spec.clone();
    let rollback = flags.is_set("rollback");
    if rollback {
        if flags.given().any(|name| !matches!(name, "rollback" | "detach" | "quiet")) {
            return Err(Stop::Failed("other flags may not be combined with --rollback".into()));
        }
    } else {
        apply_flags(context, &mut spec)?;
        service_references::update_networks(context, spec.task_template_mut())?;
        service_references::update_files(context, &mut spec.task_template_mut().container_spec)?;
    }
    let request = Request::ServiceUpdate {
        id: service.id.clone(),
        version: service.version.index,
        spec: Box::new(spec),
        rollback,
        query_registry: false,
    };
    super::distribution::forward_credentials(context)?;
    send(context, &request)?;
    context.out(format!("{name}\n"));
    finish(context, name)
}

/// Sends an update and prints its warnings.
pub fn send(context: &mut Context, request: &Request) -> Result<(), Stop> {
    if let Response::ServiceUpdated { warnings } = context.request(request)?? {
        warn(context, &warnings);
    }
    Ok(())
}

fn apply_flags(context: &Context, spec: &mut ServiceSpec) -> Result<(), Stop> {
    let flags = context.flags;
    let set = |field: &mut String, name: &str| {
        if let Some(text) = flags.text(name) {
            text.clone_into(field);
        }
    };
    labels(flags, &mut spec.labels, "label-add", "label-rm");
    let task = spec.task_template_mut();
    let container = &mut task.container_spec;
    labels(flags, &mut container.labels, "container-label-add", "container-label-rm");
    set(&mut container.image, "image");
    container.image = format::with_default_tag(&container.image);
    if let Some(args) = flags.words("args") {
        container.args = args;
    }
    if let Some(command) = flags.words("entrypoint") {
        container.command = command;
    }
    environment(context, &mut container.env);
    mounts(context, &mut container.mounts)?;
    set(&mut container.dir, "workdir");
    set(&mut container.user, "user");
    set(&mut container.hostname, "hostname");
    set(&mut container.isolation, "isolation");
    set(&mut container.stop_signal, "stop-signal");
    container.init = flags.boolean("init").or(container.init);
    health::update_container(flags, container);
    service_carried::update(flags, container)?;
    container.stop_grace_period = flags.duration("stop-grace-period").or(container.stop_grace_period);
    if flags.any_changed(&["limit-cpu", "limit-memory", "limit-pids", "reserve-cpu", "reserve-memory"]) {
        set_resources(flags, task.resources.get_or_insert_default());
    }
    // Docker accepts `--memory-swap` and `--memory-swappiness` here, but does not apply them.
    service_generic::update(flags, task)?;
    task.log_driver = service_carried::log_driver(flags).or(task.log_driver.take());
    task.restart_policy = restart_policy(flags, task.restart_policy.take());
    placement(flags, task);
    if let Some(count) = flags.unsigned("replicas") {
        match &mut spec.mode {
            ServiceMode::Replicated { replicas } => *replicas = Some(count),
            _ => return Err(Stop::Failed("replicas can only be used with replicated mode".into())),
        }
    }
    spec.update_config = update_config(flags, UPDATE_FLAGS, spec.update_config.take());
    spec.rollback_config = update_config(flags, ROLLBACK_FLAGS, spec.rollback_config.take());
    endpoint(flags, &mut spec.endpoint_spec);
    if flags.is_set("force") {
        spec.task_template_mut().force_update = spec.task_template.force_update.saturating_add(1);
    }
    Ok(())
}

fn labels(flags: &ParsedFlags, labels: &mut Labels, add: &str, remove: &str) {
    for key in flags.all(remove) {
        labels.remove(key);
    }
    labels.extend(flags.labels(add));
}

/// Applies `--mount-add`, replacing any mount with the same target, then `--mount-rm`. Sorts by source, then target.
fn mounts(context: &Context, mounts: &mut Vec<Mount>) -> Result<(), Stop> {
    let flags = context.flags;
    if !flags.any_changed(&["mount-add", "mount-rm"]) {
        return Ok(());
    }
    let added = flags.mounts("mount-add", &context.environment.directory);
    for (index, mount) in added.iter().enumerate() {
        if added[..index].iter().any(|other| other.target == mount.target) {
            return Err(Stop::Failed("duplicate mount target".into()));
        }
    }
    mounts.retain(|existing| !added.iter().any(|mount| mount.target == existing.target));
    mounts.extend(added);
    mounts.retain(|existing| !flags.all("mount-rm").any(|target| target == existing.target));
    mounts.sort_by(|a, b| (&a.source, &a.target).cmp(&(&b.source, &b.target)));
    Ok(())
}

/// Applies `--env-rm`, then `--env-add`. Existing variables are updated in place; new ones are appended.
fn environment(context: &Context, env: &mut Vec<String>) {
    let flags = context.flags;
    for name in flags.all("env-rm") {
        env.retain(|variable| name_of(variable) != name_of(name));
    }
    for variable in flags.all("env-add").map(|variable| with_value(context, variable)) {
        match env.iter_mut().find(|existing| name_of(existing) == name_of(&variable)) {
            Some(existing) => *existing = variable,
            None => env.push(variable),
        }
    }
}

fn placement(flags: &ParsedFlags, task: &mut crate::swarm::api::TaskSpec) {
    if flags.any_changed(&["constraint-add", "constraint-rm"]) {
        let constraints = &mut task.placement.get_or_insert_default().constraints;
        for added in flags.all("constraint-add") {
            if !constraints.iter().any(|existing| existing == added) {
                constraints.push(added.to_owned());
            }
        }
        constraints.retain(|existing| !flags.all("constraint-rm").any(|removed| removed == existing));
        constraints.sort();
    }
    if flags.any_changed(&["placement-pref-add", "placement-pref-rm"]) {
        let preferences = &mut task.placement.get_or_insert_default().preferences;
        let removed = flags.preferences("placement-pref-rm");
        preferences.retain(|existing| !removed.contains(existing));
        preferences.extend(flags.preferences("placement-pref-add"));
    }
    if let Some(max) = flags.unsigned("replicas-max-per-node") {
        task.placement.get_or_insert_default().max_replicas = max;
    }
}

fn endpoint(flags: &ParsedFlags, endpoint: &mut Option<EndpointSpec>) {
    if let Some(mode) = flags.text("endpoint-mode") {
        mode.clone_into(&mut endpoint.get_or_insert_default().mode);
    }
    if flags.any_changed(&["publish-add", "publish-rm"]) {
        let ports = &mut endpoint.get_or_insert_default().ports;
        *ports = updated_ports(flags, ports);
    }
}

/// Applies `--publish-rm`, matching on target, protocol and mode, then `--publish-add`, skipping ports that the service
/// already had.
fn updated_ports(flags: &ParsedFlags, ports: &[PortConfig]) -> Vec<PortConfig> {
    let protocol = |port: &PortConfig| if port.protocol.is_empty() { "tcp".into() } else { port.protocol.clone() };
    let mode = |port: &PortConfig| {
        if port.publish_mode.is_empty() { "ingress".into() } else { port.publish_mode.clone() }
    };
    let key =
        |port: &PortConfig| format!("{}:{}/{}/{}", port.published_port, port.target_port, protocol(port), mode(port));
    let existing: BTreeMap<String, &PortConfig> = ports.iter().rev().map(|port| (key(port), port)).collect();
    let removed = flags.ports("publish-rm");
    let is_removed = |port: &PortConfig| {
        let same = |other: &PortConfig| {
            port.target_port == other.target_port && protocol(port) == protocol(other) && mode(port) == mode(other)
        };
        removed.iter().any(same)
    };
    let mut kept: Vec<PortConfig> =
        existing.values().filter(|port| !is_removed(port)).map(|port| (*port).clone()).collect();
    kept.extend(flags.ports("publish-add").into_iter().filter(|port| !existing.contains_key(&key(port))));
    kept.sort_by_key(key);
    kept
}
