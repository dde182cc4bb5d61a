//! The keys of the line editor, which follow readline's.

use super::{Console, Context, Request, Response};
use crate::session::history;
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};

/// Replaces Ctrl-J and Ctrl-H, which some terminals send for Enter and Backspace.
pub(in crate::tui) fn normalised(key: &KeyEvent) -> KeyEvent {
    let control = key.modifiers.contains(KeyModifiers::CONTROL);
    match key.code {
        KeyCode::Char('j') if control => KeyEvent::new(KeyCode::Enter, KeyModifiers::NONE),
        KeyCode::Char('h') if control => KeyEvent::new(KeyCode::Backspace, KeyModifiers::NONE),
        _ => *key,
    }
}

impl Console {
    pub(super) fn handle_edit_key(&mut self, cx: Context, key: &KeyEvent) -> Response<Request> {
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        let alt = key.modifiers.contains(KeyModifiers::ALT);
        let to_end = matches!(key.code, KeyCode::Right | KeyCode::End)
            || (matches!(key.code, KeyCode::Char('e' | 'f')) && control);
        if to_end && let Some(suggestion) = self.suggestion().map(str::to_owned) {
            self.line.insert_str(&suggestion);
            return Response::Handled;
        }
        let line = &mut self.line;
        match key.code {
            KeyCode::Enter => return self.enter(),
            KeyCode::Tab if line.is_empty() && self.suggests_faults => self.open_suggestions(cx.labels),
            KeyCode::Tab => return Response::Request(Request::Complete(line.text()[..line.cursor()].to_owned())),
            KeyCode::Char(letter) if control => return self.handle_control_key(cx, letter),
            KeyCode::Char(letter) if alt => return self.handle_alt_key(letter),
            KeyCode::Char(letter) => line.insert_char(letter),
            KeyCode::Backspace if control || alt => self.cut_to(self.line.name_start()),
            KeyCode::Delete if control || alt => self.cut_to(self.line.name_end()),
            KeyCode::Left if control || alt => line.move_to(line.name_start()),
            KeyCode::Right if control || alt => line.move_to(line.name_end()),
            KeyCode::Backspace => line.delete_to(line.left()),
            KeyCode::Delete => line.delete_to(line.right()),
            KeyCode::Left => line.move_to(line.left()),
            KeyCode::Right => line.move_to(line.right()),
            KeyCode::Home => line.move_to(line.line_start()),
            KeyCode::End => line.move_to(line.line_end()),
            KeyCode::Up => self.move_vertically(true),
            KeyCode::Down => self.move_vertically(false),
            _ => return Response::Ignored,
        }
        Response::Handled
    }

    fn handle_control_key(&mut self, cx: Context, letter: char) -> Response<Request> {
        let line = &mut self.line;
        match letter {
            'c' => {
                let text = line.text().to_owned();
                line.clear();
                // A block is too long to type again, so Up brings it back.
                if text.trim_end().contains('\n') {
                    self.remember(text.trim_end());
                }
                self.history_offset = 0;
                self.choice = None;
                return Response::Request(Request::Interrupt);
            }
            'd' if line.is_empty() => return Response::Request(Request::EndInput),
            'd' => line.delete_to(line.right()),
            'a' => line.move_to(line.line_start()),
            'e' => line.move_to(line.line_end()),
            'b' => line.move_to(line.left()),
            'f' => line.move_to(line.right()),
            'u' => self.cut_to(0),
            'k' => self.cut_to(self.line.line_end()),
            'w' => self.cut_to(self.line.word_start()),
            'y' => line.insert_str(&self.cut),
            'r' => self.open_history_menu(),
            'p' => self.recall(true),
            'n' => self.recall(false),
            'l' if !cx.is_busy => {
                self.clear();
                // The key also redraws the screen.
                return Response::Ignored;
            }
            _ => return Response::Ignored,
        }
        Response::Handled
    }

    fn handle_alt_key(&mut self, letter: char) -> Response<Request> {
        let line = &mut self.line;
        match letter {
            'b' => line.move_to(line.name_start()),
            'f' => line.move_to(line.name_end()),
            'd' => self.cut_to(self.line.name_end()),
            '.' => {
                let last_word = self.history.last().and_then(|entry| entry.split_whitespace().next_back());
                line.insert_str(last_word.unwrap_or_default());
            }
            // A terminal reports Esc and a quick key of the view as that key with Alt.
            _ if line.is_empty() => return Response::Ignored,
            _ => {}
        }
        Response::Handled
    }

    /// Deletes the text between the cursor and `at`, and keeps it for Ctrl-Y.
    fn cut_to(&mut self, at: usize) {
        let cursor = self.line.cursor();
        if at != cursor {
            self.line.text()[at.min(cursor)..at.max(cursor)].clone_into(&mut self.cut);
            self.line.delete_to(at);
        }
    }

    /// Moves to another line of a block, or else through the history.
    fn move_vertically(&mut self, up: bool) {
        // A block that has just been recalled is passed in one step.
        let is_browsing = self.history_offset > 0 && self.line.cursor() == self.line.text().len();
        if is_browsing || !self.line.text().contains('\n') {
            return self.recall(up);
        }
        self.line.move_to(if up { self.line.above() } else { self.line.below() });
    }

    fn enter(&mut self) -> Response<Request> {
        let text = self.line.text().to_owned();
        if !crate::session::shell::is_complete(&text) {
            self.line.move_to(self.line.text().len());
            self.line.insert_char('\n');
            return Response::Request(Request::Unfinished(text));
        }
        self.line.clear();
        self.remember(&text);
        let is_choice = self.choice.take().is_some_and(|choice| choice.trim() == text.trim());
        Response::Request(if is_choice { Request::EnterChoice(text) } else { Request::Enter(text) })
    }

    /// Adds an entered line to the history.
    pub(in crate::tui) fn remember(&mut self, text: &str) {
        self.history_offset = 0;
        if history::is_kept(text) && self.history.last().is_none_or(|last| last != text) {
            self.history.push(text.to_owned());
            self.new_history.push(text.to_owned());
        }
    }

    /// Moves to the previous or next history entry.
    fn recall(&mut self, older: bool) {
        let to = if older {
            (self.history_offset + 1).min(self.history.len())
        } else {
            self.history_offset.saturating_sub(1)
        };
        if to == self.history_offset {
            return;
        }
        if self.history_offset == 0 {
            self.draft = self.line.text().to_owned();
        }
        self.history_offset = to;
        let text = if to == 0 { self.draft.clone() } else { self.history[self.history.len() - to].clone() };
        self.line = text.as_str().into();
    }
}
