//! The retries of a load's clients.

use crate::engine::{Duration, Key, Time};
use std::collections::BTreeSet;

/// One attempt at one of a load's requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Attempt {
    /// The request's position in its load, from 1.
    pub index: u64,
    /// The number of earlier attempts.
    pub retry: u32,
    /// The time from the first attempt until this one.
    pub delay: Duration,
    /// The time from the first attempt until the load's next request.
    pub gap: Duration,
}

/// When failed requests are sent again, and those that wait for it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Retries {
    limit: u32,
    backoff: Duration,
    waiting: BTreeSet<(Time, Attempt)>,
}

impl Retries {
    pub(crate) fn new(limit: u32, backoff: Duration) -> Self {
        Self { limit, backoff, waiting: BTreeSet::new() }
    }

    pub(crate) fn is_enabled(&self) -> bool {
        self.limit > 0
    }

    /// Plans the next attempt after one that was `sent` has failed, and returns its time. The wait is uniform up to the
    /// backoff, which doubles with each retry ("full jitter").
    pub(crate) fn plan(&mut self, failed: Attempt, sent: Time, now: Time, rng: impl FnOnce() -> Key) -> Option<Time> {
        if failed.retry >= self.limit {
            return None;
        }
        let window = self.backoff.as_nanos().unsigned_abs() << failed.retry;
        let at = now + Duration::from_nanos(rng().below(0, window) as i64);
        self.waiting.insert((at, Attempt { retry: failed.retry + 1, delay: failed.delay + (at - sent), ..failed }));
        Some(at)
    }

    pub(crate) fn pop_due(&mut self, now: Time) -> Option<Attempt> {
        self.waiting.first().filter(|(at, _)| *at <= now)?;
        self.waiting.pop_first().map(|(_, attempt)| attempt)
    }
}
