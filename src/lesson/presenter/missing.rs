//! Describes the unmet conditions of a step in the student's language.

use super::LessonPresenter;
use super::goals::{current_value, sentence, value_goal};
use crate::i18n::{ToText, t};
use crate::lesson::Phase;
use crate::predicate::UnmetCondition;
use crate::session::Timeline;

impl LessonPresenter {
    /// Lists the conditions that are still unmet.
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
        if self.guide.flow.phase() != Phase::Works {
            return format!("{}\n", self.wrapped(&self.lesson_text.goal));
        }
        match self.todo_list(timeline) {
            list if list.is_empty() => format!("{}\n", self.message(t!(lesson_todo_stable))),
            list => format!("{list}\n{}\n", self.message(t!(lesson_todo_footer))),
        }
    }

    /// The unmet conditions as a list, followed by what the cluster is still doing. Empty if all are met.
    pub(super) fn todo_list(&self, timeline: &Timeline) -> String {
        if self.has_panel() {
            return String::new();
        }
        if self.guide.flow.evaluator().is_some_and(|evaluator| evaluator.is_attached(timeline.present())) {
            return format!("{}\n", self.message(t!(lesson_todo_detach)));
        }
        let items: String = self.todo_items(timeline).iter().map(|item| self.item("- ", item)).collect();
        if items.is_empty() {
            return items;
        }
        let waiting = self.waiting_for(timeline).join(" ");
        let waiting = if waiting.is_empty() { waiting } else { format!("\n{}\n", self.wrapped(&waiting)) };
        let swarm = self.second_swarm(timeline).map(|text| format!("{}\n\n", self.wrapped(&text))).unwrap_or_default();
        format!("{swarm}{}\n{items}{waiting}", t!(lesson_todo).render(self.locale))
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

    /// Describes what was unmet when the step began and what is unmet now, each with whether it is met now.
    pub(super) fn checklist(&self, timeline: &Timeline) -> Vec<(String, bool)> {
        let Some((step, evaluator)) = self.guide.flow.step().zip(self.guide.flow.evaluator()) else {
            return Vec::new();
        };
        let mut unmet = evaluator.lacks(timeline.present());
        let mut list = Vec::new();
        for first in step.check.lacks(&evaluator.plain_view(evaluator.start()), step.challenge) {
            match unmet.iter().position(|condition| is_same(condition, &first)) {
                Some(at) => list.push((self.describe_unmet(timeline, &unmet.remove(at)), false)),
                None => list.push((self.describe_met(timeline, &first), true)),
            }
        }
        list.extend(unmet.iter().map(|condition| (self.describe_unmet(timeline, condition), false)));
        list.dedup();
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
            UnmetCondition::Other { place, shown } => match self.step().and_then(|step| step.missing.get(*place)) {
                Some(description) => self.interpolate(timeline, description).to_text(),
                None => shown.to_text(),
            },
        };
        sentence(&text.render(self.locale))
    }

    /// The suggested line that runs `command`, which a check gives only in part. If none is shown, `command` itself.
    fn full_command(&self, timeline: &Timeline, command: &str) -> String {
        if self.is_faded() {
            return command.to_owned();
        }
        let lines = self.guide.flow.step().into_iter().flat_map(|step| &step.suggested);
        let mut lines = lines.map(|line| self.interpolate(timeline, line)).filter(|line| !line.contains('\n'));
        let runs = |line: &String| {
            let (mut words, mut wanted) = (line.split_whitespace(), command.split_whitespace());
            words.next() == wanted.next() && wanted.all(|wanted| words.any(|word| word == wanted))
        };
        lines.rfind(runs).unwrap_or_else(|| command.to_owned())
    }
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
