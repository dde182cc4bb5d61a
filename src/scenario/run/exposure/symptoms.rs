//! Watches whether the condition of each recovery is false at some time after the first fault.

use super::{Exposure, Subject};
use crate::engine::Time;
use crate::observe::WorldView;
use crate::predicate::{Condition, Verdict, Watcher};
use crate::scenario::run::checks::{Check, CheckId};
use crate::scenario::run::ledger::Ledger;
use crate::scenario::{EndCondition, Scenario, When};
use crate::swarm::world::{FaultRole, World};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
pub(in crate::scenario::run) struct Symptoms {
    /// The recoveries whose condition has held all along, each with the end of its window.
    unbroken: BTreeMap<CheckId, (Watcher, Time)>,
    broken: BTreeSet<CheckId>,
    /// The time and the command of the first fault that stops something. A swarm may ride out a slow disk or link, so
    /// "it keeps a leader or soon elects one" is a right check for those.
    first_fault: Option<(Time, String)>,
    /// The number of injections that have been searched for it.
    searched: usize,
}

impl Symptoms {
    pub(in crate::scenario::run) fn new(plan: &Scenario) -> Self {
        let mut symptoms = Self::default();
        for (index, expectation) in plan.expectations.iter().enumerate() {
            if let When::Eventually(_, until) = expectation.when {
                symptoms.watch(CheckId::Expectation(index), &expectation.condition, Time::ZERO + until);
            }
        }
        for (index, threshold) in plan.thresholds.iter().enumerate().filter(|(_, it)| !it.numeric) {
            // A measure with `from_when` has waited for its symptom.
            if let Some(measure) = plan.measures.get(threshold.measure).filter(|it| it.from_when.is_none())
                && let EndCondition::Holds(condition) = &measure.until
            {
                symptoms.watch(CheckId::Threshold(index), condition, Time::MAX);
            }
        }
        symptoms
    }

    fn watch(&mut self, id: CheckId, condition: &Condition, until: Time) {
        if condition.is_timeless() {
            self.unbroken.insert(id, (Watcher::new(condition.clone()), until));
        }
    }

    /// Must be called whenever the world has changed.
    pub(in crate::scenario::run) fn observe(&mut self, world: &World, ledger: &Ledger) {
        if self.unbroken.is_empty() || (self.first_fault.is_none() && !self.find_first_fault(world, ledger)) {
            return;
        }
        let view = WorldView(world);
        let broken = self
            .unbroken
            .extract_if(.., |_, (watcher, until)| world.now() <= *until && *watcher.judge(&view).0 != Verdict::True);
        self.broken.extend(broken.map(|(id, _)| id));
    }

    fn find_first_fault(&mut self, world: &World, ledger: &Ledger) -> bool {
        let mut new = world.env.injections().skip(self.searched).inspect(|_| self.searched += 1);
        let fault = new.find(|it| it.role == FaultRole::Failure && !it.is_adjustment);
        self.first_fault = fault.map(|it| (it.at, it.command.to_string())).or_else(|| ledger.first_eviction.clone());
        self.first_fault.is_some()
    }

    /// `None` unless the check awaits something after a fault.
    pub(super) fn exposure_of(&self, check: &Check<'_>) -> Option<Exposure> {
        let (at, command) = self.first_fault.as_ref()?;
        if self.broken.contains(&check.id) {
            return Some(Exposure::of_check(check, Subject::Symptom, None));
        }
        let reason = format!("it was never false after `{command}` at {at}, so nothing had to recover");
        let is_recovery = self.unbroken.contains_key(&check.id) && check.holds_since(*at);
        is_recovery.then(|| Exposure::of_check(check, Subject::Symptom, Some((*at, reason))))
    }
}
