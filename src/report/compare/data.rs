//! A policy comparison as JSON and CSV.

use crate::scenario::compare::{Candidate, Comparison, Estimate, Metric, Sample, Summary, rounded};
use crate::scenario::sweep::{Seeds, Shard};
use serde::Deserialize;
use serde_json::{Value, json};

fn by_metric(value: &dyn Fn(Metric) -> Value) -> Value {
    Metric::ALL.into_iter().map(|metric| (metric.key(), value(metric))).collect()
}

fn estimate(estimate: Estimate) -> Value {
    let (low, high) = estimate.interval().unzip();
    json!({"seeds": estimate.count, "mean": rounded(estimate.mean), "low": low.map(rounded), "high": high.map(rounded)})
}

fn summary(summary: &Summary) -> Value {
    json!({
        "policy": summary.policy,
        "value": summary.value.map(estimate),
        "difference": summary.difference.map(estimate),
        "verdict": summary.difference.map(|difference| difference.verdict().key()),
    })
}

/// The estimates, and the values of every run.
pub fn json(comparison: &Comparison) -> Value {
    let policies = comparison.policies.iter().map(|policy| json!({"name": policy.name, "commands": policy.commands}));
    let sample = |sample: &Sample| by_metric(&|metric| sample.values[metric as usize].into());
    let results = comparison.results.iter().map(|(seed, result)| match result {
        Ok(samples) => {
            let warnings: Vec<_> = samples.iter().map(|sample| &sample.warnings).collect();
            json!({"seed": seed, "values": samples.iter().map(sample).collect::<Value>(), "warnings": warnings})
        }
        Err(error) => json!({"seed": seed, "error": error}),
    });
    json!({
        "format": 1,
        "scenario": comparison.scenario,
        "digest": comparison.digest,
        "first_seed": comparison.seeds.first,
        "last_seed": comparison.seeds.last,
        "shard": comparison.shard.map(|shard| format!("{}/{}", shard.index, shard.count)),
        "runs": comparison.results.len(),
        "policies": policies.collect::<Value>(),
        "metrics": by_metric(&|metric| comparison.summarise(metric).iter().map(summary).collect()),
        "results": results.collect::<Value>(),
        "file": comparison.file,
        "strict": comparison.strict,
        "warnings": super::warnings(comparison).to_json(),
    })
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
        strict: json["strict"] == true,
        seeds: Seeds::parse(&format!("{}..{}", json["first_seed"], json["last_seed"])).ok()?,
        shard: json["shard"].as_str().map(Shard::parse).transpose().ok()?,
        policies: json["policies"].as_array()?.iter().map(policy).collect::<Option<_>>()?,
        results: Default::default(),
    };
    for result in json["results"].as_array()? {
        let values = result["values"].as_array().filter(|values| values.len() == comparison.policies.len());
        let samples = match text(&result["error"]) {
            Some(error) => Err(error),
            None => {
                let sample = |(index, values): (usize, &Value)| read_sample(values, &result["warnings"][index]);
                Ok(values?.iter().enumerate().map(sample).collect::<Option<_>>()?)
            }
        };
        comparison.add(result["seed"].as_u64()?, samples);
    }
    let finished = comparison.seeds.of_shard(comparison.shard).into_iter().take(json["runs"].as_u64()? as usize);
    finished.eq(comparison.results.keys().copied()).then_some(comparison)
}

fn read_sample(values: &Value, warnings: &Value) -> Option<Sample> {
    let mut sample = Sample { warnings: Deserialize::deserialize(warnings).ok()?, ..Sample::default() };
    for metric in Metric::ALL {
        sample.values[metric as usize] = match values.get(metric.key())? {
            Value::Null => None,
            value => Some(value.as_f64()?),
        };
    }
    Some(sample)
}

/// One row per seed and policy. A metric that does not apply has an empty cell.
pub fn csv(comparison: &Comparison) -> String {
    const IN_MEMORY: &str = "rows of equal length are written to memory";
    let mut writer = csv::Writer::from_writer(Vec::new());
    writer.write_record(["seed", "policy"].into_iter().chain(Metric::ALL.map(Metric::key))).expect(IN_MEMORY);
    for (seed, samples) in comparison.samples() {
        for (policy, sample) in comparison.policies.iter().zip(samples) {
            let values = sample.values.map(|value| value.map_or_else(String::new, |value| value.to_string()));
            writer.write_record([seed.to_string(), policy.name.clone()].into_iter().chain(values)).expect(IN_MEMORY);
        }
    }
    String::from_utf8_lossy(&writer.into_inner().expect(IN_MEMORY)).into_owned()
}
