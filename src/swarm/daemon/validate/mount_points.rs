//! Mounts a container's volumes, bind mounts, tmpfs and injected files as runc does: outer mounts first, each on a mount
//! point of its own type. A missing mount point is created, which a read-only mount around it prevents.
//!
//! Source: recordings real-swarm/written/81 and 82.

use super::{Check, runtime};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::swarm::api::{ApiError, MountFailure, MountRequest};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::exec::BIND_MOUNTED_FILES;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::{normalize_path, parent_dir};
use std::sync::Arc;

/// What the lab knows to be at a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Node {
    File,
    Directory,
    /// An empty directory that a drill has created for a bind source, whatever that really is.
    Placeholder,
    /// It exists, and its type is not modelled.
    Other,
    Missing,
    Unknown,
}

/// A mount that runc is asked to make.
struct Request<'a> {
    source: String,
    target: String,
    node: Node,
    /// `None` for a secret, a config or a file that the engine generates.
    mount: Option<&'a MountRequest>,
}

impl Request<'_> {
    fn is_tmpfs(&self) -> bool {
        self.mount.is_some_and(|mount| mount.kind == "tmpfs")
    }

    fn is_read_only(&self) -> bool {
        // runc makes a tmpfs read-only only after it has mounted everything.
        self.mount.is_some_and(|mount| mount.read_only) && !self.is_tmpfs()
    }

    fn host_path(&self, path: &str) -> String {
        normalize_path(&format!("{}{}", self.source, &path[self.target.len()..]))
    }
}

/// The usual mode of a file, which appears in the error for a tmpfs on it.
fn file_mode(path: &str) -> u32 {
    if BIND_MOUNTED_FILES.contains(&path) || parent_dir(path).ends_with("/bin") { 0o755 } else { 0o644 }
}

/// A path and the directories above it, outermost first and without the root.
fn components(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').skip(1).map(|(end, _)| &path[..end]).chain([path])
}

/// A container's root file system while it is being assembled.
pub(super) struct RootFs<'a> {
    container: &'a Container,
    disk: &'a mut HostFileSystem,
    assumptions: &'a mut Vec<Text>,
    /// The time on the host's clock.
    now: Time,
    mounted: Vec<Request<'a>>,
}

impl<'a> RootFs<'a> {
    /// Mounts everything and creates the working directory. New mount points in volumes and bind mounts stay on `disk`.
    pub fn assemble(
        container: &'a Container,
        disk: &'a mut HostFileSystem,
        assumptions: &'a mut Vec<Text>,
        now: Time,
    ) -> Result<(), ApiError> {
        if container.mounts.is_empty() && container.files.is_empty() {
            return Ok(());
        }
        let mut root = Self { container, disk, assumptions, now, mounted: Vec::new() };
        for request in root.requests() {
            root.mount(&request)?;
            root.mounted.push(request);
        }
        let dir = normalize_path(&container.spec().dir);
        let reason = match (root.outer(&dir), root.node(&dir)) {
            (Some(_), Node::File) => "not a directory",
            (Some(outer), Node::Missing) if outer.is_read_only() => "read-only file system",
            _ => return Ok(()),
        };
        Err(runtime::init_error(&format!("mkdir {dir}: {reason}")).because(MountFailure::Other))
    }

    fn requests(&self) -> Vec<Request<'a>> {
        let container = self.container;
        let folder = format!("/var/lib/docker/containers/{}", container.id.text());
        let file =
            |source, target: &str| Request { source, target: normalize_path(target), node: Node::File, mount: None };
        let requested = container.mounts.iter().map(|mount| {
            let source = container.host_path(mount).unwrap_or_else(|| mount.kind.clone());
            let node = match self.host_node(&source) {
                Node::File if mount.kind != "tmpfs" => Node::File,
                node if mount.kind == "bind" => node,
                _ => Node::Directory,
            };
            Request { source, target: normalize_path(&mount.target), node, mount: Some(mount) }
        });
        let mut requests: Vec<Request<'a>> = requested.collect();
        for path in BIND_MOUNTED_FILES {
            if requests.iter().all(|request| request.target != path) {
                requests.push(file(path.replace("/etc", &folder), path));
            }
        }
        let spec = container.spec();
        let ids = spec.secrets.iter().map(|secret| &secret.id).chain(spec.configs.iter().map(|config| &config.id));
        let injected = ids.zip(container.files.iter());
        requests.extend(injected.map(|(id, injected)| file(format!("{folder}/mounts/secrets/{id}"), &injected.path)));
        requests.sort_by_key(|request| request.target.matches('/').count());
        requests
    }

    /// The innermost mount so far that contains `path`.
    fn outer(&self, path: &str) -> Option<&Request<'a>> {
        self.mounted.iter().rfind(|request| is_within(path, &request.target))
    }

    fn host_node(&self, path: &str) -> Node {
        let (written, standard) = (self.disk.written(), HostFileSystem::default());
        // `/etc/cron.d` is a directory, and the kernel's file systems hold anything.
        let is_ambiguous = path.ends_with(".d") || ["/dev/", "/proc/", "/sys/"].iter().any(|top| path.starts_with(top));
        match () {
            () if written.file(path).is_some() => Node::File,
            () if written.permissions(path).is_some() || written.within(path).next().is_some() => Node::Directory,
            () if standard.has(path) && is_ambiguous => Node::Other,
            () if standard.has_folder(path) => Node::Directory,
            () if standard.has(path) => Node::File,
            () if written.has_folder(path) && self.disk.is_stand_in(path) => Node::Placeholder,
            () if written.has_folder(path) => Node::Directory,
            () => Node::Missing,
        }
    }

    fn image_node(&self, path: &str) -> Node {
        let image = &self.container.contents;
        let is_program = matches!(parent_dir(path), "/bin" | "/usr/bin") && image.has_program(path) == Some(true);
        let is_entrypoint = !image.built && image.entrypoint.first().is_some_and(|first| first == path);
        match () {
            () if image.has_file(path) || is_program || is_entrypoint => Node::File,
            () if image.has_directory(path) || is_within(&self.container.spec().dir, path) => Node::Directory,
            () if image.may_have_unknown_file(path) => Node::Unknown,
            () => Node::Missing,
        }
    }

    fn node(&self, path: &str) -> Node {
        let Some(outer) = self.outer(path) else { return self.image_node(path) };
        if path == outer.target {
            return outer.node;
        }
        let Some(mount) = outer.mount.filter(|_| !outer.is_tmpfs()) else { return Node::Missing };
        let root = &outer.source;
        match self.host_node(&outer.host_path(path)) {
            Node::Missing if mount.kind == "volume" => match self.disk.written().permissions(root) {
                None => Node::Unknown,
                // A volume starts with the image's files, of which the lab copies only those that it knows.
                Some(_) if self.container.contents.has_directory(&outer.target) && self.container.populates(mount) => {
                    self.image_node(path)
                }
                Some(_) => Node::Missing,
            },
            Node::Missing if outer.node != Node::Directory || HostFileSystem::default().has(root) => Node::Unknown,
            node => node,
        }
    }

    fn mount(&mut self, request: &Request<'_>) -> Result<(), ApiError> {
        let Request { source, target, .. } = request;
        let refuse = |reason: &str, failure: MountFailure| {
            runtime::init_error(&format!("error mounting \"{source}\" to rootfs at \"{target}\": {reason}"))
                .because(failure)
        };
        if components(target).any(|path| path != target && self.node(path) == Node::File) {
            let reason = format!(
                "create mountpoint for {target} mount: lookup mountpoint target: securejoin.OpenInRoot {target}: openat2 {target}: not a directory"
            );
            return Err(refuse(&reason, MountFailure::Other));
        }
        match (request.node, self.node(target)) {
            (Node::File, Node::Directory) | (Node::Directory, Node::File) => {
                let flags = match request.is_tmpfs() {
                    true => format!("MS_NOSUID|MS_NODEV|MS_NOEXEC, data=mode={:04o}", file_mode(target)),
                    false => "MS_BIND|MS_REC".to_owned(),
                };
                let reason = format!(
                    "mount src={source}, dst={target}, dstFd=/proc/thread-self/fd/11, flags={flags}: not a directory"
                );
                return Err(refuse(
                    &reason,
                    MountFailure::WrongType { source: source.clone(), target: target.clone() },
                ));
            }
            (Node::File, Node::Placeholder) | (Node::Placeholder, Node::File) => {
                self.assumptions.push(t!(mount_type_assumed, target));
            }
            (_, Node::Unknown) if self.outer(target).is_some_and(Request::is_read_only) => {
                self.assumptions.push(t!(mount_point_assumed, target));
            }
            (_, Node::Missing) => {
                self.create_mount_point(request).map_err(|reason| refuse(&reason, MountFailure::Other))?
            }
            _ => {}
        }
        Ok(())
    }

    fn create_mount_point(&mut self, request: &Request<'_>) -> Check {
        let target = &request.target;
        let Some(outer) = self.outer(target).filter(|outer| !outer.is_tmpfs()) else { return Ok(()) };
        if outer.is_read_only() {
            let call = match components(target)
                .find(|path| is_within(path, &outer.target) && self.node(path) == Node::Missing)
            {
                Some(dir) if dir != target || request.node != Node::File => {
                    format!("mkdirat /var/lib/docker/rootfs/overlayfs/{}{dir}", self.container.id.text())
                }
                _ => format!("openat {}", target.rsplit('/').next().unwrap_or_default()),
            };
            return Err(format!(
                "create mountpoint for {target} mount: make mountpoint \"{target}\": {call}: read-only file system"
            ));
        }
        let path = outer.host_path(target);
        match request.node {
            Node::File => self.disk.put_file(&path, Arc::default(), self.now),
            Node::Directory => self.disk.put_root_folder(&path, self.now),
            _ => self.disk.put_folder(&path, self.now),
        }
        Ok(())
    }
}
