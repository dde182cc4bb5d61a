//! A container's network interfaces.
//!
//! Source: networking.md §3.3, §6.

use super::{BRIDGE, GATEWAY_BRIDGE};
use crate::swarm::object::{NetworkKey, Subnet};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A container's interface on a network.
#[derive(Clone, Debug)]
pub struct Interface {
    /// The N in `ethN`.
    pub number: usize,
    /// The network's name.
    pub network: Arc<str>,
    /// The overlay network, or `None` for a local one.
    pub key: Option<NetworkKey>,
    /// Whether this is the ingress network.
    pub ingress: bool,
    /// The container's address.
    pub address: Ipv4Addr,
    /// The network's subnet.
    pub subnet: Subnet,
    /// The MTU, in bytes.
    pub mtu: u16,
    /// The default gateway, if this network provides one.
    pub gateway: Option<Ipv4Addr>,
}

impl Interface {
    /// Whether the embedded DNS server serves this network. It does not serve ingress or the default bridges.
    pub fn has_names(&self) -> bool {
        !self.ingress && !matches!(&*self.network, BRIDGE | GATEWAY_BRIDGE)
    }
}
