//! Asks a student at a terminal for their id, once, and remembers the answer in the data folder.

use crate::command::stdout;
use crate::i18n::{Locale, t};
use crate::session::path::{Access, lessons_folder, write_atomically};
use std::io::IsTerminal;

/// Holds the id, or nothing if the student has chosen to practise.
const FILE: &str = "student.txt";
const MAX_BYTES: u64 = 4096;

/// Scripts are not asked, and neither use nor change the remembered id.
fn is_interactive() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal()
}

/// The id for a new attempt that was started without `--student`. `None` for practice.
pub(super) fn id(locale: Locale) -> Option<String> {
    if !is_interactive() {
        return None;
    }
    let answer = remembered().or_else(|| ask(locale))?;
    Some(answer.trim().to_owned()).filter(|id| !id.is_empty())
}

/// Like [`id`], but never asks.
pub(super) fn known_id() -> Option<String> {
    if !is_interactive() {
        return None;
    }
    Some(remembered()?.trim().to_owned()).filter(|id| !id.is_empty())
}

pub(super) fn remember(id: &str) {
    if is_interactive()
        && let Some(folder) = lessons_folder()
    {
        // If this fails, the question is only asked again.
        let _ = write_atomically(&folder.join(FILE), id.as_bytes(), Access::Default);
    }
}

fn remembered() -> Option<String> {
    String::from_utf8(crate::real_files::read(&lessons_folder()?.join(FILE), MAX_BYTES).ok()?).ok()
}

fn ask(locale: Locale) -> Option<String> {
    outln!("{}", t!(lesson_student_about).render(locale));
    loop {
        out!("{} ", t!(lesson_student_prompt).render(locale));
        stdout::flush();
        let answer = std::io::stdin().lines().next()?.ok()?;
        // An arrow key leaves an escape sequence in the line.
        if !answer.trim().contains(char::is_control) {
            remember(answer.trim());
            return Some(answer);
        }
    }
}
