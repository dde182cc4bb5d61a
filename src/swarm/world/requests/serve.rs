//! Requests to a server whose image has a `cpu` or `concurrency` key. They stay in [`Stage::Working`] while its CPU model
//! holds them. A server does not notice that a client has given up, so it finishes that request too.
//!
//! Source: docs/load.md.

use super::{MAX_CALL_DEPTH, OpenRequest, Stage, processing_time, responds_alone};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, ToText, t};
use crate::net::{EPHEMERAL, HostId, HostState, RETRANSMISSION_LIMIT};
use crate::swarm::cpu::{Server, ServiceTimes};
use crate::swarm::daemon::engine::access_log::has_access_log;
use crate::swarm::network::connection::{ConnectStep, HttpPage, Outcome};
use crate::swarm::network::path::{DropCause, PacketOutcome, Step};
use crate::swarm::network::record::Endpoint;
use crate::swarm::world::event::Event;
use crate::swarm::world::{Env, Host, World};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A hop in a container.
fn server_step(host: &Host, server: &Server, description: Text) -> Step {
    let name = match host.engine.containers.get(&server.container) {
        Some(container) => container.task().map_or_else(|| container.name.to_text(), |task| task.name().into()),
        None => t!(why_hop_removed_container),
    };
    Step::new(t!(why_located, name, node = host.name), description)
}

fn rounded(time: Duration) -> Duration {
    Duration::from_micros((time.as_nanos() + 5_000) / 10_000 * 10)
}

/// The hops that separate a request's waiting time from its service time.
fn timing_steps(host: &Host, server: &Server, times: ServiceTimes, left: Duration) -> [Step; 2] {
    let (in_progress, backlog) = server.occupancy();
    let [queued, stalled, cpu, needed] = [times.queued, times.stalled, times.cpu, times.cpu + left].map(rounded);
    let waiting = t!(load_hop_waiting, total = queued + stalled, queued, stalled);
    let service = match left > Duration::ZERO {
        true => t!(load_hop_unfinished, cpu, needed, in_progress, backlog),
        false => t!(load_hop_service, cpu, in_progress, backlog),
    };
    [waiting, service].map(|description| server_step(host, server, description))
}

impl Env {
    /// Fails the requests of a server that has ended. The kernel resets their connections, unless it has ended too.
    pub(super) fn abort_requests(&mut self, host: &Host, server: &Server) {
        let (now, is_off) = (self.kernel.now(), self.net.host(host.id) == HostState::Off);
        let task = host.engine.containers.get(&server.container).and_then(|container| container.task());
        let step = match is_off {
            true => Step { cause: Some(DropCause::Off(host.id)), ..server_step(host, server, t!(load_hop_host_lost)) },
            false => {
                let cause = task.map(|task| DropCause::Ended(task.id));
                Step { cause, ..server_step(host, server, t!(load_hop_server_ended)) }
            }
        };
        for number in server.requests() {
            let Some(open) = self.requests.open.get_mut(&number) else { continue };
            let Stage::Working { return_latency, .. } = open.stage else { continue };
            open.connection.record_step(step.clone());
            let (after, outcome) =
                if is_off { (RETRANSMISSION_LIMIT, Outcome::NoAnswer) } else { (return_latency, Outcome::Reset) };
            self.wait_in_stage(number, now + after, Stage::Done(outcome));
        }
    }

    /// Frees the worker that a request holds, if it holds one.
    pub(super) fn release_worker(&mut self, at: Endpoint, number: u64) {
        if self.requests.servers.get_mut(at).is_some_and(|server| server.release(number, self.kernel.now())) {
            self.reschedule_cpu(at.host);
        }
    }
}

impl World {
    /// Passes a request that has arrived to its server's CPU model.
    pub(super) fn enqueue(&mut self, number: u64, at: Endpoint, source: Ipv4Addr, return_latency: Duration) {
        let (Some(container), Some(open)) = (self.running_container(at), self.env.requests.open.get(&number)) else {
            return;
        };
        let rng = match open.attempt.retry {
            0 => self.request_rng(&open.connection),
            // A retry can start at the same instant as a new request.
            _ => self.env.seed.key("request.retry", &(open.attempt.index, open.connection.begun.nanos())),
        };
        let now = self.now();
        let work = container.contents.server.cpu.per_request.as_ref().map_or(Duration::ZERO, |time| time.draw(rng));
        let sleep =
            if container.proxy().is_some() { Duration::ZERO } else { processing_time(&container.behaviour, rng) };
        let is_accepted = self.env.requests.servers.get_mut(at).is_some_and(|it| it.submit(number, work, sleep, now));
        if !is_accepted {
            return self.overflow(number, at);
        }
        let Some(open) = self.env.requests.open.get_mut(&number) else { return };
        open.server = Some(at);
        open.stage = Stage::Working { endpoint: at, source, return_latency, responses: Vec::new(), calls: 0 };
        if let Some(limit) = open.connection.limit {
            self.env.kernel.schedule(limit, Event::RequestTimer(number));
        }
        self.env.reschedule_cpu(at.host);
    }

    /// Linux drops the SYN of a connection for which the backlog has no room, so the client sends it again.
    fn overflow(&mut self, number: u64, at: Endpoint) {
        let now = self.now();
        let Some(open) = self.env.requests.open.get_mut(&number) else { return };
        open.server = Some(at);
        if let Some(server) = self.env.requests.servers.get(at).filter(|_| open.traced) {
            open.connection.record_step(overflow_step(&self.hosts[at.host.index()], server));
        }
        let (next, stage) = match open.connection.looked(PacketOutcome::Silence, now) {
            ConnectStep::Over(next, outcome) => (next, Stage::Done(outcome)),
            ConnectStep::Look(next) => (next, Stage::Opening),
            ConnectStep::Taken { .. } => unreachable!("a dropped packet is not accepted"),
        };
        open.stage = stage;
        self.env.kernel.schedule(next.max(now), Event::RequestTimer(number));
    }

    /// Continues the requests on a host whose service time has ended.
    pub(super) fn on_cpu_timer(&mut self, host: HostId) {
        let now = self.now();
        while let Some((container, number)) =
            self.env.requests.servers.host_mut(host).and_then(|cpu| cpu.pop_served(now))
        {
            self.on_served(number, Endpoint::new(host, container));
        }
        self.env.reschedule_cpu(host);
    }

    fn on_served(&mut self, number: u64, at: Endpoint) {
        let now = self.now();
        let Some((_, source, return_latency)) = self.working(number) else {
            return self.env.release_worker(at, number);
        };
        let (Some(open), Some(server)) = (self.env.requests.open.get_mut(&number), self.env.requests.servers.get(at))
        else {
            return;
        };
        // A request that a pause has deferred comes here twice.
        if open.served.is_none() {
            open.served = server.times(number, now).map(|(times, _)| times);
            if let Some(times) = open.served.filter(|_| open.traced) {
                let steps = timing_steps(&self.hosts[at.host.index()], server, times, Duration::ZERO);
                steps.into_iter().for_each(|step| open.connection.record_step(step));
            }
        }
        let (is_unread, bottleneck) = (!open.traced, open.connection.narrow);
        let Some(container) = self.running_container(at) else { return };
        if container.proxy().is_some() {
            self.proxy_request(number, at, source);
        } else if is_unread && responds_alone(container, bottleneck) && !has_access_log(container) {
            // Building the body is slow, and a load only counts the status.
            let page = Arc::new(HttpPage { status: 200, text: String::new(), file: None, by: at, seen: source });
            self.transmit_response(number, at, page, return_latency, now);
        } else if self.depth(number) >= MAX_CALL_DEPTH {
            self.build_response(number, at, source, return_latency, &[]);
        } else {
            self.call_next_dependency(number);
        }
    }

    /// Holds a request whose server was paused while it waited for another service. Returns whether it did.
    pub(super) fn defer_if_frozen(&mut self, number: u64, at: Endpoint) -> bool {
        let now = self.now();
        let is_held = self.env.requests.open.get(&number).is_some_and(|open| open.served.is_some())
            && self.env.requests.servers.get(at).is_some_and(|server| server.cgroup.frozen);
        if is_held && let Some(server) = self.env.requests.servers.get_mut(at) {
            server.defer(number, now);
        }
        is_held
    }

    /// Sends or retransmits a response, which was ready at `since`. The node that forwarded the request may have become
    /// unreachable while the request was being served.
    pub(super) fn transmit_response(
        &mut self,
        number: u64,
        at: Endpoint,
        page: Arc<HttpPage>,
        return_latency: Duration,
        since: Time,
    ) {
        let now = self.now();
        let Some(open) = self.env.requests.open.get(&number) else { return };
        let via = open.connection.entry.map_or(at.host, |entry| entry.host);
        let lost = if self.env.net.passable(at.host, via, EPHEMERAL) {
            self.env.lost_segment(number, true)
        } else {
            let location = t!(why_hop_link, from = self.env.name(at.host), to = self.env.name(via));
            let cause = Some(DropCause::Lost(at.host, via, EPHEMERAL));
            Some(Step { cause, ..Step::new(location, t!(load_hop_response_lost)) })
        };
        let Some(hop) = lost else {
            return self.env.wait_in_stage(number, now + return_latency, Stage::Done(Outcome::Answered(page)));
        };
        // A host that is off has forgotten the connection.
        let is_forgotten = [at.host, via].into_iter().any(|host| self.env.net.host(host) == HostState::Off);
        let retry = (!is_forgotten).then_some(Stage::Resending { endpoint: at, page, return_latency, since });
        self.on_segment_lost(number, retry, since, return_latency * 2, hop);
    }

    /// Handles the loss at `hop` of a segment that was first sent at `since`. The request waits in the stage `retry`
    /// for the next retransmission, or else until TCP gives up.
    pub(super) fn on_segment_lost(
        &mut self,
        number: u64,
        retry: Option<Stage>,
        since: Time,
        round_trip: Duration,
        hop: Step,
    ) {
        let now = self.now();
        if now == since
            && let Some(open) = self.env.requests.open.get_mut(&number)
        {
            open.connection.record_step(hop);
        }
        let next = self.env.net.next_retransmission(since, now, round_trip);
        let last = since + RETRANSMISSION_LIMIT;
        match retry {
            Some(stage) if next < last => self.env.wait_in_stage(number, next, stage),
            _ => self.env.wait_in_stage(number, last, Stage::Done(Outcome::NoAnswer)),
        }
    }

    /// The hops in its server that a failed request has not recorded yet.
    pub(super) fn unrecorded_steps(&self, number: u64, open: &OpenRequest, outcome: &Outcome) -> Vec<Step> {
        let Some((host, server)) =
            open.server.and_then(|at| Some((self.host(at.host), self.env.requests.servers.get(at)?)))
        else {
            return Vec::new();
        };
        match (open.served, server.times(number, self.now())) {
            (None, Some((times, left))) => timing_steps(host, server, times, left).into(),
            _ if open.traced => Vec::new(),
            (Some(times), _) => timing_steps(host, server, times, Duration::ZERO).into(),
            (None, None) if matches!(outcome, Outcome::TimedOut | Outcome::GaveUp) => vec![overflow_step(host, server)],
            (None, None) => Vec::new(),
        }
    }
}

fn overflow_step(host: &Host, server: &Server) -> Step {
    server_step(host, server, t!(load_hop_backlog_full, backlog = server.backlog_limit))
}
