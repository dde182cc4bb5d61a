//! Container file systems: maps a path to the container's writable layer or to the host's disk (volumes and bind
//! mounts), and applies writes.
//!
//! Source: moby `container/container_unix.go`, `volume/local`; overlayfs.

use super::{Container, Engine, EngineContext};
use crate::engine::Time;
use crate::swarm::api::MountRequest;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::{Change, Entry, File, Tree, dir_prefix, normalize_path};
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// Where a container path is stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PathLocation {
    /// The path on the host's disk, or `None` for the container's writable layer.
    pub disk: Option<String>,
    /// Whether the path is read-only.
    pub read_only: bool,
}

/// The host directory of a volume.
pub fn volume_path(volume: &str) -> String {
    format!("/var/lib/docker/volumes/{volume}/_data")
}

/// The remainder of `path` after `dir`, if `path` is that directory or inside it.
fn strip_dir_prefix<'a>(dir: &str, path: &'a str) -> Option<&'a str> {
    let dir = dir.trim_end_matches('/');
    path.strip_prefix(dir).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}

impl Container {
    /// The host path behind a mount, or `None` if its data does not outlive the container.
    pub(crate) fn host_path(&self, mount: &MountRequest) -> Option<String> {
        match (mount.kind.as_str(), self.volume_paths.iter().find(|(target, _)| *target == mount.target)) {
            (_, Some((_, path))) => Some(path.clone()),
            ("volume", _) => Some(volume_path(&mount.source)),
            ("bind", _) => Some(normalize_path(&mount.source)),
            _ => None,
        }
    }

    /// The innermost mount that contains `path`.
    pub fn mount_at(&self, path: &str) -> Option<&MountRequest> {
        let containing =
            self.mounts.iter().filter(|mount| strip_dir_prefix(&normalize_path(&mount.target), path).is_some());
        containing.max_by_key(|mount| normalize_path(&mount.target).len())
    }

    /// Resolves where `path` is stored.
    pub(crate) fn locate(&self, path: &str) -> PathLocation {
        // Secrets and configs are individual read-only mounts.
        if self.files.iter().any(|file| normalize_path(&file.path) == path) {
            return PathLocation { disk: None, read_only: true };
        }
        let Some(mount) = self.mount_at(path) else {
            return PathLocation { disk: None, read_only: self.is_read_only() && !is_within(path, "/dev") };
        };
        let rest = strip_dir_prefix(&normalize_path(&mount.target), path).unwrap_or_default();
        let disk = self.host_path(mount).map(|source| normalize_path(&format!("{source}{rest}")));
        PathLocation { disk, read_only: mount.read_only }
    }

    /// Reads a file from a secret or config, a mount, the writable layer or the image.
    pub fn file(&self, layer: &Tree, disk: &HostFileSystem, path: &str) -> Option<File> {
        if let Some(mounted) = self.files.iter().find(|file| normalize_path(&file.path) == path) {
            let (mode, content) = (mounted.mode & 0o777, mounted.content.clone());
            return Some(File { content, mode, owner: mounted.owner, at: self.created_stamp });
        }
        match self.locate(path).disk {
            Some(host_path) => match disk.written().file(&host_path) {
                Some(file) => Some(file.clone()),
                // Standard host files exist, but the content of most is not modelled.
                None => (disk.has(&host_path) && !disk.has_folder(&host_path))
                    .then(|| self.preexisting_file(disk.standard_content(&host_path).unwrap_or_default())),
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
    pub fn has_folder(&self, layer: &Tree, disk: &HostFileSystem, path: &str) -> bool {
        let mounted = |target: &str| is_within(&normalize_path(target), path);
        if self.mounts.iter().any(|mount| mounted(&mount.target) && !self.is_file(disk, mount)) {
            return true;
        }
        match self.locate(path).disk {
            Some(host_path) => disk.has_folder(&host_path),
            None => match layer.get(path) {
                Some(Entry::Folder(_)) => true,
                Some(_) => false,
                None => {
                    let prefix = dir_prefix(path);
                    layer.has_folder(path)
                        || matches!(self.contents.files.get(path), Some(Entry::Folder(_)))
                        || self.contents.files.within(path).any(|(file, _)| layer.get(file).is_none())
                        || self.files.iter().any(|file| normalize_path(&file.path).starts_with(&prefix))
                }
            },
        }
    }

    /// The files in the writable layer and in mounts, by container path.
    pub fn written<'a>(&'a self, disk: &'a HostFileSystem) -> impl Iterator<Item = (String, &'a File)> {
        let in_layer = self.layer.within("/").filter_map(|(path, _)| Some((path.to_owned(), self.layer.file(path)?)));
        let mounted =
            self.mounts.iter().filter_map(|mount| Some((self.host_path(mount)?, normalize_path(&mount.target))));
        let mounted = mounted.flat_map(move |(source, target)| {
            let files = disk.written().within(&source).filter_map(|(path, _)| Some((path, disk.written().file(path)?)));
            let moved = files
                .map(|(path, file)| (format!("{target}{}", strip_dir_prefix(&source, path).unwrap_or_default()), file));
            moved.collect::<Vec<_>>()
        });
        in_layer.chain(mounted)
    }

    /// Whether a mount is a bind mount of a single file.
    fn is_file(&self, disk: &HostFileSystem, mount: &MountRequest) -> bool {
        mount.kind == "bind" && disk.has(&mount.source) && !disk.has_folder(&mount.source)
    }

    /// A file that has existed since the container was created.
    fn preexisting_file(&self, content: Arc<[u8]>) -> File {
        File { content, mode: 0o644, owner: (0, 0), at: self.created_stamp }
    }
}

/// Applies a change to a writable layer. A removal leaves a whiteout that hides the image's file.
pub fn apply_to_layer(layer: &mut Tree, change: &Change, at: Time) {
    layer.apply(change, at);
    if let Change::Remove(path) = change {
        layer.put(path.clone(), Entry::Gone);
    }
}

impl Engine {
    /// Applies file changes made inside a container.
    pub(super) fn write(&mut self, id: ContainerId, changes: &[Change], cx: &EngineContext<'_>) {
        let at = cx.now + self.ahead;
        for change in changes {
            let Some(container) = self.containers.get_mut(&id) else { return };
            match container.locate(change.path()) {
                PathLocation { read_only: true, .. } => {}
                PathLocation { disk: Some(host_path), .. } => self.paths.apply(&change.moved(host_path), at),
                PathLocation { disk: None, .. } => apply_to_layer(&mut container.layer, change, at),
            }
        }
    }

    /// Discards the contents of tmpfs mounts when the process exits.
    pub(super) fn clear_tmpfs(&mut self, id: ContainerId) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let targets: Vec<String> = container
            .mounts
            .iter()
            .filter(|mount| mount.kind == "tmpfs")
            .map(|mount| normalize_path(&mount.target))
            .collect();
        for dir in targets {
            container.layer.take(&dir);
        }
    }
}

/// Whether `path` is `dir` or inside it.
pub fn is_within(path: &str, dir: &str) -> bool {
    strip_dir_prefix(dir, path).is_some()
}
