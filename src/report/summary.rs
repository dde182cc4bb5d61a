//! The results of one scenario over one or more seeds, from which every report format is rendered.
//!
//! A summary does not refer to the scenario, so that shards can be merged on a machine that lacks the file.

use super::checks::Bounded;
use super::sweep::SeedSelection;
use super::text::hanging_indent;
use super::warnings::WarningReport;
use crate::engine::Time;
use crate::markup::junit::Status;
use crate::scenario::run::Run;
use crate::scenario::run::exposure::never_met;
use crate::scenario::sweep::{Distribution, Ending, Finding, Origin, Seeds, Trial, check_names, diagnose, digest_of};
use crate::scenario::warning::WarningKind;
use crate::scenario::{Measured, Observations, Override, Scenario, SweepRule, Ties, Warning};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Lines of an explanation that are shown.
const EXPLANATION_LINES: usize = 12;

/// What reports need to know about a scenario.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Subject {
    pub(super) name: String,
    pub(super) about: String,
    pub(super) file: String,
    pub(super) set: Vec<String>,
    /// Empty for a single run, which is neither resumed nor merged. It takes a pass over the whole workload.
    pub(super) digest: String,
    /// `None` in shards of earlier releases.
    pub(super) origin: Option<Origin>,
    /// The name and line of each check of a run.
    pub(super) checks: Vec<(String, Option<usize>)>,
    /// One for each expectation. Shards of earlier releases have none.
    #[serde(default)]
    pub(super) bounded: Vec<Bounded>,
    /// `None` in shards of earlier releases.
    pub(super) shuffled_ties: Option<bool>,
    pub(super) measures: Vec<String>,
    pub(super) values: Vec<String>,
    pub(super) rules: Vec<SweepRule>,
    #[serde(default)]
    pub(super) strict: bool,
}

/// The results of `run` or `sweep` for one scenario.
#[derive(Clone, Debug)]
pub struct Summary {
    pub(super) subject: Subject,
    pub(super) selection: SeedSelection,
    /// False for `run`, which judges only the thresholds and `sometimes` expectations that one seed can decide.
    pub(super) is_sweep: bool,
    /// In the order of their seeds.
    pub(super) trials: Vec<Trial>,
    /// The text of the shrunk scenario, for the HTML report.
    pub shrunk: Option<String>,
}

/// The line that precedes a command to replay a seed, if the version is known.
pub(super) fn version_line(origin: Option<&Origin>) -> String {
    origin.map(|origin| format!("version: {origin}\n")).unwrap_or_default()
}

/// The verdict on one check over all seeds.
pub(super) struct CheckResult {
    pub(super) name: String,
    pub(super) line: Option<usize>,
    pub(super) status: Status,
    /// It reports something that did not happen. Its status is `Skipped`, or `Failure` in strict mode.
    pub(super) is_warning: bool,
    /// One line.
    pub(super) message: String,
    /// The values seen, the location and the commands that reproduce a failure.
    pub(super) details: String,
}

impl CheckResult {
    fn new(name: String, line: Option<usize>, status: Status, message: String, details: String) -> Self {
        Self { name, line, status, is_warning: false, message, details }
    }

    /// Whether reports show it in detail.
    pub(super) fn is_problem(&self) -> bool {
        self.is_warning || matches!(self.status, Status::Failure | Status::Error)
    }

    pub(super) fn label(&self) -> &'static str {
        if self.is_warning && self.status != Status::Failure { "warning" } else { label(self.status) }
    }

    pub(super) fn to_text(&self) -> String {
        let details = if self.is_problem() { self.details.as_str() } else { "" };
        hanging_indent(&format!("  {:<9}", self.label()), &format!("{}: {}\n{details}", self.name, self.message))
    }
}

pub(super) fn label(status: Status) -> &'static str {
    match status {
        Status::Passed => "passed",
        Status::Failure => "FAILED",
        Status::Error => "unknown",
        Status::Skipped => "skipped",
    }
}

/// Quotes an argument of a command that the user is asked to run.
pub fn shell_word(word: &str) -> String {
    crate::shell::quote(word)
}

pub(super) fn command(subcommand: &str, file: &str, seed: u64, set: &[String]) -> String {
    let set: String = set.iter().map(|setting| format!(" --set {}", shell_word(setting))).collect();
    format!("swarmlab {subcommand} {} --seed {seed}{set}", shell_word(file))
}

impl Summary {
    /// A sweep without results yet. `overrides` are those that `plan` was loaded with.
    pub fn of_sweep(plan: &Scenario, overrides: &[Override], selection: SeedSelection) -> Self {
        Self::new(plan, overrides, selection, digest_of(plan))
    }

    fn new(plan: &Scenario, overrides: &[Override], selection: SeedSelection, digest: String) -> Self {
        let mut lines = plan.lines.expectations.iter().chain(&plan.lines.outputs).copied();
        let subject = Subject {
            name: plan.name.clone(),
            about: plan.about.clone(),
            file: plan.path.clone(),
            set: overrides.iter().map(ToString::to_string).collect(),
            digest,
            origin: Some(Origin::current()),
            checks: check_names(plan).into_iter().map(|name| (name, lines.next())).collect(),
            bounded: plan.expectations.iter().map(Bounded::of).collect(),
            shuffled_ties: Some(plan.ties == Ties::Shuffled),
            measures: plan.measures.iter().map(|measure| measure.name.clone()).collect(),
            values: plan.values.iter().map(|value| value.name.clone()).collect(),
            rules: plan.sweep_rules(),
            strict: plan.strict,
        };
        Self { subject, selection, is_sweep: true, trials: Vec::new(), shrunk: None }
    }

    /// The summary of a single run.
    pub fn of_run(plan: &Scenario, overrides: &[Override], trial: Trial) -> Self {
        let selection = SeedSelection { seeds: Seeds { first: trial.seed, last: trial.seed }, shard: None };
        Self { is_sweep: false, trials: vec![trial], ..Self::new(plan, overrides, selection, String::new()) }
    }

    /// Adds the result of a seed.
    pub fn add(&mut self, trial: Trial) {
        self.trials.insert(self.trials.partition_point(|other| other.seed < trial.seed), trial);
    }

    /// Makes warnings failures, as `strict = true` does. Returns false if the results are too old to record any.
    pub fn make_strict(&mut self) -> bool {
        self.subject.strict = true;
        self.trials.iter_mut().for_each(Trial::fail_on_warnings);
        self.trials.iter().all(|trial| trial.observations.warnings.is_some() || trial.ending == Ending::Panicked)
    }

    /// Adds the faults and the diagnosis to the first failure and the first inconclusive result of each check. This
    /// runs those seeds of `plan` again, except for a failure at the end of the `finished` run.
    pub fn explain(&mut self, plan: &Scenario, finished: Option<&Run>) {
        let mut explained = BTreeSet::new();
        for trial in &mut self.trials {
            let first = trial.findings.iter_mut().filter(|finding| explained.insert((finding.check, finding.failed)));
            let session = finished.filter(|run| run.seed == trial.seed).map(|run| &run.session);
            let warnings = trial.observations.warnings.as_deref().unwrap_or_default();
            diagnose(plan, trial.seed, session, warnings, first.collect());
        }
    }

    /// Whether part of the scenario did not happen in some run.
    pub fn has_warnings(&self) -> bool {
        self.warnings().len() > 0
    }

    pub(super) fn warnings(&self) -> WarningReport<'_> {
        let warnings = self
            .trials
            .iter()
            .flat_map(|trial| trial.observations.warnings.iter().flatten().map(|warning| (trial.seed, None, warning)));
        let untested = if self.is_whole_sweep() { self.untested() } else { Vec::new() };
        let warnings = warnings.chain(untested.into_iter().map(|(seed, warning)| (seed, None, warning)));
        WarningReport::new(warnings, &self.subject.file, self.trials.len(), self.subject.strict)
            .with_replay(&self.subject.set, self.subject.origin.as_ref())
    }

    /// Whether it has every seed of a sweep.
    pub(super) fn is_whole_sweep(&self) -> bool {
        self.is_sweep && self.trials.len() as u64 == self.selection.seeds.count()
    }

    /// What no seed has put to the test, with the seeds that have missed it. A check that fails has been tested, and
    /// matters more.
    pub(super) fn untested(&self) -> Vec<(u64, &Warning)> {
        if self.trials.iter().flat_map(|trial| &trial.findings).any(|finding| finding.failed && !finding.is_warning()) {
            return Vec::new();
        }
        // A check with a mistake of its own needs no second warning.
        let warnings = self.trials.iter().flat_map(|trial| trial.observations.warnings.iter().flatten());
        let doubted = BTreeSet::from_iter(warnings.filter(|it| it.kind != WarningKind::LastingHarm).map(|it| it.line));
        let mut found = never_met(self.trials.iter().map(|trial| (trial.seed, &trial.observations.exposures[..])));
        found.retain(|(_, warning)| warning.kind == WarningKind::NoFaults || !doubted.contains(&warning.line));
        found
    }

    /// The first seed of the whole sweep, whichever shard this is.
    #[cfg(feature = "native")]
    pub(crate) fn first_seed(&self) -> u64 {
        self.selection.seeds.first
    }

    /// The scenario's name.
    pub fn name(&self) -> &str {
        &self.subject.name
    }

    /// The scenario's path and its `--set` arguments.
    pub fn source(&self) -> (&str, &[String]) {
        (&self.subject.file, &self.subject.set)
    }

    /// Identifies the scenario's contents and the model version.
    pub fn digest(&self) -> &str {
        &self.subject.digest
    }

    /// Whether these results came from `plan`.
    pub fn describes(&self, plan: &Scenario) -> bool {
        // Only a sweep's results can be older than the file.
        if self.is_sweep { self.subject.digest == digest_of(plan) } else { self.subject.file == plan.path }
    }

    /// The seeds that failed, lowest first.
    pub fn failing(&self) -> impl Iterator<Item = &Trial> {
        self.trials.iter().filter(|trial| trial.ending.is_failure())
    }

    /// The seed to explain: the lowest in which a check failed, or else the lowest that fails by a warning.
    pub fn main_failure(&self) -> Option<&Trial> {
        self.failing().min_by_key(|trial| trial.fails_only_by_warnings())
    }

    pub(super) fn ending_in(&self, ending: Ending) -> impl Iterator<Item = &Trial> {
        self.trials.iter().filter(move |trial| trial.ending == ending)
    }

    pub(super) fn status(&self) -> Status {
        let checks = self.checks();
        let occurs = |status: &Status| checks.iter().any(|check| check.status == *status);
        [Status::Failure, Status::Error].into_iter().find(occurs).unwrap_or(Status::Passed)
    }

    /// 0 if everything passed, 1 if something failed, otherwise 3.
    pub fn exit_status(&self) -> u8 {
        match self.status() {
            Status::Failure => 1,
            Status::Error => 3,
            Status::Passed | Status::Skipped => 0,
        }
    }

    /// "seed 7" or "seeds 1..200, shard 1/2".
    pub(super) fn scope(&self) -> String {
        let Seeds { first, last } = self.selection.seeds;
        match self.selection.shard {
            Some(shard) => format!("seeds {first}..{last}, shard {}/{}", shard.index, shard.count),
            None if self.is_sweep => format!("seeds {first}..{last}"),
            None => format!("seed {first}"),
        }
    }

    pub(super) fn distribution(&self, measure: usize) -> Distribution {
        Distribution::of(self.trials.iter().filter_map(|trial| trial.measured.get(measure)))
    }

    /// The known values of a numeric measure, in ascending order.
    pub(super) fn values(&self, index: usize) -> Vec<f64> {
        let mut values: Vec<f64> =
            self.trials.iter().filter_map(|trial| *trial.observations.values.get(index)?).collect();
        values.sort_by(f64::total_cmp);
        values
    }

    /// For each kind of random fault: how often it fired, and in how many seeds.
    pub(super) fn injected(&self) -> BTreeMap<&str, (u64, u64)> {
        Self::fault_totals(self.trials.iter().flat_map(|trial| &trial.observations.faults))
    }

    /// For each kind of moment: how many aimed faults followed one, and in how many seeds. Empty without aimed chaos.
    pub(super) fn moments(&self) -> BTreeMap<&str, (u64, u64)> {
        Self::fault_totals(self.trials.iter().flat_map(|trial| &trial.observations.moments))
    }

    fn fault_totals<'a>(counts: impl Iterator<Item = (&'a String, &'a u64)>) -> BTreeMap<&'a str, (u64, u64)> {
        let mut totals: BTreeMap<&str, (u64, u64)> = BTreeMap::new();
        for (kind, count) in counts {
            let (fired, seeds) = totals.entry(kind).or_default();
            *fired = fired.saturating_add(*count);
            *seeds += u64::from(*count > 0);
        }
        totals
    }

    /// The assumptions of all runs, sorted and without repeats.
    pub(super) fn assumptions(&self) -> Vec<&str> {
        let all = self.trials.iter().flat_map(|trial| &trial.observations.assumptions);
        all.map(String::as_str).collect::<BTreeSet<_>>().into_iter().collect()
    }

    pub(super) fn line_of(&self, finding: &Finding) -> Option<usize> {
        self.subject.checks.get(finding.check).map_or(finding.line, |(_, line)| *line)
    }

    pub(super) fn location(&self, line: Option<usize>) -> String {
        self.subject.file.clone() + &line.map(|line| format!(":{line}")).unwrap_or_default()
    }

    /// The command that runs a seed again.
    pub fn replay_command(&self, seed: u64) -> String {
        command("run", &self.subject.file, seed, &self.subject.set)
    }

    /// The command that opens the terminal UI at the moment of a finding.
    pub(super) fn ui_command(&self, seed: u64, finding: &Finding) -> String {
        let at = finding.inspect_at.map(|at| format!(" --at {}", at.max(Time::ZERO) - Time::ZERO));
        command("play", &self.subject.file, seed, &self.subject.set) + &at.unwrap_or_default()
    }

    /// The causes of a finding, where its check is written, and how to reproduce it.
    pub(super) fn directions(&self, seed: u64, finding: &Finding) -> String {
        let (source, replay) = (self.location(self.line_of(finding)), self.replay_command(seed));
        let why = self.adapt_hints(seed, finding.why_at.or(finding.inspect_at).unwrap_or(Time::ZERO), &finding.why);
        format!(
            "{}{why}source:  {source}\n{}replay:  {replay}\nopen UI: {}",
            finding.faults,
            version_line(self.subject.origin.as_ref()),
            self.ui_command(seed, finding)
        )
    }

    /// The values seen, followed by the directions.
    pub(super) fn details(&self, seed: u64, finding: &Finding) -> String {
        let mut lines = finding.detail.explanation.trim_end().lines();
        let mut text: String = lines.by_ref().take(EXPLANATION_LINES).flat_map(|line| [line, "\n"]).collect();
        if let omitted @ 1.. = lines.count() {
            text += &format!("... and {omitted} more lines\n");
        }
        text + &self.directions(seed, finding)
    }

    /// The verdict on every check, followed by the warnings.
    pub(super) fn checks(&self) -> Vec<CheckResult> {
        let mut checks: Vec<_> = (0..self.subject.checks.len()).map(|index| self.check(index)).collect();
        checks.extend(self.sweep_checks());
        checks.extend(self.remaining_seeds());
        checks.extend(self.nothing_checked());
        checks.extend(self.warnings().checks());
        checks
    }

    /// The pseudo-check that makes a single run inconclusive if only a sweep can judge all of its file's checks.
    fn nothing_checked(&self) -> Option<CheckResult> {
        // The last check of a run is that of the model's invariants.
        let has_only_rules = !self.is_sweep && self.subject.checks.len() == 1 && !self.subject.rules.is_empty();
        if !has_only_rules || self.sweep_checks().iter().any(|check| check.status != Status::Skipped) {
            return None;
        }
        let message = "one run cannot decide these checks".to_owned();
        let set: String = self.subject.set.iter().map(|setting| format!(" --set {}", shell_word(setting))).collect();
        let details = format!("help:    swarmlab sweep {} --seeds 1..100{set}", shell_word(&self.subject.file));
        Some(CheckResult::new("nothing was checked".into(), None, Status::Error, message, details))
    }

    /// The pseudo-check that reports an incomplete sweep.
    pub(super) fn remaining_seeds(&self) -> Option<CheckResult> {
        let done = self.trials.len();
        let wanted = self.selection.seeds.of_shard(self.selection.shard).len();
        if done >= wanted {
            return None;
        }
        let status = if self.failing().next().is_some() { Status::Skipped } else { Status::Error };
        let message = format!("stopped after {done} of {wanted} seeds");
        Some(CheckResult::new("remaining seeds".into(), None, status, message, String::new()))
    }

    /// What thresholds and `sometimes` expectations are checked against.
    pub(super) fn runs(&self) -> Vec<(&[Measured], &Observations)> {
        self.trials.iter().map(|trial| (trial.measured.as_slice(), &trial.observations)).collect()
    }

    pub(super) fn check(&self, index: usize) -> CheckResult {
        let (name, line) = self.subject.checks[index].clone();
        for (failed, status, verdict) in [(true, Status::Failure, "failed"), (false, Status::Error, "inconclusive")] {
            let mut found = self.trials.iter().filter_map(|trial| {
                let finding = trial.findings.iter().find(|finding| (finding.check, finding.failed) == (index, failed));
                Some((trial.seed, finding?))
            });
            let Some((seed, finding)) = found.next() else { continue };
            let at = finding.detail.at.map(|at| format!(" at {at}")).unwrap_or_default();
            let (count, total) = (found.count() + 1, self.trials.len());
            let message = match self.is_sweep {
                true => format!("{verdict} in {count} of {total} seeds, first with seed {seed}{at}"),
                false => format!("{verdict} with seed {seed}{at}"),
            };
            return CheckResult::new(name, line, status, message, self.details(seed, finding));
        }
        CheckResult::new(name, line, Status::Passed, String::new(), String::new())
    }

    /// Thresholds and `sometimes` expectations. They are skipped unless every seed of the sweep is present, or a single
    /// run decides them.
    pub(super) fn sweep_checks(&self) -> Vec<CheckResult> {
        let runs = self.runs();
        let skipped = match self.selection.shard {
            _ if !self.is_sweep => Some("only `swarmlab sweep` checks this"),
            _ if runs.len() as u64 == self.selection.seeds.count() => None,
            Some(_) => Some("`swarmlab merge` checks this"),
            None => Some("the sweep is incomplete"),
        };
        let judge = |rule: &SweepRule| {
            let check = rule.check(&runs);
            let is_decided = !self.is_sweep && runs.iter().any(|run| rule.verdict_of_run(*run).is_some());
            let (status, message) = match (skipped, check.passed) {
                (Some(reason), _) if !is_decided => (Status::Skipped, format!("{} ({reason})", check.detail)),
                (_, Some(true)) => (Status::Passed, check.detail),
                (_, Some(false)) => (Status::Failure, check.detail),
                (_, None) => (Status::Error, check.detail),
            };
            let details = format!("source:  {}", self.location(check.line));
            CheckResult::new(check.name, check.line, status, message, details)
        };
        self.subject.rules.iter().map(judge).collect()
    }
}
