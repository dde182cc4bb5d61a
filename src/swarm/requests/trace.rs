//! Traces of requests, both finished and in flight.

use super::criterion::Criterion;
use super::table::{OpenRequest, RequestOrigin, RequestTable};
use crate::engine::{Duration, Time};
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::path::{IpvsEntry, LOOPBACK_V6, RequestSource, Step};
use std::collections::BTreeMap;
use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Number of finished request traces to keep.
const MAX_TRACES: usize = 100;

/// The destination of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// An address and port.
    Address(Ipv4Addr, u16),
    /// A name that did not resolve.
    Name(Arc<str>),
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Address(LOOPBACK_V6, port) => write!(f, "[::1]:{port}"),
            Target::Address(address, port) => write!(f, "{address}:{port}"),
            Target::Name(name) => write!(f, "{name}"),
        }
    }
}

/// The trace of a request.
#[derive(Clone, Debug)]
pub struct RequestTrace {
    /// The request ID.
    pub number: u64,
    /// The source.
    pub from: RequestSource,
    /// The destination.
    pub to: Target,
    /// When the request started.
    pub begun: Time,
    /// The time of the first packet and of each retransmission.
    pub tries: Vec<Time>,
    /// The subrequests made by the server, in order, each with its target and request ID.
    pub parts: Vec<(Arc<str>, u64)>,
    /// The load balancing decision for its connection.
    pub entry: Option<IpvsEntry>,
    /// Whether this is a subrequest of another request.
    pub for_another: bool,
    /// The outcome, or `None` while in flight.
    pub outcome: Option<Outcome>,
    /// The total duration, or the time elapsed so far.
    pub took: Duration,
    pub(crate) criterion: Criterion,
}

impl RequestTrace {
    /// Whether it has ended with a response that its sender accepts.
    pub(crate) fn has_succeeded(&self) -> bool {
        self.outcome.as_ref().is_some_and(|outcome| self.criterion.is_met_by(outcome))
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.outcome.is_some() && !self.has_succeeded()
    }
}

/// A trace as the table holds it. Rendering hops costs more than the request, so they stay messages until they are read.
#[derive(Debug)]
pub(crate) struct StoredTrace {
    pub(crate) summary: Arc<RequestTrace>,
    /// The hops of each try.
    paths: Vec<Vec<Step>>,
    /// See [`OpenRequest::load_request`].
    load_request: Option<u64>,
    /// The shorter of the client's timeouts.
    pub(crate) timeout: Option<Duration>,
}

impl StoredTrace {
    pub(crate) fn new(summary: RequestTrace, paths: Vec<Vec<Step>>, load_request: Option<u64>) -> Self {
        Self { summary: Arc::new(summary), paths, load_request, timeout: None }
    }
}

impl OpenRequest {
    /// The request's trace so far.
    pub(crate) fn into_trace(self, number: u64, now: Time, outcome: Option<Outcome>) -> StoredTrace {
        let connection = self.connection;
        let deadline = connection.connect_by.into_iter().chain(connection.limit).min();
        let summary = RequestTrace {
            number,
            from: connection.from,
            to: Target::Address(connection.to.0, connection.to.1),
            begun: connection.begun,
            tries: connection.tries,
            parts: self.subrequests,
            entry: connection.entry,
            for_another: matches!(self.origin, RequestOrigin::Program(..)),
            outcome,
            took: now - connection.begun,
            criterion: self.request.criterion,
        };
        let timeout = deadline.map(|deadline| deadline - connection.begun);
        StoredTrace { timeout, ..StoredTrace::new(summary, connection.paths, self.load_request) }
    }
}

impl RequestTable {
    /// The trace of a recent or in-flight request. Without `number`, the last finished one that is not a subrequest.
    /// Its hops are in [`Self::paths`].
    pub fn request_trace(&self, number: Option<u64>, now: Time) -> Option<Arc<RequestTrace>> {
        let Some(number) = number else {
            return self.recent_traces().rfind(|trace| !trace.for_another).cloned();
        };
        match self.open.get(&number) {
            Some(open) => Some(open.clone().into_trace(number, now, None).summary),
            None => Some(self.stored_trace(number)?.summary.clone()),
        }
    }

    /// The path of each packet of a request, in the order of [`RequestTrace::tries`].
    pub fn paths(&self, number: u64) -> &[Vec<Step>] {
        match self.open.get(&number) {
            Some(open) => &open.connection.paths,
            None => self.stored_trace(number).map_or(&[], |trace| &trace.paths),
        }
    }

    fn stored_trace(&self, number: u64) -> Option<&Arc<StoredTrace>> {
        let recent = self.traces.iter().rfind(|trace| trace.summary.number == number);
        recent.or_else(|| self.retained.traces.get(&number))
    }

    pub(crate) fn record_trace(&mut self, trace: StoredTrace) {
        // The request that has just ended is no longer open, and its load does not know the outcome yet.
        let ended = trace.summary.number;
        self.traces.push_back(Arc::new(trace));
        if self.traces.len() > MAX_TRACES
            && let Some(oldest) = self.traces.pop_front()
            && self.may_be_named(&oldest, ended)
        {
            self.retain_trace(oldest, ended);
        }
    }

    /// Whether a trace belongs to the failed request that a load names, or to one that may yet become that.
    fn may_be_named(&self, trace: &StoredTrace, ended: u64) -> bool {
        let Some(request) = trace.load_request else { return false };
        request == ended
            || self.open.contains_key(&request)
            || self.loads().any(|load| load.last_failed == Some(request))
    }

    fn retain_trace(&mut self, trace: Arc<StoredTrace>, ended: u64) {
        let mut retained = std::mem::take(&mut self.retained);
        retained.traces.insert(trace.summary.number, trace);
        // Waiting until the number has doubled keeps the cost for each trace constant.
        if retained.traces.len() > 2 * retained.needed {
            retained.traces.retain(|_, trace| self.may_be_named(trace, ended));
            retained.needed = retained.traces.len();
        }
        self.retained = retained;
    }
}

/// The older traces that loads still need, with those of their subrequests.
#[derive(Clone, Debug, Default)]
pub(super) struct RetainedTraces {
    traces: BTreeMap<u64, Arc<StoredTrace>>,
    /// How many were left when the others were last dropped.
    needed: usize,
}
