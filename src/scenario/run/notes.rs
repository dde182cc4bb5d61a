//! Notes: what a reader should know about how a check got its verdict. Unlike warnings, they never fail a run.

use crate::engine::{Duration, Time};
use crate::scenario::Warning;
use serde::{Deserialize, Serialize};

/// The serialised names are the `kind` values of the JSON reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum NoteKind {
    PartlyUnknown,
    /// Only the shards of releases before 0.11.0 have it.
    EarlierWording,
    UncountedContainers,
    SlowElection,
    FailedRelease,
    UntestedCheck,
    UncheckedData,
}

/// A note on one check, measure or step in one run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Note {
    pub(crate) kind: NoteKind,
    /// The line in the scenario file.
    pub(crate) line: Option<usize>,
    pub(crate) subject: String,
    pub(crate) message: String,
    /// How long the subject was unknown, in nanoseconds.
    pub(crate) unknown_for: Option<i64>,
}

/// The part of its period in which a condition or a value was unknown.
pub(in crate::scenario) struct UnknownTime {
    pub(in crate::scenario) length: Duration,
    pub(in crate::scenario) period: Duration,
    /// The last reason.
    pub(in crate::scenario) reason: Option<String>,
}

impl std::fmt::Display for UnknownTime {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        // Rounding must not turn a short time into none.
        let length = Duration::from_millis(((self.length.as_nanos() + 500_000) / 1_000_000).max(1));
        write!(f, "unknown for {length} of {}", self.period)?;
        match &self.reason {
            Some(reason) => write!(f, " ({reason})"),
            None => Ok(()),
        }
    }
}

impl Note {
    pub(super) fn partly_unknown(subject: &str, line: Option<usize>, time: &UnknownTime) -> Self {
        let unknown_for = Some(time.length.as_nanos());
        Self { kind: NoteKind::PartlyUnknown, line, subject: subject.into(), message: time.to_string(), unknown_for }
    }

    pub(super) fn uncounted_containers(subject: &str, line: Option<usize>, at: Time) -> Self {
        let message = format!("at {at}, a replica had a second container, which `live` does not count");
        Self { kind: NoteKind::UncountedContainers, line, subject: subject.into(), message, unknown_for: None }
    }

    pub(super) fn slow_election(line: Option<usize>, message: String) -> Self {
        Self { kind: NoteKind::SlowElection, line, subject: "[chaos]".into(), message, unknown_for: None }
    }

    pub(super) fn unchecked_data(service: &str, lost_at: Time) -> Self {
        let message =
            format!("it lost its data at {lost_at}; only a check of databases({service:?}) would fail on that");
        Self { kind: NoteKind::UncheckedData, line: None, subject: service.into(), message, unknown_for: None }
    }

    /// What only a whole sweep can make a warning.
    pub(crate) fn untested(warning: &Warning) -> Self {
        let message = format!("{}; a sweep fails if that is so with every seed", warning.error);
        let subject = warning.kind.title().to_owned();
        Self { kind: NoteKind::UntestedCheck, line: warning.line, subject, message, unknown_for: None }
    }

    pub(super) fn failed_release(service: &str, line: Option<usize>, message: String) -> Self {
        Self { kind: NoteKind::FailedRelease, line, subject: service.into(), message, unknown_for: None }
    }
}
