//! Tie-breaking where SwarmKit depends on Go's map iteration order.
//!
//! That order is random but not uniform. A map with up to eight entries stores each in the first free of eight slots,
//! and iteration starts at a random slot and wraps around. Of two entries, the first therefore comes first seven times
//! in eight (recorded: nine in ten). A map that has ever held more than eight entries is ordered by hash and never
//! shrinks, so all orders are equally likely.
//!
//! Source: control-plane.md §3.3-§3.5, every "[unspecified]"; §15; Go's `internal/runtime/maps`, whose groups have eight
//! slots as the buckets before them had.

use crate::engine::Stream;
use crate::swarm::object::NodeKey;
use std::sync::Arc;

/// Number of slots in one group of a Go map.
pub(super) const GROUP: usize = 8;

/// How ties that real Swarm leaves to Go's map order are broken.
#[derive(Clone, Debug)]
#[allow(clippy::large_enum_variant, reason = "there is one a leader")]
pub enum Ties {
    /// The natural order: nodes by hostname (digit runs as numbers), then id; tasks by service name, slot, then age;
    /// branches by label value.
    Natural,
    /// A new random order for each iteration, as in Go.
    Shuffled(Stream),
}

impl Ties {
    /// Whether ties are broken by the natural order.
    pub(super) fn are_natural(&self) -> bool {
        matches!(self, Ties::Natural)
    }

    /// Reorders `items` from insertion order to Go's map iteration order, unless ties are natural. `grown` means that
    /// the map has held more than eight entries.
    pub(super) fn map_order<T>(&mut self, items: &mut [T], grown: bool) {
        let Ties::Shuffled(stream) = self else { return };
        if grown || items.len() > GROUP {
            stream.shuffle(items);
        } else {
            let begin = stream.below(GROUP as u64) as usize;
            // Starting at an empty slot wraps around to the first entry.
            items.rotate_left(if begin < items.len() { begin } else { 0 });
        }
    }

    /// Like [`Self::map_order`] for the nodes. The natural order is shared rather than copied.
    pub(super) fn nodes(&mut self, natural: &Arc<Vec<NodeKey>>, slots: &MapSlots) -> Arc<Vec<NodeKey>> {
        let Ties::Shuffled(stream) = self else { return natural.clone() };
        let mut entries = slots.0.clone();
        if entries.len() > GROUP {
            stream.shuffle(&mut entries);
        } else if !entries.is_empty() {
            entries.resize(GROUP, None);
            entries.rotate_left(stream.below(GROUP as u64) as usize);
        }
        Arc::new(entries.into_iter().flatten().collect())
    }

    /// Skips the draws of [`Self::nodes`].
    pub(super) fn skip_nodes(&mut self, slots: &MapSlots) {
        if let Ties::Shuffled(stream) = self {
            stream.skip(if slots.0.len() > GROUP { slots.0.len() - 1 } else { slots.0.len().min(1) });
        }
    }
}

/// The slots of SwarmKit's node map. More than eight means that the map has grown.
#[derive(Clone, Debug, Default)]
pub(super) struct MapSlots(Vec<Option<NodeKey>>);

impl MapSlots {
    /// Puts a new node in the first free slot.
    pub(super) fn add(&mut self, node: NodeKey) {
        match self.0.iter_mut().find(|slot| slot.is_none()) {
            Some(free) => *free = Some(node),
            None => self.0.push(Some(node)),
        }
    }

    /// Frees the node's slot.
    pub(super) fn remove(&mut self, node: NodeKey) {
        for slot in &mut self.0 {
            if *slot == Some(node) {
                *slot = None;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Seed;

    /// How often each order occurs in `iterations` iterations over the map.
    fn orders(slots: &MapSlots, iterations: u64) -> Vec<(Vec<u32>, usize)> {
        let natural = Arc::new(Vec::new());
        let mut ties = Ties::Shuffled(Seed(5).stream("ties", &iterations));
        let mut seen: Vec<(Vec<u32>, usize)> = Vec::new();
        for _ in 0..iterations {
            let order: Vec<u32> = ties.nodes(&natural, slots).iter().map(|node| node.0).collect();
            match seen.iter_mut().find(|(existing, _)| *existing == order) {
                Some((_, times)) => *times += 1,
                None => seen.push((order, 1)),
            }
        }
        seen.sort();
        seen
    }

    fn map(nodes: std::ops::Range<u32>) -> MapSlots {
        let mut slots = MapSlots::default();
        nodes.for_each(|node| slots.add(NodeKey(node)));
        slots
    }

    #[test]
    fn a_small_map_iterates_from_a_random_slot() {
        let times = |slots: &MapSlots| -> Vec<(Vec<u32>, usize)> {
            // Rounded to eighths.
            orders(slots, 8000).into_iter().map(|(order, times)| (order, (times + 500) / 1000)).collect()
        };
        assert_eq!(times(&map(0..2)), [(vec![0, 1], 7), (vec![1, 0], 1)]);
        assert_eq!(
            times(&map(0..4)),
            [(vec![0, 1, 2, 3], 5), (vec![1, 2, 3, 0], 1), (vec![2, 3, 0, 1], 1), (vec![3, 0, 1, 2], 1)]
        );
        assert_eq!(orders(&map(0..8), 8000).len(), 8);
        // A new node reuses the removed node's slot.
        let mut slots = map(0..3);
        slots.remove(NodeKey(0));
        assert_eq!(times(&slots), [(vec![1, 2], 7), (vec![2, 1], 1)]);
        slots.add(NodeKey(9));
        assert_eq!(times(&slots), [(vec![1, 2, 9], 1), (vec![2, 9, 1], 1), (vec![9, 1, 2], 6)]);
    }

    #[test]
    fn a_grown_map_iterates_in_uniform_order() {
        let mut slots = map(0..9);
        (2..9).for_each(|node| slots.remove(NodeKey(node)));
        let seen = orders(&slots, 1000);
        assert_eq!(seen.len(), 2);
        assert!(seen.iter().all(|(_, times)| (450..550).contains(times)), "{seen:?}");
    }

    #[test]
    fn a_slice_is_reordered_like_a_small_map() {
        let mut ties = Ties::Shuffled(Seed(6).stream("ties", &()));
        let mut first = [0; 3];
        for _ in 0..8000 {
            let mut items = [0, 1, 2];
            ties.map_order(&mut items, false);
            first[items[0]] += 1;
        }
        assert_eq!(first.map(|times| (times + 500) / 1000), [6, 1, 1]);
    }
}
