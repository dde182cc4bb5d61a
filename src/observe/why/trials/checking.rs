//! Tries a finding's own command when the search has found no repair, or was not needed.

use super::candidate::{self, Candidate};
use super::plan;
use super::reading::{names, unrepaired};
use super::repair::Advised;
use super::search::Search;
use super::trial::{Trial, Trials};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::why::assessment::Assessment;
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, shortened};
use crate::observe::why::base::question::Abort;
use crate::observe::why::rules::services::update;

/// A command, and what it did on a copy.
struct Checked<'a> {
    candidate: Candidate<'a>,
    result: Result<Trial, Abort>,
    /// The parts that it has certainly left worse off than doing nothing would.
    worsened: Parts,
    /// The copy had none of the traffic that overloads a server.
    lacks_traffic: bool,
}

/// What speaks against a command, least first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Drawback {
    None,
    Harm,
    Untried,
    StrandedData,
    Failure,
}

impl<'a> Checked<'a> {
    fn new(search: &mut Search<'a>, candidate: Candidate<'a>) -> Self {
        let trials = search.trials;
        trials.reserve();
        let earlier = search.take_trial(&candidate.command);
        let lacks_traffic = trials.is_overloaded && earlier.is_none();
        let result = earlier.map_or_else(|| trials.run(&candidate.command, &Parts::new()), Ok);
        let worsened = result.as_ref().map(|trial| lasting_harm(search, trial)).unwrap_or_default();
        Self { candidate, result, worsened, lacks_traffic }
    }

    fn drawback(&self) -> Drawback {
        match self.result {
            Err(Abort::Failed(_)) => Drawback::Failure,
            Err(Abort::NeedsInput | Abort::OutOfBudget) => Drawback::Untried,
            Ok(_) if self.worsened.iter().any(Part::is_data) => Drawback::StrandedData,
            Ok(_) if self.worsened.is_empty() => Drawback::None,
            Ok(_) => Drawback::Harm,
        }
    }
}

/// The finding's command, if it changes something, in a form that keeps data in reach.
pub(super) fn own_candidate<'a>(search: &Search<'a>, finding: &Finding) -> Option<Candidate<'a>> {
    let plain = Candidate::of(search.trials, finding)?;
    Some(plain.pinned(search.trials.cx).into_iter().next().unwrap_or(plain))
}

/// Tries a command that is not known to repair anything.
pub(super) fn checked(search: &mut Search<'_>, now: &Assessment, finding: Finding) -> Advised {
    if let Some(time) = finding.wait() {
        return waited(search.trials, finding, time);
    }
    let Some(mut own) = own_candidate(search, &finding) else { return Advised::new(finding, None) };
    // An update that repairs nothing would leave a failing spec as the one to roll back to.
    let cx = search.trials.cx;
    let mut updated = plan::updated_services(cx, &own.command).into_iter();
    if let Some(rollback) = updated.find_map(|service| update::way_back(cx, service)) {
        own.command = rollback;
        own.advice = Some(Advice::command(t!(next_rollback)));
    }
    let alone = Checked::new(search, own);
    // The harm may come from another fault: a frozen node does not learn that a restart has moved tasks.
    if !matches!(alone.drawback(), Drawback::None | Drawback::Untried)
        && let Some(all) = candidate::with_other_faults(search.trials, now, &finding)
    {
        let together = Checked::new(search, all);
        if together.drawback() <= alone.drawback() {
            let others = together.candidate.causes.clone();
            return advice(search, finding, together).with_others(others);
        }
    }
    advice(search, finding, alone)
}

/// Tries the advice to wait, and extends it until the copy has settled.
fn waited(trials: &Trials<'_>, finding: Finding, time: Duration) -> Advised {
    trials.reserve();
    let Ok(trial) = trials.run(&format!("wait {time}"), &Parts::new()) else {
        return Advised::new(finding, None).observed(t!(trial_not_tried));
    };
    let finding = finding.run(format!("wait {}", time.max(trial.steady_since())));
    Advised::new(finding, None).observed(trial.gain()).observed(trial.cost())
}

/// Withdraws a command that fails or does lasting harm. The end of a fault stays: it only lets the harm of another
/// cause show, such as tasks that crash once a leader restarts them.
fn advice(search: &Search<'_>, finding: Finding, checked: Checked<'_>) -> Advised {
    let Checked { candidate: Candidate { command, advice, .. }, result, worsened, lacks_traffic } = checked;
    let withdrawn = Advised::new(finding.clone().instead(None, None), None);
    let mut kept = finding.instead(advice, command.clone());
    let is_repetition = was_just_run(search.trials.cx, &command);
    let command = shortened(&command, 70);
    let trial = match result {
        Ok(trial) => trial,
        Err(Abort::NeedsInput) => return Advised::new(kept.observed(t!(trial_needs_input)), None),
        Err(Abort::OutOfBudget) => return Advised::new(kept.observed(t!(trial_not_tried)), None),
        Err(Abort::Failed(error)) => {
            return withdrawn.observed(t!(trial_failed, command, error = shortened(&error, 170)));
        }
    };
    if !worsened.is_empty() && !kept.restores() {
        return withdrawn.observed(t!(trial_worse, command, parts = names(&worsened)));
    }
    let (stranded, mut broken): (Parts, Parts) = worsened.into_iter().partition(Part::is_data);
    if !stranded.is_empty() {
        kept.warnings.push(t!(trial_strands_data, parts = names(&stranded)));
    }
    if lacks_traffic && stranded.is_empty() && broken.is_empty() {
        return Advised::new(kept.observed(t!(trial_without_traffic)), None);
    }
    let later = assess(search.trials, &trial);
    if is_repetition && !kept.restores() && later.as_ref().is_some_and(|later| later.has("", &kept)) {
        return withdrawn.observed(t!(trial_repeats, command));
    }
    if kept.restores() && !lacks_traffic {
        broken.extend(later.iter().flat_map(Assessment::broken_services));
    }
    Advised::new(kept, later).observed(trial.gain()).observed(unrepaired(&broken)).observed(trial.cost())
}

/// Whether a line is the user's last change, apart from where it runs and whether it waits.
fn was_just_run(cx: &Context<'_>, line: &str) -> bool {
    let essence = |line: &str| -> Vec<String> {
        let words = line.split(' ').filter(|word| !matches!(*word, "-d" | "--detach" | "-q" | "--quiet"));
        words.map(str::to_owned).collect()
    };
    let last = cx.commands.iter().rfind(|command| command.changed);
    last.is_some_and(|last| essence(&last.line()) == essence(&plan::without_ssh(line)))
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
    // On a copy that has not settled, harm may still be temporary, so only lost data counts against the command.
    let can_tell = alone.is_ok() && trial.has_settled();
    let mut worsened = search.worsened(&harm);
    // Data that was left behind does not come back with time.
    worsened.retain(|part| can_tell || part.is_data());
    worsened
}

/// The state of a copy after its trial. Without a leader, most rules are quiet whatever is wrong.
pub(super) fn assess(trials: &Trials<'_>, trial: &Trial) -> Option<Assessment> {
    trials.examine(trial, |cx| cx.leader.is_some().then(|| Assessment::new(cx)))
}
