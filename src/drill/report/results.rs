//! What happened to each service in each kind of disruption, whether or not that is a finding.

use super::Report;
use super::grid::Column;
use crate::drill::experiment::Kind;
use crate::drill::findings::{Finding, Impact, rolls_back_by_hand};
use crate::drill::measure::{Harm, ServiceResult};
use crate::drill::service::Service;
use crate::drill::{Experiment, Measurement};
use crate::engine::Duration;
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
            "closed-port" if finding.is_error() => Self::KeepsFailing,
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

    fn to_json(&self) -> Value {
        let seconds = self.effect.outage().map(|outage| outage.as_millis() as f64 / 1e3);
        json!({ "service": self.service, "effect": self.effect.names().0, "seconds": seconds, "cause": self.cause })
    }
}

/// Why a service stays down by itself. Of several runs, the last variant counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Basis {
    WaitsForNode,
    ManualRollback,
    Unexplained,
    Finding,
}

impl Basis {
    /// `findings` are those of the run.
    fn of(column: Column, service: &Service, result: &ServiceResult, findings: &[Finding]) -> Self {
        let mut own = findings.iter().filter(|it| it.service == service.name && it.rule().impact != Impact::Data);
        match column {
            _ if own.next().is_some() || service.fails_from_start => Self::Finding,
            Column::NodeLost if result.pending || service.is_global() => Self::WaitsForNode,
            Column::BadRelease if rolls_back_by_hand(service) => Self::ManualRollback,
            _ => Self::Unexplained,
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
        for (service, result) in experiment.results(measurement) {
            let name = service.name.as_str();
            for (culprit, harm) in &result.harms {
                let cause = (culprit != name).then(|| culprit.clone());
                self.add(kind, Outcome { cause, ..Outcome::own(name, Effect::Clients(*harm)) });
            }
            if result.recovery.is_none() && !result.down && result.hosts.len() < result.hosts_before.len() {
                self.add(kind, Outcome::own(name, Effect::LacksReplicas));
            }
            if result.harms.get(name) == Some(&Harm::StaysDown) {
                let basis = Basis::of(column, service, result, findings);
                self.bases.entry((column, name.to_owned())).and_modify(|old| *old = basis.max(*old)).or_insert(basis);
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
        let kinds = self.results.by_kind.iter();
        kinds.map(|(kind, outcomes)| (kind.name(), outcomes.iter().map(Outcome::to_json).collect::<Value>())).collect()
    }
}
