//! String, character and number literals in templates, as defined by <https://go.dev/ref/spec#Lexical_elements>.
//!
//! Each function takes text that starts with the literal, and returns its value and its length in bytes.

use crate::swarm::api::go::ESCAPES;
use serde_json::Value;

const INVALID: &str = "invalid syntax";

/// `\x` and octal escapes denote one byte; everything else denotes a code point.
enum Unit {
    Byte(u8),
    Char(char),
}

/// Reads `"text"`.
pub(super) fn string(text: &str) -> Result<(Value, usize), String> {
    let end = closing_quote(text, '"').ok_or("unterminated quoted string")?;
    let (mut rest, mut bytes) = (&text[1..end], Vec::new());
    while !rest.is_empty() {
        match unit(&mut rest, '"').ok_or(INVALID)? {
            Unit::Byte(byte) => bytes.push(byte),
            Unit::Char(c) => bytes.extend(c.encode_utf8(&mut [0; 4]).bytes()),
        }
    }
    let value = String::from_utf8(bytes).map_err(|_| super::unsupported("a string with invalid UTF-8"))?;
    Ok((value.into(), end + 1))
}

/// Reads `'c'`, whose value is an integer.
pub(super) fn character(text: &str) -> Result<(Value, usize), String> {
    let end = closing_quote(text, '\'').ok_or("unterminated character constant")?;
    let mut rest = &text[1..end];
    let code = match unit(&mut rest, '\'').ok_or(INVALID)? {
        Unit::Byte(byte) => u32::from(byte),
        Unit::Char(c) => u32::from(c),
    };
    if !rest.is_empty() {
        return Err(format!("malformed character constant: {}", &text[..=end]));
    }
    Ok((code.into(), end + 1))
}

/// Reads an integer in any base, or a decimal floating-point number.
pub(super) fn number(text: &str) -> Result<(Value, usize), String> {
    let ends = |&(at, c): &(usize, char)| {
        let exponent_sign = matches!(c, '+' | '-') && text[..at].ends_with(['e', 'E']);
        !(c.is_alphanumeric() || matches!(c, '.' | '_') || exponent_sign)
    };
    let end = text.char_indices().skip(1).find(ends).map_or(text.len(), |(at, _)| at);
    let (source, digits) = (&text[..end], text[..end].replace('_', ""));
    match (crate::swarm::api::go::signed(&digits), digits.parse::<f64>()) {
        (Ok(integer), _) => Ok((integer.into(), end)),
        (_, Ok(float)) if !float.is_finite() => Err(format!("illegal number syntax: {source:?}")),
        (_, Ok(float)) if digits.contains(['.', 'e', 'E']) => Ok((float.into(), end)),
        (_, Ok(_)) => Err(format!("integer overflow: {source:?}")),
        _ => Err(format!("bad number syntax: {source:?}")),
    }
}

fn closing_quote(text: &str, quote: char) -> Option<usize> {
    let mut chars = text.char_indices().skip(1).take_while(|(_, c)| *c != '\n');
    loop {
        match chars.next()? {
            (_, '\\') => _ = chars.next(),
            (at, c) if c == quote => return Some(at),
            _ => {}
        }
    }
}

/// Consumes one character or escape sequence.
fn unit(rest: &mut &str, quote: char) -> Option<Unit> {
    let text = *rest;
    let mut chars = text.chars();
    let code = |from: usize, to: usize, radix: u32| {
        text.get(from..to)?.chars().try_fold(0, |code, digit| Some(code * radix + digit.to_digit(radix)?))
    };
    let (unit, length) = match (chars.next()?, chars.next()) {
        ('\\', Some('x')) => (Unit::Byte(code(2, 4, 16)?.try_into().ok()?), 4),
        ('\\', Some('0'..='7')) => (Unit::Byte(code(1, 4, 8)?.try_into().ok()?), 4),
        ('\\', Some('u')) => (Unit::Char(char::from_u32(code(2, 6, 16)?)?), 6),
        ('\\', Some('U')) => (Unit::Char(char::from_u32(code(2, 10, 16)?)?), 10),
        ('\\', Some(c)) if c == quote => (Unit::Char(c), 2),
        ('\\', letter) => (Unit::Char(ESCAPES.iter().find(|(escape, _)| Some(*escape) == letter)?.1), 2),
        (c, _) => (Unit::Char(c), c.len_utf8()),
    };
    *rest = &text[length..];
    Some(unit)
}
