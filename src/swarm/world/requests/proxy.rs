//! Connects reverse proxies to the network: forwards their requests, resolves nginx's upstreams and answers Traefik's polls.
//!
//! Source: docs/reference/images.md.

use super::{MAX_CALL_DEPTH, OpenRequest, RequestOrigin, Stage};
use crate::engine::Duration;
use crate::engine::limits::MAX_CALLS_PER_REQUEST;
use crate::i18n::t;
use crate::net::HostId;
use crate::swarm::api::NO_LEADER;
use crate::swarm::daemon::NOT_IN_SWARM;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::access_log::default_page_text;
use crate::swarm::daemon::engine::proxy::ProxyFiles;
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::network::connection::{Connection, HttpPage, Outcome, RequestTimeouts};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::{RequestSource, Step};
use crate::swarm::network::record::Endpoint;
use crate::swarm::proxy::{Context, Decision, Forward, Proxy, Report, Request};
use crate::swarm::requests::HttpRequest;
use crate::swarm::requests::client::Network;
use crate::swarm::store::State;
use crate::swarm::world::dataplane::NetworkAccess;
use crate::swarm::world::{DaemonState, Host, SWARM_PORT, World};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The paths of the Docker socket on a host.
const DOCKER_SOCKETS: [&str; 2] = ["/var/run/docker.sock", "/run/docker.sock"];

impl World {
    pub(super) fn running_container(&self, at: Endpoint) -> Option<&Container> {
        self.hosts[at.host.index()].engine.containers.get(&at.container).filter(|container| container.runs())
    }

    fn network_of(&self, at: Endpoint) -> NetworkAccess<'_> {
        NetworkAccess { hosts: &self.hosts, env: &self.env, source: RequestSource::Container(at) }
    }

    /// Runs a proxy's scheduled step.
    pub(super) fn step_proxy(&mut self, host: HostId, number: u32) {
        let now = self.now();
        let Some(id) = self.host_mut(host).0.engine.take_proxy_step(number, now) else { return };
        let at = Endpoint::new(host, id);
        match self.running_container(at) {
            Some(container) if container.serves_as("nginx") => self.load_nginx(at),
            _ => self.poll_swarm(at),
        }
    }

    fn load_nginx(&mut self, at: Endpoint) {
        let Some(container) = self.running_container(at) else { return };
        let (files, mut report) = (ProxyFiles::of(container, &self.host(at.host).engine.paths), Report::default());
        let loaded = files.load_nginx(&container.nginx_file(), Some(&self.network_of(at)), self.env.rules, &mut report);
        report.assumptions.into_iter().for_each(|message| self.env.assume(message));
        self.env.changes.containers += 1;
        self.on_host(at.host, |host, env| {
            host.engine_do(env, |engine, cx, out| engine.nginx_loaded(at.container, loaded, cx, out));
        });
    }

    fn poll_swarm(&mut self, at: Endpoint) {
        let Some(container) = self.running_container(at) else { return };
        let (Some(mut proxy), mut report, now) = (container.proxy().cloned(), Report::default(), self.now()) else {
            return;
        };
        let Some(endpoint) = proxy.api_endpoint() else { return };
        let daemon = self.docker_api(at, container, endpoint, &mut report);
        let no_swarm = State::default();
        let mut local = Vec::new();
        let store = if proxy.watches_containers() {
            let ready = self.host(at.host).engine.containers.values().filter(|it| it.is_ready());
            local.extend(ready.filter_map(|it| it.task()).map(|task| &**task));
            // The store only supplies the labels of those tasks, so no manager needs to answer.
            daemon.map(|_| self.last_committed().unwrap_or(&no_swarm))
        } else {
            daemon.and_then(|host| self.store_through(host))
        };
        proxy.polled(store, &local, now, self.network_of(at).random("traefik.network", now), &mut report);
        if container.proxy().is_some_and(|old| !old.routes_like(&proxy)) {
            self.env.changes.network += 1;
        }
        self.apply_report(at, &proxy, report);
        let (host, env) = self.host_mut(at.host);
        host.engine_do(env, |engine, _, out| engine.install_proxy(at.container, Some(proxy), out));
    }

    /// The host whose daemon a container reaches at an endpoint, or the Docker client's error.
    fn docker_api(
        &self,
        at: Endpoint,
        container: &Container,
        endpoint: &str,
        report: &mut Report,
    ) -> Result<&Host, String> {
        let unreachable =
            || format!("Cannot connect to the Docker daemon at {endpoint}. Is the docker daemon running?");
        let host = match endpoint.strip_prefix("unix://") {
            Some(path) => {
                let is_socket =
                    container.locate(path).disk.is_some_and(|source| DOCKER_SOCKETS.contains(&source.as_str()));
                is_socket.then(|| self.host(at.host)).ok_or_else(unreachable)?
            }
            None => {
                let authority = endpoint.rsplit(['/', '@']).find(|part| !part.is_empty()).unwrap_or_default();
                let (name, network) = (authority.split(':').next().unwrap_or_default(), self.network_of(at));
                let answer = network.lookup(name, true, network.random("traefik.dns", self.now()));
                if !matches!(answer, Answer::Addresses(_)) && !name.contains('.') && self.host_named(name).is_none() {
                    return Err(format!(
                        "error during connect: dial tcp: lookup {name} on 127.0.0.11:53: no such host"
                    ));
                }
                report.assumptions.push(t!(proxy_endpoint_assumed, endpoint));
                self.host(self.swarm_leader().ok_or_else(|| format!("Error response from daemon: {NO_LEADER}"))?.0)
            }
        };
        if host.daemon == DaemonState::Running { Ok(host) } else { Err(unreachable()) }
    }

    /// The store that API calls to a host's daemon read: that of the leader, if the daemon reaches it.
    fn store_through<'a>(&'a self, host: &'a Host) -> Result<&'a State, String> {
        let error = |text: &str| format!("Error response from daemon: {text}");
        let manager =
            host.manager.as_ref().ok_or_else(|| error(NOT_IN_SWARM.split_inclusive('.').next().unwrap_or_default()))?;
        let reachable = |leader: &HostId| *leader == host.id || self.env.net.passable(host.id, *leader, SWARM_PORT);
        let leader = manager.leader_host(host.id).filter(reachable).map(|leader| self.host(leader));
        let leader = leader.filter(|leader| !leader.is_paused()).and_then(|leader| leader.manager.as_ref());
        leader.filter(|leader| leader.leads()).map(|leader| &*leader.state).ok_or_else(|| error(NO_LEADER))
    }

    /// Writes a proxy's errors to its log, and records its assumptions.
    fn apply_report(&mut self, at: Endpoint, proxy: &Proxy, report: Report) {
        report.assumptions.into_iter().for_each(|message| self.env.assume(message));
        if !report.errors.is_empty() {
            let wall = self.host(at.host).wall(self.now());
            let lines: Vec<String> = report.errors.iter().map(|error| proxy.log_line(wall, error)).collect();
            let (host, env) = self.host_mut(at.host);
            host.engine_do(env, |engine, cx, out| engine.log_errors(at.container, &lines, cx.now, out));
        }
    }

    /// Lets a container's proxy take a decision about a request. Returns `None` if it has no running proxy.
    fn ask_proxy<T>(
        &mut self,
        number: u64,
        at: Endpoint,
        decide: impl FnOnce(&mut Proxy, &mut Context<'_>) -> T,
    ) -> Option<T> {
        self.running_container(at)?.proxy()?;
        let mut proxy = self.host_mut(at.host).0.engine.containers.get_mut(&at.container)?.runtime.proxy.take()?;
        let engine = &self.host(at.host).engine;
        let (files, network) = (ProxyFiles::of(&engine.containers[&at.container], &engine.paths), self.network_of(at));
        let is_labelled =
            |other: &Container| other.runs() && other.labels().keys().any(|key| key.starts_with("traefik."));
        let knows_tasks = proxy.knows_routers_of_tasks();
        let has_labelled_containers =
            &|| engine.containers.values().filter(|it| !knows_tasks || it.task().is_none()).any(is_labelled);
        let mut cx = Context { files: &files, network: &network, has_labelled_containers, report: Report::default() };
        let result = decide(Arc::make_mut(&mut proxy), &mut cx);
        let mut report = cx.report;
        if let Some(OpenRequest { connection, .. }) = self.env.requests.open.get_mut(&number) {
            let last = connection.paths.last().and_then(|path| path.last());
            let location = last.map(|step| step.location.clone()).unwrap_or_default();
            report.notes.drain(..).for_each(|note| connection.record_step(Step::new(location.clone(), note)));
        }
        self.apply_report(at, &proxy, report);
        self.host_mut(at.host).0.engine.containers.get_mut(&at.container)?.runtime.proxy = Some(proxy);
        Some(result)
    }

    /// Handles a request that has reached a proxy. The request must be in [`Stage::Working`].
    pub(super) fn proxy_request(&mut self, number: u64, at: Endpoint, client: Ipv4Addr) {
        let proxy = self.running_container(at).and_then(Container::proxy);
        if proxy.is_some_and(|proxy| proxy.is_nginx() && proxy.next_step.is_some()) {
            self.load_nginx(at);
        }
        let Some(OpenRequest { connection, request, .. }) = self.env.requests.open.get(&number) else { return };
        let request = Request {
            method: request.method,
            target: request.proxy_path.clone().unwrap_or_else(|| request.path.clone()),
            host: request.host.clone().unwrap_or_else(|| connection.to.0.to_string()),
            headers: request.headers.clone(),
            tls: request.tls,
            port: connection.accepted_port,
            client,
        };
        if let Some(open) = self.env.requests.open.get_mut(&number).filter(|open| open.request.path != request.target) {
            Arc::make_mut(&mut open.request).path.clone_from(&request.target);
        }
        let decision = self.ask_proxy(number, at, |proxy, cx| proxy.route(&request, cx));
        let still_serves = self.running_container(at).is_some_and(|container| container.program.own);
        self.carry_out(number, decision.unwrap_or(if still_serves { Decision::Serve } else { Decision::Close }));
    }

    /// The proxy, the client's address and the latency back to the client, for a request that a proxy is working on.
    pub(super) fn working(&self, number: u64) -> Option<(Endpoint, Ipv4Addr, Duration)> {
        match self.env.requests.open.get(&number)?.stage {
            Stage::Working { endpoint, source, return_latency, .. } => Some((endpoint, source, return_latency)),
            _ => None,
        }
    }

    fn carry_out(&mut self, number: u64, decision: Decision) {
        let Some((at, client, return_time)) = self.working(number) else { return };
        let Some(container) = self.running_container(at) else {
            return self.env.wait_in_stage(number, self.now() + return_time, Stage::Done(Outcome::Reset));
        };
        let image = container.image.clone();
        let page = match decision {
            Decision::Forward(forward) => return self.forward(number, at, forward),
            Decision::Close => {
                return self.env.wait_in_stage(number, self.now() + return_time, Stage::Done(Outcome::Empty));
            }
            Decision::Serve => None,
            Decision::Placeholder => {
                Some(HttpPage { status: 200, text: default_page_text(container), file: None, by: at, seen: client })
            }
            Decision::Respond(status, body) => Some(HttpPage::with_body(status, &body, at, client)),
            Decision::Redirect(status, url) => Some(HttpPage::redirect(status, &url, at, client)),
        };
        // Such a load would pass although every backend is down.
        let criterion = self.env.requests.open.get(&number).map(|open| open.request.criterion).unwrap_or_default();
        if page.as_ref().is_none_or(|page| criterion.accepts(page))
            && let Some(load) = self.load_at_proxy(number)
        {
            let status = page.as_ref().map_or(200, |page| page.status);
            let text = t!(proxy_load_not_forwarded, image = familiar(without_digest(&image)), status);
            let terminal = self.env.requests.loads.get(&load).and_then(|load| load.terminal);
            let now = self.now();
            self.env.requests.traffic.unforwarded.entry(terminal).or_insert_with(|| (now, text.clone()));
            self.env.assume(text);
        }
        match page {
            Some(page) => self.send_response(number, (at, client), Arc::new(page), Duration::ZERO, return_time),
            None => self.build_response(number, at, client, return_time, &[]),
        }
    }

    /// The load that sent a request, if that has reached a proxy that has backends, or may have.
    fn load_at_proxy(&self, number: u64) -> Option<u32> {
        let RequestOrigin::Load(load) = self.env.requests.open.get(&number)?.origin else { return None };
        let (at, ..) = self.working(number)?;
        let container = self.running_container(at)?;
        let may_route =
            container.proxy().is_some_and(|it| it.has_other_provider("docker") || it.has_other_provider("file"));
        (may_route || !container.proxy_routes().is_empty()).then_some(load)
    }

    /// Whether the lab knows what is behind an address that nginx is configured with.
    fn is_simulated(&self, at: Endpoint, container: &Container, (address, port): (Ipv4Addr, u16)) -> bool {
        if address.is_loopback() {
            // A start-up script may have launched another server, which the lab does not run.
            return !container.script || container.listens(port.into());
        }
        let engine = &self.host(at.host).engine;
        self.env.net.host_at(address).is_some()
            || engine.bridges.bridge_at(address).is_some()
            || engine.interfaces(container).iter().any(|interface| interface.subnet.contains(address))
    }

    /// Sends a proxy's request to the backend that it has chosen.
    fn forward(&mut self, number: u64, at: Endpoint, forward: Box<Forward>) {
        let (Some(container), Some(&to)) = (self.running_container(at), forward.tried.last()) else { return };
        let Some(proxy) = container.proxy() else { return };
        let bad_gateway = proxy.error(502);
        if proxy.is_nginx() && !self.is_simulated(at, container, to) {
            self.env.assume(t!(proxy_external_backend, proxy = "nginx", name = format!("{}:{}", to.0, to.1)));
            return self.carry_out(number, Decision::Placeholder);
        }
        let depth = self.depth(number);
        if depth >= MAX_CALL_DEPTH || self.env.requests.count_call(number) > MAX_CALLS_PER_REQUEST {
            self.env.assume(t!(proxy_loop, depth = MAX_CALL_DEPTH, limit = MAX_CALLS_PER_REQUEST));
            return self.carry_out(number, bad_gateway);
        }
        let (now, subrequest) = (self.now(), self.env.requests.last_id + 1);
        let Some(open) = self.env.requests.open.get_mut(&number) else { return };
        let timeouts = RequestTimeouts { connect: Some(forward.connect_timeout), whole: None };
        let mut connection = Connection::new(RequestSource::Container(at), to, now, timeouts);
        (connection.read_timeout, connection.unlisted) = (forward.read_timeout, open.connection.unlisted);
        let Request { target, host, headers, tls, .. } = forward.request.clone();
        let scheme = if tls == Some(true) { "https" } else { "http" };
        open.subrequests.push((format!("{scheme}://{}:{}{target}", to.0, to.1).into(), subrequest));
        let (method, agent, native) = (open.request.method, open.request.agent, forward.native);
        let request = HttpRequest {
            method,
            path: target,
            agent,
            host: Some(host),
            headers,
            tls,
            native,
            ..HttpRequest::default()
        };
        self.env.forwards.insert(number, forward);
        let open = OpenRequest::new(connection, RequestOrigin::Program(number, depth + 1));
        self.start_request(OpenRequest { request: Arc::new(request), ..open });
    }

    /// Handles the outcome of a proxy's upstream request.
    pub(super) fn upstream_ended(&mut self, number: u64, forward: Box<Forward>, outcome: Outcome) {
        let Some((at, client, return_time)) = self.working(number) else { return };
        match (self.ask_proxy(number, at, |proxy, cx| proxy.upstream_ended(forward, &outcome, cx)), outcome) {
            (Some(Some(decision)), _) => self.carry_out(number, decision),
            (Some(None), Outcome::Answered(page)) => {
                if !self.exceeds_mtu(number, at, page.by) {
                    self.send_response(number, (at, client), page, Duration::ZERO, return_time);
                }
            }
            _ => self.carry_out(number, Decision::Close),
        }
    }
}
