//! The answer of a report: the differences that noise does not explain, and harm first.

use super::chart::{Chart, Evidence, MIN_SEEDS, difference, mean, variant_name};
use super::{ADVISED_SEEDS, baseline};
use crate::scenario::compare::{Column, Comparison, Metric, Summary, Verdict, Wait};
use serde::Serialize;

const MAX_METRICS: usize = 5;
const MAX_ROWS_PER_METRIC: usize = 3;

#[derive(Serialize)]
pub(super) struct Answer {
    pub(super) heading: String,
    /// Metric, variant, both means, difference and verdict.
    pub(super) rows: Vec<Vec<String>>,
    /// What the rows leave out.
    pub(super) remarks: Vec<String>,
}

/// The same for columns that describe one quantity, such as the percentiles of the latency.
fn family(column: Column) -> Column {
    match column {
        Column::Metric(metric) => Column::Metric(match metric {
            Metric::MemoryUtilisation => Metric::Utilisation,
            Metric::MostTasksLost => Metric::TasksLost,
            Metric::LatencyP95 | Metric::LatencyP99 => Metric::LatencyP50,
            Metric::PendingP50 | Metric::PendingP95 | Metric::PendingP99 => Metric::PendingTime,
            Metric::JobP95 => Metric::JobTime,
            other => other,
        }),
        Column::Workload(index, _) => Column::Workload(index, Wait::Mean),
        Column::Measure(_) => column,
    }
}

/// The rows of a chart that belong in the answer, the largest first.
fn findings<'a>(chart: &'a Chart<'_>) -> Vec<&'a Summary> {
    let mut rows: Vec<&Summary> = chart.rows.iter().filter(|row| chart.evidence(row) == Evidence::Clear).collect();
    rows.sort_by(|a, b| chart.relative_size(b).total_cmp(&chart.relative_size(a)));
    rows.truncate(MAX_ROWS_PER_METRIC);
    rows
}

fn importance(chart: &Chart) -> (bool, bool) {
    (matches!(chart.column, Column::Metric(metric) if metric.is_harm()), chart.is_requested())
}

/// The charts with clear differences: harm to tasks and clients, then what the user named, then the largest. A second
/// one of a family counts only if it has other verdicts, as when the mean wait falls and its tail grows.
fn leading<'a, 'c>(charts: &'a [Chart<'c>]) -> Vec<&'a Chart<'c>> {
    let mut chosen: Vec<&Chart> = Vec::new();
    for chart in charts.iter().filter(|chart| chart.count(Evidence::Clear) > 0) {
        let repeats = |other: &&Chart| {
            family(other.column) == family(chart.column)
                && other.rows.iter().zip(&chart.rows).all(|(a, b)| a.verdict == b.verdict)
        };
        if chart.is_requested() || !chosen.iter().any(repeats) {
            chosen.push(chart);
        }
    }
    let size = |chart: &Chart| findings(chart).first().map_or(0.0, |row| chart.relative_size(row));
    chosen.sort_by(|a, b| importance(b).cmp(&importance(a)).then(size(b).total_cmp(&size(a))));
    chosen.truncate(MAX_METRICS);
    chosen
}

impl Answer {
    pub(super) fn of(comparison: &Comparison, charts: &[Chart]) -> Self {
        Self::referring_to(comparison, charts, "the charts have the rest")
    }

    /// `rest` says where the reader finds the differences that it leaves out.
    pub(super) fn referring_to(comparison: &Comparison, charts: &[Chart], rest: &str) -> Self {
        if comparison.has_failed_input() {
            let heading = "No clear verdict, because a command of the session failed in some runs".to_owned();
            return Self { heading, rows: Vec::new(), remarks: Vec::new() };
        }
        let mut rows = Vec::new();
        for chart in leading(charts) {
            for row in findings(chart) {
                let change = format!("{} → {}", mean(chart.baseline(row)), mean(row));
                let variant = variant_name(comparison, row.variant, 0);
                rows.push(vec![chart.label(), variant, change, difference(row), chart.verdict(row)]);
            }
        }
        let count = |evidence| charts.iter().map(|chart| chart.count(evidence)).sum::<usize>();
        let clear = count(Evidence::Clear);
        let baseline = baseline(comparison);
        let seeds = comparison.samples().count();
        // No test can allow for a rare event that none of the seeds contains.
        let certainty = if seeds < ADVISED_SEEDS { "Provisional" } else { "Clear" };
        let heading = if seeds < MIN_SEEDS {
            format!("Too few seeds to tell a difference from noise: at least {MIN_SEEDS} are needed")
        } else if clear > rows.len() {
            format!("{certainty} differences from {baseline} ({} of {clear}; {rest})", rows.len())
        } else if clear > 0 {
            format!("{certainty} differences from {baseline}")
        } else if count(Evidence::Small) > 0 {
            format!("No clear difference from {baseline} reaches 1 %")
        } else if comparison.charted.is_empty() {
            format!("No clear difference from {baseline}")
        } else {
            format!("No clear difference from {baseline} in the chosen metrics")
        };
        let mut remarks = Vec::new();
        if let unconfirmed @ 1.. = count(Evidence::Unconfirmed) {
            remarks.push(format!("Differences that need more seeds to confirm: {unconfirmed}."));
        }
        let all = charts.iter().flat_map(|chart| &chart.rows);
        if let incomplete @ 1.. = all.filter(|row| row.verdict == Some(Verdict::Incomplete)).count() {
            let results = if incomplete == 1 { "result" } else { "results" };
            remarks.push(format!(
                "Some runs gave no value or only a lower bound, so {incomplete} {results} cannot be compared."
            ));
        }
        Self { heading, rows, remarks }
    }
}
