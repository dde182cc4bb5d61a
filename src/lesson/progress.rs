//! A student's saved progress. The format is forward compatible: unknown lessons and keys are preserved.
//!
//! This module does no I/O. Merging two files keeps the further progress for each lesson.

use super::{Flow, Lesson, Phase};
use crate::session::MODEL;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The state of a lesson, in increasing order of progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// Not started.
    #[default]
    New,
    /// Started.
    Started,
    /// Done, after viewing the solution of a step.
    Assisted,
    /// Done.
    Done,
}

/// The saved progress of one lesson.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Record {
    /// The revision that was worked on.
    #[serde(default)]
    pub revision: u32,
    /// The version of the model.
    #[serde(default)]
    pub model: String,
    /// The best state reached.
    #[serde(default)]
    pub state: State,
    /// Steps done in the last attempt.
    #[serde(default)]
    pub steps: usize,
    /// Hints opened in the last attempt.
    #[serde(default)]
    pub hints: usize,
    /// Predictions made in the last attempt.
    #[serde(default)]
    pub predictions: usize,
    /// Correct predictions in the last attempt.
    #[serde(default)]
    pub right: usize,
    /// The fewest commands used to complete it; 0 if never completed.
    #[serde(default)]
    pub commands: usize,
    /// Unknown keys, written by a later version.
    #[serde(flatten)]
    pub other: toml::Table,
}

/// The saved progress of all lessons.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Progress {
    /// Records by lesson id.
    #[serde(default)]
    pub lessons: BTreeMap<String, Record>,
    /// Unknown keys, written by a later version.
    #[serde(flatten)]
    pub other: toml::Table,
}

impl Progress {
    /// Parses a progress file.
    ///
    /// # Errors
    ///
    /// Returns the TOML error, with its location.
    pub fn parse(text: &str) -> Result<Self, String> {
        toml::from_str(text).map_err(|error| error.to_string())
    }

    /// Serialises to TOML.
    pub fn to_text(&self) -> String {
        // Tables with string keys always serialise.
        toml::to_string(self).unwrap_or_default()
    }

    /// A lesson's state, and whether its checks have changed since it was recorded.
    pub fn of(&self, lesson: &Lesson) -> (State, bool) {
        self.lessons
            .get(&lesson.id)
            .map_or((State::New, false), |saved| (saved.state, saved.revision < lesson.revision))
    }

    /// Records the progress when a student leaves a lesson.
    pub fn note(&mut self, flow: &Flow) {
        let done = flow.phase() == Phase::Over;
        let state = match flow.records.iter().any(|record| record.assisted) {
            _ if flow.phase() == Phase::Intro => return,
            _ if !done => State::Started,
            true => State::Assisted,
            false => State::Done,
        };
        let saved = self.lessons.entry(flow.lesson.id.clone()).or_default();
        let commands: usize = flow.records.iter().map(|record| record.commands).sum();
        // Keep the older revision until this attempt reaches the same state or completes the lesson.
        if state >= saved.state || done {
            saved.revision = flow.lesson.revision;
        }
        saved.state = saved.state.max(state);
        saved.model = MODEL.into();
        saved.steps = flow.records.iter().filter(|record| record.done.is_some()).count();
        saved.hints = flow.records.iter().map(|record| record.hints).sum();
        let answered = || flow.records.iter().flat_map(|record| record.answers.iter().zip(&record.resolved));
        saved.predictions = answered().filter(|(answer, _)| answer.is_some()).count();
        saved.right = answered().filter(|(answer, resolved)| is_right(answer, resolved)).count();
        if done && (saved.commands == 0 || commands < saved.commands) {
            saved.commands = commands;
        }
    }
}

/// Whether an answer is the one option that came true.
pub fn is_right(answer: &Option<super::Answer>, resolved: &Option<super::PredictionOutcome>) -> bool {
    match (answer, resolved) {
        (Some(answer), Some(resolved)) => resolved.right == [answer.option],
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_keys_are_preserved() {
        let text = "theme = \"dark\"\n\n[lessons.later]\nrevision = 9\nstate = \"done\"\nstars = 3\n";
        let progress = Progress::parse(text).expect("it is one");
        assert_eq!(progress.lessons["later"].state, State::Done);
        assert_eq!(Progress::parse(&progress.to_text()), Ok(progress.clone()));
        assert!(progress.to_text().contains("stars = 3") && progress.to_text().contains("theme"));
    }
}
