//! Finds the end of a lab command in a script, and the command substitutions in it.

use super::{LocatedError, Span, quoted_length};
use crate::shell::{RawExtent, substitution_length};

/// How `$(` and backticks are read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Substitutions {
    Run,
    Literal,
}

impl Substitutions {
    /// Notes and the names of marks are free text. A `why` with a substitution is an ordinary command.
    pub(crate) fn in_command(name: &str) -> Self {
        if matches!(name, "note" | "mark" | "seek" | "why") { Self::Literal } else { Self::Run }
    }
}

/// A lab command ends at `;`, a comment or a newline outside quotes and substitutions. A quote that is not closed on its
/// line is an ordinary character, as in `note it's done`.
pub(crate) fn extent(source: &str, in_parentheses: bool, mode: Substitutions) -> Result<RawExtent, LocatedError> {
    let bytes = source.as_bytes();
    let mut substitutions = Vec::new();
    let mut at = 0;
    let mut depth = 0;
    let mut in_double_quotes = false;
    while let Some(&byte) = bytes.get(at) {
        // Backticks in a quoted message are more likely to be punctuation.
        let is_substitution = bytes[at..].starts_with(b"$(") || (byte == b'`' && !in_double_quotes);
        if is_substitution && mode == Substitutions::Run {
            let length = substitution_length(&source[at..]).map_err(|error| error.shifted(at))?;
            substitutions.push(Span::new(at, at + length));
            at += length;
            continue;
        }
        match byte {
            b'\n' => break,
            b'"' if in_double_quotes => in_double_quotes = false,
            b'\\' if in_double_quotes => at += 1,
            _ if in_double_quotes => {}
            b'\r' | b';' => break,
            b')' if in_parentheses && depth == 0 => break,
            b'(' => depth += 1,
            b')' => depth -= 1,
            b'#' if at > 0 && bytes[at - 1].is_ascii_whitespace() => break,
            b'\\' if source[at + 1..].starts_with('\n') => at += 1,
            b'\\' if source[at + 1..].starts_with("\r\n") => at += 2,
            b'"' => in_double_quotes = quoted_on_line(&source[at + 1..], byte).is_some(),
            b'\'' => at += quoted_on_line(&source[at + 1..], byte).map_or(0, |length| length + 1),
            _ => {}
        }
        at += 1;
    }
    Ok(RawExtent { length: source[..at.min(source.len())].trim_end().len(), substitutions })
}

fn quoted_on_line(text: &str, quote: u8) -> Option<usize> {
    quoted_length(text.split('\n').next()?, quote)
}

/// The substitutions of one valid lab command.
pub(super) fn substitutions(line: &str) -> Vec<Span> {
    let mode = Substitutions::in_command(line.split_whitespace().next().unwrap_or_default());
    extent(line, false, mode).unwrap_or_default().substitutions
}

/// Replaces each substitution with a variable of the same length, so that error positions stay right.
pub(crate) fn mask_substitutions(line: &str) -> String {
    let mut masked = line.to_owned();
    for Span { start, end } in substitutions(line) {
        let variable = match end - start {
            length @ ..4 => format!("${}", "_".repeat(length - 1)),
            length => format!("${{{}}}", "_".repeat(length - 3)),
        };
        masked.replace_range(start..end, &variable);
    }
    masked
}
