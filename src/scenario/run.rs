//! Runs a scenario: executes its steps at their times and evaluates its expectations at every instant.
//!
//! This module prints nothing. Events are in the world's trace, and results in [`Run`].

mod arrivals;
mod audit;
pub(crate) mod control;
pub(crate) mod doubts;
pub(crate) mod evidence;
mod execution;
pub(crate) mod faults;
pub(crate) mod ledger;
pub(crate) mod margins;
pub(crate) mod notes;
mod rehearsal;
pub(crate) mod releases;
mod retry;
mod runner;
pub(crate) mod verdicts;

pub(crate) use execution::Execution;
pub(super) use rehearsal::{PlannedFaults, rehearse_faults};

use super::{ExpectationOutcome, HostRole, Measured, Plan, Scenario, Step, Ties, Warning, chaos};
use crate::engine::{QueueKind, Time};
use crate::net::LinkSpec;
use crate::session::{Chunk, Session};
use crate::swarm::api::Driver;
use crate::swarm::object::{Availability, Role};
use crate::swarm::world::{HostSpec, WorldConfig};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Options for a run. Apart from injected bugs, only the seed affects the result.
#[derive(Clone, Debug)]
pub struct Options {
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

impl Default for Options {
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

impl Options {
    /// The options for one seed of a sweep. The trace is disabled, which does not change the run.
    pub(super) fn of_sweep(seed: u64) -> Self {
        Self { seed: Some(seed), trace: false, ..Self::default() }
    }
}

/// A finished run.
#[derive(Clone, Debug)]
pub struct Run {
    /// The seed that was used.
    pub seed: u64,
    /// The final session.
    pub session: Session,
    /// The output of the steps, in the order in which it was printed.
    pub printed: Vec<Printed>,
    /// The time and text of each repeated step whose output was the same as on its previous run.
    pub quiet: Vec<(Time, Arc<str>)>,
    /// The outcome of each expectation, in file order.
    pub judgements: Vec<ExpectationOutcome>,
    /// The result of each of [`Scenario::measures`].
    pub measured: Vec<Measured>,
    /// The mismatches of each output check, in file order.
    pub outputs: Vec<Vec<String>>,
    /// The invariant violation or limit that stopped the run early.
    pub broken: Option<String>,
}

/// A finished run of a [`Plan`]. It dereferences to its [`Run`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Outcome {
    /// The session, the verdicts and the measured durations.
    pub run: Run,
    /// The faults that `[chaos]` generated.
    pub faults: Vec<chaos::Injection>,
    /// The remaining results.
    pub observations: Observations,
    /// The time of the first fault, or else of the first update.
    first_fault: Option<Time>,
    /// There was a fault, and nothing could have changed a service's desired replicas.
    services_stayed_defined: bool,
    /// When each expectation with `eventually` first held.
    held_at: Vec<Option<Time>>,
    /// The steps that ran again because a random fault had interrupted them.
    pub(crate) retries: Vec<retry::Retry>,
    pub(crate) missed_releases: Vec<releases::MissedRelease>,
    /// `None` unless the run [recorded them](Execution::with_verdicts).
    pub(crate) verdicts: Option<verdicts::VerdictLog>,
}

impl std::ops::Deref for Outcome {
    type Target = Run;

    fn deref(&self) -> &Run {
        &self.run
    }
}

/// Results of one run that a sweep aggregates.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Observations {
    /// The result of each of [`Plan::values`] to 12 significant digits, unless it is unknown.
    pub values: Vec<Option<f64>>,
    /// Whether each of [`Plan::sometimes`] was reached.
    pub reached: Vec<bool>,
    /// How close the checks came to failing. `None` in stored results that predate margins.
    pub(crate) margins: Option<margins::Margins>,
    /// `None` unless this is the run that strict mode repeats as the negative control.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) control: Option<control::Control>,
    /// How often each configured kind of fault fired. A fault whose command failed, such as a crash on a host without
    /// tasks, is not counted.
    pub faults: BTreeMap<String, u64>,
    /// With aimed chaos, how many of those faults followed each kind of moment.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) moments: BTreeMap<String, u64>,
    /// The assumptions and unmodelled behaviour that the run relied on.
    #[serde(default)]
    pub assumptions: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) notes: Vec<notes::Note>,
    /// Warnings about parts of the scenario that had no effect. `None` in stored results that predate warnings.
    #[serde(default)]
    pub(crate) warnings: Option<Vec<Warning>>,
}

/// A chunk of a step's output.
#[derive(Clone, Debug)]
pub struct Printed {
    /// When it was printed.
    pub at: Time,
    /// The step's zero-based index. Chaos steps follow the file's.
    pub step: usize,
    /// The output.
    pub chunk: Chunk,
    /// Whether this run of a repeating step printed the same as its previous run.
    pub again: bool,
}

/// The cluster configuration that a scenario describes.
#[cfg_attr(doc, doc(hidden))]
pub fn data_centre(scenario: &Scenario, options: &Options) -> WorldConfig {
    let mut config = WorldConfig::of(options.seed.unwrap_or(scenario.seed), hosts(scenario));
    let network = &scenario.cluster.network;
    config.link = LinkSpec {
        latency: network.latency.unwrap_or(config.link.latency),
        jitter: network.jitter.unwrap_or(config.link.jitter),
        loss_per_million: network.loss.map_or(0, |share| share.0),
        duplicate_per_million: 0,
        mtu: 0,
    };
    let daemon = &scenario.cluster.daemon;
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
    settings.policy = scenario.policy;
    settings.shuffle_ties = scenario.ties == Ties::Shuffled;
    #[cfg(any(test, feature = "mutants"))]
    {
        settings.mutants = options.mutants;
    }
    config.catalogue = built_in_images();
    for (name, behaviour) in &scenario.images {
        config.catalogue.add(name, behaviour.clone());
    }
    config.queue = options.queue;
    config.trace_window = options.trace_window;
    config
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

#[doc(hidden)]
pub use super::built_in_images;

/// The steps of a run with this seed: those in the file, then the commands generated by `[chaos]`.
#[cfg_attr(doc, doc(hidden))]
pub fn typed(scenario: &Scenario, config: &WorldConfig) -> Vec<Step> {
    let plan = Plan::from(scenario.clone());
    plan.schedule_in(config, &plan.faults_in(config)).into_iter().map(|(_, step)| step).collect()
}

/// Runs a scenario to its end. For a [`Plan`], call [`Plan::run`]: this function sees only its [`Scenario`].
#[cfg_attr(doc, doc(hidden))]
pub fn run(scenario: &Scenario, options: &Options) -> Run {
    Plan::from(scenario.clone()).run(options).run
}

#[cfg(test)]
mod tests;
