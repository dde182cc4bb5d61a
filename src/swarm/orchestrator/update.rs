//! The rolling update of one service: dispatches dirty slots to workers, counts failures and writes the update status.
//!
//! An updater works from a snapshot of the service taken at its start. As in SwarmKit, a main loop dispatches slots and
//! evaluates failures, and up to `parallelism` workers (`update_worker`) each update one slot. Each write takes its own
//! turn.
//!
//! The main loop evaluates failures only while a slot waits for a worker and during the final monitor period. A failure
//! during the last slots is therefore evaluated late and may be missed.
//!
//! Cancelling an updater drops it together with its pending writes.
//!
//! Source: control-plane.md §6.1-§6.4, §1.4; `manager/orchestrator/update/updater.go`.

#[cfg(any(test, feature = "mutants"))]
use super::Mutant;
use super::restart::Supervisor;
use super::slot::Slot;
use super::update_worker::Workers;
use crate::engine::{Duration, Time};
use crate::swarm::component::{Ids, LeaderTimer, Outbox, Writer};
use crate::swarm::object::{
    FailureAction, Id, Service, Task, TaskKey, UpdateConfig, UpdateFailures, UpdateOrder, UpdateState, UpdateStatus,
};
use crate::swarm::store::{ChangeReason, Transaction};
#[cfg(feature = "internals")]
use crate::{engine::Seed, swarm::object::Mode};
use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

/// The current time and the outbox for timers and write requests.
pub(super) struct Context<'a> {
    pub(super) now: Time,
    pub(super) out: &'a mut Outbox,
}

/// The rolling update of one service.
#[derive(Clone, Debug)]
pub(super) struct Updater {
    /// Distinguishes successive updates of one service.
    pub(super) run_id: u32,
    /// The service as of the update's start.
    pub(super) service: Arc<Service>,
    pub(super) config: UpdateConfig,
    /// The dirty slots at the start of the update.
    pub(super) slots: Arc<[Slot]>,
    /// Index of the next slot to dispatch.
    next: usize,
    pub(super) workers: Workers,
    /// Writes waiting for a turn.
    pub(super) pending_writes: VecDeque<Write>,
    /// The write in flight.
    in_flight: Option<Write>,
    /// Terminated tasks of this update that have not been evaluated yet.
    terminated: VecDeque<(TaskKey, Id)>,
    /// Tasks already counted as failures.
    failed: BTreeSet<TaskKey>,
    /// The task whose failure should have ended a stop-first update, and instead freed its worker for the last slots.
    pub(super) race: Option<TaskKey>,
    /// A task that terminates within this period of starting counts as a failure.
    monitor: Duration,
    phase: Phase,
    /// The update was paused or rolled back, and ends without completing.
    stopped: bool,
    #[cfg(any(test, feature = "mutants"))]
    mutant: Option<Mutant>,
}

/// The state of the main loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// The status "updating" is being written.
    Starting,
    /// Slots are waiting for workers.
    Dispatching,
    /// No more slots will be dispatched; waiting for the workers to finish.
    Finishing,
    /// Monitoring the last tasks until the given time.
    Monitoring(Time),
    /// The status "completed" is being written.
    Completing,
    Done,
}

/// A wait within an update. Times are on the leader's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpdatePause {
    /// The update delay between slots.
    Delay {
        /// When the delay ends.
        until: Time,
        /// The total length of the delay.
        lasts: Duration,
    },
    /// All tasks are replaced and are being monitored for failures.
    Monitor {
        /// When monitoring ends and the update completes.
        until: Time,
        /// The total length of the monitor period.
        lasts: Duration,
    },
}

/// A pending write of an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Write {
    /// Set the status to "updating".
    Start,
    /// Create the slot's new task and, with stop-first, shut down the old ones.
    Slot(usize),
    /// Start-first: shut down the slot's old tasks.
    StopOld(usize),
    /// Pause the update because this task failed.
    Pause(Id),
    /// Pause a rollback whose failure action is rollback, because this task failed.
    PauseRollback(Id),
    /// Restore the previous spec because this task failed.
    Rollback(Id),
    /// Set the status to "completed".
    Complete,
}

impl Updater {
    /// Starts an update. Returns `None` if it is paused or there is nothing to do.
    pub(super) fn start(run_id: u32, service: &Arc<Service>, dirty: Vec<Slot>, out: &mut Outbox) -> Option<Self> {
        let state = service.update_status.as_ref().map(|status| status.state);
        if matches!(state, Some(UpdateState::Paused | UpdateState::RollbackPaused)) {
            return None;
        }
        let rolling_back = state == Some(UpdateState::RollbackStarted);
        let config = if rolling_back { service.spec.rollback } else { service.spec.update };
        let first = match state {
            _ if dirty.is_empty() => {
                if !rolling_back && state != Some(UpdateState::Updating) {
                    return None;
                }
                Some(Write::Complete)
            }
            None => Some(Write::Start),
            Some(_) => None,
        };
        let parallelism = match usize::try_from(config.parallelism) {
            Ok(0) | Err(_) => dirty.len(),
            Ok(parallelism) => parallelism,
        };
        let mut updater = Self {
            run_id,
            service: service.clone(),
            config,
            slots: dirty.into(),
            next: 0,
            workers: Workers::new(parallelism),
            pending_writes: VecDeque::new(),
            in_flight: None,
            terminated: VecDeque::new(),
            failed: BTreeSet::new(),
            race: None,
            monitor: config.monitor,
            phase: Phase::Starting,
            stopped: false,
            #[cfg(any(test, feature = "mutants"))]
            mutant: None,
        };
        match first {
            Some(write) => {
                if write == Write::Complete {
                    updater.phase = Phase::Completing;
                }
                updater.queue_write(write, out);
            }
            None => {
                updater.phase = Phase::Dispatching;
                updater.dispatch_slots(out);
            }
        }
        Some(updater)
    }

    #[cfg(any(test, feature = "mutants"))]
    pub(super) fn with_mutant(mut self, mutant: Option<Mutant>) -> Self {
        self.mutant = mutant;
        self
    }

    /// Reshuffles the slots that are not dispatched yet, unless a scale-down determined their order.
    #[cfg(feature = "internals")]
    pub(super) fn reshuffle(&mut self, seed: Seed) {
        let before = self.service.previous_spec.as_ref().map(|spec| spec.mode);
        if let (Some(Mode::Replicated { replicas: before }), Mode::Replicated { replicas }) =
            (before, self.service.spec.mode)
            && before > replicas
        {
            return;
        }
        let mut slots = self.slots.to_vec();
        seed.stream("update.slots", &(&**self.service.name(), self.next)).shuffle(&mut slots[self.next..]);
        self.slots = slots.into();
    }

    /// The next slot to dispatch.
    #[cfg(test)]
    pub(super) fn next_slot(&self) -> Option<u32> {
        Some(self.slots.get(self.next)?.first()?.slot)
    }

    pub(super) fn is_done(&self) -> bool {
        self.phase == Phase::Done
    }

    /// The delay or monitor period that the update is in, if it is doing nothing else.
    pub(super) fn pause(&self) -> Option<UpdatePause> {
        match self.phase {
            Phase::Monitoring(until) => Some(UpdatePause::Monitor { until, lasts: self.monitor }),
            _ => self.workers.next_wakeup().map(|until| UpdatePause::Delay { until, lasts: self.config.delay }),
        }
    }

    fn rolling_back(&self) -> bool {
        self.service.update_status.as_ref().is_some_and(|status| status.state == UpdateState::RollbackStarted)
    }

    pub(super) fn queue_write(&mut self, write: Write, out: &mut Outbox) {
        self.pending_writes.push_back(write);
        out.turn(Writer::Update(self.service.key));
    }

    /// Dispatches slots while workers are free.
    fn dispatch_slots(&mut self, out: &mut Outbox) {
        while self.next < self.slots.len() && self.workers.try_assign(self.next) {
            self.queue_write(Write::Slot(self.next), out);
            self.next += 1;
        }
        if self.next == self.slots.len() {
            self.phase = Phase::Finishing;
        }
    }

    /// Advances the main loop until it blocks.
    pub(super) fn advance(&mut self, cx: &mut Context<'_>) {
        if self.phase == Phase::Dispatching {
            // Evaluate failures before dispatching, so that a failure can still stop the next slot.
            if self.evaluate_failures(cx) {
                self.phase = Phase::Finishing;
            } else {
                self.dispatch_slots(cx.out);
            }
        }
        if self.phase == Phase::Finishing && self.workers.is_idle() {
            if self.stopped {
                if self.pending_writes.is_empty() && self.in_flight.is_none() {
                    self.phase = Phase::Done;
                }
                return;
            }
            if self.config.delay >= self.monitor {
                self.monitor = self.config.delay + Duration::from_secs(1);
            }
            let until = cx.now + self.monitor;
            self.phase = Phase::Monitoring(until);
            cx.out.set_timer(until, LeaderTimer::Update(self.service.key, self.run_id));
        }
        if let Phase::Monitoring(until) = self.phase {
            let interrupted = self.evaluate_failures(cx);
            if self.stopped {
                self.phase = Phase::Finishing;
            } else if interrupted || cx.now >= until {
                self.phase = Phase::Completing;
                self.queue_write(Write::Complete, cx.out);
            }
        }
    }

    /// Evaluates the terminated tasks. Returns true if dispatching or monitoring must stop.
    fn evaluate_failures(&mut self, cx: &mut Context<'_>) -> bool {
        while let Some((task, id)) = self.terminated.pop_front() {
            if self.evaluate_failure(task, id, cx) {
                return true;
            }
        }
        false
    }

    fn evaluate_failure(&mut self, task: TaskKey, id: Id, cx: &mut Context<'_>) -> bool {
        #[cfg(any(test, feature = "mutants"))]
        if self.mutant == Some(Mutant::UpdaterIgnoresFailures) {
            return false;
        }
        let Some(started) = self.workers.started(task) else { return false };
        let within_monitor = started.is_none_or(|started| cx.now - started <= self.monitor);
        if self.failed.contains(&task) || !within_monitor {
            return false;
        }
        self.failed.insert(task);
        if self.config.tolerates(self.failed.len() as u32, self.slots.len() as u32) {
            return false;
        }
        match self.config.failure_action {
            FailureAction::Continue => return false,
            FailureAction::Pause => {
                self.stopped = true;
                self.queue_write(Write::Pause(id), cx.out);
            }
            // [quirk] A rollback is never rolled back. It is paused without being stopped, so it eventually completes.
            FailureAction::Rollback if self.rolling_back() => self.queue_write(Write::PauseRollback(id), cx.out),
            FailureAction::Rollback => {
                self.stopped = true;
                self.queue_write(Write::Rollback(id), cx.out);
            }
        }
        true
    }

    /// Handles an update to one of the service's tasks. A failure reaches both the main loop and the task's worker; with
    /// `worker_is_first`, the worker becomes free and takes the next slot before the main loop sees it.
    pub(super) fn task_updated(&mut self, task: &Task, worker_is_first: bool, cx: &mut Context<'_>) {
        let mut has_failure = false;
        if task.status.state.is_terminal()
            && self.config.failure_action != FailureAction::Continue
            && self.workers.started(task.key).is_some()
        {
            self.terminated.push_back((task.key, task.id));
            has_failure = true;
            if self.phase == Phase::Dispatching {
                if worker_is_first && self.worker_on_task_update(task, cx) {
                    self.dispatch_slots(cx.out);
                    let is_tolerated = self.config.tolerates(self.failed.len() as u32 + 1, self.slots.len() as u32);
                    if self.phase == Phase::Finishing && !is_tolerated && self.config.order == UpdateOrder::StopFirst {
                        self.race = Some(task.key);
                    }
                }
                self.advance(cx);
            }
        }
        if self.worker_on_task_update(task, cx) || has_failure {
            self.advance(cx);
        }
    }

    /// Handles the end of a task's delayed start.
    pub(super) fn on_delayed_start(&mut self, task: TaskKey, cx: &mut Context<'_>) {
        if self.worker_on_delayed_start(task, cx) {
            self.advance(cx);
        }
    }

    /// Handles the expiry of an update delay or the monitor period.
    pub(super) fn on_timer(&mut self, cx: &mut Context<'_>) {
        self.workers.wake(cx.now);
        self.advance(cx);
    }

    /// Writes the next pending write to `tx`.
    pub(super) fn write(&mut self, tx: &mut Transaction, ids: &mut Ids, supervisor: &mut Supervisor, out: &mut Outbox) {
        let Some(write) = self.pending_writes.pop_front() else { return };
        self.in_flight = Some(write);
        match write {
            Write::Slot(index) => self.write_slot(index, tx, ids, supervisor, out),
            Write::StopOld(index) => self.write_stop_old(index, tx, supervisor),
            _ => self.write_status(write, tx),
        }
        if !self.pending_writes.is_empty() {
            out.turn(Writer::Update(self.service.key));
        }
    }

    /// Called when the write in flight has committed.
    pub(super) fn on_committed(&mut self, cx: &mut Context<'_>) {
        match self.in_flight.take() {
            Some(Write::Start) => self.phase = Phase::Dispatching,
            Some(Write::Complete) => self.phase = Phase::Done,
            Some(Write::Slot(index) | Write::StopOld(index)) => self.worker_on_committed(index, cx),
            Some(Write::Pause(_) | Write::PauseRollback(_) | Write::Rollback(_)) | None => {}
        }
        self.advance(cx);
    }

    /// Writes the update status and, for a rollback, the spec. A missing status means that the service was updated
    /// again, and a new updater is about to replace this one.
    fn write_status(&self, write: Write, tx: &mut Transaction) {
        let Some(service) = tx.state().services.get(self.service.key) else { return };
        let mut service = Service::clone(service);
        let now = tx.wall();
        if write == Write::Start {
            if service.update_status.is_some() {
                return;
            }
            service.update_status = Some(UpdateStatus {
                state: UpdateState::Updating,
                started_at: now,
                completed_at: None,
                message: "update in progress".into(),
                failures: None,
            });
            return tx.put_service(service, ChangeReason::UpdateProgress);
        }
        let Some(status) = &mut service.update_status else { return };
        let rolling_back = status.state == UpdateState::RollbackStarted;
        let paused = if rolling_back { UpdateState::RollbackPaused } else { UpdateState::Paused };
        let (state, message) = match write {
            Write::Pause(task) => (paused, format!("update paused due to failure or early termination of task {task}")),
            Write::PauseRollback(task) => {
                (paused, format!("rollback paused due to failure or early termination of task {task}"))
            }
            Write::Rollback(task) => (
                UpdateState::RollbackStarted,
                format!("update rolled back due to failure or early termination of task {task}"),
            ),
            _ if rolling_back => (UpdateState::RollbackCompleted, "rollback completed".to_owned()),
            _ => (UpdateState::Completed, "update completed".to_owned()),
        };
        status.state = state;
        status.message = message.into();
        let blamed = match write {
            Write::Pause(task) | Write::PauseRollback(task) | Write::Rollback(task) => Some(task),
            _ => None,
        };
        status.failures = blamed.map(|task| {
            let (failed, slots) = (self.failed.len() as u32, self.slots.len() as u32);
            let tolerated = (0..failed).rfind(|count| self.config.tolerates(*count, slots)).unwrap_or(0);
            UpdateFailures { task, race: self.race, failed, slots, tolerated }
        });
        match write {
            Write::Complete => status.completed_at = Some(now),
            Write::Rollback(_) => {
                // Without a previous spec, SwarmKit logs an error and writes nothing.
                let Some(previous) = service.previous_spec.take() else { return };
                service.spec = previous;
                service.spec_version = std::mem::take(&mut service.previous_spec_version);
            }
            _ => {}
        }
        tx.put_service(service, ChangeReason::UpdateProgress);
    }
}
