//! The notes of one run or of many, with one entry for each subject.

use super::summary::Summary;
use super::text::hanging_indent;
use crate::markup::junit::Case;
use crate::scenario::run::notes::Note;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The notes of one kind on one subject.
struct Group<'a> {
    /// The note with the longest unknown time, or else the first.
    worst: &'a Note,
    seed: u64,
    runs: usize,
}

impl Group<'_> {
    fn sentence(&self, total_runs: usize) -> String {
        let Self { worst, seed, runs } = self;
        let line = worst.line.map(|line| format!(" (line {line})")).unwrap_or_default();
        let sentence = format!("{}{line}: {}", worst.subject, worst.message);
        if total_runs == 1 {
            return sentence;
        }
        if worst.unknown_for.is_none() {
            return format!("{sentence} (seed {seed}; in {runs} of {total_runs} runs)");
        }
        format!("{sentence} with seed {seed}, the longest time. It was partly unknown in {runs} of {total_runs} runs.")
    }

    fn to_json(&self) -> Value {
        let mut json = json!(self.worst);
        json["seed"] = self.seed.into();
        json["runs"] = self.runs.into();
        json
    }
}

impl Summary {
    fn note_groups(&self) -> impl Iterator<Item = Group<'_>> {
        let mut groups = BTreeMap::new();
        for trial in &self.trials {
            for note in &trial.observations.notes {
                let first = Group { worst: note, seed: trial.seed, runs: 0 };
                let group = groups.entry((note.line, note.kind, &note.subject)).or_insert(first);
                group.runs += 1;
                if note.unknown_for > group.worst.unknown_for {
                    group.worst = note;
                    group.seed = trial.seed;
                }
            }
        }
        groups.into_values()
    }

    pub(super) fn notes(&self) -> Vec<String> {
        self.note_groups().map(|group| group.sentence(self.trials.len())).collect()
    }

    /// Adds each note to the test case at its line. A measure or a step may have none, and its note goes to the last case.
    pub(super) fn attach_notes(&self, cases: &mut [Case]) {
        let Some(last) = cases.len().checked_sub(1) else { return };
        for group in self.note_groups() {
            let own = cases.iter().position(|case| case.location.as_ref().map(|(_, line)| *line) == group.worst.line);
            cases[own.unwrap_or(last)].notes.push(group.sentence(self.trials.len()));
        }
    }

    /// A section of a text report; empty if there are no notes.
    pub(super) fn notes_text(&self) -> String {
        let items: String = self.notes().iter().map(|note| hanging_indent("  - ", note)).collect();
        if items.is_empty() { items } else { format!("\nNotes:\n{items}") }
    }

    pub(super) fn notes_json(&self) -> Value {
        self.note_groups().map(|group| group.to_json()).collect()
    }
}
