//! `swarmlab lesson`: creates and checks lessons.

use super::lesson::{COURSE, check, course_of, sources};
use super::read_text;
use crate::args::LessonCommand;
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::Locale;
use crate::lesson::{Course, FORMAT, Sources, draft, parse_lesson};
use crate::session::path::{Access, write_atomically};
use crate::session::{MAX_RECORDING_BYTES, Recording};
use std::path::{Path, PathBuf};

/// The folder in which new lessons are created.
const LESSONS: &str = "lessons";

/// Creates, records or checks a lesson.
pub fn author(command: &LessonCommand) -> u8 {
    match command {
        LessonCommand::New { id, lang } => create_and_report(id, &draft::skeleton(id), *lang, false),
        LessonCommand::Record { recording, id, lang } => {
            let read = read_text(recording, MAX_RECORDING_BYTES as u64)
                .and_then(|text| Recording::parse(&text).map_err(|error| error.to_string()))
                .and_then(|recording| {
                    let mut draft = draft::Draft::of_recording(&recording, id)?;
                    draft.text = recording.confidential_values().with_placeholders(&draft.text).into_owned();
                    Ok((draft, recording.confidential_parts()))
                });
            match read {
                Ok((draft, confidential)) => {
                    super::output::warn_of_confidential(recording, &confidential);
                    draft.omitted.iter().for_each(|note| errln!("{}: {note}", recording.display()));
                    create_and_report(id, &draft.text, *lang, !confidential.is_empty())
                }
                Err(problem) => {
                    errln!("{}: {problem}", recording.display());
                    2
                }
            }
        }
        LessonCommand::Check { path } => {
            let path = path.clone().unwrap_or_else(|| PathBuf::from(LESSONS));
            match course_of(&path) {
                Some((course, only)) => check(&course, only.as_deref()),
                None => {
                    errln!("{}: no course.toml found; run `swarmlab lesson new ID` to create a course", path.display());
                    2
                }
            }
        }
    }
}

/// Writes a lesson's files. Adds the lesson to `course.toml` unless it is listed, and creates that file if needed.
fn create(id: &str, text: &str, lang: Option<Locale>, is_confidential: bool) -> Result<PathBuf, String> {
    let lesson = parse_lesson("lesson.toml", text).map_err(|errors| errors.render())?;
    let (root, index_path) = (Path::new(LESSONS), Path::new(LESSONS).join(COURSE));
    let mut index = match index_path.exists() {
        true => crate::real_files::read_verbatim(&index_path, SCENARIO_FILE_BYTES)
            .map_err(|error| format!("{}: {error}", index_path.display()))?,
        false => format!("format = {FORMAT}\n"),
    };
    let mut folder = folder_of(&index, id)?;
    let mut files = Vec::new();
    if folder.is_none() {
        index += &format!("\n[[lesson]]\nid = \"{id}\"\n");
        folder = folder_of(&index, id)?;
        files.push((index_path, index));
    }
    let folder = root.join(folder.ok_or_else(|| format!("invalid lesson id {id:?}"))?);
    if folder.exists() {
        return Err(format!("{}: already exists", folder.display()));
    }
    files.push((folder.join("lesson.toml"), text.to_owned()));
    let file_name = |locale: Locale| format!("{}.toml", locale.code());
    let existing = sources(root);
    let in_use = |locale: &Locale| existing.keys().any(|path| Path::new(path).ends_with(file_name(*locale)));
    let mut locales: Vec<Locale> = Locale::all().filter(in_use).collect();
    if lang.is_some() || locales.is_empty() {
        locales = vec![super::locale(lang)];
    }
    files.extend(
        locales.into_iter().map(|locale| (folder.join(file_name(locale)), draft::placeholders(&lesson, locale))),
    );
    std::fs::create_dir_all(&folder).map_err(|error| format!("{}: cannot create folder: {error}", folder.display()))?;
    for (path, text) in files {
        let access = if is_confidential && path.ends_with("lesson.toml") { Access::Private } else { Access::Default };
        write_atomically(&path, text.as_bytes(), access)
            .map_err(|error| format!("{}: cannot write: {error}", path.display()))?;
    }
    Ok(folder)
}

/// The folder that this `course.toml` gives to a lesson, or the errors in the file.
fn folder_of(index: &str, id: &str) -> Result<Option<String>, String> {
    let (course, errors) = Course::read(LESSONS, &Sources::from([(COURSE.to_owned(), index.to_owned())]));
    match errors.first() {
        Some(errors) => Err(errors.render()),
        None => Ok(course.lessons.into_iter().find(|entry| entry.id == id).map(|entry| entry.folder)),
    }
}

/// Creates a lesson, reports the outcome and returns the exit status.
fn create_and_report(id: &str, text: &str, lang: Option<Locale>, is_confidential: bool) -> u8 {
    match create(id, text, lang, is_confidential) {
        Ok(folder) => {
            outln!(
                "Created {0}. Edit its files, then run:\n  swarmlab check {0}\n  swarmlab learn {id}",
                folder.display()
            );
            0
        }
        Err(error) => {
            errln!("{}", error.trim_end());
            2
        }
    }
}
