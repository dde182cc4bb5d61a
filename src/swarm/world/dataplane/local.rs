//! What stays on one host: its bridges, with the containers and the routing mesh's entry on them, and ports of containers that
//! only this host has.
//!
//! A host has the first address of each of its bridges, and no rule keeps it from those behind it. Containers of different
//! bridges are kept apart, and on `docker_gwbridge` those of the same.
//!
//! Source: networking.md §5.3, §5.5, §6; recording dataplane/01 (the rules of a node).

use super::{Fate, Trouble, Walk, on_host_network};
use crate::i18n::{ToText, t};
use crate::net::HostId;
use crate::swarm::api::PortRequest;
use crate::swarm::daemon::bridge::GATEWAY_BRIDGE;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::plug::bound_ports;
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::Protocol;
use crate::swarm::world::Host;
use std::net::Ipv4Addr;

impl<'a> Walk<'a> {
    /// Whether a container listens on a port of the packet's protocol.
    pub(super) fn listens(&self, container: &Container, port: u16) -> bool {
        if self.protocol == Protocol::Udp { listens_udp(container, port) } else { container.listens(u32::from(port)) }
    }

    /// From a host itself to an address of one of its bridges.
    pub(super) fn own_bridge(&mut self, host: HostId, to: Ipv4Addr, port: u16) -> Fate {
        let here = self.host(host);
        match here.engine.bridges.bridge_at(to) {
            Some((network, gateway)) => self.bridge(here, network, Some(gateway), gateway, to, port),
            None => Fate::Silence,
        }
    }

    /// From a container to a bridge of its host that it is not on; none: it is no bridge's address.
    pub(super) fn other_bridge(&mut self, host: &'a Host, from: Ipv4Addr, to: Ipv4Addr, port: u16) -> Option<Fate> {
        let (network, gateway) = host.engine.bridges.bridge_at(to)?;
        if to == gateway {
            return Some(self.bridge(host, network, Some(gateway), from, to, port));
        }
        self.note(|_| (host.name.to_text(), t!(why_hop_bridge_isolated, network)));
        Some(Fate::Silence)
    }

    /// On a bridge of one host.
    pub(super) fn bridge(
        &mut self,
        host: &'a Host,
        network: &str,
        gateway: Option<Ipv4Addr>,
        from: Ipv4Addr,
        to: Ipv4Addr,
        port: u16,
    ) -> Fate {
        if gateway == Some(to) {
            self.note(|_| (host.name.to_text(), t!(why_hop_bridge_gateway, address = to, network)));
            return if port == 0 { Fate::Echo } else { self.arrives(host.id, from, to, port) };
        }
        let itself = gateway == Some(from);
        let entry = host.mesh_entry().filter(|entry| network == GATEWAY_BRIDGE && entry.address == to);
        if entry.is_some()
            && let Some(fate) = self.mesh_entry(host, itself, from, port)
        {
            return fate;
        }
        let owner = host.engine.bridges.users(network).find(|(_, lease)| lease.address == to);
        match owner {
            None if entry.is_none() => {
                self.note(|_| (host.name.to_text(), t!(why_hop_no_container, network, address = to)));
                Fate::NoRoute
            }
            Some((container, _)) if itself || network != GATEWAY_BRIDGE => {
                self.program(Endpoint { host: host.id, container }, port, from)
            }
            _ => {
                self.note(|_| (host.name.to_text(), t!(why_hop_icc_disabled, network)));
                Fate::Silence
            }
        }
    }

    /// At the routing mesh's entry on a node. None: whoever asks is a container, and only published ports are open to it.
    fn mesh_entry(&mut self, host: &'a Host, itself: bool, from: Ipv4Addr, port: u16) -> Option<Fate> {
        let known = host.network.ingress()?;
        if let Some(published) = known.published(port, self.protocol).filter(|_| self.env.settings.ipvs) {
            self.note(|_| (host.name.to_text(), t!(why_hop_ingress_entry, port)));
            return Some(self.through_mesh(host.id, known, published, from));
        }
        if !itself {
            return None;
        }
        self.note(|_| (host.name.to_text(), t!(why_hop_ingress_only)));
        Some(if port == 0 { Fate::Echo } else { Fate::Refused })
    }

    /// Where a request to a container's port on its host comes from, for its program.
    fn seen_at_own_port(&self, there: &Host, container: &Container, client: Ipv4Addr, to: Ipv4Addr) -> Ipv4Addr {
        let near = client == there.interface || there.engine.bridges.bridge_at(client).is_some();
        if !near && !to.is_loopback() {
            return client;
        }
        let all = there.engine.interfaces(container);
        let bridge = all.iter().find_map(|interface| Some((&*interface.network, interface.gateway?)));
        match bridge {
            // What a host itself sends out on the swarm's bridge is masqueraded, and "localhost" can be sent nowhere as it is.
            Some((network, gateway)) if self.inside || to.is_loopback() || network == GATEWAY_BRIDGE => gateway,
            _ => client,
        }
    }

    /// At a port that is no service's: of a container there, if anybody's.
    pub(super) fn own_port(&mut self, host: HostId, client: Ipv4Addr, to: Ipv4Addr, port: u16) -> Fate {
        let there = self.host(host);
        for container in there.engine.containers.values().filter(|container| container.runs()) {
            // Most have nothing but ports of the mesh.
            if container.task().is_some_and(|task| task.networks.is_empty() && task.ports.is_empty()) {
                continue;
            }
            if on_host_network(container) && self.listens(container, port) {
                return self.program(Endpoint { host, container: container.id }, port, client);
            }
            let accepts = |bound: &PortRequest| {
                let address = bound.address.parse::<Ipv4Addr>().ok().filter(|address| !address.is_unspecified());
                bound.published == port
                    && bound.protocol == self.protocol.as_str()
                    && address.is_none_or(|address| address == to)
            };
            if let Some(bound) = bound_ports(container).find(accepts) {
                let endpoint = Endpoint { host, container: container.id };
                let whose = self.called(endpoint);
                self.note(|_| (there.name.to_text(), t!(why_hop_host_port, port, task = whose)));
                let seen = self.seen_at_own_port(there, container, client, to);
                return self.program(endpoint, bound.target, seen);
            }
        }
        let mut trouble = Trouble::Nobody(host, port);
        self.note(|walk| {
            let unheard = walk.unheard(there, port);
            let why = unheard.map(|(why, lost)| {
                trouble = lost.unwrap_or(trouble);
                why
            });
            let why = why.unwrap_or_else(|| t!(why_no_backend));
            (there.name.to_text(), t!(why_hop_port_closed, port, reason = why))
        });
        self.ends_for(Some(trouble));
        Fate::Refused
    }
}

/// An image's own program is taken to listen on the UDP ports that are published for it.
fn listens_udp(container: &Container, port: u16) -> bool {
    let mut ports = container.task().into_iter().flat_map(|task| task.ports.iter());
    let published = ports.any(|own| own.protocol == Protocol::Udp && own.target == port)
        || bound_ports(container).any(|own| own.protocol == "udp" && own.target == port);
    (container.program.own && published) || container.runtime.has_socket((port, true))
}
