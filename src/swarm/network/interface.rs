//! A container's places on networks, of whichever kind, as its interfaces are numbered.
//!
//! Source: networking.md §3.3, §6; recording docker-29/01.

use crate::net::USUAL_MTU;
use crate::swarm::daemon::bridge::{BRIDGE, GATEWAY_BRIDGE};
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::{Attachment, NetworkKey, Subnet};
use crate::swarm::world::Host;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A container's place on a network.
#[derive(Clone, Debug)]
pub struct Interface {
    /// `eth` and this number.
    pub number: usize,
    /// The network's name.
    pub network: Arc<str>,
    /// Of the swarm: which.
    pub key: Option<NetworkKey>,
    /// It carries the routing mesh.
    pub ingress: bool,
    /// Address.
    pub address: Ipv4Addr,
    /// The network's addresses.
    pub subnet: Subnet,
    /// The largest packets on it, in bytes.
    pub mtu: u16,
    /// The way out, if this network has it.
    pub gateway: Option<Ipv4Addr>,
}

impl Interface {
    /// Names are known on it: not on the routing mesh's network, and not on the engine's own bridges.
    pub fn has_names(&self) -> bool {
        !self.ingress && !matches!(&*self.network, BRIDGE | GATEWAY_BRIDGE)
    }
}

/// The networks of a container: when it starts, those of the swarm come first, then this host's own and the routing mesh's.
pub fn interfaces(host: &Host, container: &Container) -> Vec<Interface> {
    let mut all = Vec::new();
    let places: Vec<&Attachment> = host.engine.places(container).collect();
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
    for name in host.engine.local_networks(container) {
        if let Some(lease) = host.engine.bridges.leased(&name, container.id) {
            all.push(Interface {
                number: 0,
                network: name.as_str().into(),
                key: None,
                ingress: false,
                address: lease.address,
                subnet: lease.subnet,
                mtu: USUAL_MTU,
                gateway: Some(lease.gateway).filter(|_| !host.engine.bridges.is_internal(&name)),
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
