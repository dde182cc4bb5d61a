//! The path of a packet: where it starts, the hops that it passes, and its outcome.
//!
//! Source: networking.md §4, §5.3, §7.

mod hop;

use super::record::Endpoint;
use crate::net::HostId;
use crate::swarm::object::{ContainerId, NetworkKey};
use std::net::Ipv4Addr;

pub use hop::DropCause;
pub(crate) use hop::Step;

/// Represents `::1`, the only IPv6 address in the model.
pub const LOOPBACK_V6: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 6);

/// The source of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum RequestSource {
    /// A machine outside the cluster, on the hosts' subnet.
    Outside = 0,
    /// A host's own network namespace.
    Host(HostId) = 1,
    Container(Endpoint) = 2,
}

/// The outcome of a connection's first packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PacketOutcome {
    /// A program accepts the connection.
    Taken {
        /// Its container.
        by: Endpoint,
        /// The container's port, or 0 for an echo request.
        port: u16,
        /// The source address that the program sees.
        seen: Ipv4Addr,
    },
    /// The kernel completes the handshake, but no program responds.
    Held,
    /// The kernel replies to an ICMP echo request, whether or not a program listens.
    Echo,
    /// Nothing listens on the port.
    Refused,
    /// The connection is accepted and reset at once.
    Reset,
    /// The packet is dropped.
    Silence,
    /// No machine on the subnet has the address.
    NoRoute,
    /// The source has no route to the address.
    Unreachable,
}

/// A link on the path whose MTU is too small for the packets sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MtuBottleneck {
    /// The effective path MTU: size of the largest packet that gets through, in bytes.
    pub fits: u16,
    /// Size of the largest packet sent, in bytes.
    pub largest: u16,
    /// The encapsulation overhead, in bytes.
    pub added: u16,
    /// The link's MTU.
    pub carries: u16,
    /// The hosts at the ends of the link.
    pub ends: (HostId, HostId),
}

/// An IPVS connection entry: the backend chosen for a connection. It applies as long as the node knows that backend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IpvsEntry {
    /// The node whose load balancer made the choice.
    pub host: HostId,
    /// The load balancer's network.
    pub network: NetworkKey,
    /// The chosen container.
    pub backend: Endpoint,
    /// The index of the load balancer on its network, and of the backend in its list.
    pub(crate) indices: (usize, usize),
}

impl Endpoint {
    /// Identifies a container on a host.
    pub fn new(host: HostId, container: ContainerId) -> Self {
        Self { host, container }
    }
}
