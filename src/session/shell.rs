//! The language of the prompt, scenario steps, lesson solutions and recordings.
//!
//! It is the shell of docs/reference/shell.md, extended with lab commands ([`LabCommand`]).
//!
//! ```
//! use swarmlab::internals::session::shell::check_syntax;
//!
//! assert!(check_syntax("docker service ls | grep web; kill w1").is_ok());
//! assert_eq!(check_syntax("kill").unwrap_err().message, "`kill` needs a host or a task");
//! ```

pub mod amount;
mod cursor;
mod parser;
pub mod verb;

pub(crate) use crate::shell::LocatedError;
pub use crate::shell::{ShellError, Span, line_and_column};
pub use cursor::{AtCursor, at_cursor};
pub(crate) use parser::{
    LAB, grammar, join_lines, lab_command, may_define, parse_earlier_script, parse_under, syntax_report,
};
pub use parser::{check_syntax, parse_script};
pub(crate) use verb::LabCommand;

/// Whether a text (without its final newline) is complete, valid or not: it has no open quote, substitution or
/// here-document, and no trailing line continuation.
pub fn is_complete(text: &str) -> bool {
    !parse_script(text).is_err_and(|error| error.incomplete)
}

/// Splits a multi-line text into steps that run in sequence. Every step but the last is complete.
///
/// ```
/// use swarmlab::internals::session::shell::steps;
///
/// assert_eq!(steps("docker ps \\\n -a\necho 'a\nb'\n\nhosts"), ["docker ps \\\n -a", "echo 'a\nb'", "hosts"]);
/// ```
pub fn steps(text: &str) -> Vec<&str> {
    let (mut steps, mut from, mut end) = (Vec::new(), 0, 0);
    for line in text.split_inclusive('\n') {
        end += line.len();
        if is_complete(text[from..end].trim_end_matches('\n')) || end == text.len() {
            steps.push(text[from..end].trim_end_matches('\n'));
            from = end;
        }
    }
    steps.retain(|step| !step.trim().is_empty());
    steps
}

/// The longest text that the parser accepts, in bytes.
pub const MAX_SHELL_BYTES: usize = crate::shell::limits::SCRIPT_BYTES;

/// The names of the text filters, in the order of the documentation.
pub const FILTERS: &[&str] = &[
    "grep", "wc", "head", "tail", "sort", "uniq", "awk", "cut", "tr", "sed", "cat", "less", "more", "echo", "printf",
    "seq", "tee", "base64",
];

/// The network client programs on every host.
pub const NETWORK_CLIENTS: &[&str] = &["curl", "wget", "ping", "nslookup", "getent", "nc"];

#[cfg(test)]
mod tests;
