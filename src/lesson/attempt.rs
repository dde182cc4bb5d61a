//! Starts an attempt at a lesson, or reopens a recorded one to continue or watch it.

use super::translations::Translations;
use super::{Claim, Entry, Follower, Guide, Lesson, LessonText, Restored, Sources, revision, text};
use crate::i18n::Locale;
use crate::session::{Input, MODEL, Observed, Recording, Timeline};
use std::sync::Arc;

/// A lesson that is ready for the student's next input.
pub struct Attempt {
    /// The lab.
    pub timeline: Timeline,
    /// The student's progress.
    pub guide: Guide,
    /// Warnings about how the replay may differ from the original run.
    pub remarks: Vec<String>,
}

impl Attempt {
    /// Starts a lesson, and stores the student's id in its recording.
    ///
    /// # Errors
    /// When the lesson's prelude fails.
    pub fn start(
        lesson: &Arc<Lesson>,
        seed: Option<u64>,
        student: Option<&str>,
        width: Option<u16>,
    ) -> Result<Self, String> {
        let (mut timeline, mut guide) = Guide::open(lesson, seed, width)?;
        if let Some(student) = student {
            guide.identify(&mut timeline, student);
        }
        Ok(Self { timeline, guide, remarks: Vec::new() })
    }

    /// Replays a recording of the lesson in `entry`, using its original revision if there is still text for it.
    pub fn reopen(recording: &Recording, entry: &Entry, sources: &Sources, locale: Locale) -> Option<Self> {
        let current = entry.lesson.as_ref()?;
        let original = revision(entry, sources, Claim::of(recording)?.1.revision)
            .filter(|old| covers(current, old) || !archived_texts(entry, sources, old).is_empty());
        let lesson = original.as_ref().unwrap_or(current);
        // One replay usually serves both to check the recording and to build its timeline.
        let expected = without_exit(recording);
        let opened = if recording.model == MODEL { follow(&expected, lesson) } else { None };
        let progress = opened.as_ref().map(|(timeline, follower)| (timeline.present().clone(), follower.clone()));
        let restored = Restored::replay_whole(recording, lesson, progress).ok()?;
        let mut resumed = restored.session.recording();
        if let Some(exited) = restored.session.terminals().iter().find(|terminal| terminal.exited) {
            // If the student left with `exit`, resume just before that line.
            let typed_there = |input: &Input| matches!(input, Input::Typed { terminal, .. } if *terminal == exited.id);
            resumed = before_input(&resumed, resumed.inputs.iter().rposition(|entry| typed_there(&entry.input))?);
        }
        let (timeline, follower) = match opened {
            Some(opened) if restored.is_exact && resumed.inputs.len() == expected.inputs.len() => opened,
            _ => follow(&resumed, lesson)?,
        };
        let guide = Guide::resume(follower, &timeline)?;
        Some(Self { timeline, guide, remarks: restored.remarks(locale) })
    }
}

/// Replays a recording of the current model, with the student's progress.
fn follow(recording: &Recording, lesson: &Arc<Lesson>) -> Option<(Timeline, Follower)> {
    let mut follower = Follower::new(lesson.clone(), Claim::of(recording)?.0);
    let replayed = Timeline::replay_observing(recording, Observed::StepsAndPauses, |session| follower.follow(session));
    Some((replayed.ok()?.0, follower))
}

/// The recording before its last line, if that is `exit`. Only a replay tells whether it has closed the terminal.
fn without_exit(recording: &Recording) -> Recording {
    let mut lines = recording.inputs.iter().enumerate().filter_map(|(index, entry)| match &entry.input {
        Input::Typed { text, .. } => Some((index, text)),
        _ => None,
    });
    match lines.next_back() {
        Some((index, text)) if text.trim() == "exit" => before_input(recording, index),
        _ => recording.clone(),
    }
}

fn before_input(recording: &Recording, index: usize) -> Recording {
    let inputs = Arc::new(recording.inputs[..index].to_vec());
    Recording { inputs, end: recording.inputs[index].at, fingerprint: None, ..recording.clone() }
}

impl Claim {
    /// The lesson and revision that a recording declares, and the index of that input.
    pub fn of(recording: &Recording) -> Option<(usize, Self)> {
        Self::find(recording.inputs.iter().map(|entry| &entry.input))
    }
}

/// The texts of an old revision: the first that are archived with it or with a later one, as `revisions/N/en.toml`.
pub(super) fn archived_texts(entry: &Entry, sources: &Sources, old: &Lesson) -> Translations<Arc<LessonText>> {
    let path = |number: u32, locale: Locale| format!("{}/revisions/{number}/{}.toml", entry.folder, locale.code());
    let mut later = old.revision..entry.lesson.as_ref().map_or(0, |current| current.revision);
    let archived = later.find(|number| Locale::all().any(|locale| sources.contains_key(&path(*number, locale))));
    let archived = archived.and_then(|number| revision(entry, sources, number)).filter(|lesson| covers(lesson, old));
    let read = |locale: Locale| {
        let lesson = archived.as_ref()?;
        let path = path(lesson.revision, locale);
        Some((locale, Arc::new(text::words(&path, sources.get(&path)?, lesson, locale).ok()?)))
    };
    Locale::all().filter_map(read).collect()
}

/// Whether the text of `lesson` has an entry for everything in `old`.
fn covers(lesson: &Lesson, old: &Lesson) -> bool {
    let known = ids(lesson);
    ids(old).iter().all(|id| known.contains(id))
}

/// The ids under which a lesson's texts are looked up.
fn ids(lesson: &Lesson) -> Vec<&String> {
    let mut ids = Vec::new();
    for step in &lesson.steps {
        ids.push(&step.id);
        for prediction in &step.predictions {
            ids.push(&prediction.id);
            ids.extend(prediction.options.iter().map(|option| &option.id));
        }
    }
    ids
}
