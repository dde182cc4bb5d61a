//! Shows the output of the last command from its first line when it does not fit in the prompt pane.
//!
//! The pager is not a mode: the prompt stays active, so the next command can be typed at once.

use super::evidence::{Shown, rows_with};
use super::scrollback::Scrollback;
use super::{Console, Context, Request, Response};
use crate::i18n::{Text, t};
use crate::tui::input::{KeyCode, KeyEvent};
use crate::tui::layout::Rows;
use crate::tui::search::matches;
use std::ops::Range;
use std::sync::OnceLock;

/// Longer output is not paged, and the pane shows its end.
const MAX_BYTES: usize = 1 << 20;

/// The rows of the prompt pane that show no output: the border and the input line.
const CHROME_ROWS: usize = 3;

/// The last command and its output.
#[derive(Debug, Default)]
pub(super) struct Pager {
    text: String,
    /// The number of lines in the command, of which only the first is shown.
    command_lines: usize,
    is_help: bool,
    layout: OnceLock<Scrollback>,
    /// The first row that is shown, once the user has scrolled.
    first: Option<usize>,
    query: String,
    /// The row of the current match.
    found: Option<usize>,
}

impl Pager {
    pub fn new(command: &str) -> Self {
        let is_help = command.split_whitespace().any(|word| matches!(word, "help" | "--help"));
        Self { is_help, command_lines: command.trim_end().lines().count(), ..Self::default() }
    }

    /// Appends output. Returns false if it cannot be paged: a progress display redraws itself, and its end matters.
    pub fn push(&mut self, text: &str) -> bool {
        self.text += text;
        self.invalidate();
        !text.contains('\x1b') && self.text.len() <= MAX_BYTES
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// A pager at the same place of another text.
    pub fn with_text(&self, text: String) -> Self {
        Self { text, layout: OnceLock::new(), query: self.query.clone(), ..*self }
    }

    pub fn invalidate(&mut self) {
        self.layout = OnceLock::new();
    }

    pub fn layout(&self, width: u16) -> &Scrollback {
        self.layout.get_or_init(|| {
            let lines = self.text.lines();
            Scrollback::of_text(lines.clone().take(1).chain(lines.skip(self.command_lines)), width)
        })
    }
}

/// The search text, if a typed line is `/TEXT` and not the path of a program.
fn search_in(line: &str) -> Option<&str> {
    let query = line.strip_prefix('/')?;
    (!query.split(' ').next().unwrap_or_default().contains('/')).then(|| query.trim())
}

/// The rows of output in a pane of this height.
fn page_rows(height: u16) -> usize {
    usize::from(height).saturating_sub(CHROME_ROWS).max(1)
}

/// The part of the output that the pane shows.
pub(super) struct Window<'a> {
    pub output: &'a Scrollback,
    pub rows: Vec<Shown>,
    /// Set if `output` is that of the last command alone.
    pub pager: Option<&'a Pager>,
}

impl<'a> Window<'a> {
    fn from_row(output: &'a Scrollback, first: usize, page: usize, pager: Option<&'a Pager>) -> Self {
        Self { output, rows: (first..output.rows.len()).take(page).map(Shown::Row).collect(), pager }
    }

    fn indices(&self) -> impl DoubleEndedIterator<Item = usize> {
        self.rows.iter().filter_map(|shown| if let Shown::Row(index) = shown { Some(*index) } else { None })
    }

    /// The rows of the output from the first to the last that is shown.
    pub fn span(&self) -> Range<usize> {
        self.indices().next().unwrap_or(0)..self.indices().next_back().map_or(0, |last| last + 1)
    }

    /// The number of rows that are left out between those of the evidence.
    pub fn folded(&self) -> usize {
        self.span().len() - self.indices().count()
    }
}

impl Pager {
    /// The keys to show beside the position.
    pub(super) fn keys(&self, cx: Context) -> Text {
        match self.found {
            _ if cx.is_on_detour => t!(pager_keys_detour),
            Some(_) => t!(pager_keys_found),
            // Enter belongs to the lesson.
            None if cx.in_lesson => t!(pager_keys_lesson),
            None => t!(pager_keys),
        }
    }

    /// The text to highlight: the search that is being typed, or else the last one.
    pub(super) fn query<'a>(&'a self, typed: &'a str) -> &'a str {
        search_in(typed).filter(|query| !query.is_empty()).unwrap_or(&self.query)
    }
}

impl Console {
    /// The rows of the last command, while it has finished and the prompt has the focus.
    fn last_output(&self, cx: Context) -> Option<&Scrollback> {
        let pager = self.pager.as_ref()?;
        (cx.is_focused && !cx.is_busy).then(|| pager.layout(self.width()))
    }

    /// The rows of the last output if it is a help text that is being shown, or else 0.
    pub fn help_rows(&self, cx: Context) -> usize {
        match &self.pager {
            Some(pager) if pager.is_help => self.last_output(cx).map_or(0, |output| output.rows.len()),
            _ => 0,
        }
    }

    /// At least `idle` rows, and preferably the whole of the last output or of a pasted block.
    pub fn rows(&self, cx: Context, idle: u16) -> Rows {
        let output = self.last_output(cx).map_or(0, |output| output.rows.len() + CHROME_ROWS);
        let block = match self.line.text().matches('\n').count() {
            breaks @ 1.. if cx.is_focused => breaks + CHROME_ROWS,
            _ => 0,
        };
        Rows::new(idle.into(), output.max(block))
    }

    /// What is shown in `page` rows: the evidence, the last command's long output from its start, or the end of all.
    pub(super) fn window(&self, cx: Context, page: usize) -> Window<'_> {
        let all = self.scrollback();
        let last_page = all.rows.len().saturating_sub(page);
        let long_output = self.last_output(cx).filter(|output| output.rows.len() > page);
        let pager = long_output.and(self.pager.as_ref());
        let has_scrolled = pager.map_or(self.scrolled, |pager| pager.first).is_some();
        if self.follows_evidence() && !has_scrolled && !cx.is_busy {
            // The pager has only the last output, and the evidence may begin before it.
            let window = match long_output {
                Some(output) if self.marks(output).len() == self.evidence.len() => {
                    rows_with(&self.marks(output), output, page, 0).map(|rows| Window { output, rows, pager })
                }
                _ => rows_with(&self.marks(all), all, page, last_page).map(|rows| Window {
                    output: all,
                    rows,
                    pager: None,
                }),
            };
            if let Some(window) = window {
                return window;
            }
        }
        match long_output {
            Some(output) => {
                let first = pager.and_then(|pager| pager.first).unwrap_or(0);
                Window::from_row(output, first.min(output.rows.len() - page), page, pager)
            }
            None => Window::from_row(all, last_page.saturating_sub(self.scrolled.unwrap_or(0)), page, None),
        }
    }

    /// Whether a pane of this height can scroll down.
    pub fn has_rows_below(&self, cx: Context, height: u16) -> bool {
        let window = self.window(cx, page_rows(height));
        window.span().end < window.output.rows.len()
    }

    /// Pages the output of a command that is about to start.
    pub fn open_pager(&mut self, command: &str) {
        self.pager = Some(Pager::new(command));
        self.follows_evidence = false;
    }

    /// Shows the end of the output again.
    pub fn close_pager(&mut self) {
        self.pager = None;
    }

    /// Scrolls or searches the output in a pane of this height.
    pub(super) fn scroll(&mut self, cx: Context, key: &KeyEvent, height: u16) -> Response<Request> {
        let page = page_rows(height);
        let window = self.window(cx, page);
        let Window { output, pager, .. } = window;
        let first = window.span().start;
        let total = output.rows.len();
        // PgUp first shows the rows that were left out.
        let page_up = if window.folded() > 0 { first } else { first.saturating_sub(page) };
        let is_at_top = first == 0 && window.folded() == 0;
        let width = usize::from(self.width());
        let panned = self.panned.unwrap_or(0);
        let is_empty = self.line.is_empty();
        match key.code {
            KeyCode::Left if is_empty => self.panned = Some(panned.saturating_sub(width / 2)),
            KeyCode::Right if is_empty => {
                self.panned = Some((panned + width / 2).min(output.table_width().saturating_sub(width)));
            }
            KeyCode::PageUp if pager.is_none() => self.scroll_to(cx, page_up, page),
            KeyCode::PageDown if pager.is_none() => self.scroll_to(cx, first + page, page),
            _ if pager.is_none() => return Response::Ignored,
            KeyCode::Enter if self.line.text() == "q" => {
                self.line.clear();
                self.pager = None;
            }
            KeyCode::Enter => return self.search(cx, first, page),
            // Above the command is the earlier output.
            KeyCode::PageUp if is_at_top => {
                self.scrolled = Some(total.min(self.scrollback().rows.len().saturating_sub(page)));
                self.pager = None;
            }
            KeyCode::PageUp => self.page_to(page_up),
            KeyCode::PageDown => self.page_to(first + page),
            // On the first line, Up recalls the command as usual.
            KeyCode::Up if is_empty && first > 0 => self.page_to(first - 1),
            KeyCode::Down if is_empty => self.page_to(first + 1),
            KeyCode::Home if is_empty => self.page_to(0),
            KeyCode::End if is_empty => self.page_to(total),
            _ => return Response::Ignored,
        }
        Response::Handled
    }

    /// Scrolls through all the output. A finished command is no longer paged then.
    fn scroll_to(&mut self, cx: Context, first: usize, page: usize) {
        self.scrolled = Some(self.scrollback().rows.len().saturating_sub(first + page));
        if !cx.is_busy {
            self.pager = None;
        }
    }

    fn page_to(&mut self, first: usize) {
        if let Some(pager) = &mut self.pager {
            pager.first = Some(first);
        }
    }

    /// Shows the next match from row `first` on, if the typed line is a search.
    fn search(&mut self, cx: Context, first: usize, page: usize) -> Response<Request> {
        let width = self.width();
        let Some((pager, query)) = self.pager.as_mut().zip(search_in(self.line.text())) else {
            return Response::Ignored;
        };
        if !query.is_empty() && query != pager.query {
            query.clone_into(&mut pager.query);
            pager.found = None;
        }
        self.line.clear();
        let rows = &pager.layout(width).rows;
        let from = pager.found.map_or(first.max(1), |row| row + 1).min(rows.len());
        let first_match = |row: usize| Some((row, matches(&rows[row].text, &pager.query).next()?));
        let Some((row, columns)) = (from..rows.len()).chain(0..from).find_map(first_match) else {
            return Response::Request(Request::Say(cx.labels.render(&t!(search_no_match, query = pager.query))));
        };
        // A match in a wide table may be out of view.
        self.panned = rows[row].table.is_some().then(|| columns.end.saturating_sub(width.into()));
        pager.found = Some(row);
        pager.first = Some(row.saturating_sub(page / 3));
        Response::Handled
    }
}
