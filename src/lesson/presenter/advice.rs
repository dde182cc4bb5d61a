//! Tells the student how to go on. Enter, `goal`, a missed step and `solution` all give the answer of [`Outlook`].

use super::LessonPresenter;
use crate::i18n::{Text, t};
use crate::lesson::Phase;
use crate::lesson::way::{Outlook, Way, spoiled_step};
use crate::session::{Entry, Timeline};

/// What was found on copies of the lesson. It is kept because the front ends ask for their text in every frame.
#[derive(Clone, Debug)]
pub(super) struct Advice {
    position: (Option<usize>, Phase),
    inputs: Vec<Entry>,
    /// The number of finished commands.
    commands: usize,
    finding: Finding,
}

#[derive(Clone, Debug)]
enum Finding {
    Outlook(Outlook),
    /// The step is done, in a way that spoils the one with this index.
    Spoils(usize),
}

impl LessonPresenter {
    /// Tries the ways from the present, and keeps the result.
    pub(super) fn reconsider(&mut self, timeline: &Timeline) -> Outlook {
        let outlook = Outlook::of(&self.guide, timeline);
        self.keep_advice(timeline, Finding::Outlook(outlook.clone()));
        outlook
    }

    /// Prepares the advice for a step that has just been completed or has failed. A demonstration has its own way back.
    pub(super) fn review_ending(&mut self, timeline: &Timeline) {
        if self.is_demonstration() || self.finding(timeline).is_some() {
            return;
        }
        if self.guide.flow.phase() == Phase::Broken {
            self.reconsider(timeline);
        } else if let Some(step) = spoiled_step(&self.guide, timeline) {
            self.keep_advice(timeline, Finding::Spoils(step));
        }
    }

    fn keep_advice(&mut self, timeline: &Timeline, finding: Finding) {
        let session = timeline.present();
        let inputs = session.inputs().to_vec();
        self.advice = Some(Advice { position: self.position(), inputs, commands: session.done(), finding });
    }

    /// The kept result, if it still applies. That of a step in progress lasts only until the next command.
    fn finding(&self, timeline: &Timeline) -> Option<&Finding> {
        let advice = self.advice.as_ref().filter(|advice| advice.position == self.position())?;
        let session = timeline.present();
        let applies = match self.guide.flow.phase() {
            Phase::Works => session.done() == advice.commands && session.inputs() == advice.inputs,
            _ => session.inputs().starts_with(&advice.inputs),
        };
        applies.then_some(&advice.finding)
    }

    pub(super) fn known_outlook(&self, timeline: &Timeline) -> Option<&Outlook> {
        match self.finding(timeline)? {
            Finding::Outlook(outlook) => Some(outlook),
            Finding::Spoils(_) => None,
        }
    }

    /// Like [`Self::goal`], for a front end that shows the goals in every frame.
    pub(crate) fn live_goal(&mut self, timeline: &Timeline) -> String {
        if self.gives_advice() && !self.has_panel() && self.known_outlook(timeline).is_none() {
            self.reconsider(timeline);
        }
        self.goal(timeline)
    }

    /// Whether a response lists the goals. Such a response has tried the ways, so no others are tried to find out.
    pub(crate) fn is_goal_text(&self, timeline: &Timeline, response: &str) -> bool {
        (self.is_incident() || self.known_outlook(timeline).is_some()) && response == self.goal(timeline)
    }

    /// Whether a step of a lesson is in progress.
    pub(super) fn gives_advice(&self) -> bool {
        self.guide.flow.phase() == Phase::Works && !self.is_incident()
    }

    /// Whether the student is known to need `again` or `back`.
    pub(crate) fn is_stuck(&self, timeline: &Timeline) -> bool {
        self.known_outlook(timeline).is_some_and(|outlook| setback(&outlook.way).is_some())
    }

    /// Whether the student needed `again` or `back` when the ways were last tried in this step.
    pub(super) fn was_stuck(&self) -> bool {
        match self.advice.as_ref().filter(|advice| advice.position == self.position()).map(|advice| &advice.finding) {
            Some(Finding::Outlook(outlook)) => setback(&outlook.way).is_some(),
            Some(Finding::Spoils(_)) | None => false,
        }
    }

    /// The way back as a paragraph. Empty unless the student is known to need one.
    pub(super) fn setback_text(&self, timeline: &Timeline) -> String {
        let text = self.known_outlook(timeline).and_then(|outlook| setback(&outlook.way));
        text.map(|text| format!("{}\n", self.message(text))).unwrap_or_default()
    }

    /// The first sentences about a failed attempt.
    pub(super) fn failure_heading(&self, timeline: &Timeline) -> Text {
        if self.is_demonstration() {
            return t!(lesson_off_script);
        }
        match self.known_outlook(timeline).map(|outlook| &outlook.way) {
            Some(&Way::Back { times, step }) => t!(lesson_failed_go_back, times, number = step + 1),
            _ => t!(lesson_failed),
        }
    }

    /// Says that the way in which this step was completed spoils a later one, if it does.
    pub(super) fn spoil_warning(&self, timeline: &Timeline) -> Option<Text> {
        match self.finding(timeline)? {
            Finding::Spoils(step) => Some(t!(lesson_way_spoiled, number = step + 1)),
            Finding::Outlook(_) => None,
        }
    }
}

/// Says that the solution no longer works, and what to type instead. It names no command of the step.
pub(super) fn setback(way: &Way) -> Option<Text> {
    match *way {
        Way::Wait | Way::Commands(_) | Way::Withheld => None,
        Way::Again(_) => Some(t!(lesson_miss_stuck)),
        Way::Back { times, step } => Some(t!(lesson_way_back, times, number = step + 1)),
        Way::Unknown => Some(t!(lesson_way_unknown)),
    }
}
