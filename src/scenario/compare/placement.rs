//! How tasks and reservations are distributed over the nodes at one moment.

use super::Metric;
use super::meter::ratio;
use crate::swarm::object::{Mode, NodeState, Task, TaskState};
use crate::swarm::store::{Key, State};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The metrics that have a value at every moment.
pub(super) const LEVELS: [Metric; 6] = [
    Metric::NodesUsed,
    Metric::Utilisation,
    Metric::MemoryUtilisation,
    Metric::Imbalance,
    Metric::MaxLoad,
    Metric::Stranded,
];

/// Nano-CPUs and bytes.
type Amounts = [i64; 2];
const CPU: usize = 0;
const MEMORY: usize = 1;

/// Whether the orchestrator still wants the task to run.
pub(super) fn is_wanted(task: &Task) -> bool {
    task.desired <= TaskState::Complete
}

/// Whether a policy chooses the task's node, which it does not for global services.
pub(super) fn is_replica(task: &Task, store: &State) -> bool {
    let mode = store.services.get(task.service).map(|service| service.spec.mode);
    matches!(mode, Some(Mode::Replicated { .. } | Mode::ReplicatedJob { .. }))
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct NodeLoad {
    capacity: Amounts,
    reserved: Amounts,
    replicas: u32,
}

impl NodeLoad {
    fn free(&self, resource: usize) -> i64 {
        (self.capacity[resource] - self.reserved[resource]).max(0)
    }

    /// The reserved percentage of the scarcer resource.
    fn fullness(&self) -> f64 {
        let share = |resource: usize| ratio(self.reserved[resource] as f64, self.capacity[resource] as f64);
        100.0 * share(CPU).unwrap_or(0.0).max(share(MEMORY).unwrap_or(0.0))
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Placement {
    /// The nodes that accept tasks, and those that still have replicas without being Down.
    nodes: Vec<NodeLoad>,
    /// The number of replicas, placed or not, with each resource reservation.
    demand: BTreeMap<Amounts, u32>,
    /// Tasks that are waiting for a node.
    pub(super) pending: u32,
}

impl Placement {
    /// False for most commits, which only advance tasks that already have a node.
    pub(super) fn may_differ(old: &State, new: &State) -> bool {
        let mut differs = false;
        new.nodes.diff(&old.nodes, &mut |_| differs = true);
        new.services.diff(&old.services, &mut |_| differs = true);
        new.tasks.diff(&old.tasks, &mut |key| {
            let counted = |store: &State| {
                let task = store.tasks.get(key).filter(|task| is_wanted(task) && !task.status.state.is_terminal())?;
                Some((task.node, task.status.state < TaskState::Assigned, Arc::as_ptr(&task.spec)))
            };
            differs |= counted(old) != counted(new);
        });
        differs
    }

    pub(super) fn of(store: &State) -> Self {
        let mut placement = Self::default();
        let mut loads = vec![NodeLoad::default(); store.nodes.next_key().index()];
        // Consecutive tasks mostly share a spec, so its reservation is looked up once per run of them.
        let live: Vec<_> =
            store.tasks.values().filter(|task| is_wanted(task) && !task.status.state.is_terminal()).collect();
        for run in live.chunk_by(|a, b| a.service == b.service && Arc::ptr_eq(&a.spec, &b.spec)) {
            let reservation = [run[0].spec.reserved.nano_cpus, run[0].spec.reserved.memory_bytes];
            let replica = u32::from(is_replica(run[0], store));
            *placement.demand.entry(reservation).or_default() += replica * run.len() as u32;
            for task in run {
                if task.status.state < TaskState::Assigned {
                    placement.pending += 1;
                } else if let Some(load) = task.node.and_then(|node| loads.get_mut(node.index())) {
                    load.reserved =
                        [load.reserved[CPU] + reservation[CPU], load.reserved[MEMORY] + reservation[MEMORY]];
                    load.replicas += replica;
                }
            }
        }
        for node in store.nodes.values() {
            let load = loads[node.key.index()];
            if node.is_ready() || (load.replicas > 0 && node.status.state != NodeState::Down) {
                let capacity = [node.description.nano_cpus, node.description.memory_bytes];
                placement.nodes.push(NodeLoad { capacity, ..load });
            }
        }
        placement
    }

    /// The values of [`LEVELS`]. There are none while no replica is wanted, so idle time does not dilute the averages.
    pub(super) fn levels(&self) -> [Option<f64>; LEVELS.len()] {
        if self.demand.values().all(|replicas| *replicas == 0) {
            return [None; LEVELS.len()];
        }
        let reserves = self.demand.keys().any(|reservation| *reservation != [0, 0]);
        [
            Some(self.used().count() as f64),
            self.utilisation(CPU).filter(|_| reserves),
            self.utilisation(MEMORY).filter(|_| reserves),
            self.imbalance().filter(|_| reserves),
            self.nodes.iter().map(|node| node.replicas).max().map(f64::from),
            self.stranded().filter(|_| reserves),
        ]
    }

    fn used(&self) -> impl Iterator<Item = &NodeLoad> {
        self.nodes.iter().filter(|node| node.replicas > 0)
    }

    fn utilisation(&self, resource: usize) -> Option<f64> {
        let reserved: f64 = self.used().map(|node| node.reserved[resource] as f64).sum();
        ratio(100.0 * reserved, self.used().map(|node| node.capacity[resource] as f64).sum())
    }

    fn imbalance(&self) -> Option<f64> {
        let count = self.nodes.len() as f64;
        let mean = ratio(self.nodes.iter().map(NodeLoad::fullness).sum(), count)?;
        let squares = self.nodes.iter().map(|node| node.fullness() - mean).map(|deviation| deviation * deviation);
        ratio(squares.sum(), count).map(f64::sqrt)
    }

    /// The percentage of all CPU that is free but unusable for one more copy of a randomly chosen replica.
    fn stranded(&self) -> Option<f64> {
        let (mut unusable, mut total) = (0.0, 0.0);
        for (reservation, &replicas) in &self.demand {
            for node in &self.nodes {
                total += f64::from(replicas) * node.capacity[CPU] as f64;
                if node.free(CPU) < reservation[CPU] || node.free(MEMORY) < reservation[MEMORY] {
                    unusable += f64::from(replicas) * node.free(CPU) as f64;
                }
            }
        }
        ratio(100.0 * unusable, total)
    }
}
