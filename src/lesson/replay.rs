//! Tracks a student's progress while a lesson recording is replayed.

use super::flow::NOTE_PREFIX;
use super::{Flow, Lesson};
use crate::session::{Input, Session, TerminalId};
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
            let Input::Typed { text, .. } = input else { return None };
            let words: Vec<&str> = text.strip_prefix(NOTE_PREFIX)?.split_whitespace().collect();
            let [id, "revision", revision] = words.as_slice() else { return None };
            Some((index, Self { id: (*id).to_owned(), revision: revision.parse().ok()? }))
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
    /// The student's terminal.
    pub learner: TerminalId,
}

impl Follower {
    /// Creates an observer for a lesson that starts at input `start_index`.
    pub fn new(lesson: Arc<Lesson>, start_index: usize) -> Self {
        Self { lesson, start_index, flow: None, snapshots: Vec::new(), restart_position: 0, learner: TerminalId(0) }
    }

    /// Updates the progress. Call this after every input and event.
    pub fn follow(&mut self, session: &Session) {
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
        if session.inputs().len() > flow.inputs_read() {
            self.snapshots.push((session.position() - 1, flow.clone()));
            let is_help_note = |text: &str| [" hint", " solution"].iter().any(|word| text.ends_with(word));
            if let Some(Input::Typed { terminal, text }) = session.inputs().last().map(|entry| &entry.input)
                && *terminal == flow.teacher()
                && !is_help_note(text)
            {
                self.restart_position = session.position();
            }
        }
        flow.follow(session);
    }
}
