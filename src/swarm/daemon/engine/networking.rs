//! Connects a container to local networks and binds its published ports when it starts, and releases both when it
//! exits. Addresses on swarm networks are allocated by the managers, for a task or an attachment request.
//!
//! Source: networking.md §5.5, §6; recordings docker-29/03 and 05.

use super::{Container, Engine, EngineOutbox, Occurrence, Owner, Subject, Surroundings, events::Wire};
use crate::net::USUAL_MTU;
use crate::swarm::api::{ApiError, PortRequest};
use crate::swarm::daemon::bridge::{BRIDGE, GATEWAY_BRIDGE, Lease};
use crate::swarm::network::Sandbox;
use crate::swarm::network::interface::Interface;
use crate::swarm::network::view::View;
use crate::swarm::object::{Attachment, ContainerId, Network, NetworkKey, PortConfig, Protocol};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The first ephemeral port.
const EPHEMERAL: u16 = 32_768;

/// Returns the driver of the local network `name`.
fn builtin(name: &str) -> &'static str {
    match name {
        "host" => "host",
        "none" => "null",
        _ => "bridge",
    }
}

impl Engine {
    /// The address of the ingress sandbox on `docker_gwbridge`, if the node has a routing mesh.
    pub(crate) fn ingress_gateway(&self, overlays: &View) -> Option<Lease> {
        overlays.ingress().and_then(|_| self.bridges.mesh_entry())
    }

    /// The interfaces of a container. At its start they are numbered overlay networks first, then local ones, then ingress.
    pub(crate) fn interfaces(&self, container: &Container) -> Vec<Interface> {
        let mut all = Vec::new();
        let places: Vec<&Attachment> = self.places(container).collect();
        let of_swarm = |place: &Attachment| {
            let address = place.address?;
            Some(Interface {
                number: 0,
                network: place.network.name().clone(),
                key: Some(place.network.key),
                ingress: place.network.spec.ingress,
                address,
                subnet: place.network.subnet_of(address)?,
                mtu: place.network.mtu(),
                gateway: None,
            })
        };
        all.extend(places.iter().copied().filter(|place| !place.network.spec.ingress).filter_map(of_swarm));
        for name in self.local_networks(container) {
            if let Some(lease) = self.bridges.leased(&name, container.id) {
                all.push(Interface {
                    number: 0,
                    network: name.as_str().into(),
                    key: None,
                    ingress: false,
                    address: lease.address,
                    subnet: lease.subnet,
                    mtu: USUAL_MTU,
                    gateway: Some(lease.gateway).filter(|_| !self.bridges.is_internal(&name)),
                });
            }
        }
        all.extend(places.iter().copied().filter(|place| place.network.spec.ingress).filter_map(of_swarm));
        let wires = container.own().map(|own| &own.wires[..]).unwrap_or_default();
        for (place, interface) in all.iter_mut().enumerate() {
            let kept = wires.iter().position(|wire| wire.as_ref() == Some(&interface.network));
            interface.number = kept.unwrap_or(wires.len() + place);
        }
        all.sort_by_key(|interface| interface.number);
        all
    }

    /// Returns the local networks that a container is connected to while it runs.
    pub fn local_networks(&self, container: &Container) -> Vec<String> {
        self.local_networks_but(container, None)
    }

    /// Like [`Self::local_networks`], as if the container had left the swarm network `left`.
    fn local_networks_but(&self, container: &Container, left: Option<NetworkKey>) -> Vec<String> {
        match &container.owner {
            Owner::Task(task) => {
                let overlay = |place: &&Attachment| !place.network.is_node_local();
                let mut names: Vec<String> = task
                    .networks
                    .iter()
                    .filter(|p| p.network.is_node_local())
                    .map(|p| p.network.name().to_string())
                    .collect();
                if task.networks.iter().any(|place| overlay(&place) && !place.network.spec.internal) {
                    names.push(GATEWAY_BRIDGE.into());
                } else if task.networks.is_empty() {
                    names.push(BRIDGE.into());
                }
                names
            }
            Owner::User(own) => {
                let of_swarm = |name: &str| self.provision.guest_on(container.id, name).is_some();
                let names = own.endpoints.iter().map(|endpoint| endpoint.network.clone());
                let mut names: Vec<String> = names.filter(|name| !of_swarm(name)).collect();
                // A container with only swarm networks needs `docker_gwbridge` for external connectivity.
                let mut stays = self.provision.guest(container.id).filter(|place| Some(place.network.key) != left);
                let open = stays.any(|place| !place.network.spec.internal);
                if names.is_empty() && open {
                    names.push(GATEWAY_BRIDGE.into());
                }
                names
            }
        }
    }

    /// Returns a container's attachments to swarm networks.
    pub fn places<'a>(&'a self, container: &'a Container) -> impl Iterator<Item = &'a Attachment> {
        let of_task = container.task().map_or(&[] as &[Attachment], |task| &task.networks);
        of_task.iter().chain(self.provision.guest(container.id))
    }

    /// Returns the overlay networks that a container is attached to.
    fn overlays(&self, id: ContainerId) -> Vec<Arc<Network>> {
        let places = self.containers.get(&id).map(|container| self.places(container));
        let places = places.into_iter().flatten().filter(|place| !place.network.is_node_local());
        places.map(|place| place.network.clone()).collect()
    }

    /// Returns the protocol and number of each host port bound by a running container other than `but`.
    fn taken_ports(&self, but: ContainerId) -> BTreeSet<(String, u16)> {
        let others = self.containers.values().filter(|container| container.id != but && container.runs());
        others.flat_map(bound_ports).map(|port| (port.protocol, port.published)).collect()
    }

    /// Allocates the addresses and host ports of a container that is about to start.
    ///
    /// Fails if a port is in use, or if a standalone container cannot get an address on one of its networks.
    pub(super) fn plug_in(
        &mut self,
        id: ContainerId,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) -> Result<(), ApiError> {
        let Some(container) = self.containers.get(&id) else { return Ok(()) };
        let networks = self.local_networks(container);
        let name = container.name.clone();
        let endpoints = container.own().map(|own| own.endpoints.clone()).unwrap_or_default();
        let task = container.task().cloned();
        let mut ports = match &container.owner {
            Owner::User(own) => own.order.ports.clone(),
            Owner::Task(_) => bound_ports(container).collect(),
        };
        let mut chosen = Vec::new();
        if !ports.is_empty() {
            let mut taken = self.taken_ports(id);
            // dockerd holds every routing mesh port open on every node.
            let held = |port: &PortRequest, number: u16| {
                let protocol = if port.protocol == "udp" { Protocol::Udp } else { Protocol::Tcp };
                around.mesh.is_some_and(|mesh| mesh.published(number, protocol).is_some())
            };
            for port in &mut ports {
                if port.published == 0 {
                    let free =
                        |number: &u16| !taken.contains(&(port.protocol.clone(), *number)) && !held(port, *number);
                    port.published = (EPHEMERAL..=u16::MAX).find(free).unwrap_or(EPHEMERAL);
                    chosen.push(port.published);
                } else if held(port, port.published) {
                    let address = if port.address.is_empty() { "0.0.0.0" } else { &port.address };
                    let (number, protocol) = (port.published, &port.protocol);
                    let why = format!("failed to bind host port {address}:{number}/{protocol}: address already in use");
                    return Err(no_connectivity(&name, id, around, &why));
                } else if taken.contains(&(port.protocol.clone(), port.published)) {
                    let address = if port.address.is_empty() { "0.0.0.0" } else { &port.address };
                    let why = format!("Bind for {address}:{} failed: port is already allocated", port.published);
                    return Err(no_connectivity(&name, id, around, &why));
                }
                taken.insert((port.protocol.clone(), port.published));
            }
        }
        for network in &networks {
            let endpoint = endpoints.iter().find(|endpoint| endpoint.network == *network);
            let wanted = endpoint.and_then(|endpoint| endpoint.address.parse().ok());
            // A failed local address lease does not prevent a task from starting.
            if let Err(error) = self.bridges.lease(network, id, wanted)
                && task.is_none()
            {
                self.bridges.release(id);
                let text = format!("failed to set up container networking: {}", error.message);
                return Err(ApiError::new(error.status, text));
            }
        }
        if let Some(container) = self.containers.get_mut(&id) {
            match container.own_mut() {
                Some(own) => (own.ports, own.wires) = (ports, Vec::new()),
                None => container.chosen_ports = (!chosen.is_empty()).then(|| chosen.into()),
            }
        }
        self.wire_up(id, None);
        for network in self.overlays(id) {
            self.tell_wire("connect", Wire::Swarm(network), id, around, out);
        }
        for network in networks {
            self.tell_wire("connect", self.wire(&network), id, around, out);
        }
        Ok(())
    }

    /// Updates a standalone container's interfaces after its networks change.
    ///
    /// It joins `docker_gwbridge` if no other network provides external connectivity. Remaining interfaces keep their
    /// numbers, and a new one takes the lowest free number.
    fn wire_up(&mut self, id: ContainerId, left: Option<NetworkKey>) {
        let Some(container) = self.containers.get(&id).filter(|container| container.own().is_some()) else { return };
        let local = self.local_networks_but(container, left);
        let of_swarm = self.provision.guest(id).filter(|place| Some(place.network.key) != left);
        let wanted: Vec<Arc<str>> = of_swarm
            .map(|place| place.network.name().clone())
            .chain(local.iter().map(|name| name.as_str().into()))
            .collect();
        let way_out = local.iter().any(|name| name == GATEWAY_BRIDGE);
        match self.bridges.leased(GATEWAY_BRIDGE, id) {
            // If the pool is exhausted, the container silently has no external connectivity.
            None if way_out => drop(self.bridges.lease(GATEWAY_BRIDGE, id, None)),
            Some(_) if !way_out => self.bridges.release_one(GATEWAY_BRIDGE, id),
            _ => {}
        }
        let Some(own) = self.containers.get_mut(&id).and_then(Container::own_mut) else { return };
        for wire in &mut own.wires {
            wire.take_if(|name| !wanted.contains(name));
        }
        for name in wanted {
            if own.wires.contains(&Some(name.clone())) {
                continue;
            }
            match own.wires.iter_mut().find(|wire| wire.is_none()) {
                Some(free) => *free = Some(name),
                None => own.wires.push(Some(name)),
            }
        }
    }

    /// Disconnects a container that has exited from all its networks.
    pub(super) fn unplug(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get(&id) else { return };
        let networks = self.local_networks(container);
        self.bridges.release(id);
        for network in self.overlays(id) {
            self.tell_wire("disconnect", Wire::Swarm(network), id, around, out);
        }
        for network in networks {
            self.tell_wire("disconnect", self.wire(&network), id, around, out);
        }
    }

    /// Describes a local network for an event.
    pub(super) fn wire(&self, name: &str) -> Wire {
        Wire::Local { name: name.into(), id: self.bridges.id_of(name), driver: builtin(name) }
    }

    fn tell_wire(
        &self,
        action: &'static str,
        network: Wire,
        container: ContainerId,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let subject = Subject::Network { action, network, container: Some(container) };
        out.events.push(Occurrence { at: around.now + self.ahead, subject });
    }

    /// Connects a standalone container to a network (`docker network connect`).
    ///
    /// # Errors
    ///
    /// Fails if no address is available or the container is already connected.
    pub fn connect(
        &mut self,
        id: ContainerId,
        endpoint: &crate::swarm::api::EndpointRequest,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) -> Result<(), ApiError> {
        let Some(container) = self.containers.get(&id) else { return Ok(()) };
        let runs = container.runs();
        let Some(own) = container.own() else { return Ok(()) };
        if own.endpoints.iter().any(|known| known.network == endpoint.network) {
            let name = &container.name;
            let text = format!("endpoint with name {name} already exists in network {}", endpoint.network);
            return Err(ApiError::new(403, text));
        }
        let of_swarm = self.provision.guest_on(id, &endpoint.network).map(|place| place.network.clone());
        if runs && of_swarm.is_none() {
            self.bridges.lease(&endpoint.network, id, endpoint.address.parse().ok())?;
        }
        if let Some(own) = self.containers.get_mut(&id).and_then(Container::own_mut) {
            own.endpoints.push(endpoint.clone());
        }
        if !runs {
            return Ok(());
        }
        self.wire_up(id, None);
        match of_swarm {
            Some(network) => {
                self.tell_wire("connect", Wire::Swarm(network), id, around, out);
                self.tell_networks(id, Sandbox::Joined, out);
            }
            None => self.tell_wire("connect", self.wire(&endpoint.network), id, around, out),
        }
        Ok(())
    }

    /// Disconnects a standalone container from a network. Returns whether it was connected.
    pub fn disconnect(
        &mut self,
        id: ContainerId,
        network: &str,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) -> bool {
        let Some(container) = self.containers.get_mut(&id) else { return false };
        let runs = container.runs();
        let Some(own) = container.own_mut() else { return false };
        let Some(place) = own.endpoints.iter().position(|known| known.network == network) else { return false };
        own.endpoints.remove(place);
        if let Some(place) = self.provision.guest_on(id, network) {
            let left = place.network.clone();
            self.tell_networks(id, Sandbox::Leaves(left.key), out);
            self.wire_up(id, Some(left.key));
            self.tell_wire("disconnect", Wire::Swarm(left), id, around, out);
            return true;
        }
        self.bridges.release_one(network, id);
        if runs {
            self.wire_up(id, None);
            self.tell_wire("disconnect", self.wire(network), id, around, out);
        }
        true
    }
}

/// The error for a host port that cannot be bound.
fn no_connectivity(name: &str, id: ContainerId, around: &Surroundings<'_>, why: &str) -> ApiError {
    let endpoint = around.seed.key("network.endpoint.own", &id.0);
    let endpoint = format!("{:032x}{:032x}", endpoint.at_u128(0), endpoint.at_u128(1));
    let text = format!(
        "failed to set up container networking: driver failed programming external connectivity on endpoint {name} ({endpoint}): {why}"
    );
    ApiError::new(500, text)
}

/// Returns the host ports that a running container binds.
pub fn bound_ports(container: &Container) -> Box<dyn Iterator<Item = PortRequest> + '_> {
    match &container.owner {
        Owner::User(own) => Box::new(own.ports.iter().cloned()),
        Owner::Task(task) => {
            Box::new(PortConfig::on_node(&task.ports, container.chosen_ports.as_deref()).map(|port| PortRequest {
                target: port.target,
                protocol: port.protocol.as_str().to_owned(),
                published: port.published,
                address: String::new(),
            }))
        }
    }
}
