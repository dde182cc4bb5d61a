//! Validation and resolution of the networks, secrets and configs that a service spec references
//! (control-plane.md §1.5).

use super::{networks, spec};
use crate::swarm::api::{self, ApiError, Code, FileKind};
use crate::swarm::object::{FileKey, ServiceSpec, TaskReferences};
use crate::swarm::store::State;
use std::sync::Arc;

/// Replaces network names with IDs, as the engine does before calling SwarmKit.
///
/// # Errors
///
/// A network does not exist.
pub fn resolve_network_names(spec: &mut api::ServiceSpec, state: &State) -> Result<(), ApiError> {
    for attachment in &mut spec.task_template_mut().networks {
        attachment.target = networks::find(state, &attachment.target)?.id.text();
    }
    Ok(())
}

/// Checks that secret and config references are complete and have distinct targets.
///
/// # Errors
///
/// SwarmKit's error for the first invalid reference.
pub fn check_targets(container: &api::ContainerSpec) -> Result<(), ApiError> {
    let secrets = container.secrets.iter().map(|secret| (&secret.id, &secret.name, &secret.file));
    let configs = container.configs.iter().map(|config| (&config.id, &config.name, &config.file));
    check(FileKind::Secret, secrets)?;
    check(FileKind::Config, configs)
}

fn check<'a>(
    kind: FileKind,
    references: impl Iterator<Item = (&'a String, &'a String, &'a api::FileTarget)>,
) -> Result<(), ApiError> {
    let noun = kind.noun();
    let mut targets: Vec<(&str, &str)> = Vec::new();
    for (id, name, file) in references {
        let target = &file.name;
        if id.is_empty() || name.is_empty() {
            return Err(spec::invalid(format!("malformed {noun} reference")));
        }
        if *file == api::FileTarget::default() {
            return Err(spec::invalid(format!("malformed {noun} reference, no target provided")));
        }
        if target.is_empty() {
            return Err(spec::invalid(format!("malformed file {noun} reference, invalid target file name provided")));
        }
        if let Some((_, other)) = targets.iter().find(|(existing, _)| *existing == target) {
            return Err(spec::invalid(format!(
                "{noun} references '{other}' and '{name}' have a conflicting target: '{target}'"
            )));
        }
        targets.push((target, name));
    }
    Ok(())
}

/// Rejects an explicit attachment to the ingress network.
///
/// # Errors
///
/// The spec references the ingress network.
pub fn check_networks(spec: &ServiceSpec, state: &State) -> Result<(), ApiError> {
    for attachment in &spec.task.api.networks {
        if let Some(network) = state.network_by_id(&attachment.target).filter(|network| network.spec.ingress) {
            let text = format!("Service cannot be explicitly attached to the ingress network \"{}\"", network.name());
            return Err(spec::invalid(text));
        }
    }
    Ok(())
}

/// Checks that an ingress network exists if the spec publishes an ingress port.
///
/// # Errors
///
/// The ingress network is missing.
pub fn check_ingress(spec: &ServiceSpec, state: &State) -> Result<(), ApiError> {
    if spec.task.ports.iter().any(|port| port.ingress) && state.ingress().is_none() {
        let text = "service needs ingress network, but no ingress network is present";
        return Err(ApiError::grpc(Code::FailedPrecondition, text));
    }
    Ok(())
}

/// Resolves the spec's references to store keys, and records them in the spec.
///
/// # Errors
///
/// A secret or config does not exist with the given ID and name.
pub fn resolve(spec: &mut ServiceSpec, state: &State) -> Result<(), ApiError> {
    let api = &spec.task.api;
    let container = &api.container_spec;
    if api.networks.is_empty() && container.secrets.is_empty() && container.configs.is_empty() {
        return Ok(());
    }
    let networks =
        api.networks.iter().filter_map(|attachment| Some(state.network_by_id(&attachment.target)?.key)).collect();
    let secrets = container.secrets.iter().map(|secret| (&secret.id, &secret.name));
    let configs = container.configs.iter().map(|config| (&config.id, &config.name));
    let mut files = find(FileKind::Secret, secrets, state)?;
    files.extend(find(FileKind::Config, configs, state)?);
    Arc::make_mut(&mut spec.task).uses = Arc::new(TaskReferences { networks, files });
    Ok(())
}

fn find<'a>(
    kind: FileKind,
    references: impl Iterator<Item = (&'a String, &'a String)>,
    state: &State,
) -> Result<Vec<FileKey>, ApiError> {
    let (mut keys, mut missing) = (Vec::new(), Vec::new());
    for (id, name) in references {
        match state.files_called(kind, id).find(|file| file.id.has_text(id) && **file.name() == **name) {
            Some(file) => keys.push(file.key),
            None => missing.push(name.as_str()),
        }
    }
    if missing.is_empty() {
        return Ok(keys);
    }
    let plural = if missing.len() > 1 { "s" } else { "" };
    Err(spec::invalid(format!("{}{plural} not found: {}", kind.noun(), missing.join(", "))))
}
