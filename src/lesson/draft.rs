//! Lesson drafts: a playable skeleton, or steps derived from a recorded session.

mod facts;
mod recorded;
mod rehearsal;
mod script;

use super::Lesson;
use crate::i18n::{Locale, Text, t};
pub use recorded::Draft;
use std::fmt::Write;

const SKELETON: &str = r#"matching = "parsed"
guidance = "fading"
extensions = []
minutes = 10
commands = ["docker node ls"]
keep = ["swarm"]

[cluster]
managers = 1
workers = 2

[[step]]
id = "look"
new = true
do = ["docker node ls"]
check = 'ran("docker node ls")'
"#;

/// The `lesson.toml` of a new lesson.
pub fn skeleton(id: &str) -> String {
    format!("format = 1\nid = \"{id}\"\nrevision = 1\n{SKELETON}")
}

/// The text file of a draft, with a placeholder for every required text.
pub fn placeholders(lesson: &Lesson, locale: Locale) -> String {
    let quoted = |text: Text| toml::Value::from(text.render(locale));
    let mut out = format!(
        "title = {}\ngoal = {}\nintro = {}\nrecap = [{}, {}]\n",
        quoted(t!(lesson_draft_title)),
        quoted(t!(lesson_draft_goal)),
        quoted(t!(lesson_draft_intro)),
        quoted(t!(lesson_draft_recap, number = 1)),
        quoted(t!(lesson_draft_recap, number = 2)),
    );
    for step in &lesson.steps {
        let _ = writeln!(out, "\n[step.{}]\ntitle = {}", step.id, quoted(t!(lesson_draft_step)));
        let _ = writeln!(out, "text = {}", quoted(t!(lesson_draft_text)));
        if step.fault.is_some() {
            let _ = writeln!(out, "fault = {}", quoted(t!(lesson_draft_fault)));
        }
        let _ = writeln!(out, "hints = [{}]\ndone = {}", quoted(t!(lesson_draft_hint)), quoted(t!(lesson_draft_done)));
        let undescribed = step.check.unspoken(step.challenge);
        if !undescribed.is_empty() {
            out += "missing = [\n";
            for part in undescribed {
                let condition = part.split_whitespace().collect::<Vec<_>>().join(" ");
                let _ = writeln!(out, "  {},  # {condition}", quoted(t!(lesson_draft_missing)));
            }
            out += "]\n";
        }
    }
    out
}
