//! Findings about data: left behind, split between nodes, opened twice, or never stored.

use super::{Finding, event};
use crate::drill::Drill;
use crate::drill::experiment::{Experiment, Kind};
use crate::drill::measure::{Holder, Measurement};
use crate::drill::stack::Service;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::Contents;
use std::collections::{BTreeMap, BTreeSet};

/// Servers whose state is often meant to be lost.
const CACHE_PROTOCOLS: [&str; 3] = ["amqp", "memcached", "redis"];

/// What the definition of a service shows.
pub(super) fn of_service(drill: &Drill, service: &Service) -> impl Iterator<Item = Finding> {
    let contents = drill.cluster.catalogue.contents(&service.image);
    [not_persisted(service, &contents), independent_replicas(service), ownership(drill, service, &contents)]
        .into_iter()
        .flatten()
}

fn not_persisted(service: &Service, contents: &Contents) -> Option<Finding> {
    let folder = contents.volumes.last().filter(|_| !CACHE_PROTOCOLS.contains(&contents.protocol.as_str()))?;
    let spec = &service.spec.task_template.container_spec;
    let mounts = || spec.mounts.iter().filter(|mount| !mount.source.is_empty() || mount.kind == "tmpfs");
    // A mount above the folder does not count: the image's anonymous volume hides that part of it.
    let is_stored = mounts().any(|mount| is_within(&mount.target, folder));
    let settings = spec.env.iter().chain(&spec.command).chain(&spec.args).map(|text| text.to_lowercase());
    let may_be_elsewhere = service.stateful
        && (service.has_configs
            || settings.into_iter().any(|text| ["pgdata", "datadir", "dbpath"].iter().any(|it| text.contains(it))));
    // A registry's configuration file may name an object store.
    let has_backend = service.role.clustered
        || (service.replicable && service.has_configs)
        || spec.env.iter().any(|variable| variable.contains("STORAGE"));
    let is_store = service.runs_server && (service.role.exclusive || service.replicable);
    if is_stored || may_be_elsewhere || !is_store || (has_backend && !service.stateful) {
        return None;
    }
    let message = match service.data.iter().find(|mount| is_within(folder, &mount.target)) {
        Some(above) => format!(
            "loses its data whenever its task is replaced: {} is mounted at {}, but the image keeps {folder} in an anonymous volume",
            above.label, above.target
        ),
        None => format!("loses its data whenever its task is replaced: no volume is mounted at {folder}"),
    };
    let fix = format!("back up the data, mount a named volume at {folder}, and pin the service to its node");
    Some(Finding::new("data-not-persisted", service, message).with_hint("volumes", fix))
}

fn independent_replicas(service: &Service) -> Option<Finding> {
    let replicas = service.replicas().filter(|replicas| *replicas > 1)?;
    let message = format!("runs {replicas} unrelated servers behind one name, so each connection sees other data");
    let fix = "run one replica, or configure the servers as a cluster".into();
    // Replicas with a volume are judged by where they run.
    let has_settings = service.role.clustered || service.has_configs || !service.unknown_paths.is_empty();
    (service.role.exclusive && service.runs_server && !has_settings && !service.stateful)
        .then(|| Finding::new("data-split", service, message).with_hint("deploy.replicas", fix))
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
    let run = Run { drill, experiment, before: &measurement.holders_before, after: &measurement.holders };
    let mut findings: Vec<Finding> = measurement.overlaps.iter().map(|pair| run.overlap(pair)).collect();
    let mut copies: BTreeMap<&str, Vec<&Holder>> = BTreeMap::new();
    for holder in if experiment.kind == Kind::Change { run.after } else { run.before } {
        if !holder.mount.shared {
            copies.entry(&holder.mount.key).or_default().push(holder);
        }
    }
    let splits: BTreeMap<&str, Finding> =
        copies.into_iter().filter_map(|(key, holders)| Some((key, run.split(holders)?))).collect();
    let whole = run.after.iter().filter(|holder| !splits.contains_key(holder.mount.key.as_str()));
    findings.extend(whole.filter_map(|holder| run.moved(holder)));
    findings.extend(splits.into_values());
    findings.extend(run.before.iter().filter_map(|holder| run.unmounted(holder)));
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

impl Run<'_> {
    fn service(&self, holder: &Holder) -> &Service {
        &self.experiment.deployed[holder.service]
    }

    fn node<'a>(&'a self, holder: &'a Holder) -> &'a str {
        self.drill.cluster.real_name(&holder.host)
    }

    fn overlap(&self, [first, second]: &[Holder; 2]) -> Finding {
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
        } else {
            let fix = "set deploy.update_config.order to stop-first";
            (format!("runs two servers on {label} during an update"), "deploy.update_config.order", fix)
        };
        let message = format!("{message}, so one fails to start or they corrupt the data");
        Finding::new("concurrent-writers", service, message).with_hint(key, fix.into())
    }

    /// `holders` mount the same local volume or folder.
    fn split(&self, mut holders: Vec<&Holder>) -> Option<Finding> {
        // A global service is meant to keep something on each node, and so are the members of a cluster.
        let is_per_node = |holder: &&Holder| {
            let service = self.service(holder);
            if service.role.exclusive { service.role.clustered } else { service.is_global() }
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
                    false => "use shared storage, or pin the replicas to one node",
                };
                (format!("has a separate copy of {label} on each of {} nodes{unless}", nodes.len()), fix)
            }
            false => (
                format!("and {} run on different nodes, so each has its own {label}{unless}", self.service(other).name),
                "pin both services to the node that holds the data, or use shared storage",
            ),
        };
        Some(Finding::new("data-split", service, message).with_hint("volumes", fix.into()))
    }

    /// Whether a container at the end of the run lacks the data that it should have.
    fn moved(&self, holder: &Holder) -> Option<Finding> {
        let (service, label) = (self.service(holder), &holder.mount.label);
        if self.before.iter().any(|old| holder.sees_files_of(old)) || (service.is_global() && !service.role.exclusive) {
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
            return Some(Finding::new("volume-left-behind", service, message).with_hint("volumes", fix));
        }
        let is_replaced = |old: &&Holder| old.mount.target == holder.mount.target && self.is_abandoned(old);
        let old = writers().filter(is_own).find(is_replaced)?;
        let message = format!("starts on {label}, but its data stays in {}", old.mount.label);
        let fix = "keep the old source, or stop the service and copy the data first".into();
        Some(Finding::new("volume-left-behind", service, message).with_hint("volumes", fix))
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
