//! Lists lessons and finds one in the local or the built-in course.

use crate::command::{lesson, saving};
use crate::i18n::Locale;
use crate::lesson::progress::State;
use crate::lesson::{Course, Entry, FileErrors, Guide, Lesson, LessonPresenter, LessonText, Notice, Points, Sources};
use std::io::{BufRead, IsTerminal};
use std::sync::Arc;

/// A lesson that is ready to be opened.
pub struct Selected {
    pub sources: Sources,
    pub entry: Entry,
    pub lesson: Arc<Lesson>,
    pub number: usize,
    pub points: Points,
    /// The argument of `swarmlab learn` that opens this lesson.
    pub name: String,
    /// The same for the next lesson.
    pub next: Option<String>,
    pub next_id: Option<String>,
    words: Arc<LessonText>,
}

impl Selected {
    /// Finds a lesson by number or id.
    pub fn find(name: &str, locale: Locale) -> Result<Self, String> {
        let (display_name, sources) = lesson::containing(name);
        let is_built_in = sources == lesson::built_in();
        let (course, errors) =
            if is_built_in { (read_built_in(name, &sources), Vec::new()) } else { read(&display_name, &sources)? };
        let (index, entry) = course
            .find(name)
            .ok_or_else(|| format!("unknown lesson {name:?}; run `swarmlab learn` to list the lessons"))?;
        let lesson_errors = errors.iter().filter(|errors| errors.path.contains(&entry.folder));
        let lesson_errors: String = lesson_errors.map(FileErrors::render).collect();
        let (Some(lesson), Some(words)) = (entry.lesson.clone(), entry.text(locale).cloned()) else {
            return Err(format!(
                "{lesson_errors}cannot open {display_name}/{}: its files are missing or invalid",
                entry.folder
            ));
        };
        // An invalid translation falls back to another language, and its author needs to know why.
        err!("{lesson_errors}");
        // A local course can shadow the numbers of built-in lessons.
        let name_of = |index: usize| {
            let (id, number) = (&course.lessons[index].id, (index + 1).to_string());
            if lesson::containing(&number).1 == sources { number } else { id.clone() }
        };
        let opens = |next: &usize| is_built_in || course.lessons[*next].lesson.is_some();
        let next = (index + 1..course.lessons.len()).find(opens);
        let next_id = next.map(|next| course.lessons[next].id.clone());
        let next = next.map(name_of);
        let (name, points) = (name_of(index), course.points);
        Ok(Self { name, next, next_id, number: index + 1, points, entry: entry.clone(), lesson, words, sources })
    }

    pub fn presenter(&self, guide: Guide, locale: Locale) -> LessonPresenter {
        let mut presenter = LessonPresenter::new(guide, self.words.clone(), locale, self.number);
        presenter.read_course_files(&self.entry, &self.sources);
        if self.next.is_none() {
            presenter.ends_course();
        }
        presenter
    }
}

/// The built-in course with the content of one lesson. The others are known to be valid.
fn read_built_in(name: &str, sources: &Sources) -> Course {
    let outline = Course::read_part(&[], sources);
    match outline.find(name) {
        Some((_, entry)) => Course::read_part(&[&entry.folder], sources),
        None => outline,
    }
}

/// Reads a course. Errors are fatal only if they leave no lesson list.
fn read(display_name: &str, sources: &Sources) -> Result<(Course, Vec<FileErrors>), String> {
    let (course, errors) = Course::read(display_name, sources);
    match errors.first() {
        Some(errors) if course.lessons.is_empty() => Err(errors.render()),
        _ => Ok((course, errors)),
    }
}

/// The number, id and title of each lesson for the start menu.
pub fn titles(locale: Locale) -> Vec<(usize, String, String)> {
    let (_, sources) = lesson::shipped();
    scan_titles(&sources, locale).map(|(number, id, title)| (number, id.to_owned(), title)).collect()
}

/// Each lesson's number, id and title. Parsing the whole course would delay the start menu.
fn scan_titles(sources: &Sources, locale: Locale) -> impl Iterator<Item = (usize, &str, String)> {
    #[derive(serde::Deserialize)]
    struct Title {
        title: String,
    }
    sources.keys().filter_map(move |path| {
        let folder = path.strip_suffix("/lesson.toml")?;
        let mut locales = [locale, Locale::ENGLISH].into_iter().chain(Locale::all());
        let text = locales.find_map(|locale| sources.get(&format!("{folder}/{}.toml", locale.code())))?;
        let line = text.lines().find(|line| line.starts_with("title"))?;
        let (number, id) = folder.split_once('-')?;
        Some((number.parse().ok()?, id, toml::from_str::<Title>(line).ok()?.title))
    })
}

/// Prints the lessons with a student's progress, or with everyone's. At a terminal, also asks which one to open.
pub fn choose(student: Option<&str>, locale: Locale) -> Result<Option<String>, String> {
    let (display_name, sources) = lesson::shipped();
    let (course, _) = read(&display_name, &sources)?;
    let store = saving::store(None);
    let listing = store.list(None);
    saving::report_damage(&listing, locale);
    let recorded = saving::recorded_progress().map_err(|problem| errln!("{}", problem.render(locale)));
    let progress = listing.progress(recorded.unwrap_or_default(), student);
    outln!("{}\n", Notice::List.render(locale));
    let mut listed = Vec::new();
    for (number, entry) in (1..).zip(&course.lessons) {
        let (Some(lesson), Some(words)) = (&entry.lesson, entry.text(locale)) else { continue };
        let (state, outdated) = progress.of(lesson);
        let row = format!("{number:>3}  {:<44} {}", words.title, Notice::Progress(state, outdated).render(locale));
        outln!("{}", row.trim_end());
        listed.push((state, &entry.id, format!("{number}. {}", words.title)));
    }
    let built_in = lesson::built_in();
    let others: Vec<_> = scan_titles(&built_in, locale).filter(|(_, id, _)| course.find(id).is_none()).collect();
    if !others.is_empty() {
        outln!("\n{}\n", Notice::BuiltInList.render(locale));
        others.iter().for_each(|(_, id, title)| outln!("  {id:<16} {title}"));
    }
    if let Some(others) = student.and_then(|student| store.work_of_others(student)) {
        outln!("\n{}", others.render(locale));
    }
    if !std::io::stdin().is_terminal() {
        outln!("\n{}", Notice::Usage.render(locale));
        return Ok(None);
    }
    let first = |wanted: State| listed.iter().find(|(state, ..)| *state == wanted);
    let Some((_, suggested, title)) = first(State::Started).or_else(|| first(State::New)).or(listed.first()) else {
        return Ok(None);
    };
    outln!("\n{}", Notice::Prompt(title).render(locale));
    for line in std::io::stdin().lock().lines().map_while(Result::ok) {
        let name = if line.trim().is_empty() { suggested.as_str() } else { line.trim() };
        if course.find(name).is_some() || others.iter().any(|(_, id, _)| *id == name) {
            return Ok(Some(name.to_owned()));
        }
        outln!("{}", Notice::Unknown(name).render(locale));
    }
    Ok(None)
}
