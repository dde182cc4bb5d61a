//! The course: its lessons, their order and prerequisites, and the shared misconceptions, glossary and scoring.
//!
//! A listed lesson that has no folder yet is skipped without an error.

use super::read::{check_format, id, lesson, parse_file};
use super::translations::{Translations, closest};
use super::{FileErrors, Lesson, LessonText, Problem, Sources, text};
use crate::docker;
use crate::i18n::Locale;
use crate::observe::nearest;
use crate::scenario::files::ScenarioFile;
use crate::scenario::read::{File, Table};
use crate::session::shell::parse_script;
use crate::shell::syntax::{Command, List};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

#[derive(Clone, Debug, Default)]
pub struct Course {
    pub lessons: Vec<Entry>,
    pub points: Points,
    /// Common misconceptions, by id.
    pub misconceptions: BTreeMap<String, Misconception>,
    /// Glossary terms, by id.
    pub glossary: BTreeMap<String, Term>,
    detours: Strictness,
}

/// The value of `detours` in `course.toml`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Strictness {
    #[default]
    Warning,
    Error,
    Strict,
}

/// A lesson's entry in the course.
#[derive(Clone, Debug)]
pub struct Entry {
    pub id: String,
    /// Its folder: `06-node-failure`.
    pub folder: String,
    /// The lesson, or `None` if it is missing or invalid.
    pub lesson: Option<Arc<Lesson>>,
    /// Its text in each language.
    pub words: Translations<Arc<LessonText>>,
}

impl Entry {
    pub fn text(&self, locale: Locale) -> Option<&Arc<LessonText>> {
        closest(&self.words, locale)
    }
}

/// The scoring rules. Wrong predictions score the same as right ones, so that students answer honestly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Points {
    pub step: u32,
    /// For a step whose solution was shown.
    pub assisted: u32,
    /// For a prediction, right or wrong.
    pub prediction: u32,
}

impl Default for Points {
    fn default() -> Self {
        Self { step: 10, assisted: 5, prediction: 2 }
    }
}

/// A common misconception.
#[derive(Clone, Debug)]
pub struct Misconception {
    pub statement: Translations<String>,
}

/// A glossary term.
#[derive(Clone, Debug)]
pub struct Term {
    /// The term in each language.
    pub name: Translations<String>,
    /// Its definition in each language; may be empty.
    #[cfg_attr(not(feature = "internals"), expect(dead_code, reason = "a test compares it with the manual"))]
    pub about: Translations<String>,
    /// Lowercase synonyms that lessons must not use. A trailing `*` matches a prefix.
    pub avoid: Vec<String>,
}

impl Course {
    /// Whether `swarmlab check` reports the findings of detours as errors instead of warnings.
    pub fn fails_on_detours(&self) -> bool {
        self.detours != Strictness::Warning
    }

    /// Whether it also does so for the advisory findings and for unintended task failures.
    pub(crate) fn is_strict(&self) -> bool {
        self.detours == Strictness::Strict
    }

    /// The statement of a misconception.
    pub fn misconception(&self, id: &str, locale: Locale) -> Option<&str> {
        closest(&self.misconceptions.get(id)?.statement, locale).map(String::as_str)
    }

    /// Finds a lesson and its index by id, folder name or number.
    pub fn find(&self, name: &str) -> Option<(usize, &Entry)> {
        let number = name.parse::<usize>().ok();
        let mut lessons = self.lessons.iter().enumerate();
        lessons.find(|(index, entry)| entry.id == name || entry.folder == name || number == Some(index + 1))
    }

    /// The Docker commands introduced up to and including this lesson.
    fn introduced_commands(&self, index: usize) -> BTreeSet<String> {
        let lessons = self.lessons[..=index].iter().filter_map(|entry| entry.lesson.as_ref());
        lessons.flat_map(|lesson| lesson.commands.iter().cloned()).collect()
    }

    /// Reads a course and returns the errors in each of its files. `folder` is used only in error messages.
    pub fn read(folder: &str, sources: &Sources) -> (Self, Vec<FileErrors>) {
        let folder = folder.trim_end_matches('/');
        let mut reader = Reader { folder, sources, errors: Vec::new() };
        let index = reader.file("course.toml", |file, top| {
            let course = course(file, top);
            Course { detours: strictness(file, top), ..course }
        });
        let mut course = index.unwrap_or_default();
        course.misconceptions = reader.optional_file("misconceptions.toml", |_, top| {
            tables_by_name(top, |table| Misconception { statement: languages(table) })
        });
        course.glossary = reader.optional_file("glossary.toml", glossary);
        for index in 0..course.lessons.len() {
            reader.lesson(&mut course, index);
        }
        (course, reader.errors)
    }

    /// Reads the list of lessons and the content of those in `folders`, which is much quicker than reading every lesson.
    /// It reports no errors, because most would concern the files that are left out.
    pub(crate) fn read_part(folders: &[&str], sources: &Sources) -> Self {
        let is_wanted = |path: &str| match path.split_once('/') {
            Some((folder, _)) => folders.contains(&folder),
            None => path == "course.toml",
        };
        let mut part = sources.clone();
        part.retain(|path, _| is_wanted(path));
        Self::read(".", &part).0
    }
}

struct Reader<'s> {
    folder: &'s str,
    sources: &'s Sources,
    errors: Vec<FileErrors>,
}

impl Reader<'_> {
    fn display_path(&self, path: &str) -> String {
        if self.folder.is_empty() { path.to_owned() } else { format!("{}/{path}", self.folder) }
    }

    /// Reads a required file.
    fn source(&mut self, path: &str) -> Option<String> {
        let text = self.sources.get(path).cloned();
        if text.is_none() {
            let problem = Problem::new((0, 0), "this file is missing or is not valid UTF-8");
            self.errors.push(FileErrors::new(&self.display_path(path), "", vec![problem]));
        }
        text
    }

    fn file<T>(&mut self, path: &str, read: impl FnOnce(&File, &Table) -> T) -> Option<T> {
        let text = self.source(path)?;
        self.ok_or_report(parse_file(&self.display_path(path), &text, read))
    }

    fn optional_file<T: Default>(&mut self, path: &str, read: impl FnOnce(&File, &Table) -> T) -> T {
        if self.sources.contains_key(path) { self.file(path, read).unwrap_or_default() } else { T::default() }
    }

    /// Reads every translation of a lesson. At least one must exist.
    fn translations(&mut self, folder: &str, lesson: &Lesson, glossary: &Glossary) -> Translations<Arc<LessonText>> {
        let path = |locale: Locale| format!("{folder}/{}.toml", locale.code());
        let mut locales: Vec<Locale> =
            Locale::all().filter(|locale| self.sources.contains_key(&path(*locale))).collect();
        if locales.is_empty() {
            locales.push(Locale::ENGLISH);
        }
        let mut translations = Translations::<Arc<LessonText>>::new();
        for locale in locales {
            let Some(text) = self.source(&path(locale)) else { continue };
            let display_path = self.display_path(&path(locale));
            let mut problems = check_glossary(&text, locale, glossary);
            if let Some(lesson_text) = self.ok_or_report(text::words(&display_path, &text, lesson, locale)) {
                // A recording counts hints, and it can be resumed in another language.
                if let Some((first, reference)) = translations.first_key_value() {
                    for ((id, step), other) in lesson_text.steps.iter().zip(reference.steps.values()) {
                        let (count, expected) = (step.hints.len(), other.hints.len());
                        if count != expected {
                            let message =
                                format!("step `{id}` has {count} hints here but {expected} in {}.toml", first.code());
                            let at = text.find(&format!("[step.{id}]")).unwrap_or(0);
                            problems.push(Problem::new((at, at), message));
                        }
                    }
                }
                translations.insert(locale, Arc::new(lesson_text));
            }
            if !problems.is_empty() {
                self.errors.push(FileErrors::new(&display_path, &text, problems));
            }
        }
        translations
    }

    fn ok_or_report<T>(&mut self, result: Result<T, FileErrors>) -> Option<T> {
        result.map_err(|errors| self.errors.push(errors)).ok()
    }

    fn lesson(&mut self, course: &mut Course, index: usize) {
        let entry = &course.lessons[index];
        let (folder, entry_id) = (entry.folder.clone(), entry.id.clone());
        if !self.sources.keys().any(|path| path.starts_with(&format!("{folder}/"))) {
            return;
        }
        let path = format!("{folder}/lesson.toml");
        let Some(text) = self.source(&path) else { return };
        let Some(mut lesson) = self.ok_or_report(lesson(&self.display_path(&path), &text)) else { return };
        let mut problems = Vec::new();
        if lesson.id != entry_id {
            let at = text.find("id").map_or((0, 0), |at| (at, at + 2));
            let message = format!("the lesson id is {:?} here but {entry_id:?} in course.toml", lesson.id);
            problems.push(Problem::new(at, message));
        }
        for (on_host, file) in std::mem::take(&mut lesson.start.files) {
            let local = file.name;
            let files = imported(self.sources, &format!("{folder}/{local}"), &on_host);
            if files.is_empty() {
                let message = format!("[files] {on_host:?}: {local} was not found in the lesson's folder");
                problems.push(Problem::new((0, 0), message));
            }
            lesson.start.files.extend(files);
        }
        check_options(&lesson, &course.misconceptions, &mut problems);
        if !problems.is_empty() {
            self.errors.push(FileErrors::new(&self.display_path(&path), &text, problems));
        }
        course.lessons[index].words = self.translations(&folder, &lesson, &course.glossary);
        course.lessons[index].lesson = Some(Arc::new(lesson));
        let untaught = check_introduced(course, index);
        if !untaught.is_empty() {
            self.errors.push(FileErrors::new(&self.display_path(&path), &text, untaught));
        }
    }
}

/// The file at `path`, or the files in that folder, each with its path on the hosts.
pub(super) fn imported(sources: &Sources, path: &str, on_host: &str) -> Vec<(String, ScenarioFile)> {
    let file = |(name, text): (&String, &String)| {
        let suffix = name.strip_prefix(path.trim_end_matches('/'))?;
        (suffix.is_empty() || suffix.starts_with('/'))
            .then(|| (format!("{on_host}{suffix}"), ScenarioFile::new(name, text.clone())))
    };
    sources.iter().filter_map(file).collect()
}

/// Checks that every option of a prediction except the correct one names a defined misconception.
fn check_options(lesson: &Lesson, misconceptions: &BTreeMap<String, Misconception>, problems: &mut Vec<Problem>) {
    for prediction in lesson.steps.iter().flat_map(|step| &step.predictions) {
        let correct = prediction.options.iter().filter(|option| option.misconception.is_none()).count();
        if correct != 1 {
            let message =
                format!("`{}` must have exactly one option without a `misconception`, found {correct}", prediction.id);
            problems.push(Problem::new(prediction.span, message).label("in this prediction"));
        }
        for name in prediction.options.iter().filter_map(|option| option.misconception.as_ref()) {
            if !misconceptions.contains_key(name) {
                let problem = Problem::new(prediction.span, format!("misconceptions.toml has no `{name}`"));
                problems.push(match nearest(name, misconceptions.keys().map(String::as_str)) {
                    Some(near) => problem.label("not defined").help(format!("did you mean `{near}`?")),
                    None => problem
                        .label("not defined")
                        .help(format!("add [{name}] to misconceptions.toml, with en = \"..\"")),
                });
            }
        }
    }
}

/// Reports commands that a step uses before any lesson has introduced them.
fn check_introduced(course: &Course, index: usize) -> Vec<Problem> {
    let (introduced, mut problems) = (course.introduced_commands(index), Vec::new());
    let Some(lesson) = &course.lessons[index].lesson else { return problems };
    for step in &lesson.steps {
        let mut used = BTreeSet::new();
        for line in step.suggested.iter().chain(&step.solution) {
            if let Ok(list) = parse_script(&line.filled_with("m1")) {
                collect_commands(&list, &mut used);
            }
        }
        for command in used.iter().filter(|command| !introduced.contains(**command)) {
            let message = format!("step `{}` uses `docker {command}`, which has not been introduced", step.id);
            let problem = Problem::new(step.span, message).label("in this step");
            problems.push(problem.help(format!("add \"docker {command}\" to this lesson's `commands`")));
        }
    }
    problems
}

/// Collects the Docker commands used in `list`.
fn collect_commands(list: &List, used: &mut BTreeSet<&'static str>) {
    for command in list.top_level().filter(|command| !command.is_compound()) {
        command.substitutions().into_iter().for_each(|list| collect_commands(list, used));
        used.extend(docker_command(command));
    }
}

/// The name of the docker subcommand that a command runs, such as `service ls`.
pub(super) fn docker_command(command: &Command) -> Option<&'static str> {
    let words: Vec<String> = command.literal_words().into_iter().map_while(|word| word.map(str::to_owned)).collect();
    let (_, arguments) = words.split_first().filter(|(program, _)| *program == "docker")?;
    docker::command_named(arguments).map(|(name, _)| name)
}

/// Reports words in `text` that the glossary disallows.
fn check_glossary(text: &str, locale: Locale, glossary: &Glossary) -> Vec<Problem> {
    let (lowercase, mut problems) = (text.to_lowercase(), Vec::new());
    // Spans assume that lowercasing preserves byte offsets, as it does for English and Russian.
    if lowercase.len() != text.len() {
        return problems;
    }
    for term in glossary.values() {
        let preferred = closest(&term.name, locale).map_or("", String::as_str);
        for pattern in term.avoid.iter().filter(|word| !word.is_empty()) {
            let word = pattern.trim_end_matches('*');
            for (at, _) in lowercase.match_indices(word) {
                let ends = pattern.ends_with('*') || !lowercase[at + word.len()..].starts_with(char::is_alphanumeric);
                if ends && !lowercase[..at].ends_with(char::is_alphanumeric) {
                    let problem = Problem::new((at, at + word.len()), format!("glossary.toml disallows `{word}`"));
                    problems.push(problem.help(format!("use `{preferred}`")));
                }
            }
        }
    }
    problems
}

fn course(file: &File, top: &Table) -> Course {
    check_format(file, top);
    let mut course = Course::default();
    for table in top.tables("lesson") {
        let needs = table.list_of_texts("needs");
        if let Some(id) = id(file, &table, "id = \"node-failure\"") {
            if course.lessons.iter().any(|entry| entry.id == id.text) {
                file.problem(Problem::new(id.span, format!("duplicate lesson id {:?}", id.text)).label("already used"));
            }
            for need in needs.iter().filter(|need| !course.lessons.iter().any(|entry| entry.id == need.text)) {
                let problem = Problem::new(need.span, format!("no earlier lesson has the id {:?}", need.text));
                file.problem(problem.label("not defined"));
            }
            course.lessons.push(Entry {
                folder: format!("{:02}-{}", course.lessons.len() + 1, id.text),
                id: id.text,
                lesson: None,
                words: BTreeMap::new(),
            });
        }
        table.done();
    }
    for table in top.tables("path") {
        let lessons = table.list_of_texts("lessons");
        for lesson in lessons.iter().filter(|lesson| !course.lessons.iter().any(|entry| entry.id == lesson.text)) {
            file.problem(Problem::new(lesson.span, format!("unknown lesson {:?}", lesson.text)).label("not defined"));
        }
        // A path is a guide for the course's authors, so it is only checked.
        if id(file, &table, "id = \"operator\"").is_some() {
            languages(&table);
        }
        table.done();
    }
    if let Some(table) = top.table("points") {
        let points_for =
            |key, default| table.number(key, 0, 1_000).and_then(|points| u32::try_from(points).ok()).unwrap_or(default);
        let default = Points::default();
        course.points = Points {
            step: points_for("step", default.step),
            assisted: points_for("assisted", default.assisted),
            prediction: points_for("prediction", default.prediction),
        };
        table.done();
    }
    course
}

/// Reads `detours`.
fn strictness(file: &File, top: &Table) -> Strictness {
    let Some(level) = top.text("detours") else { return Strictness::Warning };
    match level.text.as_str() {
        "strict" => Strictness::Strict,
        "error" => Strictness::Error,
        "warning" => Strictness::Warning,
        other => {
            let problem = Problem::new(level.span, format!("invalid value {other:?} for `detours`"));
            file.problem(problem.help("use \"warning\", \"error\" or \"strict\""));
            Strictness::Warning
        }
    }
}

/// Reads a text in one or more languages: `en = "..", ru = ".."`.
fn languages(table: &Table) -> Translations<String> {
    if !Locale::all().any(|locale| table.has(locale.code())) {
        table.missing("en", "en = \"..\", or the text in another language");
    }
    Locale::all().filter_map(|locale| Some((locale, table.text(locale.code())?.text))).collect()
}

/// Reads each top-level table, keyed by its name.
fn tables_by_name<T>(top: &Table, mut read: impl FnMut(&Table) -> T) -> BTreeMap<String, T> {
    let mut out = BTreeMap::new();
    for name in top.names() {
        if let Some(table) = top.table(&name) {
            let read = read(&table);
            table.done();
            out.insert(name, read);
        }
    }
    out
}

type Glossary = BTreeMap<String, Term>;

fn glossary(_: &File, top: &Table) -> Glossary {
    tables_by_name(top, |table| {
        let name = languages(table);
        let about = table.table("about").map(|about| {
            let texts = languages(&about);
            about.done();
            texts
        });
        let avoid = table.list_of_texts("avoid").into_iter().map(|word| word.text).collect();
        Term { name, about: about.unwrap_or_default(), avoid }
    })
}
