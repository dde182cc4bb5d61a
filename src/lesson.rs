//! The course: lessons whose steps and predictions are checked against the simulated cluster.
//!
//! `lesson.toml` holds the logic ([`Lesson`]), and one file per language holds the text ([`LessonText`]). A [`Flow`] derives
//! the student's progress from the session alone, so replaying a recording reproduces the grade. A [`Guide`] enters the
//! lesson's own commands, and [`trial`] validates a lesson by playing it. This module reads no files: it is given
//! [`Sources`]. See docs/reference/course-format.md for the format.

mod abandoned;
pub(crate) mod answer;
mod attempt;
mod copies;
mod course;
pub mod draft;
mod evaluation;
mod flow;
pub mod grade;
mod guide;
pub mod incident;
mod input;
mod keep;
mod line;
mod marks;
mod notice;
mod own_swarm;
mod presenter;
pub mod progress;
mod read;
mod rehearsal;
mod replay;
mod restore;
mod saved_file;
mod seat;
mod spoiler;
mod student;
mod suggestions;
mod text;
mod translations;
pub mod trial;
mod way;

use crate::engine::Duration;
use crate::predicate::Condition;
use crate::scenario::Scenario;
use crate::scenario::presentation::Tab;
use std::collections::BTreeMap;
use std::sync::Arc;

pub use crate::scenario::{Problem, ScenarioErrors as FileErrors};
pub use attempt::Attempt;
pub use course::{Course, Entry, Points};
pub use evaluation::{PredictionOutcome, StepEvaluator};
pub use flow::{Answer, Flow, Phase};
pub use guide::Guide;
pub(crate) use input::option_index;
pub use line::Line;
pub use notice::Notice;
pub use presenter::{IDLE_ADVANCE, InputResult, LessonPresenter, letter};
pub(crate) use presenter::{OpenTrial, PANEL_WIDTH, Panel, TrialInput, is_hidden_output};
pub use replay::{Claim, Follower};
pub use restore::{Restored, revision};
pub(crate) use student::{Owner, file_stem};
pub use text::{LessonText, OptionText, PredictionText, StepText};

/// The files of a course, by relative path such as `06-node-failure/en.toml`.
pub type Sources = BTreeMap<String, String>;

/// The version of the format that this program reads.
pub const FORMAT: i64 = 1;

/// Maximum number of steps in a lesson.
pub const MAX_STEPS: usize = 40;

/// The size of the lesson pane on an 80x24 terminal, as (columns, lines).
pub const PAGE: (usize, usize) = (42, 10);

/// The logic of a lesson, without its text.
#[derive(Clone, Debug)]
pub struct Lesson {
    /// Its stable id, under which progress is stored.
    pub id: String,
    /// Incremented whenever its checks change.
    pub revision: u32,
    /// Estimated time to complete it.
    pub minutes: u32,
    /// The Docker commands that it introduces, such as `service ps`.
    pub commands: Vec<String>,
    /// The initial cluster.
    pub start: Scenario,
    /// The host on which the student's terminal opens.
    pub on: String,
    /// Setup commands that run before the student starts.
    pub prelude: Vec<Line>,
    /// Time to wait after the prelude.
    pub settle: Duration,
    /// The steps, in order.
    pub steps: Vec<Arc<Step>>,
}

/// One step of a lesson.
#[derive(Clone, Debug)]
pub struct Step {
    /// Its id, which is unique in its lesson.
    pub id: String,
    /// Its byte range in the file.
    pub span: (usize, usize),
    /// Suggested commands, which are optional.
    pub suggested: Vec<Line>,
    /// A fault that the lesson injects at the student's request.
    pub fault: Option<Line>,
    /// The condition that completes the step.
    pub check: Condition,
    /// How long the check must hold continuously.
    pub stable: Duration,
    /// The maximum time that a correct solution needs to pass the check.
    pub within: Duration,
    /// Invariants for the whole step.
    pub rules: Vec<Rule>,
    /// Commands that complete the step.
    pub solution: Vec<Line>,
    /// Commands that must not complete the step. Each is tried separately.
    pub wrong: Vec<Line>,
    /// The student must find the commands without suggestions.
    pub challenge: bool,
    /// The step needs no hint.
    pub plain: bool,
    /// Questions asked before the step begins.
    pub predictions: Vec<Prediction>,
    // A replay needs none of the remaining fields, so they can change within a revision.
    view: Option<Tab>,
    guidance: Guidance,
    /// The texts that must be on the screen when the step is done.
    evidence: Vec<Line>,
    /// The services whose tasks are meant to fail.
    failures: Vec<String>,
    /// Other attempts that must complete the step.
    valid: Vec<Line>,
}

/// How a step outside a challenge offers its commands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Guidance {
    /// It shows them, and its solution counts as assistance.
    #[default]
    Full,
    /// It shows them, because one of them is new. Its solution is free.
    New,
    /// It shows them only on request, which is free.
    Faded,
}

/// A condition that must stay true, or stay false, throughout a step.
#[derive(Clone, Debug)]
pub struct Rule {
    /// The condition.
    pub condition: Condition,
    /// The value that the condition must have.
    pub holds: bool,
}

/// A question about what will happen.
#[derive(Clone, Debug)]
pub struct Prediction {
    /// Its id, which is unique in its lesson.
    pub id: String,
    /// Its byte range in the file.
    pub span: (usize, usize),
    /// The options are evaluated as soon as this holds, or by default when the step is done.
    pub when: Option<Condition>,
    /// The possible answers.
    pub options: Vec<Choice>,
    /// Only a right first answer earns its points. Otherwise any answer does.
    pub is_graded: bool,
}

/// One option of a prediction.
#[derive(Clone, Debug)]
pub struct Choice {
    /// Its id, which is unique in its prediction.
    pub id: String,
    /// The condition under which this option is correct.
    pub holds: Condition,
    /// The id of the misconception behind this wrong answer.
    pub misconception: Option<String>,
}

/// Reads the logic of a lesson.
///
/// # Errors
///
/// Returns all problems found in the file.
pub fn parse_lesson(path: &str, text: &str) -> Result<Lesson, FileErrors> {
    read::lesson(path, text)
}

impl Prediction {
    /// Whether the outcome is the one that the solution produces. Any other means that the student did something else than
    /// the experiment in the question.
    fn took_place(&self, outcome: &PredictionOutcome) -> bool {
        matches!(outcome.right[..], [only] if self.options[only].misconception.is_none())
    }

    /// Whether the option with this id is the one that the author expects.
    fn is_key(&self, option: &str) -> bool {
        self.options.iter().any(|choice| choice.id == option && choice.misconception.is_none())
    }
}

impl Lesson {
    /// Finds a step and its index by id.
    pub fn step(&self, id: &str) -> Option<(usize, &Arc<Step>)> {
        self.steps.iter().enumerate().find(|(_, step)| step.id == id)
    }

    /// Whether it has `guidance = "fading"`.
    #[cfg(feature = "native")]
    pub(crate) fn has_fading_guidance(&self) -> bool {
        self.steps.iter().any(|step| step.guidance != Guidance::Full)
    }
}
