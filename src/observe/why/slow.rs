//! Slow containers: how long a node took to prepare and start one, and whether the registry or the image is the cause.
//!
//! A pull's duration is fixed when it begins (`daemon/engine/pull.rs`), so later faults cannot be its cause.

use super::blame::{LONG, is_of_image};
use super::cause::image_of;
use super::explanation::Line;
use super::{History, is_of};
use crate::engine::Duration;
use crate::swarm::daemon::image::ImageBehaviour;
use crate::swarm::daemon::registry::RegistryChange;
use crate::swarm::object::{Id, TaskState};
use crate::swarm::world::Fault;
use crate::swarm::world::record::What;
use std::collections::BTreeMap;

impl History<'_> {
    /// The record at which a node began working on a task: its Preparing state, or else the node's reconnection, or
    /// else the assignment.
    pub(super) fn taken(&self, at: usize, own: Id) -> usize {
        let placed = self.placed_place(at, own);
        let prepares = |place: &usize| matches!(self.what(*place), What::Task { id, state: TaskState::Preparing, .. } if *id == own);
        let heard = || self.heard_after(placed, at);
        (placed..=at).find(prepares).or_else(heard).unwrap_or(placed)
    }

    /// The repair that reconnected a task's node after the task was assigned.
    fn heard_after(&self, placed: usize, at: usize) -> Option<usize> {
        let What::Task { node: Some(node), .. } = self.what(placed) else { return None };
        self.heard_since(at, self.world.host_named(node)?).filter(|repair| placed < *repair)
    }

    /// For a container that started late because its node was unreachable, the repair that reconnected it.
    pub(super) fn node_back(&self, at: usize) -> Option<usize> {
        let own = self.task_of_container(at)?;
        let placed = self.placed_place(at, own);
        let taken = self.taken(at, own);
        let waited = self.records[taken].at - self.records[placed].at > LONG / 2;
        self.heard_after(placed, taken + 1).filter(|_| waited)
    }

    fn task_of_container(&self, at: usize) -> Option<Id> {
        let What::ContainerStarted { name, .. } = self.what(at) else { return None };
        let placed = self
            .before(at, |what| matches!(what, What::Task { id, state: TaskState::Assigned, .. } if is_of(name, *id)))?;
        match self.what(placed) {
            What::Task { id, .. } => Some(*id),
            _ => None,
        }
    }

    /// The preparation time of a started container, if it was slow.
    pub(super) fn slow_preparation(&self, at: usize) -> Option<Duration> {
        let own = self.task_of_container(at)?;
        let taken = self.taken(at, own);
        // Exclude the time spent in Ready and Starting.
        let prepared = |place: &usize| matches!(self.what(*place), What::Task { id, state: TaskState::Ready | TaskState::Starting, .. } if *id == own);
        long(self.records[(taken..at).find(prepared).unwrap_or(at)].at - self.records[taken].at)
    }

    /// The time that a container spent in Starting, if it was slow.
    pub(super) fn slow_start(&self, at: usize) -> Option<Duration> {
        let What::ContainerStarted { name, .. } = self.what(at) else { return None };
        let starts =
            |what: &What| matches!(what, What::Task { id, state: TaskState::Starting, .. } if is_of(name, *id));
        long(self.records[at].at - self.records[self.before(at, starts)?].at)
    }

    /// The record at which a node began pulling a task's image, possibly for another task.
    fn pull_begun(&self, at: usize, own: Id, node: &str, image: &str) -> usize {
        let taken = self.taken(at, own);
        let mut preparing: BTreeMap<Id, usize> = BTreeMap::new();
        for place in 0..taken {
            match self.what(place) {
                What::Task { id, node: Some(on), state: TaskState::Preparing, .. } if **on == *node => {
                    preparing.entry(*id).or_insert(place);
                }
                What::Task { id, .. } => {
                    preparing.remove(id);
                }
                _ => {}
            }
        }
        let same = preparing.into_iter().filter(|(other, _)| image_of(self, taken, *other) == Some(image));
        same.map(|(_, begun)| begun).min().unwrap_or(taken)
    }

    /// The faults that made a pull slow: of the registry, the image or both.
    pub(super) fn blamed_for_slowness(&self, at: usize, own: Id, image: &str, node: &str) -> Option<Vec<Line>> {
        let begun = self.pull_begun(at, own, node, image);
        let registry = self.newest_fault(begun, |fault| match fault {
            Fault::Registry { change, hosts } => hosts.is_empty() && *change != RegistryChange::Down,
            _ => false,
        });
        let delay = match registry.and_then(|place| self.fault(place)) {
            Some(Fault::Registry { change: RegistryChange::Slow(by), .. }) => *by,
            _ => Duration::ZERO,
        };
        let made = self.newest_fault(begun, |fault| match fault {
            Fault::Image { reference, behaviour, before } => {
                is_of_image(reference, image) && behaviour.pull != before.pull
            }
            _ => false,
        });
        let pull = match made.and_then(|place| self.fault(place)) {
            Some(Fault::Image { behaviour, .. }) => behaviour.pull,
            _ => self.first_behaviour(image).pull,
        };
        let usual = ImageBehaviour::default().pull;
        // Ignore a delay that is small compared with the other.
        let registry = registry.filter(|_| delay > Duration::ZERO && (delay > LONG / 2 || delay >= pull));
        let made = made.filter(|_| pull > usual && (pull > LONG / 2 || pull > delay));
        let mut faults: Vec<usize> = registry.into_iter().chain(made).collect();
        faults.sort_unstable();
        let lines: Vec<Line> = faults.into_iter().filter_map(|fault| self.because_of(fault)).collect();
        (!lines.is_empty()).then_some(lines)
    }
}

/// A duration truncated to seconds, if it exceeds the threshold.
fn long(took: Duration) -> Option<Duration> {
    (took > LONG).then(|| Duration::from_secs(took.as_nanos() / 1_000_000_000))
}
