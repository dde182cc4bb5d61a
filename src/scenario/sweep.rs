//! One scenario over many seeds: seed ranges, shards, per-seed results and distributions.
//!
//! This module starts no threads. Results may be added in any order.

mod diagnosis;
mod trial;

#[allow(deprecated)]
pub use crate::compat::batch::BatchRunner;
pub(crate) use diagnosis::diagnose;
pub use trial::Trial;
pub(crate) use trial::{Finding, check_names};

use super::run::{Options, Run, run};
use super::{MAX_SEEDS, Measured, Plan, Scenario};
use crate::engine::{Duration, Time};
use crate::session::MODEL;
use sha2::{Digest, Sha256};

/// Seeds from the first to the last, both included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seeds {
    /// The first.
    pub first: u64,
    /// The last.
    pub last: u64,
}

impl Seeds {
    /// Reads `1..200`, `1..=200` (the same: the last is included), or one seed.
    ///
    /// # Errors
    /// What is wrong, in a sentence with an example.
    pub fn parse(text: &str) -> Result<Self, String> {
        let number = |text: &str| {
            text.trim().parse::<u64>().map_err(|_| format!("invalid seed {text:?}; use a range such as 1..200"))
        };
        let (first, last) = match text.split_once("..") {
            Some((first, last)) => (number(first)?, number(last.strip_prefix('=').unwrap_or(last))?),
            None => (number(text)?, number(text)?),
        };
        if last < first {
            return Err(format!("the first seed ({first}) must not be greater than the last ({last})"));
        }
        if last - first >= MAX_SEEDS {
            return Err(format!("more than {MAX_SEEDS} seeds; split the range into several sweeps"));
        }
        Ok(Self { first, last })
    }

    /// How many there are.
    pub fn count(self) -> u64 {
        self.last - self.first + 1
    }

    /// The seeds that one shard runs, or all of them.
    pub fn of_shard(self, shard: Option<Shard>) -> Vec<u64> {
        shard.unwrap_or(Shard { index: 1, count: 1 }).seeds(self)
    }
}

/// Identifies the inputs of a sweep and the model that runs them. Only results with equal digests may be combined.
pub fn digest(inputs: &[&str]) -> String {
    let mut hash = Sha256::new_with_prefix(MODEL);
    for input in inputs {
        // Checkouts on different platforms may differ in their line endings.
        hash.update(Sha256::digest(input.replace("\r\n", "\n")));
    }
    hash.finalize()[..8].iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Covers the scenario's keys, its `[files]` and, through one seed's schedule, its workload traces.
pub(crate) fn digest_of(plan: &Plan) -> String {
    let schedule: String = plan.schedule(0).iter().map(|step| format!("{} {}\n", step.at, step.run)).collect();
    let document = plan.document().to_string();
    digest(&[&document, &schedule].into_iter().chain(plan.files.values()).map(String::as_str).collect::<Vec<_>>())
}

/// One of several machines that share a sweep: the I-th of N takes every N-th seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shard {
    /// Which, from 1.
    pub index: u64,
    /// Of how many.
    pub count: u64,
}

impl Shard {
    /// Reads `2/4`.
    ///
    /// # Errors
    /// What is wrong, in a sentence with an example.
    pub fn parse(text: &str) -> Result<Self, String> {
        let read = || {
            let (index, count) = text.split_once('/')?;
            let shard = Self { index: index.trim().parse().ok()?, count: count.trim().parse().ok()? };
            (shard.index >= 1 && shard.index <= shard.count).then_some(shard)
        };
        read().ok_or_else(|| format!("invalid shard {text:?}; use 1/4 for the first of four shards, up to 4/4"))
    }

    /// Its seeds.
    pub fn seeds(self, seeds: Seeds) -> Vec<u64> {
        (seeds.first..=seeds.last).filter(|seed| (seed - seeds.first) % self.count == self.index - 1).collect()
    }
}

/// How a run ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ending {
    /// Everything expected held.
    Held,
    /// Something expected did not.
    Failed,
    /// Something could not be decided, and nothing failed.
    Unknown,
    /// The model broke one of its promises.
    Broken,
    /// It came to a limit of the engine.
    LimitReached,
    /// The model panicked: a bug of ours.
    Panicked,
}

impl Ending {
    /// All of them, in the order in which they are told.
    pub const ALL: [Self; 6] =
        [Self::Held, Self::Failed, Self::Unknown, Self::Broken, Self::LimitReached, Self::Panicked];

    /// Its words.
    pub fn words(self) -> &'static str {
        match self {
            Self::Held => "held",
            Self::Failed => "failed",
            Self::Unknown => "unknown",
            Self::Broken => "invariant broken",
            Self::LimitReached => "limit reached",
            Self::Panicked => "panicked",
        }
    }

    /// Whether it is a failure: neither held nor undecided.
    pub fn is_failure(self) -> bool {
        !matches!(self, Self::Held | Self::Unknown)
    }
}

/// One thing that was wrong with a run, or that could not be decided.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Which expectation, or what else.
    pub name: String,
    /// When, if that is known.
    pub at: Option<Time>,
    /// The values seen, or why it could not be decided.
    pub explanation: String,
}

/// What is kept of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeedResult {
    /// Its seed.
    pub seed: u64,
    /// How it ended.
    pub ending: Ending,
    /// What was wrong: failures only where something failed, else what could not be decided.
    pub faults: Vec<Fault>,
    /// What came of each measure, in the scenario's order; nothing after a panic.
    pub measured: Vec<Measured>,
    /// The run's fingerprint; none after a panic.
    pub fingerprint: Option<String>,
}

impl SeedResult {
    /// Runs one seed.
    pub fn of(scenario: &Scenario, seed: u64) -> Self {
        Self::told(scenario, &run(scenario, &Options::of_sweep(seed)))
    }

    /// What is kept of a run.
    pub fn told(scenario: &Scenario, run: &Run) -> Self {
        Trial::of_run(scenario, run).into_result()
    }

    /// A run in which the model panicked with these words.
    pub fn panicked(seed: u64, words: String) -> Self {
        let fault = Fault { name: "the model panicked; please report this".into(), at: None, explanation: words };
        Self { seed, ending: Ending::Panicked, faults: vec![fault], measured: Vec::new(), fingerprint: None }
    }
}

/// The runs of one scenario, together.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sweep {
    /// In the order of seeds.
    results: Vec<SeedResult>,
}

impl Sweep {
    /// Takes one more; they may come in any order.
    pub fn add(&mut self, result: SeedResult) {
        let place = self.results.partition_point(|other| other.seed < result.seed);
        self.results.insert(place, result);
    }

    /// The results in the order of seeds.
    pub fn results(&self) -> &[SeedResult] {
        &self.results
    }

    /// How many ended so.
    pub fn count(&self, ending: Ending) -> usize {
        self.results.iter().filter(|result| result.ending == ending).count()
    }

    /// Those that failed, the lowest seed first.
    pub fn failing(&self) -> impl Iterator<Item = &SeedResult> {
        self.results.iter().filter(|result| result.ending.is_failure())
    }

    /// Those that could not be decided, the lowest seed first.
    pub fn unknown(&self) -> impl Iterator<Item = &SeedResult> {
        self.results.iter().filter(|result| result.ending == Ending::Unknown)
    }

    /// The exit status that says how it went: 0 all held, 1 something failed, 3 something could not be decided.
    pub fn exit_status(&self) -> u8 {
        match (self.failing().next(), self.unknown().next()) {
            (Some(_), _) => 1,
            (None, Some(_)) => 3,
            (None, None) => 0,
        }
    }

    /// How a measure (from 0, in the scenario's order) is distributed.
    pub fn distribution(&self, measure: usize) -> Distribution {
        Distribution::of(self.results.iter().filter_map(|result| result.measured.get(measure)))
    }
}

/// The distribution of a duration over seeds.
#[derive(Clone, Debug, Default)]
pub struct Distribution {
    /// In ascending order.
    durations: Vec<Duration>,
    /// Seeds in which it started but did not finish.
    pub not_reached: u64,
    /// Seeds in which it never started.
    pub not_begun: u64,
}

/// The nearest-rank percentile of sorted values.
pub(crate) fn percentile<T: Copy>(sorted: &[T], percent: u32) -> Option<T> {
    sorted.get((sorted.len() * percent.min(100) as usize).div_ceil(100).saturating_sub(1)).copied()
}

impl Distribution {
    pub(crate) fn of<'a>(measured: impl Iterator<Item = &'a Measured>) -> Self {
        let mut distribution = Self::default();
        for measured in measured {
            match measured {
                Measured::Took { took, .. } => distribution.durations.push(*took),
                Measured::NotReached { .. } => distribution.not_reached += 1,
                Measured::NotBegun => distribution.not_begun += 1,
            }
        }
        distribution.durations.sort_unstable();
        distribution
    }

    /// The number of seeds in which it finished.
    pub fn count(&self) -> u64 {
        self.durations.len() as u64
    }

    /// The shortest and the longest duration, if there are any.
    pub fn range(&self) -> Option<(Duration, Duration)> {
        Some((*self.durations.first()?, *self.durations.last()?))
    }

    /// The nearest-rank percentile, if there are any durations.
    pub fn percentile(&self, hundredths: u32) -> Option<Duration> {
        percentile(&self.durations, hundredths)
    }
}

#[cfg(test)]
mod tests;
