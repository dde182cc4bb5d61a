//! Which services a service needs, according to its variables. The lab does not run an application's code, so no request
//! shows that. `why` and the drill share this.

use crate::swarm::object::{Mode, Service};
use crate::swarm::store::State;
use crate::swarm::world::World;

/// How the name of a variable ends if its value is a host, with or without a port.
const ADDRESS_ENDINGS: [&str; 5] = ["HOST", "HOSTNAME", "SERVER", "ADDR", "ADDRESS"];
/// The fewest equal variables that suggest one `env_file` or YAML anchor.
const MIN_SHARED: usize = 3;

/// A variable that names a host.
pub(crate) struct Need<'a> {
    pub(crate) variable: &'a str,
    pub(crate) host: &'a str,
    /// The other service that has this name.
    pub(crate) peer: Option<&'a Service>,
    /// The name resolves to it on one of the holder's networks.
    pub(crate) is_reachable: bool,
    /// The variable came with a whole set that another service has too, and works there. Only that one may read it.
    pub(crate) is_unsure: bool,
}

/// The name of a `NAME=VALUE` variable that holds an address or a URL, and the host in it.
pub(crate) fn host_variable(variable: &str) -> Option<(&str, &str)> {
    let (key, value) = variable.split_once('=')?;
    let is_address = ADDRESS_ENDINGS.iter().any(|ending| key.to_ascii_uppercase().ends_with(ending));
    let authority = value.split_once("://").map(|(_, rest)| rest).or(is_address.then_some(value))?;
    let name = authority.split('/').next()?.rsplit('@').next()?.split(':').next()?;
    Some((key, name))
}

/// Whether a host can only be a service. Those of a stack have a `_`, which the name of a machine may not.
pub(crate) fn is_service_name(host: &str) -> bool {
    host.starts_with(|c: char| c.is_ascii_alphanumeric())
        && host.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
}

/// What the variables of a service ask for. Those of a data store describe the store, or are meant for its clients.
pub(crate) fn of<'a>(world: &World, state: &'a State, holder: &'a Service) -> Vec<Need<'a>> {
    let named = Vec::from_iter(variables(holder).iter().filter_map(|text| Some((text, host_variable(text)?))));
    if named.is_empty() || is_data_store(world, holder) {
        return Vec::new();
    }
    let others = || state.services.values().map(|service| &**service).filter(|service| service.key != holder.key);
    let mut needs = Vec::new();
    for (text, (variable, host)) in named {
        let reachable = others().find(|peer| resolves(holder, host, peer));
        let peer = reachable.or_else(|| others().find(|peer| has_name(peer, host)));
        let is_unsure = peer.is_some_and(|peer| {
            let mut holders = others().filter(|other| variables(other).contains(text) && other.key != peer.key);
            holders.any(|other| resolves(other, host, peer) && share_set(holder, other) && !is_data_store(world, other))
        });
        needs.push(Need { variable, host, peer, is_reachable: reachable.is_some(), is_unsure });
    }
    needs
}

/// Whether a service that is meant to keep running is set up to use this one.
pub(crate) fn has_client(world: &World, state: &State, service: &Service) -> bool {
    let mut clients = state
        .services
        .values()
        .filter(|client| matches!(client.spec.mode, Mode::Replicated { replicas: 1.. } | Mode::Global));
    clients.any(|client| {
        of(world, state, client)
            .iter()
            .any(|need| need.is_reachable && need.peer.is_some_and(|peer| peer.key == service.key))
    })
}

fn variables(service: &Service) -> &[String] {
    &service.spec.task.api.container_spec.env
}

/// Whether most variables of one service are those of the other.
fn share_set(one: &Service, other: &Service) -> bool {
    let (one, other) = (variables(one), variables(other));
    let shared = one.iter().filter(|variable| other.contains(variable)).count();
    shared >= MIN_SHARED && shared * 2 > one.len().min(other.len())
}

fn is_data_store(world: &World, service: &Service) -> bool {
    let mut containers = world.hosts().iter().flat_map(|host| host.engine.containers.values());
    containers
        .find(|it| it.task().is_some_and(|task| task.service_id == service.id))
        .is_some_and(|it| it.is_data_store())
}

fn is_named(service: &Service, aliases: &[String], host: &str) -> bool {
    let name = host.strip_prefix("tasks.").unwrap_or(host);
    service.name().eq_ignore_ascii_case(name) || aliases.iter().any(|alias| alias.eq_ignore_ascii_case(name))
}

/// Whether a service has a name on any network.
fn has_name(service: &Service, host: &str) -> bool {
    is_named(service, &[], host)
        || service.spec.task.api.networks.iter().any(|own| is_named(service, &own.aliases, host))
}

/// Whether `peer` has a name on a network of `client`.
fn resolves(client: &Service, host: &str, peer: &Service) -> bool {
    let mut networks = peer.spec.task.uses.networks.iter().zip(&peer.spec.task.api.networks);
    networks.any(|(key, own)| client.spec.task.uses.networks.contains(key) && is_named(peer, &own.aliases, host))
}
