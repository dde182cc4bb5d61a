//! Reports of a comparison: bar charts and curves for the terminal and in HTML, and the data as JSON and CSV.

mod answer;
mod chart;
mod curves;
mod data;
mod terminal;

pub use data::{csv, from_json, json};
pub(crate) use terminal::summary;
pub use terminal::text;

use super::restarts::some_of;
use super::warnings::WarningReport;
use crate::i18n::Locale;
use crate::markup;
use crate::scenario::compare::{Column, Comparison, Estimate, Metric, Sample, Verdict};
use crate::scenario::run::exposure::never_met;
use answer::Answer;
use chart::{Chart, Evidence, difference, value, variant_name};
use curves::Curves;
use serde_json::Value;
use std::collections::BTreeSet;

/// With fewer seeds, intervals of skewed metrics are noticeably too narrow.
const ADVISED_SEEDS: usize = 30;

fn title(comparison: &Comparison) -> String {
    let Comparison { scenario, seeds, shard, policies, grid, .. } = comparison;
    let shard = shard.map_or_else(String::new, |shard| format!(", shard {}/{}", shard.index, shard.count));
    let mut factors: Vec<_> =
        grid.axes.iter().map(|axis| format!("{} values of {}", axis.values.len(), axis.key)).collect();
    if policies.len() > 1 || factors.is_empty() {
        factors.push(format!("{} policies", policies.len()));
    }
    format!("{scenario}: {}, seeds {}..{}{shard}", factors.join(" × "), seeds.first, seeds.last)
}

/// What the differences are taken from.
fn baseline(comparison: &Comparison) -> String {
    match comparison.grid.axes.first() {
        _ if comparison.policies.is_empty() => String::new(),
        Some(axis) if comparison.series() > 1 => format!("{} at the same {}", variant_name(comparison, 0, 1), axis.key),
        _ => variant_name(comparison, 0, 0),
    }
}

fn variant_names(comparison: &Comparison) -> Vec<String> {
    (0..comparison.variants()).map(|variant| variant_name(comparison, variant, 0)).collect()
}

fn with_warnings<T>(comparison: &Comparison, render: impl FnOnce(&WarningReport) -> T) -> T {
    let names = variant_names(comparison);
    let name = |variant: usize| names.get(variant).map(String::as_str);
    let warnings = comparison.warnings().map(|(seed, variant, warning)| (seed, name(variant), warning));
    render(&WarningReport::new(warnings, &comparison.file, comparison.runs().count(), comparison.strict))
}

/// The warnings section of the text report, or an empty string.
pub fn warnings_text(comparison: &Comparison) -> String {
    with_warnings(comparison, |warnings| warnings.to_text())
}

/// One GitHub Actions workflow command per warning.
pub fn github_annotations(comparison: &Comparison, checkout: &super::ci::Checkout) -> String {
    let checks = with_warnings(comparison, |warnings| warnings.checks());
    super::ci::annotations(&comparison.scenario, &checkout.path(&comparison.file), checks)
}

/// One sentence for each measure that some runs lack, for checks that did not pass, and for releases that did not arrive.
/// Such runs still count in the other means.
pub fn caveats(comparison: &Comparison) -> Vec<String> {
    let runs = comparison.runs().count();
    let mut caveats = Vec::new();
    for (metric, outcome) in
        [(Metric::FailedExpectations, "failed"), (Metric::InconclusiveExpectations, "was inconclusive")]
    {
        let value = |run: &&Sample| run.reading(Column::Metric(metric)).value > Some(0.0);
        if let count @ 1.. = comparison.runs().filter(value).count() {
            caveats.push(format!("An expectation {outcome} in {count} of {runs} runs. They count in every mean."));
        }
    }
    for (index, measure) in comparison.measures.iter().enumerate() {
        if let count @ 1.. = comparison.runs().filter(|run| run.reading(Column::Measure(index)).is_incomplete).count() {
            let name = &measure.name;
            caveats.push(format!(
                "The measure {name:?} has no value in {count} of {runs} runs. Its means leave them out."
            ));
        }
    }
    caveats.extend(failed_releases(comparison));
    caveats
}

/// Names the variants in which a release did not arrive. Such a variant often looks best, because it replaced no task.
fn failed_releases(comparison: &Comparison) -> Option<String> {
    let seeds = comparison.samples().count();
    let mut counts = Vec::new();
    for (variant, name) in variant_names(comparison).into_iter().enumerate() {
        let failing = comparison.samples().filter(|(_, samples)| !samples[variant].failed_releases.is_empty());
        if let count @ 1.. = failing.count() {
            counts.push(format!("{name} ({count} of {seeds} seeds)"));
        }
    }
    let services = BTreeSet::from_iter(comparison.runs().flat_map(|run| run.failed_releases.keys()));
    let [services, variants] = [some_of(services), some_of(&counts)];
    (!counts.is_empty())
        .then(|| format!("A release of {services} did not arrive with {variants}. Those runs count in every mean."))
}

/// How to read the charts.
fn legend(comparison: &Comparison, charts: &[Chart]) -> Vec<String> {
    let mut notes = vec![
        format!("Differences are from {}, paired by seed. ± is a 95 % confidence interval.", baseline(comparison)),
        "\"noise\" means that the interval includes zero: these seeds show no difference.".into(),
    ];
    if charts.iter().any(|chart| chart.count(Evidence::Unconfirmed) > 0) {
        notes.push("\"unconfirmed\" may be noise too, given the number of seeds and of metrics compared.".into());
    }
    let rows = || charts.iter().flat_map(|chart| &chart.rows);
    if rows().any(|row| row.lower_bounds > 0) {
        notes.push("≥ marks a lower bound: requests failed, or tasks, jobs or checks were unfinished.".into());
    }
    if comparison.has_failed_input() {
        notes.push("\"incomplete\" means that a command of the session failed in some runs.".into());
    } else if rows().any(|row| row.verdict == Some(Verdict::Incomplete)) {
        notes.push("\"incomplete\" means that missing values or lower bounds could change the verdict.".into());
    }
    notes
}

/// Whether a report has a section of warnings, to which its cautions can refer.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Warnings {
    InSection,
    Inline,
}

/// What would fail a sweep of the scenario: a check that no run has tested, and a harm that no check has seen.
fn weak_checks(comparison: &Comparison) -> Vec<String> {
    let runs = Vec::from_iter(comparison.runs());
    let mut untested = never_met(runs.iter().map(|run| ((), &run.exposures[..])));
    untested.sort_by_key(|(_, warning)| (warning.line, warning.kind));
    untested.dedup_by_key(|(_, warning)| (warning.line, warning.kind));
    let mut notes = Vec::from_iter(untested.iter().map(|(_, it)| format!("Not put to the test: {}.", it.error)));
    let harms = Vec::from_iter(runs.iter().filter_map(|run| run.harm.as_ref()?.lines().next()));
    if let Some(first) = harms.first() {
        notes.push(format!("A harm lasts in {} of {} runs. In the first, {first}.", harms.len(), runs.len()));
    }
    notes
}

/// How far to trust the answer.
fn cautions(comparison: &Comparison, warnings: Warnings) -> Vec<String> {
    let mut notes = comparison.notes.clone();
    let (counted, wanted) = (comparison.samples().count(), comparison.seeds.of_shard(comparison.shard).len());
    if counted < wanted {
        notes.push(format!("Only {counted} of {wanted} seeds ran to the end; the others are left out."));
    }
    notes.extend(caveats(comparison));
    notes.extend(weak_checks(comparison));
    if warnings == Warnings::Inline {
        notes.extend(with_warnings(comparison, |report| report.to_brief_text()).lines().map(str::to_owned));
        notes.extend(comparison.errors().next().map(|(seed, error)| format!("Seed {seed} is left out: {error}")));
    } else if comparison.warnings().next().is_some() {
        notes.push("Part of the scenario did not happen. Read the warnings before you use these results.".into());
    }
    if counted < ADVISED_SEEDS {
        notes.push(format!(
            "Use at least {ADVISED_SEEDS} seeds: fewer can miss a rare event that reverses a difference."
        ));
    }
    notes
}

/// The far end of an estimate's interval from zero.
fn extent(estimate: Estimate) -> f64 {
    estimate.mean.abs() + estimate.margin.unwrap_or(0.0)
}

/// The positions of a mean and its interval on an axis, in percent.
fn marks(estimate: Estimate, (start, end): (f64, f64)) -> Value {
    let position = |value: f64| format!("{:.1}%", (100.0 * (value - start) / (end - start)).max(0.0));
    let (low, high) = estimate.interval().unwrap_or((estimate.mean, estimate.mean));
    serde_json::json!({"mean": position(estimate.mean), "low": position(low), "high": position(high)})
}

fn chart_context(chart: &Chart, names: &[String]) -> Value {
    let widest = chart.rows.iter().filter_map(|row| row.difference).map(extent).fold(f64::MIN_POSITIVE, f64::max);
    let largest = chart.largest(extent);
    let rows = names.iter().zip(&chart.rows).map(|(name, row)| {
        serde_json::json!({
            "name": name, "value": value(row), "difference": difference(row), "verdict": chart.verdict(row),
            "bar": row.value.map(|value| marks(value, (0.0, largest))),
            "point": row.difference.map(|difference| marks(difference, (-widest, widest))),
            "significant": chart.evidence(row) == Evidence::Clear,
            "partial": row.missing > 0,
        })
    });
    let anchor = match chart.column {
        Column::Metric(metric) => metric.key().to_owned(),
        Column::Measure(index) => format!("measure-{}", index + 1),
        Column::Workload(index, wait) => format!("workload-{}-{}", index + 1, wait.key()),
    };
    serde_json::json!({
        "key": anchor, "label": chart.label(), "definition": chart.definition(),
        "applies": chart.applies(), "differs": chart.differs(), "rows": rows.collect::<Value>(),
        "unfolded": chart.is_unfolded(), "workload": matches!(chart.column, Column::Workload(..)),
        "curves": Curves::of(chart).map(|curves| curves.to_context()),
    })
}

/// A self-contained page with the answer, an overview table and the charts.
pub fn html(comparison: &Comparison) -> String {
    let policies =
        comparison.policies.iter().map(|policy| Value::from([policy.name.clone(), policy.commands.join("; ")]));
    let (charts, names) = (Chart::all(comparison), variant_names(comparison));
    let warnings = with_warnings(comparison, |warnings| warnings.checks());
    let context = serde_json::json!({
        "answer": Answer::of(comparison, &charts),
        "cautions": cautions(comparison, Warnings::InSection),
        "legend": legend(comparison, &charts),
        "warnings": warnings.iter().map(super::html::problem).collect::<Value>(),
        "baseline": baseline(comparison),
        "variant": if comparison.grid.axes.is_empty() { "Policy" } else { "Combination" },
        "charts": charts.iter().map(|chart| chart_context(chart, &names)).collect::<Value>(),
        "policies": markup::table(vec!["Policy".into(), "Lab commands".into()], policies.collect()),
        "errors": comparison.errors().map(|(seed, error)| format!("Seed {seed}: {error}")).collect::<Value>(),
    });
    markup::page(&title(comparison), Locale::ENGLISH, include_str!("compare/page.html"), &context)
}
