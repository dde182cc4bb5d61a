//! The Engine API: requests from a Docker client to its host's daemon, and the responses.
//!
//! The types mirror moby's names, nesting and field order, so that `inspect` prints what Docker prints and they can be
//! served over HTTP. The daemon converts them from and to the store's objects (`swarm::daemon`).
//!
//! Generated API crates do not fit: they keep labels in unordered maps, and order fields as the API documentation does,
//! which differs from `docker inspect`.
//!
//! Source: moby `api/types`, version 1.55 (engine 29.7.2); cli.md §3.4, §5, control-plane.md §1.

pub(crate) mod cause;
mod cluster;
mod container;
mod container_spec;
pub(crate) mod distribution;
mod error;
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
mod mutation;
mod network;
mod node;
pub(crate) mod query;
mod reference;
mod run;
mod service;
mod task;
pub(crate) mod template;
pub mod time;

pub(crate) use cause::{ConnectError, ErrorCause, ExecFailure, ExecProblem, FileFailure, MountFailure, PullFailure};
pub use cluster::*;
pub use container::*;
pub use container_spec::*;
pub use error::*;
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

use distribution::usage::{DiskUsage, ImagePruneReport};
use distribution::{Operation, PluginSummary};
use query::Query;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A string map with a deterministic order, for labels and options.
pub type Labels = BTreeMap<String, String>;

/// A request to a host's daemon. Each variant is one endpoint.
#[derive(Clone, Debug, PartialEq, Hash)]
#[repr(u8)]
pub enum Request {
    /// `GET /info`
    Info = 0,
    /// `GET /version`
    Version = 1,
    /// `POST /swarm/init`
    SwarmInit(Box<SwarmInitRequest>) = 2,
    /// `POST /swarm/join`
    SwarmJoin(SwarmJoinRequest) = 3,
    /// `POST /swarm/leave`
    SwarmLeave {
        /// Leave even if the swarm loses its quorum or its state.
        force: bool,
    } = 4,
    /// `GET /swarm`
    SwarmInspect = 5,
    /// `POST /swarm/update`
    SwarmUpdate {
        /// The object version that the client read.
        version: u64,
        /// The complete new spec.
        spec: Box<ClusterSpec>,
        /// The tokens and keys to rotate.
        rotate: RotateFlags,
    } = 6,
    /// `GET /swarm/unlockkey`
    SwarmUnlockKey = 7,
    /// `POST /swarm/unlock`
    SwarmUnlock {
        /// The unlock key as typed.
        key: String,
    } = 8,
    /// `GET /nodes`
    NodeList(Filters) = 9,
    /// `GET /nodes/{id}`: by id, name or unique prefix of an id.
    NodeInspect(String) = 10,
    /// `POST /nodes/{id}/update`
    NodeUpdate {
        /// The node's id.
        id: String,
        /// The object version that the client read.
        version: u64,
        /// The complete new spec.
        spec: NodeSpec,
    } = 11,
    /// `DELETE /nodes/{id}`
    NodeRemove {
        /// Id, name or prefix, as typed.
        id: String,
        /// Remove the worker even if it is not down.
        force: bool,
    } = 12,
    /// `GET /services`
    ServiceList {
        /// The list filters.
        filters: Filters,
        /// Include the running and desired task counts in [`Service::service_status`].
        status: bool,
    } = 13,
    /// `GET /services/{id}`
    ServiceInspect {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Fill unset fields with SwarmKit's defaults.
        insert_defaults: bool,
    } = 14,
    /// `POST /services/create`
    ServiceCreate {
        spec: Box<ServiceSpec>,
        /// Resolve the image's digest in the registry and pin it.
        query_registry: bool,
    } = 15,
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
    } = 16,
    /// `DELETE /services/{id}`
    ServiceRemove(String) = 17,
    /// `GET /services/{id}/logs` or `GET /tasks/{id}/logs`
    ServiceLogs {
        /// The id of a service or task.
        id: String,
        /// Whether `id` names a task.
        task: bool,
        /// Selects the log lines.
        options: LogOptions,
    } = 18,
    /// `GET /tasks`
    TaskList(Filters) = 19,
    /// `GET /tasks/{id}`
    TaskInspect(String) = 20,
    /// `GET /containers/json`
    ContainerList {
        /// Include containers that are not running.
        all: bool,
        /// List only this many of the newest containers, in any state.
        limit: Option<usize>,
        /// The list filters.
        filters: Filters,
    } = 21,
    /// `GET /containers/{id}/json`
    ContainerInspect(String) = 22,
    /// `DELETE /containers/{id}`
    ContainerRemove {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Kill the container first if it is running.
        force: bool,
        /// Also remove its anonymous volumes.
        volumes: bool,
    } = 23,
    /// `POST /containers/{id}/stop`
    ContainerStop {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Seconds between the stop signal and SIGKILL.
        timeout: Option<i64>,
        /// Overrides the container's stop signal.
        signal: Option<String>,
    } = 24,
    /// `POST /containers/{id}/restart`
    ContainerRestart {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Seconds between the stop signal and SIGKILL.
        timeout: Option<i64>,
        /// Overrides the container's stop signal.
        signal: Option<String>,
    } = 25,
    /// `POST /containers/{id}/start`
    ContainerStart(String) = 26,
    /// `POST /containers/{id}/pause`
    ContainerPause(String) = 27,
    /// `POST /containers/{id}/unpause`
    ContainerUnpause(String) = 28,
    /// `POST /containers/{id}/rename`
    ContainerRename {
        /// Id, name or unique prefix of an id.
        id: String,
        /// The new name.
        name: String,
    } = 29,
    /// `POST /containers/{id}/kill`
    ContainerKill {
        /// Id, name or unique prefix of an id.
        id: String,
        /// The signal's name or number; `KILL` when absent.
        signal: Option<String>,
    } = 30,
    /// `GET /containers/{id}/logs`
    ContainerLogs {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Selects the log lines.
        options: LogOptions,
    } = 31,
    /// `GET /images/json`
    ImageList = 32,
    /// `POST /images/create`
    ImagePull(String) = 33,
    /// `DELETE /images/{name}`
    ImageRemove {
        /// The image reference or id as typed.
        name: String,
        /// Remove the image even if containers use it.
        force: bool,
    } = 34,
    /// `GET /networks`
    NetworkList(Filters) = 35,
    /// `GET /networks/{id}`
    NetworkInspect {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Match only networks of this scope. Empty matches any scope.
        scope: String,
        /// Include the services on the network.
        verbose: bool,
    } = 36,
    /// `POST /networks/create`
    NetworkCreate(Box<NetworkCreateRequest>) = 37,
    /// `DELETE /networks/{id}`
    NetworkRemove(String) = 38,
    /// `POST /networks/prune`
    NetworkPrune(Filters) = 39,
    /// `POST /secrets/create`, `POST /configs/create`
    FileCreate {
        /// Secret or config.
        kind: FileKind,
        /// The name, labels and data.
        spec: FileSpec,
    } = 40,
    /// `GET /secrets`, `GET /configs`
    FileList {
        /// Secret or config.
        kind: FileKind,
        /// The list filters.
        filters: Filters,
    } = 41,
    /// `GET /secrets/{id}`, `GET /configs/{id}`
    FileInspect {
        /// Secret or config.
        kind: FileKind,
        /// Id, name or unique prefix of an id.
        id: String,
    } = 42,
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
    } = 43,
    /// `DELETE /secrets/{id}`, `DELETE /configs/{id}`
    FileRemove {
        /// Secret or config.
        kind: FileKind,
        /// Id, name or unique prefix of an id.
        id: String,
    } = 44,
    /// `POST /containers/create`
    ContainerCreate(Box<ContainerCreate>) = 45,
    /// `POST /containers/{id}/wait`
    ContainerWait {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Wait until the container is removed, not only until it exits.
        removed: bool,
    } = 46,
    /// `POST /containers/{id}/attach`: responds when the container has new output or has exited.
    ContainerAttach {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Number of lines that the client has already received.
        seen: u64,
        /// Also start the container.
        start: bool,
    } = 47,
    /// `GET /containers/{id}/top`
    ContainerTop {
        /// Id, name or unique prefix of an id.
        id: String,
        /// Options of `ps`.
        options: Vec<String>,
    } = 48,
    /// `POST /containers/{id}/exec`
    ContainerExec(Box<ExecRequest>) = 49,
    /// `POST /containers/prune`
    ContainerPrune(Filters) = 50,
    /// `GET /images/{name}/json`
    ImageInspect(String) = 51,
    /// `POST /networks/{id}/connect`
    NetworkConnect {
        container: String,
        /// The network and the endpoint settings.
        endpoint: EndpointRequest,
    } = 52,
    /// `POST /networks/{id}/disconnect`
    NetworkDisconnect {
        /// Id, name or unique prefix of an id.
        network: String,
        container: String,
        /// Disconnect even if the container no longer exists.
        force: bool,
    } = 53,
    /// `POST /volumes/create`
    VolumeCreate(VolumeCreate) = 54,
    /// `GET /volumes`
    VolumeList(Filters) = 55,
    /// `GET /volumes/{name}`
    VolumeInspect(String) = 56,
    /// `DELETE /volumes/{name}`
    VolumeRemove {
        /// The volume's name.
        name: String,
        /// Ignore a missing volume.
        force: bool,
    } = 57,
    /// `POST /volumes/prune`
    VolumePrune(Filters) = 58,
    /// `GET /events`
    Events(EventsRequest) = 59,
    /// Reads the next chunk of a service log stream.
    ServiceLogsNext(u64) = 60,
    /// Closes a service log stream.
    ServiceLogsLeave(u64) = 61,
    Distribution(Operation) = 62,
    /// Answered with a [`Response::Document`].
    Query(Query) = 63,
    /// The client has closed the connection of its pending `GET /info`. There is no response.
    CancelInfo = 64,
}

/// The response to a successful [`Request`]. Payloads are shared, because clients keep their responses.
#[derive(Clone, Debug, PartialEq)]
pub enum Response {
    /// Success without a body (204 or an empty 200).
    Done,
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
    Version(Arc<Version>),
    /// Docker's JSON document.
    Document(Arc<serde_json::Value>),
    DiskUsage(Arc<DiskUsage>),
    ImagesPruned(Arc<ImagePruneReport>),
    Plugins(Arc<Vec<PluginSummary>>),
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
                | Response::ImagesPruned(_)
        )
    }
}

fn is_zero<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
