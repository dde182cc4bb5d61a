//! Modal popups: the help, the fault menu, text dialogs and input lines.

use super::bars::sentence;
use super::canvas::{Canvas, Way};
use super::faults;
use super::filter::Filter;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::keymap::{self, Action, Group, KEYS};
use super::lab::{Focus, Lab, Wish};
use super::policy_picker::Picker;
use super::theme::{Ink, Theme};
use crate::i18n::t;
use ratatui::layout::Rect;

/// The open popup, which receives all keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Over {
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
    },
    /// The search query being typed.
    Find(String),
    /// The filter being typed, and its parse error.
    Filter(String, Option<String>),
}

/// Maximum scroll offset of the help.
const LONGEST_HELP: usize = 50;

impl Lab {
    /// Handles a key while a popup is open.
    pub(super) fn key_over(&mut self, over: Over, key: &KeyEvent) -> Wish {
        let action = self.keymap.action(key);
        match over {
            Over::Fork(line) => {
                if keymap::name(key).as_deref() == Some(self.words.yes) {
                    self.fork();
                    return self.enter(&line);
                }
            }
            Over::Policy(picker) => picker.key(self, key),
            Over::Help(first) => {
                let first = match action {
                    Some(Action::Move(Way::Up)) => first.saturating_sub(1),
                    Some(Action::Move(Way::Down)) => (first + 1).min(LONGEST_HELP),
                    Some(Action::Move(Way::PageUp)) => first.saturating_sub(10),
                    Some(Action::Move(Way::PageDown)) => (first + 10).min(LONGEST_HELP),
                    _ => return Wish::Nothing,
                };
                self.over = Some(Over::Help(first));
            }
            Over::Faults(chosen) => {
                let last = faults::FAULTS.len() - 1;
                match action {
                    Some(Action::Move(Way::Up | Way::Left)) => self.over = Some(Over::Faults(chosen.saturating_sub(1))),
                    Some(Action::Move(Way::First)) => self.over = Some(Over::Faults(0)),
                    Some(Action::Move(Way::Last)) => self.over = Some(Over::Faults(last)),
                    Some(Action::Move(_)) => self.over = Some(Over::Faults((chosen + 1).min(last))),
                    Some(Action::Open) => {
                        if let Some(Some(line)) = faults::lines(self).into_iter().nth(chosen) {
                            self.flash = Some(self.words.fault_about[chosen].to_owned());
                            self.focus = Focus::Prompt;
                            self.console.line = line.as_str().into();
                        }
                    }
                    _ => {}
                }
            }
            Over::Text { title, text, first } => {
                let last = text.lines().count().saturating_sub(1);
                let first = match action {
                    Some(Action::Move(Way::Up)) => first.saturating_sub(1),
                    Some(Action::Move(Way::Down)) => (first + 1).min(last),
                    Some(Action::Move(Way::First)) => 0,
                    Some(Action::Move(Way::Last)) => last,
                    Some(Action::Move(Way::PageUp)) => first.saturating_sub(10),
                    Some(Action::Move(Way::PageDown)) => (first + 10).min(last),
                    Some(Action::Copy) => {
                        self.put_aside(text.clone());
                        first
                    }
                    Some(Action::Cause) => {
                        self.cause();
                        return Wish::Nothing;
                    }
                    _ => return Wish::Nothing,
                };
                self.over = Some(Over::Text { title, text, first });
            }
            Over::Find(mut sought) => match key.code {
                KeyCode::Enter => {
                    self.sought = sought;
                    self.find(false);
                }
                KeyCode::Backspace => {
                    sought.pop();
                    self.over = Some(Over::Find(sought));
                }
                KeyCode::Char(letter) => {
                    sought.push(letter);
                    self.over = Some(Over::Find(sought));
                }
                _ => {}
            },
            Over::Filter(mut typed, _) => match key.code {
                KeyCode::Enter => match Filter::parse_in(&typed, self.words.locale()) {
                    Ok(filter) => self.set_filter(filter),
                    Err(problem) => self.over = Some(Over::Filter(typed, Some(problem))),
                },
                KeyCode::Backspace => {
                    typed.pop();
                    self.over = Some(Over::Filter(typed, None));
                }
                KeyCode::Char('u') if key.modifiers.contains(KeyModifiers::CONTROL) => {
                    self.over = Some(Over::Filter(String::new(), None));
                }
                KeyCode::Char(letter) => {
                    typed.push(letter);
                    self.over = Some(Over::Filter(typed, None));
                }
                _ => {}
            },
        }
        Wish::Nothing
    }
}

/// Draws the open popup, if any.
pub fn draw(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) {
    let line = Rect { y: area.bottom() - 1, height: 1, ..area };
    match &lab.over {
        None => {}
        Some(Over::Fork(_)) => {
            sentence(canvas, line, lab.words.ask_fork, Ink::Past);
        }
        Some(Over::Find(sought)) => {
            canvas.clear(line);
            let x = canvas.row(line, 0, &[(" ", Ink::Plain), (lab.words.find, Ink::Key), (sought, Ink::Plain)]);
            canvas.set_cursor(x.min(line.right() - 1), line.y);
        }
        Some(Over::Filter(typed, problem)) => {
            // Show the syntax help or the error above the input line.
            let above = Rect { y: line.y.saturating_sub(1), ..line };
            let (said, ink) = problem.as_deref().map_or((lab.words.filter_help, Ink::Quiet), |own| (own, Ink::Bad));
            sentence(canvas, above, said, ink);
            canvas.clear(line);
            let x = canvas.row(line, 0, &[(" ", Ink::Plain), (lab.words.filter, Ink::Key), (typed, Ink::Plain)]);
            canvas.set_cursor(x.min(line.right() - 1), line.y);
        }
        Some(Over::Policy(picker)) => picker.draw(lab, canvas, area),
        Some(Over::Help(first)) => help(lab, canvas, area, *first),
        Some(Over::Faults(chosen)) => palette(lab, canvas, area, *chosen),
        Some(Over::Text { title, text, first }) => reading(lab, canvas, area, title, text, *first),
    }
}

/// Draws a centred pane of the given inner size, clamped to `area`, and returns its inside.
pub(super) fn middle(canvas: &mut Canvas<'_>, area: Rect, title: &str, width: usize, height: usize) -> Rect {
    let size = |wanted: usize, most: u16| u16::try_from(wanted + 2).unwrap_or(u16::MAX).min(most);
    let (width, height) = (size(width, area.width), size(height, area.height));
    let place = Rect { x: area.x + (area.width - width) / 2, y: area.y + (area.height - height) / 2, width, height };
    canvas.clear(place);
    canvas.pane(place, &[(title, Ink::Plain)], true)
}

/// Draws the keys, commands and symbol legend. Uses two columns if one is too tall, and scrolls if that is still too
/// tall.
fn help(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect, first: usize) {
    let (words, glyphs) = (lab.words, lab.theme.glyphs);
    let mut lines: Vec<(String, String)> = Vec::new();
    let arrows = words.render(&t!(ui_arrow_keys));
    let text_width =
        if area.width < TWO_COLUMNS { usize::from(area.width) - 16 } else { usize::from(area.width) / 2 - 15 };
    let mut group = |title: &'static str, own: &mut dyn Iterator<Item = (String, &'static str)>| {
        lines.push((String::new(), title.to_owned()));
        for (keys, about) in own {
            let mut keys = keys.replace(keymap::ARROWS, &arrows);
            for line in folded(about, text_width.min(35)) {
                lines.push((format!(" {:<13}", std::mem::take(&mut keys)), line));
            }
        }
    };
    for (own, title) in [Group::Everywhere, Group::Move, Group::Time].into_iter().zip(words.groups) {
        let of_group = KEYS.iter().filter(|binding| binding.group == own);
        group(title, &mut of_group.map(|binding| (lab.keymap.shown(binding), (binding.about)(words))));
    }
    group(words.groups[3], &mut words.to_type.iter().map(|(line, about)| ((*line).to_owned(), *about)));
    let marks = format!("{} {} {}", glyphs.leader, glyphs.down, glyphs.differs);
    let signs = [&*marks, "R", "N P A p r", "F X O", "C S"];
    group(words.groups[4], &mut signs.iter().map(|sign| (*sign).to_owned()).zip(words.signs));
    let room = usize::from(area.height.saturating_sub(2));
    let columns = if lines.len() > room && area.width >= TWO_COLUMNS { 2 } else { 1 };
    if columns == 2 && lines.len() > 2 * room {
        // Drop the first heading to save a row.
        lines.remove(0);
    }
    let rows = lines.len().div_ceil(columns);
    let width = if columns == 2 { 98 } else { 56 };
    if rows > room {
        let inside = middle(canvas, area, words.help, width, rows);
        let height = inside.height.saturating_sub(1);
        let first = first.min(lines.len().saturating_sub(usize::from(height)));
        for (row, (keys, about)) in (0..height).zip(&lines[first..]) {
            let ink = if keys.is_empty() { Ink::Strong } else { Ink::Plain };
            canvas.row(inside, row, &[(keys, Ink::Key), (about, ink)]);
        }
        canvas.row(inside, height, &[(" ", Ink::Plain), (words.text_keys, Ink::Quiet)]);
        return;
    }
    let inside = middle(canvas, area, words.help, width, rows);
    let column = inside.width / u16::try_from(columns).unwrap_or(1);
    for (number, (keys, about)) in lines.iter().enumerate() {
        let (x, row) = (u16::try_from(number / rows).unwrap_or(0), u16::try_from(number % rows).unwrap_or(0));
        let place = Rect { x: inside.x + x * column, width: column, ..inside };
        let ink = if keys.is_empty() { Ink::Strong } else { Ink::Plain };
        canvas.row(place, row, &[(keys, Ink::Key), (about, ink)]);
    }
}

/// From this width on the help has two columns.
const TWO_COLUMNS: u16 = 76;

/// Minimum width for showing descriptions beside the commands. Otherwise only the selected one is shown, below the
/// list.
const ABOUT: u16 = 44;

fn palette(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect, chosen: usize) {
    let lines = faults::lines(lab);
    let widest = lines.iter().flatten().map(|line| line.chars().count()).max().unwrap_or(0).min(34);
    let widest = u16::try_from(widest).unwrap_or(0);
    let beside = area.width >= widest + ABOUT;
    let below = if beside { 0 } else { 2 };
    let inside = middle(canvas, area, lab.words.faults, 86, lines.len() + 2 + usize::from(below));
    let height = usize::from(inside.height.saturating_sub(2 + below));
    let first = (chosen + 1).saturating_sub(height);
    for (row, number) in (0..).zip(first..lines.len().min(first + height)) {
        let line = lines[number].as_deref().unwrap_or(lab.theme.glyphs.none);
        let place = Rect { y: inside.y + row, height: 1, ..inside };
        let end = if beside { place.x + 1 + widest } else { place.right() };
        canvas.text(place.x + 1, place.y, end, line, Ink::Strong);
        canvas.text(end + 2, place.y, place.right(), lab.words.fault_about[number], Ink::Plain);
        if number == chosen {
            canvas.restyle(place, Theme::selected());
            canvas.set_cursor(place.x, place.y);
        }
    }
    let last = inside.height.saturating_sub(1);
    let about = folded(lab.words.fault_about[chosen], usize::from(inside.width.saturating_sub(2)));
    for (row, line) in (last.saturating_sub(below)..last).zip(&about) {
        canvas.row(inside, row, &[(" ", Ink::Plain), (line, Ink::Plain)]);
    }
    canvas.row(inside, last, &[(" ", Ink::Plain), (lab.words.faults_keys, Ink::Quiet)]);
}

fn reading(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect, title: &str, text: &str, first: usize) {
    let width = usize::from(area.width.saturating_sub(4)).min(110);
    let text = if width < FOLDED_AT { &unfolded(text) } else { text };
    let lines: Vec<String> = text.lines().skip(first).flat_map(|line| folded(line, width)).collect();
    let inside = middle(canvas, area, title, width + 1, lines.len().max(3) + 1);
    let height = inside.height.saturating_sub(1);
    for (row, line) in (0..height).zip(&lines) {
        canvas.row(inside, row, &[(" ", Ink::Plain), (line, Ink::Plain)]);
    }
    let left = lines.len().saturating_sub(usize::from(height));
    let more = if left > 0 { lab.words.render(&t!(ui_more_lines, count = left)) } else { String::new() };
    canvas.row(inside, height, &[(" ", Ink::Plain), (&more, Ink::Strong), (lab.words.text_keys, Ink::Quiet)]);
}

/// The offset of a line's text, after its indentation and any leading timestamp.
fn text_at(line: &str) -> usize {
    let indent = line.len() - line.trim_start().len();
    let moment = line[indent..].split_once("  ").filter(|(moment, _)| {
        moment.ends_with('s') && moment.starts_with(|first: char| first == '-' || first.is_ascii_digit())
    });
    moment.map_or(indent, |(moment, text)| indent + moment.len() + 2 + text.len() - text.trim_start().len())
}

/// Word-wraps a line, aligning continuation lines with its text.
pub(super) fn folded(line: &str, width: usize) -> Vec<String> {
    let indent = text_at(line).min(width / 3);
    let mut pieces = vec![String::new()];
    for word in line.split_inclusive(' ') {
        let last = pieces.last_mut().expect("there is one");
        if !last.trim().is_empty() && last.chars().count() + word.trim_end().chars().count() > width {
            pieces.push(" ".repeat(indent) + word);
        } else {
            last.push_str(word);
        }
    }
    pieces.iter().map(|piece| piece.trim_end().to_owned()).collect()
}

/// The width at which explanations are already wrapped.
const FOLDED_AT: usize = 80;

/// Rejoins an explanation's wrapped lines, so that it can be rewrapped for a narrower terminal.
fn unfolded(text: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    for line in text.lines() {
        let indent = line.len() - line.trim_start().len();
        // "at TIME" was wrapped together with the word before it.
        let mut words = line.split_whitespace();
        let first = words.next().unwrap_or_default().chars().count();
        let word = first + if words.next() == Some("at") { 4 + words.next().map_or(0, str::len) } else { 0 };
        let goes_on = |last: &&mut String| {
            indent == text_at(last) + 2 && !last.trim().is_empty() && last.chars().count() + 1 + word > FOLDED_AT
        };
        match lines.last_mut().filter(goes_on) {
            Some(last) => *last += &format!(" {}", line.trim_start()),
            None => lines.push(line.to_owned()),
        }
    }
    lines.join("\n")
}
