//! One orchestrator's rolling updates, at most one per service (control-plane.md §6.1).

#[cfg(any(test, feature = "mutants"))]
use super::Mutant;
use super::dirty::DirtyTest;
use super::restart::Supervisor;
use super::slot::Slot;
use super::update::{Context, UpdatePause, Updater, Write};
use crate::engine::{Seed, Time};
use crate::swarm::component::{Ids, LeaderTimer, Outbox, Writer};
use crate::swarm::object::{Service, ServiceKey, Task, TaskKey};
use crate::swarm::store::{State, Transaction};
use std::collections::BTreeMap;
use std::sync::Arc;

/// How often a rollback was written before the restart, and in how many trials. See control-plane.md §6.3.
const ROLLBACK_FIRST: (u64, u64) = (5, 30);
/// How often a worker took the next slot before the failure of its task was evaluated, and in how many trials.
const WORKER_FIRST: (u64, u64) = (22, 150);
/// A service label and its value, with which the worker always wins that race. It means nothing to Docker.
pub(crate) const WORST_CASE_LABEL: (&str, &str) = ("swarmlab.update-race", "worst");

/// The seeds that decide the races of an update. Without its seed, a race always has its usual outcome.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RaceSeeds {
    /// Whether a rollback overtakes the restart of the task whose failure caused it.
    pub rollback: Option<Seed>,
    /// Whether a worker overtakes the evaluation of its task's failure.
    pub worker: Option<Seed>,
}

/// The updates in progress.
#[derive(Clone, Debug, Default)]
pub(super) struct Updaters {
    running: BTreeMap<ServiceKey, Updater>,
    /// The ID of the next updater.
    next_run: u32,
    /// Write turns requested while handling store events, deferred until the commit event, so that restarts come first.
    deferred_turns: Vec<Writer>,
    pub(super) races: RaceSeeds,
    /// If set, dirty slots are shuffled with this seed instead of being updated in order.
    shuffle: Option<Seed>,
    #[cfg(any(test, feature = "mutants"))]
    pub(super) mutant: Option<Mutant>,
}

impl Updaters {
    pub(super) fn shuffle_slots(&mut self, seed: Seed) {
        self.shuffle = Some(seed);
    }

    /// Reshuffles the remaining slots of running updates.
    #[cfg(feature = "internals")]
    pub(super) fn reshuffle(&mut self, seed: Seed) {
        for updater in self.running.values_mut() {
            updater.reshuffle(seed);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.running.is_empty()
    }

    /// Whether the service has an update in progress.
    pub(super) fn contains(&self, service: ServiceKey) -> bool {
        self.running.contains_key(&service)
    }

    /// The new tasks that the service's update is waiting for.
    pub(super) fn awaited_tasks(&self, service: ServiceKey) -> Vec<TaskKey> {
        self.running.get(&service).map_or_else(Vec::new, |updater| updater.workers.awaited_tasks().collect())
    }

    /// The delay or monitor period that the service's update is in.
    pub(super) fn pause(&self, service: ServiceKey) -> Option<UpdatePause> {
        self.running.get(&service)?.pause()
    }

    /// See [`Updater::race`].
    pub(super) fn race(&self, service: ServiceKey) -> Option<TaskKey> {
        self.running.get(&service)?.race
    }

    /// The next slot that the service's update will replace.
    #[cfg(test)]
    pub(super) fn next_slot(&self, service: ServiceKey) -> Option<u32> {
        self.running.get(&service)?.next_slot()
    }

    /// Cancels the update of a removed service.
    pub(super) fn cancel(&mut self, service: ServiceKey) {
        self.running.remove(&service);
    }

    /// Puts slots in update order. Not used after a scale-down, which keeps the retention order.
    pub(super) fn in_order(&self, service: &Service, mut slots: Vec<Slot>) -> Vec<Slot> {
        if let Some(seed) = self.shuffle {
            seed.stream("update.slots", &(&**service.name(), service.spec_version)).shuffle(&mut slots);
        }
        slots
    }

    /// Starts a rolling update of the dirty `slots`, unless an update to the same spec is running.
    pub(super) fn start(&mut self, service: &Arc<Service>, slots: Vec<Slot>, state: &State, out: &mut Outbox) {
        if let Some(running) = self.running.get(&service.key)
            && (Arc::ptr_eq(&running.service.spec, &service.spec) || running.service.spec.api == service.spec.api)
        {
            return;
        }
        self.running.remove(&service.key);
        let mut test = DirtyTest::new(service, state);
        let dirty: Vec<Slot> = slots.into_iter().filter(|slot| test.is_slot_dirty(slot)).collect();
        let run = self.next_run;
        self.next_run += 1;
        if let Some(updater) = Updater::start(run, service, dirty, out) {
            #[cfg(any(test, feature = "mutants"))]
            let updater = updater.with_mutant(self.mutant);
            self.running.insert(service.key, updater);
        }
    }

    /// Handles a task update. Resulting write requests are usually deferred until [`Self::committed`].
    pub(super) fn task_written(&mut self, task: &Task, now: Time, out: &mut Outbox) {
        if self.contains(task.service) {
            let mut deferred = Outbox::default();
            let worker_is_first = task.status.state.is_terminal() && self.worker_overtakes(task);
            self.drive(task.service, now, &mut deferred, |updater, cx| updater.task_updated(task, worker_is_first, cx));
            let turns = if self.rollback_overtakes(task) { &mut out.turns } else { &mut self.deferred_turns };
            turns.append(&mut deferred.turns);
            out.timers.append(&mut deferred.timers);
        }
    }

    /// Whether the worker that waits for `task` sees its failure before the main loop does.
    fn worker_overtakes(&self, task: &Task) -> bool {
        let Some(seed) = self.races.worker else { return false };
        let (label, worst) = WORST_CASE_LABEL;
        if self.running[&task.service].service.spec.api.labels.get(label).is_some_and(|value| value == worst) {
            return true;
        }
        let (wins, trials) = WORKER_FIRST;
        seed.key("update.worker", &task.id.0).below(0, trials) < wins
    }

    /// Whether the failure of `task` has caused a rollback that wins the race against its restart. The replacement then
    /// has the old spec, and waits out the restart delay.
    fn rollback_overtakes(&self, task: &Task) -> bool {
        let next_write = self.running.get(&task.service).and_then(|updater| updater.pending_writes.front());
        let (wins, trials) = ROLLBACK_FIRST;
        next_write == Some(&Write::Rollback(task.id))
            && self.races.rollback.is_some_and(|seed| seed.key("update.rollback", &task.id.0).below(0, trials) < wins)
    }

    /// Releases the deferred write requests, after the restarts have requested theirs.
    pub(super) fn committed(&mut self, out: &mut Outbox) {
        out.turns.append(&mut self.deferred_turns);
    }

    /// Forwards a timer to its updater, unless that has been replaced.
    pub(super) fn on_timer(&mut self, timer: LeaderTimer, now: Time, out: &mut Outbox) {
        if let LeaderTimer::Update(service, run) = timer {
            self.drive(service, now, out, |updater, cx| {
                if updater.run_id == run {
                    updater.on_timer(cx);
                }
            });
        }
    }

    /// Lets the service's updater write to `tx`.
    pub(super) fn write(
        &mut self,
        service: ServiceKey,
        tx: &mut Transaction,
        ids: &mut Ids,
        supervisor: &mut Supervisor,
        out: &mut Outbox,
    ) {
        if let Some(updater) = self.running.get_mut(&service) {
            updater.write(tx, ids, supervisor, out);
        }
    }

    /// Runs `step` on the service's updater, and drops the updater if it is done.
    pub(super) fn drive(
        &mut self,
        service: ServiceKey,
        now: Time,
        out: &mut Outbox,
        step: impl FnOnce(&mut Updater, &mut Context<'_>),
    ) {
        let Some(updater) = self.running.get_mut(&service) else { return };
        step(updater, &mut Context { now, out });
        if updater.is_done() {
            self.running.remove(&service);
        }
    }
}
