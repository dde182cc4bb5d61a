//! The table of students by lesson, with one result for each student in each lesson.

use super::{Attempt, Outcome};
use crate::i18n::Text;
use crate::lesson::Course;
use std::collections::{BTreeMap, BTreeSet};

/// What became of a student's file.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Submission {
    Graded,
    Refused,
    Unreadable,
    /// The student has only files that are not recordings, such as an archive.
    Skipped,
    Missing,
}

impl Submission {
    pub fn of(attempt: &Attempt) -> Self {
        match attempt.grade.outcome {
            // The remarks on a missing recording name the student's skipped files.
            _ if attempt.is_missing && attempt.remarks.is_empty() => Self::Missing,
            _ if attempt.is_missing => Self::Skipped,
            Outcome::Passed | Outcome::Open => Self::Graded,
            Outcome::Refused(_) => Self::Refused,
            Outcome::Unknown(_) => Self::Unreadable,
        }
    }

    pub fn of_student(attempts: &[Attempt], student: &str) -> BTreeSet<Self> {
        attempts.iter().filter(|attempt| attempt.student() == student).map(Self::of).collect()
    }

    /// Why a student's files of this kind have no grade. An unreadable one may be sound, but past a limit.
    pub fn reasons(self, attempts: &[Attempt], student: &str) -> Text {
        let own = attempts.iter().filter(|attempt| attempt.student() == student && Self::of(attempt) == self);
        let reasons: BTreeSet<&str> = own.map(|attempt| attempt.grade.outcome.reason()).collect();
        Text::join(reasons, "; ")
    }

    /// The label used in tables.
    pub fn word(self) -> &'static str {
        match self {
            Self::Graded => "graded",
            Self::Refused => "refused",
            Self::Unreadable => "unreadable",
            Self::Skipped => "skipped",
            Self::Missing => "missing",
        }
    }
}

/// A student's result in one lesson.
#[derive(Clone, Copy)]
pub(super) struct Cell<'a> {
    /// The best attempt.
    pub attempt: &'a Attempt,
    /// The position of that attempt in the class's list.
    pub index: usize,
    /// Number of attempts, without duplicates.
    pub attempts: usize,
}

/// A student's results by lesson id.
#[derive(Default)]
pub(super) struct Row<'a>(pub BTreeMap<&'a str, Cell<'a>>);

impl Row<'_> {
    /// Number of lessons passed.
    pub fn passed(&self) -> usize {
        self.0.values().filter(|cell| cell.attempt.grade.outcome == Outcome::Passed).count()
    }

    /// Number of challenges solved unaided, if that is known of any lesson.
    pub fn unaided(&self) -> Option<u32> {
        self.0.values().filter_map(|cell| cell.attempt.unaided()).reduce(u32::saturating_add)
    }

    pub fn points(&self) -> u32 {
        self.0.values().map(|cell| cell.attempt.grade.points).sum()
    }
}

/// The rows by student. A student whose files name no lesson has an empty row.
pub(super) struct Gradebook<'a>(pub BTreeMap<&'a str, Row<'a>>);

impl<'a> Gradebook<'a> {
    pub fn of(attempts: &'a [Attempt]) -> Self {
        Self::ranked_by(attempts, Attempt::score)
    }

    /// Like [`Self::of`], with the attempt of the highest `rank` in each cell.
    pub fn ranked_by<R: Ord>(attempts: &'a [Attempt], rank: impl Fn(&Attempt) -> R) -> Self {
        let mut rows: BTreeMap<&str, Row> = BTreeMap::new();
        for (index, attempt) in attempts.iter().enumerate().filter(|(_, attempt)| attempt.duplicate_of.is_none()) {
            let row = rows.entry(attempt.student()).or_default();
            if !attempt.grade.lesson.is_empty() {
                let cell = row.0.entry(&attempt.grade.lesson).or_insert(Cell { attempt, index, attempts: 0 });
                cell.attempts += 1;
                if rank(attempt) >= rank(cell.attempt) {
                    (cell.attempt, cell.index) = (attempt, index);
                }
            }
        }
        Self(rows)
    }

    /// The ids of the lessons that anyone attempted: those of the course in its order, then the others.
    pub fn lessons(&self, course: &Course) -> Vec<&'a str> {
        let mut lessons: Vec<&str> = self.0.values().flat_map(|row| row.0.keys().copied()).collect();
        lessons.sort_by_key(|id| (course.lessons.iter().position(|entry| entry.id == *id).unwrap_or(usize::MAX), *id));
        lessons.dedup();
        lessons
    }

    pub fn cells(&self) -> impl Iterator<Item = &Cell<'a>> {
        self.0.values().flat_map(|row| row.0.values())
    }
}
