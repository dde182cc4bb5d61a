//! Latency and failures over time, in bounded memory.

use super::stats::{RequestResult, latency_micros};
use crate::engine::{Duration, Time};
use hdrhistogram::Histogram;
use std::collections::BTreeMap;
use std::sync::Arc;

/// When the requests span more intervals than this, neighbouring ones are merged.
const MAX_INTERVALS: i64 = 240;

/// The requests that were first sent in one interval.
#[derive(Clone, Debug)]
pub(crate) struct Interval {
    pub failed: u64,
    /// In microseconds.
    latencies: Histogram<u32>,
}

impl Default for Interval {
    fn default() -> Self {
        Self { failed: 0, latencies: Histogram::new(2).expect("the precision is valid") }
    }
}

impl Interval {
    pub(crate) fn served(&self) -> u64 {
        self.latencies.len()
    }

    /// The latency that `permille` thousandths of the successful requests did not exceed.
    pub(crate) fn latency(&self, permille: u64) -> Option<Duration> {
        let micros = || self.latencies.value_at_quantile(permille as f64 / 1_000.0);
        (self.served() > 0).then(|| Duration::from_micros(micros() as i64))
    }
}

/// The results of all loads, in intervals of a second or a power of two of seconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct Timeline {
    /// The base-2 logarithm of an interval's length in seconds.
    scale: u32,
    intervals: BTreeMap<i64, Arc<Interval>>,
}

impl Timeline {
    pub(super) fn record(&mut self, result: RequestResult) {
        let (RequestResult::Served { sent, .. } | RequestResult::Failed { sent, .. }) = result;
        let index = (sent - Time::ZERO).as_secs() >> self.scale;
        let interval = Arc::make_mut(self.intervals.entry(index).or_default());
        match result {
            RequestResult::Served { latency, .. } => {
                interval.latencies.record(latency_micros(latency)).expect("the histogram grows");
            }
            RequestResult::Failed { .. } => interval.failed += 1,
        }
        while self.span().is_some_and(|(first, last)| last - first >= MAX_INTERVALS) {
            self.halve();
        }
    }

    /// The length of each interval.
    pub(crate) fn step(&self) -> Duration {
        Duration::from_secs(1 << self.scale)
    }

    /// Every interval from the first request to the last, with its start. It is `None` if it has no finished requests.
    pub(crate) fn intervals(&self) -> impl Iterator<Item = (Time, Option<&Interval>)> {
        let indices = self.span().into_iter().flat_map(|(first, last)| first..=last);
        indices.map(|index| (Time::ZERO + self.step() * index, self.intervals.get(&index).map(Arc::as_ref)))
    }

    fn span(&self) -> Option<(i64, i64)> {
        Some((*self.intervals.first_key_value()?.0, *self.intervals.last_key_value()?.0))
    }

    fn halve(&mut self) {
        self.scale += 1;
        for (index, interval) in std::mem::take(&mut self.intervals) {
            let merged = Arc::make_mut(self.intervals.entry(index >> 1).or_default());
            merged.failed += interval.failed;
            merged.latencies.add(&interval.latencies).expect("the histogram grows");
        }
    }
}
