//! The terminal UI's console: an emulated terminal for command output, and a line editor.
//!
//! Commands are executed by the lab's shell.

mod completion;
mod draw;
pub(crate) mod editing;
mod evidence;
mod join;
mod journal;
mod masking;
mod pager;
pub(super) mod scrollback;
mod wide_table;

use super::Response;
use super::footer::Hint;
use crate::i18n::t;
use crate::session::Completions;
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::keymap;
use crate::tui::line::LineBuffer;
use crate::tui::messages::Messages;
use pager::Pager;
use scrollback::Scrollback;
use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU16;
use std::sync::OnceLock;

/// Rows of scrollback.
const ROWS: u16 = 400;

/// Bytes of raw output kept for reflowing after a resize.
const MAX_OUTPUT_BYTES: usize = 64 << 10;

/// What a key asks of the lab.
#[derive(Debug, PartialEq, Eq)]
pub enum Request {
    /// Run this line.
    Enter(String),
    /// Run this line, which was chosen from a menu.
    EnterChoice(String),
    /// Enter only began another line, because this text has an open quote or the like.
    Unfinished(String),
    /// Ctrl-C.
    Interrupt,
    /// Ctrl-D on an empty line.
    EndInput,
    /// Pass the completions of this text, which ends at the cursor, to [`Console::complete`].
    Complete(String),
    Say(String),
}

/// A menu of completions or history entries.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Menu {
    /// The byte offset in the line at which the chosen item is inserted.
    start: usize,
    /// All items, with their descriptions.
    all: Vec<(String, String)>,
    /// The items that match the typed text.
    pub found: Vec<(String, String)>,
    /// The index of the highlighted item, if any.
    pub chosen: Option<usize>,
    /// The items are history lines and match by substring rather than by prefix.
    is_history: bool,
}

impl Menu {
    /// Creates a completion menu for the word at offset `start`.
    fn new(start: usize, all: Vec<(String, String)>) -> Self {
        Self { start, found: all.clone(), all, chosen: None, is_history: false }
    }

    fn refilter(&mut self, line: &str) {
        let typed = line.get(self.start..).unwrap_or_default();
        let matches =
            |word: &str| if self.is_history { word.contains(typed) } else { word.starts_with(typed) && word != typed };
        self.found = self.all.iter().filter(|(word, _)| matches(word)).cloned().collect();
        self.chosen = if self.is_history { Some(0) } else { None };
    }
}

/// What the console needs to know of the rest of the UI.
#[derive(Clone, Copy)]
pub struct Context {
    pub labels: &'static Messages,
    pub is_focused: bool,
    /// A command is running.
    pub is_busy: bool,
    /// That command is waiting for a line.
    pub reads_input: bool,
    pub in_lesson: bool,
    /// PageDown returns to a presentation, and does not scroll.
    pub is_on_detour: bool,
}

/// A typed command in the output.
struct Echo {
    prompt: String,
    /// The words of its lines after the first.
    other_lines: Vec<String>,
}

/// The console's output and line editor.
pub struct Console {
    screen: vt100::Parser,
    /// The raw output, replayed after a resize.
    printed: String,
    /// Each echoed command, by the words of its first line. The screen does not keep tabs.
    echoes: BTreeMap<String, Echo>,
    /// The words of the first line of each output whose command is not shown, such as a lesson's.
    unprompted: BTreeSet<String>,
    /// The layout of `screen`, computed on demand.
    scrollback: OnceLock<Scrollback>,
    /// The last command and its output, until it is dismissed.
    pager: Option<Pager>,
    /// Columns by which wide tables are scrolled to the right; `None` while they are fitted to the pane.
    panned: Option<usize>,
    evidence: Vec<String>,
    /// No command has been started since the evidence was set.
    follows_evidence: bool,
    /// Number of journal entries printed.
    journal_printed: usize,
    /// Output from other terminals, deferred until the current command finishes.
    deferred_output: String,
    /// What the current block has printed outside the journal: notices, errors and the answers from the past.
    unrecorded: String,
    /// The line being edited.
    pub line: LineBuffer,
    history: Vec<String>,
    /// The rows by which the user has scrolled up from the end.
    scrolled: Option<usize>,
    /// The complete commands that wait for their turn.
    pub type_ahead: Vec<String>,
    /// New history entries that have not been saved.
    pub new_history: Vec<String>,
    /// The displayed history entry, counted from the end; 0 is the draft.
    history_offset: usize,
    draft: String,
    /// The text that Ctrl-Y inserts.
    cut: String,
    /// What a menu has put on the line.
    choice: Option<String>,
    /// The open menu, if any.
    pub menu: Option<Menu>,
    /// The lab began with a service under traffic, so Tab at an empty prompt suggests what to break.
    pub suggests_faults: bool,
}

fn cells(count: u16) -> NonZeroU16 {
    NonZeroU16::new(count).unwrap_or(NonZeroU16::MIN)
}

fn words(line: &str) -> String {
    line.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl Console {
    /// Creates a console of this width with an initial history.
    pub fn new(width: u16, history: Vec<String>) -> Self {
        Self {
            screen: vt100::Parser::new(cells(ROWS), cells(width), 0),
            printed: String::new(),
            echoes: BTreeMap::new(),
            line: LineBuffer::default(),
            history,
            scrollback: OnceLock::new(),
            pager: None,
            panned: None,
            evidence: Vec::new(),
            follows_evidence: false,
            unprompted: BTreeSet::new(),
            journal_printed: 0,
            deferred_output: String::new(),
            unrecorded: String::new(),
            scrolled: None,
            type_ahead: Vec::new(),
            new_history: Vec::new(),
            history_offset: 0,
            draft: String::new(),
            cut: String::new(),
            choice: None,
            menu: None,
            suggests_faults: false,
        }
    }

    /// The autosuggestion: the rest of a printed join command or the latest history entry that starts with the line.
    pub fn suggestion(&self) -> Option<&str> {
        let typed = self.line.text();
        if typed.is_empty() || self.menu.is_some() || self.line.cursor() != typed.len() {
            return None;
        }
        if let Some(rest) = self.rest_of_join(typed) {
            return rest.lines().next();
        }
        let line = self.history.iter().rev().find(|line| line.starts_with(typed) && *line != typed)?;
        line[typed.len()..].lines().next()
    }

    /// Opens a menu of the history, newest first.
    fn open_history_menu(&mut self) {
        let mut all: Vec<(String, String)> = Vec::new();
        for line in self.history.iter().rev() {
            if !all.iter().any(|(existing, _)| existing == line) {
                all.push((line.clone(), String::new()));
            }
        }
        let mut menu = Menu { start: 0, found: Vec::new(), all, chosen: Some(0), is_history: true };
        menu.refilter(self.line.text());
        self.menu = Some(menu).filter(|menu| !menu.found.is_empty());
    }

    /// Handles a key in the open menu. Returns whether it was consumed.
    fn handle_menu_key(&mut self, key: &KeyEvent) -> bool {
        let Some(menu) = &mut self.menu else { return false };
        let last = menu.found.len().saturating_sub(1);
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        match (key.code, menu.chosen) {
            (KeyCode::Tab | KeyCode::Down, chosen) => {
                menu.chosen = Some(chosen.map_or(0, |chosen| if chosen == last { 0 } else { chosen + 1 }));
            }
            (KeyCode::Char('r'), Some(chosen)) if control => menu.chosen = Some((chosen + 1).min(last)),
            (KeyCode::BackTab | KeyCode::Up, chosen) => {
                menu.chosen = Some(chosen.and_then(|chosen| chosen.checked_sub(1)).unwrap_or(last));
            }
            (KeyCode::Enter, Some(chosen)) => {
                if let Some((word, _)) = menu.found.get(chosen) {
                    let (start, cursor) = (menu.start, self.line.cursor());
                    let (end, word) = if menu.is_history {
                        (self.line.text().len(), word.clone())
                    } else {
                        self.choice = Some(word.clone());
                        (cursor, format!("{word}{}", Completions::separator_after(word)))
                    };
                    self.line.replace_range(start.min(end)..end, &word);
                }
                self.menu = None;
            }
            (KeyCode::Esc, _) => self.menu = None,
            _ => return false,
        }
        true
    }

    /// The width in columns.
    pub fn width(&self) -> u16 {
        self.screen.screen().size().1.get()
    }

    /// Sets the width and reflows the output.
    pub fn resize(&mut self, width: u16) {
        if self.width() != width {
            self.screen = vt100::Parser::new(cells(ROWS), cells(width), 0);
            self.invalidate();
            self.pager.iter_mut().for_each(Pager::invalidate);
            self.screen.process(self.printed.as_bytes());
        }
    }

    /// Clears the output.
    pub fn clear(&mut self) {
        self.screen = vt100::Parser::new(cells(ROWS), cells(self.width()), 0);
        self.invalidate();
        self.printed.clear();
        self.pager = None;
    }

    /// Appends output.
    ///
    /// Trailing spaces are trimmed, because they would wrap into blank rows in a narrow console.
    pub fn print(&mut self, text: &str) {
        self.pager.take_if(|pager| !pager.push(text));
        let lines = text.split_inclusive('\n').map(|line| match line.strip_suffix('\n') {
            Some(content) => format!("{}\r\n", content.trim_end_matches(' ')),
            None => line.to_owned(),
        });
        let width = usize::from(self.screen.screen().size().1.get());
        let text = scrollback::clip_progress(&lines.collect::<String>(), width);
        self.invalidate();
        self.scrolled = None;
        self.screen.process(text.as_bytes());
        self.printed += &text;
        if self.printed.len() > 2 * MAX_OUTPUT_BYTES {
            let from = self.printed.len() - MAX_OUTPUT_BYTES;
            let end = self
                .printed
                .bytes()
                .skip(from)
                .position(|byte| byte == b'\n')
                .map_or(self.printed.len(), |at| from + at + 1);
            self.printed.drain(..end);
        }
    }

    /// Returns the text that echoes a typed command, and remembers it for [`Self::prompt_of`].
    pub(in crate::tui) fn echo(&mut self, prompt: String, command: &str) -> String {
        let echo = format!("{prompt}{command}\n");
        let mut lines = echo.lines().map(words);
        let first = lines.next().unwrap_or_default();
        self.echoes.insert(first, Echo { prompt, other_lines: lines.collect() });
        echo
    }

    /// The prompt with which a line of the output starts, if that line echoes a command.
    pub(in crate::tui) fn prompt_of(&self, line: &str) -> Option<&str> {
        self.echo_of(line).map(|echo| echo.prompt.as_str())
    }

    fn echo_of(&self, line: &str) -> Option<&Echo> {
        if line.contains('$') { self.echoes.get(&words(line)) } else { None }
    }

    fn invalidate(&mut self) {
        self.scrollback = OnceLock::new();
        self.panned = None;
    }

    /// The output as screen rows.
    pub(in crate::tui) fn scrollback(&self) -> &Scrollback {
        let (row, column) = self.screen.screen().cursor_position();
        self.scrollback.get_or_init(|| Scrollback::of(self.screen.screen(), row + u16::from(column > 0)))
    }

    /// Handles a key while the pane, which has this height, has the focus.
    pub fn key(&mut self, cx: Context, key: &KeyEvent, height: u16) -> Response<Request> {
        let key = &editing::normalised(key);
        if self.handle_menu_key(key) {
            return Response::Handled;
        }
        if self.menu.is_none() {
            // `?` on an empty line opens the help, since no command starts with it.
            if self.line.is_empty() && keymap::name(key).as_deref() == Some("?") {
                return Response::Ignored;
            }
            let scrolled = self.scroll(cx, key, height);
            if scrolled != Response::Ignored {
                return scrolled;
            }
        }
        let edited = self.handle_edit_key(cx, key);
        self.update_menu(edited == Response::Handled);
        edited
    }

    /// Inserts pasted text at the cursor.
    pub fn paste(&mut self, text: &str) {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let join = self.selected_join(&text).map(str::to_owned);
        self.line.insert_str(&join.unwrap_or(text));
        self.update_menu(true);
    }

    /// Replaces the line with a command that was chosen from a menu.
    pub(in crate::tui) fn offer_choice(&mut self, command: String) {
        self.line = command.as_str().into();
        self.choice = Some(command);
    }

    /// The last row of the output if no newline has ended it, as with the prompt of a container's shell.
    pub(in crate::tui) fn open_row(&self) -> Option<String> {
        let (_, column) = self.screen.screen().cursor_position();
        let row = self.scrollback().rows.last()?;
        (column > 0).then(|| format!("{} ", row.text))
    }

    /// What to press, unless a lesson knows better.
    pub fn hints(&self) -> Vec<Hint> {
        if !self.line.is_empty() {
            return vec![Hint::new("Enter", t!(footer_enter)), Hint::new("Tab", t!(footer_complete))];
        }
        vec![Hint::new("Tab", if self.suggests_faults { t!(footer_suggestions) } else { t!(footer_complete) })]
    }

    /// Replaces the line after a front end has edited it.
    pub(in crate::tui) fn set_line(&mut self, line: LineBuffer) {
        if line != self.line {
            self.line = line;
            self.update_menu(true);
        }
    }

    /// Narrows the menu to the typed text, or closes it.
    fn update_menu(&mut self, is_editing: bool) {
        let Some(menu) = &mut self.menu else { return };
        let typed = self.line.text();
        menu.refilter(typed);
        let left_word = typed.len() < menu.start || (!menu.is_history && self.line.cursor() != typed.len());
        // A search stays open without a match, so that a wrong letter can be deleted.
        if left_word || (menu.found.is_empty() && !menu.is_history) || !is_editing {
            self.menu = None;
        }
    }
}
