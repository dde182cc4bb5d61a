//! Why a task or a request has failed, as a value. Docker's message quotes names that users choose, so no code may search
//! it for a cause that is listed here.

use std::sync::Arc;

/// The cause of an error. It is set where the error arises, and is neither serialised nor hashed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum ErrorCause {
    /// No node accepts the task. These are the filters that the message names.
    Unschedulable(Arc<[Filter]>),
    Pull(Arc<PullFailure>),
    DiskFull,
    /// A mount is invalid, or cannot be made.
    Mount,
    /// The container's program cannot be executed.
    Exec,
    Exited {
        /// The agent has stopped the container, because its health check failed.
        is_unhealthy: bool,
    },
    /// A cause that has no variant yet.
    #[default]
    Other,
}

impl ErrorCause {
    /// Whether this filter of the scheduler has rejected a node.
    pub(crate) fn is_rejection_by(&self, filter: Filter) -> bool {
        matches!(self, Self::Unschedulable(filters) if filters.contains(&filter))
    }
}

/// A scheduler filter. Variants are in evaluation order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Filter {
    /// The node is READY and ACTIVE.
    Ready,
    /// The node has enough free resources for the task's reservations.
    Resource,
    /// The node has the plugins for the task's networks, volumes and log driver.
    Plugin,
    /// The node satisfies the task's constraints.
    Constraint,
    /// The image is built for the node's platform.
    Platform,
    /// No other task holds a host-mode port of this one.
    HostPort,
    /// The service is below its maximum number of replicas on the node.
    MaxReplicas,
}

/// Why a pull failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PullFailure {
    /// The first request, which resolves the reference, got no response.
    Resolve(ConnectError),
    /// A later request got none.
    Download(ConnectError),
    Missing,
    /// The repository is private, or its registry does not reveal that it is missing.
    Denied,
    /// The registry has basic authentication, and got no credentials.
    NoCredentials,
}

/// Why a registry gives no useful response. A `String` is the address that was dialled.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ConnectError {
    /// The DNS resolver cannot be asked for the registry's name.
    Lookup {
        name: String,
        resolver: String,
    },
    NetworkUnreachable(String),
    Refused(String),
    NoRoute(String),
    DialTimeout(String),
    ResponseTimeout,
    /// Another kind of server has the port.
    NotARegistry,
    /// The registry has no TLS, and the daemon does not list it as insecure.
    PlainHttp,
    /// It answers every request with this status line.
    Status(&'static str),
}
