//! Where a branch may start. One that began in a lesson's setup would no longer be a recording of that lesson.

use super::{Timeline, TravelError};
use crate::engine::Time;
use crate::i18n::{Locale, Text, t};
use crate::session::{Directive, Entry};

/// The moment after the notes that name a lesson and its student.
pub(super) struct LessonStart {
    pub position: u64,
    at: Time,
}

impl Timeline {
    /// The start of the lesson, if there is one and `position` lies before it.
    pub(super) fn lesson_start_after(&self, position: u64) -> Option<LessonStart> {
        let inputs = self.head.inputs();
        let begins = |entry: &Entry| matches!(Directive::of(&entry.input), Some(Directive::Begin { .. }));
        let describes =
            |entry: &&Entry| matches!(Directive::of(&entry.input), Some(Directive::Student(_) | Directive::Rules(_)));
        let first = inputs.iter().position(begins)?;
        let last = first + inputs[first + 1..].iter().take_while(describes).count();
        let moment = inputs[last].at;
        let start = moment.event + last as u64 + 1;
        (position < start).then_some(LessonStart { position: start, at: moment.at })
    }

    /// Why no branch can start at this position, if none can.
    pub(super) fn refusal_at(&self, position: u64) -> Option<Text> {
        if !self.head.may_rewrite(position) {
            return Some(t!(travel_before_submission));
        }
        let start = self.lesson_start_after(position)?.at - Time::ZERO;
        Some(t!(travel_before_lesson, start = start.to_string()))
    }

    /// Why no branch can start at the viewed moment of the past, if none can.
    pub(crate) fn fork_refusal(&self) -> Option<Text> {
        if let Some(excerpt) = &self.excerpt {
            return Some(excerpt.refusal.clone());
        }
        self.refusal_at(self.view.as_ref()?.position())
    }

    /// The message for an error that has just occurred. It does not suggest `fork` where that would be refused.
    pub(crate) fn error_message(&self, error: &TravelError, locale: Locale) -> String {
        match (error, self.fork_refusal()) {
            (TravelError::Past(_), Some(refusal)) => refusal.render(locale),
            (TravelError::Waits { .. }, Some(refusal)) if !self.is_past() => refusal.render(locale),
            (TravelError::Waits { at, hint }, Some(_)) => t!(travel_wait_without_fork, at, hint).render(locale),
            _ => error.render(locale),
        }
    }
}
