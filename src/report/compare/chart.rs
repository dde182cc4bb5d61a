//! One column of a comparison for all variants, with the texts that every report shows for it.

use crate::scenario::compare::{Column, Comparison, Estimate, Summary, Verdict, Wait};

/// With fewer seeds, pure noise has the same sign in all of them more than 5 % of the time. If it also has the same
/// size, as a count can, the interval has no width.
pub(super) const MIN_SEEDS: usize = 6;
/// The accepted probability that noise gives a report any clear difference.
const SIGNIFICANCE: f64 = 0.05;
/// The relative size below which a difference is folded.
const MIN_SIZE: f64 = 0.01;
/// The scheduler's batching alone delays a task for up to about a second.
const MIN_QUEUE_SECONDS: f64 = 2.0;

/// How well a difference from the baseline is established.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Evidence {
    /// The verdict is neither `lower` nor `higher`.
    Absent,
    /// Its own interval excludes zero, but among this many differences or with so few seeds, noise can do that.
    Unconfirmed,
    /// It would be clear, but is below [`MIN_SIZE`].
    Small,
    /// It is significant after the Bonferroni correction.
    Clear,
}

/// Whether the tasks of some workload wait for room in an average run of some variant.
fn has_queue(comparison: &Comparison) -> bool {
    let columns = (0..comparison.workloads.len()).map(|index| Column::Workload(index, Wait::Longest));
    let mut longest = columns.flat_map(|column| comparison.summarise(column)).filter_map(|row| row.value);
    longest.any(|wait| wait.mean > MIN_QUEUE_SECONDS)
}

pub(super) struct Chart<'a> {
    pub(super) comparison: &'a Comparison,
    pub(super) column: Column,
    /// By variant.
    pub(super) rows: Vec<Summary>,
    /// The number of seeds in the comparison. A metric may apply to fewer.
    seeds: usize,
    /// The number of differences in all columns, charted or not, so that choosing a metric cannot make it clear.
    tests: usize,
}

impl<'a> Chart<'a> {
    /// The charts that were asked for, or else the scenario's measures, the metrics and the waits of the workloads.
    pub(super) fn all(comparison: &'a Comparison) -> Vec<Self> {
        let mut columns = comparison.charted.clone();
        if columns.is_empty() {
            let has_queue = has_queue(comparison);
            columns.extend(comparison.columns().filter(|column| has_queue || !matches!(column, Column::Workload(..))));
            columns.sort_by_key(|column| !matches!(column, Column::Measure(_)));
        }
        let seeds = comparison.samples().count();
        let differences = comparison.columns().flat_map(|it| comparison.summarise(it)).filter_map(|row| row.difference);
        let tests = differences.filter(|difference| difference.verdict() != Verdict::Identical).count();
        columns
            .into_iter()
            .map(|column| Self { comparison, column, rows: comparison.summarise(column), seeds, tests })
            .collect()
    }

    /// Whether the user named it, with `--metric` or as a measure.
    pub(super) fn is_requested(&self) -> bool {
        !self.comparison.charted.is_empty() || matches!(self.column, Column::Measure(_))
    }

    pub(super) fn baseline(&self, row: &Summary) -> &Summary {
        &self.rows[self.comparison.baseline(row.variant)]
    }

    /// A row's difference as a share of the larger of its mean and its baseline's.
    pub(super) fn relative_size(&self, row: &Summary) -> f64 {
        let size = |estimate: Option<Estimate>| estimate.map_or(0.0, |estimate| estimate.mean.abs());
        size(row.difference) / size(row.value).max(size(self.baseline(row).value)).max(f64::MIN_POSITIVE)
    }

    pub(super) fn evidence(&self, row: &Summary) -> Evidence {
        let (Some(Verdict::Lower | Verdict::Higher), Some(difference)) = (row.verdict, row.difference) else {
            return Evidence::Absent;
        };
        if difference.count < MIN_SEEDS || difference.p_value() * self.tests as f64 > SIGNIFICANCE {
            Evidence::Unconfirmed
        } else if self.relative_size(row) < MIN_SIZE && !self.is_requested() {
            Evidence::Small
        } else {
            Evidence::Clear
        }
    }

    pub(super) fn count(&self, evidence: Evidence) -> usize {
        self.rows.iter().filter(|row| self.evidence(row) == evidence).count()
    }

    /// Whether the report shows it in full. With too few seeds for any clear difference, unconfirmed ones are shown.
    pub(super) fn is_unfolded(&self) -> bool {
        let wanted = if self.seeds < MIN_SEEDS { Evidence::Unconfirmed } else { Evidence::Clear };
        self.differs() && (self.is_requested() || self.count(wanted) > 0 || self.has_slope())
    }

    /// Whether one of several curves leaves the interval of its first point. Verdicts compare only the curves with each
    /// other, so they miss an effect of the first varied key that all curves share.
    fn has_slope(&self) -> bool {
        let series = self.comparison.series();
        series > 1
            && self.rows.iter().any(|row| {
                let (Some(own), Some(first)) = (row.value, self.rows[row.variant % series].value) else { return false };
                let margins = own.margin.unwrap_or(0.0) + first.margin.unwrap_or(0.0);
                (own.mean - first.mean).abs() > margins.max(MIN_SIZE * first.mean.abs())
            })
    }

    pub(super) fn label(&self) -> String {
        match self.column {
            Column::Metric(metric) => metric.label().to_string(),
            Column::Workload(index, wait) => format!("{} of {}, s", wait.label(), self.comparison.workloads[index]),
            Column::Measure(index) => {
                let measure = &self.comparison.measures[index];
                format!("{}{}", measure.name, if measure.duration { ", s" } else { "" })
            }
        }
    }

    pub(super) fn definition(&self) -> &'static str {
        match self.column {
            Column::Metric(metric) => metric.definition(),
            Column::Workload(_, Wait::Mean) => "Mean time that a task of this workload waits for a node.",
            Column::Workload(_, Wait::Longest) => "The longest wait for a node among this workload's tasks in a run.",
            Column::Measure(_) => "A [[measure]] of the scenario.",
        }
    }

    pub(super) fn applies(&self) -> bool {
        self.rows.iter().any(|row| row.value.is_some() || row.missing > 0)
    }

    /// The value of all variants, if they agree in every seed and no run is incomplete.
    pub(super) fn shared_value(&self) -> Option<Estimate> {
        let is_shared = self.comparison.samples().all(|(_, samples)| {
            let readings = || samples.iter().map(|sample| sample.reading(self.column));
            readings().all(|reading| !reading.is_incomplete && Some(reading) == readings().next())
        });
        self.rows.first()?.value.filter(|_| is_shared)
    }

    pub(super) fn differs(&self) -> bool {
        self.applies() && self.shared_value().is_none()
    }

    /// The largest `size` of any variant's value. It is positive, so that bars can be scaled by it.
    pub(super) fn largest(&self, size: fn(Estimate) -> f64) -> f64 {
        self.rows.iter().filter_map(|row| row.value).map(size).fold(f64::MIN_POSITIVE, f64::max)
    }

    pub(super) fn qualified_verdict(&self, row: &Summary) -> String {
        let verdict = row.verdict.map_or("", Verdict::key);
        match self.evidence(row) {
            Evidence::Unconfirmed => format!("{verdict} (unconfirmed)"),
            Evidence::Small => format!("{verdict} (under 1 %)"),
            Evidence::Absent | Evidence::Clear => verdict.to_owned(),
        }
    }

    /// The verdict, and how many runs could not contribute an exact value.
    pub(super) fn verdict(&self, row: &Summary) -> String {
        let seeds = self.seeds;
        let remark = match row.difference.or(row.value) {
            _ if row.missing > 0 => format!("(no value in {} of {seeds} runs)", row.missing),
            _ if row.lower_bounds > 0 => format!("(lower bound in {} of {seeds} runs)", row.lower_bounds),
            Some(estimate) if estimate.count < seeds => format!("(n={})", estimate.count),
            _ => String::new(),
        };
        format!("{} {remark}", self.qualified_verdict(row)).trim().to_owned()
    }
}

/// The name of a variant. The first `skip` varied keys are left out, and so is the only policy of a grid.
pub(super) fn variant_name(comparison: &Comparison, variant: usize, skip: usize) -> String {
    let settings = comparison.grid.settings(comparison.point(variant)).skip(skip);
    let mut parts: Vec<String> = settings.map(|(key, value)| format!("{key}={value}")).collect();
    if comparison.policies.len() > 1 || comparison.grid.axes.is_empty() {
        parts.push(comparison.policy(variant).to_owned());
    }
    parts.join(" ")
}

/// Formats `mean ±margin` with enough decimals that a small value does not look like zero.
pub(super) fn number(estimate: Estimate) -> String {
    let size = estimate.mean.abs().max(estimate.margin.unwrap_or(0.0));
    let thresholds = [100.0, 10.0, 0.1, 0.001, 0.000_1, 0.000_01];
    let decimals = thresholds.iter().filter(|threshold| size > 0.0 && size < **threshold).count();
    let margin = estimate.margin.filter(|margin| *margin > 0.0);
    format!(
        "{:.decimals$}{}",
        estimate.mean,
        margin.map_or_else(String::new, |margin| format!(" ±{margin:.decimals$}"))
    )
}

pub(super) fn value(row: &Summary) -> String {
    let bound = if row.lower_bounds > 0 { "≥" } else { "" };
    row.value.map_or_else(|| "-".into(), |value| format!("{bound}{}", number(value)))
}

/// The [`value`] without its interval.
pub(super) fn mean(row: &Summary) -> String {
    value(&Summary { value: row.value.map(|value| Estimate { margin: None, ..value }), ..*row })
}

pub(super) fn difference(row: &Summary) -> String {
    let signed = |estimate: Estimate| format!("{}{}", if estimate.mean > 0.0 { "+" } else { "" }, number(estimate));
    row.difference.map(signed).unwrap_or_default()
}
