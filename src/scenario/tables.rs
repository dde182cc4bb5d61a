//! Records every task of a run, and the load of the cluster at fixed intervals. It never changes the run.
//!
//! Both are read from the leader's store. The last one stands in while there is no leader.

use super::Scenario;
use crate::engine::{Duration, Time};
use crate::observe::WorldView;
use crate::observe::reservations::{Account, Amounts, Reservations, Resource};
use crate::swarm::object::Generic;
use crate::swarm::object::{Id, Task, TaskSpec, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::World;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The rows of a time series if no interval is given.
const DEFAULT_ROWS: i64 = 1_000;

/// The life of one task.
pub(crate) struct TaskRow {
    pub(crate) id: Id,
    pub(crate) service: Arc<str>,
    pub(crate) slot: u32,
    pub(crate) spec: Arc<TaskSpec>,
    pub(crate) arrival: Time,
    pub(crate) node: Option<(Arc<str>, Time)>,
    pub(crate) start: Option<Time>,
    pub(crate) end: Option<Time>,
    /// Its last state, or `removed` if it was deleted before it had stopped.
    pub(crate) outcome: &'static str,
}

/// The cluster at one time.
pub(crate) struct SeriesRow {
    pub(crate) time: Time,
    pub(crate) total: Account,
    pub(crate) pending: Amounts,
    pub(crate) pending_tasks: i64,
    /// The requests that have completed so far, and those of them that failed.
    pub(crate) requests: [u64; 2],
}

/// The tables of one run so far.
#[derive(Default)]
pub(crate) struct Tables {
    pub(crate) tasks: Vec<TaskRow>,
    pub(crate) series: Vec<SeriesRow>,
    /// The interval of the time series, if there is one.
    every: Option<Duration>,
    /// The time of the last observation.
    now: Time,
    store: Arc<State>,
    reservations: Reservations,
    requests: [u64; 2],
    /// The index in `tasks` of each task that has not ended.
    open: BTreeMap<Id, usize>,
}

/// CPU, memory, and the generic resources of the hosts of any of the plans.
pub(crate) fn resources(plans: &[Scenario]) -> Vec<Resource> {
    let hosts = plans.iter().flat_map(|plan| &plan.cluster.hosts);
    resources_with(hosts.flat_map(|host| &host.generic))
}

/// CPU, memory and the kinds of these generic resources.
pub(crate) fn resources_with<'a>(generic: impl Iterator<Item = &'a Generic>) -> Vec<Resource> {
    let generic = generic.map(|generic| Resource::Generic(generic.kind().clone()));
    Vec::from_iter(generic.chain([Resource::Cpu, Resource::Memory]).collect::<BTreeSet<_>>())
}

/// The shortest whole number of seconds that divides a run into at most [`DEFAULT_ROWS`] intervals.
pub(crate) fn default_interval(duration: Duration) -> Duration {
    Duration::from_secs(((duration.as_millis() - 1) / (1_000 * DEFAULT_ROWS) + 1).max(1))
}

impl Tables {
    pub(crate) fn new(every: Option<Duration>) -> Self {
        Self { every, ..Self::default() }
    }

    /// Must be called after every event.
    pub(crate) fn observe(&mut self, world: &World) {
        self.sample(|time| time < world.now());
        self.now = world.now();
        self.requests = [world.requests().total, world.requests().failed];
        let Some((_, leader)) = WorldView(world).leader().filter(|(_, it)| !Arc::ptr_eq(&it.state, &self.store)) else {
            return;
        };
        let (new, old) = (&leader.state, std::mem::replace(&mut self.store, Arc::clone(&leader.state)));
        self.reservations.update(new);
        new.tasks.diff(&old.tasks, &mut |key| {
            let [old, new] = [&old, new].map(|store| store.tasks.get(key));
            let is_same = old.map(|task| task.id) == new.map(|task| task.id);
            if let Some(index) = old.filter(|_| !is_same).and_then(|task| self.open.remove(&task.id)) {
                (self.tasks[index].end, self.tasks[index].outcome) = (Some(world.now()), "removed");
            }
            if let Some(task) = new {
                if !is_same {
                    self.add(task, world.now());
                }
                self.follow(task, world);
            }
        });
    }

    /// Adds the rows up to the end of the run.
    pub(crate) fn finish(&mut self) {
        let end = self.now;
        self.sample(|time| time <= end);
    }

    fn sample(&mut self, is_due: impl Fn(Time) -> bool) {
        let Some(every) = self.every else { return };
        while let time = Time::ZERO + every * self.series.len() as i64
            && is_due(time)
        {
            let Reservations { total, pending, pending_tasks, .. } = &self.reservations;
            let (total, pending) = (total.clone(), pending.clone());
            self.series.push(SeriesRow {
                time,
                total,
                pending,
                pending_tasks: *pending_tasks,
                requests: self.requests,
            });
        }
    }

    fn add(&mut self, task: &Task, now: Time) {
        self.open.insert(task.id, self.tasks.len());
        self.tasks.push(TaskRow {
            id: task.id,
            service: task.service_name.clone(),
            slot: task.slot,
            spec: task.spec.clone(),
            arrival: now,
            node: None,
            start: None,
            end: None,
            outcome: "",
        });
    }

    fn follow(&mut self, task: &Task, world: &World) {
        let Some(row) = self.open.get(&task.id).map(|index| &mut self.tasks[*index]) else { return };
        let (state, now) = (task.status.state, world.now());
        row.outcome = state.as_str();
        if row.node.is_none() && state >= TaskState::Assigned {
            let node = task.node.and_then(|node| self.store.nodes.get(node));
            row.node = node.map(|node| (world.env.name(node.host).clone(), now));
        }
        if state == TaskState::Running {
            row.start.get_or_insert(now);
        } else if state > TaskState::Running {
            row.end = Some(now);
            self.open.remove(&task.id);
        }
    }
}
