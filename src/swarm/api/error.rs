//! How a request fails: with an error of the daemon, or without an answer.

use super::{ErrorCause, Response};

pub(crate) const LOST_LEADERSHIP: &str = "raft: failed to process the request: node lost leader status";
pub(crate) const NO_LEADER: &str = "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.";

/// A daemon error, which the client prints after `Error response from daemon: `.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ApiError {
    /// The HTTP status.
    pub status: u16,
    /// The message, including the gRPC prefix where Docker shows one.
    pub message: String,
    pub(crate) cause: ErrorCause,
}

impl ApiError {
    /// An error of the engine itself (no gRPC wrapping).
    pub fn new(status: u16, message: impl Into<String>) -> Self {
        Self { status, message: message.into(), cause: ErrorCause::Other }
    }

    /// Sets the cause, unless the error has one from the place where it arose.
    pub(crate) fn because(self, cause: impl Into<ErrorCause>) -> Self {
        if self.cause == ErrorCause::Other { Self { cause: cause.into(), ..self } } else { self }
    }

    /// The same cause, after a caller's prefix and with its status.
    pub(crate) fn wrapped(self, status: u16, prefix: &str) -> Self {
        Self { status, message: format!("{prefix}: {}", self.message), cause: self.cause }
    }

    pub(crate) fn out_of_sequence() -> Self {
        Self::grpc(Code::Unknown, "update out of sequence").because(ErrorCause::OutOfSequence)
    }

    pub(crate) fn no_leader() -> Self {
        Self::grpc(Code::Unknown, NO_LEADER).because(ErrorCause::NoLeader)
    }

    pub(crate) fn not_in_raft() -> Self {
        Self::grpc(Code::FailedPrecondition, "raft: node is not yet part of a raft cluster")
    }

    pub(crate) fn lost_leadership(code: Code) -> Self {
        Self::grpc(code, LOST_LEADERSHIP).because(ErrorCause::Undecided)
    }

    /// The swarm node has stopped, or a leader has ended a stream.
    pub(crate) fn canceled(message: &str) -> Self {
        Self::new(503, message).because(ErrorCause::Disconnected)
    }

    pub(crate) fn not_a_manager(status: u16, message: &str) -> Self {
        Self::new(status, message).because(ErrorCause::NotAManager)
    }

    pub(crate) fn deadline_exceeded() -> Self {
        Self::grpc(Code::DeadlineExceeded, "context deadline exceeded")
    }

    /// An error that came from SwarmKit over gRPC: `rpc error: code = CODE desc = TEXT`.
    pub fn grpc(code: Code, description: impl AsRef<str>) -> Self {
        let cause = match code {
            Code::DeadlineExceeded => ErrorCause::Undecided,
            Code::Unavailable => ErrorCause::Disconnected,
            _ => ErrorCause::Other,
        };
        let message = format!("rpc error: code = {code:?} desc = {}", description.as_ref());
        Self { status: code.http_status(), message, cause }
    }
}

/// The gRPC codes that Swarm uses. Error messages print a variant's name, which must stay gRPC's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Code {
    Unknown,
    InvalidArgument,
    DeadlineExceeded,
    NotFound,
    AlreadyExists,
    PermissionDenied,
    FailedPrecondition,
    Aborted,
    Unimplemented,
    Unavailable,
}

impl Code {
    /// How the daemon maps the code to HTTP (raft-and-security.md §4.2).
    pub fn http_status(self) -> u16 {
        match self {
            Code::InvalidArgument | Code::FailedPrecondition => 400,
            Code::PermissionDenied => 403,
            Code::NotFound => 404,
            Code::AlreadyExists => 409,
            Code::Unimplemented => 501,
            Code::Unavailable => 503,
            _ => 500,
        }
    }
}

/// Why a request got no response.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum NoAnswer {
    /// The socket file is missing: dockerd was shut down cleanly.
    NoSocket,
    /// The socket file exists but refuses connections: dockerd was killed.
    Refused,
    /// The daemon died while handling the request.
    Died,
}

/// The result of a request.
pub type Answer = Result<Response, Failure>;

/// Why there is no [`Response`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The daemon returned an error.
    Api(ApiError),
    /// The daemon did not respond.
    NoAnswer(NoAnswer),
}

impl From<ApiError> for Failure {
    fn from(error: ApiError) -> Self {
        Failure::Api(error)
    }
}
