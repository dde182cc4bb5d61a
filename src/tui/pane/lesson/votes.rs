//! Counts an audience's votes on a prediction.

use super::{LessonPane, Request, Response};
use crate::i18n::{Text, t};
use crate::lesson::{Phase, letter, option_index};
use crate::session::Timeline;
use crate::tui::input::{KeyCode, KeyEvent, KeyModifiers};

/// The presenter's notes are shown in another terminal, which is taken to have 80 columns.
const NOTE_WIDTH: usize = 78;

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

/// The final votes on a prediction, with the indexes of its step and of the prediction.
#[derive(Clone, Debug)]
pub(super) struct ClosedPoll {
    step: usize,
    prediction: usize,
    counts: Vec<usize>,
}

/// The first of the options that have the most votes. `None` without votes.
fn winner(counts: &[usize]) -> Option<usize> {
    counts.iter().position(|count| *count > 0 && Some(count) == counts.iter().max())
}

/// The number of votes for each option.
fn tally(votes: &[Vote], options: usize) -> Vec<usize> {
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
fn histogram(counts: &[usize]) -> String {
    let parts = counts.iter().enumerate().map(|(index, count)| format!("{} {count}", letter(index)));
    parts.collect::<Vec<_>>().join("   ")
}

impl LessonPane {
    /// Starts or stops counting votes.
    pub fn set_presenting(&mut self, on: bool) {
        self.presenter.set_presenting(on);
        self.votes = on.then(|| self.votes.take().unwrap_or_default());
    }

    /// The votes for each option, while a question is open to the audience.
    pub fn vote_counts(&self) -> Option<Vec<usize>> {
        if self.is_on_detour || self.presenter.is_blocked() {
            return None;
        }
        let flow = &self.presenter.guide.flow;
        let Phase::Prediction(index) = flow.phase() else { return None };
        Some(tally(self.votes.as_ref()?, flow.step()?.predictions.get(index)?.options.len()))
    }

    /// Handles a key that counts a vote or closes the poll.
    pub(super) fn vote(&mut self, key: &KeyEvent) -> Response<Request> {
        let Some(counts) = self.vote_counts() else { return Response::Ignored };
        let votes = self.votes.get_or_insert_default();
        match key.code {
            KeyCode::Char(_) if key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) => {
                return Response::Ignored;
            }
            KeyCode::Char(digit @ '0'..='9') if !votes.is_empty() => {
                votes.push(Vote::Digit(digit as usize - '0' as usize))
            }
            KeyCode::Char(typed) => match option_index(&typed.to_string()) {
                Some(option) if option < counts.len() => votes.push(Vote::Option(option)),
                _ => return Response::Ignored,
            },
            KeyCode::Backspace => _ = votes.pop(),
            KeyCode::Enter | KeyCode::PageDown if counts.iter().any(|count| *count > 0) => {
                return Response::Request(Request::ClosePoll);
            }
            KeyCode::PageDown => return Response::Request(Request::Forward),
            _ => return Response::Ignored,
        }
        self.tally_line().map_or(Response::Handled, |line| Response::Request(Request::Say(line)))
    }

    /// The status line of an open poll.
    pub fn tally_line(&self) -> Option<String> {
        let counts = t!(lesson_votes, tally = histogram(&self.vote_counts()?));
        Some(Text::join([counts, t!(lesson_vote_keys)], "   ").render(self.presenter.locale()))
    }

    /// Takes back the last votes if they were the first letters of a command, as in `curl`. Returns the whole word.
    pub fn reclaim_letters(&mut self, rest: &str, is_command: fn(&str) -> bool) -> Option<String> {
        self.vote_counts()?;
        let votes = self.votes.as_mut()?;
        let mut word = rest.to_owned();
        let mut kept = votes.len();
        while !is_command(&word) {
            kept = kept.checked_sub(1)?;
            let Vote::Option(option) = votes[kept] else { return None };
            word.insert(0, letter(option));
        }
        votes.truncate(kept);
        Some(word)
    }

    /// Sets the total of an option of the open question.
    pub fn set_votes(&mut self, timeline: &Timeline, option: usize, count: usize) {
        if !timeline.is_past() && self.vote_counts().is_some_and(|counts| option < counts.len()) {
            self.votes.get_or_insert_default().push(Vote::Total(option, count));
        }
    }

    /// Answers with the first of the options that have the most votes. Does nothing without votes.
    pub fn close_poll(&mut self, timeline: &mut Timeline) {
        let counts = self.vote_counts().unwrap_or_default();
        let flow = &self.presenter.guide.flow;
        if let (Some(step), Phase::Prediction(prediction)) = (flow.step_index(), flow.phase())
            && let Some(winner) = winner(&counts)
            && !timeline.is_past()
        {
            self.answer(timeline, winner);
            self.votes = Some(Vec::new());
            self.polls.retain(|poll| (poll.step, poll.prediction) != (step, prediction));
            self.polls.push(ClosedPoll { step, prediction, counts });
        }
    }

    /// Closes the poll or, without votes, goes on without a prediction.
    pub fn pass_question(&mut self, timeline: &mut Timeline) {
        if self.vote_counts().is_some_and(|counts| winner(&counts).is_some()) {
            return self.close_poll(timeline);
        }
        let text = self.presenter.skip_question(timeline);
        self.reply(text, timeline);
    }

    /// The indexes of the current step's predictions whose answer is that of their vote, with the votes for each option.
    pub fn closed_polls(&self) -> impl Iterator<Item = (usize, &[usize])> {
        let flow = &self.presenter.guide.flow;
        self.polls.iter().filter_map(|poll| {
            let answer = flow.record()?.answers.get(poll.prediction)?.as_ref()?;
            let stands = flow.step_index() == Some(poll.step) && winner(&poll.counts) == Some(answer.option);
            stands.then_some((poll.prediction, poll.counts.as_slice()))
        })
    }

    /// A line for each closed poll of the current step.
    pub(super) fn poll_lines(&self) -> Vec<Text> {
        self.closed_polls().map(|(_, counts)| t!(lesson_votes, tally = histogram(counts))).collect()
    }

    /// The presenter's notes with the current votes; `None` unless the lesson is being presented.
    pub fn note(&self) -> Option<String> {
        self.votes.as_ref()?;
        let mut lines = self.poll_lines();
        if let Some(counts) = self.vote_counts() {
            lines.extend([t!(lesson_votes, tally = histogram(&counts)), t!(lesson_vote_help)]);
        }
        let mut presenter = self.presenter.clone();
        presenter.resize(NOTE_WIDTH);
        Some(format!("{}\n{}\n", presenter.note(), Text::join(lines, "\n").render(presenter.locale())))
    }
}
