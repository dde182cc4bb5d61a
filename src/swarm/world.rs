//! The simulated data centre and its event loop.
//!
//! Handling an event runs one step of a component and executes its outputs: messages, timers, proposals and trace
//! records. A world is plain data and does no real I/O, so a clone is an independent snapshot.

mod activity;
mod agent;
mod archive;
mod assumptions;
mod autoscaling;
pub mod check;
pub(crate) mod client_writes;
pub(crate) mod cluster;
mod daemon;
mod daemon_config;
pub(crate) mod databases;
pub(crate) mod dataplane;
mod disk;
mod distribution;
pub(crate) mod edits;
mod engine;
pub mod event;
pub mod fault;
mod gossip;
mod growth;
mod host;
mod idle;
mod links;
pub mod load;
mod manager;
mod memory;
mod node_changes;
pub(crate) mod quorum;
mod raft_calls;
pub mod record;
mod registries;
mod requests;
mod routing;
mod scheduling;
mod setup;
pub(crate) mod swarms;
mod tls;

pub use super::clock::Clock;
pub use super::requests::table::{RequestOrigin, RequestTable};
pub use super::requests::trace::{RequestTrace, Target};
pub use super::rpc::SWARM_PORT;
#[cfg(any(test, feature = "mutants"))]
pub use super::settings::Mutants;
pub use super::settings::Settings;
pub use check::InvariantViolation;
pub use cluster::StartBlocker;
pub use disk::{Disk, NodeIdentity};
pub use fault::Flaps;
pub use fault::{Backup, Fault};
pub(crate) use fault::{FaultEffect, FaultRole, FaultTarget, Impact, Injection, Victims};
pub use host::{DaemonState, Host};
pub use node_changes::NodeChanges;
pub(crate) use node_changes::{LabelOwner, NodeChange};
pub(crate) use requests::probe::{Footprint, Obstacle, Probe, ProbeReply, ProbeResult, Prober, RatedLink, packet_word};
pub(crate) use setup::{HOST_NAME_RULE, is_host_address, is_host_name};
pub use setup::{HostSpec, WorldConfig};

use crate::engine::{Duration, EventId, Kernel, LimitReached, Origin, Replay, Seed, Time, Trace, work};
use crate::i18n::Text;
use crate::net::{Boot, HostId, Net};
use crate::swarm::agent::AgentOutbox;
use crate::swarm::api::{Answer, Request};
use crate::swarm::client::RequestId;
use crate::swarm::component::{Ids, Outbox};
use crate::swarm::daemon::image::Catalogue;
use crate::swarm::daemon::mounts::HostFileSystem;
use crate::swarm::daemon::registry::Registry;
use crate::swarm::daemon::{Container, EngineOutbox};
use crate::swarm::filesystem::withheld::WithheldFiles;
use crate::swarm::manager::context::Output;
use crate::swarm::manager::steps::LatestStep;
use crate::swarm::network::connection::Outcome;
use crate::swarm::rpc::PacketPool;
use crate::swarm::rules::Rules;
use crate::swarm::scheduler::Policy;
use crate::swarm::store::Lineage;
use check::Checks;
use event::{ClientId, Event};
use record::TraceEvent;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// One direction of a connection: source, destination, and whether it goes to the server's port.
pub type StreamKey = (HostId, HostId, bool);

/// The complete state of a simulated data centre.
#[derive(Clone, Debug)]
pub struct World {
    /// The state shared by all hosts.
    pub env: Env,
    hosts: Vec<Arc<Host>>,
}

/// The state shared by all hosts: the event queue, randomness, network, history and trace.
#[derive(Clone, Debug)]
pub struct Env {
    /// The virtual clock and the event queue.
    pub kernel: Kernel<Event>,
    /// The physical network.
    pub net: Net,
    /// The trace of past events.
    pub trace: Trace<TraceEvent>,
    /// The seed of all randomness.
    pub seed: Seed,
    /// The ID generator.
    pub ids: Ids,
    /// The stores' shared histories, by [`crate::swarm::store::LineageId`].
    pub lineages: Vec<Lineage>,
    /// Timing parameters and feature switches.
    pub settings: Arc<Settings>,
    /// The behaviour of each image.
    pub catalogue: Arc<Catalogue>,
    /// The scheduler's policy for ranking nodes.
    pub policy: Policy,
    pub(crate) scheduling: scheduling::Scheduling,
    /// The image registries.
    pub registry: Registry,
    /// The flapping links.
    pub flaps: Flaps,
    /// Lost segments awaiting retransmission on each stream, and the segments queued behind them.
    stalled: BTreeMap<StreamKey, links::Backoff>,
    gossip: gossip::NetworkPlane,
    /// The table of network requests between programs.
    pub requests: RequestTable,
    /// What proxies have sent upstream, by the ID of the request that waits for it.
    forwards: BTreeMap<u64, Box<super::proxy::Forward>>,
    /// Copies of hosts' swarm directories, by name.
    pub backups: BTreeMap<String, Backup>,
    /// The listen port and advertised port of each host that does not use the default.
    pub ports: BTreeMap<HostId, (u16, u16)>,
    /// Hostnames, indexed by host ID.
    pub names: Arc<[Arc<str>]>,
    /// Pending events for clients. The session drains them after every step.
    pub client_events: Vec<ClientEvent>,
    /// Change counters for observers.
    pub changes: ChangeCounters,
    /// Output buffers. They are empty between events, and kept to reuse their allocations.
    outbox: Outbox,
    manager_outputs: VecDeque<Output>,
    packets: PacketPool,
    agent_outbox: Option<Box<AgentOutbox>>,
    engine_outbox: Option<Box<EngineOutbox>>,
    checks: Arc<Checks>,
    activity: activity::Activity,
    idle: idle::Idle,
    check_schedule: check::Schedule,
    pub(in crate::swarm) boots: Vec<Boot>,
    proposals: u64,
    calls: u64,
    /// While a user's write is being applied: the event that caused the request.
    pub(crate) request_cause: Option<EventId>,
    injections: Arc<Vec<Injection>>,
    pub(crate) databases: Arc<databases::Databases>,
    edits: Arc<VecDeque<edits::Edit>>,
    client_writes: Arc<VecDeque<client_writes::ClientWrite>>,
    pub latest_raft_step: LatestStep,
    /// Those of an earlier model while an attempt that was begun with it is replayed or resumed.
    pub(crate) rules: Rules,
    /// See [`Env::assume`].
    pub(crate) assumptions: Arc<Vec<Text>>,
}

/// Counters that increase whenever part of the world may have changed, so that observers can skip unchanged parts.
#[derive(Clone, Copy, Debug, Default)]
pub struct ChangeCounters {
    /// Changes to the reported cluster state: the leader's store, its identity, or its view of manager reachability.
    pub reported: u64,
    /// Terms, roles, commit indexes, reachability of managers.
    pub raft: u64,
    /// Hosts and daemons.
    pub hosts: u64,
    pub containers: u64,
    /// The nodes' views of the overlay networks.
    pub network: u64,
}

impl ChangeCounters {
    pub(crate) fn all(&mut self) {
        self.reported += 1;
        self.raft += 1;
        self.hosts += 1;
        self.containers += 1;
        self.network += 1;
    }
}

/// An event delivered to a client.
#[derive(Clone, Debug)]
pub enum ClientEvent {
    /// The response to an API request.
    Answer {
        /// The recipient.
        client: ClientId,
        /// The client's request number.
        number: u64,
        /// The response.
        answer: Arc<Answer>,
    },
    /// The outcome of a network request.
    RequestEnded {
        /// The recipient.
        client: ClientId,
        /// The request's number, for `why`.
        request: u64,
        outcome: Outcome,
        /// The request's latency.
        took: Duration,
    },
    /// A client's timer has fired.
    Timer {
        /// The recipient.
        client: ClientId,
        /// The client's timer number.
        number: u64,
    },
}

impl Env {
    /// Writes a record into the trace and the fingerprint.
    pub fn record(&mut self, event: TraceEvent) {
        self.kernel.fold(&event);
        self.remark(event);
    }

    /// Writes a record into the trace without changing the fingerprint.
    ///
    /// A record of a user's write is attributed to the user's request, rather than to the writes that it was queued
    /// behind.
    pub fn remark(&mut self, event: TraceEvent) {
        let mut origin = self.kernel.origin();
        if let Some(cause) = self.request_cause {
            (origin.cause, origin.landmark) = (cause, cause);
        }
        if self.trace.push(origin, event) {
            self.kernel.mark_notable();
        }
    }

    /// Traces the start of a command without changing the fingerprint. `continuation` is the event that continues the
    /// command, either just scheduled or being handled; its effects are attributed to this record.
    pub fn remark_command(&mut self, continuation: EventId, host: HostId, line: Arc<str>) {
        let Origin { event, at, .. } = self.kernel.origin();
        self.trace.push(
            Origin { event: continuation, cause: event, landmark: event, at },
            TraceEvent::Command { host, line },
        );
    }

    /// Allocates a call number that is unique in this world.
    pub fn next_call(&mut self) -> u64 {
        self.calls += 1;
        self.calls
    }

    /// Allocates a host's next boot number.
    pub fn next_boot(&mut self, host: HostId) -> Boot {
        self.boots[host.index()] += 1;
        self.boots[host.index()]
    }

    /// The table of network requests between programs.
    pub(crate) fn requests(&self) -> &RequestTable {
        &self.requests
    }

    /// A host's name.
    pub fn name(&self, host: HostId) -> &Arc<str> {
        &self.names[host.index()]
    }

    /// The port on which a host's manager listens.
    #[inline]
    pub fn swarm_port(&self, host: HostId) -> u16 {
        if self.ports.is_empty() {
            SWARM_PORT
        } else {
            self.ports.get(&host).map_or(SWARM_PORT, |(listen_port, _)| *listen_port)
        }
    }

    /// The advertised address of a host's manager, as `ADDRESS:PORT`.
    pub fn swarm_addr(&self, host: HostId) -> String {
        format!(
            "{}:{}",
            self.net.address(host),
            self.ports.get(&host).map_or(SWARM_PORT, |(_, advertised)| *advertised)
        )
    }

    /// Sends a response to a client, after the API latency.
    pub fn answer(&mut self, client: ClientId, number: u64, response: Answer) {
        let after = self.settings.api_latency;
        self.kernel.schedule_in(after, Event::Answer { client, number, answer: Arc::new(response) });
    }

    /// Delivers a request to the daemon on `host` after a delay.
    fn send_request(
        &mut self,
        RequestId { client, number }: RequestId,
        host: HostId,
        body: Arc<Request>,
        after: Duration,
    ) {
        self.kernel.schedule_in(after, Event::Request { client, number, host, body });
    }

    fn reply(&mut self, to: RequestId, response: Answer) {
        self.answer(to.client, to.number, response);
    }
}

impl World {
    /// Sends a client's request to the daemon on `host`.
    pub fn request(&mut self, client: ClientId, number: u64, host: HostId, request: Request) {
        self.env.send_request(RequestId { client, number }, host, request.into(), self.env.settings.api_latency);
    }

    pub fn take_client_events(&mut self) -> Vec<ClientEvent> {
        std::mem::take(&mut self.env.client_events)
    }

    /// Virtual time.
    pub fn now(&self) -> Time {
        self.env.kernel.now()
    }

    /// When the next event is due.
    #[inline]
    pub fn next_time(&mut self) -> Option<Time> {
        self.env.kernel.next_time()
    }

    /// All hosts, indexed by ID.
    pub fn hosts(&self) -> &[Arc<Host>] {
        &self.hosts
    }

    /// Every container that runs or is paused, with its host.
    pub fn running_containers(&self) -> impl Iterator<Item = (&Host, &Container)> {
        self.hosts.iter().flat_map(|host| {
            let running = host.engine.containers.values().filter(|container| container.runs());
            running.map(move |container| (&**host, container))
        })
    }

    /// Whether some server has yet to open its ports.
    pub(crate) fn is_warming_up(&self) -> bool {
        self.running_containers().any(|(_, container)| container.is_warming_up(self.now()))
    }

    /// Returns the host with this ID.
    pub fn host(&self, host: HostId) -> &Host {
        &self.hosts[host.index()]
    }

    /// Finds a host by name.
    pub fn host_named(&self, name: &str) -> Option<HostId> {
        self.hosts.iter().find(|host| &*host.name == name).map(|host| host.id)
    }

    /// Changes the name of a host that is not in a swarm.
    pub(crate) fn rename_host(&mut self, id: HostId, name: &str) {
        let (host, env) = self.host_mut(id);
        host.name = name.into();
        Arc::make_mut(&mut host.description).hostname = name.into();
        Arc::make_mut(&mut env.names)[id.index()] = name.into();
        env.changes.all();
    }

    /// Continues with the rules of another model version.
    pub(crate) fn set_rules(&mut self, rules: Rules) {
        self.env.rules = rules;
        self.env.net.ignore_round_trips(!rules.timeouts_include_round_trip);
        self.env.net.merge_port_rules(!rules.firewall_is_configuration);
        self.env.apply_tie_rule();
        Arc::make_mut(&mut self.env.catalogue).ignores_mirrors = !rules.mirrors_are_recognised;
        if !rules.links_follow_tcp {
            self.env.net.use_earlier_model(rules.total_loss_disconnects);
        } else if self.env.net.has_earlier_model() {
            self.wake_all();
            self.env.net.use_current_model();
            self.env.retime_all_packets();
            self.gossip_connectivity_changed();
        }
    }

    /// The invariant violation, if any. It indicates a bug in the model or an enabled mutant.
    #[inline]
    pub fn violation(&self) -> Option<&InvariantViolation> {
        self.env.checks.violation.as_ref()
    }

    /// Checks the whole-store invariants on the most recent store, and returns the violation, if any. Per-event
    /// invariants are checked as events are handled.
    #[cfg(feature = "internals")]
    pub fn broken_whole(&self) -> Option<String> {
        let managers = self.hosts().iter().filter_map(|host| host.manager.as_ref());
        let newest = managers.max_by_key(|manager| manager.state.index)?;
        check::store_violation(&newest.state)
    }

    /// The limit that has stopped the run, if any.
    #[inline]
    pub fn limit_reached(&self) -> Option<LimitReached> {
        self.env.kernel.limit_reached()
    }

    /// Whether an invariant is broken or a limit is reached.
    #[inline]
    pub(crate) fn is_broken(&self) -> bool {
        self.violation().is_some() || self.limit_reached().is_some()
    }

    /// Handles the next event. Returns false if there is none.
    pub fn step(&mut self) -> bool {
        let Some(scheduled) = self.env.kernel.pop() else { return false };
        let work_before = work::spent();
        work::charge(work::EVENT);
        self.sample_usage_if_due(scheduled.at);
        if !self.skips(&scheduled.event) {
            self.handle(scheduled.event);
            self.review_sessions();
        }
        self.run_due_checks(scheduled.at);
        self.add_work_since(work_before);
        true
    }

    /// Handles all events due by `time` and advances the clock to it. Returns false if it stopped early for a client
    /// event, an invariant violation or a limit.
    pub fn run_until(&mut self, time: Time) -> bool {
        while self.next_time().is_some_and(|next| next <= time) {
            self.step();
            if !self.env.client_events.is_empty() || self.is_broken() {
                return false;
            }
        }
        self.env.kernel.advance_to(time);
        true
    }

    /// Records an external input as an event of its own, which becomes the cause of what follows.
    pub fn input(&mut self, event: TraceEvent) -> EventId {
        self.sample_usage_if_due(self.now());
        self.env.changes.all();
        let id = self.env.kernel.begin(&event);
        self.env.record(event);
        id
    }

    /// Sets a timer for a client.
    pub fn client_timer(&mut self, client: ClientId, number: u64, after: Duration) -> EventId {
        self.env.kernel.schedule_in(after, Event::ClientTimer { client, number })
    }

    /// Gives every host the table of withheld files. No file changes, so nothing wakes up.
    pub(crate) fn set_withheld_files(&mut self, files: &WithheldFiles) {
        for host in &mut self.hosts {
            Arc::make_mut(host).engine.paths.set_withheld(files.clone());
        }
    }

    /// Returns a host's files for modification, and notifies the containers that mount them.
    pub fn paths_of(&mut self, host: HostId) -> &mut HostFileSystem {
        self.env.changes.containers += 1;
        let (host, env) = self.host_mut(host);
        if !host.engine.containers.is_empty() {
            host.engine_do(env, |engine, cx, out| engine.disk_changed(cx.now, out));
        }
        &mut host.engine.paths
    }

    #[inline]
    fn host_mut(&mut self, host: HostId) -> (&mut Host, &mut Env) {
        self.wake_host(host);
        self.env.activity.touch(host);
        (Arc::make_mut(&mut self.hosts[host.index()]), &mut self.env)
    }

    /// Calls `act` for each host.
    #[cfg(feature = "internals")]
    pub(in crate::swarm) fn each_host(&mut self, act: impl Fn(&mut Host, &mut Env)) {
        self.wake_all();
        self.hosts.iter_mut().for_each(|host| act(Arc::make_mut(host), &mut self.env));
    }
}

impl Replay for World {
    #[cfg(feature = "internals")]
    fn step(&mut self) -> bool {
        World::step(self)
    }

    fn number(&self) -> u64 {
        self.env.kernel.handled()
    }

    fn now(&self) -> Time {
        World::now(self)
    }

    fn weight(&self) -> usize {
        self.clone_bytes()
    }
}
