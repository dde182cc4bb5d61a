//! The values of `requests`, `load(STEP)` and `usage(NAME)`.

use super::evaluate::Result;
use super::value::{Key, Value};
use crate::engine::Duration;
use crate::observe::{REQUESTS, Usage};
use crate::swarm::world::load::RequestStats;
use std::sync::Arc;

/// Computes a single field. Conditions on traffic are evaluated after every request, and percentiles are slow.
pub(super) fn field(stats: &RequestStats, name: &str) -> Result<Value> {
    let count = |count: u64| Value::Int(i64::try_from(count).unwrap_or(i64::MAX));
    let seconds = |duration: Duration| Value::Double(duration.as_nanos() as f64 / 1e9);
    let latency = |permille| stats.latency(permille).map(seconds).ok_or("no request has succeeded");
    Ok(match name {
        "total" => count(stats.total),
        "failed" => count(stats.failed),
        "success_rate" if stats.total == 0 => return Err("no request has completed".into()),
        "success_rate" => Value::Double((stats.total - stats.failed) as f64 / stats.total as f64),
        "latency_p50" => latency(500)?,
        "latency_p90" => latency(900)?,
        "latency_p95" => latency(950)?,
        "latency_p99" => latency(990)?,
        "latency_max" => latency(1_000)?,
        "latency_mean" => stats.mean_latency().map(seconds).ok_or("no request has succeeded")?,
        "retries" => count(stats.retries),
        "longest_outage" => seconds(stats.longest_outage),
        _ => return Err(format!("`requests` has no field `{name}`")),
    })
}

/// All fields that have a value.
pub(super) fn object(stats: &RequestStats) -> Value {
    let entry = |name: &str| Some((Key::Text(name.into()), field(stats, name).ok()?));
    Value::Map(Arc::new(REQUESTS.fields.iter().filter_map(|field| entry(field.name)).collect()))
}

pub(super) fn usage(usage: Usage) -> Value {
    let count = |count: u64| Value::Int(i64::try_from(count).unwrap_or(i64::MAX));
    let fields =
        [("cpu", Value::Double(usage.cpu)), ("in_progress", count(usage.in_progress)), ("queued", count(usage.queued))];
    Value::Map(Arc::new(fields.into_iter().map(|(name, value)| (Key::Text(name.into()), value)).collect()))
}
