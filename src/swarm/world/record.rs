//! Trace events, as structured data. Other modules render them as text.

use super::fault::{Fault, Impact};
use super::{NodeChanges, StartBlocker};
use crate::engine::{EventId, Time};
use crate::net::HostId;
use crate::swarm::api;
use crate::swarm::manager::steps::{Overwrite, RefusedVote};
use crate::swarm::object::{
    Id, Mode, NodeKey, NodeState, PortConfig, Role, ServiceKey, StatusReason, TaskError, TaskKey, TaskState,
    UpdateFailures, UpdateState,
};
use crate::swarm::store::{ChangeReason, LineageId};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A trace event. It includes names, so that it stays readable after its objects are deleted.
#[derive(Clone, Debug, PartialEq)]
#[repr(u8)]
pub enum TraceEvent {
    /// A command line was entered at a terminal or by a scenario step.
    Typed {
        /// The terminal's host.
        host: HostId,
        /// The command line.
        line: Arc<str>,
    } = 0,
    /// A fault was injected or removed.
    Fault {
        /// The command as given.
        text: Arc<str>,
        /// The fault.
        fault: Arc<Fault>,
        /// Its role and effects, from which observers derive the active faults and the affected hosts.
        impact: Arc<Impact>,
    } = 1,
    /// A daemon finished starting.
    DaemonUp {
        /// The daemon's host.
        host: HostId,
    } = 2,
    /// A Raft member started an election.
    Candidate {
        /// The candidate.
        host: HostId,
        term: u64,
        /// The leader has handed over to it.
        is_transfer: bool,
    } = 3,
    /// A Raft member was elected leader.
    Elected {
        /// The new leader.
        host: HostId,
        term: u64,
    } = 4,
    /// A leader has applied its log and started its control loops.
    Leads {
        /// The leader.
        host: HostId,
        term: u64,
        lineage: LineageId,
        /// The size of its Raft group.
        members: usize,
    } = 5,
    /// A leader stepped down.
    SteppedDown {
        /// The former leader.
        host: HostId,
        /// Its current term.
        term: u64,
        /// Whether it lost the quorum, rather than seeing a higher term.
        no_quorum: bool,
    } = 6,
    /// The leader marked another manager reachable or unreachable.
    Reachable {
        /// The leader.
        host: HostId,
        /// The other manager.
        peer: HostId,
        /// Whether it is reachable.
        active: bool,
    } = 7,
    /// The leader applied the addition of a Raft member, or a change of its address.
    MemberAdded {
        /// The leader.
        host: HostId,
        /// The added member.
        peer: HostId,
        /// The new member count.
        members: usize,
    } = 8,
    /// The leader applied the removal of a Raft member.
    MemberRemoved {
        /// The leader.
        host: HostId,
        /// The removed member.
        peer: HostId,
        /// The new member count.
        members: usize,
    } = 9,
    /// A manager learned of its removal from Raft and stopped.
    LeftRaft {
        /// The removed manager.
        host: HostId,
    } = 10,
    /// A node received a certificate for a different role.
    Certified {
        /// The node's host.
        host: HostId,
        /// The new role.
        role: Role,
    } = 11,
    /// A manager started a single-member cluster from its own state.
    NewCluster {
        /// The manager.
        host: HostId,
    } = 12,
    /// A manager took a snapshot of its store.
    SnapshotTaken {
        /// The manager.
        host: HostId,
        /// The snapshot's last log index.
        index: u64,
    } = 13,
    /// A leader sends its snapshot to a member that is too far behind for its log.
    SnapshotSent {
        /// The leader.
        host: HostId,
        /// The receiver.
        peer: HostId,
        /// The snapshot's last log index.
        index: u64,
    } = 14,
    /// A manager installed a snapshot from its leader.
    SnapshotRestored {
        /// The manager.
        host: HostId,
        /// The snapshot's last log index.
        index: u64,
    } = 15,
    /// A node joined, or its state or availability changed.
    Node {
        node: NodeKey,
        /// The node's name.
        name: Arc<str>,
        /// New state.
        state: NodeState,
        reason: StatusReason,
        /// The new availability, if it changed.
        availability: Option<&'static str>,
        /// Whether the node has just joined.
        joined: bool,
    } = 16,
    /// A node was removed from the store.
    NodeRemoved {
        /// The node. Not part of the fingerprint.
        node: NodeKey,
        /// The node's name.
        name: Arc<str>,
    } = 17,
    /// A service was created or updated, or its update status changed.
    Service {
        service: ServiceKey,
        /// The service's name.
        name: Arc<str>,
        /// Whether it has just been created.
        created: bool,
        /// Its mode and replica count.
        mode: Mode,
        /// The desired image.
        image: Arc<str>,
        /// Whether the spec changed.
        spec_changed: bool,
        /// Whether the change replaces its tasks. Not part of the fingerprint.
        tasks_changed: bool,
        /// The task template, as submitted. Not part of the fingerprint.
        task: Arc<api::TaskSpec>,
        /// The published ports. Not part of the fingerprint.
        ports: Arc<[PortConfig]>,
        /// The update's state, if it changed.
        update: Option<(UpdateState, Arc<str>)>,
        /// The failure counts of an update that has just halted.
        failures: Option<UpdateFailures>,
    } = 18,
    ServiceRemoved {
        /// The service's name.
        name: Arc<str>,
    } = 19,
    /// A task was created or changed.
    Task {
        task: TaskKey,
        /// The task ID.
        id: Id,
        /// Whether it belongs to a node rather than a slot, as in global services and global jobs.
        by_node: bool,
        /// Its service's name.
        service: Arc<str>,
        slot: u32,
        /// Its node's name, once it has one.
        node: Option<Arc<str>>,
        /// The previous observed and desired states; `None` for a new task.
        from: Option<(TaskState, TaskState)>,
        /// Observed state.
        state: TaskState,
        desired: TaskState,
        /// The task's error, if any.
        err: Option<TaskError>,
        why: ChangeReason,
    } = 20,
    /// A task was deleted from the store.
    TaskRemoved {
        /// Its service's name.
        service: Arc<str>,
        slot: u32,
        /// The reason for the deletion.
        why: ChangeReason,
    } = 21,
    ContainerStarted {
        /// The container's host.
        host: HostId,
        /// The container's name.
        name: Arc<str>,
        /// The host ports of a standalone container. Not part of the fingerprint.
        ports: Arc<[u16]>,
    } = 22,
    /// A container exited.
    ContainerEnded {
        /// The container's host.
        host: HostId,
        /// The container's name.
        name: Arc<str>,
        /// Exit code.
        code: i32,
        /// Whether the OOM killer terminated it.
        oom: bool,
        /// The event of the client request that ended it, if any (`docker stop`, `kill`, `restart`, `rm -f`). Not part
        /// of the fingerprint.
        asked: Option<EventId>,
    } = 23,
    /// A container's health status changed.
    ContainerHealth {
        /// The container's host.
        host: HostId,
        /// The container's name.
        name: Arc<str>,
        /// Whether it is now healthy.
        healthy: bool,
    } = 24,
    /// A packet was dropped by a cut or a firewall, or had no receiver.
    Dropped {
        /// The sender.
        from: HostId,
        /// The destination.
        to: HostId,
    } = 25,
    /// A certificate was rejected.
    Refused {
        /// The host that rejected it.
        host: HostId,
        /// The host that presented it.
        peer: HostId,
        /// The error message.
        text: Arc<str>,
    } = 26,
    /// A daemon is running but could not start its swarm node.
    NotStarted {
        /// The daemon's host.
        host: HostId,
        /// The reason.
        text: Arc<str>,
        blocker: StartBlocker,
    } = 27,
    /// A node renewed its certificate.
    Certificate {
        /// The node's host.
        host: HostId,
        /// The certified role.
        role: Role,
        /// The expiry time.
        until: Time,
    } = 28,
    /// A root CA rotation started or ended.
    RootRotation {
        /// Whether it has ended, by completion or cancellation.
        done: bool,
    } = 29,
    /// A network, secret or config was created, allocated, updated or removed.
    Object {
        /// `network`, `secret` or `config`.
        kind: &'static str,
        /// The object's name.
        name: Arc<str>,
        /// `created`, `allocated`, `updated` or `removed`.
        change: &'static str,
        /// The subnets of an allocated network.
        detail: Arc<str>,
    } = 30,
    /// A note from the scenario's author.
    Note {
        /// The note.
        text: Arc<str>,
    } = 31,
    /// A swarm node stopped with an error. Its daemon restarts it later.
    SwarmStopped {
        /// The node's host.
        host: HostId,
        /// The error message.
        error: Arc<str>,
    } = 32,
    /// A node's labels or desired role changed. Not part of the fingerprint.
    NodeWanted {
        /// The node's name.
        name: Arc<str>,
        change: NodeChanges,
    } = 33,
    /// A host left its swarm. Not part of the fingerprint.
    Left {
        /// The host that left.
        host: HostId,
    } = 34,
    /// A shell started one `docker` command of a line, or ran a fault command. Not part of the fingerprint.
    Command {
        /// The shell's host.
        host: HostId,
        /// The command as typed.
        line: Arc<str>,
    } = 35,
    /// Not part of the fingerprint.
    VoteRefused(Arc<RefusedVote>) = 36,
    /// Not part of the fingerprint.
    Overwritten(Arc<Overwrite>) = 37,
}

impl TraceEvent {
    /// Whether the event is kept after it leaves the trace's recent window.
    pub fn is_notable(&self) -> bool {
        match self {
            TraceEvent::Dropped { .. } => false,
            TraceEvent::Task { state, from, .. } => {
                from.is_none()
                    || state.is_terminal()
                    || matches!(state, TaskState::Running | TaskState::Assigned | TaskState::Pending)
            }
            _ => true,
        }
    }

    /// The name of the event's kind in the JSON Lines trace.
    pub fn kind(&self) -> &'static str {
        match self {
            TraceEvent::Typed { .. } => "typed",
            TraceEvent::Command { .. } => "command",
            TraceEvent::Fault { .. } => "fault",
            TraceEvent::DaemonUp { .. } => "daemon_up",
            TraceEvent::Candidate { .. } => "candidate",
            TraceEvent::Elected { .. } => "elected",
            TraceEvent::Leads { .. } => "leads",
            TraceEvent::SteppedDown { .. } => "stepped_down",
            TraceEvent::VoteRefused(_) => "vote_refused",
            TraceEvent::Overwritten(_) => "overwritten",
            TraceEvent::Reachable { .. } => "reachable",
            TraceEvent::Node { .. } => "node",
            TraceEvent::NodeWanted { .. } => "node_wanted",
            TraceEvent::Left { .. } => "left",
            TraceEvent::NodeRemoved { .. } => "node_removed",
            TraceEvent::Service { .. } => "service",
            TraceEvent::ServiceRemoved { .. } => "service_removed",
            TraceEvent::Task { .. } => "task",
            TraceEvent::TaskRemoved { .. } => "task_removed",
            TraceEvent::ContainerStarted { .. } => "container_started",
            TraceEvent::ContainerEnded { .. } => "container_ended",
            TraceEvent::ContainerHealth { .. } => "container_health",
            TraceEvent::MemberAdded { .. } => "member_added",
            TraceEvent::MemberRemoved { .. } => "member_removed",
            TraceEvent::LeftRaft { .. } => "left_raft",
            TraceEvent::Certified { .. } => "certified",
            TraceEvent::NewCluster { .. } => "new_cluster",
            TraceEvent::SnapshotTaken { .. } => "snapshot_taken",
            TraceEvent::SnapshotSent { .. } => "snapshot_sent",
            TraceEvent::SnapshotRestored { .. } => "snapshot_restored",
            TraceEvent::Dropped { .. } => "dropped",
            TraceEvent::Refused { .. } => "refused",
            TraceEvent::NotStarted { .. } => "not_started",
            TraceEvent::Certificate { .. } => "certificate",
            TraceEvent::RootRotation { .. } => "root_rotation",
            TraceEvent::Object { .. } => "object",
            TraceEvent::Note { .. } => "note",
            TraceEvent::SwarmStopped { .. } => "swarm_stopped",
        }
    }
}

impl Hash for TraceEvent {
    /// Hashes only kinds and numbers, so that rewording a message does not change a fingerprint.
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
        match self {
            TraceEvent::Typed { host, .. }
            | TraceEvent::Command { host, .. }
            | TraceEvent::DaemonUp { host }
            | TraceEvent::LeftRaft { host }
            | TraceEvent::Left { host }
            | TraceEvent::NewCluster { host } => host.hash(state),
            TraceEvent::MemberAdded { host, peer, members } | TraceEvent::MemberRemoved { host, peer, members } => {
                (host, peer, members).hash(state);
            }
            TraceEvent::Certified { host, role } => (host, role).hash(state),
            TraceEvent::SnapshotTaken { host, index } | TraceEvent::SnapshotRestored { host, index } => {
                (host, index).hash(state)
            }
            TraceEvent::SnapshotSent { host, peer, index } => (host, peer, index).hash(state),
            TraceEvent::Fault { .. }
            | TraceEvent::Note { .. }
            | TraceEvent::NodeRemoved { .. }
            | TraceEvent::NodeWanted { .. }
            | TraceEvent::VoteRefused(_)
            | TraceEvent::Overwritten(_)
            | TraceEvent::ServiceRemoved { .. } => {}
            TraceEvent::Candidate { host, term, .. }
            | TraceEvent::Elected { host, term }
            | TraceEvent::Leads { host, term, .. } => {
                (host, term).hash(state);
            }
            TraceEvent::SteppedDown { host, term, no_quorum } => (host, term, no_quorum).hash(state),
            TraceEvent::Reachable { host, peer, active } => (host, peer, active).hash(state),
            TraceEvent::Node { node, state: node_state, .. } => (node, node_state).hash(state),
            TraceEvent::Service { service, mode, spec_changed, update, .. } => {
                (service, mode, spec_changed, update.as_ref().map(|(update, _)| update)).hash(state);
            }
            TraceEvent::Task { task, slot, state: task_state, desired, why, .. } => {
                (task, slot, task_state, desired, why).hash(state);
            }
            TraceEvent::TaskRemoved { slot, why, .. } => (slot, why).hash(state),
            TraceEvent::ContainerStarted { host, .. } => host.hash(state),
            TraceEvent::ContainerEnded { host, code, oom, .. } => (host, code, oom).hash(state),
            TraceEvent::ContainerHealth { host, healthy, .. } => (host, healthy).hash(state),
            TraceEvent::Dropped { from, to } => (from, to).hash(state),
            TraceEvent::Refused { host, peer, .. } => (host, peer).hash(state),
            TraceEvent::NotStarted { host, .. } => host.hash(state),
            TraceEvent::Certificate { host, role, until } => (host, role, until).hash(state),
            TraceEvent::RootRotation { done } => done.hash(state),
            TraceEvent::Object { kind, change, .. } => (kind, change).hash(state),
            TraceEvent::SwarmStopped { host, .. } => host.hash(state),
        }
    }
}
