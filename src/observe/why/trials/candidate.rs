//! The repairs that are worth a trial: those of the findings, and the reversals of recent edits and of the faults in force.

use super::trial::Trials;
use crate::i18n::t;
use crate::observe::faults::{self, FaultId, FaultKind};
use crate::observe::why::assessment::Assessment;
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity};
use crate::observe::why::base::focus::Aspect;
use crate::observe::why::rules::advice::{caution, change, data};
use crate::observe::why::rules::services::{unarrived, update};
use crate::swarm::object::Service;
use crate::swarm::world::edits::{Edit, Edited};
use std::collections::BTreeSet;

/// Maximum number of edits, and of faults that no rule has noticed, whose reversal is proposed.
const MAX_REVERSALS: usize = 8;

/// Maximum number of faults whose repairs an answer names one by one.
const MAX_SPELLED_OUT: usize = 3;

/// How much a command disturbs, least first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Disruption {
    /// It repairs a host or a link, and changes no spec.
    Infrastructure,
    /// It restores an earlier setting, and replaces no task.
    InPlace,
    /// It replaces tasks with those of the present spec, which finishes a sound release.
    Resumption,
    /// It replaces tasks with those of an earlier spec, or moves them.
    Reversal,
    /// It takes the swarm to a state that it has not been in.
    Forward,
    /// It takes away replicas, services, members or readable data.
    Loss,
}

/// A command, with the findings or the edit that it belongs to.
#[derive(Clone, Debug)]
pub(super) struct Candidate<'a> {
    pub(super) command: String,
    pub(super) advice: Option<Advice>,
    pub(super) causes: Vec<Finding>,
    pub(super) reverses: Option<&'a Edit>,
    pub(super) disruption: Disruption,
}

impl<'a> Candidate<'a> {
    pub(super) fn new(command: String, advice: Option<Advice>, causes: Vec<Finding>) -> Self {
        let disruption = if caution::is_irreversible(&command) {
            Disruption::Loss
        } else if command.contains("docker service update -d --force ") && !command.contains("; ") {
            Disruption::Resumption
        } else if ["docker service ", "docker node ", "docker stack "].iter().any(|start| command.contains(start)) {
            Disruption::Forward
        } else {
            Disruption::Infrastructure
        };
        Self { command, advice, causes, reverses: None, disruption }
    }

    /// A finding's own command, if that changes something.
    pub(super) fn of(trials: &Trials<'_>, finding: &Finding) -> Option<Self> {
        let command = finding.command.clone().filter(|command| !trials.lab.is_query(command))?;
        Some(Self::new(command, finding.advice.clone().or_else(|| purpose(finding)), vec![finding.clone()]))
    }

    pub(super) fn repairs(&self, finding: &Finding) -> bool {
        self.causes.iter().any(|cause| finding.has_cause_of(cause))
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
            forms.extend(update.map(|command| (command, Some(Advice::command(t!(next_reverse_change))))));
            forms.extend(
                cx.update(service, &pin)
                    .map(|update| (format!("{}; sleep 5; {update}", self.command), self.advice.clone())),
            );
        }
        let mut candidates = Vec::new();
        for (command, advice) in forms {
            let advice = Some(advice.map_or_else(|| Advice::command(reason.clone()), |advice| advice.after(&reason)));
            candidates.push(Self { command, advice, ..self.clone() });
        }
        candidates
    }

    /// The way back from a release that is failing. Without its edit, nothing shows that a data store survives that.
    fn rollback(cx: &Context<'_>, service: &Service) -> Option<Self> {
        if caution::keeps_data(cx, service) {
            return None;
        }
        let command = update::way_back(cx, service)?;
        let causes = Vec::from_iter(unarrived::diagnosed(cx, service, cx.release(service)?));
        let candidate = Self::new(command, Some(Advice::command(t!(next_rollback))), causes);
        Some(Self { disruption: Disruption::Reversal, ..candidate })
    }

    /// A finding with the same command, such as a failed pull, says more than the status of the release.
    fn resumption(cx: &Context<'_>, assessment: &Assessment, service: &Service) -> Option<Self> {
        let (advice, command) = update::resumption(cx, service)?;
        let mut findings = assessment.ranked.iter().map(|entry| &entry.finding);
        let own = findings.find(|finding| finding.command.as_ref() == Some(&command)).cloned();
        let cause = own.or_else(|| update::status(cx, service));
        let candidate = Self::new(command, Some(advice), Vec::from_iter(cause));
        Some(Self { disruption: Disruption::Resumption, ..candidate })
    }

    /// The way back across several updates. Only its trial shows whether that spec serves.
    fn joint_reversal((edit, command): (&'a Edit, String)) -> Self {
        let advice = Some(Advice::command(t!(next_return_to_served)));
        Self { command, advice, causes: Vec::new(), reverses: Some(edit), disruption: Disruption::Reversal }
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
            Edited::Node { old, new } if new.spec.labels.len() > old.spec.labels.len() => Disruption::Reversal,
            _ => Disruption::InPlace,
        };
        let advice = match &edit.what {
            Edited::Node { old, new } if old.spec.labels == new.spec.labels => {
                Advice::command(t!(next_end_drain, node = cx.name(new.host)))
            }
            _ if command.contains("service rollback") => Advice::command(t!(next_rollback)),
            _ => Advice::command(t!(next_reverse_change)),
        };
        Some(Self { command, advice: Some(advice), causes: Vec::new(), reverses: Some(edit), disruption })
    }
}

/// What the command of a finding about a fault does, for the rules that give no advice.
fn purpose(finding: &Finding) -> Option<Advice> {
    let several = finding.faults.len() > 1;
    match finding.faults.first()?.kind() {
        FaultKind::Power => Some(Advice::command(t!(next_boot, several))),
        FaultKind::Pause => Some(Advice::command(t!(next_resume_daemon, several))),
        FaultKind::Daemon => Some(Advice::command(t!(next_start_daemon, several))),
        FaultKind::Interface => Some(Advice::command(t!(next_heal))),
        _ => None,
    }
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

    let failing = Vec::from_iter(cx.services().filter(|service| goal.contains(&Part::Tasks(service.name().clone()))));
    all.extend(failing.iter().filter_map(|service| Candidate::resumption(cx, assessment, service)));
    // An update whose request timed out can still be committed, and is then not among the edits.
    all.extend(failing.iter().filter_map(|service| Candidate::rollback(cx, service)));
    let affected = cx.services().filter(|service| goal.iter().any(|part| part.service() == Some(service.name())));
    all.extend(
        affected.flat_map(|service| change::joint_reversals(trials.cx, cx, service)).map(Candidate::joint_reversal),
    );

    let probed = assessment.probed.iter().filter(|probe| goal.contains(&Part::Clients(probe.subject.as_str().into())));
    let entries = assessment.ranked.iter().chain(probed).filter(|entry| entry.level >= Level::AtRisk);
    let findings = first.into_iter().chain(entries.map(|entry| &entry.finding));
    all.extend(findings.filter_map(|finding| Candidate::of(trials, finding)));
    let own = cx
        .faults()
        .iter()
        .filter(|fault| fault.hosts.iter().all(|host| cx.swarm.contains(*host)) || fault.kind.is_cut());
    let mut unnoticed = Vec::from_iter(own.map(|fault| Finding::of_fault(cx, fault)));
    unnoticed.retain(|fault| !all.iter().any(|candidate| candidate.repairs(fault)));
    all.extend(unnoticed.iter().take(MAX_REVERSALS).filter_map(|fault| Candidate::of(trials, fault)));
    all.extend(together(cx, &all));
    let mut seen = BTreeSet::new();
    all.retain(|candidate| seen.insert(candidate.command.clone()));
    for service in &trials.stalled_but_working {
        all.retain(|candidate| !caution::empties(cx, &candidate.command, service));
    }
    all.sort_by_cached_key(|candidate| (caution::data_losses(cx, &candidate.command), candidate.disruption));
    let with_pins = all.into_iter().flat_map(|candidate| candidate.pinned(cx).into_iter().chain([candidate]));
    with_pins.collect()
}

/// The repairs of hosts and links as one line, if there are several. `heal all` stands for those of many faults.
fn together<'a>(cx: &Context<'_>, candidates: &[Candidate<'_>]) -> Option<Candidate<'a>> {
    let heals_all = cx.faults().len() > MAX_SPELLED_OUT && faults::has_heal_all(cx.world);
    let mut commands = Vec::from_iter(heals_all.then_some("heal all"));
    let mut causes: Vec<Finding> = Vec::new();
    let mut repairs = Vec::from_iter(candidates.iter().filter(|it| it.disruption == Disruption::Infrastructure));
    // This is the order of `heal all`, in which a daemon finds its clock and its disk sound.
    repairs.sort_by_key(|it| it.causes.iter().flat_map(|cause| &cause.faults).map(FaultId::kind).max());
    // A new leader takes the tasks off the nodes that are still absent.
    repairs.sort_by_key(|it| cx.quorum.is_lost() && it.causes.iter().any(|cause| cause.severity == Severity::Outage));
    for candidate in repairs {
        let mut named = candidate.causes.iter().flat_map(|cause| &cause.faults);
        if !heals_all || !named.any(|id| cx.faults().iter().any(|fault| fault.id == *id)) {
            commands.extend(candidate.command.split("; "));
        }
        causes.extend(candidate.causes.iter().cloned());
    }
    let mut seen = BTreeSet::new();
    commands.retain(|command| seen.insert(*command));
    let advice = match &causes[..] {
        _ if heals_all || causes.iter().all(Finding::restores) => Some(Advice::command(t!(next_end_faults))),
        [first, others @ ..] if others.iter().all(|other| other.advice == first.advice) => first.advice.clone(),
        _ => Some(Advice::command(t!(next_each_cause))),
    };
    (heals_all || commands.len() > 1).then(|| Candidate::new(commands.join("; "), advice, causes))
}

/// The line that ends a finding's fault together with the other ones in force, if there are any.
pub(super) fn with_other_faults<'a>(trials: &Trials<'a>, now: &Assessment, finding: &Finding) -> Option<Candidate<'a>> {
    let mut all = propose(trials, trials.cx, now, Some(finding), &Parts::new()).into_iter();
    all.find(|candidate| {
        candidate.repairs(finding) && candidate.causes.iter().any(|other| !finding.has_cause_of(other))
    })
}
