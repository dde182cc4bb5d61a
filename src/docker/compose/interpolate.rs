//! Variable interpolation in Compose files: `$NAME`, `${NAME}`, defaults, required variables and `$$`.
//!
//! cli.md §10.1. Applies to string values, not to keys. Interpolated strings are cast where the schema expects a number
//! or a boolean. Docker's quirks are reproduced: a default may follow `$NAME` without braces, `-` is matched before
//! `?`, and a later successful substitution clears an earlier error.

use super::yaml::{MAX_EXPANDED_BYTES, too_long};
use crate::docker::format::quote;
use serde_json::{Map, Number, Value};
use std::cell::Cell;
use std::collections::BTreeMap;

/// Environment variables by name.
pub type Variables = BTreeMap<String, String>;

/// Substitutes variables in all string values.
///
/// # Errors
///
/// Returns Docker's message, which includes the path of the value.
pub fn interpolate(config: &Map<String, Value>, variables: &Variables) -> Result<Map<String, Value>, String> {
    let total_bytes = Cell::new(0);
    config
        .iter()
        .map(|(key, value)| Ok((key.clone(), interpolate_value(value, key, variables, &total_bytes)?)))
        .collect()
}

fn interpolate_value(
    value: &Value,
    path: &str,
    variables: &Variables,
    total_bytes: &Cell<usize>,
) -> Result<Value, String> {
    match value {
        Value::String(text) => {
            let longest = variables.values().map(String::len).max().unwrap_or(0);
            if text.matches('$').count().saturating_mul(longest) > 4 * MAX_EXPANDED_BYTES {
                return Err(too_long("the compose file"));
            }
            let new = substitute(text, variables).map_err(|template| {
                let template = quote(&template);
                format!(
                    "invalid interpolation format for {path}: {template}; you may need to escape any $ with another $"
                )
            })?;
            // Limit the total size, since one long variable can be used many times.
            total_bytes.set(total_bytes.get() + new.len());
            if total_bytes.get() > MAX_EXPANDED_BYTES {
                return Err(too_long("the compose file"));
            }
            if new == *text {
                return Ok(value.clone());
            }
            cast(path, &new)
                .map_err(|error| format!("error while interpolating {path}: failed to cast to expected type: {error}"))
        }
        Value::Array(items) => {
            let path = format!("{path}.[]");
            items
                .iter()
                .map(|item| interpolate_value(item, &path, variables, total_bytes))
                .collect::<Result<_, _>>()
                .map(Value::Array)
        }
        Value::Object(map) => {
            let members = map.iter().map(|(key, value)| {
                Ok((key.clone(), interpolate_value(value, &format!("{path}.{key}"), variables, total_bytes)?))
            });
            members.collect::<Result<_, String>>().map(Value::Object)
        }
        other => Ok(other.clone()),
    }
}

/// Substitutes the variables in one string. The error is the text that Docker reports as the template.
fn substitute(text: &str, variables: &Variables) -> Result<String, String> {
    let mut out = String::new();
    let mut error = None;
    let mut rest = text;
    while let Some(at) = rest.find('$') {
        out.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        if let Some(after) = rest.strip_prefix('$') {
            out.push('$');
            rest = after;
            continue;
        }
        let braced = rest.strip_prefix('{').and_then(|inner| {
            let length = substitution_len(inner);
            (length > 0 && inner[length..].starts_with('}')).then(|| (&inner[..length], &inner[length + 1..]))
        });
        let length = substitution_len(rest);
        let (expression, after) = match braced {
            Some(found) => found,
            None if length > 0 => rest.split_at(length),
            None => {
                error = Some(text.to_owned());
                continue;
            }
        };
        rest = after;
        match value(expression, variables) {
            Ok(value) => {
                error = None;
                out.push_str(&value);
            }
            Err(template) => error = Some(template),
        }
    }
    out.push_str(rest);
    error.map_or(Ok(out), Err)
}

/// The length of a variable name with its default or error message, or 0 if `text` does not start with a name.
fn substitution_len(text: &str) -> usize {
    let name = text.bytes().position(|b| !b.is_ascii_alphanumeric() && b != b'_').unwrap_or(text.len());
    if name == 0 || text.as_bytes()[0].is_ascii_digit() {
        return 0;
    }
    let rest = &text[name..];
    let has_operator = rest.strip_prefix(':').unwrap_or(rest).starts_with(['-', '?']);
    if has_operator { name + rest.find('}').unwrap_or(rest.len()) } else { name }
}

fn value(expression: &str, variables: &Variables) -> Result<String, String> {
    let lookup = |name: &str| variables.get(name).cloned();
    if let Some((name, default)) = expression.split_once(":-") {
        return Ok(lookup(name).filter(|value| !value.is_empty()).unwrap_or_else(|| default.to_owned()));
    }
    if let Some((name, default)) = expression.split_once('-') {
        return Ok(lookup(name).unwrap_or_else(|| default.to_owned()));
    }
    let missing = |name: &str, message: &str| format!("required variable {name} is missing a value: {message}");
    if let Some((name, message)) = expression.split_once(":?") {
        return lookup(name).filter(|value| !value.is_empty()).ok_or_else(|| missing(name, message));
    }
    if let Some((name, message)) = expression.split_once('?') {
        return lookup(name).ok_or_else(|| missing(name, message));
    }
    Ok(lookup(expression).unwrap_or_default())
}

/// Paths of integer values. `*` matches any key and `[]` a list item.
const INTEGER_PATHS: [&str; 14] = [
    "services.*.configs.[].mode",
    "services.*.secrets.[].mode",
    "services.*.healthcheck.retries",
    "services.*.deploy.replicas",
    "services.*.deploy.update_config.parallelism",
    "services.*.deploy.rollback_config.parallelism",
    "services.*.deploy.restart_policy.max_attempts",
    "services.*.deploy.placement.max_replicas_per_node",
    "services.*.ports.[].target",
    "services.*.ports.[].published",
    "services.*.oom_score_adj",
    "services.*.ulimits.*",
    "services.*.ulimits.*.hard",
    "services.*.ulimits.*.soft",
];
const FLOAT_PATHS: [&str; 2] =
    ["services.*.deploy.update_config.max_failure_ratio", "services.*.deploy.rollback_config.max_failure_ratio"];
const BOOLEAN_PATHS: [&str; 13] = [
    "services.*.healthcheck.disable",
    "services.*.privileged",
    "services.*.read_only",
    "services.*.stdin_open",
    "services.*.tty",
    "services.*.volumes.[].read_only",
    "services.*.volumes.[].volume.nocopy",
    "networks.*.external",
    "networks.*.internal",
    "networks.*.attachable",
    "volumes.*.external",
    "secrets.*.external",
    "configs.*.external",
];

fn cast(path: &str, text: &str) -> Result<Value, String> {
    let matches_any = |patterns: &[&str]| {
        let parts: Vec<&str> = path.split('.').collect();
        patterns.iter().any(|pattern| {
            let expected: Vec<&str> = pattern.split('.').collect();
            expected.len() == parts.len()
                && expected.iter().zip(&parts).all(|(expected, part)| *expected == "*" || expected == part)
        })
    };
    if matches_any(&INTEGER_PATHS) {
        let error = || format!("strconv.Atoi: parsing {}: invalid syntax", quote(text));
        return text.parse::<i64>().map(Value::from).map_err(|_| error());
    }
    if matches_any(&FLOAT_PATHS) {
        let number = text.parse::<f64>().ok().and_then(Number::from_f64).map(Value::Number);
        return number.ok_or_else(|| format!("strconv.ParseFloat: parsing {}: invalid syntax", quote(text)));
    }
    if matches_any(&BOOLEAN_PATHS) {
        return match text.to_lowercase().as_str() {
            "y" | "yes" | "true" | "on" => Ok(Value::Bool(true)),
            "n" | "no" | "false" | "off" => Ok(Value::Bool(false)),
            _ => Err(format!("invalid boolean: {text}")),
        };
    }
    Ok(Value::String(text.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn variables() -> Variables {
        [("A", "1"), ("EMPTY", ""), ("T", "yes")].map(|(name, value)| (name.into(), value.into())).into()
    }

    fn expand(text: &str) -> Result<String, String> {
        substitute(text, &variables())
    }

    #[test]
    fn substitutes_values_defaults_and_required_variables() {
        for (text, value) in [
            ("$A-x", "1"),
            ("${A}b$A", "1b1"),
            ("$NONE.", "."),
            ("a$$A", "a$A"),
            ("${NONE:-x}${EMPTY:-y}${A:-z}", "xy1"),
            ("${NONE-x}|${EMPTY-y}|", "x||"),
            ("${A:?must}", "1"),
            ("${EMPTY?must}", ""),
            ("${NONE:-a:-b}", "a:-b"),
        ] {
            assert_eq!(expand(text).as_deref(), Ok(value), "{text}");
        }
        assert_eq!(expand("${NONE:?set it}"), Err("required variable NONE is missing a value: set it".into()));
        assert_eq!(expand("${EMPTY:?}"), Err("required variable EMPTY is missing a value: ".into()));
        for text in ["$", "${", "${A", "${}", "$1", "${A!b}", "a ${ A }"] {
            assert_eq!(expand(text), Err(text.to_owned()));
        }
    }

    #[test]
    fn errors_include_the_path() {
        let config = json!({"services": {"web": {"image": "${IMG:?missing}"}}});
        assert_eq!(
            interpolate(config.as_object().unwrap(), &variables()).unwrap_err(),
            "invalid interpolation format for services.web.image: \"required variable IMG is missing a value: missing\"; \
             you may need to escape any $ with another $"
        );
        let config = json!({"services": {"web": {"deploy": {"replicas": "${T}"}}}});
        assert_eq!(
            interpolate(config.as_object().unwrap(), &variables()).unwrap_err(),
            "error while interpolating services.web.deploy.replicas: failed to cast to expected type: strconv.Atoi: \
             parsing \"yes\": invalid syntax"
        );
    }

    #[test]
    fn interpolated_values_are_cast_to_the_schema_type() {
        let config = json!({"services": {"web": {"deploy": {"replicas": "$A"}, "tty": "${T}", "labels": ["a=$A"],
            "ports": [{"target": "8$A"}], "hostname": "$A"}}});
        let result = interpolate(config.as_object().unwrap(), &variables()).unwrap();
        assert_eq!(
            result["services"]["web"],
            json!({"deploy": {"replicas": 1}, "tty": true, "labels": ["a=1"], "ports": [{"target": 81}], "hostname": "1"})
        );
    }
}
