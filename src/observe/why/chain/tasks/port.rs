//! Host port conflicts with standalone containers, which the scheduler does not know about.

use crate::i18n::t;
use crate::observe::why::base::explanation::Line;
use crate::observe::why::base::history::History;
use crate::swarm::api::ErrorCause;
use crate::swarm::world::record::TraceEvent;

impl History<'_> {
    /// For a task that failed on a port conflict, the start of the container that held the port.
    pub(in crate::observe::why::chain) fn port_holder(&self, at: usize, node: &str) -> Option<usize> {
        let TraceEvent::Task { err: Some(err), .. } = self.event_at(at) else { return None };
        let ErrorCause::PortAllocated(port) = *err.cause() else { return None };
        let on = self.world.host_named(node)?;
        self.before(
            at,
            |event| matches!(event, TraceEvent::ContainerStarted { host, ports, .. } if *host == on && ports.contains(&port)),
        )
    }

    /// For a running task whose predecessors failed on a port conflict, the event that freed the port.
    pub(super) fn port_freed(&self, chain: &[usize]) -> Option<Line> {
        let newest = self.running_since(chain)?;
        let conflict = chain.windows(2).find_map(|link| match (self.event_at(link[0]), self.event_at(link[1])) {
            (TraceEvent::Task { err: Some(err), .. }, TraceEvent::ContainerStarted { host, name, .. })
                if matches!(err.cause(), ErrorCause::PortAllocated(_)) =>
            {
                Some((link[1], *host, name))
            }
            _ => None,
        });
        let (started, on, holder) = conflict?;
        let ended = (started..newest).find(|index| {
            matches!(self.event_at(*index), TraceEvent::ContainerEnded { host, name, .. } if *host == on && name == holder)
        })?;
        let by = self.cause(ended).filter(|by| *by != started).unwrap_or(ended);
        let (text, _) = self.describe_record(by);
        Some(Line::event(self.records[by].at, t!(why_until, event = text)))
    }
}
