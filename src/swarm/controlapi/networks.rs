//! Control API handlers for swarm networks (networking.md §1.8, control-plane.md §1.5).
//!
//! Creating a network only stores its spec. The allocator assigns its subnets later, and fails silently.

use super::present::{timestamp, version};
use super::{ipam, spec};
use crate::swarm::api::{self, ApiError, Code, Filters, NetworkCreateRequest, Response};
use crate::swarm::component::Ids;
use crate::swarm::object::{Attachment, Network, NetworkSpec, NetworkState, PREDEFINED, Service, Subnet, TaskState};
use crate::swarm::store::{ChangeReason, State, Transaction};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Looks up a network, including predefined ones, by ID, then name, then unique ID prefix.
///
/// # Errors
///
/// The engine's "not found" or "ambiguous" error.
pub fn find(state: &State, name: &str) -> Result<Arc<Network>, ApiError> {
    let exact = state.network_by_id(name).or_else(|| state.networks_called(name).find(|n| **n.name() == *name));
    if let Some(network) = exact {
        return Ok(network.clone());
    }
    let mut matches = state.networks.values().filter(|network| !name.is_empty() && network.id.text().starts_with(name));
    match (matches.next(), matches.count()) {
        (Some(network), 0) => Ok(network.clone()),
        (Some(_), more) => {
            let text = format!("network {name} is ambiguous ({} matches found based on ID prefix)", more + 1);
            Err(ApiError::new(400, text))
        }
        (None, _) => Err(ApiError::new(404, format!("network {name} not found"))),
    }
}

/// Creates a new cluster's networks: `ingress`, and the predefined `bridge` and `host`.
pub fn first_networks(tx: &mut Transaction, ids: &mut Ids) {
    let network = |spec: NetworkSpec, tx: &Transaction, ids: &mut Ids| Network {
        key: tx.state().networks.next_key(),
        id: ids.network(&spec.name),
        meta: Default::default(),
        spec: Arc::new(spec),
        allocated: None,
    };
    let ingress = NetworkSpec { name: "ingress".into(), ingress: true, ..NetworkSpec::default() };
    tx.put_network(network(ingress, tx, ids), ChangeReason::Setup);
    for name in ["bridge", "host"] {
        let labels = [(PREDEFINED.to_owned(), "true".to_owned())].into();
        let spec = NetworkSpec { name: name.into(), driver: name.into(), labels, ..NetworkSpec::default() };
        tx.put_network(network(spec, tx, ids), ChangeReason::Setup);
    }
}

/// Creates a swarm network.
pub fn create(request: &NetworkCreateRequest, tx: &mut Transaction, ids: &mut Ids) -> Result<Response, ApiError> {
    if tx.state().networks_called(&request.name).any(|network| **network.name() == *request.name) {
        return Err(name_taken(&request.name));
    }
    if request.driver != "overlay" {
        // A local network: the daemon creates it, now that the name is known not to clash in the swarm.
        return Ok(Response::Done);
    }
    reserved_name(&request.name)?;
    if request.enable_ipv4 == Some(false) {
        return Err(ApiError::new(400, "IPv4 cannot be disabled in a Swarm scoped network"));
    }
    let ipam = ipam::read(&request.ipam)?;
    // The remaining checks are SwarmKit's.
    if request.attachable && request.ingress {
        return Err(spec::invalid("ingress network cannot be attachable"));
    }
    spec::validate_name(&request.name)?;
    if request.labels.contains_key(PREDEFINED) {
        let text =
            format!("label {PREDEFINED} is for internally created predefined networks and cannot be applied by users");
        return Err(ApiError::grpc(Code::PermissionDenied, text));
    }
    if let Some(existing) = tx.state().ingress().filter(|_| request.ingress) {
        let text = format!("ingress network ({}) is already present", existing.id);
        return Err(ApiError::grpc(Code::AlreadyExists, text));
    }
    if tx.state().networks_called(&request.name).any(|network| network.name().eq_ignore_ascii_case(&request.name)) {
        return Err(ApiError::grpc(Code::Unknown, "name conflicts with an existing object"));
    }
    let id = ids.network(&request.name);
    let spec = NetworkSpec {
        name: request.name.as_str().into(),
        labels: request.labels.clone(),
        driver: request.driver.as_str().into(),
        options: request.options.clone(),
        internal: request.internal,
        attachable: request.attachable,
        ingress: request.ingress,
        ipam,
    };
    let key = tx.state().networks.next_key();
    tx.put_network(
        Network { key, id, meta: Default::default(), spec: Arc::new(spec), allocated: None },
        ChangeReason::Request,
    );
    Ok(Response::Created(id.text()))
}

/// The error for a duplicate network name.
pub fn name_taken(name: &str) -> ApiError {
    ApiError::new(409, format!("network with name {name} already exists"))
}

/// Rejects the names of the engine's built-in networks.
///
/// # Errors
///
/// The name is reserved.
pub fn reserved_name(name: &str) -> Result<(), ApiError> {
    if matches!(name, "bridge" | "host" | "none" | "default") {
        // Docker's message has the trailing space.
        return Err(ApiError::new(403, format!("operation is not permitted on predefined {name} network ")));
    }
    Ok(())
}

/// The services that reference a network, in ID order as in SwarmKit.
fn services_on<'a>(network: &Network, state: &'a State) -> Vec<&'a Arc<Service>> {
    let uses_network = |service: &&Arc<Service>| service.spec.task.uses.networks.contains(&network.key);
    let mut services: Vec<_> = state.services.values().filter(uses_network).collect();
    services.sort_by_key(|service| service.id.text());
    services
}

/// Checks that the network can be removed.
fn check_unused(network: &Network, state: &State) -> Result<(), ApiError> {
    let refuse = |text: String| Err(ApiError::grpc(Code::FailedPrecondition, text));
    let id = network.id;
    if network.is_predefined() {
        return refuse(format!(
            "network {id} ({}) is a swarm predefined network and cannot be removed",
            network.name()
        ));
    }
    if network.spec.ingress {
        let mut services: Vec<_> = state.services.values().filter(|service| service.needs_ingress()).collect();
        services.sort_by_key(|service| service.id.text());
        return match services.first() {
            Some(service) => {
                refuse(format!("ingress network cannot be removed because service {} depends on it", service.id))
            }
            None => Ok(()),
        };
    }
    if let Some(service) = services_on(network, state).first() {
        return refuse(format!("network {id} is in use by service {}", service.id));
    }
    // Tasks that are shutting down do not block the removal.
    let task = state.tasks.values().find(|task| {
        task.desired <= TaskState::Running
            && task.status.state <= TaskState::Running
            && task.spec.uses.networks.contains(&network.key)
    });
    let mut containers = state.nodes.values().flat_map(|node| node.container_attachments.iter());
    let container =
        || containers.find(|container| container.place.network.key == network.key).map(|container| container.id);
    match task.map(|task| task.id).or_else(container) {
        Some(task) => refuse(format!("network {id} is in use by task {task}")),
        None => Ok(()),
    }
}

/// Removes a network.
pub fn remove(name: &str, tx: &mut Transaction) -> Result<Response, ApiError> {
    let network = find(tx.state(), name)?;
    check_unused(&network, tx.state())?;
    tx.remove_network(network.key, ChangeReason::Request);
    Ok(Response::Done)
}

/// Removes unused networks, except the ingress and predefined ones.
pub fn prune(filters: &Filters, tx: &mut Transaction) -> Result<Response, ApiError> {
    let selects = filters.prune_test(tx.wall().nanos())?;
    let mut unused: Vec<Arc<Network>> = tx
        .state()
        .networks
        .values()
        .filter(|network| !network.spec.ingress && !network.is_predefined())
        .filter(|network| selects(&network.spec.labels, network.meta.created_at.nanos()))
        .filter(|network| check_unused(network, tx.state()).is_ok())
        .cloned()
        .collect();
    unused.sort_by_key(|network| network.id.text());
    for network in &unused {
        tx.remove_network(network.key, ChangeReason::Request);
    }
    Ok(Response::Deleted(unused.iter().map(|network| network.name().to_string()).collect()))
}

/// Lists the swarm's networks, except the predefined ones.
pub fn list(state: &State) -> Vec<api::Network> {
    state.networks.values().filter(|network| !network.is_predefined()).map(|network| present(network)).collect()
}

/// Converts a swarm network to the Engine API type.
pub fn present(network: &Network) -> api::Network {
    let spec = &network.spec;
    let state = network.allocated.as_deref();
    let labels = (!spec.labels.is_empty()).then(|| spec.labels.clone());
    api::Network {
        name: spec.name.to_string(),
        id: network.id.text(),
        created: timestamp(network.meta.created_at),
        scope: "swarm".into(),
        driver: state.map(|state| state.driver.to_string()).unwrap_or_default(),
        enable_ipv4: true,
        ipam: state.map(ipam_of).unwrap_or_default(),
        internal: spec.internal,
        attachable: spec.attachable,
        ingress: spec.ingress,
        options: state.map(|state| state.options.clone()).filter(|options| !options.is_empty()),
        labels,
        ..api::Network::default()
    }
}

fn ipam_of(state: &NetworkState) -> api::Ipam {
    let config = state.pools.iter().map(|pool| api::IpamConfig {
        subnet: pool.subnet.to_string(),
        ip_range: pool.range.map(|range| range.to_string()).unwrap_or_default(),
        gateway: pool.gateway.to_string(),
    });
    // Node-local networks have no IPAM driver.
    let driver = if state.pools.is_empty() { "" } else { "default" };
    api::Ipam { driver: driver.into(), options: None, config: Some(config.collect()) }
}

/// The numbers of used and available addresses in each of the network's subnets.
pub fn status(network: &Network, state: &State) -> Option<api::NetworkStatus> {
    let pools = &network.allocated.as_ref()?.pools;
    let mut used: BTreeMap<Subnet, u64> = BTreeMap::new();
    for pool in pools {
        // The gateway, network and broadcast addresses.
        used.insert(pool.subnet, if pool.subnet.length < 31 { 3 } else { 1 });
    }
    let services = state.services.values().flat_map(|service| service.endpoint.vips.iter());
    let nodes = state.nodes.values().flat_map(|node| node.attachments.iter());
    let live = state.tasks.values().filter(|task| task.status.state <= TaskState::Running);
    let tasks = live.flat_map(|task| task.networks.iter());
    let containers =
        state.nodes.values().flat_map(|node| node.container_attachments.iter().map(|container| &container.place));
    for attached in
        services.chain(nodes).chain(tasks).chain(containers).filter(|attached| attached.network.key == network.key)
    {
        let subnet = attached.address.and_then(|address| network.subnet_of(address));
        if let Some(count) = subnet.and_then(|subnet| used.get_mut(&subnet)) {
            *count += 1;
        }
    }
    let subnets = used.into_iter().map(|(subnet, in_use)| {
        let available = subnet.size().saturating_sub(in_use);
        (subnet.to_string(), api::SubnetStatus { in_use, available })
    });
    Some(api::NetworkStatus { ipam: api::IpamStatus { subnets: subnets.collect() } })
}

/// Looks up a network and includes its address usage.
pub fn inspect(name: &str, state: &State) -> Result<api::Network, ApiError> {
    let network = find(state, name)?;
    Ok(api::Network { status: status(&network, state), ..present(&network) })
}

/// Whether inspecting a network needs the address status of one that is unallocated (networking.md §1.2). Without the
/// swarm scope, a name is resolved by listing all networks with their status.
pub(super) fn lacks_status(name: &str, scope: &str, state: &State) -> bool {
    let is_unallocated = |network: &Arc<Network>| network.allocated.is_none() && !network.is_node_local();
    let Ok(network) = find(state, name) else { return false };
    if scope == "swarm" || network.id.has_prefix(name) {
        return is_unallocated(&network);
    }
    state.networks.values().any(is_unallocated)
}

/// Converts a task's attachment to the Engine API type.
pub fn attachment(attached: &Attachment) -> api::NetworkAttachment {
    let network = &attached.network;
    let (spec, state) = (&network.spec, network.allocated.as_deref());
    let configs = |state: &NetworkState| {
        let configs = state.pools.iter().map(|pool| api::SwarmIpamConfig {
            subnet: pool.subnet.to_string(),
            range: pool.range.map(|range| range.to_string()).unwrap_or_default(),
            gateway: pool.gateway.to_string(),
        });
        configs.collect()
    };
    let requested = spec.ipam.iter().map(|config| api::SwarmIpamConfig {
        subnet: config.subnet.to_string(),
        range: config.range.map(|range| range.to_string()).unwrap_or_default(),
        gateway: config.gateway.map(|gateway| gateway.to_string()).unwrap_or_default(),
    });
    let driver = |name: &str| api::Driver { name: name.into(), ..api::Driver::default() };
    let requested = api::IpamOptions { driver: api::Driver::default(), configs: requested.collect() };
    api::NetworkAttachment {
        network: api::SwarmNetwork {
            id: network.id.text(),
            version: version(&network.meta),
            created_at: timestamp(network.meta.created_at),
            updated_at: timestamp(network.meta.updated_at),
            spec: api::SwarmNetworkSpec {
                name: spec.name.to_string(),
                labels: spec.labels.clone(),
                driver_configuration: Some(api::Driver {
                    name: spec.driver.to_string(),
                    options: spec.options.clone(),
                }),
                internal: spec.internal,
                attachable: spec.attachable,
                ingress: spec.ingress,
                ipam_options: (!network.is_predefined()).then_some(requested),
                scope: if network.is_predefined() || spec.ingress { "" } else { "swarm" }.into(),
            },
            driver_state: api::Driver {
                name: state.map(|state| state.driver.to_string()).unwrap_or_default(),
                options: state.map(|state| state.options.clone()).unwrap_or_default(),
            },
            ipam_options: state.map(|state| api::IpamOptions {
                driver: if network.is_node_local() { api::Driver::default() } else { driver("default") },
                configs: configs(state),
            }),
        },
        addresses: attached.cidr().into_iter().collect(),
    }
}
