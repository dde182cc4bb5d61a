//! What a run starts from: its options, and the cluster that the scenario describes.

use crate::engine::QueueKind;
use crate::net::LinkSpec;
use crate::scenario::{HostRole, Scenario, Ties, built_in_images};
use crate::swarm::api::Driver;
use crate::swarm::object::{Availability, Role};
use crate::swarm::world::{HostSpec, WorldConfig};

/// Options for a run. Apart from injected bugs, only the seed affects the result.
#[derive(Clone, Debug)]
pub struct RunOptions {
    /// Overrides the scenario's seed.
    pub seed: Option<u64>,
    /// The event queue implementation.
    pub queue: QueueKind,
    /// Whether to record a trace.
    pub trace: bool,
    /// The number of recent trace records that are kept in full.
    pub trace_window: usize,
    /// Bugs injected into the model for mutation testing.
    #[cfg(any(test, feature = "mutants"))]
    pub mutants: crate::swarm::world::Mutants,
}

impl Default for RunOptions {
    fn default() -> Self {
        Self {
            seed: None,
            queue: QueueKind::default(),
            trace: true,
            trace_window: 1 << 20,
            #[cfg(any(test, feature = "mutants"))]
            mutants: Default::default(),
        }
    }
}

impl RunOptions {
    /// The options for one seed of a sweep. The trace is disabled, which does not change the run.
    pub(in crate::scenario) fn of_sweep(seed: u64) -> Self {
        Self { seed: Some(seed), trace: false, ..Self::default() }
    }
}

impl Scenario {
    /// The cluster that a run with these options starts from.
    pub fn config_with(&self, options: &RunOptions) -> WorldConfig {
        let mut config = WorldConfig::of(options.seed.unwrap_or(self.seed), hosts(self));
        let network = &self.cluster.network;
        config.link = LinkSpec {
            latency: network.latency.unwrap_or(config.link.latency),
            jitter: network.jitter.unwrap_or(config.link.jitter),
            loss_per_million: network.loss.map_or(0, |share| share.0),
            duplicate_per_million: 0,
            mtu: 0,
        };
        let daemon = &self.cluster.daemon;
        let settings = &mut config.settings;
        settings.heartbeat_period = daemon.heartbeat_period.unwrap_or(settings.heartbeat_period);
        settings.election_tick = daemon.election_tick.unwrap_or(settings.election_tick);
        settings.heartbeat_tick = daemon.heartbeat_tick.unwrap_or(settings.heartbeat_tick);
        settings.task_history_limit = daemon.task_history_limit.unwrap_or(settings.task_history_limit);
        settings.task_log_driver = daemon.task_log_driver.clone().map(|name| Driver { name, ..Driver::default() });
        settings.node_cert_expiry = daemon.node_cert_expiry.unwrap_or(settings.node_cert_expiry);
        settings.gossip = daemon.gossip;
        settings.ipvs = !daemon.without_ipvs;
        settings.port_teardown = daemon.port_teardown.unwrap_or(settings.port_teardown);
        settings.policy = self.policy.clone();
        settings.shuffle_ties = self.ties == Ties::Shuffled;
        #[cfg(any(test, feature = "mutants"))]
        {
            settings.mutants = options.mutants;
        }
        config.catalogue = built_in_images();
        for (name, behaviour) in &self.images {
            config.catalogue.add(name, behaviour.clone());
        }
        for (name, contents) in &self.image_contents {
            config.catalogue.add_contents(name, contents.clone());
        }
        config.queue = options.queue;
        config.trace_window = options.trace_window;
        config
    }
}

fn hosts(scenario: &Scenario) -> Vec<HostSpec> {
    scenario
        .cluster
        .hosts
        .iter()
        .map(|host| {
            let role = match host.role {
                HostRole::Manager => Some(Role::Manager),
                HostRole::Worker => Some(Role::Worker),
                HostRole::Alone => None,
            };
            let mut spec = HostSpec::new(&host.name, role);
            spec.labels = host.labels.clone();
            spec.engine_labels = host.engine_labels.clone();
            spec.generic = host.generic.clone();
            spec.nano_cpus = host.nano_cpus.unwrap_or(spec.nano_cpus);
            spec.memory_bytes = host.memory.unwrap_or(spec.memory_bytes);
            spec.os = host.os.clone().unwrap_or(spec.os);
            spec.arch = host.arch.clone().unwrap_or(spec.arch);
            spec.address = host.address.as_ref().and_then(|address| address.parse().ok());
            spec.availability = match host.availability.as_deref() {
                Some("pause") => Availability::Pause,
                Some("drain") => Availability::Drain,
                _ => Availability::Active,
            };
            spec
        })
        .collect()
}
