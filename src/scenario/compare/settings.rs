//! A complete choice of scheduling settings as a candidate, and as the argument of `--policy` that names it.

use super::Candidate;
use crate::session::rerun::Pinned;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{Policy, QueueOrder, Strategy};
use crate::swarm::world::World;

/// A policy, a queue order and a rebalancer.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Settings {
    strategy: Strategy,
    queue: QueueOrder,
    rebalancing: Rebalancing,
}

impl Settings {
    /// Those of Docker Swarm.
    pub(crate) fn swarm() -> Self {
        Self { strategy: Strategy::Docker(Policy::Swarm), queue: QueueOrder::Off, rebalancing: Rebalancing::default() }
    }

    pub(crate) fn of(world: &World) -> Self {
        let scheduling = &world.env.scheduling;
        Self { strategy: world.env.strategy(), queue: scheduling.queue.clone(), rebalancing: scheduling.rebalancing }
    }

    /// These settings, except for those that are pinned.
    pub(crate) fn with(self, pinned: Pinned) -> Self {
        Self {
            strategy: pinned.strategy.unwrap_or(self.strategy),
            queue: pinned.queue.unwrap_or(self.queue),
            rebalancing: pinned.rebalancing.unwrap_or(self.rebalancing),
        }
    }

    /// What must be set in a scenario that has the settings `own`. A feature that is off in both is left out.
    fn changes_to(&self, own: &Self) -> Pinned {
        let mut changes = Pinned { strategy: Some(self.strategy.clone()), ..Pinned::default() };
        if self.queue.is_on() || own.queue.is_on() {
            changes.queue = Some(self.queue.clone());
        }
        if self.rebalancing.is_on() || own.rebalancing.is_on() {
            changes.rebalancing = Some(self.rebalancing);
        }
        changes
    }

    /// The candidate that gives these settings to a scenario that has the settings `own`.
    pub(crate) fn candidate(&self, own: &Self) -> Candidate {
        Candidate::of(&self.changes_to(own))
    }

    /// The argument of `--policy` for [`Self::candidate`]: its name, or its commands if they define an expression.
    pub(crate) fn argument(&self, own: &Self) -> String {
        let Candidate { name, commands } = self.candidate(own);
        let is_built_in = !matches!(self.strategy, Strategy::Custom { .. }) && self.queue.is_built_in();
        if is_built_in { name } else { commands.join("; ") }
    }
}

impl Candidate {
    /// The candidate that makes these settings. Its name has the form `POLICY+OPTION`.
    pub(crate) fn of(settings: &Pinned) -> Self {
        let mut words = vec![settings.strategy.as_ref().map_or(Self::SCENARIO, Strategy::name).to_owned()];
        let mut commands = Vec::from_iter(settings.strategy.iter().map(|it| format!("policy {}", it.definition())));
        if let Some(order) = &settings.queue {
            // A plain `off` is that of the rebalancer.
            words.push(if order.is_on() { order.words().join("+") } else { "queue=off".to_owned() });
            commands.push(order.command());
        }
        if let Some(rebalancing) = settings.rebalancing {
            words.extend(rebalancing.arguments());
            commands.push(format!("rebalance {}", rebalancing.arguments().join(" ")));
        }
        Self { name: words.join("+"), commands }
    }
}
