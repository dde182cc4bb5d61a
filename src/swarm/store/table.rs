//! A copy-on-write table indexed by small typed keys.
//!
//! Rows form chunks, chunks form blocks, and blocks form groups, all behind `Arc`. A clone copies two pointers. The first
//! change after it copies the list of groups, and one group, block and chunk. Empty chunks and blocks are freed.

pub use crate::swarm::object::key::Key;
use std::marker::PhantomData;
use std::sync::Arc;

/// Number of rows per chunk, of chunks per block, and of blocks per group.
const FANOUT: usize = 16;

type Chunk<T> = [Option<T>; FANOUT];
type Block<T> = [Option<Arc<Chunk<T>>>; FANOUT];
type Group<T> = [Option<Arc<Block<T>>>; FANOUT];
type GroupList<T> = Vec<Option<Arc<Group<T>>>>;

/// A map from sequential keys to rows. Keys are never reused.
#[derive(Clone, Debug)]
pub struct Table<K, T> {
    blocks: Blocks<T>,
    next: usize,
    len: usize,
    key: PhantomData<K>,
}

/// The first block is stored inline, because most tables need no other.
#[derive(Clone, Debug)]
struct Blocks<T> {
    first: Option<Arc<Block<T>>>,
    rest: Option<Arc<GroupList<T>>>,
}

impl<T> Blocks<T> {
    fn rest(&self) -> &[Option<Arc<Group<T>>>] {
        self.rest.as_ref().map_or(&[], |rest| rest)
    }

    /// A block, which may be empty, or `None` if it is out of range.
    #[inline]
    fn get(&self, block: usize) -> Option<Option<&Block<T>>> {
        let Some(index) = block.checked_sub(1) else { return Some(self.first.as_deref()) };
        Some(self.rest().get(index / FANOUT)?.as_ref().and_then(|group| group[index % FANOUT].as_deref()))
    }

    /// The entry for a block, growing the list if needed.
    #[inline]
    fn entry_mut(&mut self, block: usize) -> &mut Option<Arc<Block<T>>> {
        if block == 0 { &mut self.first } else { self.rest_entry_mut(block - 1) }
    }

    #[inline(never)]
    fn rest_entry_mut(&mut self, index: usize) -> &mut Option<Arc<Block<T>>> {
        let rest = Arc::make_mut(self.rest.get_or_insert_default());
        while rest.len() <= index / FANOUT {
            rest.push(None);
        }
        let group = rest[index / FANOUT].get_or_insert_with(|| Arc::new([const { None }; FANOUT]));
        &mut Arc::make_mut(group)[index % FANOUT]
    }
}

/// Splits an index into (block, chunk, row).
fn split_index(index: usize) -> (usize, usize, usize) {
    (index / (FANOUT * FANOUT), index / FANOUT % FANOUT, index % FANOUT)
}

impl<K: Key, T: Clone> Default for Table<K, T> {
    fn default() -> Self {
        Self { blocks: Blocks { first: None, rest: None }, next: 0, len: 0, key: PhantomData }
    }
}

impl<K: Key, T: Clone> Table<K, T> {
    /// The key for the next new row.
    pub fn next_key(&self) -> K {
        K::from_index(self.next)
    }

    /// The number of rows.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether the table has no rows.
    #[cfg(test)]
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns the row, if it exists.
    pub fn get(&self, key: K) -> Option<&T> {
        let (block, chunk, row) = split_index(key.index());
        self.blocks.get(block)??[chunk].as_ref()?[row].as_ref()
    }

    /// Inserts or replaces a row. A new key must be greater than all previous ones.
    pub fn put(&mut self, key: K, value: T) {
        let (block, chunk, row) = split_index(key.index());
        let chunks =
            Arc::make_mut(self.blocks.entry_mut(block).get_or_insert_with(|| Arc::new([const { None }; FANOUT])));
        let rows = Arc::make_mut(chunks[chunk].get_or_insert_with(|| Arc::new([const { None }; FANOUT])));
        if rows[row].replace(value).is_none() {
            self.len += 1;
        }
        self.next = self.next.max(key.index() + 1);
    }

    /// Puts or removes a row, and returns the previous one.
    pub(super) fn replace(&mut self, key: K, value: Option<T>) -> Option<T> {
        let Some(value) = value else { return self.remove(key) };
        let old = self.get(key).cloned();
        self.put(key, value);
        old
    }

    /// Modifies a row in place, copying its chunk if it is shared.
    pub fn update<R>(&mut self, key: K, change: impl FnOnce(&mut T) -> R) -> Option<R> {
        self.get(key)?;
        let (block, chunk, row) = split_index(key.index());
        let chunks = Arc::make_mut(self.blocks.entry_mut(block).as_mut()?);
        Arc::make_mut(chunks[chunk].as_mut()?)[row].as_mut().map(change)
    }

    /// Removes and returns a row.
    pub fn remove(&mut self, key: K) -> Option<T> {
        self.get(key)?;
        let (block, chunk, row) = split_index(key.index());
        let chunks = Arc::make_mut(self.blocks.entry_mut(block).as_mut()?);
        let rows = Arc::make_mut(chunks[chunk].as_mut()?);
        let value = rows[row].take();
        self.len -= 1;
        if rows.iter().all(Option::is_none) {
            chunks[chunk] = None;
            if chunks.iter().all(Option::is_none) {
                *self.blocks.entry_mut(block) = None;
            }
        }
        value
    }

    /// Iterates over keys and rows in key order.
    pub fn iter(&self) -> impl Iterator<Item = (K, &T)> {
        let mut rows = Rows::new(&self.blocks);
        std::iter::from_fn(move || rows.next().map(|value| (K::from_index(rows.index()), value)))
    }

    /// Iterates over rows in key order.
    pub fn values(&self) -> impl Iterator<Item = &T> {
        Rows::new(&self.blocks)
    }
}

/// Iterator over a table's rows. A concrete type compiles faster than nested `flat_map`s, which are instantiated at
/// every use.
struct Rows<'a, T> {
    blocks: &'a Blocks<T>,
    /// Number of chunks entered or skipped so far.
    chunks: usize,
    /// The rest of the current chunk.
    rest: std::slice::Iter<'a, Option<T>>,
}

impl<'a, T> Rows<'a, T> {
    fn new(blocks: &'a Blocks<T>) -> Self {
        Self { blocks, chunks: 0, rest: [].iter() }
    }

    /// The index of the row that was returned last.
    fn index(&self) -> usize {
        self.chunks * FANOUT - self.rest.len() - 1
    }
}

impl<'a, T> Iterator for Rows<'a, T> {
    type Item = &'a T;

    #[inline(never)]
    fn next(&mut self) -> Option<&'a T> {
        loop {
            if let Some(row) = self.rest.find_map(Option::as_ref) {
                return Some(row);
            }
            let Some(block) = self.blocks.get(self.chunks / FANOUT)? else {
                self.chunks += FANOUT;
                continue;
            };
            if let Some(chunk) = &block[self.chunks % FANOUT] {
                self.rest = chunk.iter();
            }
            self.chunks += 1;
        }
    }
}

impl<K: Key, T> Table<K, Arc<T>> {
    /// Whether the tables are unchanged clones of each other.
    pub(crate) fn is_shared_with(&self, other: &Self) -> bool {
        self.blocks.first.as_ref().map(Arc::as_ptr) == other.blocks.first.as_ref().map(Arc::as_ptr)
            && self.blocks.rest.as_ref().map(Arc::as_ptr) == other.blocks.rest.as_ref().map(Arc::as_ptr)
    }

    /// Reports the keys of rows that were added, replaced or removed. Parts that the tables share are skipped.
    pub(crate) fn diff(&self, old: &Self, report: &mut dyn FnMut(K)) {
        let mut diff_block = |block: usize, new: Option<&Block<Arc<T>>>, old: Option<&Block<Arc<T>>>| {
            each_unshared(entries(new), entries(old), |chunk, new, old| {
                each_unshared(entries(new), entries(old), |row, _, _| {
                    report(K::from_index((block * FANOUT + chunk) * FANOUT + row))
                });
            });
        };
        each_unshared(
            std::slice::from_ref(&self.blocks.first),
            std::slice::from_ref(&old.blocks.first),
            &mut diff_block,
        );
        each_unshared(self.blocks.rest(), old.blocks.rest(), |group, new, old| {
            each_unshared(entries(new), entries(old), |index, new, old| {
                diff_block(group * FANOUT + index + 1, new, old);
            });
        });
    }
}

fn entries<T>(part: Option<&[T; FANOUT]>) -> &[T] {
    match part {
        Some(part) => part,
        None => &[],
    }
}

fn each_unshared<T>(a: &[Option<Arc<T>>], b: &[Option<Arc<T>>], mut visit: impl FnMut(usize, Option<&T>, Option<&T>)) {
    for at in 0..a.len().max(b.len()) {
        let (a, b) = (a.get(at).and_then(Option::as_deref), b.get(at).and_then(Option::as_deref));
        if a.map(std::ptr::from_ref) != b.map(std::ptr::from_ref) {
            visit(at, a, b);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::object::TaskKey;

    #[test]
    fn empty_chunks_are_freed() {
        let mut table: Table<TaskKey, u32> = Table::default();
        for value in 0..1000 {
            table.put(TaskKey(value), value);
        }
        for key in 0..999 {
            table.remove(TaskKey(key));
        }
        assert_eq!(table.iter().collect::<Vec<_>>(), [(TaskKey(999), &999)]);
        let blocks = table.blocks.rest().iter().flatten().flat_map(|group| group.iter()).chain([&table.blocks.first]);
        assert_eq!(blocks.flatten().flat_map(|block| block.iter().flatten()).count(), 1);
        table.remove(TaskKey(999));
        table.put(table.next_key(), 7);
        assert_eq!((table.len(), table.get(TaskKey(1000))), (1, Some(&7)));
    }

    #[test]
    fn a_diff_reports_the_changed_rows_of_every_block() {
        let mut table: Table<TaskKey, Arc<u32>> = Table::default();
        (0..600).for_each(|key| table.put(TaskKey(key), Arc::new(key)));
        let before = table.clone();
        table.put(TaskKey(255), Arc::new(0));
        table.remove(TaskKey(256));
        table.put(TaskKey(11_000), Arc::new(0));
        for (new, old) in [(&table, &before), (&before, &table)] {
            let mut changed = Vec::new();
            new.diff(old, &mut |key| changed.push(key.0));
            assert_eq!(changed, [255, 256, 11_000]);
            assert_eq!(table.iter().last().map(|(key, _)| key.0), Some(11_000));
        }
        assert_eq!((before.values().count(), before.get(TaskKey(256))), (600, Some(&Arc::new(256))));
    }

    #[test]
    fn rows_are_found_by_key_and_copies_are_independent() {
        let mut table: Table<TaskKey, u32> = Table::default();
        for value in 0..100 {
            let key = table.next_key();
            table.put(key, value);
        }
        let before = table.clone();
        table.update(TaskKey(40), |value| *value = 1000);
        assert_eq!(table.remove(TaskKey(41)), Some(41));
        assert_eq!(table.remove(TaskKey(41)), None);
        assert_eq!((table.get(TaskKey(40)), table.get(TaskKey(41)), table.len()), (Some(&1000), None, 99));
        assert_eq!((before.get(TaskKey(40)), before.get(TaskKey(41)), before.len()), (Some(&40), Some(&41), 100));
        assert_eq!(table.next_key(), TaskKey(100), "keys are not used again");
        assert_eq!(
            table.iter().map(|(key, _)| key.0).collect::<Vec<_>>(),
            (0..100).filter(|k| *k != 41).collect::<Vec<_>>()
        );
    }
}
