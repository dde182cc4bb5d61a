//! The network as a client program sees it, from a container or a host.
//!
//! A client such as `curl` is straight-line code. It is rerun from the start whenever a response arrives: earlier responses come
//! from its journal, and the next lookup or request happens at the virtual time at which the real program would make it.
//!
//! Source: docs/internals/architecture.md §3; networking.md §3.3, §7.

use super::HttpRequest;
use crate::engine::{Duration, Key, Time};
use crate::swarm::network::connection::{Outcome, RequestTimeouts};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::{LOOPBACK_V6, PacketOutcome};
use std::cell::{Cell, RefCell};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// An entry in a program's journal: the result of one of its lookups or requests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JournalEntry {
    /// A name and its DNS answer.
    Name(Arc<str>, Answer),
    /// The outcome and round-trip time of an echo request.
    Echo(PacketOutcome, Duration),
    /// The outcome, duration and number of a request.
    Page(Outcome, Duration, u64),
}

/// The operation on which a program is blocked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PendingOperation {
    /// A point in time.
    Moment(Time),
    /// The response to a request, which has yet to be sent.
    Page {
        /// The server's address and port.
        to: (Ipv4Addr, u16),
        /// The client's timeouts.
        timeouts: RequestTimeouts,
        /// An earlier request whose connection is reused.
        on: Option<u64>,
        what: Arc<HttpRequest>,
    },
}

/// Read-only access to the network from one container or host.
pub(crate) trait Network {
    fn now(&self) -> Time;
    /// A source of random numbers for the program that started here at `started`.
    fn random(&self, purpose: &'static str, started: Time) -> Key;
    fn in_container(&self) -> bool;
    /// Whether the program uses glibc rather than musl.
    fn has_glibc(&self) -> bool;
    /// Whether a container would send to this address over the Internet.
    fn is_external(&self, address: Ipv4Addr) -> bool;
    fn reaches_internet(&self) -> bool;
    /// The address of the DNS server.
    fn resolver(&self) -> &'static str;
    /// Resolves a name, trying `/etc/hosts` first if `hosts_file` is set. `order` shuffles the addresses.
    fn lookup(&self, name: &str, hosts_file: bool, order: Key) -> Answer;
    fn reverse_lookup(&self, address: Ipv4Addr) -> Option<String>;
    /// The outcome and round-trip time of the echo request with this sequence number.
    fn echo(&self, address: Ipv4Addr, bytes: u16, random: Key, sequence: u64) -> (PacketOutcome, Duration);
}

/// One run of a client program.
pub(crate) struct Client<'a> {
    pub network: &'a dyn Network,
    started: Time,
    journal: &'a [JournalEntry],
    /// The program's running time at its next lookup or request.
    pub clock: Cell<Duration>,
    pub replay: RefCell<Replay>,
}

/// The progress of a replay through the journal.
#[derive(Default)]
pub(crate) struct Replay {
    /// The index of the next journal entry.
    position: usize,
    new_entries: Vec<JournalEntry>,
    pending: Option<PendingOperation>,
}

impl<'a> Client<'a> {
    pub fn new(network: &'a dyn Network, started: Time, journal: &'a [JournalEntry]) -> Self {
        Self { network, started, journal, clock: Cell::default(), replay: RefCell::default() }
    }

    /// Ends the run. Returns the new journal entries, and what the program waits for unless it has finished.
    pub fn finish(&self) -> (Vec<JournalEntry>, Option<PendingOperation>) {
        let Replay { new_entries: new, pending, .. } = self.replay.take();
        (new, pending)
    }

    pub fn random(&self, purpose: &'static str) -> Key {
        self.network.random(purpose, self.started)
    }

    /// Whether the program is blocked, in which case the rest of this run is discarded.
    pub fn is_waiting(&self) -> bool {
        self.replay.borrow().pending.is_some()
    }

    /// The next journal entry, or a new one from `query` if that is due. Returns `None` if the program has to wait.
    pub fn next_result(&self, query: impl FnOnce() -> Result<JournalEntry, PendingOperation>) -> Option<JournalEntry> {
        if self.is_waiting() {
            return None;
        }
        let mut replay = self.replay.borrow_mut();
        replay.position += 1;
        if let Some(entry) = self.journal.get(replay.position - 1) {
            return Some(entry.clone());
        }
        let due = self.started + self.clock.get();
        let result = if due > self.network.now() { Err(PendingOperation::Moment(due)) } else { query() };
        let entry = result.map_err(|operation| replay.pending = Some(operation)).ok()?;
        replay.new_entries.push(entry.clone());
        Some(entry)
    }

    /// Resolves a name through `/etc/hosts` and DNS.
    pub fn resolve(&self, name: &str) -> Answer {
        self.query_name(name, true)
    }

    /// Resolves a name through DNS alone.
    pub fn lookup(&self, name: &str) -> Answer {
        self.query_name(name, false)
    }

    fn query_name(&self, name: &str, hosts_file: bool) -> Answer {
        if name == "::1" {
            return Answer::Addresses(vec![LOOPBACK_V6]);
        }
        let query =
            || Ok(JournalEntry::Name(name.into(), self.network.lookup(name, hosts_file, self.random("dns.order"))));
        match self.next_result(query) {
            Some(JournalEntry::Name(_, answer)) => answer,
            _ => Answer::Failed,
        }
    }

    /// The outcome and round-trip time of an echo request.
    pub fn echo(&self, address: Ipv4Addr, bytes: u16, sequence: u64) -> (PacketOutcome, Duration) {
        let query = || {
            let (outcome, round_trip) = self.network.echo(address, bytes, self.random("echo"), sequence);
            Ok(JournalEntry::Echo(outcome, round_trip))
        };
        match self.next_result(query) {
            Some(JournalEntry::Echo(outcome, round_trip)) => (outcome, round_trip),
            _ => (PacketOutcome::Silence, Duration::ZERO),
        }
    }

    /// The outcome, duration and ID of a request. `reuse` is an earlier request whose connection is reused.
    pub fn request(
        &self,
        to: (Ipv4Addr, u16),
        timeouts: RequestTimeouts,
        reuse: Option<u64>,
        request: HttpRequest,
    ) -> (Outcome, Duration, u64) {
        match self.next_result(|| Err(PendingOperation::Page { to, timeouts, on: reuse, what: Arc::new(request) })) {
            Some(JournalEntry::Page(outcome, took, number)) => (outcome, took, number),
            _ => (Outcome::TimedOut, Duration::ZERO, 0),
        }
    }
}
