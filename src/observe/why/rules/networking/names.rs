//! Rules about service discovery: names that do not resolve, and names that resolve to two services.

use super::{endpoint_mode, network};
use crate::i18n::t;
use crate::observe::nearest;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity, some_of};
use crate::observe::why::rules::advice::change;
use crate::observe::why::rules::services::{service, stack};
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::{Network, Service};
use crate::swarm::world::Host;
use std::sync::Arc;

/// A container that looks up a name.
pub(in crate::observe::why) struct Client<'a> {
    name: &'a str,
    host: &'a Host,
    service: Option<&'a Service>,
    /// The networks that have service discovery.
    networks: Vec<Arc<str>>,
}

impl<'a> Client<'a> {
    /// A task's container stands for its service as it is now.
    pub(in crate::observe::why) fn of(cx: &Context<'a>, host: &'a Host, container: &'a Container) -> Self {
        let service = cx.owner(container);
        let networks = match service {
            Some(service) => cx.networks_of(service).iter().map(|network| network.name().clone()).collect(),
            None => {
                let endpoints = container.own().into_iter().flat_map(|standalone| &standalone.endpoints);
                let names = endpoints.map(|endpoint| Arc::<str>::from(&*endpoint.network));
                names.filter(|name| !matches!(&**name, "bridge" | "default" | "host" | "none")).collect()
            }
        };
        let name = service.map_or(&container.name, Service::name);
        Self { name, host, service, networks }
    }

    fn is_on(&self, network: &Network) -> bool {
        self.networks.contains(network.name())
    }
}

/// The aliases of a service on each of its networks.
fn aliases<'a>(cx: &Context<'a>, service: &'a Service) -> impl Iterator<Item = (&'a Network, &'a str)> + use<'a> {
    let attachments = cx.networks_of(service).into_iter().zip(&service.spec.task.api.networks);
    attachments.flat_map(|(network, config)| config.aliases.iter().map(move |alias| (network, alias.as_str())))
}

/// The networks on which a service has a name.
fn networks_with_name<'a>(cx: &Context<'a>, service: &'a Service, name: &str) -> Vec<&'a Network> {
    if service.name().eq_ignore_ascii_case(name) {
        return cx.networks_of(service);
    }
    aliases(cx, service).filter(|(_, alias)| alias.eq_ignore_ascii_case(name)).map(|(network, _)| network).collect()
}

pub(in crate::observe::why) fn has_name(cx: &Context<'_>, service: &Service, name: &str) -> bool {
    let name = name.strip_prefix("tasks.").unwrap_or(name);
    service.name().eq_ignore_ascii_case(name) || aliases(cx, service).any(|(_, alias)| alias.eq_ignore_ascii_case(name))
}

/// Whether `owner` has this name on a network that `client` is attached to.
pub(in crate::observe::why) fn is_visible<'a>(
    cx: &Context<'a>,
    client: &Service,
    owner: &'a Service,
    name: &str,
) -> bool {
    let networks = networks_with_name(cx, owner, name.strip_prefix("tasks.").unwrap_or(name));
    networks.iter().any(|network| client.spec.task.uses.networks.contains(&network.key))
}

/// Why a client cannot resolve a name. `None` if nothing prevents it any longer.
pub(in crate::observe::why) fn unresolved(cx: &Context<'_>, client: &Client<'_>, name: &str) -> Option<Finding> {
    cx.state?;
    let name = name.strip_prefix("tasks.").unwrap_or(name);
    let owners: Vec<&Service> = cx.directory()?.named(name).collect();
    let is_visible =
        |owner: &&&Service| networks_with_name(cx, owner, name).iter().any(|network| client.is_on(network));
    if let Some(owner) = owners.iter().find(is_visible) {
        return without_record(cx, client, owner, name);
    }
    match owners.first() {
        Some(owner) => Some(no_shared_network(cx, client, owner, name)),
        None => unknown_name(cx, client, name),
    }
}

/// Why a service's tasks do resolve a name.
pub(in crate::observe::why) fn resolved(cx: &Context<'_>, client: &Service, name: &str) -> Option<Finding> {
    let owner = cx.services().find(|owner| is_visible(cx, client, owner, name))?;
    let own_name = name.strip_prefix("tasks.").unwrap_or(name);
    let networks = networks_with_name(cx, owner, own_name);
    let network = networks.iter().find(|network| client.spec.task.uses.networks.contains(&network.key))?.name();
    let is_vip = own_name == name && !owner.endpoint.vips.is_empty();
    let cause = t!(cause_name_resolves, client = client.name(), name, network, service = owner.name(), is_vip);
    Some(Finding::note(cause).setting(cx.inspect(owner)))
}

fn without_record(cx: &Context<'_>, client: &Client<'_>, owner: &Service, name: &str) -> Option<Finding> {
    let running = cx.running(owner);
    if running.is_empty() {
        let lead = match cx.awaits_health(owner) {
            true => t!(cause_name_not_healthy, name),
            false => t!(cause_name_without_tasks, name),
        };
        let reason = service::reason(cx, owner).map(|finding| finding.after(lead.clone()));
        let finding = reason.unwrap_or_else(|| Finding::error(lead).run(format!("why {}", owner.name())));
        return Some(finding.rated(Severity::Error));
    }
    if client.host.network.networks().any(|view| view.has_lost_name(owner.key)) {
        return endpoint_mode::lost_name(cx, owner);
    }
    let blocked: Option<Vec<Finding>> =
        running.iter().map(|(host, _)| network::gossip_between(cx, client.host, host)).collect();
    Some(blocked?.pop()?.after(t!(cause_name_not_gossiped, name, node = client.host.name)))
}

fn no_shared_network(cx: &Context<'_>, client: &Client<'_>, owner: &Service, name: &str) -> Finding {
    let (peer, networks) = (owner.name(), cx.networks_of(owner));
    if let Some(shared) = networks.iter().find(|network| client.is_on(network)) {
        let finding = Finding::error(t!(cause_alias_elsewhere, name, service = peer, network = shared.name()));
        return finding.advise(Advice::edit(t!(next_use_name, name = peer), client.service)).run(cx.inspect(owner));
    }
    if client.service.is_some_and(|service| service.key == owner.key) {
        let finding = Finding::error(t!(cause_own_name_without_network, service = peer));
        return finding.advise(Advice::command(t!(next_attach_network))).run(attach_to_new_network(cx, &[owner]));
    }
    let is_unattached = networks.is_empty() && client.networks.is_empty();
    let cause = match is_unattached {
        true => t!(cause_no_networks, client = client.name, service = peer),
        false => t!(cause_no_shared_network, client = client.name, service = peer),
    };
    let is_overlay = |network: &&Network| !network.is_node_local();
    let theirs = networks_with_name(cx, owner, name).into_iter().find(is_overlay);
    let ours = cx.networks().filter(is_overlay).find(|network| client.is_on(network));
    let add = |network: &Network, service: &Service| cx.update(service, &format!("--network-add {}", network.name()));
    let command = match (client.service, theirs, ours) {
        (Some(service), Some(network), _) => add(network, service),
        (None, Some(network), _) if network.spec.attachable => {
            cx.docker_on(client.host, &format!("docker network connect {} {}", network.name(), client.name))
        }
        (_, _, Some(network)) => add(network, owner),
        (Some(service), ..) if is_unattached => attach_to_new_network(cx, &[owner, service]),
        _ => cx.manager("docker network ls"),
    };
    let finding = Finding::error(cause)
        .fact(t!(evidence_networks, name = client.name, networks = some_of(&client.networks)))
        .fact(t!(evidence_networks, name = peer, networks = some_of(networks.iter().map(|network| network.name()))));
    finding.advise(Advice::edit(t!(next_share_network), client.service)).run(command)
}

/// The line that attaches services to an overlay network that is named after the first, and creates it if needed.
fn attach_to_new_network(cx: &Context<'_>, services: &[&Service]) -> Option<String> {
    let network = format!("{:.50}-net", &**services.first()?.name());
    let exists = cx.networks().any(|other| **other.name() == *network);
    let create = (!exists).then(|| cx.manager(&format!("docker network create -d overlay {network}")));
    let updates = services.iter().map(|service| cx.update(service, &format!("--network-add {network}")));
    Some(create.into_iter().chain(updates).collect::<Option<Vec<_>>>()?.join(" && "))
}

fn unknown_name(cx: &Context<'_>, client: &Client<'_>, name: &str) -> Option<Finding> {
    let list = cx.manager("docker service ls");
    let is_named = |container: &&Container| container.runs() && container.own().is_some() && *container.name == *name;
    if let Some((host, container)) =
        cx.hosts().find_map(|host| Some((host, host.engine.containers.values().find(is_named)?)))
    {
        let peer = Client::of(cx, host, container);
        let is_shared = |network: &Arc<str>| {
            let spans_hosts = cx.networks().any(|other| other.name() == network && !other.is_node_local());
            client.networks.contains(network) && (spans_hosts || host.id == client.host.id)
        };
        let cause = t!(cause_no_shared_network, client = client.name, service = name);
        return match peer.networks.iter().any(is_shared) {
            true => network::gossip_between(cx, client.host, host),
            false => Some(
                Finding::error(cause)
                    .advise(Advice::edit(t!(next_share_network), client.service))
                    .run(cx.docker_on(host, "docker network ls")),
            ),
        };
    }
    if let Some(removal) = change::removal(cx, |old| has_name(cx, old, name)) {
        return Some(removal);
    }
    let is_called = |service: &&Service| {
        service.spec.task.api.container_spec.hostname == name
            || stack::container_name(cx, service).as_deref() == Some(name)
    };
    if let Some(service) = cx.services().find(is_called) {
        let finding = Finding::error(t!(cause_not_a_service_name, name, service = service.name()));
        return Some(finding.advise(Advice::edit(t!(next_use_name, name = service.name()), client.service)).run(list));
    }
    let is_internal = |name: &Arc<str>| cx.networks().any(|network| network.name() == name && network.spec.internal);
    if name.contains('.') && !client.networks.is_empty() && client.networks.iter().all(is_internal) {
        return Some(
            Finding::error(t!(cause_internal_network, name = client.name)).run(cx.manager("docker network ls")),
        );
    }
    let known =
        cx.services().flat_map(|service| aliases(cx, service).map(|(_, alias)| alias).chain([&**service.name()]));
    let similar = nearest(name, known).or_else(|| stack::full_name(cx, name));
    Some(match similar {
        Some(similar) => Finding::error(t!(cause_similar_name, name, similar))
            .advise(Advice::edit(t!(next_use_name, name = similar), client.service))
            .run(list),
        None => Finding::error(t!(cause_unknown_name, name, networks = some_of(&client.networks))).run(list),
    })
}

/// Two services have one name on networks that this service is on.
pub(in crate::observe::why::rules) fn two_owners(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let mut visible = Vec::new();
    for network in cx.networks_of(service) {
        let names = cx.directory()?.shared_names(network.key);
        visible.extend(names.iter().map(|(name, owner)| (network, name.as_str(), &**owner)));
    }
    // A clash on the same network is the clearest, and the service's own name the most relevant.
    visible.sort_by_key(|(network, name, _)| (*name, network.key));
    let clashes = visible.windows(2).filter(|pair| pair[0].1 == pair[1].1 && pair[0].2.key != pair[1].2.key);
    let rank = |pair: &&[(&Network, &str, &Service)]| {
        (pair[0].0.key != pair[1].0.key, pair.iter().all(|each| each.2.key != service.key))
    };
    let [(network, name, first), (other, _, second)] = clashes.min_by_key(rank)? else { return None };
    let networks = some_of([network.name(), other.name()].into_iter().collect::<std::collections::BTreeSet<_>>());
    let cause = t!(cause_two_owners, name, first = first.name(), second = second.name(), networks);
    Some(
        Finding::warning(cause)
            .advise(Advice::edit(t!(next_full_names), [*first, *second]))
            .run(cx.manager("docker service ls")),
    )
}

/// A variable such as `DB_HOST` names a service that the containers cannot resolve.
pub(in crate::observe::why::rules) fn unreachable_peer(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (host, container) = cx.running(service).into_iter().next()?;
    let client = Client::of(cx, host, container);
    cx.needs(service).iter().filter(|need| need.peer.is_some()).find_map(|need| {
        let finding = unresolved(cx, &client, need.host)?;
        if cx.directory()?.is_unsure(cx.world, service, need) {
            return None;
        }
        Some(finding.fact(t!(evidence_variable, variable = need.variable, name = need.host)).rated(Severity::Warning))
    })
}
