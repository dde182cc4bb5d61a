//! The Engine API: requests from a Docker client to its host's daemon, and the responses.
//!
//! The types mirror moby's names, nesting and field order, so that `inspect` prints what Docker prints and they can be
//! served over HTTP. The daemon converts them from and to the store's objects (`swarm::daemon`).
//!
//! Generated API crates do not fit: they keep labels in unordered maps, and order fields as the API documentation does,
//! which differs from `docker inspect`.
//!
//! Source: moby `api/types`, version 1.55 (engine 29.7.2); cli.md §3.4, §5, control-plane.md §1.

pub(crate) mod call;
mod cluster;
mod container;
mod container_spec;
pub(crate) mod create;
pub(crate) mod distribution;
mod file;
mod filters;
mod generic;
pub(crate) mod go;
mod health;
mod host_config;
mod human;
mod info;
pub(crate) mod json;
mod log;
mod mount;
mod network;
mod node;
pub(crate) mod query;
mod reference;
mod run;
mod service;
mod task;
pub(crate) mod template;
pub mod time;

pub use cluster::*;
pub use container::*;
pub use container_spec::*;
pub use file::*;
pub use filters::Filters;
pub use generic::*;
pub use health::*;
pub use host_config::*;
pub use human::human_duration;
pub use info::*;
pub use log::*;
pub use mount::*;
pub use network::*;
pub use node::*;
pub use reference::{BadReference, Reference};
pub use run::*;
pub use service::*;
pub use task::*;

use std::collections::BTreeMap;
use std::sync::Arc;

/// A string map with a deterministic order, for labels and options.
pub type Labels = BTreeMap<String, String>;

/// A request to a host's daemon. Each variant is one endpoint.
#[derive(Clone, Debug, PartialEq, Hash)]
pub enum Request {
    /// `GET /info`
    Info,
    /// `GET /version`
    Version,
    /// `POST /swarm/init`
    SwarmInit(Box<SwarmInitRequest>),
    /// `POST /swarm/join`
    SwarmJoin(SwarmJoinRequest),
    /// `POST /swarm/leave`
    SwarmLeave {
        /// Leave even if the swarm loses its quorum or its state.
        force: bool,
    },
    /// `GET /swarm`
    SwarmInspect,
    /// `POST /swarm/update`
    SwarmUpdate {
        /// The object version that the client read.
        version: u64,
        /// The complete new spec.
        spec: Box<ClusterSpec>,
        /// The tokens and keys to rotate.
        rotate: RotateFlags,
    },
    /// `GET /swarm/unlockkey`
    SwarmUnlockKey,
    /// `POST /swarm/unlock`
    SwarmUnlock {
        /// The unlock key as typed.
        key: String,
    },
    /// `GET /nodes`
    NodeList(Filters),
    /// `GET /nodes/{id}`: by id, name or unique prefix of an id.
    NodeInspect(String),
    /// `POST /nodes/{id}/update`
    NodeUpdate {
        /// The node's id.
        id: String,
        /// The object version that the client read.
        version: u64,
        /// The complete new spec.
        spec: NodeSpec,
    },
    /// `DELETE /nodes/{id}`
    NodeRemove {
        /// Id, name or prefix, as typed.
        id: String,
        /// Remove the worker even if it is not down.
        force: bool,
    },
    /// `GET /services`
    ServiceList {
        /// The list filters.
        filters: Filters,
        /// Include the running and desired task counts in [`Service::service_status`].
        status: bool,
    },
    /// `GET /services/{id}`
    ServiceInspect {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Fill unset fields with SwarmKit's defaults.
        insert_defaults: bool,
    },
    /// `POST /services/create`
    ServiceCreate {
        /// The service spec.
        spec: Box<ServiceSpec>,
        /// Resolve the image's digest in the registry and pin it.
        query_registry: bool,
    },
    /// `POST /services/{id}/update`
    ServiceUpdate {
        /// The service's id.
        id: String,
        /// The object version that the client read.
        version: u64,
        /// The complete new spec. As in Docker, a rollback validates it but does not store it.
        spec: Box<ServiceSpec>,
        /// Roll back to the previous spec on the manager.
        rollback: bool,
        /// Resolve the image's digest in the registry and pin it.
        query_registry: bool,
    },
    /// `DELETE /services/{id}`
    ServiceRemove(String),
    /// `GET /services/{id}/logs` or `GET /tasks/{id}/logs`
    ServiceLogs {
        /// The id of a service or task.
        id: String,
        /// Whether `id` names a task.
        task: bool,
        /// Selects the log lines.
        options: LogOptions,
    },
    /// `GET /tasks`
    TaskList(Filters),
    /// `GET /tasks/{id}`
    TaskInspect(String),
    /// `GET /containers/json`
    ContainerList {
        /// Include containers that are not running.
        all: bool,
        /// List only this many of the newest containers, in any state.
        limit: Option<usize>,
        /// The list filters.
        filters: Filters,
    },
    /// `GET /containers/{id}/json`
    ContainerInspect(String),
    /// `DELETE /containers/{id}`
    ContainerRemove {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Kill the container first if it is running.
        force: bool,
        /// Also remove its anonymous volumes.
        volumes: bool,
    },
    /// `POST /containers/{id}/stop`
    ContainerStop {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Seconds between the stop signal and SIGKILL.
        timeout: Option<i64>,
        /// Overrides the container's stop signal.
        signal: Option<String>,
    },
    /// `POST /containers/{id}/restart`
    ContainerRestart {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Seconds between the stop signal and SIGKILL.
        timeout: Option<i64>,
        /// Overrides the container's stop signal.
        signal: Option<String>,
    },
    /// `POST /containers/{id}/start`
    ContainerStart(String),
    /// `POST /containers/{id}/pause`
    ContainerPause(String),
    /// `POST /containers/{id}/unpause`
    ContainerUnpause(String),
    /// `POST /containers/{id}/rename`
    ContainerRename {
        /// Id, name or unique prefix of an id.
        id: String,
        /// The new name.
        name: String,
    },
    /// `POST /containers/{id}/kill`
    ContainerKill {
        /// Id, name or unique prefix of an id.
        id: String,
        /// The signal's name or number; `KILL` when absent.
        signal: Option<String>,
    },
    /// `GET /containers/{id}/logs`
    ContainerLogs {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Selects the log lines.
        options: LogOptions,
    },
    /// `GET /images/json`
    ImageList,
    /// `POST /images/create`
    ImagePull(String),
    /// `DELETE /images/{name}`
    ImageRemove {
        /// The image reference or id as typed.
        name: String,
        /// Remove the image even if containers use it.
        force: bool,
    },
    /// `GET /networks`
    NetworkList(Filters),
    /// `GET /networks/{id}`
    NetworkInspect {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Match only networks of this scope. Empty matches any scope.
        scope: String,
        /// Include the services on the network.
        verbose: bool,
    },
    /// `POST /networks/create`
    NetworkCreate(Box<NetworkCreateRequest>),
    /// `DELETE /networks/{id}`
    NetworkRemove(String),
    /// `POST /networks/prune`
    NetworkPrune(Filters),
    /// `POST /secrets/create`, `POST /configs/create`
    FileCreate {
        /// Secret or config.
        kind: FileKind,
        /// The name, labels and data.
        spec: FileSpec,
    },
    /// `GET /secrets`, `GET /configs`
    FileList {
        /// Secret or config.
        kind: FileKind,
        /// The list filters.
        filters: Filters,
    },
    /// `GET /secrets/{id}`, `GET /configs/{id}`
    FileInspect {
        /// Secret or config.
        kind: FileKind,
        /// Id, name or unique prefix of an id.
        id: String,
    },
    /// `POST /secrets/{id}/update`, `POST /configs/{id}/update`
    FileUpdate {
        /// Secret or config.
        kind: FileKind,
        /// Id, name or unique prefix of an id.
        id: String,
        /// The object version that the client read.
        version: u64,
        /// The complete new spec.
        spec: FileSpec,
    },
    /// `DELETE /secrets/{id}`, `DELETE /configs/{id}`
    FileRemove {
        /// Secret or config.
        kind: FileKind,
        /// Id, name or unique prefix of an id.
        id: String,
    },
    /// `POST /containers/create`
    ContainerCreate(Box<ContainerCreate>),
    /// `POST /containers/{id}/wait`
    ContainerWait {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Wait until the container is removed, not only until it exits.
        removed: bool,
    },
    /// `POST /containers/{id}/attach`: responds when the container has new output or has exited.
    ContainerAttach {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Number of lines that the client has already received.
        seen: u64,
        /// Also start the container.
        start: bool,
    },
    /// `GET /containers/{id}/top`
    ContainerTop {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Options of `ps`.
        options: Vec<String>,
    },
    /// `POST /containers/{id}/exec`
    ContainerExec(Box<ExecRequest>),
    /// `POST /containers/prune`
    ContainerPrune(Filters),
    /// `GET /images/{name}/json`
    ImageInspect(String),
    /// `POST /networks/{id}/connect`
    NetworkConnect {
        /// The container.
        container: String,
        /// The network and the endpoint settings.
        endpoint: EndpointRequest,
    },
    /// `POST /networks/{id}/disconnect`
    NetworkDisconnect {
        /// Id, name or unique prefix of an id.
        network: String,
        /// The container.
        container: String,
        /// Disconnect even if the container no longer exists.
        force: bool,
    },
    /// `POST /volumes/create`
    VolumeCreate(VolumeCreate),
    /// `GET /volumes`
    VolumeList(Filters),
    /// `GET /volumes/{name}`
    VolumeInspect(String),
    /// `DELETE /volumes/{name}`
    VolumeRemove {
        /// The volume's name.
        name: String,
        /// Ignore a missing volume.
        force: bool,
    },
    /// `POST /volumes/prune`
    VolumePrune(Filters),
    /// `GET /events`
    Events(EventsRequest),
    /// Reads the next chunk of a service log stream.
    ServiceLogsNext(u64),
    /// Closes a service log stream.
    ServiceLogsLeave(u64),
}

/// The response to a successful [`Request`]. Payloads are shared, because clients keep their responses.
#[derive(Clone, Debug, PartialEq)]
pub enum Response {
    /// Success without a body (204 or an empty 200).
    Done,
    /// Response to `Info`.
    Info(Arc<Info>),
    /// Response to `SwarmInit`: the new node's id.
    SwarmInit(String),
    /// Response to `SwarmInspect`.
    Swarm(Arc<Swarm>),
    /// Response to `SwarmUnlockKey`. Empty if autolock is off.
    UnlockKey(String),
    /// Response to `NodeList`.
    Nodes(Arc<Vec<Node>>),
    /// Response to `NodeInspect`.
    Node(Arc<Node>),
    /// Response to `ServiceList`.
    Services(Arc<Vec<Service>>),
    /// Response to `ServiceInspect`.
    Service(Arc<Service>),
    /// Response to `ServiceCreate`.
    ServiceCreated {
        /// The new service's id.
        id: String,
        /// Warnings for the user.
        warnings: Vec<String>,
    },
    /// Response to `ServiceUpdate`.
    ServiceUpdated {
        /// Warnings for the user.
        warnings: Vec<String>,
    },
    /// Response to `TaskList`.
    Tasks(Arc<Vec<Task>>),
    /// Response to `TaskInspect`.
    Task(Arc<Task>),
    /// Response to `ContainerList`.
    Containers(Arc<Vec<ContainerSummary>>),
    /// Response to `ContainerInspect`.
    Container(Arc<ContainerInspect>),
    /// Response to `ContainerCreate`.
    ContainerCreated {
        /// The new container's id.
        id: String,
        /// Warnings for the user.
        warnings: Vec<String>,
    },
    /// Response to `ContainerWait`: the exit status.
    ContainerEnded(i32),
    /// Response to `ContainerAttach`.
    Attached(AttachChunk),
    /// Response to `ContainerTop`.
    Top(Arc<Top>),
    /// Response to `ContainerExec`.
    Executed(Arc<ExecResult>),
    /// Response to `ContainerPrune` and `VolumePrune`.
    Pruned(Pruned),
    /// Response to `ImageInspect`.
    Image(Arc<ImageInspect>),
    /// Response to `VolumeCreate` and `VolumeInspect`.
    Volume(Arc<Volume>),
    /// Response to `VolumeList`.
    Volumes(Arc<Vec<Volume>>),
    /// Response to `Events`.
    Events(Arc<Events>),
    /// Response to `ImageList`.
    Images(Arc<Vec<ImageSummary>>),
    /// Response to `ImagePull`.
    ImagePulled {
        /// `sha256:` and 64 hex digits.
        digest: String,
        /// Short IDs of the downloaded layers. Empty if the image was already present.
        layers: Vec<String>,
        /// Whether the host lacked this image under this name.
        newer: bool,
        /// The full reference, such as `docker.io/library/nginx:1.25`.
        reference: String,
    },
    /// Response to `ImageRemove`: the lines that the client prints.
    ImageRemoved(Vec<String>),
    /// Response to `ContainerLogs`.
    Logs(Arc<Vec<LogLine>>),
    /// Response to `ServiceLogs` and `ServiceLogsNext`.
    LogPart(LogPart),
    /// Response to `NetworkList`.
    Networks(Arc<Vec<Network>>),
    /// Response to `NetworkInspect`.
    Network(Arc<Network>),
    /// Response to `NetworkCreate` and `FileCreate`: the new object's id.
    Created(String),
    /// Response to `NetworkPrune`: the names of the deleted networks.
    Deleted(Vec<String>),
    /// Response to `FileList`.
    Files(Arc<Vec<File>>),
    /// Response to `FileInspect`.
    File(Arc<File>),
    /// Response to `Version`.
    Version(Arc<Version>),
}

impl Response {
    /// Whether this response confirms an action rather than answering a query.
    pub fn is_change(&self) -> bool {
        matches!(
            self,
            Response::Done
                | Response::SwarmInit(_)
                | Response::ServiceCreated { .. }
                | Response::ServiceUpdated { .. }
                | Response::ContainerCreated { .. }
                | Response::Attached(_)
                | Response::Executed(_)
                | Response::Pruned(_)
                | Response::ImagePulled { .. }
                | Response::ImageRemoved(_)
        )
    }
}

/// A daemon error, which the client prints after `Error response from daemon: `.
#[derive(Clone, Debug, PartialEq, Eq, Hash, thiserror::Error)]
#[error("{message}")]
pub struct ApiError {
    /// The HTTP status.
    pub status: u16,
    /// The message, including the gRPC prefix where Docker shows one.
    pub message: String,
}

impl ApiError {
    /// An error of the engine itself (no gRPC wrapping).
    pub fn new(status: u16, message: impl Into<String>) -> Self {
        Self { status, message: message.into() }
    }

    /// An error that came from SwarmKit over gRPC: `rpc error: code = CODE desc = TEXT`.
    pub fn grpc(code: Code, description: impl AsRef<str>) -> Self {
        Self {
            status: code.http_status(),
            message: format!("rpc error: code = {code:?} desc = {}", description.as_ref()),
        }
    }
}

/// The gRPC codes that Swarm uses. Error messages print a variant's name, which must stay gRPC's.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(not(feature = "internals"), expect(dead_code, reason = "fingerprints number the variants"))]
pub enum Code {
    Unknown,
    InvalidArgument,
    DeadlineExceeded,
    NotFound,
    AlreadyExists,
    PermissionDenied,
    FailedPrecondition,
    ResourceExhausted,
    Aborted,
    Unimplemented,
    Unavailable,
    Unauthenticated,
}

impl Code {
    /// How the daemon maps the code to HTTP (raft-and-security.md §4.2).
    pub fn http_status(self) -> u16 {
        match self {
            Code::InvalidArgument | Code::FailedPrecondition => 400,
            Code::Unauthenticated => 401,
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
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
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

fn is_zero<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
