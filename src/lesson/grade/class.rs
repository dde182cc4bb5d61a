//! HTML reports: where a class struggled, which misconceptions it holds, and one page per recording.

use super::activity::{LineStatus, TypedLine};
use super::gradebook::{Gradebook, Submission};
use super::trials::StepTrials;
use super::{Attempt, Challenges, Grade, Outcome};
use crate::i18n::{Locale, Text, t};
use crate::lesson::{Course, LessonText};
use crate::markup;
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum bytes of a name used in a file name. Two such names stay below the usual limit of 255 bytes.
const NAME_BYTES: usize = 100;

/// The whole report as pairs of file name and HTML: `class.html`, then one page per attempt.
pub fn pages(course: &Course, attempts: &[Attempt], locale: Locale) -> Vec<(String, String)> {
    let report = Report { course, locale };
    let students = file_names(attempts).into_iter().zip(attempts.iter().map(|attempt| report.student(attempt)));
    [("class.html".to_owned(), report.class(attempts))].into_iter().chain(students).collect()
}

/// The file name of a student's page. It is safe in paths and links whatever the recording contains.
pub fn file_of(grade: &Grade) -> String {
    let clean = |name: &str| -> String {
        let start = name.char_indices().take_while(|(at, _)| *at < NAME_BYTES);
        start.map(|(_, c)| if c.is_alphanumeric() || "-_.".contains(c) { c } else { '_' }).collect()
    };
    let separator = if grade.lesson.is_empty() { "" } else { "-" };
    format!("student-{}{separator}{}.html", clean(&grade.student), clean(&grade.lesson))
}

/// A distinct file name for each attempt, also on file systems that ignore case.
fn file_names(attempts: &[Attempt]) -> Vec<String> {
    let mut taken = BTreeSet::new();
    let name = |attempt: &Attempt| {
        let plain = file_of(&attempt.grade);
        let numbered = (2..).map(|number| format!("{}-{number}.html", plain.trim_end_matches(".html")));
        [plain.clone()].into_iter().chain(numbered).find(|name| taken.insert(name.to_lowercase()))
    };
    attempts.iter().filter_map(name).collect()
}

fn state(attempt: &Attempt) -> Text {
    match attempt.grade.outcome {
        _ if attempt.is_missing => t!(grade_missing),
        Outcome::Passed => t!(grade_passed),
        Outcome::Open => t!(grade_open),
        Outcome::Refused(_) => t!(grade_refused),
        Outcome::Unknown(_) => t!(grade_unknown),
    }
}

/// Totals of one step over a class. The order of the fields is the ranking.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Difficulty {
    failed_attempts: usize,
    stopped: usize,
    solutions: usize,
    hints: usize,
}

struct Report<'a> {
    course: &'a Course,
    locale: Locale,
}

impl<'a> Report<'a> {
    fn lesson_text(&self, lesson: &str) -> Option<&'a LessonText> {
        self.course.find(lesson)?.1.text(self.locale).map(AsRef::as_ref)
    }

    fn lesson_title(&self, lesson: &'a str) -> &'a str {
        self.lesson_text(lesson).map_or(lesson, |text| &text.title)
    }

    fn step_title(&self, lesson: &str, step: &str) -> String {
        self.lesson_text(lesson).and_then(|text| text.steps.get(step)).map_or(step, |text| &text.title).to_owned()
    }

    fn text(&self, text: &Text) -> String {
        text.render(self.locale)
    }

    fn remarks(&self, attempt: &Attempt) -> String {
        let current = self.course.find(&attempt.grade.lesson).and_then(|(_, entry)| entry.lesson.as_ref());
        let archived = attempt.revision.filter(|revision| current.is_some_and(|lesson| lesson.revision > *revision));
        let archived = archived.map(|revision| self.text(&t!(grade_archived_revision, revision))).unwrap_or_default();
        format!("{} {} {archived}", attempt.grade.outcome.reason(), attempt.remarks.join(" ")).trim().to_owned()
    }

    fn class(&self, attempts: &[Attempt]) -> String {
        let counted: Vec<&Attempt> =
            attempts.iter().filter(|attempt| attempt.duplicate_of.is_none() && !attempt.is_missing).collect();
        let [passed, open, refused, unknown] = ["passed", "open", "refused", "unknown"]
            .map(|word| counted.iter().filter(|attempt| attempt.grade.outcome.word() == word).count());
        let (gradebook, files) = (Gradebook::of(attempts), file_names(attempts));
        let (students, total) = (gradebook.0.len(), counted.len());
        let rows = attempts.iter().zip(&files).map(|(attempt, file)| {
            let grade = &attempt.grade;
            json!([
                {"href": file, "text": grade.student},
                self.lesson_title(&grade.lesson),
                attempt.number.to_string(),
                self.text(&state(attempt)),
                format!("{}/{}", grade.points, grade.most),
                {"prose": self.remarks(attempt)},
                attempt.path,
            ])
        });
        let head = [
            t!(grade_student),
            t!(grade_lesson),
            t!(grade_attempt),
            t!(grade_state),
            t!(grade_points),
            t!(grade_remarks),
            t!(grade_file),
        ];
        let sections = [
            json!({"text": self.text(&t!(grade_totals, students, total, passed, open, refused, unknown))}),
            json!({"heading": self.text(&t!(grade_misconceptions)), "table": self.misconceptions(&counted)}),
            json!({"heading": self.text(&t!(grade_struggles)), "text": self.text(&t!(grade_struggles_note))}),
            json!({"table": self.steps(&counted, &gradebook)}),
            json!({"heading": self.text(&t!(grade_students)), "table": self.students(&gradebook, attempts, &files)}),
            json!({"heading": self.text(&t!(grade_recordings)), "table": self.table(&head, rows)}),
        ];
        self.document(&self.text(&t!(grade_class)), &sections)
    }

    /// Students by lesson. Each result links to the page of its attempt, which is in `files`.
    fn students(&self, gradebook: &Gradebook, attempts: &[Attempt], files: &[String]) -> Value {
        let lessons = gradebook.lessons(self.course);
        let rows = gradebook.0.iter().map(|(student, row)| {
            let submissions = Submission::of_student(attempts, student);
            let cells = lessons.iter().map(|lesson| match row.0.get(lesson) {
                Some(cell) => {
                    let grade = &cell.attempt.grade;
                    let mut parts = vec![state(cell.attempt)];
                    parts.extend((grade.most > 0).then(|| Text::Verbatim(format!("{}/{}", grade.points, grade.most))));
                    if let Some(Challenges { unaided, total: total @ 1.. }) = cell.attempt.challenges {
                        parts.push(t!(grade_unaided_short, unaided, total));
                    }
                    parts.extend(cell.attempt.shares_own_commands().then(|| t!(grade_same_history_short)));
                    json!({"href": files[cell.index], "text": self.text(&Text::join(parts, ", "))})
                }
                None if submissions.contains(&Submission::Unreadable) => {
                    json!(self.text(&Submission::Unreadable.reasons(attempts, student)))
                }
                None if submissions.contains(&Submission::Skipped) => json!(self.text(&t!(grade_only_skipped))),
                None if submissions.contains(&Submission::Missing) => json!(self.text(&t!(grade_missing))),
                None => json!(""),
            });
            [json!(student), json!(row.passed()), json!(row.points()), row.unaided().map_or(json!(""), Value::from)]
                .into_iter()
                .chain(cells)
                .collect()
        });
        let titles = lessons.iter().map(|lesson| Text::Verbatim(self.lesson_title(lesson).to_owned()));
        let head: Vec<Text> = [t!(grade_student), t!(grade_lessons_passed), t!(grade_points), t!(grade_unaided)]
            .into_iter()
            .chain(titles)
            .collect();
        self.table(&head, rows)
    }

    /// Wrong predictions, by the number of students who made them.
    fn misconceptions(&self, attempts: &[&Attempt]) -> Value {
        // For each misconception, whether each student was ever certain of it.
        let mut chosen: BTreeMap<&str, BTreeMap<&str, bool>> = BTreeMap::new();
        for attempt in attempts {
            for predicted in attempt.grade.steps.iter().flat_map(|step| &step.predictions) {
                if let (Some(name), Some(false)) = (&predicted.misconception, predicted.right) {
                    *chosen.entry(name).or_default().entry(attempt.student()).or_default() |= predicted.sure == 3;
                }
            }
        }
        let mut chosen: Vec<_> = chosen.into_iter().collect();
        chosen.sort_by_key(|(name, students)| (Reverse(students.len()), *name));
        let rows = chosen.into_iter().map(|(name, students)| {
            let (total, certain) = (students.len(), students.values().filter(|certain| **certain).count());
            let belief = self.course.misconception(name, self.locale);
            json!([{"prose": belief.unwrap_or(name)}, total, certain])
        });
        self.table(&[t!(grade_misconception), t!(grade_chosen), t!(grade_certain)], rows)
    }

    /// The steps that caused trouble, the hardest first. Failures and hints count in every attempt, and the rest
    /// only in each student's result.
    fn steps(&self, attempts: &[&Attempt], gradebook: &Gradebook) -> Value {
        let mut steps: BTreeMap<(&str, usize, &str), (Difficulty, Vec<i64>)> = BTreeMap::new();
        for attempt in attempts {
            for (index, step) in attempt.grade.steps.iter().enumerate() {
                let (total, _) = steps.entry((&attempt.grade.lesson, index, &step.id)).or_default();
                total.failed_attempts += attempt.failed_attempts(index);
                total.hints += step.hints;
            }
        }
        for attempt in gradebook.cells().map(|cell| cell.attempt) {
            let stopped_at = attempt.grade.steps.iter().position(|step| !step.done);
            for (index, step) in attempt.grade.steps.iter().enumerate() {
                let (total, seconds) = steps.entry((&attempt.grade.lesson, index, &step.id)).or_default();
                total.stopped += usize::from(stopped_at == Some(index));
                total.solutions += usize::from(step.assisted);
                seconds.extend(step.seconds);
            }
        }
        let mut steps: Vec<_> = steps.into_iter().filter(|(_, (total, _))| *total != Difficulty::default()).collect();
        steps.sort_by(|(_, (a, _)), (_, (b, _))| b.cmp(a));
        let rows = steps.into_iter().map(|((lesson, index, step), (total, mut seconds))| {
            seconds.sort_unstable();
            let mut row =
                vec![self.lesson_title(lesson).to_owned(), format!("{}. {}", index + 1, self.step_title(lesson, step))];
            let counts = [total.failed_attempts, total.stopped, total.solutions, total.hints, seconds.len()];
            row.extend(counts.map(|count| count.to_string()));
            row.push(seconds.get(seconds.len() / 2).map(i64::to_string).unwrap_or_default());
            row.into()
        });
        let head = [
            t!(grade_lesson),
            t!(grade_step),
            t!(grade_failed_attempts),
            t!(grade_stopped),
            t!(grade_solutions),
            t!(grade_hints),
            t!(grade_completed),
            t!(grade_median),
        ];
        self.table(&head, rows)
    }

    fn student(&self, attempt: &Attempt) -> String {
        let grade = &attempt.grade;
        let (lesson, state) = (self.lesson_title(&grade.lesson), state(attempt));
        let rows = grade.steps.iter().enumerate().map(|(index, step)| {
            let state = match (step.done, step.assisted) {
                (false, _) => t!(grade_not_completed),
                (true, true) => t!(grade_assisted),
                (true, false) => t!(grade_completed),
            };
            let mut row = vec![self.step_title(&grade.lesson, &step.id), self.text(&state)];
            row.extend([attempt.failed_attempts(index), step.hints, step.commands].map(|count| count.to_string()));
            row.into()
        });
        let head = [t!(grade_step), t!(grade_state), t!(grade_failed_attempts), t!(grade_hints), t!(grade_commands)];
        let mut sections = vec![
            json!({"text": self.text(&t!(grade_summary, lesson, state, points = grade.points, most = grade.most))}),
            json!({"text": self.remarks(attempt), "table": self.table(&head, rows)}),
        ];
        if let Some(Challenges { unaided, total: total @ 1.. }) = attempt.challenges {
            sections.insert(1, json!({"text": self.text(&t!(lesson_unaided, unaided, total))}));
        }
        sections.extend(attempt.trials.iter().map(|trials| self.trials(&grade.lesson, trials)));
        for (heading, key, items) in [
            (t!(grade_predictions), "predictions", self.predictions(grade)),
            (t!(grade_history), "history", self.history(attempt)),
        ] {
            if !items.is_empty() {
                sections.push(json!({"heading": self.text(&heading), key: items}));
            }
        }
        self.document(&grade.student, &sections)
    }

    fn trials(&self, lesson: &str, trials: &StepTrials) -> Value {
        let rows = trials.results.iter().map(|row| {
            let state = if row.passed { t!(grade_passed) } else { t!(grade_trial_failed) };
            let commands = Vec::from_iter(row.commands.iter().map(|line| format!("`{}`", line.replace('\n', "; "))));
            json!([row.number, self.text(&state), {"prose": commands.join(", ")}, {"prose": row.account.join(" ")}])
        });
        let head = [t!(grade_trial), t!(grade_state), t!(grade_commands), t!(grade_remarks)];
        let files = trials.files.iter().map(|file| {
            let name = file.name.as_str();
            let title =
                if file.error.is_some() { t!(grade_file_rejected, name) } else { t!(grade_file_deployed, name) };
            json!({"title": self.text(&title), "lines": file.content})
        });
        let mut sentences = vec![self.text(&trials.summary())];
        sentences.extend(trials.undeployed.iter().cloned());
        json!({
            "heading": self.step_title(lesson, &trials.step),
            "text": sentences.join(" "),
            "table": (!trials.results.is_empty()).then(|| self.table(&head, rows)),
            "history": Vec::from_iter(files),
        })
    }

    fn predictions(&self, grade: &Grade) -> Vec<Value> {
        let paragraphs = grade.steps.iter().flat_map(|step| &step.predictions).filter_map(|predicted| {
            let question = self.lesson_text(&grade.lesson)?.predictions.get(&predicted.id)?;
            let option = question.options.get(&predicted.option)?;
            let verdict = predicted.right.map(|right| if right { t!(grade_correct) } else { t!(grade_incorrect) });
            let verdict = verdict.map(|verdict| self.text(&verdict)).unwrap_or_default();
            Some(json!({"question": question.ask, "answer": option.text, "verdict": verdict, "why": option.why}))
        });
        paragraphs.collect()
    }

    fn history(&self, attempt: &Attempt) -> Vec<Value> {
        let steps =
            attempt.grade.steps.iter().zip(&attempt.activity).filter(|(_, activity)| !activity.lines.is_empty());
        let sections = steps.map(|(step, activity)| {
            let line = |TypedLine { text: line, status, .. }: &TypedLine| match status {
                LineStatus::Ran => Text::Verbatim(line.clone()),
                LineStatus::Failed => t!(grade_failed_line, line),
                LineStatus::Abandoned => t!(grade_abandoned_line, line),
            };
            let lines = self.text(&Text::join(activity.lines.iter().map(line), "\n"));
            json!({"title": self.step_title(&attempt.grade.lesson, &step.id), "lines": lines})
        });
        sections.collect()
    }

    fn table(&self, head: &[Text], rows: impl Iterator<Item = Value>) -> Value {
        markup::table(head.iter().map(|cell| self.text(cell)).collect(), rows.collect())
    }

    fn document(&self, title: &str, sections: &[Value]) -> String {
        markup::page(title, self.locale, include_str!("page.html"), &json!({"sections": sections}))
    }
}
