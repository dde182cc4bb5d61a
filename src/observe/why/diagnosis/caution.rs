//! What a suggested command can destroy. Every answer asks this module about its command, so no rule can omit the warning.

use super::context::Context;
use super::finding::some_of;
use super::stack;
use crate::i18n::{Text, t};
use crate::swarm::api::{ContainerSpec, MountRequest};
use crate::swarm::daemon::engine::filesystem::volume_path;
use crate::swarm::daemon::volumes::is_anonymous_name;
use crate::swarm::object::Service;
use crate::swarm::world::Host;

/// Flags of `docker service update` that replace no task.
const IN_PLACE: [&str; 5] = ["-d", "--label-add", "--label-rm", "--replicas", "--update-order"];

/// Where a service's running tasks write, and what becomes of it when they are replaced.
enum Data<'a> {
    /// Each task gets a new volume at this path.
    PerTask { path: &'a str, has_files: bool },
    /// This volume or directory stays on its node.
    PerNode(&'a str),
}

/// The warnings for a command line.
pub(super) fn of(cx: &Context<'_>, line: &str) -> Vec<Text> {
    let line = line.replace(['\'', '(', ')'], "");
    let mut warnings: Vec<Text> = line.split([';', '&']).flat_map(|command| of_command(cx, command)).collect();
    warnings.dedup();
    warnings
}

/// Whether a command line removes a service or a member.
pub(super) fn is_irreversible(line: &str) -> bool {
    ["--force-new-cluster", "swarm leave", "--prune", "node rm", "node demote"].iter().any(|part| line.contains(part))
}

fn of_command(cx: &Context<'_>, command: &str) -> Vec<Text> {
    let words: Vec<&str> = command.split_whitespace().collect();
    let host = match words[..] {
        ["ssh", name, ..] => cx.world.host_named(name).unwrap_or(cx.here),
        _ => cx.here,
    };
    let host = cx.world.host(host);
    let docker = words.iter().position(|word| *word == "docker").map_or(&[][..], |at| &words[at + 1..]);
    match docker {
        ["swarm", "init", "--force-new-cluster"] => vec![t!(caution_force_new_cluster, node = host.name)],
        ["swarm", "leave", ..] if host.disk.raft.is_some() => vec![t!(caution_manager_leaves, node = host.name)],
        ["swarm", "leave", ..] => vec![t!(caution_worker_leaves, node = host.name)],
        ["service", "rollback", .., name] => Vec::from_iter(cx.service(name).and_then(|own| rolling_back(cx, own))),
        ["service", "update", flags @ .., name] => {
            Vec::from_iter(cx.service(name).and_then(|own| updating(cx, own, flags)))
        }
        ["stack", "deploy", rest @ ..] => {
            let services = cx.services().filter(|service| stack::of(service).is_some_and(|own| rest.contains(&own)));
            let (dropped, kept): (Vec<&Service>, _) = services.partition(|service| stack::is_dropped(cx, service));
            let removes = t!(caution_prune, services = some_of(dropped.iter().map(|service| service.name())));
            let replaced = kept.iter().filter_map(|service| replacing(cx, service, false));
            rest.contains(&"--prune").then_some(removes).into_iter().chain(replaced).collect()
        }
        _ => Vec::new(),
    }
}

fn rolling_back(cx: &Context<'_>, service: &Service) -> Option<Text> {
    let previous = service.previous_spec.as_ref().map(|previous| &previous.task.api.container_spec);
    let discards = previous.and_then(|previous| discarding(cx, service, previous, &previous.image));
    discards.or_else(|| replacing(cx, service, had_other_constraints(service)))
}

fn updating(cx: &Context<'_>, service: &Service, flags: &[&str]) -> Option<Text> {
    if flags.iter().all(|word| !word.starts_with('-') || IN_PLACE.contains(word)) {
        return None;
    }
    let image = flags.iter().skip_while(|word| **word != "--image").nth(1);
    let discards = image.and_then(|image| discarding(cx, service, &service.spec.task.api.container_spec, image));
    discards.or_else(|| replacing(cx, service, flags.contains(&"--constraint-rm")))
}

/// The warning for a return to `spec` and `image`, if they use none of the service's volumes and those have no files.
/// Such a volume came with a wrong image, so it is not worth copying.
fn discarding(cx: &Context<'_>, service: &Service, spec: &ContainerSpec, image: &str) -> Option<Text> {
    let contents = cx.world.env.catalogue.contents(image);
    let mut first = None;
    for place in data(cx, service) {
        let Data::PerTask { path, has_files: false } = place else { return None };
        if spec.mounts.iter().map(|mount| &mount.target).chain(&contents.volumes).any(|target| target == path) {
            return None;
        }
        first.get_or_insert(path);
    }
    Some(t!(caution_added_volume, path = first?))
}

fn had_other_constraints(service: &Service) -> bool {
    service.previous_spec.as_ref().is_some_and(|old| old.task.constraints != service.spec.task.constraints)
}

/// Whether a service has data that a task on another node, or any new task, would not see.
pub(super) fn keeps_data(cx: &Context<'_>, service: &Service) -> bool {
    !data(cx, service).is_empty()
}

/// The warning for replacing a service's tasks. `is_freed` says that it also loses a constraint.
fn replacing(cx: &Context<'_>, service: &Service, is_freed: bool) -> Option<Text> {
    let (name, constraints) = (service.name(), &service.spec.task.constraints);
    let nodes = cx.nodes().filter(|node| is_freed || constraints.iter().all(|constraint| constraint.matches(node)));
    let may_move = !service.spec.mode.is_by_node() && nodes.count() > 1;
    let mut data = data(cx, service);
    data.sort_by_key(|place| matches!(place, Data::PerNode(_)));
    match data.first()? {
        Data::PerTask { path, .. } => Some(t!(caution_new_volume, service = name, path)),
        Data::PerNode(source) => may_move.then(|| t!(caution_data_stays, service = name, source)),
    }
}

/// Whether a volume on a host holds any file.
pub(super) fn has_files(host: &Host, volume: &str) -> bool {
    let tree = host.engine.paths.written();
    tree.within(&volume_path(volume)).any(|(path, _)| tree.file(path).is_some())
}

/// The places where the tasks write that run now or have run.
fn data<'a>(cx: &Context<'a>, service: &Service) -> Vec<Data<'a>> {
    let is_per_task = |mount: &MountRequest| {
        let mut declared = service.spec.task.api.container_spec.mounts.iter().filter(|own| own.target == mount.target);
        is_anonymous_name(&mount.source)
            || declared.any(|own| [".Task.ID", ".Task.Name"].iter().any(|key| own.source.contains(key)))
    };
    let place = |host: &Host, runs: bool, mount: &'a MountRequest| {
        let volumes = &host.engine.volumes;
        let is_local = !volumes.is_remote(&mount.source) && volumes.driver(&mount.source) == "local";
        match &*mount.kind {
            _ if mount.read_only => None,
            // The volume of a task that has ended is already left behind.
            "volume" if is_per_task(mount) => {
                runs.then(|| Data::PerTask { path: &mount.target, has_files: has_files(host, &mount.source) })
            }
            "volume" => is_local.then_some(Data::PerNode(&mount.source)),
            "bind" => (!mount.source.ends_with(".sock")).then_some(Data::PerNode(&mount.source)),
            _ => None,
        }
    };
    let containers = cx.tasks(service).filter_map(|task| Some((cx.host_of(task)?, cx.container_of(task)?)));
    let mut places = Vec::new();
    for (host, container) in containers.filter(|(_, container)| container.started_at.is_some()) {
        places.extend(container.mounts.iter().filter_map(|mount| place(host, container.runs(), mount)));
    }
    places
}
