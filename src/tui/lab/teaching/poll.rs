//! The audience's poll, for a graphical front end.

use crate::lesson::{LessonPresenter, Phase, letter};
use crate::tui::lab::Lab;
use serde::Serialize;

/// A question of a lesson that is being presented, with its votes.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::tui) struct Poll {
    question: String,
    options: Vec<PollOption>,
    /// The index of the correct option, once the step is done.
    correct: Option<usize>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct PollOption {
    letter: char,
    text: String,
    votes: usize,
}

impl Poll {
    /// The current step's prediction with this index.
    fn of(presenter: &LessonPresenter, index: usize, counts: &[usize]) -> Option<Self> {
        let prediction = presenter.guide.flow.step()?.predictions.get(index)?;
        let text = presenter.words().predictions.get(&prediction.id)?;
        let options = prediction.options.iter().zip(counts).enumerate().map(|(index, (option, &votes))| PollOption {
            letter: letter(index),
            text: text.options.get(&option.id).map(|option| option.text.clone()).unwrap_or_default(),
            votes,
        });
        Some(Self { question: text.ask.clone(), options: options.collect(), correct: presenter.correct_option(index) })
    }
}

impl Lab {
    pub(in crate::tui) fn set_presenting(&mut self, on: bool) {
        if let Some(lesson) = &mut self.lesson {
            lesson.set_presenting(on);
        }
        if !on && self.lesson().is_some() {
            self.set_departure(None);
        }
    }

    pub(in crate::tui) fn poll(&self) -> Option<Poll> {
        let lesson = self.lesson.as_ref().filter(|_| !self.timeline.is_past())?;
        let Phase::Prediction(index) = lesson.presenter.guide.flow.phase() else { return None };
        Poll::of(&lesson.presenter, index, &lesson.vote_counts()?)
    }

    /// The votes on the current step's predictions. Empty while one is open, and in the past.
    pub(in crate::tui) fn closed_polls(&self) -> Vec<Poll> {
        let Some(lesson) = &self.lesson else { return Vec::new() };
        if self.timeline.is_past() || lesson.vote_counts().is_some() {
            return Vec::new();
        }
        lesson.closed_polls().filter_map(|(index, counts)| Poll::of(&lesson.presenter, index, counts)).collect()
    }

    pub(in crate::tui) fn set_votes(&mut self, option: usize, count: usize) {
        if let Some(lesson) = &mut self.lesson {
            lesson.set_votes(&self.timeline, option, count);
        }
    }

    pub(in crate::tui) fn close_poll(&mut self) {
        if let Some(lesson) = &mut self.lesson {
            lesson.close_poll(&mut self.timeline);
        }
    }
}
