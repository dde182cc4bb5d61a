//! The start menu.

use super::canvas::{Canvas, Direction, DrawResult, Subject, nearest_item};
use super::config::Config;
use super::input::KeyEvent;
use super::keymap::{Action, Keymap};
use super::messages::Messages;
use super::popup::wrap_line;
use super::table::below;
use super::theme::{StyleRole, Theme};
use crate::i18n::t;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::ops::ControlFlow::{self, Break, Continue};
use std::path::PathBuf;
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
    /// A swarm with sample services, shown in the Scheduler view.
    PolicyLab,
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

/// The start menu.
#[derive(Clone, Debug)]
pub struct Welcome {
    labels: &'static Messages,
    theme: Theme,
    keymap: Keymap,
    /// The entries, as (choice, title, description, kind).
    choices: Vec<(MenuItem, String, String, &'static str)>,
    selected: Subject,
}

/// Maximum width of the menu.
const MAX_WIDTH: u16 = 110;

/// Width of the kind column.
const KIND_WIDTH: usize = 12;

/// Below this height, only the list is shown.
const SHORT_HEIGHT: u16 = 14;

fn subject(number: usize) -> Subject {
    Subject::Other(number.to_string().into())
}

impl Welcome {
    /// Creates a menu with the built-in entries and the given ones.
    pub fn new(config: &Config, entries: MenuEntries) -> Self {
        let labels = config.words;
        let file = |path: PathBuf, description: String, kind| {
            let name = path.file_stem().map_or_else(String::new, |name| name.to_string_lossy().into_owned());
            (MenuItem::Open(Choice::File(path)), name, description, kind)
        };
        let new = |choice, title: &str| (choice, title.to_owned(), String::new(), labels.new);
        let mut choices = vec![
            new(MenuItem::Open(Choice::Sandbox), labels.sandbox),
            new(MenuItem::Open(Choice::Machines), labels.machines),
        ];
        let last =
            |path| (MenuItem::Open(Choice::File(path)), labels.last_lab.to_owned(), String::new(), labels.resume);
        choices.extend(entries.last.map(last));
        choices.push(new(MenuItem::PolicyLab, &labels.render(&t!(scheduler_menu))));
        let lesson = |(number, title)| {
            (MenuItem::Open(Choice::Lesson(number)), format!("{number:>2} {title}"), String::new(), labels.lesson)
        };
        choices.extend(entries.lessons.into_iter().map(lesson));
        choices.extend(entries.recordings.into_iter().map(|path| file(path, String::new(), labels.recording)));
        choices
            .extend(entries.scenarios.into_iter().map(|(path, description)| file(path, description, labels.scenario)));
        Self { labels, theme: config.theme, keymap: config.keymap.clone(), choices, selected: subject(0) }
    }

    /// Handles a key. Breaks with the chosen item, or with `None` if the user quits.
    pub fn press(&mut self, key: &KeyEvent, size: Rect) -> ControlFlow<Option<MenuItem>> {
        match self.keymap.action(key) {
            Some(Action::Move(direction)) => {
                let hits = self.draw(&mut Buffer::empty(size)).hits;
                let direction = match direction {
                    Direction::Left => Direction::Up,
                    Direction::Right => Direction::Down,
                    direction => direction,
                };
                self.selected = nearest_item(&hits, Some(&self.selected), direction).unwrap_or(subject(0));
                Continue(())
            }
            Some(Action::Open) => {
                let found = (0..).zip(&self.choices).find(|(number, _)| subject(*number) == self.selected);
                found.map_or(Continue(()), |(_, (choice, ..))| Break(Some(choice.clone())))
            }
            Some(Action::Quit) => Break(None),
            _ => Continue(()),
        }
    }

    /// Draws the selected entry's description below the list if it does not fit in its row. Returns the area left for
    /// the list.
    fn draw_description(&self, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
        let found = (0..).zip(&self.choices).find(|(number, _)| subject(*number) == self.selected);
        let Some((_, (_, title, description, _))) = found else { return area };
        let width = usize::from(area.width);
        if area.height < SHORT_HEIGHT || title.width() + description.width() + KIND_WIDTH + 2 <= width {
            return area;
        }
        let lines = wrap_line(description, width.saturating_sub(2));
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height / 3);
        let rect = Rect { y: area.bottom() - height, height, ..area };
        for (row, line) in (0..height).zip(&lines) {
            canvas.row(rect, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
        }
        Rect { height: area.height - height - 1, ..area }
    }

    /// Draws the menu.
    pub fn draw(&self, buffer: &mut Buffer) -> DrawResult {
        let area = buffer.area;
        let mut canvas = Canvas::new(buffer, self.theme, Some(&self.selected));
        let width = area.width.min(MAX_WIDTH);
        let rect = Rect { x: area.x + (area.width - width) / 2, width, ..area };
        let inside = canvas.pane(rect, &[(self.labels.welcome, StyleRole::Strong)], true);
        // Omit the introduction on a short terminal.
        let mut lines = wrap_line(self.labels.about, usize::from(inside.width.saturating_sub(2)));
        if inside.height < SHORT_HEIGHT {
            lines.clear();
        }
        let intro_rows = u16::try_from(lines.len()).unwrap_or(0);
        for (row, line) in (0..intro_rows).zip(&lines) {
            canvas.row(inside, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
        }
        canvas.row(inside, intro_rows, &[(" ", StyleRole::Plain), (self.labels.choose, StyleRole::Quiet)]);
        let list = below(inside, intro_rows + 2);
        let list = self.draw_description(&mut canvas, list);
        let subjects: Vec<Subject> = (0..self.choices.len()).map(subject).collect();
        let mut visible = Vec::new();
        canvas.list(list, &subjects, |canvas, row, number| {
            visible.push(number);
            let (_, title, description, kind) = &self.choices[number];
            let kind = format!(" {kind:<width$}", width = KIND_WIDTH - 1);
            let (gap, style) = if description.is_empty() { ("", StyleRole::Plain) } else { ("  ", StyleRole::Strong) };
            canvas.row(
                row,
                0,
                &[(&kind, StyleRole::Quiet), (title, style), (gap, StyleRole::Plain), (description, StyleRole::Quiet)],
            );
        });
        if let (Some(first), Some(last)) = (visible.first(), visible.last()) {
            let [up, down] = self.theme.symbols().scroll;
            for (arrow, count, y) in [(up, *first, list.y - 1), (down, subjects.len() - 1 - last, list.bottom())] {
                if count > 0 {
                    let more = format!(" {arrow} {} ", self.labels.render(&t!(ui_more_items, count)));
                    canvas.centred(Rect { y, ..list }, &more, StyleRole::Key);
                }
            }
        }
        canvas.drawn()
    }
}
