//! Asks prediction questions, reads the answers and explains the results.

use super::{LessonPresenter, letter};
use crate::i18n::{Text, t};
use crate::lesson::grade::personal_seed;
use crate::lesson::input::option_index;
use crate::lesson::{OptionText, Owner, Phase, Prediction, PredictionText};
use crate::session::Timeline;

impl LessonPresenter {
    pub(super) fn prediction(&self, index: usize) -> Option<(&Prediction, &PredictionText)> {
        let prediction = self.guide.flow.step()?.predictions.get(index)?;
        Some((prediction, self.lesson_text.predictions.get(&prediction.id)?))
    }

    /// Declares that a person reads each question before answering, so that letters can follow the order on screen.
    pub fn interactive(&mut self) {
        self.interactive = true;
    }

    /// The letter and index of each option, in the order shown. A student with an id has their own order. A script cannot see
    /// that order, so it finds each option under the letter of its position in `lesson.toml`.
    pub(crate) fn choices(&self, prediction: &Prediction) -> Vec<(char, usize)> {
        let mut order: Vec<usize> = (0..prediction.options.len()).collect();
        if let Owner::Practising(student) | Owner::Graded(student) = self.owner() {
            let question = format!("{student} {} {}", prediction.id, self.guide.flow.lesson.id);
            order.sort_by_key(|index| personal_seed(&prediction.options[*index].id, &question));
        }
        let follows_screen = self.live || self.interactive;
        let label = |(position, index)| (letter(if follows_screen { position } else { index }), index);
        order.into_iter().enumerate().map(label).collect()
    }

    /// The correct option of one of the step's predictions. `None` until the step is done, and if the experiment did not
    /// take place.
    pub(crate) fn correct_option(&self, index: usize) -> Option<usize> {
        let flow = &self.guide.flow;
        if flow.phase() != Phase::Done {
            return None;
        }
        let outcome = flow.evaluator()?.resolved.get(index)?.as_ref()?;
        flow.step()?.predictions.get(index)?.took_place(outcome).then(|| outcome.right[0])
    }

    /// Handles an option letter or a confidence level. Returns `None` for any other input.
    pub(super) fn handle_answer(&mut self, timeline: &mut Timeline, index: usize, typed: &str) -> Option<String> {
        let option = match (self.answer, typed.as_bytes()) {
            (Some(option), [] | [b'1'..=b'3']) => {
                self.answer = None;
                self.guide.answer(timeline, option, typed.parse().unwrap_or(2));
                return Some(self.render_phase(timeline, false));
            }
            // A mistyped confidence level keeps the chosen option.
            (Some(option), [b'0'..=b'9']) => option,
            _ => {
                let typed = letter(option_index(typed)?);
                self.choices(self.prediction(index)?.0).into_iter().find(|(letter, _)| *letter == typed)?.1
            }
        };
        let question = self.confidence_question(index, option)?;
        self.answer = Some(option);
        Some(question)
    }

    fn confidence_question(&self, index: usize, option: usize) -> Option<String> {
        let (prediction, prediction_text) = self.prediction(index)?;
        let chosen = prediction_text.options.get(&prediction.options.get(option)?.id)?;
        let chosen = self.labelled(t!(lesson_prediction), &chosen.text);
        Some(format!("{chosen}\n{}\n", self.message(t!(lesson_confidence))))
    }

    /// The question with the chosen option, while that waits for its confidence level.
    pub(super) fn pending_answer(&self, index: usize) -> Option<String> {
        let confidence = self.confidence_question(index, self.answer?)?;
        Some(format!("{}\n\n{confidence}", self.wrapped(&self.prediction(index)?.1.ask)))
    }

    /// Responds to a command that must wait for the prediction, or for its confidence level.
    pub(super) fn answer_first(&mut self, timeline: &Timeline) -> String {
        match self.answer {
            Some(_) if self.draws_state() => format!("{}\n", self.message(t!(lesson_confidence_first))),
            Some(_) => {
                format!("{}\n", self.message(Text::join([t!(lesson_confidence_first), t!(lesson_confidence)], " ")))
            }
            None => format!("{}\n\n{}", self.message(t!(lesson_predict_first)), self.repeat_step(timeline)),
        }
    }

    /// Whether a line of the lesson's text labels a correct or an incorrect prediction.
    pub(crate) fn verdict_of(&self, line: &str) -> Option<bool> {
        let labels = [(t!(lesson_prediction_correct), true), (t!(lesson_prediction_incorrect), false)];
        let starts_with = |label: &Text| line.trim_start().starts_with(&label.render(self.locale));
        labels.into_iter().find(|(label, _)| starts_with(label)).map(|(_, is_correct)| is_correct)
    }

    /// The question, its options and how to answer.
    pub(super) fn question(&self, index: usize) -> String {
        let question =
            self.prediction(index).map(|(prediction, prediction_text)| self.options(prediction, prediction_text));
        let notice = self.grading_notice().map(|notice| format!("{}\n", self.message(notice)));
        notice.unwrap_or_default() + &question.unwrap_or_default() + &self.plain_footer(t!(lesson_choose))
    }

    /// Says that the open prediction is graded, if it is.
    pub(super) fn grading_notice(&self) -> Option<Text> {
        let prediction = self.guide.flow.open_prediction().filter(|prediction| prediction.is_graded)?;
        let is_answered = self.guide.flow.first_answers.contains_key(&prediction.id);
        Some(if is_answered { t!(lesson_prediction_answered) } else { t!(lesson_prediction_graded) })
    }

    fn options(&self, prediction: &Prediction, prediction_text: &PredictionText) -> String {
        let mut text = format!("{}\n\n", self.wrapped(&prediction_text.ask));
        for (letter, index) in self.choices(prediction) {
            let label =
                prediction_text.options.get(&prediction.options[index].id).map_or("", |option| option.text.as_str());
            text += &self.item(&format!("  {letter}  "), label);
        }
        text
    }

    /// The question with its expected answer, which is the only option without a misconception.
    pub(super) fn answer_key(&self, index: usize) -> Option<String> {
        let (prediction, prediction_text) = self.prediction(index)?;
        let correct = prediction.options.iter().position(|option| option.misconception.is_none())?;
        let explanation = &prediction_text.options.get(&prediction.options[correct].id)?.why;
        let (letter, _) = self.choices(prediction).into_iter().find(|(_, index)| *index == correct)?;
        let answer = self.message(t!(lesson_answer, letter, explanation));
        Some(format!("{}\n{answer}\n\n", self.options(prediction, prediction_text)))
    }

    /// The actual result, and then the chosen option if it differs. Each explanation follows the option that it is about.
    pub(super) fn outcome(&self, prediction_text: &PredictionText, chosen: &str, actual: Option<&str>) -> String {
        let explained = |label: Text, id: &str| match prediction_text.options.get(id) {
            Some(OptionText { text, why }) => format!("{}{}\n", self.labelled(label, text), self.wrapped(why)),
            None => String::new(),
        };
        let is_unvoted = self.classroom.unvoted.contains(&prediction_text.ask);
        let feedback = match actual {
            Some(actual) if is_unvoted => explained(t!(lesson_result), actual),
            None if is_unvoted => return String::new(),
            Some(actual) if actual == chosen => explained(t!(lesson_prediction_correct), chosen),
            Some(actual) => {
                explained(t!(lesson_result), actual) + "\n" + &explained(t!(lesson_prediction_incorrect), chosen)
            }
            None => {
                let chosen = prediction_text.options.get(chosen).map_or("", |option| option.text.as_str());
                format!("{}{}\n", self.labelled(t!(lesson_prediction), chosen), self.message(t!(lesson_not_scored)))
            }
        };
        // The question is repeated only to tell several predictions apart.
        if self.guide.flow.step().is_some_and(|step| step.predictions.len() > 1) {
            return format!("\n{}\n{feedback}", self.wrapped(&prediction_text.ask));
        }
        format!("\n{feedback}")
    }

    fn labelled(&self, label: Text, text: &str) -> String {
        self.item("  ", &format!("{}: {text}", label.render(self.locale)))
    }
}
