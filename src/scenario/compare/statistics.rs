//! Means with 95 % confidence intervals from Student's t distribution.

/// The 0.975 quantiles of the t distribution for 1 to 9 degrees of freedom.
const SMALL_SAMPLES: [f64; 9] = [12.7062, 4.3027, 3.1824, 2.7764, 2.5706, 2.4469, 2.3646, 2.3060, 2.2622];

fn t_quantile(degrees_of_freedom: usize) -> f64 {
    SMALL_SAMPLES.get(degrees_of_freedom - 1).copied().unwrap_or_else(|| {
        // The Cornish-Fisher expansion around the normal quantile. From here on, its error is below 0.0001.
        let n = degrees_of_freedom as f64;
        1.959_964 + (2.372_271 + (2.822_499 + (2.555_850 + 1.589_534 / n) / n) / n) / n
    })
}

/// The probability that a t-distributed variable is further from zero than `t`. With whole degrees of freedom, the
/// distribution function is a finite series in the cosine of `atan(t / sqrt(freedom))`.
fn t_tails(t: f64, freedom: usize) -> f64 {
    let angle = (t.abs() / (freedom as f64).sqrt()).atan();
    let cosine = angle.cos();
    let is_odd = freedom % 2 == 1;
    let mut term = if is_odd { cosine } else { 1.0 };
    let mut sum = 0.0;
    for power in (freedom % 2..freedom - 1).step_by(2) {
        sum += term;
        term *= cosine * cosine * (power + 1) as f64 / (power + 2) as f64;
    }
    let series = angle.sin() * sum;
    1.0 - if is_odd { (angle + series) * std::f64::consts::FRAC_2_PI } else { series }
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
        for (freedom, expected) in [(1, 12.7062), (10, 2.2281), (30, 2.0423), (120, 1.9799)] {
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
