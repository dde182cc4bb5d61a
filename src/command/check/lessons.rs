//! Plays the lessons of a course in parallel, and prints what their solutions and detours reveal.

use crate::command::workers::{INTERRUPTED, Next, Workers};
use crate::i18n::Locale;
use crate::lesson::trial::{DetourReport, Finding, try_detours, validate};
use crate::lesson::{Entry, FileErrors, LessonText, Problem, Sources, TranslatedCourse};

/// A course whose files have been read.
pub struct Loaded<'a> {
    pub course: &'a TranslatedCourse,
    /// Its folder, as the user named it.
    pub path: &'a str,
    pub sources: &'a Sources,
    /// The errors in its files, which have been printed.
    pub errors: &'a [&'a FileErrors],
}

impl Loaded<'_> {
    /// Plays these lessons. Returns 1 if one of them fails.
    pub fn play(&self, entries: &[&Entry]) -> u8 {
        let indices: Vec<u64> = (0..entries.len() as u64).collect();
        let (workers, mut status) = (Workers::new(None, true), 0);
        let work = |index: u64| self.play_one(entries[index as usize]);
        let finished = workers.run("", &indices, &work, &mut |index, result| {
            let entry = entries[index as usize];
            let passed = match result {
                Ok(result) => self.report(entry, result),
                Err(panic) => {
                    errln!("{}/{}: internal error: {panic}", self.path, entry.folder);
                    false
                }
            };
            status = status.max(u8::from(!passed));
            Next::Passed
        });
        match finished {
            Err(problem) => {
                errln!("{problem}");
                2
            }
            Ok(()) if workers.interrupted() => INTERRUPTED,
            Ok(()) => status,
        }
    }

    fn play_one(&self, entry: &Entry) -> Result<DetourReport, Vec<Problem>> {
        let Some(lesson) = &entry.lesson else { return Ok(DetourReport::default()) };
        let problems = validate(lesson);
        if !problems.is_empty() {
            return Err(problems);
        }
        let texts = Locale::all().filter_map(|locale| self.course.words(entry, locale));
        Ok(try_detours(lesson, &texts.map(|text| &**text).collect::<Vec<&LessonText>>()))
    }

    /// Prints the result of a lesson, and returns whether it passed.
    fn report(&self, entry: &Entry, result: Result<DetourReport, Vec<Problem>>) -> bool {
        let file = format!("{}/lesson.toml", entry.folder);
        let (path, source) = (format!("{}/{file}", self.path), self.sources.get(&file).map_or("", String::as_str));
        let detours = match result {
            Ok(detours) => detours,
            Err(problems) => {
                err!("{}", FileErrors::of(&path, source, problems).render());
                return false;
            }
        };
        let is_strict = self.course.fails_on_detours();
        print_findings(if is_strict { "error" } else { "warning" }, &path, source, &detours.findings);
        if is_strict && !detours.findings.is_empty() {
            return false;
        }
        let is_invalid = self.errors.iter().any(|errors| errors.path.contains(&format!("{}/", entry.folder)));
        if let Some(lesson) = entry.lesson.as_ref().filter(|_| !is_invalid) {
            let predictions: usize = lesson.steps.iter().map(|step| step.predictions.len()).sum();
            let detours = match detours.findings.len() {
                0 => format!("{} detours passed", detours.played),
                failed => format!("{failed} of {} detours gave warnings", detours.played),
            };
            let steps = lesson.steps.len();
            outln!("{}/{}: ok ({steps} steps, {predictions} predictions), {detours}", self.path, entry.folder);
        }
        true
    }
}

/// Prints the first finding of each kind in each step. One fix usually removes the others too.
fn print_findings(severity: &str, path: &str, source: &str, findings: &[Finding]) {
    let is_like = |a: &Finding, b: &Finding| a.step == b.step && a.flaw == b.flaw;
    for (index, finding) in findings.iter().enumerate() {
        if findings[..index].iter().any(|earlier| is_like(earlier, finding)) {
            continue;
        }
        let (line, column) = finding.problem.line_and_column(source);
        errln!("{severity}: {path}:{line}:{column}: {}", finding.problem.message);
        match findings[index + 1..].iter().filter(|later| is_like(later, finding)).count() {
            0 => errln!("  detour: {}", finding.detour),
            more => errln!("  detour: {}, and {more} more", finding.detour),
        }
        if let Some(help) = &finding.problem.help {
            errln!("  help: {help}");
        }
    }
}
