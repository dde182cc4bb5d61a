//! The Engine API's node types (moby `api/types/swarm/node.go`).

use super::{GenericResource, Labels, is_zero};
use serde::Serialize;

/// An object's version. An update is rejected unless it carries the current one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ObjectVersion {
    /// The store's version index.
    #[serde(skip_serializing_if = "is_zero")]
    pub index: u64,
}

/// A node.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Node {
    /// Node ID (25 characters).
    #[serde(rename = "ID")]
    pub id: String,
    /// Object version, which an update must match.
    #[serde(rename = "Version")]
    pub version: ObjectVersion,
    /// Creation time (RFC 3339 with nanoseconds).
    #[serde(rename = "CreatedAt")]
    pub created_at: String,
    /// Time of the last update (RFC 3339 with nanoseconds).
    #[serde(rename = "UpdatedAt")]
    pub updated_at: String,
    /// The desired configuration.
    #[serde(rename = "Spec")]
    pub spec: NodeSpec,
    /// The properties that the node reported.
    #[serde(rename = "Description")]
    pub description: NodeDescription,
    /// The node's status as recorded by the managers.
    #[serde(rename = "Status")]
    pub status: NodeStatus,
    /// Raft status; present only for managers.
    #[serde(rename = "ManagerStatus", skip_serializing_if = "Option::is_none")]
    pub manager_status: Option<ManagerStatus>,
}

/// The desired configuration of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct NodeSpec {
    /// Unused by Docker, but may be set.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub name: String,
    /// Node labels.
    pub labels: Labels,
    /// `worker` or `manager`.
    pub role: String,
    /// `active`, `pause` or `drain`.
    pub availability: String,
}

/// The properties that a node's agent reports.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct NodeDescription {
    /// Hostname; empty until the node has reported.
    #[serde(rename = "Hostname", skip_serializing_if = "String::is_empty")]
    pub hostname: String,
    /// Architecture and OS.
    #[serde(rename = "Platform")]
    pub platform: Platform,
    /// Total resources.
    #[serde(rename = "Resources")]
    pub resources: NodeResources,
    /// The Docker Engine on the node.
    #[serde(rename = "Engine")]
    pub engine: EngineDescription,
    /// The node's trust root and certificate issuer.
    #[serde(rename = "TLSInfo")]
    pub tls_info: TlsInfo,
}

/// Architecture (`x86_64`) and OS (`linux`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Platform {
    /// CPU architecture, as `uname -m` prints it.
    #[serde(rename = "Architecture", skip_serializing_if = "String::is_empty")]
    pub architecture: String,
    /// Operating system, in lower case.
    #[serde(rename = "OS", skip_serializing_if = "String::is_empty")]
    pub os: String,
}

/// The total resources of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct NodeResources {
    /// CPUs, in units of 10⁻⁹.
    #[serde(rename = "NanoCPUs", skip_serializing_if = "is_zero")]
    pub nano_cpus: i64,
    /// Memory in bytes.
    #[serde(rename = "MemoryBytes", skip_serializing_if = "is_zero")]
    pub memory_bytes: i64,
    /// Generic resources from the daemon's configuration.
    #[serde(rename = "GenericResources", skip_serializing_if = "Vec::is_empty")]
    pub generic_resources: Vec<GenericResource>,
}

/// The engine of a node.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct EngineDescription {
    /// Engine version, such as `29.7.2`.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub engine_version: String,
    /// Engine labels.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub labels: Labels,
    /// Plugins, sorted by type and then name.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub plugins: Vec<Plugin>,
}

/// A plugin of an engine.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Plugin {
    /// `Log`, `Network` or `Volume`.
    #[serde(rename = "Type")]
    pub kind: String,
    /// Plugin name.
    pub name: String,
}

/// A trust root and a certificate issuer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct TlsInfo {
    /// PEM text of the cluster's root certificate.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub trust_root: String,
    /// The issuer's subject, Base64-encoded.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub cert_issuer_subject: String,
    /// The issuer's public key, Base64-encoded.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub cert_issuer_public_key: String,
}

/// A node's status as recorded by the managers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct NodeStatus {
    /// `unknown`, `down`, `ready`, `disconnected`.
    pub state: String,
    /// The reason for the state.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub message: String,
    /// The node's address.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub addr: String,
}

/// A manager's status in the Raft cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ManagerStatus {
    /// Whether it is the leader.
    #[serde(skip_serializing_if = "is_zero")]
    pub leader: bool,
    /// `reachable` or `unreachable`.
    pub reachability: String,
    /// The manager's address, as `ADDRESS:2377`.
    pub addr: String,
}
