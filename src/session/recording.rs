//! Recordings: their contents, their file format, and the notes and markers that swarmlab writes into them.
//!
//! A recording is a session's initial configuration and its inputs, each with a time and an event number.
//! [`replay`](super::replay) rebuilds every event from it, and [`file`] defines its format. See
//! docs/internals/architecture.md §1.

pub(crate) mod directive;
pub(crate) mod experiment;
mod file;
pub(super) mod uploads;

use super::TerminalId;
use crate::engine::{Fingerprint, Time};
use crate::net::HostId;
use crate::swarm::world::WorldConfig;
use experiment::{ExperimentSetup, Sides};
use std::sync::Arc;

pub use file::{HEAD as RECORDING_HEAD, MAX_BYTES as MAX_RECORDING_BYTES, RecordingError};

/// The version of the simulation model, independent of the crate's. Raise it whenever the same inputs produce different
/// events: recordings of this version must replay exactly. See docs/compatibility.md.
pub const MODEL: &str = "1.14";

/// A point in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The virtual time.
    pub at: Time,
    /// The number of events handled so far.
    pub event: u64,
}

/// A recorded input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// When the input was applied.
    pub at: Moment,
    /// The input.
    pub input: Input,
}

/// An external input. Sessions are deterministic, so the inputs decide the whole run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// Opens a terminal. Terminals are numbered in opening order.
    Open {
        /// The host that it starts on.
        host: HostId,
        /// The width in columns, or `None` if it is not a TTY.
        width: Option<u16>,
    },
    /// Changes a terminal's width.
    Resize {
        /// The terminal to resize.
        terminal: TerminalId,
        /// The width in columns, or `None` if it is not a TTY.
        width: Option<u16>,
    },
    /// Lines typed at a terminal.
    Typed {
        /// The terminal that runs them.
        terminal: TerminalId,
        /// The source text.
        text: String,
    },
    /// Ctrl-C at a terminal.
    Interrupt {
        /// The terminal to interrupt.
        terminal: TerminalId,
    },
    /// Writes a file to the disk of every host.
    Put {
        /// The path on each host.
        path: String,
        /// The file's content.
        content: Arc<[u8]>,
    },
    /// Supplies a local file that a terminal is waiting for.
    LocalFile {
        /// The waiting terminal.
        terminal: TerminalId,
        /// The file's content, or the error from reading it.
        content: Result<Arc<[u8]>, String>,
    },
}

/// A named moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The name.
    pub name: String,
    /// The moment that it marks.
    pub at: Moment,
    /// The [position](super::Session::position).
    pub position: u64,
}

/// Everything needed to rebuild a session.
#[derive(Clone, Debug)]
pub struct Recording {
    /// The model version that produced the recording.
    pub model: String,
    /// The initial configuration, including the seed.
    pub start: Arc<WorldConfig>,
    /// The inputs, in order.
    pub inputs: Arc<Vec<Entry>>,
    /// Named moments.
    pub marks: Arc<Vec<Mark>>,
    /// The last moment of the run.
    pub end: Moment,
    /// The final fingerprint, which a replay checks to verify that it rebuilt the same run.
    pub fingerprint: Option<Fingerprint>,
    /// The scenario and the sides of a comparison. Empty in the formats before 5.
    pub(crate) setup: Arc<ExperimentSetup>,
}

impl Recording {
    /// Serialises the recording.
    pub fn to_text(&self) -> String {
        file::write(self)
    }

    /// Parses a recording.
    ///
    /// # Errors
    ///
    /// The text is not a recording, or cannot be replayed. The error says what was expected.
    pub fn parse(text: &str) -> Result<Self, RecordingError> {
        file::read(text)
    }

    pub(crate) fn sides(&self) -> &Sides {
        &self.setup.sides
    }

    /// The names of the CSV files that are embedded with the scenario.
    pub(crate) fn embedded_traces(&self) -> Vec<String> {
        match &self.setup.scenario {
            Some(run) => run.source.traces.keys().cloned().collect(),
            None => Vec::new(),
        }
    }
}
