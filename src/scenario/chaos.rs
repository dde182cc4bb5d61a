//! Random faults, `[chaos]`: how often, of which kinds, against which hosts, and how long each lasts.
//!
//! The faults are drawn before the run, as timed lab commands that the file and the seed determine. They run like any
//! other step, so they appear in the event log and in recordings. See docs/internals/architecture.md §7.

mod aim;
mod kinds;
mod moment;
mod plan;
pub(super) mod settle;

use super::limits::MAX_FAULTS;
use super::problem::Problem;
use super::read::{File, Table};
use super::{Cluster, HostRole, expect};
use crate::engine::{Duration, Seed};
use crate::observe::nearest;
use kinds::KILL_LABEL;
use std::collections::BTreeMap;

pub(super) use aim::{Planner, Survey};
pub use kinds::KINDS;
pub(super) use kinds::{all_kinds, can_interrupt};
pub(super) use moment::MomentKind;
pub use plan::{Injection, TimedCommand};
pub(super) use plan::{commands, draw};

/// The parsed `[chaos]` section.
#[derive(Clone, Debug, PartialEq)]
pub struct Chaos {
    /// No fault is injected before this time.
    pub from: Duration,
    /// All remaining faults are undone at this time.
    pub until: Duration,
    /// Mean interval between faults. By default, intervals are uniform between 0.5 and 1.5 times this.
    pub every: Duration,
    /// Mean duration of a fault. By default, durations are uniform between 0.5 and 1.5 times this.
    pub lasts: Duration,
    /// The enabled fault kinds, by name.
    pub faults: Vec<&'static str>,
    /// Names of the hosts that faults may target, in cluster order.
    pub targets: Vec<String>,
    /// Maximum number of hosts affected at once.
    pub at_most: usize,
    pub(super) timing: Timing,
    /// A host counts towards `at_most` until the swarm has settled, and interrupted steps are retried.
    pub(super) settle: bool,
    /// Each seed uses a random subset of the kinds.
    subset: bool,
    /// The targets that have `label`, grouped by its value.
    groups: Vec<Vec<String>>,
}

/// How the times of the faults are chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Timing {
    /// At random intervals, regardless of what happens in the run.
    #[default]
    Uniform,
    /// Just after notable events of the run.
    Events,
}

impl Chaos {
    /// The names of the kinds of fault that this seed uses.
    fn kinds(&self, seed: Seed) -> Vec<&'static str> {
        let mut kinds = self.faults.clone();
        if self.subset && !kinds.is_empty() {
            let mut rng = seed.stream("chaos kinds", &());
            rng.shuffle(&mut kinds);
            kinds.truncate(1 + rng.below(kinds.len() as u64) as usize);
        }
        kinds
    }

    /// The targets that have the same value of `label` as `host`, including it.
    fn group_of(&self, host: &str) -> &[String] {
        let group = self.groups.iter().find(|group| group.iter().any(|member| member == host));
        group.map_or(&[][..], Vec::as_slice)
    }
}

/// Reads `[chaos]`.
pub(super) fn read(file: &File, top: &Table, cluster: Option<&Cluster>, duration: Duration) -> Option<Chaos> {
    let table = top.table("chaos")?;
    let from = expect::time_within_run(file, &table, "from", duration).map_or(Duration::ZERO, |(from, _)| from);
    let until = expect::time_within_run(file, &table, "until", duration);
    if let Some((until, span)) = until
        && until <= from
    {
        let message = format!("`until` ({until}) must be later than `from` ({from})");
        file.problem(Problem::new(span, message).label("too early"));
    }
    let until = until.map_or(duration, |(until, _)| until);
    let positive = |key: &'static str, default: Duration| match table.duration(key) {
        Some((Duration::ZERO, span)) => {
            let problem = Problem::new(span, format!("`{key}` must be greater than zero")).label("expected a duration");
            file.problem(problem.help(format!("use {key} = \"30s\"")));
            default
        }
        given => given.map_or(default, |(given, _)| given),
    };
    let every = positive("every", Duration::from_secs(30));
    let lasts = positive("lasts", Duration::from_secs(30));
    let count = (until - from).as_nanos() / (every / 2).as_nanos().max(1);
    if duration < Duration::MAX && count > MAX_FAULTS {
        let message =
            format!("this could inject {count} faults between {from} and {until}; at most {MAX_FAULTS} are allowed");
        file.problem(Problem::new(table.span_of("every"), message).label("too frequent").help("increase `every`"));
    }
    let targets = targets(file, &table, cluster);
    let at_most = table.number("at_most", 1, 1_000).and_then(|count| usize::try_from(count).ok()).unwrap_or(1);
    // An empty target list has already been reported.
    if at_most > targets.len() && !targets.is_empty() {
        let hosts = if targets.len() == 1 { "only 1 host" } else { &format!("{} hosts", targets.len()) };
        let message = format!("`at_most` is {at_most}, but `targets` selects {hosts}");
        let problem = Problem::new(table.span_of("at_most"), message).label("exceeds the number of targets");
        let expected = if targets.len() == 1 { "1" } else { &format!("a number from 1 to {}", targets.len()) };
        file.problem(problem.help(format!("use {expected}, or add more targets")));
    }
    let faults = faults(file, &table);
    let subset = table.bool("subset").unwrap_or(false);
    let groups = groups(file, &table, cluster, &targets);
    if faults.contains(&KILL_LABEL) && !table.has("label") {
        table.missing("label", "label = \"zone\", the node label by which \"kill label\" groups hosts");
    }
    let timing = timing(file, &table);
    let settle = table.bool("settle").unwrap_or(false);
    table.done();
    Some(Chaos { from, until, every, lasts, faults, targets, at_most, timing, settle, subset, groups })
}

fn timing(file: &File, table: &Table) -> Timing {
    let Some(timing) = table.text("timing") else { return Timing::Uniform };
    match timing.text.as_str() {
        "uniform" => Timing::Uniform,
        "events" => Timing::Events,
        other => {
            let problem = Problem::new(timing.span, format!("unknown timing {other:?}"));
            file.problem(problem.label("not recognised").help("use \"uniform\" or \"events\""));
            Timing::Uniform
        }
    }
}

fn groups(file: &File, table: &Table, cluster: Option<&Cluster>, targets: &[String]) -> Vec<Vec<String>> {
    let (Some(label), Some(cluster)) = (table.text("label"), cluster) else { return Vec::new() };
    let mut groups: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for host in cluster.hosts.iter().filter(|host| targets.contains(&host.name)) {
        if let Some(value) = host.labels.get(&label.text) {
            groups.entry(value).or_default().push(host.name.clone());
        }
    }
    if groups.is_empty() {
        let problem = Problem::new(label.span, format!("no target has the node label {:?}", label.text));
        file.problem(problem.label("matches no hosts").help("use a key of `labels` in [[cluster.host]]"));
    }
    groups.into_values().collect()
}

fn faults(file: &File, table: &Table) -> Vec<&'static str> {
    let entries = table.list_of_texts("faults");
    if !table.has("faults") {
        return KINDS.iter().map(|kind| kind.word).collect();
    }
    if entries.is_empty() {
        let problem = Problem::new(table.span_of("faults"), "`faults` is empty").label("empty");
        file.problem(problem.help("omit `faults` to use the default kinds, or remove [chaos] to inject none"));
    }
    let mut faults = Vec::new();
    for text in entries {
        match all_kinds().find(|kind| kind.word == text.text) {
            Some(kind) => faults.push(kind.word),
            None => {
                let words = all_kinds().map(|kind| kind.word);
                let problem = Problem::new(text.span, format!("unknown fault kind {:?}", text.text));
                file.problem(problem.label("not recognised").help(match nearest(&text.text, words.clone()) {
                    Some(near) => format!("did you mean {near:?}?"),
                    None => format!("expected one of: {}", words.collect::<Vec<_>>().join(", ")),
                }));
            }
        }
    }
    faults
}

fn targets(file: &File, table: &Table, cluster: Option<&Cluster>) -> Vec<String> {
    let hosts = cluster.map_or(&[][..], |cluster| &cluster.hosts);
    let hosts_where = |matches_role: &dyn Fn(HostRole) -> bool| -> Vec<String> {
        hosts.iter().filter(|host| matches_role(host.role)).map(|host| host.name.clone()).collect()
    };
    let entries = table.list_of_texts("targets");
    let mut targets: Vec<String> = Vec::new();
    if entries.is_empty() && table.has("targets") {
        let problem = Problem::new(table.span_of("targets"), "`targets` is empty").label("empty");
        file.problem(problem.help("use \"managers\", \"workers\", \"all\", or a list of hosts"));
    }
    for text in &entries {
        let selected = match text.text.as_str() {
            "all" => hosts_where(&|_| true),
            "managers" => hosts_where(&|role| role == HostRole::Manager),
            "workers" => hosts_where(&|role| role == HostRole::Worker),
            name if cluster.is_none() || hosts.iter().any(|host| host.name == name) => vec![name.to_owned()],
            name => {
                let words = hosts.iter().map(|host| host.name.as_str()).chain(["all", "managers", "workers"]);
                let problem = Problem::new(text.span, format!("there is no host `{name}`")).label("not recognised");
                file.problem(match nearest(name, words) {
                    Some(near) => problem.help(format!("did you mean `{near}`?")),
                    None => problem.help("use \"managers\", \"workers\", \"all\", or a list of hosts"),
                });
                continue;
            }
        };
        if selected.is_empty() {
            let problem =
                Problem::new(text.span, format!("the cluster has no {}", text.text)).label("matches no hosts");
            file.problem(problem);
        }
        targets.extend(selected);
    }
    if !table.has("targets") {
        targets = hosts_where(&|_| true);
    }
    // Deduplicate and use cluster order, so that the order in the file does not affect the faults.
    hosts.iter().map(|host| host.name.clone()).filter(|name| targets.contains(name)).collect()
}

#[cfg(test)]
mod tests;
