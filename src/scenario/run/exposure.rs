//! The second rule for a pass: a check must have been put to the test.
//!
//! A run records whether each check has met what it is about. A seed may be quiet by chance, so a check is untested only if
//! some run of a sweep has missed that, and no run has met it.

mod loads;
mod symptoms;

pub(super) use symptoms::Symptoms;

use super::checks::{Check, CheckId};
use super::evidence::Review;
use super::ledger::{Disturbance, DisturbanceKind};
use super::releases::Update;
use crate::engine::Time;
use crate::observe::Root;
use crate::predicate::Claim;
use crate::scenario::warning::{Warning, WarningKind};
use crate::scenario::{EndCondition, Scenario};
use crate::swarm::world::Victims;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Whether one check has met one thing in one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Exposure {
    /// `None` if it is about the whole scenario.
    check: Option<CheckId>,
    subject: Subject,
    /// `None` if it has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    lack: Option<Warning>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Subject {
    /// Any fault of `[chaos]`.
    Chaos,
    /// A fault or a drain that hits something.
    Victim,
    /// Any check after the first fault, drain or release.
    Aftermath,
    /// A time at which an awaited condition is false.
    Symptom,
    Release,
    /// Requests after this command.
    TrafficAfter(String),
    TrafficAfterChaos,
}

impl Exposure {
    /// `lack` is the time and the description of what was missed.
    fn of_check(check: &Check<'_>, subject: Subject, lack: Option<(Time, String)>) -> Self {
        let warning = |(at, reason)| Warning::new(subject.kind(), check.line, at, format!("{}: {reason}", check.name));
        Self { check: Some(check.id), lack: lack.map(warning), subject }
    }
}

impl Subject {
    fn kind(&self) -> WarningKind {
        match self {
            Self::Chaos => WarningKind::NoFaults,
            Self::TrafficAfter(_) | Self::TrafficAfterChaos => WarningKind::FaultWithoutTraffic,
            Self::Victim | Self::Aftermath | Self::Symptom | Self::Release => WarningKind::UntestedCheck,
        }
    }
}

/// The warnings about what none of these runs has met, each with the label of its run. A run has one for each kind and line.
pub(crate) fn never_met<'a, T: Copy>(runs: impl Iterator<Item = (T, &'a [Exposure])> + Clone) -> Vec<(T, &'a Warning)> {
    let all = runs.clone().flat_map(|(_, exposures)| exposures);
    let met = BTreeSet::from_iter(all.filter(|it| it.lack.is_none()).map(|it| (it.check, &it.subject)));
    let mut found = Vec::new();
    for (label, exposures) in runs {
        let mut places = BTreeSet::new();
        let lacks = exposures.iter().filter(|it| !met.contains(&(it.check, &it.subject))).flat_map(|it| &it.lack);
        found.extend(lacks.filter(|lack| places.insert((lack.kind, lack.line))).map(|lack| (label, lack)));
    }
    found
}

/// A run that has reached its end.
pub(super) struct Ordeal<'a> {
    pub(super) plan: &'a Scenario,
    pub(super) review: &'a Review<'a>,
    pub(super) checks: &'a [Check<'a>],
    pub(super) updates: &'a [Update],
    pub(super) symptoms: &'a Symptoms,
    pub(super) faults_fired: u64,
}

impl Ordeal<'_> {
    pub(super) fn exposures(&self) -> Vec<Exposure> {
        let mut all = Vec::from_iter(self.chaos());
        all.extend(self.victim());
        all.extend(self.aftermath());
        all.extend(self.checks.iter().filter_map(|check| self.symptoms.exposure_of(check)));
        all.extend(self.checks.iter().filter_map(|check| self.release(check)));
        all.extend(loads::exposures(self));
        all.retain(|exposure| !self.plan.accepts(exposure.subject.kind()));
        all
    }

    fn chaos(&self) -> Option<Exposure> {
        self.plan.chaos.as_ref()?;
        let mut error = "no fault was drawn, or none found a target".to_owned();
        if self.plan.has_settled_chaos() {
            error += ", or the swarm did not settle before `until`";
        }
        let lack = Warning::new(WarningKind::NoFaults, self.plan.lines.chaos, self.review.session.world().now(), error);
        Some(Exposure { check: None, subject: Subject::Chaos, lack: (self.faults_fired == 0).then_some(lack) })
    }

    /// The faults and drains, apart from those that only set the scene.
    fn blows(&self) -> impl Iterator<Item = (&Disturbance, &Victims)> + Clone {
        let all = self.review.disturbances.iter().filter_map(|it| Some((it, it.victims.as_deref()?)));
        all.filter(|(_, victims)| !victims.is_set_up)
    }

    /// The first check that the application works, which stands for all of them.
    fn health_check(&self) -> Option<&Check<'_>> {
        self.checks.iter().find(|check| check.claims.iter().any(|claim| *claim != Claim::Desired))
    }

    fn victim(&self) -> Option<Exposure> {
        let (check, (first, _)) = (self.health_check()?, self.blows().next()?);
        let others = if self.blows().nth(1).is_some() { ", and neither did any other fault or drain" } else { "" };
        let reason = format!("`{}` hit no task, no manager and no node that takes requests{others}", first.command);
        let has_hit = self.blows().any(|(blow, victims)| self.has_hit(blow, victims));
        Some(Exposure::of_check(check, Subject::Victim, (!has_hit).then_some((first.at, reason))))
    }

    fn aftermath(&self) -> Option<Exposure> {
        let (plan, check) = (self.plan, self.health_check()?);
        let faults = self.blows().map(|(blow, _)| (blow.at, format!("`{}`", blow.command))).take(1);
        let releases = self.updates.iter().filter(|update| update.has_new_tasks()).take(1);
        let releases = releases.map(|it| (it.requested_at(), format!("the update of {}", it.service_name())));
        let (at, first) = faults.chain(releases).min()?;
        let mut expectations = plan.expectations.iter().chain(&plan.sometimes);
        let is_watched = expectations.any(|expectation| Time::ZERO + expectation.when.span().1 >= at)
            || plan.measures.iter().any(|measure| !matches!(measure.until, EndCondition::Expectation(_)))
            || !(plan.outputs.is_empty() && plan.values.is_empty());
        let lack = (!is_watched).then(|| (at, format!("every check was over before {first} at {at}")));
        Some(Exposure::of_check(check, Subject::Aftermath, lack))
    }

    fn has_hit(&self, blow: &Disturbance, victims: &Victims) -> bool {
        if !victims.services.is_empty() {
            return true;
        }
        let world = self.review.session.world();
        let hosts = victims.hosts.iter().map(|host| &*world.host(*host).name);
        let mut probes = self.plan.conditions().into_iter().filter(|(.., it)| it.roots().contains(&Root::Reach));
        let is_probed = probes.any(|(.., condition)| {
            let names = condition.topics().names;
            hosts.clone().any(|host| names.contains(host))
        });
        let is_entry = world.env.requests().loads().any(|load| loads::enters_at(world, load, victims));
        let is_fault = blow.kind == DisturbanceKind::Fault;
        is_entry || is_probed || (is_fault && (victims.has_manager || self.got_task_later(blow, victims)))
    }

    /// Whether a task was placed on a host while its fault lasted.
    fn got_task_later(&self, blow: &Disturbance, victims: &Victims) -> bool {
        let mut repairs = self.review.disturbances.iter().filter(|it| it.kind == DisturbanceKind::Repair);
        let until = repairs.find(|repair| repair.at >= blow.at).map_or(Time::MAX, |repair| repair.at);
        let Some(store) = self.review.session.world().last_committed() else { return false };
        let nodes = store.nodes.values().filter(|node| victims.hosts.contains(&node.host));
        let mut tasks = nodes.flat_map(|node| store.tasks_of_node(node.key));
        tasks.any(|task| task.meta.created_at < until && task.status.applied_at >= blow.at)
    }

    /// A check of a release needs one, unless it only confirms the start for another check that has one.
    fn release(&self, check: &Check<'_>) -> Option<Exposure> {
        let (names, read_at) = (check.topics.releases.as_ref()?, check.read_at?);
        let covers = |check: &Check<'_>, service: &str| {
            check.topics.releases.as_ref().is_some_and(|names| names.is_empty() || names.contains(service))
        };
        let mut releases = self.updates.iter().filter(|it| it.changes_spec() && covers(check, it.service_name()));
        let is_met = releases.any(|update| {
            let mut readers = self.checks.iter().filter(|other| covers(other, update.service_name()));
            readers.any(|other| other.read_at.is_none_or(|at| at >= update.requested_at()))
        });
        let services = if names.is_empty() { "any service".into() } else { Vec::from_iter(names.clone()).join(" or ") };
        let reason = format!("no update or later deployment had changed {services} by {read_at}");
        Some(Exposure::of_check(check, Subject::Release, (!is_met).then_some((read_at, reason))))
    }
}
