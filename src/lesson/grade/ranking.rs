//! Decides which of two results is better, for the store and for `grade`.

use super::{Attempt, Challenges, Grade, Grader, Outcome, PartialCredit};
use crate::engine::limits::MAX_GRADED_WORK;
use crate::engine::work;
use crate::i18n::t;
use crate::lesson::{Course, Sources};
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;

/// The result of an attempt. A better one compares as greater: by the pass, and then by its shares of the points, of
/// unaided challenges and of passed trials. Shares count because the revisions of a lesson differ in length.
#[derive(Clone, Copy, Debug, Eq, Serialize, Deserialize)]
pub(crate) struct Score {
    pub passed: bool,
    pub points: u32,
    pub most: u32,
    /// `None` in the summaries that releases before 0.6.0 stored.
    pub challenges: Option<Challenges>,
    /// `None` after a pass, and in the summaries that releases before 0.8.0 stored.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trials: Option<PartialCredit>,
    /// The replay stopped before the end of the recording, as it does after a lesson was edited. Such a recording has more
    /// work than another with the same result, in particular its own shortened replay, so it ranks higher.
    #[serde(default, rename = "hasUngradedWork", skip_serializing_if = "std::ops::Not::not")]
    pub has_ungraded_work: bool,
}

/// A fraction in fixed point, with enough digits to tell any two apart.
fn share(earned: u32, most: u32) -> u128 {
    (u128::from(earned) << 64) / u128::from(most.max(1))
}

impl Score {
    pub(in crate::lesson) fn of(grade: &Grade, challenges: Challenges, trials: PartialCredit) -> Self {
        let passed = grade.outcome == Outcome::Passed;
        Self {
            passed,
            points: grade.points,
            most: grade.most,
            challenges: Some(challenges),
            trials: (!passed).then_some(trials),
            has_ungraded_work: false,
        }
    }

    /// Grades the text of a recording. `None` if it is refused or cannot be graded.
    pub(crate) fn of_recording(course: &Course, sources: &Sources, text: &str) -> Option<Self> {
        let work_before = work::spent();
        let attempt = Grader { finds_reworded: false, ..Grader::new(course, sources) }.grade("", text);
        if work::spent() - work_before > MAX_GRADED_WORK {
            return None;
        }
        let mut stops = attempt.grade.steps.iter().map(|step| t!(replay_step_not_reproduced, step = step.id));
        let has_ungraded_work = stops.any(|remark| attempt.remarks.contains(&remark.to_string()));
        Some(Self { has_ungraded_work, ..attempt.score()? })
    }

    /// Orders results for `--score unaided`. `None` if there was no challenge to solve.
    pub(crate) fn unaided_share(self) -> Option<u128> {
        self.challenges.filter(|it| it.total > 0).map(|it| share(it.unaided, it.total))
    }

    /// Whether `--score unaided` would give it a higher grade than `other`.
    pub(crate) fn has_more_unaided_than(self, other: Self) -> bool {
        self.unaided_share().unwrap_or(0) > other.unaided_share().unwrap_or(0)
    }

    /// The most that a replay can make of a stored score.
    pub(crate) fn upper_bound(self) -> Self {
        let challenges = self.challenges.or(Some(Challenges { unaided: u32::MAX, total: u32::MAX }));
        let all_trials = (!self.passed).then_some(PartialCredit { passed: u32::MAX, total: u32::MAX });
        Self { challenges, trials: self.trials.or(all_trials), ..self }
    }

    /// Whether an earlier release has stored it without something that ranks it.
    pub(crate) fn is_incomplete(self) -> bool {
        self != self.upper_bound()
    }

    /// The trials of its open step, if they have run.
    pub(crate) fn partial_credit(self) -> Option<PartialCredit> {
        self.trials.filter(|trials| trials.passed < trials.total)
    }

    /// The raw numbers come last, so that only equal scores rank the same.
    fn rank(self) -> impl Ord {
        let trials = self.trials.unwrap_or_default();
        let result = (self.passed, share(self.points, self.most), self.unaided_share());
        let trial_share = share(trials.passed, trials.total);
        (result, self.has_ungraded_work, trial_share, self.points, self.most, self.challenges, trials.passed)
    }
}

impl PartialEq for Score {
    fn eq(&self, other: &Self) -> bool {
        self.rank() == other.rank()
    }
}

impl Ord for Score {
    fn cmp(&self, other: &Self) -> Ordering {
        self.rank().cmp(&other.rank())
    }
}

impl PartialOrd for Score {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Attempt {
    /// `None` if it is refused or cannot be graded.
    pub(super) fn score(&self) -> Option<Score> {
        let is_graded = matches!(self.grade.outcome, Outcome::Passed | Outcome::Open);
        is_graded.then(|| Score::of(&self.grade, self.challenges.unwrap_or_default(), self.partial_credit))
    }
}
