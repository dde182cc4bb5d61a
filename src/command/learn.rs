//! `swarmlab learn` and `swarmlab present`: start, resume and present lessons.

pub mod incident;
mod resume;
mod select;

pub use select::titles;

use super::autosave::Autosave;
use super::output::{create_parent, shell_word};
use super::{play, shell};
use crate::args::{LearnArgs, PresentArgs};
use crate::i18n::Locale;
use crate::lesson::grade::personal_seed;
use crate::lesson::incident::Request;
use crate::lesson::{Attempt, Claim, Guide, LessonPresenter, Notice, Phase};
use crate::session::path::lessons_folder;
use crate::session::{Recording, Timeline};
use select::Selected;
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};

/// Replays a recording with its lesson, if the course has that lesson.
pub fn recorded(recording: &Recording, locale: impl Into<Locale>) -> Option<(Timeline, LessonPresenter)> {
    let locale = locale.into();
    if Request::of(recording).is_some() {
        let exercise = incident::recorded(recording, locale)?;
        exercise.remarks.iter().for_each(|remark| errln!("swarmlab: {remark}"));
        return Some((exercise.timeline, exercise.presenter));
    }
    let selected = Selected::find(&Claim::of(recording)?.1.id, locale).ok()?;
    let Attempt { timeline, guide, remarks, .. } =
        Attempt::reopen(recording, &selected.entry, &selected.sources, locale)?;
    remarks.iter().for_each(|remark| errln!("swarmlab: {remark}"));
    Some((timeline, selected.presenter(guide, locale)))
}

/// The requested locale, or else the one that the environment selects.
pub fn locale(requested: Option<Locale>) -> Locale {
    let names = ["SWARMLAB_LANG", "LC_ALL", "LC_MESSAGES", "LANG"];
    let from_environment = || names.iter().filter_map(std::env::var_os).find(|value| !value.is_empty());
    requested.or_else(|| Locale::find(&from_environment()?.to_string_lossy())).unwrap_or_default()
}

/// Runs a lesson and any that the student continues with, or lists the lessons.
pub fn learn(args: &LearnArgs) -> u8 {
    let mut args = args.clone();
    let mut run = || -> Result<u8, String> {
        if args.lesson.is_none() {
            args.lesson = select::choose(locale(args.lang))?;
        }
        let mut status = 0;
        while let Some(name) = &args.lesson {
            (status, args.lesson) = run_lesson(&Selected::find(name, locale(args.lang))?, &args);
            args.anew = false;
        }
        Ok(status)
    };
    run().unwrap_or_else(|error| {
        errln!("{error}");
        2
    })
}

/// Runs one lesson. Returns the exit status, and the next lesson if the student asked for it.
fn run_lesson(selected: &Selected, args: &LearnArgs) -> (u8, Option<String>) {
    let Selected { entry, lesson, sources, number, .. } = selected;
    let locale = locale(args.lang);
    let seed = args.seed.or_else(|| args.student.as_ref().map(|student| personal_seed(student, &lesson.id)));
    let (record, mut previous) = match &args.record {
        Some(requested) => {
            let (path, previous) = choose_record_file(requested, resume::Key::of(lesson), seed, args.anew);
            if path != *requested {
                let (old, new) = (requested.display().to_string(), path.display().to_string());
                outln!("{}", Notice::NewRecording(&old, &new).render(locale));
            }
            // The autosave reports a folder that cannot be created.
            let _ = create_parent(&path);
            (Some(path), previous)
        }
        None => (None, None),
    };
    if previous.is_none() && !args.anew {
        previous = resume::stored(resume::Key::of(lesson), seed);
    }
    let Some(autosave) = Autosave::recording_to(record.as_deref()) else { return (2, None) };
    let autosave = autosave.with_lesson(&lesson.id);
    let resumed = previous.as_ref().and_then(|recording| Attempt::reopen(recording, entry, sources, locale));
    let restarted = previous.is_some() && resumed.is_none();
    let use_tui = !args.plain && play::is_tui_available();
    let start = || Attempt::start(lesson, seed, args.student.as_deref(), use_tui.then_some(80));
    let Attempt { timeline, guide, remarks, .. } = match resumed.map_or_else(start, Ok) {
        Ok(open) => open,
        Err(problem) => {
            errln!("cannot start lesson {number}: {problem}");
            return (2, None);
        }
    };
    remarks.iter().for_each(|remark| errln!("swarmlab: {remark}"));
    let mut presenter = selected.presenter(guide, locale);
    // A stray empty line in a script must not start another lesson.
    match &selected.next {
        Some(_) if std::io::stdin().is_terminal() => presenter.offer_next(),
        Some(next) => {
            presenter.suggest_next(format!("swarmlab learn {next}{}", resume_options(args, args.record.as_deref())))
        }
        None => {}
    }
    if restarted {
        presenter.begins_anew();
    }
    let outcome = match use_tui {
        true => play::teach(timeline, presenter, locale, None, autosave),
        false => Some(shell::learn(timeline, presenter, autosave)),
    };
    let Some((status, presenter)) = outcome else { return (2, None) };
    if presenter.guide.flow.phase() != Phase::Over && lessons_folder().is_some() {
        let command = format!("swarmlab learn {}{}", selected.name, resume_options(args, record.as_deref()));
        outln!("{}", Notice::Saved(*number, &command).render(locale));
    }
    // Status 2 reports a failure to save, which the next lesson must not hide.
    (status, selected.next.clone().filter(|_| presenter.next_requested() && status != 2))
}

/// The options that reopen this attempt, each with a leading space.
fn resume_options(args: &LearnArgs, record: Option<&Path>) -> String {
    let options = [
        ("student", args.student.clone()),
        ("seed", args.seed.map(|seed| seed.to_string())),
        ("record", record.map(|path| path.display().to_string())),
        ("lang", args.lang.map(|language| language.code().to_owned())),
    ];
    let given = options.into_iter().filter_map(|(name, value)| Some(format!(" --{name} {}", shell_word(&value?))));
    given.chain(args.plain.then(|| " --plain".to_owned())).collect()
}

/// Chooses among `s1.rec`, `s1-2.rec` and so on: the latest unfinished attempt with its recording, or the first free name.
fn choose_record_file(
    requested: &Path,
    lesson: resume::Key<'_>,
    seed: Option<u64>,
    restart: bool,
) -> (PathBuf, Option<Recording>) {
    let stem = requested.file_stem().unwrap_or_default().to_string_lossy();
    let extension = requested.extension().map(|extension| format!(".{}", extension.display())).unwrap_or_default();
    let (mut path, mut number, mut latest) = (requested.to_owned(), 1, None);
    while path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0) {
        // Without a personal seed, `student-2.rec` may be someone else's rather than a second attempt.
        if let Some(recording) =
            resume::unfinished(&path, lesson, seed).filter(|_| !restart && (number == 1 || seed.is_some()))
        {
            latest = Some((path, Some(recording)));
        }
        number += 1;
        path = requested.with_file_name(format!("{stem}-{number}{extension}"));
    }
    latest.unwrap_or((path, None))
}

/// Presents a lesson, or shows the presenter notes.
pub fn present(args: &PresentArgs) -> u8 {
    let Some(notes) = lessons_folder().map(|folder| folder.join("notes.txt")) else {
        errln!("cannot create the data folder for presenter notes; set XDG_DATA_HOME to a writable folder");
        return 2;
    };
    let Some(name) = args.lesson.as_ref().filter(|_| !args.notes) else { return show_notes(&notes) };
    if let Some(request) = incident::request_named(name) {
        return incident::present(&request, args, &notes).map_err(|error| errln!("{error}")).unwrap_or(2);
    }
    let locale = locale(args.lang);
    let Ok(selected) = Selected::find(name, locale).map_err(|error| errln!("{error}")) else { return 2 };
    if !play::is_tui_available() {
        errln!("`swarmlab present` requires an interactive terminal");
        return 2;
    }
    let (timeline, guide) = match Guide::open(&selected.lesson, args.seed, Some(80)) {
        Ok(open) => open,
        Err(problem) => {
            errln!("cannot start the lesson: {problem}");
            return 2;
        }
    };
    let Some(autosave) = Autosave::recording_to(args.record.as_deref()) else { return 2 };
    let presenter = selected.presenter(guide, locale);
    let outcome = play::teach(timeline, presenter, locale, Some(&notes), autosave.with_last_lab());
    let _ = std::fs::remove_file(&notes);
    outcome.map_or(2, |(status, _)| status)
}

/// Shows the notes of a presentation in another terminal until it ends.
#[allow(clippy::disallowed_methods, reason = "a person waits for the next note")]
fn show_notes(notes: &Path) -> u8 {
    let (mut shown, mut started) = (String::new(), false);
    loop {
        match std::fs::read_to_string(notes) {
            Ok(text) => {
                if text != shown {
                    out_styled!("\x1b[H\x1b[2J");
                    out!("{text}");
                    let _ = std::io::stdout().flush();
                    shown = text;
                }
                started = true;
            }
            Err(_) if started => return 0,
            Err(_) if shown.is_empty() => {
                shown = " ".into();
                outln!("Waiting for a presentation. Run `swarmlab present LESSON` in another terminal.");
            }
            Err(_) => {}
        }
        std::thread::sleep(std::time::Duration::from_millis(200));
    }
}
