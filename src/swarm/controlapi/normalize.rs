//! The canonical form of a service spec: what is left after the engine converts it to SwarmKit's protobuf types and back.
//!
//! Enums get their default or their canonical spelling, and fields that SwarmKit lacks are dropped. The conversion precedes
//! SwarmKit's validation, so its errors have no gRPC prefix.
//!
//! Source: moby `daemon/cluster/convert` (`ServiceSpecToGRPC`, `serviceSpecFromGRPC`, `containerToGRPC`).

use crate::swarm::api::{
    ApiError, BindOptions, ContainerSpec, CredentialSpec, EndpointSpec, FileTarget, Mount, ResourceRequirements,
    ServiceMode, ServiceSpec, UpdateConfig,
};

/// Returns the canonical form of `spec`. Two specs that SwarmKit cannot tell apart become equal.
pub(super) fn service(mut spec: ServiceSpec) -> Result<ServiceSpec, ApiError> {
    convert(&mut spec).map_err(|message| ApiError::new(400, message))?;
    Ok(spec)
}

fn convert(spec: &mut ServiceSpec) -> Result<(), String> {
    let template = spec.task_template_mut();
    template.resources.iter_mut().try_for_each(resources)?;
    exact(&mut template.runtime, &["container"]).map_err(|_| "unsupported runtime")?;
    container(&mut template.container_spec)?;
    if let Some(policy) = &mut template.restart_policy {
        exact(&mut policy.condition, &["any", "none", "on-failure"])
            .map_err(|value| format!("invalid RestartCondition: {value:?}"))?;
        policy.max_attempts.get_or_insert(0);
    }
    spec.update_config.iter_mut().chain(&mut spec.rollback_config).try_for_each(update_config)?;
    spec.endpoint_spec.iter_mut().try_for_each(endpoint)?;
    match &mut spec.mode {
        ServiceMode::Replicated { replicas } => *replicas = replicas.or(Some(1)),
        ServiceMode::ReplicatedJob { max_concurrent, total_completions } => {
            *max_concurrent = max_concurrent.or(Some(1));
            *total_completions = total_completions.or(*max_concurrent);
        }
        ServiceMode::Global {} | ServiceMode::GlobalJob {} => {}
    }
    Ok(())
}

/// Checks an enum value. An empty one becomes the first of `names`, and an unknown one is returned as the error.
fn exact(value: &mut String, names: &[&str]) -> Result<(), String> {
    if value.is_empty() {
        *value = names[0].into();
    }
    if names.contains(&value.as_str()) { Ok(()) } else { Err(value.clone()) }
}

/// Like [`exact`], for an enum that is matched in any case.
fn any_case(value: &mut String, names: &[&str]) -> Result<(), String> {
    if names.iter().any(|name| name.eq_ignore_ascii_case(value)) {
        value.make_ascii_lowercase();
    }
    exact(value, names)
}

/// Like [`any_case`], but an unknown value silently becomes the default.
fn lenient(value: &mut String, names: &[&str]) {
    if any_case(value, names).is_err() {
        *value = names[0].into();
    }
}

fn resources(resources: &mut ResourceRequirements) -> Result<(), String> {
    if let Some(limits) = &mut resources.limits {
        limits.generic_resources.clear();
    }
    if let Some(reservations) = &mut resources.reservations {
        reservations.pids = 0;
        for resource in &mut reservations.generic_resources {
            resource.named_resource_spec.take_if(|_| resource.discrete_resource_spec.is_some());
        }
    }
    if resources.swap_bytes.is_some() && resources.limits.as_ref().is_none_or(|limits| limits.memory_bytes == 0) {
        return Err("memory swap provided, but no memory-limit was set".into());
    }
    Ok(())
}

fn container(container: &mut ContainerSpec) -> Result<(), String> {
    lenient(&mut container.isolation, &["default", "process", "hyperv"]);
    if let Some(credentials) = container.privileges.as_ref().and_then(|privileges| privileges.credential_spec.as_ref())
    {
        credential_spec(credentials).map_err(|reason| format!("invalid CredentialSpec: {reason}"))?;
    }
    if container.configs.iter().any(|config| config.file == FileTarget::default()) {
        return Err("invalid Config: either File or Runtime should be set".into());
    }
    container.mounts.iter_mut().try_for_each(mount)
}

fn credential_spec(spec: &CredentialSpec) -> Result<(), String> {
    let sources = [("config", &spec.config), ("file", &spec.file), ("registry", &spec.registry)];
    let set: Vec<&str> = sources.iter().filter(|(_, value)| !value.is_empty()).map(|(name, _)| *name).collect();
    match set[..] {
        [] => Err(r#"must either provide "file", "registry", or "config" for credential spec"#.into()),
        [_] => Ok(()),
        [first, second] => Err(format!("cannot specify both {first:?} and {second:?} credential specs")),
        _ => Err(r#"cannot specify both "config", "file", and "registry" credential specs"#.into()),
    }
}

fn mount(mount: &mut Mount) -> Result<(), String> {
    any_case(&mut mount.kind, &["bind", "volume", "tmpfs", "npipe", "cluster"])
        .map_err(|value| format!("invalid MountType: {value:?}"))?;
    mount.consistency.clear();
    (mount.image_options, mount.cluster_options) = (None, None);
    // [quirk] The engine passes on only these two bind options.
    if let Some(BindOptions { mut propagation, non_recursive, .. }) = mount.bind_options.take()
        && (non_recursive || !propagation.is_empty())
    {
        any_case(&mut propagation, &["rprivate", "private", "rshared", "shared", "rslave", "slave"])
            .map_err(|value| format!("invalid MountPropagation: {value:?}"))?;
        mount.bind_options = Some(BindOptions { propagation, non_recursive, ..BindOptions::default() });
    }
    Ok(())
}

fn update_config(config: &mut UpdateConfig) -> Result<(), String> {
    exact(&mut config.failure_action, &["pause", "continue", "rollback"])
        .map_err(|value| format!("unrecognized update failure action {value}"))?;
    exact(&mut config.order, &["stop-first", "start-first"])
        .map_err(|value| format!("unrecognized update order {value}"))
}

fn endpoint(endpoint: &mut EndpointSpec) -> Result<(), String> {
    exact(&mut endpoint.mode, &["vip", "dnsrr"]).map_err(|value| format!("invalid resolution mode: {value:?}"))?;
    for port in &mut endpoint.ports {
        lenient(&mut port.protocol, &["tcp", "udp", "sctp"]);
        lenient(&mut port.publish_mode, &["ingress", "host"]);
    }
    Ok(())
}
