//! The editor pane behind `nano`, `vi` and `edit`: its text, and nano's keys. The session saves and checks the file.

mod draw;
mod encoding;
mod view;

use crate::i18n::{Text, t};
use crate::session::{EditRequest, FileCheck, MAX_EDIT_BYTES, Session};
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::keymap::latin;
use crate::tui::search::matches;
use encoding::Encoding;
use ratatui::style::Style;
use ratatui_textarea::{CursorMove, TextArea, WrapMode};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

pub(in crate::tui) use view::EditorView;

/// The widget counts screen rows in 16 bits, and long lines take several.
const MAX_LINES: usize = 20_000;

const UNDO_STEPS: usize = 10_000;

/// A question on the editor's message line.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Question {
    /// Whether to save before leaving.
    SaveChanges,
    /// Confirms the file name, as nano does.
    Write {
        then_exit: bool,
    },
    /// The user has tried to save under another name, so Enter must not overwrite the file.
    Rename,
    Search(String),
    GoTo(String),
}

/// What a key asks of the lab.
pub(in crate::tui) enum Request {
    Save { then_exit: bool },
    Exit,
    Help,
}

pub(in crate::tui) struct Editor {
    file: Arc<EditRequest>,
    /// The host and the path.
    title: String,
    /// The number of session inputs when the file was opened, which identifies this use of the editor.
    opened_at: usize,
    /// The widget is not `Sync`, and [`Lab`](crate::tui::Lab) must be.
    area: Mutex<TextArea<'static>>,
    encoding: Encoding,
    /// The content when it was last checked.
    content: Vec<u8>,
    /// The content on the host's disk, unless that may have been reverted.
    saved: Option<Vec<u8>>,
    check: FileCheck,
    question: Option<Question>,
    /// Shown until the next key.
    message: Option<Text>,
    query: String,
    /// The cut or copied lines.
    clipboard: String,
    /// The last key cut or copied a line, so the next one adds to the clipboard.
    collecting: bool,
    /// Its command no longer runs, as after a restarted step.
    is_detached: bool,
    /// Its help begins with a lesson's task.
    pub has_task: bool,
}

fn text_area(file: &EditRequest, lines: Vec<String>) -> TextArea<'static> {
    let mut area = TextArea::new(lines);
    area.set_wrap_mode(WrapMode::Glyph);
    area.set_max_histories(UNDO_STEPS);
    area.set_cursor_line_style(Style::new());
    area.set_line_number_style(Style::new());
    // YAML forbids tabs in indentation.
    area.set_hard_tab_indent(!file.is_yaml());
    area.set_tab_length(if file.is_yaml() { 2 } else { 4 });
    area
}

fn jump(area: &mut TextArea<'_>, row: usize, column: usize) {
    let clamp = |number: usize| u16::try_from(number).unwrap_or(u16::MAX);
    area.move_cursor(CursorMove::Jump(clamp(row), clamp(column)));
}

impl Editor {
    pub fn open(file: Arc<EditRequest>, session: &Session) -> Result<Self, Text> {
        let content = file.content.as_deref().unwrap_or_default().to_vec();
        let (encoding, lines) = Encoding::decode(&content);
        if lines.len() > MAX_LINES {
            return Err(t!(
                editor_cannot_open,
                file = file.name(),
                reason = t!(editor_too_many_lines, limit = MAX_LINES)
            ));
        }
        let mut area = text_area(&file, lines);
        jump(&mut area, file.line.saturating_sub(1), 0);
        Ok(Self {
            title: format!("{}:{}", session.world().env.name(file.host), file.path),
            opened_at: session.inputs().len(),
            area: Mutex::new(area),
            encoding,
            check: file.check(session, &content),
            saved: Some(content.clone()),
            content,
            question: None,
            message: file.content.is_none().then(|| t!(editor_new_file)),
            query: String::new(),
            clipboard: String::new(),
            collecting: false,
            is_detached: false,
            has_task: false,
            file,
        })
    }

    fn area(&self) -> MutexGuard<'_, TextArea<'static>> {
        self.area.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The message to show. A file on a simulated host is not "saved" while the lab is not.
    fn message(&self, is_lab_saved: bool) -> Option<Text> {
        let (message, file) = (self.message.clone()?, self.file.name());
        Some(if !is_lab_saved && message == t!(editor_saved, file) { t!(store_editor_unsaved, file) } else { message })
    }

    /// Whether this request opened the editor.
    pub fn edits(&self, file: &Arc<EditRequest>) -> bool {
        Arc::ptr_eq(&self.file, file)
    }

    /// Keeps the text although the editor's command has ended, and tells the user.
    pub fn detach(&mut self) {
        self.is_detached = true;
        self.saved = None;
        self.warn_of_unsaved_text();
    }

    pub fn warn_of_unsaved_text(&mut self) {
        self.message = Some(t!(editor_stays_open));
    }

    /// The file, if no command is left to save it.
    pub fn detached_file(&self) -> Option<Arc<EditRequest>> {
        self.is_detached.then(|| self.file.clone())
    }

    /// Passes the content to `write`, and shows the result. Returns whether the file was saved.
    pub fn save(&mut self, write: impl FnOnce(&[u8]) -> Result<(), String>) -> bool {
        if let Err(reason) = write(&self.content) {
            self.message = Some(t!(editor_not_saved, reason));
            return false;
        }
        self.saved = Some(self.content.clone());
        self.message = Some(t!(editor_saved, file = self.file.name()));
        true
    }

    pub fn is_modified(&self) -> bool {
        self.saved.as_ref() != Some(&self.content)
    }

    /// Checks the text again if it has changed.
    pub fn update(&mut self, session: &Session) {
        let content = self.encoding.encode(self.area().lines());
        if content != self.content {
            (self.check, self.content) = (self.file.check(session, &content), content);
        }
    }

    /// Inserts text at the cursor, or into the open question.
    pub fn insert(&mut self, text: &str) {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let text = text.replace(|letter: char| letter.is_control() && !matches!(letter, '\n' | '\t'), "");
        match &mut self.question {
            Some(Question::Search(typed) | Question::GoTo(typed)) => *typed += text.lines().next().unwrap_or_default(),
            Some(_) => {}
            None if self.content.len() + text.len() > MAX_EDIT_BYTES => {
                self.message = Some(t!(editor_too_large, limit = MAX_EDIT_BYTES));
            }
            None => {
                let lines = self.area().lines().len() + text.matches('\n').count();
                if lines > MAX_LINES {
                    self.message = Some(t!(editor_too_many_lines, limit = MAX_LINES));
                } else {
                    self.area().insert_str(text);
                }
            }
        }
    }

    /// Whether a key would be inserted as text.
    pub fn is_text(&self, key: &KeyEvent) -> bool {
        self.question.is_none()
            && matches!(key.code, KeyCode::Char(_) | KeyCode::Enter | KeyCode::Tab)
            && !key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT)
    }

    /// Handles a key on a screen of this height.
    pub fn key(&mut self, key: &KeyEvent, height: u16) -> Option<Request> {
        let page = height.saturating_sub(draw::CHROME_ROWS).max(1);
        self.message = None;
        let collecting = std::mem::take(&mut self.collecting);
        let (control, alt) = (key.modifiers.contains(KeyModifiers::CONTROL), key.modifiers.contains(KeyModifiers::ALT));
        let code = match key.code {
            KeyCode::Char(letter) if control || alt => KeyCode::Char(letter.to_ascii_lowercase()),
            code => code,
        };
        if let Some(question) = self.question.take() {
            return self.answer(question, code, control);
        }
        let step = |editor: &Self, to: CursorMove, times: u16| (0..times).for_each(|_| editor.area().move_cursor(to));
        match (code, control, alt) {
            (KeyCode::Char('x'), true, _) if self.is_modified() => self.question = Some(Question::SaveChanges),
            (KeyCode::Char('x'), true, _) => return Some(Request::Exit),
            (KeyCode::Char('o'), true, _) => self.question = Some(Question::Write { then_exit: false }),
            (KeyCode::Char('s'), true, _) => return Some(Request::Save { then_exit: false }),
            (KeyCode::Char('g'), true, _) | (KeyCode::F(1), ..) => return Some(Request::Help),
            (KeyCode::Char('f' | 'w'), true, _) => self.question = Some(Question::Search(String::new())),
            (KeyCode::Char('w'), _, true) => self.search(),
            // Terminals send Ctrl-_ and Ctrl-/ as Ctrl-7.
            (KeyCode::Char('7' | '_' | '/'), true, _) | (KeyCode::Char('g'), _, true) => {
                self.question = Some(Question::GoTo(String::new()));
            }
            (KeyCode::Char('t'), true, _) => {
                if let FileCheck::Failed { line: Some(line), .. } = self.check {
                    jump(&mut self.area(), line.saturating_sub(1), 0);
                }
            }
            (KeyCode::Char('k'), true, _) => self.take_line(true, collecting),
            (KeyCode::Char('6'), _, true) => self.take_line(false, collecting),
            (KeyCode::Char('u'), true, _) => self.insert(&self.clipboard.clone()),
            (KeyCode::Char('u'), _, true) | (KeyCode::Char('z'), true, _) => _ = self.area().undo(),
            (KeyCode::Char('e'), _, true) => _ = self.area().redo(),
            (KeyCode::Char('c'), true, _) | (KeyCode::Esc, ..) => self.message = Some(t!(editor_how_to_exit)),
            (KeyCode::Home, true, _) | (KeyCode::Char('\\'), _, true) => jump(&mut self.area(), 0, 0),
            (KeyCode::End, true, _) | (KeyCode::Char('/'), _, true) => jump(&mut self.area(), usize::MAX, usize::MAX),
            (KeyCode::Left, true, _) | (KeyCode::Char('b'), _, true) => step(self, CursorMove::WordBack, 1),
            (KeyCode::Right, true, _) | (KeyCode::Char('f'), _, true) => step(self, CursorMove::WordForward, 1),
            (KeyCode::Left, ..) | (KeyCode::Char('b'), true, _) => step(self, CursorMove::Back, 1),
            (KeyCode::Right, ..) => step(self, CursorMove::Forward, 1),
            (KeyCode::Up, ..) | (KeyCode::Char('p'), true, _) => step(self, CursorMove::Up, 1),
            (KeyCode::Down, ..) | (KeyCode::Char('n'), true, _) => step(self, CursorMove::Down, 1),
            (KeyCode::PageUp, ..) | (KeyCode::Char('y'), true, _) => step(self, CursorMove::Up, page),
            (KeyCode::PageDown, ..) | (KeyCode::Char('v'), true, _) => step(self, CursorMove::Down, page),
            (KeyCode::Home, ..) | (KeyCode::Char('a'), true, _) => self.go_to_column(0),
            (KeyCode::End, ..) | (KeyCode::Char('e'), true, _) => self.go_to_column(usize::MAX),
            (KeyCode::Backspace, ..) | (KeyCode::Char('h'), true, _) => _ = self.area().delete_char(),
            (KeyCode::Delete, ..) | (KeyCode::Char('d'), true, _) => _ = self.area().delete_next_char(),
            // A paste that the terminal does not mark sends line feeds, which are Ctrl-J.
            (KeyCode::Char('j'), true, _) => self.insert("\n"),
            (KeyCode::Enter, ..) => self.insert(&format!("\n{}", self.indentation())),
            (KeyCode::Tab, ..) => self.insert(if self.file.is_yaml() { "  " } else { "\t" }),
            (KeyCode::Char(letter), false, false) => self.insert(letter.encode_utf8(&mut [0; 4])),
            _ => {}
        }
        None
    }

    /// That of the cursor's line, up to the cursor.
    fn indentation(&self) -> String {
        let area = self.area();
        let before_cursor = area.lines()[area.cursor().0].chars().take(area.cursor().1);
        before_cursor.take_while(|letter| matches!(letter, ' ' | '\t')).collect()
    }

    fn go_to_column(&self, column: usize) {
        let mut area = self.area();
        let row = area.cursor().0;
        jump(&mut area, row, column);
    }

    fn answer(&mut self, mut question: Question, code: KeyCode, control: bool) -> Option<Request> {
        if code == KeyCode::Esc || (control && code == KeyCode::Char('c')) {
            return None;
        }
        match (&mut question, code) {
            (Question::SaveChanges, KeyCode::Char(letter)) => match latin(letter).to_ascii_lowercase() {
                'y' => question = Question::Write { then_exit: true },
                'n' => return Some(Request::Exit),
                _ => {}
            },
            (Question::Write { then_exit }, KeyCode::Enter) => return Some(Request::Save { then_exit: *then_exit }),
            // The rest of "yes".
            (Question::Write { then_exit: true }, KeyCode::Char('e' | 's')) => {}
            (Question::Write { .. }, KeyCode::Char(_) | KeyCode::Backspace) if !control => question = Question::Rename,
            (Question::Rename, KeyCode::Enter) => return None,
            (Question::Search(typed), KeyCode::Enter) => {
                if !typed.is_empty() {
                    self.query = std::mem::take(typed);
                }
                self.search();
                return None;
            }
            (Question::GoTo(typed), KeyCode::Enter) => {
                match typed.trim().parse::<usize>() {
                    Ok(line) => jump(&mut self.area(), line.saturating_sub(1), 0),
                    Err(_) => self.message = Some(t!(editor_bad_line)),
                }
                return None;
            }
            (Question::Search(typed) | Question::GoTo(typed), KeyCode::Backspace) => _ = typed.pop(),
            (Question::Search(typed) | Question::GoTo(typed), KeyCode::Char(letter)) if !control => typed.push(letter),
            _ => {}
        }
        self.question = Some(question);
        None
    }

    /// Moves to the next match, wrapping around at the end.
    fn search(&mut self) {
        let mut area = self.area();
        let cursor = (area.cursor().0, area.cursor().1);
        let mut found = Vec::new();
        for (row, line) in area.lines().iter().enumerate() {
            found.extend(matches(line, &self.query).map(|columns| (row, columns.start)));
        }
        let next = found.iter().find(|at| **at > cursor).or(found.first());
        if let Some((row, column)) = next {
            jump(&mut area, *row, *column);
        }
        drop(area);
        self.message = next.is_none().then(|| t!(search_no_match, query = self.query));
    }

    /// Cuts or copies the cursor's line. Consecutive lines are collected.
    fn take_line(&mut self, cut: bool, collecting: bool) {
        let mut area = self.area();
        let row = area.cursor().0;
        let is_last = row + 1 == area.lines().len();
        let line = area.lines()[row].clone() + if is_last { "" } else { "\n" };
        if cut {
            jump(&mut area, row, 0);
            area.delete_str(line.chars().count());
        } else {
            jump(&mut area, row + 1, 0);
        }
        drop(area);
        if !collecting && !line.is_empty() {
            self.clipboard.clear();
        }
        self.clipboard += &line;
        self.collecting = true;
    }
}
