//! The collections and the sort agree with those of the standard library.

use super::{LONGEST_TEXT, Memo, Sort, SortedMap, SortedSet};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;
use std::ops::Bound;

#[test]
fn a_map_behaves_like_a_btree_map_while_it_grows_and_shrinks() {
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let (mut map, mut model) = (SortedMap::new(), BTreeMap::new());
    let mut largest = 0;
    for step in 0..12_000 {
        // Phases of ascending keys, random keys and removals split and merge chunks at every position.
        let phase = step / 1_000 % 4;
        let key = if phase == 0 { step % 1_000 } else { random.random_range(0..1_000) };
        match (phase, random.random_range(0..4)) {
            (0 | 1, 0 | 1) => assert_eq!(map.insert(key, step), model.insert(key, step)),
            (0 | 1, 2) => assert_eq!(map.entry(key).or_insert(step), model.entry(key).or_insert(step)),
            (3, _) => assert_eq!(map.pop_first(), model.pop_first()),
            _ => assert_eq!(map.remove(&key), model.remove(&key)),
        }
        assert_eq!((map.get(&key), map.len()), (model.get(&key), model.len()));
        assert_eq!((map.first_key_value(), map.iter().next_back()), (model.first_key_value(), model.last_key_value()));
        largest = largest.max(map.len());
        if step % 50 == 0 {
            let end = key + 1 + random.random_range(0..400);
            let mut bound =
                |key| [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded][random.random_range(0..3)];
            let range = (bound(key), bound(end));
            assert!(map.range(range).eq(model.range(range)), "{range:?}");
            assert!(map.range(range).rev().eq(model.range(range).rev()), "{range:?}");
            assert!(map.iter_mut().eq(model.iter_mut()));

            let (mut kept, mut expected) = (map.clone(), model.clone());
            kept.retain(|at, _| !(key..end).contains(at));
            expected.retain(|at, _| !(key..end).contains(at));
            assert_eq!((kept.len(), kept.iter().next_back()), (expected.len(), expected.last_key_value()));
            assert!(kept.into_iter().eq(expected));
        }
    }
    assert!(largest > 600 && map.is_empty());
}

#[test]
fn equality_ignores_the_order_of_insertion() {
    let (rising, falling): (SortedSet<u32>, SortedSet<u32>) = ((0..500).collect(), (0..500).rev().collect());
    assert_eq!(rising, falling);
    assert_ne!(rising, (1..501).collect());
}

#[test]
fn iterating_from_both_ends_yields_each_item_once() {
    let set: SortedSet<u32> = (0..300).collect();
    for from_back in [0, 1, 44, 45, 200, 300] {
        let mut items = set.iter();
        let mut back: Vec<u32> = items.by_ref().rev().take(from_back).copied().collect();
        back.reverse();
        assert!(items.copied().chain(back).eq(0..300));
    }
}

#[test]
fn sorting_keeps_equal_elements_in_order() {
    let mut random = ChaCha8Rng::seed_from_u64(2);
    for len in 0..100 {
        let mut items: Vec<(u64, usize)> = (0..len).map(|index| (random.random_range(0..10), index)).collect();
        let mut expected = items.clone();
        expected.sort_unstable();
        items.stable_sort_by_key(|(key, _)| *key);
        assert_eq!(items, expected);
    }
}

#[test]
fn a_memo_computes_once_and_stays_bounded() {
    let (memo, calls) = (Memo::new(), std::cell::Cell::new(0));
    let length = |text: &str| memo.parsed(text, || (calls.set(calls.get() + 1), text.len()).1);
    assert_eq!((length("ab"), length("ab"), length("c"), calls.get()), (2, 2, 1, 2));

    let long = "x".repeat(LONGEST_TEXT + 1);
    assert_eq!((length(&long), length(&long), calls.get()), (long.len(), long.len(), 4));

    (0..1_000).for_each(|number| _ = length(&number.to_string()));
    calls.set(0);
    assert_eq!((length("ab"), calls.get()), (2, 1));
}
