//! Rules about volumes, bind mounts, secrets and configs.

use super::service;
use crate::engine::Duration;
use crate::i18n::{Text, id, t};
use crate::net::HostId;
use crate::observe::storage::{DataMount, Scope, is_shared};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity, shortened, some_of};
use crate::observe::why::rules::advice::{change, data};
use crate::observe::why::rules::cluster::{membership, node};
use crate::observe::why::rules::tasks::failure::{self, Failure};
use crate::observe::why::rules::tasks::placement;
use crate::shell::quote;
use crate::swarm::api::{ErrorCause, Mount, MountFailure};
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::engine::{Container, DataPhase, Refusal};
use crate::swarm::daemon::image::facts::data::Store;
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::daemon::volumes::is_anonymous_name;
use crate::swarm::object::{Availability, Service, TaskState};
use crate::swarm::world::Host;
use crate::swarm::world::databases::{History, Opening};
use std::collections::BTreeMap;

fn mounts(service: &Service) -> &[Mount] {
    &service.spec.task.api.container_spec.mounts
}

fn named_volumes(service: &Service) -> impl Iterator<Item = &Mount> {
    mounts(service).iter().filter(|mount| matches!(&*mount.kind, "volume" | "") && !mount.source.is_empty())
}

/// Diagnoses the volume with this name. `None` if no host has it and no service mounts it.
pub(in crate::observe::why) fn diagnose_volume(cx: &Context<'_>, name: &str) -> Option<Vec<Finding>> {
    let hosts: Vec<&Host> = cx.hosts().filter(|host| host.engine.volumes.has(name)).collect();
    let users: Vec<&Service> =
        cx.services().filter(|service| named_volumes(service).any(|mount| mount.source == name)).collect();
    if hosts.is_empty() && users.is_empty() {
        return None;
    }
    let mut found = Vec::new();
    for service in &users {
        let mount = named_volumes(service).find(|mount| mount.source == name)?;
        let data = users_of_data(cx, service).into_iter().find(|(own, _)| own.source == name);
        found.extend(
            options_differ(cx, service, mount)
                .or_else(|| data.and_then(|(own, hosts)| copies(cx, service, &own, &hosts))),
        );
        found.extend(service::reason(cx, service));
    }
    let (nodes, services) =
        (some_of(hosts.iter().map(|host| &host.name)), some_of(users.iter().map(|each| each.name())));
    let is_shared = hosts.iter().any(|host| is_shared(host, name));
    let status = Finding::status(t!(cause_volume_status, volume = name, nodes, services));
    let status = status.fact((!is_shared).then(|| t!(evidence_volumes_are_local)));
    found.push(status.run(hosts.iter().find_map(|host| inspect_volume(cx, host, name))));
    Some(found)
}

fn inspect_volume(cx: &Context<'_>, host: &Host, name: &str) -> Option<String> {
    cx.docker_on(host, &format!("docker volume inspect {}", quote(name)))
}

/// Diagnoses the secret or config with this name. `None` if there is none.
pub(in crate::observe::why) fn diagnose_file(cx: &Context<'_>, name: &str) -> Option<Vec<Finding>> {
    let file = cx.state?.files.values().find(|file| **file.name() == *name)?;
    let users = cx.services().filter(|service| service.spec.task.uses.files.contains(&file.key));
    let users: Vec<&Service> = users.collect();
    let (kind, services) = (file.kind.noun(), some_of(users.iter().map(|service| service.name())));
    let status = Finding::status(t!(cause_file_status, kind, name, services))
        .advise(Advice::edit(t!(next_rotate), users.iter().copied()));
    let status = status.fact(file.spec.data.ends_with(b"\n").then(|| t!(evidence_trailing_newline)));
    let found = users.iter().filter_map(|service| secret_variable(cx, service));
    Some(found.chain([status.run(cx.manager(&format!("docker {kind} inspect {name}")))]).collect())
}

/// The database that clients reach is no longer the one that they reached before.
pub(in crate::observe::why) fn lost_data(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if cx.world.env.databases.changes.is_empty() {
        return None;
    }
    // A condition fails at the instant of the loss, before the manager learns that the task runs.
    let wanted = cx.tasks(service).filter(|task| task.desired == TaskState::Running);
    let mut running: Vec<_> = wanted.filter_map(|task| cx.host_of(task).zip(cx.container_of(task))).collect();
    running.retain(|(_, container)| container.runs());
    let open: Vec<_> = running.iter().filter_map(|(host, container)| host.engine.database_of(container)).collect();
    let (container, History { expected, latest, losses }) = running.iter().find_map(|(_, container)| {
        let history = cx.world.env.databases.of(container.task()?)?;
        let is_back = open.iter().any(|database| database.identity == history.expected.database.identity);
        let is_lost = history.losses > 0 && !is_back && !open.is_empty();
        (is_lost && cx.focus.covers(history.latest.at)).then_some((container, history))
    })?;
    // An earlier loss is no answer, so the database at the start of the period is the one that is missed.
    let at_start = cx.focus.since.and_then(|since| cx.world.env.databases.changed_before(&latest.task, since));
    let expected = at_start.unwrap_or(expected);
    let name = service.name();
    let node = cx.name(latest.host);
    let finding = if let Some(source) = &expected.database.source {
        let origin = cx.world.host(expected.host);
        if source.starts_with('/') && !origin.engine.paths.has(source) {
            return None;
        }
        // These rules know the way back to the data.
        let repairable = separate_volumes(cx, service).or_else(|| ignored_database(cx, service));
        if let Some(finding) = repairable.filter(|it| running.len() == 1 && it.severity < Severity::Note)
            && at_start.is_none()
        {
            return Some(Finding { is_data_loss: true, ..finding });
        }
        Finding::warning(t!(cause_data_elsewhere, service = name, node, source, origin = origin.name))
            .advise(Advice::edit(t!(next_return_to_data, source, origin = origin.name), [service]))
    } else if let Some(obstacle) = Store::of_container(container).and_then(|store| store.obstacle) {
        let (reason, fix) = obstacle.explain();
        Finding::warning(t!(cause_data_lost_because, service = name, node, reason))
            .advise(Advice::edit(t!(next_keep_data_by, fix), [service]))
    } else {
        let cause = t!(cause_data_lost, service = name, node, origin = cx.name(expected.host));
        match &latest.database.source {
            // The user has seen the loss, and has prevented the next one.
            Some(_) if *losses > 1 => return Some(Finding::note(cause).run(cx.list_tasks(service))),
            Some(_) => {
                Finding::warning(cause).advise(Advice::change(t!(next_restore_backup), [Effect::Stops(name.clone())]))
            }
            None => with_way_to_keep(Finding::warning(cause), service, container),
        }
    };
    let finding =
        finding.fact(t!(evidence_database_since, service = name, time = latest.at)).fact(anonymous_copy(cx, expected));
    Some(Finding { is_data_loss: true, ..finding }.run(cx.list_tasks(service)))
}

/// A server that is still starting has opened another database. The history records that only when clients can reach it.
pub(in crate::observe::why) fn opens_other_database(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    cx.tasks(service).filter(|task| task.desired == TaskState::Running).find_map(|task| {
        let host = cx.host_of(task)?;
        let container = cx.container_of(task).filter(|container| container.runs())?;
        let open = host.engine.database_of(container)?;
        let History { expected, latest, .. } = cx.world.env.databases.of(task)?;
        if [expected, latest].iter().any(|known| known.database.identity == open.identity) {
            return None;
        }
        let origin = cx.name(latest.host);
        let finding = match &latest.database.source {
            // Only the user can have replaced it there.
            Some(_) if latest.host == host.id && latest.database.path == open.path => return None,
            Some(source) => {
                Finding::warning(t!(cause_data_elsewhere, service = service.name(), node = host.name, source, origin))
                    .advise(Advice::edit(t!(next_return_to_data, source, origin), [service]))
            }
            None => {
                let cause = t!(cause_data_lost, service = service.name(), node = host.name, origin);
                with_way_to_keep(Finding::warning(cause), service, container)
            }
        };
        Some(Finding { is_data_loss: true, ..finding }.run(cx.list_tasks(service)))
    })
}

/// Says where to mount a volume, and names one that was probably meant for the data.
fn with_way_to_keep(finding: Finding, service: &Service, container: &Container) -> Finding {
    let Some(folder) = mount_point(container) else {
        return finding.advise(Advice::edit(t!(next_keep_data), [service]));
    };
    let named = named_volumes(service).find(|named| !named.read_only && named.target != folder);
    let elsewhere = named.map(|it| t!(evidence_volume_elsewhere, volume = it.source, path = it.target, folder));
    finding.fact(elsewhere).advise(Advice::edit(t!(next_keep_data_at, path = folder), [service]))
}

/// Says where lost data can still be copied from. An anonymous volume lasts as long as its task's container.
fn anonymous_copy(cx: &Context<'_>, opening: &Opening) -> Option<Text> {
    let path = opening.database.path.as_ref()?;
    let host = cx.world.host(opening.host);
    if opening.database.source.is_some() || !host.engine.paths.has_folder(path) {
        return None;
    }
    Some(t!(evidence_anonymous_copy, path, node = host.name))
}

/// Where a volume would keep the data of a container's server.
fn mount_point(container: &Container) -> Option<String> {
    let folder = container.data_folder()?;
    Some(container.contents.volumes.iter().find(|volume| is_within(&folder, volume)).cloned().unwrap_or(folder))
}

/// A data store has a mount, but writes to the container's own layer or to an unknown folder.
pub(in crate::observe::why) fn unmounted_folder(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if mounts(service).is_empty() || !cx.world.env.rules.lost_data_is_reported {
        return None;
    }
    let (_, container) = cx.running(service).into_iter().next()?;
    if !container.has_data_mount() {
        return None;
    }
    let finding = match Store::of_container(container)?.folder {
        None => Finding::note(t!(cause_folder_unknown, service = service.name())),
        Some(folder) if container.mount_at(&folder.path).is_some() => return None,
        Some(folder) => Finding::warning(t!(cause_folder_unmounted, service = service.name(), path = folder.path))
            .advise(Advice::edit(t!(next_named_volume, path = folder.path), [service])),
    };
    Some(finding.run(cx.inspect(service)))
}

/// Each node has its own volume of the same name.
pub(in crate::observe::why) fn separate_volumes(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    // One volume for each node is what a global service is for.
    if service.spec.mode.is_by_node() {
        return None;
    }
    let mut users = Vec::from_iter(users_of_data(cx, service));
    // A database matters more than the files beside it.
    users.sort_by_key(|(mount, hosts)| hosts.values().all(|host| mount.copy_on(host).database.is_none()));
    users.iter().find_map(|(mount, hosts)| copies(cx, service, mount, hosts))
}

/// The local data that a service has mounted now, each with the hosts of the tasks that mount it.
fn users_of_data<'a>(cx: &Context<'a>, service: &Service) -> BTreeMap<DataMount, BTreeMap<HostId, &'a Host>> {
    let mut users: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
    if mounts(service).is_empty() {
        return users;
    }
    for (host, container) in cx.running(service) {
        for mount in DataMount::of_container(host, container).into_iter().filter(|mount| mount.scope == Scope::Node) {
            users.entry(mount).or_default().insert(host.id, host);
        }
    }
    users
}

fn copies(cx: &Context<'_>, service: &Service, mount: &DataMount, users: &BTreeMap<HostId, &Host>) -> Option<Finding> {
    let volume = &mount.source;
    let first = users.values().next()?;
    let finding = if users.len() == 1 {
        left_behind(cx, service, mount, first)?
    } else if mount.is_volume() {
        let nodes = some_of(users.values().map(|host| &host.name));
        Finding::warning(t!(cause_volume_per_node, service = service.name(), volume, nodes))
            .advise(Advice::edit(t!(next_shared_storage), [service]))
            .run(inspect_volume(cx, first, volume))
    } else {
        let other = users
            .values()
            .map(|host| mount.copy_on(host))
            .find(|copy| copy.database != mount.copy_on(first).database)?;
        let cause =
            t!(cause_bind_differs, service = service.name(), path = volume, node = first.name, other = other.host.name);
        Finding::warning(cause).advise(Advice::edit(t!(next_one_server), [service])).run(cx.list_tasks(service))
    };
    let holders = data::hosts(cx).filter(|host| host.engine.paths.has_folder(&mount.path));
    Some(finding.fact(t!(evidence_exists_on, name = volume, nodes = some_of(holders.map(|host| &host.name)))))
}

fn left_behind(cx: &Context<'_>, service: &Service, mount: &DataMount, host: &Host) -> Option<Finding> {
    let home = mount.left_behind(host, data::hosts(cx))?;
    let starts = cx.running(service).into_iter().filter_map(|(_, container)| container.started_at);
    if starts.max().is_some_and(|started| !cx.focus.covers(started)) {
        return None;
    }
    let current = mount.copy_on(host);
    let constraints = &service.spec.task.constraints;
    // Someone who pins a service elsewhere and puts files there has moved it on purpose.
    let is_missed = mount.is_valuable(&home) && (home.database.is_some() || !current.has_files);
    let is_by_chance = mount.is_volume() && data::may_move(cx, constraints);
    if !(is_missed || is_by_chance) || is_used_by_another(home.host, service, mount) {
        return None;
    }
    let origin = &home.host.name;
    let cause = match mount.is_volume() {
        true => t!(cause_volume_left_behind, service = service.name(), volume = mount.source, node = host.name, origin),
        false => t!(cause_folder_left_behind, service = service.name(), path = mount.source, node = host.name, origin),
    };
    let mut finding = Finding::warning(cause).advise(Advice::edit(t!(next_pin_to_data), [service]));
    let mut flags = data::pin_flag(cx, home.host);
    if let Some((old, new)) = home.database.zip(current.database)
        && old.version != new.version
    {
        finding = finding.fact(t!(evidence_data_version, version = old.version, node = origin));
        if let Some(image) = earlier_image(cx, service, old.version) {
            flags += &format!(" --image {image}");
        }
    }
    if cx.running(service).len() == 1 && data::can_run_on(cx, home.host, constraints) {
        if home.database.is_some() {
            // Clients now write to the wrong database, which is more urgent than the failed update that moved it.
            finding = finding.rated(Severity::Error).harms(Level::AtRisk);
        }
        return Some(finding.run(cx.update(service, &flags)));
    }
    if node::unavailable(cx, home.host).is_some() {
        finding = finding.advise(Advice::edit(t!(next_return_then_pin, node = origin), [service]));
    }
    if home.database.is_some()
        && cx.running(service).len() == 1
        && let Some(command) = return_to(cx, service, home.host, flags)
    {
        return Some(finding.run(command));
    }
    let inspect = if mount.is_volume() { inspect_volume(cx, home.host, &mount.source) } else { None };
    Some(finding.run(inspect.unwrap_or_else(|| format!("why {origin}"))))
}

/// The line that updates a service with `flags`, after booting, activating or joining a host, and lets it run there.
fn return_to(cx: &Context<'_>, service: &Service, host: &Host, mut flags: String) -> Option<String> {
    if let Some((join, node)) = membership::readmission(cx, host) {
        flags += &placement::flags_to_allow(service, &node);
        return Some(format!("{join}; {}", cx.update(service, &flags)?));
    }
    let node = cx.node_of(host).filter(|_| cx.swarm.contains(host.id))?;
    let mut commands = Vec::new();
    if node::out_of_contact(cx, host).is_some() {
        commands.push(node::powered_off(cx, host)?.command?);
    }
    if node.spec.availability != Availability::Active {
        commands.push(cx.manager(&format!("docker node update --availability active {}", node::reference(cx, node)))?);
    }
    flags += &placement::flags_to_allow(service, node);
    commands.push(cx.update(service, &flags)?);
    Some(commands.join("; "))
}

/// Whether the server of another service has that host's copy open. Servers on different nodes may use one volume name.
fn is_used_by_another(host: &Host, service: &Service, mount: &DataMount) -> bool {
    let mut users = host
        .engine
        .containers
        .values()
        .filter(|it| it.runs() && it.mounts.iter().any(|own| own.source == mount.source));
    users.any(|it| it.program.own && it.is_data_store() && it.task().is_none_or(|task| task.service_id != service.id))
}

/// The latest image of a service that had this major version.
fn earlier_image<'a>(cx: &Context<'a>, service: &'a Service, version: &str) -> Option<&'a str> {
    let specs = service.previous_spec.iter().chain(change::earlier(cx, service).map(|old| &old.spec));
    let mut images = specs.map(|spec| familiar(without_digest(&spec.task.image)));
    images.find(|image| cx.world.env.catalogue.contents(image).major_version().as_deref() == Some(version))
}

/// Two running servers have the same data folder.
pub(in crate::observe::why) fn second_server(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let running = cx.running(service);
    let (host, container) = running.iter().find(|(host, container)| host.engine.rival_of(container).is_some())?;
    let cause = t!(
        cause_two_servers,
        service = service.name(),
        node = host.name,
        folder = container.runtime.data.as_ref()?.folder
    );
    let finding = data_not_open(cx, container)
        .unwrap_or_else(|| Finding::warning(cause).advise(Advice::edit(t!(next_one_server), [service])));
    Some(finding.run(cx.list_tasks(service)))
}

/// A server has opened another database than the one that it mounts, or mounted before its last change.
pub(super) fn ignored_database(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let [(host, container)] = cx.running(service)[..] else { return None };
    let folder = &container.runtime.data.as_ref()?.folder;
    let mounted = DataMount::of_container(host, container);
    let previous =
        service.previous_spec.iter().flat_map(|spec| DataMount::of_spec(cx.world, &spec.task.api.container_spec));
    let mut mounts = mounted.iter().cloned().chain(previous);
    let mount =
        mounts.find(|it| it.copy_on(host).is_ignored_by(host, container) && !is_used_by_another(host, service, it))?;
    if !mounted.contains(&mount) {
        // `lost_data` reports the move away from the original, so this is the return to it.
        if cx.world.env.databases.of(container.task()?).is_some_and(|history| history.losses > 0) {
            return None;
        }
        let cause = t!(cause_database_unmounted, service = service.name(), source = mount.source);
        return Some(Finding::note(cause).run(cx.inspect(service)));
    }
    let finding = Finding::warning(t!(cause_database_ignored, service = service.name(), folder, source = mount.source));
    Some(finding.advise(Advice::edit(t!(next_restore_data_folder), [service])).run(cx.inspect(service)))
}

/// A start-first update or rollback has made the old and the new server of a database clash over their lock.
pub(super) fn overlapping_update(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let release = cx.release(service)?;
    // The update may have clashed before Swarm rolled it back.
    let update = release.rollout_at(release.record()?.requested_at);
    let rollout = [update, release.rollout()].into_iter().find(|rollout| rollout.starts_first())?;
    if cx.running(service).len() != 1 {
        return None;
    }
    let mut refusals = cx.tasks(service).filter_map(|task| cx.container_of(task)?.runtime.refusal);
    refusals.find(|refusal| matches!(refusal, Refusal::Locked | Refusal::LockLost))?;
    let kind = rollout.kind();
    let finding = Finding::error(t!(cause_update_overlaps, service = service.name(), kind)).harms(Level::AtRisk);
    Some(
        finding
            .advise(Advice::edit(t!(next_one_server), [service]))
            .run(cx.update(service, &format!("--{kind}-order stop-first"))),
    )
}

/// A server is creating its database.
pub(super) fn first_start(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let mut findings = cx.running(service).into_iter().filter_map(|(_, container)| data_not_open(cx, container));
    findings.find(|finding| finding.is(id::cause_initialising))
}

/// A server does not listen, because it has not opened its data yet.
pub(in crate::observe::why::rules) fn data_not_open(cx: &Context<'_>, container: &Container) -> Option<Finding> {
    let name = cx.owner(container).map_or(&container.name, Service::name);
    match container.runtime.data.as_ref()?.phase {
        DataPhase::Waiting(_) => Some(
            Finding::error(t!(cause_awaits_lock, name)).advise(Advice::edit(t!(next_one_server), cx.owner(container))),
        ),
        DataPhase::Initialising => {
            Some(Finding::error(t!(cause_initialising, name)).harms(Level::Changing).run("wait 10s".to_owned()))
        }
        DataPhase::Open => None,
    }
}

/// A volume existed before the service's driver options were set or changed.
pub(super) fn stale_options(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    named_volumes(service).find_map(|mount| options_differ(cx, service, mount))
}

fn options_differ(cx: &Context<'_>, service: &Service, mount: &Mount) -> Option<Finding> {
    let wanted = &mount.volume_options.as_ref()?.driver_config.as_ref()?.options;
    let volume = &mount.source;
    let differs = |host: &&Host| {
        let volumes = &host.engine.volumes;
        let is_local = volumes.has(volume) && volumes.driver(volume) == "local";
        is_local && wanted.iter().any(|(key, value)| volumes.local_option(volume, key) != Some(value))
    };
    let host = cx.tasks(service).filter_map(|task| cx.host_of(task)).find(differs)?;
    let actual =
        wanted.keys().filter_map(|key| Some(format!("{key}={}", host.engine.volumes.local_option(volume, key)?)));
    let wanted = some_of(wanted.iter().map(|(key, value)| format!("{key}={value}")));
    let options = t!(evidence_volume_options, actual = some_of(actual), wanted);
    let effects = [Effect::Edits(service.name().clone()), Effect::DeletesVolume(volume.clone())];
    let finding = Finding::warning(t!(cause_volume_keeps_options, volume, node = host.name)).fact(options);
    Some(finding.advise(Advice::change(t!(next_recreate_volume), effects)).run(inspect_volume(cx, host, volume)))
}

/// A volume's device or file server could not be mounted.
pub(in crate::observe::why::rules) fn mount_failed(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let MountFailure::Device { device, server, reason } = failure.mount()? else { return None };
    if let Some(finding) = failure.service.and_then(|service| stale_options(cx, service)) {
        return Some(finding.rated(Severity::Error));
    }
    let (name, node, device) = (failure.name, &failure.host.name, shortened(device, 50));
    let cause = match server {
        Some(server) => t!(cause_nfs_mount, name, node, server, reason),
        None => t!(cause_device_mount, name, node, device, reason),
    };
    Some(Finding::error(cause).advise(Advice::edit(t!(next_check_device), failure.service)))
}

/// A rollback has restored a spec whose secret or config has been removed.
pub(in crate::observe::why::rules) fn file_removed(_: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let ErrorCause::File(lacking) = failure.cause? else { return None };
    let (kind, file) = (lacking.kind.noun(), lacking.removed.as_ref()?);
    Some(Finding::error(t!(cause_file_removed, name = failure.name, kind, file)))
}

/// A service keeps its data in a volume that a new task does not get. That is worth saying once a task has been
/// replaced, or if a named volume at another path was probably meant for the data.
pub(super) fn anonymous_volume(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (_, container) = cx.running(service).into_iter().next()?;
    let mut anonymous = container.mounts.iter().filter(|own| own.kind == "volume" && is_anonymous_name(&own.source));
    let mut mount = anonymous.clone().next()?;
    if container.keeps_data()
        && let Some(folder) = container.data_folder()
    {
        let around = container.mounts.iter().filter(|own| is_within(&folder, &own.target));
        let innermost = around.max_by_key(|own| own.target.len())?;
        mount = anonymous.find(|own| own.target == innermost.target)?;
    }
    let named = named_volumes(service).find(|named| !named.read_only);
    let finding = Finding::note(t!(cause_anonymous_volume, service = service.name(), path = mount.target))
        .fact(named.map(|named| t!(evidence_mounted_at, volume = named.source, path = named.target)))
        .advise(Advice::edit(t!(next_named_volume, path = mount.target), [service]))
        .run(cx.inspect(service));
    let has_mount =
        named.is_some() || (container.has_data_mount() && mounts(service).iter().any(|it| it.kind == "bind"));
    if has_mount && Store::of_container(container).is_some_and(|store| !store.may_be_volatile && store.folder.is_some())
    {
        return Some(finding.rated(Severity::Warning));
    }
    cx.tasks(service).find(|task| {
        let has_served = cx
            .container_of(task)
            .and_then(failure::lifetime)
            .is_some_and(|lifetime| lifetime >= Duration::from_secs(2));
        has_served || (task.status.state == TaskState::Running && task.desired == TaskState::Shutdown)
    })?;
    Some(finding)
}

/// A bind mount has different files on the nodes where the service has run.
pub(super) fn separate_binds(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if service.spec.mode.is_by_node() {
        return None;
    }
    let (host, container) = cx.running(service).into_iter().next()?;
    let database = container.runtime.data.as_ref().and_then(|data| data.on_disk.as_ref());
    mounts(service).iter().filter(|mount| mount.kind == "bind" && mount.source != "/").find_map(|mount| {
        let path = &mount.source;
        // `separate_volumes` knows which copy of a database matters.
        if database.is_some_and(|folder| is_within(folder, path)) {
            return None;
        }
        let contents = |host: &Host| {
            let tree = host.engine.paths.written();
            let names = tree.within(path).map(|(name, _)| name).chain([path.as_str()]);
            names.filter_map(|name| Some((name.to_owned(), tree.file(name)?.content.clone()))).collect::<Vec<_>>()
        };
        let other = cx.hosts().find(|other| other.engine.paths.has(path) && contents(other) != contents(host))?;
        let cause = t!(cause_bind_differs, service = service.name(), path, node = host.name, other = other.name);
        Some(
            Finding::note(cause)
                .advise(Advice::edit(t!(next_copy_or_pin), [service]))
                .run(cx.on(host, &format!("ls -l {}", quote(path)))),
        )
    })
}

/// A variable names a secret's file that is not mounted, or uses the path as if it were the value.
pub(super) fn secret_variable(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (_, container) = cx.running(service).into_iter().next()?;
    container.spec().env.iter().find_map(|entry| {
        let (variable, path) = entry.split_once('=').filter(|(_, path)| path.starts_with("/run/secrets/"))?;
        let cause = t!(cause_path_as_value, variable, service = service.name());
        let is_value = container.contents.requires.iter().any(|required| required == variable);
        let as_value = is_value.then(|| {
            Finding::warning(cause)
                .advise(Advice::edit(t!(next_file_variable, variable), [service]))
                .run(cx.inspect(service))
        });
        as_value.or_else(|| secret_not_mounted(cx, service.name(), container, path))
    })
}

pub(in crate::observe::why::rules) fn secret_not_mounted(
    cx: &Context<'_>,
    name: &str,
    container: &Container,
    path: &str,
) -> Option<Finding> {
    let files = container.files.iter().map(|file| &file.path);
    let mut targets = files.clone().chain(container.mounts.iter().map(|mount| &mount.target));
    if targets
        .any(|target| std::path::Path::new(path).starts_with(target) || std::path::Path::new(target).starts_with(path))
    {
        return None;
    }
    let finding = Finding::warning(t!(cause_secret_not_mounted, name, path))
        .fact(t!(evidence_mounted_files, files = some_of(files)));
    Some(finding.advise(Advice::edit(t!(next_grant_secret), cx.owner(container))).run(cx.manager("docker secret ls")))
}
