//! Asks who is at a terminal, and remembers the answer in the data folder. An empty id stands for practice.

use crate::command::{saving, stdout};
use crate::i18n::{Locale, Text, t};
use crate::lesson::Owner;
use crate::session::path::{Access, lessons_folder, write_atomically};
use crate::store::Entry;
use std::io::IsTerminal;
use std::path::Path;

const FILE: &str = "student.txt";
const MAX_BYTES: u64 = 4096;

/// Answers to a question that are no id, in the languages of the course.
const YES: [&str; 5] = ["", "y", "yes", "д", "да"];
const NO: [&str; 4] = ["n", "no", "н", "нет"];

/// Scripts are not asked, and neither use nor change the remembered id.
fn is_interactive() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal()
}

/// The id that was given last at a terminal.
pub fn remembered() -> Option<String> {
    if !is_interactive() {
        return None;
    }
    let path = lessons_folder()?.join(FILE);
    Some(String::from_utf8(crate::real_files::read(&path, MAX_BYTES).ok()?).ok()?.trim().to_owned())
}

pub(super) fn remember(id: &str) {
    if is_interactive()
        && let Some(folder) = lessons_folder()
    {
        // If this fails, the question only has no default.
        let _ = write_atomically(&folder.join(FILE), id.as_bytes(), Access::Default);
    }
}

/// Asks for the id of a run whose options give none. It suggests the owner of the saved attempt or of the `--record` file
/// that the run names, and otherwise the last id. `None` in a script, and if nobody has ever been asked here.
pub(super) fn confirm(entry: Option<&Entry>, record: Option<&Path>, locale: Locale) -> Option<String> {
    if !is_interactive() {
        return None;
    }
    let in_file = || Some(Owner::of(&saving::files(None).recording(record.filter(|path| path.is_file())?)?));
    let suggested = match entry.map(Entry::owner).or_else(in_file) {
        Some(Owner::Practising(id) | Owner::Graded(id)) => Some(id),
        Some(Owner::Anonymous) if entry.is_some() => return Some(String::new()),
        Some(Owner::Anonymous) => return Some(ask(locale)),
        None => remembered(),
    };
    let Some(student) = suggested.clone().filter(|id| !id.is_empty()) else {
        return if saving::store(None).has_students() { Some(ask(locale)) } else { suggested };
    };
    let answer = read_answer(&t!(lesson_student_continue, student), locale);
    Some(match answer {
        Some(answer) if YES.contains(&answer.to_lowercase().as_str()) => student,
        Some(answer) if !NO.contains(&answer.to_lowercase().as_str()) => answer,
        _ => ask(locale),
    })
}

/// Like [`confirm`], and also asks the first user of a data folder.
pub(super) fn identify(entry: Option<&Entry>, record: Option<&Path>, locale: Locale) -> Option<String> {
    confirm(entry, record, locale).or_else(|| is_interactive().then(|| ask(locale)))
}

fn ask(locale: Locale) -> String {
    outln!("{}", t!(lesson_student_about).render(locale));
    read_answer(&t!(lesson_student_prompt), locale).unwrap_or_default()
}

/// `None` at the end of input.
fn read_answer(question: &Text, locale: Locale) -> Option<String> {
    loop {
        out!("{} ", question.render(locale));
        stdout::flush();
        let answer = std::io::stdin().lines().next()?.ok()?;
        // An arrow key leaves an escape sequence in the line.
        if !answer.trim().contains(char::is_control) {
            return Some(answer.trim().to_owned());
        }
    }
}
