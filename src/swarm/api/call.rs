//! Every request that a client can send to a daemon, and the replies that the released [`Response`](super::Response) has no
//! variant for.

use super::Request;
use super::create::CreateCall;
use super::distribution::Operation;
use super::distribution::usage::{DiskUsage, ImagePruneReport};
use super::query::Query;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A request to a daemon.
#[derive(Clone, Debug)]
pub enum ApiCall {
    /// A request that the released type can express.
    Engine(Request),
    /// Creates a container that has tmpfs options.
    Create(Box<CreateCall>),
    Distribution(Operation),
    /// Answered with a [`Reply::Document`].
    Query(Query),
    /// The client has closed the connection of its pending `GET /info`. There is no response.
    CancelInfo,
}

impl From<Request> for ApiCall {
    fn from(request: Request) -> Self {
        Self::Engine(request)
    }
}

impl From<CreateCall> for ApiCall {
    fn from(call: CreateCall) -> Self {
        if call.tmpfs.is_empty() {
            return Self::Engine(Request::ContainerCreate(Box::new(call.config)));
        }
        Self::Create(Box::new(call))
    }
}

/// The body of a successful response to a query, or to an operation that returns data.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Reply {
    /// Docker's JSON document.
    Document(Value),
    DiskUsage(DiskUsage),
    ImagesPruned(ImagePruneReport),
    Plugins(Vec<PluginSummary>),
}

impl Reply {
    /// Whether the call that this answers may have changed something.
    pub(crate) fn is_change(&self) -> bool {
        matches!(self, Self::ImagesPruned(_))
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct PluginSummary {
    pub id: String,
    pub name: String,
    pub enabled: bool,
}
