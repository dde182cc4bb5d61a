//! The successful and failed requests over time, for the timeline.

use crate::engine::{Duration, Time};
use crate::swarm::world::World;

/// The finished requests that were sent in one period.
pub(super) struct Outcomes {
    pub from: Time,
    /// The last instant of the period.
    pub to: Time,
    pub served: u64,
    pub failed: u64,
    /// The 99th percentile, if they belong to a load and one has succeeded.
    pub latency: Option<Duration>,
}

/// The intervals of all loads, and then the recent requests outside them.
pub(super) fn outcomes(world: &World) -> Vec<Outcomes> {
    let table = world.env.requests();
    let timeline = &table.traffic.timeline;
    let length = timeline.step() - Duration::from_nanos(1);
    let loads = timeline.intervals().filter_map(|(from, interval)| {
        let (to, interval) = ((from + length).min(world.now()), interval?);
        Some(Outcomes { from, to, served: interval.served(), failed: interval.failed, latency: interval.latency(990) })
    });
    // A load keeps traces of its failures, which its intervals have already counted.
    let is_in_load = |at: Time| table.loads().map(|load| load.span()).any(|(from, to)| (from..=to).contains(&at));
    let traces = table.recent_traces().filter(|request| !request.for_another && !is_in_load(request.begun));
    let single = traces.map(|request| {
        let is_served = request.has_succeeded();
        Outcomes {
            from: request.begun,
            to: request.begun,
            served: is_served.into(),
            failed: (!is_served).into(),
            latency: None,
        }
    });
    loads.chain(single).collect()
}
