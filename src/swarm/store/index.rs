//! The index of one service's tasks. It is chunked because every commit works on a copy of the store, and an insertion
//! must not copy the whole list.

use crate::swarm::object::{Task, TaskKey, TaskState};
use std::ops::RangeInclusive;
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
    /// Completed chunks, none of which is empty, each with a range that contains its slots.
    older: Arc<Vec<(Arc<Chunk>, RangeInclusive<u32>)>>,
    newest: Chunk,
    pub(super) counts: TaskCounts,
}

impl ServiceTasks {
    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &(TaskKey, u32)> {
        self.older.iter().flat_map(|(chunk, _)| chunk.iter()).chain(&self.newest)
    }

    pub(super) fn keys_from(&self, first: TaskKey) -> impl Iterator<Item = TaskKey> {
        let chunks = self.older[self.chunk_of(first)..].iter().map(|(chunk, _)| &**chunk).chain([&self.newest]);
        chunks.flat_map(move |chunk| &chunk[chunk.partition_point(|entry| entry.0 < first)..]).map(|entry| entry.0)
    }

    /// The index in `older` at which a key belongs, or its length for the newest chunk.
    fn chunk_of(&self, key: TaskKey) -> usize {
        self.older.partition_point(|(chunk, _)| chunk[chunk.len() - 1].0 < key)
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
        let at = self.chunk_of(key);
        if at < self.older.len() {
            let older = Arc::make_mut(&mut self.older);
            let (chunk, slots) = &mut older[at];
            edit(Arc::make_mut(chunk));
            if let Some(slot) = slot {
                *slots = slot.min(*slots.start())..=slot.max(*slots.end());
            }
            if chunk.is_empty() {
                older.remove(at);
            }
        } else {
            edit(&mut self.newest);
            if self.newest.len() == CHUNK {
                let slots = || self.newest.iter().map(|entry| entry.1);
                let slots = slots().min().unwrap_or(0)..=slots().max().unwrap_or(0);
                Arc::make_mut(&mut self.older).push((Arc::new(std::mem::take(&mut self.newest)), slots));
            }
        }
    }

    /// The tasks in the given slots, which must be sorted.
    pub(super) fn in_slots(&self, slots: &[u32]) -> Vec<TaskKey> {
        let (Some(&first), Some(&last)) = (slots.first(), slots.last()) else { return Vec::new() };
        let mut keys = Vec::new();
        let older = self.older.iter().filter(|(_, range)| *range.start() <= last && first <= *range.end());
        for chunk in older.map(|(chunk, _)| &**chunk).chain([&self.newest]) {
            for (key, slot) in chunk {
                if (first..=last).contains(slot) && slots.binary_search(slot).is_ok() {
                    keys.push(*key);
                }
            }
        }
        keys
    }
}
