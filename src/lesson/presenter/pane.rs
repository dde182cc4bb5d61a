//! A lesson as the text of the terminal UI's pane, which shows the state below the reply to the last line.

use super::LessonPresenter;
use crate::i18n::t;
use crate::lesson::Phase;
use crate::lesson::suggestions::Suggestions;
use crate::session::Timeline;
use unicode_width::UnicodeWidthStr;

/// How much the pane shows of a step in progress. Each line resets it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Detail {
    Task,
    /// The task, followed by what is left to do.
    Progress,
    /// What is left to do comes first, because the student has asked for it.
    Goals,
    /// The task, followed by its rules and the opened hints.
    Everything,
}

impl LessonPresenter {
    pub(crate) fn use_pane(&mut self, on: bool) {
        self.pane = on.then_some(Detail::Task);
    }

    pub(super) fn has_pane(&self) -> bool {
        self.pane.is_some() && !self.has_panel()
    }

    /// Whether the front end shows the state by itself, so that a response must not repeat it.
    pub(super) fn draws_state(&self) -> bool {
        self.has_pane() || self.has_panel()
    }

    pub(super) fn set_detail(&mut self, detail: Detail) {
        if let Some(current) = &mut self.pane {
            *current = detail;
        }
    }

    /// The whole text of the pane: the `reply` to the last line, and then the question, the task or the verdict.
    pub(crate) fn pane_text(&self, timeline: &Timeline, reply: &str) -> String {
        let reply = &self.narrowed(reply.trim());
        if let Some(dialogue) = &self.incident {
            // A reply to `hint` has the hints already.
            let report = if reply.is_empty() { self.report_with_hints(dialogue) } else { self.incident_text(dialogue) };
            return paragraphs([reply, &report]);
        }
        let state = match self.guide.flow.phase() {
            _ if self.is_blocked() => self.state_text(timeline, true),
            Phase::Task => self.step_in_progress(timeline, !reply.is_empty()),
            Phase::Prediction(index) => self.pending_answer(index).unwrap_or_else(|| self.state_text(timeline, true)),
            _ => self.state_text(timeline, true),
        };
        paragraphs([reply, &state])
    }

    /// Breaks the lines of a reply that was wrapped for a wider pane.
    fn narrowed(&self, reply: &str) -> String {
        let lines =
            reply.lines().map(|line| if line.width() > self.width { self.wrapped(line) } else { line.to_owned() });
        Vec::from_iter(lines).join("\n")
    }

    fn step_in_progress(&self, timeline: &Timeline, has_reply: bool) -> String {
        let title = if self.is_framed() { String::new() } else { self.title() };
        let solution = self.remaining_solution(timeline);
        let detail = match self.pane.unwrap_or(Detail::Task) {
            // Failed trials are the verdict on the student's work, and the other obstacles are easy to overlook.
            Detail::Task | Detail::Progress if !has_reply && solution.is_empty() && self.has_obstacle(timeline) => {
                Detail::Goals
            }
            detail => detail,
        };
        if detail == Detail::Everything {
            let hints = self.opened_hints_text(timeline);
            return paragraphs([&title, &self.task(timeline), &self.rules_paragraph(), &hints, &solution]);
        }
        let task = if !solution.is_empty() || self.is_stuck(timeline) {
            self.instructions(timeline)
        } else if has_reply || detail != Detail::Task {
            // A brief task is more likely to share the page.
            paragraphs([&self.instructions(timeline), &self.remaining_suggestions(timeline)])
        } else {
            self.task(timeline)
        };
        match detail {
            Detail::Goals => paragraphs([&self.goals_text(timeline), &solution, &title, &task]),
            Detail::Progress => paragraphs([&solution, &title, &task, &self.goals_text(timeline)]),
            Detail::Task | Detail::Everything => paragraphs([&solution, &title, &task]),
        }
    }

    fn has_obstacle(&self, timeline: &Timeline) -> bool {
        self.failures().next().is_some()
            || self.second_swarm(timeline).is_some()
            || self.guide.flow.evaluator().is_some_and(|evaluator| evaluator.is_attached(timeline.present()))
    }

    /// The commands of a shown solution stay until they have been typed.
    fn remaining_solution(&self, timeline: &Timeline) -> String {
        let commands = self.rest_of_solution(timeline);
        if commands.is_empty() {
            return String::new();
        }
        format!("{}\n{}", self.message(t!(lesson_solution)), self.listing(commands))
    }

    fn remaining_suggestions(&self, timeline: &Timeline) -> String {
        match Suggestions::of(&self.guide, timeline) {
            Suggestions { mut lines, next: Some(next) } if self.remark_on_help().is_none() => {
                self.listing(lines.split_off(next))
            }
            _ => String::new(),
        }
    }
}

/// Joins the texts that are not empty, with a blank line between them.
pub(super) fn paragraphs<const N: usize>(texts: [&str; N]) -> String {
    let texts = texts.map(|text| text.trim_matches('\n')).into_iter().filter(|text| !text.is_empty());
    Vec::from_iter(texts).join("\n\n") + "\n"
}
