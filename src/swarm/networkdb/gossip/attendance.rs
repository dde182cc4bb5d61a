//! Network membership. Every node tracks which networks each other node has joined, including networks that it is not
//! on.
//!
//! Follows networking.md §2.1.

use super::message::Rumour;
use super::node::Gossip;
use super::queue::Queue;
use super::records::{Entry, Record, Table};
use super::{Key, NetworkId, Out, Peer};
use crate::engine::Time;
use std::collections::VecDeque;
use std::sync::Arc;

/// A node's join or leave event for a network.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Attendance {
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
    pub(super) attendance: Arc<Vec<Attendance>>,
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
    pub(super) own: Queue<Key, Record<V>>,
    /// Rebroadcasts of other nodes' records.
    pub(super) relayed: Queue<(Peer, Key), Record<V>>,
    /// Whether the first bulk sync has finished. Nothing is rebroadcast before that.
    pub(super) synced: bool,
    /// Changes of its own records that may still be propagating, oldest first.
    pub(super) recent: VecDeque<(Time, Key)>,
}

impl<V> Default for Joined<V> {
    fn default() -> Self {
        Joined {
            table: Arc::default(),
            own: Queue::default(),
            relayed: Queue::default(),
            synced: false,
            recent: VecDeque::new(),
        }
    }
}

impl<V> Default for Network<V> {
    fn default() -> Self {
        Network { attendance: Arc::default(), joined: None, left: Vec::new() }
    }
}

impl<V> Network<V> {
    /// Whether a node is on the network.
    pub(super) fn has(&self, peer: Peer) -> bool {
        let at = self.attendance.binary_search_by_key(&peer, |attendance| attendance.peer);
        at.is_ok_and(|at| self.attendance[at].here)
    }

    /// Applies a join or leave event unless it is stale. Returns whether it was applied.
    fn note(&mut self, new: Attendance) -> bool {
        match self.attendance.binary_search_by_key(&new.peer, |attendance| attendance.peer) {
            Ok(at) if self.attendance[at].time >= new.time => return false,
            Ok(at) => Arc::make_mut(&mut self.attendance)[at] = new,
            Err(at) if new.here => Arc::make_mut(&mut self.attendance).insert(at, new),
            Err(_) => return false,
        }
        true
    }
}

impl<V: Clone> Gossip<V> {
    /// Joins a network and starts a bulk sync with its members.
    pub fn join_network(&mut self, now: Time, network: NetworkId, out: &mut Out<V>) {
        if self.networks.entry(network).or_default().joined.is_some() {
            return;
        }
        self.attend(now, network, true);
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
        let own = self.records(network).filter(|(owner, ..)| *owner == self.me).map(|(_, key, _)| key);
        for key in own.collect::<Vec<_>>() {
            self.delete(now, network, key);
        }
        let Some(entry) = self.networks.get_mut(&network) else { return };
        let Some(joined) = entry.joined.take() else { return };
        entry.left = Arc::unwrap_or_clone(joined.table).take_owned(self.me);
        self.attend(now, network, false);
    }

    fn attend(&mut self, now: Time, network: NetworkId, here: bool) {
        self.network_clock += 1;
        let attendance = Attendance { peer: self.me, time: self.network_clock, here };
        self.networks.get_mut(&network).expect("it is known").note(attendance);
        self.tell(now, Rumour::Attends(network, attendance));
    }

    pub(super) fn hear_attends(&mut self, now: Time, id: NetworkId, new: Attendance, out: &mut Out<V>) {
        self.network_clock = self.network_clock.max(new.time);
        if new.peer == self.me || self.member(new.peer).is_none() {
            return;
        }
        if self.networks.entry(id).or_default().note(new) {
            self.tell(now, Rumour::Attends(id, new));
            if new.here {
                self.greet(now, id, new.peer, out);
            } else {
                self.purge_network(id, new.peer, out);
            }
        }
    }

    pub(super) fn merge_attendance(
        &mut self,
        now: Time,
        id: NetworkId,
        theirs: &Arc<Vec<Attendance>>,
        out: &mut Out<V>,
    ) {
        let ours = self.networks.get(&id).map(|network| network.attendance.clone()).unwrap_or_default();
        if !Arc::ptr_eq(&ours, theirs) && ours != *theirs {
            for &attendance in theirs.iter() {
                self.hear_attends(now, id, attendance, out);
            }
        }
    }

    /// Whether a node is known to be on a network.
    pub fn has(&self, network: NetworkId, peer: Peer) -> bool {
        self.networks.get(&network).is_some_and(|network| network.has(peer))
    }

    /// Whether this node is on the network.
    pub fn attends(&self, network: NetworkId) -> bool {
        self.networks.get(&network).is_some_and(|network| network.joined.is_some())
    }
}
