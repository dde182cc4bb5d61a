//! Host port conflicts with standalone containers, which the scheduler does not know about.

use super::History;
use super::explanation::Line;
use crate::i18n::t;
use crate::swarm::world::record::What;

/// The suffix of Docker's error for a port conflict.
const TAKEN: &str = " failed: port is already allocated";

impl History<'_> {
    /// For a task that failed on a port conflict, the start of the container that held the port.
    pub(super) fn holds_port(&self, at: usize, node: &str) -> Option<usize> {
        let What::Task { err: Some(err), .. } = self.what(at) else { return None };
        let port = err.strip_suffix(TAKEN)?.rsplit(':').next()?.parse::<u16>().ok()?;
        let on = self.world.host_named(node)?;
        self.before(
            at,
            |what| matches!(what, What::ContainerStarted { host, ports, .. } if *host == on && ports.contains(&port)),
        )
    }

    /// For a running task whose predecessors failed on a port conflict, the event that freed the port.
    pub(super) fn port_freed(&self, chain: &[usize]) -> Option<Line> {
        let newest = self.runs(chain)?;
        let took = chain.windows(2).find_map(|link| match (self.what(link[0]), self.what(link[1])) {
            (What::Task { err: Some(err), .. }, What::ContainerStarted { host, name, .. }) if err.ends_with(TAKEN) => {
                Some((link[1], *host, name))
            }
            _ => None,
        });
        let (started, on, holder) = took?;
        let ended = (started..newest).find(|place| {
            matches!(self.what(*place), What::ContainerEnded { host, name, .. } if *host == on && name == holder)
        })?;
        let by = self.cause(ended).filter(|by| *by != started).unwrap_or(ended);
        let (text, _) = self.sentence(by);
        Some(Line::event(self.records[by].at, t!(why_until, event = text)))
    }
}
