//! The results of a lesson: its score so far, and the last screen with the file to hand in.

use super::{LessonPresenter, Next};
use crate::i18n::{Text, t};
use crate::lesson::grade::{self, Challenges, PartialCredit, Score};
use crate::lesson::{Owner, Points};

impl LessonPresenter {
    /// What `swarmlab grade` would give a recording of the present. `points` are the course's, which an incident ignores.
    pub(crate) fn score(&self, points: Points) -> Score {
        let flow = &self.guide.flow;
        match &self.incident {
            Some(incident) => incident.score(),
            None => Score::of(&grade::score(points, &flow.lesson, flow), Challenges::of(flow), PartialCredit::of(flow)),
        }
    }

    pub(crate) fn owner(&self) -> Owner {
        self.guide.owner()
    }

    /// Sets what the last screen says about handing in. Returns whether that screen has to be shown again.
    pub(crate) fn set_submission(&mut self, text: Option<Text>) -> bool {
        std::mem::replace(&mut self.submission, text) != self.submission && self.submission.is_some()
    }

    /// The completed steps, the challenges solved unaided, and the graded predictions that earned nothing.
    pub(super) fn results(&self) -> Text {
        let flow = &self.guide.flow;
        let done = flow.records.iter().filter(|record| record.done.is_some()).count();
        let Challenges { unaided, total } = Challenges::of(flow);
        let completed = t!(lesson_steps_completed, done, steps = flow.records.len());
        let challenges = (total > 0).then(|| t!(lesson_unaided, unaided, total));
        let predictions = flow.lesson.steps.iter().flat_map(|step| &step.predictions);
        let count = predictions.filter(|it| flow.first_answers.contains_key(&it.id) && !flow.earns_points(it)).count();
        let missed = (count > 0).then(|| t!(lesson_first_answers_wrong, count));
        Text::join([completed].into_iter().chain(challenges).chain(missed), " ")
    }

    pub(super) fn recap(&self) -> String {
        let facts: String = self.lesson_text.recap.iter().map(|fact| self.item("- ", fact)).collect();
        let number = self.number;
        let closing = match &self.next {
            Next::None => t!(lesson_complete_last, number),
            Next::Command(command) => t!(lesson_complete, number, command),
            Next::Offered | Next::Requested => t!(lesson_complete_enter, number),
        };
        let results = self.message(self.results());
        format!(
            "{}\n\n{facts}\n{results}\n\n{}{}\n",
            self.message(t!(lesson_recap)),
            self.submission_text(),
            self.message(closing)
        )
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
