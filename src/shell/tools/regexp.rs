//! POSIX regular expressions on the `regex` crate, whose running time is linear in the text.

use super::{Failure, Outcome, fail, not_modelled};
use regex::{Regex, RegexBuilder};
use std::cell::OnceCell;

/// The largest compiled pattern, in bytes.
const MAX_COMPILED: usize = 1 << 20;
/// How far beyond a match [`Regexp::check_longest`] looks for a longer one, in bytes.
const LOOKAHEAD: usize = 64;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::shell) enum Syntax {
    Fixed,
    Basic,
    Extended,
    Perl,
}

pub(in crate::shell) struct Regexp {
    /// Set if the pattern is plain text, which is compiled only when positions are needed.
    literal: Option<String>,
    regex: OnceCell<Regex>,
    /// For a pattern with alternatives: the same pattern, anchored at both ends.
    anchored: Option<Regex>,
}

impl Regexp {
    pub(in crate::shell) fn new(
        pattern: &str,
        syntax: Syntax,
        ignore_case: bool,
        work: &mut usize,
    ) -> Result<Self, Failure> {
        Self::compile(pattern, &translate(pattern, syntax)?, ignore_case, work)
    }

    /// Compiles `text`, the translation of `pattern`.
    pub(super) fn compile(pattern: &str, text: &str, ignore_case: bool, work: &mut usize) -> Result<Self, Failure> {
        *work += 8192 + 256 * text.len().min(MAX_COMPILED);
        if *work > crate::shell::limits::WORK {
            return Err(Failure::TooLarge);
        }
        if !ignore_case && pattern.len() < 256 && text == regex::escape(pattern) {
            return Ok(Self { literal: Some(pattern.to_owned()), regex: OnceCell::new(), anchored: None });
        }
        let build = |text: &str| {
            RegexBuilder::new(text)
                .case_insensitive(ignore_case)
                .dot_matches_new_line(true)
                .size_limit(MAX_COMPILED)
                .build()
        };
        let ambiguous = text.contains('|') && !text.replace("[^", "").contains(['^', '$']) && !text.contains(r"\b");
        match build(text) {
            Ok(regex) => Ok(Self {
                literal: None,
                regex: regex.into(),
                anchored: ambiguous.then(|| build(&format!("^(?:{text})$")).ok()).flatten(),
            }),
            Err(error) if error.to_string().contains("unclosed") => {
                fail(2, format!("Invalid regular expression: '{pattern}'"))
            }
            Err(_) => not_modelled(format!("/{pattern}/")),
        }
    }

    pub(in crate::shell) fn is_match(&self, text: &str) -> bool {
        self.literal.as_deref().map_or_else(|| self.regex().is_match(text), |literal| text.contains(literal))
    }

    pub(super) fn regex(&self) -> &Regex {
        let literal = self.literal.as_deref().unwrap_or_default();
        self.regex.get_or_init(|| Regex::new(&regex::escape(literal)).expect("a short escaped text is a valid pattern"))
    }

    /// POSIX picks the longest alternative and the crate picks the first. Fails if that changes this match.
    pub(super) fn check_longest(&self, text: &str, found: regex::Match<'_>) -> Outcome {
        let Some(anchored) = &self.anchored else { return Ok(()) };
        let mut longer = (1..=LOOKAHEAD).filter_map(|extra| text.get(found.start()..found.end() + extra));
        if longer.any(|text| anchored.is_match(text)) { not_modelled(format!("/{}/", self.regex())) } else { Ok(()) }
    }
}

/// Translates a pattern to the syntax of the crate.
pub(super) fn translate(pattern: &str, syntax: Syntax) -> Result<String, Failure> {
    if syntax == Syntax::Fixed {
        return Ok(regex::escape(pattern));
    }
    if syntax == Syntax::Perl {
        return super::perl::translate(pattern);
    }
    let basic = syntax == Syntax::Basic;
    // The operator that came last; `(` also stands for the start, and a space for an ordinary character.
    let (mut out, mut chars, mut previous) = (String::new(), pattern.chars(), '(');
    while let Some(first) = chars.next() {
        let escaped = first == '\\';
        let Some(c) = (if escaped { chars.next() } else { Some(first) }) else { return fail(2, "Trailing backslash") };
        let rest = chars.as_str();
        let is_operator = match c {
            '(' | ')' | '|' | '+' | '?' | '}' => escaped == basic,
            '{' => escaped == basic && rest.starts_with(|c: char| c.is_ascii_digit() || c == ','),
            _ if escaped => false,
            '*' => !basic || !"(|^".contains(previous),
            '^' => !basic || "(|".contains(previous),
            '$' => !basic || rest.is_empty() || rest.starts_with(r"\)") || rest.starts_with(r"\|"),
            c => c == '.',
        };
        match c {
            '1'..='9' | '`' | '\'' | 'x' if escaped => return not_modelled(format!("/{pattern}/")),
            '?' if is_operator && "(*+?}".contains(previous) => return not_modelled(format!("/{pattern}/")),
            '<' if escaped => out += r"\b{start}",
            '>' if escaped => out += r"\b{end}",
            'w' | 'W' | 's' | 'S' | 'b' | 'B' if escaped => out.extend(['\\', c]),
            '[' if !escaped => bracket(&mut chars, &mut out),
            '{' if is_operator && rest.starts_with(',') => out += "{0",
            c if is_operator => out.push(c),
            c => out += &regex::escape(c.encode_utf8(&mut [0; 4])),
        }
        previous = if is_operator { c } else { ' ' };
    }
    Ok(out)
}

/// Translates a bracket expression, in which a backslash is an ordinary character.
fn bracket(chars: &mut std::str::Chars<'_>, out: &mut String) {
    out.push('[');
    if chars.as_str().starts_with('^') {
        out.extend(chars.next());
    }
    let start = out.len();
    while let Some(c) = chars.next() {
        match c {
            ']' if out.len() > start => return out.push(']'),
            '[' if chars.as_str().starts_with(':') => {
                *out += &format!("[{}]", chars.take_while(|c| *c != ']').collect::<String>())
            }
            '[' | ']' | '\\' | '&' | '~' => out.extend(['\\', c]),
            c => out.push(c),
        }
    }
}
