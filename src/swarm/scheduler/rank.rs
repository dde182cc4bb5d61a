//! Node ranking for Swarm mode's spread policy and for the Classic Swarm strategies.
//!
//! Only `swarm` exists in Swarm mode. The others come from Classic Swarm, the standalone proxy that preceded
//! Docker 1.12. Every policy ranks the nodes that passed the filters (`filter`), within one branch of the placement
//! preferences (`preference`).
//!
//! Source: control-plane.md §3.5, "Node comparison"; Classic Swarm's `scheduler/strategy`.

use super::MAX_SCORE_TERMS;
use super::node_info::NodeInfo;
use crate::swarm::object::Resources;

/// Number of recent failures at which a node is penalised.
const MAX_FAILURES: u32 = 5;
/// Classic Swarm's maximum score for one resource, also used for a resource that the task does not reserve.
pub(super) const FULL: i64 = 100;

/// A node's active task counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Load {
    /// Tasks of the service being scheduled.
    pub(super) of_service: u32,
    /// Tasks of all services.
    pub(super) active: u32,
}

/// A node's rank for one task. Lower is better, and equal ranks tie.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rank {
    pub(super) terms: [u64; MAX_SCORE_TERMS],
    /// Decides between equal scores of a user's policy, which may use all the terms.
    pub(super) tie_break: u32,
}

impl Rank {
    pub(super) const LAST: Self = Self::of([u64::MAX; MAX_SCORE_TERMS]);

    #[inline]
    pub(super) const fn of(terms: [u64; MAX_SCORE_TERMS]) -> Self {
        Self { terms, tie_break: 0 }
    }

    /// Whether the node has no score.
    #[inline]
    pub(super) fn is_last(self) -> bool {
        self.terms == Self::LAST.terms
    }
}

impl Load {
    /// A lower bound on the rank that Swarm mode gives to any node with this load.
    #[inline]
    pub(super) fn rank_lower_bound(self) -> Rank {
        Rank::of([0, u64::from(self.of_service), u64::from(self.active)])
    }
}

/// SwarmKit compares failures only if either node has at least five, which equals treating fewer as zero.
#[inline]
pub(super) fn penalty(failures: u32) -> u32 {
    if failures >= MAX_FAILURES { failures } else { 0 }
}

/// Classic Swarm's node weight: the sum of the CPU and memory percentages reserved once the task is placed. A resource
/// that the task does not reserve counts as 100.
pub(super) fn weight(node: &NodeInfo, wanted: &Resources) -> u64 {
    let description = &node.node.description;
    let free = node.free();
    let share = |wanted: i64, free: i64, total: i64| {
        if wanted <= 0 || total <= 0 {
            return FULL;
        }
        let used = i128::from(total) - i128::from(free) + i128::from(wanted);
        i64::try_from(used * i128::from(FULL) / i128::from(total)).unwrap_or(FULL).clamp(0, FULL)
    };
    let cpu = share(wanted.nano_cpus, free.nano_cpus, description.nano_cpus);
    let memory = share(wanted.memory_bytes, free.memory_bytes, description.memory_bytes);
    (cpu + memory) as u64
}
