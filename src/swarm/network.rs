//! Data plane types: interfaces, DNS answers, packet paths and connections.
//!
//! Three planes fail independently. Managers allocate addresses. Nodes gossip endpoint [`record`]s ([`spread`], or
//! [`gossip`] packet by packet). Each kernel forwards according to its node's [`view`], which may be stale, so a dead
//! node's containers get requests until the other nodes detect the failure.
//!
//! [`connection`] handles retries and timeouts. Following a packet needs every host, so `world::dataplane` does it. The
//! control plane's modules are re-exported from `networkdb`.
//!
//! Source: networking.md.

pub mod connection;
pub mod interface;
mod lifecycle;
pub mod names;
pub mod path;

pub use super::networkdb::{gossip, record, spread, view};
pub use lifecycle::{NetworkTimer, SandboxEvent};

/// The default bridge network.
pub const BRIDGE: &str = "bridge";
/// The bridge that gives containers on overlay networks external access.
pub const GATEWAY_BRIDGE: &str = "docker_gwbridge";

/// The port for gossip between nodes.
pub const GOSSIP_PORT: u16 = 7946;
/// The port for VXLAN, which carries overlay traffic between hosts.
pub const DATA_PORT: u16 = 4789;

/// The IP protocol number of ESP, which carries encrypted overlay traffic. `block HOST 50` blocks this protocol rather
/// than a port.
pub const ESP_PROTOCOL: u16 = 50;
