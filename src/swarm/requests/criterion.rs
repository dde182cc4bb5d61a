//! Decides which responses count as a success. Loads, the condition `answer`, `why` and the views all ask here.
//!
//! Source: networking.md §7.

use crate::swarm::network::connection::{HttpPage, Outcome};
use crate::swarm::rules::Rules;

/// The lowest status that `curl -f` takes for an error.
pub(crate) const FIRST_ERROR_STATUS: u16 = 400;

/// The responses that a request's sender accepts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Criterion {
    /// Any that shows a working service, even a 404. The path is a guess, or the client judges the status itself.
    #[default]
    ServiceWorks,
    /// Those below [`FIRST_ERROR_STATUS`].
    NoError,
    /// Only those with this status.
    Status(u16),
}

impl Outcome {
    /// Its name for a sender that asks only whether the service works.
    pub fn word(&self) -> &'static str {
        Criterion::ServiceWorks.word(self)
    }
}

impl Criterion {
    /// Whether it asks for an error status.
    pub(crate) fn is_refusal(self) -> bool {
        matches!(self, Self::Status(FIRST_ERROR_STATUS..))
    }

    /// The criterion of `load` and `answer`, whose user has chosen the path.
    pub(crate) fn of_user(expected: Option<u16>, rules: &Rules) -> Self {
        match expected {
            Some(status) => Self::Status(status),
            None if rules.client_errors_fail => Self::NoError,
            None => Self::ServiceWorks,
        }
    }

    pub(crate) fn accepts_status(self, status: u16) -> bool {
        match self {
            Self::ServiceWorks => status < 500,
            Self::NoError => status < FIRST_ERROR_STATUS,
            Self::Status(expected) => status == expected,
        }
    }

    /// Traefik's own 404 is never accepted, because it is also what clients get when a service has no task.
    pub(crate) fn accepts(self, page: &HttpPage) -> bool {
        self.accepts_status(page.status) && !page.lacks_router()
    }

    pub(crate) fn is_met_by(self, outcome: &Outcome) -> bool {
        matches!(outcome, Outcome::Answered(page) if self.accepts(page))
    }

    /// The name of an outcome in conditions and in the summary of a load.
    pub(crate) fn word(self, outcome: &Outcome) -> &'static str {
        match outcome {
            Outcome::Answered(page) if self.accepts(page) => "ok",
            Outcome::Answered(_) => "error",
            Outcome::Refused => "refused",
            Outcome::NoRoute => "no route",
            Outcome::Unreachable => "unreachable",
            Outcome::GaveUp | Outcome::TimedOut => "timeout",
            Outcome::NoAnswer => "hangs",
            Outcome::Reset => "reset",
            Outcome::Empty => "empty",
            Outcome::NoName => "no name",
        }
    }
}
