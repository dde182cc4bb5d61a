//! `docker stack deploy`: creates missing networks, secrets and configs, then creates or updates the services.
//!
//! cli.md §10.3, §10.5. Objects of each kind are processed in alphabetical order.

use super::{service_create, stack, stack_file};
use crate::docker::compose::Project;
use crate::docker::compose::convert::{self, IMAGE};
use crate::docker::compose::expose::ExposedPorts;
use crate::docker::format;
use crate::docker::script::{Context, Finish, Stop, Wait};
use crate::swarm::api::{
    ConfigReference, FileKind, FileTarget, Filters, Request, Response, SecretReference, Service, ServiceSpec,
};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// Value of `--resolve-image`: when to query the registry for an image's digest.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ResolveImage {
    Always,
    Changed,
    Never,
}

/// Deploys a stack, or updates one.
pub fn deploy(context: &mut Context) -> Result<Finish, Stop> {
    let name = context.arguments()[0].as_str();
    stack::check_name(name)?;
    let project = stack_file::project(context)?;
    let resolve = match context.flags.text("resolve-image").unwrap_or("always") {
        "always" => ResolveImage::Always,
        "changed" => ResolveImage::Changed,
        "never" => ResolveImage::Never,
        other => return Err(Stop::Failed(format!("invalid option {other} for flag --resolve-image"))),
    };
    let detach = context.flags.boolean("detach");
    if detach.is_none() {
        context.err(
            "Since --detach=false was not specified, tasks will be created in the background.\n\
             In a future release, --detach=false will become the default.\n",
        );
    }
    if !*context.once(|context| Ok(context.info()??.swarm.control_available))? {
        let text = "this node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to connect this \
                    node to swarm and try again";
        return Err(Stop::Failed(text.into()));
    }
    if context.flags.is_set("prune") {
        context.once(|context| prune(context, name, &project))?;
    }
    context.once(|context| deploy_networks(context, name, &project))?;
    context.once(|context| deploy_files(context, FileKind::Secret, name, &project))?;
    context.once(|context| deploy_files(context, FileKind::Config, name, &project))?;
    let specs = specs(context, name, &project)?;
    let existing = context.once(|context| {
        let services = stack::services_of(context, name)??;
        Ok(BTreeMap::from_iter(services.into_iter().map(|service| (service.spec.name.clone(), service))))
    })?;
    super::distribution::forward_credentials(context)?;
    let ids = context.map(&specs, |context, spec, _| deploy_service(context, spec.clone(), &existing, resolve))?;
    let mut waits = VecDeque::new();
    if detach == Some(false) {
        let quiet = context.flags.is_set("quiet");
        waits.extend(ids.iter().cloned().map(|service| Wait::Service { service, quiet, named: true }));
    }
    Ok(Finish { errors: Vec::new(), waits })
}

/// Removes services that are no longer in the Compose files.
fn prune(context: &mut Context, name: &str, project: &Project) -> Result<(), Stop> {
    let services = match stack::services_of(context, name)? {
        Ok(services) => services,
        Err(error) => {
            context.err(format!("Failed to list services: {}\n", error.text));
            return Ok(());
        }
    };
    let kept: BTreeSet<String> = project.services.keys().map(|key| convert::scoped(name, key)).collect();
    stack::remove_services(context, services.iter().filter(|service| !kept.contains(&service.spec.name)))?;
    Ok(())
}

fn deploy_networks(context: &mut Context, name: &str, project: &Project) -> Result<(), Stop> {
    let (to_create, external) = convert::networks(name, project);
    for network in external.iter().filter(|network| convert::is_user_defined(network)) {
        match context.network(network, "")? {
            Ok(found) if found.scope == "swarm" => {}
            Ok(found) => {
                let scope = &found.scope;
                return Err(Stop::Failed(format!(
                    "network \"{network}\" is declared as external, but it is not in the right scope: \"{scope}\" instead \
                     of \"swarm\""
                )));
            }
            Err(error) if error.is_not_found() => {
                return Err(Stop::Failed(format!(
                    "network \"{network}\" is declared as external, but could not be found. You need to create a \
                     swarm-scoped network before the stack is deployed"
                )));
            }
            Err(error) => return Err(error.into()),
        }
    }
    let existing = stack::networks_of(context, name)??;
    for (network, request) in to_create {
        if existing.iter().any(|existing| existing.name == network) {
            continue;
        }
        context.out(format!("Creating network {network}\n"));
        context
            .create(Request::NetworkCreate(Box::new(request)))?
            .map_err(|error| format!("failed to create network {network}: {}", error.text))?;
    }
    Ok(())
}

/// Creates or updates secrets or configs. All files are read before the first request.
fn deploy_files(context: &mut Context, kind: FileKind, name: &str, project: &Project) -> Result<(), Stop> {
    let noun = kind.noun();
    let mut specs = Vec::new();
    for mut source in convert::files(kind, name, project) {
        if let Some(path) = source.path {
            let content = context.file(&path)?.map_err(|error| format!("open {path}: {error}"))?;
            source.spec.data = content.to_vec();
        }
        specs.push(source.spec);
    }
    specs.sort_by(|a, b| a.name.cmp(&b.name));
    for spec in specs {
        let name = spec.name.clone();
        match context.file_object(kind, &name)? {
            Ok(file) => {
                let request = Request::FileUpdate { kind, id: file.id.clone(), version: file.version.index, spec };
                context.order(&request)?.map_err(|error| format!("failed to update {noun} {name}: {}", error.text))?;
            }
            Err(error) if error.is_not_found() => {
                context.out(format!("Creating {noun} {name}\n"));
                context
                    .create(Request::FileCreate { kind, spec })?
                    .map_err(|error| format!("failed to create {noun} {name}: {}", error.text))?;
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

/// Builds the service specs, sorted by name, and reports the ports that they expose.
fn specs(context: &mut Context, name: &str, project: &Project) -> Result<Arc<Vec<ServiceSpec>>, Stop> {
    // The command reruns after each response, so whatever takes time for each service is done once.
    let keys = context.once(|_| Ok(Vec::from_iter(project.services.keys().cloned())))?;
    let specs = context.map(&keys, |context, key, _| {
        let service = &project.services[key];
        let service_error = |error: String| Stop::Failed(format!("service {key}: {error}"));
        let secrets = resolve_files(context, FileKind::Secret, name, (key, service), project)?;
        let secrets = secrets.into_iter().map(|(id, name, file)| SecretReference { file, id, name }).collect();
        let configs = resolve_files(context, FileKind::Config, name, (key, service), project)?;
        let configs = configs.into_iter().map(|(id, name, file)| ConfigReference { file, id, name }).collect();
        convert::service(name, key, service, project, secrets, configs).map_err(service_error)
    })?;
    context.once(|context| {
        for (key, service) in &project.services {
            context.exposed.push(ExposedPorts::of(convert::scoped(name, key), service));
        }
        Ok(())
    })?;
    Ok(specs)
}

/// Resolves a service's secrets or configs to `(id, name, target)`, sorted by name.
fn resolve_files(
    context: &mut Context,
    kind: FileKind,
    name: &str,
    (key, service): (&str, &Map<String, Value>),
    project: &Project,
) -> Result<Vec<(String, String, FileTarget)>, Stop> {
    let service_error = |error: String| Stop::Failed(format!("service {key}: {error}"));
    let references = convert::file_references(kind, name, service, project).map_err(service_error)?;
    if references.is_empty() {
        return Ok(Vec::new());
    }
    let mut filters = Filters::default();
    references.iter().for_each(|(name, _)| filters.add("name", name));
    let files = context.files(kind, filters)?.map_err(|error| service_error(error.text))?;
    let mut resolved = Vec::new();
    for (name, target) in references {
        match files.iter().find(|file| file.spec.name == name) {
            Some(file) => resolved.push((file.id.clone(), name, target)),
            None => return Err(service_error(format!("{} not found: {name}", kind.noun()))),
        }
    }
    resolved.sort_by(|a, b| a.1.cmp(&b.1));
    Ok(resolved)
}

/// Creates or updates a service, and returns its ID.
fn deploy_service(
    context: &mut Context,
    mut spec: ServiceSpec,
    existing: &BTreeMap<String, Service>,
    resolve: ResolveImage,
) -> Result<String, Stop> {
    let name = spec.name.clone();
    let image = spec.task_template.container_spec.image.clone();
    let Some(service) = existing.get(&name) else {
        context.out(format!("Creating service {name}\n"));
        spec.task_template_mut().container_spec.image = format::with_default_tag(&image);
        let request = Request::ServiceCreate { spec: Box::new(spec), query_registry: resolve != ResolveImage::Never };
        let created = context.request(&request)?;
        return match created.map_err(|error| format!("failed to create service {name}: {}", error.text))? {
            // Like Docker, print the daemon's warnings only for updates.
            Response::ServiceCreated { id, .. } => Ok(id),
            _ => Err(Stop::Failed("swarmlab: unexpected response type from the daemon".into())),
        };
    };
    context.out(format!("Updating service {name} (id: {})\n", service.id));
    let same_image = service.spec.labels.get(IMAGE) == Some(&image);
    let stored = &service.spec.task_template;
    let container = &mut spec.task_template_mut().container_spec;
    container.image = match resolve != ResolveImage::Always && same_image {
        true => stored.container_spec.image.clone(),
        false => format::with_default_tag(&image),
    };
    spec.task_template_mut().force_update = stored.force_update;
    let request = Request::ServiceUpdate {
        id: service.id.clone(),
        version: service.version.index,
        spec: Box::new(spec),
        rollback: false,
        query_registry: resolve == ResolveImage::Always || (resolve == ResolveImage::Changed && !same_image),
    };
    let response = context.request(&request)?;
    let response = response.map_err(|error| format!("failed to update service {name}: {}", error.text))?;
    if let Response::ServiceUpdated { warnings } = response {
        service_create::warn(context, &warnings);
    }
    Ok(service.id.clone())
}
