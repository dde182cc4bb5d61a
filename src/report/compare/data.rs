//! A comparison as JSON and CSV.

use crate::markup::csv::to_csv;
use crate::report::tables::text_cell;
use crate::scenario::compare::{
    Axis, Candidate, Column, Comparison, Estimate, Grid, Metric, Reading, Sample, Summary, Wait, rounded,
};
use crate::scenario::sweep::{Seeds, Shard};
use serde::Deserialize;
use serde_json::{Value, json};

/// An object with an entry for each metric.
fn by_metric(comparison: &Comparison, value: &dyn Fn(Column) -> Value) -> Value {
    comparison.metrics.iter().map(|metric| (metric.key(), value(Column::Metric(*metric)))).collect()
}

/// An object with an entry for each of the scenario's measures.
fn by_measure(comparison: &Comparison, value: &dyn Fn(Column) -> Value) -> Value {
    (0..comparison.measures.len()).map(Column::Measure).map(|column| (comparison.name(column), value(column))).collect()
}

/// An object with an entry for each workload, which has one for each statistic of its waits.
fn by_workload(comparison: &Comparison, value: &dyn Fn(Column) -> Value) -> Value {
    let waits = |index| Value::from_iter(Wait::ALL.map(|wait| (wait.key(), value(Column::Workload(index, wait)))));
    comparison.workloads.iter().enumerate().map(|(index, name)| (name.as_str(), waits(index))).collect()
}

fn estimate(estimate: Estimate) -> Value {
    let (low, high) = estimate.interval().unzip();
    json!({"seeds": estimate.count, "mean": rounded(estimate.mean), "low": low.map(rounded), "high": high.map(rounded)})
}

fn settings(comparison: &Comparison, variant: usize) -> Value {
    comparison.grid.settings(comparison.point(variant)).collect()
}

fn summary(comparison: &Comparison, summary: &Summary) -> Value {
    json!({
        "policy": comparison.policy(summary.variant),
        "value": summary.value.map(estimate),
        "difference": summary.difference.map(estimate),
        "verdict": summary.verdict.map(|verdict| verdict.key()),
        "vary": settings(comparison, summary.variant),
        "lower_bounds": summary.lower_bounds,
        "missing": summary.missing,
    })
}

/// The CSV columns in which a run has a lower bound, or lacks a value that it should have.
fn incomplete(comparison: &Comparison, sample: &Sample) -> Vec<String> {
    let columns = comparison.columns().filter(|column| sample.reading(*column).is_incomplete);
    columns.map(|column| comparison.key(column)).collect()
}

/// The estimates, and the values of every run.
pub fn json(comparison: &Comparison) -> Value {
    let policies = comparison.policies.iter().map(|policy| json!({"name": policy.name, "commands": policy.commands}));
    let results = comparison.results.iter().map(|(seed, result)| match result {
        Ok(samples) => {
            let each = |value: &dyn Fn(&Sample) -> Value| samples.iter().map(value).collect::<Value>();
            json!({
                "seed": seed,
                "values": each(&|run| by_metric(comparison, &|column| run.reading(column).value.into())),
                "warnings": each(&|run| json!(run.warnings)),
                "measures": each(&|run| by_measure(comparison, &|column| run.reading(column).value.into())),
                "incomplete": each(&|run| incomplete(comparison, run).into()),
                "fingerprints": each(&|run| json!(run.fingerprint)),
                "workloads": each(&|run| by_workload(comparison, &|column| run.reading(column).value.into())),
                "failed_releases": each(&|run| json!(run.failed_releases)),
                "exposures": each(&|run| json!(run.exposures)),
                "harm": each(&|run| json!(run.harm)),
            })
        }
        Err(error) => json!({"seed": seed, "error": error}),
    });
    let summaries = |column| comparison.summarise(column).iter().map(|row| summary(comparison, row)).collect();
    let variant = |index| json!({"policy": comparison.policy(index), "vary": settings(comparison, index)});
    let mut json = json!({
        "format": 1,
        "scenario": comparison.scenario,
        "digest": comparison.digest,
        "first_seed": comparison.seeds.first,
        "last_seed": comparison.seeds.last,
        "shard": comparison.shard.map(|shard| format!("{}/{}", shard.index, shard.count)),
        "runs": comparison.results.len(),
        "policies": policies.collect::<Value>(),
        "metrics": by_metric(comparison, &summaries),
        "results": results.collect::<Value>(),
        "file": comparison.file,
        "strict": comparison.strict,
        "warnings": super::with_warnings(comparison, |warnings| warnings.to_json()),
        "measures": by_measure(comparison, &summaries),
        "measure_list": comparison.measures,
        "vary": comparison.grid.axes,
        "variants": (0..comparison.variants()).map(variant).collect::<Value>(),
        "charts": comparison.charted.iter().map(|column| comparison.key(*column)).collect::<Value>(),
        "workloads": by_workload(comparison, &summaries),
        "workload_list": comparison.workloads,
    });
    if !comparison.notes.is_empty() {
        json["notes"] = comparison.notes.clone().into();
    }
    if let Some(origin) = &comparison.origin {
        origin.add_to(&mut json);
    }
    json
}

/// A list that results from earlier releases lack.
fn optional_list<'a, T: Deserialize<'a>>(json: &'a Value) -> Option<Vec<T>> {
    Option::<Vec<T>>::deserialize(json).ok().map(Option::unwrap_or_default)
}

/// The metrics of stored results. Every release has the first ones, so results that lack one of those are damaged.
fn stored_metrics(json: &Value) -> Vec<Metric> {
    Metric::ALL.into_iter().filter(|metric| metric.is_released() || !json["metrics"][metric.key()].is_null()).collect()
}

/// Reads what [`json()`] wrote. Returns `None` if anything is missing or inconsistent.
pub fn from_json(json: &Value) -> Option<Comparison> {
    let text = |value: &Value| value.as_str().map(str::to_owned);
    let policy = |policy: &Value| {
        let commands = policy["commands"].as_array()?.iter().map(text).collect::<Option<_>>()?;
        Some(Candidate { name: text(&policy["name"])?, commands })
    };
    let mut comparison = Comparison {
        scenario: text(&json["scenario"])?,
        file: text(&json["file"]).unwrap_or_default(),
        digest: text(&json["digest"])?,
        origin: crate::scenario::sweep::Origin::from_json(json),
        strict: json["strict"] == true,
        seeds: Seeds::parse(&format!("{}..{}", json["first_seed"], json["last_seed"])).ok()?,
        shard: json["shard"].as_str().map(Shard::parse).transpose().ok()?,
        policies: json["policies"].as_array()?.iter().map(policy).collect::<Option<_>>()?,
        grid: Grid::new(optional_list::<Axis>(&json["vary"])?, &[]).ok()?,
        metrics: stored_metrics(json),
        measures: optional_list(&json["measure_list"])?,
        workloads: optional_list(&json["workload_list"])?,
        charted: Vec::new(),
        notes: optional_list(&json["notes"])?,
        results: Default::default(),
    };
    comparison.chart_only(&optional_list(&json["charts"])?).ok()?;
    for result in json["results"].as_array()? {
        let values = result["values"].as_array().filter(|values| values.len() == comparison.variants());
        let samples = match text(&result["error"]) {
            Some(error) => Err(error),
            None => {
                Ok((0..values?.len()).map(|index| read_sample(&comparison, result, index)).collect::<Option<_>>()?)
            }
        };
        comparison.add(result["seed"].as_u64()?, samples);
    }
    let finished = comparison.seeds.of_shard(comparison.shard).into_iter().take(json["runs"].as_u64()? as usize);
    finished.eq(comparison.results.keys().copied()).then_some(comparison)
}

fn read_sample(comparison: &Comparison, result: &Value, variant: usize) -> Option<Sample> {
    let field = |name: &str| &result[name][variant];
    let number = |name: &str, key: &str| Option::<f64>::deserialize(field(name).get(key)?).ok();
    let incomplete: Vec<&str> = optional_list(field("incomplete"))?;
    let mut sample = Sample {
        warnings: Deserialize::deserialize(field("warnings")).ok()?,
        fingerprint: Deserialize::deserialize(field("fingerprints")).ok()?,
        failed_releases: Option::deserialize(field("failed_releases")).ok()?.unwrap_or_default(),
        exposures: optional_list(field("exposures"))?,
        harm: Deserialize::deserialize(field("harm")).ok()?,
        measures: comparison.measures.iter().map(|measure| number("measures", &measure.name)).collect::<Option<_>>()?,
        ..Sample::default()
    };
    for &metric in &comparison.metrics {
        let reading = &mut sample.metrics[metric as usize];
        reading.value = number("values", metric.key())?;
        reading.is_incomplete = incomplete.contains(&metric.key());
    }
    for (index, name) in comparison.workloads.iter().enumerate() {
        let reading = |wait: Wait| {
            let value = Option::<f64>::deserialize(field("workloads").get(name)?.get(wait.key())?).ok()?;
            let key = comparison.key(Column::Workload(index, wait));
            Some(Reading { value, is_incomplete: incomplete.contains(&key.as_str()) })
        };
        sample.workloads.push([reading(Wait::Mean)?, reading(Wait::Longest)?]);
    }
    Some(sample)
}

/// One row per seed and variant. A metric that does not apply has an empty cell.
pub fn csv(comparison: &Comparison) -> String {
    const INCOMPLETE: &str = "incomplete";
    let mut header = vec!["seed".to_owned(), "policy".to_owned()];
    // Later columns come last, so that those of earlier releases keep their positions.
    let (mut later, columns): (Vec<_>, Vec<_>) =
        comparison.columns().partition(|it| matches!(it, Column::Workload(..) | Column::Metric(Metric::FailedTasks)));
    later.sort_by_key(|column| matches!(column, Column::Metric(_)));
    header.extend(columns.iter().map(|column| comparison.key(*column)));
    header.push(INCOMPLETE.into());
    for Axis { key, .. } in &comparison.grid.axes {
        header.push(if header.contains(key) { format!("vary.{key}") } else { text_cell(key) });
    }
    header.extend(later.iter().map(|column| comparison.key(*column)));
    let has_failed_release = comparison.runs().any(|run| !run.failed_releases.is_empty());
    header.extend(has_failed_release.then(|| "failed_releases".to_owned()));
    let mut rows = vec![header];
    for (seed, samples) in comparison.samples() {
        for (variant, sample) in (0..comparison.variants()).zip(samples) {
            let value = |column| sample.reading(column).value.map_or_else(String::new, |value| value.to_string());
            let mut row = vec![seed.to_string(), text_cell(comparison.policy(variant))];
            row.extend(columns.iter().copied().map(value));
            row.push(incomplete(comparison, sample).join(";"));
            row.extend(comparison.grid.settings(comparison.point(variant)).map(|(_, value)| text_cell(value)));
            row.extend(later.iter().copied().map(value));
            if has_failed_release {
                let releases = sample.failed_releases.iter().map(|(service, state)| format!("{service}={state}"));
                row.push(text_cell(&Vec::from_iter(releases).join(";")));
            }
            rows.push(row);
        }
    }
    to_csv(rows)
}
