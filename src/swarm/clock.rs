//! A host's clock, with an optional offset and drift.
//!
//! Timestamps use the wall clock ([`Clock::wall`]). Timers share its drift but not its jumps ([`Clock::monotonic`],
//! [`Clock::timer`]): stepping the clock moves no timer, and a new drift affects only timers set afterwards. All
//! arithmetic is in integers.

use crate::engine::{Duration, Time};

/// The denominator of drift, which is in parts per billion.
const BILLION: i128 = 1_000_000_000;

/// The clock of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Clock {
    /// The sum of all jumps.
    offset: Duration,
    /// Drift in parts per billion; negative means slow.
    drift: i64,
    /// When the drift last changed.
    since: Time,
    /// The time gained through drift up to `since`.
    gained: Duration,
}

impl Default for Clock {
    /// An accurate clock.
    fn default() -> Self {
        Self { offset: Duration::ZERO, drift: 0, since: Time::ZERO, gained: Duration::ZERO }
    }
}

impl Clock {
    /// Maximum offset: 100 years, which keeps every date representable.
    pub const FURTHEST: Duration = Duration::from_hours(876_000);

    /// The sum of all jumps; negative means behind.
    pub fn offset(&self) -> Duration {
        self.offset
    }

    /// Whether the clock is accurate and has no drift.
    pub fn is_right(&self) -> bool {
        self.offset == Duration::ZERO && self.drift == 0 && self.gained == Duration::ZERO
    }

    /// Whether it shows the true time and will go on doing so, even if an offset makes up for an earlier drift.
    pub(crate) fn is_in_sync(&self) -> bool {
        self.drift == 0 && self.offset == -self.gained
    }

    /// Drift in parts per billion.
    pub fn drift(&self) -> i64 {
        self.drift
    }

    /// The total time gained through drift.
    fn gain(&self, now: Time) -> Duration {
        if self.drift == 0 {
            return self.gained;
        }
        let parts = i128::from((now - self.since).as_nanos()) * i128::from(self.drift);
        self.gained + Duration::from_nanos(i64::try_from(parts.div_euclid(BILLION)).unwrap_or(i64::MAX))
    }

    /// The monotonic time that timers use, which is unaffected by jumps.
    pub fn monotonic(&self, now: Time) -> Time {
        now + self.gain(now)
    }

    /// The wall-clock time.
    pub fn wall(&self, now: Time) -> Time {
        self.monotonic(now) + self.offset
    }

    /// The virtual time that a timer of length `span` takes on this clock.
    pub fn timer(&self, span: Duration) -> Duration {
        if self.drift == 0 {
            return span;
        }
        let rate = BILLION + i128::from(self.drift);
        // Round up so that the timer never fires early by this clock.
        let nanos = (i128::from(span.as_nanos()) * BILLION + rate - 1).div_euclid(rate);
        Duration::from_nanos(i64::try_from(nanos).unwrap_or(i64::MAX))
    }

    /// The virtual time at which the monotonic clock reaches `at`, but no earlier than `now`.
    pub fn real(&self, at: Time, now: Time) -> Time {
        if self.drift == 0 {
            return (at - self.gained).max(now);
        }
        now + self.timer((at - self.monotonic(now)).max(Duration::ZERO))
    }

    /// Steps the wall clock forward or back.
    pub fn jump(&mut self, by: Duration) {
        self.offset += by;
    }

    /// Sets the drift from `now` on.
    pub fn set_drift(&mut self, drift: i64, now: Time) {
        (self.gained, self.since, self.drift) = (self.gain(now), now, drift);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[test]
    fn jump_moves_wall_time_but_not_timers() {
        let mut clock = Clock::default();
        clock.jump(HOUR);
        clock.jump(Duration::from_secs(-600));
        let now = Time::ZERO + HOUR;
        assert_eq!(clock.wall(now) - now, Duration::from_secs(3000));
        assert_eq!((clock.monotonic(now), clock.timer(HOUR)), (now, HOUR));
        assert!(!clock.is_right());
    }

    #[test]
    fn drift_accumulates_and_is_kept() {
        let mut clock = Clock::default();
        let start = Time::ZERO + HOUR;
        clock.set_drift(50_000, start);
        assert_eq!(clock.wall(start), start);
        let later = start + HOUR;
        assert_eq!(clock.wall(later) - later, Duration::from_millis(180));
        clock.set_drift(-50_000, later);
        assert_eq!(clock.wall(later) - later, Duration::from_millis(180));
        let end = later + HOUR;
        assert_eq!(clock.wall(end), end);
        clock.set_drift(0, later);
        assert_eq!(clock.monotonic(end) - end, Duration::from_millis(180));
        assert_eq!(clock.real(clock.monotonic(end), later), end);
    }

    #[test]
    fn timer_never_fires_early() {
        for drift in [1, -1, 50_000, -50_000, 100_000_000, -100_000_000, 333] {
            let mut clock = Clock::default();
            clock.set_drift(drift, Time::ZERO + Duration::from_nanos(12_345));
            for nanos in [1, 7, 999_999_937, 5_000_000_000, 86_400_000_000_000] {
                let (now, span) = (Time::ZERO + HOUR, Duration::from_nanos(nanos));
                let at = clock.monotonic(now) + span;
                let real = clock.real(at, now);
                assert!(clock.monotonic(real) >= at, "{drift} {nanos}");
                assert!(clock.monotonic(real) - at <= Duration::from_nanos(2), "{drift} {nanos}");
            }
        }
    }
}
