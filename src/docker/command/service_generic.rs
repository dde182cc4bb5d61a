//! Generic resource flags of `service create` and `service update`.
//!
//! The client accepts only discrete resources (counts), not named ones. cli.md §7.5, §8.

use crate::docker::flags::ParsedFlags;
use crate::docker::script::Stop;
use crate::swarm::api::{GenericResource, TaskSpec};
use std::collections::BTreeMap;

/// Parses the generic resources in `flag`.
///
/// # Errors
///
/// Returns Docker's message for a malformed or named resource.
pub fn requested(flags: &ParsedFlags, flag: &str) -> Result<Vec<GenericResource>, Stop> {
    let resources = GenericResource::parse(flags.all(flag))
        .map_err(|text| Stop::Failed(format!("invalid generic resource specification: {text}")))?;
    match resources.iter().find_map(|resource| resource.named_resource_spec.as_ref()) {
        Some(named) => Err(Stop::Failed(format!(
            "invalid generic-resource request `{}={}`, Named Generic Resources is not supported for service create or update",
            named.kind, named.value
        ))),
        None => Ok(resources),
    }
}

/// Applies additions, then removals, by kind. Docker's resulting order is random; here it is sorted by kind.
pub fn update(flags: &ParsedFlags, task: &mut TaskSpec) -> Result<(), Stop> {
    if !flags.any_changed(&["generic-resource-add", "generic-resource-rm"]) {
        return Ok(());
    }
    let resources = task.resources.get_or_insert_default();
    let reserved = &mut resources.reservations.get_or_insert_default().generic_resources;
    let added = requested(flags, "generic-resource-add")?;
    let mut kinds: BTreeMap<String, i64> = reserved
        .drain(..)
        .chain(added)
        .filter_map(|resource| resource.discrete_resource_spec)
        .map(|resource| (resource.kind, resource.value))
        .collect();
    for kind in flags.all("generic-resource-rm") {
        if kinds.remove(kind).is_none() {
            return Err(Stop::Failed(format!("could not find generic-resource `{kind}` to remove it")));
        }
    }
    *reserved = kinds.into_iter().map(|(kind, value)| GenericResource::discrete(&kind, value)).collect();
    Ok(())
}
