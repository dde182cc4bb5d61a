//! Translated messages that a front end shows before and after a lesson.

use super::progress::State;
use crate::i18n::{Locale, Text, t};

/// A message about choosing, saving or resuming a lesson.
#[derive(Clone, Copy, Debug)]
pub enum Notice<'a> {
    /// The heading of the lesson list.
    List,
    /// The heading of the built-in lessons, listed below a local course.
    BuiltInList,
    /// How to open a lesson from the command line.
    Usage,
    /// Offers the lesson with this title.
    Prompt(&'a str),
    /// No lesson has this name.
    Unknown(&'a str),
    /// The progress in a lesson, and whether the lesson has changed since.
    Progress(State, bool),
    /// The lesson with this number is saved, and this command resumes it.
    Saved(usize, &'a str),
    /// The incident is saved, and this command resumes it.
    IncidentSaved(&'a str),
}

impl Notice<'_> {
    /// Renders the message in one language.
    pub fn render(self, locale: Locale) -> String {
        let text = match self {
            Self::List => t!(lesson_list),
            Self::BuiltInList => t!(lesson_list_built_in),
            Self::Usage => t!(lesson_list_usage),
            Self::Prompt(title) => t!(lesson_list_prompt, title),
            Self::Unknown(name) => t!(lesson_unknown, name),
            Self::Progress(state, outdated) => {
                let state = match state {
                    State::New => return String::new(),
                    State::Started => t!(lesson_state_started),
                    State::Assisted => t!(lesson_state_assisted),
                    State::Done => t!(lesson_state_done),
                };
                if outdated { Text::join([state, t!(lesson_state_outdated)], ", ") } else { state }
            }
            Self::Saved(number, command) => t!(lesson_saved, number, command),
            Self::IncidentSaved(command) => t!(incident_saved, command),
        };
        text.render(locale)
    }
}
