//! Converts a project into Engine API types: networks, secrets, configs and service specs (`service`, `mount`). Names
//! are prefixed with the stack name, and every object gets the stack's label.
//!
//! cli.md §10.3, §10.4.

mod mount;
mod service;

use super::{Project, deserialize};
use crate::swarm::api::{Driver, FileKind, FileSpec, FileTarget, IpamConfig, Labels, NetworkCreateRequest};
use serde::Deserialize;
use serde_json::{Map, Value};
pub use service::service;
use std::collections::{BTreeMap, BTreeSet};

/// The label that holds an object's stack name.
pub const NAMESPACE: &str = "com.docker.stack.namespace";
/// The service label that holds the image as written in the Compose file.
pub const IMAGE: &str = "com.docker.stack.image";

/// Prefixes a name with the stack name.
pub fn scoped(stack: &str, name: &str) -> String {
    format!("{stack}_{name}")
}

fn labelled(stack: &str, mut labels: Labels) -> Labels {
    labels.insert(NAMESPACE.into(), stack.to_owned());
    labels
}

/// Whether a network is user-defined rather than built in.
pub fn is_user_defined(network: &str) -> bool {
    !matches!(network, "" | "default" | "bridge" | "host" | "none") && !network.starts_with("container:")
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Network {
    name: String,
    driver: String,
    driver_opts: Labels,
    ipam: Ipam,
    external: bool,
    internal: bool,
    attachable: bool,
    labels: Labels,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Ipam {
    config: Vec<Pool>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct Pool {
    subnet: String,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct FileDefinition {
    name: String,
    file: String,
    external: bool,
    labels: Labels,
    driver: String,
    template_driver: String,
}

/// Returns the networks that the services use: those to create, by name, and the external ones.
pub fn networks(stack: &str, project: &Project) -> (BTreeMap<String, NetworkCreateRequest>, BTreeSet<String>) {
    let mut used: BTreeSet<&str> = BTreeSet::new();
    for service in project.services.values() {
        match service.get("networks").and_then(Value::as_object) {
            Some(networks) => used.extend(networks.keys().map(String::as_str)),
            None => drop(used.insert("default")),
        }
    }
    let (mut to_create, mut external) = (BTreeMap::new(), BTreeSet::new());
    for key in used {
        let network: Network = project.networks.get(key).map(deserialize).unwrap_or_default();
        if network.external {
            external.insert(network.name);
            continue;
        }
        let name = if network.name.is_empty() { scoped(stack, key) } else { network.name };
        let request = NetworkCreateRequest {
            name: name.clone(),
            driver: if network.driver.is_empty() { "overlay".into() } else { network.driver },
            ipam: network
                .ipam
                .config
                .into_iter()
                .map(|pool| IpamConfig { subnet: normalize_subnet(&pool.subnet), ..IpamConfig::default() })
                .collect(),
            internal: network.internal,
            attachable: network.attachable,
            options: network.driver_opts,
            labels: labelled(stack, network.labels),
            ..NetworkCreateRequest::default()
        };
        to_create.insert(name, request);
    }
    (to_create, external)
}

/// Normalises a subnet as Docker does: a bare address becomes a /32 or /128, and invalid text becomes empty.
fn normalize_subnet(text: &str) -> String {
    let (address, length) = text.split_once('/').unwrap_or((text, ""));
    match (address.parse::<std::net::IpAddr>(), length) {
        (Ok(address), "") if !text.contains('/') => format!("{address}/{}", if address.is_ipv4() { 32 } else { 128 }),
        (Ok(_), length) if length.parse::<u8>().is_ok() => text.to_owned(),
        _ => String::new(),
    }
}

/// A secret or config to create, and the source of its content.
pub struct FileSource {
    /// The spec, with empty data.
    pub spec: FileSpec,
    /// The file to read, or `None` if a driver supplies the content.
    pub path: Option<String>,
}

/// The non-external secrets or configs, ordered by key.
pub fn files(kind: FileKind, stack: &str, project: &Project) -> Vec<FileSource> {
    let section = if kind == FileKind::Secret { &project.secrets } else { &project.configs };
    let objects = section.iter().map(|(key, map)| (key, deserialize::<FileDefinition>(map)));
    let sources = objects.filter(|(_, object)| !object.external).map(|(key, object)| FileSource {
        spec: FileSpec {
            name: if object.name.is_empty() { scoped(stack, key) } else { object.name },
            labels: labelled(stack, object.labels),
            data: Vec::new(),
            templating: (!object.template_driver.is_empty())
                .then(|| Driver { name: object.template_driver, ..Driver::default() }),
        },
        path: object.driver.is_empty().then_some(object.file),
    });
    sources.collect()
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
struct FileReference {
    source: String,
    target: String,
    uid: String,
    gid: String,
    mode: Option<u32>,
}

/// Returns the swarm name and the target of each secret or config that a service references.
///
/// # Errors
///
/// Fails if one is undefined, or if two have the same target.
pub fn file_references(
    kind: FileKind,
    stack: &str,
    service: &Map<String, Value>,
    project: &Project,
) -> Result<Vec<(String, FileTarget)>, String> {
    let (noun, plural, section) = match kind {
        FileKind::Secret => ("secret", "secrets", &project.secrets),
        FileKind::Config => ("config", "configs", &project.configs),
    };
    let entries = service.get(plural).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_object);
    let mut references: Vec<(String, FileTarget)> = Vec::new();
    for reference in entries.map(deserialize::<FileReference>) {
        let key = reference.source;
        let object: FileDefinition =
            section.get(&key).map(deserialize).ok_or_else(|| format!("undefined {noun} \"{key}\""))?;
        let or = |text: String, other: &str| if text.is_empty() { other.to_owned() } else { text };
        let target = FileTarget {
            name: or(reference.target, &key),
            uid: or(reference.uid, "0"),
            gid: or(reference.gid, "0"),
            mode: reference.mode.unwrap_or(0o444),
        };
        references.push((or(object.name, &scoped(stack, &key)), target));
    }
    for (index, (name, target)) in references.iter().enumerate() {
        if references[..index].iter().any(|(_, other)| other.name == target.name) {
            return Err(format!("duplicate {noun} target for {name} not allowed"));
        }
    }
    Ok(references)
}
