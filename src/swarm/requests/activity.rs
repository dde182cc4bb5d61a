//! The routes of the latest requests and their counts at each container, for display. They never influence the simulation.

use super::criterion::Criterion;
use super::table::{OpenRequest, Stage};
use crate::engine::{Duration, Time};
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::path::{DropCause, RequestSource};
use crate::swarm::network::record::Endpoint;
use std::collections::{BTreeMap, VecDeque};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// After this long without a request, the counts start again.
const IDLE: Duration = Duration::from_secs(30);

/// Number of requests whose routes are kept.
const MAX_LATEST: usize = 128;

/// An idle period forgets the names of backends if there are more than this.
const MAX_NAMES: usize = 512;

/// Number of outcomes in [`Counts::latest`].
const RECENT: u64 = 20;

/// Where a request went, and how it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Route {
    pub(crate) from: RequestSource,
    /// The address that the client connected to.
    pub(crate) address: Ipv4Addr,
    pub(crate) port: u16,
    /// The container that accepted it, or that the load balancer chose. A proxy's own request has another route.
    pub(crate) backend: Option<Endpoint>,
    pub(crate) ending: Ending,
}

/// How a request ended. A failure carries the name of its outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ending {
    Served,
    /// Its packets were dropped between two hosts.
    Lost(&'static str),
    Failed(&'static str),
}

impl Route {
    pub(crate) fn served(connection: &Connection, backend: Endpoint) -> Self {
        Self {
            from: connection.from,
            address: connection.to.0,
            port: connection.to.1,
            backend: Some(backend),
            ending: Ending::Served,
        }
    }

    pub(crate) fn finished(connection: &Connection, outcome: &Outcome, criterion: Criterion) -> Self {
        match outcome {
            Outcome::Answered(page) if !criterion.accepts(page) => {
                Self { ending: Ending::Failed(criterion.word(outcome)), ..Self::served(connection, page.by) }
            }
            Outcome::Answered(page) => Self::served(connection, page.by),
            _ => Self::failed(connection, criterion.word(outcome)),
        }
    }

    fn failed(connection: &Connection, outcome: &'static str) -> Self {
        let ending = match last_trouble(connection) {
            Some(DropCause::Lost(from, to, _) | DropCause::Poor(from, to)) if from != to => Ending::Lost(outcome),
            _ => Ending::Failed(outcome),
        };
        let backend = connection.entry.map(|entry| entry.backend);
        Self { from: connection.from, address: connection.to.0, port: connection.to.1, backend, ending }
    }
}

/// Why the latest packet of a connection was dropped or delayed.
fn last_trouble(connection: &Connection) -> Option<DropCause> {
    connection.paths.last()?.iter().rev().find_map(|step| step.cause)
}

impl OpenRequest {
    /// The route so far, if the client is still trying to connect because its latest packet was dropped.
    pub(crate) fn dropped(&self) -> Option<Route> {
        let is_dropped = matches!(self.stage, Stage::Opening | Stage::Done(Outcome::TimedOut | Outcome::GaveUp));
        is_dropped.then(|| Route::failed(&self.connection, "no answer"))
    }
}

/// A finished request.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finished {
    /// Counts up from the last idle period.
    pub(crate) number: u64,
    pub(crate) at: Time,
    pub(crate) route: Route,
    pub(crate) is_subrequest: bool,
}

/// What is remembered of a container that has been sent a request.
#[derive(Clone, Debug)]
pub(crate) struct BackendName {
    pub(crate) name: String,
    pub(crate) service: Option<Arc<str>>,
}

/// The numbers of successful and failed requests.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counts {
    pub(crate) served: u64,
    pub(crate) failed: u64,
    /// One bit for each of the latest requests, newest lowest, set if it failed.
    pub(crate) recent: u32,
}

impl Counts {
    /// Whether each of the latest requests failed, oldest first.
    pub(crate) fn latest(self) -> impl DoubleEndedIterator<Item = bool> {
        (0..(self.served + self.failed).min(RECENT)).rev().map(move |age| self.recent >> age & 1 == 1)
    }

    fn record(&mut self, served: bool) {
        self.served += u64::from(served);
        self.failed += u64::from(!served);
        self.recent = self.recent << 1 | u32::from(!served);
    }
}

/// The requests since the last idle period.
#[derive(Clone, Debug, Default)]
pub(crate) struct Activity {
    first: Option<Time>,
    last: Option<Time>,
    /// The requests of clients, without the calls that servers make to answer them.
    pub(crate) clients: Counts,
    /// By the container that answered, or that the load balancer chose.
    pub(crate) backends: BTreeMap<Endpoint, Counts>,
    /// The latest requests, oldest first.
    pub(crate) latest: VecDeque<Finished>,
    /// They outlast the containers and the counts, as the traces of requests do.
    pub(crate) names: Arc<BTreeMap<Endpoint, BackendName>>,
}

impl Activity {
    pub(crate) fn is_current(&self, now: Time) -> bool {
        self.last.is_some_and(|last| now - last < IDLE)
    }

    /// When the first counted request finished, and the clients' counts since then.
    pub(crate) fn current(&self, now: Time) -> Option<(Time, Counts)> {
        self.first.filter(|_| self.is_current(now)).map(|first| (first, self.clients))
    }

    pub(crate) fn record(&mut self, now: Time, route: Route, is_subrequest: bool) {
        if !self.is_current(now) {
            let names = if self.names.len() > MAX_NAMES { Arc::default() } else { self.names.clone() };
            *self = Self { first: Some(now), names, ..Self::default() };
        }
        self.last = Some(now);
        let number = self.latest.back().map_or(0, |last| last.number + 1);
        if self.latest.len() == MAX_LATEST {
            self.latest.pop_front();
        }
        self.latest.push_back(Finished { number, at: now, route, is_subrequest });
        let served = route.ending == Ending::Served;
        if !is_subrequest {
            self.clients.record(served);
        }
        if let Some(backend) = route.backend {
            self.backends.entry(backend).or_default().record(served);
        }
    }
}
