//! Finds and reads courses on disk, and validates them for `swarmlab check`.

use super::check::lessons::Loaded;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::lesson::{Claim, Course, FileErrors, Sources};
use crate::real_files::read_verbatim;
use crate::session::Recording;
use std::path::{Path, PathBuf};

/// The file that makes a folder a course.
pub const COURSE: &str = "course.toml";

/// The folder of the course that a path belongs to, and the lesson's folder name if the path is in a lesson.
pub fn course_of(path: &Path) -> Option<(PathBuf, Option<String>)> {
    let path =
        if path.is_file() && path.file_name().is_some_and(|name| name == COURSE) { path.parent()? } else { path };
    if path.join(COURSE).is_file() {
        return Some((path.to_owned(), None));
    }
    let folder = if path.is_file() { path.parent()? } else { path };
    // Resolve `.`, so that this also works from inside a lesson's folder.
    let folder = if folder.file_name().is_some() { folder.to_owned() } else { std::fs::canonicalize(folder).ok()? };
    let course = folder.parent().map(|parent| if parent.as_os_str().is_empty() { Path::new(".") } else { parent })?;
    let name = folder.file_name()?.to_str()?.to_owned();
    (folder.join("lesson.toml").is_file() && course.join(COURSE).is_file()).then(|| (course.to_owned(), Some(name)))
}

/// Whether the working directory has a course in `lessons`.
fn has_local_course() -> bool {
    Path::new("lessons").join(COURSE).is_file()
}

/// The display name and files of the local course, or of the built-in course if there is none.
pub fn shipped() -> (String, Sources) {
    ("lessons".into(), if has_local_course() { sources(Path::new("lessons")) } else { built_in() })
}

/// Like [`shipped`], but falls back to the built-in course if only that has a lesson with this id or number.
pub fn containing(name: &str) -> (String, Sources) {
    let (display_path, sources) = shipped();
    // A broken course.toml must be reported, not hidden behind a built-in lesson.
    let lacks = |sources: &Sources| {
        let index = sources.get_key_value(COURSE).map(|(path, text)| (path.clone(), text.clone()));
        let (course, errors) = Course::read(&display_path, &index.into_iter().collect());
        errors.is_empty() && course.find(name).is_none()
    };
    let sources = lacks(&sources).then(built_in).filter(|built_in| !lacks(built_in)).unwrap_or(sources);
    (display_path, sources)
}

/// The files of the built-in course.
pub fn built_in() -> Sources {
    super::embedded().sources("lessons")
}

/// The folder of `--course`, or of the local course.
pub fn course_folder(course: Option<&Path>) -> &Path {
    course.unwrap_or(Path::new("lessons"))
}

/// The files that define a course's own incidents. It needs no `course.toml` for them.
pub fn incident_sources(course: Option<&Path>) -> Sources {
    let files = sources(&course_folder(course).join("incidents"));
    files.into_iter().map(|(path, text)| (format!("incidents/{path}"), text)).collect()
}

/// What is needed to grade the text of one recording. `find` gives the name and the files of the course that has a lesson,
/// and `incidents` is the folder of `--course`.
pub fn for_grading(
    text: &str,
    find: impl Fn(&str) -> (String, Sources),
    incidents: Option<&Path>,
) -> (Course, Sources) {
    let claim = Recording::parse(text).ok().and_then(|recording| Claim::of(&recording));
    let lesson = claim.map(|(_, claim)| claim.id).unwrap_or_default();
    let (course_name, mut sources) = find(&lesson);
    // Parsing every lesson would take longer than the replay.
    sources.retain(|path, _| path.split_once('/').is_none_or(|(folder, _)| folder.ends_with(&lesson)));
    let (course, _) = Course::read(&course_name, &sources);
    sources.extend(incident_sources(incidents));
    (course, sources)
}

/// Reads a course's files. Those that are not text are skipped, and reported as missing if they are needed.
pub fn sources(folder: &Path) -> Sources {
    let mut sources = Sources::new();
    collect(folder, folder, "", &mut sources, &mut Vec::new());
    sources
}

fn collect(course: &Path, folder: &Path, prefix: &str, sources: &mut Sources, unreadable: &mut Vec<(String, String)>) {
    let Ok(entries) = std::fs::read_dir(folder) else { return };
    for entry in entries.flatten() {
        let Ok(name) = entry.file_name().into_string() else { continue };
        let (path, display_path) = (entry.path(), format!("{prefix}{name}"));
        if crate::real_files::escapes(course, &path) {
            errln!("{}: skipped, because it links outside the course folder", path.display());
        } else if path.is_dir() {
            if prefix.matches('/').count() < 4 && !name.starts_with('.') {
                collect(course, &path, &format!("{display_path}/"), sources, unreadable);
            }
        } else {
            match read_verbatim(&path, SCENARIO_FILE_BYTES) {
                Ok(text) => drop(sources.insert(display_path, text)),
                Err(problem) if name.ends_with(".toml") && !name.starts_with('.') => {
                    unreadable.push((display_path, problem))
                }
                Err(_) => {}
            }
        }
    }
}

/// Validates a course, or one lesson, by playing it. Returns 2 if a file is invalid and 1 if a lesson fails.
pub fn check(folder: &Path, only: Option<&str>) -> u8 {
    let (display_path, mut sources, mut unreadable) = (folder.display().to_string(), Sources::new(), Vec::new());
    collect(folder, folder, "", &mut sources, &mut unreadable);
    // Most files are optional, so an unreadable one would otherwise be skipped silently.
    unreadable.retain(|(path, _)| only.is_none_or(|only| !is_of_other_lesson(path, "", only)));
    if !unreadable.is_empty() {
        unreadable.sort();
        unreadable.iter().for_each(|(path, problem)| errln!("{display_path}/{path}: {problem}"));
        return 2;
    }
    let (course, errors) = Course::read(&display_path, &sources);
    let is_relevant = |errors: &&FileErrors| match only {
        Some(only) => !errors.path.contains('/') || !is_of_other_lesson(&errors.path, &display_path, only),
        None => true,
    };
    let errors: Vec<&FileErrors> = errors.iter().filter(is_relevant).collect();
    errors.iter().for_each(|errors| err!("{}", errors.render()));
    let chosen = course.lessons.iter().filter(|entry| only.is_none_or(|only| entry.folder == only));
    let (loaded, absent): (Vec<_>, Vec<_>) = chosen.partition(|entry| entry.lesson.is_some());
    let played = Loaded { course: &course, path: &display_path, sources: &sources, errors: &errors }.play(&loaded);
    let status = played.max(if errors.is_empty() { 0 } else { 2 });
    let folders = absent.iter().map(|entry| entry.folder.as_str());
    let missing: Vec<&str> = folders.filter(|folder| !sources.contains_key(&format!("{folder}/lesson.toml"))).collect();
    if let Some(only) = only
        && !course.lessons.iter().any(|entry| entry.folder == only)
    {
        errln!(
            "{display_path}/{only}: not listed in course.toml (a lesson folder is named NUMBER-ID, such as 01-intro)"
        );
        return 2;
    }
    if !missing.is_empty() {
        errln!("warning: listed in course.toml but not found: {}", missing.join(", "));
    }
    status
}

/// Whether a course file belongs to a lesson other than `only`.
fn is_of_other_lesson(path: &str, course: &str, only: &str) -> bool {
    let inside = path.strip_prefix(course).map_or(path, |rest| rest.trim_start_matches('/'));
    inside.split_once('/').is_some_and(|(folder, _)| folder != only)
}
