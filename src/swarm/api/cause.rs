//! Why a task or a request has failed, as a value. Docker's message quotes names that users choose, so no code may search
//! it for a cause that is listed here.

use std::sync::Arc;

/// The cause of an error. It is set where the error arises, and is neither serialised nor hashed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum ErrorCause {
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
