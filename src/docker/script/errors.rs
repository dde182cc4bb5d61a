//! The errors that the Docker CLI prints when a call to the daemon fails.
//!
//! Source for the connection error messages: cli.md §3.1, §3.4.

use super::RequestError;
use crate::swarm::api::{Failure, NoAnswer, Request};

/// Converts a failed call to the error that the Docker CLI prints.
pub fn request_error(failure: &Failure, request: &Request) -> RequestError {
    match failure {
        Failure::Api(error) => {
            RequestError { text: format!("Error response from daemon: {}", error.message.trim()), status: error.status }
        }
        Failure::NoAnswer(NoAnswer::NoSocket) => RequestError {
            text:
                "failed to connect to the docker API at unix:///var/run/docker.sock; check if the path is correct and \
                   if the daemon is running: dial unix /var/run/docker.sock: connect: no such file or directory"
                    .into(),
            status: 0,
        },
        Failure::NoAnswer(NoAnswer::Refused) => RequestError {
            text: "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?"
                .into(),
            status: 0,
        },
        // Go's error for a connection closed during the response. Not verified against a recording.
        Failure::NoAnswer(NoAnswer::Died) if matches!(request, Request::ServiceLogsNext(_)) => {
            RequestError { text: "unexpected EOF".into(), status: 0 }
        }
        // Go's error for a connection closed before the response. Not verified against a recording.
        Failure::NoAnswer(NoAnswer::Died) => {
            let (method, path) = endpoint(request);
            let text =
                format!(r#"error during connect: {method} "http://%2Fvar%2Frun%2Fdocker.sock/v1.55{path}": EOF"#);
            RequestError { text, status: 0 }
        }
    }
}

/// Returns the HTTP method (capitalised as in Go's URL errors) and path of a request.
fn endpoint(request: &Request) -> (&'static str, String) {
    match request {
        Request::Info | Request::CancelInfo => ("Get", "/info".into()),
        Request::Distribution(operation) => ("Post", operation.path()),
        Request::Query(query) => ("Get", query.path()),
        Request::Version => ("Get", "/version".into()),
        Request::SwarmInit(_) => ("Post", "/swarm/init".into()),
        Request::SwarmJoin(_) => ("Post", "/swarm/join".into()),
        Request::SwarmLeave { force } => ("Post", if *force { "/swarm/leave?force=1" } else { "/swarm/leave" }.into()),
        Request::SwarmInspect => ("Get", "/swarm".into()),
        Request::SwarmUpdate { version, rotate, .. } => {
            let (unlock, manager, worker) = (rotate.unlock_key, rotate.manager_token, rotate.worker_token);
            let rotate = format!(
                "rotateManagerToken={manager}&rotateManagerUnlockKey={unlock}&rotateWorkerToken={worker}&version={version}"
            );
            ("Post", format!("/swarm/update?{rotate}"))
        }
        Request::SwarmUnlockKey => ("Get", "/swarm/unlockkey".into()),
        Request::SwarmUnlock { .. } => ("Post", "/swarm/unlock".into()),
        Request::NodeList(_) => ("Get", "/nodes".into()),
        Request::NodeInspect(id) => ("Get", format!("/nodes/{id}")),
        Request::NodeUpdate { id, version, .. } => ("Post", format!("/nodes/{id}/update?version={version}")),
        Request::NodeRemove { id, force } => ("Delete", format!("/nodes/{id}{}", if *force { "?force=1" } else { "" })),
        Request::ServiceList { .. } => ("Get", "/services".into()),
        Request::ServiceInspect { id, insert_defaults } => {
            ("Get", format!("/services/{id}?insertDefaults={insert_defaults}"))
        }
        Request::ServiceCreate { .. } => ("Post", "/services/create".into()),
        Request::ServiceUpdate { id, version, .. } => ("Post", format!("/services/{id}/update?version={version}")),
        Request::ServiceRemove(id) => ("Delete", format!("/services/{id}")),
        Request::ServiceLogs { id, task, .. } => {
            ("Get", format!("/{}/{id}/logs", if *task { "tasks" } else { "services" }))
        }
        Request::ServiceLogsNext(stream) | Request::ServiceLogsLeave(stream) => {
            ("Get", format!("/services/logs/{stream}"))
        }
        Request::TaskList(_) => ("Get", "/tasks".into()),
        Request::TaskInspect(id) => ("Get", format!("/tasks/{id}")),
        Request::ContainerList { .. } => ("Get", "/containers/json".into()),
        Request::ContainerInspect(id) => ("Get", format!("/containers/{id}/json")),
        Request::ContainerRemove { id, force, volumes } => {
            let query = match (force, volumes) {
                (true, true) => "?force=1&v=1",
                (true, false) => "?force=1",
                (false, true) => "?v=1",
                (false, false) => "",
            };
            ("Delete", format!("/containers/{id}{query}"))
        }
        Request::ContainerStop { id, .. } => ("Post", format!("/containers/{id}/stop")),
        Request::ContainerRestart { id, .. } => ("Post", format!("/containers/{id}/restart")),
        Request::ContainerStart(id) => ("Post", format!("/containers/{id}/start")),
        Request::ContainerPause(id) => ("Post", format!("/containers/{id}/pause")),
        Request::ContainerUnpause(id) => ("Post", format!("/containers/{id}/unpause")),
        Request::ContainerRename { id, name } => ("Post", format!("/containers/{id}/rename?name={name}")),
        Request::ContainerKill { id, signal } => {
            ("Post", format!("/containers/{id}/kill?signal={}", signal.as_deref().unwrap_or("KILL")))
        }
        Request::ContainerLogs { id, .. } => ("Get", format!("/containers/{id}/logs")),
        Request::ContainerCreate(create) => (
            "Post",
            match create.name.as_str() {
                "" => "/containers/create".into(),
                name => format!("/containers/create?name={name}"),
            },
        ),
        Request::ContainerWait { id, .. } => ("Post", format!("/containers/{id}/wait")),
        Request::ContainerAttach { id, .. } => ("Post", format!("/containers/{id}/attach")),
        Request::ContainerTop { id, .. } => ("Get", format!("/containers/{id}/top")),
        Request::ContainerExec(request) => ("Post", format!("/containers/{}/exec", request.id)),
        Request::ContainerPrune(_) => ("Post", "/containers/prune".into()),
        Request::ImageInspect(name) => ("Get", format!("/images/{name}/json")),
        Request::NetworkConnect { endpoint, .. } => ("Post", format!("/networks/{}/connect", endpoint.network)),
        Request::NetworkDisconnect { network, .. } => ("Post", format!("/networks/{network}/disconnect")),
        Request::VolumeCreate(_) => ("Post", "/volumes/create".into()),
        Request::VolumeList(_) => ("Get", "/volumes".into()),
        Request::VolumeInspect(name) => ("Get", format!("/volumes/{name}")),
        Request::VolumeRemove { name, .. } => ("Delete", format!("/volumes/{name}")),
        Request::VolumePrune(_) => ("Post", "/volumes/prune".into()),
        Request::Events(_) => ("Get", "/events".into()),
        Request::ImageList => ("Get", "/images/json".into()),
        Request::ImagePull(name) => ("Post", format!("/images/create?fromImage={name}")),
        Request::ImageRemove { name, force } => {
            ("Delete", format!("/images/{name}{}", if *force { "?force=1" } else { "" }))
        }
        Request::NetworkList(_) => ("Get", "/networks".into()),
        Request::NetworkInspect { id, scope, .. } => (
            "Get",
            format!("/networks/{id}{}", if scope.is_empty() { String::new() } else { format!("?scope={scope}") }),
        ),
        Request::NetworkCreate(_) => ("Post", "/networks/create".into()),
        Request::NetworkRemove(id) => ("Delete", format!("/networks/{id}")),
        Request::NetworkPrune(_) => ("Post", "/networks/prune".into()),
        Request::FileCreate { kind, .. } => ("Post", format!("/{}s/create", kind.noun())),
        Request::FileList { kind, .. } => ("Get", format!("/{}s", kind.noun())),
        Request::FileInspect { kind, id } => ("Get", format!("/{}s/{id}", kind.noun())),
        Request::FileUpdate { kind, id, version, .. } => {
            ("Post", format!("/{}s/{id}/update?version={version}", kind.noun()))
        }
        Request::FileRemove { kind, id } => ("Delete", format!("/{}s/{id}", kind.noun())),
    }
}
