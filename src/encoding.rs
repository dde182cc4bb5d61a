//! Turns the bytes of a file into text, and text into a part of a URL.
//!
//! Files that the simulated Docker reads do not pass through here, because Docker has its own rule for each kind.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use std::borrow::Cow;

/// The text of a file in UTF-8, or in UTF-16 with a byte order mark, without that mark. Invalid bytes become U+FFFD.
pub(crate) fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    encoding_rs::UTF_8.decode(bytes).0
}

/// As [`decode_lossy`], but invalid bytes are an error, which is worded to follow the file's name.
pub(crate) fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, String> {
    let (text, encoding, is_malformed) = encoding_rs::UTF_8.decode(bytes);
    if !is_malformed {
        return Ok(text);
    }
    let line = text.chars().take_while(|c| *c != char::REPLACEMENT_CHARACTER).filter(|c| *c == '\n').count() + 1;
    Err(format!("is not valid {} (in line {line}); save it with UTF-8 encoding", encoding.name()))
}

/// Names the first character that looks like a space, or like nothing, but that TOML and YAML take for a letter.
pub(crate) fn false_space(text: &str) -> Option<String> {
    text.chars().find_map(|c| {
        let name = match c {
            '\u{a0}' | '\u{2007}' | '\u{202f}' => "a no-break space",
            '\u{200b}' | '\u{2060}' => "a zero-width character",
            _ if c.is_whitespace() && !c.is_ascii() => "a typographic space",
            _ => return None,
        };
        Some(format!("{name} (U+{:04X})", u32::from(c)))
    })
}

/// Escapes all but the unreserved characters of RFC 3986.
pub(crate) fn percent_encode(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, ESCAPED).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_byte_order_mark_selects_the_encoding_and_is_dropped() {
        let marked = "\u{feff}узел\r\n";
        let little: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = marked.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for bytes in ["узел\r\n".as_bytes(), marked.as_bytes(), &little, &big] {
            assert_eq!(decode(bytes).unwrap(), "узел\r\n");
        }
    }

    #[test]
    fn invalid_bytes_are_located() {
        assert!(decode(b"a\nb\ncaf\xe9\n").unwrap_err().contains("line 3"));
        assert!(decode(b"\xff\xfea\0\n").unwrap_err().contains("UTF-16LE"));
    }
}
