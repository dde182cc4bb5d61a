//! The task reaper deletes tasks beyond the history limit, and stopped tasks whose desired state is REMOVE.
//!
//! It works in batches, and checks a slot only after a task is created in it and a task only after it is updated.
//! Source: control-plane.md §4.5; `manager/orchestrator/taskreaper/task_reaper.go`.

use super::MAX_CHANGES;
#[cfg(any(test, feature = "mutants"))]
use super::Mutant;
use super::slot::SlotId;
use crate::engine::{Duration, Time};
use crate::swarm::component::{LeaderTimer, Outbox, Writer};
use crate::swarm::object::{Service, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Event, State, Transaction};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Delay from the first event of a batch until the batch is processed.
const BATCH_INTERVAL: Duration = Duration::from_millis(250);
/// A batch larger than this is processed immediately.
const MAX_DIRTY: usize = 1000;
/// Task history limit until the cluster object exists.
const DEFAULT_LIMIT: i64 = 5;

/// The leader's task reaper.
#[derive(Clone, Debug)]
pub struct Reaper {
    /// Number of tasks to keep per slot. Negative means unlimited.
    limit: i64,
    /// Slots with a new task. The node is set only if the task was created with one, regardless of the service's mode.
    dirty: BTreeSet<(ServiceKey, SlotId)>,
    /// Tasks to delete.
    cleanup: BTreeSet<TaskKey>,
    /// Historical tasks still to be deleted.
    expired_history: BTreeSet<TaskKey>,
    /// The last transaction was full and more deletions remain.
    unfinished: bool,
    /// When the current batch ends. Any task event starts a batch, but the timer is set only if there is work.
    batch_ends: Time,
    timer_set: bool,
    /// A write turn has been requested.
    turn_requested: bool,
    #[cfg(any(test, feature = "mutants"))]
    mutant: Option<Mutant>,
}

impl Reaper {
    /// Starts the reaper on a new leader. Tasks that are already removable are deleted without delay.
    pub fn start(state: &State, now: Time, out: &mut Outbox) -> Self {
        let cleanup: BTreeSet<_> =
            state.tasks.values().filter(|task| is_removable(task)).map(|task| task.key).collect();
        let mut reaper = Self {
            limit: state.cluster.as_ref().map_or(DEFAULT_LIMIT, |cluster| cluster.task_history_limit),
            dirty: BTreeSet::new(),
            cleanup,
            expired_history: BTreeSet::new(),
            unfinished: false,
            batch_ends: now,
            timer_set: false,
            turn_requested: false,
            #[cfg(any(test, feature = "mutants"))]
            mutant: None,
        };
        if !reaper.cleanup.is_empty() {
            reaper.request_turn(out);
        }
        reaper
    }

    /// Injects a bug for mutation testing.
    #[cfg(any(test, feature = "mutants"))]
    pub fn set_mutant(&mut self, mutant: Option<Mutant>) {
        self.mutant = mutant;
    }

    fn request_turn(&mut self, out: &mut Outbox) {
        if !self.turn_requested {
            self.turn_requested = true;
            out.turn(Writer::Reaper);
        }
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, _state: &State, now: Time, out: &mut Outbox) {
        match event {
            Event::Cluster(cluster) => self.limit = cluster.task_history_limit,
            Event::Task { old: None, new: Some(task) } => {
                self.dirty.insert((task.service, SlotId { number: task.slot, node: task.node }));
            }
            Event::Task { old: Some(_), new: Some(task) } => {
                if is_removable(task) {
                    self.cleanup.insert(task.key);
                }
            }
            Event::Commit if std::mem::take(&mut self.unfinished) => return self.request_turn(out),
            _ => return,
        }
        let work = self.dirty.len() + self.cleanup.len();
        if work > MAX_DIRTY {
            self.batch_ends = now;
            self.request_turn(out);
            return;
        }
        if now >= self.batch_ends {
            self.batch_ends = now + BATCH_INTERVAL;
        }
        if work > 0 && !self.timer_set {
            self.timer_set = true;
            out.set_timer(self.batch_ends, LeaderTimer::Reaper);
        }
    }

    /// Handles the batch timer.
    pub(crate) fn on_timer(&mut self, _state: &State, now: Time, out: &mut Outbox) {
        self.timer_set = false;
        if !self.dirty.is_empty() || !self.cleanup.is_empty() {
            if now < self.batch_ends {
                // The timer belongs to a batch that filled up and ran early. Reset it for the current batch.
                self.timer_set = true;
                out.set_timer(self.batch_ends, LeaderTimer::Reaper);
            } else {
                self.request_turn(out);
            }
        }
    }

    /// Writes the queued deletions to `tx`.
    pub fn write(&mut self, tx: &mut Transaction) {
        self.turn_requested = false;
        #[cfg(any(test, feature = "mutants"))]
        if self.mutant == Some(Mutant::ReaperForgets) {
            self.dirty.clear();
            self.cleanup.clear();
            return;
        }
        if self.expired_history.is_empty() {
            self.find_history(tx.state());
        }
        while tx.len() < MAX_CHANGES {
            let (key, reason) = if let Some(key) = self.cleanup.pop_first() {
                (key, ChangeReason::Gone)
            } else if let Some(key) = self.expired_history.pop_first() {
                (key, ChangeReason::History)
            } else {
                break;
            };
            if tx.state().tasks.get(key).is_some() {
                tx.remove_task(key, reason);
            }
        }
        self.unfinished = !self.cleanup.is_empty() || !self.expired_history.is_empty();
    }

    /// Marks the surplus history of the dirty slots for deletion.
    fn find_history(&mut self, state: &State) {
        let dirty: Vec<_> = std::mem::take(&mut self.dirty).into_iter().collect();
        for dirty in dirty.chunk_by(|a, b| a.0 == b.0) {
            let key = dirty[0].0;
            let Some(service) = state.services.get(key) else { continue };
            // The history of jobs is never trimmed.
            if service.spec.mode.is_job() {
                continue;
            }
            let limit = history_limit(service, self.limit);
            let Ok(limit) = usize::try_from(limit) else { continue };
            let mut slots: Vec<Vec<&Arc<Task>>> = vec![Vec::new(); dirty.len()];
            let numbers: Vec<u32> = dirty.iter().map(|(_, slot)| slot.number).collect();
            for task in state.tasks_in_slots(key, &numbers) {
                let slot_id = SlotId::of(task, service.spec.mode);
                if let Ok(index) = dirty.binary_search_by_key(&slot_id, |&(_, slot)| slot) {
                    slots[index].push(task);
                }
            }
            for (&(_, slot), mut tasks) in dirty.iter().zip(slots) {
                if tasks.len() > limit && self.trim(&mut tasks, limit) {
                    self.dirty.insert((key, slot));
                }
            }
        }
    }

    /// Queues the oldest tasks beyond the limit for deletion. Returns true if the slot must be checked again because
    /// several of its tasks are still active.
    fn trim(&mut self, tasks: &mut [&Arc<Task>], limit: usize) -> bool {
        tasks.sort_by_key(|task| task.age_stamp());
        let mut kept = 0;
        let mut surplus = tasks.len() - limit;
        for task in tasks {
            if !task.status.state.is_terminal() && !will_never_run(task) {
                kept += 1;
                continue;
            }
            self.expired_history.insert(task.key);
            surplus -= 1;
            if surplus == 0 {
                break;
            }
        }
        kept > 1
    }

    /// Whether no slots or tasks are queued.
    #[cfg(test)]
    pub(super) fn is_clean(&self) -> bool {
        self.dirty.is_empty() && self.cleanup.is_empty() && self.expired_history.is_empty()
    }
}

/// Whether the task has desired state REMOVE and was never assigned or has stopped. SwarmKit also reaps orphaned tasks
/// without a service, but here every task has one.
fn is_removable(task: &Task) -> bool {
    task.desired == TaskState::Remove
        && (task.status.state < TaskState::Assigned || task.status.state >= TaskState::Complete)
}

/// Whether the task was shut down before being assigned to a node.
fn will_never_run(task: &Task) -> bool {
    task.status.state < TaskState::Assigned && task.desired > TaskState::Running
}

/// The service's history limit. With `max_attempts`, enough tasks are kept for a new leader to count the restarts.
fn history_limit(service: &Service, limit: i64) -> i64 {
    match service.spec.task.restart.max_attempts {
        0 => limit,
        attempts => i64::try_from(attempts).unwrap_or(i64::MAX).saturating_add(1),
    }
}
