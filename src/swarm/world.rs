//! A world: a whole simulated data centre, and the loop that moves it from event to event.
//!
//! Plain data with one owner. Handling an event is one component's step plus what it asks for (messages, alarms,
//! proposals, records); nothing in here can see the real machine, and a clone of a world is a world.

mod activity;
mod agent;
mod assumptions;
pub mod check;
pub(crate) mod cluster;
mod daemon;
pub(crate) mod dataplane;
mod disk;
mod distribution;
mod engine;
pub mod event;
pub mod fault;
mod gossip;
mod host;
pub mod load;
mod manager;
pub(crate) mod quorum;
pub mod record;
mod requests;
mod routing;
mod scheduling;
mod setup;
mod tls;
mod wires;

pub use super::clock::Clock;
pub use super::requests::table::{Asker, Asking};
pub use super::requests::trace::{Story, Target};
pub use super::rpc::SWARM_PORT;
#[cfg(any(test, feature = "mutants"))]
pub use super::settings::Mutants;
pub use super::settings::Settings;
pub use check::Violation;
pub use disk::{Disk, NodeIdentity};
pub use fault::Flaps;
pub use fault::{Backup, Fault, FaultError};
pub use host::{DaemonState, Host};
pub(crate) use requests::step_process;
pub use setup::{DataCentre, HostSpec};

use crate::engine::{Duration, EventId, Kernel, LimitReached, Origin, Replay, Seed, Time, Trace};
use crate::i18n::Text;
use crate::net::{Boot, HostId, Net};
use crate::swarm::agent::AgentOutbox;
use crate::swarm::api::{Answer, Request};
use crate::swarm::client::RequestId;
use crate::swarm::component::{Ids, Outbox};
use crate::swarm::daemon::EngineOutbox;
use crate::swarm::daemon::image::Catalogue;
use crate::swarm::daemon::mounts::Paths;
use crate::swarm::daemon::registry::Registry;
use crate::swarm::manager::context::Output;
use crate::swarm::network::connection::Outcome;
use crate::swarm::rpc::PacketPool;
use crate::swarm::scheduler::Policy;
use crate::swarm::store::Lineage;
use check::Checks;
use event::{ClientId, Event, Packet};
use record::What;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// One direction of a connection: from, to, and whether it goes to the server's port.
pub type StreamKey = (HostId, HostId, bool);
/// The number of the next retransmission, and the segments that wait for it.
type Segments = (u32, Arc<Vec<Arc<Packet>>>);

/// A simulated data centre at one moment.
#[derive(Clone, Debug)]
pub struct World {
    /// Everything that is not a host.
    pub env: Env,
    hosts: Vec<Arc<Host>>,
}

/// Everything of a world but its hosts: time, chance, wires, history, trace.
#[derive(Clone, Debug)]
pub struct Env {
    /// Time and events.
    pub kernel: Kernel<Event>,
    /// Wires.
    pub net: Net,
    /// What happened.
    pub trace: Trace<What>,
    /// Where chance comes from.
    pub seed: Seed,
    /// Where ids come from.
    pub ids: Ids,
    /// The stores' shared histories, by [`crate::swarm::store::LineageId`].
    pub lineages: Vec<Lineage>,
    /// Timers and switches.
    pub settings: Arc<Settings>,
    /// How images behave.
    pub catalogue: Arc<Catalogue>,
    /// How nodes are ranked.
    pub policy: Policy,
    pub(crate) scheduling: scheduling::Scheduling,
    /// The registries.
    pub registry: Registry,
    /// Links that go down and up by themselves.
    pub flaps: Flaps,
    /// What vanished on a stream and waits to be sent again, with what was sent behind it.
    stalled: BTreeMap<StreamKey, Segments>,
    gossip: gossip::NetworkPlane,
    /// Requests between programs.
    pub asking: Asking,
    /// Copies of hosts' swarm directories, by name.
    pub backups: BTreeMap<String, Backup>,
    /// Where managers listen, and which port others are told, if that is not Swarm's usual one.
    pub ports: BTreeMap<HostId, (u16, u16)>,
    /// Names of the hosts.
    pub names: Arc<[Arc<str>]>,
    /// What clients are to be told; the session takes it after every event.
    pub told: Vec<Told>,
    /// What may have changed, for those who look on.
    pub changes: Changes,
    /// Empty between events: their memory serves again.
    outbox: Outbox,
    manager_outputs: VecDeque<Output>,
    packets: PacketPool,
    agent_outbox: Option<Box<AgentOutbox>>,
    engine_outbox: Option<Box<EngineOutbox>>,
    checks: Arc<Checks>,
    activity: activity::Activity,
    pub(in crate::swarm) boots: Vec<Boot>,
    proposals: u64,
    calls: u64,
    /// While what a user asked for is applied: the notable event that led to the asking.
    pub(crate) asked_by: Option<EventId>,
    /// Candidate and term of each election started by a leadership transfer. Read only by the event log.
    pub(crate) transfer_elections: Vec<(HostId, u64)>,
    /// See [`Env::assume`].
    pub(crate) assumptions: Arc<Vec<Text>>,
}

/// Numbers that grow when what they stand for may have changed: whoever looks on need not look again before.
#[derive(Clone, Copy, Debug, Default)]
pub struct Changes {
    /// The leader's store, or who leads, or whom it reaches.
    pub belief: u64,
    /// Terms, roles, commit indexes, reachability of managers.
    pub raft: u64,
    /// Hosts and daemons.
    pub hosts: u64,
    /// Containers.
    pub containers: u64,
    /// What nodes know of the swarm's networks.
    pub network: u64,
}

impl Changes {
    pub(crate) fn all(&mut self) {
        self.belief += 1;
        self.raft += 1;
        self.hosts += 1;
        self.containers += 1;
        self.network += 1;
    }
}

/// Something for a client.
#[derive(Clone, Debug)]
pub enum Told {
    /// The answer to one of its requests.
    Answer {
        /// Whom.
        client: ClientId,
        /// Which request.
        number: u64,
        /// What.
        answer: Arc<Answer>,
    },
    /// How a request of its own ended.
    Heard {
        /// Whom.
        client: ClientId,
        /// The request's number, by which it can be explained.
        request: u64,
        /// How.
        outcome: Outcome,
        /// After how long.
        took: Duration,
    },
    /// Its timer.
    Timer {
        /// Whom.
        client: ClientId,
        /// Which.
        number: u64,
    },
}

impl Env {
    /// Writes a record into the trace and the fingerprint.
    pub fn record(&mut self, what: What) {
        self.kernel.fold(&what);
        self.remark(what);
    }

    /// Writes a record into the trace alone, for its readers. What is written for somebody who asked for it and waited
    /// behind other writers is caused by the asking, not by what those did.
    pub fn remark(&mut self, what: What) {
        let mut origin = self.kernel.origin();
        if let Some(asked) = self.asked_by {
            (origin.cause, origin.landmark) = (asked, asked);
        }
        if self.trace.push(origin, what) {
            self.kernel.mark_notable();
        }
    }

    /// Writes into the trace alone that a command begins now, which goes on with this event (one that was just scheduled, or
    /// is being handled): what that event brings about leads to this record.
    pub fn remark_command(&mut self, goes_on: EventId, host: HostId, line: Arc<str>) {
        let Origin { event, at, .. } = self.kernel.origin();
        self.trace.push(Origin { event: goes_on, cause: event, landmark: event, at }, What::Command { host, line });
    }

    /// A number for a proposal, unique in this world.
    pub fn next_proposal(&mut self) -> u64 {
        self.proposals += 1;
        self.proposals
    }

    /// A number for a call, unique in this world.
    pub fn next_call(&mut self) -> u64 {
        self.calls += 1;
        self.calls
    }

    /// The number of the next process of a host.
    pub fn next_boot(&mut self, host: HostId) -> Boot {
        self.boots[host.index()] += 1;
        self.boots[host.index()]
    }

    /// A host's name.
    pub fn name(&self, host: HostId) -> &Arc<str> {
        &self.names[host.index()]
    }

    /// The port on which a host's manager listens.
    #[inline]
    pub fn swarm_port(&self, host: HostId) -> u16 {
        if self.ports.is_empty() { SWARM_PORT } else { self.ports.get(&host).map_or(SWARM_PORT, |(own, _)| *own) }
    }

    /// Where others are told to find it: `ADDRESS:PORT`.
    pub fn swarm_addr(&self, host: HostId) -> String {
        format!("{}:{}", self.net.address(host), self.ports.get(&host).map_or(SWARM_PORT, |(_, told)| *told))
    }

    /// Answers a client, a moment later.
    pub fn answer(&mut self, client: ClientId, number: u64, answer: Answer) {
        let after = self.settings.api_latency;
        self.kernel.schedule_in(after, Event::Answer { client, number, answer: Arc::new(answer) });
    }

    fn reply(&mut self, to: RequestId, answer: Answer) {
        self.answer(to.client, to.number, answer);
    }
}

impl World {
    /// Virtual time.
    pub fn now(&self) -> Time {
        self.env.kernel.now()
    }

    /// When the next event is due.
    #[inline]
    pub fn next_time(&mut self) -> Option<Time> {
        self.env.kernel.next_time()
    }

    /// Hosts, by number.
    pub fn hosts(&self) -> &[Arc<Host>] {
        &self.hosts
    }

    /// A host.
    pub fn host(&self, host: HostId) -> &Host {
        &self.hosts[host.index()]
    }

    /// The host of this name.
    pub fn host_named(&self, name: &str) -> Option<HostId> {
        self.hosts.iter().find(|host| &*host.name == name).map(|host| host.id)
    }

    /// What broke a promise of the model, if anything did: a bug in the model (or a mutant).
    #[inline]
    pub fn violation(&self) -> Option<&Violation> {
        self.env.checks.violation.as_ref()
    }

    /// What the newest store breaks when it is looked at as a whole, for those who stop at a moment; events are held to
    /// their own promises as they come.
    pub fn broken_whole(&self) -> Option<String> {
        let managers = self.hosts().iter().filter_map(|host| host.manager.as_ref());
        let newest = managers.max_by_key(|manager| manager.state.index)?;
        check::broken_whole(&newest.state)
    }

    /// The limit at which the run has to stop, if it is reached.
    #[inline]
    pub fn limit_reached(&self) -> Option<LimitReached> {
        self.env.kernel.limit_reached()
    }

    /// Whether an invariant is broken or a limit is reached.
    #[inline]
    pub(crate) fn is_broken(&self) -> bool {
        self.violation().is_some() || self.limit_reached().is_some()
    }

    /// Handles the next event; false when there is none.
    pub fn step(&mut self) -> bool {
        let Some(happening) = self.env.kernel.pop() else { return false };
        self.handle(happening.event);
        if self.env.kernel.handled().is_multiple_of(check::LOOK_SPACING_PER_HOST) {
            self.look_if_due();
        }
        true
    }

    #[cold]
    fn look_if_due(&mut self) {
        const { assert!(check::LOOK_SPACING.is_multiple_of(check::LOOK_SPACING_PER_HOST)) };
        let spacing = check::LOOK_SPACING + check::LOOK_SPACING_PER_HOST * self.hosts.len() as u64;
        if self.env.kernel.handled().is_multiple_of(spacing) {
            // A full check reads every task, so its interval also grows with their number.
            let tasks = self.manager_hosts().filter_map(|host| Some(host.manager.as_ref()?.state.tasks.len())).max();
            if (self.env.kernel.handled() / spacing).is_multiple_of(1 + 2 * tasks.unwrap_or(0) as u64 / spacing) {
                self.look();
            }
        }
    }

    /// Looks at the newest store as a whole, and at its leader's loops if they are at rest.
    fn look(&mut self) {
        self.check_views();
        self.check_quorum(self.quorum());
        let managers = self.hosts.iter().filter_map(|host| Some((host, host.manager.as_ref()?)));
        let Some((host, manager)) = managers.max_by_key(|(_, manager)| manager.state.index) else { return };
        let state = manager.state.clone();
        let now = host.clock.monotonic(self.env.kernel.now());
        // Processes that stood still have yet to hear what happened meanwhile.
        let awake = !host.is_paused() && self.env.kernel.now() - host.resumed >= check::QUIET;
        let leader = manager.leader.as_ref().filter(|_| awake);
        let at_rest = leader.and_then(|leader| leader.broken_at_rest(&state, &self.env.ids, now));
        self.env.check_whole(&state);
        self.env.check_found(at_rest);
    }

    /// Handles everything that is due until `time`, and moves the clock there. Stops early when a client is told
    /// something, when an invariant breaks or when a limit is reached; says whether it got there.
    pub fn run_until(&mut self, time: Time) -> bool {
        while self.next_time().is_some_and(|next| next <= time) {
            self.step();
            if !self.env.told.is_empty() || self.is_broken() {
                return false;
            }
        }
        self.env.kernel.advance_to(time);
        true
    }

    /// What clients are told since the last time of asking.
    pub fn take_told(&mut self) -> Vec<Told> {
        std::mem::take(&mut self.env.told)
    }

    /// An input from outside: it becomes an event of its own, and the cause of what follows.
    pub fn input(&mut self, what: What) -> EventId {
        self.env.changes.all();
        let id = self.env.kernel.begin(&what);
        self.env.record(what);
        id
    }

    /// A client asks the daemon of its host for something.
    pub fn request(&mut self, client: ClientId, number: u64, host: HostId, body: Request) {
        let after = self.env.settings.api_latency;
        self.env.kernel.schedule_in(after, Event::Request { client, number, host, body: Arc::new(body) });
    }

    /// A client wants to be woken.
    pub fn client_timer(&mut self, client: ClientId, number: u64, after: Duration) -> EventId {
        self.env.kernel.schedule_in(after, Event::ClientTimer { client, number })
    }

    /// People put something on a host's disk, or take it away.
    pub fn paths_of(&mut self, host: HostId) -> &mut Paths {
        self.env.changes.containers += 1;
        let (host, env) = self.host_mut(host);
        if !host.engine.containers.is_empty() {
            host.engine_do(env, |engine, around, out| engine.disk_changed(around.now, out));
        }
        &mut host.engine.paths
    }

    #[inline]
    fn host_mut(&mut self, host: HostId) -> (&mut Host, &mut Env) {
        self.env.activity.touch(host);
        (Arc::make_mut(&mut self.hosts[host.index()]), &mut self.env)
    }

    /// Does something to each host.
    #[cfg(any(test, feature = "mutants"))]
    pub(in crate::swarm) fn each_host(&mut self, act: impl Fn(&mut Host, &mut Env)) {
        self.hosts.iter_mut().for_each(|host| act(Arc::make_mut(host), &mut self.env));
    }
}

impl Replay for World {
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
        self.env.kernel.weight() + self.env.net.weight() + self.env.trace.weight() + self.hosts_weight()
    }
}
