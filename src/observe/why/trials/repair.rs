//! Decides the next step of an answer by trials. The cause and its evidence need none of this.
//!
//! The cause that leads an answer must match the advised line. If the first finding names a fault, the line ends that
//! fault. Otherwise the line must contain the finding's own command, or reverse an edit with which the finding goes
//! away. If it does neither, the cause of the line's first command leads instead. Without a `Sandbox` in the question,
//! the answer keeps the rule's untried command.

use super::candidate::{self, Disruption};
use super::checking::{assess, checked, own_candidate};
use super::forecast::Forecast;
use super::plan::{self, Plan};
use super::reading::{self, names};
use super::search::Search;
use super::trial::{Trial, Trials};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::assessment::status::Serving;
use crate::observe::why::assessment::{Assessment, Entry, Tone};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Alternative, Finding, Level};
use crate::observe::why::rules::advice::change::{self, DataAccess};
use crate::observe::why::rules::services::update;
use crate::swarm::world::FaultRole;
use crate::swarm::world::edits::{Edit, Edited};

/// The finding that an answer leads with, and what else the trials have shown.
pub(in crate::observe::why) struct Advised {
    pub(in crate::observe::why) finding: Finding,
    /// The causes of the other commands in its line, and the finding whose place it has taken.
    pub(in crate::observe::why) others: Vec<Finding>,
    /// The state of the copy after its repair, if that was a single one.
    later: Option<Assessment>,
    pub(in crate::observe::why) forecast: Forecast,
}

impl Advised {
    pub(super) fn new(finding: Finding, later: Option<Assessment>) -> Self {
        Self { finding, others: Vec::new(), later, forecast: Forecast::default() }
    }

    pub(in crate::observe::why) fn with_others(self, others: Vec<Finding>) -> Self {
        Self { others, ..self }
    }

    pub(super) fn observed(self, observation: impl Into<Option<Text>>) -> Self {
        Self { finding: self.finding.observed(observation), ..self }
    }

    /// Says that the search has ended early, unless the advice already says that it was not tried.
    fn out_of_budget(self) -> Self {
        let is_said = self.finding.observations.contains(&t!(trial_not_tried));
        self.observed((!is_said).then(|| t!(trial_out_of_budget)))
    }

    /// Whether an entry went away with the cause. A fault is a cause of its own.
    pub(in crate::observe::why) fn has_effect(&self, entry: &Entry) -> bool {
        entry.finding.faults.is_empty()
            && self.later.as_ref().is_some_and(|later| !later.has(&entry.subject, &entry.finding))
    }
}

/// Tries the repair of a finding about a subject, and others if that is not enough. `is_asked` selects the parts to repair.
pub(in crate::observe::why) fn advise(
    cx: &Context<'_>,
    assessment: &Assessment,
    (subject, finding): (&str, Finding),
    is_asked: &dyn Fn(&Part) -> bool,
) -> Advised {
    let Some(lab) = cx.lab else { return Advised::new(finding, None) };
    let trials = Trials::new(cx, lab, assessment);
    // Data that is already left behind only limits the repairs: none may leave more.
    let advised = decide(&trials, assessment, (subject, finding), &|part| is_asked(part) && !part.is_data());
    Advised { forecast: trials.forecast.take(), ..advised }
}

fn decide<'a>(
    trials: &'a Trials<'a>,
    assessment: &Assessment,
    (subject, finding): (&str, Finding),
    is_asked: &dyn Fn(&Part) -> bool,
) -> Advised {
    let cx = trials.cx;
    let now = trials.expected.harm(cx, &assessment.statuses);
    let goal = now.parts().filter(|part| is_asked(part) && !trials.traffic_ends()).cloned().collect();
    let mut search = Search::new(trials, goal, now);
    if search.goal.is_empty() {
        return checked(&mut search, assessment, finding);
    }
    let Ok(alone) = trials.run("", &search.goal) else {
        return checked(&mut search, assessment, finding).out_of_budget();
    };
    let (later, mut harm) = trials.examine(&alone, |cx| {
        trials.forecast.borrow_mut().note_stalls(cx);
        let later = Assessment::new(cx);
        let harm = trials.expected.harm(cx, &later.statuses);
        (later, harm)
    });
    harm.merge(&alone.harm);
    trials.forecast.borrow_mut().compare(assessment, &later);
    let failing: Parts = harm.parts().filter(|part| is_asked(part) || **part == Part::FlappingLink).cloned().collect();
    let mut lost = search.worsened(&harm);
    lost.retain(Part::is_data);
    search.tolerated.merge(&harm);
    if failing.is_empty() && finding.is_data_loss {
        // A server that comes back without its data has not recovered.
        return checked(&mut search, assessment, finding);
    }
    if failing.is_empty() {
        let loss = (!lost.is_empty()).then(|| t!(trial_data_left, parts = names(&lost)));
        return recovers_alone(&mut search, assessment, &alone, later, finding).observed(loss);
    }
    if later.is_only_changing(&failing) {
        return checked(&mut search, assessment, finding).observed(t!(trial_still_changing, time = alone.length()));
    }
    let mut harmed = search.goal.clone();
    for status in assessment.statuses.iter().filter(|status| status.serving == Serving::All) {
        harmed.remove(&Part::Clients(status.name.clone()));
    }
    search.goal.extend(failing.iter().cloned());
    let result = search.repair(candidate::propose(trials, cx, assessment, Some(&finding), &search.goal));
    // Only a change that is under way looks as if waiting could help. The sentence of an update says why it does not.
    let is_foreseen = trials.forecast.borrow().has_error(&failing);
    let unrepaired = (assessment.level == Level::Changing && !is_foreseen)
        .then(|| t!(trial_alone_fails, time = alone.length(), parts = names(&failing)));
    let is_out_of_budget = result.is_err();
    if let Ok(Some(mut plan)) = result {
        if !include_fault(&mut search, &mut plan, &finding) {
            return checked(&mut search, assessment, finding);
        }
        let mut chosen = cause_of(trials, assessment, &plan, (subject, finding));
        chosen.finding.alternative = alternative(&mut search, &plan, &chosen.finding);
        return with_plan(&search, &harmed, &plan, chosen).observed(unrepaired);
    }
    let advised = match search.partial_repair(&failing, &finding) {
        Some(plan) => with_plan(&search, &harmed, plan, cause_of(trials, assessment, plan, (subject, finding))),
        // A request that the swarm was never meant to serve needs no repair.
        None if assessment.level == Level::Healthy => return checked(&mut search, assessment, finding),
        None => {
            // The answer for a fault says what its repair leaves broken.
            let is_repair = finding.restores() && own_candidate(&search, &finding).is_some();
            let others = (search.count > 0 && !is_repair).then(|| t!(trial_nothing_worked, count = search.count));
            checked(&mut search, assessment, finding).observed(unrepaired).observed(others)
        }
    };
    if is_out_of_budget { advised.out_of_budget() } else { advised }
}

/// Starts a plan with the repair of a finding's fault, unless it has that. False if the plan then fails.
fn include_fault<'a>(search: &mut Search<'a>, plan: &mut Plan<'a>, finding: &Finding) -> bool {
    if finding.faults.is_empty() || plan.repairs(finding) {
        return true;
    }
    let Some(own) = own_candidate(search, finding) else { return true };
    let steps = [&[(Duration::ZERO, own)], &plan.steps[..]].concat();
    // Only the fault may have made it necessary to resume a release.
    if let [earlier @ .., (_, last)] = &steps[..]
        && earlier.len() > 1
        && last.disruption == Disruption::Resumption
        && search.adopt(plan, earlier.to_vec())
    {
        return true;
    }
    search.adopt(plan, steps)
}

/// The finding that a plan belongs to. That is `first` if one of the commands is its own, or if it went away with the
/// reversal of an edit.
fn cause_of(trials: &Trials<'_>, now: &Assessment, plan: &Plan<'_>, (subject, first): (&str, Finding)) -> Advised {
    let later = assess(trials, &plan.trial);
    let is_gone = |subject: &str, finding: &Finding| later.as_ref().is_none_or(|later| !later.has(subject, finding));
    let mut others = Vec::from_iter(plan.steps.iter().flat_map(|(_, step)| step.causes.iter().cloned()));
    others.retain(|other| !first.has_cause_of(other));
    let reverses = !plan.edits.is_empty() || plan.steps.iter().any(|(_, step)| step.causes.is_empty());
    let mut finding = first;
    if !(plan.repairs(&finding) || (reverses && is_gone(subject, &finding))) {
        let mut entries = now.ranked.iter().chain(&now.probed).filter(|entry| entry.level > Level::Healthy);
        let ended = entries.find(|entry| reverses && is_gone(&entry.subject, &entry.finding));
        if let Some(cause) = plan.steps[0].1.causes.first().or(ended.map(|entry| &entry.finding)) {
            others.retain(|other| !cause.has_cause_of(other));
            let replaced = std::mem::replace(&mut finding, cause.clone());
            let is_effect = replaced.faults.is_empty() && !finding.faults.is_empty() && is_gone(subject, &replaced);
            if is_effect && replaced.lead.is_none() && finding.lead.is_none() {
                // It says why the fault does harm, as when no other node has room.
                finding = finding.after(replaced.summary()).lines(replaced.evidence);
            } else {
                others.push(replaced);
            }
        }
    }
    for other in others.iter_mut().filter(|other| other.faults.is_empty() && !now.has("", other)) {
        other.lead = Some(t!(trial_found_later));
    }
    let is_single_repair = plan.steps.len() == 1 && plan.edits.len() <= 1;
    let later = if is_single_repair { later } else { None };
    Advised::new(finding, later).with_others(others)
}

/// Advises waiting, unless the cause is still there `later`.
fn recovers_alone(
    search: &mut Search<'_>,
    now: &Assessment,
    alone: &Trial,
    later: Assessment,
    finding: Finding,
) -> Advised {
    let time = alone.recovery(&search.goal);
    // An update that Swarm rolls back has ended, but is not complete.
    let is_rolled_back = search.trials.forecast.borrow().has_error(&search.goal);
    let seen = if finding.level == Some(Level::Changing) && !is_rolled_back {
        Some(t!(trial_settles_alone, time))
    } else {
        let readings = reading::recovery(search, alone, &search.goal);
        readings.map(|readings| t!(trial_recovers_alone, readings, parts = names(&search.goal), time))
    };
    let wait = format!("wait {}", time.max(alone.steady_since()));
    // That a release was rolled back stays true, but Swarm is still restoring its tasks.
    if update::is_rollback_report(&finding) && own_candidate(search, &finding).is_none() {
        return Advised::new(finding.instead(Advice::question(t!(next_only_wait)), wait), None).observed(seen);
    }
    if later.entries.iter().any(|entry| entry.finding.has_cause_of(&finding)) {
        // With an intermittent fault, the last surveys may only have been lucky.
        let is_lasting = !alone.has_relapsed(&search.goal);
        let is_noticed = now.services.tone > Tone::Good || search.goal.contains(&Part::ControlPlane);
        return checked(search, now, finding).observed(seen.filter(|_| is_lasting && is_noticed));
    }
    // A fault that has a repair does not end by itself, although its rule may fall silent.
    if !finding.faults.is_empty() && own_candidate(search, &finding).is_some() {
        return checked(search, now, finding).observed(seen);
    }
    if finding.advice.is_some() && finding.wait().is_none() && own_candidate(search, &finding).is_none() {
        return Advised::new(finding, Some(later)).observed(seen);
    }
    let finding = finding.instead(Advice::question(t!(next_only_wait)), wait);
    Advised::new(finding, Some(later)).observed(seen).observed(alone.cost())
}

/// The rule's own advice as a way to keep the change that a repair reverses. Its command must work too.
fn alternative<'a>(search: &mut Search<'a>, plan: &Plan<'a>, finding: &Finding) -> Option<Alternative> {
    let [(_, step)] = &plan.steps[..] else { return finding.alternative.clone() };
    let own = own_candidate(search, finding);
    let command = own.as_ref().map(|own| own.command.clone()).or_else(|| finding.command.clone());
    if [&command, &finding.command].into_iter().flatten().any(|command| *command == step.command)
        || finding.alternative.is_some()
    {
        return finding.alternative.clone();
    }
    if finding.is_setting || finding.level == Some(Level::Changing) {
        return None;
    }
    let advice = finding.advice.clone()?;
    let keeps_change = matches!(step.reverses, Some(Edit { what: Edited::Service { .. }, .. }));
    match own {
        Some(own) if keeps_change => drop(search.attempt(vec![(Duration::ZERO, own)]).ok()??),
        None if keeps_change || step.disruption == Disruption::Infrastructure => {}
        _ => return None,
    }
    Some(Alternative { heading: t!(answer_alternative), advice, command })
}

/// Makes a plan the next step, and names the changes that it reverses. `harmed` are the parts that suffer already.
fn with_plan(search: &Search<'_>, harmed: &Parts, plan: &Plan<'_>, advised: Advised) -> Advised {
    let Advised { mut finding, others, later, .. } = advised;
    let cx = search.trials.cx;
    let left = plan.trial.harm.among(&search.goal);
    let edits = &plan.edits;
    let ends_fault = plan.steps.iter().any(|(_, step)| step.disruption == Disruption::Infrastructure);
    if let [edit] = edits[..]
        && left.is_empty()
        && !ends_fault
        && !finding.is_guess()
        && !has_later_fault(cx, edit)
    {
        finding.change = change::sentence(cx, edit);
    }
    // A partial repair may concern another problem than the finding's.
    if left.is_empty() {
        finding.reversed = edits.iter().filter_map(|edit| change::evidence(cx, edit)).collect();
        finding.reversed.dedup_by(|one, other| one.argument("command") == other.argument("command"));
    }
    let mut cautions = Vec::new();
    // A copy cannot show whether an older server still reads the data.
    for (service, access) in edits.iter().filter_map(|edit| change::data_access(cx, edit)) {
        if access == DataAccess::Certain {
            let finding =
                Finding { alternative: None, ..finding }.fact(t!(evidence_downgrade, service = service.name()));
            let has_command = own_candidate(search, &finding).is_some();
            return Advised::new(if has_command { finding.instead(None, cx.inspect(service)) } else { finding }, None);
        }
        cautions.push(t!(next_back_up_first, service = service.name()));
    }
    let advice = match &plan.steps[..] {
        [(_, step)] => step.advice.clone(),
        _ if !finding.faults.is_empty() => Some(Advice::command(t!(next_each_cause))),
        _ => Some(Advice::command(t!(next_sequence))),
    };
    let advice = advice.map(|advice| cautions.iter().rev().fold(advice, Advice::after));
    let reminder = edits.iter().any(|edit| change::is_deploy(cx, edit)).then(|| change::stack_file_reminder(&finding));
    finding.observations.extend(reading::success(search, harmed, plan));
    if finding.restores() && left.is_empty() {
        let broken = Parts::from_iter(later.iter().flat_map(Assessment::broken_services));
        finding = finding.observed(reading::unrepaired(&broken));
    }
    Advised::new(finding.instead(advice, plan::line(&plan.steps)), later).with_others(others).observed(reminder)
}

/// Whether a fault or a change of an image came after an edit. The problem may then have begun with that.
fn has_later_fault(cx: &Context<'_>, edit: &Edit) -> bool {
    let history = &cx.history;
    let mut later = history.faults().iter().filter(|index| history.records[**index].at > edit.at);
    later.any(|index| matches!(history.fault_role(*index), Some(FaultRole::Failure | FaultRole::Preparation)))
}
