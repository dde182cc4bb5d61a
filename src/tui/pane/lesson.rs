//! The lesson pane: a lesson in progress, with the reply to the last line and the audience's votes.

mod pages;
mod progress;
mod votes;

use super::Response;
use super::footer::Hint;
use crate::engine::Time;
use crate::i18n::{Locale, Text, t};
use crate::lesson::{LessonPresenter, LessonText, Panel, Phase};
use crate::session::Timeline;
use crate::tui::canvas::Canvas;
use crate::tui::input::{KeyCode, KeyEvent};
use crate::tui::keymap::{self, Action, Keymap};
use crate::tui::layout::Rows;
use pages::Pages;
use ratatui::layout::Rect;
use std::sync::Arc;
use votes::{ClosedPoll, Vote};

/// The text width until the screen size is known.
const INITIAL_WIDTH: usize = 34;

/// Where the keyboard focus is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::tui) enum Keyboard {
    EmptyPrompt,
    /// The prompt has text or an open menu.
    Typing,
    /// On the view, in which nothing is selected.
    View,
    Selection,
}

/// What a key asks of the lab.
pub(in crate::tui) enum Request {
    /// Do what comes next in a presented lesson.
    Forward,
    /// Continue as an empty line does.
    Continue,
    ClosePoll,
    /// Put a command at the prompt.
    Suggest(String),
    Say(String),
}

/// What the lesson has said to the last line.
#[derive(Clone, Default)]
struct Reply {
    text: String,
    /// The timeline's [fork count](Timeline::fork_count). A reply is not true of another history.
    forks: usize,
}

#[derive(Clone)]
pub(in crate::tui) struct LessonPane {
    pub presenter: LessonPresenter,
    reply: Reply,
    /// The reply and the lesson's state, as [`Self::render`] has last laid them out.
    pages: Pages,
    /// Time runs until this deadline, or until the step is done.
    wait_until: Option<Time>,
    /// The number of finished commands when it was last tried whether waiting completes the step.
    wait_tried: usize,
    /// When presenting, the votes on the open question.
    votes: Option<Vec<Vote>>,
    polls: Vec<ClosedPoll>,
    /// The presenter is typing commands of their own, so a letter is not a vote.
    pub is_on_detour: bool,
    /// Quit was pressed once, and a second press confirms it.
    quit_requested: bool,
}

impl LessonPane {
    pub fn new(mut presenter: LessonPresenter, timeline: &Timeline) -> Self {
        presenter.resize(INITIAL_WIDTH);
        presenter.live();
        presenter.use_pane(true);
        presenter.mark_presented(timeline);
        let mut pane = Self {
            reply: Reply::default(),
            pages: Pages::default(),
            presenter,
            wait_until: None,
            wait_tried: timeline.present().done(),
            votes: None,
            polls: Vec::new(),
            is_on_detour: false,
            quit_requested: false,
        };
        pane.render(timeline);
        pane
    }

    /// The whole text.
    pub fn text(&self) -> &str {
        self.pages.text()
    }

    /// Shows a reply above the lesson's state, from the first page.
    fn reply(&mut self, text: String, timeline: &Timeline) {
        self.reply = Reply { text, forks: timeline.fork_count() };
        self.pages.rewind();
        self.render(timeline);
    }

    /// Lays out the text for the viewed time.
    fn render(&mut self, timeline: &Timeline) {
        if self.presenter.has_panel() {
            // The panel is built when it is shown.
            self.pages.set_text(String::new(), None);
        } else if timeline.is_past() {
            let (text, frame) = self.presenter.render_past_step(timeline);
            if self.pages.text() != text {
                self.pages.rewind();
            }
            self.pages.set_text(text, Some(frame));
        } else {
            if self.pages.shows_past() {
                self.pages.rewind();
            }
            self.pages.set_text(self.presenter.pane_text(timeline, &self.remarks()), None);
        }
    }

    /// What stands above the lesson's state: the votes on a completed step's questions, and the reply.
    fn remarks(&self) -> String {
        let mut text = String::new();
        if self.presenter.guide.flow.phase() == Phase::Done {
            for line in self.poll_lines() {
                text += &line.line().render(self.presenter.locale());
            }
        }
        text + &self.reply.text
    }

    pub fn translate(&mut self, text: Arc<LessonText>, locale: Locale, timeline: &Timeline) {
        self.presenter.translate(text, locale);
        self.reply(String::new(), timeline);
    }

    /// Returns to an earlier copy of this pane, whose timeline has been restored.
    pub fn return_to(&mut self, earlier: Self, timeline: &Timeline) {
        let later = std::mem::replace(self, earlier);
        if self.presenter.display_like(&later.presenter) {
            self.reply(String::new(), timeline);
        }
        self.reply.forks = timeline.fork_count();
    }

    /// Sets what the last screen says about handing in. Returns whether the text has changed.
    pub fn set_submission(&mut self, text: Option<Text>, timeline: &Timeline) -> bool {
        let is_changed = self.presenter.set_submission(text) && !timeline.is_past();
        if is_changed {
            self.render(timeline);
        }
        is_changed
    }

    /// Switches to the panel of a graphical front end, or back.
    pub fn use_panel(&mut self, on: bool, timeline: &Timeline) {
        self.presenter.use_panel(on);
        self.reply(String::new(), timeline);
    }

    pub fn panel(&self, timeline: &Timeline) -> Panel {
        self.presenter.panel(timeline, &self.remarks())
    }

    /// Removes the panel's response, which the next line makes obsolete.
    pub fn clear_response(&mut self) {
        if self.presenter.has_panel() {
            self.reply.text.clear();
        }
    }

    /// Handles Tab at an empty prompt, and the presenter's keys.
    pub fn key(
        &mut self,
        key: &KeyEvent,
        keyboard: Keyboard,
        keymap: &Keymap,
        timeline: &Timeline,
    ) -> Response<Request> {
        let is_quit_key = match keyboard {
            Keyboard::EmptyPrompt | Keyboard::Typing => keymap::name(key).as_deref() == Some("ctrl-d"),
            Keyboard::View | Keyboard::Selection => keymap.action(key) == Some(Action::Quit),
        };
        self.quit_requested &= is_quit_key;
        if key.code == KeyCode::Tab && keyboard == Keyboard::EmptyPrompt && !self.presenter.is_incident() {
            // Without a suggestion, nothing happens: the menu of completions would cover the lesson.
            let suggestion = self.presenter.offer(timeline);
            return suggestion.map_or(Response::Handled, |line| Response::Request(Request::Suggest(line)));
        }
        if self.votes.is_none() || keyboard == Keyboard::Typing {
            return Response::Ignored;
        }
        match key.code {
            _ if self.vote_counts().is_some() => self.vote(key),
            // Presentation remotes send PageDown.
            KeyCode::PageDown => Response::Request(Request::Forward),
            KeyCode::Enter if keyboard == Keyboard::View => Response::Request(Request::Continue),
            _ => Response::Ignored,
        }
    }

    /// Returns the question to ask before quitting. A presenter has to ask twice.
    pub fn confirm_quit(&mut self) -> Option<String> {
        if self.votes.is_none() || self.quit_requested {
            return None;
        }
        self.quit_requested = true;
        Some(t!(lesson_confirm_quit).render(self.presenter.locale()))
    }

    /// What to press at an empty prompt, once the last page is shown.
    pub fn hints(&self, timeline: &Timeline) -> Vec<Hint> {
        let mut hints = self.next_keys(timeline);
        if self.pages.has_turned() && !timeline.is_past() {
            hints.insert(hints.len().min(1), Hint::new("task", t!(lesson_key_first_page)));
        }
        hints
    }

    fn next_keys(&self, timeline: &Timeline) -> Vec<Hint> {
        match self.presenter.position().1 {
            _ if timeline.is_past() => vec![Hint::new("seek now", t!(ui_key_now))],
            _ if self.presenter.is_blocked() => vec![Hint::new("again", t!(footer_revert))],
            Phase::Intro | Phase::Ready | Phase::Done => vec![Hint::new("Enter", t!(footer_continue))],
            Phase::Prediction(_) => vec![Hint::new("Enter", t!(footer_answer))],
            Phase::Task if self.presenter.needs_restart(timeline) => vec![Hint::new("again", t!(screen_help_again))],
            // The student is meant to recall the commands, so Tab is not advertised.
            Phase::Task if self.presenter.is_faded() && self.presenter.offer(timeline).is_some() => {
                vec![Hint::new("solution", t!(footer_commands))]
            }
            Phase::Task if self.presenter.offer(timeline).is_some() => vec![Hint::new("Tab", t!(screen_help_tab))],
            Phase::Task if self.is_waiting(timeline) => Vec::new(),
            Phase::Task => vec![Hint::new("hint", t!(screen_help_hint)), Hint::new("Enter", t!(footer_wait))],
            Phase::Broken => vec![Hint::new("again", t!(screen_help_again))],
            Phase::Over => vec![Hint::new("Ctrl-D", t!(screen_help_quit))],
        }
    }

    pub fn rows(&self) -> Rows {
        self.pages.rows()
    }

    /// Whether a pane with this area has another page.
    pub fn has_more(&self, area: Rect) -> bool {
        self.pages.has_more(area)
    }

    /// Shows the next page. Returns false on the last one.
    pub fn turn_page(&mut self, area: Rect) -> bool {
        self.pages.turn_page(area)
    }

    pub fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        self.pages.draw(&self.presenter, canvas, area);
    }
}
