//! `docker network` on one host: combines its local networks, the overlay networks set up on it, and the leader's
//! response.
//!
//! Source: networking.md §1.8, cli.md §5.5; moby `daemon/server/router/network`.

use super::bridge::{GATEWAY_BRIDGE, status};
use super::engine::{EngineEvent, EventNetwork, EventSubject};
use super::provision::NetworkInstance;
use super::{Daemon, NOT_IN_SWARM};
use crate::net::HostId;
use crate::swarm::api::{
    self, Answer, ApiError, Filters, NetworkCreateRequest, NetworkEndpoint, NetworkPeer, NetworkService, NetworkTask,
    Request, Response, time::rfc3339,
};
use crate::swarm::controlapi::networks as swarm_networks;
use crate::swarm::object::{Attachment, ContainerId, Id, Network, NetworkKey, PortConfig};
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The id of a container's network namespace.
pub(super) fn sandbox_id(seed: crate::engine::Seed, container: ContainerId) -> String {
    let key = seed.key("sandbox.id", &container.0);
    format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
}

/// The ID of a container's endpoint on a network.
pub(super) fn endpoint_id(seed: crate::engine::Seed, network: &str, container: ContainerId) -> String {
    let key = seed.key("network.endpoint.own", &(network, container.0));
    format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
}

/// The MAC address of an overlay endpoint.
pub(super) fn mac(address: Ipv4Addr) -> String {
    let [a, b, c, d] = address.octets();
    format!("02:42:{a:02x}:{b:02x}:{c:02x}:{d:02x}")
}

/// The MAC address of a bridge endpoint: random and locally administered.
pub(super) fn bridge_mac(container: ContainerId, address: Ipv4Addr) -> String {
    let bits = container.0 as u64 ^ u64::from(u32::from(address));
    let [_, _, a, b, c, d, e, f] = bits.to_be_bytes();
    format!("{:02x}:{b:02x}:{c:02x}:{d:02x}:{e:02x}:{f:02x}", (a & 0xfc) | 2)
}

/// `inspect` reports the same error as `rm`, with its two parts swapped.
fn inspect_error(error: &ApiError) -> ApiError {
    match error.message.split_once(" (") {
        Some((message, detail)) => ApiError::new(error.status, format!("{}: {message}", detail.trim_end_matches(')'))),
        None => error.clone(),
    }
}

fn not_found(name: &str) -> ApiError {
    ApiError::new(404, format!("network {name} not found"))
}

impl Daemon<'_> {
    /// Combines the leader's response with this host's networks.
    pub fn network_response(&mut self, request: &Request, leader: Answer) -> Answer {
        match request {
            Request::NetworkList(filters) => self.network_list(filters, leader),
            Request::NetworkInspect { id, scope, verbose } => {
                let found = self.network_inspect(id, scope, leader);
                match found {
                    Ok(Response::Network(network)) if *verbose => {
                        let services = self.services_on(&network.id);
                        Ok(Response::Network(Arc::new(api::Network { services, ..(*network).clone() })))
                    }
                    found => found,
                }
            }
            Request::NetworkCreate(request) if request.driver == "overlay" => match leader {
                Ok(Response::Created(id)) => Ok(Response::Created(id)),
                _ if !self.cx.is_manager => {
                    swarm_networks::reserved_name(&request.name)?;
                    Err(ApiError::not_a_manager(403, NOT_IN_SWARM).into())
                }
                error => error,
            },
            Request::NetworkCreate(request) => match leader {
                Err(api::Failure::Api(error)) if error.status == 409 => Err(error.into()),
                _ => self.create_local_network(request),
            },
            Request::NetworkPrune(filters) => self.network_prune(filters, leader),
            _ => leader,
        }
    }

    /// The local networks, with their containers.
    pub(super) fn local_networks(&self) -> Vec<api::Network> {
        self.local_networks_where(|_| true)
    }

    fn local_networks_where(&self, is_wanted: impl Fn(&api::Network) -> bool) -> Vec<api::Network> {
        let mut networks =
            self.engine.bridges.list(self.cx.seed, self.name, self.engine.ingress_gateway(self.cx.overlays).is_some());
        networks.retain(is_wanted);
        for network in &mut networks {
            for (id, lease) in self.engine.bridges.users(&network.name) {
                let Some(container) = self.engine.containers.get(&id) else { continue };
                let endpoint = NetworkEndpoint {
                    // An endpoint on `docker_gwbridge` is named after its sandbox.
                    name: match network.name.as_str() {
                        GATEWAY_BRIDGE => format!("gateway_{}", &sandbox_id(self.cx.seed, id)[..12]),
                        _ => container.name.to_string(),
                    },
                    endpoint_id: endpoint_id(self.cx.seed, &network.id, id),
                    mac_address: bridge_mac(id, lease.address),
                    ipv4_address: format!("{}/{}", lease.address, lease.subnet.length),
                    ipv6_address: String::new(),
                };
                network.containers.insert(id.text(), endpoint);
            }
        }
        if let Some(sandbox) = self.engine.ingress_gateway(self.cx.overlays)
            && let Some(gateway) = networks.iter_mut().find(|network| network.name == GATEWAY_BRIDGE)
        {
            let id = ContainerId(self.cx.seed.key("ingress.sandbox", self.name).at_u128(0));
            let endpoint = NetworkEndpoint {
                name: "gateway_ingress-sbox".into(),
                endpoint_id: endpoint_id(self.cx.seed, &gateway.id, id),
                mac_address: bridge_mac(id, sandbox.address),
                ipv4_address: format!("{}/{}", sandbox.address, sandbox.subnet.length),
                ipv6_address: String::new(),
            };
            gateway.containers.insert("ingress-sbox".into(), endpoint);
        }
        networks
    }

    /// Describes an overlay network that is set up on this host.
    fn describe_instance(&self, instance: &NetworkInstance) -> api::Network {
        let network = &instance.network;
        let id = network.id.text();
        let key = self.cx.seed.key("network.endpoint", &(self.name, &id));
        let endpoint = |name: String, endpoint_id: String, attachment: &Attachment| NetworkEndpoint {
            name,
            endpoint_id,
            mac_address: attachment.address.map(mac).unwrap_or_default(),
            ipv4_address: attachment.cidr().unwrap_or_default(),
            ipv6_address: String::new(),
        };
        let on_this_network = |attachment: &&Attachment| attachment.network.key == network.key;
        let mut described = api::Network {
            created: rfc3339(self.cx.clock.wall(instance.created_at).nanos()),
            labels: Some(network.spec.labels.clone()),
            ..swarm_networks::present(network)
        };
        for container in self.engine.containers.values().filter(|container| container.runs()) {
            if let Some(attachment) = self.engine.places(container).find(on_this_network) {
                let name = container.name.to_string();
                let id_of_endpoint = endpoint_id(self.cx.seed, &id, container.id);
                described.containers.insert(container.id.text(), endpoint(name, id_of_endpoint, attachment));
            }
        }
        if let Some(attachment) = self.engine.provision.attachments().iter().find(on_this_network) {
            let balancer = format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1));
            let sandbox = if network.spec.ingress { "ingress-sbox".into() } else { format!("lb-{}", network.name()) };
            described
                .containers
                .insert(sandbox, endpoint(format!("{}-endpoint", network.name()), balancer, attachment));
        }
        // Only a manager knows the addresses allocated on other nodes.
        described.status = network.allocated.as_ref().map(|state| {
            let used: Vec<Ipv4Addr> = described.containers.values().filter_map(NetworkEndpoint::address).collect();
            let pools = state.pools.iter().map(|pool| (pool.subnet, pool.range, pool.gateway));
            status(pools, &used)
        });
        described.peers = self.peers(network.key);
        described
    }

    /// The services on a network, according to this node. Docker lists their tasks in no fixed order; this sorts by
    /// node.
    fn services_on(&self, network: &str) -> BTreeMap<String, NetworkService> {
        let mut services: BTreeMap<String, NetworkService> = BTreeMap::new();
        let Some(view) = self.cx.overlays.networks().find(|view| view.network.id.text() == network) else {
            return services;
        };
        for (endpoint, record) in view.served() {
            let Some((key, name)) = &record.service else { continue };
            let balancer = view.balancers().iter().find(|balancer| balancer.service == *key);
            let port = |port: &PortConfig| format!("Target: {}, Publish: {}", port.target, port.published);
            let service = services.entry(name.to_string()).or_insert_with(|| NetworkService {
                vip: record.vip.map_or_else(String::new, |vip| vip.to_string()),
                ports: record.ports.iter().map(port).collect(),
                index: balancer.map_or(0, |balancer| balancer.mark),
                tasks: Vec::new(),
            });
            service.tasks.push(NetworkTask {
                name: record.names.first().map_or_else(String::new, |name| name.to_string()),
                endpoint_id: endpoint_id(self.cx.seed, network, endpoint.container),
                address: record.address.to_string(),
                info: BTreeMap::from([("Host IP".to_owned(), self.cx.net.address(endpoint.host).to_string())]),
            });
        }
        services
    }

    /// The network's gossip peers, according to this node.
    fn peers(&self, network: NetworkKey) -> Vec<NetworkPeer> {
        let peer = |host: HostId| {
            let name = self.cx.seed.key("networkdb.node", &*self.cx.names[host.index()]).at_u128(0);
            NetworkPeer { name: format!("{:032x}", name)[..12].to_owned(), ip: self.cx.net.address(host).to_string() }
        };
        (self.cx.peers)(network).into_iter().map(peer).collect()
    }

    fn network_list(&self, filters: &Filters, leader: Answer) -> Answer {
        filters.check(&["dangling", "driver", "id", "label", "name", "scope", "type"])?;
        let dangling = filters.truth("dangling")?;
        for kind in filters.get("type") {
            if !matches!(kind.as_str(), "builtin" | "custom") {
                return Err(ApiError::new(400, format!("invalid filter: 'type'='{kind}'")).into());
            }
        }
        let mut networks = match leader {
            Ok(Response::Networks(networks)) => Arc::unwrap_or_clone(networks),
            _ => Vec::new(),
        };
        let listed: BTreeSet<String> = networks.iter().map(|network| network.id.clone()).collect();
        networks.extend(self.local_networks_where(|network| !listed.contains(&network.id)));
        let instances = self.engine.provision.instances().filter(|it| !listed.contains(&it.network.id.text()));
        networks.extend(instances.map(|instance| self.describe_instance(instance)));
        let no_labels = api::Labels::new();
        networks.retain(|network| {
            let builtin = matches!(network.name.as_str(), "bridge" | "host" | "none" | "default");
            filters.any("driver", |driver| network.driver == driver)
                && filters.finds("id", &network.id)
                && filters.finds("name", &network.name)
                && filters.any("scope", |scope| network.scope == scope)
                && filters.any("type", |kind| (kind == "builtin") == builtin)
                && dangling.is_none_or(|wanted| wanted == (!builtin && network.containers.is_empty()))
                && filters.labelled("label", network.labels.as_ref().unwrap_or(&no_labels))
        });
        Ok(Response::Networks(Arc::new(networks)))
    }

    /// Finds a network by full ID, name or ID prefix, among this host's and the leader's.
    fn network_inspect(&self, name: &str, scope: &str, leader: Answer) -> Answer {
        let remote = match &leader {
            Ok(Response::Network(remote)) => Some(&**remote),
            _ => None,
        };
        // Describing a network reads every container, so only those that can match are described.
        let remote_id = remote.map_or("", |remote| &remote.id);
        let mut local =
            self.local_networks_where(|it| it.name == name || it.id.starts_with(name) || it.id == remote_id);
        let remote_id = Id::parse(remote_id);
        let can_match = |it: &Network| **it.name() == *name || Some(it.id) == remote_id || it.id.has_prefix(name);
        let instances = self.engine.provision.instances().filter(|instance| can_match(&instance.network));
        local.extend(instances.map(|instance| self.describe_instance(instance)));
        local.retain(|network| scope.is_empty() || network.scope == scope);
        let found = |network: &api::Network| Ok(Response::Network(Arc::new(network.clone())));
        if let Some(network) = local.iter().find(|network| network.id == name) {
            return found(network);
        }
        // The leader's count of allocated addresses takes precedence.
        for network in &mut local {
            if let Some(remote) = remote.filter(|remote| remote.id == network.id) {
                network.status.clone_from(&remote.status);
            }
        }
        // The swarm's placeholders for `bridge` and `host` are found only with the swarm scope.
        let is_placeholder = |remote: &&api::Network| matches!(remote.driver.as_str(), "bridge" | "host");
        if let Some(remote) = remote.filter(|remote| remote.id.starts_with(name) || scope == "swarm") {
            return found(local.iter().find(|network| network.id == remote.id).unwrap_or(remote));
        }
        let remote_only =
            remote.filter(|remote| !is_placeholder(remote) && (scope.is_empty() || remote.scope == scope));
        let remote_only = remote_only.filter(|remote| local.iter().all(|network| network.id != remote.id));
        let all = || local.iter().chain(remote_only);
        let by_name: Vec<_> = all().filter(|network| network.name == name).collect();
        let by_prefix: Vec<_> = all().filter(|network| !name.is_empty() && network.id.starts_with(name)).collect();
        for (matches, by) in [(by_name, "name"), (by_prefix, "ID prefix")] {
            match matches[..] {
                [] => {}
                [network] => return found(network),
                [..] => {
                    let text = format!("{} matches found based on {by}: network {name} is ambiguous", matches.len());
                    return Err(ApiError::new(400, text).into());
                }
            }
        }
        match &leader {
            Err(api::Failure::Api(error)) if error.status == 400 => Err(inspect_error(error).into()),
            _ => Err(not_found(name).into()),
        }
    }

    fn create_local_network(&mut self, request: &NetworkCreateRequest) -> Answer {
        self.engine.bridges.check(request)?;
        let ipam = crate::swarm::controlapi::ipam::read(&request.ipam)?;
        if ipam.iter().any(|config| self.engine.provision.uses_subnet(config.subnet)) {
            return Err(ApiError::new(403, super::bridge::POOL_OVERLAPS).into());
        }
        let id = self.cx.ids.local_network(self.name, &request.name);
        let now = self.wall();
        let id = self.engine.bridges.create(id, request, &ipam, now)?;
        self.bridge_event("create", &request.name, &id);
        Ok(Response::Created(id))
    }

    fn bridge_event(&mut self, action: &'static str, name: &str, id: &str) {
        let network = EventNetwork::Local { name: name.into(), id: Some(id.into()), driver: "bridge" };
        let subject = EventSubject::Network { action, network, container: None };
        self.events_happened(vec![EngineEvent { at: self.wall(), subject }]);
    }

    /// Removes a local network. Returns `None` if `name` matches none.
    pub fn remove_local_network(&mut self, name: &str) -> Option<Answer> {
        let local = self.local_networks();
        let exact = local.iter().find(|network| network.id == name || network.name == name);
        let network = exact.or_else(|| {
            let mut matches = local.iter().filter(|network| !name.is_empty() && network.id.starts_with(name));
            matches.next().filter(|_| matches.next().is_none())
        })?;
        let in_swarm = self.cx.node.is_some();
        let removed = self.engine.bridges.remove(network, in_swarm);
        Some(
            removed
                .map(|()| self.bridge_event("destroy", &network.name, &network.id))
                .map(|()| Response::Done)
                .map_err(Into::into),
        )
    }

    /// The ID of the overlay network on this host that `name` matches, or else `name` itself.
    pub fn swarm_network_id(&self, name: &str) -> String {
        let instances = || self.engine.provision.instances().map(|instance| &instance.network);
        let exact = instances().find(|network| network.id.text() == name || &**network.name() == name);
        let found = exact.or_else(|| instances().find(|n| !name.is_empty() && n.id.text().starts_with(name)));
        found.map_or_else(|| name.to_owned(), |network| network.id.text())
    }

    fn network_prune(&mut self, filters: &Filters, leader: Answer) -> Answer {
        let selects = filters.prune_test(self.wall().nanos())?;
        let mut names = match leader {
            Ok(Response::Deleted(names)) => names,
            _ => Vec::new(),
        };
        let before = self.local_networks();
        let removed = self.engine.bridges.prune_matching(|labels, created| selects(labels, created.nanos()));
        for network in before.iter().filter(|network| removed.contains(&network.name)) {
            self.bridge_event("destroy", &network.name, &network.id);
        }
        names.extend(removed);
        self.log_prune("network", 0);
        Ok(Response::Deleted(names))
    }
}
