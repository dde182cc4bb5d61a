//! Latency and failures over time, in bounded memory.

use super::stats::{RequestResult, latency_micros};
use crate::engine::{Duration, Time};
use hdrhistogram::Histogram;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::{Arc, OnceLock};

/// When the requests span more intervals than this, neighbouring ones are merged.
const MAX_INTERVALS: i64 = 240;

/// Beyond this many latencies, a histogram is about as small as their list.
const MAX_LISTED: usize = 256;

/// The requests that were first sent in one interval. Latencies are in microseconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct Interval {
    pub failed: u64,
    /// The latencies, until there is a histogram. Most runs read none, and building one costs more than a request.
    listed: Vec<u64>,
    histogram: OnceLock<Histogram<u32>>,
}

impl Interval {
    pub(crate) fn served(&self) -> u64 {
        self.histogram.get().map_or(self.listed.len() as u64, Histogram::len)
    }

    /// The latency that `permille` thousandths of the successful requests did not exceed.
    pub(crate) fn latency(&self, permille: u64) -> Option<Duration> {
        let micros = || self.histogram().value_at_quantile(permille as f64 / 1_000.0);
        (self.served() > 0).then(|| Duration::from_micros(micros() as i64))
    }

    fn histogram(&self) -> &Histogram<u32> {
        self.histogram.get_or_init(|| {
            let mut histogram = Histogram::new(2).expect("the precision is valid");
            self.listed.iter().for_each(|micros| histogram.record(*micros).expect("the histogram grows"));
            histogram
        })
    }

    fn histogram_mut(&mut self) -> &mut Histogram<u32> {
        self.histogram();
        self.listed = Vec::new();
        self.histogram.get_mut().expect("it has been built")
    }

    fn record(&mut self, micros: u64) {
        if self.histogram.get().is_none() && self.listed.len() < MAX_LISTED {
            self.listed.push(micros);
        } else {
            self.histogram_mut().record(micros).expect("the histogram grows");
        }
    }

    fn merge(&mut self, other: &Self) {
        self.failed += other.failed;
        match other.histogram.get() {
            Some(histogram) => self.histogram_mut().add(histogram).expect("the histogram grows"),
            None => other.listed.iter().for_each(|micros| self.record(*micros)),
        }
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
            RequestResult::Served { latency, .. } => interval.record(latency_micros(latency)),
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
            match self.intervals.entry(index >> 1) {
                Entry::Vacant(first_half) => _ = first_half.insert(interval),
                Entry::Occupied(first_half) => Arc::make_mut(first_half.into_mut()).merge(&interval),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(16))]

        #[test]
        fn intervals_agree_with_a_plain_histogram(
            parts in prop::collection::vec((prop::collection::vec(1..5_000_000u64, 1..400), any::<bool>()), 1..4),
        ) {
            let mut plain = Histogram::<u32>::new(2).unwrap();
            let mut whole = Interval::default();
            for (latencies, is_read) in parts {
                let mut part = Interval::default();
                for (index, micros) in latencies.into_iter().enumerate() {
                    part.record(micros);
                    plain.record(micros).unwrap();
                    if is_read && index == 5 {
                        part.latency(500);
                    }
                }
                whole.merge(&part);
            }
            prop_assert_eq!(whole.served(), plain.len());
            prop_assert_eq!(whole.histogram(), &plain);
        }
    }
}
