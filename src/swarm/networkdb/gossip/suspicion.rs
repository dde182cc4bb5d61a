//! The Lifeguard suspicion timeout, which shrinks as more members confirm the suspicion independently.
//!
//! Logarithms are computed in integers, so that all platforms agree.

use super::Peer;
use super::timing::{PROBE_INTERVAL, SUSPICION_FACTOR, SUSPICION_MAX_FACTOR};
use crate::engine::{Duration, Time};

/// A member under suspicion.
#[derive(Clone, Debug)]
pub(super) struct Suspicion {
    pub(super) suspect: Peer,
    started: Time,
    /// The number of confirmations at which the timeout reaches its minimum.
    expected_confirmations: usize,
    min_timeout: Duration,
    /// The original accuser, followed by the members that confirmed.
    accusers: Vec<Peer>,
}

impl Suspicion {
    /// Starts a suspicion in a cluster of `size` members.
    pub(super) fn new(now: Time, suspect: Peer, from: Peer, size: u32) -> Suspicion {
        let expected = (SUSPICION_FACTOR - 2) as usize;
        // This node and the suspect cannot confirm. If too few others remain, expect no confirmations.
        let expected = if (size as usize).saturating_sub(2) < expected { 0 } else { expected };
        Suspicion {
            suspect,
            started: now,
            expected_confirmations: expected,
            min_timeout: min_timeout(size),
            accusers: vec![from],
        }
    }

    /// Records a confirmation. Returns whether it is new and should be rebroadcast.
    pub(super) fn confirm(&mut self, from: Peer) -> bool {
        let is_new = self.accusers.len() <= self.expected_confirmations && !self.accusers.contains(&from);
        if is_new {
            self.accusers.push(from);
        }
        is_new
    }

    /// When the suspect will be declared failed, given the current confirmations.
    pub(super) fn deadline(&self) -> Time {
        let confirmed = self.accusers.len() as u32 - 1;
        let max_timeout = Duration::from_nanos(self.min_timeout.as_nanos() * SUSPICION_MAX_FACTOR);
        if self.expected_confirmations == 0 {
            return self.started + self.min_timeout;
        }
        // As in memberlist, scale by the ratio of logarithms and truncate to milliseconds.
        let span = max_timeout.as_millis() - self.min_timeout.as_millis();
        let (numerator, denominator) = (log2(confirmed + 1), log2(self.expected_confirmations as u32 + 1));
        let saved = (span as u128 * numerator as u128).div_ceil(denominator as u128) as i64;
        self.started + Duration::from_millis((max_timeout.as_millis() - saved).max(self.min_timeout.as_millis()))
    }
}

/// The minimum timeout: 4 s for up to ten members, and 8 s for a hundred.
fn min_timeout(size: u32) -> Duration {
    let thousandths = log10_thousandths(size).max(1_000);
    Duration::from_millis(i64::from(SUSPICION_FACTOR) * thousandths * PROBE_INTERVAL.as_millis() / 1_000)
}

/// log10(n) in thousandths, truncated.
fn log10_thousandths(n: u32) -> i64 {
    /// log10 2, times 2^32.
    const LOG10_2: i128 = 1_292_913_986;
    // Round up slightly, so that log10(100) is exactly 2.
    ((i128::from(log2(n)) * LOG10_2 * 1_000 + (1 << 50)) >> 64) as i64
}

/// ceil(log10(n + 1)), the factor in memberlist's retransmit limit.
pub(super) fn digits(n: u32) -> u32 {
    let (mut digits, mut reached) = (0, 1u64);
    while reached < u64::from(n) + 1 {
        reached *= 10;
        digits += 1;
    }
    digits
}

/// log2(n) times 2^32, or 0 for 0.
fn log2(n: u32) -> i64 {
    if n < 2 {
        return 0;
    }
    let integer = n.ilog2();
    // The mantissa is in [1, 2) with 62 fractional bits. Each squaring yields one bit of the logarithm.
    let mut mantissa = u128::from(n) << (62 - integer);
    let mut log = i64::from(integer);
    for _ in 0..32 {
        mantissa = (mantissa * mantissa) >> 62;
        let bit = mantissa >> 63;
        mantissa >>= bit;
        log = log << 1 | bit as i64;
    }
    log
}

#[cfg(test)]
mod tests {
    use super::*;

    fn peer(host: u16) -> Peer {
        Peer { host, start: 0 }
    }

    /// The timeouts in milliseconds after 0, 1, 2, ... confirmations.
    fn times(size: u32) -> Vec<i64> {
        let mut suspicion = Suspicion::new(Time::ZERO, peer(0), peer(1), size);
        let mut times = vec![(suspicion.deadline() - Time::ZERO).as_millis()];
        for host in 2.. {
            if !suspicion.confirm(peer(host)) {
                break;
            }
            times.push((suspicion.deadline() - Time::ZERO).as_millis());
        }
        times
    }

    #[test]
    fn integer_logarithms() {
        assert_eq!([1, 10, 25, 100, 1_000].map(log10_thousandths), [0, 1_000, 1_397, 2_000, 3_000]);
        assert_eq!([1, 2, 9, 10, 99, 100, 999, 1_000].map(digits), [1, 1, 1, 2, 2, 3, 3, 4]);
    }

    #[test]
    fn time_shrinks_with_confirmations() {
        assert_eq!(times(3), [4_000]);
        assert_eq!(times(4), [24_000, 11_381, 4_000]);
        assert_eq!(times(100), [48_000, 22_762, 8_000]);
    }

    #[test]
    fn duplicate_confirmations_are_ignored() {
        let mut suspicion = Suspicion::new(Time::ZERO, peer(0), peer(1), 10);
        assert!(!suspicion.confirm(peer(1)));
        assert!(suspicion.confirm(peer(2)));
        assert!(!suspicion.confirm(peer(2)));
    }
}
