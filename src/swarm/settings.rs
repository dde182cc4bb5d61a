//! Timing and feature settings that apply to all hosts of a simulation.

use super::api::Driver;
use super::ca::certificate::DEFAULT_EXPIRY;
use super::networkdb::gossip::plane::Fidelity;
use super::scheduler::Policy;
use crate::engine::Duration;

/// Simulation-wide settings. The defaults match Docker Swarm.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The agents' heartbeat period.
    pub heartbeat_period: Duration,
    /// Raft ticks between heartbeats of a Raft leader.
    pub heartbeat_tick: u32,
    /// Raft ticks without a leader before an election.
    pub election_tick: u32,
    /// The duration of a Raft tick.
    pub tick: Duration,
    /// Number of log entries kept before a snapshot, for slow followers.
    pub log_entries_for_slow_followers: u64,
    /// Number of tasks kept per slot, including the live one.
    pub task_history_limit: i64,
    /// The default log driver for tasks. `None` uses the engine's default.
    pub task_log_driver: Option<Driver>,
    /// How long a node's certificate is valid.
    pub node_cert_expiry: Duration,
    /// Time to flush a disk write.
    pub disk_latency: Duration,
    /// One-way latency between a client and its host's daemon.
    pub api_latency: Duration,
    /// The initial scheduling policy. Only the default exists in Swarm mode.
    pub policy: Policy,
    /// Whether the kernels support IPVS. Without it, VIPs and ingress ports do not work.
    pub ipvs: bool,
    /// Duration of each of the two steps that close a service's published ports after its last task stops.
    pub port_teardown: Duration,
    /// The fidelity of the simulated gossip protocol. `None` uses measured propagation delays instead.
    pub gossip: Option<Fidelity>,
    /// Break ties randomly from the seed instead of in natural order.
    pub shuffle_ties: bool,
    /// Injected bugs.
    #[cfg(any(test, feature = "mutants"))]
    pub mutants: Mutants,
}

/// Injected bugs for mutation testing.
#[cfg(any(test, feature = "mutants"))]
#[derive(Clone, Copy, Debug, Default)]
pub struct Mutants {
    /// A bug in Raft.
    pub raft: Option<crate::raft::Mutant>,
    /// A bug in the scheduler.
    pub scheduler: Option<crate::swarm::scheduler::Mutant>,
    /// A bug in the task reaper.
    pub reaper: Option<crate::swarm::orchestrator::Mutant>,
    /// A bug in the orchestrators or the updater.
    pub replicated: Option<crate::swarm::orchestrator::Mutant>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            heartbeat_period: Duration::from_secs(5),
            heartbeat_tick: 1,
            election_tick: 10,
            tick: Duration::from_secs(1),
            log_entries_for_slow_followers: 500,
            task_history_limit: 5,
            task_log_driver: None,
            node_cert_expiry: DEFAULT_EXPIRY,
            disk_latency: Duration::from_micros(500),
            api_latency: Duration::from_millis(1),
            policy: Policy::default(),
            ipvs: true,
            port_teardown: Duration::from_millis(100),
            gossip: None,
            shuffle_ties: false,
            #[cfg(any(test, feature = "mutants"))]
            mutants: Mutants::default(),
        }
    }
}
