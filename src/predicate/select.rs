//! Selects a field or an element of a value.

use super::evaluate::Result;
use super::leaderless;
use super::value::{Key, Value, lookup};
use std::sync::Arc;

pub(super) fn field_of(of: &Value, field: &Arc<str>) -> Result<Value> {
    match of {
        Value::Object(object) => {
            object.get(field).map(Value::from).ok_or_else(|| format!("{} has no field `{field}`", object.title()))
        }
        Value::StoredService(service) => leaderless::field(service, field),
        Value::Labels(labels) => {
            let label = labels.get(field).cloned().map(Value::Text);
            let noun = if field.starts_with('/') { "file" } else { "label" };
            label.ok_or_else(|| format!("there is no {noun} {field:?}"))
        }
        Value::Map(map) => {
            map.get(&Key::Text(Arc::clone(field))).cloned().ok_or_else(|| format!("there is no key {field:?}"))
        }
        other => Err(format!("{} has no fields", other.noun())),
    }
}

pub(super) fn element_of(of: &Value, index: &Value) -> Result<Value> {
    let position = index.integral().and_then(|n| usize::try_from(n).ok());
    let found = match (of, index) {
        (Value::ObjectList(list_objects), Value::Text(name)) => {
            return list_objects
                .named(name)
                .map(Value::Object)
                .ok_or_else(|| format!("there is no {} {name:?}", list_objects.noun()));
        }
        (Value::ObjectList(list_objects), _) => {
            position.and_then(|position| list_objects.at(position)).map(Value::Object)
        }
        (Value::StoredServices(list), Value::Text(name)) => {
            return list.named(name).map(Value::StoredService).ok_or_else(|| format!("there is no service {name:?}"));
        }
        (Value::StoredServices(list), _) => position.and_then(|position| list.at(position)).map(Value::StoredService),
        (Value::List(list), _) => position.and_then(|position| list.get(position).cloned()),
        (Value::Labels(labels), Value::Text(name)) => return field_of(&Value::Labels(Arc::clone(labels)), name),
        (Value::Map(map), _) => lookup(map, index).cloned(),
        (other, _) => return Err(format!("expected a list or a map, found {}", other.noun())),
    };
    found.ok_or_else(|| format!("there is no element {}", index.display()))
}
