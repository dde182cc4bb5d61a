//! The constraint enforcer rejects tasks whose node no longer satisfies their constraints or resource reservations.
//!
//! It checks every node at startup, and each node when it is updated. It sets the task's *observed* state rather than
//! the desired one, so the restart supervisor replaces the task. [quirk] The task then counts as terminated, so the
//! replacement does not wait for the old container to stop.
//!
//! Source: control-plane.md §4.4; `manager/orchestrator/constraintenforcer/constraint_enforcer.go`.

use super::MAX_CHANGES;
use super::dirty::node_matches;
use crate::swarm::api::ErrorCause;
use crate::swarm::component::{Outbox, Writer};
use crate::swarm::object::{Availability, Node, NodeKey, Task, TaskError, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Event, State, Transaction};
use std::collections::BTreeSet;
use std::sync::Arc;

const MESSAGE: &str = "task rejected by constraint enforcer";
const ERR: &str = "assigned node no longer meets constraints";

/// The leader's constraint enforcer.
#[derive(Clone, Debug)]
pub struct Enforcer {
    /// Nodes to check.
    nodes: BTreeSet<NodeKey>,
    /// Tasks to reject.
    rejects: BTreeSet<TaskKey>,
    /// Check a node's tasks in ID order instead of creation order.
    by_id: bool,
}

impl Enforcer {
    /// Starts the enforcer on a new leader.
    pub fn start(state: &State, out: &mut Outbox) -> Self {
        let nodes = state.nodes.values().filter(|node| has_tasks(node.key, state)).map(|node| node.key).collect();
        let enforcer = Self { nodes, rejects: BTreeSet::new(), by_id: false };
        enforcer.request_turn(out);
        enforcer
    }

    /// Checks a node's tasks in ID order, as SwarmKit does. IDs are random, so the order is too.
    pub fn use_id_order(&mut self) {
        self.by_id = true;
    }

    fn request_turn(&self, out: &mut Outbox) {
        if !self.nodes.is_empty() || !self.rejects.is_empty() {
            out.turn(Writer::Enforcer);
        }
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, state: &State, out: &mut Outbox) {
        match event {
            Event::Node { old: Some(_), new: Some(node) } if has_tasks(node.key, state) => {
                self.nodes.insert(node.key);
            }
            Event::Commit => self.request_turn(out),
            _ => {}
        }
    }

    /// Checks the queued nodes and writes the rejections to `tx`.
    pub fn write(&mut self, tx: &mut Transaction, out: &mut Outbox) {
        for key in std::mem::take(&mut self.nodes) {
            if let Some(node) = tx.state().nodes.get(key) {
                self.rejects.extend(noncompliant(node, tx.state(), self.by_id));
            }
        }
        while tx.len() < MAX_CHANGES
            && let Some(key) = self.rejects.pop_first()
        {
            let Some(task) = tx.state().tasks.get(key).filter(|task| task.desired <= TaskState::Complete) else {
                continue;
            };
            let mut rejected = task.with_state(TaskState::Rejected, MESSAGE, tx.now());
            rejected.status.err = Some(TaskError::new(ERR, ErrorCause::NodeUnfit));
            tx.put_task(rejected, ChangeReason::NonCompliant);
        }
        self.request_turn(out);
    }
}

fn has_tasks(node: NodeKey, state: &State) -> bool {
    state.tasks_of_node(node).next().is_some()
}

/// Returns the tasks that no longer fit an active node. When reservations exceed its capacity, the iteration order
/// decides which tasks are rejected.
fn noncompliant(node: &Node, state: &State, by_id: bool) -> Vec<TaskKey> {
    if node.spec.availability != Availability::Active {
        return Vec::new();
    }
    let mut nano_cpus = node.description.nano_cpus;
    let mut memory_bytes = node.description.memory_bytes;
    let mut generic = node.description.generic.clone();
    let mut rejected = Vec::new();
    let mut tasks: Vec<_> = state.tasks_of_node(node.key).filter(|task| is_enforced(task)).collect();
    if by_id {
        tasks.sort_by_key(|task| task.id);
    }
    for task in tasks {
        // Use the service's current constraints: a task that still satisfies a changed placement keeps its old spec.
        let constraints = match state.services.get(task.service) {
            Some(service) => &service.spec.task.constraints,
            None => &task.spec.constraints,
        };
        let reserved = &task.spec.reserved;
        if !node_matches(constraints, node) || reserved.memory_bytes > memory_bytes || reserved.nano_cpus > nano_cpus {
            rejected.push(task.key);
            continue;
        }
        if task.assigned_generic.iter().any(|assigned| !assigned.is_in(&generic)) {
            // [quirk] The node's remaining tasks are not checked.
            rejected.push(task.key);
            break;
        }
        memory_bytes -= reserved.memory_bytes;
        nano_cpus -= reserved.nano_cpus;
        for assigned in task.assigned_generic.iter() {
            assigned.take_from(&mut generic);
        }
    }
    rejected
}

fn is_enforced(task: &Arc<Task>) -> bool {
    (TaskState::Assigned..=TaskState::Complete).contains(&task.desired) && task.status.state < TaskState::Complete
}
