//! Grades lesson recordings by replaying them. Only checks that pass during the replay earn points.
//!
//! This module does no I/O; [`marks`] and [`class`] format the results.

mod activity;
mod attempt;
mod challenges;
pub mod class;
#[cfg(feature = "native")]
mod export;
mod gradebook;
mod group;
mod incident;
mod length;
pub mod marks;
mod ranking;
mod reworded;
#[cfg(feature = "native")]
mod roster;
#[cfg(feature = "native")]
mod submission;
#[cfg(feature = "native")]
mod table;
mod trials;

use super::progress::is_right;
use super::{Answer, Flow, Lesson, Phase, Points};
use crate::engine::{Fingerprint, Time};
use serde::{Deserialize, Serialize};

pub use attempt::{Attempt, Grader};
pub(crate) use challenges::Challenges;
pub(crate) use length::Length;
pub(crate) use ranking::Score;
pub(crate) use trials::PartialCredit;
#[cfg(feature = "native")]
pub(crate) use {
    export::{GradeColumn, Measure},
    roster::Roster,
    submission::{Class, Origin, Skipped},
};

/// How a recording was graded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// Every step was done.
    Passed,
    /// Incomplete: not every step was done.
    Open,
    /// The recording was rejected as not authentic, for this reason.
    Refused(String),
    /// The recording cannot be graded, for this reason.
    Unknown(String),
}

impl Outcome {
    /// The label used in tables.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Open => "open",
            Self::Refused(_) => "refused",
            Self::Unknown(_) => "unknown",
        }
    }

    /// The first line of the reason, or an empty string.
    pub fn reason(&self) -> &str {
        match self {
            // Further lines are parser details that an instructor does not need.
            Self::Refused(reason) | Self::Unknown(reason) => {
                reason.lines().next().map_or("", |line| line.trim_end_matches(':'))
            }
            _ => "",
        }
    }
}

/// The result of one step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepGrade {
    /// Its id.
    pub id: String,
    /// The step was completed.
    pub done: bool,
    /// Its solution was shown.
    pub assisted: bool,
    /// Hints that were opened.
    pub hints: usize,
    /// Number of Docker commands typed.
    pub commands: usize,
    /// Virtual time from reaching the step to completing it, in seconds.
    pub seconds: Option<i64>,
    /// The student's predictions.
    pub predictions: Vec<Predicted>,
}

/// The result of one prediction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Predicted {
    /// Its id.
    pub id: String,
    /// The id of the chosen option.
    pub option: String,
    /// Confidence, from 1 (a guess) to 3 (certain).
    pub sure: u8,
    /// Whether the answer was correct, or `None` if it was never evaluated.
    pub right: Option<bool>,
    /// The misconception behind the chosen option.
    pub misconception: Option<String>,
}

/// The grade of one recording.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grade {
    /// The student's name.
    pub student: String,
    /// The lesson's id; empty if unknown.
    pub lesson: String,
    /// How it ended.
    pub outcome: Outcome,
    /// Points earned.
    pub points: u32,
    /// Maximum points.
    pub most: u32,
    /// The result of each step.
    pub steps: Vec<StepGrade>,
    /// The fingerprint of the replay. It does not cover what a request contains.
    pub fingerprint: Option<Fingerprint>,
}

/// A student's personal seed for a lesson, which gives each student different ids and timings.
pub fn personal_seed(student: &str, lesson: &str) -> u64 {
    let bytes = student.bytes().chain([0]).chain(lesson.bytes());
    // FNV-1a, shifted to fit a TOML integer.
    bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)) >> 2
}

impl Grade {
    fn ungraded(student: &str, lesson: &str, outcome: Outcome) -> Self {
        let (student, lesson) = (student.to_owned(), lesson.to_owned());
        Self { student, lesson, outcome, points: 0, most: 0, steps: Vec::new(), fingerprint: None }
    }
}

/// Scores a student's progress through a lesson.
pub(super) fn score(points: Points, lesson: &Lesson, flow: &Flow) -> Grade {
    let mut grade = Grade::ungraded("", &lesson.id, Outcome::Open);
    for (step, record) in lesson.steps.iter().zip(&flow.records) {
        let answered = step.predictions.iter().zip(record.answers.iter().zip(&record.resolved));
        let predictions: Vec<Predicted> = answered
            .filter_map(|(prediction, (answer, resolved))| {
                let Answer { option, sure } = (*answer)?;
                if let Some(first) = flow.first_answers.get(&prediction.id) {
                    let chosen = prediction.options.iter().find(|option| option.id == first.option);
                    return Some(Predicted {
                        id: prediction.id.clone(),
                        option: first.option.clone(),
                        sure: first.confidence,
                        right: Some(flow.earns_points(prediction)),
                        misconception: chosen.and_then(|option| option.misconception.clone()),
                    });
                }
                let chosen = prediction.options.get(option)?;
                Some(Predicted {
                    id: prediction.id.clone(),
                    option: chosen.id.clone(),
                    sure,
                    right: resolved.as_ref().map(|_| is_right(answer, resolved)),
                    misconception: chosen.misconception.clone(),
                })
            })
            .collect();
        let question_count = u32::try_from(step.predictions.len()).unwrap_or(0);
        grade.most += points.step + points.prediction * question_count;
        let answered = step.predictions.iter().zip(&record.answers).filter(|(_, answer)| answer.is_some());
        let earning = answered.filter(|(prediction, _)| flow.earns_points(prediction)).count();
        grade.points += points.prediction * u32::try_from(earning).unwrap_or(0);
        grade.points += match (record.done, record.assisted) {
            (None, _) => 0,
            (Some(_), true) => points.assisted,
            (Some(_), false) => points.step,
        };
        let seconds_between = |(from, to): (Time, Time)| (to - from).as_millis() / 1_000;
        grade.steps.push(StepGrade {
            id: step.id.clone(),
            done: record.done.is_some(),
            assisted: record.assisted,
            hints: record.hints,
            commands: record.commands,
            seconds: record.reached.zip(record.done).map(seconds_between),
            predictions,
        });
    }
    let complete = flow.phase() == Phase::Over || grade.steps.iter().all(|step| step.done);
    if complete {
        grade.outcome = Outcome::Passed;
    }
    grade
}
