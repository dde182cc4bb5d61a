//! Replicas, failures and latency over time: the data behind the charts of the timeline, in both interfaces.

use super::canvas::Ruler;
use super::history::{EventHistory, at};
use super::outcomes::outcomes;
use crate::engine::{Duration, Time};
use crate::swarm::world::World;

/// One column of the charts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sample {
    /// The end of its period, at which the replicas are counted.
    pub at: Time,
    /// The task containers that actually run.
    pub running: usize,
    pub desired: usize,
    /// The finished requests of the intervals that overlap the period.
    pub served: u64,
    pub failed: u64,
    /// The highest 99th percentile among those intervals.
    pub latency: Option<Duration>,
}

impl Sample {
    /// The share of failed requests, rounded up, so that a single failure shows. `None` without requests.
    pub fn failure_percent(&self) -> Option<u64> {
        let total = self.served + self.failed;
        let percent = (total > 0).then(|| (self.failed * 100).div_ceil(total))?;
        Some(if self.served > 0 { percent.min(99) } else { percent })
    }
}

/// A sample for each column of `ruler`, up to the time of `world`.
pub(super) fn series(history: &EventHistory, world: &World, ruler: &Ruler) -> Vec<Sample> {
    let sample = |column| {
        let time = ruler.moment(column).min(world.now());
        let running = at(&history.actual, time).copied().unwrap_or(0);
        let desired = at(&history.levels, time).map_or(0, |level| level.wanted as usize);
        Sample { at: time, running, desired, served: 0, failed: 0, latency: None }
    };
    let mut samples: Vec<Sample> = (0..=ruler.column(world.now())).map(sample).collect();
    for period in outcomes(world).into_iter().filter(|period| period.to >= ruler.start) {
        let columns = usize::from(ruler.column(period.from))..=ruler.column(period.to).into();
        for sample in samples.get_mut(columns).into_iter().flatten() {
            (sample.served, sample.failed) = (sample.served + period.served, sample.failed + period.failed);
            sample.latency = sample.latency.max(period.latency);
        }
    }
    samples
}
