//! A container's file system as its commands see it: generated files, secrets, configs, mounts, the image and its own layer.
//!
//! A step writes to copies, which the engine then adopts.
//!
//! Source: recordings docker-29/01 (resolv.conf) and 07; networking.md §3.4.

use super::ExecContext;
use super::programs::Found;
use crate::engine::Time;
use crate::i18n::t;
use crate::swarm::api::DnsConfig;
use crate::swarm::daemon::engine::access_log::itself;
use crate::swarm::daemon::engine::written::{lies_in, to_layer};
use crate::swarm::daemon::mounts::Paths;
use crate::swarm::daemon::official::ITSELF;
use crate::swarm::daemon::tree::{Change, Entry, File, Tree, above, inside, whole};
use crate::swarm::network::connection::Page;
use std::sync::Arc;

/// Directories that every image is assumed to have.
const FOLDERS: [&str; 26] = [
    "bin",
    "dev",
    "etc",
    "home",
    "lib",
    "media",
    "mnt",
    "opt",
    "proc",
    "root",
    "run",
    "sbin",
    "srv",
    "sys",
    "tmp",
    "usr",
    "var",
    "var/log",
    "var/lib",
    "var/run",
    "var/tmp",
    "dev/shm",
    "usr/bin",
    "usr/local",
    "usr/local/bin",
    "usr/share",
];
/// Files that the engine generates in a container.
const MADE: [&str; 5] = ["/etc/hostname", "/etc/hosts", "/etc/passwd", "/etc/resolv.conf", "/proc/mounts"];
/// Files that the engine bind-mounts individually, so they cannot be removed.
const MOUNTED: [&str; 3] = ["/etc/hostname", "/etc/hosts", "/etc/resolv.conf"];
/// Maximum total size of the files on one host. Without it, a script that doubles a file would exhaust memory.
const MOST_BYTES: usize = 16 << 20;

/// A file that has reached this size cannot be appended to, because every append copies it.
const APPEND_BYTES: usize = 1 << 20;

/// The files after a step that changed them.
pub(crate) struct Written {
    pub layer: Tree,
    /// The host's files, if they have changed.
    pub disk: Option<Paths>,
    pub changes: Vec<Change>,
}

/// The files that a command sees. Errors are `strerror` texts.
pub(super) struct Files<'a> {
    pub cx: ExecContext<'a>,
    layer: Tree,
    disk: Paths,
    changes: Vec<Change>,
    /// Whether the layer and the disk have changed.
    changed: (bool, bool),
    /// The bytes that the host's containers store, counted at the first write.
    used: Option<usize>,
}

impl<'a> Files<'a> {
    pub fn of(cx: ExecContext<'a>) -> Self {
        let (layer, disk) = (cx.container.layer.clone(), cx.engine.paths.clone());
        Self { cx, layer, disk, changes: Vec::new(), changed: (false, false), used: None }
    }

    pub fn is_changed(&self) -> bool {
        self.changed.0 || self.changed.1
    }

    pub fn written(self) -> Option<Written> {
        self.is_changed().then(|| Written {
            layer: self.layer,
            disk: self.changed.1.then_some(self.disk),
            changes: self.changes,
        })
    }

    pub fn wall_clock(&self) -> Time {
        self.cx.wall
    }

    pub fn program(&self, name: &str) -> Found {
        self.cx.container.find_program(&self.layer, &self.disk, name)
    }

    /// Returns the regular file at `path`, if any.
    pub fn file(&self, path: &str) -> Option<File> {
        let container = self.cx.container;
        let (layer, disk) = (&self.layer, &self.disk);
        if let Some(file) = container.file(layer, disk, path) {
            let own = file.content.starts_with(ITSELF.encode_utf8(&mut [0; 4]).as_bytes());
            let content = if own { self.page().into_bytes().into() } else { file.content };
            // Users' files enter the lab without their modes, and `RUN chmod` is not executed.
            let imported = || {
                container.mount_at(path).map_or(layer.get(path).is_none(), |mount| mount.kind == "bind")
                    && container.files.iter().all(|given| whole(&given.path) != path)
            };
            let mode = if file.mode == 0o644 && content.starts_with(b"#!") && imported() { 0o755 } else { file.mode };
            return Some(File { content, mode, ..file });
        }
        if layer.get(path).is_some() || container.mount_at(path).is_some() {
            return None;
        }
        let content = match path {
            "/etc/hostname" => format!("{}\n", container.hostname()),
            "/etc/hosts" => hosts(&self.cx),
            // The third-party image in the recordings has none, so `ls -l` shows its groups as numbers.
            "/etc/group" if !container.contents.name.contains('/') => "root:x:0:root\n".into(),
            "/etc/passwd" => "root:x:0:0:root:/root:/bin/sh\n".into(),
            "/etc/resolv.conf" => resolver(&self.cx),
            "/proc/mounts" => mounts(&self.cx),
            _ => return None,
        };
        let mode = if path.starts_with("/proc/") { 0o444 } else { 0o644 };
        Some(File { content: content.into_bytes().into(), mode, owner: (0, 0), at: container.created_stamp })
    }

    /// The default page of the image's web server.
    fn page(&self) -> String {
        Page::of(&itself(self.cx.container))
    }

    /// Whether `path` is a directory.
    pub fn is_folder(&self, path: &str) -> bool {
        let (layer, disk) = (&self.layer, &self.disk);
        let container = self.cx.container;
        if path == "/" || container.has_folder(layer, disk, path) {
            return true;
        }
        let configured = container.contents.config.iter().any(|config| lies_in(above(config), path));
        // The runtime creates the working directory.
        let works_in = [&container.spec().dir, &container.contents.workdir].iter().any(|dir| lies_in(dir, path));
        layer.get(path).is_none()
            && container.mount_at(path).is_none()
            && (works_in || configured || FOLDERS.contains(&&path[1..]))
    }

    /// Whether a path that has no file here may exist in the real image.
    pub fn may_be_in_image(&self, path: &str) -> bool {
        let container = self.cx.container;
        let within = |dirs: &[&str]| dirs.iter().any(|dir| !dir.is_empty() && lies_in(path, dir));
        let unknown_image = container.contents.base.is_empty() || container.contents.skipped_run;
        (unknown_image || within(&["/bin", "/etc", "/lib", "/opt", "/proc", "/sbin", "/sys", "/usr", "/var"]))
            && !within(&["/tmp", "/run/secrets", &container.contents.site])
            && container.mount_at(path).is_none()
            && self.layer.get(path).is_none()
            && !self.is_folder(path)
    }

    /// The sorted names in a directory.
    pub fn names(&self, path: &str) -> Vec<String> {
        let (layer, disk) = (&self.layer, &self.disk);
        let (container, above) = (self.cx.container, inside(path));
        let mut names = match container.spot(path).disk {
            Some(there) => disk.written().names(&there),
            None => layer.names(path),
        };
        let mut add = |whole: &str, folder: bool| {
            if let Some(rest) = whole.strip_prefix(&above).filter(|rest| !rest.is_empty()) {
                let (name, deeper) = rest.split_once('/').map_or((rest, folder), |(name, _)| (name, true));
                *names.entry(name.to_owned()).or_default() |= deeper;
            }
        };
        if container.mount_at(path).is_none() {
            let brought = container.contents.files.within(path).map(|(file, _)| file.to_owned());
            let files = MADE.iter().map(|path| (*path).to_owned()).chain(brought).map(|path| (path, false));
            let folders = FOLDERS.iter().map(|folder| (format!("/{folder}"), true));
            for (known, folder) in files.chain(folders).filter(|(known, _)| layer.get(known).is_none()) {
                add(&known, folder);
            }
        }
        for file in container.files.iter() {
            add(&whole(&file.path), false);
        }
        for mount in container.mounts.iter() {
            let target = whole(&mount.target);
            add(&target, container.has_folder(layer, disk, &target));
        }
        names.into_keys().collect()
    }

    /// Checks that a path is writable. Returns its location on the host's disk, or `None` for the container's layer.
    fn writable(&mut self, path: &str) -> Result<Option<String>, String> {
        let ExecContext { engine, container, .. } = self.cx;
        let volume = container.mount_at(path).filter(|mount| mount.kind == "volume");
        if let Some(mount) = volume.filter(|mount| engine.volumes.is_remote(&mount.source)) {
            return Err(format!("{}{}", super::NOTICE, t!(container_remote_volume, volume = mount.source)));
        }
        let spot = container.spot(path);
        if spot.read_only || lies_in(path, "/proc") || lies_in(path, "/sys") {
            return Err("Read-only file system".into());
        }
        *(if spot.disk.is_some() { &mut self.changed.1 } else { &mut self.changed.0 }) = true;
        Ok(spot.disk)
    }

    fn change(&mut self, change: Change) -> Result<(), String> {
        let at = self.wall_clock();
        match self.writable(change.path())? {
            Some(there) => self.disk.apply(&change.moved(there), at),
            None => to_layer(&mut self.layer, &change, at),
        }
        self.changes.push(change);
        Ok(())
    }

    pub fn put(&mut self, path: &str, file: File) -> Result<(), String> {
        match self.writable(path)? {
            Some(there) => self.disk.put(there, file),
            None => self.layer.put(path.to_owned(), Entry::File(file)),
        }
        Ok(())
    }

    /// Writes or appends to a file. A new file belongs to `owner`.
    pub fn write(&mut self, path: &str, content: &[u8], append: bool, owner: (u32, u32)) -> Result<(), String> {
        if self.is_folder(path) {
            return Err("Is a directory".into());
        }
        if !self.is_folder(above(path)) {
            return Err(crate::shell::NOT_FOUND.into());
        }
        let at = self.wall_clock();
        let old = self.file(path).unwrap_or(File { content: Arc::default(), mode: 0o644, owner, at });
        let kept: &[u8] = if append { &old.content } else { &[] };
        if kept.len() >= APPEND_BYTES && !content.is_empty() {
            return Err("File too large".into());
        }
        let used = self.used.unwrap_or_else(|| {
            let others = self.cx.engine.containers.values().filter(|other| other.id != self.cx.container.id);
            others.map(|other| other.layer.bytes()).sum::<usize>() + self.layer.bytes() + self.disk.written().bytes()
        });
        let used = used.saturating_sub(old.content.len()) + kept.len() + content.len();
        if !content.is_empty() && (self.cx.disk_full || used > MOST_BYTES) {
            return Err("No space left on device".into());
        }
        let all = if append && content.is_empty() { old.content.clone() } else { [kept, content].concat().into() };
        self.put(path, File { content: all, at, ..old })?;
        self.used = Some(used);
        self.changes.push(Change::Write { path: path.to_owned(), content: content.into(), append });
        Ok(())
    }

    pub fn make_folder(&mut self, path: &str) -> Result<(), String> {
        self.change(Change::Folder(path.to_owned()))
    }

    /// Removes a file, or a directory with its contents.
    pub fn remove(&mut self, path: &str) -> Result<(), String> {
        let container = self.cx.container;
        let lies = |target: &str| whole(target) == path || whole(target).starts_with(&inside(path));
        let mounted = MOUNTED.iter().any(|file| lies(file))
            || container.mounts.iter().any(|mount| lies(&mount.target))
            || container.files.iter().any(|file| lies(&file.path));
        if mounted {
            return Err("Resource busy".into());
        }
        self.used = None;
        self.change(Change::Remove(path.to_owned()))?;
        let mut in_image = container.contents.files.within(path).filter(|(file, _)| container.mount_at(file).is_none());
        in_image.try_for_each(|(file, _)| self.change(Change::Remove(file.to_owned())))
    }
}

fn hosts(cx: &ExecContext<'_>) -> String {
    let mut text = "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\nfe00::\tip6-localnet\nff00::\tip6-mcastprefix\nff02::1\tip6-allnodes\nff02::2\tip6-allrouters\n".to_owned();
    for (name, address) in cx.container.extra_hosts() {
        text += &format!("{address}\t{name}\n");
    }
    let hostname = cx.container.hostname();
    for interface in
        cx.interfaces().iter().filter(|interface| &*interface.network != "docker_gwbridge" && !interface.ingress)
    {
        text += &format!("{}\t{hostname}\n", interface.address);
    }
    text
}

fn resolver(cx: &ExecContext<'_>) -> String {
    let host = cx.host_resolver;
    let DnsConfig { nameservers, search, mut options } = cx.container.dns();
    let all = [("nameservers", &nameservers), ("search", &search), ("options", &options)];
    let overrides: Vec<&str> = all.into_iter().filter(|(_, told)| !told.is_empty()).map(|(name, _)| name).collect();
    let overrides = format!("# Overrides: [{}]\n", overrides.join(" "));
    let internal = cx.interfaces().iter().any(|interface| interface.has_names());
    let dots = if options.iter().any(|option| option.starts_with("ndots:")) { "override" } else { "internal" };
    if internal && dots == "internal" {
        options.push("ndots:0".into());
    }
    let line = |name: &str, words: &[String]| match words {
        [] => String::new(),
        words => format!("{name} {}\n", words.join(" ")),
    };
    let rest = line("search", &search) + &line("options", &options);
    let head = "# Generated by Docker Engine.\n# This file can be edited; Docker Engine will not make further changes once it\n# has been modified.\n\n";
    if internal {
        let servers = if nameservers.is_empty() { format!("host({host})") } else { nameservers.join(" ") };
        return format!(
            "{head}nameserver 127.0.0.11\n{rest}\n# Based on host file: '/etc/resolv.conf' (internal resolver)\n# ExtServers: [{servers}]\n{overrides}# Option ndots from: {dots}\n"
        );
    }
    let servers = if nameservers.is_empty() { vec![host.to_owned()] } else { nameservers };
    let lines: String = servers.iter().map(|server| format!("nameserver {server}\n")).collect();
    format!("{head}{lines}{rest}\n# Based on host file: '/etc/resolv.conf' (legacy)\n{overrides}")
}

fn mounts(cx: &ExecContext<'_>) -> String {
    let mut text = "overlay / overlay rw,relatime 0 0\nproc /proc proc rw,nosuid,nodev,noexec,relatime 0 0\ntmpfs /dev tmpfs rw,nosuid,size=65536k,mode=755 0 0\n".to_owned();
    for file in cx.container.files.iter().filter(|file| file.path.starts_with("/run/secrets/")) {
        text += &format!("tmpfs {} tmpfs ro,relatime 0 0\n", file.path);
    }
    for mount in cx.container.mounts.iter() {
        let ways = if mount.read_only { "ro" } else { "rw" };
        text += &match mount.kind.as_str() {
            "tmpfs" => format!("tmpfs {} tmpfs {ways},nosuid,nodev,noexec,relatime 0 0\n", mount.target),
            _ => format!("/dev/sda1 {} ext4 {ways},relatime 0 0\n", mount.target),
        };
    }
    for path in MOUNTED {
        text += &format!("/dev/sda1 {path} ext4 rw,relatime 0 0\n");
    }
    text
}
