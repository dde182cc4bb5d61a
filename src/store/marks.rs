//! Lets an attempt inherit the marks of its other versions, so that a retake or a second window does not erase them.

use super::history::is_same_exercise;
use super::{Autosave, Entry, Notice, Store};
use crate::i18n::t;
use crate::lesson::LessonPresenter;
use crate::session::{Recording, Session, Timeline};
use std::path::Path;

impl Autosave {
    /// Marks the open challenge or incident if another version has shown its answer, and an open graded prediction if
    /// it has been answered there. Call it before each line.
    pub(crate) fn inherit_marks(&mut self, timeline: &mut Timeline, presenter: &mut LessonPresenter) {
        let Some(store) = &self.store else { return };
        if !self.is_attempt() || timeline.is_past() {
            return;
        }
        if presenter.is_incident() {
            let group = self.slot.as_ref().map(|slot| &slot.group);
            if presenter.mark_retake(timeline, || store.entries(group).into_iter().map(|it| it.text).collect()) {
                self.notices.push(Notice::Message(t!(incident_retake)));
            }
            return;
        }
        if presenter.guide.inherit_mark(timeline, |session| store.versions_of(&session.recording(), self.file())) {
            self.notices.push(Notice::Message(t!(lesson_retake)));
        }
        let attempts = |session: &Session| store.attempts_of_student(&session.recording(), self.file());
        if presenter.guide.inherit_first_answer(timeline, attempts) {
            self.notices.push(Notice::Message(t!(lesson_prediction_answered)));
        }
    }

    /// Like [`Self::inherit_marks`], for a front end that calls it in every frame. Without a new input, it reads the store
    /// once a second.
    pub(crate) fn poll_marks(&mut self, timeline: &mut Timeline, presenter: &mut LessonPresenter) {
        let second = self.slot.as_ref().map_or(0, |slot| slot.backend.now() / 1_000);
        let moment = (timeline.present().inputs().len(), second);
        if self.marks_read.replace(moment) != Some(moment) {
            self.inherit_marks(timeline, presenter);
        }
    }
}

impl Store {
    /// The versions of an attempt in the store and in the files to hand in, of which `file` is its own.
    pub(super) fn versions_of(&self, recording: &Recording, file: Option<&Path>) -> Vec<Recording> {
        let mut entries = self.related(recording, file);
        self.add_files(&mut entries, file);
        let mut versions: Vec<Recording> = entries.iter().filter_map(Entry::recording).collect();
        versions.extend(self.files.as_ref().zip(file).and_then(|(files, path)| files.recording(path)));
        versions.retain(|version| is_same_exercise(version, recording));
        versions
    }
}
