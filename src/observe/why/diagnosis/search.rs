//! Searches the candidates, and short sequences of them, for the least disruptive repair.

use super::assessment::Assessment;
use super::candidate::{self, Candidate, Disruption};
use super::harm::{Harm, Part, Parts};
use super::status;
use super::trial::{Abort, Trial, Trials};
use super::verdict::Verdict;
use crate::engine::Duration;
use crate::i18n::t;
use crate::swarm::world::edits::Edited;
use std::collections::BTreeSet;

/// Maximum number of commands in a sequence.
const MAX_STEPS: usize = 4;
/// Added to the time that a command took on the copy before the next is run, because the user starts later.
const MARGIN: Duration = Duration::from_secs(10);

/// A command, and the time to wait before it.
type Step<'a> = (Duration, Candidate<'a>);

/// Commands that have been tried.
pub(super) struct Plan<'a> {
    pub(super) steps: Vec<Step<'a>>,
    pub(super) trial: Trial,
}

/// The line that runs these steps.
pub(super) fn line(steps: &[Step<'_>]) -> String {
    let mut line = String::new();
    for (pause, candidate) in steps {
        if !line.is_empty() {
            line += &format!("; wait {pause}; ");
        }
        line += &candidate.command;
    }
    line
}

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
    pub(super) fn outcome(&self, trial: &Trial) -> (Harm, [Verdict; 2]) {
        self.trials.examine(trial, |cx| {
            let statuses = status::statuses(cx, |_| true);
            let mut harm = self.trials.expected.harm(cx, &statuses);
            harm.merge(&trial.harm);
            (harm, [Verdict::of_services(cx, &statuses), Verdict::of_control_plane(cx)])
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
            trial.harm = self.outcome(&trial).0;
            if self.worsened(&trial.harm).is_empty() {
                return Ok(Some(Plan { steps, trial }));
            }
        }
        self.open.push(Plan { steps, trial });
        Ok(None)
    }

    /// Tries each candidate alone. Then it extends the most promising plan with what the rules propose on its copy.
    pub(super) fn repair(&mut self, mut candidates: Vec<Candidate<'a>>) -> Result<Option<Plan<'a>>, Abort> {
        let mut prefix = Vec::new();
        let mut pause = Duration::ZERO;
        let mut seen = BTreeSet::new();
        loop {
            for candidate in candidates {
                let steps = [&prefix[..], &[(pause, candidate)]].concat();
                let commands: BTreeSet<String> = steps.iter().map(|(_, step)| step.command.clone()).collect();
                // Of the orders of the same commands, only a restart at the end is worth another trial.
                let last = &steps[prefix.len()].1;
                let restart = (last.disruption == Disruption::Forward).then(|| last.command.clone());
                if commands.len() == steps.len()
                    && seen.insert((commands, restart))
                    && let Some(plan) = self.attempt(steps)?
                {
                    return Ok(Some(self.simplified(plan)));
                }
            }
            let short = (0..self.open.len()).filter(|index| self.open[*index].steps.len() < MAX_STEPS);
            let Some(best) = short.min_by_key(|index| self.rank(&self.open[*index])) else { return Ok(None) };
            let plan = self.open.remove(best);
            let left = plan.trial.harm.parts().cloned().collect();
            let trials = self.trials;
            candidates =
                trials.examine(&plan.trial, |cx| candidate::propose(trials, cx, &Assessment::new(cx), None, &left));
            prefix.clone_from(&plan.steps);
            pause = plan.trial.settled + MARGIN;
            self.closed.push(plan);
        }
    }

    /// Sorts the plan with the least harm first, and then the shortest.
    fn rank(&self, plan: &Plan<'_>) -> (usize, usize) {
        (self.goal.iter().map(|part| plan.trial.harm.of(part)).sum(), plan.steps.len())
    }

    /// Drops the steps that a repair does not need. A reversal also restarts tasks, so its change is to blame only if
    /// a restart in its place is not enough.
    fn simplified(&mut self, mut plan: Plan<'a>) -> Plan<'a> {
        self.trials.reserve();
        for index in (0..plan.steps.len()).rev() {
            let mut steps = plan.steps.clone();
            let (pause, step) = steps.remove(index);
            if steps.len() > index.max(1)
                && let Ok(Some(shorter)) = self.attempt(steps.clone())
            {
                plan = shorter;
            } else if step.disruption == Disruption::Reversal
                && let Some(Edited::Service { new, .. }) = step.reverses.map(|edit| &edit.what)
                && let Some(restart) = self.trials.cx.update(new, "--force")
            {
                let restart = Candidate::new(restart, Some(t!(next_replace_tasks)));
                steps.insert(index, (pause, restart.pinned(self.trials.cx).pop().unwrap_or(restart)));
                plan = self.attempt(steps).ok().flatten().unwrap_or(plan);
            }
        }
        plan
    }

    /// The best plan that repairs one of these parts and harms nothing.
    pub(super) fn partial_repair(&self, failing: &Parts) -> Option<&Plan<'a>> {
        let plans = self.closed.iter().chain(&self.open);
        let helpful = plans.filter(|plan| plan.trial.harm.among(failing) != *failing);
        let best =
            helpful.filter(|plan| self.worsened(&plan.trial.harm).is_empty()).min_by_key(|plan| self.rank(plan))?;
        self.worsened(&self.outcome(&best.trial).0).is_empty().then_some(best)
    }

    /// The trial of a line that was not enough.
    pub(super) fn earlier_trial(&self, command: &str) -> Option<&Trial> {
        self.closed.iter().chain(&self.open).find(|plan| line(&plan.steps) == command).map(|plan| &plan.trial)
    }
}
