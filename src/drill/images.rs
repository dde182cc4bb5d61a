//! Describes the stack's own images, which the catalogue cannot know, in the `[images]` tables of a scenario.

use super::clients::probed_port;
use super::cluster::Cluster;
use super::stack::Service;
use super::stand_in::Part;
use crate::swarm::daemon::image::facts::startup::is_unknown_application;
use crate::swarm::daemon::image::facts::tags::intended_repository;
use crate::swarm::daemon::image::schema::Definition;
use crate::swarm::daemon::image::{Catalogue, Contents, familiar, repository, tag};
use std::collections::{BTreeMap, BTreeSet};
use toml::{Table, Value};

/// The image of the catalogue of which an unknown one is an edition, as grafana/grafana-oss is.
pub(super) fn main_edition(catalogue: &Catalogue, image: &str) -> Option<String> {
    let name = repository(image);
    let main = ["-oss", "-enterprise"].iter().find_map(|suffix| name.strip_suffix(suffix))?;
    let main = image.replacen(name, main, 1);
    (catalogue.described(image).is_none() && catalogue.contents(&main).is_catalogued()).then_some(main)
}

fn image(service: &Service) -> &str {
    &service.spec.task_template.container_spec.image
}

/// Whether a service runs an application that the catalogue does not describe, whichever keys the user has set.
fn is_unknown(cluster: &Cluster, service: &Service) -> bool {
    let behaviour = cluster.catalogue.behaviour(image(service));
    let lacks_ports = behaviour.guesses_ports && Contents::of(image(service)).servers.is_empty();
    let is_misspelt = !service.is_built && intended_repository(image(service), &cluster.catalogue).is_some();
    (lacks_ports || is_unknown_application(image(service))) && !behaviour.missing && !is_misspelt
}

/// Whether its ports are still a guess, although another service with its image declares its own.
pub(super) fn borrows_ports(service: &Service, all: &[Service]) -> bool {
    service.facts.listen.is_none() && all.iter().any(|it| image(it) == image(service) && it.facts.listen.is_some())
}

/// The declared ports of a service, or else all to which the stack sends its requests.
fn listening_ports(service: &Service) -> Vec<u16> {
    if let Some(declared) = &service.facts.listen {
        return declared.clone();
    }
    let published = service.ports().filter_map(|port| u16::try_from(port.target_port).ok());
    let probed = service.health_check().and_then(|check| probed_port(&check.test));
    service.clients.routed.iter().chain(&service.clients.named).copied().chain(published).chain(probed).collect()
}

/// The user's tables, with the ports that the stack relies on for each unknown image.
pub(super) fn tables(cluster: &Cluster, services: &[Service]) -> Table {
    let mut users: BTreeMap<String, Vec<&Service>> = BTreeMap::new();
    for service in services.iter().filter(|service| is_unknown(cluster, service)) {
        let name = familiar(image(service));
        users.entry(format!("{}:{}", repository(name), tag(name))).or_default().push(service);
    }
    let mut images = cluster.images.clone();
    for (name, services) in users {
        let described = images.get(&name).or_else(|| images.get(repository(&name))).and_then(Value::as_table).cloned();
        let mut table = described.unwrap_or_else(|| {
            let mut behaviour = (*cluster.catalogue.behaviour(&name)).clone();
            // Keeps the built-in contents of a runtime such as node, in whichever registry it is.
            behaviour.official |= !cluster.catalogue.contents(&name).name.is_empty();
            Definition::new(&behaviour, None).into_toml()
        });
        let mut ports = BTreeSet::new();
        for service in &services {
            ports.extend(service.clients.routed.iter().chain(&service.clients.named).copied());
            if service.replaced.contains(&Part::Program) {
                ports.extend(cluster.catalogue.behaviour(&service.image).listen.iter().copied());
            }
        }
        if services.iter().any(|service| service.facts.listen.is_some()) {
            let all: BTreeSet<u16> = services.iter().flat_map(|service| listening_ports(service)).collect();
            table.insert("listen".into(), Vec::from_iter(all.into_iter().map(i64::from)).into());
        } else if !ports.is_empty() && cluster.catalogue.behaviour(&name).guesses_ports {
            table
                .entry("expose")
                .or_insert_with(|| ports.into_iter().map(|port: u16| i64::from(port)).collect::<Vec<_>>().into());
        }
        if !table.is_empty() || intended_repository(&name, &cluster.catalogue).is_some() {
            images.insert(name, table.into());
        }
    }
    (!images.is_empty()).then(|| ("images".to_owned(), Value::Table(images))).into_iter().collect()
}
