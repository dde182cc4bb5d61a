//! Bundles the leader's orchestrators and constraint enforcer. Each is an independent loop over the same store.
//!
//! Source: control-plane.md §0.

#[cfg(any(test, feature = "mutants"))]
use super::Mutant;
use super::constraintenforcer::Enforcer;
use super::global::Global;
use super::jobs::Jobs;
use super::replicated::Replicated;
use super::restart::DelayedStartStatus;
use super::slot::SlotId;
use super::task;
use super::update::UpdatePause;
use crate::engine::{Duration, Seed, Time};
use crate::swarm::component::{Ids, LeaderTimer, OrchestratorKind, Outbox, Writer};
use crate::swarm::object::{Service, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Event, State, Transaction};
use std::sync::Arc;

/// The replicated, global and jobs orchestrators, and the constraint enforcer.
#[derive(Clone, Debug)]
pub struct Orchestrators {
    enforcer: Enforcer,
    replicated: Replicated,
    jobs: Jobs,
    global: Global,
}

impl Orchestrators {
    /// Starts the loops on a new leader, in SwarmKit's order.
    pub fn start(state: &State, now: Time, wall: Time, out: &mut Outbox) -> Self {
        Self {
            enforcer: Enforcer::start(state, out),
            replicated: Replicated::start(state, now, wall, out),
            jobs: Jobs::start(state, now, wall, out),
            global: Global::start(state, now, wall, out),
        }
    }

    /// Enables SwarmKit's random orders: updates shuffle dirty slots using `seed`, and the enforcer checks tasks in ID
    /// order.
    pub fn shuffle_slots(&mut self, seed: Seed) {
        self.enforcer.use_id_order();
        self.replicated.replacement.shuffle_slots(seed);
        self.global.replacement.shuffle_slots(seed);
    }

    /// Like [`Self::shuffle_slots`], but also reshuffles the remaining slots of running updates.
    #[cfg(feature = "internals")]
    pub fn reshuffle_slots(&mut self, seed: Seed) {
        self.shuffle_slots(seed);
        self.replicated.replacement.updaters.reshuffle(seed);
        self.global.replacement.updaters.reshuffle(seed);
    }

    pub(crate) fn set_race_seeds(&mut self, seeds: super::RaceSeeds) {
        self.replicated.replacement.updaters.races = seeds;
        self.global.replacement.updaters.races = seeds;
    }

    /// Injects a bug for mutation testing.
    #[cfg(any(test, feature = "mutants"))]
    pub fn set_mutant(&mut self, mutant: Option<Mutant>) {
        self.replicated.replacement.set_mutant(mutant);
        self.global.replacement.set_mutant(mutant);
    }

    /// Whether the service has a rolling update in progress.
    pub fn is_updating(&self, service: ServiceKey) -> bool {
        self.replicated.replacement.is_updating(service) || self.global.replacement.is_updating(service)
    }

    /// The new tasks that the service's rolling update is waiting on to run or terminate.
    pub fn update_awaits(&self, service: ServiceKey) -> Vec<TaskKey> {
        let replacements = [&self.replicated.replacement, &self.global.replacement];
        replacements.iter().flat_map(|replacement| replacement.updaters.awaited_tasks(service)).collect()
    }

    /// The delay that the service's rolling update is in, if it is doing nothing else.
    pub fn update_pause(&self, service: ServiceKey) -> Option<UpdatePause> {
        let replacements = [&self.replicated.replacement, &self.global.replacement];
        replacements.iter().find_map(|replacement| replacement.updaters.pause(service))
    }

    /// The task at whose failure the service's running update has lost its race.
    pub(crate) fn update_race(&self, service: ServiceKey) -> Option<TaskKey> {
        let replacements = [&self.replicated.replacement, &self.global.replacement];
        replacements.iter().find_map(|replacement| replacement.updaters.race(service))
    }

    /// Whether the task has a pending delayed start.
    pub fn is_delayed(&self, task: TaskKey) -> bool {
        let replacements = [&self.replicated.replacement, &self.global.replacement];
        replacements.iter().any(|replacement| replacement.supervisor.is_delayed(task))
            || self.jobs.supervisor.is_delayed(task)
    }

    /// What the task's delayed start is waiting for, if it has one.
    pub fn waits(&self, task: TaskKey) -> Option<DelayedStartStatus> {
        let replacements = [&self.replicated.replacement, &self.global.replacement];
        let status = replacements.iter().find_map(|replacement| replacement.supervisor.delay_status(task));
        status.or_else(|| self.jobs.supervisor.delay_status(task))
    }

    /// Whether no work is queued and no delayed start or update is in progress.
    pub fn is_at_rest(&self) -> bool {
        self.replicated.is_idle() && self.global.is_idle() && self.jobs.is_idle()
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, state: &State, now: Time, out: &mut Outbox) {
        self.enforcer.watch(event, state, out);
        self.replicated.watch(event, state, now, out);
        self.jobs.watch(event, state, now, out);
        self.global.watch(event, state, now, out);
    }

    /// Handles a timer. Each loop ignores timers for tasks and services that it does not manage.
    pub(crate) fn on_timer(&mut self, timer: LeaderTimer, now: Time, out: &mut Outbox) {
        self.replicated.replacement.on_timer(timer, now, out);
        self.jobs.supervisor.on_timer(timer, now, out);
        self.global.replacement.on_timer(timer, now, out);
    }

    /// Lets `writer` add its changes to `tx`.
    pub fn write(&mut self, writer: Writer, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        match writer {
            Writer::Enforcer => self.enforcer.write(tx, out),
            Writer::Orchestrator(OrchestratorKind::Replicated) => self.replicated.write(tx, ids, out),
            Writer::Orchestrator(OrchestratorKind::Jobs) => self.jobs.write(tx, ids, out),
            Writer::Orchestrator(OrchestratorKind::Global) => self.global.write(tx, ids, out),
            Writer::Restart(OrchestratorKind::Replicated) => self.replicated.replacement.write(writer, tx, ids, out),
            Writer::Restart(OrchestratorKind::Jobs) => self.jobs.supervisor.write(tx, ids, out),
            Writer::Restart(OrchestratorKind::Global) => self.global.replacement.write(writer, tx, ids, out),
            Writer::Update(service) if self.global.replacement.is_updating(service) => {
                self.global.replacement.write(writer, tx, ids, out);
            }
            Writer::Update(_) => self.replicated.replacement.write(writer, tx, ids, out),
            _ => {}
        }
    }

    /// Stops a replica for the rebalancer and returns its replacement. The restart policy does not apply to a move.
    pub(crate) fn migrate(
        &mut self,
        service: &Service,
        old: &Task,
        tx: &mut Transaction,
        ids: &mut Ids,
        out: &mut Outbox,
    ) -> Arc<Task> {
        tx.put_task(old.with_desired(TaskState::Shutdown), ChangeReason::Rebalanced);
        let key =
            task::create(service, SlotId::numbered(old.slot), TaskState::Ready, ChangeReason::Rebalanced, tx, ids);
        let new = tx.state().tasks.get(key).expect("it was just created").clone();
        self.replicated.replacement.supervisor.delay_start(&new, Some(old), Duration::ZERO, tx.now(), out);
        new
    }

    /// Called when `writer`'s transaction has committed or was empty.
    pub fn written(&mut self, writer: Writer, now: Time, out: &mut Outbox) {
        match writer {
            Writer::Restart(OrchestratorKind::Replicated) => self.replicated.replacement.on_committed(writer, now, out),
            Writer::Restart(OrchestratorKind::Jobs) => {
                self.jobs.supervisor.on_committed(out);
            }
            Writer::Restart(OrchestratorKind::Global) => self.global.replacement.on_committed(writer, now, out),
            Writer::Update(_) => {
                self.replicated.replacement.on_committed(writer, now, out);
                self.global.replacement.on_committed(writer, now, out);
            }
            _ => {}
        }
    }

    /// The next slot that a replicated service's update will replace.
    #[cfg(test)]
    pub(super) fn next_slot(&self, service: ServiceKey) -> Option<u32> {
        self.replicated.replacement.updaters.next_slot(service)
    }

    /// Tasks with a pending delayed start.
    #[cfg(test)]
    pub(super) fn delayed(&self) -> std::collections::BTreeSet<TaskKey> {
        let replacements = self.replicated.replacement.delayed().chain(self.global.replacement.delayed());
        replacements.chain(self.jobs.supervisor.delayed()).collect()
    }
}
