//! Trace events, as structured data. Other modules render them as text.

use super::fault::Fault;
use crate::engine::{EventId, Time};
use crate::net::HostId;
use crate::swarm::api;
use crate::swarm::object::{
    Id, Mode, NodeKey, NodeState, PortConfig, Role, ServiceKey, TaskKey, TaskState, UpdateFailures, UpdateState,
};
use crate::swarm::store::Why;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A trace event. It includes names, so that it stays readable after its objects are deleted.
#[derive(Clone, Debug, PartialEq)]
pub enum What {
    /// A command line was entered at a terminal or by a scenario step.
    Typed {
        /// The terminal's host.
        host: HostId,
        /// The command line.
        line: Arc<str>,
    },
    /// A fault was injected or removed.
    Fault {
        /// The command as given.
        text: Arc<str>,
        /// The fault, from which observers derive the active faults and the affected hosts.
        fault: Arc<Fault>,
    },
    /// A daemon finished starting.
    DaemonUp {
        /// The daemon's host.
        host: HostId,
    },
    /// A Raft member started an election.
    Candidate {
        /// The candidate.
        host: HostId,
        /// The election's term.
        term: u64,
    },
    /// A Raft member was elected leader.
    Elected {
        /// The new leader.
        host: HostId,
        /// Its term.
        term: u64,
    },
    /// A leader has applied its log and started its control loops.
    Leads {
        /// The leader.
        host: HostId,
        /// Its term.
        term: u64,
    },
    /// A leader stepped down.
    SteppedDown {
        /// The former leader.
        host: HostId,
        /// Its current term.
        term: u64,
        /// Whether it lost the quorum, rather than seeing a higher term.
        no_quorum: bool,
    },
    /// The leader marked another manager reachable or unreachable.
    Reachable {
        /// The leader.
        host: HostId,
        /// The other manager.
        peer: HostId,
        /// Whether it is reachable.
        active: bool,
    },
    /// The leader applied the addition of a Raft member, or a change of its address.
    MemberAdded {
        /// The leader.
        host: HostId,
        /// The added member.
        peer: HostId,
        /// The new member count.
        members: usize,
    },
    /// The leader applied the removal of a Raft member.
    MemberRemoved {
        /// The leader.
        host: HostId,
        /// The removed member.
        peer: HostId,
        /// The new member count.
        members: usize,
    },
    /// A manager learned of its removal from Raft and stopped.
    LeftRaft {
        /// The removed manager.
        host: HostId,
    },
    /// A node received a certificate for a different role.
    Certified {
        /// The node's host.
        host: HostId,
        /// The new role.
        role: Role,
    },
    /// A manager started a single-member cluster from its own state.
    NewCluster {
        /// The manager.
        host: HostId,
    },
    /// A manager took a snapshot of its store.
    SnapshotTaken {
        /// The manager.
        host: HostId,
        /// The snapshot's last log index.
        index: u64,
    },
    /// A leader sends its snapshot to a member that is too far behind for its log.
    SnapshotSent {
        /// The leader.
        host: HostId,
        /// The receiver.
        peer: HostId,
        /// The snapshot's last log index.
        index: u64,
    },
    /// A manager installed a snapshot from its leader.
    SnapshotRestored {
        /// The manager.
        host: HostId,
        /// The snapshot's last log index.
        index: u64,
    },
    /// A node joined, or its state or availability changed.
    Node {
        /// The node.
        node: NodeKey,
        /// The node's name.
        name: Arc<str>,
        /// New state.
        state: NodeState,
        /// The status message.
        message: &'static str,
        /// The new availability, if it changed.
        availability: Option<&'static str>,
        /// Whether the node has just joined.
        joined: bool,
    },
    /// A node was removed from the store.
    NodeRemoved {
        /// The node. Not part of the fingerprint.
        node: NodeKey,
        /// The node's name.
        name: Arc<str>,
    },
    /// A service was created or updated, or its update status changed.
    Service {
        /// The service.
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
    },
    /// A service was removed.
    ServiceRemoved {
        /// The service's name.
        name: Arc<str>,
    },
    /// A task was created or changed.
    Task {
        /// The task.
        task: TaskKey,
        /// The task ID.
        id: Id,
        /// Whether it belongs to a node rather than a slot, as in global services and global jobs.
        by_node: bool,
        /// Its service's name.
        service: Arc<str>,
        /// Its slot.
        slot: u32,
        /// Its node's name, once it has one.
        node: Option<Arc<str>>,
        /// The previous observed and desired states; `None` for a new task.
        from: Option<(TaskState, TaskState)>,
        /// Observed state.
        state: TaskState,
        /// Desired state.
        desired: TaskState,
        /// The task's error, if any.
        err: Option<Arc<str>>,
        /// The reason for the change.
        why: Why,
    },
    /// A task was deleted from the store.
    TaskRemoved {
        /// Its service's name.
        service: Arc<str>,
        /// Its slot.
        slot: u32,
        /// The reason for the deletion.
        why: Why,
    },
    /// A container started.
    ContainerStarted {
        /// The container's host.
        host: HostId,
        /// The container's name.
        name: Arc<str>,
        /// The host ports of a standalone container. Not part of the fingerprint.
        ports: Arc<[u16]>,
    },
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
    },
    /// A container's health status changed.
    ContainerHealth {
        /// The container's host.
        host: HostId,
        /// The container's name.
        name: Arc<str>,
        /// Whether it is now healthy.
        healthy: bool,
    },
    /// A packet was dropped by a cut or a firewall, or had no receiver.
    Dropped {
        /// The sender.
        from: HostId,
        /// The destination.
        to: HostId,
    },
    /// A certificate was rejected.
    Refused {
        /// The host that rejected it.
        host: HostId,
        /// The host that presented it.
        peer: HostId,
        /// The error message.
        text: Arc<str>,
    },
    /// A daemon is running but could not start its swarm node.
    NotStarted {
        /// The daemon's host.
        host: HostId,
        /// The reason.
        text: Arc<str>,
    },
    /// A node renewed its certificate.
    Certificate {
        /// The node's host.
        host: HostId,
        /// The certified role.
        role: Role,
        /// The expiry time.
        until: Time,
    },
    /// A root CA rotation started or ended.
    RootRotation {
        /// Whether it has ended, by completion or cancellation.
        done: bool,
    },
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
    },
    /// A note from the scenario's author.
    Note {
        /// The note.
        text: Arc<str>,
    },
    /// A swarm node stopped with an error. Its daemon restarts it later.
    SwarmStopped {
        /// The node's host.
        host: HostId,
        /// The error message.
        error: Arc<str>,
    },
    /// A node's labels or desired role changed. Not part of the fingerprint.
    NodeWanted {
        /// The node's name.
        name: Arc<str>,
        /// The change: `label zone=east`, `no label zone`, `role manager`, `engine label ssd=yes`.
        change: Arc<str>,
    },
    /// A host left its swarm. Not part of the fingerprint.
    Left {
        /// The host that left.
        host: HostId,
    },
    /// A shell started one `docker` command of a line, or ran a fault command. Not part of the fingerprint.
    Command {
        /// The shell's host.
        host: HostId,
        /// The command as typed.
        line: Arc<str>,
    },
}

impl What {
    /// Whether the event is kept after it leaves the trace's recent window.
    pub fn is_notable(&self) -> bool {
        match self {
            What::Dropped { .. } => false,
            What::Task { state, from, .. } => {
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
            What::Typed { .. } => "typed",
            What::Command { .. } => "command",
            What::Fault { .. } => "fault",
            What::DaemonUp { .. } => "daemon_up",
            What::Candidate { .. } => "candidate",
            What::Elected { .. } => "elected",
            What::Leads { .. } => "leads",
            What::SteppedDown { .. } => "stepped_down",
            What::Reachable { .. } => "reachable",
            What::Node { .. } => "node",
            What::NodeWanted { .. } => "node_wanted",
            What::Left { .. } => "left",
            What::NodeRemoved { .. } => "node_removed",
            What::Service { .. } => "service",
            What::ServiceRemoved { .. } => "service_removed",
            What::Task { .. } => "task",
            What::TaskRemoved { .. } => "task_removed",
            What::ContainerStarted { .. } => "container_started",
            What::ContainerEnded { .. } => "container_ended",
            What::ContainerHealth { .. } => "container_health",
            What::MemberAdded { .. } => "member_added",
            What::MemberRemoved { .. } => "member_removed",
            What::LeftRaft { .. } => "left_raft",
            What::Certified { .. } => "certified",
            What::NewCluster { .. } => "new_cluster",
            What::SnapshotTaken { .. } => "snapshot_taken",
            What::SnapshotSent { .. } => "snapshot_sent",
            What::SnapshotRestored { .. } => "snapshot_restored",
            What::Dropped { .. } => "dropped",
            What::Refused { .. } => "refused",
            What::NotStarted { .. } => "not_started",
            What::Certificate { .. } => "certificate",
            What::RootRotation { .. } => "root_rotation",
            What::Object { .. } => "object",
            What::Note { .. } => "note",
            What::SwarmStopped { .. } => "swarm_stopped",
        }
    }
}

impl Hash for What {
    /// Hashes only kinds and numbers, so that rewording a message does not change a fingerprint.
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
        match self {
            What::Typed { host, .. }
            | What::Command { host, .. }
            | What::DaemonUp { host }
            | What::LeftRaft { host }
            | What::Left { host }
            | What::NewCluster { host } => host.hash(state),
            What::MemberAdded { host, peer, members } | What::MemberRemoved { host, peer, members } => {
                (host, peer, members).hash(state);
            }
            What::Certified { host, role } => (host, role).hash(state),
            What::SnapshotTaken { host, index } | What::SnapshotRestored { host, index } => (host, index).hash(state),
            What::SnapshotSent { host, peer, index } => (host, peer, index).hash(state),
            What::Fault { .. }
            | What::Note { .. }
            | What::NodeRemoved { .. }
            | What::NodeWanted { .. }
            | What::ServiceRemoved { .. } => {}
            What::Candidate { host, term } | What::Elected { host, term } | What::Leads { host, term } => {
                (host, term).hash(state);
            }
            What::SteppedDown { host, term, no_quorum } => (host, term, no_quorum).hash(state),
            What::Reachable { host, peer, active } => (host, peer, active).hash(state),
            What::Node { node, state: node_state, .. } => (node, node_state).hash(state),
            What::Service { service, mode, spec_changed, update, .. } => {
                (service, mode, spec_changed, update.as_ref().map(|(update, _)| update)).hash(state);
            }
            What::Task { task, slot, state: task_state, desired, why, .. } => {
                (task, slot, task_state, desired, why).hash(state);
            }
            What::TaskRemoved { slot, why, .. } => (slot, why).hash(state),
            What::ContainerStarted { host, .. } => host.hash(state),
            What::ContainerEnded { host, code, oom, .. } => (host, code, oom).hash(state),
            What::ContainerHealth { host, healthy, .. } => (host, healthy).hash(state),
            What::Dropped { from, to } => (from, to).hash(state),
            What::Refused { host, peer, .. } => (host, peer).hash(state),
            What::NotStarted { host, .. } => host.hash(state),
            What::Certificate { host, role, until } => (host, role, until).hash(state),
            What::RootRotation { done } => done.hash(state),
            What::Object { kind, change, .. } => (kind, change).hash(state),
            What::SwarmStopped { host, .. } => host.hash(state),
        }
    }
}
