//! The console, the lesson and the editor for a graphical front end, which draws them itself.
//!
//! The format of the results follows the web page, and is not stable.

use crate::lesson::Panel;
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};
use crate::tui::keymap::{self, Action};
use crate::tui::lab::presenting::PresentationView;
use crate::tui::lab::{Focus, Lab, TerminalAction};
use crate::tui::layout::SMALLEST;
use crate::tui::line::LineBuffer;
use crate::tui::pane::editor::{self, EditorView};
use crate::tui::pane::lesson::LessonPane;
use crate::tui::pane::popup::Popup;
use serde::{Deserialize, Serialize};

/// The keys of the line editor. Other keys would be commands of the terminal UI.
const PROMPT_KEYS: [&str; 14] = [
    "enter",
    "tab",
    "shift-tab",
    "up",
    "down",
    "right",
    "esc",
    "backspace",
    "ctrl-c",
    "ctrl-d",
    "ctrl-e",
    "ctrl-k",
    "ctrl-r",
    "ctrl-u",
];

/// Commands format their output for at most this many columns.
const MAX_COLUMNS: u16 = 160;

/// Progress bars move the cursor by rows, so their lines must not wrap. The front end wraps them afterwards.
const MIN_SCREEN_COLUMNS: u16 = 100;

/// The Cluster and Raft views come first. A diagram shows what they show.
const DIAGRAM_VIEWS: usize = 2;

/// An input from the console, the lesson panel or the editor. It has the effect of the equivalent keys in the terminal
/// UI, and is recorded in the same way.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub enum PaneInput {
    /// Sets the width of the console.
    Columns(u16),
    /// Sets the text before and after the cursor of the prompt.
    Draft(String, String),
    /// Types text at the cursor.
    Type(String),
    /// Presses a key of the line editor, such as `enter` or `ctrl-r`.
    Press(String),
    /// Chooses an item of the completion menu.
    Complete(usize),
    /// Replaces the text of the prompt.
    Insert(String),
    /// Enters a line, and keeps the text of the prompt.
    Run(String),
    /// Gives a line to the lesson, even while a command reads the terminal.
    Lesson(String),
    /// Answers whether a line that was typed in the past may start a branch.
    Fork(bool),
    /// Returns to the present.
    Now,
    /// Replaces the text in the editor.
    Edit(String),
    /// Replaces the text in the editor, and saves it.
    Save {
        /// The whole text.
        text: String,
        /// Closes the editor if the file was saved.
        close: bool,
    },
    /// Closes the editor without saving.
    CloseEditor,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Panes<'a> {
    output: Vec<OutputLine<'a>>,
    anchor: ScrollAnchor,
    prompt: PromptView<'a>,
    lesson: Option<Panel>,
    editor: Option<EditorView<'a>>,
    presentation: PresentationView,
}

/// What the console keeps in view: the end of the output, the last command, or a completed step's evidence.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum ScrollAnchor {
    End,
    Command,
    Evidence,
}

/// The text, whether it belongs to a table, the prompt that it starts with if it is a command, its cell under ERROR if
/// the console is too narrow to show that, and whether a completed step points at it.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct OutputLine<'a>(&'a str, bool, Option<&'a str>, Option<&'a str>, bool);

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct PromptView<'a> {
    label: String,
    draft: (&'a str, &'a str),
    suggestion: Option<&'a str>,
    menu: Option<MenuView<'a>>,
    busy: bool,
    queued: &'a [String],
    status: Option<&'a str>,
    fork: Option<&'a str>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct MenuView<'a> {
    items: &'a [(String, String)],
    chosen: Option<usize>,
}

impl Lab {
    /// Whether the current view exists only in the terminal UI.
    pub fn needs_terminal(&self) -> bool {
        // The diagram shows the subject of a view that a step has opened.
        self.views.current >= DIAGRAM_VIEWS && self.step_view().1.is_none_or(|tab| tab as usize != self.views.current)
    }

    /// Switches between a graphical front end, which calls [`Lab::panes`], and the terminal UI.
    pub fn use_panes(&mut self, on: bool) {
        if on {
            (self.focus, self.popup) = (Focus::Prompt, None);
            if self.views.current >= DIAGRAM_VIEWS {
                // That view's message would name keys of the terminal UI.
                self.views.current = 0;
                self.footer.message = None;
            }
        }
        self.is_graphical = on;
        if let Some(lesson) = &mut self.lesson {
            lesson.use_panel(on, &self.timeline);
        } else if let Some(own) = &mut self.suspended {
            own.lesson.use_panel(on, &own.timeline);
        }
        self.update_lesson();
        self.changed = true;
    }

    /// The console, the lesson and the editor. Like [`Lab::show`], it clears the redraw flag.
    #[cfg(feature = "internals")]
    pub fn panes(&mut self) -> impl Serialize + use<'_> {
        self.typed_panes()
    }

    pub(crate) fn typed_panes(&mut self) -> Panes<'_> {
        self.catch_up();
        self.changed = false;
        let editor =
            self.editor.as_ref().map(|editor| editor.view(self.labels.locale(), self.footer.save_warning.is_none()));
        let lesson = match &self.suspended {
            Some(own) => own.lesson.presenter.trial_panel(own.trial, &self.timeline),
            None => self.lesson.as_ref().map(|lesson| lesson.panel(&self.timeline)),
        };
        let presentation = self.presentation_view();
        let prompt = self.prompt_view();
        Panes { output: self.output_lines(), anchor: self.scroll_anchor(), prompt, lesson, editor, presentation }
    }

    /// The fields of [`Panes`] that a screen reader needs beside a frame of the terminal UI.
    pub(crate) fn console_panes(&self) -> serde_json::Value {
        serde_json::json!({ "output": self.output_lines(), "prompt": self.prompt_view() })
    }

    fn prompt_view(&self) -> PromptView<'_> {
        let console = &self.console;
        let is_running = self.is_command_running();
        PromptView {
            label: if is_running { String::new() } else { self.timeline.prompt(self.terminal).to_string() },
            draft: console.line.text().split_at(console.line.cursor()),
            suggestion: console.suggestion(),
            menu: console.menu.as_ref().map(|menu| MenuView { items: &menu.found, chosen: menu.chosen }),
            busy: is_running,
            queued: &console.type_ahead,
            status: self.footer.message.as_deref(),
            fork: if let Some(Popup::Fork(line)) = &self.popup { Some(line) } else { None },
        }
    }

    fn output_lines(&self) -> Vec<OutputLine<'_>> {
        let console = &self.console;
        let columns = usize::from(self.size.width.saturating_sub(2));
        let marks = console.marks(console.scrollback());
        let output = console.scrollback().lines.iter().enumerate().map(|(index, line)| {
            let clipped = line.error.as_ref().filter(|(_, end)| *end > columns).map(|(error, _)| error.as_str());
            let is_evidence = marks.iter().any(|mark| mark.line == index);
            OutputLine(&line.text, line.is_table, console.prompt_of(&line.text), clipped, is_evidence)
        });
        output.collect()
    }

    fn scroll_anchor(&self) -> ScrollAnchor {
        // The editor is a running command too, but a file that is printed beside it is read from the top.
        if self.is_command_running() && self.editor.is_none() {
            ScrollAnchor::End
        } else if self.console.follows_evidence() && !self.console.evidence().is_empty() {
            ScrollAnchor::Evidence
        } else {
            ScrollAnchor::Command
        }
    }

    /// Whether the input gives the prompt the focus, which during a presentation also shows the console.
    fn focuses_prompt(&self, input: &PaneInput) -> bool {
        match input {
            PaneInput::Columns(_) | PaneInput::Lesson(_) | PaneInput::Fork(_) | PaneInput::Now => false,
            // Without a script to leave, a fault from a menu must not shrink the presented diagram.
            PaneInput::Run(_) => self.has_script(),
            _ => true,
        }
    }

    /// Applies an input of a graphical front end.
    pub fn pane_input(&mut self, input: PaneInput) -> TerminalAction {
        self.catch_up();
        self.forget_word();
        if self.focuses_prompt(&input) {
            self.focus = Focus::Prompt;
        }
        self.changed = true;
        // The front end scrolls long output itself.
        self.console.close_pager();
        if !matches!(input, PaneInput::Columns(_)) {
            self.footer.message = None;
        }
        if matches!(&input, PaneInput::Run(_)) || matches!(&input, PaneInput::Press(key) if key == "enter") {
            self.lesson.iter_mut().for_each(LessonPane::clear_response);
        }
        match input {
            PaneInput::Columns(columns) => {
                self.resize(columns.clamp(SMALLEST.0, MAX_COLUMNS) + 2, SMALLEST.1);
                self.console.resize(columns.clamp(MIN_SCREEN_COLUMNS, MAX_COLUMNS));
            }
            PaneInput::Draft(before, after) => {
                let mut line = LineBuffer::from(format!("{before}{after}").as_str());
                line.move_to(before.len());
                self.console.set_line(line);
            }
            PaneInput::Type(text) => {
                let mut line = self.console.line.clone();
                line.insert_str(&text);
                self.console.set_line(line);
            }
            PaneInput::Insert(text) if self.editor.is_some() => self.run_beside_editor(&text),
            PaneInput::Insert(text) => (self.console.line, self.console.menu) = (text.as_str().into(), None),
            PaneInput::Press(name) => return self.press(&name),
            PaneInput::Complete(index) => {
                if let Some(menu) = &mut self.console.menu {
                    menu.chosen = Some(index);
                    return self.press("enter");
                }
            }
            PaneInput::Run(line) => {
                self.console.remember(&line);
                return self.enter(&line);
            }
            PaneInput::Lesson(line) if self.wants_line() => {
                return self.enter_for_lesson(&line).unwrap_or(TerminalAction::Nothing);
            }
            PaneInput::Lesson(line) => return self.enter(&line),
            PaneInput::Fork(accepted) => {
                if let (Some(Popup::Fork(line)), true) = (self.popup.take(), accepted) {
                    self.fork();
                    return self.enter(&line);
                }
            }
            PaneInput::Now => return self.act(Action::Now),
            PaneInput::Edit(text) => {
                if let Some(editor) = &mut self.editor {
                    editor.replace_text(&text, self.timeline.present());
                }
            }
            PaneInput::Save { text, close } => {
                if self.editor.as_mut().is_some_and(|editor| editor.replace_text(&text, self.timeline.present())) {
                    self.serve_editor(Some(editor::Request::Save { then_exit: close }));
                }
            }
            PaneInput::CloseEditor => self.serve_editor(Some(editor::Request::Exit)),
        }
        TerminalAction::Nothing
    }

    fn press(&mut self, name: &str) -> TerminalAction {
        if !PROMPT_KEYS.contains(&name) || self.editor.is_some() || self.popup.is_some() {
            return TerminalAction::Nothing;
        }
        // Backspace is the only one of them that a keymap cannot name.
        self.key(&keymap::key(name).unwrap_or(KeyEvent::new(KeyCode::Backspace, KeyModifiers::NONE)))
    }
}
