//! Tells the student how to go on. Enter, `goal`, a missed step and `solution` all give the answer of [`Outlook`].

use super::LessonPresenter;
use crate::i18n::{Text, t};
use crate::lesson::Phase;
use crate::lesson::spoiler::Spoiler;
use crate::lesson::way::{Outlook, Way, spoiled_step};
use crate::session::{Entry, Moment, Timeline};
use std::mem::discriminant;

/// What was found on copies of the lesson. It is kept because finding it takes several runs of the step.
#[derive(Clone, Debug)]
pub(super) struct Advice {
    position: (Option<usize>, Phase),
    inputs: Vec<Entry>,
    at: Moment,
    /// The number of finished commands.
    commands: usize,
    finding: Finding,
}

#[derive(Clone, Debug)]
enum Finding {
    Outlook(Outlook),
    /// The step is done, in a way that spoils the one with this index.
    Spoils(usize, Option<Spoiler>),
}

impl LessonPresenter {
    /// Tries the ways from the present, unless neither time nor input has advanced since they were last tried.
    pub(super) fn reconsider(&mut self, timeline: &Timeline) -> Outlook {
        let session = timeline.present();
        let is_unchanged = |advice: &Advice| advice.at == session.moment() && advice.inputs == session.inputs();
        if self.advice.as_ref().is_some_and(is_unchanged)
            && let Some(outlook) = self.known_outlook(timeline)
        {
            return outlook.clone();
        }
        let mut outlook = Outlook::of(&self.guide, timeline);
        outlook.spoiler = self.find_spoiler(timeline, &outlook.way);
        self.keep_advice(timeline, Finding::Outlook(outlook.clone()));
        outlook
    }

    /// The line that makes the student go this way back.
    fn find_spoiler(&self, timeline: &Timeline, way: &Way) -> Option<Spoiler> {
        let current = self.guide.flow.step_index()?;
        let step = match *way {
            // A failed attempt says what was lost instead.
            Way::Again(_) if self.guide.flow.phase() == Phase::Task => current,
            Way::Back { step, .. } => step,
            _ => return None,
        };
        // The search looks only at the last few lines, so its result is kept while the student types on.
        if let Some(advice) = self.advice.as_ref().filter(|advice| advice.position == self.position())
            && let Finding::Outlook(Outlook { way: earlier, spoiler: Some(spoiler), .. }) = &advice.finding
            && discriminant(earlier) == discriminant(way)
            && timeline.present().inputs().starts_with(&advice.inputs)
        {
            return Some(spoiler.clone());
        }
        Spoiler::find(&self.guide, timeline, step, current)
    }

    /// Prepares the advice for a step that has just been completed or has failed. A demonstration has its own way back.
    pub(super) fn review_ending(&mut self, timeline: &Timeline) {
        if self.is_demonstration() || self.finding(timeline).is_some() {
            return;
        }
        if self.guide.flow.phase() == Phase::Broken {
            self.reconsider(timeline);
        } else if let Some(spoiled) = spoiled_step(&self.guide, timeline)
            && let Some(current) = self.guide.flow.step_index()
        {
            let spoiler = Spoiler::find(&self.guide, timeline, current, spoiled);
            self.keep_advice(timeline, Finding::Spoils(spoiled, spoiler));
        }
    }

    fn keep_advice(&mut self, timeline: &Timeline, finding: Finding) {
        let session = timeline.present();
        let inputs = session.inputs().to_vec();
        self.advice =
            Some(Advice { position: self.position(), inputs, at: session.moment(), commands: session.done(), finding });
    }

    /// The kept result, if it still applies. That of a step in progress lasts only until the next command.
    fn finding(&self, timeline: &Timeline) -> Option<&Finding> {
        let advice = self.advice.as_ref().filter(|advice| advice.position == self.position())?;
        let session = timeline.present();
        let applies = match self.guide.flow.phase() {
            Phase::Task => session.done() == advice.commands && session.inputs() == advice.inputs,
            _ => session.inputs().starts_with(&advice.inputs),
        };
        applies.then_some(&advice.finding)
    }

    pub(super) fn known_outlook(&self, timeline: &Timeline) -> Option<&Outlook> {
        match self.finding(timeline)? {
            Finding::Outlook(outlook) => Some(outlook),
            Finding::Spoils(..) => None,
        }
    }

    /// Whether a step of a lesson is in progress.
    pub(super) fn gives_advice(&self) -> bool {
        self.guide.flow.phase() == Phase::Task && !self.is_incident()
    }

    /// Whether the student is known to need `again` or `back`.
    pub(super) fn is_stuck(&self, timeline: &Timeline) -> bool {
        self.known_outlook(timeline).is_some_and(|outlook| self.setback_of(outlook).is_some())
    }

    /// Whether the student is known to need `again`, and no more.
    pub(crate) fn needs_restart(&self, timeline: &Timeline) -> bool {
        self.is_stuck(timeline) && self.known_outlook(timeline).is_some_and(|it| matches!(it.way, Way::Again(_)))
    }

    /// Whether the student needed `again` or `back` when the ways were last tried in this step.
    pub(super) fn was_stuck(&self) -> bool {
        match self.advice.as_ref().filter(|advice| advice.position == self.position()).map(|advice| &advice.finding) {
            Some(Finding::Outlook(outlook)) => self.setback_of(outlook).is_some(),
            Some(Finding::Spoils(..)) | None => false,
        }
    }

    /// The way back as a paragraph. Empty unless the student is known to need one.
    pub(super) fn setback_text(&self, timeline: &Timeline) -> String {
        let text = self.known_outlook(timeline).and_then(|outlook| self.setback_of(outlook));
        text.map(|text| format!("{}\n", self.message(text))).unwrap_or_default()
    }

    /// The first sentences about a failed attempt.
    pub(super) fn failure_heading(&self, timeline: &Timeline) -> Text {
        if self.is_demonstration() {
            return t!(lesson_off_script);
        }
        match self.known_outlook(timeline) {
            Some(outlook @ &Outlook { way: Way::Back { times, step }, .. }) => {
                t!(lesson_failed_go_back, cause = earlier_cause(outlook), times, number = step + 1)
            }
            _ => t!(lesson_failed),
        }
    }

    /// Says that the way in which this step was completed spoils a later one, if it does.
    pub(super) fn spoil_warning(&self, timeline: &Timeline) -> Option<Text> {
        let Finding::Spoils(step, spoiler) = self.finding(timeline)? else { return None };
        let cause = spoiler.as_ref().map_or_else(|| t!(lesson_cause_this_step), quoted);
        Some(t!(lesson_way_spoiled, cause, number = step + 1))
    }

    /// Whether the lesson's solution may have been ruled out only by the start of another. A challenge has many.
    pub(super) fn is_own_way(&self, outlook: &Outlook) -> bool {
        self.guide.flow.step().is_some_and(|step| step.challenge)
            && matches!(outlook.way, Way::Again(_))
            && !outlook.spoiler.as_ref().is_some_and(|spoiler| spoiler.changes_hosts)
    }

    /// Like [`way_back`], but a student who is on their own way needs none.
    pub(super) fn setback_of(&self, outlook: &Outlook) -> Option<Text> {
        match &outlook.spoiler {
            _ if self.is_own_way(outlook) => None,
            Some(spoiler) if matches!(outlook.way, Way::Again(_)) && self.guidance().is_none() => {
                Some(t!(lesson_challenge_stuck, cause = quoted(spoiler)))
            }
            _ => way_back(outlook),
        }
    }
}

/// Says that the solution no longer works, after which line, and what to type instead.
pub(super) fn way_back(outlook: &Outlook) -> Option<Text> {
    match (&outlook.way, &outlook.spoiler) {
        (Way::Wait | Way::Commands(_) | Way::Withheld, _) => None,
        (Way::Again(_), Some(spoiler)) => Some(t!(lesson_miss_stuck_after, cause = quoted(spoiler))),
        (Way::Again(_), None) => Some(t!(lesson_miss_stuck)),
        (&Way::Back { times, step }, _) => {
            Some(t!(lesson_way_back, cause = earlier_cause(outlook), times, number = step + 1))
        }
        (Way::Unknown, _) => Some(t!(lesson_way_unknown)),
    }
}

fn earlier_cause(outlook: &Outlook) -> Text {
    outlook.spoiler.as_ref().map_or_else(|| t!(lesson_cause_earlier), quoted)
}

fn quoted(spoiler: &Spoiler) -> Text {
    Text::Verbatim(format!("`{}`", spoiler.line))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::{Duration, work};
    use crate::i18n::Locale;
    use crate::lesson::{Guide, LessonText, parse_lesson};
    use std::sync::Arc;

    #[test]
    fn the_ways_are_tried_again_only_after_time_or_input_has_advanced() {
        let source = include_str!("../../../lessons/05-spread-scale/lesson.toml");
        let lesson = Arc::new(parse_lesson("lesson.toml", source).unwrap());
        let (mut timeline, mut guide) = Guide::open(&lesson, None, None).unwrap();
        guide.next(&mut timeline);
        guide.answer(&mut timeline, 0, 1);
        let mut presenter = LessonPresenter::new(guide, Arc::new(LessonText::default()), Locale::ENGLISH, 5);
        assert_eq!(presenter.guide.flow.phase(), Phase::Task);
        let work_of_goal = |presenter: &mut LessonPresenter, timeline: &mut Timeline| {
            let before = work::spent();
            presenter.handle_line(timeline, "goal");
            work::spent() - before
        };
        let first = work_of_goal(&mut presenter, &mut timeline);
        // Only the list of goals is left to compute.
        let repeated = work_of_goal(&mut presenter, &mut timeline);
        assert!(repeated < first / 10, "{repeated} after {first}");

        let until = timeline.now() + Duration::from_secs(1);
        presenter.guide.work(&mut timeline, until);
        assert!(work_of_goal(&mut presenter, &mut timeline) > first / 2);

        let learner = presenter.guide.learner;
        presenter.guide.enter(&mut timeline, learner, "A=1").unwrap();
        assert!(work_of_goal(&mut presenter, &mut timeline) > first / 2);
    }
}
