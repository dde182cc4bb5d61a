//! Nodes (control-plane.md §1.2, §7.2, §8).

use super::pki::IssuanceState;
use super::pki::root::RootId;
use super::{Attachment, ContainerId, Id, Meta, NodeKey};
use crate::net::HostId;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A node of the swarm.
#[derive(Clone, Debug)]
pub struct Node {
    /// Key in the store's table.
    pub key: NodeKey,
    pub id: Id,
    /// Version and timestamps.
    pub meta: Meta,
    /// The user's spec.
    pub spec: NodeSpec,
    /// The current role, used for certificates. Converges to `spec.role`.
    pub role: Role,
    /// The description reported by the agent. The hostname is empty until the first report.
    pub description: Arc<NodeDescription>,
    /// The status as seen by the managers.
    pub status: NodeStatus,
    /// The state of the node's certificate.
    pub certificate: NodeCertificate,
    /// The node's load balancer addresses, one per network in use on it.
    pub attachments: Arc<[Attachment]>,
    /// The network attachments of the node's standalone containers.
    pub container_attachments: Arc<[ContainerAttachment]>,
    /// The simulated host that runs the node. A real swarm knows only `status.addr`.
    pub host: HostId,
}

/// A standalone container's attachment to an attachable network. SwarmKit represents it as a special task that no
/// command lists.
#[derive(Clone, Debug)]
pub struct ContainerAttachment {
    /// The ID of that task, which appears in `docker network rm` errors.
    pub id: Id,
    /// The attached container.
    pub container: ContainerId,
    /// The network attachment: the network, and the address once allocated.
    pub place: Attachment,
    /// The specific address that the container requested, if any.
    pub wanted: Option<Ipv4Addr>,
}

impl ContainerAttachment {
    /// Whether both attach the same container to the same network.
    pub fn is_same(&self, other: &Self) -> bool {
        self.container == other.container && self.place.network.key == other.place.network.key
    }
}

/// The managers' record of a node's certificate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeCertificate {
    /// The issuance state.
    pub state: IssuanceState,
    /// The issuer of the certificate that the node last presented.
    pub issuer: Option<RootId>,
}

/// The user's spec of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSpec {
    /// An optional name, usually empty.
    pub name: Arc<str>,
    /// Node labels, sorted by key.
    pub labels: Arc<super::Labels>,
    /// Desired role.
    pub role: Role,
    /// Whether the node accepts tasks.
    pub availability: Availability,
}

/// Worker or manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Runs tasks.
    Worker = 0,
    /// Runs tasks and is a Raft member.
    Manager = 1,
}

impl Role {
    /// The name used in the Engine API.
    pub fn as_str(self) -> &'static str {
        match self {
            Role::Worker => "worker",
            Role::Manager => "manager",
        }
    }
}

/// Whether a node accepts tasks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Availability {
    /// The node accepts new tasks.
    Active,
    /// The node keeps its tasks but gets no new ones.
    Pause,
    /// The node's tasks are moved to other nodes.
    Drain,
}

impl Availability {
    /// The name used in the Engine API.
    pub fn as_str(self) -> &'static str {
        match self {
            Availability::Active => "active",
            Availability::Pause => "pause",
            Availability::Drain => "drain",
        }
    }
}

/// A node's description, as reported by its agent.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct NodeDescription {
    /// Empty until the node has registered once.
    pub hostname: Arc<str>,
    /// The operating system, such as `linux`.
    pub os: Arc<str>,
    /// The architecture, such as `x86_64`.
    pub architecture: Arc<str>,
    /// CPU capacity, in billionths of a CPU.
    pub nano_cpus: i64,
    /// Memory capacity, in bytes.
    pub memory_bytes: i64,
    /// The Docker Engine version, such as `29.7.2`.
    pub engine_version: Arc<str>,
    /// Engine labels.
    pub engine_labels: super::Labels,
    /// Generic resources from the engine's configuration.
    pub generic: Vec<super::Generic>,
    /// The engine's plugins, or `None` if not reported yet.
    pub plugins: Option<Arc<[super::Plugin]>>,
}

/// A node's status as seen by the managers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeStatus {
    /// The node's state.
    pub state: NodeState,
    pub reason: StatusReason,
    /// The node's IP address.
    pub addr: Ipv4Addr,
}

/// Why a dispatcher has given a node its state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatusReason {
    /// The node has joined or registered.
    None,
    LeaderChanged,
    MissedHeartbeats,
    /// It has not registered with a new leader in time.
    NotRegistered,
}

impl StatusReason {
    /// Docker's message.
    pub fn message(self) -> &'static str {
        match self {
            Self::None => "",
            Self::LeaderChanged => "Node moved to \"unknown\" state due to leadership change in cluster",
            Self::MissedHeartbeats => "heartbeat failure",
            Self::NotRegistered => "heartbeat failure for node in \"unknown\" state",
        }
    }
}

/// A node's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NodeState {
    /// The node has not registered since it was created or the leader changed.
    Unknown = 0,
    /// The node missed its heartbeats.
    Down = 1,
    /// The node has a dispatcher session.
    Ready = 2,
}

impl NodeState {
    /// The name used in the Engine API.
    pub fn as_str(self) -> &'static str {
        match self {
            NodeState::Unknown => "unknown",
            NodeState::Down => "down",
            NodeState::Ready => "ready",
        }
    }
}

impl Node {
    /// The name to display: the spec's name, else the hostname, else the ID.
    pub fn display_name(&self) -> String {
        if !self.spec.name.is_empty() {
            self.spec.name.to_string()
        } else if !self.description.hostname.is_empty() {
            self.description.hostname.to_string()
        } else {
            self.id.text()
        }
    }

    /// Whether the node is down or drained, so that its tasks must be replaced (control-plane.md §4.1, "invalid node").
    pub fn is_invalid(&self) -> bool {
        self.status.state == NodeState::Down || self.spec.availability == Availability::Drain
    }

    /// Whether the node can accept new tasks.
    pub fn is_ready(&self) -> bool {
        self.status.state == NodeState::Ready && self.spec.availability == Availability::Active
    }
}
