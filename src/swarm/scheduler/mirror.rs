//! The scheduler's in-memory view of the cluster: nodes, their reserved resources and their task counts.
//!
//! It is updated from store events and from the scheduler's own uncommitted decisions. To keep large ticks fast, the
//! task counts, which are read for every node, are stored apart from the node details. Per-service counts are sparse,
//! so many small services use little memory.
//!
//! Source: control-plane.md §2.6, §3.1.

use super::natural::natural_cmp;
use super::node_info::NodeInfo;
use super::rank::Load;
use super::ties::MapSlots;
use crate::engine::Time;
use crate::swarm::object::{Node, NodeKey, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::{Key, Table};
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::sync::Arc;

/// Per service: the non-zero active task counts, sorted by node key.
pub(super) type ReplicaCounts = Table<ServiceKey, Arc<Vec<(NodeKey, u32)>>>;

/// The nodes, task counts and tasks that the scheduler tracks.
#[derive(Clone, Debug, Default)]
pub(super) struct Mirror {
    pub(super) nodes: Table<NodeKey, NodeInfo>,
    /// The nodes in their natural order: hostname, then id.
    pub(super) order: Arc<Vec<NodeKey>>,
    /// The nodes' positions in a model of SwarmKit's Go map.
    pub(super) slots: Arc<MapSlots>,
    /// Number of active tasks, indexed by node key. Missing entries are zero.
    active: Vec<u32>,
    counts: ReplicaCounts,
    tracked: Table<TaskKey, TrackedTask>,
    /// The nodes on which a filter may give another result since the last [`Self::take_changed`].
    changed: BTreeSet<NodeKey>,
}

/// A task in a state from PENDING to RUNNING.
#[derive(Clone, Copy, Debug, Default)]
struct TrackedTask {
    /// The node on which it holds resources.
    node: Option<NodeKey>,
    /// Whether it is included in the node's task counts.
    active: bool,
    /// The task was created with a node, so its failure is not held against that node.
    preassigned: bool,
}

/// Whether a task counts for spreading. A task that is shutting down does not, although it keeps its resources.
fn is_active(task: &Task) -> bool {
    task.desired <= TaskState::Complete
}

impl Mirror {
    pub(super) fn take_changed(&mut self) -> BTreeSet<NodeKey> {
        std::mem::take(&mut self.changed)
    }

    /// Whether the task is tracked.
    pub(super) fn is_tracked(&self, task: TaskKey) -> bool {
        self.tracked.get(task).is_some()
    }

    /// Starts tracking a task that holds no resources yet.
    pub(super) fn track(&mut self, task: TaskKey, preassigned: bool) {
        self.tracked.put(task, TrackedTask { preassigned, ..TrackedTask::default() });
    }

    /// Accounts for a task on its node, or updates its active flag if it is already accounted for.
    pub(super) fn hold(&mut self, task: &Task) {
        let Some(node) = task.node else { return };
        let mut tracked = self.tracked.get(task.key).copied().unwrap_or_default();
        if tracked.node.is_some() {
            if tracked.active != is_active(task) && self.nodes.get(node).is_some() {
                self.changed.insert(node);
                self.adjust_count(task.service, node, is_active(task));
            }
            tracked.active = is_active(task);
        } else if self.nodes.update(node, |info| info.add_task(task)).is_some() {
            self.changed.insert(node);
            tracked.node = Some(node);
            tracked.active = is_active(task);
            if tracked.active {
                self.adjust_count(task.service, node, true);
            }
        }
        self.tracked.put(task.key, tracked);
    }

    /// Stops tracking a task. Returns whether it held resources on a node.
    pub(super) fn release(&mut self, task: &Task) -> bool {
        let Some(TrackedTask { node: Some(node), active, .. }) = self.tracked.remove(task.key) else { return false };
        let held = self.nodes.update(node, |info| info.remove_task(task)).is_some();
        self.changed.insert(node);
        if held && active {
            self.adjust_count(task.service, node, false);
        }
        held
    }

    fn adjust_count(&mut self, service: ServiceKey, node: NodeKey, increment: bool) {
        if self.active.len() <= node.index() {
            self.active.resize(node.index() + 1, 0);
        }
        let change = |count: &mut u32| if increment { *count += 1 } else { *count -= 1 };
        change(&mut self.active[node.index()]);
        if self.counts.get(service).is_none() {
            self.counts.put(service, Arc::default());
        }
        let remaining = self.counts.update(service, |row| {
            let row = Arc::make_mut(row);
            let index = row.binary_search_by_key(&node, |&(key, _)| key).unwrap_or_else(|index| {
                row.insert(index, (node, 0));
                index
            });
            change(&mut row[index].1);
            if row[index].1 == 0 {
                row.remove(index);
            }
            row.len()
        });
        if remaining == Some(0) {
            self.counts.remove(service);
        }
    }

    /// The number of active tasks on a node.
    #[inline]
    pub(super) fn active(&self, node: NodeKey) -> u32 {
        self.active.get(node.index()).copied().unwrap_or(0)
    }

    fn row(&self, service: ServiceKey) -> &[(NodeKey, u32)] {
        self.counts.get(service).map_or(&[], |row| row)
    }

    pub(super) fn replica_counts(&self) -> &ReplicaCounts {
        &self.counts
    }

    /// The nodes that have active tasks of a service, with their counts.
    pub(super) fn replicas(&self, service: ServiceKey) -> impl Iterator<Item = (&Node, u32)> {
        self.row(service).iter().filter_map(|&(node, count)| Some((&*self.nodes.get(node)?.node, count)))
    }

    /// A node's active task counts, for the service and in total.
    pub(super) fn load(&self, service: ServiceKey, node: NodeKey) -> Load {
        let row = self.row(service);
        let of_service = row.binary_search_by_key(&node, |&(key, _)| key).map_or(0, |index| row[index].1);
        Load { of_service, active: self.active(node) }
    }

    /// The service's active task counts, indexed by node key. Missing entries are zero.
    pub(super) fn service_counts(&self, service: ServiceKey) -> Vec<u32> {
        let row = self.row(service);
        let mut counts = vec![0; row.last().map_or(0, |&(last, _)| last.index() + 1)];
        row.iter().for_each(|&(node, count)| counts[node.index()] = count);
        counts
    }

    /// Records a task failure against its node, unless the task was preassigned.
    pub(super) fn record_failure(&mut self, task: &Task, now: Time) {
        let preassigned = self.tracked.get(task.key).is_some_and(|tracked| tracked.preassigned);
        if let (Some(node), false) = (task.node, preassigned) {
            self.nodes.update(node, |info| info.record_failure(task.service, task.spec_version, now));
        }
    }

    /// Adds or updates a node.
    pub(super) fn put_node(&mut self, node: &Arc<Node>) {
        self.changed.insert(node.key);
        let moved = match self.nodes.get(node.key) {
            Some(old) if old.node.description.hostname == node.description.hostname => false,
            Some(_) => {
                Arc::make_mut(&mut self.order).retain(|&key| key != node.key);
                true
            }
            None => true,
        };
        if self.nodes.update(node.key, |info| info.node = node.clone()).is_none() {
            self.nodes.put(node.key, NodeInfo::new(node.clone()));
            Arc::make_mut(&mut self.slots).add(node.key);
        }
        if moved {
            let (nodes, order) = (&self.nodes, Arc::make_mut(&mut self.order));
            let before = |key: &NodeKey| {
                nodes.get(*key).is_some_and(|other| {
                    let names = natural_cmp(&other.node.description.hostname, &node.description.hostname);
                    names.then_with(|| other.node.id.cmp_text(node.id)) == Ordering::Less
                })
            };
            order.insert(order.partition_point(before), node.key);
        }
    }

    /// Removes a node and its accounting.
    pub(super) fn remove_node(&mut self, node: NodeKey) {
        if self.nodes.remove(node).is_some() {
            self.changed.insert(node);
            if let Some(active) = self.active.get_mut(node.index()) {
                *active = 0;
            }
            Arc::make_mut(&mut self.order).retain(|&key| key != node);
            Arc::make_mut(&mut self.slots).remove(node);
        }
    }
}
