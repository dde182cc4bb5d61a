//! Which services a service needs, according to its variables. The lab does not run an application's code, so no request
//! shows that.

use crate::swarm::api::TaskSpec;
use crate::swarm::object::{Id, Mode, NetworkKey, Service, ServiceKey};
use crate::swarm::store::{State, Table};
use crate::swarm::world::World;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// How the name of a variable ends if its value is a host, with or without a port.
const ADDRESS_ENDINGS: [&str; 5] = ["HOST", "HOSTNAME", "SERVER", "ADDR", "ADDRESS"];
/// The fewest equal variables that suggest one `env_file` or YAML anchor.
const MIN_SHARED: usize = 3;

/// A variable that names a host.
pub(crate) struct Need<'a> {
    /// The whole `NAME=VALUE`.
    text: &'a String,
    pub(crate) variable: &'a str,
    pub(crate) host: &'a str,
    /// The other service that has this name.
    pub(crate) peer: Option<&'a Service>,
    /// The name resolves to it on one of the holder's networks.
    pub(crate) is_reachable: bool,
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

/// Whether none of a service's variables holds an address or a URL.
pub(crate) fn names_no_host(service: &Service) -> bool {
    variables(service).iter().all(|text| host_variable(text).is_none())
}

/// A name that a service has on one network.
pub(crate) type DnsName = (String, Arc<Service>);

/// The services of a store by their names and aliases, so that a question about each does not search all the others.
pub(crate) struct Directory {
    services: Table<ServiceKey, Arc<Service>>,
    /// The keys are in lower case, and the services are in the order of their creation.
    by_name: BTreeMap<String, Vec<Arc<Service>>>,
    /// Whether the first container of each service is a data store.
    data_stores: OnceCell<BTreeMap<Id, bool>>,
    used: OnceCell<BTreeSet<ServiceKey>>,
    shared_names: OnceCell<BTreeMap<NetworkKey, Vec<DnsName>>>,
}

impl Directory {
    pub(crate) fn new(state: &State) -> Self {
        let mut by_name: BTreeMap<String, Vec<Arc<Service>>> = BTreeMap::new();
        for service in state.services.values() {
            let aliases = service.spec.task.api.networks.iter().flat_map(|network| &network.aliases);
            for name in aliases.map(String::as_str).chain([&**service.name()]) {
                let owners = by_name.entry(name.to_ascii_lowercase()).or_default();
                if owners.last().is_none_or(|last| last.key != service.key) {
                    owners.push(service.clone());
                }
            }
        }
        Self {
            services: state.services.clone(),
            by_name,
            data_stores: OnceCell::new(),
            used: OnceCell::new(),
            shared_names: OnceCell::new(),
        }
    }

    /// The services that have a name on any network.
    pub(crate) fn named(&self, host: &str) -> impl Iterator<Item = &Service> + Clone + use<'_> {
        let name = host.strip_prefix("tasks.").unwrap_or(host);
        self.by_name.get(&name.to_ascii_lowercase()).into_iter().flatten().map(Arc::as_ref)
    }

    /// The names on a network that another service has too, on that network or on another. They are sorted.
    pub(crate) fn shared_names(&self, network: NetworkKey) -> &[DnsName] {
        let by_network = self.shared_names.get_or_init(|| {
            let mut by_network: BTreeMap<NetworkKey, Vec<DnsName>> = BTreeMap::new();
            for service in self.services.values() {
                for (key, own) in service.spec.task.uses.networks.iter().zip(&service.spec.task.api.networks) {
                    let names = own.aliases.iter().map(String::as_str).chain([&**service.name()]);
                    let shared = names.filter(|name| self.named(name).nth(1).is_some());
                    by_network.entry(*key).or_default().extend(shared.map(|name| (name.to_owned(), service.clone())));
                }
            }
            by_network.values_mut().for_each(|names| names.sort_by(|(a, _), (b, _)| a.cmp(b)));
            by_network
        });
        by_network.get(&network).map_or(&[], Vec::as_slice)
    }

    /// What the variables of a service ask for. Those of a data store describe the store, or are meant for its clients.
    pub(crate) fn needs_of<'a>(&'a self, world: &World, holder: &'a Service) -> Vec<Need<'a>> {
        let mut needs = Vec::new();
        for text in variables(holder) {
            let Some((variable, host)) = host_variable(text) else { continue };
            if self.is_data_store(world, holder) {
                break;
            }
            let mut peers = self.named(host).filter(|peer| peer.key != holder.key);
            let reachable = peers.clone().find(|peer| resolves(holder, host, peer));
            let peer = reachable.or_else(|| peers.next());
            needs.push(Need { text, variable, host, peer, is_reachable: reachable.is_some() });
        }
        needs
    }

    /// Whether a variable came with a whole set that another service has too, and works there. Only that one may read it.
    pub(crate) fn is_unsure(&self, world: &World, holder: &Service, need: &Need<'_>) -> bool {
        let Some(peer) = need.peer else { return false };
        let others = self.services.values().filter(|other| other.key != holder.key && other.key != peer.key);
        let mut holders = others.filter(|other| variables(other).contains(need.text));
        holders.any(|other| {
            resolves(other, need.host, peer) && share_set(holder, other) && !self.is_data_store(world, other)
        })
    }

    /// Whether a service that is meant to keep running is set up to use this one.
    pub(crate) fn has_client(&self, world: &World, service: &Service) -> bool {
        let used = self.used.get_or_init(|| {
            let all = self.services.values();
            let clients = all.filter(|it| matches!(it.spec.mode, Mode::Replicated { replicas: 1.. } | Mode::Global));
            let needs = clients.flat_map(|client| self.needs_of(world, client)).filter(|need| need.is_reachable);
            needs.filter_map(|need| Some(need.peer?.key)).collect()
        });
        used.contains(&service.key)
    }

    fn is_data_store(&self, world: &World, service: &Service) -> bool {
        let data_stores = self.data_stores.get_or_init(|| {
            let mut data_stores = BTreeMap::new();
            for container in world.hosts().iter().flat_map(|host| host.engine.containers.values()) {
                if let Some(task) = container.task() {
                    data_stores.entry(task.service_id).or_insert_with(|| container.is_data_store());
                }
            }
            data_stores
        });
        data_stores.get(&service.id) == Some(&true)
    }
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

fn is_named(service: &Service, aliases: &[String], host: &str) -> bool {
    let name = host.strip_prefix("tasks.").unwrap_or(host);
    service.name().eq_ignore_ascii_case(name) || aliases.iter().any(|alias| alias.eq_ignore_ascii_case(name))
}

/// Whether `peer` has a name on a network of `client`.
fn resolves(client: &Service, host: &str, peer: &Service) -> bool {
    let mut networks = peer.spec.task.uses.networks.iter().zip(&peer.spec.task.api.networks);
    networks.any(|(key, own)| client.spec.task.uses.networks.contains(key) && is_named(peer, &own.aliases, host))
}

/// Whether the variables, the command or the health check of a service name another one, on a network that both are on.
/// Scenarios, labs and drills then assume that it needs that one, if that is a database.
pub(crate) fn names(client: &TaskSpec, name: &str, server: &TaskSpec) -> bool {
    let shared = server.networks.iter().filter(|own| client.networks.iter().any(|other| other.target == own.target));
    let known = Vec::from_iter(shared.flat_map(|network| network.aliases.iter().map(String::as_str).chain([name])));
    let spec = &client.container_spec;
    let values = spec.env.iter().filter_map(|variable| Some(variable.split_once('=')?.1));
    let words = spec.command.iter().chain(&spec.args).chain(spec.healthcheck.iter().flat_map(|check| &check.test));
    values.chain(words.map(String::as_str)).flat_map(addresses).any(|(host, _)| known.contains(&host))
}

fn is_name_character(c: char) -> bool {
    c.is_ascii_alphanumeric() || "._-".contains(c)
}

/// Every word that could be a host name, with the port that follows it, as in `db:5432` and `nc -z db 5432`.
pub(crate) fn addresses(text: &str) -> impl Iterator<Item = (&str, Option<u16>)> {
    let mut pieces = text.split_inclusive(|c| !is_name_character(c)).peekable();
    std::iter::from_fn(move || {
        let piece = pieces.next()?;
        let port = pieces.peek().filter(|_| piece.ends_with([':', ' '])).and_then(|next| port(word(next)));
        Some((word(piece).trim_start_matches("tasks."), port))
    })
}

fn word(piece: &str) -> &str {
    piece.trim_end_matches(|c| !is_name_character(c))
}

pub(crate) fn port(text: &str) -> Option<u16> {
    text.trim_end_matches("/tcp").parse().ok().filter(|port| *port != 0)
}
