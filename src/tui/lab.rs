//! The terminal UI as a whole: it holds the session and the panes, routes events to the panes, and carries out their
//! requests.
//!
//! It uses no real terminal or clock: it takes keys and durations and draws to a buffer, so its output is
//! deterministic.

mod controls;
mod detour;
mod editing;
pub(super) mod graphical;
mod hints;
mod presenting;
pub(super) mod queue;
mod routing;
mod screen;
pub(super) mod teaching;
mod traffic;
mod travel;
mod trial;
mod typing;
mod word;

use super::config::Config;
use super::keymap::Keymap;
use super::layout;
use super::messages::Messages;
use super::pane::console::Console;
use super::pane::editor::Editor;
use super::pane::footer::Footer;
use super::pane::lesson::LessonPane;
use super::pane::narration::Narration;
use super::pane::popup::Popup;
use super::pane::views::ViewPane;
use super::score_file::ReadScore;
use super::theme::Theme;
use super::view::ViewContext;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::session::file_error::file_error;
use crate::session::{Stop, TerminalId, Timeline, localized_greeting};
use controls::Clock;
use ratatui::layout::Rect;

/// A request to the front end that owns the real terminal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TerminalAction {
    /// Continue.
    Nothing,
    /// Redraw the whole screen.
    Redraw,
    /// Suspend the process.
    Suspend,
    /// Quit.
    Quit,
}

/// The pane that has the keyboard focus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus {
    /// The view.
    View,
    /// The prompt.
    Prompt,
}

/// The terminal UI's state.
pub struct Lab {
    pub(super) timeline: Timeline,
    pub(super) terminal: TerminalId,
    clock: Clock,
    pub(super) labels: &'static Messages,
    pub(super) theme: Theme,
    pub(super) keymap: Keymap,

    pub(super) views: ViewPane,
    pub(super) console: Console,
    pub(super) lesson: Option<LessonPane>,
    suspended: Option<Box<trial::SuspendedLab>>,
    narration: Narration,
    /// Set while a presenter is away from the script.
    departure: Option<Box<detour::Departure>>,
    footer: Footer,
    /// The open editor, which receives all keys.
    editor: Option<Box<Editor>>,
    pub(super) popup: Option<Popup>,
    focus: Focus,
    word: word::Word,
    queue: queue::QueueState,
    /// How the line that the keys are writing arrives. A terminal without bracketed paste sends a block as keys.
    pub(super) key_origin: queue::Origin,
    /// The line that the prompt has started, until its end has been seen.
    running_line: Option<String>,
    /// A held key or a queued command has quit.
    has_quit: bool,
    /// The focused pane fills the screen.
    zoomed: bool,

    pub(super) size: Rect,
    /// A graphical front end draws the lab.
    is_graphical: bool,
    /// Files for the front end to write, as (name, content).
    files: Vec<(String, String)>,
    pub(super) read_score: ReadScore,
    /// Mouse capture is enabled.
    mouse: bool,
    /// Text for the front end to copy to the clipboard.
    copied: Option<String>,
    /// A redraw is needed.
    pub(super) changed: bool,
}

impl Lab {
    /// Creates the UI for a timeline. Its prompt continues where the user left off.
    pub fn new(mut timeline: Timeline, config: Config, command_history: Vec<String>) -> Self {
        timeline.set_locale(config.words.locale());
        timeline.enable_editor();
        let terminal = timeline.resume_prompt(Some(80));
        let running = !timeline.is_past();
        let mut lab = Self {
            views: ViewPane::new(&timeline),
            timeline,
            terminal,
            labels: config.words,
            theme: config.theme,
            keymap: config.keymap,
            // A replay starts with the focus on the view.
            focus: if running { Focus::Prompt } else { Focus::View },
            word: word::Word::default(),
            queue: queue::QueueState::default(),
            key_origin: queue::Origin::default(),
            running_line: None,
            has_quit: false,
            zoomed: false,
            popup: None,
            console: Console::new(80, command_history),
            clock: Clock::new(running),
            footer: Footer::default(),
            is_graphical: false,
            files: Vec::new(),
            read_score: |_| None,
            mouse: config.mouse,
            copied: None,
            size: Rect::default(),
            lesson: None,
            suspended: None,
            editor: None,
            narration: Narration::default(),
            departure: None,
            changed: true,
        };
        lab.resume_first_minute();
        lab.refresh();
        lab.reprint_journal();
        lab.greet();
        if lab.restore_sides() {
            // The figures stay those that were saved.
            lab.clock.running = false;
            lab.focus = Focus::View;
        }
        lab
    }

    /// Prints the greeting of a sandbox in which nothing has been typed yet.
    pub(super) fn greet(&mut self) {
        if self.lesson().is_none()
            && !self.is_restricted()
            && !self.timeline.is_past()
            && self.timeline.journal().next().is_none()
        {
            self.console.print(&localized_greeting(self.timeline.session().world(), self.labels.locale()));
        }
    }

    /// The timeline.
    pub fn timeline(&self) -> &Timeline {
        self.suspended.as_ref().map_or(&self.timeline, |own| &own.timeline)
    }

    /// The timeline, for a front end that does file I/O.
    pub fn timeline_mut(&mut self) -> &mut Timeline {
        self.suspended.as_mut().map_or(&mut self.timeline, |own| &mut own.timeline)
    }

    /// Takes the command history entries that have not been saved.
    pub fn take_typed(&mut self) -> Vec<String> {
        std::mem::take(&mut self.console.new_history)
    }

    /// Takes the files to be written, as (name, content).
    pub fn take_files(&mut self) -> Vec<(String, String)> {
        std::mem::take(&mut self.files)
    }

    /// The pending clipboard text.
    pub fn copied(&self) -> Option<&str> {
        self.copied.as_deref()
    }

    /// Takes the pending clipboard text.
    pub fn take_copied(&mut self) -> Option<String> {
        self.copied.take()
    }

    /// Whether mouse capture is enabled.
    pub fn has_mouse(&self) -> bool {
        self.mouse
    }

    /// Shows a status message until the next key press.
    pub fn say(&mut self, text: String) {
        self.footer.message = Some(text);
        self.changed = true;
    }

    /// Reports in the status line whether a file was saved.
    pub fn report_save(&mut self, file: &str, result: Result<(), String>) {
        let message = match &result {
            Ok(()) => t!(ui_saved, file),
            Err(error) => t!(ui_save_failed, file, error = file_error(error)),
        };
        if result.is_err() {
            // The next key or queued command replaces the status line.
            self.print_notice(&message);
        }
        self.say(self.labels.render(&message));
    }

    /// Sets the warning that work is not being saved, or removes it.
    pub(crate) fn set_save_warning(&mut self, warning: Option<Text>) {
        self.changed |= self.footer.save_warning != warning;
        self.footer.save_warning = warning;
    }

    /// Whether the views, the timeline and the indicators of the actual state are hidden, as in an incident.
    pub(super) fn is_restricted(&self) -> bool {
        self.timeline.is_restricted()
    }

    /// Whether a command is running at the present time.
    pub(super) fn is_command_running(&self) -> bool {
        !self.timeline.is_past() && !self.timeline.present().is_idle(self.terminal)
    }

    /// Whether a redraw is needed.
    pub fn is_changed(&self) -> bool {
        self.changed
    }

    /// Sets the terminal size.
    pub fn resize(&mut self, width: u16, height: u16) {
        let size = Rect { x: 0, y: 0, width, height };
        if self.size != size {
            (self.size, self.changed) = (size, true);
            if width >= layout::SMALLEST.0 && height >= layout::SMALLEST.1 {
                let width = layout::column_width(size) - 2;
                self.console.resize(width);
                self.timeline.resize(self.terminal, Some(width));
            }
            // Rewrap the lesson text.
            self.update_lesson();
        }
    }

    /// Advances virtual time.
    pub fn pass(&mut self, time: Duration) {
        let until = self.timeline.now() + time;
        if let Some(position) = self.narration.stop_before(&self.timeline, until) {
            return self.seek_position(position);
        }
        if self.stop_at_harm(until) {
            return;
        }
        let past = self.timeline.is_past();
        let stop = match &mut self.lesson {
            Some(lesson) if !past => lesson.run(&mut self.timeline, until),
            _ => self.timeline.run(until),
        };
        if let Stop::Broken(text) = stop {
            self.clock.running = false;
            self.say(text);
        }
        if (past || self.suspended.is_some()) && !self.timeline.is_past() {
            // Playback has caught up with the present.
            self.seek_present();
        }
        self.run_queue();
        self.sync_editor();
        self.update_lesson();
        self.changed = true;
    }

    /// Updates the lesson and the views after a seek or a branch switch.
    fn refresh(&mut self) {
        self.update_lesson();
        self.views.reset_snapshot(&self.timeline);
        self.update_views();
        self.changed = true;
    }

    /// Updates the panes to the current time.
    pub(super) fn catch_up(&mut self) {
        self.sync_editor();
        self.print_journal();
        self.update_views();
    }

    fn update_views(&mut self) {
        // A graphical front end adds the step's subject to its diagram instead.
        let follows_steps = !self.is_graphical && (self.lesson.is_some() || !self.narration.is_left(&self.timeline));
        let step = follows_steps.then(|| self.step_view());
        self.views.update(&mut self.timeline, step);
    }

    /// The read-only context for drawing views.
    pub(super) fn view_context(&self) -> ViewContext<'_> {
        let cx = super::pane::views::Context { labels: self.labels, keymap: &self.keymap, timeline: &self.timeline };
        self.views.context(cx, self.focus == Focus::View)
    }
}
