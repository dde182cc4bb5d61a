//! Counts failed tasks and the replicas lost in node failures, and times the replacement of those replicas.
//!
//! A node fails when its host loses power or the leader marks it Down, whichever comes first.

use super::meter::{ratio, seconds};
use super::placement::{is_replica, is_wanted};
use crate::engine::Time;
use crate::swarm::object::{NodeKey, NodeState, Task, TaskKey, TaskState};
use crate::swarm::store::{Key, State};
use crate::swarm::world::{DaemonState, World};
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Clone, Debug, Default)]
pub(super) struct Failures {
    /// By node key: whether the node has been up since it last failed.
    up: Vec<bool>,
    /// The number of replicas lost in each failure.
    losses: Vec<usize>,
    /// The start of each unfinished recovery, and the lost tasks that it still waits for.
    recovering: Vec<(Time, Vec<Arc<Task>>)>,
    /// The total length of the finished recoveries.
    recovery_seconds: f64,
    /// The store forgets old tasks, so they are collected as they fail.
    failed_tasks: BTreeSet<TaskKey>,
}

impl Failures {
    /// Must be called after a host or a node has changed.
    pub(super) fn observe_nodes(&mut self, world: &World, store: &State) {
        self.up.resize(store.nodes.next_key().index(), false);
        for node in store.nodes.values() {
            let (daemon, up) = (world.host(node.host).daemon, &mut self.up[node.key.index()]);
            if daemon == DaemonState::Running && node.status.state == NodeState::Ready {
                *up = true;
            } else if (daemon == DaemonState::Off || node.status.state == NodeState::Down) && std::mem::take(up) {
                self.record(node.key, world.now(), store);
            }
        }
    }

    /// Must be called for each change of the leader's store.
    pub(super) fn observe_commit(&mut self, old: &State, new: &State) {
        new.tasks.diff(&old.tasks, &mut |key| {
            if new.tasks.get(key).is_some_and(|it| matches!(it.status.state, TaskState::Failed | TaskState::Rejected)) {
                self.failed_tasks.insert(key);
            }
        });
    }

    pub(super) fn failed_tasks(&self) -> f64 {
        self.failed_tasks.len() as f64
    }

    pub(super) fn observe_tasks(&mut self, world: &World, store: &State) {
        self.recovering.retain_mut(|(since, lost)| {
            lost.retain(|task| awaits_replacement(task, store));
            if lost.is_empty() {
                self.recovery_seconds += seconds(world.now() - *since);
            }
            !lost.is_empty()
        });
    }

    fn record(&mut self, node: NodeKey, now: Time, store: &State) {
        let running =
            |task: &&Arc<Task>| task.status.state == TaskState::Running && is_wanted(task) && is_replica(task, store);
        let lost: Vec<_> = store.tasks_of_node(node).filter(running).cloned().collect();
        // A host can boot again just before its missed heartbeats mark it Down. That is still the same failure.
        let mut awaited = self.recovering.iter().flat_map(|(_, tasks)| tasks);
        if awaited.any(|earlier| lost.iter().any(|task| task.key == earlier.key)) {
            return;
        }
        self.losses.push(lost.len());
        self.recovering.push((now, lost));
    }

    pub(super) fn is_recovering(&self) -> bool {
        !self.recovering.is_empty()
    }

    pub(super) fn mean_loss(&self) -> Option<f64> {
        ratio(self.losses.iter().sum::<usize>() as f64, self.losses.len() as f64)
    }

    pub(super) fn worst_loss(&self) -> Option<f64> {
        self.losses.iter().max().map(|lost| *lost as f64)
    }

    /// Over the failures that lost a replica. An unfinished recovery counts with its length so far.
    pub(super) fn mean_recovery(&self, now: Time) -> Option<f64> {
        let unfinished: f64 = self.recovering.iter().map(|(since, _)| seconds(now - *since)).sum();
        ratio(self.recovery_seconds + unfinished, self.losses.iter().filter(|lost| **lost > 0).count() as f64)
    }
}

/// Whether the slot of a lost task is still wanted and not running again.
fn awaits_replacement(lost: &Task, store: &State) -> bool {
    let mut slot = store.tasks_of_service(lost.service).filter(|task| task.slot == lost.slot && is_wanted(task));
    slot.any(|task| match task.status.state {
        TaskState::Running => task.key == lost.key,
        state => state != TaskState::Complete,
    })
}
