//! An ordered map of sorted vectors.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::ops::{Bound, Index, RangeBounds};

/// Entries in one chunk, at most. It bounds what an insertion or a removal has to move.
const CHUNK: usize = 128;

/// A map with the iteration order and the methods of `BTreeMap`.
///
/// The entries lie in key order in a list of chunks. The last chunk is kept inline, so a small map is a single vector.
#[derive(Clone)]
pub(crate) struct SortedMap<K, V> {
    /// None of these is empty.
    earlier: Vec<Vec<(K, V)>>,
    /// Empty only if the map is.
    last: Vec<(K, V)>,
    len: usize,
}

/// The index of a chunk, and an index in it.
type Position = (usize, usize);

impl<K, V> SortedMap<K, V> {
    pub(crate) const fn new() -> Self {
        Self { earlier: Vec::new(), last: Vec::new(), len: 0 }
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub(crate) fn clear(&mut self) {
        self.earlier.clear();
        self.last.clear();
        self.len = 0;
    }

    pub(crate) fn iter(&self) -> Iter<'_, K, V> {
        Iter { front: &[], middle: &self.earlier, back: &self.last }
    }

    pub(crate) fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        IterMut { current: [].iter_mut(), chunks: self.earlier.iter_mut(), last: Some(&mut self.last) }
    }

    pub(crate) fn keys(&self) -> impl DoubleEndedIterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    pub(crate) fn values(&self) -> impl DoubleEndedIterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.iter_mut().map(|(_, value)| value)
    }

    pub(crate) fn into_keys(self) -> impl DoubleEndedIterator<Item = K> {
        self.into_iter().map(|(key, _)| key)
    }

    pub(crate) fn into_values(self) -> impl DoubleEndedIterator<Item = V> {
        self.into_iter().map(|(_, value)| value)
    }

    pub(crate) fn first_key_value(&self) -> Option<(&K, &V)> {
        self.chunk(0).first().map(|(key, value)| (key, value))
    }

    pub(crate) fn pop_first(&mut self) -> Option<(K, V)> {
        if self.is_empty() { None } else { Some(self.remove_at((0, 0))) }
    }

    pub(crate) fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.retain_dyn(&mut keep);
    }

    fn retain_dyn(&mut self, keep: &mut dyn FnMut(&K, &mut V) -> bool) {
        let mut index = 0;
        while index <= self.earlier.len() {
            let is_last = index == self.earlier.len();
            let chunk = self.chunk_mut(index);
            let before = chunk.len();
            chunk.retain_mut(|(key, value)| keep(key, value));
            let after = chunk.len();
            self.len -= before - after;
            if after == 0 {
                self.remove_chunk(index);
            }
            index += usize::from(after > 0 || is_last);
        }
    }

    #[inline]
    fn chunk(&self, index: usize) -> &[(K, V)] {
        if index < self.earlier.len() { &self.earlier[index] } else { &self.last }
    }

    #[inline]
    fn chunk_mut(&mut self, index: usize) -> &mut Vec<(K, V)> {
        if index < self.earlier.len() { &mut self.earlier[index] } else { &mut self.last }
    }

    fn remove_chunk(&mut self, index: usize) {
        if index < self.earlier.len() {
            self.earlier.remove(index);
        } else if let Some(previous) = self.earlier.pop() {
            self.last = previous;
        }
    }

    fn remove_at(&mut self, (index, at): Position) -> (K, V) {
        self.len -= 1;
        let chunk = self.chunk_mut(index);
        let entry = chunk.remove(at);
        if chunk.is_empty() {
            self.remove_chunk(index);
        }
        entry
    }

    /// Returns the entry's position, which differs from the given one if the chunk was split.
    fn insert_at(&mut self, (mut index, mut at): Position, entry: (K, V)) -> Position {
        if self.chunk(index).len() == CHUNK {
            // Keys mostly arrive in ascending order, and then the chunks stay full.
            let kept = if at == CHUNK { CHUNK } else { CHUNK / 2 };
            let upper = self.chunk_mut(index).split_off(kept);
            let lower = std::mem::replace(self.chunk_mut(index), upper);
            self.earlier.insert(index, lower);
            if at >= kept {
                (index, at) = (index + 1, at - kept);
            }
        }
        self.len += 1;
        self.chunk_mut(index).insert(at, entry);
        (index, at)
    }

    fn value_mut(&mut self, (index, at): Position) -> &mut V {
        &mut self.chunk_mut(index)[at].1
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    /// Where the key is, or else where it would be inserted.
    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Position, Position>
    where
        K: Borrow<Q>,
    {
        let (mut index, mut end) = (0, self.earlier.len());
        while index < end {
            let middle = (index + end) / 2;
            let chunk = self.earlier[middle].as_slice();
            if chunk[chunk.len() - 1].0.borrow() < key { index = middle + 1 } else { end = middle }
        }
        let chunk = self.chunk(index);
        let (mut at, mut end) = (0, chunk.len());
        while at < end {
            let middle = (at + end) / 2;
            match chunk[middle].0.borrow().cmp(key) {
                Ordering::Less => at = middle + 1,
                Ordering::Equal => return Ok((index, middle)),
                Ordering::Greater => end = middle,
            }
        }
        Err((index, at))
    }

    pub(crate) fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.search(key).is_ok()
    }

    pub(crate) fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let Ok((index, at)) = self.search(key) else { return None };
        Some(&self.chunk(index)[at].1)
    }

    pub(crate) fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        let Ok(position) = self.search(key) else { return None };
        Some(self.value_mut(position))
    }

    pub(crate) fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.search(&key) {
            Ok(position) => Some(std::mem::replace(self.value_mut(position), value)),
            Err(position) => {
                self.insert_at(position, (key, value));
                None
            }
        }
    }

    pub(crate) fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let Ok(position) = self.search(key) else { return None };
        Some(self.remove_at(position).1)
    }

    pub(crate) fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { found: self.search(&key), map: self, key }
    }

    /// The entries whose keys are in the range. A range that ends before it starts is empty.
    pub(crate) fn range<Q: Ord + ?Sized>(&self, range: impl RangeBounds<Q>) -> Iter<'_, K, V>
    where
        K: Borrow<Q>,
    {
        self.between(range.start_bound(), range.end_bound())
    }

    fn between<Q: Ord + ?Sized>(&self, start: Bound<&Q>, end: Bound<&Q>) -> Iter<'_, K, V>
    where
        K: Borrow<Q>,
    {
        let position = |key: &Q, skip: bool| match self.search(key) {
            Ok((index, at)) => (index, at + usize::from(skip)),
            Err(position) => position,
        };
        let from = match start {
            Bound::Included(key) => position(key, false),
            Bound::Excluded(key) => position(key, true),
            Bound::Unbounded => (0, 0),
        };
        let to = match end {
            Bound::Included(key) => position(key, true),
            Bound::Excluded(key) => position(key, false),
            Bound::Unbounded => (self.earlier.len(), self.last.len()),
        };
        let to = to.max(from);
        let (front, back) = (self.chunk(from.0), &self.chunk(to.0)[..to.1]);
        if from.0 == to.0 {
            Iter { front: &back[from.1..], middle: &[], back: &[] }
        } else {
            Iter { front: &front[from.1..], middle: &self.earlier[from.0 + 1..to.0], back }
        }
    }
}

/// The place of one key in a map, occupied or not.
pub(crate) struct Entry<'a, K, V> {
    map: &'a mut SortedMap<K, V>,
    key: K,
    found: Result<Position, Position>,
}

impl<'a, K, V> Entry<'a, K, V> {
    pub(crate) fn or_insert_with(self, value: impl FnOnce() -> V) -> &'a mut V {
        let position = match self.found {
            Ok(position) => position,
            Err(position) => self.map.insert_at(position, (self.key, value())),
        };
        self.map.value_mut(position)
    }

    pub(crate) fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    pub(crate) fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }
}

/// Entries in key order: those of `front`, of each chunk in `middle`, and of `back`.
pub(crate) struct Iter<'a, K, V> {
    front: &'a [(K, V)],
    middle: &'a [Vec<(K, V)>],
    back: &'a [(K, V)],
}

impl<K, V> Clone for Iter<'_, K, V> {
    fn clone(&self) -> Self {
        Self { ..*self }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        if self.front.is_empty() {
            match self.middle {
                [next, rest @ ..] => (self.front, self.middle) = (next, rest),
                [] => (self.front, self.back) = (self.back, &[]),
            }
        }
        let [(key, value), rest @ ..] = self.front else { return None };
        self.front = rest;
        Some((key, value))
    }
}

impl<K, V> DoubleEndedIterator for Iter<'_, K, V> {
    fn next_back(&mut self) -> Option<Self::Item> {
        if self.back.is_empty() {
            match self.middle {
                [rest @ .., next] => (self.back, self.middle) = (next, rest),
                [] => (self.back, self.front) = (self.front, &[]),
            }
        }
        let [rest @ .., (key, value)] = self.back else { return None };
        self.back = rest;
        Some((key, value))
    }
}

/// Entries in key order, with mutable values.
pub(crate) struct IterMut<'a, K, V> {
    current: std::slice::IterMut<'a, (K, V)>,
    chunks: std::slice::IterMut<'a, Vec<(K, V)>>,
    last: Option<&'a mut Vec<(K, V)>>,
}

impl<'a, K, V> Iterator for IterMut<'a, K, V> {
    type Item = (&'a K, &'a mut V);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some((key, value)) = self.current.next() {
                return Some((key, value));
            }
            self.current = match self.chunks.next() {
                Some(chunk) => chunk.iter_mut(),
                None => self.last.take()?.iter_mut(),
            };
        }
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = std::vec::IntoIter<(K, V)>;

    fn into_iter(mut self) -> Self::IntoIter {
        if self.earlier.is_empty() {
            return self.last.into_iter();
        }
        let mut all = Vec::with_capacity(self.len);
        for index in 0..=self.earlier.len() {
            all.append(self.chunk_mut(index));
        }
        all.into_iter()
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut SortedMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}

impl<K: Ord, V> Extend<(K, V)> for SortedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord + Borrow<Q>, Q: Ord + ?Sized, V> Index<&Q> for SortedMap<K, V> {
    type Output = V;

    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("the key is in the map")
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for SortedMap<K, V> {}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}
