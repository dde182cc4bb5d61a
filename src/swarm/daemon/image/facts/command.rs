//! What a command does with an image: whether it starts the server, and whether it goes through the entrypoint.

use crate::swarm::daemon::image::contents::basename;
use crate::swarm::daemon::image::{Contents, built_in};

/// What a command runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Runs {
    Server,
    /// A tool that comes with the server, such as `pg_dump`.
    Client,
    /// A script or another program, which may start either.
    Unknown,
}

/// The words of a command, with any script split into its own. A value keeps its spaces, and an empty one stays.
pub(crate) fn words<'a>(arguments: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    let mut words = Vec::new();
    add_words(&mut words, arguments.into_iter().map(String::from).collect(), MAX_NESTING);
    words
}

/// Maximum depth of scripts inside scripts.
const MAX_NESTING: u8 = 3;

fn add_words(words: &mut Vec<String>, arguments: Vec<String>, depth: u8) {
    for argument in arguments {
        if depth > 0 && is_script(words.last().map_or("", String::as_str), &argument) {
            add_words(words, split_script(&argument), depth - 1);
        } else {
            words.push(argument);
        }
    }
}

/// Whether an argument has several words, and is not the value of an option. Redis takes `--save 60 1` as one argument too.
fn is_script(previous: &str, argument: &str) -> bool {
    let Some((first, _)) = argument.split_once([' ', '\t', '\n', ';']) else { return false };
    match previous.strip_prefix('-') {
        Some(letters) if !letters.starts_with('-') && letters.contains('c') => true,
        _ if first.starts_with('-') => !first.contains('='),
        Some(name) => name == "-" || name.contains('='),
        None => true,
    }
}

/// Splits at blanks and operators, and removes quotes. Unlike the shell's parser, it accepts any text, and expands nothing.
fn split_script(script: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    let lines = script.split_inclusive('\n').filter(|line| !line.trim_start().starts_with('#'));
    for letter in String::from_iter(lines).replace("\\\n", "").chars() {
        match (quote, letter) {
            (Some(open), _) if letter == open => quote = None,
            (None, '\'' | '"') => {
                quote = Some(letter);
                word.get_or_insert_default();
            }
            (None, ' ' | '\t' | '\n' | ';' | '&' | '|' | '(' | ')') => words.extend(word.take()),
            _ => word.get_or_insert_default().push(letter),
        }
    }
    words.extend(word);
    words
}

/// The options with which a client names a host, a user or a database. Each is often called like the server.
const NAMING_OPTIONS: [&str; 8] = ["-d", "-h", "-u", "-U", "--dbname", "--host", "--user", "--username"];

/// The words that may be a program. The last name in `--datadir=/srv/mysql` is none, nor is that in `-h postgres`.
fn programs(words: &[String]) -> impl Iterator<Item = &str> {
    let previous = [""].into_iter().chain(words.iter().map(String::as_str));
    let candidates =
        previous.zip(words).filter(|(option, word)| !NAMING_OPTIONS.contains(option) && !word.contains('='));
    candidates.map(|(_, word)| basename(word))
}

fn is_entrypoint_script(word: &str) -> bool {
    word.ends_with("entrypoint.sh")
}

impl Contents {
    /// `words` are the entrypoint and the command that the user has set, with any script split into words.
    pub(crate) fn runs(&self, words: &[String]) -> Runs {
        // The entrypoint passes options on to the server.
        if words.first().is_none_or(|first| first.starts_with('-')) {
            return Runs::Server;
        }
        if programs(words).any(|name| self.is_server(name) || matches!(name, "mysqld_safe" | "mariadbd-safe")) {
            Runs::Server
        } else if programs(words).any(|name| name != "bash" && self.lists_program(name)) {
            Runs::Client
        } else {
            Runs::Unknown
        }
    }

    /// Whether a whole command line avoids the check for required variables. The catalogue's databases have that
    /// check in their entrypoint script, which makes it only when it starts the server: see `_main` in
    /// <https://github.com/docker-library/postgres/blob/master/docker-entrypoint.sh>.
    pub(crate) fn bypasses_entrypoint(&self, argv: &[String]) -> bool {
        if self.requires.is_empty() || !built_in::repositories().contains_key(self.name.as_str()) {
            return false;
        }
        let Some(script) = argv.iter().position(|word| is_entrypoint_script(word)) else { return true };
        argv.get(script + 1).is_some_and(|program| !program.starts_with('-') && !self.is_server(program))
    }
}
