//! Lesson text with interpolated expressions, such as `kill @{raft.leader}`. Expressions use the syntax of checks and
//! are evaluated on use.

use crate::observe::View;
use crate::predicate::{ConditionError, Expression};
use std::sync::Arc;

/// A template for text or shell commands.
#[derive(Clone, Debug)]
pub struct Line {
    source: Arc<str>,
    parts: Arc<Vec<Part>>,
}

#[derive(Clone, Debug)]
enum Part {
    Text(String),
    Value(Expression),
}

impl Line {
    /// Parses a template.
    ///
    /// # Errors
    ///
    /// Fails if `@{...}` does not contain a valid expression. The span refers to `source`.
    pub fn parse(source: &str) -> Result<Self, ConditionError> {
        let (mut parts, mut at) = (Vec::new(), 0);
        while let Some(open) = source[at..].find("@{").map(|found| at + found) {
            let from = open + 2;
            let Some(close) = closing_brace(&source[from..]).map(|found| from + found) else {
                let message = "`@{` is never closed".to_owned();
                return Err(ConditionError { span: (open, from), message, help: Some("use @{raft.leader}".into()) });
            };
            parts.push(Part::Text(source[at..open].to_owned()));
            let value = Expression::of_step(&source[from..close])
                .map_err(|error| ConditionError { span: (from + error.span.0, from + error.span.1), ..error })?;
            parts.push(Part::Value(value));
            at = close + 1;
        }
        parts.push(Part::Text(source[at..].to_owned()));
        Ok(Self { source: source.into(), parts: parts.into() })
    }

    /// The template's source.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// Renders the template. A value that cannot be evaluated becomes `?`.
    pub fn filled(&self, view: &dyn View) -> String {
        let part = |part: &Part| match part {
            Part::Text(text) => text.clone(),
            Part::Value(value) => value.text(view).unwrap_or_else(|_| "?".into()),
        };
        self.parts.iter().map(part).collect()
    }

    /// Like [`Self::filled`], but fails with the reason if a value cannot be evaluated.
    pub(super) fn try_filled(&self, view: &dyn View) -> Result<String, String> {
        let part = |part: &Part| match part {
            Part::Text(text) => Ok(text.clone()),
            Part::Value(value) => value.text(view),
        };
        self.parts.iter().map(part).collect()
    }

    /// Whether the template contains an expression.
    pub(super) fn has_values(&self) -> bool {
        self.parts.iter().any(|part| matches!(part, Part::Value(_)))
    }

    /// Whether `text` is this template with any values, on one line or continued on several.
    pub(super) fn matches(&self, text: &str) -> bool {
        let joined = |text: &str| text.replace("\\\n", "").split_whitespace().collect::<Vec<_>>().join(" ");
        let text = &*joined(text);
        let pattern = joined(&self.filled_with("\0"));
        let Some((first, rest)) = pattern.split_once('\0') else { return pattern == text };
        let (middle, last) = rest.rsplit_once('\0').unwrap_or(("", rest));
        let inner = text.strip_prefix(first).and_then(|text| text.strip_suffix(last));
        middle.split('\0').fold(inner, |text, part| Some(text?.split_once(part)?.1)).is_some()
    }

    /// Whether the line only lets time pass.
    pub(super) fn only_waits(&self) -> bool {
        self.source.split([';', '\n']).all(|part| matches!(part.split_whitespace().next(), Some("wait" | "sleep")))
    }

    /// Renders the template with `value` in place of every expression.
    pub(super) fn filled_with(&self, value: &str) -> String {
        self.filled_from(|| value)
    }

    /// Renders the template with the next of `values` in place of each expression.
    pub(super) fn filled_from<'v>(&self, mut values: impl FnMut() -> &'v str) -> String {
        let part = |part: &Part| match part {
            Part::Text(text) => text.clone(),
            Part::Value(_) => values().to_owned(),
        };
        self.parts.iter().map(part).collect()
    }
}

/// The offset of the `}` that closes a brace opened just before `text`.
fn closing_brace(text: &str) -> Option<usize> {
    let (mut depth, mut quote) = (1, None);
    for (at, c) in text.char_indices() {
        match (quote, c) {
            (Some(open), _) if open == c => quote = None,
            (Some(_), _) => {}
            (None, '"' | '\'') => quote = Some(c),
            (None, '{') => depth += 1,
            (None, '}') => depth -= 1,
            _ => {}
        }
        if depth == 0 {
            return Some(at);
        }
    }
    None
}
