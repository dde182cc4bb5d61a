//! Aggregates the runs of a drill. Its submodules render the results.

mod assumptions;
pub(super) mod bundle;
mod caveats;
mod conclusion;
mod documents;
mod github;
mod grid;
pub(super) mod outline;
mod patch;
mod results;
mod summary;
mod text;
mod verdict;
mod verification;

use super::experiment::Kind;
use super::extension::Ignore;
use super::findings::{self, Finding, Impact, Limits, seconds};
use super::fix::Fix;
use super::fix::advice::{self, Advice};
use super::fix::verify::result_of;
use super::measure::ServiceResult;
use super::{Drill, Experiment, Measurement, dependants, redact};
use crate::engine::Duration;
use crate::observe::release::ReleaseState;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The worst values of one service over all runs of one kind of experiment.
struct Row {
    service: String,
    kind: Kind,
    /// `Duration::MAX` if it never ends.
    outage: Duration,
    recovery: Duration,
    /// Failed and total requests.
    requests: (u64, u64),
}

/// The runs that showed a finding.
struct Evidence {
    /// The worst run, and the command that opens it.
    experiment: String,
    seed: u64,
    command: String,
    outage: Duration,
    result: Option<ServiceResult>,
    /// The run with the lowest seed. Verification repeats it, and many findings share it.
    first: (String, Kind, u64),
    kinds: Vec<Kind>,
}

struct Entry {
    finding: Finding,
    advice: Advice,
    file: String,
    line: usize,
    /// `None` if the finding needs no run.
    evidence: Option<Evidence>,
}

impl Entry {
    fn message(&self) -> String {
        format!("{} {}", self.finding.service, redact::conceal(&self.finding.message)).trim_start().to_owned()
    }

    /// The advice, and the declaration that would make it needless.
    fn advice_text(&self) -> String {
        let declaration = self.finding.declaration.iter().map(|clause| format!("; {clause}"));
        std::iter::once(self.advice.text()).chain(declaration).collect()
    }

    fn impact(&self) -> Impact {
        self.finding.rule().impact
    }

    fn command(&self) -> &str {
        self.evidence.as_ref().map_or("", |evidence| &evidence.command)
    }

    /// Sorts the most harmful first.
    fn harm(&self) -> (usize, Reverse<Duration>) {
        (self.finding.rank(), Reverse(self.evidence.as_ref().map_or(Duration::ZERO, |evidence| evidence.outage)))
    }

    fn advise(&mut self, drill: &Drill) {
        let (result, kinds) =
            self.evidence.as_ref().map_or((None, &[][..]), |it| (it.result.as_ref(), it.kinds.as_slice()));
        self.advice = advice::of(drill, &self.finding, result, kinds);
        let service = drill.stack.services.iter().find(|it| it.name == self.finding.service);
        let rejection =
            if self.finding.id == "not-converged" { service.and_then(|it| it.rejection.as_ref()) } else { None };
        let own_path = || format!("services.{}.{}", self.finding.service, self.advice.key);
        (self.file, self.line) = drill.stack.source.find(&rejection.map_or_else(own_path, |it| it.path.clone()));
    }
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// What a change can do to a service that it keeps. Of several seeds, the last of these counts.
const CHANGES: [&str; 6] = ["not restarted", "scaled", "restarted", "stuck", "paused", "rolled back"];

fn describe_change(result: &ServiceResult) -> &'static str {
    let (before, after) = (result.hosts_before.len(), result.hosts.len());
    if before > 0 && result.misses_release() {
        match result.release {
            ReleaseState::RolledBack => "rolled back",
            ReleaseState::Paused => "paused",
            ReleaseState::Arrived | ReleaseState::UnderWay => "stuck",
        }
    } else if result.survivors < before.min(after) {
        "restarted"
    } else if before != after {
        "scaled"
    } else {
        "not restarted"
    }
}

/// The results of a drill.
pub struct Report<'a> {
    /// A longer outage fails the drill, except in a quorum loss.
    pub max_outage: Option<Duration>,
    /// More failed requests to one service in one run fail the drill, except in a quorum loss.
    pub max_failed_requests: Option<u64>,
    /// Any finding fails the drill.
    pub strict: bool,
    /// A finding with one of these impacts fails the drill.
    pub(crate) fail_on: Vec<Impact>,
    /// The caller writes the patch, so the report does not suggest that.
    pub(crate) is_patch_requested: bool,
    /// Fixes are verified only in the experiments that have run, which is too little for a patch.
    pub(crate) keeps_selection: bool,
    /// The columns of the terminal. Without them, only the brief report wraps its findings.
    pub(crate) width: Option<usize>,
    drill: &'a Drill,
    /// The services that are assumed to fail with each database.
    dependants: BTreeMap<&'a str, BTreeSet<&'a str>>,
    results: results::Results,
    runs: usize,
    seeds: BTreeSet<u64>,
    experiments: BTreeMap<String, Kind>,
    rows: Vec<Row>,
    /// Sorted by service and id.
    entries: Vec<Entry>,
    /// What the change from the previous version does to each service.
    changes: BTreeMap<String, String>,
    /// The further fixes of the patch, for findings that its first fixes reveal or make fixable.
    follow_ups: Vec<(Finding, Fix)>,
    /// Less harmful findings that appear once the patch is applied.
    revealed: Vec<Finding>,
    /// The images whose code was taken to ignore its stop signal.
    guessed_stops: BTreeSet<String>,
}

impl<'a> Report<'a> {
    /// A report without runs.
    pub fn new(drill: &'a Drill) -> Self {
        let mut changes = BTreeMap::new();
        if let Some(previous) = &drill.previous {
            changes.extend(previous.services.iter().map(|service| (service.name.clone(), "removed".to_owned())));
            for service in &drill.stack.services {
                let change = if changes.contains_key(&service.name) { "no long-running task" } else { "created" };
                let change = if drill.failed.contains_key(&service.name) { "does not converge" } else { change };
                changes.insert(service.name.clone(), change.into());
            }
        }
        let mut report = Self {
            max_outage: None,
            max_failed_requests: None,
            strict: false,
            fail_on: Impact::HARMFUL.into(),
            is_patch_requested: false,
            keeps_selection: false,
            width: None,
            drill,
            dependants: dependants::of_databases(&drill.stack.services),
            results: results::Results::default(),
            runs: 0,
            seeds: BTreeSet::new(),
            experiments: BTreeMap::new(),
            rows: Vec::new(),
            entries: stray_dollars(drill),
            changes,
            follow_ups: Vec::new(),
            revealed: Vec::new(),
            guessed_stops: BTreeSet::new(),
        };
        let kind = if drill.previous.is_some() { Kind::Change } else { Kind::Deploy };
        for finding in findings::of_stack(drill) {
            // Without a run, this finding is about settings, and nothing has happened yet.
            if finding.id != "concurrent-writers" {
                report.results.add_finding(kind, &finding);
            }
            report.record(finding, None);
        }
        report
    }

    fn limits(&self) -> Limits {
        Limits { max_outage: self.max_outage, max_failed_requests: self.max_failed_requests }
    }

    /// Adds a run. `command` opens that run in the UI.
    pub fn add(&mut self, experiment: &Experiment, measurement: &Measurement, command: &str) {
        let (name, kind, seed) = (&experiment.name, experiment.kind, measurement.seed);
        self.runs += 1;
        self.guessed_stops.extend(measurement.with_handlers.iter().flat_map(|it| it.images.clone()));
        self.seeds.extend((kind != Kind::Deploy).then_some(seed));
        self.experiments.insert(name.clone(), kind);
        let outage = |result: &ServiceResult| if result.down { Duration::MAX } else { result.outage };
        let found = findings::of_run(self.drill, experiment, measurement, self.limits());
        for finding in found.iter().cloned() {
            let result = result_of(experiment, measurement, &finding.service);
            let evidence = Evidence {
                experiment: name.clone(),
                seed,
                command: command.into(),
                outage: result.map_or(Duration::ZERO, outage),
                result: result.cloned(),
                first: (name.clone(), kind, seed),
                kinds: vec![kind],
            };
            self.results.add_finding(kind, &finding);
            self.record(finding, Some(evidence));
        }
        if measurement.error.is_some() {
            return self.changes.clear();
        }
        if kind == Kind::Deploy {
            return;
        }
        let unpersisted = self.entries.iter().map(|entry| &entry.finding).filter(|it| it.id == "data-not-persisted");
        self.results.add_run(
            experiment,
            measurement,
            &found,
            &Vec::from_iter(unpersisted.map(|it| it.service.as_str())),
        );
        for (service, result) in experiment.results(measurement) {
            if let Some(change) = self.changes.get_mut(&service.name).filter(|it| *it != "created") {
                let effect = describe_change(result);
                let [known, new] = [change.as_str(), effect].map(|it| CHANGES.iter().position(|other| *other == it));
                if new > known {
                    *change = effect.into();
                }
            }
            let (recovery, requests) =
                (result.recovery.unwrap_or(Duration::MAX), (result.failed_requests, result.requests));
            self.merge(Row { service: service.name.clone(), kind, outage: outage(result), recovery, requests });
        }
    }

    fn merge(&mut self, new: Row) {
        let Some(row) = self.rows.iter_mut().find(|row| row.service == new.service && row.kind == new.kind) else {
            return self.rows.push(new);
        };
        row.outage = row.outage.max(new.outage);
        row.recovery = row.recovery.max(new.recovery);
        row.requests = row.requests.max(new.requests);
    }

    fn record(&mut self, finding: Finding, evidence: Option<Evidence>) {
        let order = |it: &Entry| (&it.finding.service, it.finding.id).cmp(&(&finding.service, finding.id));
        let entry = match self.entries.binary_search_by(order) {
            Ok(index) => &mut self.entries[index],
            Err(index) => {
                let mut entry = Entry { finding, advice: Advice::default(), file: String::new(), line: 1, evidence };
                entry.advise(self.drill);
                return self.entries.insert(index, entry);
            }
        };
        // A task that the first disruption loses for good matters more than a limit that only later ones would reach.
        if finding.id == "not-restarted" && entry.evidence.is_none() {
            (entry.finding, entry.evidence) = (finding, evidence);
            return entry.advise(self.drill);
        }
        let (Some(old), Some(new)) = (&mut entry.evidence, evidence) else { return };
        let kind = new.first.1;
        let is_new_kind = !old.kinds.contains(&kind);
        old.kinds.extend(is_new_kind.then_some(kind));
        if new.seed < old.first.2 {
            old.first = new.first.clone();
        }
        let severity = |it: &Evidence| {
            let requests = it.result.as_ref().filter(|_| finding.id.ends_with("failed-requests"));
            (requests.map(|result| result.failed_requests), it.outage)
        };
        // A single failure makes a clearer example than a quorum loss.
        let is_worse = !kind.stops_managers() && severity(&new) > severity(old);
        let known = entry.finding.volumes.clone();
        entry.finding.add_volumes(&finding.volumes);
        if is_worse {
            *old = Evidence { first: old.first.clone(), kinds: std::mem::take(&mut old.kinds), ..new };
            entry.finding = finding;
            entry.finding.add_volumes(&known);
        }
        if is_worse || is_new_kind {
            entry.advise(self.drill);
        }
    }

    /// The service's own ignore, or else that of the stack.
    fn ignore_of(&self, finding: &Finding) -> Option<&Ignore> {
        // If no service starts, a pass would rest on nothing.
        let may_ignore = finding.id != "not-converged" || self.drill.is_rehearsed();
        let ignores = self.drill.stack.source.extension.ignores.iter().filter(|_| may_ignore);
        ignores.filter(|it| it.covers(&finding.service, finding.id)).max_by_key(|it| it.service.is_some())
    }

    /// Whether a finding is neither ignored nor explained by one of `all` that is reported.
    fn is_reported<'f>(&self, finding: &Finding, mut all: impl Iterator<Item = &'f Finding>) -> bool {
        self.ignore_of(finding).is_none()
            && !all.any(|cause| cause.explains(finding) && self.ignore_of(cause).is_none())
    }

    /// The reported findings, by service and id.
    fn findings(&self) -> Vec<&Entry> {
        let all = || self.entries.iter().map(|entry| &entry.finding);
        self.entries.iter().filter(|entry| self.is_reported(&entry.finding, all())).collect()
    }

    /// The reported findings, the most harmful first.
    fn ranked(&self) -> Vec<&Entry> {
        let mut findings = self.findings();
        findings.sort_by_key(|entry| entry.harm());
        findings
    }

    /// The reported findings, grouped by id, the most harmful first. Data stores lead their groups.
    fn groups(&self) -> Vec<Vec<&Entry>> {
        let stores = self.drill.stack.services.iter().filter(|service| service.role.exclusive);
        let stores: BTreeSet<&String> = stores.map(|service| &service.name).collect();
        let mut ranked = self.ranked();
        ranked.sort_by_key(|entry| (entry.finding.rank(), !stores.contains(&entry.finding.service)));
        ranked.chunk_by(|a, b| a.finding.id == b.finding.id).map(<[_]>::to_vec).collect()
    }

    fn ignored(&self) -> Vec<(&Entry, &Ignore)> {
        self.entries.iter().filter_map(|entry| Some((entry, self.ignore_of(&entry.finding)?))).collect()
    }

    /// Ignores that matched nothing. A drill of one change or of some experiments cannot tell.
    fn unused_ignores(&self) -> Vec<&Ignore> {
        let is_complete = self.drill.previous.is_none() && self.experiments.len() == self.drill.planned.len();
        let could_match = |ignore: &Ignore| match ignore.id {
            _ if ignore.service.as_ref().is_some_and(|name| self.drill.failed.contains_key(name)) => false,
            "max-outage" => self.max_outage.is_some(),
            "max-failed-requests" => self.max_failed_requests.is_some(),
            _ => self.drill.is_rehearsed(),
        };
        let is_used =
            |it: &Ignore| self.entries.iter().any(|entry| it.covers(&entry.finding.service, entry.finding.id));
        let ignores = self.drill.stack.source.extension.ignores.iter();
        ignores.filter(|it| is_complete && could_match(it) && !is_used(it)).collect()
    }

    fn scope(&self) -> String {
        let Drill { stack, cluster, experiments, .. } = self.drill;
        let managers = cluster.managers().len();
        format!(
            "Stack {}: {} on {} and {}; {} of {}.",
            stack.name,
            counted(stack.services.len(), "service"),
            counted(managers, "manager"),
            counted(cluster.hosts.len() - managers, "worker"),
            counted(self.runs, "run"),
            counted(experiments.len(), "experiment"),
        )
    }

    fn assumptions(&self) -> BTreeSet<String> {
        self.drill.assumptions.iter().map(|assumption| redact::conceal(assumption)).collect()
    }

    /// A title and cells for each service. The first row of each table is its header.
    fn tables(&self) -> Vec<(String, Vec<Vec<String>>)> {
        let mut tables = Vec::new();
        let time = |duration, endless: &str| if duration == Duration::MAX { endless.into() } else { seconds(duration) };
        for service in &self.drill.stack.services {
            let mut cells =
                vec![["EXPERIMENT", "OUTAGE", "FAILED REQUESTS", "RECOVERY", "NOTES"].map(String::from).to_vec()];
            for row in self.rows.iter().filter(|row| row.service == service.name) {
                let (failed, total) = row.requests;
                let requests = if total == 0 { "-".into() } else { format!("{failed} of {total}") };
                cells.push(vec![
                    row.kind.name().into(),
                    time(row.outage, self.results.lasting_words(&row.service, row.kind)),
                    requests,
                    time(row.recovery, "never"),
                    self.results.remarks(&row.service, row.kind),
                ]);
            }
            if cells.len() > 1 {
                tables.push((format!("Service {}", service.name), cells));
            }
        }
        tables
    }

    /// The settings of a service that differ from the previous version.
    fn changed_settings(&self, service: &str) -> Vec<super::changes::Setting> {
        let previous = self.drill.previous.iter();
        previous.flat_map(|old| super::changes::settings(&old.source, &self.drill.stack.source, service)).collect()
    }
}

/// One finding for each service, sorted. It names only lines, because the dropped text is often part of a password.
fn stray_dollars(drill: &Drill) -> Vec<Entry> {
    let mut dollars: Vec<_> = drill.stack.source.stray_dollars.iter().collect();
    dollars.sort_by_key(|it| (&it.service, &it.file, it.line));
    dollars.dedup_by_key(|it| (it.service.clone(), it.file.clone(), it.line));
    let fix =
        "write each literal $ as $$, or set the variable if it is one; if the service is deployed, its value changes";
    let mut entries = Vec::new();
    for lines in dollars.chunk_by(|a, b| a.service == b.service) {
        let first = lines[0];
        let subject = if first.service.is_empty() { "the stack " } else { "" };
        let others = if lines.len() > 1 {
            format!(" and in {}", counted(lines.len() - 1, "other value"))
        } else {
            String::new()
        };
        let message = format!(
            "{subject}loses the text after a $ in line {}{others}: Docker reads it as an unset variable",
            first.line
        );
        entries.push(Entry {
            finding: Finding {
                id: "unescaped-dollar",
                service: first.service.clone(),
                message,
                hint: None,
                declaration: None,
                always_fails: None,
                volumes: Vec::new(),
            },
            advice: Advice::without_fix(&first.key, fix),
            file: first.file.clone(),
            line: first.line,
            evidence: None,
        });
    }
    entries
}
