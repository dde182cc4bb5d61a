//! The debrief of a submitted incident, and the answer key for a presenter.

use super::Dialogue;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::lesson::LessonPresenter;
use crate::lesson::incident::{Damage, HEALTHY_MARK, HINT_COST, Part, Score, Target, Unmet};

fn whole_seconds(duration: Duration) -> Duration {
    Duration::from_secs(duration.as_secs())
}

fn fraction(part: Part) -> String {
    format!("{}/{}", part.points, part.most)
}

/// Everything that counts as collateral damage.
fn damage_items(score: &Score) -> Text {
    let describe = |damage: &Damage| match damage {
        Damage::Service(name) => t!(incident_damage_service, name),
        Damage::Node(name) => t!(incident_damage_node, name),
    };
    let needless = (score.needless.len() > score.named.1 as usize).then(|| {
        let names: Vec<&str> = score.needless.iter().map(Target::name).collect();
        t!(incident_damage_needless, names = names.join(", "))
    });
    let (made, free) = score.updates;
    let updates = (made > free).then(|| t!(incident_damage_changes, made, free));
    let items: Vec<Text> = needless.into_iter().chain(score.damage.iter().map(describe)).chain(updates).collect();
    if items.is_empty() { t!(incident_damage_none) } else { Text::join(items, "; ") }
}

impl LessonPresenter {
    pub(super) fn debrief(&self, dialogue: &Dialogue, score: &Score) -> String {
        let (points, most) = score.total();
        let head = if score.passed() { t!(incident_passed, points, most) } else { t!(incident_failed, points, most) };
        let lines: String = self.score_lines(dialogue, score).iter().map(|line| self.item("- ", line)).collect();
        let replay = self.line(t!(incident_replay, mark = HEALTHY_MARK, reported = dialogue.tracker.reported()));
        let (head, key, submission) = (self.line(head), self.answer_key_of(dialogue), self.submission_text());
        // A pane shows the start of a long text, and a scrolling terminal its end.
        match submission.trim_end() {
            last if !self.live && !last.is_empty() => format!("{head}{lines}\n{key}{replay}\n{last}\n"),
            _ => format!("{head}{lines}\n{submission}{key}{replay}"),
        }
    }

    fn score_lines(&self, dialogue: &Dialogue, score: &Score) -> Vec<String> {
        let diagnosis = fraction(score.diagnosis());
        let named = dialogue.tracker.diagnosis.iter().map(|id| dialogue.label(id, self.locale));
        let named = if score.named.0 == score.named.1 || dialogue.tracker.diagnosis.is_empty() {
            Text::default()
        } else {
            t!(incident_score_named, named = Text::join(named, "; "))
        };
        let diagnosis = t!(incident_score_diagnosis, points = diagnosis, right = score.named.0, causes = score.named.1);
        let diagnosis = Text::join([diagnosis, named], " ");
        let recovery = fraction(score.recovery());
        let mut lines = match &score.outage {
            Err(unmet) => {
                let reason = Unmet::describe_all(unmet, self.locale);
                vec![t!(incident_score_unrestored, points = recovery, reason), diagnosis]
            }
            Ok(time) => {
                let mut lines =
                    vec![t!(incident_score_restored, points = recovery, refusals = score.refusals), diagnosis];
                let items = damage_items(score);
                if score.is_first_revision {
                    let [outage, care] = score.first_revision_parts().map(fraction);
                    let (time, target) = (whole_seconds(*time), whole_seconds(score.target));
                    lines.push(t!(incident_score_outage, points = outage, time, target));
                    lines.push(t!(incident_score_damage, points = care, items));
                } else {
                    lines.push(t!(incident_score_damage_cost, cost = score.damage_cost(), items));
                    lines.extend(score.is_blanket_repair().then(|| t!(incident_blanket)));
                }
                lines
            }
        };
        lines.extend(
            (score.hints > 0).then(|| t!(incident_score_hints, hints = score.hints, cost = score.hints * HINT_COST)),
        );
        lines.extend(score.is_halved.then(|| t!(incident_score_retake)));
        lines.iter().map(|line| line.render(self.locale)).collect()
    }

    /// Each cause with the commands that brought it about, those that find and repair it, and its lesson.
    pub(in crate::lesson::presenter) fn answer_key_of(&self, dialogue: &Dialogue) -> String {
        let mut text = String::new();
        for cause in &dialogue.tracker.incident.causes {
            text += &self.line(t!(incident_cause, name = dialogue.label(&cause.id, self.locale)));
            text += &format!("{}\n\n", self.wrapped(cause.explanation.get(self.locale)));
            text += &format!("{}{}\n", self.line(t!(incident_what_happened)), self.exact_commands(&cause.inject));
            let solution = self.exact_commands(&cause.evidence) + &self.exact_commands(&cause.solution);
            text += &format!("{}{solution}\n", self.line(t!(lesson_solution)));
            if !cause.lesson.is_empty() {
                text += &format!("{}\n", self.line(t!(incident_lesson, lesson = cause.lesson)));
            }
        }
        text
    }
}
