//! What saving needs from a lesson: its score so far, and a place on the last screen for the file to hand in.

use super::LessonPresenter;
use crate::i18n::Text;
use crate::lesson::Points;
use crate::lesson::grade::{self, Score};

impl LessonPresenter {
    /// What `swarmlab grade` would give a recording of the present. `points` are the course's, which an incident ignores.
    pub(crate) fn score(&self, points: Points) -> Score {
        let flow = &self.guide.flow;
        self.incident.as_ref().map_or_else(|| Score::of(&grade::score(points, &flow.lesson, flow)), |it| it.score())
    }

    /// The id of the student, if the attempt was started with one.
    pub(crate) fn student(&self) -> Option<String> {
        self.guide.student()
    }

    /// Sets what the last screen says about handing in. Returns whether that screen has to be shown again.
    pub(crate) fn set_submission(&mut self, text: Option<Text>) -> bool {
        std::mem::replace(&mut self.submission, text) != self.submission && self.submission.is_some()
    }

    /// The paragraph about handing in, with a blank line after it.
    pub(super) fn submission_text(&self) -> String {
        match &self.submission {
            None => String::new(),
            Some(text) if self.live => format!("{}\n\n", self.message(text.clone())),
            // Plain mode leaves a path unwrapped, so that it can be copied.
            Some(text) => format!("{}\n\n", text.render(self.locale)),
        }
    }
}
