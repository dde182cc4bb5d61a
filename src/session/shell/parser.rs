//! The lab's grammar, which adds lab commands to the shell's.

use super::verb::{self, LabCommand};
use crate::shell::syntax::{Command, Kind, List};
use crate::shell::{self, Grammar, ShellError};
use crate::swarm::rules::Rules;
use std::sync::Arc;

pub(crate) const LAB: Grammar = Grammar {
    raw_line: Some(verb_length),
    no_background: Some(
        "separate commands with `;` or a newline; `docker service create --detach` returns immediately",
    ),
    defers_unsupported: false,
    is_basic: false,
    keeps_cr: false,
};

/// The grammar of the scripts that a line runs under these rules.
pub(crate) fn grammar(rules: &Rules) -> Grammar {
    let mut grammar = Grammar { is_basic: !rules.start_up_scripts_run, ..LAB };
    if !rules.faults_take_several_names {
        grammar.raw_line = Some(verb_length_with_one_name);
    }
    grammar
}

/// Parses one or more lines.
pub(crate) fn parse_script(source: &str) -> Result<Arc<List>, ShellError> {
    shell::parse(source, LAB)
}

/// Checks the syntax of one or more lines without running them.
///
/// # Errors
/// The first syntax error.
pub fn check_syntax(source: &str) -> Result<(), ShellError> {
    parse_script(source).map(drop)
}

/// The lab command that a node of the syntax tree holds. See [`verb::parse_unexpanded`] for variables.
pub(crate) fn lab_command(command: &Command) -> Option<LabCommand> {
    (command.kind == Kind::Raw).then(|| verb::parse_unexpanded(&join_lines(&command.text)).ok()?)?
}

/// Replaces each line continuation with blanks of the same length, so that error positions stay right.
pub(crate) fn join_lines(text: &str) -> String {
    text.replace("\\\r\n", "   ").replace("\\\n", "  ")
}

/// Whether a script could make `name` a command: as a function, through `source` or `eval`, or as a file.
pub(crate) fn may_define(source: &str, name: &str) -> bool {
    let defines = |command: &&Command| match &command.kind {
        Kind::Function { name: defined, .. } => defined == name,
        _ => matches!(command.name(), Some("." | "source" | "eval")),
    };
    name.contains('/')
        || source.contains("PATH=")
        || parse_script(source).is_ok_and(|list| list.commands().iter().any(defines))
}

fn verb_length(source: &str, word: &str, in_parentheses: bool) -> Result<Option<usize>, ShellError> {
    if !verb::is_lab_command(source, word) {
        return Ok(None);
    }
    let mut text = source[..raw_end(source, in_parentheses)].trim_end();
    if word == "load" {
        text = &text[..background_end(text).unwrap_or(text.len())];
    }
    // `why` can take its subject from a substitution, and is then an ordinary command.
    if text.starts_with("why") && text.contains(['$', '`']) {
        return Ok(None);
    }
    verb::parse_unexpanded(&join_lines(text)).map(|_| Some(text.len()))
}

fn verb_length_with_one_name(source: &str, word: &str, in_parentheses: bool) -> Result<Option<usize>, ShellError> {
    let Some(length) = verb_length(source, word, in_parentheses)? else { return Ok(None) };
    let text = join_lines(&source[..length]);
    // A variable in second place may hold `daemon`.
    let may_be_daemon = matches!(text.split_whitespace().collect::<Vec<_>>()[..], [_, _, last] if last.contains('$'));
    if !may_be_daemon && matches!(verb::parse_unexpanded(&text), Ok(Some(LabCommand::Each(_)))) {
        verb::parse_with_one_name(&text)?;
    }
    Ok(Some(length))
}

/// The end of the `&` that sends a `load` to the background. Its URL may contain that character.
fn background_end(text: &str) -> Option<usize> {
    let url = text["load".len()..].trim_start();
    let settings = text.len() - url.len() + url.find(char::is_whitespace)?;
    let end = settings + text[settings..].find('&')? + 1;
    (!text[end..].starts_with(['&', '>']) && !text[..end].ends_with(">&")).then_some(end)
}

/// Where a lab command ends: at `;`, a comment or a newline outside quotes. A quote that is not closed on its line is an
/// ordinary character, as in `note it's done`.
fn raw_end(source: &str, in_parentheses: bool) -> usize {
    let (bytes, mut at, mut depth) = (source.as_bytes(), 0, 0);
    while let Some(&byte) = bytes.get(at) {
        depth += i32::from(byte == b'(') - i32::from(byte == b')');
        match byte {
            b'\n' | b'\r' | b';' => break,
            b')' if in_parentheses && depth < 0 => break,
            b'#' if at > 0 && bytes[at - 1].is_ascii_whitespace() => break,
            b'\\' if source[at + 1..].starts_with('\n') => at += 2,
            b'\\' if source[at + 1..].starts_with("\r\n") => at += 3,
            b'\'' | b'"' => {
                let line = source[at + 1..].split('\n').next().unwrap_or("");
                at += 1 + verb::quoted_length(line, byte).map_or(0, |length| length + 1);
            }
            _ => at += 1,
        }
    }
    at
}
