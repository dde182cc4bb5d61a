//! `swarmlab grade`: grades lesson recordings by replaying them.

mod files;
mod worker;

use super::{input, lesson, output, write};
use crate::args::GradeArgs;
use crate::i18n::Locale;
use crate::lesson::grade::{Attempt, Class, Outcome, Roster, Skipped, class, marks};
use crate::lesson::{Sources, TranslatedCourse};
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
    let (course, errors) = TranslatedCourse::read(&course_name, &sources);
    if course.lessons.is_empty() {
        errors.iter().for_each(|errors| err!("{}", errors.render()));
        return 2;
    }
    let Ok(roster) = args.roster.as_deref().map(read_roster).transpose().map_err(|error| errln!("{error}")) else {
        return 2;
    };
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
    if !output::check_reports(&[&args.out, &args.students, &args.json, &args.junit], &inputs) {
        return 2;
    }
    let graded = files.recordings.into_iter().map(|(path, origin)| {
        let attempt = worker::grade(args, &path, &origin.stem);
        (origin, attempt)
    });
    let class = Class { roster: roster.as_ref(), personal: args.personal, locale: locale(args) };
    let attempts = class.collate(graded.collect(), &files.skipped);
    let written = write_results(args, &course, &attempts, &files.skipped);
    let outcomes = || attempts.iter().map(|attempt| &attempt.grade.outcome);
    if !written || outcomes().any(|outcome| matches!(outcome, Outcome::Unknown(_))) {
        return 2;
    }
    u8::from(outcomes().any(|outcome| *outcome != Outcome::Passed))
}

fn read_roster(path: &Path) -> Result<Roster, String> {
    let roster = input::read(path, MAX_ROSTER_BYTES).and_then(|bytes| Roster::parse(&bytes));
    roster.map_err(|problem| format!("{}: {problem}", path.display()))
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

fn locale(args: &GradeArgs) -> Locale {
    args.lang.unwrap_or_default()
}

/// Writes every requested format. Returns false if one could not be written.
fn write_results(args: &GradeArgs, course: &TranslatedCourse, attempts: &[Attempt], skipped: &[Skipped]) -> bool {
    let stdout = PathBuf::from("-");
    let stdout_is_free = ![&args.students, &args.json, &args.junit].into_iter().flatten().any(|path| *path == stdout);
    let mut outputs = vec![
        (args.out.clone().or_else(|| stdout_is_free.then(|| stdout.clone())), marks::attempts_csv(attempts)),
        (args.students.clone(), marks::students_csv(course, attempts)),
        (args.json.clone(), marks::class_json(attempts, serde_json::json!(skipped))),
        (args.junit.clone(), marks::attempts_junit(attempts)),
    ];
    if let Some(folder) = &args.report {
        // Writing the pages reports a folder that cannot be created.
        let _ = std::fs::create_dir_all(folder);
        let pages = class::pages(course, attempts, locale(args));
        outputs.extend(pages.into_iter().map(|(name, page)| (Some(folder.join(name)), page)));
    }
    let mut written = true;
    for (path, text) in outputs {
        match path {
            // Each format does its own escaping.
            Some(path) if path == stdout => out_styled!("{text}"),
            Some(path) => written &= write(&path, &text),
            None => {}
        }
    }
    written
}
