//! CPU use as a share of the limit that binds: a container's own, or its host's cores.

use super::Inventory;
use crate::i18n::t;
use crate::swarm::cpu::CORE;
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::record::Endpoint;
use crate::swarm::world::Host;
use serde::Serialize;

/// From this percentage, a limit is shown as reached.
const SATURATED: i64 = 90;

/// The highest use of any CPU limit on a host.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Meter {
    pub percent: i64,
    pub saturated: bool,
    /// The percentage is of a container's limit, so the host may be idle.
    #[serde(skip)]
    pub is_of_limit: bool,
    /// The percentage, and whether it is of a container's limit or of the host.
    pub text: String,
}

fn percent(used: i64, limit: i64) -> i64 {
    let limit = limit.max(1);
    (used * 100 + limit / 2) / limit
}

impl Inventory<'_> {
    /// The share of the host's CPUs that its containers used in the last second, if they used any.
    pub(super) fn host_percent(&self, host: &Host) -> Option<i64> {
        let used = self.world.host_cpu_cores(host.id);
        (used > 0).then(|| percent(used, host.description.nano_cpus))
    }

    /// The share of its own limit that a container used. `None` if only the host limits it.
    pub(super) fn limit_percent(&self, host: &Host, container: &Container) -> Option<i64> {
        let server = self.world.env.requests().servers.get(Endpoint::new(host.id, container.id))?;
        // A request runs on one thread, so a server cannot use more cores than it has workers.
        let profile = &container.contents.server.cpu;
        let threads = i64::from(profile.capacity().0) * CORE + profile.idle;
        let limit = server.cgroup.limit.map_or(threads, |limit| limit.min(threads));
        (limit < host.description.nano_cpus).then(|| percent(server.meter.cores(self.world.now()), limit))
    }

    pub fn meter(&self, host: &Host) -> Option<Meter> {
        let of_host = self.host_percent(host)?;
        let of_limit = host.engine.containers.values().filter_map(|each| self.limit_percent(host, each)).max();
        let (percent, text) = match of_limit {
            Some(percent) if percent > of_host => (percent, t!(picture_cpu_of_limit, percent)),
            _ => (of_host, t!(picture_cpu_of_host, percent = of_host)),
        };
        Some(Meter {
            percent,
            saturated: percent >= SATURATED,
            is_of_limit: percent > of_host,
            text: self.render(&text),
        })
    }
}
