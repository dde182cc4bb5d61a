//! What happened to each service in each kind of disruption, whether or not that is a finding.

use super::Report;
use crate::drill::experiment::Kind;
use crate::drill::findings::Finding;
use crate::drill::measure::Harm;
use crate::drill::{Experiment, Measurement};
use crate::engine::Duration;
use serde::Serialize;
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::BTreeMap;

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

/// Whole seconds, rounded up so that no outage reads as none.
pub(super) fn length(duration: Duration) -> String {
    format!("{} s", (duration.as_millis().max(1) + 999) / 1_000)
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
            Self::Clients(Harm::SomeFail) => ("fails-some", "some requests fail"),
            Self::Clients(Harm::Down(_)) => ("down", "down"),
            Self::Clients(Harm::StaysDown) => ("stays-down", "stays down"),
            Self::Misconfigured => ("misconfigured", "misconfigured"),
            Self::KeepsFailing => ("keeps-failing", "requests keep failing"),
            Self::DoesNotStart => ("does-not-start", "does not start"),
            Self::Rejected => ("rejected", "rejected"),
            Self::DataOpenTwice => ("data-open-twice", "two servers on its data"),
            Self::DataSplit => ("data-split", "data split"),
            Self::DataLeftBehind => ("data-left-behind", "data left behind"),
            Self::DataLost => ("data-lost", "data lost"),
        }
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

pub(super) struct Outcome {
    pub effect: Effect,
    /// The other service that is responsible.
    pub cause: Option<String>,
    /// Empty for the whole stack.
    pub service: String,
}

impl Outcome {
    fn own(service: &str, effect: Effect) -> Self {
        Self { effect, cause: None, service: service.to_owned() }
    }

    fn covers(&self, other: &Self) -> bool {
        // Outages with different causes can follow each other in one run.
        let may_add_up = self.effect.outage().is_some() && other.effect.outage().is_some();
        let has_cause = (self.cause.is_none() && !may_add_up) || self.cause == other.cause;
        self.service == other.service && has_cause && self.effect.covers(other.effect)
    }

    fn cell_text(&self) -> String {
        let time = self.effect.outage().map(|outage| format!(" {}", length(outage))).unwrap_or_default();
        let cause = self.cause.as_ref().map(|name| format!(" (due to {name})")).unwrap_or_default();
        format!("{}{time}{cause}", self.effect.names().1)
    }

    fn to_json(&self) -> Value {
        let seconds = self.effect.outage().map(|outage| outage.as_millis() as f64 / 1e3);
        json!({ "service": self.service, "effect": self.effect.names().0, "seconds": seconds, "cause": self.cause })
    }
}

/// The worst outcomes of each kind that has run, the most harmful first. Those of `Deploy` need no disruption.
#[derive(Default)]
pub(super) struct Results(pub BTreeMap<Kind, Vec<Outcome>>);

impl Results {
    fn add(&mut self, kind: Kind, new: Outcome) {
        let outcomes = self.0.entry(kind).or_default();
        if !outcomes.iter().any(|old| old.covers(&new)) {
            outcomes.retain(|old| !new.covers(old));
            outcomes.push(new);
            // A cause precedes its consequences.
            outcomes.sort_by_key(|it| (Reverse(it.effect), it.cause.clone(), it.service.clone()));
        }
    }

    pub fn add_finding(&mut self, kind: Kind, finding: &Finding) {
        let Some(effect) = Effect::of(finding) else { return };
        // Copies are separate before any fault.
        let kind = if effect == Effect::DataSplit && kind != Kind::Change { Kind::Deploy } else { kind };
        self.add(kind, Outcome::own(&finding.service, effect));
    }

    /// `unpersisted` are the services that keep their data in their containers.
    pub fn add_run(&mut self, experiment: &Experiment, measurement: &Measurement, unpersisted: &[&str]) {
        let kind = experiment.kind;
        self.0.entry(kind).or_default();
        for (service, result) in experiment.results(measurement) {
            let name = service.name.as_str();
            for (culprit, harm) in &result.harms {
                let cause = (culprit != name).then(|| culprit.clone());
                self.add(kind, Outcome { cause, ..Outcome::own(name, Effect::Clients(*harm)) });
            }
            if result.recovery.is_none() && !result.down && result.hosts.len() < result.hosts_before.len() {
                self.add(kind, Outcome::own(name, Effect::LacksReplicas));
            }
            if unpersisted.contains(&name) && result.survivors < result.hosts_before.len() {
                self.add(kind, Outcome::own(name, Effect::DataLost));
            }
        }
    }
}

/// The results with a column for each kind of disruption, and a row for each service.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct Grid {
    pub columns: Vec<&'static str>,
    pub rows: Vec<(String, Vec<GridCell>)>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct GridCell {
    pub tone: GridTone,
    pub lines: Vec<String>,
}

#[derive(Clone, Copy, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(super) enum GridTone {
    Good,
    Warn,
    Bad,
    Muted,
}

impl Report<'_> {
    /// Completes "If ...".
    pub(super) fn condition(&self, kind: Kind) -> &'static str {
        let managers = self.drill.cluster.managers().len();
        match kind {
            Kind::Deploy => "nothing is disrupted",
            Kind::NodeLoss if managers < 3 => "a worker loses power",
            Kind::NodeLoss => "another node loses power",
            Kind::LeaderLoss => "the leader loses power",
            Kind::Drain => "a node is drained",
            Kind::EngineRestart => "Docker restarts",
            Kind::HostReboot => "a node reboots",
            Kind::ClusterReboot => "all nodes reboot",
            Kind::QuorumLoss if managers < 3 => "a manager is off 1 min",
            Kind::QuorumLoss => "the quorum is lost",
            Kind::Update => "a good release is out",
            Kind::BrokenUpdate => "a bad release is out",
            Kind::Change => "the change is deployed",
        }
    }

    pub(super) fn grid(&self) -> Grid {
        let kinds = self.results.0.keys().copied();
        let names = self.drill.stack.services.iter().map(|service| &service.name);
        let rows =
            names.map(|name| (name.clone(), kinds.clone().map(|kind| self.cell(name, kind)).collect())).collect();
        Grid { columns: kinds.map(|kind| self.condition(kind)).collect(), rows }
    }

    fn cell(&self, service: &str, kind: Kind) -> GridCell {
        let own: Vec<_> =
            self.results.0[&kind].iter().filter(|it| it.service == service || it.service.is_empty()).collect();
        if let Some(worst) = own.first() {
            let tone = if worst.effect >= Effect::Clients(Harm::StaysDown) { GridTone::Bad } else { GridTone::Warn };
            return GridCell { tone, lines: own.into_iter().map(Outcome::cell_text).collect() };
        }
        if self.rows.iter().any(|row| row.service == service && (row.kind == kind || kind == Kind::Deploy)) {
            GridCell { tone: GridTone::Good, lines: vec!["up".into()] }
        } else {
            GridCell { tone: GridTone::Muted, lines: vec!["not measured".into()] }
        }
    }

    pub(super) fn results_json(&self) -> Value {
        let kinds = self.results.0.iter();
        kinds.map(|(kind, outcomes)| (kind.name(), outcomes.iter().map(Outcome::to_json).collect::<Value>())).collect()
    }
}
