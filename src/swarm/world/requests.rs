//! Advances the requests in the request table, from the first packet to the response or the failure.
//!
//! A request is modelled as a flow. The path of its first packet is computed for each transmission, and its round-trip
//! time is sampled from the links' latencies. A server that depends on other services sends requests to them before it
//! responds.
//!
//! Source: networking.md §5.3, §7.

mod cpu;
mod datagram;
mod exec;
mod keep_alive;
pub(super) mod probe;
mod proxy;
mod serve;

use super::dataplane::dns;
use super::dataplane::transit::{SentPacket, send_first_packet};
use super::event::Event;
use super::{ClientEvent, Env, World};
use crate::engine::limits::MAX_CALLS_PER_REQUEST;
use crate::engine::{Duration, Key, Time};
use crate::i18n::{Text, t};
use crate::net::RETRANSMISSION_LIMIT;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::access_log::{
    AccessLogEntry, StaticResponse, default_page_text, has_access_log, static_response,
};
use crate::swarm::daemon::image::{ImageBehaviour, familiar, without_digest};
use crate::swarm::daemon::registry::Storage;
use crate::swarm::network::connection::{ConnectStep, Connection, HttpPage, Outcome, RequestTimeouts};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::{MtuBottleneck, PacketOutcome, RequestSource, Step};
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::HttpRequest;
use crate::swarm::requests::activity::Route;
use crate::swarm::requests::client::JournalEntry;
use crate::swarm::requests::criterion::Criterion;
use crate::swarm::requests::programs::Url;
use crate::swarm::requests::table::{OpenRequest, RequestOrigin, Stage};
use crate::swarm::requests::trace::{RequestTrace, StoredTrace, Target};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The size of the headers in a response's first packet, in bytes.
const HEADER_BYTES: i64 = 200;
/// Maximum depth of nested requests between services.
const MAX_CALL_DEPTH: u32 = 8;

/// Whether an image's response fits the path's MTU. One that does not is dropped silently.
fn response_fits_mtu(image: &ImageBehaviour, bottleneck: Option<MtuBottleneck>) -> bool {
    bottleneck.is_none_or(|bottleneck| image.page + HEADER_BYTES <= i64::from(bottleneck.fits))
}

/// Whether a server responds without asking another, and its response reaches the client.
pub(super) fn responds_alone(container: &Container, bottleneck: Option<MtuBottleneck>) -> bool {
    container.behaviour.asks().next().is_none()
        && container.proxy().is_none()
        && response_fits_mtu(&container.behaviour, bottleneck)
}

/// The response of a server that has no dependencies.
pub(super) fn default_response_body(container: &Container) -> String {
    HttpPage::of(&default_page_text(container))
}

/// A server's processing time, which varies by 20 % either way.
pub(super) fn processing_time(image: &ImageBehaviour, rng: Key) -> Duration {
    let base = image.answers_after.as_nanos().unsigned_abs();
    Duration::from_nanos((base - base / 5 + rng.below(u64::MAX, base * 2 / 5)) as i64)
}

impl Env {
    /// Enters `stage` until the given time, or until the client times out.
    fn wait_in_stage(&mut self, number: u64, until: Time, stage: Stage) {
        let Some(open) = self.requests.open.get_mut(&number) else { return };
        let (until, stage) = match open.connection.limit {
            // A proxy's read timeout can pass while it connects again to a server whose backlog was full.
            Some(limit) if limit < until => (limit.max(self.kernel.now()), Stage::Done(Outcome::NoAnswer)),
            _ => (until, stage),
        };
        open.stage = stage;
        self.kernel.schedule(until, Event::RequestTimer(number));
        if let Some(server) = open.server.filter(|_| open.served.is_some()) {
            self.release_worker(server, number);
        }
    }
}

impl World {
    /// Starts a request and returns its number. `reply_to` gets the outcome.
    pub fn ask(
        &mut self,
        from: RequestSource,
        to: (Ipv4Addr, u16),
        timeouts: impl Into<RequestTimeouts>,
        reply_to: RequestOrigin,
    ) -> u64 {
        let connection = Connection::new(from, to, self.now(), timeouts);
        let native = matches!(reply_to, RequestOrigin::Program(..) | RequestOrigin::Load(_));
        let request = Arc::new(HttpRequest { native, ..HttpRequest::default() });
        self.start_request(OpenRequest { request, ..OpenRequest::new(connection, reply_to) })
    }

    fn start_request(&mut self, open: OpenRequest) -> u64 {
        let number = self.env.requests.insert(open);
        self.on_request_timer(number);
        number
    }

    /// Adds a request to the table whose first packet has already been sent.
    pub(super) fn track_sent_request(&mut self, open: OpenRequest, mut sent: SentPacket) {
        let connection = open.connection.clone();
        if sent.hops.is_empty() && open.traced {
            self.explain(&connection, &mut sent);
        }
        let number = self.env.requests.insert(open);
        self.after_first_packet(number, connection, sent, self.env.kernel.now());
    }

    /// Adds the hops to a packet that was sent without them, because its request was expected to succeed.
    fn explain(&self, connection: &Connection, sent: &mut SentPacket) {
        let ends = (connection.from, connection.to);
        sent.hops = send_first_packet(&self.hosts, &self.env, ends, sent.entry, sent.draw, true).hops;
    }

    /// Records a failed DNS lookup as a request, so that `why` can explain it. Returns its number. `is_subrequest` marks
    /// a subrequest.
    pub fn nameless(&mut self, from: RequestSource, name: &str, is_subrequest: bool) -> u64 {
        self.record_failed_lookup(from, name, is_subrequest, None)
    }

    /// Like [`Self::nameless`]. With its `origin`, the trace is kept for as long as a load names it.
    pub(super) fn record_failed_lookup(
        &mut self,
        from: RequestSource,
        name: &str,
        is_subrequest: bool,
        origin: Option<RequestOrigin>,
    ) -> u64 {
        let (resolver, reason) = dns::lookup_failure(&self.hosts, &self.env, from, name);
        let step = Step::new(resolver, reason);
        let (now, number) = (self.now(), self.env.requests.next_id());
        let trace = RequestTrace {
            number,
            from,
            to: Target::Name(name.into()),
            begun: now,
            tries: vec![now],
            parts: Vec::new(),
            entry: None,
            for_another: is_subrequest,
            outcome: Some(Outcome::NoName),
            took: Duration::ZERO,
            criterion: Criterion::default(),
        };
        let load_request = origin.and_then(|origin| self.env.requests.load_request(number, origin));
        self.env.requests.record_trace(StoredTrace::new(trace, vec![vec![step]], load_request));
        number
    }

    /// Records the failed lookups among a program's journal entries.
    pub fn names_failed<'a>(&mut self, from: RequestSource, entries: impl IntoIterator<Item = &'a JournalEntry>) {
        for entry in entries {
            if let JournalEntry::Name(name, Answer::NoSuchName | Answer::Failed) = entry {
                self.nameless(from, name, false);
            }
        }
    }

    /// A request's randomness depends only on its endpoints and start time, so adding a request does not affect any
    /// other.
    fn request_rng(&self, connection: &Connection) -> Key {
        self.env.seed.key("request", &(connection.from, connection.to, connection.begun.nanos()))
    }

    /// Handles a request's timer.
    pub(super) fn on_request_timer(&mut self, number: u64) {
        let now = self.env.kernel.now();
        if let Some(host) = self.env.requests.servers.take_timer(number, now) {
            return self.on_cpu_timer(host);
        }
        let Some(open) = self.env.requests.open.get_mut(&number) else { return };
        let timed_out = open.connection.limit.is_some_and(|limit| now >= limit);
        match std::mem::replace(&mut open.stage, Stage::Opening) {
            Stage::Opening => self.send_first(number),
            stage @ Stage::InTransit { endpoint: server, source, return_latency: return_time, due } => {
                if let Some(hop) = self.env.lost_segment(number, false) {
                    self.on_segment_lost(number, Some(stage), due, return_time * 2, hop);
                } else if !self.handle_raw_connection(number, server, source, return_time) {
                    self.request_arrived(number, server, source, return_time);
                }
            }
            Stage::Working { .. } if timed_out => self.finish_request(number, Outcome::NoAnswer),
            working @ Stage::Working { .. } => open.stage = working,
            Stage::Resending { endpoint, page, return_latency, since } => {
                self.transmit_response(number, endpoint, page, return_latency, since);
            }
            Stage::Done(outcome) => self.finish_request(number, outcome),
        }
    }

    /// Sends attempt number `attempt` of a connection's first packet, and commits the load balancer's choice.
    pub(super) fn send(&mut self, connection: &Connection, rng: Key, attempt: u64, explain: bool) -> SentPacket {
        let Connection { from, to, entry, .. } = *connection;
        let sent = send_first_packet(&self.hosts, &self.env, (from, to), entry, (rng, attempt), explain);
        if let Some(entry) = sent.entry.filter(|_| sent.fresh) {
            entry.take(self.host_mut(entry.host).0);
            // The next connection goes to another backend.
            self.env.changes.network += 1;
            self.env.note_routine_change();
            self.check_backend_choice(&entry);
        }
        sent
    }

    /// Sends or retransmits the first packet.
    fn send_first(&mut self, number: u64) {
        let now = self.env.kernel.now();
        let Some(open) = self.env.requests.open.get(&number) else { return };
        let (connection, traced) = (open.connection.clone(), open.traced);
        let rng = self.request_rng(&connection);
        let mut sent = self.send(&connection, rng, connection.tries.len() as u64, traced);
        if !traced && !matches!(sent.outcome, PacketOutcome::Taken { .. }) {
            self.explain(&connection, &mut sent);
            self.env.requests.open.entry(number).and_modify(|open| open.traced = true);
        }
        self.after_first_packet(number, connection, sent, now);
    }

    /// Continues a request according to the outcome of its first packet.
    fn after_first_packet(&mut self, number: u64, mut connection: Connection, sent: SentPacket, now: Time) {
        let SentPacket { outcome: packet_outcome, entry, bottleneck, handshake_rtt, request_rtt, hops, .. } = sent;
        (connection.entry, connection.narrow) = (entry, bottleneck);
        // Nothing is retransmitted while an ARP query is pending.
        if !connection.only_waits(packet_outcome) {
            connection.record_attempt(now, hops);
        }
        if packet_outcome == PacketOutcome::NoRoute && !connection.has_asked() {
            connection.joins_question(self.env.requests.arp_lookup_start(connection.from, connection.to.0, now));
        }
        let next = connection.looked(packet_outcome, now);
        let limit = connection.connect_by;
        let Some(open) = self.env.requests.open.get_mut(&number) else { return };
        open.connection = connection;
        open.lossy_links = sent.lossy_links;
        match next {
            ConnectStep::Look(at) => {
                self.env.kernel.schedule(at, Event::RequestTimer(number));
            }
            ConnectStep::Taken { by: server, seen: source } => match limit {
                // The client times out during the handshake.
                Some(limit) if limit <= now + handshake_rtt => {
                    open.stage = Stage::Done(Outcome::TimedOut);
                    self.env.kernel.schedule(limit, Event::RequestTimer(number));
                }
                _ => {
                    let return_time = request_rtt / 2;
                    let due = now + handshake_rtt + (request_rtt - return_time);
                    let stage = Stage::InTransit { endpoint: server, source, return_latency: return_time, due };
                    self.env.wait_in_stage(number, due, stage);
                }
            },
            ConnectStep::Over(at, outcome) => {
                // A refusal takes a round trip, like a handshake.
                let needs_round_trip = matches!(outcome, Outcome::Refused | Outcome::Reset);
                let at = if needs_round_trip { now + handshake_rtt } else { at };
                open.stage = Stage::Done(outcome);
                self.env.kernel.schedule(at, Event::RequestTimer(number));
            }
        }
    }

    /// Handles a request that has reached the server, which first calls its dependencies if it has any.
    fn request_arrived(&mut self, number: u64, server: Endpoint, source: Ipv4Addr, return_time: Duration) {
        let container = self.hosts[server.host.index()].engine.containers.get(&server.container);
        let Some(container) = container.filter(|container| container.runs()) else {
            return self.env.wait_in_stage(number, self.now() + return_time, Stage::Done(Outcome::Reset));
        };
        let (is_proxy, calls_others) = (container.proxy().is_some(), container.behaviour.asks().next().is_some());
        let queues = container.contents.server.cpu.queues();
        let port = self.env.requests.open.get(&number).map_or(0, |open| open.connection.accepted_port);
        if container.has_unknown_ports() && !container.listens(port.into()) {
            let image = familiar(without_digest(&container.image));
            let assumption = t!(proxy_port_assumed, image, port = port.to_string());
            self.env.assume(assumption);
        }
        if queues {
            return self.enqueue(number, server, source, return_time);
        }
        if !is_proxy && (!calls_others || self.depth(number) >= MAX_CALL_DEPTH) {
            return self.build_response(number, server, source, return_time, &[]);
        }
        let Some(open) = self.env.requests.open.get_mut(&number) else { return };
        open.stage =
            Stage::Working { endpoint: server, source, return_latency: return_time, responses: Vec::new(), calls: 0 };
        if let Some(limit) = open.connection.limit {
            self.env.kernel.schedule(limit, Event::RequestTimer(number));
        }
        if is_proxy { self.proxy_request(number, server, source) } else { self.call_next_dependency(number) }
    }

    /// The nesting depth of a request.
    fn depth(&self, number: u64) -> u32 {
        match self.env.requests.open.get(&number).map(|open| open.origin) {
            Some(RequestOrigin::Program(_, depth)) => depth,
            _ => 0,
        }
    }

    /// Calls the server's next dependency, or responds if there is none left.
    fn call_next_dependency(&mut self, number: u64) {
        let Some(open) = self.env.requests.open.get(&number) else { return };
        let Stage::Working { endpoint: server, source, return_latency: return_time, responses: results, .. } =
            &open.stage
        else {
            return;
        };
        let (server, source, return_time, results) = (*server, *source, *return_time, results.clone());
        if self.defer_if_frozen(number, server) {
            return;
        }
        let host = &self.hosts[server.host.index()];
        let container = host.engine.containers.get(&server.container).filter(|container| container.runs());
        let Some(container) = container else {
            return self.env.wait_in_stage(number, self.now() + return_time, Stage::Done(Outcome::Reset));
        };
        let Some(url) = container.behaviour.asks().nth(results.len()).cloned() else {
            return self.build_response(number, server, source, return_time, &results);
        };
        if self.env.requests.count_call(number) > MAX_CALLS_PER_REQUEST {
            self.env.exceed_limit(t!(traffic_call_limit, limit = MAX_CALLS_PER_REQUEST));
            let text = format!("more than {MAX_CALLS_PER_REQUEST} calls for one request");
            let page = Arc::new(HttpPage { status: 500, text, file: None, by: server, seen: source });
            return self.env.wait_in_stage(number, self.now() + return_time, Stage::Done(Outcome::Answered(page)));
        }
        let (name, port) = host_and_port(&url);
        let rng =
            self.env.seed.key("request.name", &(server.container.0, results.len(), self.env.kernel.now().nanos()));
        let from = RequestSource::Container(server);
        let reply_to = RequestOrigin::Program(number, self.depth(number) + 1);
        match dns::resolve(host, container, name, rng, &self.env) {
            Answer::Addresses(found) => {
                // `ask` may finish the request before it returns the number.
                let subrequest = self.env.requests.last_id + 1;
                self.record_subrequest(number, &url, subrequest);
                let connection = Connection::new(from, (found[0], port), self.now(), None);
                let (native, proxy_path) = (true, Some(Url::parse(&url).path));
                let request = Arc::new(HttpRequest { native, proxy_path, ..HttpRequest::for_host(name, port, None) });
                self.start_request(OpenRequest { request, ..OpenRequest::new(connection, reply_to) });
            }
            _ => {
                let subrequest = self.record_failed_lookup(from, name, true, Some(reply_to));
                self.record_subrequest(number, &url, subrequest);
                self.subrequest_ended(number, Outcome::NoName);
            }
        }
    }

    fn record_subrequest(&mut self, number: u64, url: &Arc<str>, subrequest: u64) {
        if let Some(open) = self.env.requests.open.get_mut(&number) {
            open.subrequests.push((url.clone(), subrequest));
        }
    }

    /// Handles the outcome of a call to a dependency.
    fn subrequest_ended(&mut self, number: u64, outcome: Outcome) {
        if let Some(forward) = self.env.forwards.remove(&number) {
            return self.upstream_ended(number, forward, outcome);
        }
        let Some(open) = self.env.requests.open.get_mut(&number) else { return };
        let Stage::Working { endpoint: server, return_latency: return_time, responses: results, .. } = &mut open.stage
        else {
            return;
        };
        let (server, return_time, at) = (*server, *return_time, results.len());
        let failed = !matches!(outcome, Outcome::Answered(_));
        results.push(outcome);
        let container = self.hosts[server.host.index()].engine.containers.get(&server.container);
        let breaks = container.is_some_and(|c| c.behaviour.breaks && at < c.behaviour.calls.len());
        if failed && breaks {
            return self.env.wait_in_stage(number, self.now() + return_time, Stage::Done(Outcome::Empty));
        }
        self.call_next_dependency(number);
    }

    /// Builds the response from the results of the server's dependencies.
    fn build_response(
        &mut self,
        number: u64,
        server: Endpoint,
        source: Ipv4Addr,
        return_time: Duration,
        results: &[Outcome],
    ) {
        let container = self.hosts[server.host.index()].engine.containers.get(&server.container);
        let Some(container) = container.filter(|container| container.runs()) else {
            return self.env.wait_in_stage(number, self.now() + return_time, Stage::Done(Outcome::Reset));
        };
        let (behaviour, mut text) = (container.behaviour.clone(), default_page_text(container));
        if !self.env.requests.open.contains_key(&number) || self.exceeds_mtu(number, server, server) {
            return;
        }
        let Some(container) = self.running_container(server) else { return };
        let open = &self.env.requests.open[&number];
        let processing = match open.served.is_some() && container.proxy().is_none() {
            // It has already passed in the CPU model.
            true => Duration::ZERO,
            false => processing_time(&behaviour, self.request_rng(&open.connection)),
        };
        let mut status = 200;
        for (at, (url, result)) in behaviour.asks().zip(results).enumerate() {
            let (name, _) = host_and_port(url);
            match result {
                Outcome::Answered(page) if Criterion::ServiceWorks.accepts(page) => {
                    text += &format!("; {name}: {}", page.text)
                }
                failed => {
                    if at < behaviour.calls.len() && !behaviour.breaks {
                        status = 500;
                    }
                    text += &format!("; {name}: {}", failed.word());
                }
            }
        }
        if status == 500
            && let Some(error) = container.runtime.database.and_then(|database| database.error.as_ref())
        {
            text = format!("{error}: {text}");
        }
        let http_request = self.env.requests.open.get(&number).map(|open| open.request.clone()).unwrap_or_default();
        let mut file = None;
        let disk = &self.hosts[server.host.index()].engine.paths;
        let registry_error = Storage::of(container, disk).and_then(|registry| {
            let headers = &self.env.requests.open.get(&number)?.request.headers;
            registry.error(&http_request.path, headers.iter().any(|(name, _)| name == "authorization"))
        });
        if let Some((code, body)) = registry_error {
            (status, text, file) = (code, body.trim_end().to_owned(), Some(body.into_bytes().into()));
        } else if status == 200 {
            match static_response(container, disk, &http_request.path) {
                StaticResponse::Itself | StaticResponse::Page(_) if !allows_method(container, http_request.method) => {
                    (status, text) = (405, "405 Not Allowed".to_owned());
                }
                StaticResponse::Itself => {}
                StaticResponse::Page(content) => {
                    let body = String::from_utf8_lossy(&content);
                    text = body.lines().find(|line| !line.trim().is_empty()).unwrap_or_default().trim().to_owned();
                    file = Some(content.clone());
                }
                StaticResponse::Nothing => (status, text) = (403, "403 Forbidden".to_owned()),
                StaticResponse::Unknown => (status, text) = (404, "404 Not Found".to_owned()),
            }
        }
        let page = Arc::new(HttpPage { status, text, file, by: server, seen: source });
        self.send_response(number, (server, source), page, processing, return_time);
    }

    /// Whether the response that `origin` generates is too large for the path from `server` to the client. If so, the
    /// client is left waiting.
    fn exceeds_mtu(&mut self, number: u64, server: Endpoint, origin: Endpoint) -> bool {
        let (Some(container), Some(origin)) = (self.running_container(server), self.running_container(origin)) else {
            return false;
        };
        let narrow = self.env.requests.open.get(&number).and_then(|open| open.connection.narrow);
        let Some(bottleneck) = narrow.filter(|_| !response_fits_mtu(&origin.behaviour, narrow)) else { return false };
        let server_name = container.task().map_or_else(|| container.name.to_string(), |task| task.name());
        let MtuBottleneck { largest, added: overhead, carries: link_mtu, ends: (a, b), .. } = bottleneck;
        let overhead_note = if overhead == 0 { Text::default() } else { t!(why_mtu_overhead, bytes = overhead) };
        let description = t!(
            why_hop_mtu_exceeded,
            bytes = origin.behaviour.page + HEADER_BYTES,
            size = largest,
            overhead = overhead_note,
            from = self.env.names[a.index()],
            to = self.env.names[b.index()],
            mtu = link_mtu
        );
        if let Some(open) = self.env.requests.open.get_mut(&number) {
            open.connection.record_step(Step::new(t!(why_hop_response, task = server_name), description));
        }
        // The server retransmits until its kernel gives up.
        self.env.wait_in_stage(number, self.now() + RETRANSMISSION_LIMIT, Stage::Done(Outcome::NoAnswer));
        true
    }

    /// Logs a request and sends its response after the processing time.
    fn send_response(
        &mut self,
        number: u64,
        (server, source): (Endpoint, Ipv4Addr),
        page: Arc<HttpPage>,
        processing: Duration,
        return_time: Duration,
    ) {
        let (at, status, bytes) = (self.now() + processing, page.status, page.html().len());
        if let Some(open) = self.env.requests.open.get(&number).filter(|open| !open.connection.unlisted) {
            let asked = open.request.clone();
            self.log_access(server, [AccessLogEntry { at, from: source, asked, status, bytes }]);
        }
        if self.expires_before(number, at) {
            return;
        }
        if self.env.requests.open.get(&number).is_some_and(|open| open.served.is_some() || !open.lossy_links.is_empty())
        {
            self.transmit_response(number, server, page, processing + return_time, self.now());
        } else {
            self.env.wait_in_stage(number, at + return_time, Stage::Done(Outcome::Answered(page)));
        }
    }

    /// Adds requests to the server's access log, if it keeps one.
    pub(super) fn log_access(&mut self, server: Endpoint, entries: impl IntoIterator<Item = AccessLogEntry>) {
        let container = self.hosts[server.host.index()].engine.containers.get(&server.container);
        if container.is_some_and(has_access_log) {
            let (host, env) = self.host_mut(server.host);
            host.engine_do(env, |engine, _, out| {
                entries.into_iter().for_each(|entry| engine.visited(server.container, entry, out));
            });
        }
    }

    /// Removes a request from the table and delivers its outcome.
    fn finish_request(&mut self, number: u64, outcome: Outcome) {
        let Some(mut open) = self.env.requests.open.remove(&number) else { return };
        self.env.forwards.remove(&number);
        let (started, now) = (open.connection.begun, self.now());
        let latency = now - started;
        let served = open.request.criterion.is_met_by(&outcome);
        let keeps_trace = match open.origin {
            RequestOrigin::Load(load) if !open.traced => {
                !served && self.env.requests.loads.get_mut(&load).is_some_and(|load| load.samples_failure(now))
            }
            _ => !open.connection.unlisted,
        };
        if !open.connection.unlisted {
            let is_subrequest = matches!(open.origin, RequestOrigin::Program(..));
            let mut route = Route::finished(&open.connection, &outcome, open.request.criterion);
            route.backend = self.env.requests.first_server(open.connection.entry, &open.subrequests).or(route.backend);
            self.record_route(route, is_subrequest);
        }
        let OpenRequest { origin, attempt, served: service_times, connection: Connection { from, .. }, .. } = open;
        if keeps_trace {
            self.unrecorded_steps(number, &open, &outcome)
                .into_iter()
                .for_each(|step| open.connection.record_step(step));
            self.env.requests.remember(&open);
            self.env.requests.record_trace(open.into_trace(number, now, Some(outcome.clone())));
        }
        match origin {
            RequestOrigin::Client(client) => self.env.client_events.push(ClientEvent::RequestEnded {
                client,
                request: number,
                outcome,
                took: latency,
            }),
            RequestOrigin::Inside(host, exec) => {
                self.host_mut(host).0.engine.deliver_responses(exec, [JournalEntry::Page(outcome, latency, number)]);
                self.step_exec(host, exec);
            }
            RequestOrigin::Program(parent, _) => match from {
                // The caller's own client has given up.
                RequestSource::Container(caller) if !self.env.requests.open.contains_key(&parent) => {
                    self.env.release_worker(caller, parent);
                }
                _ => self.subrequest_ended(parent, outcome),
            },
            RequestOrigin::Load(load) => {
                if let Some((load, times)) =
                    self.env.requests.loads.get_mut(&load).zip(service_times.filter(|_| served))
                {
                    load.record_service_times(times);
                }
                self.record_load_outcome(load, (attempt, started), keeps_trace.then_some(number), &outcome);
            }
        }
    }
}

/// Whether a server's static files can be requested with a method. A custom configuration may allow any.
fn allows_method(container: &Container, method: &str) -> bool {
    let is_stock = container.files.is_empty() && container.mounts.is_empty() && container.contents.id.is_empty();
    match method {
        "GET" | "HEAD" => true,
        _ if container.serves_as("nginx") => !is_stock && container.proxy().is_none(),
        "POST" | "OPTIONS" => true,
        _ => !(is_stock && container.serves_as("httpd")),
    }
}

/// The host and the port of a URL.
fn host_and_port(url: &str) -> (&str, u16) {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let authority = rest.split('/').next().unwrap_or(rest);
    match authority.split_once(':') {
        Some((name, port)) => (name, port.parse().unwrap_or(80)),
        None => (authority, 80),
    }
}
