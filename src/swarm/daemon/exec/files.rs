//! A container's file system as its commands see it: generated files, secrets, configs, mounts, the image and its own layer.
//!
//! A step writes to copies, which the engine then commits.
//!
//! Source: recordings docker-29/01 (resolv.conf) and 07; networking.md §3.4.

use super::ExecContext;
use super::programs::ProgramLookup;
use crate::engine::Time;
use crate::i18n::t;
use crate::swarm::api::DnsConfig;
use crate::swarm::daemon::accounts::Accounts;
use crate::swarm::daemon::engine::access_log::default_page_text;
use crate::swarm::daemon::engine::filesystem::{apply_to_layer, is_within};
use crate::swarm::daemon::engine::proxy::ProxyFiles;
use crate::swarm::daemon::image::ownership::STANDARD_DIRS;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::official::DEFAULT_PAGE_MARKER;
use crate::swarm::daemon::tree::{Change, Entry, File, Permissions, Tree, dir_prefix, normalize_path, parent_dir};
use crate::swarm::network::connection::HttpPage;
use std::sync::Arc;

/// Files that the engine generates in a container.
const GENERATED_FILES: [&str; 5] = ["/etc/hostname", "/etc/hosts", "/etc/passwd", "/etc/resolv.conf", "/proc/mounts"];
/// Files that the engine bind-mounts individually, in this order, so they cannot be removed.
pub(crate) const BIND_MOUNTED_FILES: [&str; 3] = ["/etc/resolv.conf", "/etc/hostname", "/etc/hosts"];
/// Maximum total size of the files on one host. Without it, a script that doubles a file would exhaust memory.
const MAX_HOST_BYTES: usize = 16 << 20;

/// A file that has reached this size cannot be appended to, because every append copies it.
const MAX_APPENDABLE_BYTES: usize = 1 << 20;

/// The files after a step that changed them.
pub(crate) struct FileChanges {
    pub layer: Tree,
    /// The host's files, if they have changed.
    pub disk: Option<HostFileSystem>,
}

/// The files that a command sees. Errors are `strerror` texts.
pub(super) struct Files<'a> {
    pub cx: ExecContext<'a>,
    layer: Tree,
    disk: HostFileSystem,
    /// Whether the layer and the disk have changed.
    changed: (bool, bool),
    /// The bytes that the host's containers store, counted at the first write.
    used: Option<usize>,
}

impl<'a> Files<'a> {
    pub fn of(cx: ExecContext<'a>) -> Self {
        let (layer, disk) = (cx.container.layer.clone(), cx.engine.paths.clone());
        Self { cx, layer, disk, changed: (false, false), used: None }
    }

    pub fn is_changed(&self) -> bool {
        self.changed.0 || self.changed.1
    }

    pub fn written(self) -> Option<FileChanges> {
        self.is_changed().then(|| FileChanges { layer: self.layer, disk: self.changed.1.then_some(self.disk) })
    }

    pub fn for_proxy(&self) -> ProxyFiles<'_> {
        ProxyFiles { container: self.cx.container, layer: &self.layer, disk: &self.disk }
    }

    pub fn wall_clock(&self) -> Time {
        self.cx.wall
    }

    /// Whether `name` can only be a file on a file system that is mounted `noexec`. If so, returns its path.
    pub fn noexec_program(&self, name: &str) -> Option<String> {
        let container = self.cx.container;
        if name.starts_with('/') {
            return Some(normalize_path(name)).filter(|path| container.is_noexec(path) && self.file(path).is_some());
        }
        // As in `find_program`, a relative path matches in any directory.
        let suffix = normalize_path(name);
        let candidates = || self.layer.within("/").map(|(path, _)| path).filter(|path| path.ends_with(&suffix));
        let path = candidates().find(|path| container.is_noexec(path) && self.layer.file(path).is_some())?;
        let supplied = container.supplied_paths(&self.disk);
        let mut others = candidates().chain(supplied.iter().map(String::as_str).filter(|path| path.ends_with(&suffix)));
        let is_in_image = !name.contains('/') && container.contents.has_program(name) == Some(true);
        (!is_in_image && others.all(|other| container.is_noexec(other))).then(|| path.to_owned())
    }

    pub fn program(&self, name: &str) -> ProgramLookup {
        self.cx.container.find_program(&self.layer, &self.disk, name)
    }

    /// Returns the regular file at `path`, if any.
    pub fn file(&self, path: &str) -> Option<File> {
        let container = self.cx.container;
        let (layer, disk) = (&self.layer, &self.disk);
        if let Some(file) = container.file(layer, disk, path) {
            let is_default_page = file.content.starts_with(DEFAULT_PAGE_MARKER.encode_utf8(&mut [0; 4]).as_bytes());
            let content = if is_default_page { self.default_page().into_bytes().into() } else { file.content };
            return Some(File { content, ..file });
        }
        if layer.get(path).is_some() || container.mount_at(path).is_some() {
            return None;
        }
        let content = match path {
            "/etc/hostname" => format!("{}\n", container.hostname()),
            "/etc/hosts" => hosts(&self.cx),
            // The third-party image in the recordings has no `/etc/group`, so `ls -l` shows numeric groups.
            "/etc/group" if !container.contents.name.contains('/') => container.contents.accounts().group,
            "/etc/passwd" => container.contents.accounts().passwd,
            "/etc/resolv.conf" => resolv_conf(&self.cx),
            "/proc/mounts" => mounts(&self.cx),
            _ => return None,
        };
        let mode = if path.starts_with("/proc/") { 0o444 } else { 0o644 };
        Some(File { content: content.into_bytes().into(), mode, owner: (0, 0), at: container.created_stamp })
    }

    pub fn accounts(&self) -> Accounts {
        self.cx.container.accounts(&self.layer, &self.disk)
    }

    /// The mode and owner of a directory, or `None` if they are unknown.
    pub fn permissions(&self, folder: &str) -> Option<Permissions> {
        self.cx.container.directory_permissions(&self.layer, &self.disk, folder)
    }

    pub fn set_permissions(&mut self, folder: &str, permissions: Permissions) -> Result<(), String> {
        match self.writable(folder)? {
            Some(host_path) => self.disk.set_permissions(&host_path, Some(permissions)),
            None => self.layer.set_permissions(folder, Some(permissions)),
        }
        Ok(())
    }

    /// The default page of the image's web server.
    fn default_page(&self) -> String {
        HttpPage::of(&default_page_text(self.cx.container))
    }

    /// Whether `path` is a directory.
    pub fn is_folder(&self, path: &str) -> bool {
        let (layer, disk) = (&self.layer, &self.disk);
        let container = self.cx.container;
        if path == "/" || container.has_folder(layer, disk, path) {
            return true;
        }
        let configured = container.contents.config.iter().any(|config| is_within(parent_dir(config), path));
        // The runtime creates the working directory.
        let in_workdir = [&container.spec().dir, &container.contents.workdir].iter().any(|dir| is_within(dir, path));
        layer.get(path).is_none()
            && container.mount_at(path).is_none()
            && (in_workdir
                || configured
                || STANDARD_DIRS.split_whitespace().any(|standard| standard == path)
                || container.contents.has_directory(path))
    }

    /// Whether a path that has no file here may exist in the real image.
    pub fn may_be_in_image(&self, path: &str) -> bool {
        let container = self.cx.container;
        container.contents.may_have_unknown_file(path)
            && container.mount_at(path).is_none()
            && self.layer.get(path).is_none()
            && !self.is_folder(path)
    }

    /// The sorted names in a directory.
    pub fn names(&self, path: &str) -> Vec<String> {
        let (layer, disk) = (&self.layer, &self.disk);
        let (container, prefix) = (self.cx.container, dir_prefix(path));
        let mut names = match container.locate(path).disk {
            Some(host_path) => disk.written().names(&host_path),
            None => layer.names(path),
        };
        let mut add = |absolute_path: &str, folder: bool| {
            if let Some(rest) = absolute_path.strip_prefix(&prefix).filter(|rest| !rest.is_empty()) {
                let (name, is_dir) = rest.split_once('/').map_or((rest, folder), |(name, _)| (name, true));
                *names.entry(name.to_owned()).or_default() |= is_dir;
            }
        };
        if container.mount_at(path).is_none() {
            let image_files = container.contents.files.within(path).map(|(file, _)| file.to_owned());
            let files =
                GENERATED_FILES.iter().map(|path| (*path).to_owned()).chain(image_files).map(|path| (path, false));
            let folders = STANDARD_DIRS
                .split_whitespace()
                .chain(container.contents.listed_directories())
                .map(|folder| (folder.to_owned(), true));
            for (entry, folder) in files.chain(folders).filter(|(entry, _)| layer.get(entry).is_none()) {
                add(&entry, folder);
            }
        }
        for file in container.files.iter() {
            add(&normalize_path(&file.path), false);
        }
        for mount in container.mounts.iter() {
            let target = normalize_path(&mount.target);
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
        let location = container.locate(path);
        if location.read_only || is_within(path, "/proc") || is_within(path, "/sys") {
            return Err("Read-only file system".into());
        }
        *(if location.disk.is_some() { &mut self.changed.1 } else { &mut self.changed.0 }) = true;
        Ok(location.disk)
    }

    fn change(&mut self, change: Change) -> Result<(), String> {
        let at = self.wall_clock();
        match self.writable(change.path())? {
            Some(host_path) => self.disk.apply(&change.moved(host_path), at),
            None => apply_to_layer(&mut self.layer, &change, at),
        }
        Ok(())
    }

    pub fn put(&mut self, path: &str, file: File) -> Result<(), String> {
        match self.writable(path)? {
            Some(host_path) => self.disk.put(host_path, file),
            None => self.layer.put(path.to_owned(), Entry::File(file)),
        }
        Ok(())
    }

    /// Writes or appends to a file. A new file belongs to `owner`.
    pub fn write(&mut self, path: &str, content: &[u8], append: bool, owner: (u32, u32)) -> Result<(), String> {
        if self.is_folder(path) {
            return Err("Is a directory".into());
        }
        if !self.is_folder(parent_dir(path)) {
            return Err(crate::shell::NOT_FOUND.into());
        }
        let at = self.wall_clock();
        let old = self.file(path).unwrap_or(File { content: Arc::default(), mode: 0o644, owner, at });
        let existing: &[u8] = if append { &old.content } else { &[] };
        if existing.len() >= MAX_APPENDABLE_BYTES && !content.is_empty() {
            return Err("File too large".into());
        }
        let used = self.used.unwrap_or_else(|| {
            let others = self.cx.engine.containers.values().filter(|other| other.id != self.cx.container.id);
            others.map(|other| other.layer.bytes()).sum::<usize>() + self.layer.bytes() + self.disk.written().bytes()
        });
        let used = used.saturating_sub(old.content.len()) + existing.len() + content.len();
        if !content.is_empty() && (self.cx.disk_full || used > MAX_HOST_BYTES) {
            return Err("No space left on device".into());
        }
        let new_content =
            if append && content.is_empty() { old.content.clone() } else { [existing, content].concat().into() };
        self.put(path, File { content: new_content, at, ..old })?;
        self.used = Some(used);
        Ok(())
    }

    pub fn make_folder(&mut self, path: &str, owner: (u32, u32)) -> Result<(), String> {
        self.change(Change::Folder(path.to_owned()))?;
        self.set_permissions(path, Permissions { owner, ..Permissions::ROOT })
    }

    /// Removes a file, or a directory with its contents.
    pub fn remove(&mut self, path: &str) -> Result<(), String> {
        let container = self.cx.container;
        let is_affected =
            |target: &str| normalize_path(target) == path || normalize_path(target).starts_with(&dir_prefix(path));
        let mounted = BIND_MOUNTED_FILES.iter().any(|file| is_affected(file))
            || container.mounts.iter().any(|mount| is_affected(&mount.target))
            || container.files.iter().any(|file| is_affected(&file.path));
        if mounted {
            return Err(if container.has_glibc() { "Device or resource busy" } else { "Resource busy" }.into());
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

fn resolv_conf(cx: &ExecContext<'_>) -> String {
    let host = cx.host_resolver;
    let DnsConfig { nameservers, search, mut options } = cx.container.dns();
    let all = [("nameservers", &nameservers), ("search", &search), ("options", &options)];
    let overrides: Vec<&str> = all.into_iter().filter(|(_, values)| !values.is_empty()).map(|(name, _)| name).collect();
    let overrides = format!("# Overrides: [{}]\n", overrides.join(" "));
    let internal = cx.interfaces().iter().any(|interface| interface.has_names());
    let ndots_source = if options.iter().any(|option| option.starts_with("ndots:")) { "override" } else { "internal" };
    if internal && ndots_source == "internal" {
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
            "{head}nameserver 127.0.0.11\n{rest}\n# Based on host file: '/etc/resolv.conf' (internal resolver)\n# ExtServers: [{servers}]\n{overrides}# Option ndots from: {ndots_source}\n"
        );
    }
    let servers = if nameservers.is_empty() { vec![host.to_owned()] } else { nameservers };
    let lines: String = servers.iter().map(|server| format!("nameserver {server}\n")).collect();
    format!("{head}{lines}{rest}\n# Based on host file: '/etc/resolv.conf' (legacy)\n{overrides}")
}

fn mounts(cx: &ExecContext<'_>) -> String {
    let root = if cx.container.is_read_only() { "ro" } else { "rw" };
    let mut text = format!(
        "overlay / overlay {root},relatime 0 0\nproc /proc proc rw,nosuid,nodev,noexec,relatime 0 0\ntmpfs /dev tmpfs rw,nosuid,size=65536k,mode=755 0 0\n"
    );
    for file in cx.container.files.iter().filter(|file| file.path.starts_with("/run/secrets/")) {
        text += &format!("tmpfs {} tmpfs ro,relatime 0 0\n", file.path);
    }
    for mount in cx.container.mounts.iter() {
        let mode = if mount.read_only { "ro" } else { "rw" };
        text += &match cx.container.tmpfs(mount) {
            Some(tmpfs) => format!("tmpfs {} tmpfs {mode},{} 0 0\n", mount.target, tmpfs.describe()),
            None => format!("/dev/sda1 {} ext4 {mode},relatime 0 0\n", mount.target),
        };
    }
    for path in BIND_MOUNTED_FILES {
        text += &format!("/dev/sda1 {path} ext4 {root},relatime 0 0\n");
    }
    text
}
