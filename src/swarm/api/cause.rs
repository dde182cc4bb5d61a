//! Why a task or a request has failed, as a value. Docker's message quotes names that users choose, so no code may search
//! it for a cause that is listed here.

use super::FileKind;
use std::fmt;
use std::sync::Arc;

/// The cause of an error. It is set where the error arises, and is neither serialised nor hashed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum ErrorCause {
    /// No node accepts the task. These are the filters that the message names.
    Unschedulable(Arc<[Filter]>),
    /// The task waits behind the head of a blocking queue.
    Queued,
    /// Its node no longer meets its constraints or reservations.
    NodeUnfit,
    Pull(Arc<PullFailure>),
    DiskFull,
    /// No address is left for the node on one of the task's networks.
    NoNodeAddress,
    /// A network's subnet overlaps that of another one on the host.
    PoolOverlaps,
    /// The host cannot apply the limits on resources.
    InvalidLimits,
    /// A mount is invalid, or cannot be made.
    Mount(Arc<MountFailure>),
    /// A secret or a config cannot be provided.
    File(Arc<FileFailure>),
    /// The image has no user or group with this name.
    UnknownAccount(Arc<str>),
    /// This sysctl belongs to the host, and not to a namespace of the container.
    HostSysctl(Arc<str>),
    /// Another container has published this host port.
    PortAllocated(u16),
    /// The routing mesh, or a server on the host's network, listens on this host port.
    PortInUse(u16),
    Exec(Arc<ExecFailure>),
    /// The task's container has been removed.
    ContainerRemoved,
    Exited {
        /// The agent has stopped the container, because its health check failed.
        is_unhealthy: bool,
    },
    /// The daemon has no running manager.
    NotAManager,
    NoLeader,
    /// The request names an old version of its object. A manager that lags behind the leader serves such versions.
    OutOfSequence,
    /// The deadline has passed or the leader has stepped down, so a proposal may still commit.
    Undecided,
    /// The connection to a manager has failed or was closed.
    Disconnected,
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

/// What is wrong with a mount.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum MountFailure {
    /// This source or target is not absolute.
    RelativePath(String),
    /// The host does not have this source of a bind mount.
    NoSource(String),
    /// One is a file, and the other is a directory.
    WrongType {
        source: String,
        target: String,
    },
    /// The device of a local volume cannot be mounted. `server` is the address of a file server.
    Device {
        device: String,
        server: Option<String>,
        reason: &'static str,
    },
    Other,
}

impl From<MountFailure> for ErrorCause {
    fn from(failure: MountFailure) -> Self {
        Self::Mount(failure.into())
    }
}

/// A secret or a config that a container cannot get.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FileFailure {
    pub(crate) kind: FileKind,
    /// Its name, if it has been removed. Otherwise its template is invalid.
    pub(crate) removed: Option<String>,
}

/// A program that the runtime cannot execute. It displays as runc's message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExecFailure {
    pub(crate) program: String,
    pub(crate) problem: ExecProblem,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ExecProblem {
    NotFound,
    NotExecutable,
    Directory,
}

impl ExecProblem {
    pub(crate) fn of(self, program: &str) -> ExecFailure {
        ExecFailure { program: program.into(), problem: self }
    }

    /// The exit status with which a shell or an init process reports it.
    pub(crate) fn status(self) -> i32 {
        match self {
            Self::NotFound => 127,
            Self::NotExecutable | Self::Directory => 126,
        }
    }
}

impl fmt::Display for ExecFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let program = &self.program;
        write!(f, "exec: \"{program}\": ")?;
        match self.problem {
            ExecProblem::NotFound if program.contains('/') => write!(f, "stat {program}: no such file or directory"),
            ExecProblem::NotFound => f.write_str("executable file not found in $PATH"),
            ExecProblem::NotExecutable => f.write_str("permission denied"),
            ExecProblem::Directory => f.write_str("is a directory: permission denied"),
        }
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
