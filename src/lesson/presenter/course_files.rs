//! What a presenter takes from the course's files besides the lesson and its current text.

use super::LessonPresenter;
use crate::i18n::Locale;
use crate::lesson::attempt::archived_texts;
use crate::lesson::translations::{Translations, closest};
use crate::lesson::{Entry, Guidance, Lesson, LessonText, Phase, Sources, Step, StepEvaluator};
use crate::scenario::presentation::Tab;
use crate::session::Timeline;
use std::sync::Arc;

#[derive(Debug, Default)]
pub(super) struct Extras {
    /// The course's present revision, whose views and evidence also serve an attempt at an older one.
    latest: Option<Arc<Lesson>>,
    /// The texts of the archived revision with which the attempt was begun.
    texts: Translations<Arc<LessonText>>,
}

impl Extras {
    fn step(&self, id: &str) -> Option<&Step> {
        Some(self.latest.as_ref()?.step(id)?.1)
    }

    pub(super) fn text(&self, locale: Locale) -> Option<Arc<LessonText>> {
        closest(&self.texts, locale).cloned()
    }
}

impl LessonPresenter {
    /// Takes the views of the steps and, for an attempt at an old revision, that revision's text.
    pub(crate) fn read_course_files(&mut self, entry: &Entry, sources: &Sources) {
        self.extras = Arc::new(Extras {
            latest: entry.lesson.clone(),
            texts: archived_texts(entry, sources, &self.guide.flow.lesson),
        });
        self.translate(self.lesson_text.clone(), self.locale);
    }

    /// The guidance of the current step, or `None` in a challenge.
    pub(super) fn guidance(&self) -> Option<Guidance> {
        Some(self.guide.flow.step().filter(|step| !step.challenge)?.guidance)
    }

    /// Whether the current step shows its commands only on request.
    pub(crate) fn is_faded(&self) -> bool {
        self.guidance() == Some(Guidance::Faded)
    }

    /// The view that the current step names.
    pub(crate) fn tab(&self) -> Option<Tab> {
        let step = self.guide.flow.step().filter(|_| self.guide.flow.phase() != Phase::Intro)?;
        match self.extras.step(&step.id)?.view? {
            // Its DNS answers would give a prediction away.
            Tab::Network if matches!(self.guide.flow.phase(), Phase::Prediction(_)) => None,
            view => Some(view),
        }
    }

    /// The index of the first step that names a view.
    pub(crate) fn first_step_with(&self, view: Tab) -> Option<usize> {
        let mut steps = self.guide.flow.lesson.steps.iter();
        steps.position(|step| self.extras.step(&step.id).is_some_and(|step| step.view == Some(view)))
    }

    /// Whether any step declares evidence.
    #[cfg(feature = "native")]
    pub(crate) fn has_evidence(&self) -> bool {
        self.extras.latest.iter().flat_map(|lesson| &lesson.steps).any(|step| !step.evidence.is_empty())
    }

    /// The texts that a completed step points at. A value that cannot be evaluated leaves its expression in place.
    pub(crate) fn evidence(&self) -> Vec<String> {
        let flow = &self.guide.flow;
        let step = flow.step().and_then(|step| self.extras.step(&step.id));
        let view = flow.evaluator().and_then(StepEvaluator::final_view);
        let (Phase::Done, Some(step), Some(view)) = (flow.phase(), step, view) else { return Vec::new() };
        step.evidence.iter().map(|line| line.try_filled(&view).unwrap_or_else(|_| line.source().to_owned())).collect()
    }

    /// The [evidence](Self::evidence) that the student's commands or the fault have printed in this step.
    pub(crate) fn printed_evidence(&self, timeline: &Timeline) -> Vec<String> {
        let Some(evaluator) = self.guide.flow.evaluator() else { return Vec::new() };
        let commands = timeline.present().done_since(evaluator.start().done());
        let mut evidence = self.evidence();
        let terminals = [self.guide.learner, self.guide.teacher];
        evidence.retain(|text| commands.iter().any(|it| terminals.contains(&it.terminal) && it.text.contains(text)));
        evidence
    }
}
