//! Keeps the lesson in step with the typed lines and with virtual time.

use super::LessonPane;
use crate::engine::{Duration, Time};
use crate::lesson::{IDLE_ADVANCE, InputResult, Phase};
use crate::session::{Stop, Timeline};

impl LessonPane {
    /// Whether the lesson is advancing time, even while paused.
    pub fn is_waiting(&self, timeline: &Timeline) -> bool {
        self.wait_until.is_some() && !timeline.is_past()
    }

    pub fn stop_waiting(&mut self) {
        self.wait_until = None;
    }

    /// Advances time to `until`, or to the end of the lesson's wait.
    pub fn run(&mut self, timeline: &mut Timeline, until: Time) -> Stop {
        let until = self.wait_until.map_or(until, |deadline| deadline.min(until));
        let stop = self.presenter.guide.run(timeline, until);
        let expired = self.wait_until.is_some_and(|deadline| timeline.now() >= deadline);
        if expired || self.presenter.guide.flow.phase() != Phase::Task {
            self.wait_until = None;
        }
        stop
    }

    /// Answers the open question.
    pub fn answer(&mut self, timeline: &mut Timeline, option: usize) {
        let text = self.presenter.answer(timeline, option);
        self.reply(text, timeline);
    }

    /// Handles a typed line. Returns false if the line is for the lab.
    pub fn handle_line(&mut self, timeline: &mut Timeline, text: &str) -> bool {
        let before = self.presenter.guide.flow.phase();
        let InputResult::Output(response) = self.presenter.handle_line(timeline, text) else {
            // The lesson commands come first in `help`, so they scroll out of a short prompt.
            if text.trim() == "help"
                && before == Phase::Task
                && let InputResult::Output(help) = self.presenter.handle_line(timeline, "?")
            {
                self.reply(help, timeline);
            } else {
                // The student may be copying commands from a later page.
                self.reply.text.clear();
                self.render(timeline);
            }
            return false;
        };
        self.reply(response, timeline);
        if self.presenter.guide.flow.phase() != Phase::Task || timeline.is_past() {
            return true;
        }
        match before {
            // Give the injected fault time to take effect.
            Phase::Ready => self.wait_until = Some(timeline.now() + Duration::from_secs(1)),
            Phase::Task if text.trim().is_empty() => self.wait_until = Some(timeline.now() + IDLE_ADVANCE),
            _ => {}
        }
        true
    }

    /// The links of the recap.
    pub fn links(&self) -> Vec<&str> {
        let words = self.presenter.words().recap.iter().flat_map(|fact| fact.split_whitespace());
        words.filter(|word| word.starts_with("https://")).collect()
    }

    /// Updates the text, which has this width, for the viewed time. `is_idle` says that neither time nor a command is
    /// running. Returns the evidence that the step has printed.
    pub fn update(&mut self, timeline: &mut Timeline, width: usize, is_idle: bool) -> Vec<String> {
        self.presenter.resize(width);
        if timeline.is_past() || timeline.fork_count() != self.reply.forks {
            self.reply.text.clear();
        }
        if timeline.is_past() {
            self.render(timeline);
            return Vec::new();
        }
        self.presenter.guide.look(timeline);
        if is_idle {
            // Run through the check's stability period.
            self.presenter.guide.settle(timeline);
        }
        let finished = timeline.present().done();
        if is_idle && std::mem::replace(&mut self.wait_tried, finished) != finished {
            self.wait_until = self.presenter.completion_by_waiting(timeline);
        }
        match self.presenter.take_feedback(timeline) {
            Some(feedback) => self.reply(feedback, timeline),
            None => self.render(timeline),
        }
        self.presenter.printed_evidence(timeline)
    }
}
