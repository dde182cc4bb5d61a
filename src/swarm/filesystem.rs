//! The files of hosts and containers.

pub mod tree;
pub(crate) mod withheld;

use crate::engine::Time;
use std::sync::Arc;
use tree::{Change, Entry, File, Permissions, Tree, dir_prefix, normalize_path};
use withheld::WithheldFiles;

/// The file in which a drill lists the empty directories that it creates for bind sources, whatever those really are.
pub(crate) const STAND_INS: &str = "/tmp/swarmlab-stand-ins";

/// The paths that exist on every host.
const STANDARD_PATHS: &str = "/ /bin /boot /dev /etc /etc/alternatives /etc/apt /etc/ca-certificates /etc/cron.d /etc/default /etc/docker \
    /etc/environment /etc/fstab /etc/group /etc/hostname /etc/hosts /etc/localtime /etc/machine-id /etc/nsswitch.conf \
    /etc/os-release /etc/passwd /etc/profile /etc/resolv.conf /etc/security /etc/shadow /etc/shells /etc/ssh /etc/ssl \
    /etc/ssl/certs /etc/sysctl.conf /etc/systemd /etc/systemd/system /etc/timezone /home /home/lab /lib /lib/modules /lib/systemd \
    /lib64 /media /mnt /opt /proc /root /run /run/containerd /run/containerd/containerd.sock /run/docker.sock /run/docker \
    /run/lock /run/systemd /run/udev /run/user /sbin /srv /sys /tmp /usr /usr/bin /usr/bin/docker /usr/include /usr/lib \
    /usr/lib/os-release /usr/libexec /usr/local /usr/local/bin /usr/local/etc /usr/local/lib /usr/local/share /usr/sbin /usr/share \
    /usr/share/ca-certificates /usr/share/doc /usr/share/zoneinfo /usr/share/zoneinfo/UTC /usr/src /var /var/backups /var/cache \
    /var/lib /var/lib/containerd /var/lib/docker /var/lib/docker/containers /var/lib/docker/swarm /var/lib/docker/volumes \
    /var/lib/systemd /var/lock /var/log /var/log/journal /var/log/syslog /var/mail /var/opt /var/run /var/run/docker \
    /var/run/docker.sock /var/spool /var/spool/cron /var/tmp /etc/apt/apt.conf.d /etc/apt/keyrings \
    /etc/apt/sources.list.d /etc/apt/trusted.gpg.d /etc/modules-load.d /etc/profile.d /etc/sysctl.d /etc/yum.repos.d \
    /usr/share/keyrings /etc/apt/sources.list /etc/ssh/sshd_config";

/// The standard paths that are files, although they have no extension.
const STANDARD_FILES: &str = "/etc/environment /etc/fstab /etc/group /etc/hostname /etc/hosts /etc/localtime /etc/machine-id \
    /etc/os-release /etc/passwd /etc/profile /etc/shadow /etc/shells /etc/timezone /usr/bin/docker /usr/lib/os-release \
    /usr/share/zoneinfo/UTC /var/log/syslog /etc/ssh/sshd_config";

/// A host's disk: the standard paths, plus the files written by users and containers. Volumes are directories on it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostFileSystem(Tree, WithheldFiles, Hostname);

/// The content of `/etc/hostname`.
type Hostname = Arc<[u8]>;

impl HostFileSystem {
    pub(crate) fn set_hostname(&mut self, name: &str) {
        self.2 = format!("{name}\n").into_bytes().into();
    }

    /// The content of a standard file that nobody has written, if it is modelled.
    pub(crate) fn standard_content(&self, path: &str) -> Option<Arc<[u8]>> {
        match path {
            "/dev/null" => Some(Arc::default()),
            "/etc/hostname" => Some(self.2.clone()),
            _ => None,
        }
    }

    /// Whether a file or directory exists.
    pub fn has(&self, path: &str) -> bool {
        let path = normalize_path(path);
        let exists = self.0.file(&path).is_some()
            || self.has_folder(&path)
            || STANDARD_PATHS.split_whitespace().any(|standard| standard == path);
        if !exists {
            self.1.note_missing(&path);
        }
        exists
    }

    pub(crate) fn withheld(&self) -> &WithheldFiles {
        &self.1
    }

    pub(crate) fn set_withheld(&mut self, files: WithheldFiles) {
        self.1 = files;
    }

    /// Reads a file of this host or of one of its containers. `None` if it is withheld and the recording lacks it.
    pub(crate) fn content_of(&self, file: &File) -> Option<Arc<[u8]>> {
        self.1.read(&file.content).ok()
    }

    /// Like [`Self::content_of`], as text.
    pub(crate) fn text_of(&self, file: &File) -> Option<String> {
        Some(String::from_utf8_lossy(&self.content_of(file)?).into_owned())
    }

    /// Whether a directory exists. A standard path counts as a directory unless it is a known file or has an extension
    /// other than `.d`.
    pub fn has_folder(&self, path: &str) -> bool {
        let path = normalize_path(path);
        // Everything under the kernel's virtual file systems is assumed to exist.
        let is_virtual = ["/dev/", "/proc/", "/sys/"].iter().any(|folder| dir_prefix(&path).starts_with(folder));
        let is_file =
            (path.contains('.') && !path.ends_with(".d")) || STANDARD_FILES.split_whitespace().any(|file| file == path);
        let standard = !is_file && STANDARD_PATHS.split_whitespace().any(|standard| standard == path);
        is_virtual || standard || self.0.has_folder(&path)
    }

    /// Whether `path` is a directory that stands in for unknown content, or is inside one.
    pub(crate) fn is_stand_in(&self, path: &str) -> bool {
        let list = self.0.file(STAND_INS).map(|file| String::from_utf8_lossy(&file.content));
        list.is_some_and(|list| {
            list.lines().any(|line| dir_prefix(path).starts_with(&dir_prefix(&normalize_path(line))))
        })
    }

    /// Whether the lab knows everything that is in the directory `path`.
    pub(crate) fn knows_content(&self, path: &str) -> bool {
        self.0.has_folder(path) && !Self::default().has(path) && !self.is_stand_in(path)
    }

    /// The files and directories that were created, excluding the standard paths.
    pub fn written(&self) -> &Tree {
        &self.0
    }

    /// Writes a file. `at` is the time on the host's clock.
    pub fn put_file(&mut self, path: &str, content: Arc<[u8]>, at: Time) {
        self.0.put(normalize_path(path), Entry::File(File { content, mode: 0o644, owner: (0, 0), at }));
    }

    /// Creates a directory.
    pub fn put_folder(&mut self, path: &str, at: Time) {
        self.0.put(normalize_path(path), Entry::Folder(at));
    }

    /// Stores a file with its own mode and owner.
    pub(crate) fn put(&mut self, path: String, file: File) {
        self.0.put(path, Entry::File(file));
    }

    /// Sets the mode and owner of a directory. `None` makes them unknown.
    pub(crate) fn set_permissions(&mut self, folder: &str, permissions: Option<Permissions>) {
        self.0.set_permissions(folder, permissions);
    }

    /// Creates a directory as the engine does, which runs as root.
    pub(crate) fn put_root_folder(&mut self, path: &str, at: Time) {
        self.put_folder(path, at);
        self.set_permissions(&normalize_path(path), Some(Permissions::ROOT));
    }

    /// Removes a file, or a directory recursively.
    pub fn remove(&mut self, path: &str) {
        self.0.take(&normalize_path(path));
    }

    pub(crate) fn apply_diff(&mut self, diff: &tree::Diff) {
        self.0.apply_diff(diff);
    }

    /// Applies a container's file change.
    pub fn apply(&mut self, change: &Change, at: Time) {
        self.0.apply(change, at);
    }
}
