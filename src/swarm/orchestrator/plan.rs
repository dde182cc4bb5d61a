//! Changes that an orchestrator has planned but not yet written. They are applied in order, over as many transactions
//! as needed, without replanning.
//!
//! Source: control-plane.md §11 (batches), §4.1, §4.2, §4.5 (service removal).

use super::MAX_CHANGES;
use super::restart::Supervisor;
use super::slot::SlotId;
use super::task;
use crate::swarm::component::{Ids, Outbox};
use crate::swarm::object::{Service, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Transaction};
use std::collections::VecDeque;
use std::sync::Arc;

/// A planned change.
#[derive(Clone, Debug)]
pub(super) enum Step {
    Create {
        slot: SlotId,
        desired: TaskState,
        why: ChangeReason,
    },
    /// Delete the task from the store.
    Delete(TaskKey, ChangeReason),
    /// Advance the task's desired state to SHUTDOWN or REMOVE, unless it is already that far.
    SetDesired(TaskKey, TaskState, ChangeReason),
    /// Pass the task to the restart supervisor.
    Restart(TaskKey),
}

/// A queue of steps, each with the service as it was at planning time.
#[derive(Clone, Debug, Default)]
pub(super) struct Plan {
    steps: VecDeque<(Arc<Service>, Step)>,
}

impl Plan {
    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    pub(super) fn extend(&mut self, service: &Arc<Service>, steps: impl IntoIterator<Item = Step>) {
        self.steps.extend(steps.into_iter().map(|step| (service.clone(), step)));
    }

    /// Applies as many steps as fit in the transaction.
    pub(super) fn apply(&mut self, tx: &mut Transaction, ids: &mut Ids, supervisor: &mut Supervisor, out: &mut Outbox) {
        while tx.len() < MAX_CHANGES
            && let Some((service, step)) = self.steps.pop_front()
        {
            match step {
                Step::Create { slot, desired, why: reason } => {
                    if tx.state().services.get(service.key).is_some() {
                        task::create(&service, slot, desired, reason, tx, ids);
                    }
                }
                Step::Delete(key, reason) => {
                    if tx.state().tasks.get(key).is_some() {
                        tx.remove_task(key, reason);
                    }
                }
                Step::SetDesired(key, desired, reason) => {
                    let stored: Option<&Arc<Task>> = tx.state().tasks.get(key);
                    if let Some(task) = stored.filter(|task| task.desired < desired) {
                        let task = task.with_desired(desired);
                        tx.put_task(task, reason);
                    }
                }
                Step::Restart(key) => {
                    let old = tx.state().tasks.get(key).filter(|task| task.desired <= TaskState::Complete).cloned();
                    let service = tx.state().services.get(service.key).cloned();
                    if let (Some(old), Some(service)) = (old, service) {
                        supervisor.restart(&service, &old, tx, ids, out);
                    }
                }
            }
        }
    }
}

/// Sets the desired state of a removed service's tasks to REMOVE. Returns true if some did not fit in the transaction.
pub(super) fn remove_tasks(service: ServiceKey, tx: &mut Transaction) -> bool {
    let tasks: Vec<_> = tx
        .state()
        .tasks_of_service(service)
        .filter(|task| task.desired < TaskState::Remove)
        .take(MAX_CHANGES + 1)
        .cloned()
        .collect();
    for task in tasks.iter().take(MAX_CHANGES) {
        tx.put_task(task.with_desired(TaskState::Remove), ChangeReason::ServiceRemoved);
    }
    tasks.len() > MAX_CHANGES
}
