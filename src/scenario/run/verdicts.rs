//! Records how the two verdicts of `why`, on the services and on the control plane, and the replica counts change during a run.

use crate::engine::{Duration, Time};
use crate::i18n::Text;
use crate::observe::assessment::{Tone, Verdict};
use crate::session::Session;
use crate::swarm::object::{Mode, NodeKey, NodeState, Task, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::World;

/// The work, in units of [`cost`], for which every change is assessed. As much again is spread over the rest of the run.
const BUDGET: i64 = 20_000;
/// The changes within one such interval are assessed together.
const RESOLUTION: Duration = Duration::from_millis(100);
/// The interval of samples while only traffic flows or the [`strain`] changes, or while the services are harmed.
const REFRESH: Duration = Duration::from_secs(1);

/// How long after a possible failure the reserve may be used. A container stops shortly after its shutdown request.
const ALERT: Duration = Duration::from_secs(3);

/// A verdict, from the time at which it was first seen.
#[derive(Clone, Debug)]
pub(crate) struct VerdictChange {
    pub(crate) at: Time,
    pub(crate) tone: Tone,
    pub(crate) state: String,
    /// The message from which `state` was rendered.
    pub(crate) message: Text,
}

/// The verdicts on the largest swarm of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct VerdictLog {
    pub(crate) services: Vec<VerdictChange>,
    pub(crate) control_plane: Vec<VerdictChange>,
    /// Each change of a replica count, with the service's name. The trace lacks those that commit during an election.
    pub(crate) scales: Vec<(Time, String, u32)>,
    /// Each time that a node went Down, with its name, for the same reason.
    pub(crate) downs: Vec<(Time, NodeKey, String)>,
    /// The store in which the counts were last read.
    store: State,
    /// The time from which the run was too large to assess every change.
    pub(crate) sampled_from: Option<Time>,
    pub(crate) has_several_swarms: bool,
    duration: Duration,
    last: Option<Sample>,
    /// At that sample, the services were sound, and no proxy was waiting to try a failed backend again.
    was_steady: bool,
    /// The first change since the last sample.
    changed_at: Option<Time>,
    routine: Budget,
    /// Kept for the changes that may harm clients, so that a large deployment cannot use up their samples.
    reserve: Budget,
    /// The reserve may be used until then.
    alert_until: Time,
    /// The number of faults and outages that have been noticed.
    incidents: usize,
}

/// The time and the change counters of an assessment.
#[derive(Clone, Copy, Debug)]
struct Sample {
    at: Time,
    stamp: u64,
    strain: u64,
    routine_changes: u64,
}

impl Sample {
    fn of(session: &Session) -> Self {
        let world = session.world();
        Self { at: world.now(), stamp: stamp(session), strain: strain(world), routine_changes: world.routine_changes() }
    }
}

/// Limits the work that is spent on samples.
#[derive(Clone, Debug, Default)]
struct Budget {
    spent: i64,
    not_before: Time,
}

impl Budget {
    fn charge(&mut self, world: &World, duration: Duration) {
        let cost = cost(world);
        self.spent += cost;
        if self.spent > BUDGET {
            self.not_before = self.not_before.max(world.now()) + duration / BUDGET * cost.min(BUDGET);
        }
    }
}

impl VerdictLog {
    pub(super) fn new(duration: Duration) -> Self {
        Self { duration, ..Self::default() }
    }

    /// Takes a sample if something has changed and this event is the last of its interval.
    pub(super) fn observe(&mut self, session: &mut Session) {
        let now = session.world().now();
        let next = session.next_event_time().unwrap_or(Time::MAX).min(Time::ZERO + self.duration);
        if self.is_current(Sample::of(session), next) {
            return;
        }
        self.follow_store(session.world());
        self.changed_at.get_or_insert(now);
        if next.nanos() / RESOLUTION.as_nanos() <= now.nanos() / RESOLUTION.as_nanos() {
            return;
        }
        let is_alert = self.update_alert(session.world());
        if next >= self.routine.not_before {
            self.routine.charge(session.world(), self.duration);
        } else if is_alert && next >= self.reserve.not_before {
            self.reserve.charge(session.world(), self.duration);
        } else {
            self.sampled_from.get_or_insert(now);
            return;
        }
        self.sample(session);
        if self.is_harmed() && next - now > REFRESH {
            self.foresee_recovery(session, next);
        }
    }

    /// Whether the last sample stands until the `next` event.
    fn is_current(&self, present: Sample, next: Time) -> bool {
        let Some(last) = self.last.filter(|last| last.stamp == present.stamp) else { return false };
        let is_recent = next <= last.at + REFRESH;
        let may_drift = self.is_harmed() || last.strain != present.strain;
        if last.routine_changes == present.routine_changes {
            return is_recent || !may_drift;
        }
        // An assessment probes every backend, so a request that succeeds on a sound cluster adds nothing to it.
        is_recent && !may_drift && self.was_steady
    }

    fn is_harmed(&self) -> bool {
        self.services.last().is_some_and(|last| last.tone >= Tone::Warning)
    }

    /// Returns whether the services are harmed, or may be about to be.
    fn update_alert(&mut self, world: &World) -> bool {
        let incidents = world.env.injections().count() + world.requests().outages.len();
        if std::mem::replace(&mut self.incidents, incidents) != incidents {
            self.alert_until = world.now() + ALERT;
        }
        self.is_harmed() || world.now() < self.alert_until
    }

    /// Time alone can end a harm, as when a task has run long enough to be out of its restart loop. An idle cluster has
    /// no event at which to notice that, so this bisects the time up to the `next` one.
    fn foresee_recovery(&mut self, session: &Session, next: Time) {
        let mut harmed = session.world().now();
        let mut sound = next - RESOLUTION;
        let Some(verdict) = services_at(session, sound).filter(|it| it.tone < Tone::Warning) else { return };
        while sound - harmed > RESOLUTION {
            let middle = harmed + (sound - harmed) / 2;
            if services_at(session, middle).is_some_and(|it| it.tone < Tone::Warning) {
                sound = middle;
            } else {
                harmed = middle;
            }
        }
        record(&mut self.services, sound, &verdict, 1);
    }

    fn follow_store(&mut self, world: &World) {
        let Some(store) = world.last_committed().filter(|store| store.index != self.store.index) else { return };
        store.services.diff(&self.store.services, &mut |key| {
            if let (Some(old), Some(new)) = (self.store.services.get(key), store.services.get(key))
                && let Mode::Replicated { replicas } = new.spec.mode
                && old.id == new.id
                && old.spec.mode != new.spec.mode
            {
                self.scales.push((world.now(), new.name().to_string(), replicas));
            }
        });
        store.nodes.diff(&self.store.nodes, &mut |key| {
            // With several swarms, the two stores may be unrelated.
            if let (Some(old), Some(new)) = (self.store.nodes.get(key), store.nodes.get(key))
                && old.status.state != NodeState::Down
                && new.status.state == NodeState::Down
                && !self.has_several_swarms
            {
                self.downs.push((world.now(), key, world.env.name(new.host).to_string()));
            }
        });
        store.tasks.diff(&self.store.tasks, &mut |key| {
            if let Some(old) = self.store.tasks.get(key).filter(|old| is_up(old))
                && store.services.get(old.service).is_some_and(|service| !service.spec.mode.is_job())
                && !store.tasks_of_service(old.service).any(|task| is_up(task))
            {
                self.alert_until = world.now() + ALERT;
            }
        });
        self.store = store.clone();
    }

    pub(super) fn sample(&mut self, session: &Session) {
        let now = session.world().now();
        self.last = Some(Sample::of(session));
        let since = self.changed_at.take().filter(|at| now - *at < RESOLUTION).unwrap_or(now);
        self.has_several_swarms |= session.world().swarms().len() > 1;
        let Some([services, control_plane]) = verdicts_of_largest(session) else { return };
        self.was_steady = services.tone == Tone::Good && !has_failed_backend(session.world());
        // The shortest detail names the services, and the second shortest counts the managers in words.
        record(&mut self.services, since, &services, 1);
        record(&mut self.control_plane, since, &control_plane, 2);
    }
}

/// Adds a verdict unless it repeats the last one. One that reports harm gets the `detail`-th shortest detail.
fn record(changes: &mut Vec<VerdictChange>, at: Time, verdict: &Verdict, detail: usize) {
    let states = verdict.states();
    let detail = if verdict.tone >= Tone::Warning { detail } else { 0 };
    let message = states[states.len().saturating_sub(1 + detail)].clone();
    let state = message.to_string();
    // A step can start before a change that was foreseen.
    changes.truncate(changes.partition_point(|change| change.at < at));
    match changes.last_mut() {
        // Services that serve are busy while another one starts.
        Some(last) if last.state == state => last.tone = last.tone.min(verdict.tone),
        _ => changes.push(VerdictChange { at, tone: verdict.tone, state, message }),
    }
}

fn has_failed_backend(world: &World) -> bool {
    // Only requests find failures, and a run without any may have many thousands of containers.
    let mut containers = world.hosts().iter().flat_map(|host| host.engine.containers.values());
    world.env.requests().last_id > 0
        && containers.any(|container| container.runs() && container.proxy().is_some_and(|proxy| proxy.has_failures()))
}

fn is_up(task: &Task) -> bool {
    task.status.state == TaskState::Running && task.desired == TaskState::Running
}

fn verdicts_of_largest(session: &Session) -> Option<[Verdict; 2]> {
    let swarms = session.world().swarms();
    Some(session.verdicts(swarms.iter().rev().max_by_key(|swarm| swarm.hosts.len())?))
}

/// The verdict on the services at a time before the next event.
fn services_at(session: &Session, at: Time) -> Option<Verdict> {
    let mut later = session.clone();
    later.run(at, |_| true);
    verdicts_of_largest(&later).map(|[services, _]| services)
}

/// Increases with each change to the cluster other than a routine one, and with each command.
fn stamp(session: &Session) -> u64 {
    session.world().routes_revision() + session.world().env.changes.raft + session.done() as u64
}

/// Increases while requests fail or use CPU, which can change a verdict although the cluster stays the same.
fn strain(world: &World) -> u64 {
    world.requests().failed + world.env.requests().servers.revision()
}

/// Estimates the work of one assessment, which probes each published service through each host and reads the trace.
fn cost(world: &World) -> i64 {
    let hosts = world.hosts().len();
    let Some(store) = world.last_committed() else { return hosts as i64 };
    let published = store
        .services
        .values()
        .filter(|service| service.endpoint.ports.as_ref().is_some_and(|ports| !ports.is_empty()))
        .count();
    ((1 + published) * hosts + store.services.len() + store.tasks.len() / 4 + world.env.trace.len() / 200) as i64
}
