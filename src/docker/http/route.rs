//! Maps an HTTP method, target and body to a [`Request`].

use super::decode::{self, Decode, Field};
use super::not_modelled;
use crate::swarm::api::time::from_unix;
use crate::swarm::api::{ApiError, EventsRequest, ExecRequest, FileKind, Filters, LogOptions, Request, RotateFlags};
use serde_json::Value;

const OLDEST_VERSION: (u32, u32) = (1, 40);
const NEWEST_VERSION: (u32, u32) = (1, 55);

fn invalid(message: impl Into<String>) -> ApiError {
    ApiError::new(400, message)
}

fn percent_decode(text: &str) -> String {
    let mut parts = text.split('%');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let escaped = part.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
        bytes.push(escaped.unwrap_or(b'%'));
        bytes.extend(&part.as_bytes()[if escaped.is_some() { 2 } else { 0 }..]);
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Checks and removes a prefix such as `/v1.47`.
fn strip_version(path: &str) -> Result<&str, ApiError> {
    let split = || {
        let rest = path.strip_prefix("/v")?;
        let (text, rest) = rest.split_at(rest.find('/')?);
        let (major, minor) = text.split_once('.')?;
        Some((text, (major.parse::<u32>().ok()?, minor.parse::<u32>().ok()?), rest))
    };
    match split() {
        None => Ok(path),
        Some((text, version, _)) if version < OLDEST_VERSION => Err(invalid(format!(
            "client version {text} is too old. Minimum supported API version is 1.{}, please upgrade your client to a \
             newer version",
            OLDEST_VERSION.1
        ))),
        Some((text, version, _)) if version > NEWEST_VERSION => Err(invalid(format!(
            "client version {text} is too new. Maximum supported API version is 1.{}",
            NEWEST_VERSION.1
        ))),
        Some((.., rest)) => Ok(rest),
    }
}

/// The decoded target of a request.
#[derive(Clone, Debug)]
pub(super) struct Query {
    /// The path, without the version prefix.
    pub path: String,
    /// Offset of the caller's clock from the simulated one, in nanoseconds.
    pub shift: i64,
    /// The `until` parameter, in simulated time.
    pub until: Option<i64>,
    parameters: Vec<(String, String)>,
}

impl Query {
    fn parse(target: &str, shift: i64) -> Result<Self, ApiError> {
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let query = query.replace('+', " ");
        let pairs = query.split('&').filter_map(|pair| pair.split_once('='));
        let parameters = pairs.map(|(key, value)| (percent_decode(key), percent_decode(value))).collect();
        let query = Self { path: percent_decode(strip_version(path)?), shift, until: None, parameters };
        Ok(Self { until: query.time("until")?, ..query })
    }

    fn text(&self, name: &str) -> &str {
        self.parameters.iter().find(|(key, _)| key == name).map_or("", |(_, value)| value)
    }

    pub(super) fn flag(&self, name: &str) -> bool {
        !matches!(self.text(name).trim().to_lowercase().as_str(), "" | "0" | "no" | "false" | "none")
    }

    fn number(&self, name: &str) -> Result<Option<i64>, ApiError> {
        match self.text(name) {
            "" => Ok(None),
            text => {
                text.parse().map(Some).map_err(|_| invalid(format!("invalid {name} '{text}': expected an integer")))
            }
        }
    }

    fn version(&self) -> Result<u64, ApiError> {
        let text = self.text("version");
        text.parse().map_err(|_| invalid(format!("invalid version '{text}': expected the object's Version.Index")))
    }

    fn time(&self, name: &str) -> Result<Option<i64>, ApiError> {
        let text = self.text(name);
        if text.is_empty() || (name, text) == ("until", "0") {
            return Ok(None);
        }
        let (seconds, fraction) = text.split_once('.').unwrap_or((text, ""));
        let parse = || from_unix(seconds.parse().ok()?, format!("{fraction:0<9.9}").parse().ok()?);
        let time = parse().ok_or_else(|| invalid(format!("invalid {name} '{text}': expected a Unix timestamp")))?;
        Ok(Some(time.saturating_sub(self.shift)))
    }

    /// Accepts both `{"key": ["value"]}` and `{"key": {"value": true}}`.
    fn filters(&self) -> Result<Filters, ApiError> {
        let parse = |text: &str| {
            let mut filters = Filters::default();
            if matches!(text, "" | "null") {
                return Some(filters);
            }
            for (key, values) in text.parse::<Value>().ok()?.as_object()? {
                if let Value::Object(set) = values {
                    set.keys().for_each(|value| filters.add(key, value));
                    continue;
                }
                for value in values.as_array()? {
                    filters.add(key, value.as_str()?);
                }
            }
            Some(filters)
        };
        parse(self.text("filters")).ok_or_else(|| invalid("invalid filter"))
    }

    fn log_options(&self) -> Result<LogOptions, ApiError> {
        if !self.flag("stdout") && !self.flag("stderr") {
            return Err(invalid("Bad parameters: you must choose at least one stream"));
        }
        Ok(LogOptions { tail: self.text("tail").parse().ok(), since: self.time("since")?, follow: self.flag("follow") })
    }

    fn image_to_pull(&self) -> Result<String, ApiError> {
        let (image, tag) = (self.text("fromImage"), self.text("tag"));
        let separator = if tag.contains(':') { "@" } else { ":" };
        let full = if tag.is_empty() { image.to_owned() } else { format!("{image}{separator}{tag}") };
        crate::swarm::api::Reference::parse(&full).map_err(|error| invalid(error.to_string()))?;
        let familiar = full.strip_prefix("docker.io/library/").or(full.strip_prefix("docker.io/"));
        Ok(crate::docker::format::with_default_tag(familiar.unwrap_or(&full)))
    }
}

pub(super) fn route(method: &str, target: &str, body: &str, shift: i64) -> Result<(Request, Query), ApiError> {
    let query = Query::parse(target, shift)?;
    let json = if body.trim().is_empty() { Ok(Value::Null) } else { body.parse::<Value>() };
    // Body errors are deferred, so that an unknown endpoint is reported first.
    let body = || json.as_ref().map(Field::root).map_err(|error| invalid(format!("invalid JSON: {error}")));
    let path: Vec<&str> = query.path.trim_matches('/').split('/').collect();
    let id = path.get(1).copied().unwrap_or_default().to_owned();
    let kind = if path[0] == "secrets" { FileKind::Secret } else { FileKind::Config };
    let force = query.flag("force");
    let signal = Some(query.text("signal").to_owned()).filter(|signal| !signal.is_empty());
    let request = match (method, path.as_slice()) {
        ("GET" | "HEAD", ["_ping"]) | ("GET", ["version"]) => Request::Version,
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

        ("GET", ["services"]) => Request::ServiceList { filters: query.filters()?, status: query.flag("status") },
        ("GET", ["services", _]) => Request::ServiceInspect { id, insert_defaults: query.flag("insertDefaults") },
        ("DELETE", ["services", _]) => Request::ServiceRemove(id),
        // Since API 1.30 the client pins the image digest, not the daemon.
        ("POST", ["services", "create"]) => {
            Request::ServiceCreate { spec: decode::service(body()?)?, query_registry: false }
        }
        ("POST", ["services", _, "update"]) => Request::ServiceUpdate {
            id,
            version: query.version()?,
            spec: decode::service(body()?)?,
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
        ("POST", ["networks", "prune"]) => Request::NetworkPrune(query.filters()?),

        ("GET", ["volumes"]) => Request::VolumeList(query.filters()?),
        ("GET", ["volumes", _]) => Request::VolumeInspect(id),
        ("DELETE", ["volumes", _]) => Request::VolumeRemove { name: id, force },
        ("POST", ["volumes", "create"]) => Request::VolumeCreate(Decode::decode(body()?)?),
        ("POST", ["volumes", "prune"]) => Request::VolumePrune(query.filters()?),

        ("GET", ["images", "json"]) if query.filters()?.0.is_empty() => Request::ImageList,
        ("GET", ["images", "json"]) => return Err(not_modelled("filtering the image list")),
        ("GET", ["images", name @ .., "json"]) => Request::ImageInspect(name.join("/")),
        ("DELETE", ["images", name @ ..]) => Request::ImageRemove { name: name.join("/"), force },
        ("POST", ["images", "create"]) if query.text("fromSrc").is_empty() => {
            Request::ImagePull(query.image_to_pull()?)
        }

        ("GET", ["containers", "json"]) => Request::ContainerList {
            all: query.flag("all"),
            limit: query.number("limit")?.and_then(|limit| usize::try_from(limit).ok()).filter(|limit| *limit > 0),
            filters: query.filters()?,
        },
        ("GET", ["containers", _, "json"]) => Request::ContainerInspect(id),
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
    Ok((request, query))
}
