//! Maps positions in a decoded TOML string to offsets in its file, so that errors can point inside the string.
//!
//! It does no decoding, but aligns the raw string with the decoded one.

/// A decoded string with the file offset of each byte.
#[derive(Clone, Debug)]
pub(crate) struct Placed {
    /// The decoded text.
    pub(crate) text: String,
    /// The span of the raw string, including its quotes.
    pub(crate) span: (usize, usize),
    /// The file offset of each byte of the text, and of its end. Empty if the alignment failed.
    places: Vec<usize>,
}

impl Placed {
    /// Aligns the decoded `text` with the raw string at `span` of `source`.
    pub(crate) fn new(source: &str, span: (usize, usize), text: &str) -> Self {
        let places = places(source, span, text).unwrap_or_default();
        Self { text: text.to_string(), span, places }
    }

    /// Replaces the text. Every range of the result maps to the whole span.
    pub(crate) fn with(&self, text: String) -> Self {
        Self { text, span: self.span, places: Vec::new() }
    }

    /// Converts a range of the text to a byte range of the file.
    pub(crate) fn range(&self, start: usize, end: usize) -> (usize, usize) {
        match (self.places.get(start), self.places.get(end)) {
            (Some(&start), Some(&end)) => (start, end.max(start)),
            _ => self.span,
        }
    }
}

fn places(source: &str, (start, end): (usize, usize), text: &str) -> Option<Vec<usize>> {
    let written = source.get(start..end)?;
    let quote = written.chars().next().filter(|c| matches!(c, '"' | '\''))?;
    let triple: String = [quote; 3].iter().collect();
    let long = written.len() >= 6 && written.starts_with(&triple) && written.ends_with(&triple);
    let width = if long { 3 } else { 1 };
    let stop = end.checked_sub(width).filter(|&stop| stop >= start + width)?;
    let mut at = start + width;
    if long {
        let rest = &source[at..stop];
        at += if rest.starts_with("\r\n") { 2 } else { usize::from(rest.starts_with('\n')) };
    }
    let mut places = Vec::with_capacity(text.len() + 1);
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
        let written = rest.chars().next()?;
        let step = match (quote, written) {
            ('"', '\\') => match rest[1..].chars().next()? {
                'u' => 6,
                'U' => 10,
                'x' => 4,
                escape => 1 + escape.len_utf8(),
            },
            (_, '\r') if c == '\n' => 2,
            (_, written) if written == c => c.len_utf8(),
            _ => return None,
        };
        places.extend(std::iter::repeat_n(at, c.len_utf8()));
        at += step;
    }
    places.push(at);
    Some(places)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_are_those_of_the_file() {
        for (source, text, at, place) in [
            ("x = \"a\\\"b\"", "a\"b", 2, 8),
            ("x = 'ab'", "ab", 1, 6),
            ("x = \"\"\"\nab\ncd\"\"\"", "ab\ncd", 3, 11),
            ("x = \"\"\"a\\\n   b\"\"\"", "ab", 1, 13),
            ("x = \"\\u00e9b\"", "éb", 2, 11),
        ] {
            let span = (4, source.len());
            assert_eq!(Placed::new(source, span, text).range(at, at), (place, place), "{source}");
        }
        assert_eq!(Placed::new("x = 5", (4, 5), "5").range(0, 1), (4, 5));
    }
}
