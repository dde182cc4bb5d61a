//! The hosts and files that a new lab starts with.

use crate::scenario::MAX_MANAGERS;
use crate::scenario::built_in_images;
use crate::scenario::standalone::{Hosts, check_host_count};
use crate::session::VAGRANT_FOLDER;
use crate::swarm::filesystem::tree::normalize_path;
use crate::swarm::world::WorldConfig;
use clap::Args;
use std::path::PathBuf;

const DEFAULT_MANAGERS: usize = 3;
const DEFAULT_WORKERS: usize = 3;

/// The hosts, files and seed of a new lab.
#[derive(Debug, Args)]
pub struct ClusterArgs {
    /// Number of managers (m1, m2, ...) [default: 3].
    #[arg(long, conflicts_with = "hosts")]
    managers: Option<usize>,
    /// Number of workers (w1, w2, ...) [default: 3].
    #[arg(long, conflicts_with = "hosts")]
    workers: Option<usize>,
    /// Start with standalone hosts instead of a swarm: a number (h1, h2, ...), or NAME[=ADDRESS],...
    #[arg(long, value_parser = Hosts::parse)]
    hosts: Option<Hosts>,
    /// Copy a folder into the lab, where all hosts share it at PATH (default: /vagrant); can be repeated.
    /// Recordings contain the copy. Keys and files that Git ignores are left out unless the lab reads them.
    #[arg(long, value_name = "DIR[:PATH]", value_parser = Share::parse)]
    pub share: Vec<Share>,
    /// Random seed [default: 0].
    #[arg(long)]
    seed: Option<u64>,
}

impl ClusterArgs {
    pub fn is_given(&self) -> bool {
        let has_size = self.managers.is_some() || self.workers.is_some() || self.hosts.is_some();
        has_size || self.seed.is_some() || !self.share.is_empty()
    }

    pub fn world_config(&self) -> Result<WorldConfig, String> {
        let seed = self.seed.unwrap_or(0);
        let mut config = match &self.hosts {
            Some(hosts) => hosts.world_config(seed)?,
            None => self.swarm(seed)?,
        };
        config.catalogue = built_in_images();
        Ok(config)
    }

    fn swarm(&self, seed: u64) -> Result<WorldConfig, String> {
        let managers = self.managers.unwrap_or(DEFAULT_MANAGERS);
        let workers = self.workers.unwrap_or(DEFAULT_WORKERS);
        check_host_count(managers.saturating_add(workers))?;
        if !(1..=MAX_MANAGERS).contains(&managers) {
            let hint = if managers == 0 { " (use --hosts N for hosts without a swarm)" } else { "" };
            return Err(format!("--managers must be between 1 and {MAX_MANAGERS}, but is {managers}{hint}"));
        }
        Ok(WorldConfig::swarm(seed, managers, workers))
    }
}

/// A value of `--share`.
#[derive(Clone, Debug)]
pub struct Share {
    /// The real folder.
    pub local: PathBuf,
    /// The absolute path on the hosts.
    pub path: String,
}

impl Share {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let is_drive = |local: &str| cfg!(windows) && matches!(local.as_bytes(), [b'a'..=b'z' | b'A'..=b'Z']);
        let (local, path) = match text.rsplit_once(':') {
            Some((local, path)) if !is_drive(local) => (local, path),
            _ => (text, VAGRANT_FOLDER),
        };
        if local.is_empty() || !path.starts_with('/') || path.contains(char::is_control) {
            return Err("expected a folder and an optional absolute path, such as . or src:/home/vagrant/src".into());
        }
        Ok(Self { local: local.into(), path: normalize_path(path) })
    }
}
