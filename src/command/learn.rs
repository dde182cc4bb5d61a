//! `swarmlab learn` and `swarmlab present`: start, resume and present lessons.

mod attempts;
pub mod incident;
mod select;
pub mod student;

pub use attempts::say_farewell;
pub use select::titles;

use super::output::shell_word;
use super::saving::{self, Saver};
use super::{lesson, locale, screen, stdout};
use crate::args::{LearnArgs, PresentArgs};
use crate::i18n::{Locale, t};
use crate::lesson::incident::Request;
use crate::lesson::{Attempt, Claim, Guide, LessonPresenter, Notice};
use crate::session::path::lessons_folder;
use crate::session::{Recording, Timeline};
use crate::store::{Autosave, Entry, Wanted, file_beside};
use attempts::{Selection, options};
use select::Selected;
use std::io::IsTerminal;
use std::path::Path;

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

/// The autosave for a recording of a lesson or an incident that was opened from a file.
pub fn autosave_of(recording: &Recording, path: &Path) -> Autosave {
    let mut autosave = saving::store(None).open_recording(recording, path);
    let (course, _) = lesson::for_grading(&recording.to_text(), lesson::containing, None);
    autosave.points = course.points;
    autosave
}

/// Runs a lesson and any that the student continues with, or lists lessons or attempts.
pub fn learn(args: &LearnArgs) -> u8 {
    let mut args = args.clone();
    report(match (&args.lesson, args.saved.is_given()) {
        (_, true) => serve_saved(args),
        (Some(_), false) => run_course(args, None),
        (None, false) => {
            let locale = locale(args.lang);
            if args.student.is_none() && args.seed.is_none() {
                args.student = student::identify(args.record.as_deref(), locale);
            }
            // A seed starts an attempt without an id.
            let student = if args.seed.is_some() { Some("") } else { args.student.as_deref() };
            select::choose(student, locale).and_then(|chosen| {
                args.lesson = chosen;
                run_course(args, None)
            })
        }
    })
}

/// Opens a saved attempt at a lesson or an incident. Its owner must have been identified.
pub fn reopen(entry: &Entry) -> u8 {
    let args = LearnArgs {
        lesson: entry.summary.lesson.clone(),
        student: Some(entry.owner().id().to_owned()),
        ..LearnArgs::default()
    };
    report(match entry.recording().as_ref().and_then(Request::of) {
        Some(_) => incident::reopen(entry),
        None => run_course(args, Some(entry)),
    })
}

fn report(result: Result<u8, String>) -> u8 {
    result.unwrap_or_else(|error| {
        errln!("{error}");
        2
    })
}

/// Serves `--list`, `--attempt` and `--export`.
fn serve_saved(mut args: LearnArgs) -> Result<u8, String> {
    let (store, locale) = (saving::store(None), locale(args.lang));
    let lesson = args.lesson.as_ref().map(|name| Selected::find(name, locale)).transpose()?;
    if args.student.is_none() && args.seed.is_none() {
        args.student = student::identify_for_listing(locale);
    }
    let accepts = |id: &str, request: Option<Request>| match &lesson {
        Some(selected) => selected.lesson.id == id,
        None => request.is_none(),
    };
    let attempts = Selection::attempts(&store, args.seed, args.student.as_deref(), accepts);
    let name = args.lesson.as_ref().map(|name| format!(" {}", shell_word(name))).unwrap_or_default();
    let whose = options([("student", args.student.clone()), ("seed", args.seed.map(|seed| seed.to_string()))]);
    let command = format!("swarmlab learn{name}{whose}");
    let selection = Selection { store, attempts, student: args.student.clone(), command, locale };
    let Some(entry) = selection.serve(&args.saved)? else { return Ok(0) };
    args.lesson.clone_from(&entry.summary.lesson);
    if args.student.is_none() && args.seed.is_none() {
        args.student = Some(student::owner_of_listed(entry, locale)?);
    }
    run_course(args, Some(entry))
}

/// Runs a lesson, from `entry` if it is given, and those that the student continues with.
fn run_course(mut args: LearnArgs, mut entry: Option<&Entry>) -> Result<u8, String> {
    let mut status = 0;
    let mut has_announced_practice = false;
    while let Some(name) = args.lesson.take() {
        let selected = Selected::find(&name, locale(args.lang))?;
        status = run_lesson(&selected, &mut args, entry.take(), &mut has_announced_practice)?;
        args.anew = false;
    }
    Ok(status)
}

/// Runs one lesson and returns the exit status. Leaves the next lesson in `args`, if the student asked for it.
fn run_lesson(
    selected: &Selected,
    args: &mut LearnArgs,
    entry: Option<&Entry>,
    has_announced_practice: &mut bool,
) -> Result<u8, String> {
    let Selected { lesson, sources, number, .. } = selected;
    let (store, locale, record) = (saving::store(None), locale(args.lang), args.record.clone());
    let file = record.as_deref();
    if args.student.is_none() && args.seed.is_none() {
        args.student = student::identify_for_lesson(file, locale);
    }
    let student = args.student.clone();
    student.iter().for_each(|id| student::remember(id));
    let wanted = Wanted {
        lesson: &lesson.id,
        has_end_step: lesson.step("end").is_some(),
        seed: args.seed,
        student: student.as_deref(),
        anew: args.anew,
        entry,
        file,
    };
    let mut opened = attempts::open(&store, &wanted);
    let resumed = opened.recording.as_ref().and_then(|it| Attempt::reopen(it, &selected.entry, sources, locale));
    let restarted = opened.recording.is_some() && resumed.is_none();
    if restarted {
        opened = attempts::open(&store, &Wanted { anew: true, entry: None, ..wanted });
    }
    let use_tui = !args.plain && screen::is_available();
    let start = || Attempt::start(lesson, wanted.seed(), wanted.id(), use_tui.then_some(80));
    let Attempt { timeline, guide, remarks, .. } =
        resumed.map_or_else(start, Ok).map_err(|problem| format!("cannot start lesson {number}: {problem}"))?;
    opened.autosave.points = selected.points;
    opened.autosave.has_announced_practice = *has_announced_practice;
    let Some(mut saver) = attempts::saver(opened, file) else { return Ok(2) };
    remarks.iter().for_each(|remark| errln!("swarmlab: {remark}"));

    let mut presenter = selected.presenter(guide, locale);
    // The next lesson is the same student's, and is recorded beside this one.
    args.student = args.seed.is_none().then(|| student.clone().unwrap_or_else(|| presenter.owner().id().to_owned()));
    if !file.is_some_and(saving::is_written_on_exit) {
        let student = args.student.as_deref().unwrap_or_default();
        let files = attempts::file(&saver).zip(selected.next_id.as_ref());
        args.record = files.map(|(file, next)| file_beside(Path::new(&file), student, &lesson.id, next));
    }
    // A stray empty line in a script must not start another lesson.
    match &selected.next {
        Some(_) if std::io::stdin().is_terminal() => presenter.offer_next(),
        Some(next) => {
            let record = args.record.as_ref().map(|path| path.display().to_string());
            presenter.suggest_next(format!("swarmlab learn {next}{}", resume_options(args, record)))
        }
        None => {}
    }
    if restarted {
        presenter.begins_anew();
    }
    let recording = timeline.recording();
    let Some((status, presenter)) = attempts::run(timeline, presenter, &mut saver, use_tui) else { return Ok(2) };
    *has_announced_practice = saver.autosave.has_announced_practice;
    let command = format!("swarmlab learn {}{}", selected.name, resume_options(args, attempts::file(&saver)));
    if saver.autosave.is_empty() {
        outln!("{}", t!(store_attempt_empty, command).render(locale));
    }
    say_farewell(&saver, &presenter, &recording, Some(Notice::Saved(*number, &command).render(locale)));
    // The next lesson must not hide a failure to save.
    let is_saved = status != 2 && !saver.autosave.is_unsaved();
    args.lesson = selected.next.clone().filter(|_| presenter.next_requested() && is_saved);
    Ok(status)
}

/// The options that reopen this attempt, each with a leading space.
fn resume_options(args: &LearnArgs, record: Option<String>) -> String {
    let options = options([
        ("student", args.student.clone()),
        ("seed", args.seed.map(|seed| seed.to_string())),
        ("record", record),
        ("lang", args.lang.map(|language| language.code().to_owned())),
    ]);
    options + if args.plain { " --plain" } else { "" }
}

/// Presents a lesson, or shows the presenter notes.
/// `present_scenario` gets a name that is not a lesson's.
pub fn present(args: &PresentArgs, present_scenario: fn(&str, &PresentArgs) -> Option<u8>) -> u8 {
    let Some(notes) = lessons_folder().map(|folder| folder.join("notes.txt")) else {
        errln!("cannot create the data folder for presenter notes; set XDG_DATA_HOME to a writable folder");
        return 2;
    };
    let Some(name) = args.lesson.as_ref().filter(|_| !args.notes) else { return show_notes(&notes) };
    if let Some(request) = incident::request_named(name) {
        return report(incident::present(&request, args, &notes));
    }
    let locale = locale(args.lang);
    let selected = match Selected::find(name, locale) {
        Ok(selected) => selected,
        Err(error) => {
            return present_scenario(name, args).unwrap_or_else(|| {
                errln!("{error}");
                if let Some(question) = super::catalogue::suggestion(name) {
                    errln!("or {question}");
                }
                2
            });
        }
    };
    if !screen::is_available() {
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
    run_presentation(timeline, selected.presenter(guide, locale), args, &notes)
}

/// A presentation is saved as a lab, so that it does not count as the presenter's own progress.
fn run_presentation(timeline: Timeline, presenter: LessonPresenter, args: &PresentArgs, notes: &Path) -> u8 {
    let Some(mut saver) = Saver::new_lab().recording_to(args.record.as_deref()) else { return 2 };
    let outcome = screen::teach(timeline, presenter, Some(notes), &mut saver);
    let _ = std::fs::remove_file(notes);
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
                    stdout::flush();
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
