//! Counts an audience's votes on a prediction.

use crate::lesson::{Phase, letter};
use crate::tui::lab::Lab;
use serde::Serialize;

const MAX_TOTAL: usize = 9_999;

/// One input of the presenter.
#[derive(Clone, Copy, Debug)]
pub(super) enum Vote {
    /// Adds one vote to an option.
    Option(usize),
    /// A digit of the total for the option that was chosen last.
    Digit(usize),
    /// Sets the total of an option.
    Total(usize, usize),
}

/// The number of votes for each option.
pub(super) fn tally(votes: &[Vote], options: usize) -> Vec<usize> {
    let (mut counts, mut option, mut total) = (vec![0; options], 0, 0);
    for vote in votes {
        match *vote {
            Vote::Option(chosen) => (option, total) = (chosen, 0),
            Vote::Digit(digit) => total = (total * 10 + digit).min(MAX_TOTAL),
            Vote::Total(chosen, count) => (option, total) = (chosen, count.min(MAX_TOTAL)),
        }
        if let Some(count) = counts.get_mut(option) {
            *count = if matches!(vote, Vote::Option(_)) { *count + 1 } else { total };
        }
    }
    counts
}

/// Formats a tally as `a 3   b 12   c 1`.
pub(super) fn histogram(counts: &[usize]) -> String {
    let parts = counts.iter().enumerate().map(|(index, count)| format!("{} {count}", letter(index)));
    parts.collect::<Vec<_>>().join("   ")
}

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
            lesson.votes = on.then(|| lesson.votes.take().unwrap_or_default());
        }
    }

    pub(in crate::tui) fn poll(&self) -> Option<Poll> {
        let lesson = self.lesson.as_ref().filter(|_| !self.timeline.is_past())?;
        let flow = &lesson.presenter.guide.flow;
        let Phase::Asks(index) = flow.phase() else { return None };
        let prediction = flow.step()?.predictions.get(index)?;
        let counts = tally(lesson.votes.as_ref()?, prediction.options.len());
        let text = lesson.presenter.words().predictions.get(&prediction.id)?;
        let options = prediction.options.iter().zip(counts).enumerate().map(|(index, (option, votes))| PollOption {
            letter: letter(index),
            text: text.options.get(&option.id).map(|option| option.text.clone()).unwrap_or_default(),
            votes,
        });
        Some(Poll { question: text.ask.clone(), options: options.collect() })
    }

    pub(in crate::tui) fn set_votes(&mut self, option: usize, count: usize) {
        if self.poll().is_some_and(|poll| option < poll.options.len())
            && let Some(votes) = self.lesson.as_mut().and_then(|lesson| lesson.votes.as_mut())
        {
            votes.push(Vote::Total(option, count));
        }
    }

    /// Answers with the first of the options that have the most votes. Does nothing without votes.
    pub(in crate::tui) fn close_poll(&mut self) {
        let counts: Vec<usize> = self.poll().iter().flat_map(|poll| &poll.options).map(|option| option.votes).collect();
        let winner = counts.iter().position(|count| *count > 0 && Some(count) == counts.iter().max());
        if let Some((lesson, winner)) = self.lesson.as_mut().zip(winner) {
            let text = lesson.presenter.answer(&mut self.timeline, winner);
            lesson.votes = Some(Vec::new());
            lesson.polls.push(counts);
            lesson.pane.set_text(text);
        }
    }
}
