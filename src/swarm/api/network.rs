//! The Engine API's network types: the engine's own (moby `api/types/network`), and those embedded in services and
//! tasks (`api/types/swarm/network.go`).

use super::{Driver, Labels, ObjectVersion, is_zero};
use serde::Serialize;
use std::collections::BTreeMap;

/// A local or swarm-scoped network.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Network {
    /// Network name.
    #[serde(rename = "Name")]
    pub name: String,
    /// Network ID: 64 hex digits, or 25 characters if swarm-scoped.
    #[serde(rename = "Id")]
    pub id: String,
    /// Creation time (RFC 3339 with nanoseconds).
    #[serde(rename = "Created")]
    pub created: String,
    /// `local` or `swarm`.
    #[serde(rename = "Scope")]
    pub scope: String,
    /// `bridge`, `host`, `null` or `overlay`. Empty if allocation failed.
    #[serde(rename = "Driver")]
    pub driver: String,
    /// Whether IPv4 is enabled.
    #[serde(rename = "EnableIPv4")]
    pub enable_ipv4: bool,
    /// Always false: IPv6 is not modelled.
    #[serde(rename = "EnableIPv6")]
    pub enable_ipv6: bool,
    /// IP address management configuration.
    #[serde(rename = "IPAM")]
    pub ipam: Ipam,
    /// Whether external access is blocked.
    #[serde(rename = "Internal")]
    pub internal: bool,
    /// Whether standalone containers can attach.
    #[serde(rename = "Attachable")]
    pub attachable: bool,
    /// Whether this is the routing mesh's ingress network.
    #[serde(rename = "Ingress")]
    pub ingress: bool,
    /// Always empty.
    #[serde(rename = "ConfigFrom")]
    pub config_from: ConfigFrom,
    /// Always false.
    #[serde(rename = "ConfigOnly")]
    pub config_only: bool,
    /// Driver options.
    #[serde(rename = "Options")]
    pub options: Option<Labels>,
    /// Labels, or `None` for a nil map.
    #[serde(rename = "Labels")]
    pub labels: Option<Labels>,
    /// Nodes in this network's gossip group. Empty if the network is not in use.
    #[serde(rename = "Peers", skip_serializing_if = "Vec::is_empty")]
    pub peers: Vec<NetworkPeer>,
    /// Endpoints of local containers, by container ID.
    #[serde(rename = "Containers")]
    pub containers: BTreeMap<String, NetworkEndpoint>,
    /// Services by name, as seen by this host's load balancer. Only with `--verbose`.
    #[serde(rename = "Services", skip_serializing_if = "BTreeMap::is_empty")]
    pub services: BTreeMap<String, NetworkService>,
    /// Address usage. Reported only by managers.
    #[serde(rename = "Status", skip_serializing_if = "Option::is_none")]
    pub status: Option<NetworkStatus>,
}

/// A network's IP address management configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct Ipam {
    /// IPAM driver: `default`.
    pub driver: String,
    /// IPAM driver options.
    pub options: Option<Labels>,
    /// Subnets.
    pub config: Option<Vec<IpamConfig>>,
}

/// A subnet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct IpamConfig {
    /// The subnet in CIDR notation.
    #[serde(rename = "Subnet", skip_serializing_if = "String::is_empty")]
    pub subnet: String,
    /// The sub-range from which addresses are allocated.
    #[serde(rename = "IPRange", skip_serializing_if = "String::is_empty")]
    pub ip_range: String,
    /// The gateway address.
    #[serde(rename = "Gateway", skip_serializing_if = "String::is_empty")]
    pub gateway: String,
}

/// The network from which a configuration is copied. Not modelled.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct ConfigFrom {
    /// A network's name.
    pub network: String,
}

/// A node in a network's gossip group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct NetworkPeer {
    /// Gossip node name: 12 hex digits, regenerated on each daemon start.
    #[serde(rename = "Name")]
    pub name: String,
    /// The node's address.
    #[serde(rename = "IP")]
    pub ip: String,
}

/// A service on a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct NetworkService {
    /// The virtual IP (VIP). Empty in DNS round-robin mode.
    #[serde(rename = "VIP")]
    pub vip: String,
    /// Published ports on the ingress network, such as `Target: 80, Publish: 8010`.
    #[serde(rename = "Ports")]
    pub ports: Vec<String>,
    /// The firewall mark of the service in this host's load balancer.
    #[serde(rename = "LocalLBIndex")]
    pub index: u32,
    /// The service's tasks.
    #[serde(rename = "Tasks")]
    pub tasks: Vec<NetworkTask>,
}

/// A task on a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct NetworkTask {
    /// The name of its container.
    #[serde(rename = "Name")]
    pub name: String,
    /// Endpoint ID (64 hex digits).
    #[serde(rename = "EndpointID")]
    pub endpoint_id: String,
    /// The task's address on this network.
    #[serde(rename = "EndpointIP")]
    pub address: String,
    /// Holds `Host IP`, the address of the task's node.
    #[serde(rename = "Info")]
    pub info: BTreeMap<String, String>,
}

/// A container's endpoint on a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct NetworkEndpoint {
    /// The container's name.
    #[serde(rename = "Name")]
    pub name: String,
    /// Endpoint ID (64 hex digits).
    #[serde(rename = "EndpointID")]
    pub endpoint_id: String,
    /// MAC address, such as `02:42:0a:00:01:03`.
    #[serde(rename = "MacAddress")]
    pub mac_address: String,
    /// IPv4 address with prefix length.
    #[serde(rename = "IPv4Address")]
    pub ipv4_address: String,
    /// Always empty.
    #[serde(rename = "IPv6Address")]
    pub ipv6_address: String,
}

impl NetworkEndpoint {
    /// The IPv4 address without its prefix length.
    pub fn address(&self) -> Option<std::net::Ipv4Addr> {
        self.ipv4_address.split('/').next()?.parse().ok()
    }
}

/// The runtime status of a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct NetworkStatus {
    /// Address usage.
    #[serde(rename = "IPAM")]
    pub ipam: IpamStatus,
}

/// Address usage of a network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct IpamStatus {
    /// Usage by subnet.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub subnets: BTreeMap<String, SubnetStatus>,
}

/// Address usage of a subnet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct SubnetStatus {
    /// Number of addresses in use, including reserved ones.
    #[serde(rename = "IPsInUse")]
    pub in_use: u64,
    /// Number of addresses available for allocation.
    #[serde(rename = "DynamicIPsAvailable")]
    pub available: u64,
}

/// `POST /networks/create`
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct NetworkCreateRequest {
    /// Network name.
    pub name: String,
    /// Network driver; the client's default is `bridge`.
    pub driver: String,
    /// Subnets. If empty, one is allocated automatically.
    pub ipam: Vec<IpamConfig>,
    /// Whether to block external access.
    pub internal: bool,
    /// Whether standalone containers can attach.
    pub attachable: bool,
    /// Whether to create the ingress network.
    pub ingress: bool,
    /// Whether to enable IPv4.
    pub enable_ipv4: Option<bool>,
    /// Driver options.
    pub options: Labels,
    /// Labels.
    pub labels: Labels,
}

/// A network to which a service's tasks attach.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct NetworkAttachmentConfig {
    /// Network ID or name.
    pub target: String,
    /// DNS aliases of the service on this network.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// Options of the driver.
    #[serde(skip_serializing_if = "Labels::is_empty")]
    pub driver_opts: Labels,
}

/// A task's attachment to a network.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct NetworkAttachment {
    /// The network as it was when the task was allocated.
    pub network: SwarmNetwork,
    /// The task's addresses, with prefix length.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<String>,
}

/// A swarm network, as embedded in a task.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SwarmNetwork {
    /// Network ID (25 characters).
    #[serde(rename = "ID")]
    pub id: String,
    /// Object version.
    #[serde(rename = "Version")]
    pub version: ObjectVersion,
    /// Creation time (RFC 3339 with nanoseconds).
    #[serde(rename = "CreatedAt")]
    pub created_at: String,
    /// Time of the last update (RFC 3339 with nanoseconds).
    #[serde(rename = "UpdatedAt")]
    pub updated_at: String,
    /// The requested configuration.
    #[serde(rename = "Spec")]
    pub spec: SwarmNetworkSpec,
    /// The driver and its allocated options.
    #[serde(rename = "DriverState")]
    pub driver_state: Driver,
    /// The allocated subnets.
    #[serde(rename = "IPAMOptions", skip_serializing_if = "Option::is_none")]
    pub ipam_options: Option<IpamOptions>,
}

/// The requested configuration of a swarm network.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct SwarmNetworkSpec {
    /// Network name.
    #[serde(rename = "Name")]
    pub name: String,
    /// Labels.
    #[serde(rename = "Labels")]
    pub labels: Labels,
    /// The requested driver.
    #[serde(rename = "DriverConfiguration", skip_serializing_if = "Option::is_none")]
    pub driver_configuration: Option<Driver>,
    /// Whether external access is blocked.
    #[serde(rename = "Internal", skip_serializing_if = "is_zero")]
    pub internal: bool,
    /// Whether standalone containers can attach.
    #[serde(rename = "Attachable", skip_serializing_if = "is_zero")]
    pub attachable: bool,
    /// Whether this is the ingress network.
    #[serde(rename = "Ingress", skip_serializing_if = "is_zero")]
    pub ingress: bool,
    /// The requested subnets.
    #[serde(rename = "IPAMOptions", skip_serializing_if = "Option::is_none")]
    pub ipam_options: Option<IpamOptions>,
    /// Network scope: `swarm`.
    #[serde(rename = "Scope", skip_serializing_if = "String::is_empty")]
    pub scope: String,
}

/// The IPAM configuration of a swarm network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct IpamOptions {
    /// The IPAM driver.
    pub driver: Driver,
    /// Subnets.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub configs: Vec<SwarmIpamConfig>,
}

/// A subnet of a swarm network.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct SwarmIpamConfig {
    /// The subnet in CIDR notation.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub subnet: String,
    /// The sub-range from which addresses are allocated.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub range: String,
    /// The gateway address.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub gateway: String,
}
