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

/// So many orders of clients can be looked at afterwards.
const LOADS: usize = 20;

/// Who waits for an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asker {
    /// A program or a browser of a terminal.
    Client(ClientId),
    /// A command inside a container: its host, and its number there.
    Inside(HostId, u32),
    /// A program that is asked itself: the request to it, and how deep.
    Program(u64, u32),
    /// One of many clients.
    Load(u32),
}

/// All requests.
#[derive(Clone, Debug, Default)]
pub struct Asking {
    pub(crate) next: u64,
    /// Clients that keep coming, by number.
    pub loads: BTreeMap<u32, Load>,
    pub(crate) traffic: Traffic,
    pub(crate) open: BTreeMap<u64, Open>,
    /// Those that ended last, the latest last.
    pub(super) stories: VecDeque<Arc<Story>>,
    /// The packet paths of `stories` in no particular language, by request number.
    pub(super) paths: BTreeMap<u64, Arc<[Vec<Step>]>>,
    /// Clients that came and have all gone, oldest first.
    gone: VecDeque<Arc<Load>>,
    /// Addresses that are asked for on a wire and that nobody there has: by whom, and since when.
    sought: Vec<(Place, Ipv4Addr, Time)>,
}

/// A request under way.
#[derive(Clone, Debug)]
pub(crate) struct Open {
    pub(crate) connection: Connection,
    pub(crate) asker: Asker,
    pub(crate) stage: Stage,
    /// What is asked of others for it, and by which requests.
    pub(crate) parts: Vec<(Arc<str>, u64)>,
    /// What it asks for, as a server writes it down.
    pub(crate) what: Arc<Asked>,
}

/// What it waits for.
#[derive(Clone, Debug)]
pub(crate) enum Stage {
    /// That its way is looked at again.
    Opening,
    /// That it reaches the program.
    Travelling { by: Endpoint, seen: Ipv4Addr, back: Duration },
    /// That others answer the program, one after the other.
    Working { by: Endpoint, seen: Ipv4Addr, back: Duration, heard: Vec<Outcome> },
    /// That the answer arrives.
    Done(Outcome),
}

impl Asking {
    pub(crate) fn number(&mut self) -> u64 {
        self.next += 1;
        self.next
    }

    /// A request that has just begun asks for this.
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

    /// Since when a place asks for an address that nobody on the wire has: all its connections share one question.
    pub(crate) fn seeks(&mut self, from: Place, address: Ipv4Addr, now: Time) -> Time {
        self.sought.retain(|(.., since)| now - *since < NO_ROUTE);
        let known = self.sought.iter().find(|(place, sought, _)| (*place, *sought) == (from, address));
        if let Some((.., since)) = known {
            return *since;
        }
        self.sought.push((from, address, now));
        now
    }

    /// All clients of an order have gone: how they fared.
    pub fn end_load(&mut self, number: u32) -> Option<Arc<Load>> {
        let load = Arc::new(self.loads.remove(&number)?);
        self.gone.push_back(Arc::clone(&load));
        if self.gone.len() > LOADS {
            self.gone.pop_front();
        }
        Some(load)
    }

    /// Orders of many clients: the last ones that are over, then those under way.
    pub fn loads(&self) -> impl Iterator<Item = &Load> {
        self.gone.iter().map(Arc::as_ref).chain(self.loads.values())
    }

    /// The requests that have ended lately, oldest first.
    pub fn stories(&self) -> impl DoubleEndedIterator<Item = &Arc<Story>> + ExactSizeIterator {
        self.stories.iter()
    }
}
