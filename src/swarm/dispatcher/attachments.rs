//! Network attachments of standalone containers. The dispatcher records a node's request in the node object, and the
//! allocator then assigns the address.
//!
//! SwarmKit instead creates a special preassigned task for each attachment.
//!
//! Source: networking.md §1.7; swarmkit `manager/resourceapi/allocator.go`.

use super::{AttachmentRequest, Dispatcher, DispatcherError, Route, ToAgent};
use crate::swarm::api::{ApiError, Code};
use crate::swarm::component::{Outbox, Writer};
use crate::swarm::object::{Attachment, Availability, ContainerAttachment, ContainerId, Id, Network, Node, NodeKey};
use crate::swarm::store::{ChangeReason, State, Transaction};
use std::sync::Arc;

/// Looks up a network by name or ID, and checks that it is attachable.
fn attachable_network(name: &str, state: &State) -> Result<Arc<Network>, ApiError> {
    let mut networks = state.networks.values().filter(|network| network.is_called(name));
    let network = networks.next().ok_or_else(|| ApiError::grpc(Code::NotFound, format!("network {name} not found")))?;
    if network.spec.attachable {
        Ok(network.clone())
    } else {
        Err(ApiError::grpc(Code::PermissionDenied, format!("network {name} not manually attachable")))
    }
}

/// The ID of SwarmKit's attachment task, derived from the container ID.
fn task_id(container: ContainerId) -> Id {
    Id(container.0.rotate_left(61))
}

impl Dispatcher {
    /// Handles a request to attach or detach a standalone container.
    #[allow(clippy::too_many_arguments, reason = "an order with what it is judged by")]
    pub(super) fn on_attachment_request(
        &mut self,
        node: NodeKey,
        session: u64,
        request: &AttachmentRequest,
        route: Route,
        state: &State,
        out: &mut Outbox,
    ) {
        if !self.sessions.get(&node).is_some_and(|entry| entry.id == session && session != 0) {
            return self.refuse(route, session, DispatcherError::NotRegistered);
        }
        if let AttachmentRequest::Attach { container, network, .. } = request
            && let Err(error) = attachable_network(network, state)
        {
            let (container, network) = (*container, network.clone());
            return self.outgoing.push((route, ToAgent::NotAttached { session, container, network, error }));
        }
        self.attachment_requests.push((node, request.clone()));
        // A client is waiting, so do not wait for the next batch.
        out.turn(Writer::Dispatcher);
    }

    /// Drops the queued attach requests of nodes that are paused or drained. The scheduler's `ReadyFilter` never admits
    /// their attachment tasks, so the requesters time out.
    pub(crate) fn drop_unschedulable_attachments(&mut self, state: &State) {
        let is_active = |key| state.nodes.get(key).is_some_and(|node| node.spec.availability == Availability::Active);
        self.attachment_requests
            .retain(|(node, request)| matches!(request, AttachmentRequest::Detach { .. }) || is_active(*node));
    }

    /// Writes the queued attach and detach requests to `tx`.
    pub(super) fn write_attachment_requests(&mut self, tx: &mut Transaction) {
        for (key, request) in std::mem::take(&mut self.attachment_requests) {
            let Some(node) = tx.state().nodes.get(key).cloned() else { continue };
            let mut containers: Vec<ContainerAttachment> = node.container_attachments.to_vec();
            match request {
                AttachmentRequest::Attach { container, network, wanted } => {
                    // The network may have been removed meanwhile. The requester then times out.
                    let Ok(network) = attachable_network(&network, tx.state()) else { continue };
                    let is_duplicate = |entry: &ContainerAttachment| {
                        entry.container == container && entry.place.network.key == network.key
                    };
                    if containers.iter().any(is_duplicate) {
                        continue;
                    }
                    let attachment = Attachment { network, address: None };
                    containers.push(ContainerAttachment {
                        id: task_id(container),
                        container,
                        place: attachment,
                        wanted,
                    });
                }
                AttachmentRequest::Detach { container, network } => {
                    let is_detached = |entry: &ContainerAttachment| {
                        entry.container == container && network.is_none_or(|key| entry.place.network.key == key)
                    };
                    containers.retain(|entry| !is_detached(entry));
                    if containers.len() == node.container_attachments.len() {
                        continue;
                    }
                }
            }
            tx.put_node(Node { container_attachments: containers.into(), ..Node::clone(&node) }, ChangeReason::Request);
        }
    }
}
