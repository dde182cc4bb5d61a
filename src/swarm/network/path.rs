//! The path of a packet: where it starts, the hops that it passes, and its outcome.
//!
//! Source: networking.md §4, §5.3, §7.

mod hop;

use super::record::Endpoint;
use crate::net::HostId;
use crate::swarm::object::{ContainerId, NetworkKey};
use std::net::Ipv4Addr;

pub use crate::swarm::compat::world::network::{Walk, walk};
pub(crate) use hop::Step;
pub use hop::{Hop, Trouble};

/// A host's own address of IPv6, `::1`: the only one that anybody asks for, among so many of IPv4.
pub const LOOPBACK_V6: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 6);

/// Where a connection begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Place {
    /// On a machine outside of the cluster, on the hosts' own wire.
    Outside,
    /// On a host, outside of containers.
    Host(HostId),
    /// In a container.
    Container(Endpoint),
}

/// What becomes of the first packet of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// A program takes it.
    Taken {
        /// Whose.
        by: Endpoint,
        /// On this port of the container; 0 for an echo request.
        port: u16,
        /// For the program it comes from there.
        seen: Ipv4Addr,
    },
    /// A kernel takes it for a program that never looks; nobody answers.
    Held,
    /// An echo request is answered by this address' kernel: it says nothing of programs.
    Echo,
    /// Nobody listens.
    Refused,
    /// It is taken, and cut off at once.
    Reset,
    /// Nobody says anything.
    Silence,
    /// Nobody on the same wire has that address.
    NoRoute,
    /// There is no way out.
    Unreachable,
}

/// A wire on the way that carries smaller packets than are sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Narrow {
    /// No larger ones arrive.
    pub fits: u16,
    /// So large they are sent...
    pub largest: u16,
    /// ... with so much around them...
    pub added: u16,
    /// ... and so much it carries.
    pub carries: u16,
    /// Between these two.
    pub ends: (HostId, HostId),
}

/// What a load balancer has decided: it holds for all packets of the connection, as long as the container is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// On this node.
    pub host: HostId,
    /// On this network.
    pub network: NetworkKey,
    /// The container.
    pub backend: Endpoint,
    /// The balancer's number among the network's, and the place of the container in its list.
    pub(crate) turn: (usize, usize),
}

impl Endpoint {
    /// One of a host's containers.
    pub fn new(host: HostId, container: ContainerId) -> Self {
        Self { host, container }
    }
}
