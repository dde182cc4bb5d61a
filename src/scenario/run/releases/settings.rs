//! Compares the specs of releases setting by setting.

use crate::swarm::api::TaskSpec;
use crate::swarm::daemon::image::tagged;
use crate::swarm::object::ServiceSpec;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Whether two runs have asked for the same tasks. An image gets no digest and no platforms while its registry is down.
pub(super) fn is_same_release(a: &ServiceSpec, b: &ServiceSpec) -> bool {
    let are_pinned = a.task.image.contains('@') && b.task.image.contains('@');
    a.name == b.name
        && (!are_pinned || a.task.image == b.task.image)
        && a.task.ports == b.task.ports
        && unresolved(a) == unresolved(b)
}

fn unresolved(spec: &ServiceSpec) -> TaskSpec {
    let mut task = TaskSpec::clone(&spec.task.api);
    task.container_spec.image = tagged(&task.container_spec.image);
    task.placement.get_or_insert_default().platforms.clear();
    task
}

/// The paths of the settings of tasks in which two specs differ. Each variable is a setting of its own.
pub(super) fn differences(a: &ServiceSpec, b: &ServiceSpec) -> BTreeSet<String> {
    let [a, b] = [a, b].map(settings);
    let paths = a.keys().chain(b.keys());
    paths.filter(|path| a.get(*path) != b.get(*path)).cloned().collect()
}

fn settings(spec: &ServiceSpec) -> BTreeMap<String, Value> {
    let mut task = unresolved(spec);
    task.container_spec.image = spec.task.image.to_string();
    let variables = std::mem::take(&mut task.container_spec.env);
    let mut settings = BTreeMap::new();
    for variable in variables {
        let (name, value) = variable.split_once('=').unwrap_or((&variable, ""));
        settings.insert(format!("Env.{name}"), value.into());
    }
    flatten(String::new(), json!({ "Task": task, "Endpoint": spec.api.endpoint_spec }), &mut settings);
    settings
}

fn flatten(path: String, value: Value, settings: &mut BTreeMap<String, Value>) {
    match value {
        Value::Object(fields) => {
            for (key, value) in fields {
                flatten(format!("{path}.{key}"), value, settings);
            }
        }
        leaf => {
            settings.insert(path, leaf);
        }
    }
}
