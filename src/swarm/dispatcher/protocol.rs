//! Messages between agents and the dispatcher: the simulated subset of SwarmKit's `dispatcher.proto`.

use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::api::{ApiError, LogLine, LogOptions};
use crate::swarm::ca::{Certificate, RootCa};
use crate::swarm::object::{
    Attachment, ContainerAttachment, ContainerId, FileKey, Id, NetworkKey, NodeDescription, NodeKey, Role, StoredFile,
    Task, TaskError, TaskKey, TaskState, TaskStatus,
};
use std::hash::{Hash, Hasher};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The route to an agent: direct, or through the manager that it is connected to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Route {
    /// The agent's host.
    pub host: HostId,
    /// The follower that forwards the session, if any.
    pub via: Option<HostId>,
}

/// A message from an agent to the dispatcher.
#[derive(Clone, Debug)]
pub enum ToDispatcher {
    /// Opens a session.
    Register {
        /// The node's key.
        node: NodeKey,
        /// The node's ID. After force-new-cluster, two clusters may use one key for different nodes.
        id: Id,
        /// The node's IP address.
        addr: Ipv4Addr,
        /// The node's description.
        description: Arc<NodeDescription>,
        /// The certificate that the node presented.
        presented: Option<Certificate>,
    },
    /// Keeps the session alive.
    Heartbeat {
        /// The sending node.
        node: NodeKey,
        /// The session ID.
        session: u64,
    },
    /// Task status updates.
    Reports {
        /// The sending node.
        node: NodeKey,
        /// The session ID.
        session: u64,
        /// The message ID, echoed in the acknowledgement.
        number: u64,
        /// The latest status of each changed task.
        reports: Vec<(TaskKey, Report)>,
    },
    /// Attaches a standalone container to a network, or detaches it.
    Attach {
        /// The container's node.
        node: NodeKey,
        /// The session ID.
        session: u64,
        order: AttachmentRequest,
    },
    /// Container logs for the log broker.
    Logs {
        /// The sending node.
        node: NodeKey,
        /// The session ID.
        session: u64,
        /// The subscription ID.
        subscription: u64,
        /// The log lines, grouped by task.
        lines: Arc<Vec<LogLine>>,
        /// Whether this is the node's last message for the subscription.
        done: bool,
    },
}

/// A network attachment request for a standalone container.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum AttachmentRequest {
    /// Attach the container to a network.
    Attach {
        container: ContainerId,
        /// The network's name or ID.
        network: String,
        /// The specific address requested, if any.
        wanted: Option<Ipv4Addr>,
    } = 0,
    /// Detach the container from one or all networks.
    Detach {
        container: ContainerId,
        /// The network, or `None` for all.
        network: Option<NetworkKey>,
    } = 1,
}

/// A message from the dispatcher to an agent.
#[derive(Clone, Debug)]
pub enum ToAgent {
    /// The session is established.
    Registered {
        /// The session ID.
        session: u64,
        /// The heartbeat period.
        period: Duration,
        /// All managers.
        managers: Vec<(NodeKey, HostId)>,
        /// The node's desired role.
        role: Role,
        /// The node's certificate status.
        certificate: CertificateUpdate,
        /// The node's load balancer attachments.
        attachments: Arc<[Attachment]>,
        /// The attachments of its standalone containers.
        container_attachments: Arc<[ContainerAttachment]>,
    },
    /// The node's network attachments changed.
    Attachments {
        /// The session ID.
        session: u64,
        /// All of the node's load balancer attachments.
        attachments: Arc<[Attachment]>,
        /// All attachments of its standalone containers.
        container_attachments: Arc<[ContainerAttachment]>,
    },
    /// An attach request for a standalone container was rejected.
    NotAttached {
        /// The session ID.
        session: u64,
        container: ContainerId,
        /// The network, as named in the request.
        network: String,
        /// The gRPC error.
        error: ApiError,
    },
    /// The node's certificate status or the trusted root changed.
    Certificate {
        /// The session ID.
        session: u64,
        /// The current status.
        certificate: CertificateUpdate,
    },
    /// The node's desired role changed.
    DesiredRole {
        /// The session ID.
        session: u64,
        /// Worker or manager.
        role: Role,
    },
    /// The set of managers has changed.
    Managers {
        /// The session ID.
        session: u64,
        /// All managers.
        managers: Vec<(NodeKey, HostId)>,
    },
    /// Acknowledges a heartbeat.
    HeartbeatDone {
        /// The session ID.
        session: u64,
        /// The time until the next heartbeat.
        period: Duration,
    },
    /// Acknowledges task status updates.
    ReportsDone {
        /// The session ID.
        session: u64,
        /// The ID of the acknowledged message.
        number: u64,
    },
    /// The node's task assignments.
    Assignments {
        /// The session ID.
        session: u64,
        /// Sequence number, starting at 1. A gap makes the agent open a new session.
        sequence: u64,
        /// Whether this is the complete set, so that unlisted tasks must be removed.
        complete: bool,
        /// New and changed tasks.
        tasks: Vec<Arc<Task>>,
        removed: Vec<TaskKey>,
        /// Secrets and configs that the tasks need and the agent does not have yet.
        files: Vec<Arc<StoredFile>>,
        /// Secrets and configs to remove.
        gone: Vec<FileKey>,
    },
    /// A message from the log broker.
    Logs {
        /// The session ID.
        session: u64,
        order: SubscriptionChange,
    },
    /// The request was rejected.
    Refused {
        /// The session ID in the request, or 0 if it had none.
        session: u64,
        /// The reason.
        refusal: DispatcherError,
    },
    /// The manager closed the session.
    Closed {
        /// The session ID.
        session: u64,
    },
}

/// A node's certificate status, as sent over its session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CertificateUpdate {
    /// The node must renew its certificate for a root rotation.
    pub rotate: bool,
    /// The root CA to trust.
    pub root: RootCa,
}

/// Why the dispatcher rejected a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DispatcherError {
    /// `node not registered`
    NotRegistered = 0,
    SessionInvalid = 1,
    /// The store has no such node.
    UnknownNode = 2,
    /// `cannot update a task not assigned this node` (PermissionDenied)
    OtherNodesTask = 3,
    /// `node %s exceeded rate limit count of registrations`
    RateLimit = 4,
    /// The manager has no leader to forward to.
    NoLeader = 5,
    /// The node's certificate is not authorised.
    Denied = 6,
}

/// An agent's status update for one task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The task's ID. After force-new-cluster, its key may belong to another task.
    pub id: Id,
    /// The observed state.
    pub state: TaskState,
    /// A human-readable description of the current step.
    pub message: &'static str,
    /// The error, if any.
    pub err: Option<TaskError>,
    /// When the agent observed the state.
    pub timestamp: Time,
    /// The container, once created.
    pub container: Option<ContainerId>,
    /// The container's exit code, once it has exited.
    pub exit_code: i32,
    /// The host ports assigned to ports without a published number.
    pub chosen_ports: Option<Arc<[u16]>>,
}

impl Report {
    /// Whether the stored status already matches this update.
    pub fn same_as(&self, status: &TaskStatus) -> bool {
        self.state == status.state
            && self.message == status.message
            && self.err == status.err
            && self.timestamp == status.timestamp
            && self.container == status.container
    }

    /// Copies the update into a task's status.
    pub fn apply_to(&self, status: &mut TaskStatus) {
        status.state = self.state;
        status.message = self.message;
        status.err = self.err.clone();
        status.timestamp = self.timestamp;
        status.container = self.container;
        status.exit_code = self.exit_code;
        status.chosen_ports = self.chosen_ports.clone();
    }
}

/// Selects the tasks of a log subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum LogSelector {
    /// All tasks of a service.
    Service(Id) = 0,
    /// A single task.
    Task(Id) = 1,
}

impl LogSelector {
    /// Whether the selector matches the task.
    pub fn selects(self, task: &Task) -> bool {
        match self {
            LogSelector::Service(id) => task.service_id == id,
            LogSelector::Task(id) => task.id == id,
        }
    }
}

/// A log subscription as sent to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SubscriptionMessage {
    pub id: u64,
    /// The tasks whose logs are requested.
    pub selector: LogSelector,
    /// The options that filter the lines.
    pub options: LogOptions,
}

impl Hash for SubscriptionMessage {
    /// The options are a type of the API, whose fields must not affect fingerprints.
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.id, &self.selector).hash(state);
    }
}

/// A log subscription message for a node's agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum SubscriptionChange {
    /// Start a subscription.
    Subscribe(Arc<SubscriptionMessage>) = 0,
    /// End the subscription with this ID.
    Close(u64) = 1,
}
