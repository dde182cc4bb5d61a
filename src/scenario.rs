//! Scenarios: TOML files that describe a cluster, timed commands and expectations.
//!
//! [`Plan::parse`] reads a file and checks every name and command in it, and [`Plan::run`] runs it. A [`Scenario`] is the
//! core of a plan, without workloads, numeric measures and checks over a sweep. See docs/internals/architecture.md §7.
//!
//! ```
//! use swarmlab::scenario::Plan;
//!
//! let text = r#"
//! format = 1
//! name = "one-node-dies"
//! duration = "2m"
//! [cluster]
//! managers = 1
//! workers = 2
//! [[step]]
//! at = "1m"
//! run = "kill w3"
//! "#;
//! let errors = Plan::parse("one.toml", text).unwrap_err();
//! assert_eq!(errors.problems[0].message, "there is no host `w3`");
//! assert_eq!(errors.problems[0].line_and_column(text), (10, 13));
//! ```

pub mod chaos;
pub(crate) mod check;
mod cluster;
#[cfg_attr(doc, doc(hidden))]
pub mod compare;
mod expect;
pub(crate) mod first_minute;
mod gauge;
mod image;
mod judge;
mod limits;
mod measure;
mod overrides;
mod plan;
mod policy;
pub(crate) mod presentation;
mod problem;
pub(crate) mod read;
pub mod run;
#[cfg_attr(doc, doc(hidden))]
pub mod shrink;
pub(crate) mod standalone;
#[cfg_attr(doc, doc(hidden))]
pub mod sweep;
pub(crate) mod tables;
pub(crate) mod text;
mod threshold;
mod value;
mod vars;
pub(crate) mod warning;
mod workload;
#[cfg_attr(doc, doc(hidden))]
pub mod write;

use crate::swarm::scheduler::Policy;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::engine::Duration;

#[doc(hidden)]
pub use crate::swarm::daemon::image::Catalogue;
#[doc(inline)]
pub use crate::swarm::daemon::image::{ImageBehaviour, ImageExit};
pub use chaos::Chaos;
pub use cluster::{Cluster, DaemonSettings, HostRole, HostSpec, Network};
pub use expect::{Expectation, OutputCheck, OutputRule, StepRef, When};
pub use gauge::Measured;
#[doc(hidden)]
pub use gauge::{Gauge, Side, StepRun};
#[doc(hidden)]
pub use image::{built_in_images, parse_images};
pub use judge::ExpectationOutcome;
#[doc(hidden)]
pub use judge::Judge;
#[doc(hidden)]
pub use limits::*;
pub use measure::{EndCondition, Measure, MeasuredInterval, RunRule};
pub use overrides::Override;
pub use plan::{Plan, SourceLines};
pub use problem::{Problem, ScenarioErrors};
pub use run::{Observations, Outcome};
pub use threshold::{SweepCheck, SweepRule, Threshold};
pub use value::ValueMeasure;
pub(crate) use warning::Warning;

/// A runnable scenario that uses and explains every key.
pub const REFERENCE: &str = include_str!("scenario/reference.toml");

/// The JSON Schema of scenario files, for editors.
pub const SCHEMA: &str = include_str!("../docs/scenario.schema.json");

/// The supported version of the file format.
pub const FORMAT: i64 = 1;

/// A parsed and validated scenario.
#[derive(Clone, Debug, PartialEq)]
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
    /// Files to put on the hosts: the path on the host, mapped to a real file next to the scenario.
    pub files: BTreeMap<String, String>,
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
}

/// How to break ties whose outcome is arbitrary in real Swarm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Ties {
    /// By slot, then name, then id.
    #[default]
    Natural,
    /// In an order drawn from the seed.
    Shuffled,
}

/// Commands that run in their own terminal at a given time.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// An optional name, by which checks refer to the step.
    pub name: Option<String>,
    /// The earliest start time.
    pub at: Duration,
    /// Exclusive upper bound of a random start delay, drawn from the seed.
    pub jitter: Duration,
    /// The host on which the step starts.
    pub on: String,
    /// The source text of the commands.
    pub run: Arc<str>,
    /// The repetition schedule, if any.
    pub repeat: Option<Repeat>,
}

impl Step {
    /// An unnamed step that runs a generated line once.
    pub(crate) fn generated(at: Duration, host: &str, line: &str) -> Self {
        Self { name: None, at, jitter: Duration::ZERO, on: host.to_owned(), run: line.into(), repeat: None }
    }
}

/// The schedule of a repeating step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Repeat {
    /// The interval between starts. If a run takes longer, the next one starts as soon as it ends.
    pub every: Duration,
    /// The latest time at which a run can start.
    pub until: Duration,
}

impl Scenario {
    /// Parses and validates a scenario, reporting all problems at once.
    ///
    /// Keys that only a [`Plan`] can hold are errors. [`Plan::parse`] accepts every valid file.
    pub fn parse(path: &str, text: &str) -> Result<Self, ScenarioErrors> {
        let (plan, unsupported) = check::plan(path, text, &[], &check::no_files)?;
        if unsupported.is_empty() { Ok(plan.scenario) } else { Err(ScenarioErrors::new(path, text, unsupported)) }
    }
}

#[cfg(test)]
mod tests;
