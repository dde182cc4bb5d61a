//! Many clients that keep coming at a steady rate, whatever the answers: how many are served, how fast, by whom, and when not.
//!
//! A request that goes well is one event: its way is looked up when it comes, and the time of its answer is counted at once.
//! Only what has to be tried again, or asks others, is followed further.
//!
//! Source: docs/architecture.md §4 (`load`).

mod balancer;
mod stats;

use super::asking::{Asker, arrives, plain_page, work};
use super::event::{ClientId, Event};
use super::{Told, World};
use crate::engine::{Duration, Time};
use crate::swarm::daemon::engine::visits::{Asked, KEPT, Visit};
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::path::{Fate, Place};
use crate::swarm::network::record::Endpoint;
use balancer::{Balancer, CHECK_INTERVAL, HealthChange, Probe};
use stats::RequestResult;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

pub use stats::RequestStats;
pub(crate) use stats::Traffic;

/// Failures closer together than that belong to one gap.
const GAP: Duration = Duration::from_secs(2);
/// The longest time that is told apart, in microseconds.
const LONGEST: u64 = 1_000_000_000;

/// A stretch of time in which requests failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// When the first of them was sent.
    pub first: Time,
    /// When the last one was.
    pub last: Time,
    /// How many ended in which way.
    pub kinds: BTreeMap<&'static str, u64>,
}

/// Which clients come.
#[derive(Clone, Copy, Debug)]
pub struct Clients {
    /// From here.
    pub from: Place,
    /// To this address and port.
    pub to: (Ipv4Addr, u16),
    /// One after so long.
    pub every: Duration,
    /// So many.
    pub count: u64,
    /// Each goes away after so long without an answer.
    pub patience: Duration,
}

/// The clients of one order, and how they fared.
#[derive(Clone, Debug)]
pub struct Load {
    clients: Clients,
    begun: Time,
    /// Requests sent so far.
    came: u64,
    asker: ClientId,
    /// The number of the terminal that started it.
    terminal: Option<usize>,
    /// Chooses the address instead of `clients.to` if there are several targets.
    balancer: Option<Balancer>,
    stats: RequestStats,
    by: BTreeMap<Endpoint, u64>,
    gaps: Vec<Gap>,
    /// The request of the last client that was not answered.
    last_failed: Option<u64>,
    /// When and by whom the last clients were answered, and where they seemed to come from: for the servers' logs.
    visits: Vec<(Time, Endpoint, Ipv4Addr)>,
}

impl Load {
    /// From its first client to the last one that has come.
    pub fn span(&self) -> (Time, Time) {
        (self.begun, self.begun + self.clients.every * i64::try_from(self.came).unwrap_or(i64::MAX))
    }

    /// How many were answered.
    pub fn served(&self) -> u64 {
        self.stats.total - self.stats.failed
    }

    /// How many were not.
    pub fn failed(&self) -> u64 {
        self.stats.failed
    }

    /// The number of the last request that was not: it can be explained.
    pub fn last_failed(&self) -> Option<u64> {
        self.last_failed
    }

    /// So many of a thousand were answered within these microseconds.
    pub fn within(&self, share: u64) -> u64 {
        self.stats.latency(share).map_or(0, |latency| latency.as_nanos().unsigned_abs() / 1_000)
    }

    /// By whom, and how many each.
    pub fn by(&self) -> impl Iterator<Item = (Endpoint, u64)> {
        self.by.iter().map(|(endpoint, count)| (*endpoint, *count))
    }

    /// When requests were not answered.
    pub fn gaps(&self) -> &[Gap] {
        &self.gaps
    }

    /// When the external load balancer removed or restored a target.
    pub(crate) fn health_changes(&self) -> &[HealthChange] {
        self.balancer.as_ref().map_or(&[], |balancer| &balancer.changes)
    }

    fn record(&mut self, result: RequestResult, traffic: &mut Traffic) {
        self.stats.record(result);
        traffic.record(self.terminal, result);
    }

    fn served_by(&mut self, by: Endpoint, took: Duration, traffic: &mut Traffic) {
        self.record(RequestResult::Served(took), traffic);
        *self.by.entry(by).or_default() += 1;
    }

    fn fails(&mut self, begun: Time, kind: &'static str, traffic: &mut Traffic) {
        self.record(RequestResult::Failed { sent: begun, next: begun + self.clients.every }, traffic);
        // They end in another order than they began.
        let near = |gap: &&mut Gap| begun >= gap.first - GAP && begun <= gap.last + GAP;
        let gap = match self.gaps.iter_mut().rev().find(near) {
            Some(gap) => gap,
            None => {
                self.gaps.push(Gap { first: begun, last: begun, kinds: BTreeMap::new() });
                self.gaps.last_mut().expect("pushed just now")
            }
        };
        (gap.first, gap.last) = (gap.first.min(begun), gap.last.max(begun));
        *gap.kinds.entry(kind).or_default() += 1;
    }
}

impl World {
    /// Clients come, one after another; `asker` is told when the last one has gone.
    pub fn load(&mut self, clients: Clients, asker: ClientId) -> u32 {
        self.start_load(clients, &[], None, asker)
    }

    /// Totals over the requests of every load so far.
    pub fn requests(&self) -> &RequestStats {
        &self.env.asking.traffic.overall
    }

    /// Like [`Self::load`]. With several `targets`, the requests go through an external load balancer.
    pub(crate) fn start_load(
        &mut self,
        clients: Clients,
        targets: &[Ipv4Addr],
        terminal: Option<usize>,
        asker: ClientId,
    ) -> u32 {
        let load = Load {
            clients,
            begun: self.now(),
            came: 0,
            asker,
            terminal,
            balancer: (targets.len() > 1).then(|| Balancer::new(targets, self.now())),
            stats: RequestStats::default(),
            by: BTreeMap::new(),
            gaps: Vec::new(),
            last_failed: None,
            visits: Vec::new(),
        };
        let number = asker.0;
        self.env.asking.loads.insert(number, load);
        self.env.kernel.schedule_in(Duration::ZERO, Event::Client(number));
        number
    }

    /// Runs the external load balancer's health checks if they are due.
    fn check_targets(&mut self, number: u32) {
        let now = self.now();
        let Some(load) = self.env.asking.loads.get_mut(&number) else { return };
        let Some(mut balancer) = load.balancer.take_if(|balancer| balancer.next_check <= now) else { return };
        let Clients { from, to: (_, port), .. } = load.clients;
        balancer.check(now, |address| {
            // A check passes through the routing mesh like any connection, so a dead backend can fail a healthy node's check.
            let connection = Connection::new(from, (address, port), now, Some(CHECK_INTERVAL));
            let draws = self.env.seed.key("health check", &(number, address.to_bits(), now.nanos()));
            let sent = self.send(&connection, draws, 0, false);
            match sent.fate {
                _ if sent.travel > CHECK_INTERVAL => Probe::Unanswered,
                Fate::Taken { .. } | Fate::Held => Probe::Accepted,
                Fate::Silence | Fate::NoRoute => Probe::Unanswered,
                Fate::Refused | Fate::Reset | Fate::Echo | Fate::Unreachable => Probe::Rejected,
            }
        });
        self.env.asking.loads.entry(number).and_modify(|load| load.balancer = Some(balancer));
    }

    /// Handles a load's timer, which fires for each request and each round of health checks.
    pub(super) fn client_comes(&mut self, number: u32) {
        self.check_targets(number);
        let now = self.env.kernel.now();
        let Some(load) = self.env.asking.loads.get_mut(&number) else { return };
        let request_due = load.span().1 <= now;
        load.came += u64::from(request_due);
        let (came, Clients { from, mut to, count, patience, .. }) = (load.came, load.clients);
        if came < count {
            let next_check = load.balancer.as_ref().map_or(Time::MAX, |balancer| balancer.next_check);
            self.env.kernel.schedule(load.span().1.min(next_check), Event::Client(number));
        }
        if !request_due {
            return;
        }
        if let Some(balancer) = &mut load.balancer {
            to.0 = balancer.pick();
        }
        let connection = Connection::new(from, to, now, Some(patience));
        let draws = self.env.seed.key("load", &(number, came));
        // The last one is followed all the way, so that one of them can be explained.
        let last = came == count;
        let sent = self.send(&connection, draws, 0, last);
        if let Fate::Taken { by, seen, .. } = sent.fate
            && !last
        {
            let container = self.hosts[by.host.index()].engine.containers.get(&by.container);
            if let Some(container) = container.filter(|container| {
                container.behaviour.asks().next().is_none() && arrives(&container.behaviour, sent.narrow)
            }) {
                let took = sent.travel + sent.data + work(&container.behaviour, draws);
                if took <= patience {
                    if let Some(load) = self.env.asking.loads.get_mut(&number) {
                        load.served_by(by, took, &mut self.env.asking.traffic);
                        if count - came < KEPT as u64 {
                            load.visits.push((now + took, by, seen));
                        }
                    }
                    return self.load_ends(number);
                }
            }
        }
        self.ask_on(connection, sent, Asker::Load(number));
    }

    /// A client that had to wait goes.
    pub(super) fn load_told(&mut self, number: u32, request: u64, begun: Time, outcome: Outcome, took: Duration) {
        let Some(load) = self.env.asking.loads.get_mut(&number) else { return };
        match &outcome {
            Outcome::Answered(page) if page.status < 500 => load.served_by(page.by, took, &mut self.env.asking.traffic),
            failed => {
                load.fails(begun, failed.word(), &mut self.env.asking.traffic);
                load.last_failed = load.last_failed.max(Some(request));
            }
        }
        self.load_ends(number);
    }

    fn load_ends(&mut self, number: u32) {
        let Some(load) = self.env.asking.loads.get_mut(&number).filter(|load| load.stats.total == load.clients.count)
        else {
            return;
        };
        self.env.told.push(Told::Timer { client: load.asker, number: 0 });
        let asked = Arc::<Asked>::default();
        for (at, by, from) in std::mem::take(&mut load.visits) {
            let container = self.hosts[by.host.index()].engine.containers.get(&by.container);
            let bytes = container.map_or(0, |container| plain_page(container).len());
            self.visited(by, Visit { at, from, asked: asked.clone(), status: 200, bytes });
        }
    }
}
