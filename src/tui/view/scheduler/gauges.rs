//! The bars of the Scheduler view: how much of each node is reserved, and how much is used.

use crate::i18n::{Text, t};
use crate::swarm::object::{Generic, Node, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::{Host, World};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The variants are in the order of their columns.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Gauge {
    CpuReserved,
    CpuUsed,
    MemoryReserved,
    MemoryUsed,
    /// The reserved share of this kind of generic resource.
    Generic(Arc<str>),
}

/// The nodes that a table shows.
#[derive(Clone, Copy)]
pub(super) struct Nodes<'a> {
    pub state: &'a State,
    pub world: &'a World,
}

fn percent(part: i128, capacity: i64) -> usize {
    (part * 100 / i128::from(capacity.max(1))).clamp(0, 999) as usize
}

pub(in crate::tui) fn memory_percent(world: &World, host: &Host) -> usize {
    percent(host.memory_in_use(world.now()).into(), host.description.memory_bytes)
}

/// Whether the containers' use of memory is worth a bar. The minimums of the built-in images rarely are.
pub(in crate::tui) fn uses_memory(world: &World) -> bool {
    let declares = |host: &Host| host.engine.containers.values().any(|container| container.declares_memory());
    world.hosts().iter().any(|host| declares(host) || memory_percent(world, host) > 0)
}

impl Gauge {
    /// The gauges that apply to these tables. If there are more than `limit`, the emptiest are left out.
    pub fn choose(tables: &[Nodes<'_>], limit: usize) -> Vec<Self> {
        let mut all = BTreeSet::from([Self::CpuReserved, Self::MemoryReserved]);
        for table in tables {
            if !table.world.env.requests.servers.is_empty() {
                all.insert(Self::CpuUsed);
            }
            if uses_memory(table.world) {
                all.insert(Self::MemoryUsed);
            }
            let generic = table.state.nodes.values().flat_map(|node| &node.description.generic);
            all.extend(generic.map(|it| Self::Generic(it.kind().clone())));
        }
        let mut chosen = Vec::from_iter(all.iter().cloned());
        if chosen.len() > limit {
            chosen.sort_by_cached_key(|gauge| Reverse(gauge.importance(tables, &all)));
            chosen.truncate(limit);
            chosen.sort();
        }
        chosen
    }

    /// Whether it shows use, whether it shows anything, and whether the use of its resource is among `others`.
    fn importance(&self, tables: &[Nodes<'_>], others: &BTreeSet<Self>) -> (bool, bool, bool) {
        let has_value = |table: &Nodes<'_>| table.state.nodes.values().any(|node| self.percent(*table, node) > Some(0));
        let has_partner = match self {
            Self::CpuReserved => others.contains(&Self::CpuUsed),
            Self::MemoryReserved => others.contains(&Self::MemoryUsed),
            _ => false,
        };
        (self.is_use(), tables.iter().any(has_value), has_partner)
    }

    pub fn is_use(&self) -> bool {
        matches!(self, Self::CpuUsed | Self::MemoryUsed)
    }

    /// A long and a short header. Reservations say what they are only `beside_use`.
    pub fn headers(&self, beside_use: bool) -> [Text; 2] {
        let twice = |text: Text| [text.clone(), text];
        match self {
            Self::CpuReserved if beside_use => [t!(load_column_reserved), t!(scheduler_column_cpu_reserved_short)],
            Self::CpuReserved => twice("CPU".into()),
            Self::CpuUsed => [t!(load_column_used), t!(scheduler_column_cpu_used_short)],
            Self::MemoryReserved if beside_use => {
                [t!(scheduler_column_memory_reserved), t!(scheduler_column_memory_reserved_short)]
            }
            Self::MemoryReserved => twice(t!(scheduler_column_memory)),
            Self::MemoryUsed => [t!(scheduler_column_memory_used), t!(scheduler_column_memory_used_short)],
            Self::Generic(kind) => twice(kind.to_uppercase().into()),
        }
    }

    /// `None` if it does not apply to the node.
    pub fn percent(&self, Nodes { state, world }: Nodes<'_>, node: &Node) -> Option<usize> {
        match self {
            Self::CpuReserved => Some(usage(state, node).0[0]),
            Self::MemoryReserved => Some(usage(state, node).0[1]),
            Self::CpuUsed => Some(percent(world.host_cpu_cores(node.host).into(), node.description.nano_cpus)),
            Self::MemoryUsed => Some(memory_percent(world, world.host(node.host))),
            Self::Generic(kind) => generic_usage(state, node).into_iter().find(|(own, _)| own == kind).map(|it| it.1),
        }
    }
}

/// The reserved percentages of CPU and memory, and the number of tasks that are meant to run on the node.
pub(in crate::tui) fn usage(state: &State, node: &Node) -> ([usize; 2], usize) {
    let (mut cpu, mut memory, mut task_count) = (0, 0, 0);
    for task in state.tasks_of_node(node.key) {
        if (TaskState::Assigned..=TaskState::Running).contains(&task.status.state) {
            cpu += i128::from(task.spec.reserved.nano_cpus);
            memory += i128::from(task.spec.reserved.memory_bytes);
            task_count += usize::from(task.desired <= TaskState::Complete);
        }
    }
    ([percent(cpu, node.description.nano_cpus), percent(memory, node.description.memory_bytes)], task_count)
}

/// The reserved percentage of each kind of generic resource that the node has.
pub(in crate::tui) fn generic_usage(state: &State, node: &Node) -> Vec<(Arc<str>, usize)> {
    let kinds: BTreeSet<_> = node.description.generic.iter().map(Generic::kind).collect();
    let reserved = |kind: &Arc<str>| {
        let tasks = state.tasks_of_node(node.key).filter(|task| task.status.state <= TaskState::Running);
        let used: i128 = tasks.map(|task| i128::from(Generic::total(&task.assigned_generic, kind))).sum();
        percent(used, Generic::total(&node.description.generic, kind))
    };
    kinds.into_iter().map(|kind| (kind.clone(), reserved(kind))).collect()
}
