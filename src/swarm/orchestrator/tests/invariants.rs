//! Invariants checked after every commit. The numbers in comments and messages refer to control-plane.md §12.

use crate::engine::{Duration, Time};
use crate::swarm::component::Writer;
use crate::swarm::object::{
    Availability, Mode, NodeKey, NodeState, Service, ServiceKey, Task, TaskKey, TaskState, UpdateState, UpdateStatus,
};
use crate::swarm::orchestrator::Orchestrators;
use crate::swarm::store::{Change, ChangeReason, State};
use std::collections::{BTreeMap, BTreeSet};

/// A slot: its service, and its number or, for global services, its node.
type SlotKey = (ServiceKey, u32, Option<NodeKey>);

/// State that the checks carry between commits.
#[derive(Clone, Debug, Default)]
pub struct Invariants {
    /// Start conditions of the replacements that the restart supervisor created.
    start_conditions: BTreeMap<TaskKey, StartCondition>,
    /// Per slot: the latest spec version and the times of its restarts under the current leader.
    restarts: BTreeMap<SlotKey, (u64, Vec<Time>)>,
    ids: BTreeSet<u128>,
}

#[derive(Clone, Debug)]
struct StartCondition {
    service: ServiceKey,
    not_before: Time,
    waits_for: Option<TaskKey>,
    since: Time,
}

impl Invariants {
    pub fn new_leader(&mut self) {
        self.start_conditions.clear();
        self.restarts.clear();
    }

    pub fn commit(
        &mut self,
        before: &State,
        after: &State,
        changes: &[(Change, ChangeReason)],
        writer: Writer,
        now: Time,
        orchestrators: &Orchestrators,
    ) {
        // An update may adopt a waiting task and start it under its own rules.
        self.start_conditions.retain(|_, condition| !orchestrators.is_updating(condition.service));
        // Once the old task's node has been down, even briefly, the replacement no longer waits.
        for condition in self.start_conditions.values_mut() {
            let node = condition.waits_for.and_then(|old| before.tasks.get(old)).and_then(|old| old.node);
            if node.is_some_and(|key| after.nodes.get(key).is_none_or(|node| node.status.state == NodeState::Down)) {
                condition.waits_for = None;
            }
        }
        for (change, reason) in changes {
            match change {
                Change::Task(new) => match before.tasks.get(new.key) {
                    None => self.check_created(before, new, reason, writer, now),
                    Some(old) => {
                        check_task_update(old, new, writer);
                        if old.desired == TaskState::Ready
                            && matches!(new.desired, TaskState::Running | TaskState::Complete)
                        {
                            self.check_started(before, new, now);
                        }
                    }
                },
                Change::RemoveTask(_) => {
                    assert!(
                        matches!(writer, Writer::Reaper | Writer::Orchestrator(_) | Writer::Api(_)),
                        "2: {writer:?}"
                    );
                }
                Change::Service(new) => {
                    if let Some(old) = before.services.get(new.key) {
                        check_update_status(old, new, writer);
                    }
                }
                _ => {}
            }
        }
        // Invariant 8: every READY task has a pending delayed start. Tasks of a removed service are deleted instead
        // (§4.6).
        for (change, _) in changes {
            if let Change::Task(new) = change
                && let Some(task) = after.tasks.get(new.key)
                && task.desired == TaskState::Ready
                && !task.status.state.is_terminal()
                && after.services.get(task.service).is_some()
            {
                assert!(orchestrators.delayed().contains(&task.key), "8: {task:?}");
            }
        }
    }

    fn check_created(&mut self, before: &State, new: &Task, reason: &ChangeReason, writer: Writer, now: Time) {
        assert!(self.ids.insert(new.id.0), "5: {new:?}");
        let mode = before.services.get(new.service).expect("6: a task belongs to a service").spec.mode;
        let slot_is_valid = match mode {
            Mode::Replicated { .. } => new.slot >= 1 && new.node.is_none(),
            Mode::ReplicatedJob { total, .. } => new.slot < total && new.node.is_none(),
            Mode::Global | Mode::GlobalJob => new.slot == 0 && new.node.is_some(),
        };
        assert!(slot_is_valid, "7: {new:?}");
        assert_eq!(new.status.state, TaskState::New, "2");
        assert!(matches!(writer, Writer::Orchestrator(_) | Writer::Restart(_) | Writer::Update(_)), "2: {writer:?}");
        let (ChangeReason::Restart(old) | ChangeReason::NodeInvalid(old)) = *reason else { return };
        let Some(old) = before.tasks.get(old) else { return };
        let node = old.node.and_then(|node| before.nodes.get(node));
        let drained = node.is_some_and(|node| node.spec.availability == Availability::Drain);
        let not_before = if drained { now } else { now + old.spec.restart.delay };
        let down = node.is_some_and(|node| node.status.state == NodeState::Down);
        let waits_for = (!old.status.state.is_terminal() && !down).then_some(old.key);
        self.start_conditions
            .insert(new.key, StartCondition { service: new.service, not_before, waits_for, since: now });
        // Invariant 22. [quirk] It does not hold for global jobs.
        if mode == Mode::GlobalJob {
            return;
        }
        let (version, times) = self.restarts.entry((new.service, new.slot, new.node)).or_default();
        let policy = old.spec.restart;
        if policy.max_attempts > 0 && *version == old.spec_version {
            // Restarts after the task terminated, such as its own replacement, do not count (§5).
            let end = old.age_stamp();
            let unlimited = policy.window == Duration::ZERO;
            let within = |time: Time| time > end - policy.window && time < end;
            let count = times.iter().filter(|&&time| unlimited || within(time)).count() as u64;
            // Checking a later task of the slot drops history before its window, which this task's window may include.
            let in_slot = |task: &Task| task.slot == new.slot && (new.node.is_none() || task.node == new.node);
            let later = |task: &Task| in_slot(task) && task.age_stamp() > end;
            let forgotten = !unlimited && before.tasks_of_service(new.service).any(|task| later(task));
            assert!(forgotten || count < policy.max_attempts, "22: {new:?} after {times:?}");
        }
        if new.spec.restart.max_attempts > 0 {
            if *version != new.spec_version {
                *version = new.spec_version;
                times.clear();
            }
            times.push(now);
        }
    }

    /// Invariant 9: a replacement starts only after its delay and after the old task has stopped.
    fn check_started(&mut self, before: &State, new: &Task, now: Time) {
        let Some(StartCondition { not_before, waits_for, since, .. }) = self.start_conditions.remove(&new.key) else {
            return;
        };
        assert!(now >= not_before, "9: too early: {new:?}");
        if let Some(old) = waits_for.and_then(|old| before.tasks.get(old)) {
            let timed_out = now >= since + Duration::from_secs(60);
            assert!(old.status.state.is_terminal() || timed_out, "9: {old:?} still runs");
        }
    }
}

/// Invariants 1-5: legal task updates.
fn check_task_update(old: &Task, new: &Task, writer: Writer) {
    let (from, to) = (old.status.state, new.status.state);
    assert!(to >= from, "1: {old:?} -> {new:?}");
    assert!(new.desired >= old.desired, "1: {old:?} -> {new:?}");
    assert!(to != TaskState::Remove, "3");
    assert!(old.node.is_none() || new.node == old.node, "4: {old:?} -> {new:?}");
    let early_end = matches!(to, TaskState::Shutdown | TaskState::Orphaned | TaskState::Rejected);
    assert!(to < TaskState::Assigned || new.node.is_some() || early_end, "4: {new:?}");
    let identity = |task: &Task| (task.id, task.service, task.slot, task.spec_version);
    assert_eq!(identity(old), identity(new), "5");
    assert!(std::sync::Arc::ptr_eq(&old.spec, &new.spec), "5");
    let allowed = match writer {
        Writer::Allocator => (from, to) == (TaskState::New, TaskState::Pending),
        Writer::Scheduler => from == TaskState::Pending,
        Writer::Orchestrator(_) | Writer::Restart(_) | Writer::Update(_) => from == to,
        Writer::Enforcer => from < TaskState::Complete && to == TaskState::Rejected,
        Writer::Reaper => false,
        _ => true,
    };
    assert!(allowed, "2: {writer:?} wrote {old:?} -> {new:?}");
}

/// Invariants 17 and 18: legal update status transitions.
fn check_update_status(old: &Service, new: &Service, writer: Writer) {
    use UpdateState::{Completed, Paused, RollbackCompleted, RollbackPaused, RollbackStarted, Updating};
    if !matches!(writer, Writer::Update(_)) {
        return;
    }
    let state = |status: &Option<UpdateStatus>| status.as_ref().map(|status| status.state);
    let (from, to) = (state(&old.update_status), state(&new.update_status));
    let allowed = match (from, to) {
        (None, Some(Updating)) | (Some(Updating), Some(Completed | Paused | RollbackStarted)) => true,
        (Some(RollbackStarted), Some(RollbackCompleted | RollbackPaused)) => true,
        // Transitions of a second update pass.
        (Some(Completed | RollbackCompleted), Some(Completed | Paused | RollbackStarted)) => true,
        // A manual rollback to an equal spec leaves the update running (§6.1). It may then roll back again or finish.
        (Some(RollbackStarted), Some(RollbackStarted)) => true,
        // A rollback whose failure action is rollback is paused, and then completes anyway.
        (Some(RollbackPaused), Some(Completed | Paused)) => true,
        _ => false,
    };
    assert!(allowed, "18: {from:?} -> {to:?}");
    let rolled_back = to == Some(RollbackStarted);
    assert!(new.spec_version == old.spec_version || rolled_back, "17");
}
