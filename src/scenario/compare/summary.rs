//! The estimates for one column of one variant, and the verdict that they support.

use super::{Column, Comparison, Estimate, Reading, Sample, Verdict};

pub(crate) struct Summary {
    pub(crate) variant: usize,
    pub(crate) value: Option<Estimate>,
    /// From the baseline, over the seeds in which both have a value. The baseline itself has none.
    pub(crate) difference: Option<Estimate>,
    pub(crate) verdict: Option<Verdict>,
    /// Runs whose value is only a lower bound.
    pub(crate) lower_bounds: usize,
    /// Runs that lack a value although the column applies to them.
    pub(crate) missing: usize,
}

impl Comparison {
    /// One summary per variant.
    pub(crate) fn summarise(&self, column: Column) -> Vec<Summary> {
        (0..self.variants()).map(|variant| self.summary(column, variant)).collect()
    }

    fn summary(&self, column: Column, variant: usize) -> Summary {
        let baseline = self.baseline(variant);
        let reading = |samples: &[Sample], index| samples.get(index).map(|run: &Sample| run.reading(column));
        let pair = |(_, samples)| [variant, baseline].map(|index| reading(samples, index).unwrap_or_default());
        let pairs: Vec<[Reading; 2]> = self.samples().map(pair).collect();
        let values: Vec<f64> = pairs.iter().filter_map(|[own, _]| own.value).collect();
        let differences: Vec<f64> = pairs.iter().filter_map(|[own, base]| Some(own.value? - base.value?)).collect();
        let difference = Estimate::of(&differences).filter(|_| variant != baseline);
        let incomplete = |side: usize, has_value: bool| {
            pairs.iter().filter(|pair| pair[side].is_incomplete && pair[side].value.is_some() == has_value).count()
        };
        let (lower_bounds, missing) = (incomplete(0, true), incomplete(0, false));
        // A released metric, such as the recovery time, may apply under one policy and not under another.
        let is_released = matches!(column, Column::Metric(metric) if metric.is_released());
        let is_unpaired = !is_released && pairs.iter().any(|[own, base]| own.value.is_some() != base.value.is_some());
        let verdict = match difference.map(Estimate::verdict) {
            _ if variant == baseline => None,
            _ if self.has_failed_input() => difference.map(|_| Verdict::Incomplete),
            // The same events have the same outcome, also in what was not measured.
            Some(Verdict::Identical) if self.samples().all(|(_, runs)| runs.get(variant) == runs.get(baseline)) => {
                Some(Verdict::Identical)
            }
            // The runs without a value are likely to be the worst ones.
            _ if is_unpaired || missing + incomplete(1, false) > 0 => Some(Verdict::Incomplete),
            // The true value behind a lower bound could only add to these differences.
            Some(Verdict::Higher) if incomplete(1, true) == 0 => Some(Verdict::Higher),
            Some(Verdict::Lower) if lower_bounds == 0 => Some(Verdict::Lower),
            _ if lower_bounds + incomplete(1, true) > 0 => Some(Verdict::Incomplete),
            verdict => verdict,
        };
        Summary { variant, value: Estimate::of(&values), difference, verdict, lower_bounds, missing }
    }
}
