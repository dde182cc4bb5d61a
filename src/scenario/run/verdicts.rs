//! Records how the two verdicts of `why`, on the services and on the control plane, and the replica counts change during a run.

use crate::engine::{Duration, Time};
use crate::observe::assessment::{Tone, Verdict};
use crate::session::Session;
use crate::swarm::object::Mode;
use crate::swarm::store::State;
use crate::swarm::world::{ChangeCounters, World};

/// The work, in units of [`cost`], for which every change is assessed. As much again is spread over the rest of the run.
const BUDGET: i64 = 20_000;
/// The changes within one such interval are assessed together.
const RESOLUTION: Duration = Duration::from_millis(100);
/// The interval of samples while only the [`strain`] changes.
const REFRESH: Duration = Duration::from_secs(1);

/// A verdict, from the time at which it was first seen.
#[derive(Clone, Debug)]
pub(crate) struct VerdictChange {
    pub(crate) at: Time,
    pub(crate) tone: Tone,
    pub(crate) state: String,
}

/// The verdicts on the largest swarm of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct VerdictLog {
    pub(crate) services: Vec<VerdictChange>,
    pub(crate) control_plane: Vec<VerdictChange>,
    /// Each change of a replica count, with the service's name. The trace lacks those that commit during an election.
    pub(crate) scales: Vec<(Time, String, u32)>,
    /// The store in which the counts were last read.
    store: State,
    /// The time from which the run was too large to assess every change.
    pub(crate) sampled_from: Option<Time>,
    pub(crate) has_several_swarms: bool,
    duration: Duration,
    /// The time, the [`stamp`] and the [`strain`] of the last sample.
    last: Option<(Time, u64, u64)>,
    /// The first change since the last sample.
    changed_at: Option<Time>,
    spent: i64,
    not_before: Time,
}

impl VerdictLog {
    pub(super) fn new(duration: Duration) -> Self {
        Self { duration, ..Self::default() }
    }

    /// Takes a sample if something has changed and this event is the last of its interval.
    pub(super) fn observe(&mut self, session: &mut Session) {
        let now = session.world().now();
        let is_current = self.last.is_some_and(|(at, stamp_then, strain_then)| {
            stamp_then == stamp(session) && (now < at + REFRESH || strain_then == strain(session.world()))
        });
        if is_current {
            return;
        }
        self.follow_scales(session.world());
        self.changed_at.get_or_insert(now);
        let next = session.next_event_time().unwrap_or(Time::MAX).min(Time::ZERO + self.duration);
        if next.nanos() / RESOLUTION.as_nanos() <= now.nanos() / RESOLUTION.as_nanos() {
            return;
        }
        if next < self.not_before {
            self.sampled_from.get_or_insert(now);
            return;
        }
        self.sample(session);
        let cost = cost(session.world());
        self.spent += cost;
        if self.spent > BUDGET {
            self.not_before = self.not_before.max(now) + self.duration / BUDGET * cost.min(BUDGET);
        }
    }

    fn follow_scales(&mut self, world: &World) {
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
        self.store = store.clone();
    }

    pub(super) fn sample(&mut self, session: &Session) {
        let now = session.world().now();
        self.last = Some((now, stamp(session), strain(session.world())));
        let since = self.changed_at.take().filter(|at| now - *at < RESOLUTION).unwrap_or(now);
        let swarms = session.world().swarms();
        self.has_several_swarms |= swarms.len() > 1;
        let Some(largest) = swarms.iter().rev().max_by_key(|swarm| swarm.hosts.len()) else { return };
        let [services, control_plane] = session.verdicts(largest);
        // The shortest detail names the services, and the second shortest counts the managers in words.
        record(&mut self.services, since, &services, 1);
        record(&mut self.control_plane, since, &control_plane, 2);
    }
}

/// Adds a verdict unless it repeats the last one. One that reports harm gets the `detail`-th shortest detail.
fn record(changes: &mut Vec<VerdictChange>, at: Time, verdict: &Verdict, detail: usize) {
    let states = verdict.states();
    let detail = if verdict.tone >= Tone::Warning { detail } else { 0 };
    let state = states[states.len().saturating_sub(1 + detail)].to_string();
    changes.pop_if(|last| last.at == at);
    match changes.last_mut() {
        // Services that serve are busy while another one starts.
        Some(last) if last.state == state => last.tone = last.tone.min(verdict.tone),
        _ => changes.push(VerdictChange { at, tone: verdict.tone, state }),
    }
}

/// Increases with each change to the cluster, and with each command.
fn stamp(session: &Session) -> u64 {
    let ChangeCounters { belief, raft, hosts, containers, network } = session.world().env.changes;
    belief + raft + hosts + containers + network + session.done() as u64
}

/// Increases while requests fail or use CPU, which can change a verdict although the cluster stays the same.
fn strain(world: &World) -> u64 {
    world.requests().failed + world.env.requests().servers.revision()
}

/// Estimates the work of one assessment, which probes each service through each host and searches the trace.
fn cost(world: &World) -> i64 {
    let managers = world.manager_hosts().filter_map(|host| host.manager.as_ref());
    let sizes = managers.map(|manager| (manager.state.services.len(), manager.state.tasks.len()));
    let (services, tasks) = sizes.max().unwrap_or_default();
    ((1 + services) * (world.hosts().len() + world.env.trace.len() / 200) + tasks) as i64
}
