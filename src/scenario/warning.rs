//! Warnings: parts of a scenario that did not happen, so that its checks may have passed without testing anything.

use crate::engine::Time;
use serde::{Deserialize, Serialize};

/// The kind of a warning. The serialised names are the `kind` values of the JSON reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum WarningKind {
    FailedStep,
    UnfinishedStep,
    RefusedArrival,
    FailedScore,
    IdleLoad,
    NoFaults,
    NoData,
}

impl WarningKind {
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::FailedStep => "a step failed",
            Self::UnfinishedStep => "a step did not finish",
            Self::RefusedArrival => "a workload command was refused",
            Self::FailedScore => "a score could not be evaluated",
            Self::IdleLoad => "a load completed no request",
            Self::NoFaults => "[chaos] injected no fault",
            Self::NoData => "a check passed over no data",
        }
    }

    pub(crate) fn help(self) -> &'static str {
        match self {
            Self::FailedStep => "if this is intended, expect it with an [[output]]",
            Self::UnfinishedStep => "increase `duration`, or bound the command with --detach or `timeout`",
            Self::RefusedArrival => "the results describe a smaller workload than the scenario asks for",
            Self::FailedScore => "such a node ranks last; test for a label with has(node.labels.KEY)",
            Self::IdleLoad => "start it earlier, or increase `duration`",
            Self::NoFaults => "shorten `every`, or choose kinds of fault that apply to this cluster",
            Self::NoData => "check its names and times; to require an empty list, compare its size() with 0",
        }
    }
}

/// All occurrences of one kind of warning at one line, in one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Warning {
    pub(crate) kind: WarningKind,
    /// The line in the scenario file.
    pub(crate) line: Option<usize>,
    pub(crate) count: u64,
    /// The time of the first occurrence, in nanoseconds.
    pub(crate) at: i64,
    /// The first error.
    pub(crate) error: String,
}

/// The warnings of one run, in the order of their first occurrence.
#[derive(Default)]
pub(super) struct Warnings(pub(super) Vec<Warning>);

impl Warnings {
    pub(super) fn add(&mut self, kind: WarningKind, line: Option<usize>, at: Time, count: u64, error: String) {
        match self.0.iter_mut().find(|warning| (warning.kind, warning.line) == (kind, line)) {
            Some(warning) => warning.count += count,
            None => self.0.push(Warning { kind, line, count, at: at.nanos(), error }),
        }
    }
}
