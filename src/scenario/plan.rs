//! Everything in a scenario file: the [`Scenario`] and the sections that its fixed set of fields cannot hold.

use super::chaos::{self, Injection};
use super::run::{self, Options, Outcome};
use super::workload::Workload;
use super::{Expectation, Override, Scenario, ScenarioErrors, Step, Threshold, ValueMeasure, check};
use crate::engine::Duration;
use crate::session::Session;
use crate::swarm::daemon::image::Contents;
use crate::swarm::world::DataCentre;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

/// A scenario file that has been read and checked. It dereferences to its [`Scenario`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Plan {
    pub(super) scenario: Scenario,
    pub(super) document: Arc<toml::Table>,
    pub(super) chaos_options: chaos::Options,
    pub(super) workload: Workload,
    pub(super) image_contents: Vec<(String, Contents)>,
    /// Lab commands that run at time 0, before any step. Running the plan panics if one has a syntax error.
    pub setup: Vec<String>,
    /// Numeric measures.
    pub values: Vec<ValueMeasure>,
    /// Conditions that at least one run of a sweep must reach.
    pub sometimes: Vec<Expectation>,
    /// Limits on the measures of a whole sweep.
    pub thresholds: Vec<Threshold>,
    /// Where each entry is in the file.
    pub lines: SourceLines,
}

/// Line numbers, from 1, in the order of the lists with the same names. Empty if the plan was not read from a file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SourceLines {
    /// Of each `[[step]]`.
    pub steps: Vec<usize>,
    /// Of each `[[expect]]` without `sometimes`.
    pub expectations: Vec<usize>,
    /// Of each `[[output]]`.
    pub outputs: Vec<usize>,
    /// Of each `[[expect]]` with `sometimes`.
    pub sometimes: Vec<usize>,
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

    /// The file with its overrides applied. Later changes to the plan's fields are not reflected in it.
    pub fn document(&self) -> &toml::Table {
        &self.document
    }

    /// The faults that `[chaos]` draws for this seed, in order of time.
    pub fn faults(&self, seed: u64) -> Vec<Injection> {
        self.faults_in(&self.data_centre(seed))
    }

    /// Every step of a run with this seed: the file's own, then those of chaos, the workload and [`Self::setup`].
    pub fn schedule(&self, seed: u64) -> Vec<Step> {
        let centre = self.data_centre(seed);
        self.schedule_in(&centre, &self.faults_in(&centre))
    }

    /// Runs the scenario to its end.
    pub fn run(&self, options: &Options) -> Outcome {
        self.run_observed(options, &mut |_| {})
    }

    /// Like [`Self::run`], and calls `observer` after every event and input, and at the end.
    pub fn run_observed(&self, options: &Options, observer: &mut dyn FnMut(&Session)) -> Outcome {
        run::Execution::new(self, options).finish(observer)
    }

    fn data_centre(&self, seed: u64) -> DataCentre {
        run::data_centre(self, &Options { seed: Some(seed), ..Options::default() })
    }

    pub(super) fn faults_in(&self, centre: &DataCentre) -> Vec<Injection> {
        let Some(chaos) = &self.chaos else { return Vec::new() };
        let hosts: Vec<&str> = self.cluster.hosts.iter().map(|host| host.name.as_str()).collect();
        chaos::draw(chaos, &self.chaos_options, centre.seed, &hosts, centre.link)
    }

    pub(super) fn schedule_in(&self, centre: &DataCentre, faults: &[Injection]) -> Vec<Step> {
        let mut steps = self.steps.clone();
        for (number, step) in steps.iter_mut().enumerate().filter(|(_, step)| step.jitter != Duration::ZERO) {
            let delay = centre.seed.stream("step", &number).between(Duration::ZERO, step.jitter);
            step.at += Duration::from_millis(delay.as_millis());
            step.jitter = Duration::ZERO;
        }
        let host = self.cluster.hosts.first().map_or("", |host| &host.name);
        steps.extend(chaos::commands(faults).iter().map(|(typed, _)| Step::generated(typed.at, host, &typed.line)));
        steps.extend(self.workload.steps(self, centre.seed));
        steps.extend(self.setup.iter().map(|line| Step::generated(Duration::ZERO, host, line)));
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
            image_contents: Vec::new(),
            setup: Vec::new(),
            values: Vec::new(),
            sometimes: Vec::new(),
            thresholds: Vec::new(),
            lines: SourceLines::default(),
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
