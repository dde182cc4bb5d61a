//! Normalises Compose values: expands short syntax, converts between lists and mappings, formats durations and sizes as
//! Go does, orders keys as Docker does, and omits zero values.
//!
//! cli.md §10.2, §10.4. Errors use the field names of Go's decoder.

use super::keys::{self, Form, Key, Keys};
use super::scalar::text;
use crate::docker::format::go_duration;
use crate::docker::mount::PROPAGATIONS;
use crate::docker::{port, value};
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

/// Normalises values, collecting errors and warnings.
pub struct Normalizer {
    errors: Vec<String>,
    /// Warnings collected so far.
    pub warnings: Vec<String>,
}

/// Normalises a mapping. Returns it with any warnings.
///
/// # Errors
///
/// Lists every invalid field, in Docker's format.
pub fn table(map: &Map<String, Value>, keys: &Keys) -> Result<(Map<String, Value>, Vec<String>), String> {
    let mut normalizer = Normalizer { errors: Vec::new(), warnings: Vec::new() };
    let table = normalizer.table(map, keys, "");
    if normalizer.errors.is_empty() {
        return Ok((table, normalizer.warnings));
    }
    Err(format!("decoding failed due to the following error(s):\n\n{}", normalizer.errors.join("\n")))
}

impl Normalizer {
    fn table(&mut self, map: &Map<String, Value>, keys: &Keys, path: &str) -> Map<String, Value> {
        let mut out = Map::new();
        for key in keys.keys {
            let Some(value) = map.get(key.name) else { continue };
            if let Some(value) = self.value(value, key, path) {
                out.insert(key.name.to_owned(), value);
            }
        }
        if keys.extra == keys::UnknownKeys::Extensions {
            let extras = map.iter().filter(|(key, _)| key.starts_with("x-"));
            out.extend(extras.map(|(key, value)| (key.clone(), value.clone())));
        }
        out
    }

    fn add_error(&mut self, path: &str, error: &str) {
        self.errors.push(format!("'{path}' {error}"));
    }

    /// Normalises one value. Returns `None` for a zero value that is omitted.
    fn value(&mut self, raw: &Value, key: &Key, path: &str) -> Option<Value> {
        let path = &field_path(path, key);
        match (key.form, raw) {
            (Form::Variables, Value::Null) | (_, Value::Null) => None,
            (Form::Dropped, _) => None,
            (Form::StrictText, Value::Number(number)) => {
                let kind = if number.is_f64() { "float64" } else { "int" };
                self.add_error(path, &format!("expected type 'string', got unconvertible type '{kind}'"));
                None
            }
            (Form::Text | Form::StrictText, raw) => non_empty_string(text(raw)),
            (Form::Flag, raw) => (*raw == Value::Bool(true)).then_some(Value::Bool(true)),
            (Form::OptionalFlag, raw) => Some(raw.clone()),
            (Form::Number, raw) => Some(to_integer(raw)).filter(|number| *number != 0).map(Value::from),
            (Form::Unsigned(_), raw) if to_integer(raw) == 0 => None,
            (Form::Count(bits) | Form::Unsigned(bits), raw) => {
                let number = to_integer(raw);
                if number < 0 {
                    self.add_error(path, &format!("cannot parse value as 'uint{bits}': {number} overflows uint"));
                }
                Some(number.max(0).into())
            }
            (Form::Ratio, raw) => Some(raw.clone()).filter(|ratio| ratio.as_f64() != Some(0.0)),
            (Form::Duration, raw) => self.duration(raw, path).filter(|span| *span != "0s").map(Value::from),
            (Form::OptionalDuration, raw) => self.duration(raw, path).map(Value::from),
            (Form::Size, raw) => match value::bytes(&text(raw)) {
                Ok(0) => None,
                Ok(size) => Some(size.to_string().into()),
                Err(error) => {
                    self.add_error(path, &error);
                    None
                }
            },
            (Form::Words, Value::String(line)) => match value::shell_words(line) {
                Ok(words) => string_array(words),
                Err(error) => {
                    self.add_error(path, &error);
                    None
                }
            },
            (Form::Test, Value::String(line)) => Some(json!(["CMD-SHELL", line])),
            (Form::OneOrMore, Value::String(item)) => Some(json!([item])),
            (Form::Words | Form::Test | Form::Texts | Form::OneOrMore, raw) => {
                string_array(raw.as_array()?.iter().map(text).collect())
            }
            (Form::Pairs, raw) => {
                non_empty_object(pairs(raw).into_iter().map(|(name, value)| (name, value.unwrap_or_default().into())))
            }
            (Form::Variables, raw) => {
                non_empty_object(pairs(raw).into_iter().map(|(name, value)| (name, value.map_or(Value::Null, Value::from))))
            }
            (Form::Hosts, Value::Object(map)) => {
                let named = map.iter().filter(|(_, address)| !address.is_null());
                let mut lines: Vec<String> = named.map(|(name, address)| format!("{name}:{}", text(address))).collect();
                lines.sort();
                string_array(lines)
            }
            (Form::Hosts, raw) => string_array(raw.as_array()?.iter().map(text).collect()),
            (Form::Table(keys), raw) => {
                Some(self.table(raw.as_object()?, keys, path)).filter(|table| !table.is_empty()).map(Value::Object)
            }
            (Form::OptionalTable(keys), raw) => Some(Value::Object(self.table(raw.as_object()?, keys, path))),
            (Form::Rows(keys), raw) => {
                let mut rows = Vec::new();
                for (index, row) in raw.as_array()?.iter().enumerate() {
                    let path = format!("{path}[{index}]");
                    rows.push(Value::Object(
                        row.as_object().map(|row| self.table(row, keys, &path)).unwrap_or_default(),
                    ));
                }
                non_empty_array(rows)
            }
            (Form::Build, Value::String(context)) => Some(json!({ "context": context })),
            (Form::Build, raw) => Some(Value::Object(self.table(raw.as_object()?, &keys::BUILD, path))),
            (Form::Ports, raw) => self.ports(raw.as_array()?, path),
            (Form::Volumes, raw) => self.volumes(raw.as_array()?, path),
            (Form::Files, raw) => {
                let mut files = Vec::new();
                for (index, file) in raw.as_array()?.iter().enumerate() {
                    files.push(match file {
                        Value::Object(map) => Value::Object(self.table(map, &keys::FILE, &format!("{path}[{index}]"))),
                        name => json!({ "source": text(name) }),
                    });
                }
                non_empty_array(files)
            }
            (Form::Networks, Value::Array(names)) => {
                non_empty_object(names.iter().map(|name| (text(name), Value::Null)).collect::<BTreeMap<_, _>>())
            }
            (Form::Networks, raw) => {
                let mut networks = BTreeMap::new();
                for (name, network) in raw.as_object()? {
                    let path = format!("{path}[{name}]");
                    let table = network.as_object().map(|map| self.table(map, &keys::SERVICE_NETWORK, &path));
                    networks.insert(name.clone(), table.map_or(Value::Null, Value::Object));
                }
                non_empty_object(networks)
            }
            (Form::Ulimits, raw) => non_empty_object(raw.as_object()?.iter().map(|(name, limit)| {
                let soft_hard =
                    |map: &Map<String, Value>| json!({ "soft": to_integer(&map["soft"]), "hard": to_integer(&map["hard"]) });
                (
                    name.clone(),
                    limit
                        .as_object()
                        .filter(|map| map.contains_key("soft") && map.contains_key("hard"))
                        .map_or_else(|| to_integer(limit).into(), soft_hard),
                )
            })),
            (Form::External, Value::Object(map)) => {
                Some(json!({ "name": map.get("name").map(text).unwrap_or_default() }))
            }
            (Form::External, raw) => (*raw == Value::Bool(true)).then_some(Value::Bool(true)),
        }
    }

    fn duration(&mut self, raw: &Value, path: &str) -> Option<String> {
        match value::duration(&text(raw)) {
            Ok(nanos) => Some(go_duration(nanos)),
            Err(error) => {
                self.add_error(path, &error);
                None
            }
        }
    }

    fn ports(&mut self, raw: &[Value], path: &str) -> Option<Value> {
        let mut ports = Vec::new();
        for item in raw {
            if let Value::Object(map) = item {
                let path = format!("{path}[{}]", ports.len());
                ports.push(Value::Object(self.table(map, &keys::PORT, &path)));
                continue;
            }
            let (ranges, ignored) = match port::compose(&text(item)) {
                Ok(parsed) => parsed,
                Err(error) => {
                    self.add_error(path, &error);
                    continue;
                }
            };
            self.warnings.extend(ignored);
            for port in ranges {
                let mut table = Map::new();
                table.insert("mode".into(), "ingress".into());
                table.insert("target".into(), port.target_port.into());
                if port.published_port != 0 {
                    table.insert("published".into(), port.published_port.into());
                }
                table.insert("protocol".into(), port.protocol.into());
                ports.push(Value::Object(table));
            }
        }
        non_empty_array(ports)
    }

    fn volumes(&mut self, raw: &[Value], path: &str) -> Option<Value> {
        let mut volumes = Vec::new();
        for (index, item) in raw.iter().enumerate() {
            let path = format!("{path}[{index}]");
            match item {
                Value::Object(map) => volumes.push(Value::Object(self.table(map, &keys::MOUNT, &path))),
                item => match short_volume(&text(item)) {
                    Ok(volume) => volumes.push(Value::Object(volume)),
                    Err(error) => self.add_error(&path, &error),
                },
            }
        }
        non_empty_array(volumes)
    }
}

/// The path of a field in Go's decoder errors: usually the key if it contains `_`, otherwise the Go field name.
fn field_path(path: &str, key: &Key) -> String {
    let field = match key.name {
        "cpus" | "memory" | "pids" | "tty" => key.name.to_owned(),
        "dns" => "DNS".to_owned(),
        "healthcheck" => "HealthCheck".to_owned(),
        name if name.contains('_') => name.to_owned(),
        name => {
            let mut chars = name.chars();
            chars.next().map(|first| first.to_uppercase().chain(chars).collect()).unwrap_or_default()
        }
    };
    if path.is_empty() { field } else { format!("{path}.{field}") }
}

fn non_empty_string(text: String) -> Option<Value> {
    (!text.is_empty()).then_some(Value::String(text))
}

fn non_empty_array(items: Vec<Value>) -> Option<Value> {
    (!items.is_empty()).then_some(Value::Array(items))
}

fn string_array(items: Vec<String>) -> Option<Value> {
    non_empty_array(items.into_iter().map(Value::String).collect())
}

fn non_empty_object(pairs: impl IntoIterator<Item = (String, Value)>) -> Option<Value> {
    let map: Map<String, Value> = pairs.into_iter().collect();
    (!map.is_empty()).then_some(Value::Object(map))
}

/// Truncates a number to an integer.
pub fn to_integer(value: &Value) -> i64 {
    value.as_i64().or_else(|| value.as_f64().map(|value| value as i64)).unwrap_or_default()
}

/// Converts a `NAME=VALUE` list or a mapping into a sorted map.
fn pairs(raw: &Value) -> BTreeMap<String, Option<String>> {
    match raw {
        Value::Object(map) => {
            map.iter().map(|(name, value)| (name.clone(), (!value.is_null()).then(|| text(value)))).collect()
        }
        Value::Array(items) => items
            .iter()
            .map(text)
            .map(|item| match item.split_once('=') {
                Some((name, value)) => (name.to_owned(), Some(value.to_owned())),
                None => (item, None),
            })
            .collect(),
        _ => BTreeMap::new(),
    }
}

/// Parses `[SOURCE:]TARGET[:OPTIONS]`. A colon after a single letter is part of a Windows drive, not a separator.
fn short_volume(spec: &str) -> Result<Map<String, Value>, String> {
    if spec.is_empty() {
        return Err("invalid empty volume spec".into());
    }
    let mut volume = Map::new();
    if spec.len() <= 2 {
        volume.insert("type".into(), "volume".into());
        volume.insert("target".into(), spec.into());
        return Ok(volume);
    }
    let mut sections = vec![String::new()];
    for c in spec.chars() {
        let Some(section) = sections.last_mut() else { break };
        let mut chars = section.chars();
        let drive = chars.next().is_some_and(char::is_alphabetic) && chars.next().is_none();
        if c == ':' && !drive { sections.push(String::new()) } else { section.push(c) }
    }
    let invalid = |reason: &str| Err(format!("invalid spec: {spec}: {reason}"));
    if sections.iter().any(String::is_empty) {
        return invalid("empty section between colons");
    }
    let (source, target, options) = match &sections[..] {
        [target] => ("", target.as_str(), ""),
        [source, target] => (source.as_str(), target.as_str(), ""),
        [source, target, options] => (source.as_str(), target.as_str(), options.as_str()),
        _ => return invalid("too many colons"),
    };
    let bind = source.starts_with(['.', '/', '~', '\\']) || source.get(1..2) == Some(":");
    volume.insert("type".into(), if bind { "bind" } else { "volume" }.into());
    if !source.is_empty() {
        volume.insert("source".into(), source.into());
    }
    volume.insert("target".into(), target.into());
    let options: Vec<&str> = options.split(',').collect();
    if options.iter().rfind(|option| matches!(**option, "ro" | "rw")) == Some(&"ro") {
        volume.insert("read_only".into(), true.into());
    }
    if let Some(propagation) = options.iter().rfind(|option| PROPAGATIONS.contains(option)) {
        volume.insert("bind".into(), json!({ "propagation": propagation }));
    }
    if options.contains(&"nocopy") {
        volume.insert("volume".into(), json!({ "nocopy": true }));
    }
    Ok(volume)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn service(text: Value) -> Value {
        let map = text.as_object().expect("a mapping").clone();
        Value::Object(table(&map, &keys::SERVICE).expect("it is well").0)
    }

    fn error_of(text: Value) -> String {
        let error = table(text.as_object().expect("a mapping"), &keys::SERVICE).expect_err("it is not well");
        error.strip_prefix("decoding failed due to the following error(s):\n\n").expect("the head").to_owned()
    }

    #[test]
    fn short_syntax_is_expanded() {
        for (raw, form) in [
            (json!({"command": "sh -c \"a b\""}), json!({"command": ["sh", "-c", "a b"]})),
            (json!({"environment": ["A=1", "B", "C="]}), json!({"environment": {"A": "1", "B": null, "C": ""}})),
            (json!({"labels": {"a": 1, "b": null}}), json!({"labels": {"a": "1", "b": ""}})),
            (json!({"extra_hosts": {"b": "::1", "a": "10.0.0.1"}}), json!({"extra_hosts": ["a:10.0.0.1", "b:::1"]})),
            (
                json!({"healthcheck": {"test": "true", "interval": "90s"}}),
                json!({"healthcheck": {"test": ["CMD-SHELL", "true"], "interval": "1m30s"}}),
            ),
            (json!({"networks": ["b", "a"]}), json!({"networks": {"a": null, "b": null}})),
            (
                json!({"secrets": ["s", {"source": "t", "mode": 288}]}),
                json!({"secrets": [{"source": "s"}, {"source": "t", "mode": 288}]}),
            ),
            (
                json!({"ulimits": {"nproc": 5, "nofile": {"hard": 2, "soft": 1}}}),
                json!({"ulimits": {"nproc": 5, "nofile": {"soft": 1, "hard": 2}}}),
            ),
            (
                json!({"deploy": {"replicas": 0, "resources": {"limits": {"memory": "50M", "cpus": "0.5"}}}}),
                json!({"deploy": {"replicas": 0, "resources": {"limits": {"cpus": "0.5", "memory": "52428800"}}}}),
            ),
            (
                json!({"tty": false, "init": false, "dns": "8.8.8.8", "hostname": ""}),
                json!({"dns": ["8.8.8.8"], "init": false}),
            ),
        ] {
            assert_eq!(service(raw.clone()).to_string(), form.to_string(), "{raw}");
        }
    }

    #[test]
    fn ports_and_volumes() {
        assert_eq!(
            service(json!({"ports": ["8080-8081:80-81", 53, {"target": 5, "mode": "host"}]}))["ports"],
            json!([
                {"mode": "ingress", "target": 80, "published": 8080, "protocol": "tcp"},
                {"mode": "ingress", "target": 81, "published": 8081, "protocol": "tcp"},
                {"mode": "ingress", "target": 53, "protocol": "tcp"},
                {"mode": "host", "target": 5}
            ])
        );
        for (text, form) in [
            ("/data", json!({"type": "volume", "target": "/data"})),
            ("data:/d:ro", json!({"type": "volume", "source": "data", "target": "/d", "read_only": true})),
            ("./x:/d", json!({"type": "bind", "source": "./x", "target": "/d"})),
            ("d:/d", json!({"type": "volume", "target": "d:/d"})),
            (
                "~/x:/d:rslave",
                json!({"type": "bind", "source": "~/x", "target": "/d", "bind": {"propagation": "rslave"}}),
            ),
            ("v1:/d:nocopy", json!({"type": "volume", "source": "v1", "target": "/d", "volume": {"nocopy": true}})),
        ] {
            assert_eq!(service(json!({ "volumes": [text] }))["volumes"][0], form, "{text}");
        }
    }

    #[test]
    fn errors_name_the_field() {
        for (raw, error) in [
            (json!({"ports": ["foo"]}), "'Ports' invalid containerPort: foo"),
            (json!({"command": "a 'b"}), "'Command' EOF found when expecting closing quote"),
            (json!({"volumes": ["data::/x"]}), "'Volumes[0]' invalid spec: data::/x: empty section between colons"),
            (
                json!({"deploy": {"resources": {"limits": {"memory": "x"}}}}),
                "'Deploy.Resources.Limits.memory' invalid size: 'x'",
            ),
            (
                json!({"deploy": {"replicas": -1}}),
                "'Deploy.Replicas' cannot parse value as 'uint64': -1 overflows uint",
            ),
        ] {
            assert_eq!(error_of(raw), error);
        }
    }
}
