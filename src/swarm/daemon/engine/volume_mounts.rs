//! Container volumes. A volume is created on a host with the first container that mounts it. Anonymous volumes are
//! removed with their container by the agent, `docker rm -v` or `--rm`.
//!
//! Volume data is stored on the host's disk (see [`filesystem`](super::filesystem)). Source: cli.md §13; moby
//! `daemon/volumes.go`, `daemon/delete.go`.

use super::filesystem::volume_path;
use super::{Container, Engine, EngineEvent, EngineOutbox, EventSubject};
use crate::engine::{Seed, Time};
use crate::swarm::api::{ContainerSpec, Driver, Labels, MountRequest, VolumeOptions};
use crate::swarm::daemon::image::Contents;
use crate::swarm::daemon::tree::{normalize_path, parent_dir};
use crate::swarm::daemon::volumes::{anonymous_name, is_anonymous_name};
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// The targets of the image's volumes on which nothing else is mounted.
pub(crate) fn anonymous_volumes(image: &Contents, targets: &[&str]) -> std::vec::IntoIter<String> {
    let mut volumes = image.volumes.clone();
    volumes.retain(|volume| targets.iter().all(|target| normalize_path(target) != *volume));
    volumes.into_iter()
}

/// All mounts of a container: those in the short form, those of its spec, and the image's volumes. Anonymous volumes get
/// their names.
pub(in crate::swarm::daemon) fn resolve_mounts(
    id: ContainerId,
    short: &[MountRequest],
    spec: &ContainerSpec,
    image: &Contents,
    seed: Seed,
) -> Arc<[MountRequest]> {
    let long = spec.mounts.iter().map(|mount| MountRequest {
        kind: if mount.kind.is_empty() { "volume".into() } else { mount.kind.clone() },
        source: mount.source.clone(),
        target: mount.target.clone(),
        read_only: mount.read_only,
        makes_source: mount.bind_options.as_ref().is_some_and(|bind| bind.create_mountpoint),
    });
    let (tmpfs, binds): (Vec<_>, Vec<_>) = short.iter().cloned().partition(|mount| mount.kind == "tmpfs");
    let mut mounts: Vec<MountRequest> = binds.into_iter().chain(long).chain(tmpfs).collect();
    let from_image = anonymous_volumes(image, &mounts.iter().map(|mount| &*mount.target).collect::<Vec<_>>());
    mounts.extend(from_image.map(|target| MountRequest { kind: "volume".into(), target, ..MountRequest::default() }));
    for (index, mount) in mounts.iter_mut().enumerate() {
        if mount.kind == "volume" && mount.source.is_empty() {
            mount.source = anonymous_name(seed, id, index);
        }
    }
    mounts.into()
}

impl Engine {
    /// Creates the volumes and host directories that a new container mounts, unless they exist.
    pub(super) fn create_mount_sources(&mut self, container: &mut Container, now: Time, out: &mut EngineOutbox) {
        for mount in container.mounts.clone().iter() {
            if mount.kind == "bind" && mount.makes_source && !self.paths.has(&mount.source) {
                self.paths.put_root_folder(&mount.source, now + self.ahead);
            }
            if mount.kind != "volume" {
                continue;
            }
            let options = container.mount_options(mount).and_then(|options| options.volume_options.clone());
            let VolumeOptions { labels, subpath, driver_config, .. } = options.unwrap_or_default();
            if !self.volumes.has(&mount.source) {
                let name = container.own().map(|own| own.order.host.volume_driver.clone()).unwrap_or_default();
                let driver = driver_config.unwrap_or(Driver { name, options: Labels::new() });
                self.add_volume(&mount.source, labels, driver, now + self.ahead);
                self.emit_volume_event("create", &mount.source, now, out);
            }
            let device = self.volumes.bind_device(&mount.source);
            if device.is_some() || !subpath.is_empty() {
                let root = device.map_or_else(|| volume_path(&mount.source), str::to_owned);
                container.volume_paths.push((mount.target.clone(), normalize_path(&format!("{root}/{subpath}"))));
            }
        }
    }

    /// Creates a volume. `at` is the time on the host's clock.
    pub(in crate::swarm::daemon) fn add_volume(&mut self, name: &str, labels: Labels, driver: Driver, at: Time) {
        self.volumes.add(name, labels, driver.options, at);
        self.volumes.set_driver(name, &driver.name);
        match self.volumes.is_plain(name) {
            true => self.paths.put_root_folder(&volume_path(name), at),
            false => self.paths.put_folder(&volume_path(name), at),
        }
    }

    /// Removes a volume and its data. Returns the bytes freed, or `None` if there was no such volume.
    pub fn forget_volume(&mut self, name: &str) -> Option<usize> {
        let folder = volume_path(name);
        let files = self.paths.written().within(&folder).filter_map(|(path, _)| self.paths.written().file(path));
        let size = files.map(|file| file.size()).sum();
        self.paths.remove(parent_dir(&folder));
        self.data_folders.forget(&folder);
        self.volumes.remove(name).then_some(size)
    }

    /// Marks a container for removal. `volumes` also removes its anonymous volumes.
    pub(super) fn mark_for_removal(&mut self, id: ContainerId, volumes: bool) {
        self.pending_removal.insert(id);
        if let Some(container) = self.containers.get_mut(&id) {
            container.removes_volumes = volumes;
        }
    }

    /// Removes a deleted container's anonymous volumes, unless other containers use them.
    pub(super) fn drop_volumes(&mut self, container: &Container, now: Time, out: &mut EngineOutbox) {
        if !container.removes_volumes {
            return;
        }
        for mount in container.mounts.iter().filter(|mount| mount.kind == "volume" && is_anonymous_name(&mount.source))
        {
            let used = |other: &Container| other.mounts.iter().any(|other_mount| other_mount.source == mount.source);
            if !self.containers.values().any(used) && self.forget_volume(&mount.source).is_some() {
                self.emit_volume_event("destroy", &mount.source, now, out);
            }
        }
    }

    fn emit_volume_event(&self, action: &'static str, name: &str, now: Time, out: &mut EngineOutbox) {
        let subject = EventSubject::Volume { action, name: name.to_owned(), container: None, place: None };
        out.events.push(EngineEvent { at: now + self.ahead, subject });
    }

    /// Emits a `mount` or `unmount` event for each of a container's volumes.
    pub(super) fn emit_mount_events(&self, id: ContainerId, mounted: bool, now: Time, out: &mut EngineOutbox) {
        let mounts = self.containers.get(&id).map(|container| container.mounts.clone()).unwrap_or_default();
        for mount in mounts.iter().filter(|mount| mount.kind == "volume") {
            let subject = EventSubject::Volume {
                action: if mounted { "mount" } else { "unmount" },
                name: mount.source.clone(),
                container: Some(id),
                place: mounted.then(|| (mount.target.clone(), !mount.read_only)),
            };
            out.events.push(EngineEvent { at: now + self.ahead, subject });
        }
    }
}
