//! Rules about overlay networks and the links and firewalls beneath them.

use super::names;
use crate::i18n::t;
use crate::observe::faults::{FaultId, PoorLinks};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity, some_of};
use crate::observe::why::chain::tasks::addresses::{AddressProblem, address_problem, holders, is_full, subnet_size};
use crate::observe::why::rules::cluster::{link, node};
use crate::observe::why::rules::requests::request;
use crate::observe::why::rules::tasks::failure::Failure;
use crate::observe::words::docker_name_of;
use crate::swarm::api::ErrorCause;
use crate::swarm::network::{DATA_PORT, ESP_PROTOCOL, GOSSIP_PORT};
use crate::swarm::object::{Network, Service, Task, TaskState};
use crate::swarm::world::{Host, SWARM_PORT};

const RULES: &[fn(&Context<'_>, &Network) -> Option<Finding>] =
    &[exhausted, covers_hosts, tunnel_blocked, mtu_too_large];

pub(in crate::observe::why) fn findings(cx: &Context<'_>, network: &Network) -> Vec<Finding> {
    let rules = RULES.iter().filter(|_| !network.is_node_local());
    cx.network_findings.get(network.key, || rules.filter_map(|rule| rule(cx, network)).collect())
}

/// Diagnoses the network with this name. `None` if there is none.
pub(in crate::observe::why) fn diagnose(cx: &Context<'_>, name: &str) -> Option<Vec<Finding>> {
    let Some(network) = cx.networks().find(|network| **network.name() == *name) else {
        let host = cx.hosts().find(|host| host.engine.bridges.knows(name))?;
        let finding = Finding::note(t!(cause_local_scope, network = name, node = host.name));
        return Some(vec![
            finding.advise(Advice::change(t!(next_create_overlay), [])).run(cx.docker_on(host, "docker network ls")),
        ]);
    };
    let services = users(cx, network);
    let mut found = findings(cx, network);
    let involves = |trace: &_| services.iter().any(|service| request::involves(cx, trace, service));
    found.extend(request::current_failure(cx, &involves));
    found.extend(services.iter().filter_map(|service| names::two_owners(cx, service)));
    let subnet = subnet_size(network).map(|(subnet, _)| subnet).unwrap_or_default();
    let status =
        t!(cause_network_status, network = name, subnet, services = some_of(services.iter().map(|each| each.name())));
    let is_closed = !network.spec.attachable && !network.spec.ingress;
    let status = Finding::status(status).fact(is_closed.then(|| t!(cause_not_attachable, network = name)));
    let status = status.fact((!network.spec.ingress).then(|| t!(evidence_lazy_overlay)));
    found.push(status.run(cx.manager(&format!("docker network inspect {name}"))));
    Some(found)
}

/// The services that get new tasks if a network is created again.
pub(in crate::observe::why::rules) fn users<'a>(cx: &Context<'a>, network: &Network) -> Vec<&'a Service> {
    cx.services().filter(|service| uses(service, network)).collect()
}

fn uses(service: &Service, network: &Network) -> bool {
    service.spec.task.uses.networks.contains(&network.key) || (network.spec.ingress && service.needs_ingress())
}

/// The problems of the networks that a service uses.
pub(in crate::observe::why::rules) fn of_service(cx: &Context<'_>, service: &Service) -> Vec<Finding> {
    let mut used = cx.networks_of(service);
    if service.needs_ingress() {
        used.extend(cx.state.and_then(|state| state.ingress()).map(|ingress| &**ingress));
    }
    used.sort_by_key(|network| network.key);
    used.into_iter().filter(|network| !network.is_predefined()).flat_map(|network| findings(cx, network)).collect()
}

/// What drops packets from one host to a port of another.
pub(in crate::observe::why::rules) fn obstacle(cx: &Context<'_>, from: &Host, to: &Host, port: u16) -> Option<Finding> {
    let net = &cx.world.env.net;
    if from.id == to.id {
        return None;
    }
    if net.passable(from.id, to.id, port) {
        return link::dead(cx, from, to);
    }
    if let Some(finding) =
        [to, from].into_iter().find_map(|host| node::powered_off(cx, host).or_else(|| node::offline(cx, host)))
    {
        return Some(finding);
    }
    if net.is_cut(from.id, to.id) {
        return link::flapping(cx, from, to).or_else(|| Some(link::cut(cx, from, to)));
    }
    if let Some(finding) = link::dead(cx, from, to) {
        return Some(finding);
    }
    let is_inbound = net.blocked().any(|rule| rule == (to.id, port));
    let is_outbound = net.blocked_out().any(|rule| rule == (from.id, port));
    let ends: Vec<&Host> = is_inbound.then_some(to).into_iter().chain(is_outbound.then_some(from)).collect();
    if ends.is_empty() { node::wrong_address(cx, to) } else { Some(firewall(cx, &ends, port)) }
}

/// The firewalls of these hosts block a port. Swarm uses its own ports in both directions, so for those the finding
/// includes every other node that needs the port and blocks it.
pub(in crate::observe::why::rules) fn firewall(cx: &Context<'_>, known: &[&Host], port: u16) -> Finding {
    let net = &cx.world.env.net;
    let needs_port = |host: &Host| match port {
        SWARM_PORT => host.manages(),
        GOSSIP_PORT | ESP_PROTOCOL => host.disk.node.is_some(),
        _ => host.disk.node.is_some() && port == net.interface(host.id).tunnel_port.unwrap_or(DATA_PORT),
    };
    let blocks = |host: &Host| net.blocked().chain(net.blocked_out()).any(|rule| rule == (host.id, port));
    let hosts =
        cx.hosts().filter(|host| known.iter().any(|each| each.id == host.id) || (needs_port(host) && blocks(host)));
    let node = some_of(hosts.clone().map(|host| &host.name));
    let unblock = |host: &Host| format!("unblock {} {port}", host.name);
    let open = |host: &Host| {
        let rule = cx.ufw.iter().find(|(id, closed, _)| (*id, *closed) == (host.id, port));
        rule.and_then(|(.., rule)| cx.on(host, &format!("sudo ufw {rule}"))).unwrap_or_else(|| unblock(host))
    };
    let commands: Vec<String> = hosts.clone().map(open).collect();
    let cause = match port {
        SWARM_PORT => t!(cause_blocked_management, node),
        GOSSIP_PORT => t!(cause_blocked_gossip, node),
        DATA_PORT => t!(cause_blocked_vxlan, node),
        ESP_PROTOCOL => t!(cause_blocked_esp, node),
        _ => t!(cause_blocked_port, node, port),
    };
    let finding = Finding::error(cause).naming(hosts.map(|host| FaultId::Port(host.id, port)));
    finding.advise(Advice::command(t!(next_open_port))).run(commands.join("; "))
}

/// What blocks traffic between two hosts, in either direction.
pub(in crate::observe::why::rules) fn either_way(
    cx: &Context<'_>,
    one: &Host,
    other: &Host,
    port: u16,
) -> Option<Finding> {
    obstacle(cx, one, other, port).or_else(|| obstacle(cx, other, one, port))
}

pub(in crate::observe::why::rules) fn gossip_between(cx: &Context<'_>, one: &Host, other: &Host) -> Option<Finding> {
    either_way(cx, other, one, GOSSIP_PORT)
}

/// The hosts that exchange traffic on a network. Hosts that are down are reported as nodes.
fn members<'a>(cx: &Context<'a>, network: &Network) -> Vec<&'a Host> {
    let is_used = !network.spec.ingress || cx.services().any(Service::needs_ingress);
    let nodes =
        cx.nodes().filter(|node| is_used && node.attachments.iter().any(|each| each.network.key == network.key));
    nodes.map(|node| cx.world.host(node.host)).filter(|host| node::stopped(cx, host).is_none()).collect()
}

/// Two nodes know different tasks on a network, so that one of them sends requests to the wrong place or to none.
pub(in crate::observe::why) fn gossip_lags(cx: &Context<'_>, network: &Network) -> Option<Finding> {
    let hosts = cx.members().filter(|host| node::out_of_contact(cx, host).is_none());
    let mut views = hosts.filter_map(|host| Some((host, host.network.network(network.key)?)));
    let (first, view) = views.next()?;
    let (other, _) = views.find(|(_, other)| !other.agrees_with(view))?;
    let cause = t!(cause_gossip_lags, network = network.name(), node = first.name, other = other.name);
    Some(Finding::note(cause).harms(Level::Changing).run("look net".to_owned()))
}

fn tunnel_blocked(cx: &Context<'_>, network: &Network) -> Option<Finding> {
    let (hosts, net) = (members(cx, network), &cx.world.env.net);
    if hosts.len() < 2 {
        return None;
    }
    let data_port = |host: &Host| match network.is_encrypted() {
        true => ESP_PROTOCOL,
        false => net.interface(host.id).tunnel_port.unwrap_or(DATA_PORT),
    };
    let finding = net.blocked().chain(net.blocked_out()).find_map(|(id, port)| {
        let host = hosts.iter().find(|host| host.id == id)?;
        (port == GOSSIP_PORT || port == data_port(host)).then(|| firewall(cx, &[*host], port))
    });
    Some(finding.or_else(|| hosts.iter().find_map(|host| node::wrong_address(cx, host)))?.rated(Severity::Warning))
}

pub(in crate::observe::why::rules) fn mtu_too_large(cx: &Context<'_>, network: &Network) -> Option<Finding> {
    let (hosts, net, needed) = (members(cx, network), &cx.world.env.net, network.on_the_wire(network.mtu()));
    let member = |id| hosts.iter().find(|host| host.id == id);
    // All other pairs have the default link.
    let own = net.own_links().filter(|(a, b, _)| a < b).filter_map(|(a, b, _)| member(a).zip(member(b)));
    let pairs = hosts.first().into_iter().flat_map(|one| hosts[1..].iter().map(move |other| (one, other))).chain(own);
    let (mtu, one, other) =
        pairs.map(|(one, other)| (net.link(one.id, other.id).mtu(), one, other)).min_by_key(|link| link.0)?;
    let cause = t!(cause_mtu, network = network.name(), needed, mtu, from = one.name, to = other.name);
    let command = cx.manager(&format!("docker network inspect {}", network.name()));
    let narrow = cx.poor_links().iter().filter(|poor| poor.limits_mtu() && poor.links.contains(one.id, other.id));
    (mtu < needed).then(|| {
        Finding::warning(cause)
            .naming(narrow.map(PoorLinks::id))
            .advise(Advice::edit(t!(next_set_mtu, mtu), users(cx, network)))
            .run(command)
    })
}

pub(in crate::observe::why::rules) fn covers_hosts(cx: &Context<'_>, network: &Network) -> Option<Finding> {
    let (subnet, host) = cx.hosts().find_map(|host| Some((network.subnet_of(host.interface)?, host)))?;
    let cause =
        t!(cause_subnet_covers_hosts, network = network.name(), subnet = subnet.to_string(), address = host.interface);
    let command = cx.manager(&format!("docker network inspect {}", network.name()));
    Some(Finding::warning(cause).advise(Advice::edit(t!(next_other_subnet), users(cx, network))).run(command))
}

fn exhausted(cx: &Context<'_>, network: &Network) -> Option<Finding> {
    let state = cx.state.filter(|state| is_full(state, network))?;
    let (subnet, count) = subnet_size(network)?;
    let finding = Finding::warning(t!(cause_subnet_exhausted, network = network.name(), subnet, count));
    let holders = t!(why_address_users, network = network.name(), users = holders(cx.world, state, network));
    let command = cx.manager(&format!("docker network inspect {}", network.name()));
    Some(finding.fact(holders).advise(Advice::edit(t!(next_larger_subnet), users(cx, network))).run(command))
}

/// A task, or its node's load balancer, cannot get an address.
pub(in crate::observe::why::rules) fn waiting_for_address(
    cx: &Context<'_>,
    service: &Service,
    task: &Task,
) -> Option<Finding> {
    let lead = t!(cause_task_without_address, task = docker_name_of(task));
    let finding = match address_problem(cx.world, task)? {
        AddressProblem::NetworkRemoved => Finding::error(t!(cause_network_removed)).run(cx.inspect(service)),
        AddressProblem::Waiting { full: Some(network), .. } => exhausted(cx, &network)?,
        AddressProblem::Waiting { .. } if service.needs_ingress() && task.status.state == TaskState::New => {
            cx.state?.ingress().map_or_else(|| Some(no_ingress(cx)), |ingress| exhausted(cx, ingress))?
        }
        AddressProblem::Waiting { .. } => return None,
    };
    Some(finding.after(lead).rated(Severity::Error))
}

pub(in crate::observe::why::rules) fn no_ingress(cx: &Context<'_>) -> Finding {
    Finding::error(t!(cause_no_ingress)).run(cx.manager("docker network create -d overlay --ingress ingress"))
}

/// A task was rejected because its node's load balancer has no address.
pub(in crate::observe::why::rules) fn no_address_for_node(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let service = failure.service.filter(|_| failure.cause == Some(&ErrorCause::NoNodeAddress))?;
    let full = cx.networks().filter(|network| uses(service, network)).find_map(|network| exhausted(cx, network));
    Some(full.map_or_else(|| failure.repaired(), |finding| finding.rated(Severity::Error)))
}
