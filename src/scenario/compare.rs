//! Runs a scenario under several scheduling policies and estimates how they differ.
//!
//! Each seed gives every policy the same arrivals and faults. Differences are taken seed by seed, which removes the
//! variation that the policies share.

mod failures;
mod meter;
mod metric;
mod placement;
mod statistics;

pub(crate) use meter::Meter;
pub(crate) use metric::Metric;
pub(crate) use statistics::{Estimate, Verdict};

use super::run::Options;
use super::sweep::{Seeds, Shard, digest, digest_of};
use super::{ExpectationOutcome, Plan, Ties, Warning};
use crate::session::shell::{self, ShellError};
use std::collections::BTreeMap;

/// A scheduling policy to compare, with its rebalancer if it has one.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Candidate {
    pub(crate) name: String,
    pub(crate) commands: Vec<String>,
}

impl Candidate {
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

    /// Runs one seed of a scenario under this policy.
    ///
    /// Ties are shuffled unless the file sets `ties`. In a fixed order they would favour the same hosts in every seed,
    /// and more seeds would only narrow the interval around a biased value.
    ///
    /// # Errors
    ///
    /// Fails if the run stopped early because it exceeded a limit or violated an invariant.
    pub fn measure(&self, plan: &Plan, seed: u64) -> Result<Sample, String> {
        let mut plan = plan.clone();
        plan.setup.extend(self.commands.iter().cloned());
        if !plan.document().contains_key("ties") {
            plan.ties = Ties::Shuffled;
        }
        let mut meter = Meter::default();
        let options = Options { seed: Some(seed), trace: false, ..Options::default() };
        let run = plan.run_observed(&options, &mut |session| meter.observe(session.world()));
        if let Some(reason) = &run.broken {
            return Err(format!("{}: {reason}", self.name));
        }
        let mut sample = Sample { warnings: run.observations.warnings.clone(), ..Sample::default() };
        for (metric, value) in meter.values(run.session.world()) {
            sample.values[metric as usize] = value.map(rounded);
        }
        let failed =
            run.judgements.iter().filter(|judgement| matches!(judgement, ExpectationOutcome::Failed { .. })).count()
                + run.outputs.iter().filter(|mismatches| !mismatches.is_empty()).count();
        let checks = run.judgements.len() + run.outputs.len();
        sample.values[Metric::FailedExpectations as usize] = (checks > 0).then_some(failed as f64);
        Ok(sample)
    }
}

/// Rounds to six decimals, which survive a round trip through JSON exactly. Adding zero removes the sign of `-0`.
pub(crate) fn rounded(value: f64) -> f64 {
    (value * 1e6).round() / 1e6 + 0.0
}

/// The metrics of one run.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Sample {
    pub(crate) values: [Option<f64>; Metric::ALL.len()],
    /// `None` in results from release 993ca13.
    pub(crate) warnings: Option<Vec<Warning>>,
}

impl Sample {
    /// The metric with this JSON key, such as `nodes_used`, if it applies to the run.
    pub fn get(&self, key: &str) -> Option<f64> {
        self.values[Metric::ALL.iter().position(|metric| metric.key() == key)?]
    }
}

/// The results of several policies over a range of seeds. The first policy is the baseline.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Comparison {
    pub(crate) scenario: String,
    pub(crate) file: String,
    pub(crate) digest: String,
    pub(crate) strict: bool,
    pub(crate) seeds: Seeds,
    pub(crate) shard: Option<Shard>,
    pub(crate) policies: Vec<Candidate>,
    /// By seed: one sample per policy, or why the seed is left out.
    pub(crate) results: BTreeMap<u64, Result<Vec<Sample>, String>>,
}

/// One metric of one policy.
pub(crate) struct Summary<'a> {
    pub(crate) policy: &'a str,
    pub(crate) value: Option<Estimate>,
    /// From the baseline, over the seeds in which both have a value. The baseline itself has none.
    pub(crate) difference: Option<Estimate>,
}

impl Comparison {
    /// A comparison that has no results yet.
    pub fn new(plan: &Plan, policies: &[Candidate], seeds: Seeds, shard: Option<Shard>) -> Self {
        let mut inputs = vec![digest_of(plan)];
        inputs.extend(policies.iter().map(|policy| policy.commands.join("\n")));
        let digest = digest(&inputs.iter().map(String::as_str).collect::<Vec<_>>());
        Self {
            scenario: plan.name.clone(),
            file: plan.path.clone(),
            digest,
            strict: plan.strict,
            seeds,
            shard,
            policies: policies.to_vec(),
            results: BTreeMap::new(),
        }
    }

    /// Records a seed: one sample per policy in their order, or the error that excludes the seed for all of them.
    pub fn add(&mut self, seed: u64, result: Result<Vec<Sample>, String>) {
        self.results.insert(seed, result);
    }

    /// Adds the results of another shard of the same comparison.
    pub fn merge(&mut self, other: Self) {
        self.shard = None;
        self.results.extend(other.results);
    }

    /// The seeds that are left out, with the reasons.
    pub fn errors(&self) -> impl Iterator<Item = (u64, &str)> {
        self.results.iter().filter_map(|(seed, result)| Some((*seed, result.as_ref().err()?.as_str())))
    }

    /// Makes warnings fail the comparison. Returns false if the results are too old to record any.
    pub fn make_strict(&mut self) -> bool {
        self.strict = true;
        self.samples().flat_map(|(_, samples)| samples).all(|sample| sample.warnings.is_some())
    }

    /// 1 if a seed is left out, or if there is a warning in strict mode; otherwise 0.
    pub fn exit_status(&self) -> u8 {
        u8::from(self.errors().next().is_some() || (self.strict && self.warnings().next().is_some()))
    }

    /// Every warning with its seed and policy.
    pub(crate) fn warnings(&self) -> impl Iterator<Item = (u64, &str, &Warning)> {
        self.samples().flat_map(|(seed, samples)| {
            self.policies.iter().zip(samples).flat_map(move |(policy, sample)| {
                sample.warnings.iter().flatten().map(move |warning| (seed, policy.name.as_str(), warning))
            })
        })
    }

    pub(crate) fn samples(&self) -> impl Iterator<Item = (u64, &[Sample])> {
        self.results.iter().filter_map(|(seed, result)| Some((*seed, result.as_deref().ok()?)))
    }

    pub(crate) fn summarise(&self, metric: Metric) -> Vec<Summary<'_>> {
        let mut summaries = Vec::new();
        for (index, policy) in self.policies.iter().enumerate() {
            let (mut values, mut differences) = (Vec::new(), Vec::new());
            for (_, samples) in self.samples() {
                let value = |index: usize| samples.get(index)?.values[metric as usize];
                values.extend(value(index));
                differences.extend(value(index).zip(value(0)).map(|(value, baseline)| value - baseline));
            }
            let difference = Estimate::of(&differences).filter(|_| index > 0);
            summaries.push(Summary { policy: &policy.name, value: Estimate::of(&values), difference });
        }
        summaries
    }
}
