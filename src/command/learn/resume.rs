//! Finds the stored attempt at a lesson that a student can continue.

use crate::command::autosave::stored_lesson;
use crate::command::input::read_recording;
use crate::command::output::backups;
use crate::lesson::{Claim, Lesson};
use crate::session::{Directive, Recording};
use std::path::Path;

/// What identifies the attempts at one lesson or kind of incident.
#[derive(Clone, Copy)]
pub struct Key<'a> {
    pub id: &'a str,
    /// One of its steps is called `end`, like the note that finishes a lesson.
    pub has_end_step: bool,
}

impl<'a> Key<'a> {
    pub fn of(lesson: &'a Lesson) -> Self {
        Self { id: &lesson.id, has_end_step: lesson.step("end").is_some() }
    }
}

/// The recording in `path`, if it is an unfinished attempt at this lesson with the requested seed.
pub fn unfinished(path: &Path, lesson: Key<'_>, seed: Option<u64>) -> Option<Recording> {
    attempt(path, lesson, seed).filter(|recording| !is_finished(recording, lesson))
}

/// The latest stored attempt with the requested seed, if it is unfinished. Another student's may have displaced it.
pub fn stored(lesson: Key<'_>, seed: Option<u64>) -> Option<Recording> {
    let latest = stored_lesson(lesson.id)?;
    let mut paths: Vec<_> = backups(&latest).take_while(|path| seed.is_some() && path.exists()).collect();
    paths.sort_by_key(|path| path.metadata().and_then(|file| file.modified()).ok());
    paths.push(latest);
    paths.iter().rev().find_map(|path| attempt(path, lesson, seed)).filter(|recording| !is_finished(recording, lesson))
}

fn attempt(path: &Path, lesson: Key<'_>, seed: Option<u64>) -> Option<Recording> {
    let recording = read_recording(path).ok()?;
    (Claim::of(&recording)?.1.id == lesson.id && seed.is_none_or(|seed| recording.start.seed.0 == seed))
        .then_some(recording)
}

fn is_finished(recording: &Recording, lesson: Key<'_>) -> bool {
    let end = Some(Directive::Next("end".into()));
    let ends = recording.inputs.iter().filter(|entry| Directive::of(&entry.input) == end);
    ends.count() > usize::from(lesson.has_end_step)
}
