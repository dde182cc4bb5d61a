//! The data mounts of a service in a stack file. `observe::storage` decides which those are.

use super::drivers::Rejection;
use crate::observe::storage::MountUser;
pub(super) use crate::observe::storage::{is_config, is_custom_bind, last_name};
use crate::swarm::api::Mount;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::facts::data::{Settings, is_database_file};
use crate::swarm::daemon::tree::normalize_path;
pub(super) use crate::swarm::daemon::volumes::Storage;
use serde_json::json;

/// Where the stack's own folder is on the simulated hosts.
pub(super) const PROJECT_FOLDER: &str = "/srv/stack";

/// A named volume of the stack.
pub(super) struct Volume {
    /// Its key in the stack file.
    pub key: String,
    pub storage: Storage,
    pub rejection: Option<Rejection>,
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

/// Whether a mount is an anonymous volume, which Swarm removes with its task.
pub(super) fn is_anonymous(mount: &Mount) -> bool {
    mount.kind == "volume" && mount.source.is_empty()
}

/// What decides whether the mounts of a service hold data.
pub(super) struct Classifier<'a> {
    pub user: MountUser<'a>,
    pub settings: &'a Settings,
    /// As they are on the simulated hosts.
    pub shared_paths: &'a [String],
}

impl Classifier<'_> {
    /// Whether the application could keep something in a mount that is neither configuration nor a part of the host.
    pub fn may_hold_data(&self, mount: &Mount, volume: Option<&Volume>) -> bool {
        let is_persistent = is_custom_bind(mount) || volume.is_some_and(|it| it.storage != Storage::Memory);
        is_persistent && self.user.may_hold_data(mount)
    }

    pub fn data_mount(&self, mount: &Mount, volume: Option<&Volume>) -> Option<DataMount> {
        let (target, storage) = (normalize_path(&mount.target), volume.map(|volume| &volume.storage));
        let is_persistent = matches!(mount.kind.as_str(), "volume" | "bind") && storage != Some(&Storage::Memory);
        if mount.source.is_empty() || !is_persistent || !self.user.holds_data(mount) {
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
            shared: storage.is_some_and(Storage::is_shared)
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
