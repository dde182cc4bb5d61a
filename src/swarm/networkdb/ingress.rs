//! The routing mesh on one node: its open published ports and their load balancers.
//!
//! A node opens a port when it learns of the service's first discoverable container, and closes it when the last one is
//! removed. Host-mode ports are not part of the mesh.
//!
//! Source: networking.md §5.2, §5.3.

use super::view::NetworkView;
use crate::swarm::object::{PortConfig, Protocol};

impl NetworkView {
    /// The balancer index and configuration of a published port, or `None` if it is closed. If several balancers
    /// publish it, the newest wins, because its rule marks the packet last.
    pub fn published(&self, port: u16, protocol: Protocol) -> Option<(usize, &PortConfig)> {
        self.tables.services().enumerate().rev().find_map(|(at, balancer)| {
            let wanted = |config: &&PortConfig| config.published == port && config.protocol == protocol;
            balancer.ports.iter().find(wanted).map(|config| (at, config))
        })
    }
}
