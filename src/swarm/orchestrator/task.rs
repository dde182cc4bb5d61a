//! Task creation, and predicates shared by the orchestrators (control-plane.md §2.1, §2.3).

use super::slot::SlotId;
use crate::engine::Time;
use crate::swarm::component::{Ids, OrchestratorKind};
use crate::swarm::object::{Meta, Mode, Service, ServiceKey, Task, TaskKey, TaskState, TaskStatus};
use crate::swarm::store::{ChangeReason, State, Transaction};
use std::sync::Arc;

/// The replica count of a replicated service, or `None` for other modes.
pub(super) fn replicas(service: &Service) -> Option<u32> {
    match service.spec.mode {
        Mode::Replicated { replicas } => Some(replicas),
        _ => None,
    }
}

/// Whether the orchestrator `kind` is responsible for the service.
pub(super) fn is_managed_by(service: &Service, kind: OrchestratorKind) -> bool {
    kind == match service.spec.mode {
        Mode::Replicated { .. } => OrchestratorKind::Replicated,
        Mode::Global => OrchestratorKind::Global,
        Mode::ReplicatedJob { .. } | Mode::GlobalJob => OrchestratorKind::Jobs,
    }
}

/// Returns the service if it exists and is replicated.
pub(super) fn replicated(state: &State, key: ServiceKey) -> Option<&Arc<Service>> {
    state.services.get(key).filter(|service| replicas(service).is_some())
}

/// Creates a task in a slot from `service`, which may be older than the stored version.
pub(super) fn create(
    service: &Service,
    slot: SlotId,
    desired: TaskState,
    reason: ChangeReason,
    tx: &mut Transaction,
    ids: &mut Ids,
) -> TaskKey {
    let key = tx.state().tasks.next_key();
    let service_driver = service.spec.task.api.log_driver.clone().map(Arc::new);
    let log_driver = service_driver.or_else(|| tx.state().cluster.as_ref()?.task_log_driver.clone());
    let node_id = slot.node.and_then(|node| tx.state().node_id(node));
    let task = Task {
        key,
        id: match node_id {
            Some(node) => ids.task_on(service.name(), node),
            None => ids.task(service.name(), slot.number),
        },
        meta: Meta::default(),
        service: service.key,
        service_id: service.id,
        service_name: service.name().clone(),
        slot: slot.number,
        node: slot.node,
        node_id,
        job_iteration: service.job_status.map(|status| status.iteration),
        spec: service.spec.task.clone(),
        spec_version: service.spec_version,
        ports: Arc::default(),
        vips: Arc::default(),
        networks: Arc::default(),
        assigned_generic: Arc::default(),
        log_driver,
        status: TaskStatus {
            state: TaskState::New,
            timestamp: tx.now(),
            applied_at: Time::MIN,
            message: "created",
            err: None,
            container: None,
            exit_code: 0,
            chosen_ports: None,
        },
        desired,
    };
    tx.put_task(task, reason);
    key
}

/// Whether the task should be running but has terminated or lost its node (control-plane.md §4.1).
pub(super) fn needs_restart(state: &State, task: &Task) -> bool {
    task.desired <= TaskState::Running && (task.status.state.is_terminal() || has_invalid_node(state, task))
}

/// Whether the task's node is down, drained or removed.
pub(super) fn has_invalid_node(state: &State, task: &Task) -> bool {
    task.node.is_some_and(|node| state.nodes.get(node).is_none_or(|node| node.is_invalid()))
}
