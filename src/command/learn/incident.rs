//! `swarmlab incident`: plays, presents or verifies generated troubleshooting exercises.

mod verify;

use super::{choose_record_file, locale, resume};
use crate::args::{IncidentArgs, PresentArgs};
use crate::command::autosave::Autosave;
use crate::command::output::{create_parent, is_toml, shell_word};
use crate::command::{lesson, play, shell};
use crate::i18n::Locale;
use crate::lesson::grade::personal_seed;
use crate::lesson::incident::{Catalogue, Exercise, Request};
use crate::lesson::{Notice, Phase, Sources};
use crate::session::Recording;
use crate::session::path::lessons_folder;
use std::path::Path;

/// Random seeds are below this, so that they are easy to pass on.
const RANDOM_SEEDS: u64 = 100_000;

/// The folder of `--course`, or of the local course.
fn course_folder(course: Option<&Path>) -> &Path {
    course.unwrap_or(Path::new("lessons"))
}

/// The files that define a course's own incidents. It needs no `course.toml` for them.
pub fn sources(course: Option<&Path>) -> Sources {
    let files = lesson::sources(&course_folder(course).join("incidents"));
    files.into_iter().map(|(path, text)| (format!("incidents/{path}"), text)).collect()
}

fn catalogue(course: Option<&Path>) -> Result<Catalogue, String> {
    if let Some(folder) = course.filter(|folder| !folder.join("incidents").is_dir()) {
        return Err(format!("{}: this course has no `incidents` folder", folder.display()));
    }
    Catalogue::read(&sources(course)).map_err(|mut errors| {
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
    let status = catalogue(args.course.as_deref()).and_then(|catalogue| match args.verify {
        Some(seeds) => verify::verify(&catalogue, args, seeds),
        None => run(&catalogue, args),
    });
    status.unwrap_or_else(|error| {
        errln!("{error}");
        2
    })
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

fn run(catalogue: &Catalogue, args: &IncidentArgs) -> Result<u8, String> {
    let request = Request::new(args.level.unwrap_or(1), args.topic.as_deref())?;
    let (id, locale) = (request.id(), locale(args.lang));
    let seed = args.seed.or_else(|| args.student.as_ref().map(|student| personal_seed(student, &id)));
    check_record_file(args.record.as_deref())?;
    let key = resume::Key { id: &id, has_end_step: false };
    let chosen = args.record.as_ref().map(|requested| choose_record_file(requested, key, seed, args.anew));
    let (record, previous) = chosen.map_or((None, None), |(path, previous)| (Some(path), previous));
    let previous = previous.or_else(|| resume::stored(key, seed).filter(|_| !args.anew));

    let use_tui = !args.plain && play::is_tui_available();
    let Exercise { timeline, presenter, remarks, .. } = match &previous {
        Some(recording) => Exercise::reopen(catalogue, recording, locale)
            .map_err(|error| format!("cannot resume the incident: {error}\nhelp: use --anew to start again"))?,
        None => {
            let (seed, student) = (seed.unwrap_or_else(random_seed), args.student.as_deref());
            Exercise::start(catalogue, &request, seed, student, use_tui.then_some(80), locale)?
        }
    };
    if let Some((requested, path)) = args.record.as_ref().zip(record.as_ref()) {
        if path != requested {
            let (old, new) = (requested.display().to_string(), path.display().to_string());
            outln!("{}", Notice::NewRecording(&old, &new).render(locale));
        }
        // The autosave reports a folder that cannot be created.
        let _ = create_parent(path);
    }
    let Some(autosave) = Autosave::recording_to(record.as_deref()) else { return Ok(2) };
    remarks.iter().for_each(|remark| errln!("swarmlab: {remark}"));
    let (seed, autosave) = (timeline.recording().start.seed.0, autosave.with_lesson(&id));
    let outcome = match use_tui {
        true => play::teach(timeline, presenter, locale, None, autosave),
        false => Some(shell::learn(timeline, presenter, autosave)),
    };
    let Some((status, presenter)) = outcome else { return Ok(2) };
    if presenter.guide.flow.phase() != Phase::Over && lessons_folder().is_some() {
        outln!("{}", Notice::IncidentSaved(&resume_command(args, seed, record.as_deref())).render(locale));
    }
    Ok(status)
}

fn resume_command(args: &IncidentArgs, seed: u64, record: Option<&Path>) -> String {
    let path = |path: &Path| path.display().to_string();
    let options = [
        ("student", args.student.clone()),
        ("seed", args.student.is_none().then(|| seed.to_string())),
        ("level", args.level.map(|level| level.to_string())),
        ("topic", args.topic.clone()),
        ("course", args.course.as_deref().map(path)),
        ("record", record.map(path)),
        ("lang", args.lang.map(|locale| locale.code().to_owned())),
    ];
    let given = options.into_iter().filter_map(|(name, value)| Some(format!(" --{name} {}", shell_word(&value?))));
    format!("swarmlab incident{}{}", given.collect::<String>(), if args.plain { " --plain" } else { "" })
}

/// The request that `present NAME` means: `incident`, `incident-2` or `incident-2-networks`.
pub(super) fn request_named(name: &str) -> Option<Request> {
    if name == "incident" { Request::new(1, None).ok() } else { Request::parse(name) }
}

/// Presents an incident. The notes show its causes and its solution.
pub(super) fn present(request: &Request, args: &PresentArgs, notes: &Path) -> Result<u8, String> {
    if !play::is_tui_available() {
        return Err("`swarmlab present` requires an interactive terminal".into());
    }
    check_record_file(args.record.as_deref())?;
    let (seed, locale) = (args.seed.unwrap_or_else(random_seed), locale(args.lang));
    let Exercise { timeline, presenter, .. } =
        Exercise::start(&catalogue(None)?, request, seed, None, Some(80), locale)?;
    let Some(autosave) = Autosave::recording_to(args.record.as_deref()) else { return Ok(2) };
    let outcome = play::teach(timeline, presenter, locale, Some(notes), autosave.with_last_lab());
    let _ = std::fs::remove_file(notes);
    Ok(outcome.map_or(2, |(status, _)| status))
}
