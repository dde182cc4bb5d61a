//! The text of a lesson in one language (`en.toml`, `ru.toml`). It is validated against the lesson for missing and
//! unused entries, and must fit an 80-column screen.

use super::keep::Keep;
use super::read::{condition_problem, parse_file};
use super::{FileErrors, Lesson, Line, Prediction, Problem, Step};
use crate::i18n::Locale;
use crate::scenario::read::{File, Table};
use crate::scenario::text::SpannedText;
use std::collections::BTreeMap;

/// The text of a lesson.
#[derive(Clone, Debug, Default)]
pub struct LessonText {
    /// Its title.
    pub title: String,
    /// The learning objective, in one sentence.
    pub goal: String,
    /// The introduction, shown before the first step.
    pub intro: String,
    /// The key facts, shown at the end.
    pub recap: Vec<String>,
    /// By step id.
    pub steps: BTreeMap<String, StepText>,
    /// By prediction id.
    pub predictions: BTreeMap<String, PredictionText>,
}

/// The text of a step.
#[derive(Clone, Debug)]
pub struct StepText {
    /// Its title.
    pub title: String,
    /// The instructions.
    pub text: Line,
    /// Shown when the step is completed.
    pub done: Line,
    /// Describes the fault; empty if the step has none.
    pub fault: Line,
    /// Hints, from the smallest nudge on.
    pub hints: Vec<Line>,
    /// Descriptions of the parts of the check that cannot be described automatically
    /// ([`Condition::unspoken`](crate::predicate::Condition::unspoken)).
    pub missing: Vec<Line>,
    /// Shown when a rule is violated: a single message, or one per rule in the order of `always` and `never`.
    pub broken: Vec<Line>,
    /// Notes for the instructor; may be empty.
    pub note: String,
}

/// The text of a prediction.
#[derive(Clone, Debug, Default)]
pub struct PredictionText {
    /// The question.
    pub ask: String,
    /// By option id.
    pub options: BTreeMap<String, OptionText>,
}

/// The text of a prediction's option.
#[derive(Clone, Debug, Default)]
pub struct OptionText {
    /// The answer.
    pub text: String,
    /// The explanation, shown once the outcome is known.
    pub why: String,
}

/// Maximum lengths of a title and of a step's text, in characters.
const MAX_TITLE: usize = 60;
const MAX_TEXT: usize = 700;
/// The longest word that fits in the lesson pane. URLs and expressions are exempt.
const MAX_WORD: usize = 44;

/// Parses the text of a lesson.
pub(super) fn words(path: &str, text: &str, lesson: &Lesson, locale: Locale) -> Result<LessonText, FileErrors> {
    parse_file(path, text, |file, top| Reader { file, locale }.words(top, lesson))
}

struct Reader<'f, 'a> {
    file: &'f File<'a>,
    locale: Locale,
}

impl Reader<'_, '_> {
    fn words(&self, top: &Table, lesson: &Lesson) -> LessonText {
        let mut lesson_text = LessonText {
            title: self.text(top, "title", MAX_TITLE),
            goal: self.text(top, "goal", 200),
            intro: self.text(top, "intro", MAX_TEXT),
            recap: self.list(top, "recap", 240),
            ..LessonText::default()
        };
        if !(2..=7).contains(&lesson_text.recap.len()) && top.has("recap") {
            let message = format!("`recap` must have 2 to 7 entries, found {}", lesson_text.recap.len());
            self.file.problem(Problem::new(top.span_of("recap"), message));
        } else if !top.has("recap") {
            top.missing("recap", "recap = [\"..\", \"..\"]");
        }
        match top.table("step") {
            Some(table) => {
                for step in &lesson.steps {
                    lesson_text.steps.extend(self.step(&table, step).map(|lesson_text| (step.id.clone(), lesson_text)));
                }
                table.done();
            }
            None if !top.has("step") => top.missing("step", "[step.ID] for each step of lesson.toml"),
            None => {}
        }
        let predictions: Vec<&Prediction> = lesson.steps.iter().flat_map(|step| &step.predictions).collect();
        match top.table("predict") {
            Some(table) => {
                for prediction in predictions {
                    let read = self.prediction(&table, prediction);
                    lesson_text.predictions.extend(read.map(|lesson_text| (prediction.id.clone(), lesson_text)));
                }
                table.done();
            }
            None if !top.has("predict") && !predictions.is_empty() => {
                top.missing("predict", "[predict.ID] for each prediction of lesson.toml");
            }
            None => {}
        }
        lesson_text
    }

    fn step(&self, table: &Table, step: &Step) -> Option<StepText> {
        let section = self.subtable(table, &step.id, "step")?;
        let step_text = StepText {
            title: self.text(&section, "title", MAX_TITLE),
            text: self.line(&section, "text", true),
            done: self.line(&section, "done", true),
            fault: self.line(&section, "fault", step.fault.is_some()),
            hints: section.list_of_texts("hints").iter().filter_map(|text| self.template(text, MAX_TEXT)).collect(),
            missing: section.list_of_texts("missing").iter().filter_map(|text| self.template(text, MAX_TEXT)).collect(),
            broken: section.list_of_texts("broken").iter().filter_map(|text| self.template(text, MAX_TEXT)).collect(),
            note: section.text("note").map(|note| note.text).unwrap_or_default(),
        };
        if section.has("fault") && step.fault.is_none() {
            let problem = Problem::new(section.span_of("fault"), format!("step `{}` has no fault", step.id));
            self.file.problem(problem.label("not needed"));
        }
        // A loss is described automatically.
        let rules = step.rules.iter().filter(|rule| Keep::of_rule(rule).is_none()).count();
        let count = step_text.broken.len();
        if rules > 0 && !section.has("broken") {
            section.missing("broken", "broken = \"..\"");
        } else if count > 1 && count != rules {
            let message = format!("`broken` has {count} messages, but the step has {rules} rules");
            let problem = Problem::new(section.span_of("broken"), message).label("here");
            self.file.problem(problem.help("use a single message, or one per condition in `always` and `never`"));
        }
        self.check_missing(&section, step, step_text.missing.len());
        if step_text.hints.is_empty() && !step.plain {
            section.missing("hints", "hints = [\"..\"], or no_hint = true in lesson.toml");
        }
        section.done();
        Some(step_text)
    }

    /// Checks that `missing` has an entry for each part of the check that needs a description.
    fn check_missing(&self, section: &Table, step: &Step, count: usize) {
        let undescribed = step.check.unspoken(step.challenge);
        if undescribed.len() != count {
            let (wanted, span) =
                (undescribed.len(), if section.has("missing") { section.span_of("missing") } else { section.span });
            let problem =
                Problem::new(span, format!("wrong number of entries in `missing`: expected {wanted}, found {count}"));
            let parts: Vec<String> = undescribed.iter().map(|part| format!("- {part}")).collect();
            let help = match wanted {
                0 => "remove `missing`: every part of this check is described automatically".to_owned(),
                _ => format!(
                    "add one entry that tells the student what to do for each of these conditions:\n{}",
                    parts.join("\n")
                ),
            };
            self.file.problem(problem.label("here").help(help));
        }
    }

    fn prediction(&self, table: &Table, prediction: &Prediction) -> Option<PredictionText> {
        let section = self.subtable(table, &prediction.id, "predict")?;
        let mut prediction_text = PredictionText { ask: self.text(&section, "ask", 300), ..PredictionText::default() };
        for option in &prediction.options {
            let Some(table) = self.subtable(&section, &option.id, &format!("predict.{}", prediction.id)) else {
                continue;
            };
            let text = OptionText { text: self.text(&table, "text", 160), why: self.text(&table, "why", 400) };
            prediction_text.options.insert(option.id.clone(), text);
            table.done();
        }
        section.done();
        Some(prediction_text)
    }

    /// Returns the subtable `id`, or reports that it is missing.
    fn subtable<'t, 'a>(&self, table: &Table<'t, 'a>, id: &str, parent: &str) -> Option<Table<'t, 'a>> {
        let part = table.table(id);
        if part.is_none() && !table.has(id) {
            let problem = Problem::new(table.span, format!("missing text for `{parent}.{id}`"));
            self.file.problem(problem.label("in this table").help(format!("add [{parent}.{id}], or {id} = {{ .. }}")));
        }
        part
    }

    fn text(&self, table: &Table, key: &'static str, max_len: usize) -> String {
        match table.text(key) {
            Some(text) => {
                self.check_text(&text, max_len);
                text.text.trim().to_owned()
            }
            None => {
                if !table.has(key) {
                    table.missing(key, &format!("{key} = \"..\""));
                }
                String::new()
            }
        }
    }

    fn list(&self, table: &Table, key: &'static str, max_len: usize) -> Vec<String> {
        let texts = table.list_of_texts(key);
        texts.iter().for_each(|text| self.check_text(text, max_len));
        texts.into_iter().map(|text| text.text.trim().to_owned()).collect()
    }

    fn line(&self, table: &Table, key: &'static str, needed: bool) -> Line {
        let text = table.text(key);
        if text.is_none() && needed && !table.has(key) {
            table.missing(key, &format!("{key} = \"..\""));
        }
        text.and_then(|text| self.template(&text, MAX_TEXT))
            .or_else(|| Line::parse("").ok())
            .expect("an empty text has no values")
    }

    fn template(&self, text: &SpannedText, max_len: usize) -> Option<Line> {
        self.check_text(text, max_len);
        Line::parse(text.text.trim()).map_err(|error| self.file.problem(condition_problem(text, error))).ok()
    }

    /// Checks that a text fits the screen and is in the file's language.
    fn check_text(&self, text: &SpannedText, max_len: usize) {
        let length = text.text.trim().chars().count();
        // Translations tend to be longer.
        let max_len = if self.locale == Locale::ENGLISH { max_len } else { max_len + max_len / 4 };
        if length == 0 {
            self.file.problem(Problem::new(text.span, "this text is empty").label("expected text"));
        }
        if length > max_len {
            let message = format!("this text has {length} characters; the limit is {max_len}");
            self.file
                .problem(Problem::new(text.span, message).label("too long").help("shorten the text or split the step"));
        }
        let long = |word: &&str| word.chars().count() > MAX_WORD && !word.contains("://") && !word.contains("@{");
        if let Some(word) = text.text.split_whitespace().find(long) {
            self.file.problem(
                Problem::new(text.span, format!("`{word}` is too wide for the lesson pane")).label("too wide"),
            );
        }
        let cyrillic =
            text.text.chars().any(|c| ('а'..='я').contains(&c.to_ascii_lowercase()) || ('А'..='Я').contains(&c));
        if matches!((self.locale.code(), cyrillic), ("en", true) | ("ru", false))
            && text.text.split_whitespace().count() > 4
        {
            let language = if cyrillic { "English" } else { "Russian" };
            let problem = Problem::new(text.span, format!("this text is not in {language}")).label("wrong language");
            self.file.problem(problem.help("translate it, or delete this file: a lesson needs only one language"));
        }
    }
}
