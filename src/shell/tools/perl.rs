//! The patterns of `grep -P` that the `regex` crate can run: its own syntax, `\K`, a leading look-behind and a trailing
//! look-ahead. Empty groups mark where the reported part of a match starts and ends.

use super::{Failure, not_modelled};
use regex::Regex;

/// Translates a pattern. The crate refuses any other look-around, and back-references.
pub(super) fn translate(pattern: &str) -> Result<String, Failure> {
    // The crate accepts these with another meaning.
    if ["++", "*+", "?+", "}+", "&&", "~~", r"\<", r"\>", r"\\"].iter().any(|part| pattern.contains(part)) {
        return not_modelled(format!("/{pattern}/"));
    }
    let mut text = pattern.replace(r"\K", "(?<start>)");
    if let Some((behind, rest)) = text.strip_prefix("(?<=").and_then(split_group) {
        text = format!("(?<behind>{behind})(?<start>){rest}");
    }
    if let Some((rest, group)) = text.rsplit_once("(?=")
        && let Some((ahead, "")) = split_group(group)
    {
        text = format!("{rest}(?<end>)(?:{ahead})");
    }
    Ok(text)
}

/// Splits the text after a `(` at its `)`. `None` if the group has a nested one.
fn split_group(text: &str) -> Option<(&str, &str)> {
    let (at, bracket) = text.match_indices(['(', ')']).find(|(at, _)| !text[..*at].ends_with('\\'))?;
    (bracket == ")").then(|| (&text[..at], &text[at + 1..]))
}

/// The parts of a line that `grep -o` prints.
pub(super) fn matches<'a>(regex: &Regex, line: &'a str) -> Vec<&'a str> {
    let mut parts = Vec::new();
    let mut from = 0;
    while let Some(captures) = regex.captures_at(line, from) {
        let whole = captures.get(0).expect("group 0 is the match");
        let start = captures.name("start").map_or(whole.start(), |mark| mark.start());
        let end = captures.name("end").map_or(whole.end(), |mark| mark.start());
        if start < end {
            parts.push(&line[start..end]);
        }
        // The next look-behind may overlap this match.
        let next = end.saturating_sub(captures.name("behind").map_or(0, |behind| behind.len()));
        let Some(next) = (next.max(whole.start() + 1)..=line.len()).find(|at| line.is_char_boundary(*at)) else {
            break;
        };
        from = next;
    }
    parts
}
