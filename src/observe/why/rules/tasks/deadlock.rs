//! The rule for services that cannot become healthy because each waits for the DNS record of the next.

use super::{exit, failure};
use crate::i18n::t;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, between, some_of};
use crate::observe::why::rules::networking::names;
use crate::observe::why::rules::requests::request;
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::{Service, TaskState};
use std::collections::{BTreeSet, VecDeque};

/// A service is part of a cycle of failing lookups, in which no task is healthy.
pub(in crate::observe::why::rules) fn diagnose(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let container = stuck(cx, service)?;
    let cycle = cycle(cx, cx.service(service.name())?)?;
    let services: BTreeSet<_> = cycle.iter().map(|each| each.name()).collect();
    let mut finding = Finding::error(t!(cause_name_deadlock, services = some_of(services)));
    for (client, peer) in cycle.iter().zip(cycle.iter().cycle().skip(1)) {
        finding = finding.fact(t!(evidence_cannot_resolve, client = client.name(), peer = peer.name()));
    }
    // A program that exits when a lookup fails would do so without a health check too.
    let waits = container.runs() || failure::is_unhealthy(container);
    let command = if waits { cx.update(service, "--no-healthcheck") } else { cx.inspect(service) };
    Some(exit::with_probe(finding, container).advise(Advice::edit(t!(next_break_deadlock), [service])).run(command))
}

/// The shortest cycle of two or more services that starts at this one.
fn cycle<'a>(cx: &Context<'a>, start: &'a Service) -> Option<Vec<&'a Service>> {
    let (mut paths, mut seen) = (VecDeque::from([vec![start]]), BTreeSet::from([start.key]));
    while let Some(path) = paths.pop_front() {
        for peer in awaited(cx, path.last()?) {
            if peer.key == start.key && path.len() > 1 {
                return Some(path);
            }
            if seen.insert(peer.key) && stuck(cx, peer).is_some() {
                paths.push_back([&path[..], &[peer]].concat());
            }
        }
    }
    None
}

/// A container with the service's present spec that failed its health check or exited, if no task is healthy.
fn stuck<'a>(cx: &Context<'a>, service: &Service) -> Option<&'a Container> {
    let is_placed =
        cx.tasks(service).any(|task| task.desired <= TaskState::Running && task.status.state > TaskState::Pending);
    if !is_placed || !cx.running(service).is_empty() {
        return None;
    }
    let has_failed = |container: &&Container| {
        let Some(health) = cx.health(container) else { return false };
        health.log().last().map_or_else(|| failure::lifetime(container).is_some(), |probe| !probe.good)
    };
    let containers = cx.tasks(service).filter_map(|task| cx.container_of(task));
    containers.filter(|container| is_current(container, service)).filter(has_failed).last()
}

fn is_current(container: &Container, service: &Service) -> bool {
    container.task().is_some_and(|task| task.service_id == service.id)
        && container.spec() == &service.spec.task.api.container_spec
}

/// The services on its networks that a service's program or health check has failed to resolve.
fn awaited<'a>(cx: &Context<'a>, service: &Service) -> Vec<&'a Service> {
    let mut wanted = request::failed_lookups(cx, &|container| is_current(container, service));
    let probed = stuck(cx, service).and_then(|container| {
        let health = cx.health(container)?;
        let output = health.output_of(health.log().last()?).1;
        let name = between(output, "resolve host: ", " ").or_else(|| between(output, "bad address '", "'"))?;
        Some(name.split(':').next()?.to_owned())
    });
    wanted.extend(probed);
    cx.services().filter(|peer| wanted.iter().any(|name| names::is_visible(cx, service, peer, name))).collect()
}
