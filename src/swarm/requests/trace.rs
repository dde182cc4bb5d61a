//! Traces of requests, both finished and in flight.

use super::table::{OpenRequest, RequestOrigin, RequestTable};
use crate::engine::{Duration, Time};
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::path::{Hop, IpvsEntry, LOOPBACK_V6, RequestSource, Step};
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
    /// The time and path of the first packet and of each retransmission.
    pub tries: Vec<(Time, Vec<Hop>)>,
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
}

impl OpenRequest {
    /// The request's trace so far.
    pub(crate) fn trace(&self, number: u64, now: Time, outcome: Option<Outcome>) -> RequestTrace {
        let connection = &self.connection;
        RequestTrace {
            number,
            from: connection.from,
            to: Target::Address(connection.to.0, connection.to.1),
            begun: connection.begun,
            tries: connection.tries.clone(),
            parts: self.subrequests.clone(),
            entry: connection.entry,
            for_another: matches!(self.origin, RequestOrigin::Program(..)),
            outcome,
            took: now - connection.begun,
        }
    }
}

impl RequestTable {
    /// The trace of a recent or in-flight request. Without `number`, the last finished one that is not a subrequest.
    pub(crate) fn request_trace(&self, number: Option<u64>, now: Time) -> Option<Arc<RequestTrace>> {
        let Some(number) = number else {
            return self.traces.iter().rev().find(|trace| !trace.for_another).cloned();
        };
        let finished = self.traces.iter().find(|trace| trace.number == number).cloned();
        finished.or_else(|| Some(Arc::new(self.open.get(&number)?.trace(number, now, None))))
    }

    /// The path of each packet of a request, in the order of [`RequestTrace::tries`].
    pub(crate) fn paths(&self, number: u64) -> &[Vec<Step>] {
        match self.open.get(&number) {
            Some(open) => &open.connection.paths,
            None => self.paths.get(&number).map_or(&[], |paths| paths),
        }
    }

    pub(crate) fn record_trace(&mut self, trace: RequestTrace, paths: Vec<Vec<Step>>) {
        self.paths.insert(trace.number, paths.into());
        self.traces.push_back(Arc::new(trace));
        if self.traces.len() > MAX_TRACES
            && let Some(oldest) = self.traces.pop_front()
        {
            self.paths.remove(&oldest.number);
        }
    }
}
