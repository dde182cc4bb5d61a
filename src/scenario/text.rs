//! Maps positions in a decoded TOML string to offsets in its file, so that errors can point inside the string.
//!
//! It does no decoding, but aligns the raw string with the decoded one.

/// A decoded string with the file offset of each byte.
#[derive(Clone, Debug)]
pub(crate) struct SpannedText {
    /// The decoded text.
    pub(crate) text: String,
    /// The span of the raw string, including its quotes.
    pub(crate) span: (usize, usize),
    /// The file offset of each byte of the text, and of its end. Empty if the alignment failed.
    offsets: Vec<usize>,
}

impl SpannedText {
    /// Aligns the decoded `text` with the raw string at `span` of `source`.
    pub(crate) fn new(source: &str, span: (usize, usize), text: &str) -> Self {
        let offsets = source_offsets(source, span, text).unwrap_or_default();
        Self { text: text.to_string(), span, offsets }
    }

    /// Replaces the text. Every range of the result maps to the whole span.
    pub(crate) fn with_text(&self, text: String) -> Self {
        Self { text, span: self.span, offsets: Vec::new() }
    }

    /// Replaces ranges of the text, which must be in order. A replacement maps to the start of what it replaces.
    pub(super) fn replaced(&self, replacements: &[((usize, usize), String)]) -> Self {
        let (mut result, mut copied) = (self.with_text(String::new()), 0);
        for ((start, end), value) in replacements {
            result.text.extend([&self.text[copied..*start], value]);
            result.offsets.extend(self.offsets.get(copied..*start).unwrap_or_default());
            result.offsets.extend(self.offsets.get(*start).into_iter().cycle().take(value.len()));
            copied = *end;
        }
        result.text += &self.text[copied..];
        result.offsets.extend(self.offsets.get(copied..).unwrap_or_default());
        result
    }

    /// Converts a range of the text to a byte range of the file.
    pub(crate) fn range(&self, start: usize, end: usize) -> (usize, usize) {
        match (self.offsets.get(start), self.offsets.get(end)) {
            (Some(&start), Some(&end)) => (start, end.max(start)),
            _ => self.span,
        }
    }
}

fn source_offsets(source: &str, (start, end): (usize, usize), text: &str) -> Option<Vec<usize>> {
    let raw = source.get(start..end)?;
    let quote = raw.chars().next().filter(|c| matches!(c, '"' | '\''))?;
    let triple: String = [quote; 3].iter().collect();
    let is_multiline = raw.len() >= 6 && raw.starts_with(&triple) && raw.ends_with(&triple);
    let width = if is_multiline { 3 } else { 1 };
    let stop = end.checked_sub(width).filter(|&stop| stop >= start + width)?;
    let mut at = start + width;
    if is_multiline {
        let rest = &source[at..stop];
        at += if rest.starts_with("\r\n") { 2 } else { usize::from(rest.starts_with('\n')) };
    }
    let mut offsets = Vec::with_capacity(text.len() + 1);
    for c in text.chars() {
        if quote == '"' {
            // A line-ending backslash removes all white space up to the next character.
            while let Some(rest) = source.get(at..stop).and_then(|rest| rest.strip_prefix('\\')) {
                if !rest.trim_start_matches([' ', '\t', '\r']).starts_with('\n') {
                    break;
                }
                at = stop - rest.trim_start().len();
            }
        }
        let rest = source.get(at..stop)?;
        let raw = rest.chars().next()?;
        let step = match (quote, raw) {
            ('"', '\\') => match rest[1..].chars().next()? {
                'u' => 6,
                'U' => 10,
                'x' => 4,
                escape => 1 + escape.len_utf8(),
            },
            (_, '\r') if c == '\n' => 2,
            (_, raw) if raw == c => c.len_utf8(),
            _ => return None,
        };
        offsets.extend(std::iter::repeat_n(at, c.len_utf8()));
        at += step;
    }
    offsets.push(at);
    Some(offsets)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offsets_point_into_the_file() {
        for (source, text, at, offset) in [
            ("x = \"a\\\"b\"", "a\"b", 2, 8),
            ("x = 'ab'", "ab", 1, 6),
            ("x = \"\"\"\nab\ncd\"\"\"", "ab\ncd", 3, 11),
            ("x = \"\"\"a\\\n   b\"\"\"", "ab", 1, 13),
            ("x = \"\\u00e9b\"", "éb", 2, 11),
        ] {
            let span = (4, source.len());
            assert_eq!(SpannedText::new(source, span, text).range(at, at), (offset, offset), "{source}");
        }
        assert_eq!(SpannedText::new("x = 5", (4, 5), "5").range(0, 1), (4, 5));
    }
}
