//! The part of a packet's path within one host: its bridges, the ingress sandbox, and ports published on that host
//! alone.
//!
//! A host has the first address of each bridge and can reach every container behind it. Containers on different bridges
//! are isolated from each other, as are those on `docker_gwbridge`.
//!
//! Source: networking.md §5.3, §5.5, §6.

use super::{DropCause, PacketOutcome, PacketWalk, on_host_network};
use crate::i18n::{ToText, t};
use crate::net::HostId;
use crate::swarm::api::PortRequest;
use crate::swarm::daemon::bridge::GATEWAY_BRIDGE;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::networking::bound_ports;
use crate::swarm::network::GOSSIP_PORT;
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::Protocol;
use crate::swarm::rpc::SWARM_PORT;
use crate::swarm::world::Host;
use std::net::Ipv4Addr;

const SSH_PORT: u16 = 22;

impl<'a> PacketWalk<'a> {
    /// Whether a container listens on a port of the packet's protocol.
    pub(super) fn listens(&self, container: &Container, port: u16) -> bool {
        if container.is_warming_up(self.env.kernel.now()) {
            return false;
        }
        if self.protocol == Protocol::Udp { listens_udp(container, port) } else { container.listens(u32::from(port)) }
    }

    /// Routes a packet from a host to an address on one of its bridges.
    pub(super) fn host_to_bridge(&mut self, host: HostId, to: Ipv4Addr, port: u16) -> PacketOutcome {
        let source_host = self.host(host);
        match source_host.engine.bridges.bridge_at(to) {
            Some((network, gateway)) => self.bridge(source_host, network, Some(gateway), gateway, to, port),
            None => PacketOutcome::Silence,
        }
    }

    /// Routes a packet from a container to a bridge that it is not attached to. Returns `None` if no bridge has the
    /// address.
    pub(super) fn other_bridge(
        &mut self,
        host: &'a Host,
        from: Ipv4Addr,
        to: Ipv4Addr,
        port: u16,
    ) -> Option<PacketOutcome> {
        let (network, gateway) = host.engine.bridges.bridge_at(to)?;
        if to == gateway {
            return Some(self.bridge(host, network, Some(gateway), from, to, port));
        }
        self.record_hop(|_| (host.name.to_text(), t!(why_hop_bridge_isolated, network)));
        Some(PacketOutcome::Silence)
    }

    /// Routes a packet across a bridge.
    pub(super) fn bridge(
        &mut self,
        host: &'a Host,
        network: &str,
        gateway: Option<Ipv4Addr>,
        from: Ipv4Addr,
        to: Ipv4Addr,
        port: u16,
    ) -> PacketOutcome {
        if gateway == Some(to) {
            self.record_hop(|_| (host.name.to_text(), t!(why_hop_bridge_gateway, address = to, network)));
            return if port == 0 { PacketOutcome::Echo } else { self.dispatch_port(host.id, from, to, port) };
        }
        let from_host = gateway == Some(from);
        let entry =
            host.engine.ingress_gateway(&host.network).filter(|entry| network == GATEWAY_BRIDGE && entry.address == to);
        if entry.is_some()
            && let Some(outcome) = self.mesh_entry(host, from_host, from, port)
        {
            return outcome;
        }
        let owner = host.engine.bridges.users(network).find(|(_, lease)| lease.address == to);
        match owner {
            None if entry.is_none() => {
                self.record_hop(|_| (host.name.to_text(), t!(why_hop_no_container, network, address = to)));
                PacketOutcome::NoRoute
            }
            Some((container, _)) if from_host || network != GATEWAY_BRIDGE => {
                self.deliver_to_container(Endpoint { host: host.id, container }, port, from)
            }
            _ => {
                self.record_hop(|_| (host.name.to_text(), t!(why_hop_icc_disabled, network)));
                PacketOutcome::Silence
            }
        }
    }

    /// Handles a packet at a node's ingress sandbox. Returns `None` if a container connects to an unpublished port.
    fn mesh_entry(&mut self, host: &'a Host, from_host: bool, from: Ipv4Addr, port: u16) -> Option<PacketOutcome> {
        let ingress = host.network.ingress()?;
        if let Some(published) = ingress.published(port, self.protocol).filter(|_| self.env.settings.ipvs) {
            self.record_hop(|_| (host.name.to_text(), t!(why_hop_ingress_entry, port)));
            return Some(self.through_mesh(host.id, ingress, published, from));
        }
        if !from_host {
            return None;
        }
        self.record_hop(|_| (host.name.to_text(), t!(why_hop_ingress_only)));
        Some(if port == 0 { PacketOutcome::Echo } else { PacketOutcome::Refused })
    }

    /// The source address that a container sees for a request to its host port.
    fn source_at_host_port(
        &self,
        target_host: &Host,
        container: &Container,
        client: Ipv4Addr,
        to: Ipv4Addr,
    ) -> Ipv4Addr {
        let is_local = client == target_host.interface || target_host.engine.bridges.bridge_at(client).is_some();
        if !is_local && !to.is_loopback() {
            return client;
        }
        let interfaces = target_host.engine.interfaces(container);
        let bridge = interfaces.iter().find_map(|interface| Some((&*interface.network, interface.gateway?)));
        match bridge {
            // Traffic that the host itself sends to `docker_gwbridge` is masqueraded, and a loopback source must be
            // rewritten.
            Some((network, gateway)) if self.from_container || to.is_loopback() || network == GATEWAY_BRIDGE => gateway,
            _ => client,
        }
    }

    /// Handles a packet for a host port outside the routing mesh, which a local container may publish.
    pub(super) fn host_port(&mut self, host: HostId, client: Ipv4Addr, to: Ipv4Addr, port: u16) -> PacketOutcome {
        let target_host = self.host(host);
        for container in target_host.engine.containers.values().filter(|container| container.runs()) {
            // Most tasks publish only through the routing mesh.
            if container.task().is_some_and(|task| task.networks.is_empty() && task.ports.is_empty()) {
                continue;
            }
            if on_host_network(container) && self.listens(container, port) {
                return self.deliver_to_container(Endpoint { host, container: container.id }, port, client);
            }
            let accepts = |binding: &PortRequest| {
                let address = binding.address.parse::<Ipv4Addr>().ok().filter(|address| !address.is_unspecified());
                binding.published == port
                    && binding.protocol == self.protocol.as_str()
                    && address.is_none_or(|address| address == to)
            };
            if let Some(binding) = bound_ports(container).find(accepts) {
                let endpoint = Endpoint { host, container: container.id };
                let task_name = self.endpoint_name(endpoint);
                self.record_hop(|_| (target_host.name.to_text(), t!(why_hop_host_port, port, task = task_name)));
                let source = self.source_at_host_port(target_host, container, client, to);
                return self.deliver_to_container(endpoint, binding.target, source);
            }
        }
        if let Some(program) = self.host_listener(target_host, port) {
            self.record_hop(|_| (target_host.name.to_text(), t!(why_hop_host_listener, port, program)));
            return PacketOutcome::Reset;
        }
        let mut cause = DropCause::Nobody(host, port);
        self.record_hop(|walk| {
            let missing_backend = walk.missing_backend_reason(target_host, port);
            let reason = missing_backend.map(|(reason, gossip_cause)| {
                cause = gossip_cause.unwrap_or(cause);
                reason
            });
            let reason = reason.unwrap_or_else(|| t!(why_no_backend));
            (target_host.name.to_text(), t!(why_hop_port_closed, port, reason))
        });
        self.set_drop_cause(Some(cause));
        PacketOutcome::Refused
    }

    /// The host's own program that accepts connections to a port. Only the TCP handshake is modelled (networking.md §5.5).
    fn host_listener(&self, host: &Host, port: u16) -> Option<&'static str> {
        if !self.env.rules.hosts_accept_connections || self.protocol != Protocol::Tcp {
            return None;
        }
        match port {
            SSH_PORT => Some("sshd"),
            SWARM_PORT if host.manager.is_some() => Some("dockerd"),
            GOSSIP_PORT if host.agent.is_some() => Some("dockerd"),
            _ => None,
        }
    }
}

/// An image's default server is assumed to listen on the UDP ports that are published for it.
fn listens_udp(container: &Container, port: u16) -> bool {
    let mut ports = container.task().into_iter().flat_map(|task| task.ports.iter());
    let published = ports.any(|binding| binding.protocol == Protocol::Udp && binding.target == port)
        || bound_ports(container).any(|binding| binding.protocol == "udp" && binding.target == port);
    (container.program.own && published) || container.runtime.has_socket((port, true))
}
