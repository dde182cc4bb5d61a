//! Keeps each host's CPU model in step with its containers, and reports what they use.
//!
//! Source: docs/load.md.

use crate::net::HostId;
use crate::swarm::cpu::{CORE, Cgroup, CpuUsage, Server};
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::record::Endpoint;
use crate::swarm::world::event::Event;
use crate::swarm::world::{Env, Host, World};

/// The `--cpu-shares` of a container that sets none.
const DEFAULT_WEIGHT: i64 = 1_024;
/// The range of weights that the kernel accepts.
const WEIGHTS: (i64, i64) = (2, 262_144);
/// The default `--cpu-period`, in microseconds.
const DEFAULT_PERIOD: i64 = 100_000;

fn cgroup(container: &Container) -> Cgroup {
    let options = container.own().map(|standalone| &standalone.order.host);
    let quota = options.filter(|options| options.cpu_quota > 0).map(|options| {
        let period = if options.cpu_period > 0 { options.cpu_period } else { DEFAULT_PERIOD };
        options.cpu_quota.saturating_mul(CORE) / period
    });
    let shares = options.map(|options| options.cpu_shares).filter(|shares| *shares > 0);
    Cgroup {
        limit: container.limits().map(|limits| limits.nano_cpus).filter(|limit| *limit > 0).or(quota),
        weight: shares.map_or(DEFAULT_WEIGHT, |shares| shares.clamp(WEIGHTS.0, WEIGHTS.1)),
        frozen: container.paused.is_some(),
    }
}

impl Env {
    /// Must be called after a container on `host` has started, ended, paused or resumed, or its limits have changed.
    pub(in crate::swarm::world) fn sync_cpu(&mut self, host: &Host) {
        if self.requests.servers.is_empty() && !self.catalogue.has_cpu_profiles() {
            return;
        }
        let (containers, now) = (&host.engine.containers, self.kernel.now());
        let started = |container: &Container| container.started_at.filter(|_| container.runs());
        let cpu = self.requests.servers.host_or_insert(host.id, host.description.nano_cpus, now);
        let ended = cpu.remove_if(|server| containers.get(&server.container).and_then(started) != Some(server.started));
        for container in containers.values().filter(|container| container.contents.server.cpu.is_modelled()) {
            let Some(started) = started(container) else { continue };
            match cpu.server_mut(container.id) {
                Some(server) => server.cgroup = cgroup(container),
                None => {
                    let profile = &container.contents.server.cpu;
                    cpu.insert(Server::new(container.id, started, profile, cgroup(container), now));
                }
            }
        }
        self.reschedule_cpu(host.id);
        for server in ended {
            self.abort_requests(host, &server);
        }
    }

    /// Must be called after a server's requests have changed.
    pub(super) fn reschedule_cpu(&mut self, host: HostId) {
        if let Some((at, request)) = self.requests.servers.reschedule(host, self.kernel.now()) {
            self.kernel.schedule(at, Event::RequestTimer(request));
        }
    }
}

impl World {
    /// A container's use in its current run. It is zero if the container does not run or its image has no CPU keys.
    pub(crate) fn cpu_usage(&self, at: Endpoint) -> CpuUsage {
        self.env.requests.servers.get(at).map(|server| server.usage(self.now())).unwrap_or_default()
    }

    /// The nanocores that a container used during the last whole second.
    pub(crate) fn cpu_cores(&self, at: Endpoint) -> i64 {
        self.env.requests.servers.get(at).map_or(0, |server| server.meter.cores(self.now()))
    }

    /// The nanocores that a host's containers used during the last whole second.
    pub(crate) fn host_cpu_cores(&self, host: HostId) -> i64 {
        self.env.requests.servers.host(host).map_or(0, |cpu| cpu.meter.cores(self.now()))
    }
}
