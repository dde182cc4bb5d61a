//! Sends the requests of a `load` on schedule, regardless of the responses.
//!
//! A successful request costs one event: its path and latency are computed when it is sent. Only a request that needs a
//! retransmission, passes a proxy, calls other services or can queue enters the request table.
//!
//! Source: docs/internals/architecture.md §4 (`load`).

use super::dataplane::NetworkAccess;
use super::event::{ClientId, Event};
use super::requests::{default_response_body, processing_time, responds_alone};
use super::{ClientEvent, RequestOrigin, World};
use crate::engine::limits::MAX_REQUESTS_IN_FLIGHT;
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::swarm::daemon::engine::access_log::{AccessLogEntry, MAX_ACCESS_LOG_ENTRIES, has_page};
use crate::swarm::network::connection::{Connection, Outcome};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::PacketOutcome;
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::activity::{BackendName, Route};
use crate::swarm::requests::client::Network;
use crate::swarm::requests::criterion::Criterion;
use crate::swarm::requests::load::Attempt;
use crate::swarm::requests::load::balancer::{CHECK_INTERVAL, Probe};
use crate::swarm::requests::table::OpenRequest;
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

pub use crate::swarm::requests::load::{Load, LoadParameters, RequestStats};

/// How often a background load writes the access logs and trims its lists.
const UPKEEP_SECONDS: i64 = 1;

impl World {
    /// Starts a load and returns its number. `client` is woken when the last request has finished.
    #[cfg(feature = "internals")]
    pub fn load(&mut self, parameters: LoadParameters, client: ClientId) -> u32 {
        self.start_load(parameters, &[], None, client)
    }

    /// Totals over the requests of every load so far.
    pub fn requests(&self) -> &RequestStats {
        &self.env.requests.traffic.overall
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
        self.env.requests.loads.insert(number, load);
        self.env.requests.loads_started += 1;
        self.env.kernel.schedule_in(Duration::ZERO, Event::LoadTimer(number));
        number
    }

    /// Makes a load send no further requests. It finishes when those in flight have.
    pub(crate) fn stop_load(&mut self, number: u32) {
        let Some(load) = self.env.requests.loads.get_mut(&number) else { return };
        load.parameters.count = load.parameters.count.min(load.sent);
        self.finish_load_if_done(number);
    }

    /// Writes the access logs of a background load and trims it, after its last request in each period.
    fn maintain_load(&mut self, number: u32) {
        let period = |time: Time| (time - Time::ZERO).as_secs() / UPKEEP_SECONDS;
        let (now, hosts) = (self.now(), &self.hosts);
        let is_due = |load: &&mut Load| load.is_background && period(load.span().1) != period(now);
        if let Some(load) = self.env.requests.loads.get_mut(&number).filter(is_due) {
            load.trim(|endpoint| hosts[endpoint.host.index()].engine.containers.contains_key(&endpoint.container));
            self.write_access_logs(number);
        }
    }

    /// Runs the external load balancer's health checks if they are due.
    fn check_targets(&mut self, number: u32) {
        let now = self.now();
        let Some(load) = self.env.requests.loads.get_mut(&number) else { return };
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
        self.env.requests.loads.entry(number).and_modify(|load| load.balancer = Some(balancer));
    }

    /// Handles a load's timer, which fires for each request, each retry and each round of health checks.
    pub(super) fn on_load_timer(&mut self, number: u32) {
        self.check_targets(number);
        let now = self.env.kernel.now();
        let Some(load) = self.env.requests.loads.get_mut(&number).filter(|load| !load.is_suspended) else { return };
        if let Some(attempt) = load.retries.pop_due(now) {
            load.record_retry(&mut self.env.requests.traffic);
            return self.send_attempt(number, attempt);
        }
        if load.sent >= load.parameters.count {
            // A Poisson process can be empty, and a load that was cut short still has its timer.
            if load.sent == 0 {
                self.finish_load_if_done(number);
            }
            return;
        }
        let request_due = load.span().1 <= now;
        if request_due {
            load.advance();
            self.env.requests.traffic.last_sent = Some(now);
        }
        if load.sent < load.parameters.count {
            let next_check = load.balancer.as_ref().map_or(Time::MAX, |balancer| balancer.next_check);
            self.env.kernel.schedule(load.span().1.min(next_check), Event::LoadTimer(number));
        }
        if request_due {
            let gap = if self.env.rules.requests_decide_serving { load.span().1 - now } else { load.parameters.every };
            let attempt = Attempt { index: load.sent, gap, ..Attempt::default() };
            self.send_attempt(number, attempt);
            self.maintain_load(number);
        }
    }

    fn send_attempt(&mut self, number: u32, attempt: Attempt) {
        let now = self.env.kernel.now();
        if self.env.requests.open.len() >= MAX_REQUESTS_IN_FLIGHT && !self.env.requests.servers.is_empty() {
            self.env.exceed_limit(t!(load_in_flight_limit, limit = MAX_REQUESTS_IN_FLIGHT));
            self.env.requests.traffic.is_incomplete = true;
            self.env.requests.loads.entry(number).and_modify(Load::cut_short);
            return self.finish_load_if_done(number);
        }
        let Some(load) = self.env.requests.loads.get_mut(&number) else { return };
        let LoadParameters { from, mut to, count, timeout, .. } = load.parameters;
        if let Some(balancer) = &mut load.balancer {
            to.0 = balancer.pick();
        }
        let rng = match attempt.retry {
            0 => self.env.seed.key("load", &(number, attempt.index)),
            retry => self.env.seed.key("load.retry", &(number, attempt.index, retry)),
        };
        if let Some(name) = load.name.clone() {
            let network = NetworkAccess { hosts: &self.hosts, env: &self.env, source: from };
            match network.lookup(&name, true, rng) {
                Answer::Addresses(addresses) if !addresses.is_empty() => to.0 = addresses[0],
                _ => {
                    let request = self.record_failed_lookup(from, &name, false, Some(RequestOrigin::Load(number)));
                    return self.record_load_outcome(number, (attempt, now), Some(request), &Outcome::NoName);
                }
            }
        }
        let connection = Connection::new(from, to, now, Some(timeout));
        // The last request is always traced, so that `why` has one to explain.
        let last = attempt.index == count;
        let sent = self.send(&connection, rng, 0, last);
        let mut queues = false;
        if let PacketOutcome::Taken { by: backend, seen: source_address, port, .. } = sent.outcome
            && !last
            && let is_accepted = self.accepts_plain_page(number, backend)
            && let Some(container) = self.hosts[backend.host.index()].engine.containers.get(&backend.container)
        {
            queues = container.contents.server.cpu.queues();
            let latency = sent.handshake_rtt + sent.request_rtt + processing_time(&container.behaviour, rng);
            let is_rejected = self.env.rules.requests_decide_serving && container.rejects_browsers(to.1, port);
            let is_certain = sent.lossy_links.is_empty() && !is_rejected && is_accepted;
            if !queues && is_certain && responds_alone(container, sent.bottleneck) && latency <= timeout {
                if let Some(load) = self.env.requests.loads.get_mut(&number) {
                    load.record_success(
                        backend,
                        (now - attempt.delay, attempt.delay + latency),
                        &mut self.env.requests.traffic,
                    );
                    if load.is_background || count - attempt.index < MAX_ACCESS_LOG_ENTRIES as u64 {
                        load.access_log.push((now + latency, backend, source_address));
                    }
                }
                self.record_route(Route::served(&connection, backend), false);
                return self.finish_load_if_done(number);
            }
        }
        let Some(request) = self.env.requests.loads.get(&number).map(|load| load.request.clone()) else { return };
        let open = OpenRequest::new(connection, RequestOrigin::Load(number));
        self.track_sent_request(OpenRequest { request, attempt, traced: !queues, ..open }, sent);
    }

    /// Whether a load accepts what a backend responds by itself. Looking up a file would cost as much as the rest of a
    /// request, so a page that was found is remembered until the routes change.
    fn accepts_plain_page(&mut self, number: u32, backend: Endpoint) -> bool {
        let revision = self.routes_revision();
        let Some(load) = self.env.requests.loads.get_mut(&number) else { return false };
        let criterion = load.request.criterion;
        if criterion == Criterion::ServiceWorks {
            return true;
        }
        if load.has_page.0 != revision {
            load.has_page = (revision, Default::default());
        }
        if load.has_page.1.contains(&backend) {
            return true;
        }
        let host = &self.hosts[backend.host.index()];
        let Some(container) = host.engine.containers.get(&backend.container) else { return false };
        let is_accepted =
            criterion.accepts_status(200) && has_page(container, &host.engine.paths, load.request.server_path());
        if is_accepted {
            load.has_page.1.insert(backend);
        }
        is_accepted
    }

    /// Notes a finished request for display, with the name of its backend.
    pub(super) fn record_route(&mut self, route: Route, is_subrequest: bool) {
        let now = self.now();
        let activity = &mut self.env.requests.traffic.activity;
        activity.record(now, route, is_subrequest);
        if let Some(backend) = route.backend
            && !activity.names.contains_key(&backend)
            && let Some(container) = self.hosts[backend.host.index()].engine.containers.get(&backend.container)
        {
            let name = container.task().map_or_else(|| container.name.to_string(), |task| task.name());
            let service = container.task().map(|task| task.service_name.clone());
            Arc::make_mut(&mut activity.names).insert(backend, BackendName { name, service });
        }
    }

    /// Records the outcome of an attempt that was `sent` through the request table, or plans its retry. `trace` is the
    /// number under which `why` can find it.
    pub(super) fn record_load_outcome(
        &mut self,
        number: u32,
        (attempt, sent): (Attempt, Time),
        trace: Option<u64>,
        outcome: &Outcome,
    ) {
        let (now, seed, first_sent) = (self.now(), self.env.seed, sent - attempt.delay);
        let Some(load) = self.env.requests.loads.get_mut(&number) else { return };
        let criterion = load.request.criterion;
        if let Outcome::Answered(response) = outcome
            && criterion.accepts(response)
        {
            load.record_success(response.by, (first_sent, now - first_sent), &mut self.env.requests.traffic);
            return self.finish_load_if_done(number);
        }
        let rng = || seed.key("load.backoff", &(number, attempt.index, attempt.retry));
        match load.retries.plan(attempt, sent, now, rng) {
            Some(at) => {
                load.last_failed = load.last_failed.max(trace);
                self.env.kernel.schedule(at, Event::LoadTimer(number));
            }
            None => self.record_load_failure(number, (attempt, first_sent), criterion.word(outcome), trace),
        }
    }

    fn record_load_failure(
        &mut self,
        number: u32,
        (attempt, sent): (Attempt, Time),
        kind: &'static str,
        trace: Option<u64>,
    ) {
        let is_first = attempt.index == 1 && self.env.rules.requests_decide_serving;
        let continues = if is_first { self.env.requests.unended_outage(number) } else { None };
        let Some(load) = self.env.requests.loads.get_mut(&number) else { return };
        load.record_failure((sent, sent + attempt.gap), continues, kind, &mut self.env.requests.traffic);
        load.last_failed = load.last_failed.max(trace);
        self.finish_load_if_done(number);
    }

    fn finish_load_if_done(&mut self, number: u32) {
        let Some(load) =
            self.env.requests.loads.get_mut(&number).filter(|load| load.stats.total == load.parameters.count)
        else {
            return;
        };
        self.env.client_events.push(ClientEvent::Timer { client: load.client, number: 0 });
        self.write_access_logs(number);
    }

    fn write_access_logs(&mut self, number: u32) {
        let Some(load) = self.env.requests.loads.get_mut(&number) else { return };
        let http_request = Arc::clone(&load.request);
        let mut batches: Vec<(Endpoint, Vec<(Time, Ipv4Addr)>)> = Vec::new();
        let mut batch_of = BTreeMap::new();
        for (at, server, from) in std::mem::take(&mut load.access_log) {
            // Each line of a followed log sets a timer, so those keep their order among the servers.
            let is_followed = self.host(server.host).engine.is_log_followed(server.container);
            let index = if is_followed { batches.len() } else { *batch_of.entry(server).or_insert(batches.len()) };
            if index == batches.len() {
                batches.push((server, Vec::new()));
            }
            batches[index].1.push((at, from));
        }
        for (server, requests) in batches {
            let Some(container) = self.host(server.host).engine.containers.get(&server.container) else { continue };
            let bytes = default_response_body(container).len();
            let entries = requests.into_iter().map(|(at, from)| AccessLogEntry {
                at,
                from,
                asked: http_request.clone(),
                status: 200,
                bytes,
            });
            self.log_access(server, entries);
        }
    }
}
