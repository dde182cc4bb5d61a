//! The rebalancer: a leader loop that moves running replicas to nodes that the scheduling policy ranks higher.
//!
//! Swarm has no such loop, so it is off by default. A move works like a drain: the old task stops, then its replacement
//! starts. Global services, jobs and services that are being updated are left alone.

use super::component::{Ids, LeaderTimer, Outbox};
use super::object::{Mode, Service, ServiceKey, Task, TaskState};
use super::orchestrator::{DirtyTest, Orchestrators};
use super::scheduler::{MovePlanner, Scheduler};
use super::store::{Event, State, Transaction};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Time between rounds after a join. The first round waits too, so that Pending tasks get the new node first.
const JOIN_INTERVAL: Duration = Duration::from_secs(1);

/// When the rebalancer runs, and how much it may disrupt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rebalancing {
    /// Run until nothing improves whenever a node becomes Ready and Active.
    pub(crate) on_join: bool,
    /// Run one round at this interval.
    pub(crate) every: Option<Duration>,
    /// No move may leave a service with more unavailable replicas than this.
    pub(crate) budget: u32,
}

impl Default for Rebalancing {
    fn default() -> Self {
        Self { on_join: false, every: None, budget: 1 }
    }
}

impl Rebalancing {
    pub(crate) fn is_on(self) -> bool {
        self.on_join || self.every.is_some()
    }

    /// The arguments of the `rebalance` command that selects it.
    pub(crate) fn arguments(self) -> Vec<String> {
        if !self.is_on() {
            return vec!["off".to_owned()];
        }
        let mut arguments = Vec::new();
        if self.on_join {
            arguments.push("on-join".to_owned());
        }
        arguments.extend(self.every.map(|every| format!("every={every}")));
        if self.budget != Self::default().budget {
            arguments.push(format!("budget={}", self.budget));
        }
        arguments
    }

    pub(crate) fn description(self) -> Text {
        let budget = self.budget;
        match (self.on_join, self.every) {
            (false, None) => t!(rebalance_off),
            (true, None) => t!(rebalance_on_join, budget),
            (false, Some(every)) => t!(rebalance_periodic, every, budget),
            (true, Some(every)) => t!(rebalance_both, every, budget),
        }
    }
}

/// The rebalancer of one leader.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rebalancer {
    config: Rebalancing,
    next_periodic: Option<Time>,
    next_after_join: Option<Time>,
    /// Services still being rebalanced after a join, with the slots already moved. Moving each slot only once ends the
    /// process even under a score that never settles.
    after_join: BTreeMap<ServiceKey, BTreeSet<u32>>,
    /// Moves in the write that is being committed.
    proposed: u64,
}

impl Rebalancer {
    pub(crate) fn configure(&mut self, config: Rebalancing, now: Time, out: &mut Outbox) {
        let next_periodic = config.every.map(|every| set_timer(now, every, out));
        *self = Self { config, next_periodic, proposed: self.proposed, ..Self::default() };
    }

    pub(crate) fn watch(&mut self, event: &Event, state: &State, now: Time, out: &mut Outbox) {
        if self.config.on_join
            && let Event::Node { old, new: Some(new) } = event
            && new.is_ready()
            && !old.as_ref().is_some_and(|old| old.is_ready())
        {
            self.after_join = state.services.values().map(|service| (service.key, BTreeSet::new())).collect();
            self.next_after_join.get_or_insert_with(|| set_timer(now, JOIN_INTERVAL, out));
        }
    }

    /// Whether a round is due, so that the rebalancer needs the write turn.
    pub(crate) fn is_due(&self, now: Time) -> bool {
        [self.next_periodic, self.next_after_join].into_iter().flatten().any(|at| at <= now)
    }

    /// Runs a round if one is due.
    pub(crate) fn write(
        &mut self,
        scheduler: &mut Scheduler,
        orchestrators: &mut Orchestrators,
        tx: &mut Transaction,
        ids: &mut Ids,
        out: &mut Outbox,
    ) {
        let now = tx.now();
        if !self.is_due(now) {
            return;
        }
        let periodic = self.next_periodic.is_some_and(|at| at <= now);
        let mut after_join = std::mem::take(&mut self.after_join);
        let mut planner = MovePlanner::new(scheduler, tx.state(), now);
        for service in tx.state().services.values().cloned().collect::<Vec<_>>() {
            let Mode::Replicated { replicas } = service.spec.mode else { continue };
            let mut moved = after_join.remove(&service.key);
            if !(periodic || moved.is_some()) || orchestrators.is_updating(service.key) {
                continue;
            }
            let mut tasks = available(&service, tx.state());
            let unavailable = (replicas as usize).saturating_sub(tasks.len());
            tasks.retain(|task| periodic || moved.as_ref().is_none_or(|moved| !moved.contains(&task.slot)));
            for _ in unavailable..self.config.budget as usize {
                let Some((old, node)) = planner.best_move(&tasks) else { break };
                let new = orchestrators.migrate(&service, &old, tx, ids, out);
                planner.record(&old, &new, node);
                tasks.retain(|task| task.key != old.key);
                if let Some(moved) = &mut moved {
                    moved.insert(old.slot);
                }
                self.proposed += 1;
            }
            if let Some(moved) = moved
                && tx.state().tasks_of_service(service.key).any(|task| is_starting(task))
            {
                self.after_join.insert(service.key, moved);
            }
        }
        if periodic {
            self.next_periodic = self.config.every.map(|every| set_timer(now, every, out));
        }
        self.next_after_join = (!self.after_join.is_empty()).then(|| set_timer(now, JOIN_INTERVAL, out));
    }

    /// The write is committed. Returns the number of moves in it.
    pub(crate) fn written(&mut self) -> u64 {
        std::mem::take(&mut self.proposed)
    }
}

/// Sets a timer and returns its deadline. It reuses the scheduler's timer, since the scheduler ignores spurious ones.
fn set_timer(now: Time, after: Duration, out: &mut Outbox) -> Time {
    let at = now.saturating_add(after);
    out.set_timer(at, LeaderTimer::Scheduler);
    at
}

/// The replicas that are Running. Outdated ones are excluded: moving one would advance a paused update.
fn available(service: &Service, state: &State) -> Vec<Arc<Task>> {
    let mut outdated = DirtyTest::new(service, state);
    let runs = |task: &&Arc<Task>| {
        (task.desired, task.status.state) == (TaskState::Running, TaskState::Running)
            && task.node.and_then(|node| state.nodes.get(node)).is_some_and(|node| !node.is_invalid())
            && !outdated.is_task_dirty(task)
    };
    state.tasks_of_service(service.key).filter(runs).cloned().collect()
}

fn is_starting(task: &Task) -> bool {
    task.desired <= TaskState::Running && task.status.state < TaskState::Running && task.status.err.is_none()
}
