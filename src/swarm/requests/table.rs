//! The table of requests in flight, with the traces of recent ones.

use super::Asked;
use super::load::{Load, Traffic};
use super::trace::Story;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::client::ClientId;
use crate::swarm::network::connection::{Connection, NO_ROUTE, Outcome};
use crate::swarm::network::path::{Place, Step};
use crate::swarm::network::record::Endpoint;
use std::collections::{BTreeMap, VecDeque};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Number of finished loads to keep.
const LOADS: usize = 20;

/// The originator of a request, which receives its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asker {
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
pub struct Asking {
    pub(crate) next: u64,
    /// The running loads, by ID.
    pub loads: BTreeMap<u32, Load>,
    pub(crate) traffic: Traffic,
    pub(crate) open: BTreeMap<u64, Open>,
    /// Traces of recently finished requests, oldest first.
    pub(super) stories: VecDeque<Arc<Story>>,
    /// The localisable packet paths of `stories`, by request ID.
    pub(super) paths: BTreeMap<u64, Arc<[Vec<Step>]>>,
    /// Finished loads, oldest first.
    gone: VecDeque<Arc<Load>>,
    /// Unanswered ARP lookups: source, address and start time.
    sought: Vec<(Place, Ipv4Addr, Time)>,
}

/// A request in flight.
#[derive(Clone, Debug)]
pub(crate) struct Open {
    pub(crate) connection: Connection,
    pub(crate) asker: Asker,
    pub(crate) stage: Stage,
    /// The subrequests made by the server, each with its target and request ID.
    pub(crate) parts: Vec<(Arc<str>, u64)>,
    /// The request as it appears in the server's log.
    pub(crate) what: Arc<Asked>,
}

/// The progress of a request.
#[derive(Clone, Debug)]
pub(crate) enum Stage {
    /// Connecting: waiting for the next attempt.
    Opening,
    /// In transit to the server.
    Travelling { by: Endpoint, seen: Ipv4Addr, back: Duration },
    /// The server is waiting for its subrequests, one at a time.
    Working { by: Endpoint, seen: Ipv4Addr, back: Duration, heard: Vec<Outcome>, calls: u32 },
    /// The result is on its way to the client.
    Done(Outcome),
}

impl Asking {
    /// Counts a call made for request `number`, and returns the total of the outermost request that still waits for it.
    pub(crate) fn count_call(&mut self, mut number: u64) -> u32 {
        let waits =
            |number: u64| self.open.get(&number).is_some_and(|open| matches!(open.stage, Stage::Working { .. }));
        while let Some(&Open { asker: Asker::Program(caller, _), .. }) = self.open.get(&number)
            && waits(caller)
        {
            number = caller;
        }
        let Some(Open { stage: Stage::Working { calls, .. }, .. }) = self.open.get_mut(&number) else { return 0 };
        *calls += 1;
        *calls
    }

    pub(crate) fn number(&mut self) -> u64 {
        self.next += 1;
        self.next
    }

    /// Sets the content of a request that has just started.
    pub fn asks_for(&mut self, number: u64, what: Arc<Asked>) {
        if let Some(open) = self.open.get_mut(&number) {
            open.connection.keepalive = what.agent.starts_with("curl") || what.agent.starts_with("Mozilla");
            open.what = what;
        }
    }

    /// Overrides whether the client of a request sends TCP keepalives.
    pub(crate) fn set_keepalive(&mut self, number: u64, keepalive: bool) {
        if let Some(open) = self.open.get_mut(&number) {
            open.connection.keepalive = keepalive;
        }
    }

    /// The start time of the unanswered ARP lookup of `address` from `from`, which all its connections share.
    pub(crate) fn seeks(&mut self, from: Place, address: Ipv4Addr, now: Time) -> Time {
        self.sought.retain(|(.., since)| now - *since < NO_ROUTE);
        let known = self.sought.iter().find(|(place, sought, _)| (*place, *sought) == (from, address));
        if let Some((.., since)) = known {
            return *since;
        }
        self.sought.push((from, address, now));
        now
    }

    /// Finishes a load and returns its results.
    pub fn end_load(&mut self, number: u32) -> Option<Arc<Load>> {
        let load = Arc::new(self.loads.remove(&number)?);
        self.gone.push_back(Arc::clone(&load));
        if self.gone.len() > LOADS {
            self.gone.pop_front();
        }
        Some(load)
    }

    /// The recently finished loads, followed by the running ones.
    pub fn loads(&self) -> impl Iterator<Item = &Load> {
        self.gone.iter().map(Arc::as_ref).chain(self.loads.values())
    }

    /// Traces of recently finished requests, oldest first.
    pub fn stories(&self) -> impl DoubleEndedIterator<Item = &Arc<Story>> + ExactSizeIterator {
        self.stories.iter()
    }
}
