//! The state of the event loop: clock, queue, payloads, causes, fingerprint and limits.
//!
//! The kernel orders events and the world interprets them. Payloads are stored in a separate slab, so queue entries
//! stay small and a clone copies only a few contiguous buffers.
//!
//! ```
//! use swarmlab::internals::engine::{Duration, Kernel, Limits, QueueKind, Time};
//!
//! let mut kernel = Kernel::new(Time::ZERO, QueueKind::default(), Limits::default());
//! kernel.schedule_in(Duration::from_secs(2), "second");
//! let first = kernel.schedule_in(Duration::from_secs(1), "first");
//!
//! let fired = kernel.pop().unwrap();
//! assert_eq!((fired.id, fired.event), (first, "first"));
//! kernel.schedule_in(Duration::from_secs(5), "caused by the first");
//! assert_eq!(kernel.pop().unwrap().event, "second");
//! assert_eq!(kernel.pop().unwrap().cause, first);
//! assert_eq!(kernel.now(), Time::ZERO + Duration::from_secs(6));
//! ```

use std::fmt;
use std::hash::Hash;

use super::fingerprint::Fingerprint;
use super::heap::Heap;
use super::limits::{LimitReached, Limits};
use super::queue::{Entry, EventQueue, Queue, QueueKind};
use super::time::{Duration, Time};

/// A periodic event's entry holds its rank above this many bits of its sequence number.
const SEQUENCE_BITS: u32 = 44;

/// An event's sequence number. Ids follow the order of scheduling, not the order of handling.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Debug)]
pub struct EventId(pub u64);

impl EventId {
    /// The cause of everything that is scheduled outside any event.
    pub const ROOT: EventId = EventId(0);

    /// A number that no run's events reach.
    const PART: u64 = 1_000_000_000_000;

    /// An id for the next command of the input line that has this id. The commands of a line start at different times,
    /// so each needs a record of its own, but a new event would change the fingerprint.
    pub(crate) fn next_part(self) -> EventId {
        EventId(self.0 + Self::PART)
    }

    /// The event that an id from [`Self::next_part`] belongs to. Any other id stays the same.
    pub(crate) fn whole(self) -> EventId {
        EventId(self.0 % Self::PART)
    }
}

impl fmt::Display for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// An event that was popped from the queue.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FiredEvent<E> {
    /// The event's id.
    pub id: EventId,
    /// The event that was being handled when this one was scheduled.
    pub cause: EventId,
    /// The event's time, which is now the current time.
    pub at: Time,
    /// The payload.
    pub event: E,
}

/// The current event and its causes, as stored in each [trace](super::Trace) record.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Origin {
    /// The event being handled.
    pub event: EventId,
    /// Its cause.
    pub cause: EventId,
    /// The nearest event up the chain of causes that was [marked notable](Kernel::mark_notable), not counting `event`
    /// itself.
    pub landmark: EventId,
    /// The current time.
    pub at: Time,
}

#[derive(Clone, Debug)]
struct Payload<E> {
    /// `None` if the slot is free.
    event: Option<E>,
    cause: EventId,
    landmark: EventId,
}

/// The state of the event loop. The world owns one, pops events, handles them and schedules new ones.
#[derive(Clone, Debug)]
pub struct Kernel<E> {
    now: Time,
    queue: Queue,
    /// See [`Kernel::schedule_periodic`].
    periodic: Heap,
    payloads: Vec<Payload<E>>,
    free: Vec<u32>,
    /// The sequence number of the last event scheduled.
    last_sequence: u64,
    current: EventId,
    cause: EventId,
    landmark: EventId,
    notable: bool,
    handled: u64,
    fingerprint: Fingerprint,
    limits: Limits,
}

impl<E> Kernel<E> {
    /// Creates a kernel with an empty queue and the clock at `start`.
    pub fn new(start: Time, queue: QueueKind, limits: Limits) -> Kernel<E> {
        Kernel {
            now: start,
            queue: Queue::new(queue),
            periodic: Heap::default(),
            payloads: Vec::new(),
            free: Vec::new(),
            last_sequence: EventId::ROOT.0,
            current: EventId::ROOT,
            cause: EventId::ROOT,
            landmark: EventId::ROOT,
            notable: false,
            handled: 0,
            fingerprint: Fingerprint::new(),
            limits,
        }
    }

    /// The current time.
    #[inline]
    pub fn now(&self) -> Time {
        self.now
    }

    /// The event being handled (or handled last): the cause of what is scheduled now.
    #[inline]
    pub fn current(&self) -> EventId {
        self.current
    }

    /// The current event and its causes, for the trace.
    #[inline]
    pub fn origin(&self) -> Origin {
        Origin { event: self.current, cause: self.cause, landmark: self.landmark, at: self.now }
    }

    /// Makes the current event a landmark: events that descend from it record it as their nearest notable cause, even
    /// if the intermediate records are discarded. Does not affect the run or its fingerprint.
    #[inline]
    pub fn mark_notable(&mut self) {
        self.notable = true;
    }

    /// Schedules `event` for time `at`, with the current event as its cause. Simultaneous events are handled in the
    /// order of scheduling.
    ///
    /// # Panics
    /// If `at` has passed: that is a bug in the caller.
    #[inline]
    pub fn schedule(&mut self, at: Time, event: E) -> EventId {
        let entry = self.store(at, event);
        self.queue.push(entry);
        EventId(entry.sequence)
    }

    /// Like [`Kernel::schedule`], but the event precedes the ordinary events of its instant, and periodic ones of a
    /// higher `rank` (below 2^20). Its place therefore does not depend on when it was scheduled.
    #[inline]
    pub(crate) fn schedule_periodic(&mut self, at: Time, rank: u32, event: E) -> EventId {
        let entry = self.store(at, event);
        self.periodic.push(Entry { sequence: u64::from(rank) << SEQUENCE_BITS | entry.sequence, ..entry });
        EventId(entry.sequence)
    }

    #[inline]
    fn store(&mut self, at: Time, event: E) -> Entry {
        assert!(at >= self.now, "an event scheduled for {at}, which is past: it is {}", self.now);
        self.last_sequence += 1;
        let landmark = self.next_landmark();
        let payload = Payload { event: Some(event), cause: self.current, landmark };
        let slot = if let Some(slot) = self.free.pop() {
            self.payloads[slot as usize] = payload;
            slot
        } else {
            self.payloads.push(payload);
            u32::try_from(self.payloads.len() - 1).expect("fewer than 2^32 events wait; Limits::pending is far below")
        };
        Entry { at, sequence: self.last_sequence, slot }
    }

    /// The landmark of an event that is scheduled now.
    #[inline]
    pub(crate) fn next_landmark(&self) -> EventId {
        if self.notable { self.current } else { self.landmark }
    }

    /// Schedules `event` after a delay. A negative delay counts as zero, as in Go's timers.
    #[inline]
    pub fn schedule_in(&mut self, after: Duration, event: E) -> EventId {
        self.schedule(self.now + after.max(Duration::ZERO), event)
    }

    /// Starts an event for an external input at the current time. It gets an id, counts as handled, is folded into the
    /// fingerprint, and is the cause of everything scheduled until the next event.
    pub fn begin(&mut self, event: &(impl Hash + ?Sized)) -> EventId {
        self.last_sequence += 1;
        self.enter(EventId(self.last_sequence), EventId::ROOT, EventId::ROOT);
        self.fingerprint.fold_hash(event);
        self.current
    }

    /// Attributes everything scheduled until the next event to the earlier `input`. Affects only the causes in the
    /// trace, not the run or its fingerprint.
    pub fn attribute_to(&mut self, input: EventId) {
        (self.current, self.cause, self.landmark, self.notable) = (input, EventId::ROOT, EventId::ROOT, true);
    }

    /// Sets the nearest notable cause of everything scheduled until the next event: `landmark`, or the current event if
    /// the flag is set. Returns the previous setting. Affects only the causes in the trace, not the run or its
    /// fingerprint.
    pub fn follow(&mut self, (landmark, notable): (EventId, bool)) -> (EventId, bool) {
        let before = (self.landmark, self.notable);
        (self.landmark, self.notable) = (landmark, notable);
        before
    }

    /// Like [`Kernel::follow`], and also replaces the current event.
    pub(crate) fn swap_cause(
        &mut self,
        (event, landmark, notable): (EventId, EventId, bool),
    ) -> (EventId, EventId, bool) {
        let (landmark, notable) = self.follow((landmark, notable));
        (std::mem::replace(&mut self.current, event), landmark, notable)
    }

    /// When the next event is due.
    #[inline]
    pub fn next_time(&mut self) -> Option<Time> {
        match (self.periodic.peek(), self.queue.peek()) {
            (Some(periodic), Some(ordinary)) => Some(periodic.min(ordinary)),
            (periodic, ordinary) => periodic.or(ordinary),
        }
    }

    /// Pops the next event, advances the clock to its time and makes it the [current](Kernel::current) event.
    #[inline]
    pub fn pop(&mut self) -> Option<FiredEvent<E>>
    where
        E: Hash,
    {
        let is_periodic = self.periodic.peek().is_some_and(|at| self.queue.peek().is_none_or(|other| at <= other));
        let entry = if is_periodic { self.periodic.pop() } else { self.queue.pop() }?;
        let payload = &mut self.payloads[entry.slot as usize];
        let event = payload.event.take().expect("a queue entry has its payload");
        let (cause, landmark) = (payload.cause, payload.landmark);
        self.free.push(entry.slot);
        self.now = entry.at;
        let id = EventId(entry.sequence % (1 << SEQUENCE_BITS));
        self.enter(id, cause, landmark);
        event.hash(&mut self.fingerprint);
        Some(FiredEvent { id, cause, at: entry.at, event })
    }

    #[inline]
    fn enter(&mut self, id: EventId, cause: EventId, landmark: EventId) {
        (self.current, self.cause, self.landmark, self.notable) = (id, cause, landmark, false);
        self.handled += 1;
        self.fingerprint.fold(id.0);
        self.fingerprint.fold(self.now.nanos() as u64);
    }

    /// Advances the clock to `t` without handling any event. The current event is unchanged, so call [`Kernel::begin`]
    /// before scheduling.
    ///
    /// # Panics
    /// If `t` has passed or an event is due before it: that is a bug in the caller.
    pub fn advance_to(&mut self, t: Time) {
        assert!(t >= self.now, "the clock cannot go back from {} to {t}", self.now);
        if let Some(next) = self.next_time() {
            assert!(next >= t, "the clock cannot move to {t}: an event is due at {next}");
        }
        self.now = t;
    }

    /// Number of events handled, including inputs. This is the current "event number".
    #[inline]
    pub fn handled(&self) -> u64 {
        self.handled
    }

    /// Applies `pick` to the pending events and returns the results in firing order.
    pub fn waiting<'a, T>(&'a self, pick: impl Fn(&'a E) -> Option<T>) -> Vec<(Time, T)> {
        let mut found = Vec::new();
        let mut visit = |entry: Entry, is_ordinary: bool| {
            let event = self.payloads.get(entry.slot as usize).and_then(|payload| payload.event.as_ref());
            if let Some(picked) = event.and_then(&pick) {
                found.push(((entry.at, is_ordinary, entry.sequence), picked));
            }
        };
        self.periodic.each(|entry| visit(entry, false));
        self.queue.each(|entry| visit(entry, true));
        found.sort_by_key(|(order, _)| *order);
        found.into_iter().map(|((at, ..), picked)| (at, picked)).collect()
    }

    /// Moves each ordinary event that is due after its `deadline` forward to that time, which must not have passed.
    pub(crate) fn bring_forward(&mut self, deadline: impl Fn(&E) -> Option<Time>) {
        let mut entries = Vec::with_capacity(self.queue.len());
        self.queue.each(|entry| entries.push(entry));
        let mut has_moved = false;
        for entry in &mut entries {
            if let Some(at) = self.payloads[entry.slot as usize].event.as_ref().and_then(&deadline)
                && at < entry.at
            {
                entry.at = at;
                has_moved = true;
            }
        }
        if !has_moved {
            return;
        }
        // A queue takes entries only in the order of their sequence numbers.
        entries.sort_unstable_by_key(|entry| entry.sequence);
        self.queue = Queue::new(match self.queue {
            Queue::Heap(_) => QueueKind::Heap,
            Queue::Wheel(_) => QueueKind::Wheel,
        });
        entries.into_iter().for_each(|entry| self.queue.push(entry));
    }

    /// Number of pending events.
    #[inline]
    pub fn pending(&self) -> usize {
        self.queue.len() + self.periodic.len()
    }

    /// The fingerprint of all that was handled or folded in so far.
    #[inline]
    pub fn fingerprint(&self) -> Fingerprint {
        self.fingerprint
    }

    /// Folds extra data into the fingerprint, such as a decision that no event reflects.
    #[inline]
    pub fn fold(&mut self, value: &(impl Hash + ?Sized)) {
        self.fingerprint.fold_hash(value);
    }

    /// The limits in force.
    pub fn limits(&self) -> Limits {
        self.limits
    }

    /// The limit that the run has reached, if any. Check this before each event.
    #[inline]
    pub fn limit_reached(&self) -> Option<LimitReached> {
        let at = self.now;
        if self.handled >= self.limits.events {
            Some(LimitReached::Events { limit: self.limits.events, at })
        } else if self.pending() > self.limits.pending {
            Some(LimitReached::Pending { limit: self.limits.pending, at })
        } else if at > self.limits.until {
            Some(LimitReached::Until { limit: self.limits.until, at })
        } else {
            None
        }
    }

    /// Approximate size of a clone in bytes, excluding heap data owned by payloads.
    pub fn weight(&self) -> usize {
        size_of::<Self>()
            + self.queue.weight()
            + self.periodic.weight()
            + self.payloads.len() * (size_of::<Payload<E>>() + size_of::<u32>())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kernel() -> Kernel<&'static str> {
        Kernel::new(Time::from_nanos(-5), QueueKind::default(), Limits::default())
    }

    #[test]
    fn simultaneous_events_keep_scheduling_order() {
        let mut k = kernel();
        for event in ["a", "b", "c"] {
            k.schedule(Time::ZERO, event);
        }
        k.schedule(Time::from_nanos(-1), "before");
        let order: Vec<_> = std::iter::from_fn(|| k.pop().map(|h| h.event)).collect();
        assert_eq!(order, ["before", "a", "b", "c"]);
        assert_eq!((k.handled(), k.pending(), k.now()), (4, 0, Time::ZERO));
    }

    #[test]
    fn causes_and_landmarks_follow_the_chain() {
        let mut k = kernel();
        let input = k.begin("an input");
        k.mark_notable();
        let a = k.schedule_in(Duration::from_secs(1), "a");
        k.pop();
        let b = k.schedule_in(Duration::from_secs(1), "b");
        assert_eq!(k.origin(), Origin { event: a, cause: input, landmark: input, at: k.now() });
        k.pop();
        assert_eq!(k.origin(), Origin { event: b, cause: a, landmark: input, at: k.now() });
        k.begin("another");
        assert_eq!(k.origin().cause, EventId::ROOT);
    }

    #[test]
    fn the_fingerprint_does_not_depend_on_the_queue_nor_on_marks() {
        let run = |kind, mark: bool, seed: u64| {
            let mut k = Kernel::new(Time::ZERO, kind, Limits::default());
            let mut rng = super::super::Seed(seed).stream("test", &());
            for i in 0..500u64 {
                k.schedule_in(Duration::from_nanos(rng.below(1 << 33) as i64), i);
            }
            while k.handled() < 20_000 {
                let fired = k.pop().unwrap();
                if mark && fired.event % 7 == 0 {
                    k.mark_notable();
                }
                k.schedule_in(Duration::from_nanos(rng.below(1 << 33) as i64), fired.event);
            }
            k.fingerprint()
        };
        let expected = run(QueueKind::Heap, false, 1);
        assert_eq!(run(QueueKind::Wheel, false, 1), expected);
        assert_eq!(run(QueueKind::Wheel, true, 1), expected);
        assert_ne!(run(QueueKind::Wheel, false, 2), expected);
    }

    #[test]
    fn clone_continues_identically() {
        let mut k = kernel();
        k.schedule_in(Duration::from_secs(1), "a");
        k.schedule_in(Duration::from_secs(2), "b");
        k.pop();
        let mut copy = k.clone();
        assert_eq!(k.pop(), copy.pop());
        assert_eq!(k.fingerprint(), copy.fingerprint());
    }

    #[test]
    fn reports_the_limit_reached() {
        let limits = Limits { events: 1, pending: 1, until: Time::ZERO };
        let mut k = Kernel::new(Time::from_nanos(-5), QueueKind::Heap, limits);
        assert_eq!(k.limit_reached(), None);
        k.schedule(Time::from_nanos(1), 1u8);
        k.schedule(Time::from_nanos(1), 2u8);
        assert!(matches!(k.limit_reached(), Some(LimitReached::Pending { limit: 1, .. })));
        k.pop();
        assert!(matches!(k.limit_reached(), Some(LimitReached::Events { limit: 1, .. })));
        let text = LimitReached::Pending { limit: 1, at: Time::ZERO }.to_string();
        assert!(text.contains("more than 1 events are pending"), "{text}");
    }

    #[test]
    #[should_panic(expected = "which is past")]
    fn scheduling_in_the_past_panics() {
        kernel().schedule(Time::from_nanos(-6), "too late");
    }

    #[test]
    #[should_panic(expected = "an event is due")]
    fn advancing_past_a_pending_event_panics() {
        let mut k = kernel();
        k.schedule(Time::ZERO, "due");
        k.advance_to(Time::from_nanos(1));
    }
}
