//! What is known about an image's users and the owners of its directories.

use super::Contents;
use super::built_in::SHARED;
use super::record::Owners;
use crate::swarm::daemon::accounts::Accounts;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::tree::Permissions;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Directories that every image is assumed to have.
pub(crate) const STANDARD_DIRS: &str = "/bin /dev /etc /home /lib /media /mnt /opt /proc /root /run /sbin /srv /sys /tmp /usr /var \
    /var/log /var/lib /var/run /var/tmp /dev/shm /usr/bin /usr/local /usr/local/bin /usr/share";
/// Paths that nobody gives to a file.
const CONVENTIONAL_DIRS: [&str; 6] =
    ["/usr/lib", "/usr/local/etc", "/usr/local/lib", "/usr/src", "/var/www", "/var/www/html"];
/// Directories that belong to root even in an unknown image.
const SYSTEM_DIRS: [&str; 8] = ["/", "/bin", "/dev", "/etc", "/lib", "/sbin", "/usr", "/var"];

static BASES: LazyLock<BTreeMap<String, Owners>> =
    LazyLock::new(|| SHARED["bases"].clone().try_into().expect("the bases follow the schema"));

/// What is known about a directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Directory {
    Known(Permissions),
    /// It does not exist or, if the lab has missed it, only root can write to it.
    Absent,
    Unknown,
}

impl Contents {
    fn owners(&self) -> Option<&Owners> {
        if self.base.is_empty() { None } else { self.record.owners.as_ref() }
    }

    /// The words of a list: the base's, and then the image's.
    fn listed(&self, list: fn(&Owners) -> &String) -> impl Iterator<Item = &str> {
        let base = if self.base == "buildpack" { "debian" } else { &self.base };
        let base = BASES.get(base).unwrap_or(&BASES["unknown"]);
        let alpine = self.owners().and_then(|owners| owners.alpine.as_deref());
        let own = alpine.filter(|alpine| self.base == "alpine" && !list(alpine).is_empty()).or(self.owners());
        std::iter::once(base).chain(own).flat_map(move |owners| list(owners).split_whitespace())
    }

    /// Whether the lab knows all of its users and the owners of all its directories.
    fn is_described(&self) -> bool {
        !self.skipped_run && (self.owners().is_some() || (self.base == "scratch" && self.name.is_empty()))
    }

    /// Whether it is known to keep its own files in the standard folders.
    pub(super) fn has_standard_layout(&self) -> bool {
        self.owners().is_some() || self.record.standard_layout || (self.base == "scratch" && self.name.is_empty())
    }

    /// The files that its record lists, unless a build has removed them.
    pub(crate) fn listed_files(&self) -> impl Iterator<Item = &str> {
        self.listed(|it| &it.files).filter(|path| !self.has_removed(path))
    }

    /// The users and groups of the image, including those in files that a build has copied.
    pub(crate) fn accounts(&self) -> Accounts {
        let user = |[name, uid, gid, home]: [&str; 4]| {
            format!("{name}:x:{uid}:{gid}:{name}:{home}:{}\n", if uid == "0" { "/bin/sh" } else { "/sbin/nologin" })
        };
        let group = |[name, gid, members, _]: [&str; 4]| format!("{name}:x:{gid}:{members}\n");
        let copied = |path: &str| self.files.file(path).map(|file| String::from_utf8_lossy(&file.content).into_owned());
        Accounts {
            passwd: copied("/etc/passwd")
                .unwrap_or_else(|| self.listed(|it| &it.users).map(fields).map(user).collect()),
            group: copied("/etc/group")
                .unwrap_or_else(|| self.listed(|it| &it.groups).map(fields).map(group).collect()),
            complete: self.is_described(),
        }
    }

    fn listed_directory(&self, path: &str) -> Option<Permissions> {
        let entry = self.listed(|it| &it.directories).find(|entry| entry.split(':').next() == Some(path))?;
        let number = |index: usize, radix: u32| u32::from_str_radix(entry.split(':').nth(index)?, radix).ok();
        Some(Permissions {
            mode: number(3, 8).unwrap_or(0o755),
            owner: number(1, 10).zip(number(2, 10)).unwrap_or_default(),
        })
    }

    /// The directories that its record lists.
    pub(crate) fn listed_directories(&self) -> impl Iterator<Item = &str> {
        self.listed(|it| &it.directories).filter_map(|entry| entry.split(':').next())
    }

    /// Whether a path is certainly a directory.
    pub(crate) fn has_directory(&self, path: &str) -> bool {
        let is_standard = match self.base.as_str() {
            "" | "scratch" => matches!(path, "/dev" | "/etc" | "/proc" | "/sys"),
            _ => STANDARD_DIRS.split_whitespace().any(|standard| standard == path),
        };
        self.files.file(path).is_none()
            && (path == "/"
                || is_standard
                || self.files.has_folder(path)
                || is_within(&self.workdir, path)
                || self.listed_directories().any(|listed| is_within(listed, path)))
    }

    /// Like [`Self::has_directory`], with the folders that the image's configuration or a convention implies.
    pub(crate) fn has_base_folder(&self, path: &str) -> bool {
        let is_standard = self.base != "scratch" && STANDARD_DIRS.split_whitespace().any(|standard| standard == path);
        let is_configured = self.volumes.iter().chain([&self.site]).any(|folder| is_within(folder, path));
        let is_conventional = self.base != "scratch" && (path.ends_with(".d") || CONVENTIONAL_DIRS.contains(&path));
        self.has_directory(path)
            || (self.files.file(path).is_none() && (is_standard || is_configured || is_conventional))
    }

    /// Whether a path is certainly a file that is not executable, or one that a build has copied.
    pub(crate) fn has_file(&self, path: &str) -> bool {
        self.files.file(path).is_some()
            || matches!(path, "/etc/hostname" | "/etc/hosts" | "/etc/resolv.conf")
            || (matches!(path, "/etc/passwd" | "/etc/group") && !matches!(&*self.base, "" | "scratch"))
            || (!self.skipped_run && self.listed_files().any(|listed| listed == path))
    }

    /// Whether the real image may have something at a path where the lab knows of nothing.
    pub(crate) fn may_have_unknown_file(&self, path: &str) -> bool {
        let within = |dirs: &[&str]| dirs.iter().any(|dir| !dir.is_empty() && is_within(path, dir));
        if self.lacks_path(path) {
            return false;
        }
        let unknown_image = self.base.is_empty() || self.skipped_run;
        (unknown_image || within(&["/bin", "/etc", "/lib", "/opt", "/proc", "/sbin", "/sys", "/usr", "/var"]))
            && !within(&["/tmp", "/run/secrets", &self.site])
    }

    /// Whether the image may have a program of this name, apart from the files that a build has copied.
    pub(crate) fn has_built_in_program(&self, name: &str) -> bool {
        Self { files: Default::default(), ..self.clone() }.has_program(name) != Some(false)
    }

    pub(crate) fn directory(&self, path: &str) -> Directory {
        if let Some(permissions) = self.files.permissions(path) {
            return Directory::Known(permissions);
        }
        match (path, self.listed_directory(path)) {
            ("/tmp" | "/var/tmp" | "/dev/shm", _) => Directory::Known(Permissions::SHARED),
            _ if SYSTEM_DIRS.contains(&path) => Directory::Known(Permissions::ROOT),
            _ if self.owners_unknown => Directory::Unknown,
            (_, Some(permissions)) => Directory::Known(permissions),
            ("/root", _) if self.is_described() => Directory::Known(Permissions { mode: 0o700, ..Permissions::ROOT }),
            ("/root" | "/home", _) => Directory::Known(Permissions::ROOT),
            _ if !self.is_described() => Directory::Unknown,
            _ if self.has_directory(path) => Directory::Known(Permissions::ROOT),
            _ => Directory::Absent,
        }
    }

    /// The configuration file of the image's server, and the files that the server creates when it starts with the image's
    /// version of it. Each has its alternative paths and the server's message if it cannot be created.
    pub(crate) fn startup_writes(&self) -> Option<(&str, Vec<(&str, &str)>)> {
        if !self.is_described() {
            return None;
        }
        let image = self.owners()?;
        let writes = image.writes.iter().map(|write| (&*write.paths, &*write.error));
        (!image.writes.is_empty()).then(|| (&*image.config, writes.collect()))
    }
}

fn fields(entry: &str) -> [&str; 4] {
    let mut fields = entry.split(':');
    [(); 4].map(|()| fields.next().unwrap_or_default())
}
