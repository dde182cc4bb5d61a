//! Whether the requests that a check reads have met the faults and releases that could harm them.

use super::{Exposure, Ordeal, Subject};
use crate::engine::Time;
use crate::predicate::Claim;
use crate::scenario::run::checks::Check;
use crate::scenario::run::doubts;
use crate::scenario::run::ledger::first_fault;
use crate::swarm::network::path::RequestSource;
use crate::swarm::world::load::Load;
use crate::swarm::world::{Victims, World};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A load that some check reads.
struct CheckedLoad<'a> {
    load: &'a Load,
    step: Option<&'a str>,
    last_sent: Time,
    /// The services that publish its port or have answered it.
    services: BTreeSet<&'a Arc<str>>,
    /// One of those passes requests on, so the loss of any task may harm it.
    is_forwarded: bool,
}

/// A fault, a drain or a release.
struct Blow {
    at: Time,
    description: String,
    victims: Arc<Victims>,
}

impl<'a> CheckedLoad<'a> {
    fn new(world: &'a World, load: &'a Load) -> Self {
        let servers = load.by().filter_map(|(at, _)| world.host(at.host).engine.containers.get(&at.container)?.task());
        let mut services = BTreeSet::from_iter(servers.map(|task| &task.service_name));
        for service in world.last_committed().into_iter().flat_map(|store| store.services.values()) {
            let mut ports = service.endpoint.ports.iter().flat_map(|ports| ports.iter());
            let is_target = match &load.name {
                Some(name) => name == service.name(),
                None => ports.any(|port| port.published == load.parameters.to.1),
            };
            services.extend(is_target.then_some(service.name()));
        }
        let mut containers = world.hosts().iter().flat_map(|host| host.engine.containers.values());
        let is_forwarded = containers.any(|container| {
            container.task().is_some_and(|task| services.contains(&task.service_name))
                && (container.proxy().is_some()
                    || container.runtime.database.is_some()
                    || container.behaviour.asks().next().is_some())
        });
        let step = world.env.requests().traffic.step_of(load.terminal);
        Self { load, step, last_sent: load.span().1 - load.parameters.every, services, is_forwarded }
    }

    fn is_read_by(&self, check: &Check<'_>) -> bool {
        let reads = |claim: &Claim| match claim {
            Claim::Traffic { step, .. } => step.as_deref().is_none_or(|step| Some(step) == self.step),
            Claim::Runs | Claim::Desired => false,
        };
        check.claims.iter().any(reads)
    }

    fn has_service_among(&self, victims: &Victims) -> bool {
        self.services.iter().any(|service| victims.services.contains(*service))
    }

    fn can_be_harmed(&self, world: &World, victims: &Victims) -> bool {
        self.has_service_among(victims)
            || victims.has_manager
            || (self.is_forwarded && !victims.services.is_empty())
            || enters_at(world, self.load, victims)
    }

    fn goes_on_after(&self, time: Time) -> bool {
        self.last_sent > time || self.load.sent < self.load.parameters.count
    }
}

/// Whether a load sends its requests to one of the hosts that were hit, or from one.
pub(super) fn enters_at(world: &World, load: &Load, victims: &Victims) -> bool {
    let mut hosts = load.targets().filter_map(|address| world.env.net.host_at(address));
    matches!(load.parameters.from, RequestSource::Container(source) if victims.hosts.contains(&source.host))
        || hosts.any(|host| victims.hosts.contains(&host))
}

pub(super) fn exposures(ordeal: &Ordeal<'_>) -> Vec<Exposure> {
    let reads_traffic = |check: &&Check<'_>| check.claims.iter().any(|claim| matches!(claim, Claim::Traffic { .. }));
    let checks = Vec::from_iter(ordeal.checks.iter().filter(reads_traffic));
    let blows = if checks.is_empty() { Vec::new() } else { blows(ordeal) };
    if blows.is_empty() {
        return Vec::new();
    }
    let world = ordeal.review.session.world();
    let mut loads = Vec::from_iter(world.env.requests().loads().map(|load| CheckedLoad::new(world, load)));
    loads.retain(|load| checks.iter().any(|check| load.is_read_by(check)));
    checks.iter().flat_map(|check| of_check(ordeal, check, &loads, &blows)).collect()
}

fn blows(ordeal: &Ordeal<'_>) -> Vec<Blow> {
    let faults = ordeal.review.disturbances.iter().filter_map(|it| {
        Some(Blow { at: it.at, description: format!("`{}`", it.command), victims: it.victims.clone()? })
    });
    let releases = ordeal.updates.iter().filter(|update| update.has_new_tasks()).map(|update| Blow {
        at: update.requested_at(),
        description: format!("the update of {}", update.service_name()),
        victims: Victims { services: [update.service_name().clone()].into(), ..Victims::default() }.into(),
    });
    let mut all = Vec::from_iter(faults.chain(releases));
    all.sort_by_key(|blow| blow.at);
    all
}

fn of_check(ordeal: &Ordeal<'_>, check: &Check<'_>, loads: &[CheckedLoad<'_>], blows: &[Blow]) -> Vec<Exposure> {
    let (review, world) = (ordeal.review, ordeal.review.session.world());
    // One run decides that case, and has a warning for it.
    let Some(read_at) = check.read_at.filter(|at| doubts::fault_without_traffic(review, *at).is_none()) else {
        return Vec::new();
    };
    let first = first_fault(&review.disturbances).map(|fault| fault.at);
    let mut lacks: BTreeMap<Subject, Option<(Time, String)>> = BTreeMap::new();
    for blow in blows.iter().take_while(|blow| blow.at < read_at) {
        let is_concerned = |load: &&CheckedLoad<'_>| Some(blow.at) == first || load.can_be_harmed(world, &blow.victims);
        for load in loads.iter().filter(|load| load.is_read_by(check)).filter(is_concerned) {
            // The loss of a service's tasks shows only in requests to that service.
            let stands_in = |other: &&CheckedLoad<'_>| {
                !load.has_service_among(&blow.victims) || !other.services.is_disjoint(&load.services)
            };
            let is_met = loads.iter().filter(stands_in).any(|other| other.goes_on_after(blow.at));
            let subject = match review.is_random(blow.at) {
                true => Subject::TrafficAfterChaos,
                false => Subject::TrafficAfter(blow.description.clone()),
            };
            let lack = lacks.entry(subject).or_default();
            if !is_met && lack.is_none() {
                let Blow { at, description, .. } = blow;
                let reason = format!("its last request was sent at {}, before {description} at {at}", load.last_sent);
                *lack = Some((*at, reason));
            }
        }
    }
    lacks.into_iter().map(|(subject, lack)| Exposure::of_check(check, subject, lack)).collect()
}
