//! Checkpoints: periodic copies of a world. Any event can be reached by replaying from the nearest one.
//!
//! Checkpoints are only an optimisation. A world restored from one is identical to the world of a fresh run.

use super::time::Time;

/// A world that can be cloned and replayed event by event.
pub trait Replay: Clone {
    /// Handles one event (or the next recorded input). Returns false if none is left.
    #[cfg(feature = "internals")]
    fn step(&mut self) -> bool;
    /// Number of events handled so far.
    fn number(&self) -> u64;
    /// The current time.
    fn now(&self) -> Time;
    /// Approximate size of a clone in bytes, preferably excluding shared data.
    fn weight(&self) -> usize;
    /// Approximate size in bytes of the history that it keeps for good, and shares with its clones.
    fn history_weight(&self) -> usize {
        0
    }
}

/// Ratio of a checkpoint's distance to the gap around it: a seek replays at most a sixteenth of the run so far.
const DENSITY: u64 = 16;

/// The history can take the budget from the checkpoints, but for one of this many parts.
const RESERVED_SHARE: usize = 3;

/// Checkpoints of a large world are spaced so that at most this many bytes are copied per event.
const BYTES_PER_EVENT: usize = 1024;

#[derive(Clone, Debug)]
struct Checkpoint<W> {
    number: u64,
    weight: usize,
    /// See [`Checkpoints::charging`].
    retained: usize,
    world: W,
}

/// The checkpoints of one run, ordered by event number.
///
/// They are `spacing` events apart near the end of the run and near the most recent checkpoint. Farther away they are
/// thinned to about sixteen per doubling of the distance.
#[derive(Clone, Debug)]
pub struct Checkpoints<W> {
    budget: usize,
    spacing: u64,
    entries: Vec<Checkpoint<W>>,
    retained: fn(&W, &W) -> usize,
}

impl<W: Replay> Checkpoints<W> {
    /// Creates an empty set. Checkpoints and the history of the last take at most `budget` bytes in total (but the
    /// first and the last are always kept). They are at least `spacing` events apart.
    pub fn new(budget: usize, spacing: u64) -> Checkpoints<W> {
        Checkpoints { budget, spacing: spacing.max(1), entries: Vec::new(), retained: |_, _| 0 }
    }

    /// Also charges each checkpoint `retained(checkpoint, next)` bytes, for data that was shared when it was taken and that
    /// the next one no longer holds.
    pub(crate) fn charging(self, retained: fn(&W, &W) -> usize) -> Self {
        Self { retained, ..self }
    }

    /// Takes a checkpoint of `world` if there is none in the preceding `spacing` events.
    ///
    /// The world may be in the past: offering intermediate states during a seek makes the next step back cheap.
    pub fn offer(&mut self, world: &W) {
        let number = world.number();
        if !self.due(number) {
            return;
        }
        let weight = world.weight();
        // If the last checkpoint and the new one exceed the budget, free the last one first to limit peak memory.
        if let [_, .., last] = &self.entries[..]
            && last.number < number
            && last.weight + weight > self.available()
        {
            self.remove(self.entries.len() - 1);
        }
        let at = self.entries.partition_point(|c| c.number <= number);
        self.entries.insert(at, Checkpoint { number, weight, retained: 0, world: world.clone() });
        self.charge_before(at);
        self.charge_before(at + 1);
        self.thin(number);
    }

    /// Whether [`Checkpoints::offer`] would take a checkpoint at this event number. Cheap to call.
    pub fn due(&self, number: u64) -> bool {
        let at = self.entries.partition_point(|c| c.number <= number);
        self.entries[..at]
            .last()
            .is_none_or(|c| number - c.number >= self.spacing.max((c.weight / BYTES_PER_EVENT) as u64))
    }

    /// The part of the budget that the history leaves.
    fn available(&self) -> usize {
        let history = self.entries.last().map_or(0, |last| last.world.history_weight());
        self.budget.saturating_sub(history).max(self.budget / RESERVED_SHARE)
    }

    fn remove(&mut self, i: usize) {
        self.entries.remove(i);
        self.charge_before(i);
    }

    /// Updates what the checkpoint before position `i` retains.
    fn charge_before(&mut self, i: usize) {
        let Some(earlier) = i.checked_sub(1) else { return };
        let retained = self.entries.get(i).map(|later| (self.retained)(&self.entries[earlier].world, &later.world));
        self.entries[earlier].retained = retained.unwrap_or(0);
    }

    /// Removes checkpoints that are too dense for their distance from `focus` and from the end, then the least useful
    /// ones until the budget is met.
    fn thin(&mut self, focus: u64) {
        let Some(end) = self.entries.last().map(|c| c.number) else { return };
        let gap = |kept: &[Checkpoint<W>], i: usize| kept[i + 1].number - kept[i - 1].number;
        let distance = |c: &Checkpoint<W>| c.number.abs_diff(focus).min(end - c.number);
        let mut i = 1;
        while i + 1 < self.entries.len() {
            if gap(&self.entries, i) <= distance(&self.entries[i]) / DENSITY {
                self.remove(i);
            } else {
                i += 1;
            }
        }
        let available = self.available();
        while self.weight() > available {
            // Evict the checkpoint with the lowest ratio of resulting gap to distance; on a tie, the oldest.
            let loss = |i: usize| {
                (u128::from(gap(&self.entries, i)), u128::from(distance(&self.entries[i])) + u128::from(self.spacing))
            };
            let least = (1..self.entries.len().saturating_sub(1)).reduce(|a, b| {
                let ((gap_a, distance_a), (gap_b, distance_b)) = (loss(a), loss(b));
                if gap_b * distance_a < gap_a * distance_b { b } else { a }
            });
            let Some(least) = least else { return };
            self.remove(least);
        }
    }

    /// The last checkpoint at or before that event number.
    pub fn nearest(&self, number: u64) -> Option<&W> {
        let at = self.entries.partition_point(|c| c.number <= number);
        at.checked_sub(1).map(|i| &self.entries[i].world)
    }

    /// The last checkpoint at or before time `t`.
    pub fn nearest_time(&self, t: Time) -> Option<&W> {
        let at = self.entries.partition_point(|c| c.world.now() <= t);
        at.checked_sub(1).map(|i| &self.entries[i].world)
    }

    /// Returns the world after `number` events, or at its end if that is earlier, by replaying from the nearest
    /// checkpoint. Returns `None` if no checkpoint is old enough.
    #[cfg(feature = "internals")]
    pub fn seek(&self, number: u64) -> Option<W> {
        let mut world = self.nearest(number)?.clone();
        while world.number() < number && world.step() {}
        Some(world)
    }

    /// Returns the world after all events up to and including time `t`, or `None` if no checkpoint is old enough.
    #[cfg(feature = "internals")]
    pub fn seek_time(&self, t: Time) -> Option<W> {
        let at = self.entries.partition_point(|c| c.world.now() <= t);
        let nearest = &self.entries[at.checked_sub(1)?];
        // An event's time is known only after it is handled, so replay twice: first to count the events, then to stop
        // in time.
        let (mut probe, mut number) = (nearest.world.clone(), nearest.number);
        while probe.step() && probe.now() <= t {
            number = probe.number();
        }
        let mut world = nearest.world.clone();
        while world.number() < number && world.step() {}
        Some(world)
    }

    /// Discards the checkpoints after this event number.
    pub fn truncate_after(&mut self, number: u64) {
        self.entries.truncate(self.entries.partition_point(|c| c.number <= number));
        self.charge_before(self.entries.len());
    }

    /// The event numbers of the checkpoints.
    pub fn numbers(&self) -> impl Iterator<Item = u64> {
        self.entries.iter().map(|c| c.number)
    }

    /// Number of checkpoints.
    #[cfg(feature = "internals")]
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Total size in bytes.
    pub fn weight(&self) -> usize {
        self.entries.iter().map(|c| c.weight + c.retained).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Duration, Fingerprint, Kernel, Limits, QueueKind, Seed, Stream};
    use proptest::prelude::*;

    #[derive(Clone)]
    struct Toy {
        kernel: Kernel<u32>,
        rng: Stream,
        end: u64,
        history_per_event: usize,
    }

    impl Toy {
        fn new(end: u64) -> Toy {
            let mut kernel = Kernel::new(Time::ZERO, QueueKind::default(), Limits::default());
            (0..10).for_each(|i| {
                kernel.schedule(Time::from_nanos(i64::from(i)), i);
            });
            Toy { kernel, rng: Seed(3).stream("toy", &()), end, history_per_event: 0 }
        }

        fn state(&self) -> (u64, Time, Fingerprint) {
            (self.number(), self.now(), self.kernel.fingerprint())
        }
    }

    impl Replay for Toy {
        fn step(&mut self) -> bool {
            if self.kernel.handled() >= self.end {
                return false;
            }
            let Some(fired) = self.kernel.pop() else { return false };
            self.kernel.schedule_in(Duration::from_nanos(self.rng.below(50) as i64), fired.event);
            true
        }
        fn number(&self) -> u64 {
            self.kernel.handled()
        }
        fn now(&self) -> Time {
            self.kernel.now()
        }
        fn weight(&self) -> usize {
            1_000
        }
        fn history_weight(&self) -> usize {
            self.history_per_event * self.number() as usize
        }
    }

    /// Runs a toy world. Returns its checkpoints and its state after each event.
    fn run(end: u64, budget: usize, spacing: u64) -> (Checkpoints<Toy>, Vec<(u64, Time, Fingerprint)>) {
        let (mut world, mut checkpoints) = (Toy::new(end), Checkpoints::new(budget, spacing));
        let mut states = vec![world.state()];
        checkpoints.offer(&world);
        while world.step() {
            checkpoints.offer(&world);
            states.push(world.state());
        }
        (checkpoints, states)
    }

    #[test]
    fn retained_data_counts_towards_the_budget() {
        const RETAINED: usize = 1 << 28;
        let mut world = Toy::new(1_000);
        let mut checkpoints = Checkpoints::<Toy>::new(4 * RETAINED, 10).charging(|_, _| RETAINED);
        while world.step() {
            checkpoints.offer(&world);
        }
        assert_eq!(checkpoints.len(), 4);
    }

    #[test]
    fn the_history_takes_the_budget_from_the_checkpoints_but_leaves_a_share() {
        for (history_per_event, kept) in [(0, 30), (10, 20), (1_000, 10)] {
            let mut world = Toy { history_per_event, ..Toy::new(1_000) };
            let mut checkpoints = Checkpoints::new(30_000, 1);
            while world.step() {
                checkpoints.offer(&world);
            }
            assert_eq!(checkpoints.len(), kept);
        }
    }

    proptest! {
        #[test]
        #[ignore = "slow"]
        fn seeking_any_event_equals_a_fresh_run(
            end in 1u64..3_000, budget in 0usize..60_000, spacing in 0u64..300, at: prop::sample::Index,
        ) {
            let (checkpoints, states) = run(end, budget, spacing);
            let number = at.index(states.len());
            prop_assert_eq!(checkpoints.seek(number as u64).unwrap().state(), states[number]);
            let t = states[number].1;
            let last = states.iter().rposition(|s| s.1 <= t).unwrap();
            prop_assert_eq!(checkpoints.seek_time(t).unwrap().state(), states[last]);
            prop_assert!(checkpoints.weight() <= budget.max(2_000));
            prop_assert_eq!(checkpoints.weight(), checkpoints.len() * 1_000);
        }
    }

    #[test]
    fn old_checkpoints_are_sparse_and_recent_ones_dense() {
        let (checkpoints, _) = run(100_000, usize::MAX, 100);
        assert!(checkpoints.len() < 150, "{}", checkpoints.len());
        let numbers: Vec<_> = checkpoints.numbers().collect();
        assert_eq!(numbers[0], 0);
        for pair in numbers.windows(2) {
            let distance = 100_000 - pair[1];
            assert!(pair[1] - pair[0] <= (distance / 4).max(100), "a gap at {pair:?}");
        }
    }

    #[test]
    fn seek_clamps_to_the_end_and_fails_before_the_start() {
        let (checkpoints, states) = run(500, usize::MAX, 50);
        assert_eq!(checkpoints.seek(9_999).unwrap().state(), *states.last().unwrap());
        assert!(checkpoints.seek_time(Time::from_nanos(-1)).is_none());
        let empty: Checkpoints<Toy> = Checkpoints::new(0, 1);
        assert!(empty.seek(0).is_none());
    }

    #[test]
    fn truncated_checkpoints_are_dropped_and_earlier_ones_can_be_added() {
        let (mut checkpoints, states) = run(50_000, usize::MAX, 50);
        checkpoints.truncate_after(30_000);
        assert!(checkpoints.numbers().all(|n| n <= 30_000));
        assert_eq!(checkpoints.seek(40_000).unwrap().state(), states[40_000]);
        // Checkpoints offered during a seek into the past are kept close to the target.
        let mut world = checkpoints.nearest(10_000).unwrap().clone();
        while world.number() < 10_000 {
            world.step();
            checkpoints.offer(&world);
        }
        assert!(checkpoints.nearest(9_999).unwrap().number() >= 9_900);
    }
}
