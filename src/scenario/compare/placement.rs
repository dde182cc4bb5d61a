//! How tasks and reservations are distributed over the nodes at one moment.

use super::Metric;
use super::meter::ratio;
use crate::swarm::object::{Mode, NodeKey, NodeState, Task, TaskKey, TaskState};
use crate::swarm::store::{Key, State};
use std::collections::{BTreeMap, BTreeSet};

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

#[derive(Clone, Copy, Debug, Default)]
struct NodeLoad {
    capacity: Amounts,
    reserved: Amounts,
    replicas: i64,
    /// The replicas in the cluster of which a copy would not fit here.
    misfits: i64,
    /// Whether the node accepts tasks, or still has replicas without being Down.
    is_counted: bool,
}

impl NodeLoad {
    fn free(&self, resource: usize) -> i64 {
        (self.capacity[resource] - self.reserved[resource]).max(0)
    }

    fn fits(&self, reservation: Amounts) -> bool {
        self.free(CPU) >= reservation[CPU] && self.free(MEMORY) >= reservation[MEMORY]
    }

    /// The reserved percentage of the scarcer resource.
    fn fullness(&self) -> f64 {
        let share = |resource: usize| ratio(self.reserved[resource] as f64, self.capacity[resource] as f64);
        100.0 * share(CPU).unwrap_or(0.0).max(share(MEMORY).unwrap_or(0.0))
    }
}

/// What a live task adds to a placement.
#[derive(Clone, Copy, PartialEq)]
struct Share {
    reservation: Amounts,
    is_replica: bool,
    /// `None` while the task waits for a node.
    node: Option<NodeKey>,
}

impl Share {
    fn of(key: TaskKey, store: &State) -> Option<Self> {
        let task = store.tasks.get(key).filter(|task| is_wanted(task) && !task.status.state.is_terminal())?;
        Some(Self {
            reservation: [task.spec.reserved.nano_cpus, task.spec.reserved.memory_bytes],
            is_replica: is_replica(task, store),
            node: task.node.filter(|_| task.status.state >= TaskState::Assigned),
        })
    }
}

/// Running totals over the live tasks. Finished tasks stay in the store, so it is never scanned.
#[derive(Clone, Debug, Default)]
pub(super) struct Placement {
    /// By node key.
    nodes: Vec<NodeLoad>,
    /// The number of replicas, placed or not, with each resource reservation.
    demand: BTreeMap<Amounts, i64>,
    /// Tasks that reserve anything, including those of global services.
    reserving: i64,
    /// Tasks that are waiting for a node.
    pub(super) pending: i64,
}

impl Placement {
    /// Applies the changes between two stores. Returns false for most commits, which only advance tasks that already
    /// have a node.
    pub(super) fn update(&mut self, old: &State, new: &State) -> bool {
        let (mut tasks, mut nodes, mut demand) = (BTreeSet::new(), BTreeSet::new(), BTreeMap::<Amounts, i64>::new());
        new.tasks.diff(&old.tasks, &mut |key| tasks.extend([key]));
        new.nodes.diff(&old.nodes, &mut |key| nodes.extend([key]));
        new.services.diff(&old.services, &mut |key| {
            // A task is a replica only while its service exists.
            if old.services.get(key).is_some() != new.services.get(key).is_some() {
                tasks.extend([old, new].into_iter().flat_map(|store| store.tasks_of_service(key)).map(|task| task.key));
            }
        });
        self.nodes.resize(self.nodes.len().max(new.nodes.next_key().index()), NodeLoad::default());
        let changed = tasks.into_iter().map(|key| [old, new].map(|store| Share::of(key, store)));
        for (share, sign) in changed.filter(|[old, new]| old != new).flat_map(|pair| pair.into_iter().zip([-1, 1])) {
            let Some(Share { reservation, is_replica, node }) = share else { continue };
            *demand.entry(reservation).or_default() += sign * i64::from(is_replica);
            self.reserving += sign * i64::from(reservation != [0, 0]);
            self.pending += sign * i64::from(node.is_none());
            if let Some(load) = node.and_then(|node| self.nodes.get_mut(node.index())) {
                load.reserved = [CPU, MEMORY].map(|resource| load.reserved[resource] + sign * reservation[resource]);
                load.replicas += sign * i64::from(is_replica);
            }
            nodes.extend(node);
        }
        demand
            .iter()
            .filter(|(_, change)| **change != 0)
            .for_each(|(amounts, change)| self.add_demand(*amounts, *change));
        nodes.iter().for_each(|key| self.refresh_node(*key, new));
        !(demand.is_empty() && nodes.is_empty())
    }

    fn add_demand(&mut self, reservation: Amounts, change: i64) {
        let replicas = self.demand.entry(reservation).or_default();
        *replicas += change;
        if *replicas == 0 {
            self.demand.remove(&reservation);
        }
        self.nodes.iter_mut().filter(|node| !node.fits(reservation)).for_each(|node| node.misfits += change);
    }

    fn refresh_node(&mut self, key: NodeKey, store: &State) {
        let Some(load) = self.nodes.get_mut(key.index()) else { return };
        let node = store.nodes.get(key);
        load.is_counted =
            node.is_some_and(|node| node.is_ready() || (load.replicas > 0 && node.status.state != NodeState::Down));
        load.capacity = node.map_or([0, 0], |node| [node.description.nano_cpus, node.description.memory_bytes]);
        load.misfits = self.demand.iter().filter(|(amounts, _)| !load.fits(**amounts)).map(|(_, count)| count).sum();
    }

    /// The values of [`LEVELS`]. There are none while no replica is wanted, so idle time does not dilute the averages.
    pub(super) fn levels(&self) -> [Option<f64>; LEVELS.len()] {
        if self.demand.is_empty() {
            return [None; LEVELS.len()];
        }
        let reserves = self.reserving > 0;
        [
            Some(self.used().count() as f64),
            self.utilisation(CPU).filter(|_| reserves),
            self.utilisation(MEMORY).filter(|_| reserves),
            self.imbalance().filter(|_| reserves),
            self.counted().map(|node| node.replicas).max().map(|most| most as f64),
            self.stranded().filter(|_| reserves),
        ]
    }

    fn counted(&self) -> impl Iterator<Item = &NodeLoad> {
        self.nodes.iter().filter(|node| node.is_counted)
    }

    fn used(&self) -> impl Iterator<Item = &NodeLoad> {
        self.counted().filter(|node| node.replicas > 0)
    }

    fn utilisation(&self, resource: usize) -> Option<f64> {
        let reserved: f64 = self.used().map(|node| node.reserved[resource] as f64).sum();
        ratio(100.0 * reserved, self.used().map(|node| node.capacity[resource] as f64).sum())
    }

    fn imbalance(&self) -> Option<f64> {
        let count = self.counted().count() as f64;
        let mean = ratio(self.counted().map(NodeLoad::fullness).sum(), count)?;
        let squares = self.counted().map(|node| node.fullness() - mean).map(|deviation| deviation * deviation);
        ratio(squares.sum(), count).map(f64::sqrt)
    }

    /// The percentage of all CPU that is free but unusable for one more copy of a randomly chosen replica.
    fn stranded(&self) -> Option<f64> {
        let unusable: f64 = self.counted().map(|node| node.misfits as f64 * node.free(CPU) as f64).sum();
        let capacity: f64 = self.counted().map(|node| node.capacity[CPU] as f64).sum();
        ratio(100.0 * unusable, capacity * self.demand.values().sum::<i64>() as f64)
    }
}
