//! Follows each task and job through the leader's store: waits for a node, completion times and replica-hours.
//!
//! The cost of an observation depends only on the objects that changed.

use super::meter::{ratio, seconds};
use super::placement::{is_replica, is_wanted};
use super::{Metric, Reading, Wait};
use crate::engine::Time;
use crate::observe::WorldView;
use crate::swarm::object::{Mode, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::World;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A percentile counts as exact if the unfinished periods could raise it by no more than this factor.
const PRECISION: f64 = 1.01;

/// The lengths of some periods, in seconds.
#[derive(Clone, Default)]
struct Periods {
    finished: Vec<f64>,
    /// Periods that were cut short, with their lengths until then.
    unfinished: Vec<f64>,
}

impl Periods {
    fn len(&self) -> usize {
        self.finished.len() + self.unfinished.len()
    }

    fn mean(&self) -> Reading {
        let sum = self.finished.iter().chain(&self.unfinished).sum();
        Reading { value: ratio(sum, self.len() as f64), is_incomplete: !self.unfinished.is_empty() }
    }

    fn add(&mut self, length: f64, is_finished: bool) {
        let lengths = if is_finished { &mut self.finished } else { &mut self.unfinished };
        lengths.push(length);
    }

    /// By nearest rank.
    fn percentile(&self, percent: usize) -> Reading {
        let Some(index) = (self.len() * percent).div_ceil(100).checked_sub(1) else { return None.into() };
        let nth = |mut values: Vec<f64>| {
            (index < values.len()).then(|| *values.select_nth_unstable_by(index, f64::total_cmp).1)
        };
        let (lowest, highest) = (nth([&self.finished[..], &self.unfinished].concat()), nth(self.finished.clone()));
        let is_exact = lowest.zip(highest).is_some_and(|(lowest, highest)| highest <= lowest * PRECISION);
        Reading { value: lowest, is_incomplete: !is_exact }
    }
}

/// An iteration of a job that has not completed.
struct Job {
    iteration: u64,
    since: Time,
    completed: u32,
}

#[derive(Default)]
pub(super) struct Lifecycles {
    last_change: Option<u64>,
    /// The leader's store. The last one is kept while there is no leader.
    store: Arc<State>,
    /// The tasks that wait for a node, with their times of creation and their workloads.
    pending: BTreeMap<TaskKey, (Time, Option<usize>)>,
    waits: Periods,
    /// An index into `workload_waits` for each service name.
    membership: BTreeMap<String, usize>,
    workload_waits: Vec<Periods>,
    /// The replicas that have a node.
    placed: BTreeSet<TaskKey>,
    replica_seconds: f64,
    counted_until: Time,
    running_jobs: BTreeMap<ServiceKey, Job>,
    jobs: Periods,
}

impl Lifecycles {
    /// Also keeps the waits of each workload apart.
    pub(super) fn by_workload(workloads: usize, membership: BTreeMap<String, usize>) -> Self {
        Self { membership, workload_waits: vec![Periods::default(); workloads], ..Self::default() }
    }

    /// Must be called after every event.
    pub(super) fn observe(&mut self, world: &World) {
        if self.last_change.replace(world.env.changes.reported) == Some(world.env.changes.reported) {
            return;
        }
        let Some((_, leader)) = WorldView(world).leader() else { return };
        if Arc::ptr_eq(&leader.state, &self.store) {
            return;
        }
        let (now, new) = (world.now(), &leader.state);
        let old = std::mem::replace(&mut self.store, Arc::clone(new));
        self.count_replicas(now);
        new.services.diff(&old.services, &mut |key| self.on_service(key, &old, now));
        new.tasks.diff(&old.tasks, &mut |key| {
            let [old, new] = [&*old, &**new].map(|store| store.tasks.get(key).map(|task| &**task));
            self.on_task(key, old, new, now);
        });
    }

    fn count_replicas(&mut self, now: Time) {
        self.replica_seconds += self.placed.len() as f64 * seconds(now - self.counted_until);
        self.counted_until = now;
    }

    /// An update starts a new iteration of a job, and ends the previous one.
    fn on_service(&mut self, key: ServiceKey, old: &State, now: Time) {
        let iteration = |store: &State| Some(store.services.get(key)?.job_status?.iteration);
        if iteration(old) == iteration(&self.store) {
            return;
        }
        self.jobs.unfinished.extend(self.running_jobs.remove(&key).map(|job| seconds(now - job.since)));
        let mode = self.store.services.get(key).map(|service| service.spec.mode);
        if let Some(iteration) = iteration(&self.store)
            && !matches!(mode, Some(Mode::ReplicatedJob { total: 0, .. }))
        {
            self.running_jobs.insert(key, Job { iteration, since: now, completed: 0 });
        }
    }

    fn on_task(&mut self, key: TaskKey, old: Option<&Task>, new: Option<&Task>, now: Time) {
        let live = new.filter(|task| is_wanted(task) && !task.status.state.is_terminal());
        if old.is_none()
            && let Some(task) = live
        {
            self.pending.insert(key, (now, self.membership.get(&*task.service_name).copied()));
        }
        let has_node = live.is_some_and(|task| task.status.state >= TaskState::Assigned);
        if (has_node || live.is_none())
            && let Some((since, workload)) = self.pending.remove(&key)
        {
            self.add_wait(workload, seconds(now - since), has_node);
        }
        if has_node && live.is_some_and(|task| is_replica(task, &self.store)) {
            self.placed.insert(key);
        } else {
            self.placed.remove(&key);
        }
        let is_complete = |task: &&Task| task.status.state == TaskState::Complete;
        if let (None, Some(task)) = (old.filter(is_complete), new.filter(is_complete)) {
            self.on_completion(task, now);
        }
    }

    fn add_wait(&mut self, workload: Option<usize>, length: f64, is_finished: bool) {
        self.waits.add(length, is_finished);
        if let Some(workload) = workload {
            self.workload_waits[workload].add(length, is_finished);
        }
    }

    /// The readings of each workload, in the order of [`Wait::ALL`]. Call [`Self::finish`] first.
    pub(super) fn workload_waits(&self) -> impl Iterator<Item = [Reading; Wait::ALL.len()]> {
        self.workload_waits.iter().map(|waits| [waits.mean(), waits.percentile(100)])
    }

    fn on_completion(&mut self, task: &Task, now: Time) {
        let job = self.running_jobs.get_mut(&task.service).filter(|job| task.job_iteration == Some(job.iteration));
        let Some(job) = job else { return };
        job.completed += 1;
        let is_done = match self.store.services.get(task.service).map(|service| service.spec.mode) {
            Some(Mode::ReplicatedJob { total, .. }) => job.completed >= total,
            _ => (self.store.tasks_of_service(task.service))
                .filter(|other| other.job_iteration == task.job_iteration && is_wanted(other))
                .all(|other| other.status.state == TaskState::Complete),
        };
        if is_done {
            self.jobs.finished.push(seconds(now - job.since));
            self.running_jobs.remove(&task.service);
        }
    }

    pub(super) fn finish(&mut self, now: Time) -> [(Metric, Reading); 8] {
        self.count_replicas(now);
        for (since, workload) in std::mem::take(&mut self.pending).into_values() {
            self.add_wait(workload, seconds(now - since), false);
        }
        self.jobs.unfinished.extend(self.running_jobs.values().map(|job| seconds(now - job.since)));
        let unfinished = |periods: &Periods| (periods.len() > 0).then_some(periods.unfinished.len() as f64).into();
        [
            (Metric::PendingP50, self.waits.percentile(50)),
            (Metric::PendingP95, self.waits.percentile(95)),
            (Metric::PendingP99, self.waits.percentile(99)),
            (Metric::UnplacedTasks, unfinished(&self.waits)),
            (Metric::JobTime, self.jobs.mean()),
            (Metric::JobP95, self.jobs.percentile(95)),
            (Metric::UnfinishedJobs, unfinished(&self.jobs)),
            (Metric::ReplicaHours, Some(self.replica_seconds / 3600.0).into()),
        ]
    }
}
