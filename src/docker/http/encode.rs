//! Converts a [`Response`] to the status and JSON that the Engine API sends.

use super::SECOND;
use crate::docker::command::info_json;
use crate::swarm::api::distribution::Operation;
use crate::swarm::api::time::{parse_rfc3339, rfc3339};
use crate::swarm::api::{ExecResult, Request, Response, Version};
use serde_json::{Value, json};

const TIMESTAMP_KEYS: &[&str] = &[
    "CompletedAt",
    "Created",
    "CreatedAt",
    "End",
    "FinishedAt",
    "LastExecution",
    "LastTagTime",
    "Start",
    "StartedAt",
    "SystemTime",
    "Timestamp",
    "UpdatedAt",
    "preread",
    "read",
    "time",
    "timeNano",
];

/// Keys whose content comes from the user.
const USER_KEYS: &[&str] = &["Attributes", "Labels", "Options", "PreviousSpec", "Spec"];

/// Moves every timestamp forward by `shift` nanoseconds.
pub(super) fn shift_timestamps(value: &mut Value, shift: i64) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| shift_timestamps(item, shift)),
        Value::Object(fields) if shift != 0 => {
            for (key, value) in fields.iter_mut().filter(|(key, _)| !USER_KEYS.contains(&key.as_str())) {
                // Go's zero time, in the year 1, means "never".
                let text = value.as_str().filter(|text| !text.starts_with("0001-"));
                if !TIMESTAMP_KEYS.contains(&key.as_str()) {
                    shift_timestamps(value, shift);
                } else if let Some(time) = text.and_then(parse_rfc3339) {
                    *value = rfc3339(time.saturating_add(shift)).into();
                } else if let Some(time) = value.as_i64() {
                    *value = time.saturating_add(if key == "timeNano" { shift } else { shift / SECOND }).into();
                }
            }
        }
        _ => {}
    }
}

/// The status and the body, which is a sequence of JSON values.
pub(super) fn response(request: &Request, response: &Response, clock: i64) -> (u16, Vec<Value>) {
    let status = match request {
        Request::ServiceCreate { .. }
        | Request::NetworkCreate(_)
        | Request::ContainerCreate(_)
        | Request::FileCreate { .. }
        | Request::VolumeCreate(_) => 201,
        Request::NetworkRemove(_)
        | Request::FileRemove { .. }
        | Request::VolumeRemove { .. }
        | Request::ContainerRemove { .. }
        | Request::ContainerKill { .. }
        | Request::ContainerRename { .. }
        | Request::ContainerStop { .. }
        | Request::ContainerRestart { .. }
        | Request::ContainerStart(_)
        | Request::ContainerPause(_)
        | Request::ContainerUnpause(_) => return (204, Vec::new()),
        _ => 200,
    };
    let nullable = |warnings: &[String]| if warnings.is_empty() { Value::Null } else { warnings.into() };
    let body = match (response, request) {
        (Response::Version(object), _) => version(object),
        (Response::Info(info), _) => {
            let mut info = info_json::info_object(info, clock);
            if let Some(fields) = info.as_object_mut() {
                fields.remove("ClientInfo");
            }
            info
        }
        (Response::SwarmInit(id), Request::SwarmInit(_)) => json!(id),
        (Response::Swarm(object), _) => json!(**object),
        (Response::UnlockKey(key), _) => json!({ "UnlockKey": key }),
        (Response::Nodes(object), _) => json!(**object),
        (Response::Node(object), _) => json!(**object),
        (Response::Services(all), _) => json!(**all),
        (Response::Service(object), _) => json!(**object),
        (Response::ServiceCreated { id, warnings }, _) => json!({ "ID": id, "Warnings": nullable(warnings) }),
        (Response::ServiceUpdated { warnings }, _) => json!({ "Warnings": nullable(warnings) }),
        (Response::Tasks(object), _) => json!(**object),
        (Response::Task(object), _) => json!(**object),
        (Response::Files(object), _) => json!(**object),
        (Response::File(object), _) => json!(**object),
        (Response::Networks(object), _) => json!(**object),
        (Response::Network(object), _) => json!(**object),
        (Response::Created(id), Request::NetworkCreate(_)) => json!({ "Id": id, "Warning": "" }),
        (Response::Created(id), _) => json!({ "ID": id }),
        (Response::Deleted(names), _) => json!({ "NetworksDeleted": names }),
        (Response::Volumes(object), _) => json!({ "Volumes": **object, "Warnings": null }),
        (Response::Volume(object), _) => json!(**object),
        (Response::Pruned(pruned), _) => {
            let key = if matches!(request, Request::VolumePrune(_)) { "VolumesDeleted" } else { "ContainersDeleted" };
            json!({ key: pruned.names, "SpaceReclaimed": pruned.reclaimed })
        }
        (Response::ContainerCreated { id, warnings }, _) => json!({ "Id": id, "Warnings": warnings }),
        (Response::Top(top), _) => json!({ "Processes": top.processes, "Titles": top.titles }),
        (Response::ImageRemoved(lines), _) => {
            lines.iter().filter_map(|line| line.split_once(": ")).map(|(key, name)| json!({ key: name })).collect()
        }
        (Response::ImagePulled { .. }, Request::ImagePull(name)) => return (200, pull_progress(name, response)),
        _ => return (status, Vec::new()),
    };
    (status, vec![body])
}

/// Like [`response`], for an operation. `output` is what the built-in client would print.
pub(super) fn operation(operation: &Operation, output: &ExecResult) -> (u16, Vec<Value>) {
    match operation {
        Operation::Authenticate(_) => (200, vec![json!({ "Status": "Login Succeeded" })]),
        Operation::UpdateCpus(..) => (200, vec![json!({ "Warnings": null })]),
        Operation::Tag(..) => (201, Vec::new()),
        Operation::Commit(..) => (201, vec![json!({ "Id": output.stdout.trim() })]),
        Operation::Push(_) => {
            let error = |message| json!({ "errorDetail": { "message": message }, "error": message });
            let progress = output.stdout.lines().map(|line| json!({ "status": line }));
            (200, progress.chain(output.stderr.lines().map(error)).collect())
        }
        _ => (200, Vec::new()),
    }
}

fn version(version: &Version) -> Value {
    let mut value = json!({
        "ApiVersion": version.api_version,
        "MinAPIVersion": version.min_api_version,
        "GitCommit": "6a43e3d",
        "GoVersion": "go1.26.6",
        "Os": "linux",
        "Arch": "amd64",
        "KernelVersion": info_json::KERNEL_VERSION,
        "BuildTime": "2026-08-05T18:24:27.000000000+00:00",
    });
    value["Components"] = json!([{ "Name": "Engine", "Version": version.version, "Details": value }]);
    value["Components"][0]["Details"]["Experimental"] = "false".into();
    value["Platform"] = json!({ "Name": "swarmlab (simulated)" });
    value["Version"] = json!(version.version);
    value
}

fn pull_progress(name: &str, pulled: &Response) -> Vec<Value> {
    let Response::ImagePulled { digest, layers, newer, reference } = pulled else { return Vec::new() };
    let tag = name.split_once('@').or(name.rsplit_once(':')).map_or("latest", |(_, tag)| tag);
    let repository = reference.split_once('/').and_then(|(_, path)| path.split([':', '@']).next()).unwrap_or(name);
    let mut messages = vec![json!({ "status": format!("Pulling from {repository}"), "id": tag })];
    for step in ["Pulling fs layer", "Download complete", "Pull complete"] {
        messages.extend(layers.iter().map(|layer| json!({ "status": step, "progressDetail": {}, "id": layer })));
    }
    let outcome = if *newer { "Downloaded newer image" } else { "Image is up to date" };
    messages.push(json!({ "status": format!("Digest: {digest}") }));
    messages.push(json!({ "status": format!("Status: {outcome} for {name}") }));
    messages
}
