//! A complete choice of scheduling settings.

use super::Pinned;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{Policy, QueueOrder};
use crate::swarm::world::World;

/// A policy, a queue order and a rebalancer.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Settings {
    policy: Policy,
    queue: QueueOrder,
    rebalancing: Rebalancing,
}

impl Settings {
    /// Those of Docker Swarm.
    pub(crate) fn swarm() -> Self {
        Self { policy: Policy::Swarm, queue: QueueOrder::Off, rebalancing: Rebalancing::default() }
    }

    pub(crate) fn of(world: &World) -> Self {
        let scheduling = &world.env.scheduling;
        Self { policy: world.env.policy.clone(), queue: scheduling.queue.clone(), rebalancing: scheduling.rebalancing }
    }

    /// These settings, except for those that are pinned.
    pub(crate) fn with(self, pinned: Pinned) -> Self {
        Self {
            policy: pinned.policy.unwrap_or(self.policy),
            queue: pinned.queue.unwrap_or(self.queue),
            rebalancing: pinned.rebalancing.unwrap_or(self.rebalancing),
        }
    }

    /// What must be set in a scenario that has the settings `own`. A feature that is off in both is left out.
    pub(crate) fn changes_to(&self, own: &Self) -> Pinned {
        let mut changes = Pinned { policy: Some(self.policy.clone()), ..Pinned::default() };
        if self.queue.is_on() || own.queue.is_on() {
            changes.queue = Some(self.queue.clone());
        }
        if self.rebalancing.is_on() || own.rebalancing.is_on() {
            changes.rebalancing = Some(self.rebalancing);
        }
        changes
    }

    /// Whether no expression of the user is among them.
    pub(crate) fn are_built_in(&self) -> bool {
        !matches!(self.policy, Policy::Custom { .. }) && self.queue.is_built_in()
    }
}
