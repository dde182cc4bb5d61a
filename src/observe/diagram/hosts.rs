//! The hosts of a diagram: role, faults, and the status that the leader reports.

use super::raft::RaftState;
use super::tasks::{TaskChip, TaskStatus};
use super::{Builder, Name};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::swarm::object::{self, Availability, Node, NodeState};
use crate::swarm::world::{DaemonState, Host, World};
use serde::Serialize;
use std::collections::BTreeMap;

/// Above this number of hosts, a diagram counts tasks instead of listing them.
pub(super) const MAX_DETAILED_HOSTS: usize = 48;

/// Maximum number of tasks that are listed for one host.
const MAX_TASKS: usize = 40;

/// A disk that takes this long for a write is marked as slow.
pub(crate) const SLOW_DISK: Duration = Duration::from_millis(50);

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct HostCard {
    name: Name,
    role: Role,
    /// An index into the diagram's sides, or 0 without a partition.
    side: usize,
    fault: Option<HostFault>,
    /// Remarks, most important first.
    notes: Vec<Note>,
    raft: Option<RaftState>,
    /// CPU use in percent, if there is any.
    cpu: Option<i64>,
    tasks: Vec<TaskChip>,
    /// The number of tasks, including those that are not listed.
    task_count: usize,
    /// The number of tasks whose reported and actual state differ.
    differing: usize,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum Role {
    Manager,
    Worker,
    /// The swarm no longer lists it.
    Removed,
    Standalone,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum HostFault {
    Off,
    DaemonDown,
    Starting,
    Paused,
    Locked,
}

#[derive(Serialize)]
struct Note {
    kind: NoteKind,
    text: String,
    /// The essential word of `text`, for a small card.
    short: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum NoteKind {
    /// The leader reports a status that is not the actual one.
    Differs,
    Fault,
    Status,
}

/// Whether a host still has its node identity although the leader no longer lists it.
pub(crate) fn is_removed(world: &World, host: &Host, is_listed: bool) -> bool {
    let Some(identity) = host.disk.node.as_ref().filter(|_| !is_listed) else { return false };
    // The views show one swarm. A member of another is not listed either.
    let mut managers = world.hosts().iter().filter_map(|host| Some((host.id, host.manager.as_ref()?)));
    !managers.any(|(id, manager)| {
        manager.lineage == identity.lineage && world.swarm_managers().all(|(shown, _)| shown != id)
    })
}

fn fault_of(host: &Host) -> Option<HostFault> {
    match host.daemon {
        DaemonState::Off => Some(HostFault::Off),
        DaemonState::Killed | DaemonState::Stopped => Some(HostFault::DaemonDown),
        _ if host.is_paused() => Some(HostFault::Paused),
        DaemonState::Starting => Some(HostFault::Starting),
        DaemonState::Running => host.is_locked().then_some(HostFault::Locked),
    }
}

/// A state as `docker node ls` spells it.
pub(crate) fn capitalised(state: &str) -> String {
    state.chars().take(1).flat_map(char::to_uppercase).chain(state.chars().skip(1)).collect()
}

impl Builder<'_> {
    /// The cards in the order in which the hosts were created. `tasks` is indexed by host.
    pub(super) fn hosts(&self, tasks: Vec<Vec<TaskChip>>) -> Vec<HostCard> {
        // A host that left and rejoined has two nodes. The newer one replaces the older.
        let nodes = self.reported.into_iter().flat_map(|state| state.nodes.values());
        let nodes: BTreeMap<_, &Node> = nodes.map(|node| (node.host, &**node)).collect();
        let limit = if self.world.hosts().len() > MAX_DETAILED_HOSTS { 0 } else { MAX_TASKS };
        let card = |(host, mut tasks): (&Host, Vec<TaskChip>)| {
            let node = nodes.get(&host.id).copied();
            let differs = |task: &&TaskChip| matches!(task.status, TaskStatus::ReportedOnly | TaskStatus::ActualOnly);
            let (task_count, differing) = (tasks.len(), tasks.iter().filter(differs).count());
            tasks.truncate(limit);
            HostCard {
                name: host.name.clone(),
                role: self.role(host, node),
                side: self.topology.side_of(host.id).unwrap_or(0),
                fault: fault_of(host),
                notes: self.notes(host, node),
                raft: self.raft_state(host),
                cpu: self.cpu_percent(host),
                tasks,
                task_count,
                differing,
            }
        };
        self.world.hosts().iter().map(|host| &**host).zip(tasks).map(card).collect()
    }

    /// The share of the host's CPUs that its containers used in the last second, if they used any.
    fn cpu_percent(&self, host: &Host) -> Option<i64> {
        let used = self.world.host_cpu_cores(host.id);
        (used > 0).then(|| (used * 100 + host.description.nano_cpus / 2) / host.description.nano_cpus.max(1))
    }

    /// The role on the host's own disk, which is available without a leader.
    fn role(&self, host: &Host, node: Option<&Node>) -> Role {
        match host.disk.node.as_ref().map(|identity| identity.role) {
            None => Role::Standalone,
            Some(_) if self.reported.is_some() && is_removed(self.world, host, node.is_some()) => Role::Removed,
            Some(object::Role::Manager) => Role::Manager,
            Some(object::Role::Worker) => Role::Worker,
        }
    }

    fn notes(&self, host: &Host, node: Option<&Node>) -> Vec<Note> {
        let mut notes = Vec::new();
        let mut add = |kind, text: Text, short: Option<String>| {
            let text = self.render(&text);
            notes.push(Note { kind, short: short.unwrap_or_else(|| text.clone()), text });
        };
        // Every node is Unknown for a moment after an election.
        if let Some(node) = node.filter(|node| node.status.state != NodeState::Unknown) {
            let (is_ready, is_up) = (node.status.state == NodeState::Ready, fault_of(host).is_none());
            let status = capitalised(node.status.state.as_str());
            if !(is_ready && is_up) {
                let differs = is_ready != (is_up && host.disk.node.is_some());
                let kind = if differs { NoteKind::Differs } else { NoteKind::Status };
                add(kind, t!(diagram_reported, status), Some(status.clone()));
            }
        }
        if let Some(node) = node.filter(|node| node.spec.availability != Availability::Active) {
            add(NoteKind::Status, capitalised(node.spec.availability.as_str()).into(), None);
        }
        let net = &self.world.env.net;
        let ports = net.blocked().chain(net.blocked_out()).filter(|(blocked, _)| *blocked == host.id);
        let mut ports: Vec<String> = ports.map(|(_, port)| port.to_string()).collect();
        ports.dedup();
        if !ports.is_empty() {
            let ports = ports.join(", ");
            add(NoteKind::Fault, t!(diagram_blocked, ports), Some(ports.clone()));
        }
        if host.disk.full {
            add(NoteKind::Fault, t!(diagram_disk_full), None);
        } else if host.disk.latency >= SLOW_DISK {
            add(NoteKind::Fault, t!(diagram_disk_slow), None);
        }
        if !host.clock.is_right() {
            add(NoteKind::Fault, t!(diagram_clock_skew), None);
        }
        notes
    }
}
