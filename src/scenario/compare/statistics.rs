//! Means with 95 % confidence intervals from Student's t distribution.

use statrs::distribution::{ContinuousCDF, StudentsT};

fn t_distribution(degrees_of_freedom: usize) -> StudentsT {
    StudentsT::new(0.0, 1.0, degrees_of_freedom as f64).expect("there are at least two samples")
}

/// The half-width of a 95 % interval, in standard errors.
fn t_quantile(degrees_of_freedom: usize) -> f64 {
    t_distribution(degrees_of_freedom).inverse_cdf(0.975)
}

/// The probability that a t-distributed variable is further from zero than `t`.
fn t_tails(t: f64, degrees_of_freedom: usize) -> f64 {
    2.0 * t_distribution(degrees_of_freedom).sf(t.abs())
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Estimate {
    pub(crate) count: usize,
    pub(crate) mean: f64,
    /// Half the width of the interval. A single sample has none.
    pub(crate) margin: Option<f64>,
}

/// What the paired differences between a policy and the baseline show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// Every difference is zero.
    Identical,
    /// The interval includes zero.
    Noise,
    Lower,
    Higher,
    /// There is only one pair.
    Unknown,
    /// Missing values or lower bounds could change the verdict.
    Incomplete,
}

impl Verdict {
    pub(crate) fn key(self) -> &'static str {
        match self {
            Self::Identical => "identical",
            Self::Noise => "noise",
            Self::Lower => "lower",
            Self::Higher => "higher",
            Self::Unknown => "unknown",
            Self::Incomplete => "incomplete",
        }
    }
}

impl Estimate {
    pub(crate) fn of(samples: &[f64]) -> Option<Self> {
        let (count, freedom) = (samples.len(), samples.len().checked_sub(1)?);
        let mean = samples.iter().sum::<f64>() / count as f64;
        let squares: f64 = samples.iter().map(|sample| (sample - mean) * (sample - mean)).sum();
        let margin = (freedom > 0).then(|| t_quantile(freedom) * (squares / freedom as f64 / count as f64).sqrt());
        Some(Self { count, mean, margin })
    }

    pub(crate) fn interval(self) -> Option<(f64, f64)> {
        self.margin.map(|margin| (self.mean - margin, self.mean + margin))
    }

    /// The p-value of a two-sided t-test against a mean of zero.
    pub(crate) fn p_value(self) -> f64 {
        match self.margin {
            Some(margin) if self.mean != 0.0 => {
                t_tails(self.mean / margin * t_quantile(self.count - 1), self.count - 1)
            }
            _ => 1.0,
        }
    }

    /// Interprets the samples as paired differences.
    pub(crate) fn verdict(self) -> Verdict {
        match self.interval() {
            _ if self.mean == 0.0 && self.margin.unwrap_or(0.0) == 0.0 => Verdict::Identical,
            None => Verdict::Unknown,
            Some((low, _)) if low > 0.0 => Verdict::Higher,
            Some((_, high)) if high < 0.0 => Verdict::Lower,
            Some(_) => Verdict::Noise,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng};
    use rand_chacha::ChaCha8Rng;
    use rand_distr::StandardNormal;

    #[test]
    fn quantiles_match_the_t_table() {
        for (freedom, expected) in [(1, 12.7062), (10, 2.2281), (30, 2.0423), (120, 1.9799), (999_999, 1.9600)] {
            assert!((t_quantile(freedom) - expected).abs() < 1e-4, "{freedom}");
            assert!((t_tails(expected, freedom) - 0.05).abs() < 1e-4, "{freedom}");
        }
    }

    #[test]
    fn intervals_cover_a_known_mean_95_times_in_100() {
        let mut rng = ChaCha8Rng::seed_from_u64(1);
        for size in [2, 5, 11, 40] {
            let covers = |_: &u32| {
                let samples: Vec<f64> = (0..size).map(|_| 7.0 + 3.0 * rng.sample::<f64, _>(StandardNormal)).collect();
                let (low, high) = Estimate::of(&samples).unwrap().interval().unwrap();
                (low..=high).contains(&7.0)
            };
            let covered = (0..5_000).filter(covers).count();
            assert!((4_700..=4_800).contains(&covered), "{covered} of 5000 intervals from {size} samples");
        }
    }

    #[test]
    fn a_difference_is_noise_unless_its_interval_excludes_zero() {
        let verdict = |samples: &[f64]| Estimate::of(samples).map(|estimate| estimate.verdict().key());
        assert_eq!(verdict(&[]), None);
        assert_eq!(verdict(&[4.0]), Some("unknown"));
        assert_eq!(verdict(&[0.0, 0.0]), Some("identical"));
        assert_eq!(verdict(&[-1.0, 1.0]), Some("noise"));
        assert_eq!(verdict(&[1.0, 2.0, 3.0]), Some("noise"));
        assert_eq!(verdict(&[2.0, 3.0, 4.0]), Some("higher"));
        assert_eq!(verdict(&[-2.0, -3.0, -4.0]), Some("lower"));
    }
}
