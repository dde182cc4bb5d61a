//! The lab's choice of scheduling policy and rebalancer, which applies to whichever manager leads.

use super::autoscaling::AutoscalerClient;
use super::event::ClientId;
use super::record::TraceEvent;
use super::{Env, Fault, World};
use crate::engine::Time;
use crate::swarm::manager::Manager;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{ScoreErrors, Strategy};
use crate::swarm::store::ChangeReason;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Scheduling settings and history that the public [`Env::policy`] cannot express.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scheduling {
    /// The exact policy, of which [`Env::policy`] holds the family.
    pub(super) strategy: Option<Strategy>,
    /// The second in which the CPU use in `strategy` was measured.
    measured: Option<i64>,
    /// Each policy with the time of the first scheduler turn that used it.
    history: Arc<Vec<(Time, Strategy)>>,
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

    /// The policy behind an assignment that was committed at `time`. It may have been replaced since the decision.
    pub(crate) fn decided_by(&self, time: Time) -> Option<&Strategy> {
        self.history.iter().rev().find(|(since, _)| *since < time).map(|(_, strategy)| strategy)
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

    /// Records the policy of a scheduler turn that begins now, for [`Scheduling::decided_by`].
    pub(super) fn record_scheduler_turn(&mut self) {
        let strategy = self.strategy();
        if self.scheduling.history.last().is_none_or(|(_, last)| *last != strategy) {
            Arc::make_mut(&mut self.scheduling.history).push((self.kernel.now(), strategy));
        }
    }
}

impl World {
    /// Sets the policy and the rebalancer. `line` is the command, for the trace.
    pub(crate) fn set_scheduling(&mut self, strategy: Strategy, rebalancing: Rebalancing, line: &str) {
        self.fault(Fault::Policy(strategy.released_policy()), line).expect("a policy can be set in any state");
        (self.env.scheduling.strategy, self.env.scheduling.measured) = (Some(strategy), None);
        self.env.refresh_score_inputs();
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
