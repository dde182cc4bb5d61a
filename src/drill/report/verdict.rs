//! Decides whether a drill has passed. The exit status and every report follow from this.

use super::grid::Column;
use super::results::Outcome;
use super::{Entry, Report};
use crate::drill::findings::Impact;
use crate::drill::untested::{Reason, Untested};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    Passed,
    /// Nothing fails the drill, but it has found lost data or a lasting outage, as when the user accepts those, or it could
    /// not test a published port.
    Completed,
    Failed,
}

impl Status {
    pub fn word(self) -> &'static str {
        match self {
            Self::Passed => "Passed",
            Self::Completed => "Completed",
            Self::Failed => "Failed",
        }
    }
}

impl Report<'_> {
    pub(super) fn fails(&self, entry: &Entry) -> bool {
        self.strict || entry.finding.always_fails() || self.fail_on.contains(&entry.impact())
    }

    /// A finding is an error if it fails the drill.
    pub(super) fn level(&self, entry: &Entry) -> &'static str {
        if self.fails(entry) && self.ignore_of(&entry.finding).is_none() { "error" } else { "warning" }
    }

    pub(super) fn status(&self) -> Status {
        let findings = self.findings();
        if findings.iter().any(|entry| self.fails(entry)) || self.refused_placeholder().is_some() {
            return Status::Failed;
        }
        // An ignored finding about an outage counts only if a run has shown that outage.
        let is_harmed = findings.iter().any(|entry| entry.impact() == Impact::Outage)
            || self.entries.iter().any(|entry| entry.impact() == Impact::Data)
            || self.lasting_outages().next().is_some();
        if is_harmed || !self.drill.untested_ports.is_empty() { Status::Completed } else { Status::Passed }
    }

    /// Whether the drill has tested every published port, and found no lost data, no lasting outage and nothing else that
    /// fails it.
    pub fn passed(&self) -> bool {
        self.status() == Status::Passed
    }

    /// Whether the exit status is 1. A drill that has not failed need not have [passed](Self::passed).
    pub fn failed(&self) -> bool {
        self.status() == Status::Failed
    }

    /// The outages that neither the return of a node nor the rollback of a bad release would end.
    pub(super) fn lasting_outages(&self) -> impl Iterator<Item = &Outcome> {
        self.results.by_kind.iter().flat_map(|(kind, outcomes)| {
            let is_lasting = |it: &&Outcome| it.effect.is_lasting();
            outcomes.iter().filter(is_lasting).filter(|it| self.results.end_of(it, Column::of(*kind)).is_none())
        })
    }

    /// A route on which a placeholder has answered for a service of the stack, if that fails the drill. It does so only
    /// with `--strict`. Nothing else that is untested fails a drill.
    pub(super) fn refused_placeholder(&self) -> Option<&Untested> {
        self.drill.untested.iter().find(|it| self.strict && it.reason == Reason::DockerProvider)
    }
}
