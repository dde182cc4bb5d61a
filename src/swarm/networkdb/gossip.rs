//! A model of memberlist and NetworkDB (port 7946). Nodes gossip about which nodes are alive, which are on each overlay
//! network, and which endpoints back each service name. Managers take no part in this.
//!
//! A [`Gossip`] is the state machine of one daemon start and does no I/O. It takes packets and the current time, and
//! returns packets to send, its next wake-up time and [`GossipEvent`]. Its owner delivers the packets, and builds DNS names
//! and backends from the records.
//!
//! - `members`: member states and refutation. `probe`: failure detection. `suspicion`: the suspicion timeout.
//! - `records`: a network's tables, with Lamport times and tombstones. `network_membership`: network membership.
//! - `stream`: TCP traffic for joins, push/pull, bulk syncs and reconnects.
//! - `queue` and `spread`: broadcast queues and dissemination. `wave`: precomputed dissemination delays.
//! - `plane`: the driver for all machines of a swarm. `quiescence`: quiescence detection. `cluster`: a gossip-only cluster
//!   for tests and benchmarks.
//!
//! # Two fidelities
//!
//! An awake machine probes and gossips packet by packet. When there are no updates or faults, that traffic changes
//! nothing. [`settled`] detects this, and the machines then [sleep](Gossip::sleep) and schedule no events. A sleeping
//! machine sends its updates directly to every peer, each with the delay that gossip would have taken. `wave` computes
//! those delays from the same tick, fan-out and retransmit limit. Any fault [wakes](Gossip::rouse) all machines.
//!
//! Follows networking.md §2, §9, §10 (11 to 13, 17) and the measurements in §8.1.

#[cfg(feature = "internals")]
pub mod cluster;
mod members;
mod message;
mod network_membership;
mod node;
pub mod plane;
mod probe;
mod queue;
mod quiescence;
mod records;
mod spread;
mod stream;
mod suspicion;
mod timers;
pub mod timing;
mod wave;

#[cfg(test)]
mod tests;

pub use members::{Member, MemberState};
pub use message::{Packet, Send, Transport};
pub use node::Gossip;
pub use quiescence::settled;
pub use records::Record;
use std::sync::Arc;

/// A member's identity: one start of one host's daemon. It replaces the random ID that Docker generates at each start,
/// so a restarted daemon is a new member at the same address.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Peer {
    /// The host's index, which serves as its address.
    pub host: u16,
    /// The daemon's start count.
    pub start: u32,
}

/// An overlay network.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct NetworkId(pub u128);

/// A record's key, unique per owner: a table number and an endpoint id.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Key(pub u8, pub u128);

/// An event that a machine reports to watchers on its own host.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum GossipEvent<V> {
    /// Another node's record became visible: it is new, or its owner has recovered.
    Appeared(NetworkId, Peer, Key, Arc<V>),
    /// A visible record has a new value.
    Changed(NetworkId, Peer, Key, Arc<V>),
    /// A record is no longer visible: it was deleted, or its owner has failed or left.
    Vanished(NetworkId, Peer, Key),
    /// A new node has joined.
    Joined(Peer),
    /// A suspect node did not refute the suspicion in time.
    Failed(Peer),
    /// A failed node has recovered.
    Returned(Peer),
    /// A node has left gracefully, or its daemon has restarted as a new member.
    Left(Peer),
}

/// The outputs of a machine.
#[derive(Clone, Debug)]
pub struct GossipOutput<V> {
    /// Packets, in the order of sending.
    pub sends: Vec<Send<V>>,
    /// Events for watchers, in order.
    pub events: Vec<GossipEvent<V>>,
}

impl<V> Default for GossipOutput<V> {
    fn default() -> Self {
        GossipOutput { sends: Vec::new(), events: Vec::new() }
    }
}
