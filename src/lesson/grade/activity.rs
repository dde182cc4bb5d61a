//! What a student typed in each step, including the commands that they took back.

use crate::lesson::{Restored, Step, saved_file};
use crate::session::Input;
use crate::session::{Directive, Marker};
use serde::{Deserialize, Serialize};

/// What a student did in one step.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Activity {
    /// The commands, in the order in which they were typed.
    pub lines: Vec<TypedLine>,
    /// Restarts of the step, plus failed commands other than its suggested and solution commands.
    pub failed_attempts: usize,
}

/// A command, or a saved file as a here-document.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct TypedLine {
    pub text: String,
    pub status: LineStatus,
    /// The step suggests this command, or shows it in its solution.
    pub is_given: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum LineStatus {
    Ran,
    Failed,
    /// It was taken back by a restart or an undo.
    Abandoned,
}

impl TypedLine {
    fn new(text: &str, status: LineStatus, step: &Step) -> Self {
        let text = Marker::strip_all(text).trim();
        let is_given = step.suggested.iter().chain(&step.solution).any(|line| line.source().trim() == text);
        Self { text: text.to_owned(), status, is_given }
    }
}

/// Splits the student's input by step.
pub(super) fn activity(restored: &Restored) -> Vec<Activity> {
    let Restored { session, flow, .. } = restored;
    let mut steps = vec![Activity::default(); flow.lesson.steps.len()];
    // Lines typed during the introduction belong to the first step, and those after the summary to the last.
    let (last, mut entered) = (steps.len().saturating_sub(1), 0_usize);
    for (index, entry) in session.inputs().iter().enumerate() {
        let current = entered.saturating_sub(1).min(last);
        let Some((activity, step)) = steps.get_mut(current).zip(flow.lesson.steps.get(current)) else { break };
        match &entry.input {
            Input::Typed { terminal, text } if *terminal == flow.teacher() => match Directive::parse(text) {
                Some(Directive::Next(_)) => entered += 1,
                Some(Directive::Again) => activity.failed_attempts += 1,
                Some(Directive::Abandoned { step, lines }) => {
                    let Some((index, step)) = flow.lesson.step(&step) else { continue };
                    let lines = lines.iter().map(|line| TypedLine::new(line, LineStatus::Abandoned, step));
                    steps[index].lines.extend(lines);
                }
                _ => {}
            },
            Input::Typed { text, .. } => {
                let status = if session.had_no_effect(index) { LineStatus::Failed } else { LineStatus::Ran };
                let line = TypedLine::new(text, status, step);
                activity.failed_attempts += usize::from(status == LineStatus::Failed && !line.is_given);
                activity.lines.push(line);
            }
            _ => {
                let saved = saved_file::of_input(session, index);
                activity.lines.extend(saved.map(|command| TypedLine::new(&command, LineStatus::Ran, step)));
            }
        }
    }
    steps
}
