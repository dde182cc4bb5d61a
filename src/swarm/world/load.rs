//! Sends the requests of a `load` at a fixed rate, regardless of the responses.
//!
//! A successful request costs one event: its path and latency are computed when it is sent. Only a request that needs a
//! retransmission or calls other services enters the request table.
//!
//! Source: docs/architecture.md §4 (`load`).

use super::event::{ClientId, Event};
use super::requests::{arrives, plain_page, work};
use super::{Asker, Told, World};
use crate::engine::{Duration, Time};
use crate::swarm::daemon::engine::access_log::{Asked, KEPT, Visit};
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::path::Fate;
use crate::swarm::requests::load::balancer::{CHECK_INTERVAL, Probe};
use std::net::Ipv4Addr;
use std::sync::Arc;

pub use crate::swarm::requests::load::{Clients, Gap, Load, RequestStats};

impl World {
    /// Starts a load and returns its number. `client` is woken when the last request has finished.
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
        let load = Load::new(clients, targets, terminal, asker, self.now());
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
        // The last request is always traced, so that `why` has one to explain.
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

    /// Records the outcome of a request that went through the request table.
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
