//! What the user is told about saved work. "Saved" is said only of what the last save has written.

use super::{Autosave, Entry, Store};
use crate::i18n::{Text, t};
use crate::lesson::grade::Score;
use crate::lesson::{LessonPresenter, Phase};

const MINUTE_MILLISECONDS: u64 = 60_000;

/// The name under which `swarmlab grade` finds the student, as the browser's download has it.
fn file_name(presenter: &LessonPresenter) -> String {
    let student = presenter.student().map(|student| student + "-").unwrap_or_default();
    let name = format!("{student}{}.rec", presenter.guide.flow.lesson.id);
    name.replace(|letter: char| !letter.is_alphanumeric() && !"-_.".contains(letter), "_")
}

impl Autosave {
    /// The warning to show for as long as saving fails.
    pub(crate) fn failure(&self) -> Option<Text> {
        match (self.file.as_ref().zip(self.file_error.as_ref()), &self.store_error) {
            (Some((file, reason)), _) => Some(t!(store_file_not_saved, file = file.shown(), reason)),
            (None, Some(reason)) if self.file.is_some() => Some(t!(store_only_in_file, reason)),
            (None, Some(reason)) => Some(t!(session_not_saved, reason)),
            (None, None) => None,
        }
    }

    /// Whether the last save failed to write the file of `--record`.
    pub(crate) fn has_file_failed(&self) -> bool {
        self.file_error.is_some()
    }

    /// Whether the present state exists only in this window.
    pub(crate) fn is_unsaved(&self) -> bool {
        let is_in_file = self.file.as_ref().is_some_and(|file| file.better.is_none()) && self.file_error.is_none();
        self.store_error.is_some() && !is_in_file
    }

    /// What the last screen of a lesson or an incident says about handing it in.
    pub(crate) fn submission(&self, presenter: &LessonPresenter) -> Option<Text> {
        (presenter.guide.flow.phase() == Phase::Over).then(|| match &self.file {
            Some(file) if self.is_attempt() && self.file_error.is_some() => {
                t!(store_submit_failed, file = file.shown())
            }
            _ => self.file_to_submit().unwrap_or_else(|| t!(store_submit_save, file = file_name(presenter))),
        })
    }

    fn file_to_submit(&self) -> Option<Text> {
        let file = self.file.as_ref().filter(|_| self.is_attempt())?;
        Some(match file.better {
            Some(Score { points, most, .. }) => t!(store_submit_better, file = file.shown(), points, most),
            None => t!(store_submit, file = file.shown()),
        })
    }

    /// The errors of the last save and the copies that were made, to be printed on exit.
    pub(crate) fn closing_remarks(&self) -> Vec<Text> {
        let mut remarks = Vec::new();
        if let Some(slot) = &self.slot {
            remarks.extend(slot.kept.iter().map(|name| t!(store_kept, file = slot.backend.location(name))));
        }
        if let Some(file) = &self.file {
            let backups = file.backups.iter().map(|backup| file.files.shown(backup));
            remarks.extend(backups.map(|backup| t!(store_backup, file = file.shown(), backup)));
            remarks
                .extend(self.file_error.iter().map(|reason| Text::join([&Text::Verbatim(file.shown()), reason], ": ")));
        }
        let store_error = self.store_error.iter().map(|reason| match self.is_unsaved() {
            true => t!(session_not_saved, reason),
            false => t!(store_only_in_file, reason),
        });
        remarks.extend(self.progress_error.iter().cloned().chain(store_error));
        remarks
    }

    /// The last line after an attempt: whether it is saved, and what to hand in. `resume` says how to continue it,
    /// and `selector` is the command line that selects it.
    pub(crate) fn farewell(&self, presenter: &LessonPresenter, resume: Option<String>, selector: &str) -> Option<Text> {
        let resume = resume.map_or_else(|| t!(store_attempt_saved, command = selector), Text::Verbatim);
        let command = format!("{selector} --export {}", file_name(presenter));
        let is_superseded = self.slot.iter().any(|it| it.is_superseded) || self.file.iter().any(|it| it.is_superseded);
        let is_over = presenter.guide.flow.phase() == Phase::Over;
        let is_complete = is_over || presenter.score(self.points).passed;
        Some(match &self.file {
            _ if !self.has_content => return None,
            _ if self.is_unsaved() => t!(store_attempt_not_saved),
            Some(file) if self.file_error.is_some() => t!(store_file_out_of_date, file = file.shown(), command),
            _ if is_superseded => t!(store_superseded),
            Some(_) if is_over => self.file_to_submit()?,
            Some(file) if is_complete || file.better.is_some() => Text::join([resume, self.file_to_submit()?], "\n"),
            None if is_complete => {
                let slot = self.slot.as_ref()?;
                t!(store_complete_export, file = slot.backend.location(&slot.name), command)
            }
            _ => resume,
        })
    }
}

impl Store {
    /// The student, the result, the age and the file to hand in, or for a lab its last command and its age.
    pub(crate) fn describe(&self, entry: &Entry) -> Text {
        let cells = self.cells(entry).into_iter().filter(|cell| *cell != Text::default());
        Text::join(entry.summary.last_command.clone().map(Text::Verbatim).into_iter().chain(cells), "; ")
    }

    fn cells(&self, entry: &Entry) -> [Text; 4] {
        let summary = &entry.summary;
        let result = match (summary.score, summary.is_finished()) {
            _ if summary.lesson.is_none() => Text::default(),
            (Some(Score { passed: true, points, most }), _) => t!(store_result_passed, points, most),
            (Some(Score { points, most, .. }), true) => t!(store_result_failed, points, most),
            (Some(Score { points: points @ 1.., most, .. }), false) => t!(store_result_open, points, most),
            (_, false) => t!(lesson_state_started),
            (None, true) => t!(lesson_state_done),
        };
        let now = self.backend.as_ref().map_or(0, |backend| backend.now());
        let age = match now.saturating_sub(summary.saved_at) / MINUTE_MILLISECONDS {
            0 => t!(store_age_now),
            minutes @ ..120 => t!(store_age_minutes, minutes),
            minutes @ ..2_880 => t!(store_age_hours, hours = minutes / 60),
            minutes => t!(store_age_days, days = minutes / 1_440),
        };
        let file = self.files.as_ref().zip(summary.file.as_ref()).map(|(files, path)| files.shown(path));
        [Text::Verbatim(summary.student.clone()), result, age, Text::Verbatim(file.unwrap_or_default())]
    }

    /// The best of the attempts at the newest one's lesson. A student's own attempts come before those without an id.
    pub(crate) fn best<'a>(&self, attempts: &'a [Entry]) -> Result<&'a Entry, Text> {
        let newest = attempts.first().ok_or_else(nothing_saved)?;
        let mut attempts: Vec<&Entry> = attempts.iter().filter(|entry| entry.group == newest.group).collect();
        if let Some(personal) = attempts.iter().copied().find(|entry| !entry.summary.student.is_empty()) {
            attempts.retain(|entry| !entry.summary.student.is_empty());
            if attempts.iter().any(|entry| entry.summary.student != personal.summary.student) {
                return Err(t!(store_several_students));
            }
        }
        // Of equal attempts, `max_by_key` takes the last.
        attempts.into_iter().rev().max_by_key(|entry| self.score(entry)).ok_or_else(nothing_saved)
    }

    /// Says which attempt was written to a file.
    pub(crate) fn exported(&self, entry: &Entry, file: &str) -> Text {
        let mut entry = entry.clone();
        (entry.summary.score, entry.summary.file) = (self.score(&entry), None);
        let lesson = entry.summary.lesson.clone().unwrap_or_default();
        t!(store_exported, lesson, attempt = self.describe(&entry), file)
    }
}

pub(crate) fn nothing_saved() -> Text {
    t!(store_no_attempts)
}

/// Numbers attempts from 1. `command` is the command line that selects the same attempts.
pub(crate) fn attempts_table(store: &Store, attempts: &[Entry], command: &str) -> Text {
    let head = vec![
        Text::Verbatim("N".into()),
        t!(store_column_lesson),
        t!(store_column_student),
        t!(store_column_result),
        t!(store_column_saved),
        t!(store_column_file),
    ];
    let row = |(number, entry): (usize, &Entry)| {
        let first = [number.to_string(), entry.summary.lesson.clone().unwrap_or_default()];
        first.map(Text::Verbatim).into_iter().chain(store.cells(entry)).collect()
    };
    let rows = [head].into_iter().chain((1..).zip(attempts).map(row)).collect();
    Text::join([Text::table(rows), t!(store_list_usage, command)], "\n")
}
