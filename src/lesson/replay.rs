//! Tracks a student's progress while a lesson recording is replayed.

use super::{Flow, Lesson};
use crate::session::{Directive, Input, Session, TerminalId};
use std::sync::Arc;

/// The lesson ID and revision that a recording declares.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The lesson's id.
    pub id: String,
    /// The revision that was worked on.
    pub revision: u32,
}

impl Claim {
    /// Finds the claim and its index among the inputs.
    pub fn find<'a>(inputs: impl IntoIterator<Item = &'a Input>) -> Option<(usize, Self)> {
        inputs.into_iter().enumerate().find_map(|(index, input)| {
            let Directive::Begin { lesson, revision } = Directive::of(input)? else { return None };
            Some((index, Self { id: lesson, revision }))
        })
    }
}

/// A replay observer that rebuilds the student's progress.
#[derive(Clone, Debug)]
pub struct Follower {
    lesson: Arc<Lesson>,
    /// The index of the input that starts the lesson.
    start_index: usize,
    /// The student's progress, or `None` before the lesson starts.
    pub flow: Option<Flow>,
    /// Snapshots of the flow before each input, by position.
    pub(super) snapshots: Vec<(u64, Flow)>,
    /// The position after the last lesson action, from which the step restarts.
    pub(super) restart_position: u64,
    /// The last position observed. An input may advance it by several events.
    last_position: u64,
    /// The commands of a fault are still running.
    is_in_fault: bool,
    /// The student's terminal.
    pub learner: TerminalId,
}

impl Follower {
    /// Creates an observer for a lesson that starts at input `start_index`.
    pub fn new(lesson: Arc<Lesson>, start_index: usize) -> Self {
        Self {
            lesson,
            start_index,
            flow: None,
            snapshots: Vec::new(),
            restart_position: 0,
            last_position: 0,
            is_in_fault: false,
            learner: TerminalId(0),
        }
    }

    /// Updates the progress. Call this after every input and event.
    pub fn follow(&mut self, session: &Session) {
        let position_before = std::mem::replace(&mut self.last_position, session.position());
        let Some(flow) = &mut self.flow else {
            if session.inputs().len() > self.start_index
                && let Input::Typed { terminal, .. } = session.inputs()[self.start_index].input
            {
                let flow = Flow::new(self.lesson.clone(), terminal, session);
                self.snapshots.push((session.position(), flow.clone()));
                self.restart_position = session.position();
                // The student's terminal is the last one opened before the lesson starts.
                self.learner = session.terminals().last().map_or(terminal, |last| last.id);
                self.flow = Some(flow);
            }
            return;
        };
        let mut is_restart_point = self.is_in_fault;
        if session.inputs().len() > flow.inputs_read() {
            self.snapshots.push((position_before, flow.clone()));
            match session.inputs().last().map(|entry| &entry.input) {
                Some(Input::Typed { terminal, text }) if *terminal == flow.teacher() => {
                    let directive = Directive::parse(text);
                    (is_restart_point, self.is_in_fault) =
                        (!directive.as_ref().is_some_and(is_annotation), directive.is_none());
                }
                _ => (is_restart_point, self.is_in_fault) = (false, false),
            }
        }
        flow.follow(session);
        // As in `Guide::release`, a step restarts from the end of its fault.
        self.is_in_fault &= !session.is_idle(flow.teacher()) && !session.is_loading(flow.teacher());
        if is_restart_point {
            self.restart_position = session.position();
            if !self.is_in_fault {
                self.snapshots.push((self.restart_position, flow.clone()));
            }
        }
    }
}

/// Whether a note only records help, its limits or discarded commands. A step does not restart from such a note.
fn is_annotation(directive: &Directive) -> bool {
    matches!(
        directive,
        Directive::Hint(_)
            | Directive::Solution
            | Directive::Retake
            | Directive::AnswerShown(_)
            | Directive::ChallengeBegins
            | Directive::ChallengeEnds
            | Directive::Help { .. }
            | Directive::Abandoned { .. }
    )
}
