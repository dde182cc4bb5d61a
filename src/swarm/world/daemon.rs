//! Connects a host to its daemon: passes requests in and executes the daemon's outputs.

use super::event::{ClientId, Event};
use super::{DaemonState, Env, Host};
use crate::engine::{Duration, Time};
use crate::swarm::api::query::{Query, StatsQuery};
use crate::swarm::api::{Failure, NoAnswer, Request};
use crate::swarm::client::RequestId;
use crate::swarm::daemon::engine::EngineEvent;
use crate::swarm::daemon::{Context, Daemon, EngineTimer, Handling, Output};
use crate::swarm::store;
use std::sync::Arc;

impl Host {
    /// Runs one step of the daemon and carries out its outputs.
    pub(super) fn with_daemon<T>(&mut self, env: &mut Env, step: impl FnOnce(&mut Daemon<'_>) -> T) -> T {
        let (id, now) = (self.id, env.kernel.now());
        self.engine.rules = env.rules;
        let peers = |network| env.gossip.peers(id, network, now);
        let cx = Context {
            now,
            clock: &self.clock,
            cause: env.kernel.origin().landmark,
            running: self.daemon == DaemonState::Running,
            disk_full: self.disk.full,
            node: self.disk.node.as_ref().filter(|_| !self.run.discarded).map(|node| node.id),
            is_manager: self.manager.is_some(),
            overlays: &self.network,
            peers: &peers,
            ipvs: env.settings.ipvs,
            cpu: env.requests.servers.host(id),
            net: &env.net,
            names: &env.names,
            seed: env.seed,
            ids: &mut env.ids,
            catalogue: &env.catalogue,
            registry: &mut env.registry,
        };
        let (description, engine, events) = (&mut self.description, &mut self.engine, &mut self.events);
        let mut daemon = Daemon { id, name: &self.name, description, engine, events, cx, outputs: Vec::new() };
        let result = step(&mut daemon);
        for output in daemon.outputs {
            self.daemon_output(output, env);
        }
        result
    }

    fn daemon_output(&mut self, output: Output, env: &mut Env) {
        match output {
            Output::Reply(to, response) => env.reply(to, response),
            Output::Engine(out) => self.engine_outputs(out, env),
            Output::Remove(id) => self.engine_do(env, |engine, cx, out| engine.remove(id, false, cx, out)),
            Output::VolumeRemoved(name) => Arc::make_mut(&mut env.databases).give_up(self.id, &name),
            Output::Attach(request_id, call) => self.attach(request_id, call, env),
            Output::Detach(container, network) => self.detach(container, Some(network), env),
            Output::EventTimer(at) => _ = env.kernel.schedule(at, Event::Engine(self.id, EngineTimer::EventsOver)),
            Output::Describe => {
                let description = self.description.clone();
                self.agent_do(env, |agent, now, out| agent.set_description(description, now, out));
            }
            Output::Assume(text) => env.assume(text),
        }
    }

    /// Handles a request that has reached this host's API socket.
    pub fn api_request(&mut self, client: ClientId, number: u64, request: &Arc<Request>, env: &mut Env) {
        let request_id = RequestId { client, number };
        match self.daemon {
            DaemonState::Running if self.serves => self.dispatch(request_id, request, false, env),
            // The socket accepts connections before the daemon serves them.
            DaemonState::Starting | DaemonState::Running => {
                env.request_queued(request_id, request);
                self.early.push((client, number, request.clone(), env.kernel.origin().landmark));
            }
            DaemonState::Off | DaemonState::Stopped => {
                env.reply(request_id, Err(Failure::NoAnswer(NoAnswer::NoSocket)))
            }
            DaemonState::Killed => env.reply(request_id, Err(Failure::NoAnswer(NoAnswer::Refused))),
        }
    }

    /// Serves a request. `has_lock` is set if it has already waited for the swarm lock.
    pub(super) fn dispatch(&mut self, request_id: RequestId, request: &Arc<Request>, has_lock: bool, env: &mut Env) {
        env.changes.containers += 1;
        env.request_served(request_id, request);
        match self.with_daemon(env, |daemon| daemon.handle(request_id, request)) {
            Handling::Completed(response) => env.reply(request_id, response),
            Handling::Started(Ok(())) => {}
            Handling::Started(Err(error)) => env.reply(request_id, Err(error.into())),
            Handling::NextSample(query) => {
                let now = env.kernel.now();
                let due = Time::ZERO + Duration::from_secs((now - Time::ZERO).as_secs() + i64::from(query.wait));
                let sample = Request::Query(Query::Stats(StatsQuery { wait: 0, ..query.clone() }));
                env.send_request(request_id, self.id, sample.into(), due - now);
            }
            // The request was queued while the daemon was starting or paused. `World` intercepts it when it arrives again.
            Handling::Distribution => env.send_request(request_id, self.id, request.clone(), env.settings.api_latency),
            Handling::CancelInfo => self.cancel_info(request_id.client, env),
            Handling::Swarm(kind) => self.swarm_request(request_id, kind, request, has_lock, env),
        }
    }

    /// Appends events to the daemon's log, and sends them to waiting `docker events` clients.
    pub fn events_happened(&mut self, events: Vec<EngineEvent>, env: &mut Env) {
        self.with_daemon(env, |daemon| daemon.events_happened(events));
    }

    /// Adds the store changes that this host's manager has applied to the daemon's log.
    pub(super) fn log_store_changes(&mut self, changes: Vec<store::Event>, env: &mut Env) {
        self.with_daemon(env, |daemon| daemon.log_store_changes(changes));
    }

    /// Handles the timer that ends a client's wait for events.
    pub fn events_over(&mut self, env: &mut Env) {
        self.with_daemon(env, |daemon| daemon.events_over());
    }
}
