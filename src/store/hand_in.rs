//! The rule for every way of handing in: one file for a student and a lesson, with the best version that can be graded.

use super::history::{continues, is_same_exercise};
use super::{Autosave, Entry, FORMAT, Group, Store, Summary, nothing_saved};
use crate::i18n::{Text, t};
use crate::lesson::grade::Score;
use crate::lesson::{LessonPresenter, Owner, file_stem};
use crate::session::{Recording, Session};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The recording that a student should hand in.
pub(crate) struct HandIn {
    /// The suggested file name.
    pub name: String,
    pub text: String,
    /// `None` if no version can be graded.
    pub score: Option<Score>,
    /// It is the window's own state, rather than a better stored version.
    pub is_present: bool,
    pub owner: Owner,
}

impl HandIn {
    /// A stored attempt as it is.
    pub(crate) fn of(entry: Entry) -> Self {
        let owner = entry.owner();
        let name = suggested_name(&owner, entry.summary.lesson.as_deref().unwrap_or_default());
        Self { name, text: entry.text, score: entry.summary.score, is_present: true, owner }
    }
}

/// The name under which `swarmlab grade` finds the student. An empty `student` is left out.
fn file_name(student: &str, lesson: &str) -> String {
    format!("{}.rec", file_stem(student, lesson))
}

/// The suggested name for an attempt's file. That of a student's practice does not count as theirs.
pub(super) fn suggested_name(owner: &Owner, lesson: &str) -> String {
    file_name(if let Owner::Practising(_) = owner { "practice" } else { owner.id() }, lesson)
}

/// The file for `lesson` in the folder of `path`. Without an id, the student is known by the name of `path`, less the
/// lesson `earlier` at its end.
pub(crate) fn file_beside(path: &Path, student: &str, earlier: &str, lesson: &str) -> PathBuf {
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let named = stem.strip_suffix(earlier).unwrap_or(&stem).trim_end_matches('-');
    path.with_file_name(file_name(if student.is_empty() { named } else { student }, lesson))
}

fn is_later_state(new: &Entry, old: &Entry) -> bool {
    new.recording().zip(old.recording()).is_some_and(|(new, old)| continues(&new, &old) && !continues(&old, &new))
}

impl Store {
    /// The best of the attempts at the newest one's lesson. A student's own attempts come before older ones without an id.
    /// If none can be graded, as when their course is elsewhere, it is the best as listed, without its score.
    pub(crate) fn best(&self, attempts: &[Entry]) -> Result<Entry, Text> {
        let newest = attempts.first().ok_or_else(nothing_saved)?;
        let mut versions: Vec<Entry> = attempts.iter().filter(|entry| entry.group == newest.group).cloned().collect();
        if !newest.summary.student.is_empty() {
            versions.retain(|entry| !entry.summary.student.is_empty());
        }
        if versions.iter().any(|entry| entry.summary.student != versions[0].summary.student) {
            return Err(t!(store_several_students));
        }
        let mut listed = versions.iter().min_by_key(|entry| Reverse(entry.summary.score)).unwrap_or(newest).clone();
        listed.summary.score = None;
        self.add_files(&mut versions, None);
        Ok(self.best_above(versions, None).unwrap_or(listed))
    }

    /// The stored attempts that may be versions of `recording`, whose file to hand in is `file`. None is parsed.
    pub(super) fn related(&self, recording: &Recording, file: Option<&Path>) -> Vec<Entry> {
        let Summary { lesson: Some(lesson), student, .. } = Summary::of(recording) else { return Vec::new() };
        let mut entries = self.entries(Some(&Group::Attempts(lesson)));
        // The first release stored no id with a personal seed.
        entries.retain(|entry| entry.summary.student == student || entry.summary.format == 0);
        // Without ids, only their files tell apart two students who share a data folder.
        if student.is_empty() && file.is_some() {
            entries.retain(|entry| entry.summary.file.is_none() || entry.summary.file.as_deref() == file);
        }
        entries
    }

    /// The best version of `recording` with a score above `floor`, among `related` and their files other than `except`.
    pub(super) fn better_version(
        &self,
        recording: &Recording,
        mut related: Vec<Entry>,
        except: Option<&Path>,
        floor: Option<Score>,
    ) -> Option<Entry> {
        self.add_files(&mut related, except);
        related.retain(|entry| entry.summary.score.is_none_or(|score| Some(score.upper_bound()) > floor));
        related.retain(|entry| entry.recording().is_some_and(|other| is_same_exercise(&other, recording)));
        self.best_above(related, floor)
    }

    /// Adds what only the files to hand in have: work from another computer, or work whose entry is gone.
    pub(super) fn add_files(&self, versions: &mut Vec<Entry>, except: Option<&Path>) {
        let mut seen = BTreeSet::from([except]);
        let with_new_file = versions.iter().filter(|entry| seen.insert(entry.summary.file.as_deref()));
        let mut in_files: Vec<Entry> = with_new_file.filter_map(|entry| Some(self.file_of(entry)?.entry)).collect();
        in_files.retain(|in_file| versions.iter().all(|entry| entry.text != in_file.text));
        for in_file in in_files {
            // A file has no time of its own, but it is newer than a version that it continues.
            let earlier = versions.iter().position(|entry| is_later_state(&in_file, entry));
            versions.insert(earlier.unwrap_or(versions.len()), in_file);
        }
    }

    /// The version with the highest grade, if that is above `floor`. `versions` are ordered newest first, which breaks
    /// ties. Grading is a replay, so the listed scores select what is graded.
    fn best_above(&self, mut versions: Vec<Entry>, floor: Option<Score>) -> Option<Entry> {
        versions.sort_by_key(|entry| !entry.summary.is_finished());
        let mut candidates = Vec::new();
        for (place, entry) in versions.into_iter().enumerate() {
            candidates.push((self.score(&entry).map(Score::upper_bound), Reverse(place), entry));
        }
        candidates.sort_by_key(|(bound, ..)| Reverse(*bound));
        let mut best = None;
        let mut to_beat = (floor, Reverse(0));
        for (bound, place, mut entry) in candidates {
            if (bound, place) <= to_beat {
                break;
            }
            entry.summary.score = self.verified(&entry.text, bound);
            if (entry.summary.score, place) > to_beat {
                to_beat = (entry.summary.score, place);
                best = Some(entry);
            }
        }
        best
    }

    /// Stores an attempt from elsewhere as it is, if its replay stops early. Only the shortened replay would be saved otherwise.
    pub(crate) fn keep_original(&self, recording: &Recording, text: &str, title: &str) -> Result<(), Text> {
        let mut summary = Summary { format: FORMAT, title: title.to_owned(), ..Summary::of(recording) };
        let Some(group) = summary.lesson.clone().map(Group::Attempts) else { return Ok(()) };
        summary.score = self.verified(text, None).filter(|score| score.has_ungraded_work);
        if summary.score.is_none() || self.entries(Some(&group)).iter().any(|entry| entry.text == text) {
            return Ok(());
        }
        let backend = self.backend.clone()?;
        summary.saved_at = backend.now();
        summary.bytes = Some(text.len());
        backend.write(&Entry { name: backend.free_name(&group), group, summary, text: text.to_owned() })
    }

    /// The grade of a recording. A store without a grader trusts the `listed` score.
    pub(crate) fn verified(&self, text: &str, listed: Option<Score>) -> Option<Score> {
        self.grade.as_ref().map_or(listed, |grade| grade(text))
    }
}

impl Autosave {
    /// The best of the present and the stored versions of this attempt. `None` for a lab.
    pub(crate) fn hand_in(&self, session: &Session, presenter: &LessonPresenter) -> Option<HandIn> {
        let lesson = self.details.lesson.as_ref()?;
        let store = self.store.as_ref()?;
        let owner = self.owner.clone();
        let name = suggested_name(&owner, lesson);
        let recording = session.recording();
        let text = recording.to_text();
        let score = store.verified(&text, Some(presenter.score(self.points)));
        let mut related = store.related(&recording, self.file());
        // Before the first save, no entry leads to this window's file.
        related.extend(self.file.as_ref().and_then(|file| file.better_version(lesson)));
        Some(match store.better_version(&recording, related, None, score) {
            Some(better) if better.summary.score >= score && better.text != text => {
                HandIn { name, text: better.text, score: better.summary.score, is_present: false, owner }
            }
            _ => HandIn { name, text, score, is_present: true, owner },
        })
    }
}
