//! `swarmlab grade`: grades lesson recordings by replaying them.

mod files;
mod worker;

use super::{lesson, output, write};
use crate::args::GradeArgs;
use crate::i18n::Locale;
use crate::lesson::grade::{Attempt, Class, GradeColumn, Outcome, Roster, Skipped, class, marks};
use crate::lesson::{Course, Sources};
use crate::session::path::{Access, is_stream, write_atomically};
use files::Files;
use std::path::{Path, PathBuf};

const MAX_ROSTER_BYTES: u64 = 4 << 20;

/// Returns 0 if every recording passed, 1 if one did not or is missing, and 2 if one could not be graded.
pub fn grade(args: &GradeArgs) -> u8 {
    if args.worker {
        return worker::serve(args);
    }
    let (course_name, mut sources) = course_files(args, "");
    // Each worker reads the lesson that it grades. Here, only the pages of the report need the lessons' content.
    if args.report.is_none() {
        sources.retain(|path, _| !path.contains('/'));
    }
    let (course, errors) = Course::read(&course_name, &sources);
    if course.lessons.is_empty() {
        errors.iter().for_each(|errors| err!("{}", errors.render()));
        return 2;
    }
    let Ok(roster) = read_roster(args).map_err(|error| errln!("{error}")) else { return 2 };
    let Ok(column) = grade_column(args, roster.as_ref()).map_err(|error| errln!("{error}")) else { return 2 };
    let mut files = Files::default();
    for path in &args.recordings {
        let before = files.recordings.len();
        files.add(path, args.recordings.len() == 1);
        // With a roster, an empty folder means that students have handed in nothing.
        if files.recordings.len() == before && roster.is_none() {
            errln!("{}: no recordings (*.rec) in this folder", path.display());
            return 2;
        }
    }
    let inputs: Vec<PathBuf> =
        files.recordings.iter().map(|(path, _)| path.clone()).chain(args.roster.clone()).collect();
    if !output::check_reports(&[&args.out, &args.students, &args.json, &args.junit, &args.gradebook], &inputs) {
        return 2;
    }
    let mut warnings = Vec::new();
    if args.gradebook.is_some() {
        warnings.extend(files.recordings.iter().filter_map(|(_, origin)| origin.worksheet_warning(roster.as_ref()?)));
    }
    let graded = files.recordings.into_iter().map(|(path, origin)| {
        let attempt = worker::grade(args, &path, &origin.stem);
        (origin, attempt)
    });
    let class = Class { roster: roster.as_ref(), personal: args.personal, locale: locale(args) };
    let attempts = class.collate(graded.collect(), &files.skipped);
    let mut written = write_results(args, &course, &attempts, &files.skipped);
    if let Some(folder) = &args.report {
        written &= write_pages(folder, &class::pages(&course, &attempts, locale(args)), &inputs);
    }
    let uses_ids = attempts.iter().any(|attempt| attempt.owner.is_some());
    warnings.extend(attempts.iter().filter_map(|attempt| attempt.id_warning(roster.as_ref()?, uses_ids)));
    warnings.iter().for_each(|warning| errln!("{}", warning.render(locale(args))));
    if let Some((path, column)) = args.gradebook.as_ref().zip(column) {
        written &= output::announce(path, write_gradebook(args, path, &column, &course, &attempts));
    }
    let outcomes = || attempts.iter().map(|attempt| &attempt.grade.outcome);
    if !written || outcomes().any(|outcome| matches!(outcome, Outcome::Unknown(_))) {
        return 2;
    }
    u8::from(outcomes().any(|outcome| *outcome != Outcome::Passed))
}

/// Reads `--roster`, and says how it was understood.
fn read_roster(args: &GradeArgs) -> Result<Option<Roster>, String> {
    let Some(path) = &args.roster else { return Ok(None) };
    let roster = crate::real_files::read(path, MAX_ROSTER_BYTES)
        .and_then(|bytes| Roster::parse(&bytes, args.id_column.as_deref()));
    let roster = roster.map_err(|problem| format!("{}: {problem}", path.display()))?;
    errln!("{}: {}", path.display(), roster.summary().render(locale(args)));
    Ok(Some(roster))
}

/// The column that `--gradebook` fills. It is checked before any recording is replayed.
fn grade_column<'a>(args: &GradeArgs, roster: Option<&'a Roster>) -> Result<Option<GradeColumn<'a>>, String> {
    let Some(gradebook) = &args.gradebook else { return Ok(None) };
    let Some((path, roster)) = args.roster.as_ref().zip(roster) else { return Ok(None) };
    if gradebook.as_os_str() == "-" {
        return Err("--gradebook keeps the roster's encoding, so it needs a file name".into());
    }
    let column = GradeColumn::find(roster, args.column.as_deref());
    column.map(Some).map_err(|problem| format!("{}: {}", path.display(), problem.render(locale(args))))
}

/// Returns the backup of the file's earlier content, which the instructor may have edited.
fn write_gradebook(
    args: &GradeArgs,
    path: &Path,
    column: &GradeColumn,
    course: &Course,
    attempts: &[Attempt],
) -> Result<Option<PathBuf>, String> {
    let export = column.fill(course, attempts, args.lesson.as_deref(), args.score.unwrap_or_default());
    let export = export.map_err(|problem| problem.render(locale(args)))?;
    let backup = write_table(path, &export.bytes)?;
    export.notes.iter().for_each(|note| errln!("{}: {}", path.display(), note.render(locale(args))));
    Ok(backup)
}

/// Writes the pages of `--report`, unless the path of one leads to an input. Returns whether all were written.
fn write_pages(folder: &Path, pages: &[(String, String)], inputs: &[PathBuf]) -> bool {
    let paths: Vec<_> = pages.iter().map(|(name, _)| Some(folder.join(name))).collect();
    output::check_reports(&Vec::from_iter(&paths), inputs)
        && pages.iter().all(|(name, page)| write(&folder.join(name), page))
}

/// The files of `--course`, or else of the local or built-in course that has this lesson. A course that only adds
/// incidents has the built-in lessons.
fn course_files(args: &GradeArgs, lesson: &str) -> (String, Sources) {
    match &args.course {
        Some(folder) if !folder.join(lesson::COURSE).exists() && folder.join("incidents").is_dir() => {
            (folder.display().to_string(), lesson::built_in())
        }
        Some(folder) => (folder.display().to_string(), lesson::sources(folder)),
        None => lesson::containing(lesson),
    }
}

/// Returns the backup of a table that differs, because an instructor may have edited it in a spreadsheet.
fn write_table(path: &Path, bytes: &[u8]) -> Result<Option<PathBuf>, String> {
    let exists = path.is_file() && !is_stream(path);
    let differs = exists && !crate::real_files::read(path, MAX_ROSTER_BYTES).is_ok_and(|old| old == bytes);
    let backup = differs.then(|| output::back_up(path)).transpose()?;
    write_atomically(path, bytes, Access::Default).map_err(output::write_error)?;
    Ok(backup)
}

fn locale(args: &GradeArgs) -> Locale {
    args.lang.unwrap_or_default()
}

/// Writes the CSV, JSON and XML reports. Returns false if one could not be written.
fn write_results(args: &GradeArgs, course: &Course, attempts: &[Attempt], skipped: &[Skipped]) -> bool {
    let stdout = PathBuf::from("-");
    let stdout_is_free = ![&args.students, &args.json, &args.junit].into_iter().flatten().any(|path| *path == stdout);
    let outputs = [
        (args.out.clone().or_else(|| stdout_is_free.then(|| stdout.clone())), marks::attempts_csv(attempts)),
        (args.students.clone(), marks::students_csv(course, attempts)),
        (args.json.clone(), marks::class_json(attempts, serde_json::json!(skipped))),
        (args.junit.clone(), marks::attempts_junit(attempts)),
    ];
    let mut written = true;
    for (path, text) in outputs {
        match path {
            // Each format does its own escaping.
            Some(path) if path == stdout => out_styled!("{text}"),
            Some(path) if [&args.out, &args.students].contains(&&Some(path.clone())) => {
                written &= output::announce(&path, write_table(&path, text.as_bytes()));
            }
            Some(path) => written &= write(&path, &text),
            None => {}
        }
    }
    written
}
