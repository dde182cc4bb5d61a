//! Scores and ranks nodes for one task under any [`Policy`].
//!
//! The Kubernetes scores follow `pkg/scheduler/framework/plugins/noderesources` in
//! <https://github.com/kubernetes/kubernetes>, with equal weights for CPU and memory.

use super::mirror::Mirror;
use super::neighbours::{Neighbours, Services};
use super::node_info::NodeInfo;
use super::policy::{MAX_SCORE_TERMS, Policy, ScoreInput, Scorer};
use super::rank::{FULL, Load, Rank, penalty, weight};
use crate::engine::Time;
use crate::swarm::object::{Generic, Node, NodeKey, Service, Task};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Kubernetes' default CPU and memory requests, used to score containers that request none.
const DEFAULT_REQUESTS: [i64; 2] = [100_000_000, 200 << 20];

/// The `zone` label of a node or its engine. Nodes without one share a zone.
pub(super) fn zone(node: &Node) -> &str {
    node.spec.labels.get("zone").or_else(|| node.description.engine_labels.get("zone")).map_or("", String::as_str)
}

/// Failed evaluations of a user-defined score.
#[derive(Clone, Debug)]
pub(crate) struct ScoreErrors {
    pub(crate) count: u64,
    /// The first error.
    pub(crate) first: String,
    pub(crate) at: Time,
}

/// A policy applied to one task.
pub(super) struct Ranking {
    pub(super) policy: Policy,
    /// For its decisions. `None` for Swarm's own policy.
    pub(super) definition: Option<Arc<str>>,
    task: Arc<Task>,
    /// Set only for a user-defined score.
    service: Option<Arc<Service>>,
    /// Set only for a score that reads them.
    neighbours: Option<Arc<Neighbours>>,
    now: Time,
    /// Active tasks of the service by zone, if the policy reads them.
    zones: BTreeMap<String, u32>,
    /// A generic resource that the score reads and no node has, which is probably misspelt.
    unknown_kind: Option<Arc<str>>,
}

impl Ranking {
    /// Brings `neighbours` up to date if the score reads them.
    pub(super) fn new(
        policy: &Policy,
        task: &Arc<Task>,
        mirror: &Mirror,
        services: &Services,
        neighbours: &mut Arc<Neighbours>,
        now: Time,
    ) -> Self {
        let kinds = if let Policy::Custom { scorer, .. } = policy { scorer.generic_kinds() } else { &[] };
        let is_offered = |kind| mirror.nodes.values().any(|it| Generic::total(&it.node.description.generic, kind) > 0);
        let unknown_kind = kinds.iter().find(|kind| !is_offered(kind)).cloned();
        let mut ranking = Self {
            policy: policy.clone(),
            definition: (!matches!(policy, Policy::Swarm)).then(|| policy.definition().into()),
            task: task.clone(),
            service: None,
            neighbours: None,
            now,
            zones: BTreeMap::new(),
            unknown_kind,
        };
        if let Policy::Custom { scorer, .. } = policy {
            ranking.service = services.get(task.service).cloned();
            if scorer.reads_neighbours() {
                Arc::make_mut(neighbours).update(mirror, services);
                ranking.neighbours = Some(neighbours.clone());
            }
        }
        if policy.reads_zone_replicas() {
            mirror.replicas(task.service).for_each(|(node, count)| ranking.add_replicas(node, count));
        }
        ranking
    }

    pub(super) fn add_replicas(&mut self, node: &Node, count: u32) {
        if self.policy.reads_zone_replicas() {
            *self.zones.entry(zone(node).to_owned()).or_default() += count;
        }
    }

    pub(super) fn rank_in(&self, mirror: &Mirror, node: NodeKey) -> Rank {
        mirror.nodes.get(node).map_or(Rank::LAST, |info| self.rank(info, mirror.load(self.task.service, node)))
    }

    #[inline]
    pub(super) fn rank(&self, info: &NodeInfo, load: Load) -> Rank {
        let tasks = u64::from(load.active);
        match &self.policy {
            Policy::Swarm => Rank::of([penalty(self.failures(info)).into(), load.of_service.into(), tasks]),
            Policy::Spread => Rank::of([weight(info, &self.task.spec.reserved), tasks, 0]),
            Policy::Binpack => {
                let free = 2 * FULL as u64 - weight(info, &self.task.spec.reserved);
                Rank::of([free, u64::from(u32::MAX - load.active), 0])
            }
            Policy::Random => Rank::of([0; 3]),
            // Kubernetes breaks ties at random. Preferring the node with fewer tasks spreads equally well and is
            // deterministic.
            Policy::LeastAllocated | Policy::MostAllocated | Policy::Balanced => {
                Rank::of([FULL.abs_diff(self.kubernetes_score(info)), tasks, 0])
            }
            Policy::PowerOfTwo => Rank::of([tasks, 0, 0]),
            Policy::ZoneAware => Rank::of([self.zone_replicas(info).into(), load.of_service.into(), tasks]),
            Policy::Custom { scorer, spreads_ties, .. } => {
                let terms = match self.custom_score(&**scorer, info, load) {
                    Ok(terms) => terms.map(|term| descending(term.unwrap_or(0.0))),
                    Err(_) => Rank::LAST.terms,
                };
                // Otherwise a score that an assignment leaves unchanged would put every task on the first winner.
                Rank { terms, tie_break: if *spreads_ties { load.active } else { 0 } }
            }
        }
    }

    /// The values of [`Policy::score_parts`], for display, or the error of a user-defined score.
    pub(super) fn score(&self, info: &NodeInfo, load: Load) -> Result<Vec<String>, String> {
        let tasks = u64::from(load.active);
        let values = match &self.policy {
            Policy::Swarm => vec![penalty(self.failures(info)).into(), load.of_service.into(), tasks],
            Policy::Spread | Policy::Binpack => vec![weight(info, &self.task.spec.reserved), tasks],
            Policy::Random => Vec::new(),
            Policy::LeastAllocated | Policy::MostAllocated | Policy::Balanced => {
                vec![self.kubernetes_score(info).unsigned_abs(), tasks]
            }
            Policy::PowerOfTwo => vec![tasks],
            Policy::ZoneAware => vec![self.zone_replicas(info).into(), load.of_service.into(), tasks],
            Policy::Custom { scorer, .. } => {
                return Ok(self.custom_score(&**scorer, info, load)?.into_iter().flatten().map(format_term).collect());
            }
        };
        Ok(values.iter().map(u64::to_string).collect())
    }

    /// The error of a user-defined score for this node, if it has one.
    pub(super) fn error(&self, info: &NodeInfo, load: Load) -> Option<String> {
        let Policy::Custom { scorer, name, .. } = &self.policy else { return None };
        let (error, node) = (self.custom_score(&**scorer, info, load).err()?, &info.node.description.hostname);
        Some(format!("{name} for service {} on node {node}: {error}", self.task.service_name))
    }

    fn failures(&self, info: &NodeInfo) -> u32 {
        info.recent_failures(self.task.service, self.task.spec_version, self.now)
    }

    fn zone_replicas(&self, info: &NodeInfo) -> u32 {
        if self.zones.is_empty() {
            return 0;
        }
        self.zones.get(zone(&info.node)).copied().unwrap_or(0)
    }

    fn custom_score(
        &self,
        scorer: &dyn Scorer,
        info: &NodeInfo,
        load: Load,
    ) -> Result<[Option<f64>; MAX_SCORE_TERMS], String> {
        if let Some(kind) = &self.unknown_kind {
            return Err(format!("no node has the generic resource {kind:?}"));
        }
        let used = match &self.policy {
            Policy::Custom { usage, .. } => usage.get(&info.node.host).copied(),
            _ => None,
        };
        scorer.score(&ScoreInput {
            used: used.unwrap_or_default(),
            task: &self.task,
            service: self.service.as_deref(),
            node: &info.node,
            neighbours: self
                .neighbours
                .as_ref()
                .map(|index| index.on(info.node.key, self.task.service, load.of_service)),
            reserved: info.reserved,
            generic_reserved: &info.generic,
            tasks: load.active,
            replicas: load.of_service,
            zone_replicas: self.zone_replicas(info),
            failures: self.failures(info),
        })
    }

    /// The Kubernetes resource score, from 0 to 100. Higher is better.
    fn kubernetes_score(&self, info: &NodeInfo) -> i64 {
        let (node, task) = (&info.node.description, &self.task.spec.reserved);
        let resources = [
            (0, node.nano_cpus, info.reserved.nano_cpus, task.nano_cpus),
            (1, node.memory_bytes, info.reserved.memory_bytes, task.memory_bytes),
        ];
        let usage = resources.map(|(index, capacity, reserved, wanted)| {
            let assumed = match self.policy {
                Policy::Balanced => 0,
                _ => (info.unreserved[index] + i64::from(wanted == 0)) * DEFAULT_REQUESTS[index],
            };
            let capacity = i128::from(capacity.max(1));
            ((i128::from(reserved) + i128::from(wanted) + i128::from(assumed)).clamp(0, capacity), capacity)
        });
        if let Policy::Balanced = self.policy {
            let [cpu, memory] = usage.map(|(used, capacity)| used as f64 / capacity as f64);
            return ((1.0 - (cpu - memory).abs() / 2.0) * FULL as f64) as i64;
        }
        let [cpu, memory] = usage.map(|(used, capacity)| {
            let counted = if let Policy::MostAllocated = self.policy { used } else { capacity - used };
            (counted * i128::from(FULL) / capacity) as i64
        });
        (cpu + memory) / 2
    }
}

/// Formats a number of a score or a sort key with up to three decimals. Adding zero removes the sign of `-0`.
pub(super) fn format_term(term: f64) -> String {
    ((term * 1000.0).round() / 1000.0 + 0.0).to_string()
}

/// Maps finite numbers to integers in reverse order, without losing precision.
fn descending(number: f64) -> u64 {
    // Adding zero turns -0.0 into 0.0.
    let bits = (number + 0.0).to_bits();
    if number < 0.0 { bits } else { (u64::MAX >> 1) - bits }
}
