//! Sends the requests of a `load` at a fixed rate, regardless of the responses.
//!
//! A successful request costs one event: its path and latency are computed when it is sent. Only a request that needs a
//! retransmission or calls other services enters the request table.
//!
//! Source: docs/architecture.md §4 (`load`).

use super::event::{ClientId, Event};
use super::requests::{arrives, plain_page, processing_time};
use super::{ClientEvent, RequestOrigin, World};
use crate::engine::{Duration, Time};
use crate::swarm::daemon::engine::access_log::{AccessLogEntry, HttpRequest, MAX_ACCESS_LOG_ENTRIES};
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::path::PacketOutcome;
use crate::swarm::requests::load::balancer::{CHECK_INTERVAL, Probe};
use std::net::Ipv4Addr;
use std::sync::Arc;

#[doc(hidden)]
pub use self::{LoadParameters as Clients, Outage as Gap};
pub use crate::swarm::requests::load::{Load, LoadParameters, Outage, RequestStats};

impl World {
    /// Starts a load and returns its number. `client` is woken when the last request has finished.
    pub fn load(&mut self, clients: LoadParameters, client: ClientId) -> u32 {
        self.start_load(clients, &[], None, client)
    }

    /// Totals over the requests of every load so far.
    pub fn requests(&self) -> &RequestStats {
        &self.env.asking.traffic.overall
    }

    /// Like [`Self::load`]. With several `targets`, the requests go through an external load balancer.
    pub(crate) fn start_load(
        &mut self,
        clients: LoadParameters,
        targets: &[Ipv4Addr],
        terminal: Option<usize>,
        client: ClientId,
    ) -> u32 {
        let load = Load::new(clients, targets, terminal, client, self.now());
        let number = client.0;
        self.env.asking.loads.insert(number, load);
        self.env.kernel.schedule_in(Duration::ZERO, Event::Client(number));
        number
    }

    /// Runs the external load balancer's health checks if they are due.
    fn check_targets(&mut self, number: u32) {
        let now = self.now();
        let Some(load) = self.env.asking.loads.get_mut(&number) else { return };
        let Some(mut balancer) = load.balancer.take_if(|balancer| balancer.next_check <= now) else { return };
        let LoadParameters { from, to: (_, port), .. } = load.parameters;
        balancer.check(now, |address| {
            // A check passes through the routing mesh like any connection, so a dead backend can fail a healthy node's check.
            let connection = Connection::new(from, (address, port), now, Some(CHECK_INTERVAL));
            let rng = self.env.seed.key("health check", &(number, address.to_bits(), now.nanos()));
            let sent = self.send(&connection, rng, 0, false);
            match sent.fate {
                _ if sent.travel > CHECK_INTERVAL => Probe::Unanswered,
                PacketOutcome::Taken { .. } | PacketOutcome::Held => Probe::Accepted,
                PacketOutcome::Silence | PacketOutcome::NoRoute => Probe::Unanswered,
                PacketOutcome::Refused | PacketOutcome::Reset | PacketOutcome::Echo | PacketOutcome::Unreachable => {
                    Probe::Rejected
                }
            }
        });
        self.env.asking.loads.entry(number).and_modify(|load| load.balancer = Some(balancer));
    }

    /// Handles a load's timer, which fires for each request and each round of health checks.
    pub(super) fn on_load_timer(&mut self, number: u32) {
        self.check_targets(number);
        let now = self.env.kernel.now();
        let Some(load) = self.env.asking.loads.get_mut(&number) else { return };
        let request_due = load.span().1 <= now;
        load.sent += u64::from(request_due);
        let (came, LoadParameters { from, mut to, count, patience, .. }) = (load.sent, load.parameters);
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
        let rng = self.env.seed.key("load", &(number, came));
        // The last request is always traced, so that `why` has one to explain.
        let last = came == count;
        let sent = self.send(&connection, rng, 0, last);
        if let PacketOutcome::Taken { by, seen, .. } = sent.fate
            && !last
        {
            let container = self.hosts[by.host.index()].engine.containers.get(&by.container);
            if let Some(container) = container.filter(|container| {
                container.behaviour.asks().next().is_none() && arrives(&container.behaviour, sent.narrow)
            }) {
                let latency = sent.travel + sent.data + processing_time(&container.behaviour, rng);
                if latency <= patience {
                    if let Some(load) = self.env.asking.loads.get_mut(&number) {
                        load.record_success(by, latency, &mut self.env.asking.traffic);
                        if count - came < MAX_ACCESS_LOG_ENTRIES as u64 {
                            load.access_log.push((now + latency, by, seen));
                        }
                    }
                    return self.finish_load_if_done(number);
                }
            }
        }
        self.track_sent_request(connection, sent, RequestOrigin::Load(number));
    }

    /// Records the outcome of a request that went through the request table.
    pub(super) fn record_load_outcome(
        &mut self,
        number: u32,
        request: u64,
        started: Time,
        outcome: Outcome,
        latency: Duration,
    ) {
        let Some(load) = self.env.asking.loads.get_mut(&number) else { return };
        match &outcome {
            Outcome::Answered(page) if page.status < 500 => {
                load.record_success(page.by, latency, &mut self.env.asking.traffic)
            }
            failed => {
                load.record_failure(started, failed.word(), &mut self.env.asking.traffic);
                load.last_failed = load.last_failed.max(Some(request));
            }
        }
        self.finish_load_if_done(number);
    }

    fn finish_load_if_done(&mut self, number: u32) {
        let Some(load) =
            self.env.asking.loads.get_mut(&number).filter(|load| load.stats.total == load.parameters.count)
        else {
            return;
        };
        self.env.told.push(ClientEvent::Timer { client: load.client, number: 0 });
        let http_request = Arc::<HttpRequest>::default();
        for (at, endpoint, from) in std::mem::take(&mut load.access_log) {
            let container = self.hosts[endpoint.host.index()].engine.containers.get(&endpoint.container);
            let bytes = container.map_or(0, |container| plain_page(container).len());
            self.log_access(endpoint, AccessLogEntry { at, from, asked: http_request.clone(), status: 200, bytes });
        }
    }
}
