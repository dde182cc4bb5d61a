//! The store of attempts and labs. Every front end opens and saves its work here.
//! See docs/internals/architecture.md §11.
//!
//! Three rules keep finished work from being lost:
//!
//! 1. A save replaces a stored recording only if it [continues](history::continues) it. Otherwise both are kept.
//! 2. A student [hands in](hand_in) one file for a lesson, and it holds the best version that can be graded.
//! 3. An attempt belongs to one [student](students), and leads only to that student's work.
//!
//! [`Store::open_attempt`] and [`Store::open_recording`] choose what to open and return its [`Autosave`]. A [`Backend`]
//! holds the entries: [`DataFolder`] on a disk, or [`LocalStorage`] in a browser.

#![cfg_attr(not(feature = "native"), allow(unused_imports, reason = "a browser has no files"))]

mod autosave;
mod data_folder;
mod decision;
#[cfg(feature = "native")]
mod disk;
mod files;
mod hand_in;
mod history;
mod listing;
mod local_storage;
mod marks;
mod open;
mod record_file;
mod report;
mod slot;
mod students;
#[cfg(test)]
mod tests;

pub(crate) use autosave::{Autosave, Notice};
pub(crate) use data_folder::DataFolder;
#[cfg(feature = "native")]
pub(crate) use disk::RealDisk;
pub(crate) use files::{Files, Grade, back_up, backups};
pub(crate) use hand_in::{HandIn, file_beside};
pub(crate) use listing::{Damaged, Listing, Row};
pub(crate) use local_storage::{LocalStorage, Write};
pub(crate) use open::{Opened, Wanted};

pub(crate) use report::{attempts_table, nothing_saved};

use crate::i18n::Text;
use crate::lesson::grade::Score;
use crate::lesson::progress::State;
use crate::lesson::{Claim, Flow, Owner};
use crate::session::Recording;
use serde::{Deserialize, Serialize};
use std::any::Any;
use std::cmp::Reverse;
use std::path::PathBuf;
use std::rc::Rc;

/// The format version of a [`Summary`].
const FORMAT: u32 = 1;

/// The entries that are listed together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Group {
    /// Sandboxes, scenarios, presentations and other people's recordings.
    Labs,
    /// The attempts at the lesson or kind of incident with this id.
    Attempts(String),
}

impl Group {
    fn of(recording: &Recording) -> Self {
        Claim::of(recording).map_or(Self::Labs, |(_, claim)| Self::Attempts(claim.id))
    }
}

/// What is stored beside a recording, so that it can be listed without a replay. The browser's start page reads these keys.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Summary {
    /// 0 for the entries of releases that had no format version.
    pub format: u32,
    pub title: String,
    /// Milliseconds since the Unix epoch.
    pub saved_at: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lesson: Option<String>,
    /// Empty unless the recording has the personal seed of a student.
    pub student: String,
    pub progress: Option<State>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub score: Option<Score>,
    /// The length of the recording. One that is cut at the end of a line may still parse.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bytes: Option<usize>,
    /// Tells labs apart. Attempts have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_command: Option<String>,
    /// The absolute path of the file to hand in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<PathBuf>,
    /// The absolute path of the course whose causes an incident uses.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub course: Option<PathBuf>,
    /// When a lab in the browser left the history that it shares with another entry.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub forked_at: Option<String>,
    #[serde(flatten)]
    pub position: Position,
}

/// What the browser shows of a recording. Together they are a lab's whole state, in an entry, a tab and a link.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
#[serde(default)]
pub(crate) struct Position {
    /// The time, if it is in the past.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<String>,
    /// The index of the view.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<usize>,
    /// The number of a presentation's stop.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stop: Option<usize>,
    /// Set in the presenting mode.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub presenting: Option<bool>,
}

impl Summary {
    /// The part that a recording tells without a replay.
    fn of(recording: &Recording) -> Self {
        let Some((_, claim)) = Claim::of(recording) else {
            return Self { last_command: history::last_command(recording), ..Self::default() };
        };
        let progress = if history::is_finished(recording, false) { State::Done } else { State::Started };
        let student = Owner::of(recording).graded_id().unwrap_or_default().to_owned();
        Self { lesson: Some(claim.id), student, progress: Some(progress), ..Self::default() }
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.progress >= Some(State::Assisted)
    }

    /// A pass completes the lesson, even if the student has left before its summary. Only a solution costs points.
    fn state(&self) -> State {
        match self.score {
            Some(Score { passed: true, points, most, .. }) if !self.is_finished() => {
                if points < most {
                    State::Assisted
                } else {
                    State::Done
                }
            }
            _ => self.progress.unwrap_or_default(),
        }
    }
}

/// A stored attempt or lab.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// Identifies the entry within its back end.
    pub name: String,
    pub group: Group,
    pub summary: Summary,
    /// The recording, as it would be handed in.
    pub text: String,
}

impl Entry {
    pub(crate) fn recording(&self) -> Option<Recording> {
        Recording::parse(&self.text).ok()
    }

    /// The recording, unless the entry is [`Damaged`].
    fn intact_recording(&self) -> Option<Recording> {
        if self.summary.bytes > Some(self.text.len()) {
            return None;
        }
        self.recording().filter(|recording| self.group == Group::Labs || Claim::of(recording).is_some())
    }
}

/// Where entries are kept. A write is atomic: if it fails, the old entry remains.
pub(crate) trait Backend {
    /// The readable entries of a group, or of all groups.
    fn entries(&self, group: Option<&Group>) -> Vec<Entry>;
    /// What is left of the other entries.
    fn unreadable(&self, group: Option<&Group>) -> Vec<Entry>;
    fn read(&self, name: &str) -> Result<Option<Entry>, Text>;
    fn write(&self, entry: &Entry) -> Result<(), Text>;
    /// A failure leaves a redundant entry, so it is not reported.
    fn remove(&self, name: &str);
    /// The name under which scripts expect a group's latest entry, if there is such a name.
    fn latest_name(&self, group: &Group) -> Option<String>;
    /// A name that no entry has.
    fn free_name(&self, group: &Group) -> String;
    /// Merges an attempt's progress into that of the course.
    fn save_progress(&self, flow: &Flow, summary: &Summary) -> Result<(), Text>;
    /// Milliseconds since the Unix epoch.
    fn now(&self) -> u64;
    /// Where the user finds an entry.
    fn location(&self, name: &str) -> String {
        name.to_owned()
    }
    /// Keeps other windows from saving until the result is dropped.
    fn lock(&self) -> Option<Box<dyn Any>> {
        None
    }
}

/// The attempts and labs of one user.
#[derive(Clone)]
pub(crate) struct Store {
    /// The error says why nothing can be stored.
    backend: Result<Rc<dyn Backend>, Text>,
    files: Option<Files>,
    grade: Option<Grade>,
}

impl Store {
    /// `files` gives access to the files that students hand in.
    pub(crate) fn new(backend: Result<Rc<dyn Backend>, Text>, files: Option<Files>) -> Self {
        let grade = files.as_ref().map(|files| files.grade.clone());
        Self { backend, files, grade }
    }

    /// Gives a grader to a store that has no files.
    pub(crate) fn with_grader(self, grade: Grade) -> Self {
        Self { grade: Some(grade), ..self }
    }

    /// The entries of a group, or of all groups, newest first.
    pub(crate) fn entries(&self, group: Option<&Group>) -> Vec<Entry> {
        let mut entries = self.backend.as_ref().map_or_else(|_| Vec::new(), |backend| backend.entries(group));
        entries.sort_by_key(|entry| Reverse(entry.summary.saved_at));
        entries
    }

    pub(crate) fn entry(&self, name: &str) -> Option<Entry> {
        self.backend.as_ref().ok()?.read(name).ok()?
    }

    pub(crate) fn location(&self, entry: &Entry) -> String {
        self.backend.as_ref().map_or_else(|_| String::new(), |backend| backend.location(&entry.name))
    }

    /// Stores a lab beside the others, without making it the latest.
    fn keep_lab(&self, lab: &autosave::Version) -> Result<(), Text> {
        let backend = self.backend.clone()?;
        let summary = Summary {
            format: FORMAT,
            saved_at: backend.now(),
            bytes: Some(lab.text.len()),
            ..Summary::of(&lab.recording)
        };
        let name = backend.free_name(&Group::Labs);
        backend.write(&Entry { name, group: Group::Labs, summary, text: lab.text.to_string() })
    }

    /// An entry's score. Earlier releases stored none, so their entries are graded.
    pub(crate) fn score(&self, entry: &Entry) -> Option<Score> {
        entry.summary.score.or_else(|| self.verified(&entry.text, None))
    }
}
