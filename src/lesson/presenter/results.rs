//! Shows how a step ended, and the help on the way there: hints and the solution.

use super::{LessonPresenter, outcomes};
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::lesson::Guidance;
use crate::lesson::keep::Keep;
use crate::lesson::rehearsal::Player;
use crate::lesson::way::{Outlook, Way};
use crate::lesson::{Line, Phase, answer};
use crate::session::Timeline;

impl LessonPresenter {
    /// What a step that shows no commands says about getting them.
    pub(super) fn remark_on_help(&self) -> Option<Text> {
        let Some(notice) = self.challenge_notice() else { return self.is_faded().then(|| t!(lesson_recall)) };
        Some(Text::join([notice].into_iter().chain(self.hint_warning()), " "))
    }

    /// Says that the current step is a challenge, if it is one.
    pub(super) fn challenge_notice(&self) -> Option<Text> {
        if self.guide.flow.step()?.withholds_solution() {
            return Some(t!(lesson_solution_withheld));
        }
        let notice = if self.is_demonstration() { t!(lesson_challenge_presented) } else { t!(lesson_challenge) };
        self.guide.flow.step()?.challenge.then_some(notice)
    }

    /// The first line of a challenge's prediction or event.
    pub(super) fn challenge_line(&self) -> String {
        self.challenge_notice().map(|notice| format!("{}\n", self.message(notice))).unwrap_or_default()
    }

    /// What the step in progress must preserve.
    fn rules(&self) -> Option<Text> {
        let flow = &self.guide.flow;
        if flow.phase() != Phase::Task {
            return None;
        }
        Keep::of_rule(flow.step()?.rules.last()?)?.describe(flow.evaluator()?.baseline())
    }

    pub(super) fn rules_paragraph(&self) -> String {
        self.rules().map(|rules| format!("{}\n", self.message(rules))).unwrap_or_default()
    }

    /// A warning if the next hint is the first to show the answer to a challenge.
    pub(super) fn hint_warning(&self) -> Option<Text> {
        let flow = &self.guide.flow;
        let hint = self.step()?.hints.get(flow.record()?.hints)?;
        let is_first = !flow.was_answer_shown(flow.step_index()?);
        (is_first && answer::is_in(&hint.filled_with("x"), flow.step()?)).then(|| t!(lesson_hint_has_answer))
    }

    fn hint_text(&self, timeline: &Timeline, index: usize) -> Option<String> {
        let hints = &self.step()?.hints;
        let hint = self.interpolate(timeline, hints.get(index)?);
        let head = t!(lesson_hint, number = index + 1, count = hints.len()).render(self.locale);
        Some(self.wrapped(&format!("{head}: {hint}")))
    }

    /// The hints that have been opened in this step, for a reader who cannot scroll back to them.
    pub(super) fn opened_hints_text(&self, timeline: &Timeline) -> String {
        let hints = (0..self.opened_hint_count()).map_while(|index| self.hint_text(timeline, index));
        Vec::from_iter(hints).join("\n\n")
    }

    pub(super) fn hint(&mut self, timeline: &mut Timeline) -> String {
        let hint = match self.hint_text(timeline, self.opened_hint_count()) {
            Some(text) => {
                if self.hint_warning().is_some()
                    && let Some(step) = self.guide.flow.step().cloned()
                {
                    self.guide.show_answer(timeline, &step.id);
                }
                self.guide.hint(timeline);
                match self.hint_warning() {
                    Some(warning) => format!("{text}\n{}", self.message(warning)),
                    None => text,
                }
            }
            None if self.guide.flow.step().is_some_and(|step| step.withholds_solution()) => {
                self.message(t!(lesson_no_more_help))
            }
            None if self.guide.flow.is_in_challenge() => self.message(t!(lesson_no_hint_in_challenge)),
            None => self.message(t!(lesson_no_hint)),
        };
        format!("{hint}\n")
    }

    /// Shows the commands that complete the step from the current state, or says how far the student must go back.
    /// Only commands count as help.
    pub(super) fn solution(&mut self, timeline: &mut Timeline) -> String {
        let Some(step) = self.guide.flow.step().cloned() else { return String::new() };
        if step.withholds_solution() {
            return format!("{}\n", self.message(t!(lesson_solution_withheld)));
        }
        let is_free = matches!(self.guidance(), Some(Guidance::New | Guidance::Faded));
        let (head, commands) = match self.guide.flow.phase() {
            Phase::Task | Phase::Broken => match self.reconsider(timeline) {
                Outlook { way: Way::Commands(lines), .. } => {
                    self.remember_solution(timeline, &lines);
                    if self.has_pane() {
                        // The pane lists the remembered commands.
                        (Text::default(), String::new())
                    } else {
                        (t!(lesson_solution), self.commands(timeline, &lines))
                    }
                }
                // A challenge's answer stays hidden until it can be used.
                Outlook { way: Way::Again(lines), .. } if !step.challenge || self.is_demonstration() => {
                    (t!(lesson_solution_again), self.commands_after_restart(timeline, &lines))
                }
                _ if self.guide.flow.phase() == Phase::Broken => {
                    return format!("{}\n", self.message(self.failure_heading(timeline)));
                }
                outlook if self.is_own_way(&outlook) => {
                    return format!("{}\n", self.message(t!(lesson_solution_from_start)));
                }
                outlook => {
                    let advice = self.setback_of(&outlook).unwrap_or_else(|| t!(lesson_solution_wait));
                    return format!("{}\n", self.message(advice));
                }
            },
            // After the step is done, the solution is shown as an alternative.
            _ => (t!(lesson_solution), self.commands(timeline, &step.solution)),
        };
        if is_free || self.guide.flow.phase() == Phase::Done {
            return format!("{}\n{commands}", self.message(head));
        }
        self.guide.solution(timeline);
        let head = if self.is_demonstration() { head } else { Text::join([t!(lesson_now_assisted), head], " ") };
        format!("{}\n{commands}", self.message(head))
    }

    fn commands_after_restart(&self, timeline: &Timeline, lines: &[Line]) -> String {
        let Some(player) = Player::restarted(&self.guide, timeline) else { return String::new() };
        Self { guide: player.guide, ..self.clone() }.commands(&player.timeline, lines)
    }

    /// Says that the attempt failed, and names what was lost or the rule that was violated.
    pub(super) fn violation_text(&self, timeline: &Timeline) -> String {
        let mut text = format!("{}\n", self.message(self.failure_heading(timeline)));
        if let Some((at, reason)) = self.violation(timeline) {
            text += &self.item("  ", &format!("{}: {reason}", at.in_whole_seconds()));
        }
        text
    }

    /// When the current step failed, and why.
    pub(in crate::lesson) fn violation(&self, timeline: &Timeline) -> Option<(Time, String)> {
        let evaluator = self.guide.flow.evaluator()?;
        let (at, rule, observed) = evaluator.broken.as_ref()?;
        let mut reasons: Vec<String> = evaluator.losses().iter().map(|loss| loss.render(self.locale)).collect();
        if reasons.is_empty() {
            let message = self.step().and_then(|step| step.broken.get(*rule).or(step.broken.first()));
            let message = message.map(|message| self.guide.result_text(timeline, message));
            reasons.push(message.filter(|message| !message.is_empty()).unwrap_or_else(|| observed.clone()));
        }
        Some((*at, reasons.join(" ")))
    }

    /// The explanation of a completed step, with the values that it had on completion. If a prediction came out otherwise
    /// than the author expected, the explanation would be false, so the student is told that instead.
    pub(super) fn done_text(&self, timeline: &Timeline) -> String {
        let flow = &self.guide.flow;
        let (Some(step), Some(text), Some(evaluator)) = (flow.step(), self.step(), flow.evaluator()) else {
            return String::new();
        };
        let is_unforeseen = step.predictions.iter().zip(&evaluator.resolved).any(|(prediction, outcome)| {
            outcome.as_ref().is_some_and(|outcome| match outcome.right.is_empty() {
                true => !text.done.has_values(),
                false => !prediction.took_place(outcome),
            })
        });
        if is_unforeseen {
            t!(lesson_done_differently).render(self.locale)
        } else {
            self.guide.result_text(timeline, &text.done)
        }
    }

    /// The completion text and the results of the predictions.
    pub(super) fn completion_text(&self, timeline: &Timeline) -> String {
        let done = format!("{} {}", t!(lesson_done).render(self.locale), self.done_text(timeline));
        let mut text = format!("{}\n", self.wrapped(&done));
        text.extend(
            outcomes(&self.guide.flow, &self.lesson_text)
                .map(|(prediction, chosen, right)| self.outcome(&prediction, chosen, right)),
        );
        match self.spoil_warning(timeline) {
            // The pane is read from its first page, and plain text from its end.
            Some(warning) if self.live => format!("{}\n\n{text}", self.message(warning)),
            Some(warning) => format!("{text}\n{}\n", self.message(warning)),
            None => text + &self.plain_footer(t!(lesson_continue)),
        }
    }
}
