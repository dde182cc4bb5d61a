//! Quantities in a workload, and the distributions that they are drawn from.
//!
//! `rand_distr` may call the platform's `exp` and `ln`, whose last bit varies. Every draw is therefore rounded to a whole
//! number of its unit before it is used or added to another. docs/policies.md states the remaining risk.

use crate::engine::Duration;
use crate::engine::limits::{MAX_DURATION, MAX_REPLICAS};
use crate::scenario::cluster::bytes;
use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use rand_distr::{Exp1, LogNormal};

const MAX_SIGMA: f64 = 3.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Milliseconds,
    Replicas,
    Millicores,
    Mebibytes,
}

impl Unit {
    /// The largest value, and how it is written.
    fn limit(self) -> (i64, String) {
        match self {
            Self::Milliseconds => (MAX_DURATION.as_millis(), MAX_DURATION.to_string()),
            Self::Replicas => (MAX_REPLICAS as i64, MAX_REPLICAS.to_string()),
            Self::Millicores => (10_000_000, "10000".into()),
            Self::Mebibytes => (1 << 30, "1024t".into()),
        }
    }

    /// Reads a quantity as it is written for `docker`, and rounds it to this unit.
    pub(super) fn parse(self, text: &str) -> Result<i64, String> {
        let text = text.trim();
        let number = text.parse::<f64>().ok();
        let (value, expected) = match self {
            Self::Milliseconds => {
                (Duration::parse(text).ok().map(|time| time.as_nanos() as f64 / 1e6), "a duration such as 90s or 1m30s")
            }
            Self::Replicas => (number.filter(|number| number.fract() == 0.0), "a whole number"),
            Self::Millicores => (number.map(|cpus| cpus * 1e3), "a number of CPUs such as 0.5"),
            Self::Mebibytes => (mebibytes(text), "a size with a unit, such as 512m or 1.5g"),
        };
        let (max, written) = self.limit();
        match value {
            Some(value) if (0.0..=max as f64).contains(&value) => Ok(value.round() as i64),
            Some(_) => Err(format!("{text} is out of range; expected 0 to {written}")),
            None => Err(format!("expected {expected}, found {text:?}")),
        }
    }
}

/// The unit is required: Docker would read `512` as bytes, which is never what a workload means.
fn mebibytes(text: &str) -> Option<f64> {
    let Some(end) = text.find(char::is_alphabetic) else { return (text == "0").then_some(0.0) };
    let unit = bytes(&format!("1{}", &text[end..]))?;
    Some(text[..end].trim().parse::<f64>().ok()? * unit as f64 / f64::from(1 << 20))
}

#[derive(Clone, Debug)]
pub(super) enum Distribution {
    Constant(i64),
    /// Both ends are included.
    Uniform(i64, i64),
    Choice(Vec<i64>),
    Exponential {
        mean: i64,
        cap: i64,
    },
    LogNormal {
        median: i64,
        factor: LogNormal<f64>,
        cap: i64,
    },
}

impl Distribution {
    pub(super) fn parse(text: &str, unit: Unit) -> Result<Self, String> {
        let Some((name, rest)) = text.split_once('(') else { return unit.parse(text).map(Self::Constant) };
        let arguments: Vec<&str> =
            rest.trim_end().strip_suffix(')').ok_or("expected `)` at the end")?.split(',').collect();
        let (cap, _) = unit.limit();
        match (name.trim(), arguments.as_slice()) {
            ("uniform", [low, high]) => match (unit.parse(low)?, unit.parse(high)?) {
                (low, high) if low <= high => Ok(Self::Uniform(low, high)),
                _ => Err("the smaller bound must come first".into()),
            },
            ("choice", values) => {
                values.iter().map(|value| unit.parse(value)).collect::<Result<_, _>>().map(Self::Choice)
            }
            ("exponential", [mean]) => Ok(Self::Exponential { mean: unit.parse(mean)?, cap }),
            ("lognormal", [median, sigma]) => {
                let sigma = sigma.trim().parse().ok().filter(|sigma| (0.0..=MAX_SIGMA).contains(sigma));
                let factor = sigma.and_then(|sigma| LogNormal::new(0.0, sigma).ok());
                let factor = factor.ok_or_else(|| format!("sigma must be a number from 0 to {MAX_SIGMA}"))?;
                Ok(Self::LogNormal { median: unit.parse(median)?, factor, cap })
            }
            _ => {
                Err("expected uniform(MIN, MAX), choice(A, B, ...), exponential(MEAN) or lognormal(MEDIAN, SIGMA)"
                    .into())
            }
        }
    }

    pub(super) fn draw(&self, rng: &mut ChaCha8Rng) -> i64 {
        let scaled = |scale: i64, factor: f64| (scale as f64 * factor).round() as i64;
        match self {
            Self::Constant(value) => *value,
            Self::Uniform(low, high) => rng.random_range(*low..=*high),
            Self::Choice(values) => values[rng.random_range(0..values.len() as u64) as usize],
            Self::Exponential { mean, cap } => scaled(*mean, rng.sample(Exp1)).min(*cap),
            Self::LogNormal { median, factor, cap } => scaled(*median, rng.sample(factor)).min(*cap),
        }
    }

    /// The mean, or the median of a log-normal distribution. It is used to estimate the size of a workload.
    pub(super) fn typical(&self) -> i64 {
        match self {
            Self::Constant(value) | Self::Exponential { mean: value, .. } | Self::LogNormal { median: value, .. } => {
                *value
            }
            Self::Uniform(low, high) => (low + high) / 2,
            Self::Choice(values) => values.iter().sum::<i64>() / values.len() as i64,
        }
    }
}
