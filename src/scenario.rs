//! Scenarios: TOML files that describe a cluster, timed commands and expectations.
//!
//! [`Plan::parse`] reads a file and checks every name and command in it, and [`Plan::run`] runs it.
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

pub(crate) mod chaos;
pub(crate) mod check;
mod cluster;
pub(crate) mod compare;
mod confidential;
pub(crate) mod definition;
mod expect;
pub(crate) mod files;
pub(crate) mod first_minute;
pub(crate) mod gauge;
pub(crate) mod image;
mod judge;
pub(crate) mod limits;
mod lines;
mod measure;
pub(crate) mod overrides;
mod plan;
mod policy;
pub(crate) mod presentation;
mod problem;
pub(crate) mod read;
pub mod run;
pub(crate) mod shrink;
pub(crate) mod standalone;
pub(crate) mod step;
pub(crate) mod sweep;
pub(crate) mod tables;
pub(crate) mod text;
pub(crate) mod threshold;
mod value;
mod vars;
pub(crate) mod warning;
pub(crate) mod workload;
pub(crate) mod write;

pub use judge::ExpectationOutcome;
pub use plan::{Outcome, Plan};
pub use problem::{Problem, ScenarioErrors};

pub(crate) use chaos::Chaos;
pub(crate) use cluster::{Cluster, HostRole, HostSpec};
pub(crate) use definition::{FORMAT, REFERENCE, SCHEMA, Scenario, Ties};
pub(crate) use expect::{Expectation, OutputCheck, OutputRule, StepRef, When};
pub(crate) use gauge::{Gauge, Measured, Side, StepRun};
pub(crate) use image::built_in_images;
pub(crate) use judge::Judge;
pub(crate) use limits::*;
pub(crate) use lines::SourceLines;
pub(crate) use measure::{EndCondition, Measure, MeasuredInterval};
pub(crate) use overrides::Override;
pub(crate) use run::{Observations, Run};
pub(crate) use step::{Repeat, Step};
pub(crate) use threshold::{SweepRule, Threshold};
pub(crate) use value::ValueMeasure;
pub(crate) use warning::Warning;

#[cfg(test)]
mod tests;
