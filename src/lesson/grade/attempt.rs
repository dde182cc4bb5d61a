//! A graded recording with its student, its replay warnings, and the commands typed in each step.

use super::activity::{Activity, activity};
use super::trials::StepTrials;
use super::{Challenges, Grade, Outcome, PartialCredit, score};
use crate::engine::Fingerprint;
use crate::engine::work;
use crate::i18n::{Locale, Text, t};
use crate::lesson::attempt::archived_texts;
use crate::lesson::incident::Request;
use crate::lesson::translations::closest;
use crate::lesson::{
    Claim, Course, Flow, Guide, Lesson, LessonPresenter, LessonText, Phase, Restored, Rule, Sources, revision, student,
};
use crate::session::{Directive, Recording, Session, Timeline};
use crate::swarm::rules::Rules;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A graded recording.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Attempt {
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
    /// The file that holds the same run of the same student. A duplicate is not counted.
    pub duplicate_of: Option<String>,
    /// The other students who typed exactly the same commands in this lesson.
    pub same_history: Vec<String>,
    /// The student whose attempt this is, if the file is named after them, as in `s1-2`.
    pub(super) author: Option<String>,
    /// The student whose personal seed it uses.
    pub(crate) owner: Option<String>,
    /// The path of the file, if it was read from one.
    pub(super) path: String,
    /// The student who handed it in, according to an LMS, a folder or the roster.
    pub(super) submitter: Option<String>,
    /// Whether the submitter is known to be the owner.
    pub(super) is_own: bool,
    /// Whether it was recorded with an id on the roster, even if someone else has handed it in.
    pub(super) has_listed_id: bool,
    /// It stands for a student on the roster who has no recording.
    pub(super) is_missing: bool,
    /// Tells apart runs with one fingerprint, such as two that deploy different images. No report holds it.
    pub(super) request_digest: Option<Fingerprint>,
    /// What the student did in each step.
    pub(super) activity: Vec<Activity>,
    /// `None` unless it is a graded recording of a lesson.
    pub(super) challenges: Option<Challenges>,
    #[serde(default)]
    pub(super) trials: Vec<StepTrials>,
    #[serde(default)]
    pub(super) partial_credit: PartialCredit,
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
            duplicate_of: None,
            same_history: Vec::new(),
            author: None,
            owner: None,
            path: String::new(),
            submitter: None,
            is_own: false,
            has_listed_id: false,
            is_missing: false,
            request_digest: None,
            activity: Vec::new(),
            challenges: None,
            trials: Vec::new(),
            partial_credit: PartialCredit::default(),
        }
    }
}

impl Attempt {
    /// An attempt that could not be graded.
    pub fn unknown(file: &str, reason: String) -> Self {
        Grade::ungraded(file, "", Outcome::Unknown(reason)).into()
    }

    /// Reads who recorded a file that could not be graded, so that their work is not reported as missing.
    #[cfg(feature = "native")]
    pub(crate) fn find_owner(&mut self, text: &str) {
        if let Ok(recording) = Recording::parse(text)
            && let Some((_, claim)) = Claim::of(&recording)
        {
            self.owner = student::owner(&recording, &claim.id, &self.file);
        }
    }

    /// Takes away the grade, and keeps what is known about the file.
    pub(super) fn refuse(&mut self, reason: String) {
        let grade = Grade::ungraded(&self.grade.student, &self.grade.lesson, Outcome::Refused(reason));
        let (file, path, submitter) = (self.file.clone(), self.path.clone(), self.submitter.clone());
        *self = Self { file, path, submitter, has_listed_id: self.has_listed_id, ..grade.into() };
    }

    /// The label of its state in tables.
    pub(super) fn state(&self) -> &'static str {
        if self.is_missing { "missing" } else { self.grade.outcome.word() }
    }

    pub(super) fn unaided(&self) -> Option<u32> {
        self.challenges.map(|challenges| challenges.unaided)
    }

    pub(super) fn challenge_count(&self) -> Option<u32> {
        self.challenges.map(|challenges| challenges.total)
    }

    pub(super) fn failed_attempts(&self, step: usize) -> usize {
        self.activity.get(step).map_or(0, |activity| activity.failed_attempts)
    }
}

/// The refusal of a recording that was made without `--student`.
pub(super) fn lacks_personal_seed(student: &str) -> Outcome {
    Outcome::Refused(format!("not recorded with `--student {student}`: the seed does not match"))
}

/// Why an attempt has no points, if its trials do not tell.
fn reason_for_zero(recording: &Recording, flow: &Flow) -> Option<Text> {
    if Request::of(recording).is_some() {
        return Some(t!(grade_incident_open));
    }
    if flow.phase() == Phase::Intro {
        return Some(t!(grade_not_begun));
    }
    if flow.records.iter().any(|record| record.done.is_some() && record.assisted) {
        return Some(t!(grade_only_assisted));
    }
    let number = flow.records.iter().position(|record| record.done.is_none())? + 1;
    (flow.phase() != Phase::Broken).then(|| t!(grade_step_open, number))
}

/// Names the earlier model whose rules an attempt ran under.
fn earlier_rules(session: &Session) -> Option<Text> {
    let model = session.inputs().iter().rev().find_map(|entry| match Directive::of(&entry.input)? {
        Directive::Rules(model) => Some(model),
        _ => None,
    })?;
    (Rules::of_model(&model) != Rules::CURRENT).then(|| t!(grade_earlier_rules, model))
}

/// A remark for each graded prediction whose first answer was wrong.
fn missed_predictions(flow: &Flow) -> impl Iterator<Item = Text> {
    let predictions = flow.lesson.steps.iter().flat_map(|step| &step.predictions);
    predictions.filter(|prediction| !flow.earns_points(prediction)).filter_map(|prediction| {
        let option = &flow.first_answers.get(&prediction.id)?.option;
        Some(t!(grade_first_answer_wrong, prediction = prediction.id, option))
    })
}

/// Grades the recordings of one course.
#[derive(Clone, Copy, Debug)]
pub struct Grader<'a> {
    pub(super) course: &'a Course,
    pub(super) sources: &'a Sources,
    /// Refuse recordings that were not made with a student's personal seed.
    pub personal: bool,
    /// The percentage of the points that a completed lesson needs in order to pass.
    pub pass_mark: u8,
    /// Give no grade if the lesson checks for a phrase that has been reworded. The store ranks such attempts instead.
    pub(super) finds_reworded: bool,
    /// The language of remarks.
    pub locale: Locale,
}

impl<'a> Grader<'a> {
    /// `sources` are the course's files, which include its archived revisions.
    pub fn new(course: &'a Course, sources: &'a Sources) -> Self {
        Self { course, sources, personal: false, pass_mark: 0, finds_reworded: true, locale: Locale::ENGLISH }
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
        let mut restored = Restored::replay(recording, &lesson)?;
        if self.finds_reworded {
            super::reworded::check(&restored)?;
        }
        restored.remarks.extend(restored.flow.is_retake.then(|| t!(lesson_grade_retake)));
        let grade = score(self.course.points, &lesson, &restored.flow);
        Ok((restored, grade))
    }

    /// The texts of a lesson's revision. An incident has none.
    fn texts(&self, lesson: &Lesson) -> Option<Arc<LessonText>> {
        let (_, entry) = self.course.find(&lesson.id)?;
        let mut texts = archived_texts(entry, self.sources, lesson);
        if texts.is_empty() {
            texts.clone_from(&entry.words);
        }
        closest(&texts, self.locale).cloned()
    }

    /// Names the rule that the last step has violated, with the reason that the student saw.
    fn violation(&self, Restored { session, flow, .. }: &Restored, texts: Option<&Arc<LessonText>>) -> Option<Text> {
        let (_, index, observed) = flow.evaluator()?.broken.as_ref()?;
        let presenter =
            texts.map(|it| LessonPresenter::new(Guide::at_end(flow.clone(), session), it.clone(), self.locale, 1));
        let shown = presenter.and_then(|it| work::uncounted(|| it.violation(&Timeline::new(session.clone()))));
        let reason = shown.map_or_else(|| observed.clone(), |(_, reason)| reason);
        let Rule { condition, holds } = flow.step()?.rules.get(*index)?;
        let rule = format!("{} {}", if *holds { "always" } else { "never" }, condition.source());
        Some(t!(grade_step_failed, number = flow.step_index()? + 1, rule, reason))
    }

    fn replay(&self, file: &str, recording: &Recording, claim: &Claim) -> Result<Attempt, Outcome> {
        let (mut restored, mut grade) = match Request::of(recording) {
            Some(_) => super::incident::replay(self.sources, recording)?,
            None => self.replay_lesson(recording, claim)?,
        };
        let owner = student::owner(recording, &grade.lesson, file);
        if self.personal && owner.is_none() {
            return Err(lacks_personal_seed(file));
        }
        grade.fingerprint = Some(restored.session.fingerprint());
        grade.student = file.to_owned();
        let is_download =
            owner.as_ref().is_some_and(|owner| file.starts_with(&student::file_stem(owner, &grade.lesson)));
        let author = owner.clone().filter(|owner| is_download || student::is_named_after(file, owner));
        if let Some(owner) = owner.clone() {
            restored.remarks.extend(author.is_none().then(|| t!(grade_recorded_by, student = owner)));
            if self.personal || is_download {
                grade.student = owner;
            }
        }
        if grade.outcome == Outcome::Passed && grade.points * 100 < grade.most * u32::from(self.pass_mark) {
            grade.outcome = Outcome::Open;
            restored.remarks.push(t!(grade_below_pass_mark, percent = self.pass_mark));
        }
        // Only what the student has written is masked, because a password may equal a student's id. A common one, such as
        // `example`, is the lesson's own.
        let mut confidential = recording.confidential_values();
        restored.session.usage().add_to(&mut confidential);
        let confidential = confidential.without_common();
        let texts = self.texts(&restored.flow.lesson);
        let is_incident = Request::of(recording).is_some();
        let mut trials = if is_incident { Vec::new() } else { StepTrials::all(&restored, texts.as_ref(), self.locale) };
        let mut activity = activity(&restored);
        let lines = activity.iter_mut().flat_map(|step| &mut step.lines).map(|line| &mut line.text);
        for text in lines.chain(trials.iter_mut().flat_map(StepTrials::quotations)) {
            *text = confidential.mask(text).into_owned();
        }
        if grade.points == 0 && trials.iter().all(|step| step.passed == Some(step.total)) {
            restored.remarks.extend(reason_for_zero(recording, &restored.flow));
        }
        restored.remarks.extend(earlier_rules(&restored.session).into_iter().chain(missed_predictions(&restored.flow)));
        let mut remarks = restored.remarks(self.locale);
        let violation = self.violation(&restored, texts.as_ref());
        remarks.extend(violation.map(|remark| confidential.mask(&remark.render(self.locale)).into_owned()));
        remarks.extend(trials.iter().filter_map(|step| step.remark(grade.points, self.locale)));
        Ok(Attempt {
            file: file.to_owned(),
            remarks,
            revision: Some(restored.flow.lesson.revision),
            challenges: (!is_incident).then(|| Challenges::of(&restored.flow)),
            author,
            owner,
            activity,
            trials,
            partial_credit: PartialCredit::of(&restored.flow),
            request_digest: Some(restored.session.request_digest()),
            ..grade.into()
        })
    }
}
