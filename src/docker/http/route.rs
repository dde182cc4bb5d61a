//! Maps an HTTP method, target and body to an [`Endpoint`].

use super::decode::{self, Decode, Field};
use super::target::Target;
use super::version::USAGE_TYPES;
use super::watch::Goal;
use super::{invalid, not_modelled};
use crate::docker::command::distribution::image_name;
use crate::swarm::api::distribution::{Credentials, Operation};
use crate::swarm::api::query::{Query, StatsQuery};
use crate::swarm::api::{ApiError, EventsRequest, ExecRequest, FileKind, Request, RotateFlags};
use serde_json::Value;

/// What a call asks of the daemon.
#[derive(Clone, Debug)]
pub(super) enum Endpoint {
    Engine(Request),
    Operation(Operation),
    Query(Query),
    Watch(String, Goal),
    /// The first sample, and whether more follow.
    Stats(StatsQuery, bool),
}

/// The target of `POST /images/{name}/tag` and `POST /commit`, or `None` if there is no `repo`.
fn new_image_name(query: &Target) -> Result<Option<String>, ApiError> {
    match (query.text("repo"), query.text("tag")) {
        ("", _) => Ok(None),
        (repository, "") => image_name(repository).map(Some).map_err(invalid),
        (repository, tag) => image_name(&format!("{repository}:{tag}")).map(Some).map_err(invalid),
    }
}

/// The `NanoCpus` of an update. Clients send zero values for the settings that they leave alone.
fn updated_cpus(body: &str) -> Result<i64, ApiError> {
    fn is_set(value: &Value) -> bool {
        match value {
            Value::Object(fields) => fields.values().any(is_set),
            _ => ![Value::Null, 0.into(), "".into(), Value::Array(Vec::new())].contains(value),
        }
    }
    let body = body.parse::<Value>().map_err(|error| invalid(format!("invalid JSON: {error}")))?;
    let mut fields = body.as_object().into_iter().flatten();
    match fields.find(|(key, value)| !key.eq_ignore_ascii_case("NanoCpus") && is_set(value)) {
        Some((key, _)) => Err(not_modelled(&format!("updating {key}"))),
        None => Field::root(&body).get("NanoCpus"),
    }
}

pub(super) fn route(
    method: &str,
    query: &Target,
    body: &str,
    credentials: Option<&Credentials>,
) -> Result<Endpoint, ApiError> {
    let path: Vec<&str> = query.path.trim_matches('/').split('/').collect();
    let id = path.get(1).copied().unwrap_or_default().to_owned();
    Ok(match (method, path.as_slice()) {
        ("GET", ["containers", "json"]) => Endpoint::Query(Query::Containers {
            all: query.flag("all"),
            limit: query.number("limit")?.and_then(|limit| usize::try_from(limit).ok()).filter(|limit| *limit > 0),
            filters: query.filters()?,
        }),
        ("GET", ["containers", _, "json"]) => Endpoint::Query(Query::Container { id, size: query.flag("size") }),
        ("GET", ["containers", _, "stats"]) => {
            let stream = query.all("stream").next().is_none() || query.flag("stream");
            let one_shot = query.api_version >= 41 && query.flag("one-shot");
            // A single response needs two samples, and the first of a stream has no predecessor.
            let (wait, with_previous) = if stream || one_shot { (0, false) } else { (2, true) };
            Endpoint::Stats(StatsQuery { names: vec![id], all: false, wait, with_previous }, stream)
        }
        ("POST", ["containers", _, "update"]) => Endpoint::Operation(Operation::UpdateCpus(id, updated_cpus(body)?)),
        ("GET", ["images", "json"]) => Endpoint::Query(Query::Images(query.filters()?)),
        ("GET", ["images", name @ .., "json"]) => Endpoint::Query(Query::Image(name.join("/"))),
        ("GET", ["distribution", name @ .., "json"]) => Endpoint::Query(Query::Manifest(name.join("/"))),

        ("GET", ["system", "df"]) => {
            match query.all("type").find(|kind| USAGE_TYPES.iter().all(|known| known.0 != *kind)) {
                Some(kind) => return Err(invalid(format!("unknown object type: {kind}"))),
                None => Endpoint::Query(Query::DiskUsage),
            }
        }

        ("POST", ["images", "prune"]) => Endpoint::Operation(Operation::ImagePrune(query.filters()?.0)),
        ("POST", ["auth"]) => match credentials {
            Some(Credentials::Sent { registry }) => {
                Endpoint::Operation(Operation::Authenticate(registry.as_deref().unwrap_or("docker.io").into()))
            }
            _ => return Err(ApiError::new(401, "unauthorized: incorrect username or password")),
        },
        ("POST", ["images", name @ .., "tag"]) => {
            let target =
                new_image_name(query)?.ok_or_else(|| invalid("repository name must have at least one component"))?;
            Endpoint::Operation(Operation::Tag(name.join("/"), target))
        }
        ("POST", ["images", name @ .., "push"]) => match query.text("tag") {
            "" if !name.last().is_some_and(|last| last.contains(':')) => return Err(not_modelled("pushing all tags")),
            "" => Endpoint::Operation(Operation::Push(image_name(&name.join("/")).map_err(invalid)?)),
            tag => {
                Endpoint::Operation(Operation::Push(image_name(&format!("{}:{tag}", name.join("/"))).map_err(invalid)?))
            }
        },
        ("POST", ["commit"]) => {
            let changes = query.all("changes").flat_map(str::lines).map(str::to_owned).collect();
            Endpoint::Operation(Operation::Commit(query.text("container").into(), new_image_name(query)?, changes))
        }

        ("POST", ["containers", "create"]) => {
            let json = parse_body(body)?;
            let config = decode::container::create(Field::root(&json), query.text("name"), query.api_version)?;
            Endpoint::Engine(Request::ContainerCreate(config))
        }
        ("POST", ["containers", _, "attach"]) => Endpoint::Watch(id, Goal::Output),
        ("POST", ["containers", _, "wait"]) => match query.text("condition") {
            "" | "not-running" => Endpoint::Watch(id, Goal::NotRunning),
            "next-exit" => Endpoint::Watch(id, Goal::NextExit),
            "removed" => Endpoint::Watch(id, Goal::Removed),
            other => return Err(invalid(format!("invalid condition: {other:?}"))),
        },
        _ => Endpoint::Engine(engine_request(method, &path, query, body)?),
    })
}

/// An empty body is null.
fn parse_body(body: &str) -> Result<Value, ApiError> {
    if body.trim().is_empty() {
        return Ok(Value::Null);
    }
    body.parse().map_err(|error| invalid(format!("invalid JSON: {error}")))
}

/// Routes the endpoints that a [`Request`] describes.
fn engine_request(method: &str, path: &[&str], query: &Target, body: &str) -> Result<Request, ApiError> {
    let json = parse_body(body);
    // Body errors are deferred, so that an unknown endpoint is reported first.
    let body = || json.as_ref().map(Field::root).map_err(ApiError::clone);
    let id = path.get(1).copied().unwrap_or_default().to_owned();
    let kind = if path[0] == "secrets" { FileKind::Secret } else { FileKind::Config };
    let force = query.flag("force");
    let signal = Some(query.text("signal").to_owned()).filter(|signal| !signal.is_empty());
    let request = match (method, path) {
        ("GET" | "HEAD", ["_ping"]) | ("GET", ["version"]) => Request::Version,
        // Builds are not cached, so this only checks that the daemon is running.
        ("POST", ["build", "prune"]) => Request::Version,
        ("GET", ["info"]) => Request::Info,
        ("GET", ["events"]) => Request::Events(EventsRequest {
            since: query.time("since")?,
            until: query.until,
            after: None,
            filters: query.filters()?,
        }),

        ("GET", ["swarm"]) => Request::SwarmInspect,
        ("GET", ["swarm", "unlockkey"]) => Request::SwarmUnlockKey,
        ("POST", ["swarm", "init"]) => Request::SwarmInit(decode::init(body()?)?),
        ("POST", ["swarm", "join"]) => Request::SwarmJoin(decode::join(body()?)?),
        ("POST", ["swarm", "leave"]) => Request::SwarmLeave { force },
        ("POST", ["swarm", "unlock"]) => Request::SwarmUnlock { key: body()?.get("UnlockKey")? },
        ("POST", ["swarm", "update"]) => Request::SwarmUpdate {
            version: query.version()?,
            spec: decode::cluster(body()?)?,
            rotate: RotateFlags {
                worker_token: query.flag("rotateWorkerToken"),
                manager_token: query.flag("rotateManagerToken"),
                unlock_key: query.flag("rotateManagerUnlockKey"),
            },
        },

        ("GET", ["nodes"]) => Request::NodeList(query.filters()?),
        ("GET", ["nodes", _]) => Request::NodeInspect(id),
        ("DELETE", ["nodes", _]) => Request::NodeRemove { id, force },
        ("POST", ["nodes", _, "update"]) => {
            Request::NodeUpdate { id, version: query.version()?, spec: Decode::decode(body()?)? }
        }

        ("GET", ["services"]) => {
            Request::ServiceList { filters: query.filters()?, status: query.api_version >= 41 && query.flag("status") }
        }
        ("GET", ["services", _]) => Request::ServiceInspect { id, insert_defaults: query.flag("insertDefaults") },
        ("DELETE", ["services", _]) => Request::ServiceRemove(id),
        // Since API 1.30 the client pins the image digest, not the daemon.
        ("POST", ["services", "create"]) => {
            Request::ServiceCreate { spec: decode::service(body()?, query.api_version)?, query_registry: false }
        }
        ("POST", ["services", _, "update"])
            if !["", "spec", "previous-spec"].contains(&query.text("registryAuthFrom")) =>
        {
            return Err(invalid(format!("invalid registryAuthFrom '{}'", query.text("registryAuthFrom"))));
        }
        ("POST", ["services", _, "update"]) => Request::ServiceUpdate {
            id,
            version: query.version()?,
            spec: decode::service(body()?, query.api_version)?,
            rollback: match query.text("rollback") {
                "" | "none" => false,
                "previous" => true,
                other => return Err(invalid(format!("unrecognized rollback option {other}"))),
            },
            query_registry: false,
        },
        ("GET", ["services" | "tasks", _, "logs"]) => {
            Request::ServiceLogs { id, task: path[0] == "tasks", options: query.log_options()? }
        }
        ("GET", ["tasks"]) => Request::TaskList(query.filters()?),
        ("GET", ["tasks", _]) => Request::TaskInspect(id),

        ("GET", ["secrets" | "configs"]) => Request::FileList { kind, filters: query.filters()? },
        ("GET", ["secrets" | "configs", _]) => Request::FileInspect { kind, id },
        ("DELETE", ["secrets" | "configs", _]) => Request::FileRemove { kind, id },
        ("POST", ["secrets" | "configs", "create"]) => Request::FileCreate { kind, spec: Decode::decode(body()?)? },
        ("POST", ["secrets" | "configs", _, "update"]) => {
            Request::FileUpdate { kind, id, version: query.version()?, spec: Decode::decode(body()?)? }
        }

        ("GET", ["networks"]) => Request::NetworkList(query.filters()?),
        ("GET", ["networks", _]) => {
            Request::NetworkInspect { id, scope: query.text("scope").into(), verbose: query.flag("verbose") }
        }
        ("DELETE", ["networks", _]) => Request::NetworkRemove(id),
        ("POST", ["networks", "create"]) => Request::NetworkCreate(decode::network(body()?)?),
        ("POST", ["networks", _, "connect"]) => Request::NetworkConnect {
            container: body()?.get("Container")?,
            endpoint: decode::container::endpoint(body()?.at("EndpointConfig")?, &id)?,
        },
        ("POST", ["networks", _, "disconnect"]) => Request::NetworkDisconnect {
            network: id,
            container: body()?.get("Container")?,
            force: body()?.get("Force")?,
        },
        ("POST", ["networks", "prune"]) => Request::NetworkPrune(query.filters()?),

        ("GET", ["volumes"]) => Request::VolumeList(query.filters()?),
        ("GET", ["volumes", _]) => Request::VolumeInspect(id),
        ("DELETE", ["volumes", _]) => Request::VolumeRemove { name: id, force },
        ("POST", ["volumes", "create"]) => Request::VolumeCreate(Decode::decode(body()?)?),
        ("POST", ["volumes", "prune"]) => {
            let mut filters = query.filters()?;
            // Before 1.42, named volumes were pruned too.
            if query.api_version < 42 {
                filters.add("all", "true");
            }
            Request::VolumePrune(filters)
        }

        ("DELETE", ["images", name @ ..]) => Request::ImageRemove { name: name.join("/"), force },
        ("POST", ["images", "create"]) if query.text("fromSrc").is_empty() => {
            Request::ImagePull(query.image_to_pull()?)
        }

        ("GET", ["containers", _, "top"]) => {
            Request::ContainerTop { id, options: query.text("ps_args").split_whitespace().map(str::to_owned).collect() }
        }
        ("POST", ["containers", _, "rename"]) => Request::ContainerRename { id, name: query.text("name").into() },
        // No modelled program reads the size of its terminal, so this only checks that the container exists.
        ("POST", ["containers", _, "resize"]) => Request::ContainerInspect(id),
        ("GET", ["containers", _, "logs"]) => Request::ContainerLogs { id, options: query.log_options()? },
        ("DELETE", ["containers", _]) => Request::ContainerRemove { id, force, volumes: query.flag("v") },
        ("POST", ["containers", "prune"]) => Request::ContainerPrune(query.filters()?),
        ("POST", ["containers", _, "kill"]) => Request::ContainerKill { id, signal },
        ("POST", ["containers", _, "stop"]) => Request::ContainerStop { id, timeout: query.number("t")?, signal },
        ("POST", ["containers", _, "restart"]) => Request::ContainerRestart { id, timeout: query.number("t")?, signal },
        ("POST", ["containers", _, "start"]) => Request::ContainerStart(id),
        ("POST", ["containers", _, "pause"]) => Request::ContainerPause(id),
        ("POST", ["containers", _, "unpause"]) => Request::ContainerUnpause(id),
        // This request runs the command, so the server sends it only when its client starts the exec instance.
        ("POST", ["containers", _, "exec"]) => match ExecRequest::decode(body()?)? {
            exec if exec.command.is_empty() => return Err(invalid("No exec command specified")),
            exec => Request::ContainerExec(Box::new(ExecRequest { id, ..exec })),
        },

        // `docker inspect NAME` tries every kind of object and aborts on any error other than 404.
        ("GET", ["plugins", name @ .., "json"]) => {
            return Err(ApiError::new(404, format!("plugin \"{}\" not found", name.join("/"))));
        }
        _ => return Err(not_modelled(&format!("{method} {}", query.path))),
    };
    Ok(request)
}
