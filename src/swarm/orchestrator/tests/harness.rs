//! Test harness: one store, the leader's loops, virtual time and fake agents. Writes commit immediately or after a
//! configured latency.

use super::agents::{Agents, Output, write_reports};
use super::invariants::Invariants;
use super::specs::Image;
use crate::engine::{Duration, Seed, Time};
use crate::swarm::allocator::Allocator;
use crate::swarm::component::{Ids, LeaderTimer, Outbox, Writer};
use crate::swarm::invariants::LeaderChecks;
use crate::swarm::object::{
    Cluster, Id, Network, NetworkKey, NetworkSpec, NodeKey, Service, ServiceKey, Task, TaskKey, TaskState,
};
use crate::swarm::orchestrator::{Mutant, Orchestrators, Reaper};
use crate::swarm::scheduler::{Scheduler, Ties};
use crate::swarm::store::{Change, ChangeReason, Event, State, Transaction};
use crate::swarm::world::check::change_violation;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// Delay until an agent receives a changed assignment.
const ASSIGNMENT_DELAY: Duration = Duration::from_millis(20);

/// Livelock thresholds: proposals at one instant (`MAX_PROPOSALS_PER_INSTANT`) and in total (`LIVELOCK_PROPOSALS`). SwarmKit can livelock too: when the
/// enforcer rejects a task on a node changed by an attachment, a global job or the rollback of a non-restarting global
/// service recreates it immediately (control-plane.md §4.2-§4.4, §9).
const MAX_PROPOSALS_PER_INSTANT: usize = 2000;
const LIVELOCK_PROPOSALS: usize = 20_000;
/// Write latency once a livelock is detected, so that virtual time advances.
const LIVELOCK_LATENCY: Duration = Duration::from_millis(50);
/// Number of proposals after which the run is aborted.
const MAX_PROPOSALS: usize = 40_000;

#[derive(Clone, Debug)]
pub enum HarnessEvent {
    Timer(LeaderTimer),
    Commit,
    Assign(NodeKey),
    Agent(NodeKey, TaskKey, u32),
}

/// A committed change to a task or to a service's update status.
#[derive(Clone, Debug)]
pub struct Line {
    pub at: i64,
    /// A service name, or a task name such as `web.3#2` (the second task in slot 3).
    pub name: String,
    pub text: String,
    pub what: LoggedChange,
}

/// The change that a log line records.
#[derive(Clone, Debug)]
pub enum LoggedChange {
    /// A task was created, updated or deleted.
    Task { task: Arc<Task>, new: bool, gone: bool },
    /// A service was created.
    ServiceCreated,
    /// A service was updated: its spec's ordinal, its update state, and the status message without the task ID.
    Service { version: usize, state: &'static str, message: String },
}

#[derive(Clone, Debug)]
pub struct Loops {
    pub allocator: Allocator,
    pub scheduler: Scheduler,
    pub reaper: Reaper,
    pub orchestrators: Orchestrators,
}

impl Loops {
    fn start(rng_seed: Option<Seed>, state: &State, now: Time, out: &mut Outbox) -> Self {
        let ties = match rng_seed {
            Some(seed) => Ties::Shuffled(seed.stream("ties", &now)),
            None => Ties::Natural,
        };
        let mut loops = Self {
            allocator: Allocator::start(state, now, out),
            scheduler: Scheduler::start(ties, state, now, out),
            reaper: Reaper::start(state, now, out),
            orchestrators: Orchestrators::start(state, now, now, out),
        };
        if let Some(seed) = rng_seed {
            loops.orchestrators.shuffle_slots(seed);
        }
        loops
    }
}

/// The node's name in the recordings, such as `node-1`.
pub fn node_name(node: NodeKey) -> String {
    format!("node-{}", node.0 + 1)
}

#[derive(Clone, Debug)]
pub struct World {
    pub now: Time,
    /// Time zero of the test.
    origin: Time,
    pub state: State,
    pub ids: Ids,
    pub loops: Loops,
    pub latency: Duration,
    /// Behaviour of images that have no entry in `images`.
    pub plain: Image,
    pub images: BTreeMap<String, Vec<Image>>,
    pub agents: Agents,
    pub log: Vec<Line>,
    pub invariants: Invariants,
    /// The leader invariants that every simulation checks.
    pub checks: LeaderChecks,
    /// The first invariant violation. Expected only with a mutant.
    pub broken: Option<(&'static str, String)>,
    /// Length of the log at the first violation.
    pub violation_at: usize,
    expects_violations: bool,
    /// Disables the harness's own invariants.
    skips_invariants: bool,
    /// Checks the per-change invariants too. Off in tests that write to the store directly.
    pub strict: bool,
    /// Number of proposals so far.
    pub proposals: usize,
    /// Number of proposals at the current instant.
    proposals_at_instant: (Time, usize),
    pub names: BTreeMap<TaskKey, String>,
    names_by_id: BTreeMap<String, String>,
    /// Number of tasks created per slot. A global service's slot is its node.
    pub made: BTreeMap<(ServiceKey, u32, Option<NodeKey>), usize>,
    /// Number of tasks created per slot and image. `nth_of_image` holds each task's ordinal.
    created_by_image: BTreeMap<(ServiceKey, u32, Arc<str>), usize>,
    nth_of_image: BTreeMap<TaskKey, usize>,
    /// Seed for the choices that are random in SwarmKit. Without it, they follow a fixed order.
    seed: Option<Seed>,
    pub versions: BTreeMap<ServiceKey, Vec<u64>>,
    pub turns: VecDeque<Writer>,
    pub in_flight: Option<(Writer, Vec<(Change, ChangeReason)>)>,
    pub queue: BTreeMap<(Time, u64), HarnessEvent>,
    sequence: u64,
    reports: Vec<Output>,
    reports_in_flight: Vec<Output>,
}

impl World {
    /// Creates a cluster of `nodes` ready nodes with 4 CPUs each and a task history limit of 5.
    pub fn new(nodes: u32) -> Self {
        let mut state = State::default();
        let cluster = Cluster { id: Id(1), worker_secret: Id(3), manager_secret: Id(4), ..Cluster::default() };
        state.apply(&Change::Cluster(Arc::new(cluster)));
        let ingress = Network {
            key: NetworkKey(0),
            id: Id(5),
            meta: Default::default(),
            spec: Arc::new(NetworkSpec { name: "ingress".into(), ingress: true, ..NetworkSpec::default() }),
            // These tests do not cover networking. Without subnets, nodes need no ingress addresses.
            allocated: Some(Arc::default()),
        };
        state.apply(&Change::Network(Arc::new(ingress)));
        let mut out = Outbox::default();
        let now = Time::ZERO;
        let loops = Loops::start(None, &state, now, &mut out);
        let mut world = Self {
            now,
            origin: now,
            state,
            ids: Ids::new(Seed(0)),
            loops,
            latency: Duration::ZERO,
            plain: Image::default(),
            images: BTreeMap::new(),
            agents: Agents::new(),
            log: Vec::new(),
            invariants: Invariants::default(),
            checks: LeaderChecks::default(),
            broken: None,
            violation_at: 0,
            expects_violations: false,
            skips_invariants: false,
            strict: false,
            proposals: 0,
            proposals_at_instant: (now, 0),
            names: BTreeMap::new(),
            names_by_id: BTreeMap::new(),
            made: BTreeMap::new(),
            created_by_image: BTreeMap::new(),
            nth_of_image: BTreeMap::new(),
            seed: None,
            versions: BTreeMap::new(),
            turns: VecDeque::new(),
            in_flight: None,
            queue: BTreeMap::new(),
            sequence: 0,
            reports: Vec::new(),
            reports_in_flight: Vec::new(),
        };
        world.handle_outbox(out);
        for _ in 0..nodes {
            world.add_node();
        }
        world
    }

    /// Uses `seed` for the choices that are random in SwarmKit.
    pub fn with_seed(mut self, seed: Seed) -> Self {
        self.seed = Some(seed);
        self.ids = Ids::new(seed);
        let mut out = Outbox::default();
        self.loops = Loops::start(self.seed, &self.state, self.now, &mut out);
        self.handle_outbox(out);
        self
    }

    /// Adds a behaviour for an image's containers. The first matching one applies.
    pub fn image(mut self, name: &str, image: Image) -> Self {
        self.images.entry(name.to_owned()).or_default().push(image);
        self
    }

    pub fn mutant(mut self, mutant: Mutant) -> Self {
        self.loops.orchestrators.set_mutant(Some(mutant));
        self.loops.reaper.set_mutant(Some(mutant));
        self.expects_violations = true;
        self
    }

    /// Records leader invariant violations instead of panicking, so that the test can report their history.
    pub fn record_violations(mut self) -> Self {
        self.expects_violations = true;
        self
    }

    /// Like `record_violations`, but also disables the harness's own invariants.
    pub fn skip_invariants(mut self) -> Self {
        self.expects_violations = true;
        self.skips_invariants = true;
        self
    }

    fn handle_outbox(&mut self, out: Outbox) {
        for writer in out.turns {
            if !self.turns.contains(&writer) {
                self.turns.push_back(writer);
            }
        }
        for (at, timer) in out.timers {
            self.schedule(at, HarnessEvent::Timer(timer));
        }
    }

    fn schedule(&mut self, at: Time, event: HarnessEvent) {
        self.sequence += 1;
        self.queue.insert((at.max(self.now), self.sequence), event);
    }

    /// Simulates a leader change: the loops lose all in-memory state.
    pub fn failover(&mut self) {
        self.turns.clear();
        if self.in_flight.take().is_some_and(|(writer, _)| writer == Writer::Dispatcher) {
            // Agents resend their reports to the new leader.
            self.reports.splice(0..0, std::mem::take(&mut self.reports_in_flight));
        }
        if !self.reports.is_empty() {
            self.turns.push_back(Writer::Dispatcher);
        }
        self.queue.retain(|_, event| !matches!(event, HarnessEvent::Timer(_) | HarnessEvent::Commit));
        let mut out = Outbox::default();
        self.loops = Loops::start(self.seed, &self.state, self.now, &mut out);
        self.invariants.new_leader();
        let (checks, violation) = LeaderChecks::start(&self.state, self.now);
        self.checks = checks;
        self.found(violation);
        self.handle_outbox(out);
        self.grant_turns();
    }

    /// Runs until `millis` after time zero.
    pub fn until(&mut self, millis: i64) -> &mut Self {
        let end = self.origin + Duration::from_millis(millis);
        self.grant_turns();
        while let Some((&(at, _), _)) = self.queue.first_key_value()
            && at <= end
            && !self.is_livelocked()
        {
            let ((at, _), event) = self.queue.pop_first().expect("there is one");
            self.now = at;
            self.handle(event);
            self.grant_turns();
        }
        self.now = self.now.max(end);
        self
    }

    /// Lets the setup settle, then resets time zero and clears the log.
    pub fn begin(&mut self) {
        self.pass(1000);
        self.origin = self.now;
        self.log.clear();
    }

    /// Runs until no write is in flight.
    pub fn wait_for_turn(&mut self) {
        while self.in_flight.is_some()
            && let Some(((at, _), event)) = self.queue.pop_first()
        {
            self.now = at;
            self.handle(event);
        }
    }

    pub fn pass(&mut self, millis: i64) -> &mut Self {
        let end = self.millis() + millis;
        self.until(end)
    }

    pub fn millis(&self) -> i64 {
        (self.now - self.origin).as_millis()
    }

    fn handle(&mut self, event: HarnessEvent) {
        let mut out = Outbox::default();
        match event {
            HarnessEvent::Timer(LeaderTimer::Scheduler) => {
                self.loops.scheduler.on_timer(&self.state, self.now, &mut out)
            }
            HarnessEvent::Timer(LeaderTimer::Reaper) => self.loops.reaper.on_timer(&self.state, self.now, &mut out),
            HarnessEvent::Timer(timer) => self.loops.orchestrators.on_timer(timer, self.now, &mut out),
            HarnessEvent::Commit => {
                if let Some((writer, changes)) = self.in_flight.take() {
                    self.commit(writer, changes);
                }
            }
            HarnessEvent::Assign(node) => self.assign(node),
            HarnessEvent::Agent(node, task, token) => {
                let mut outputs = Vec::new();
                if let Some(agent) = self.agents.get_mut(&node) {
                    agent.timer(task, token, self.now, &mut outputs);
                }
                self.agent_outputs(node, outputs);
            }
        }
        self.handle_outbox(out);
    }

    pub fn grant_turns(&mut self) {
        while self.in_flight.is_none()
            && !self.is_livelocked()
            && let Some(writer) = self.turns.pop_front()
        {
            let mut tx = Transaction::new(&self.state, self.now);
            let mut out = Outbox::default();
            match writer {
                Writer::Allocator => self.loops.allocator.write(&mut tx),
                Writer::Scheduler => self.loops.scheduler.write(&mut tx),
                Writer::Reaper => self.loops.reaper.write(&mut tx),
                Writer::Dispatcher => {
                    self.reports_in_flight = std::mem::take(&mut self.reports);
                    write_reports(&self.reports_in_flight, &mut tx);
                }
                writer => self.loops.orchestrators.write(writer, &mut tx, &mut self.ids, &mut out),
            }
            assert!(tx.len() <= 201 || writer == Writer::Dispatcher || writer == Writer::Scheduler, "{writer:?}");
            let violation = self.checks.check_proposal(&self.state, &tx, Some(writer), &self.loops.orchestrators);
            let changes = tx.into_changes();
            self.found(violation);
            self.handle_outbox(out);
            if changes.is_empty() {
                self.on_committed(writer);
            } else if self.latency == Duration::ZERO {
                self.commit(writer, changes);
            } else {
                self.in_flight = Some((writer, changes));
                self.schedule(self.now + self.latency, HarnessEvent::Commit);
            }
        }
    }

    fn is_livelocked(&mut self) -> bool {
        if self.proposals > MAX_PROPOSALS {
            self.found(Some(("it comes to an end", format!("{} proposals", self.proposals))));
        }
        self.proposals > MAX_PROPOSALS
    }

    /// Records an invariant violation, or panics if none is expected.
    pub fn found(&mut self, violation: Option<(&'static str, String)>) {
        assert!(violation.is_none() || self.expects_violations, "{violation:?}");
        if self.broken.is_none() && violation.is_some() {
            self.broken = violation;
            self.violation_at = self.log.len();
        }
    }

    fn on_committed(&mut self, writer: Writer) {
        let mut out = Outbox::default();
        self.loops.orchestrators.written(writer, self.now, &mut out);
        self.handle_outbox(out);
    }

    /// Applies the changes and notifies all loops.
    pub fn commit(&mut self, writer: Writer, changes: Vec<(Change, ChangeReason)>) {
        self.proposals += 1;
        self.proposals_at_instant =
            (self.now, if self.proposals_at_instant.0 == self.now { self.proposals_at_instant.1 + 1 } else { 1 });
        if self.proposals_at_instant.1 > MAX_PROPOSALS_PER_INSTANT || self.proposals > LIVELOCK_PROPOSALS {
            self.latency = LIVELOCK_LATENCY;
        }
        self.state.index += 1;
        let before = self.state.clone();
        let mut events = Vec::new();
        for (change, reason) in &changes {
            let event = self.state.apply(change);
            if self.strict {
                self.found(change_violation(&event, reason, &self.state));
            }
            self.note(&event);
            events.push(event);
        }
        if !self.skips_invariants {
            self.invariants.commit(&before, &self.state, &changes, writer, self.now, &self.loops.orchestrators);
        }
        events.push(Event::Commit);
        let mut out = Outbox::default();
        for event in &events {
            self.loops.allocator.watch(event, &self.state, self.now, &mut out);
            self.loops.scheduler.watch(event, &self.state, self.now, &mut out);
            self.loops.reaper.watch(event, &self.state, self.now, &mut out);
            self.loops.orchestrators.watch(event, &self.state, self.now, &mut out);
        }
        self.handle_outbox(out);
        self.on_committed(writer);
    }

    pub fn note(&mut self, event: &Event) {
        let at = self.millis();
        match event {
            Event::Task { old, new } => {
                let task = new.as_ref().or(old.as_ref()).expect("one of them").clone();
                if old.is_none() {
                    let count = self.made.entry((task.service, task.slot, task.node)).or_insert(0);
                    *count += 1;
                    let slot = match task.node {
                        Some(node) => node_name(node),
                        None => task.slot.to_string(),
                    };
                    let name = format!("{}.{slot}#{count}", task.service_name);
                    let of_image = (task.service, task.slot, task.spec.image.clone());
                    let nth = self.created_by_image.entry(of_image).or_insert(0);
                    *nth += 1;
                    self.nth_of_image.insert(task.key, *nth);
                    self.names_by_id.insert(task.id.text(), name.clone());
                    self.names.insert(task.key, name);
                }
                let text = match new {
                    Some(task) => format!("{} {}", task.desired.as_str(), task.status.state.as_str()),
                    None => "deleted".to_owned(),
                };
                let change = LoggedChange::Task { task: task.clone(), new: old.is_none(), gone: new.is_none() };
                self.log.push(Line { at, name: self.names[&task.key].clone(), text, what: change });
                if let Some(node) = task.node {
                    self.arm_assign(node);
                }
            }
            Event::Service { old, new: Some(service) } => {
                let versions = self.versions.entry(service.key).or_default();
                if !versions.contains(&service.spec_version) {
                    versions.push(service.spec_version);
                }
                let text = match &service.update_status {
                    Some(status) => format!("{} ({})", status.state.as_str(), self.with_names(&status.message)),
                    None => "none".to_owned(),
                };
                let version = spec_ordinal(&self.versions, service);
                let status = service.update_status.as_ref();
                let change = match old {
                    None => LoggedChange::ServiceCreated,
                    Some(_) => LoggedChange::Service {
                        version,
                        state: status.map_or("none", |status| status.state.as_str()),
                        message: status.map_or_else(String::new, |status| without_id(&status.message)),
                    },
                };
                self.log.push(Line { at, name: service.name().to_string(), text, what: change });
            }
            _ => {}
        }
    }

    /// Replaces a trailing task ID in `message` with the task's name.
    fn with_names(&self, message: &str) -> String {
        match message.rsplit_once(' ') {
            Some((prefix, id)) => match self.names_by_id.get(id) {
                Some(name) => format!("{prefix} {name}"),
                None => message.to_owned(),
            },
            None => message.to_owned(),
        }
    }

    // Agents.

    pub fn arm_assign(&mut self, node: NodeKey) {
        if let Some(agent) = self.agents.get_mut(&node)
            && !agent.assign_armed
        {
            agent.assign_armed = true;
            self.schedule(self.now + ASSIGNMENT_DELAY, HarnessEvent::Assign(node));
        }
    }

    fn assign(&mut self, node: NodeKey) {
        let tasks: Vec<_> =
            self.state.tasks_of_node(node).filter(|task| task.status.state >= TaskState::Assigned).cloned().collect();
        let Some(agent) = self.agents.get_mut(&node) else { return };
        agent.assign_armed = false;
        if !agent.connected {
            return;
        }
        let mut outputs = Vec::new();
        let (images, names, nths, default_image) = (&self.images, &self.names, &self.nth_of_image, &self.plain);
        let behaviour = |task: &Task| {
            let nth: usize = names[&task.key].rsplit('#').next().and_then(|n| n.parse().ok()).unwrap_or(1);
            let images = images.get(&*task.spec.image).map_or(&[][..], |images| images);
            let applies = |image: &&Image| {
                let nth = if image.of_image { nths[&task.key] } else { nth };
                image.slots.as_ref().is_none_or(|slots| slots.contains(&task.slot))
                    && nth > image.after
                    && nth - image.after <= image.first
            };
            images.iter().find(applies).unwrap_or(default_image).clone()
        };
        agent.assign(&tasks, behaviour, self.now, &mut outputs);
        self.agent_outputs(node, outputs);
    }

    pub fn agent_outputs(&mut self, node: NodeKey, outputs: Vec<Output>) {
        for output in outputs {
            match output {
                Output::Timer { task, token, after } => {
                    self.schedule(self.now + after, HarnessEvent::Agent(node, task, token));
                }
                Output::Report { task, .. } => {
                    let agent = self.agents.get_mut(&node).expect("it spoke");
                    if agent.connected {
                        // Each state is written separately, as in the recordings.
                        self.reports.push(output);
                        self.report_one_by_one();
                    } else {
                        agent.unsent.insert(task, output);
                    }
                }
            }
        }
    }

    fn report_one_by_one(&mut self) {
        if self.latency == Duration::ZERO {
            let reports = std::mem::take(&mut self.reports);
            self.write_now(|tx| write_reports(&reports, tx));
        } else if !self.turns.contains(&Writer::Dispatcher) {
            self.turns.push_back(Writer::Dispatcher);
        }
    }
}

/// The 1-based position of the service's current spec among all its specs.
fn spec_ordinal(versions: &BTreeMap<ServiceKey, Vec<u64>>, service: &Service) -> usize {
    versions[&service.key].iter().position(|version| *version == service.spec_version).map_or(0, |index| index + 1)
}

/// Replaces a trailing task ID in `message` with `{task}`.
fn without_id(message: &str) -> String {
    match message.rsplit_once(' ') {
        Some((prefix, id)) if id.len() == Id::LENGTH => format!("{prefix} {{task}}"),
        _ => message.to_owned(),
    }
}
