//! Connects a container to local networks and binds its published ports when it starts, and releases both when it
//! exits. Addresses on swarm networks are allocated by the managers, for a task or an attachment request.
//!
//! Source: networking.md §5.5, §6; recordings docker-29/03 and 05.

use super::{Container, Engine, EngineContext, EngineEvent, EngineOutbox, EventSubject, Owner, events::EventNetwork};
use crate::net::DEFAULT_MTU;
use crate::swarm::api::{ApiError, ErrorCause, PortRequest};
use crate::swarm::daemon::bridge::{BRIDGE, GATEWAY_BRIDGE, Lease};
use crate::swarm::network::SandboxEvent;
use crate::swarm::network::interface::Interface;
use crate::swarm::network::view::View;
use crate::swarm::object::{Attachment, ContainerId, Network, NetworkKey, PortConfig, Protocol};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The first ephemeral port.
const FIRST_EPHEMERAL_PORT: u16 = 32_768;

/// Returns the driver of the local network `name`.
fn local_driver(name: &str) -> &'static str {
    match name {
        "host" => "host",
        "none" => "null",
        _ => "bridge",
    }
}

/// The interface of an attachment to a swarm network, without its number.
fn swarm_interface(attachment: &Attachment) -> Option<Interface> {
    let network = &attachment.network;
    let address = attachment.address?;
    Some(Interface {
        number: 0,
        network: network.name().clone(),
        key: Some(network.key),
        ingress: network.spec.ingress,
        address,
        subnet: network.subnet_of(address)?,
        mtu: network.mtu(),
        gateway: None,
    })
}

impl Container {
    /// Whether a command such as `nc -l` listens in it.
    pub(crate) fn has_own_sockets(&self) -> bool {
        !self.runtime.sockets.is_empty()
    }
}

impl Engine {
    /// The address of the ingress sandbox on `docker_gwbridge`, if the node has a routing mesh.
    pub(crate) fn ingress_gateway(&self, overlays: &View) -> Option<Lease> {
        overlays.ingress().and_then(|_| self.bridges.mesh_entry())
    }

    /// The interfaces of a container. At startup, overlay networks are numbered first, then local networks, then
    /// ingress.
    pub(crate) fn interfaces(&self, container: &Container) -> Vec<Interface> {
        let mut interfaces = Vec::with_capacity(4);
        let mut ingress = Vec::new();
        for interface in self.places(container).filter_map(swarm_interface) {
            if interface.ingress { ingress.push(interface) } else { interfaces.push(interface) }
        }
        for name in self.local_networks_without(container, None) {
            if let Some(lease) = self.bridges.leased(name, container.id) {
                interfaces.push(Interface {
                    number: 0,
                    network: name.into(),
                    key: None,
                    ingress: false,
                    address: lease.address,
                    subnet: lease.subnet,
                    mtu: DEFAULT_MTU,
                    gateway: (!self.bridges.is_internal(name)).then_some(lease.gateway),
                });
            }
        }
        interfaces.append(&mut ingress);
        let slots = container.own().map(|standalone| &standalone.wires[..]).unwrap_or_default();
        for (entry, interface) in interfaces.iter_mut().enumerate() {
            let assigned = slots.iter().position(|slot| slot.as_ref() == Some(&interface.network));
            interface.number = assigned.unwrap_or(slots.len() + entry);
        }
        interfaces.sort_by_key(|interface| interface.number);
        interfaces
    }

    /// The first of a container's interfaces with DNS, as far as they are on overlay networks. They lack their numbers.
    pub(crate) fn leading_interfaces<'a>(&'a self, container: &'a Container) -> impl Iterator<Item = Interface> {
        let of_task = container.task().map_or(&[] as &[Attachment], |task| &task.networks);
        let slots = container.own().map(|standalone| &standalone.wires[..]).unwrap_or_default();
        let names = slots.iter().flatten().filter(|name| &***name != GATEWAY_BRIDGE);
        let of_standalone =
            names.map_while(move |name| self.provision.guest(container.id).find(|it| it.network.name() == name));
        of_task.iter().chain(of_standalone).filter_map(swarm_interface).filter(Interface::has_names)
    }

    /// Returns the local networks that a container is connected to while it runs.
    pub fn local_networks(&self, container: &Container) -> Vec<String> {
        self.local_networks_without(container, None).into_iter().map(str::to_owned).collect()
    }

    /// Like [`Self::local_networks`], as if the container had left the swarm network `left`.
    fn local_networks_without<'a>(&self, container: &'a Container, left: Option<NetworkKey>) -> Vec<&'a str> {
        match &container.owner {
            Owner::Task(task) => {
                let overlay = |attachment: &&Attachment| !attachment.network.is_node_local();
                let mut names: Vec<&str> =
                    task.networks.iter().filter(|p| p.network.is_node_local()).map(|p| &**p.network.name()).collect();
                if task.networks.iter().any(|attachment| overlay(&attachment) && !attachment.network.spec.internal) {
                    names.push(GATEWAY_BRIDGE);
                } else if task.networks.is_empty() {
                    names.push(BRIDGE);
                }
                names
            }
            Owner::User(standalone) => {
                let is_swarm_network = |name: &str| self.provision.guest_on(container.id, name).is_some();
                let names = standalone.endpoints.iter().map(|endpoint| endpoint.network.as_str());
                let mut names: Vec<&str> = names.filter(|name| !is_swarm_network(name)).collect();
                // A container with only swarm networks needs `docker_gwbridge` for external connectivity.
                let mut remaining =
                    self.provision.guest(container.id).filter(|attachment| Some(attachment.network.key) != left);
                let has_external = remaining.any(|attachment| !attachment.network.spec.internal);
                if names.is_empty() && has_external {
                    names.push(GATEWAY_BRIDGE);
                }
                names
            }
        }
    }

    /// Returns a container's attachments to swarm networks.
    pub fn places<'a>(&'a self, container: &'a Container) -> impl Iterator<Item = &'a Attachment> {
        let task_attachments = container.task().map_or(&[] as &[Attachment], |task| &task.networks);
        task_attachments.iter().chain(self.provision.guest(container.id))
    }

    /// Returns the overlay networks that a container is attached to.
    fn overlays(&self, id: ContainerId) -> Vec<Arc<Network>> {
        let attachments = self.containers.get(&id).map(|container| self.places(container));
        let attachments = attachments.into_iter().flatten().filter(|attachment| !attachment.network.is_node_local());
        attachments.map(|attachment| attachment.network.clone()).collect()
    }

    /// Returns the protocol and number of each host port bound by a running container other than `except`.
    fn taken_ports(&self, except: ContainerId) -> BTreeSet<(String, u16)> {
        let others = self.containers.values().filter(|container| container.id != except && container.runs());
        others.flat_map(bound_ports).map(|port| (port.protocol, port.published)).collect()
    }

    /// Allocates the addresses and host ports of a container that is about to start.
    ///
    /// Fails if a port is in use, or if a standalone container cannot get an address on one of its networks.
    pub(super) fn set_up_networking(
        &mut self,
        id: ContainerId,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> Result<(), ApiError> {
        let Some(container) = self.containers.get(&id) else { return Ok(()) };
        let networks = self.local_networks(container);
        let name = container.name.clone();
        let endpoints = container.own().map(|standalone| standalone.endpoints.clone()).unwrap_or_default();
        let task = container.task().cloned();
        let mut ports = match &container.owner {
            Owner::User(standalone) => standalone.order.ports.clone(),
            Owner::Task(_) => bound_ports(container).collect(),
        };
        let mut assigned_ports = Vec::new();
        if !ports.is_empty() {
            let mut taken = self.taken_ports(id);
            // On the host's network, it is the server that fails to bind.
            let binds_tcp = |port: &PortRequest| port.protocol == "tcp" && !container.uses_host_network();
            // dockerd holds every routing mesh port open on every node.
            let has_listener = |port: &PortRequest, number: u16| {
                let protocol = if port.protocol == "udp" { Protocol::Udp } else { Protocol::Tcp };
                cx.mesh.is_some_and(|mesh| mesh.published(number, protocol).is_some())
                    || binds_tcp(port) && self.has_host_listener(number)
            };
            for port in &mut ports {
                if port.published == 0 {
                    let free = |number: &u16| {
                        !taken.contains(&(port.protocol.clone(), *number)) && !has_listener(port, *number)
                    };
                    port.published = (FIRST_EPHEMERAL_PORT..=u16::MAX).find(free).unwrap_or(FIRST_EPHEMERAL_PORT);
                    assigned_ports.push(port.published);
                } else if has_listener(port, port.published) {
                    let address = if port.address.is_empty() { "0.0.0.0" } else { &port.address };
                    let (number, protocol) = (port.published, &port.protocol);
                    let reason =
                        format!("failed to bind host port {address}:{number}/{protocol}: address already in use");
                    return Err(port_bind_error(&name, id, cx, &reason).because(ErrorCause::PortInUse(number)));
                } else if taken.contains(&(port.protocol.clone(), port.published)) {
                    let address = if port.address.is_empty() { "0.0.0.0" } else { &port.address };
                    let reason = format!("Bind for {address}:{} failed: port is already allocated", port.published);
                    return Err(
                        port_bind_error(&name, id, cx, &reason).because(ErrorCause::PortAllocated(port.published))
                    );
                }
                taken.insert((port.protocol.clone(), port.published));
            }
        }
        for network in &networks {
            let endpoint = endpoints.iter().find(|endpoint| endpoint.network == *network);
            let requested_address = endpoint.and_then(|endpoint| endpoint.address.parse().ok());
            // A failed local address lease does not prevent a task from starting.
            if let Err(error) = self.bridges.lease(network, id, requested_address)
                && task.is_none()
            {
                self.bridges.release(id);
                let status = error.status;
                return Err(error.wrapped(status, "failed to set up container networking"));
            }
        }
        if let Some(container) = self.containers.get_mut(&id) {
            match container.standalone_mut() {
                Some(standalone) => (standalone.ports, standalone.wires) = (ports, Vec::new()),
                None => container.chosen_ports = (!assigned_ports.is_empty()).then(|| assigned_ports.into()),
            }
        }
        self.update_interfaces(id, None);
        for network in self.overlays(id) {
            self.emit_network_event("connect", EventNetwork::Swarm(network), id, cx, out);
        }
        for network in networks {
            self.emit_network_event("connect", self.event_network(&network), id, cx, out);
        }
        Ok(())
    }

    /// Updates a standalone container's interfaces after its networks change.
    ///
    /// It joins `docker_gwbridge` if no other network provides external connectivity. Remaining interfaces keep their
    /// numbers, and a new one takes the lowest free number.
    fn update_interfaces(&mut self, id: ContainerId, left: Option<NetworkKey>) {
        let Some(container) = self.containers.get(&id).filter(|container| container.own().is_some()) else { return };
        let local: Vec<String> = self.local_networks_without(container, left).into_iter().map(str::to_owned).collect();
        let attachments = self.provision.guest(id).filter(|attachment| Some(attachment.network.key) != left);
        let networks: Vec<Arc<str>> = attachments
            .map(|attachment| attachment.network.name().clone())
            .chain(local.iter().map(|name| name.as_str().into()))
            .collect();
        let needs_gateway = local.iter().any(|name| name == GATEWAY_BRIDGE);
        match self.bridges.leased(GATEWAY_BRIDGE, id) {
            // If the pool is exhausted, the container silently has no external connectivity.
            None if needs_gateway => drop(self.bridges.lease(GATEWAY_BRIDGE, id, None)),
            Some(_) if !needs_gateway => self.bridges.release_one(GATEWAY_BRIDGE, id),
            _ => {}
        }
        let Some(standalone) = self.containers.get_mut(&id).and_then(Container::standalone_mut) else { return };
        for slot in &mut standalone.wires {
            slot.take_if(|name| !networks.contains(name));
        }
        for name in networks {
            if standalone.wires.contains(&Some(name.clone())) {
                continue;
            }
            match standalone.wires.iter_mut().find(|slot| slot.is_none()) {
                Some(free) => *free = Some(name),
                None => standalone.wires.push(Some(name)),
            }
        }
    }

    /// Disconnects a container that has exited from all its networks.
    pub(super) fn tear_down_networking(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get(&id) else { return };
        let networks = self.local_networks(container);
        self.bridges.release(id);
        for network in self.overlays(id) {
            self.emit_network_event("disconnect", EventNetwork::Swarm(network), id, cx, out);
        }
        for network in networks {
            self.emit_network_event("disconnect", self.event_network(&network), id, cx, out);
        }
    }

    /// Describes a local network for an event.
    pub(super) fn event_network(&self, name: &str) -> EventNetwork {
        EventNetwork::Local { name: name.into(), id: self.bridges.id_of(name), driver: local_driver(name) }
    }

    fn emit_network_event(
        &self,
        action: &'static str,
        network: EventNetwork,
        container: ContainerId,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let subject = EventSubject::Network { action, network, container: Some(container) };
        out.events.push(EngineEvent { at: cx.now + self.ahead, subject });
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
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> Result<(), ApiError> {
        let Some(container) = self.containers.get(&id) else { return Ok(()) };
        let running = container.runs();
        let Some(standalone) = container.own() else { return Ok(()) };
        if standalone.endpoints.iter().any(|existing| existing.network == endpoint.network) {
            let name = &container.name;
            let text = format!("endpoint with name {name} already exists in network {}", endpoint.network);
            return Err(ApiError::new(403, text));
        }
        let swarm_network = self.provision.guest_on(id, &endpoint.network).map(|attachment| attachment.network.clone());
        if running && swarm_network.is_none() {
            self.bridges.lease(&endpoint.network, id, endpoint.address.parse().ok())?;
        }
        if let Some(standalone) = self.containers.get_mut(&id).and_then(Container::standalone_mut) {
            standalone.endpoints.push(endpoint.clone());
        }
        if !running {
            return Ok(());
        }
        self.update_interfaces(id, None);
        match swarm_network {
            Some(network) => {
                self.emit_network_event("connect", EventNetwork::Swarm(network), id, cx, out);
                self.notify_networks(id, SandboxEvent::Joined, out);
            }
            None => self.emit_network_event("connect", self.event_network(&endpoint.network), id, cx, out),
        }
        Ok(())
    }

    /// Disconnects a standalone container from a network. Returns whether it was connected.
    pub fn disconnect(
        &mut self,
        id: ContainerId,
        network: &str,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> bool {
        let Some(container) = self.containers.get_mut(&id) else { return false };
        let running = container.runs();
        let Some(standalone) = container.standalone_mut() else { return false };
        let Some(entry) = standalone.endpoints.iter().position(|existing| existing.network == network) else {
            return false;
        };
        standalone.endpoints.remove(entry);
        if let Some(entry) = self.provision.guest_on(id, network) {
            let removed_network = entry.network.clone();
            self.notify_networks(id, SandboxEvent::Leaves(removed_network.key), out);
            self.update_interfaces(id, Some(removed_network.key));
            self.emit_network_event("disconnect", EventNetwork::Swarm(removed_network), id, cx, out);
            return true;
        }
        self.bridges.release_one(network, id);
        if running {
            self.update_interfaces(id, None);
            self.emit_network_event("disconnect", self.event_network(network), id, cx, out);
        }
        true
    }
}

/// The error for a host port that cannot be bound.
fn port_bind_error(name: &str, id: ContainerId, cx: &EngineContext<'_>, reason: &str) -> ApiError {
    let endpoint = cx.seed.key("network.endpoint.own", &id.0);
    let endpoint = format!("{:032x}{:032x}", endpoint.at_u128(0), endpoint.at_u128(1));
    let text = format!(
        "failed to set up container networking: driver failed programming external connectivity on endpoint {name} ({endpoint}): {reason}"
    );
    ApiError::new(500, text)
}

/// Returns the host ports that a running container binds.
pub fn bound_ports(container: &Container) -> Box<dyn Iterator<Item = PortRequest> + '_> {
    match &container.owner {
        Owner::User(standalone) => Box::new(standalone.ports.iter().cloned()),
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
