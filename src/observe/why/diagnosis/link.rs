//! Rules about the links between the nodes of a swarm.

use super::context::Context;
use super::finding::{Finding, Severity};
use super::{network, node};
use crate::engine::Duration;
use crate::i18n::t;
use crate::net::{HostId, LinkSpec, Quality};
use crate::swarm::network::DATA_PORT;
use crate::swarm::world::Host;

/// Maximum number of links that are reported of each kind.
const MAX_LINKS: usize = 8;

/// The faulty links, or those of one host, each with one of its ends.
pub(super) fn faults<'a>(cx: &Context<'a>, only: Option<&Host>) -> Vec<(&'a Host, Finding)> {
    let (env, net) = (&cx.world.env, &cx.world.env.net);
    let ends = |a: HostId, b: HostId| {
        let is_asked = only.is_none_or(|host| host.id == a || host.id == b);
        (is_asked && cx.swarm.contains(a) && cx.swarm.contains(b)).then(|| (cx.world.host(a), cx.world.host(b)))
    };
    let flapping = env.flaps.pairs().filter_map(|(a, b)| ends(a, b)).map(|(from, to)| {
        let finding = Finding::error(t!(cause_link_flaps, from = from.name, to = to.name));
        (from, finding.run(format!("link {} {} flap=off", from.name, to.name)))
    });
    // The rules about nodes report a link whose loss has cut one off.
    let is_in_contact = |host: &Host| node::out_of_contact(cx, host).is_none();
    let cut = net.cuts().into_iter().filter_map(|(a, b)| ends(a, b));
    let cut = cut
        .filter(|(from, to)| is_in_contact(from) && is_in_contact(to))
        .filter_map(|(from, to)| Some((from, network::obstacle(cx, from, to, DATA_PORT)?.rated(Severity::Warning))));
    let poor =
        net.own_links().filter(|(a, b, link)| a < b && *link != net.default_link() && link.quality() > Quality::Sound);
    let poor = poor.filter_map(|(a, b, link)| {
        let (one, other) = ends(a, b)?;
        let (from, to) = if one.manages() && !other.manages() { (other, one) } else { (one, other) };
        if let Some(finding) = dead(cx, from, to) {
            return Some((from, finding.rated(Severity::Warning)));
        }
        Some((from, poor_link(cx, from, to, link)))
    });
    flapping.take(MAX_LINKS).chain(cut.take(MAX_LINKS)).chain(poor.take(MAX_LINKS)).collect()
}

/// The link between two hosts loses every packet. Both ends get the same finding.
pub(super) fn dead(cx: &Context<'_>, from: &Host, to: &Host) -> Option<Finding> {
    if cx.world.env.net.quality(from.id, to.id) != Quality::Dead {
        return None;
    }
    let one = cx.name(from.id.min(to.id));
    let other = cx.name(from.id.max(to.id));
    Some(Finding::error(t!(cause_dead_link, one, other)).run(format!("link {one} {other} loss=0%")))
}

/// A link between running managers that delays their votes.
pub(super) fn delaying_election(cx: &Context<'_>) -> Option<Finding> {
    if !cx.world.env.rules.why_answers_in_full {
        return None;
    }
    let up = Vec::from_iter(cx.raft_members.iter().filter(|member| member.is_up()).map(|member| member.host));
    for (index, one) in up.iter().enumerate() {
        for other in &up[index + 1..] {
            if let Some(finding) = delaying(cx, one, other) {
                return Some(finding);
            }
        }
    }
    None
}

/// The link between two managers is too slow or too lossy for Raft.
pub(super) fn unusable(cx: &Context<'_>, host: &Host, manager: &Host) -> Option<Finding> {
    if cx.world.env.net.quality(host.id, manager.id).carries_raft() {
        return None;
    }
    let (from, to) = in_order(host, manager);
    delaying(cx, from, to)
}

/// A link that delays a node's heartbeats to a working manager.
pub(super) fn delaying_heartbeats(cx: &Context<'_>, host: &Host) -> Option<Finding> {
    if !cx.world.env.rules.why_answers_in_full {
        return None;
    }
    let managers = cx.followers.iter().filter(|member| member.host.id != host.id);
    managers.map(|member| in_order(host, member.host)).find_map(|(from, to)| delaying(cx, from, to))
}

/// The ends of a link in the order of [`faults`], so that an answer names it once.
fn in_order<'a>(host: &'a Host, manager: &'a Host) -> (&'a Host, &'a Host) {
    if host.manages() && manager.id < host.id { (manager, host) } else { (host, manager) }
}

/// The settings of a link delay or drop heartbeats.
fn delaying(cx: &Context<'_>, from: &Host, to: &Host) -> Option<Finding> {
    let link = cx.world.env.net.link(from.id, to.id);
    if link.quality() < Quality::Unstable {
        return None;
    }
    dead(cx, from, to).or_else(|| Some(poor_link(cx, from, to, link)))
}

/// The jitter of a link, if it exceeds that of the others.
fn added_jitter(cx: &Context<'_>, link: LinkSpec) -> Option<Duration> {
    let env = &cx.world.env;
    (env.rules.why_answers_in_full && link.jitter > env.net.default_link().jitter).then_some(link.jitter)
}

fn poor_link(cx: &Context<'_>, one: &Host, other: &Host, link: LinkSpec) -> Finding {
    let (from, to) = (&one.name, &other.name);
    let default = cx.world.env.net.default_link();
    let mut latency = link.latency.to_string();
    let mut repair = format!("link {from} {to} loss=0% latency={}", default.latency);
    if let Some(jitter) = added_jitter(cx, link) {
        latency += &format!("–{}", link.latency + jitter);
        repair += &format!(" jitter={}", default.jitter);
    }
    let percent = (f64::from(link.loss_per_million) / 10_000.0).to_string();
    let cause = match other.manages() && link.quality() >= Quality::Unstable {
        true => t!(cause_poor_link, from, to, percent, latency),
        false => t!(cause_poor_worker_link, from, to, percent, latency),
    };
    Finding::warning(cause).run(repair)
}
