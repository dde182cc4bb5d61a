//! The one order of causes, for the banner, `why`, a failed check and a lesson's trial.

use super::status::{ServiceStatus, Serving};
use super::{Entry, Topic};
use crate::i18n::{MessageId, id};
use crate::observe::faults::{FaultId, FaultKind};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity, message_id};
use std::collections::BTreeSet;

/// The causes that only say where a request ended, as it may between two crashes.
const SYMPTOMS: [MessageId; 3] = [id::cause_last_hop, id::cause_no_listener, id::cause_no_listener_unchecked];

/// The entries with distinct causes: what fails requests, and then the most harmful. `probed` explain the failed probes.
pub(super) fn rank(cx: &Context<'_>, entries: &[Entry], probed: &[Entry], statuses: &[ServiceStatus]) -> Vec<Entry> {
    let mut ranked = Vec::from_iter(entries.iter().filter(|entry| entry.finding.severity != Severity::Status));
    ranked.sort_by_key(|entry| entry.rank());
    let Some(&(mut first)) = ranked.first() else { return Vec::new() };
    // Data that is gone stays gone. It is stated first anyway, and must not take the place of a fault that has a repair.
    if first.finding.is(id::cause_data_lost) {
        let mut others = ranked.iter().filter(|entry| entry.subject != first.subject && !entry.finding.is_data_loss);
        first = others.find(|entry| entry.level >= Level::AtRisk || entry.is_attempt()).unwrap_or(&first);
    }
    first = harm_to_clients(cx, &ranked, probed, statuses, first).unwrap_or(first);
    if let Some(stranded) = ranked.iter().find(|entry| strands_data(&first.finding, &entry.finding)) {
        first = stranded;
    } else if first.finding.lead.is_none() && first.level > Level::Healthy {
        // The rules about nodes also say what the fault means for the swarm.
        let mut of_nodes = entries.iter().filter(|entry| matches!(entry.topic, Topic::Quorum | Topic::Node));
        let fuller = of_nodes.find(|entry| entry.finding.lead.is_some() && entry.finding.has_cause_of(&first.finding));
        first = fuller.unwrap_or(first);
    }
    let mut seen = BTreeSet::new();
    [first].into_iter().chain(ranked).filter(|entry| seen.insert(&entry.finding.cause)).cloned().collect()
}

/// Whether a fault has left a database without its data. Clients suffer from that, and its repair ends the fault too.
fn strands_data(fault: &Finding, effect: &Finding) -> bool {
    let Some((start, _)) = effect.command.as_ref().and_then(|line| line.split_once("; ")) else { return false };
    let is_about_data = effect.is(id::cause_volume_left_behind) || effect.is(id::cause_folder_left_behind);
    is_about_data && fault.command.as_deref() == Some(start)
}

/// Why requests fail, if `first` is not the reason.
fn harm_to_clients<'e>(
    cx: &Context<'_>,
    ranked: &[&'e Entry],
    probed: &'e [Entry],
    statuses: &[ServiceStatus],
    first: &Entry,
) -> Option<&'e Entry> {
    // A lossy link fails requests although the probes get through.
    let lossy = ranked.iter().copied().filter(|it| it.topic == Topic::Request && it.level >= Level::Degraded);
    let probed = probed.iter().chain(lossy.filter(|entry| !entry.finding.faults.is_empty()));
    let mut probed = probed.filter(|probe| !SYMPTOMS.contains(&message_id(&probe.finding.cause)));
    let is_confirmed = probed.clone().any(|probe| first.finding.has_cause_of(&probe.finding));
    if is_confirmed || (first.topic == Topic::Request && !first.is_attempt()) {
        return None;
    }
    let is_down =
        |entry: &Entry| statuses.iter().any(|own| *own.name == *entry.subject && own.serving == Serving::Nothing);
    // Without a leader, a node that returns gets no tasks. But the quorum alone must not read as the reason of an outage.
    if cx.leader.is_none() {
        return probed.find(|probe| {
            let faults = &probe.finding.faults;
            let mut hosts = faults.iter().flat_map(FaultId::hosts);
            let is_elsewhere = match faults[..] {
                [] => ranked.iter().any(|entry| entry.finding.cause == probe.finding.cause),
                _ => hosts.all(|host| !cx.votes(cx.world.host(host))),
            };
            faults.iter().any(|fault| fault.kind() == FaultKind::Port)
                || (is_elsewhere && is_down(probe) && cx.quorum.is_lost())
        });
    }
    let found = probed.find_map(|probe| match ranked.iter().find(|entry| entry.finding.has_cause_of(&probe.finding)) {
        Some(known) if known.level > Level::Changing => Some(*known),
        Some(known) => (known.level == Level::Healthy && known.finding.is_setting).then_some(probe),
        None if !probe.finding.faults.is_empty() => Some(probe),
        // A probe that no other rule confirms may only have met an effect of a fault, or of a service that is down.
        None => (first.finding.faults.is_empty() && first.level < Level::Down && is_down(probe)).then_some(probe),
    });
    // A rollout that has stopped the last task is no fault, but it does more harm than one that fails no request.
    let mut changes =
        ranked.iter().copied().filter(|entry| entry.level == Level::Changing && first.level == Level::AtRisk);
    found.or_else(|| {
        changes.find(|entry| is_down(entry) && cx.service(&entry.subject).is_some_and(|own| cx.is_rolling_out(own)))
    })
}
