//! Writes where the student stands: the question, the task or the verdict.

use super::LessonPresenter;
use super::pane::Detail;
use crate::i18n::t;
use crate::lesson::{PAGE, Phase};
use crate::session::Timeline;

impl LessonPresenter {
    /// The question, the task or the verdict.
    pub(super) fn state_text(&self, timeline: &Timeline, has_title: bool) -> String {
        if let Some(dialogue) = &self.incident {
            return self.incident_text(dialogue);
        }
        let title = if has_title && !self.is_framed() { self.title() } else { String::new() };
        if let Some(notice) = &self.presented_loss {
            return notice.clone();
        }
        match self.guide.flow.phase() {
            Phase::Intro => self.greeting(),
            Phase::Prediction(index) => title + &self.challenge_line() + &self.question(index),
            Phase::Ready => {
                let fault = self.step().map_or_else(String::new, |step| self.interpolate(timeline, &step.fault));
                let event = format!("{}: {fault}", t!(panel_event).render(self.locale));
                let challenge = self.challenge_line();
                format!("{title}{challenge}{}\n\n{}\n", self.wrapped(&event), self.message(t!(lesson_release)))
            }
            Phase::Task => title + &self.task(timeline),
            Phase::Broken => self.violation_text(timeline),
            Phase::Done => self.completion_text(timeline),
            Phase::Over => self.recap(),
        }
    }

    /// `Step 2 of 6: Cut the power of w2`
    pub(super) fn title(&self) -> String {
        let flow = &self.guide.flow;
        let number = flow.step_index().map_or(0, |at| at + 1);
        let title = self.step().map_or("", |step| step.title.as_str());
        let head = t!(lesson_step, number, count = flow.lesson.steps.len()).render(self.locale);
        format!("{}\n\n", self.wrapped(&format!("{head}: {title}")))
    }

    /// The step's text, without its commands.
    pub(super) fn instructions(&self, timeline: &Timeline) -> String {
        let Some(step_text) = self.step() else { return String::new() };
        format!("{}\n", self.wrapped(&self.interpolate(timeline, &step_text.text)))
    }

    /// The step's instructions and suggested commands.
    pub(super) fn task(&self, timeline: &Timeline) -> String {
        let text = self.instructions(timeline);
        let suggestions = self.suggestions(timeline);
        let is_challenge = self.guide.flow.step().is_some_and(|step| step.challenge);
        // The pane rests on its last page, which must show the task.
        if is_challenge && self.live && !self.is_demonstration() && text.lines().count() > PAGE.1 {
            return format!("{}\n{text}", suggestions.trim_start());
        }
        text + &suggestions
    }

    /// Responds to `task`, which alone lists what the step must preserve.
    pub(super) fn answer_task(&mut self, timeline: &Timeline) -> String {
        let step = self.repeat_step(timeline);
        if self.has_pane() {
            self.set_detail(Detail::Everything);
            return step;
        }
        step + &self.rules_paragraph()
    }
}
