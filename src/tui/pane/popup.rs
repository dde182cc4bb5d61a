//! Modal popups: the help, the fault menu, text dialogs and input lines.

use super::bars::message;
use super::canvas::{Canvas, Direction, Subject};
use super::faults;
use super::filter::Filter;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::keymap::{self, Action, Binding, Group, KEYS};
use super::lab::{Focus, Lab, TerminalAction};
use super::policy_picker::Picker;
use super::theme::{StyleRole, Theme};
use super::traffic;
use crate::i18n::t;
use ratatui::layout::Rect;

/// The open popup, which receives all keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Popup {
    /// The key help, with its scroll offset.
    Help(usize),
    /// Asks for confirmation before this line, typed in the past, forks the timeline.
    Fork(String),
    /// The fault menu, with the selected index.
    Faults(usize),
    /// The choice of a policy for a rerun.
    Policy(Picker),
    /// A scrollable text.
    Text {
        /// The dialog's title.
        title: String,
        /// The text.
        text: String,
        /// The first line that is shown.
        first: usize,
        /// The item that `why` explains in the text, and whether its chain of events is shown.
        subject: Option<(Subject, bool)>,
    },
    /// The search query being typed.
    Find(String),
    /// The filter being typed, and its parse error.
    Filter(String, Option<String>),
}

/// Maximum scroll offset of the help.
const MAX_HELP_SCROLL: usize = 60;

impl Lab {
    /// Handles a key while a popup is open.
    pub(super) fn handle_popup_key(&mut self, popup: Popup, key: &KeyEvent) -> TerminalAction {
        let action = self.keymap.action(key);
        match popup {
            Popup::Fork(line) => {
                if keymap::name(key).as_deref() == Some(self.labels.yes) {
                    self.fork();
                    return self.enter(&line);
                }
            }
            Popup::Policy(picker) => picker.key(self, key),
            Popup::Help(first) => {
                let first = match action {
                    Some(Action::Move(Direction::Up)) => first.saturating_sub(1),
                    Some(Action::Move(Direction::Down)) => (first + 1).min(MAX_HELP_SCROLL),
                    Some(Action::Move(Direction::PageUp)) => first.saturating_sub(10),
                    Some(Action::Move(Direction::PageDown)) => (first + 10).min(MAX_HELP_SCROLL),
                    _ => return TerminalAction::Nothing,
                };
                self.popup = Some(Popup::Help(first));
            }
            Popup::Faults(chosen) => {
                let last = faults::FAULTS.len() - 1;
                match action {
                    Some(Action::Move(Direction::Up | Direction::Left)) => {
                        self.popup = Some(Popup::Faults(chosen.saturating_sub(1)))
                    }
                    Some(Action::Move(Direction::First)) => self.popup = Some(Popup::Faults(0)),
                    Some(Action::Move(Direction::Last)) => self.popup = Some(Popup::Faults(last)),
                    Some(Action::Move(_)) => self.popup = Some(Popup::Faults((chosen + 1).min(last))),
                    Some(Action::Open) => {
                        if let Some(Some(line)) = faults::lines(self).into_iter().nth(chosen) {
                            self.status_message = Some(self.labels.fault_about[chosen].to_owned());
                            self.focus = Focus::Prompt;
                            self.console.line = line.as_str().into();
                        }
                    }
                    _ => {}
                }
            }
            Popup::Text { title, subject: Some((subject, events)), .. }
                if keymap::name(key).as_deref() == Some("e") =>
            {
                let text = self.detail(&subject, !events);
                self.popup = Some(Popup::Text { title, text, first: 0, subject: Some((subject, !events)) });
            }
            Popup::Text { title, text, first, subject } => {
                let last = text.lines().count().saturating_sub(1);
                let first = match action {
                    Some(Action::Move(Direction::Up)) => first.saturating_sub(1),
                    Some(Action::Move(Direction::Down)) => (first + 1).min(last),
                    Some(Action::Move(Direction::First)) => 0,
                    Some(Action::Move(Direction::Last)) => last,
                    Some(Action::Move(Direction::PageUp)) => first.saturating_sub(10),
                    Some(Action::Move(Direction::PageDown)) => (first + 10).min(last),
                    Some(Action::Copy) => {
                        self.copy_text(text.clone());
                        first
                    }
                    Some(Action::Cause) if self.editor.is_none() => {
                        self.seek_cause();
                        return TerminalAction::Nothing;
                    }
                    _ => return TerminalAction::Nothing,
                };
                self.popup = Some(Popup::Text { title, text, first, subject });
            }
            Popup::Find(mut query) => match key.code {
                KeyCode::Enter => {
                    self.views.search_query = query;
                    self.find(false);
                }
                KeyCode::Backspace => {
                    query.pop();
                    self.popup = Some(Popup::Find(query));
                }
                KeyCode::Char(letter) => {
                    query.push(letter);
                    self.popup = Some(Popup::Find(query));
                }
                _ => {}
            },
            Popup::Filter(mut typed, _) => match key.code {
                KeyCode::Enter => match Filter::parse_in(&typed, self.labels.locale()) {
                    Ok(filter) => self.set_filter(filter),
                    Err(error) => self.popup = Some(Popup::Filter(typed, Some(error))),
                },
                KeyCode::Backspace => {
                    typed.pop();
                    self.popup = Some(Popup::Filter(typed, None));
                }
                KeyCode::Char('u') if key.modifiers.contains(KeyModifiers::CONTROL) => {
                    self.popup = Some(Popup::Filter(String::new(), None));
                }
                KeyCode::Char(letter) => {
                    typed.push(letter);
                    self.popup = Some(Popup::Filter(typed, None));
                }
                _ => {}
            },
        }
        TerminalAction::Nothing
    }
}

/// Draws the open popup, if any.
pub fn draw(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) {
    let line = Rect { y: area.bottom() - 1, height: 1, ..area };
    match &lab.popup {
        None => {}
        Some(Popup::Fork(_)) => {
            message(canvas, line, lab.labels.ask_fork, StyleRole::Past);
        }
        Some(Popup::Find(query)) => {
            canvas.clear(line);
            let x = canvas.row(
                line,
                0,
                &[(" ", StyleRole::Plain), (lab.labels.find, StyleRole::Key), (query, StyleRole::Plain)],
            );
            canvas.set_cursor(x.min(line.right() - 1), line.y);
        }
        Some(Popup::Filter(typed, parse_error)) => {
            // Show the syntax help or the error above the input line.
            let above = Rect { y: line.y.saturating_sub(1), ..line };
            let (hint, role) = parse_error
                .as_deref()
                .map_or((lab.labels.filter_help, StyleRole::Quiet), |error| (error, StyleRole::Bad));
            message(canvas, above, hint, role);
            canvas.clear(line);
            let x = canvas.row(
                line,
                0,
                &[(" ", StyleRole::Plain), (lab.labels.filter, StyleRole::Key), (typed, StyleRole::Plain)],
            );
            canvas.set_cursor(x.min(line.right() - 1), line.y);
        }
        Some(Popup::Policy(picker)) => picker.draw(lab, canvas, area),
        Some(Popup::Help(first)) => draw_help(lab, canvas, area, *first),
        Some(Popup::Faults(chosen)) => draw_fault_menu(lab, canvas, area, *chosen),
        Some(Popup::Text { title, text, first, subject }) => {
            let toggle = subject.as_ref().map(|(_, events)| match events {
                true => t!(detail_key_summary),
                false => t!(detail_key_events),
            });
            let keys = format!("{}  {}", lab.labels.text_keys, lab.labels.render(&toggle.unwrap_or_default()));
            draw_text_dialog(lab, canvas, area, (title, keys.trim_end()), text, *first);
        }
    }
}

/// Draws a centred pane of the given inner size, clamped to `area`, and returns its inside.
pub(super) fn centred_pane(canvas: &mut Canvas<'_>, area: Rect, title: &str, width: usize, height: usize) -> Rect {
    let size = |wanted: usize, max: u16| u16::try_from(wanted + 2).unwrap_or(u16::MAX).min(max);
    let (width, height) = (size(width, area.width), size(height, area.height));
    let rect = Rect { x: area.x + (area.width - width) / 2, y: area.y + (area.height - height) / 2, width, height };
    canvas.clear(rect);
    canvas.pane(rect, &[(title, StyleRole::Plain)], true)
}

/// Draws the commands and keys. Uses two columns if one is too tall, and scrolls if that is still too
/// tall.
fn draw_help(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect, first: usize) {
    let labels = lab.labels;
    let mut lines: Vec<(String, String)> = Vec::new();
    let arrows = labels.render(&t!(ui_arrow_keys));
    let text_width =
        if area.width < TWO_COLUMNS { usize::from(area.width) - 16 } else { usize::from(area.width) / 2 - 15 };
    let mut group = |title: &'static str, entries: &mut dyn Iterator<Item = (String, &'static str)>| {
        lines.push((String::new(), title.to_owned()));
        for (keys, description) in entries {
            let mut keys = keys.replace(keymap::ARROWS, &arrows);
            for line in wrap_line(description, text_width.min(35)) {
                lines.push((format!(" {:<13}", std::mem::take(&mut keys)), line));
            }
        }
    };
    if lab.lesson().is_some_and(|presenter| !presenter.is_incident()) {
        let commands = [
            ("Tab", t!(screen_help_tab)),
            ("Enter", t!(screen_help_enter)),
            ("hint", t!(screen_help_hint)),
            ("goal", t!(screen_help_goal)),
            ("task", t!(screen_help_task)),
            ("solution", t!(screen_help_solution)),
            ("undo", t!(ui_key_undo)),
            ("again", t!(screen_help_again)),
            ("back", t!(screen_help_back)),
            ("Ctrl-D", t!(screen_help_quit)),
        ];
        let mut rows = commands.into_iter().map(|(name, about)| (name.to_owned(), about.interned(labels.locale())));
        group(t!(screen_help_lesson).interned(labels.locale()), &mut rows);
    }
    for (entries, title) in [Group::Everywhere, Group::Move, Group::Time].into_iter().zip(labels.groups) {
        let is_usable = |binding: &&Binding| !binding.actions.iter().all(|(_, action, _)| lab.refuses(*action));
        let mut bindings = KEYS.iter().filter(|binding| binding.group == entries).filter(is_usable).peekable();
        if bindings.peek().is_none() {
            continue;
        }
        // The traffic switch shares a row, because the help just fits 24 rows.
        let row = |binding: &Binding| match binding.actions {
            [(_, Action::Faults, _)] => (
                format!("{} {}", lab.keymap.shown(binding), traffic::KEY),
                t!(live_keys_help).interned(labels.locale()),
            ),
            _ => (lab.keymap.shown(binding), (binding.about)(labels)),
        };
        group(title, &mut bindings.map(row));
    }
    // An incident has no views, and cannot be saved as a scenario.
    let typed = labels.to_type.iter().filter(|(line, _)| !(lab.is_restricted() && line.starts_with("save")));
    group(labels.groups[3], &mut typed.map(|(line, description)| ((*line).to_owned(), *description)));
    let available_rows = usize::from(area.height.saturating_sub(2));
    let columns = if lines.len() > available_rows && area.width >= TWO_COLUMNS { 2 } else { 1 };
    let rows = lines.len().div_ceil(columns);
    let width = if columns == 2 { 98 } else { 56 };
    if rows > available_rows {
        let inside = centred_pane(canvas, area, labels.help, width, rows);
        let height = inside.height.saturating_sub(1);
        let first = first.min(lines.len().saturating_sub(usize::from(height)));
        for (row, (keys, description)) in (0..height).zip(&lines[first..]) {
            let role = if keys.is_empty() { StyleRole::Strong } else { StyleRole::Plain };
            canvas.row(inside, row, &[(keys, StyleRole::Key), (description, role)]);
        }
        canvas.row(inside, height, &[(" ", StyleRole::Plain), (labels.text_keys, StyleRole::Quiet)]);
        return;
    }
    let inside = centred_pane(canvas, area, labels.help, width, rows);
    let column = inside.width / u16::try_from(columns).unwrap_or(1);
    for (number, (keys, description)) in lines.iter().enumerate() {
        let (x, row) = (u16::try_from(number / rows).unwrap_or(0), u16::try_from(number % rows).unwrap_or(0));
        let rect = Rect { x: inside.x + x * column, width: column, ..inside };
        let role = if keys.is_empty() { StyleRole::Strong } else { StyleRole::Plain };
        canvas.row(rect, row, &[(keys, StyleRole::Key), (description, role)]);
    }
}

/// Minimum width for a two-column help.
const TWO_COLUMNS: u16 = 76;

/// Minimum width for showing descriptions beside the commands. Otherwise only the selected one is shown, below the
/// list.
const MIN_DESCRIPTION_WIDTH: u16 = 44;

fn draw_fault_menu(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect, chosen: usize) {
    let lines = faults::lines(lab);
    let widest = lines.iter().flatten().map(|line| line.chars().count()).max().unwrap_or(0).min(34);
    let widest = u16::try_from(widest).unwrap_or(0);
    let beside = area.width >= widest + MIN_DESCRIPTION_WIDTH;
    let below = if beside { 0 } else { 2 };
    let inside = centred_pane(canvas, area, lab.labels.faults, 86, lines.len() + 2 + usize::from(below));
    let height = usize::from(inside.height.saturating_sub(2 + below));
    let first = (chosen + 1).saturating_sub(height);
    for (row, number) in (0..).zip(first..lines.len().min(first + height)) {
        let line = lines[number].as_deref().unwrap_or(lab.theme.glyphs.none);
        let rect = Rect { y: inside.y + row, height: 1, ..inside };
        let end = if beside { rect.x + 1 + widest } else { rect.right() };
        canvas.text(rect.x + 1, rect.y, end, line, StyleRole::Strong);
        canvas.text(end + 2, rect.y, rect.right(), lab.labels.fault_about[number], StyleRole::Plain);
        if number == chosen {
            canvas.restyle(rect, Theme::selected());
            canvas.set_cursor(rect.x, rect.y);
        }
    }
    let last = inside.height.saturating_sub(1);
    let description = wrap_line(lab.labels.fault_about[chosen], usize::from(inside.width.saturating_sub(2)));
    for (row, line) in (last.saturating_sub(below)..last).zip(&description) {
        canvas.row(inside, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
    }
    canvas.row(inside, last, &[(" ", StyleRole::Plain), (lab.labels.faults_keys, StyleRole::Quiet)]);
}

fn draw_text_dialog(
    lab: &Lab,
    canvas: &mut Canvas<'_>,
    area: Rect,
    (title, keys): (&str, &str),
    text: &str,
    first: usize,
) {
    let width = usize::from(area.width.saturating_sub(4)).min(110);
    let text = if width < WRAP_WIDTH { &unwrap_lines(text) } else { text };
    let lines: Vec<String> = text.lines().skip(first).flat_map(|line| wrap_line(line, width)).collect();
    let inside = centred_pane(canvas, area, title, width + 1, lines.len().max(3) + 1);
    let height = inside.height.saturating_sub(1);
    for (row, line) in (0..height).zip(&lines) {
        canvas.row(inside, row, &[(" ", StyleRole::Plain), (line, StyleRole::Plain)]);
    }
    let remaining = lines.len().saturating_sub(usize::from(height));
    let more = if remaining > 0 { lab.labels.render(&t!(ui_more_lines, count = remaining)) } else { String::new() };
    canvas.row(inside, height, &[(" ", StyleRole::Plain), (&more, StyleRole::Strong), (keys, StyleRole::Quiet)]);
}

/// The offset of a line's text, after its indentation and any leading timestamp.
fn text_offset(line: &str) -> usize {
    let indent = line.len() - line.trim_start().len();
    let timestamp = line[indent..].split_once("  ").filter(|(timestamp, _)| {
        timestamp.ends_with('s') && timestamp.starts_with(|first: char| first == '-' || first.is_ascii_digit())
    });
    timestamp.map_or(indent, |(timestamp, text)| indent + timestamp.len() + 2 + text.len() - text.trim_start().len())
}

/// Word-wraps a line, aligning continuation lines with its text.
pub(super) fn wrap_line(line: &str, width: usize) -> Vec<String> {
    crate::wrap::fill(line, width, text_offset(line).min(width / 3))
}

/// The width at which explanations are already wrapped.
const WRAP_WIDTH: usize = 80;

/// Rejoins an explanation's wrapped lines, so that it can be rewrapped for a narrower terminal.
fn unwrap_lines(text: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    for line in text.lines() {
        let indent = line.len() - line.trim_start().len();
        // "at TIME" was wrapped together with the word before it.
        let mut words = line.split_whitespace();
        let first = words.next().unwrap_or_default().chars().count();
        let word = first + if words.next() == Some("at") { 4 + words.next().map_or(0, str::len) } else { 0 };
        let continues = |last: &&mut String| {
            indent == text_offset(last) + 2 && !last.trim().is_empty() && last.chars().count() + 1 + word > WRAP_WIDTH
        };
        match lines.last_mut().filter(continues) {
            Some(last) => *last += &format!(" {}", line.trim_start()),
            None => lines.push(line.to_owned()),
        }
    }
    lines.join("\n")
}
