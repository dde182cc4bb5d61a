//! Runtime values of conditions: comparison, arithmetic and formatting.
//!
//! As in CEL, numbers of different types compare by value, and integer overflow and division by zero are errors. Maps
//! are ordered by key.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::syntax::Operator;
use crate::observe::{FieldValue, ObjectList, ObjectRef, Text};

/// A runtime value.
#[derive(Clone, Debug)]
pub(super) enum Value {
    Null,
    Bool(bool),
    Int(i64),
    Uint(u64),
    Double(f64),
    Text(Text),
    List(Arc<Vec<Value>>),
    Map(Arc<BTreeMap<Key, Value>>),
    Labels(Arc<BTreeMap<Text, Text>>),
    Object(ObjectRef),
    ObjectList(ObjectList),
    /// The services while there is no leader.
    StoredServices(ObjectList),
    /// One of those. Few of its fields are known.
    StoredService(ObjectRef),
}

/// A key of a map.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    Bool(bool),
    Int(i64),
    Uint(u64),
    Text(Text),
}

impl Key {
    pub(super) fn of(value: &Value) -> Option<Self> {
        Some(match value {
            Value::Bool(b) => Self::Bool(*b),
            Value::Int(n) => Self::Int(*n),
            Value::Uint(n) => Self::Uint(*n),
            Value::Text(text) => Self::Text(Arc::clone(text)),
            _ => return None,
        })
    }

    pub(super) fn value(&self) -> Value {
        match self {
            Self::Bool(b) => Value::Bool(*b),
            Self::Int(n) => Value::Int(*n),
            Self::Uint(n) => Value::Uint(*n),
            Self::Text(text) => Value::Text(Arc::clone(text)),
        }
    }
}

/// Looks up a key. Numbers match by value, so `3`, `3u` and `3.0` find the same entry.
pub(super) fn lookup<'a>(map: &'a BTreeMap<Key, Value>, key: &Value) -> Option<&'a Value> {
    let Some(number) = key.integral() else { return map.get(&Key::of(key)?) };
    let keys = [i64::try_from(number).map(Key::Int), u64::try_from(number).map(Key::Uint)];
    keys.iter().flatten().find_map(|key| map.get(key))
}

/// The elements of a list of objects.
pub(super) fn objects(list_value: &ObjectList) -> impl Iterator<Item = Value> {
    (0..list_value.len()).filter_map(|index| list_value.at(index)).map(Value::Object)
}

/// The elements of any list.
pub(super) fn elements(list: &Value) -> Option<Vec<Value>> {
    Some(match list {
        Value::List(list) => list.to_vec(),
        Value::ObjectList(list) => objects(list).collect(),
        Value::StoredServices(list) => (0..list.len()).filter_map(|at| list.at(at)).map(Value::StoredService).collect(),
        _ => return None,
    })
}

impl From<FieldValue> for Value {
    fn from(field: FieldValue) -> Self {
        match field {
            FieldValue::Bool(b) => Self::Bool(b),
            FieldValue::Int(n) => Self::Int(n),
            FieldValue::Text(text) => Self::Text(text),
            FieldValue::Null => Self::Null,
            FieldValue::Labels(labels) => Self::Labels(labels),
            FieldValue::Thing(object) => Self::Object(object),
            FieldValue::Things(list_value) => Self::ObjectList(list_value),
        }
    }
}

impl Value {
    /// The type's name with an article, for error messages.
    pub(super) fn noun(&self) -> &'static str {
        match self {
            Self::Null => "null",
            Self::Bool(_) => "a bool",
            Self::Int(_) | Self::Uint(_) => "an integer",
            Self::Double(_) => "a number",
            Self::Text(_) => "a string",
            Self::List(_) | Self::ObjectList(_) | Self::StoredServices(_) => "a list",
            Self::Map(_) | Self::Labels(_) => "a map",
            Self::Object(_) | Self::StoredService(_) => "an object",
        }
    }

    /// Formats the value for prose, without quotes or brackets.
    pub(super) fn plain(&self) -> String {
        match self {
            Self::Text(text) => text.to_string(),
            Self::List(list) => list.iter().map(Self::plain).collect::<Vec<_>>().join(", "),
            other => other.display(),
        }
    }

    /// Formats the value for an explanation, abbreviating long ones.
    pub(super) fn display(&self) -> String {
        match self {
            Self::Null => "null".into(),
            Self::Bool(b) => b.to_string(),
            Self::Int(n) => n.to_string(),
            Self::Uint(n) => format!("{n}u"),
            Self::Double(n) => n.to_string(),
            Self::Text(text) => format!("{:?}", truncate(text, 80)),
            Self::List(list) => {
                let mut parts: Vec<String> = list.iter().take(5).map(Self::display).collect();
                if list.len() > 5 {
                    parts.push(format!("and {} more", list.len() - 5));
                }
                format!("[{}]", parts.join(", "))
            }
            Self::Map(map) => format!("a map of size {}", map.len()),
            Self::Labels(labels) => {
                let parts: Vec<String> = labels.iter().take(5).map(|(key, value)| format!("{key}={value}")).collect();
                format!("{{{}}}", parts.join(", "))
            }
            Self::Object(object) | Self::StoredService(object) => object.title(),
            Self::ObjectList(list_value) | Self::StoredServices(list_value) => {
                format!("{} {}s", list_value.len(), list_value.noun())
            }
        }
    }

    /// Whether the values are equal. Values of unrelated types never are.
    pub(super) fn equals(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Null, Self::Null) => true,
            (Self::Bool(a), Self::Bool(b)) => a == b,
            (Self::Text(a), Self::Text(b)) => a == b,
            (Self::List(a), Self::List(b)) => a.len() == b.len() && a.iter().zip(&**b).all(|(a, b)| a.equals(b)),
            (Self::Map(a), Self::Map(b)) => {
                a.len() == b.len() && a.iter().all(|(key, a)| lookup(b, &key.value()).is_some_and(|b| a.equals(b)))
            }
            (Self::Labels(a), Self::Labels(b)) => a == b,
            (Self::Labels(labels), Self::Map(map)) | (Self::Map(map), Self::Labels(labels)) => {
                labels.len() == map.len()
                    && labels.iter().zip(&**map).all(|((key, value), (other, map_value))| {
                        matches!((other, map_value), (Key::Text(other), Self::Text(map_value)) if key == other && value == map_value)
                    })
            }
            (Self::ObjectList(list_value) | Self::StoredServices(list_value), other) | (other, Self::ObjectList(list_value) | Self::StoredServices(list_value)) => {
                Self::List(Arc::new(objects(list_value).collect())).equals(other)
            }
            (Self::Object(a) | Self::StoredService(a), Self::Object(b) | Self::StoredService(b)) => a.title() == b.title(),
            _ => self.order(other) == Some(Ordering::Equal),
        }
    }

    /// Compares two values. `None` if they are not comparable.
    pub(super) fn order(&self, other: &Self) -> Option<Ordering> {
        Some(match (self, other) {
            (Self::Bool(a), Self::Bool(b)) => a.cmp(b),
            (Self::Text(a), Self::Text(b)) => a.cmp(b),
            (Self::Double(a), Self::Double(b)) => return a.partial_cmp(b),
            (Self::Double(a), b) => return b.as_integer().and_then(|b| compare_double(*a, b)),
            (a, Self::Double(b)) => return a.as_integer().and_then(|a| compare_double(*b, a)).map(Ordering::reverse),
            (a, b) => a.as_integer()?.cmp(&b.as_integer()?),
        })
    }

    /// The value of a number that has no fractional part.
    pub(super) fn integral(&self) -> Option<i128> {
        match self {
            Self::Double(n) if n.fract() == 0.0 => Some(*n as i128),
            other => other.as_integer(),
        }
    }

    fn as_integer(&self) -> Option<i128> {
        match self {
            Self::Int(n) => Some((*n).into()),
            Self::Uint(n) => Some((*n).into()),
            _ => None,
        }
    }
}

/// Compares a double with an integer exactly.
fn compare_double(a: f64, b: i128) -> Option<Ordering> {
    if a.is_nan() {
        return None;
    }
    // The cast saturates beyond the range of `i128`, which preserves the order.
    let truncated = a.trunc() as i128;
    Some(truncated.cmp(&b).then_with(|| a.partial_cmp(&a.trunc()).unwrap_or(Ordering::Equal)))
}

/// Truncates a text to `max_chars` characters and appends an ellipsis.
pub(super) fn truncate(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((at, _)) => format!("{}...", &text[..at]),
        None => text.to_string(),
    }
}

/// Applies an arithmetic operator. The error explains why there is no result.
pub(super) fn arithmetic(operator: Operator, a: &Value, b: &Value) -> Result<Value, String> {
    use Operator::{Add, Divide, Modulo, Multiply, Subtract};
    let overflow = || format!("integer overflow with operands {} and {}", a.display(), b.display());
    let zero = || "division by zero".to_string();
    Ok(match (operator, a, b) {
        (Divide | Modulo, Value::Int(_), Value::Int(0)) | (Divide | Modulo, Value::Uint(_), Value::Uint(0)) => {
            return Err(zero());
        }
        (_, Value::Int(x), Value::Int(y)) => Value::Int(
            match operator {
                Add => x.checked_add(*y),
                Subtract => x.checked_sub(*y),
                Multiply => x.checked_mul(*y),
                Divide => x.checked_div(*y),
                _ => x.checked_rem(*y),
            }
            .ok_or_else(overflow)?,
        ),
        (_, Value::Uint(x), Value::Uint(y)) => Value::Uint(
            match operator {
                Add => x.checked_add(*y),
                Subtract => x.checked_sub(*y),
                Multiply => x.checked_mul(*y),
                Divide => x.checked_div(*y),
                _ => x.checked_rem(*y),
            }
            .ok_or_else(overflow)?,
        ),
        // More lenient than CEL, which requires explicit conversions for mixed arithmetic.
        (Add | Subtract | Multiply | Divide, Value::Double(_), Value::Double(_) | Value::Int(_) | Value::Uint(_))
        | (Add | Subtract | Multiply | Divide, Value::Int(_) | Value::Uint(_), Value::Double(_)) => {
            let (x, y) = (double(a), double(b));
            Value::Double(match operator {
                Add => x + y,
                Subtract => x - y,
                Multiply => x * y,
                _ => x / y,
            })
        }
        (Add, Value::Text(x), Value::Text(y)) => {
            if x.len() + y.len() > 1 << 20 {
                return Err("the resulting string is longer than 1 MiB".into());
            }
            Value::Text(format!("{x}{y}").into())
        }
        (Add, Value::List(x), Value::List(y)) => {
            let mut list = Vec::with_capacity(x.len() + y.len());
            list.extend(x.iter().cloned());
            list.extend(y.iter().cloned());
            Value::List(Arc::new(list))
        }
        _ => return Err(format!("cannot apply this operator to {} and {}", a.noun(), b.noun())),
    })
}

/// Converts a number to a double. Other values give NaN.
pub(super) fn double(value: &Value) -> f64 {
    match value {
        Value::Int(n) => *n as f64,
        Value::Uint(n) => *n as f64,
        Value::Double(n) => *n,
        _ => f64::NAN,
    }
}

/// The smallest number for `Less`, and the largest for `Greater`. It is a double if any of them is, so that a later
/// division does not truncate for some inputs only.
pub(super) fn extreme(numbers: &[Value], wanted: Ordering) -> Result<Value, String> {
    if let Some(other) = numbers.iter().find(|number| double(number).is_nan()) {
        return Err(format!("{} is not a number", other.display()));
    }
    let best = numbers.iter().reduce(|best, next| if next.order(best) == Some(wanted) { next } else { best });
    let best = best.ok_or("an argument is missing")?;
    let has_double = numbers.iter().any(|number| matches!(number, Value::Double(_)));
    Ok(if has_double { Value::Double(double(best)) } else { best.clone() })
}

pub(super) fn absolute(number: &Value) -> Result<Value, String> {
    match number {
        Value::Int(n) => n.checked_abs().map(Value::Int).ok_or_else(|| "integer overflow".to_owned()),
        Value::Uint(n) => Ok(Value::Uint(*n)),
        Value::Double(n) => Ok(Value::Double(n.abs())),
        other => Err(format!("{} is not a number", other.display())),
    }
}

/// The number of elements of a list or map.
pub(super) fn length(value: &Value) -> Option<usize> {
    match value {
        Value::List(list) => Some(list.len()),
        Value::Map(map) => Some(map.len()),
        Value::Labels(labels) => Some(labels.len()),
        Value::ObjectList(list_objects) | Value::StoredServices(list_objects) => Some(list_objects.len()),
        _ => None,
    }
}
