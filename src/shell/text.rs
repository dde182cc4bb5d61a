//! Names, paths, quoting, escapes, and binary data inside strings.
//!
//! The shell keeps all data in strings. A byte that is not valid UTF-8 is stored as one of the last 128 private-use
//! characters, so random bytes survive a pipe unchanged.

use std::borrow::Cow;

const BYTE_BASE: u32 = 0x10_FF00;
/// The first UTF-8 byte of every character that stands for a raw byte.
const BYTE_LEAD: u8 = 0xF4;

fn raw_byte(c: char) -> Option<u8> {
    (u32::from(c) >= BYTE_BASE + 0x80).then_some(c as u8)
}

/// Converts bytes to a string without loss.
pub(super) fn decode(bytes: &[u8]) -> String {
    let escape = |byte: &u8| char::from_u32(if byte.is_ascii() { 0 } else { BYTE_BASE } + u32::from(*byte));
    if let Some(text) = str::from_utf8(bytes).ok().filter(|_| !bytes.contains(&BYTE_LEAD)) {
        return text.to_owned();
    }
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        if chunk.valid().chars().any(|c| raw_byte(c).is_some()) {
            text.extend(chunk.valid().as_bytes().iter().filter_map(escape));
        } else {
            text += chunk.valid();
        }
        text.extend(chunk.invalid().iter().filter_map(escape));
    }
    text
}

/// The inverse of [`decode`].
pub(super) fn encode(text: &str) -> Cow<'_, [u8]> {
    if !text.as_bytes().contains(&BYTE_LEAD) {
        return text.as_bytes().into();
    }
    let mut bytes = Vec::new();
    for c in text.chars() {
        match raw_byte(c) {
            Some(byte) => bytes.push(byte),
            None => bytes.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes()),
        }
    }
    bytes.into()
}

/// Replaces raw bytes with U+FFFD for display.
pub(crate) fn lossy(text: &str) -> String {
    match encode(text) {
        Cow::Borrowed(_) => text.to_owned(),
        Cow::Owned(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
    }
}

/// The length of the variable name that `text` starts with.
pub(super) fn name_length(text: &str) -> usize {
    if text.starts_with(|c: char| c.is_ascii_digit()) {
        return 0;
    }
    text.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || *byte == b'_').count()
}

pub(super) fn is_name(text: &str) -> bool {
    !text.is_empty() && name_length(text) == text.len()
}

/// The text after a leading `[..]`, or all of it if it has none.
pub(super) fn skip_subscript(text: &str) -> &str {
    if !text.starts_with('[') {
        return text;
    }
    let mut depth = 0;
    for (at, byte) in
        text.bytes().take(super::limits::SUBSCRIPT_BYTES).enumerate().take_while(|(_, byte)| *byte != b'\n')
    {
        depth += i32::from(byte == b'[') - i32::from(byte == b']');
        if depth == 0 {
            return &text[at + 1..];
        }
    }
    text
}

/// Splits off the leading decimal digits.
pub(super) fn split_digits(text: &str) -> (&str, &str) {
    text.split_at(text.bytes().take_while(u8::is_ascii_digit).count())
}

/// Resolves `path` against `dir`, and removes `.` and `..`.
pub(crate) fn absolute(dir: &str, path: &str) -> String {
    let mut resolved = String::with_capacity(dir.len() + path.len() + 2);
    for part in (if path.starts_with('/') { "" } else { dir }).split('/').chain(path.split('/')) {
        match part {
            "" | "." => {}
            ".." => resolved.truncate(resolved.rfind('/').unwrap_or(0)),
            name => resolved.extend(["/", name]),
        }
    }
    if resolved.is_empty() { "/".into() } else { resolved }
}

pub(super) fn file_name(path: &str) -> &str {
    path.trim_end_matches('/').rsplit('/').next().unwrap_or(path)
}

/// Quotes a word so that the shell reads it back unchanged.
pub(crate) fn quote(word: &str) -> String {
    if !word.is_empty() && word.chars().all(|c| c.is_alphanumeric() || "_./:=@%+,-".contains(c)) {
        return word.to_owned();
    }
    format!("'{}'", word.replace('\'', "'\\''"))
}

/// Splits at the first `delimiter` that no backslash escapes.
pub(super) fn until_unescaped(text: &str, delimiter: char) -> Option<(&str, &str)> {
    let mut escaped = false;
    for (at, c) in text.char_indices() {
        if c == delimiter && !escaped {
            return Some((&text[..at], &text[at + c.len_utf8()..]));
        }
        escaped = c == '\\' && !escaped;
    }
    None
}

/// A set of backslash escapes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Escapes {
    /// `echo -e`: octal is `\0NNN`, and `\c` ends the output.
    Echo,
    /// `printf %b`: like `Echo`, but octal may also be `\NNN`.
    Argument,
    /// `printf` and `$'..'`: octal is `\NNN`, and quotes can be escaped.
    Format,
}

/// Interprets backslash escapes. The flag says whether `\c` ended the text.
pub(super) fn unescape(text: &str, escapes: Escapes) -> (String, bool) {
    let (mut out, mut rest) = (Vec::new(), text);
    while let Some((before, after)) = rest.split_once('\\') {
        out.extend_from_slice(&encode(before));
        rest = after;
        let letter = after.chars().next().unwrap_or(' ');
        let (skip, radix, max_digits) = match letter {
            'c' if escapes != Escapes::Format => return (decode(&out), true),
            '0' if escapes != Escapes::Format => (0, 8, 4),
            '0'..='7' if escapes != Escapes::Echo => (0, 8, 3),
            'x' => (1, 16, 2),
            'u' => (1, 16, 4),
            'U' => (1, 16, 8),
            '"' | '\'' | '?' if escapes == Escapes::Format => continue,
            _ => {
                let known = "abeEfnrtv\\".find(letter);
                out.push(known.map_or(b'\\', |index| b"\x07\x08\x1b\x1b\x0c\n\r\t\x0b\\"[index]));
                rest = &after[usize::from(known.is_some())..];
                continue;
            }
        };
        let end = skip + after[skip..].chars().take(max_digits).take_while(|c| c.is_digit(radix)).count();
        let Ok(code) = u32::from_str_radix(&after[skip..end], radix) else {
            out.push(b'\\');
            continue;
        };
        match char::from_u32(code).filter(|_| matches!(letter, 'u' | 'U')) {
            Some(c) => out.extend(c.to_string().bytes()),
            None => out.push(code as u8),
        }
        rest = &after[end..];
    }
    out.extend_from_slice(&encode(rest));
    (decode(&out), false)
}
