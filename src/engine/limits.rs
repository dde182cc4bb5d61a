//! Size limits for scenarios and runs.
//!
//! The constants bound a scenario's contents, and [`Limits`] bounds its execution. Exceeding a limit is reported as an
//! error.

use super::time::{Duration, Time};

/// Hosts in one world.
pub const HOSTS: usize = 5_000;
/// Replicas of one service.
pub const MAX_REPLICAS: u64 = 100_000;
/// Desired tasks of all services together. A task needs about 26 kB of memory.
pub const MAX_TASKS: u64 = 110_000;
/// Words that one brace expansion may produce.
pub const MAX_BRACE_WORDS: usize = 10_000;
/// Events that are replayed to grade one recording.
pub const MAX_GRADED_EVENTS: u64 = 5_000_000;
/// Units of [work](super::work) that grading one recording may take.
pub(crate) const MAX_GRADED_WORK: u64 = 60_000_000;
/// Maximum duration of an asciinema recording.
pub const MAX_CAST_DURATION: Duration = Duration::from_secs(2_000);
/// Services in one world, other than jobs.
pub const MAX_SERVICES: usize = 10_000;
/// Jobs in one world, and their completed tasks. Docker keeps a job until it is removed.
pub const MAX_STORED_JOBS: u64 = 1_000_000;
/// Calls between services that one request may cause, at any depth.
pub const MAX_CALLS_PER_REQUEST: u32 = 1_000;
/// Requests in flight at which a `load` stops sending to servers that queue. Each needs about 700 bytes.
pub const MAX_REQUESTS_IN_FLIGHT: usize = 250_000;
/// Maximum duration of a scenario in virtual time: 400 days.
pub const MAX_DURATION: Duration = Duration::from_hours(400 * 24);
/// The largest scenario or lesson file: 1 MiB.
pub const SCENARIO_FILE_BYTES: u64 = 1 << 20;
/// Steps in one scenario.
pub const STEPS: usize = 10_000;
/// Maximum length of one input line, in bytes.
pub const LINE_BYTES: usize = 1 << 16;

/// Limits at which a run is stopped.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// Events handled in the whole run.
    pub events: u64,
    /// Events pending at the same time.
    pub pending: usize,
    /// The latest virtual time.
    pub until: Time,
}

impl Default for Limits {
    /// Ten billion events, ten million pending, 400 days.
    fn default() -> Limits {
        Limits { events: 10_000_000_000, pending: 10_000_000, until: Time::ZERO.saturating_add(MAX_DURATION) }
    }
}

/// A run has reached one of its [`Limits`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum LimitReached {
    /// Too many events handled.
    #[error(
        "the run stopped at {at}: the limit of {limit} events was reached. Shorten the run, or check for an endless loop"
    )]
    Events {
        /// The limit in force.
        limit: u64,
        /// When it was reached.
        at: Time,
    },
    /// Too many events pending.
    #[error("the run stopped at {at}: more than {limit} events are pending. Reduce the cluster size or the load")]
    Pending {
        /// The limit in force.
        limit: usize,
        /// When it was reached.
        at: Time,
    },
    /// The virtual time limit has passed.
    #[error("the run stopped at {at}: the time limit is {limit}. Reduce the scenario's duration")]
    Until {
        /// The limit in force.
        limit: Time,
        /// When it was reached.
        at: Time,
    },
}
