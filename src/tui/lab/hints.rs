//! Collects what the footer says from the clock and the focused pane.

use super::{Focus, Lab};
use crate::i18n::t;
use crate::tui::keymap::Action;
use crate::tui::layout::Layout;
use crate::tui::pane::footer::{Hint, Status, cluster_details};
use crate::tui::pane::views;
use crate::tui::theme::StyleRole;
use crate::tui::view::RAFT;

impl Lab {
    pub(super) fn status(&self, layout: &Layout) -> Status {
        let cx = self.view_context();
        let details = match &self.lesson {
            Some(lesson) if lesson.is_waiting(&self.timeline) => {
                vec![(self.labels.render(&t!(footer_waiting)), StyleRole::Busy)]
            }
            None if self.suspended.is_some() => vec![(self.labels.render(&t!(lesson_trial_footer)), StyleRole::Past)],
            None if !self.is_restricted() && !self.shows_slide() => {
                cluster_details(&cx, &self.views.snapshot.raft.leader)
            }
            _ => Vec::new(),
        };
        // A presentation is a replay, but its audience sees it for the first time.
        let is_past = self.timeline.is_past() && self.narration.slides(&self.timeline).is_empty();
        let clock = if self.timeline.looks_live {
            (self.labels.runs.to_owned(), StyleRole::Good)
        } else {
            self.clock.label(self.labels, is_past, self.waiting_speed(), self.is_command_running())
        };
        Status { clock, time: format!("t={}", cx.time(self.views.snapshot.at)), details, hints: self.hints(layout) }
    }

    fn hints(&self, layout: &Layout) -> Vec<Hint> {
        let is_typing = self.focus == Focus::Prompt && !self.console.line.is_empty();
        let page_hint = self.page_hint(layout);
        let mut hints = match (self.focus, &self.lesson) {
            _ if self.shows_slide() && self.is_on_detour() => Vec::new(),
            _ if self.shows_slide() => {
                let mut hints = self.narration.hints(&self.keymap, &self.timeline, self.clock.running);
                if self.views.current == RAFT {
                    hints.push(Hint::new(&self.keymap.key_of(Action::StepOn), t!(raft_hint_step)));
                }
                hints
            }
            (Focus::View, _) => {
                let cx = views::Context { labels: self.labels, keymap: &self.keymap, timeline: &self.timeline };
                self.views.hints(cx, self.zoomed, self.speed() > 0)
            }
            _ if is_typing => self.console.hints(),
            _ if page_hint.is_some() && (!self.timeline.is_past() || self.shows_help()) => Vec::from_iter(page_hint),
            _ if self.is_command_running() && !self.wants_line() => Vec::new(),
            _ if self.suspended.is_some() => vec![Hint::new("exit", t!(lesson_trial_key_exit))],
            (_, Some(lesson)) if !lesson.presenter.is_incident() => lesson.hints(&self.timeline),
            _ => self.console.hints(),
        };
        if !is_typing && self.needs_key_to_uncover(layout) {
            hints.push(Hint::new("task", t!(lesson_key_uncover)));
        }
        if self.timeline.is_interruptible(self.terminal) {
            hints.insert(0, Hint::new("Ctrl-C", t!(footer_interrupt)));
        } else if self.wants_line() && self.focus == Focus::Prompt && !is_typing {
            hints.insert(0, Hint::new("Ctrl-D", t!(footer_end_input)));
        }
        if self.offers_return() {
            hints.insert(0, Hint::new("PgDn", t!(footer_return)));
        }
        if self.focus == Focus::Prompt {
            hints.push(Hint::new(&self.keymap.key_of(Action::Back), t!(footer_leave)));
        }
        let help_key = if is_typing { "F1".to_owned() } else { self.keymap.key_of(Action::Help) };
        hints.push(Hint::new(&help_key, t!(ui_key_help)));
        hints
    }
}
