//! Probability distributions over integers, and their syntax.
//!
//! `rand_distr` may call the platform's `exp` and `ln`, whose last bit varies. Every draw is therefore rounded to a whole
//! number of its unit before it is used or added to another. Very rarely, a draw can still differ between platforms.

use rand::RngExt;
use rand_chacha::ChaCha8Rng;
use rand_distr::{Exp1, LogNormal};

const MAX_SIGMA: f64 = 3.0;

#[derive(Clone, Debug)]
pub(crate) enum Distribution {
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
    /// Reads a constant or `NAME(ARGUMENTS)`. `quantity` reads one value, and `cap` bounds the unbounded distributions.
    pub(crate) fn parse(text: &str, quantity: impl Fn(&str) -> Result<i64, String>, cap: i64) -> Result<Self, String> {
        let Some((name, rest)) = text.split_once('(') else { return quantity(text).map(Self::Constant) };
        let arguments: Vec<&str> =
            rest.trim_end().strip_suffix(')').ok_or("expected `)` at the end")?.split(',').collect();
        match (name.trim(), arguments.as_slice()) {
            ("uniform", [low, high]) => match (quantity(low)?, quantity(high)?) {
                (low, high) if low <= high => Ok(Self::Uniform(low, high)),
                _ => Err("the smaller bound must come first".into()),
            },
            ("choice", values) => {
                values.iter().map(|value| quantity(value)).collect::<Result<_, _>>().map(Self::Choice)
            }
            ("exponential", [mean]) => Ok(Self::Exponential { mean: quantity(mean)?, cap }),
            ("lognormal", [median, sigma]) => {
                let sigma = sigma.trim().parse().ok().filter(|sigma| (0.0..=MAX_SIGMA).contains(sigma));
                let factor = sigma.and_then(|sigma| LogNormal::new(0.0, sigma).ok());
                let factor = factor.ok_or_else(|| format!("sigma must be a number from 0 to {MAX_SIGMA}"))?;
                Ok(Self::LogNormal { median: quantity(median)?, factor, cap })
            }
            _ => {
                Err("expected uniform(MIN, MAX), choice(A, B, ...), exponential(MEAN) or lognormal(MEDIAN, SIGMA)"
                    .into())
            }
        }
    }

    pub(crate) fn draw(&self, rng: &mut ChaCha8Rng) -> i64 {
        let scaled = |scale: i64, factor: f64| (scale as f64 * factor).round() as i64;
        match self {
            Self::Constant(value) => *value,
            Self::Uniform(low, high) => rng.random_range(*low..=*high),
            Self::Choice(values) => values[rng.random_range(0..values.len() as u64) as usize],
            Self::Exponential { mean, cap } => scaled(*mean, rng.sample(Exp1)).min(*cap),
            Self::LogNormal { median, factor, cap } => scaled(*median, rng.sample(factor)).min(*cap),
        }
    }

    /// The mean, or the median of a log-normal distribution.
    pub(crate) fn typical(&self) -> i64 {
        match self {
            Self::Constant(value) | Self::Exponential { mean: value, .. } | Self::LogNormal { median: value, .. } => {
                *value
            }
            Self::Uniform(low, high) => (low + high) / 2,
            Self::Choice(values) => values.iter().sum::<i64>() / values.len() as i64,
        }
    }
}
