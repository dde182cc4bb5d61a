//! Merges Compose files: later files override earlier ones.
//!
//! cli.md §10.1. Services are merged key by key: lists are appended, mappings are merged, and scalars are replaced
//! unless the later value is empty. Networks, volumes, secrets and configs are replaced entirely.

use super::Project;
use super::keys::{Form, Keys, SERVICE};
use super::normalize::to_integer;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// Merges `overlay` into `base`.
pub fn merge(base: &mut Project, overlay: Project) {
    for (name, service) in overlay.services {
        match base.services.get_mut(&name) {
            Some(existing) => *existing = merge_table(existing, &service, &SERVICE),
            None => drop(base.services.insert(name, service)),
        }
    }
    // These lists are sorted in every service, including services that were not merged.
    for service in base.services.values_mut() {
        for key in ["ports", "secrets", "configs", "volumes"] {
            if let Some(Value::Array(items)) = service.get_mut(key) {
                sort(key, items);
            }
        }
    }
    base.networks.extend(overlay.networks);
    base.volumes.extend(overlay.volumes);
    base.secrets.extend(overlay.secrets);
    base.configs.extend(overlay.configs);
}

fn merge_table(base: &Map<String, Value>, overlay: &Map<String, Value>, keys: &Keys) -> Map<String, Value> {
    let mut out = Map::new();
    for key in keys.keys {
        let value = match (base.get(key.name), overlay.get(key.name)) {
            (Some(base), Some(overlay)) => Some(merge_value(key.name, base, overlay, key.form)),
            (base, overlay) => overlay.or(base).cloned(),
        };
        out.extend(value.map(|value| (key.name.to_owned(), value)));
    }
    let extras = [base, overlay].into_iter().flatten().filter(|(key, _)| key.starts_with("x-"));
    let extras: BTreeMap<&String, &Value> = extras.collect();
    out.extend(extras.into_iter().map(|(key, value)| (key.clone(), value.clone())));
    out
}

fn merge_value(name: &str, base: &Value, overlay: &Value, form: Form) -> Value {
    match (form, base, overlay) {
        (Form::Table(keys) | Form::OptionalTable(keys), Value::Object(base), Value::Object(overlay))
            if name == "logging" =>
        {
            let driver = |map: &Map<String, Value>| map.get("driver").cloned();
            match (driver(base), driver(overlay)) {
                (Some(base_driver), Some(overlay_driver)) if base_driver != overlay_driver => {
                    Value::Object(overlay.clone())
                }
                _ => Value::Object(merge_table(base, overlay, keys)),
            }
        }
        (Form::Table(keys) | Form::OptionalTable(keys), Value::Object(base), Value::Object(overlay)) => {
            Value::Object(merge_table(base, overlay, keys))
        }
        (Form::Build, Value::Object(base), Value::Object(overlay)) => {
            Value::Object(merge_table(base, overlay, &super::keys::BUILD))
        }
        (
            Form::Texts | Form::OneOrMore | Form::Hosts | Form::Test | Form::Rows(_),
            Value::Array(base),
            Value::Array(overlay),
        ) => Value::Array([base.as_slice(), overlay].concat()),
        (Form::Ports, Value::Array(base), Value::Array(overlay)) => {
            merge_by_key(base, overlay, |port| port.to_string())
        }
        (Form::Files, Value::Array(base), Value::Array(overlay)) => {
            merge_by_key(base, overlay, |file| file["source"].to_string())
        }
        (Form::Volumes, Value::Array(base), Value::Array(overlay)) => {
            merge_by_key(base, overlay, |mount| mount["target"].to_string())
        }
        (Form::Pairs | Form::Ulimits, Value::Object(base), Value::Object(overlay)) => {
            merge_maps(base, overlay, |_, overlay| overlay.clone())
        }
        (Form::Variables, Value::Object(base), Value::Object(overlay)) => {
            merge_maps(base, overlay, |base, overlay| match overlay {
                Value::Null => base.clone(),
                Value::String(text) if text.is_empty() && !base.is_null() => base.clone(),
                overlay => overlay.clone(),
            })
        }
        (Form::Networks, Value::Object(base), Value::Object(overlay)) => {
            merge_maps(base, overlay, |base, overlay| match (base, overlay) {
                (base, Value::Null) => base.clone(),
                (Value::Object(base), Value::Object(overlay)) => {
                    let mut inherited = base.clone();
                    inherited.remove("aliases");
                    let mut out = Map::new();
                    for key in ["aliases", "driver_opts", "ipv4_address", "ipv6_address"] {
                        out.extend(
                            overlay.get(key).or(inherited.get(key)).map(|value| (key.to_owned(), value.clone())),
                        );
                    }
                    Value::Object(out)
                }
                (_, overlay) => overlay.clone(),
            })
        }
        // A `false` or zero value does not override an earlier value.
        (Form::OptionalFlag, base, Value::Bool(false)) => base.clone(),
        (Form::OptionalDuration, base, Value::String(overlay)) if overlay == "0s" => base.clone(),
        (_, _, overlay) => overlay.clone(),
    }
}

/// Merges two lists by key. The later item wins.
fn merge_by_key(base: &[Value], overlay: &[Value], key_of: impl Fn(&Value) -> String) -> Value {
    let all: BTreeMap<String, &Value> = base.iter().chain(overlay).map(|item| (key_of(item), item)).collect();
    Value::Array(all.into_values().cloned().collect())
}

fn merge_maps(
    base: &Map<String, Value>,
    overlay: &Map<String, Value>,
    combine: impl Fn(&Value, &Value) -> Value,
) -> Value {
    let mut all: BTreeMap<&String, Value> = base.iter().map(|(key, value)| (key, value.clone())).collect();
    for (key, value) in overlay {
        let value = base.get(key).map_or_else(|| value.clone(), |existing| combine(existing, value));
        all.insert(key, value);
    }
    Value::Object(all.into_iter().map(|(key, value)| (key.clone(), value)).collect())
}

fn sort(key: &str, items: &mut [Value]) {
    match key {
        "ports" => items.sort_by_key(|port| to_integer(&port["published"])),
        "volumes" => items.sort_by_key(|mount| mount["target"].to_string()),
        _ => items.sort_by_key(|file| file["source"].to_string()),
    }
}
