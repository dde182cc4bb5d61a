//! The end of a task's container: waiting for its exit, and its removal when the swarm node is stopped.
//!
//! Source: swarmkit `node/node.go`, whose `Stop` makes the agent remove the containers of all its tasks.

use super::{Container, ContainerState, Engine, EngineContext, EngineOutbox, PendingOperation, exit_outcome};
use crate::swarm::agent::Outcome;
use crate::swarm::object::{ContainerId, Task, TaskKey};
use std::sync::Arc;

impl Engine {
    /// Marks the containers of all tasks as removed by a graceful shutdown. They may still be stopping.
    pub(crate) fn condemn_task_containers(&mut self) {
        let named = |(task, id): (&TaskKey, &ContainerId)| Some((*task, self.containers.get(id)?.name.clone()));
        self.removed_at_shutdown = self.by_task.iter().filter_map(named).collect();
    }

    /// Stops and removes the containers of tasks whose agent is stopped while the daemon keeps running.
    pub(crate) fn release_tasks<'a>(
        &mut self,
        tasks: impl Iterator<Item = &'a Arc<Task>>,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        self.condemn_task_containers();
        for task in tasks {
            match self.container_of(task.key).filter(|container| container.runs()).map(|container| container.id) {
                Some(id) => {
                    self.pending_removal.insert(id);
                    self.shut_down(id, task, cx, out);
                }
                None => self.remove_task(task, cx, out),
            }
        }
    }

    /// Deletes the condemned containers once they have stopped, before the next daemon starts.
    pub(super) fn delete_condemned(&mut self, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let condemned = self.removed_at_shutdown.keys().filter_map(|task| self.by_task.get(task).copied());
        for id in condemned.collect::<Vec<_>>() {
            self.remove(id, true, cx, out);
        }
    }

    /// Reports the exit of a task's container, now or when it happens.
    pub(super) fn wait(&mut self, task: TaskKey, operation: u32, out: &mut EngineOutbox) {
        let outcome = match self.by_task.get(&task).and_then(|id| self.containers.get(id)) {
            Some(Container { state: ContainerState::Exited { code, .. }, .. }) => exit_outcome(*code, false),
            Some(container) => {
                self.waiting.insert(container.id, PendingOperation { task, operation });
                return;
            }
            None => match self.removed_at_shutdown.remove(&task) {
                Some(name) => Outcome::StartFailed(format!("No such container: {name}").into()),
                // The container was removed outside Swarm. Docker reports this as a SIGKILL exit.
                None => exit_outcome(137, false),
            },
        };
        out.outcomes.push((task, operation, outcome));
    }
}
