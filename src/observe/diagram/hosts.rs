//! The hosts of a diagram: role, faults, and the status that the leader reports.

use super::cpu::Meter;
use super::raft::RaftState;
use super::swarms::Group;
use super::tasks::{TaskChip, TaskStatus};
use super::volumes::VolumeTag;
use super::{Inventory, Name};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::swarm::object::{self, Availability, Node, NodeState};
use crate::swarm::world::{DaemonState, Host};
use serde::Serialize;

/// Above this number of hosts, a diagram counts tasks instead of listing them.
pub(super) const MAX_DETAILED_HOSTS: usize = 64;

/// Maximum number of tasks that are listed for one host.
const MAX_TASKS: usize = 40;

/// A disk that takes this long for a write is marked as slow.
const SLOW_DISK: Duration = Duration::from_millis(50);

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(super) struct HostCard {
    name: Name,
    role: Role,
    /// An index into the diagram's sides, or 0 without a partition.
    side: usize,
    /// An index into the diagram's groups.
    group: usize,
    fault: Option<HostFault>,
    /// Remarks, most important first.
    notes: Vec<Note>,
    raft: Option<RaftState>,
    /// CPU use in percent of the host, if there is any.
    cpu: Option<i64>,
    meter: Option<Meter>,
    volumes: Vec<VolumeTag>,
    tasks: Vec<TaskChip>,
    /// The number of tasks that have not failed, including those that are not listed.
    task_count: usize,
    failed_count: usize,
    /// The number of tasks whose reported and actual state differ.
    differing: usize,
}

#[derive(Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) enum Role {
    Manager,
    Worker,
    /// The swarm no longer lists it.
    Removed,
    Standalone,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum HostFault {
    Off,
    DaemonDown,
    Starting,
    Paused,
    Locked,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct Note {
    kind: NoteKind,
    text: String,
    /// The essential word of `text`, for a small card.
    short: String,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum NoteKind {
    /// The leader reports a status that is not the actual one.
    Differs,
    Fault,
    Status,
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

impl Inventory<'_> {
    /// The cards in the order in which the hosts were created.
    pub(super) fn hosts(&self, groups: &[Group]) -> Vec<HostCard> {
        let limit = if self.world.hosts().len() > MAX_DETAILED_HOSTS { 0 } else { MAX_TASKS };
        let card = |host: &Host| {
            let (mut tasks, (side, swarm)) = (self.tasks(host), self.place_of(host));
            let count = |status| tasks.iter().filter(|task| task.status == status).count();
            let differing = count(TaskStatus::ReportedOnly) + count(TaskStatus::ActualOnly);
            let failed_count = count(TaskStatus::Failed);
            let task_count = tasks.len() - failed_count;
            tasks.truncate(limit);
            HostCard {
                name: host.name.clone(),
                role: self.role(host),
                side,
                group: groups.iter().position(|group| (group.side, group.swarm) == (side, swarm)).unwrap_or(0),
                fault: fault_of(host),
                notes: self.notes(host, self.node_of(host.id)),
                raft: self.raft_state(host),
                cpu: self.host_percent(host),
                meter: self.meter(host),
                volumes: self.volumes(host),
                tasks,
                task_count,
                failed_count,
                differing,
            }
        };
        self.world.hosts().iter().map(|host| card(host)).collect()
    }

    /// The role on the host's own disk, which is available without a leader.
    pub fn role(&self, host: &Host) -> Role {
        let has_leader = || self.swarm_of(host.id).is_some_and(|swarm| swarm.reported.is_some());
        match host.disk.node.as_ref().map(|identity| identity.role) {
            None => Role::Standalone,
            Some(_) if has_leader() && self.node_of(host.id).is_none() => Role::Removed,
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
        if !host.clock.is_in_sync() {
            add(NoteKind::Fault, t!(diagram_clock_skew), None);
        }
        // The CPU meter counts only servers.
        for container in host.engine.containers.values().filter(|container| container.runs()) {
            let is_spinning = host.engine.processes(container.id).any(|process| process.is_spinning());
            if is_spinning && container.paused.is_none() && fault_of(host).is_none() {
                let name = container.name.to_string();
                let short = self.render(&t!(diagram_busy_loop_short));
                add(NoteKind::Status, t!(diagram_busy_loop, name), Some(short));
            }
        }
        notes
    }
}
