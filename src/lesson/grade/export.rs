//! Fills one lesson's grades into a copy of the roster, for an LMS to import.
//!
//! Only the cells of the grades change, so the copy can be imported if the LMS's own export could. A roster that breaks
//! the importers' rules is not repaired. The rules below come from their source code, and no real LMS has been tried.
//!
//! Moodle (moodle/moodle), in `importgradeslib.php` (452e36f, accd5de) and `locallib.php` (070d431) of
//! `mod/assign/feedback/offline`, `lib/csvlib.class.php` (03bdb0a) and `lib/moodlelib.php` (001247f):
//!
//! - The columns `Identifier`, `Grade` and `Last modified (grade)` must be present, in the user's language, and all
//!   rows must be equally long.
//! - By default, the file is UTF-8 with commas. A number has a decimal point, or the decimal mark of that language.
//! - A row is skipped if its participant number belongs to another assignment, or if its grade is empty, locked or
//!   above the maximum.
//! - By default, a grade is also skipped if it has changed in Moodle after the date in the worksheet.
//!
//! Canvas (instructure/canvas-lms), in `lib/gradebook_importer.rb` (01c4c24):
//!
//! - The first row starts with the name, `ID`, any SIS columns and `Section`. `ID` identifies a student, and the number
//!   in a header identifies an assignment.
//! - The delimiter is a comma or a semicolon, and the last point or comma in a number is its decimal mark.
//! - Every assignment's column is imported, whether or not it has changed.

use super::gradebook::{Gradebook, Submission};
use super::roster::{Roster, squeezed};
use super::table::Row;
use super::trials::StepTrials;
use super::{Attempt, Outcome};
use crate::i18n::{Text, t};
use crate::lesson::Course;
use std::collections::BTreeSet;

/// Moodle's strings `grade`, `maxgrade` with `scale`, `gradecanbechanged` and `no`, as [`squeezed`].
pub(super) const GRADE_HEADERS: [&str; 2] = ["grade", "оценка"];
const MAXIMUM_HEADERS: [&str; 4] = ["maximumgrade", "максимальнаяоценка", "scale", "шкала"];
const EDITABLE_HEADERS: [&str; 2] = ["gradecanbechanged", "оценкаможетбытьизменена"];
const NO: [&str; 2] = ["no", "нет"];

/// Precedes the maximum in the header of a Brightspace grade item.
const MAX_POINTS: &str = "MaxPoints:";

/// The result that a gradebook gets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum Measure {
    /// The points for completed steps and answered predictions.
    #[default]
    Points,
    /// The challenges that were solved before their answer was shown.
    Unaided,
}

impl Measure {
    /// What an attempt has earned, and the most that it could. `None` if there was nothing to earn.
    fn of(self, attempt: &Attempt) -> Option<(u32, u32)> {
        match self {
            Self::Points => Some((attempt.grade.points, attempt.grade.most)),
            Self::Unaided => attempt.unaided().zip(attempt.challenge_count()).filter(|(_, total)| *total > 0),
        }
    }
}

/// A number as a gradebook writes it.
#[derive(Clone, Copy)]
struct Decimal {
    hundredths: u64,
    mark: char,
}

impl Decimal {
    /// The last point or comma is the decimal mark, as in Canvas. Further decimal places are dropped.
    fn parse(text: &str) -> Option<Self> {
        let text = text.replace([' ', '\u{a0}', '\u{202f}'], "");
        if !text.chars().all(|c| c.is_ascii_digit() || matches!(c, '.' | ',')) {
            return None;
        }
        // A point is the default, because Moodle accepts it in every language.
        let mark = text.chars().rfind(|c| !c.is_ascii_digit()).unwrap_or('.');
        let (whole, fraction) = text.split_once(mark).unwrap_or((text.as_str(), ""));
        if fraction.contains(mark) {
            return None;
        }
        let whole: u32 = whole.replace(['.', ','], "").parse().ok()?;
        let fraction: u64 = format!("{fraction}00")[..2].parse().ok()?;
        Some(Self { hundredths: u64::from(whole) * 100 + fraction, mark })
    }

    /// The grade's share of this maximum, rounded half up.
    fn share(self, earned: u32, most: u32) -> Self {
        let most = u128::from(most.max(1));
        let points = u128::from(earned).min(most);
        Self { hundredths: ((u128::from(self.hundredths) * points + most / 2) / most) as u64, ..self }
    }

    fn text(self) -> String {
        format!("{}{}{:02}", self.hundredths / 100, self.mark, self.hundredths % 100)
    }
}

/// The column of a roster that receives the grades.
pub(crate) struct GradeColumn<'a> {
    roster: &'a Roster,
    index: usize,
    /// `None` if the roster states none.
    maximum: Option<Decimal>,
}

/// The roster with the grades, and what the instructor should know before importing it.
pub(crate) struct Export {
    pub bytes: Vec<u8>,
    pub notes: Vec<Text>,
}

impl<'a> GradeColumn<'a> {
    /// The column that is `wanted`, or else the roster's only assignment.
    pub(crate) fn find(roster: &'a Roster, wanted: Option<&str>) -> Result<Self, Text> {
        if roster.header.is_empty() {
            return Err(t!(grade_export_no_header));
        }
        let matching = |matches: &dyn Fn(&str) -> bool| -> Vec<usize> {
            (0..roster.header.len()).filter(|index| matches(&roster.header[*index])).collect()
        };
        let assignments = matching(&|header| assignment_title(roster, header).is_some());
        let found = match wanted.map(|name| name.trim().to_lowercase()) {
            Some(name) => matching(&|header| {
                let title = assignment_title(roster, header).unwrap_or(header);
                header.to_lowercase() == name || title.to_lowercase() == name
            }),
            None => assignments.clone(),
        };
        let [index] = found[..] else {
            let choices = if assignments.is_empty() { matching(&|header| !header.is_empty()) } else { assignments };
            let columns = Text::join(choices.iter().map(|index| format!("`{}`", roster.header[*index])), ", ");
            return Err(t!(grade_export_choose_column, columns));
        };
        let mut maximum: Option<Decimal> = None;
        for row in roster.students.iter().flat_map(|student| &student.rows) {
            let Some(text) = stated_maximum(roster, row, index) else { continue };
            let is_usable = |it: &Decimal| it.hundredths > 0 && it.hundredths == maximum.unwrap_or(*it).hundredths;
            let line = roster.points_possible.as_ref().unwrap_or(row).line;
            let found = format!("{text:?}");
            let Some(number) = Decimal::parse(text).filter(is_usable) else {
                return Err(t!(grade_export_bad_maximum, line, column = roster.header[index], found));
            };
            // Moodle never groups digits, but it can show three decimal places.
            if !roster.is_worksheet() && text.split_once(number.mark).is_some_and(|(_, digits)| digits.len() == 3) {
                return Err(t!(grade_export_ambiguous_maximum, line, found));
            }
            maximum = Some(number);
        }
        Ok(Self { roster, index, maximum })
    }

    /// Fills the empty cells with each student's best result in the lesson that is `wanted`, or else in the only one.
    pub(crate) fn fill(
        &self,
        course: &Course,
        attempts: &[Attempt],
        wanted: Option<&str>,
        measure: Measure,
    ) -> Result<Export, Text> {
        let lesson = choose_lesson(course, attempts, wanted)?;
        let column = &self.roster.header[self.index];
        let mut notes = vec![match self.maximum {
            Some(maximum) => t!(grade_export_scaled, column, lesson, maximum = maximum.text()),
            None => t!(grade_export_unscaled, column, lesson),
        }];
        if measure == Measure::Unaided {
            notes.push(t!(grade_export_unaided));
        }
        let needs_id = uses_ids(attempts, lesson);
        let (unverified, counted): (Vec<Attempt>, Vec<Attempt>) =
            attempts.iter().cloned().partition(|it| needs_id && is_graded_without_id(it, lesson));
        let mut gradebook = match measure {
            Measure::Points => Gradebook::of(&counted),
            Measure::Unaided => {
                Gradebook::ranked_by(&counted, |it| it.score().map(|score| (score.unaided_share(), score)))
            }
        };
        let mut maxima = BTreeSet::new();
        let mut numbers = Vec::new();
        for listed in &self.roster.students {
            let student = listed.id.as_str();
            let results = gradebook.0.remove(student).unwrap_or_default();
            let submissions = Submission::of_student(attempts, student);
            let own_unverified: Vec<&Attempt> = unverified.iter().filter(|it| it.student() == student).collect();
            for Attempt { path, grade, .. } in &own_unverified {
                notes.push(t!(grade_export_without_id, student, path, points = grade.points, most = grade.most));
            }
            let best = results.0.get(lesson).map(|cell| cell.attempt);
            let Some(best @ Attempt { grade, .. }) = best.filter(|best| Submission::of(best) == Submission::Graded)
            else {
                if own_unverified.is_empty() {
                    notes.push(t!(grade_export_none, student, reason = why_ungraded(attempts, student)));
                }
                continue;
            };
            if listed.may_be_namesakes() {
                notes.push(t!(grade_export_none, student, reason = t!(grade_export_namesakes)));
                continue;
            }
            let Some((earned, most)) = measure.of(best) else {
                notes.push(t!(grade_export_none, student, reason = t!(grade_export_no_challenges)));
                continue;
            };
            maxima.insert(most);
            // The file with the most unaided challenges may be open although another has passed.
            let mut own = counted.iter().filter(|it| it.student() == student && it.grade.lesson == lesson);
            if !own.any(|it| it.grade.outcome == Outcome::Passed) {
                let open = t!(grade_export_open, student, points = grade.points, most = grade.most);
                let reasons = best.trials.iter().filter_map(StepTrials::reason);
                notes.push(Text::join([open].into_iter().chain(reasons), " "));
            }
            if submissions.len() > 1 {
                notes.push(t!(grade_export_other_file, student));
            }
            let unscaled = Decimal { hundredths: u64::from(earned) * 100, mark: '.' };
            let number = self.maximum.map_or(unscaled, |maximum| maximum.share(earned, most));
            let text = if self.maximum.is_some() { number.text() } else { earned.to_string() };
            for row in &listed.rows {
                let old = row.cell(self.index);
                if Decimal::parse(old).is_some_and(|old| old.hundredths == number.hundredths) {
                    continue;
                }
                if self.is_locked(row) {
                    notes.push(t!(grade_export_locked, student, grade = text));
                } else if matches!(old, "" | "-") {
                    numbers.push((row, text.clone()));
                } else {
                    notes.push(t!(grade_export_kept, student, old, grade = text));
                }
            }
        }
        let mut unlisted: BTreeSet<&str> = attempts.iter().map(Attempt::student).collect();
        unlisted.retain(|student| self.roster.students.iter().all(|listed| listed.id != *student));
        notes.extend(unlisted.iter().map(|student| t!(grade_export_none, student, reason = t!(grade_export_unlisted))));
        if self.maximum.is_none() && maxima.len() > 1 {
            notes.push(t!(grade_export_mixed_maxima, maxima = Text::join(maxima.iter().map(u32::to_string), ", ")));
        }
        notes.push(t!(grade_export_total, count = numbers.len()));
        Ok(Export { bytes: self.roster.document.with_numbers(self.index, numbers), notes })
    }

    fn is_locked(&self, row: &Row) -> bool {
        self.roster.column(&EDITABLE_HEADERS).is_some_and(|column| NO.contains(&squeezed(row.cell(column)).as_str()))
    }
}

/// Whether most files of a lesson were recorded with ids on the roster. Any other may then be a copy of anyone's work.
fn uses_ids(attempts: &[Attempt], lesson: &str) -> bool {
    let files = attempts.iter().filter(|it| it.grade.lesson == lesson && it.duplicate_of.is_none());
    let (with_id, without_id): (Vec<&Attempt>, Vec<&Attempt>) = files.partition(|it| it.has_listed_id);
    with_id.len() > without_id.len()
}

fn is_graded_without_id(attempt: &Attempt, lesson: &str) -> bool {
    attempt.grade.lesson == lesson && !attempt.has_listed_id && Submission::of(attempt) == Submission::Graded
}

/// The name of the assignment, if this header is that of a column of grades.
fn assignment_title<'h>(roster: &Roster, header: &'h str) -> Option<&'h str> {
    if let Some(maxima) = &roster.points_possible {
        // Canvas writes `Lab 5 (1234)`. A read-only total can look the same, as in `Final Score (2026)`.
        let (title, id) = header.strip_suffix(')')?.rsplit_once(" (")?;
        let column = roster.header.iter().position(|other| other == header)?;
        let is_read_only = maxima.cell(column).contains(char::is_alphabetic);
        return (id.parse::<u64>().is_ok() && !is_read_only).then_some(title);
    }
    if let Some((title, _)) = header.split_once(" Points Grade") {
        return Some(title);
    }
    GRADE_HEADERS.contains(&squeezed(header).as_str()).then_some(header)
}

/// What the roster says about the maximum grade of a cell.
fn stated_maximum<'r>(roster: &'r Roster, row: &'r Row, column: usize) -> Option<&'r str> {
    if let Some(maxima) = &roster.points_possible {
        return Some(maxima.cell(column));
    }
    if let Some((_, rest)) = roster.header[column].split_once(MAX_POINTS) {
        return rest.split([' ', '>']).next();
    }
    match roster.column(&MAXIMUM_HEADERS) {
        Some(maximum) => Some(row.cell(maximum)),
        // In every language, Moodle puts the maximum or the scale next to the grade.
        None if roster.is_worksheet() => Some(row.cell(column + 1)),
        None => None,
    }
}

fn choose_lesson<'a>(course: &Course, attempts: &'a [Attempt], wanted: Option<&str>) -> Result<&'a str, Text> {
    let graded = attempts.iter().filter(|attempt| Submission::of(attempt) == Submission::Graded);
    let lessons: BTreeSet<&'a str> = graded.map(|attempt| attempt.grade.lesson.as_str()).collect();
    if lessons.is_empty() {
        return Err(t!(grade_export_nothing));
    }
    let chosen = match wanted {
        Some(name) => lessons.get(course.find(name).map_or(name, |(_, entry)| entry.id.as_str())),
        None if lessons.len() == 1 => lessons.first(),
        None => None,
    };
    chosen.copied().ok_or_else(|| t!(grade_export_choose_lesson, lessons = Text::join(&lessons, ", ")))
}

fn why_ungraded(attempts: &[Attempt], student: &str) -> Text {
    let reason = |submission: &Submission| match submission {
        Submission::Graded => t!(grade_export_other_lesson),
        Submission::Refused => Text::join([t!(grade_refused), submission.reasons(attempts, student)], ": "),
        Submission::Unreadable => submission.reasons(attempts, student),
        Submission::Skipped => t!(grade_only_skipped),
        Submission::Missing => t!(grade_missing),
    };
    Text::join(Submission::of_student(attempts, student).iter().map(reason), ", ")
}
