//! Measures the consequences of a scheduling policy by observing a world. It never changes the run.

use super::failures::Failures;
use super::placement::{LEVELS, Placement};
use super::{Metric, Reading};
use crate::engine::{Duration, Time};
use crate::observe::WorldView;
use crate::observe::reservations::Reservations;
use crate::swarm::store::{Key, State};
use crate::swarm::world::World;
use std::sync::Arc;

pub(super) fn seconds(duration: Duration) -> f64 {
    duration.as_nanos() as f64 / 1e9
}

pub(super) fn ratio(part: f64, whole: f64) -> Option<f64> {
    (whole > 0.0).then(|| part / whole)
}

/// The integral of a step function over the periods in which it has a value.
#[derive(Clone, Copy, Debug, Default)]
struct Integral {
    current: Option<(Time, f64)>,
    area: f64,
    seconds: f64,
}

impl Integral {
    fn set(&mut self, now: Time, value: Option<f64>) {
        if let Some((since, level)) = self.current {
            self.area += level * seconds(now - since);
            self.seconds += seconds(now - since);
        }
        self.current = value.map(|value| (now, value));
    }

    fn until(mut self, now: Time) -> Self {
        self.set(now, None);
        self
    }
}

/// The metrics of one run so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Meter {
    /// The world's change counters at the last observation.
    last_changes: Option<(u64, u64)>,
    /// The leader's store. The last one is kept while there is no leader.
    store: Arc<State>,
    placement: Placement,
    levels: [Integral; LEVELS.len()],
    pending: Integral,
    reservations: Reservations,
    generic: Integral,
    failures: Failures,
}

impl Meter {
    /// Must be called after every event. It returns at once unless the store or a host may have changed.
    pub(crate) fn observe(&mut self, world: &World) {
        let changes = (world.env.changes.reported, world.env.changes.hosts);
        let last = self.last_changes.replace(changes);
        if last == Some(changes) {
            return;
        }
        let mut have_nodes_changed = last.is_none_or(|(_, hosts)| hosts != changes.1);
        if let Some((_, leader)) = WorldView(world).leader()
            && !Arc::ptr_eq(&leader.state, &self.store)
        {
            let old = std::mem::replace(&mut self.store, Arc::clone(&leader.state));
            self.store.nodes.diff(&old.nodes, &mut |_| have_nodes_changed = true);
            self.failures.observe_commit(&old, &self.store);
            if self.placement.update(&old, &self.store) {
                for (integral, level) in self.levels.iter_mut().zip(self.placement.levels()) {
                    integral.set(world.now(), level);
                }
                self.pending.set(world.now(), Some(self.placement.pending as f64));
            }
            self.reservations.update(&self.store);
            let Reservations { total, pending_tasks, .. } = &self.reservations;
            self.generic.set(world.now(), total.generic_allocation().filter(|_| total.tasks + pending_tasks > 0));
        }
        if have_nodes_changed {
            self.failures.observe_nodes(world, &self.store);
        }
        self.failures.observe_tasks(world, &self.store);
    }

    /// The metrics that the Scheduler view shows during a run. One that does not apply to the run has no value.
    pub(crate) fn values(&self, world: &World) -> Vec<(Metric, Reading)> {
        let now = world.now();
        let averages = self.levels.map(|level| level.until(now)).map(|level| ratio(level.area, level.seconds));
        let tasks_created = self.store.tasks.next_key().index();
        let requests = world.requests();
        let totals = [
            // The area under the queue length is the sum of all waits, including those that have not ended.
            (Metric::PendingTime, ratio(self.pending.until(now).area, tasks_created as f64)),
            (Metric::TasksLost, self.failures.mean_loss()),
            (Metric::MostTasksLost, self.failures.worst_loss()),
            (Metric::RecoveryTime, self.failures.mean_recovery(now)),
            (Metric::FailedTasks, Some(self.failures.failed_tasks())),
            (Metric::Migrations, Some(world.env.scheduling.migrations as f64)),
            (Metric::FailedRequests, (requests.total > 0).then_some(requests.failed as f64)),
        ];
        let reading = |(metric, value)| {
            let is_incomplete = match metric {
                Metric::PendingTime => self.placement.pending > 0,
                Metric::RecoveryTime => self.failures.is_recovering(),
                _ => false,
            };
            (metric, Reading { value, is_incomplete })
        };
        let Integral { area, seconds, .. } = self.generic.until(now);
        let generic = [
            (Metric::GenericAllocation, ratio(area, seconds)),
            (Metric::FinalGenericAllocation, self.reservations.total.generic_allocation()),
        ];
        let generic = generic.into_iter().filter(|(_, value)| value.is_some());
        let readings = LEVELS.into_iter().zip(averages).chain(generic).chain(totals).map(reading);
        readings.chain([(Metric::LatencyP95, latency(world, 950))]).collect()
    }
}

/// A percentile of all requests, in milliseconds.
///
/// Requests without a successful response rank as the slowest: leaving them out would reward a server for dropping
/// them. If the percentile falls among those, the highest measured latency is its lower bound.
pub(super) fn latency(world: &World, permille: u64) -> Reading {
    let stats = world.requests();
    let in_flight: u64 =
        world.env.requests().loads.values().map(|load| load.sent.saturating_sub(load.stats.total)).sum();
    let (sent, served) = (stats.total + in_flight, stats.total - stats.failed);
    let among_served = (permille * sent + served / 2).checked_div(served).unwrap_or(0);
    let value = stats.latency(among_served.min(1_000)).map(|latency| seconds(latency) * 1e3);
    Reading { value, is_incomplete: permille * sent > 1_000 * served }
}
