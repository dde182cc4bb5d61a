//! Tells a command that is typed in a view from the view's keys, since `k` both moves up and begins `kill`.
//!
//! A letter acts at once, and is remembered with what it changed. When the letters turn out to be a word, they go to
//! the prompt and their effects are taken back, so the result does not depend on the speed of typing. Quitting cannot
//! be taken back, and an undo should not flash by, so a front end with a clock also holds such letters for a moment.

use super::controls::Clock;
use super::queue::QueueState;
use super::{Focus, Lab, TerminalAction};
use crate::i18n::t;
use crate::session::{TerminalId, Timeline, command_words};
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::keymap::Action;
use crate::tui::pane::popup::Popup;
use crate::tui::pane::views::Selection;
use std::time::Duration;

/// Letters with less time between them belong together. It is also how long a letter is held.
const PAUSE: Duration = Duration::from_millis(800);

/// After this long, even the slowest typist has begun another word.
const LONG_PAUSE: Duration = Duration::from_secs(5);

/// No command starts with more letters that are all keys.
const MAX_LETTERS: usize = 8;

/// This many letters of a command are no coincidence.
const CLEAR_START: usize = 3;

/// The letters since the last other key.
#[derive(Default)]
pub(super) struct Word {
    /// Those that the view has received.
    letters: Vec<Letter>,
    /// The index of the first letter after the last pause.
    burst: usize,
    /// The letters that have not acted yet.
    held: String,
    /// The real time since the last letter.
    idle: Duration,
    /// Set once the word goes on at the prompt.
    tail: Option<Tail>,
}

struct Letter {
    letter: char,
    /// `None` if there is nothing to take back.
    before: Option<Before>,
}

#[derive(Default)]
struct Tail {
    typed: String,
    /// The reading of the word that stands before the cursor.
    shown: String,
    /// The key of the prompt has opened it, so `typed` may well be the whole word.
    is_explicit: bool,
}

/// What the action of a letter can change.
struct Before {
    selection: Selection,
    clock: Clock,
    moment: Moment,
    is_on_detour: bool,
}

enum Moment {
    Unchanged,
    Present,
    Past(u64),
    Rewritten { timeline: Box<Timeline>, terminal: TerminalId, type_ahead: Vec<String>, queue: QueueState },
}

fn letter_of(key: &KeyEvent) -> Option<char> {
    match key.code {
        KeyCode::Char(letter) if letter.is_lowercase() && key.modifiers == KeyModifiers::NONE => Some(letter),
        _ => None,
    }
}

pub(super) fn is_command(text: &str) -> bool {
    command_words().any(|word| word == text) || crate::shell::provides(text)
}

fn begins_command(text: &str) -> bool {
    command_words().any(|word| word.starts_with(text)) || crate::shell::provides(text)
}

fn rewrites(action: Action) -> bool {
    matches!(action, Action::Undo | Action::Mark | Action::Fork | Action::Traffic)
}

impl Word {
    /// The letters from `start` on, followed by `rest`.
    fn text(&self, start: usize, rest: &str) -> String {
        self.letters[start..].iter().map(|it| it.letter).chain(rest.chars()).collect()
    }

    /// Whether at least `length` letters, which end with `rest`, begin a command.
    fn spells(&self, rest: &str, length: usize) -> bool {
        let mut readings = (0..=self.letters.len()).map(|start| self.text(start, rest));
        readings.any(|text| text.len() >= length && begins_command(&text))
    }

    /// The index at which the word starts: that of the longest reading that `fits`, or else the last pause.
    fn start(&self, tail: &Tail, fits: fn(&str) -> bool) -> usize {
        let end = self.letters.len();
        let is_plain_prompt = tail.is_explicit && self.burst + 1 >= end;
        if is_plain_prompt && fits(&tail.typed) {
            return end;
        }
        let found = (0..=end).find(|start| fits(&self.text(*start, &tail.typed)));
        found.unwrap_or(if is_plain_prompt { end } else { self.burst })
    }

    fn push(&mut self, letter: char, before: Option<Before>) {
        if self.letters.len() == MAX_LETTERS {
            self.letters.remove(0);
            self.burst = self.burst.saturating_sub(1);
        }
        self.letters.push(Letter { letter, before });
    }
}

impl Lab {
    /// Like [`Self::key`], but holds a letter that would quit or change the lab until it is clear that it begins no
    /// word. The caller must go on with [`Self::advance`] or [`Self::release_keys`].
    pub(crate) fn type_key(&mut self, key: &KeyEvent) -> TerminalAction {
        let is_in_view = self.focus == Focus::View && self.popup.is_none() && self.editor.is_none();
        if key.code == KeyCode::Char('=') && !self.word.held.is_empty() {
            self.move_to_prompt(&format!("{}=", self.word.held));
            return TerminalAction::Nothing;
        }
        if is_in_view && self.type_capitalised(key) {
            return TerminalAction::Nothing;
        }
        if is_in_view && let Some(letter) = letter_of(key) {
            let action = self.keymap.action(key);
            let held = format!("{}{letter}", self.word.held);
            let is_holding = !self.word.held.is_empty();
            if action.is_none() || self.word.spells(&held, CLEAR_START) {
                for letter in std::mem::take(&mut self.word.held).chars() {
                    self.word.push(letter, None);
                }
                return self.key(key);
            }
            let is_deliberate = self.word.held == letter.to_string() || action == Some(Action::Prompt);
            if !is_deliberate && (is_holding || action.is_some_and(|it| it == Action::Quit || rewrites(it))) {
                // A short command, such as `jq`, may consist only of keys.
                let whole = self.word.text(self.word.burst, &held);
                if whole.len() > 1 && is_command(&whole) {
                    self.move_to_prompt(&whole);
                    return TerminalAction::Nothing;
                }
                self.say(self.labels.render(&t!(footer_held, letters = held)));
                self.word.held = held;
                self.word.idle = Duration::ZERO;
                return TerminalAction::Nothing;
            }
        }
        match self.release_keys() {
            TerminalAction::Quit => TerminalAction::Quit,
            _ => self.key(key),
        }
    }

    /// Handles the start of a word with a capital, as in `TAG=2 docker stack deploy`. Returns whether it took the key.
    fn type_capitalised(&mut self, key: &KeyEvent) -> bool {
        let KeyCode::Char(letter) = key.code else { return false };
        if !letter.is_ascii_alphabetic() || ![KeyModifiers::NONE, KeyModifiers::SHIFT].contains(&key.modifiers) {
            return false;
        }
        let action = self.keymap.action(key);
        let name = letter.to_string();
        let changes_lab = action.is_some_and(rewrites);
        if letter.is_uppercase() && changes_lab && self.word.held.is_empty() {
            self.say(self.labels.render(&t!(footer_held, letters = name)));
            self.word.held = name;
            self.word.idle = Duration::ZERO;
            return true;
        }
        let text = format!("{}{letter}", self.word.held);
        // A single letter may answer a question.
        let may_be_answer = text == name && (self.lesson.is_some() || self.shows_slide());
        if action.is_some() || may_be_answer || !text.starts_with(char::is_uppercase) {
            return false;
        }
        self.move_to_prompt(&text);
        true
    }

    /// Types a text at the prompt in place of the held letters.
    fn move_to_prompt(&mut self, text: &str) {
        self.footer.message = None;
        self.zoomed = false;
        self.paste(text);
    }

    /// Lets the held letters act.
    pub(crate) fn release_keys(&mut self) -> TerminalAction {
        for letter in std::mem::take(&mut self.word.held).chars() {
            if self.key(&KeyEvent::new(KeyCode::Char(letter), KeyModifiers::NONE)) == TerminalAction::Quit {
                return TerminalAction::Quit;
            }
        }
        TerminalAction::Nothing
    }

    /// Whether [`Self::advance`] has to measure the pause after a letter.
    pub(crate) fn awaits_letter(&self) -> bool {
        !self.word.held.is_empty() || (self.word.tail.is_none() && self.word.burst < self.word.letters.len())
    }

    pub(super) fn wait_for_letter(&mut self, real: Duration) {
        self.word.idle = self.word.idle.saturating_add(real);
        if self.awaits_letter() && self.word.idle >= PAUSE {
            self.has_quit |= self.release_keys() == TerminalAction::Quit;
            self.word.burst = self.word.letters.len();
        }
        if self.word.idle >= LONG_PAUSE && self.word.tail.is_none() {
            self.forget_word();
        }
    }

    /// Closes the menu that the previous letter has opened, if this key goes on with a word such as `fork`.
    pub(super) fn leave_menu_for_word(&mut self, key: &KeyEvent) {
        let goes_on = letter_of(key)
            .is_some_and(|letter| self.keymap.action(key).is_none() || self.word.spells(&letter.to_string(), 2));
        if goes_on && !self.word.letters.is_empty() && matches!(self.popup, Some(Popup::Actions(_))) {
            self.popup = None;
        }
    }

    /// Handles a letter of a word that may have begun in a view. Any other key ends the word, and returns `None`.
    pub(super) fn route_to_word(&mut self, key: &KeyEvent) -> Option<TerminalAction> {
        self.word.idle = Duration::ZERO;
        let Some(letter) = letter_of(key) else {
            self.end_word(key);
            return None;
        };
        if self.focus == Focus::View {
            if self.word.tail.is_some() {
                self.word = Word::default();
            }
            if !self.starts_command(key, letter) {
                return Some(self.act_for_letter(key, letter));
            }
            self.focus = Focus::Prompt;
            self.zoomed = false;
            self.console.menu = None;
            self.word.tail = Some(Tail::default());
        }
        self.word.tail.as_mut()?.typed.push(letter);
        self.show_word(begins_command, false);
        Some(TerminalAction::Nothing)
    }

    /// Whether a letter that the view receives belongs to a command: one without an action, in a lesson one whose action
    /// has no target, or one that completes the clear start of a command.
    fn starts_command(&self, key: &KeyEvent, letter: char) -> bool {
        let letter = letter.to_string();
        match self.keymap.action(key) {
            // Presentation remotes send single letters too.
            None => !self.shows_slide() || self.word.spells(&letter, 2),
            Some(action) if self.lesson.is_some() && self.views.has_no_target(action) => true,
            Some(_) if self.word.letters.last().is_some_and(|last| last.before.is_none()) => {
                self.word.spells(&letter, 2)
            }
            Some(_) => self.word.spells(&letter, CLEAR_START),
        }
    }

    fn act_for_letter(&mut self, key: &KeyEvent, letter: char) -> TerminalAction {
        let Some(action) = self.keymap.action(key) else {
            self.word.push(letter, None);
            return TerminalAction::Nothing;
        };
        let position = self.timeline.session().position();
        let moment = if rewrites(action) {
            Moment::Rewritten {
                timeline: Box::new(self.timeline.clone()),
                terminal: self.terminal,
                type_ahead: self.console.type_ahead.clone(),
                queue: self.queue.clone(),
            }
        } else if self.timeline.is_past() {
            Moment::Past(position)
        } else {
            Moment::Present
        };
        let mut before =
            Before { selection: self.views.selection(), clock: self.clock, moment, is_on_detour: self.is_on_detour() };
        let result = self.act(action);
        if !rewrites(action) && self.timeline.session().position() == position {
            before.moment = Moment::Unchanged;
        }
        self.word.push(letter, Some(before));
        if self.focus == Focus::Prompt && self.console.line.is_empty() {
            self.word.tail = Some(Tail { is_explicit: true, ..Tail::default() });
        }
        result
    }

    fn end_word(&mut self, key: &KeyEvent) {
        let typed = self.word.tail.as_ref().map_or(0, |tail| tail.typed.len());
        match key.code {
            _ if typed == 0 || self.focus == Focus::View => {}
            // One letter answers a lesson's question: `i`, `d` is not `id`.
            KeyCode::Enter if typed == 1 && self.lesson.is_some() => self.show_word(begins_command, true),
            KeyCode::Enter | KeyCode::Char(' ') => self.show_word(is_command, true),
            _ => self.show_word(begins_command, true),
        }
        self.word = Word::default();
    }

    /// Puts the best reading of the word at the prompt. Once that is settled, takes back what its letters did.
    fn show_word(&mut self, fits: fn(&str) -> bool, is_final: bool) {
        let Some(mut tail) = self.word.tail.take() else { return };
        let start = self.word.start(&tail, fits);
        let text = self.word.text(start, &tail.typed);
        let line = &mut self.console.line;
        let cursor = line.cursor();
        let kept = line.text()[..cursor].strip_suffix(&tail.shown).map_or(cursor, str::len);
        line.replace_range(kept..cursor, &text);
        // A key from before a pause was meant as one, unless it begins a whole command.
        let is_settled =
            if is_command(&text) { is_final || text.len() > CLEAR_START } else { is_final && start >= self.word.burst };
        if is_settled {
            let effects: Vec<Before> =
                self.word.letters[start..].iter_mut().filter_map(|it| it.before.take()).collect();
            effects.into_iter().rev().for_each(|before| self.take_back(before));
        }
        tail.shown = text;
        self.word.tail = Some(tail);
    }

    fn take_back(&mut self, before: Before) {
        match before.moment {
            Moment::Unchanged => {}
            Moment::Present => self.seek_present(),
            Moment::Past(position) => self.seek_position(position),
            Moment::Rewritten { timeline, terminal, type_ahead, queue } => {
                self.timeline = *timeline;
                self.terminal = terminal;
                self.console.type_ahead = type_ahead;
                self.queue = queue;
                self.reload_timeline();
            }
        }
        if !before.is_on_detour {
            self.set_departure(None);
        }
        self.clock = before.clock;
        self.views.restore_selection(before.selection);
        self.footer.message = None;
    }

    /// Makes the effects of the letters final, because taking them back would also revert a command that starts now.
    pub(super) fn keep_effects_of_word(&mut self) {
        for letter in &mut self.word.letters {
            letter.before = None;
        }
    }

    /// Forgets the letters, because input has come by another way. Nothing from before it may be taken back.
    pub(crate) fn forget_word(&mut self) {
        self.word = Word::default();
    }
}
