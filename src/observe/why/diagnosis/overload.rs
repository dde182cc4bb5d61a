//! Rules for a server that gets requests faster than it can serve them.

use super::context::Context;
use super::finding::Finding;
use crate::i18n::t;
use crate::observe::reach::readable;
use crate::observe::serving::overload::excessive_wait;
use crate::swarm::cpu::{CORE, HostCpu, Server};
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::{Mode, Service};
use crate::swarm::world::Host;

/// Whether `used` is at least 95 % of `available`.
fn is_exhausted(used: i64, available: i64) -> bool {
    used >= available - available / 20
}

fn cores(nanocores: i64) -> String {
    format!("{:.2}", nanocores as f64 / CORE as f64)
}

/// The name of its task, if it has one.
pub(super) fn name(container: &Container) -> String {
    container.task().map_or_else(|| container.name.to_string(), |task| task.name())
}

pub(super) fn of_service(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if cx.world.env.requests().servers.is_empty() {
        return None;
    }
    cx.running(service).into_iter().find_map(|(_, container)| of_container(cx, container))
}

/// Explains why a container is overloaded, and says so if other tasks of its service are too.
pub(super) fn of_container(cx: &Context<'_>, container: &Container) -> Option<Finding> {
    let finding = exhausted_resource(cx, container)?;
    let Some(service) = cx.owner(container) else { return Some(finding) };
    Some(match cx.running(service).iter().filter(|(_, other)| exhausted_resource(cx, other).is_some()).count() {
        0 | 1 => finding,
        count => finding.after(t!(cause_overloaded_tasks, service = service.name(), count)),
    })
}

/// Names the resource that an overloaded container has run out of.
fn exhausted_resource(cx: &Context<'_>, container: &Container) -> Option<Finding> {
    let (now, mut hosts) = (cx.world.now(), cx.world.env.requests().servers.hosts());
    let (host, cpu, server) =
        hosts.find_map(|(host, cpu)| Some((cx.world.host(host), cpu, cpu.server(container.id)?)))?;
    let waited = excessive_wait(server, now)?;
    let (in_progress, backlog) = server.occupancy();
    let (name, service, used) = (name(container), cx.owner(container), server.meter.cores(now));
    let scale = service.and_then(|service| match service.spec.mode {
        Mode::Replicated { replicas } => {
            cx.manager(&format!("docker service scale -d {}={}", service.name(), replicas * 2))
        }
        _ => None,
    });
    let capacity = host.description.nano_cpus;
    let finding = if let Some(limit) = server.cgroup.limit.filter(|limit| is_exhausted(used, *limit)) {
        Finding::error(t!(cause_overload_limit, name, limit = cores(limit))).advise(t!(next_overload_limit)).run(scale)
    } else if !is_exhausted(cpu.meter.cores(now), capacity) {
        Finding::error(t!(cause_overload_workers, name, count = in_progress))
            .advise(t!(next_overload_workers))
            .run(scale)
    } else if let Some(finding) = noisy_neighbour(cx, (host, cpu), container) {
        finding
    } else {
        let cause = t!(cause_overload_host, name, node = host.name, capacity = cores(capacity));
        Finding::error(cause).advise(t!(next_overload_host)).run(cx.docker_on(host, "docker stats --no-stream"))
    };
    Some(finding.fact(t!(evidence_overload, name, used = cores(used), in_progress, backlog, waited = readable(waited))))
}

/// A container of another service that takes at least a third of the host.
fn noisy_neighbour(cx: &Context<'_>, (host, cpu): (&Host, &HostCpu), victim: &Container) -> Option<Finding> {
    let service_id = |container: &Container| container.task().map(|task| task.service_id);
    let is_other =
        |other: &&Container| other.id != victim.id && service_id(other).is_none_or(|id| Some(id) != service_id(victim));
    let use_of = |server: &Server| {
        Some((host.engine.containers.get(&server.container).filter(is_other)?, server.meter.cores(cx.world.now())))
    };
    let capacity = host.description.nano_cpus;
    let (other, used) = cpu.servers().iter().filter_map(use_of).max_by_key(|(_, used)| *used)?;
    let limit = cores(used / 4);
    let command = match cx.owner(other) {
        Some(service) => cx.update(service, &format!("--limit-cpu {limit}")),
        None => cx.docker_on(host, &format!("docker update --cpus {limit} {}", other.name)),
    };
    let (name, other, node) = (name(victim), name(other), &host.name);
    let cause = t!(cause_overload_neighbour, name, other, node, used = cores(used), capacity = cores(capacity));
    (used >= capacity / 3).then(|| Finding::error(cause).advise(t!(next_overload_neighbour)).run(command))
}
