//! Invariants that depend on one leader's history: restart delays and attempts, update order and parallelism, task
//! history limits, and address allocation.
//!
//! Each proposal is checked incrementally. The state is discarded on a leader change, as SwarmKit's own is
//! (control-plane.md §4.6).
//!
//! The checks allow the same exceptions as SwarmKit:
//! * a replacement adopted by an update follows the update's rules, not the restart delay (§6.2);
//! * a superseding update ignores the old one's slots in flight (§6.1), so parallelism counts only the slots of the
//!   current spec and request;
//! * an old task is not waited for if its node is down or removed, or after one minute (§5);
//! * global jobs ignore `max_attempts` (§5), and job history is not trimmed (§4.5).
//!
//! Source: control-plane.md §12 (8, 9, 14, 19-22).

use super::addresses::Addresses;
use super::objects::{InvariantViolation, task_label, violated};
use crate::engine::{Duration, Time};
use crate::swarm::component::Writer;
use crate::swarm::object::{
    Availability, Mode, NodeKey, NodeState, RestartCondition, RestartPolicy, Service, ServiceKey, Task, TaskKey,
    TaskState, UpdateOrder, UpdateState,
};
use crate::swarm::orchestrator::Orchestrators;
use crate::swarm::store::{Change, ChangeReason, Event, State, Transaction};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// How long a replacement waits for the old task to stop.
const OLD_TASK_TIMEOUT: Duration = Duration::from_minutes(1);
/// A transaction with this many changes is full, and its writer continues in the next.
const MAX_CHANGES: usize = 200;

/// A slot: its service, its number and, in global modes, its node.
type SlotKey = (ServiceKey, u32, Option<NodeKey>);

/// The state of the invariant checks for one leader.
#[derive(Clone, Debug, Default)]
pub struct LeaderChecks {
    /// Start conditions of the replacements that are still READY.
    start_conditions: BTreeMap<TaskKey, StartCondition>,
    /// When each service's updater last had a write turn.
    updated: BTreeMap<ServiceKey, Time>,
    /// Restart history per slot, for its latest spec version.
    restarts: BTreeMap<SlotKey, Restarts>,
    /// Tasks created by an update that are not running yet, with their spec versions.
    in_flight: BTreeMap<ServiceKey, BTreeMap<TaskKey, u64>>,
    /// The last task that an update created in each slot, with the service's object version at the time.
    newest: BTreeMap<SlotKey, (TaskKey, u64)>,
    /// Slots with a new task since the reaper's last turn.
    dirty_slots: BTreeSet<SlotKey>,
    /// The reaper's last transaction was full.
    reaper_full: bool,
    addresses: Addresses,
    /// The time of the leader's last proposal.
    last_proposal: Time,
}

/// The conditions under which a replacement may start.
#[derive(Clone, Copy, Debug)]
struct StartCondition {
    service: ServiceKey,
    spec_version: u64,
    /// The end of its restart delay.
    not_before: Time,
    /// The old task that must stop first.
    waits_for: Option<TaskKey>,
    since: Time,
    /// Whether an update created the replacement.
    by_update: bool,
}

#[derive(Clone, Debug, Default)]
struct Restarts {
    spec_version: u64,
    total: u64,
    /// The restart times. Kept only if the policy has a window.
    times: VecDeque<Time>,
}

impl LeaderChecks {
    /// Starts the checks for a new leader, and returns any address violation in its store.
    pub(in crate::swarm) fn start(state: &State, now: Time) -> (Self, Option<InvariantViolation>) {
        let (addresses, violation) = Addresses::build(state);
        (Self { addresses, last_proposal: now, ..Self::default() }, violation)
    }

    /// The time of the leader's last proposal.
    pub(in crate::swarm) fn last_proposal(&self) -> Time {
        self.last_proposal
    }

    /// Checks a proposal against `before`, the state on which its transaction was opened. `writer` is `None` for the
    /// rebalancer.
    pub(in crate::swarm) fn check_proposal(
        &mut self,
        before: &State,
        tx: &Transaction<'_>,
        writer: Option<Writer>,
        orchestrators: &Orchestrators,
    ) -> Option<InvariantViolation> {
        let now = tx.now();
        if let Some(Writer::Update(service)) = writer {
            self.updated.insert(service, now);
        }
        let mut violation = if writer == Some(Writer::Reaper) { self.check_history(tx) } else { None };
        if tx.is_empty() {
            return violation;
        }
        self.last_proposal = now;
        let mut created = BTreeMap::new();
        for (change, reason) in tx.changes() {
            match change {
                Change::Task(new) => {
                    let old = before.tasks.get(new.key);
                    let found = match old {
                        None => self.check_created(new, reason, before, tx, &mut created),
                        Some(old) => self.check_updated(old, new, reason, before, tx, &created),
                    };
                    let event = Event::Task { old: old.cloned(), new: Some(new.clone()) };
                    violation = violation
                        .or(found)
                        .or_else(|| check_delayed_start(new, tx.state(), orchestrators))
                        .or(self.addresses.check_event(&event, tx.state()));
                }
                Change::RemoveTask(key) => {
                    self.start_conditions.remove(key);
                    let service = before.tasks.get(*key).map(|task| task.service);
                    if let Some(in_flight) = service.and_then(|service| self.in_flight.get_mut(&service)) {
                        in_flight.remove(key);
                    }
                }
                Change::Service(new) => {
                    let old = before.services.get(new.key);
                    if old.is_some_and(|old| !Arc::ptr_eq(&old.spec, &new.spec)) {
                        self.in_flight.remove(&new.key);
                        // The next update may keep one of these tasks and make it wait for a different one (§6.2).
                        self.start_conditions
                            .retain(|_, condition| condition.service != new.key || !condition.by_update);
                    }
                    let event = Event::Service { old: old.cloned(), new: Some(new.clone()) };
                    violation = violation.or(self.addresses.check_event(&event, tx.state()));
                }
                Change::RemoveService(key) => self.remove_service(*key),
                Change::Node(new) => {
                    let old = before.nodes.get(new.key);
                    if new.status.state == NodeState::Down {
                        self.on_node_lost(new.key, before);
                    }
                    let event = Event::Node { old: old.cloned(), new: Some(new.clone()) };
                    violation = violation.or(self.addresses.check_event(&event, tx.state()));
                }
                Change::RemoveNode(key) => self.on_node_lost(*key, before),
                Change::Cluster(_) | Change::Network(_) | Change::RemoveNetwork(_) => {}
                Change::File(_) | Change::RemoveFile(_) => {}
            }
        }
        violation
    }

    fn remove_service(&mut self, service: ServiceKey) {
        self.updated.remove(&service);
        self.in_flight.remove(&service);
        self.restarts.retain(|slot, _| slot.0 != service);
        self.newest.retain(|slot, _| slot.0 != service);
    }

    /// Stops waiting for old tasks on a node that is down or removed.
    fn on_node_lost(&mut self, node: NodeKey, before: &State) {
        for condition in self.start_conditions.values_mut() {
            let of_node = |old: TaskKey| before.tasks.get(old).is_some_and(|task| task.node == Some(node));
            if condition.waits_for.is_some_and(of_node) {
                condition.waits_for = None;
            }
        }
    }

    fn check_created(
        &mut self,
        new: &Task,
        reason: &ChangeReason,
        before: &State,
        tx: &Transaction<'_>,
        created: &mut BTreeMap<SlotKey, TaskKey>,
    ) -> Option<InvariantViolation> {
        let service = tx.state().services.get(new.service)?;
        let slot = slot_of(new, service);
        self.dirty_slots.insert(slot);
        match *reason {
            ChangeReason::Restart(old) | ChangeReason::NodeInvalid(old) => {
                self.check_restart(before.tasks.get(old)?, new, service, before, tx)
            }
            ChangeReason::Update => {
                created.insert(slot, new.key);
                let condition = StartCondition {
                    service: new.service,
                    spec_version: new.spec_version,
                    not_before: tx.now(),
                    waits_for: None,
                    since: tx.now(),
                    by_update: true,
                };
                self.start_conditions.insert(new.key, condition);
                // The task belongs to an update that was just superseded.
                if new.spec_version != service.spec_version {
                    return None;
                }
                self.newest.insert(slot, (new.key, service.meta.version));
                let in_flight = self.in_flight.entry(new.service).or_default();
                in_flight.insert(new.key, new.spec_version);
                let limit = config_of(service).parallelism;
                if limit == 0 || in_flight.len() as u64 <= limit {
                    return None;
                }
                let count = in_flight.values().filter(|&&version| version == new.spec_version).count() as u64;
                if count <= limit {
                    return None;
                }
                violated(
                    "an update keeps its parallelism",
                    format!("{}: {count} slots, {limit} at a time", task_label(new)),
                )
            }
            _ => None,
        }
    }

    /// Invariants 9 and 22: the restart supervisor replaced `old` with `new`.
    fn check_restart(
        &mut self,
        old: &Task,
        new: &Task,
        service: &Service,
        before: &State,
        tx: &Transaction<'_>,
    ) -> Option<InvariantViolation> {
        let node = old.node.and_then(|node| before.nodes.get(node));
        let drained = node.is_some_and(|node| node.spec.availability == Availability::Drain);
        let down = node.is_some_and(|node| node.status.state == NodeState::Down);
        let now = tx.now();
        let condition = StartCondition {
            service: new.service,
            spec_version: new.spec_version,
            not_before: if drained { now } else { now + old.spec.restart.delay },
            waits_for: (!old.status.state.is_terminal() && !down).then_some(old.key),
            since: now,
            by_update: false,
        };
        self.start_conditions.insert(new.key, condition);
        if service.spec.mode == Mode::GlobalJob {
            return None;
        }
        let slot = slot_of(new, service);
        let policy = old.spec.restart;
        let history = self.restarts.get(&slot).filter(|history| history.spec_version == old.spec_version);
        let mut violation = None;
        if let Some(history) = history.filter(|_| policy.max_attempts > 0) {
            let end = old.age_stamp();
            let count = if policy.window == Duration::ZERO {
                history.total
            } else {
                let within = |time: &&Time| **time > end - policy.window && **time < end;
                history.times.iter().filter(within).count() as u64
            };
            if count >= policy.max_attempts {
                let detail = format!("{}: {count} of {} before", task_label(new), policy.max_attempts);
                violation = violated("a slot is restarted no more often than its policy allows", detail);
            }
        }
        let policy = new.spec.restart;
        if policy.max_attempts > 0 {
            let created = tx.state().tasks.get(new.key).map_or(now, |task| task.meta.created_at);
            let history = self.restarts.entry(slot).or_default();
            if history.spec_version != new.spec_version || history.total == 0 {
                *history = Restarts { spec_version: new.spec_version, ..Restarts::default() };
            }
            history.total += 1;
            if policy.window > Duration::ZERO {
                history.times.push_back(created);
                while history.times.front().is_some_and(|&time| time <= created - policy.window) {
                    history.times.pop_front();
                }
            }
        }
        violation
    }

    fn check_updated(
        &mut self,
        old: &Task,
        new: &Task,
        reason: &ChangeReason,
        before: &State,
        tx: &Transaction<'_>,
        created: &BTreeMap<SlotKey, TaskKey>,
    ) -> Option<InvariantViolation> {
        if new.status.state >= TaskState::Running
            && let Some(in_flight) = self.in_flight.get_mut(&new.service)
        {
            in_flight.remove(&new.key);
        }
        if old.desired == TaskState::Ready && matches!(new.desired, TaskState::Running | TaskState::Complete) {
            return self.check_started(new, before, tx.now());
        }
        if *reason == ChangeReason::Update && new.desired == TaskState::Shutdown && old.desired < TaskState::Shutdown {
            return self.check_shutdown(new, tx, created);
        }
        None
    }

    /// Invariant 9, and 20 for stop-first: a task starts only after its delay and after the old task has stopped.
    fn check_started(&mut self, new: &Task, before: &State, now: Time) -> Option<InvariantViolation> {
        let condition = self.start_conditions.remove(&new.key)?;
        let superseded = if condition.by_update {
            before.services.get(condition.service).is_none_or(|service| service.spec_version != condition.spec_version)
        } else {
            self.updated.get(&condition.service).is_some_and(|&updated| updated >= condition.since)
        };
        if superseded {
            return None;
        }
        if now < condition.not_before {
            let detail = format!("{} at {now}, its delay ends at {}", task_label(new), condition.not_before);
            return violated("a replacement waits out its delay", detail);
        }
        let old = condition.waits_for.and_then(|old| before.tasks.get(old))?;
        if old.status.state.is_terminal() || now >= condition.since + OLD_TASK_TIMEOUT {
            return None;
        }
        let invariant = if condition.by_update {
            "stop-first: the new task waits for the old one"
        } else {
            "a replacement waits for its predecessor"
        };
        violated(invariant, format!("{} starts while {} is {:?}", task_label(new), old.id, old.status.state))
    }

    /// Invariant 20: an update shuts an old task down.
    fn check_shutdown(
        &mut self,
        old: &Task,
        tx: &Transaction<'_>,
        created: &BTreeMap<SlotKey, TaskKey>,
    ) -> Option<InvariantViolation> {
        let service = tx.state().services.get(old.service)?;
        let slot = slot_of(old, service);
        if let Some(new) = created.get(&slot) {
            // Stop-first creates the new task in the same transaction. It waits for the last old task if that still
            // runs (§6.2); a task that terminated without restart during the update may count as the last.
            let waits = !old.status.state.is_terminal() && !may_be_exhausted(slot, service, tx.state());
            if let Some(condition) = self.start_conditions.get_mut(new) {
                condition.waits_for = waits.then_some(old.key);
            }
        } else if config_of(service).order == UpdateOrder::StartFirst
            && let Some(&(new, version)) = self.newest.get(&slot)
            && version == service.meta.version
            && new != old.key
            && let Some(new) = tx.state().tasks.get(new)
            && new.status.state < TaskState::Running
        {
            let detail =
                format!("shutdown of {} is requested while {} is {:?}", task_label(old), new.id, new.status.state);
            return violated("start-first: the old task runs until the new one does", detail);
        }
        None
    }

    /// Invariant 21: after a reaper transaction, only undeletable tasks may exceed the history limit.
    fn check_history(&mut self, tx: &Transaction<'_>) -> Option<InvariantViolation> {
        let dirty: Vec<SlotKey> = std::mem::take(&mut self.dirty_slots).into_iter().collect();
        let full = tx.len() >= MAX_CHANGES;
        if std::mem::replace(&mut self.reaper_full, full) || full {
            return None;
        }
        let state = tx.state();
        let retention = state.cluster.as_ref().map_or(5, |cluster| cluster.task_history_limit);
        for dirty in dirty.chunk_by(|a, b| a.0 == b.0) {
            let Some(service) = state.services.get(dirty[0].0).filter(|service| !service.spec.mode.is_job()) else {
                continue;
            };
            let limit = match service.spec.task.restart.max_attempts {
                0 => retention,
                attempts => i64::try_from(attempts).unwrap_or(i64::MAX).saturating_add(1),
            };
            let Ok(limit) = usize::try_from(limit) else { continue };
            let mut counts = vec![(0usize, 0usize); dirty.len()];
            let slots: Vec<u32> = dirty.iter().map(|slot| slot.1).collect();
            for task in state.tasks_in_slots(service.key, &slots) {
                if let Ok(at) = dirty.binary_search(&slot_of(task, service)) {
                    let never_runs = task.status.state < TaskState::Assigned && task.desired > TaskState::Running;
                    counts[at].0 += 1;
                    counts[at].1 += usize::from(!task.status.state.is_terminal() && !never_runs);
                }
            }
            let over = dirty.iter().zip(counts).find(|(_, (all, kept))| *all > limit.max(*kept));
            if let Some((slot, (all, _))) = over {
                let detail = format!("{} tasks in slot {} of {}, {limit} are kept", all, slot.1, service.name());
                return violated("the task reaper respects the history limit", detail);
            }
        }
        None
    }
}

/// Invariant 8: every READY task has a pending delayed start. Tasks of a removed service are exempt: a new leader
/// deletes them, but another loop may write them first (§4.6).
fn check_delayed_start(task: &Task, state: &State, orchestrators: &Orchestrators) -> Option<InvariantViolation> {
    let waits = task.desired == TaskState::Ready && !task.status.state.is_terminal();
    if !waits || orchestrators.is_delayed(task.key) || state.services.get(task.service).is_none() {
        return None;
    }
    violated("every delayed task has a pending start", task_label(task))
}

/// Whether the slot has a terminated task whose restart policy may forbid a replacement.
fn may_be_exhausted(slot: SlotKey, service: &Service, state: &State) -> bool {
    let is_limited = |policy: &RestartPolicy| policy.condition != RestartCondition::Any || policy.max_attempts > 0;
    let has_ended = |task: &Arc<Task>| {
        slot_of(task, service) == slot && task.status.state.is_terminal() && is_limited(&task.spec.restart)
    };
    // Check the policies first, to avoid scanning the tasks.
    let previous = service.previous_spec.as_deref().is_some_and(|spec| is_limited(&spec.task.restart));
    (is_limited(&service.spec.task.restart) || previous)
        && state.tasks_in_slots(service.key, &[slot.1]).into_iter().any(has_ended)
}

fn slot_of(task: &Task, service: &Service) -> SlotKey {
    (task.service, task.slot, task.node.filter(|_| service.spec.mode.is_by_node()))
}

fn config_of(service: &Service) -> &crate::swarm::object::UpdateConfig {
    let rolling_back =
        service.update_status.as_ref().is_some_and(|status| status.state == UpdateState::RollbackStarted);
    if rolling_back { &service.spec.rollback } else { &service.spec.update }
}
