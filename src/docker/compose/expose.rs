//! The `expose` key. `stack deploy` ignores it, but it tells the lab where an unknown image listens.

use super::scalar::text;
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The `expose` key of a deployed service.
#[derive(Clone, Debug)]
pub(crate) struct ExposedPorts {
    /// With the stack's prefix.
    pub service: String,
    pub image: String,
    pub ports: Vec<u16>,
}

fn tcp_range(entry: &str) -> Option<RangeInclusive<u16>> {
    let range = entry.trim_end_matches("/tcp");
    let (first, last) = range.split_once('-').unwrap_or((range, range));
    Some(first.parse().ok()?..=last.parse().ok()?)
}

impl ExposedPorts {
    pub(crate) fn of(service: String, definition: &Map<String, Value>) -> Self {
        let entries = definition.get("expose").and_then(Value::as_array).into_iter().flatten();
        let ports: BTreeSet<u16> = entries.filter_map(|entry| tcp_range(&text(entry))).flatten().collect();
        let image = definition.get("image").map(text).unwrap_or_default();
        Self { service, image, ports: ports.into_iter().collect() }
    }
}
