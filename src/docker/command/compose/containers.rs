//! `docker compose up`, `down` and `ps`: a project as standalone containers on one host, found again by their labels.

use super::project::{dependencies, load, start_order};
use super::{Source, list, read, targets, text};
use crate::docker::command::container::{LISTING, container_row};
use crate::docker::command::run::create_container;
use crate::docker::compose::Project;
use crate::docker::compose::convert::{self, NAMESPACE};
use crate::docker::invocation::unmodelled;
use crate::docker::rows::{self, Listing};
use crate::docker::script::{Context, Finish, Stop};
use crate::i18n::t;
use crate::swarm::api::split_tmpfs;
use crate::swarm::api::{
    ContainerCreate, ContainerSummary, EndpointRequest, FileKind, Filters, Labels, MountRequest, PortRequest, Request,
    ServiceMode, VolumeCreate,
};
use serde_json::{Map, Value, json};
use sha2::{Digest, Sha256};
use std::sync::Arc;

const PROJECT: &str = "com.docker.compose.project";
const SERVICE: &str = "com.docker.compose.service";
const NUMBER: &str = "com.docker.compose.container-number";
const CONFIG_HASH: &str = "com.docker.compose.config-hash";

/// The command is replayed after each response, so its cost grows with the square of this.
const MAX_CONTAINERS: u64 = 100;

/// Service keys that are loaded but have no effect on the containers.
const INERT_KEYS: &str = "cap_add cap_drop cgroup_parent cgroupns_mode credential_spec devices dns_search domainname expose \
    external_links ipc isolation links mac_address oom_score_adj pid privileged security_opt shm_size sysctls ulimits userns_mode";

const PS: Listing = Listing {
    headers: &[
        ("ID", "CONTAINER ID"),
        ("Name", "NAME"),
        ("Names", "NAMES"),
        ("Image", "IMAGE"),
        ("Command", "COMMAND"),
        ("Service", "SERVICE"),
        ("RunningFor", "CREATED"),
        ("State", "STATE"),
        ("Status", "STATUS"),
        ("Ports", "PORTS"),
    ],
    table: "{{.Name}}\t{{.Image}}\t{{.Command}}\t{{.Service}}\t{{.RunningFor}}\t{{.Status}}\t{{.Ports}}",
    ..LISTING
};

fn in_project(name: &str) -> Filters {
    let mut filters = Filters::default();
    filters.add("label", &format!("{PROJECT}={name}"));
    filters
}

fn label<'a>(container: &'a ContainerSummary, key: &str) -> &'a str {
    container.labels.get(key).map_or("", String::as_str)
}

fn name_of(container: &ContainerSummary) -> &str {
    container.names.first().map_or("", |name| name.trim_start_matches('/'))
}

/// Replaces the stack's label with those of a Compose project.
fn relabel(labels: &mut Labels, project: &str) {
    labels.remove(NAMESPACE);
    labels.insert(PROJECT.into(), project.into());
}

fn report(context: &mut Context, kind: &str, name: &str, event: &str) {
    context.err(format!(" {kind} {name} {event}\n"));
}

fn remove(context: &mut Context, container: &ContainerSummary, volumes: bool) -> Result<(), Stop> {
    context.order(&Request::ContainerStop { id: container.id.clone(), timeout: None, signal: None })??;
    report(context, "Container", name_of(container), "Stopped");
    context.order(&Request::ContainerRemove { id: container.id.clone(), force: true, volumes })??;
    report(context, "Container", name_of(container), "Removed");
    Ok(())
}

/// Returns the containers of the file's services. The others are removed or reported.
fn without_orphans(context: &mut Context, source: &Source) -> Result<Vec<ContainerSummary>, Stop> {
    let all = context.containers(true, None, in_project(&source.name))??;
    let is_defined = |container: &ContainerSummary| source.merged["services"].get(label(container, SERVICE)).is_some();
    let (defined, orphans): (Vec<_>, Vec<_>) = all.iter().cloned().partition(is_defined);
    if context.flags.is_set("remove-orphans") {
        orphans.iter().try_for_each(|orphan| remove(context, orphan, false))?;
    } else if !orphans.is_empty() {
        let names = orphans.iter().map(name_of).collect::<Vec<_>>().join(" ");
        context.err(format!(
            "Found orphan containers ([{names}]) for this project. Use --remove-orphans to remove them.\n"
        ));
    }
    Ok(defined)
}

fn create_networks(context: &mut Context, name: &str, project: &mut Project) -> Result<(), Stop> {
    for network in project.networks.values_mut() {
        network.entry("driver").or_insert("bridge".into());
    }
    let mut attached = project.clone();
    attached.services.retain(|_, service| service.contains_key("networks"));
    let (own, external) = convert::networks(name, &attached);
    let existing = context.networks(Filters::default())??;
    let exists = |name: &str| existing.iter().any(|network| network.name == name);
    if let Some(network) = external.iter().find(|network| !exists(network)) {
        return Err(format!("network {network} declared as external, but could not be found").into());
    }
    for (network, mut request) in own.into_iter().filter(|(network, _)| !exists(network)) {
        relabel(&mut request.labels, name);
        let created = context.create(Request::NetworkCreate(Box::new(request)))?;
        created.map_err(|error| format!("failed to create network {network}: {}", error.text))?;
        report(context, "Network", &network, "Created");
    }
    Ok(())
}

fn create_volumes(context: &mut Context, name: &str, project: &Project) -> Result<(), Stop> {
    for volume in project.volumes.values().map(|volume| json!(volume)) {
        let pairs = |key: &str| -> Labels {
            volume[key].as_object().into_iter().flatten().map(|(key, value)| (key.clone(), text(value))).collect()
        };
        let (volume_name, driver) = (text(&volume["name"]), text(&volume["driver"]));
        let mut request =
            VolumeCreate { name: volume_name.clone(), driver, labels: pairs("labels"), options: pairs("driver_opts") };
        if context.volume(&volume_name)?.is_ok() {
            continue;
        } else if volume["external"] == true {
            return Err(format!("external volume {volume_name:?} not found").into());
        }
        relabel(&mut request.labels, name);
        context.create_volume(request)??;
        report(context, "Volume", &volume_name, "Created");
    }
    Ok(())
}

/// Compose has no store for secrets and configs, so it bind-mounts their files.
fn file_mounts(name: &str, service: &Map<String, Value>, project: &Project) -> Result<Vec<MountRequest>, String> {
    let mut mounts = Vec::new();
    for (kind, section, folder) in
        [(FileKind::Secret, &project.secrets, "/run/secrets"), (FileKind::Config, &project.configs, "/")]
    {
        for (object, target) in convert::file_references(kind, name, service, project)? {
            let definition =
                section.values().find(|definition| definition.get("name").is_some_and(|name| *name == object));
            let source = definition.and_then(|definition| definition.get("file")).map(text);
            let source = source.ok_or_else(|| format!("unsupported external {} {object}", kind.noun()))?;
            let target = crate::shell::absolute(folder, &target.name);
            mounts.push(MountRequest { kind: "bind".into(), source, target, read_only: true, makes_source: false });
        }
    }
    Ok(mounts)
}

/// The request for a service's containers, without a name, and their number.
fn container_template(
    context: &mut Context,
    source: &Source,
    project: &Project,
    name: &str,
) -> Result<(ContainerCreate, u64), Stop> {
    let definition = &project.services[name];
    let value = json!(definition);
    let service = convert::service(&source.name, name, definition, project, Vec::new(), Vec::new())?;
    let deploy = value["deploy"].as_object().into_iter().flat_map(Map::keys);
    let deploy =
        deploy.filter(|key| !["replicas", "resources"].contains(&key.as_str())).map(|key| format!("deploy.{key}"));
    let resources = ["limits/cpus", "limits/pids", "reservations"].into_iter();
    let resources = resources.filter(|path| value["deploy"]["resources"].pointer(&format!("/{path}")).is_some());
    let inert = INERT_KEYS.split_whitespace().filter(|key| definition.contains_key(*key)).map(str::to_owned);
    for setting in
        inert.chain(deploy).chain(resources.map(|path| format!("deploy.resources.{}", path.replace('/', "."))))
    {
        context.assume(t!(assume_no_effect, setting = format!("docker compose: {setting}")));
    }
    let task = Arc::unwrap_or_clone(service.task_template);
    let mut spec = task.container_spec;
    spec.privileges = None;
    if spec.image.is_empty() {
        spec.image = format!("{}-{name}", source.name);
    }
    relabel(&mut spec.labels, &source.name);
    spec.labels.insert(SERVICE.into(), name.into());
    let mut endpoints = Vec::new();
    for (key, attachment) in value["networks"].as_object().into_iter().flatten() {
        let network = project.networks.get(key).and_then(|network| network.get("name")).map(text).unwrap_or_default();
        let aliases = list(&attachment["aliases"]).into_iter().chain([name.to_owned()]).collect();
        endpoints.push(EndpointRequest { network, aliases, address: text(&attachment["ipv4_address"]) });
    }
    if let Some(mode) = value["network_mode"].as_str() {
        if mode.contains(':') {
            return Err(unmodelled(&format!("network_mode: {mode}")).into());
        }
        endpoints.push(EndpointRequest { network: mode.into(), ..EndpointRequest::default() });
    }
    let number = |value: &Value| value.as_u64().and_then(|port| u16::try_from(port).ok()).unwrap_or(0);
    let ports = value["ports"].as_array().into_iter().flatten().map(|port| PortRequest {
        target: number(&port["target"]),
        protocol: port["protocol"].as_str().unwrap_or("tcp").into(),
        published: number(&port["published"]),
        address: text(&port["host_ip"]),
    });
    let mut mounts = file_mounts(&source.name, definition, project)?;
    // Unlike a task, a Compose container gets its missing bind sources created.
    for bind in spec.mounts.extract_if(.., |mount| mount.kind == "bind") {
        let (source, target, read_only) = (bind.source, bind.target, bind.read_only);
        mounts.push(MountRequest { kind: bind.kind, source, target, read_only, makes_source: true });
    }
    for options in spec.mounts.iter_mut().filter_map(|mount| mount.volume_options.as_mut()) {
        options.labels.remove(NAMESPACE);
    }
    let restart = value["restart"].as_str().unwrap_or("no");
    let (restart, limit) = restart.split_once(':').unwrap_or((restart, "0"));
    let mut template = ContainerCreate {
        name: text(&value["container_name"]),
        limits: task.resources.and_then(|resources| resources.limits).unwrap_or_default(),
        ports: ports.collect(),
        network: endpoints.first().map_or("default", |endpoint| &endpoint.network).to_owned(),
        endpoints,
        restart: restart.into(),
        restart_limit: limit.parse().unwrap_or(0),
        tty: spec.tty,
        open_stdin: spec.open_stdin,
        read_only: spec.read_only,
        mounts,
        spec,
        ..ContainerCreate::default()
    };
    if let Some(driver) = task.log_driver {
        (template.host.log.driver, template.host.log.config) = (driver.name, driver.options);
    }
    let replicas = match service.mode {
        ServiceMode::Replicated { replicas: Some(replicas) } => replicas,
        _ => 1,
    };
    // The number of replicas is left out, so that scaling keeps the other containers.
    let image = context
        .image(&template.spec.image)?
        .map(|image| image.id.clone())
        .ok()
        .filter(|_| definition.contains_key("build"));
    template = template.with_tmpfs(list(&value["tmpfs"]).iter().map(|text| split_tmpfs(text)));
    let hash = Sha256::digest(format!("{template:?} {image:?}"));
    template.spec.labels.insert(CONFIG_HASH.into(), hex::encode(hash));
    Ok((template, replicas))
}

/// Fails unless the dependencies that must complete have done so.
fn await_dependencies(context: &mut Context, source: &Source, service: &str) -> Result<(), Stop> {
    for (other, condition) in dependencies(source, service) {
        if condition == "service_healthy" {
            context.assume(t!(tools_compose_healthy, service));
        } else if condition == "service_completed_successfully" {
            let containers = context.containers(true, None, in_project(&source.name))??;
            for container in containers.iter().filter(|container| label(container, SERVICE) == other) {
                let status = context.wait_container(&container.id, false)??;
                if status != 0 {
                    return Err(format!("service {other:?} didn't complete successfully: exit {status}").into());
                }
            }
        }
    }
    Ok(())
}

pub fn up(context: &mut Context) -> Result<Finish, Stop> {
    let source = read(context)?;
    let order = start_order(&source)?;
    let mut project = load(context, &source, &order)?;
    let replicas = |service: &Map<String, Value>| service.get("deploy").and_then(|deploy| deploy["replicas"].as_u64());
    if project.services.values().map(|service| replicas(service).unwrap_or(1)).fold(0, u64::saturating_add)
        > MAX_CONTAINERS
    {
        return Err(unmodelled(&format!("docker compose with more than {MAX_CONTAINERS} containers")).into());
    }
    if !context.flags.is_set("detach") {
        context.assume(t!(tools_compose_attached));
    }
    let existing = without_orphans(context, &source)?;
    for target in targets(context, &source, &order)? {
        if context.flags.is_set("build") || context.image(&target.build.tags[0])?.is_err() {
            target.build(context)?;
        }
    }
    create_networks(context, &source.name, &mut project)?;
    create_volumes(context, &source.name, &project)?;
    for service in &order {
        let (template, replicas) = container_template(context, &source, &project, service)?;
        await_dependencies(context, &source, service)?;
        let mut kept = Vec::new();
        for container in existing.iter().filter(|container| label(container, SERVICE) == service) {
            let number = label(container, NUMBER).parse().unwrap_or(u64::MAX);
            let is_current = container.labels.get(CONFIG_HASH) == template.spec.labels.get(CONFIG_HASH);
            if number <= replicas && is_current && !context.flags.is_set("force-recreate") {
                kept.push((number, container));
            } else {
                remove(context, container, false)?;
            }
        }
        for number in 1..=replicas {
            let mut request = template.clone();
            if request.name.is_empty() {
                request.name = format!("{}-{service}-{number}", source.name);
            }
            request.spec.labels.insert(NUMBER.into(), number.to_string());
            let id = match kept.iter().find(|(other, _)| *other == number) {
                Some((_, container)) if container.state == "running" => {
                    report(context, "Container", &request.name, "Running");
                    continue;
                }
                Some((_, container)) => container.id.clone(),
                None => {
                    let id = create_container(context, &request)??;
                    report(context, "Container", &request.name, "Created");
                    id
                }
            };
            context.order(&Request::ContainerStart(id))??;
            report(context, "Container", &request.name, "Started");
        }
    }
    Ok(Finish::default())
}

pub fn down(context: &mut Context) -> Result<Finish, Stop> {
    let (source, volumes) = (read(context)?, context.flags.is_set("volumes"));
    let (order, mut containers) = (start_order(&source)?, without_orphans(context, &source)?);
    containers.retain(|container| order.iter().any(|service| service == label(container, SERVICE)));
    containers.sort_by_key(|container| order.iter().position(|service| service == label(container, SERVICE)));
    containers.iter().rev().try_for_each(|container| remove(context, container, volumes))?;
    if volumes {
        for volume in context.volumes(in_project(&source.name))??.iter() {
            let removed = context.order(&Request::VolumeRemove { name: volume.name.clone(), force: false })?;
            report(
                context,
                "Volume",
                &volume.name,
                if removed.is_ok() { "Removed" } else { "Resource is still in use" },
            );
        }
    }
    for network in context.networks(in_project(&source.name))??.iter() {
        let removed = context.order(&Request::NetworkRemove(network.id.clone()))?;
        report(context, "Network", &network.name, if removed.is_ok() { "Removed" } else { "Resource is still in use" });
    }
    Ok(Finish::default())
}

pub fn ps(context: &mut Context) -> Result<Finish, Stop> {
    let (source, flags, requested) = (read(context)?, context.flags, context.arguments());
    let mut containers = context.containers(flags.is_set("all"), None, in_project(&source.name))??.to_vec();
    containers
        .retain(|container| requested.is_empty() || requested.iter().any(|name| name == label(container, SERVICE)));
    containers.sort_by(|a, b| a.names.cmp(&b.names));
    let row = |container: &ContainerSummary| {
        let row = container_row(context, container, false, false).with("Name", name_of(container));
        let row = row.with("Service", label(container, SERVICE)).with("Project", source.name.as_str());
        if flags.is_set("quiet") { row.with("ID", container.id.as_str()) } else { row }
    };
    let table: Vec<_> = containers.iter().map(row).collect();
    rows::print(context, &PS, &table, flags.is_set("quiet"))?;
    Ok(Finish::default())
}
