//! A hierarchical timing wheel with exact nanoseconds: eleven levels of 64 slots cover all of 64 bits.
//!
//! Unlike an operating system's wheel, it neither ticks nor rounds: it jumps to the next entry, and simultaneous
//! entries are popped in FIFO order. See Varghese and Lauck, "Hashed and Hierarchical Timing Wheels".
//!
//! A time is treated as eleven base-64 digits. An entry's level is the highest digit in which it differs from `current`
//! (the last time popped), and its slot is that digit. Lower levels therefore precede higher ones, the slots of a level
//! are in time order, and a slot of the lowest level holds a single instant. When the first entry is on a higher level,
//! `current` advances to it and its slot cascades to the lower levels in order. Simultaneous entries always share a
//! slot, so they stay in FIFO order.
//!
//! Entries due before everything in the slots are kept in a short sorted list instead. This covers most packets, and
//! all events of a small cluster.

use super::queue::{Entry, EventQueue, key, time};
use super::time::Time;

const DIGIT_BITS: u32 = 6;
const SLOTS: usize = 1 << DIGIT_BITS;
const LEVELS: usize = 64_usize.div_ceil(DIGIT_BITS as usize);
/// Capacity of the sorted list.
const NEAR_CAPACITY: usize = 64;
/// The end of a list.
const NONE: u32 = u32::MAX;

#[derive(Clone, Copy, Debug)]
struct Node {
    key: u64,
    sequence: u64,
    slot: u32,
    next: u32,
}

/// A list of nodes, first in, first out.
#[derive(Clone, Copy, Debug)]
struct List {
    head: u32,
    tail: u32,
}

const EMPTY: List = List { head: NONE, tail: NONE };

/// A hierarchical timing wheel.
#[derive(Clone, Debug, Default)]
pub struct Wheel {
    /// Entries due before everything in `slots`, in descending order.
    near: Vec<Entry>,
    slots: Slots,
}

impl Wheel {
    /// Moves the full list into the slots, followed by `entry`.
    #[cold]
    fn spill(&mut self, entry: Entry) {
        self.near.drain(..).rev().chain([entry]).for_each(|entry| self.slots.push(entry));
    }
}

impl EventQueue for Wheel {
    #[inline]
    fn push(&mut self, entry: Entry) {
        if self.slots.peek().is_some_and(|first| first <= entry.at) {
            self.slots.push(entry);
        } else if self.near.len() == NEAR_CAPACITY {
            self.spill(entry);
        } else {
            // Most entries are due soon, so a scan from the end beats a binary search.
            self.near.push(entry);
            let near = self.near.as_mut_slice();
            let mut index = near.len() - 1;
            while index > 0 && near[index - 1].at <= entry.at {
                near[index] = near[index - 1];
                index -= 1;
            }
            near[index] = entry;
        }
    }

    #[inline]
    fn pop(&mut self) -> Option<Entry> {
        self.near.pop().or_else(|| self.slots.pop())
    }

    #[inline]
    fn peek(&mut self) -> Option<Time> {
        self.near.last().map(|first| first.at).or_else(|| self.slots.peek())
    }

    fn each(&self, mut visit: impl FnMut(Entry)) {
        self.near.iter().copied().for_each(&mut visit);
        self.slots.each(visit);
    }

    #[inline]
    fn len(&self) -> usize {
        self.near.len() + self.slots.len()
    }

    fn weight(&self) -> usize {
        self.near.len() * size_of::<Entry>() + self.slots.weight()
    }
}

/// The levels and their slots.
#[derive(Clone, Debug)]
struct Slots {
    /// All nodes, used and free, in one vector that is cheap to clone.
    nodes: Vec<Node>,
    free: u32,
    /// `LEVELS` times `SLOTS` lists.
    lists: Vec<List>,
    /// For each level, a bitmap of the non-empty slots.
    occupied: [u64; LEVELS],
    /// Bitmap of the non-empty levels.
    levels: u32,
    /// The key of the last entry popped. Entries are placed relative to it.
    current: u64,
    /// The smallest key, if cached.
    first: Option<u64>,
    len: usize,
}

impl Default for Slots {
    fn default() -> Slots {
        Slots {
            nodes: Vec::new(),
            free: NONE,
            lists: vec![EMPTY; LEVELS * SLOTS],
            occupied: [0; LEVELS],
            levels: 0,
            current: 0,
            first: None,
            len: 0,
        }
    }
}

impl Slots {
    /// Puts a node at the end of the list where its key belongs.
    #[inline]
    fn place(&mut self, index: u32, key: u64) {
        // `| 1` maps a key equal to `current` to the lowest level.
        let level = ((key ^ self.current) | 1).ilog2() / DIGIT_BITS;
        let digit = (key >> (level * DIGIT_BITS)) as usize % SLOTS;
        let level = level as usize;
        let list = &mut self.lists[level * SLOTS + digit];
        if list.head == NONE {
            list.head = index;
            self.occupied[level] |= 1 << digit;
            self.levels |= 1 << level;
        } else {
            self.nodes[list.tail as usize].next = index;
        }
        list.tail = index;
    }

    /// The level and slot of the first entry. The queue must not be empty.
    #[inline]
    fn front(&self) -> (usize, usize) {
        let level = self.levels.trailing_zeros() as usize;
        (level, self.occupied[level].trailing_zeros() as usize)
    }

    #[inline]
    fn vacate(&mut self, level: usize, slot: usize) {
        self.lists[level * SLOTS + slot] = EMPTY;
        self.occupied[level] &= !(1 << slot);
        if self.occupied[level] == 0 {
            self.levels &= !(1 << level);
        }
    }

    /// The smallest key in the list that starts at `head`.
    fn min_key(&self, head: u32) -> u64 {
        let (mut min_key, mut next) = (u64::MAX, head);
        while next != NONE {
            let node = &self.nodes[next as usize];
            min_key = min_key.min(node.key);
            next = node.next;
        }
        min_key
    }

    /// Caches the smallest key without cascading: `current` must not advance, because an earlier entry may still be
    /// pushed.
    #[inline(never)]
    fn find_first(&mut self) {
        let (level, slot) = self.front();
        self.first = Some(self.min_key(self.lists[level * SLOTS + slot].head));
    }

    /// Advances `current` to `to`, the smallest key in the slot, and redistributes the slot's entries to the lower
    /// levels.
    fn cascade(&mut self, level: usize, slot: usize, to: u64) {
        let mut next = self.lists[level * SLOTS + slot].head;
        self.vacate(level, slot);
        self.current = to;
        while next != NONE {
            let index = next;
            let node = &mut self.nodes[index as usize];
            next = node.next;
            node.next = NONE;
            let key = node.key;
            self.place(index, key);
        }
    }
}

impl EventQueue for Slots {
    fn push(&mut self, entry: Entry) {
        let key = key(entry.at);
        debug_assert!(key >= self.current, "an entry before the last one popped");
        let node = Node { key, sequence: entry.sequence, slot: entry.slot, next: NONE };
        let index = self.free;
        let index = if index == NONE {
            self.nodes.push(node);
            (self.nodes.len() - 1) as u32
        } else {
            self.free = self.nodes[index as usize].next;
            self.nodes[index as usize] = node;
            index
        };
        self.place(index, key);
        self.first = match self.first {
            Some(first) => Some(first.min(key)),
            None if self.len == 0 => Some(key),
            None => None,
        };
        self.len += 1;
    }

    fn pop(&mut self) -> Option<Entry> {
        if self.len == 0 {
            return None;
        }
        let (mut level, mut slot) = self.front();
        if level > 0 {
            let list = self.lists[level * SLOTS + slot];
            // A single entry can be popped without cascading.
            if list.head != list.tail {
                let to = self.first.unwrap_or_else(|| self.min_key(list.head));
                self.cascade(level, slot, to);
                (level, slot) = (0, to as usize % SLOTS);
            }
        }
        let list = &mut self.lists[level * SLOTS + slot];
        let index = list.head;
        let node = self.nodes[index as usize];
        if node.next == NONE {
            self.vacate(level, slot);
            self.first = None;
        } else {
            list.head = node.next;
            self.first = Some(node.key);
        }
        self.nodes[index as usize].next = self.free;
        self.free = index;
        self.current = node.key;
        self.len -= 1;
        Some(Entry { at: time(node.key), sequence: node.sequence, slot: node.slot })
    }

    #[inline]
    fn peek(&mut self) -> Option<Time> {
        if self.len == 0 {
            return None;
        }
        if self.first.is_none() {
            self.find_first();
        }
        self.first.map(time)
    }

    fn each(&self, mut visit: impl FnMut(Entry)) {
        for list in &self.lists {
            let mut next = list.head;
            while next != NONE {
                let node = &self.nodes[next as usize];
                visit(Entry { at: time(node.key), sequence: node.sequence, slot: node.slot });
                next = node.next;
            }
        }
    }

    #[inline]
    fn len(&self) -> usize {
        self.len
    }

    fn weight(&self) -> usize {
        self.nodes.len() * size_of::<Node>() + self.lists.len() * size_of::<List>()
    }
}
