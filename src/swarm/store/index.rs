//! The index of one service's tasks. It is chunked because every commit works on a copy of the store, and an insertion
//! must not copy the whole list.

use crate::swarm::object::{Task, TaskKey, TaskState};
use std::sync::Arc;

const CHUNK: usize = 128;

/// Task keys in ascending order, each with its slot number.
type Chunk = Vec<(TaskKey, u32)>;

/// Counts of a service's tasks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct TaskCounts {
    /// Tasks whose reported state is Running.
    pub(crate) running: u64,
    /// Tasks whose desired state is Running.
    pub(crate) desired: u64,
}

impl TaskCounts {
    pub(super) fn of(task: Option<&Task>) -> Self {
        task.map_or_else(Self::default, |task| Self {
            running: u64::from(task.status.state == TaskState::Running),
            desired: u64::from(task.desired == TaskState::Running),
        })
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct ServiceTasks {
    /// Completed chunks, none of which is empty.
    older: Arc<Vec<Arc<Chunk>>>,
    newest: Chunk,
    pub(super) counts: TaskCounts,
}

impl ServiceTasks {
    pub(super) fn iter(&self) -> impl Iterator<Item = &(TaskKey, u32)> {
        self.older.iter().flat_map(|chunk| chunk.iter()).chain(&self.newest)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.older.is_empty() && self.newest.is_empty()
    }

    pub(super) fn recount(&mut self, old: TaskCounts, new: TaskCounts) {
        self.counts.running = self.counts.running + new.running - old.running;
        self.counts.desired = self.counts.desired + new.desired - old.desired;
    }

    /// Records the slot of a task, or removes the task if `slot` is `None`.
    pub(super) fn set(&mut self, key: TaskKey, slot: Option<u32>) {
        let edit = |chunk: &mut Chunk| match (chunk.binary_search_by_key(&key, |entry| entry.0), slot) {
            (Ok(at), Some(slot)) => chunk[at].1 = slot,
            (Err(at), Some(slot)) => chunk.insert(at, (key, slot)),
            (Ok(at), None) => _ = chunk.remove(at),
            (Err(_), None) => {}
        };
        let at = self.older.partition_point(|chunk| chunk[chunk.len() - 1].0 < key);
        if at < self.older.len() {
            let older = Arc::make_mut(&mut self.older);
            edit(Arc::make_mut(&mut older[at]));
            if older[at].is_empty() {
                older.remove(at);
            }
        } else {
            edit(&mut self.newest);
            if self.newest.len() == CHUNK {
                Arc::make_mut(&mut self.older).push(Arc::new(std::mem::take(&mut self.newest)));
            }
        }
    }

    /// The tasks in the given slots, which must be sorted.
    pub(super) fn in_slots(&self, slots: &[u32]) -> Vec<TaskKey> {
        let (Some(&first), Some(&last)) = (slots.first(), slots.last()) else { return Vec::new() };
        let mut keys = Vec::new();
        for chunk in self.older.iter().map(Arc::as_ref).chain([&self.newest]) {
            for (key, slot) in chunk {
                if (first..=last).contains(slot) && slots.binary_search(slot).is_ok() {
                    keys.push(*key);
                }
            }
        }
        keys
    }
}
