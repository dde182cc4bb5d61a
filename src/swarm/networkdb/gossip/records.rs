//! The records of a network as one node holds them: Lamport times, tombstones, hiding and restoring.
//!
//! Only the owner changes a record. A record is seen while it has a value and its owner has not failed; what is hidden
//! or deleted is remembered for half an hour.
//!
//! Follows networking.md §2.1, §2.2, §2.5.

use super::alarm::Task;
use super::members::Standing;
use super::node::Gossip;
use super::timing::{ENTRY_MEMORY, RELAY_LIMIT, TELLING};
use super::{Key, NetworkId, News, Out, Peer};
use crate::engine::{Duration, Fingerprint, Time};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A record on its way.
#[derive(Clone, Debug)]
pub struct Record<V> {
    /// Whose it is.
    pub owner: Peer,
    /// Its name.
    pub key: Key,
    /// What it says, and since when.
    pub entry: Entry<V>,
}

/// What a record says.
#[derive(Clone, Debug)]
pub struct Entry<V> {
    /// The Lamport time of the change; the higher one holds.
    pub time: u64,
    /// None: it was deleted.
    pub value: Option<Arc<V>>,
    /// When it is forgotten; never, while it can be seen.
    pub until: Time,
}

impl<V> Entry<V> {
    fn is_seen(&self) -> bool {
        self.until == Time::MAX && self.value.is_some()
    }
}

/// All records of a network, by owner.
#[derive(Clone, Debug)]
pub struct Table<V> {
    entries: BTreeMap<(Peer, Key), Entry<V>>,
    /// A sum over all records that have a value: tables with the same sum say the same.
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

    /// The part of the digest that is one owner's, without some of its records.
    pub(super) fn digest_of(&self, owner: Peer, without: &[Key]) -> u64 {
        let owned = self.entries.range((owner, Key(0, 0))..=(owner, Key(u8::MAX, u128::MAX)));
        let counted = owned.filter(|((_, key), _)| !without.contains(key));
        counted.fold(0, |sum, (&(_, key), entry)| sum.wrapping_add(share(owner, key, entry)))
    }

    pub(super) fn set(&mut self, owner: Peer, key: Key, entry: Entry<V>) {
        self.digest = self.digest.wrapping_add(share(owner, key, &entry));
        if let Some(old) = self.entries.insert((owner, key), entry) {
            self.digest = self.digest.wrapping_sub(share(owner, key, &old));
        }
    }

    fn owned(&mut self, owner: Peer) -> impl Iterator<Item = (Key, &mut Entry<V>)> {
        let range = (owner, Key(0, 0))..=(owner, Key(u8::MAX, u128::MAX));
        self.entries.range_mut(range).map(|(&(_, key), entry)| (key, entry))
    }

    /// Removes and returns an owner's entries, tombstones included.
    pub(super) fn take_owned(&mut self, owner: Peer) -> Vec<(Key, Entry<V>)> {
        self.digest = self.digest.wrapping_sub(self.digest_of(owner, &[]));
        let keys: Vec<Key> = self.owned(owner).map(|(key, _)| key).collect();
        keys.into_iter().filter_map(|key| Some((key, self.entries.remove(&(owner, key))?))).collect()
    }

    fn forget(&mut self, now: Time) {
        let digest = &mut self.digest;
        self.entries.retain(|&(owner, key), entry| {
            let keep = entry.until > now;
            if !keep {
                *digest = digest.wrapping_sub(share(owner, key, entry));
            }
            keep
        });
    }
}

/// What a record adds to its table's digest.
fn share<V>(owner: Peer, key: Key, entry: &Entry<V>) -> u64 {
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
    /// Creates one of this node's own records, or changes it. Nothing happens on a network that this node is not on.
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
        let until = if value.is_some() { Time::MAX } else { now + ENTRY_MEMORY };
        let entry = Entry { time: self.record_clock, value, until };
        Arc::make_mut(&mut joined.table).set(self.me, key, entry.clone());
        joined.own.push(key, Record { owner: self.me, key, entry });
        joined.recent.push_back((now, key));
        while joined.recent.front().is_some_and(|(told, _)| now - *told >= TELLING) {
            joined.recent.pop_front();
        }
        self.alarms.tick(Task::Records, now);
    }

    /// The records of a network that this node sees, its own included, by owner and key.
    pub fn records(&self, network: NetworkId) -> impl Iterator<Item = (Peer, Key, &Arc<V>)> {
        let joined = self.networks.get(&network).and_then(|network| network.joined.as_ref());
        let entries = joined.into_iter().flat_map(|joined| &joined.table.entries);
        let seen = entries.filter(|(_, entry)| entry.is_seen());
        seen.filter_map(|(&(owner, key), entry)| Some((owner, key, entry.value.as_ref()?)))
    }

    /// The Lamport time of a record, seen or not.
    pub fn record_time(&self, network: NetworkId, owner: Peer, key: Key) -> Option<u64> {
        let joined = self.networks.get(&network)?.joined.as_ref()?;
        joined.table.get(owner, key).map(|entry| entry.time)
    }

    /// Takes in a record of another node and passes it on if it is news.
    pub(super) fn hear_record(
        &mut self,
        now: Time,
        id: NetworkId,
        record: &Record<V>,
        from_sync: bool,
        out: &mut Out<V>,
    ) {
        let Record { owner, key, ref entry } = *record;
        self.record_clock = self.record_clock.max(entry.time);
        let standing = self.member(owner).map(|member| member.standing);
        if matches!(standing, None | Some(Standing::Left)) {
            return;
        }
        let Some(network) = self.networks.get_mut(&id).filter(|network| network.has(owner)) else { return };
        let Some(joined) = network.joined.as_mut().filter(|_| owner != self.me) else { return };
        let old = joined.table.get(owner, key).filter(|old| old.until > now);
        if old.is_some_and(|old| old.time >= entry.time) || entry.until <= now {
            return;
        }
        let (was_known, was_seen) = (old.is_some(), old.is_some_and(Entry::is_seen));
        let mut entry = entry.clone();
        if entry.value.is_some() {
            let hidden = standing == Some(Standing::Failed);
            entry.until = if hidden { entry.until.min(now + ENTRY_MEMORY) } else { Time::MAX };
        }
        let news = match &entry.value {
            Some(value) if entry.is_seen() => {
                let news = if was_seen { News::Changed } else { News::Appeared };
                Some(news(id, owner, key, value.clone()))
            }
            _ if was_seen => Some(News::Vanished(id, owner, key)),
            _ => None,
        };
        out.news.extend(news);
        // A deletion of something never known may be an echo: only a sync can tell of one that was truly missed.
        let echo = entry.value.is_none() && !was_known;
        let recent = from_sync && entry.until - now > Duration::from_nanos(ENTRY_MEMORY.as_nanos() / 6);
        let relay = joined.synced && (!echo || recent) && !(from_sync && joined.relayed.len() > RELAY_LIMIT);
        Arc::make_mut(&mut joined.table).set(owner, key, entry.clone());
        if relay && !self.is_told_by_all {
            joined.relayed.push((owner, key), Record { owner, key, entry });
            self.alarms.tick(Task::Records, now);
        }
    }

    /// Takes in a whole table of another node.
    pub(super) fn merge_table(&mut self, now: Time, id: NetworkId, theirs: &Arc<Table<V>>, out: &mut Out<V>) {
        let Some(joined) = self.networks.get(&id).and_then(|network| network.joined.as_ref()) else { return };
        if joined.table.digest == theirs.digest {
            return;
        }
        for (&(owner, key), entry) in &theirs.entries {
            self.hear_record(now, id, &Record { owner, key, entry: entry.clone() }, true, out);
        }
    }

    /// An owner has failed: its records can be seen no more, but are remembered.
    pub(super) fn hide(&mut self, now: Time, owner: Peer, out: &mut Out<V>) {
        self.change_owned(owner, |id, key, entry| {
            if entry.is_seen() {
                entry.until = now + ENTRY_MEMORY;
                out.news.push(News::Vanished(id, owner, key));
            }
        });
    }

    /// An owner is back: what is remembered of it can be seen again at once.
    pub(super) fn restore(&mut self, now: Time, owner: Peer, out: &mut Out<V>) {
        self.change_owned(owner, |id, key, entry| {
            if let Some(value) = entry.value.as_ref().filter(|_| entry.until > now) {
                entry.until = Time::MAX;
                out.news.push(News::Appeared(id, owner, key, value.clone()));
            }
        });
    }

    /// An owner is gone for good.
    pub(super) fn purge(&mut self, owner: Peer, out: &mut Out<V>) {
        let networks: Vec<NetworkId> = self.networks.keys().copied().collect();
        for id in networks {
            self.purge_network(id, owner, out);
        }
    }

    /// Drops the records of an owner that has left a network. As in NetworkDB's `deleteNodeNetworkEntries`, no tombstones
    /// stay: the leave event may arrive after records that the owner wrote when it had already rejoined.
    pub(super) fn purge_network(&mut self, id: NetworkId, owner: Peer, out: &mut Out<V>) {
        let Some(joined) = self.networks.get_mut(&id).and_then(|network| network.joined.as_mut()) else { return };
        let seen = Arc::make_mut(&mut joined.table).take_owned(owner).into_iter().filter(|(_, entry)| entry.is_seen());
        out.news.extend(seen.map(|(key, _)| News::Vanished(id, owner, key)));
    }

    /// Changes when entries are forgotten, which no digest counts.
    fn change_owned(&mut self, owner: Peer, mut change: impl FnMut(NetworkId, Key, &mut Entry<V>)) {
        for (&id, network) in &mut self.networks {
            let Some(joined) = network.joined.as_mut().filter(|_| !network.attendance.is_empty()) else { continue };
            for (key, entry) in Arc::make_mut(&mut joined.table).owned(owner) {
                change(id, key, entry);
            }
        }
    }

    /// Forgets what was deleted or hidden long ago.
    pub(super) fn forget_entries(&mut self, now: Time) {
        for joined in self.networks.values_mut().filter_map(|network| network.joined.as_mut()) {
            if joined.table.entries.values().any(|entry| entry.until <= now) {
                Arc::make_mut(&mut joined.table).forget(now);
            }
        }
    }
}
