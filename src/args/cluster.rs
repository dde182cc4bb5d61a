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

/// The size and seed of a new cluster.
#[derive(Debug, Args)]
pub struct ClusterArgs {
    /// Number of managers (m1, m2, ...).
    #[arg(long, default_value_t = DEFAULT_MANAGERS, conflicts_with = "hosts")]
    pub managers: usize,
    /// Number of workers (w1, w2, ...).
    #[arg(long, default_value_t = DEFAULT_WORKERS, conflicts_with = "hosts")]
    pub workers: usize,
    #[command(flatten)]
    pub project: ProjectArgs,
    /// Random seed.
    #[arg(long, default_value_t = 0)]
    pub seed: u64,
}

/// The user's own hosts and files.
#[derive(Debug, Args)]
pub struct ProjectArgs {
    /// Start with standalone hosts instead of a swarm: a number (h1, h2, ...), or NAME[=ADDRESS],...
    #[arg(long, value_parser = Hosts::parse)]
    hosts: Option<Hosts>,
    /// Copy a folder into the lab, where all hosts share it at PATH (default: /vagrant); can be repeated.
    /// Recordings contain the copy. Keys and files that Git ignores are left out unless the lab reads them.
    #[arg(long, value_name = "DIR[:PATH]", value_parser = Share::parse)]
    pub share: Vec<Share>,
}

impl ProjectArgs {
    pub fn is_given(&self) -> bool {
        self.hosts.is_some() || !self.share.is_empty()
    }
}

impl From<ProjectArgs> for ClusterArgs {
    fn from(project: ProjectArgs) -> Self {
        Self { managers: DEFAULT_MANAGERS, workers: DEFAULT_WORKERS, project, seed: 0 }
    }
}

impl ClusterArgs {
    pub fn world_config(&self) -> Result<WorldConfig, String> {
        let mut config = match &self.project.hosts {
            Some(hosts) => hosts.world_config(self.seed)?,
            None => self.swarm()?,
        };
        config.catalogue = built_in_images();
        Ok(config)
    }

    fn swarm(&self) -> Result<WorldConfig, String> {
        check_host_count(self.managers.saturating_add(self.workers))?;
        if !(1..=MAX_MANAGERS).contains(&self.managers) {
            let hint = if self.managers == 0 { " (use --hosts N for hosts without a swarm)" } else { "" };
            return Err(format!("--managers must be between 1 and {MAX_MANAGERS}, but is {}{hint}", self.managers));
        }
        Ok(WorldConfig::swarm(self.seed, self.managers, self.workers))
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
