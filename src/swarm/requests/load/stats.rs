//! Running totals of the requests that `load` sends: overall, and for each named scenario step.

use super::timeline::Timeline;
use super::{MAX_LATENCY_MICROS, OUTAGE_GAP};
use crate::engine::{Duration, Time};
use crate::i18n::Text;
use crate::swarm::requests::activity::Activity;
use hdrhistogram::Histogram;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Statistics of the requests whose result is known.
#[derive(Clone, Debug, Default)]
pub struct RequestStats {
    /// Successful and failed requests together.
    pub total: u64,
    /// Requests that got no response, or one that their load does not accept.
    pub failed: u64,
    /// The length of the longest of [`Self::outages`].
    pub longest_outage: Duration,
    /// Periods in which requests failed, in order. A failure lasts until the next request for the same page, so only
    /// a success ends an outage. Periods less than two seconds apart are joined.
    pub outages: Vec<(Time, Time)>,
    /// Attempts after the first. A request counts once in the other fields, with the latency of all its attempts.
    pub retries: u64,
    /// When the last successful request was sent.
    pub(crate) last_served: Option<Time>,
    /// The highest latency, and when that request was sent.
    pub(crate) slowest: Option<(Duration, Time)>,
    /// The periods in which every request failed, in order, if they are [kept](Traffic::keep_streaks).
    pub(crate) streaks: Option<Vec<(Time, Time)>>,
    /// The sum of the latencies of successful requests, in nanoseconds.
    latency_sum: i128,
    /// Latencies of successful requests in microseconds, shared between checkpoints.
    latencies: Option<Arc<Histogram<u64>>>,
}

impl RequestStats {
    /// The latency that `permille` thousandths of the successful requests did not exceed, accurate to 1 %.
    pub fn latency(&self, permille: u64) -> Option<Duration> {
        let micros = self.latencies.as_ref()?.value_at_quantile(permille as f64 / 1_000.0);
        Some(Duration::from_micros(micros as i64))
    }

    /// The mean latency of the successful requests.
    pub fn mean_latency(&self) -> Option<Duration> {
        Some(Duration::from_nanos(self.latency_sum.checked_div((self.total - self.failed).into())? as i64))
    }

    pub(super) fn record(&mut self, result: RequestResult) {
        self.total += 1;
        match result {
            RequestResult::Served { sent, latency } => {
                self.last_served = self.last_served.max(Some(sent));
                self.slowest = self.slowest.max(Some((latency, sent)));
                self.latency_sum += i128::from(latency.as_nanos());
                let latencies =
                    self.latencies.get_or_insert_with(|| Arc::new(Histogram::new(2).expect("the precision is valid")));
                Arc::make_mut(latencies).record(latency_micros(latency)).expect("the histogram grows");
            }
            RequestResult::Failed { sent, next, continues } => {
                self.failed += 1;
                // The earlier failure may belong to other totals.
                let earlier =
                    continues.filter(|at| self.outages.iter().rev().any(|(start, end)| start <= at && at < end));
                let (start, end) = join(&mut self.outages, (earlier.unwrap_or(sent), next), OUTAGE_GAP);
                self.longest_outage = self.longest_outage.max(end.since(start));
                if let Some(streaks) = &mut self.streaks {
                    join(streaks, (sent, next), Duration::from_nanos(1));
                }
            }
        }
    }
}

/// Adds a period to sorted ones, joined with those that are less than `gap` away, and returns the result. Timeouts are
/// reported later than refusals, so one failure can join two earlier periods.
fn join(periods: &mut Vec<(Time, Time)>, (from, to): (Time, Time), gap: Duration) -> (Time, Time) {
    let first = periods.partition_point(|(_, end)| *end + gap <= from);
    let after = periods.partition_point(|(start, _)| *start < to + gap);
    let joined = periods.drain(first..after).fold((from, to), |a, b| (a.0.min(b.0), a.1.max(b.1)));
    periods.insert(first, joined);
    joined
}

/// A latency in the unit and the range of the histograms.
pub(super) fn latency_micros(latency: Duration) -> u64 {
    (latency.as_nanos().unsigned_abs() / 1_000).clamp(1, MAX_LATENCY_MICROS)
}

#[derive(Clone, Copy)]
pub(super) enum RequestResult {
    Served {
        sent: Time,
        latency: Duration,
    },
    /// `next` is when the same load sends its next request.
    Failed {
        sent: Time,
        next: Time,
        /// A failed request of an earlier load, since which none has succeeded.
        continues: Option<Time>,
    },
}

/// The request totals of a simulation. They never influence it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Traffic {
    pub(crate) overall: RequestStats,
    pub(crate) timeline: Timeline,
    pub(crate) last_sent: Option<Time>,
    /// The first limit of the simulator that requests have exceeded.
    pub(crate) exceeded_limit: Option<Text>,
    /// A limit has kept requests from being sent, so the statistics lack them.
    pub(crate) is_incomplete: bool,
    /// The latest requests of every kind, not only of loads.
    pub(crate) activity: Activity,
    /// When and how a proxy first answered a load itself, by the number of the load's terminal.
    pub(crate) unforwarded: BTreeMap<Option<usize>, (Time, Text)>,
    /// By terminal number.
    steps: BTreeMap<usize, (Arc<str>, RequestStats)>,
}

impl Traffic {
    /// Keeps separate totals for the loads that a terminal starts.
    pub(crate) fn track(&mut self, terminal: usize, step: &str) {
        self.steps.entry(terminal).or_insert_with(|| (step.into(), RequestStats::default()));
    }

    /// Keeps the streaks of a tracked terminal. There can be one for every second request, so others do without.
    pub(crate) fn keep_streaks(&mut self, terminal: usize) {
        if let Some((_, stats)) = self.steps.get_mut(&terminal) {
            stats.streaks.get_or_insert_default();
        }
    }

    /// The totals of a step. There are none before its first request, so naming the wrong step cannot pass a check.
    pub(crate) fn of_step(&self, step: &str) -> Option<&RequestStats> {
        self.steps.values().find(|(name, stats)| &**name == step && stats.total > 0).map(|(_, stats)| stats)
    }

    /// The name of the step that a tracked terminal runs.
    pub(crate) fn step_of(&self, terminal: Option<usize>) -> Option<&str> {
        Some(&self.steps.get(&terminal?)?.0)
    }

    /// The totals that a terminal's requests count towards.
    pub(super) fn totals(&mut self, terminal: Option<usize>) -> impl Iterator<Item = &mut RequestStats> {
        let step = terminal.and_then(|terminal| self.steps.get_mut(&terminal));
        std::iter::once(&mut self.overall).chain(step.map(|(_, stats)| stats))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_failure_joins_two_outages() {
        let at = |seconds| Time::ZERO + Duration::from_secs(seconds);
        let mut stats = RequestStats::default();
        for sent in [14, 10, 30, 12] {
            stats.record(RequestResult::Failed { sent: at(sent), next: at(sent + 1), continues: None });
        }
        assert_eq!(stats.outages, [(at(10), at(15)), (at(30), at(31))]);
        assert_eq!(stats.longest_outage, Duration::from_secs(5));
    }
}
