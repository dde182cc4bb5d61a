//! Routes each Engine API request to its handler.

use super::Daemon;
use super::Output;
use crate::i18n::t;
use crate::swarm::api::query::{Query, StatsQuery};
use crate::swarm::api::{Answer, ApiError, Request, Response, SwarmInitRequest, SwarmJoinRequest, Version};
use crate::swarm::client::{ClientId, RequestId};
use serde_json::Value;
use std::sync::Arc;

/// What the daemon did with a request.
pub(in crate::swarm) enum Handling<'r> {
    Completed(Answer),
    /// Unless the request failed, its response is an output of this step or a later one.
    Started(Result<(), ApiError>),
    Swarm(SwarmRequest<'r>),
    /// The query waits for a later sample.
    NextSample(&'r StatsQuery),
    /// It needs the whole world, because a registry may run on another host.
    Distribution,
    CancelInfo,
}

/// A request that involves the swarm node.
pub(in crate::swarm) enum SwarmRequest<'r> {
    Info,
    Init(&'r SwarmInitRequest),
    Join(&'r SwarmJoinRequest),
    Unlock {
        key: &'r str,
    },
    Leave {
        force: bool,
    },
    /// A network request, whose response combines the leader's networks with this host's.
    Network,
    RemoveNetwork(&'r str),
    OpenLogs,
    ReadLogs {
        stream: u64,
    },
    CloseLogs {
        stream: u64,
    },
    /// A request for the leader's control API.
    Control,
}

impl Daemon<'_> {
    /// Answers a query with Docker's JSON document.
    pub fn query(&self, query: &Query, client: ClientId) -> Result<Value, ApiError> {
        match query {
            Query::Containers { all, limit, filters } => self.container_rows(*all, *limit, filters).map(Value::Array),
            Query::Container { id, size } => Ok(self.container_document(self.find_container(id)?, *size)),
            Query::Images(filters) => self.image_rows(filters).map(Value::Array),
            Query::Image(name) => self.image_document(name),
            Query::Stats(query) => self.stats(query, self.cx.cpu),
            Query::DiskUsage => self.disk_usage_document(),
            Query::Manifest(name) => self.manifest_document(name, client),
        }
    }

    /// Logs the event for a successful prune.
    fn pruned(&mut self, kind: &'static str, answer: Answer) -> Answer {
        if let Ok(Response::Pruned(pruned)) = &answer {
            self.log_prune(kind, pruned.reclaimed);
        }
        answer
    }

    /// Serves a request, or classifies it without any effect if it involves the swarm node.
    pub fn handle<'r>(&mut self, request_id: RequestId, request: &'r Request) -> Handling<'r> {
        use Handling::{Completed, Started, Swarm};
        match request {
            Request::Version => Completed(Ok(Response::Version(Arc::new(Version {
                version: "29.7.2".into(),
                api_version: "1.55".into(),
                min_api_version: "1.40".into(),
            })))),
            Request::Query(Query::Stats(query)) if query.wait > 0 => Handling::NextSample(query),
            Request::Query(query) => {
                if let Query::Stats(_) = query {
                    self.outputs.push(Output::Assume(t!(load_stats_assumed)));
                }
                let document = self.query(query, request_id.client);
                Completed(document.map(|document| Response::Document(document.into())).map_err(Into::into))
            }
            Request::Distribution(_) => Handling::Distribution,
            Request::CancelInfo => Handling::CancelInfo,
            Request::Events(options) => {
                self.read_events(request_id, options.clone());
                Started(Ok(()))
            }

            Request::ContainerList { all, limit, filters } => Completed(self.container_list(*all, *limit, filters)),
            Request::ContainerInspect(id) => Completed(self.container_inspect(id)),
            Request::ContainerLogs { id, options } => Completed(self.container_logs(id, options)),
            Request::ContainerTop { id, options } => Completed(self.container_top(id, options)),
            Request::ContainerPause(id) => Completed(self.container_pause(id)),
            Request::ContainerUnpause(id) => Completed(self.container_unpause(id)),
            Request::ContainerRename { id, name } => Completed(self.container_rename(id, name)),
            Request::ContainerKill { id, signal } => Completed(self.container_kill(id, signal.as_deref())),
            Request::ContainerPrune(filters) => {
                let answer = self.prune_containers(filters);
                Completed(self.pruned("container", answer))
            }
            Request::ContainerCreate(create) => Started(self.container_create(create, request_id)),
            Request::ContainerStart(id) => Started(self.container_start(id, request_id)),
            Request::ContainerStop { id, timeout, signal } | Request::ContainerRestart { id, timeout, signal } => {
                let restart = matches!(request, Request::ContainerRestart { .. });
                Started(self.container_stop(id, *timeout, signal.as_deref(), restart, request_id))
            }
            Request::ContainerRemove { id, force, volumes } => {
                Started(self.container_remove(id, (*force, *volumes), request_id))
            }
            Request::ContainerWait { id, removed } => Started(self.container_wait(id, *removed, request_id)),
            Request::ContainerAttach { id, seen, start } => {
                Started(self.container_attach(id, *seen, *start, request_id))
            }
            Request::ContainerExec(exec) => Started(self.container_exec(exec, request_id)),

            Request::ImageList => Completed(self.image_list()),
            Request::ImageInspect(name) => Completed(self.image_inspect(name)),
            Request::ImageRemove { name, force } => Completed(self.image_remove(name, *force)),
            Request::ImagePull(name) => {
                let RequestId { client, number } = request_id;
                self.run_engine(|engine, cx, out| engine.pull_for(client, number, name, cx, out));
                Started(Ok(()))
            }

            Request::VolumeCreate(options) => Completed(self.volume_create(options)),
            Request::VolumeList(filters) => Completed(self.volume_list(filters)),
            Request::VolumeInspect(name) => Completed(self.volume_inspect(name)),
            Request::VolumeRemove { name, force } => Completed(self.volume_remove(name, *force)),
            Request::VolumePrune(filters) => {
                let answer = self.volume_prune(filters);
                Completed(self.pruned("volume", answer))
            }

            Request::NetworkConnect { container, endpoint } => {
                Started(self.network_connect(container, endpoint, request_id))
            }
            Request::NetworkDisconnect { network, container, .. } => {
                Completed(self.network_disconnect(network, container))
            }
            Request::NetworkList(_)
            | Request::NetworkInspect { .. }
            | Request::NetworkCreate(_)
            | Request::NetworkPrune(_) => Swarm(SwarmRequest::Network),
            Request::NetworkRemove(name) => Swarm(SwarmRequest::RemoveNetwork(name)),

            Request::Info => Swarm(SwarmRequest::Info),
            Request::SwarmInit(init) => Swarm(SwarmRequest::Init(init)),
            Request::SwarmJoin(join) => Swarm(SwarmRequest::Join(join)),
            Request::SwarmUnlock { key } => Swarm(SwarmRequest::Unlock { key }),
            Request::SwarmLeave { force } => Swarm(SwarmRequest::Leave { force: *force }),
            Request::ServiceLogs { .. } => Swarm(SwarmRequest::OpenLogs),
            Request::ServiceLogsNext(stream) => Swarm(SwarmRequest::ReadLogs { stream: *stream }),
            Request::ServiceLogsLeave(stream) => Swarm(SwarmRequest::CloseLogs { stream: *stream }),
            Request::SwarmInspect
            | Request::SwarmUpdate { .. }
            | Request::SwarmUnlockKey
            | Request::NodeList(_)
            | Request::NodeInspect(_)
            | Request::NodeUpdate { .. }
            | Request::NodeRemove { .. }
            | Request::ServiceList { .. }
            | Request::ServiceInspect { .. }
            | Request::ServiceCreate { .. }
            | Request::ServiceUpdate { .. }
            | Request::ServiceRemove(_)
            | Request::TaskList(_)
            | Request::TaskInspect(_)
            | Request::FileCreate { .. }
            | Request::FileList { .. }
            | Request::FileInspect { .. }
            | Request::FileUpdate { .. }
            | Request::FileRemove { .. } => Swarm(SwarmRequest::Control),
        }
    }
}
