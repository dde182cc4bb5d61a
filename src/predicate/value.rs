//! Runtime values of conditions: comparison, arithmetic and formatting.
//!
//! As in CEL, numbers of different types compare by value, and integer overflow and division by zero are errors. Maps
//! are ordered by key.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::syntax::Operator;
use crate::observe::{Datum, Text, Thing, Things};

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
    Thing(Thing),
    Things(Things),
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
pub(super) fn objects(things: &Things) -> impl Iterator<Item = Value> {
    (0..things.len()).filter_map(|index| things.at(index)).map(Value::Thing)
}

impl From<Datum> for Value {
    fn from(datum: Datum) -> Self {
        match datum {
            Datum::Bool(b) => Self::Bool(b),
            Datum::Int(n) => Self::Int(n),
            Datum::Text(text) => Self::Text(text),
            Datum::Null => Self::Null,
            Datum::Labels(labels) => Self::Labels(labels),
            Datum::Thing(thing) => Self::Thing(thing),
            Datum::Things(things) => Self::Things(things),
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
            Self::List(_) | Self::Things(_) => "a list",
            Self::Map(_) | Self::Labels(_) => "a map",
            Self::Thing(_) => "an object",
        }
    }

    /// Formats the value for prose, without quotes or brackets.
    pub(super) fn plain(&self) -> String {
        match self {
            Self::Text(text) => text.to_string(),
            Self::List(list) => list.iter().map(Self::plain).collect::<Vec<_>>().join(", "),
            other => other.shown(),
        }
    }

    /// Formats the value for an explanation, abbreviating long ones.
    pub(super) fn shown(&self) -> String {
        match self {
            Self::Null => "null".into(),
            Self::Bool(b) => b.to_string(),
            Self::Int(n) => n.to_string(),
            Self::Uint(n) => format!("{n}u"),
            Self::Double(n) => n.to_string(),
            Self::Text(text) => format!("{:?}", clipped(text, 80)),
            Self::List(list) => {
                let mut parts: Vec<String> = list.iter().take(5).map(Self::shown).collect();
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
            Self::Thing(thing) => thing.title(),
            Self::Things(things) => format!("{} {}s", things.len(), things.noun()),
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
                    && labels.iter().zip(&**map).all(|((key, value), (other, of))| {
                        matches!((other, of), (Key::Text(other), Self::Text(of)) if key == other && value == of)
                    })
            }
            (Self::Things(things), other) | (other, Self::Things(things)) => {
                Self::List(Arc::new(objects(things).collect())).equals(other)
            }
            (Self::Thing(a), Self::Thing(b)) => a.title() == b.title(),
            _ => self.order(other) == Some(Ordering::Equal),
        }
    }

    /// Compares two values. `None` if they are not comparable.
    pub(super) fn order(&self, other: &Self) -> Option<Ordering> {
        Some(match (self, other) {
            (Self::Bool(a), Self::Bool(b)) => a.cmp(b),
            (Self::Text(a), Self::Text(b)) => a.cmp(b),
            (Self::Double(a), Self::Double(b)) => return a.partial_cmp(b),
            (Self::Double(a), b) => return b.whole().and_then(|b| of_double(*a, b)),
            (a, Self::Double(b)) => return a.whole().and_then(|a| of_double(*b, a)).map(Ordering::reverse),
            (a, b) => a.whole()?.cmp(&b.whole()?),
        })
    }

    /// The value of a number that has no fractional part.
    pub(super) fn integral(&self) -> Option<i128> {
        match self {
            Self::Double(n) if n.fract() == 0.0 => Some(*n as i128),
            other => other.whole(),
        }
    }

    fn whole(&self) -> Option<i128> {
        match self {
            Self::Int(n) => Some((*n).into()),
            Self::Uint(n) => Some((*n).into()),
            _ => None,
        }
    }
}

/// Compares a double with an integer exactly.
fn of_double(a: f64, b: i128) -> Option<Ordering> {
    if a.is_nan() {
        return None;
    }
    // The cast saturates beyond the range of `i128`, which preserves the order.
    let whole = a.trunc() as i128;
    Some(whole.cmp(&b).then_with(|| a.partial_cmp(&a.trunc()).unwrap_or(Ordering::Equal)))
}

/// Truncates a text to `most` characters and appends an ellipsis.
pub(super) fn clipped(text: &str, most: usize) -> String {
    match text.char_indices().nth(most) {
        Some((at, _)) => format!("{}...", &text[..at]),
        None => text.to_string(),
    }
}

/// Applies an arithmetic operator. The error explains why there is no result.
pub(super) fn arithmetic(operator: Operator, a: &Value, b: &Value) -> Result<Value, String> {
    use Operator::{Add, Divide, Modulo, Multiply, Subtract};
    let overflow = || format!("integer overflow with operands {} and {}", a.shown(), b.shown());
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
