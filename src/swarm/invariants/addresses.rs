//! IP address invariants: an address has at most one live holder, lies in its network's subnet, and is not the gateway.
//!
//! An index built when the leader starts lets each proposal be checked incrementally. An address becomes free when its
//! holder releases it, or when its task terminates or is deleted.
//!
//! Source: control-plane.md §12 (14), networking.md §10 (1-6).

use super::objects::{InvariantViolation, violated};
use crate::swarm::object::{Attachment, ContainerId, NetworkKey, Node, NodeKey, ServiceKey, TaskKey};
use crate::swarm::store::{Event, State};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The holder of an IP address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Holder {
    /// A task that has not terminated.
    Task(TaskKey),
    /// A service's VIP.
    Service(ServiceKey),
    /// A node's load balancer.
    Node(NodeKey),
    /// A standalone container on a node.
    Container(NodeKey, ContainerId),
}

/// The most recent holder of each address.
#[derive(Clone, Debug, Default)]
pub(super) struct Addresses {
    holders: BTreeMap<(NetworkKey, Ipv4Addr), Holder>,
}

impl Addresses {
    /// Indexes all addresses in the store, and returns the first violation.
    pub(super) fn build(state: &State) -> (Self, Option<InvariantViolation>) {
        let mut addresses = Self::default();
        let mut violation = None;
        for node in state.nodes.values() {
            violation = violation.or(addresses.record(&node.attachments, Holder::Node(node.key), state));
            violation = violation.or(addresses.record_containers(node, state));
        }
        for service in state.services.values() {
            violation = violation.or(addresses.record(&service.endpoint.vips, Holder::Service(service.key), state));
        }
        for task in state.tasks.values().filter(|task| !task.status.state.is_terminal()) {
            violation = violation.or(addresses.record(&task.networks, Holder::Task(task.key), state));
        }
        (addresses, violation)
    }

    /// Checks the addresses that a change allocates. `state` includes the change.
    pub(super) fn check_event(&mut self, event: &Event, state: &State) -> Option<InvariantViolation> {
        match event {
            Event::Task { old, new: Some(new) } if !new.status.state.is_terminal() => {
                let unchanged = old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.networks, &new.networks));
                if unchanged { None } else { self.record(&new.networks, Holder::Task(new.key), state) }
            }
            Event::Service { old, new: Some(new) } => {
                let unchanged = old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.endpoint.vips, &new.endpoint.vips));
                if unchanged { None } else { self.record(&new.endpoint.vips, Holder::Service(new.key), state) }
            }
            Event::Node { old, new: Some(new) } => {
                let unchanged = old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.attachments, &new.attachments));
                let violation =
                    if unchanged { None } else { self.record(&new.attachments, Holder::Node(new.key), state) };
                let unchanged =
                    old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.container_attachments, &new.container_attachments));
                if unchanged { violation } else { self.record_containers(new, state).or(violation) }
            }
            _ => None,
        }
    }

    fn record_containers(&mut self, node: &Node, state: &State) -> Option<InvariantViolation> {
        let mut violation = None;
        for attached in node.container_attachments.iter() {
            let holder = Holder::Container(node.key, attached.container);
            violation = violation.or(self.record(std::slice::from_ref(&attached.place), holder, state));
        }
        violation
    }

    fn record(&mut self, attachments: &[Attachment], holder: Holder, state: &State) -> Option<InvariantViolation> {
        let mut violation = None;
        for attachment in attachments {
            let Some(address) = attachment.address else { continue };
            let network = &attachment.network;
            let before = self.holders.insert((network.key, address), holder);
            let pools = network.allocated.iter().flat_map(|allocated| allocated.pools.iter());
            if let Some(other) = before.filter(|&other| other != holder && other.holds(network.key, address, state)) {
                let detail = format!("{address} on {} is allocated to both {holder:?} and {other:?}", network.name());
                violation = violation.or(violated("an IP address is allocated only once", detail));
            } else if network.subnet_of(address).is_none() || pools.into_iter().any(|pool| pool.gateway == address) {
                let detail = format!("{address} of {}, {holder:?}'s", network.name());
                violation =
                    violation.or(violated("allocated addresses are in the subnet and exclude the gateway", detail));
            }
        }
        violation
    }
}

impl Holder {
    /// Whether the holder still has the address in the store.
    fn holds(self, network: NetworkKey, address: Ipv4Addr, state: &State) -> bool {
        let contains = |attachments: &[Attachment]| {
            attachments
                .iter()
                .any(|attachment| attachment.network.key == network && attachment.address == Some(address))
        };
        match self {
            Holder::Task(key) => {
                state.tasks.get(key).is_some_and(|task| !task.status.state.is_terminal() && contains(&task.networks))
            }
            Holder::Service(key) => state.services.get(key).is_some_and(|service| contains(&service.endpoint.vips)),
            Holder::Node(key) => state.nodes.get(key).is_some_and(|node| contains(&node.attachments)),
            Holder::Container(key, container) => state.nodes.get(key).is_some_and(|node| {
                let of_container = node.container_attachments.iter().filter(|attached| attached.container == container);
                of_container.into_iter().any(|attached| contains(std::slice::from_ref(&attached.place)))
            }),
        }
    }
}
