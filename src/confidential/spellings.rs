//! The forms in which a value can appear in a report.

use crate::encoding::percent_encode;
use crate::markup::{escape, escape_markdown};
use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use percent_encoding::percent_decode_str;
use std::collections::BTreeSet;

/// The value as a program reads it, as a command or Docker quotes it, and as each format of a report escapes that.
pub(super) fn of(value: &str) -> BTreeSet<String> {
    let mut read = BTreeSet::from([value.to_owned(), value.replace('\\', ""), value.replace("$$", "$")]);
    read.extend(percent_decode_str(value).decode_utf8().map(String::from));
    read.retain(|text| text == value || !super::is_common(text));
    let quoted: BTreeSet<String> = read.iter().flat_map(|text| quoted(text)).collect();
    quoted.iter().flat_map(|text| escaped(text)).collect()
}

fn quoted(text: &str) -> Vec<String> {
    let go_json = json(text).replace('&', "\\u0026").replace('<', "\\u003c").replace('>', "\\u003e");
    let mut forms = vec![
        text.to_owned(),
        text.replace('\'', r"'\''"),
        text.replace('$', "$$"),
        json(text),
        // A failed check quotes the JSON that a step has printed.
        json(&go_json),
        go_json,
        percent_encode(text),
    ];
    forms.extend((0..3).map(|offset| base64(text, offset)));
    forms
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

/// The characters that depend on `text` alone, if it is encoded after `offset` other bytes.
fn base64(text: &str, offset: usize) -> String {
    let bytes = [&[0; 2][..offset], text.as_bytes()].concat();
    let encoded = BASE64_STANDARD_NO_PAD.encode(&bytes);
    encoded[(offset * 8).div_ceil(6)..bytes.len() * 8 / 6].to_owned()
}
