//! Decides whether a task is dirty, that is, whether an update must replace it. Source: control-plane.md §6.5.

use crate::swarm::api;
use crate::swarm::object::{Node, Service, Task, TaskSpec};
use crate::swarm::scheduler::Constraint;
use crate::swarm::store::State;
use std::sync::Arc;

/// The dirty check for one service. Tasks of one version share a spec, so the last result is cached: thousands of old
/// tasks cost one deep comparison.
#[derive(Debug)]
pub(crate) struct DirtyTest<'a> {
    service: &'a Service,
    state: &'a State,
    last: Option<(Arc<TaskSpec>, Difference)>,
}

/// How a task's spec differs from its service's template.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Difference {
    None,
    PlacementOnly,
    Other,
}

impl<'a> DirtyTest<'a> {
    /// Creates a check against `service`, reading nodes from `state`.
    pub(crate) fn new(service: &'a Service, state: &'a State) -> Self {
        Self { service, state, last: None }
    }

    /// A slot is dirty if it has several tasks or its only task is dirty.
    pub(super) fn is_slot_dirty(&mut self, slot: &[Arc<Task>]) -> bool {
        match slot {
            [task] => self.is_task_dirty(task),
            tasks => tasks.len() > 1,
        }
    }

    /// Whether the task is outdated with respect to the service's current spec.
    pub(crate) fn is_task_dirty(&mut self, task: &Task) -> bool {
        if task.spec_version == self.service.spec_version {
            return false;
        }
        let difference = self.difference(&task.spec);
        if difference == Difference::PlacementOnly {
            // [quirk] If the placement changed but is still satisfied, the ports and endpoint mode are not compared.
            let node = task.node.and_then(|node| self.state.nodes.get(node));
            return !node.is_some_and(|node| node_matches(&self.service.spec.task.constraints, node));
        }
        let (old, new) = (&task.spec, &self.service.spec.task);
        difference == Difference::Other || old.ports != new.ports || old.dnsrr != new.dnsrr
    }

    fn difference(&mut self, old: &Arc<TaskSpec>) -> Difference {
        if let Some((cached_spec, difference)) = &self.last
            && Arc::ptr_eq(cached_spec, old)
        {
            return *difference;
        }
        let difference = compare(&old.api, &self.service.spec.task.api);
        self.last = Some((old.clone(), difference));
        difference
    }
}

fn compare(old: &Arc<api::TaskSpec>, new: &Arc<api::TaskSpec>) -> Difference {
    if Arc::ptr_eq(old, new) || old == new {
        return Difference::None;
    }
    let without_placement = |spec: &api::TaskSpec| api::TaskSpec { placement: None, ..spec.clone() };
    if without_placement(old) == without_placement(new) { Difference::PlacementOnly } else { Difference::Other }
}

/// Whether a node meets all constraints.
pub(crate) fn node_matches(constraints: &[Constraint], node: &Node) -> bool {
    constraints.iter().all(|constraint| constraint.matches(node))
}
