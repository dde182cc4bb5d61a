//! The table of requests in flight, with the traces of recent ones.

use super::HttpRequest;
use super::load::{Attempt, Load, Traffic};
use super::servers::Servers;
use super::trace::{RequestTrace, RetainedTraces, StoredTrace};
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::client::ClientId;
use crate::swarm::cpu::ServiceTimes;
use crate::swarm::network::connection::{ARP_TIMEOUT, Connection, HttpPage, Outcome};
use crate::swarm::network::path::{IpvsEntry, RequestSource};
use crate::swarm::network::record::Endpoint;
use std::collections::{BTreeMap, VecDeque};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Number of finished loads to keep.
const MAX_FINISHED_LOADS: usize = 20;

/// The originator of a request, which receives its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestOrigin {
    /// A terminal's program or browser.
    Client(ClientId),
    /// A command in a container: its host and its ID there.
    Inside(HostId, u32),
    /// A server handling another request: that request's ID and the call depth.
    Program(u64, u32),
    /// A load, by ID.
    Load(u32),
}

/// The requests and loads in flight, and the recently finished ones.
#[derive(Clone, Debug, Default)]
pub struct RequestTable {
    pub(crate) last_id: u64,
    /// The running loads, by ID.
    pub loads: BTreeMap<u32, Load>,
    pub(crate) loads_started: u64,
    pub(crate) traffic: Traffic,
    pub(crate) open: BTreeMap<u64, OpenRequest>,
    pub(crate) servers: Servers,
    /// Traces of recently finished requests, oldest first.
    pub(crate) traces: VecDeque<Arc<StoredTrace>>,
    pub(super) retained: RetainedTraces,
    /// The last finished request that did not come from a container.
    pub(crate) last_external: Option<SentRequest>,
    /// Finished loads, oldest first.
    finished_loads: VecDeque<Arc<Load>>,
    /// Unanswered ARP lookups: source, address and start time.
    arp_lookups: Vec<(RequestSource, Ipv4Addr, Time)>,
}

/// What it takes to send a request again.
#[derive(Clone, Debug)]
pub(crate) struct SentRequest {
    pub(crate) at: Time,
    pub(crate) from: RequestSource,
    pub(crate) to: (Ipv4Addr, u16),
    pub(crate) request: Arc<HttpRequest>,
}

/// A request in flight.
#[derive(Clone, Debug)]
pub(crate) struct OpenRequest {
    pub(crate) connection: Connection,
    pub(crate) origin: RequestOrigin,
    pub(crate) stage: Stage,
    /// The subrequests made by the server, each with its target and request ID.
    pub(crate) subrequests: Vec<(Arc<str>, u64)>,
    pub(crate) request: Arc<HttpRequest>,
    /// Whether its hops are recorded. That costs more than the request itself, so a load to a queueing server omits them.
    pub(crate) traced: bool,
    /// The queueing server that it has reached.
    pub(crate) server: Option<Endpoint>,
    /// Set once that server has done its own work on it.
    pub(crate) served: Option<ServiceTimes>,
    /// For a request of a load.
    pub(crate) attempt: Attempt,
    /// The ID of the load's request that this is, or that caused it.
    pub(crate) load_request: Option<u64>,
    /// The links on its path that lost some packets when it connected.
    pub(crate) lossy_links: Vec<LinkEnds>,
}

/// The hosts at the ends of a link, or `None` for an external client's link.
pub(crate) type LinkEnds = Option<(HostId, HostId)>;

impl OpenRequest {
    /// A request for `/` that is about to connect.
    pub(crate) fn new(connection: Connection, origin: RequestOrigin) -> Self {
        let (subrequests, request, server, served, attempt, load_request) = Default::default();
        let (stage, traced) = (Stage::Opening, true);
        Self {
            connection,
            origin,
            stage,
            subrequests,
            request,
            traced,
            server,
            served,
            attempt,
            load_request,
            lossy_links: Vec::new(),
        }
    }
}

/// The progress of a request.
#[derive(Clone, Debug)]
pub(crate) enum Stage {
    /// Connecting: waiting for the next attempt.
    Opening,
    /// In transit to the server, where it is `due` unless it has to be retransmitted.
    InTransit { endpoint: Endpoint, source: Ipv4Addr, return_latency: Duration, due: Time },
    /// The server is computing, or waiting for its subrequests, one at a time.
    Working { endpoint: Endpoint, source: Ipv4Addr, return_latency: Duration, responses: Vec<Outcome>, calls: u32 },
    /// The response was lost. The server sends it again, and has first sent it at `since`.
    Resending { endpoint: Endpoint, page: Arc<HttpPage>, return_latency: Duration, since: Time },
    /// The result is on its way to the client.
    Done(Outcome),
}

impl RequestTable {
    /// The container that a request was sent to, from its load balancer's choice or its subrequests. The response does
    /// not tell, because a proxy passes on that of its backend.
    pub(crate) fn first_server(&self, entry: Option<IpvsEntry>, parts: &[(Arc<str>, u64)]) -> Option<Endpoint> {
        if let Some(entry) = entry {
            return Some(entry.backend);
        }
        let (_, number) = parts.last()?;
        match self.recent_traces().rfind(|trace| trace.number == *number)?.from {
            RequestSource::Container(server) => Some(server),
            _ => None,
        }
    }

    /// Counts a subrequest of request `number`, and returns the total for the outermost request that is still waiting
    /// for it.
    pub(crate) fn count_call(&mut self, mut number: u64) -> u32 {
        let waits =
            |number: u64| self.open.get(&number).is_some_and(|open| matches!(open.stage, Stage::Working { .. }));
        while let Some(&OpenRequest { origin: RequestOrigin::Program(caller, _), .. }) = self.open.get(&number)
            && waits(caller)
        {
            number = caller;
        }
        let Some(OpenRequest { stage: Stage::Working { calls, .. }, .. }) = self.open.get_mut(&number) else {
            return 0;
        };
        *calls += 1;
        *calls
    }

    /// Roughly the bytes that the requests in flight add to a checkpoint.
    pub(crate) fn weight(&self) -> usize {
        let servers = self.servers.hosts().flat_map(|(_, cpu)| cpu.servers());
        700 * self.open.len() + 200 * servers.map(|server| server.requests().len()).sum::<usize>()
    }

    /// Keeps a finished request as [`Self::last_external`], unless a container sent it.
    pub(crate) fn remember(&mut self, open: &OpenRequest) {
        let Connection { from, to, begun, .. } = open.connection;
        if matches!(from, RequestSource::Container(_)) {
            return;
        }
        let mut request = open.request.clone();
        if request.proxy_path.is_none() && !request.native {
            Arc::make_mut(&mut request).proxy_path = Some(open.request.path.to_string());
        }
        self.last_external = Some(SentRequest { at: begun, from, to, request });
    }

    pub(crate) fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    /// Adds a request, and returns its ID.
    pub(crate) fn insert(&mut self, mut open: OpenRequest) -> u64 {
        let number = self.next_id();
        open.load_request = self.load_request(number, open.origin);
        self.open.insert(number, open);
        number
    }

    /// The [`OpenRequest::load_request`] of a new request.
    pub(crate) fn load_request(&self, number: u64, origin: RequestOrigin) -> Option<u64> {
        match origin {
            RequestOrigin::Load(_) => Some(number),
            RequestOrigin::Program(caller, _) => self.open.get(&caller)?.load_request,
            RequestOrigin::Client(_) | RequestOrigin::Inside(..) => None,
        }
    }

    /// Sets the content of a request that has just started.
    pub(crate) fn describe(&mut self, number: u64, request: Arc<HttpRequest>) {
        if let Some(open) = self.open.get_mut(&number) {
            let sends_keepalives = request.agent.starts_with("curl") || request.agent.starts_with("Mozilla");
            open.connection.keepalive = sends_keepalives && !request.no_keepalive;
            open.request = request;
        }
    }

    /// The start time of the unanswered ARP lookup of `address` from `from`, which all its connections share.
    pub(crate) fn arp_lookup_start(&mut self, from: RequestSource, address: Ipv4Addr, now: Time) -> Time {
        self.arp_lookups.retain(|(.., since)| now - *since < ARP_TIMEOUT);
        let existing = self.arp_lookups.iter().find(|(source, target, _)| (*source, *target) == (from, address));
        if let Some((.., since)) = existing {
            return *since;
        }
        self.arp_lookups.push((from, address, now));
        now
    }

    /// Finishes a load and returns its results.
    pub fn end_load(&mut self, number: u32) -> Option<Arc<Load>> {
        let load = Arc::new(self.loads.remove(&number)?);
        self.finished_loads.push_back(Arc::clone(&load));
        if self.finished_loads.len() > MAX_FINISHED_LOADS {
            self.finished_loads.pop_front();
        }
        Some(load)
    }

    /// The recently finished loads, followed by the running ones.
    pub fn loads(&self) -> impl Iterator<Item = &Load> {
        self.finished_loads.iter().map(Arc::as_ref).chain(self.loads.values())
    }

    /// Traces of recently finished requests, oldest first.
    pub fn recent_traces(&self) -> impl DoubleEndedIterator<Item = &Arc<RequestTrace>> + ExactSizeIterator {
        self.traces.iter().map(|trace| &trace.summary)
    }

    /// The last request of the load before this one, if it was for the same page and failed.
    pub(crate) fn unended_outage(&self, number: u32) -> Option<Time> {
        let load = self.loads.get(&number)?;
        let previous = self.loads().filter(|other| other.precedes(load)).max_by_key(|other| other.span().1)?;
        previous.failure_before(load)
    }
}
