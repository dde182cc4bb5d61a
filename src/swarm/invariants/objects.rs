//! Stateless invariants of services, tasks and nodes, checked on each committed change or, on request, on the whole
//! store.
//!
//! Invariants that need history are in `leader`, and steady-state ones in `rest`. Invariants 8, 15 and 16 are checked
//! only on the whole store: they can be false during an update or repair, and each check scans all tasks of a service.
//!
//! Source: control-plane.md §12 (6-8, 11, 13-18).

use crate::swarm::object::{
    Mode, Node, NodeKey, PortConfig, Protocol, Service, ServiceSpec, Task, TaskState, UpdateOrder, UpdateState,
    UpdateStatus,
};
use crate::swarm::store::{ChangeReason, Event, State};
use std::collections::BTreeSet;

/// The range of automatically assigned ports.
const DYNAMIC_PORTS: std::ops::RangeInclusive<u16> = 30_000..=32_767;

/// The name of a violated invariant, and the details.
pub(super) type InvariantViolation = (&'static str, String);

/// Checks one change. `state` includes the change.
pub(in crate::swarm) fn check_change(
    event: &Event,
    reason: &ChangeReason,
    state: &State,
) -> Option<InvariantViolation> {
    match event {
        Event::Task { old: None, new: Some(new) } => check_created(new, state),
        Event::Task { old: Some(old), new: Some(new) } => check_task_update(old, new, reason, state),
        Event::Service { old: Some(old), new: Some(new) } => {
            check_service_update(old, new, reason).or_else(|| check_ports(old, new, state))
        }
        Event::Service { old: None, new: Some(new) } => check_ports(new, new, state),
        _ => None,
    }
}

pub(super) fn violated(invariant: &'static str, detail: String) -> Option<InvariantViolation> {
    Some((invariant, detail))
}

pub(super) fn task_label(task: &Task) -> String {
    format!("{} ({})", task.name(), task.id)
}

/// Invariants 6 and 7.
fn check_created(task: &Task, state: &State) -> Option<InvariantViolation> {
    let Some(service) = state.services.get(task.service) else {
        return violated("a task is made for a service that exists", task_label(task));
    };
    let fits = match service.spec.mode {
        Mode::Replicated { .. } => task.slot >= 1 && task.node.is_none(),
        // The slot is not compared with the total, which an update may have changed since planning.
        Mode::ReplicatedJob { .. } => task.node.is_none() && task.job_iteration.is_some(),
        Mode::Global => task.slot == 0 && task.node.is_some(),
        Mode::GlobalJob => task.slot == 0 && task.node.is_some() && task.job_iteration.is_some(),
    };
    if fits {
        None
    } else {
        violated("a task has the slot or the node that its service's mode asks for", task_label(task))
    }
}

/// Checks a task update: a placement is valid (invariants 11 and 13), and an orchestrator's write changes something.
fn check_task_update(old: &Task, new: &Task, reason: &ChangeReason, state: &State) -> Option<InvariantViolation> {
    if matches!(reason, ChangeReason::Placed(_)) && new.status.state == TaskState::Assigned {
        let node = new.node.and_then(|node| state.nodes.get(node))?;
        return check_placement(new, node, state);
    }
    let unchanged = old.desired == new.desired && old.status == new.status && old.node == new.node;
    let by_orchestrator = matches!(
        reason,
        ChangeReason::Restart(_) | ChangeReason::NodeInvalid(_) | ChangeReason::Update | ChangeReason::ScaleDown
    );
    if unchanged && by_orchestrator { violated("no write is redundant", task_label(new)) } else { None }
}

/// Invariants 11 and 13 for a placement. The scheduler decides during its write turn, so `state` is what it saw.
fn check_placement(task: &Task, node: &Node, state: &State) -> Option<InvariantViolation> {
    let fail =
        |invariant: &'static str| violated(invariant, format!("{} on {}", task_label(task), node.display_name()));
    if !task.spec.constraints.iter().all(|constraint| constraint.matches(node)) {
        return fail("tasks go to nodes that satisfy their constraints");
    }
    let description = &node.description;
    let platforms = &task.spec.platforms;
    let runs_here =
        |platform: &crate::swarm::object::Platform| platform.runs_on(&description.os, &description.architecture);
    if !platforms.is_empty() && !platforms.iter().any(runs_here) {
        return fail("tasks go to nodes of a platform that their image is built for");
    }
    let others = || {
        state.tasks_of_node(node.key).filter(|other| {
            other.key != task.key && (TaskState::Assigned..=TaskState::Running).contains(&other.status.state)
        })
    };
    let task_ports: Vec<_> = host_ports(&task.ports).collect();
    let clashes = || others().any(|other| host_ports(&other.ports).any(|port| task_ports.contains(&port)));
    if !task_ports.is_empty() && clashes() && !has_uneven_ports(task, state) {
        return fail("no two tasks hold one host port of a node");
    }
    let siblings =
        |other: &&std::sync::Arc<Task>| other.service == task.service && other.desired <= TaskState::Complete;
    if task.spec.max_replicas > 0 && others().filter(siblings).count() >= task.spec.max_replicas as usize {
        return fail("a node has no more tasks of a service than the service allows");
    }
    None
}

/// Whether tasks of this spec version have different ports, which excuses a host port clash. SwarmKit filters nodes for
/// one task per spec version, but each task gets the ports that its service has at allocation, which an update or
/// rollback can change (control-plane.md §3.5, §9).
fn has_uneven_ports(task: &Task, state: &State) -> bool {
    let mut group = state.tasks_of_service(task.service).filter(|other| other.spec_version == task.spec_version);
    task.ports != task.spec.ports || group.any(|other| other.ports != task.ports)
}

fn host_ports(ports: &[PortConfig]) -> impl Iterator<Item = (Protocol, u16)> {
    ports.iter().filter(|port| !port.ingress && port.published != 0).map(|port| (port.protocol, port.published))
}

/// Invariants 17 and 18.
fn check_service_update(old: &Service, new: &Service, reason: &ChangeReason) -> Option<InvariantViolation> {
    let iteration = |service: &Service| service.job_status.map(|status| status.iteration);
    if iteration(new) < iteration(old) {
        return violated("a job's iteration never goes back", old.name().to_string());
    }
    let (from, to) = (state_of(&old.update_status), state_of(&new.update_status));
    let rolled_back = to == Some(UpdateState::RollbackStarted) || *reason == ChangeReason::Request;
    if new.spec_version < old.spec_version && !rolled_back {
        return violated("a spec's version goes back by a rollback only", old.name().to_string());
    }
    if !is_valid_transition(from, to, reason) {
        return violated(
            "update state transitions are valid",
            format!("{}: {from:?} to {to:?} by {reason:?}", old.name()),
        );
    }
    None
}

fn state_of(status: &Option<UpdateStatus>) -> Option<UpdateState> {
    status.as_ref().map(|status| status.state)
}

fn is_valid_transition(from: Option<UpdateState>, to: Option<UpdateState>, reason: &ChangeReason) -> bool {
    use UpdateState::{Completed, Paused, RollbackCompleted, RollbackPaused, RollbackStarted, Updating};
    match (from, to) {
        _ if *reason == ChangeReason::Request => matches!(to, None | Some(RollbackStarted)),
        _ if from == to => true,
        (None, Some(Updating)) | (Some(Updating), Some(Completed | Paused | RollbackStarted)) => true,
        (Some(RollbackStarted), Some(RollbackCompleted | RollbackPaused)) => true,
        // Transitions of a second update pass (§6.2).
        (Some(Completed | RollbackCompleted), Some(Completed | Paused | RollbackStarted)) => true,
        // A rollback whose failure action is rollback is paused, and then completes anyway.
        (Some(RollbackPaused), Some(Completed | Paused)) => true,
        _ => false,
    }
}

/// Invariant 14, checked when a service's ports change.
fn check_ports(old: &Service, new: &Service, state: &State) -> Option<InvariantViolation> {
    let ports = new.endpoint.ports.as_deref().unwrap_or_default();
    if ports.is_empty() || (!std::ptr::eq(old, new) && old.endpoint.ports == new.endpoint.ports) {
        return None;
    }
    for (port, requested) in ports.iter().zip(new.spec.task.ports.iter()) {
        if port.ingress && requested.published == 0 && !DYNAMIC_PORTS.contains(&port.published) {
            return violated("ports that the allocator chooses lie between 30000 and 32767", format!("{port:?}"));
        }
    }
    let ingress = |service: &Service| -> Vec<(Protocol, u16)> {
        let ports = service.endpoint.ports.as_deref().unwrap_or_default();
        ports.iter().filter(|port| port.ingress).map(|port| (port.protocol, port.published)).collect()
    };
    let service_ports = ingress(new);
    let other = service_ports
        .iter()
        .flat_map(|(_, port)| state.services_publishing(*port))
        .filter(|other| other.key != new.key);
    let clash =
        other.filter(|other| ingress(other).iter().any(|port| service_ports.contains(port))).map(|other| other.name());
    let clash = clash.last()?;
    violated("a published port belongs to one service", format!("{} and {clash}", new.name()))
}

/// Checks invariants 8 and 13-16 on the whole store.
pub(in crate::swarm) fn check_store(state: &State) -> Option<InvariantViolation> {
    let (_, addresses) = super::addresses::Addresses::build(state);
    addresses
        .or_else(|| state.nodes.values().find_map(|node| check_host_ports(node, state)))
        .or_else(|| state.services.values().find_map(|service| check_slots(service, state)))
}

/// Whether a slot may have two tasks desired to run: during an update, or after an interrupted start-first update. A
/// repeated request clears the update status (§6.1), so outdated tasks also indicate an update.
fn is_changing(service: &Service, state: &State) -> bool {
    let starts_first =
        |spec: &ServiceSpec| [spec.update, spec.rollback].iter().any(|config| config.order == UpdateOrder::StartFirst);
    let outdated =
        |task: &std::sync::Arc<Task>| task.desired <= TaskState::Running && task.spec_version != service.spec_version;
    let settled = match state_of(&service.update_status) {
        None => !state.tasks_of_service(service.key).any(outdated),
        Some(status) => matches!(status, UpdateState::Completed | UpdateState::RollbackCompleted),
    };
    !settled || starts_first(&service.spec) || service.previous_spec.as_deref().is_some_and(starts_first)
}

/// Invariant 13. Invariant 12 depends on the node's history, so it is checked at each placement instead.
fn check_host_ports(node: &Node, state: &State) -> Option<InvariantViolation> {
    let mut held = BTreeSet::new();
    for task in state.tasks_of_node(node.key) {
        if (TaskState::Assigned..=TaskState::Running).contains(&task.status.state) {
            for port in host_ports(&task.ports) {
                let mut holders =
                    state.tasks_of_node(node.key).filter(|other| host_ports(&other.ports).any(|p| p == port));
                if !held.insert(port) && !holders.any(|other| has_uneven_ports(other, state)) {
                    let detail = format!("{} on {}", task_label(task), node.display_name());
                    return violated("no two tasks hold one host port of a node", detail);
                }
            }
        }
    }
    None
}

/// Invariants 8, 15 and 16.
fn check_slots(service: &Service, state: &State) -> Option<InvariantViolation> {
    let mut live: BTreeSet<(u32, Option<NodeKey>)> = BTreeSet::new();
    let (mut complete, mut started) = (BTreeSet::new(), 0u32);
    let iteration = service.job_status.map(|status| status.iteration);
    let changing = is_changing(service, state);
    for task in state.tasks_of_service(service.key).filter(|task| task.job_iteration == iteration) {
        let node = task.node.filter(|_| service.spec.mode.is_by_node());
        if task.desired == TaskState::Running && !live.insert((task.slot, node)) && !changing {
            return violated("a slot has one task that should run", task_label(task));
        }
        if let Mode::ReplicatedJob { total, .. } = service.spec.mode {
            let done = task.status.state == TaskState::Complete;
            if done && !complete.insert(task.slot) {
                return violated("a slot of a job completes once", task_label(task));
            }
            started += u32::from(done || task.desired <= TaskState::Complete);
            if started > total {
                return violated("a job begins no more tasks than it needs", task_label(task));
            }
        }
    }
    None
}
