//! Network membership. Every node tracks which networks each other node has joined, including networks that it is not
//! on.
//!
//! Follows networking.md §2.1.

use super::message::MemberUpdate;
use super::node::Gossip;
use super::queue::Queue;
use super::records::{Entry, Record, Table};
use super::{GossipOutput, Key, Member, NetworkId, Peer};
use crate::engine::Time;
use std::collections::VecDeque;
use std::sync::Arc;

/// A node's join or leave event for a network.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct NetworkMembership {
    /// The node.
    pub peer: Peer,
    /// The event's Lamport time.
    pub time: u64,
    /// True for a join, false for a leave.
    pub here: bool,
}

/// One node's state for a network.
#[derive(Clone, Debug)]
pub(super) struct Network<V> {
    /// Sorted by peer.
    pub(super) memberships: Arc<Vec<NetworkMembership>>,
    /// The records and broadcast queues, if this node has joined the network.
    pub(super) joined: Option<Joined<V>>,
    /// Tombstones for this node's records from before it left. A peer that misses the leave event still has the records.
    pub(super) left: Vec<(Key, Entry<V>)>,
}

/// The state that exists only while this node is on the network.
#[derive(Clone, Debug)]
pub(super) struct Joined<V> {
    pub(super) table: Arc<Table<V>>,
    /// Broadcasts of this node's own records, which have priority.
    pub(super) local_queue: Queue<Key, Record<V>>,
    /// Rebroadcasts of other nodes' records.
    pub(super) relay_queue: Queue<(Peer, Key), Record<V>>,
    /// Whether the first bulk sync has finished. Nothing is rebroadcast before that.
    pub(super) synced: bool,
    /// Changes to this node's records that may still be propagating, oldest first.
    pub(super) recent: VecDeque<(Time, Key)>,
}

impl<V> Default for Joined<V> {
    fn default() -> Self {
        Joined {
            table: Arc::default(),
            local_queue: Queue::default(),
            relay_queue: Queue::default(),
            synced: false,
            recent: VecDeque::new(),
        }
    }
}

impl<V> Default for Network<V> {
    fn default() -> Self {
        Network { memberships: Arc::default(), joined: None, left: Vec::new() }
    }
}

impl<V> Network<V> {
    /// Whether a node is on the network.
    pub(super) fn has(&self, peer: Peer) -> bool {
        let at = self.memberships.binary_search_by_key(&peer, |membership| membership.peer);
        at.is_ok_and(|at| self.memberships[at].here)
    }

    /// Applies a join or leave event unless it is stale. Returns whether it was applied.
    fn apply(&mut self, new: NetworkMembership) -> bool {
        match self.memberships.binary_search_by_key(&new.peer, |membership| membership.peer) {
            Ok(at) if self.memberships[at].time >= new.time => return false,
            Ok(at) => Arc::make_mut(&mut self.memberships)[at] = new,
            Err(at) if new.here => Arc::make_mut(&mut self.memberships).insert(at, new),
            Err(_) => return false,
        }
        true
    }
}

impl<V: Clone> Gossip<V> {
    /// Joins a network and starts a bulk sync with its members.
    pub fn join_network(&mut self, now: Time, network: NetworkId, out: &mut GossipOutput<V>) {
        if self.networks.entry(network).or_default().joined.is_some() {
            return;
        }
        self.announce_membership(now, network, true);
        let entry = self.networks.get_mut(&network).expect("it was just made");
        let mut table = Table::default();
        for (key, tombstone) in std::mem::take(&mut entry.left) {
            table.set(self.me, key, tombstone);
        }
        entry.joined = Some(Joined { table: Arc::new(table), ..Joined::default() });
        self.sync_all(now, network, out);
    }

    /// Leaves a network, dropping its table and deleting this node's records on all peers.
    pub fn leave_network(&mut self, now: Time, network: NetworkId) {
        let local_keys = self.records(network).filter(|(owner, ..)| *owner == self.me).map(|(_, key, _)| key);
        for key in local_keys.collect::<Vec<_>>() {
            self.delete(now, network, key);
        }
        let Some(entry) = self.networks.get_mut(&network) else { return };
        let Some(joined) = entry.joined.take() else { return };
        entry.left = Arc::unwrap_or_clone(joined.table).take_owned(self.me);
        self.announce_membership(now, network, false);
    }

    fn announce_membership(&mut self, now: Time, network: NetworkId, joined: bool) {
        self.network_clock += 1;
        let membership = NetworkMembership { peer: self.me, time: self.network_clock, here: joined };
        self.networks.get_mut(&network).expect("it is known").apply(membership);
        self.broadcast(now, MemberUpdate::Attends(network, membership));
    }

    pub(super) fn handle_network_event(
        &mut self,
        now: Time,
        id: NetworkId,
        new: NetworkMembership,
        out: &mut GossipOutput<V>,
    ) {
        self.network_clock = self.network_clock.max(new.time);
        if new.peer == self.me || !self.member(new.peer).is_some_and(Member::is_alive_or_suspect) {
            return;
        }
        if self.networks.entry(id).or_default().apply(new) {
            self.broadcast(now, MemberUpdate::Attends(id, new));
            if new.here {
                self.sync_new_member(now, id, new.peer, out);
            } else {
                self.purge_network(id, new.peer, out);
            }
        }
    }

    /// Forgets which networks a failed node was on, as NetworkDB's `deleteNodeFromNetworks` does.
    pub(super) fn forget_memberships(&mut self, peer: Peer) {
        for network in self.networks.values_mut() {
            Arc::make_mut(&mut network.memberships).retain(|membership| membership.peer != peer);
        }
    }

    pub(super) fn merge_memberships(
        &mut self,
        now: Time,
        id: NetworkId,
        remote: &Arc<Vec<NetworkMembership>>,
        out: &mut GossipOutput<V>,
    ) {
        let local = self.networks.get(&id).map(|network| network.memberships.clone()).unwrap_or_default();
        if !Arc::ptr_eq(&local, remote) && local != *remote {
            for &membership in remote.iter() {
                self.handle_network_event(now, id, membership, out);
            }
        }
    }

    /// Whether a node is known to be on a network.
    pub fn has(&self, network: NetworkId, peer: Peer) -> bool {
        self.networks.get(&network).is_some_and(|network| network.has(peer))
    }

    /// Whether this node is on the network.
    #[cfg(test)]
    pub fn attends(&self, network: NetworkId) -> bool {
        self.networks.get(&network).is_some_and(|network| network.joined.is_some())
    }
}
