//! One run of a comparison, and the values that are taken from it.

use super::lifecycle::Lifecycles;
use super::meter::{latency, seconds};
use super::{Meter, Metric, rounded};
use crate::engine::Seed;
use crate::scenario::run::RunOptions;
use crate::scenario::run::exposure::Exposure;
use crate::scenario::run::releases::MissedRelease;
use crate::scenario::warning::WarningKind;
use crate::scenario::{EndCondition, ExpectationOutcome, Measure, Run, Scenario, Warning};
use crate::session::Session;
use crate::swarm::world::World;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A quantity that a comparison reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Column {
    Metric(Metric),
    /// The index of one of the scenario's [`OwnMeasure`]s.
    Measure(usize),
    /// The pending time of the workload with this index.
    Workload(usize, Wait),
}

/// A statistic of the times that the tasks of one workload wait for a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wait {
    Mean,
    Longest,
}

impl Wait {
    pub(crate) const ALL: [Self; 2] = [Self::Mean, Self::Longest];

    pub(crate) fn key(self) -> &'static str {
        match self {
            Self::Mean => "pending_seconds",
            Self::Longest => "pending_max_seconds",
        }
    }

    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Mean => "Pending time",
            Self::Longest => "Longest pending time",
        }
    }
}

/// A `[[measure]]` of the scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OwnMeasure {
    pub(crate) name: String,
    /// Whether its values are durations in seconds.
    pub(crate) duration: bool,
}

impl OwnMeasure {
    /// The durations, then the numbers.
    pub(super) fn all(plan: &Scenario) -> Vec<Self> {
        let durations = plan.measures.iter().filter(|measure| is_declared(measure));
        let durations = durations.map(|measure| Self { name: measure.name.clone(), duration: true });
        durations.chain(plan.values.iter().map(|value| Self { name: value.name.clone(), duration: false })).collect()
    }
}

/// False for the measure that an `eventually` implies.
fn is_declared(measure: &Measure) -> bool {
    !matches!(measure.until, EndCondition::Expectation(_))
}

/// The value of a column in one run.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Reading {
    pub(crate) value: Option<f64>,
    /// The value is only a lower bound, or it is missing although the column applies to the run.
    pub(crate) is_incomplete: bool,
}

impl Reading {
    fn rounded(self) -> Self {
        Self { value: self.value.map(rounded), ..self }
    }
}

impl From<Option<f64>> for Reading {
    fn from(value: Option<f64>) -> Self {
        Self { value, is_incomplete: false }
    }
}

/// The metrics of one run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Sample {
    pub(crate) metrics: [Reading; Metric::ALL.len()],
    /// The values of the scenario's [`OwnMeasure`]s.
    pub(crate) measures: Vec<Option<f64>>,
    /// Empty unless the scenario has several workloads.
    pub(crate) workloads: Vec<[Reading; Wait::ALL.len()]>,
    /// `None` in results from release 993ca13, as is the fingerprint.
    pub(crate) warnings: Option<Vec<Warning>>,
    pub(crate) fingerprint: Option<String>,
    pub(crate) exposures: Vec<Exposure>,
    /// The lasting harm that no check has seen. A comparison is meant to find that, so it is no warning.
    pub(crate) harm: Option<String>,
    /// The services whose release did not arrive, whether or not that was meant, each with what became of it.
    pub(crate) failed_releases: BTreeMap<String, String>,
}

impl Sample {
    /// The metric with this JSON key, such as `nodes_used`, if it applies to the run.
    #[cfg(feature = "internals")]
    pub fn get(&self, key: &str) -> Option<f64> {
        self.metrics[Metric::ALL.iter().position(|metric| metric.key() == key)?].value
    }

    pub(crate) fn reading(&self, column: Column) -> Reading {
        match column {
            Column::Metric(metric) => self.metrics[metric as usize],
            Column::Workload(index, wait) => {
                self.workloads.get(index).map(|waits| waits[wait as usize]).unwrap_or_default()
            }
            Column::Measure(index) => {
                let value = self.measures.get(index).copied().flatten();
                Reading { value, is_incomplete: value.is_none() }
            }
        }
    }

    /// Runs a plan. Fails with the limit or the invariant that stopped it early.
    pub(super) fn take(plan: &Scenario, seed: u64, observer: &mut dyn FnMut(&World)) -> Result<Self, String> {
        let mut sampler = Sampler::new(plan, seed);
        let run = plan.run_observed(&RunOptions::of_sweep(seed), &mut |session| {
            sampler.observe(session.world());
            observer(session.world());
        });
        Ok(sampler.complete(Self::of_outcome(plan, &run)?, &run.session))
    }

    /// The results of a plan's own checks and measures. Fails with the limit or the invariant that stopped the run early.
    pub(super) fn of_outcome(plan: &Scenario, run: &Run) -> Result<Self, String> {
        if let Some(reason) = &run.broken {
            return Err(reason.clone());
        }
        let durations = plan.measures.iter().zip(&run.measured).filter(|(measure, _)| is_declared(measure));
        let durations = durations.map(|(_, measured)| measured.took().map(|took| rounded(seconds(took))));
        let mut sample = Self {
            measures: durations.chain(run.observations.values.iter().copied()).collect(),
            warnings: run.observations.warnings.clone(),
            exposures: run.observations.exposures.clone(),
            ..Self::default()
        };
        if let Some(warnings) = &mut sample.warnings {
            sample.harm = warnings.extract_if(.., |it| it.kind == WarningKind::LastingHarm).last().map(|it| it.error);
        }
        sample.set_failed_releases(&run.missed_releases);
        for (metric, reading) in checks(run) {
            sample.metrics[metric as usize] = reading;
        }
        Ok(sample)
    }

    pub(super) fn set_failed_releases(&mut self, missed: &[MissedRelease]) {
        self.failed_releases =
            missed.iter().map(|it| (it.service.name().to_string(), it.state.name().to_owned())).collect();
    }
}

/// Collects the sample of a run in progress.
#[derive(Default)]
pub(super) struct Sampler {
    meter: Meter,
    lifecycles: Lifecycles,
}

impl Sampler {
    pub(super) fn new(plan: &Scenario, seed: u64) -> Self {
        let lifecycles = match plan.workload.names().len() {
            0 | 1 => Lifecycles::default(),
            count => Lifecycles::by_workload(count, plan.workload.membership(Seed(seed))),
        };
        Self { meter: Meter::default(), lifecycles }
    }

    /// Must be called after every event.
    pub(super) fn observe(&mut self, world: &World) {
        self.meter.observe(world);
        self.lifecycles.observe(world);
    }

    /// Adds the metrics of a run that has ended to its other results.
    pub(super) fn complete(self, mut sample: Sample, session: &Session) -> Sample {
        let Self { meter, mut lifecycles } = self;
        let world = session.world();
        sample.fingerprint = Some(session.fingerprint().to_string());
        let latencies = [(Metric::LatencyP50, 500), (Metric::LatencyP99, 990)];
        let readings = meter
            .values(world)
            .into_iter()
            .chain(lifecycles.finish(world.now()))
            .chain(latencies.map(|(metric, permille)| (metric, latency(world, permille))));
        for (metric, reading) in readings {
            sample.metrics[metric as usize] = reading.rounded();
        }
        sample.workloads = lifecycles.workload_waits().map(|waits| waits.map(Reading::rounded)).collect();
        // The wait of a task that was removed without a node is a lower bound too.
        let has_unplaced = sample.metrics[Metric::UnplacedTasks as usize].value.is_some_and(|count| count > 0.0);
        sample.metrics[Metric::PendingTime as usize].is_incomplete |= has_unplaced;
        sample
    }
}

/// The numbers of failed and inconclusive checks. An inconclusive one might have failed.
fn checks(run: &Run) -> [(Metric, Reading); 2] {
    let count = |is_counted: fn(&&ExpectationOutcome) -> bool| run.judgements.iter().filter(is_counted).count();
    let failed = count(|outcome| matches!(outcome, ExpectationOutcome::Failed { .. }))
        + run.outputs.iter().filter(|mismatches| !mismatches.is_empty()).count();
    let inconclusive = count(|outcome| matches!(outcome, ExpectationOutcome::Unknown { .. }));
    let value = |count: usize| (run.judgements.len() + run.outputs.len() > 0).then_some(count as f64);
    [
        (Metric::FailedExpectations, Reading { value: value(failed), is_incomplete: inconclusive > 0 }),
        (Metric::InconclusiveExpectations, value(inconclusive).into()),
    ]
}
