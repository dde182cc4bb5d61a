//! The replicated orchestrator restarts terminated tasks, reconciles changed services and drives their rolling updates.
//!
//! The loop is sequential. Store events only fill its queues; on the commit event it requests a write turn. A plan with
//! more than [`MAX_CHANGES`] changes is applied over several turns without replanning.
//!
//! See `restart` for task replacement and `update` for rolling updates.
//!
//! Source: control-plane.md §4.1, §4.5 (service removal), §4.7, §6.1.

#[cfg(any(test, feature = "mutants"))]
use super::Mutant;
use super::plan::{Plan, Step, remove_tasks};
use super::replacement::Replacement;
use super::restart::{Supervisor, tasks_on};
use super::slot::{self, Slot, SlotId};
use super::task::{needs_restart, replicas, replicated};
use super::{MAX_CHANGES, taskinit};
use crate::engine::Time;
use crate::swarm::component::{Ids, OrchestratorKind, Outbox, Writer};
use crate::swarm::object::{ServiceKey, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Event, State, Transaction};
use std::collections::BTreeSet;

/// The leader's replicated orchestrator, with its restart supervisor and updaters.
#[derive(Clone, Debug)]
pub struct Replicated {
    pub(super) replacement: Replacement,
    /// Tasks to restart.
    restarts: BTreeSet<TaskKey>,
    /// Services to reconcile.
    reconciles: BTreeSet<ServiceKey>,
    /// Removed services whose tasks must be removed too.
    removed: BTreeSet<ServiceKey>,
    /// Tasks whose service was removed before this manager became leader.
    orphans: BTreeSet<TaskKey>,
    /// Steps of the current reconciliation that are not written yet.
    plan: Plan,
}

impl Replicated {
    /// Starts the orchestrator on a new leader.
    pub fn start(state: &State, now: Time, wall: Time, out: &mut Outbox) -> Self {
        let mut supervisor = Supervisor::new(OrchestratorKind::Replicated);
        taskinit::check_tasks(state, OrchestratorKind::Replicated, &mut supervisor, now, wall, out);
        let restarts = state
            .tasks
            .values()
            .filter(|task| needs_restart(state, task) && replicated(state, task.service).is_some())
            .map(|task| task.key)
            .collect();
        let reconciles = state.services.values().filter(|s| replicas(s).is_some()).map(|s| s.key).collect();
        let orchestrator = Self {
            replacement: Replacement::new(supervisor),
            restarts,
            reconciles,
            removed: BTreeSet::new(),
            orphans: taskinit::orphaned_tasks(state),
            plan: Plan::default(),
        };
        orchestrator.request_turn(out);
        orchestrator
    }

    /// Whether no work is queued and no delayed start or update is in progress.
    pub(super) fn is_idle(&self) -> bool {
        !self.has_work() && self.replacement.is_idle()
    }

    fn has_work(&self) -> bool {
        !(self.plan.is_empty()
            && self.orphans.is_empty()
            && self.removed.is_empty()
            && self.restarts.is_empty()
            && self.reconciles.is_empty())
    }

    fn request_turn(&self, out: &mut Outbox) {
        if self.has_work() {
            out.turn(Writer::Orchestrator(OrchestratorKind::Replicated));
        }
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, state: &State, now: Time, out: &mut Outbox) {
        self.replacement.supervisor.watch(event, now, out);
        match event {
            Event::Service { old: Some(old), new: None } if replicas(old).is_some() => {
                self.removed.insert(old.key);
                self.reconciles.remove(&old.key);
                self.replacement.remove_service(old.key);
            }
            Event::Service { new: Some(new), .. } if replicas(new).is_some() => {
                self.reconciles.insert(new.key);
            }
            Event::Task { old, new: Some(new) } => {
                if needs_restart(state, new) && replicated(state, new.service).is_some() {
                    self.restarts.insert(new.key);
                }
                if old.is_some() {
                    self.replacement.updaters.task_written(new, now, out);
                }
            }
            Event::Task { old: Some(old), new: None } => {
                if old.desired <= TaskState::Running && replicated(state, old.service).is_some() {
                    self.reconciles.insert(old.service);
                }
                self.replacement.on_task_deleted(old, now, out);
            }
            Event::Node { old, new } => {
                let lost = new.as_ref().or(old.as_ref()).filter(|_| new.as_ref().is_none_or(|new| new.is_invalid()));
                for key in lost.into_iter().flat_map(|node| tasks_on(node.key, state)) {
                    if state.tasks.get(key).is_some_and(|task| replicated(state, task.service).is_some()) {
                        self.restarts.insert(key);
                    }
                }
                #[cfg(any(test, feature = "mutants"))]
                self.rebalance(old.as_deref(), new.as_deref(), state);
            }
            Event::Commit => {
                self.request_turn(out);
                self.replacement.updaters.committed(out);
            }
            _ => {}
        }
    }

    /// Writes the next batch of queued work to `tx`.
    pub fn write(&mut self, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        self.write_next(tx, ids, out);
        self.request_turn(out);
    }

    fn write_next(&mut self, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        if !self.plan.is_empty() {
            self.plan.apply(tx, ids, &mut self.replacement.supervisor, out);
        } else if !self.orphans.is_empty() {
            while tx.len() < MAX_CHANGES
                && let Some(key) = self.orphans.pop_first()
            {
                if tx.state().tasks.get(key).is_some() {
                    tx.remove_task(key, ChangeReason::ServiceRemoved);
                }
            }
        } else if let Some(service) = self.removed.pop_first() {
            if remove_tasks(service, tx) {
                self.removed.insert(service);
            }
        } else if !self.restarts.is_empty() {
            while tx.len() < MAX_CHANGES
                && let Some(key) = self.restarts.pop_first()
            {
                self.restart(key, tx, ids, out);
            }
        } else if let Some(service) = self.reconciles.pop_first() {
            self.reconcile(service, tx, out);
            self.plan.apply(tx, ids, &mut self.replacement.supervisor, out);
        }
    }

    fn restart(&mut self, key: TaskKey, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        let Some(old) = tx.state().tasks.get(key).filter(|task| task.desired <= TaskState::Running).cloned() else {
            return;
        };
        if let Some(service) = replicated(tx.state(), old.service).cloned() {
            self.replacement.supervisor.restart(&service, &old, tx, ids, out);
        }
    }

    /// Reconciles a service's slots with its replica count, and passes the retained slots to the updater.
    fn reconcile(&mut self, key: ServiceKey, tx: &Transaction, out: &mut Outbox) {
        let Some(service) = replicated(tx.state(), key).cloned() else { return };
        let desired_count = replicas(&service).unwrap_or_default() as usize;
        let mut slots = slot::of_service(&service, tx.state(), &mut self.replacement.supervisor);
        let occupied = slots.updatable.len();
        let mut steps = Vec::new();
        let mut surplus = Vec::new();
        let retained: Vec<Slot>;
        if desired_count >= occupied {
            for slot in slot::free_numbers(&slots.updatable, desired_count - occupied) {
                // Reusing the slot number keeps the slot's task history.
                slots.dead.remove(&slot);
                let slot_id = SlotId::numbered(slot);
                steps.push(Step::Create { slot: slot_id, desired: TaskState::Running, why: ChangeReason::FillSlot });
            }
            retained = self.replacement.updaters.in_order(&service, slots.updatable.into_values().collect());
        } else {
            let mut order = slot::in_retention_order(slots.updatable);
            surplus = order.split_off(desired_count);
            retained = order;
        }
        steps.extend(slots.dead.values().flatten().map(|task| Step::Delete(task.key, ChangeReason::History)));
        // This includes a terminated, non-restartable task that alone keeps a surplus slot occupied.
        steps.extend(
            surplus.iter().flatten().map(|task| Step::SetDesired(task.key, TaskState::Remove, ChangeReason::ScaleDown)),
        );
        self.plan.extend(&service, steps);
        self.replacement.updaters.start(&service, retained, tx.state(), out);
    }

    /// Implements `Mutant::Rebalances`.
    #[cfg(any(test, feature = "mutants"))]
    fn rebalance(
        &mut self,
        old: Option<&crate::swarm::object::Node>,
        new: Option<&crate::swarm::object::Node>,
        state: &State,
    ) {
        let became_ready = new.is_some_and(|new| new.is_ready()) && !old.is_some_and(|old| old.is_ready());
        if self.replacement.updaters.mutant != Some(Mutant::Rebalances) || !became_ready {
            return;
        }
        let fullest =
            state.nodes.values().max_by_key(|node| (tasks_on(node.key, state).count(), std::cmp::Reverse(node.key)));
        if let Some(task) = fullest.and_then(|node| tasks_on(node.key, state).next()) {
            self.restarts.insert(task);
        }
    }
}
