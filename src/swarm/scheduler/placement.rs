//! Placement of one task group: spreads its tasks over the preference tree, then over the nodes of each leaf.
//!
//! Nodes are scanned once per group, so the cost per task does not grow with the cluster. Each assignment is written to
//! the transaction and the node cache immediately, so later groups see it.
//!
//! Source: control-plane.md §3.5, §3.7; SwarmKit's `scheduleTaskGroup` and what it calls.

use super::filter::Pipeline;
use super::mirror::Mirror;
use super::policy::Selection;
use super::preference::{Candidate, DecisionTree, Leaf};
use super::rank::{Load, Rank};
use super::ranking::{Ranking, ScoreErrors, zone};
use super::{ASSIGNED, Policy, Ties};
use crate::engine::Stream;
use crate::swarm::object::{NodeKey, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Decision, Key, Transaction};
use std::cmp::Reverse;
use std::collections::binary_heap::PeekMut;
use std::collections::{BTreeSet, BinaryHeap};
use std::sync::Arc;

/// The state of scheduling one task group.
pub(super) struct Placement<'a, 'b, 's> {
    pub(super) mirror: &'a mut Mirror,
    pub(super) tx: &'a mut Transaction<'s>,
    pub(super) ties: &'a mut Ties,
    pub(super) ranking: Ranking,
    pub(super) score_errors: &'a mut Option<ScoreErrors>,
    /// The random stream for randomised policies.
    pub(super) rng: &'a mut Option<Stream>,
    /// The filters for one representative task of the group.
    pub(super) pipeline: Pipeline,
    /// The tasks to place, which share a service and spec version.
    pub(super) tasks: &'b [TaskKey],
    /// How many of `tasks` have been assigned.
    pub(super) placed: usize,
    pub(super) service: ServiceKey,
    /// How many nodes passed the filters during the scan.
    pub(super) candidates: u32,
    /// How many nodes each filter rejected during the scan.
    pub(super) rejections: [u16; 7],
}

impl Placement<'_, '_, '_> {
    /// Places as many tasks as possible. `task` is a representative of the group.
    pub(super) fn run(&mut self, task: &Task) {
        let mut tree = self.build_tree(&task.spec.preferences);
        self.rejections = self.pipeline.total_rejections();
        self.spread(&mut tree, 0, self.tasks.len() as i64);
    }

    /// Builds the decision tree in one scan, keeping the best N nodes per leaf for a group of N tasks.
    fn build_tree(&mut self, preferences: &[Arc<str>]) -> DecisionTree {
        let selection = self.ranking.policy.selection();
        let mut tree = DecisionTree::new();
        let order = self.ties.nodes(&self.mirror.order, &self.mirror.slots);
        let natural = self.ties.are_natural() || selection != Selection::Level;
        let counts = self.mirror.service_counts(self.service);
        // Keep every node if the policy is random, or if an assignment changes the ranks of other nodes.
        let needs_all = selection == Selection::Random || self.ranking.policy.reads_zone_replicas();
        let max_per_leaf = if needs_all { usize::MAX } else { self.tasks.len() };
        // Fast path without preferences: once the only leaf is full, skip nodes whose load alone shows that they cannot
        // beat its worst node.
        let mut cutoff = None;
        for (position, &key) in order.iter().enumerate() {
            let of_service = counts.get(key.index()).copied().unwrap_or(0);
            let load = Load { of_service, active: self.mirror.active(key) };
            if selection == Selection::Level && cutoff.is_some_and(|cutoff| load.rank_lower_bound() >= cutoff) {
                continue;
            }
            let Some(info) = self.mirror.nodes.get(key) else { continue };
            let leaf = tree.descend(preferences, &info.node, of_service);
            let rank = self.ranking.rank(info, load);
            // Count score errors only for nodes that pass the filters.
            if rank.is_last()
                && let Some(first) = self.ranking.error(info, load)
                && self.pipeline.clone().process(info, of_service)
            {
                self.score_errors.get_or_insert(ScoreErrors { count: 0, first, at: self.tx.now() }).count += 1;
            }
            let candidate = Candidate::new(rank, if natural { position } else { 0 }, key);
            if leaf.len() < max_per_leaf {
                if self.pipeline.process(info, of_service) {
                    self.candidates += 1;
                    leaf.push(candidate);
                }
            } else if leaf.worst().is_some_and(|worst| candidate.rank < worst.rank)
                && self.pipeline.process(info, of_service)
            {
                self.candidates += 1;
                leaf.replace_worst(candidate);
            }
            if preferences.is_empty() && leaf.len() >= max_per_leaf {
                cutoff = leaf.worst().map(|worst| worst.rank);
            }
        }
        tree
    }

    /// Places about `wanted` tasks under a branch, and returns the number placed.
    ///
    /// Two SwarmKit quirks are preserved for the case where a branch already exceeds its share. The target level is
    /// then too high for the other branches, so the first of them gets too many tasks; and an inner branch may place
    /// more than `wanted`.
    fn spread(&mut self, tree: &mut DecisionTree, branch: usize, wanted: i64) -> i64 {
        if tree.branches[branch].children.is_empty() {
            return self.fill(&mut tree.branches[branch].leaf, wanted);
        }
        let mut children = tree.branches[branch].children.clone();
        if !self.ties.are_natural() {
            // Start from insertion order.
            children.sort_unstable();
        }
        let mut full = BTreeSet::new();
        let mut usable = i64::from(tree.branches[branch].tasks);
        let mut placed = 0;
        let mut progress = true;
        while placed != wanted && full.len() != children.len() && progress {
            let open_branches = (children.len() - full.len()) as i64;
            // As in SwarmKit, both can be negative once `placed` exceeds `wanted`.
            let (target, mut remainder) =
                ((usable + wanted - placed) / open_branches, (usable + wanted - placed) % open_branches);
            progress = false;
            let mut round = children.clone();
            self.ties.map_order(&mut round, false);
            for child in round {
                let existing = i64::from(tree.branches[child].tasks);
                if full.contains(&child) || existing > target || (existing == target && remainder <= 0) {
                    continue;
                }
                progress = true;
                let share = target - existing + i64::from(remainder > 0);
                let placed_in_child = self.spread(tree, child, share);
                placed += placed_in_child;
                if placed_in_child < share {
                    usable -= existing;
                    full.insert(child);
                } else {
                    remainder -= i64::from(remainder > 0);
                }
            }
        }
        placed
    }

    /// Places up to `wanted` tasks on the nodes of a leaf, and returns the number placed.
    fn fill(&mut self, leaf: &mut Leaf, wanted: i64) -> i64 {
        if self.ranking.policy.reads_zone_replicas() {
            // Other branches may have placed tasks in the same zones.
            leaf.refresh();
        }
        leaf.order(|node| self.passes(node).then(|| self.rank(node)));
        let nodes = &mut leaf.nodes;
        let count = nodes.len();
        if count == 0 {
            return 0;
        }
        match self.ranking.policy.selection() {
            Selection::Level => {}
            Selection::Random => return self.fill_at_random(nodes, wanted),
            Selection::Greedy => return self.fill_greedily(nodes, wanted),
        }
        let (mut index, mut placed) = (0, 0);
        while self.placed < self.tasks.len() {
            let node = &mut nodes[index % count];
            self.assign(self.tasks[self.placed], node.node);
            node.rank = self.rank(node.node);
            self.placed += 1;
            placed += 1;
            if placed == wanted {
                break;
            }
            // The first pass stays on a node until the next one ranks better, which levels the load. Later passes are
            // round-robin.
            if index + 1 >= count || nodes[index + 1].rank < nodes[index].rank {
                index += 1;
            }
            let mut tried = 0;
            while nodes[index % count].full || !self.passes(nodes[index % count].node) {
                nodes[index % count].full = true;
                index += 1;
                tried += 1;
                if tried == count {
                    return placed;
                }
            }
        }
        placed
    }

    /// Places each task on a random node, or under power-of-two on the better of two.
    fn fill_at_random(&mut self, nodes: &[Candidate], wanted: i64) -> i64 {
        let mut open: Vec<NodeKey> = nodes.iter().map(|candidate| candidate.node).collect();
        let mut placed = 0;
        while placed < wanted && self.placed < self.tasks.len() {
            let Some(mut node) = self.pick_random(&mut open) else { break };
            if let Policy::PowerOfTwo = self.ranking.policy
                && let Some(second) = self.pick_random(&mut open)
                && self.rank(second) < self.rank(node)
            {
                node = second;
            }
            self.assign(self.tasks[self.placed], node);
            self.placed += 1;
            placed += 1;
        }
        placed
    }

    /// Picks a random node that passes the filters, removing any that fail from `open`.
    fn pick_random(&mut self, open: &mut Vec<NodeKey>) -> Option<NodeKey> {
        while !open.is_empty() {
            let index = self.rng.as_mut().map_or(0, |rng| rng.below(open.len() as u64) as usize);
            if self.passes(open[index]) {
                return Some(open[index]);
            }
            open.swap_remove(index);
        }
        None
    }

    /// Places each task on the currently best node, like Swarm Classic, which had no task groups.
    fn fill_greedily(&mut self, nodes: &[Candidate], wanted: i64) -> i64 {
        let mut open: BinaryHeap<_> = nodes.iter().cloned().map(Reverse).collect();
        let mut placed = 0;
        while placed < wanted && self.placed < self.tasks.len() {
            let Some(mut best) = open.peek_mut() else { break };
            if !self.passes(best.0.node) {
                PeekMut::pop(best);
                continue;
            }
            self.assign(self.tasks[self.placed], best.0.node);
            let node = best.0.node;
            best.0.rank = self.rank(node);
            drop(best);
            if self.ranking.policy.reads_zone_replicas() {
                let zone_of = |node| self.mirror.nodes.get(node).map(|info| zone(&info.node));
                let (mut all, changed) = (open.into_vec(), zone_of(node));
                for Reverse(other) in all.iter_mut().filter(|other| zone_of(other.0.node) == changed) {
                    other.rank = self.rank(other.node);
                }
                open = all.into();
            }
            self.placed += 1;
            placed += 1;
        }
        placed
    }

    fn load(&self, node: NodeKey) -> Load {
        self.mirror.load(self.service, node)
    }

    fn rank(&self, node: NodeKey) -> Rank {
        self.ranking.rank_in(self.mirror, node)
    }

    fn passes(&mut self, node: NodeKey) -> bool {
        let of_service = self.load(node).of_service;
        let info = self.mirror.nodes.get(node).expect("nodes stay while a turn is held");
        self.pipeline.process(info, of_service)
    }

    pub(super) fn assign(&mut self, key: TaskKey, node: NodeKey) {
        let stored = self.tx.state().tasks.get(key).expect("the group was drawn from this state");
        let mut task = stored.with_state(TaskState::Assigned, ASSIGNED, self.tx.now());
        task.status.applied_at = self.tx.now();
        let info = self.mirror.nodes.get(node).expect("nodes stay while a turn is held");
        task.assigned_generic = info.claim(&task.spec).unwrap_or_default().into();
        task.node_id = Some(info.node.id);
        task.node = Some(node);
        self.ranking.add_replicas(&info.node, 1);
        let Load { of_service, active } = self.load(node);
        let decision = Decision {
            at: self.tx.now(),
            candidates: self.candidates,
            of_service,
            active,
            stopped: self.rejections,
            policy: self.ranking.definition.clone(),
        };
        self.mirror.hold(&task);
        self.tx.put_task(task, ChangeReason::Placed(decision));
    }
}
