//! Which mounts of a service hold data, and whether each node has its own copy.

use super::extension::Facts;
use super::role::Role;
use crate::swarm::api::Mount;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::Contents;
use crate::swarm::daemon::image::facts::data::{Settings, is_database_file};
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::normalize_path;
use serde_json::{Value, json};

/// Where the stack's own folder is on the simulated hosts.
pub(super) const PROJECT_FOLDER: &str = "/srv/stack";

/// The values of the volume option `type` that mount a network file system.
const NETWORK_FILE_SYSTEMS: &str = "ceph cifs davfs efs gfs2 glusterfs lustre nfs nfs4 ocfs2 smb3 smbfs";
/// Folders whose content can be lost.
const SCRATCH: &str = "cache log logs node_modules run temp tmp";
/// Names of folders and files that applications write to.
const DATA_NAMES: &str = "acme data database db files letsencrypt media sqlite sqlite3 storage upload uploads";
const CONFIG_EXTENSIONS: &str = "cfg cnf conf config crt css d env hcl htaccess html htpasswd ini jar js json key log lua \
    pem php properties py rb rules sh sock sql template tmpl toml ts txt vcl xml yaml yml";
const CONFIG_FOLDERS: [&str; 7] =
    ["/bin", "/docker-entrypoint-initdb.d", "/etc", "/sbin", "/usr/bin", "/usr/local/bin", "/usr/local/etc"];

/// Where the content of a named volume is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Storage {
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

/// A named volume of the stack.
pub(super) struct Volume {
    /// Its key in the stack file.
    pub key: String,
    pub storage: Storage,
}

impl Storage {
    pub fn of(driver: &str, options: &Value, external: bool) -> Self {
        let option = |key: &str| options[key].as_str().unwrap_or_default();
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

/// A named volume or a host folder that holds data.
#[derive(Clone, Debug)]
pub(super) struct DataMount {
    /// Equal for mounts that give the same files on one node.
    pub key: String,
    /// Such as `volume app_data` or `folder /srv/db`.
    pub label: String,
    /// The source and the target in the service's spec.
    pub source: String,
    pub target: String,
    pub writable: bool,
    /// Every node sees the same files.
    pub shared: bool,
    pub is_on_plugin: bool,
    /// The declaration for `x-swarmlab` that would make it shared, if the operator provides its storage.
    pub sharing: Option<String>,
    /// It has an SQLite file, whatever the image.
    pub holds_database: bool,
    /// It exists before the deployment, so its content and owner are unknown.
    pub preexisting: bool,
}

fn has_word(path: &str, list: &str) -> bool {
    let mut words = path.split(['/', '-', '_', '.']).map(|word| word.trim_end_matches(|c: char| c.is_ascii_digit()));
    words.any(|word| is_listed(word, list))
}

pub(super) fn last_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}

/// Whether a mount is an anonymous volume, which Swarm removes with its task.
pub(super) fn is_anonymous(mount: &Mount) -> bool {
    mount.kind == "volume" && mount.source.is_empty()
}

/// Whether a bind mount's source is neither a standard path nor a device, so that the drill must create it.
pub(super) fn is_custom_bind(mount: &Mount) -> bool {
    mount.kind == "bind" && mount.source.starts_with('/') && !HostFileSystem::default().has(&mount.source)
}

/// Whether a path in a container is a configuration file or folder. A dot is not enough to tell, because
/// `/srv/shop.example.org` may well be a folder.
pub(super) fn is_config(target: &str, contents: &Contents) -> bool {
    let name = last_name(target);
    let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
    let is_file = name.ends_with("file") || CONFIG_EXTENSIONS.split_whitespace().any(|known| known == extension);
    let folders = CONFIG_FOLDERS.into_iter().chain(contents.config.iter().map(|path| path.trim_end_matches('/')));
    is_file || folders.into_iter().any(|folder| is_within(target, folder))
}

/// What decides whether the mounts of a service hold data.
pub(super) struct Classifier<'a> {
    pub contents: &'a Contents,
    pub role: Role,
    pub facts: &'a Facts,
    pub settings: &'a Settings,
    /// As they are on the simulated hosts.
    pub shared_paths: &'a [String],
}

impl Classifier<'_> {
    /// Whether the application could keep something in a mount that is neither configuration nor a part of the host.
    pub fn may_hold_data(&self, mount: &Mount, volume: Option<&Volume>) -> bool {
        let is_persistent = is_custom_bind(mount) || volume.is_some_and(|it| it.storage != Storage::Memory);
        let is_log = has_word(&mount.target, "log logs run");
        is_persistent && !mount.read_only && self.may_write() && !is_log && !is_config(&mount.target, self.contents)
    }

    /// A known stateless server only reads its mounts.
    fn may_write(&self) -> bool {
        self.contents.server.stateful || self.contents.servers.is_empty()
    }

    /// False for configuration, code, caches and parts of the host.
    fn holds_data(&self, mount: &Mount, target: &str) -> bool {
        if let Some(paths) = &self.facts.data {
            return paths.iter().any(|path| is_within(path, target) || is_within(target, path));
        }
        let is_scratch = match self.role.exclusive {
            true => ["/var/log", "/var/run", "/run"].iter().any(|folder| is_within(target, folder)),
            false => target.split('/').any(|name| is_listed(name.trim_start_matches('.'), SCRATCH)),
        };
        if is_scratch || mount.kind == "volume" {
            return !is_scratch;
        }
        let (source, is_config) = (normalize_path(&mount.source), is_config(target, self.contents));
        let is_named_data = has_word(last_name(target), DATA_NAMES) && !is_config
            || ["acme.json", "letsencrypt"].contains(&last_name(target))
            || is_database_file(target);
        // The project folder mostly holds code.
        let may_be_code = is_within(&source, PROJECT_FOLDER) && !is_within(target, "/var/lib");
        let is_state = self.may_write() && !may_be_code && !is_config;
        match is_custom_bind(mount) {
            true => is_named_data || is_state || (self.role.exclusive && !is_config),
            false => self.role.exclusive && !is_config && ["/srv", "/mnt", "/opt"].contains(&source.as_str()),
        }
    }

    pub fn data_mount(&self, mount: &Mount, volume: Option<&Volume>) -> Option<DataMount> {
        let (target, storage) = (normalize_path(&mount.target), volume.map(|volume| &volume.storage));
        let is_persistent = matches!(mount.kind.as_str(), "volume" | "bind") && storage != Some(&Storage::Memory);
        if mount.source.is_empty() || !is_persistent || !self.holds_data(mount, &target) {
            return None;
        }
        let preexisting = mount.kind == "bind" || storage.is_some_and(|storage| *storage != Storage::Created);
        let (key, label, sharing) = if mount.kind == "volume" {
            let key = if let Some(Storage::Device(path)) = storage { path } else { &mount.source };
            let sharing = volume.filter(|_| preexisting).map(|it| format!("shared_volumes: [{}]", yaml_word(&it.key)));
            (key.clone(), format!("volume {}", mount.source), sharing)
        } else {
            let source = normalize_path(&mount.source);
            let written = source.strip_prefix(PROJECT_FOLDER).map_or_else(|| source.clone(), |rest| format!(".{rest}"));
            let kind = if target.ends_with(".json") || is_database_file(&target) { "file" } else { "folder" };
            (source, format!("{kind} {written}"), Some(format!("shared_paths: [{}]", yaml_word(&written))))
        };
        Some(DataMount {
            shared: matches!(storage, Some(Storage::Shared | Storage::Plugin))
                || (key.starts_with('/') && self.shared_paths.iter().any(|path| is_within(&key, path))),
            is_on_plugin: storage == Some(&Storage::Plugin),
            holds_database: is_database_file(&target) || self.settings.names_database_in(&target),
            source: mount.source.clone(),
            writable: !mount.read_only,
            key,
            label,
            sharing,
            target,
            preexisting,
        })
    }
}

/// An item of a flow sequence.
fn yaml_word(text: &str) -> String {
    let is_plain = text.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));
    if is_plain { text.to_owned() } else { json!(text.replace('$', "$$")).to_string() }
}

impl DataMount {
    pub fn is_local_writer(&self) -> bool {
        self.writable && !self.shared
    }

    /// Whether the mount is an SQLite file itself.
    pub fn is_database_file(&self) -> bool {
        is_database_file(&self.target)
    }
}
