//! Steady-state invariants: every service has converged or reports why not, and reconciling again changes nothing.
//!
//! They hold only at quiescence (control-plane.md §12) and are checked periodically, with the whole-store invariants. A
//! service is quiescent when the leader has proposed nothing for [`QUIET_PERIOD`], no delayed start or update is pending, and
//! none of its tasks is in transition.
//!
//! Jobs are exempt, as in SwarmKit: they ignore node events, and an exhausted slot blocks them (§4.3). The second
//! invariant skips global services unless all nodes are ready and active, because label changes on other nodes are
//! enforced later (§4.4).
//!
//! Source: control-plane.md §12 (27, 28).

use super::objects::{InvariantViolation, task_label, violated};
use crate::engine::{Duration, Time};
use crate::swarm::component::{Ids, Outbox};
use crate::swarm::object::{
    Availability, Mode, NodeState, RestartCondition, Service, Task, TaskState, UpdateOrder, UpdateState,
};
use crate::swarm::orchestrator::Orchestrators;
use crate::swarm::store::{Change, Event, State, Transaction};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Time without proposals after which a cluster may be quiescent. Longer than any wait that is not tracked explicitly.
pub(in crate::swarm) const QUIET_PERIOD: Duration = Duration::from_minutes(2);

/// Checks the steady-state invariants if the cluster is quiescent. `last_proposal` is the time of the last proposal.
pub(in crate::swarm) fn check_steady_state(
    state: &State,
    orchestrators: &Orchestrators,
    ids: &Ids,
    last_proposal: Time,
    now: Time,
) -> Option<InvariantViolation> {
    if now - last_proposal < QUIET_PERIOD || !orchestrators.is_at_rest() {
        return None;
    }
    let mut resting = Vec::from_iter(state.services.values());
    resting.retain(|service| !state.tasks_of_service(service.key).any(|task| is_in_transition(task, state)));
    let unconverged = resting.iter().find_map(|service| check_converged(service, state));
    unconverged.or_else(|| check_idempotent(resting, state, orchestrators, ids, now))
}

fn on_a_ready_node(task: &Task, state: &State) -> bool {
    let node = task.node.and_then(|node| state.nodes.get(node));
    node.is_some_and(|node| node.status.state == NodeState::Ready)
}

/// Whether the task's agent is about to change its state.
fn is_in_transition(task: &Task, state: &State) -> bool {
    let stops = task.desired >= TaskState::Shutdown;
    match task.status.state {
        TaskState::New | TaskState::Pending => false,
        TaskState::Running => stops && on_a_ready_node(task, state),
        // Stuck retrying an image pull.
        TaskState::Preparing if task.status.err.is_some() && !stops => false,
        observed if observed < TaskState::Running => on_a_ready_node(task, state),
        _ => false,
    }
}

/// Invariant 27: each live task is running or explained, and the slot count matches the spec.
fn check_converged(service: &Service, state: &State) -> Option<InvariantViolation> {
    if service.spec.mode.is_job() {
        return None;
    }
    let mut slots: BTreeMap<u32, Vec<&Arc<Task>>> = BTreeMap::new();
    for task in state.tasks_of_service(service.key) {
        let live = task.desired <= TaskState::Running;
        let explained = match task.status.state {
            TaskState::Running | TaskState::New => true,
            // An unschedulable task with an outdated spec is not retried and gets no error (§3.7).
            TaskState::Pending => task.status.err.is_some() || task.meta.created_at < service.meta.updated_at,
            TaskState::Preparing => task.status.err.is_some() || !on_a_ready_node(task, state),
            observed => !observed.is_terminal() && !on_a_ready_node(task, state),
        };
        if live && !explained {
            let detail = format!("{} is {:?}, {:?}", task_label(task), task.status.state, task.status.err);
            return violated("in a steady state, a task is running or reports an error", detail);
        }
        slots.entry(task.slot).or_default().push(task);
    }
    let Mode::Replicated { replicas } = service.spec.mode else { return None };
    let is_live = |tasks: &&Vec<&Arc<Task>>| tasks.iter().any(|task| task.desired <= TaskState::Running);
    let live = slots.values().filter(is_live).count();
    let exhausted =
        slots.values().filter(|tasks| !is_live(tasks) && tasks.iter().any(|task| may_be_exhausted(task))).count();
    if live > replicas as usize || live + exhausted < replicas as usize {
        let detail = format!("{}: {live} slots, {exhausted} given up, {replicas} wanted", service.name());
        return violated("in a steady state, a service has its desired number of slots", detail);
    }
    None
}

/// Whether the task's restart policy may forbid a replacement.
fn may_be_exhausted(task: &Task) -> bool {
    let policy = &task.spec.restart;
    match policy.condition {
        RestartCondition::None => true,
        RestartCondition::OnFailure if task.status.state == TaskState::Complete => true,
        _ => policy.max_attempts > 0,
    }
}

/// Invariant 28: reconciling every service again writes nothing, except to remove leftovers of scaled-down slots.
fn check_idempotent(
    mut services: Vec<&Arc<Service>>,
    state: &State,
    orchestrators: &Orchestrators,
    ids: &Ids,
    now: Time,
) -> Option<InvariantViolation> {
    let is_available = |node: &Arc<crate::swarm::object::Node>| {
        node.status.state == NodeState::Ready && node.spec.availability == Availability::Active
    };
    if !state.nodes.values().all(is_available) {
        services.retain(|service| matches!(service.spec.mode, Mode::Replicated { .. }));
    }
    let (mut loops, mut ids, mut out) = (orchestrators.clone(), ids.clone(), Outbox::default());
    for service in services.into_iter().filter(|service| !service.spec.mode.is_job() && is_settled(service)) {
        let event = Event::Service { old: Some(service.clone()), new: Some(service.clone()) };
        loops.watch(&event, state, now, &mut out);
    }
    loops.watch(&Event::Commit, state, now, &mut out);
    while let Some(writer) = out.turns.pop() {
        let mut tx = Transaction::new(state, now);
        loops.write(writer, &mut tx, &mut ids, &mut out);
        for (change, reason) in tx.changes() {
            let is_removal = match change {
                Change::RemoveTask(_) => true,
                Change::Task(task) => task.desired == TaskState::Remove,
                _ => false,
            };
            if !is_removal {
                return violated(
                    "in a steady state, reconciliation changes nothing",
                    format!("{writer:?}, {reason:?}: {change:?}"),
                );
            }
        }
        if !tx.is_empty() {
            return None;
        }
        loops.written(writer, now, &mut out);
    }
    None
}

/// Whether the service has no unfinished update and does not use start-first.
fn is_settled(service: &Service) -> bool {
    let status = service.update_status.as_ref().map(|status| status.state);
    let starts_first = service.spec.update.order == UpdateOrder::StartFirst;
    matches!(status, None | Some(UpdateState::Completed | UpdateState::RollbackCompleted)) && !starts_first
}
