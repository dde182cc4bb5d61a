//! Template values: JSON tagged with the Go type that Docker decodes it into.
//!
//! Field access and truthiness follow Go's `text/template`; formatting follows `fmt`'s `%v`.

use super::types::{self, Field, GoType};
use crate::swarm::api::time::{EPOCH_UNIX_SECONDS, date, go_string, parse_rfc3339};
use crate::swarm::api::{go, json};
use serde_json::{Map, Value};

/// The type of a missing map entry, which prints as `<no value>`.
pub(super) const NO_VALUE: GoType = "nothing";
/// Untyped JSON (`interface {}`), in which a missing key is an error.
pub const RAW: GoType = "";

/// A value and its type.
#[derive(Clone, Debug)]
pub struct Typed {
    /// The value. `null` also represents Go's nil.
    pub value: Value,
    /// Its Go type.
    pub kind: GoType,
}

/// The elements of a value that is not a scalar.
pub(super) enum Composite {
    Slice(Vec<Typed>),
    Map(Vec<(Typed, Typed)>),
    Struct(Vec<(&'static str, Typed)>),
}

impl From<Value> for Typed {
    fn from(value: Value) -> Typed {
        Typed { value, kind: RAW }
    }
}

impl Typed {
    /// Tags a value with a Go type.
    pub fn new(value: Value, kind: GoType) -> Typed {
        Typed { value, kind }
    }

    /// The type with any pointer indirection removed.
    fn pointee_type(&self) -> GoType {
        let is_pointer = self.kind.starts_with('*') && types::struct_def(self.kind).is_none();
        if is_pointer { self.kind.trim_start_matches('*') } else { self.kind }
    }

    /// Whether the value is true in a Go template condition.
    pub fn truth(&self) -> bool {
        match &self.value {
            Value::Null => types::struct_def(self.kind).is_some(),
            _ if self.kind == NO_VALUE => false,
            // Non-nil pointers and all structs are true.
            _ if self.kind.starts_with('*') || types::struct_def(self.kind).is_some() => true,
            Value::Bool(value) => *value,
            Value::Number(number) => number.as_f64() != Some(0.0),
            Value::String(text) => !text.is_empty(),
            Value::Array(items) => !items.is_empty(),
            Value::Object(fields) => !fields.is_empty(),
        }
    }

    /// Formats the value like Go's `%v`.
    pub fn display(&self) -> String {
        if self.kind == NO_VALUE {
            return "<no value>".into();
        }
        let mut out = String::new();
        print(&mut out, &self.value, if self.value.is_null() { self.kind } else { self.pointee_type() });
        out
    }

    /// As `%v` prints it inside a composite value, where a pointer is shown as an address.
    pub(super) fn display_nested(&self) -> String {
        let mut out = String::new();
        print(&mut out, &self.value, self.kind);
        out
    }

    /// The name that `%T` prints.
    pub(super) fn type_name(&self) -> GoType {
        match &self.value {
            _ if !matches!(self.kind, RAW | NO_VALUE) => self.kind,
            Value::Null => "<nil>",
            Value::Bool(_) => "bool",
            Value::Number(number) if number.is_f64() => "float64",
            Value::Number(_) => "int",
            Value::String(_) => "string",
            Value::Array(_) => "[]interface {}",
            Value::Object(_) => "map[string]interface {}",
        }
    }

    /// Whether the Go type has a `String` method.
    pub(super) fn is_stringer(&self) -> bool {
        matches!(self.pointee_type(), "time.Time" | "time.Duration" | "os.FileMode" | "netip.Addr" | "netip.Prefix")
    }

    /// The elements of a slice, map or struct; `None` for a scalar or a nil pointer.
    pub(super) fn composite(&self) -> Option<Composite> {
        let kind = if self.value.is_null() { self.kind } else { self.pointee_type() };
        Some(if let Some(bytes) = self.bytes() {
            Composite::Slice(bytes.into_iter().map(|byte| Typed::new(byte.into(), "uint8")).collect())
        } else if let Some(structure) = types::struct_def(kind) {
            if structure.open {
                return Typed::from(self.value.clone()).composite();
            }
            let field = |field: &Field| (field.name, Typed::new(field_value(field, &self.value), field.kind));
            Composite::Struct(structure.fields.iter().map(field).collect())
        } else if self.value.is_array() || types::element(kind).is_some() {
            Composite::Slice(self.items().ok()?.into_iter().map(|(_, item)| item).collect())
        } else if self.value.is_object() || types::map_value(kind).is_some() {
            Composite::Map(self.items().ok()?)
        } else {
            return None;
        })
    }

    /// Whether this is a row of a list.
    pub fn is_row(&self) -> bool {
        self.kind.starts_with('*') && self.value.is_object() && types::struct_def(self.pointee_type()).is_none()
    }

    /// Serialises like Go's `encoding/json`. `escape` enables HTML escaping.
    pub fn json(&self, escape: bool) -> String {
        json::compact(&self.value, escape)
    }

    /// Looks up a struct field or map key, with Go's error messages.
    pub fn field(&self, name: &str) -> Result<Typed, String> {
        let kind = self.pointee_type();
        if let ("time.Time", Value::String(text)) = (kind, &self.value)
            && let Some(found) = time_method(text, name)
        {
            return Ok(found);
        }
        if let Some(structure) = types::struct_def(kind) {
            if self.value.is_null() && self.kind.starts_with('*') {
                return Err(format!("nil pointer evaluating {}.{name}", self.kind));
            }
            if let Some(found) = member(&structure.fields, &self.value, name) {
                return Ok(found);
            }
            return match self.value.get(name) {
                Some(value) if structure.open => Ok(value.clone().into()),
                _ => Err(format!("can't evaluate field {name} in type {}", self.kind)),
            };
        }
        if let Some(inner) = types::map_value(kind) {
            return Ok(match self.value.get(name) {
                Some(value) => Typed::new(value.clone(), inner),
                None => Typed::new(Value::Null, NO_VALUE),
            });
        }
        match (&self.value, kind) {
            // A list row, whose fields are methods in Docker.
            (Value::Object(fields), kind) if !kind.is_empty() => match fields.get(name) {
                Some(value) => Ok(value.clone().into()),
                None => Err(format!("can't evaluate field {name} in type {}", self.kind)),
            },
            (Value::Object(fields), _) => match fields.get(name) {
                Some(value) => Ok(value.clone().into()),
                None => Err(format!("map has no entry for key {}", go::quote(name))),
            },
            (Value::Null, RAW) => Err(format!("nil pointer evaluating interface {{}}.{name}")),
            (other, RAW) => {
                let kind = match other {
                    Value::String(_) => "string",
                    Value::Bool(_) => "bool",
                    Value::Array(_) => "[]interface {}",
                    _ => "float64",
                };
                Err(format!("can't evaluate field {name} in type {kind}"))
            }
            (_, kind) => Err(format!("can't evaluate field {name} in type {kind}")),
        }
    }

    /// Formats a time with a Go layout (reference time `2006-01-02 15:04:05`). `None` for other types.
    pub fn format_time(&self, layout: &str) -> Option<String> {
        const PARTS: [(&str, &str); 18] = [
            ("2006", "%Y"),
            ("January", "%B"),
            ("Monday", "%A"),
            ("Jan", "%b"),
            ("Mon", "%a"),
            ("MST", "%Z"),
            ("Z07:00", "Z"),
            ("-0700", "%z"),
            ("01", "%m"),
            ("02", "%d"),
            ("_2", "%e"),
            ("15", "%H"),
            ("04", "%M"),
            ("05", "%S"),
            ("06", "%y"),
            ("%", "%%"),
            ("2", "%-d"),
            ("1", "%-m"),
        ];
        let Value::String(text) = self.value.clone() else { return None };
        let nanos = parse_rfc3339(&text).filter(|_| self.pointee_type() == "time.Time")?;
        let (mut out, mut rest) = (String::new(), layout);
        while let Some(letter) = rest.chars().next() {
            match PARTS.iter().find(|(part, _)| rest.starts_with(part)) {
                Some((part, pattern)) => {
                    let rendered = date(nanos, &pattern.replace('-', ""));
                    out += if pattern.contains('-') { rendered.trim_start_matches('0') } else { &rendered };
                    rest = &rest[part.len()..];
                }
                None => {
                    out.push(letter);
                    rest = &rest[letter.len_utf8()..];
                }
            }
        }
        Some(out)
    }

    /// The bytes of a `[]byte`, which is Base64 in JSON.
    pub fn bytes(&self) -> Option<Vec<u8>> {
        match &self.value {
            Value::String(text) if self.pointee_type() == "[]uint8" => Some(base64(text)),
            Value::Null if self.pointee_type() == "[]uint8" => Some(Vec::new()),
            _ => None,
        }
    }

    /// The keys and values that `range` iterates over, in order.
    pub fn items(&self) -> Result<Vec<(Typed, Typed)>, String> {
        let kind = self.pointee_type();
        let inner = types::element(kind).or_else(|| types::map_value(kind)).unwrap_or(RAW);
        Ok(match &self.value {
            Value::Array(items) => {
                items.iter().enumerate().map(|(i, v)| (Value::from(i).into(), Typed::new(v.clone(), inner))).collect()
            }
            Value::Object(fields) if types::struct_def(kind).is_none() => sorted(fields)
                .into_iter()
                .map(|(key, value)| (Value::from(key.as_str()).into(), Typed::new(value.clone(), inner)))
                .collect(),
            Value::Null => Vec::new(),
            _ => return Err(format!("range can't iterate over {}", self.display())),
        })
    }

    /// Go's `index` with one key.
    pub fn at(&self, key: &Typed) -> Result<Typed, String> {
        let kind = self.pointee_type();
        if let Some(inner) = types::map_value(kind) {
            let found = self.value.get(key.display().as_str()).cloned();
            return Ok(Typed::new(found.unwrap_or_else(|| zero(inner)), inner));
        }
        match &self.value {
            Value::Array(items) => {
                let index = key.value.as_i64().and_then(|index| usize::try_from(index).ok());
                let found = index.and_then(|index| items.get(index));
                let found = found.ok_or_else(|| format!("reflect: slice index out of range: {}", key.display()))?;
                Ok(Typed::new(found.clone(), types::element(kind).unwrap_or(RAW)))
            }
            Value::Object(fields) if types::struct_def(kind).is_none() => {
                Ok(fields.get(&key.display()).cloned().unwrap_or_default().into())
            }
            Value::Null if types::element(kind).is_some() => {
                Err(format!("reflect: slice index out of range: {}", key.display()))
            }
            Value::Null => Err("index of untyped nil".into()),
            _ => Err(format!("can't index item of type {}", if kind.is_empty() { "string" } else { kind })),
        }
    }
}

/// Evaluates a `time.Time` method that takes no arguments.
fn time_method(text: &str, name: &str) -> Option<Typed> {
    let nanos = parse_rfc3339(text)?;
    let unix = EPOCH_UNIX_SECONDS + nanos.div_euclid(1_000_000_000);
    let number = |pattern: &str| date(nanos, pattern).trim().parse::<i64>().ok().map(Value::from);
    let value = match name {
        "Year" => number("%Y")?,
        "Month" => date(nanos, "%B").into(),
        "Day" => number("%d")?,
        "Hour" => number("%H")?,
        "Minute" => number("%M")?,
        "Second" => number("%S")?,
        "Nanosecond" => number("%N")?,
        "YearDay" => number("%j")?,
        "Weekday" => date(nanos, "%A").into(),
        "Unix" => unix.into(),
        "UnixMilli" => (unix * 1000 + nanos.rem_euclid(1_000_000_000) / 1_000_000).into(),
        "UnixNano" => unix.checked_mul(1_000_000_000)?.checked_add(nanos.rem_euclid(1_000_000_000))?.into(),
        "IsZero" => text.starts_with("0001-01-01T00:00:00").into(),
        "UTC" | "Local" => return Some(Typed::new(text.into(), "time.Time")),
        "String" => go_string(nanos).into(),
        _ => return None,
    };
    Some(value.into())
}

/// Looks up a field in the struct itself, then in its embedded structs.
fn member(fields: &'static [Field], value: &Value, name: &str) -> Option<Typed> {
    if let Some(field) = fields.iter().find(|field| field.name == name) {
        return Some(Typed::new(field_value(field, value), field.kind));
    }
    let embedded = fields.iter().filter(|field| field.embedded);
    embedded.filter_map(|field| types::struct_def(field.kind)).find_map(|inner| member(&inner.fields, value, name))
}

/// A field's value in the struct's JSON, or its zero value if omitted.
fn field_value(field: &Field, value: &Value) -> Value {
    if field.embedded {
        return value.clone();
    }
    value.get(field.key).filter(|value| !value.is_null()).cloned().unwrap_or_else(|| zero(field.kind))
}

/// Go's zero value.
fn zero(kind: GoType) -> Value {
    match kind {
        "string" | "netip.Addr" | "netip.Prefix" => "".into(),
        "bool" => false.into(),
        "time.Time" => "0001-01-01T00:00:00Z".into(),
        "time.Duration" | "os.FileMode" | "float32" => 0.into(),
        number if number.starts_with("int") || number.starts_with("uint") => 0.into(),
        other if types::struct_def(other).is_some() => Value::Object(Map::new()),
        _ => Value::Null,
    }
}

fn sorted(fields: &Map<String, Value>) -> Vec<(&String, &Value)> {
    let mut fields: Vec<_> = fields.iter().collect();
    fields.sort_by(|a, b| a.0.cmp(b.0));
    fields
}

fn print(out: &mut String, value: &Value, kind: GoType) {
    if let Some(target) = kind.strip_prefix('*').filter(|_| types::struct_def(kind).is_none()) {
        match value {
            Value::Null => out.push_str("<nil>"),
            _ if matches!(target, "time.Time" | "time.Duration") => print(out, value, target),
            _ => out.push_str(&address(value)),
        }
        return;
    }
    if let Some(structure) = types::struct_def(kind).filter(|structure| !structure.open) {
        out.push('{');
        for (index, field) in structure.fields.iter().enumerate() {
            out.push_str(if index > 0 { " " } else { "" });
            print(out, &field_value(field, value), field.kind);
        }
        out.push('}');
        return;
    }
    match (kind, value) {
        ("time.Time", Value::String(text)) => {
            out.push_str(&text.trim_end_matches('Z').replacen('T', " ", 1));
            out.push_str(" +0000 UTC");
        }
        ("time.Duration", Value::Number(nanos)) => {
            out.push_str(&go::go_duration(nanos.as_i64().unwrap_or_default()));
        }
        ("os.FileMode", Value::Number(mode)) => out.push_str(&file_mode(mode.as_u64().unwrap_or_default())),
        ("netip.Addr", Value::String(text)) if text.is_empty() => out.push_str("invalid IP"),
        ("netip.Prefix", Value::String(text)) if text.is_empty() => out.push_str("invalid Prefix"),
        ("[]uint8", Value::String(text)) => {
            let bytes: Vec<String> = base64(text).iter().map(u8::to_string).collect();
            out.push_str(&format!("[{}]", bytes.join(" ")));
        }
        (_, Value::Array(items)) => {
            let inner = types::element(kind).unwrap_or(RAW);
            list(out, "[", items.iter(), |out, item| print(out, item, inner));
        }
        (_, Value::Object(fields)) => {
            let inner = types::map_value(kind).unwrap_or(RAW);
            list(out, "map[", sorted(fields).into_iter(), |out, (key, value)| {
                out.push_str(key);
                out.push(':');
                print(out, value, inner);
            });
        }
        (kind, Value::Null) if types::element(kind).is_some() => out.push_str("[]"),
        (kind, Value::Null) if types::map_value(kind).is_some() => out.push_str("map[]"),
        (_, Value::Null) => out.push_str("<nil>"),
        (_, Value::Bool(value)) => out.push_str(if *value { "true" } else { "false" }),
        (_, Value::Number(number)) if number.is_f64() => {
            out.push_str(&super::printf::general(number.as_f64().unwrap_or_default(), None));
        }
        (_, Value::Number(number)) => out.push_str(&json::number(number)),
        (_, Value::String(text)) => out.push_str(text),
    }
}

fn list<T>(out: &mut String, open: &str, items: impl Iterator<Item = T>, mut each: impl FnMut(&mut String, T)) {
    out.push_str(open);
    for (index, item) in items.enumerate() {
        out.push_str(if index > 0 { " " } else { "" });
        each(out, item);
    }
    out.push(']');
}

/// A fake pointer address, derived from the content so that it is deterministic.
fn address(value: &Value) -> String {
    let hash = value
        .to_string()
        .bytes()
        .fold(0xcbf2_9ce4_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    format!("0xc000{:06x}", hash & 0xff_fff8)
}

/// Formats permissions, such as `-r--r--r--`.
fn file_mode(mode: u64) -> String {
    let letters = "rwxrwxrwx".chars().enumerate();
    let permissions: String =
        letters.map(|(bit, letter)| if mode >> (8 - bit) & 1 == 1 { letter } else { '-' }).collect();
    format!("-{permissions}")
}

fn base64(text: &str) -> Vec<u8> {
    use base64::prelude::{BASE64_STANDARD, Engine};
    BASE64_STANDARD.decode(text).unwrap_or_default()
}
