//! Container volumes. A volume is created on a host with the first container that mounts it. Anonymous volumes are
//! removed with their container by the agent, `docker rm -v` or `--rm`.
//!
//! Volume data is stored on the host's disk (see [`filesystem`](super::filesystem)). Source: cli.md §13; moby
//! `daemon/volumes.go`, `daemon/delete.go`.

use super::filesystem::volume_path;
use super::{Container, Engine, EngineContext, EngineEvent, EngineOutbox, EventSubject};
use crate::engine::Time;
use crate::swarm::api::{ContainerSpec, Labels, Mount, MountRequest};
use crate::swarm::daemon::image::Contents;
use crate::swarm::daemon::tree::{normalize_path, parent_dir};
use crate::swarm::daemon::volumes::{anonymous_name, is_anonymous_name};
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// The targets of a built-in image's volumes that are not already in `targets`.
pub fn of_image(image: &str, targets: &[&str]) -> impl Iterator<Item = String> {
    anonymous_volumes(&Contents::of(image), targets)
}

/// The targets of the image's volumes on which nothing else is mounted.
pub(crate) fn anonymous_volumes(image: &Contents, targets: &[&str]) -> std::vec::IntoIter<String> {
    let mut volumes = image.volumes.clone();
    volumes.retain(|volume| targets.iter().all(|target| normalize_path(target) != *volume));
    volumes.into_iter()
}

impl Engine {
    /// Resolves the mounts of a task's container, creating any missing volumes.
    pub(super) fn task_mounts(
        &mut self,
        id: ContainerId,
        spec: &ContainerSpec,
        image: &Contents,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> Arc<[MountRequest]> {
        let targets: Vec<&str> = spec.mounts.iter().map(|mount| mount.target.as_str()).collect();
        let from_image = anonymous_volumes(image, &targets).map(|target| Mount { target, ..Mount::default() });
        let mounts: Vec<Mount> = spec.mounts.iter().cloned().chain(from_image).collect();
        mounts.iter().enumerate().map(|(index, mount)| self.mount(id, index, mount, cx, out)).collect()
    }

    fn mount(
        &mut self,
        id: ContainerId,
        index: usize,
        mount: &Mount,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> MountRequest {
        let kind = if mount.kind.is_empty() { "volume" } else { &mount.kind };
        let mut source = mount.source.clone();
        if kind == "volume" {
            if source.is_empty() {
                source = anonymous_name(cx.seed, id, index);
            }
            let options = mount.volume_options.as_ref();
            let labels = options.map(|options| options.labels.clone()).unwrap_or_default();
            let driver = options.and_then(|options| options.driver_config.as_ref());
            let is_new = !self.volumes.has(&source);
            self.ensure_volume(
                &source,
                labels,
                driver.map(|driver| driver.options.clone()).unwrap_or_default(),
                cx.now,
                out,
            );
            if let Some(driver) = driver.filter(|_| is_new) {
                self.volumes.set_driver(&source, &driver.name);
            }
        }
        let (target, read_only) = (mount.target.clone(), mount.read_only);
        MountRequest { kind: kind.to_owned(), source, target, read_only, makes_source: false }
    }

    /// Creates a volume unless it already exists.
    pub(super) fn ensure_volume(
        &mut self,
        name: &str,
        labels: Labels,
        options: Labels,
        now: Time,
        out: &mut EngineOutbox,
    ) {
        if self.volumes.add(name, labels, options, now + self.ahead) {
            self.paths.put_folder(&volume_path(name), now + self.ahead);
            self.emit_volume_event("create", name, now, out);
        }
    }

    /// Removes a volume and its data. Returns the bytes freed, or `None` if there was no such volume.
    pub fn forget_volume(&mut self, name: &str) -> Option<usize> {
        let folder = volume_path(name);
        let files = self.paths.written().within(&folder).filter_map(|(path, _)| self.paths.written().file(path));
        let size = files.map(|file| file.content.len()).sum();
        self.paths.remove(parent_dir(&folder));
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
