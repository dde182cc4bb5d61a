//! Routes keys, pasted text and the mouse to the panes, and carries out what the panes request.

use super::queue::Origin;
use super::{Focus, Lab, TerminalAction};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::tui::canvas::{Direction, DrawResult};
use crate::tui::input::{KeyCode, KeyEvent, MouseButton, MouseEvent, MouseEventKind, without_layout};
use crate::tui::keymap::{self, Action};
use crate::tui::pane::lesson::{Keyboard, LessonPane};
use crate::tui::pane::popup::{ActionMenu, Help, Popup};
use crate::tui::pane::views::ViewPane;
use crate::tui::pane::{Response, console, lesson, narration, popup, timeline, views};
use crate::tui::{DiagramSubject, export};
use ratatui::buffer::Buffer;
use ratatui::layout::Position;

/// How far [`Action::Earlier`] and [`Action::Later`] seek.
const JUMP: Duration = Duration::from_secs(10);

impl Lab {
    fn announce_rerun(&mut self) {
        if self.views.scheduling.comparison.as_ref().is_some_and(|it| it.line(0).is_some() && it.line(1).is_some()) {
            self.print_notice(&t!(scheduler_prompt_as_typed));
        }
        self.say(self.labels.render(&t!(scheduler_rerun_started, key = self.keymap.key_of(Action::Seeds))));
    }

    /// Handles a key press.
    pub fn key(&mut self, key: &KeyEvent) -> TerminalAction {
        let key = &without_layout(key);
        self.catch_up();
        self.changed = true;
        let previous_message = self.footer.message.take();
        self.leave_menu_for_word(key);
        if let Some(action) = self.type_past_fork_question(key) {
            return action;
        }
        if let Some(popup) = self.popup.take() {
            self.forget_word();
            let action = self.route_to_popup(popup, key);
            self.run_queue();
            return action;
        }
        if self.editor.is_some() {
            self.route_to_editor(&[*key]);
            return TerminalAction::Nothing;
        }
        if self.route_to_detour(key) || self.route_to_lesson(key) || (self.shows_slide() && self.route_to_slide(key)) {
            self.forget_word();
            return TerminalAction::Nothing;
        }
        if let Some(action) = self.route_to_word(key) {
            return action;
        }
        if self.focus == Focus::Prompt
            && let Some(action) = self.route_to_console(key)
        {
            return action;
        }
        if let Some(action) = self.keymap.action(key) {
            return self.act(action);
        }
        match keymap::name(key).as_deref() {
            // Ctrl-C interrupts a command and shows how to quit, and quits if pressed again.
            Some("ctrl-c") if previous_message.as_deref() == Some(self.labels.how_to_leave) => {
                return self.act(Action::Quit);
            }
            Some("ctrl-c") => {
                self.interrupt();
                self.say(self.labels.how_to_leave.to_owned());
            }
            _ => {}
        }
        TerminalAction::Nothing
    }

    /// Gives the prompt a key that is no answer to the question about a branch, which can open while the user types ahead.
    fn type_past_fork_question(&mut self, key: &KeyEvent) -> Option<TerminalAction> {
        if !matches!(self.popup, Some(Popup::Fork(_))) || self.focus != Focus::Prompt {
            return None;
        }
        let name = keymap::name(key).unwrap_or_default();
        let is_typing = !self.console.line.is_empty() || self.key_origin == Origin::Block;
        let starts_line = matches!(key.code, KeyCode::Char(_)) && ![self.labels.yes, "n", "N", "Y"].contains(&&*name);
        if !is_typing && !starts_line {
            return None;
        }
        if !is_typing || name == "ctrl-c" {
            self.popup = None;
        }
        self.route_to_console(key)
    }

    /// Inserts pasted text.
    pub fn paste(&mut self, text: &str) {
        self.forget_word();
        self.changed = true;
        if let Some(editor) = &mut self.editor {
            editor.insert(text);
            editor.update(self.timeline.present());
        } else if !self.popup.as_mut().is_some_and(|popup| popup.paste(text)) {
            self.focus = Focus::Prompt;
            self.console.paste(text);
        }
    }

    /// Handles a mouse event. A click selects an item, or seeks on the time axis; a second click opens the item; the
    /// wheel moves the selection.
    pub fn mouse(&mut self, event: &MouseEvent) {
        if self.editor.is_some()
            || matches!(event.kind, MouseEventKind::Moved | MouseEventKind::Drag(_) | MouseEventKind::Up(_))
        {
            return;
        }
        self.catch_up();
        self.changed = true;
        self.forget_word();
        match event.kind {
            MouseEventKind::ScrollUp => self.views.move_selection(self.positions(), Direction::Up),
            MouseEventKind::ScrollDown => self.views.move_selection(self.positions(), Direction::Down),
            MouseEventKind::Down(MouseButton::Left) => self.route_click(Position { x: event.column, y: event.row }),
            _ => {}
        }
    }

    /// Performs an action.
    pub fn act(&mut self, action: Action) -> TerminalAction {
        if self.is_restricted() && !action.is_allowed_in_incident() {
            self.say(self.labels.render(&t!(restricted_views)));
            return TerminalAction::Nothing;
        }
        if action != Action::Cause {
            self.views.followed = None;
        }
        match action {
            Action::View(number) => {
                self.views.current = number;
                self.focus = Focus::View;
            }
            Action::NextPane => self.focus = if self.focus == Focus::View { Focus::Prompt } else { Focus::View },
            Action::Zoom(larger) => self.zoomed = larger,
            Action::Back if self.focus == Focus::Prompt => {
                self.focus = Focus::View;
                self.console.close_pager();
            }
            Action::Back if self.zoomed => self.zoomed = false,
            Action::Prompt => {
                self.focus = Focus::Prompt;
                // The instruction returns with the prompt.
                self.zoomed &= self.lesson.is_none();
            }
            Action::Help => {
                let in_lesson = self.lesson().is_some_and(|presenter| !presenter.is_incident());
                self.popup = Some(Popup::Help(Help { first: 0, in_lesson, is_restricted: self.is_restricted() }));
            }
            Action::Move(_)
            | Action::Open
            | Action::Back
            | Action::Go
            | Action::Compare
            | Action::Cause
            | Action::Find
            | Action::FindNext
            | Action::FindPrevious
            | Action::Filter
            | Action::Copy => self.route_to_views(action),
            Action::Faults => self.open_actions(),
            Action::Traffic => return self.switch_traffic(),
            Action::Seeds => {
                let cx = views::Context { labels: self.labels, keymap: &self.keymap, timeline: &self.timeline };
                self.serve_views(self.views.run_seeds(cx));
            }
            Action::Pause => {
                // A trial cannot go on, so it plays again.
                if self.suspended.is_some() && !self.timeline.is_past() {
                    self.seek(self.timeline.start_time());
                }
                self.clock.toggle(self.is_waiting());
                self.lesson.iter_mut().for_each(LessonPane::stop_waiting);
            }
            Action::Slower => self.clock.slow_down(self.waiting_speed()),
            Action::Faster => self.clock.speed_up(self.waiting_speed()),
            Action::StepBack => self.step(true),
            Action::StepOn => self.step(false),
            Action::TurnBack => self.seek_key_event(true),
            Action::TurnOn => self.seek_key_event(false),
            Action::Earlier => self.seek(self.timeline.now() - JUMP),
            Action::Later => self.seek(self.timeline.now() + JUMP),
            Action::Now => self.seek_present(),
            Action::Undo => self.off_script(Self::undo),
            Action::Fork => self.fork(),
            Action::Mark => self.mark(),
            Action::Mouse => {
                self.mouse = !self.mouse;
                self.say(if self.mouse { self.labels.mouse_on } else { self.labels.mouse_off }.to_owned());
            }
            Action::Picture => self.save_screenshot(),
            Action::Redraw => return TerminalAction::Redraw,
            Action::Suspend => return TerminalAction::Suspend,
            Action::Quit => match self.lesson.as_mut().and_then(LessonPane::confirm_quit) {
                Some(question) => self.say(question),
                None => return TerminalAction::Quit,
            },
        }
        TerminalAction::Nothing
    }

    /// Opens the menu of the selection, or else that of all faults.
    fn open_actions(&mut self) {
        let subject = self.views.selected().and_then(DiagramSubject::of);
        let own = subject.and_then(|subject| ActionMenu::of(self.menu_of(&subject)?, &subject));
        let menu = own.unwrap_or_else(|| ActionMenu::of_faults(self.labels, &self.views.snapshot));
        self.popup = Some(Popup::Actions(menu));
    }

    /// Draws off-screen to find the positions of the items.
    fn positions(&self) -> DrawResult {
        self.draw(&mut Buffer::empty(self.size))
    }

    fn route_click(&mut self, at: Position) {
        // A stray click must not discard the runs or their result.
        if matches!(self.popup, Some(Popup::Seeds(_))) {
            return;
        }
        self.footer.message = None;
        self.popup = None;
        let drawn = self.positions();
        let Some(layout) = self.layout(self.size) else { return };
        if let Some(time) = drawn.ruler.and_then(|ruler| timeline::click(ruler, at)) {
            self.seek(time);
        } else if let Some(view) = self.header().click(layout.header, at) {
            self.act(Action::View(view));
        } else if layout.console.contains(at) {
            self.focus = Focus::Prompt;
        } else {
            self.focus = Focus::View;
            if let Some(request) = self.views.click(&drawn.hits, at) {
                self.serve_views(request);
            }
        }
    }

    fn route_to_views(&mut self, action: Action) {
        let drawn = if ViewPane::needs_positions(action) { self.positions() } else { DrawResult::default() };
        let cx = views::Context { labels: self.labels, keymap: &self.keymap, timeline: &self.timeline };
        if let Some(request) = self.views.act(cx, action, drawn) {
            self.serve_views(request);
        }
    }

    fn serve_views(&mut self, request: views::Request) {
        match request {
            views::Request::Say(text) => self.say(text),
            views::Request::Open(popup) => self.popup = Some(popup),
            views::Request::Explain(subject) => {
                let dialog = self.views.details(
                    &mut self.timeline,
                    self.labels,
                    &self.keymap,
                    self.theme,
                    (subject, false),
                    self.size,
                );
                self.popup = Some(Popup::Text(dialog));
            }
            views::Request::Copy(text) => self.copy(text),
            views::Request::Seek(time) => self.seek(time),
            views::Request::Go(event, at) => {
                let result = self.timeline.seek_after(event, at);
                self.after_seek(result);
                self.show_last_event();
            }
            views::Request::Follow(event, at, text) => self.seek_event((event, at, text)),
        }
    }

    /// Returns `None` if the console has no use for the key.
    fn route_to_console(&mut self, key: &KeyEvent) -> Option<TerminalAction> {
        let height = self.layout(self.size).unwrap_or_default().console.height;
        let request = match self.console.key(self.console_context(), key, height) {
            Response::Ignored => return None,
            Response::Handled => return Some(TerminalAction::Nothing),
            Response::Request(request) => request,
        };
        match request {
            console::Request::Enter(line) => return Some(self.submit(&line, self.key_origin)),
            console::Request::EnterChoice(line) => return Some(self.submit(&line, Origin::Menu)),
            console::Request::Unfinished(text) => self.explain_unfinished(&text),
            console::Request::EndInput => return Some(self.end_input()),
            console::Request::Interrupt => self.interrupt(),
            console::Request::Complete(text) => self.console.complete(self.timeline.complete(self.terminal, &text)),
            console::Request::Say(text) => self.say(text),
        }
        Some(TerminalAction::Nothing)
    }

    /// Returns whether the lesson has used the key.
    fn route_to_lesson(&mut self, key: &KeyEvent) -> bool {
        let Some(pane) = &mut self.lesson else { return false };
        let keyboard = match self.focus {
            Focus::Prompt if self.console.line.is_empty() && self.console.menu.is_none() => Keyboard::EmptyPrompt,
            Focus::Prompt => Keyboard::Typing,
            Focus::View if self.views.selected().is_some() => Keyboard::Selection,
            Focus::View => Keyboard::View,
        };
        if keyboard == Keyboard::Typing
            && matches!(key.code, KeyCode::Char(' ') | KeyCode::Enter)
            && let Some(word) = pane.reclaim_letters(self.console.line.text(), super::word::is_command)
        {
            self.console.line = word.as_str().into();
        }
        match pane.key(key, keyboard, &self.keymap, &self.timeline) {
            Response::Ignored => return false,
            Response::Handled => {}
            Response::Request(lesson::Request::Forward) => return self.continue_lesson(),
            Response::Request(lesson::Request::Continue) => return self.handle_lesson_input(""),
            Response::Request(lesson::Request::ClosePoll) => self.close_poll(),
            Response::Request(lesson::Request::Suggest(line)) => self.console.line = line.as_str().into(),
            Response::Request(lesson::Request::Say(text)) => self.say(text),
        }
        true
    }

    /// Returns whether the presentation has used the key.
    pub(super) fn route_to_slide(&mut self, key: &KeyEvent) -> bool {
        match self.narration.key(key, &self.timeline, self.clock.running) {
            Response::Ignored => return false,
            Response::Handled => {}
            Response::Request(narration::Request::Play) => self.clock.running = true,
            Response::Request(narration::Request::Seek(position)) => self.seek_position(position),
            Response::Request(narration::Request::Rewind) => self.seek(Time::ZERO),
        }
        true
    }

    pub(super) fn popup_context(&self) -> popup::Context<'_> {
        popup::Context { labels: self.labels, keymap: &self.keymap, screen: self.size }
    }

    /// Gives a key to a popup that was taken from the lab, and puts the popup back if it stays open.
    fn route_to_popup(&mut self, mut popup: Popup, key: &KeyEvent) -> TerminalAction {
        use popup::Request;
        let Some(request) = popup.key(&self.popup_context(), key) else {
            self.popup = Some(popup);
            return TerminalAction::Nothing;
        };
        match request {
            Request::SeekCause if self.editor.is_none() => self.route_to_views(Action::Cause),
            Request::Close | Request::SeekCause => {}
            Request::Fork(line) => {
                self.fork();
                return self.enter(&line);
            }
            Request::Suggest { line, about } => {
                self.say(about);
                self.focus = Focus::Prompt;
                self.console.offer_choice(line);
            }
            Request::Copy(text) => {
                self.copy(text);
                self.popup = Some(popup);
            }
            Request::Save { name, text } => {
                self.report_save(&name, Ok(()));
                self.files.push((name, text));
                self.popup = Some(popup);
            }
            Request::Explain { subject, events } => {
                let dialog = self.views.details(
                    &mut self.timeline,
                    self.labels,
                    &self.keymap,
                    self.theme,
                    (subject, events),
                    self.size,
                );
                self.popup = Some(Popup::Text(dialog));
            }
            Request::Find(query) => {
                self.views.search_query = query;
                self.route_to_views(Action::FindNext);
            }
            Request::Filter(filter) => self.views.set_filter(&self.timeline, filter),
            Request::PickFor(side) => {
                self.popup = Some(Popup::Policy(self.views.scheduling.picker(self.timeline.session().world(), side)));
            }
            Request::Rerun { side, line } => match self.compare_policies(side, &line) {
                Ok(()) if self.views.scheduling.comparison.is_none() => {}
                Ok(()) => self.announce_rerun(),
                Err(error) => {
                    if let Popup::Policy(picker) = &mut popup {
                        picker.refuse(error);
                    }
                    self.popup = Some(popup);
                }
            },
        }
        TerminalAction::Nothing
    }

    /// Queues text for the clipboard.
    fn copy(&mut self, text: String) {
        let first = text.lines().next().unwrap_or_default().to_owned();
        self.say(self.labels.render(&t!(ui_copied, text = first)));
        self.copied = Some(text);
    }

    /// Saves the screen as an SVG file.
    fn save_screenshot(&mut self) {
        let mut buffer = Buffer::empty(self.size);
        self.show_masked(&mut buffer, &self.timeline().present().confidential_values());
        let name = format!("swarmlab-{}.svg", self.views.snapshot.at);
        self.say(self.labels.render(&t!(ui_saved, file = name)));
        self.files.push((name, export::svg(&buffer, false)));
    }
}
