//! What a student typed in each step, including the commands that they took back.

use crate::lesson::{NOTE_PREFIX, Restored, Step, abandoned, saved_file};
use crate::session::Input;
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
        let text = without_markers(text);
        let is_given = step.suggested.iter().chain(&step.solution).any(|line| line.source().trim() == text);
        Self { text: text.to_owned(), status, is_given }
    }
}

/// Removes the comments that a recording appends to a typed line.
fn without_markers(text: &str) -> &str {
    text.split("\n# swarmlab: ").next().unwrap_or_default().trim()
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
            Input::Typed { terminal, text } if *terminal == flow.teacher() => {
                match text.strip_prefix(NOTE_PREFIX).and_then(|note| note.split_whitespace().next()) {
                    Some("next") => entered += 1,
                    Some("again") => activity.failed_attempts += 1,
                    _ => {}
                }
                if let Some((id, lines)) = abandoned::parse_note(text)
                    && let Some((index, step)) = flow.lesson.step(id)
                {
                    steps[index]
                        .lines
                        .extend(lines.iter().map(|line| TypedLine::new(line, LineStatus::Abandoned, step)));
                }
            }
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
