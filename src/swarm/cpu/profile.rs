//! What an image's containers cost: the keys `cpu`, `cpu_idle`, `concurrency` and `backlog`.

use super::CORE;
use crate::engine::{Distribution, Duration, Key};
use std::sync::Arc;

/// The default and the largest number of requests that a server works on at once.
pub(crate) const MAX_CONCURRENCY: u32 = 10_000;
pub(crate) const MAX_BACKLOG: u32 = 65_535;
/// Linux's `net.core.somaxconn`.
const DEFAULT_BACKLOG: u32 = 4_096;
const MAX_CPU_TIME: Duration = Duration::from_hours(1);
const MAX_IDLE_CORES: i64 = 1_024;

/// The CPU use and the limits of an image's server. By default it uses nothing and never queues.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct CpuProfile {
    pub per_request: Option<CpuTime>,
    /// Background use, in nanocores.
    pub idle: i64,
    pub concurrency: Option<u32>,
    pub backlog: Option<u32>,
}

impl CpuProfile {
    /// Whether requests can delay each other.
    pub(crate) fn queues(&self) -> bool {
        self.per_request.is_some() || self.concurrency.is_some()
    }

    /// Whether its containers need a [`Server`](super::Server).
    pub(crate) fn is_modelled(&self) -> bool {
        self.queues() || self.idle > 0
    }

    /// The number of requests that are served at once, and the number that may wait behind them.
    pub(crate) fn capacity(&self) -> (u32, u32) {
        (self.concurrency.unwrap_or(MAX_CONCURRENCY), self.backlog.unwrap_or(DEFAULT_BACKLOG))
    }
}

/// The CPU time of one request.
#[derive(Clone, Debug)]
pub(crate) struct CpuTime {
    /// As the user wrote it.
    pub text: Arc<str>,
    nanos: Distribution,
}

impl PartialEq for CpuTime {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for CpuTime {}

impl CpuTime {
    /// Reads a duration or a distribution of durations. Zero is `None`.
    pub(crate) fn parse(text: &str) -> Result<Option<Self>, String> {
        let duration = |text: &str| match Duration::parse(text.trim()) {
            Ok(time) if (Duration::ZERO..=MAX_CPU_TIME).contains(&time) => Ok(time.as_nanos()),
            Ok(time) => Err(format!("{time} is out of range; expected 0s to {MAX_CPU_TIME}")),
            Err(_) => Err(format!("expected the CPU time of one request, such as 10ms, found {:?}", text.trim())),
        };
        Ok(match Distribution::parse(text, duration, MAX_CPU_TIME.as_nanos())? {
            Distribution::Constant(0) => None,
            nanos => Some(Self { text: text.into(), nanos }),
        })
    }

    pub(crate) fn is_constant(&self) -> bool {
        matches!(self.nanos, Distribution::Constant(_))
    }

    pub(crate) fn draw(&self, rng: Key) -> Duration {
        Duration::from_nanos(match &self.nanos {
            Distribution::Constant(nanos) => *nanos,
            nanos => rng.stream().sample(nanos),
        })
    }
}

/// Reads a number of cores such as `0.5`, as nanocores.
pub(crate) fn parse_cores(text: &str) -> Result<i64, String> {
    let cores = text.parse::<f64>().ok().filter(|cores| (0.0..=MAX_IDLE_CORES as f64).contains(cores));
    let expected = || format!("expected a number of cores from 0 to {MAX_IDLE_CORES}, such as 0.5");
    Ok((cores.ok_or_else(expected)? * CORE as f64).round() as i64)
}
