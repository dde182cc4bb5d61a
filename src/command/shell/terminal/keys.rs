//! Key handling that differs from readline.
//!
//! Ctrl-C erases the hint before abandoning the line. In a container's shell, Ctrl-Z is ignored and Ctrl-P Ctrl-Q
//! detaches. As in `docker attach`, a single Ctrl-P is held until the next key.

use super::type_ahead::TypeAhead;
use crate::tui::input::without_layout;
use crossterm::event::{Event, KeyCode, KeyEvent, KeyModifiers};
use crossterm::execute;
use crossterm::terminal::{Clear, ClearType};
use reedline::{DefaultHinter, EditMode, Emacs, Hinter, History, PromptEditMode, ReedlineEvent, ReedlineRawEvent};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The editor command for the detach key sequence.
pub const DETACH: &str = "detach";

/// The line editor's key handler.
pub struct KeyHandler {
    /// The bindings for all other keys.
    pub fallback: Emacs,
    /// Whether the input goes to a container.
    pub attached: bool,
    /// Whether a hint is displayed after the cursor.
    pub hint_visible: Arc<AtomicBool>,
    /// Ctrl-P was pressed and may start the detach sequence.
    pub ctrl_p_pending: bool,
    /// Receives every key.
    pub type_ahead: TypeAhead,
}

fn control(letter: char) -> Event {
    Event::Key(KeyEvent::new(KeyCode::Char(letter), KeyModifiers::CONTROL))
}

impl KeyHandler {
    fn fallback(&mut self, event: Event) -> ReedlineEvent {
        ReedlineRawEvent::try_from(event).map_or(ReedlineEvent::None, |event| self.fallback.parse_event(event))
    }
}

impl EditMode for KeyHandler {
    fn parse_event(&mut self, event: ReedlineRawEvent) -> ReedlineEvent {
        let event = match Event::from(event) {
            Event::Key(key) => Event::Key(without_layout(&key)),
            other => other,
        };
        self.type_ahead.record(&event);
        let ctrl_p_pending = std::mem::take(&mut self.ctrl_p_pending);
        if event == control('c') && self.hint_visible.swap(false, Ordering::Relaxed) {
            let _ = execute!(std::io::stderr(), Clear(ClearType::FromCursorDown));
        }
        if !self.attached {
            return self.fallback(event);
        }
        if ctrl_p_pending && event == control('q') {
            return ReedlineEvent::ExecuteHostCommand(DETACH.into());
        }
        if event == control('p') && !ctrl_p_pending {
            self.ctrl_p_pending = true;
            return ReedlineEvent::None;
        }
        if event == control('z') {
            return ReedlineEvent::None;
        }
        let parsed = self.fallback(event);
        if ctrl_p_pending { ReedlineEvent::Multiple(vec![self.fallback(control('p')), parsed]) } else { parsed }
    }

    fn edit_mode(&self) -> PromptEditMode {
        self.fallback.edit_mode()
    }
}

/// Shows history hints only at the end of the line, where they can be erased on their own.
pub struct EndOfLineHinter {
    /// The source of hints.
    pub hints: DefaultHinter,
    /// Whether a hint is displayed.
    pub visible: Arc<AtomicBool>,
}

impl Hinter for EndOfLineHinter {
    fn handle(&mut self, line: &str, cursor: usize, history: &dyn History, colours: bool, folder: &str) -> String {
        let hint = self.hints.handle(line, cursor, history, colours, folder);
        let hint = if cursor == line.len() { hint } else { String::new() };
        self.visible.store(!hint.is_empty(), Ordering::Relaxed);
        hint
    }

    fn complete_hint(&self) -> String {
        self.hints.complete_hint()
    }

    fn next_hint_token(&self) -> String {
        self.hints.next_hint_token()
    }
}
