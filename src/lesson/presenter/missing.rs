//! Describes the unmet conditions of a step in the student's language.

use super::LessonPresenter;
use super::goals::{current_value, sentence, value_goal};
use super::pane::Detail;
use crate::docker::command_named;
use crate::i18n::{Text, ToText, t};
use crate::lesson::way::Outlook;
use crate::lesson::{Phase, StepEvaluator};
use crate::predicate::UnmetCondition;
use crate::session::Timeline;

impl LessonPresenter {
    /// Responds to `goal`.
    pub(super) fn answer_goal(&mut self, timeline: &Timeline) -> String {
        let outlook = self.gives_advice().then(|| self.reconsider(timeline));
        if !self.draws_state() {
            return self.goal(timeline);
        }
        if self.has_panel() {
            self.show_goals();
            return if outlook.is_some() { self.setback_text(timeline) } else { String::new() };
        }
        let Some(outlook) = outlook else { return String::new() };
        self.set_detail(Detail::Goals);
        // The frame and the last row name the commands and the key for waiting.
        match self.setback_of(&outlook) {
            Some(setback) => self.message(setback),
            None if self.is_own_way(&outlook) => self.message(t!(lesson_todo_own_way)),
            None if outlook.waiting_helps => String::new(),
            None => self.message(t!(lesson_todo_no_waiting)),
        }
    }

    /// Lists the goals below the pane's task, unless the student has to go back.
    pub(super) fn show_progress(&mut self, timeline: &Timeline) {
        self.set_detail(if self.is_stuck(timeline) { Detail::Task } else { Detail::Progress });
    }

    /// What is left to do, as part of a response.
    pub(super) fn present_goals(&mut self, timeline: &Timeline) -> String {
        self.show_progress(timeline);
        if self.draws_state() { String::new() } else { self.todo_list(timeline) }
    }

    /// Lists the conditions that are still unmet, and says how to go on.
    pub fn goal(&self, timeline: &Timeline) -> String {
        if self.has_panel() {
            return String::new();
        }
        if let Some(dialogue) = &self.incident {
            return self.incident_goal(dialogue);
        }
        match self.guide.flow.phase() {
            Phase::Broken => return self.violation_text(timeline),
            Phase::Done => return self.completion_text(timeline),
            _ => {}
        }
        if self.guide.flow.phase() != Phase::Task {
            return format!("{}\n", self.wrapped(&self.lesson_text.goal));
        }
        if self.awaited_result(timeline).is_some() {
            return self.goals_text(timeline);
        }
        let outlook = self.known_outlook(timeline).cloned().unwrap_or_else(|| Outlook::of(&self.guide, timeline));
        let advice = match self.setback_of(&outlook) {
            Some(setback) => setback,
            None if self.is_own_way(&outlook) => t!(lesson_todo_own_way),
            None if outlook.waiting_helps => t!(lesson_todo_footer),
            None => Text::join([t!(lesson_todo_no_waiting), t!(lesson_todo_commands)], " "),
        };
        format!("{}\n{}\n", self.todo_list(timeline), self.message(advice))
    }

    /// What is left to do, even if that is only to wait.
    pub(super) fn goals_text(&self, timeline: &Timeline) -> String {
        match self.awaited_result(timeline) {
            Some(text) => format!("{}\n", self.message(text)),
            None => self.todo_list(timeline),
        }
    }

    /// Says so if the step only waits for its trials or for the end of its stability period.
    fn awaited_result(&self, timeline: &Timeline) -> Option<Text> {
        if self.guide.flow.evaluator().is_some_and(StepEvaluator::awaits_trials) {
            return Some(t!(lesson_todo_trials));
        }
        self.todo_list(timeline).is_empty().then(|| t!(lesson_todo_stable))
    }

    /// The unmet conditions as a list, followed by what the cluster is still doing. Empty if all are met.
    pub(super) fn todo_list(&self, timeline: &Timeline) -> String {
        if self.guide.flow.evaluator().is_some_and(|evaluator| evaluator.is_attached(timeline.present())) {
            return format!("{}\n", self.message(t!(lesson_todo_detach)));
        }
        if let Some(text) = self.trials_text() {
            return text;
        }
        let items: String = self.todo_items(timeline).iter().map(|item| self.item("- ", item)).collect();
        if items.is_empty() {
            return items;
        }
        let waiting = self.waiting_for(timeline).join(" ");
        let waiting = if waiting.is_empty() { waiting } else { format!("\n{}\n", self.wrapped(&waiting)) };
        let swarm = self.second_swarm(timeline).map(|text| format!("{}\n\n", self.wrapped(&text))).unwrap_or_default();
        format!("{swarm}{}\n{items}{waiting}", self.message(t!(lesson_todo)))
    }

    /// Describes each unmet condition.
    pub(super) fn todo_items(&self, timeline: &Timeline) -> Vec<String> {
        let unmet = self.guide.flow.evaluator().map(|evaluator| evaluator.lacks(timeline.present()));
        let mut items: Vec<_> =
            unmet.iter().flatten().map(|condition| self.describe_unmet(timeline, condition)).collect();
        // One suggested line can meet several conditions.
        items.dedup();
        items
    }

    /// Describes what was unmet when the step began and what is unmet now, each with whether it is met now. Open goals
    /// come first.
    pub(super) fn checklist(&self, timeline: &Timeline) -> Vec<(String, bool)> {
        let Some(evaluator) = self.guide.flow.evaluator() else {
            return Vec::new();
        };
        let mut unmet = evaluator.lacks(timeline.present());
        let mut list = Vec::new();
        for first in evaluator.lacked_at_start() {
            match unmet.iter().position(|condition| is_same(condition, &first)) {
                Some(at) => list.push((self.describe_unmet(timeline, &unmet.remove(at)), false)),
                None => list.push((self.describe_met(timeline, &first), true)),
            }
        }
        list.extend(unmet.iter().map(|condition| (self.describe_unmet(timeline, condition), false)));
        list.dedup();
        list.sort_by_key(|(_, is_met)| *is_met);
        list
    }

    /// Describes a condition that is no longer unmet, without the values that it had.
    fn describe_met(&self, timeline: &Timeline, condition: &UnmetCondition) -> String {
        let text = match condition {
            UnmetCondition::Typed { command, .. } => {
                t!(lesson_todo_run, command = self.full_command(timeline, command))
            }
            UnmetCondition::Value { of, relation, wanted, .. } => value_goal(of, *relation, &without_digests(wanted)),
            UnmetCondition::Time { wanted, .. } => t!(panel_met_wait, wanted),
            UnmetCondition::Other { .. } => return self.describe_unmet(timeline, condition),
        };
        sentence(&text.render(self.locale))
    }

    /// Describes one unmet condition.
    fn describe_unmet(&self, timeline: &Timeline, condition: &UnmetCondition) -> String {
        let was_run = |command: &str, shows: &Option<String>, well: &Option<bool>| {
            let current = self.guide.flow.evaluator();
            current.is_some_and(|evaluator| evaluator.was_typed(timeline.present(), command, shows.as_deref(), *well))
        };
        let text = match condition {
            UnmetCondition::Typed { command: words, shows, well } => {
                let command = self.full_command(timeline, words);
                match (shows, well) {
                    _ if was_run(words, shows, well) => t!(lesson_todo_repeat, command),
                    (Some(text), Some(false)) => t!(lesson_todo_error, command, text),
                    (Some(text), _) => t!(lesson_todo_output, command, text),
                    (None, Some(false)) => t!(lesson_todo_fail, command),
                    _ if was_run(words, &None, &Some(false)) => t!(lesson_todo_retry, command),
                    _ => t!(lesson_todo_run, command),
                }
            }
            UnmetCondition::Value { of, seen, relation, wanted } => {
                let goal = value_goal(of, *relation, &without_digests(wanted));
                match seen.as_deref().and_then(|seen| current_value(of, *relation, &without_digests(seen))) {
                    Some(actual) => t!(goal_with_value, goal, actual),
                    None => goal,
                }
            }
            UnmetCondition::Time { passed, wanted } => t!(lesson_todo_wait, passed, wanted),
            UnmetCondition::Other { place, shown } => {
                self.describe_part(timeline, *place).unwrap_or(shown.clone()).to_text()
            }
        };
        sentence(&text.render(self.locale))
    }

    /// Fills in an entry of `missing`. That of a trial tells what happened on its copy.
    fn describe_part(&self, timeline: &Timeline, place: usize) -> Option<String> {
        match self.guide.flow.evaluator()?.failed_trial(place) {
            Some(failure) => Some(self.headline(failure)),
            None => Some(self.interpolate(timeline, self.step()?.missing.get(place)?)),
        }
    }

    /// What to show for a check's pattern, which need not be a valid command: the step's own line if that is on the screen
    /// or says no more than the pattern, and otherwise only the command's name.
    fn full_command(&self, timeline: &Timeline, pattern: &str) -> String {
        let Some(step) = self.guide.flow.step() else { return String::new() };
        let words: Vec<String> = pattern.split_whitespace().map(str::to_owned).collect();
        let mut shown = step.suggested.iter().map(|line| self.interpolate(timeline, line));
        if !self.is_faded()
            && let Some(line) = shown.rfind(|line| has_words(line, &words))
        {
            return line;
        }
        if step.solution.iter().any(|line| self.interpolate(timeline, line) == pattern) {
            return pattern.to_owned();
        }
        let length = match words.split_first() {
            Some((program, rest)) if program == "docker" => 1 + command_named(rest).map_or(0, |(_, length)| length),
            _ => words.len().min(1),
        };
        format!("{} ...", words[..length].join(" "))
    }
}

/// Whether a single line starts with the first of `wanted`, and has the others in order.
fn has_words(line: &str, wanted: &[String]) -> bool {
    let mut words = line.split_whitespace();
    let mut wanted = wanted.iter().map(String::as_str);
    !line.contains('\n') && words.next() == wanted.next() && wanted.all(|wanted| words.any(|word| word == wanted))
}

/// Whether two results are about the same part of a check.
fn is_same(a: &UnmetCondition, b: &UnmetCondition) -> bool {
    use UnmetCondition::{Other, Time, Typed, Value};
    match (a, b) {
        (Typed { command, .. }, Typed { command: other, .. }) => command == other,
        (Value { of, relation, .. }, Value { of: other, relation: its, .. }) => (of, relation) == (other, its),
        (Time { .. }, Time { .. }) => true,
        (Other { place, .. }, Other { place: other, .. }) => place == other,
        _ => false,
    }
}

/// Removes `@sha256:...` from image references.
fn without_digests(text: &str) -> String {
    let mut parts = text.split("@sha256:");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + part.trim_start_matches(|c: char| c.is_ascii_hexdigit()))
}
