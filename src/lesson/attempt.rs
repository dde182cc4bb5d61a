//! Starts an attempt at a lesson, or reopens a recorded one to continue or watch it.

use super::{Claim, Entry, Follower, Guide, Lesson, Restored, Sources, revision};
use crate::i18n::Locale;
use crate::session::{Input, Recording, Timeline};
use std::sync::Arc;

/// A lesson that is ready for the student's next input.
#[non_exhaustive]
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

    /// Replays a recording of the lesson in `entry`, using its original revision if the current texts still cover it.
    pub fn reopen(recording: &Recording, entry: &Entry, sources: &Sources, locale: Locale) -> Option<Self> {
        let current = entry.lesson.as_ref()?;
        let current_ids = ids(current);
        let original = revision(entry, sources, Claim::of(recording)?.1.revision)
            .filter(|old| ids(old).iter().all(|id| current_ids.contains(id)));
        let lesson = original.as_ref().unwrap_or(current);
        let restored = Restored::replay(recording, lesson).ok()?;
        let mut recording = restored.session.recording();
        if let Some(exited) = restored.session.terminals().iter().find(|terminal| terminal.exited) {
            // If the student left with `exit`, resume just before that line.
            let typed_there = |input: &Input| matches!(input, Input::Typed { terminal, .. } if *terminal == exited.id);
            let last = recording.inputs.iter().rposition(|entry| typed_there(&entry.input))?;
            (recording.end, recording.fingerprint) = (recording.inputs[last].at, None);
            Arc::make_mut(&mut recording.inputs).truncate(last);
        }
        let mut follower = Follower::new(lesson.clone(), Claim::of(&recording)?.0);
        let (timeline, _) = Timeline::replay_and(&recording, |session| follower.follow(session)).ok()?;
        let guide = Guide::resume(follower, &timeline)?;
        Some(Self { timeline, guide, remarks: restored.remarks(locale) })
    }
}

impl Claim {
    /// The lesson and revision that a recording declares, and the index of that input.
    pub fn of(recording: &Recording) -> Option<(usize, Self)> {
        Self::find(recording.inputs.iter().map(|entry| &entry.input))
    }

    /// The student whose personal seed the recording uses.
    pub fn student(&self, recording: &Recording) -> Option<String> {
        super::student::owner(recording, &self.id, "")
    }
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
