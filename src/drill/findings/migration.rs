//! Changes to a data store that work on a new database, but may not on the one that exists.

use super::Finding;
use crate::drill::Drill;
use crate::drill::data::{DataMount, last_name};
use crate::drill::stack::{Service, Stack};
use crate::swarm::daemon::engine::filesystem::is_within;
use serde_json::Value;

pub(in crate::drill) fn of_service(drill: &Drill, service: &Service) -> Option<Finding> {
    let previous = drill.previous.as_ref()?;
    let old = previous.services.iter().find(|old| old.name == service.name)?;
    let mut mounts = service.data.iter().filter(|mount| mount.writable);
    let kept = mounts.find(|mount| old.data.iter().any(|other| other.key == mount.key))?;
    let [before, after] = [old, service].map(|it| drill.cluster.catalogue.contents(&it.image));
    if !service.role.exclusive || before.name.is_empty() || after.name.is_empty() {
        return None;
    }
    let mut changes = Vec::new();
    let mut steps = Vec::new();
    let mut key = "environment";
    let [from, to] =
        [&before, &after].map(|it| format!("{} {}", it.name, it.major_version().as_ref().unwrap_or(&it.tag)));
    if from != to {
        changes.push(format!(
            "goes from {from} to {to} on {}, and the new server may reject the old data, settings or health check",
            kept.label
        ));
        steps.push("back up the data, and follow the server's upgrade guide");
        key = "image";
    }
    let variables = after.record.initial_variables.split_whitespace();
    let changed: Vec<&str> =
        variables.filter(|name| has_changed([previous, &drill.stack], &service.name, name)).collect();
    if !changed.is_empty() {
        changes.push(format!("changes {}, but an existing database keeps the old value", changed.join(" and ")));
        steps.push("make the same change inside the database");
    }
    let append_only = [old, service].map(|it| it.store.as_ref().is_some_and(|store| store.is_append_only));
    // A configuration may have turned it on before.
    if append_only == [false, true] && !old.has_configs {
        changes.push(format!("turns on `appendonly`, so it ignores the snapshot on {} and starts empty", kept.label));
        steps.push("run `CONFIG SET appendonly yes` on the running server first");
        key = "command";
    }
    if changes.is_empty() {
        return None;
    }
    Some(Finding::new("database-changed", service, changes.join("; it also ")).with_hint(key, steps.join("; ")))
}

/// The change makes a server look for its database in a place that is empty.
pub(super) fn moved_folder(drill: &Drill, service: &Service) -> Option<Finding> {
    let old = drill.previous.as_ref()?.services.iter().find(|old| old.name == service.name)?;
    let store = old.store.as_ref().filter(|store| store.folder.is_some() && old.role.exclusive)?;
    let (mount, subfolder) = location(drill, service)?;
    let label = &mount.label;
    let message = match location(drill, old) {
        // A configuration may have named another folder.
        None if store.may_be_volatile || old.has_configs || service.facts.data.is_some() => return None,
        None => format!("starts empty on {label}, because its data is in the task that the change replaces"),
        Some((before, path)) if before.key == mount.key && path != subfolder => {
            format!("looks for its data in another folder of {label}")
        }
        Some(_) => return None,
    };
    let fix = "back up the data before the change, and restore it afterwards".into();
    Some(Finding::new("volume-left-behind", service, message).with_hint("volumes", fix))
}

/// The mount that has a server's data folder, and the folder's path within it.
fn location<'a>(drill: &Drill, service: &'a Service) -> Option<(&'a DataMount, &'a str)> {
    let folder = &service.store.as_ref()?.folder.as_ref()?.path;
    let mount = service.data.iter().filter(|it| is_within(folder, &it.target)).max_by_key(|it| it.target.len())?;
    let contents = drill.cluster.catalogue.contents(&service.image);
    let is_hidden =
        contents.volumes.iter().any(|volume| is_within(folder, volume) && !is_within(&mount.target, volume));
    (!is_hidden).then(|| (mount, &folder[mount.target.len()..]))
}

/// Whether a variable, or the secret that its `_FILE` form names, differs between two versions. Someone who moves a value
/// from one form to the other usually keeps it.
fn has_changed(stacks: [&Stack; 2], service: &str, name: &str) -> bool {
    let values = stacks.map(|stack| variable(stack, service, name));
    let secrets = stacks.map(|stack| secret(stack, service, name));
    match (values, secrets) {
        ([Some(old), Some(new)], _) | (_, [Some(old), Some(new)]) => old != new,
        _ => false,
    }
}

fn variable<'a>(stack: &'a Stack, service: &str, name: &str) -> Option<&'a Value> {
    stack.source.project.services.get(service)?.get("environment")?.get(name)
}

/// The name in the swarm of the secret that the `_FILE` form of a variable reads.
fn secret<'a>(stack: &'a Stack, service: &str, name: &str) -> Option<&'a Value> {
    let project = &stack.source.project;
    let file = last_name(variable(stack, service, &format!("{name}_FILE"))?.as_str()?);
    let mut granted = project.services.get(service)?.get("secrets")?.as_array()?.iter();
    let grant = granted.find(|it| it["target"].as_str().or(it["source"].as_str()).map(last_name) == Some(file))?;
    let definition = project.secrets.get(grant["source"].as_str()?)?;
    Some(definition.get("name").unwrap_or(&grant["source"]))
}
