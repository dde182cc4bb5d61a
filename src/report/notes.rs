//! The notes of one run or of many, with one entry for each subject.

use super::summary::Summary;
use super::text::hanging_indent;
use crate::markup::junit::Case;
use crate::scenario::run::notes::Note;
use serde_json::{Value, json};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The notes of one kind on one subject.
struct Group<'a> {
    /// The note with the longest unknown time, or else the first.
    worst: Cow<'a, Note>,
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
        let stored = self
            .trials
            .iter()
            .flat_map(|trial| trial.observations.notes.iter().map(|note| (trial.seed, Cow::Borrowed(note))));
        let untested = if self.is_whole_sweep() { Vec::new() } else { self.untested() };
        let untested = untested.into_iter().map(|(seed, warning)| (seed, Cow::Owned(Note::untested(warning))));
        for (seed, note) in stored.chain(untested) {
            let key = (note.line, note.kind, note.subject.clone());
            let group = groups.entry(key).or_insert_with(|| Group { worst: note.clone(), seed, runs: 0 });
            group.runs += 1;
            if note.unknown_for > group.worst.unknown_for {
                (group.worst, group.seed) = (note, seed);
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
