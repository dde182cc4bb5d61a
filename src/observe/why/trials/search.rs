//! Searches the candidates, and short sequences of them, for the least disruptive repair.

use super::candidate::{self, Candidate, Disruption};
use super::harm::Harm;
use super::plan::{self, Plan, Step, line};
use super::trial::{Trial, Trials};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::assessment::{Assessment, status};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::finding::Finding;
use crate::observe::why::base::question::Abort;
use crate::observe::why::chain::services::rollout::is_outdated;
use crate::observe::why::rules::tasks::failure;
use crate::swarm::world::edits::Edited;
use std::collections::BTreeSet;

/// Maximum number of commands in a sequence.
const MAX_STEPS: usize = 4;
/// The search ends after it has extended this many plans in a row without less harm. Some swarms cannot be repaired.
const MAX_FRUITLESS: usize = 3;
/// Added to the time that a command took on the copy before the next is run, because the user starts later.
const MARGIN: Duration = Duration::from_secs(10);

pub(super) struct Search<'a> {
    pub(super) trials: &'a Trials<'a>,
    /// The parts that are to be repaired.
    pub(super) goal: Parts,
    /// The harm that comes without any command, now or later.
    pub(super) tolerated: Harm,
    /// The plans that were not enough and have not been extended.
    open: Vec<Plan<'a>>,
    /// Those that have been.
    closed: Vec<Plan<'a>>,
    /// Number of lines that were tried to the end.
    pub(super) count: usize,
}

impl<'a> Search<'a> {
    pub(super) fn new(trials: &'a Trials<'a>, goal: Parts, tolerated: Harm) -> Self {
        Self { trials, goal, tolerated, open: Vec::new(), closed: Vec::new(), count: 0 }
    }

    /// Surveys the whole swarm at the end of a trial.
    pub(super) fn outcome(&self, trial: &Trial) -> Harm {
        self.trials.examine(trial, |cx| {
            let statuses = status::statuses(cx, |_| true);
            let mut harm = self.trials.expected.harm(cx, &statuses);
            harm.merge(&trial.harm);
            harm
        })
    }

    /// The parts that are worse off than without any command. Without a leader, nothing was known of tasks.
    pub(super) fn worsened(&self, harm: &Harm) -> Parts {
        let has_leader = self.trials.cx.state.is_some();
        let known = harm.parts().filter(|part| has_leader || !matches!(part, Part::Tasks(_)));
        known.filter(|part| harm.of(part) > self.tolerated.of(part)).cloned().collect()
    }

    /// Tries some steps, and returns them if they reach the goal and harm nothing else.
    pub(super) fn attempt(&mut self, steps: Vec<Step<'a>>) -> Result<Option<Plan<'a>>, Abort> {
        let result = self.trials.run(&line(&steps), &self.goal);
        self.count += usize::from(matches!(result, Ok(_) | Err(Abort::Failed(_))));
        let mut trial = match result {
            Ok(trial) => trial,
            Err(Abort::OutOfBudget) => return Err(Abort::OutOfBudget),
            Err(Abort::Failed(_) | Abort::NeedsInput) => return Ok(None),
        };
        if trial.harm.among(&self.goal).is_empty() {
            trial.harm = self.outcome(&trial);
            if self.worsened(&trial.harm).is_empty() {
                return Ok(Some(Plan::new(steps, trial)));
            }
        }
        self.open.push(Plan::new(steps, trial));
        Ok(None)
    }

    /// Searches for a repair. Tasks that keep crashing can use up the budget before the reversal of their update has had
    /// its turn, so that gets a trial regardless.
    pub(super) fn repair(&mut self, candidates: Vec<Candidate<'a>>) -> Result<Option<Plan<'a>>, Abort> {
        let reversal = candidates.iter().find(|candidate| self.reverses_update(candidate)).cloned();
        let result = self.extend(candidates);
        if result.is_err()
            && let Some(reversal) = reversal
            && !self.has_tried(&reversal.command)
        {
            self.trials.reserve();
            if let Some(plan) = self.attempt(vec![(Duration::ZERO, reversal)])? {
                return Ok(Some(plan));
            }
        }
        result
    }

    /// Whether a command returns from an update whose tasks have failed.
    fn reverses_update(&self, candidate: &Candidate<'_>) -> bool {
        let cx = self.trials.cx;
        let mut services = plan::changed_services(cx, &candidate.command).into_iter();
        candidate.disruption == Disruption::Reversal
            && services.any(|service| {
                let mut new = cx.tasks(service).filter(|task| !is_outdated(task, service));
                self.goal.contains(&Part::Tasks(service.name().clone()))
                    && new.any(|task| failure::diagnose(cx, service, task).is_some())
            })
    }

    fn has_tried(&self, command: &str) -> bool {
        self.closed.iter().chain(&self.open).any(|tried| line(&tried.steps) == command)
    }

    /// Tries each candidate alone. Then it extends the most promising plan with what the rules propose on its copy.
    fn extend(&mut self, mut candidates: Vec<Candidate<'a>>) -> Result<Option<Plan<'a>>, Abort> {
        let mut prefix = Vec::new();
        let mut pause = Duration::ZERO;
        let mut seen = BTreeSet::new();
        let mut least_harm = None;
        let mut fruitless = 0;
        loop {
            for candidate in candidates {
                let steps = [&prefix[..], &[(pause, candidate)]].concat();
                let commands: BTreeSet<String> = steps.iter().map(|(_, step)| step.command.clone()).collect();
                // Of the orders of the same commands, only a restart at the end is worth another trial.
                let last = &steps[prefix.len()].1;
                let restart = matches!(last.disruption, Disruption::Resumption | Disruption::Forward)
                    .then(|| last.command.clone());
                if commands.len() == steps.len()
                    && seen.insert((commands, restart))
                    && let Some(plan) = self.attempt(steps)?
                {
                    let plan = self.simplified(plan);
                    return Ok(Some(self.shortened(plan)));
                }
            }
            let short = (0..self.open.len()).filter(|index| self.open[*index].steps.len() < MAX_STEPS);
            let Some(best) = short.min_by_key(|index| self.rank(&self.open[*index])) else { return Ok(None) };
            let (harm, _) = self.rank(&self.open[best]);
            if least_harm.is_none_or(|least| harm < least) {
                least_harm = Some(harm);
                fruitless = 0;
            } else {
                fruitless += 1;
            }
            if fruitless == MAX_FRUITLESS {
                return Ok(None);
            }
            let plan = self.open.remove(best);
            let left = plan.trial.harm.parts().cloned().collect();
            let trials = self.trials;
            candidates =
                trials.examine(&plan.trial, |cx| candidate::propose(trials, cx, &Assessment::new(cx), None, &left));
            prefix.clone_from(&plan.steps);
            pause = plan.trial.settled.max(self.wait_for_leader(&plan.trial)) + MARGIN;
            self.closed.push(plan);
        }
    }

    /// How long a trial took to restore the control plane, which the next command needs. Zero if it did not.
    fn wait_for_leader(&self, trial: &Trial) -> Duration {
        let control_plane = Parts::from([Part::ControlPlane]);
        let is_restored = self.goal.contains(&Part::ControlPlane) && trial.harm.among(&control_plane).is_empty();
        if is_restored { trial.recovery(&control_plane) } else { Duration::ZERO }
    }

    /// Sorts the plans that strand no data first, then by their harm to clients, by all their harm, and by their length.
    fn rank(&self, plan: &Plan<'_>) -> ((bool, usize, usize), usize) {
        let harm = &plan.trial.harm;
        let to_clients = self.goal.iter().filter(|part| part.affects_clients()).map(|part| harm.of(part)).sum();
        let strands_data = self.worsened(harm).iter().any(Part::is_data);
        ((strands_data, to_clients, self.goal.iter().map(|part| harm.of(part)).sum()), plan.steps.len())
    }

    /// Merges the updates of each service, drops each wait and ends the faults first, wherever the repair still works.
    fn shortened(&mut self, mut plan: Plan<'a>) -> Plan<'a> {
        let cx = self.trials.cx;
        for index in (1..plan.steps.len()).rev() {
            let prompt = plan::without_wait(cx, &plan.steps, index);
            let is_merged = plan::merged(cx, &plan.steps, index).is_some_and(|steps| self.adopt(&mut plan, steps));
            if !is_merged {
                self.adopt(&mut plan, prompt);
            }
        }
        if let Some(steps) = plan::faults_first(&plan.steps) {
            self.adopt(&mut plan, steps);
        }
        plan
    }

    /// Replaces a plan's steps if these work too.
    pub(super) fn adopt(&mut self, plan: &mut Plan<'a>, steps: Vec<Step<'a>>) -> bool {
        self.trials.reserve();
        let Ok(Some(other)) = self.attempt(steps) else { return false };
        plan.steps = other.steps;
        plan.trial = other.trial;
        true
    }

    /// Drops the steps that a repair does not need. A reversal also restarts tasks, so its change is to blame only if
    /// a restart in its place is not enough.
    fn simplified(&mut self, mut plan: Plan<'a>) -> Plan<'a> {
        self.trials.reserve();
        for index in (0..plan.steps.len()).rev() {
            let mut steps = plan.steps.clone();
            let (pause, step) = steps.remove(index);
            let has_failed = self.has_tried(&line(&steps));
            if steps.len() > index
                && !has_failed
                && let Ok(Some(shorter)) = self.attempt(steps.clone())
            {
                plan = shorter;
            } else if step.disruption == Disruption::Reversal
                && let Some(Edited::Service { new, .. }) = step.reverses.map(|edit| &edit.what)
                && let Some(restart) = self.trials.cx.update(new, "--force")
            {
                let restart = Candidate::new(restart, Some(Advice::command(t!(next_replace_tasks))), Vec::new());
                steps.insert(index, (pause, restart.pinned(self.trials.cx).pop().unwrap_or(restart)));
                if !self.has_tried(&line(&steps)) {
                    plan = self.attempt(steps).ok().flatten().unwrap_or(plan);
                }
            }
        }
        plan
    }

    /// The best plan that repairs one of these parts and harms nothing. It ends the faults of `first`.
    pub(super) fn partial_repair(&self, failing: &Parts, first: &Finding) -> Option<&Plan<'a>> {
        let plans = self.closed.iter().chain(&self.open).filter(|plan| first.faults.is_empty() || plan.repairs(first));
        let helpful = plans.filter(|plan| plan.trial.harm.among(failing) != *failing);
        let best =
            helpful.filter(|plan| self.worsened(&plan.trial.harm).is_empty()).min_by_key(|plan| self.rank(plan))?;
        self.worsened(&self.outcome(&best.trial)).is_empty().then_some(best)
    }

    /// Takes the trial of a line that was not enough.
    pub(super) fn take_trial(&mut self, command: &str) -> Option<Trial> {
        [&mut self.closed, &mut self.open].into_iter().find_map(|plans| {
            let index = plans.iter().position(|plan| line(&plan.steps) == command)?;
            Some(plans.remove(index).trial)
        })
    }
}
