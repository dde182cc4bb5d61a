//! The cluster that `shell` and `serve` start with.

use crate::engine::limits;
use crate::scenario::MAX_MANAGERS;
use crate::scenario::run::built_in_images;
use crate::swarm::world::WorldConfig;
use clap::Args;

/// The size and seed of a new cluster.
#[derive(Debug, Args)]
pub struct ClusterArgs {
    /// Number of managers (m1, m2, ...).
    #[arg(long, default_value_t = 3, conflicts_with = "hosts")]
    pub managers: usize,
    /// Number of workers (w1, w2, ...).
    #[arg(long, default_value_t = 3, conflicts_with = "hosts")]
    pub workers: usize,
    /// Start with this many standalone hosts (h1, h2, ...) instead of a swarm.
    #[arg(long)]
    pub hosts: Option<usize>,
    /// Random seed.
    #[arg(long, default_value_t = 0)]
    pub seed: u64,
}

impl ClusterArgs {
    pub fn world_config(&self) -> Result<WorldConfig, String> {
        let hosts = self.hosts.unwrap_or(self.managers.saturating_add(self.workers));
        if hosts == 0 || hosts > limits::HOSTS {
            return Err(format!("the number of hosts must be between 1 and {} (got {hosts})", limits::HOSTS));
        }
        if self.hosts.is_none() && !(1..=MAX_MANAGERS).contains(&self.managers) {
            let hint = if self.managers == 0 { " (use --hosts N for hosts without a swarm)" } else { "" };
            return Err(format!("--managers must be between 1 and {MAX_MANAGERS}, but is {}{hint}", self.managers));
        }
        let mut config = match self.hosts {
            Some(hosts) => WorldConfig::machines(self.seed, hosts),
            None => WorldConfig::swarm(self.seed, self.managers, self.workers),
        };
        config.catalogue = built_in_images();
        Ok(config)
    }
}
