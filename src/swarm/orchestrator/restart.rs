//! The restart supervisor replaces terminated tasks according to their restart policy.
//!
//! A replacement is created immediately with desired state READY, so it is scheduled and prepared during the restart
//! delay. A *delayed start* then moves it to RUNNING. The updater uses the same mechanism with a zero delay. The
//! orchestrators decide when to request a restart.
//!
//! Source: control-plane.md §5; `manager/orchestrator/restart/restart.go`.

use super::MAX_CHANGES;
use super::slot::SlotId;
use super::task::{self, is_managed_by};
use crate::engine::{Duration, Time};
use crate::swarm::component::{Ids, LeaderTimer, OrchestratorKind, Outbox, Writer};
use crate::swarm::object::{
    Availability, NodeKey, NodeState, RestartCondition, Service, ServiceKey, Task, TaskKey, TaskState,
};
use crate::swarm::store::{ChangeReason, Event, State, Transaction};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// How long a delayed start waits for the old task to stop, counted from the start of the delay.
const OLD_TASK_TIMEOUT: Duration = Duration::from_minutes(1);

/// The restart supervisor of one orchestrator.
#[derive(Clone, Debug)]
pub(super) struct Supervisor {
    /// The orchestrator that owns this supervisor.
    kind: OrchestratorKind,
    /// Pending delayed starts, keyed by the task to start.
    delays: BTreeMap<TaskKey, Delay>,
    /// Pairs of (old task, replacement waiting for it to stop).
    waits_for_task: BTreeSet<(TaskKey, TaskKey)>,
    /// Pairs of (old task's node, waiting replacement).
    waits_for_node: BTreeSet<(NodeKey, TaskKey)>,
    /// Delayed starts that are due and need a write turn.
    due: BTreeSet<TaskKey>,
    /// Delayed starts whose transaction has not committed yet.
    starting: Vec<TaskKey>,
    /// Tasks that failed during their delay, which has now elapsed.
    retries: BTreeSet<TaskKey>,
    /// Restart history by service and slot. Kept only for policies with `max_attempts`.
    history: BTreeMap<ServiceKey, BTreeMap<SlotId, History>>,
}

/// A pending delayed start.
#[derive(Clone, Debug)]
struct Delay {
    service: ServiceKey,
    /// When the restart delay ends.
    until: Time,
    wait: Option<OldTaskWait>,
    /// The task failed during the delay and must be restarted when it ends.
    restart_after: bool,
}

/// What a delayed start is waiting for. Times are on the leader's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DelayedStartStatus {
    /// When the restart delay ends.
    pub until: Time,
    /// The old task that must stop first, and the deadline for waiting.
    pub old: Option<(TaskKey, Time)>,
    /// The task terminated before it was started, and will be replaced when the delay ends.
    pub replaced: bool,
}

/// The old task that a delayed start waits for.
#[derive(Clone, Copy, Debug)]
struct OldTaskWait {
    old: TaskKey,
    node: Option<NodeKey>,
    stopped: bool,
    deadline: Time,
}

/// The restart history of one slot for one spec version.
#[derive(Clone, Debug)]
struct History {
    spec_version: u64,
    total: u64,
    /// Creation times of the replacements. Kept only if the policy has a window.
    times: VecDeque<Time>,
}

impl Delay {
    fn is_due(&self, now: Time) -> bool {
        now >= self.until && self.wait.is_none_or(|wait| wait.stopped || now >= wait.deadline)
    }
}

impl Supervisor {
    pub(super) fn new(kind: OrchestratorKind) -> Self {
        Self {
            kind,
            delays: BTreeMap::new(),
            waits_for_task: BTreeSet::new(),
            waits_for_node: BTreeSet::new(),
            due: BTreeSet::new(),
            starting: Vec::new(),
            retries: BTreeSet::new(),
            history: BTreeMap::new(),
        }
    }

    /// Shuts `old` down and, if its policy allows, creates a replacement from the service's current spec.
    pub(super) fn restart(
        &mut self,
        service: &Arc<Service>,
        old: &Arc<Task>,
        tx: &mut Transaction,
        ids: &mut Ids,
        out: &mut Outbox,
    ) {
        // The task failed during its own delay (a missing image, for example). Wait for the delay to avoid a tight
        // loop.
        if let Some(delay) = self.delays.get_mut(&old.key) {
            delay.restart_after = true;
            return;
        }
        if old.desired > TaskState::Complete {
            return;
        }
        let reason = if old.status.state.is_terminal() {
            ChangeReason::Restart(old.key)
        } else {
            ChangeReason::NodeInvalid(old.key)
        };
        tx.put_task(old.with_desired(TaskState::Shutdown), reason.clone());
        if !self.should_restart(old) {
            return;
        }
        let slot = SlotId::of(old, service.spec.mode);
        let new = task::create(service, slot, TaskState::Ready, reason, tx, ids);
        let node = old.node.and_then(|node| tx.state().nodes.get(node));
        let drained = node.is_some_and(|node| node.spec.availability == Availability::Drain);
        let delay = if drained { Duration::ZERO } else { old.spec.restart.delay };
        let wait =
            old.status.state <= TaskState::Running && node.is_none_or(|node| node.status.state != NodeState::Down);
        let task = tx.state().tasks.get(new).expect("it was made just now").clone();
        self.record(&task, slot, task.meta.created_at);
        self.delay_start(&task, wait.then_some(old), delay, tx.now(), out);
    }

    /// Whether the task's restart policy allows a replacement.
    pub(super) fn should_restart(&mut self, task: &Task) -> bool {
        let policy = &task.spec.restart;
        match policy.condition {
            RestartCondition::None => return false,
            RestartCondition::OnFailure if task.status.state == TaskState::Complete => return false,
            // A completed job task is never restarted.
            RestartCondition::Any if task.job_iteration.is_some() && task.status.state == TaskState::Complete => {
                return false;
            }
            RestartCondition::OnFailure | RestartCondition::Any => {}
        }
        if policy.max_attempts == 0 {
            return true;
        }
        // [quirk] A global job's history is recorded per node but looked up without the node, so it is never found.
        let slot = SlotId { number: task.slot, node: task.node.filter(|_| self.kind == OrchestratorKind::Global) };
        let Some(history) = self.history.get_mut(&task.service).and_then(|slots| slots.get_mut(&slot)) else {
            return true;
        };
        if history.spec_version != task.spec_version {
            return true;
        }
        if policy.window == Duration::ZERO {
            return history.total < policy.max_attempts;
        }
        let end = task.age_stamp();
        let lookback = end - policy.window;
        // [quirk] Expired entries are dropped permanently, although a task that terminated earlier may be checked
        // later.
        while history.times.front().is_some_and(|&time| time <= lookback) {
            history.times.pop_front();
        }
        // Count only restarts before this task terminated, which excludes its own replacement.
        let count = history.times.len() - history.times.iter().rev().take_while(|&&time| time >= end).count();
        (count as u64) < policy.max_attempts
    }

    /// Records that `task` was created at `time` as a replacement in its slot.
    pub(super) fn record(&mut self, task: &Task, slot: SlotId, time: Time) {
        let policy = &task.spec.restart;
        if policy.max_attempts == 0 {
            return;
        }
        let fresh = || History { spec_version: task.spec_version, total: 0, times: VecDeque::new() };
        let history = self.history.entry(task.service).or_default().entry(slot).or_insert_with(fresh);
        if history.spec_version != task.spec_version {
            // Failures of another spec do not count against this one.
            *history = fresh();
        }
        history.total += 1;
        if policy.window > Duration::ZERO {
            history.times.push_back(time);
        }
    }

    /// Moves `new` from READY to RUNNING once `delay` has elapsed and `old`, if given, has stopped.
    pub(super) fn delay_start(&mut self, new: &Task, old: Option<&Task>, delay: Duration, now: Time, out: &mut Outbox) {
        // Replace any pending delayed start, carrying over its deferred restart.
        let restart_after = self.remove(new.key).is_some_and(|delay| delay.restart_after);
        let wait = old.filter(|old| !old.status.state.is_terminal()).map(|old| OldTaskWait {
            old: old.key,
            node: old.node,
            stopped: false,
            deadline: now + OLD_TASK_TIMEOUT,
        });
        let entry = Delay { service: new.service, until: now + delay, wait, restart_after };
        if let Some(wait) = wait {
            self.waits_for_task.insert((wait.old, new.key));
            if let Some(node) = wait.node {
                self.waits_for_node.insert((node, new.key));
            }
            out.set_timer(wait.deadline, LeaderTimer::RestartGiveUp(new.key));
        }
        if delay > Duration::ZERO {
            out.set_timer(entry.until, LeaderTimer::RestartDelay(new.key));
        }
        self.delays.insert(new.key, entry);
        self.check_due(new.key, now, out);
    }

    /// Requests a write turn if the task's delayed start is due.
    fn check_due(&mut self, key: TaskKey, now: Time, out: &mut Outbox) {
        if self.delays.get(&key).is_some_and(|delay| delay.is_due(now)) {
            self.due.insert(key);
            out.turn(Writer::Restart(self.kind));
        }
    }

    /// What the task's delayed start is waiting for.
    pub(super) fn delay_status(&self, key: TaskKey) -> Option<DelayedStartStatus> {
        let delay = self.delays.get(&key)?;
        let old = delay.wait.filter(|wait| !wait.stopped).map(|wait| (wait.old, wait.deadline));
        Some(DelayedStartStatus { until: delay.until, old, replaced: delay.restart_after })
    }

    fn remove(&mut self, key: TaskKey) -> Option<Delay> {
        let delay = self.delays.remove(&key)?;
        if let Some(wait) = delay.wait {
            self.waits_for_task.remove(&(wait.old, key));
            if let Some(node) = wait.node {
                self.waits_for_node.remove(&(node, key));
            }
        }
        self.due.remove(&key);
        Some(delay)
    }

    /// Cancels a deleted task's delayed start. Returns its service, whose updater may be waiting for it.
    pub(super) fn cancel(&mut self, key: TaskKey) -> Option<ServiceKey> {
        self.remove(key).map(|delay| delay.service)
    }

    /// Drops the restart history of a removed service.
    pub(super) fn forget_service(&mut self, service: ServiceKey) {
        self.history.remove(&service);
    }

    /// Unblocks delayed starts whose old task has stopped, or whose old task's node is down or removed.
    pub(super) fn watch(&mut self, event: &Event, now: Time, out: &mut Outbox) {
        match event {
            Event::Task { old: Some(_), new: Some(task) } if task.status.state.is_terminal() => {
                let range = (task.key, TaskKey(0))..=(task.key, TaskKey(u32::MAX));
                let waiting: Vec<_> = self.waits_for_task.range(range).map(|&(_, new)| new).collect();
                self.mark_stopped(waiting, now, out);
            }
            Event::Node { old: Some(old), new } if new.as_ref().is_none_or(|n| n.status.state == NodeState::Down) => {
                let range = (old.key, TaskKey(0))..=(old.key, TaskKey(u32::MAX));
                let waiting: Vec<_> = self.waits_for_node.range(range).map(|&(_, new)| new).collect();
                self.mark_stopped(waiting, now, out);
            }
            _ => {}
        }
    }

    fn mark_stopped(&mut self, waiting: Vec<TaskKey>, now: Time, out: &mut Outbox) {
        for key in waiting {
            if let Some(wait) = self.delays.get_mut(&key).and_then(|delay| delay.wait.as_mut()) {
                wait.stopped = true;
            }
            self.check_due(key, now, out);
        }
    }

    /// Handles the expiry of a restart delay or of `OLD_TASK_TIMEOUT`.
    pub(super) fn on_timer(&mut self, timer: LeaderTimer, now: Time, out: &mut Outbox) {
        if let LeaderTimer::RestartDelay(key) | LeaderTimer::RestartGiveUp(key) = timer {
            self.check_due(key, now, out);
        }
    }

    /// Starts the tasks that are due. If there are none, restarts the tasks that failed during their delay.
    pub(super) fn write(&mut self, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        if self.due.is_empty() {
            self.write_retries(tx, ids, out);
        } else {
            while tx.len() < MAX_CHANGES
                && let Some(key) = self.due.pop_first()
            {
                start_now(key, tx);
                self.starting.push(key);
            }
        }
        if !self.due.is_empty() || !self.retries.is_empty() {
            out.turn(Writer::Restart(self.kind));
        }
    }

    fn write_retries(&mut self, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        while tx.len() < MAX_CHANGES
            && let Some(key) = self.retries.pop_first()
        {
            let stored = tx.state().tasks.get(key).filter(|task| task.desired <= TaskState::Running).cloned();
            if let Some(old) = stored
                && let Some(service) =
                    tx.state().services.get(old.service).filter(|service| is_managed_by(service, self.kind)).cloned()
            {
                self.restart(&service, &old, tx, ids, out);
            }
        }
    }

    /// Completes the delayed starts that were just committed. Returns each task with its service, whose updater may be
    /// waiting for it.
    pub(super) fn on_committed(&mut self, out: &mut Outbox) -> Vec<(TaskKey, ServiceKey)> {
        let mut released = Vec::new();
        for key in std::mem::take(&mut self.starting) {
            let Some(delay) = self.remove(key) else { continue };
            if delay.restart_after {
                self.retries.insert(key);
            }
            released.push((key, delay.service));
        }
        if !self.retries.is_empty() {
            out.turn(Writer::Restart(self.kind));
        }
        released
    }

    /// Whether the task has a pending delayed start.
    pub(super) fn is_delayed(&self, task: TaskKey) -> bool {
        self.delays.contains_key(&task)
    }

    /// Whether no delayed start or retry is pending.
    pub(super) fn is_idle(&self) -> bool {
        self.delays.is_empty() && self.due.is_empty() && self.retries.is_empty()
    }

    /// Tasks with a pending delayed start.
    #[cfg(test)]
    pub(super) fn delayed(&self) -> impl Iterator<Item = TaskKey> {
        self.delays.keys().copied()
    }
}

fn start_now(key: TaskKey, tx: &mut Transaction) {
    if let Some(task) = tx.state().tasks.get(key)
        && task.desired < TaskState::Running
    {
        let job = task.job_iteration.is_some();
        let task = task.with_desired(if job { TaskState::Complete } else { TaskState::Running });
        tx.put_task(task, ChangeReason::DelayOver);
    }
}

/// The tasks to restart when `node` is lost.
pub(super) fn tasks_on(node: NodeKey, state: &State) -> impl Iterator<Item = TaskKey> {
    state.tasks_of_node(node).filter(|task| task.desired <= TaskState::Running).map(|task| task.key)
}
