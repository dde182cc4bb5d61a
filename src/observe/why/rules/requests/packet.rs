//! Rules for a packet that got no answer. They start from the hop at which it ended: a firewall, a closed port, a
//! backend that has gone, an MTU or an address.

use super::request::{last_hop, lost_during_update};
use crate::i18n::{MessageId, Text, id, t};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{CHAIN_MESSAGES, Finding, Severity, message_id};
use crate::observe::why::rules::advice::change;
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::networking::{network, ports};
use crate::observe::why::rules::services::service;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::networking::bound_ports;
use crate::swarm::network::path::{DropCause, RequestSource, Step};
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::Service;
use crate::swarm::world::{RequestTrace, Target};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// A packet that did not get an answer.
pub(super) struct Attempt<'a> {
    from: RequestSource,
    pub(super) to: (Ipv4Addr, u16),
    /// The container that a load balancer chose.
    backend: Option<Endpoint>,
    pub(super) steps: &'a [Step],
    /// A server sent it in order to answer another request.
    for_another: bool,
}

impl Attempt<'_> {
    /// The last hop with this message.
    pub(super) fn hop(&self, id: MessageId) -> Option<&Text> {
        self.steps.iter().rev().map(|step| &step.description).find(|text| message_id(text) == id)
    }

    pub(super) fn cause(&self) -> Option<DropCause> {
        self.steps.iter().rev().find_map(|step| step.cause)
    }
}

pub(super) const RULES: &[fn(&Context<'_>, &Attempt<'_>) -> Option<Finding>] = &[
    own_loopback,
    dropped,
    closed_port,
    backend_gone,
    ipv6,
    idle_timeout,
    oversized,
    overlapping_subnet,
    no_gateway,
    stale_address,
];

pub(super) fn attempt<'a>(cx: &Context<'a>, trace: &RequestTrace) -> Option<Attempt<'a>> {
    let Target::Address(address, port) = trace.to else { return None };
    let steps = cx.world.env.requests().paths(trace.number).last()?;
    Some(Attempt {
        from: trace.from,
        to: (address, port),
        backend: trace.entry.map(|entry| entry.backend),
        steps,
        for_another: trace.for_another,
    })
}

/// The container that a packet was meant for.
pub(super) fn server<'a>(cx: &Context<'a>, attempt: &Attempt<'_>) -> Option<&'a Container> {
    if let Some(backend) = attempt.backend {
        return cx.container_at(backend).map(|(_, container)| container);
    }
    let (address, port) = attempt.to;
    cx.hosts().find_map(|host| {
        let is_here =
            host.interface == address || (address.is_loopback() && attempt.from == RequestSource::Host(host.id));
        host.engine.containers.values().filter(|container| container.runs()).find(|container| match is_here {
            true => bound_ports(container).any(|bound| bound.published == port),
            false => host.engine.interfaces(container).iter().any(|each| each.address == address && each.key.is_some()),
        })
    })
}

fn own_loopback(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let (RequestSource::Container(at), (address, port)) = (attempt.from, attempt.to) else { return None };
    let (_, own) = cx.container_at(at).filter(|_| address.is_loopback())?;
    let listens = |service: &&Service| {
        let is_own = cx.owner(own).is_some_and(|owner| owner.key == service.key);
        !is_own && cx.running(service).iter().any(|(_, container)| container.listens(u32::from(port)))
    };
    let Some(peer) = cx.services().find(listens) else {
        let finding = Finding::error(t!(cause_own_loopback_unserved, port)).run(cx.manager("docker service ls"));
        return if own.proxy().is_some() { Some(finding) } else { ports::closed(cx, own, port) };
    };
    let finding = Finding::error(t!(cause_own_loopback, port, service = peer.name()));
    Some(
        finding
            .advise(Advice::edit(t!(next_use_name, name = peer.name()), cx.owner(own)))
            .run(cx.manager("docker service ls")),
    )
}

fn dropped(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let host = |id| cx.world.host(id);
    match attempt.cause()? {
        DropCause::Off(id) => node::powered_off(cx, host(id)),
        DropCause::Lost(from, to, port) if from == to => {
            cx.world.env.net.blocked().any(|rule| rule == (to, port)).then(|| network::firewall(cx, &[host(to)], port))
        }
        DropCause::Lost(from, to, port) => network::either_way(cx, host(from), host(to), port),
        DropCause::Poor(..) => None,
        DropCause::Nobody(id, port) => {
            let gap = ports::publisher(cx, port).and_then(|(service, _)| lost_during_update(cx, service));
            let is_drain = |gap: &Finding| message_id(&gap.cause) == id::cause_drain_stops_first;
            let unserved = ports::unserved(cx, host(id), port);
            // The wait for the replacements is only the drain's effect.
            let is_wait = |finding: &Finding| {
                message_id(&finding.cause).is_in(CHAIN_MESSAGES)
                    || finding.lead.is_none()
                    || message_id(&finding.cause) == id::cause_awaiting_health
            };
            unserved.filter(|finding| !(gap.as_ref().is_some_and(is_drain) && is_wait(finding))).or(gap)
        }
        _ => None,
    }
}

fn refused_port(attempt: &Attempt<'_>) -> Option<u16> {
    attempt.hop(id::why_hop_not_listening)?.argument("port")?.to_string().parse().ok()
}

fn closed_port(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    if let Some(hop) = attempt.hop(id::why_hop_loopback_only) {
        return ports::loopback_only(cx, server(cx, attempt)?, hop.argument("port")?.to_string().parse().ok()?);
    }
    let backend = server(cx, attempt)?;
    let port = refused_port(attempt)?;
    let client = if let RequestSource::Container(at) = attempt.from { cx.container_at(at) } else { None };
    early_traffic(cx, attempt).or_else(|| match client {
        Some((_, proxy)) if attempt.for_another && proxy.proxy().is_some() => {
            ports::closed_to_proxy(cx, proxy, backend, port)
        }
        _ => ports::closed(cx, backend, port),
    })
}

/// A container refused a connection on a port that it has opened since.
pub(super) fn early_traffic(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let (container, port) = (server(cx, attempt)?, refused_port(attempt)?);
    let service = cx.owner(container).filter(|_| container.health.is_none() && container.listens(u32::from(port)))?;
    let guess = container.has_guessed_start().then(|| t!(evidence_time_to_listen, time = container.time_to_listen()));
    let finding = Finding::note(t!(cause_traffic_before_ready, service = service.name(), port)).fact(guess);
    Some(finding.advise(Advice::edit(t!(next_add_health_check), [service])).run(cx.inspect(service)))
}

/// The packet went to a task that was stopping or had exited.
fn backend_gone(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let (DropCause::Stops(id) | DropCause::Ended(id)) = attempt.cause()? else { return None };
    let service = cx.services().find(|service| cx.tasks(service).any(|task| task.id == id))?;
    let failing = service::reason(cx, service).filter(|finding| finding.severity == Severity::Error);
    failing.or_else(|| lost_during_update(cx, service))
}

fn ipv6(_: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    attempt.hop(id::why_hop_ipv6).map(|_| {
        Finding::error(t!(cause_ipv6_localhost)).advise(Advice::outside(t!(next_use_ipv4))).run("look net".to_owned())
    })
}

fn idle_timeout(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let timeout = attempt.hop(id::why_hop_idle_timeout)?.argument("timeout")?;
    let server =
        cx.services().find(|service| service.endpoint.vips.iter().any(|vip| vip.address == Some(attempt.to.0)));
    let removal = server.map(|service| Effect::Stops(service.name().clone()));
    Some(
        Finding::error(t!(cause_idle_timeout, timeout))
            .advise(Advice::change(t!(next_keepalive), removal))
            .run("look net".to_owned()),
    )
}

fn oversized(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    attempt.hop(id::why_hop_mtu_exceeded)?;
    let used = server(cx, attempt)?.task()?.networks.iter().map(|each| &each.network);
    let mut used = used.filter(|each| {
        each.subnet_of(attempt.to.0).is_some() || (each.spec.ingress && attempt.hop(id::why_hop_published).is_some())
    });
    Some(used.find_map(|each| network::mtu_too_large(cx, each))?.rated(Severity::Error))
}

fn overlapping_subnet(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let name = attempt.hop(id::why_hop_subnet_overlap)?.argument("network")?.to_string();
    Some(network::covers_hosts(cx, cx.networks().find(|each| **each.name() == *name)?)?.rated(Severity::Error))
}

fn no_gateway(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let (RequestSource::Container(at), _) = (attempt.from, attempt.hop(id::why_hop_no_gateway)?) else { return None };
    let service = cx
        .owner(cx.container_at(at)?.1)
        .filter(|service| cx.networks_of(service).iter().any(|each| each.spec.internal))?;
    Some(Finding::error(t!(cause_internal_network, name = service.name())).run(cx.inspect(service)))
}

/// The packet was sent to an overlay address that is out of reach, or that belonged to an earlier task.
fn stale_address(cx: &Context<'_>, attempt: &Attempt<'_>) -> Option<Finding> {
    let address = attempt.to.0;
    let overlay = cx.networks().find(|each| each.subnet_of(address).is_some())?;
    let holds =
        |attachments: &[crate::swarm::object::Attachment]| attachments.iter().any(|each| each.address == Some(address));
    let sender = match attempt.from {
        RequestSource::Container(at) => Some(cx.container_at(at)?),
        _ => None,
    };
    let is_attached = sender.is_some_and(|(host, own)| {
        !own.runs() || host.engine.interfaces(own).iter().any(|each| each.key == Some(overlay.key))
    });
    if !is_attached {
        let finding = Finding::error(t!(cause_overlay_address, address, network = overlay.name()));
        return Some(finding.advise(Advice::outside(t!(next_use_published_port))).run(cx.manager("docker service ls")));
    }
    let (host, _) = sender?;
    if let Some(service) = cx.services().find(|service| holds(&service.endpoint.vips)) {
        let running = cx.running(service);
        let gossip = || running.iter().find_map(|(other, _)| network::gossip_between(cx, host, other));
        return if running.is_empty() { Some(service::reason(cx, service)?.rated(Severity::Error)) } else { gossip() };
    }
    let is_live = |task: &&Arc<crate::swarm::object::Task>| !task.status.state.is_terminal() && holds(&task.networks);
    if let Some(task) = cx.state?.tasks.values().find(is_live) {
        return network::gossip_between(cx, host, cx.host_of(task)?);
    }
    if let Some(service) = cx.services().find(|own| change::earlier(cx, own).any(|old| holds(&old.endpoint.vips))) {
        let cause = t!(cause_vip_released, address, service = service.name(), network = overlay.name());
        return Some(Finding::error(cause).run(cx.inspect(service)));
    }
    change::removal(cx, |old| holds(&old.endpoint.vips)).or_else(|| {
        attempt.hop(id::why_hop_unknown_peer)?;
        let finding = Finding::error(t!(cause_stale_address, address, network = overlay.name()));
        Some(finding.advise(Advice::outside(t!(next_resolve_again))).run("look net".to_owned()))
    })
}

/// Explains an echo request that took `steps` and got no reply, by the rules for any packet.
pub(in crate::observe::why::rules) fn lost_echo(
    cx: &Context<'_>,
    from: RequestSource,
    to: Ipv4Addr,
    steps: &[Step],
) -> Option<Finding> {
    let attempt = Attempt { from, to: (to, 0), backend: None, steps, for_another: false };
    let found = RULES.iter().find_map(|rule| rule(cx, &attempt));
    found.or_else(|| Some(Finding::error(last_hop(steps.last()?, t!(cause_no_reply)))))
}
