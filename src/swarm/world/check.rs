//! Runtime invariant checks, applied to whatever each event touches.
//!
//! A violation is a bug in the model (or an injected mutant), unless a disk was restored from an older backup. It stops
//! the run and is reported with its name, event and seed.
//!
//! Raft's invariants are in `raft`, those for certificates and tokens in `security`, and those for a single store or
//! leader in `swarm::invariants`. `periodic` decides when the newest store is checked in full.
//!
//! Source: raft-and-security.md §10 (5) and control-plane.md §12 (1-5, 10, 12, 26, and the part of 11 that a node has
//! not been down for long). Invariants 24 and 25 are checked in `raft`, and 23 in `security`.

mod election;
mod liveness;
mod periodic;
mod raft;
mod security;
mod views;

use super::{Env, NodeChanges};
use crate::swarm::invariants;

use super::record::TraceEvent;
use crate::engine::{EventId, Time};
use crate::net::HostId;
use crate::swarm::object::{Cluster, Mode, Network, NodeState, Task, TaskState};
use crate::swarm::store::{ChangeReason, Event as StoreEvent, LineageId, State};
pub(super) use periodic::Schedule;
use std::fmt;
use std::sync::Arc;

/// Maximum number of changes in one proposal from a control loop.
const MAX_CHANGES: usize = 200;

/// An invariant violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvariantViolation {
    /// The invariant's name.
    pub invariant: &'static str,
    /// What was observed.
    pub detail: String,
    /// The event during which it was detected.
    pub event: EventId,
    /// The time of that event.
    pub at: Time,
    /// The seed of the run.
    pub seed: u64,
    /// A host whose disk was restored from a backup earlier, in which case the model may not be at fault.
    pub restored: Option<HostId>,
}

impl fmt::Display for InvariantViolation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "invariant broken: {}\n  {}\n  at {}, event {}, seed {}",
            self.invariant, self.detail, self.at, self.event, self.seed
        )
    }
}

/// The state that the checks need.
#[derive(Clone, Debug, Default)]
pub(super) struct Checks {
    pub(super) violation: Option<InvariantViolation>,
    raft: raft::RaftChecks,
    security: security::SecurityChecks,
    rotating: bool,
    mismatch: Option<election::Mismatch>,
    unmet: liveness::Unmet,
}

impl Env {
    /// Reports an invariant violation. Only the first is kept.
    pub fn violate(&mut self, invariant: &'static str, mut detail: String) {
        if self.checks.violation.is_none() {
            let restored = self.checks.raft.replaced();
            if let Some(host) = restored {
                detail += &format!(
                    " ({} was restored from an older backup, so Raft's guarantees do not apply to it)",
                    self.name(host)
                );
            }
            let (event, at, seed) = (self.kernel.current(), self.kernel.now(), self.seed.0);
            Arc::make_mut(&mut self.checks).violation =
                Some(InvariantViolation { invariant, detail, event, at, seed, restored });
        }
    }

    /// State Machine Safety: no two managers apply different entries at one index.
    pub fn check_applied(&mut self, host: HostId, lineage: LineageId, index: u64, term: u64, proposal: u64) {
        if let Err((other_term, other_proposal)) = self.lineages[lineage.0 as usize].check(index, term, proposal) {
            let detail = format!(
                "{} applies proposal {proposal} of term {term} at index {index}, where another manager applied proposal {other_proposal} of term {other_term}",
                self.name(host)
            );
            self.violate("State Machine Safety", detail);
        }
    }

    /// Checks the task state machine's invariants for one change.
    pub fn check_change(&mut self, host: HostId, event: &StoreEvent, reason: &ChangeReason) {
        let StoreEvent::Task { old, new: Some(new) } = event else { return };
        if let Some(invariant) = task_violation(old.as_deref(), new, reason) {
            let detail = format!(
                "{}.{} ({}): {:?}/{:?} to {:?}/{:?}, written because of {reason:?}, applied by {}",
                new.service_name,
                new.slot,
                new.id,
                old.as_ref().map(|old| old.status.state),
                old.as_ref().map(|old| old.desired),
                new.status.state,
                new.desired,
                self.name(host)
            );
            self.violate(invariant, detail);
        }
    }

    /// Records the start or completion of a root CA rotation.
    fn record_rotation(&mut self, cluster: &Cluster) {
        let in_progress = cluster.root_rotation.is_some();
        if std::mem::replace(&mut Arc::make_mut(&mut self.checks).rotating, in_progress) != in_progress {
            self.record(TraceEvent::RootRotation { done: !in_progress });
        }
    }

    /// Invariant 26: a control loop's proposal has at most `MAX_CHANGES` changes.
    pub fn check_size(&mut self, changes: &[(crate::swarm::store::Change, ChangeReason)]) {
        let from_control_loop = !changes
            .iter()
            .any(|(_, reason)| matches!(reason, ChangeReason::Request | ChangeReason::Setup | ChangeReason::Joined));
        if changes.len() > MAX_CHANGES && from_control_loop {
            self.violate("a batch has at most 200 changes", format!("{} changes at once", changes.len()));
        }
    }

    /// Checks the invariants of a whole store.
    pub fn check_whole(&mut self, state: &State) {
        if let Some((invariant, detail)) = invariants::check_store(state) {
            self.violate(invariant, detail);
        }
    }

    /// Reports a violation found by the leader's checks, if any.
    pub fn check_found(&mut self, violation: Option<(&'static str, String)>) {
        if let Some((invariant, detail)) = violation {
            self.violate(invariant, detail);
        }
    }

    /// Invariant 10: an agent starts a task only if its desired state allows it.
    pub fn check_start(&mut self, host: HostId, task: &Task) {
        if !matches!(task.desired, TaskState::Running | TaskState::Complete) {
            let detail =
                format!("{} starts {}, whose desired state is {:?}", self.name(host), task.name(), task.desired);
            self.violate("an agent starts only tasks whose desired state allows it", detail);
        }
    }

    /// Like [`Self::record_change`], without the checks that the leader has already made. `state` may include the rest
    /// of `proposal`.
    pub(super) fn trace_change(
        &mut self,
        event: &StoreEvent,
        reason: &ChangeReason,
        state: &State,
        proposal: &[StoreEvent],
    ) {
        self.record_edit(event);
        match event {
            StoreEvent::Cluster(cluster) => {
                self.check_root(cluster, state);
                self.record_rotation(cluster);
            }
            StoreEvent::Commit => {}
            StoreEvent::Network { old, new } => self.record_network(old.as_deref(), new.as_deref()),
            StoreEvent::File { old, new } => {
                let Some(file) = new.as_ref().or(old.as_ref()) else { return };
                self.record(TraceEvent::Object {
                    kind: file.kind.noun(),
                    name: file.name().clone(),
                    change: match (old, new) {
                        (None, _) => "created",
                        (_, Some(_)) => "updated",
                        (_, None) => "removed",
                    },
                    detail: "".into(),
                });
            }
            StoreEvent::Node { old, new: Some(new) } => {
                let availability = old
                    .as_ref()
                    .filter(|old| old.spec.availability != new.spec.availability)
                    .map(|_| new.spec.availability.as_str());
                let state_changed = old.as_ref().is_none_or(|old| old.status.state != new.status.state);
                if state_changed && new.status.state == NodeState::Down {
                    self.schedule_key_checks();
                }
                if state_changed || availability.is_some() {
                    self.record(TraceEvent::Node {
                        node: new.key,
                        name: self.names[new.host.index()].clone(),
                        state: new.status.state,
                        reason: new.status.reason,
                        availability,
                        joined: old.is_none(),
                    });
                }
                if let Some(change) = old.as_ref().and_then(|old| NodeChanges::between(old, new)) {
                    let name = self.names[new.host.index()].clone();
                    self.remark(TraceEvent::NodeWanted { name, change });
                }
            }
            StoreEvent::Node { old: Some(old), new: None } => {
                self.record(TraceEvent::NodeRemoved { node: old.key, name: old.display_name().into() });
            }
            StoreEvent::Node { .. } => {}
            StoreEvent::Service { old, new: Some(new) } => {
                let update_of = |status: &Option<crate::swarm::object::UpdateStatus>| {
                    status.as_ref().map(|status| (status.state, status.message.clone()))
                };
                let before = old.as_ref().and_then(|old| update_of(&old.update_status));
                let after = update_of(&new.update_status);
                let spec_changed = old.as_ref().is_some_and(|old| !Arc::ptr_eq(&old.spec, &new.spec));
                let tasks_changed = old.as_ref().is_some_and(|old| {
                    let (old, new) = (&old.spec.task, &new.spec.task);
                    !Arc::ptr_eq(old, new) && (old.api != new.api || old.ports != new.ports)
                });
                if old.is_none() || spec_changed || before != after {
                    self.record(TraceEvent::Service {
                        service: new.key,
                        name: new.name().clone(),
                        created: old.is_none(),
                        mode: new.spec.mode,
                        image: new.spec.task.image.clone(),
                        spec_changed,
                        tasks_changed,
                        task: new.spec.task.api.clone(),
                        ports: new.spec.task.ports.clone(),
                        failures: new
                            .update_status
                            .as_ref()
                            .and_then(|status| status.failures)
                            .filter(|_| before != after),
                        update: after.filter(|after| before.as_ref() != Some(after)),
                    });
                }
            }
            StoreEvent::Service { old: Some(old), new: None } => {
                self.record(TraceEvent::ServiceRemoved { name: old.name().clone() });
            }
            StoreEvent::Service { .. } => {}
            StoreEvent::Task { old, new: Some(new) } => {
                // One proposal orphans a node's tasks and removes the node.
                let removed = |key| {
                    proposal.iter().rev().find_map(|event| match event {
                        StoreEvent::Node { old: Some(node), new: None } if node.key == key => Some(node.host),
                        _ => None,
                    })
                };
                let host = new.node.and_then(|key| state.nodes.get(key).map(|node| node.host).or_else(|| removed(key)));
                let node = host.map(|host| self.names[host.index()].clone());
                let same = old.as_ref().is_some_and(|old| {
                    old.status.state == new.status.state
                        && old.desired == new.desired
                        && old.status.err == new.status.err
                });
                if !same {
                    let mode = state.services.get(new.service).map(|service| service.spec.mode);
                    self.record(TraceEvent::Task {
                        task: new.key,
                        id: new.id,
                        by_node: mode.map_or(new.slot == 0 && new.job_iteration.is_none(), Mode::is_by_node),
                        service: new.service_name.clone(),
                        slot: new.slot,
                        node,
                        from: old.as_ref().map(|old| (old.status.state, old.desired)),
                        state: new.status.state,
                        desired: new.desired,
                        err: new.status.err.clone(),
                        why: reason.clone(),
                    });
                }
                if let ChangeReason::Placed(_) = reason {
                    self.check_placement(new, state);
                }
            }
            StoreEvent::Task { old: Some(old), new: None } => {
                self.record(TraceEvent::TaskRemoved {
                    service: old.service_name.clone(),
                    slot: old.slot,
                    why: reason.clone(),
                });
            }
            StoreEvent::Task { .. } => {}
        }
    }

    /// Records a network change in the trace, except for the predefined node-local networks.
    fn record_network(&mut self, old: Option<&Network>, new: Option<&Network>) {
        let Some(network) = new.or(old).filter(|network| !network.is_predefined()) else { return };
        let allocated = |network: Option<&Network>| network.is_some_and(|network| network.allocated.is_some());
        let change = match (old, new) {
            (None, _) => "created",
            (_, None) => "removed",
            _ if allocated(new) && !allocated(old) => "allocated",
            _ => "updated",
        };
        let pools = network.allocated.iter().flat_map(|state| state.pools.iter());
        let detail: Vec<String> = pools.map(|pool| pool.subnet.to_string()).collect();
        let detail = detail.join(", ").into();
        self.record(TraceEvent::Object { kind: "network", name: network.name().clone(), change, detail });
    }

    /// Checks that the scheduler chose a node that was ready and has enough resources.
    fn check_placement(&mut self, task: &Task, state: &State) {
        let Some(node) = task.node.and_then(|node| state.nodes.get(node)) else { return };
        // The scheduler may not have seen a very recent change, but must know of a node that has been down for a
        // second.
        let long_down = node.status.state == NodeState::Down
            && self.kernel.now() - node.meta.updated_at > crate::engine::Duration::from_secs(1);
        if long_down {
            let detail =
                format!("{}.{} was assigned to {}, which is Down", task.service_name, task.slot, self.name(node.host));
            self.violate("tasks are assigned only to Ready nodes", detail);
            return;
        }
        if task.spec.reserved == Default::default() {
            return;
        }
        let reserved = state.reserved_on(node.key);
        if reserved.nano_cpus > node.description.nano_cpus || reserved.memory_bytes > node.description.memory_bytes {
            let detail = format!("reservations on {} exceed its capacity", self.name(node.host));
            self.violate("reservations fit their node", detail);
        }
    }
}

/// The first invariant that a whole store violates, if any.
#[cfg(feature = "internals")]
pub(in crate::swarm) fn store_violation(state: &State) -> Option<String> {
    invariants::check_store(state).map(|(invariant, detail)| format!("{invariant}: {detail}"))
}

/// The invariant that a committed change violates, if any. `state` already includes the change.
#[cfg(test)]
pub(in crate::swarm) fn change_violation(
    event: &StoreEvent,
    reason: &ChangeReason,
    state: &State,
) -> Option<(&'static str, String)> {
    let for_task = match event {
        StoreEvent::Task { old, new: Some(new) } => {
            task_violation(old.as_deref(), new, reason).map(|invariant| (invariant, new.name()))
        }
        _ => None,
    };
    for_task.or_else(|| invariants::check_change(event, reason, state))
}

/// The task invariant that a change violates, if any.
fn task_violation(old: Option<&Task>, new: &Task, reason: &ChangeReason) -> Option<&'static str> {
    if new.status.state == TaskState::Remove {
        return Some("\"remove\" is desired, never observed");
    }
    let Some(old) = old else {
        return (new.status.state != TaskState::New).then_some("a task begins as new");
    };
    if new.status.state < old.status.state {
        return Some("a task's state is monotonic");
    }
    if new.desired < old.desired {
        return Some("a task's desired state is monotonic");
    }
    if old.node.is_some() && new.node != old.node {
        return Some("a task never moves to another node");
    }
    if new.node.is_none()
        && (TaskState::Assigned..=TaskState::Failed).contains(&new.status.state)
        && new.status.state != TaskState::Shutdown
    {
        return Some("a task that is assigned has a node");
    }
    if old.id != new.id || old.slot != new.slot || old.service != new.service || old.spec_version != new.spec_version {
        return Some("a task's identity never changes");
    }
    if old.status.state != new.status.state {
        let allowed = match *reason {
            ChangeReason::Allocated => old.status.state == TaskState::New && new.status.state == TaskState::Pending,
            ChangeReason::Placed(_) => {
                old.status.state == TaskState::Pending && new.status.state == TaskState::Assigned
            }
            ChangeReason::Unplaceable => old.status.state == TaskState::Pending,
            ChangeReason::NonCompliant => {
                old.status.state < TaskState::Complete && new.status.state == TaskState::Rejected
            }
            ChangeReason::Reported => old.status.state >= TaskState::Assigned,
            ChangeReason::Orphaned => true,
            _ => false,
        };
        if !allowed {
            return Some("each step of a task's state has one writer");
        }
    }
    None
}
