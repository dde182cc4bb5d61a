//! Runs a scenario under several scheduling policies and parameter values, and estimates how they differ.
//!
//! A *variant* is one policy at one point of the grid. Each seed gives every variant the same arrivals and faults.
//! Differences are taken seed by seed, which removes the variation that the variants share.

mod experiment;
mod failures;
mod grid;
mod lifecycle;
mod meter;
mod metric;
mod placement;
mod sample;
mod settings;
mod sliced;
mod statistics;
mod summary;

pub(crate) use experiment::Experiment;
pub use grid::{Axis, Grid};
pub(crate) use meter::Meter;
pub(crate) use metric::Metric;
pub use sample::Sample;
pub(crate) use sample::{Column, OwnMeasure, Reading, Wait};
pub(crate) use sliced::SlicedComparison;
pub(crate) use statistics::{Estimate, Verdict};
pub(crate) use summary::Summary;

use super::sweep::{Seeds, Shard, digest, digest_of};
use super::warning::WarningKind;
use super::{Override, Scenario, Warning};
use crate::observe::nearest;
use crate::session::shell::{self, ShellError};
use crate::swarm::world::{World, WorldConfig};
use std::collections::{BTreeMap, BTreeSet};

/// A scheduling policy to compare, with its rebalancer if it has one.
#[derive(Clone, Debug)]
pub struct Candidate {
    pub(crate) name: String,
    pub(crate) commands: Vec<String>,
}

impl Candidate {
    /// The name of the policy that a scenario has in its `[policy]` table.
    pub(crate) const SCENARIO: &'static str = "scenario";

    /// `commands` are lab commands such as `policy binpack`. They run after the scenario's own `[policy]` is applied.
    ///
    /// # Errors
    ///
    /// Fails if a command is invalid.
    pub fn new(name: &str, commands: Vec<String>) -> Result<Self, ShellError> {
        for command in &commands {
            shell::check_syntax(command)?;
        }
        Ok(Self { name: name.into(), commands })
    }

    /// Like [`Self::measure_observed`], and calls `observer` after every event.
    pub fn measure_observed(
        &self,
        plan: &Scenario,
        seed: u64,
        observer: &mut dyn FnMut(&World),
    ) -> Result<Sample, String> {
        Sample::take(&self.applied_to(plan), seed, observer).map_err(|reason| self.failure(&reason))
    }

    /// The plan that [`Self::measure`] runs.
    fn applied_to(&self, plan: &Scenario) -> Scenario {
        let mut plan = plan.clone();
        plan.setup.extend(self.commands.iter().cloned());
        plan
    }

    fn failure(&self, reason: &str) -> String {
        format!("{}: {reason}", self.name)
    }

    /// Whether it replaces the setting that this key of `[policy]` makes.
    fn replaces(&self, key: &str) -> bool {
        let verb = match key {
            "policy.placement" | "policy.score" => "policy ",
            "policy.queue" | "policy.blocking" => "queue ",
            "policy.rebalance" => "rebalance ",
            _ => return false,
        };
        self.commands.iter().any(|command| command.starts_with(verb))
    }
}

fn metrics_of(plans: &[Scenario]) -> Vec<Metric> {
    metrics(plans.iter().flat_map(|plan| &plan.cluster.hosts).any(|host| !host.generic.is_empty()))
}

/// The metrics of a cluster with or without generic resources.
fn metrics(has_generic: bool) -> Vec<Metric> {
    Metric::ALL.into_iter().filter(|metric| has_generic || !metric.is_generic()).collect()
}

/// The workloads by which waits are split. They are numbered if their names repeat or differ between the plans.
fn workloads_of(plans: &[Scenario]) -> Vec<String> {
    let names = plans.first().map(|plan| plan.workload.names()).unwrap_or_default();
    if names.len() < 2 || plans.iter().any(|plan| plan.workload.names().len() != names.len()) {
        return Vec::new();
    }
    let are_unique = BTreeSet::from_iter(names).len() == names.len();
    if are_unique && plans.iter().all(|plan| plan.workload.names() == names) {
        return names.to_vec();
    }
    (1..=names.len()).map(|number| number.to_string()).collect()
}

/// Rounds to six decimals, which survive a round trip through JSON exactly. Adding zero removes the sign of `-0`.
pub(crate) fn rounded(value: f64) -> f64 {
    (value * 1e6).round() / 1e6 + 0.0
}

/// The results of several policies over a range of seeds. The first policy is the baseline.
#[derive(Clone, Debug)]
pub struct Comparison {
    pub(crate) scenario: String,
    pub(crate) file: String,
    pub(crate) digest: String,
    /// `None` for the shards of earlier releases.
    pub(crate) origin: Option<super::sweep::Origin>,
    pub(crate) strict: bool,
    pub(crate) seeds: Seeds,
    pub(crate) shard: Option<Shard>,
    pub(crate) policies: Vec<Candidate>,
    pub(crate) grid: Grid,
    /// Those that apply to the cluster, and that the release of stored results had.
    pub(crate) metrics: Vec<Metric>,
    pub(crate) measures: Vec<OwnMeasure>,
    /// The workloads by which waits are split.
    pub(crate) workloads: Vec<String>,
    /// The columns that get a chart. If there are none, all do.
    pub(crate) charted: Vec<Column>,
    /// For a recording, what each seed runs.
    pub(crate) notes: Vec<String>,
    /// By seed: one sample per variant, or why the seed is left out. The policy changes fastest.
    pub(crate) results: BTreeMap<u64, Result<Vec<Sample>, String>>,
}

impl Comparison {
    /// A comparison that has no results yet.
    pub fn new(plan: &Scenario, policies: &[Candidate], seeds: Seeds, shard: Option<Shard>) -> Self {
        Self {
            scenario: plan.name.clone(),
            strict: plan.strict,
            metrics: metrics_of(std::slice::from_ref(plan)),
            measures: OwnMeasure::all(plan),
            workloads: workloads_of(std::slice::from_ref(plan)),
            ..Self::empty(&plan.path, digest_of(plan), policies, seeds, shard)
        }
    }

    /// Like [`Self::new`], for the recording in `file`.
    fn without_scenario(
        file: &str,
        start: &WorldConfig,
        policies: &[Candidate],
        seeds: Seeds,
        shard: Option<Shard>,
    ) -> Self {
        let metrics = metrics(start.hosts.iter().any(|host| !host.generic.is_empty()));
        Self { metrics, ..Self::empty(file, String::new(), policies, seeds, shard) }
    }

    /// `subject` is the digest of what is run.
    fn empty(file: &str, subject: String, policies: &[Candidate], seeds: Seeds, shard: Option<Shard>) -> Self {
        let mut inputs = vec![subject];
        inputs.extend(policies.iter().map(|policy| policy.commands.join("\n")));
        Self {
            scenario: file.to_owned(),
            file: file.to_owned(),
            digest: digest(&inputs.iter().map(String::as_str).collect::<Vec<_>>()),
            origin: Some(super::sweep::Origin::current()),
            strict: false,
            seeds,
            shard,
            policies: policies.to_vec(),
            grid: Grid::default(),
            metrics: Vec::new(),
            measures: Vec::new(),
            workloads: Vec::new(),
            charted: Vec::new(),
            notes: Vec::new(),
            results: BTreeMap::new(),
        }
    }

    /// Makes it run every policy at each point of a grid. `plans` has the scenario for each point, in order.
    ///
    /// # Errors
    ///
    /// Fails if the points have different measures, or if every policy replaces a varied key.
    pub fn vary(&mut self, grid: Grid, plans: &[Scenario]) -> Result<(), String> {
        if plans.len() != grid.size() || plans.iter().any(|plan| OwnMeasure::all(plan) != self.measures) {
            return Err("--vary changes the names or kinds of the measures; they must be the same in every run".into());
        }
        if let Some(axis) = grid.axes.iter().find(|axis| self.policies.iter().all(|policy| policy.replaces(&axis.key)))
        {
            return Err(format!("`{}` cannot be varied: --policy replaces it; use only one of the two", axis.key));
        }
        if !grid.axes.is_empty() {
            let settings = grid.axes.iter().map(|axis| format!("{}={}", axis.key, axis.values.join(",")));
            let inputs: Vec<_> = settings.chain(plans.iter().map(digest_of)).chain([self.digest.clone()]).collect();
            self.digest = digest(&inputs.iter().map(String::as_str).collect::<Vec<_>>());
        }
        (self.grid, self.metrics) = (grid, metrics_of(plans));
        self.workloads = workloads_of(plans);
        Ok(())
    }

    /// Limits the charts to some metrics and measures, named by their JSON keys. The data files keep all of them.
    ///
    /// # Errors
    ///
    /// Fails if a key is unknown.
    pub fn chart_only(&mut self, keys: &[String]) -> Result<(), String> {
        let known: Vec<String> = self.columns().map(|column| self.name(column)).collect();
        let names = || known.iter().map(String::as_str);
        let find = |key: &String| {
            let named = || self.columns().find(|column| self.name(*column) == *key);
            self.column(key).or_else(named).ok_or_else(|| match nearest(key, names()) {
                Some(near) => format!("unknown metric `{key}`; did you mean `{near}`?"),
                None => format!("unknown metric `{key}`; expected one of: {}", names().collect::<Vec<_>>().join(", ")),
            })
        };
        self.charted = keys.iter().map(find).collect::<Result<_, _>>()?;
        Ok(())
    }

    /// Records a seed: one sample per policy in their order, or the error that excludes the seed for all of them.
    /// With a grid, the samples of its points follow each other.
    pub fn add(&mut self, seed: u64, result: Result<Vec<Sample>, String>) {
        self.results.insert(seed, result);
    }

    /// Adds the results of another shard of the same comparison.
    pub fn merge(&mut self, other: Self) {
        self.shard = None;
        if self.workloads != other.workloads {
            // Shards of earlier releases lack the split.
            self.workloads.clear();
            self.charted.retain(|column| !matches!(column, Column::Workload(..)));
        }
        // They also lack the later metrics.
        self.metrics.retain(|metric| other.metrics.contains(metric));
        self.charted.retain(|column| !matches!(column, Column::Metric(metric) if !other.metrics.contains(metric)));
        self.results.extend(other.results);
    }

    /// The seeds that are left out, with the reasons.
    pub fn errors(&self) -> impl Iterator<Item = (u64, &str)> {
        self.results.iter().filter_map(|(seed, result)| Some((*seed, result.as_ref().err()?.as_str())))
    }

    /// Makes warnings fail the comparison. Returns false if the results are too old to record any.
    pub fn make_strict(&mut self) -> bool {
        self.strict = true;
        self.runs().all(|sample| sample.warnings.is_some())
    }

    /// 2 if a varied key is [unused](Self::unused_keys). 1 if a seed is left out, or in strict mode if there is a
    /// warning or a run lacks a measure. Otherwise 0.
    pub fn exit_status(&self) -> u8 {
        if !self.unused_keys().is_empty() {
            return 2;
        }
        let is_flawed = || self.warnings().next().is_some() || self.runs().any(|run| run.measures.contains(&None));
        u8::from(self.errors().next().is_some() || (self.strict && is_flawed()))
    }

    /// The varied keys of images that no run used. A shard has too few seeds to tell.
    pub fn unused_keys(&self) -> Vec<&str> {
        if self.shard.is_some() || self.samples().next().is_none() {
            return Vec::new();
        }
        let is_unused = |axis: usize| {
            let setting = format!("{}=", self.grid.axes[axis].key).parse::<Override>();
            let Ok([table, image, ..]) = setting.as_ref().map(Override::path) else { return false };
            let names_image = |it: &Warning| {
                it.kind == WarningKind::UnusedDefinition && it.error.contains(&format!("the image {image:?}"))
            };
            if table != "images" || !self.runs().all(|run| run.warnings.iter().flatten().any(names_image)) {
                return false;
            }
            let step = self.grid.stride(axis) * self.policies.len();
            let mut later = (0..self.variants()).filter(|index| self.grid.coordinate(self.point(*index), axis) > 0);
            later.all(|index| self.samples().all(|(_, samples)| samples.get(index) == samples.get(index - step)))
        };
        self.grid.axes.iter().enumerate().filter(|(index, _)| is_unused(*index)).map(|(_, axis)| &*axis.key).collect()
    }

    /// Whether an input of a session has failed in some run, so that the runs are not the experiment that was meant.
    pub(crate) fn has_failed_input(&self) -> bool {
        self.warnings().any(|(_, _, warning)| warning.kind == WarningKind::FailedInput)
    }

    /// Every warning with its seed and variant.
    pub(crate) fn warnings(&self) -> impl Iterator<Item = (u64, usize, &Warning)> {
        self.samples().flat_map(|(seed, samples)| {
            samples.iter().enumerate().flat_map(move |(variant, sample)| {
                sample.warnings.iter().flatten().map(move |warning| (seed, variant, warning))
            })
        })
    }

    pub(crate) fn samples(&self) -> impl Iterator<Item = (u64, &[Sample])> {
        self.results.iter().filter_map(|(seed, result)| Some((*seed, result.as_deref().ok()?)))
    }

    pub(crate) fn runs(&self) -> impl Iterator<Item = &Sample> {
        self.samples().flat_map(|(_, samples)| samples)
    }

    /// The number of variants.
    pub(crate) fn variants(&self) -> usize {
        self.grid.size() * self.policies.len()
    }

    pub(crate) fn point(&self, variant: usize) -> usize {
        variant / self.policies.len()
    }

    pub(crate) fn policy(&self, variant: usize) -> &str {
        &self.policies[variant % self.policies.len()].name
    }

    /// The number of curves: the variants that share a value of the first varied key.
    pub(crate) fn series(&self) -> usize {
        self.variants() / self.grid.axes.first().map_or(1, |axis| axis.values.len())
    }

    /// The variant from which a variant's difference is taken: the first curve, or the start of the only one.
    pub(crate) fn baseline(&self, variant: usize) -> usize {
        if self.series() > 1 { variant - variant % self.series() } else { 0 }
    }

    /// The metrics, the scenario's measures, then the waits of its workloads.
    pub(crate) fn columns(&self) -> impl Iterator<Item = Column> {
        let measures = (0..self.measures.len()).map(Column::Measure);
        let waits = (0..self.workloads.len()).flat_map(|index| Wait::ALL.map(|wait| Column::Workload(index, wait)));
        self.metrics.iter().copied().map(Column::Metric).chain(measures).chain(waits)
    }

    /// The JSON key, which a metric and a measure may share.
    pub(crate) fn name(&self, column: Column) -> String {
        match column {
            Column::Metric(metric) => metric.key().to_owned(),
            Column::Measure(index) => self.measures[index].name.clone(),
            Column::Workload(index, wait) => format!("workload.{}.{}", self.workloads[index], wait.key()),
        }
    }

    /// The CSV column, which is unique.
    pub(crate) fn key(&self, column: Column) -> String {
        let prefix = if matches!(column, Column::Measure(_)) { "measure." } else { "" };
        format!("{prefix}{}", self.name(column))
    }

    pub(crate) fn column(&self, key: &str) -> Option<Column> {
        self.columns().find(|column| self.key(*column) == key)
    }
}
