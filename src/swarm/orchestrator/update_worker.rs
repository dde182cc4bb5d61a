//! The workers of a rolling update. Each updates one slot at a time.
//!
//! A worker keeps an up-to-date task or creates one with desired state READY, and shuts down the old tasks in the
//! configured order. It waits, without a timeout, until the new task runs or terminates, then sleeps for the update
//! delay. It uses the slot's task list from the start of the update.
//!
//! Source: control-plane.md §6.2; `manager/orchestrator/update/updater.go`.

use super::dirty::DirtyTest;
use super::restart::Supervisor;
use super::slot::SlotId;
use super::task;
use super::update::{Context, Updater, Write};
use crate::engine::{Duration, Time};
use crate::swarm::component::{Ids, LeaderTimer, Outbox};
use crate::swarm::object::{Task, TaskKey, TaskState, UpdateOrder};
use crate::swarm::store::{ChangeReason, Transaction};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The workers of one update.
#[derive(Clone, Debug)]
pub(super) struct Workers {
    parallelism: usize,
    /// Slots in progress, by index in the update's slot list.
    busy: BTreeMap<usize, Step>,
    /// The index of the slot that is waiting for each task.
    by_task: BTreeMap<TaskKey, usize>,
    sleeping: BTreeSet<(Time, usize)>,
    /// Tasks created by this update, with the time at which a worker saw them run or terminate.
    created: BTreeMap<TaskKey, Option<Time>>,
}

/// The state of a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// Waiting for a write turn or a commit.
    Writing,
    /// Only the update delay remains once the write commits.
    Written,
    /// Waiting for the task's delayed start. `seen` is the first state from RUNNING on that it reached meanwhile.
    AwaitingStart { task: TaskKey, seen: Option<TaskState>, created: bool },
    /// Waiting for the new task to run or terminate.
    AwaitingRunning { task: TaskKey },
    /// Sleeping for the update delay.
    Sleeping,
}

impl Workers {
    pub(super) fn new(parallelism: usize) -> Self {
        Self {
            parallelism,
            busy: BTreeMap::new(),
            by_task: BTreeMap::new(),
            sleeping: BTreeSet::new(),
            created: BTreeMap::new(),
        }
    }

    /// Assigns the slot to a worker. Returns false if none is free.
    pub(super) fn try_assign(&mut self, index: usize) -> bool {
        let free = self.busy.len() < self.parallelism;
        if free {
            self.busy.insert(index, Step::Writing);
        }
        free
    }

    pub(super) fn is_idle(&self) -> bool {
        self.busy.is_empty()
    }

    /// The earliest wake-up time, if all busy workers are sleeping.
    pub(super) fn next_wakeup(&self) -> Option<Time> {
        let all = !self.busy.is_empty() && self.busy.values().all(|step| *step == Step::Sleeping);
        self.sleeping.first().filter(|_| all).map(|(until, _)| *until)
    }

    /// The new tasks that workers are waiting on to run or terminate.
    pub(super) fn awaited_tasks(&self) -> impl Iterator<Item = TaskKey> {
        self.busy.values().filter_map(|step| match step {
            Step::AwaitingRunning { task } | Step::AwaitingStart { task, created: true, .. } => Some(*task),
            _ => None,
        })
    }

    /// When a worker saw the task run or terminate: `Some(None)` if not yet, `None` if this update did not create it.
    pub(super) fn started(&self, task: TaskKey) -> Option<Option<Time>> {
        self.created.get(&task).copied()
    }

    /// Frees the workers whose delay has elapsed.
    pub(super) fn wake(&mut self, now: Time) {
        while let Some(&(until, index)) = self.sleeping.first()
            && until <= now
        {
            self.sleeping.pop_first();
            self.busy.remove(&index);
        }
    }
}

/// Whether a worker can take over a slot from its old tasks.
enum OldTasks {
    /// `stop` must be shut down, and the new task waits for `last`.
    Stoppable { stop: Vec<Arc<Task>>, last: Arc<Task> },
    /// A restart has taken over the slot, so the worker's transaction is abandoned.
    Superseded,
}

impl Updater {
    fn sleep(&mut self, index: usize, cx: &mut Context<'_>) {
        if self.config.delay > Duration::ZERO {
            let until = cx.now + self.config.delay;
            self.workers.busy.insert(index, Step::Sleeping);
            self.workers.sleeping.insert((until, index));
            cx.out.set_timer(until, LeaderTimer::Update(self.service.key, self.run_id));
        } else {
            self.workers.busy.remove(&index);
        }
    }

    /// Handles a task update. Returns true if a worker advanced.
    pub(super) fn worker_on_task_update(&mut self, task: &Task, cx: &mut Context<'_>) -> bool {
        let state = task.status.state;
        if state < TaskState::Running {
            return false;
        }
        let Some(&index) = self.workers.by_task.get(&task.key) else { return false };
        match self.workers.busy.get_mut(&index) {
            Some(Step::AwaitingStart { seen, .. }) => {
                seen.get_or_insert(state);
                false
            }
            Some(&mut Step::AwaitingRunning { task }) => {
                self.on_new_task_started(index, task, state, cx);
                true
            }
            _ => false,
        }
    }

    /// Called when the new task is running or has terminated.
    fn on_new_task_started(&mut self, index: usize, task: TaskKey, state: TaskState, cx: &mut Context<'_>) {
        self.workers.by_task.remove(&task);
        self.workers.created.insert(task, Some(cx.now));
        if self.config.order == UpdateOrder::StartFirst && state == TaskState::Running {
            self.workers.busy.insert(index, Step::Writing);
            self.queue_write(Write::StopOld(index), cx.out);
        } else {
            self.sleep(index, cx);
        }
    }

    /// Handles the end of a delayed start. Returns true if a worker advanced.
    pub(super) fn worker_on_delayed_start(&mut self, task: TaskKey, cx: &mut Context<'_>) -> bool {
        let Some(&index) = self.workers.by_task.get(&task) else { return false };
        let Some(&Step::AwaitingStart { seen, created, .. }) = self.workers.busy.get(&index) else { return false };
        match seen {
            _ if !created => {
                self.workers.by_task.remove(&task);
                self.sleep(index, cx);
            }
            Some(state) => self.on_new_task_started(index, task, state, cx),
            None => {
                self.workers.busy.insert(index, Step::AwaitingRunning { task });
            }
        }
        true
    }

    /// Called when a worker's write has committed.
    pub(super) fn worker_on_committed(&mut self, index: usize, cx: &mut Context<'_>) {
        if self.workers.busy.get(&index) == Some(&Step::Written) {
            self.sleep(index, cx);
        }
    }

    /// Writes the first transaction of a slot's update.
    pub(super) fn write_slot(
        &mut self,
        index: usize,
        tx: &mut Transaction,
        ids: &mut Ids,
        supervisor: &mut Supervisor,
        out: &mut Outbox,
    ) {
        let slots = self.slots.clone();
        let slot = &slots[index];
        let step = match self.clean_task(slot, tx) {
            Some(task) => self.keep(slot, &task, tx, supervisor, out),
            None => self.replace(slot, tx, ids, supervisor, out),
        };
        if let Step::AwaitingStart { task, .. } = step {
            self.workers.by_task.insert(task, index);
        }
        self.workers.busy.insert(index, step);
    }

    /// An up-to-date task of the slot, preferring desired state RUNNING over READY.
    fn clean_task(&self, slot: &[Arc<Task>], tx: &Transaction) -> Option<Arc<Task>> {
        let mut test = DirtyTest::new(&self.service, tx.state());
        let mut waiting = None;
        for task in slot.iter().filter(|task| task.desired <= TaskState::Running) {
            if !test.is_task_dirty(task) {
                if task.desired == TaskState::Running {
                    return Some(task.clone());
                }
                waiting = Some(task.clone());
            }
        }
        waiting
    }

    /// Keeps an up-to-date task and shuts down the others. A READY task starts once they have stopped.
    fn keep(
        &mut self,
        slot: &[Arc<Task>],
        keep: &Arc<Task>,
        tx: &mut Transaction,
        supervisor: &mut Supervisor,
        out: &mut Outbox,
    ) -> Step {
        let others: Vec<_> = slot.iter().filter(|task| task.key != keep.key).cloned().collect();
        let mut last = None;
        if !others.is_empty() {
            match stoppable(&others, tx, supervisor) {
                OldTasks::Stoppable { stop, last: old } => {
                    stop_tasks(&stop, tx);
                    last = Some(old);
                }
                OldTasks::Superseded => return Step::Written,
            }
        }
        if keep.desired == TaskState::Running {
            return Step::Written;
        }
        supervisor.delay_start(keep, last.as_deref(), Duration::ZERO, tx.now(), out);
        Step::AwaitingStart { task: keep.key, seen: None, created: false }
    }

    /// Creates a new task in the slot and, with stop-first, shuts down the old ones.
    fn replace(
        &mut self,
        slot: &[Arc<Task>],
        tx: &mut Transaction,
        ids: &mut Ids,
        supervisor: &mut Supervisor,
        out: &mut Outbox,
    ) -> Step {
        if tx.state().services.get(self.service.key).is_none() {
            return Step::Written;
        }
        let stopped = match self.config.order {
            UpdateOrder::StartFirst => None,
            UpdateOrder::StopFirst => match stoppable(slot, tx, supervisor) {
                OldTasks::Stoppable { stop, last } => Some((stop, last)),
                OldTasks::Superseded => return Step::Written,
            },
        };
        let slot_id = SlotId::of(&slot[0], self.service.spec.mode);
        let new = task::create(&self.service, slot_id, TaskState::Ready, ChangeReason::Update, tx, ids);
        self.workers.created.insert(new, None);
        let task = tx.state().tasks.get(new).expect("it was made just now").clone();
        let old = stopped.map(|(stop, last)| {
            stop_tasks(&stop, tx);
            last
        });
        supervisor.delay_start(&task, old.as_deref(), Duration::ZERO, tx.now(), out);
        Step::AwaitingStart { task: new, seen: None, created: true }
    }

    /// Start-first: shuts down the old tasks once the new one is running.
    pub(super) fn write_stop_old(&mut self, index: usize, tx: &mut Transaction, supervisor: &mut Supervisor) {
        if let OldTasks::Stoppable { stop, .. } = stoppable(&self.slots[index].clone(), tx, supervisor) {
            stop_tasks(&stop, tx);
        }
        self.workers.busy.insert(index, Step::Written);
    }
}

/// Selects the listed tasks to shut down. A task that is already shut down counts only if it will not be restarted;
/// otherwise its replacement owns the slot.
fn stoppable(tasks: &[Arc<Task>], tx: &Transaction, supervisor: &mut Supervisor) -> OldTasks {
    let mut stop = Vec::new();
    let mut last = None;
    for listed in tasks {
        let Some(task) = tx.state().tasks.get(listed.key) else { continue };
        if task.desired <= TaskState::Running {
            stop.push(task.clone());
            last = Some(task.clone());
        } else if !supervisor.should_restart(task) {
            last = Some(task.clone());
        }
    }
    match last {
        Some(last) => OldTasks::Stoppable { stop, last },
        None => OldTasks::Superseded,
    }
}

fn stop_tasks(tasks: &[Arc<Task>], tx: &mut Transaction) {
    for task in tasks {
        tx.put_task(task.with_desired(TaskState::Shutdown), ChangeReason::Update);
    }
}
