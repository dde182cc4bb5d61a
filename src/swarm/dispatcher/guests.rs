//! Network attachments of standalone containers. The dispatcher records a node's request in the node object, and the
//! allocator then assigns the address.
//!
//! SwarmKit instead creates a special preassigned task for each attachment.
//!
//! Source: networking.md §1.7; swarmkit `manager/resourceapi/allocator.go`.

use super::{Dispatcher, GuestOrder, Refusal, Route, ToAgent};
use crate::swarm::api::{ApiError, Code};
use crate::swarm::component::{Outbox, Writer};
use crate::swarm::object::{Attachment, ContainerId, Guest, Id, Network, Node, NodeKey};
use crate::swarm::store::{State, Transaction, Why};
use std::sync::Arc;

/// Looks up a network by name or ID, and checks that it is attachable.
fn open_network(name: &str, state: &State) -> Result<Arc<Network>, ApiError> {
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
    pub(super) fn guest_asked(
        &mut self,
        node: NodeKey,
        session: u64,
        order: &GuestOrder,
        route: Route,
        state: &State,
        out: &mut Outbox,
    ) {
        if !self.sessions.get(&node).is_some_and(|known| known.id == session && session != 0) {
            return self.refuse(route, session, Refusal::NotRegistered);
        }
        if let GuestOrder::Attach { container, network, .. } = order
            && let Err(error) = open_network(network, state)
        {
            let (container, network) = (*container, network.clone());
            return self.outgoing.push((route, ToAgent::NotAttached { session, container, network, error }));
        }
        self.guests.push((node, order.clone()));
        // A client is waiting, so do not wait for the next batch.
        out.turn(Writer::Dispatcher);
    }

    /// Writes the queued attach and detach requests to `tx`.
    pub(super) fn write_guests(&mut self, tx: &mut Transaction) {
        for (key, order) in std::mem::take(&mut self.guests) {
            let Some(node) = tx.state().nodes.get(key).cloned() else { continue };
            let mut guests: Vec<Guest> = node.guests.to_vec();
            match order {
                GuestOrder::Attach { container, network, wanted } => {
                    // The network may have been removed meanwhile. The requester then times out.
                    let Ok(network) = open_network(&network, tx.state()) else { continue };
                    let known = |guest: &Guest| guest.container == container && guest.place.network.key == network.key;
                    if guests.iter().any(known) {
                        continue;
                    }
                    let place = Attachment { network, address: None };
                    guests.push(Guest { id: task_id(container), container, place, wanted });
                }
                GuestOrder::Detach { container, network } => {
                    let gone = |guest: &Guest| {
                        guest.container == container && network.is_none_or(|key| guest.place.network.key == key)
                    };
                    guests.retain(|guest| !gone(guest));
                    if guests.len() == node.guests.len() {
                        continue;
                    }
                }
            }
            tx.put_node(Node { guests: guests.into(), ..Node::clone(&node) }, Why::Request);
        }
    }
}
