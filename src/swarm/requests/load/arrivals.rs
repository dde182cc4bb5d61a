//! The send times of a load whose rate changes linearly, or whose requests are a Poisson process.
//!
//! Request k is sent when the integral of the rate reaches k, or for a Poisson process a sum of k exponential draws.

use crate::engine::{Distribution, Duration, Stream};

/// The fixed-point scale of rates.
const SCALE: i128 = 1 << 30;

/// Yields the time of each request, measured from the start. The first is zero, except in a Poisson process.
#[derive(Clone, Debug)]
pub(crate) struct Arrivals {
    /// The requests in each `per`, at the start and at the end.
    rates: (i128, i128),
    per: i64,
    length: Duration,
    poisson: Option<Box<Stream>>,
    /// The integral at which the next request is sent, multiplied by `per`.
    threshold: i128,
    last: Duration,
}

impl Arrivals {
    pub(crate) fn new((first, last): (u32, u32), per: Duration, length: Duration, poisson: Option<Stream>) -> Self {
        let (rates, poisson) = ((first.into(), last.into()), poisson.map(Box::new));
        let mut arrivals = Self { rates, per: per.as_nanos(), length, poisson, threshold: 0, last: Duration::ZERO };
        if arrivals.poisson.is_some() {
            // The process begins with a gap. A request at the start would be one more than its rate gives.
            arrivals.next();
        }
        arrivals
    }

    /// The integral of the rate over the whole load, multiplied by `per`.
    fn area(&self) -> i128 {
        (self.rates.0 + self.rates.1) * i128::from(self.length.as_nanos()) / 2
    }

    /// The expected number of requests.
    pub(crate) fn expected(&self) -> i64 {
        i64::try_from(self.area() / i128::from(self.per)).unwrap_or(i64::MAX)
    }

    pub(super) fn length(&self) -> Duration {
        self.length
    }

    /// The time at which the integral reaches the threshold: the threshold divided by the mean rate until then.
    fn solve(&self) -> Duration {
        let (first, last) = self.rates;
        let rate = if first == last {
            first * SCALE
        } else {
            let progress = self.threshold * SCALE / i128::from(self.length.as_nanos());
            ((first * SCALE).pow(2) + 2 * (last - first) * progress * SCALE).max(0).isqrt()
        };
        Duration::from_nanos((2 * self.threshold * SCALE / (first * SCALE + rate).max(1)) as i64)
    }
}

impl Iterator for Arrivals {
    type Item = Duration;

    fn next(&mut self) -> Option<Duration> {
        if self.threshold > 0 {
            if self.threshold >= self.area() {
                return None;
            }
            self.last = self.solve().clamp(self.last, self.length);
        }
        let gap = Distribution::Exponential { mean: self.per, cap: i64::MAX };
        self.threshold += i128::from(self.poisson.as_mut().map_or(self.per, |rng| rng.sample(&gap).max(1)));
        Some(self.last)
    }
}
