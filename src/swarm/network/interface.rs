//! A container's places on networks, of whichever kind, as its interfaces are numbered.
//!
//! Source: networking.md §3.3, §6; recording docker-29/01.

use super::{BRIDGE, GATEWAY_BRIDGE};
pub use crate::swarm::compat::world::network::interfaces;
use crate::swarm::object::{NetworkKey, Subnet};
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
