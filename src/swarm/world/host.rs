//! A simulated host: its disk, daemon and containers, and the dispatch of events to its components.

use super::Env;
use super::agent::SessionFailures;
use super::cluster::{Call, LogStream, NodeRun, NotStarted, RoleChange};
use super::disk::Disk;
use super::event::{Body, ClientId, Event, Packet, RequestId};
use super::record::TraceEvent;
use crate::engine::{Duration, EventId, Time};
use crate::net::{Boot, HostId};
use crate::raft::Config;
use crate::swarm::agent::{Agent, AgentOutbox, Remotes};
use crate::swarm::api::{ApiError, Request};
use crate::swarm::ca::Renewer;
use crate::swarm::clock::Clock;
use crate::swarm::controlapi::Setup;
use crate::swarm::daemon::{Engine, EngineTimer, EventLog};
use crate::swarm::logbroker::Subscriber;
use crate::swarm::manager::{ElectionTimeoutRng, Manager, ReplyTarget, SwarmFailure};
use crate::swarm::network::NetworkTimer;
use crate::swarm::network::view::View;
use crate::swarm::object::{Member, NodeDescription, Role};
use std::collections::{BTreeMap, VecDeque};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// Maximum number of events, including timers and packets, that a paused host buffers.
const MAX_DEFERRED_EVENTS: usize = 10_000;

/// A simulated machine that runs Docker Engine.
#[derive(Clone, Debug)]
pub struct Host {
    /// The host's ID.
    pub id: HostId,
    /// The hostname.
    pub name: Arc<str>,
    /// The advertised address.
    pub addr: Ipv4Addr,
    /// The address of `eth0`, which is advertised by default.
    pub interface: Ipv4Addr,
    /// The node description that the engine reports.
    pub description: Arc<NodeDescription>,
    /// Incremented whenever the daemon or its swarm node restarts. Timers and packets from an earlier boot are ignored.
    pub boot: Boot,
    /// The state of the daemon process.
    pub daemon: DaemonState,
    /// Whether all processes are frozen.
    paused: bool,
    /// When the host last resumed from a pause.
    pub(super) resumed_at: Time,
    /// Events buffered during a pause.
    deferred: Vec<Event>,
    /// Whether `deferred` contains a Raft tick.
    tick_deferred: bool,
    /// The daemon has started and has yet to restart its standalone containers on overlay networks.
    pub(super) restore_pending: bool,
    /// The host's clock.
    pub clock: Clock,
    /// The swarm node's last failure, until it recovers.
    pub broken: Option<SwarmFailure>,
    /// Persistent state, which survives a crash.
    pub disk: Disk,
    /// Whether the Raft log has used up its preallocated space on a full disk.
    pub(super) log_exhausted: bool,
    /// The container engine.
    pub engine: Engine,
    /// The running manager, if any.
    pub manager: Option<Manager>,
    /// The running agent, if any.
    pub agent: Option<Agent>,
    pub(crate) session_failures: SessionFailures,
    /// The initial store contents, which the first leader of a new cluster writes.
    pub setup: Option<Arc<Setup>>,
    /// Renews the node's certificate while the swarm node runs.
    pub renewer: Option<Box<Renewer>>,
    /// Why the swarm node has not started although the daemon is running.
    pub not_started: Option<NotStarted>,
    /// The managers with which a TLS handshake has failed since the last successful one.
    pub(crate) refused_by: BTreeMap<HostId, bool>,
    /// The state of a promotion or demotion in progress.
    pub role: RoleChange,
    pub(crate) run: NodeRun,
    /// API calls in progress.
    pub calls: BTreeMap<u64, Call>,
    /// Open `docker service logs` streams.
    pub(crate) log_streams: BTreeMap<u64, LogStream>,
    /// Requests queued for the swarm lock, each with the event that caused it.
    pub line: VecDeque<(ClientId, u64, Arc<Request>, EventId)>,
    /// Whether the daemon serves its API. After a start, it first waits for the swarm node to be ready.
    pub serves: bool,
    /// Requests received before the API was ready, each with the event that caused it.
    pub early: Vec<(ClientId, u64, Arc<Request>, EventId)>,
    /// The log for `docker events`.
    pub events: EventLog,
    /// This node's view of the overlay networks.
    pub network: Arc<View>,
}

/// The state of a host's daemon process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DaemonState {
    /// The host is off.
    Off,
    /// The daemon was killed, so its socket file still exists.
    Killed,
    /// The daemon was shut down gracefully.
    Stopped,
    /// The daemon is starting and does not serve requests yet.
    Starting,
    Running,
}

impl Host {
    /// Creates a running host that is not in a swarm.
    pub fn new(
        id: HostId,
        name: Arc<str>,
        addr: Ipv4Addr,
        description: Arc<NodeDescription>,
        disk_latency: Duration,
    ) -> Self {
        let mut engine = Engine::default();
        engine.paths.set_hostname(&name);
        Self {
            id,
            name,
            addr,
            interface: addr,
            description,
            boot: 1,
            daemon: DaemonState::Running,
            paused: false,
            resumed_at: Time::ZERO,
            deferred: Vec::new(),
            tick_deferred: false,
            restore_pending: false,
            clock: Clock::default(),
            broken: None,
            disk: Disk { latency: disk_latency, ..Disk::default() },
            log_exhausted: false,
            session_failures: SessionFailures::default(),
            engine,
            manager: None,
            agent: None,
            setup: None,
            renewer: None,
            not_started: None,
            refused_by: BTreeMap::new(),
            role: RoleChange::default(),
            run: NodeRun::default(),
            calls: BTreeMap::new(),
            log_streams: BTreeMap::new(),
            line: VecDeque::new(),
            serves: true,
            early: Vec::new(),
            events: EventLog::default(),
            network: Arc::default(),
        }
    }

    /// Whether the host is a manager, even if its daemon is down.
    pub fn manages(&self) -> bool {
        self.manager.is_some() || self.disk.node.as_ref().is_some_and(|node| node.role == Role::Manager)
    }

    /// Whether the host's processes are frozen.
    pub fn is_paused(&self) -> bool {
        self.paused
    }

    /// Whether the swarm node has failed and is waiting to be restarted.
    pub fn has_ended(&self) -> bool {
        self.broken.as_ref().is_some_and(|failure| failure.waits)
    }

    /// Pauses or resumes the host. On resuming, returns the buffered events.
    pub fn set_paused(&mut self, paused: bool) -> Vec<Event> {
        self.paused = paused;
        self.tick_deferred = false;
        if paused { Vec::new() } else { std::mem::take(&mut self.deferred) }
    }

    /// Buffers an event until the host resumes. Raft ticks are coalesced. If the buffer is full, the event is dropped
    /// and its sender times out.
    pub fn defer(&mut self, event: Event) {
        let tick = matches!(event, Event::Tick(..));
        if (tick && self.tick_deferred) || self.deferred.len() >= MAX_DEFERRED_EVENTS {
            return;
        }
        self.tick_deferred |= tick;
        self.deferred.push(event);
    }

    /// Whether the daemon is running and `boot` is current.
    pub(super) fn is_current_boot(&self, boot: Boot) -> bool {
        self.boot == boot && self.daemon == DaemonState::Running
    }

    /// Whether a request waits for the daemon to start or resume, or for the swarm lock.
    pub(super) fn has_queued(&self, id: RequestId) -> bool {
        let is_deferred = |event: &Event| matches!(*event, Event::Request { client, number, .. } if RequestId { client, number } == id);
        self.early.iter().chain(&self.line).any(|&(client, number, ..)| RequestId { client, number } == id)
            || self.deferred.iter().any(is_deferred)
    }

    /// Whether a packet waits for this host to resume.
    pub(super) fn has_deferred(&self, is_meant: impl Fn(&Packet) -> bool) -> bool {
        self.deferred.iter().any(|event| matches!(event, Event::Packet(packet) if is_meant(packet)))
    }

    /// Handles an event of this host.
    pub fn handle(&mut self, event: Event, env: &mut Env) {
        if self.paused {
            if let Event::Request { client, number, ref body, .. } = event {
                env.request_queued(RequestId { client, number }, body);
            }
            return self.defer(event);
        }
        match event {
            Event::Tick(_, boot) => self.tick(boot, env),
            Event::DiskDone(_, boot) if self.is_current_boot(boot) => self.manager_disk_done(env),
            Event::Leader(_, term, timer, at) if self.daemon == DaemonState::Running => {
                self.leader_alarm(term, timer, at, env);
            }
            Event::SwarmUp(_, boot) if self.is_current_boot(boot) => self.restart_swarm(env),
            Event::Renewer(_, boot, timer) if self.is_current_boot(boot) => self.renewer_alarm(timer, env),
            Event::TlsFailed { boot, peer, failure, .. } if self.is_current_boot(boot) => {
                self.tls_failed(peer, &failure, env)
            }
            Event::Agent(_, boot, timer) => self.on_agent_timer(boot, timer, env),
            Event::Engine(_, EngineTimer::EventsOver) => self.events_over(env),
            Event::Engine(_, timer @ EngineTimer::Again(container, _)) => {
                self.engine_do(env, |engine, cx, out| engine.on_timer(timer, cx, out));
                self.reattach(container, env);
            }
            Event::Engine(_, timer) => {
                if let (EngineTimer::Prepared(task, _), Some(node)) = (timer, &self.disk.node) {
                    self.engine.expand_templates(
                        task,
                        &self.description,
                        env.lineages[node.lineage.0 as usize].latest(),
                    );
                }
                self.engine_do(env, |engine, cx, out| engine.on_timer(timer, cx, out));
            }
            // Sandboxes and API calls belong to the daemon, so their timers outlive a restart of the swarm node.
            Event::Network(_, _, timer @ NetworkTimer::Leave(_)) if self.daemon == DaemonState::Running => {
                self.on_network_timer(timer, env);
            }
            Event::Call(_, _, call, timer) if self.daemon == DaemonState::Running => self.call_alarm(call, timer, env),
            Event::Network(_, boot, NetworkTimer::CleanUp) if self.boot == boot => {
                self.on_network_timer(NetworkTimer::CleanUp, env);
            }
            Event::Role(_, boot, timer) if self.is_current_boot(boot) => self.role_alarm(timer, env),
            Event::DaemonUp(_, boot) if self.boot == boot && self.daemon == DaemonState::Starting => {
                self.daemon_up(env);
            }
            Event::Reset { boot, peer, refused, .. } if self.is_current_boot(boot) => {
                // An idle connection is redialled with the next message, so only a refused send counts as a failure.
                if refused {
                    self.manager_peer_failed(peer, true, env);
                }
                self.close_relayed(Some(peer), env);
                self.call_reset(peer, refused, env);
                self.logs_reset(peer, env);
                self.leader_log_reset(peer, env);
                self.credentials_reset(env);
                self.agent_do(env, |agent, now, out| agent.reset(peer, now, out));
                self.raft_join_reset(peer, refused, env);
            }
            Event::SendFailed { boot, peer, .. } if self.is_current_boot(boot) => self.on_raft_timeout(peer, env),
            Event::SendDone { boot, peer, snapshot, .. } if self.is_current_boot(boot) => {
                self.on_raft_reply(peer, snapshot, env);
            }
            Event::Request { client, number, body, .. } => self.api_request(client, number, &body, env),
            _ => {}
        }
    }

    pub(super) fn tick(&mut self, boot: Boot, env: &mut Env) {
        if self.paused {
            self.defer(Event::Tick(self.id, boot));
        } else if self.is_current_boot(boot) && self.manager.is_some() {
            env.schedule_ranked(env.kernel.now() + self.clock.timer(env.settings.tick), Event::Tick(self.id, boot));
            self.with_manager(env, Manager::tick);
        }
    }

    /// Like [`Host::receive`], but borrows the packet.
    pub(super) fn deliver(&mut self, packet: &Packet, env: &mut Env) {
        let from = packet.from;
        match &packet.body {
            Body::Raft(message) => self.with_manager(env, |manager, cx| manager.receive(message, from, cx)),
            Body::ToDispatcher { route, .. } if self.manager.is_none() => self.refuse_agent(route.host, env),
            Body::ToDispatcher { route, message } => {
                self.with_manager(env, |manager, cx| manager.agent_message(from, *route, message, cx))
            }
            Body::ToAgent { route, message } => self.relay_to_agent(from, *route, message, env),
            _ => self.receive(packet.clone(), env),
        }
    }

    /// Handles a packet for this host's daemon.
    #[inline(never)]
    pub fn receive(&mut self, packet: Packet, env: &mut Env) {
        let from = packet.from;
        match packet.body {
            Body::Raft(_) | Body::ToDispatcher { .. } | Body::ToAgent { .. } => self.deliver(&packet, env),
            Body::Call { call, request } => self.leader_call(request, ReplyTarget::Follower { host: from, call }, env),
            Body::CallDone { call, answer: response } => self.call_done(call, Arc::unwrap_or_clone(response), env),
            Body::Logs { stream, request } => {
                self.leader_logs(Subscriber { host: from, stream }, request.as_deref(), env)
            }
            Body::LogsPart { stream, part } => self.log_part(stream, Arc::unwrap_or_clone(part), env),
            Body::Join { call, host, request, via } => self.join_asked(call, host, request, via, from, env),
            Body::Renew { number, host, presented: certificate, via } => {
                self.renew_asked(number, host, certificate, via, from, env)
            }
            Body::RenewDone { number, host, result } => {
                if host == self.id {
                    self.renew_done(number, &result, env);
                } else {
                    env.send(self.id, self.boot, host, None, Body::RenewDone { number, host, result });
                }
            }
            Body::MemberJoin { number, host, node, id, via } => self.member_asked(number, host, (node, id), via, env),
            Body::MemberJoined { number, host, result, via } => {
                if host == self.id {
                    self.member_joined(number, Arc::unwrap_or_clone(result), env);
                } else {
                    env.send(self.id, self.boot, host, None, Body::MemberJoined { number, host, result, via });
                }
            }
            Body::HealthCheck { number } => self.health_checked(from, number, env),
            Body::Healthy { number } => self.healthy(number, env),
            Body::RemovedMember { member } => self.manager_told_removed(member, env),
            Body::JoinDone { call, host, result, via } => {
                if host == self.id {
                    self.join_done(call, Arc::unwrap_or_clone(result), env);
                } else {
                    env.send(self.id, self.boot, host, None, Body::JoinDone { call, host, result, via });
                }
            }
        }
    }

    /// Kills all containers after a power failure.
    pub fn containers_lost(&mut self, now: Time) {
        self.engine.ahead = self.clock_ahead(now);
        self.engine.power_cut(now);
    }

    /// The offset of the host's clock from true time. Negative if the clock is behind.
    pub fn clock_ahead(&self, now: Time) -> Duration {
        self.clock.wall(now) - now
    }

    /// The time on the host's wall clock.
    pub fn wall(&self, now: Time) -> Time {
        self.clock.wall(now)
    }

    /// Starts the swarm components recorded on disk, unless the node is locked or its certificate is invalid.
    pub fn start_swarm(&mut self, env: &mut Env) {
        if self.may_start(false, false, env) {
            self.start_swarm_unlocked(env);
        }
    }

    /// Like [`Self::start_swarm`], without checking the lock or the certificate.
    pub fn start_swarm_unlocked(&mut self, env: &mut Env) {
        if self.disk.raft.is_some() {
            self.start_manager(&[], env);
        }
        if self.disk.node.is_some() {
            self.start_agent(env);
        }
        if self.disk.raft.is_none() && self.disk.node.as_ref().is_some_and(|node| node.role == Role::Manager) {
            // The node has a manager certificate but is not a Raft member, so it joins the Raft cluster.
            self.member_join(None, env);
        }
        self.with_manager(env, Manager::campaign_if_alone);
    }

    /// Starts the manager from the Raft state on disk. `members` is the member list from the join response.
    pub fn start_manager(&mut self, members: &[Member], env: &mut Env) {
        let settings = env.settings.clone();
        if let Some(disk) = &self.disk.raft {
            let mut config = Config::swarm(disk.member);
            config.election_tick = settings.election_tick;
            config.heartbeat_tick = settings.heartbeat_tick;
            let election_rng = ElectionTimeoutRng(env.seed.stream("raft.election", &(&*self.name, self.boot)));
            #[allow(unused_mut, reason = "only mutants change it")]
            let mut manager = Manager::start(disk, election_rng, config);
            #[cfg(any(test, feature = "mutants"))]
            manager.raft.set_mutant(settings.mutants.raft);
            manager.meet(members);
            self.manager = Some(manager);
            env.note_manager(self.id);
            // Give each host's ticks a random phase.
            let phase = env.seed.key("raft.tick", &(&*self.name, self.boot)).below(0, settings.tick.as_nanos() as u64);
            env.schedule_ranked(env.kernel.now() + Duration::from_nanos(phase as i64), Event::Tick(self.id, self.boot));
            self.with_manager(env, Manager::dial_new_peers);
            // Apply the entries already committed on disk first.
            self.manager_pass(env);
        }
    }

    /// Starts the node's agent.
    pub fn start_agent(&mut self, env: &mut Env) {
        let Some(node) = &self.disk.node else { return };
        self.engine.bridges.join_swarm(self.clock.wall(env.kernel.now()));
        // After a restart, the agent is up before the local manager serves, so it tries the other managers first.
        let restarted = (!self.serves || self.is_unlocking()) && self.manager.is_some();
        if restarted {
            self.own_manager_later(env);
        }
        let local_manager = self.manager.is_some().then_some(self.id).filter(|_| !restarted);
        let tasks = std::mem::take(&mut self.disk.tasks);
        let mut out = AgentOutbox::default();
        let agent = Agent::start(
            node.node,
            node.id,
            self.addr,
            self.description.clone(),
            Remotes::new(node.managers.iter().copied()),
            local_manager,
            env.seed.stream("agent", &(&*self.name, self.boot)),
            tasks.into_iter().map(|(key, task)| (key, task.resumed())).collect(),
            env.kernel.now(),
            &mut out,
        );
        self.agent = Some(agent);
        self.agent_drain(out, env);
        self.renewer_start(env);
    }

    /// Stops the swarm node while the daemon keeps running, and fails the requests that needed it with `error`.
    /// Containers, health checks, networks and gossip are not affected (moby `daemon/cluster/noderunner.go`).
    pub(in crate::swarm) fn stop_swarm_node(&mut self, error: &ApiError, env: &mut Env) {
        self.boot = env.next_boot(self.id);
        for request_id in self.take_swarm_clients() {
            env.reply(request_id, Err(error.clone().into()));
        }
        self.drop_swarm_node();
    }

    /// Drops the swarm node's state in memory.
    fn drop_swarm_node(&mut self) {
        if let Some(agent) = self.agent.take() {
            self.engine.provision.keys_of = self.engine.provision.keys_of.max(agent.heard);
            self.disk.tasks = agent.tasks;
        }
        self.manager = None;
        self.renewer = None;
        self.role = RoleChange::default();
        self.engine.forget_agent();
    }

    /// Discards the daemon's in-memory state when its process ends for any reason.
    pub fn daemon_gone(&mut self, state: DaemonState) {
        self.boot += 1;
        self.daemon = state;
        self.drop_swarm_node();
        self.not_started = None;
        self.refused_by.clear();
        self.serves = false;
        self.broken = None;
        self.engine.forget_daemon();
    }

    /// Finishes daemon startup: stops leftover containers, applies restart policies and starts the swarm node.
    fn daemon_up(&mut self, env: &mut Env) {
        self.daemon = DaemonState::Running;
        env.record(TraceEvent::DaemonUp { host: self.id });
        self.reset_networks(env);
        self.engine.bridges.started_anew();
        self.engine_do(env, |engine, cx, out| engine.end_leftovers(cx, out));
        self.engine_do(env, |engine, cx, out| engine.resume_own(false, cx, out));
        self.engine.provision.discard_networks();
        self.restore_pending = true;
        self.run = NodeRun::default();
        self.start_swarm(env);
        self.serve_when_in(env);
    }
}
