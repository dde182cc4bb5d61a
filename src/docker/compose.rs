//! The Compose file loader of `docker stack` (format version 3).
//!
//! Each file passes through `yaml` (parsing), `interpolate` (variables), `schema` (validation against `keys`) and
//! `normalize` (normalisation); `merge` then combines the files. The resulting [`Project`] is written back as YAML by
//! `print` (`stack config`), or turned into Engine API types by `convert`.
//!
//! Source: cli.md §10. Where Docker iterates over a Go map, the order here is alphabetical.

mod check;
pub mod convert;
pub(crate) mod expose;
mod inert;
mod interpolate;
mod keys;
mod merge;
mod normalize;
mod print;
mod scalar;
mod schema;
pub(crate) mod syntax;
#[cfg(test)]
mod tests;
mod yaml;

use super::command::service_create::environment_file;
use super::port;
use super::script::Stop;
pub(crate) use check::{check, image_error};
pub use interpolate::{Variables, interpolate};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
pub use yaml::{Document, parse};

/// A top-level section: definitions by name.
pub type Section = BTreeMap<String, Map<String, Value>>;

/// The merged and normalised content of the Compose files.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Project {
    /// The format version, such as `3.8`.
    pub version: String,
    /// Services.
    pub services: Section,
    /// Networks.
    pub networks: Section,
    /// Volumes.
    pub volumes: Section,
    /// Secrets.
    pub secrets: Section,
    /// Configs.
    pub configs: Section,
    /// Extension fields (`x-*`).
    pub extras: Map<String, Value>,
}

/// The result of [`load`].
#[derive(Clone, Debug, Default)]
pub struct Loaded {
    /// The merged project.
    pub project: Project,
    /// Warnings to print.
    pub warnings: Vec<String>,
}

/// An error from [`load`].
#[derive(Debug)]
pub enum LoadError {
    /// A file read is pending, or the command must exit.
    Stop(Stop),
    /// Forbidden keys, each with Docker's advice.
    Forbidden(BTreeMap<&'static str, &'static str>),
    /// Docker's error message.
    Text(String),
}

impl From<Stop> for LoadError {
    fn from(stop: Stop) -> Self {
        LoadError::Stop(stop)
    }
}

impl From<String> for LoadError {
    fn from(text: String) -> Self {
        LoadError::Text(text)
    }
}

/// The context in which files are loaded.
pub struct LoadContext<'a> {
    /// The directory of the first file.
    pub directory: &'a str,
    /// The client's environment.
    pub variables: &'a Variables,
    /// Whether to leave variables unexpanded.
    pub skip_interpolation: bool,
    /// Reads an `env_file`.
    pub read: &'a mut dyn FnMut(&str) -> Result<Content, Stop>,
}

/// The content of a file, or an error message.
pub type Content = Result<Arc<[u8]>, String>;

/// The total number of ports in all services, with ranges expanded.
fn port_count(config: &Map<String, Value>) -> usize {
    let services = config.get("services").and_then(Value::as_object).into_iter().flatten();
    let lists = services.filter_map(|(_, service)| service.get("ports")?.as_array());
    lists.flatten().map(|item| item.as_str().map_or(1, port::count)).sum()
}

/// Loads and merges documents. Later ones override earlier ones.
///
/// # Errors
///
/// Returns the first error found.
pub fn load(documents: &[Document], cx: &mut LoadContext) -> Result<Loaded, LoadError> {
    let mut loaded: Option<Loaded> = None;
    for document in documents {
        let version = version(&document.config);
        if let Some(first) = loaded.as_ref().map(|loaded| &loaded.project.version).filter(|first| **first != version) {
            return Err(format!("version mismatched between two composefiles : {first} and {version}").into());
        }
        let forbidden = properties(document, &FORBIDDEN);
        if !forbidden.is_empty() {
            return Err(LoadError::Forbidden(forbidden));
        }
        let interpolated = match cx.skip_interpolation {
            true => document.config.clone(),
            false => interpolate(&document.config, cx.variables)?,
        };
        let minor = minor(&version).ok_or_else(|| format!("unsupported Compose file version: {version}"))?;
        if document.has_non_string_key {
            return Err(String::from("json: unsupported type: map[interface {}]interface {}").into());
        }
        schema::check(&interpolated, &keys::ROOT, minor)?;
        if port_count(&interpolated) > port::MAX_PORTS {
            return Err(format!("swarmlab: the compose file asks for more than {} ports", port::MAX_PORTS).into());
        }
        let parsed = sections(&interpolated, version, minor, cx)?;
        match &mut loaded {
            Some(loaded) => {
                merge::merge(&mut loaded.project, parsed.project);
                loaded.warnings.extend(parsed.warnings);
            }
            None => loaded = Some(parsed),
        }
    }
    loaded.ok_or_else(|| String::from("no files specified").into())
}

/// Turns a numeric `shm_size` into the string that the loader needs.
pub fn quote_shm_size(service: &mut Map<String, Value>) {
    if let Some(size) = service.get_mut("shm_size").filter(|size| size.is_number()) {
        *size = json!(size.to_string());
    }
}

/// Rewrites what model 1.5 accepted and Docker refuses. A deployment ignores these keys, so its result is the same.
pub fn relax(document: &mut Document) {
    let Some(services) = document.config.get_mut("services").and_then(Value::as_object_mut) else { return };
    for service in services.values_mut().filter_map(Value::as_object_mut) {
        quote_shm_size(service);
        if let Some(build) = service.get_mut("build").and_then(Value::as_object_mut) {
            build.retain(|key, _| matches!(key.as_str(), "context" | "dockerfile" | "args"));
        }
    }
}

/// The declared version, or the latest if it is missing or just `3`.
fn version(config: &Map<String, Value>) -> String {
    match config.get("version").map(scalar::text).as_deref() {
        None | Some("" | "3") => "3.13".into(),
        Some(version) => version.to_owned(),
    }
}

/// The minor number of a supported version.
fn minor(version: &str) -> Option<u32> {
    (0..=13).find(|minor| format!("3.{minor}") == version)
}

fn section<'a>(config: &'a Map<String, Value>, name: &str) -> impl Iterator<Item = (&'a String, Map<String, Value>)> {
    let members = config.get(name).and_then(Value::as_object).into_iter().flatten();
    members.map(|(name, value)| (name, value.as_object().cloned().unwrap_or_default()))
}

fn sections(
    config: &Map<String, Value>,
    version: String,
    minor: u32,
    cx: &mut LoadContext,
) -> Result<Loaded, LoadError> {
    let mut loaded = Loaded::default();
    for (name, raw) in section(config, "services") {
        let (mut service, warnings) = normalize::table(&raw, &keys::SERVICE)?;
        loaded.warnings.extend(warnings);
        environment(&mut service, cx)?;
        if let Some(Value::Array(mounts)) = service.get_mut("volumes") {
            mounts.iter_mut().try_for_each(|mount| bind_source(mount, cx))?;
        }
        loaded.project.services.insert(name.clone(), service);
    }
    for (name, raw) in section(config, "networks") {
        let (mut network, _) = normalize::table(&raw, &keys::NETWORK)?;
        external("network", name, &mut network, &keys::NETWORK, minor >= 5, &mut loaded.warnings)?;
        loaded.project.networks.insert(name.clone(), network);
    }
    for (name, raw) in section(config, "volumes") {
        let (mut volume, _) = normalize::table(&raw, &keys::VOLUME)?;
        if volume.contains_key("external")
            && let Some(key) = ["driver", "driver_opts", "labels"].into_iter().find(|key| volume.contains_key(*key))
        {
            let text = format!("conflicting parameters \"external\" and \"{key}\" specified for volume \"{name}\"");
            return Err(text.into());
        }
        external("volume", name, &mut volume, &keys::VOLUME, minor >= 4, &mut loaded.warnings)?;
        loaded.project.volumes.insert(name.clone(), volume);
    }
    for (kind, plural, keys) in [("secret", "secrets", &keys::SECRET), ("config", "configs", &keys::CONFIG)] {
        for (name, raw) in section(config, plural) {
            let (mut file, _) = normalize::table(&raw, keys)?;
            if file.contains_key("external") {
                external(kind, name, &mut file, keys, minor >= 5, &mut loaded.warnings)?;
            } else if file.contains_key("driver") {
                if file.contains_key("file") {
                    let text = format!("{kind} {name}: {kind}.driver and {kind}.file conflict; only use {kind}.driver");
                    return Err(text.into());
                }
            } else {
                let path = file.get("file").map(scalar::text).unwrap_or_default();
                file.insert("file".into(), absolute(cx.directory, &path).into());
                file = ordered(file, keys);
            }
            let section = if kind == "secret" { &mut loaded.project.secrets } else { &mut loaded.project.configs };
            section.insert(name.clone(), file);
        }
    }
    let extras = config.iter().filter(|(key, _)| key.starts_with("x-"));
    loaded.project.extras = extras.map(|(key, value)| (key.clone(), value.clone())).collect();
    loaded.project.version = version;
    Ok(loaded)
}

/// Merges `env_file` and `environment`, which takes precedence. A variable without a value is taken from the client's
/// environment.
fn environment(service: &mut Map<String, Value>, cx: &mut LoadContext) -> Result<(), LoadError> {
    let mut all: BTreeMap<String, Value> = BTreeMap::new();
    let mut set = |name: String, value: Option<String>| {
        let inherited = cx.variables.get(&name).filter(|_| value.as_ref().is_none_or(String::is_empty));
        let value = inherited.cloned().or(value).map_or(Value::Null, Value::from);
        all.insert(name, value);
    };
    for file in service.get("env_file").and_then(Value::as_array).into_iter().flatten() {
        let path = absolute(cx.directory, &scalar::text(file));
        let content = (cx.read)(&path)?.map_err(|error| format!("open {path}: {error}"))?;
        for line in environment_file(&path, &content)? {
            match line.split_once('=') {
                Some((name, value)) => set(name.to_owned(), Some(value.to_owned())),
                // A bare name is dropped unless the client's environment sets it.
                None if cx.variables.contains_key(&line) => set(line, None),
                None => {}
            }
        }
    }
    for (name, value) in service.get("environment").and_then(Value::as_object).into_iter().flatten() {
        set(name.clone(), value.as_str().map(str::to_owned));
    }
    if !all.is_empty() {
        service.insert("environment".into(), Value::Object(all.into_iter().collect()));
        *service = ordered(std::mem::take(service), &keys::SERVICE);
    }
    Ok(())
}

/// Makes the source of a bind mount absolute.
fn bind_source(mount: &mut Value, cx: &mut LoadContext) -> Result<(), LoadError> {
    if mount["type"] != "bind" {
        return Ok(());
    }
    let source = scalar::text(&mount["source"]);
    if source.is_empty() {
        return Err(String::from("invalid mount config for type \"bind\": field Source must not be empty").into());
    }
    let source = match (source.strip_prefix('~'), cx.variables.get("HOME")) {
        (Some(rest), Some(home)) => format!("{home}{rest}"),
        _ => source,
    };
    let windows = source.get(1..3).is_some_and(|part| matches!(part, ":\\" | ":/")) || source.starts_with('\\');
    mount["source"] = if windows { source } else { absolute(cx.directory, &source) }.into();
    Ok(())
}

/// Normalises `external` and sets the object's name. If `deprecated`, warns about the use of `external.name`.
fn external(
    kind: &str,
    key: &str,
    object: &mut Map<String, Value>,
    keys: &keys::Keys,
    deprecated: bool,
    warnings: &mut Vec<String>,
) -> Result<(), LoadError> {
    let Some(external) = object.insert("external".into(), true.into()) else {
        object.shift_remove("external");
        return Ok(());
    };
    match external.get("name").map(scalar::text).filter(|name| !name.is_empty()) {
        Some(_) if object.contains_key("name") => {
            let text = format!("{kind} {key}: {kind}.external.name and {kind}.name conflict; only use {kind}.name");
            return Err(text.into());
        }
        Some(name) => {
            if deprecated {
                warnings.push(format!("{kind} {key}: {kind}.external.name is deprecated in favor of {kind}.name"));
            }
            object.insert("name".into(), name.into());
        }
        None => drop(object.entry("name").or_insert_with(|| key.into())),
    }
    *object = ordered(std::mem::take(object), keys);
    Ok(())
}

/// Reorders a mapping's keys into Docker's output order.
fn ordered(mut map: Map<String, Value>, keys: &keys::Keys) -> Map<String, Value> {
    let mut out = Map::new();
    for key in keys.keys {
        out.extend(map.shift_remove(key.name).map(|value| (key.name.to_owned(), value)));
    }
    out.extend(map);
    out
}

/// Resolves `path` against `directory` and normalises it. An absolute path is returned unchanged.
pub fn absolute(directory: &str, path: &str) -> String {
    if path.starts_with('/') { path.to_owned() } else { crate::shell::absolute(directory, path) }
}

/// Keys that `stack deploy` rejects, each with Docker's advice.
const FORBIDDEN: [(&str, &str); 8] = [
    ("extends", "Support for `extends` is not implemented yet."),
    (
        "volume_driver",
        "Instead of setting the volume driver on the service, define a volume using the top-level `volumes` option and \
         specify the driver there.",
    ),
    (
        "volumes_from",
        "To share a volume between services, define it using the top-level `volumes` option and reference it from each \
         service that shares it using the service-level `volumes` option.",
    ),
    ("cpu_quota", LIMITS),
    ("cpu_shares", LIMITS),
    ("cpuset", LIMITS),
    ("mem_limit", LIMITS),
    ("memswap_limit", LIMITS),
];
const LIMITS: &str = "Set resource limits using deploy.resources";

/// Keys without effect in a swarm.
const UNSUPPORTED: [&str; 16] = [
    "build",
    "cgroup_parent",
    "cgroupns_mode",
    "devices",
    "domainname",
    "external_links",
    "ipc",
    "links",
    "mac_address",
    "network_mode",
    "pid",
    "privileged",
    "restart",
    "security_opt",
    "shm_size",
    "userns_mode",
];

/// Deprecated keys that are ignored, each with the reason.
const DEPRECATED: [(&str, &str); 2] = [
    ("container_name", "Setting the container name is not supported."),
    (
        "expose",
        "Exposing ports is unnecessary - services on the same network can access each other's containers on any port.",
    ),
];

fn services(document: &Document) -> impl Iterator<Item = &Map<String, Value>> {
    let services = document.config.get("services").and_then(Value::as_object);
    services.into_iter().flat_map(|services| services.values().filter_map(Value::as_object))
}

fn properties(document: &Document, keys: &[(&'static str, &'static str)]) -> BTreeMap<&'static str, &'static str> {
    let found = services(document).flat_map(|service| keys.iter().filter(|(key, _)| service.contains_key(*key)));
    found.copied().collect()
}

/// The `UNSUPPORTED` keys that the documents use.
pub fn unsupported(documents: &[Document]) -> Vec<&'static str> {
    let used = |key: &&&str| documents.iter().flat_map(services).any(|service| service.contains_key(**key));
    let found: BTreeSet<&str> = UNSUPPORTED.iter().filter(used).copied().collect();
    found.into_iter().collect()
}

/// The `DEPRECATED` keys that the documents use, each with the reason.
pub fn deprecated(documents: &[Document]) -> BTreeMap<&'static str, &'static str> {
    documents.iter().flat_map(|document| properties(document, &DEPRECATED)).collect()
}

impl Project {
    /// Renders the project as `stack config` does.
    pub fn print(&self) -> String {
        let mut config = Map::new();
        let section = |section: &Section, keys: &keys::Keys| {
            let mut members =
                print::sorted(section.iter().map(|(name, map)| (name.clone(), Value::Object(map.clone()))).collect());
            members.values_mut().for_each(|member| print::sort_maps(member, keys));
            Value::Object(members)
        };
        config.insert("version".into(), self.version.as_str().into());
        config.insert("services".into(), section(&self.services, &keys::SERVICE));
        let others = [
            ("networks", &self.networks, &keys::NETWORK),
            ("volumes", &self.volumes, &keys::VOLUME),
            ("secrets", &self.secrets, &keys::SECRET),
            ("configs", &self.configs, &keys::CONFIG),
        ];
        for (name, members, keys) in others {
            if !members.is_empty() {
                config.insert(name.into(), section(members, keys));
            }
        }
        let mut extras = print::sorted(self.extras.clone().into_iter().collect());
        extras.values_mut().for_each(print::sort_deep);
        config.extend(extras);
        print::print(&config)
    }
}

/// Deserialises a mapping, falling back to the default value.
fn deserialize<T: serde::de::DeserializeOwned + Default>(map: &Map<String, Value>) -> T {
    serde_json::from_value(json!(map)).unwrap_or_default()
}
