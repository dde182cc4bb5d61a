//! Finds out who is working. A student types their id, passes it, or names a file that has it. An empty id stands for none.

use crate::command::{saving, stdout};
use crate::i18n::{Locale, t};
use crate::lesson::Owner;
use crate::session::path::{Access, lessons_folder, write_atomically};
use crate::store::{Entry, Store};
use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::path::Path;

/// Holds the last answer. It decides only whether the question is asked, and is never used as an id.
const FILE: &str = "student.txt";
const MAX_BYTES: u64 = 4096;

fn is_interactive() -> bool {
    std::io::stdin().is_terminal()
}

/// Whether the last answer was an id. `None` if nobody has been asked.
fn was_id_given() -> Option<bool> {
    let answer = crate::real_files::read(&lessons_folder()?.join(FILE), MAX_BYTES).ok()?;
    Some(!answer.trim_ascii().is_empty())
}

pub(super) fn remember(id: &str) {
    if is_interactive()
        && let Some(folder) = lessons_folder()
    {
        // If this fails, the question is only asked again.
        let _ = write_atomically(&folder.join(FILE), id.as_bytes(), Access::Default);
    }
}

/// The id for a run whose options give none. `None` at a terminal that has never had an id, and for a script, which then
/// resumes the latest attempt. Stored scripts rely on that, so it is refused only where it could be the wrong student's.
pub(super) fn identify(record: Option<&Path>, locale: Locale) -> Option<String> {
    if let Some(path) = record
        && let Some(student) = id_in_file(path)
    {
        errln!("{}", t!(store_id_from_file, file = path.display().to_string(), student).render(locale));
        return Some(student);
    }
    let store = saving::store(None);
    if is_interactive() {
        return match was_id_given() {
            None if store.students().is_empty() => None,
            Some(false) if store.students().is_empty() => Some(String::new()),
            _ => Some(ask(locale)),
        };
    }
    if students_at_work(&store).len() > 1 {
        return Some(String::new());
    }
    // Another file than the student's own is a sign of another person.
    record.map(|path| store.student_recording_in(path).unwrap_or_default())
}

/// Like [`identify`], and also asks the first user of a data folder.
pub(super) fn identify_for_lesson(record: Option<&Path>, locale: Locale) -> Option<String> {
    identify(record, locale).or_else(|| is_interactive().then(|| ask(locale)))
}

/// Whose attempts to list, export or number. `None` for a script, which may read everyone's.
pub(super) fn identify_for_listing(locale: Locale) -> Option<String> {
    let is_watched = is_interactive() && std::io::stdout().is_terminal();
    (is_watched && !saving::store(None).students().is_empty()).then(|| ask_for_saved_work(locale))
}

/// The id under which an attempt opens that was chosen from everyone's. A number does not say who has chosen it.
pub(super) fn owner_of_listed(entry: &Entry, locale: Locale) -> Result<String, String> {
    let student = entry.owner().id().to_owned();
    let store = saving::store(None);
    let only_owner = BTreeSet::from([student.clone()]);
    let is_certain = !is_interactive() && (store.students() == only_owner || students_at_work(&store) == only_owner);
    if student.is_empty() || is_certain { Ok(student) } else { Err(t!(store_needs_id, student).render(locale)) }
}

/// The students who have an unfinished attempt.
fn students_at_work(store: &Store) -> BTreeSet<String> {
    let unfinished = store.entries(None).into_iter().filter(|entry| !entry.summary.is_finished());
    unfinished.map(|entry| entry.owner().id().to_owned()).filter(|id| !id.is_empty()).collect()
}

fn id_in_file(path: &Path) -> Option<String> {
    if !path.is_file() {
        return None;
    }
    let owner = Owner::of(&saving::files(None).recording(path)?);
    (owner != Owner::Anonymous).then(|| owner.id().to_owned())
}

fn ask(locale: Locale) -> String {
    outln!("{}", t!(lesson_student_about).render(locale));
    read_id(&t!(lesson_student_prompt).render(locale))
}

pub fn ask_for_saved_work(locale: Locale) -> String {
    read_id(&t!(lesson_student_saved_prompt).render(locale))
}

/// Empty at the end of input.
fn read_id(question: &str) -> String {
    loop {
        out!("{question} ");
        stdout::flush();
        let Some(Ok(answer)) = std::io::stdin().lines().next() else { return String::new() };
        // An arrow key leaves an escape sequence in the line.
        if !answer.trim().contains(char::is_control) {
            return answer.trim().to_owned();
        }
    }
}
