//! The built-in course and the user's own. Parsing every lesson's conditions would delay the first screen, so a lesson
//! is parsed when it is opened.

use super::protocol::Problem;
use super::replies::ListedLesson;
use crate::i18n::Locale;
use crate::lesson::grade::Score;
use crate::lesson::incident::{self, Catalogue};
use crate::lesson::{Claim, Course, Entry, FileErrors, Lesson, LessonText, Points, Sources};
use crate::session::Recording;
use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;

/// A course whose lessons are parsed when they are first needed.
struct LazyCourse {
    sources: Sources,
    /// The list of lessons, without their content.
    outline: Course,
    /// For each lesson, the course with only that lesson's content.
    parsed: Vec<OnceCell<Course>>,
}

impl LazyCourse {
    fn new(sources: Sources) -> Self {
        let outline = Course::read_part(&[], &sources);
        Self { parsed: vec![OnceCell::new(); outline.lessons.len()], sources, outline }
    }

    fn file(&self, entry: &Entry, stem: &str) -> Option<toml::Table> {
        self.sources.get(&format!("{}/{stem}.toml", entry.folder))?.parse().ok()
    }
}

/// As on the command line, the user's course takes precedence over the built-in one.
#[derive(Clone)]
pub struct Courses {
    custom: Option<Rc<LazyCourse>>,
    built_in: Rc<LazyCourse>,
}

pub struct Found<'a> {
    course: &'a Course,
    pub sources: &'a Sources,
    pub entry: &'a Entry,
    pub lesson: &'a Arc<Lesson>,
    pub words: &'a Arc<LessonText>,
    pub number: usize,
    pub points: Points,
    pub next: Option<&'a str>,
}

impl Courses {
    pub fn new(built_in: Sources) -> Self {
        Self { custom: None, built_in: Rc::new(LazyCourse::new(built_in)) }
    }

    pub fn has_custom(&self) -> bool {
        self.custom.is_some()
    }

    /// Returns the errors of a course that is only partly usable. A course without a usable lesson changes nothing.
    pub fn set_custom(&mut self, sources: Option<Sources>) -> Result<String, Problem> {
        let Some(mut sources) = sources else {
            self.custom = None;
            return Ok(String::new());
        };
        let (course, errors) = Course::read(".", &sources);
        let errors: String = errors.iter().map(FileErrors::render).collect();
        let is_broken = |entry: &Entry| entry.lesson.is_none() || entry.text(Locale::ENGLISH).is_none();
        if course.lessons.iter().all(is_broken) {
            return Err(Problem::new("bad_course", errors));
        }
        // Keeps broken lessons off the start page.
        for entry in course.lessons.iter().filter(|entry| is_broken(entry)) {
            sources.remove(&format!("{}/lesson.toml", entry.folder));
        }
        self.custom = Some(Rc::new(LazyCourse::new(sources)));
        Ok(errors)
    }

    /// The built-in causes of incidents, and those of the user's course.
    pub fn incidents(&self) -> Result<Catalogue, Problem> {
        let catalogue = Catalogue::read(self.custom.as_ref().map_or(&Sources::new(), |course| &course.sources));
        catalogue
            .map_err(|errors| Problem::new("bad_course", errors.iter().map(FileErrors::render).collect::<String>()))
    }

    /// Finds a lesson by number or id.
    pub fn find(&self, name: &str, locale: Locale) -> Option<Found<'_>> {
        let custom = self.custom.as_ref().filter(|course| course.outline.find(name).is_some());
        let course = custom.unwrap_or(&self.built_in);
        let (index, listed) = course.outline.find(name)?;
        let parsed = course.parsed[index].get_or_init(|| Course::read_part(&[&listed.folder], &course.sources));
        let (entry, later) = parsed.lessons[index..].split_first()?;
        let next = later.iter().find(|next| course.file(next, "lesson").is_some()).map(|next| next.id.as_str());
        let (lesson, words) = (entry.lesson.as_ref()?, entry.text(locale)?);
        Some(Found {
            course: parsed,
            sources: &course.sources,
            entry,
            lesson,
            words,
            number: index + 1,
            points: parsed.points,
            next,
        })
    }

    /// What `swarmlab grade` gives a recording with these courses. `None` if it cannot be graded.
    pub fn grade(&self, text: &str) -> Option<Score> {
        let recording = Recording::parse(text).ok()?;
        if incident::Request::of(&recording).is_some() {
            let course = self.custom.as_ref().unwrap_or(&self.built_in);
            return Score::of_recording(&course.outline, &course.sources, text);
        }
        let (_, claim) = Claim::of(&recording)?;
        let found = self.find(&claim.id, Locale::ENGLISH)?;
        Score::of_recording(found.course, found.sources, text)
    }

    /// The lessons that the start page lists.
    pub fn list(&self, locale: Locale) -> Vec<ListedLesson> {
        let course = self.custom.as_ref().unwrap_or(&self.built_in);
        let describe = |(index, entry): (usize, &Entry)| {
            let minutes = course.file(entry, "lesson")?.get("minutes")?.as_integer()?;
            let mut locales = [locale, Locale::ENGLISH].into_iter().chain(Locale::all());
            let title = locales.find_map(|locale| course.file(entry, locale.code())?.remove("title"))?;
            Some(ListedLesson { id: entry.id.clone(), number: index + 1, title: title.as_str()?.to_owned(), minutes })
        };
        course.outline.lessons.iter().enumerate().filter_map(describe).collect()
    }
}
