//! Presents a lesson to an audience: its votes, the presenter's notes, and what the forward key of a remote does.

use super::LessonPresenter;
use crate::i18n::t;
use crate::lesson::Owner;
use crate::lesson::rehearsal::Player;
use crate::lesson::suggestions::Suggestions;
use crate::lesson::way::{Outlook, Way};
use crate::lesson::{Line, Phase, seat};
use crate::session::{Entry, Input, Marker, Timeline};
use std::collections::BTreeSet;

#[derive(Clone, Debug, Default)]
pub(super) struct Classroom {
    is_presenting: bool,
    /// The questions that were passed without a vote.
    pub unvoted: BTreeSet<String>,
    solution: Option<ShownSolution>,
}

/// The commands that `solution` has shown for the state at that moment.
#[derive(Clone, Debug)]
struct ShownSolution {
    step: Option<usize>,
    /// The inputs until then. It no longer applies once any of them is undone.
    inputs: Vec<Entry>,
    lines: Vec<Line>,
}

impl LessonPresenter {
    pub(crate) fn set_presenting(&mut self, on: bool) {
        self.classroom.is_presenting = on;
    }

    /// Whether marks are of no interest. A student can present their own attempt, and must then still be warned.
    pub(crate) fn is_demonstration(&self) -> bool {
        self.classroom.is_presenting && self.owner() == Owner::Anonymous
    }

    /// Answers the current prediction with a classroom's vote and returns the next text.
    pub fn answer(&mut self, timeline: &mut Timeline, option: usize) -> String {
        self.answer = None;
        if let Some((question, _)) = self.open_question() {
            self.classroom.unvoted.remove(&question);
        }
        self.guide.answer(timeline, option, 2);
        self.render_phase(timeline, false)
    }

    /// The presenter's notes for the current step: discussion prompt, predictions with their answers, and solution.
    pub fn note(&self) -> String {
        if let Some(dialogue) = &self.incident {
            return self.answer_key_of(dialogue);
        }
        let step = self.guide.flow.step().zip(self.step()).filter(|_| self.guide.flow.phase() != Phase::Intro);
        let Some((step, step_text)) = step else { return self.lesson_text.goal.clone() };
        let fill = |line: &Line| match self.guide.flow.evaluator() {
            Some(evaluator) => line.filled(&evaluator.plain_view(evaluator.start())),
            None => line.filled_with("?"),
        };
        let note = if step_text.note.is_empty() { fill(&step_text.text) } else { step_text.note.clone() };
        let questions = match self.guide.flow.phase() {
            Phase::Prediction(index) => index..index + 1,
            _ => 0..step.predictions.len(),
        };
        let answers: String = questions.filter_map(|index| self.answer_key(index)).collect();
        let solution: String = step.solution.iter().map(|line| format!("  {}\n", fill(line))).collect();
        format!("{}{}\n\n{answers}{}\n{solution}", self.title(), self.wrapped(&note), self.message(t!(lesson_solution)))
    }

    /// The text of the open prediction, and its expected option.
    fn open_question(&self) -> Option<(String, usize)> {
        let Phase::Prediction(index) = self.guide.flow.phase() else { return None };
        let (prediction, text) = self.prediction(index)?;
        Some((text.ask.clone(), prediction.options.iter().position(|option| option.misconception.is_none())?))
    }

    /// Passes the open prediction without a vote, and returns the next text. A step cannot begin without an answer, so the
    /// expected one is recorded as a guess. It is not shown as anyone's prediction. An attempt with a student id may
    /// be graded, so it is asked the question again.
    pub(crate) fn skip_question(&mut self, timeline: &mut Timeline) -> String {
        if self.owner() == Owner::Anonymous
            && let Some((question, expected)) = self.open_question()
        {
            self.answer = None;
            self.classroom.unvoted.insert(question);
            self.guide.answer(timeline, expected, 1);
        }
        self.render_phase(timeline, false)
    }

    /// Lets Tab and the forward key type these commands.
    pub(super) fn remember_solution(&mut self, timeline: &Timeline, lines: &[Line]) {
        let switch = seat::switch_host(&self.guide, timeline, lines).and_then(|line| Line::parse(&line).ok());
        self.classroom.solution = Some(ShownSolution {
            step: self.guide.flow.step_index(),
            inputs: timeline.present().inputs().to_vec(),
            lines: switch.into_iter().chain(lines.iter().cloned()).collect(),
        });
    }

    /// The commands of the shown solution that have not been typed since.
    pub(super) fn rest_of_solution(&self, timeline: &Timeline) -> Vec<String> {
        let Some(shown) = &self.classroom.solution else { return Vec::new() };
        let inputs = timeline.present().inputs();
        if self.position() != (shown.step, Phase::Task) || !inputs.starts_with(&shown.inputs) {
            return Vec::new();
        }
        let mut rest = shown.lines.iter().peekable();
        for entry in &inputs[shown.inputs.len()..] {
            if let Input::Typed { text, .. } = &entry.input {
                rest.next_if(|line| line.matches(Marker::strip_all(text)));
            }
        }
        rest.map(|line| self.interpolate(timeline, line)).collect()
    }

    /// The line that the forward key enters: the next command, `solution` before the first of a challenge, `again` or
    /// `back` if the step cannot be completed any more, or an empty line.
    pub(crate) fn forward_line(&self, timeline: &Timeline) -> String {
        let flow = &self.guide.flow;
        if self.is_blocked() {
            return "again".into();
        }
        let Some(evaluator) = flow.evaluator() else { return String::new() };
        match flow.phase() {
            Phase::Broken => return "again".into(),
            Phase::Task => {}
            _ => return String::new(),
        }
        let suggestion = Suggestions::of(&self.guide, timeline).offer();
        if let Some(line) = suggestion.or_else(|| self.rest_of_solution(timeline).into_iter().next()) {
            return line;
        }
        let mut patient = Player::branch(&self.guide, timeline);
        patient.follow_suggestions();
        if patient.phase() == Phase::Done || evaluator.lasts_until().is_some() {
            return String::new();
        }
        match Outlook::of(&self.guide, timeline).way {
            Way::Wait | Way::Withheld => String::new(),
            Way::Commands(_) => "solution".into(),
            Way::Again(_) | Way::Unknown => "again".into(),
            Way::Back { .. } => "back".into(),
        }
    }
}
