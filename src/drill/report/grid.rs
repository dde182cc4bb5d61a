//! The results as a grid: a row for each service, and a column for each family of disruptions. Every report shows it.

use super::Report;
use super::results::{Basis, Effect, End, Outcome, length};
use super::text::listed;
use crate::drill::experiment::Kind;
use crate::drill::fix::is_eligible;
use crate::drill::measure::Harm;
use crate::drill::service::Service;
use crate::engine::Duration;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// An outage up to this long is little more than the restart of a container.
const BRIEF_OUTAGE: Duration = Duration::from_secs(10);
/// Follows a result that another service has caused.
pub(super) const INDUCED: char = '*';
/// Follows a result that is taken over from a database, and was not measured.
pub(super) const ASSUMED: char = '†';
const AT_RISK: &str = "may strand data";
const AT_RISK_SHORT: &str = "may strand";
const PARTIAL: &str = "partly tested";
const WITHOUT_TRAFFIC: &str = "running";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Column {
    Deployment,
    NodeLost,
    Reboot,
    GoodRelease,
    BadRelease,
    Change,
}

impl Column {
    /// A node is lost if it stays away, and reboots if it returns.
    pub fn of(kind: Kind) -> Self {
        match kind {
            Kind::Deploy => Self::Deployment,
            Kind::LeaderLoss | Kind::NodeLoss | Kind::Drain => Self::NodeLost,
            Kind::EngineRestart | Kind::HostReboot | Kind::ClusterReboot | Kind::QuorumLoss => Self::Reboot,
            Kind::Update => Self::GoodRelease,
            Kind::BrokenUpdate => Self::BadRelease,
            Kind::Change => Self::Change,
        }
    }

    fn title(self) -> &'static str {
        match self {
            Self::Deployment => "Deployment",
            Self::NodeLost => "Node lost",
            Self::Reboot => "Nodes reboot",
            Self::GoodRelease => "Good release",
            Self::BadRelease => "Bad release",
            Self::Change => "This change",
        }
    }
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct Grid {
    pub columns: Vec<&'static str>,
    /// The service that suffers most comes first.
    pub rows: Vec<(String, Vec<GridCell>)>,
    /// Sentences that explain its terms, and the red cells that have no finding.
    pub notes: Vec<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct GridCell {
    pub tone: GridTone,
    /// The most harmful first, and last what is wrong without any disruption.
    pub lines: Vec<String>,
    /// The same in about 16 characters.
    #[serde(skip)]
    pub short: String,
    /// That with the outage, for which it may have had no room.
    #[serde(skip)]
    pub timed: String,
    #[serde(skip)]
    worst: Option<Effect>,
}

/// The least harmful first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "lowercase")]
pub(super) enum GridTone {
    Muted,
    Good,
    Brief,
    Warn,
    Bad,
}

impl GridTone {
    fn of(effect: Effect) -> Self {
        match effect {
            Effect::Clients(Harm::SomeFail) => Self::Brief,
            Effect::Clients(Harm::Down(outage)) if outage <= BRIEF_OUTAGE => Self::Brief,
            Effect::Clients(Harm::Down(_)) | Effect::LacksReplicas => Self::Warn,
            _ => Self::Bad,
        }
    }
}

impl GridCell {
    fn plain(tone: GridTone, text: &str) -> Self {
        Self { tone, lines: vec![text.into()], short: text.into(), timed: text.into(), worst: None }
    }
}

/// Sorts the most harmful row first: by its worst cell, then by its next.
fn harm(cells: &[GridCell]) -> Reverse<Vec<(GridTone, Option<Effect>)>> {
    let mut all = Vec::from_iter(cells.iter().map(|cell| (cell.tone, cell.worst)));
    all.sort_by_key(|harm| Reverse(*harm));
    Reverse(all)
}

fn mark(outcome: &Outcome) -> String {
    let mark = if outcome.is_assumed { ASSUMED } else { INDUCED };
    String::from_iter(outcome.cause.is_some().then_some(mark))
}

impl Report<'_> {
    pub(super) fn grid(&self) -> Grid {
        let mut columns: BTreeSet<Column> = self.results.by_kind.keys().map(|kind| Column::of(*kind)).collect();
        if columns.len() > 1 {
            columns.remove(&Column::Deployment);
        }
        let mut rows = Vec::new();
        for name in self.drill.stack.services.iter().map(|service| &service.name) {
            rows.push((name.clone(), Vec::from_iter(columns.iter().map(|column| self.cell(name, *column)))));
        }
        rows.sort_by_cached_key(|(_, cells)| harm(cells));
        let notes = self.notes(&columns, &rows);
        Grid { columns: columns.into_iter().map(Column::title).collect(), rows, notes }
    }

    /// What happened to a service. What is wrong without any disruption is wrong in every column.
    fn outcomes<'r>(&'r self, service: &'r str, column: Column) -> impl Iterator<Item = &'r Outcome> {
        let kinds = self.results.by_kind.iter();
        let own = kinds.filter(move |(kind, _)| **kind == Kind::Deploy || Column::of(**kind) == column);
        own.flat_map(|(_, outcomes)| outcomes).filter(move |it| it.service == service || it.service.is_empty())
    }

    /// The outages of the databases of which a service is a dependant, as outcomes of that service.
    fn assumed_outcomes(&self, service: &str, column: Column) -> Vec<Outcome> {
        let mut assumed = Vec::new();
        for (store, _) in self.dependants.iter().filter(|(_, dependants)| dependants.contains(service)) {
            for outcome in self.outcomes(store, column).filter(|it| it.service == *store) {
                let effect = match outcome.effect {
                    Effect::Clients(Harm::Down(_) | Harm::StaysDown) => outcome.effect,
                    Effect::DoesNotStart => Effect::Clients(Harm::StaysDown),
                    _ => continue,
                };
                assumed.push(Outcome {
                    effect,
                    cause: Some((*store).to_owned()),
                    service: service.into(),
                    is_assumed: true,
                });
            }
        }
        assumed
    }

    /// The worst that its clients got. Among equals, its own failure counts, and then one that was measured.
    fn availability(&self, service: &str, column: Column) -> Option<Outcome> {
        let measured = self.outcomes(service, column).filter(|it| it.effect.is_about_clients()).cloned();
        let outcomes = measured.chain(self.assumed_outcomes(service, column));
        outcomes.max_by_key(|it| {
            let is_endless = self.results.end_of(it, column).is_none();
            (GridTone::of(it.effect), it.effect, is_endless, it.cause.is_none(), !it.is_assumed)
        })
    }

    /// Whether the user has left out some experiments of a column.
    fn is_partial(&self, column: Column) -> bool {
        let planned = self.drill.planned.iter().filter(|kind| Column::of(**kind) == column).count();
        self.experiments.values().filter(|kind| Column::of(**kind) == column).count() < planned
    }

    /// Whether a service was down only in a drain, and its node may never have lost power. That takes longer to notice.
    fn was_only_drained(&self, outcome: &Outcome, column: Column) -> bool {
        let power_cuts = [Kind::NodeLoss, Kind::LeaderLoss].iter().filter_map(|kind| self.results.by_kind.get(kind));
        let measured = match &outcome.cause {
            Some(cause) if outcome.is_assumed => cause,
            _ => &outcome.service,
        };
        column == Column::NodeLost
            && (self.drill.cluster.managers().len() < 3 || self.is_partial(column))
            && outcome.effect.outage().is_some()
            && !power_cuts.flatten().any(|it| it.service == *measured && it.effect.outage().is_some())
    }

    fn outage_text(&self, outcome: &Outcome, column: Column) -> Option<String> {
        let bound = if self.was_only_drained(outcome, column) { ">" } else { "" };
        Some(format!("{bound}{}", length(outcome.effect.outage()?)))
    }

    /// A harm to data and an outage, abbreviated. `None` unless the service was down.
    fn with_outage(&self, loss: &str, clients: &Outcome, column: Column) -> Option<String> {
        let outage = match self.results.end_of(clients, column) {
            Some(end) => end.words().to_owned(),
            None if clients.effect.is_lasting() => "stays down".to_owned(),
            None => self.outage_text(clients, column)?,
        };
        Some(format!("{loss}, {outage}{}", mark(clients)))
    }

    fn availability_text(&self, outcome: &Outcome, column: Column) -> String {
        if let Some(end) = self.results.end_of(outcome, column) {
            return format!("{}{}", end.words(), mark(outcome));
        }
        let time = self.outage_text(outcome, column).map(|time| format!(" {time}")).unwrap_or_default();
        format!("{}{time}{}", outcome.effect.words(), mark(outcome))
    }

    fn cell(&self, service: &str, column: Column) -> GridCell {
        let clients = self.availability(service, column);
        let clients = clients.as_ref();
        let others = self.outcomes(service, column).map(|it| it.effect).filter(|it| !it.is_about_clients());
        // A note repeats what is wrong without any disruption, so that displaces nothing in a narrow cell.
        let (permanent, caused): (BTreeSet<_>, BTreeSet<_>) =
            others.partition(|it| self.results.is_permanent(service, *it));
        let caused = caused.last().copied();
        let is_at_risk = caused < Some(Effect::DataOpenTwice) && self.may_strand_data(service, column);
        let mut lines = Vec::from_iter(caused.map(|effect| effect.words().to_owned()));
        lines.extend(is_at_risk.then(|| AT_RISK.to_owned()));
        let mut both = None;
        if let Some(clients) = clients {
            let leads = clients.effect.is_lasting() && caused < Some(Effect::DataOpenTwice);
            let loss = match caused {
                _ if leads => None,
                Some(Effect::DataLeftBehind) => Some("stranded"),
                Some(effect) => Some(effect.words()),
                None => is_at_risk.then_some(AT_RISK_SHORT),
            };
            both = loss.and_then(|loss| self.with_outage(loss, clients, column));
            lines.insert(if leads { 0 } else { lines.len() }, self.availability_text(clients, column));
        }
        lines.extend(permanent.last().map(|effect| effect.words().to_owned()));
        let Some(first) = lines.first() else { return self.unharmed_cell(service, column) };
        let timed = both.unwrap_or_else(|| first.clone());
        // Operators first ask what a lost node costs, and whether an outage ends.
        let needs_outage = column == Column::NodeLost || clients.is_some_and(|it| it.effect.is_lasting());
        let mut short = if needs_outage { timed.clone() } else { first.replace(AT_RISK, AT_RISK_SHORT) };
        for words in ["stays down", End::NodeReturns.words(), End::Rollback.words()] {
            short = short.replace(&format!(", {words}"), ", down");
        }
        let worst = caused.max(permanent.last().copied()).max(clients.map(|it| it.effect));
        let least = if is_at_risk { GridTone::Warn } else { GridTone::Brief };
        let tone = worst.map_or(least, GridTone::of).max(least);
        GridCell { tone, lines, short, timed, worst }
    }

    /// Whether nothing keeps a service on the node that has its data.
    pub(super) fn is_unpinned(&self, service: &Service) -> bool {
        let nodes = self.drill.cluster.hosts.iter().filter(|host| is_eligible(host, service)).count();
        nodes > 1 && service.has_local_data() && service.replicas() == Some(1) && !service.facts.clustered
    }

    /// Whether a service that can leave its data behind got a new task. Where that starts is a matter of chance.
    fn may_strand_data(&self, name: &str, column: Column) -> bool {
        let is_unpinned = self.drill.stack.services.iter().any(|it| it.name == name && self.is_unpinned(it));
        self.results.was_replaced(name, column)
            && (is_unpinned || self.results.suffering(Effect::DataLeftBehind).any(|other| other == name))
    }

    fn unharmed_cell(&self, service: &str, column: Column) -> GridCell {
        let rows =
            Vec::from_iter(self.rows.iter().filter(|row| row.service == service && Column::of(row.kind) == column));
        if rows.is_empty() {
            return GridCell::plain(GridTone::Muted, "not measured");
        }
        let is_stuck = self.entries.iter().any(|it| it.finding.service == service && it.finding.id == "update-stuck");
        if is_stuck && column == Column::Change {
            return GridCell::plain(GridTone::Bad, "does not arrive");
        }
        if is_stuck && column >= Column::GoodRelease {
            return GridCell::plain(GridTone::Warn, "update stuck");
        }
        // The experiments that were left out may be those that hit its node.
        if self.is_partial(column) {
            return GridCell::plain(GridTone::Muted, PARTIAL);
        }
        // With clients, it might have failed some of them.
        if rows.iter().all(|row| row.requests.1 == 0) {
            return GridCell::plain(GridTone::Muted, WITHOUT_TRAFFIC);
        }
        GridCell::plain(GridTone::Good, "up")
    }

    fn notes(&self, columns: &BTreeSet<Column>, rows: &[(String, Vec<GridCell>)]) -> Vec<String> {
        let mut shown = Vec::new();
        for (service, _) in rows {
            shown.extend(columns.iter().filter_map(|column| Some((self.availability(service, *column)?, *column))));
        }
        let measured = shown.iter().map(|(outcome, _)| outcome).filter(|it| !it.is_assumed);
        let causes = listed(measured.filter_map(|outcome| outcome.cause.as_deref()));
        let mut notes = Vec::from_iter(causes.map(|names| format!("{INDUCED} Due to {names}.")));
        if shown.iter().any(|(outcome, _)| outcome.is_assumed) {
            notes.push(self.dependants_note());
        }
        let lines = Vec::from_iter(rows.iter().flat_map(|(_, cells)| cells).flat_map(|cell| &cell.lines));
        for (term, note) in [
            (Effect::DataLeftBehind.words(), "Stranded data stays in a volume that the new task lacks."),
            (WITHOUT_TRAFFIC, "\"Running\" kept a task, but the drill sent it no requests."),
            (PARTIAL, "\"Partly tested\" was up in the experiments that you selected."),
        ] {
            notes.extend(lines.iter().any(|line| *line == term).then(|| note.to_owned()));
        }
        notes.extend(self.permanent_harms());
        for (basis, before, after) in [
            (Basis::WaitsForNode, "The wait is intended, because the stack pins", " to a node"),
            (Basis::ManualRollback, "Roll back", " by hand: an old version may not read new data"),
            (Basis::Unexplained, "It is uncertain what keeps", " down, so there is no finding"),
        ] {
            let own = shown.iter().filter(|(outcome, column)| self.results.basis(outcome, *column) == Some(basis));
            notes.extend(
                listed(own.map(|(it, _)| it.service.as_str())).map(|names| format!("{before} {names}{after}.")),
            );
        }
        if shown.iter().any(|(outcome, column)| self.was_only_drained(outcome, *column)) {
            let reason = if self.is_partial(Column::NodeLost) {
                "you left out other experiments"
            } else {
                "a dead manager would end the quorum"
            };
            notes.push(format!("A time with > is that of a drain, because {reason}."));
        }
        let ignored = self.ignored().into_iter().map(|(entry, _)| entry.finding.service.as_str());
        notes.extend(listed(ignored).map(|names| format!("Your file ignores findings of {names}.")));
        notes
    }

    /// Names every database that has dependants. Those with the same ones share a clause.
    fn dependants_note(&self) -> String {
        let mut stores_of: BTreeMap<&BTreeSet<&str>, Vec<&str>> = BTreeMap::new();
        for (store, dependants) in &self.dependants {
            stores_of.entry(dependants).or_default().push(store);
        }
        let mut clauses = Vec::new();
        for (dependants, stores) in stores_of {
            let names = listed(dependants.iter().copied()).unwrap_or_default();
            let verb = if clauses.is_empty() { " cannot serve" } else { "" };
            clauses.push(format!("{names}{verb} without {}", stores.join(" or ")));
        }
        format!("{ASSUMED} Assumed, and not simulated: {}.", clauses.join(", nor "))
    }

    /// Sentences on what is wrong without any disruption.
    fn permanent_harms(&self) -> Vec<String> {
        let findings = self.entries.iter().map(|entry| &entry.finding);
        let incompatible = Vec::from_iter(findings.filter(|it| it.id == "engine-incompatible").map(|it| &*it.service));
        let mut harms =
            Vec::from_iter(listed(incompatible.clone()).map(|names| format!("every route of {names} answers 404")));
        for (effect, before, after) in [
            (Effect::DataSplit, "the data of", "is split"),
            (Effect::DataOpenTwice, "the data of", "has two writers"),
            (Effect::Misconfigured, "the configuration of", "is wrong"),
        ] {
            let services = self.drill.stack.services.iter().map(|service| service.name.as_str());
            let mut names = Vec::from_iter(services.filter(|name| self.results.is_permanent(name, effect)));
            names.retain(|name| effect != Effect::Misconfigured || !incompatible.contains(name));
            harms.extend(listed(names).map(|names| format!("{before} {names} {after}")));
        }
        harms.iter().map(|harm| format!("Even without a fault, {harm}.")).collect()
    }
}
