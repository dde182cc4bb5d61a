//! Describes the unmet conditions of a step in the student's language.

use super::LessonPresenter;
use crate::i18n::{Text, ToText, t};
use crate::lesson::Phase;
use crate::lesson::evaluation::StepView;
use crate::predicate::{Relation, UnmetCondition};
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
        format!("{}\n{items}{waiting}", t!(lesson_todo).render(self.locale))
    }

    /// Describes each unmet condition.
    pub(super) fn todo_items(&self, timeline: &Timeline) -> Vec<String> {
        let unmet = self.guide.flow.evaluator().map(|evaluator| evaluator.lacks(timeline.present()));
        unmet.iter().flatten().map(|condition| self.describe_unmet(timeline, condition)).collect()
    }

    /// Describes what was unmet when the step began and what is unmet now, each with whether it is met now.
    pub(super) fn checklist(&self, timeline: &Timeline) -> Vec<(String, bool)> {
        let Some((step, evaluator)) = self.guide.flow.step().zip(self.guide.flow.evaluator()) else {
            return Vec::new();
        };
        let mut unmet = evaluator.lacks(timeline.present());
        let mut list = Vec::new();
        for first in step.check.lacks(&StepView::new(evaluator.start(), evaluator.start()), step.challenge) {
            match unmet.iter().position(|condition| is_same(condition, &first)) {
                Some(at) => list.push((self.describe_unmet(timeline, &unmet.remove(at)), false)),
                None => list.push((self.describe_met(timeline, &first), true)),
            }
        }
        list.extend(unmet.iter().map(|condition| (self.describe_unmet(timeline, condition), false)));
        list
    }

    /// Describes a condition that is no longer unmet, without the values that it had.
    fn describe_met(&self, timeline: &Timeline, condition: &UnmetCondition) -> String {
        let text = match condition {
            UnmetCondition::Typed { command, .. } => t!(lesson_todo_run, command),
            UnmetCondition::Value { of, relation, wanted, .. } => {
                t!(
                    panel_met_value,
                    subject = subject(of),
                    requirement = requirement(*relation, &without_digests(wanted))
                )
            }
            UnmetCondition::Time { wanted, .. } => t!(panel_met_wait, wanted),
            UnmetCondition::Other { .. } => return self.describe_unmet(timeline, condition),
        };
        text.render(self.locale)
    }

    /// Describes one unmet condition.
    fn describe_unmet(&self, timeline: &Timeline, condition: &UnmetCondition) -> String {
        let was_run = |command: &str, shows: &Option<String>, well: &Option<bool>| {
            let current = self.guide.flow.evaluator();
            current.is_some_and(|evaluator| evaluator.was_typed(timeline.present(), command, shows.as_deref(), *well))
        };
        let text = match condition {
            UnmetCondition::Typed { command, shows, well } if was_run(command, shows, well) => {
                t!(lesson_todo_repeat, command)
            }
            UnmetCondition::Typed { command, shows: Some(text), well: Some(false) } => {
                t!(lesson_todo_error, command, text)
            }
            UnmetCondition::Typed { command, shows: Some(text), .. } => t!(lesson_todo_output, command, text),
            UnmetCondition::Typed { command, well: Some(false), .. } => t!(lesson_todo_fail, command),
            UnmetCondition::Typed { command, .. } if was_run(command, &None, &Some(false)) => {
                t!(lesson_todo_retry, command)
            }
            UnmetCondition::Typed { command, .. } => t!(lesson_todo_run, command),
            UnmetCondition::Value { of, seen, relation, wanted } => {
                let actual = seen.as_deref().map(without_digests).filter(|seen| !seen.is_empty());
                let actual = actual.map_or_else(|| t!(lesson_no_value), Text::Verbatim);
                let requirement = requirement(*relation, &without_digests(wanted));
                t!(lesson_todo_value, subject = subject(of), requirement, actual)
            }
            UnmetCondition::Time { passed, wanted } => t!(lesson_todo_wait, passed, wanted),
            UnmetCondition::Other { place, shown } => match self.step().and_then(|step| step.missing.get(*place)) {
                Some(description) => self.interpolate(timeline, description).to_text(),
                None => shown.to_text(),
            },
        };
        text.render(self.locale)
    }

    /// A command that was run too early and must be repeated.
    pub(super) fn command_to_repeat(&self, timeline: &Timeline) -> Option<String> {
        let (evaluator, session) = (self.guide.flow.evaluator()?, timeline.present());
        evaluator.lacks(session).into_iter().find_map(|condition| match condition {
            UnmetCondition::Typed { command, shows, well } => {
                evaluator.was_typed(session, &command, shows.as_deref(), well).then_some(command)
            }
            _ => None,
        })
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

fn requirement(relation: Relation, value: &str) -> Text {
    match relation {
        Relation::Is => t!(lesson_must_equal, value),
        Relation::Not => t!(lesson_must_differ, value),
        Relation::Any => t!(lesson_must_exist),
        Relation::More => t!(lesson_must_exceed, value),
        Relation::AtLeast => t!(lesson_must_be_at_least, value),
        Relation::AtMost => t!(lesson_must_be_at_most, value),
        Relation::Holds => t!(lesson_must_contain, value),
        Relation::Nothing => t!(lesson_must_be_empty),
    }
}

/// Labels an object's field, given as `web replicas`.
fn subject(path: &str) -> Text {
    let Some((name, field)) = path.split_once(' ') else { return path.to_text() };
    match field_labels().into_iter().find(|(key, _)| *key == field) {
        Some((_, label)) if name == "raft" => label,
        Some((_, label)) => Text::join([name.to_text(), label], ", "),
        None => path.to_text(),
    }
}

/// The condition fields that have a translated label.
pub(crate) fn field_labels() -> Vec<(&'static str, Text)> {
    vec![
        ("availability", t!(lesson_field_availability)),
        ("commit", t!(lesson_field_commit)),
        ("constraints", t!(lesson_field_constraints)),
        ("driver", t!(lesson_field_driver)),
        ("image", t!(lesson_field_image)),
        ("leader", t!(lesson_field_leader)),
        ("members", t!(lesson_field_members)),
        ("mode", t!(lesson_field_mode)),
        ("quorum", t!(lesson_field_quorum)),
        ("reachability", t!(lesson_field_reachability)),
        ("replicas", t!(lesson_field_replicas)),
        ("running", t!(lesson_field_running)),
        ("spread", t!(lesson_field_spread)),
        ("status", t!(lesson_field_status)),
        ("term", t!(lesson_field_term)),
        ("update state", t!(lesson_field_update_state)),
        ("vip", t!(lesson_field_vip)),
    ]
}

/// Removes `@sha256:...` from image references.
fn without_digests(text: &str) -> String {
    let mut parts = text.split("@sha256:");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| text + part.trim_start_matches(|c: char| c.is_ascii_hexdigit()))
}
