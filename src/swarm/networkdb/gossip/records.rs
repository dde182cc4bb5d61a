//! One node's tables of records, with Lamport times and tombstones.
//!
//! Only a record's owner changes it. A record is accepted only while its owner is known to be on the network. Tombstones
//! are reaped after 30 minutes.
//!
//! Follows networking.md §2.1, §2.2, §2.5.

use super::members::MemberState;
use super::node::Gossip;
use super::timers::TimerKind;
use super::timing::{ENTRY_REAP_TIME, PROPAGATION_WINDOW, RELAY_LIMIT};
use super::{GossipEvent, GossipOutput, Key, NetworkId, Peer};
use crate::engine::{Duration, Fingerprint, Time};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A record as it is gossiped.
#[derive(Clone, Debug)]
pub struct Record<V> {
    /// The node that owns it.
    pub owner: Peer,
    /// Its key.
    pub key: Key,
    /// Its value and version.
    pub entry: Entry<V>,
}

/// A record's value and version.
#[derive(Clone, Debug)]
pub struct Entry<V> {
    /// The Lamport time of the change. The higher one wins.
    pub time: u64,
    /// `None` for a tombstone.
    pub value: Option<Arc<V>>,
    /// When it is reaped; [`Time::MAX`] while it is visible.
    pub until: Time,
}

impl<V> Entry<V> {
    fn is_visible(&self) -> bool {
        self.until == Time::MAX && self.value.is_some()
    }
}

/// All records of a network, by owner.
#[derive(Clone, Debug)]
pub struct Table<V> {
    entries: BTreeMap<(Peer, Key), Entry<V>>,
    /// A checksum of all records that have a value, for comparing tables.
    digest: u64,
}

impl<V> Default for Table<V> {
    fn default() -> Self {
        Table { entries: BTreeMap::new(), digest: 0 }
    }
}

impl<V> Table<V> {
    pub(super) fn digest(&self) -> u64 {
        self.digest
    }

    pub(super) fn get(&self, owner: Peer, key: Key) -> Option<&Entry<V>> {
        self.entries.get(&(owner, key))
    }

    /// The digest of one owner's records, excluding some keys.
    pub(super) fn digest_of(&self, owner: Peer, without: &[Key]) -> u64 {
        let owned = self.entries.range((owner, Key(0, 0))..=(owner, Key(u8::MAX, u128::MAX)));
        let counted = owned.filter(|((_, key), _)| !without.contains(key));
        counted.fold(0, |sum, (&(_, key), entry)| sum.wrapping_add(digest_term(owner, key, entry)))
    }

    pub(super) fn set(&mut self, owner: Peer, key: Key, entry: Entry<V>) {
        self.digest = self.digest.wrapping_add(digest_term(owner, key, &entry));
        if let Some(old) = self.entries.insert((owner, key), entry) {
            self.digest = self.digest.wrapping_sub(digest_term(owner, key, &old));
        }
    }

    /// Removes and returns an owner's entries, tombstones included.
    pub(super) fn take_owned(&mut self, owner: Peer) -> Vec<(Key, Entry<V>)> {
        self.digest = self.digest.wrapping_sub(self.digest_of(owner, &[]));
        let owned = self.entries.range((owner, Key(0, 0))..=(owner, Key(u8::MAX, u128::MAX)));
        let keys: Vec<Key> = owned.map(|(&(_, key), _)| key).collect();
        keys.into_iter().filter_map(|key| Some((key, self.entries.remove(&(owner, key))?))).collect()
    }

    fn reap(&mut self, now: Time) {
        let digest = &mut self.digest;
        self.entries.retain(|&(owner, key), entry| {
            let keep = entry.until > now;
            if !keep {
                *digest = digest.wrapping_sub(digest_term(owner, key, entry));
            }
            keep
        });
    }
}

/// A record's contribution to its table's digest.
fn digest_term<V>(owner: Peer, key: Key, entry: &Entry<V>) -> u64 {
    if entry.value.is_none() {
        return 0;
    }
    let mut sum = Fingerprint::new();
    sum.fold(u64::from(owner.host) << 32 | u64::from(owner.start));
    sum.fold_hash(&key);
    sum.fold(entry.time);
    sum.as_u64()
}

impl<V: Clone> Gossip<V> {
    /// Creates or updates one of this node's records. Does nothing if the node is not on the network.
    pub fn put(&mut self, now: Time, network: NetworkId, key: Key, value: Arc<V>) {
        self.write(now, network, key, Some(value));
    }

    /// Deletes one of this node's own records.
    pub fn delete(&mut self, now: Time, network: NetworkId, key: Key) {
        self.write(now, network, key, None);
    }

    fn write(&mut self, now: Time, network: NetworkId, key: Key, value: Option<Arc<V>>) {
        let Some(joined) = self.networks.get_mut(&network).and_then(|network| network.joined.as_mut()) else { return };
        self.record_clock += 1;
        let until = if value.is_some() { Time::MAX } else { now + ENTRY_REAP_TIME };
        let entry = Entry { time: self.record_clock, value, until };
        Arc::make_mut(&mut joined.table).set(self.me, key, entry.clone());
        joined.local_queue.push(key, Record { owner: self.me, key, entry });
        joined.recent.push_back((now, key));
        while joined.recent.front().is_some_and(|(changed_at, _)| now - *changed_at >= PROPAGATION_WINDOW) {
            joined.recent.pop_front();
        }
        self.timers.tick(TimerKind::RecordGossip, now);
    }

    /// The visible records of a network, including this node's own, sorted by owner and key.
    pub fn records(&self, network: NetworkId) -> impl Iterator<Item = (Peer, Key, &Arc<V>)> {
        let joined = self.networks.get(&network).and_then(|network| network.joined.as_ref());
        let entries = joined.into_iter().flat_map(|joined| &joined.table.entries);
        let visible = entries.filter(|(_, entry)| entry.is_visible());
        visible.filter_map(|(&(owner, key), entry)| Some((owner, key, entry.value.as_ref()?)))
    }

    /// The Lamport time of a record, even if it is deleted.
    #[cfg(test)]
    pub fn record_time(&self, network: NetworkId, owner: Peer, key: Key) -> Option<u64> {
        let joined = self.networks.get(&network)?.joined.as_ref()?;
        joined.table.get(owner, key).map(|entry| entry.time)
    }

    /// Applies another node's record, and rebroadcasts it if it is new.
    pub(super) fn handle_record(
        &mut self,
        now: Time,
        id: NetworkId,
        record: &Record<V>,
        from_sync: bool,
        out: &mut GossipOutput<V>,
    ) {
        let Record { owner, key, ref entry } = *record;
        self.record_clock = self.record_clock.max(entry.time);
        let owner_state = self.member(owner).map(|member| member.standing);
        if matches!(owner_state, None | Some(MemberState::Left)) {
            return;
        }
        let Some(network) = self.networks.get_mut(&id).filter(|network| network.has(owner)) else { return };
        let Some(joined) = network.joined.as_mut().filter(|_| owner != self.me) else { return };
        let old = joined.table.get(owner, key).filter(|old| old.until > now);
        if old.is_some_and(|old| old.time >= entry.time) || entry.until <= now {
            return;
        }
        let (was_known, was_visible) = (old.is_some(), old.is_some_and(Entry::is_visible));
        let entry = entry.clone();
        let event = match &entry.value {
            Some(value) if entry.is_visible() => {
                let event = if was_visible { GossipEvent::Changed } else { GossipEvent::Appeared };
                Some(event(id, owner, key, value.clone()))
            }
            _ if was_visible => Some(GossipEvent::Vanished(id, owner, key)),
            _ => None,
        };
        out.events.extend(event);
        // A tombstone for an unknown record may be a stale echo. Rebroadcast it only if it is recent and came from a
        // bulk sync.
        let echo = entry.value.is_none() && !was_known;
        let recent = from_sync && entry.until - now > Duration::from_nanos(ENTRY_REAP_TIME.as_nanos() / 6);
        let relay = joined.synced && (!echo || recent) && !(from_sync && joined.relay_queue.len() > RELAY_LIMIT);
        Arc::make_mut(&mut joined.table).set(owner, key, entry.clone());
        if relay && !self.suppress_rebroadcast {
            joined.relay_queue.push((owner, key), Record { owner, key, entry });
            self.timers.tick(TimerKind::RecordGossip, now);
        }
    }

    /// Merges a table from a bulk sync.
    pub(super) fn merge_table(&mut self, now: Time, id: NetworkId, remote: &Arc<Table<V>>, out: &mut GossipOutput<V>) {
        let Some(joined) = self.networks.get(&id).and_then(|network| network.joined.as_ref()) else { return };
        if joined.table.digest == remote.digest {
            return;
        }
        for (&(owner, key), entry) in &remote.entries {
            self.handle_record(now, id, &Record { owner, key, entry: entry.clone() }, true, out);
        }
    }

    /// Deletes all records of an owner that has failed or left.
    pub(super) fn purge(&mut self, owner: Peer, out: &mut GossipOutput<V>) {
        let networks: Vec<NetworkId> = self.networks.keys().copied().collect();
        for id in networks {
            self.purge_network(id, owner, out);
        }
    }

    /// Drops the records of an owner that has left a network. As in NetworkDB's `deleteNodeNetworkEntries`, no tombstones
    /// stay: the leave event may arrive after records that the owner wrote when it had already rejoined.
    pub(super) fn purge_network(&mut self, id: NetworkId, owner: Peer, out: &mut GossipOutput<V>) {
        let Some(joined) = self.networks.get_mut(&id).and_then(|network| network.joined.as_mut()) else { return };
        let visible =
            Arc::make_mut(&mut joined.table).take_owned(owner).into_iter().filter(|(_, entry)| entry.is_visible());
        out.events.extend(visible.map(|(key, _)| GossipEvent::Vanished(id, owner, key)));
    }

    /// Reaps expired tombstones.
    pub(super) fn reap_entries(&mut self, now: Time) {
        for joined in self.networks.values_mut().filter_map(|network| network.joined.as_mut()) {
            if joined.table.entries.values().any(|entry| entry.until <= now) {
                Arc::make_mut(&mut joined.table).reap(now);
            }
        }
    }
}
