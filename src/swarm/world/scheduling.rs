//! The lab's choice of scheduling policy and rebalancer, which applies to whichever manager leads.

use super::autoscaling::AutoscalerClient;
use super::detail::Detail;
use super::event::ClientId;
use super::record::TraceEvent;
use super::{Env, World};
use crate::engine::Time;
use crate::swarm::manager::Manager;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{QueueOrder, ScoreErrors, Strategy};
use crate::swarm::store::ChangeReason;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Scheduling settings and counts that the public [`Env::policy`] cannot express.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scheduling {
    /// The exact policy, of which [`Env::policy`] holds the family.
    pub(super) strategy: Option<Strategy>,
    /// The second in which the CPU use in `strategy` was measured.
    measured: Option<i64>,
    /// The policy of the latest scheduler turn.
    last_used: Option<Strategy>,
    pub(crate) queue: QueueOrder,
    pub(crate) rebalancing: Rebalancing,
    /// Committed moves by the rebalancer.
    pub(crate) migrations: u64,
    pub(crate) score_errors: Option<ScoreErrors>,
    pub(super) autoscalers: BTreeMap<ClientId, AutoscalerClient>,
}

impl Scheduling {
    pub(super) fn add_score_errors(&mut self, errors: ScoreErrors) {
        match &mut self.score_errors {
            Some(total) => total.count += errors.count,
            None => self.score_errors = Some(errors),
        }
    }
}

impl Env {
    /// The current scheduling policy.
    pub(crate) fn strategy(&self) -> Strategy {
        Strategy::resolve(self.policy, self.scheduling.strategy.as_ref())
    }

    /// Gives a score that reads the nodes' CPU use the latest measurements.
    #[inline]
    pub(super) fn refresh_score_inputs(&mut self) {
        let Some(Strategy::Custom { scorer, cpu_used, .. }) = &mut self.scheduling.strategy else { return };
        let now = self.kernel.now();
        let second = (now - Time::ZERO).as_secs();
        if self.scheduling.measured.replace(second) != Some(second) && scorer.reads_cpu_use() {
            *cpu_used = Arc::new(self.asking.servers.hosts().map(|(host, cpu)| (host, cpu.meter.cores(now))).collect());
        }
    }

    /// Records the policy of a scheduler turn that begins now, for [`Self::decided_by`].
    pub(super) fn record_scheduler_turn(&mut self) {
        let strategy = self.strategy();
        if self.scheduling.last_used.as_ref() != Some(&strategy) {
            self.scheduling.last_used = Some(strategy.clone());
            self.record_detail(Detail::SchedulerTurn(strategy));
        }
    }

    pub(super) fn set_strategy(&mut self, strategy: Strategy) {
        self.policy = strategy.released_policy();
        (self.scheduling.strategy, self.scheduling.measured) = (Some(strategy), None);
        self.refresh_score_inputs();
    }
}

impl World {
    pub(super) fn set_rebalancing(&mut self, rebalancing: Rebalancing) {
        if std::mem::replace(&mut self.env.scheduling.rebalancing, rebalancing) != rebalancing {
            self.wake_all();
            for host in self.hosts.iter_mut().filter(|host| host.manager.is_some()) {
                Arc::make_mut(host).with_manager(&mut self.env, Manager::configure_rebalancer);
            }
        }
    }
}

impl TraceEvent {
    /// Whether this is the rebalancer stopping a task or creating its replacement.
    pub(crate) fn is_migration(&self) -> bool {
        matches!(self, TraceEvent::Task { why: ChangeReason::Surplus, by_node: false, .. })
    }
}
