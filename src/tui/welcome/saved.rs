//! The parts of the start menu that only the program has: built-in scenarios, progress in the course, and saved work.

use super::{List, MenuItem, Section, Target, Welcome, file, stem};
use crate::i18n::{Text, t};
use crate::lesson::Notice;
use crate::lesson::progress::State;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// A saved attempt or lab.
pub(crate) struct SavedItem {
    pub path: PathBuf,
    pub is_attempt: bool,
    /// May be empty for a lab.
    pub title: String,
    pub description: Text,
}

impl Welcome {
    /// Shows the state of each lesson, by its number. The lesson to do `next` comes first once the course is begun.
    pub(crate) fn with_progress(mut self, states: &[(usize, State)], next: Option<(usize, &str)>) -> Self {
        let labels = self.labels;
        for (number, state) in states {
            let target = Target::Item(MenuItem::Lesson(*number));
            for entry in self.entries.iter_mut().filter(|entry| entry.target == target) {
                entry.description = Notice::Progress(*state, false).render(labels.locale());
            }
        }
        let Some((number, title)) = next else { return self };
        let item = MenuItem::Lesson(number);
        if states.iter().all(|(_, state)| *state == State::New) {
            self.add(Section::FirstLesson, item, t!(menu_course_start, number, title), "");
        } else {
            self.add(Section::Continue, item, t!(menu_course_continue, number, title), "");
        }
        self
    }

    /// Offers to type an id, if any `students` have saved work. `present` is `None` until an id has been asked for.
    pub(crate) fn with_students(mut self, present: Option<&str>, students: &BTreeSet<&str>) -> Self {
        if students.is_empty() {
            return self;
        }
        let (section, title, about) = match present {
            None => (Section::Continue, t!(menu_student_enter), Text::default()),
            Some("") => (Section::More, t!(menu_student_enter), Text::default()),
            Some(student) if students.contains(student) => {
                (Section::More, t!(menu_student_is, student), t!(menu_student_change))
            }
            Some(student) => (Section::More, t!(menu_student_is, student), t!(menu_student_new)),
        };
        self.add(section, MenuItem::Student, title, about);
        for student in students.iter().copied().filter(|student| Some(*student) != present) {
            self.add(Section::Attempts, MenuItem::Student, t!(menu_student_work, student), t!(menu_student_work_about));
        }
        self
    }

    /// Offers the presentations of the three stories, and the swarm under traffic.
    pub(crate) fn with_demonstrations(mut self) -> Self {
        let stories = [
            ("demo-node-failure", t!(menu_story_node)),
            ("demo-quorum-loss", t!(menu_story_quorum)),
            ("demo-rollback", t!(menu_story_rollback)),
        ];
        for (number, (name, title)) in (1..).zip(stories) {
            self.add(Section::Watch, file(name), format!("{number} {}", self.labels.render(&title)), "");
        }
        self.add(Section::Traffic, MenuItem::Traffic, t!(first_minute_menu), "");
        self
    }

    /// Selects the first entry of a file, on its page.
    pub(crate) fn select_file(&mut self, path: &Path) {
        let target = Target::Item(file(path));
        let Some(entry) = self.entries.iter().find(|entry| entry.target == target) else { return };
        self.page = entry.section.page();
        self.selected = self.found().iter().position(|entry| entry.target == target).unwrap_or(0);
    }

    /// Lists a scenario under the heading `topic`.
    pub(crate) fn add_scenario(&mut self, topic: &str, path: &Path, about: String) {
        self.add(Section::Scenarios, file(path), stem(path), about).group = topic.to_owned();
    }

    /// Lists saved work. The first page counts the `damaged` items among it, so that they are noticed.
    pub(crate) fn with_saved(mut self, items: Vec<SavedItem>, damaged: usize) -> Self {
        for item in items {
            let section = if item.is_attempt { Section::Attempts } else { Section::Labs };
            let title = if item.title.is_empty() { t!(menu_saved_lab) } else { item.title.into() };
            self.add(section, file(item.path), title, item.description);
        }
        if damaged > 0
            && let Some(entry) = self.entries.iter_mut().find(|entry| entry.target == Target::List(List::Saved))
        {
            entry.description = self.labels.render(&t!(menu_damaged_count, count = damaged));
        }
        self
    }
}
