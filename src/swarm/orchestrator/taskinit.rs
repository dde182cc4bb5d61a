//! Rebuilds the orchestrators' in-memory state from the store after a leader change. Source: control-plane.md §4.6;
//! `manager/orchestrator/taskinit/init.go`.

use super::restart::Supervisor;
use super::slot::SlotId;
use super::task::is_managed_by;
use crate::engine::{Duration, Time};
use crate::swarm::component::{OrchestratorKind, Outbox};
use crate::swarm::object::{ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::State;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Resumes the delayed starts and rebuilds the restart history of one orchestrator's tasks. The orchestrator itself
/// decides which tasks to restart.
///
/// `wall` is the leader's wall clock. Task timestamps also come from wall clocks, which may be skewed.
pub(super) fn check_tasks(
    state: &State,
    kind: OrchestratorKind,
    supervisor: &mut Supervisor,
    now: Time,
    wall: Time,
    out: &mut Outbox,
) {
    let mut slots: BTreeMap<(ServiceKey, SlotId), Vec<&Arc<Task>>> = BTreeMap::new();
    for task in state.tasks.values() {
        let Some(service) = state.services.get(task.service).filter(|service| is_managed_by(service, kind)) else {
            continue;
        };
        slots.entry((task.service, SlotId::of(task, service.spec.mode))).or_default().push(task);
        if task.desired == TaskState::Ready && task.status.state <= TaskState::Complete {
            // The delay counts from the last status. The predecessor is no longer known, so it is not waited for.
            let delay = task.spec.restart.delay;
            let remaining = delay.min(task.age_stamp() + delay - wall).max(Duration::ZERO);
            supervisor.delay_start(task, None, remaining, now, out);
        }
    }
    for ((_, slot), tasks) in slots {
        rebuild_history(&tasks, slot, supervisor);
    }
}

/// Tasks whose service was removed while there was no leader. The first orchestrator to run deletes them directly.
pub(super) fn orphaned_tasks(state: &State) -> BTreeSet<TaskKey> {
    state.tasks.values().filter(|task| state.services.get(task.service).is_none()).map(|task| task.key).collect()
}

/// Counts each task with the slot's newest spec, except the oldest, as a restart. `tasks` is in creation order.
fn rebuild_history(tasks: &[&Arc<Task>], slot: SlotId, supervisor: &mut Supervisor) {
    let newest = tasks.iter().map(|task| task.spec_version).max();
    for task in tasks.iter().filter(|task| Some(task.spec_version) == newest).skip(1) {
        supervisor.record(task, slot, task.meta.created_at);
    }
}
