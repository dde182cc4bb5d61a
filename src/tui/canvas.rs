//! Drawing primitives for views: clipped text, panes and scrolling lists. The canvas records the position of each
//! selectable item for keyboard and mouse navigation.

use super::table::row;
use super::theme::{StyleRole, Theme};
use crate::engine::{Duration, EventId, Time};
use crate::i18n::{Locale, Text, t};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use std::sync::Arc;
use unicode_width::UnicodeWidthStr;

/// A selectable item on the screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// A node, by its host's name.
    Node(Arc<str>),
    /// A service, by its name.
    Service(Arc<str>),
    /// A task, by id and display name.
    Task(Arc<str>, Arc<str>),
    /// An event, by id.
    Event(EventId),
    /// A Raft member, by its host's name.
    Member(Arc<str>),
    /// An entry of the replicated log, by its index.
    Entry(u64),
    /// An HTTP request, by its number.
    Request(u64),
    /// The link between two hosts.
    Link(Arc<str>, Arc<str>),
    /// Any other item, by a view-specific name.
    Other(Arc<str>),
}

impl Subject {
    /// The name used for searching and copying.
    pub fn name(&self) -> String {
        match self {
            Self::Node(name) | Self::Service(name) | Self::Task(_, name) | Self::Member(name) | Self::Other(name) => {
                name.to_string()
            }
            Self::Event(event) => format!("event {}", event.0),
            Self::Entry(index) => format!("entry {index}"),
            Self::Request(number) => format!("request {number}"),
            Self::Link(a, b) => format!("{a} {b}"),
        }
    }
}

/// The position of a selectable item. Items scrolled out of view have off-screen rows, so navigation can reach them.
#[derive(Clone, Debug)]
pub struct Hit {
    /// The top-left cell.
    pub at: (i32, i32),
    /// Width and height.
    pub size: (u16, u16),
    /// The item.
    pub subject: Subject,
}

/// A time axis, which maps columns to times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ruler {
    /// The area that the axis covers.
    pub area: Rect,
    /// The time at the left edge.
    pub start: Time,
    /// The time at the right edge (exclusive).
    pub end: Time,
}

impl Ruler {
    /// The column of a time, relative to the area.
    pub fn column(&self, at: Time) -> u16 {
        let (total, part) = ((self.end - self.start).as_nanos().max(1), (at - self.start).as_nanos().max(0));
        let column = i128::from(part) * i128::from(self.area.width) / i128::from(total);
        u16::try_from(column).unwrap_or(u16::MAX).min(self.area.width.saturating_sub(1))
    }

    /// The last instant that a column covers.
    pub fn moment(&self, column: u16) -> Time {
        let total = i128::from((self.end - self.start).as_nanos());
        let nanos = total * (i128::from(column) + 1) / i128::from(self.area.width.max(1)) - 1;
        self.start + Duration::from_nanos(i64::try_from(nanos.max(0)).unwrap_or(i64::MAX))
    }
}

/// A part of the screen to draw on.
pub struct Canvas<'a> {
    buffer: &'a mut Buffer,
    /// Colours and symbols.
    pub theme: Theme,
    selected: Option<&'a Subject>,
    hits: Vec<Hit>,
    cursor: Option<Position>,
    ruler: Option<Ruler>,
    default_subject: Option<Subject>,
    /// The language of the notes about hidden items.
    pub(super) locale: Locale,
    /// The keys that show what a view hides.
    pub(super) reveal_keys: Text,
}

/// Layout information collected while drawing.
#[derive(Clone, Debug, Default)]
pub struct DrawResult {
    /// The positions of selectable items.
    pub hits: Vec<Hit>,
    /// The terminal cursor's position: in the text being edited, or on the selection.
    pub cursor: Option<Position>,
    /// The clickable time axis.
    pub ruler: Option<Ruler>,
    /// The item where navigation starts if nothing is selected.
    pub here: Option<Subject>,
}

impl<'a> Canvas<'a> {
    /// A canvas on a buffer.
    pub fn new(buffer: &'a mut Buffer, theme: Theme, selected: Option<&'a Subject>) -> Self {
        Self {
            buffer,
            theme,
            selected,
            hits: Vec::new(),
            cursor: None,
            ruler: None,
            default_subject: None,
            locale: Locale::ENGLISH,
            reveal_keys: t!(ui_arrow_keys),
        }
    }

    /// Finishes drawing and returns the layout information.
    pub fn drawn(self) -> DrawResult {
        DrawResult { hits: self.hits, cursor: self.cursor, ruler: self.ruler, here: self.default_subject }
    }

    /// Runs `draw` without making anything selectable.
    pub fn only_shows(&mut self, draw: impl FnOnce(&mut Self)) {
        let (hits, ruler, subject) = (self.hits.len(), self.ruler, self.default_subject.clone());
        let (selected, cursor) = (self.selected.take(), self.cursor);
        draw(self);
        self.hits.truncate(hits);
        (self.ruler, self.default_subject, self.selected, self.cursor) = (ruler, subject, selected, cursor);
    }

    /// The underlying buffer, for drawing a ratatui widget.
    pub(super) fn buffer(&mut self) -> &mut Buffer {
        self.buffer
    }

    /// Registers a clickable time axis.
    pub fn set_ruler(&mut self, ruler: Ruler) {
        self.ruler = Some(ruler);
    }

    /// Positions the terminal cursor.
    pub fn set_cursor(&mut self, x: u16, y: u16) {
        self.cursor = Some(Position { x, y });
    }

    /// Writes text in columns `x..end` of a row, truncating it with an ellipsis. Returns the next column.
    pub fn text(&mut self, x: u16, y: u16, end: u16, text: &str, role: StyleRole) -> u16 {
        self.styled(x, y, end, text, self.theme.style(role))
    }

    /// Centres text in the first row of an area.
    pub(super) fn centred(&mut self, area: Rect, text: &str, role: StyleRole) {
        if area.height > 0 {
            self.text(area.x + (area.width / 2).saturating_sub(columns(text) / 2), area.y, area.right(), text, role);
        }
    }

    /// Like [`Self::text`], with a style from the theme.
    pub(super) fn styled(&mut self, x: u16, y: u16, end: u16, text: &str, style: Style) -> u16 {
        let end = end.min(self.buffer.area.right());
        if x >= end || y >= self.buffer.area.bottom() || y < self.buffer.area.y {
            return x;
        }
        // Durations are printed with a micro sign.
        let text = if self.theme.is_ascii() && text.contains('µ') { &text.replace('µ', "u") } else { text };
        let width = usize::from(end - x);
        if text.width() <= width {
            return self.buffer.set_stringn(x, y, text, width, style).0;
        }
        let (next, _) = self.buffer.set_stringn(x, y, text, width.saturating_sub(1), style);
        self.buffer.set_stringn(next, y, self.theme.glyphs.more, 1, style).0
    }

    /// Writes consecutive spans in a row of an area. Returns the next column.
    pub fn row(&mut self, area: Rect, row: u16, spans: &[(&str, StyleRole)]) -> u16 {
        let mut x = area.x;
        if row < area.height {
            for (text, role) in spans {
                x = self.text(x, area.y + row, area.right(), text, *role);
            }
        }
        x
    }

    /// Writes right-aligned text that ends at `end`. Returns its first column.
    pub fn text_right(&mut self, end: u16, y: u16, start: u16, text: &str, role: StyleRole) -> u16 {
        let width = u16::try_from(text.width()).unwrap_or(u16::MAX);
        let x = end.saturating_sub(width).max(start);
        self.text(x, y, end, text, role);
        x
    }

    /// Clears an area, for an overlay.
    pub fn clear(&mut self, area: Rect) {
        for position in area.intersection(self.buffer.area).positions() {
            self.buffer[position].reset();
        }
    }

    /// Restyles an area without changing its text.
    pub fn restyle(&mut self, area: Rect, style: Style) {
        self.buffer.set_style(area.intersection(self.buffer.area), style);
    }

    /// Draws a border with a title and returns the area inside it.
    pub fn pane(&mut self, area: Rect, title: &[(&str, StyleRole)], focused: bool) -> Rect {
        self.frame(area, title, if focused { StyleRole::Focus } else { StyleRole::Line }, false)
    }

    /// Draws a single or double border with a title, and returns the area inside it.
    pub(super) fn frame(&mut self, area: Rect, title: &[(&str, StyleRole)], role: StyleRole, double: bool) -> Rect {
        let area = area.intersection(self.buffer.area);
        if area.width < 2 || area.height < 2 {
            return Rect { width: 0, height: 0, ..area };
        }
        let border = if double { &self.theme.glyphs.double_border } else { &self.theme.glyphs.border };
        let [horizontal, vertical, corners @ ..] = border;
        let (right, bottom, style) = (area.right() - 1, area.bottom() - 1, self.theme.style(role));
        for x in area.x + 1..right {
            self.buffer.set_string(x, area.y, horizontal, style);
            self.buffer.set_string(x, bottom, horizontal, style);
        }
        for y in area.y + 1..bottom {
            self.buffer.set_string(area.x, y, vertical, style);
            self.buffer.set_string(right, y, vertical, style);
        }
        let positions = [(area.x, area.y), (right, area.y), (right, bottom), (area.x, bottom)];
        for ((x, y), corner) in positions.into_iter().zip(corners) {
            self.buffer.set_string(x, y, corner, style);
        }
        let mut x = area.x + 2;
        if !title.is_empty() {
            x = self.text(x, area.y, right, " ", role);
            for (text, span_role) in title {
                x = self.text(x, area.y, right, text, if *span_role == StyleRole::Plain { role } else { *span_role });
            }
            self.text(x, area.y, right, " ", role);
        }
        Rect { x: area.x + 1, y: area.y + 1, width: area.width - 2, height: area.height - 2 }
    }

    /// Registers a selectable item, and highlights it if it is selected.
    pub fn subject(&mut self, area: Rect, subject: Subject) {
        self.region(area, area, subject);
    }

    /// Makes all of `area` select the subject, but highlights only `title`.
    pub(super) fn region(&mut self, area: Rect, title: Rect, subject: Subject) {
        if self.selected == Some(&subject) {
            self.restyle(title, Theme::selected());
            self.cursor.get_or_insert(Position { x: title.x, y: title.y });
        }
        self.hits.push(Hit { at: (area.x.into(), area.y.into()), size: (area.width, area.height), subject });
    }

    /// Draws a list with one row per item, scrolled to show the selection. `draw` renders one row.
    pub fn list(&mut self, area: Rect, subjects: &[Subject], draw: impl FnMut(&mut Self, Rect, usize)) {
        let area = self.fit_list(area, subjects.len());
        self.unmarked_list(area, subjects, draw);
    }

    /// Like [`Self::list`], for a caller that says itself how many rows are hidden.
    pub(super) fn unmarked_list(&mut self, area: Rect, subjects: &[Subject], draw: impl FnMut(&mut Self, Rect, usize)) {
        let selected = self.selected.and_then(|selected| subjects.iter().position(|subject| subject == selected));
        self.long_list(area, (subjects.len(), selected, None), |number| subjects[number].clone(), draw);
    }

    /// The rows for a list of `count` items. If they do not all fit, the last row says how many are hidden.
    pub(super) fn fit_list(&mut self, area: Rect, count: usize) -> Rect {
        if count <= usize::from(area.height) || area.height == 0 {
            return area;
        }
        let height = area.height - 1;
        let note = self.hidden_note(&(count - usize::from(height)).to_string(), area.width);
        self.row(row(area, height), 0, &[(&note, StyleRole::Quiet)]);
        Rect { height, ..area }
    }

    /// Says what a view hides and how to see it, in at most `width` columns.
    pub(super) fn hidden_note(&self, names: &str, width: u16) -> String {
        let note = |names: &str| t!(screen_hidden, names, keys = self.reveal_keys.clone()).render(self.locale);
        let more = self.theme.glyphs.more;
        let first = names.split(", ").next().unwrap_or_default();
        fitting([note(names), note(&format!("{first}{more}")), note(more), format!("+ {names}")], width)
    }

    /// Writes a note on the right of a pane's bottom border.
    pub(super) fn footnote(&mut self, pane: Rect, note: &str) {
        if pane.height >= 2 && pane.width > 4 {
            self.text_right(pane.right() - 1, pane.bottom() - 1, pane.x + 1, &format!(" {note} "), StyleRole::Quiet);
        }
    }

    /// Like [`Self::list`], but visits only the rows near the viewport. The tuple holds the row count, the selected row
    /// and the row to show if none is selected.
    pub fn long_list(
        &mut self,
        area: Rect,
        (count, selected, default_row): (usize, Option<usize>, Option<usize>),
        subject: impl Fn(usize) -> Subject,
        mut draw: impl FnMut(&mut Self, Rect, usize),
    ) {
        let height = usize::from(area.height);
        let middle = selected.or(default_row).unwrap_or(0);
        let first = middle.saturating_sub(height / 2).min(count.saturating_sub(height));
        if let Some(default_row) = default_row.filter(|default_row| *default_row < count) {
            self.default_subject = Some(subject(default_row));
        }
        let near = first.saturating_sub(2 * height)..(first + 3 * height).min(count);
        let ends = |number: usize| (number < count && !near.contains(&number)).then_some(number);
        let rows =
            ends(0).into_iter().chain(near.clone()).chain(ends(count.saturating_sub(1)).filter(|last| *last > 0));
        for number in rows {
            let offset = i32::try_from(number).unwrap_or(i32::MAX) - i32::try_from(first).unwrap_or(i32::MAX);
            let y = i32::from(area.y) + offset;
            if (first..first + height).contains(&number) {
                let row = Rect { y: u16::try_from(y).unwrap_or(0), height: 1, ..area };
                draw(self, row, number);
                self.subject(row, subject(number));
            } else {
                // Without a height, a hidden row cannot take a click that is meant for the pane beside it.
                self.hits.push(Hit { at: (area.x.into(), y), size: (area.width, 0), subject: subject(number) });
            }
        }
    }
}

/// The width of a text on the screen.
pub(super) fn columns(text: &str) -> u16 {
    u16::try_from(text.width()).unwrap_or(u16::MAX)
}

/// The first variant that fits in `width` columns, or else the last one.
pub(super) fn fitting(variants: impl IntoIterator<Item = String>, width: u16) -> String {
    let mut chosen = String::new();
    for variant in variants {
        chosen = variant;
        if columns(&chosen) <= width {
            break;
        }
    }
    chosen
}

/// A direction in which to move the selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// To the nearest item on the left.
    Left,
    /// To the nearest item on the right.
    Right,
    /// To the nearest item above.
    Up,
    /// To the nearest item below.
    Down,
    /// To the first item.
    First,
    /// To the last item.
    Last,
    /// Ten items up.
    PageUp,
    /// Ten items down.
    PageDown,
}

/// Items per page.
const PAGE_ITEMS: usize = 10;

/// The nearest item in a direction from the selection, preferring the same row or column.
pub fn nearest_item(hits: &[Hit], selected: Option<&Subject>, direction: Direction) -> Option<Subject> {
    if let Direction::PageUp | Direction::PageDown = direction {
        let direction = if direction == Direction::PageUp { Direction::Up } else { Direction::Down };
        let mut found = selected.cloned();
        for _ in 0..PAGE_ITEMS {
            found = nearest_item(hits, found.as_ref(), direction).or(found);
        }
        return found;
    }
    let current = hits.iter().find(|hit| Some(&hit.subject) == selected);
    let found = match (direction, current) {
        (Direction::Last, _) => hits.last(),
        (Direction::First, _) | (_, None) => hits.first(),
        (_, Some(current)) => {
            let cost = |hit: &Hit| {
                let (dx, dy) = (hit.at.0 - current.at.0, hit.at.1 - current.at.1);
                let (along, across) = match direction {
                    Direction::Left => (-dx, dy.abs() * 4),
                    Direction::Right => (dx, dy.abs() * 4),
                    Direction::Up => (-dy, dx.abs()),
                    _ => (dy, dx.abs()),
                };
                (along > 0).then_some(along + 2 * across)
            };
            let best = hits.iter().filter_map(|hit| Some((cost(hit)?, hit))).min_by_key(|(cost, _)| *cost);
            best.map(|(_, hit)| hit)
        }
    };
    found.map(|hit| hit.subject.clone())
}
