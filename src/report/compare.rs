//! Reports of a policy comparison: bar charts for the terminal and in HTML, and the data as JSON and CSV.

mod data;

pub use data::{csv, from_json, json};

use super::warnings::WarningReport;
use crate::i18n::{Locale, aligned};
use crate::markup;
use crate::scenario::compare::{Comparison, Estimate, Metric, Summary, Verdict};
use serde_json::Value;

const BAR_COLUMNS: f64 = 12.0;
const PARTIAL_BLOCKS: [&str; 8] = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"];
/// With fewer seeds, intervals of skewed metrics are noticeably too narrow.
const ADVISED_SEEDS: usize = 30;

/// One metric for all policies.
struct Chart<'a> {
    metric: Metric,
    rows: Vec<Summary<'a>>,
    /// The number of seeds in the comparison. A metric may apply to fewer.
    seeds: usize,
}

impl<'a> Chart<'a> {
    fn all(comparison: &'a Comparison) -> [Self; Metric::ALL.len()] {
        let seeds = comparison.samples().count();
        Metric::ALL.map(|metric| Self { metric, rows: comparison.summarise(metric), seeds })
    }

    fn applies(&self) -> bool {
        self.rows.iter().any(|row| row.value.is_some())
    }

    /// The value of all policies, if they agree in every seed.
    fn shared_value(&self) -> Option<Estimate> {
        let (baseline, others) = self.rows.split_first()?;
        let shared = baseline.value?;
        let same = |row: &Summary| {
            row.value.is_some_and(|value| value.count == shared.count)
                && row
                    .difference
                    .is_some_and(|pairs| pairs.count == shared.count && pairs.verdict() == Verdict::Identical)
        };
        others.iter().all(same).then_some(shared)
    }

    fn differs(&self) -> bool {
        self.applies() && self.shared_value().is_none()
    }

    /// The largest `size` of any policy's value. It is positive, so that bars can be scaled by it.
    fn largest(&self, size: fn(Estimate) -> f64) -> f64 {
        self.rows.iter().filter_map(|row| row.value).map(size).fold(f64::MIN_POSITIVE, f64::max)
    }

    fn verdict(&self, row: &Summary) -> String {
        let verdict = row.difference.map_or("", |difference| difference.verdict().key());
        match row.difference.or(row.value).filter(|estimate| estimate.count < self.seeds) {
            Some(estimate) => format!("{verdict} (n={})", estimate.count).trim().to_owned(),
            None => verdict.into(),
        }
    }
}

/// Formats `mean ±margin` with enough decimals that a small value does not look like zero.
fn number(estimate: Estimate) -> String {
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

fn value(row: &Summary) -> String {
    row.value.map_or_else(|| "-".into(), number)
}

fn difference(row: &Summary) -> String {
    let signed = |estimate: Estimate| format!("{}{}", if estimate.mean > 0.0 { "+" } else { "" }, number(estimate));
    row.difference.map(signed).unwrap_or_default()
}

fn title(comparison: &Comparison) -> String {
    let Comparison { scenario, seeds, shard, policies, .. } = comparison;
    let shard = shard.map_or_else(String::new, |shard| format!(", shard {}/{}", shard.index, shard.count));
    format!("{scenario}: {} policies, seeds {}..{}{shard}", policies.len(), seeds.first, seeds.last)
}

fn baseline(comparison: &Comparison) -> &str {
    comparison.policies.first().map_or("", |policy| &policy.name)
}

fn warnings(comparison: &Comparison) -> WarningReport<'_> {
    let warnings = comparison.warnings().map(|(seed, policy, warning)| (seed, Some(policy), warning));
    let runs = comparison.samples().count() * comparison.policies.len();
    WarningReport::new(warnings, &comparison.file, runs, comparison.strict)
}

/// The warnings section of the text report, or an empty string.
pub fn warnings_text(comparison: &Comparison) -> String {
    warnings(comparison).to_text()
}

/// One GitHub Actions workflow command per warning.
pub fn github_annotations(comparison: &Comparison) -> String {
    super::ci::annotations(&comparison.scenario, &comparison.file, warnings(comparison).checks())
}

/// How to read the charts, and how far to trust them.
fn notes(comparison: &Comparison) -> Vec<String> {
    let mut notes = vec![
        format!("Differences are from {}, paired by seed. ± is a 95 % confidence interval.", baseline(comparison)),
        "\"noise\" means that the interval includes zero: these seeds show no difference.".into(),
    ];
    let (counted, wanted) = (comparison.samples().count(), comparison.seeds.of_shard(comparison.shard).len());
    if counted < wanted {
        notes.push(format!("Only {counted} of {wanted} seeds ran to the end; the others are left out."));
    }
    if comparison.warnings().next().is_some() {
        notes.push("Part of the scenario did not happen. Read the warnings before you use these results.".into());
    }
    if counted < ADVISED_SEEDS {
        notes.push(format!("Use at least {ADVISED_SEEDS} seeds for reliable intervals."));
    }
    notes
}

/// The report for a terminal: a bar chart of each metric in which the policies differ.
pub fn text(comparison: &Comparison) -> String {
    let charts = Chart::all(comparison);
    let differing = || charts.iter().filter(|chart| chart.differs());
    let mut cells = Vec::new();
    for chart in differing() {
        for row in &chart.rows {
            let share = row.value.map_or(0.0, |value| value.mean) / chart.largest(|value| value.mean);
            let eighths = (share * BAR_COLUMNS * 8.0).round() as usize;
            let bar = "█".repeat(eighths / 8) + PARTIAL_BLOCKS[eighths % 8];
            cells.push(vec![format!("  {}", row.policy), bar, value(row), difference(row), chart.verdict(row)]);
        }
    }
    // All charts share their column widths.
    let table = aligned(&cells);
    let mut lines = table.split_inclusive('\n');
    let mut out = format!("{}\n{}\n", title(comparison), notes(comparison).join("\n"));
    for chart in differing() {
        out += &format!("\n{}\n", chart.metric.label());
        out.extend(lines.by_ref().take(chart.rows.len()));
    }
    let mut rest = Vec::new();
    for chart in charts.iter().filter(|chart| !chart.differs()) {
        let value = chart.shared_value().map_or_else(|| "not applicable".into(), number);
        rest.push(vec![format!("  {}", chart.metric.label()), value]);
    }
    if !rest.is_empty() {
        out += &format!("\nThe same for every policy\n{}", aligned(&rest));
    }
    out + &warnings_text(comparison)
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

fn chart_context(chart: &Chart) -> Value {
    let widest = chart.rows.iter().filter_map(|row| row.difference).map(extent).fold(f64::MIN_POSITIVE, f64::max);
    let rows = chart.rows.iter().map(|row| {
        serde_json::json!({
            "policy": row.policy, "value": value(row), "difference": difference(row), "verdict": chart.verdict(row),
            "bar": row.value.map(|value| marks(value, (0.0, chart.largest(extent)))),
            "point": row.difference.map(|difference| marks(difference, (-widest, widest))),
            "significant": matches!(row.difference.map(Estimate::verdict), Some(Verdict::Lower | Verdict::Higher)),
        })
    });
    serde_json::json!({
        "key": chart.metric.key(), "label": chart.metric.label().to_string(), "definition": chart.metric.definition(),
        "applies": chart.applies(), "differs": chart.differs(), "rows": rows.collect::<Value>(),
    })
}

/// A self-contained page with an overview table and the charts.
pub fn html(comparison: &Comparison) -> String {
    let policies =
        comparison.policies.iter().map(|policy| Value::from([policy.name.clone(), policy.commands.join("; ")]));
    let context = serde_json::json!({
        "notes": notes(comparison),
        "warnings": warnings(comparison).checks().iter().map(super::html::problem).collect::<Value>(),
        "baseline": baseline(comparison),
        "charts": Chart::all(comparison).iter().map(chart_context).collect::<Value>(),
        "policies": markup::table(vec!["Policy".into(), "Lab commands".into()], policies.collect()),
        "errors": comparison.errors().map(|(seed, error)| format!("Seed {seed}: {error}")).collect::<Value>(),
    });
    markup::page(&title(comparison), Locale::ENGLISH, include_str!("compare/page.html"), &context)
}
