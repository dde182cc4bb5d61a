//! The start menu: grouped entries with a search.

#[cfg_attr(not(feature = "native"), allow(dead_code, reason = "the browser has its own start page"))]
mod saved;

#[cfg(feature = "native")]
pub(crate) use saved::SavedItem;

use super::canvas::{Canvas, Direction, DrawResult, Subject, fitting};
use super::config::Config;
use super::experiment::SEEDS;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::keymap::{self, Action, Keymap, SEEDS_KEY};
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

/// A lab that can be opened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Choice {
    /// A new swarm of three managers and three workers.
    Sandbox,
    /// New hosts that are not in a swarm.
    Machines,
    /// A scenario or a recording.
    File(PathBuf),
    /// A lesson, by its number from 1.
    Lesson(usize),
}

/// An item of the start menu.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MenuItem {
    /// A new lab, a file or a lesson.
    Open(Choice),
    /// The questions about scheduling policies.
    PolicyLab,
    /// A generated incident of this level.
    Incident(u8),
    /// A swarm whose service is already under traffic.
    Traffic,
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

/// An item with its labels.
#[derive(Clone, Debug)]
struct Entry {
    item: MenuItem,
    /// The heading under which it is listed.
    group: String,
    title: String,
    description: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Page {
    Start,
    Questions,
}

/// The start menu.
#[derive(Clone, Debug)]
pub struct Welcome {
    labels: &'static Messages,
    theme: Theme,
    keymap: Keymap,
    page: Page,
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

impl Welcome {
    /// Creates a menu with the built-in entries and the given ones.
    pub fn new(config: &Config, given: MenuEntries) -> Self {
        let labels = config.words;
        let mut entries = Vec::new();
        let mut add = |group: Text, item: MenuItem, title: &str, description: String| {
            entries.push(Entry { item, group: labels.render(&group), title: title.to_owned(), description });
        };
        let file = |path: &PathBuf| MenuItem::Open(Choice::File(path.clone()));
        let stem = |path: &PathBuf| path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        add(t!(menu_group_start), MenuItem::Open(Choice::Sandbox), labels.sandbox, String::new());
        add(t!(menu_group_start), MenuItem::Open(Choice::Machines), labels.machines, String::new());
        if let Some(path) = &given.last {
            add(t!(menu_group_start), file(path), labels.last_lab, String::new());
        }
        add(t!(menu_group_start), MenuItem::PolicyLab, &labels.render(&t!(scheduler_menu)), String::new());
        for (number, title) in given.lessons {
            let item = MenuItem::Open(Choice::Lesson(number));
            add(t!(menu_group_lessons), item, &format!("{number:>2} {title}"), String::new());
        }
        for path in &given.recordings {
            add(t!(menu_group_recordings), file(path), &stem(path), String::new());
        }
        for (path, description) in given.scenarios {
            add(t!(menu_group_scenarios), file(&path), &stem(&path), description);
        }
        Self::with_entries(config, Page::Start, entries)
    }

    /// The menu of the Policy lab. It chooses [`MenuItem::PolicyLab`] when the user goes back. The question
    /// of the scenario `last` is selected.
    pub(crate) fn questions(config: &Config, last: Option<&Path>) -> Self {
        let selected = Question::all().iter().position(|question| last == Some(Path::new(question.scenario)));
        let entries = Question::all().map(|question| Entry {
            item: MenuItem::Open(Choice::File(question.scenario.into())),
            group: config.words.render(&t!(question_group)),
            title: config.words.render(&question.title),
            description: config.words.render(&question.sides),
        });
        Self { selected: selected.unwrap_or(0), ..Self::with_entries(config, Page::Questions, entries.into()) }
    }

    fn with_entries(config: &Config, page: Page, entries: Vec<Entry>) -> Self {
        let keymap = config.keymap.clone();
        Self { labels: config.words, theme: config.theme, keymap, page, entries, selected: 0, query: None }
    }

    /// The title, the introduction, and the keys in a long and a short form.
    fn texts(&self) -> (Text, Text, [Text; 2]) {
        match self.page {
            Page::Start => (self.labels.welcome.into(), self.labels.about.into(), [t!(menu_keys), t!(menu_keys_short)]),
            Page::Questions => {
                let about = t!(question_about, key = SEEDS_KEY, count = SEEDS.count());
                (t!(scheduler_menu), about, [t!(question_keys), t!(question_keys)])
            }
        }
    }

    /// Adds an entry for each level of incident, before the recordings and scenarios.
    #[must_use]
    pub fn with_incidents(mut self) -> Self {
        let labels = self.labels;
        let entry = |level: u8| Entry {
            item: MenuItem::Incident(level),
            group: labels.render(&t!(incident_menu_group)),
            title: labels.render(&t!(incident_menu, level)),
            description: labels.render(&t!(incident_menu_about, causes = level)),
        };
        let precedes = |entry: &Entry| matches!(entry.item, MenuItem::PolicyLab | MenuItem::Open(Choice::Lesson(_)));
        let at = self.entries.iter().rposition(precedes).map_or(0, |last| last + 1);
        self.entries.splice(at..at, (1..=MAX_LEVEL).map(entry));
        self
    }

    /// The entries that contain every word of the search.
    fn found(&self) -> Vec<&Entry> {
        let words = || self.query.iter().flat_map(|query| query.split_whitespace());
        let has_all = |entry: &&Entry| {
            let texts = [&entry.title, &entry.description, &entry.group];
            words().all(|word| texts.iter().any(|text| matches(text, word).next().is_some()))
        };
        self.entries.iter().filter(has_all).collect()
    }

    /// Handles a key. Breaks with the chosen item, or with `None` if the user quits.
    pub fn press(&mut self, key: &KeyEvent, _size: Rect) -> ControlFlow<Option<MenuItem>> {
        let key = &super::input::without_altgr(key);
        if keymap::name(key).as_deref() == Some("ctrl-c") && self.query.is_none() {
            return Break(None);
        }
        if self.edit_query(key) {
            self.selected = 0;
            return Continue(());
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
            Some(Action::Open) => return found.get(at).map_or(Continue(()), |entry| Break(Some(entry.item.clone()))),
            Some(Action::Back) if self.page == Page::Questions => return Break(Some(MenuItem::PolicyLab)),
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
            let Entry { group, title, description, .. } = found[*index];
            if *is_heading {
                let count = found.iter().filter(|entry| entry.group == *group).count();
                canvas.row(list, number, &[(&format!(" {group} ({count})"), StyleRole::Key)]);
                continue;
            }
            let (gap, role) = if description.is_empty() { ("", StyleRole::Plain) } else { ("  ", StyleRole::Strong) };
            let plain = StyleRole::Plain;
            canvas.row(list, number, &[(INDENT, plain), (title, role), (gap, plain), (description, StyleRole::Quiet)]);
            canvas.subject(row(list, number), subject(*index));
        }
        let hidden = |rows: &[(usize, bool)]| rows.iter().filter(|(_, is_heading)| !is_heading).count();
        let [up, down] = self.theme.symbols().scroll;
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
