//! Recognises a text that gives away the answer to a challenge.

use super::Step;
#[cfg(feature = "native")]
use super::{LessonText, Problem};
use crate::docker::canonical_arguments;
use crate::session::is_read_only_line;
use crate::session::shell::parse_script;
use std::collections::BTreeSet;

/// Words that only change how long the client waits and what it prints.
const INCIDENTAL: [&str; 3] = ["--quiet", "--detach", "--detach=false"];

/// Whether a text has every word of a command that the challenge's solution needs.
pub(super) fn is_in(text: &str, step: &Step) -> bool {
    if !step.challenge {
        return false;
    }
    let mut shown = words(text);
    shown.extend(text.split('`').flat_map(command_words));
    key_commands(step).iter().any(|command| command_words(command).is_subset(&shown))
}

/// Reports the first hint that gives away the answer, in any of the lesson's languages.
#[cfg(feature = "native")]
pub(crate) fn check_hints(step: &Step, texts: &[&LessonText]) -> Option<Problem> {
    let mut translations = texts.iter().filter_map(|text| text.steps.get(&step.id));
    let index = translations.find_map(|text| text.hints.iter().position(|hint| is_in(&hint.filled_with("x"), step)))?;
    let message = format!("hint {} of challenge `{}` contains a command of its solution", index + 1, step.id);
    let help = "lead to the idea or to `--help` instead; a student who opens this hint has not solved it unaided";
    Some(Problem::new(step.span, message).label("in this step").help(help))
}

/// The commands of a solution that change something or, if none does, its Docker commands.
fn key_commands(step: &Step) -> Vec<String> {
    let mut commands = Vec::new();
    for list in step.solution.iter().filter_map(|line| parse_script(&line.filled_with("x")).ok()) {
        commands.extend(list.commands().into_iter().map(|command| command.text.to_string()));
    }
    let (mut queries, changes): (Vec<_>, Vec<_>) = commands.into_iter().partition(|text| is_read_only_line(text));
    queries.retain(|text| text.starts_with("docker "));
    if changes.is_empty() { queries } else { changes }
}

/// The words of a command, with Docker's flags in their long form.
fn command_words(command: &str) -> BTreeSet<String> {
    let typed: Vec<String> = command.split_whitespace().map(str::to_owned).collect();
    let Some(mut arguments) = canonical_arguments(&typed) else { return words(command) };
    arguments.retain(|argument| !INCIDENTAL.contains(&argument.as_str()));
    arguments.extend(typed.into_iter().take_while(|word| !word.starts_with('-')));
    words(&arguments.join(" "))
}

fn words(text: &str) -> BTreeSet<String> {
    let parts = text.split(|letter: char| letter.is_whitespace() || "`'\"=,;".contains(letter));
    parts.map(|word| word.trim_end_matches(['.', ':'])).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}
