//! Container file systems: maps a path to the container's writable layer or to the host's disk (volumes and bind
//! mounts), and applies writes.
//!
//! Source: moby `container/container_unix.go`, `volume/local`; overlayfs.

use super::{Container, Engine, Surroundings};
use crate::engine::Time;
use crate::swarm::api::MountRequest;
use crate::swarm::daemon::mounts::Paths;
use crate::swarm::daemon::tree::{Change, Entry, File, Tree, inside, whole};
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// Where a container path is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spot {
    /// The path on the host's disk, or `None` for the container's writable layer.
    pub disk: Option<String>,
    /// Whether the path is read-only.
    pub read_only: bool,
}

/// The host directory of a volume.
pub fn folder_of(volume: &str) -> String {
    format!("/var/lib/docker/volumes/{volume}/_data")
}

/// The host path behind a mount, or `None` if its data does not outlive the container.
fn source(mount: &MountRequest) -> Option<String> {
    match mount.kind.as_str() {
        "volume" => Some(folder_of(&mount.source)),
        "bind" => Some(whole(&mount.source)),
        _ => None,
    }
}

/// The remainder of `path` after `folder`, if `path` is that directory or inside it.
fn behind<'a>(folder: &str, path: &'a str) -> Option<&'a str> {
    let folder = folder.trim_end_matches('/');
    path.strip_prefix(folder).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

impl Container {
    /// The innermost mount that contains `path`.
    pub fn mount_at(&self, path: &str) -> Option<&MountRequest> {
        let over = self.mounts.iter().filter(|mount| behind(&whole(&mount.target), path).is_some());
        over.max_by_key(|mount| whole(&mount.target).len())
    }

    /// Resolves where `path` is stored.
    pub fn spot(&self, path: &str) -> Spot {
        // Secrets and configs are individual read-only mounts.
        if self.files.iter().any(|file| whole(&file.path) == path) {
            return Spot { disk: None, read_only: true };
        }
        let Some(mount) = self.mount_at(path) else { return Spot { disk: None, read_only: self.spec().read_only } };
        let rest = behind(&whole(&mount.target), path).unwrap_or_default();
        let disk = source(mount).map(|source| whole(&format!("{source}{rest}")));
        Spot { disk, read_only: mount.read_only }
    }

    /// Reads a file from a secret or config, a mount, the writable layer or the image.
    pub fn file(&self, layer: &Tree, disk: &Paths, path: &str) -> Option<File> {
        if let Some(given) = self.files.iter().find(|file| whole(&file.path) == path) {
            let (mode, content) = (given.mode & 0o777, given.content.clone());
            return Some(File { content, mode, owner: given.owner, at: self.created_stamp });
        }
        match self.spot(path).disk {
            Some(there) => match disk.written().file(&there) {
                Some(file) => Some(file.clone()),
                // Standard host files exist, but their content is not modelled.
                None => (disk.has(&there) && !disk.has_folder(&there)).then(|| self.brought(Arc::default())),
            },
            None => match layer.get(path) {
                Some(Entry::File(file)) => Some(file.clone()),
                Some(_) => None,
                None if self.mount_at(path).is_some() => None,
                None => self.contents.files.file(path).map(|file| File { at: self.created_stamp, ..file.clone() }),
            },
        }
    }

    /// Whether `path` is a directory in a mount, the writable layer or the image.
    pub fn has_folder(&self, layer: &Tree, disk: &Paths, path: &str) -> bool {
        let mounted = |target: &str| lies_in(&whole(target), path);
        if self.mounts.iter().any(|mount| mounted(&mount.target) && !self.is_file(disk, mount)) {
            return true;
        }
        match self.spot(path).disk {
            Some(there) => disk.has_folder(&there),
            None => match layer.get(path) {
                Some(Entry::Folder(_)) => true,
                Some(_) => false,
                None => {
                    let above = inside(path);
                    layer.has_folder(path)
                        || matches!(self.contents.files.get(path), Some(Entry::Folder(_)))
                        || self.contents.files.within(path).any(|(file, _)| layer.get(file).is_none())
                        || self.files.iter().any(|file| whole(&file.path).starts_with(&above))
                }
            },
        }
    }

    /// The files in the writable layer and in mounts, by container path.
    pub fn written<'a>(&'a self, disk: &'a Paths) -> impl Iterator<Item = (String, &'a File)> {
        let own = self.layer.within("/").filter_map(|(path, _)| Some((path.to_owned(), self.layer.file(path)?)));
        let mounted = self.mounts.iter().filter_map(|mount| Some((source(mount)?, whole(&mount.target))));
        let mounted = mounted.flat_map(move |(source, target)| {
            let files = disk.written().within(&source).filter_map(|(path, _)| Some((path, disk.written().file(path)?)));
            let moved =
                files.map(|(path, file)| (format!("{target}{}", behind(&source, path).unwrap_or_default()), file));
            moved.collect::<Vec<_>>()
        });
        own.chain(mounted)
    }

    /// Whether a mount is a bind mount of a single file.
    fn is_file(&self, disk: &Paths, mount: &MountRequest) -> bool {
        mount.kind == "bind" && disk.has(&mount.source) && !disk.has_folder(&mount.source)
    }

    /// A file that has existed since the container was created.
    fn brought(&self, content: Arc<[u8]>) -> File {
        File { content, mode: 0o644, owner: (0, 0), at: self.created_stamp }
    }
}

/// Applies a change to a writable layer. A removal leaves a whiteout that hides the image's file.
pub fn to_layer(layer: &mut Tree, change: &Change, at: Time) {
    layer.apply(change, at);
    if let Change::Remove(path) = change {
        layer.put(path.clone(), Entry::Gone);
    }
}

impl Engine {
    /// Applies file changes made inside a container.
    pub(super) fn write(&mut self, id: ContainerId, changes: &[Change], around: &Surroundings<'_>) {
        let at = around.now + self.ahead;
        for change in changes {
            let Some(container) = self.containers.get_mut(&id) else { return };
            match container.spot(change.path()) {
                Spot { read_only: true, .. } => {}
                Spot { disk: Some(there), .. } => self.paths.apply(&change.moved(there), at),
                Spot { disk: None, .. } => to_layer(&mut container.layer, change, at),
            }
        }
    }

    /// Populates each empty volume with the image's files at its mount point.
    pub(super) fn fill_volumes(&mut self, container: &Container) {
        for mount in container.mounts.iter().filter(|mount| mount.kind == "volume") {
            let folder = folder_of(&mount.source);
            if self.paths.written().within(&folder).next().is_some() {
                continue;
            }
            for (path, entry) in container.contents.files.within("/") {
                if let (Some(rest), Entry::File(file)) = (behind(&whole(&mount.target), path), entry) {
                    self.paths.put_file(&format!("{folder}{rest}"), file.content.clone(), container.created_stamp);
                }
            }
        }
    }

    /// Discards the contents of tmpfs mounts when the process exits.
    pub(super) fn forget_memory(&mut self, id: ContainerId) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let kept: Vec<String> =
            container.mounts.iter().filter(|mount| mount.kind == "tmpfs").map(|mount| whole(&mount.target)).collect();
        for folder in kept {
            container.layer.take(&folder);
        }
    }
}

/// Whether `path` is `folder` or inside it.
pub fn lies_in(path: &str, folder: &str) -> bool {
    behind(folder, path).is_some()
}
