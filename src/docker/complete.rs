//! Completion of a docker command line from the table: commands, flags, the values of flags, and whose names may stand at
//! a place.
//!
//! It asks nobody and is pure. The names of services, nodes or containers are a daemon's to tell: an [`Offer`] says which
//! [`Objects`] are meant and with which command the daemon of a host lists them; the session asks it.

mod objects;
mod values;

use super::flags::{Flag, Kind};
use super::invocation::find;
use super::table::{COMMANDS, Command, GROUPS};
pub use objects::Objects;

/// One way to go on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Completion {
    /// The whole word that would stand there. One that ends with `=` wants more behind it.
    pub word: String,
    /// One sentence on it.
    pub description: String,
}

impl Completion {
    /// A word with its sentence.
    pub fn new(word: impl Into<String>, description: impl Into<String>) -> Self {
        Self { word: word.into(), description: description.into() }
    }
}

/// What may stand at a place of a line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Offer {
    /// Words that are known without asking anybody.
    pub words: Vec<Completion>,
    /// Whose names may stand there as well.
    pub objects: Vec<Objects>,
    /// What stands before such a name in its word (`--network=`).
    pub before: String,
    /// What stands behind it (`=` in `docker service scale web=3`).
    pub behind: &'static str,
}

/// What the last of the words (behind `docker`; it may be empty) may become. The words are those that begin with it, in
/// order; names are the caller's to choose from.
pub fn complete(words: &[String]) -> Offer {
    let (last, before) = match words.split_last() {
        Some((last, before)) => (last.as_str(), before),
        None => ("", words),
    };
    let mut offer = candidates(before, last);
    offer.words.retain(|completion| completion.word.starts_with(last));
    offer.words.sort();
    offer.words.dedup();
    offer
}

fn candidates(before: &[String], last: &str) -> Offer {
    let words = |words: Vec<Completion>| Offer { words, ..Offer::default() };
    let Some(first) = before.first() else {
        let groups = GROUPS.iter().map(|group| Completion::new(group.name, group.summary));
        let single = COMMANDS.iter().filter(|command| !command.path.contains(' '));
        return words(groups.chain(single.map(|command| Completion::new(command.path, command.summary))).collect());
    };
    let is_group = GROUPS.iter().any(|group| group.name == first);
    if is_group && before.len() == 1 {
        let inside = COMMANDS.iter().filter_map(|command| {
            let (group, word) = command.path.split_once(' ')?;
            (group == first).then(|| Completion::new(word, command.summary))
        });
        return words(inside.collect());
    }
    let path = if is_group { format!("{first} {}", before[1]) } else { first.clone() };
    match find(&path) {
        Some(command) => inside(command, &before[if is_group { 2 } else { 1 }..], last),
        None => Offer::default(),
    }
}

/// Where a word stands behind a command.
enum Place {
    /// It is the value of a flag.
    Value(Flag),
    /// So many arguments stand before it; whether flags may still come.
    Argument { number: usize, flags: bool },
}

/// Reads the words before the place as the client would.
fn place(command: &Command, flags: &[Flag], before: &[String]) -> Place {
    let mut number = 0;
    let mut words = before.iter();
    while let Some(word) = words.next() {
        let takes = match (word.strip_prefix("--"), word.strip_prefix('-')) {
            (Some(""), _) => return Place::Argument { number: number + words.count(), flags: false },
            (Some(long), _) => flags.iter().find(|flag| flag.long == long && flag.kind != Kind::Bool),
            (None, Some(group)) => {
                // Of a group of letters the first that takes a value takes what stands behind it.
                let taker = |letter| flags.iter().find(|flag| flag.short == Some(letter) && flag.kind != Kind::Bool);
                let found =
                    group.char_indices().find_map(|(at, letter)| Some((at + letter.len_utf8(), taker(letter)?)));
                found.filter(|(end, _)| *end == group.len()).map(|(_, flag)| flag)
            }
            (None, None) => {
                number += 1;
                if !command.interspersed {
                    return Place::Argument { number: number + words.count(), flags: false };
                }
                None
            }
        };
        if let Some(flag) = takes
            && words.next().is_none()
        {
            return Place::Value(*flag);
        }
    }
    Place::Argument { number, flags: true }
}

fn inside(command: &Command, before: &[String], last: &str) -> Offer {
    let flags = command.flags();
    match place(command, &flags, before) {
        Place::Value(flag) => values::of(command, &flag, last),
        Place::Argument { flags: true, .. } if last.starts_with('-') => {
            let long = last.strip_prefix("--").and_then(|text| text.split_once('='));
            match long.and_then(|(name, value)| Some((flags.iter().find(|flag| flag.long == name)?, value))) {
                Some((flag, value)) => {
                    let mut offer = values::of(command, flag, value);
                    offer.before = format!("--{}=", flag.long);
                    offer.words.iter_mut().for_each(|c| c.word.insert_str(0, &offer.before));
                    offer
                }
                None => Offer { words: names(&flags, before), ..Offer::default() },
            }
        }
        Place::Argument { number, flags: more } => {
            let offer = objects::argument(command, number);
            match offer == Offer::default() && more {
                true => Offer { words: names(&flags, before), ..offer },
                false => offer,
            }
        }
    }
}

/// The flags that can still be given. Those without an effect in the model are not recommended.
fn names(flags: &[Flag], before: &[String]) -> Vec<Completion> {
    let given = |flag: &&Flag| {
        let known =
            |word: &String| word.strip_prefix("--").is_some_and(|word| word.split('=').next() == Some(flag.long));
        !flag.kind.is_list() && before.iter().any(known)
    };
    let about = |flag: &Flag| if flag.long == "help" { "Show usage, arguments and flags" } else { flag.help };
    let offered = flags.iter().filter(|flag| flag.modelled && !given(flag));
    offered.map(|flag| Completion::new(format!("--{}", flag.long), about(flag))).collect()
}

#[cfg(test)]
mod tests;
