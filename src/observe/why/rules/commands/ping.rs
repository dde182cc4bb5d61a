//! Rules for a failed `ping`. Echo requests leave no trace, so the packet is followed again.

use crate::i18n::t;
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::explanation::Line;
use crate::observe::why::base::finding::{Finding, between};
use crate::observe::why::rules::networking::network;
use crate::observe::why::rules::requests::{packet, request};
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::path::{PacketOutcome, RequestSource};
use crate::swarm::network::record::Endpoint;
use crate::swarm::world::dataplane::follow;
use std::net::Ipv4Addr;

/// Diagnoses a `ping` that failed after the last request.
pub(in crate::observe::why) fn after_last_request(cx: &Context<'_>) -> Option<Finding> {
    let command = cx.commands.iter().rev().find(|command| command.output.contains("PING "))?;
    let is_newest = request::recent(cx).next().is_none_or(|trace| trace.begun < command.started);
    if !is_newest || !command.failed {
        return None;
    }
    diagnose(cx, command)
}

pub(super) fn diagnose(cx: &Context<'_>, command: &Command<'_>) -> Option<Finding> {
    let address: Ipv4Addr = between(between(command.output, "PING ", "\n")?, "(", ")")?.parse().ok()?;
    let host = cx.world.host(command.host);
    let is_named = |container: &&Container| {
        let names =
            |word: &String| **word == *container.name || (word.len() >= 4 && container.id.text().starts_with(word));
        container.runs() && command.words.iter().any(names)
    };
    let from = match host.engine.containers.values().find(is_named) {
        Some(container) if command.docker == "exec" => RequestSource::Container(Endpoint::new(host.id, container.id)),
        _ if command.docker.is_empty() => RequestSource::Host(host.id),
        _ => return Some(Finding::error(t!(cause_ping_untraced, address)).run("why".to_owned())),
    };
    let (outcome, walk) = follow(cx.world.hosts(), &cx.world.env, from, (address, 0), None, true);
    let steps = walk.steps.unwrap_or_default();
    if matches!(outcome, PacketOutcome::Taken { .. } | PacketOutcome::Echo) {
        let mtu = cx
            .networks()
            .filter(|each| each.subnet_of(address).is_some())
            .find_map(|each| network::mtu_too_large(cx, each));
        return Some(mtu.unwrap_or_else(|| Finding::note(t!(cause_ping_recovered, address))));
    }
    let finding = packet::lost_echo(cx, from, address, &steps)?;
    let rows = steps.iter().map(|step| vec![step.location.clone(), step.description.clone()]).collect();
    Some(finding.fact(t!(evidence_ping, address)).lines([Line::Path(rows)]))
}
