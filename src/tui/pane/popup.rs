//! Modal popups: the help, the menus, text dialogs and input lines.

mod actions;
mod help;
mod policy;
mod seeds;
mod text;

use super::footer::message;
use crate::i18n::t;
use crate::tui::canvas::{Canvas, Direction, Subject};
use crate::tui::filter::Filter;
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::keymap::{self, Action, Keymap};
use crate::tui::messages::Messages;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

pub(in crate::tui) use actions::ActionMenu;
pub(in crate::tui) use help::Help;
pub(in crate::tui) use policy::Picker;
pub(in crate::tui) use seeds::{SeedsDialog, SeedsView};
pub(in crate::tui) use text::TextDialog;

/// The rows by which PgUp and PgDn scroll.
const PAGE: usize = 10;

/// The open popup, which receives all keys.
pub(in crate::tui) enum Popup {
    Help(Help),
    /// Asks for confirmation before this line, typed in the past, forks the timeline.
    Fork(String),
    Actions(ActionMenu),
    /// The choice of a policy for a rerun.
    Policy(Picker),
    Seeds(SeedsDialog),
    Text(TextDialog),
    /// The search query being typed.
    Find(String),
    /// The filter being typed, and its parse error.
    Filter(String, Option<String>),
}

/// What a popup needs to know of the rest of the UI.
pub(in crate::tui) struct Context<'a> {
    pub labels: &'static Messages,
    pub keymap: &'a Keymap,
    pub screen: Rect,
}

/// What a key asks of the lab.
pub(in crate::tui) enum Request {
    Close,
    /// Start a branch, and run this line in it.
    Fork(String),
    /// Put a command at the prompt, and say what it does.
    Suggest {
        line: String,
        about: String,
    },
    Copy(String),
    /// Write a file.
    Save {
        name: String,
        text: String,
    },
    /// Explain an item again, with or without its chain of events.
    Explain {
        subject: Subject,
        events: bool,
    },
    SeekCause,
    Find(String),
    Filter(Option<Filter>),
    /// Choose the policy of this side instead.
    PickFor(usize),
    Rerun {
        side: usize,
        line: String,
    },
}

impl Popup {
    /// Handles a key. The popup stays open if it asks for nothing.
    pub fn key(&mut self, cx: &Context<'_>, key: &KeyEvent) -> Option<Request> {
        match self {
            Self::Fork(line) if keymap::name(key).as_deref() == Some(cx.labels.yes) => {
                Some(Request::Fork(line.clone()))
            }
            Self::Fork(_) => Some(Request::Close),
            Self::Help(help) => help.key(cx, key),
            Self::Actions(menu) => menu.key(cx, key),
            Self::Policy(picker) => picker.key(key),
            Self::Seeds(dialog) => dialog.key(cx, key),
            Self::Text(dialog) => dialog.key(cx, key),
            Self::Find(query) if key.code == KeyCode::Enter => Some(Request::Find(query.clone())),
            Self::Find(query) => edit(query, key),
            Self::Filter(typed, error) if key.code == KeyCode::Enter => {
                match Filter::parse_in(typed, cx.labels.locale()) {
                    Ok(filter) => Some(Request::Filter(filter)),
                    Err(message) => {
                        *error = Some(message);
                        None
                    }
                }
            }
            Self::Filter(typed, error) => {
                *error = None;
                edit(typed, key)
            }
        }
    }

    /// Inserts pasted text. Returns false if the popup takes none.
    pub fn paste(&mut self, text: &str) -> bool {
        let Self::Policy(picker) = self else { return false };
        picker.line.insert_str(&text.replace(char::is_control, " "));
        true
    }

    pub fn draw(&self, cx: &Context<'_>, canvas: &mut Canvas<'_>, area: Rect) {
        let line = Rect { y: area.bottom() - 1, height: 1, ..area };
        match self {
            Self::Fork(_) => message(canvas, line, cx.labels.ask_fork, StyleRole::Past),
            Self::Find(query) => draw_input(canvas, line, cx.labels.find, query),
            Self::Filter(typed, error) => {
                let above = Rect { y: line.y.saturating_sub(1), ..line };
                match error {
                    Some(error) => message(canvas, above, error, StyleRole::Bad),
                    None => message(canvas, above, cx.labels.filter_help, StyleRole::Quiet),
                }
                draw_input(canvas, line, cx.labels.filter, typed);
            }
            Self::Policy(picker) => picker.draw(cx, canvas, area),
            Self::Help(help) => help.draw(cx, canvas, area),
            Self::Actions(menu) => menu.draw(cx, canvas, area),
            Self::Seeds(dialog) => dialog.draw(cx, canvas, area),
            Self::Text(dialog) => dialog.draw(cx, canvas, area),
        }
    }
}

/// Applies a key to an input line.
fn edit(typed: &mut String, key: &KeyEvent) -> Option<Request> {
    match key.code {
        KeyCode::Backspace => _ = typed.pop(),
        KeyCode::Char('u') if key.modifiers.contains(KeyModifiers::CONTROL) => typed.clear(),
        KeyCode::Char(letter) => typed.push(letter),
        _ => return Some(Request::Close),
    }
    None
}

/// Moves the first shown line, at most to `last`. An action that does not scroll closes the popup.
fn scroll(first: &mut usize, last: usize, action: Option<Action>) -> Option<Request> {
    *first = match action {
        Some(Action::Move(Direction::Up)) => first.saturating_sub(1),
        Some(Action::Move(Direction::Down)) => (*first + 1).min(last),
        Some(Action::Move(Direction::First)) => 0,
        Some(Action::Move(Direction::Last)) => last,
        Some(Action::Move(Direction::PageUp)) => first.saturating_sub(PAGE),
        Some(Action::Move(Direction::PageDown)) => (*first + PAGE).min(last),
        _ => return Some(Request::Close),
    };
    None
}

fn draw_input(canvas: &mut Canvas<'_>, line: Rect, label: &str, typed: &str) {
    canvas.clear(line);
    let x = canvas.row(line, 0, &[(" ", StyleRole::Plain), (label, StyleRole::Key), (typed, StyleRole::Plain)]);
    canvas.set_cursor(x.min(line.right() - 1), line.y);
}

/// Draws a dialog's last row: the number of lines that are out of view, and the keys.
fn draw_keys(canvas: &mut Canvas<'_>, inside: Rect, hidden: usize, keys: &str) {
    let more = if hidden > 0 { t!(ui_more_lines, count = hidden).render(canvas.locale) } else { String::new() };
    let last = inside.height.saturating_sub(1);
    canvas.row(inside, last, &[(" ", StyleRole::Plain), (&more, StyleRole::Strong), (keys, StyleRole::Quiet)]);
}

/// Draws a centred pane of the given inner size, clamped to `area`, and returns its inside.
fn centred_pane(canvas: &mut Canvas<'_>, area: Rect, title: &str, width: usize, height: usize) -> Rect {
    let size = |wanted: usize, max: u16| u16::try_from(wanted + 2).unwrap_or(u16::MAX).min(max);
    let width = size(width, area.width);
    let height = size(height, area.height);
    let rect = Rect { x: area.x + (area.width - width) / 2, y: area.y + (area.height - height) / 2, width, height };
    canvas.clear(rect);
    canvas.pane(rect, &[(title, StyleRole::Plain)], true)
}
