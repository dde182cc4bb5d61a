//! Template functions: Docker's own, and the Go built-ins that `--format` documents.
//!
//! cli.md §4.3.

use super::printf::printf;
use super::typed::Typed;
use crate::swarm::api::go::query_escape;
use serde_json::Value;
use std::cmp::Ordering;

const NAMES: [&str; 26] = [
    "and", "or", "not", "eq", "ne", "lt", "le", "gt", "ge", "json", "join", "split", "upper", "lower", "title",
    "truncate", "pad", "len", "index", "printf", "print", "println", "html", "slice", "js", "urlquery",
];

/// Whether there is a function of this name.
pub fn exists(name: &str) -> bool {
    NAMES.contains(&name)
}

/// Prefix of argument count errors.
pub const WRONG_ARG_COUNT: &str = "wrong number of args for ";

/// The minimum number of arguments, and whether it is also the maximum.
fn arity(name: &str) -> (usize, bool) {
    match name {
        "not" | "json" | "upper" | "lower" | "title" | "len" => (1, true),
        "ne" | "lt" | "le" | "gt" | "ge" | "join" | "split" | "truncate" => (2, true),
        "pad" => (3, true),
        "eq" | "index" | "slice" | "printf" => (1, false),
        _ => (0, false),
    }
}

/// Calls a function.
pub fn call(name: &str, arguments: &[Typed]) -> Result<Typed, String> {
    let (min, exactly) = arity(name);
    if arguments.len() < min || (exactly && arguments.len() > min) {
        let at_least = if exactly { "" } else { "at least " };
        return Err(format!("{WRONG_ARG_COUNT}{name}: want {at_least}{min} got {}", arguments.len()));
    }
    let argument = |index: usize| arguments.get(index).ok_or("missing argument for comparison");
    let text = |index: usize| argument(index).map(Typed::display).map_err(str::to_owned);
    let number = |index: usize| -> Result<usize, String> {
        let value = argument(index)?;
        let number = value.value.as_i64().ok_or_else(|| format!("expected integer; found {}", value.display()))?;
        usize::try_from(number).map_err(|_| format!("index out of range: {number}"))
    };
    let value = match name {
        "not" => Value::Bool(!argument(0)?.truth()),
        "eq" => {
            let first = argument(0)?;
            argument(1)?;
            if arguments[1..].iter().any(|other| incomparable(first, other)) {
                return Err("incompatible types for comparison".into());
            }
            Value::Bool(arguments[1..].iter().any(|other| compare(first, other) == Some(Ordering::Equal)))
        }
        "ne" if incomparable(argument(0)?, argument(1)?) => return Err("incompatible types for comparison".into()),
        "ne" => Value::Bool(compare(argument(0)?, argument(1)?) != Some(Ordering::Equal)),
        "lt" | "le" | "gt" | "ge" => {
            let order = compare(argument(0)?, argument(1)?).ok_or("incompatible types for comparison")?;
            Value::Bool(match name {
                "lt" => order.is_lt(),
                "le" => order.is_le(),
                "gt" => order.is_gt(),
                _ => order.is_ge(),
            })
        }
        "json" => {
            // List rows use their own JSON marshaller, which escapes HTML characters.
            let argument = argument(0)?;
            Value::String(argument.json(argument.is_row()))
        }
        "join" => {
            let items = argument(0)?.items()?;
            super::check_size(items.len().saturating_mul(text(1)?.len()))?;
            Value::String(items.iter().map(|(_, item)| item.display()).collect::<Vec<_>>().join(&text(1)?))
        }
        "split" => {
            let (text, separator) = (text(0)?, text(1)?);
            // An empty separator splits into characters, without Rust's empty first and last parts.
            let parts = text.split(separator.as_str()).filter(|part| !(separator.is_empty() && part.is_empty()));
            return Ok(Typed::new(parts.collect(), "[]string"));
        }
        "upper" => Value::String(text(0)?.to_uppercase()),
        "lower" => Value::String(text(0)?.to_lowercase()),
        "title" => {
            let words: Vec<String> = text(0)?.split_inclusive(separates_words).map(capitalised).collect();
            Value::String(words.concat())
        }
        "truncate" => Value::String(text(0)?.chars().take(number(1)?).collect()),
        "pad" => {
            let text = text(0)?;
            let (before, after) = (number(1)?.min(MAX_WIDTH), number(2)?.min(MAX_WIDTH));
            let padded = format!("{}{text}{}", " ".repeat(before), " ".repeat(after));
            Value::String(if text.is_empty() { text } else { padded })
        }
        "len" => Value::from(match &argument(0)?.value {
            Value::String(text) => text.len(),
            _ => argument(0)?.items().map_err(|_| format!("len of type {}", argument(0).map_or("", |a| a.kind)))?.len(),
        }),
        "index" => return arguments.iter().skip(1).try_fold(argument(0)?.clone(), |value, key| value.at(key)),
        "slice" => {
            let bound = |index: usize| arguments.get(index).map(|_| number(index)).transpose();
            let (from, to) = (bound(1)?.unwrap_or(0), bound(2)?);
            match &argument(0)?.value {
                Value::Array(items) => {
                    let part = items.get(from..to.unwrap_or(items.len()));
                    Value::Array(part.ok_or(format!("index out of range: {from}"))?.to_vec())
                }
                _ => {
                    let text = text(0)?;
                    let part = text.get(from..to.unwrap_or(text.len()));
                    Value::String(part.ok_or(format!("index out of range: {from}"))?.to_owned())
                }
            }
        }
        "print" => Value::String(sprint(arguments)),
        "println" => Value::String(arguments.iter().map(Typed::display).collect::<Vec<_>>().join(" ") + "\n"),
        "printf" => Value::String(printf(&text(0)?, &arguments[1..])?),
        "html" => {
            let text = sprint(arguments)
                .replace('\0', "\u{fffd}")
                .replace('&', "&amp;")
                .replace('<', "&lt;")
                .replace('>', "&gt;");
            Value::String(text.replace('"', "&#34;").replace('\'', "&#39;"))
        }
        "js" => Value::String(sprint(arguments).chars().map(js_escape).collect()),
        "urlquery" => Value::String(query_escape(&sprint(arguments))),
        _ => return Err("no such function".into()),
    };
    Ok(value.into())
}

/// Escapes a character for a JavaScript string literal.
fn js_escape(c: char) -> String {
    match c {
        '\\' | '\'' | '"' => format!("\\{c}"),
        '<' | '>' | '&' | '=' | '\0'..='\u{1f}' => format!("\\u{:04X}", u32::from(c)),
        _ => c.to_string(),
    }
}

/// Maximum padding and field width, which bounds memory use.
pub(super) const MAX_WIDTH: usize = 10_000;

/// Word boundaries as in Go's `strings.Title`.
fn separates_words(c: char) -> bool {
    c.is_whitespace() || c.is_ascii() && !c.is_ascii_alphanumeric() && c != '_'
}

fn capitalised(word: &str) -> String {
    let mut chars = word.chars();
    chars.next().map(|first| first.to_uppercase().chain(chars).collect()).unwrap_or_default()
}

/// Go's `fmt.Sprint`: adds a space between operands only when neither is a string.
fn sprint(arguments: &[Typed]) -> String {
    let mut out = String::new();
    for (index, argument) in arguments.iter().enumerate() {
        let needs_space = index > 0 && !argument.value.is_string() && !arguments[index - 1].value.is_string();
        out += if needs_space { " " } else { "" };
        out += &argument.display();
    }
    out
}

/// Whether two values have different basic types (number, string, boolean) and so cannot be compared.
fn incomparable(left: &Typed, right: &Typed) -> bool {
    let kind = |value: &Value| match value {
        Value::Number(_) => 1,
        Value::String(_) => 2,
        Value::Bool(_) => 3,
        _ => 0,
    };
    let (left, right) = (kind(&left.value), kind(&right.value));
    left != right && left > 0 && right > 0
}

fn compare(left: &Typed, right: &Typed) -> Option<Ordering> {
    match (&left.value, &right.value) {
        (Value::Number(left), Value::Number(right)) => left.as_f64()?.partial_cmp(&right.as_f64()?),
        (Value::String(left), Value::String(right)) => Some(left.cmp(right)),
        (Value::Bool(left), Value::Bool(right)) => Some(left.cmp(right)),
        (Value::Null, Value::Null) => Some(Ordering::Equal),
        _ => None,
    }
}
