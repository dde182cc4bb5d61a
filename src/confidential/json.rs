//! Rewrites the strings of a JSON document, and leaves its keys, its numbers and its layout alone.

use serde::de::IgnoredAny;
use std::borrow::Cow;
use std::ops::Range;

/// Whether a text is one or more JSON objects or arrays.
pub(super) fn is_json(text: &str) -> bool {
    text.starts_with(['{', '['])
        && serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>().all(|it| it.is_ok())
}

/// The strings that `rewrite` changes, each with its new literal. `json` must be valid.
pub(super) fn rewritten(json: &str, rewrite: impl Fn(&str) -> Cow<'_, str>) -> Vec<(Range<usize>, String)> {
    let mut changes = Vec::new();
    let mut end = 0;
    while let Some(start) = json[end..].find('"').map(|at| end + at) {
        let mut strings = serde_json::Deserializer::from_str(&json[start..]).into_iter::<String>();
        let Some(Ok(text)) = strings.next() else { break };
        end = start + strings.byte_offset();
        if !json[end..].trim_start().starts_with(':')
            && let Cow::Owned(new) = rewrite(&text)
        {
            changes.push((start..end, serde_json::Value::from(new).to_string()));
        }
    }
    changes
}
