//! Sends the requests of a `load` at a fixed rate, regardless of the responses.
//!
//! A successful request costs one event: its path and latency are computed when it is sent. Only a request that needs a
//! retransmission, passes a proxy or calls other services enters the request table.
//!
//! Source: docs/architecture.md §4 (`load`).

use super::dataplane::NetworkAccess;
use super::event::{ClientId, Event};
use super::requests::{default_response_body, processing_time, response_fits_mtu};
use super::{ClientEvent, RequestOrigin, World};
use crate::engine::{Duration, Time};
use crate::swarm::daemon::engine::access_log::{AccessLogEntry, HttpRequest, MAX_ACCESS_LOG_ENTRIES};
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::PacketOutcome;
use crate::swarm::requests::activity::Route;
use crate::swarm::requests::client::Network;
use crate::swarm::requests::load::balancer::{CHECK_INTERVAL, Probe};
use std::net::Ipv4Addr;
use std::sync::Arc;

#[doc(hidden)]
pub use self::{LoadParameters as Clients, Outage as Gap};
pub use crate::swarm::requests::load::{Load, LoadParameters, Outage, RequestStats};

impl World {
    /// Starts a load and returns its number. `client` is woken when the last request has finished.
    pub fn load(&mut self, parameters: LoadParameters, client: ClientId) -> u32 {
        self.start_load(parameters, &[], None, client)
    }

    /// Totals over the requests of every load so far.
    pub fn requests(&self) -> &RequestStats {
        &self.env.asking.traffic.overall
    }

    /// Like [`Self::load`]. With several `targets`, the requests go through an external load balancer.
    pub(crate) fn start_load(
        &mut self,
        parameters: LoadParameters,
        targets: &[Ipv4Addr],
        terminal: Option<usize>,
        client: ClientId,
    ) -> u32 {
        let load = Load::new(parameters, targets, terminal, client, self.now());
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
            match sent.outcome {
                _ if sent.handshake_rtt > CHECK_INTERVAL => Probe::NoResponse,
                PacketOutcome::Taken { .. } | PacketOutcome::Held => Probe::Accepted,
                PacketOutcome::Silence | PacketOutcome::NoRoute => Probe::NoResponse,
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
        let (sent_count, LoadParameters { from, mut to, count, patience: timeout, .. }) = (load.sent, load.parameters);
        if sent_count < count {
            let next_check = load.balancer.as_ref().map_or(Time::MAX, |balancer| balancer.next_check);
            self.env.kernel.schedule(load.span().1.min(next_check), Event::Client(number));
        }
        if !request_due {
            return;
        }
        if let Some(balancer) = &mut load.balancer {
            to.0 = balancer.pick();
        }
        let rng = self.env.seed.key("load", &(number, sent_count));
        if let Some(name) = load.name.clone() {
            let network = NetworkAccess { hosts: &self.hosts, env: &self.env, source: from };
            match network.lookup(&name, true, rng) {
                Answer::Addresses(addresses) if !addresses.is_empty() => to.0 = addresses[0],
                _ => {
                    let request = self.nameless(from, &name, false);
                    return self.record_load_outcome(number, request, now, Outcome::NoName, Duration::ZERO);
                }
            }
        }
        let connection = Connection::new(from, to, now, Some(timeout));
        // The last request is always traced, so that `why` has one to explain.
        let last = sent_count == count;
        let sent = self.send(&connection, rng, 0, last);
        if let PacketOutcome::Taken { by: backend, seen: source_address, .. } = sent.outcome
            && !last
        {
            let container = self.hosts[backend.host.index()].engine.containers.get(&backend.container);
            if let Some(container) = container.filter(|container| {
                container.behaviour.asks().next().is_none()
                    && container.proxy().is_none()
                    && response_fits_mtu(&container.behaviour, sent.bottleneck)
            }) {
                let latency = sent.handshake_rtt + sent.request_rtt + processing_time(&container.behaviour, rng);
                if latency <= timeout {
                    if let Some(load) = self.env.asking.loads.get_mut(&number) {
                        load.record_success(backend, latency, &mut self.env.asking.traffic);
                        if count - sent_count < MAX_ACCESS_LOG_ENTRIES as u64 {
                            load.access_log.push((now + latency, backend, source_address));
                        }
                    }
                    self.env.asking.traffic.activity.record(now, Route::served(&connection, backend), false);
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
            Outcome::Answered(response) if !response.is_error() => {
                load.record_success(response.by, latency, &mut self.env.asking.traffic)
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
            let bytes = container.map_or(0, |container| default_response_body(container).len());
            self.log_access(endpoint, AccessLogEntry { at, from, asked: http_request.clone(), status: 200, bytes });
        }
    }
}
