//! Gossip packets, and the membership updates that are piggybacked on them.

use super::members::Member;
use super::network_membership::NetworkMembership;
use super::records::{Record, Table};
use super::{NetworkId, Peer};
use crate::engine::Duration;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A packet's transport. Both use port 7946, but they fail in different ways.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub enum Transport {
    /// UDP: may be delayed, duplicated or lost.
    Datagram = 0,
    /// TCP: delivered unless the path is cut. The machine retries an unanswered packet as the kernel retries a SYN.
    Stream = 1,
}

/// A packet to send.
#[derive(Clone, Debug)]
pub struct Send<V> {
    /// The destination host. Whichever daemon runs there receives it.
    pub to: u16,
    /// The transport.
    pub by: Transport,
    /// The delay before it is sent.
    pub after: Duration,
    /// The packet.
    pub packet: Arc<Packet<V>>,
}

impl<V> Send<V> {
    /// Whether it travels on a connection that its receiver opened. The response to a bulk sync opens a new one.
    pub(super) fn is_stream_reply(&self) -> bool {
        self.by == Transport::Stream
            && matches!(self.packet.body, Body::Ack { .. } | Body::Exchange { answer: true, .. })
    }
}

/// A gossip packet.
#[derive(Clone, Debug)]
pub struct Packet<V> {
    /// The sender.
    pub from: Peer,
    /// The sender sends this to every peer directly, so it need not be rebroadcast.
    pub direct: bool,
    /// Piggybacked membership updates.
    pub rumours: Vec<MemberUpdate>,
    /// The message.
    pub body: Body<V>,
}

/// A gossip message.
#[derive(Clone, Debug)]
#[repr(u8)]
pub enum Body<V> {
    /// Carries only piggybacked membership updates.
    Rumours = 0,
    /// A direct probe. Only `target` replies, since another member may have its address by now.
    Ping {
        /// The sequence number, which the reply echoes.
        number: u32,
        /// The member being probed.
        target: Peer,
    } = 1,
    /// A request to probe `target` indirectly.
    PingFor {
        /// The sequence number.
        number: u32,
        /// The member being probed.
        target: Peer,
    } = 2,
    /// A probe succeeded.
    Ack {
        /// The probe's sequence number.
        number: u32,
    } = 3,
    /// An indirect probe failed.
    Nack {
        /// The probe's sequence number.
        number: u32,
    } = 4,
    Records(NetworkId, Vec<Record<V>>) = 5,
    /// A push/pull request or response with the full membership state.
    Exchange {
        /// The sequence number.
        number: u32,
        /// Whether this is the response.
        answer: bool,
        /// The sender's membership state.
        known: MembershipState,
    } = 6,
    /// A bulk sync request or response with all records of the common networks.
    Sync {
        /// The sequence number.
        number: u32,
        /// Whether this is the response.
        answer: bool,
        /// The complete tables.
        tables: Vec<(NetworkId, Arc<Table<V>>)>,
    } = 7,
}

impl<V> Body<V> {
    /// The sequence number or, for records, their count.
    pub(super) fn number(&self) -> u32 {
        match self {
            Body::Rumours => 0,
            Body::Ping { number, .. } | Body::PingFor { number, .. } | Body::Ack { number } | Body::Nack { number } => {
                *number
            }
            Body::Exchange { number, .. } | Body::Sync { number, .. } => *number,
            Body::Records(_, records) => records.len() as u32,
        }
    }
}

/// A node's member list and network memberships.
#[derive(Clone, Debug, Default)]
pub struct MembershipState {
    pub(super) members: Arc<Vec<Member>>,
    pub(super) networks: Vec<(NetworkId, Arc<Vec<NetworkMembership>>)>,
}

impl MembershipState {
    /// The state of a converged cluster in which all `peers` are on all `networks`.
    #[cfg(feature = "internals")]
    pub(crate) fn converged(now: crate::engine::Time, peers: &[Peer], networks: &[NetworkId]) -> MembershipState {
        let mut peers = peers.to_vec();
        peers.sort_unstable();
        let membership: Arc<Vec<_>> =
            Arc::new(peers.iter().map(|&peer| NetworkMembership { peer, time: 1, here: true }).collect());
        MembershipState {
            members: Arc::new(peers.into_iter().map(|peer| Member::alive(peer, 1, now)).collect()),
            networks: networks.iter().map(|&network| (network, membership.clone())).collect(),
        }
    }
}

/// A membership update, which is broadcast to the whole cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MemberUpdate {
    /// The member is alive, with this incarnation. Only the member itself raises that number.
    Alive(Peer, u32),
    /// The first peer, at this incarnation, is suspected by the second.
    Suspect(Peer, u32, Peer),
    /// The first peer, at this incarnation, is declared dead by the second. If they are equal, it has left.
    Dead(Peer, u32, Peer),
    /// A node has joined or left a network.
    Attends(NetworkId, NetworkMembership),
}

/// The key of an update. A newer update with the same key replaces an older one in the queue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum UpdateKey {
    Member(Peer),
    NetworkMembership(NetworkId, Peer),
}

impl MemberUpdate {
    pub(super) fn key(&self) -> UpdateKey {
        match *self {
            MemberUpdate::Alive(peer, _) | MemberUpdate::Suspect(peer, ..) | MemberUpdate::Dead(peer, ..) => {
                UpdateKey::Member(peer)
            }
            MemberUpdate::Attends(network, membership) => UpdateKey::NetworkMembership(network, membership.peer),
        }
    }
}

/// For fingerprints. Hashes only the sender, update count, message kind and sequence number.
impl<V> Hash for Packet<V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.from.hash(state);
        self.rumours.len().hash(state);
        std::mem::discriminant(&self.body).hash(state);
        self.body.number().hash(state);
    }
}
