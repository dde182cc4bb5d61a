//! The real-time clock that paces the interactive shell. Simulations never read it.
#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "a person waits by the real clock")]

use crate::engine::Duration;
use std::time::{Duration as RealDuration, Instant};

/// Interval between output updates of a running command.
const FRAME: RealDuration = RealDuration::from_millis(20);

/// Maximum real time counted per frame, so that virtual time does not jump after Ctrl-Z.
const MAX_FRAME: RealDuration = RealDuration::from_millis(100);

/// Real time after which a command counts as slow.
const SLOW_THRESHOLD: RealDuration = RealDuration::from_secs(2);

/// The most virtual time that passes at one prompt, so that a shell left open overnight does not simulate the night.
const MAX_TYPING_TIME: RealDuration = RealDuration::from_secs(600);

/// Measures how long the user has been watching a running command.
pub struct Clock {
    last: Instant,
    elapsed: Duration,
}

impl Clock {
    /// Starts the clock.
    pub fn new() -> Self {
        Self { last: Instant::now(), elapsed: Duration::ZERO }
    }

    /// The total real time counted so far.
    pub fn elapsed(&self) -> Duration {
        self.elapsed
    }

    /// Whether the current frame has taken long enough to count as slow.
    pub fn is_slow(&self) -> bool {
        self.last.elapsed() > SLOW_THRESHOLD
    }

    /// The real time since this clock started, as virtual time.
    pub fn typing_time(&self) -> Duration {
        Duration::from_millis(self.last.elapsed().min(MAX_TYPING_TIME).as_millis() as i64)
    }

    /// Sleeps until the next frame.
    pub fn next_frame(&mut self) {
        std::thread::sleep(FRAME);
        let now = Instant::now();
        let passed = now.duration_since(self.last).min(MAX_FRAME);
        self.last = now;
        self.elapsed += Duration::from_nanos(i64::try_from(passed.as_nanos()).unwrap_or(0));
    }
}
