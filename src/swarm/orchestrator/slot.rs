//! Slot identity, classification as updatable or dead, and scale-down order. Source: control-plane.md §2.5, §4.1.

use super::restart::Supervisor;
use crate::swarm::object::{Mode, NodeKey, Service, Task, TaskState, UpdateState};
use crate::swarm::store::State;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Identifies a slot within a service: by number in replicated modes, by node in global modes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SlotId {
    /// Starts at 1 for replicated services and at 0 for replicated jobs. Always 0 in global modes.
    pub(super) number: u32,
    /// Set for global services and global jobs.
    pub(super) node: Option<NodeKey>,
}

impl SlotId {
    /// A slot of a replicated service or job.
    pub(super) fn numbered(number: u32) -> Self {
        Self { number, node: None }
    }

    /// A slot of a global service or job.
    pub(super) fn on(node: NodeKey) -> Self {
        Self { number: 0, node: Some(node) }
    }

    /// A task's slot.
    pub(super) fn of(task: &Task, mode: Mode) -> Self {
        Self { number: task.slot, node: task.node.filter(|_| mode.is_by_node()) }
    }
}

/// The tasks in a slot, oldest first. Never empty.
pub(super) type Slot = Vec<Arc<Task>>;

/// A service's slots.
#[derive(Debug, Default)]
pub(super) struct Slots {
    /// Occupied slots by number, with the tasks that an update may replace.
    pub(super) updatable: BTreeMap<u32, Slot>,
    /// Dead slots by number, with all their tasks.
    pub(super) dead: BTreeMap<u32, Slot>,
}

/// Groups a service's tasks by slot.
pub(super) fn of_service(service: &Service, state: &State, supervisor: &mut Supervisor) -> Slots {
    let rolling_back = is_rolling_back(service);
    let mut by_number: BTreeMap<u32, Slot> = BTreeMap::new();
    for task in state.tasks_of_service(service.key) {
        by_number.entry(task.slot).or_default().push(task.clone());
    }
    let mut slots = Slots::default();
    for (number, tasks) in by_number {
        let updatable = updatable_tasks(&tasks, rolling_back, supervisor);
        if updatable.is_empty() {
            slots.dead.insert(number, tasks);
        } else {
            slots.updatable.insert(number, updatable);
        }
    }
    slots
}

pub(super) fn is_rolling_back(service: &Service) -> bool {
    service.update_status.as_ref().is_some_and(|status| status.state == UpdateState::RollbackStarted)
}

/// Returns the tasks of a slot that an update may replace: those that should be running. If there are none and no
/// rollback is in progress, returns the newest task if its policy forbids a restart, so that an update revives the
/// slot. An empty result means that the slot is dead.
pub(super) fn updatable_tasks(tasks: &[Arc<Task>], rolling_back: bool, supervisor: &mut Supervisor) -> Slot {
    let live: Slot = tasks.iter().filter(|task| task.desired <= TaskState::Running).cloned().collect();
    if !live.is_empty() || rolling_back {
        return live;
    }
    let mut newest: Option<&Arc<Task>> = None;
    for task in tasks {
        // On equal timestamps, keep the first.
        if newest.is_none_or(|newest| newest.age_stamp() < task.age_stamp()) {
            newest = Some(task);
        }
    }
    newest.filter(|task| !supervisor.should_restart(task)).cloned().into_iter().collect()
}

/// The lowest `count` slot numbers, from 1, that are not occupied.
pub(super) fn free_numbers(updatable: &BTreeMap<u32, Slot>, count: usize) -> Vec<u32> {
    (1..).filter(|number| !updatable.contains_key(number)).take(count).collect()
}

/// Sorts slots for a scale-down, most preferred first: the first replica on each node, then the second, and so on. Ties
/// prefer a running task, then the lower number. Slots without a node or with several tasks come last.
///
/// SwarmKit's sort is unstable, so ties are arbitrary with more than 12 slots. This sort is stable.
pub(super) fn in_retention_order(updatable: BTreeMap<u32, Slot>) -> Vec<Slot> {
    let mut slots: Vec<Slot> = updatable.into_values().collect();
    slots.sort_by_key(|slot| !slot.iter().any(|task| task.status.state == TaskState::Running));
    let mut copies: BTreeMap<NodeKey, u32> = BTreeMap::new();
    let mut ranked: Vec<(u32, Slot)> = slots
        .into_iter()
        .map(|slot| match (slot.as_slice(), slot[0].node) {
            ([_], Some(node)) => {
                let copy = copies.entry(node).or_insert(0);
                *copy += 1;
                (*copy, slot)
            }
            _ => (u32::MAX, slot),
        })
        .collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, slot)| slot).collect()
}
