//! The tables `[scenario]` and `[sides]` of a recording file.

use super::{RecordingError, format_time, invalid, parse_time};
use crate::session::{Recording, ScenarioRun, ScenarioSource, Sides};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A [`ScenarioRun`].
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileScenario {
    name: String,
    inputs: usize,
    end: String,
    forked: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    set: Vec<String>,
    text: String,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    traces: BTreeMap<String, String>,
}

impl FileScenario {
    pub(super) fn of(run: &ScenarioRun) -> Self {
        Self {
            name: run.source.name.clone(),
            inputs: run.inputs,
            end: format_time(run.end),
            forked: run.is_forked,
            set: run.source.overrides.clone(),
            text: run.source.text.clone(),
            traces: run.source.traces.clone(),
        }
    }

    pub(super) fn read(self, recording: &Recording) -> Result<ScenarioRun, RecordingError> {
        let end = parse_time(&self.end, "scenario")?;
        if self.inputs > recording.inputs.len() || end > recording.end.at {
            return Err(invalid("scenario", "its run is longer than the recording"));
        }
        let source = ScenarioSource { name: self.name, text: self.text, overrides: self.set, traces: self.traces };
        Ok(ScenarioRun { source: source.into(), inputs: self.inputs, end, is_forked: self.forked })
    }
}

/// The [`Sides`] of a comparison.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FileSides {
    a: String,
    b: String,
    tried: Vec<String>,
}

impl FileSides {
    /// `None` if no side has ever been set.
    pub(super) fn of(sides: &Sides) -> Option<Self> {
        if *sides == Sides::default() {
            return None;
        }
        let [a, b] = sides.lines.clone();
        Some(Self { a, b, tried: sides.tried.clone() })
    }

    pub(super) fn read(self) -> Sides {
        Sides { lines: [self.a, self.b], tried: self.tried }
    }
}
