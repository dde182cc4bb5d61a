//! Plays the lessons of a course in parallel, and prints what their solutions and detours reveal.

use crate::command::workers::{INTERRUPTED, Next, Workers};
use crate::i18n::Locale;
use crate::lesson::trial::variants::{VariantReport, try_variants};
use crate::lesson::trial::{DetourReport, Finding, Scope, try_detours, validate_and_watch};
use crate::lesson::{Course, Entry, FileErrors, Guide, Lesson, LessonPresenter, LessonText, Problem, Sources, answer};
use crate::tui::evidence;
use std::sync::Arc;

/// The detours, the variants and the unintended task failures of a lesson, or why its solutions do not work.
type Played = Result<(DetourReport, VariantReport, Vec<Problem>), Vec<Problem>>;

/// A course whose files have been read.
pub struct Loaded<'a> {
    pub course: &'a Course,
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

    fn source(&self, entry: &Entry) -> &str {
        self.sources.get(&format!("{}/lesson.toml", entry.folder)).map_or("", String::as_str)
    }

    fn play_one(&self, entry: &Entry) -> Played {
        let Some(lesson) = &entry.lesson else { return Ok(Default::default()) };
        if lesson.steps.iter().any(|step| step.withholds_solution()) {
            Guide::open(lesson, None, None).map_err(|error| vec![Problem::new((0, 0), error)])?;
            return Ok(Default::default());
        }
        let (problems, failures) = validate_and_watch(lesson);
        if !problems.is_empty() {
            return Err(problems);
        }
        self.check_evidence(entry, lesson)?;
        Ok((try_detours(lesson, &self.texts(entry)), try_variants(lesson), failures))
    }

    fn texts<'a>(&'a self, entry: &'a Entry) -> Vec<&'a LessonText> {
        Locale::all().filter_map(|locale| entry.text(locale)).map(|text| &**text).collect()
    }

    /// Plays a lesson that declares evidence in each language and terminal size. A step is reported once.
    fn check_evidence(&self, entry: &Entry, lesson: &Arc<Lesson>) -> Result<(), Vec<Problem>> {
        let (timeline, guide) = Guide::open(lesson, None, None).map_err(|error| vec![Problem::new((0, 0), error)])?;
        let mut problems = Vec::new();
        for locale in Locale::all() {
            let Some(words) = entry.text(locale) else { continue };
            let mut presenter = LessonPresenter::new(guide.clone(), words.clone(), locale, 1);
            presenter.read_course_files(entry, self.sources);
            if presenter.has_evidence() {
                let check = |size| evidence::check(timeline.clone(), presenter.clone(), size);
                problems.extend(evidence::SIZES.into_iter().flat_map(check));
            }
        }
        problems.sort_by_key(|problem| problem.span);
        problems.dedup_by_key(|problem| problem.span);
        if problems.is_empty() { Ok(()) } else { Err(problems) }
    }

    /// Prints the result of a lesson, and returns whether it passed.
    fn report(&self, entry: &Entry, result: Played) -> bool {
        let (path, source) = (format!("{}/{}/lesson.toml", self.path, entry.folder), self.source(entry));
        let (detours, variants, failures) = match result {
            Ok(played) => played,
            Err(problems) => {
                err!("{}", FileErrors::of(&path, source, problems).render());
                return false;
            }
        };
        let is_strict = self.course.is_strict();
        let is_fading = is_strict && entry.lesson.as_ref().is_some_and(|lesson| lesson.has_fading_guidance());
        let is_error = |finding: &Finding| match finding.scope {
            Scope::Basic => is_strict || self.course.fails_on_detours(),
            Scope::Strict => is_strict,
            Scope::Fading => is_fading,
        };
        let steps = entry.lesson.iter().flat_map(|lesson| &lesson.steps);
        let hints: Vec<Problem> = steps.filter_map(|step| answer::check_hints(step, &self.texts(entry))).collect();
        hints.iter().for_each(|problem| print_problem(is_fading, &path, source, problem, None));
        print_findings(&is_error, &path, source, &detours.findings);
        failures.iter().for_each(|problem| print_problem(is_strict, &path, source, problem, None));
        variants.warnings.iter().for_each(|problem| print_problem(false, &path, source, problem, None));
        variants.errors.iter().for_each(|problem| print_problem(true, &path, source, problem, None));
        if detours.findings.iter().any(is_error)
            || !variants.errors.is_empty()
            || (is_strict && !failures.is_empty())
            || (is_fading && !hints.is_empty())
        {
            return false;
        }
        let is_invalid = self.errors.iter().any(|errors| errors.path.contains(&format!("{}/", entry.folder)));
        if let Some(lesson) = entry.lesson.as_ref().filter(|_| !is_invalid) {
            let predictions: usize = lesson.steps.iter().map(|step| step.predictions.len()).sum();
            let detours = match detours.findings.len() {
                _ if lesson.steps.iter().any(|step| step.withholds_solution()) => {
                    "but not played, because a solution is withheld".to_owned()
                }
                0 => format!("{} detours passed", detours.played),
                failed => format!("{failed} of {} detours gave warnings", detours.played),
            };
            let counted = |count: usize, noun: &str| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
            let (steps, predictions) = (counted(lesson.steps.len(), "step"), counted(predictions, "prediction"));
            outln!("{}/{}: ok ({steps}, {predictions}), {detours}", self.path, entry.folder);
        }
        true
    }
}

/// Prints the first finding of each kind in each step. One fix usually removes the others too.
fn print_findings(is_error: &dyn Fn(&Finding) -> bool, path: &str, source: &str, findings: &[Finding]) {
    let is_like = |a: &Finding, b: &Finding| a.step == b.step && a.flaw == b.flaw && is_error(a) == is_error(b);
    for (index, finding) in findings.iter().enumerate() {
        if findings[..index].iter().any(|earlier| is_like(earlier, finding)) {
            continue;
        }
        let detour = match findings[index + 1..].iter().filter(|later| is_like(later, finding)).count() {
            0 => finding.detour.clone(),
            more => format!("{}, and {more} more", finding.detour),
        };
        print_problem(is_error(finding), path, source, &finding.problem, Some(&detour));
    }
}

fn print_problem(is_error: bool, path: &str, source: &str, problem: &Problem, detour: Option<&str>) {
    let (line, column) = problem.line_and_column(source);
    errln!("{}: {path}:{line}:{column}: {}", if is_error { "error" } else { "warning" }, problem.message);
    if let Some(detour) = detour {
        errln!("  detour: {detour}");
    }
    if let Some(help) = &problem.help {
        errln!("  help: {help}");
    }
}
