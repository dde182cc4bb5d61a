//! The state and the results of a `load`: requests sent on a schedule, regardless of the responses.

mod arrivals;
pub(crate) mod balancer;
mod retries;
mod stats;
mod timeline;

use super::HttpRequest;
use crate::engine::{Duration, Time};
use crate::swarm::client::ClientId;
use crate::swarm::cpu::ServiceTimes;
use crate::swarm::network::path::RequestSource;
use crate::swarm::network::record::Endpoint;
use balancer::{Balancer, HealthChange};
use stats::RequestResult;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

pub(crate) use arrivals::Arrivals;
pub(crate) use retries::{Attempt, Retries};
pub use stats::RequestStats;
pub(crate) use stats::Traffic;

/// Failures within this interval of each other belong to the same outage.
const OUTAGE_GAP: Duration = Duration::from_secs(2);
/// The least time between two traces of failed requests whose hops were not recorded.
const FAILURE_TRACE_GAP: Duration = Duration::from_millis(100);
/// Upper bound of the latency histogram, in microseconds.
const MAX_LATENCY_MICROS: u64 = 1_000_000_000;

/// The number of outages, of changes in its load balancer, and of removed backends that a background load keeps.
const MAX_KEPT: usize = 20;

/// What a background load has dropped from its lists, so that its memory stays bounded. Its totals include them.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Omitted {
    pub(crate) outages: u64,
    /// The requests that containers served which no longer exist.
    pub(crate) served: u64,
}

/// A period in which requests failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outage {
    /// When the first failed request was sent.
    pub first: Time,
    /// When the last failed request was sent.
    pub last: Time,
    /// The number of failures of each kind.
    pub kinds: BTreeMap<&'static str, u64>,
}

/// The parameters of a load.
#[derive(Clone, Copy, Debug)]
pub struct LoadParameters {
    pub from: RequestSource,
    /// The target address and port.
    pub to: (Ipv4Addr, u16),
    /// The interval between requests.
    pub every: Duration,
    /// The total number of requests.
    pub count: u64,
    /// The timeout of each request.
    pub timeout: Duration,
}

/// A running or finished load and its results.
#[derive(Clone, Debug)]
pub struct Load {
    pub(crate) parameters: LoadParameters,
    pub(crate) request: Arc<HttpRequest>,
    /// If set, each request resolves this name instead of using the address in `parameters.to`.
    pub(crate) name: Option<Arc<str>>,
    started: Time,
    /// Requests sent so far.
    pub(crate) sent: u64,
    /// Replaces the fixed interval: when the next request is due, and the times of those after it.
    schedule: Option<(Time, Arrivals)>,
    pub(crate) retries: Retries,
    /// It stopped sending at a limit of the simulator.
    pub(crate) is_cut_short: bool,
    /// It may run for days, so it writes the access logs as it goes and [trims](Self::trim) its lists.
    pub(crate) is_background: bool,
    /// It counts as running, but sends nothing. Only set in a copy of the world.
    pub(crate) is_suspended: bool,
    pub(crate) omitted: Omitted,
    /// How many successful requests a queueing server has answered, and the sums of their times in it.
    service_times: (i64, ServiceTimes),
    next_failure_trace: Time,
    pub(crate) client: ClientId,
    /// The number of the terminal that started it.
    pub(crate) terminal: Option<usize>,
    /// Chooses the address instead of `parameters.to` if there are several targets.
    pub(crate) balancer: Option<Balancer>,
    pub(crate) stats: RequestStats,
    served_by: BTreeMap<Endpoint, u64>,
    /// A revision of the routes, and the backends that were found to have the page at that revision.
    pub(crate) has_page: (u64, BTreeSet<Endpoint>),
    outages: Vec<Outage>,
    /// The ID of the last failed request.
    pub(crate) last_failed: Option<u64>,
    /// Recent successful requests, for the servers' access logs: time, serving endpoint and source address as the
    /// server saw it.
    pub(crate) access_log: Vec<(Time, Endpoint, Ipv4Addr)>,
}

impl Load {
    /// With several `targets`, the requests go through an external load balancer.
    pub(crate) fn new(
        parameters: LoadParameters,
        targets: &[Ipv4Addr],
        terminal: Option<usize>,
        client: ClientId,
        now: Time,
    ) -> Self {
        Self {
            parameters,
            request: Arc::new(HttpRequest { native: true, ..HttpRequest::default() }),
            name: None,
            started: now,
            sent: 0,
            schedule: None,
            retries: Retries::default(),
            is_cut_short: false,
            is_background: false,
            is_suspended: false,
            omitted: Omitted::default(),
            service_times: Default::default(),
            next_failure_trace: now,
            client,
            terminal,
            balancer: (targets.len() > 1).then(|| Balancer::new(targets, now)),
            stats: RequestStats::default(),
            served_by: BTreeMap::new(),
            has_page: Default::default(),
            outages: Vec::new(),
            last_failed: None,
            access_log: Vec::new(),
        }
    }

    /// Sends the requests at these times. `parameters` must have their number and their mean interval.
    pub(crate) fn follow(&mut self, mut arrivals: Arrivals) {
        self.schedule = arrivals.next().map(|first| (self.started + first, arrivals));
    }

    /// Counts a request as sent.
    pub(crate) fn advance(&mut self) {
        self.sent += 1;
        if let Some((next, arrivals)) = &mut self.schedule {
            *next = self.started + arrivals.next().unwrap_or(arrivals.length());
        }
    }

    /// Gives up a request that has been counted as sent, and all that have not. None of them counts in the results.
    pub(crate) fn cut_short(&mut self) {
        self.parameters.count = self.parameters.count.min(self.sent) - 1;
        self.is_cut_short = true;
    }

    /// The addresses to which it sends.
    pub(crate) fn targets(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.balancer.iter().flat_map(Balancer::addresses).chain([self.parameters.to.0])
    }

    /// Whether it sends until it is stopped.
    pub(crate) fn is_endless(&self) -> bool {
        self.parameters.count == u64::MAX
    }

    /// Whether it will still be sending after this time, at its mean rate.
    pub(crate) fn outlasts(&self, time: Duration) -> bool {
        let needed = time.as_nanos() / self.parameters.every.as_nanos().max(1);
        self.parameters.count.saturating_sub(self.sent) > needed.unsigned_abs()
    }

    /// Drops all but the latest entries of the lists that grow with time.
    pub(crate) fn trim(&mut self, exists: impl Fn(Endpoint) -> bool) {
        fn keep_latest<T>(list: &mut Vec<T>) -> u64 {
            list.drain(..list.len().saturating_sub(MAX_KEPT)).count() as u64
        }
        self.omitted.outages += keep_latest(&mut self.outages);
        keep_latest(&mut self.stats.outages);
        if let Some(balancer) = &mut self.balancer {
            keep_latest(&mut balancer.changes);
        }
        if self.served_by.keys().filter(|endpoint| !exists(**endpoint)).count() > MAX_KEPT {
            let removed = self.served_by.iter().filter(|(endpoint, _)| !exists(**endpoint));
            self.omitted.served += removed.map(|(_, count)| count).sum::<u64>();
            self.served_by.retain(|endpoint, _| exists(*endpoint));
        }
    }

    /// The period covered by the requests sent so far.
    pub fn span(&self) -> (Time, Time) {
        let fixed = || self.started + self.parameters.every * i64::try_from(self.sent).unwrap_or(i64::MAX);
        (self.started, self.schedule.as_ref().map_or_else(fixed, |(next, _)| *next))
    }

    /// Whether to keep the trace of a failed request whose hops were not recorded.
    pub(crate) fn samples_failure(&mut self, now: Time) -> bool {
        let is_due = now >= self.next_failure_trace;
        if is_due {
            self.next_failure_trace = now + FAILURE_TRACE_GAP;
        }
        is_due
    }

    /// The mean times in the server, over the successful requests that a queueing server has answered.
    pub(crate) fn mean_service_times(&self) -> Option<ServiceTimes> {
        let (count, sum) = self.service_times;
        (count > 0).then(|| ServiceTimes {
            queued: sum.queued / count,
            stalled: sum.stalled / count,
            cpu: sum.cpu / count,
        })
    }

    pub(crate) fn record_service_times(&mut self, times: ServiceTimes) {
        let (count, sum) = &mut self.service_times;
        *count += 1;
        sum.queued += times.queued;
        sum.stalled += times.stalled;
        sum.cpu += times.cpu;
    }

    pub(crate) fn record_retry(&mut self, traffic: &mut Traffic) {
        traffic.totals(self.terminal).chain([&mut self.stats]).for_each(|stats| stats.retries += 1);
    }

    /// The number of successful requests.
    pub fn served(&self) -> u64 {
        self.stats.total - self.stats.failed
    }

    /// The number of failed requests.
    pub fn failed(&self) -> u64 {
        self.stats.failed
    }

    /// The ID of the last failed request, for looking up its trace.
    pub fn last_failed(&self) -> Option<u64> {
        self.last_failed
    }

    /// The latency in microseconds at the quantile `permille` / 1000.
    pub fn within(&self, permille: u64) -> u64 {
        self.stats.latency(permille).map_or(0, |latency| latency.as_nanos().unsigned_abs() / 1_000)
    }

    /// The number of successful requests per endpoint.
    pub fn by(&self) -> impl Iterator<Item = (Endpoint, u64)> {
        self.served_by.iter().map(|(endpoint, count)| (*endpoint, *count))
    }

    /// The periods in which requests failed.
    pub fn gaps(&self) -> &[Outage] {
        &self.outages
    }

    /// When the external load balancer removed or restored a target.
    pub(crate) fn health_changes(&self) -> &[HealthChange] {
        self.balancer.as_ref().map_or(&[], |balancer| &balancer.changes)
    }

    fn record(&mut self, result: RequestResult, traffic: &mut Traffic) {
        traffic.totals(self.terminal).chain([&mut self.stats]).for_each(|stats| stats.record(result));
        traffic.timeline.record(result);
    }

    pub(crate) fn record_success(
        &mut self,
        endpoint: Endpoint,
        (sent, latency): (Time, Duration),
        traffic: &mut Traffic,
    ) {
        self.record(RequestResult::Served { sent, latency }, traffic);
        *self.served_by.entry(endpoint).or_default() += 1;
    }

    /// The latest request that failed, if its outage has not ended when `next` starts to request the same page.
    pub(crate) fn failure_before(&self, next: &Self) -> Option<Time> {
        let failed = self.outages.last()?.last;
        (self.stats.last_served < Some(failed) && failed < next.started).then_some(failed)
    }

    /// Whether it started before `other`, with requests for the same page.
    pub(crate) fn precedes(&self, other: &Self) -> bool {
        self.started < other.started
            && (self.parameters.to, &self.name) == (other.parameters.to, &other.name)
            && (&self.request.host, &self.request.proxy_path) == (&other.request.host, &other.request.proxy_path)
    }

    /// See [`RequestResult::Failed`].
    pub(crate) fn record_failure(
        &mut self,
        (sent_at, next): (Time, Time),
        continues: Option<Time>,
        kind: &'static str,
        traffic: &mut Traffic,
    ) {
        self.record(RequestResult::Failed { sent: sent_at, next, continues }, traffic);
        // Requests can finish out of order, so this one may join earlier outages.
        let Some(&(start, end)) = self.stats.outages.iter().rfind(|(start, _)| *start <= sent_at) else { return };
        let first = self.outages.partition_point(|outage| outage.first < start);
        let after = self.outages.partition_point(|outage| outage.first <= end);
        let mut joined = Outage { first: sent_at, last: sent_at, kinds: [(kind, 1)].into() };
        for outage in self.outages.drain(first..after) {
            joined.first = joined.first.min(outage.first);
            joined.last = joined.last.max(outage.last);
            for (kind, count) in outage.kinds {
                *joined.kinds.entry(kind).or_default() += count;
            }
        }
        self.outages.insert(first, joined);
    }
}
