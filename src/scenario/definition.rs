//! [`Scenario`]: what a file describes, and the steps and the cluster that it gives each seed.

use super::chaos::{self, Injection};
use super::check::{self, ReadFile};
use super::files::ScenarioFile;
use super::run::{self, PlannedFaults, Run, RunOptions};
use super::warning::WarningKind;
use super::workload::hosts::HostFile;
use super::workload::{self, Workload};
use super::{
    Chaos, Cluster, EndCondition, Expectation, Measure, OutputCheck, Override, ScenarioErrors, SourceLines, Step,
    Threshold, ValueMeasure,
};
use crate::confidential::ConfidentialValues;
use crate::engine::Duration;
use crate::predicate::Condition;
use crate::session::{ScenarioSource, Session};
use crate::swarm::daemon::image::{Catalogue, Contents, ImageBehaviour};
use crate::swarm::scheduler::Policy;
use crate::swarm::world::WorldConfig;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The number of seeds after which a schedule that has not differed counts as fixed.
const DRAWS_COMPARED: u64 = 8;

/// A runnable scenario that uses and explains every key.
pub const REFERENCE: &str = include_str!("reference.toml");

/// The JSON Schema of scenario files, for editors.
pub const SCHEMA: &str = include_str!("../../docs/scenario.schema.json");

/// The supported version of the file format.
pub const FORMAT: i64 = 1;

/// A parsed and validated scenario file.
#[derive(Clone, Debug, Default)]
pub struct Scenario {
    /// The path of the file, as given.
    pub path: String,
    /// The scenario's name.
    pub name: String,
    /// A one-sentence description.
    pub about: String,
    /// The default seed, which the command line can override.
    pub seed: u64,
    /// The length of a run in virtual time.
    pub duration: Duration,
    /// How ties are broken.
    pub ties: Ties,
    /// The node ranking policy. Only the default matches Swarm.
    pub policy: Policy,
    /// The hosts and the network between them.
    pub cluster: Cluster,
    /// Image definitions in addition to the built-in catalogue.
    pub images: BTreeMap<String, ImageBehaviour>,
    /// The files to put on the hosts, by their paths there.
    pub files: BTreeMap<String, ScenarioFile>,
    /// The values of those files, of `[vars]` and of the steps that no report may show, as far as they are known before a run.
    pub(crate) confidential: Arc<ConfidentialValues>,
    /// The steps, in file order.
    pub steps: Vec<Step>,
    /// The conditions to check.
    pub expectations: Vec<Expectation>,
    /// Checks on the output of steps.
    pub outputs: Vec<OutputCheck>,
    /// The durations to measure.
    pub measures: Vec<Measure>,
    /// Random faults.
    pub chaos: Option<Chaos>,
    pub(super) document: Arc<toml::Table>,
    pub(super) workload: Workload,
    /// One for each `[[cluster.host]]` with a `file`.
    pub(super) host_files: Vec<HostFile>,
    pub(super) image_contents: Vec<(String, Contents)>,
    /// Lab commands that run at time 0, before any step.
    pub setup: Vec<String>,
    /// Numeric measures.
    pub values: Vec<ValueMeasure>,
    /// Conditions that at least one run of a sweep must reach.
    pub sometimes: Vec<Expectation>,
    /// Limits on the measures of a whole sweep.
    pub thresholds: Vec<Threshold>,
    /// Where each entry is in the file.
    pub lines: SourceLines,
    /// Whether warnings, such as a step whose command failed, fail the run.
    pub strict: bool,
    /// The kinds of warning that are not reported.
    pub(super) accepted: Vec<WarningKind>,
    /// The values of `[vars]`.
    pub(super) variables: Vec<String>,
    /// The `--set` arguments that it was read with.
    pub(crate) overrides: Vec<Override>,
    /// What it was read from. Later changes to the fields are not reflected in it.
    pub(crate) source: Arc<ScenarioSource>,
}

/// How to break ties whose outcome is arbitrary in real Swarm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Ties {
    /// By slot, then name, then id.
    Natural,
    /// In an order drawn from the seed.
    #[default]
    Shuffled,
}

impl Ties {
    /// Those with which a session began.
    pub(super) fn of(start: &WorldConfig) -> Self {
        if start.settings.shuffle_ties { Self::Shuffled } else { Self::Natural }
    }

    /// The value of the key `ties`.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Natural => "natural",
            Self::Shuffled => "shuffled",
        }
    }
}

/// The part of a scenario that a step of a run comes from.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    File,
    Chaos,
    Workload { line: usize },
    Setup,
}

impl Scenario {
    /// Reads and checks a scenario, reporting all of its problems at once. It reads no file, and `path` is only used in
    /// messages.
    pub fn parse(path: &str, text: &str) -> Result<Self, ScenarioErrors> {
        Self::parse_with(path, text, &[], &check::no_files)
    }

    /// Like [`Self::parse`], but applies `overrides` first and loads workload traces by calling `read` with their paths.
    pub fn parse_with(path: &str, text: &str, overrides: &[Override], read: ReadFile) -> Result<Self, ScenarioErrors> {
        check::scenario(path, text, overrides, read)
    }

    /// Reads a scenario that a recording holds. It reads no file. A lab is no test, so it is strict only if it says so.
    pub(crate) fn from_source(source: &ScenarioSource) -> Result<Self, String> {
        let overrides: Vec<Override> = source.overrides.iter().map(|it| it.parse()).collect::<Result<_, _>>()?;
        let read = |name: &str| source.traces.get(name).cloned().ok_or_else(|| "is not in the recording".to_owned());
        let mut scenario =
            Self::parse_with(&source.name, &source.text, &overrides, &read).map_err(|errors| errors.render())?;
        scenario.strict &= scenario.document.contains_key("strict");
        Ok(scenario)
    }

    /// Whether it expects a kind of warning, which is then not reported.
    pub(super) fn accepts(&self, kind: WarningKind) -> bool {
        self.accepted.iter().any(|accepted| kind.is_covered_by(*accepted))
    }

    /// Whether its steps, workload or faults differ between seeds.
    pub(super) fn has_random_steps(&self) -> bool {
        self.chaos.is_some() || (1..=DRAWS_COMPARED).any(|seed| self.schedule_text(seed) != self.schedule_text(0))
    }

    /// The file with its overrides applied. Later changes to the fields are not reflected in it.
    pub fn document(&self) -> &toml::Table {
        &self.document
    }

    /// The faults that `[chaos]` generates for this seed, in chronological order. With `timing = "events"` or
    /// `settle = true`, this simulates the scenario.
    pub fn faults(&self, seed: u64) -> Vec<Injection> {
        self.faults_in(&self.world_config(seed))
    }

    /// All steps of a run with this seed: those in the file, then those generated by chaos, the workload and
    /// [`Self::setup`].
    pub fn schedule(&self, seed: u64) -> Vec<Step> {
        let config = self.world_config(seed);
        self.steps_with(&config, &self.faults_in(&config), Step::generated, |step| step)
    }

    /// The time and text of each step of [`Self::schedule`]. It omits aimed and settled faults, which would take a
    /// simulation.
    pub(super) fn schedule_text(&self, seed: u64) -> String {
        let line = |at: Duration, _: &str, text: &str| format!("{at} {text}\n");
        let config = self.world_config(seed);
        let faults = if self.has_rehearsed_chaos() { Vec::new() } else { self.faults_in(&config) };
        self.steps_with(&config, &faults, line, |step| line(step.at, &step.on, &step.run)).concat()
    }

    fn steps_with<T>(
        &self,
        config: &WorldConfig,
        faults: &[Injection],
        arrival: impl Fn(Duration, &str, &str) -> T,
        fixed: impl Fn(Step) -> T,
    ) -> Vec<T> {
        let steps = self.schedule_in(config, faults);
        let (mut steps, host): (Vec<T>, _) =
            (steps.into_iter().map(|it| fixed(it.1)).collect(), workload::client_host(self));
        let setup = steps.split_off(steps.len() - self.setup.len());
        steps.extend(self.workload.feed(config.seed, self.duration).map(|it| arrival(it.at, host, &it.text)));
        steps.extend(setup);
        steps
    }

    /// The name, line and expression of each condition in the expectations and measures.
    pub(super) fn conditions(&self) -> Vec<(&str, Option<usize>, &Condition)> {
        let lines = &self.lines;
        let mut found = Vec::new();
        for (expectations, lines) in [(&self.expectations, &lines.expectations), (&self.sometimes, &lines.sometimes)] {
            let numbered = expectations.iter().enumerate();
            found.extend(numbered.map(|(index, it)| (&*it.name, lines.get(index).copied(), &it.condition)));
        }
        for Measure { name, from_when, until, .. } in &self.measures {
            let until = if let EndCondition::Holds(until) = until { Some(until) } else { None };
            found.extend(from_when.iter().chain(until).map(|it| (&**name, lines.measures.get(name).copied(), it)));
        }
        let values = self.values.iter();
        found.extend(values.map(|it| (&*it.name, lines.measures.get(&it.name).copied(), it.quantity.expression())));
        found
    }

    /// The line and text of each warning that needs no run.
    pub(crate) fn mistakes(&self) -> Vec<(Option<usize>, String)> {
        let doubts =
            self.conditions().into_iter().flat_map(|(_, line, it)| run::doubts::mistakes(it).map(move |it| (line, it)));
        doubts
            .filter(|(_, doubt)| !self.accepted.contains(&doubt.kind))
            .map(|(line, doubt)| (line, doubt.reason))
            .chain(self.lesson_expressions())
            .chain(self.totals_rows())
            .collect()
    }

    /// Warns about each `@{...}`, which only a lesson expands.
    fn lesson_expressions(&self) -> impl Iterator<Item = (Option<usize>, String)> {
        self.steps.iter().enumerate().filter_map(|(index, step)| {
            let offset = step.run.find(" @{")?;
            let warning = "`@{...}` is expanded only in lessons; write the name, or compute it with `$(...)`";
            Some((self.lines.of_command(index, &step.run, offset), warning.to_owned()))
        })
    }

    /// What was left out of the CSV files.
    pub(super) fn notes(&self) -> Vec<String> {
        self.file_notes().flat_map(|notes| &notes.omissions).cloned().collect()
    }

    fn file_notes(&self) -> impl Iterator<Item = &workload::Notes> {
        self.host_files.iter().map(|file| &file.notes).chain(self.workload.notes())
    }

    /// The line and text of each warning about a row of totals in a CSV file, unless the scenario accepts them.
    pub(super) fn totals_rows(&self) -> Vec<(Option<usize>, String)> {
        if self.accepted.contains(&WarningKind::TotalsRow) {
            return Vec::new();
        }
        self.file_notes().filter_map(|notes| notes.totals.clone()).map(|(line, text)| (Some(line), text)).collect()
    }

    /// Runs the scenario to its end.
    pub fn run(&self, options: &RunOptions) -> Run {
        self.run_observed(options, &mut |_| {})
    }

    /// Like [`Self::run`], and calls `observer` after every event and input, and at the end.
    pub fn run_observed(&self, options: &RunOptions, observer: &mut dyn FnMut(&Session)) -> Run {
        run::Execution::new(self, options).finish(observer)
    }

    /// The built-in images and those that the file describes.
    pub(crate) fn catalogue(&self) -> Catalogue {
        self.world_config(self.seed).catalogue
    }

    /// The same scenario, in which the programs of these images stop as their keys say.
    pub(crate) fn with_stated_stops<'a>(&self, images: impl IntoIterator<Item = &'a String>) -> Self {
        let stated = Contents { has_stated_stop: true, ..Contents::default() };
        let mut plan = self.clone();
        plan.image_contents.extend(images.into_iter().map(|image| (image.clone(), stated.clone())));
        plan
    }

    fn world_config(&self, seed: u64) -> WorldConfig {
        self.config_with(&RunOptions { seed: Some(seed), ..RunOptions::default() })
    }

    pub(super) fn has_workload(&self) -> bool {
        self.document.contains_key("workload")
    }

    pub(super) fn has_aimed_chaos(&self) -> bool {
        self.chaos.as_ref().is_some_and(|chaos| chaos.timing == chaos::Timing::Events)
    }

    pub(super) fn has_settled_chaos(&self) -> bool {
        self.chaos.as_ref().is_some_and(|chaos| chaos.settle)
    }

    /// Whether the random faults depend on what happens in the run.
    pub(super) fn has_rehearsed_chaos(&self) -> bool {
        self.has_aimed_chaos() || self.has_settled_chaos()
    }

    pub(super) fn faults_in(&self, config: &WorldConfig) -> Vec<Injection> {
        self.plan_faults(config).faults
    }

    pub(super) fn plan_faults(&self, config: &WorldConfig) -> PlannedFaults {
        let Some(chaos) = &self.chaos else { return PlannedFaults::default() };
        if self.has_rehearsed_chaos() {
            return run::rehearse_faults(self, chaos, config);
        }
        let hosts: Vec<&str> = self.cluster.hosts.iter().map(|host| host.name.as_str()).collect();
        let faults = chaos::draw(chaos, config.seed, &hosts, config.link);
        PlannedFaults { faults, stall: None }
    }

    /// All steps but those of the workload.
    pub(super) fn schedule_in(&self, config: &WorldConfig, faults: &[Injection]) -> Vec<(Origin, Step)> {
        let mut steps = self.steps.clone();
        for (number, step) in steps.iter_mut().enumerate().filter(|(_, step)| step.jitter != Duration::ZERO) {
            let delay = config.seed.stream("step", &number).between(Duration::ZERO, step.jitter);
            step.at += Duration::from_millis(delay.as_millis());
            step.jitter = Duration::ZERO;
        }
        let host = self.cluster.hosts.first().map_or("", |host| &host.name);
        let mut steps: Vec<_> = steps.into_iter().map(|step| (Origin::File, step)).collect();
        let faults = chaos::commands(faults);
        steps.extend(
            faults.iter().map(|(command, _)| (Origin::Chaos, Step::generated(command.at, host, &command.line))),
        );
        steps.extend(self.setup.iter().map(|line| (Origin::Setup, Step::generated(Duration::ZERO, host, line))));
        steps
    }
}
