//! Keeps the lesson and its text in step with the typed lines and with virtual time.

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
        if expired || self.presenter.guide.flow.phase() != Phase::Works {
            self.wait_until = None;
        }
        stop
    }

    /// Answers the open question.
    pub fn answer(&mut self, timeline: &mut Timeline, option: usize) {
        let text = self.presenter.answer(timeline, option);
        self.pages.set_text(text);
    }

    /// Handles a typed line. Returns false if the line is for the lab.
    pub fn handle_line(&mut self, timeline: &mut Timeline, text: &str) -> bool {
        let before = self.presenter.guide.flow.phase();
        let InputResult::Told(response) = self.presenter.handle_line(timeline, text) else {
            // The lesson commands come first in `help`, so they scroll out of a short prompt.
            if text.trim() == "help"
                && before == Phase::Works
                && let InputResult::Told(help) = self.presenter.handle_line(timeline, "?")
            {
                self.pages.set_text(help);
            }
            return false;
        };
        self.pages.set_text(response);
        if self.presenter.guide.flow.phase() != Phase::Works || timeline.is_past() {
            return true;
        }
        match before {
            // Give the injected fault time to take effect.
            Phase::Ready => self.wait_until = Some(timeline.now() + Duration::from_secs(1)),
            // Show the unmet conditions while waiting.
            Phase::Works if text.trim().is_empty() => {
                self.wait_until = Some(timeline.now() + IDLE_ADVANCE);
                let presenter = &self.presenter;
                let needs_goal = presenter.is_faded() || presenter.has_begun(timeline) || presenter.is_stuck(timeline);
                if needs_goal && !presenter.has_panel() {
                    self.pages.set_text(presenter.goal(timeline));
                }
            }
            _ => {}
        }
        self.pages.shows_goal = self.presenter.is_goal_text(timeline, &self.pages.text);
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
        if timeline.is_past() {
            self.show_past(timeline, width);
            return Vec::new();
        }
        self.presenter.guide.look(timeline);
        if self.pages.past_frame.take().is_some() {
            self.show_step(timeline);
        }
        if is_idle {
            // Run through the check's stability period.
            self.presenter.guide.settle(timeline);
        }
        let finished = timeline.present().done();
        if is_idle && std::mem::replace(&mut self.wait_tried, finished) != finished {
            self.wait_until = self.presenter.completion_by_waiting(timeline);
        }
        let evidence = self.presenter.printed_evidence(timeline);
        let resized = self.presenter.resize(width);
        if let Some(feedback) = self.presenter.take_feedback(timeline) {
            self.show_feedback(&feedback);
        } else if self.pages.shows_goal {
            self.pages.text = self.presenter.live_goal(timeline);
        } else if resized {
            self.show_step(timeline);
        }
        evidence
    }

    fn show_past(&mut self, timeline: &Timeline, width: usize) {
        self.presenter.resize(width);
        if self.presenter.has_panel() {
            // The panel is built for the viewed time when it is shown.
            self.pages.past_frame.get_or_insert_default();
            return;
        }
        let (text, frame) = self.presenter.render_past_step(timeline);
        if self.pages.text != text {
            self.pages.set_text(text);
        }
        self.pages.past_frame = Some(frame);
    }

    /// The feedback on a completed step starts with the votes on its questions.
    fn show_feedback(&mut self, feedback: &str) {
        let mut text = String::new();
        if self.presenter.guide.flow.phase() == Phase::Done {
            for line in self.poll_lines() {
                text += &line.line().render(self.presenter.locale());
            }
        }
        self.pages.set_text(text + feedback);
    }
}
