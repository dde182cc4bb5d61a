//! Draws the text of the lesson pane, a page at a time.

use crate::i18n::t;
use crate::lesson::{LessonPresenter, Phase};
use crate::tui::canvas::Canvas;
use crate::tui::layout::Rows;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// The most lines that the pane keeps whatever the other panes need.
const MAX_KEPT_LINES: usize = 11;

/// A text, and how far it has been read.
#[derive(Clone, Debug, Default)]
pub(super) struct Pages {
    text: String,
    /// The first line that is shown.
    first: usize,
    /// While viewing the past, the heading and footer of that time.
    past_frame: Option<[String; 2]>,
}

impl Pages {
    pub fn text(&self) -> &str {
        &self.text
    }

    pub fn shows_past(&self) -> bool {
        self.past_frame.is_some()
    }

    /// Replaces the text. The page stays, unless lines have come or gone and so may have moved past it unread.
    pub fn set_text(&mut self, text: String, past_frame: Option<[String; 2]>) {
        if text.lines().count() != self.text.lines().count() {
            self.rewind();
        }
        self.text = text;
        self.past_frame = past_frame;
    }

    pub fn has_turned(&self) -> bool {
        self.first > 0
    }

    /// Returns to the first page.
    pub fn rewind(&mut self) {
        self.first = 0;
    }

    fn remaining(&self) -> Vec<&str> {
        self.text.trim_end().lines().skip(self.first).collect()
    }

    /// At least the first paragraph, and preferably the rest of the text.
    pub fn rows(&self) -> Rows {
        let lines = self.remaining();
        let paragraph = lines.iter().take_while(|line| !line.is_empty()).count();
        Rows::new(paragraph.clamp(2, MAX_KEPT_LINES) + 2, lines.len() + 2)
    }

    /// The number of lines on the current page of a pane with this area.
    fn page_len(&self, area: Rect) -> usize {
        page_len(&self.remaining(), area.height.saturating_sub(2).max(2).into())
    }

    pub fn has_more(&self, area: Rect) -> bool {
        self.page_len(area) < self.remaining().len()
    }

    /// Shows the next page. Returns false on the last one.
    pub fn turn_page(&mut self, area: Rect) -> bool {
        if !self.has_more(area) {
            return false;
        }
        self.first += self.page_len(area);
        self.first += self.remaining().iter().take_while(|line| line.trim().is_empty()).count();
        true
    }

    pub fn draw(&self, presenter: &LessonPresenter, canvas: &mut Canvas<'_>, area: Rect) {
        let [heading, footer] = self.past_frame.clone().unwrap_or_else(|| [presenter.heading(), presenter.footer()]);
        let title = if heading.is_empty() { &presenter.words().title } else { &heading };
        let border = match presenter.position().1 {
            _ if self.past_frame.is_some() || presenter.is_incident() => StyleRole::Line,
            _ if presenter.is_blocked() => StyleRole::Waiting,
            Phase::Done => StyleRole::Good,
            Phase::Broken if presenter.is_demonstration() => StyleRole::Waiting,
            Phase::Broken => StyleRole::Bad,
            _ => StyleRole::Line,
        };
        // The id comes first, so that a narrow pane still shows whose attempt this is.
        let student = match presenter.owner().id() {
            "" => String::new(),
            id => format!("{id}: "),
        };
        let inside = canvas.frame(area, &[(&student, StyleRole::Key), (title, StyleRole::Strong)], border, false);
        let lines: Vec<&str> = self.text.lines().collect();
        for (row, index) in (0..inside.height).zip(self.first..self.first + self.page_len(area)) {
            canvas.row(inside, row, &spans(presenter, &lines, index));
        }
        let footer = if self.has_more(area) { t!(lesson_more).render(presenter.locale()) } else { footer };
        if !footer.is_empty() {
            canvas.text(area.x + 2, area.bottom() - 1, area.right() - 1, &format!(" {footer} "), StyleRole::Quiet);
        }
    }
}

/// Styles a line of the text. Code loses its backticks, except in a command, which is shown as it must be typed.
fn spans<'a>(presenter: &LessonPresenter, lines: &[&'a str], index: usize) -> Vec<(&'a str, StyleRole)> {
    let mut line = lines[index];
    let is_indented = line.starts_with("  ") && !in_list(lines, index);
    let is_continued = index > 0 && lines[index - 1].ends_with('\\');
    // The label of a prediction's verdict may be on an earlier line.
    let mut block = lines[..=index].iter().rev().take_while(|line| line.starts_with("  "));
    let style = match block.find_map(|line| presenter.verdict_of(line)) {
        Some(true) => StyleRole::Good,
        Some(false) => StyleRole::Bad,
        None if is_indented || is_continued => StyleRole::Key,
        None => StyleRole::Plain,
    };
    let backticks = |line: &&str| line.matches('`').count();
    let before: usize = lines[..index].iter().rev().take_while(|line| !line.is_empty()).map(backticks).sum();
    let after: usize = lines[index..].iter().take_while(|line| !line.is_empty()).map(backticks).sum();
    let is_command = style == StyleRole::Key && presenter.position().1 == Phase::Task;
    if is_command || (before + after) % 2 == 1 {
        return vec![(line, style)];
    }
    let mut spans = Vec::new();
    let done = t!(lesson_done).interned(presenter.locale());
    if let Some(rest) = line.strip_prefix(done) {
        spans.push((done, StyleRole::Good));
        line = rest;
    }
    for (number, part) in (before..).zip(line.split('`')) {
        spans.push((part, if number % 2 == 1 && style == StyleRole::Plain { StyleRole::Key } else { style }));
    }
    spans
}

/// Whether a line continues a list item. Such lines are indented like commands.
fn in_list(lines: &[&str], at: usize) -> bool {
    lines[..at].iter().rev().take_while(|line| !line.is_empty()).any(|line| line.starts_with("- "))
}

/// The number of lines on the first page, breaking at a paragraph or list item if possible.
fn page_len(lines: &[&str], height: usize) -> usize {
    if lines.len() <= height {
        return lines.len();
    }
    let indent = |line: &str| line.len() - line.trim_start().len();
    let break_quality = |at: &usize| {
        let (before, after) = (lines[at - 1], lines[*at]);
        let item = after.starts_with("- ") || (indent(after) == 2 && !in_list(lines, *at));
        if before.trim().is_empty() || after.trim().is_empty() { 2 } else { u8::from(item) }
    };
    // A list that begins on this page fills it.
    let is_within_list = |at: &usize| lines[*at].starts_with("- ") && !lines[at - 1].ends_with(':');
    if let Some(at) = (1..=height).rfind(|at| is_within_list(at) || break_quality(at) == 2).filter(is_within_list) {
        return at;
    }
    // Take the last of the best break points, but fill at least a quarter of the page.
    let candidates = height.div_ceil(4)..=height;
    candidates.max_by_key(|at| (break_quality(at), *at)).filter(|at| break_quality(at) > 0).unwrap_or(height).max(1)
}
