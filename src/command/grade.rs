//! `swarmlab grade`: grades lesson recordings by replaying them.

mod worker;

use super::{lesson, output, write};
use crate::args::GradeArgs;
use crate::i18n::Locale;
use crate::lesson::grade::{Attempt, Outcome, class, marks};
use crate::lesson::{Sources, TranslatedCourse};
use std::path::{Path, PathBuf};

/// Maximum depth of subfolders that are searched for recordings.
const MAX_DEPTH: usize = 4;

/// Returns 0 if every recording passed, 1 if one did not, and 2 if one could not be graded.
pub fn grade(args: &GradeArgs) -> u8 {
    if args.worker {
        return worker::serve(args);
    }
    let (course_name, sources) = course_files(args, "");
    let (course, errors) = TranslatedCourse::read(&course_name, &sources);
    if course.lessons.is_empty() {
        errors.iter().for_each(|errors| err!("{}", errors.render()));
        return 2;
    }
    let mut files: Vec<PathBuf> = Vec::new();
    for path in &args.recordings {
        let before = files.len();
        if path.is_dir() {
            collect(path, 0, &mut files)
        } else {
            files.push(path.clone())
        }
        if files.len() == before {
            errln!("{}: no recordings (*.rec) in this folder", path.display());
            return 2;
        }
    }
    if !output::check_reports(&[&args.out, &args.students, &args.json, &args.junit], &files) {
        return 2;
    }
    let graded = files.iter().map(|file| worker::grade(args, file)).collect();
    let attempts = Attempt::group_localized(graded, args.personal, locale(args));
    let written = write_results(args, &course, &attempts);
    let outcomes = || attempts.iter().map(|attempt| &attempt.grade.outcome);
    if !written || outcomes().any(|outcome| matches!(outcome, Outcome::Unknown(_))) {
        return 2;
    }
    u8::from(outcomes().any(|outcome| *outcome != Outcome::Passed))
}

/// The files of `--course`, or else of the local or built-in course that has this lesson.
fn course_files(args: &GradeArgs, lesson: &str) -> (String, Sources) {
    match &args.course {
        Some(folder) => (folder.display().to_string(), lesson::sources(folder)),
        None => lesson::containing(lesson),
    }
}

fn locale(args: &GradeArgs) -> Locale {
    args.lang.unwrap_or_default()
}

/// Writes every requested format. Returns false if one could not be written.
fn write_results(args: &GradeArgs, course: &TranslatedCourse, attempts: &[Attempt]) -> bool {
    let stdout = PathBuf::from("-");
    let stdout_is_free = ![&args.students, &args.json, &args.junit].into_iter().flatten().any(|path| *path == stdout);
    let mut outputs = vec![
        (args.out.clone().or_else(|| stdout_is_free.then(|| stdout.clone())), marks::attempts_csv(attempts)),
        (args.students.clone(), marks::students_csv(course, attempts)),
        (args.json.clone(), marks::attempts_json(attempts)),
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

/// Collects the recordings below a folder in name order, and names every file that it skips.
fn collect(folder: &Path, depth: usize, files: &mut Vec<PathBuf>) {
    let entries = std::fs::read_dir(folder).map_err(|error| errln!("{}: skipped: {error}", folder.display()));
    let mut paths: Vec<PathBuf> = entries.into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    paths.sort();
    for path in paths {
        if path.is_dir() && depth < MAX_DEPTH {
            collect(&path, depth + 1, files);
        } else if path.is_dir() {
            errln!("{}: skipped: more than {MAX_DEPTH} folders deep", path.display());
        } else if path.is_file() && path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("rec")) {
            files.push(path);
        } else {
            errln!("{}: skipped: not a .rec file", path.display());
        }
    }
}
