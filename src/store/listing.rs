//! What the store holds, as lists show it: one row for an attempt, and the entries that are damaged.

use super::{Entry, Group, Store, Summary};
use crate::lesson::progress::{Progress, State};
use crate::lesson::{Claim, Owner};
use crate::session::Recording;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::path::Path;

/// An entry with its parsed recording.
pub(crate) struct Stored {
    pub entry: Entry,
    pub recording: Recording,
    pub owner: Owner,
}

impl Stored {
    fn new(entry: Entry, recording: Recording) -> Self {
        Self { entry, owner: Owner::of(&recording), recording }
    }

    pub(super) fn file(&self) -> Option<&Path> {
        self.entry.summary.file.as_deref()
    }
}

/// An entry that cannot be read, is cut short, or is filed as an attempt but holds no lesson.
pub(crate) struct Damaged {
    /// Its name, and what is left of its summary and its text.
    pub entry: Entry,
    pub location: String,
    /// The file to hand in, if that is listed in its place.
    pub(super) replacement: Option<String>,
}

#[derive(Default)]
pub(crate) struct Listing {
    /// Newest first.
    pub versions: Vec<Stored>,
    pub damaged: Vec<Damaged>,
}

/// A lab, or the versions of an attempt: all branches and retakes with the same lesson, seed and student.
pub(crate) struct Row<'a> {
    /// Newest first, and never empty.
    pub versions: Vec<&'a Entry>,
    pub owner: &'a Owner,
}

impl<'a> Row<'a> {
    pub(crate) fn latest(&self) -> &'a Entry {
        self.versions[0]
    }

    /// The newest of the versions with the best listed result, and of those a finished one. Nothing is replayed.
    pub(crate) fn best(&self) -> &'a Entry {
        let rank = |summary: &Summary| {
            (summary.score.map_or(summary.is_finished(), |it| it.passed), summary.score, summary.is_finished())
        };
        self.versions.iter().copied().min_by_key(|entry| Reverse(rank(&entry.summary))).unwrap_or(self.latest())
    }

    /// The furthest that any version has got.
    pub(crate) fn state(&self) -> State {
        self.versions.iter().map(|entry| entry.summary.state()).max().unwrap_or_default()
    }
}

impl Listing {
    /// Ordered by their latest versions, newest first.
    pub(crate) fn rows(&self) -> Vec<Row<'_>> {
        let mut rows: Vec<Row<'_>> = Vec::new();
        let mut indices = BTreeMap::new();
        for Stored { entry, recording, owner } in &self.versions {
            let index = match &entry.group {
                Group::Attempts(id) => {
                    *indices.entry((id, recording.start.seed.0, owner.practising_id())).or_insert(rows.len())
                }
                Group::Labs => rows.len(),
            };
            match rows.get_mut(index) {
                Some(row) => row.versions.push(entry),
                None => rows.push(Row { versions: vec![entry], owner }),
            }
        }
        rows
    }

    /// The progress of one student, or of all. What is `recorded` counts too, because its attempts may have been
    /// deleted. It names nobody, so it does not count for a lesson that someone else has begun.
    pub(crate) fn progress(&self, mut recorded: Progress, student: Option<&str>) -> Progress {
        let counts = |it: &&Stored| it.owner.practising_id().is_none() && student.is_none_or(|id| it.owner.id() == id);
        let (own, others): (Vec<&Stored>, Vec<&Stored>) = self.versions.iter().partition(counts);
        for lesson in others.iter().filter_map(|it| it.entry.summary.lesson.as_ref()) {
            recorded.lessons.remove(lesson);
        }
        for Stored { entry, recording, .. } in own {
            let Group::Attempts(id) = &entry.group else { continue };
            let Some((_, claim)) = Claim::of(recording) else { continue };
            let state = entry.summary.state();
            let record = recorded.lessons.entry(id.clone()).or_default();
            // An entry without a summary does not tell whether a solution was shown.
            let is_less_exact = entry.summary.format == 0 && record.state == State::Assisted;
            if state >= record.state && state > State::New && !is_less_exact {
                record.state = state;
                record.revision = record.revision.max(claim.revision);
            }
        }
        recorded.lessons.retain(|_, record| record.state > State::New);
        recorded
    }
}

impl Store {
    /// Reads a group, or all groups. A damaged attempt is replaced by its file to hand in, if that is intact.
    pub(crate) fn list(&self, group: Option<&Group>) -> Listing {
        let mut listing = Listing::default();
        let mut damaged = self.backend.as_ref().map_or_else(|_| Vec::new(), |backend| backend.unreadable(group));
        for entry in self.entries(group) {
            match entry.intact_recording() {
                Some(recording) if !self.is_start_of_its_file(&entry) => {
                    listing.versions.push(Stored::new(entry, recording))
                }
                _ => damaged.push(entry),
            }
        }
        for entry in damaged {
            let mut replacement = None;
            if let Some(mut in_file) = self.file_of(&entry) {
                in_file.entry.summary.score = self.score(&in_file.entry);
                if in_file.entry.summary.score.is_some() {
                    replacement = self.files.as_ref().zip(in_file.file()).map(|(files, path)| files.shown(path));
                    listing.versions.push(in_file);
                }
            }
            listing.damaged.push(Damaged { location: self.location(&entry), entry, replacement });
        }
        listing.versions.sort_by_key(|it| Reverse(it.entry.summary.saved_at));
        listing
    }

    /// Finds a cut in an entry that stores no length. A recording's header names its end, so an earlier state of it
    /// is not the start of its text.
    fn is_start_of_its_file(&self, entry: &Entry) -> bool {
        let Summary { bytes: None, file: Some(path), .. } = &entry.summary else { return false };
        let content = self.files.as_ref().and_then(|files| files.disk.read(path).ok()).unwrap_or_default();
        content.trim_ascii_end().len() > entry.text.len() && content.starts_with(entry.text.as_bytes())
    }

    /// What an entry's file to hand in holds, as an entry without a score, if it is the same student's work on that lesson.
    pub(super) fn file_of(&self, entry: &Entry) -> Option<Stored> {
        let content = self.files.as_ref()?.disk.read(entry.summary.file.as_ref()?).ok()?;
        let text = String::from_utf8(content).ok()?;
        let recording = Recording::parse(&text).ok()?;
        let found = Summary::of(&recording);
        let has_same_seed = entry.recording().is_none_or(|own| own.start.seed == recording.start.seed);
        let has_same_lesson = found.lesson.is_some() && found.lesson == entry.summary.lesson;
        if !has_same_seed || !has_same_lesson || found.student != entry.summary.student {
            return None;
        }
        // Only a replay tells whether a solution was shown, so the file claims no more than the entry did.
        let progress = found.progress.min(entry.summary.progress);
        let summary = Summary { progress, score: None, bytes: None, ..entry.summary.clone() };
        Some(Stored::new(Entry { summary, text, ..entry.clone() }, recording))
    }
}
