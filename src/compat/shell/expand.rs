//! Expansion of one command: variables, substitutions, word splitting.
//!
//! It runs nothing: the caller runs the [`substitutions`] of a command and passes their outputs to [`expand`]. There are
//! no files, so globs stay as they are.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::detached::Detached;
use super::syntax::{List, Piece, PieceKind, RedirectKind, SimpleCommand, Word};
use crate::shell::expand::{Error, Expander};
use crate::shell::syntax::{self as full, Mode};
use crate::shell::{self, Environment, Grammar};

/// A fully expanded command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expanded {
    /// Variables to set: for the session if `argv` is empty, otherwise for this command only.
    pub assignments: Vec<(String, String)>,
    /// The program and its arguments; empty if every word expanded to nothing.
    pub argv: Vec<String>,
    /// The redirections.
    pub redirects: Vec<ExpandedRedirect>,
}

/// A redirection with its file name or text expanded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExpandedRedirect {
    /// `> FILE`
    Out(String),
    /// `>> FILE`
    Append(String),
    /// `< FILE`
    In(String),
    /// The text of a here-document.
    Here(String),
    /// `2>&1`
    ErrToOut,
    /// `>&2`
    OutToErr,
    /// `2> FILE`
    Err(String),
    /// `2>> FILE`
    ErrAppend(String),
    /// `&> FILE`
    Both(String),
}

/// Maximum size of an expanded command in bytes, equal to Linux's limit on program arguments. It stops repeated
/// `X=$X$X` from exhausting memory.
pub const MAX_EXPANDED: usize = shell::limits::EXPANDED_BYTES;

/// Why a command cannot be expanded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExpandError {
    /// A file name expanded to zero or several words.
    #[error("bash: {word}: ambiguous redirect")]
    AmbiguousRedirect {
        /// The word as written, without its quotes.
        word: String,
    },
    /// An invalid `$((..))` or `${..}`, or a brace expansion that exceeds its limit.
    #[error("bash: {text}: {why}")]
    Sum {
        /// The invalid expression.
        text: String,
        /// The error message.
        why: String,
    },
    /// The result exceeds [`MAX_EXPANDED`].
    #[error(
        "bash: Argument list too long (more than {MAX_EXPANDED} bytes with variables and substitutions written out)"
    )]
    TooLong,
}

/// The words of a command in the order in which they are expanded.
fn expanded_words(command: &SimpleCommand) -> impl Iterator<Item = &Word> {
    let redirects = command.redirects.iter().filter_map(|redirect| match &redirect.kind {
        RedirectKind::Out(word)
        | RedirectKind::Append(word)
        | RedirectKind::In(word)
        | RedirectKind::Here(word)
        | RedirectKind::Err(word)
        | RedirectKind::ErrAppend(word)
        | RedirectKind::Both(word) => Some(word),
        RedirectKind::ErrToOut | RedirectKind::OutToErr => None,
    });
    command.words.iter().chain(redirects).chain(command.assignments.iter().map(|assignment| &assignment.value))
}

/// The command substitutions in a command, in the order in which they must run.
///
/// ```
/// # #![allow(deprecated)]
/// use swarmlab::session::shell::{Command, Dialect, expand, parse};
///
/// let list = parse("docker rm -f $(docker ps --last 1 -q) \"$(hostname)\"", Dialect::Lab).unwrap();
/// let Command::Simple(command) = &list.items[0].first.commands[0] else { panic!() };
/// assert_eq!(expand::substitutions(command).len(), 2);
///
/// let outputs = ["0123456789ab\n".to_string(), "m 1\n".to_string()];
/// let done = expand::expand(command, &Default::default(), 0, &outputs).unwrap();
/// assert_eq!(done.argv, ["docker", "rm", "-f", "0123456789ab", "m 1"]);
/// ```
#[deprecated(note = "run the command in a `Lab` or `Session`")]
pub fn substitutions(command: &SimpleCommand) -> Vec<Arc<List>> {
    expanded_words(command)
        .flat_map(|word| &word.pieces)
        .filter_map(|piece| match &piece.kind {
            PieceKind::Substitution(list) => Some(Arc::clone(list)),
            _ => None,
        })
        .collect()
}

/// Expands a command. `outputs` holds the outputs of its [`substitutions`] in order; a missing one counts as empty.
#[deprecated(note = "run the command in a `Lab` or `Session`")]
pub fn expand(
    command: &SimpleCommand,
    variables: &BTreeMap<String, String>,
    status: i32,
    outputs: &[String],
) -> Result<Expanded, ExpandError> {
    let mut env = Environment::new("/", variables.clone());
    env.status = status;
    let mut system = Detached { arguments: &[], files: &|_| None, written: Vec::new() };
    let (mut journal, mut outputs, mut work) = (Vec::new(), outputs.iter(), 0);
    loop {
        match attempt(command, &mut Expander::new(&mut env, &mut system, &mut journal, &mut work)) {
            Ok(expanded) => return Ok(expanded),
            Err(Error::Suspended(_)) => journal.push(outputs.next().map(|output| output.as_str().into())),
            Err(Error::AmbiguousRedirect(word)) => return Err(ExpandError::AmbiguousRedirect { word }),
            Err(Error::Invalid(text, reason) | Error::Unset(text, reason)) => {
                return Err(ExpandError::Sum { text, why: reason });
            }
            Err(Error::NotModelled(text)) => return Err(ExpandError::Sum { text, why: "not modelled".into() }),
            Err(Error::TooLong | Error::OutOfMemory | Error::OutOfFuel) => return Err(ExpandError::TooLong),
        }
    }
}

fn attempt(command: &SimpleCommand, expander: &mut Expander<'_>) -> Result<Expanded, Error> {
    let words = command.words.iter().map(full_word).collect::<Result<Vec<_>, _>>()?;
    let mut expanded = Expanded { argv: expander.arguments(&words)?, ..Expanded::default() };
    for redirect in &command.redirects {
        let mode = if matches!(redirect.kind, RedirectKind::Here(_)) { Mode::Here } else { Mode::Read };
        let mut target = |word: &Word| {
            expander.target(&full::Redirect { fd: 0, mode, target: full_word(word)?, span: redirect.span })
        };
        expanded.redirects.push(match &redirect.kind {
            RedirectKind::Out(word) => ExpandedRedirect::Out(target(word)?),
            RedirectKind::Append(word) => ExpandedRedirect::Append(target(word)?),
            RedirectKind::In(word) => ExpandedRedirect::In(target(word)?),
            RedirectKind::Err(word) => ExpandedRedirect::Err(target(word)?),
            RedirectKind::ErrAppend(word) => ExpandedRedirect::ErrAppend(target(word)?),
            RedirectKind::Both(word) => ExpandedRedirect::Both(target(word)?),
            RedirectKind::Here(word) => ExpandedRedirect::Here(target(word)?),
            RedirectKind::OutToErr => ExpandedRedirect::OutToErr,
            RedirectKind::ErrToOut => ExpandedRedirect::ErrToOut,
        });
    }
    for set in &command.assignments {
        let value = full::Value::Single(full::Element { subscript: None, word: full_word(&set.value)? });
        let assignment = full::Assignment { name: set.name.clone(), value, append: false, span: set.span };
        expanded.assignments.push((set.name.clone(), expander.assign(&assignment)?));
    }
    Ok(expanded)
}

/// Converts a word to the interpreter's tree.
fn full_word(word: &Word) -> Result<full::Word, Error> {
    // The outputs of nested substitutions could not be matched to them, because some of them may not run.
    let reparse = |open: &str, text: &str, close: &str| {
        let list = shell::parse(&[open, text, close].concat(), Grammar::default()).ok();
        let kind = list.and_then(|list| {
            Some(list.items.first()?.pipelines[0].commands[0].words.first()?.pieces.first()?.kind.clone())
        });
        kind.filter(|_| !text.contains("$(") && !text.contains('`')).ok_or_else(|| Error::NotModelled(text.to_owned()))
    };
    let mut pieces = Vec::new();
    for Piece { kind, quoted, span } in &word.pieces {
        let quote = if *quoted { "\"" } else { "" };
        let kind = match kind {
            PieceKind::Text(text) => full::PieceKind::Text(text.clone()),
            PieceKind::Status => full::PieceKind::Parameter("?".into(), None),
            PieceKind::Substitution(_) => full::PieceKind::Substitution(Arc::default()),
            PieceKind::Variable(text) => reparse(&[quote, "${"].concat(), text, &["}", quote].concat())?,
            PieceKind::Sum(text) => reparse("$((", text, "))")?,
        };
        pieces.push(full::Piece { kind, quoted: *quoted, span: *span });
    }
    Ok(full::Word { pieces, span: word.span })
}

#[cfg(test)]
mod tests {
    use super::super::{Dialect, parse, syntax::Command};
    use super::*;

    fn run(line: &str, outputs: &[&str]) -> Result<Expanded, ExpandError> {
        let list = parse(line, Dialect::Lab).expect("the line parses");
        let Command::Simple(command) = &list.items[0].first.commands[0] else { panic!("not a simple command") };
        let variables = BTreeMap::from([("X".to_string(), "a  b".to_string()), ("P".to_string(), " q ".to_string())]);
        let outputs: Vec<String> = outputs.iter().map(ToString::to_string).collect();
        expand(command, &variables, 3, &outputs)
    }

    fn argv(line: &str, outputs: &[&str]) -> Vec<String> {
        run(line, outputs).expect("it expands").argv
    }

    #[test]
    fn words_are_split_as_bash_splits_them() {
        assert_eq!(argv("echo $X", &[]), ["echo", "a", "b"]);
        assert_eq!(argv("echo \"$X\"", &[]), ["echo", "a  b"]);
        assert_eq!(argv("echo '$X'", &[]), ["echo", "$X"]);
        assert_eq!(argv("echo \\$X", &[]), ["echo", "$X"]);
        assert_eq!(argv("echo pre${X}post", &[]), ["echo", "prea", "bpost"]);
        assert_eq!(argv("echo a$P-b", &[]), ["echo", "a", "q", "-b"]);
        assert_eq!(argv("echo $NONE \"\" \"$NONE\"", &[]), ["echo", "", ""]);
        assert_eq!(argv("echo $?", &[]), ["echo", "3"]);
        assert_eq!(argv("docker rm -f $(docker ps -q)", &["\n"]), ["docker", "rm", "-f"]);
        assert_eq!(argv("echo `a` x$(b)y", &["1 2\n\n", "3"]), ["echo", "1", "2", "x3y"]);
        assert_eq!(argv("$(a)", &[""]), Vec::<String>::new());
    }

    #[test]
    fn braces_and_sums() {
        assert_eq!(
            argv("echo {1..3} w{2..1}x a{b,c,}d", &[]),
            ["echo", "1", "2", "3", "w2x", "w1x", "abd", "acd", "ad"]
        );
        assert_eq!(argv("echo {a,b}{1,2} '{1..3}' {{.Name}} {x}", &[]).len(), 8);
        assert_eq!(argv("echo $((1+2*3)) \"$(( ($? + 1) / 2 ))\"", &[]), ["echo", "7", "2"]);
        assert_eq!(run("echo $((1/0))", &[]).unwrap_err().to_string(), "bash: 1/0: division by 0");
        assert_eq!(argv("echo {1..100}{1..100}", &[]).len(), 10_001);
        for word in ["{1..999999999}", "{1..101}{1..100}", &"{a,b}".repeat(1_000)] {
            assert!(run(&format!("echo {word}"), &[]).unwrap_err().to_string().contains("10000"), "{word}");
        }
    }

    #[test]
    fn assignments_and_redirects() {
        let expanded = run("A=$X B=\"$A!\"", &[]).expect("it expands");
        assert_eq!(
            expanded.assignments,
            [("A".to_string(), "a  b".to_string()), ("B".to_string(), "a  b!".to_string())]
        );
        let expanded = run("cat > \"$X\" 2>&1 <<E\nx $X \\$X `c`\nE\n", &["out\n"]).expect("it expands");
        let here = ExpandedRedirect::Here("x a  b $X out\n".into());
        assert_eq!(expanded.redirects, [ExpandedRedirect::Out("a  b".into()), ExpandedRedirect::ErrToOut, here]);
        assert_eq!(run("cat > $X", &[]).unwrap_err().to_string(), "bash: $X: ambiguous redirect");
    }
}
