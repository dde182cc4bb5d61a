//! The state of the terminal UI (timeline, selection and dialogs) and its key dispatch.
//!
//! It uses no real terminal or clock: it takes keys and durations and draws to a buffer, so its output is
//! deterministic.

mod controls;
mod detail;
mod dialogs;
mod editing;
pub(super) mod graphical;
mod hints;
mod narration;
mod presenting;
mod restriction;
mod saving;
mod screen;
mod selection;
pub(super) mod teaching;
mod traffic;
mod travel;
mod typing;

use super::branch::ComparedBranch;
use super::config::Config;
use super::filter::Filter;
use super::history::EventHistory;
use super::input::{KeyCode, KeyEvent, KeyModifiers};
use super::keymap::{self, Action, Keymap};
use super::layout;
use super::messages::Messages;
use super::pane::console::pager::Scrolled;
use super::pane::console::{Console, EditResult};
use super::pane::editor::Editor;
use super::pane::popup::Popup;
use super::pane::views::ViewPane;
use super::scheduling::Scheduling;
use super::snapshot::ClusterSnapshot;
use super::theme::Theme;
use super::view::{SCHEDULER, TIME, ViewContext};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::session::{Stop, TerminalId, Timeline, localized_greeting};
use controls::Clock;
use narration::Captions;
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
    pub(super) snapshot: ClusterSnapshot,
    /// The snapshot with the filter applied.
    filtered: Option<ClusterSnapshot>,
    pub(super) history: EventHistory,
    pub(super) filter: Option<Filter>,
    /// The branch being compared with the current one.
    pub(super) compared: Option<ComparedBranch>,
    pub(super) scheduling: Scheduling,
    pub(super) labels: &'static Messages,
    pub(super) theme: Theme,
    pub(super) keymap: Keymap,
    pub(super) views: ViewPane,
    pub(super) focus: Focus,
    /// The focused pane fills the screen.
    zoomed: bool,
    pub(super) popup: Option<Popup>,
    pub(super) console: Console,
    pub(super) clock: Clock,
    /// The lab began with a service under traffic, and suggests what to break.
    pub(super) suggests_faults: bool,
    /// A status message, shown until the next key press.
    pub(super) status_message: Option<String>,
    /// A graphical front end draws the lab.
    pub(super) is_graphical: bool,
    /// Files for the front end to write, as (name, content).
    pub(super) files: Vec<(String, String)>,
    /// Mouse capture is enabled.
    pub(super) mouse: bool,
    /// Text for the front end to copy to the clipboard.
    pub(super) copied: Option<String>,
    pub(super) size: Rect,
    /// The current lesson, if any.
    pub(super) lesson: Option<teaching::Teaching>,
    /// The open editor, which receives all keys.
    pub(super) editor: Option<Box<Editor>>,
    /// The captions of the scenario being played.
    pub(super) captions: Option<Captions>,
    /// Why work is not being saved.
    pub(super) save_warning: Option<Text>,
    /// A redraw is needed.
    pub(super) changed: bool,
}

impl Lab {
    /// Creates the UI for a timeline. It reuses the latest idle interactive terminal, or opens one on the first host.
    pub fn new(mut timeline: Timeline, config: Config, command_history: Vec<String>) -> Self {
        timeline.set_locale(config.words.locale());
        timeline.enable_editor();
        let reusable = timeline.present().terminals().iter().rev().find(|terminal| terminal.width.is_some());
        let reusable = reusable.filter(|terminal| terminal.is_idle() && !terminal.exited).map(|terminal| terminal.id);
        let terminal = reusable.unwrap_or_else(|| timeline.open(HostId(0), Some(80)));
        let (snapshot, running) = (ClusterSnapshot::of(timeline.session()), !timeline.is_past());
        let mut lab = Self {
            snapshot,
            filtered: None,
            history: EventHistory::default(),
            filter: None,
            compared: None,
            scheduling: Scheduling::default(),
            timeline,
            terminal,
            labels: config.words,
            theme: config.theme,
            keymap: config.keymap,
            views: ViewPane::default(),
            // A replay starts with the focus on the view.
            focus: if running { Focus::Prompt } else { Focus::View },
            zoomed: false,
            popup: None,
            console: Console::new(80, command_history),
            clock: Clock::new(running),
            suggests_faults: false,
            status_message: None,
            is_graphical: false,
            files: Vec::new(),
            mouse: config.mouse,
            copied: None,
            size: Rect::default(),
            lesson: None,
            editor: None,
            captions: None,
            save_warning: None,
            changed: true,
        };
        lab.refresh();
        lab.reprint_journal();
        lab.greet();
        lab
    }

    /// Prints the greeting of a sandbox in which nothing has been typed yet.
    pub(super) fn greet(&mut self) {
        if self.lesson.is_none()
            && !self.is_restricted()
            && !self.timeline.is_past()
            && self.timeline.journal().next().is_none()
        {
            self.console.print(&localized_greeting(self.timeline.session().world(), self.labels.locale()));
        }
    }

    /// The timeline.
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// The timeline, for a front end that does file I/O.
    pub fn timeline_mut(&mut self) -> &mut Timeline {
        &mut self.timeline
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
        (self.status_message, self.changed) = (Some(text), true);
    }

    /// Reports in the status line whether a file was saved.
    pub fn report_save(&mut self, file: &str, result: Result<(), String>) {
        let message = match result {
            Ok(()) => t!(ui_saved, file),
            Err(error) => t!(ui_save_failed, file, error),
        };
        self.say(self.labels.render(&message));
    }

    /// Whether a command is running at the present time.
    pub(super) fn is_command_running(&self) -> bool {
        !self.timeline.is_past() && !self.timeline.present().is_idle(self.terminal)
    }

    /// Whether a redraw is needed.
    pub fn is_changed(&self) -> bool {
        self.changed
    }

    fn shows_rerun(&self) -> bool {
        self.views.current == SCHEDULER && self.scheduling.comparison.is_some() && self.compared.is_none()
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
        if self.stop_at_slide(self.timeline.now() + time) {
            return;
        }
        let past = self.timeline.is_past();
        if let Stop::Broken(text) = self.run_until(self.timeline.now() + time) {
            (self.clock.running, self.status_message) = (false, Some(text));
        }
        if past && !self.timeline.is_past() {
            // Playback has caught up with the present.
            self.seek_present();
        }
        self.run_type_ahead();
        self.sync_editor();
        self.update_lesson();
        self.changed = true;
    }

    /// Rebuilds the snapshot after a seek or a branch switch.
    pub(super) fn refresh(&mut self) {
        self.update_lesson();
        self.snapshot = ClusterSnapshot::of(self.timeline.session());
        (self.filtered, self.changed) = (None, true);
        self.update_derived();
    }

    /// Rebuilds the event history after the past has changed.
    pub(super) fn rebuild_history(&mut self) {
        self.ensure_terminal();
        self.scheduling.invalidate();
        self.history = EventHistory::default();
        let world = self.timeline.present().world();
        self.history.update(world, None);
        self.history.sift(world, self.filter.as_ref());
    }

    /// Updates the console and the snapshot to the current time.
    pub(super) fn catch_up(&mut self) {
        self.sync_editor();
        self.print_journal();
        self.snapshot.update(self.timeline.session());
        self.update_derived();
    }

    /// Updates the state derived from the snapshot.
    fn update_derived(&mut self) {
        self.history.update(self.timeline.present().world(), self.filter.as_ref());
        let world = self.timeline.session().world();
        let is_current = self.filtered.as_mut().is_some_and(|filtered| filtered.is_still_of(&self.snapshot));
        match &self.filter {
            None => self.filtered = None,
            Some(_) if is_current => {}
            Some(filter) => self.filtered = Some(filter.sift(world, &self.snapshot)),
        }
        if let Some(other) = &mut self.compared {
            other.go(self.timeline.now());
        }
        // A graphical front end adds the step's subject to its diagram instead.
        if !self.is_graphical {
            self.views.follow_step(self.step_view());
        }
        self.update_scheduling();
    }

    /// Sets or clears the filter.
    pub(super) fn set_filter(&mut self, filter: Option<Filter>) {
        (self.filter, self.filtered) = (filter, None);
        self.history.sift(self.timeline.present().world(), self.filter.as_ref());
        self.update_derived();
    }

    /// Handles a key press.
    pub fn key(&mut self, key: &KeyEvent) -> TerminalAction {
        let key = &super::input::without_altgr(key);
        self.catch_up();
        self.changed = true;
        let previous_flash = self.status_message.take();
        if let Some(popup) = self.popup.take() {
            return self.handle_popup_key(popup, key);
        }
        if self.editor.is_some() {
            self.handle_editor_key(key);
            return TerminalAction::Nothing;
        }
        if self.handle_presenter_key(key) || self.handle_slide_key(key) {
            return TerminalAction::Nothing;
        }
        // `?` on an empty line opens the help, since no command starts with it.
        let wants_help = self.console.line.is_empty() && keymap::name(key).as_deref() == Some("?");
        if self.focus == Focus::View && self.starts_command(key) {
            self.focus = Focus::Prompt;
            self.zoomed = false;
        }
        if self.handle_scroll_key(key) {
            return TerminalAction::Nothing;
        }
        if self.focus == Focus::Prompt && !(wants_help && self.console.menu.is_none()) {
            match self.console.key(key) {
                EditResult::Changed => return TerminalAction::Nothing,
                EditResult::Entered(text) => return self.enter(&text),
                EditResult::Interrupted => {
                    self.interrupt();
                    return TerminalAction::Nothing;
                }
                EditResult::Eof => return self.act(Action::Quit),
                EditResult::Complete => {
                    self.complete();
                    return TerminalAction::Nothing;
                }
                EditResult::Unhandled => {}
            }
        }
        match self.keymap.action(key) {
            Some(action) => self.act(action),
            None if keymap::name(key).as_deref() == Some(keymap::TRAFFIC_KEY) => self.switch_traffic(),
            // Ctrl-C interrupts a command and shows how to quit, and quits if pressed again.
            None if keymap::name(key).as_deref() == Some("ctrl-c") => {
                if previous_flash.as_deref() == Some(self.labels.how_to_leave) {
                    return self.act(Action::Quit);
                }
                self.interrupt();
                self.status_message = Some(self.labels.how_to_leave.to_owned());
                TerminalAction::Nothing
            }
            None => TerminalAction::Nothing,
        }
    }

    /// Whether a key that the view receives is the first letter of a command: a letter without an action, or in a
    /// lesson one whose action is about a selection or a search that does not exist.
    fn starts_command(&self, key: &KeyEvent) -> bool {
        let is_letter =
            matches!(key.code, KeyCode::Char(letter) if letter.is_lowercase()) && key.modifiers == KeyModifiers::NONE;
        // Presentation remotes send letters too.
        if !is_letter || self.shows_slide() {
            return false;
        }
        match self.keymap.action(key) {
            None => true,
            Some(Action::Move(_) | Action::Go | Action::Cause) => {
                self.lesson.is_some()
                    && self.views.current != TIME
                    && self.views.selected().is_none()
                    && self.views.followed.is_none()
            }
            Some(Action::FindNext) => self.lesson.is_some() && self.views.search_query.is_empty(),
            Some(_) => false,
        }
    }

    /// Offers a key to the console's output. Returns whether it was consumed.
    fn handle_scroll_key(&mut self, key: &KeyEvent) -> bool {
        if self.focus != Focus::Prompt || !self.console.may_scroll(key) {
            return false;
        }
        let height = self.layout(self.size).unwrap_or_default().console.height;
        match self.console.scroll(self.console_context(), key, height) {
            Scrolled::No => return false,
            Scrolled::Yes => {}
            Scrolled::NoMatch(query) => self.say(self.labels.render(&t!(search_no_match, query))),
        }
        true
    }

    /// Performs an action.
    pub fn act(&mut self, action: Action) -> TerminalAction {
        if self.refuse(action) {
            return TerminalAction::Nothing;
        }
        if action != Action::Cause {
            self.views.followed = None;
        }
        match action {
            Action::View(number) => (self.views.current, self.focus) = (number, Focus::View),
            Action::NextPane => {
                self.focus = if self.focus == Focus::View { Focus::Prompt } else { Focus::View };
            }
            Action::Zoom(larger) => self.zoomed = larger,
            Action::Move(super::canvas::Direction::Left) if self.views.current == TIME => self.shift(-1),
            Action::Move(super::canvas::Direction::Right) if self.views.current == TIME => self.shift(1),
            Action::Move(direction) => self.move_selection(direction),
            Action::Open => self.open(),
            Action::Back => self.back(),
            Action::Prompt => {
                self.focus = Focus::Prompt;
                // The instruction returns with the prompt.
                self.zoomed &= self.lesson.is_none();
            }
            Action::Help => self.open_help(),
            Action::Pause => {
                self.clock.running = self.speed() == 0;
                self.clock.run_for_command = false;
                if let Some(lesson) = &mut self.lesson {
                    lesson.wait_until = None;
                }
            }
            Action::Slower => self.change_speed(-1),
            Action::Faster => self.change_speed(1),
            Action::StepBack => self.step(true),
            Action::StepOn => self.step(false),
            Action::TurnBack => self.seek_key_event(true),
            Action::TurnOn => self.seek_key_event(false),
            Action::Earlier => self.shift(-10),
            Action::Later => self.shift(10),
            Action::Now => self.seek_present(),
            Action::Go => self.go_to_selected(),
            Action::Undo => self.undo(),
            Action::Fork => self.fork(),
            Action::Compare if self.views.current == SCHEDULER => self.open_policy_picker(1),
            Action::Compare => self.compare(),
            Action::Mark => self.mark(),
            Action::Cause => self.seek_cause(),
            Action::Faults => self.popup = Some(Popup::Faults(0)),
            Action::Find => self.popup = Some(Popup::Find(String::new())),
            Action::FindNext => self.find(false),
            Action::FindPrevious => self.find(true),
            Action::Filter => {
                let text = self.filter.as_ref().map_or_else(String::new, |filter| filter.text.clone());
                self.popup = Some(Popup::Filter(text, None));
            }
            Action::Copy => self.copy(),
            Action::Mouse => {
                self.mouse = !self.mouse;
                self.status_message =
                    Some(if self.mouse { self.labels.mouse_on } else { self.labels.mouse_off }.to_owned());
            }
            Action::Picture => self.save_screenshot(),
            Action::Redraw => return TerminalAction::Redraw,
            Action::Suspend => return TerminalAction::Suspend,
            Action::Quit if !self.confirm_quit() => {}
            Action::Quit => return TerminalAction::Quit,
        }
        TerminalAction::Nothing
    }

    /// Leaves the innermost mode: prompt, zoom, comparison, selection, then filter.
    fn back(&mut self) {
        if self.focus == Focus::Prompt {
            (self.focus, self.console.pager) = (Focus::View, None);
        } else if self.zoomed {
            self.zoomed = false;
        } else if self.shows_rerun() {
            self.scheduling.comparison = None;
        } else if self.compared.is_some() {
            self.compared = None;
        } else if self.views.deselect().is_none() && self.filter.is_some() {
            self.set_filter(None);
            self.status_message = Some(self.labels.filter_off.to_owned());
        }
    }

    /// Cycles the comparison through the other branches, newest first, and then turns it off.
    fn compare(&mut self) {
        let branches = self.timeline.branches();
        let current =
            self.compared.take().and_then(|other| branches.iter().position(|branch| branch.name == other.name));
        let next = current.unwrap_or(branches.len()).checked_sub(1);
        let Some(name) = next.map(|next| branches[next].name.clone()) else {
            self.status_message =
                Some(if branches.is_empty() { self.labels.no_branch } else { self.labels.alone }.to_owned());
            return;
        };
        self.compared = ComparedBranch::new(&self.timeline, &name, self.timeline.now());
        self.status_message = Some(self.labels.render(&t!(ui_comparing, branch = name)));
    }

    /// The read-only context for drawing views.
    pub(super) fn view_context(&self) -> ViewContext<'_> {
        ViewContext {
            words: self.labels,
            picture: self.filtered.as_ref().unwrap_or(&self.snapshot),
            world: self.timeline.session().world(),
            timeline: &self.timeline,
            chronicle: &self.history,
            other: self.compared.as_ref(),
            filter: self.filter.as_ref(),
            task: self.views.task(),
            selected: self.views.selected(),
            focused: self.focus == Focus::View,
        }
    }
}
