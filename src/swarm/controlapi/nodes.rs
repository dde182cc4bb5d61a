//! Finding, updating and removing nodes (control-plane.md §8).

use super::MembersView;
use crate::swarm::api::{self, ApiError, Code, Response};
use crate::swarm::object::{Availability, Node, NodeSpec, NodeState, Role, TaskState};
use crate::swarm::store::{ChangeReason, State, Transaction};
use std::sync::Arc;

/// Looks up a node by ID, then name, then unique ID prefix.
///
/// # Errors
///
/// The engine's "not found" or "ambiguous" error.
pub fn find(state: &State, name: &str) -> Result<Arc<Node>, ApiError> {
    let by_id = state.nodes.values().find(|node| node.id.text() == name);
    if let Some(node) = by_id {
        return Ok(node.clone());
    }
    for matches in [
        state.nodes.values().filter(|node| node.display_name() == name).collect::<Vec<_>>(),
        state.nodes.values().filter(|node| !name.is_empty() && node.id.text().starts_with(name)).collect(),
    ] {
        match matches.as_slice() {
            [] => {}
            [node] => return Ok((*node).clone()),
            several => {
                return Err(ApiError::new(400, format!("node {name} is ambiguous ({} matches found)", several.len())));
            }
        }
    }
    Err(ApiError::new(404, format!("node {name} not found")))
}

/// Replaces a node's spec.
pub fn update(
    id: &str,
    version: u64,
    spec: &api::NodeSpec,
    members: &MembersView,
    tx: &mut Transaction,
) -> Result<Response, ApiError> {
    let role = parse_role(&spec.role)?;
    let availability = availability(&spec.availability)?;
    let node = find(tx.state(), id)?;
    if role == Role::Worker && node.spec.role == Role::Manager {
        check_demotion(&node, members, tx.state())?;
    }
    if node.meta.version != version {
        return Err(ApiError::out_of_sequence());
    }
    let mut node = (*node).clone();
    node.spec = NodeSpec { name: spec.name.as_str().into(), labels: Arc::new(spec.labels.clone()), role, availability };
    tx.put_node(node, ChangeReason::Request);
    Ok(Response::Done)
}

/// Checks that a manager can be demoted: it is not the last one, is a Raft member, and quorum survives its removal.
fn check_demotion(node: &Node, members: &MembersView, state: &State) -> Result<(), ApiError> {
    let refused = |text| Err(ApiError::grpc(Code::FailedPrecondition, text));
    let mut managers = state.nodes.values().filter(|node| node.role == Role::Manager);
    if managers.next().is_some_and(|first| first.key == node.key) && managers.next().is_none() {
        return refused("attempting to demote the last manager of the swarm");
    }
    let Some(member) = members.of_node(node.key) else {
        return Err(ApiError::grpc(Code::NotFound, "can't find manager in raft memberlist"));
    };
    if !members.can_remove(member) {
        return refused("can't remove member from the raft: this would result in a loss of quorum");
    }
    Ok(())
}

fn parse_role(text: &str) -> Result<Role, ApiError> {
    match text.to_ascii_lowercase().as_str() {
        "worker" => Ok(Role::Worker),
        "manager" => Ok(Role::Manager),
        _ => Err(ApiError::new(400, format!("invalid Role: \"{text}\""))),
    }
}

/// Parses an availability, ignoring case. An empty string means `active`.
pub fn availability(text: &str) -> Result<Availability, ApiError> {
    match text.to_ascii_lowercase().as_str() {
        "active" | "" => Ok(Availability::Active),
        "pause" => Ok(Availability::Pause),
        "drain" => Ok(Availability::Drain),
        _ => Err(ApiError::new(400, format!("invalid Availability: \"{text}\""))),
    }
}

/// Removes a node and orphans its tasks. A ready node requires `force`, and a manager must be demoted first.
pub fn remove(id: &str, force: bool, tx: &mut Transaction) -> Result<Response, ApiError> {
    let node = find(tx.state(), id)?;
    if node.spec.role == Role::Manager && tx.state().member_of_node(node.key).is_some() {
        return Err(ApiError::grpc(
            Code::FailedPrecondition,
            format!(
                "node {} is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal",
                node.id
            ),
        ));
    }
    if !force && node.status.state == NodeState::Ready {
        return Err(ApiError::grpc(
            Code::FailedPrecondition,
            format!("node {} is not down and can't be removed", node.id),
        ));
    }
    let tasks: Vec<_> = tx.state().tasks_of_node(node.key).cloned().collect();
    for task in tasks {
        if task.status.state < TaskState::Complete {
            let mut orphan =
                task.with_state(TaskState::Orphaned, "Task belonged to a node that has been deleted", tx.now());
            orphan.status.err = None;
            tx.put_task(orphan, ChangeReason::Orphaned);
        }
    }
    tx.remove_node(node.key, ChangeReason::Request);
    super::cluster::blacklist(node.id, tx);
    Ok(Response::Done)
}
