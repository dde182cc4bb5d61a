//! Decides which service is responsible for failed requests: the one that they were sent to, or one behind it.

use super::service::Service;
use super::traffic::Stream;
use crate::engine::Duration;

/// A request can fail on a task that stops this long after it was sent.
const SLACK: Duration = Duration::from_millis(500);

/// Its start and its end, measured from the disruption.
pub(super) type Period = (Duration, Duration);

/// What the tasks of a service did in a run.
#[derive(Clone, Default)]
pub(super) struct History {
    /// The periods without a task that would accept a request.
    pub downtimes: Vec<Period>,
    /// When it gained or lost a task.
    pub changes: Vec<Duration>,
    pub is_down: bool,
    /// At the end, Swarm still starts tasks for it that do not become ready.
    pub is_retrying: bool,
}

impl History {
    /// Whether it was down when a period began, and for most of it.
    fn explains(&self, (from, to): Period) -> bool {
        self.downtime_in((from, from)) > Duration::ZERO && self.downtime_in((from, to)) * 2 > to - from
    }

    fn downtime_in(&self, (from, to): Period) -> Duration {
        let overlaps = self.downtimes.iter().map(|(start, end)| (to + SLACK).min(*end) - from.max(*start));
        overlaps.fold(Duration::ZERO, |sum, overlap| sum + overlap.max(Duration::ZERO))
    }
}

/// Services are given by their index in both slices.
pub(super) struct Blame<'a> {
    pub services: &'a [Service],
    pub histories: &'a [History],
}

impl Blame<'_> {
    /// The services that a stream's requests pass, beginning with `first`.
    pub fn path(&self, first: usize, stream: &Stream) -> Vec<usize> {
        self.reachable(first, |caller, called| {
            let is_first = caller.name == self.services[first].name;
            let forwards =
                if is_first { stream.backends.contains(&called.name) } else { caller.backends.contains(&called.name) };
            forwards || caller.needs.contains(&called.name)
        })
    }

    /// `first` and what it uses, directly or through others, the nearest first.
    fn reachable(&self, first: usize, uses: impl Fn(&Service, &Service) -> bool) -> Vec<usize> {
        let mut found = vec![first];
        let mut next = 0;
        while let Some(&caller) = found.get(next) {
            for (index, service) in self.services.iter().enumerate() {
                if uses(&self.services[caller], service) && !found.contains(&index) {
                    found.push(index);
                }
            }
            next += 1;
        }
        found
    }

    /// The service that is down for a reason of its own, and without which the new tasks of this one do not become ready.
    pub fn awaited_by(&self, service: usize) -> Option<usize> {
        if !self.histories[service].is_retrying {
            return None;
        }
        let mut used = self.reachable(service, Service::may_use).into_iter();
        used.find(|index| self.histories[*index].is_down && !self.histories[*index].is_retrying)
    }

    /// The service on a `path` that made every request of a period fail. `lasts` says that they still fail at the end.
    pub fn culprit(&self, path: &[usize], period: Period, lasts: bool) -> usize {
        // Among equals, the nearest is responsible, since its requests would fail without the others too.
        let suspects = path.iter().rev().map(|index| (*index, &self.histories[*index]));
        if lasts {
            let down = suspects.filter(|(_, history)| history.is_down).map(|(index, _)| index).next_back();
            return down.map_or(path[0], |index| self.awaited_by(index).unwrap_or(index));
        }
        // When several fail together, as in a reboot, the last to return is not the cause of the others' downtime.
        if let Some(index) = path.iter().find(|index| self.histories[**index].explains(period)) {
            return *index;
        }
        // If all had a working task, requests went to the task that changed last.
        let likeliest = suspects.max_by_key(|(_, history)| {
            (history.downtime_in(period), history.changes.iter().rfind(|at| **at <= period.0 + SLACK).copied())
        });
        likeliest.map_or(path[0], |(index, _)| index)
    }
}
