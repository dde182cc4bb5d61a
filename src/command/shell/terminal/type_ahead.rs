//! Lines that were typed or pasted while a command ran.
//!
//! The terminal stores their line ends as newlines, which arrive as Ctrl-J once it is in raw mode. The line editor
//! stops reading only at Enter, so it takes all of them at once and discards what follows the first line.

use crate::tui::input::without_layout;
use crossterm::event::{self, Event, KeyCode, KeyModifiers};
use crossterm::terminal;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// With a zero timeout, crossterm would not read at all.
const SHORTEST_POLL: std::time::Duration = std::time::Duration::from_millis(1);

/// The text that the line editor has read and not yet returned. Clones share it.
#[derive(Clone, Default)]
pub struct TypeAhead(Arc<Mutex<String>>);

impl TypeAhead {
    fn text(&self) -> MutexGuard<'_, String> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a key or a paste that the editor has read.
    pub fn record(&self, event: &Event) {
        if let Event::Paste(text) = event {
            self.text().push_str(&text.replace("\r\n", "\n").replace('\r', "\n"));
        }
        let Event::Key(key) = event else { return };
        if key.is_release() {
            return;
        }
        let key = without_layout(key);
        match (key.code, key.modifiers.contains(KeyModifiers::CONTROL)) {
            (KeyCode::Char('j'), true) | (KeyCode::Enter, _) => self.text().push('\n'),
            (KeyCode::Char(letter), false) => self.text().push(letter),
            (KeyCode::Tab, false) => self.text().push('\t'),
            (KeyCode::Backspace, false) => {
                let mut text = self.text();
                if !text.ends_with('\n') {
                    text.pop();
                }
            }
            _ => {}
        }
    }

    /// Forgets the keys of a line that the editor has returned, and keeps those after it.
    pub fn consume(&self, line: &str) {
        let mut text = self.text();
        *text = text.strip_prefix(line).and_then(|rest| rest.strip_prefix('\n')).unwrap_or_default().to_owned();
    }

    /// Takes the fewest whole lines that form a complete input.
    pub fn take_input(&self, is_complete: fn(&str) -> bool) -> Option<String> {
        let mut text = self.text();
        let (end, _) = text.match_indices('\n').find(|(end, _)| is_complete(&text[..*end]))?;
        let input = text[..end].to_owned();
        text.drain(..=end);
        Some(input)
    }

    /// Takes all of the text.
    pub fn take(&self) -> String {
        std::mem::take(&mut self.text())
    }

    /// Takes all of the text, and all that is waiting in the terminal.
    pub fn take_with_unread(&self) -> String {
        // Only in raw mode does the terminal hand over a line that has no end yet.
        if terminal::enable_raw_mode().is_ok() {
            while event::poll(SHORTEST_POLL).unwrap_or(false)
                && let Ok(event) = event::read()
            {
                self.record(&event);
            }
            let _ = terminal::disable_raw_mode();
        }
        self.take()
    }

    /// Restores text that was taken, ahead of any that has been read since.
    pub fn put_back(&self, text: &str) {
        self.text().insert_str(0, text);
    }
}
