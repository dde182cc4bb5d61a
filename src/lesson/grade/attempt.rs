//! A graded recording with its student, its replay warnings, and the commands typed in each step.

use super::{Grade, Outcome, score};
use crate::i18n::{Locale, t};
use crate::lesson::incident::Request;
use crate::lesson::{Claim, Course, NOTE_PREFIX, Restored, Sources, revision, student};
use crate::session::{Input, Recording};
use serde::{Deserialize, Serialize};

/// A graded recording.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Attempt {
    /// The grade.
    pub grade: Grade,
    /// The name of the file, without its extension.
    pub file: String,
    /// Warnings about the replay, for the instructor.
    pub remarks: Vec<String>,
    /// Its position among the student's attempts at this lesson, from 1.
    pub number: usize,
    /// Whether this is the student's highest-scoring attempt at this lesson.
    pub best: bool,
    /// The revision of the lesson that it was graded against.
    pub revision: Option<u32>,
    /// What the student did in each step that they reached.
    pub(super) activity: Vec<Activity>,
}

/// What a student did in one step.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Activity {
    /// Each line typed, and whether it failed.
    pub lines: Vec<(String, bool)>,
    /// Restarts of the step, plus failed commands other than its suggested and solution commands.
    pub failed_attempts: usize,
}

impl From<Grade> for Attempt {
    fn from(grade: Grade) -> Self {
        Self {
            file: grade.student.clone(),
            grade,
            remarks: Vec::new(),
            number: 1,
            best: true,
            revision: None,
            activity: Vec::new(),
        }
    }
}

impl Attempt {
    /// An attempt that could not be graded.
    pub fn unknown(file: &str, reason: String) -> Self {
        Grade::ungraded(file, "", Outcome::Unknown(reason)).into()
    }

    /// Groups a class's attempts by student and lesson, numbers them and marks the best. With `personal`, a copy of a
    /// student's recording under an unrelated file name is refused.
    pub fn group(mut attempts: Vec<Self>, personal: bool) -> Vec<Self> {
        let is_original = |attempt: &Self| student::is_named_after(&attempt.file, &attempt.grade.student);
        let originals: Vec<_> = attempts
            .iter()
            .filter(|attempt| is_original(attempt))
            .filter_map(|attempt| attempt.grade.fingerprint)
            .collect();
        for attempt in attempts.iter_mut().filter(|attempt| personal && !is_original(attempt)) {
            if attempt.grade.fingerprint.is_some_and(|fingerprint| originals.contains(&fingerprint)) {
                let reason = format!("a copy of a file recorded by {}", attempt.grade.student);
                *attempt = Grade::ungraded(&attempt.file, &attempt.grade.lesson, Outcome::Refused(reason)).into();
            }
        }
        let mut groups: Vec<Vec<Self>> = Vec::new();
        for attempt in attempts {
            let key = (&attempt.grade.student, &attempt.grade.lesson);
            match groups.iter_mut().find(|group| (&group[0].grade.student, &group[0].grade.lesson) == key) {
                Some(group) => group.push(attempt),
                None => groups.push(vec![attempt]),
            }
        }
        for group in &mut groups {
            // Shorter names first: s1, s1-2, s1-10.
            group.sort_by_key(|attempt| (attempt.file.len(), attempt.file.clone()));
            let best = (0..group.len()).max_by_key(|index| group[*index].grade.points);
            for (index, attempt) in group.iter_mut().enumerate() {
                (attempt.number, attempt.best) = (index + 1, Some(index) == best);
            }
        }
        groups.concat()
    }

    pub(super) fn failed_attempts(&self, step: usize) -> usize {
        self.activity.get(step).map_or(0, |activity| activity.failed_attempts)
    }

    pub(super) fn from_grades(grades: &[Grade]) -> Vec<Self> {
        grades.iter().cloned().map(Self::from).collect()
    }
}

/// Grades the recordings of one course.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Grader<'a> {
    pub(super) course: &'a Course,
    pub(super) sources: &'a Sources,
    /// Refuse recordings that were not made with a student's personal seed.
    pub personal: bool,
    /// The percentage of the points that a completed lesson needs in order to pass.
    pub pass_mark: u8,
    /// The language of remarks.
    pub locale: Locale,
}

impl<'a> Grader<'a> {
    /// `sources` are the course's files, which include its archived revisions.
    pub fn new(course: &'a Course, sources: &'a Sources) -> Self {
        Self { course, sources, personal: false, pass_mark: 0, locale: Locale::ENGLISH }
    }

    /// Grades the recording `text`. `file` is its file name without the extension.
    pub fn grade(&self, file: &str, text: &str) -> Attempt {
        let recording = match Recording::parse(text) {
            Ok(recording) => recording,
            Err(error) => return Attempt::unknown(file, error.to_string()),
        };
        let Some((_, claim)) = Claim::find(recording.inputs.iter().map(|entry| &entry.input)) else {
            return Attempt::unknown(file, "not a recording of a lesson".into());
        };
        self.replay(file, &recording, &claim).unwrap_or_else(|outcome| Grade::ungraded(file, &claim.id, outcome).into())
    }

    fn replay_lesson(&self, recording: &Recording, claim: &Claim) -> Result<(Restored, Grade), Outcome> {
        let found = self.course.find(&claim.id).and_then(|(_, entry)| Some((entry, entry.lesson.as_ref()?)));
        let (entry, current) =
            found.ok_or_else(|| Outcome::Unknown(format!("the course has no lesson `{}`", claim.id)))?;
        if !(1..=current.revision).contains(&claim.revision) {
            return Err(Outcome::Unknown(format!(
                "recorded with revision {} of the lesson, but this course only has revisions 1 to {}",
                claim.revision, current.revision
            )));
        }
        let lesson = revision(entry, self.sources, claim.revision).unwrap_or_else(|| current.clone());
        let restored = Restored::replay(recording, &lesson)?;
        let grade = score(self.course, &lesson, &restored.flow);
        Ok((restored, grade))
    }

    fn replay(&self, file: &str, recording: &Recording, claim: &Claim) -> Result<Attempt, Outcome> {
        let (mut restored, mut grade) = match Request::of(recording) {
            Some(_) => super::incident::replay(self.sources, recording)?,
            None => self.replay_lesson(recording, claim)?,
        };
        let owner = student::owner(recording, &grade.lesson, file);
        if self.personal && owner.is_none() {
            return Err(Outcome::Refused(format!("not recorded with `--student {file}`: the seed does not match")));
        }
        grade.fingerprint = Some(restored.session.fingerprint());
        grade.student = file.to_owned();
        if let Some(owner) = owner.filter(|owner| owner != file) {
            restored.remarks.push(t!(grade_recorded_by, student = owner));
            if self.personal {
                grade.student = owner;
            }
        }
        if grade.outcome == Outcome::Passed && grade.points * 100 < grade.most * u32::from(self.pass_mark) {
            grade.outcome = Outcome::Open;
            restored.remarks.push(t!(grade_below_pass_mark, percent = self.pass_mark));
        }
        let (remarks, activity) = (restored.remarks(self.locale), activity(&restored));
        Ok(Attempt {
            file: file.to_owned(),
            remarks,
            revision: Some(restored.flow.lesson.revision),
            activity,
            ..grade.into()
        })
    }
}

/// Splits the student's input by step.
fn activity(restored: &Restored) -> Vec<Activity> {
    let Restored { session, flow, .. } = restored;
    let mut steps: Vec<Activity> = Vec::new();
    for (index, entry) in session.inputs().iter().enumerate() {
        let Input::Typed { terminal, text } = &entry.input else { continue };
        if *terminal == flow.teacher() {
            match (text.strip_prefix(NOTE_PREFIX).and_then(|note| note.split_whitespace().next()), steps.last_mut()) {
                (Some("next"), _) => steps.push(Activity::default()),
                (Some("again"), Some(step)) => step.failed_attempts += 1,
                _ => {}
            }
        } else if let Some((activity, step)) = steps.iter_mut().zip(&flow.lesson.steps).next_back() {
            let failed = session.had_no_effect(index);
            let expected = step.suggested.iter().chain(&step.solution).any(|line| line.source().trim() == text.trim());
            activity.failed_attempts += usize::from(failed && !expected);
            activity.lines.push((text.clone(), failed));
        }
    }
    steps
}
