//! Rules for a server that gets requests faster than it can serve them.

use crate::i18n::t;
use crate::observe::reach::readable;
use crate::observe::serving::overload::excessive_wait;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, some_of};
use crate::swarm::cpu::CORE;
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
fn name(container: &Container) -> String {
    container.task().map_or_else(|| container.name.to_string(), |task| task.name())
}

pub(in crate::observe::why) fn of_service(cx: &Context<'_>, service: &Service) -> Option<Finding> {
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
        Finding::error(t!(cause_overload_limit, name, limit = cores(limit)))
            .advise(Advice::edit(t!(next_overload_limit), service))
            .run(scale)
    } else if !is_exhausted(cpu.meter.cores(now), capacity) {
        Finding::error(t!(cause_overload_workers, name, count = in_progress))
            .advise(Advice::change(t!(next_overload_workers), []))
            .run(scale)
    } else if let Some(finding) = busy_neighbours(cx, host, container) {
        finding
    } else {
        let cause = t!(cause_overload_host, name, node = host.name, capacity = cores(capacity));
        Finding::error(cause)
            .advise(Advice::change(t!(next_overload_host), []))
            .run(cx.docker_on(host, "docker stats --no-stream"))
    };
    Some(finding.fact(t!(evidence_overload, name, used = cores(used), in_progress, backlog, waited = readable(waited))))
}

/// The containers of other services slow one down, and take at least a third of its host.
pub(super) fn busy_neighbours(cx: &Context<'_>, host: &Host, victim: &Container) -> Option<Finding> {
    let cpu = cx.world.env.requests().servers.host(host.id)?;
    let service = victim.task().map(|task| task.service_id);
    let mut others = Vec::new();
    for id in cpu.competitors(victim.id) {
        let other = host.engine.containers.get(&id)?;
        if other.task().is_none_or(|task| Some(task.service_id) != service) {
            others.push((other, cpu.server(id)?.meter.cores(cx.world.now())));
        }
    }
    let (busiest, most) = *others.first()?;
    let limit = cores(most / 4);
    let command = match cx.owner(busiest) {
        Some(service) => cx.update(service, &format!("--limit-cpu {limit}")),
        None => cx.docker_on(host, &format!("docker update --cpus {limit} {}", busiest.name)),
    };
    let (used, capacity) = (others.iter().map(|(_, used)| used).sum(), host.description.nano_cpus);
    let (name, other, node) = (name(victim), some_of(others.iter().map(|(other, _)| name(other))), &host.name);
    let cause = t!(cause_overload_neighbour, name, other, node, used = cores(used), capacity = cores(capacity));
    (used >= capacity / 3).then(|| {
        Finding::error(cause)
            .advise(Advice::edit(
                t!(next_overload_neighbour),
                [busiest, victim].into_iter().filter_map(|own| cx.owner(own)),
            ))
            .run(command)
    })
}
