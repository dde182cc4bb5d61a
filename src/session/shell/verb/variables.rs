//! Shell variables in lab commands: their expansion, and the syntax check of a command before their values are known.

use super::extent::substitutions;
use super::{LabCommand, LocatedError, Span, isolated_hosts, leader_mentions, mask_substitutions, parse_command};

/// Values of each type that an argument can have, tried in place of a variable.
const SAMPLES: [&str; 11] = ["1", "1s", "+1s", "1%", "1/s", "http://a/", "loss=1%", "ok", "up", "daemon", "out"];

/// The first of the distinct numbers that are tried before the samples. Each is a valid host name, port and MTU.
const FIRST_NUMBER: usize = 1_001;

/// Bounds the work for a command with very many variables.
const MAX_ATTEMPTS: usize = 64;

/// The position of each part of a command that gets its value at run time: a parameter, a substitution or `leader`.
pub(crate) fn variables(line: &str) -> impl Iterator<Item = Span> {
    parameters(line).map(|(span, _)| span).chain(substitutions(line)).chain(leader_mentions(line))
}

/// The position and name of each `$NAME` and `${NAME}`.
fn parameters(line: &str) -> impl Iterator<Item = (Span, &str)> {
    line.match_indices('$').filter_map(|(start, _)| {
        let braces = usize::from(line[start + 1..].starts_with('{'));
        let rest = &line[start + 1 + braces..];
        let length = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
        let is_closed = braces == 0 || rest[length..].starts_with('}');
        (length > 0 && is_closed).then(|| (Span::new(start, start + 1 + length + 2 * braces), &rest[..length]))
    })
}

/// Expands each `$NAME` and `${NAME}` that has a value. Returns `None` if there is none.
pub fn expand_variables(line: &str, value: impl Fn(&str) -> Option<String>) -> Option<String> {
    let (mut expanded, mut copied) = (String::new(), 0);
    for (span, text) in parameters(line).filter_map(|(span, name)| Some((span, value(name)?))) {
        expanded += &line[copied..span.start];
        expanded += &text;
        copied = span.end;
    }
    (copied > 0).then(|| expanded + &line[copied..])
}

/// Parses a lab command before it runs. Only an error in its literal text is reported.
///
/// The result is that of [`parse_with_samples`], or `None` for a partition whose second group is implied.
pub(crate) fn parse_unexpanded(line: &str) -> Result<Option<LabCommand>, LocatedError> {
    let line = mask_substitutions(line);
    if isolated_hosts(&line).is_some_and(|hosts| !hosts.is_empty()) {
        return parse_with_samples(&format!("{line} | $others")).map(|_| None);
    }
    parse_with_samples(&line)
}

/// A variable that the parser rejects is replaced with sample values until one fits. The result has the right variant
/// and literal arguments; the other arguments are placeholders. It is `None` if no sample fits.
pub(crate) fn parse_with_samples(line: &str) -> Result<Option<LabCommand>, LocatedError> {
    let written: Vec<Span> = parameters(line).map(|(span, _)| span).collect();
    let mut rejections = vec![0; written.len()];
    let mut previous: Option<LocatedError> = None;
    for _ in 0..MAX_ATTEMPTS {
        let (text, replaced) = with_samples(line, &written, &rejections);
        let mut error = match parse_command(&text) {
            Ok(command) => return Ok(Some(command)),
            Err(error) => error,
        };
        let touches = |span: &Span| span.start <= error.span.end && error.span.start <= span.end;
        let suspects: Vec<usize> = (0..replaced.len()).filter(|index| touches(&replaced[*index])).collect();
        if let Some(&first) = suspects.first() {
            if suspects.iter().all(|index| rejections[*index] <= SAMPLES.len()) {
                suspects.iter().for_each(|index| rejections[*index] += 1);
                previous = Some(error);
                continue;
            }
            // In `latncy=$delay`, the error is the same for every value.
            let has_literal_prefix = error.span.start < replaced[first].start;
            if !has_literal_prefix
                || previous.is_none_or(|previous| previous.message.to_string() != error.message.to_string())
            {
                return Ok(None);
            }
        }
        let in_line = |at: usize| match replaced.iter().rposition(|span| span.end <= at) {
            Some(index) => written[index].end + (at - replaced[index].end),
            None => at,
        };
        error.span = Span::new(in_line(error.span.start), in_line(error.span.end));
        return Err(error);
    }
    Ok(None)
}

/// Replaces each variable with its next sample. Also returns where the replacements are in the new text.
fn with_samples(line: &str, variables: &[Span], rejections: &[usize]) -> (String, Vec<Span>) {
    let (mut text, mut replaced, mut copied) = (String::new(), Vec::new(), 0);
    for (index, span) in variables.iter().enumerate() {
        text += &line[copied..span.start];
        let start = text.len();
        match rejections[index] {
            0 => text += &line[span.start..span.end],
            1 => text += &(FIRST_NUMBER + index).to_string(),
            count => text += SAMPLES[count - 2],
        }
        replaced.push(Span::new(start, text.len()));
        copied = span.end;
    }
    (text + &line[copied..], replaced)
}
