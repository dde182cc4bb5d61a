//! Decides the next step of an answer by trials, and says what they showed. The cause and its evidence need none of this.

use super::assessment::{Assessment, Level, Tone};
use super::candidate::{self, Candidate, Disruption};
use super::change::{self, DataAccess};
use super::context::Context;
use super::finding::{Alternative, Finding, argument, message_id, shortened, some_texts};
use super::harm::{Part, Parts};
use super::plan::{self, Plan};
use super::search::Search;
use super::status::Serving;
use super::trial::{Abort, Sandbox, Trial, Trials};
use super::update;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::swarm::world::FaultRole;
use crate::swarm::world::edits::{Edit, Edited};

/// Replaces the next step of a finding with one that has been tried. `is_asked` selects the parts to repair.
pub(super) fn advise(
    cx: &Context<'_>,
    lab: &dyn Sandbox,
    assessment: &Assessment,
    finding: Finding,
    is_asked: &dyn Fn(&Part) -> bool,
) -> Finding {
    // Data that is already left behind only limits the repairs: none may leave more.
    let is_asked = |part: &Part| is_asked(part) && !matches!(part, Part::Data(_));
    let trials = Trials::new(cx, lab, assessment);
    let now = trials.expected.harm(cx, &assessment.statuses);
    let goal = now.parts().filter(|part| is_asked(part) && !trials.traffic_ends()).cloned().collect();
    let mut search = Search::new(&trials, goal, now);
    if search.goal.is_empty() {
        return checked(&mut search, assessment, finding);
    }
    let Ok(alone) = trials.run("", &search.goal) else {
        return checked(&mut search, assessment, finding).observed(t!(trial_out_of_budget));
    };
    let (later, mut harm) = trials.examine(&alone, |cx| {
        let later = Assessment::new(cx);
        let harm = trials.expected.harm(cx, &later.statuses);
        (later, harm)
    });
    harm.merge(&alone.harm);
    let failing: Parts = harm.parts().filter(|part| is_asked(part) || **part == Part::FlappingLink).cloned().collect();
    let mut lost = search.worsened(&harm);
    lost.retain(|part| matches!(part, Part::Data(_)));
    search.tolerated.merge(&harm);
    if failing.is_empty() && finding.is_data_loss {
        // A server that comes back without its data has not recovered.
        return checked(&mut search, assessment, finding);
    }
    if failing.is_empty() {
        let loss = (!lost.is_empty()).then(|| t!(trial_data_left, parts = names(&lost)));
        return recovers_alone(&mut search, assessment, &alone, &later, finding).observed(loss);
    }
    if later.is_only_changing(&failing) {
        return checked(&mut search, assessment, finding).observed(t!(trial_still_changing, time = alone.length()));
    }
    let mut harmed = search.goal.clone();
    for status in assessment.statuses.iter().filter(|status| status.serving == Serving::All) {
        harmed.remove(&Part::Clients(status.name.clone()));
    }
    search.goal.extend(failing.iter().cloned());
    let result = search.repair(candidate::propose(&trials, cx, assessment, Some(&finding), &search.goal));
    // Only a change that is under way looks as if waiting could help.
    let unrepaired = (assessment.level == Level::Changing)
        .then(|| t!(trial_alone_fails, time = alone.length(), parts = names(&failing)));
    if let Ok(Some(plan)) = &result {
        let alternative = alternative(&mut search, plan, &finding);
        let finding = Finding { alternative, ..finding };
        return advised(&search, &harmed, plan, finding).observed(unrepaired);
    }
    let finding = match search.partial_repair(&failing) {
        Some(plan) => advised(&search, &harmed, plan, finding),
        // A request that the swarm was never meant to serve needs no repair.
        None if assessment.level == Level::Healthy => return checked(&mut search, assessment, finding),
        None => {
            let others = (search.count > 0).then(|| t!(trial_nothing_worked, count = search.count));
            checked(&mut search, assessment, finding).observed(unrepaired).observed(others)
        }
    };
    finding.observed(result.is_err().then(|| t!(trial_out_of_budget)))
}

fn names(parts: &Parts) -> Text {
    // The services say more than the port through which they were asked.
    let has_clients = parts.iter().any(|part| matches!(part, Part::Clients(_)));
    let mut names = Vec::new();
    for name in parts.iter().filter(|part| !has_clients || !matches!(part, Part::Requests(_))).map(Part::name) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    some_texts(&names)
}

/// Advises waiting, unless the cause is still there `later`.
fn recovers_alone(
    search: &mut Search<'_>,
    now: &Assessment,
    alone: &Trial,
    later: &Assessment,
    finding: Finding,
) -> Finding {
    let time = alone.recovery(&search.goal);
    let seen = if finding.level == Some(Level::Changing) {
        t!(trial_settles_alone, time)
    } else {
        t!(trial_recovers_alone, parts = names(&search.goal), time)
    };
    if later.entries.iter().any(|entry| entry.finding.has_cause_of(&finding)) {
        // With an intermittent fault, the last surveys may only have been lucky.
        let is_lasting = !alone.has_relapsed(&search.goal);
        let is_noticed = now.services.tone > Tone::Good || search.goal.contains(&Part::ControlPlane);
        return checked(search, now, finding).observed((is_lasting && is_noticed).then_some(seen));
    }
    let finding = Finding { remaining: Some(cause_ids(later)), ..finding };
    if finding.advice.is_some() && own_candidate(search, &finding).is_none() {
        return finding.observed(seen);
    }
    finding.instead(t!(next_only_wait), format!("wait {time}")).observed(seen)
}

/// The finding's command, if it changes something, in a form that keeps data in reach.
fn own_candidate<'a>(search: &Search<'a>, finding: &Finding) -> Option<Candidate<'a>> {
    let command = finding.command.clone().filter(|command| !search.trials.lab.is_query(command))?;
    let plain = Candidate::new(command, finding.advice.clone());
    Some(plain.pinned(search.trials.cx).into_iter().next().unwrap_or(plain))
}

/// Tries a command that is not known to repair anything, and withdraws it if it fails or does lasting harm.
fn checked(search: &mut Search<'_>, now: &Assessment, finding: Finding) -> Finding {
    let Some(Candidate { mut command, mut advice, .. }) = own_candidate(search, &finding) else { return finding };
    let trials = search.trials;
    // An update that repairs nothing would leave a failing spec as the one to roll back to.
    let mut updated = plan::updated_services(trials.cx, &command).into_iter();
    if let Some(rollback) = updated.find_map(|service| update::way_back(trials.cx, service)) {
        command = rollback;
        advice = Some(t!(next_rollback));
    }
    let finding = finding.instead(advice, command.clone());
    trials.reserve();
    let earlier = search.take_trial(&command);
    let lacks_traffic = trials.is_overloaded && earlier.is_none();
    let result = earlier.map_or_else(|| trials.run(&command, &Parts::new()), Ok);
    let command = shortened(&command, 70);
    let trial = match result {
        Ok(trial) => trial,
        Err(Abort::NeedsInput) => return finding.observed(t!(trial_needs_input)),
        Err(Abort::OutOfBudget) => return finding.observed(t!(trial_not_tried)),
        Err(Abort::Failed(error)) => {
            return finding.instead(None, None).observed(t!(trial_failed, command, error = shortened(&error, 170)));
        }
    };
    let worsened = lasting_harm(search, &trial);
    if !worsened.is_empty() {
        // The harm may come from another fault: a frozen node does not learn that a restart has moved tasks.
        if let Some(all) = candidate::with_other_faults(trials, now, &finding) {
            return checked(search, now, finding.instead(all.advice, all.command));
        }
        return finding.instead(None, None).observed(t!(trial_worse, command, parts = names(&worsened)));
    }
    if lacks_traffic {
        return finding.observed(t!(trial_without_traffic));
    }
    let Some(remaining) = remaining_causes(trials, &trial) else { return finding };
    // A failed attempt leaves the assessment with any change, whether or not that helps.
    let was_found = now.entries.iter().any(|entry| entry.finding.cause == finding.cause && !entry.is_attempt());
    // So does a finding about a past event.
    let is_gone = was_found && !finding.is_past && !remaining.contains(&message_id(&finding.cause));
    let gain = trial.gain().or_else(|| is_gone.then(|| t!(trial_cause_gone, time = trial.length())));
    Finding { remaining: Some(remaining), ..finding }.observed(gain).observed(trial.cost())
}

/// The parts that a trial has certainly left worse off than doing nothing would.
fn lasting_harm(search: &mut Search<'_>, trial: &Trial) -> Parts {
    let harm = search.outcome(trial);
    if search.worsened(&harm).is_empty() {
        return Parts::new();
    }
    search.trials.reserve();
    let alone = search.trials.run("", &Parts::new());
    if let Ok(alone) = &alone {
        let unavoidable = search.outcome(alone);
        search.tolerated.merge(&unavoidable);
    }
    let can_tell = alone.is_ok() && trial.has_settled();
    let mut worsened = search.worsened(&harm);
    // Data that was left behind does not come back with time.
    worsened.retain(|part| can_tell || matches!(part, Part::Data(_)));
    worsened
}

/// The causes on a copy after its trial. Without a leader, most rules are quiet whatever is wrong.
fn remaining_causes(trials: &Trials<'_>, trial: &Trial) -> Option<Vec<&'static str>> {
    trials.examine(trial, |cx| cx.leader.is_some().then(|| cause_ids(&Assessment::new(cx))))
}

fn cause_ids(assessment: &Assessment) -> Vec<&'static str> {
    assessment.entries.iter().map(|entry| message_id(&entry.finding.cause)).collect()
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
fn advised(search: &Search<'_>, harmed: &Parts, plan: &Plan<'_>, mut finding: Finding) -> Finding {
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
        finding.reversed.dedup_by(|one, other| argument(one, "command") == argument(other, "command"));
    }
    let mut cautions = Vec::new();
    // A copy cannot show whether an older server still reads the data.
    for (service, access) in edits.iter().filter_map(|edit| change::data_access(cx, edit)) {
        if access == DataAccess::Certain {
            let finding =
                Finding { alternative: None, ..finding }.fact(t!(evidence_downgrade, service = service.name()));
            return if own_candidate(search, &finding).is_some() {
                finding.instead(None, cx.inspect(service))
            } else {
                finding
            };
        }
        cautions.push(t!(next_back_up_first, service = service.name()));
    }
    if plan.steps.len() == 1 && edits.len() <= 1 {
        finding.remaining = remaining_causes(search.trials, &plan.trial);
    }
    let advice = match &plan.steps[..] {
        _ if !left.is_empty() => Some(t!(next_partial, parts = names(&(&search.goal - &left)))),
        [(_, step)] if finding.outlasts_command() && step.advice == Some(t!(next_other_repair)) => {
            Some(t!(next_other_cause))
        }
        [(_, step)] => step.advice.clone(),
        _ => Some(t!(next_sequence)),
    };
    let advice = advice.map(|advice| Text::join(cautions.into_iter().chain([advice]), " "));
    let reminder = edits.iter().any(|edit| change::is_deploy(cx, edit)).then(|| t!(next_correct_stack_file));
    let finding = finding.instead(advice, plan::line(&plan.steps));
    finding.observed(success(&search.goal, harmed, &left, plan)).observed(plan.trial.cost()).observed(reminder)
}

/// Whether a fault came after an edit. The problem may then have begun with that.
fn has_later_fault(cx: &Context<'_>, edit: &Edit) -> bool {
    let history = &cx.history;
    let mut later = history.faults().iter().filter(|index| history.records[**index].at > edit.at);
    later.any(|index| history.fault_role(*index) == Some(FaultRole::Failure))
}

fn success(goal: &Parts, harmed: &Parts, left: &Parts, Plan { edits, trial, .. }: &Plan<'_>) -> Text {
    let clients: Parts = goal.iter().filter(|part| part.affects_clients()).cloned().collect();
    let mut repaired = goal - left;
    repaired.retain(|part| left.iter().all(|other| other.name() != part.name()));
    let seen = if !clients.is_disjoint(harmed) && clients.is_disjoint(left) {
        let again = !edits.is_empty();
        let time = trial.recovery(&clients);
        let serving = t!(trial_serving, again, time);
        // Clients return at once after a repair of the network, whereas managers wait for TCP and an election.
        let managers = trial.recovery(&[Part::ControlPlane].into());
        if repaired.contains(&Part::ControlPlane) && managers > time {
            t!(trial_control_plane_later, serving, time = managers)
        } else {
            serving
        }
    } else if repaired.is_empty() {
        t!(trial_helped)
    } else {
        t!(trial_recovered, parts = names(&repaired), time = trial.recovery(&repaired))
    };
    let rest = (!left.is_empty()).then(|| t!(trial_left, parts = names(left)));
    Text::join([seen].into_iter().chain(rest), " ")
}
