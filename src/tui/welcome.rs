//! The start menu: one screen of entries, lists behind some of them, and a search through all.

#[cfg_attr(not(feature = "native"), allow(dead_code, reason = "the browser has its own start page"))]
mod saved;
mod sections;

#[cfg(feature = "native")]
pub(crate) use saved::SavedItem;

use self::sections::{List, Section};
use super::canvas::{Canvas, Direction, DrawResult, Subject, fitting};
use super::config::Config;
use super::experiment::SEEDS;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::keymap::{self, Action, Keymap};
use super::messages::Messages;
use super::questions::Question;
use super::search::matches;
use super::table::{below, row};
use super::text::wrap_line;
use super::theme::{StyleRole, Theme};
use crate::i18n::{Text, t};
use crate::lesson::incident::MAX_LEVEL;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::ops::ControlFlow::{self, Break, Continue};
use std::path::{Path, PathBuf};
use unicode_width::UnicodeWidthStr;

/// An item of the start menu.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MenuItem {
    /// A new swarm of three managers and three workers.
    Sandbox,
    /// New hosts that are not in a swarm.
    Machines,
    /// A scenario or a recording.
    File(PathBuf),
    /// A lesson, by its number from 1.
    Lesson(usize),
    /// The questions about scheduling policies.
    PolicyLab,
    /// A generated incident of this level.
    Incident(u8),
    /// A swarm whose service is already under traffic.
    Traffic,
    /// The question for a student's id, which unlocks their saved work.
    Student,
}

/// The menu entries other than new labs.
#[derive(Clone, Debug, Default)]
pub struct MenuEntries {
    /// The last session.
    pub last: Option<PathBuf>,
    /// The lessons: number and title.
    pub lessons: Vec<(usize, String)>,
    /// Recordings.
    pub recordings: Vec<PathBuf>,
    /// Scenarios, with their descriptions.
    pub scenarios: Vec<(PathBuf, String)>,
}

/// What an entry leads to.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Target {
    Item(MenuItem),
    List(List),
}

/// A row of the menu.
#[derive(Clone, Debug)]
struct Entry {
    target: Target,
    section: Section,
    /// The heading under which it is listed.
    group: String,
    title: String,
    description: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Page {
    Start,
    List(List),
    Questions,
}

/// The start menu.
#[derive(Clone, Debug)]
pub struct Welcome {
    labels: &'static Messages,
    theme: Theme,
    keymap: Keymap,
    page: Page,
    /// The entries of all pages, in the order of their sections.
    entries: Vec<Entry>,
    /// The index of the selection among the entries that match the search.
    selected: usize,
    /// The search text, while a search is open.
    query: Option<String>,
}

/// Maximum width of the menu.
const MAX_WIDTH: u16 = 110;

/// The indentation of the entries under their heading.
const INDENT: &str = "   ";

/// Below this height, only the list is shown.
const SHORT_HEIGHT: u16 = 14;

/// Entries per page.
const PAGE: usize = 10;

fn file(path: impl Into<PathBuf>) -> MenuItem {
    MenuItem::File(path.into())
}

fn stem(path: &Path) -> String {
    path.file_stem().unwrap_or_default().to_string_lossy().into_owned()
}

impl Welcome {
    /// Creates a menu with the built-in entries and the given ones.
    pub fn new(config: &Config, given: MenuEntries) -> Self {
        let labels = config.words;
        let mut menu = Self::empty(config, Page::Start);
        menu.add(Section::Try, MenuItem::Sandbox, labels.sandbox, "");
        menu.add(Section::Try, MenuItem::Machines, labels.machines, "");
        menu.add(Section::Try, MenuItem::PolicyLab, t!(scheduler_menu), "");
        if let Some(path) = given.last {
            menu.add(Section::More, file(path), labels.last_lab, "");
        }
        for (number, title) in given.lessons {
            menu.add(Section::Lessons, MenuItem::Lesson(number), format!("{number:>2} {title}"), "");
        }
        for path in &given.recordings {
            menu.add(Section::Recordings, file(path), stem(path), "");
        }
        for (path, description) in given.scenarios {
            menu.add(Section::Scenarios, file(&path), stem(&path), description);
        }
        menu
    }

    /// Appends an item to a section. The first item of a list also adds the entry that opens the list.
    fn add(&mut self, section: Section, item: MenuItem, title: impl Into<Text>, about: impl Into<Text>) -> &mut Entry {
        if let Page::List(list) = section.page()
            && self.entries.iter().all(|entry| entry.target != Target::List(list))
        {
            self.insert(list.section(), Target::List(list), &list.title(), &Text::default());
        }
        self.insert(section, Target::Item(item), &title.into(), &about.into())
    }

    fn insert(&mut self, section: Section, target: Target, title: &Text, description: &Text) -> &mut Entry {
        let [group, title, description] = [&section.heading(), title, description].map(|it| self.labels.render(it));
        let at = self.entries.partition_point(|entry| entry.section <= section);
        self.entries.insert(at, Entry { target, section, group, title, description });
        &mut self.entries[at]
    }

    /// The menu of the Policy lab. It chooses [`MenuItem::PolicyLab`] when the user goes back. The question
    /// of the scenario `last` is selected.
    pub(crate) fn questions(config: &Config, last: Option<&Path>) -> Self {
        let selected = Question::all().iter().position(|question| last == Some(Path::new(question.scenario)));
        let mut menu = Self { selected: selected.unwrap_or(0), ..Self::empty(config, Page::Questions) };
        for question in Question::all() {
            menu.add(Section::Questions, file(question.scenario), question.title, question.sides);
        }
        menu
    }

    fn empty(config: &Config, page: Page) -> Self {
        let keymap = config.keymap.clone();
        Self { labels: config.words, theme: config.theme, keymap, page, entries: Vec::new(), selected: 0, query: None }
    }

    /// The title, the introduction, and the keys in a long and a short form.
    fn texts(&self) -> (Text, Text, [Text; 2]) {
        match self.page {
            Page::Start => (self.labels.welcome.into(), self.labels.about.into(), [t!(menu_keys), t!(menu_keys_short)]),
            Page::List(list) => (list.title(), list.about(), [t!(menu_list_keys), t!(question_keys)]),
            Page::Questions => {
                let about = t!(question_about, key = self.keymap.key_of(Action::Seeds), count = SEEDS.count());
                (t!(scheduler_menu), about, [t!(question_keys), t!(question_keys)])
            }
        }
    }

    /// Adds an entry for each level of incident.
    #[must_use]
    pub fn with_incidents(mut self) -> Self {
        for level in 1..=MAX_LEVEL {
            let about = t!(incident_menu_about, causes = level);
            self.add(Section::Incidents, MenuItem::Incident(level), t!(incident_menu, level), about);
        }
        self
    }

    /// The entries of the page. During a search, they are the items of all pages that contain every word of it.
    fn found(&self) -> Vec<&Entry> {
        let words: Vec<&str> = self.query.iter().flat_map(|query| query.split_whitespace()).collect();
        if words.is_empty() {
            return self.entries.iter().filter(|entry| entry.section.page() == self.page).collect();
        }
        let items = self.entries.iter().filter(|entry| matches!(entry.target, Target::Item(_)));
        let mut found: Vec<&Entry> =
            items.filter(|entry| words.iter().all(|word| self.mentions(entry, word))).collect();
        found.sort_by_key(|entry| entry.section.page() != self.page);
        found
    }

    fn mentions(&self, entry: &Entry, word: &str) -> bool {
        let section = self.labels.render(&entry.section.heading());
        [&entry.title, &entry.description, &entry.group, &section]
            .iter()
            .any(|text| matches(text, word).next().is_some())
    }

    /// The story that a digit on the first page stands for.
    fn story(&self, key: &KeyEvent) -> Option<Target> {
        let (Page::Start, KeyCode::Char(digit)) = (self.page, key.code) else { return None };
        let mut stories = self.entries.iter().filter(|entry| entry.section == Section::Watch);
        Some(stories.nth(digit.to_digit(10)?.checked_sub(1)? as usize)?.target.clone())
    }

    fn open(&mut self, target: Target) -> ControlFlow<Option<MenuItem>> {
        match target {
            Target::Item(item) => return Break(Some(item)),
            Target::List(list) => self.page = Page::List(list),
        }
        self.selected = 0;
        self.query = None;
        Continue(())
    }

    fn go_back(&mut self) -> ControlFlow<Option<MenuItem>> {
        match self.page {
            Page::Start => {}
            Page::Questions => return Break(Some(MenuItem::PolicyLab)),
            Page::List(list) => {
                self.page = Page::Start;
                self.selected = self.found().iter().position(|entry| entry.target == Target::List(list)).unwrap_or(0);
            }
        }
        Continue(())
    }

    /// Handles a key. Breaks with the chosen item, or with `None` if the user quits.
    pub fn press(&mut self, key: &KeyEvent, _size: Rect) -> ControlFlow<Option<MenuItem>> {
        let key = &super::input::without_layout(key);
        if keymap::name(key).as_deref() == Some("ctrl-c") && self.query.is_none() {
            return Break(None);
        }
        if self.edit_query(key) {
            self.selected = 0;
            return Continue(());
        }
        if let Some(story) = self.story(key) {
            return self.open(story);
        }
        let found = self.found();
        let (at, last) = (self.selected, found.len().saturating_sub(1));
        let mut group_starts = (0..found.len()).filter(|at| *at == 0 || found[*at].group != found[at - 1].group);
        let selected = match self.keymap.action(key) {
            Some(Action::Move(Direction::Up | Direction::Left)) if at == 0 => last,
            Some(Action::Move(Direction::Up | Direction::Left)) => at - 1,
            Some(Action::Move(Direction::Down | Direction::Right)) if at == last => 0,
            Some(Action::Move(Direction::Down | Direction::Right)) => at + 1,
            Some(Action::Move(Direction::PageUp)) => at.saturating_sub(PAGE),
            Some(Action::Move(Direction::PageDown)) => (at + PAGE).min(last),
            Some(Action::Move(Direction::First)) => 0,
            Some(Action::Move(Direction::Last) | Action::Now) => last,
            Some(Action::NextPane) if key.code == KeyCode::BackTab => {
                group_starts.rfind(|start| *start < at).unwrap_or(0)
            }
            Some(Action::NextPane) => group_starts.find(|start| *start > at).unwrap_or(0),
            Some(Action::Open) if at < found.len() => return self.open(found[at].target.clone()),
            Some(Action::Back) => return self.go_back(),
            Some(Action::Quit) => return Break(None),
            _ => at,
        };
        self.selected = selected;
        Continue(())
    }

    /// Opens, edits or closes the search. Returns whether the key was consumed.
    fn edit_query(&mut self, key: &KeyEvent) -> bool {
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        match (&mut self.query, key.code) {
            (None, _) if self.keymap.action(key) == Some(Action::Find) => self.query = Some(String::new()),
            (Some(query), KeyCode::Char(letter)) if !control => query.push(letter),
            (Some(query), KeyCode::Backspace) if !query.is_empty() => _ = query.pop(),
            (Some(_), KeyCode::Backspace | KeyCode::Esc | KeyCode::Char('c' | 'u')) => self.query = None,
            _ => return false,
        }
        true
    }

    /// Draws the selected entry's description below the list if it does not fit in its row. Returns the area left for
    /// the list.
    fn draw_description(canvas: &mut Canvas<'_>, area: Rect, entry: &Entry) -> Rect {
        let width = usize::from(area.width);
        if area.height < SHORT_HEIGHT || entry.title.width() + entry.description.width() + INDENT.len() + 2 <= width {
            return area;
        }
        let lines = wrap_line(&entry.description, width.saturating_sub(2));
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 3);
        let rect = Rect { y: area.bottom() - height, height, ..area };
        for (row, line) in (0..height).zip(&lines) {
            canvas.row(rect, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
        }
        Rect { height: area.height - height - 1, ..area }
    }

    /// Draws the menu.
    pub fn draw(&self, buffer: &mut Buffer) -> DrawResult {
        let (area, labels) = (buffer.area, self.labels);
        let selected = subject(self.selected);
        let mut canvas = Canvas::new(buffer, self.theme, Some(&selected));
        let width = area.width.min(MAX_WIDTH);
        let rect = Rect { x: area.x + (area.width - width) / 2, width, ..area };
        let (title, about, keys) = self.texts();
        let inside = canvas.pane(rect, &[(&labels.render(&title), StyleRole::Strong)], true);
        // Omit the introduction on a short terminal.
        let mut lines = wrap_line(&labels.render(&about), usize::from(inside.width.saturating_sub(2)));
        if inside.height < SHORT_HEIGHT {
            lines.clear();
        }
        let intro_rows = u16::try_from(lines.len()).unwrap_or(0);
        for (row, line) in (0..intro_rows).zip(&lines) {
            canvas.row(inside, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
        }
        if let Some(query) = &self.query {
            let label = format!(" {} ", labels.render(&t!(menu_search)));
            let x = canvas.row(inside, intro_rows, &[(&label, StyleRole::Key), (query, StyleRole::Plain)]);
            canvas.set_cursor(x, inside.y + intro_rows);
        } else {
            let keys = keys.map(|keys| format!(" {}", labels.render(&keys)));
            canvas.row(inside, intro_rows, &[(&fitting(keys, inside.width), StyleRole::Quiet)]);
        }
        let (list, found) = (below(inside, intro_rows + 2), self.found());
        match found.get(self.selected) {
            Some(entry) => {
                let list = Self::draw_description(&mut canvas, list, entry);
                self.draw_list(&mut canvas, list, &found);
            }
            None => {
                let text = labels.render(&t!(search_no_match, query = self.query.as_deref().unwrap_or_default()));
                canvas.row(list, 0, &[(" ", StyleRole::Plain), (&text, StyleRole::Quiet)]);
            }
        }
        canvas.drawn()
    }

    /// Draws the entries under their headings, scrolled to the selection, and counts those out of view.
    fn draw_list(&self, canvas: &mut Canvas<'_>, list: Rect, found: &[&Entry]) {
        // The index of an entry, and whether the row is the heading above it.
        let mut rows: Vec<(usize, bool)> = Vec::new();
        for (index, entry) in found.iter().enumerate() {
            rows.extend((index == 0 || entry.group != found[index - 1].group).then_some((index, true)));
            rows.push((index, false));
        }
        let height = usize::from(list.height);
        let selected = rows.iter().position(|row| *row == (self.selected, false)).unwrap_or(0);
        let first = selected.saturating_sub(height / 2).min(rows.len().saturating_sub(height));
        let end = (first + height).min(rows.len());
        for (number, (index, is_heading)) in (0..).zip(&rows[first..end]) {
            let Entry { target, group, title, description, .. } = found[*index];
            if *is_heading {
                canvas.row(list, number, &[(&format!(" {group}"), StyleRole::Key)]);
                continue;
            }
            let title = &match *target {
                Target::Item(_) => title.clone(),
                Target::List(list) => {
                    let count = self.entries.iter().filter(|entry| entry.section.page() == Page::List(list)).count();
                    format!("{title} ({count}) >")
                }
            };
            let (gap, role) = if description.is_empty() { ("", StyleRole::Plain) } else { ("  ", StyleRole::Strong) };
            let plain = StyleRole::Plain;
            canvas.row(list, number, &[(INDENT, plain), (title, role), (gap, plain), (description, StyleRole::Quiet)]);
            canvas.subject(row(list, number), subject(*index));
        }
        let hidden = |rows: &[(usize, bool)]| rows.iter().filter(|(_, is_heading)| !is_heading).count();
        let [up, down] = self.theme.glyphs.scroll;
        let (above, beneath) = (hidden(&rows[..first]), hidden(&rows[end..]));
        for (arrow, count, y) in [(up, above, list.y.saturating_sub(1)), (down, beneath, list.bottom())] {
            if count > 0 {
                let more = format!(" {arrow} {} ", self.labels.render(&t!(ui_more_items, count)));
                canvas.centred(Rect { y, ..list }, &more, StyleRole::Key);
            }
        }
    }
}

fn subject(number: usize) -> Subject {
    Subject::Other(number.to_string().into())
}
