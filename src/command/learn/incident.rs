//! `swarmlab incident`: plays, presents or verifies generated troubleshooting exercises.

mod from_stack;
mod verify;

use super::attempts::{self, Selection, options};
use super::student;
use crate::args::{IncidentArgs, PresentArgs};
use crate::command::lesson::{course_folder, incident_sources};
use crate::command::output::is_toml;
use crate::command::{locale, saving, screen};
use crate::i18n::Locale;
use crate::lesson::Notice;
use crate::lesson::incident::{Catalogue, Exercise, Request};
use crate::session::Recording;
use crate::store::{Entry, Group, Wanted};
use std::path::Path;

/// Random seeds are below this, so that they are easy to pass on.
const RANDOM_SEEDS: u64 = 100_000;

fn catalogue(course: Option<&Path>) -> Result<Catalogue, String> {
    if let Some(folder) = course.filter(|folder| !folder.join("incidents").is_dir()) {
        return Err(format!("{}: this course has no `incidents` folder", folder.display()));
    }
    Catalogue::read(&incident_sources(course)).map_err(|mut errors| {
        let folder = course_folder(course).display();
        errors.iter_mut().for_each(|errors| errors.path = format!("{folder}/{}", errors.path));
        errors.iter().map(|errors| errors.render()).collect::<String>().trim_end().to_owned()
    })
}

#[allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "only the choice of a seed is random")]
fn random_seed() -> u64 {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    u64::from(now.subsec_micros()) % RANDOM_SEEDS
}

/// Runs `swarmlab incident`.
pub fn incident(args: &IncidentArgs) -> u8 {
    let course = args.course.as_deref();
    super::report(match (args.verify, &args.from_stack) {
        (Some(seeds), _) => catalogue(course).and_then(|catalogue| verify::verify(&catalogue, args, seeds)),
        (None, Some(file)) => from_stack::add(file, course),
        (None, None) if args.saved.is_given() => serve_saved(args),
        (None, None) => start(args, args.student.clone()),
    })
}

/// Plays an incident that the start menu has offered. `student` is the id that was typed there.
pub fn play_level(level: u8, student: Option<String>) -> u8 {
    super::report(start(&IncidentArgs { level: Some(level), ..IncidentArgs::default() }, student))
}

fn start(args: &IncidentArgs, mut student: Option<String>) -> Result<u8, String> {
    if student.is_none() && args.seed.is_none() {
        student = student::identify(args.record.as_deref(), locale(args.lang));
    }
    run(&requested(args, student.as_deref())?, args, student.as_deref(), None)
}

/// Opens a saved attempt. Its owner must have been identified.
pub(super) fn reopen(entry: &Entry) -> Result<u8, String> {
    run_saved(entry, &IncidentArgs::default(), Some(entry.owner().id()))
}

fn run_saved(entry: &Entry, args: &IncidentArgs, student: Option<&str>) -> Result<u8, String> {
    let request = entry.summary.lesson.as_deref().and_then(Request::parse).ok_or("this is not a saved incident")?;
    run(&request, args, student, Some(entry))
}

/// The saved incidents that the options select, among those of `student` or of everyone.
fn selection(args: &IncidentArgs, student: Option<String>) -> Selection {
    let store = saving::store(args.course.as_deref());
    let accepts = |_: &str, request: Option<Request>| {
        request.is_some_and(|request| {
            args.level.is_none_or(|level| level == request.level())
                && args.topic.as_deref().is_none_or(|topic| request.topic() == Some(topic))
                && (args.only.is_empty() || request.clone().limited_to(&args.only).is_ok_and(|it| it == request))
        })
    };
    let attempts = Selection::attempts(&store, args.seed, student.as_deref(), accepts);
    // An incident is graded with the course that it remembers.
    let remembered = attempts.versions.first().and_then(|it| it.entry.summary.course.as_deref());
    let store = saving::store(args.course.as_deref().or(remembered));
    let options = options([
        ("level", args.level.map(|level| level.to_string())),
        ("topic", args.topic.clone()),
        ("only", (!args.only.is_empty()).then(|| args.only.join(","))),
        ("student", student.clone()),
        ("seed", args.seed.map(|seed| seed.to_string())),
    ]);
    Selection { store, attempts, student, command: format!("swarmlab incident{options}"), locale: locale(args.lang) }
}

/// Serves `--list`, `--attempt` and `--export`.
fn serve_saved(args: &IncidentArgs) -> Result<u8, String> {
    let (mut student, locale) = (args.student.clone(), locale(args.lang));
    if student.is_none() && args.seed.is_none() {
        student = student::identify_for_listing(locale);
    }
    let selection = selection(args, student.clone());
    let Some(entry) = selection.serve(&args.saved)? else { return Ok(0) };
    if student.is_none() && args.seed.is_none() {
        student = Some(student::owner_of_listed(entry, locale)?);
    }
    run_saved(entry, args, student.as_deref())
}

fn request_at(level: u8, args: &IncidentArgs) -> Result<Request, String> {
    Request::new(level, args.topic.as_deref())?.limited_to(&args.only)
}

/// The kind of incident that the options name. If they name nothing, it is that of the student's latest unfinished one.
fn requested(args: &IncidentArgs, student: Option<&str>) -> Result<Request, String> {
    let (IncidentArgs { level: None, topic: None, seed: None, student: None, record: None, anew: false, .. }, true) =
        (args, args.only.is_empty())
    else {
        return request_at(args.level.unwrap_or(1), args);
    };
    let saved = selection(args, student.map(str::to_owned)).entries();
    let is_latest =
        |entry: &&Entry| saved.iter().find(|it| it.group == entry.group).is_some_and(|it| it.name == entry.name);
    let unfinished = saved.iter().filter(is_latest).find(|entry| !entry.summary.is_finished());
    unfinished
        .and_then(|entry| Request::parse(entry.summary.lesson.as_ref()?))
        .map_or_else(|| Request::new(1, None), Ok)
}

/// Replays a recording of an incident.
pub fn recorded(recording: &Recording, locale: Locale) -> Option<Exercise> {
    let exercise = catalogue(None).and_then(|catalogue| Exercise::reopen(&catalogue, recording, locale));
    exercise.map_err(|error| errln!("swarmlab: {error}")).ok()
}

fn check_record_file(path: Option<&Path>) -> Result<(), String> {
    match path.filter(|path| is_toml(path)) {
        Some(path) => Err(format!("{}: an incident cannot be saved as a scenario; use a .rec file", path.display())),
        None => Ok(()),
    }
}

/// An id always selects the same incident, so a student who has submitted theirs gets a random one for practice, or their
/// unfinished one. That is so unless the options ask for the graded incident.
fn practice_seed(id: &str, args: &IncidentArgs, student: &str) -> Option<u64> {
    if args.student.is_some() || args.record.is_some() {
        return None;
    }
    let saved = saving::store(args.course.as_deref()).list(Some(&Group::Attempts(id.to_owned()))).of_student(student);
    saved.versions.iter().find(|it| it.owner.graded_id().is_some() && it.entry.summary.is_finished())?;
    let unfinished = saved.versions.first().filter(|it| !args.anew && !it.entry.summary.is_finished());
    match unfinished {
        Some(it) => it.owner.practising_id().map(|_| it.recording.start.seed.0),
        None => Some(random_seed()),
    }
}

fn run(request: &Request, args: &IncidentArgs, student: Option<&str>, entry: Option<&Entry>) -> Result<u8, String> {
    let (id, locale, file) = (request.id(), locale(args.lang), args.record.as_deref());
    check_record_file(file)?;
    student.into_iter().for_each(student::remember);
    let is_chosen = |student: &str| entry.is_some_and(|entry| entry.owner().id() == student);
    let seed = args.seed.or_else(|| practice_seed(&id, args, student.filter(|student| !is_chosen(student))?));
    let wanted = Wanted { lesson: &id, seed, student, anew: args.anew, entry, file, ..Wanted::default() };
    let mut opened = attempts::open(&saving::store(args.course.as_deref()), &wanted);
    let course = args.course.clone().or_else(|| opened.autosave.details.course.clone());
    if course != args.course {
        // The file to hand in must be graded with the course that the attempt remembers.
        opened = attempts::open(&saving::store(course.as_deref()), &wanted);
    }
    let catalogue = catalogue(course.as_deref())?;
    let folder = Some(course_folder(course.as_deref())).filter(|folder| folder.join("incidents").is_dir());
    opened.autosave.details.course = folder.and_then(|folder| std::path::absolute(folder).ok());

    let use_tui = !args.plain && screen::is_available();
    let Exercise { timeline, presenter, remarks, .. } = match &opened.recording {
        Some(recording) => Exercise::reopen(&catalogue, recording, locale)
            .map_err(|error| format!("cannot resume the incident: {error}\nhelp: use --anew to start again"))?,
        None => {
            let seed = wanted.seed().unwrap_or_else(random_seed);
            Exercise::start(&catalogue, request, seed, wanted.id(), use_tui.then_some(80), locale)?
        }
    };
    let Some(mut saver) = attempts::saver(opened, file) else { return Ok(2) };
    remarks.iter().for_each(|remark| errln!("swarmlab: {remark}"));
    let recording = timeline.recording();
    let Some((status, presenter)) = attempts::run(timeline, presenter, &mut saver, use_tui) else { return Ok(2) };
    let student = presenter.owner().graded_id().map(str::to_owned);
    let options = options([
        ("seed", student.is_none().then(|| recording.start.seed.0.to_string())),
        ("student", student),
        ("level", args.level.or((request.level() > 1).then_some(request.level())).map(|level| level.to_string())),
        ("topic", request.topic().map(str::to_owned)),
        ("only", request.only()),
        ("course", args.course.as_ref().map(|path| path.display().to_string())),
        ("record", attempts::file(&saver)),
        ("lang", args.lang.map(|locale| locale.code().to_owned())),
    ]);
    let command = format!("swarmlab incident{options}{}", if args.plain { " --plain" } else { "" });
    attempts::say_farewell(&saver, &presenter, &recording, Some(Notice::IncidentSaved(&command).render(locale)));
    Ok(status)
}

/// The request that `present NAME` means: `incident`, `incident-2` or `incident-2-networks`.
pub(super) fn request_named(name: &str) -> Option<Request> {
    if name == "incident" { Request::new(1, None).ok() } else { Request::parse(name) }
}

/// Presents an incident. The notes show its causes and its solution.
pub(super) fn present(request: &Request, args: &PresentArgs, notes: &Path) -> Result<u8, String> {
    if !screen::is_available() {
        return Err("`swarmlab present` requires an interactive terminal".into());
    }
    check_record_file(args.record.as_deref())?;
    let (seed, locale) = (args.seed.unwrap_or_else(random_seed), locale(args.lang));
    let Exercise { timeline, presenter, .. } =
        Exercise::start(&catalogue(None)?, request, seed, None, Some(80), locale)?;
    Ok(super::run_presentation(timeline, presenter, args, notes))
}
