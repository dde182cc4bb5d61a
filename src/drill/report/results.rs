//! What happened to each service in each kind of disruption, whether or not that is a finding.

use super::Report;
use super::grid::Column;
use crate::drill::experiment::Kind;
use crate::drill::findings::{Finding, Impact, rolls_back_by_hand};
use crate::drill::measure::{Harm, ServiceResult};
use crate::drill::service::Service;
use crate::drill::{Experiment, Measurement};
use crate::engine::Duration;
use crate::observe::release::ReleaseState;
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Something that happened to a service, the least harmful first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    LacksReplicas,
    Clients(Harm),
    Misconfigured,
    KeepsFailing,
    DoesNotStart,
    Rejected,
    DataOpenTwice,
    DataSplit,
    DataLeftBehind,
    DataLost,
}

/// Whole seconds, rounded up so that no outage reads as none. The space does not break a line.
pub(super) fn length(duration: Duration) -> String {
    format!("{}\u{a0}s", (duration.as_millis().max(1) + 999) / 1_000)
}

impl Effect {
    fn of(finding: &Finding) -> Option<Self> {
        Some(match finding.id {
            "deploy-failed" => Self::Rejected,
            "not-converged" => Self::DoesNotStart,
            "not-serving" | "stops-serving" => Self::KeepsFailing,
            "closed-port" if finding.always_fails() => Self::KeepsFailing,
            "misconfigured" | "engine-incompatible" => Self::Misconfigured,
            "concurrent-writers" => Self::DataOpenTwice,
            "data-split" => Self::DataSplit,
            "volume-left-behind" => Self::DataLeftBehind,
            _ => return None,
        })
    }

    /// Its value in JSON, and its words in the grid.
    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::LacksReplicas => ("lacks-replicas", "fewer replicas"),
            Self::Clients(Harm::SomeFail) => ("fails-some", "some errors"),
            Self::Clients(Harm::Down(_)) => ("down", "down"),
            Self::Clients(Harm::StaysDown) => ("stays-down", "stays down"),
            Self::Misconfigured => ("misconfigured", "misconfigured"),
            Self::KeepsFailing => ("keeps-failing", "keeps failing"),
            Self::DoesNotStart => ("does-not-start", "does not start"),
            Self::Rejected => ("rejected", "rejected"),
            Self::DataOpenTwice => ("data-open-twice", "two writers"),
            Self::DataSplit => ("data-split", "data split"),
            Self::DataLeftBehind => ("data-left-behind", "data stranded"),
            Self::DataLost => ("data-lost", "data lost"),
        }
    }

    pub fn words(self) -> &'static str {
        self.names().1
    }

    pub fn is_about_clients(self) -> bool {
        self < Self::DataOpenTwice && self != Self::Misconfigured
    }

    /// Whether clients are still not served when the run ends.
    pub fn is_lasting(self) -> bool {
        self.is_about_clients() && self >= Self::Clients(Harm::StaysDown)
    }

    pub fn outage(self) -> Option<Duration> {
        if let Self::Clients(Harm::Down(outage)) = self { Some(outage) } else { None }
    }

    /// Whether `other` adds nothing to it.
    fn covers(self, other: Self) -> bool {
        match (self, other) {
            (Self::Clients(own), Self::Clients(other)) => own >= other,
            (Self::Clients(Harm::StaysDown) | Self::DoesNotStart, Self::LacksReplicas | Self::KeepsFailing) => true,
            _ => self == other,
        }
    }
}

#[derive(Clone)]
pub(super) struct Outcome {
    pub effect: Effect,
    /// The other service that is responsible.
    pub cause: Option<String>,
    /// Empty for the whole stack.
    pub service: String,
    /// It was measured for the cause, which the service is taken to need. Only the grid has such outcomes.
    pub is_assumed: bool,
}

impl Outcome {
    fn own(service: &str, effect: Effect) -> Self {
        Self { effect, cause: None, service: service.to_owned(), is_assumed: false }
    }

    fn covers(&self, other: &Self) -> bool {
        // Outages with different causes can follow each other in one run.
        let may_add_up = self.effect.outage().is_some() && other.effect.outage().is_some();
        let has_cause = (self.cause.is_none() && !may_add_up) || self.cause == other.cause;
        self.service == other.service && has_cause && self.effect.covers(other.effect)
    }

    fn to_json(&self, end: Option<End>) -> Value {
        let seconds = self.effect.outage().map(|outage| outage.as_millis() as f64 / 1e3);
        let effect = self.effect.names().0;
        let until = end.map(|end| end.names().0);
        json!({ "service": self.service, "effect": effect, "seconds": seconds, "cause": self.cause, "until": until })
    }
}

/// The undoing of the disruption for which a service that stays down is waiting. Such an outage fails no drill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    NodeReturns,
    Rollback,
}

impl End {
    /// Its value in JSON, and its words in the grid.
    fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::NodeReturns => ("node-returns", "waits for node"),
            Self::Rollback => ("rollback", "until rolled back"),
        }
    }

    pub fn words(self) -> &'static str {
        self.names().1
    }
}

/// Why a service stays down by itself. Of several runs, the last variant counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Basis {
    WaitsForNode,
    /// Nobody has reversed a bad release.
    NoRollback,
    /// Nor should Swarm do that by itself.
    ManualRollback,
    Unexplained,
    Finding,
}

impl Basis {
    /// `findings` are those of the run, and `unreversed` is the service whose bad release was not rolled back in it.
    fn of(
        column: Column,
        (service, result): (&Service, &ServiceResult),
        findings: &[Finding],
        unreversed: Option<&Service>,
    ) -> Self {
        let own = findings.iter().filter(|it| it.service == service.name && it.rule().impact != Impact::Data);
        let own = Vec::from_iter(own.map(|finding| finding.id));
        if service.fails_from_start || own.contains(&"stops-serving") {
            return Self::Finding;
        }
        match unreversed {
            Some(broken) if broken.name == service.name && own.is_empty() && rolls_back_by_hand(service) => {
                Self::ManualRollback
            }
            Some(_) => Self::NoRollback,
            None if !own.is_empty() => Self::Finding,
            None if column == Column::NodeLost && (result.pending || service.is_global()) => Self::WaitsForNode,
            None => Self::Unexplained,
        }
    }
}

#[derive(Default)]
pub(super) struct Results {
    /// The worst outcomes of each kind that has run, the most harmful first. Those of `Deploy` need no disruption.
    pub by_kind: BTreeMap<Kind, Vec<Outcome>>,
    bases: BTreeMap<(Column, String), Basis>,
    /// The services that got a new task in place of another.
    replaced: BTreeSet<(Column, String)>,
}

impl Results {
    fn add(&mut self, kind: Kind, new: Outcome) {
        let outcomes = self.by_kind.entry(kind).or_default();
        if !outcomes.iter().any(|old| old.covers(&new)) {
            outcomes.retain(|old| !new.covers(old));
            outcomes.push(new);
            // A cause precedes its consequences.
            outcomes.sort_by_key(|it| (Reverse(it.effect), it.cause.clone(), it.service.clone()));
        }
    }

    /// `None` unless the outcome is that its service stays down by itself.
    pub fn basis(&self, outcome: &Outcome, column: Column) -> Option<Basis> {
        if outcome.cause.is_some() || outcome.effect != Effect::Clients(Harm::StaysDown) {
            return None;
        }
        self.bases.get(&(column, outcome.service.clone())).copied()
    }

    /// What would end an outage that lasts. That of a caller or a proxy ends with that of its cause.
    pub fn end_of(&self, outcome: &Outcome, column: Column) -> Option<End> {
        if outcome.effect != Effect::Clients(Harm::StaysDown) {
            return None;
        }
        match self.bases.get(&(column, outcome.cause.as_ref().unwrap_or(&outcome.service).clone()))? {
            Basis::WaitsForNode => Some(End::NodeReturns),
            Basis::ManualRollback | Basis::NoRollback => Some(End::Rollback),
            Basis::Unexplained | Basis::Finding => None,
        }
    }

    /// What a table says about a service that is still down at the end of one kind of experiment.
    pub fn lasting_words(&self, service: &str, kind: Kind) -> &'static str {
        let own = self.by_kind.get(&kind).into_iter().flatten().filter(|it| it.service == service);
        let ends = own.filter(|it| it.effect.is_lasting()).map(|it| self.end_of(it, Column::of(kind)));
        let end = ends.min_by_key(Option::is_some).flatten();
        end.map_or(Effect::Clients(Harm::StaysDown).words(), End::words)
    }

    fn add_basis(&mut self, column: Column, service: &str, basis: Basis) {
        self.bases.entry((column, service.to_owned())).and_modify(|old| *old = basis.max(*old)).or_insert(basis);
    }

    /// Whether a service has this effect without any disruption.
    pub fn is_permanent(&self, service: &str, effect: Effect) -> bool {
        self.by_kind.get(&Kind::Deploy).into_iter().flatten().any(|it| it.service == service && it.effect == effect)
    }

    /// The services that had an effect in any run.
    pub fn suffering(&self, effect: Effect) -> impl Iterator<Item = &str> {
        self.by_kind.values().flatten().filter(move |it| it.effect == effect).map(|it| it.service.as_str())
    }

    pub fn was_replaced(&self, service: &str, column: Column) -> bool {
        self.replaced.contains(&(column, service.to_owned()))
    }

    /// What a table of outages does not show about one kind of experiment.
    pub fn remarks(&self, service: &str, kind: Kind) -> String {
        let mut remarks = Vec::new();
        for outcome in self.by_kind.get(&kind).into_iter().flatten().filter(|it| it.service == service) {
            match (&outcome.cause, outcome.effect) {
                (Some(cause), _) => remarks.push(format!("due to {cause}")),
                (None, Effect::Clients(_)) => {}
                (None, effect) => remarks.push(effect.words().to_owned()),
            }
        }
        remarks.join(", ")
    }

    pub fn add_finding(&mut self, kind: Kind, finding: &Finding) {
        let Some(effect) = Effect::of(finding) else { return };
        // Copies are separate before any fault.
        let kind = if effect == Effect::DataSplit && kind != Kind::Change { Kind::Deploy } else { kind };
        self.add(kind, Outcome::own(&finding.service, effect));
    }

    /// `unpersisted` are the services that keep their data in their containers.
    pub fn add_run(
        &mut self,
        experiment: &Experiment,
        measurement: &Measurement,
        findings: &[Finding],
        unpersisted: &[&str],
    ) {
        let kind = experiment.kind;
        let column = Column::of(kind);
        self.by_kind.entry(kind).or_default();
        let broken = experiment.results(measurement).find(|(it, _)| experiment.broken.as_ref() == Some(&it.name));
        let unreversed = broken.filter(|(_, result)| result.release != ReleaseState::RolledBack).map(|(it, _)| it);
        for (service, result) in experiment.results(measurement) {
            let name = service.name.as_str();
            for (culprit, harm) in &result.harms {
                let cause = (culprit != name).then(|| culprit.clone());
                // A proxy can stay down although its broken backend has kept a task.
                if *harm == Harm::StaysDown && unreversed.is_some() && cause.is_some() {
                    self.add_basis(column, culprit, Basis::NoRollback);
                }
                self.add(kind, Outcome { cause, ..Outcome::own(name, Effect::Clients(*harm)) });
            }
            if result.recovery.is_none() && !result.down && result.hosts.len() < result.hosts_before.len() {
                self.add(kind, Outcome::own(name, Effect::LacksReplicas));
            }
            if result.harms.get(name) == Some(&Harm::StaysDown) {
                self.add_basis(column, name, Basis::of(column, (service, result), findings, unreversed));
            }
            if result.survivors < result.hosts_before.len() {
                self.replaced.insert((column, name.to_owned()));
                if unpersisted.contains(&name) {
                    self.add(kind, Outcome::own(name, Effect::DataLost));
                }
            }
        }
    }
}

impl Report<'_> {
    pub(super) fn results_json(&self) -> Value {
        let of_kind = |(kind, outcomes): (&Kind, &Vec<Outcome>)| {
            let all = outcomes.iter().map(|it| it.to_json(self.results.end_of(it, Column::of(*kind))));
            (kind.name(), all.collect::<Value>())
        };
        self.results.by_kind.iter().map(of_kind).collect()
    }
}
