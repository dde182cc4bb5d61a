//! API versions, and the differences of older ones from the newest.
//!
//! Source: moby `daemon/server/router` (`adjustForAPIVersion`, `getContainersByName`, `getImagesJSON`, `getImagesByName` and
//! `backFillLegacy`).

use super::target::Target;
use crate::swarm::api::query::Query;
use crate::swarm::api::{ApiError, ServiceMode, ServiceSpec};
use serde_json::{Value, json};

/// The minor number of an API version: 47 for 1.47.
pub(super) type Version = u32;

const OLDEST: Version = 40;
const NEWEST: Version = 55;

/// Splits a prefix such as `/v1.47` off a path. A path without one has the newest version.
pub(super) fn split(path: &str) -> Result<(Version, &str), ApiError> {
    let parse = || {
        let rest = path.strip_prefix("/v")?;
        let (text, rest) = rest.split_at(rest.find('/')?);
        let (major, minor) = text.split_once('.')?;
        Some((text, (major.parse::<u32>().ok()?, minor.parse::<u32>().ok()?), rest))
    };
    let message = match parse() {
        None => return Ok((NEWEST, path)),
        Some((text, version, _)) if version < (1, OLDEST) => format!(
            "client version {text} is too old. Minimum supported API version is 1.{OLDEST}, please upgrade your client to a \
             newer version"
        ),
        Some((text, version, _)) if version > (1, NEWEST) => {
            format!("client version {text} is too new. Maximum supported API version is 1.{NEWEST}")
        }
        Some((_, (_, minor), rest)) => return Ok((minor, rest)),
    };
    Err(ApiError::new(400, message))
}

/// Clears the fields of a spec that its API version does not have.
pub(super) fn adjust_service(spec: &mut ServiceSpec, version: Version) {
    let template = spec.task_template_mut();
    let container = &mut template.container_spec;
    if let Some(resources) = template.resources.as_mut().filter(|_| version < 52) {
        (resources.swap_bytes, resources.memory_swappiness) = (None, None);
    }
    if version < 46 {
        container.oom_score_adj = 0;
    }
    if version < 44 {
        container.privileges.iter_mut().for_each(|privileges| privileges.no_new_privileges = false);
        container.healthcheck.iter_mut().for_each(|check| check.start_interval = 0);
    }
    if version < 41 {
        (container.capability_add, container.capability_drop, container.ulimits) = Default::default();
        template.resources.iter_mut().flat_map(|resources| &mut resources.limits).for_each(|limits| limits.pids = 0);
        if matches!(spec.mode, ServiceMode::ReplicatedJob { .. } | ServiceMode::GlobalJob {}) {
            spec.mode = ServiceMode::default();
        }
    }
}

/// Adds the fields that an event had before 1.52.
pub(super) fn adjust_event(event: &mut Value, version: Version) {
    if version < 52 && (event["Type"] == "container" || event["Type"] == "image") {
        event["status"] = event["Action"].clone();
        event["id"] = event["Actor"]["ID"].clone();
        if event["Type"] == "container" {
            event["from"] = event["Actor"]["Attributes"]["image"].as_str().unwrap_or_default().into();
        }
    }
}

/// Adds the fields that a document had in an older version.
pub(super) fn adjust_document(query: &Query, document: &mut Value, target: &Target) {
    let version = target.api_version;
    match query {
        Query::DiskUsage => disk_usage(document, target),
        Query::Container { .. } => container(document, version),
        Query::Image(_) => image(document, version),
        Query::Images(_) => image_rows(document, version),
        Query::Containers { .. } | Query::Manifest(_) | Query::Stats(_) => {}
    }
}

/// The values of the `type` parameter of `GET /system/df`, with their keys in the old and the new format.
pub(super) const USAGE_TYPES: [(&str, &str, &str); 4] = [
    ("image", "Images", "ImageUsage"),
    ("container", "Containers", "ContainerUsage"),
    ("volume", "Volumes", "VolumeUsage"),
    ("build-cache", "BuildCache", "BuildCacheUsage"),
];

fn disk_usage(document: &mut Value, target: &Target) {
    let version = target.api_version;
    image_rows(&mut document["Images"], version);
    let Some(fields) = document.as_object_mut() else { return };
    for (name, old, new) in USAGE_TYPES {
        let is_wanted = version < 42 || target.text("type").is_empty() || target.all("type").any(|kind| kind == name);
        if !is_wanted || (version >= 52 && target.flag("verbose")) {
            fields.shift_remove(old);
        }
        if !is_wanted || version < 52 {
            fields.shift_remove(new);
        }
    }
}

fn container(container: &mut Value, version: Version) {
    let own_names =
        [json!(container["Id"].as_str().and_then(|id| id.get(..12))), container["Config"]["Hostname"].clone()];
    let settings = &mut container["NetworkSettings"];
    let endpoints = settings["Networks"].as_object_mut().into_iter().flatten();
    for (_, endpoint) in
        endpoints.filter(|(name, _)| version < 45 && !["bridge", "host", "none"].contains(&name.as_str()))
    {
        let mut aliases = endpoint["Aliases"].as_array().cloned().unwrap_or_default();
        for name in &own_names {
            if !aliases.contains(name) {
                aliases.push(name.clone());
            }
        }
        endpoint["Aliases"] = aliases.into();
    }
    if version >= 52 {
        return;
    }
    if let Some(bridge) = settings["Networks"].get("bridge").cloned() {
        let keys =
            "EndpointID Gateway GlobalIPv6Address GlobalIPv6PrefixLen IPAddress IPPrefixLen IPv6Gateway MacAddress";
        keys.split(' ').for_each(|key| settings[key] = bridge[key].clone());
    }
    container["GraphDriver"] = json!({ "Data": null, "Name": "overlayfs" });
    container.as_object_mut().map(|fields| fields.shift_remove("Storage"));
}

fn image(image: &mut Value, version: Version) {
    let fill = |object: &mut Value, keys: &str, default: Value| {
        for key in keys.split(' ') {
            object[key] = object.get(key).unwrap_or(&default).clone();
        }
    };
    if version < 52 {
        fill(image, "Parent Comment DockerVersion Author", json!(""));
        fill(image, "GraphDriver", json!({ "Data": null, "Name": "overlayfs" }));
        fill(&mut image["Config"], "Cmd Entrypoint Env Labels OnBuild Volumes", Value::Null);
        fill(&mut image["Config"], "User WorkingDir", json!(""));
    }
    if version < 50 {
        fill(&mut image["Config"], "AttachStderr AttachStdin AttachStdout OpenStdin StdinOnce Tty", json!(false));
        fill(&mut image["Config"], "Domainname Hostname Image", json!(""));
    }
    if version < 45 {
        fill(image, "Container", json!(""));
        fill(image, "ContainerConfig", Value::Null);
    }
    if version < 44 {
        image["VirtualSize"] = image["Size"].clone();
    }
}

fn image_rows(rows: &mut Value, version: Version) {
    for row in rows.as_array_mut().into_iter().flatten() {
        if version < 44 {
            row["VirtualSize"] = row["Size"].clone();
        }
        if version < 43 && row["RepoTags"] == json!([]) {
            (row["RepoTags"], row["RepoDigests"]) = (json!(["<none>:<none>"]), json!(["<none>@<none>"]));
        }
    }
}
