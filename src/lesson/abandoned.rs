//! Notes that keep the commands which a restart or an undo removed from a recording, so that the instructor can read them.

use super::Lesson;
use crate::session::{Directive, Entry, Input, TerminalId};

/// Maximum number of commands in a note, and of characters kept of each. Encoded, they fit in one input line.
const MAX_LINES: usize = 20;
const MAX_CHARS: usize = 300;

/// The notes for the inputs from `kept` on, which have been discarded. Earlier notes among them are repeated.
pub(super) fn notes(lesson: &Lesson, inputs: &[Entry], kept: usize, teacher: TerminalId) -> Vec<Directive> {
    let mut runs: Vec<(String, Vec<String>)> = Vec::new();
    let mut step = lesson.steps.first().map_or("", |step| step.id.as_str());
    for (index, entry) in inputs.iter().enumerate() {
        let Input::Typed { terminal, text } = &entry.input else { continue };
        if *terminal == teacher {
            match Directive::parse(text) {
                Some(Directive::Next(id)) => step = lesson.step(&id).map_or(step, |(_, step)| &step.id),
                Some(Directive::Abandoned { step, lines }) if index >= kept => runs.push((step, lines)),
                _ => {}
            }
        } else if index >= kept {
            let line = text.chars().take(MAX_CHARS).collect();
            match runs.last_mut() {
                Some((id, lines)) if *id == step && lines.len() < MAX_LINES => lines.push(line),
                _ => runs.push((step.into(), vec![line])),
            }
        }
    }
    runs.into_iter().map(|(step, lines)| Directive::Abandoned { step, lines }).collect()
}
