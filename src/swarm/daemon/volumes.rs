//! The volumes of one host, and the `docker volume` endpoints.
//!
//! Source: moby `volume/service`; cli.md §13.

mod storage;

pub(crate) use storage::Storage;

use super::Daemon;
use super::engine::disk::DiskWrite;
use super::engine::filesystem::volume_path;
use super::engine::{EngineEvent, EventSubject};
use super::file_server::Reachability;
use crate::engine::{Seed, Time};
use crate::i18n::Text;
use crate::swarm::api::{
    Answer, ApiError, Driver, Filters, Labels, Pruned, Response, Volume, VolumeCreate, time::rfc3339,
};
use crate::swarm::object::ContainerId;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The volumes of a host, by name.
#[derive(Clone, Debug, Default)]
pub struct Volumes {
    records: BTreeMap<String, VolumeRecord>,
    /// The volumes on file servers, which every step of the engine probes.
    remote: BTreeSet<String>,
}

#[derive(Clone, Debug)]
struct VolumeRecord {
    created_at: Time,
    driver: String,
    labels: Option<Labels>,
    options: Option<Labels>,
    /// An anonymous volume has a 64-digit hex name, and `prune` removes it by default.
    anonymous: bool,
    /// The state of its file server, if it has one.
    server: Option<Reachability>,
}

impl VolumeRecord {
    fn is_remote(&self) -> bool {
        let kind = self.options.as_ref().and_then(|options| options.get("type"));
        kind.is_some_and(|kind| ["nfs", "cifs", "smb"].iter().any(|remote| kind.starts_with(remote)))
    }
}

impl Volumes {
    /// Creates a volume and returns whether it is new. An existing volume keeps its labels and options.
    pub fn add(&mut self, name: &str, mut labels: Labels, options: Labels, now: Time) -> bool {
        if self.records.contains_key(name) {
            return false;
        }
        let anonymous = is_anonymous_name(name);
        if anonymous {
            labels.insert("com.docker.volume.anonymous".into(), String::new());
        }
        let non_empty = |labels: Labels| Some(labels).filter(|labels| !labels.is_empty());
        let record = VolumeRecord {
            created_at: now,
            driver: "local".into(),
            labels: non_empty(labels),
            options: non_empty(options),
            anonymous,
            server: None,
        };
        self.remote.extend(record.is_remote().then(|| name.to_owned()));
        self.records.insert(name.to_owned(), record);
        true
    }

    /// Records the plugin that a new volume belongs to.
    pub(crate) fn set_driver(&mut self, name: &str, driver: &str) {
        if let Some(record) = self.records.get_mut(name).filter(|_| !matches!(driver, "" | "local")) {
            record.driver = super::images::with_tag(driver);
        }
    }

    pub(crate) fn driver(&self, name: &str) -> &str {
        self.records.get(name).map_or("local", |record| &record.driver)
    }

    pub(crate) fn uses_driver(&self, driver: &str) -> bool {
        self.records.values().any(|record| record.driver == driver)
    }

    /// An option of a volume of the local driver.
    pub(crate) fn local_option(&self, name: &str, key: &str) -> Option<&str> {
        let record = self.records.get(name).filter(|record| record.driver == "local")?;
        record.options.as_ref()?.get(key).map(String::as_str)
    }

    /// The host directory that a volume with `o=bind` stands for.
    pub(crate) fn bind_device(&self, name: &str) -> Option<&str> {
        let binds = self.local_option(name, "o")?.split(',').any(|option| matches!(option, "bind" | "rbind"));
        self.local_option(name, "device").filter(|_| binds)
    }

    /// Whether a volume is an ordinary directory on this host, so that the lab knows its contents.
    pub(crate) fn is_plain(&self, name: &str) -> bool {
        self.driver(name) == "local" && self.local_option(name, "device").is_none()
    }

    /// The names of the volumes that are not anonymous.
    pub(crate) fn named(&self) -> impl Iterator<Item = &str> {
        self.records.iter().filter(|(_, record)| !record.anonymous).map(|(name, _)| name.as_str())
    }

    /// When a volume was created, by the host's clock.
    pub(crate) fn created_at(&self, name: &str) -> Option<Time> {
        self.records.get(name).map(|record| record.created_at)
    }

    /// Whether the volume exists.
    pub fn has(&self, name: &str) -> bool {
        self.records.contains_key(name)
    }

    /// Removes a volume and returns whether it existed.
    pub fn remove(&mut self, name: &str) -> bool {
        self.remote.remove(name);
        self.records.remove(name).is_some()
    }

    /// Whether the volume is on a file server, where all hosts would share it.
    pub fn is_remote(&self, name: &str) -> bool {
        self.remote.contains(name)
    }

    /// Updates the state of each file server, and adds the new assumptions about them.
    pub(super) fn probe_servers(&mut self, probe: impl Fn(&Labels) -> Reachability, assumptions: &mut Vec<Text>) {
        for name in &self.remote {
            let Some(record) = self.records.get_mut(name).filter(|record| record.driver == "local") else { continue };
            let server = record.options.as_ref().map(&probe);
            if let Some(Reachability::Assumed(assumption)) = server.as_ref().filter(|_| server != record.server) {
                assumptions.push(assumption.clone());
            }
            record.server = server;
        }
    }

    /// The `strerror` text if a volume's file server cannot be reached.
    pub(super) fn server_error(&self, name: &str) -> Option<&'static str> {
        match self.records.get(name)?.server {
            Some(Reachability::Failed(error)) => Some(error),
            _ => None,
        }
    }

    fn inspect(&self, name: &str) -> Option<Volume> {
        let record = self.records.get(name)?;
        let truncated = record.created_at.nanos() - record.created_at.nanos().rem_euclid(1_000_000_000);
        Some(Volume {
            created_at: rfc3339(truncated),
            driver: record.driver.clone(),
            labels: record.labels.clone(),
            mountpoint: volume_path(name),
            name: name.to_owned(),
            options: record.options.clone(),
            scope: "local".into(),
        })
    }
}

/// The name of an anonymous volume.
pub fn anonymous_name(seed: Seed, container: ContainerId, index: usize) -> String {
    let key = seed.key("volume.anonymous", &(container.0, index));
    format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
}

/// Whether this is the name of an anonymous volume.
pub fn is_anonymous_name(name: &str) -> bool {
    name.len() == 64 && name.bytes().all(|b| b.is_ascii_hexdigit())
}

/// The error for an invalid volume name.
pub(super) fn name_error(name: &str) -> Option<String> {
    if name.chars().count() == 1 {
        return Some(format!(
            "create {name}: volume name is too short, names should be at least two alphanumeric characters"
        ));
    }
    let rest = |c: char| c.is_ascii_alphanumeric() || "_.-".contains(c);
    (!name.starts_with(|c: char| c.is_ascii_alphanumeric()) || !name.chars().all(rest)).then(|| {
        format!(
            "create {name}: \"{name}\" includes invalid characters for a local volume name, only \"[a-zA-Z0-9][a-zA-Z0-9_.-]\" are allowed. If you intended to pass a host directory, use absolute path"
        )
    })
}

fn no_such_volume(name: &str) -> ApiError {
    ApiError::new(404, format!("get {name}: no such volume"))
}

impl Daemon<'_> {
    fn volume_event(&self, action: &'static str, name: &str) -> EngineEvent {
        let at = self.wall();
        EngineEvent {
            at,
            subject: EventSubject::Volume { action, name: name.to_owned(), container: None, place: None },
        }
    }

    /// The containers that mount a volume.
    fn volume_users(&self, name: &str) -> Vec<String> {
        let mounts = |container: &&super::Container| {
            container.mounts.iter().any(|mount| mount.kind == "volume" && mount.source == name)
        };
        self.engine.containers.values().filter(mounts).map(|container| container.id.text()).collect()
    }

    pub(super) fn volume_create(&mut self, request: &VolumeCreate) -> Answer {
        let VolumeCreate { name, driver, labels, options } = request;
        let name = if name.is_empty() { self.cx.ids.local_network(self.name, "volume") } else { name.clone() };
        if !self.engine.volumes.has(&name) {
            super::validate::volumes::verify_new(&name, driver, options, self.description)?;
            self.engine.check_space(DiskWrite::Volume(&name), self.cx.disk_full)?;
            let driver = Driver { name: driver.clone(), options: options.clone() };
            self.engine.add_volume(&name, labels.clone(), driver, self.wall());
            let event = self.volume_event("create", &name);
            self.events_happened(vec![event]);
        }
        self.volume_inspect(&name)
    }

    pub(super) fn volume_inspect(&self, name: &str) -> Answer {
        let volume = self.engine.volumes.inspect(name).ok_or_else(|| no_such_volume(name))?;
        Ok(Response::Volume(Arc::new(volume)))
    }

    pub(super) fn volume_list(&self, filters: &Filters) -> Answer {
        filters.check(&["dangling", "driver", "label", "name"])?;
        let dangling = filters.truth("dangling")?;
        let no_labels = Labels::new();
        let volumes =
            self.engine.volumes.records.keys().filter_map(|name| self.engine.volumes.inspect(name)).filter(|volume| {
                filters.finds("name", &volume.name)
                    && filters.any("driver", |driver| volume.driver == driver)
                    && dangling.is_none_or(|wanted| wanted == self.volume_users(&volume.name).is_empty())
                    && filters.labelled("label", volume.labels.as_ref().unwrap_or(&no_labels))
            });
        Ok(Response::Volumes(Arc::new(volumes.collect())))
    }

    pub(super) fn volume_remove(&mut self, name: &str, force: bool) -> Answer {
        if self.engine.volumes.inspect(name).is_none() {
            return if force { Ok(Response::Done) } else { Err(no_such_volume(name).into()) };
        }
        let users = self.volume_users(name);
        if !users.is_empty() {
            let text = format!("remove {name}: volume is in use - [{}]", users.join(", "));
            return Err(ApiError::new(409, text).into());
        }
        self.engine.forget_volume(name);
        self.outputs.push(super::Output::VolumeRemoved(name.to_owned()));
        let event = self.volume_event("destroy", name);
        self.events_happened(vec![event]);
        Ok(Response::Done)
    }

    pub(super) fn volume_prune(&mut self, filters: &Filters) -> Answer {
        filters.check(&["all", "label", "label!"])?;
        let all = filters.get("all").iter().any(|value| matches!(value.as_str(), "1" | "true"));
        let no_labels = Labels::new();
        let unused: Vec<String> = self
            .engine
            .volumes
            .records
            .iter()
            .filter(|(name, record)| {
                let labels = record.labels.as_ref().unwrap_or(&no_labels);
                (all || record.anonymous)
                    && self.volume_users(name).is_empty()
                    && filters.labelled("label", labels)
                    && (filters.get("label!").is_empty() || !filters.labelled("label!", labels))
            })
            .map(|(name, _)| name.clone())
            .collect();
        let mut reclaimed = 0;
        for name in &unused {
            reclaimed += self.engine.forget_volume(name).unwrap_or_default() as i64;
            self.outputs.push(super::Output::VolumeRemoved(name.clone()));
            let event = self.volume_event("destroy", name);
            self.events_happened(vec![event]);
        }
        Ok(Response::Pruned(Pruned { names: unused, reclaimed }))
    }
}
