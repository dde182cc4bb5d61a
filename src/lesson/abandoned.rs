//! Notes that keep the commands which a restart or an undo removed from a recording, so that the instructor can read them.

use super::student::{decode, encode};
use super::{Lesson, NOTE_PREFIX};
use crate::session::{Entry, Input, TerminalId};

/// The first word of these notes.
pub(super) const KEYWORD: &str = "abandoned";

/// Maximum number of commands in a note, and of characters kept of each. Encoded, they fit in one input line.
const MAX_LINES: usize = 20;
const MAX_CHARS: usize = 300;

/// The notes for the inputs from `kept` on, which have been discarded. Earlier notes among them are repeated.
pub(super) fn notes(lesson: &Lesson, inputs: &[Entry], kept: usize, teacher: TerminalId) -> Vec<String> {
    let mut runs: Vec<(&str, Vec<String>)> = Vec::new();
    let mut step = lesson.steps.first().map_or("", |step| step.id.as_str());
    for (index, entry) in inputs.iter().enumerate() {
        let Input::Typed { terminal, text } = &entry.input else { continue };
        if *terminal == teacher {
            let entered = text.strip_prefix(NOTE_PREFIX).and_then(|note| lesson.step(note.strip_prefix(" next ")?));
            step = entered.map_or(step, |(_, step)| &step.id);
            runs.extend(parse_note(text).filter(|_| index >= kept));
        } else if index >= kept {
            let line = text.chars().take(MAX_CHARS).collect();
            match runs.last_mut() {
                Some((id, lines)) if *id == step && lines.len() < MAX_LINES => lines.push(line),
                _ => runs.push((step, vec![line])),
            }
        }
    }
    let note = |(step, lines): (&str, Vec<String>)| {
        format!("{KEYWORD} {step} {}", lines.iter().map(|line| encode(line)).collect::<Vec<_>>().join(" "))
    };
    runs.into_iter().map(note).collect()
}

/// The step id and the commands in a note.
pub(super) fn parse_note(text: &str) -> Option<(&str, Vec<String>)> {
    let mut words = text.strip_prefix(NOTE_PREFIX)?.split_whitespace();
    let step = words.next().filter(|word| *word == KEYWORD).and(words.next())?;
    Some((step, words.filter_map(decode).collect()))
}
