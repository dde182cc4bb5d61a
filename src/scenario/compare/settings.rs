//! Converts between scheduling settings and the candidate that makes them.

use super::Candidate;
use crate::session::rerun::Pinned;
use crate::swarm::scheduler::Policy;

impl Candidate {
    /// The candidate that makes these settings. Its name has the form `POLICY+OPTION`.
    pub(crate) fn of(settings: &Pinned) -> Self {
        let mut words = vec![settings.policy.as_ref().map_or(Self::SCENARIO, Policy::name).to_owned()];
        let mut commands = Vec::from_iter(settings.policy.iter().map(|it| format!("policy {}", it.definition())));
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

    /// The settings that its commands make. Fails if one of them is not a scheduling command.
    pub(super) fn pinned(&self) -> Result<Pinned, String> {
        let line = self.commands.join("\n");
        Pinned::of_side(&line).map_err(|error| error.render(&line))
    }
}
