//! Keeps `why` from solving a challenge whose fault the student is to diagnose.

use super::LessonPresenter;
use crate::i18n::t;
use crate::session::Timeline;

impl LessonPresenter {
    /// Whether a line asks `why` during such a challenge. A step that itself mentions the command allows it.
    pub(super) fn withholds(&self, line: &str) -> bool {
        let flow = &self.guide.flow;
        let Some(step) = flow.step() else { return false };
        let asks_why = line.split([';', '(', ')']).any(|command| command.split_whitespace().next() == Some("why"));
        let text = self.words().steps.get(&step.id);
        let mut prose = text.into_iter().flat_map(|text| text.hints.iter().chain([&text.text]));
        let is_allowed = step.check.source().contains("why") || prose.any(|text| text.source().contains("`why"));
        asks_why && flow.is_in_challenge() && step.fault.is_some() && !is_allowed
    }

    /// The verdicts without their cause.
    pub(super) fn withheld_answer(&self, timeline: &Timeline) -> String {
        let assessments = timeline.present().assess();
        let verdicts = assessments.iter().flat_map(|swarm| swarm.verdicts()).map(|verdict| verdict.text());
        verdicts.chain([t!(lesson_why_withheld)]).map(|text| self.message(text) + "\n").collect()
    }
}
