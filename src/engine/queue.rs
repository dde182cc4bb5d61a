//! The event queue interface, and dispatch between its two implementations.
//!
//! A queue entry holds a time and a slot index. Payloads are stored in the kernel's slab.

use super::heap::Heap;
use super::time::Time;
use super::wheel::Wheel;
use std::cmp::Ordering;

/// A pending event. It takes only 24 bytes, so it is cheap to move.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    pub at: Time,
    /// Unique in a kernel. It orders simultaneous events.
    pub sequence: u64,
    /// Index of its payload in the slab.
    pub slot: u32,
}

impl Entry {
    /// The sort key as one integer, so that comparisons are branch-free.
    #[inline]
    pub(super) const fn order(&self) -> u128 {
        (key(self.at) as u128) << 64 | self.sequence as u128
    }
}

impl Ord for Entry {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        self.order().cmp(&other.order())
    }
}

impl PartialOrd for Entry {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Maps a time to an unsigned integer, preserving order.
#[inline]
pub(super) const fn key(at: Time) -> u64 {
    (at.nanos() as u64) ^ (1 << 63)
}

/// The inverse of [`key`].
#[inline]
pub(super) const fn time(key: u64) -> Time {
    Time::from_nanos((key ^ (1 << 63)) as i64)
}

/// A queue of entries in the order (time, sequence).
///
/// Implementations may rely on two guarantees of the kernel: no entry is earlier than the last one popped, and sequence
/// numbers increase with each push.
pub trait EventQueue: Clone {
    /// Adds an entry.
    fn push(&mut self, entry: Entry);
    /// Takes the first entry.
    fn pop(&mut self) -> Option<Entry>;
    /// The time of the first entry. Takes `&mut self` only so that the result can be cached.
    fn peek(&mut self) -> Option<Time>;
    /// Visits every entry, in arbitrary order.
    fn each(&self, visit: impl FnMut(Entry));
    /// Number of entries.
    fn len(&self) -> usize;
    /// Approximate size in bytes.
    fn weight(&self) -> usize;
}

/// The queue implementation that a kernel uses. It affects only speed.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum QueueKind {
    /// A binary heap: the simpler one.
    Heap,
    /// A timing wheel: the faster one.
    #[default]
    Wheel,
}

/// Either queue.
#[derive(Clone, Debug)]
pub enum Queue {
    Heap(Heap),
    Wheel(Wheel),
}

impl Queue {
    /// An empty queue of that kind.
    pub fn new(kind: QueueKind) -> Queue {
        match kind {
            QueueKind::Heap => Queue::Heap(Heap::default()),
            QueueKind::Wheel => Queue::Wheel(Wheel::default()),
        }
    }
}

macro_rules! either {
    ($self:ident, $queue:ident => $call:expr) => {
        match $self {
            Queue::Heap($queue) => $call,
            Queue::Wheel($queue) => $call,
        }
    };
}

impl EventQueue for Queue {
    #[inline]
    fn push(&mut self, entry: Entry) {
        either!(self, queue => queue.push(entry));
    }

    #[inline]
    fn pop(&mut self) -> Option<Entry> {
        either!(self, queue => queue.pop())
    }

    #[inline]
    fn peek(&mut self) -> Option<Time> {
        either!(self, queue => queue.peek())
    }

    fn each(&self, visit: impl FnMut(Entry)) {
        either!(self, queue => queue.each(visit));
    }

    #[inline]
    fn len(&self) -> usize {
        either!(self, queue => queue.len())
    }

    fn weight(&self) -> usize {
        either!(self, queue => queue.weight())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    /// A queue operation. `Push` takes an offset from the current time and `PushAt` an absolute time.
    #[derive(Clone, Debug)]
    enum Op {
        Push(i64),
        PushAt(i64),
        Peek,
        Pop,
    }

    fn any_op() -> impl Strategy<Value = Op> {
        prop_oneof![
            2 => Just(Op::Push(0)),
            3 => (0i64..5).prop_map(Op::Push),
            3 => (0i64..2_000_000).prop_map(Op::Push),
            3 => (0i64..10_000_000_000).prop_map(Op::Push),
            2 => (0i64..40_000_000_000_000).prop_map(Op::Push),
            1 => (1u32..62).prop_map(|bit| Op::Push(1 << bit)),
            1 => (1u32..62).prop_map(|bit| Op::Push((1 << bit) - 1)),
            1 => prop::sample::select(vec![i64::MAX, i64::MAX - 1, 0, i64::MIN, i64::MIN + 1]).prop_map(Op::PushAt),
            3 => Just(Op::Peek),
            9 => Just(Op::Pop),
        ]
    }

    fn assert_queues_agree(start: i64, ops: &[Op]) {
        let (mut heap, mut wheel) = (Queue::new(QueueKind::Heap), Queue::new(QueueKind::Wheel));
        // The reference model.
        let mut model = BTreeMap::new();
        let (mut now, mut sequence) = (start, 0);
        let pop = |heap: &mut Queue, wheel: &mut Queue, model: &mut BTreeMap<(i64, u64), u32>, now: &mut i64| {
            let expected =
                model.pop_first().map(|((at, sequence), slot)| Entry { at: Time::from_nanos(at), sequence, slot });
            assert_eq!(heap.pop(), expected);
            assert_eq!(wheel.pop(), expected);
            *now = expected.map_or(*now, |e| e.at.nanos());
        };
        for any_op in ops {
            let at = match any_op {
                Op::Push(ahead) => now.saturating_add(*ahead),
                Op::PushAt(at) => now.max(*at),
                Op::Peek => {
                    let expected = model.first_key_value().map(|((at, _), _)| Time::from_nanos(*at));
                    assert_eq!((heap.peek(), wheel.peek()), (expected, expected));
                    continue;
                }
                Op::Pop => {
                    pop(&mut heap, &mut wheel, &mut model, &mut now);
                    continue;
                }
            };
            let entry = Entry { at: Time::from_nanos(at), sequence, slot: (sequence * 7) as u32 };
            sequence += 1;
            heap.push(entry);
            wheel.push(entry);
            model.insert((at, entry.sequence), entry.slot);
            assert_eq!((heap.len(), wheel.len()), (model.len(), model.len()));
        }
        for queue in [&heap, &wheel] {
            let mut waiting = BTreeMap::new();
            queue.each(|entry| {
                waiting.insert((entry.at.nanos(), entry.sequence), entry.slot);
            });
            assert_eq!(waiting, model);
        }
        for _ in 0..=model.len() {
            pop(&mut heap, &mut wheel, &mut model, &mut now);
        }
        assert_eq!((heap.len(), wheel.len()), (0, 0));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(
            if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { 256 } else { 32 }
        ))]

        #[test]
        #[ignore = "slow"]
        fn heap_and_wheel_agree_with_a_sorted_map(ops in prop::collection::vec(any_op(), 0..400)) {
            assert_queues_agree(0, &ops);
        }

        #[test]
        fn queues_agree_from_any_start_time(start: i64, ops in prop::collection::vec(any_op(), 0..100)) {
            assert_queues_agree(start, &ops);
        }
    }

    /// More entries than the wheel's sorted list holds, with many ties.
    #[test]
    fn long_queues_agree() {
        let mut random = crate::engine::Seed(1).stream("test", &());
        for spread in [1, 20, 1 << 40] {
            let mut any_op = |step: u64| match random.below(10) {
                0 => Op::Peek,
                pick if pick < [3, 8][(step / 1_000 % 2) as usize] => Op::Pop,
                _ => Op::Push(random.below(spread) as i64),
            };
            assert_queues_agree(0, &(0..6_000).map(&mut any_op).collect::<Vec<_>>());
        }
    }

    #[test]
    fn an_entry_is_small() {
        assert_eq!(size_of::<Entry>(), 24);
    }

    #[test]
    fn earlier_entry_can_be_pushed_after_peek() {
        for kind in [QueueKind::Heap, QueueKind::Wheel] {
            let mut queue = Queue::new(kind);
            let entry = |at, sequence| Entry { at: Time::from_nanos(at), sequence, slot: 0 };
            queue.push(entry(7_776_000_000_000_000, 0));
            assert_eq!(queue.peek(), Some(Time::from_nanos(7_776_000_000_000_000)));
            queue.push(entry(5, 1));
            assert_eq!(queue.peek(), Some(Time::from_nanos(5)));
            assert_eq!(queue.pop(), Some(entry(5, 1)));
        }
    }
}
