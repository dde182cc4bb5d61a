//! The commands that are worth a trial: those of the rules, and the reversals of recent changes and active faults.

use super::assessment::{self, Assessment, Level};
use super::context::Context;
use super::finding::Finding;
use super::focus::Aspect;
use super::harm::{Part, Parts};
use super::trial::Trials;
use super::{caution, change, data, network};
use crate::i18n::{Text, t};
use crate::observe::faults;
use crate::swarm::network::{DATA_PORT, GOSSIP_PORT};
use crate::swarm::world::SWARM_PORT;
use crate::swarm::world::edits::{Edit, Edited};
use std::collections::BTreeSet;

/// Maximum number of changes whose reversal is proposed.
const MAX_REVERSALS: usize = 8;

/// Maximum number of repairs that an answer names one by one.
const MAX_SPELLED_OUT: usize = 3;
pub(super) const HEAL_ALL: &str = "heal all";

/// How much a command disturbs, least first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Disruption {
    /// It repairs a host or a link, and changes no spec.
    Infrastructure,
    /// It restores an earlier setting, and replaces no task.
    InPlace,
    /// It replaces tasks with those of an earlier spec.
    Reversal,
    /// It takes the swarm to a state that it has not been in.
    Forward,
    /// It takes away replicas, services, members or readable data.
    Loss,
}

#[derive(Clone, Debug)]
pub(super) struct Candidate<'a> {
    pub(super) command: String,
    pub(super) advice: Option<Text>,
    pub(super) reverses: Option<&'a Edit>,
    pub(super) disruption: Disruption,
}

impl<'a> Candidate<'a> {
    pub(super) fn new(command: String, advice: Option<Text>) -> Self {
        // A rule heals two hosts, which can leave the rest of a partition in place.
        let command =
            if command.starts_with("heal ") && !command.starts_with(HEAL_ALL) { "heal".to_owned() } else { command };
        let advice = advice.or_else(|| purpose(&command));
        let disruption = if caution::is_irreversible(&command) {
            Disruption::Loss
        } else if ["docker service ", "docker node ", "docker stack "].iter().any(|start| command.contains(start)) {
            Disruption::Forward
        } else {
            Disruption::Infrastructure
        };
        Self { command, advice, reverses: None, disruption }
    }

    /// The forms of the command that also pin a service to its data, if it may move. One copy on which the scheduler
    /// chooses the right node does not show that it always will.
    pub(super) fn pinned(&self, cx: &Context<'_>) -> Vec<Self> {
        const UPDATE: &str = "docker service update -d";
        let Some((service, host)) = caution::needed_pin(cx, &self.command) else { return Vec::new() };
        let pin = data::pin_flag(cx, host);
        let reason = t!(next_pin_keeps_data, service = service.name(), node = host.name);
        let mut forms = Vec::new();
        if self.command.contains(UPDATE) {
            forms.push((self.command.replacen(UPDATE, &format!("{UPDATE} {pin}"), 1), self.advice.clone()));
        } else {
            // A rollback takes no flags, and flags cannot express every change.
            let update =
                change::rollback_flags(cx, service).and_then(|flags| cx.update(service, &format!("{pin} {flags}")));
            forms.extend(update.map(|command| (command, Some(t!(next_reverse_change)))));
            forms.extend(
                cx.update(service, &pin)
                    .map(|update| (format!("{}; sleep 5; {update}", self.command), self.advice.clone())),
            );
        }
        let mut candidates = Vec::new();
        for (command, advice) in forms {
            let advice = Some(Text::join([&reason].into_iter().chain(&advice), " "));
            candidates.push(Self { command, advice, ..*self });
        }
        candidates
    }

    fn reversal(cx: &Context<'_>, edit: &'a Edit) -> Option<Self> {
        let command = change::reversal(cx, edit)?;
        let disruption = match &edit.what {
            _ if change::data_access(cx, edit).is_some() => Disruption::Loss,
            Edited::Service { old, new } if change::replaces_tasks(old, new) => Disruption::Reversal,
            Edited::Service { old, new } => match change::scaling(old, new) {
                Some((0, _)) => return None,
                Some((from, to)) if from < to => Disruption::Loss,
                _ => Disruption::InPlace,
            },
            _ => Disruption::InPlace,
        };
        let advice = match &edit.what {
            Edited::Node { old, new } if old.spec.labels == new.spec.labels => {
                t!(next_end_drain, node = cx.name(new.host))
            }
            _ if command.contains("service rollback") => t!(next_rollback),
            _ => t!(next_reverse_change),
        };
        Some(Self { command, advice: Some(advice), reverses: Some(edit), disruption })
    }
}

/// What a command that ends a fault of a host or a link does, for the rules that give no advice.
fn purpose(line: &str) -> Option<Text> {
    let several = line.contains("; ");
    let mut purposes = line.split("; ").map(|command| match command.split(' ').collect::<Vec<_>>()[..] {
        ["boot", _] => Some(t!(next_boot, several)),
        ["resume", _] => Some(t!(next_resume_daemon, several)),
        [.., "start", "docker"] => Some(t!(next_start_daemon, several)),
        ["link", ..] | [.., "eth0", "up"] => Some(t!(next_heal)),
        _ => None,
    });
    let first = purposes.next()??;
    purposes.all(|other| other.as_ref() == Some(&first)).then_some(first)
}

/// The candidates in the state of `cx`, which is the lab's or a copy's, the least disruptive first.
pub(super) fn propose<'a>(
    trials: &Trials<'a>,
    cx: &Context<'_>,
    assessment: &Assessment,
    first: Option<&Finding>,
    goal: &Parts,
) -> Vec<Candidate<'a>> {
    let mut edits: Vec<&Edit> = trials.cx.world.env.edits().collect();
    // Asking for fewer replicas hides a shortage, but does not bring the number that a check wants.
    if trials.cx.focus.asks_about(Aspect::Count) {
        edits.retain(|edit| !change::is_scale_up(edit));
    }
    edits.sort_by_key(|edit| match &edit.what {
        Edited::Service { new, .. } => !goal.contains(&Part::Tasks(new.name().clone())),
        _ => false,
    });
    let reversals = edits.into_iter().filter_map(|edit| Candidate::reversal(cx, edit));
    let mut all: Vec<Candidate<'a>> = reversals.take(MAX_REVERSALS).collect();

    let failing = assessment.statuses.iter().filter(|status| goal.contains(&Part::Clients(status.name.clone())));
    let probed = assessment::probe_failures(cx, failing);
    let entries = assessment.ranked().into_iter().chain(&probed).filter(|entry| entry.level >= Level::AtRisk);
    for finding in first.into_iter().chain(entries.map(|entry| &entry.finding)) {
        let command = finding.command.clone().filter(|command| !trials.lab.is_query(command));
        // The advice of another finding would refer to a cause that the answer does not lead with.
        let advice = if Some(finding) == first { finding.advice.clone() } else { Some(t!(next_other_repair)) };
        all.extend(command.map(|command| Candidate::new(command, advice)));
    }
    all.extend(network_repairs(cx).into_iter().map(|command| Candidate::new(command, Some(t!(next_end_faults)))));

    let faults = all.iter().filter(|candidate| candidate.disruption == Disruption::Infrastructure);
    let mut together: Vec<&str> = faults.flat_map(|candidate| candidate.command.split("; ")).collect();
    let mut seen = BTreeSet::new();
    together.retain(|command| seen.insert(*command));
    if together.len() > 1 {
        all.push(Candidate::new(with_heal_all(cx, &together), Some(t!(next_end_faults))));
    }
    let mut seen = BTreeSet::new();
    all.retain(|candidate| seen.insert(candidate.command.clone()));
    all.sort_by_cached_key(|candidate| (caution::data_losses(cx, &candidate.command), candidate.disruption));
    let with_pins = all.into_iter().flat_map(|candidate| candidate.pinned(cx).into_iter().chain([candidate]));
    with_pins.collect()
}

/// Joins commands. If there are many, `heal all` takes the place of those that it covers.
fn with_heal_all(cx: &Context<'_>, commands: &[&str]) -> String {
    let line = commands.join("; ");
    let faults = faults::in_force(cx.world);
    let mut others = commands.to_vec();
    others.retain(|command| faults.iter().all(|fault| fault.repair != *command));
    if commands.len() - others.len() <= MAX_SPELLED_OUT || !faults::has_heal_all(cx.world) {
        return line;
    }
    // These would be repeated: an offset adds up, and a running daemon needs no start.
    others.retain(|command| !command.starts_with("clock ") && !command.ends_with("start docker"));
    others.insert(0, HEAL_ALL);
    others.join("; ")
}

/// The line that ends a finding's fault together with the other active ones, if there are any.
pub(super) fn with_other_faults<'a>(trials: &Trials<'a>, now: &Assessment, finding: &Finding) -> Option<Candidate<'a>> {
    let start = format!("{}; ", finding.command.as_ref()?);
    let mut all = propose(trials, trials.cx, now, Some(finding), &Parts::new()).into_iter();
    all.find(|candidate| {
        let ends_it = candidate.command.starts_with(&start) || candidate.command.starts_with(HEAL_ALL);
        candidate.disruption == Disruption::Infrastructure && ends_it
    })
}

/// The repairs of the cut links, of Swarm's blocked ports and of each link's MTU, whether or not a rule has noticed them.
fn network_repairs(cx: &Context<'_>) -> Vec<String> {
    let net = &cx.world.env.net;
    let narrow = cx.poor_links().iter().filter(|poor| poor.limits_mtu());
    let widened = narrow.take(MAX_REVERSALS).map(|poor| poor.repair(cx.world));
    let blocked = net.blocked().filter(|(_, port)| [SWARM_PORT, GOSSIP_PORT, DATA_PORT].contains(port));
    let firewalls = blocked.take(MAX_REVERSALS).map(|(host, port)| network::firewall(cx, &[cx.world.host(host)], port));
    let opened = firewalls.filter_map(|finding| finding.command);
    let is_cut = faults::in_force(cx.world).iter().any(|fault| fault.kind.is_cut());
    is_cut.then(|| "heal".to_owned()).into_iter().chain(widened).chain(opened).collect()
}
