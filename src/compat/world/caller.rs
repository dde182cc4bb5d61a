//! The network as a client program sees it, from a container or a host.

use crate::engine::{Duration, Key, Time};
use crate::net::HostId;
use crate::swarm::daemon::mounts::Paths;
use crate::swarm::daemon::tree::Tree;
use crate::swarm::network::connection::{Outcome, Patience};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::{Fate, Place};
use crate::swarm::requests::client::{Client, Network, Replay};
pub use crate::swarm::requests::client::{Heard, Wants};
use crate::swarm::requests::{Asked, Left, programs};
use crate::swarm::world::dataplane::NetworkAccess;
use crate::swarm::world::{Env, Host};
use std::cell::{Cell, RefCell};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// One run of a client program.
pub struct Caller<'a> {
    network: NetworkAccess<'a>,
    started: Time,
    journal: &'a [Heard],
    replay: RefCell<Replay>,
    /// The program's running time at its next lookup or request.
    pub clock: Cell<Duration>,
}

impl<'a> Caller<'a> {
    /// Resumes a program. `journal` holds the results that it has received since it started.
    pub fn new(hosts: &'a [Arc<Host>], env: &'a Env, place: Place, started: Time, told: &'a [Heard]) -> Self {
        let network = NetworkAccess { hosts, env, place };
        Self { network, started, journal: told, replay: RefCell::default(), clock: Cell::default() }
    }

    fn with_client<T>(&self, act: impl FnOnce(&Client<'_>) -> T) -> T {
        let client = Client::new(&self.network, self.started, self.journal);
        client.clock.set(self.clock.get());
        client.replay.swap(&self.replay);
        let result = act(&client);
        client.replay.swap(&self.replay);
        result
    }

    /// The new journal entries, and what the program waits for.
    pub fn left(self) -> (Vec<Heard>, Option<Wants>) {
        self.with_client(|client| client.finish())
    }

    /// A source of random numbers for this program.
    pub fn draws(&self, purpose: &'static str) -> Key {
        self.network.random(purpose, self.started)
    }

    /// The container's layer and its host's disk.
    pub fn files(&self) -> Option<(Tree, Paths)> {
        let (host, container) = self.network.container()?;
        let files = || Ok(Heard::Files(container.layer.clone(), host.engine.paths.clone()));
        let Heard::Files(layer, disk) = self.with_client(|client| client.next_result(files))? else { return None };
        Some((layer, disk))
    }

    /// The address of the DNS server.
    pub fn resolver(&self) -> &'static str {
        self.network.resolver()
    }

    /// Resolves a name through `/etc/hosts` and DNS.
    pub fn resolve(&self, name: &str) -> Answer {
        self.with_client(|client| client.resolve(name))
    }

    /// Resolves a name through DNS alone.
    pub fn lookup(&self, name: &str) -> Answer {
        self.with_client(|client| client.lookup(name))
    }

    /// Whether the Internet is reachable.
    pub fn reaches_world(&self) -> bool {
        self.network.reaches_internet()
    }

    /// The outcome and round-trip time of an echo request.
    pub fn echo(&self, address: Ipv4Addr, bytes: u16, number: u64) -> (Fate, Duration) {
        self.with_client(|client| client.echo(address, bytes, number))
    }

    /// The outcome, duration and number of a request. `on` reuses the connection of an earlier one.
    pub fn page(
        &self,
        to: (Ipv4Addr, u16),
        patience: Patience,
        on: Option<u64>,
        what: Asked,
    ) -> (Outcome, Duration, u64) {
        self.with_client(|client| client.request(to, patience, on, what))
    }

    /// A reverse lookup.
    pub fn name_of(&self, address: Ipv4Addr) -> Option<String> {
        self.network.reverse_lookup(address)
    }
}

/// Runs a client program on a host. Returns `None` if `words` name no such program.
pub fn on_host(
    hosts: &[Arc<Host>],
    env: &Env,
    host: HostId,
    words: &[String],
    started: Time,
    told: &[Heard],
) -> Option<(Left, Vec<Heard>, Option<Wants>)> {
    programs::run_command(&NetworkAccess { hosts, env, place: Place::Host(host) }, words, "", started, told)
}
