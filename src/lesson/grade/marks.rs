//! Machine-readable grades: CSV, JSON and JUnit XML.

use super::activity::LineStatus;
use super::gradebook::{Gradebook, Submission};
use super::{Attempt, Outcome};
use crate::i18n::Locale;
use crate::lesson::Course;
use crate::markup::csv::{defused, to_csv};
use crate::markup::junit::{self, Case, Status};
use serde_json::{Value, json};

/// One row per recording. Lines end with LF, and `minutes` is virtual time.
pub fn attempts_csv(attempts: &[Attempt]) -> String {
    let head = "student,lesson,state,points,of,steps,of_steps,assisted,hints,predictions,right,commands,minutes,reason,\
                attempt,best,failed_attempts,remarks,revision,duplicate_of,same_history,abandoned,\
                file,submitter,unaided,challenges";
    let mut rows = vec![head.split(',').map(String::from).collect()];
    for attempt in attempts {
        let grade = &attempt.grade;
        let count =
            |wanted: &dyn Fn(&super::StepGrade) -> usize| grade.steps.iter().map(wanted).sum::<usize>().to_string();
        let seconds: i64 = grade.steps.iter().filter_map(|step| step.seconds).sum();
        rows.push(vec![
            text_cell(&grade.student),
            text_cell(&grade.lesson),
            attempt.state().to_owned(),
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
            text_cell(grade.outcome.reason()),
            attempt.number.to_string(),
            attempt.best.to_string(),
            (0..grade.steps.len()).map(|step| attempt.failed_attempts(step)).sum::<usize>().to_string(),
            text_cell(&attempt.remarks.join(" ")),
            number(attempt.revision),
            text_cell(attempt.duplicate_of.as_deref().unwrap_or_default()),
            text_cell(&attempt.same_history.join("; ")),
            attempt.lines().filter(|line| line.status == LineStatus::Abandoned).count().to_string(),
            text_cell(&attempt.path),
            text_cell(attempt.submitter.as_deref().unwrap_or_default()),
            number(attempt.unaided()),
            number(attempt.challenge_count()),
        ]);
    }
    to_csv(rows)
}

/// One row per student: the lessons passed, the total points, three columns for each lesson, and what was handed in.
pub fn students_csv(course: &Course, attempts: &[Attempt]) -> String {
    let gradebook = Gradebook::of(attempts);
    let lessons = gradebook.lessons(course);
    let mut head = ["student", "passed", "points"].map(String::from).to_vec();
    for lesson in &lessons {
        head.extend(["points", "of", "state"].map(|column| text_cell(&format!("{lesson} {column}"))));
    }
    head.push("submission".into());
    let mut rows = vec![head];
    for (student, row) in &gradebook.0 {
        let mut cells = vec![text_cell(student), row.passed().to_string(), row.points().to_string()];
        for lesson in &lessons {
            cells.extend(match row.0.get(lesson).map(|cell| &cell.attempt.grade) {
                Some(grade) => [grade.points.to_string(), grade.most.to_string(), grade.outcome.word().into()],
                None => Default::default(),
            });
        }
        let words: Vec<&str> = Submission::of_student(attempts, student).into_iter().map(Submission::word).collect();
        cells.push(words.join(" "));
        rows.push(cells);
    }
    to_csv(rows)
}

fn number(value: Option<u32>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

/// A cell for a student's text, which can act neither as a formula nor on a terminal.
fn text_cell(text: &str) -> String {
    defused(text).replace(|c: char| c.is_control() && c != '\n', "\u{fffd}")
}

/// The grades as JSON, with the files that were skipped.
pub fn class_json(attempts: &[Attempt], skipped: Value) -> String {
    let predicted = |item: &super::Predicted| json!({"id": item.id, "option": item.option, "sure": item.sure, "right": item.right, "misconception": item.misconception});
    let step = |step: &super::StepGrade, attempt: &Attempt, index: usize| {
        let lines = attempt.activity.get(index).into_iter().flat_map(|activity| &activity.lines);
        let abandoned: Vec<&str> =
            lines.filter(|line| line.status == LineStatus::Abandoned).map(|line| &*line.text).collect();
        json!({
            "id": step.id, "done": step.done, "assisted": step.assisted, "hints": step.hints, "commands": step.commands,
            "seconds": step.seconds, "predictions": step.predictions.iter().map(predicted).collect::<Vec<_>>(),
            "failed_attempts": attempt.failed_attempts(index), "abandoned": abandoned,
        })
    };
    let grades: Vec<Value> = attempts
        .iter()
        .map(|attempt| {
            let grade = &attempt.grade;
            let steps = grade.steps.iter().enumerate().map(|(index, item)| step(item, attempt, index));
            json!({
                "student": grade.student, "lesson": grade.lesson, "state": attempt.state(),
                "reason": grade.outcome.reason(), "points": grade.points, "of": grade.most,
                "fingerprint": grade.fingerprint.map(|item| item.to_string()),
                "steps": steps.collect::<Vec<_>>(),
                "file": attempt.file, "attempt": attempt.number, "best": attempt.best, "remarks": attempt.remarks,
                "revision": attempt.revision, "duplicate_of": attempt.duplicate_of, "same_history": attempt.same_history,
                "path": attempt.path, "submitter": attempt.submitter,
                "unaided": attempt.unaided(), "challenges": attempt.challenge_count(), "trials": attempt.trials,
            })
        })
        .collect();
    let mut report = json!({ "grades": grades, "students": students_json(attempts) });
    report["skipped"] = skipped;
    serde_json::to_string_pretty(&report).unwrap_or_default() + "\n"
}

fn students_json(attempts: &[Attempt]) -> Value {
    let students = Gradebook::of(attempts).0.into_iter().map(|(student, row)| {
        let lessons = row.0.iter().map(|(lesson, cell)| {
            let Attempt { grade, file, .. } = cell.attempt;
            let result = json!({
                "state": grade.outcome.word(), "points": grade.points, "of": grade.most, "attempts": cell.attempts, "file": file,
            });
            (*lesson, result)
        });
        json!({"student": student, "passed": row.passed(), "points": row.points(), "lessons": lessons.collect::<Value>()})
    });
    students.collect()
}

/// One test suite per recording, with one test case per step. A duplicate or an identical history is a skipped case.
pub fn attempts_junit(attempts: &[Attempt]) -> String {
    let suite = |attempt: &Attempt| {
        let grade = &attempt.grade;
        let name = format!("{} {}", grade.student, grade.lesson);
        if let Some(file) = &attempt.duplicate_of {
            return (name, vec![Case::new("duplicate", Status::Skipped, &format!("the same recording as {file}"))]);
        }
        let history = (!attempt.same_history.is_empty())
            .then(|| Case::new("same-history", Status::Skipped, &attempt.history_remark().render(Locale::ENGLISH)));
        let overall = match &grade.outcome {
            _ if attempt.is_missing => Some(Case::new("recording", Status::Failure, "nothing was handed in")),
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
        (name, overall.into_iter().chain(steps).chain(history).collect())
    };
    junit::document("swarmlab grade", &attempts.iter().map(suite).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_are_quoted_and_formulas_escaped() {
        let row = ["ann", "a,\"b\"", "=1+1"].map(text_cell).to_vec();
        assert_eq!(to_csv([row]), "ann,\"a,\"\"b\"\"\",'=1+1\n");
    }
}
