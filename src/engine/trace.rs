//! The trace: a log of records, each linked to the event that caused it.
//!
//! A window of recent records is kept in full. Older records are kept only if they are notable, and then point to their
//! nearest notable cause. The trace never influences a run, and stores nothing while disabled. Records are plain data;
//! higher layers render them as text.
//!
//! Records are stored in chunks behind `Arc`, so cloning a trace costs at most a few hundred reference count updates.

use std::collections::VecDeque;
use std::sync::Arc;

use super::kernel::{EventId, Origin};
use super::time::Time;

/// Records in a chunk.
const CHUNK: usize = 1024;
/// The allocator rounds a block as large as a chunk up to a multiple of this.
const ALLOCATION_UNIT: usize = 64 << 10;

/// One occurrence during the handling of an event.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Record<R> {
    /// The event being handled.
    pub event: EventId,
    /// Its cause; in a thinned part of the trace, its nearest notable cause.
    pub cause: EventId,
    /// Its nearest notable cause.
    pub landmark: EventId,
    /// The event's time.
    pub at: Time,
    /// What happened.
    pub what: R,
}

/// A position in a trace: the number of records pushed before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Mark(u64);

/// Consecutive records, in push order.
#[derive(Clone, Debug)]
struct Chunk<R> {
    records: Vec<Record<R>>,
    /// The position of each record. Empty unless the chunk was thinned, since positions then count up from `first`.
    numbers: Vec<u64>,
    first: u64,
    /// The minimum and maximum event id. Ids are not sorted, but those close in time fall in a narrow range.
    ids: (EventId, EventId),
}

impl<R> Chunk<R> {
    fn new(first: u64, capacity: usize) -> Chunk<R> {
        let records = Vec::with_capacity(capacity);
        Chunk { records, numbers: Vec::new(), first, ids: (EventId(u64::MAX), EventId(0)) }
    }

    fn push(&mut self, record: Record<R>) {
        self.ids = (self.ids.0.min(record.event), self.ids.1.max(record.event));
        self.records.push(record);
    }

    /// The records pushed at or after `mark`.
    fn since(&self, mark: Mark) -> &[Record<R>] {
        let skip = if self.numbers.is_empty() {
            mark.0.saturating_sub(self.first).min(self.records.len() as u64) as usize
        } else {
            self.numbers.partition_point(|n| *n < mark.0)
        };
        &self.records[skip..]
    }

    /// The last record of that event.
    fn find(&self, event: EventId) -> Option<usize> {
        if event < self.ids.0 || event > self.ids.1 {
            return None;
        }
        self.records.iter().rposition(|record| record.event == event)
    }
}

/// The trace of a run, of records of type `R`.
#[derive(Clone, Debug)]
pub struct Trace<R> {
    /// Notable records that have left the window. Only the last chunk may be partly filled.
    old: Arc<Vec<Arc<Chunk<R>>>>,
    recent: VecDeque<Arc<Chunk<R>>>,
    tail: Arc<Chunk<R>>,
    /// Chunks in the window.
    window: usize,
    notable: fn(&R) -> bool,
    enabled: bool,
    pushed: u64,
    len: usize,
}

impl<R: Clone> Trace<R> {
    /// The size of a chunk. Clones share all but the last, which is still being written.
    pub(crate) const CHUNK_BYTES: usize = (CHUNK * size_of::<Record<R>>()).next_multiple_of(ALLOCATION_UNIT);

    /// Creates an empty, enabled trace that keeps the last `window` records (rounded up to chunks of 1024), and older
    /// ones only if they are `notable`.
    pub fn new(window: usize, notable: fn(&R) -> bool) -> Trace<R> {
        Trace {
            old: Arc::default(),
            recent: VecDeque::new(),
            tail: Arc::new(Chunk::new(0, 0)),
            window: window.div_ceil(CHUNK),
            notable,
            enabled: true,
            pushed: 0,
            len: 0,
        }
    }

    /// Enables or disables recording. Existing records are kept.
    pub fn switch(&mut self, on: bool) {
        self.enabled = on;
    }

    /// Whether recording is enabled. Check this before building an expensive record.
    #[inline]
    pub fn is_on(&self) -> bool {
        self.enabled
    }

    /// Appends a record for `origin` (see [`super::Kernel::origin`]). Does nothing while disabled.
    ///
    /// Returns whether the record is notable. The caller should pass that on before scheduling further events: `if
    /// trace.push(kernel.origin(), what) { kernel.mark_notable() }`.
    #[inline]
    pub fn push(&mut self, origin: Origin, payload: R) -> bool {
        if !self.enabled {
            return false;
        }
        let notable = (self.notable)(&payload);
        let Origin { event, cause, landmark, at } = origin;
        let tail = Arc::make_mut(&mut self.tail);
        if tail.first > 0 {
            // A copied tail has no spare capacity, and doubling it would allocate more than a chunk.
            tail.records.reserve_exact(CHUNK - tail.records.len());
        }
        tail.push(Record { event, cause, landmark, at, what: payload });
        self.pushed += 1;
        self.len += 1;
        if tail.records.len() >= CHUNK {
            self.close_tail();
        }
        notable
    }

    #[cold]
    fn close_tail(&mut self) {
        let full = std::mem::replace(&mut self.tail, Arc::new(Chunk::new(self.pushed, CHUNK)));
        self.recent.push_back(full);
        while self.recent.len() > self.window {
            let chunk = self.recent.pop_front().expect("longer than the window");
            self.thin(Arc::unwrap_or_clone(chunk));
        }
    }

    /// Moves the notable records of a chunk that leaves the window to `old`.
    fn thin(&mut self, chunk: Chunk<R>) {
        let old = Arc::make_mut(&mut self.old);
        self.len -= chunk.records.len();
        for (i, record) in chunk.records.into_iter().enumerate() {
            if !(self.notable)(&record.what) {
                continue;
            }
            let number = chunk.first + i as u64;
            if old.last().is_none_or(|last| last.records.len() >= CHUNK) {
                old.push(Arc::new(Chunk::new(number, 0)));
            }
            let last = Arc::make_mut(old.last_mut().expect("just pushed"));
            last.push(Record { cause: record.landmark, ..record });
            last.numbers.push(number);
            self.len += 1;
        }
    }

    fn chunks(&self) -> impl DoubleEndedIterator<Item = &Chunk<R>> {
        let old = self.old.iter().chain(&self.recent).map(Arc::as_ref);
        old.chain(std::iter::once(self.tail.as_ref()))
    }

    /// All records that are kept, oldest first; `.rev()` for the newest first.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Record<R>> {
        self.chunks().flat_map(|chunk| &chunk.records)
    }

    /// Like collecting [`Self::iter`], but one chunk at a time, which is quicker.
    pub(crate) fn to_vec(&self) -> Vec<&Record<R>> {
        let mut records = Vec::with_capacity(self.len());
        for chunk in self.chunks() {
            records.extend(&chunk.records);
        }
        records
    }

    /// The records up to and including time `at`, newest first.
    pub(crate) fn back_from(&self, at: Time) -> impl Iterator<Item = &Record<R>> {
        self.chunks().rev().flat_map(move |chunk| {
            chunk.records[..chunk.records.partition_point(|record| record.at <= at)].iter().rev()
        })
    }

    /// The size of the chunks that are in this trace's window but have left that of a later clone.
    pub(crate) fn bytes_dropped_by(&self, later: &Self) -> usize {
        let window_start = later.recent.front().unwrap_or(&later.tail).first;
        self.recent.partition_point(|chunk| chunk.first < window_start) * Self::CHUNK_BYTES
    }

    /// The size of the notable records that have left the window.
    pub(crate) fn old_bytes(&self) -> usize {
        self.old.len() * Self::CHUNK_BYTES
    }

    /// The size of the chunks in the window.
    pub(crate) fn window_bytes(&self) -> usize {
        self.recent.len() * Self::CHUNK_BYTES
    }

    /// How many records are kept.
    pub fn len(&self) -> usize {
        self.len
    }

    /// How many records have ever been pushed.
    pub fn pushed(&self) -> u64 {
        self.pushed
    }

    /// The current end of the trace, for [`Trace::since`].
    pub fn mark(&self) -> Mark {
        Mark(self.pushed)
    }

    /// The retained records pushed after `mark` was taken, oldest first.
    pub fn since(&self, mark: Mark) -> impl DoubleEndedIterator<Item = &Record<R>> {
        // Marks are usually recent, so scan from the back and stop at the mark's chunk.
        let mut chunks: Vec<&[Record<R>]> = Vec::new();
        for chunk in self.chunks().rev() {
            chunks.push(chunk.since(mark));
            if chunk.first <= mark.0 {
                break;
            }
        }
        chunks.into_iter().rev().flatten()
    }

    /// The retained records of one event, in order.
    ///
    /// Ids are assigned at scheduling, so records are not sorted by id and binary search is impossible. Chunks are
    /// skipped by their id range instead.
    pub fn of(&self, event: EventId) -> impl Iterator<Item = &Record<R>> {
        // An event's records are contiguous, but may cross a chunk boundary.
        let mut found: Vec<&Record<R>> = Vec::new();
        for chunk in self.chunks().rev() {
            let Some(last) = chunk.find(event) else {
                if found.is_empty() {
                    continue;
                }
                break;
            };
            let before = found.len();
            found.extend(chunk.records[..=last].iter().rev().take_while(|record| record.event == event));
            if found.len() - before <= last {
                break;
            }
        }
        found.into_iter().rev()
    }

    /// The first record of an event.
    pub fn get(&self, event: EventId) -> Option<&Record<R>> {
        self.of(event).next()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Duration, Kernel, Limits, QueueKind};
    use proptest::prelude::*;

    /// Builds a causal chain of events with `records` records each. Every `every`th event is notable.
    fn chain(events: u64, every: u64, records: u64, window: usize) -> Trace<u64> {
        let mut kernel = Kernel::new(Time::ZERO, QueueKind::Wheel, Limits::default());
        let mut trace = Trace::new(window, |n: &u64| *n != 0);
        kernel.schedule(Time::ZERO, 1u64);
        while let Some(fired) = kernel.pop() {
            for _ in 0..records {
                let notable = fired.event % every == 0;
                if trace.push(kernel.origin(), if notable { fired.event } else { 0 }) {
                    kernel.mark_notable();
                }
            }
            if fired.event < events {
                kernel.schedule_in(Duration::from_millis(1), fired.event + 1);
            }
        }
        trace
    }

    #[test]
    fn only_notable_records_outlive_the_window() {
        let trace = chain(20_000, 10, 1, 2048);
        assert_eq!(trace.pushed(), 20_000);
        let routine = trace.iter().rev().take(2048).filter(|r| r.what == 0).count();
        assert!(routine >= 1800, "{routine}");
        let old: Vec<_> = trace.iter().take_while(|r| r.what != 0).collect();
        assert!(old.len() > 1_500);
        for pair in old.windows(2) {
            assert_eq!(pair[1].cause, pair[0].event, "a thinned record names its nearest notable cause");
        }
        assert_eq!(trace.len(), trace.iter().count());
    }

    #[test]
    fn since_returns_records_after_the_mark() {
        let mut trace = chain(10_000, 3, 1, 3000);
        let mark = trace.mark();
        assert_eq!(trace.since(mark).count(), 0);
        let origin = Origin { event: EventId(77_777), cause: EventId::ROOT, landmark: EventId::ROOT, at: Time::ZERO };
        for n in 0..5_000 {
            trace.push(origin, n);
        }
        assert_eq!(
            trace.since(mark).map(|r| r.what).filter(|n| *n != 0).collect::<Vec<_>>(),
            (1..5_000).collect::<Vec<_>>()
        );
        assert_eq!(trace.since(Mark(0)).count(), trace.len());
    }

    #[test]
    fn disabled_trace_stores_nothing() {
        let mut trace = Trace::new(10, |_: &u8| true);
        trace.switch(false);
        let origin = Origin { event: EventId(1), cause: EventId::ROOT, landmark: EventId::ROOT, at: Time::ZERO };
        assert!(!trace.push(origin, 1));
        assert_eq!((trace.len(), trace.mark()), (0, Mark(0)));
    }

    #[test]
    fn clone_is_independent() {
        let mut trace = chain(3_000, 2, 1, 1024);
        let copy = trace.clone();
        let origin = Origin { event: EventId(9), cause: EventId::ROOT, landmark: EventId::ROOT, at: Time::ZERO };
        trace.push(origin, 1);
        assert_eq!(copy.len() + 1, trace.len());
    }

    proptest! {
        #[test]
        #[ignore = "slow"]
        fn every_record_of_an_event_is_found(records in 1u64..1500, events in 1u64..20, window in 0usize..9000) {
            let trace = chain(events, 1, records, window);
            for id in 1..=events {
                prop_assert_eq!(trace.of(EventId(id)).count() as u64, records);
            }
            prop_assert_eq!(trace.len() as u64, records * events);
        }
    }
}
