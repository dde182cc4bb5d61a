//! Machine-readable grades: CSV, JSON and JUnit XML.

use super::{Attempt, Grade, Outcome};
use crate::markup::junit::{self, Case, Status};
use serde_json::{Value, json};

/// [`attempts_csv`] for bare grades.
pub fn csv(grades: &[Grade]) -> String {
    attempts_csv(&Attempt::from_grades(grades))
}

/// One row per recording. Lines end with LF, and `minutes` is virtual time.
pub fn attempts_csv(attempts: &[Attempt]) -> String {
    let head = "student,lesson,state,points,of,steps,of_steps,assisted,hints,predictions,right,commands,minutes,reason,\
                attempt,best,failed_attempts,remarks\n";
    let mut out = String::from(head);
    for attempt in attempts {
        let grade = &attempt.grade;
        let count =
            |wanted: &dyn Fn(&super::StepGrade) -> usize| grade.steps.iter().map(wanted).sum::<usize>().to_string();
        let seconds: i64 = grade.steps.iter().filter_map(|step| step.seconds).sum();
        let cells = [
            quoted(&grade.student),
            quoted(&grade.lesson),
            grade.outcome.word().to_owned(),
            grade.points.to_string(),
            grade.most.to_string(),
            count(&|step| usize::from(step.done)),
            grade.steps.len().to_string(),
            count(&|step| usize::from(step.assisted)),
            count(&|step| step.hints),
            count(&|step| step.predictions.len()),
            count(&|step| step.predictions.iter().filter(|predicted| predicted.right == Some(true)).count()),
            count(&|step| step.commands),
            (seconds / 60).to_string(),
            quoted(grade.outcome.reason()),
            attempt.number.to_string(),
            attempt.best.to_string(),
            (0..grade.steps.len()).map(|step| attempt.failed_attempts(step)).sum::<usize>().to_string(),
            quoted(&attempt.remarks.join(" ")),
        ];
        out += &cells.join(",");
        out.push('\n');
    }
    out
}

/// Quotes a CSV cell, and escapes text that a spreadsheet would treat as a formula.
fn quoted(text: &str) -> String {
    let text = if text.starts_with(['=', '+', '-', '@', '\t', '\r']) { format!("'{text}") } else { text.to_owned() };
    let text = text.replace(|c: char| c.is_control() && c != '\n', "\u{fffd}");
    if text.contains([',', '"', '\n', '\r']) { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}

/// [`attempts_json`] for bare grades.
pub fn json(grades: &[Grade]) -> String {
    attempts_json(&Attempt::from_grades(grades))
}

/// The grades with their steps and predictions.
pub fn attempts_json(attempts: &[Attempt]) -> String {
    let predicted = |item: &super::Predicted| json!({"id": item.id, "option": item.option, "sure": item.sure, "right": item.right, "misconception": item.misconception});
    let step = |step: &super::StepGrade, failed_attempts: usize| {
        json!({
            "id": step.id, "done": step.done, "assisted": step.assisted, "hints": step.hints, "commands": step.commands,
            "seconds": step.seconds, "predictions": step.predictions.iter().map(predicted).collect::<Vec<_>>(),
            "failed_attempts": failed_attempts,
        })
    };
    let grades: Vec<Value> = attempts
        .iter()
        .map(|attempt| {
            let grade = &attempt.grade;
            let steps = grade.steps.iter().enumerate().map(|(index, item)| step(item, attempt.failed_attempts(index)));
            json!({
                "student": grade.student, "lesson": grade.lesson, "state": grade.outcome.word(),
                "reason": grade.outcome.reason(), "points": grade.points, "of": grade.most,
                "fingerprint": grade.fingerprint.map(|item| item.to_string()),
                "steps": steps.collect::<Vec<_>>(),
                "file": attempt.file, "attempt": attempt.number, "best": attempt.best, "remarks": attempt.remarks,
                "revision": attempt.revision,
            })
        })
        .collect();
    serde_json::to_string_pretty(&json!({ "grades": grades })).unwrap_or_default() + "\n"
}

/// One test suite per recording, with one test case per step.
pub fn junit(grades: &[Grade]) -> String {
    let suite = |grade: &Grade| {
        let overall = match &grade.outcome {
            Outcome::Refused(_) | Outcome::Unknown(_) => {
                Some(Case::new("recording", Status::Error, grade.outcome.reason()))
            }
            Outcome::Open if grade.steps.iter().all(|step| step.done) => {
                Some(Case::new("pass-mark", Status::Failure, "below the pass mark"))
            }
            _ => None,
        };
        let steps = grade.steps.iter().map(|step| match step.done {
            true => Case { seconds: step.seconds.or(Some(0)), ..Case::new(&step.id, Status::Passed, "") },
            false => Case::new(&step.id, Status::Failure, "not done"),
        });
        (format!("{} {}", grade.student, grade.lesson), overall.into_iter().chain(steps).collect())
    };
    junit::document("swarmlab grade", &grades.iter().map(suite).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_are_quoted_and_formulas_escaped() {
        assert_eq!(quoted("ann"), "ann");
        assert_eq!(quoted("a,\"b\""), "\"a,\"\"b\"\"\"");
        assert_eq!(quoted("=1+1"), "'=1+1");
    }
}
