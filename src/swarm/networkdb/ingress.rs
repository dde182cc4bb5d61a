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
        let at = *self.tables.frontends().ports.get(&(port, protocol))?;
        let mut ports = self.tables.ports_at(at).iter();
        Some((at, ports.find(|config| config.published == port && config.protocol == protocol)?))
    }
}
