//! The lab's choice of scheduling policy and rebalancer, which applies to whichever manager leads.

use super::autoscaling::AutoscalerClient;
use super::event::ClientId;
use super::record::TraceEvent;
use super::{DaemonState, Env, Host, World};
use crate::engine::{Duration, Time};
use crate::swarm::manager::Manager;
use crate::swarm::manager::context::Context;
use crate::swarm::object::Resources;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{Policy, QueueOrder, ScoreErrors};
use crate::swarm::store::ChangeReason;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The scheduling settings besides [`Env::policy`], and their counts.
#[derive(Clone, Debug)]
pub(crate) struct Scheduling {
    /// When the usage in the policy is out of date. It is [`Time::MAX`] unless the policy reads it.
    next_sample: Time,
    pub(crate) queue: QueueOrder,
    pub(crate) rebalancing: Rebalancing,
    /// Committed moves by the rebalancer.
    pub(crate) migrations: u64,
    pub(crate) score_errors: Option<ScoreErrors>,
    pub(super) autoscalers: BTreeMap<ClientId, AutoscalerClient>,
}

impl Default for Scheduling {
    fn default() -> Self {
        Self {
            next_sample: Time::MAX,
            queue: QueueOrder::default(),
            rebalancing: Rebalancing::default(),
            migrations: 0,
            score_errors: None,
            autoscalers: BTreeMap::new(),
        }
    }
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
    /// Must be called after the policy or the rules have changed.
    pub(super) fn apply_tie_rule(&mut self) {
        if let Policy::Custom { spreads_ties, .. } = &mut self.policy {
            *spreads_ties = self.rules.equal_scores_spread;
        }
    }
}

impl Host {
    /// The bytes that its containers use, as `docker stats` reports them.
    pub(crate) fn memory_in_use(&self, at: Time) -> i64 {
        if self.daemon == DaemonState::Off {
            return 0;
        }
        self.engine.containers.values().map(|container| container.memory_in_use(at)).fold(0, i64::saturating_add)
    }
}

impl World {
    pub(super) fn set_policy(&mut self, policy: Policy) {
        self.env.policy = policy;
        self.env.apply_tie_rule();
        self.sample_usage();
    }

    /// Must be called before each event and input, so that a sample does not depend on which heartbeats are skipped.
    #[inline]
    pub(super) fn sample_usage_if_due(&mut self, now: Time) {
        if now >= self.env.scheduling.next_sample {
            self.sample_usage();
        }
    }

    /// Tells a score what the hosts used when the current second began, if it reads that.
    #[cold]
    fn sample_usage(&mut self) {
        self.env.scheduling.next_sample = Time::MAX;
        let Policy::Custom { name, scorer, spreads_ties, .. } = self.env.policy.clone() else { return };
        if !scorer.reads_usage() {
            return;
        }
        let second = Time::ZERO + Duration::from_secs((self.now() - Time::ZERO).as_secs());
        let mut usage = BTreeMap::new();
        for host in &self.hosts {
            let used = Resources { nano_cpus: self.host_cpu_cores(host.id), memory_bytes: host.memory_in_use(second) };
            usage.insert(host.id, used);
        }
        self.env.policy = Policy::Custom { name, scorer, usage: Arc::new(usage), spreads_ties };
        self.env.scheduling.next_sample = second + Duration::from_secs(1);
    }

    pub(super) fn set_queue_order(&mut self, order: QueueOrder) {
        let old = std::mem::replace(&mut self.env.scheduling.queue, order);
        if old.is_blocking() && old != self.env.scheduling.queue {
            self.configure_managers(Manager::unblock_queue);
        }
    }

    pub(super) fn set_rebalancing(&mut self, rebalancing: Rebalancing) {
        if std::mem::replace(&mut self.env.scheduling.rebalancing, rebalancing) != rebalancing {
            self.configure_managers(Manager::configure_rebalancer);
        }
    }

    fn configure_managers(&mut self, configure: fn(&mut Manager, &mut Context<'_>)) {
        self.wake_all();
        for host in self.hosts.iter_mut().filter(|host| host.manager.is_some()) {
            Arc::make_mut(host).with_manager(&mut self.env, configure);
        }
    }
}

impl TraceEvent {
    /// Whether this is the rebalancer stopping a task or creating its replacement.
    pub(crate) fn is_migration(&self) -> bool {
        matches!(self, TraceEvent::Task { why: ChangeReason::Rebalanced, .. })
    }
}
