//! Keeps apart the work of students who share a store. A student is known by their id, which is empty if they gave none.

use super::{Autosave, Entry, Group, Listing, Store};
use crate::i18n::{Text, t};
use crate::lesson::Owner;
use crate::lesson::grade::personal_seed;
use crate::session::Recording;
use std::collections::BTreeSet;
use std::path::Path;

/// Maximum number of other students that a message names.
const NAMED_IDS: usize = 3;

/// The file or the key of a student's command history.
fn history_name(student: &str) -> String {
    // An id may hold any character, and a file system may ignore case.
    if student.is_empty() { "history".into() } else { format!("history-{:016x}", personal_seed(student, "history")) }
}

impl Entry {
    pub(crate) fn owner(&self) -> Owner {
        match (&self.group, self.summary.student.as_str()) {
            (Group::Labs, _) => Owner::Anonymous,
            (_, "") => self.recording().as_ref().map(Owner::of).unwrap_or_default(),
            (_, id) => Owner::Graded(id.to_owned()),
        }
    }
}

impl Listing {
    /// Keeps the labs, and the attempts of one student.
    pub(crate) fn of_student(mut self, student: &str) -> Self {
        self.versions.retain(|it| it.entry.group == Group::Labs || it.owner.id() == student);
        self
    }
}

impl Store {
    /// The ids that attempts are saved under.
    pub(crate) fn students(&self) -> BTreeSet<String> {
        let ids = self.entries(None).into_iter().map(|entry| entry.owner().id().to_owned());
        ids.filter(|id| !id.is_empty()).collect()
    }

    /// The student whose file to hand in is `path`, even if that has been deleted or damaged.
    pub(crate) fn student_recording_in(&self, path: &Path) -> Option<String> {
        let path = self.files.as_ref()?.absolute(path);
        let entry = self.entries(None).into_iter().find(|entry| entry.summary.file.as_ref() == Some(&path))?;
        Some(entry.owner().id().to_owned())
    }

    /// Says that work is saved under other ids than `student`. It names the most similar, since one may be a typing error.
    pub(crate) fn work_of_others(&self, student: &str) -> Option<Text> {
        let mut students = self.students();
        let has_own_work = students.remove(student);
        if students.is_empty() {
            return None;
        }
        if student.is_empty() {
            return Some(t!(store_work_with_ids));
        }
        let mut others = Vec::from_iter(students);
        others.sort_by_key(|other| strsim::osa_distance(&other.to_lowercase(), &student.to_lowercase()));
        let named = Text::join(others.iter().take(NAMED_IDS), ", ");
        let ids = match others.len().saturating_sub(NAMED_IDS) {
            0 => named,
            count => t!(grade_and_more, named, count),
        };
        Some(if has_own_work { t!(store_other_ids, ids) } else { t!(store_new_id, student, ids) })
    }

    /// Explains why a new attempt does not continue what its user may expect: they have no work here, and others have.
    pub(super) fn newcomer_notice(&self, student: &str) -> Option<Text> {
        if self.students().contains(student) { None } else { self.work_of_others(student) }
    }

    /// The attempts of the same student at the lesson of `recording`, whose file to hand in is `file`. With an id, those
    /// with another seed count too.
    pub(super) fn attempts_of_student(&self, recording: &Recording, file: Option<&Path>) -> Vec<Recording> {
        let mut attempts = self.versions_of(recording, file);
        let owner = Owner::of(recording);
        if owner != Owner::Anonymous {
            let stored = self.list(Some(&Group::of(recording))).of_student(owner.id());
            attempts.extend(stored.versions.into_iter().map(|it| it.recording));
        }
        attempts
    }
}

impl Autosave {
    /// The [`history_name`] of the open attempt's student. A lab has no owner, so it takes that of the `present` one.
    pub(crate) fn history_name(&self, present: &str) -> String {
        history_name(if self.is_attempt() { self.owner.id() } else { present })
    }
}
