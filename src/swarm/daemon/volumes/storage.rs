//! Where a volume keeps its files, according to its driver and options.

use super::Volumes;
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::image::repository;
use crate::swarm::daemon::tree::normalize_path;

/// The values of the volume option `type` that mount a network file system.
const NETWORK_FILE_SYSTEMS: &str = "ceph cifs davfs efs gfs2 glusterfs lustre nfs nfs4 ocfs2 smb3 smbfs";

/// Where the content of a named volume is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Storage {
    /// Docker creates an empty one on each node that needs it.
    Created,
    /// The operator creates it, on each node separately.
    External,
    /// This path on each node.
    Device(String),
    Shared,
    /// It has a driver other than `local`, which is taken to share it.
    Plugin,
    Memory,
}

impl Storage {
    /// Whether every node is taken to see the same files.
    pub fn is_shared(&self) -> bool {
        matches!(self, Self::Shared | Self::Plugin)
    }

    /// `option` gives the value of a driver option, or an empty string.
    pub fn of<'a>(driver: &str, option: impl Fn(&str) -> &'a str, external: bool) -> Self {
        let path = [option("device"), option("mountpoint")].into_iter().find(|path| !path.is_empty());
        let is_remote = option("o").contains("addr=")
            || is_listed(option("type"), NETWORK_FILE_SYSTEMS)
            || option("type").contains("fuse")
            || path.is_some_and(|path| path.contains(':') || path.starts_with("//"));
        match path {
            _ if option("type") == "tmpfs" => Self::Memory,
            _ if is_remote => Self::Shared,
            _ if !matches!(driver, "" | "local" | "local-persist") => Self::Plugin,
            Some(path) => Self::Device(normalize_path(path)),
            None if external => Self::External,
            None => Self::Created,
        }
    }
}

impl Volumes {
    pub(crate) fn storage(&self, name: &str) -> Storage {
        let options = self.records.get(name).and_then(|record| record.options.as_ref());
        Storage::of(
            repository(self.driver(name)),
            |key| options.and_then(|all| all.get(key)).map_or("", String::as_str),
            false,
        )
    }
}
