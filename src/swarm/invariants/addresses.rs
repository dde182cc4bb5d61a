//! IP address invariants: an address has at most one live holder, lies in its network's subnet, and is not the gateway.
//!
//! An index built when the leader starts lets each proposal be checked incrementally. An address becomes free when its
//! holder releases it, or when its task terminates or is deleted.
//!
//! Source: control-plane.md §12 (14), networking.md §10 (1-6).

use super::objects::{Broken, broken};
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
    Guest(NodeKey, ContainerId),
}

/// The most recent holder of each address.
#[derive(Clone, Debug, Default)]
pub(super) struct Addresses {
    given: BTreeMap<(NetworkKey, Ipv4Addr), Holder>,
}

impl Addresses {
    /// Indexes all addresses in the store, and returns the first violation.
    pub(super) fn of(state: &State) -> (Self, Option<Broken>) {
        let mut addresses = Self::default();
        let mut wrong = None;
        for node in state.nodes.values() {
            wrong = wrong.or(addresses.give(&node.attachments, Holder::Node(node.key), state));
            wrong = wrong.or(addresses.give_guests(node, state));
        }
        for service in state.services.values() {
            wrong = wrong.or(addresses.give(&service.endpoint.vips, Holder::Service(service.key), state));
        }
        for task in state.tasks.values().filter(|task| !task.status.state.is_terminal()) {
            wrong = wrong.or(addresses.give(&task.networks, Holder::Task(task.key), state));
        }
        (addresses, wrong)
    }

    /// Checks the addresses that a change allocates. `state` includes the change.
    pub(super) fn look(&mut self, event: &Event, state: &State) -> Option<Broken> {
        match event {
            Event::Task { old, new: Some(new) } if !new.status.state.is_terminal() => {
                let same = old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.networks, &new.networks));
                if same { None } else { self.give(&new.networks, Holder::Task(new.key), state) }
            }
            Event::Service { old, new: Some(new) } => {
                let same = old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.endpoint.vips, &new.endpoint.vips));
                if same { None } else { self.give(&new.endpoint.vips, Holder::Service(new.key), state) }
            }
            Event::Node { old, new: Some(new) } => {
                let same = old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.attachments, &new.attachments));
                let places = if same { None } else { self.give(&new.attachments, Holder::Node(new.key), state) };
                let same = old.as_ref().is_some_and(|old| Arc::ptr_eq(&old.guests, &new.guests));
                if same { places } else { self.give_guests(new, state).or(places) }
            }
            _ => None,
        }
    }

    fn give_guests(&mut self, node: &Node, state: &State) -> Option<Broken> {
        let mut wrong = None;
        for guest in node.guests.iter() {
            let holder = Holder::Guest(node.key, guest.container);
            wrong = wrong.or(self.give(std::slice::from_ref(&guest.place), holder, state));
        }
        wrong
    }

    fn give(&mut self, places: &[Attachment], holder: Holder, state: &State) -> Option<Broken> {
        let mut wrong = None;
        for place in places {
            let Some(address) = place.address else { continue };
            let network = &place.network;
            let before = self.given.insert((network.key, address), holder);
            let pools = network.allocated.iter().flat_map(|allocated| allocated.pools.iter());
            if let Some(other) = before.filter(|&other| other != holder && other.holds(network.key, address, state)) {
                let detail = format!("{address} on {} is allocated to both {holder:?} and {other:?}", network.name());
                wrong = wrong.or(broken("an IP address is allocated only once", detail));
            } else if network.subnet_of(address).is_none() || pools.into_iter().any(|pool| pool.gateway == address) {
                let detail = format!("{address} of {}, {holder:?}'s", network.name());
                wrong = wrong.or(broken("allocated addresses are in the subnet and exclude the gateway", detail));
            }
        }
        wrong
    }
}

impl Holder {
    /// Whether the holder still has the address in the store.
    fn holds(self, network: NetworkKey, address: Ipv4Addr, state: &State) -> bool {
        let among = |places: &[Attachment]| {
            places.iter().any(|place| place.network.key == network && place.address == Some(address))
        };
        match self {
            Holder::Task(key) => {
                state.tasks.get(key).is_some_and(|task| !task.status.state.is_terminal() && among(&task.networks))
            }
            Holder::Service(key) => state.services.get(key).is_some_and(|service| among(&service.endpoint.vips)),
            Holder::Node(key) => state.nodes.get(key).is_some_and(|node| among(&node.attachments)),
            Holder::Guest(key, container) => state.nodes.get(key).is_some_and(|node| {
                let own = node.guests.iter().filter(|guest| guest.container == container);
                own.into_iter().any(|guest| among(std::slice::from_ref(&guest.place)))
            }),
        }
    }
}
