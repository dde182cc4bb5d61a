//! A host's local networks: the predefined `bridge`, `host` and `none`, `docker_gwbridge` once the host has joined a
//! swarm, and user-defined bridges.
//!
//! Source: networking.md §6; moby `daemon/network.go`, libnetwork's default pools.

use crate::engine::{Seed, Time};
use crate::swarm::api::{self, ApiError, Labels, NetworkCreateRequest, time::rfc3339};
use crate::swarm::controlapi::networks::{name_taken, reserved_name};
use crate::swarm::object::{ContainerId, IpamConfig, Subnet};
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

pub use crate::swarm::network::{BRIDGE, GATEWAY_BRIDGE};

/// The error for a subnet that overlaps another network on the host.
pub const POOL_OVERLAPS: &str = "invalid pool request: Pool overlaps with other one on this address space";

/// The local networks of one host, and their address allocations.
#[derive(Clone, Debug, Default)]
pub struct Bridges {
    /// Creation time and subnet of `docker_gwbridge`.
    gateway: Option<(Time, Subnet)>,
    user_defined: Vec<Bridge>,
    /// Addresses allocated to running containers, by network.
    leases: BTreeMap<String, Leases>,
    /// Number of daemon restarts. Each one recreates `bridge` with a new ID.
    restarts: u64,
}

/// The addresses allocated on one bridge.
#[derive(Clone, Debug, Default)]
struct Leases {
    by_container: BTreeMap<ContainerId, Ipv4Addr>,
    taken: BTreeSet<Ipv4Addr>,
    /// All addresses below this one are in use or in `released`, so the search for another one starts here.
    full_below: Option<Ipv4Addr>,
    released: BTreeSet<Ipv4Addr>,
}

impl Leases {
    /// The lowest free address in `first..last`.
    fn lowest_free(&mut self, first: u32, last: u32, gateway: Ipv4Addr) -> Option<Ipv4Addr> {
        let released = self.released.range(Ipv4Addr::from(first)..).next().copied();
        if let Some(address) = released.filter(|address| u32::from(*address) < last) {
            return Some(address);
        }
        let from = self.full_below.map_or(first, |below| first.max(below.into()));
        let mut free = (from..last).map(Ipv4Addr::from);
        let found = free.find(|address| *address != gateway && !self.taken.contains(address))?;
        self.full_below = Some(found);
        Some(found)
    }

    fn insert(&mut self, container: ContainerId, address: Ipv4Addr) {
        self.by_container.insert(container, address);
        self.taken.insert(address);
        self.released.remove(&address);
    }

    fn remove(&mut self, container: ContainerId) -> Option<Ipv4Addr> {
        let address = self.by_container.remove(&container)?;
        self.taken.remove(&address);
        self.released.extend(self.full_below.filter(|below| address < *below).map(|_| address));
        Some(address)
    }
}

/// A container's address allocation on a bridge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lease {
    /// The container's address.
    pub address: Ipv4Addr,
    /// The bridge's subnet.
    pub subnet: Subnet,
    /// The gateway address.
    pub gateway: Ipv4Addr,
}

/// Computes the address usage of each `(subnet, allocation range, gateway)` pool.
pub(super) fn status(
    pools: impl Iterator<Item = (Subnet, Option<Subnet>, Ipv4Addr)>,
    allocated: &[Ipv4Addr],
) -> api::NetworkStatus {
    let subnets = pools.map(|(subnet, range, gateway)| {
        let mut used: BTreeSet<Ipv4Addr> =
            allocated.iter().copied().filter(|address| subnet.contains(*address)).collect();
        used.insert(gateway);
        if subnet.length < 31 {
            used.extend([subnet.first(), subnet.last()].map(Ipv4Addr::from));
        }
        let range = range.unwrap_or(subnet);
        let taken = used.iter().filter(|address| range.contains(**address)).count() as u64;
        let status = api::SubnetStatus { in_use: used.len() as u64, available: range.size().saturating_sub(taken) };
        (subnet.to_string(), status)
    });
    api::NetworkStatus { ipam: api::IpamStatus { subnets: subnets.collect() } }
}

/// A user-defined bridge.
#[derive(Clone, Debug)]
struct Bridge {
    id: String,
    created_at: Time,
    request: NetworkCreateRequest,
    ipam: IpamConfig,
}

fn options(pairs: &[(&str, &str)]) -> Labels {
    pairs.iter().map(|(key, value)| (format!("com.docker.network.{key}"), (*value).to_owned())).collect()
}

fn ipv4_subnet(a: u8, b: u8, c: u8, length: u8) -> Subnet {
    Subnet { base: Ipv4Addr::new(a, b, c, 0), length }
}

/// The first host address of a subnet.
fn first_address(subnet: Subnet) -> Ipv4Addr {
    Ipv4Addr::from(if subnet.length < 31 { subnet.first() + 1 } else { subnet.first() })
}

fn ipam(config: &IpamConfig) -> api::Ipam {
    api::Ipam {
        driver: "default".into(),
        options: None,
        config: Some(vec![api::IpamConfig {
            subnet: config.subnet.to_string(),
            ip_range: config.range.map(|range| range.to_string()).unwrap_or_default(),
            gateway: config.gateway.map(|gateway| gateway.to_string()).unwrap_or_default(),
        }]),
    }
}

impl Bridges {
    /// Creates `docker_gwbridge` when the host first joins a swarm.
    pub fn join_swarm(&mut self, now: Time) {
        if self.gateway.is_none()
            && let Some(subnet) = self.free_subnet()
        {
            self.gateway = Some((now, subnet));
        }
    }

    /// Records a daemon restart.
    pub fn started_anew(&mut self) {
        self.restarts += 1;
    }

    /// The address of the ingress sandbox on `docker_gwbridge`.
    pub fn mesh_entry(&self) -> Option<Lease> {
        let (subnet, gateway) = self.subnet_and_gateway(GATEWAY_BRIDGE)?;
        Some(Lease { address: Ipv4Addr::from(subnet.first() + 2), subnet, gateway })
    }

    /// The name and gateway of the bridge whose subnet contains `address`.
    pub fn bridge_at(&self, address: Ipv4Addr) -> Option<(&str, Ipv4Addr)> {
        let names =
            [BRIDGE, GATEWAY_BRIDGE].into_iter().chain(self.user_defined.iter().map(|bridge| &*bridge.request.name));
        names
            .filter_map(|name| Some((name, self.subnet_and_gateway(name)?)))
            .find_map(|(name, (subnet, gateway))| subnet.contains(address).then_some((name, gateway)))
    }

    /// Validates a static address on a local network, returning Docker's error if it is invalid.
    pub fn refuses_address(&self, network: &str, address: &str) -> Option<String> {
        let requested = address.parse::<Ipv4Addr>().ok()?;
        let mut errors = Vec::new();
        if matches!(network, BRIDGE | "default" | "host" | "none") {
            errors.push("user specified IP address is supported on user defined networks only".to_owned());
        }
        let bridge = self.user_defined.iter().find(|bridge| bridge.request.name == network);
        // Docker treats the default bridge's subnet as user-configured.
        let configured = network == BRIDGE || bridge.is_some_and(|bridge| !bridge.request.ipam.is_empty());
        let pool = self.subnet_and_gateway(network);
        if pool.is_some_and(|(subnet, _)| configured && !subnet.contains(requested)) {
            errors.push(format!("no configured subnet or ip-range contain the IP address {requested}"));
        } else if !configured && (pool.is_some() || matches!(network, "host" | "none")) {
            errors.push(
                "user specified IP address is supported only when connecting to networks with user configured subnets"
                    .into(),
            );
        }
        match errors.len() {
            0 => None,
            1 => errors.pop(),
            _ => Some(format!("* {}", errors.join("\n* "))),
        }
    }

    /// A bridge's subnet and gateway, or `None` if there is no such bridge.
    fn subnet_and_gateway(&self, network: &str) -> Option<(Subnet, Ipv4Addr)> {
        if network == BRIDGE {
            let subnet = ipv4_subnet(172, 17, 0, 16);
            return Some((subnet, first_address(subnet)));
        }
        if network == GATEWAY_BRIDGE {
            return self.gateway.map(|(_, subnet)| (subnet, first_address(subnet)));
        }
        let bridge = self.user_defined.iter().find(|bridge| bridge.request.name == network)?;
        Some((bridge.ipam.subnet, bridge.ipam.gateway.unwrap_or_else(|| first_address(bridge.ipam.subnet))))
    }

    /// The ID of a user-defined bridge.
    pub fn id_of(&self, network: &str) -> Option<String> {
        self.user_defined.iter().find(|bridge| bridge.request.name == network).map(|bridge| bridge.id.clone())
    }

    /// Resolves the name or ID prefix of a user-defined bridge to its name. Other references are returned unchanged.
    pub fn name_of(&self, reference: &str) -> String {
        let found = self.user_defined.iter().find(|bridge| bridge.request.name == reference);
        let found = found.or_else(|| {
            self.user_defined.iter().find(|bridge| reference.len() > 3 && bridge.id.starts_with(reference))
        });
        found.map_or_else(|| reference.to_owned(), |bridge| bridge.request.name.clone())
    }

    /// Whether `network` is an internal user-defined bridge.
    pub fn is_internal(&self, network: &str) -> bool {
        self.user_defined.iter().any(|bridge| bridge.request.internal && bridge.request.name == network)
    }

    /// Whether there is such a network.
    pub fn knows(&self, network: &str) -> bool {
        matches!(network, "host" | "none") || self.subnet_and_gateway(network).is_some()
    }

    /// Allocates an address to a container: the requested one, or else the lowest free one.
    ///
    /// # Errors
    ///
    /// Fails if the network does not exist, the address is in use, or the pool is exhausted.
    pub fn lease(
        &mut self,
        network: &str,
        container: ContainerId,
        requested: Option<Ipv4Addr>,
    ) -> Result<(), ApiError> {
        if matches!(network, "host" | "none") {
            return Ok(());
        }
        let Some((subnet, gateway)) = self.subnet_and_gateway(network) else {
            return Err(ApiError::new(404, format!("network {network} not found")));
        };
        let range =
            self.user_defined.iter().find(|bridge| bridge.request.name == network).and_then(|bridge| bridge.ipam.range);
        let leases = self.leases.entry(network.to_owned()).or_default();
        // Release the container's current address first, so that it can request it again.
        let previous = leases.remove(container);
        let address = match requested {
            Some(address) if leases.taken.contains(&address) || address == gateway => {
                Err(ApiError::new(403, "Address already in use"))
            }
            Some(address) => Ok(address),
            None => {
                // The second address of `docker_gwbridge` is reserved for the ingress sandbox.
                let first = subnet.first() + if network == GATEWAY_BRIDGE { 3 } else { 1 };
                let range = range.unwrap_or(subnet);
                let end = subnet.last().min(range.last().saturating_add(1));
                let free = leases.lowest_free(first.max(range.first()), end, gateway);
                free.ok_or_else(|| ApiError::new(500, "no available IPv4 addresses on this network's address pools"))
            }
        };
        if let Some(address) = address.as_ref().ok().copied().or(previous) {
            leases.insert(container, address);
        }
        address.map(|_| ())
    }

    /// A container's allocation on a bridge.
    pub fn leased(&self, network: &str, container: ContainerId) -> Option<Lease> {
        let address = *self.leases.get(network)?.by_container.get(&container)?;
        let (subnet, gateway) = self.subnet_and_gateway(network)?;
        Some(Lease { address, subnet, gateway })
    }

    /// The containers on a bridge, with their allocations.
    pub fn users<'a>(&'a self, network: &'a str) -> impl Iterator<Item = (ContainerId, Lease)> + 'a {
        let containers = self.leases.get(network).into_iter().flat_map(|leases| leases.by_container.keys().copied());
        containers.filter_map(move |container| Some((container, self.leased(network, container)?)))
    }

    /// Releases all of a container's addresses.
    pub fn release(&mut self, container: ContainerId) {
        for leases in self.leases.values_mut() {
            leases.remove(container);
        }
    }

    /// Releases a container's address on one bridge.
    pub fn release_one(&mut self, network: &str, container: ContainerId) {
        if let Some(leases) = self.leases.get_mut(network) {
            leases.remove(container);
        }
    }

    /// Releases all addresses.
    pub fn release_all(&mut self) {
        self.leases.clear();
    }

    pub(super) fn subnets(&self) -> impl Iterator<Item = Subnet> {
        let first = [ipv4_subnet(172, 17, 0, 16)];
        let gateway = self.gateway.map(|(_, subnet)| subnet);
        first.into_iter().chain(gateway).chain(self.user_defined.iter().map(|bridge| bridge.ipam.subnet))
    }

    /// The first default address pool that no bridge uses.
    fn free_subnet(&self) -> Option<Subnet> {
        let large = (17..=31).map(|second| ipv4_subnet(172, second, 0, 16));
        let small = (0..16).map(|part| ipv4_subnet(192, 168, part * 16, 20));
        large.chain(small).find(|pool| self.subnets().all(|taken| !taken.overlaps(*pool)))
    }

    /// Lists the local networks. `mesh` is whether the host has an ingress sandbox.
    pub fn list(&self, seed: Seed, host: &str, mesh: bool) -> Vec<api::Network> {
        let key = seed.key("network.local", host);
        let in_use = |name: &str, config: &IpamConfig| {
            let gateway = config.gateway.unwrap_or_else(|| first_address(config.subnet));
            let mut allocated: Vec<Ipv4Addr> =
                self.leases.get(name).map(|leases| leases.taken.iter().copied().collect()).unwrap_or_default();
            if name == GATEWAY_BRIDGE && mesh {
                allocated.extend(self.mesh_entry().map(|entry| entry.address));
            }
            Some(status([(config.subnet, config.range, gateway)].into_iter(), &allocated))
        };
        let network = |number: u64, name: &str, driver: &str, created_at: Time| api::Network {
            name: name.into(),
            id: format!("{:032x}{:032x}", key.at_u128(2 * number), key.at_u128(2 * number + 1)),
            created: rfc3339(created_at.nanos()),
            scope: "local".into(),
            driver: driver.into(),
            enable_ipv4: true,
            ipam: api::Ipam { driver: "default".into(), options: None, config: None },
            options: Some(Labels::new()),
            labels: Some(Labels::new()),
            status: Some(api::NetworkStatus::default()),
            ..api::Network::default()
        };
        let default = IpamConfig {
            subnet: ipv4_subnet(172, 17, 0, 16),
            range: None,
            gateway: Some(first_address(ipv4_subnet(172, 17, 0, 16))),
        };
        let bridge = api::Network {
            ipam: ipam(&default),
            options: Some(options(&[
                ("bridge.default_bridge", "true"),
                ("bridge.enable_icc", "true"),
                ("bridge.enable_ip_masquerade", "true"),
                ("bridge.host_binding_ipv4", "0.0.0.0"),
                ("bridge.name", "docker0"),
                ("driver.mtu", "1500"),
            ])),
            status: in_use(BRIDGE, &default),
            // IDs 1 to 3 belong to `host`, `none` and `docker_gwbridge`.
            ..network(if self.restarts == 0 { 0 } else { 3 + self.restarts }, "bridge", "bridge", Time::ZERO)
        };
        let mut all = vec![bridge, network(1, "host", "host", Time::ZERO), network(2, "none", "null", Time::ZERO)];
        if let Some((since, subnet)) = self.gateway {
            let config = IpamConfig { subnet, range: None, gateway: Some(first_address(subnet)) };
            all.push(api::Network {
                ipam: ipam(&config),
                status: in_use(GATEWAY_BRIDGE, &config),
                options: Some(options(&[
                    ("bridge.enable_icc", "false"),
                    ("bridge.enable_ip_masquerade", "true"),
                    ("bridge.name", GATEWAY_BRIDGE),
                ])),
                ..network(3, GATEWAY_BRIDGE, "bridge", since)
            });
        }
        all.extend(self.user_defined.iter().map(|bridge| api::Network {
            id: bridge.id.clone(),
            ipam: api::Ipam { options: Some(Labels::new()), ..ipam(&bridge.ipam) },
            status: in_use(&bridge.request.name, &bridge.ipam),
            internal: bridge.request.internal,
            attachable: bridge.request.attachable,
            options: Some(bridge.request.options.clone()),
            labels: Some(bridge.request.labels.clone()),
            ..network(0, &bridge.request.name, "bridge", bridge.created_at)
        }));
        all
    }

    /// Validates a request to create a local network.
    ///
    /// # Errors
    ///
    /// Returns the engine's error for an invalid name, driver or option.
    pub fn check(&self, request: &NetworkCreateRequest) -> Result<(), ApiError> {
        reserved_name(&request.name)?;
        match request.driver.as_str() {
            "bridge" => {}
            driver @ ("host" | "null") => {
                let text = format!("only one instance of \"{driver}\" network is allowed");
                return Err(ApiError::new(403, text));
            }
            driver @ ("ipvlan" | "macvlan") => {
                return Err(ApiError::new(501, format!("swarmlab: {driver} networks are not modelled yet")));
            }
            driver => return Err(ApiError::new(404, format!("plugin \"{driver}\" not found"))),
        }
        if request.ingress {
            return Err(ApiError::new(403, "Ingress network can only be global scope network"));
        }
        let taken = self.user_defined.iter().any(|bridge| bridge.request.name == request.name);
        if taken || (request.name == GATEWAY_BRIDGE && self.gateway.is_some()) {
            return Err(name_taken(&request.name));
        }
        if request.name.trim().is_empty() {
            return Err(ApiError::new(400, "invalid name: name is empty"));
        }
        Ok(())
    }

    /// Creates a bridge and returns its ID.
    ///
    /// # Errors
    ///
    /// Fails if the subnet overlaps another one, or if no pool is free.
    pub fn create(
        &mut self,
        id: String,
        request: &NetworkCreateRequest,
        requested: &[IpamConfig],
        now: Time,
    ) -> Result<String, ApiError> {
        let mut config = match requested.first() {
            Some(config) => config.clone(),
            None => IpamConfig {
                subnet: self
                    .free_subnet()
                    .ok_or_else(|| ApiError::new(404, "all predefined address pools have been fully subnetted"))?,
                range: None,
                gateway: None,
            },
        };
        if self.subnets().any(|taken| taken.overlaps(config.subnet)) {
            return Err(ApiError::new(403, POOL_OVERLAPS));
        }
        if request.enable_ipv4 == Some(false) {
            return Err(ApiError::new(400, "IPv4 or IPv6 must be enabled"));
        }
        // Like any other address, the default gateway is taken from the allocation range.
        let first_in_range = Ipv4Addr::from(config.range.unwrap_or(config.subnet).first());
        config.gateway.get_or_insert(first_address(config.subnet).max(first_in_range));
        self.user_defined.push(Bridge { id: id.clone(), created_at: now, request: request.clone(), ipam: config });
        Ok(id)
    }

    /// Removes a local network.
    ///
    /// # Errors
    ///
    /// Fails if the network is predefined or has active endpoints.
    pub fn remove(&mut self, network: &api::Network, in_swarm: bool) -> Result<(), ApiError> {
        if matches!(network.name.as_str(), "bridge" | "host" | "none") {
            let text = format!("{} is a pre-defined network and cannot be removed", network.name);
            return Err(ApiError::new(403, text));
        }
        let is_user_defined = self.user_defined.iter().any(|bridge| bridge.id == network.id);
        if let Some(endpoint) = network.containers.values().next().filter(|_| is_user_defined) {
            let text = format!(
                "error while removing network: network {} has active endpoints (name:\"{}\" id:\"{}\")",
                network.name,
                endpoint.name,
                endpoint.endpoint_id.get(..12).unwrap_or_default()
            );
            return Err(ApiError::new(403, text));
        }
        if let Some(index) = self.user_defined.iter().position(|bridge| bridge.id == network.id) {
            self.user_defined.remove(index);
        } else if in_swarm {
            let id = &network.id;
            let text = format!(
                "error while removing network: network {} has active endpoints (name:\"gateway_ingress-sbox\" id:\"{}\")",
                network.name,
                &id[..12]
            );
            return Err(ApiError::new(403, text));
        } else {
            self.gateway = None;
        }
        Ok(())
    }

    /// Removes the unused user-defined bridges whose labels and creation time match, and returns their names.
    pub(crate) fn prune_matching(&mut self, matches: impl Fn(&Labels, Time) -> bool) -> Vec<String> {
        let leases = &self.leases;
        let used = |name: &str| leases.get(name).is_some_and(|leases| !leases.by_container.is_empty());
        let (removed, kept): (Vec<_>, Vec<_>) = std::mem::take(&mut self.user_defined)
            .into_iter()
            .partition(|bridge| matches(&bridge.request.labels, bridge.created_at) && !used(&bridge.request.name));
        self.user_defined = kept;
        removed.into_iter().map(|bridge| bridge.request.name).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn host() -> Bridges {
        let mut bridges = Bridges::default();
        bridges.join_swarm(Time::ZERO);
        bridges
    }

    fn last_octet(bridges: &Bridges, network: &str, container: u128) -> u8 {
        bridges.leased(network, ContainerId(container)).unwrap().address.octets()[3]
    }

    #[test]
    fn lowest_free_address_is_allocated_and_reused() {
        let mut bridges = host();
        for container in 1..=3 {
            bridges.lease(BRIDGE, ContainerId(container), None).unwrap();
            bridges.lease(GATEWAY_BRIDGE, ContainerId(container), None).unwrap();
        }
        assert_eq!([1, 2, 3].map(|container| last_octet(&bridges, BRIDGE, container)), [2, 3, 4]);
        assert_eq!([1, 2, 3].map(|container| last_octet(&bridges, GATEWAY_BRIDGE, container)), [3, 4, 5]);
        bridges.release(ContainerId(2));
        bridges.lease(BRIDGE, ContainerId(4), None).unwrap();
        bridges.lease(BRIDGE, ContainerId(5), None).unwrap();
        assert_eq!([4, 5].map(|container| last_octet(&bridges, BRIDGE, container)), [3, 5]);
    }

    #[test]
    fn container_can_request_its_own_address_again() {
        let mut bridges = host();
        let requested = Some(Ipv4Addr::new(172, 17, 0, 9));
        bridges.lease(BRIDGE, ContainerId(1), requested).unwrap();
        bridges.lease(BRIDGE, ContainerId(1), requested).unwrap();
        let error = bridges.lease(BRIDGE, ContainerId(2), requested).unwrap_err();
        assert_eq!((error.status, error.message.as_str()), (403, "Address already in use"));
        bridges.lease(BRIDGE, ContainerId(2), None).unwrap();
        let gateway = Some(Ipv4Addr::new(172, 17, 0, 1));
        assert!(bridges.lease(BRIDGE, ContainerId(2), gateway).is_err());
        assert_eq!(last_octet(&bridges, BRIDGE, 2), 2, "a refusal leaves it what it had");
    }
}
