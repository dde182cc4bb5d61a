//! What the user is told about saved work. "Saved" is said only of what the last save has written.

use super::autosave::Stage;
use super::hand_in::suggested_name;
use super::history::has_changes_beyond;
use super::record_file::Holds;
use super::{Autosave, Damaged, Entry, Group, HandIn, Listing, Row, Store, Summary};
use crate::i18n::{Text, t};
use crate::lesson::grade::{PartialCredit, Score};
use crate::lesson::{Claim, LessonPresenter, Owner, Phase};
use crate::session::{Recording, Session};
use crate::shell::quote;
use std::cmp::Ordering;
use std::path::Path;

const MINUTE_MILLISECONDS: u64 = 60_000;

/// What an entry's file to hand in earns, compared with the entry.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FileResult {
    /// It earns the same, or the entry has no file.
    AsListed,
    /// It is missing, is damaged or earns less.
    Stale,
    /// It earns this higher score, as after work on another computer.
    Better(Option<Score>),
}

/// Puts a warning before what is said about an attempt that is practice.
fn with_practice_warning(owner: &Owner, text: Text) -> Text {
    let warning = match owner {
        Owner::Anonymous => t!(store_without_id),
        Owner::Practising(_) => t!(store_practice),
        Owner::Graded(_) => return text,
    };
    Text::join([warning, text], "\n")
}

/// Adds the partial credit of a score to its description.
pub(super) fn with_trials(result: Text, score: Option<Score>) -> Text {
    match score.and_then(Score::partial_credit) {
        Some(PartialCredit { passed, total }) => t!(store_with_trials, result, passed, total),
        None => result,
    }
}

/// What a recording earns if it is handed in.
fn grade(score: Option<Score>) -> Text {
    match score {
        Some(Score { has_ungraded_work: true, points, most, .. }) => t!(store_result_partial, points, most),
        Some(Score { passed: true, points, most, .. }) => t!(store_result_passed, points, most),
        Some(Score { points, most, .. }) => with_trials(t!(store_result_failed, points, most), score),
        None => t!(store_result_ungraded),
    }
}

/// The result of an attempt in a list.
fn result(summary: &Summary) -> Text {
    match (summary.score, summary.is_finished()) {
        _ if summary.lesson.is_none() => Text::default(),
        (Some(Score { passed: true, .. }), _) | (Some(_), true) => grade(summary.score),
        (Some(Score { points: points @ 1.., most, .. }), false) => {
            with_trials(t!(store_result_open, points, most), summary.score)
        }
        (_, false) => with_trials(t!(lesson_state_started), summary.score),
        (None, true) => t!(lesson_state_done),
    }
}

impl HandIn {
    /// Says which version was written to a file, and its score.
    pub(crate) fn saved_as(&self, file: &str) -> Text {
        let result = grade(self.score);
        if self.is_present { t!(store_saved_present, file, result) } else { t!(store_saved_better, file, result) }
    }

    /// The same for a download, with its challenges, and with a warning if it is practice.
    pub(crate) fn downloaded(&self) -> Text {
        let challenges = self.score.and_then(|score| score.challenges).filter(|challenges| challenges.total > 0);
        let unaided = challenges.map(|it| t!(lesson_unaided, unaided = it.unaided, total = it.total));
        with_practice_warning(&self.owner, Text::join([self.saved_as(&self.name)].into_iter().chain(unaided), " "))
    }
}

impl Damaged {
    pub(crate) fn text(&self) -> Text {
        let entry = self.location.clone();
        let mut sentences = vec![t!(store_damaged, entry)];
        if let Some(Score { points, most, .. }) = self.entry.summary.score {
            sentences.push(t!(store_damaged_score, points, most));
        }
        if let Some(file) = self.replacement.clone() {
            sentences.push(t!(store_damaged_replaced, file));
        }
        Text::join(sentences, " ")
    }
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
        let has_file = self.file.as_ref().is_some_and(|file| !matches!(file.holds, Holds::Better | Holds::Other));
        let is_in_file = has_file && self.file_error.is_none();
        self.store_error.is_some() && !is_in_file
    }

    /// Whether an attempt has work that is neither stored, nor in the recording that the user has `exported`.
    pub(crate) fn has_lost_work(&self, session: &Session, exported: Option<&Recording>) -> bool {
        let is_exported = exported.is_some_and(|old| !has_changes_beyond(&session.recording(), old));
        self.is_attempt() && !self.is_empty() && self.is_unsaved() && !is_exported
    }

    /// What the last screen of a lesson or an incident says about handing it in.
    pub(crate) fn submission(&self, presenter: &LessonPresenter) -> Option<Text> {
        (presenter.guide.flow.phase() == Phase::Over).then(|| match &self.file {
            Some(file) if self.is_attempt() && self.file_error.is_some() => {
                t!(store_submit_failed, file = file.shown())
            }
            _ => self.file_to_submit().unwrap_or_else(|| self.result_without_file(presenter)),
        })
    }

    fn result_without_file(&self, presenter: &LessonPresenter) -> Text {
        let mut lines = Vec::new();
        // The debrief of an incident has its points.
        if !presenter.is_incident() {
            lines.push(t!(store_result, result = grade(Some(presenter.score(self.points)))));
        }
        match (&self.owner, self.store.as_ref().is_some_and(|store| store.files.is_none())) {
            (Owner::Practising(_), _) => {}
            (_, true) => lines.push(t!(store_submit_download)),
            (_, false) => lines.push(t!(store_submit_save, file = self.suggested_name(presenter))),
        }
        with_practice_warning(&self.owner, Text::join(lines, "\n"))
    }

    fn suggested_name(&self, presenter: &LessonPresenter) -> String {
        suggested_name(&self.owner, &presenter.guide.flow.lesson.id)
    }

    fn file_to_submit(&self) -> Option<Text> {
        let file = self.file.as_ref()?;
        if !self.is_attempt() || file.holds == Holds::Nothing {
            return None;
        }
        let result = grade(file.score());
        let score = match file.holds {
            Holds::Better => t!(store_submit_better, result),
            _ => t!(store_submit_result, result),
        };
        let mut lines = vec![score];
        if self.owner.practising_id().is_none() {
            lines.push(t!(store_submit, file = file.shown()));
            lines.extend(file.more_unaided().map(|file| t!(store_submit_unaided, file)));
        }
        Some(with_practice_warning(&self.owner, Text::join(lines, "\n")))
    }

    /// The errors of the last save and the copies that were made, to be printed on exit.
    pub(crate) fn closing_remarks(&self) -> Vec<Text> {
        let mut remarks = Vec::new();
        if let Some(slot) = &self.slot {
            match slot.kept.as_slice() {
                [] => {}
                _ if slot.group == Group::Labs => remarks.push(t!(store_lab_kept)),
                [name] => remarks.push(t!(store_kept, file = slot.backend.location(name))),
                [.., name] => {
                    remarks.push(t!(store_kept_several, count = slot.kept.len(), file = slot.backend.location(name)))
                }
            }
        }
        if let Some(file) = &self.file {
            remarks.extend(file.has_archived.then(|| t!(store_lab_kept)));
            for path in &file.backups {
                let backup = file.files.shown(path);
                let warning = file.files.recording(path).and_then(|recording| recording.warning(&backup));
                remarks.push(t!(store_backup, file = file.shown(), backup));
                remarks.extend(warning);
            }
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

    /// Says where a lab is saved, if it has changes that the file from which it was `opened` lacks. `shares` are
    /// the `--share` options of the advised command, each after a space.
    pub(crate) fn changes_elsewhere(
        &self,
        session: &Session,
        path: &Path,
        opened: &Recording,
        shares: &str,
    ) -> Option<Text> {
        if self.stage != Stage::Saved || self.is_attempt() {
            return None;
        }
        let slot = self.slot.as_ref()?;
        let present = session.recording();
        // `save` may have written the file since, and it may be the saved lab itself.
        let in_file = self.store.as_ref()?.files.as_ref()?.recording(path);
        if !in_file.iter().chain([opened]).all(|old| has_changes_beyond(&present, old)) {
            return None;
        }
        let file = quote(&path.to_string_lossy());
        let saved = quote(&slot.backend.location(&slot.name));
        if in_file.is_some() && Claim::of(opened).is_none() {
            return Some(t!(play_changes_not_recorded, file, saved, shares));
        }
        Some(t!(play_changes_elsewhere, file, saved))
    }

    /// Says how to continue the lab that the file of `--record` held before this new one.
    pub(crate) fn displaced_lab(&self, shares: &str) -> Option<Text> {
        let record = self.file.as_ref().filter(|file| file.was_occupied)?;
        let backup = record.files.shown(record.backups.first()?);
        Some(t!(play_displaced, file = quote(&record.shown()), backup = quote(&backup), shares))
    }

    /// Whether a notice has named the confidential-looking files in the file of `--record`.
    pub(crate) fn has_warned_of_file(&self) -> bool {
        self.file.as_ref().is_some_and(|file| file.warning.is_some())
    }

    /// Names the confidential-looking files in the file of `--record`, or else in the saved entry.
    pub(crate) fn confidentiality_warning(&self, session: &Session) -> Option<Text> {
        if let Some(file) = &self.file {
            return file.recording()?.warning(&file.shown());
        }
        if self.stage != Stage::Saved {
            return None;
        }
        let slot = self.slot.as_ref()?;
        session.recording().warning(&slot.backend.location(&slot.name))
    }

    /// The last line after an attempt: whether it is saved, and what to hand in. `resume` says how to continue it,
    /// and `selector` is the command line that selects it.
    pub(crate) fn farewell(&self, presenter: &LessonPresenter, resume: Option<String>, selector: &str) -> Option<Text> {
        let resume = resume.map_or_else(|| t!(store_attempt_saved, command = selector), Text::Verbatim);
        let command = format!("{selector} --export {}", self.suggested_name(presenter));
        let is_superseded = self.slot.iter().any(|it| it.is_superseded());
        let is_over = presenter.guide.flow.phase() == Phase::Over;
        let is_complete = is_over || presenter.score(self.points).passed;
        // Such a step can be handed in unfinished, for partial credit.
        let has_trials = presenter.guide.flow.step().is_some_and(|step| !step.check.trials(step.challenge).is_empty());
        Some(match &self.file {
            Some(file) if self.is_empty() && file.holds == Holds::Better && self.file_error.is_none() => {
                self.file_to_submit()?
            }
            _ if self.is_empty() => return None,
            _ if self.is_unsaved() => t!(store_attempt_not_saved),
            Some(file) if self.file_error.is_some() => t!(store_file_out_of_date, file = file.shown(), command),
            _ if is_superseded => Text::join([t!(store_superseded)].into_iter().chain(self.file_to_submit()), "\n"),
            Some(_) if is_over => self.file_to_submit()?,
            Some(file) if is_complete || file.holds == Holds::Better || has_trials => {
                Text::join([resume, self.file_to_submit()?], "\n")
            }
            None if is_complete && self.owner.practising_id().is_none() => {
                let slot = self.slot.as_ref()?;
                let text = t!(store_complete_export, file = slot.backend.location(&slot.name), command);
                // The first or the last screen has had the warning.
                if is_over || self.has_announced_practice { text } else { with_practice_warning(&self.owner, text) }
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
        let now = self.backend.as_ref().map_or(0, |backend| backend.now());
        let age = match now.saturating_sub(summary.saved_at) / MINUTE_MILLISECONDS {
            0 => t!(store_age_now),
            minutes @ ..120 => t!(store_age_minutes, minutes),
            minutes @ ..2_880 => t!(store_age_hours, hours = minutes / 60),
            minutes => t!(store_age_days, days = minutes / 1_440),
        };
        let file = self.files.as_ref().zip(summary.file.as_ref()).map(|(files, path)| files.shown(path));
        let student = match entry.owner() {
            Owner::Practising(student) => t!(store_student_practising, student),
            owner => Text::Verbatim(owner.id().to_owned()),
        };
        [student, result(summary), age, Text::Verbatim(file.unwrap_or_default())]
    }

    fn file_result(&self, entry: &Entry) -> FileResult {
        let Some(in_file) = self.file_of(entry) else {
            return if entry.summary.file.is_some() { FileResult::Stale } else { FileResult::AsListed };
        };
        if in_file.entry.text == entry.text {
            return FileResult::AsListed;
        }
        let score = self.score(&in_file.entry);
        let listed = match entry.summary.score {
            Some(old) if old.is_incomplete() => self.verified(&entry.text, Some(old)),
            listed => listed,
        };
        match score.cmp(&listed) {
            Ordering::Less => FileResult::Stale,
            Ordering::Equal => FileResult::AsListed,
            Ordering::Greater => FileResult::Better(score),
        }
    }

    /// Describes the latest version, after the best result if that is another.
    pub(crate) fn describe_row(&self, row: &Row<'_>) -> Text {
        let best = &row.best().summary;
        if result(best) == result(&row.latest().summary) {
            return self.describe(row.latest());
        }
        let [student, latest, age, file] = self.cells(row.latest());
        let cells = [student, result(best), t!(store_latest_result, result = latest), age, file];
        Text::join(cells.into_iter().filter(|cell| *cell != Text::default()), "; ")
    }

    /// Says which attempt was written to a file, and its grade.
    pub(crate) fn exported(&self, entry: &Entry, file: &str) -> Text {
        let [student, _, age, _] = self.cells(entry);
        let cells = [student, grade(self.verified(&entry.text, entry.summary.score)), age];
        let attempt = Text::join(cells.into_iter().filter(|cell| *cell != Text::default()), "; ");
        let text = t!(store_exported, lesson = entry.summary.lesson.clone().unwrap_or_default(), attempt, file);
        with_practice_warning(&entry.owner(), text)
    }

    /// Names the versions that are listed with a better result than `best`, but lack the student's id or do not earn that
    /// result when they are graded.
    pub(crate) fn passed_over(&self, attempts: &[Entry], best: &Entry) -> Vec<Text> {
        let is_better = |entry: &&Entry| {
            entry.group == best.group
                && entry.text != best.text
                && best.summary.score.is_some()
                && entry.summary.score > best.summary.score
        };
        let remark = |it: &Entry| {
            let entry = self.location(it);
            let result = result(&it.summary);
            match &it.summary.student {
                student if *student == best.summary.student => Some(t!(store_passed_over, entry, result)),
                student if student.is_empty() => Some(t!(store_passed_over_without_id, entry, result)),
                _ => None,
            }
        };
        attempts.iter().filter(is_better).filter_map(remark).chain(self.more_unaided(attempts, best)).collect()
    }

    /// Names the student's version that is listed with the most unaided challenges, unless `best` has as many.
    fn more_unaided(&self, attempts: &[Entry], best: &Entry) -> Option<Text> {
        let own = attempts.iter().filter(|it| it.group == best.group && it.summary.student == best.summary.student);
        let most = own.max_by_key(|entry| entry.summary.score.map(|score| (score.unaided_share(), score)))?;
        let has_more = most.summary.score?.has_more_unaided_than(best.summary.score?);
        has_more.then(|| t!(store_passed_over_unaided, entry = self.location(most)))
    }
}

pub(crate) fn nothing_saved() -> Text {
    t!(store_no_attempts)
}

/// Ascending numbers, with runs shortened: `1, 3-21`.
fn ranges(numbers: &[usize]) -> String {
    let range = |run: &[usize]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run[0].to_string(),
    };
    numbers.chunk_by(|one, next| one + 1 == *next).map(range).collect::<Vec<_>>().join(", ")
}

/// A row for each attempt, which shows its best version. Versions are numbered from 1, newest first. `command` is the
/// command line that selects the same attempts.
pub(crate) fn attempts_table(store: &Store, listing: &Listing, command: &str) -> Text {
    let mut head = vec![
        Text::Verbatim("N".into()),
        t!(store_column_lesson),
        t!(store_column_student),
        t!(store_column_result),
        t!(store_column_saved),
        t!(store_column_file),
    ];
    let attempts = listing.rows();
    let has_versions = attempts.len() < listing.versions.len();
    if has_versions {
        head.push(t!(store_column_versions));
    }
    let number = |entry: &Entry| 1 + listing.versions.iter().take_while(|it| it.entry.name != entry.name).count();
    let mut rows = vec![head];
    for attempt in &attempts {
        let mut best = attempt.best().clone();
        if best.summary.file.is_none() || store.file_result(&best) == FileResult::Stale {
            best.summary.file = attempt.versions.iter().find_map(|entry| entry.summary.file.clone());
        }
        let first = [number(&best).to_string(), best.summary.lesson.clone().unwrap_or_default()];
        let [student, outcome, age, file] = store.cells(&best);
        let file = match store.file_result(&best) {
            FileResult::AsListed => file,
            FileResult::Stale => t!(store_file_stale, file),
            FileResult::Better(score) => t!(store_file_better, file, result = grade(score)),
        };
        let mut cells: Vec<Text> = first.map(Text::Verbatim).into_iter().chain([student, outcome, age, file]).collect();
        let others: Vec<usize> =
            attempt.versions.iter().copied().filter(|it| it.name != best.name).map(number).collect();
        let numbers = ranges(&others);
        if attempt.latest().name != best.name {
            cells.push(t!(store_versions_with_latest, numbers, result = result(&attempt.latest().summary)));
        } else if has_versions {
            cells.push(Text::Verbatim(numbers));
        }
        rows.push(cells);
    }
    Text::join([Text::table(rows), t!(store_list_usage, command)], "\n")
}
