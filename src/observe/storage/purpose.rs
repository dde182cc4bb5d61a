//! Whether a mount holds data, or something that can be lost or supplied again.

use crate::swarm::api::Mount;
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::Contents;
use crate::swarm::daemon::image::facts::data::{is_config, is_database_file};
use crate::swarm::daemon::image::facts::is_listed;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::tree::normalize_path;

/// Folders whose content can be lost.
const SCRATCH: &str = "cache log logs node_modules run temp tmp";
/// Names of folders and files that applications write to.
const DATA_NAMES: &str = "acme data database db files letsencrypt media sqlite sqlite3 storage upload uploads";

fn has_word(path: &str, list: &str) -> bool {
    let mut words = path.split(['/', '-', '_', '.']).map(|word| word.trim_end_matches(|c: char| c.is_ascii_digit()));
    words.any(|word| is_listed(word, list))
}

pub(crate) fn last_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}

/// Whether a bind mount's source is neither a standard path nor a device, so that the drill must create it.
pub(crate) fn is_custom_bind(mount: &Mount) -> bool {
    mount.kind == "bind" && mount.source.starts_with('/') && !HostFileSystem::default().has(&mount.source)
}

/// What is known about the program that uses some mounts.
pub(crate) struct MountUser<'a> {
    pub contents: &'a Contents,
    /// It is a server whose state only one process can own, such as a database.
    pub is_exclusive: bool,
    /// The paths that the user has declared to be all of its data.
    pub declared: Option<&'a [String]>,
    /// Where the user's source files are on the hosts.
    pub project_folder: &'a str,
}

impl MountUser<'_> {
    /// Whether it could keep something in a mount that is neither configuration nor a log.
    pub fn may_hold_data(&self, mount: &Mount) -> bool {
        let is_log = has_word(&mount.target, "log logs run");
        !mount.read_only && self.may_write() && !is_log && !is_config(&mount.target, self.contents)
    }

    /// A known stateless server only reads its mounts.
    pub fn may_write(&self) -> bool {
        self.contents.server.stateful || self.contents.servers.is_empty()
    }

    /// False for configuration, code, caches and parts of the host.
    pub fn holds_data(&self, mount: &Mount) -> bool {
        let target = &normalize_path(&mount.target);
        if let Some(paths) = self.declared {
            return paths.iter().any(|path| is_within(path, target) || is_within(target, path));
        }
        let is_scratch = match self.is_exclusive {
            true => ["/var/log", "/var/run", "/run"].iter().any(|folder| is_within(target, folder)),
            false => target.split('/').any(|name| is_listed(name.trim_start_matches('.'), SCRATCH)),
        };
        if is_scratch || mount.kind == "volume" {
            return !is_scratch;
        }
        let source = normalize_path(&mount.source);
        let is_config = is_config(target, self.contents);
        let is_named_data = has_word(last_name(target), DATA_NAMES) && !is_config
            || ["acme.json", "letsencrypt"].contains(&last_name(target))
            || is_database_file(target);
        // The project folder mostly holds code.
        let may_be_code = is_within(&source, self.project_folder) && !is_within(target, "/var/lib");
        let is_state = self.may_write() && !may_be_code && !is_config;
        match is_custom_bind(mount) {
            true => is_named_data || is_state || (self.is_exclusive && !is_config),
            false => self.is_exclusive && !is_config && ["/srv", "/mnt", "/opt"].contains(&source.as_str()),
        }
    }
}
