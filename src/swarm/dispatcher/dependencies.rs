//! Tracks the secrets and configs sent to an agent. It receives only those that its live tasks reference.
//!
//! Source: SwarmKit's `manager/dispatcher/assignments.go`.

use crate::swarm::object::{FileKey, StoredFile, Task, TaskKey, TaskReferences, TaskState};
use crate::swarm::store::State;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The secrets and configs that one agent holds, and the tasks that use them.
#[derive(Clone, Debug, Default)]
pub(super) struct Dependencies {
    users: BTreeMap<FileKey, BTreeSet<TaskKey>>,
    tasks: BTreeMap<TaskKey, Arc<TaskReferences>>,
}

impl Dependencies {
    /// Registers a task's references, and appends to `new` those that the agent does not have yet.
    pub(super) fn add(&mut self, task: &Task, state: &State, new: &mut Vec<Arc<StoredFile>>) {
        let uses = &task.spec.uses;
        if uses.files.is_empty() || task.status.state > TaskState::Running || self.tasks.contains_key(&task.key) {
            return;
        }
        self.tasks.insert(task.key, uses.clone());
        for key in &uses.files {
            let users = self.users.entry(*key).or_default();
            if users.is_empty() {
                new.extend(state.files.get(*key).cloned());
            }
            users.insert(task.key);
        }
    }

    /// Unregisters a task. Returns the secrets and configs that no other task uses.
    pub(super) fn release(&mut self, task: TaskKey) -> Vec<FileKey> {
        let Some(uses) = self.tasks.remove(&task) else { return Vec::new() };
        let mut unused = Vec::new();
        for key in &uses.files {
            if let Some(users) = self.users.get_mut(key) {
                users.remove(&task);
                if users.is_empty() {
                    self.users.remove(key);
                    unused.push(*key);
                }
            }
        }
        unused
    }

    /// Resets the state for a new session.
    pub(super) fn clear(&mut self) {
        self.users.clear();
        self.tasks.clear();
    }
}
