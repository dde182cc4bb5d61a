//! How Go formats durations, floats and strings, and parses booleans, integers and sizes. The client and the daemon both print these forms.

use crate::encoding::percent_encode;

/// Go's `Duration.String`: `5s`, `1m0s`, `1.5s`, `100ms`.
pub fn go_duration(nanos: i64) -> String {
    crate::engine::Duration::from_nanos(nanos).to_string()
}

/// A float as Go's `%v` of the shortest form: `0.25`, `0`, `1e-05`.
pub fn go_float(value: f64) -> String {
    let magnitude = value.abs();
    if magnitude != 0.0 && !(1e-4..1e21).contains(&magnitude) {
        let text = format!("{value:e}");
        let (mantissa, exponent) = text.split_once('e').unwrap_or((&text, "0"));
        let exponent: i32 = exponent.parse().unwrap_or(0);
        let sign = if exponent < 0 { '-' } else { '+' };
        return format!("{mantissa}e{sign}{:02}", exponent.abs());
    }
    format!("{value}")
}

/// Go's `%q`.
pub fn quote(text: &str) -> String {
    quote_with(text, '"', false)
}

/// Go's single-letter escapes, and the characters that they denote.
pub(super) const ESCAPES: [(char, char); 8] =
    [('a', '\x07'), ('b', '\x08'), ('f', '\x0c'), ('n', '\n'), ('r', '\r'), ('t', '\t'), ('v', '\x0b'), ('\\', '\\')];

/// Writes a Go literal between two `delimiter`s. With `ascii`, non-ASCII characters are escaped too.
pub(super) fn quote_with(text: &str, delimiter: char, ascii: bool) -> String {
    let mut out = String::from(delimiter);
    for c in text.chars() {
        match (ESCAPES.iter().find(|(_, escaped)| *escaped == c), u32::from(c)) {
            (Some((letter, _)), _) => out.extend(['\\', *letter]),
            _ if c == delimiter => out.extend(['\\', c]),
            (_, code) if c.is_ascii_control() => out += &format!("\\x{code:02x}"),
            _ if c.is_ascii() || !(ascii || c.is_control() || c.is_whitespace()) => out.push(c),
            (_, code @ ..=0xffff) => out += &format!("\\u{code:04x}"),
            (_, code) => out += &format!("\\U{code:08x}"),
        }
    }
    out.push(delimiter);
    out
}

/// An integer parsing error, as in Go's `strconv`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum NumberError {
    /// Not a number.
    Syntax,
    /// Too large or too small.
    Range,
}

impl NumberError {
    /// Go's error message.
    pub fn text(self) -> &'static str {
        match self {
            NumberError::Syntax => "invalid syntax",
            NumberError::Range => "value out of range",
        }
    }
}

/// Parses an unsigned integer with Go's base prefixes (`0x`, `0o`, `0b`, a leading 0).
pub fn magnitude(text: &str) -> Result<u64, NumberError> {
    let lower = text.to_ascii_lowercase();
    let (radix, digits) = match lower.as_bytes() {
        [b'0', b'x', ..] => (16, &lower[2..]),
        [b'0', b'o', ..] => (8, &lower[2..]),
        [b'0', b'b', ..] => (2, &lower[2..]),
        [b'0', _, ..] => (8, &lower[1..]),
        _ => (10, &lower[..]),
    };
    parse_digits(digits, radix)
}

/// Parses unsigned digits in the given radix.
pub fn parse_digits(digits: &str, radix: u32) -> Result<u64, NumberError> {
    if digits.is_empty() || !digits.chars().all(|c| c.is_digit(radix)) {
        return Err(NumberError::Syntax);
    }
    u64::from_str_radix(digits, radix).map_err(|_| NumberError::Range)
}

/// `strconv.ParseUint(text, 0, bits)`.
pub fn unsigned(text: &str, bits: u32) -> Result<u64, String> {
    magnitude(text)
        .and_then(|value| if bits < 64 && value >> bits != 0 { Err(NumberError::Range) } else { Ok(value) })
        .map_err(|error| format!("strconv.ParseUint: parsing {}: {}", quote(text), error.text()))
}

/// `strconv.ParseInt(text, 0, 64)`.
pub fn signed(text: &str) -> Result<i64, String> {
    let (negative, digits) = match text.strip_prefix('-') {
        Some(digits) => (true, digits),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    };
    magnitude(digits)
        .and_then(|value| {
            let value = i128::from(value) * if negative { -1 } else { 1 };
            i64::try_from(value).map_err(|_| NumberError::Range)
        })
        .map_err(|error| format!("strconv.ParseInt: parsing {}: {}", quote(text), error.text()))
}

/// Go's `strconv.ParseBool`.
pub fn boolean(text: &str) -> Result<bool, String> {
    match text {
        "1" | "t" | "T" | "true" | "TRUE" | "True" => Ok(true),
        "0" | "f" | "F" | "false" | "FALSE" | "False" => Ok(false),
        _ => Err(format!("strconv.ParseBool: parsing {}: invalid syntax", quote(text))),
    }
}

/// Parses a size with a binary suffix, such as `20m` or `1.5 GiB`, like `RAMInBytes` of docker/go-units.
pub fn bytes(text: &str) -> Result<i64, String> {
    let invalid = || format!("invalid size: '{text}'");
    let Some(end) = text.rfind(|c: char| c.is_ascii_digit() || c == '.' || c == ' ') else {
        return Err(invalid());
    };
    let (number, suffix) = text.split_at(end + 1);
    let number = number.strip_suffix(' ').unwrap_or(number);
    let value: f64 =
        number.parse().map_err(|_| format!("strconv.ParseFloat: parsing {}: invalid syntax", quote(number)))?;
    if value < 0.0 || !value.is_finite() {
        return Err(invalid());
    }
    let lower = suffix.to_ascii_lowercase();
    let bad = || format!("invalid suffix: '{lower}'");
    let mut chars = lower.chars();
    let power = match chars.next() {
        None | Some('b') => 0,
        Some('k') => 1,
        Some('m') => 2,
        Some('g') => 3,
        Some('t') => 4,
        Some('p') => 5,
        Some(_) => return Err(bad()),
    };
    match (chars.as_str(), lower.starts_with('b')) {
        ("", _) | ("b" | "ib", false) => Ok(go_int64(value * 1024_f64.powi(power))),
        _ => Err(bad()),
    }
}

/// Converts like Go's `int64(f)` on amd64, where overflow yields `i64::MIN`.
fn go_int64(value: f64) -> i64 {
    if value >= 9_223_372_036_854_775_808.0 { i64::MIN } else { value as i64 }
}

/// Go's `url.QueryEscape`.
pub(crate) fn query_escape(text: &str) -> String {
    percent_encode(text).replace("%20", "+")
}
