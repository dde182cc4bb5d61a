//! What the lab assumes about the applications that requests meet, whose code does not run.

use super::needs;
use crate::i18n::{Text, t};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::image::facts::data::Store;
use crate::swarm::daemon::image::facts::startup::GUESSED_TIME_TO_LISTEN;
use crate::swarm::world::World;
use std::collections::BTreeMap;

/// The assumptions about the start of each service that takes requests, and about its database.
pub(crate) fn about_applications(world: &World) -> Vec<Text> {
    let Some(store) = world.last_committed() else { return Vec::new() };
    let mut containers: BTreeMap<&str, &Container> = BTreeMap::new();
    for container in world.hosts().iter().flat_map(|host| host.engine.containers.values()) {
        if let Some(task) = container.task()
            && (container.runs() || !containers.contains_key(&*task.service_name))
        {
            containers.insert(&task.service_name, container);
        }
    }
    let services = containers.iter().filter_map(|(name, container)| Some((store.service_named(name)?, *container)));
    let (databases, applications): (Vec<_>, Vec<_>) = services.partition(|(_, it)| Store::of_container(it).is_some());
    let mut guesses = Vec::new();
    if applications.iter().any(|(_, container)| container.has_guessed_start()) {
        guesses.push(t!(assume_time_to_listen, time = GUESSED_TIME_TO_LISTEN));
    }
    // The others connect to their database in the lab too.
    let is_unconnected = |it: &Container| it.runtime.database.is_none() && it.behaviour.asks().next().is_none();
    for (service, _) in applications.iter().filter(|(_, container)| container.program.own && is_unconnected(container))
    {
        for (database, _) in &databases {
            if needs::names(&service.spec.task.api, database.name(), &database.spec.task.api) {
                guesses.push(t!(assume_needs_database, service = service.name(), database = database.name()));
            }
        }
    }
    guesses
}
