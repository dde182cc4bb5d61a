//! The recording of a lab, as the front ends save and open it.

use super::experiment::{ExperimentSetup, Sides};
use super::{Recording, RecordingError, file};
use crate::session::{ReplayError, Replayed, Session, Timeline};
use std::ops::Deref;
use std::sync::Arc;

/// A [`Recording`] with its [`ExperimentSetup`], for which the released type has no field.
///
/// The methods of this type keep the setup, and those of [`Recording`] drop it. An architecture test keeps the front
/// ends from calling the latter.
#[derive(Clone, Debug)]
pub(crate) struct LabRecording {
    pub(crate) run: Recording,
    /// Empty in the formats before 5.
    pub(crate) setup: Arc<ExperimentSetup>,
}

impl Deref for LabRecording {
    type Target = Recording;

    fn deref(&self) -> &Recording {
        &self.run
    }
}

impl LabRecording {
    pub(crate) fn parse(text: &str) -> Result<Self, RecordingError> {
        file::read(text)
    }

    pub(crate) fn to_text(&self) -> String {
        file::write(&self.run, &self.setup)
    }

    /// See [`Session::replay`].
    pub(crate) fn replay(&self) -> Result<Replayed, ReplayError> {
        let mut replayed = Session::replay(&self.run)?;
        replayed.session.set_experiment_setup(self.setup.clone());
        Ok(replayed)
    }

    /// See [`Timeline::replay`].
    pub(crate) fn timeline(&self) -> Result<(Timeline, Option<String>), ReplayError> {
        let (mut timeline, warning) = Timeline::replay(&self.run)?;
        timeline.set_experiment_setup(self.setup.clone());
        Ok((timeline, warning))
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

impl Session {
    /// The recording to save. It leaves out a scenario whose traces would make it too large to open.
    pub(crate) fn lab_recording(&self) -> LabRecording {
        let mut setup = self.experiment_setup.clone();
        if setup.scenario.as_ref().is_some_and(|run| !run.source.fits_in_recording()) {
            Arc::make_mut(&mut setup).scenario = None;
        }
        LabRecording { run: self.recording(), setup }
    }
}

impl Timeline {
    /// The recording of the present.
    pub(crate) fn lab_recording(&self) -> LabRecording {
        self.present().lab_recording()
    }
}
