//! Findings about data: left behind, split between nodes, opened twice, or never stored.

use super::{Finding, Impact, event, migration};
use crate::drill::Drill;
use crate::drill::cause::UNUSED_MOUNT;
use crate::drill::data::{DataMount, is_anonymous, is_config};
use crate::drill::experiment::{Experiment, Kind};
use crate::drill::measure::{Holder, Measurement};
use crate::drill::stack::Service;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::Contents;
use crate::swarm::daemon::image::facts::data::{DataFolder, SqliteFile, Store};
use crate::swarm::daemon::image::facts::{Source, has_word};
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::world::databases::Loss;
use std::collections::{BTreeMap, BTreeSet};

const CLUSTERED: &str =
    "if its tasks replicate to each other, declare `x-swarmlab: { clustered: true }` in the service";
const RUNS_TWICE: &str =
    "if two tasks can use that data at once, declare `x-swarmlab: { may_run_twice: true }` in the service";
const KEEPS_ELSEWHERE: &str = "if it keeps its data elsewhere, declare `x-swarmlab: { data: [PATH] }` in the service, or \
    `data: []` if it keeps none";

/// What the definition of a service shows.
pub(super) fn of_service(drill: &Drill, service: &Service) -> impl Iterator<Item = Finding> {
    let contents = drill.cluster.catalogue.contents(&service.image);
    let failure = drill.failed.get(&service.name);
    // A server that refuses a misplaced volume loses no data.
    let refuses_mount = failure.into_iter().flatten().any(|cause| cause.contains(UNUSED_MOUNT));
    let runs_server = service.runs_server || (failure.is_some() && !refuses_mount);
    let store = service.store.as_ref().filter(|_| runs_server);
    let mut lost = Vec::new();
    if let Some(paths) = &service.facts.data {
        for path in paths {
            let folder = DataFolder { path: path.clone(), place: path.clone() };
            lost.extend(unmounted_folder(service, &contents, &folder).map(|finding| (path.as_str(), finding)));
        }
    } else if let Some(store) = store {
        lost.extend(not_persisted(service, &contents, store).map(|finding| ("", finding)));
    } else if runs_server {
        let files = service.sqlite_files.iter();
        lost.extend(files.filter_map(|file| Some((file.variable.as_str(), unmounted_sqlite(service, file)?))));
    }
    let lost = merged(lost).pop().or_else(|| unused_volume(service, store?));
    let replicas = store.and_then(|_| independent_replicas(service));
    [
        lost,
        replicas,
        migration::of_service(drill, service),
        migration::moved_folder(drill, service),
        forbidden_copy(service),
        ownership(drill, service, &contents),
    ]
    .into_iter()
    .flatten()
}

/// One finding for each service and rule, which also names the data of the others. Each comes with the name of its data.
fn merged(findings: Vec<(&str, Finding)>) -> Vec<Finding> {
    let mut groups: Vec<Finding> = Vec::new();
    for (name, finding) in findings {
        let volumes = vec![name.to_owned()];
        match groups.iter_mut().find(|first| first.id == finding.id && first.service == finding.service) {
            Some(first) => first.add_volumes(&volumes),
            None => groups.push(Finding { volumes, ..finding }),
        }
    }
    groups
}

/// A server has its volume, but a setting makes it start empty.
fn unused_volume(service: &Service, store: &Store) -> Option<Finding> {
    let (reason, fix) = store.obstacle?.explain();
    if !has_data_mount(service) || service.facts.clustered {
        return None;
    }
    let message = format!("loses its data whenever its task is replaced: {reason}");
    let finding = Finding::new("data-not-persisted", service, message).with_hint("", fix.to_string());
    Some(Finding { declaration: Some(KEEPS_ELSEWHERE.into()), ..finding })
}

/// The target of the innermost mount around a path, if that is a tmpfs.
fn memory_mount(service: &Service, path: &str) -> Option<String> {
    let targets = service.spec.task_template.container_spec.mounts.iter().map(|mount| normalize_path(&mount.target));
    let innermost = targets.filter(|target| is_within(path, target)).max_by_key(String::len)?;
    service.memory_volumes.contains(&innermost).then_some(innermost)
}

fn unmounted_sqlite(service: &Service, SqliteFile { variable, path }: &SqliteFile) -> Option<Finding> {
    let mut mounts = service.spec.task_template.container_spec.mounts.iter().filter(|mount| !is_anonymous(mount));
    let may_be_mounted = match path {
        Some(path) => {
            memory_mount(service, path).is_none() && mounts.any(|mount| is_within(path, &normalize_path(&mount.target)))
        }
        None => {
            mounts.any(|mount| !mount.read_only && !service.memory_volumes.contains(&normalize_path(&mount.target)))
        }
    };
    if may_be_mounted {
        return None;
    }
    let message =
        format!("loses its data whenever its task is replaced: the SQLite file of {variable} is on no named volume");
    let fix = "back up the file, keep it on a named volume, and pin the service to its node";
    let finding = Finding::new("data-not-persisted", service, message).with_hint("volumes", fix.into());
    Some(Finding { declaration: Some(KEEPS_ELSEWHERE.into()), ..finding })
}

/// Whether only the kind of its server keeps a service from having `data-not-persisted`.
pub(in crate::drill) fn is_taken_for_cache(service: &Service) -> bool {
    let is_cache = service.store.as_ref().is_some_and(|store| is_volatile(service, store));
    is_cache && service.runs_server && service.facts.data.is_none()
}

/// Whether a service would need to be checked for `data-not-persisted`, but its data folder is unknown.
pub(in crate::drill) fn has_unknown_folder(service: &Service) -> bool {
    let Some(store) = service.store.as_ref().filter(|store| store.folder.is_none()) else { return false };
    service.runs_server && service.facts.data.is_none() && (has_data_mount(service) || store.may_be_in_memory)
}

/// Whether nothing shows that a cache or a broker should persist. Even an anonymous volume shows that.
fn is_volatile(service: &Service, store: &Store) -> bool {
    store.may_be_volatile && !has_data_mount(service) && anonymous_volume(service, store.folder.as_ref()).is_none()
}

/// The target of an anonymous volume that the stack file mounts for a server's data, whose folder may be unknown.
fn anonymous_volume(service: &Service, folder: Option<&DataFolder>) -> Option<String> {
    let mounts = service.spec.task_template.container_spec.mounts.iter();
    let mut targets = mounts.filter(|mount| is_anonymous(mount)).map(|mount| normalize_path(&mount.target));
    targets.find(|target| folder.is_none_or(|it| is_within(&it.path, target) || is_within(target, &it.place)))
}

fn has_data_mount(service: &Service) -> bool {
    service.data.iter().any(|mount| mount.writable && !is_config(&mount.target, &Contents::default()))
}

fn not_persisted(service: &Service, contents: &Contents, store: &Store) -> Option<Finding> {
    let has_mount = has_data_mount(service);
    let finding = match &store.folder {
        _ if is_volatile(service, store) => return None,
        Some(folder) => unmounted_folder(service, contents, folder)?,
        None if has_mount || store.may_be_in_memory => return None,
        None => {
            let message = "loses its data whenever its task is replaced: it has no named volume for it".into();
            let fix = "back up the data, mount a named volume at its data folder, and pin the service to its node";
            Finding::new("data-not-persisted", service, message).with_hint("volumes", fix.into())
        }
    };
    Some(Finding { declaration: Some(KEEPS_ELSEWHERE.into()), ..finding })
}

fn unmounted_folder(service: &Service, contents: &Contents, folder: &DataFolder) -> Option<Finding> {
    let DataFolder { path, place } = folder;
    if let Some(target) = memory_mount(service, path) {
        let message = format!("loses its data whenever its task is replaced: the mount at {target} is a tmpfs");
        let fix = "back up the data, and use a volume on disk".into();
        return Some(Finding::new("data-not-persisted", service, message).with_hint("volumes", fix));
    }
    let mounts = service.spec.task_template.container_spec.mounts.iter();
    let targets: Vec<String> = mounts.filter(|it| !it.source.is_empty()).map(|it| normalize_path(&it.target)).collect();
    // The image's anonymous volume hides a part of any mount above it.
    let anonymous = contents.volumes.iter().find(|volume| is_within(path, volume));
    let is_hidden = |target: &String| anonymous.is_some_and(|volume| !is_within(target, volume));
    // An application keeps what matters in some subfolders, but a database needs all of its folder.
    let is_part = |target: &String| !service.role.exclusive && is_within(target, path);
    if targets.iter().any(|target| (is_within(path, target) && !is_hidden(target)) || is_part(target)) {
        return None;
    }
    let is_near = |target: &str| is_within(path, target) || anonymous.is_some_and(|it| is_within(target, it));
    let reason = match (service.data.iter().find(|mount| is_near(&mount.target)), anonymous) {
        (Some(DataMount { label, target, .. }), Some(volume)) if is_within(path, target) => {
            format!("{label} is mounted at {target}, but the image keeps {volume} in an anonymous volume")
        }
        _ => match anonymous_volume(service, Some(folder)) {
            Some(target) => format!("the volume at {target} is anonymous, so each task gets a new one"),
            None => format!("no volume is mounted at {place}"),
        },
    };
    let unless = if service.has_configs { ", unless its configuration names another folder" } else { "" };
    let message = format!("loses its data whenever its task is replaced: {reason}{unless}");
    let fix = format!("back up the data, mount a named volume at {place}, and pin the service to its node");
    Some(Finding::new("data-not-persisted", service, message).with_hint("volumes", fix))
}

fn independent_replicas(service: &Service) -> Option<Finding> {
    let replicas = service.replicas().filter(|replicas| *replicas > 1)?;
    let message = format!("runs {replicas} unrelated servers behind one name, so each connection sees other data");
    let fix = "run one replica, or configure the servers as a cluster".into();
    let finding = Finding::new("data-split", service, message).with_hint("deploy.replicas", fix);
    // Replicas with a volume are judged by where they run.
    (service.role.exclusive && !service.facts.clustered && !service.stateful)
        .then(|| Finding { declaration: Some(CLUSTERED.into()), ..finding })
}

/// Settings that run two tasks of a service which is declared to need one.
fn forbidden_copy(service: &Service) -> Option<Finding> {
    let rolls_back_first = service.spec.rollback_config.as_ref().is_some_and(|it| it.order == "start-first");
    let (key, fix) = match service.replicas().filter(|_| service.facts.may_run_twice == Some(false))? {
        2.. => ("deploy.replicas", "run one replica"),
        _ if service.starts_first() => ("deploy.update_config.order", "use stop-first"),
        _ if rolls_back_first => ("deploy.rollback_config.order", "use stop-first"),
        _ => return None,
    };
    let message = format!("must not run twice, but {key} starts a second task");
    Some(Finding::new("concurrent-writers", service, message).with_hint(key, fix.into()))
}

fn ownership(drill: &Drill, service: &Service, contents: &Contents) -> Option<Finding> {
    let user = service.user.split(':').next().filter(|user| !["", "0", "root"].contains(user))?;
    let is_prepared = |key: &str| {
        let mut others = drill.stack.services.iter().filter(|other| other.name != service.name && other.changes_owners);
        others.any(|other| other.data.iter().any(|mount| mount.key == key))
    };
    // The catalogue's data stores create their folders for their own user.
    let mut mounts = service.data.iter().filter(|_| !contents.server.stateful);
    let mount = mounts.find(|it| it.writable && !it.preexisting && !is_prepared(&it.key))?;
    let (label, target) = (&mount.label, &mount.target);
    let message =
        format!("runs as user {user}, but a new {label} belongs to root unless the image gives {target} to that user");
    let fix = format!("create {target} in the image with that owner, or change the volume's owner on each node");
    Some(Finding::new("volume-ownership", service, message).with_hint("user", fix))
}

/// What happened to the data in one run.
pub(super) fn of_run(drill: &Drill, experiment: &Experiment, measurement: &Measurement) -> Vec<Finding> {
    // The tasks of a service that does not converge leave containers on every node.
    let [before, after] = [&measurement.holders_before, &measurement.holders].map(|holders| {
        let has_converged = |holder: &&Holder| !drill.failed.contains_key(&experiment.deployed[holder.service].name);
        holders.iter().filter(has_converged).cloned().collect::<Vec<_>>()
    });
    let run = Run { drill, experiment, before: &before, after: &after };
    let overlaps = measurement.overlaps.iter();
    let mut findings: Vec<(&str, Finding)> =
        overlaps.filter_map(|pair| Some((pair[0].mount.label.as_str(), run.overlap(pair)?))).collect();
    let mut copies: BTreeMap<&str, Vec<&Holder>> = BTreeMap::new();
    for holder in if experiment.kind == Kind::Change { run.after } else { run.before } {
        if !holder.mount.shared {
            copies.entry(&holder.mount.key).or_default().push(holder);
        }
    }
    let mut splits: BTreeMap<&str, (&str, Finding)> = BTreeMap::new();
    for (key, holders) in copies {
        let first: &Holder = holders[0];
        splits.extend(run.split(holders).map(|finding| (key, (first.mount.label.as_str(), finding))));
    }
    let whole = run.after.iter().filter(|holder| !splits.contains_key(&holder.mount.key.as_str()));
    findings.extend(whole.filter_map(|holder| Some((holder.mount.label.as_str(), run.moved(holder)?))));
    findings.extend(splits.into_values());
    findings.extend(run.before.iter().filter_map(|holder| Some((holder.mount.label.as_str(), run.unmounted(holder)?))));
    let mut findings = merged(findings);
    for (service, result) in experiment.results(measurement) {
        if let Some(loss) = result.data_loss
            && findings.iter().all(|it| it.service != service.name || it.id == "data-split")
        {
            findings.extend(run.other_loss(service, loss));
        }
    }
    findings
}

struct Run<'a> {
    drill: &'a Drill,
    experiment: &'a Experiment,
    before: &'a [Holder],
    after: &'a [Holder],
}

/// The drill cannot see what the operator has mounted on the hosts.
fn unless_shared(holder: &Holder) -> &'static str {
    if holder.mount.key.starts_with('/') { ", unless that path is a network mount" } else { "" }
}

fn sharing(holder: &Holder) -> Option<String> {
    let line = holder.mount.sharing.as_ref()?;
    Some(format!("if all nodes share that storage, declare `x-swarmlab: {{ {line} }}` at the top level"))
}

impl Run<'_> {
    fn service(&self, holder: &Holder) -> &Service {
        &self.experiment.deployed[holder.service]
    }

    fn node<'a>(&'a self, holder: &'a Holder) -> &'a str {
        self.drill.cluster.real_name(&holder.host)
    }

    fn holds_certificates(&self, holder: &Holder) -> bool {
        let service = self.service(holder);
        let spec = &service.spec.task_template.container_spec;
        let storage = format!("storage={}", holder.mount.target);
        let is_storage = has_word(&holder.mount.target, "acme certificates certs letsencrypt")
            || spec.command.iter().chain(&spec.args).any(|word| word.contains(&storage));
        service.orders_certificates() && is_storage
    }

    /// Whether a mount was meant for a server's data, which is kept elsewhere.
    fn is_misplaced(&self, holder: &Holder) -> bool {
        let service = self.service(holder);
        let (Some(store), None) = (&service.store, &service.facts.data) else { return false };
        let contents = self.drill.cluster.catalogue.contents(&service.image);
        !service.has_configs && service.owns(&holder.mount) && not_persisted(service, &contents, store).is_some()
    }

    fn overlap(&self, [first, second]: &[Holder; 2]) -> Option<Finding> {
        let (service, other, label) = (self.service(first), self.service(second), &first.mount.label);
        let is_lasting =
            self.after.iter().filter(|it| it.service == first.service && it.sees_files_of(first)).count() > 1;
        let (message, key, fix) = if service.name != other.name {
            (format!("and {} both open {label}", other.name), "volumes", "give each server its own volume")
        } else if is_lasting || service.replicas() != Some(1) && !service.starts_first() {
            (format!("runs two servers on {label}"), "deploy.replicas", "run one replica, or give each its own volume")
        } else if self.experiment.kind == Kind::BrokenUpdate {
            let fix = "set deploy.rollback_config.order to stop-first";
            (format!("runs two servers on {label} during a rollback"), "deploy.rollback_config.order", fix)
        } else if matches!(self.experiment.kind, Kind::Update | Kind::Change) {
            let fix = "set deploy.update_config.order to stop-first";
            (format!("runs two servers on {label} during an update"), "deploy.update_config.order", fix)
        } else if first.host == second.host {
            // A node that returns starts the replacement while it stops the old task. No setting prevents that.
            return None;
        } else {
            let fix = "Swarm replaces the tasks of a node that is Down without knowing that they have stopped; \
                       pin it to one node, or use storage that only one node can attach";
            (format!("runs two servers on {label} after {}", event(self.drill, self.experiment)), "volumes", fix)
        };
        let message = format!("{message}, so one fails to start or they corrupt the data");
        let finding = Finding::new("concurrent-writers", service, message).with_hint(key, fix.into());
        // The catalogue is certain about its own images.
        let is_guessed = !service
            .store
            .as_ref()
            .is_some_and(|store| matches!(store.source, Source::Catalogue | Source::Declaration));
        Some(Finding { declaration: is_guessed.then(|| RUNS_TWICE.into()), ..finding })
    }

    /// `holders` mount the same local volume or folder.
    fn split(&self, mut holders: Vec<&Holder>) -> Option<Finding> {
        // A global service is meant to keep something on each node, and so are the members of a cluster.
        let is_per_node = |holder: &&Holder| {
            let service = self.service(holder);
            service.facts.clustered
                || (service.is_global() && !service.role.exclusive && !self.holds_certificates(holder))
        };
        if holders.iter().any(|holder| holder.mount.writable && is_per_node(holder)) {
            return None;
        }
        holders.retain(|holder| !is_per_node(holder));
        holders.sort_by_key(|holder| (!holder.mount.writable, holder.service));
        let writer = holders.first().filter(|holder| holder.mount.writable)?;
        let service = self.service(writer);
        let are_separate_servers = |other: &Holder| {
            other.service != writer.service && service.role.exclusive && self.service(other).role.exclusive
        };
        let other = holders.iter().find(|it| it.host != writer.host && !are_separate_servers(it))?;
        let (label, unless) = (&writer.mount.label, unless_shared(writer));
        let (message, fix) = match other.service == writer.service {
            true => {
                let nodes: BTreeSet<&str> = holders.iter().map(|holder| holder.host.as_str()).collect();
                let fix = match service.role.exclusive {
                    true => "run one replica on a fixed node, or configure the servers as a cluster",
                    false if self.holds_certificates(writer) => {
                        "run one replica on a fixed node, or order the certificates elsewhere and supply them as secrets"
                    }
                    false => "use shared storage, or pin the replicas to one node",
                };
                (format!("has a separate copy of {label} on each of {} nodes{unless}", nodes.len()), fix)
            }
            false => (
                format!("and {} run on different nodes, so each has its own {label}{unless}", self.service(other).name),
                "pin both services to the node that holds the data, or use shared storage",
            ),
        };
        let may_be_cluster = other.service == writer.service && (service.role.exclusive || unless.is_empty());
        let declaration = if may_be_cluster { Some(CLUSTERED.into()) } else { sharing(writer) };
        Some(Finding { declaration, ..Finding::new("data-split", service, message).with_hint("volumes", fix.into()) })
    }

    /// Whether a container at the end of the run lacks the data that it should have.
    fn moved(&self, holder: &Holder) -> Option<Finding> {
        let (service, label) = (self.service(holder), &holder.mount.label);
        // A member of a cluster gets its data from the others.
        let is_per_node = service.facts.clustered || (service.is_global() && !service.role.exclusive);
        if is_per_node || self.before.iter().any(|old| holder.sees_files_of(old)) {
            return None;
        }
        if self.experiment.kind != Kind::Change && self.is_misplaced(holder) {
            return None;
        }
        let writers = || self.before.iter().filter(|old| old.mount.writable);
        let is_own = |old: &&Holder| self.service(old).name == service.name;
        let same_data = || writers().filter(|old| old.mount.key == holder.mount.key);
        if same_data().any(|old| self.service(old).is_global()) {
            return None;
        }
        if let Some(old) = same_data().find(is_own).or_else(|| same_data().next()) {
            let (event, node, unless) = (event(self.drill, self.experiment), self.node(old), unless_shared(old));
            let message =
                format!("moves to another node after {event}, but the data of {label} stays on {node}{unless}");
            let fix = "pin it to the node that holds the data, or use shared storage".into();
            let finding = Finding::new("volume-left-behind", service, message).with_hint("volumes", fix);
            return Some(Finding { declaration: sharing(old), ..finding });
        }
        if let Some(finding) = self.moved_reader(holder) {
            return Some(finding);
        }
        let is_replaced = |old: &&Holder| old.mount.target == holder.mount.target && self.is_abandoned(old);
        let old = writers().filter(is_own).find(is_replaced)?;
        let message = format!("starts on {label}, but its data stays in {}", old.mount.label);
        let fix = "keep the old source, or stop the service and copy the data first".into();
        Some(Finding::new("volume-left-behind", service, message).with_hint("volumes", fix))
    }

    /// A task has left a named volume that no running task writes, so that its files were put there by other means.
    fn moved_reader(&self, holder: &Holder) -> Option<Finding> {
        let DataMount { key, label, .. } = &holder.mount;
        let service = self.service(holder);
        let fills_every_node = |it: &Service| it.is_global() && it.data.iter().any(|mount| mount.key == *key);
        // A read-only host folder is taken to be provisioned on every node.
        if key.starts_with('/') || self.experiment.deployed.iter().any(fills_every_node) {
            return None;
        }
        let old = self.before.iter().find(|old| old.mount.key == *key && self.service(old).name == service.name)?;
        let event = event(self.drill, self.experiment);
        let node = self.node(old);
        let message =
            format!("moves to another node after {event}, but any files put into the read-only {label} stay on {node}");
        let fix = "pin it to the node that holds the files, or supply them as configs or secrets".into();
        let finding = Finding::new("volume-left-behind", service, message).with_hint("volumes", fix);
        let declaration = "if the image or every node has those files, list the volume under `shared_volumes` in the \
                           top-level `x-swarmlab`";
        Some(Finding { declaration: Some(declaration.into()), ..finding })
    }

    /// A loss that `why` would report, unless a rule about the service's mounts has a better account of it.
    fn other_loss(&self, service: &Service, loss: Loss) -> Option<Finding> {
        // The simulated volumes are all local, and the simulated servers know nothing of declarations.
        let is_faithful = service.facts.data.is_none()
            && !service.facts.clustered
            && service.replaced.is_empty()
            && service.replicas() == Some(1)
            && service.data.iter().all(|mount| !mount.shared);
        let is_judged = service.store.is_some() && !is_taken_for_cache(service) && !has_unknown_folder(service);
        if !is_faithful || !is_judged || of_service(self.drill, service).any(|it| it.rule().impact == Impact::Data) {
            return None;
        }
        let (id, fix) = match loss {
            Loss::Gone => {
                ("data-not-persisted", "back up the data, and restore it into a named volume at its data folder")
            }
            Loss::LeftBehind => ("volume-left-behind", "keep it on the node and the volume that hold the data"),
        };
        let mut message = format!("starts without its earlier data after {}", event(self.drill, self.experiment));
        let mounts = service.data.iter().filter(|mount| loss == Loss::LeftBehind && service.owns(mount));
        let volumes = Vec::from_iter(mounts.map(|mount| mount.label.clone()));
        if !volumes.is_empty() {
            message += &format!(", which was in {}", volumes.join(" or "));
        }
        Some(Finding { volumes, ..Finding::new(id, service, message).with_hint("volumes", fix.into()) })
    }

    fn is_abandoned(&self, old: &Holder) -> bool {
        self.after.iter().all(|holder| holder.mount.key != old.mount.key)
    }

    /// Whether a change takes a mount away from a service that stays.
    fn unmounted(&self, old: &Holder) -> Option<Finding> {
        let service = self.experiment.services.iter().find(|it| it.name == self.service(old).name)?;
        let mut mounts = service.spec.task_template.container_spec.mounts.iter();
        let is_kept = mounts.any(|it| {
            it.source == old.mount.source || is_within(&old.mount.target, &it.target) && !it.source.is_empty()
        });
        let message = format!("no longer mounts {}, so it starts without its data", old.mount.label);
        (old.mount.writable && !is_kept)
            .then(|| Finding::new("volume-left-behind", service, message).with_hint("volumes", "keep the mount".into()))
    }
}
