//! The report as text: the charts, one line for each other metric, and then the answer.

use super::answer::Answer;
use super::chart::{Chart, Evidence, difference, mean, number, value};
use super::curves::Curves;
use super::{Warnings, cautions, legend, title, variant_names, warnings_text};
use crate::i18n::aligned;
use crate::scenario::compare::{Column, Comparison, Metric, Summary, Wait};
use std::collections::BTreeSet;

const BAR_COLUMNS: f64 = 12.0;
const PARTIAL_BLOCKS: [&str; 8] = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"];
/// With more variants, a folded metric shows only the range of their means.
const MAX_LISTED_MEANS: usize = 4;

/// The report for a terminal. It folds the metrics that show no clear difference, and ends with those that do.
pub fn text(comparison: &Comparison) -> String {
    let charts = Chart::all(comparison);
    let mut out = title(comparison) + "\n";
    for wait in Wait::ALL {
        out += &by_workload(&charts, wait);
    }
    let others = || charts.iter().filter(|chart| !is_grouped(chart));
    out += &unfolded(&others().filter(|chart| chart.is_unfolded()).collect::<Vec<_>>());
    let folded = others().filter(|chart| chart.differs() && !chart.is_unfolded());
    out += &section("Noise, small or undecided (chart one with --metric KEY)", folded.map(folded_row));
    let variant = if comparison.grid.axes.is_empty() { "policy" } else { "combination" };
    let same = others().filter(|chart| !chart.differs() && (chart.applies() || chart.is_requested()));
    let same = same.map(|it| vec![it.label(), it.shared_value().map_or_else(|| "not applicable".into(), number)]);
    out += &section(&format!("The same for every {variant}"), same);
    let answer = answer_text(comparison, &Answer::of(comparison, &charts), Warnings::InSection);
    format!("{out}\n{}\n{}\n{answer}", legend(comparison, &charts).join("\n"), warnings_text(comparison))
}

/// The summary with which [`text`] ends, for two variants. It leaves out the column that names the second one.
///
/// `seen` are the metrics that differ in a run that the reader has watched. Those that the seeds do not confirm follow.
pub(crate) fn summary(comparison: &Comparison, seen: &[Metric]) -> String {
    let charts = Chart::all(comparison);
    let mut answer = Answer::referring_to(comparison, &charts, "the full report has the rest");
    for row in &mut answer.rows {
        row.remove(1);
    }
    let text = answer_text(comparison, &answer, Warnings::Inline);
    if comparison.has_failed_input() {
        return text;
    }
    let seen = seen.iter().filter_map(|metric| charts.iter().find(|chart| chart.column == Column::Metric(*metric)));
    let unconfirmed =
        section("Different on the screen, but not clearly over all seeds", seen.filter_map(unconfirmed_row));
    text + unconfirmed.trim_start()
}

/// The label, the two means and the verdict of a chart without a clear difference.
fn unconfirmed_row(chart: &Chart) -> Option<Vec<String>> {
    let row = chart.rows.last().filter(|row| chart.evidence(row) != Evidence::Clear)?;
    Some(vec![chart.label(), format!("{} vs {}", mean(chart.baseline(row)), mean(row)), chart.qualified_verdict(row)])
}

fn answer_text(comparison: &Comparison, answer: &Answer, warnings: Warnings) -> String {
    let mut out = format!("{}\n{}", answer.heading, indented(&answer.rows));
    out.extend(answer.remarks.iter().chain(&cautions(comparison, warnings)).map(|line| format!("{line}\n")));
    out
}

fn indented(rows: &[Vec<String>]) -> String {
    aligned(rows).lines().map(|line| format!("  {line}\n")).collect()
}

/// A table under a heading, or nothing if it has no rows.
fn section(heading: &str, rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let rows = Vec::from_iter(rows);
    if rows.is_empty() { String::new() } else { format!("\n{heading}\n{}", indented(&rows)) }
}

fn bar(row: &Summary, largest: f64) -> String {
    let share = row.value.map_or(0.0, |value| value.mean) / largest;
    let eighths = (share * BAR_COLUMNS * 8.0).round() as usize;
    "█".repeat(eighths / 8) + PARTIAL_BLOCKS[eighths % 8]
}

/// Whether it is a part of [`by_workload`] instead of a chart of its own.
fn is_grouped(chart: &Chart) -> bool {
    matches!(chart.column, Column::Workload(..)) && !chart.is_requested()
}

/// The waits of all workloads on one scale. It is never folded, because every variant may starve the same workload.
fn by_workload(charts: &[Chart], wait: Wait) -> String {
    let workloads = || {
        charts.iter().filter_map(|chart| match chart.column {
            Column::Workload(index, own) if own == wait && is_grouped(chart) => Some((index, chart)),
            _ => None,
        })
    };
    let largest = workloads().map(|(_, chart)| chart.largest(|value| value.mean)).fold(0.0, f64::max);
    let mut cells = Vec::new();
    for (index, chart) in workloads() {
        for (name, row) in variant_names(chart.comparison).into_iter().zip(&chart.rows) {
            let workload = chart.comparison.workloads[index].clone();
            cells.push(vec![workload, name, bar(row, largest), value(row), difference(row), chart.verdict(row)]);
        }
    }
    section(&format!("{} by workload, s", wait.label()), cells)
}

/// All charts share their column widths.
fn unfolded(charts: &[&Chart]) -> String {
    let mut cells: Vec<Vec<String>> = Vec::new();
    for chart in charts {
        let largest = chart.largest(|value| value.mean.abs());
        for (name, row) in variant_names(chart.comparison).into_iter().zip(&chart.rows) {
            let bar = chart.comparison.grid.axes.is_empty().then(|| bar(row, largest));
            let numbers = [value(row), difference(row), chart.verdict(row)];
            cells.push([name].into_iter().chain(bar).chain(numbers).collect());
        }
    }
    let table = indented(&cells);
    let mut lines = table.split_inclusive('\n');
    let mut out = String::new();
    for chart in charts {
        out += &format!("\n{}\n", chart.label());
        out.extend(Curves::of(chart).and_then(|curves| curves.to_text()).map(|plot| plot + "\n"));
        out.extend(lines.by_ref().take(chart.rows.len()));
    }
    out
}

/// The key, the means and the verdicts that occur.
fn folded_row(chart: &Chart) -> Vec<String> {
    let mut sorted: Vec<(f64, &Summary)> = chart.rows.iter().filter_map(|row| Some((row.value?.mean, row))).collect();
    sorted.sort_by(|a, b| a.0.total_cmp(&b.0));
    let means = match &sorted[..] {
        [(_, low), .., (_, high)] if chart.rows.len() > MAX_LISTED_MEANS => format!("{} to {}", mean(low), mean(high)),
        _ => chart.rows.iter().map(mean).collect::<Vec<_>>().join(" vs "),
    };
    let mut verdicts: BTreeSet<String> = chart.rows.iter().map(|row| chart.qualified_verdict(row)).collect();
    verdicts.remove("");
    vec![chart.comparison.key(chart.column), means, Vec::from_iter(verdicts).join(", ")]
}
