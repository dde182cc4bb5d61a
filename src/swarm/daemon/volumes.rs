//! The volumes of one host, and the `docker volume` endpoints.
//!
//! Source: moby `volume/service`; cli.md §13.

use super::Daemon;
use super::engine::written::folder_of;
use super::engine::{Occurrence, Subject};
use crate::engine::{Seed, Time};
use crate::swarm::api::{Answer, ApiError, Filters, Labels, Pruned, Response, Volume, VolumeCreate, time::rfc3339};
use crate::swarm::object::ContainerId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The volumes of a host, by name.
#[derive(Clone, Debug, Default)]
pub struct Volumes(BTreeMap<String, Kept>);

#[derive(Clone, Debug)]
struct Kept {
    created_at: Time,
    driver: String,
    labels: Option<Labels>,
    options: Option<Labels>,
    /// An anonymous volume has a 64-digit hex name, and `prune` removes it by default.
    anonymous: bool,
}

impl Volumes {
    /// Creates a volume and returns whether it is new. An existing volume keeps its labels and options.
    pub fn add(&mut self, name: &str, mut labels: Labels, options: Labels, now: Time) -> bool {
        if self.0.contains_key(name) {
            return false;
        }
        let anonymous = is_unnamed(name);
        if anonymous {
            labels.insert("com.docker.volume.anonymous".into(), String::new());
        }
        let some = |labels: Labels| Some(labels).filter(|labels| !labels.is_empty());
        let kept =
            Kept { created_at: now, driver: "local".into(), labels: some(labels), options: some(options), anonymous };
        self.0.insert(name.to_owned(), kept);
        true
    }

    /// Records the plugin that a new volume belongs to.
    pub(crate) fn set_driver(&mut self, name: &str, driver: &str) {
        if let Some(kept) = self.0.get_mut(name).filter(|_| !matches!(driver, "" | "local")) {
            kept.driver = super::images::with_tag(driver);
        }
    }

    pub(crate) fn driver(&self, name: &str) -> &str {
        self.0.get(name).map_or("local", |kept| &kept.driver)
    }

    pub(crate) fn uses_driver(&self, driver: &str) -> bool {
        self.0.values().any(|kept| kept.driver == driver)
    }

    /// Whether the volume exists.
    pub fn has(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    /// Removes a volume and returns whether it existed.
    pub fn remove(&mut self, name: &str) -> bool {
        self.0.remove(name).is_some()
    }

    /// Whether the volume is on a file server, where all hosts would share it.
    pub fn is_remote(&self, name: &str) -> bool {
        let options = self.0.get(name).and_then(|kept| kept.options.as_ref());
        let kind = options.and_then(|options| options.get("type")).map_or("", String::as_str);
        ["nfs", "cifs", "smb"].iter().any(|remote| kind.starts_with(remote))
    }

    fn show(&self, name: &str) -> Option<Volume> {
        let kept = self.0.get(name)?;
        let whole = kept.created_at.nanos() - kept.created_at.nanos().rem_euclid(1_000_000_000);
        Some(Volume {
            created_at: rfc3339(whole),
            driver: kept.driver.clone(),
            labels: kept.labels.clone(),
            mountpoint: folder_of(name),
            name: name.to_owned(),
            options: kept.options.clone(),
            scope: "local".into(),
        })
    }
}

/// The name of an anonymous volume.
pub fn unnamed(seed: Seed, container: ContainerId, place: usize) -> String {
    let key = seed.key("volume.anonymous", &(container.0, place));
    format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
}

/// Whether this is the name of an anonymous volume.
pub fn is_unnamed(name: &str) -> bool {
    name.len() == 64 && name.bytes().all(|b| b.is_ascii_hexdigit())
}

/// The error for an invalid volume name.
pub(super) fn bad_name(name: &str) -> Option<String> {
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

fn no_such(name: &str) -> ApiError {
    ApiError::new(404, format!("get {name}: no such volume"))
}

impl Daemon<'_> {
    fn volume_event(&self, action: &'static str, name: &str) -> Occurrence {
        let at = self.wall();
        Occurrence { at, subject: Subject::Volume { action, name: name.to_owned(), container: None, place: None } }
    }

    /// The containers that mount a volume.
    fn volume_users(&self, name: &str) -> Vec<String> {
        let mounts = |container: &&super::Container| {
            container.mounts.iter().any(|mount| mount.kind == "volume" && mount.source == name)
        };
        self.engine.containers.values().filter(mounts).map(|container| container.id.text()).collect()
    }

    pub(super) fn volume_create(&mut self, wanted: &VolumeCreate) -> Answer {
        if !self.has_volume_driver(&wanted.driver) {
            let text = format!(
                "create {}: error looking up volume plugin {}: plugin \"{}\" not found",
                wanted.name, wanted.driver, wanted.driver
            );
            return Err(ApiError::new(404, text).into());
        }
        let name = match wanted.name.as_str() {
            "" => self.cx.ids.local_network(self.name, "volume"),
            name => match bad_name(name) {
                Some(text) => return Err(ApiError::new(400, text).into()),
                None => name.to_owned(),
            },
        };
        let now = self.wall();
        if self.engine.volumes.add(&name, wanted.labels.clone(), wanted.options.clone(), now) {
            self.engine.volumes.set_driver(&name, &wanted.driver);
            self.engine.paths.put_folder(&folder_of(&name), now);
            let event = self.volume_event("create", &name);
            self.events_happened(vec![event]);
        }
        self.volume_inspect(&name)
    }

    pub(super) fn volume_inspect(&self, name: &str) -> Answer {
        let volume = self.engine.volumes.show(name).ok_or_else(|| no_such(name))?;
        Ok(Response::Volume(Arc::new(volume)))
    }

    pub(super) fn volume_list(&self, filters: &Filters) -> Answer {
        filters.check(&["dangling", "driver", "label", "name"])?;
        let dangling = filters.truth("dangling")?;
        let none = Labels::new();
        let shown = self.engine.volumes.0.keys().filter_map(|name| self.engine.volumes.show(name)).filter(|volume| {
            filters.finds("name", &volume.name)
                && filters.any("driver", |driver| volume.driver == driver)
                && dangling.is_none_or(|wanted| wanted == self.volume_users(&volume.name).is_empty())
                && filters.labelled("label", volume.labels.as_ref().unwrap_or(&none))
        });
        Ok(Response::Volumes(Arc::new(shown.collect())))
    }

    pub(super) fn volume_remove(&mut self, name: &str, force: bool) -> Answer {
        if self.engine.volumes.show(name).is_none() {
            return if force { Ok(Response::Done) } else { Err(no_such(name).into()) };
        }
        let users = self.volume_users(name);
        if !users.is_empty() {
            let text = format!("remove {name}: volume is in use - [{}]", users.join(", "));
            return Err(ApiError::new(409, text).into());
        }
        self.engine.forget_volume(name);
        let event = self.volume_event("destroy", name);
        self.events_happened(vec![event]);
        Ok(Response::Done)
    }

    pub(super) fn volume_prune(&mut self, filters: &Filters) -> Answer {
        filters.check(&["all", "label", "label!"])?;
        let all = filters.get("all").iter().any(|value| matches!(value.as_str(), "1" | "true"));
        let none = Labels::new();
        let unused: Vec<String> = self
            .engine
            .volumes
            .0
            .iter()
            .filter(|(name, kept)| {
                let labels = kept.labels.as_ref().unwrap_or(&none);
                (all || kept.anonymous)
                    && self.volume_users(name).is_empty()
                    && filters.labelled("label", labels)
                    && (filters.get("label!").is_empty() || !filters.labelled("label!", labels))
            })
            .map(|(name, _)| name.clone())
            .collect();
        let mut reclaimed = 0;
        for name in &unused {
            reclaimed += self.engine.forget_volume(name).unwrap_or_default() as i64;
            let event = self.volume_event("destroy", name);
            self.events_happened(vec![event]);
        }
        Ok(Response::Pruned(Pruned { names: unused, reclaimed }))
    }
}
