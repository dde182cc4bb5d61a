//! Probes find every server idle, so the latest real requests show what an overload does.

use crate::engine::{Duration, Time};
use crate::swarm::cpu::Server;
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::activity::Ending;
use crate::swarm::world::World;

/// A server counts as overloaded once its oldest request has waited this long, or its backlog is full.
const LONG_WAIT: Duration = Duration::from_millis(500);
/// How far back finished requests show the effect of an overload.
const WINDOW: Duration = Duration::from_secs(2);

/// How long the oldest request of a server has waited, if the server is overloaded.
pub(crate) fn excessive_wait(server: &Server, now: Time) -> Option<Duration> {
    let (times, _) = server.times(server.requests().next()?, now)?;
    let waited = times.queued + times.stalled;
    (!server.cgroup.frozen && (waited >= LONG_WAIT || server.is_full())).then_some(waited)
}

/// How the latest requests to some servers ended, oldest first. `None` unless one of the servers is overloaded.
pub(crate) fn latest_endings(world: &World, servers: &[Endpoint]) -> Option<Vec<Ending>> {
    let table = world.env.requests();
    servers.iter().find_map(|at| excessive_wait(table.servers.get(*at)?, world.now()))?;
    let recent = table.traffic.activity.latest.iter().filter(|each| world.now() - each.at <= WINDOW);
    let own = recent.filter(|each| each.route.backend.is_some_and(|at| servers.contains(&at)));
    Some(own.map(|each| each.route.ending).collect())
}
