//! The CPU use and the queues of a service, a container or a host.

use crate::swarm::cpu::CORE;
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::Task;
use crate::swarm::world::World;
use std::sync::Arc;

/// Totals over the running containers that a name selects.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Usage {
    /// The cores used during the last whole second.
    pub cpu: f64,
    /// The requests that are being served.
    pub in_progress: u64,
    /// The requests that wait in a backlog.
    pub queued: u64,
}

fn has_name(container: &Container, name: &str) -> bool {
    let is_task = |task: &&Arc<Task>| {
        name.strip_prefix(&*task.service_name).is_some_and(|rest| rest.is_empty() || task.name() == name)
    };
    *container.name == *name || container.task().filter(is_task).is_some()
}

/// Fails unless something with CPU keys has the name: zero would let a check pass that measures nothing.
pub(super) fn of(world: &World, name: &str) -> Result<Usage, String> {
    let named_host = world.host_named(name).filter(|_| !world.env.requests().servers.is_empty());
    let (mut usage, mut nanocores, mut found) = (Usage::default(), 0, named_host.is_some());
    for (host, cpu) in world.env.requests().servers.hosts() {
        let containers = &world.host(host).engine.containers;
        for server in cpu.servers() {
            let by_name = || containers.get(&server.container).is_some_and(|container| has_name(container, name));
            if named_host.map_or_else(by_name, |named| named == host) {
                let (in_progress, queued) = server.occupancy();
                usage.in_progress += u64::from(in_progress);
                usage.queued += u64::from(queued);
                nanocores += server.meter.cores(world.now());
                found = true;
            }
        }
    }
    usage.cpu = named_host.map_or(nanocores, |host| world.host_cpu_cores(host)) as f64 / CORE as f64;
    found.then_some(usage).ok_or_else(|| format!("{name:?} has no running container whose image has CPU keys"))
}
