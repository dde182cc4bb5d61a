//! The forms in which a value can appear in a report.

use crate::encoding::percent_encode;
use crate::markup::{escape, escape_markdown};
use percent_encoding::percent_decode_str;
use std::collections::BTreeSet;

/// A longer value is a key or a certificate, whose few signs leave long fragments however it is escaped.
const MAX_ESCAPED_BYTES: usize = 256;

/// The value as a program reads it, as a command or Docker quotes it, and as each format of a report escapes that.
pub(super) fn of(value: &str) -> BTreeSet<String> {
    if value.len() > MAX_ESCAPED_BYTES || value.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
        return BTreeSet::from([value.to_owned()]);
    }
    let mut read = BTreeSet::from([value.to_owned(), value.replace('\\', ""), value.replace("$$", "$")]);
    read.extend(percent_decode_str(value).decode_utf8().map(String::from));
    read.retain(|text| text == value || !super::is_common(text));
    let quoted: BTreeSet<String> = read.iter().flat_map(|text| quoted(text)).collect();
    quoted.iter().flat_map(|text| escaped(text)).collect()
}

fn quoted(text: &str) -> [String; 7] {
    let go_json = json(text).replace('&', "\\u0026").replace('<', "\\u003c").replace('>', "\\u003e");
    [
        text.to_owned(),
        text.replace('\'', r"'\''"),
        text.replace('$', "$$"),
        json(text),
        // A failed check quotes the JSON that a step has printed.
        json(&go_json),
        go_json,
        percent_encode(text),
    ]
}

/// As text, JSON, HTML or XML, Markdown, CSV, and an annotation of GitHub Actions.
fn escaped(text: &str) -> [String; 6] {
    [
        text.to_owned(),
        json(text),
        escape(text),
        escape_markdown(text),
        text.replace('"', "\"\""),
        text.replace('%', "%25"),
    ]
}

fn json(text: &str) -> String {
    let quoted = serde_json::Value::from(text).to_string();
    quoted[1..quoted.len() - 1].to_owned()
}
