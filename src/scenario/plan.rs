//! A complete scenario file: the [`Scenario`] and the sections that it has no fields for.

use super::chaos::{self, Injection};
use super::presentation::StepOptions;
use super::read::{File, Table};
use super::run::{self, Options, Outcome, PlannedFaults};
use super::warning::WarningKind;
use super::workload::hosts::HostFile;
use super::workload::{self, Workload};
use super::{
    EndCondition, Expectation, Measure, Override, Scenario, ScenarioErrors, Step, Threshold, ValueMeasure, check,
};
use crate::engine::Duration;
use crate::predicate::Condition;
use crate::session::{ScenarioSource, Session, Wording};
use crate::swarm::daemon::image::{Catalogue, Contents};
use crate::swarm::world::WorldConfig;
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

/// The number of seeds after which a schedule that has not differed counts as fixed.
const DRAWS_COMPARED: u64 = 8;

/// A parsed and validated scenario file. It dereferences to its [`Scenario`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Plan {
    pub(super) scenario: Scenario,
    pub(super) document: Arc<toml::Table>,
    pub(super) chaos_options: chaos::Options,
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
    pub(super) wording: Wording,
    /// The values of `[vars]`.
    pub(super) variables: Vec<String>,
    /// The `--set` arguments that it was read with.
    pub(crate) overrides: Vec<Override>,
    /// What it was read from. Later changes to the plan's fields are not reflected in it.
    pub(crate) source: Arc<ScenarioSource>,
    /// One for each step of the file.
    pub(super) step_options: Vec<StepOptions>,
}

/// The part of a scenario that a step of a run comes from.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    File,
    Chaos,
    Workload { line: usize },
    Setup,
}

/// One-based line numbers, parallel to the plan's lists of the same names. Empty if the plan was not read from a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SourceLines {
    /// The line of each `[[step]]`.
    pub steps: Vec<usize>,
    /// The line of each `[[expect]]` without `sometimes`.
    pub expectations: Vec<usize>,
    /// The line of each `[[output]]`.
    pub outputs: Vec<usize>,
    /// The line of each `[[expect]]` with `sometimes`.
    pub sometimes: Vec<usize>,
    /// For each step, the file line number of each line of its `run`.
    commands: Vec<Vec<usize>>,
    /// The line of `[policy]`, if it has a score.
    pub(super) policy: Option<usize>,
    pub(super) chaos: Option<usize>,
    /// The line of each `[[measure]]` and each `[images]` table, by name.
    pub(super) measures: BTreeMap<String, usize>,
    pub(super) images: BTreeMap<String, usize>,
}

impl SourceLines {
    /// `end` is the length of the file without its overrides.
    pub(super) fn read(file: &File, top: &Table, end: usize) -> Self {
        let lines = |tables: Vec<Table>| tables.iter().map(Table::line).collect();
        let (sometimes, expectations) = top.tables("expect").into_iter().partition(|table| table.has("sometimes"));
        let commands = |step: &Table| {
            let Some(run) = step.text("run").filter(|run| run.span.0 < end) else { return Vec::new() };
            let starts = [0].into_iter().chain(run.text.match_indices('\n').map(|(at, _)| at + 1));
            starts.map(|start| file.line_at(run.range(start, start).0)).collect()
        };
        Self {
            steps: lines(top.tables("step")),
            expectations: lines(expectations),
            outputs: lines(top.tables("output")),
            sometimes: lines(sometimes),
            chaos: top.table("chaos").filter(|table| table.span.0 < end).map(|table| table.line()),
            measures: top.tables("measure").iter().filter_map(|it| Some((it.text("name")?.text, it.line()))).collect(),
            images: (top.entries("images").into_iter().filter(|(_, at, _)| at.0 < end))
                .map(|(name, at, _)| (name, file.line_at(at.0)))
                .collect(),
            commands: top.tables("step").iter().map(commands).collect(),
            policy: top
                .table("policy")
                .filter(|table| table.has("score") && table.span.0 < end)
                .map(|table| table.line()),
        }
    }

    /// The line of the command at `offset` in the `run` of a step.
    pub(super) fn of_command(&self, step: usize, run: &str, offset: usize) -> Option<usize> {
        let index = run.bytes().take(offset).filter(|byte| *byte == b'\n').count();
        self.commands.get(step)?.get(index).or(self.steps.get(step)).copied()
    }
}

impl Plan {
    /// Reads and checks a scenario, reporting all of its problems at once. `path` is only used in messages.
    ///
    /// The values of [`Scenario::files`] are paths. Replace them with the files' contents before running the plan.
    pub fn parse(path: &str, text: &str) -> Result<Self, ScenarioErrors> {
        Self::parse_with(path, text, &[], &check::no_files)
    }

    /// Like [`Self::parse`], but applies `overrides` first and loads workload traces by calling `read` with their paths.
    pub fn parse_with(
        path: &str,
        text: &str,
        overrides: &[Override],
        read: &dyn Fn(&str) -> Result<String, String>,
    ) -> Result<Self, ScenarioErrors> {
        check::plan(path, text, overrides, read).map(|(plan, _)| plan)
    }

    /// Reads a scenario that a recording holds. It reads no file.
    pub(super) fn from_source(source: &ScenarioSource) -> Result<Self, String> {
        let overrides: Vec<Override> = source.overrides.iter().map(|it| it.parse()).collect::<Result<_, _>>()?;
        let read = |name: &str| source.traces.get(name).cloned().ok_or_else(|| "is not in the recording".to_owned());
        Self::parse_with(&source.name, &source.text, &overrides, &read).map_err(|errors| errors.render())
    }

    /// Whether its steps, workload or faults differ between seeds.
    pub(super) fn has_random_steps(&self) -> bool {
        self.chaos.is_some() || (1..=DRAWS_COMPARED).any(|seed| self.schedule_text(seed) != self.schedule_text(0))
    }

    /// The file with its overrides applied. Later changes to the plan's fields are not reflected in it.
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
    pub fn run(&self, options: &Options) -> Outcome {
        self.run_observed(options, &mut |_| {})
    }

    /// Like [`Self::run`], and calls `observer` after every event and input, and at the end.
    pub fn run_observed(&self, options: &Options, observer: &mut dyn FnMut(&Session)) -> Outcome {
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
        self.config_with(&Options { seed: Some(seed), ..Options::default() })
    }

    /// The cluster that a run with these options starts from.
    pub(super) fn config_with(&self, options: &Options) -> WorldConfig {
        let mut config = run::data_centre(self, options);
        for (name, contents) in &self.image_contents {
            config.catalogue.add_contents(name, contents.clone());
        }
        config
    }

    pub(super) fn has_aimed_chaos(&self) -> bool {
        self.chaos.is_some() && self.chaos_options.timing == chaos::Timing::Events
    }

    pub(super) fn has_settled_chaos(&self) -> bool {
        self.chaos.is_some() && self.chaos_options.settle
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
        let faults = chaos::draw(chaos, &self.chaos_options, config.seed, &hosts, config.link);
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

impl From<Scenario> for Plan {
    fn from(scenario: Scenario) -> Self {
        Self {
            scenario,
            document: Arc::default(),
            chaos_options: chaos::Options::default(),
            workload: Workload::default(),
            host_files: Vec::new(),
            image_contents: Vec::new(),
            setup: Vec::new(),
            values: Vec::new(),
            sometimes: Vec::new(),
            thresholds: Vec::new(),
            lines: SourceLines::default(),
            strict: false,
            accepted: Vec::new(),
            wording: Wording::default(),
            variables: Vec::new(),
            overrides: Vec::new(),
            source: Arc::default(),
            step_options: Vec::new(),
        }
    }
}

impl Deref for Plan {
    type Target = Scenario;

    fn deref(&self) -> &Scenario {
        &self.scenario
    }
}

impl DerefMut for Plan {
    fn deref_mut(&mut self) -> &mut Scenario {
        &mut self.scenario
    }
}
