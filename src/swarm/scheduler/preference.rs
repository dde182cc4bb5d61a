//! The decision tree for placement preferences. Tasks are spread over its branches, and its leaves hold the candidate
//! nodes.
//!
//! A node's path is its values for the preferred labels, outermost first; a missing label forms its own branch. A
//! branch counts the service's active tasks on *all* its nodes, including those that fail the filters. Without
//! preferences the tree is a single leaf.
//!
//! Source: control-plane.md §3.5, "Candidate collection"; SwarmKit's `nodeset.go`, `nodeheap.go`, `decision_tree.go`.

use super::natural::natural_cmp;
use super::rank::Rank;
use crate::swarm::object::constraint::label_of;
use crate::swarm::object::{Node, NodeKey};
use std::cmp::Ordering;
use std::sync::Arc;

/// The decision tree. Branch 0 is the root.
#[derive(Debug)]
pub(super) struct DecisionTree {
    pub(super) branches: Vec<Branch>,
}

/// An inner branch with children, or a leaf with candidates.
#[derive(Debug, Default)]
pub(super) struct Branch {
    value: Box<str>,
    /// Number of the service's active tasks in this subtree, *excluding* those placed in this tick.
    pub(super) tasks: u32,
    /// Child branches, in natural order of their label values.
    pub(super) children: Vec<usize>,
    pub(super) leaf: Leaf,
}

/// The best nodes of a leaf: a heap with the worst on top during collection, then sorted best first.
///
/// The heap operations determine the order of tied nodes, so they mirror Go's `container/heap` exactly.
#[derive(Debug, Default)]
pub(super) struct Leaf {
    pub(super) nodes: Vec<Candidate>,
    used: bool,
}

/// A node that passed the filters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Candidate {
    pub(super) rank: Rank,
    /// Tie-breaker: the node's position in natural order. Always 0 when ties are resolved as in SwarmKit.
    position: u32,
    pub(super) node: NodeKey,
    /// The node has failed a filter since it was collected.
    pub(super) full: bool,
}

impl Candidate {
    pub(super) fn new(rank: Rank, position: usize, node: NodeKey) -> Self {
        let position = u32::try_from(position).expect("limits keep every table below 2^32 rows");
        Self { rank, position, node, full: false }
    }
}

impl Ord for Candidate {
    fn cmp(&self, other: &Self) -> Ordering {
        (self.rank, self.position).cmp(&(other.rank, other.position))
    }
}

impl PartialOrd for Candidate {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Leaf {
    pub(super) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// The worst node. Valid only during collection.
    pub(super) fn worst(&self) -> Option<&Candidate> {
        self.nodes.first()
    }

    /// Adds a candidate to the heap.
    pub(super) fn push(&mut self, candidate: Candidate) {
        self.nodes.push(candidate);
        let mut at = self.nodes.len() - 1;
        while at > 0 && self.nodes[(at - 1) / 2] < self.nodes[at] {
            self.nodes.swap(at, (at - 1) / 2);
            at = (at - 1) / 2;
        }
    }

    /// Replaces the worst candidate with a better one.
    pub(super) fn replace_worst(&mut self, candidate: Candidate) {
        self.nodes[0] = candidate;
        self.sift_down(0, self.nodes.len());
    }

    /// Makes the next [`order`](Self::order) rank the nodes again.
    pub(super) fn refresh(&mut self) {
        self.used = true;
    }

    /// Sorts the nodes, best first. If the leaf was used before, `rerank` first re-ranks each node, or drops it by
    /// returning `None`.
    pub(super) fn order(&mut self, mut rerank: impl FnMut(NodeKey) -> Option<Rank>) {
        if std::mem::replace(&mut self.used, true) {
            let mut at = 0;
            while let Some(candidate) = self.nodes.get_mut(at) {
                candidate.full = false;
                match rerank(candidate.node) {
                    Some(rank) => {
                        candidate.rank = rank;
                        at += 1;
                    }
                    None => {
                        self.nodes.swap_remove(at);
                    }
                }
            }
            for at in (0..self.nodes.len() / 2).rev() {
                self.sift_down(at, self.nodes.len());
            }
        }
        for end in (1..self.nodes.len()).rev() {
            self.nodes.swap(0, end);
            self.sift_down(0, end);
        }
    }

    /// Sifts the element at `at` down within the first `end` elements of the heap.
    fn sift_down(&mut self, mut at: usize, end: usize) {
        loop {
            let mut child = 2 * at + 1;
            if child >= end {
                return;
            }
            if child + 1 < end && self.nodes[child] < self.nodes[child + 1] {
                child += 1;
            }
            if self.nodes[at] >= self.nodes[child] {
                return;
            }
            self.nodes.swap(at, child);
            at = child;
        }
    }
}

impl DecisionTree {
    pub(super) fn new() -> Self {
        Self { branches: vec![Branch::default()] }
    }

    /// Returns the node's leaf, creating branches as needed and adding the node's task count to each.
    pub(super) fn descend(&mut self, preferences: &[Arc<str>], node: &Node, of_service: u32) -> &mut Leaf {
        let mut at = 0;
        self.branches[at].tasks += of_service;
        for value in preferences.iter().filter_map(|descriptor| label_of(descriptor, node)) {
            at = self.child(at, value);
            self.branches[at].tasks += of_service;
        }
        &mut self.branches[at].leaf
    }

    fn child(&mut self, parent: usize, value: &str) -> usize {
        let children = &self.branches[parent].children;
        match children.binary_search_by(|&child| natural_cmp(&self.branches[child].value, value)) {
            Ok(index) => children[index],
            Err(index) => {
                let child = self.branches.len();
                self.branches.push(Branch { value: value.into(), ..Branch::default() });
                self.branches[parent].children.insert(index, child);
                child
            }
        }
    }
}
