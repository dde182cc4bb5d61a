//! Finds running tasks for which the current policy prefers another node. Used only by the rebalancer.

use super::Scheduler;
use super::mirror::Mirror;
use super::neighbours::Services;
use super::rank::Rank;
use super::ranking::{Ranking, ScoreErrors};
use crate::engine::Time;
use crate::swarm::object::constraint::label_of;
use crate::swarm::object::{Node, NodeKey, Task, TaskKey, TaskState};
use crate::swarm::store::State;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Replicas in each enclosing placement-preference group, then the policy's rank. Lower is better.
type Cost = (Vec<u32>, Rank);

/// Plans one round of moves, each of which sees the effect of the earlier ones.
pub(crate) struct MovePlanner<'a> {
    scheduler: &'a mut Scheduler,
    /// The nodes once all stopping tasks are gone. Ranks use this, so that a move in progress is not counted twice.
    settled: Mirror,
    /// The nodes while stopping tasks still hold their resources. Filters use this.
    occupied: Mirror,
    services: Services,
    now: Time,
}

impl<'a> MovePlanner<'a> {
    pub(crate) fn new(scheduler: &'a mut Scheduler, state: &State, now: Time) -> Self {
        let nominated = std::mem::take(&mut scheduler.nominated);
        let mut planner = Self {
            settled: scheduler.mirror.clone(),
            occupied: scheduler.mirror.clone(),
            services: state.services.clone(),
            scheduler,
            now,
        };
        for task in state.tasks.values() {
            if task.desired > TaskState::Complete {
                planner.settled.release(task);
            } else if let Some(&node) = nominated.get(&task.key) {
                planner.nominate(task, node);
            }
        }
        planner
    }

    /// The worst-placed of one service's tasks that has a strictly better node, and the best such node.
    pub(crate) fn best_move(&mut self, tasks: &[Arc<Task>]) -> Option<(Arc<Task>, NodeKey)> {
        // Replicas on one node are interchangeable, so evaluate only one per node.
        let mut seen = BTreeSet::new();
        let mut sources = Vec::new();
        for task in tasks.iter().rev().filter(|task| seen.insert(task.node)) {
            sources.extend(self.cheapest(task, task.node.as_slice()).map(|(cost, _)| (Reverse(cost), task)));
        }
        sources.sort_by(|a, b| a.0.cmp(&b.0));
        let first = tasks.first()?;
        let filters = self.scheduler.pipeline_for(first.clone());
        let passes = |node: &NodeKey| {
            let replicas = self.occupied.load(first.service, *node).of_service;
            self.occupied.nodes.get(*node).is_some_and(|info| filters.first_failing(info, replicas).is_none())
        };
        let eligible: Vec<_> = self.occupied.order.iter().copied().filter(passes).collect();
        sources.into_iter().find_map(|(Reverse(current), task)| {
            let (cost, node) = self.cheapest(task, &eligible)?;
            (cost < current).then(|| (task.clone(), node))
        })
    }

    /// The best of `nodes` for `task`, as if it had not been placed yet.
    fn cheapest(&mut self, task: &Arc<Task>, nodes: &[NodeKey]) -> Option<(Cost, NodeKey)> {
        self.settled.release(task);
        let mirror = &self.settled;
        let Scheduler { policy, neighbours, .. } = &mut *self.scheduler;
        let ranking = Ranking::new(policy, task, mirror, &self.services, neighbours, self.now);
        let mut replicas = BTreeMap::new();
        if !task.spec.preferences.is_empty() {
            for (node, count) in mirror.replicas(task.service) {
                groups(task, node).for_each(|group| *replicas.entry(group).or_insert(0) += count);
            }
        }
        let (errors, now) = (&mut self.scheduler.score_errors, self.now);
        let costs = nodes.iter().filter_map(|&node| {
            let (info, rank) = (mirror.nodes.get(node)?, ranking.rank_in(mirror, node));
            if rank.is_last()
                && let Some(first) = ranking.error(info, mirror.load(task.service, node))
            {
                errors.get_or_insert(ScoreErrors { count: 0, first, at: now }).count += 1;
            }
            let groups = groups(task, &info.node);
            let counts: Vec<u32> = groups.map(|group| replicas.get(&group).copied().unwrap_or(0)).collect();
            Some(((counts, rank), node))
        });
        let best = costs.min_by(|a, b| a.0.cmp(&b.0));
        self.settled.hold(task);
        best
    }

    /// Records that `new` replaces `old` and is to be placed on `node`.
    pub(crate) fn record(&mut self, old: &Task, new: &Task, node: NodeKey) {
        self.settled.release(old);
        // The allocator has not given the replacement its ports yet.
        self.nominate(&Task { ports: old.ports.clone(), ..new.clone() }, node);
    }

    fn nominate(&mut self, task: &Task, node: NodeKey) {
        let generic = self.occupied.nodes.get(node).and_then(|info| info.claim(&task.spec)).unwrap_or_default();
        let placed = Task { node: Some(node), assigned_generic: generic.into(), ..task.clone() };
        self.settled.hold(&placed);
        self.occupied.hold(&placed);
        self.scheduler.nominated.insert(task.key, node);
    }
}

/// The placement-preference groups that contain `node`, outermost first, each as a path of label values.
fn groups<'a>(task: &Task, node: &'a Node) -> impl Iterator<Item = Vec<&'a str>> {
    let path: Vec<_> = task.spec.preferences.iter().filter_map(|label| label_of(label, node)).collect();
    (1..=path.len()).map(move |depth| path[..depth].to_vec())
}

impl Scheduler {
    /// The node that the rebalancer chose for a task that is not assigned yet.
    pub(crate) fn nominated_node(&self, task: TaskKey) -> Option<NodeKey> {
        self.nominated.get(&task).copied()
    }
}
