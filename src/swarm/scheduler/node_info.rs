//! The scheduler's per-node state: the node object, its allocated resources and its recent task failures.
//!
//! Source: control-plane.md §2.6, §3.1, §3.5 "Failure memory"; SwarmKit's `nodeinfo.go`.

use crate::engine::{Duration, Time};
use crate::swarm::object::{Generic, Node, PortConfig, Protocol, Resources, ServiceKey, Task, TaskSpec};
use std::sync::Arc;

/// How long a task failure counts against a node.
const MONITOR_FAILURES: Duration = Duration::from_minutes(5);

#[derive(Clone, Debug)]
pub(super) struct NodeInfo {
    /// The stored node object.
    pub(super) node: Arc<Node>,
    /// The total reservations of its tasks that have not stopped.
    pub(super) reserved: Resources,
    /// Numbers of those tasks without a CPU reservation and without a memory reservation.
    pub(super) unreserved: [i64; 2],
    /// Generic resources assigned to those tasks. Usually empty.
    pub(super) generic: Vec<Generic>,
    /// Host-mode ports held by those tasks. Usually few.
    ports: Vec<(Protocol, u16)>,
    /// Recent failures, oldest first. Usually empty.
    failures: Vec<Failure>,
}

#[derive(Clone, Copy, Debug)]
struct Failure {
    at: Time,
    service: ServiceKey,
    spec_version: u64,
}

impl NodeInfo {
    pub(super) fn new(node: Arc<Node>) -> Self {
        Self {
            node,
            reserved: Resources::default(),
            unreserved: [0; 2],
            generic: Vec::new(),
            ports: Vec::new(),
            failures: Vec::new(),
        }
    }

    /// Accounts for a task's reservations, generic resources and host ports.
    pub(super) fn add_task(&mut self, task: &Task) {
        self.reserved.nano_cpus += task.spec.reserved.nano_cpus;
        self.reserved.memory_bytes += task.spec.reserved.memory_bytes;
        self.unreserved[0] += i64::from(task.spec.reserved.nano_cpus == 0);
        self.unreserved[1] += i64::from(task.spec.reserved.memory_bytes == 0);
        self.generic.extend(task.assigned_generic.iter().cloned());
        self.ports.extend(host_ports(&task.ports));
    }

    /// Reverses [`Self::add_task`].
    pub(super) fn remove_task(&mut self, task: &Task) {
        self.reserved.nano_cpus -= task.spec.reserved.nano_cpus;
        self.reserved.memory_bytes -= task.spec.reserved.memory_bytes;
        self.unreserved[0] -= i64::from(task.spec.reserved.nano_cpus == 0);
        self.unreserved[1] -= i64::from(task.spec.reserved.memory_bytes == 0);
        for assigned in task.assigned_generic.iter() {
            if let Some(index) = self.generic.iter().position(|held| held == assigned) {
                self.generic.swap_remove(index);
            }
        }
        for port in host_ports(&task.ports) {
            if let Some(index) = self.ports.iter().position(|&held| held == port) {
                self.ports.swap_remove(index);
            }
        }
    }

    /// Whether the spec's reservations fit. An overcommitted resource rejects even a zero reservation.
    pub(super) fn has_free(&self, spec: &TaskSpec) -> bool {
        let (description, wanted) = (&self.node.description, &spec.reserved);
        description.nano_cpus - self.reserved.nano_cpus >= wanted.nano_cpus
            && description.memory_bytes - self.reserved.memory_bytes >= wanted.memory_bytes
            && (spec.generic.is_empty() || self.has_generic(spec))
    }

    /// Whether [`Self::claim`] succeeds. The usual case of one discrete kind needs no allocation.
    pub(super) fn has_generic(&self, spec: &TaskSpec) -> bool {
        let is_discrete = |held: &Generic| matches!(held, Generic::Discrete { .. });
        match (&spec.generic[..], &self.node.description.generic[..]) {
            (_, []) => false,
            ([request], [Generic::Discrete { kind, amount }]) if self.generic.iter().all(is_discrete) => {
                *kind == request.kind && amount - Generic::total(&self.generic, kind) >= request.amount.max(1)
            }
            _ => self.claim(spec).is_some(),
        }
    }

    /// The generic resources that a task of this spec would be assigned, or `None` if too few are free.
    pub(super) fn claim(&self, spec: &TaskSpec) -> Option<Vec<Generic>> {
        let mut claimed = Vec::new();
        if !spec.generic.is_empty() {
            let free = self.free_generic();
            for request in &spec.generic {
                claimed.extend(request.claim(&free)?);
            }
        }
        Some(claimed)
    }

    /// The unassigned generic resources.
    pub(super) fn free_generic(&self) -> Vec<Generic> {
        let mut free = self.node.description.generic.clone();
        self.generic.iter().for_each(|assigned| assigned.take_from(&mut free));
        free
    }

    /// The unreserved resources. Negative if the node is overcommitted.
    pub(super) fn free(&self) -> Resources {
        Resources {
            nano_cpus: self.node.description.nano_cpus - self.reserved.nano_cpus,
            memory_bytes: self.node.description.memory_bytes - self.reserved.memory_bytes,
        }
    }

    /// Whether a task on the node holds this host port.
    pub(super) fn holds(&self, port: (Protocol, u16)) -> bool {
        self.ports.contains(&port)
    }

    /// Whether a task on the node holds any of the host-mode ports in `ports`.
    pub(super) fn holds_any(&self, ports: &[PortConfig]) -> bool {
        !self.ports.is_empty() && host_ports(ports).any(|port| self.ports.contains(&port))
    }

    /// The reservations and sorted host ports, for comparison in tests.
    #[cfg(test)]
    pub(super) fn allocated(&self) -> (Resources, Vec<(Protocol, u16)>) {
        let mut ports = self.ports.clone();
        ports.sort_unstable();
        (self.reserved, ports)
    }

    /// Records a task failure and drops expired ones.
    pub(super) fn record_failure(&mut self, service: ServiceKey, spec_version: u64, now: Time) {
        self.failures.retain(|failure| now - failure.at < MONITOR_FAILURES);
        self.failures.push(Failure { at: now, service, spec_version });
    }

    /// The number of recent failures of this service and spec version on the node.
    pub(super) fn recent_failures(&self, service: ServiceKey, spec_version: u64, now: Time) -> u32 {
        let counts = |failure: &&Failure| {
            (failure.service, failure.spec_version) == (service, spec_version) && now - failure.at <= MONITOR_FAILURES
        };
        u32::try_from(self.failures.iter().filter(counts).count()).unwrap_or(u32::MAX)
    }
}

/// The host-mode ports that have an explicit published port number.
pub(super) fn host_ports(ports: &[PortConfig]) -> impl Iterator<Item = (Protocol, u16)> {
    ports.iter().filter(|port| !port.ingress && port.published != 0).map(|port| (port.protocol, port.published))
}
