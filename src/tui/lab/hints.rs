//! Decides what the footer says.

use super::teaching::Teaching;
use super::{Focus, Lab};
use crate::i18n::{Text, t};
use crate::lesson::Phase;
use crate::session::Pace;
use crate::tui::keymap::{Action, TRAFFIC_KEY};
use crate::tui::layout::Layout;
use crate::tui::pane::footer::{Footer, Hint};
use crate::tui::theme::StyleRole;
use crate::tui::view::{CLUSTER, SCHEDULER, TIME};

impl Lab {
    pub(super) fn footer(&self, layout: &Layout) -> Footer<'_> {
        let mut hints = match self.focus {
            Focus::View if self.shows_slide() => self.slide_hints(),
            Focus::View => self.view_hints(),
            Focus::Prompt => self.prompt_hints(layout),
        };
        if self.is_command_running() {
            hints.insert(0, self.hint("Ctrl-C", t!(footer_interrupt)));
        }
        hints.push(match self.focus {
            Focus::Prompt if !self.console.line.is_empty() => self.hint("F1", t!(ui_key_help)),
            _ => self.action_hint(Action::Help, t!(ui_key_help)),
        });
        Footer {
            clock: self.clock_state(),
            time: format!("t={}", self.view_context().time(self.snapshot.at)),
            details: self.details(),
            message: self.status_message.as_deref(),
            hints,
        }
    }

    fn clock_state(&self) -> (String, StyleRole) {
        let labels = self.labels;
        let (state, style) = match self.speed() {
            // A presentation is a replay, but its audience sees it for the first time.
            _ if self.timeline.is_past() && !self.shows_slide() => (labels.past, StyleRole::Past),
            0 => (labels.paused, StyleRole::Waiting),
            _ if !self.clock.running && self.is_command_running() => (labels.command_runs, StyleRole::Busy),
            _ => (labels.runs, StyleRole::Good),
        };
        if self.speed() == 0 && !self.clock.is_speed_chosen {
            return (state.to_owned(), style);
        }
        let speed = Pace::Steady(self.shown_speed()).to_string();
        let speed = if speed.contains('.') { speed.replace("00x", "x") } else { speed };
        (format!("{state} {speed}"), style)
    }

    /// The leader and the event counter, which a lesson and a presentation do without.
    fn details(&self) -> Vec<(String, StyleRole)> {
        let labels = self.labels;
        if self.lesson_waits() {
            return vec![(labels.render(&t!(footer_waiting)), StyleRole::Busy)];
        }
        if self.lesson.is_some() || self.is_restricted() || self.shows_slide() {
            return Vec::new();
        }
        let events = (format!("{} {}", labels.event, self.snapshot.event), StyleRole::Plain);
        match &*self.snapshot.raft.leader {
            // With several swarms, the view marks each leader.
            _ if self.view_context().assessments().len() != 1 => vec![events],
            "" => vec![(labels.no_leader.to_owned(), StyleRole::Bad), events],
            leader => vec![(format!("{} {leader}", labels.leader), StyleRole::Leader), events],
        }
    }

    fn hint(&self, key: &str, action: Text) -> Hint {
        Hint { key: key.to_owned(), action: self.labels.render(&action) }
    }

    fn action_hint(&self, action: Action, about: Text) -> Hint {
        self.hint(&self.keymap.key_of(action), about)
    }

    fn slide_hints(&self) -> Vec<Hint> {
        let next = match self.next_stop() {
            Some(_) if self.clock.running => self.hint("PgDn", t!(footer_skip)),
            Some(_) => self.hint("PgDn", t!(footer_next)),
            None => self.action_hint(Action::Quit, t!(ui_key_quit)),
        };
        vec![next, self.hint("PgUp", t!(footer_back)), self.action_hint(Action::Prompt, t!(footer_prompt))]
    }

    fn view_hints(&self) -> Vec<Hint> {
        let mut actions = vec![(Action::Prompt, t!(footer_prompt))];
        if self.zoomed {
            actions.push((Action::Back, t!(footer_back)));
        }
        if self.views.current == SCHEDULER {
            actions.push((Action::Compare, t!(scheduler_hint)));
        }
        actions.push((Action::Pause, if self.speed() > 0 { t!(ui_hint_pause) } else { t!(ui_hint_resume) }));
        actions.extend(match self.views.current {
            CLUSTER | SCHEDULER => [(Action::Faults, t!(ui_key_fault)), (Action::Open, t!(ui_hint_open))],
            TIME => [(Action::Go, t!(ui_key_go)), (Action::Fork, t!(ui_key_fork))],
            _ => [(Action::StepOn, t!(ui_hint_step)), (Action::Open, t!(ui_hint_open))],
        });
        actions.retain(|(action, _)| !self.refuses(*action));
        let mut hints: Vec<Hint> = actions.into_iter().map(|(action, about)| self.action_hint(action, about)).collect();
        if self.views.current == CLUSTER
            && self.lesson.is_none()
            && !self.timeline.is_past()
            && let Some(switch) = self.traffic_switch()
        {
            hints
                .push(Hint { key: TRAFFIC_KEY.to_owned(), action: self.labels.render(&switch.label()).to_lowercase() });
        }
        hints
    }

    fn prompt_hints(&self, layout: &Layout) -> Vec<Hint> {
        let mut hints = match &self.lesson {
            _ if !self.console.line.is_empty() => {
                vec![self.hint("Enter", t!(footer_enter)), self.hint("Tab", t!(footer_complete))]
            }
            _ if self.is_command_running() && !self.wants_line() => Vec::new(),
            Some(lesson) if !lesson.presenter.is_incident() => self.lesson_hints(lesson, layout),
            _ if self.suggests_faults => vec![self.hint("Tab", t!(footer_suggestions))],
            _ => vec![self.hint("Tab", t!(footer_complete))],
        };
        hints.push(self.action_hint(Action::Back, t!(footer_leave)));
        hints
    }

    /// What to press at an empty prompt.
    fn lesson_hints(&self, lesson: &Teaching, layout: &Layout) -> Vec<Hint> {
        match lesson.presenter.position().1 {
            _ if self.timeline.is_past() => vec![self.hint("seek now", t!(ui_key_now))],
            _ if lesson.pane.has_more(layout.instruction) => vec![self.hint("Enter", t!(footer_more))],
            Phase::Intro | Phase::Ready | Phase::Done => vec![self.hint("Enter", t!(footer_continue))],
            Phase::Asks(_) => vec![self.hint("Enter", t!(footer_answer))],
            Phase::Works if lesson.presenter.offer(&self.timeline).is_some() => {
                vec![self.hint("Tab", t!(screen_help_tab))]
            }
            Phase::Works if self.lesson_waits() => Vec::new(),
            Phase::Works => vec![self.hint("hint", t!(screen_help_hint)), self.hint("Enter", t!(footer_wait))],
            Phase::Broken => vec![self.hint("again", t!(screen_help_again))],
            Phase::Over => vec![self.hint("Ctrl-D", t!(screen_help_quit))],
        }
    }
}
