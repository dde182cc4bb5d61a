//! The end of a task's container: waiting for its exit, and its removal when the swarm node is stopped.
//!
//! Source: swarmkit `node/node.go`, whose `Stop` makes the agent remove the containers of all its tasks.

use super::{Container, ContainerState, Engine, EngineContext, EngineOutbox, PendingOperation, exit_outcome};
use crate::i18n::{Text, t};
use crate::swarm::daemon::volumes::is_anonymous_name;
use crate::swarm::object::{ContainerId, RestartCondition, Task, TaskKey};
use std::collections::BTreeSet;
use std::sync::Arc;

impl Engine {
    /// Marks the containers of all tasks as removed by a graceful shutdown. They may still be stopping.
    fn condemn_task_containers(&mut self) {
        let named = |(task, id): (&TaskKey, &ContainerId)| Some((*task, self.containers.get(id)?.name.clone()));
        self.removed_at_shutdown = self.by_task.iter().filter_map(named).collect();
    }

    /// Handles a graceful shutdown of the daemon. Nobody can list its containers until the next one starts, but the folders
    /// of their volumes are visible on the host.
    pub(crate) fn condemn_tasks(&mut self) {
        self.condemn_task_containers();
        if self.rules.shutdown_removes_volumes {
            self.condemned_volumes = self.anonymous_task_volumes();
            self.remove_condemned_volumes();
        }
    }

    /// What a shutdown would decide in one way here, and by a race on Docker. See docs/fidelity.md.
    pub(crate) fn shutdown_races(&self) -> Vec<Text> {
        let mut races = Vec::new();
        if !self.anonymous_task_volumes().is_empty() {
            races.push(t!(shutdown_race_volumes));
        }
        let mut tasks = self.containers.values().filter(|container| container.runs()).filter_map(Container::task);
        if tasks.any(|task| task.spec.restart.condition == RestartCondition::OnFailure) {
            races.push(t!(shutdown_race_on_failure));
        }
        races
    }

    /// The anonymous volumes that only the containers of tasks mount.
    pub(crate) fn anonymous_task_volumes(&self) -> BTreeSet<String> {
        let of_tasks: BTreeSet<&ContainerId> = self.by_task.values().collect();
        let (own, others): (Vec<_>, Vec<_>) = self.containers.values().partition(|it| of_tasks.contains(&it.id));
        &anonymous_volumes(own) - &anonymous_volumes(others)
    }

    pub(super) fn remove_condemned_volumes(&mut self) {
        if self.condemned_volumes.is_empty() {
            return;
        }
        let in_use = anonymous_volumes(self.containers.values().filter(|container| container.runs()));
        for name in &self.condemned_volumes - &in_use {
            self.condemned_volumes.remove(&name);
            self.forget_volume(&name);
        }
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
        self.condemned_volumes.clear();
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
                Some(name) => super::no_container(&name),
                // The container was removed outside Swarm. Docker reports this as a SIGKILL exit.
                None => exit_outcome(137, false),
            },
        };
        out.outcomes.push((task, operation, outcome));
    }
}

fn anonymous_volumes<'a>(containers: impl IntoIterator<Item = &'a Container>) -> BTreeSet<String> {
    let mounts = containers.into_iter().flat_map(|container| container.mounts.iter());
    let anonymous = mounts.filter(|mount| mount.kind == "volume" && is_anonymous_name(&mount.source));
    anonymous.map(|mount| mount.source.clone()).collect()
}
