//! Keeps apart the work of students who share a store. A student is known by their id, which is empty if they gave none.

use super::{Autosave, Entry, Group, Listing, Store};
use crate::lesson::Owner;
use crate::lesson::grade::personal_seed;
use crate::session::Recording;
use std::path::Path;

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
    /// Whether any attempt has an id. Someone who has chosen to work without one may then be followed by another.
    pub(crate) fn has_students(&self) -> bool {
        self.entries(None).iter().any(|entry| !entry.summary.student.is_empty())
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
