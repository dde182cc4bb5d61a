//! Writes JSON as Go does: fields in order, HTML characters escaped, and four-space indentation for `inspect`.
//!
//! Source: cli.md §4.3, §14.

use super::go::go_float;
use serde::Serialize;
use serde_json::Value;
use serde_json::ser::{CompactFormatter, Formatter, PrettyFormatter, Serializer};
use std::io::{Result, Write};

/// Formats a value on one line. With `escape`, `<`, `>` and `&` are escaped.
pub fn compact(value: &Value, escape: bool) -> String {
    format(value, CompactFormatter, escape)
}

/// Formats a value with an indent of four spaces and HTML characters escaped, without a final newline.
pub fn indented(value: &Value) -> String {
    format(value, PrettyFormatter::with_indent(b"    "), true)
}

fn format(value: &Value, layout: impl Formatter, escape_html: bool) -> String {
    let mut serializer = Serializer::with_formatter(Vec::new(), GoFormatter { layout, escape_html });
    value.serialize(&mut serializer).expect("writing to a vector cannot fail");
    String::from_utf8(serializer.into_inner()).expect("JSON is UTF-8")
}

/// Writes floats and strings as Go does, and leaves the white space to `layout`.
struct GoFormatter<F> {
    layout: F,
    escape_html: bool,
}

macro_rules! delegate_to_layout {
    ($($method:ident($($first:ident)?)),*) => {$(
        fn $method<W: ?Sized + Write>(&mut self, writer: &mut W $(, $first: bool)?) -> Result<()> {
            self.layout.$method(writer $(, $first)?)
        }
    )*};
}

impl<F: Formatter> Formatter for GoFormatter<F> {
    delegate_to_layout!(begin_array(), begin_array_value(first), end_array_value(), end_array());
    delegate_to_layout!(
        begin_object(),
        begin_object_key(first),
        begin_object_value(),
        end_object_value(),
        end_object()
    );

    fn write_f64<W: ?Sized + Write>(&mut self, writer: &mut W, value: f64) -> Result<()> {
        writer.write_all(float(value).as_bytes())
    }

    fn write_string_fragment<W: ?Sized + Write>(&mut self, writer: &mut W, fragment: &str) -> Result<()> {
        fragment.chars().try_for_each(|c| match c {
            '<' | '>' | '&' if self.escape_html => write!(writer, "\\u{:04x}", u32::from(c)),
            '\u{2028}' | '\u{2029}' => write!(writer, "\\u{:04x}", u32::from(c)),
            _ => writer.write_all(c.encode_utf8(&mut [0; 4]).as_bytes()),
        })
    }
}

/// Formats a number as Go does. The API's floats are all 32-bit, so they use the shortest `f32` form.
pub fn number(number: &serde_json::Number) -> String {
    number.as_f64().filter(|_| number.is_f64()).map_or_else(|| number.to_string(), float)
}

fn float(value: f64) -> String {
    go_float((value as f32).to_string().parse().unwrap_or(value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn output_matches_go() {
        let value = json!({"A": "a>b", "B": [], "C": {"D": [1, 0.25_f32, 0.1_f32, 0.0_f32]}});
        assert_eq!(compact(&value, true), r#"{"A":"a\u003eb","B":[],"C":{"D":[1,0.25,0.1,0]}}"#);
        assert_eq!(compact(&value, false), r#"{"A":"a>b","B":[],"C":{"D":[1,0.25,0.1,0]}}"#);
        assert_eq!(compact(&json!("\"\u{8}\u{1f}\u{2028}é"), false), r#""\"\b\u001f\u2028é""#);
        assert_eq!(indented(&json!([{"A": {}}])), "[\n    {\n        \"A\": {}\n    }\n]");
    }
}
