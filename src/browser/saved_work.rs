//! What the page shows of the store: the list of saved labs, and the file to hand in.

use super::protocol::Problem;
use crate::i18n::Locale;
use crate::lesson::progress::State;
use crate::store::{Entry, Group, HandIn, Listing, Row, Store};
use serde::Serialize;

/// The saved labs, by id.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct SavedWork {
    rows: Vec<SavedRow>,
    damaged: Vec<String>,
}

/// A lab, or the versions of an attempt, newest first.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
struct SavedRow {
    versions: Vec<String>,
    best: String,
    #[cfg_attr(test, ts(type = "string"))]
    progress: State,
    /// Empty for a lab, and for an attempt without an id.
    student: String,
    /// It has the id, but not the personal seed.
    is_practice: bool,
}

/// The file to hand in.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct Submission {
    name: String,
    recording: String,
    /// Its name and its results, after a warning if it is practice.
    result: String,
    /// It holds a better version than the open lab.
    is_other_version: bool,
    /// The ids of the lesson's damaged entries, which may have been better.
    damaged: Vec<String>,
}

impl Submission {
    pub(super) fn new(file: HandIn, lesson: &str, store: &Store, locale: Locale) -> Self {
        Self {
            result: file.downloaded().render(locale),
            name: file.name,
            recording: file.text,
            is_other_version: !file.is_present,
            damaged: damaged(&store.list(Some(&Group::Attempts(lesson.to_owned())))),
        }
    }

    /// The best version in the row of the saved attempt `id`.
    pub(super) fn of_saved(id: &str, store: &Store, locale: Locale) -> Result<Self, Problem> {
        let unknown = || Problem::new("unknown_lab", "");
        let entry = store.entry(id).ok_or_else(unknown)?;
        let lesson = entry.summary.lesson.as_deref().ok_or_else(unknown)?;
        let listing = store.list(Some(&entry.group));
        let row = listing.rows().into_iter().find(|row| row.versions.iter().any(|version| version.name == id));
        let versions: Vec<Entry> = row.ok_or_else(unknown)?.versions.into_iter().cloned().collect();
        let best = store.best(&versions).map_err(|error| Problem::new("bad_recording", error.render(locale)))?;
        Ok(Self::new(HandIn::of(best), lesson, store, locale))
    }
}

pub(super) fn list(store: &Store) -> SavedWork {
    let listing = store.list(None);
    let describe = |row: &Row<'_>| SavedRow {
        versions: row.versions.iter().map(|version| version.name.clone()).collect(),
        best: row.best().name.clone(),
        progress: row.state(),
        student: row.owner.id().to_owned(),
        is_practice: row.owner.practising_id().is_some(),
    };
    let rows = listing.rows().iter().map(describe).collect();
    SavedWork { rows, damaged: damaged(&listing) }
}

fn damaged(listing: &Listing) -> Vec<String> {
    listing.damaged.iter().map(|damaged| damaged.entry.name.clone()).collect()
}
