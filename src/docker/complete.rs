//! Tab completion for `docker`, driven by the command table: commands, flags, flag values and object names.
//!
//! Completion is a pure function. For object names, a [`CompletionSet`] lists the kinds of [`Objects`] that fit, and
//! the session queries the daemon for them.

mod objects;
mod values;

use super::flags::{Flag, Kind};
use super::invocation::find;
use super::table::{COMMANDS, Command, GROUPS};
pub use objects::Objects;

/// A completion candidate.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Completion {
    /// The complete word. A trailing `=` means that a value must follow.
    pub word: String,
    /// A one-line description.
    pub description: String,
}

impl Completion {
    /// Creates a candidate.
    pub fn new(word: impl Into<String>, description: impl Into<String>) -> Self {
        Self { word: word.into(), description: description.into() }
    }
}

/// The completions for one position in a command line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CompletionSet {
    /// Static candidates, which need no daemon.
    pub words: Vec<Completion>,
    /// Kinds of objects whose names are also candidates.
    pub objects: Vec<Objects>,
    /// Prefix for object names, such as `--network=`.
    pub before: String,
    /// Suffix for object names, such as the `=` in `docker service scale web=3`.
    pub behind: &'static str,
}

/// Completes the last of `words`, which exclude `docker`; it may be empty. Static candidates are filtered by that
/// prefix and sorted. The caller filters object names.
pub fn complete(words: &[String]) -> CompletionSet {
    let (last, before) = match words.split_last() {
        Some((last, before)) => (last.as_str(), before),
        None => ("", words),
    };
    let mut completions = candidates(before, last);
    completions.words.retain(|completion| completion.word.starts_with(last));
    completions.words.sort();
    completions.words.dedup();
    completions
}

fn candidates(before: &[String], last: &str) -> CompletionSet {
    let words = |words: Vec<Completion>| CompletionSet { words, ..CompletionSet::default() };
    let Some(first) = before.first() else {
        let groups = GROUPS.iter().map(|group| Completion::new(group.name, group.summary));
        let top_level = COMMANDS.iter().filter(|command| !command.path.contains(' '));
        return words(groups.chain(top_level.map(|command| Completion::new(command.path, command.summary))).collect());
    };
    let is_group = GROUPS.iter().any(|group| group.name == first);
    if is_group && before.len() == 1 {
        let subcommands = COMMANDS.iter().filter_map(|command| {
            let (group, word) = command.path.split_once(' ')?;
            (group == first).then(|| Completion::new(word, command.summary))
        });
        return words(subcommands.collect());
    }
    let path = if is_group { format!("{first} {}", before[1]) } else { first.clone() };
    match find(&path) {
        Some(command) => complete_in_command(command, &before[if is_group { 2 } else { 1 }..], last),
        None => CompletionSet::default(),
    }
}

/// The role of the word being completed.
enum WordPosition {
    /// The value of a flag.
    Value(Flag),
    /// The positional argument with index `number`. `flags` is whether flags are still allowed.
    Argument { number: usize, flags: bool },
}

/// Parses the preceding words as the client would.
fn word_position(command: &Command, flags: &[Flag], before: &[String]) -> WordPosition {
    let mut number = 0;
    let mut words = before.iter();
    while let Some(word) = words.next() {
        let value_flag = match (word.strip_prefix("--"), word.strip_prefix('-')) {
            (Some(""), _) => return WordPosition::Argument { number: number + words.count(), flags: false },
            (Some(long), _) => flags.iter().find(|flag| flag.long == long && flag.kind != Kind::Bool),
            (None, Some(group)) => {
                // In a group of short flags, the first one that takes a value consumes the rest.
                let find_value_flag =
                    |letter| flags.iter().find(|flag| flag.short == Some(letter) && flag.kind != Kind::Bool);
                let found = group
                    .char_indices()
                    .find_map(|(at, letter)| Some((at + letter.len_utf8(), find_value_flag(letter)?)));
                found.filter(|(end, _)| *end == group.len()).map(|(_, flag)| flag)
            }
            (None, None) => {
                number += 1;
                if !command.interspersed {
                    return WordPosition::Argument { number: number + words.count(), flags: false };
                }
                None
            }
        };
        if let Some(flag) = value_flag
            && words.next().is_none()
        {
            return WordPosition::Value(*flag);
        }
    }
    WordPosition::Argument { number, flags: true }
}

fn complete_in_command(command: &Command, before: &[String], last: &str) -> CompletionSet {
    let flags = command.flags();
    match word_position(command, &flags, before) {
        WordPosition::Value(flag) => values::complete_value(command, &flag, last),
        WordPosition::Argument { flags: true, .. } if last.starts_with('-') => {
            let long = last.strip_prefix("--").and_then(|text| text.split_once('='));
            match long.and_then(|(name, value)| Some((flags.iter().find(|flag| flag.long == name)?, value))) {
                Some((flag, value)) => {
                    let mut completions = values::complete_value(command, flag, value);
                    completions.before = format!("--{}=", flag.long);
                    completions.words.iter_mut().for_each(|c| c.word.insert_str(0, &completions.before));
                    completions
                }
                None => CompletionSet { words: flag_names(&flags, before), ..CompletionSet::default() },
            }
        }
        WordPosition::Argument { number, flags: flags_allowed } => {
            let completions = objects::argument(command, number);
            match completions == CompletionSet::default() && flags_allowed {
                true => CompletionSet { words: flag_names(&flags, before), ..completions },
                false => completions,
            }
        }
    }
}

/// The flags that can still be given, excluding those that have no effect in the model.
fn flag_names(flags: &[Flag], before: &[String]) -> Vec<Completion> {
    let is_given = |flag: &&Flag| {
        let names_flag =
            |word: &String| word.strip_prefix("--").is_some_and(|word| word.split('=').next() == Some(flag.long));
        !flag.kind.is_list() && before.iter().any(names_flag)
    };
    let description = |flag: &Flag| if flag.long == "help" { "Show usage, arguments and flags" } else { flag.help };
    let offered = flags.iter().filter(|flag| flag.modelled && !is_given(flag));
    offered.map(|flag| Completion::new(format!("--{}", flag.long), description(flag))).collect()
}

#[cfg(test)]
mod tests;
