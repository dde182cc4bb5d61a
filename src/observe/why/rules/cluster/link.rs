//! Rules about the links between the nodes of a swarm. Links that have the same fault share one finding.

use super::node;
use crate::i18n::t;
use crate::net::{HostId, Quality};
use crate::observe::faults::{FaultId, FaultKind, LinkSet, PoorLinks};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity};
use crate::observe::why::rules::networking::network;
use crate::swarm::network::DATA_PORT;
use crate::swarm::world::{DaemonState, Host};

/// Maximum number of findings of each kind.
const MAX_FINDINGS: usize = 8;

/// The faulty links, or those of one host, each with one of its ends.
pub(in crate::observe::why) fn faults<'a>(cx: &Context<'a>, only: Option<&Host>) -> Vec<(&'a Host, Finding)> {
    let flapping = LinkSet::flapping(cx.world);
    let flapping = flapping.iter().filter_map(|links| Some((subject(cx, links, only)?, flaps(cx, links))));
    let cut = cx.world.env.net.cuts().into_iter().filter(|(a, b)| is_asked(cx, (*a, *b), only));
    // The rules about nodes report a link whose loss has cut one off.
    let cut = cut
        .map(|(from, to)| (cx.world.host(from), cx.world.host(to)))
        .filter(|(from, to)| node::out_of_contact(cx, from).is_none() && node::out_of_contact(cx, to).is_none())
        .filter_map(|(from, to)| Some((from, network::obstacle(cx, from, to, DATA_PORT)?.rated(Severity::Warning))));
    let poor =
        cx.poor_links().iter().filter(|poor| poor.quality(cx.world) > Quality::Sound && !poor.links.is_down(cx.world));
    let poor =
        poor.filter_map(|poor| Some((subject(cx, &poor.links, only)?, finding(cx, poor).rated(Severity::Warning))));
    flapping.take(MAX_FINDINGS).chain(cut.take(MAX_FINDINGS)).chain(poor.take(MAX_FINDINGS)).collect()
}

fn is_asked(cx: &Context<'_>, (a, b): (HostId, HostId), only: Option<&Host>) -> bool {
    only.is_none_or(|host| host.id == a || host.id == b) && cx.swarm.contains(a) && cx.swarm.contains(b)
}

/// The host under which `why` lists these links, if the question concerns one of them.
fn subject<'a>(cx: &Context<'a>, links: &LinkSet, only: Option<&Host>) -> Option<&'a Host> {
    let (a, b) = links.pairs(cx.world.hosts().len()).into_iter().find(|ends| is_asked(cx, *ends, only))?;
    Some(match links {
        LinkSet::OfHost(host) => cx.world.host(*host),
        LinkSet::Between(_) => worker_first(cx.world.host(a), cx.world.host(b)).0,
    })
}

fn worker_first<'a>(one: &'a Host, other: &'a Host) -> (&'a Host, &'a Host) {
    if one.manages() && !other.manages() { (other, one) } else { (one, other) }
}

/// The link between two hosts keeps going down and up.
pub(in crate::observe::why::rules) fn flapping(cx: &Context<'_>, from: &Host, to: &Host) -> Option<Finding> {
    LinkSet::flapping(cx.world).iter().find(|links| links.contains(from.id, to.id)).map(|links| flaps(cx, links))
}

fn flaps(cx: &Context<'_>, links: &LinkSet) -> Finding {
    Finding::error(t!(cause_link_flaps, links = links.text(cx.world)))
        .naming([FaultId::Links(FaultKind::Flap, links.clone())])
        .advise(Advice::command(t!(next_heal)))
        .run(links.command(cx.world, "flap=off"))
}

/// The cut that drops packets from one host to another, with all its links.
pub(in crate::observe::why::rules) fn cut(cx: &Context<'_>, from: &Host, to: &Host) -> Finding {
    let fault = cx.faults().iter().find(|fault| fault.kind.is_cut() && fault.id.has_link(from.id, to.id));
    let mut cause = t!(cause_link_down, from = from.name, to = to.name);
    if let Some(fault) = fault.filter(|fault| fault.hosts.len() > 2) {
        cause = t!(answer_sentence, text = fault.description);
    }
    let partition = cx.partition().and_then(|partition| partition.between(from.id, to.id));
    let finding = partition.unwrap_or_else(|| Finding::error(cause).advise(Advice::command(t!(next_heal))));
    finding.naming(fault.map(|fault| fault.id.clone())).run("heal".to_owned())
}

/// The link between two running hosts is up, and has this quality or a worse one.
pub(in crate::observe::why) fn as_bad_as(cx: &Context<'_>, a: HostId, b: HostId, limit: Quality) -> Option<Finding> {
    let net = &cx.world.env.net;
    if net.quality(a, b) < limit || net.is_cut(a, b) || net.is_cut(b, a) {
        return None;
    }
    if [a, b].iter().any(|host| cx.world.host(*host).daemon == DaemonState::Off) {
        return None;
    }
    let own = cx.poor_links().iter().filter(|poor| poor.links.contains(a, b));
    Some(match own.max_by_key(|poor| poor.quality(cx.world)) {
        Some(poor) => finding(cx, poor),
        None => Finding::warning(t!(cause_poor_network, settings = PoorLinks::settings_of(net.link(a, b))))
            .run("look net".to_owned()),
    })
}

/// The link between two hosts loses every packet.
pub(in crate::observe::why::rules) fn dead(cx: &Context<'_>, from: &Host, to: &Host) -> Option<Finding> {
    as_bad_as(cx, from.id, to.id, Quality::Dead)
}

/// A slow or lossy link keeps two managers apart.
pub(super) fn unusable(cx: &Context<'_>, host: &Host, manager: &Host) -> Option<Finding> {
    if cx.world.link_carries_raft(host.id, manager.id) {
        return None;
    }
    as_bad_as(cx, host.id, manager.id, Quality::Lossy)
}

/// A link between running managers that delays their votes.
pub(super) fn delaying_election(cx: &Context<'_>) -> Option<Finding> {
    if !cx.world.env.rules.why_answers_in_full {
        return None;
    }
    let up = Vec::from_iter(cx.raft_members.iter().filter(|member| member.is_up()).map(|member| member.host.id));
    up.iter().find_map(|one| up.iter().find_map(|other| as_bad_as(cx, *one, *other, Quality::Unstable)))
}

/// A link that delays a node's heartbeats to a working manager.
pub(super) fn delaying_heartbeats(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    if !cx.world.env.rules.why_answers_in_full {
        return None;
    }
    cx.followers.iter().find_map(|member| as_bad_as(cx, host.id, member.host.id, Quality::Unstable))
}

pub(in crate::observe::why::rules) fn finding(cx: &Context<'_>, poor: &PoorLinks) -> Finding {
    let fault = poor.description(cx.world);
    let carries_heartbeats = match &poor.links {
        LinkSet::OfHost(_) => true,
        links => links.hosts().into_iter().any(|host| cx.world.host(host).manages()),
    };
    let finding = match poor.quality(cx.world) {
        Quality::Dead => Finding::error(t!(cause_dead_link, fault)),
        quality if quality >= Quality::Unstable && carries_heartbeats => Finding::warning(t!(cause_poor_link, fault)),
        _ => Finding::warning(t!(cause_poor_worker_link, fault)),
    };
    finding.naming([poor.id()]).advise(Advice::command(t!(next_heal))).run(poor.repair(cx.world))
}
