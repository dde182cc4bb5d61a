//! The audience's poll, for a graphical front end.

use crate::lesson::{Phase, letter};
use crate::tui::lab::Lab;
use serde::Serialize;

/// The open question of a lesson that is being presented.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(in crate::tui) struct Poll {
    question: String,
    options: Vec<PollOption>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct PollOption {
    letter: char,
    text: String,
    votes: usize,
}

impl Lab {
    pub(in crate::tui) fn set_presenting(&mut self, on: bool) {
        if let Some(lesson) = &mut self.lesson {
            lesson.set_presenting(on);
        }
    }

    pub(in crate::tui) fn poll(&self) -> Option<Poll> {
        let lesson = self.lesson.as_ref().filter(|_| !self.timeline.is_past())?;
        let flow = &lesson.presenter.guide.flow;
        let Phase::Asks(index) = flow.phase() else { return None };
        let prediction = flow.step()?.predictions.get(index)?;
        let counts = lesson.vote_counts()?;
        let text = lesson.presenter.words().predictions.get(&prediction.id)?;
        let options = prediction.options.iter().zip(counts).enumerate().map(|(index, (option, votes))| PollOption {
            letter: letter(index),
            text: text.options.get(&option.id).map(|option| option.text.clone()).unwrap_or_default(),
            votes,
        });
        Some(Poll { question: text.ask.clone(), options: options.collect() })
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
