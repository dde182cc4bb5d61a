//! Connects the commands in containers to the network: runs their steps, sends their requests, and delivers to `nc -l`.

use super::{Asker, Open, Stage};
use crate::engine::Duration;
use crate::net::{HostId, LOOPBACK};
use crate::swarm::daemon::engine::{EngineAlarm, Executing};
use crate::swarm::daemon::exec::{ExecContext, Process, Progress, Role};
use crate::swarm::network::connection::{Connection, Outcome, Page};
use crate::swarm::network::path::Place;
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::Asked;
use crate::swarm::requests::client::Wants;
use crate::swarm::requests::nc::{TCP, UDP};
use crate::swarm::world::dataplane::NetworkAccess;
use crate::swarm::world::event::Event;
use crate::swarm::world::{Env, Host, World};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Runs a process until it waits. Returns `None` if its container is gone.
pub(crate) fn step_process(
    hosts: &[Arc<Host>],
    env: &Env,
    host: HostId,
    exec: &Executing,
    process: &mut Process,
) -> Option<Progress> {
    let network = &NetworkAccess { hosts, env, place: Place::Container(Endpoint::new(host, exec.container)) };
    let ((host, container), now) = (network.container()?, env.kernel.now());
    let host_resolver = env.registry.resolver().split(':').next().unwrap_or_default();
    let (engine, wall, seed, disk_full) = (&host.engine, host.wall(now), env.seed, host.disk.full);
    Some(process.step(ExecContext { container, engine, network, now, wall, seed, disk_full, host_resolver }, exec))
}

impl World {
    /// Runs one step of a command in a container.
    pub(in crate::swarm::world) fn inside(&mut self, host: HostId, number: u32) {
        let Some(exec) = self.host(host).engine.executing(number) else { return };
        let (role, from, now) = (exec.role, Place::Container(Endpoint::new(host, exec.container)), self.now());
        // A container's own command does not need the daemon.
        if role != Role::Main && self.host(host).is_paused() {
            return self.host_mut(host).0.defer(Event::Engine(host, EngineAlarm::Exec(number)));
        }
        let Some(mut process) = self.host_mut(host).0.engine.take_process(number, now) else { return };
        let step = |exec| step_process(&self.hosts, &self.env, host, exec, Arc::make_mut(&mut process));
        let Some(mut progress) = self.host(host).engine.executing(number).and_then(step) else { return };
        if role != Role::HealthCheck {
            self.names_failed(from, &progress.heard);
        }
        let requests = std::mem::take(&mut progress.requests);
        self.env.changes.containers += 1;
        self.on_host(host, |host, env| {
            host.engine_do(env, |engine, around, out| engine.apply_step(number, process, progress, around, out));
        });
        for (pid, wants) in requests {
            let Some(request) = self.send_request(from, wants, Asker::Inside(host, number)) else { continue };
            self.host_mut(host).0.engine.requested(number, pid, request);
            if let Some(open) = self.env.asking.open.get_mut(&request) {
                open.connection.unlisted = role == Role::HealthCheck;
            }
        }
    }

    /// Sends the request that a program waits for, if it waits for one, and returns its number.
    pub(crate) fn send_request(&mut self, from: Place, wants: Wants, asker: Asker) -> Option<u64> {
        let Wants::Page { to, patience, on, what } = wants else { return None };
        if what.method == UDP {
            if let Some((receiver, port)) = self.send_datagram(from, to) {
                self.deliver_to_listener(receiver, (port, true), &what.path);
            }
            let (number, mut connection) = (self.env.asking.number(), Connection::new(from, to, self.now(), None));
            connection.unlisted = true;
            let stage = Stage::Done(Outcome::Empty);
            self.env.asking.open.insert(number, Open { connection, asker, stage, parts: Vec::new(), what });
            self.env.kernel.schedule_in(LOOPBACK, Event::Asking(number));
            return Some(number);
        }
        let again = on.and_then(|earlier| self.ask_again(earlier, patience, asker));
        let number = again.unwrap_or_else(|| self.ask(from, to, patience, asker));
        // `Asked` has no field for socket options, so curl appends this one to its name.
        match what.agent.strip_suffix(" --no-keepalive") {
            Some(agent) => {
                self.env.asking.asks_for(number, Arc::new(Asked { agent, ..Asked::clone(&what) }));
                self.env.asking.set_keepalive(number, false);
            }
            None => self.env.asking.asks_for(number, what),
        }
        Some(number)
    }

    fn deliver_to_listener(&mut self, to: Endpoint, port: (u16, bool), message: &str) -> Option<String> {
        let mut reply = None;
        let (host, env) = self.host_mut(to.host);
        host.engine_do(env, |engine, around, out| reply = engine.accept(to.container, port, message, around.now, out));
        reply
    }

    /// Answers a connection that is not an HTTP request to an image's server. Returns whether it is one of those.
    pub(super) fn answers_raw(&mut self, number: u64, by: Endpoint, seen: Ipv4Addr, back: Duration) -> bool {
        let Some(container) = self.hosts[by.host.index()].engine.containers.get(&by.container) else { return false };
        let Some(open) = self.env.asking.open.get_mut(&number) else { return false };
        let port = (open.connection.accepted_port, false);
        let listener = container.runtime.has_socket(port) || !container.program.own;
        // The further ports of a database or a queue often serve a web interface.
        let main_port = container.ports.as_deref().unwrap_or(&container.behaviour.listen).first();
        // An image's `calls` and generated traffic stand for clients of whatever protocol the server has.
        let native = matches!(open.asker, Asker::Program(..) | Asker::Load(_));
        let http = native || container.contents.speaks_http() || main_port != Some(&port.0);
        if !listener && http && open.what.method != TCP {
            return false;
        }
        let (what, address) = (open.what.clone(), open.connection.to.0);
        let page = |status: u16, text: &str, body: Option<&str>| {
            let file = body.map(|body| body.as_bytes().into());
            Outcome::Answered(Arc::new(Page { status, text: text.to_owned(), file, by, seen }))
        };
        let Asked { method, path, agent } = &*what;
        let outcome = if listener && *method == TCP {
            self.deliver_to_listener(by, port, path).map_or(Outcome::Reset, |reply| page(200, "", Some(&reply)))
        } else if listener {
            let request = format!("{method} {path} HTTP/1.1\r\nHost: {address}\r\nUser-Agent: {agent}\r\n\r\n");
            match self.deliver_to_listener(by, port, &request).as_deref().map(parse_response) {
                Some(Some((status, body))) => page(status, body.trim().lines().next().unwrap_or_default(), Some(body)),
                Some(None) => Outcome::Empty,
                None => Outcome::Reset,
            }
        } else if *method != TCP {
            Outcome::Empty
        } else if http && let Some(path) = path.strip_prefix("GET ").and_then(|rest| rest.split_whitespace().next()) {
            open.what = Arc::new(Asked { path: path.to_owned(), ..Asked::default() });
            return false;
        } else {
            // A page without a body tells `nc` that the server's reply is unknown.
            page(200, "", path.trim().is_empty().then_some(""))
        };
        self.waits(number, self.now() + back, Stage::Done(outcome));
        true
    }
}

/// The status and the body of an HTTP response.
fn parse_response(text: &str) -> Option<(u16, &str)> {
    let status = text.strip_prefix("HTTP/")?.split_whitespace().nth(1)?.parse().ok()?;
    let head = text.split_inclusive('\n').take_while(|line| !line.trim().is_empty()).map(str::len).sum::<usize>();
    Some((status, text[head..].split_once('\n').map_or("", |(_, body)| body)))
}
