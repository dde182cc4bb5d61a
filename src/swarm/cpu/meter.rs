//! Adds up the CPU time of a rate that changes in steps.

use super::CORE;
use crate::engine::{Duration, Time};

const SECOND: i64 = 1_000_000_000;

/// A CPU time counter. It can be read at any time since its last change.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Meter {
    since: Time,
    rate: i64,
    /// In nanocore-nanoseconds, at `since`.
    total: i128,
    /// The totals at the last two whole seconds up to `since`.
    marks: [i128; 2],
}

fn cpu_time(total: i128) -> Duration {
    Duration::from_nanos(i64::try_from(total / i128::from(CORE)).unwrap_or(i64::MAX))
}

impl Meter {
    pub(super) fn new(now: Time) -> Self {
        Self { since: now, rate: 0, total: 0, marks: [0; 2] }
    }

    pub(super) fn set_rate(&mut self, rate: i64, now: Time) {
        if rate != self.rate {
            *self = Self { rate, ..self.advanced(now) };
        }
    }

    fn advanced(&self, now: Time) -> Self {
        let total_at = |nanos: i64| self.total + i128::from(self.rate) * i128::from(nanos - self.since.nanos());
        let second = now.nanos().div_euclid(SECOND);
        let marks = match second - self.since.nanos().div_euclid(SECOND) {
            0 => self.marks,
            1 => [self.marks[1], total_at(second * SECOND)],
            _ => [total_at((second - 1) * SECOND), total_at(second * SECOND)],
        };
        Self { since: now, rate: self.rate, total: total_at(now.nanos()), marks }
    }

    /// The CPU time used so far.
    pub(crate) fn time(&self, now: Time) -> Duration {
        cpu_time(self.advanced(now).total)
    }

    /// The CPU time used by the start and by the end of the last whole second.
    pub(crate) fn last_second(&self, now: Time) -> [Duration; 2] {
        self.advanced(now).marks.map(cpu_time)
    }

    /// The mean use during the last whole second, in nanocores.
    pub(crate) fn cores(&self, now: Time) -> i64 {
        let [start, end] = self.last_second(now);
        (end - start).as_nanos()
    }
}
