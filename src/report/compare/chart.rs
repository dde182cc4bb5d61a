//! One column of a comparison for all variants, with the texts that every report shows for it.

use crate::scenario::compare::{Column, Comparison, Estimate, Summary, Verdict};

pub(super) struct Chart<'a> {
    pub(super) comparison: &'a Comparison,
    pub(super) column: Column,
    /// By variant.
    pub(super) rows: Vec<Summary>,
    /// The number of seeds in the comparison. A metric may apply to fewer.
    seeds: usize,
}

impl<'a> Chart<'a> {
    /// The charts that were asked for, or else the scenario's measures followed by the metrics.
    pub(super) fn all(comparison: &'a Comparison) -> Vec<Self> {
        let mut columns = comparison.charted.clone();
        if columns.is_empty() {
            columns.extend(comparison.columns());
            columns.rotate_right(comparison.measures.len());
        }
        let seeds = comparison.samples().count();
        columns
            .into_iter()
            .map(|column| Self { comparison, column, rows: comparison.summarise(column), seeds })
            .collect()
    }

    pub(super) fn label(&self) -> String {
        match self.column {
            Column::Metric(metric) => metric.label().to_string(),
            Column::Measure(index) => {
                let measure = &self.comparison.measures[index];
                format!("{}{}", measure.name, if measure.duration { ", s" } else { "" })
            }
        }
    }

    pub(super) fn definition(&self) -> &'static str {
        match self.column {
            Column::Metric(metric) => metric.definition(),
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

    /// The verdict, and how many runs could not contribute an exact value.
    pub(super) fn verdict(&self, row: &Summary) -> String {
        let seeds = self.seeds;
        let remark = match row.difference.or(row.value) {
            _ if row.missing > 0 => format!("(no value in {} of {seeds} runs)", row.missing),
            _ if row.lower_bounds > 0 => format!("(lower bound in {} of {seeds} runs)", row.lower_bounds),
            Some(estimate) if estimate.count < seeds => format!("(n={})", estimate.count),
            _ => String::new(),
        };
        format!("{} {remark}", row.verdict.map_or("", Verdict::key)).trim().to_owned()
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

pub(super) fn difference(row: &Summary) -> String {
    let signed = |estimate: Estimate| format!("{}{}", if estimate.mean > 0.0 { "+" } else { "" }, number(estimate));
    row.difference.map(signed).unwrap_or_default()
}
