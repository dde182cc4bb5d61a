//! A placement decision as data for the Scheduler view: the filter result, score and rank of each node.

use super::{Placement, earlier_in_turn, scheduler, spread};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::swarm::object::{NodeKey, TaskKey};
use crate::swarm::scheduler::{NodeVerdict, Policy, ScorePart, Verdict};
use crate::swarm::store::State;
use crate::swarm::world::World;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The scheduler's evaluation of each node for one task.
#[derive(Clone, Debug)]
pub(crate) struct NodeScores {
    pub(crate) task: TaskKey,
    /// The name of the policy that decided.
    pub(crate) policy: String,
    /// The scores count the task's own reservation, which `state` lacks.
    pub(crate) includes_task: bool,
    /// The time of the decision, or `None` while the task is Pending.
    pub(crate) decided: Option<Time>,
    /// The store as the scheduler saw it, with the earlier placements of the same round.
    pub(crate) state: Arc<State>,
    /// The world just before the decision, if there was one.
    pub(crate) world: Option<Arc<World>>,
    pub(crate) selected: Option<NodeKey>,
    pub(crate) verdicts: BTreeMap<NodeKey, Verdict>,
    pub(crate) parts: Vec<ScorePart>,
    /// The values of `parts`.
    pub(crate) scores: BTreeMap<NodeKey, Result<Vec<String>, String>>,
    /// How the node was selected, if the scores alone did not decide.
    pub(crate) tie_break: Option<Text>,
    /// Why each rejected node failed its filter.
    pub(crate) obstacles: BTreeMap<NodeKey, Text>,
}

impl NodeScores {
    /// Computes the scores. `world` is the state just before the decision, or the current state for a Pending task.
    /// Tasks of global services are not scored.
    pub(crate) fn of(world: &World, placement: &Placement) -> Option<Self> {
        Self::compute(world, placement.task, Some(placement))
    }

    /// The scores that one more replica like this task would get now.
    pub(crate) fn of_next_replica(world: &World, task: TaskKey) -> Option<Self> {
        Self::compute(world, task, None)
    }

    fn compute(world: &World, task: TaskKey, placement: Option<&Placement>) -> Option<Self> {
        let (scheduler, state) = scheduler(world)?;
        let stored = state.tasks.get(task)?;
        if placement.is_some() && stored.node.is_some() {
            return None;
        }
        let mut unassigned = stored.clone();
        Arc::make_mut(&mut unassigned).node = None;
        let task = &unassigned;
        let made = placement.and_then(|placement| placement.made.as_ref());
        let earlier = placement.map(|placement| earlier_in_turn(world, state, placement)).unwrap_or_default();
        let mut verdicts = scheduler.explain_after(&earlier, state, task, world.now());
        if !task.spec.preferences.is_empty() {
            spread::rank_within_branches(&mut verdicts);
        }
        let policy = world.env.policy.clone();
        let mut parts = policy.score_parts();
        let mut scores = scheduler.scores(&earlier, state, task, world.now());
        // Swarm's count of failures is usually zero on every node.
        if policy == Policy::Swarm && scores.values().flatten().all(|values| values[0] == "0") {
            parts.remove(0);
            scores.values_mut().flatten().for_each(|values| drop(values.remove(0)));
        }
        let selected = made.and_then(|made| made.key);
        let tie_break = match selected {
            None => None,
            Some(_) if scheduler.nominated_node(task.key) == selected => Some(t!(score_by_rebalancer)),
            Some(_) if policy.draws_nodes() => Some(t!(score_drawn)),
            Some(_) if !task.spec.preferences.is_empty() => Some(t!(score_by_preference)),
            Some(node) => tie_break(world, &verdicts, node).or_else(|| {
                let winner = verdicts.iter().find(|verdict| verdict.node == node)?;
                let by_tasks = scheduler.won_by_fewer_tasks(&earlier, state, task, &verdicts, winner, world.now());
                by_tasks.then(|| t!(score_tie_by_tasks))
            }),
        };
        Some(Self {
            task: task.key,
            policy: policy.name().to_owned(),
            includes_task: policy.scores_with_task(),
            world: made.map(|_| Arc::new(world.clone())),
            decided: made.map(|made| made.decision.at),
            state: Arc::new(scheduler.state_after(&earlier, state)),
            selected,
            verdicts: verdicts.iter().map(|verdict| (verdict.node, verdict.verdict)).collect(),
            parts,
            scores,
            tie_break,
            obstacles: scheduler.rejection_details(&earlier, state, task),
        })
    }
}

/// Why `selected` won, unless it was the only best node. `verdicts` are in the order of the node names.
fn tie_break(world: &World, verdicts: &[NodeVerdict], selected: NodeKey) -> Option<Text> {
    let best: Vec<NodeKey> = verdicts.iter().filter(|it| it.verdict == Verdict::Rank(1)).map(|it| it.node).collect();
    let count = best.len();
    match best.iter().position(|node| *node == selected) {
        Some(_) if count == 1 => None,
        Some(_) if world.env.settings.shuffle_ties => Some(t!(score_tie_random, count)),
        Some(0) => Some(t!(score_tie_by_name, count)),
        // Swarm ranks the nodes once for the replicas that it places together, and then takes them in turn.
        _ => Some(t!(score_round_robin)),
    }
}
