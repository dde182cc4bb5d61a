//! Resolves plain YAML scalars to typed values, and formats scalars as text.
//!
//! The rules are those of Go's yaml.v3, which Docker uses: YAML 1.2 core booleans and nulls (`yes` and `on` are
//! strings), Go's integer prefixes (`0755` is octal), and no base-60 numbers (`22:22` is a string).

use crate::docker::format::go_float;
use crate::docker::value::magnitude;
use serde_json::{Number, Value};

/// Resolves a plain scalar to its value.
pub fn resolve(word: &str) -> Value {
    match word {
        "" | "~" | "null" | "Null" | "NULL" => return Value::Null,
        "true" | "True" | "TRUE" => return Value::Bool(true),
        "false" | "False" | "FALSE" => return Value::Bool(false),
        _ => {}
    }
    if let Some(timestamp) = date(word) {
        return Value::String(timestamp);
    }
    let number = word.starts_with(|c: char| c.is_ascii_digit() || "+-.".contains(c)).then(|| number(word)).flatten();
    number.map_or_else(|| Value::String(word.to_owned()), Value::Number)
}

fn number(word: &str) -> Option<Number> {
    let plain = word.replace('_', "");
    let (negative, digits) = match plain.as_bytes().first() {
        Some(b'-') => (true, &plain[1..]),
        Some(b'+') => (false, &plain[1..]),
        _ => (false, plain.as_str()),
    };
    if let Ok(magnitude) = magnitude(digits) {
        if !negative {
            return Some(magnitude.into());
        }
        if let Ok(value) = i64::try_from(-i128::from(magnitude)) {
            return Some(value.into());
        }
    }
    is_float(digits).then(|| plain.parse().ok().and_then(Number::from_f64)).flatten()
}

/// Whether `text` is an unsigned decimal number with an optional fraction and exponent.
fn is_float(text: &str) -> bool {
    let (mantissa, exponent) = match text.split_once(['e', 'E']) {
        Some((mantissa, exponent)) => (mantissa, exponent.strip_prefix(['+', '-']).unwrap_or(exponent)),
        None => (text, "0"),
    };
    let (integer, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let digits = |text: &str| text.bytes().all(|b| b.is_ascii_digit());
    digits(integer)
        && digits(fraction)
        && integer.len() + fraction.len() > 0
        && digits(exponent)
        && !exponent.is_empty()
}

/// YAML reads a bare date as a timestamp, which Docker prints in Go's time format.
fn date(word: &str) -> Option<String> {
    let parts: Vec<&str> = word.split('-').collect();
    let [year, month, day] = parts[..] else { return None };
    let digits = |text: &str, count: usize| text.len() == count && text.bytes().all(|b| b.is_ascii_digit());
    let within = |text: &str, max: u8| text.parse::<u8>().is_ok_and(|value| (1..=max).contains(&value));
    let is_date = digits(year, 4) && digits(month, 2) && digits(day, 2) && within(month, 12) && within(day, 31);
    is_date.then(|| format!("{word} 00:00:00 +0000 UTC"))
}

/// Formats a scalar as Go does. Null becomes an empty string.
pub fn text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Number(number) => {
            match number.as_i64().map(|n| n.to_string()).or(number.as_u64().map(|n| n.to_string())) {
                Some(integer) => integer,
                None => number.as_f64().map(go_float).unwrap_or_default(),
            }
        }
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn plain_scalars_resolve_like_yaml_v3() {
        for (word, value) in [
            ("yes", json!("yes")),
            ("on", json!("on")),
            ("True", json!(true)),
            ("~", json!(null)),
            ("", json!(null)),
            ("0755", json!(493)),
            ("0o14", json!(12)),
            ("0x1f", json!(31)),
            ("1_000", json!(1000)),
            ("-3", json!(-3)),
            ("3.8", json!(3.8)),
            ("08", json!(8.0)),
            ("1e3", json!(1000.0)),
            ("22:22", json!("22:22")),
            ("1.2.3", json!("1.2.3")),
            ("-", json!("-")),
            (".", json!(".")),
            ("10s", json!("10s")),
            ("2026-01-05", json!("2026-01-05 00:00:00 +0000 UTC")),
        ] {
            assert_eq!(resolve(word), value, "{word}");
        }
    }

    #[test]
    fn scalars_format_like_go() {
        for (value, written) in [(json!(8.0), "8"), (json!(2.5), "2.5"), (json!(-7), "-7"), (json!(true), "true")] {
            assert_eq!(text(&value), written);
        }
    }
}
